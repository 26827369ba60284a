//! Opens a log (`LogLoader`, `LogSegment.recover`). After a clean shutdown, it only looks up the start and end offsets.
//! After a crash, it rereads the segments from the recovery point, rebuilds the indexes, leader epochs and producer
//! state, and truncates a torn tail.
//!
//! Each step reads a bounded number of batches, so that the node can handle requests in between.
//!
//! After a crash the phases are:
//!
//! 1. [`Phase::Producers`] rebuilds the producer state up to the first segment that needs recovery.
//! 2. [`Phase::Segment`] validates and reindexes that segment, and then each later one.
//! 3. [`Phase::Producers`] rebuilds the producer state up to the log end offset.
//!
//! After a clean shutdown, only the last phase runs, unless an index is damaged.

use super::checkpoint::CheckpointError;
use super::cleaner::complete_swaps;
use super::config::LogConfig;
use super::epochs::LeaderEpochs;
use super::file_names::{
    INDEX_SUFFIX, LOG_SUFFIX, OFFSET_MAX, TIME_INDEX_SUFFIX, TXN_INDEX_SUFFIX, offset_of, segment_file,
};
use super::partition_log::{Log, LogError};
use super::scan::{Next, Scan};
use super::segment::{BatchSummary, Segment};
use super::snapshot::{self, Durability};
use crate::disk::Disk;
use crate::ordered::BTreeMap;

/// The checkpointed state with which a log is opened.
#[derive(Debug, Clone, Copy)]
pub struct OpenOptions {
    /// The last shutdown was clean, so no recovery is needed.
    pub clean_shutdown: bool,
    /// The entry of `recovery-point-offset-checkpoint`, or 0 if unknown. All earlier offsets were flushed.
    pub recovery_point: i64,
    /// The entry of `log-start-offset-checkpoint`, or 0 if unknown.
    pub log_start_offset: i64,
    pub now_ms: i64,
}

/// Statistics of a completed recovery.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Loaded {
    pub recovered_batches: u64,
    /// The size of a truncated tail and of the segments that were removed after it.
    pub truncated_bytes: u64,
}

/// The result of [`Recovery::step`].
#[derive(Debug)]
pub enum Progress {
    /// More steps are needed.
    More,
    Done(Box<Log>, Loaded),
}

/// A log that is being opened.
#[derive(Debug, Clone)]
pub struct Recovery {
    log: Log,
    options: OpenOptions,
    loaded: Loaded,
    /// A segment had a gap between its batches, which only compaction leaves.
    has_gaps: bool,
    phase: Phase,
}

#[derive(Debug, Clone)]
enum Phase {
    /// Replaying batches up to `until` to rebuild only the producer state. `then` is the next phase.
    Producers {
        until: i64,
        /// The base offset of the segment that is being read, and the scan of its batches.
        scan: Option<(i64, Scan)>,
        then: AfterProducers,
    },
    /// Validating and reindexing a segment.
    Segment {
        base_offset: i64,
        scan: Scan,
        next_offset: i64,
    },
    Done,
}

#[derive(Debug, Clone, Copy)]
enum AfterProducers {
    RecoverSegment,
    Finish,
}

impl Recovery {
    pub(super) fn start(
        disk: &mut dyn Disk,
        directory: &str,
        config: LogConfig,
        options: OpenOptions,
    ) -> Result<Recovery, LogError> {
        let segments = load_segments(disk, directory, &config, options.now_ms)?;
        let mut log = Log {
            segments,
            log_start_offset: options.log_start_offset,
            recovery_point: options.recovery_point,
            ..Log::without_segments(directory, config, LeaderEpochs::load(disk, directory)?)
        };
        if let Some((first, _)) = log.segments.first_key_value() {
            log.log_start_offset = log.log_start_offset.max(*first);
        }

        let mut recovery = Recovery { log, options, loaded: Loaded::default(), has_gaps: false, phase: Phase::Done };
        match recovery.first_to_recover(disk)? {
            Some(base_offset) => {
                // Recovering an earlier segment can remove the later ones. So each segment's first batch is read now,
                // which fails if it has an old message format, and such a segment is never removed.
                for (_, segment) in recovery.log.segments.range(base_offset..) {
                    segment.scan(0).next(disk)?;
                }
                recovery.reload_producers(disk, base_offset, AfterProducers::RecoverSegment)?;
            }
            None => recovery.load_end_offset(disk)?,
        }
        Ok(recovery)
    }

