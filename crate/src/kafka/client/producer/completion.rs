//! Handles Produce and InitProducerId responses: completes, retries, splits or fails batches and fires their callbacks
//! (Sender.completeBatch and Sender.failBatch).
//!
//! `completed` receives every finished request. For Produce, it derives one [`PartitionResponse`] for each batch, also
//! if the connection was lost. `complete_batch` then decides what happens to that batch.
//!
//! A batch's **waiters** are the `send` calls of its records, in order. A batch is **done** once they have their
//! replies. A batch that expires or is aborted in flight is done, but keeps its memory until its request completes.
//!
//! An application that uses `PrepareSend` (the producer's `prepared` is set) also gets `InBatch` replies. One precedes
//! the result of a batch's last record, and that of every failed record.

use super::batch::BatchId;
use super::idempotence::{FailedSequences, ProducerIdAndEpoch, State};
use super::{Producer, Request};
use crate::basics::ordered::BTreeMap;
use crate::kafka::client::logger::Logger;
use crate::kafka::client::metadata::{NewLeader, node_address};
use crate::kafka::client::network::{Completion, Outcome};
use crate::kafka::client::outbox::Outbox;
use crate::kafka::client::{drive, exceptions, topics};
use crate::protocol::node::{EventId, Exception, Note, RecordMetadata, Reply, TopicPartition};
use crate::protocol::wire;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::init_producer_id::InitProducerIdResponse;
use crate::protocol::wire::messages::produce::{PartitionProduceResponse, ProduceResponse};

/// The offset or timestamp that stands for "not known".
const UNKNOWN: i64 = -1;

/// How a rejected batch is sent again.
#[derive(Clone, Copy)]
enum Retry {
    Whole,
    Split,
}

/// The result of one attempt to send a batch (Kafka's ProduceResponse.PartitionResponse).
pub(super) struct PartitionResponse {
    error: ErrorCode,
    message: Option<String>,
    base_offset: i64,
    log_append_time_ms: i64,
    log_start_offset: i64,
    /// The error messages of single records, keyed by the record's index in the batch.
    record_errors: BTreeMap<i32, Option<String>>,
}

impl PartitionResponse {
    pub(super) fn of(error: ErrorCode, message: Option<String>) -> PartitionResponse {
        PartitionResponse {
            error,
            message,
            base_offset: UNKNOWN,
            log_append_time_ms: UNKNOWN,
            log_start_offset: UNKNOWN,
            record_errors: BTreeMap::new(),
        }
    }

    /// The metadata of the record at `index` of a batch that has succeeded.
    fn record_metadata(&self, partition: &TopicPartition, index: i64, create_time_ms: i64) -> RecordMetadata {
        // With acks=0 the base offset is unknown.
        let offset = if self.base_offset < 0 { UNKNOWN } else { self.base_offset.saturating_add(index) };
        // The log append time is known only if the topic uses LogAppendTime.
        let timestamp = if self.log_append_time_ms == UNKNOWN { create_time_ms } else { self.log_append_time_ms };
        RecordMetadata { partition: partition.clone(), offset, timestamp }
    }

    /// The exception for the record at `index` of a batch that has failed with `of_batch`.
    fn record_exception(&self, index: i32, of_batch: &Exception) -> Exception {
        if self.record_errors.is_empty() {
            return of_batch.clone();
        }
        let Some(record_message) = self.record_errors.get(&index) else {
            // The odd wording is Kafka's.
            let message = "Failed to append record because it was part of a batch which had one more more \
                           invalid records";
            return Exception::new("KafkaException", message.to_owned());
        };

        let message = record_message.as_deref().or(self.message.as_deref());
        if self.record_errors.len() == 1 {
            return exceptions::exception_with(self.error, message);
        }
        // The batch has one error code, which need not be that of each invalid record.
        exceptions::exception_with(ErrorCode::INVALID_RECORD, Some(message.unwrap_or(self.error.message())))
    }
}

