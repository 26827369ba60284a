//! The directories of `log.dirs`, their checkpoint files and their failures (KIP-112, KIP-858).

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::broker::replica::PartitionKey;
use crate::kafka::log::{
    CheckpointError, Log, LogError, encode_offset_checkpoint, log_directory_name, read_offset_checkpoint,
    write_clean_shutdown, write_offset_checkpoint,
};
use crate::protocol::disk::{Disk, DiskError};
use crate::protocol::wire::{ErrorCode, Uuid};

const HIGH_WATERMARK_CHECKPOINT: &str = "replication-offset-checkpoint";
const RECOVERY_POINT_CHECKPOINT: &str = "recovery-point-offset-checkpoint";
const LOG_START_CHECKPOINT: &str = "log-start-offset-checkpoint";
const CLEANER_CHECKPOINT: &str = "cleaner-offset-checkpoint";

/// The offsets of a checkpoint file, by topic and partition.
pub(crate) type Checkpoint = BTreeMap<(String, i32), i64>;

/// One of `log.dirs`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct LogDir {
    /// The path as configured.
    pub path: String,
    /// The prefix of its files' paths on the [`Disk`]. Empty for the directory that also holds the metadata log.
    pub prefix: String,
    /// The directory id; `None` if it could not be read.
    pub id: Option<Uuid>,
    /// A failed directory stays offline until the next restart.
    pub is_offline: bool,
    /// The number of partition logs in it.
    pub logs: u32,
    /// Whether its logs were closed cleanly.
    pub clean_shutdown: bool,
    /// The partitions that were, or may have been, in it when it failed.
    pub lost: BTreeSet<PartitionKey>,
    /// The contents of its checkpoint files.
    pub high_watermarks: Checkpoint,
    pub recovery_points: Checkpoint,
    pub log_starts: Checkpoint,
    pub first_dirty_offsets: Checkpoint,
}

impl LogDir {
    /// The names of the files and directories in this log directory.
    pub(crate) fn names(&self, disk: &dyn Disk) -> Result<Vec<String>, DiskError> {
        disk.list(self.directory())
    }

    /// The directory's path on the [`Disk`].
    pub(crate) fn directory(&self) -> &str {
        self.prefix.trim_end_matches('/')
    }

    /// Waits until the checkpoints, which are written in the background, are durable.
    pub(crate) fn flush_checkpoints(&self, disk: &mut dyn Disk) -> Result<(), DiskError> {
        disk.flush_directory(self.directory())
    }

    pub(crate) fn read_checkpoints(&mut self, disk: &mut dyn Disk) -> Result<(), CheckpointError> {
        let mut read = |name| read_offset_checkpoint(disk, &format!("{}{name}", self.prefix));
        self.high_watermarks = read(HIGH_WATERMARK_CHECKPOINT)?;
        self.recovery_points = read(RECOVERY_POINT_CHECKPOINT)?;
        self.log_starts = read(LOG_START_CHECKPOINT)?;
        self.first_dirty_offsets = read(CLEANER_CHECKPOINT)?;
        Ok(())
    }

    /// Writes `replication-offset-checkpoint`, if it changed.
    pub(crate) fn write_high_watermarks(&mut self, disk: &mut dyn Disk, offsets: Checkpoint) -> Result<(), DiskError> {
        write_if_changed(disk, &self.prefix, HIGH_WATERMARK_CHECKPOINT, &mut self.high_watermarks, offsets)
    }

    /// Writes `recovery-point-offset-checkpoint` and `log-start-offset-checkpoint`, if they changed.
    pub(crate) fn write_log_checkpoints(
        &mut self,
        disk: &mut dyn Disk,
        recovery_points: Checkpoint,
        log_starts: Checkpoint,
    ) -> Result<(), DiskError> {
        write_if_changed(disk, &self.prefix, RECOVERY_POINT_CHECKPOINT, &mut self.recovery_points, recovery_points)?;
        write_if_changed(disk, &self.prefix, LOG_START_CHECKPOINT, &mut self.log_starts, log_starts)
    }

    /// Writes `cleaner-offset-checkpoint`, if it changed.
    pub(crate) fn write_first_dirty_offsets(
        &mut self,
        disk: &mut dyn Disk,
        offsets: Checkpoint,
    ) -> Result<(), DiskError> {
        write_if_changed(disk, &self.prefix, CLEANER_CHECKPOINT, &mut self.first_dirty_offsets, offsets)
    }

    /// Removes from the checkpoints every log whose directory is not in `kept`.
    pub(crate) fn retain_checkpoints(&mut self, disk: &mut dyn Disk, kept: &BTreeSet<&str>) -> Result<(), DiskError> {
        let retained = |checkpoint: &Checkpoint| {
            let mut retained = checkpoint.clone();
            retained.retain(|(topic, index), _| kept.contains(&*self.directory_of(topic, *index)));
            retained
        };
        let high_watermarks = retained(&self.high_watermarks);
        let points = retained(&self.recovery_points);
        let starts = retained(&self.log_starts);
        let first_dirty_offsets = retained(&self.first_dirty_offsets);

        self.write_first_dirty_offsets(disk, first_dirty_offsets)?;
        self.write_high_watermarks(disk, high_watermarks)?;
        self.write_log_checkpoints(disk, points, starts)?;
        self.flush_checkpoints(disk)
    }