    /// Sets the log's entry of `cleaner-offset-checkpoint`. A log that has one may have gaps, whatever its policy.
    #[must_use]
    pub fn with_first_dirty_offset(mut self, offset: Option<i64>) -> Recovery {
        self.log.first_dirty_offset = offset;
        self
    }

    /// Runs one step, which reads at most about `batches_max` batches.
    pub fn step(&mut self, disk: &mut dyn Disk, batches_max: u32) -> Result<Progress, LogError> {
        let mut batches_left = batches_max.max(1);
        while batches_left > 0 {
            match &self.phase {
                Phase::Producers { .. } => self.step_producers(disk, &mut batches_left)?,
                Phase::Segment { .. } => self.step_segment(disk, &mut batches_left)?,
                Phase::Done => {
                    let mut log = Box::new(self.log.clone());
                    // A cleaner checkpoint above the log end offset is stale.
                    if log.first_dirty_offset > Some(log.log_end_offset) {
                        log.first_dirty_offset = Some(log.log_start_offset);
                    }
                    return Ok(Progress::Done(log, self.loaded));
                }
            }
        }
        Ok(Progress::More)
    }

    /// Runs all steps without yielding.
    pub fn run(mut self, disk: &mut dyn Disk) -> Result<(Log, Loaded), LogError> {
        loop {
            if let Progress::Done(log, loaded) = self.step(disk, u32::MAX)? {
                return Ok((*log, loaded));
            }
        }
    }

    /// The base offset of the first segment to recover, or `None` if none needs it. After a crash, recovery starts at
    /// the segment that contains the recovery point, or at the first segment if none does. If an earlier segment has
    /// missing or corrupt indexes, it starts there instead, even after a clean shutdown.
    fn first_to_recover(&self, disk: &dyn Disk) -> Result<Option<i64>, LogError> {
        let segments = &self.log.segments;
        let point = self.options.recovery_point;
        let after_crash = if self.options.clean_shutdown {
            None
        } else {
            let containing = segments.range(..=point).next_back();
            containing
                .or_else(|| segments.first_key_value())
                .map(|(base, _)| *base)
        };

        for (_, segment) in segments.range(..after_crash.unwrap_or(i64::MAX)) {
            if !segment.has_sane_indexes(disk)? {
                return Ok(Some(segment.base_offset));
            }
        }
        Ok(after_crash)
    }

    /// Loads the newest producer snapshot up to `until`, and starts the phase that replays the batches after it.
    fn reload_producers(&mut self, disk: &mut dyn Disk, until: i64, then: AfterProducers) -> Result<(), LogError> {
        let log = &mut self.log;
        let options = &self.options;
        let start = log.log_start_offset;
        let expiration_ms = log.config.producer_id_expiration_ms;
        log.producers
            .truncate_and_reload(disk, &log.directory, start, until, options.now_ms, expiration_ms)?;
        self.phase = Phase::Producers { until, scan: None, then };
        Ok(())
    }

    /// Replays up to `batches_left` batches into the producer state, and starts the next phase once none remain.
    fn step_producers(&mut self, disk: &mut dyn Disk, batches_left: &mut u32) -> Result<(), LogError> {
        let Phase::Producers { until, scan, then } = &mut self.phase else { return Ok(()) };
        let until = *until;
        let then = *then;

        while *batches_left > 0 {
            let end_offset = self.log.producers.end_offset;
            if scan.is_none() && end_offset < until {
                *scan = self.log.scan_from(disk, end_offset)?;
            }
            let Some((base, batches)) = scan else { break };

            match batches.next(disk)? {
                Next::Batch(found) if found.header().base_offset() >= until => break,
                Next::Batch(found) => {
                    *batches_left -= 1;
                    if found.header().last_offset() >= end_offset {
                        let batch = batches.whole(disk, &found)?;
                        self.log.producers.replay(&batch);
                    }
                }
                Next::End | Next::Bad(_) => {
                    let next = self.log.segments.range(*base + 1..).next();
                    *scan = next.map(|(base, segment)| (*base, segment.scan_all(0)));
                    if scan.is_none() {
                        break;
                    }
                }
            }
        }

        // The step's budget is used up, so the next step continues the scan.
        if *batches_left == 0 {
            return Ok(());
        }

        self.log.producers.end_offset = until;
        match then {
            AfterProducers::RecoverSegment => self.start_segment(disk, until),
            AfterProducers::Finish => {
                self.log
                    .producers
                    .take_snapshot(disk, &self.log.directory, Durability::Unflushed)?;
                self.phase = Phase::Done;
                Ok(())
            }
        }
    }

