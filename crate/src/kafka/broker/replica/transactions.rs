//! A leader's part in transactions: fencing, verification guards (KIP-890), markers and producer expiry.
//!
//! Before a transaction's first batch is appended, the coordinator must confirm that the partition belongs to it. The
//! transaction can end while that response is in flight. So verification starts by taking a guard, a marker invalidates
//! the guard, and the append needs a valid one.

use bytes::Bytes;

use crate::kafka::log::{Appended, Origin};
use crate::kafka::metadata::MetadataImage;
use crate::kafka::network::Context;
use crate::protocol::config::{BrokerKey, broker_key};
use crate::protocol::node::{Duration, Rule};
use crate::protocol::record::{Batch, EndTransactionMarker, end_transaction_marker_batch};
use crate::protocol::wire::ErrorCode;

use super::ReplicaManager;
use super::append::AppendOrigin;
use super::partition::{Partition, PartitionKey};

pub(super) const PRODUCER_EXPIRY_INTERVAL: BrokerKey<Duration> =
    broker_key!("producer.id.expiration.check.interval.ms" as Duration);

/// Valid until the producer's next transactional batch or marker is appended to the partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct VerificationGuard(u64);

/// A producer's verification in one partition (`VerificationStateEntry`).
#[derive(Debug, Clone)]
pub(super) struct VerificationState {
    guard: VerificationGuard,
    started_ms: i64,
    producer_epoch: i16,
    /// The lowest sequence that has been verified in this epoch. Only that batch may open the transaction, so that a
    /// later batch cannot overtake an earlier one whose verification failed and will be retried.
    lowest_sequence: i32,
    /// The producer uses transaction.version 2.
    supports_epoch_bump: bool,
}

/// The end of a transaction, as its coordinator sends it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct TxnMarker {
    pub producer_id: i64,
    pub producer_epoch: i16,
    pub coordinator_epoch: i32,
    pub commit: bool,
    pub transaction_version: i8,
}

impl Partition {
    fn has_open_transaction(&self, producer_id: i64, epoch: i16) -> bool {
        let state = self.log.producers().get(producer_id);
        state.is_some_and(|state| state.producer_epoch == epoch && state.current_txn_first_offset.is_some())
    }

    /// Whether this partition has seen a newer epoch of the producer.
    fn is_stale(&self, producer_id: i64, epoch: i16) -> bool {
        self.log
            .producers()
            .get(producer_id)
            .is_some_and(|state| epoch < state.producer_epoch)
    }

    /// Checks that `guard` is the producer's current one. A transaction that is already open here needs no guard.
    fn check_guard(&self, producer_id: i64, epoch: i16, guard: Option<VerificationGuard>) -> Result<(), ErrorCode> {
        let is_valid = self
            .verifications
            .get(&producer_id)
            .is_some_and(|state| Some(state.guard) == guard);
        if is_valid || self.has_open_transaction(producer_id, epoch) {
            Ok(())
        } else {
            Err(ErrorCode::INVALID_TXN_STATE)
        }
    }

    /// While a transaction is being verified, rejects a batch that is not the first one that the producer sent.
    fn check_first_sequence(&self, producer_id: i64, sequence: i32) -> Result<(), ErrorCode> {
        let Some(verification) = self.verifications.get(&producer_id) else { return Ok(()) };
        let has_batches = self
            .log
            .producers()
            .get(producer_id)
            .is_some_and(|state| !state.batches.is_empty());
        // With transaction.version 2, a producer that has no batches here must start at sequence 0.
        let allowed_max =
            if verification.supports_epoch_bump && !has_batches { 0 } else { verification.lowest_sequence };
        if sequence > allowed_max { Err(ErrorCode::OUT_OF_ORDER_SEQUENCE_NUMBER) } else { Ok(()) }
    }

    /// Invalidates the guard of the producer of an appended batch.
    pub(super) fn end_verification(&mut self, batch: &Batch<Bytes>) {
        let Some(state) = self.verifications.get(&batch.producer_id()) else { return };
        // With transaction.version 2, the marker of one transaction already has the epoch of the next. So a marker with
        // the epoch under verification ends the previous transaction, and the guard stays valid.
        let ends_previous =
            state.supports_epoch_bump && batch.is_control_batch() && batch.producer_epoch() == state.producer_epoch;
        if batch.is_transactional() && !ends_previous {
            self.verifications.remove(&batch.producer_id());
        }
    }
}

