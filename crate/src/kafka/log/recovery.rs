//! Opens a log (`LogLoader`, `LogSegment.recover`). After a clean shutdown, it only looks up the start and end offsets.
//! After a crash, it rereads the segments from the *recovery point*, below which everything was flushed. It rebuilds
//! their indexes, the leader epochs and the producer state, and truncates a *torn tail*: the bytes after a segment's
//! last valid batch.
//!
//! After a crash the work is done in this order:
//!
//! 1. [`Phase::ReplayProducers`] rebuilds the producer state up to the first segment that needs recovery, from a
//!    snapshot and the batches after it.
//! 2. [`Phase::RecoverSegment`] validates and reindexes that segment, and then each later one.
//! 3. [`Recovery::finish_segments`] finds the log end offset, and prepares the last segment for appends.
//! 4. [`Phase::ReplayProducers`] rebuilds the producer state up to the log end offset.
//!
//! After a clean shutdown, only 3 and 4 are needed, unless an index is damaged.
//!
//! Each call of [`Recovery::step`] reads a bounded number of batches, so that the node can handle requests in between.

use super::checkpoint::CheckpointError;
use super::cleaner::complete_swaps;
use super::config::LogConfig;
use super::epochs::LeaderEpochs;
use super::error::LogError;
use super::file_names::{
    INDEX_SUFFIX, LOG_SUFFIX, OFFSET_MAX, TIME_INDEX_SUFFIX, TXN_INDEX_SUFFIX, offset_of, segment_file,
};
use super::partition_log::Log;
use super::scan::{Next, Scan};
use super::segment::{BatchSummary, Segment};
use super::snapshot::{self, Durability};
use crate::basics::ordered::BTreeMap;
use crate::protocol::disk::Disk;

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
    /// No other replica could restore the records behind a gap.
    is_last_copy: bool,
    phase: Phase,
}

#[derive(Debug, Clone)]
enum Phase {
    /// Replaying batches to rebuild only the producer state.
    ReplayProducers {
        /// The offset at which the replay stops.
        until: i64,
        /// The scan of the segment that is being read, or `None` before the first one.
        scan: Option<Scan>,
        then: AfterReplay,
    },
    /// Validating and reindexing a segment.
    RecoverSegment {
        base_offset: i64,
        scan: Scan,
        /// The offset after the last valid batch so far.
        next_offset: i64,
    },
    Done,
}

/// What follows [`Phase::ReplayProducers`].
#[derive(Debug, Clone, Copy)]
enum AfterReplay {
    /// Recovers the segment whose base offset the replay has reached.
    RecoverSegment,
    Finish,
}

/// The start of a segment, as far as its batches are valid.
#[derive(Clone, Copy)]
struct ValidPart {
    bytes: u64,
    /// The offset after its last batch.
    next_offset: i64,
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