    fn start_segment(&mut self, disk: &mut dyn Disk, base_offset: i64) -> Result<(), LogError> {
        if let Some(segment) = self.log.segments.get_mut(&base_offset) {
            segment.start_recovery(disk)?;
            self.phase = Phase::Segment { base_offset, scan: segment.scan_all(0), next_offset: base_offset };
        }
        Ok(())
    }

    /// Validates and indexes up to `batches_left` batches of the segment that is being recovered.
    fn step_segment(&mut self, disk: &mut dyn Disk, batches_left: &mut u32) -> Result<(), LogError> {
        let Phase::Segment { base_offset, scan, next_offset } = &mut self.phase else { return Ok(()) };
        let base_offset = *base_offset;
        let next_segment = self
            .log
            .segments
            .range(base_offset + 1..)
            .next()
            .map_or(i64::MAX, |(base, _)| *base);

        while *batches_left > 0 {
            let position = scan.position();
            let found = match scan.next(disk)? {
                Next::Batch(found) => found,
                // After a clean shutdown only the indexes are being rebuilt. This cannot be a torn write, so nothing is
                // truncated.
                Next::Bad(error) if self.options.clean_shutdown => return Err(scan.corrupt(error)),
                Next::Bad(_) | Next::End => return self.end_segment(disk, base_offset, position),
            };
            *batches_left -= 1;
            let batch = scan.whole(disk, &found)?;

            // Kafka checks only size and CRC. The CRC does not cover the base offset, so it is checked here too.
            if !found.header().follows(*next_offset, base_offset) || !batch.is_crc_valid() {
                if self.options.clean_shutdown {
                    return Err(LogError::Damaged { base_offset, position });
                }
                return self.end_segment(disk, base_offset, position);
            }
            // The batch overlaps the next segment. A crash cannot cause that, and either segment may be the wrong one,
            // so this is an error and nothing is truncated.
            if batch.last_offset() >= next_segment {
                let expected = "a base offset after the last batch of the previous segment. Move one of the two \
                                segments away, or restore the partition from another replica or a backup";
                return Err(misnamed(&self.log.directory, next_segment, expected));
            }

            self.has_gaps |= batch.base_offset() > *next_offset;
            *next_offset = batch.next_offset();
            let Some(segment) = self.log.segments.get_mut(&base_offset) else { break };
            segment.index(&self.log.config, position, BatchSummary::of(&batch));
            self.log
                .leader_epochs
                .recover(disk, batch.partition_leader_epoch(), batch.base_offset())?;
            if let Some(aborted) = self.log.producers.replay(&batch) {
                segment.txn_index.append(disk, aborted)?;
            }
            self.loaded.recovered_batches += 1;
        }

        if let Some(segment) = self.log.segments.get_mut(&base_offset) {
            segment.write_indexes(disk)?;
        }
        Ok(())
    }

    /// Finishes a segment that is valid up to `valid_bytes`. Any bytes after that are truncated, and all later segments
    /// are then removed.
    fn end_segment(&mut self, disk: &mut dyn Disk, base_offset: i64, valid_bytes: u64) -> Result<(), LogError> {
        let log = &mut self.log;
        let Some(segment) = log.segments.get(&base_offset) else { return Ok(()) };
        let is_torn = valid_bytes < segment.size;
        let later: Vec<i64> = log.segments.range(base_offset + 1..).map(|(base, _)| *base).collect();

        // A power cut may drop whole batches from the end of an unflushed segment while the next segment survives. The
        // next segment is therefore kept only if it starts at or before `contiguous_until`. That check is off where a
        // gap is legitimate: in a compacted log, and after a clean shutdown.
        let is_compacted = log.config.compact || log.first_dirty_offset.is_some() || self.has_gaps;
        let may_have_gaps = self.options.clean_shutdown || is_compacted;
        let contiguous_until = match self.phase {
            Phase::Segment { next_offset, .. } if !may_have_gaps => {
                next_offset.max(self.options.recovery_point).max(log.log_start_offset)
            }
            _ => i64::MAX,
        };
        // The segment to recover next, if the log continues intact after this one.
        let next = match later.first() {
            Some(&next) if !is_torn && next <= contiguous_until => Some(next),
            _ => None,
        };
        if next.is_none() {
            // The later segments are removed before the torn tail is truncated. If the process crashes in between, the
            // tail is what tells the next recovery to remove them.
            for base in later.into_iter().rev() {
                self.loaded.truncated_bytes += log.segments.get(&base).map_or(0, |segment| segment.size);
                log.remove_segment(disk, base)?;
                disk.finish_deferred(&log.directory)?;
            }
        }

        if let Some(segment) = log.segments.get_mut(&base_offset) {
            self.loaded.truncated_bytes += segment.finish_recovery(disk, valid_bytes)?;
        }

        // With this snapshot the next segment's recovery, and the next start, need not read this one again.
        log.producers
            .take_snapshot(disk, &log.directory, Durability::Unflushed)?;
        let Some(next) = next else { return self.load_end_offset(disk) };
        log.producers.end_offset = next;
        self.start_segment(disk, next)
    }

