//! Schedules retention and compaction for the replicas of this broker (`LogManager.cleanupLogs`, `LogCleaner`).
//!
//! Kafka checks every log at fixed intervals. The checks here happen at the same instants, but a timer is set only for
//! the first one that can find work, so an idle broker is not woken.
//!
//! Both tasks work in slices: bounded steps between which the broker handles other inputs. Retention deletes old
//! segments of all logs. Compaction, which Kafka calls *cleaning*, makes a *pass* over one log at a time. It chooses
//! the *dirtiest* log: the one with the highest share of bytes that no pass has compacted yet.

use crate::basics::ordered::BTreeSet;
use crate::kafka::broker::log_manager::TopicSettings;
use crate::kafka::log::{CleaningStats, CleaningStep, DirtyRange, LogError};
use crate::kafka::metadata::MetadataImage;
use crate::kafka::network::Context;
use crate::protocol::config::{BrokerConfigs, ServerConfig, broker_key};
use crate::protocol::disk::DiskError;
use crate::protocol::node::{DeletionReason, Duration, EffectKind, Instant, Note, Now, SliceToken, earliest};
use crate::protocol::wire::Uuid;

use super::ReplicaManager;
use super::partition::{Partition, PartitionKey};
use super::storage::FlushPurpose;

/// The number of records that compaction processes in one slice.
const RECORDS_PER_SLICE: u32 = 10_000;
/// The number of segments that retention deletes in one slice. It is small because each takes a few fsyncs.
const SEGMENTS_PER_SLICE: usize = 16;
/// Deadlines are wall-clock times and timers are monotonic, so timers are recomputed in case the wall clock jumped.
const RESCHEDULE_INTERVAL: Duration = Duration::from_ms(60_000);

/// A task that can only run at the instants `first`, `first + interval`, `first + 2 * interval` and so on.
#[derive(Debug, Clone, Default)]
pub(super) struct Periodic {
    first: Instant,
    interval: Duration,
    /// The instant of the next requested run, or `None` if no run is needed.
    due: Option<Instant>,
}

impl Periodic {
    pub(crate) fn new(first: Instant, interval: Duration) -> Periodic {
        Periodic { first, interval, due: None }
    }

    /// The first run at or after an instant.
    pub(crate) fn run_at(&self, not_before: Instant) -> Instant {
        let interval = self.interval.0.max(1);
        let intervals = not_before.since(self.first).0.div_ceil(interval);
        self.first + Duration(intervals.saturating_mul(interval))
    }

    /// Requests a run at the first possible instant after now that is not before the wall-clock time `due_ms()`. If the
    /// earliest possible run is already requested, `due_ms` is not evaluated.
    fn request(&mut self, now: Now, due_ms: impl FnOnce() -> Option<i64>) {
        let is_next_run_requested = self.due.is_some_and(|due| due.since(now.mono) <= self.interval);
        if is_next_run_requested {
            return;
        }

        let Some(due_ms) = due_ms() else { return };
        let wait = Duration::from_ms(due_ms.saturating_sub(now.wall_ms).try_into().unwrap_or(0));
        // The shortest wait is 1 µs, so that a run does not request another at the same instant.
        let run = self.run_at(now.mono + wait.max(Duration(1)));
        self.due = earliest(&[self.due, Some(run)]);
    }

    /// If the requested run is due, clears the request and returns true.
    fn take_due(&mut self, now: Instant) -> bool {
        self.due.take_if(|due| *due <= now).is_some()
    }
}

#[derive(Debug, Clone)]
pub(super) struct CleanupTasks {
    retention: Periodic,
    initial_delay: Duration,
    cleaner: Periodic,
    is_cleaner_enabled: bool,
    /// The memory for a pass's map from keys to their latest offsets (`log.cleaner.dedupe.buffer.size`).
    offset_map_bytes: u64,
    /// The log that is being compacted, one at a time. While this is set, a pending slice or flush continues the pass.
    cleaning: Option<PartitionKey>,
    /// The topics whose settings suspend their cleanup ([`TopicSettings::is_cleanup_suspended`]). The operator is
    /// warned once, when a topic enters this set.
    suspended: BTreeSet<Uuid>,
    /// When to recompute the timers of all partitions. See [`RESCHEDULE_INTERVAL`].
    reschedule_at: Instant,
}

