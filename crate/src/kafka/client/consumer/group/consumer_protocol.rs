//! Membership with the consumer protocol (KIP-848; Kafka's ConsumerMembershipManager), or of a share group.
//!
//! A heartbeat response carries the target assignment. `poll()` reconciles it: commit, revoke, assign. The next
//! heartbeat acknowledges it, which lets the coordinator give the revoked partitions to other members.
//!
//! A *full* heartbeat has all fields. Other heartbeats have only the member's identity and the fields that have
//! changed. A *session* lasts from joining until the member leaves, is fenced, or gets a fatal error.

use super::membership::{LeaveRequest, Membership, Step};
use super::subscribed::Subscribed;
use super::{Context, GroupRequest, heartbeat};
use crate::basics::ordered::BTreeMap;
use crate::basics::sorting::SharedSort;
use crate::kafka::client::config::GroupProtocol;
use crate::kafka::client::exceptions::{exception, exception_with};
use crate::kafka::client::logger::Logger;
use crate::kafka::client::metadata::Metadata;
use crate::kafka::client::network::{Completion, SendOptions};
use crate::kafka::client::topics;
use crate::protocol::node::{Exception, GroupMetadata, RebalanceEvent, Rng, TopicPartition};
use crate::protocol::wire::messages::consumer_group_heartbeat::{
    ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse, TopicPartitions,
};
use crate::protocol::wire::{ErrorCode, Uuid};

const JOIN_EPOCH: i32 = 0;
const LEAVE_EPOCH: i32 = -1;
/// A static member that leaves with this epoch keeps its partitions until its session expires.
const STATIC_LEAVE_EPOCH: i32 = -2;

/// The name and the sorted partitions of each topic.
type Assignment = BTreeMap<Uuid, (String, Vec<i32>)>;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum State {
    /// New or left. The next `poll()` gives up any partitions and joins.
    Unjoined,
    /// Removed by the coordinator. Like `Unjoined`, but a consumer also joins between polls once it has no partitions.
    Fenced,
    Active,
    /// The coordinator rejected the member for good.
    Fatal,
}

/// The next step of a reconciliation. The steps run in this order, after the auto-commit.
#[derive(Debug, Clone, Copy)]
enum Phase {
    Revoke,
    Assign,
    Acknowledge,
}

/// The state that is discarded when the member leaves or is fenced.
#[derive(Debug, Clone, Default)]
struct Session {
    epoch: i32,
    /// The latest assignment from the coordinator: the partitions of each topic id.
    target: Option<BTreeMap<Uuid, Vec<i32>>>,
    /// Whether the target has changed since the last reconciliation began.
    target_pending: bool,
    /// The assignment that is being reconciled, and the next step.
    reconciling: Option<(Phase, Assignment)>,
    /// The last assignment that was fully reconciled.
    current: Option<Assignment>,
    /// Whether the next heartbeat is due at once, and reports `current` to the coordinator.
    must_acknowledge: bool,
    /// The full form of the last heartbeat, to find the fields that change. With `None`, the next heartbeat is full.
    last_sent: Option<ConsumerGroupHeartbeatRequest>,
    in_flight: bool,
    next_heartbeat_ms: i64,
}

#[derive(Debug, Clone)]
pub(super) struct ConsumerMember {
    state: State,
    /// Increases with each session. A heartbeat carries the round in which it was sent, so that a response from an
    /// earlier session can be ignored.
    round: u64,
    /// The member id, which the client chooses and keeps for its lifetime (KIP-1082).
    member_id: String,
    metadata: GroupMetadata,
    session: Session,
    /// Whether any heartbeat has ever gone without a response. The coordinator may still handle that heartbeat at any
    /// time, so this is never cleared.
    has_abandoned_heartbeat: bool,
}

impl Membership for ConsumerMember {
    fn next_step(&mut self, _: &Subscribed, cx: &mut Context<'_, '_>) -> Result<Option<Step>, Exception> {
        Ok(match self.state {
            State::Active => self.session.reconcile(cx),
            // The member is no longer in the group, so any partitions that it still has are lost.
            _ if !cx.subscription.is_empty() => Some(Step::Release(RebalanceEvent::Lost, cx.subscription.partitions())),
            State::Unjoined | State::Fenced => {
                self.state = State::Active;
                Some(Step::Continue)
            }
            State::Fatal => None,
        })
    }

    fn send_requests(&mut self, subscribed: &Subscribed, cx: &mut Context<'_, '_>) -> Result<(), Exception> {
        // `groupMetadata()` then has the new epoch, with which a transaction can commit the offsets of an old poll.
        if self.state == State::Fenced && cx.subscription.is_empty() && cx.config.protocol == GroupProtocol::Consumer {
            self.state = State::Active;
        }

        let due_ms = if self.session.must_acknowledge { i64::MIN } else { self.session.next_heartbeat_ms };
        if self.is_active()
            && !self.session.in_flight
            && let Some(node) = cx.ready_coordinator_not_before(due_ms)
        {
            let body = self.next_heartbeat(subscribed, cx);
            self.session.in_flight = true;
            heartbeat::send(SendOptions::to(node), GroupRequest::Membership(self.round), body, cx);
        }
        Ok(())
    }

