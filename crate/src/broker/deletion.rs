//! Partitions whose topic is gone: their waiting requests are answered, their directory is put aside at once and removed
//! after `log.segment.delete.delay.ms` (`LogManager.asyncDelete`).

use crate::disk::Disk;
use crate::log::{DELETE_SUFFIX, Log, log_directory_put_aside, parse_log_directory_name};
use crate::node::{Duration, Instant};
use crate::ordered::BTreeMap;

use super::Broker;
use super::context::Context;
use super::partition::PartitionKey;
use super::partitions::PARTITIONS_PER_TURN;

/// Directories that were put aside, by when they are to be removed. A log stays open until then: flushes of it may be
/// under way. There is none for what an earlier life put aside.
#[derive(Debug, Clone, Default)]
pub(super) struct Deletions(BTreeMap<(Instant, String), Option<Log>>);

impl Deletions {
    pub fn next_timeout(&self) -> Option<Instant> {
        self.0.keys().next().map(|(due, _)| *due)
    }

    fn take_due(&mut self, now: Instant) -> Option<(String, Option<Log>)> {
        let first = self.0.keys().next().filter(|(due, _)| *due <= now).cloned()?;
        let log = self.0.remove(&first)?;
        Some((first.1, log))
    }

    /// What lay in a directory that has failed is left there.
    pub fn forget(&mut self, disk: &mut dyn Disk, lay_there: impl Fn(&str) -> bool) {
        self.0.retain(|(_, directory), log| {
            let is_gone = lay_there(directory);
            if let Some(log) = log.take_if(|_| is_gone) {
                log.close(disk);
            }
            !is_gone
        });
    }
}

impl Broker {
    pub(super) fn remove_partition(&mut self, cx: &mut Context<'_>, key: PartitionKey) {
        self.log_dirs.all.iter_mut().for_each(|log_dir| _ = log_dir.lost.remove(&key));
        let Some(partition) = self.partitions.remove(&key) else { return };
        self.stop_following(key);
        self.delete_log(cx, partition.log);
        for id in partition.waiting {
            self.look_again(cx, id);
        }
    }

    /// The place of a log that is no partition's any more is free at once.
    pub(super) fn delete_log(&mut self, cx: &mut Context<'_>, log: Log) {
        match self.put_aside(cx, &log, DELETE_SUFFIX) {
            Some(aside) => self.delete_later(cx.now(), aside, Some(log)),
            None => log.close(cx.disk),
        }
    }

    /// Gives where the log lies then; `None` if its directory fails.
    pub(super) fn put_aside(&mut self, cx: &mut Context<'_>, log: &Log, suffix: &str) -> Option<String> {
        let (topic, index) = parse_log_directory_name(log.name())?;
        let aside = log_directory_put_aside(topic, index, self.rng.bytes16(), suffix);
        let aside = format!("{}{aside}", log.directory().strip_suffix(log.name())?);
        self.log_dirs.remove(log);
        cx.disk.rename(log.directory(), &aside).map_err(|error| self.log_dirs.failed(error)).ok()?;
        Some(aside)
    }

    pub(super) fn delete_later(&mut self, now: Instant, directory: String, log: Option<Log>) {
        let delay = self.image.broker_configs(&self.config).value("log.segment.delete.delay.ms");
        let delay = Duration::from_ms(delay.and_then(|ms| ms.trim().parse().ok()).unwrap_or_default());
        self.deletions.0.insert((now + delay, directory), log);
    }

    pub(super) fn delete_due(&mut self, cx: &mut Context<'_>) {
        for _ in 0..PARTITIONS_PER_TURN {
            let Some((directory, log)) = self.deletions.take_due(cx.now()) else { break };
            if let Some(log) = log {
                log.close(cx.disk);
            }
            if let Err(error) = cx.disk.remove(&directory) {
                self.log_dirs.failed(error);
            }
        }
    }
}
