//! The producer: KafkaProducer and its sender thread as one state machine.
//!
//! It owns each record from `send()` until its callback. It handles the Send, Flush, Close, PartitionsFor and
//! Transaction commands, sends Produce and coordinator requests, and replies with `Returned`, `Acked` and `Failed`. As
//! in Kafka, `send()` blocks on metadata and on buffer memory, which delays its `Returned` reply.
//!
//! `send` adds a record to a batch of the `accumulator`. `sender` drains the batches into Produce requests, and
//! `completion` handles the responses: it retries a batch or fires its callbacks. This file routes the commands, and
//! implements `flush()` and `close()`.

mod accumulator;
mod batch;
mod buffer;
mod completion;
mod idempotence;
mod partitioner;
mod round_robin;
mod send;
mod sender;
mod stall;
mod state;
mod transaction;

use std::collections::VecDeque;
use std::sync::Arc;

use self::accumulator::Accumulator;
pub(super) use self::batch::BatchId;
use self::idempotence::Idempotence;
pub(crate) use self::partitioner::key_hash;
pub use self::partitioner::{murmur2, partition_for_key};
pub(crate) use self::round_robin::RoundRobinPartitioner;
use self::send::{BlockedCall, CallKind};
pub(crate) use self::stall::{BatchStage, Stall, UnacknowledgedBatch};
pub(crate) use self::state::ProducerState;
use self::transaction::Transactions;
use super::config::ProducerConfig;
use super::drive::Driven;
use super::exceptions::illegal_state;
use super::metadata::{Metadata, TopicPolicy};
use super::network::{Completion, Network, Request};
use super::outbox::Outbox;
use super::plugins::ProducerPlugins;
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::protocol::node::{CallId, Command, Duration, EventId, Exception, Reply, Rng, TopicPartition, earliest};
use crate::protocol::record::Record;

const CLOSED: &str = "Cannot perform operation after producer has been closed";

/// The timeout of a shutdown: unlimited in effect, yet it fits a `Duration` of microseconds.
const SHUTDOWN_TIMEOUT_MS: u64 = u64::MAX / 2000;

/// A `flush()` and the batches it waits for.
#[derive(Debug, Clone)]
struct Flush {
    call: CallId,
    batches: BTreeSet<BatchId>,
    called_by: EventId,
}

/// A `close()` that has not returned.
#[derive(Debug, Clone)]
struct Closing {
    call: CallId,
    deadline_ms: i64,
    called_by: EventId,
}

#[derive(Debug, Clone)]
pub(super) struct Producer {
    config: Arc<ProducerConfig>,
    plugins: ProducerPlugins,
    network: Network,
    accumulator: Accumulator,
    idempotence: Option<Idempotence>,
    transactions: Option<Transactions>,
    /// Sent batches that have not completed, oldest first.
    in_flight: BTreeMap<TopicPartition, Vec<BatchId>>,
    /// The calls that wait for metadata or for buffer memory, oldest first.
    blocked: VecDeque<BlockedCall>,
    /// How long each topic's last `PrepareSend` waited, in milliseconds. That command is the first half of a send: it
    /// waits for metadata, and its wait counts towards the `max.block.ms` of the `Send` that follows. This is `None` if
    /// the application has never used `PrepareSend`.
    prepared: Option<BTreeMap<String, i64>>,
    flushes: Vec<Flush>,
    closing: Option<Closing>,
    closed: bool,
    /// When the sender must run next, even without input.
    sender_wakeup_ms: Option<i64>,
    /// When a batch was last acknowledged.
    last_success_ms: i64,
}

impl Driven for Producer {
    fn network(&mut self) -> &mut Network {
        &mut self.network
    }

    fn is_closed(&self) -> bool {
        self.closed
    }

    fn start(&mut self, outbox: &mut Outbox<'_>) {
        self.plugins.configure(outbox);
    }

