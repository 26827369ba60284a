//! Reads from a replica's log, up to the offset that the reader may see.

use crate::kafka::log::{AbortedTxn, LogError, Read, ReadError};
use crate::protocol::disk::Disk;
use crate::protocol::wire::ErrorCode;

use super::ReplicaManager;
use super::partition::{Partition, PartitionKey};

const READ_COMMITTED: i8 = 1;

/// How far a reader may read (`FetchIsolation`).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Isolation {
    /// Followers and coordinators.
    LogEnd,
    /// read_uncommitted consumers.
    HighWatermark,
    /// read_committed consumers: up to the last stable offset.
    TxnCommitted,
}

impl Isolation {
    /// The isolation of a consumer's request with this `isolation_level`.
    pub(crate) fn of_consumer(isolation_level: i8) -> Isolation {
        if isolation_level == READ_COMMITTED { Isolation::TxnCommitted } else { Isolation::HighWatermark }
    }
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct ReadParams {
    pub offset: i64,
    pub max_bytes: u64,
    pub isolation: Isolation,
    /// Return the first batch whole even if it exceeds `max_bytes` (KIP-74).
    pub min_one_batch: bool,
}

impl Partition {
    /// The first offset that a reader may not see.
    pub(crate) fn read_limit(&self, isolation: Isolation) -> i64 {
        match isolation {
            Isolation::LogEnd => self.log.log_end_offset(),
            Isolation::HighWatermark => self.high_watermark(),
            Isolation::TxnCommitted => self.last_stable_offset(),
        }
    }
}

impl ReplicaManager {
    /// Reads from one segment. The records may end in a partial batch. A disk error takes the log directory offline.
    pub(crate) fn read(&mut self, disk: &dyn Disk, key: PartitionKey, params: ReadParams) -> Result<Read, ErrorCode> {
        let partition = self.partition(key)?;
        let limit = partition.read_limit(params.isolation);
        let read = partition
            .log
            .read(disk, params.offset, params.max_bytes, limit, params.min_one_batch);
        read.map_err(|error| self.read_failed(error))
    }

    /// The aborted transactions that a read_committed consumer must skip in the records of `read`.
    pub(crate) fn aborted_transactions(
        &mut self,
        disk: &dyn Disk,
        key: PartitionKey,
        read: &Read,
    ) -> Result<Vec<AbortedTxn>, ErrorCode> {
        let aborted = self.partition(key)?.log.aborted_transactions_in(disk, read);
        aborted.map_err(|error| self.read_failed(error.into()))
    }

    /// The error code for a failed read. A disk error takes the log directory offline.
    pub(crate) fn read_failed(&mut self, error: ReadError) -> ErrorCode {
        match error {
            ReadError::OffsetOutOfRange { .. } => return ErrorCode::OFFSET_OUT_OF_RANGE,
            ReadError::Log(LogError::Disk(error)) => self.logs.dirs.failed(error),
            ReadError::Log(_) | ReadError::Records { .. } => {}
        }
        ErrorCode::KAFKA_STORAGE_ERROR
    }
}
