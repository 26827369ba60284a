//! Details that the sequence diagram does not store, and that are read from the run's events on demand: a frame's bytes
//! and records, and what programs processed.

use bytes::Bytes;

use super::Run;
use crate::presentation::history::diagram::{FrameRow, ShareRecords};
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

    /// For each of these offsets, the id of the producer's `send` call that made its record. Offsets whose send the
    /// history does not have are left out.
    pub(crate) fn send_ids_of(&self, records: &ShareRecords) -> Vec<usize> {
        let snapshot = self.latest_snapshot();
        let ranges = records.ranges.iter().filter_map(|range| {
            let topic = snapshot.lab.metadata()?.topic_by_id(range.topic_id)?.name.clone();
            let history = snapshot
                .history
                .partitions
                .get(&TopicPartition { topic, partition: range.partition })?;
            let log = history.replicas.get(&history.last_leader?.node)?;
            let send_at = move |offset| history.send_at(log.epoch_at(offset)?, offset);
            Some(range.offsets.clone().map(send_at))
        });

        // The limit counts offsets, including those without a known send.
        let send_of_each_offset = ranges.flatten().take(OFFSETS_MAX);
        send_of_each_offset.flatten().collect()
    }

    /// The records that programs processed during an event.
    pub(crate) fn processing(&self, ordinal: u64) -> &[ProcessedRecords] {
        self.event_log.processing(ordinal)
    }
}
