//! Follower appends, which keep the leader's offsets and leader epochs (`UnifiedLog.appendAsFollower`).

use bytes::Bytes;

use super::error::LogError;
use super::file_names::OFFSET_MAX;
use super::partition_log::Log;
use super::segment::{AppendedBytes, BatchSummary};
use crate::protocol::disk::{Disk, DiskError};
use crate::protocol::record::{Batch, Batches, NO_TIMESTAMP};

/// The batches that a follower appended from one Fetch response.
#[derive(Debug, Clone, Default)]
pub struct Replicated {
    pub batches: Vec<Batch<Bytes>>,
    /// The base offset of the new segment, if the append rolled one. The caller should flush the earlier segments.
    pub rolled: Option<i64>,
}

/// Why a follower could not append the records of a Fetch response.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ReplicationError {
    /// The batches are malformed or fail the CRC check. Fetching them again may succeed.
    Corrupt,
    /// The first batch starts below the log end offset.
    OutOfOrder {
        first_offset: i64,
        log_end_offset: i64,
    },
    Log(LogError),
}

impl<E: Into<LogError>> From<E> for ReplicationError {
    fn from(error: E) -> ReplicationError {
        ReplicationError::Log(error.into())
    }
}

impl ReplicationError {
    /// The underlying disk error, if any.
    pub fn disk(&self) -> Option<&DiskError> {
        match self {
            ReplicationError::Log(LogError::Disk(error)) => Some(error),
            _ => None,
        }
    }
}

impl Log {
    /// Appends the complete batches at the start of `records`, which were fetched in `leader_epoch`. Stops at the first
    /// batch of a later epoch: the leader may have truncated its log after it handled the request, so the response may
    /// not match its current log (KAFKA-18723).
    pub fn append_as_follower(
        &mut self,
        disk: &mut dyn Disk,
        records: &Bytes,
        leader_epoch: i32,
        now_ms: i64,
    ) -> Result<Replicated, ReplicationError> {
        let batches = checked_batches(records, leader_epoch)?;
        let (Some(first), Some(last)) = (batches.first(), batches.last()) else { return Ok(Replicated::default()) };
        let first_offset = first.base_offset();
        let last_offset = last.last_offset();

        if first_offset < self.log_end_offset {
            // After DeleteRecords, the leader's log start offset may be inside a batch. An empty log restarts at that
            // batch's base offset.
            let is_empty = self.log_end_offset == self.log_start_offset;
            if !is_empty || last_offset < self.log_end_offset {
                let log_end_offset = self.log_end_offset;
                return Err(ReplicationError::OutOfOrder { first_offset, log_end_offset });
            }
            self.truncate_fully_and_start_at(disk, first_offset, now_ms)?;
        }

        for batch in &batches {
            self.leader_epochs
                .assign(disk, batch.partition_leader_epoch(), batch.base_offset())?;
        }

        let summaries: Vec<BatchSummary> = batches.iter().map(BatchSummary::of).collect();
        let max_timestamp = summaries.iter().map(|batch| batch.max_timestamp).max();
        // As in Kafka, rolling is decided once for all batches, so segment boundaries can differ from the leader's.
        let combined = BatchSummary {
            last_offset,
            max_timestamp: max_timestamp.unwrap_or(NO_TIMESTAMP),
            size: summaries.iter().map(|batch| batch.size).sum(),
        };

        // The leader's offsets may have gaps, left by compaction under an earlier `cleanup.policy`. In a log that is
        // not compacted, recovery takes a gap between two segments for damage. So a new segment starts at the log end
        // offset, which puts the gap inside it, provided that the offsets still fit in the 32 bits of an index entry.
        let keeps_gap_inside = !self.config.compact && last_offset - self.log_end_offset <= i32::MAX.into();
        let base_offset = if keeps_gap_inside { self.log_end_offset } else { first_offset };
        let has_rolled = self.maybe_roll(disk, base_offset, combined, now_ms)?;
        let rolled = has_rolled.then_some(base_offset);

        // Leave out the bytes after the last accepted batch.
        let bytes = records
            .get(..usize::try_from(combined.size).unwrap_or(usize::MAX))
            .unwrap_or(records);
        self.append_bytes(disk, AppendedBytes::Parts(&[bytes]), &summaries)?;

        for batch in &batches {
            let aborted = self.producers.replay(batch);
            self.index_abort(disk, aborted)?;
        }
        self.flush_if_due(disk)?;
        Ok(Replicated { batches, rolled })
    }
}

