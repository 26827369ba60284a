//! Compaction (`Cleaner`), which removes each record whose key has a later record.
//!
//! One run of compaction is a *pass*. It covers a *dirty range*: whole segments that are not compacted yet. A pass
//! first maps each key of the dirty range to its latest offset. It then copies the log from its start without the
//! superseded records, one *group* at a time. A group is a run of segments that fit into one, and its copy replaces it.
//!
//! ```text
//! FlushDirtyRange -> BuildMap -> StartGroup -> Copy -> Swap
//!                                    ^------------------'      until no group is left
//! ```
//!
//! A pass runs in *slices*, between which the log is appended to and read. The *budget* of a slice is about the number
//! of records that it may read. A pass holds the offset map, one slice of output and the aborted transactions of one
//! segment in memory.

mod filter;
mod offset_map;
mod selection;
mod swap;

use bytes::Bytes;

use self::filter::{BatchFilter, Transactions};
use self::offset_map::OffsetMap;
use super::error::LogError;
use super::file_names::CLEANED_SUFFIX;
use super::partition_log::Log;
use super::scan::{Next, Scan};
use super::segment::{AppendedBytes, BatchSummary, Segment};
use crate::protocol::disk::{Disk, DiskError, FileId};
use crate::protocol::record::{Batch, Batches, Record};

pub(crate) use selection::DirtyRange;
pub(super) use swap::complete_swaps;

/// Reading this many bytes counts as one record against the budget of a slice.
const BYTES_PER_RECORD: u64 = 128;

/// What to do after a slice of a cleaning pass.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum CleaningStep {
    /// Call again.
    More,
    /// Flush these files, then call again.
    Flush(Vec<FileId>),
    Done(CleaningStats),
    /// No pass is in progress. Truncating the log cancels one.
    Idle,
}

/// The segments that a pass rewrote, before and after. Transaction markers count as records.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct CleaningStats {
    /// Below this offset the log has at most one record per key. It is the first offset that the offset map does not
    /// cover.
    pub end_offset: i64,
    pub records_before: u64,
    pub records_after: u64,
    pub bytes_before: u64,
    pub bytes_after: u64,
}

/// A pass in progress.
#[derive(Debug, Clone)]
pub(super) struct Cleaning {
    range: DirtyRange,
    started_ms: i64,
    phase: Phase,
    reader: Reader,
    map: OffsetMap,
    /// The `.cleaned` segment that is being written.
    output: Option<Segment>,
    stats: CleaningStats,
}

#[derive(Debug, Clone, Copy)]
enum Phase {
    /// Flushes the segments of the dirty range.
    FlushDirtyRange,
    /// Reads the dirty range into the offset map.
    BuildMap,
    /// Chooses the next group of segments, and creates its `.cleaned` segment. Ends the pass if none is left.
    StartGroup,
    /// Copies the group's retained records to the `.cleaned` segment.
    Copy,
    /// Replaces the group with the `.cleaned` segment.
    Swap,
}

/// Reads the batches of the segments whose base offsets are in `next_base..end`.
#[derive(Debug, Clone, Default)]
struct Reader {
    /// The base offset of the segment after the one that is being read.
    next_base: i64,
    /// The base offset at which reading stops.
    end: i64,
    /// The scan of the segment that is being read. It is `None` between two segments.
    scan: Option<Scan>,
    transactions: Transactions,
}

/// Whether a phase has finished its work within one slice.
#[derive(PartialEq)]
enum PhaseProgress {
    Complete,
    BudgetUsedUp,
}

impl Reader {
    /// The next batch, with a valid CRC, or `None` after the last segment. Subtracts from `budget` one for the batch,
    /// one for each record, and one for every [`BYTES_PER_RECORD`] bytes.
    fn next(&mut self, disk: &dyn Disk, log: &Log, budget: &mut u64) -> Result<Option<Batch<Bytes>>, LogError> {
        loop {
            if let Some(scan) = &mut self.scan {
                let damaged = LogError::Damaged { base_offset: scan.segment_base_offset(), position: scan.position() };
                match scan.next(disk)? {
                    Next::Batch(found) => {
                        let batch = scan.whole(disk, &found)?;
                        *budget = budget.saturating_sub(1 + record_count(&batch) + found.size / BYTES_PER_RECORD);
                        return if batch.is_crc_valid() { Ok(Some(batch)) } else { Err(damaged) };
                    }
                    Next::End if scan.is_at_end() => self.scan = None,
                    Next::End | Next::Bad(_) => return Err(damaged),
                }
            }

            // Open the next segment.
            let mut segments = log.segments.range(self.next_base..);
            let Some((base, segment)) = segments.next().filter(|(base, _)| **base < self.end) else { return Ok(None) };
            self.next_base = segments.next().map_or(self.end, |(base, _)| *base);
            self.transactions
                .set_aborted(log.aborted_transactions(disk, *base, self.next_base)?);
            self.scan = Some(segment.scan_all(0));
        }
    }

