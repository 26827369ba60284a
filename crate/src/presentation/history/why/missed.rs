//! A record that was deleted, perhaps before a consumer had read it.

use super::past::Past;
use super::{Finding, Link, LinkEvent, WhyQuery, WhyReason};
use crate::protocol::node::{DeletionReason, Note, TopicPartition};
use crate::simulator::sim::Event;

/// Explains a record that a client has missed.
pub(super) fn explain(past: &Past<'_>, client: usize, query: &WhyQuery) -> Option<Finding> {
    let queried = query.partition.as_ref()?;
    let offset = query.offset?;
    let mut missed = past.observer.missed(client).iter();
    let missed = missed.find(|missed| missed.partition == *queried && missed.offsets.contains(&offset))?;
    let (deletion, deleted) = deletion(past, queried, offset)?;

    let is_retention = deletion.notes().any(|note| {
        matches!(note, Note::SegmentsDeleted { partition, reason, .. }
            if partition == queried && *reason != DeletionReason::LogStartOffset)
    });

    let reset = past.event(missed.event)?;
    let position = reset.notes().find_map(|note| match note {
        Note::PositionSet { partition, offset } if partition == queried => Some(*offset),
        _ => None,
    })?;
    let reset = past.link(reset, LinkEvent::PositionReset { offset: position });
    Some(Finding::new(deleted, WhyReason::DeletedUnread { is_retention }, vec![reset]))
}

/// The event that moved the log start offset past this offset.
pub(super) fn deletion<'a>(past: &Past<'a>, queried: &TopicPartition, offset: i64) -> Option<(&'a Event, Link)> {
    let log_start = |event: &Event| {
        event.notes().find_map(|note| match note {
            Note::LogStart { partition, offset: start } if partition == queried && *start > offset => Some(*start),
            _ => None,
        })
    };
    let (event, log_start_offset) = past.events().find_map(|event| Some((event, log_start(event)?)))?;
    Some((event, past.link(event, LinkEvent::Deleted { log_start_offset })))
}
