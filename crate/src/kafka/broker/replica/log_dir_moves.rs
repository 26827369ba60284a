//! Moves logs from one log directory to another (KIP-113; `ReplicaAlterLogDirsThread`).
//!
//! A future log replicates the current log as a follower would, one chunk at a time between other requests. Once it has
//! caught up, it replaces the current log.

use crate::kafka::log::{
    FUTURE_SUFFIX, Log, LogError, OpenOptions, PartitionMetadata, ReadError, ReplicationError, log_directory_put_aside,
};
use crate::kafka::metadata::MetadataImage;
use crate::kafka::network::Context;
use crate::protocol::node::{EffectKind, SliceToken};
use crate::protocol::wire::ErrorCode;

use super::ReplicaManager;
use super::follow::common_end;
use super::partition::{Partition, PartitionKey};

const CHUNK_BYTES: u64 = 1 << 20;
/// Disables the leader epoch check: the current log has already accepted these batches.
const ANY_EPOCH: i32 = i32::MAX;

/// The state of a future log after one step of copying.
enum CopyProgress {
    Behind,
    CaughtUp,
}

impl ReplicaManager {
    /// Starts to move a partition's log to the directory at `dir_index`, unless it is there or is being moved there.
    /// Cancels a move to any other directory.
    pub(crate) fn move_log(&mut self, cx: &mut Context<'_>, key: PartitionKey, dir_index: usize) -> ErrorCode {
        let Some(partition) = self.partitions.get(&key) else { return self.missing_log_error(key) };

        let current_dir_index = self.logs.dirs.index_of(partition.log.directory());
        if let Some(future) = self.future_logs.get(&key) {
            let is_same_move = self.logs.dirs.index_of(future.directory()) == Some(dir_index);
            if is_same_move {
                return ErrorCode::NONE;
            }
        }
        if let Some(cancelled) = self.future_logs.remove(&key) {
            discard(cx, cancelled);
        }

        if current_dir_index == Some(dir_index) {
            return ErrorCode::NONE;
        }

        // If an offline directory came back, the partition could end up with two logs.
        if self.logs.dirs.offline().next().is_some() {
            return ErrorCode::KAFKA_STORAGE_ERROR;
        }
        let Some(log_dir) = self.logs.dirs.all.get(dir_index) else { return ErrorCode::KAFKA_STORAGE_ERROR };

        let name = log_directory_put_aside(&partition.topic, partition.index, self.logs.rng.bytes16(), FUTURE_SUFFIX);
        match create_future_log(cx, &format!("{}{name}", log_dir.prefix), key, &partition.log) {
            Ok(log) => {
                // If another move is in progress, a slice is already scheduled.
                if self.future_logs.is_empty() {
                    cx.out.emit(EffectKind::Slice(SliceToken::MOVE_LOG));
                }
                self.future_logs.insert(key, log);
                ErrorCode::NONE
            }
            Err(error) => {
                self.logs.dirs.failed(error);
                ErrorCode::KAFKA_STORAGE_ERROR
            }
        }
    }

    /// Copies the next chunk of the first future log.
    pub(crate) fn continue_moves(&mut self, cx: &mut Context<'_>, image: &MetadataImage) {
        if let Some((key, future)) = self.future_logs.pop_first() {
            self.continue_move(cx, image, key, future);
        }
        if !self.future_logs.is_empty() {
            cx.out.emit(EffectKind::Slice(SliceToken::MOVE_LOG));
        }
    }

    fn continue_move(&mut self, cx: &mut Context<'_>, image: &MetadataImage, key: PartitionKey, mut future: Log) {
        let Some(partition) = self.partitions.get(&key) else { return discard(cx, future) };
        match copy_chunk(cx, partition, &mut future) {
            Ok(CopyProgress::Behind) => {
                self.future_logs.insert(key, future);
            }
            Ok(CopyProgress::CaughtUp) => {
                if let Err(error) = self.promote(cx, image, key, future) {
                    self.logs.dirs.failed(error);
                }
            }
            Err(error) => {
                discard(cx, future);
                if let Some(error) = error.disk() {
                    self.logs.dirs.failed(error.clone());
                }
            }
        }
    }

