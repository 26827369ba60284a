//! The requests of a transactional producer to its coordinators, and which errors are retried, abortable or fatal.
//!
//! There is one request at a time. `next_request` chooses it from the transaction's state, and it stays the current
//! request through all its retries. TxnOffsetCommit goes to the group's coordinator, and every other request to the
//! transaction coordinator.

use super::{State, Transactions};
use crate::kafka::client::coordinator::{Coordinator, CoordinatorKey};
use crate::kafka::client::exceptions::{check, exception};
use crate::kafka::client::network::{Completion, Network, Request, SendOptions};
use crate::kafka::client::outbox::Outbox;
use crate::kafka::client::producer::idempotence::ProducerIdAndEpoch;
use crate::kafka::client::producer::sender::INIT_PRODUCER_ID_LATEST;
use crate::kafka::client::topics;
use crate::protocol::node::{Exception, GroupMetadata, Note, OffsetAndMetadata, TopicPartition};
use crate::protocol::record::NO_PRODUCER_ID;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::add_offsets_to_txn::{AddOffsetsToTxnRequest, AddOffsetsToTxnResponse};
use crate::protocol::wire::messages::add_partitions_to_txn::{
    AddPartitionsToTxnRequest, AddPartitionsToTxnResponse, AddPartitionsToTxnTopic,
};
use crate::protocol::wire::messages::end_txn::{EndTxnRequest, EndTxnResponse};
use crate::protocol::wire::messages::init_producer_id::{InitProducerIdRequest, InitProducerIdResponse};
use crate::protocol::wire::messages::txn_offset_commit::{
    TxnOffsetCommitRequest, TxnOffsetCommitRequestPartition, TxnOffsetCommitRequestTopic, TxnOffsetCommitResponse,
};

/// Later versions of AddPartitionsToTxn are for brokers.
const LAST_ADD_PARTITIONS_VERSION: i16 = 3;
/// The last version of EndTxn and TxnOffsetCommit for transaction.version 1. Version 5 selects transaction.version 2.
const LAST_VERSION_V1: i16 = 4;
/// The backoff after CONCURRENT_TRANSACTIONS. The markers of the previous transaction are usually written within this
/// time (KAFKA-5477).
const CONCURRENT_TRANSACTIONS_BACKOFF_MS: i64 = 20;

/// Any other error of AddPartitionsToTxn is retriable or abortable.
const FATAL_FOR_ADD_PARTITIONS: [ErrorCode; 6] = [
    ErrorCode::INVALID_PRODUCER_EPOCH,
    ErrorCode::PRODUCER_FENCED,
    ErrorCode::TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
    ErrorCode::INVALID_TXN_STATE,
    ErrorCode::INVALID_PRODUCER_ID_MAPPING,
    ErrorCode::UNSUPPORTED_VERSION,
];

#[derive(Debug, Clone)]
pub(super) enum TxnRequest {
    Init,
    AddPartitions(Vec<TopicPartition>),
    AddOffsets { group_id: String },
    CommitOffsets(GroupMetadata, Vec<(TopicPartition, OffsetAndMetadata)>),
    End { commit: bool },
}

impl Transactions {
    /// Sends the next request if possible. `has_batches` means that batches are incomplete, which delays EndTxn.
    pub(crate) fn send_request(&mut self, has_batches: bool, network: &mut Network, outbox: &mut Outbox<'_>) {
        if self.in_flight {
            return;
        }

        // A failed transaction sends nothing until the application aborts it. Its commit fails in place of EndTxn.
        if let Some(error) = self.error().cloned() {
            self.request = None;
            if !has_batches {
                self.finish_operation(Err(error));
            }
        } else if self.request.is_none() {
            self.request = self.next_request(has_batches, network);
        }

        let Some(request) = self.request.clone() else { return };
        if !network.reached(self.not_before_ms, outbox) {
            return;
        }
        if let Some(node) = self.coordinator_for(&request).ready(network, outbox) {
            self.in_flight = true;
            self.submit(request, node, network, outbox);
        }
    }

