//! One segment: a `.log` file of batches, and its indexes by offset, by time and of aborted transactions (LogSegment).
//!
//! The log's last segment is *active*: it is appended to, and its offset and time indexes are preallocated. When the
//! log *rolls* a new segment, the previous one becomes inactive, and those indexes are trimmed.
//!
//! A *position* is a number of bytes from the start of the `.log` file. A *stage* is the extra suffix that the files
//! have during compaction, `.cleaned` or `.swap`.

use bytes::Bytes;

use super::config::LogConfig;
use super::directory::discard_file;
use super::error::LogError;
use super::file_names::{
    CLEANED_SUFFIX, INDEX_SUFFIX, LOG_SUFFIX, NO_STAGE, SEGMENT_SUFFIXES, TIME_INDEX_SUFFIX, TXN_INDEX_SUFFIX,
    segment_file,
};
use super::index::{OffsetIndex, TimeIndex, TimestampOffset};
use super::recent_batches::{BatchLocation, RecentBatches};
use super::scan::{Found, HEADERS_WINDOW_BYTES, Next, RECOVERY_WINDOW_BYTES, Scan};
use super::txn_index::TxnIndex;
use crate::protocol::disk::{Disk, DiskError, FileId};
use crate::protocol::record::{Batch, NO_TIMESTAMP, RECORD_BATCH_OVERHEAD};

#[derive(Debug, Clone)]
pub(super) struct Segment {
    pub base_offset: i64,
    /// The `.log` file.
    pub log: FileId,
    /// The size of all complete batches, in bytes.
    pub size: u64,
    /// The size of a partial batch at the end of the file, found after a clean shutdown. As in Kafka, it is not
    /// truncated at startup. The next append overwrites it.
    pub torn_bytes: u64,
    pub offset_index: OffsetIndex,
    pub time_index: TimeIndex,
    pub txn_index: TxnIndex,
    /// The locations of the latest batches, which spare [`Segment::find`] a scan.
    recent: RecentBatches,
    /// The largest timestamp, and the last offset of the batch that contains it.
    pub max_timestamp_so_far: TimestampOffset,
    bytes_since_last_index_entry: u64,
    /// The first batch's largest timestamp, from which `segment.ms` counts.
    pub first_batch_timestamp: Option<i64>,
    pub created_ms: i64,
    /// When it was last appended to, or else opened. Kafka uses the file's modification time.
    pub modified_ms: i64,
}

/// The fields of a batch that indexing and rolling need.
#[derive(Debug, Clone, Copy)]
pub(super) struct BatchSummary {
    pub last_offset: i64,
    pub max_timestamp: i64,
    pub size: u64,
}

/// The bytes of one or more consecutive batches.
pub(super) enum AppendedBytes<'a> {
    Parts(&'a [&'a [u8]]),
    /// A header and records for [`Disk::append_buffered`].
    Buffered(&'a [u8], Bytes),
}

impl BatchSummary {
    pub(crate) fn of<T: AsRef<[u8]>>(batch: &Batch<T>) -> BatchSummary {
        BatchSummary {
            last_offset: batch.last_offset(),
            max_timestamp: batch.max_timestamp(),
            size: batch.size_in_bytes(),
        }
    }
}

impl Segment {
    /// Creates an empty segment. Existing files with its names are removed, as Kafka does when it rolls.
    pub(crate) fn create(
        disk: &mut dyn Disk,
        directory: &str,
        base_offset: i64,
        config: &LogConfig,
        now_ms: i64,
    ) -> Result<Segment, DiskError> {
        Segment::remove_files(disk, directory, base_offset, NO_STAGE)?;
        Segment::create_new(disk, directory, base_offset, config, now_ms)
    }

    /// Creates an empty segment. None of its files may exist.
    pub(crate) fn create_new(
        disk: &mut dyn Disk,
        directory: &str,
        base_offset: i64,
        config: &LogConfig,
        now_ms: i64,
    ) -> Result<Segment, DiskError> {
        let log = disk.open_or_create(&segment_file(directory, base_offset, LOG_SUFFIX))?;
        Ok(Segment::new(directory, base_offset, NO_STAGE, config, log, now_ms))
    }

    /// An empty segment whose files end in `.cleaned`.
    pub(crate) fn create_cleaned(
        disk: &mut dyn Disk,
        directory: &str,
        base_offset: i64,
        config: &LogConfig,
    ) -> Result<Segment, DiskError> {
        Segment::remove_files(disk, directory, base_offset, CLEANED_SUFFIX)?;
        let log = disk.open_or_create(&(segment_file(directory, base_offset, LOG_SUFFIX) + CLEANED_SUFFIX))?;
        // The times do not matter: when the copy replaces the original segments, it is loaded anew.
        let now_ms = 0;
        Ok(Segment::new(directory, base_offset, CLEANED_SUFFIX, config, log, now_ms))
    }

