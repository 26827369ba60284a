//! Converts a mark, which is a notable event in the sequence diagram, to the form of the released API: a kind and two
//! numbers, `a` and `b`. A mark with a text has that text's id among the story's strings as one of its numbers.
//!
//! The builder stores that form beside each [`MarkRow`], because [`Story::marks`] is a public field. Inside the crate,
//! only `compat` reads it.

use super::numbers::{Numbers, UNUSED, fault_parameter, index, named, optional, record};
use super::{MarkEvent, MarkRow, RecordSpan, Story};
use crate::history::kinds::MarkKind;

/// An event on a lane.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Mark {
    pub event: u64,
    pub at: i64,
    pub lane: usize,
    pub kind: MarkKind,
    /// [`MarkKind`] says what `a` and `b` mean. Each is −1 if it is unused.
    pub a: i64,
    pub b: i64,
    /// Whether it is hidden by default.
    pub background: bool,
}

impl Story {
    pub(super) fn add_released_mark(&mut self, mark: &MarkRow) {
        let MarkRow { event, at, lane, ref what, background, .. } = *mark;
        let text_id = what.released_text().map(|text| self.add_string(text));
        let numbers = what.numbers(text_id);
        self.marks
            .push(Mark { event, at, lane, kind: what.kind(), a: numbers.a(), b: numbers.b(), background });
    }
}

impl MarkEvent {
    /// The mark's `a` and `b`. `text_id` is the id of [`MarkEvent::released_text`] among the story's strings.
    ///
    /// Each number is a pair of an optional name and a value. Only the numbers with a name are serialized.
    pub(crate) fn numbers(&self, text_id: Option<usize>) -> Numbers {
        let text = (None, index(text_id));
        Numbers(match *self {
            Self::Fault { ref fault, real_sender, .. } => [fault_parameter(fault), (None, index(real_sender))],
            Self::SendCalled { record_id } | Self::WaitingForMetadata { record_id } => [record(record_id), UNUSED],
            Self::Ok { record_id, offset } => [record(record_id), optional("offset", offset.unwrap_or(-1))],
            Self::Failed { record_id, text_id, .. } => [record(Some(record_id)), (None, text_id as i64)],
            Self::BatchExpired { records, ms } => [named("records", records), named("ms", ms)],
            Self::BatchRetried { attempt, error } => [named("attempt", attempt), named("errorCode", error.0)],
            Self::Rebootstrapped
            | Self::Disconnected
            | Self::Flushed
            | Self::Closed
            | Self::Serving
            | Self::ConnectionRefused => [UNUSED, UNUSED],
            Self::ConnectionFailed { node_id } => [optional("nodeId", node_id.into()), UNUSED],
            Self::Polled { records, offset } => {
                [named("records", records as i64), optional("offset", offset.unwrap_or(-1))]
            }
            Self::Configured { .. } => [text, UNUSED],
            Self::Called { .. }
            | Self::ListenerCalled { .. }
            | Self::CallFailed { .. }
            | Self::MemberJoined { .. }
            | Self::MemberLeft { .. }
            | Self::SessionTimedOut { .. }
            | Self::RebalanceTimedOut { .. }
            | Self::MemberReplaced { .. }
            | Self::GroupFull { .. }
            | Self::OffsetDeleted { .. }
            | Self::CoordinatorFailed { .. } => [UNUSED, text],
            Self::Processed { ref range } => [named("records", range.last - range.first + 1), text],
            Self::Appended { offset, last_offset }
            | Self::CommitMarker { offset, last_offset }
            | Self::AbortMarker { offset, last_offset } => {
                [optional("offset", offset), named("lastOffset", last_offset)]
            }
            Self::DuplicateBatch { offset } | Self::HighWatermark { offset } => [optional("offset", offset), UNUSED],
            Self::Refused { error } => [named("errorCode", error.0), UNUSED],
            Self::LogLoaded { log_end_offset, bytes } => {
                [named("logEndOffset", log_end_offset), named("bytes", bytes as i64)]
            }
            Self::BecameLeader { leader_epoch } => [named("leaderEpoch", leader_epoch), UNUSED],
            Self::Truncated { log_end_offset, previous_end_offset } => {
                [named("logEndOffset", log_end_offset), named("previousEndOffset", previous_end_offset)]
            }
            Self::TopicCreated { partitions } => [named("partitions", partitions), UNUSED],
            Self::ProducerIdAssigned { producer_id } => [named("producerId", producer_id), UNUSED],
            Self::GroupState { generation, .. } | Self::MemberAssigned { generation, .. } => {
                [named("generation", generation), text]
            }
            Self::OffsetCommitted { committed_offset, .. } | Self::OffsetPending { committed_offset, .. } => {
                [named("committedOffset", committed_offset), text]
            }
            Self::TransactionState { producer_epoch, .. } => [named("producerEpoch", producer_epoch), text],
            Self::TransactionTimedOut { ms, .. } => [named("ms", ms), text],
            Self::Acquired(ref delivery) | Self::Archived(ref delivery) => {
                [named("deliveryCount", delivery.delivery_count), text]
            }
            Self::Accepted(ref delivery)
            | Self::Released(ref delivery)
            | Self::Rejected(ref delivery)
            | Self::LockRenewed(ref delivery)
            | Self::LockExpired(ref delivery)
            | Self::ShareSessionClosed(ref delivery) => [(None, delivery.delivery_count.into()), text],
            Self::StartOffset { offset, .. } => [optional("offset", offset), text],
        })
    }

    /// What the mark adds to the story's strings.
    fn released_text(&self) -> Option<String> {
        Some(match self {
            Self::Configured { setting: text }
            | Self::Called { call: text }
            | Self::CoordinatorFailed { error: text }
            | Self::TransactionTimedOut { transactional_id: text, .. } => text.clone(),
            Self::MemberJoined { member }
            | Self::MemberLeft { member }
            | Self::SessionTimedOut { member }
            | Self::RebalanceTimedOut { member }
            | Self::MemberReplaced { member }
            | Self::GroupFull { member } => member.clone(),
            Self::OffsetCommitted { partition, .. }
            | Self::OffsetPending { partition, .. }
            | Self::OffsetDeleted { partition } => partition.clone(),
            Self::ListenerCalled { event, partitions } => format!("onPartitions{event:?} [{}]", partitions.join(", ")),
            Self::CallFailed { exception, message } => format!("{exception}: {message}"),
            Self::Processed { range } => range_text(range),
            Self::GroupState { group, state, .. } => format!("{group}: {state}"),
            Self::MemberAssigned { member, partitions, .. } => format!("{member} ← [{}]", partitions.join(", ")),
            Self::TransactionState { transactional_id, state, .. } => format!("{transactional_id}: {state}"),
            Self::StartOffset { group, partition, .. } => format!("{group}: {partition}"),
            Self::Acquired(delivery)
            | Self::Accepted(delivery)
            | Self::Released(delivery)
            | Self::Rejected(delivery)
            | Self::LockRenewed(delivery)
            | Self::LockExpired(delivery)
            | Self::ShareSessionClosed(delivery)
            | Self::Archived(delivery) => format!("{} ← [{}]", delivery.member, range_text(&delivery.range)),
            _ => return None,
        })
    }
}

/// A range of records as text, such as `orders-0 @3–5`.
fn range_text(RecordSpan { partition, first, last }: &RecordSpan) -> String {
    if last > first { format!("{partition} @{first}–{last}") } else { format!("{partition} @{first}") }
}
