//! Dumps a segment's offset index, time index and transaction index, and the producer snapshots.
//!
//! An index is an array of entries of one size, and a *slot* is an entry's number. Each entry of the offset and time
//! indexes is also compared with the segment. A difference is a [`Finding`], which is printed after the last file.

use super::Failure;
use super::batches::{OptionalLong, for_each_record};
use super::input::{Input, field};
use super::options::Options;
use super::output::{Finding, Output};
use crate::kafka::log::{AbortedTxn, decode_producer_snapshot};
use crate::protocol::record::NO_TIMESTAMP;

/// An entry of the offset index is a relative offset and a position in the segment, of four bytes each.
const OFFSET_ENTRY_BYTES: usize = 8;
/// An entry of the time index is a timestamp of eight bytes, and a relative offset of four.
const TIME_ENTRY_BYTES: usize = 12;
const TXN_ENTRY_BYTES: usize = 34;

// Where each field begins in an entry of the offset index, and in an entry of the time index.
const OFFSET_ENTRY_OFFSET_AT: usize = 0;
const OFFSET_ENTRY_POSITION_AT: usize = 4;
const TIME_ENTRY_TIMESTAMP_AT: usize = 0;
const TIME_ENTRY_OFFSET_AT: usize = 8;

// A producer snapshot begins with a version of two bytes, and a CRC of four that covers the body.
const SNAPSHOT_CRC_AT: usize = 2;
const SNAPSHOT_BODY_AT: usize = 6;

/// The batch of the segment that an entry of the time index is compared with.
struct IndexedBatch {
    last_offset: i64,
    /// The largest timestamp of its records.
    max_timestamp: i64,
}

impl IndexedBatch {
    const NOT_FOUND: IndexedBatch = IndexedBatch { last_offset: -1, max_timestamp: NO_TIMESTAMP };
}

/// An offset or time index, with the segment that its entries are checked against.
pub(super) struct Index {
    pub file: Input,
    pub log: Input,
    pub base_offset: i64,
}

impl Index {
    /// The absolute offset in an entry, whose relative offset begins at the byte `offset_at`.
    fn offset(&self, entry: &[u8], offset_at: usize) -> i64 {
        self.base_offset
            .wrapping_add(i32::from_be_bytes(field(entry, offset_at)).into())
    }

    /// Checks the index as a starting broker does, to decide whether to rebuild it.
    ///
    /// `N` is the size of an entry, and `offset_at` the position of the relative offset in it.
    fn check_sanity<const N: usize>(&mut self, offset_at: usize, out: &mut Output<'_, '_>) -> Result<(), Failure> {
        let entries = self.file.len / N as u64;
        let trailing_bytes = self.file.len % N as u64;
        let last_slot = entries.saturating_sub(1);
        if let (Some(first), Some(last)) = (self.file.entry::<N>(0)?, self.file.entry::<N>(last_slot)?) {
            // The timestamp is the bytes before the offset. An offset index has none, and `field` then reads zeros, so
            // the comparison of timestamps always passes.
            let timestamp = |entry: &[u8; N]| i64::from_be_bytes(field(&entry[..offset_at], TIME_ENTRY_TIMESTAMP_AT));
            let corrupt = |why| Err(self.file.damage(last_slot * N as u64, why));
            if timestamp(&last) < timestamp(&first) {
                return corrupt("the last timestamp is less than the first");
            }
            if self.offset(&last, offset_at) < self.base_offset {
                return corrupt("the last offset is less than the base offset");
            }
        }

        if trailing_bytes > 0 {
            return Err(self
                .file
                .damage(self.file.len - trailing_bytes, "the file ends inside an entry"));
        }
        out.line(format_args!("{} passed sanity check.", self.file.path))
    }

    /// Whether this is the preallocated index of an empty active segment.
    fn is_unused<const N: usize>(&mut self) -> Result<bool, Failure> {
        Ok(self.log.len == 0 && self.file.entry::<N>(0)? == Some([0; N]))
    }

    pub(crate) fn dump_offsets(mut self, options: &Options, out: &mut Output<'_, '_>) -> Result<(), Failure> {
        if self.file.len < OFFSET_ENTRY_BYTES as u64 {
            return out.line(format_args!("{} is empty.", self.file.path));
        }
        if options.index_sanity_check {
            return self.check_sanity::<OFFSET_ENTRY_BYTES>(OFFSET_ENTRY_OFFSET_AT, out);
        }
        if self.is_unused::<OFFSET_ENTRY_BYTES>()? {
            return out.line(format_args!("{} is empty.", self.file.path));
        }

        for slot in 0.. {
            let Some(entry) = self.file.entry::<OFFSET_ENTRY_BYTES>(slot)? else { break };
            let offset = self.offset(&entry, OFFSET_ENTRY_OFFSET_AT);
            let position = u32::from_be_bytes(field(&entry, OFFSET_ENTRY_POSITION_AT));
            // The index of an active segment is preallocated with zeros, so a later entry with the base offset is its
            // end.
            if offset == self.base_offset && slot > 0 {
                break;
            }

            let Some(log_offset) = self.log.batch(position.into())?.map(|batch| batch.last_offset()) else {
                let why = format!("the entry points to position {position}, where the segment has no batch");
                return Err(self.file.damage(slot * OFFSET_ENTRY_BYTES as u64, why));
            };
            if log_offset != offset {
                let line = format!("  Index offset: {offset}, log offset: {log_offset}");
                out.note(Finding::IndexMismatch, &self.file.path, line)?;
            }
            if !options.verify_index_only {
                out.line(format_args!("offset: {offset} position: {position}"))?;
            }
        }
        Ok(())
    }

