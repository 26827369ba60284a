//! Requests a producer id, drains batches into Produce requests, and expires batches (Kafka's Sender and the
//! InitProducerId part of TransactionManager).
//!
//! Each iteration first does what must precede any batch. An idempotent producer gets a producer id, and a
//! transactional one finishes its coordinator requests. `send_producer_data` then *drains* the batches that are ready,
//! which takes them out of the accumulator's queues, and sends one request to each leader.

use super::batch::BatchId;
use super::completion::PartitionResponse;
use super::idempotence::{FailedSequences, State};
use super::transaction::Transactions;
use super::{Producer, Request};
use crate::basics::ordered::BTreeMap;
use crate::kafka::client::exceptions;
use crate::kafka::client::network::{SendOptions, UnsupportedVersion};
use crate::kafka::client::outbox::Outbox;
use crate::protocol::disk::Slice;
use crate::protocol::node::{EventId, Exception, Note, earliest};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::init_producer_id::InitProducerIdRequest;
use crate::protocol::wire::messages::produce::{PartitionProduceData, ProduceRequest, TopicProduceData};

/// The first Produce version that identifies topics by id (KIP-516).
const PRODUCE_TOPIC_IDS: i16 = 13;
/// The last stable version of InitProducerId. Kafka 4.3 does not advertise version 6.
pub(super) const INIT_PRODUCER_ID_LATEST: i16 = 5;

/// Why a transaction fails if a batch has expired that the broker may have written.
const UNACKNOWLEDGED: &str = "The client hasn't received acknowledgment for some previously sent messages and can no \
                              longer retry them. It is safe to abort the transaction and continue.";

impl Producer {
    /// Runs one sender iteration. Returns true if a request was sent or a batch completed.
    pub(super) fn run_sender(&mut self, outbox: &mut Outbox<'_>) -> bool {
        self.sender_wakeup_ms = None;
        if self.network.is_suspended {
            // Transactional calls still time out.
            if let Some(transactions) = &mut self.transactions {
                transactions.reply(&mut self.network, outbox);
            }
            return false;
        }

        if self.transactions.is_some() {
            return self.run_transactional_sender(outbox);
        }

        if let Some(idempotence) = &mut self.idempotence {
            // Batches that expired without a response may have left a gap in the sequences, which needs an epoch bump.
            idempotence.resolve();
            if let State::Fatal(exception) = &idempotence.state {
                let exception = exception.clone();
                return self.abort_batches(&exception, outbox);
            }
            idempotence.bump_if_required(&mut self.accumulator);
            match idempotence.state {
                State::NeedsId { not_before_ms } => return self.request_producer_id(not_before_ms, outbox),
                // Kafka's sender does nothing else while it waits for the id.
                State::AwaitingId => return false,
                State::Ready | State::Fatal(_) => {}
            }
        }

        self.send_producer_data(outbox)
    }

    /// `run_sender` for a transactional producer, which sends its coordinator requests before any batch.
    fn run_transactional_sender(&mut self, outbox: &mut Outbox<'_>) -> bool {
        let discarded = self.discard_batches(outbox);
        let has_batches = !self.accumulator.incomplete().is_empty();
        let Some(transactions) = &mut self.transactions else { return false };

        if self.closing.is_some() && !has_batches {
            transactions.abort_on_close();
        }
        transactions.send_request(has_batches, &mut self.network, outbox);
        transactions.reply(&mut self.network, outbox);

        // As in Kafka, batches do not even expire meanwhile.
        if transactions.holds_batches() {
            return discarded;
        }
        self.send_producer_data(outbox) || discarded
    }

    /// Fails the unsent batches of a failed or aborting transaction, or all of them after a fatal error. Returns true
    /// if there were any.
    fn discard_batches(&mut self, outbox: &mut Outbox<'_>) -> bool {
        let Some(transactions) = &self.transactions else { return false };
        let Some(reason) = transactions.discard_reason() else { return false };
        let mut ids = self.accumulator.incomplete();
        if !transactions.is_fatal() {
            // A batch without a sequence has never been sent.
            ids.retain(|id| self.accumulator.batch(*id).is_some_and(|batch| !batch.has_sequence()));
        }
        self.abort(&ids, &reason, outbox)
    }