    /// Calls `visit` with the records of the batch that was read last.
    fn with_records<T>(&self, batch: &Batch<Bytes>, visit: impl FnOnce(Vec<Record<'_>>) -> T) -> Result<T, LogError> {
        let damaged = |_| {
            let base_offset = self.scan.as_ref().map_or(0, Scan::segment_base_offset);
            // The scan has already advanced past the batch.
            let batch_end = self.scan.as_ref().map_or(0, Scan::position);
            LogError::Damaged { base_offset, position: batch_end.saturating_sub(batch.size_in_bytes()) }
        };
        // A leader has already limited the decompressed size.
        let bytes = batch.decompressed_records(i32::MAX as usize).map_err(damaged)?;
        Ok(visit(batch.records_in(&bytes).collect::<Result<_, _>>().map_err(damaged)?))
    }
}

fn record_count<T: AsRef<[u8]>>(batch: &Batch<T>) -> u64 {
    u64::try_from(batch.record_count()).unwrap_or(0)
}

impl Log {
    /// Starts a pass over a range from [`Log::dirty_range`]. If its keys need more than `map_bytes_max`, the pass ends
    /// early and the rest of the range stays dirty. A pass that is already in progress is not replaced.
    pub fn start_cleaning(&mut self, range: DirtyRange, map_bytes_max: u64, now_ms: i64) {
        let first_dirty_segment = self.floor_base_offset(range.first_dirty_offset).unwrap_or(0);
        let reader = Reader { next_base: first_dirty_segment, end: range.end_offset, ..Reader::default() };

        self.first_dirty_offset = Some(range.first_dirty_offset);
        self.cleaning.get_or_insert(Box::new(Cleaning {
            range,
            started_ms: now_ms,
            phase: Phase::FlushDirtyRange,
            reader,
            map: OffsetMap::new(map_bytes_max),
            output: None,
            stats: CleaningStats { end_offset: range.first_dirty_offset, ..CleaningStats::default() },
        }));
    }

    /// Runs one slice, which reads about `records_max` records. An error cancels the pass.
    pub fn continue_cleaning(&mut self, disk: &mut dyn Disk, records_max: u32) -> Result<CleaningStep, LogError> {
        let Some(mut cleaning) = self.cleaning.take() else { return Ok(CleaningStep::Idle) };
        let step = cleaning.step(disk, self, records_max.max(1).into());
        match &step {
            Ok(CleaningStep::Done(stats)) => self.first_dirty_offset = Some(stats.end_offset),
            Ok(_) => self.cleaning = Some(cleaning),
            Err(_) => cleaning.discard(disk, &self.directory)?,
        }
        step
    }

    /// Ends the pass in progress, if any. Groups that were already swapped in stay compacted.
    pub(crate) fn cancel_cleaning(&mut self, disk: &mut dyn Disk) -> Result<(), DiskError> {
        let Some(mut cleaning) = self.cleaning.take() else { return Ok(()) };
        cleaning.discard(disk, &self.directory)
    }
}

impl Cleaning {
    fn step(&mut self, disk: &mut dyn Disk, log: &mut Log, budget: u64) -> Result<CleaningStep, LogError> {
        match self.phase {
            // A record may be removed only once the record that supersedes it would survive a power cut.
            Phase::FlushDirtyRange => {
                self.phase = Phase::BuildMap;
                if log.recovery_point < self.range.end_offset {
                    return Ok(CleaningStep::Flush(log.files_to_flush(self.range.end_offset)));
                }
            }
            Phase::BuildMap => {
                // The caller has flushed the files that the previous phase returned.
                log.mark_flushed(self.range.end_offset);
                if self.build_map(disk, log, budget)? == PhaseProgress::Complete {
                    // The new reader ends at offset 0, so the first group starts at the start of the log.
                    self.reader = Reader::default();
                    self.phase = Phase::StartGroup;
                }
            }
            Phase::StartGroup => {
                let previous_group_end = self.reader.end;
                let Some(group) = log.next_group(previous_group_end, self.stats.end_offset) else {
                    return Ok(CleaningStep::Done(self.stats));
                };
                self.reader.next_base = group.start;
                self.reader.end = group.end;
                self.output = Some(Segment::create_cleaned(disk, &log.directory, group.start, &log.config)?);
                self.phase = Phase::Copy;
            }
            Phase::Copy => {
                let progress = self.copy(disk, log, budget)?;
                if progress == PhaseProgress::Complete
                    && let Some(output) = &mut self.output
                {
                    output.become_inactive(disk)?;
                    self.phase = Phase::Swap;
                    return Ok(CleaningStep::Flush(output.files().collect()));
                }
            }
            Phase::Swap => {
                if let Some(output) = self.output.take() {
                    log.swap_in(disk, output, self.reader.end)?;
                }
                self.phase = Phase::StartGroup;
            }
        }
        Ok(CleaningStep::More)
    }