impl Producer {
    /// Handles a completed request.
    pub(super) fn completed(&mut self, completion: Completion, outbox: &mut Outbox<'_>) {
        let Completion { request, node, version, outcome, sent_by } = completion;
        let retry_at_ms = outbox
            .now_ms()
            .saturating_add(self.config.connection.retry_backoff_ms);
        match (request, outcome) {
            (Request::Produce(ids), outcome) => {
                self.on_produce_completion(node, version, ids, outcome, sent_by, outbox)
            }
            (Request::InitProducerId, Outcome::Response(frame)) => {
                match wire::decode_response::<InitProducerIdResponse>(&frame, version) {
                    Ok((_, response)) => self.on_init_producer_id_response(response, sent_by, outbox),
                    Err(_) => {
                        self.set_needs_id(retry_at_ms);
                        drive::close_connection(self, node, outbox);
                    }
                }
            }
            (Request::InitProducerId, _) => self.set_needs_id(retry_at_ms),
            _ => {}
        }
    }

    fn on_init_producer_id_response(
        &mut self,
        response: InitProducerIdResponse,
        sent_by: EventId,
        outbox: &mut Outbox<'_>,
    ) {
        let retry_at_ms = outbox
            .now_ms()
            .saturating_add(self.config.connection.retry_backoff_ms);
        let error = ErrorCode(response.error_code);
        let Some(idempotence) = &mut self.idempotence else { return };
        match error {
            ErrorCode::NONE => {
                let producer_id = response.producer_id;
                let epoch = response.producer_epoch;
                idempotence.set_id(ProducerIdAndEpoch { producer_id, epoch });
                outbox.note(&[sent_by], Note::ProducerIdAssigned { producer_id, producer_epoch: epoch });
            }
            error if error.is_retriable() => self.set_needs_id(retry_at_ms),
            ErrorCode::CLUSTER_AUTHORIZATION_FAILED | ErrorCode::TRANSACTIONAL_ID_AUTHORIZATION_FAILED => {
                // Not fatal: the pending batches fail, and InitProducerId is retried for later records.
                let exception = exceptions::exception(error);
                self.set_needs_id(retry_at_ms);
                self.abort_batches(&exception, outbox);
            }
            error => {
                let reason = exceptions::exception(error).message;
                let message = format!("Unexpected error in InitProducerIdResponse; {reason}");
                self.set_state(State::Fatal(Exception::new("KafkaException", message)));
            }
        }
    }

    /// Completes the batches of a Produce request. Without a readable response, they all get the same result.
    fn on_produce_completion(
        &mut self,
        node: i32,
        version: i16,
        ids: Vec<BatchId>,
        outcome: Outcome,
        sent_by: EventId,
        outbox: &mut Outbox<'_>,
    ) {
        let (error, message) = match outcome {
            Outcome::TimedOut => {
                let message = format!("Disconnected from node {node} due to timeout");
                (ErrorCode::REQUEST_TIMED_OUT, Some(message))
            }
            Outcome::Disconnected => (ErrorCode::NETWORK_EXCEPTION, Some(format!("Disconnected from node {node}"))),
            Outcome::Unsupported => (ErrorCode::UNSUPPORTED_VERSION, None),
            // With acks=0, a request succeeds once it is written.
            Outcome::Written => (ErrorCode::NONE, None),
            Outcome::Response(frame) => match wire::decode_response::<ProduceResponse>(&frame, version) {
                Ok((_, response)) => return self.on_produce_response(node, ids, response, sent_by, outbox),
                Err(_) => {
                    drive::close_connection(self, node, outbox);
                    (ErrorCode::NETWORK_EXCEPTION, Some(format!("Disconnected from node {node}")))
                }
            },
        };

        for id in ids {
            self.complete_batch(id, PartitionResponse::of(error, message.clone()), sent_by, outbox);
        }
    }

