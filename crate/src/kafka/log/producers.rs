//! The producer state of a partition: each producer's epoch and latest batches, used to detect duplicates
//! (`ProducerStateManager`, `ProducerStateEntry`, `ProducerAppendInfo`).
//!
//! It also tracks transactions. A transaction is *open* from its first batch until its *marker*, the control batch that
//! commits or aborts it. It is then *unreplicated* until the high watermark passes the marker.

use std::collections::VecDeque;
use std::sync::Arc;

use super::append_error::AppendError;
use super::txn_index::AbortedTxn;
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::protocol::node::earliest;
use crate::protocol::record::{Batch, EndTransactionMarker, NO_PRODUCER_EPOCH, NO_SEQUENCE, NO_TIMESTAMP};

/// The number of batches retained per producer, which equals the limit of in-flight requests (`NUM_BATCHES_TO_RETAIN`).
const BATCHES_TO_RETAIN: usize = 5;

/// A batch that a producer has appended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BatchMetadata {
    pub last_sequence: i32,
    pub last_offset: i64,
    pub offset_delta: i32,
    pub timestamp: i64,
}

impl BatchMetadata {
    pub fn first_offset(&self) -> i64 {
        self.last_offset.saturating_sub(i64::from(self.offset_delta))
    }

    pub fn first_sequence(&self) -> i32 {
        let first = i64::from(self.last_sequence) - i64::from(self.offset_delta);
        // Sequences wrap from 2147483647 to 0.
        if first < 0 { (first + i64::from(i32::MAX) + 1) as i32 } else { first as i32 }
    }
}

/// The state of one producer id.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProducerState {
    pub producer_epoch: i16,
    pub coordinator_epoch: i32,
    pub last_timestamp: i64,
    pub current_txn_first_offset: Option<i64>,
    /// Oldest first, at most five.
    pub batches: VecDeque<BatchMetadata>,
}

impl ProducerState {
    fn empty() -> ProducerState {
        ProducerState {
            producer_epoch: NO_PRODUCER_EPOCH,
            coordinator_epoch: -1,
            last_timestamp: NO_TIMESTAMP,
            current_txn_first_offset: None,
            batches: VecDeque::new(),
        }
    }

    pub fn last_sequence(&self) -> i32 {
        self.batches.back().map_or(NO_SEQUENCE, |batch| batch.last_sequence)
    }

    fn set_epoch(&mut self, producer_epoch: i16) {
        if self.producer_epoch != producer_epoch {
            self.batches.clear();
            self.producer_epoch = producer_epoch;
        }
    }

    /// Remembers a batch for duplicate detection, and forgets the oldest one if there are too many.
    fn retain_batch(&mut self, batch: BatchMetadata) {
        if self.batches.len() == BATCHES_TO_RETAIN {
            self.batches.pop_front();
        }
        self.batches.push_back(batch);
        debug_assert!(self.batches.len() <= BATCHES_TO_RETAIN);
    }

    pub(super) fn is_expired(&self, now_ms: i64, expiration_ms: i64) -> bool {
        self.current_txn_first_offset.is_none() && now_ms.saturating_sub(self.last_timestamp) >= expiration_ms
    }
}

/// Who appends to a leader's log, which decides what is checked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Origin {
    Client,
    /// A client with a stale epoch while the producer-fencing rule is off: epoch and sequence are not checked.
    UnfencedClient,
    /// May write markers, and has no sequence numbers. The caller checks the epochs.
    Coordinator,
}

/// All producers of a partition. Cloning is cheap until one of the clones changes.
#[derive(Debug, Clone, Default)]
pub struct ProducerStates {
    producers: Arc<BTreeMap<i64, ProducerState>>,
    /// The first offsets of the open transactions.
    open_transactions: BTreeSet<i64>,
    /// First offset and marker offset of the transactions whose marker the high watermark has not passed.
    unreplicated: BTreeMap<i64, i64>,
    /// The state reflects the log up to this offset (`lastMapOffset`).
    pub(super) end_offset: i64,
    /// The offset of the newest snapshot (`lastSnapOffset`).
    pub(super) snapshot_offset: i64,
}