impl ReplicaManager {
    /// `transaction.partition.verification.enable`. Producers on transaction.version 2 need the coordinator in any
    /// case, because the same request adds the partition to their transaction.
    pub(crate) fn is_verification_enabled(&self, image: &MetadataImage) -> bool {
        self.config.rules.holds(Rule::TransactionVerification)
            && image
                .broker_configs(&self.config)
                .get(broker_key!("transaction.partition.verification.enable" as bool))
    }

    /// Takes the guard for a transactional write. `None` if the transaction is already open in this partition, so that
    /// the coordinator need not be asked.
    pub(crate) fn start_verification(
        &mut self,
        key: PartitionKey,
        producer_id: i64,
        producer_epoch: i16,
        sequence: i32,
        supports_epoch_bump: bool,
        now_ms: i64,
    ) -> Result<Option<VerificationGuard>, ErrorCode> {
        let partition = self.led_partition(key)?;
        self.check_producer_epoch(partition, producer_id, producer_epoch)?;
        if partition.has_open_transaction(producer_id, producer_epoch) {
            return Ok(None);
        }

        let Some(partition) = self.partitions.get_mut(&key) else { return Err(self.missing_log_error(key)) };
        self.next_verification_guard += 1;
        let state = partition
            .verifications
            .entry(producer_id)
            .or_insert(VerificationState {
                guard: VerificationGuard(self.next_verification_guard),
                started_ms: now_ms,
                producer_epoch,
                lowest_sequence: sequence,
                supports_epoch_bump,
            });

        // The producer may have a verification here already. It keeps that guard, and the state tracks the lowest
        // sequence of its newest epoch.
        let is_newer_epoch = producer_epoch > state.producer_epoch;
        let is_earlier_batch = producer_epoch == state.producer_epoch && sequence < state.lowest_sequence;
        if is_newer_epoch || is_earlier_batch {
            state.producer_epoch = producer_epoch;
            state.lowest_sequence = sequence;
        }
        Ok(Some(state.guard))
    }

    /// Whether a coordinator may append a transactional batch now. `guard` is `None` if no verification was needed.
    pub(crate) fn check_verification(
        &self,
        key: PartitionKey,
        producer_id: i64,
        producer_epoch: i16,
        guard: Option<VerificationGuard>,
    ) -> Result<(), ErrorCode> {
        let partition = self.led_partition(key)?;
        self.check_producer_epoch(partition, producer_id, producer_epoch)?;
        if guard.is_some() { partition.check_guard(producer_id, producer_epoch, guard) } else { Ok(()) }
    }

    /// Ends a transaction in a partition that this broker leads.
    pub(crate) fn append_marker(
        &mut self,
        cx: &mut Context<'_>,
        image: &MetadataImage,
        key: PartitionKey,
        marker: TxnMarker,
    ) -> Result<Appended, ErrorCode> {
        // Kafka cannot build a transactional batch without a producer.
        if marker.producer_id < 0 || marker.producer_epoch < 0 {
            return Err(ErrorCode::UNKNOWN_SERVER_ERROR);
        }

        let record = EndTransactionMarker { committed: marker.commit, coordinator_epoch: marker.coordinator_epoch };
        let base_offset = 0;
        let no_leader_epoch = -1;
        let bytes = end_transaction_marker_batch(
            base_offset,
            no_leader_epoch,
            cx.wall_ms(),
            marker.producer_id,
            marker.producer_epoch,
            record,
        );
        let batch = Batch::new(bytes).map_err(|_| ErrorCode::CORRUPT_MESSAGE)?;
        self.append(cx, image, key, AppendOrigin::Marker(marker), &batch)
            .map_err(|error| error.error_code())
    }

