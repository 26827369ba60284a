//! The log of one partition, in Kafka's file formats.
//!
//! Covers segments and their indexes, the leader epoch cache, producer state, retention, compaction, crash recovery,
//! and the checkpoint and metadata files of a log directory. A [`Log`] appends record batches to a
//! [`crate::protocol::disk::Disk`], and returns slices of its files for reads. It is plain data that can be cloned: the disk and
//! the current time are arguments of each call.

mod append;
mod append_error;
mod batch_reader;
mod checkpoint;
mod cleaner;
mod config;
mod directory;
mod entry_file;
mod epochs;
mod error;
mod file_names;
mod index;
mod partition_log;
mod producers;
mod read;
mod recent_batches;
mod recovery;
mod replication;
mod retention;
mod scan;
mod segment;
mod snapshot;
mod truncation;
mod txn_index;
mod validate;

pub use append::Appended;
pub use append_error::AppendError;
pub(crate) use batch_reader::BatchReader;
pub use checkpoint::{CheckpointError, read_offset_checkpoint};
pub(crate) use checkpoint::{encode_offset_checkpoint, write_offset_checkpoint};
pub(crate) use cleaner::DirtyRange;
pub use cleaner::{CleaningStats, CleaningStep};
pub use config::{CleanupConfig, LogConfig};
pub use directory::{DirectoryError, PartitionMetadata};
pub(crate) use directory::{
    MetaProperties, PathContents, flush_new_files, read_clean_shutdown, remove_clean_shutdown, write_clean_shutdown,
};
pub(crate) use epochs::{EpochEnd, EpochEntry};
pub use error::LogError;
pub use file_names::segment_file;
pub(crate) use file_names::{
    DELETE_SUFFIX, FUTURE_SUFFIX, LOG_SUFFIX, STRAY_SUFFIX, has_unique_suffix, log_directory_name,
    log_directory_put_aside, log_name, offset_of, parse_log_directory_name,
};
pub use partition_log::{Log, OffsetMetadata};
pub(crate) use producers::{Origin, ProducerStates};
pub use read::{Read, ReadError, TimestampAndOffset};
pub use recovery::{Loaded, OpenOptions, Progress, Recovery};
pub use replication::ReplicationError;
pub(crate) use snapshot::decode as decode_producer_snapshot;
pub(crate) use txn_index::AbortedTxn;