    /// Opens an existing segment without validating its indexes. [`Segment::start_recovery`] rebuilds them.
    pub(crate) fn load(
        disk: &mut dyn Disk,
        directory: &str,
        base_offset: i64,
        config: &LogConfig,
        now_ms: i64,
    ) -> Result<Segment, LogError> {
        let log = disk.open_existing(&segment_file(directory, base_offset, LOG_SUFFIX))?;
        let mut segment = Segment::new(directory, base_offset, NO_STAGE, config, log, now_ms);
        segment.size = disk.len(log)?;
        segment.offset_index.load(disk)?;
        segment.time_index.load(disk)?;
        segment.txn_index.load(disk)?;
        Ok(segment)
    }

    fn new(directory: &str, base_offset: i64, stage: &str, config: &LogConfig, log: FileId, now_ms: i64) -> Segment {
        let stem = segment_file(directory, base_offset, "");
        let index = |suffix| [stem.as_str(), suffix, stage].concat();
        Segment {
            base_offset,
            log,
            size: 0,
            torn_bytes: 0,
            offset_index: OffsetIndex::new(index(INDEX_SUFFIX), base_offset, config.segment_index_bytes),
            time_index: TimeIndex::new(index(TIME_INDEX_SUFFIX), base_offset, config.segment_index_bytes),
            txn_index: TxnIndex::new(index(TXN_INDEX_SUFFIX)),
            recent: RecentBatches::default(),
            max_timestamp_so_far: TimestampOffset { timestamp: NO_TIMESTAMP, offset: base_offset },
            bytes_since_last_index_entry: 0,
            first_batch_timestamp: None,
            created_ms: now_ms,
            modified_ms: now_ms,
        }
    }

    /// Sanity-checks the indexes: they hold only complete entries, and the last offset entry points at a batch. Earlier
    /// entries are not checked, because [`Segment::find`] treats them as hints.
    pub(crate) fn has_sane_indexes(&self, disk: &dyn Disk) -> Result<bool, LogError> {
        if !self.offset_index.has_whole_entries(disk)? || !self.time_index.has_whole_entries(disk)? {
            return Ok(false);
        }
        if self.time_index.last().offset < self.base_offset || !self.txn_index.is_valid(disk, self.base_offset)? {
            return Ok(false);
        }

        let last = self.offset_index.last();
        // Position 0 means that the offset index has no entry to check.
        if last.position == 0 {
            return Ok(last.offset >= self.base_offset);
        }

        // An entry holds a batch's last offset, so the batch at the entry's position must not start after that offset.
        let Next::Batch(found) = self.scan_exact(last.position).next(disk)? else { return Ok(false) };
        let batch_base_offset = found.header().base_offset();
        Ok(batch_base_offset >= self.base_offset && batch_base_offset <= last.offset)
    }

    /// Reads the first and the largest timestamp from the file. Appends keep them up to date afterwards.
    pub(crate) fn load_timestamps(&mut self, disk: &dyn Disk) -> Result<(), LogError> {
        self.first_batch_timestamp = self
            .scan(0)
            .next_or_error(disk)?
            .map(|found| found.header().max_timestamp());

        // The time index has the largest timestamp up to its last entry. A later batch may have a larger one.
        self.max_timestamp_so_far = self.time_index.last();
        let indexed = self.offset_index.lookup(disk, self.max_timestamp_so_far.offset)?;
        let mut scan = self.scan(indexed.position);
        while let Some(found) = scan.next_or_error(disk)? {
            self.update_max_timestamp(found.header().max_timestamp(), found.header().last_offset());
        }
        Ok(())
    }

    /// Sets the size to the end of the last complete batch, and returns the next offset.
    pub(crate) fn load_end(&mut self, disk: &dyn Disk) -> Result<i64, LogError> {
        let last_indexed = self.offset_index.lookup(disk, i64::MAX)?;
        let mut scan = self.scan(last_indexed.position);
        let mut next_offset = self.base_offset;
        loop {
            match scan.next(disk)? {
                Next::Batch(found) if found.header().follows(next_offset, self.base_offset) => {
                    next_offset = found.header().last_offset() + 1;
                }
                Next::Batch(Found { position, .. }) => {
                    return Err(LogError::Damaged { base_offset: self.base_offset, position });
                }
                Next::Bad(error) => return Err(scan.corrupt(error)),
                Next::End => break,
            }
        }

        self.torn_bytes = self.size - scan.position();
        self.size = scan.position();
        Ok(next_offset)
    }