/// The complete batches at the start of `records`, up to the first one of an epoch after `leader_epoch`. Fails if one
/// of them is corrupt or out of order.
fn checked_batches(records: &Bytes, leader_epoch: i32) -> Result<Vec<Batch<Bytes>>, ReplicationError> {
    let mut batches: Vec<Batch<Bytes>> = Vec::new();
    for batch in Batches::new(records.clone()) {
        let batch = batch.map_err(|_| ReplicationError::Corrupt)?;
        if batch.partition_leader_epoch() > leader_epoch {
            break;
        }

        let next_offset = batches.last().map_or(0, Batch::next_offset);
        let follows = (next_offset..=OFFSET_MAX).contains(&batch.base_offset()) && batch.last_offset_delta() >= 0;
        if !follows || !batch.is_crc_valid() {
            return Err(ReplicationError::Corrupt);
        }
        batches.push(batch);
    }
    Ok(batches)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kafka::log::{EpochEntry, LogConfig};
    use crate::protocol::disk::MemoryDisk;
    use crate::protocol::record::{BatchBuilder, ProducerIdentity};

    const NOW_MS: i64 = 0;

    struct Follower {
        disk: MemoryDisk,
        log: Log,
        /// The epoch in which the follower fetches.
        leader_epoch: i32,
    }

    impl Follower {
        fn in_epoch(leader_epoch: i32) -> Follower {
            let mut disk = MemoryDisk::new();
            let log = Log::create(&mut disk, "t-0", LogConfig::default(), NOW_MS).expect("an empty log");
            Follower { disk, log, leader_epoch }
        }

        /// Returns the number of batches that were appended.
        fn append(&mut self, records: &[u8]) -> Result<usize, ReplicationError> {
            let records = Bytes::copy_from_slice(records);
            let replicated = self
                .log
                .append_as_follower(&mut self.disk, &records, self.leader_epoch, NOW_MS)?;
            Ok(replicated.batches.len())
        }
    }

    /// A batch of two records.
    fn batch(base_offset: i64, leader_epoch: i32) -> Vec<u8> {
        let mut builder = BatchBuilder::new();
        builder.append(1, None, Some(b"a"), std::iter::empty());
        builder.append(2, None, Some(b"b"), std::iter::empty());
        let mut batch = Batch::new(builder.build(ProducerIdentity::NONE).to_vec()).expect("a batch");
        batch.set_base_offset(base_offset);
        batch.set_partition_leader_epoch(leader_epoch);
        batch.into_bytes()
    }

    #[test]
    fn a_follower_keeps_its_leaders_offsets_and_epochs() {
        let mut follower = Follower::in_epoch(3);
        assert_eq!(follower.append(&[batch(0, 0), batch(2, 0), batch(4, 3)].concat()), Ok(3));
        assert_eq!(follower.log.log_end_offset(), 6);
        let epochs = [EpochEntry { epoch: 0, start_offset: 0 }, EpochEntry { epoch: 3, start_offset: 4 }];
        assert_eq!(follower.log.leader_epochs().entries(), epochs);

        // Compaction leaves gaps between offsets.
        follower.append(&batch(9, 3)).expect("appended");
        assert_eq!(follower.log.log_end_offset(), 11);
    }

    #[test]
    fn partial_batches_and_batches_of_a_later_epoch_are_not_appended() {
        let mut follower = Follower::in_epoch(1);
        let mut second_is_partial = [batch(0, 1), batch(2, 1)].concat();
        second_is_partial.pop();
        assert_eq!(follower.append(&second_is_partial), Ok(1));
        assert_eq!(follower.log.log_end_offset(), 2);

        let second_is_of_later_epoch = [batch(2, 1), batch(4, 2), batch(6, 1)].concat();
        assert_eq!(follower.append(&second_is_of_later_epoch), Ok(1));
        assert_eq!(follower.log.log_end_offset(), 4);
    }

    #[test]
    fn only_an_empty_log_accepts_a_batch_that_starts_below_its_end_offset() {
        let mut follower = Follower::in_epoch(0);
        follower.append(&batch(0, 0)).expect("appended");
        let out_of_order = ReplicationError::OutOfOrder { first_offset: 1, log_end_offset: 2 };
        assert_eq!(follower.append(&batch(1, 0)), Err(out_of_order));

        // The log is now empty, and starts at offset 11, which is inside the next batch.
        follower
            .log
            .truncate_fully_and_start_at(&mut follower.disk, 11, NOW_MS)
            .expect("truncated");
        follower.append(&batch(10, 0)).expect("appended");
        assert_eq!(follower.log.log_start_offset(), 10);
        assert_eq!(follower.log.log_end_offset(), 12);
    }

    #[test]
    fn a_batch_with_an_invalid_crc_is_rejected() {
        let mut follower = Follower::in_epoch(0);
        let mut damaged = batch(0, 0);
        if let Some(last) = damaged.last_mut() {
            *last ^= 1;
        }
        assert_eq!(follower.append(&damaged), Err(ReplicationError::Corrupt));
        assert_eq!(follower.log.log_end_offset(), 0);
    }
}
