//! `.txnindex`: the transactions whose abort marker is in a segment, in marker order (`TransactionIndex`).
//!
//! A read_committed Fetch returns the entries that overlap its records, so that the consumer can skip them. The file is
//! created by the segment's first abort.

use super::entry_file::EntryFile;
use super::partition_log::Log;
use super::read::Read;
use crate::protocol::disk::{Disk, DiskError, FileId};

/// A version (0) of two bytes, then the four fields of [`AbortedTxn`].
const ENTRY_BYTES: usize = 34;

/// An aborted transaction in one partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize)]
#[non_exhaustive]
pub struct AbortedTxn {
    pub producer_id: i64,
    pub first_offset: i64,
    /// The offset of the abort marker.
    pub last_offset: i64,
    /// Every transaction that began before this offset had ended when the marker was written.
    pub last_stable_offset: i64,
}

impl AbortedTxn {
    fn encode(self) -> [u8; ENTRY_BYTES] {
        let fields = [self.producer_id, self.first_offset, self.last_offset, self.last_stable_offset];
        let mut entry = [0; ENTRY_BYTES];
        entry[2..].copy_from_slice(fields.map(i64::to_be_bytes).as_flattened());
        entry
    }

    pub(crate) fn decode(entry: [u8; ENTRY_BYTES]) -> AbortedTxn {
        let [producer_id, first_offset, last_offset, last_stable_offset] =
            [2, 10, 18, 26].map(|at| i64::from_be_bytes(std::array::from_fn(|i| entry[at + i])));
        AbortedTxn { producer_id, first_offset, last_offset, last_stable_offset }
    }
}

#[derive(Debug, Clone)]
pub(super) struct TxnIndex {
    file: EntryFile<ENTRY_BYTES>,
    /// The offset of the last abort marker. Readers beyond it need no disk access.
    last_offset: Option<i64>,
}

impl TxnIndex {
    pub(crate) fn new(path: String) -> TxnIndex {
        // Unlike the other indexes, this file is not preallocated.
        let preallocated_bytes = 0;
        TxnIndex { file: EntryFile::new(path, preallocated_bytes), last_offset: None }
    }

    pub(crate) fn load(&mut self, disk: &mut dyn Disk) -> Result<(), DiskError> {
        self.file.load(disk)?;
        self.reload_last_offset(disk)
    }

    /// False if the file is damaged and must be rebuilt from the log.
    pub(crate) fn is_valid(&self, disk: &dyn Disk, base_offset: i64) -> Result<bool, DiskError> {
        let is_whole = self.file_id().is_none() || self.file.has_whole_entries(disk)?;
        Ok(is_whole && self.last_offset.is_none_or(|last| last >= base_offset))
    }

    pub(crate) fn file_id(&self) -> Option<FileId> {
        self.file.file
    }

    pub(crate) fn append(&mut self, disk: &mut dyn Disk, txn: AbortedTxn) -> Result<(), DiskError> {
        self.file.push(txn.encode());
        self.file.write_pending(disk)?;
        self.last_offset = Some(txn.last_offset);
        Ok(())
    }

    /// Drops the transactions whose marker is at or after `offset`.
    pub(crate) fn truncate_to(&mut self, disk: &mut dyn Disk, offset: i64) -> Result<(), DiskError> {
        let kept = self.entries_before(disk, offset)?;
        self.file.truncate(disk, kept)?;
        self.reload_last_offset(disk)
    }

    pub(crate) fn close(&mut self, disk: &mut dyn Disk) {
        self.file.close(disk);
    }

    /// The number of entries whose marker is before `offset`.
    fn entries_before(&self, disk: &dyn Disk, offset: i64) -> Result<u64, DiskError> {
        if self.last_offset.is_none_or(|last| last < offset) {
            return Ok(self.file.entries());
        }
        self.file
            .partition_point(disk, |entry| AbortedTxn::decode(entry).last_offset < offset)
    }

    fn reload_last_offset(&mut self, disk: &dyn Disk) -> Result<(), DiskError> {
        self.last_offset = match self.file.entries().checked_sub(1) {
            Some(last_slot) => Some(AbortedTxn::decode(self.file.entry(disk, last_slot)?).last_offset),
            None => None,
        };
        Ok(())
    }
}

impl Log {
    /// The aborted transactions that overlap the offsets `from..to`, in marker order.
    pub fn aborted_transactions(&self, disk: &dyn Disk, from: i64, to: i64) -> Result<Vec<AbortedTxn>, DiskError> {
        let first_segment = self.floor_base_offset(from).unwrap_or(from);
        let mut aborted = Vec::new();
        for (_, segment) in self.segments.range(first_segment..) {
            let index = &segment.txn_index;
            for slot in index.entries_before(disk, from)?..index.file.entries() {
                let txn = AbortedTxn::decode(index.file.entry(disk, slot)?);
                if txn.first_offset < to {
                    aborted.push(txn);
                }
                // Every transaction that began before `to` had ended by this marker, so no later one overlaps.
                if txn.last_stable_offset >= to {
                    return Ok(aborted);
                }
            }
        }
        Ok(aborted)
    }

    /// The aborted transactions that a read may contain. As in Kafka, the read's end offset is estimated from the
    /// offset index, so the list can include later transactions.
    pub(crate) fn aborted_transactions_in(&self, disk: &dyn Disk, read: &Read) -> Result<Vec<AbortedTxn>, DiskError> {
        let start = read.fetch_offset;
        let mut segments = self.segments.range(start.segment_base_offset..);
        let Some((_, segment)) = segments.next() else { return Ok(Vec::new()) };
        let segment_end = segments.next().map_or(self.log_end_offset, |(base, _)| *base);
        let indexed_end = segment.offset_index.offset_after(disk, start.position + read.size)?;
        self.aborted_transactions(disk, start.offset, indexed_end.unwrap_or(segment_end))
    }

    /// Records a transaction whose abort marker was just appended.
    pub(super) fn index_abort(&mut self, disk: &mut dyn Disk, aborted: Option<AbortedTxn>) -> Result<(), DiskError> {
        match (aborted, self.segments.last_entry()) {
            (Some(txn), Some(mut active)) => active.get_mut().txn_index.append(disk, txn),
            _ => Ok(()),
        }
    }
}
