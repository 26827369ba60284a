//! Adds marks (symbols on a broker's lane of the sequence diagram) for what coordinators report: changes of group
//! membership, offset commits, transaction states, and the states of records in a share group.

use super::marks::PendingMark;
use super::{DiagramBuilder, MarkEvent, RecordSpan, ShareDelivery};
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::Lab;
use crate::protocol::node::{
    AcknowledgeType, Note, RecordState, RemovalReason, ShareTransition, TopicPartition, TransitionCause,
};

/// Remembers what later marks need to know about the groups.
#[derive(Clone, Default)]
pub(super) struct GroupTracker {
    /// The display name of each member, by member id. For a simulated client, that is its `client.id`.
    member_names: BTreeMap<String, String>,
    /// The offsets that each group has committed.
    committed: BTreeMap<String, BTreeMap<TopicPartition, i64>>,
}

impl GroupTracker {
    fn member_name<'a>(&'a self, id: &'a String, lab: &'a Lab) -> &'a String {
        real_member_name(lab, id).or(self.member_names.get(id)).unwrap_or(id)
    }

    /// Tracks a note, in which a broker reports what it has done. Returns a mark if it is from a coordinator.
    fn track(&mut self, note: &Note, lab: &Lab) -> Option<PendingMark> {
        let member = |id: &String| self.member_name(id, lab).clone();
        let mut is_routine = false;
        let what = match note {
            Note::GroupStateChanged { group, state, generation } => {
                MarkEvent::GroupState { group: group.clone(), state: *state, generation: *generation }
            }
            Note::MemberJoined { member_id, client_id, .. } => {
                let name = real_member_name(lab, member_id).unwrap_or(client_id);
                self.member_names.insert(member_id.clone(), name.clone());
                MarkEvent::MemberJoined { member: name.clone() }
            }
            Note::MemberRemoved { member_id, reason, .. } => removal(*reason, member(member_id)),
            Note::MemberAssigned { member_id, generation, partitions, .. } => MarkEvent::MemberAssigned {
                member: member(member_id),
                partitions: partition_names(partitions),
                generation: *generation,
            },
            // A commit with a producer id is part of a transaction, and takes effect only with that.
            Note::OffsetCommitted { partition, offset, producer_id: Some(_), .. } => {
                MarkEvent::OffsetPending { partition: partition_name(partition), committed_offset: *offset }
            }
            Note::OffsetCommitted { group, partition, offset, .. } => {
                // A commit of an unchanged offset, as auto-commit makes periodically, is hidden by default.
                let committed = self.committed.entry(group.clone()).or_default();
                let previous = committed.insert(partition.clone(), *offset);
                is_routine = previous == Some(*offset);
                MarkEvent::OffsetCommitted { partition: partition_name(partition), committed_offset: *offset }
            }
            Note::OffsetDeleted { group, partition } => {
                self.committed.entry(group.clone()).or_default().remove(partition);
                MarkEvent::OffsetDeleted { partition: partition_name(partition) }
            }
            Note::ShareStartOffset { group, partition, offset } => {
                MarkEvent::StartOffset { group: group.clone(), partition: partition_name(partition), offset: *offset }
            }
            Note::TransactionStateChanged { transactional_id, state, producer_epoch, .. } => {
                MarkEvent::TransactionState {
                    transactional_id: transactional_id.clone(),
                    state: state.clone(),
                    producer_epoch: *producer_epoch,
                }
            }
            Note::TransactionTimedOut { transactional_id, timeout_ms } => {
                MarkEvent::TransactionTimedOut { transactional_id: transactional_id.clone(), ms: (*timeout_ms).into() }
            }
            Note::InternalTopicNotCreated { error, .. } | Note::CoordinatorLoadFailed { error, .. } => {
                MarkEvent::CoordinatorFailed { error: error.clone() }
            }
            _ => return None,
        };
        Some(PendingMark::hidden_if(is_routine, what))
    }
}

impl DiagramBuilder {
    pub(super) fn mark_coordinator_note(&mut self, lane: usize, note: &Note, lab: &Lab) {
        if let Some(mark) = self.group_tracker.track(note, lab) {
            self.add_mark(lane, mark);
        }
    }

    /// Marks that a range of records has changed its state in a share group (KIP-932).
    pub(super) fn mark_share_transition(&mut self, lane: usize, transition: &ShareTransition, lab: &Lab) {
        let event_of = match transition.cause {
            TransitionCause::Fetched => MarkEvent::Acquired,
            TransitionCause::Acknowledged(AcknowledgeType::Accept) => MarkEvent::Accepted,
            TransitionCause::Acknowledged(AcknowledgeType::Release) => MarkEvent::Released,
            TransitionCause::Acknowledged(AcknowledgeType::Reject) => MarkEvent::Rejected,
            TransitionCause::Acknowledged(AcknowledgeType::Renew) => MarkEvent::LockRenewed,
            TransitionCause::LockExpired => MarkEvent::LockExpired,
            TransitionCause::SessionClosed => MarkEvent::ShareSessionClosed,
            TransitionCause::Loaded | TransitionCause::Gap => return,
        };

        let ShareTransition { partition, first_offset, last_offset, delivery_count, member_id, .. } = transition;
        let delivery = ShareDelivery {
            member: self.group_tracker.member_name(member_id, lab).clone(),
            range: RecordSpan { partition: partition_name(partition), first: *first_offset, last: *last_offset },
            delivery_count: *delivery_count,
        };
        self.add_mark(lane, PendingMark::shown(event_of(delivery.clone())));

        // A record that is archived without being rejected has reached the delivery limit, and gets a second mark.
        let is_rejected = transition.cause == TransitionCause::Acknowledged(AcknowledgeType::Reject);
        if transition.state == RecordState::Archived && !is_rejected {
            self.add_mark(lane, PendingMark::shown(MarkEvent::Archived(delivery)));
        }
    }
}

/// The display name of the real client (one outside the simulation) that uses this member id.
pub(crate) fn real_member_name<'a>(lab: &'a Lab, member_id: &str) -> Option<&'a String> {
    Some(&lab.real_member(member_id)?.name)
}

fn removal(reason: RemovalReason, member: String) -> MarkEvent {
    match reason {
        RemovalReason::Left => MarkEvent::MemberLeft { member },
        RemovalReason::SessionTimeout => MarkEvent::SessionTimedOut { member },
        RemovalReason::RebalanceTimeout => MarkEvent::RebalanceTimedOut { member },
        RemovalReason::Replaced => MarkEvent::MemberReplaced { member },
        RemovalReason::GroupFull => MarkEvent::GroupFull { member },
    }
}

pub(super) fn partition_name(partition: &TopicPartition) -> String {
    format!("{}-{}", partition.topic, partition.partition)
}

pub(super) fn partition_names(partitions: &[TopicPartition]) -> Vec<String> {
    partitions.iter().map(partition_name).collect()
}
