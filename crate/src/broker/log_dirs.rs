//! The directories that a broker keeps its partitions in: which there are, where a new log goes, and what is left to do
//! when one fails (`LogManager`, `LogDirFailureChannel`, `ReplicaManager.handleLogDirFailure`; KIP-112, KIP-858).

use crate::controller::directory;
use crate::disk::{Disk, DiskError};
use crate::log::{
    CheckpointError, Log, LogError, log_directory_name, read_offset_checkpoint, write_clean_shutdown,
    write_offset_checkpoint,
};
use crate::node::{ExitReason, Note};
use crate::ordered::{BTreeMap, BTreeSet};
use crate::wire::{ErrorCode, Uuid};

use super::Broker;
use super::config::list;
use super::context::Context;
use super::partition::PartitionKey;

const HIGH_WATERMARK_CHECKPOINT: &str = "replication-offset-checkpoint";
const RECOVERY_POINT_CHECKPOINT: &str = "recovery-point-offset-checkpoint";
const LOG_START_CHECKPOINT: &str = "log-start-offset-checkpoint";

/// Offsets by topic and partition, as checkpoints hold them.
pub(super) type Checkpoint = BTreeMap<(String, i32), i64>;

/// One of `log.dirs`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct LogDir {
    /// As its owner calls it.
    pub path: String,
    /// What the disk wants in front of the names in it: nothing for the one where the metadata log lies too.
    pub prefix: String,
    /// `None` if it could not be asked.
    pub id: Option<Uuid>,
    /// Once it has failed, it is left alone until the next start.
    pub is_offline: bool,
    /// How many partitions' logs lie there.
    pub logs: u32,
    /// Its logs were closed in order.
    pub clean_shutdown: bool,
    /// What lay there when it failed, or may lie there.
    pub lost: BTreeSet<PartitionKey>,
    /// What its checkpoint files hold.
    pub high_watermarks: Checkpoint,
    pub recovery_points: Checkpoint,
    pub log_starts: Checkpoint,
}

impl LogDir {
    pub fn names(&self, disk: &dyn Disk) -> Result<Vec<String>, DiskError> {
        disk.list(self.prefix.trim_end_matches('/'))
    }

    pub fn read_checkpoints(&mut self, disk: &mut dyn Disk) -> Result<(), CheckpointError> {
        let mut read = |name| read_offset_checkpoint(disk, &format!("{}{name}", self.prefix));
        self.high_watermarks = read(HIGH_WATERMARK_CHECKPOINT)?;
        self.recovery_points = read(RECOVERY_POINT_CHECKPOINT)?;
        self.log_starts = read(LOG_START_CHECKPOINT)?;
        Ok(())
    }

    /// Writes `replication-offset-checkpoint`, if something moved.
    pub fn keep_high_watermarks(&mut self, disk: &mut dyn Disk, offsets: Checkpoint) -> Result<(), DiskError> {
        keep(disk, &self.prefix, HIGH_WATERMARK_CHECKPOINT, &mut self.high_watermarks, offsets)
    }

    /// The same for `recovery-point-offset-checkpoint` and `log-start-offset-checkpoint`.
    pub fn keep_log_ends(
        &mut self,
        disk: &mut dyn Disk,
        recovery_points: Checkpoint,
        log_starts: Checkpoint,
    ) -> Result<(), DiskError> {
        keep(disk, &self.prefix, RECOVERY_POINT_CHECKPOINT, &mut self.recovery_points, recovery_points)?;
        keep(disk, &self.prefix, LOG_START_CHECKPOINT, &mut self.log_starts, log_starts)
    }

    /// Takes all logs out of the checkpoints but those with these directories.
    pub fn forget_all_but(&mut self, disk: &mut dyn Disk, kept: &BTreeSet<&str>) -> Result<(), DiskError> {
        let left = |checkpoint: &Checkpoint| {
            let mut left = checkpoint.clone();
            left.retain(|(topic, index), _| kept.contains(&*self.directory_of(topic, *index)));
            left
        };
        let (high_watermarks, points, starts) =
            (left(&self.high_watermarks), left(&self.recovery_points), left(&self.log_starts));
        self.keep_high_watermarks(disk, high_watermarks)?;
        self.keep_log_ends(disk, points, starts)
    }

