//! An incremental read of a log, for a caller that decides how far to read from the batches that it finds. It reads
//! only batch headers, and returns the chosen batches as a slice of the segment file.

use super::error::LogError;
use super::partition_log::Log;
use super::scan::{Found, Scan};
use crate::protocol::disk::{Disk, FileId, Slice};

/// A reader of consecutive whole batches in one segment. It has always read at least one batch.
pub(crate) struct BatchReader<'a> {
    log: &'a Log,
    disk: &'a dyn Disk,
    file: FileId,
    /// The scan of the batches that are not read yet. It is `None` after the last batch.
    scan: Option<Scan>,
    /// The position in the file at which the size limit is reached.
    end_position: u64,
    /// The offset below which a batch must end to be read.
    upper_bound: i64,
    /// The batches that were read so far.
    batches: Vec<Found>,
}

impl Log {
    /// Starts a reader at the batch that contains `offset`. The limits are those of [`Log::read`], and the first batch
    /// is read even if it exceeds `bytes_max`. Returns `None` if no batch ends below `upper_bound`.
    pub(crate) fn batch_reader<'a>(
        &'a self,
        disk: &'a dyn Disk,
        offset: i64,
        bytes_max: u64,
        upper_bound: i64,
    ) -> Result<Option<BatchReader<'a>>, LogError> {
        let start = self.offset_metadata(disk, offset)?;
        let Some(segment) = self.segments.get(&start.segment_base_offset) else { return Ok(None) };

        let mut scan = segment.scan(start.position);
        let Some(first) = scan.next_or_error(disk)? else { return Ok(None) };
        if first.header().last_offset() >= upper_bound {
            return Ok(None);
        }

        Ok(Some(BatchReader {
            log: self,
            disk,
            file: segment.log,
            scan: Some(scan),
            end_position: start.position + bytes_max,
            upper_bound,
            batches: vec![first],
        }))
    }
}

impl BatchReader<'_> {
    pub(crate) fn base_offset(&self) -> i64 {
        self.batches.first().map_or(0, |first| first.header().base_offset())
    }

    /// Whether the first batch alone exceeds the size limit.
    pub(crate) fn is_oversized(&self) -> bool {
        self.batches
            .first()
            .is_some_and(|first| first.position + first.size > self.end_position)
    }

    fn last_offset(&self) -> i64 {
        self.batches.last().map_or(-1, |last| last.header().last_offset())
    }

    /// Reads batches until one reaches `offset`, and returns the last offset of the batch that contains `offset`. If
    /// compaction removed that batch, returns `offset` itself. If a limit or the end of the segment comes first,
    /// returns the last offset that was read.
    pub(crate) fn read_through(&mut self, offset: i64) -> i64 {
        while self.last_offset() < offset {
            // A read error only ends this read early. The next read starts at the bad batch, and reports the error.
            let next = self
                .scan
                .as_mut()
                .and_then(|scan| scan.next_or_error(self.disk).ok()?);
            let is_in_bounds = |next: &Found| {
                next.position + next.size <= self.end_position && next.header().last_offset() < self.upper_bound
            };
            let Some(next) = next.filter(is_in_bounds) else {
                self.scan = None;
                return self.last_offset();
            };
            self.batches.push(next);
        }

        self.overlapping(offset, offset)
            .first()
            .map_or(offset, |batch| batch.header().last_offset())
    }

    /// The batches read so far that have offsets in `first..=last`.
    fn overlapping(&self, first: i64, last: i64) -> &[Found] {
        let from = self
            .batches
            .partition_point(|batch| batch.header().last_offset() < first);
        let to = self
            .batches
            .partition_point(|batch| batch.header().base_offset() <= last);
        self.batches.get(from..to).unwrap_or_default()
    }

    pub(crate) fn base_offsets(&self, first: i64, last: i64) -> impl Iterator<Item = i64> {
        self.overlapping(first, last)
            .iter()
            .map(|batch| batch.header().base_offset())
    }

    /// The first and last offset of each aborted batch that was read. Markers are not among them.
    pub(crate) fn aborted(&self) -> Result<Vec<(i64, i64)>, LogError> {
        let transactions = self
            .log
            .aborted_transactions(self.disk, self.base_offset(), self.last_offset() + 1)?;

        let mut aborted = Vec::new();
        for header in self.batches.iter().map(Found::header) {
            let is_aborted = header.is_transactional_data()
                && transactions.iter().any(|txn| {
                    txn.producer_id == header.producer_id()
                        && (txn.first_offset..txn.last_offset).contains(&header.base_offset())
                });
            if is_aborted {
                aborted.push((header.base_offset(), header.last_offset()));
            }
        }
        Ok(aborted)
    }

    /// The batches with offsets in `first..=last`, as a range of their file.
    pub(crate) fn slice(&self, first: i64, last: i64) -> Result<Slice, LogError> {
        let batches = self.overlapping(first, last);
        let Some((from, to)) = batches.first().zip(batches.last()) else { return Ok(Slice::default()) };
        Ok(self
            .disk
            .slice(self.file, from.position, to.position + to.size - from.position)?)
    }
}