impl ProducerStates {
    pub fn get(&self, producer_id: i64) -> Option<&ProducerState> {
        self.producers.get(&producer_id)
    }

    pub fn iter(&self) -> impl ExactSizeIterator<Item = (i64, &ProducerState)> {
        self.producers.iter().map(|(id, state)| (*id, state))
    }

    /// The first offset of the oldest open transaction.
    pub fn first_undecided_offset(&self) -> Option<i64> {
        self.open_transactions.first().copied()
    }

    /// The first offset of the oldest transaction that is open, or whose marker is not replicated yet.
    pub(crate) fn first_unstable_offset(&self) -> Option<i64> {
        earliest(&[self.open_transactions.first(), self.unreplicated.keys().next()]).copied()
    }

    pub(crate) fn on_high_watermark(&mut self, high_watermark: i64) {
        self.unreplicated
            .retain(|_, marker_offset| *marker_offset >= high_watermark);
    }

    /// Forgets the producers that have no open transaction and have been idle for `expiration_ms`.
    pub(crate) fn remove_expired(&mut self, now_ms: i64, expiration_ms: i64) {
        Arc::make_mut(&mut self.producers).retain(|_, state| !state.is_expired(now_ms, expiration_ms));
    }

    pub(super) fn insert(&mut self, producer_id: i64, state: ProducerState) {
        self.open_transactions.extend(state.current_txn_first_offset);
        Arc::make_mut(&mut self.producers).insert(producer_id, state);
    }

    pub(super) fn clear(&mut self) {
        *self = ProducerStates::default();
    }

    /// The retained batch with the same producer epoch and sequence range, if any.
    pub(crate) fn find_duplicate<T: AsRef<[u8]>>(&self, batch: &Batch<T>) -> Option<BatchMetadata> {
        let state = self
            .get(batch.producer_id())
            .filter(|state| state.producer_epoch == batch.producer_epoch())?;

        let first = batch.base_sequence();
        let last = batch.last_sequence();
        state
            .batches
            .iter()
            .find(|retained| retained.first_sequence() == first && retained.last_sequence == last)
            .copied()
    }

    /// Checks a client's batch, which has a producer id and would begin at `offset`.
    pub(super) fn check<T: AsRef<[u8]>>(
        &self,
        topic_partition: &str,
        batch: &Batch<T>,
        offset: i64,
    ) -> Result<(), AppendError> {
        let producer_id = batch.producer_id();
        let unknown = ProducerState::empty();
        let state = self.get(producer_id).unwrap_or(&unknown);
        check_epoch(topic_partition, batch, state, offset)?;
        check_sequence(topic_partition, batch, state, offset)?;

        if state.current_txn_first_offset.is_some() && !batch.is_transactional() {
            return Err(AppendError::InvalidTxnState {
                topic_partition: topic_partition.to_owned(),
                producer_id,
                offset,
            });
        }
        Ok(())
    }