    fn on_response(&mut self, round: u64, done: &Completion, cx: &mut Context<'_, '_>) -> Result<(), Exception> {
        let response = heartbeat::response(done, cx);
        self.has_abandoned_heartbeat |= response.is_err();
        if round != self.round {
            return Ok(());
        }

        self.session.in_flight = false;
        let failed = |error: ErrorCode| ConsumerGroupHeartbeatResponse { error_code: error.0, ..Default::default() };
        let response = response.unwrap_or_else(failed);

        match ErrorCode(response.error_code) {
            ErrorCode::NONE => self.on_heartbeat(response, cx),
            ErrorCode::FENCED_MEMBER_EPOCH | ErrorCode::UNKNOWN_MEMBER_ID => self.end_session(State::Fenced),
            error if error.is_retriable() => {
                cx.coordinator.on_error(done.node, error);
                // A full request makes the coordinator repeat an assignment whose response was lost.
                self.session.last_sent = None;
                self.session.next_heartbeat_ms = cx.retry_at_ms();
            }
            error => {
                self.end_session(State::Fatal);
                let mut fatal = exception_with(error, response.error_message.as_deref());
                if error == ErrorCode::INVALID_REGULAR_EXPRESSION {
                    fatal
                        .message
                        .insert_str(0, "Invalid RE2J SubscriptionPattern provided in the call to subscribe. ");
                }
                return Err(fatal);
            }
        }
        Ok(())
    }

    fn enforce_rebalance(&mut self, _: &str, cx: &mut Context<'_, '_>) {
        Logger::ASYNC_CONSUMER.warn(cx.outbox, format_args!("Operation not supported in new consumer group protocol"));
    }

    fn is_active(&self) -> bool {
        self.state == State::Active
    }

    fn leave(&mut self, _: &str, cx: &Context<'_, '_>) -> Option<LeaveRequest> {
        if self.state == State::Fenced {
            self.state = State::Unjoined;
        }
        if !self.is_active() {
            return None;
        }

        self.end_session(State::Unjoined);
        let epoch = if cx.config.instance_id.is_some() { STATIC_LEAVE_EPOCH } else { LEAVE_EPOCH };
        Some(LeaveRequest::Consumer(self.identity_heartbeat(epoch)))
    }

    fn on_unsubscribed(&mut self, cx: &Context<'_, '_>) {
        // A share consumer still needs its member id, to send acknowledgements and to end its sessions.
        if cx.config.protocol == GroupProtocol::Consumer {
            self.metadata.generation_id = -1;
            self.metadata.member_id.clear();
        }
    }

    fn metadata(&self) -> &GroupMetadata {
        &self.metadata
    }

    fn committer(&self) -> Result<GroupMetadata, Exception> {
        // The member epoch takes the place of the generation. A member that has not joined commits without one (−1).
        let generation_id = if self.session.epoch > JOIN_EPOCH { self.session.epoch } else { -1 };
        Ok(GroupMetadata { generation_id, ..self.metadata.clone() })
    }

    fn on_commit_error(&mut self, error: ErrorCode, _: i32) -> Option<Exception> {
        let reason = match error {
            ErrorCode::UNKNOWN_MEMBER_ID => "unknown member ID",
            ErrorCode::STALE_MEMBER_EPOCH => "stale member epoch",
            _ => return None,
        };
        let message = format!("OffsetCommit failed with {reason}. {}", exception(error).message);
        Some(Exception::new("CommitFailedException", message))
    }

    fn boxed(&self) -> Box<dyn Membership> {
        Box::new(self.clone())
    }
}

impl ConsumerMember {
    pub(crate) fn new(metadata: GroupMetadata, mut rng: Rng) -> ConsumerMember {
        // Some random values are not valid ids, and are drawn again.
        let member_id = loop {
            if let Some(id) = Uuid::from_random(rng.bytes16()) {
                break id.to_string();
            }
        };

        ConsumerMember {
            state: State::Unjoined,
            round: 0,
            member_id,
            metadata,
            session: Session::default(),
            has_abandoned_heartbeat: false,
        }
    }

    fn end_session(&mut self, state: State) {
        self.state = state;
        self.round += 1;
        self.session = Session::default();
    }

    /// A heartbeat with only the fields that identify the member.
    fn identity_heartbeat(&self, member_epoch: i32) -> ConsumerGroupHeartbeatRequest {
        ConsumerGroupHeartbeatRequest {
            group_id: self.metadata.group_id.clone(),
            member_id: self.member_id.clone(),
            member_epoch,
            instance_id: self.metadata.group_instance_id.clone(),
            ..Default::default()
        }
    }

