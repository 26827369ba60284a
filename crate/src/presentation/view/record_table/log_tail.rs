//! Reads a partition's log from a given offset to its end, for the page's table of records.
//!
//! The [`Observer`] caches the logs too, but in a long run only their last few records. A table or a search can need
//! more, so it reads the log from the simulated disk again.

use super::pattern::Pattern;
use crate::presentation::history::accumulated::PartitionHistory;
use crate::presentation::history::observer::Observer;
use crate::presentation::history::observer::logs::{PartitionLogs, ReplicaLog, visit_records};
use crate::protocol::node::TopicPartition;

pub(super) struct LogTail<'a> {
    pub partition: &'a TopicPartition,
    pub history: &'a PartitionHistory,
    /// The batches that were read for this query.
    pub log: ReplicaLog,
    /// The observer's copy of the partition's logs, which may begin later than `log`.
    pub cached_logs: &'a PartitionLogs,
}

impl<'a> LogTail<'a> {
    /// Reads the log of the partition's reference replica, which is usually the leader.
    pub(super) fn read(
        observer: &'a Observer<'_>,
        partition: &'a TopicPartition,
        from_offset: i64,
    ) -> Option<LogTail<'a>> {
        let cached_logs = observer.logs().partitions.get(partition)?;
        let history = observer.history.partitions.get(partition)?;
        let node = cached_logs.reference_replica().node;
        let log = ReplicaLog::read(observer.snapshot.lab, history, partition, node, from_offset)?;
        Some(LogTail { partition, history, log, cached_logs })
    }

    /// The ascending offsets of the records that match `pattern`, or of all records without a pattern.
    pub(super) fn matching_offsets(&self, pattern: Option<&Pattern>) -> Vec<i64> {
        let mut offsets = Vec::new();
        for batch in &self.log.batches {
            visit_records(batch, &mut |record| {
                // After DeleteRecords, the first batch can begin before the log start offset.
                if record.offset >= self.log.start && pattern.is_none_or(|pattern| pattern.matches(&record)) {
                    offsets.push(record.offset);
                }
            });
        }
        offsets
    }
}
