//! The records that a share consumer's frame acquires or acknowledges.

use std::ops::RangeInclusive;

use bytes::Bytes;

use super::run::Run;
use super::{FrameKind, FrameRow};
use crate::node::TopicPartition;
use crate::wire::messages::share::fetch::{ShareAcknowledgeRequest, ShareFetchRequest, ShareFetchResponse};
use crate::wire::{ApiKey, RequestFrame, Uuid, decode_response};

/// The names of the acknowledge types, by code.
const TYPE_NAMES: [&str; 5] = ["GAP", "ACCEPT", "RELEASE", "REJECT", "RENEW"];
/// A real client can name any range of offsets.
const OFFSETS_MAX: usize = 10_000;

#[derive(Default)]
pub(super) struct ShareRecords {
    /// Each with its topic id and partition.
    ranges: Vec<(Uuid, i32, RangeInclusive<i64>)>,
    /// Of a request: its distinct acknowledge types.
    types: Vec<&'static str>,
}

impl ShareRecords {
    /// `None` if the frame has none.
    pub fn of(run: &Run, frame: &FrameRow) -> Option<ShareRecords> {
        let payload = || run.payload(frame);
        match (ApiKey(frame.api_key), frame.kind) {
            (ApiKey::SHARE_FETCH | ApiKey::SHARE_ACKNOWLEDGE, FrameKind::Request) => Self::acknowledged(payload()?),
            (ApiKey::SHARE_FETCH, _) => Self::acquired(&decode_response(&payload()?, frame.api_version).ok()?.1),
            _ => None,
        }
    }

    pub fn acknowledged(request: Bytes) -> Option<ShareRecords> {
        let request = RequestFrame::new(request).ok()?;
        let topics = match request.api_key() {
            ApiKey::SHARE_FETCH => request.read::<ShareFetchRequest>()?.topics,
            _ => request.read::<ShareAcknowledgeRequest>()?.topics,
        };
        let mut found = ShareRecords::default();
        for topic in &topics {
            for partition in &topic.partitions {
                for batch in &partition.acknowledgement_batches {
                    found.ranges.push((
                        topic.topic_id,
                        partition.partition_index,
                        batch.first_offset..=batch.last_offset,
                    ));
                    batch.acknowledge_types.iter().for_each(|code| found.add_type(*code));
                }
            }
        }
        (!found.ranges.is_empty()).then_some(found)
    }

    fn add_type(&mut self, code: i8) {
        let name = usize::try_from(code).ok().and_then(|code| TYPE_NAMES.get(code));
        self.types.extend(name.filter(|name| !self.types.contains(name)));
    }

    fn acquired(response: &ShareFetchResponse) -> Option<ShareRecords> {
        let mut found = ShareRecords::default();
        for topic in &response.responses {
            for partition in &topic.partitions {
                for acquired in &partition.acquired_records {
                    found.ranges.push((
                        topic.topic_id,
                        partition.partition_index,
                        acquired.first_offset..=acquired.last_offset,
                    ));
                }
            }
        }
        (!found.ranges.is_empty()).then_some(found)
    }

    /// `ACCEPT`, or `ACCEPT/RELEASE` for several types. `None` for a response.
    pub fn acknowledgement(&self) -> Option<String> {
        (!self.types.is_empty()).then(|| self.types.join("/"))
    }

    /// The ids of the records' sends, as far as the history has them.
    pub fn sends(&self, run: &Run) -> Vec<usize> {
        let snapshot = run.frontier_snapshot();
        let ranges = self.ranges.iter().filter_map(|(id, partition, offsets)| {
            let topic = snapshot.lab.metadata()?.topic_by_id(*id)?.name.clone();
            let history = snapshot.history.partitions.get(&TopicPartition { topic, partition: *partition })?;
            let log = history.replicas.get(&history.last_leader?.node)?;
            Some(offsets.clone().map(move |offset| history.send_at(log.epoch_at(offset)?, offset)))
        });
        ranges.flatten().take(OFFSETS_MAX).flatten().collect()
    }
}