    /// A scan of batch headers from `position`. A position past the end, as from a wrong index entry, scans from the
    /// start.
    pub(crate) fn scan(&self, position: u64) -> Scan {
        let position = if position > self.size { 0 } else { position };
        Scan::new(self.log, self.base_offset, position, self.size, HEADERS_WINDOW_BYTES)
    }

    /// Like [`Segment::scan`], but a position past the end gives an empty scan instead of a scan from the start.
    fn scan_exact(&self, position: u64) -> Scan {
        Scan::new(self.log, self.base_offset, position, self.size, HEADERS_WINDOW_BYTES)
    }

    /// A scan with a large read-ahead, for callers that read every batch in full.
    pub(crate) fn scan_all(&self, position: u64) -> Scan {
        Scan::new(self.log, self.base_offset, position, self.size, RECOVERY_WINDOW_BYTES)
    }

    /// The time from which retention and `min.compaction.lag.ms` count.
    pub(crate) fn largest_timestamp(&self) -> i64 {
        let timestamp = self.max_timestamp_so_far.timestamp;
        if timestamp >= 0 { timestamp } else { self.modified_ms }
    }

    /// Whether a new segment must be rolled before `batch` is appended.
    pub(crate) fn should_roll(&self, config: &LogConfig, segment_ms: i64, batch: BatchSummary, now_ms: i64) -> bool {
        // The segment's age is measured in record timestamps if it has any, and otherwise by the clock.
        let age_ms = match self.first_batch_timestamp {
            Some(first) if first >= 0 => batch.max_timestamp.saturating_sub(first),
            _ => now_ms.saturating_sub(self.created_ms),
        };

        let would_be_too_large = self.size + batch.size > config.segment_bytes;
        let is_too_old = self.size > 0 && age_ms > segment_ms;
        let has_full_index = self.offset_index.is_full() || self.time_index.is_full();
        would_be_too_large || is_too_old || has_full_index || !self.offset_index.can_append(batch.last_offset)
    }

    /// Appends batches. A batch is indexed if more than `index.interval.bytes` were appended since the last entry.
    pub(crate) fn append(
        &mut self,
        disk: &mut dyn Disk,
        config: &LogConfig,
        bytes: AppendedBytes<'_>,
        batches: &[BatchSummary],
    ) -> Result<(), DiskError> {
        if self.torn_bytes > 0 {
            disk.set_len(self.log, self.size)?;
            self.torn_bytes = 0;
        }

        match bytes {
            AppendedBytes::Parts(parts) => disk.append(self.log, parts)?,
            AppendedBytes::Buffered(header, records) => disk.append_buffered(self.log, header, records)?,
        }
        for batch in batches {
            let position = self.size;
            self.size += batch.size;
            self.recent
                .push(batch.last_offset, BatchLocation { position, size: batch.size });
            self.index(config, position, *batch);
        }
        self.write_indexes(disk)
    }

    /// Indexes a batch of the file. [`Segment::write_indexes`] must follow.
    pub(crate) fn index(&mut self, config: &LogConfig, position: u64, batch: BatchSummary) {
        self.first_batch_timestamp.get_or_insert(batch.max_timestamp);
        self.update_max_timestamp(batch.max_timestamp, batch.last_offset);
        if self.bytes_since_last_index_entry > config.index_interval_bytes {
            self.offset_index.append(batch.last_offset, position);
            self.time_index.maybe_append(self.max_timestamp_so_far);
            self.bytes_since_last_index_entry = 0;
        }
        self.bytes_since_last_index_entry += batch.size;
    }

    pub(crate) fn write_indexes(&mut self, disk: &mut dyn Disk) -> Result<(), DiskError> {
        self.offset_index.write_due(disk)?;
        self.time_index.write_due(disk)
    }

    fn update_max_timestamp(&mut self, max_timestamp: i64, last_offset: i64) {
        if max_timestamp > self.max_timestamp_so_far.timestamp {
            self.max_timestamp_so_far = TimestampOffset { timestamp: max_timestamp, offset: last_offset };
        }
    }

    /// Clears the indexes and timestamps. Recovery rebuilds them with [`Segment::index`].
    pub(crate) fn start_recovery(&mut self, disk: &mut dyn Disk) -> Result<(), DiskError> {
        self.recent = RecentBatches::default();
        self.offset_index.reset();
        self.time_index.reset();
        self.txn_index.truncate_to(disk, i64::MIN)?;
        self.max_timestamp_so_far = TimestampOffset { timestamp: NO_TIMESTAMP, offset: self.base_offset };
        self.first_batch_timestamp = None;
        self.bytes_since_last_index_entry = 0;
        Ok(())
    }

