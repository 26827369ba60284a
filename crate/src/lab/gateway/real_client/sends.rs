//! Follows each record of a real producer from its first request to its acknowledgement.
//!
//! Only the producer's frames are visible. From them, [`Sends`] emits the notes that a simulated producer would emit,
//! so that the views draw both alike. There, a `CallId` stands for one call of `send`.
//!
//! An [`Attempt`] is one batch in one Produce request. It is in flight until one of these happens:
//!
//! - A response acknowledges it, or rejects it with an error that is not retriable. Its records then have their result.
//! - It gets a retriable error, its connection closes, or the producer repeats it after a timeout. Its records then
//!   wait in [`Retries`], which recognizes them in a later attempt. Those that are not retried in time are shown as
//!   failed.
//!
//! A record's *payload* is the hash of its key and value. Its [`Content`] also covers the topic and the headers.

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;

use super::retries::{Attempt, Content, Origin, Retries, SentRecord, Sequence, Unacknowledged};
use super::{Exchange, FrameObserver, ObserverLimit, batches, for_each_record, kept_prefix};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{CallId, ConnId, Instant, Note, Observation, ObservedRecord, Outbox, TopicPartition};
use crate::protocol::record::{Batch, Record};
use crate::protocol::wire::messages::init_producer_id::InitProducerIdResponse;
use crate::protocol::wire::messages::produce::{ProduceRequest, ProduceResponse};
use crate::protocol::wire::{ApiKey, ErrorCode, RequestFrame};

/// How many acknowledged batches are kept, because a producer may retry a batch whose response came too late. This
/// covers five requests in flight to a dozen partitions.
const ACKNOWLEDGED_MAX: usize = 64;

#[derive(Clone, Default)]
pub(crate) struct Sends {
    /// The batches without a response, oldest first. The `Arc`s make it cheap to clone the lab for a keyframe.
    in_flight: VecDeque<Arc<Attempt>>,
    /// How many batches in flight start with each payload. A new batch can repeat one of them only if its first
    /// payload is here, which avoids searching thousands of batches.
    first_payloads: BTreeMap<u64, usize>,
    /// The last acknowledged batches that have sequence numbers, newest first.
    acknowledged: VecDeque<Attempt>,
    retries: Retries,
    /// How many batches have been created, which is the next batch's id.
    batch_count: u64,
    /// How many records have been observed, including retries. It is the next record's id.
    record_count: u64,
    /// Whether a batch was too large to decompress, so that its records were not observed.
    has_skipped_batch: bool,
}

/// How a record in a request relates to the records that were sent before it.
enum Precedent {
    /// The record retries this failed record.
    Failed(Unacknowledged),
    /// The record repeats this one, which went to another broker at the time of a failed request.
    SentInParallel(SentRecord),
    /// The record is new.
    None,
}

/// A new attempt whose records are being observed one by one.
struct BatchInProgress {
    attempt: Attempt,
    observed: Vec<ObservedRecord>,
    /// The pending records that are retried in another partition. The views show such a retry as a new send, so the
    /// first send is shown as failed.
    moved: Vec<Unacknowledged>,
    /// The failed batch whose retry was noted last.
    retried_batch: Option<u64>,
}

impl BatchInProgress {
    /// Handles a next record that retries the failed record `earlier`, and gives `sent` that record's identity.
    fn add_retry(&mut self, sent: &mut SentRecord, earlier: Unacknowledged, out: &mut Outbox<'_>) {
        // The retry of a batch is noted only once, at its first record.
        if self.retried_batch != Some(earlier.batch) {
            self.retried_batch = Some(earlier.batch);
            out.note(Note::BatchRetried { batch: earlier.batch, attempt: 1, error_code: earlier.error.0 });
        }

        sent.id = earlier.record.id;
        if earlier.partition == self.attempt.partition {
            // The views show the retry as part of the same send.
            sent.call = earlier.record.call;
        } else if earlier.is_pending {
            self.moved.push(earlier);
        }
    }
}

