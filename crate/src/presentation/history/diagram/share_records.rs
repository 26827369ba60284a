//! Decodes which offsets a share consumer (KIP-932) acquires in a ShareFetch response, or acknowledges in a request.
//! The sequence diagram shows them on the frame's arrow.

use std::ops::RangeInclusive;

use bytes::Bytes;

use super::{FrameKind, FrameRow};
use crate::protocol::wire::messages::share::fetch::{ShareAcknowledgeRequest, ShareFetchRequest, ShareFetchResponse};
use crate::protocol::wire::{ApiKey, RequestFrame, Uuid, decode_response};
use crate::simulator::sim::Events;

/// The names of the acknowledge types, by code.
const TYPE_NAMES: [&str; 5] = ["GAP", "ACCEPT", "RELEASE", "REJECT", "RENEW"];

/// Consecutive offsets of one partition.
pub(crate) struct OffsetRange {
    pub topic_id: Uuid,
    pub partition: i32,
    pub offsets: RangeInclusive<i64>,
}

/// The offsets that one frame acquires or acknowledges.
#[derive(Default)]
pub(crate) struct ShareRecords {
    pub(in crate::presentation::history) ranges: Vec<OffsetRange>,
    /// The distinct acknowledge types of a request.
    types: Vec<&'static str>,
}

impl ShareRecords {
    /// The records that a frame acquires or acknowledges, if there are any.
    pub(crate) fn of(frame: &FrameRow, events: &dyn Events) -> Option<ShareRecords> {
        let payload = || frame.payload(events);
        match (ApiKey(frame.api_key), frame.kind) {
            (ApiKey::SHARE_FETCH | ApiKey::SHARE_ACKNOWLEDGE, FrameKind::Request) => Self::acknowledged(payload()?),
            (ApiKey::SHARE_FETCH, _) => {
                let (_, response) = decode_response(&payload()?, frame.api_version).ok()?;
                Self::acquired(&response)
            }
            _ => None,
        }
    }

    /// The records that a ShareFetch or ShareAcknowledge request acknowledges, if there are any.
    pub(crate) fn acknowledged(request: Bytes) -> Option<ShareRecords> {
        let request = RequestFrame::new(request).ok()?;
        let topics = match request.api_key() {
            ApiKey::SHARE_FETCH => request.read::<ShareFetchRequest>()?.topics,
            _ => request.read::<ShareAcknowledgeRequest>()?.topics,
        };

        let mut found = ShareRecords::default();
        for topic in &topics {
            for partition in &topic.partitions {
                for batch in &partition.acknowledgement_batches {
                    found.ranges.push(OffsetRange {
                        topic_id: topic.topic_id,
                        partition: partition.partition_index,
                        offsets: batch.first_offset..=batch.last_offset,
                    });
                    batch.acknowledge_types.iter().for_each(|code| found.add_type(*code));
                }
            }
        }
        (!found.ranges.is_empty()).then_some(found)
    }

    fn add_type(&mut self, code: i8) {
        let name = usize::try_from(code).ok().and_then(|code| TYPE_NAMES.get(code));
        if let Some(name) = name
            && !self.types.contains(name)
        {
            self.types.push(name);
        }
    }

    fn acquired(response: &ShareFetchResponse) -> Option<ShareRecords> {
        let mut found = ShareRecords::default();
        for topic in &response.responses {
            for partition in &topic.partitions {
                for acquired in &partition.acquired_records {
                    found.ranges.push(OffsetRange {
                        topic_id: topic.topic_id,
                        partition: partition.partition_index,
                        offsets: acquired.first_offset..=acquired.last_offset,
                    });
                }
            }
        }
        (!found.ranges.is_empty()).then_some(found)
    }

    /// A request's acknowledge types, such as `ACCEPT` or `ACCEPT/RELEASE`. A response has none.
    pub(crate) fn acknowledgement(&self) -> Option<String> {
        (!self.types.is_empty()).then(|| self.types.join("/"))
    }
}