    fn on_produce_response(
        &mut self,
        node: i32,
        mut ids: Vec<BatchId>,
        response: ProduceResponse,
        sent_by: EventId,
        outbox: &mut Outbox<'_>,
    ) {
        self.network
            .throttle(node, response.throttle_time_ms, outbox.now_ms());

        let mut new_leaders = Vec::new();
        for topic in response.responses {
            let name = if topic.topic_id.is_zero() {
                topic.name
            } else {
                self.network
                    .metadata
                    .topic_name(topic.topic_id)
                    .unwrap_or_default()
                    .to_owned()
            };
            for entry in topic.partition_responses {
                let partition = TopicPartition { topic: name.clone(), partition: entry.index };
                // A request has at most one batch of each partition.
                let is_of_partition = |id: &BatchId| {
                    self.accumulator
                        .batch(*id)
                        .is_some_and(|batch| batch.partition == partition)
                };
                let Some(index) = ids.iter().position(is_of_partition) else { continue };
                let id = ids.remove(index);

                let error = ErrorCode(entry.error_code);
                let leader = &entry.current_leader;
                new_leaders.extend(NewLeader::reported(error, &partition, leader.leader_id, leader.leader_epoch));
                self.complete_batch(id, partition_response(entry), sent_by, outbox);
            }
        }

        // The remaining batches matched no topic of the response. Their topic id has left the metadata since the
        // request was sent, which means that the topic was deleted.
        for id in ids {
            self.complete_batch(id, PartitionResponse::of(ErrorCode::UNKNOWN_TOPIC_ID, None), sent_by, outbox);
        }

        let nodes = response
            .node_endpoints
            .into_iter()
            .filter_map(|node| node_address(node.node_id, node.host, node.port));
        self.network
            .metadata
            .update_leadership(new_leaders, nodes.collect(), outbox.event());
    }

    /// Completes, retries, splits or fails a batch (Sender.completeBatch).
    pub(super) fn complete_batch(
        &mut self,
        id: BatchId,
        result: PartitionResponse,
        sent_by: EventId,
        outbox: &mut Outbox<'_>,
    ) {
        let Some(batch) = self.accumulator.batch_mut(id) else { return };
        batch.in_flight = false;
        let error = result.error;
        let partition = batch.partition.clone();

        if batch.done {
            // The batch expired or was aborted while in flight. Only its memory remains to be released.
            self.accumulator.remove(id);
        } else if error == ErrorCode::MESSAGE_TOO_LARGE && batch.waiters.len() > 1 {
            self.log_retry(id, Retry::Split, &result, outbox);
            self.split(id, outbox);
        } else if !error.is_error() {
            self.succeed(id, &result, sent_by, outbox);
        } else {
            self.on_batch_rejected(id, &partition, &result, sent_by, outbox);
        }

        if error.invalidates_metadata() {
            self.network.metadata.request_update();
        }
        if self.guarantees_order() {
            self.accumulator.unmute(&partition);
        }
    }

    /// Retries a batch that has an error, or else completes or fails it.
    fn on_batch_rejected(
        &mut self,
        id: BatchId,
        partition: &TopicPartition,
        result: &PartitionResponse,
        sent_by: EventId,
        outbox: &mut Outbox<'_>,
    ) {
        let now_ms = outbox.now_ms();
        let should_retry = self.decide_retry(id, result, now_ms);
        if should_retry {
            let in_sequence = self.idempotence.is_some();
            self.accumulator.reenqueue(id, in_sequence, now_ms, outbox.event());
            self.log_retry(id, Retry::Whole, result, outbox);
            self.remove_in_flight(id, partition);
            if let Some(batch) = self.accumulator.batch(id) {
                let note = Note::BatchRetried { batch: id, attempt: batch.attempts, error_code: result.error.0 };
                outbox.note(&[sent_by, batch.created_by], note);
            }
        } else if result.error == ErrorCode::DUPLICATE_SEQUENCE_NUMBER {
            // An earlier attempt was written, so the batch has succeeded.
            self.succeed(id, result, sent_by, outbox);
        } else {
            self.fail_with_error(id, result, outbox);
        }
    }

    /// Logs a retry or a split, in Kafka's words.
    fn log_retry(&self, id: BatchId, retry: Retry, result: &PartitionResponse, outbox: &mut Outbox<'_>) {
        let Some(batch) = self.accumulator.batch(id) else { return };
        let (preposition, action) = match retry {
            Retry::Whole => ("with", "retrying"),
            Retry::Split => ("in", "splitting and retrying"),
        };
        let message = result.message.as_deref().unwrap_or_default();
        Logger::SENDER.warn(outbox, format_args!(
            "Got error produce response {preposition} correlation id {} on topic-partition {}, {action} ({} attempts \
             left). Error: {}{}{message}",
            batch.correlation_id,
            topics::display(&batch.partition),
            i64::from(self.config.retries) - i64::from(batch.attempts),
            result.error.name(),
            if message.is_empty() { "" } else { ". Error Message: " },
        ));
    }

