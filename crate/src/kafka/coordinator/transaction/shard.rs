//! The transactional ids of one `__transaction_state` partition: requests, timeouts and expiry.
//!
//! A request gets the next state from the id's [`TransactionMetadata`]. `store` appends that state, and then arranges
//! the next step. A prepared transaction gets its markers (see `markers`). Any other id gets one timer, which aborts
//! its open transaction after the timeout, or deletes the id once it has been idle for too long.

use std::collections::VecDeque;

use super::markers::{Completion, Marker};
use super::metadata::{State, TransactionMetadata};
use super::record::TransactionRecord;
use super::{ProducerIds, TransactionSnapshot};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::coordinator::{Context, Producer, RecordPosition, RequestToken, Shard};
use crate::protocol::config::broker_key;
use crate::protocol::node::{Duration, Note, Rule, TopicPartition};
use crate::protocol::wire::ErrorCode;

/// The wait before a failed marker or a failed final record is written again.
pub(super) const RETRY_BACKOFF: Duration = Duration::from_ms(100);

pub(super) type Cx<'a> = Context<'a, TransactionShard>;

#[derive(Debug, Clone)]
pub(crate) struct TransactionRequest {
    pub transactional_id: String,
    pub operation: Operation,
}

#[derive(Debug, Clone)]
pub(crate) enum Operation {
    /// InitProducerId. `expected` is the identity of a producer that increments its own epoch.
    Init {
        timeout_ms: i32,
        expected: Option<Producer>,
    },
    AddPartitions {
        producer: Producer,
        partitions: Vec<TopicPartition>,
        client_version: i16,
    },
    /// Checks that the partitions are part of the open transaction (KIP-890).
    Verify {
        producer: Producer,
        partitions: Vec<TopicPartition>,
    },
    End {
        producer: Producer,
        commit: bool,
        client_version: i16,
    },
    Describe,
}

#[derive(Debug, Clone)]
pub(crate) enum TransactionResponse {
    /// The identity of the next transaction, in response to `Init` and `End`.
    Producer(Producer),
    /// The requested partitions that are not part of the transaction, in response to `AddPartitions` and `Verify`.
    Missing(BTreeSet<TopicPartition>),
    Described(TransactionSnapshot),
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Task {
    /// Aborts the id's transaction if it has timed out, or removes the id if it is idle for too long.
    Expire(String),
    SendMarkers(Completion, Vec<TopicPartition>),
    MarkerResults(Completion, Vec<(ErrorCode, TopicPartition)>),
}

/// What the transaction shards of one broker share.
#[derive(Debug, Clone, Default)]
pub(crate) struct Shared {
    pub producer_ids: ProducerIds,
    /// The markers that the broker has yet to deliver.
    pub markers: VecDeque<Marker>,
    /// The number of the latest [`Completion`].
    pub(super) completions: u64,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct TransactionShard {
    pub(super) transactions: BTreeMap<String, TransactionMetadata>,
    /// The prepared transactions whose markers are being written.
    pub(super) completions: BTreeSet<Completion>,
}

impl Shard for TransactionShard {
    type Request = TransactionRequest;
    type Response = TransactionResponse;
    type Record = TransactionRecord;
    type Task = Task;
    type Shared = Shared;

    fn replay(&mut self, _: RecordPosition, record: TransactionRecord) {
        match record.metadata {
            Some(metadata) => self.transactions.insert(record.transactional_id, metadata),
            None => self.transactions.remove(&record.transactional_id),
        };
    }

    fn on_loaded(&mut self, cx: &mut Cx<'_>) {
        for id in self.transactions.keys().cloned().collect::<Vec<_>>() {
            self.schedule_next_step(cx, &id);
        }
    }

    fn handle(&mut self, cx: &mut Cx<'_>, token: RequestToken, request: TransactionRequest) {
        let result = self.execute(cx, &request.transactional_id, request.operation);
        cx.respond_result(token, result);
    }

    fn run(&mut self, cx: &mut Cx<'_>, task: Task) {
        match task {
            Task::Expire(id) => self.expire(cx, &id),
            Task::SendMarkers(completion, partitions) => self.send_markers(cx, completion, partitions),
            Task::MarkerResults(completion, results) => self.on_marker_results(cx, completion, results),
        }
    }
}

impl TransactionShard {
    pub(crate) fn snapshots(&self) -> impl Iterator<Item = TransactionSnapshot> {
        self.transactions
            .iter()
            .map(|(id, metadata)| TransactionSnapshot::new(id, metadata))
    }

