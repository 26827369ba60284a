//! Deletes logs: a directory is renamed at once and removed after `log.segment.delete.delay.ms`
//! (`LogManager.asyncDelete`).

use crate::basics::ordered::BTreeMap;
use crate::kafka::broker::publisher::PARTITIONS_PER_SLICE;
use crate::kafka::log::{
    DELETE_SUFFIX, Log, STRAY_SUFFIX, log_directory_put_aside, log_name, parse_log_directory_name,
};
use crate::kafka::metadata::MetadataImage;
use crate::kafka::network::Context;
use crate::protocol::config::broker_key;
use crate::protocol::disk::{Disk, DiskError};
use crate::protocol::node::{Duration, Instant, Note, Rng};

use super::LogManager;

/// Renamed directories and `.deleted` files that wait for removal, keyed by the time of removal and their path.
///
/// The value is a directory's log, which stays open until the removal because flushes may be in progress. It is `None`
/// for a file, and for a directory that an earlier run renamed.
#[derive(Debug, Clone, Default)]
pub(crate) struct Deletions(BTreeMap<(Instant, String), Option<Log>>);

impl Deletions {
    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        self.0.keys().next().map(|(due, _)| *due)
    }

    fn take_due(&mut self, now: Instant) -> Option<(String, Option<Log>)> {
        let first = self.0.keys().next().filter(|(due, _)| *due <= now).cloned()?;
        let log = self.0.remove(&first)?;
        Some((first.1, log))
    }

    /// Drops the pending deletions in a failed log directory. Their files stay on disk.
    pub(crate) fn forget(&mut self, disk: &mut dyn Disk, is_in_dir: impl Fn(&str) -> bool) {
        self.0.retain(|(_, directory), log| {
            let is_gone = is_in_dir(directory);
            if is_gone && let Some(log) = log.take() {
                log.close(disk);
            }
            !is_gone
        });
    }
}

impl LogManager {
    /// Renames a log's directory, so that its name can be reused immediately, and schedules its removal.
    pub(crate) fn delete_log(&mut self, cx: &mut Context<'_>, image: &MetadataImage, log: Log) {
        match self.rename_log(cx, &log, DELETE_SUFFIX) {
            Some(renamed) => self.delete_later(image, cx.now(), renamed, Some(log)),
            None => log.close(cx.disk),
        }
    }

    /// Renames a log's directory, and returns the new path, or `None` on failure. If a power cut undoes the rename, the
    /// next start finds a stray log.
    pub(crate) fn rename_log(&mut self, cx: &mut Context<'_>, log: &Log, suffix: &str) -> Option<String> {
        let renamed = renamed_path(&mut self.rng, log.directory(), suffix)?;
        self.dirs.remove(log);
        if let Err(error) = cx.disk.rename_deferred(log.directory(), &renamed) {
            self.dirs.failed(error);
            return None;
        }
        Some(renamed)
    }

    pub(crate) fn delete_later(&mut self, image: &MetadataImage, now: Instant, directory: String, log: Option<Log>) {
        let delay = image
            .broker_configs(&self.config)
            .get(broker_key!("log.segment.delete.delay.ms" as Duration));
        self.deletions.0.insert((now + delay, directory), log);
    }

    /// Removes the `.deleted` files of a log after `file.delete.delay.ms`.
    pub(crate) fn delete_files_later(&mut self, now: Instant, log: &mut Log) {
        let due = now + Duration::from_ms(log.cleanup_config().file_delete_delay_ms.unsigned_abs());
        for path in log.take_deleted_files() {
            self.deletions.0.insert((due, path), None);
        }
    }

    pub(crate) fn delete_due(&mut self, cx: &mut Context<'_>) {
        self.delete_due_by(cx, cx.now());
    }

    /// Removes up to [`PARTITIONS_PER_SLICE`] of the entries that are due by `instant`. A caller that needs disk space
    /// can pass a future instant, to remove entries before their delay has passed.
    pub(crate) fn delete_due_by(&mut self, cx: &mut Context<'_>, instant: Instant) {
        for _ in 0..PARTITIONS_PER_SLICE {
            let Some((directory, log)) = self.deletions.take_due(instant) else { break };
            if let Some(log) = log {
                log.close(cx.disk);
            }
            if let Err(error) = cx.disk.discard(&directory) {
                self.dirs.failed(error);
            }
        }
    }
}

/// Frees `path` for a new log, and returns whether it is free. Whatever is there is renamed as a stray, as Kafka does
/// at start-up, because it would otherwise be deleted together with the new log.
///
/// On a file system that ignores case, `orders-0` may lead to the directory `Orders-0` of another topic. That
/// directory is left alone, and the result is false.
pub(super) fn vacate(cx: &mut Context<'_>, rng: &mut Rng, log_dir: &str, path: &str) -> Result<bool, DiskError> {
    if !cx.disk.exists(path) {
        return Ok(true);
    }

    let names = cx.disk.list(log_dir);
    let differs_in_case = names.is_ok_and(|names| names.iter().all(|name| name != log_name(path)));
    if differs_in_case {
        return Ok(false);
    }

    if let Some(directory) = renamed_path(rng, path, STRAY_SUFFIX) {
        cx.disk.rename(path, &directory)?;
        cx.out.note(Note::StrayLog { directory });
    }
    Ok(true)
}

fn renamed_path(rng: &mut Rng, path: &str, suffix: &str) -> Option<String> {
    let name = log_name(path);
    let (topic, index) = parse_log_directory_name(name)?;
    Some(format!("{}{}", path.strip_suffix(name)?, log_directory_put_aside(topic, index, rng.bytes16(), suffix)))
}
