//! Explains a record that retention or DeleteRecords has removed, perhaps before a consumer had read it.

use super::context::Context;
use super::{CausalEvent, CausalStep, Diagnosis, WhyQuery, WhyReason};
use crate::protocol::node::{DeletionReason, Note, TopicPartition};
use crate::simulator::sim::Event;

/// Explains a record that was deleted before the client read it. The deletion is the cause, and the other step is the
/// reset of the consumer's position past the record.
pub(super) fn explain(cx: &Context<'_>, client: usize, query: &WhyQuery) -> Option<Diagnosis> {
    let queried = query.partition.as_ref()?;
    let offset = query.offset?;
    let mut missed = cx.observer.missed(client).iter();
    let missed = missed.find(|missed| missed.partition == *queried && missed.offsets.contains(&offset))?;
    let (deletion, deleted) = deletion(cx, queried, offset)?;

    // DeleteRecords advances the log start offset first, and segments are then deleted for that reason.
    let is_retention = deletion.notes().any(|note| {
        matches!(note, Note::SegmentsDeleted { partition, reason, .. }
            if partition == queried && *reason != DeletionReason::LogStartOffset)
    });

    let reset = cx.event(missed.event)?;
    let position = reset.notes().find_map(|note| match note {
        Note::PositionSet { partition, offset } if partition == queried => Some(*offset),
        _ => None,
    })?;
    let reset = cx.step(reset, CausalEvent::PositionReset { offset: position });
    Some(Diagnosis::new(deleted, WhyReason::DeletedUnread { is_retention }, vec![reset]))
}

/// The first event that moved a replica's log start offset past this offset, and its step in the explanation.
pub(super) fn deletion<'a>(cx: &Context<'a>, queried: &TopicPartition, offset: i64) -> Option<(&'a Event, CausalStep)> {
    let log_start = |event: &Event| {
        event.notes().find_map(|note| match note {
            Note::LogStart { partition, offset: start } if partition == queried && *start > offset => Some(*start),
            _ => None,
        })
    };
    let (event, log_start_offset) = cx.events().find_map(|event| Some((event, log_start(event)?)))?;
    Some((event, cx.step(event, CausalEvent::Deleted { log_start_offset })))
}