    fn execute(&mut self, cx: &mut Cx<'_>, id: &str, operation: Operation) -> Result<TransactionResponse, ErrorCode> {
        match operation {
            Operation::Init { timeout_ms, expected } => {
                let producer = self.init(cx, id, timeout_ms, expected)?;
                Ok(TransactionResponse::Producer(producer))
            }
            Operation::AddPartitions { producer, partitions, client_version } => {
                let current = self.metadata_for_writer(cx, id, producer)?;
                if let Some(next) = current.add_partitions(&partitions, client_version, cx.now.wall_ms) {
                    self.store(cx, id, next)?;
                }
                Ok(TransactionResponse::Missing(BTreeSet::new()))
            }
            Operation::Verify { producer, partitions } => {
                let current = self.metadata_for_writer(cx, id, producer)?;
                let missing = partitions
                    .into_iter()
                    .filter(|partition| !current.partitions.contains(partition));
                Ok(TransactionResponse::Missing(missing.collect()))
            }
            Operation::End { producer, commit, client_version } => {
                let next_producer = self.end(cx, id, producer, commit, client_version)?;
                Ok(TransactionResponse::Producer(next_producer))
            }
            Operation::Describe => {
                let current = self
                    .transactions
                    .get(id)
                    .ok_or(ErrorCode::TRANSACTIONAL_ID_NOT_FOUND)?;
                Ok(TransactionResponse::Described(TransactionSnapshot::new(id, current)))
            }
        }
    }

    /// The state of an id, or the error for a producer that uses an unknown id.
    fn metadata_of(&self, id: &str) -> Result<&TransactionMetadata, ErrorCode> {
        self.transactions
            .get(id)
            .ok_or(ErrorCode::INVALID_PRODUCER_ID_MAPPING)
    }

    /// The state of an id, if `producer` may write to its transaction.
    fn metadata_for_writer(
        &self,
        cx: &Cx<'_>,
        id: &str,
        producer: Producer,
    ) -> Result<&TransactionMetadata, ErrorCode> {
        let current = self.metadata_of(id)?;
        current.check_writer(producer_to_check(cx, current, producer))?;
        Ok(current)
    }

    /// Handles EndTxn. Returns the id and epoch of the producer's next transaction.
    fn end(
        &mut self,
        cx: &mut Cx<'_>,
        id: &str,
        requester: Producer,
        commit: bool,
        client_version: i16,
    ) -> Result<Producer, ErrorCode> {
        let current = self.metadata_of(id)?;
        let producer = producer_to_check(cx, current, requester);
        let now_ms = cx.now.wall_ms;
        let mut new_id = || cx.shared.producer_ids.generate();
        let Some(prepared) = current.end(producer, commit, client_version, now_ms, &mut new_id)? else {
            // The request is a retry, and its transaction is already complete.
            return Ok(current.next_producer());
        };

        let next_producer = prepared.next_producer();
        self.store(cx, id, prepared)?;
        Ok(next_producer)
    }

    /// Handles InitProducerId. Returns the producer's new id and epoch.
    fn init(
        &mut self,
        cx: &mut Cx<'_>,
        id: &str,
        timeout_ms: i32,
        expected: Option<Producer>,
    ) -> Result<Producer, ErrorCode> {
        let now_ms = cx.now.wall_ms;
        let next = match self.transactions.get(id) {
            None => TransactionMetadata::new(cx.shared.producer_ids.generate()?, timeout_ms, now_ms),
            Some(current) => {
                current.check_init(expected)?;
                if current.state == State::Ongoing {
                    // The previous instance of the producer left a transaction open, which is aborted first. The client
                    // retries until the abort is complete.
                    self.fence(cx, id)?;
                    return Err(ErrorCode::CONCURRENT_TRANSACTIONS);
                }
                let expected_epoch = expected.map(|producer| producer.epoch);
                current.init(expected_epoch, timeout_ms, now_ms, &mut || cx.shared.producer_ids.generate())?
            }
        };

        let producer = next.producer;
        self.store(cx, id, next)?;
        cx.note(Note::ProducerIdAssigned { producer_id: producer.id, producer_epoch: producer.epoch });
        Ok(producer)
    }

    /// Aborts the id's open transaction in a new epoch, which fences the producer that began it.
    fn fence(&mut self, cx: &mut Cx<'_>, id: &str) -> Result<(), ErrorCode> {
        let current = self.metadata_of(id)?;
        let next = current.fence(cluster_version(cx), cx.now.wall_ms, &mut || cx.shared.producer_ids.generate())?;
        self.store(cx, id, next)
    }

