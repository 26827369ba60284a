//! Reads one replica's log from its broker's simulated disk, whether or not the broker runs.

use std::ops::Range;

use bytes::Bytes;

use super::{DecodedRecord, decode};
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::Lab;
use crate::presentation::history::accumulated::{PartitionHistory, ReplicaHistory};
use crate::presentation::history::state::{batches_from, is_log_loaded, segments, server_of};
use crate::protocol::node::TopicPartition;
use crate::protocol::record::Batch;
use crate::simulator::sim::ProcessState;

pub(crate) struct ReplicaLog {
    pub node: i32,
    /// The log start offset.
    pub start: i64,
    /// The log end offset.
    pub end: i64,
    pub high_watermark: i64,
    /// The first offset that was read. It is above `start` in a long run, where only the end of the log is read.
    pub read_from: i64,
    /// The batches from `read_from` on.
    pub batches: Vec<Batch<Bytes>>,
    /// Whether [`ReplicaLog::follower_prefix`] has made this log from the leader's.
    pub(super) is_prefix_of_leader: bool,
    /// The leader epoch of each offset, including deleted offsets, which the disk no longer has.
    pub(super) replica_history: ReplicaHistory,
}

impl ReplicaLog {
    /// Reads the log of the broker `node`, beginning with the batch that contains `from_offset`.
    pub(crate) fn read(
        lab: &Lab,
        partition_history: &PartitionHistory,
        partition: &TopicPartition,
        node: i32,
        from_offset: i64,
    ) -> Option<ReplicaLog> {
        let server = server_of(lab, node)?;
        let segments = segments(server, &partition.topic, partition.partition);
        let mut batches: Vec<_> = batches_from(&segments, from_offset).collect();

        // The disk has the offsets `disk_start..end`. The last segment may be empty, and then its base is the end.
        let disk_start = segments.first().map_or(0, |segment| segment.base_offset);
        let last_segment_base = segments.last().map_or(0, |segment| segment.base_offset);
        let end = batches
            .last()
            .map_or(last_segment_base, Batch::next_offset)
            .max(last_segment_base);

        // The log start offset and the high watermark come from the broker's memory, which the simulation keeps after a
        // crash. A broker that has shut down or is starting has no loaded log, so its last reports are used.
        let replica_history = partition_history.replicas.get(&node).cloned().unwrap_or_default();
        let (start, high_watermark) = match server.partition_ends(&partition.topic, partition.partition) {
            Some(replica) if is_log_loaded(&replica) => (replica.log_start_offset, replica.high_watermark),
            _ => (replica_history.start, replica_history.high_watermark),
        };
        // Both may be out of date, so they are limited to what the disk has.
        let start = start.clamp(disk_start, end);
        let high_watermark = high_watermark.clamp(start, end);

        let from_offset = from_offset.clamp(start, end);
        batches.retain(|batch| batch.next_offset() > from_offset);
        let read_from = batches
            .first()
            .map_or(from_offset, |batch| batch.base_offset().clamp(start, from_offset));

        Some(ReplicaLog {
            node,
            start,
            end,
            high_watermark,
            read_from,
            batches,
            is_prefix_of_leader: false,
            replica_history,
        })
    }

    /// The log of the running follower `node`, made from this leader's log without reading the follower's disk. Returns
    /// `None` unless the follower's log is a prefix of this one.
    pub(super) fn follower_prefix(
        &self,
        lab: &Lab,
        partition_history: &PartitionHistory,
        partition: &TopicPartition,
        node: i32,
    ) -> Option<ReplicaLog> {
        if lab.world().state(*lab.servers().get(&node)?) != ProcessState::Running {
            return None;
        }
        let follower = server_of(lab, node)?.partition_ends(&partition.topic, partition.partition)?;
        let follower_history = partition_history.replicas.get(&node)?;

        let start = follower.log_start_offset;
        let end = follower.log_end_offset;
        let is_prefix = is_log_loaded(&follower)
            && !partition_history.is_compacted
            && start == self.start
            && (self.read_from..=self.end).contains(&end)
            && follower_history.agrees_with(&self.replica_history, end);
        if !is_prefix {
            return None;
        }

        Some(ReplicaLog {
            node,
            start,
            end,
            high_watermark: follower.high_watermark.clamp(start, end),
            read_from: self.read_from,
            batches: self.batches[..self.batches.partition_point(|batch| batch.next_offset() <= end)].to_vec(),
            is_prefix_of_leader: true,
            replica_history: follower_history.clone(),
        })
    }

    pub(crate) fn batch_at(&self, offset: i64) -> Option<&Batch<Bytes>> {
        let batch = self
            .batches
            .get(self.batches.partition_point(|batch| batch.next_offset() <= offset))?;
        (offset >= batch.base_offset().max(self.start)).then_some(batch)
    }

    pub(crate) fn records(&self) -> impl Iterator<Item = DecodedRecord> {
        self.batches
            .iter()
            .flat_map(decode)
            .filter(|record| record.offset >= self.start)
    }

    /// The offsets that the log has from the leader of this epoch, including those that retention or compaction has
    /// removed.
    pub(super) fn ranges_of(&self, leader_epoch: i32) -> impl Iterator<Item = Range<i64>> {
        self.replica_history.ranges_of(leader_epoch, self.end)
    }

    /// Whether the log has the record that the leader of this epoch wrote at this offset, or has removed it only by
    /// retention or compaction.
    pub(super) fn contains_or_deleted(&self, leader_epoch: i32, offset: i64) -> bool {
        self.ranges_of(leader_epoch).any(|range| range.contains(&offset))
    }

    /// The first offset of the oldest transaction that has no marker below the high watermark, among the batches read.
    pub(crate) fn last_stable_offset(&self) -> i64 {
        let mut first_offset_by_producer = BTreeMap::new();
        let replicated = self
            .batches
            .iter()
            .take_while(|batch| batch.base_offset() < self.high_watermark);
        for batch in replicated.filter(|batch| batch.is_transactional()) {
            if batch.is_control_batch() {
                first_offset_by_producer.remove(&batch.producer_id());
            } else {
                first_offset_by_producer
                    .entry(batch.producer_id())
                    .or_insert(batch.base_offset());
            }
        }

        first_offset_by_producer
            .into_values()
            .min()
            .unwrap_or(self.high_watermark)
            .max(self.start)
    }
}
