//! Details that the sequence diagram does not store, and that are read from the run's events on demand: a frame's bytes
//! and records, and what programs processed.

use bytes::Bytes;

use super::{Run, RunSnapshot};
use crate::presentation::history::accumulated::PartitionHistory;
use crate::presentation::history::diagram::{FrameRow, OffsetRange, ShareRecords};
use crate::presentation::history::event_log::ProcessedRecords;
use crate::protocol::node::TopicPartition;

/// The most offsets whose sends are looked up for one frame. A real client's request can name a range of any size.
const OFFSETS_MAX: usize = 10_000;

impl Run {
    /// The bytes of a frame, with the size prefix.
    pub(crate) fn frame_bytes(&self, frame: &FrameRow) -> Option<Bytes> {
        frame.sent_bytes(&self.event_log)
    }

    /// The bytes of a frame, without the size prefix.
    pub(crate) fn payload(&self, frame: &FrameRow) -> Option<Bytes> {
        frame.payload(&self.event_log)
    }

    /// The offsets that a share consumer's frame acquires or acknowledges, if there are any.
    pub(crate) fn share_records(&self, frame: &FrameRow) -> Option<ShareRecords> {
        ShareRecords::of(frame, &self.event_log)
    }

    /// Finds the producers' sends that wrote the offsets in `records`, and returns their ids in the run's history.
    /// Offsets whose send is unknown are left out.
    pub(crate) fn send_ids_of(&self, records: &ShareRecords) -> Vec<usize> {
        let snapshot = self.latest_snapshot();
        let mut send_ids = Vec::new();
        let mut offset_count = 0;
        for range in &records.ranges {
            let Some(partition) = partition_history(snapshot, range) else { continue };
            let Some(leader) = partition.last_leader else { continue };
            let Some(leader_log) = partition.replicas.get(&leader.node) else { continue };

            // A send is identified by the offset and the leader epoch in which it was written.
            for offset in range.offsets.clone().take(OFFSETS_MAX - offset_count) {
                offset_count += 1;
                if let Some(leader_epoch) = leader_log.epoch_at(offset) {
                    send_ids.extend(partition.send_at(leader_epoch, offset));
                }
            }
        }
        send_ids
    }

    /// The records that programs processed during an event.
    pub(crate) fn processing(&self, ordinal: u64) -> &[ProcessedRecords] {
        self.event_log.processing(ordinal)
    }
}

fn partition_history<'a>(snapshot: RunSnapshot<'a>, range: &OffsetRange) -> Option<&'a PartitionHistory> {
    let topic = snapshot.lab.metadata()?.topic_by_id(range.topic_id)?.name.clone();
    snapshot
        .history
        .partitions
        .get(&TopicPartition { topic, partition: range.partition })
}
