//! Follows each record of a real producer from its first request to its acknowledgement.

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;

use super::retries::{Attempt, Content, Origin, Retries, SentRecord, Sequence, Unacknowledged};
use super::{Exchange, FrameObserver, ObserverLimit, batches, for_each_record, kept};
use crate::node::{CallId, ConnId, Instant, Note, Observation, ObservedRecord, Outbox, TopicPartition};
use crate::ordered::BTreeMap;
use crate::record::Batch;
use crate::wire::messages::init_producer_id::InitProducerIdResponse;
use crate::wire::messages::produce::{ProduceRequest, ProduceResponse};
use crate::wire::{ApiKey, ErrorCode, RequestFrame};

/// A producer may retry a batch whose response came too late. This covers five in flight to a dozen partitions.
const ACKNOWLEDGED_MAX: usize = 64;

#[derive(Clone, Default)]
pub(crate) struct Sends {
    /// Oldest first. Shared with keyframes.
    in_flight: VecDeque<Arc<Attempt>>,
    /// How many of them start with each key and value. It spares searching thousands for every new batch.
    first_payloads: BTreeMap<u64, usize>,
    /// The last ones with sequence numbers, newest first.
    acknowledged: VecDeque<Attempt>,
    retries: Retries,
    batch_count: u64,
    call_count: u64,
    has_skipped_batch: bool,
}

impl FrameObserver {
    /// Returns the client, and with acks=0 the notes that complete the batches.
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
                let Some(records) = batches(data.records.as_ref()).next() else { continue };
                let producer_id = records.has_producer_id().then(|| records.producer_id());
                let client = *sender.insert(self.clients.producer(conn, transactional_id.clone(), producer_id));
                self.clients.all[client].acks = Some(acks);
                let partition = self.topics.partition(&topic.name, topic.topic_id, data.index);
                let batch = self.sends.create_batch(&partition, out);
                let origin = Origin { conn, client, sent_at };
                let attempt = Attempt {
                    origin,
                    correlation_id,
                    batch,
                    partition,
                    sequence: Sequence::of(&records),
                    records: Vec::new(),
                };
                attempts.push(self.sends.send(attempt, &records, acks, out));
            }
        }
        let ids: Vec<u64> = attempts.iter().map(|attempt| attempt.batch).collect();
        // Only now, because no batch repeats another of its own request.
        attempts
            .into_iter()
            .filter(|_| acks != 0)
            .for_each(|attempt| self.sends.add_attempt(attempt));
        let completed = ids.iter().filter(|_| acks == 0);
        let completions = completed
            .map(|batch| Note::BatchCompleted { batch: *batch, base_offset: -1 })
            .collect();
        let api_key = ApiKey::PRODUCE.0;
        let api_version = request.version();
        out.note(Note::RequestSent { conn, api_key, api_version, correlation_id, batches: ids });
        Some((sender?, completions))
    }

    pub(super) fn on_produce_response(&mut self, exchange: &Exchange, out: &mut Outbox<'_>) -> Option<()> {
        let request = (exchange.conn, exchange.request.correlation_id());
        for topic in exchange.response::<ProduceResponse>()?.responses {
            for result in topic.partition_responses {
                let partition = self.topics.partition(&topic.name, topic.topic_id, result.index);
                let is_it = |of: &Attempt| (of.origin.conn, of.correlation_id) == request && of.partition == partition;
                let Some(attempt) = self.sends.take_attempt(&is_it) else { continue };
                let batch = attempt.batch;
                let error = ErrorCode(result.error_code);
                // An idempotent producer retries these two as well.
                let of_sequence = [ErrorCode::OUT_OF_ORDER_SEQUENCE_NUMBER, ErrorCode::UNKNOWN_PRODUCER_ID];
                if !error.is_error() {
                    out.note(Note::BatchCompleted { batch, base_offset: result.base_offset });
                    self.sends.acknowledge(attempt);
                    continue;
                }
                let is_retriable = error.is_retriable() || of_sequence.contains(&error);
                let client = attempt.origin.client;
                let payloads = attempt.records.iter().map(|it| it.content.payload);
                let error_code = error.0;
                let payloads = payloads.collect();
                out.note(Note::Observed(Observation::Rejected {
                    client,
                    partition,
                    error_code,
                    is_retriable,
                    payloads,
                }));
                if is_retriable {
                    self.sends.retries.await_retry(attempt, error, out.at().now.mono);
                } else {
                    out.note(Note::BatchFailed { batch, error_code: error.0 });
                }
            }
        }
        Some(())
    }
}

impl Sends {
    pub(super) fn exceeded_limit(&self) -> Option<ObserverLimit> {
        self.has_skipped_batch
            .then_some(ObserverLimit::BatchSize)
            .or(self.retries.has_forgotten.then_some(ObserverLimit::Records))
    }