impl FrameObserver {
    /// Observes a Produce request. Returns its client, and with acks=0 the notes that complete its batches.
    pub(super) fn on_produce(
        &mut self,
        conn: ConnId,
        request: &RequestFrame,
        out: &mut Outbox<'_>,
    ) -> Option<(usize, Vec<Note>)> {
        let ProduceRequest { transactional_id, acks, topic_data, .. } = request.read()?;
        let correlation_id = request.correlation_id();
        let sent_at = out.at().now.mono;

        let mut sender = None;
        let mut attempts = Vec::new();
        for topic in &topic_data {
            for data in &topic.partition_data {
                // A Produce request has one batch for each partition.
                let Some(wire_batch) = batches(data.records.as_ref()).next() else { continue };
                let producer_id = wire_batch.has_producer_id().then(|| wire_batch.producer_id());
                let client = self.clients.producer(conn, transactional_id.clone(), producer_id);
                sender = Some(client);
                self.clients.all[client].acks = Some(acks);

                let partition = self.topics.partition(&topic.name, topic.topic_id, data.index);
                let batch_id = self.sends.create_batch(&partition, out);
                let origin = Origin { conn, client, sent_at };
                let attempt = Attempt {
                    origin,
                    correlation_id,
                    batch: batch_id,
                    partition,
                    sequence: Sequence::of(&wire_batch),
                    records: Vec::new(),
                };
                attempts.push(self.sends.observe_batch(attempt, &wire_batch, acks, out));
            }
        }

        let ids: Vec<u64> = attempts.iter().map(|attempt| attempt.batch).collect();
        let mut completions = Vec::new();
        // The attempts are added only now, because no batch repeats another of its own request.
        for attempt in attempts {
            if acks == 0 {
                // Without a response, the offset is unknown.
                completions.push(Note::BatchCompleted { batch: attempt.batch, base_offset: -1 });
            } else {
                self.sends.add_attempt(attempt);
            }
        }

        let api_key = ApiKey::PRODUCE.0;
        let api_version = request.version();
        out.note(Note::RequestSent { conn, api_key, api_version, correlation_id, batches: ids });
        Some((sender?, completions))
    }

    pub(super) fn on_produce_response(&mut self, exchange: &Exchange, out: &mut Outbox<'_>) -> Option<()> {
        let correlation_id = exchange.request.correlation_id();
        for topic in exchange.response::<ProduceResponse>()?.responses {
            for result in topic.partition_responses {
                let partition = self.topics.partition(&topic.name, topic.topic_id, result.index);
                let is_responded_to = |attempt: &Attempt| {
                    attempt.origin.conn == exchange.conn
                        && attempt.correlation_id == correlation_id
                        && attempt.partition == partition
                };
                let Some(attempt) = self.sends.take_attempt(&is_responded_to) else { continue };

                let error = ErrorCode(result.error_code);
                if error.is_error() {
                    self.sends.reject(attempt, error, out);
                } else {
                    out.note(Note::BatchCompleted { batch: attempt.batch, base_offset: result.base_offset });
                    self.sends.acknowledge(attempt);
                }
            }
        }
        Some(())
    }
}

impl Sends {
    pub(super) fn exceeded_limit(&self) -> Option<ObserverLimit> {
        if self.has_skipped_batch {
            Some(ObserverLimit::BatchSize)
        } else if self.retries.has_forgotten {
            Some(ObserverLimit::Records)
        } else {
            None
        }
    }

    pub(crate) fn next_expiry(&self) -> Option<Instant> {
        self.retries.next_expiry
    }

    pub(super) fn on_producer_id(&mut self, exchange: &Exchange, out: &Outbox<'_>) {
        if let Some(InitProducerIdResponse { error_code: 0, producer_id, .. }) = exchange.response() {
            self.retries.add_producer(producer_id, out.at().now.mono);
        }
    }

