//! Replaces segments with their compacted copy, so that a crash at any point leaves one or the other
//! (`LocalLog.replaceSegments`, `LogLoader`). The steps are Kafka's, so either broker can complete the other's swap:
//!
//! 1. The copy is written and flushed as `.cleaned`. Recovery from a crash at this step removes the copy.
//! 2. The copy's files are renamed to `.swap`. Once all of them are, recovery completes the swap instead.
//! 3. The old segments are renamed to `.deleted`.
//! 4. The `.swap` suffix is removed from the copy's files.
//!
//! Such a suffix is called a *stage*. It follows the file's own suffix, as in `00000000000000000042.log.swap`.

use crate::kafka::log::error::LogError;
use crate::kafka::log::file_names::{
    CLEANED_SUFFIX, DELETED_SUFFIX, LOG_SUFFIX, NO_STAGE, SEGMENT_SUFFIXES, SNAPSHOT_SUFFIX, SWAP_SUFFIX, is_log_file,
    offset_of, segment_file,
};
use crate::kafka::log::partition_log::Log;
use crate::kafka::log::scan::{HEADERS_WINDOW_BYTES, Scan};
use crate::kafka::log::segment::Segment;
use crate::protocol::disk::{Disk, DiskError};

impl Log {
    /// Runs steps 2 to 4: the copy `cleaned` replaces the segments from its base offset up to `end`.
    pub(super) fn swap_in(&mut self, disk: &mut dyn Disk, mut cleaned: Segment, end: i64) -> Result<(), LogError> {
        let base_offset = cleaned.base_offset;
        cleaned.close(disk);
        change_suffix(disk, &self.directory, base_offset, CLEANED_SUFFIX, SWAP_SUFFIX)?;

        let old: Vec<_> = self
            .segments
            .range(base_offset..end)
            .map(|(base, old)| (*base, old.modified_ms))
            .collect();
        for (base, modified_ms) in old {
            // The copy takes the modification time of the last segment that it replaces.
            cleaned.modified_ms = modified_ms;
            self.retire_segment(disk, base)?;
            // The producer snapshot at the copy's base offset still belongs to a segment. The others no longer do.
            if base != base_offset {
                self.retire_file(disk, base, SNAPSHOT_SUFFIX)?;
            }
        }

        // Step 3 must be durable before step 4 gives the names of the first old segment to the copy.
        disk.finish_deferred(&self.directory)?;
        change_suffix(disk, &self.directory, base_offset, SWAP_SUFFIX, NO_STAGE)?;

        let mut segment = Segment::load(disk, &self.directory, base_offset, &self.config, cleaned.modified_ms)?;
        segment.max_timestamp_so_far = cleaned.max_timestamp_so_far;
        segment.first_batch_timestamp = cleaned.first_batch_timestamp;
        self.segments.insert(base_offset, segment);
        Ok(())
    }
}

/// Renames the files of a segment from the stage `from` to the stage `to`.
///
/// The `.log` file is renamed first. So as long as `.log.swap` exists, step 4 has renamed nothing, and recovery knows
/// that each file without a stage at that base offset belongs to the old segment.
fn change_suffix(disk: &mut dyn Disk, directory: &str, base: i64, from: &str, to: &str) -> Result<(), DiskError> {
    for suffix in SEGMENT_SUFFIXES {
        let path = segment_file(directory, base, suffix);
        let source = format!("{path}{from}");
        if disk.exists(&source) {
            disk.rename(&source, &format!("{path}{to}"))?;
        }
    }
    Ok(())
}

/// Completes or rolls back the swaps that a crash interrupted, and removes `.deleted` files. Returns the names that are
/// left in the directory.
pub(in crate::kafka::log) fn complete_swaps(disk: &mut dyn Disk, directory: &str) -> Result<Vec<String>, LogError> {
    let names = disk.list(directory)?;
    let is_leftover = |name: &String| {
        [CLEANED_SUFFIX, SWAP_SUFFIX, DELETED_SUFFIX]
            .iter()
            .any(|s| name.ends_with(s))
    };
    if !names.iter().any(is_leftover) {
        return Ok(names);
    }

    // A remaining `.cleaned` file means that step 2 did not finish, so the swaps from its offset on are rolled back.
    let first_incomplete = base_offsets_at_stage(&names, CLEANED_SUFFIX)
        .min()
        .unwrap_or(i64::MAX);
    // A segment has several files, so the same base offset comes up repeatedly. Both branches may be repeated.
    for base in base_offsets_at_stage(&names, SWAP_SUFFIX) {
        if base >= first_incomplete {
            Segment::remove_files(disk, directory, base, SWAP_SUFFIX)?;
        } else {
            complete_swap(disk, directory, &names, base)?;
        }
    }

    let is_obsolete = |name: &&String| name.ends_with(CLEANED_SUFFIX) || name.ends_with(DELETED_SUFFIX);
    for name in names.iter().filter(is_obsolete).filter(|name| is_log_file(name)) {
        disk.remove_deferred(&format!("{directory}/{name}"))?;
    }
    Ok(disk.list(directory)?)
}

/// The base offset of each segment file at this stage. A segment has several files, so its offset appears repeatedly.
fn base_offsets_at_stage(names: &[String], stage: &'static str) -> impl Iterator<Item = i64> {
    names.iter().filter_map(move |name| {
        let name = name.strip_suffix(stage)?;
        SEGMENT_SUFFIXES.iter().find_map(|suffix| offset_of(name, suffix))
    })
}

/// Removes the old segments that the copy at `base` covers, and runs step 4. A second call changes nothing.
fn complete_swap(disk: &mut dyn Disk, directory: &str, names: &[String], base: i64) -> Result<(), LogError> {
    // Without this file, step 4 has begun, and so the old segments are already gone.
    let swap_log = format!("{}{SWAP_SUFFIX}", segment_file(directory, base, LOG_SUFFIX));
    if disk.exists(&swap_log) {
        // The old segment at `base` is covered even if the copy is empty. An old segment that starts after the copy's
        // last batch stays, which is harmless: the next compaction removes its records again.
        let end = next_offset(disk, swap_log, base)?;
        let is_covered = |old: &i64| *old == base || (base..end).contains(old);
        for old in base_offsets_at_stage(names, NO_STAGE).filter(is_covered) {
            Segment::remove_files(disk, directory, old, NO_STAGE)?;
        }
    }
    Ok(change_suffix(disk, directory, base, SWAP_SUFFIX, NO_STAGE)?)
}

/// The offset after the last batch of a `.log.swap` file.
fn next_offset(disk: &mut dyn Disk, path: String, base_offset: i64) -> Result<i64, LogError> {
    let file = disk.open_existing(&path)?;
    let scan = Scan::new(file, base_offset, 0, disk.len(file)?, HEADERS_WINDOW_BYTES);
    let end = scan_to_end(disk, scan, path);
    disk.close(file);
    end
}

/// Returns the offset after the last batch. The copy was flushed in step 1, so a crash cannot have left it incomplete:
/// a partial, invalid or out-of-order batch is an error.
fn scan_to_end(disk: &dyn Disk, mut scan: Scan, path: String) -> Result<i64, LogError> {
    let base_offset = scan.segment_base_offset();
    let mut next = base_offset;
    loop {
        match scan.next_or_error(disk) {
            Ok(Some(found)) if found.header().follows(next, base_offset) => next = found.header().last_offset() + 1,
            Ok(None) if scan.is_at_end() => return Ok(next),
            Err(error @ LogError::Disk(_)) => return Err(error),
            _ => return Err(LogError::UnfinishedSwap { path }),
        }
    }
}