impl CleanupTasks {
    pub(crate) fn new(config: &ServerConfig, now: Instant) -> CleanupTasks {
        let initial_delay = config.get(broker_key!("log.initial.task.delay.ms" as Duration));
        let mut tasks = CleanupTasks {
            retention: Periodic::new(
                now + initial_delay,
                config.get(broker_key!("log.retention.check.interval.ms" as Duration)),
            ),
            cleaner: Periodic::new(now, Duration::ZERO),
            initial_delay,
            is_cleaner_enabled: false,
            offset_map_bytes: 0,
            cleaning: None,
            suspended: BTreeSet::new(),
            reschedule_at: now + RESCHEDULE_INTERVAL,
        };
        tasks.configure(BrokerConfigs { node: None, cluster: None, server: config });
        tasks
    }

    pub(crate) fn configure(&mut self, configs: BrokerConfigs<'_>) {
        self.cleaner.interval = configs.get(broker_key!("log.cleaner.backoff.ms" as Duration));
        self.is_cleaner_enabled = configs.get(broker_key!("log.cleaner.enable" as bool))
            && configs.get(broker_key!("log.cleaner.threads" as i32)) > 0;
        self.offset_map_bytes = configs
            .get(broker_key!("log.cleaner.dedupe.buffer.size" as i64))
            .try_into()
            .unwrap_or(0);
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        earliest(&[self.retention.due, self.cleaner.due])
    }

    /// How far the wait for the next retention check has got. The first check has a delay of its own.
    fn wait_for_check(&self, now: Instant) -> CleanupWait {
        let (setting, interval) = if now < self.retention.first {
            ("log.initial.task.delay.ms", self.initial_delay)
        } else {
            ("log.retention.check.interval.ms", self.retention.interval)
        };
        let interval_ms = interval.as_ms().cast_signed();
        let left_ms = self.retention.run_at(now).since(now).as_ms().cast_signed();
        CleanupWait::Check { setting, elapsed_ms: interval_ms - left_ms, interval_ms }
    }

    /// Called when a partition's log, high watermark or configuration has changed.
    pub(crate) fn schedule(&mut self, now: Now, partition: &Partition) {
        self.retention
            .request(now, || partition.log.retention_due_ms(partition.high_watermark()));
        if self.is_cleaner_enabled && self.cleaning.is_none() && !partition.is_uncleanable {
            self.cleaner.request(now, || {
                partition
                    .log
                    .cleaning_due_ms(partition.last_stable_offset(), now.wall_ms)
            });
        }
    }
}

/// Why a log's old records have not been removed yet.
pub(crate) enum CleanupWait {
    /// The records have expired, but the next retention check has not run yet. `setting` is the config key that sets
    /// the wait for that check, and `elapsed_ms` of its `interval_ms` have passed.
    Check { setting: &'static str, elapsed_ms: i64, interval_ms: i64 },
    /// The oldest segment's newest record is `age_ms` old, and has not expired yet.
    Age { age_ms: i64, retention_ms: i64 },
    /// The log is larger than `retention.bytes`, but by less than its oldest segment.
    Size { bytes: u64, excess_bytes: u64 },
    /// A compacted log has several records in its active segment, which is not compacted until it rolls.
    Roll,
}

impl ReplicaManager {
    /// What a partition's cleanup waits for, or `None` if it waits for nothing. Of several reasons, the first in this
    /// order is returned: the next check, the size, a roll, and the age.
    pub(crate) fn cleanup_wait(&self, key: PartitionKey, now: Now) -> Option<CleanupWait> {
        let partition = self.partitions.get(&key)?;
        let log = &partition.log;
        let config = log.cleanup_config();
        let high_watermark = partition.high_watermark();
        let active_base_offset = log.segment_base_offsets().next_back()?;

        let retention_due_ms = log.retention_due_ms(high_watermark);
        let has_expired = retention_due_ms.is_some_and(|due_ms| due_ms <= now.wall_ms);
        let has_committed_records = log.log_start_offset() < high_watermark;
        if has_expired && has_committed_records {
            return Some(self.cleanup.wait_for_check(now.mono));
        }

        if let Some(excess_bytes @ 1..) = log.excess_bytes() {
            return Some(CleanupWait::Size { bytes: log.size_in_bytes(), excess_bytes });
        }

        let active_records = high_watermark - active_base_offset;
        if config.compact && active_records > 1 {
            return Some(CleanupWait::Roll);
        }

        // An expired log gets this far only if it has no committed records, so nothing in it waits for removal.
        if has_expired {
            return None;
        }
        let left_ms = retention_due_ms? - now.wall_ms;
        let retention_ms = config.retention_ms?;
        Some(CleanupWait::Age { age_ms: (retention_ms - left_ms).max(0), retention_ms })
    }

