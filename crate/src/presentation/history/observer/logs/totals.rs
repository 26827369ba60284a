//! Counts the records that are in the logs, deleted, lost or duplicated. Of each partition's replicas, only the
//! *reference log* is counted, which is usually the leader's (see [`PartitionLogs`]).
//!
//! The counts also cover a long run, where only the end of each log is read and the history has evicted its old sends.
//! The rest is then counted from offsets. For example, the unread offsets 0 to 99 with two transaction markers have 98
//! records.

use std::ops::Range;

use bytes::Bytes;

use super::{Logs, PartitionLogs, Presence, ReplicaLog, decode};
use crate::lab::simulation::Lab;
use crate::presentation::history::accumulated::PartitionHistory;
use crate::presentation::history::state::{batches_from, segments, server_of};
use crate::presentation::history::status::RecordStatus;
use crate::protocol::node::TopicPartition;
use crate::protocol::record::Batch;

/// Counts of the records in all logs.
#[derive(Default)]
pub(crate) struct LogTotals {
    /// The records in the logs, without transaction markers.
    pub in_log: usize,
    pub deleted: usize,
    pub lost: usize,
    pub lost_with_acks_all: usize,
    pub duplicates: usize,
}

/// The records of one log, without transaction markers.
pub(crate) struct RecordCount {
    pub in_log: usize,
    /// The records that retention, compaction or DeleteRecords has removed.
    pub deleted: usize,
}

impl Logs<'_> {
    pub(crate) fn totals(&self, lab: &Lab) -> LogTotals {
        let sends = &self.history.sends;
        let mut totals = LogTotals {
            lost: sends.evicted.never_appended,
            lost_with_acks_all: sends.evicted.never_appended_with_acks_all,
            duplicates: self.duplicate_count,
            ..LogTotals::default()
        };
        for (send, presence) in sends.retained().iter().zip(&self.presence_by_index) {
            if *presence == Presence::Lost {
                totals.lost += 1;
                if send.acks_all {
                    totals.lost_with_acks_all += 1;
                }
            }
        }

        for (partition, logs) in &self.partitions {
            let Some(partition_history) = self.history.partitions.get(partition) else { continue };
            let count = logs.count(lab, partition_history, partition);
            totals.in_log += count.in_log;
            totals.deleted += count.deleted;
            logs.add_evicted_totals(partition_history, &mut totals);
        }

        totals
    }
}

impl PartitionLogs {
    /// Counts the records of the reference log, including the part that was not read.
    pub(crate) fn count(
        &self,
        lab: &Lab,
        partition_history: &PartitionHistory,
        partition: &TopicPartition,
    ) -> RecordCount {
        let statuses_without_record =
            [RecordStatus::CommitMarker, RecordStatus::AbortMarker, RecordStatus::Compacted].map(Some);
        let log = self.reference_replica();
        let read_records = self
            .entries
            .iter()
            .filter(|entry| !statuses_without_record.contains(&entry.mark));
        let in_log = read_records.count() + log.record_count_before_read_from(lab, partition_history, partition);

        // Every offset once had a record or a marker. Compaction removes records anywhere, and otherwise only those
        // below the log's start are gone.
        let deleted = if partition_history.is_compacted {
            (log.end as usize).saturating_sub(log.marker_count(partition_history, 0..log.end) + in_log)
        } else {
            (log.start as usize).saturating_sub(log.marker_count(partition_history, 0..log.start))
        };
        RecordCount { in_log, deleted }
    }

    /// Adds the lost and duplicated records of the evicted sends. Of those, the history has only sets of offsets for
    /// each leader epoch, and a set's `count` tells how many of its offsets are in a range.
    ///
    /// For example, if the offsets 0 to 9 were acknowledged in an epoch, and the log has only 0 to 6 from that epoch,
    /// three records are lost.
    fn add_evicted_totals(&self, partition_history: &PartitionHistory, totals: &mut LogTotals) {
        let reference = self.reference_replica();
        for (epoch, offsets) in &partition_history.offsets_by_epoch {
            let missing = self.surviving_end(*epoch)..i64::MAX;
            totals.lost += offsets.evicted.acknowledged.count(missing.clone());
            totals.lost_with_acks_all += offsets.evicted.acknowledged_with_acks_all.count(missing);

            // A duplicate counts only if the log has received it from this epoch's leader, and has not deleted it.
            for received in reference.ranges_of(*epoch) {
                let undeleted = received.start.max(reference.start)..received.end;
                totals.duplicates += offsets.evicted.duplicates.count(undeleted);
            }
        }
    }

    /// The offset from which the records of a leader epoch are missing. A log loses records only from its end.
    fn surviving_end(&self, leader_epoch: i32) -> i64 {
        // While an election is pending, a record survives in any replica, because any may become the leader.
        let logs: &[ReplicaLog] =
            if self.is_election_pending { &self.replicas } else { std::slice::from_ref(self.reference_replica()) };
        let surviving = logs
            .iter()
            .flat_map(|log| log.ranges_of(leader_epoch))
            .filter(|range| !range.is_empty());
        surviving.map(|range| range.end).max().unwrap_or(0)
    }
}

impl ReplicaLog {
    /// How many records the log has before `read_from`, without transaction markers.
    ///
    /// Usually that follows from the offsets. Only the closed segments of a compacted log have gaps, so their records
    /// are counted batch by batch.
    fn record_count_before_read_from(
        &self,
        lab: &Lab,
        partition_history: &PartitionHistory,
        partition: &TopicPartition,
    ) -> usize {
        let mut gapless_from = self.start;
        let mut records_in_closed_segments = 0;
        if partition_history.is_compacted
            && self.start < self.read_from
            && let Some(server) = server_of(lab, self.node)
        {
            let segments = segments(server, &partition.topic, partition.partition);
            // The last segment is the active one, which is never compacted.
            let active_base = segments.last().map_or(0, |active| active.base_offset);
            let closed = &segments[..segments.len().saturating_sub(1)];
            gapless_from = active_base.clamp(self.start, self.read_from);
            for batch in batches_from(closed, self.start).take_while(|batch| batch.base_offset() < gapless_from) {
                records_in_closed_segments += self.undeleted_record_count(&batch);
            }
        }

        // From `gapless_from` on, every offset has a record or a marker.
        let gapless_offsets = (self.read_from - gapless_from) as usize;
        let markers = self.marker_count(partition_history, gapless_from..self.read_from);
        (records_in_closed_segments + gapless_offsets).saturating_sub(markers)
    }

    /// How many records a batch has at or after the log's start. A transaction marker is not a record.
    fn undeleted_record_count(&self, batch: &Batch<Bytes>) -> usize {
        if batch.is_control_batch() {
            return 0;
        }
        if batch.base_offset() >= self.start {
            return usize::try_from(batch.record_count()).unwrap_or(0);
        }
        decode(batch)
            .iter()
            .filter(|record| record.offset >= self.start)
            .count()
    }

    /// How many transaction markers the log has at these offsets, including deleted ones.
    fn marker_count(&self, partition_history: &PartitionHistory, Range { start, end }: Range<i64>) -> usize {
        let counts = partition_history
            .offsets_by_epoch
            .iter()
            .flat_map(|(epoch, offsets)| {
                self.ranges_of(*epoch)
                    .map(move |range| offsets.markers.count(range.start.max(start)..range.end.min(end)))
            });
        counts.sum()
    }
}
