//! Asks the transaction coordinator to add or verify a partition before a leader appends a transaction's first batch
//! to it, for Produce and TxnOffsetCommit (KIP-890; `AddPartitionsToTxnManager`).
//!
//! Before it asks, the leader takes a verification guard. It checks this token again before the append, and so detects
//! a transaction that ended while the coordinator's response was on its way.
//!
//! A [`Verification`] takes these steps:
//!
//! 1. It is created. A Produce takes its guards itself, and queues a request in `Broker::verifications`. A
//!    TxnOffsetCommit starts in `verify_offset_commit`. The partition that it appends to is its group's *shard*: the
//!    partition of `__consumer_offsets` that stores the group.
//! 2. `route_verification` queues it in `Coordinators::verifications`, under the broker of its transaction coordinator.
//! 3. The verifications for one broker are sent together, in an AddPartitionsToTxn request.
//! 4. `resume` continues the Produce or TxnOffsetCommit with the results.

use super::{Call, Caller, InternalTopic, decode, send};
use crate::basics::ordered::BTreeMap;
use crate::kafka::broker::Broker;
use crate::kafka::broker::api::transaction::{TransactionApi, add_partitions_to_txn};
use crate::kafka::broker::replica::{PartitionKey, VerificationGuard};
use crate::kafka::coordinator::group::GroupShard;
use crate::kafka::coordinator::transaction::by_topic;
use crate::kafka::coordinator::{Producer, client_error};
use crate::kafka::network::Context;
use crate::kafka::network::connections::RequestId;
use crate::kafka::network::peers::{Channel, Peers};
use crate::protocol::node::{EventId, TopicPartition};
use crate::protocol::record::NO_SEQUENCE;
use crate::protocol::wire::messages::add_partitions_to_txn::{
    AddPartitionsToTxnRequest, AddPartitionsToTxnResponse, AddPartitionsToTxnTopic, AddPartitionsToTxnTransaction,
};
use crate::protocol::wire::{ErrorCode, Message};

/// The first version of TxnOffsetCommit whose client knows TRANSACTION_ABORTABLE.
const FIRST_OFFSET_COMMIT_WITH_ABORTABLE: i16 = 4;
/// The first version of TxnOffsetCommit whose client sends no AddOffsetsToTxn.
const FIRST_OFFSET_COMMIT_THAT_ADDS_PARTITION: i16 = 5;

#[derive(Clone)]
pub(super) struct Verification {
    transactional_id: String,
    producer: Producer,
    partitions: Vec<TopicPartition>,
    /// Whether the coordinator only checks that the partitions are in the transaction, instead of adding them.
    verify_only: bool,
    cause: EventId,
    waiter: Waiter,
}

/// The request that continues once the verification has a result.
#[derive(Clone)]
enum Waiter {
    Produce { id: u64 },
    OffsetCommit { request: RequestId, call: Call<GroupShard>, key: PartitionKey, guard: VerificationGuard },
}

impl Broker {
    /// Runs a TxnOffsetCommit once its `__consumer_offsets` partition is known to be part of the transaction.
    pub(in crate::kafka::broker) fn verify_offset_commit(
        &mut self,
        cx: &mut Context<'_>,
        request: RequestId,
        transactional_id: String,
        producer: Producer,
        call: Call<GroupShard>,
    ) {
        let Some(&Ok((shard, _))) = call.parts.first() else {
            // The request has already been rejected, so there is nothing to verify.
            return self.submit_offset_commit(cx, request, call, Ok(()));
        };

        let verify_only = request.api_version < FIRST_OFFSET_COMMIT_THAT_ADDS_PARTITION;
        match self.take_offsets_guard(shard, producer, verify_only, cx.wall_ms()) {
            Ok(Some((key, guard))) => {
                let partitions =
                    vec![TopicPartition { topic: InternalTopic::ConsumerOffsets.name().to_owned(), partition: shard }];
                let cause = request.cause;
                let waiter = Waiter::OffsetCommit { request, call, key, guard };
                self.route_verification(
                    cx,
                    Verification { transactional_id, producer, partitions, verify_only, cause, waiter },
                );
            }
            // No verification is needed.
            Ok(None) => self.submit_offset_commit(cx, request, call, Ok(())),
            Err(error) => self.submit_offset_commit(cx, request, call, Err(error)),
        }
    }

