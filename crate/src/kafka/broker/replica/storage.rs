//! Background disk work for partitions: flushes after a segment roll or `flush.ms`.

use std::collections::VecDeque;

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::metadata::MetadataImage;
use crate::kafka::network::Context;
use crate::protocol::config::{ServerConfig, broker_key};
use crate::protocol::disk::{DiskError, FileId};
use crate::protocol::node::{Duration, EffectKind, FlushToken, Instant, SliceToken};

use super::ReplicaManager;
use super::cleanup::Periodic;
use super::partition::{Partition, PartitionKey};

/// Flushes beyond this number wait in a queue here, so that a flush of the metadata log does not wait behind thousands.
const FLUSHES_IN_FLIGHT_MAX: usize = 256;

/// What waits for an fsync of a partition's files.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum FlushPurpose {
    /// The recovery point advances to this offset.
    RecoveryPoint(i64),
    /// The cleaning pass continues.
    Cleaning,
    /// See [`super::awaited_flush`].
    Awaited,
}

#[derive(Debug, Clone, Default)]
pub(super) struct StorageTasks {
    /// The purpose of each flush that is queued or in flight.
    flushes: BTreeMap<(PartitionKey, FlushToken), FlushPurpose>,
    queued: VecDeque<(PartitionKey, FlushToken, FileId)>,
    in_flight: BTreeMap<FlushToken, PartitionKey>,
    next_flush: u64,
    /// When logs are flushed for `flush.ms`.
    flush_timers: BTreeSet<(Instant, PartitionKey)>,
    flush_scheduler: Periodic,
}

impl StorageTasks {
    pub(crate) fn new(config: &ServerConfig, now: Instant) -> StorageTasks {
        // Kafka's default interval is `i64::MAX`, with which it never checks `flush.ms`. Here that value, like a
        // negative one, becomes 0, so that a log is flushed as soon as `flush.ms` has passed.
        let configured_ms = config.get(broker_key!("log.flush.scheduler.interval.ms" as i64));
        let interval_ms = if (0..i64::MAX).contains(&configured_ms) { configured_ms } else { 0 };
        let flush_scheduler = Periodic::new(now, Duration::from_ms(interval_ms.unsigned_abs()));
        StorageTasks { flush_scheduler, ..Default::default() }
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        self.flush_timers.first().map(|(due, _)| *due)
    }

    fn start_flushes(&mut self, cx: &mut Context<'_>) {
        while self.in_flight.len() < FLUSHES_IN_FLIGHT_MAX
            && let Some((key, token, file)) = self.queued.pop_front()
        {
            self.in_flight.insert(token, key);
            cx.out.emit(EffectKind::Flush { file, token });
        }
    }

    /// Whether `purpose` still waits for a flush of the partition `key` that is queued or in flight.
    fn has_pending_flush(&self, key: PartitionKey, purpose: FlushPurpose) -> bool {
        let mut pending = self
            .flushes
            .range((key, FlushToken(0))..=(key, FlushToken(u64::MAX)))
            .map(|(_, purpose)| *purpose);
        match purpose {
            // A recovery point covers all records before it, so it also waits for the flushes of lower recovery points.
            FlushPurpose::RecoveryPoint(up_to) => {
                pending.any(|other| matches!(other, FlushPurpose::RecoveryPoint(offset) if offset <= up_to))
            }
            FlushPurpose::Cleaning | FlushPurpose::Awaited => pending.any(|other| other == purpose),
        }
    }
}

impl ReplicaManager {
    /// Asks for an fsync of everything before `up_to`, as Kafka does in the background after a roll.
    pub(crate) fn flush_up_to(&mut self, cx: &mut Context<'_>, key: PartitionKey, up_to: i64) {
        let Some(partition) = self.partitions.get(&key) else { return };
        self.flush_files(cx, key, partition.log.files_to_flush(up_to), FlushPurpose::RecoveryPoint(up_to));
    }

    pub(super) fn flush_files(
        &mut self,
        cx: &mut Context<'_>,
        key: PartitionKey,
        files: Vec<FileId>,
        purpose: FlushPurpose,
    ) {
        for file in files {
            let token = FlushToken(self.storage.next_flush);
            self.storage.next_flush += 1;
            self.storage.flushes.insert((key, token), purpose);
            self.storage.queued.push_back((key, token, file));
        }
        self.storage.start_flushes(cx);
    }