    /// Sends InitProducerId to any node, once the backoff has ended. Returns true if it has sent the request, or has
    /// found that the node does not support it.
    fn request_producer_id(&mut self, not_before_ms: i64, outbox: &mut Outbox<'_>) -> bool {
        let now_ms = outbox.now_ms();
        // Kafka's sender ends this wait at any network event. That matters only after a return to the bootstrap
        // servers, which are known only until the next metadata arrives, and may be the only nodes that work.
        if now_ms < not_before_ms && !self.network.metadata.has_rebootstrapped() {
            self.sender_wakeup_ms = Some(not_before_ms);
            return false;
        }

        let retry_at_ms = now_ms.saturating_add(self.config.connection.retry_backoff_ms.max(1));
        let candidate = self.network.least_loaded_node(now_ms);
        let Some(node) = candidate.filter(|node| !self.network.fails_unsent_requests(*node, now_ms)) else {
            self.set_needs_id(retry_at_ms);
            self.network.metadata.request_update();
            self.sender_wakeup_ms = Some(retry_at_ms);
            return false;
        };
        // If the node is not ready, `ready` begins to connect.
        if !self.network.ready(node, outbox) {
            self.sender_wakeup_ms = Some(retry_at_ms);
            return false;
        }

        let earlier = [self.network.metadata.changed_by];
        let options = SendOptions { latest: INIT_PRODUCER_ID_LATEST, earlier: &earlier, ..SendOptions::to(node) };
        let build = |_| InitProducerIdRequest {
            transactional_id: None,
            transaction_timeout_ms: i32::MAX,
            ..Default::default()
        };

        match self.network.send(options, Request::InitProducerId, build, outbox) {
            Ok(()) => self.set_state(State::AwaitingId),
            Err(UnsupportedVersion) => {
                self.set_state(State::Fatal(exceptions::exception(ErrorCode::UNSUPPORTED_VERSION)));
            }
        }
        true
    }

    pub(super) fn set_state(&mut self, state: State) {
        if let Some(idempotence) = &mut self.idempotence {
            idempotence.state = state;
        }
    }

    pub(super) fn set_needs_id(&mut self, not_before_ms: i64) {
        self.set_state(State::NeedsId { not_before_ms });
    }

    /// Expires old batches, or else drains the ready ones into one Produce request per node. Returns true if it has
    /// done either.
    fn send_producer_data(&mut self, outbox: &mut Outbox<'_>) -> bool {
        let now_ms = outbox.now_ms();
        if self.expire(now_ms, outbox) {
            return true;
        }

        // Lingering would only delay a send that waits for memory, or the end of a transaction.
        let is_urgent = self.waits_for_memory() || self.transactions.as_ref().is_some_and(Transactions::is_ending);
        let ready = self.accumulator.ready(&self.network.metadata, is_urgent, now_ms);
        let mut wakeup_ms = ready.next_check_ms;
        if !ready.unknown_leader_topics.is_empty() {
            for topic in &ready.unknown_leader_topics {
                self.network.metadata.add(topic, now_ms);
            }
            self.network.metadata.request_update();
        }

        let mut drained = Vec::new();
        for node in ready.nodes {
            let can_drain = self.network.ready(node, outbox);
            self.accumulator.update_node_latency(node, now_ms, can_drain);
            if !can_drain {
                wakeup_ms = earliest(&[wakeup_ms, self.network.poll_at_ms(node, now_ms)]);
                continue;
            }
            let max_size = u64::try_from(self.config.max_request_size).unwrap_or(0);
            let metadata = &self.network.metadata;
            let batches = self
                .accumulator
                .drain(metadata, node, max_size, self.idempotence.as_mut(), now_ms);
            if !batches.is_empty() {
                drained.push((node, batches));
            }
        }

        for id in drained.iter().flat_map(|(_, batches)| batches) {
            self.add_in_flight(*id);
        }

        let made_progress = !drained.is_empty();
        for (node, batches) in drained {
            self.send_produce_request(node, batches, outbox);
        }
        self.sender_wakeup_ms = earliest(&[wakeup_ms, self.next_expiry_ms()]);
        made_progress
    }

    fn add_in_flight(&mut self, id: BatchId) {
        let Some(partition) = self.accumulator.batch(id).map(|batch| batch.partition.clone()) else { return };
        self.in_flight.entry(partition.clone()).or_default().push(id);
        if self.guarantees_order() {
            self.accumulator.mute(partition);
        }
    }

    /// Whether max.in.flight.requests.per.connection is 1. A partition is then muted while it has a batch in flight, so
    /// retries cannot reorder records.
    pub(super) fn guarantees_order(&self) -> bool {
        self.config.max_in_flight == 1
    }

    /// When the next batch reaches delivery.timeout.ms, whether it is queued or in flight.
    fn next_expiry_ms(&self) -> Option<i64> {
        let oldest_in_flight = self
            .in_flight
            .values()
            .filter_map(|ids| self.accumulator.batch(*ids.first()?));
        let in_flight_expiry_ms = oldest_in_flight
            .map(|batch| batch.created_ms.saturating_add(self.config.delivery_timeout_ms))
            .min();
        earliest(&[in_flight_expiry_ms, self.accumulator.next_expiry_ms()])
    }

    /// Fails batches that are older than delivery.timeout.ms, queued or in flight. Returns true if there were any.
    fn expire(&mut self, now_ms: i64, outbox: &mut Outbox<'_>) -> bool {
        let in_flight = self.take_expired_in_flight(now_ms);
        let queued = self.accumulator.take_expired(now_ms);
        let made_progress = !queued.is_empty() || !in_flight.is_empty();

        for id in queued {
            self.fail_expired(id, now_ms, outbox);
            self.accumulator.remove(id);
        }
        // An in-flight batch keeps its memory until its request completes.
        for id in in_flight {
            self.fail_expired(id, now_ms, outbox);
        }
        made_progress
    }

