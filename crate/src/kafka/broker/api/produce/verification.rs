//! Holds a transactional Produce until the transaction coordinator has confirmed its partitions (KIP-890;
//! `ReplicaManager.handleProduceAppend`).
//!
//! Each partition to be confirmed first gets a verification guard. The append checks this token, and so detects a
//! transaction that ended while the coordinator's response was on its way.

use std::collections::VecDeque;

use crate::basics::ordered::BTreeMap;
use crate::kafka::network::Context;
use crate::protocol::config::broker_key;
use crate::protocol::node::{Duration, EventId, Instant, TopicPartition};
use crate::protocol::wire::ErrorCode;

use super::ProduceHandler;
use super::request::{PendingProduce, Rejection};

/// The first Produce version whose clients know TRANSACTION_ABORTABLE.
const FIRST_WITH_ABORTABLE: i16 = 11;
/// The first Produce version of transaction.version 2, where the leader adds the partition to the transaction.
const FIRST_WITH_EPOCH_BUMP: i16 = 12;

/// An AddPartitionsToTxn to send to the coordinator. Its result must be passed to
/// [`ProduceHandler::complete_verification`], even if it fails or times out.
#[derive(Debug, Clone)]
pub(crate) struct VerificationRequest {
    pub id: u64,
    pub transactional_id: String,
    pub producer_id: i64,
    pub producer_epoch: i16,
    pub partitions: Vec<TopicPartition>,
    /// Whether the coordinator only checks that the partitions are in the transaction, instead of adding them.
    pub verify_only: bool,
    pub cause: EventId,
}

#[derive(Debug, Clone)]
struct Unverified {
    produce: PendingProduce,
    transactional_id: String,
    started: Instant,
}

/// The Produce requests that wait for a transaction coordinator.
#[derive(Debug, Clone, Default)]
pub(crate) struct Verifications {
    next_id: u64,
    unsent: VecDeque<VerificationRequest>,
    in_flight: BTreeMap<u64, Unverified>,
    /// The requests that wait for the previous transaction to complete, in order of their retry time.
    retries: VecDeque<(Instant, Unverified)>,
}

impl Verifications {
    pub(crate) fn next_request(&mut self) -> Option<VerificationRequest> {
        self.unsent.pop_front()
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        self.retries.front().map(|(due, _)| *due)
    }
}