    /// Starts the verification of a `__consumer_offsets` partition. Returns `None` if none is needed.
    fn take_offsets_guard(
        &mut self,
        shard: i32,
        Producer { id, epoch }: Producer,
        verify_only: bool,
        now_ms: i64,
    ) -> Result<Option<(PartitionKey, VerificationGuard)>, ErrorCode> {
        // Fails unless this broker has loaded the group's shard.
        self.coordinators.groups.runtime.shard(shard)?;
        let key = self
            .metadata
            .partition_key(InternalTopic::ConsumerOffsets.name(), shard)?;

        // With verification disabled, only the leadership and the producer epoch are checked. If the coordinator must
        // add the partition, it is asked in any case.
        if verify_only && !self.replicas.is_verification_enabled(&self.metadata.image) {
            let no_guard = None;
            self.replicas.check_verification(key, id, epoch, no_guard)?;
            return Ok(None);
        }

        // A client leaves adding the partition to the broker only under transaction.version 2. In that version, each
        // transaction has a new epoch.
        let bumps_epoch = !verify_only;
        let guard = self
            .replicas
            .start_verification(key, id, epoch, NO_SEQUENCE, bumps_epoch, now_ms)?;
        Ok(guard.map(|guard| (key, guard)))
    }

    /// Passes a TxnOffsetCommit to the group coordinator. If `verified` is an error, the call only responds with it.
    fn submit_offset_commit(
        &mut self,
        cx: &mut Context<'_>,
        request: RequestId,
        call: Call<GroupShard>,
        verified: Result<(), ErrorCode>,
    ) {
        let call = match verified {
            Ok(()) => call,
            Err(ErrorCode::PRODUCER_FENCED) => call.rejected(ErrorCode::INVALID_PRODUCER_EPOCH),
            Err(ErrorCode::TRANSACTION_ABORTABLE) if request.api_version < FIRST_OFFSET_COMMIT_WITH_ABORTABLE => {
                call.rejected(ErrorCode::INVALID_TXN_STATE)
            }
            Err(error) => call.rejected(client_error(error)),
        };

        let (coordinators, mut host) = self.coordinators_with_host();
        coordinators
            .groups
            .submit(&mut cx.because([request.cause]), &mut host, Caller::Client(request), call);
    }

    /// Does one step: handles a local response, routes a new request, or sends a batch. Returns false if there is none.
    pub(super) fn advance_verifications(&mut self, cx: &mut Context<'_>, peers: &mut Peers) -> bool {
        let local = self.metadata.config.node_id;
        if let Some(frame) = self.coordinators.transactions.local_responses.pop_front() {
            self.on_verification_response(cx, local, decode(frame));
        } else if let Some(request) = self.verifications.next_request() {
            let verification = Verification {
                transactional_id: request.transactional_id,
                producer: Producer { id: request.producer_id, epoch: request.producer_epoch },
                partitions: request.partitions,
                verify_only: request.verify_only,
                cause: request.cause,
                waiter: Waiter::Produce { id: request.id },
            };
            self.route_verification(cx, verification);
        } else if let Some((broker, batch)) = self
            .coordinators
            .verifications
            .next_batch(|verification| verification.transactional_id.clone())
        {
            let cx = &mut cx.because(batch.iter().map(|verification| verification.cause));
            let body = AddPartitionsToTxnRequest {
                transactions: batch.iter().map(transaction).collect(),
                ..Default::default()
            };
            if broker == local {
                self.verify_at_local_coordinator(cx, body);
            } else {
                let is_sent = send(cx, peers, &self.metadata, Channel::Verification, broker, &body);
                if !is_sent {
                    self.on_verification_response(cx, broker, None);
                }
            }
        } else {
            return false;
        }
        true
    }