    pub fn directory_of(&self, topic: &str, index: i32) -> String {
        format!("{}{}", self.prefix, log_directory_name(topic, index))
    }

    /// After all its logs were closed in order.
    pub fn close(&self, disk: &mut dyn Disk, broker_epoch: i64) -> Result<(), DiskError> {
        let prefix = &self.prefix;
        write_offset_checkpoint(disk, &format!("{prefix}{RECOVERY_POINT_CHECKPOINT}"), &self.recovery_points)?;
        write_offset_checkpoint(disk, &format!("{prefix}{LOG_START_CHECKPOINT}"), &self.log_starts)?;
        write_offset_checkpoint(disk, &format!("{prefix}{HIGH_WATERMARK_CHECKPOINT}"), &self.high_watermarks)?;
        write_clean_shutdown(disk, prefix, broker_epoch)
    }
}

fn keep(
    disk: &mut dyn Disk,
    prefix: &str,
    name: &str,
    kept: &mut Checkpoint,
    offsets: Checkpoint,
) -> Result<(), DiskError> {
    if offsets != *kept {
        write_offset_checkpoint(disk, &format!("{prefix}{name}"), &offsets)?;
        *kept = offsets;
    }
    Ok(())
}

#[derive(Debug, Clone, Default)]
pub(super) struct LogDirs {
    /// In the order of `log.dirs`.
    pub all: Vec<LogDir>,
    /// What has failed and was not seen to yet.
    failures: Vec<LogError>,
}

impl LogDirs {
    /// The place of the one that a path lies in.
    pub fn place_of(&self, path: &str) -> Option<usize> {
        let holding = self.all.iter().enumerate().filter(|(_, log_dir)| path.starts_with(&log_dir.prefix));
        holding.max_by_key(|(_, log_dir)| log_dir.prefix.len()).map(|(place, _)| place)
    }

    pub fn of(&self, path: &str) -> Option<&LogDir> {
        self.all.get(self.place_of(path)?)
    }

    /// A log has come to lie in one of them.
    pub fn add(&mut self, log: &Log) {
        if let Some(log_dir) = self.place_of(log.directory()).and_then(|place| self.all.get_mut(place)) {
            log_dir.logs += 1;
        }
    }

    /// It does no longer.
    pub fn remove(&mut self, log: &Log) {
        if let Some(log_dir) = self.place_of(log.directory()).and_then(|place| self.all.get_mut(place)) {
            log_dir.logs = log_dir.logs.saturating_sub(1);
        }
    }

    pub fn online(&self) -> impl Iterator<Item = &LogDir> {
        self.all.iter().filter(|log_dir| !log_dir.is_offline)
    }

    /// Whether a partition's log is out of reach.
    pub fn has_lost(&self, key: PartitionKey) -> bool {
        self.all.iter().any(|log_dir| log_dir.lost.contains(&key))
    }

    /// What is said of a partition that is not here: that its log is out of reach, or else `otherwise`.
    pub fn error_for(&self, key: PartitionKey, otherwise: ErrorCode) -> ErrorCode {
        if self.has_lost(key) { ErrorCode::KAFKA_STORAGE_ERROR } else { otherwise }
    }

    pub fn offline(&self) -> impl Iterator<Item = &LogDir> {
        self.all.iter().filter(|log_dir| log_dir.is_offline)
    }

    /// Something could not be read or written. What that takes with it is seen to before anything else happens.
    pub fn failed(&mut self, error: impl Into<LogError>) {
        self.failures.push(error.into());
    }

    /// Writes something into one of them, unless it is offline.
    pub fn keep(&mut self, place: usize, write: impl FnOnce(&mut LogDir) -> Result<(), DiskError>) {
        let log_dir = self.all.get_mut(place).filter(|log_dir| !log_dir.is_offline);
        if let Some(Err(error)) = log_dir.map(write) {
            self.failed(error);
        }
    }

    pub fn next_failure(&mut self) -> Option<LogError> {
        self.failures.pop()
    }
}

impl Broker {
    /// What a request is told that wants a partition of which this broker has no log.
    pub(super) fn without_log(&self, key: PartitionKey) -> ErrorCode {
        self.log_dirs.error_for(key, ErrorCode::NOT_LEADER_OR_FOLLOWER)
    }