    /// Decides whether a rejected batch is retried. After a sequence error, this may also request an epoch bump.
    fn decide_retry(&mut self, id: BatchId, result: &PartitionResponse, now_ms: i64) -> bool {
        let Some(batch) = self.accumulator.batch(id) else { return false };
        let retries = u32::try_from(self.config.retries).unwrap_or(0);
        let is_expired = batch.has_reached_delivery_timeout(self.config.delivery_timeout_ms, now_ms);
        if is_expired || batch.attempts >= retries {
            return false;
        }

        match (&mut self.idempotence, &self.transactions) {
            (None, _) => result.error.is_retriable(),
            (Some(idempotence), Some(_)) => idempotence.can_retry_in_transaction(batch, result.error),
            (Some(idempotence), None) => idempotence.can_retry(batch, result.error, result.log_start_offset),
        }
    }

    fn remove_in_flight(&mut self, id: BatchId, partition: &TopicPartition) {
        if let Some(ids) = self.in_flight.get_mut(partition) {
            ids.retain(|other| *other != id);
            if ids.is_empty() {
                self.in_flight.remove(partition);
            }
        }
    }

    /// Replaces a batch that is too large with smaller ones. A `flush()` that waited for it now waits for its parts.
    fn split(&mut self, id: BatchId, outbox: &mut Outbox<'_>) {
        let Some(batch) = self.accumulator.batch(id) else { return };
        let partition = batch.partition.clone();
        let cause = batch.created_by;
        if let Some(idempotence) = &mut self.idempotence {
            idempotence.remove_in_flight(batch);
        }

        let parts = self.accumulator.split(id, self.idempotence.as_mut(), outbox.event());
        for part in &parts {
            outbox.note(&[cause], Note::BatchCreated { batch: *part, partition: partition.clone() });
            let Some(batch) = self.accumulator.batch(*part) else { continue };
            for waiter in &batch.waiters {
                outbox.note(&[waiter.sent_by], Note::RecordBatched { call: waiter.call, batch: *part });
            }
        }

        for flush in &mut self.flushes {
            if flush.batches.remove(&id) {
                flush.batches.extend(parts.iter().copied());
            }
        }
        self.remove_in_flight(id, &partition);
        self.accumulator.remove(id);
    }

    fn succeed(&mut self, id: BatchId, result: &PartitionResponse, sent_by: EventId, outbox: &mut Outbox<'_>) {
        let Some(batch) = self.accumulator.batch(id) else { return };
        if let Some(idempotence) = &mut self.idempotence {
            idempotence.completed(batch, result.base_offset);
        }
        let partition = batch.partition.clone();
        self.last_success_ms = outbox.now_ms();
        let note = Note::BatchCompleted { batch: id, base_offset: result.base_offset };
        outbox.note(&[sent_by, batch.created_by], note);

        let last_call = batch.waiters.last().map(|waiter| waiter.call);
        for (index, waiter) in (0..).zip(&batch.waiters) {
            let metadata = result.record_metadata(&partition, index, waiter.timestamp);
            self.plugins.on_acknowledgement(&metadata, None, waiter.call, outbox);
            if self.prepared.is_some() && last_call == Some(waiter.call) {
                let position = Reply::InBatch { partition: partition.partition, is_last: true };
                outbox.reply(&[], waiter.call, position);
            }
            outbox.reply(&[waiter.sent_by, sent_by], waiter.call, Reply::Acked(metadata));
        }

        self.finish(id, &partition, outbox);
        self.accumulator.remove(id);
    }

    /// Fails a batch after a non-retriable error, or when it has run out of retries or time.
    fn fail_with_error(&mut self, id: BatchId, result: &PartitionResponse, outbox: &mut Outbox<'_>) {
        let Some(batch) = self.accumulator.batch(id) else { return };
        let partition = batch.partition.clone();
        // As in Kafka, the batch's sequences count as a gap only if it has retries left. After the last retry, it is
        // unknown whether the broker has written the batch.
        let has_retries_left = i64::from(batch.attempts) < i64::from(self.config.retries);
        let sequences = if has_retries_left { FailedSequences::Gap } else { FailedSequences::Unknown };
        let error = result.error;
        outbox.note(&[batch.created_by, batch.moved_by], Note::BatchFailed { batch: id, error_code: error.0 });

        let failure = match error {
            ErrorCode::TOPIC_AUTHORIZATION_FAILED => exceptions::topic_authorization(&partition.topic),
            ErrorCode::CLUSTER_AUTHORIZATION_FAILED => Exception::new(
                "ClusterAuthorizationException",
                "The producer is not authorized to do idempotent sends".to_owned(),
            ),
            _ => exceptions::exception_with(error, result.message.as_deref()),
        };
        self.fail_batch(id, &failure, |index| result.record_exception(index, &failure), sequences, outbox);
        self.fail_transaction(&failure, outbox);
        if sequences == FailedSequences::Gap
            && self.transactions.is_some()
            && let Some(idempotence) = &mut self.idempotence
        {
            idempotence.close_gap(id, &mut self.accumulator);
        }
        self.accumulator.remove(id);
    }