    /// Applies the topic's current retention, compaction and flush settings to a partition.
    pub(super) fn configure_cleanup(&mut self, cx: &mut Context<'_>, image: &MetadataImage, key: PartitionKey) {
        let (topic_id, _) = key;
        let Some(topic) = image.topic_by_id(topic_id) else { return };
        let Some(partition) = self.partitions.get_mut(&key) else { return };
        let TopicSettings { cleanup: config, is_cleanup_suspended, .. } = self.logs.settings(image, topic).clone();

        if is_cleanup_suspended {
            let is_newly_suspended = self.cleanup.suspended.insert(topic.id);
            if is_newly_suspended {
                cx.out.note(Note::CleanupSuspended { topic: topic.name.clone() });
            }
        } else {
            self.cleanup.suspended.remove(&topic.id);
        }

        if !config.compact
            && let Err(error) = partition.log.cancel_cleaning(cx.disk)
        {
            self.logs.dirs.failed(error);
        }

        // A flush that was scheduled with the old `flush.ms` must not prevent scheduling one with the new value.
        if config.flush_ms != partition.log.cleanup_config().flush_ms {
            partition.is_flush_scheduled = false;
        }

        partition.log.update_cleanup_config(config);
        self.cleanup.schedule(cx.out.at().now, partition);
        self.schedule_flush(cx.now(), key);
    }

    /// Runs the tasks that are due, and then sets the timers for their next runs.
    pub(super) fn tick_cleanup(&mut self, cx: &mut Context<'_>) {
        let now = cx.now();
        let is_reschedule_due = self.cleanup.reschedule_at <= now;

        let is_retention_due = self.cleanup.retention.take_due(now);
        if is_retention_due {
            self.apply_retention(cx);
        }

        let is_cleaner_due = self.cleanup.cleaner.take_due(now);
        if is_cleaner_due && self.cleanup.cleaning.is_none() {
            // This also reschedules all partitions.
            self.clean_dirtiest_log(cx);
        } else if is_reschedule_due || is_retention_due {
            self.reschedule_cleanup(cx);
        }
    }

    fn reschedule_cleanup(&mut self, cx: &Context<'_>) {
        self.cleanup.reschedule_at = cx.now() + RESCHEDULE_INTERVAL;
        for partition in self.partitions.values() {
            self.cleanup.schedule(cx.out.at().now, partition);
        }
    }

    /// Runs one slice of a retention check: deletes at most [`SEGMENTS_PER_SLICE`] segments, across all logs.
    fn apply_retention(&mut self, cx: &mut Context<'_>) {
        let mut segments_left = SEGMENTS_PER_SLICE;
        let now_ms = cx.wall_ms();
        for (key, partition) in &mut self.partitions {
            while segments_left > 0 {
                let high_watermark = partition.high_watermark();
                let deleted = partition
                    .log
                    .apply_retention(cx.disk, high_watermark, now_ms, segments_left);
                let deleted = match deleted {
                    Ok(Some(deleted)) => deleted,
                    Ok(None) => break,
                    Err(error) => {
                        self.logs.dirs.failed(error);
                        break;
                    }
                };

                segments_left -= deleted.base_offsets.len();
                if let Some(base_offset) = deleted.rolled {
                    cx.out
                        .note(Note::SegmentRolled { partition: partition.name(), base_offset });
                }
                cx.out.note(Note::SegmentsDeleted {
                    partition: partition.name(),
                    reason: deleted.reason,
                    base_offsets: deleted.base_offsets,
                    bytes: deleted.bytes,
                });
                cx.out
                    .note(Note::LogStart { partition: partition.name(), offset: partition.log.log_start_offset() });
                self.logs.delete_files_later(cx.now(), &mut partition.log);
                // Delayed requests on this partition must see the new log start offset.
                self.purgatory.touch(*key);
            }
        }

        if segments_left == 0 {
            // The slice is used up, so the check continues at once.
            self.cleanup.retention.due = Some(cx.now());
        }
    }

    /// Starts a pass over the dirtiest log, if any log needs one. Then recomputes the timers of all partitions.
    fn clean_dirtiest_log(&mut self, cx: &mut Context<'_>) {
        match self.dirtiest_log(cx.wall_ms()) {
            Some((key, range)) => self.start_pass(cx, key, range),
            None => self.cleanup.cleaning = None,
        }
        self.reschedule_cleanup(cx);
    }

