//! Finds the records that a request or response carries or acknowledges, so that the animation can draw them on it.
//!
//! The run's history identifies a record by its *send*, the producer's `send()` call that created it.

use super::StepContext;
use crate::presentation::history::accumulated::TrackedSend;
use crate::presentation::history::diagram::{FrameKind, FrameRow, ShareRecords};
use crate::presentation::view::scene::RecordView;
use crate::protocol::node::{EffectKind, Note, Reply, TopicPartition};
use crate::protocol::record::payload::{display_text, value_text};
use crate::protocol::wire::ApiKey;

pub(super) enum CarriedRecords {
    /// A share consumer acquires or acknowledges these records.
    Share(ShareRecords),
    /// A Fetch response delivers records of a drawn topic.
    Fetched {
        send_ids: Vec<usize>,
    },
    /// The frame is a Produce request, or the response to one.
    Produced,
    Nothing,
}

impl CarriedRecords {
    /// The records of a frame that arrives in the event `arrived_in`.
    pub(super) fn of(step: &StepContext<'_>, frame: &FrameRow, arrived_in: u64) -> CarriedRecords {
        match ApiKey(frame.api_key) {
            ApiKey::PRODUCE => CarriedRecords::Produced,
            ApiKey::FETCH if frame.kind == FrameKind::Response => match sends_fetched_in(step, arrived_in) {
                Some(send_ids) => CarriedRecords::Fetched { send_ids },
                None => CarriedRecords::Nothing,
            },
            _ => step
                .run
                .share_records(frame)
                .map_or(CarriedRecords::Nothing, CarriedRecords::Share),
        }
    }

    /// How a share consumer's request acknowledges the records.
    pub(super) fn acknowledgement(&self) -> Option<String> {
        match self {
            CarriedRecords::Share(records) => records.acknowledgement(),
            _ => None,
        }
    }

    /// The sends of the records, as far as the history still has them.
    pub(super) fn sends<'a>(self, step: &StepContext<'a>, frame: &FrameRow) -> Vec<&'a TrackedSend> {
        let send_ids = match self {
            CarriedRecords::Share(records) => step.run.send_ids_of(&records),
            CarriedRecords::Fetched { send_ids } => send_ids,
            CarriedRecords::Produced => produced_sends(step, frame),
            CarriedRecords::Nothing => Vec::new(),
        };
        let history = step.run.latest_snapshot().history;
        send_ids.iter().filter_map(|id| history.sends.get(*id)).collect()
    }
}

pub(super) fn record_view(send: &TrackedSend) -> RecordView {
    RecordView {
        record: Some(send.id),
        key: send.key.as_deref().map(display_text),
        value: send.value.as_deref().map(value_text),
        partition: send.partition.clone(),
        ..RecordView::default()
    }
}

/// The ids of the sends whose records a follower appends or a poll returns in this event. It is `None` if the event has
/// no records of a drawn topic.
fn sends_fetched_in(step: &StepContext<'_>, event: u64) -> Option<Vec<usize>> {
    struct RecordAddress<'a> {
        partition: &'a TopicPartition,
        leader_epoch: i32,
        offset: i64,
    }

    let mut addresses = Vec::new();
    for effect in step.run.event(event)?.effects() {
        match &effect.kind {
            EffectKind::Note(Note::Appended { partition, base_offset, last_offset, leader_epoch, .. }) => {
                for offset in *base_offset..=*last_offset {
                    addresses.push(RecordAddress { partition, leader_epoch: *leader_epoch, offset });
                }
            }
            EffectKind::Reply(_, Reply::Polled { records, .. }) => {
                for record in records.iter() {
                    let partition = &record.partition;
                    addresses.push(RecordAddress {
                        partition,
                        leader_epoch: record.leader_epoch,
                        offset: record.offset,
                    });
                }
            }
            _ => {}
        }
    }

    addresses.retain(|address| step.draws(&address.partition.topic));
    if addresses.is_empty() {
        return None;
    }

    let history = step.run.latest_snapshot().history;
    let send_id =
        |address: &RecordAddress<'_>| history.send_at(address.partition, address.leader_epoch, address.offset);
    Some(addresses.iter().filter_map(send_id).collect())
}

/// The ids of the sends in a Produce request. For a response, they are those of its request.
fn produced_sends(step: &StepContext<'_>, frame: &FrameRow) -> Vec<usize> {
    let request = step.diagram.request_of(frame);
    let Some(request_id) = request.and_then(FrameRow::frame_id) else { return Vec::new() };
    step.run.latest_snapshot().history.sends.ids_in_request(request_id)
}
