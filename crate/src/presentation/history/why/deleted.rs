//! Explains a record that retention or DeleteRecords has removed, perhaps before a consumer had read it.

use super::context::Context;
use super::{CausalEvent, CausalStep, Diagnosis, WhyQuery, WhyReason};
use crate::protocol::node::{DeletionReason, Note, TopicPartition};
use crate::simulator::sim::Event;

/// The first event that moved a replica's log start offset past a record.
pub(super) struct Deletion<'a> {
    event: &'a Event,
    /// The event as an entry of the explanation.
    pub step: CausalStep,
}

/// Explains a record that was deleted before the client read it. The deletion is the cause, and the other step is the
/// reset of the consumer's position past the record.
pub(super) fn explain_unread(cx: &Context<'_>, client: usize, query: &WhyQuery) -> Option<Diagnosis> {
    let queried = query.partition.as_ref()?;
    let offset = query.offset?;
    let mut unread_ranges = cx.observer.missed(client).iter();
    let unread = unread_ranges.find(|range| range.partition == *queried && range.offsets.contains(&offset))?;
    let deletion = find_deletion(cx, queried, offset)?;

    // DeleteRecords advances the log start offset first, and segments are then deleted for that reason.
    let is_retention = deletion.event.notes().any(|note| {
        matches!(note, Note::SegmentsDeleted { partition, reason, .. }
            if partition == queried && *reason != DeletionReason::LogStartOffset)
    });

    let reset_event = cx.event(unread.event)?;
    let position = reset_event.notes().find_map(|note| match note {
        Note::PositionSet { partition, offset } if partition == queried => Some(*offset),
        _ => None,
    })?;
    let reset_step = cx.step(reset_event, CausalEvent::PositionReset { offset: position });
    Some(Diagnosis::blaming(deletion.step, WhyReason::DeletedUnread { is_retention }, vec![reset_step]))
}

pub(super) fn find_deletion<'a>(cx: &Context<'a>, queried: &TopicPartition, offset: i64) -> Option<Deletion<'a>> {
    cx.events().find_map(|event| {
        let log_start_offset = event.notes().find_map(|note| match note {
            Note::LogStart { partition, offset: start } if partition == queried && *start > offset => Some(*start),
            _ => None,
        })?;
        Some(Deletion { event, step: cx.step(event, CausalEvent::Deleted { log_start_offset }) })
    })
}
