//! Decides which batches and records a cleaning pass retains (`Cleaner.cleanInto`, `MemoryRecords.filterTo`).
//!
//! A record is removed if its key has a later record, or if its transaction was aborted. A tombstone, and the marker of
//! a transaction without remaining records, are removed in two steps: one pass gives their batch a delete horizon, and
//! a pass after that time removes them (KIP-534).

use bytes::Bytes;

use super::offset_map::OffsetMap;
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::log::{AbortedTxn, ProducerStates};
use crate::protocol::record::{Batch, Record};

/// The state of transactions at the position that the cleaner has read to (`CleanedTransactionMetadata`). A marker is
/// the control batch that commits or aborts a transaction.
#[derive(Debug, Clone, Default)]
pub(super) struct Transactions {
    /// The aborted transactions that overlap the current segment, by producer id and marker offset.
    aborted: BTreeMap<(i64, i64), AbortedTxn>,
    /// The producers that have a transactional batch between their last marker and the reader's position.
    with_batches: BTreeSet<i64>,
}

impl Transactions {
    pub(crate) fn set_aborted(&mut self, aborted: Vec<AbortedTxn>) {
        self.aborted = aborted
            .into_iter()
            .map(|txn| ((txn.producer_id, txn.last_offset), txn))
            .collect();
    }

    pub(crate) fn is_aborted(&self, batch: &Batch<Bytes>) -> bool {
        if !batch.is_transactional() {
            return false;
        }

        // Only the transaction with the producer's next abort marker can contain the batch.
        let next = self
            .aborted
            .range((batch.producer_id(), batch.base_offset())..)
            .next();
        next.is_some_and(|(_, txn)| txn.producer_id == batch.producer_id() && txn.first_offset <= batch.last_offset())
    }

    /// The transaction that a marker aborts.
    pub(crate) fn aborted_by(&self, marker: &Batch<Bytes>) -> Option<AbortedTxn> {
        self.aborted
            .get(&(marker.producer_id(), marker.last_offset()))
            .copied()
    }

    /// Advances over a batch. Returns true if it is obsolete: aborted data, or the marker of a transaction whose
    /// batches an earlier pass has all removed.
    pub(crate) fn advance_over(&mut self, batch: &Batch<Bytes>) -> bool {
        if !batch.is_transactional() {
            return false;
        }

        if batch.is_control_batch() {
            // An earlier pass has already removed the marker's record, and kept only its batch.
            if batch.record_count() == 0 {
                return true;
            }
            // A marker ends its producer's transaction, so the producer leaves `with_batches`.
            let had_batches = self.with_batches.remove(&batch.producer_id());
            return !had_batches;
        }
        self.with_batches.insert(batch.producer_id());
        self.is_aborted(batch)
    }
}

/// What a pass needs to know to filter a batch.
pub(super) struct BatchFilter<'a> {
    /// The latest offset of each key in the dirty range, which is the part of the log that is not compacted yet.
    pub map: &'a OffsetMap,
    /// Records from this offset on are not in the map, and are retained.
    pub map_end_offset: i64,
    /// The end of the dirty range that this pass cleans.
    pub range_end_offset: i64,
    pub producers: &'a ProducerStates,
    pub now_ms: i64,
    pub delete_retention_ms: i64,
}

impl BatchFilter<'_> {
    /// Appends what remains of a batch to `out`. `is_obsolete` is from [`Transactions::advance_over`].
    pub(crate) fn apply(
        &self,
        batch: &Batch<Bytes>,
        is_obsolete: bool,
        mut records: Vec<Record<'_>>,
        out: &mut Vec<u8>,
    ) {
        let count = records.len();
        let horizon = batch.delete_horizon_ms();
        let is_past_horizon = horizon.is_some_and(|horizon| horizon <= self.now_ms);
        records.retain(|record| {
            if batch.is_control_batch() {
                // An obsolete marker stays until its delete horizon has passed.
                !(is_obsolete && is_past_horizon)
            } else {
                // Aborted data is removed at once.
                !is_obsolete && self.retains(record, is_past_horizon)
            }
        });

        if records.is_empty() {
            // Two kinds of batch are kept without their records. The last batch of the range lets consumers and
            // followers advance to the end of the range, and a producer's last batch preserves its state.
            if batch.next_offset() == self.range_end_offset || self.is_last_of_producer(batch) {
                batch.write_retained(&[], None, out);
            }
            return;
        }

        // KIP-534: the first pass that retains a tombstone or an obsolete marker records when it may be removed.
        let needs_horizon = horizon.is_none() && (is_obsolete || records.iter().any(|record| record.value.is_none()));
        if needs_horizon {
            batch.write_retained(&records, Some(self.now_ms.saturating_add(self.delete_retention_ms)), out);
        } else if records.len() < count {
            batch.write_retained(&records, horizon, out);
        } else {
            out.extend_from_slice(batch.bytes());
        }
    }

    fn retains(&self, record: &Record<'_>, is_past_horizon: bool) -> bool {
        if record.offset >= self.map_end_offset {
            return true;
        }

        let Some(key) = record.key else { return false };
        let is_latest = self.map.get(key).is_none_or(|latest| record.offset >= latest);
        let is_expired_tombstone = record.value.is_none() && is_past_horizon;
        is_latest && !is_expired_tombstone
    }

    /// Whether `batch` is an active producer's last one, from which a replica rebuilds the sequence number and epoch.
    fn is_last_of_producer(&self, batch: &Batch<Bytes>) -> bool {
        self.producers
            .get(batch.producer_id())
            .is_some_and(|producer| match producer.batches.back() {
                Some(last) => batch.last_offset() == last.last_offset,
                // The producer has written no data in its current epoch, so only a marker records that epoch.
                None => batch.is_control_batch() && batch.producer_epoch() == producer.producer_epoch,
            })
    }
}
