//! Background disk work for partitions: flushes after a segment roll, and checkpoint files.

use crate::broker::log_manager::Checkpoint;
use crate::config::broker_key;
use crate::disk::DiskError;
use crate::network::Context;
use crate::node::{Duration, EffectKind, FlushToken, Instant};
use crate::ordered::BTreeMap;

use super::ReplicaManager;
use super::partition::{Partition, PartitionKey};

/// An fsync of a partition's files.
#[derive(Debug, Clone)]
struct PartitionFlush {
    key: PartitionKey,
    up_to: i64,
}

#[derive(Debug, Clone, Default)]
pub(super) struct StorageTasks {
    flushes: BTreeMap<FlushToken, PartitionFlush>,
    next_flush: u64,
    /// `None` while the checkpoint files are up to date.
    high_watermark_checkpoint_due: Option<Instant>,
    log_checkpoint_due: Option<Instant>,
}

impl StorageTasks {
    pub fn next_timeout(&self) -> Option<Instant> {
        self.high_watermark_checkpoint_due.into_iter().chain(self.log_checkpoint_due).min()
    }
}

impl ReplicaManager {
    /// Asks for an fsync of everything before `up_to`, as Kafka does in the background after a roll.
    pub fn flush_up_to(&mut self, cx: &mut Context<'_>, key: PartitionKey, up_to: i64) {
        let Some(partition) = self.partitions.get(&key) else { return };
        for file in partition.log.files_to_flush(up_to) {
            let token = FlushToken(self.storage.next_flush);
            self.storage.next_flush += 1;
            self.storage.flushes.insert(token, PartitionFlush { key, up_to });
            cx.out.emit(EffectKind::Flush { file, token });
        }
    }

    pub fn partition_flushed(&mut self, token: FlushToken, result: Result<(), DiskError>) {
        let Some(done) = self.storage.flushes.remove(&token) else { return };
        // What was closed meanwhile need not be flushed.
        if let Err(error) = result {
            if self.partitions.contains_key(&done.key) {
                self.logs.dirs.failed(error);
            }
            return;
        }
        let pending = self.storage.flushes.values().any(|flush| flush.key == done.key && flush.up_to <= done.up_to);
        if !pending && let Some(partition) = self.partitions.get_mut(&done.key) {
            partition.log.mark_flushed(done.up_to);
        }
    }

    /// Something was appended: the checkpoint files are behind.
    pub fn schedule_checkpoints(&mut self, now: Instant) {
        if self.storage.high_watermark_checkpoint_due.is_some() && self.storage.log_checkpoint_due.is_some() {
            return;
        }
        let high_watermarks =
            now + self.config.get(broker_key!("replica.high.watermark.checkpoint.interval.ms" as Duration));
        let logs = now + self.config.get(broker_key!("log.flush.offset.checkpoint.interval.ms" as Duration));
        self.storage.high_watermark_checkpoint_due.get_or_insert(high_watermarks);
        self.storage.log_checkpoint_due.get_or_insert(logs);
    }

    pub fn write_due_checkpoints(&mut self, cx: &mut Context<'_>) {
        let now = cx.now();
        if self.storage.high_watermark_checkpoint_due.is_some_and(|due| due <= now) {
            self.storage.high_watermark_checkpoint_due = None;
            self.checkpoint_high_watermarks(cx);
        }
        if self.storage.log_checkpoint_due.is_some_and(|due| due <= now) {
            self.storage.log_checkpoint_due = None;
            self.checkpoint_logs(cx);
        }
    }

    /// After logs have left a directory: another of the same name must not begin with what the files say of them.
    pub fn checkpoint_all(&mut self, cx: &mut Context<'_>) {
        self.checkpoint_high_watermarks(cx);
        self.checkpoint_logs(cx);
    }

    /// Writes down how far each partition is committed.
    pub fn checkpoint_high_watermarks(&mut self, cx: &mut Context<'_>) {
        for dir_index in 0..self.logs.dirs.all.len() {
            let offsets = self.checkpoint_of(dir_index, Partition::high_watermark);
            self.logs.dirs.keep(dir_index, |log_dir| log_dir.write_high_watermarks(cx.disk, offsets));
        }
    }

    /// Writes down where each log begins, and from where on a crash would make it be read again.
    pub fn checkpoint_logs(&mut self, cx: &mut Context<'_>) {
        for dir_index in 0..self.logs.dirs.all.len() {
            let points = self.checkpoint_of(dir_index, |partition| partition.log.recovery_point());
            let starts = self.log_start_checkpoint(dir_index);
            self.logs.dirs.keep(dir_index, |log_dir| log_dir.write_log_checkpoints(cx.disk, points, starts));
        }
    }

    /// Kafka leaves out logs that begin where their first segment does.
    pub fn log_start_checkpoint(&self, dir_index: usize) -> Checkpoint {
        let mut starts = self.checkpoint_of(dir_index, |partition| {
            let start = partition.log.log_start_offset();
            if partition.log.segment_base_offsets().next() == Some(start) { -1 } else { start }
        });
        starts.retain(|_, start| *start >= 0);
        starts
    }

    /// Of the partitions in one of the directories.
    fn checkpoint_of(&self, dir_index: usize, offset: impl Fn(&Partition) -> i64) -> Checkpoint {
        self.partitions
            .values()
            .filter(|partition| self.logs.dirs.index_of(partition.log.directory()) == Some(dir_index))
            .map(|partition| ((partition.topic.clone(), partition.index), offset(partition)))
            .collect()
    }

    /// Closes all logs for a clean shutdown. Until partitions have claimed the logs, the checkpointed log starts are kept.
    pub fn close(
        &mut self,
        cx: &mut Context<'_>,
        logs_are_claimed: bool,
        previous_broker_epoch: i64,
    ) -> Result<(), String> {
        if logs_are_claimed {
            for dir_index in 0..self.logs.dirs.all.len() {
                self.logs.dirs.all[dir_index].log_starts = self.log_start_checkpoint(dir_index);
            }
        }
        let partitions = std::mem::take(&mut self.partitions).into_values();
        let logs = partitions.map(|partition| (partition.high_watermark(), partition.log));
        self.logs.close(cx, logs, self.broker_epoch, previous_broker_epoch)
    }
}