    /// Removes the batches that are older than delivery.timeout.ms from `in_flight`, and returns them.
    fn take_expired_in_flight(&mut self, now_ms: i64) -> Vec<BatchId> {
        let mut expired = Vec::new();
        for ids in self.in_flight.values_mut() {
            // A partition's first batch is its oldest, unless retries have reordered the batches.
            while let Some(batch) = ids.first().and_then(|id| self.accumulator.batch(*id)) {
                if !batch.has_reached_delivery_timeout(self.config.delivery_timeout_ms, now_ms) {
                    break;
                }
                expired.push(ids.remove(0));
            }
        }

        self.in_flight.retain(|_, ids| !ids.is_empty());
        expired
    }

    fn fail_expired(&mut self, id: BatchId, now_ms: i64, outbox: &mut Outbox<'_>) {
        let Some(batch) = self.accumulator.batch(id) else { return };
        let age_ms = now_ms - batch.created_ms;
        let records = batch.record_count();
        let partition = &batch.partition;
        let message = format!(
            "Expiring {records} record(s) for {}-{}:{age_ms} ms has passed since batch creation. The request has \
             not been sent, or no server response has been received yet.",
            partition.topic, partition.partition
        );
        let in_retry = batch.in_retry();
        outbox.note(&[batch.created_by, batch.moved_by], Note::BatchExpired { batch: id, records, age_ms });

        let expired = exceptions::timeout(message);
        self.fail_batch(id, &expired, |_| expired.clone(), FailedSequences::Unknown, outbox);
        let for_transaction =
            if in_retry { Exception::new("KafkaException", UNACKNOWLEDGED.to_owned()) } else { expired };
        self.fail_transaction(&for_transaction, outbox);

        // An earlier attempt may have been written, so the broker's next expected sequence is unknown.
        if in_retry
            && let Some(idempotence) = &mut self.idempotence
            && let Some(batch) = self.accumulator.batch(id)
        {
            idempotence.mark_unresolved(batch);
        }
    }

    /// Marks the batches as in flight, and returns their data by topic. Their events are added to `causes`.
    fn start_attempts(&mut self, ids: &[BatchId], causes: &mut Vec<EventId>) -> Vec<TopicProduceData> {
        let mut by_topic: BTreeMap<String, Vec<PartitionProduceData>> = BTreeMap::new();
        for id in ids {
            let Some(batch) = self.accumulator.batch_mut(*id) else { continue };
            batch.in_flight = true;
            batch.correlation_id = self.network.next_correlation_id();
            causes.extend([batch.created_by, batch.moved_by]);
            causes.extend(batch.waiters.last().map(|waiter| waiter.sent_by));

            let records = Some(Slice::Bytes(batch.close()));
            let data = PartitionProduceData { index: batch.partition.partition, records, ..Default::default() };
            by_topic.entry(batch.partition.topic.clone()).or_default().push(data);
        }

        let metadata = &self.network.metadata;
        by_topic
            .into_iter()
            .map(|(name, partition_data)| TopicProduceData {
                topic_id: metadata.topic_id(&name),
                name,
                partition_data,
                ..Default::default()
            })
            .collect()
    }

    /// Sends drained batches to their leader. They fail if it supports no version that the request can use.
    fn send_produce_request(&mut self, node: i32, ids: Vec<BatchId>, outbox: &mut Outbox<'_>) {
        let mut earlier = vec![self.network.metadata.changed_by];
        let topic_data = self.start_attempts(&ids, &mut earlier);

        // If a topic id is unknown, use a version that identifies topics by name.
        let has_ids = topic_data.iter().all(|topic| !topic.topic_id.is_zero());
        let latest_for_topics = if has_ids { i16::MAX } else { PRODUCE_TOPIC_IDS - 1 };
        let transactions = self.transactions.as_ref();
        let latest_version = latest_for_topics.min(transactions.map_or(i16::MAX, Transactions::latest_produce_version));

        let acks = self.config.acks;
        let timeout_ms = self.config.connection.request_timeout_ms;
        let build = |_| ProduceRequest {
            transactional_id: transactions.map(Transactions::transactional_id),
            acks,
            timeout_ms: i32::try_from(timeout_ms).unwrap_or(i32::MAX),
            topic_data,
            ..Default::default()
        };
        let options = SendOptions {
            expects_response: acks != 0,
            latest: latest_version,
            earlier: &earlier,
            batches: &ids,
            ..SendOptions::to(node)
        };
        let request = Request::Produce(ids.clone());
        if self.network.send(options, request, build, outbox).is_err() {
            for id in ids {
                let result = PartitionResponse::of(ErrorCode::UNSUPPORTED_VERSION, None);
                self.complete_batch(id, result, outbox.event(), outbox);
            }
        }
    }
}