    /// The partition with the highest share of uncompacted bytes, and the range that its pass would compact.
    fn dirtiest_log(&mut self, now_ms: i64) -> Option<(PartitionKey, DirtyRange)> {
        let cleanable = self
            .partitions
            .iter_mut()
            .filter(|(_, partition)| !partition.is_uncleanable);
        let dirty = cleanable.filter_map(|(key, partition)| {
            let range = partition.log.dirty_range(partition.last_stable_offset(), now_ms)?;
            Some((*key, range))
        });
        dirty.max_by_key(|(_, range)| range.ratio_millionths())
    }

    fn start_pass(&mut self, cx: &mut Context<'_>, key: PartitionKey, range: DirtyRange) {
        let Some(partition) = self.partitions.get_mut(&key) else { return };
        self.cleanup.cleaning = Some(key);

        let DirtyRange { first_dirty_offset, end_offset, dirty_bytes, total_bytes } = range;
        let is_first_pass = partition.log.first_dirty_offset().is_none();
        partition
            .log
            .start_cleaning(range, self.cleanup.offset_map_bytes, cx.wall_ms());
        cx.out.note(Note::CleaningStarted {
            partition: partition.name(),
            first_dirty_offset,
            end_offset,
            dirty_bytes,
            total_bytes,
        });
        cx.out.emit(EffectKind::Slice(SliceToken::CLEAN_LOG));

        // Compaction leaves gaps in the offsets. The log's entry in the cleaner checkpoint tells recovery that they are
        // not damage, even if `cleanup.policy` changes later. So the entry must be durable before the first gap.
        if is_first_pass {
            self.checkpoint_cleaner(cx);
            self.flush_checkpoints(cx);
        }
    }

    /// Runs the next slice of the compaction pass. When the pass ends, starts one on the next log.
    pub(crate) fn continue_cleaning(&mut self, cx: &mut Context<'_>) {
        let Some(key) = self.cleanup.cleaning else { return };
        let Some(partition) = self.partitions.get_mut(&key) else {
            // The partition has left this broker during its pass.
            return self.clean_dirtiest_log(cx);
        };
        let step = partition.log.continue_cleaning(cx.disk, RECORDS_PER_SLICE);
        self.logs.delete_files_later(cx.now(), &mut partition.log);

        match step {
            // The pass continues, after a flush or in the next slice.
            Ok(CleaningStep::Flush(files)) if !files.is_empty() => {
                return self.flush_files(cx, key, files, FlushPurpose::Cleaning);
            }
            Ok(CleaningStep::More | CleaningStep::Flush(_)) => {
                return cx.out.emit(EffectKind::Slice(SliceToken::CLEAN_LOG));
            }
            // In the remaining cases, the pass has ended.
            Ok(CleaningStep::Done(stats)) => {
                let CleaningStats { end_offset, records_before, records_after, bytes_before, bytes_after } = stats;
                cx.out.note(Note::LogCleaned {
                    partition: partition.name(),
                    end_offset,
                    records_before,
                    records_after,
                    bytes_before,
                    bytes_after,
                });
                if let Err(error) = partition.delete_segments_before_start(cx) {
                    self.logs.dirs.failed(error);
                }
                self.checkpoint_cleaner(cx);
            }
            Ok(CleaningStep::Idle) => {}
            Err(error) => {
                partition.is_uncleanable = true;
                cx.out
                    .note(Note::CleaningFailed { partition: partition.name(), error: error.to_string() });
                if let LogError::Disk(error) = error {
                    self.logs.dirs.failed(error);
                }
            }
        }

        self.purgatory.touch(key);
        self.clean_dirtiest_log(cx);
    }
}

impl Partition {
    /// Removes the segments before the log start offset.
    pub(super) fn delete_segments_before_start(&mut self, cx: &mut Context<'_>) -> Result<(), DiskError> {
        let mut base_offsets: Vec<i64> = self.log.segment_base_offsets().collect();
        let size = self.log.size_in_bytes();
        let deleted_count = self.log.delete_segments_before_start(cx.disk)?;
        base_offsets.truncate(deleted_count as usize);
        if !base_offsets.is_empty() {
            let reason = DeletionReason::LogStartOffset;
            let bytes = size - self.log.size_in_bytes();
            cx.out
                .note(Note::SegmentsDeleted { partition: self.name(), reason, base_offsets, bytes });
        }
        Ok(())
    }
}
