//! Producer id, epoch and sequences of an idempotent producer (the non-transactional part of Kafka's
//! TransactionManager, KIP-98 and KIP-360).
//!
//! A batch gets its sequence when it is first drained and keeps it across retries, unless an epoch bump resets the
//! partition's sequences. After a failure, the in-flight batch with the lowest sequence must be retried first.
//!
//! - A batch is **in flight** here from its first drain until it succeeds or fails, even while it waits for a retry.
//! - A **gap** is a range of sequences that the broker has not written. The broker rejects the batches after a gap.
//! - An **epoch bump** removes a gap: the producer increments its epoch, and the partition's sequences restart at 0.
//! - A sequence is **unresolved** if its batch expired without a response, so the broker may or may not have it.

use super::accumulator::Accumulator;
use super::batch::{BatchId, ProducerBatch};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::protocol::node::{Exception, TopicPartition};
use crate::protocol::record::{NO_PRODUCER_EPOCH, NO_PRODUCER_ID, NO_SEQUENCE, ProducerIdentity, add_to_sequence};
use crate::protocol::wire::ErrorCode;

/// Identifies a producer session.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ProducerIdAndEpoch {
    pub producer_id: i64,
    pub epoch: i16,
}

impl ProducerIdAndEpoch {
    pub(crate) const NONE: ProducerIdAndEpoch =
        ProducerIdAndEpoch { producer_id: NO_PRODUCER_ID, epoch: NO_PRODUCER_EPOCH };
}

/// What the producer assumes about the sequences of a batch that has failed permanently.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum FailedSequences {
    /// The broker has not written them, so the later batches need new sequences.
    Gap,
    /// The broker may have written them. An epoch bump follows only if the exception itself shows a gap.
    Unknown,
}

/// The progress of acquiring a producer id.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum State {
    /// InitProducerId must be sent, but not before `not_before_ms`.
    NeedsId {
        not_before_ms: i64,
    },
    AwaitingId,
    Ready,
    /// The producer can no longer send.
    Fatal(Exception),
}

#[derive(Debug, Clone)]
struct PartitionEntry {
    id: ProducerIdAndEpoch,
    next_sequence: i32,
    /// The last sequence that was acknowledged, or `NO_SEQUENCE` until there is one.
    last_acked_sequence: i32,
    last_acked_offset: i64,
    /// The unfinished batches, keyed by producer id, epoch and base sequence. Some may be queued for a retry.
    in_flight: BTreeMap<(ProducerIdAndEpoch, i32), BatchId>,
}

impl Default for PartitionEntry {
    fn default() -> PartitionEntry {
        PartitionEntry {
            id: ProducerIdAndEpoch::NONE,
            next_sequence: 0,
            last_acked_sequence: NO_SEQUENCE,
            last_acked_offset: -1,
            in_flight: BTreeMap::new(),
        }
    }
}

#[derive(Debug, Clone)]
pub(super) struct Idempotence {
    pub state: State,
    pub id: ProducerIdAndEpoch,
    partitions: BTreeMap<TopicPartition, PartitionEntry>,
    /// Partitions with an expired batch that the broker may have written, and the sequence after the last such batch.
    unresolved: BTreeMap<TopicPartition, i32>,
    /// Partitions whose sequences restart at 0 with the next epoch bump.
    to_rewrite: BTreeSet<TopicPartition>,
    bump_required: bool,
}

/// The key of a batch in `PartitionEntry::in_flight`.
fn key(batch: &ProducerBatch) -> (ProducerIdAndEpoch, i32) {
    let id = ProducerIdAndEpoch { producer_id: batch.producer.producer_id, epoch: batch.producer.producer_epoch };
    (id, batch.producer.base_sequence)
}

/// Whether the producer cannot continue after a send has failed with this exception.
pub(super) fn is_fatal(exception: &Exception) -> bool {
    const FATAL: &[&str] = &[
        "ClusterAuthorizationException",
        "TransactionalIdAuthorizationException",
        "ProducerFencedException",
        "UnsupportedVersionException",
        "InvalidPidMappingException",
    ];
    FATAL.contains(&exception.class)
}

impl Idempotence {
    pub(crate) fn new() -> Idempotence {
        Idempotence {
            state: State::NeedsId { not_before_ms: i64::MIN },
            id: ProducerIdAndEpoch::NONE,
            partitions: BTreeMap::new(),
            unresolved: BTreeMap::new(),
            to_rewrite: BTreeSet::new(),
            bump_required: false,
        }
    }

    /// Starts over with a new id and epoch from the transaction coordinator.
    pub(crate) fn with_id(id: ProducerIdAndEpoch) -> Idempotence {
        Idempotence { id, state: State::Ready, ..Idempotence::new() }
    }

    pub(crate) fn set_id(&mut self, id: ProducerIdAndEpoch) {
        self.id = id;
        self.state = State::Ready;
    }

    fn entry(&mut self, partition: &TopicPartition) -> &mut PartitionEntry {
        self.partitions.entry(partition.clone()).or_default()
    }