    /// Replaces the current log with a future log that has caught up. The future log is closed, gets the partition's
    /// usual directory name within its own log directory, and is opened again under that name.
    fn promote(
        &mut self,
        cx: &mut Context<'_>,
        image: &MetadataImage,
        key: PartitionKey,
        future: Log,
    ) -> Result<(), LogError> {
        let Some(partition) = self.partitions.get_mut(&key) else { return Ok(()) };
        let future_directory = future.directory().to_string();
        let directory = future_directory.replace(future.name(), partition.log.name());
        let options = OpenOptions {
            clean_shutdown: true,
            recovery_point: 0,
            log_start_offset: partition.log.log_start_offset(),
            now_ms: cx.wall_ms(),
        };

        future.close_clean(cx.disk)?;
        cx.disk.rename(&future_directory, &directory)?;
        let (mut log, _) = Log::open(cx.disk, &directory, partition.log.config().clone(), options)?.run(cx.disk)?;
        log.inherit(cx.disk, &partition.log)?;

        self.logs.dirs.add(&log);
        let old = std::mem::replace(&mut partition.log, log);
        self.logs.delete_log(cx, image, old);
        self.purgatory.touch(key);
        self.checkpoint_all_durably(cx);
        self.send_assignments(cx, image);
        Ok(())
    }
}

fn create_future_log(cx: &mut Context<'_>, directory: &str, key: PartitionKey, current: &Log) -> Result<Log, LogError> {
    let now_ms = cx.wall_ms();
    let mut log = Log::create(cx.disk, directory, current.config().clone(), now_ms)?;
    let (topic_id, _) = key;
    PartitionMetadata { topic_id: topic_id.to_string() }.write(cx.disk, directory)?;
    log.truncate_fully_and_start_at(cx.disk, current.log_start_offset(), now_ms)?;
    Ok(log)
}

/// Copies one chunk, or truncates the future log if it has diverged from the current log.
fn copy_chunk(cx: &mut Context<'_>, partition: &Partition, future: &mut Log) -> Result<CopyProgress, ReplicationError> {
    let current = &partition.log;
    let now_ms = cx.wall_ms();
    let end = current.log_end_offset();

    // The current log may have been truncated and appended to since the last chunk.
    let last_copied_epoch = future.leader_epochs().latest().map(|latest| latest.epoch);
    if let Some(epoch_end) = last_copied_epoch.and_then(|epoch| current.leader_epochs().end_offset_for(epoch, end)) {
        let common_offset = common_end(future, epoch_end);
        if common_offset < future.log_end_offset() {
            future.truncate_to(cx.disk, common_offset, now_ms)?;
            return Ok(CopyProgress::Behind);
        }
    }

    // The records that come next may have been deleted from the current log.
    if future.log_end_offset() < current.log_start_offset() {
        future.truncate_fully_and_start_at(cx.disk, current.log_start_offset(), now_ms)?;
    }
    if future.log_end_offset() < end {
        let read = current.read_at_least_one_batch(&*cx.disk, future.log_end_offset(), CHUNK_BYTES, end);
        let read = read.map_err(|error| match error {
            ReadError::Log(error) => ReplicationError::Log(error),
            ReadError::OffsetOutOfRange { .. } | ReadError::Records { .. } => ReplicationError::Corrupt,
        })?;
        if let Some(records) = read.records {
            future.append_as_follower(cx.disk, &records.to_bytes()?, ANY_EPOCH, now_ms)?;
        }
    }
    Ok(if future.log_end_offset() == end { CopyProgress::CaughtUp } else { CopyProgress::Behind })
}

/// Deletes a future log. Files left in a failed directory are removed at the next startup.
fn discard(cx: &mut Context<'_>, future: Log) {
    let directory = future.directory().to_string();
    future.close(cx.disk);
    let _ = cx.disk.remove(&directory);
}