    pub(crate) fn directory_of(&self, topic: &str, index: i32) -> String {
        format!("{}{}", self.prefix, log_directory_name(topic, index))
    }

    /// Writes the final checkpoints and the clean shutdown marker. Call it after all logs were closed cleanly.
    ///
    /// The cleaner checkpoint is not written again, because closing a log does not change it. It is written whenever a
    /// compaction pass ends.
    pub(crate) fn close(&self, disk: &mut dyn Disk, broker_epoch: i64) -> Result<(), DiskError> {
        let prefix = &self.prefix;
        write_offset_checkpoint(disk, &format!("{prefix}{RECOVERY_POINT_CHECKPOINT}"), &self.recovery_points)?;
        write_offset_checkpoint(disk, &format!("{prefix}{LOG_START_CHECKPOINT}"), &self.log_starts)?;
        write_offset_checkpoint(disk, &format!("{prefix}{HIGH_WATERMARK_CHECKPOINT}"), &self.high_watermarks)?;
        write_clean_shutdown(disk, prefix, broker_epoch)
    }
}

/// Writes `offsets` to the checkpoint file `name`, unless they equal `written`, the file's last contents.
fn write_if_changed(
    disk: &mut dyn Disk,
    prefix: &str,
    name: &str,
    written: &mut Checkpoint,
    offsets: Checkpoint,
) -> Result<(), DiskError> {
    if offsets != *written {
        disk.replace_deferred(&format!("{prefix}{name}"), &encode_offset_checkpoint(&offsets))?;
        *written = offsets;
    }
    Ok(())
}

#[derive(Debug, Clone, Default)]
pub(crate) struct LogDirs {
    /// The directories, in the order of `log.dirs`.
    pub all: Vec<LogDir>,
    /// Storage errors that have not been handled yet, the latest last.
    failures: Vec<LogError>,
}

impl LogDirs {
    /// The index of the log directory that contains `path`. The longest prefix wins, because the empty prefix of the
    /// metadata directory matches every path.
    pub(crate) fn index_of(&self, path: &str) -> Option<usize> {
        let containing = self
            .all
            .iter()
            .enumerate()
            .filter(|(_, log_dir)| path.starts_with(&log_dir.prefix));
        containing
            .max_by_key(|(_, log_dir)| log_dir.prefix.len())
            .map(|(dir_index, _)| dir_index)
    }

    /// The log directory that contains `path`.
    pub(crate) fn of(&self, path: &str) -> Option<&LogDir> {
        self.all.get(self.index_of(path)?)
    }

    /// Adds a log to its directory's count.
    pub(crate) fn add(&mut self, log: &Log) {
        if let Some(log_dir) = self
            .index_of(log.directory())
            .and_then(|dir_index| self.all.get_mut(dir_index))
        {
            log_dir.logs += 1;
        }
    }

    /// Removes a log from its directory's count.
    pub(crate) fn remove(&mut self, log: &Log) {
        if let Some(log_dir) = self
            .index_of(log.directory())
            .and_then(|dir_index| self.all.get_mut(dir_index))
        {
            log_dir.logs = log_dir.logs.saturating_sub(1);
        }
    }

    pub(crate) fn online(&self) -> impl Iterator<Item = &LogDir> {
        self.all.iter().filter(|log_dir| !log_dir.is_offline)
    }

    /// Whether a partition's log is, or may be, in an offline directory.
    pub(crate) fn has_lost(&self, key: PartitionKey) -> bool {
        self.all.iter().any(|log_dir| log_dir.lost.contains(&key))
    }

    /// The error for a partition without a local log: KAFKA_STORAGE_ERROR if its directory is offline, else
    /// `otherwise`.
    pub(crate) fn error_for(&self, key: PartitionKey, otherwise: ErrorCode) -> ErrorCode {
        if self.has_lost(key) { ErrorCode::KAFKA_STORAGE_ERROR } else { otherwise }
    }

    pub(crate) fn offline(&self) -> impl Iterator<Item = &LogDir> {
        self.all.iter().filter(|log_dir| log_dir.is_offline)
    }

    /// Records that a storage operation has failed. Before any other work, the server takes the error from
    /// [`Self::next_failure`], and takes its directory offline.
    pub(crate) fn failed(&mut self, error: impl Into<LogError>) {
        self.failures.push(error.into());
    }

    /// Runs `write` on a directory unless it is offline, and passes any error to [`Self::failed`].
    pub(crate) fn write_if_online(
        &mut self,
        dir_index: usize,
        write: impl FnOnce(&mut LogDir) -> Result<(), DiskError>,
    ) {
        let log_dir = self.all.get_mut(dir_index).filter(|log_dir| !log_dir.is_offline);
        if let Some(Err(error)) = log_dir.map(write) {
            self.failed(error);
        }
    }

    /// Takes the latest storage error that has not been handled yet.
    pub(crate) fn next_failure(&mut self) -> Option<LogError> {
        self.failures.pop()
    }
}