    fn has_in_flight(&self, partition: &TopicPartition) -> bool {
        self.partitions
            .get(partition)
            .is_some_and(|entry| !entry.in_flight.is_empty())
    }

    /// Whether the partition's sequences belong to another producer id or epoch than the current one.
    fn is_stale(&self, partition: &TopicPartition) -> bool {
        let entry = self.partitions.get(partition);
        entry.map_or(ProducerIdAndEpoch::NONE, |entry| entry.id) != self.id
    }

    /// Whether the first batch of a queue must not be drained yet
    /// (RecordAccumulator.shouldStopDrainBatchesForPartition).
    pub(crate) fn should_stop_drain(&self, batch: &ProducerBatch) -> bool {
        let partition = &batch.partition;
        if self.state != State::Ready {
            return true;
        }
        if !batch.has_sequence() {
            // Assign no new sequence while batches of an old epoch are in flight, or while a sequence is unresolved.
            let has_old_epoch_in_flight = self.has_in_flight(partition) && self.is_stale(partition);
            return has_old_epoch_in_flight || self.unresolved.contains_key(partition);
        }

        // A retry waits until all lower sequences have completed, so retries are sent one at a time and in order.
        let first = self
            .partitions
            .get(partition)
            .and_then(|entry| entry.in_flight.keys().next());
        first.is_some_and(|(_, sequence)| *sequence != batch.producer.base_sequence)
    }

    /// Assigns the producer id, epoch and base sequence of a batch that is drained for the first time.
    pub(crate) fn assign(&mut self, batch: &ProducerBatch) -> ProducerIdentity {
        let id = self.id;
        if self.is_stale(&batch.partition) && !self.has_in_flight(&batch.partition) {
            // The broker requires the first batch of a new epoch to have sequence 0.
            let entry = self.entry(&batch.partition);
            entry.id = id;
            entry.next_sequence = 0;
            entry.last_acked_sequence = NO_SEQUENCE;
        }

        let count = i32::try_from(batch.waiters.len()).unwrap_or(i32::MAX);
        let entry = self.entry(&batch.partition);
        let base_sequence = entry.next_sequence;
        entry.next_sequence = add_to_sequence(base_sequence, count);
        ProducerIdentity { producer_id: id.producer_id, producer_epoch: id.epoch, base_sequence }
    }

    pub(crate) fn add_in_flight(&mut self, batch: &ProducerBatch) {
        self.entry(&batch.partition).in_flight.insert(key(batch), batch.id);
    }

    pub(crate) fn remove_in_flight(&mut self, batch: &ProducerBatch) {
        if let Some(entry) = self.partitions.get_mut(&batch.partition) {
            entry.in_flight.remove(&key(batch));
        }
    }

    pub(crate) fn completed(&mut self, batch: &ProducerBatch, base_offset: i64) {
        if !batch.has_sequence() {
            return;
        }

        let last_sequence = batch.last_sequence();
        let last_offset = base_offset.saturating_add(i64::from(batch.record_count())) - 1;
        let entry = self.entry(&batch.partition);
        entry.last_acked_sequence = entry.last_acked_sequence.max(last_sequence);
        if base_offset >= 0 {
            entry.last_acked_offset = entry.last_acked_offset.max(last_offset);
        }
        entry.in_flight.remove(&key(batch));
    }

    /// Handles a batch that has failed permanently.
    pub(crate) fn failed(&mut self, batch: &ProducerBatch, exception: &Exception, sequences: FailedSequences) {
        if is_fatal(exception) {
            self.state = State::Fatal(exception.clone());
        }
        self.remove_in_flight(batch);
        if matches!(self.state, State::Fatal(_)) {
            return;
        }

        // In Kafka the second exception is a subclass of the first, so the same rule applies.
        let is_out_of_order = matches!(exception.class, "OutOfOrderSequenceException" | "UnknownProducerIdException");
        if is_out_of_order || sequences == FailedSequences::Gap {
            self.request_bump(&batch.partition);
        }
    }

    /// Moves the later sequences down into the gap of a failed batch, since a transaction cannot bump its epoch
    /// (TxnPartitionEntry.adjustSequencesDueToFailedBatch).
    pub(crate) fn close_gap(&mut self, failed: BatchId, accumulator: &mut Accumulator) {
        let Some(failed) = accumulator.batch(failed) else { return };
        let gap_start = key(failed);
        let count = failed.record_count();
        let moved_down = |sequence: i32| sequence.wrapping_sub_unsigned(count) & i32::MAX;

        let entry = self.entry(&failed.partition);
        entry.next_sequence = moved_down(entry.next_sequence);
        for id in entry.in_flight.split_off(&gap_start).into_values() {
            let Some(batch) = accumulator.batch_mut(id) else { continue };
            let base_sequence = moved_down(batch.producer.base_sequence);
            batch.set_producer(ProducerIdentity { base_sequence, ..batch.producer });
            entry.in_flight.insert(key(batch), id);
        }
    }