    /// Chooses the next request, in order of priority: new partitions, offsets, EndTxn, InitProducerId. The chosen
    /// partitions leave `new_partitions`, and a transaction that needs no EndTxn ends here.
    fn next_request(&mut self, has_batches: bool, network: &Network) -> Option<TxnRequest> {
        // An aborting transaction discards its unsent batches, so their partitions need not be added.
        if !self.new_partitions.is_empty() && self.state != State::Aborting {
            return Some(TxnRequest::AddPartitions(std::mem::take(&mut self.new_partitions)));
        }

        if let Some(pending) = self.offsets.front() {
            return Some(if pending.added {
                TxnRequest::CommitOffsets(pending.group.clone(), pending.offsets.clone())
            } else {
                TxnRequest::AddOffsets { group_id: pending.group.group_id.clone() }
            });
        }

        if self.is_ending() && !has_batches {
            if self.needs_end_txn {
                return Some(TxnRequest::End { commit: self.state == State::Committing });
            }
            // The coordinator does not know of this transaction, so it ends without a request.
            self.end_transaction(network);
        }

        // The state is `Initializing` after `initTransactions()`, or if `end_transaction` needs an epoch bump.
        (self.state == State::Initializing).then_some(TxnRequest::Init)
    }

    fn coordinator_for(&mut self, request: &TxnRequest) -> &mut Coordinator {
        let TxnRequest::CommitOffsets(group, _) = request else { return &mut self.coordinator };
        let key = CoordinatorKey::Group(group.group_id.clone());
        // Only one group's coordinator is remembered, so that of another group is dropped.
        self.group_coordinator.take_if(|known| known.key != key);
        self.group_coordinator.get_or_insert_with(|| Coordinator::new(key))
    }

    fn submit(&self, request: TxnRequest, node: i32, network: &mut Network, outbox: &mut Outbox<'_>) {
        let ProducerIdAndEpoch { producer_id, epoch: producer_epoch } = self.id;
        let transactional_id = self.transactional_id();
        let latest = match request {
            TxnRequest::Init => INIT_PRODUCER_ID_LATEST,
            TxnRequest::AddPartitions(_) => LAST_ADD_PARTITIONS_VERSION,
            _ if self.uses_v2 => i16::MAX,
            _ => LAST_VERSION_V1,
        };
        let options = SendOptions { latest, earlier: &[self.called_by], ..SendOptions::to(node) };

        match request {
            TxnRequest::Init => network.submit(options, Request::Transaction, self.init_request(), outbox),
            TxnRequest::AddPartitions(partitions) => {
                network.submit(options, Request::Transaction, self.add_partitions_request(&partitions), outbox);
            }
            TxnRequest::AddOffsets { group_id } => {
                let body = AddOffsetsToTxnRequest {
                    transactional_id,
                    producer_id,
                    producer_epoch,
                    group_id,
                    ..Default::default()
                };
                network.submit(options, Request::Transaction, body, outbox);
            }
            TxnRequest::CommitOffsets(group, offsets) => {
                network.submit(options, Request::Transaction, self.offset_commit_request(group, &offsets), outbox);
            }
            TxnRequest::End { commit: committed } => {
                let body =
                    EndTxnRequest { transactional_id, producer_id, producer_epoch, committed, ..Default::default() };
                network.submit(options, Request::Transaction, body, outbox);
            }
        }
    }

    fn init_request(&self) -> InitProducerIdRequest {
        InitProducerIdRequest {
            transactional_id: Some(self.transactional_id()),
            transaction_timeout_ms: self.config.timeout_ms,
            producer_id: self.id.producer_id,
            producer_epoch: self.id.epoch,
            ..Default::default()
        }
    }

    fn add_partitions_request(&self, partitions: &[TopicPartition]) -> AddPartitionsToTxnRequest {
        let topic = |name, partitions| AddPartitionsToTxnTopic { name, partitions, ..Default::default() };
        AddPartitionsToTxnRequest {
            v3_and_below_transactional_id: self.transactional_id(),
            v3_and_below_producer_id: self.id.producer_id,
            v3_and_below_producer_epoch: self.id.epoch,
            v3_and_below_topics: topics::indexes_by_topic(partitions, topic),
            ..Default::default()
        }
    }

    fn offset_commit_request(
        &self,
        group: GroupMetadata,
        offsets: &[(TopicPartition, OffsetAndMetadata)],
    ) -> TxnOffsetCommitRequest {
        let entries = offsets.iter().map(|(partition, offset)| {
            let entry = TxnOffsetCommitRequestPartition {
                partition_index: partition.partition,
                committed_offset: offset.offset,
                committed_leader_epoch: offset.leader_epoch.unwrap_or(-1),
                committed_metadata: Some(offset.metadata.clone()),
                ..Default::default()
            };
            (partition, entry)
        });
        let topic = |name, partitions| TxnOffsetCommitRequestTopic { name, partitions, ..Default::default() };
        TxnOffsetCommitRequest {
            transactional_id: self.transactional_id(),
            group_id: group.group_id,
            producer_id: self.id.producer_id,
            producer_epoch: self.id.epoch,
            generation_id: group.generation_id,
            member_id: group.member_id,
            group_instance_id: group.group_instance_id,
            topics: topics::by_topic(entries, topic),
            ..Default::default()
        }
    }

