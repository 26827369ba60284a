//! The errors of a log's files: a failure of the disk, or contents that are not valid.

use super::checkpoint::CheckpointError;
use crate::protocol::disk::DiskError;
use crate::protocol::record::BatchError;

/// Why a log could not be opened, read or changed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum LogError {
    Disk(DiskError),
    /// There is no valid batch header at a position where a batch should start.
    Corrupt {
        base_offset: i64,
        position: u64,
        error: BatchError,
    },
    /// A batch has an invalid CRC or offset.
    Damaged {
        base_offset: i64,
        position: u64,
    },
    /// A `.swap` file of an interrupted compaction is damaged, so it cannot replace the old segments.
    UnfinishedSwap {
        path: String,
    },
    /// A checkpoint file or a segment's file name is malformed.
    Checkpoint(CheckpointError),
}

impl std::fmt::Display for LogError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            LogError::Disk(error) => error.fmt(f),
            LogError::Corrupt { base_offset, position, error: BatchError::Magic { magic: magic @ (0 | 1) } } => write!(
                f,
                "{base_offset:020}.log, at position {position}: message format v{magic} (magic {magic}) of Kafka before \
                 0.11 is not supported. The file was not truncated. Copy the records to a new topic with Apache Kafka."
            ),
            LogError::Corrupt { base_offset, position, error } => {
                write!(f, "{base_offset:020}.log, at position {position}: {error}")
            }
            LogError::Damaged { base_offset, position } => write!(
                f,
                "{base_offset:020}.log, at position {position}: the batch is not as it was written, its CRC or its \
                 offset is wrong"
            ),
            LogError::UnfinishedSwap { path } => {
                write!(
                    f,
                    "{path}: an interrupted compaction left this file, and it is damaged. Restore the partition from another replica or a backup."
                )
            }
            LogError::Checkpoint(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for LogError {}

impl From<DiskError> for LogError {
    fn from(error: DiskError) -> LogError {
        LogError::Disk(error)
    }
}

impl From<CheckpointError> for LogError {
    fn from(error: CheckpointError) -> LogError {
        match error {
            CheckpointError::Disk(error) => LogError::Disk(error),
            other => LogError::Checkpoint(other),
        }
    }
}