    fn create_batch(&mut self, partition: &TopicPartition, out: &mut Outbox<'_>) -> u64 {
        let batch = self.batch_count;
        self.batch_count += 1;
        out.note(Note::BatchCreated { batch, partition: partition.clone() });
        batch
    }

    fn add_attempt(&mut self, attempt: Attempt) {
        if let Some(first) = attempt.records.first() {
            *self.first_payloads.entry(first.content.payload).or_default() += 1;
        }
        self.in_flight.push_back(Arc::new(attempt));
    }

    fn take_attempt(&mut self, matches: &dyn Fn(&Attempt) -> bool) -> Option<Attempt> {
        let index = self.in_flight.iter().position(|attempt| matches(attempt))?;
        self.remove_attempt(index)
    }

    fn remove_attempt(&mut self, index: usize) -> Option<Attempt> {
        let attempt = Arc::unwrap_or_clone(self.in_flight.remove(index)?);

        if let Some(first) = attempt.records.first() {
            let payload = first.content.payload;
            match self.first_payloads.get_mut(&payload) {
                Some(count) if *count > 1 => *count -= 1,
                _ => {
                    self.first_payloads.remove(&payload);
                }
            }
        }
        Some(attempt)
    }

    /// Finds the earlier record that the next record of `attempt` repeats. A failed record no longer awaits its retry.
    fn take_precedent(&mut self, record: &Record<'_>, content: Content, attempt: &Attempt) -> Precedent {
        if let Some(failed) = self.retries.take(content, attempt) {
            return Precedent::Failed(failed);
        }

        // Only a record without a key can move to another partition when a send is partitioned again.
        if record.key.is_none()
            && let Some(earlier) = self.retries.sent_in_parallel_with_failure(content, attempt.origin)
        {
            return Precedent::SentInParallel(earlier);
        }
        Precedent::None
    }

    /// Adds the records of `wire_batch` to `attempt`, which has none yet, and notes the batch. Then the earlier sends
    /// of the records that have moved to this partition are shown as failed.
    fn observe_batch(
        &mut self,
        attempt: Attempt,
        wire_batch: &Batch<Bytes>,
        acks: i16,
        out: &mut Outbox<'_>,
    ) -> Attempt {
        let mut batch = BatchInProgress { attempt, observed: Vec::new(), moved: Vec::new(), retried_batch: None };
        let is_read = for_each_record(wire_batch, &mut |record| self.observe_record(&record, &mut batch, out));
        self.has_skipped_batch |= !is_read;

        let BatchInProgress { attempt, observed, moved, .. } = batch;
        out.note(Note::Observed(Observation::Batch {
            client: attempt.origin.client,
            batch: attempt.batch,
            partition: attempt.partition.clone(),
            acks,
            producer_id: wire_batch.producer_id(),
            is_transactional: wire_batch.is_transactional(),
            records: observed,
        }));
        for earlier in &moved {
            self.fail(earlier, out);
        }
        attempt
    }

    /// Adds the next record to `batch`. A record that repeats an earlier one gets that record's id.
    fn observe_record(&mut self, record: &Record<'_>, batch: &mut BatchInProgress, out: &mut Outbox<'_>) {
        let content = Content::of(&batch.attempt.partition.topic, record);
        // The batch's first record shows whether it repeats a batch that has timed out.
        if batch.observed.is_empty() {
            self.detect_timeout(content, &batch.attempt, out);
        }

        let fresh_id = self.record_count;
        self.record_count += 1;
        let mut sent = SentRecord { content, id: fresh_id, call: CallId(fresh_id) };
        let mut has_other_headers = false;

        match self.take_precedent(record, content, &batch.attempt) {
            Precedent::Failed(earlier) => {
                // The two have the same key, value and topic, so only their headers can differ.
                has_other_headers = earlier.record.content != content;
                batch.add_retry(&mut sent, earlier, out);
            }
            Precedent::SentInParallel(earlier) => sent.id = earlier.id,
            Precedent::None => self.retries.remember(sent, batch.attempt.origin),
        }

        out.note(Note::RecordBatched { call: sent.call, batch: batch.attempt.batch });
        batch.attempt.records.push(sent);
        batch.observed.push(ObservedRecord {
            id: sent.id,
            is_retry: sent.id != fresh_id,
            has_other_headers,
            payload: content.payload,
            timestamp: record.timestamp,
            key: kept_prefix(record.key),
            value: kept_prefix(record.value),
        });
    }