    /// Handles the result of one file's fsync. If it was the last one for its purpose, continues what waited for it.
    ///
    /// After a failed fsync, and before any other work, the server takes the log directory offline and closes its
    /// partitions. So two of the purposes can continue as after a success:
    ///
    /// - The recovery point advances only in memory, because no checkpoint is written to an offline directory.
    /// - The next slice of the cleaning pass finds its partition gone, and lets the cleaner start on another log.
    pub(crate) fn partition_flushed(
        &mut self,
        cx: &mut Context<'_>,
        image: &MetadataImage,
        token: FlushToken,
        result: Result<(), DiskError>,
    ) {
        let Some(key) = self.storage.in_flight.remove(&token) else { return };
        self.storage.start_flushes(cx);
        let Some(purpose) = self.storage.flushes.remove(&(key, token)) else { return };

        if let Err(error) = result {
            // A segment or partition that was deleted meanwhile need not be flushed, so its error is ignored.
            let is_deleted = matches!(error, DiskError::NotFound { .. }) || !self.partitions.contains_key(&key);
            if !is_deleted {
                self.logs.dirs.failed(error);
                // The records are not durable, so they must not be acknowledged. The requests that wait for them fail
                // when the partition goes offline.
                if purpose == FlushPurpose::Awaited {
                    return;
                }
            }
        }

        if self.storage.has_pending_flush(key, purpose) {
            return;
        }
        match purpose {
            FlushPurpose::RecoveryPoint(up_to) => {
                if let Some(partition) = self.partitions.get_mut(&key) {
                    partition.log.mark_flushed(up_to);
                }
            }
            FlushPurpose::Cleaning => cx.out.emit(EffectKind::Slice(SliceToken::CLEAN_LOG)),
            FlushPurpose::Awaited => self.complete_awaited_flush(cx, image, key),
        }
    }

    /// Schedules the checkpoints, flush, retention and compaction that a change to a partition may call for.
    pub(super) fn schedule_storage_tasks(&mut self, cx: &Context<'_>, key: PartitionKey) {
        self.schedule_checkpoints(cx.now());
        self.schedule_flush(cx.now(), key);
        if let Some(partition) = self.partitions.get(&key) {
            self.cleanup.schedule(cx.out.at().now, partition);
        }
    }

    /// Schedules a flush `flush.ms` after the first unflushed append.
    pub(super) fn schedule_flush(&mut self, now: Instant, key: PartitionKey) {
        let Some(Partition { log, is_flush_scheduled, .. }) = self.partitions.get_mut(&key).map(Box::as_mut) else {
            return;
        };
        if let Some(flush_ms) = log.cleanup_config().flush_ms
            && log.recovery_point() < log.log_end_offset()
            && !*is_flush_scheduled
        {
            *is_flush_scheduled = true;
            let due = self
                .storage
                .flush_scheduler
                .run_at(now + Duration::from_ms(flush_ms.try_into().unwrap_or(0)));
            self.storage.flush_timers.insert((due, key));
        }
    }

    pub(super) fn flush_due(&mut self, cx: &mut Context<'_>) {
        while self
            .storage
            .flush_timers
            .first()
            .is_some_and(|(due, _)| *due <= cx.now())
            && let Some((_, key)) = self.storage.flush_timers.pop_first()
        {
            let Some(partition) = self.partitions.get_mut(&key) else { continue };
            partition.is_flush_scheduled = false;
            let end = partition.log.log_end_offset();
            if partition.log.recovery_point() < end {
                self.flush_up_to(cx, key, end);
            }
        }
    }

    /// Closes all logs for a clean shutdown.
    ///
    /// `logs_are_claimed` is false if the broker stops before its partitions have taken over the loaded logs. The log
    /// start offsets cannot be collected from the partitions then, so those of the existing checkpoint are kept.
    pub(crate) fn close(
        &mut self,
        cx: &mut Context<'_>,
        logs_are_claimed: bool,
        previous_broker_epoch: i64,
    ) -> Result<(), String> {
        if self.checkpoints.lists_deleted_logs() {
            self.checkpoint_all(cx);
        }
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