    fn command(&mut self, call: CallId, command: Command, outbox: &mut Outbox<'_>) {
        match command {
            Command::Send(record) => self.send(call, record, outbox),
            Command::PartitionsFor { topic } => self.start_call(call, CallKind::PartitionsFor { topic }, outbox),
            Command::Flush => {
                let batches = self.accumulator.incomplete().into_iter().collect();
                self.flushes.push(Flush { call, batches, called_by: outbox.event() });
                self.finish_flushes(outbox);
            }
            Command::Close { .. } if self.closed => outbox.reply(&[], call, Reply::Done),
            Command::Close { timeout } => self.close(call, timeout, outbox),
            Command::Shutdown => self.close(call, Duration::from_ms(SHUTDOWN_TIMEOUT_MS), outbox),
            Command::Transaction(command) => {
                let max_block_ms = self.config.max_block_ms;
                let result = self
                    .usable_transactions()
                    .and_then(|transactions| transactions.start_call(call, command, max_block_ms, outbox));
                if let Err(failure) = result {
                    outbox.reply(&[], call, Reply::Failed(failure));
                }
            }
            Command::TopicMetadata { topic: Some(topic) } => {
                self.start_call(call, CallKind::TopicMetadata { topic }, outbox);
            }
            Command::PrepareSend { topic, partition, known_version } => {
                self.start_call(call, CallKind::PrepareSend { topic, partition, known_version }, outbox);
            }
            Command::Wakeup { call: blocked } => self.cancel(blocked, outbox),
            Command::SuspendNetwork(suspends) => self.network.is_suspended = suspends,
            _ => outbox.reply(&[], call, Reply::Failed(illegal_state("Not a command for a producer"))),
        }
    }

    fn complete(&mut self, done: Completion, outbox: &mut Outbox<'_>) {
        match (&mut self.transactions, &done.request) {
            (Some(transactions), Request::Transaction | Request::FindCoordinator(_)) => {
                // With a new producer id or epoch, all sequences restart at 0.
                if let Some(id) = transactions.on_response(&done, &mut self.network, outbox) {
                    self.idempotence = Some(Idempotence::with_id(id));
                }
            }
            _ => self.completed(done, outbox),
        }
    }

    fn advance(&mut self, outbox: &mut Outbox<'_>) -> bool {
        let unblocked = self.unblock(outbox);
        self.run_sender(outbox) || unblocked
    }

    fn end_round(&mut self, outbox: &mut Outbox<'_>) {
        self.close_if_done(outbox);
    }
}

impl Producer {
    pub(crate) fn new(client_id: String, config: ProducerConfig, mut plugins: ProducerPlugins, rng: &Rng) -> Producer {
        if config.round_robin && plugins.partitioner.is_none() {
            plugins.partitioner = Some(Box::new(RoundRobinPartitioner::default()));
        }

        let policy = TopicPolicy { max_idle_ms: Some(config.metadata_max_idle_ms), allow_auto_creation: true };
        let metadata = Metadata::new(&config.connection, policy, rng.fork("metadata"));
        let network = Network::new(client_id, &config.connection, config.max_in_flight, metadata, rng.fork("network"));
        Producer {
            plugins,
            network,
            accumulator: Accumulator::new(&config, config.transaction.is_some(), rng.fork("accumulator")),
            idempotence: config.idempotence.then(Idempotence::new),
            transactions: config.transaction.clone().map(Transactions::new),
            in_flight: BTreeMap::new(),
            blocked: VecDeque::new(),
            prepared: None,
            flushes: Vec::new(),
            closing: None,
            closed: false,
            sender_wakeup_ms: None,
            last_success_ms: 0,
            config: Arc::new(config),
        }
    }

    /// Applies new configs. If they enable idempotence, batches in flight without a sequence complete without one.
    pub(crate) fn configure(&mut self, config: ProducerConfig) {
        self.network.configure(&config.connection, config.max_in_flight);
        self.accumulator.configure(&config);
        if !config.idempotence {
            self.idempotence = None;
        } else if self.idempotence.is_none() {
            self.idempotence = Some(Idempotence::new());
        }
        self.config = Arc::new(config);
    }