    pub(super) fn fail_transaction(&mut self, failure: &Exception, outbox: &mut Outbox<'_>) {
        if let Some(transactions) = &mut self.transactions {
            transactions.on_batch_failed(failure, outbox);
        }
    }

    /// Fires each record's callback with the exception that `of_record` gives for its index. `failure` is that of the
    /// whole batch. The batch keeps its memory until `Accumulator::remove`.
    pub(super) fn fail_batch(
        &mut self,
        id: BatchId,
        failure: &Exception,
        of_record: impl Fn(i32) -> Exception,
        sequences: FailedSequences,
        outbox: &mut Outbox<'_>,
    ) {
        let Some(batch) = self.accumulator.batch_mut(id) else { return };
        batch.done = true;
        let partition = batch.partition.clone();
        let created_by = batch.created_by;
        let moved_by = batch.moved_by;
        let last_call = batch.waiters.last().map(|waiter| waiter.call);

        for (index, waiter) in (0..).zip(&batch.waiters) {
            let exception = of_record(index);
            self.plugins
                .on_acknowledgement(&without_offset(&partition), Some(&exception), waiter.call, outbox);
            if self.prepared.is_some() {
                let is_last = last_call == Some(waiter.call);
                let position = Reply::InBatch { partition: partition.partition, is_last };
                outbox.reply(&[], waiter.call, position);
            }
            outbox.reply(&[waiter.sent_by, created_by, moved_by], waiter.call, Reply::Failed(exception));
        }

        if let (Some(idempotence), Some(batch)) = (&mut self.idempotence, self.accumulator.batch(id)) {
            idempotence.failed(batch, failure, sequences);
        }
        self.finish(id, &partition, outbox);
    }

    /// Stops tracking a batch whose callbacks have fired, and completes any `flush()` that waited only for it.
    fn finish(&mut self, id: BatchId, partition: &TopicPartition, outbox: &mut Outbox<'_>) {
        if let Some(batch) = self.accumulator.batch_mut(id) {
            batch.done = true;
        }
        self.remove_in_flight(id, partition);
        for flush in &mut self.flushes {
            flush.batches.remove(&id);
        }
        self.finish_flushes(outbox);
    }

    /// Fails all incomplete batches. Returns true if there were any.
    pub(super) fn abort_batches(&mut self, reason: &Exception, outbox: &mut Outbox<'_>) -> bool {
        self.abort(&self.accumulator.incomplete(), reason, outbox)
    }

    /// Fails the given batches with `reason`. Returns true if there were any.
    pub(super) fn abort(&mut self, ids: &[BatchId], reason: &Exception, outbox: &mut Outbox<'_>) -> bool {
        for id in ids {
            self.accumulator.unqueue(*id);
            let in_flight = self.accumulator.batch(*id).is_some_and(|batch| batch.in_flight);
            self.fail_batch(*id, reason, |_| reason.clone(), FailedSequences::Unknown, outbox);
            if !in_flight {
                self.accumulator.remove(*id);
            }
        }
        !ids.is_empty()
    }
}

/// The metadata that interceptors receive for a failed record.
pub(super) fn without_offset(partition: &TopicPartition) -> RecordMetadata {
    RecordMetadata { partition: partition.clone(), offset: UNKNOWN, timestamp: UNKNOWN }
}

fn partition_response(partition: PartitionProduceResponse) -> PartitionResponse {
    let record_errors = partition.record_errors.into_iter();
    PartitionResponse {
        error: ErrorCode(partition.error_code),
        message: partition.error_message,
        base_offset: partition.base_offset,
        log_append_time_ms: partition.log_append_time_ms,
        log_start_offset: partition.log_start_offset,
        record_errors: record_errors
            .map(|error| (error.batch_index, error.batch_index_error_message))
            .collect(),
    }
}