    /// Updates the producer's state for a batch that was appended at `first_offset`. A marker ends the producer's
    /// transaction; any other batch is retained for duplicate detection, and may begin a transaction. Returns the
    /// transaction that the batch aborts, if any.
    pub(super) fn update<T: AsRef<[u8]>>(
        &mut self,
        batch: &Batch<T>,
        first_offset: i64,
        timestamp: i64,
    ) -> Option<AbortedTxn> {
        let offset_delta = batch.last_offset_delta();
        let last_offset = first_offset.wrapping_add(i64::from(offset_delta));
        self.end_offset = last_offset.wrapping_add(1);
        if !batch.has_producer_id() {
            return None;
        }

        let producer_id = batch.producer_id();
        let marker = if batch.is_control_batch() { EndTransactionMarker::of(batch) } else { None };
        // Compaction can leave a control batch without its record. Such a batch changes no producer.
        if batch.is_control_batch() && marker.is_none() {
            return None;
        }

        let state = Arc::make_mut(&mut self.producers)
            .entry(producer_id)
            .or_insert_with(ProducerState::empty);
        state.set_epoch(batch.producer_epoch());
        state.last_timestamp = timestamp;

        if let Some(marker) = marker {
            state.coordinator_epoch = marker.coordinator_epoch;
            // A transaction that has no batch in this partition leaves nothing to end.
            let txn_first_offset = state.current_txn_first_offset.take()?;
            self.end_transaction(txn_first_offset, last_offset);
            if marker.committed {
                return None;
            }

            let last_stable_offset = self.first_undecided_offset().unwrap_or(self.end_offset);
            return Some(AbortedTxn { producer_id, first_offset: txn_first_offset, last_offset, last_stable_offset });
        }

        state.retain_batch(BatchMetadata {
            last_sequence: batch.last_sequence(),
            last_offset,
            offset_delta,
            timestamp,
        });
        if batch.is_transactional() && state.current_txn_first_offset.is_none() {
            state.current_txn_first_offset = Some(first_offset);
            self.open_transactions.insert(first_offset);
        }
        None
    }

    /// Moves a transaction from open to unreplicated. Its marker can still be truncated, so it holds back the last
    /// stable offset until the high watermark passes the marker (KIP-98).
    fn end_transaction(&mut self, first_offset: i64, marker_offset: i64) {
        self.open_transactions.remove(&first_offset);
        self.unreplicated.insert(first_offset, marker_offset);
    }

    /// [`Self::update`] for a batch that already has its offsets.
    pub(super) fn replay<T: AsRef<[u8]>>(&mut self, batch: &Batch<T>) -> Option<AbortedTxn> {
        self.update(batch, batch.base_offset(), batch.max_timestamp())
    }
}

fn check_epoch<T: AsRef<[u8]>>(
    topic_partition: &str,
    batch: &Batch<T>,
    state: &ProducerState,
    offset: i64,
) -> Result<(), AppendError> {
    if batch.producer_epoch() >= state.producer_epoch {
        return Ok(());
    }
    Err(AppendError::InvalidProducerEpoch {
        topic_partition: topic_partition.to_owned(),
        producer_id: batch.producer_id(),
        offset,
        epoch: batch.producer_epoch(),
        last_epoch: state.producer_epoch,
    })
}

fn check_sequence<T: AsRef<[u8]>>(
    topic_partition: &str,
    batch: &Batch<T>,
    state: &ProducerState,
    offset: i64,
) -> Result<(), AppendError> {
    let sequence = batch.base_sequence();
    let is_new_epoch = batch.producer_epoch() != state.producer_epoch;
    let is_next_sequence = if is_new_epoch {
        sequence == 0
    } else {
        // Sequences wrap from 2147483647 to 0.
        let last = state.last_sequence();
        i64::from(sequence) == i64::from(last) + 1 || (sequence == 0 && last == i32::MAX)
    };
    // A producer that the partition does not know may start at any sequence.
    if is_next_sequence || state.producer_epoch == NO_PRODUCER_EPOCH {
        return Ok(());
    }

    Err(AppendError::OutOfOrderSequence {
        topic_partition: topic_partition.to_owned(),
        producer_id: batch.producer_id(),
        offset,
        sequence,
        last_sequence: state.last_sequence(),
        new_epoch: is_new_epoch.then_some((batch.producer_epoch(), state.producer_epoch)),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_sequence_of_a_batch_wraps_backwards() {
        let batch =
            |last_sequence, offset_delta| BatchMetadata { last_sequence, last_offset: 9, offset_delta, timestamp: 0 };
        assert_eq!(batch(4, 4).first_sequence(), 0);
        assert_eq!(batch(1, 3).first_sequence(), i32::MAX - 1);
        assert_eq!(batch(0, 0).first_sequence(), 0);
    }
}
