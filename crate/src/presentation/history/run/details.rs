//! Details that the story has no rows for: a frame's bytes and records, and what programs processed.

use bytes::Bytes;

use super::Run;
use crate::presentation::history::recording::Processing;
use crate::presentation::history::story::{FrameRow, ShareRecords};
use crate::protocol::node::TopicPartition;

/// The most offsets whose sends are looked up for one frame. A real client's request can name a range of any size.
const OFFSETS_MAX: usize = 10_000;

impl Run {
    /// The bytes of a frame, with the size prefix.
    pub(crate) fn frame_bytes(&self, frame: &FrameRow) -> Option<Bytes> {
        frame.sent_bytes(&self.recording)
    }

    pub(crate) fn payload(&self, frame: &FrameRow) -> Option<Bytes> {
        frame.payload(&self.recording)
    }

    pub(crate) fn share_records(&self, frame: &FrameRow) -> Option<ShareRecords> {
        ShareRecords::of(frame, &self.recording)
    }

    /// The ids of the records' sends, as far as the history has them.
    pub(crate) fn sends_of(&self, records: &ShareRecords) -> Vec<usize> {
        let snapshot = self.frontier_snapshot();
        let ranges = records.ranges.iter().filter_map(|(id, partition, offsets)| {
            let topic = snapshot.lab.metadata()?.topic_by_id(*id)?.name.clone();
            let history = snapshot
                .history
                .partitions
                .get(&TopicPartition { topic, partition: *partition })?;
            let log = history.replicas.get(&history.last_leader?.node)?;
            let send_at = move |offset| history.send_at(log.epoch_at(offset)?, offset);
            Some(offsets.clone().map(send_at))
        });

        // The limit counts offsets, including those without a known send.
        let send_of_each_offset = ranges.flatten().take(OFFSETS_MAX);
        send_of_each_offset.flatten().collect()
    }

    /// The records that programs processed during an event.
    pub(crate) fn processing(&self, ordinal: u64) -> &[Processing] {
        self.recording.processing(ordinal)
    }
}