impl ProduceHandler<'_> {
    pub(super) fn verify_and_append(&mut self, cx: &mut Context<'_>, transactional_id: &str, produce: PendingProduce) {
        if produce.request.api_version < FIRST_WITH_EPOCH_BUMP
            && !self.replicas.is_verification_enabled(&self.metadata.image)
        {
            return self.append_all(cx, &produce);
        }

        self.verify(cx, Unverified { produce, transactional_id: transactional_id.to_owned(), started: cx.now() });
    }

    fn verify(&mut self, cx: &mut Context<'_>, mut unverified: Unverified) {
        let partitions = self.take_guards(cx.wall_ms(), &mut unverified.produce);
        if partitions.is_empty() {
            return self.append_all(cx, &unverified.produce);
        }
        let producer = unverified.produce.transactional_producers().next();
        let Some((producer_id, producer_epoch)) = producer else { return self.append_all(cx, &unverified.produce) };

        let id = self.verifications.next_id;
        let request = unverified.produce.request;
        self.verifications.next_id += 1;
        self.verifications.unsent.push_back(VerificationRequest {
            id,
            transactional_id: unverified.transactional_id.clone(),
            producer_id,
            producer_epoch,
            partitions,
            verify_only: request.api_version < FIRST_WITH_EPOCH_BUMP,
            cause: request.cause,
        });
        self.verifications.in_flight.insert(id, unverified);
    }

    /// Gives a verification guard to each partition in which the transaction is not open yet, and returns those
    /// partitions.
    fn take_guards(&mut self, now_ms: i64, produce: &mut PendingProduce) -> Vec<TopicPartition> {
        let bumps_epoch = produce.request.api_version >= FIRST_WITH_EPOCH_BUMP;
        let mut unverified = Vec::new();
        for topic in &mut produce.topics {
            for partition in &mut topic.partitions {
                partition.guard = None;
                let Some(batch) = partition.transactional_batch() else { continue };
                let key = (topic.topic_id, partition.index);
                let producer_id = batch.producer_id();
                let epoch = batch.producer_epoch();
                let sequence = batch.base_sequence();
                match self
                    .replicas
                    .start_verification(key, producer_id, epoch, sequence, bumps_epoch, now_ms)
                {
                    // The transaction is already open in this partition.
                    Ok(None) => {}
                    Ok(guard) => {
                        partition.guard = guard;
                        unverified.push(TopicPartition { topic: topic.name.clone(), partition: partition.index });
                    }
                    Err(error) => partition.batch = Err(Rejection::of(error)),
                }
            }
        }
        unverified
    }

    /// Resumes a Produce with the coordinator's error code for each partition.
    pub(crate) fn complete_verification(
        &mut self,
        cx: &mut Context<'_>,
        id: u64,
        results: &[(TopicPartition, ErrorCode)],
    ) {
        let Some(mut unverified) = self.verifications.in_flight.remove(&id) else { return };

        let is_concurrent = results
            .iter()
            .any(|(_, error)| *error == ErrorCode::CONCURRENT_TRANSACTIONS);
        if is_concurrent && let Some(due) = self.retry_time(cx.now(), &unverified) {
            return self.verifications.retries.push_back((due, unverified));
        }

        let request = unverified.produce.request;
        let results: BTreeMap<(&str, i32), ErrorCode> = results
            .iter()
            .map(|(name, error)| ((name.topic.as_str(), name.partition), *error))
            .collect();

        for topic in &mut unverified.produce.topics {
            for partition in topic
                .partitions
                .iter_mut()
                .filter(|partition| partition.guard.is_some())
            {
                let error = results
                    .get(&(topic.name.as_str(), partition.index))
                    .copied()
                    .unwrap_or(ErrorCode::NETWORK_EXCEPTION);
                if error.is_error() {
                    partition.batch = Err(rejection_for(error, request.api_version));
                }
            }
        }

        self.append_all(&mut cx.because([request.cause]), &unverified.produce);
    }

    /// When to retry after CONCURRENT_TRANSACTIONS, or `None` if the error goes to the producer.
    ///
    /// With transaction.version 2, a producer often writes before its previous transaction has completed. The leader
    /// retries for a short time, which is faster than the producer's own backoff.
    fn retry_time(&self, now: Instant, unverified: &Unverified) -> Option<Instant> {
        let config = &self.metadata.config;
        let limit = config.get(broker_key!("add.partitions.to.txn.retry.backoff.max.ms" as Duration));
        let limit = limit.min(config.get(broker_key!("request.timeout.ms" as Duration)));
        let retries =
            unverified.produce.request.api_version >= FIRST_WITH_EPOCH_BUMP && now.since(unverified.started) < limit;
        retries.then(|| now + config.get(broker_key!("add.partitions.to.txn.retry.backoff.ms" as Duration)))
    }

    pub(crate) fn retry_verifications(&mut self, cx: &mut Context<'_>) {
        while let Some((_, unverified)) = self.verifications.retries.pop_front_if(|(due, _)| *due <= cx.now()) {
            self.verify(&mut cx.because([unverified.produce.request.cause]), unverified);
        }
    }
}

/// Translates a coordinator's error into one that a producer of this Produce version handles.
fn rejection_for(error: ErrorCode, version: i16) -> Rejection {
    match error {
        ErrorCode::PRODUCER_FENCED => Rejection::of(ErrorCode::INVALID_PRODUCER_EPOCH),
        ErrorCode::TRANSACTION_ABORTABLE if version >= FIRST_WITH_ABORTABLE => Rejection::of(error),
        ErrorCode::TRANSACTION_ABORTABLE | ErrorCode::INVALID_TXN_STATE => {
            Rejection::with_message(ErrorCode::INVALID_TXN_STATE, "Partition was not added to the transaction")
        }
        ErrorCode::CONCURRENT_TRANSACTIONS if version >= FIRST_WITH_EPOCH_BUMP => Rejection::of(error),
        // Every producer retries NOT_ENOUGH_REPLICAS; some treat coordinator errors in a Produce response as fatal.
        ErrorCode::CONCURRENT_TRANSACTIONS
        | ErrorCode::NETWORK_EXCEPTION
        | ErrorCode::COORDINATOR_LOAD_IN_PROGRESS
        | ErrorCode::COORDINATOR_NOT_AVAILABLE
        | ErrorCode::NOT_COORDINATOR => {
            let text = "Unable to verify the partition has been added to the transaction. Underlying error";
            Rejection::with_message(ErrorCode::NOT_ENOUGH_REPLICAS, format!("{text}: {}", error.name()))
        }
        _ => Rejection::of(error),
    }
}
