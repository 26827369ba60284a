//! Why a subscribed consumer has no partitions: it cannot reach its coordinator, its group is rebalancing, or the other
//! members have all partitions. Each reason is a [`Message`] for the user.

use super::Observer;
use crate::basics::message::{Message, message};
use crate::kafka::client::ConsumerState;
use crate::presentation::history::accumulated::ClientRef;
use crate::presentation::history::state::GroupView;
use crate::protocol::node::{GroupState, TopicPartition};

impl Observer<'_> {
    /// Why a consumer has none of its `subscribed` partitions. Before its first poll, it has not asked for any.
    pub(super) fn why_unassigned(
        &self,
        client_ref: ClientRef,
        consumer: &ConsumerState,
        subscribed: &[&TopicPartition],
    ) -> Option<Message> {
        if !consumer.has_polled {
            return None;
        }

        let group = consumer.group.as_deref()?;
        // A consumer may have joined its group before the coordinator failed, so this does not say that it cannot join.
        if let Some(why) = self.why_no_coordinator(client_ref, group) {
            return Some(message!("idle-no-coordinator", group, why));
        }

        Some(match self.group(group) {
            Some(view) if self.has_departed_member(view) => message!("idle-departed-member", group),
            Some(view) if is_left_out(view, consumer, subscribed) => message!("idle-no-partition", group),
            Some(view) if self.is_assigned_at_coordinator(client_ref, consumer, view) => {
                message!("idle-assignment-pending", group)
            }
            _ => message!("idle-joining", group),
        })
    }

    /// Whether the coordinator lists partitions for this consumer. The page shows those before the consumer has them.
    fn is_assigned_at_coordinator(&self, client_ref: ClientRef, consumer: &ConsumerState, group: &GroupView) -> bool {
        if let ClientRef::Declared(client) = client_ref {
            return !self.assignment(client).is_empty();
        }

        let mut members = group.members.iter();
        members.any(|member| Some(&member.id) == consumer.member_id.as_ref() && !member.assignment.is_empty())
    }

    /// Whether a group has more members than running consumers, as it does until a crashed member's session times out.
    fn has_departed_member(&self, group: &GroupView) -> bool {
        // A client outside the simulation may be a member too, and whether it still runs is unknown.
        if self.has_external_clients() {
            return false;
        }

        let declared = (0..self.history.clients.len()).map(ClientRef::Declared);
        let tools = self.history.tools.iter().map(|tool| tool.client_ref());
        let consumers = declared
            .chain(tools)
            .filter_map(|client_ref| self.running_client(client_ref)?.consumer_state());
        let subscribers =
            consumers.filter(|consumer| consumer.member_id.is_some() && consumer.group.as_ref() == Some(&group.id));
        group.members.len() > subscribers.count()
    }

    /// Whether a program outside the simulation has connected. The process that forwards its frames has an observer.
    fn has_external_clients(&self) -> bool {
        let mut processes = self.snapshot.diagram.lanes.iter().map(|lane| lane.process);
        processes.any(|process| self.snapshot.lab.frame_observer(process).is_some())
    }
}

/// Whether a stable group has given all the `subscribed` partitions to other members than this consumer.
fn is_left_out(group: &GroupView, consumer: &ConsumerState, subscribed: &[&TopicPartition]) -> bool {
    let (own, others): (Vec<_>, Vec<_>) = group
        .members
        .iter()
        .partition(|member| Some(&member.id) == consumer.member_id.as_ref());
    let is_taken = |partition: &&TopicPartition| {
        others
            .iter()
            .any(|member| member.target_assignment.contains(partition))
    };
    group.state == GroupState::Stable && !own.is_empty() && subscribed.iter().all(is_taken)
}