    pub fn next_expiry(&self) -> Option<Instant> {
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

    fn take_attempt(&mut self, is_it: &dyn Fn(&Attempt) -> bool) -> Option<Attempt> {
        self.remove_attempt(self.in_flight.iter().position(|attempt| is_it(attempt))?)
    }

    fn remove_attempt(&mut self, index: usize) -> Option<Attempt> {
        let attempt = Arc::unwrap_or_clone(self.in_flight.remove(index)?);
        if let Some(first) = attempt.records.first()
            && let Some(count @ 2..) = self.first_payloads.remove(&first.content.payload)
        {
            self.first_payloads.insert(first.content.payload, count - 1);
        }
        Some(attempt)
    }

    fn send(&mut self, mut attempt: Attempt, records: &Batch<Bytes>, acks: i16, out: &mut Outbox<'_>) -> Attempt {
        let mut observed = Vec::new();
        let mut moved = Vec::new();
        let mut retried_batch = None;
        let is_read = for_each_record(records, &mut |record| {
            let content = Content::of(&attempt.partition.topic, &record);
            if observed.is_empty() {
                self.detect_timeout(content, &attempt, out);
            }
            let id = self.call_count;
            self.call_count += 1;
            let mut sent = SentRecord { content, id, call: CallId(id) };
            let mut has_other_headers = false;
            if let Some(earlier) = self.retries.take(content, &attempt) {
                if retried_batch.replace(earlier.batch) != Some(earlier.batch) {
                    out.note(Note::BatchRetried { batch: earlier.batch, attempt: 1, error_code: earlier.error.0 });
                }
                sent.id = earlier.record.id;
                has_other_headers = earlier.record.content != content;
                if earlier.partition == attempt.partition {
                    sent.call = earlier.record.call;
                } else if earlier.is_pending {
                    moved.push(earlier);
                }
            } else if record.key.is_none()
                && let Some(earlier) = self.retries.sent_beside_failure(content, attempt.origin)
            {
                sent.id = earlier.id;
            } else {
                self.retries.remember(sent, attempt.origin);
            }
            out.note(Note::RecordBatched { call: sent.call, batch: attempt.batch });
            attempt.records.push(sent);
            observed.push(ObservedRecord {
                id: sent.id,
                is_retry: sent.id != id,
                has_other_headers,
                payload: content.payload,
                timestamp: record.timestamp,
                key: kept(record.key),
                value: kept(record.value),
            });
        });
        self.has_skipped_batch |= !is_read;
        out.note(Note::Observed(Observation::Batch {
            client: attempt.origin.client,
            batch: attempt.batch,
            partition: attempt.partition.clone(),
            acks,
            producer_id: records.producer_id(),
            is_transactional: records.is_transactional(),
            records: observed,
        }));
        moved.iter().for_each(|earlier| self.fail(earlier, out));
        attempt
    }

    fn acknowledge(&mut self, attempt: Attempt) {
        if attempt.sequence.is_some() {
            self.acknowledged.truncate(ACKNOWLEDGED_MAX - 1);
            self.acknowledged.push_front(attempt);
        }
    }

    /// If a batch repeats one that has not failed, the producer has given that one up. `content` is its first record's.
    fn detect_timeout(&mut self, content: Content, new: &Attempt, out: &mut Outbox<'_>) {
        let search = |_| {
            self.in_flight
                .iter()
                .position(|old| self.retries.repeats(old, new, content))
        };
        let in_flight = self
            .first_payloads
            .get(&content.payload)
            .filter(|_| self.retries.may_repeat(new))
            .and_then(search);
        let old = in_flight.and_then(|index| self.remove_attempt(index)).or_else(|| {
            self.acknowledged.remove(
                self.acknowledged
                    .iter()
                    .position(|old| old.starts_with(content) && old.has_sequence_of(new))?,
            )
        });
        if let Some(old) = old {
            self.retries
                .await_retry(old, ErrorCode::REQUEST_TIMED_OUT, out.at().now.mono);
        }
    }

    pub(super) fn disconnect(&mut self, conn: ConnId, out: &mut Outbox<'_>) {
        while let Some(attempt) = self.take_attempt(&|attempt| attempt.origin.conn == conn) {
            self.retries
                .await_retry(attempt, ErrorCode::NETWORK_EXCEPTION, out.at().now.mono);
        }
    }

    /// What the next transaction sends is no retry.
    pub(super) fn end_transaction(&mut self, client: usize, out: &mut Outbox<'_>) {
        self.retries
            .forget_client(client)
            .iter()
            .for_each(|failed| self.fail(failed, out));
    }

    pub fn expire(&mut self, out: &mut Outbox<'_>) {
        self.retries
            .expire(out.at().now.mono)
            .iter()
            .for_each(|failed| self.fail(failed, out));
    }

    /// The record gets a batch of its own, because the others in its last one may have been retried.
    fn fail(&mut self, failed: &Unacknowledged, out: &mut Outbox<'_>) {
        let batch = self.create_batch(&failed.partition, out);
        out.note(Note::RecordBatched { call: failed.record.call, batch });
        out.note(Note::BatchFailed { batch, error_code: failed.error.0 });
    }
}