        // `Done` is only a placeholder: both branches below set the first phase.
        let mut recovery = Recovery {
            log,
            options,
            loaded: Loaded::default(),
            has_gaps: false,
            is_last_copy: false,
            phase: Phase::Done,
        };
        match recovery.first_to_recover(disk)? {
            Some(base_offset) => {
                // Recovering a segment can remove the later ones, but a segment with an old message format must never
                // be removed. Reading such a segment's first batch fails, which stops the recovery before it begins.
                for (_, segment) in recovery.log.segments.range(base_offset..) {
                    segment.scan(0).next(disk)?;
                }
                recovery.start_replay(disk, base_offset, AfterReplay::RecoverSegment)?;
            }
            None => recovery.finish_segments(disk)?,
        }
        Ok(recovery)
    }

    /// Sets the log's entry of `cleaner-offset-checkpoint`. A log that has one may have gaps, whatever its policy.
    #[must_use]
    pub fn with_first_dirty_offset(mut self, offset: Option<i64>) -> Recovery {
        self.log.first_dirty_offset = offset;
        self
    }

    /// Says whether this may be the last replica with the committed records. Like Kafka, its recovery then keeps the
    /// segments behind a gap. Any other replica ends at the gap, and fetches the rest again.
    #[must_use]
    pub(crate) fn with_last_copy(mut self, is_last_copy: bool) -> Recovery {
        self.is_last_copy = is_last_copy;
        self
    }

    /// Runs one step, which reads at most about `batches_max` batches.
    pub fn step(&mut self, disk: &mut dyn Disk, batches_max: u32) -> Result<Progress, LogError> {
        let mut batches_left = batches_max.max(1);
        while batches_left > 0 {
            match &self.phase {
                Phase::ReplayProducers { .. } => self.step_replay(disk, &mut batches_left)?,
                Phase::RecoverSegment { .. } => self.step_segment(disk, &mut batches_left)?,
                Phase::Done => {
                    let mut log = Box::new(self.log.clone());
                    // A cleaner checkpoint above the log end offset is stale.
                    if log
                        .first_dirty_offset
                        .is_some_and(|offset| offset > log.log_end_offset)
                    {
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
    fn start_replay(&mut self, disk: &mut dyn Disk, until: i64, then: AfterReplay) -> Result<(), LogError> {
        let log = &mut self.log;
        let options = &self.options;
        let start = log.log_start_offset;
        let expiration_ms = log.config.producer_id_expiration_ms;
        log.producers
            .truncate_and_reload(disk, &log.directory, start, until, options.now_ms, expiration_ms)?;
        self.phase = Phase::ReplayProducers { until, scan: None, then };
        Ok(())
    }

    /// Replays up to `batches_left` batches into the producer state, and starts the next phase once none remain.
    fn step_replay(&mut self, disk: &mut dyn Disk, batches_left: &mut u32) -> Result<(), LogError> {
        let Phase::ReplayProducers { until, scan: current_scan, then } = &mut self.phase else { return Ok(()) };
        let until = *until;
        let then = *then;

        // Each `break` means that no batch below `until` remains.
        while *batches_left > 0 {
            let replayed_until = self.log.producers.end_offset;
            if current_scan.is_none() && replayed_until < until {
                *current_scan = self.log.scan_from(disk, replayed_until)?;
            }
            let Some(scan) = current_scan else { break };

            match scan.next(disk)? {
                Next::Batch(found) if found.header().base_offset() >= until => break,
                Next::Batch(found) => {
                    *batches_left -= 1;
                    // The scan starts at an index entry, so its first batches may already be in the snapshot.
                    if found.header().last_offset() >= replayed_until {
                        let batch = scan.whole(disk, &found)?;
                        self.log.producers.replay(&batch);
                    }
                }
                // The replay truncates nothing. At invalid bytes, it continues with the next segment.
                Next::End | Next::Bad(_) => {
                    let next_segment = self.log.segment_after(scan.segment_base_offset());
                    *current_scan = next_segment.map(|segment| segment.scan_all(0));
                    if current_scan.is_none() {
                        break;
                    }
                }
            }
        }

        // If the step's budget is used up, the next step continues the scan.
        if *batches_left == 0 {
            return Ok(());
        }
        self.finish_replay(disk, until, then)
    }

    /// Starts the phase that follows a replay up to `until`.
    fn finish_replay(&mut self, disk: &mut dyn Disk, until: i64, then: AfterReplay) -> Result<(), LogError> {
        self.log.producers.end_offset = until;
        match then {
            AfterReplay::RecoverSegment => self.start_segment(disk, until),
            AfterReplay::Finish => {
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
            self.phase = Phase::RecoverSegment { base_offset, scan: segment.scan_all(0), next_offset: base_offset };
        }
        Ok(())
    }

    /// Validates up to `batches_left` batches of the segment that is being recovered, and adds them to the indexes, the
    /// leader epochs and the producer state. Ends the segment at its last valid batch.
    fn step_segment(&mut self, disk: &mut dyn Disk, batches_left: &mut u32) -> Result<(), LogError> {
        let Phase::RecoverSegment { base_offset, scan, next_offset } = &mut self.phase else { return Ok(()) };
        let base_offset = *base_offset;
        let next_segment_base = self
            .log
            .segment_after(base_offset)
            .map_or(i64::MAX, |next| next.base_offset);

        while *batches_left > 0 {
            let position = scan.position();
            let valid = ValidPart { bytes: position, next_offset: *next_offset };
            let found = match scan.next(disk)? {
                Next::Batch(found) => found,
                // After a clean shutdown only the indexes are being rebuilt. This cannot be a torn write, so nothing is
                // truncated.
                Next::Bad(error) if self.options.clean_shutdown => return Err(scan.corrupt(error)),
                Next::Bad(_) | Next::End => return self.end_segment(disk, base_offset, valid),
            };
            *batches_left -= 1;
            let batch = scan.whole(disk, &found)?;

            // Kafka checks only size and CRC. The CRC does not cover the base offset, so it is checked here too.
            if !found.header().follows(*next_offset, base_offset) || !batch.is_crc_valid() {
                if self.options.clean_shutdown {
                    return Err(LogError::Damaged { base_offset, position });
                }
                return self.end_segment(disk, base_offset, valid);
            }
            // The batch overlaps the next segment. A crash cannot cause that, and either segment may be the wrong one,
            // so this is an error and nothing is truncated.
            if batch.last_offset() >= next_segment_base {
                let expected = "a base offset after the last batch of the previous segment. Move one of the two \
                                segments away, or restore the partition from another replica or a backup";
                return Err(misnamed(&self.log.directory, next_segment_base, expected));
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

    /// Finishes a segment, and truncates any bytes after its valid part. Recovery continues with the next segment if
    /// the log is intact up to it. Otherwise the log ends here, and all later segments are removed.
    fn end_segment(&mut self, disk: &mut dyn Disk, base_offset: i64, valid: ValidPart) -> Result<(), LogError> {
        let Some(segment) = self.log.segments.get(&base_offset) else { return Ok(()) };
        let is_torn = valid.bytes < segment.size;
        let next_to_recover = match self.log.segment_after(base_offset) {
            Some(next)
                if !is_torn && (self.is_last_copy || !self.has_lost_batches(valid.next_offset, next.base_offset)) =>
            {
                Some(next.base_offset)
            }
            _ => None,
        };

        // The later segments are removed before the torn tail is truncated. If the process crashes in between, the tail
        // is what tells the next recovery to remove them.
        if next_to_recover.is_none() {
            self.remove_segments_after(disk, base_offset)?;
        }
        let log = &mut self.log;
        if let Some(segment) = log.segments.get_mut(&base_offset) {
            self.loaded.truncated_bytes += segment.finish_recovery(disk, valid.bytes)?;
        }

        // With this snapshot, a later start need not replay this segment for the producer state.
        log.producers
            .take_snapshot(disk, &log.directory, Durability::Unflushed)?;

        let Some(next_base) = next_to_recover else { return self.finish_segments(disk) };
        log.producers.end_offset = next_base;
        self.start_segment(disk, next_base)
    }

    /// Whether batches are missing between a segment that ends at `next_offset` and the one that starts at `next_base`.
    /// A power cut may drop whole batches from the end of an unflushed segment, while the next segment survives.
    fn has_lost_batches(&self, next_offset: i64, next_base: i64) -> bool {
        // A gap is no sign of a loss in a compacted log, or after a clean shutdown.
        let is_compacted = self.log.config.compact || self.log.first_dirty_offset.is_some() || self.has_gaps;
        if is_compacted || self.options.clean_shutdown {
            return false;
        }

        // Offsets below the recovery point were flushed, and those below the log start offset are deleted anyway.
        let accounted_until = next_offset
            .max(self.options.recovery_point)
            .max(self.log.log_start_offset);
        next_base > accounted_until
    }

    /// Removes the segments after the one at `base_offset`, the newest first, and waits for each removal.
    fn remove_segments_after(&mut self, disk: &mut dyn Disk, base_offset: i64) -> Result<(), LogError> {
        let log = &mut self.log;
        let later: Vec<i64> = log.segments.range(base_offset + 1..).map(|(base, _)| *base).collect();
        for base in later.into_iter().rev() {
            self.loaded.truncated_bytes += log.segments.get(&base).map_or(0, |segment| segment.size);
            log.remove_segment(disk, base)?;
            disk.finish_deferred(&log.directory)?;
        }
        Ok(())
    }

    /// Called once all segments are valid. Finds the log end offset, makes the log's other state agree with it, and
    /// starts the final replay of the producer state.
    fn finish_segments(&mut self, disk: &mut dyn Disk) -> Result<(), LogError> {
        let log = &mut self.log;
        let options = &self.options;
        if let Some(mut last) = log.segments.last_entry() {
            log.log_end_offset = last.get_mut().load_end(disk)?;
            last.get_mut().txn_index.truncate_to(disk, log.log_end_offset)?;
        }
        for segment in log.segments.values_mut() {
            segment.load_timestamps(disk)?;
        }
        log.prepare_active_segment(disk, options.now_ms)?;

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
        self.start_replay(disk, end, AfterReplay::Finish)
    }
}

impl Log {
    /// Prepares the last segment for appends. A log that has no segment, or that ends below its log start offset,
    /// restarts at the log start offset with an empty segment.
    fn prepare_active_segment(&mut self, disk: &mut dyn Disk, now_ms: i64) -> Result<(), LogError> {
        if self.log_end_offset < self.log_start_offset {
            let bases: Vec<i64> = self.segments.keys().copied().collect();
            for base in bases {
                self.remove_segment(disk, base)?;
            }
            self.leader_epochs.clear(disk)?;
        }
        if self.segments.is_empty() {
            let start = self.log_start_offset;
            let segment = Segment::create(disk, &self.directory, start, &self.config, now_ms)?;
            self.segments.insert(start, segment);
            self.log_end_offset = start;
        }

        if let Some(mut active) = self.segments.last_entry() {
            active.get_mut().become_active(disk)?;
        }
        Ok(())
    }

    fn segment_after(&self, base_offset: i64) -> Option<&Segment> {
        self.segments
            .range(base_offset + 1..)
            .next()
            .map(|(_, segment)| segment)
    }

    /// A scan from the index entry for `offset`, or from the first segment if `offset` is below it.
    fn scan_from(&self, disk: &dyn Disk, offset: i64) -> Result<Option<Scan>, LogError> {
        let containing = self
            .segments
            .range(..=offset)
            .next_back()
            .or_else(|| self.segments.first_key_value());
        let Some((_, segment)) = containing else { return Ok(None) };
        let indexed = segment.offset_index.lookup(disk, offset)?;
        Ok(Some(segment.scan_all(indexed.position)))
    }
}

/// The error for a segment whose base offset cannot be right.
fn misnamed(directory: &str, base_offset: i64, expected: &'static str) -> LogError {
    let path = segment_file(directory, base_offset, LOG_SUFFIX);
    // Line 0 stands for the file's name.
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
