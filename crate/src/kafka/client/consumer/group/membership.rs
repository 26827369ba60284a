//! The interface between a group and the protocol that keeps its membership.

use std::fmt::Debug;

use super::Context;
use super::subscribed::Subscribed;
use crate::kafka::client::network::Completion;
use crate::protocol::node::{Exception, GroupMetadata, RebalanceEvent, TopicPartition};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::consumer_group_heartbeat::ConsumerGroupHeartbeatRequest;
use crate::protocol::wire::messages::leave_group::LeaveGroupRequest;

/// A step of a rebalance that involves the application. It finishes before the next one is requested.
#[derive(Debug)]
pub(super) enum Step {
    /// Commit all positions, if `enable.auto.commit` is set.
    AutoCommit,
    /// Call the listener, then drop these partitions.
    Release(RebalanceEvent, Vec<TopicPartition>),
    /// Replace the assignment, then call the listener with the added partitions.
    Assign(Vec<TopicPartition>),
    /// Nothing to do in this step, but there may be another.
    Continue,
}

impl Step {
    pub(crate) fn release_if_any(event: RebalanceEvent, partitions: Vec<TopicPartition>) -> Step {
        if partitions.is_empty() { Step::Continue } else { Step::Release(event, partitions) }
    }
}

#[derive(Debug, Clone)]
pub(super) enum LeaveRequest {
    Classic(LeaveGroupRequest),
    Consumer(ConsumerGroupHeartbeatRequest),
}

pub(super) trait Membership: Debug + Send + Sync {
    /// The next step of a rebalance. Called only while the application is in `poll()`.
    fn next_step(&mut self, subscribed: &Subscribed, cx: &mut Context<'_, '_>) -> Result<Option<Step>, Exception>;

    /// Sends what Kafka's background thread sends, whether or not the application polls.
    fn send_requests(&mut self, subscribed: &Subscribed, cx: &mut Context<'_, '_>) -> Result<(), Exception>;

    /// Handles the response to a `GroupRequest::Membership`. The next `poll()` throws the error.
    fn on_response(&mut self, round: u64, done: &Completion, cx: &mut Context<'_, '_>) -> Result<(), Exception>;

    fn enforce_rebalance(&mut self, reason: &str, cx: &mut Context<'_, '_>);

    /// Whether the member is in the group and sends heartbeats.
    fn is_active(&self) -> bool;

    /// Ends the membership. Partitions that are still assigned are lost at the next `poll()`.
    fn leave(&mut self, reason: &str, cx: &Context<'_, '_>) -> Option<LeaveRequest>;

    /// Called when `unsubscribe()` has ended the membership.
    fn on_unsubscribed(&mut self, _: &Context<'_, '_>) {}

    /// What `groupMetadata()` returns. It outlives the membership, so that the coordinator can fence a transaction.
    fn metadata(&self) -> &GroupMetadata;

    /// The member to name in an OffsetCommit request, or why no commit is possible now.
    fn committer(&self) -> Result<GroupMetadata, Exception>;

    /// Handles a commit error that concerns membership, and returns its exception.
    fn on_commit_error(&mut self, error: ErrorCode, sent_generation: i32) -> Option<Exception>;

    fn boxed(&self) -> Box<dyn Membership>;
}

impl Clone for Box<dyn Membership> {
    fn clone(&self) -> Self {
        (**self).boxed()
    }
}