    /// Handles a response. Returns the new producer id and epoch, if it has them. Sequences then restart at 0.
    pub(crate) fn on_response(
        &mut self,
        done: &Completion,
        network: &mut Network,
        outbox: &mut Outbox<'_>,
    ) -> Option<ProducerIdAndEpoch> {
        if let Request::FindCoordinator(key) = &done.request {
            self.on_coordinator_lookup(key, done, network, outbox);
            return None;
        }

        self.in_flight = false;
        let request = self.request.take()?;
        if self.is_fatal() {
            return None;
        }

        let new_id = match request.result(done) {
            Ok(new_id) => new_id,
            Err(error) => {
                self.on_error(request, error, done.node, network, outbox);
                return None;
            }
        };

        self.on_success(&request, network, outbox);
        if let Some(id) = new_id {
            self.id = id;
            let note = Note::ProducerIdAssigned { producer_id: id.producer_id, producer_epoch: id.epoch };
            outbox.note(&[done.sent_by], note);
        }
        new_id
    }

    fn on_coordinator_lookup(
        &mut self,
        key: &CoordinatorKey,
        done: &Completion,
        network: &mut Network,
        outbox: &mut Outbox<'_>,
    ) {
        let coordinator = match (key, &mut self.group_coordinator) {
            (CoordinatorKey::Transaction(_), _) => &mut self.coordinator,
            (CoordinatorKey::Group(_), Some(coordinator)) if coordinator.key == *key => coordinator,
            // The producer has moved on to another group since the lookup.
            (CoordinatorKey::Group(_), _) => return,
        };
        if let Err(failure) = coordinator.on_lookup(done, network, outbox) {
            self.fail_fatally(failure, outbox);
        }
    }

    /// Schedules a retry of a request that has failed on `node`, or fails the transaction.
    fn on_error(
        &mut self,
        request: TxnRequest,
        error: ErrorCode,
        node: i32,
        network: &Network,
        outbox: &mut Outbox<'_>,
    ) {
        if error.is_retriable() {
            self.coordinator_for(&request).on_error(node, error);
            self.not_before_ms = network.retry_at_ms(outbox);
            if matches!((&request, error), (TxnRequest::AddPartitions(_), ErrorCode::CONCURRENT_TRANSACTIONS)) {
                self.not_before_ms = self
                    .not_before_ms
                    .min(outbox.now_ms() + CONCURRENT_TRANSACTIONS_BACKOFF_MS);
            }
            self.request = Some(request);
            return;
        }

        // UNKNOWN_PRODUCER_ID needs an epoch bump after the abort, just as a failed send does.
        self.send_failed |= error == ErrorCode::UNKNOWN_PRODUCER_ID;
        match request.abortable_exception(error) {
            Some(failure) => self.fail_abortably(failure, outbox),
            None => self.fail_fatally(request.fatal_exception(error), outbox),
        }
    }

    fn on_success(&mut self, request: &TxnRequest, network: &Network, outbox: &mut Outbox<'_>) {
        match request {
            TxnRequest::Init => self.become_ready(network),
            TxnRequest::AddPartitions(_) => self.needs_end_txn = true,
            TxnRequest::AddOffsets { .. } => {
                self.needs_end_txn = true;
                if let Some(pending) = self.offsets.front_mut() {
                    pending.added = true;
                }
            }
            TxnRequest::CommitOffsets(..) => {
                if let Some(waiter) = self.offsets.pop_front().and_then(|pending| pending.waiter) {
                    waiter.finish(Ok(()), outbox);
                }
            }
            TxnRequest::End { .. } => self.end_transaction(network),
        }
    }
}