    /// Keeps an idempotent producer's acknowledged batch, in case the response came too late to prevent a retry.
    fn acknowledge(&mut self, attempt: Attempt) {
        if attempt.sequence.is_some() {
            self.acknowledged.truncate(ACKNOWLEDGED_MAX - 1);
            self.acknowledged.push_front(attempt);
        }
    }

    fn reject(&mut self, attempt: Attempt, error: ErrorCode, out: &mut Outbox<'_>) {
        // An idempotent producer retries these two errors as well.
        let is_sequence_error =
            matches!(error, ErrorCode::OUT_OF_ORDER_SEQUENCE_NUMBER | ErrorCode::UNKNOWN_PRODUCER_ID);
        let is_retriable = error.is_retriable() || is_sequence_error;
        out.note(Note::Observed(Observation::Rejected {
            client: attempt.origin.client,
            partition: attempt.partition.clone(),
            error_code: error.0,
            is_retriable,
            payloads: attempt.records.iter().map(|record| record.content.payload).collect(),
        }));

        if is_retriable {
            self.retries.await_retry(attempt, error, out.at().now.mono);
        } else {
            out.note(Note::BatchFailed { batch: attempt.batch, error_code: error.0 });
        }
    }

    /// If `new` repeats a batch that has not failed, the producer must have timed that batch out, so it is marked as
    /// failed now. `content` is that of the first record of `new`.
    fn detect_timeout(&mut self, content: Content, new: &Attempt, out: &mut Outbox<'_>) {
        if let Some(old) = self.take_repeated(content, new) {
            self.retries
                .await_retry(old, ErrorCode::REQUEST_TIMED_OUT, out.at().now.mono);
        }
    }

    /// Takes the batch that `new` repeats, from those in flight or else from the acknowledged ones.
    fn take_repeated(&mut self, content: Content, new: &Attempt) -> Option<Attempt> {
        if self.first_payloads.contains_key(&content.payload)
            && self.retries.may_repeat(new)
            && let Some(index) = self
                .in_flight
                .iter()
                .position(|old| self.retries.repeats(old, new, content))
        {
            return self.remove_attempt(index);
        }

        let index = self
            .acknowledged
            .iter()
            .position(|old| old.starts_with(content) && old.has_sequence_of(new))?;
        self.acknowledged.remove(index)
    }

    pub(super) fn disconnect(&mut self, conn: ConnId, out: &mut Outbox<'_>) {
        while let Some(attempt) = self.take_attempt(&|attempt| attempt.origin.conn == conn) {
            self.retries
                .await_retry(attempt, ErrorCode::NETWORK_EXCEPTION, out.at().now.mono);
        }
    }

    /// Fails the client's unacknowledged records, because what its next transaction sends is no retry.
    pub(super) fn end_transaction(&mut self, client: usize, out: &mut Outbox<'_>) {
        for failed in self.retries.forget_client(client) {
            self.fail(&failed, out);
        }
    }

    pub(crate) fn expire(&mut self, out: &mut Outbox<'_>) {
        for failed in self.retries.expire(out.at().now.mono) {
            self.fail(&failed, out);
        }
    }

    /// Shows a record as failed. It gets a batch of its own, because the rest of its last batch may have been retried.
    fn fail(&mut self, failed: &Unacknowledged, out: &mut Outbox<'_>) {
        let batch = self.create_batch(&failed.partition, out);
        out.note(Note::RecordBatched { call: failed.record.call, batch });
        out.note(Note::BatchFailed { batch, error_code: failed.error.0 });
    }
}