    fn request_bump(&mut self, partition: &TopicPartition) {
        self.bump_required = true;
        self.to_rewrite.insert(partition.clone());
    }

    /// Records that a batch expired after it had been sent, so the broker may or may not have written it.
    pub(crate) fn mark_unresolved(&mut self, batch: &ProducerBatch) {
        if !batch.has_sequence() {
            return;
        }
        let next = batch.last_sequence().wrapping_add(1);
        let known = self.unresolved.entry(batch.partition.clone()).or_insert(next);
        *known = (*known).max(next);
    }

    /// Resolves partitions with nothing left in flight. If the last assigned sequence was acknowledged, sequences
    /// continue. Otherwise there may be a gap, and the epoch must be bumped.
    pub(crate) fn resolve(&mut self) {
        let resolvable: Vec<_> = self
            .unresolved
            .keys()
            .filter(|p| !self.has_in_flight(p))
            .cloned()
            .collect();
        for partition in resolvable {
            let entry = self.entry(&partition);
            let is_fully_acknowledged = entry.next_sequence.wrapping_sub(entry.last_acked_sequence) == 1;
            if !is_fully_acknowledged {
                self.request_bump(&partition);
            }
            self.unresolved.remove(&partition);
        }
    }

    /// Bumps the epoch locally (KIP-360), or requests a new producer id if the epoch is exhausted. The in-flight
    /// batches of the affected partitions get new sequences, starting at 0.
    pub(crate) fn bump_if_required(&mut self, accumulator: &mut Accumulator) {
        if !std::mem::take(&mut self.bump_required) {
            return;
        }

        if self.id.epoch == i16::MAX {
            self.id = ProducerIdAndEpoch::NONE;
            self.state = State::NeedsId { not_before_ms: i64::MIN };
        } else {
            self.id.epoch += 1;
        }

        let id = self.id;
        for partition in std::mem::take(&mut self.to_rewrite) {
            let entry = self.entry(&partition);
            let mut sequence = 0;
            let mut rewritten = BTreeMap::new();
            for batch_id in std::mem::take(&mut entry.in_flight).into_values() {
                let Some(batch) = accumulator.batch_mut(batch_id) else { continue };
                batch.set_producer(ProducerIdentity {
                    producer_id: id.producer_id,
                    producer_epoch: id.epoch,
                    base_sequence: sequence,
                });
                sequence = add_to_sequence(sequence, batch.waiters.len() as i32);
                rewritten.insert(key(batch), batch_id);
            }

            entry.id = id;
            entry.next_sequence = sequence;
            entry.last_acked_sequence = NO_SEQUENCE;
            entry.in_flight = rewritten;
            self.unresolved.remove(&partition);
        }
    }

    /// Whether a rejected batch can be retried (TransactionManager.canRetry). May request an epoch bump.
    pub(crate) fn can_retry(&mut self, batch: &ProducerBatch, error: ErrorCode, log_start_offset: i64) -> bool {
        let partition = &batch.partition;
        match error {
            ErrorCode::UNKNOWN_PRODUCER_ID => {
                // Retry without a bump if the broker did not report its log start offset, or if an earlier bump has
                // already reset this batch's sequence.
                if log_start_offset != -1 && !batch.sequence_was_reset {
                    self.request_bump(partition);
                }
                true
            }
            ErrorCode::OUT_OF_ORDER_SEQUENCE_NUMBER => {
                let sequence = batch.producer.base_sequence;
                let proves_gap = match self.unresolved.get(partition) {
                    // Only the batch that directly follows the unresolved sequence proves that there is a gap.
                    Some(after_unresolved) => sequence == *after_unresolved,
                    // A gap is proven if the broker rejects even the sequence after the last acknowledged one. A batch
                    // whose sequence has been reset since it was sent proves nothing, and is only retried.
                    None => !batch.sequence_was_reset && self.is_next_sequence(partition, sequence),
                };
                if proves_gap {
                    self.request_bump(partition);
                }
                true
            }
            _ => error.is_retriable(),
        }
    }

    /// Like `can_retry`, but never bumps the epoch locally.
    pub(crate) fn can_retry_in_transaction(&self, batch: &ProducerBatch, error: ErrorCode) -> bool {
        let partition = &batch.partition;
        match error {
            // A retry can succeed only with a new sequence, or if an earlier batch may still be written.
            ErrorCode::OUT_OF_ORDER_SEQUENCE_NUMBER => {
                !self.unresolved.contains_key(partition)
                    && (batch.sequence_was_reset || !self.is_next_sequence(partition, batch.producer.base_sequence))
            }
            _ => error.is_retriable(),
        }
    }

    /// Whether `sequence` directly follows the last acknowledged sequence of the partition.
    fn is_next_sequence(&self, partition: &TopicPartition, sequence: i32) -> bool {
        let last = self
            .partitions
            .get(partition)
            .map_or(NO_SEQUENCE, |entry| entry.last_acked_sequence);
        sequence.wrapping_sub(last) == 1
    }
}