    /// Submits a request to this broker's own transaction coordinator. The response arrives in `local_responses`.
    fn verify_at_local_coordinator(&mut self, cx: &mut Context<'_>, body: AddPartitionsToTxnRequest) {
        let (coordinators, mut host) = self.coordinators_with_host();
        let api_version = AddPartitionsToTxnRequest::SCHEMA.last_version;
        let api = TransactionApi { version: api_version, config: &host.metadata.config, image: &host.metadata.image };
        let call = add_partitions_to_txn(&api, body);
        coordinators
            .transactions
            .submit(cx, &mut host, Caller::Local { api_version }, call);
    }

    /// Queues a verification for the broker of its coordinator. If there is none, all its partitions fail.
    fn route_verification(&mut self, cx: &mut Context<'_>, verification: Verification) {
        match self
            .metadata
            .coordinator(InternalTopic::TransactionState, &verification.transactional_id)
        {
            Ok(broker) => self.coordinators.verifications.push(broker, verification),
            Err(error) => self.resume(cx, verification, |_, _| error),
        }
    }

    /// Resumes the verifications that were sent to `broker`. `response` is `None` if the request has failed.
    pub(super) fn on_verification_response(
        &mut self,
        cx: &mut Context<'_>,
        broker: i32,
        response: Option<AddPartitionsToTxnResponse>,
    ) {
        let mut errors = BTreeMap::new();
        for transaction in response.iter().flat_map(|response| &response.results_by_transaction) {
            for topic in &transaction.topic_results {
                for partition in &topic.results_by_partition {
                    let key = (transaction.transactional_id.as_str(), &topic.name, partition.partition_index);
                    errors.insert(key, ErrorCode(partition.partition_error_code));
                }
            }
        }

        for verification in self.coordinators.verifications.finish(broker, response.is_some()) {
            self.resume(cx, verification, |transactional_id, partition| {
                errors
                    .get(&(transactional_id, &partition.topic, partition.partition))
                    .copied()
                    .unwrap_or(ErrorCode::NETWORK_EXCEPTION)
            });
        }
    }

    /// Continues the request that waited, with the error for each transactional id and partition.
    fn resume(
        &mut self,
        cx: &mut Context<'_>,
        verification: Verification,
        error_of: impl Fn(&str, &TopicPartition) -> ErrorCode,
    ) {
        let Verification { transactional_id, producer, partitions, waiter, .. } = verification;
        let results: Vec<_> = partitions
            .iter()
            .map(|partition| (partition.clone(), error_of(&transactional_id, partition)))
            .collect();

        match waiter {
            Waiter::Produce { id } => self.produce_handler().complete_verification(cx, id, &results),
            Waiter::OffsetCommit { request, call, key, guard } => {
                let verified = match results.iter().find(|(_, error)| error.is_error()) {
                    Some((_, error)) => Err(*error),
                    None => self
                        .replicas
                        .check_verification(key, producer.id, producer.epoch, Some(guard)),
                };
                self.submit_offset_commit(cx, request, call, verified);
            }
        }
    }
}

fn transaction(verification: &Verification) -> AddPartitionsToTxnTransaction {
    AddPartitionsToTxnTransaction {
        transactional_id: verification.transactional_id.clone(),
        producer_id: verification.producer.id,
        producer_epoch: verification.producer.epoch,
        verify_only: verification.verify_only,
        topics: by_topic(&verification.partitions, |name, partitions| AddPartitionsToTxnTopic {
            name,
            partitions,
            ..Default::default()
        }),
        ..Default::default()
    }
}