    /// Where the log of a partition belongs that has none yet: in the directory that the controller knows, or else in the one
    /// with the fewest. It may lie in one that is offline, and then it must not be made anew.
    pub(super) fn place_for(&self, assigned: Option<Uuid>) -> Option<usize> {
        let log_dirs = &self.log_dirs.all;
        let known = log_dirs.iter().position(|log_dir| log_dir.id == assigned);
        let offline = log_dirs.iter().position(|log_dir| log_dir.is_offline);
        let offline = offline.filter(|_| assigned != Some(directory::UNASSIGNED));
        if known.or(offline).is_some() {
            return known.or(offline);
        }
        let online = (0..).zip(log_dirs).filter(|(_, log_dir)| !log_dir.is_offline);
        online.min_by_key(|(_, log_dir)| (self.is_cordoned(log_dir), log_dir.logs)).map(|(place, _)| place)
    }

    /// Whether it is to take no new logs (`cordoned.log.dirs`, KIP-1066).
    pub(super) fn is_cordoned(&self, log_dir: &LogDir) -> bool {
        let cordoned = self.image.broker_configs(&self.config).value("cordoned.log.dirs");
        list(cordoned.unwrap_or_default()).iter().any(|path| *path == "*" || *path == log_dir.path)
    }

    /// Which are cordoned, if the controller knows otherwise: it gives no replica to a broker that has no other.
    pub(super) fn cordons_to_tell(&self) -> Option<Vec<Uuid>> {
        let cordoned = self.log_dirs.online().filter(|log_dir| self.is_cordoned(log_dir));
        let cordoned: Vec<Uuid> = cordoned.filter_map(|log_dir| log_dir.id).collect();
        let known = self.image.brokers.get(&self.config.node_id)?.cordoned_log_dirs.as_deref();
        (cordoned != known.unwrap_or_default()).then_some(cordoned)
    }

    /// Takes a directory offline, with all that lies in it. The broker ends if it was the last, or if the metadata log lies
    /// there too, and if the error is not the disk's.
    pub(super) fn log_dir_failed(&mut self, cx: &mut Context<'_>, error: &LogError) -> Result<(), ExitReason> {
        let LogError::Disk(disk_error) = error else { return Err(ExitReason::StorageFailed(error.to_string())) };
        let place = self.log_dirs.place_of(disk_error.path());
        let Some(log_dir) = place.and_then(|place| self.log_dirs.all.get_mut(place)) else {
            return Err(ExitReason::StorageFailed(error.to_string()));
        };
        if std::mem::replace(&mut log_dir.is_offline, true) {
            return Ok(());
        }
        let (id, path) = (log_dir.id, log_dir.path.clone());
        if log_dir.prefix.is_empty() {
            return Err(ExitReason::StorageFailed(format!("{path}/{error}")));
        }
        if self.log_dirs.online().next().is_none() {
            return Err(ExitReason::StorageFailed(format!("{error}; no other log directory is left")));
        }
        cx.out.note(Note::LogDirFailed { log_dir: path, error: error.to_string() });
        let log_dirs = &self.log_dirs;
        let lies_there = |log: &Log| log_dirs.place_of(log.directory()) == place;
        self.loaded_logs.retain(|_, log| !lies_there(log));
        self.deletions.forget(cx.disk, |directory| log_dirs.place_of(directory) == place);
        let lost = self.partitions.iter().filter(|(_, partition)| lies_there(&partition.log));
        let lost: Vec<PartitionKey> = lost.map(|(key, _)| *key).collect();
        if let Some(log_dir) = place.and_then(|place| self.log_dirs.all.get_mut(place)) {
            log_dir.lost.extend(lost.iter().copied());
        }
        for key in lost {
            let Some(partition) = self.partitions.remove(&key) else { continue };
            self.stop_following(key);
            partition.log.close(cx.disk);
            for waiting in partition.waiting {
                self.look_again(cx, waiting);
            }
        }
        if id.is_some() {
            self.expect_failures_heard(cx);
            self.tell_directories(cx);
        }
        Ok(())
    }
}