    /// The transactional checks of an append. Returns the origin that selects the log's own checks.
    pub(super) fn check_transaction(
        &self,
        image: &MetadataImage,
        partition: &Partition,
        origin: AppendOrigin,
        batch: &Batch<Bytes>,
    ) -> Result<Origin, ErrorCode> {
        match origin {
            AppendOrigin::Client { guard, .. } => self.check_client_batch(image, partition, guard, batch),
            AppendOrigin::Coordinator => {
                self.check_producer_epoch(partition, batch.producer_id(), batch.producer_epoch())?;
                Ok(Origin::Coordinator)
            }
            AppendOrigin::Marker(marker) => {
                self.check_marker(partition, marker)?;
                Ok(Origin::Coordinator)
            }
        }
    }

    /// Checks the epoch, the guard and the sequence of a client's transactional batch. Any other batch, and a duplicate
    /// that will not be appended again, is left to the log's own checks.
    fn check_client_batch(
        &self,
        image: &MetadataImage,
        partition: &Partition,
        guard: Option<VerificationGuard>,
        batch: &Batch<Bytes>,
    ) -> Result<Origin, ErrorCode> {
        let is_transactional = batch.is_transactional() && batch.has_producer_id() && !batch.is_control_batch();
        if !is_transactional || partition.log.producers().find_duplicate(batch).is_some() {
            return Ok(Origin::Client);
        }

        let producer_id = batch.producer_id();
        let epoch = batch.producer_epoch();
        self.check_producer_epoch(partition, producer_id, epoch)?;
        // With verification disabled, a batch needs no valid guard.
        if let Err(error) = partition.check_guard(producer_id, epoch, guard)
            && self.is_verification_enabled(image)
        {
            return Err(error);
        }
        if partition.is_stale(producer_id, epoch) {
            // A stale epoch gets this far only if `Rule::ProducerFencing` is off. The log must not reject it either.
            return Ok(Origin::UnfencedClient);
        }
        partition.check_first_sequence(producer_id, batch.base_sequence())?;
        Ok(Origin::Client)
    }

    fn check_producer_epoch(&self, partition: &Partition, producer_id: i64, epoch: i16) -> Result<(), ErrorCode> {
        let is_fenced = partition.is_stale(producer_id, epoch) && self.config.rules.holds(Rule::ProducerFencing);
        if is_fenced { Err(ErrorCode::INVALID_PRODUCER_EPOCH) } else { Ok(()) }
    }

    fn check_marker(&self, partition: &Partition, marker: TxnMarker) -> Result<(), ErrorCode> {
        let TxnMarker { producer_id, producer_epoch, .. } = marker;
        self.check_producer_epoch(partition, producer_id, producer_epoch)?;

        // With transaction.version 2, a marker has a higher epoch than the transaction that it ends. A marker with the
        // same epoch as the open transaction is therefore a late copy of the previous transaction's marker (KIP-1228).
        // The exception is the highest epoch, which cannot be incremented.
        let bumps_epoch = marker.transaction_version >= 2 && producer_epoch != i16::MAX;
        if bumps_epoch && partition.has_open_transaction(producer_id, producer_epoch) {
            return Err(ErrorCode::INVALID_PRODUCER_EPOCH);
        }

        // A marker from an earlier coordinator must not follow one from its successor.
        let last_coordinator_epoch = partition
            .log
            .producers()
            .get(producer_id)
            .map_or(-1, |state| state.coordinator_epoch);
        if marker.coordinator_epoch < last_coordinator_epoch {
            return Err(ErrorCode::TRANSACTION_COORDINATOR_FENCED);
        }
        Ok(())
    }

    /// Applies `producer.id.expiration.ms` to every replica, if a check is due.
    pub(super) fn expire_producers(&mut self, cx: &Context<'_>) {
        if cx.now() < self.producer_expiry_due {
            return;
        }

        self.producer_expiry_due = cx.now() + self.config.get(PRODUCER_EXPIRY_INTERVAL);
        for partition in self.partitions.values_mut() {
            let now_ms = cx.wall_ms();
            let expiration_ms = partition.log.config().producer_id_expiration_ms;
            partition.log.producers_mut().remove_expired(now_ms, expiration_ms);
            partition
                .verifications
                .retain(|_, state| now_ms.saturating_sub(state.started_ms) < expiration_ms);
        }
    }
}