    pub(crate) fn dump_timestamps(mut self, options: &Options, out: &mut Output<'_, '_>) -> Result<(), Failure> {
        if options.index_sanity_check {
            return self.check_sanity::<TIME_ENTRY_BYTES>(TIME_ENTRY_OFFSET_AT, out);
        }
        if self.is_unused::<TIME_ENTRY_BYTES>()? {
            return out.line(format_args!("{} is empty.", self.file.path));
        }

        let path = self.file.path.clone();
        let mut previous_timestamp = NO_TIMESTAMP;
        let mut previous_offset = i64::MIN;
        // Where in the segment the previous entry's batch begins. The search for the next batch continues from there.
        let mut log_position = 0;
        for slot in 0.. {
            let Some(entry) = self.file.entry::<TIME_ENTRY_BYTES>(slot)? else { break };
            let timestamp = i64::from_be_bytes(field(&entry, TIME_ENTRY_TIMESTAMP_AT));
            let offset = self.offset(&entry, TIME_ENTRY_OFFSET_AT);
            // The preallocated zeros begin here, as in the offset index.
            if offset == self.base_offset && slot > 0 {
                break;
            }

            // Offsets ascend in an intact index, so one pass over the segment checks all entries. Only a damaged index
            // makes the search start again.
            if offset < previous_offset {
                log_position = 0;
            }
            let IndexedBatch { last_offset: log_offset, max_timestamp: log_timestamp } =
                self.advance_to(offset, &mut log_position)?;
            if log_offset != offset {
                let line = format!("Indexed offset: {offset}, found log offset: {log_offset}");
                out.note(Finding::IndexedOffsetNotFound, &path, line)?;
            } else {
                if log_timestamp != timestamp {
                    let line = format!("  Index timestamp: {timestamp}, log timestamp: {log_timestamp}");
                    out.note(Finding::TimestampMismatch, &path, line)?;
                }
                if previous_timestamp >= timestamp {
                    let line =
                        format!("  Index timestamp: {timestamp}, Previously indexed timestamp: {previous_timestamp}");
                    out.note(Finding::TimestampOutOfOrder, &path, line)?;
                }
            }

            if !options.verify_index_only {
                out.line(format_args!("timestamp: {timestamp} offset: {offset}"))?;
            }
            previous_timestamp = timestamp;
            previous_offset = offset;
        }
        Ok(())
    }

    /// Advances `position` in the segment to the first batch that reaches `offset`, and returns that batch.
    fn advance_to(&mut self, offset: i64, position: &mut u64) -> Result<IndexedBatch, Failure> {
        let path = self.log.path.clone();
        while let Some(batch) = self.log.batch(*position)? {
            if batch.last_offset() >= offset {
                let mut largest = NO_TIMESTAMP;
                for_each_record(&batch, &path, *position, |record| {
                    largest = largest.max(record.timestamp);
                    Ok(())
                })?;
                return Ok(IndexedBatch { last_offset: batch.last_offset(), max_timestamp: largest });
            }
            *position += batch.size_in_bytes();
        }
        Ok(IndexedBatch::NOT_FOUND)
    }
}

pub(super) fn dump_aborted_transactions(mut file: Input, out: &mut Output<'_, '_>) -> Result<(), Failure> {
    let mut slot = 0;
    while let Some(entry) = file.entry::<TXN_ENTRY_BYTES>(slot)? {
        let version = i16::from_be_bytes(field(&entry, 0));
        let AbortedTxn { producer_id, first_offset, last_offset, last_stable_offset } = AbortedTxn::decode(entry);
        out.line(format_args!(
            "version: {version} producerId: {producer_id} firstOffset: {first_offset} lastOffset: {last_offset} \
             lastStableOffset: {last_stable_offset}"
        ))?;
        slot += 1;
    }

    let end = slot * TXN_ENTRY_BYTES as u64;
    if end < file.len {
        out.warn(Failure::describe(&file.path, end, "the file ends inside an entry"))?;
    }
    Ok(())
}

pub(super) fn dump_producer_snapshot(mut file: Input, out: &mut Output<'_, '_>) -> Result<(), Failure> {
    let bytes = file.read(0, u64::MAX)?;
    let Some(producers) = decode_producer_snapshot(bytes) else {
        let stored = u32::from_be_bytes(field(bytes, SNAPSHOT_CRC_AT));
        return match bytes.get(SNAPSHOT_BODY_AT..).map(crc32c::crc32c) {
            Some(computed) if computed != stored => out.warn(format_args!(
                "Snapshot is corrupt (CRC is no longer valid). Stored crc: {stored}. Computed crc: {computed}"
            )),
            _ => out.warn("Snapshot failed schema validation: unknown version or wrong length"),
        };
    };

    for (producer_id, state) in producers {
        out.print(format_args!(
            "producerId: {producer_id} producerEpoch: {} coordinatorEpoch: {} currentTxnFirstOffset: {} lastTimestamp: {}",
            state.producer_epoch,
            state.coordinator_epoch,
            OptionalLong(state.current_txn_first_offset),
            state.last_timestamp,
        ));
        if let Some(batch) = state.batches.front() {
            out.print(format_args!(
                " firstSequence: {} lastSequence: {} lastOffset: {} offsetDelta: {} timestamp: {}",
                batch.first_sequence(),
                batch.last_sequence,
                batch.last_offset,
                batch.offset_delta,
                batch.timestamp,
            ));
        }
        out.end_line()?;
    }
    Ok(())
}