    /// Adds keys to the map until `budget` is used up. The phase is complete once the map covers the dirty range or is
    /// full. `stats.end_offset` is then the first offset that the map does not cover.
    fn build_map(&mut self, disk: &dyn Disk, log: &Log, mut budget: u64) -> Result<PhaseProgress, LogError> {
        while budget > 0 {
            let Some(batch) = self.reader.next(disk, log, &mut budget)? else {
                self.stats.end_offset = self.range.end_offset;
                return Ok(PhaseProgress::Complete);
            };
            let start = self.range.first_dirty_offset;
            if batch.last_offset() < start || batch.is_control_batch() || self.reader.transactions.is_aborted(&batch) {
                continue;
            }

            let first_unmapped = self.reader.with_records(&batch, |records| {
                for record in records.iter().filter(|record| record.offset >= start) {
                    let Some(key) = record.key else { continue };
                    let has_room = self.map.put(key, record.offset);
                    if !has_room {
                        return Some(record.offset);
                    }
                }
                None
            })?;
            if let Some(offset) = first_unmapped {
                self.stats.end_offset = offset;
                return Ok(PhaseProgress::Complete);
            }
        }
        Ok(PhaseProgress::BudgetUsedUp)
    }

    /// Copies retained records until `budget` is used up. The phase is complete once the whole group is copied.
    fn copy(&mut self, disk: &mut dyn Disk, log: &Log, mut budget: u64) -> Result<PhaseProgress, LogError> {
        let Some(output) = &mut self.output else { return Ok(PhaseProgress::Complete) };
        let filter = BatchFilter {
            map: &self.map,
            map_end_offset: self.stats.end_offset,
            range_end_offset: self.range.end_offset,
            producers: &log.producers,
            now_ms: self.started_ms,
            delete_retention_ms: log.cleanup.delete_retention_ms,
        };

        let mut retained = Vec::new();
        while budget > 0
            && let Some(batch) = self.reader.next(disk, log, &mut budget)?
        {
            self.stats.records_before += record_count(&batch);
            self.stats.bytes_before += batch.size_in_bytes();
            // A batch is obsolete if it is aborted data, or the marker of a transaction that has no batches left.
            let is_obsolete = self.reader.transactions.advance_over(&batch);
            // An abort marker whose transaction still had batches keeps its entry in the transaction index.
            if !is_obsolete && let Some(aborted) = self.reader.transactions.aborted_by(&batch) {
                output.txn_index.append(disk, aborted)?;
            }
            self.reader
                .with_records(&batch, |records| filter.apply(&batch, is_obsolete, records, &mut retained))?;
        }

        let retained = Bytes::from(retained);
        let mut summaries = Vec::new();
        for batch in Batches::new(retained.clone()).flatten() {
            self.stats.records_after += record_count(&batch);
            self.stats.bytes_after += batch.size_in_bytes();
            summaries.push(BatchSummary::of(&batch));
        }
        output.append(disk, &log.config, AppendedBytes::Parts(&[&retained]), &summaries)?;

        // If some budget is left, the loop ended because the group has no more batches.
        Ok(if budget > 0 { PhaseProgress::Complete } else { PhaseProgress::BudgetUsedUp })
    }

    /// Closes the output and removes its files.
    fn discard(&mut self, disk: &mut dyn Disk, directory: &str) -> Result<(), DiskError> {
        let Some(mut output) = self.output.take() else { return Ok(()) };
        output.close(disk);
        Segment::remove_files(disk, directory, output.base_offset, CLEANED_SUFFIX)
    }

    /// Closes the output without removing it, for a log whose directory is deleted or has failed.
    pub(super) fn close(&mut self, disk: &mut dyn Disk) {
        if let Some(output) = &mut self.output {
            output.close(disk);
        }
    }
}