    /// Appends and applies a transition, reports it, and arranges the id's next step.
    pub(super) fn store(&mut self, cx: &mut Cx<'_>, id: &str, next: TransactionMetadata) -> Result<(), ErrorCode> {
        debug_assert!(next.may_follow(self.transactions.get(id)), "{next:?} after {:?}", self.transactions.get(id));
        let note = Note::TransactionStateChanged {
            transactional_id: id.to_owned(),
            producer_id: next.producer.id,
            producer_epoch: next.producer.epoch,
            state: next.state.name().to_owned(),
        };

        self.append(cx, id, Some(next))?;
        cx.note(note);
        self.schedule_next_step(cx, id);
        Ok(())
    }

    /// Appends the id's new state, or deletes the id if `metadata` is `None`.
    fn append(&mut self, cx: &mut Cx<'_>, id: &str, metadata: Option<TransactionMetadata>) -> Result<(), ErrorCode> {
        let record =
            TransactionRecord { transactional_id: id.to_owned(), metadata, is_flexible: cluster_version(cx) > 0 };
        cx.append(self, vec![record])
    }

    /// Arranges what happens to the id if no client acts: completion, timeout or expiry.
    fn schedule_next_step(&mut self, cx: &mut Cx<'_>, id: &str) {
        let Some(metadata) = self.transactions.get(id) else { return };
        if metadata.state.is_prepared() {
            cx.cancel(Task::Expire(id.to_owned()));
            return self.begin_completion(cx, id, metadata.partitions.iter().cloned().collect());
        }

        // Kafka scans all ids at fixed intervals. One timer at the first scan after the deadline has the same effect.
        let (deadline_ms, interval) = deadline_and_scan_interval(cx, metadata);
        let remaining_ms = deadline_ms.saturating_sub(cx.now.wall_ms).max(1).unsigned_abs();
        let due = cx.now.mono + Duration::from_ms(remaining_ms);
        let next_scan_us = due.0.checked_next_multiple_of(interval.0).unwrap_or(due.0);
        cx.schedule(Task::Expire(id.to_owned()), Duration::from_us(next_scan_us - cx.now.mono.0));
    }

    /// Aborts an open transaction that has timed out, or deletes an id that has been idle for too long.
    fn expire(&mut self, cx: &mut Cx<'_>, id: &str) {
        let Some(metadata) = self.transactions.get(id) else { return };
        let (deadline_ms, _) = deadline_and_scan_interval(cx, metadata);
        if cx.now.wall_ms < deadline_ms {
            return self.schedule_next_step(cx, id);
        }

        let appended = if metadata.state == State::Ongoing {
            let timeout_ms = metadata.timeout_ms;
            cx.note(Note::TransactionTimedOut { transactional_id: id.to_owned(), timeout_ms });
            self.fence(cx, id)
        } else {
            self.append(cx, id, None)
        };
        // After a failed append the id is unchanged, so the next scan tries again.
        if appended.is_err() {
            self.schedule_next_step(cx, id);
        }
    }
}

/// The identity that a request is checked with. An experiment can switch off producer fencing. The stored id and epoch
/// then replace those of the request, so that a producer of any epoch passes the checks.
fn producer_to_check(cx: &Cx<'_>, current: &TransactionMetadata, requester: Producer) -> Producer {
    if cx.config.rules.holds(Rule::ProducerFencing) { requester } else { current.producer }
}

fn cluster_version(cx: &Cx<'_>) -> i16 {
    cx.image.feature_level("transaction.version")
}

/// The wall-clock time at which an open transaction times out or an idle id expires, and how often Kafka checks it.
fn deadline_and_scan_interval(cx: &Cx<'_>, metadata: &TransactionMetadata) -> (i64, Duration) {
    if metadata.state == State::Ongoing {
        let interval = broker_key!("transaction.abort.timed.out.transaction.cleanup.interval.ms" as Duration);
        // A transaction times out only once it is older than its timeout, which is 1 ms later.
        (metadata.start_ms.saturating_add(i64::from(metadata.timeout_ms) + 1), cx.config.get(interval))
    } else {
        let idle_ms = cx.config.get(broker_key!("transactional.id.expiration.ms" as i32));
        let interval = broker_key!("transaction.remove.expired.transaction.cleanup.interval.ms" as Duration);
        (metadata.last_update_ms.saturating_add(i64::from(idle_ms)), cx.config.get(interval))
    }
}