    fn full_heartbeat(&self, subscribed: &Subscribed, cx: &Context<'_, '_>) -> ConsumerGroupHeartbeatRequest {
        let current = self.session.current.iter().flatten();
        let owned = current.map(|(topic_id, (_, partitions))| TopicPartitions {
            topic_id: *topic_id,
            partitions: partitions.clone(),
            ..Default::default()
        });
        ConsumerGroupHeartbeatRequest {
            rack_id: cx.rack(),
            rebalance_timeout_ms: cx.config.max_poll_interval_ms,
            subscribed_topic_names: Some(subscribed.topics.iter().cloned().collect()),
            subscribed_topic_regex: subscribed.pattern_for_coordinator(),
            server_assignor: cx.config.remote_assignor.clone(),
            topic_partitions: Some(owned.collect()),
            ..self.identity_heartbeat(self.session.epoch)
        }
    }

    /// Builds the heartbeat to send now, and records it as sent.
    fn next_heartbeat(&mut self, subscribed: &Subscribed, cx: &Context<'_, '_>) -> ConsumerGroupHeartbeatRequest {
        let full = self.full_heartbeat(subscribed, cx);
        let acknowledges = std::mem::take(&mut self.session.must_acknowledge);
        // The first heartbeat of a session, and the first after an error, is full.
        let Some(previous) = self.session.last_sent.replace(full.clone()) else { return full };

        // The coordinator sends a new assignment only once, and may have sent it in response to an abandoned heartbeat.
        // A full request makes it repeat the assignment. A full request also reports the owned partitions, though, so
        // it must wait while those are changing.
        let is_reconciled = self.session.reconciling.is_none() && !self.session.target_pending;
        if self.has_abandoned_heartbeat && is_reconciled {
            return full;
        }

        ConsumerGroupHeartbeatRequest {
            subscribed_topic_names: if_changed(full.subscribed_topic_names, previous.subscribed_topic_names),
            subscribed_topic_regex: if_changed(full.subscribed_topic_regex, previous.subscribed_topic_regex),
            topic_partitions: if acknowledges { full.topic_partitions } else { None },
            ..self.identity_heartbeat(self.session.epoch)
        }
    }

    fn on_heartbeat(&mut self, response: ConsumerGroupHeartbeatResponse, cx: &Context<'_, '_>) {
        self.session.epoch = response.member_epoch;
        self.session.next_heartbeat_ms = cx.after(response.heartbeat_interval_ms);
        self.metadata.generation_id = response.member_epoch;
        self.metadata.member_id.clone_from(&self.member_id);

        let Some(assignment) = response.assignment else { return };
        let topics = assignment.topic_partitions.into_iter().map(|mut topic| {
            topic.partitions.shared_sort();
            (topic.topic_id, topic.partitions)
        });
        let target = Some(topics.collect());
        self.session.target_pending |= self.session.target != target;
        self.session.target = target;
    }
}

impl Session {
    /// The next step towards the target assignment, or `None` if there is nothing to do now.
    fn reconcile(&mut self, cx: &mut Context<'_, '_>) -> Option<Step> {
        let Some((phase, assignment)) = self.reconciling.take() else { return self.begin_reconciliation(cx) };

        let partitions: Vec<TopicPartition> = topics::flatten(assignment.values().cloned());
        Some(match phase {
            Phase::Revoke => {
                self.reconciling = Some((Phase::Assign, assignment));
                Step::release_if_any(RebalanceEvent::Revoked, cx.subscription.partitions_except(&partitions))
            }
            Phase::Assign => {
                self.reconciling = Some((Phase::Acknowledge, assignment));
                Step::Assign(partitions)
            }
            Phase::Acknowledge => {
                self.current = Some(assignment);
                self.must_acknowledge = true;
                Step::Continue
            }
        })
    }

    /// Starts to reconcile the target, unless it equals the current assignment.
    fn begin_reconciliation(&mut self, cx: &mut Context<'_, '_>) -> Option<Step> {
        let resolved = self.resolve_target(&mut cx.network.metadata)?;
        let is_new_target = std::mem::take(&mut self.target_pending);

        if self.current.as_ref() != Some(&resolved) {
            self.reconciling = Some((Phase::Revoke, resolved));
            return Some(Step::AutoCommit);
        }
        if is_new_target {
            // The coordinator may be waiting for the revocation of partitions that were never taken.
            self.must_acknowledge = true;
            return Some(Step::Continue);
        }
        None
    }

    /// The part of the target whose topic names are known. Requests metadata for the rest. Returns `None` if there is
    /// no target, or if a name is missing and the metadata for the subscription has not arrived yet.
    fn resolve_target(&self, metadata: &mut Metadata) -> Option<Assignment> {
        let mut resolved = Assignment::new();
        for (id, partitions) in self.target.as_ref()? {
            let owned = self.current.as_ref().and_then(|current| current.get(id));
            let owned_name = owned.map(|(name, _)| name.as_str());
            match owned_name.or_else(|| metadata.topic_name(*id)) {
                Some(name) => {
                    resolved.insert(*id, (name.to_owned(), partitions.clone()));
                }
                None if !metadata.is_current() => return None,
                None => metadata.request_update(),
            }
        }
        Some(resolved)
    }
}

fn if_changed<T: PartialEq>(current: Option<T>, previous: Option<T>) -> Option<T> {
    if current == previous { None } else { current }
}