    pub(crate) fn next_timeout_ms(&self) -> Option<i64> {
        if self.closed {
            return None;
        }
        let blocked = self
            .blocked
            .iter()
            .map(|call| call.since_ms.saturating_add(self.config.max_block_ms));
        let closing = self.closing.iter().map(|closing| closing.deadline_ms);
        earliest(&[self.network.next_timeout_ms(), self.sender_wakeup_ms, blocked.min(), closing.min()])
    }

    /// The transaction state, or the exception that a transactional method throws if it cannot be used.
    fn usable_transactions(&mut self) -> Result<&mut Transactions, Exception> {
        if self.is_closing() {
            return Err(illegal_state(CLOSED));
        }
        match &mut self.transactions {
            Some(transactions) => Ok(transactions),
            None if self.config.idempotence => {
                Err(illegal_state("Transactional method invoked on a non-transactional producer."))
            }
            None => Err(illegal_state(
                "Cannot use transactional methods without enabling transactions by setting the transactional.id \
                 configuration property",
            )),
        }
    }

    fn is_closing(&self) -> bool {
        self.closed || self.closing.is_some()
    }

    fn finish_flushes(&mut self, outbox: &mut Outbox<'_>) {
        self.flushes.retain(|flush| {
            let done = flush.batches.is_empty();
            if done {
                outbox.reply(&[flush.called_by], flush.call, Reply::Done);
            }
            !done
        });
        self.accumulator.flushing = !self.flushes.is_empty();
    }

    /// Keeps sending queued batches until `timeout`, then fails the rest (KafkaProducer.close).
    fn close(&mut self, call: CallId, timeout: Duration, outbox: &mut Outbox<'_>) {
        let wait_ms = i64::try_from(timeout.as_ms()).unwrap_or(i64::MAX);
        let deadline_ms = outbox.now_ms().saturating_add(wait_ms);
        self.closing = Some(Closing { call, deadline_ms, called_by: outbox.event() });
        self.accumulator.closed = true;

        for blocked in std::mem::take(&mut self.blocked) {
            self.fail_call(&blocked, blocked.closed_exception(), outbox);
        }
        self.close_if_done(outbox);
    }

    /// Completes a pending `close()` if all work is done or its timeout has passed. Any remaining work fails.
    fn close_if_done(&mut self, outbox: &mut Outbox<'_>) {
        let Some(closing) = self.closing.clone() else { return };
        let in_transaction = self.transactions.as_ref().is_some_and(Transactions::is_ongoing);
        let is_sending = self.accumulator.has_undrained() || self.network.has_in_flight();
        // `incomplete` also covers a batch whose request has just timed out, and that is not queued again yet.
        let is_idle = !in_transaction && !is_sending && self.accumulator.incomplete().is_empty();
        let has_timed_out = outbox.now_ms() >= closing.deadline_ms;
        if !is_idle && !has_timed_out {
            return;
        }

        // An idle producer has no batches left to fail.
        let reason = Exception::new("KafkaException", "Producer is closed forcefully.".to_owned());
        self.abort_batches(&reason, outbox);
        if let Some(transactions) = &mut self.transactions {
            transactions
                .fail_fatally(Exception::new("KafkaException", "The producer closed forcefully".to_owned()), outbox);
            transactions.reply(&mut self.network, outbox);
        }

        self.network.close(outbox);
        self.closed = true;
        self.closing = None;
        self.plugins.close(closing.call, outbox);
        outbox.reply(&[closing.called_by], closing.call, Reply::Done);
    }
}

fn owned_headers(record: &Record<'_>) -> Vec<(String, Option<bytes::Bytes>)> {
    let headers = record.headers();
    headers
        .map(|(key, value)| (String::from_utf8_lossy(key).into_owned(), value.map(bytes::Bytes::copy_from_slice)))
        .collect()
}