    /// Ends recovery: truncates the file to `valid_bytes` and returns the number of bytes removed.
    pub(crate) fn finish_recovery(&mut self, disk: &mut dyn Disk, valid_bytes: u64) -> Result<u64, DiskError> {
        let truncated_bytes = self.size - valid_bytes;
        if truncated_bytes > 0 {
            disk.set_len(self.log, valid_bytes)?;
            self.size = valid_bytes;
        }

        self.become_inactive(disk)?;
        // The rebuilt transaction index is flushed now. If the segment is below the recovery point, no later recovery
        // would rebuild it, and a lost entry would expose aborted records.
        if let Some(file) = self.txn_index.file_id() {
            disk.flush(file)?;
        }
        Ok(truncated_bytes)
    }

    /// Called on roll and on close: adds the largest timestamp to the time index, and trims the indexes.
    pub(crate) fn become_inactive(&mut self, disk: &mut dyn Disk) -> Result<(), DiskError> {
        self.recent = RecentBatches::default();
        self.time_index.maybe_append(self.max_timestamp_so_far);
        self.offset_index.finish(disk)?;
        self.time_index.finish(disk)
    }

    /// Preallocates the indexes for appends.
    pub(crate) fn become_active(&mut self, disk: &mut dyn Disk) -> Result<(), DiskError> {
        self.offset_index.preallocate(disk)?;
        self.time_index.preallocate(disk)
    }

    /// The first batch whose last offset is at or after `offset`.
    pub(crate) fn find(&self, disk: &dyn Disk, offset: i64) -> Result<Option<BatchLocation>, LogError> {
        if let Some(location) = self.recent.find(offset) {
            return Ok(Some(location));
        }

        let mut scan = self.scan(self.offset_index.lookup(disk, offset)?.position);
        let mut next = match scan.next(disk)? {
            Next::Batch(found) if found.header().base_offset() <= offset => Some(found),
            // A wrong index entry must not hide batches, so the whole segment is scanned.
            _ => {
                scan = self.scan(0);
                scan.next_or_error(disk)?
            }
        };

        while let Some(found) = &next
            && found.header().last_offset() < offset
        {
            next = scan.next_or_error(disk)?;
        }
        Ok(next.map(|Found { position, size, .. }| BatchLocation { position, size }))
    }

    /// Removes the batch that contains `offset` and all later ones.
    pub(crate) fn truncate_to(&mut self, disk: &mut dyn Disk, offset: i64, now_ms: i64) -> Result<(), LogError> {
        let found = self.find(disk, offset)?;
        self.recent = RecentBatches::default();
        self.offset_index.truncate_to(disk, offset)?;
        self.time_index.truncate_to(disk, offset)?;
        self.txn_index.truncate_to(disk, offset)?;

        if let Some(found) = found {
            disk.set_len(self.log, found.position)?;
            self.size = found.position;
        }
        if self.size == 0 {
            self.created_ms = now_ms;
        }
        self.bytes_since_last_index_entry = 0;
        self.load_timestamps(disk)
    }

    pub(crate) fn files(&self) -> impl Iterator<Item = FileId> {
        [Some(self.log), self.offset_index.file_id(), self.time_index.file_id(), self.txn_index.file_id()]
            .into_iter()
            .flatten()
    }

    pub(crate) fn close(&mut self, disk: &mut dyn Disk) {
        self.offset_index.close(disk);
        self.time_index.close(disk);
        self.txn_index.close(disk);
        disk.close(self.log);
    }

    /// Closes and removes its files, without waiting for the disk.
    pub(crate) fn discard(mut self, disk: &mut dyn Disk, directory: &str) -> Result<(), DiskError> {
        self.close(disk);
        SEGMENT_SUFFIXES
            .iter()
            .try_for_each(|suffix| discard_file(disk, &segment_file(directory, self.base_offset, suffix)))
    }

    /// Removes the files of the segment with this base offset that are at `stage`.
    pub(crate) fn remove_files(
        disk: &mut dyn Disk,
        directory: &str,
        base_offset: i64,
        stage: &str,
    ) -> Result<(), DiskError> {
        for suffix in SEGMENT_SUFFIXES {
            disk.remove(&(segment_file(directory, base_offset, suffix) + stage))?;
        }
        Ok(())
    }
}

// A scan's read-ahead must hold at least one batch header.
const _: () = assert!(HEADERS_WINDOW_BYTES >= RECORD_BATCH_OVERHEAD as u64);