    /// Called once all segments are valid: finds the log end offset and starts the final rebuild of the producer state.
    fn load_end_offset(&mut self, disk: &mut dyn Disk) -> Result<(), LogError> {
        let log = &mut self.log;
        let options = &self.options;
        if let Some(mut last) = log.segments.last_entry() {
            log.log_end_offset = last.get_mut().load_end(disk)?;
            last.get_mut().txn_index.truncate_to(disk, log.log_end_offset)?;
        }
        for segment in log.segments.values_mut() {
            segment.load_timestamps(disk)?;
        }

        if log.log_end_offset < log.log_start_offset {
            // All remaining records are below the checkpointed log start offset, so the log restarts there.
            let bases: Vec<i64> = log.segments.keys().copied().collect();
            for base in bases {
                log.remove_segment(disk, base)?;
            }
            log.leader_epochs.clear(disk)?;
        }
        if log.segments.is_empty() {
            let start = log.log_start_offset;
            let segment = Segment::create(disk, &log.directory, start, &log.config, options.now_ms)?;
            log.segments.insert(start, segment);
            log.log_end_offset = start;
        }

        if let Some(mut active) = log.segments.last_entry() {
            active.get_mut().become_active(disk)?;
        }

        let end = log.log_end_offset;
        // Only a flush moves the recovery point, except that a clean stop has flushed everything.
        log.recovery_point = if options.clean_shutdown { end } else { options.recovery_point.min(end) };
        // The epoch checkpoint may have been flushed while the batches of its last epochs were lost.
        log.leader_epochs.truncate_from_end(disk, end)?;
        log.leader_epochs
            .truncate_from_start(disk, options.log_start_offset)?;

        let bases: Vec<i64> = log.segments.keys().copied().collect();
        debug_assert!(log.log_start_offset <= end && log.recovery_point <= end);
        snapshot::remove_stray(disk, &log.directory, &bases)?;
        self.reload_producers(disk, end, AfterProducers::Finish)
    }
}

impl Log {
    /// A scan from the index entry for `offset`, or from the first segment if `offset` is below it.
    fn scan_from(&self, disk: &dyn Disk, offset: i64) -> Result<Option<(i64, Scan)>, LogError> {
        let containing = self
            .segments
            .range(..=offset)
            .next_back()
            .or_else(|| self.segments.first_key_value());
        let Some((base, segment)) = containing else { return Ok(None) };
        let indexed = segment.offset_index.lookup(disk, offset)?;
        Ok(Some((*base, segment.scan_all(indexed.position))))
    }
}

/// The error for a segment whose base offset cannot be right.
fn misnamed(directory: &str, base_offset: i64, expected: &'static str) -> LogError {
    let path = segment_file(directory, base_offset, LOG_SUFFIX);
    LogError::Checkpoint(CheckpointError::Malformed { path, line: 0, expected })
}

/// Opens all segments of a directory, after completing interrupted swaps. Indexes without a log are removed.
fn load_segments(
    disk: &mut dyn Disk,
    directory: &str,
    config: &LogConfig,
    now_ms: i64,
) -> Result<BTreeMap<i64, Segment>, LogError> {
    let mut segments = BTreeMap::new();
    let names = complete_swaps(disk, directory)?;
    for name in &names {
        if let Some(base_offset) = offset_of(name, LOG_SUFFIX) {
            if base_offset > OFFSET_MAX {
                return Err(misnamed(directory, base_offset, "a base offset of at most 2^62 in the name"));
            }
            segments.insert(base_offset, Segment::load(disk, directory, base_offset, config, now_ms)?);
        }
    }

    for name in &names {
        let base = [INDEX_SUFFIX, TIME_INDEX_SUFFIX, TXN_INDEX_SUFFIX]
            .iter()
            .find_map(|suffix| offset_of(name, suffix));
        if base.is_some_and(|base| !segments.contains_key(&base)) {
            disk.remove(&format!("{directory}/{name}"))?;
        }
    }
    Ok(segments)
}