impl TxnRequest {
    /// Decodes the response to this request. A success includes the new producer id and epoch, if it assigns any.
    fn result(&self, done: &Completion) -> Result<Option<ProducerIdAndEpoch>, ErrorCode> {
        let assigned_id =
            |producer_id, epoch| (producer_id != NO_PRODUCER_ID).then_some(ProducerIdAndEpoch { producer_id, epoch });
        match self {
            TxnRequest::Init => {
                let response: InitProducerIdResponse = done.response()?;
                check(response.error_code).map(|()| assigned_id(response.producer_id, response.producer_epoch))
            }
            TxnRequest::End { .. } => {
                let response: EndTxnResponse = done.response()?;
                check(response.error_code).map(|()| assigned_id(response.producer_id, response.producer_epoch))
            }
            TxnRequest::AddOffsets { .. } => {
                check(done.response::<AddOffsetsToTxnResponse>()?.error_code).map(|()| None)
            }
            TxnRequest::AddPartitions(_) => {
                let topics = done
                    .response::<AddPartitionsToTxnResponse>()?
                    .results_by_topic_v3_and_below;
                let partitions = topics.iter().flat_map(|topic| &topic.results_by_partition);
                let errors = partitions.filter_map(|partition| check(partition.partition_error_code).err());
                first_real_error(errors).map_or(Ok(None), Err)
            }
            TxnRequest::CommitOffsets(..) => {
                let topics = done.response::<TxnOffsetCommitResponse>()?.topics;
                let mut partitions = topics.iter().flat_map(|topic| &topic.partitions);
                partitions
                    .try_for_each(|partition| check(partition.error_code))
                    .map(|()| None)
            }
        }
    }

    /// The exception for a non-retriable error that an abort recovers from, or `None` if the error is fatal.
    fn abortable_exception(&self, error: ErrorCode) -> Option<Exception> {
        match (self, error) {
            // An abort cannot recover from a failed initialization, nor from a failed abort.
            (TxnRequest::Init | TxnRequest::End { commit: false }, _) => None,
            (TxnRequest::CommitOffsets(..), ErrorCode::UNKNOWN_MEMBER_ID | ErrorCode::ILLEGAL_GENERATION) => {
                let reason = exception(error).message;
                let message =
                    format!("Transaction offset Commit failed due to consumer group metadata mismatch: {reason}");
                Some(Exception::new("CommitFailedException", message))
            }
            (
                _,
                ErrorCode::TRANSACTION_ABORTABLE
                | ErrorCode::UNKNOWN_PRODUCER_ID
                | ErrorCode::FENCED_INSTANCE_ID
                | ErrorCode::GROUP_AUTHORIZATION_FAILED
                | ErrorCode::TOPIC_AUTHORIZATION_FAILED,
            ) => Some(exception(error)),
            (TxnRequest::AddPartitions(partitions), _) if !FATAL_FOR_ADD_PARTITIONS.contains(&error) => {
                let errors = partitions
                    .iter()
                    .map(|partition| format!("{}={}", topics::display(partition), error.name()));
                let errors = errors.collect::<Vec<_>>().join(", ");
                let message = format!("Could not add partitions to transaction due to errors: {{{errors}}}");
                Some(Exception::new("KafkaException", message))
            }
            _ => None,
        }
    }

    /// The exception for a fatal error. Some errors have their own, and the rest get a KafkaException whose message
    /// begins with a prefix for the request.
    fn fatal_exception(&self, error: ErrorCode) -> Exception {
        let prefix = match (self, error) {
            (_, ErrorCode::INVALID_PRODUCER_EPOCH | ErrorCode::PRODUCER_FENCED) => {
                return exception(ErrorCode::PRODUCER_FENCED);
            }
            (_, ErrorCode::TRANSACTIONAL_ID_AUTHORIZATION_FAILED | ErrorCode::UNSUPPORTED_VERSION) => {
                return exception(error);
            }
            (TxnRequest::Init, _) => "Unexpected error in InitProducerIdResponse;",
            (TxnRequest::CommitOffsets(..), _) => "Unexpected error in TxnOffsetCommitResponse:",
            (_, ErrorCode::INVALID_TXN_STATE | ErrorCode::INVALID_PRODUCER_ID_MAPPING) => return exception(error),
            // Only an abort gets here, because this error is abortable for a commit.
            (TxnRequest::End { .. }, ErrorCode::TRANSACTION_ABORTABLE) => {
                return Exception::new("KafkaException", "Failed to abort transaction".to_owned())
                    .caused_by(exception(error));
            }
            (TxnRequest::End { .. }, _) => "Unhandled error in EndTxnResponse:",
            (TxnRequest::AddOffsets { .. }, _) => "Unexpected error in AddOffsetsToTxnResponse:",
            (TxnRequest::AddPartitions(_), _) => return exception(error),
        };
        Exception::new("KafkaException", format!("{prefix} {}", exception(error).message))
    }
}

/// The error of an AddPartitionsToTxn response. OPERATION_NOT_ATTEMPTED only says that another partition has the real
/// error, so it is the result only if there is no other.
fn first_real_error(errors: impl Iterator<Item = ErrorCode>) -> Option<ErrorCode> {
    let mut not_attempted = None;
    for error in errors {
        if error != ErrorCode::OPERATION_NOT_ATTEMPTED {
            return Some(error);
        }
        not_attempted = Some(error);
    }
    not_attempted
}
