//! The transaction state of a producer (the transactional part of Kafka's TransactionManager).
//!
//! The producer reports the transactional calls, the partitions that it writes to, and its failed sends. This module
//! turns them into one coordinator request at a time (see `requests`), and replies to the calls.
//!
//! After an abortable error only `abortTransaction()` works. After a fatal error only `close()` does.
//!
//! The cluster's `transaction.version` selects one of two protocols (KIP-890):
//!
//! - In **version 1**, the producer adds each partition and group to the transaction with a request of its own, and
//!   bumps its epoch with InitProducerId.
//! - In **version 2**, Produce and TxnOffsetCommit add them implicitly, and every EndTxn bumps the epoch.

mod calls;
mod requests;

use std::collections::VecDeque;

use self::calls::{Operation, PendingOperation, Waiter};
use self::requests::TxnRequest;
use super::idempotence::{ProducerIdAndEpoch, is_fatal};
use crate::basics::ordered::BTreeSet;
use crate::kafka::client::config::TransactionConfig;
use crate::kafka::client::coordinator::{Coordinator, CoordinatorKey};
use crate::kafka::client::exceptions::{self, exception_with, illegal_argument, illegal_state};
use crate::kafka::client::network::Network;
use crate::kafka::client::outbox::Outbox;
use crate::protocol::node::{
    CallId, EventId, Exception, GroupMetadata, OffsetAndMetadata, Reply, TopicPartition, TransactionCommand,
};
use crate::protocol::wire::ErrorCode;

/// The last Produce version of transaction.version 1. Later ones add their partitions to the transaction (KIP-890).
const LAST_PRODUCE_VERSION_V1: i16 = 11;

#[derive(Debug, Clone, PartialEq, Eq)]
enum State {
    Uninitialized,
    Initializing,
    Ready,
    InTransaction,
    Committing,
    Aborting,
    AbortableError(Exception),
    FatalError(Exception),
}

impl State {
    /// The state's name in Kafka's exception messages.
    fn name(&self) -> &'static str {
        match self {
            State::Uninitialized => "UNINITIALIZED",
            State::Initializing => "INITIALIZING",
            State::Ready => "READY",
            State::InTransaction => "IN_TRANSACTION",
            State::Committing => "COMMITTING_TRANSACTION",
            State::Aborting => "ABORTING_TRANSACTION",
            State::AbortableError(_) => "ABORTABLE_ERROR",
            State::FatalError(_) => "FATAL_ERROR",
        }
    }
}

/// A `sendOffsetsToTransaction()` that the group coordinator has not acknowledged.
#[derive(Debug, Clone)]
struct PendingOffsets {
    group: GroupMetadata,
    offsets: Vec<(TopicPartition, OffsetAndMetadata)>,
    /// Whether the group is in the transaction: AddOffsetsToTxn has succeeded, or is not needed.
    added: bool,
    /// The call, until it has timed out.
    waiter: Option<Waiter>,
}

#[derive(Debug, Clone)]
pub(super) struct Transactions {
    config: TransactionConfig,
    state: State,
    id: ProducerIdAndEpoch,
    /// Whether the producer uses transaction version 2. This changes only between transactions.
    uses_v2: bool,
    /// Whether the coordinator may know of this transaction, so that ending it takes an EndTxn.
    needs_end_txn: bool,
    /// Whether a send has failed and may have left a gap in the sequences. A new epoch restarts them (KIP-360).
    send_failed: bool,
    /// The partitions that this transaction has written to. Only version 1 tracks them.
    partitions: BTreeSet<TopicPartition>,
    /// The entries of `partitions` that no AddPartitionsToTxn has named yet.
    new_partitions: Vec<TopicPartition>,
    offsets: VecDeque<PendingOffsets>,
    pending_operation: Option<PendingOperation>,
    coordinator: Coordinator,
    /// The coordinator of the group whose offsets were sent last.
    group_coordinator: Option<Coordinator>,
    /// The current coordinator request. It is retried until it succeeds or the transaction fails.
    request: Option<TxnRequest>,
    /// Whether `request` has been sent and awaits its response.
    in_flight: bool,
    /// The end of the retry backoff of `request`.
    not_before_ms: i64,
    /// The event of the application's last call. The trace names it as the cause of coordinator requests.
    called_by: EventId,
}

impl Transactions {
    pub(crate) fn new(config: TransactionConfig) -> Transactions {
        Transactions {
            coordinator: Coordinator::new(CoordinatorKey::Transaction(config.transactional_id.clone())),
            config,
            state: State::Uninitialized,
            id: ProducerIdAndEpoch::NONE,
            uses_v2: false,
            needs_end_txn: false,
            send_failed: false,
            partitions: BTreeSet::new(),
            new_partitions: Vec::new(),
            offsets: VecDeque::new(),
            pending_operation: None,
            group_coordinator: None,
            request: None,
            in_flight: false,
            not_before_ms: i64::MIN,
            called_by: EventId::default(),
        }
    }

    pub(crate) fn transactional_id(&self) -> String {
        self.config.transactional_id.clone()
    }

    pub(crate) fn latest_produce_version(&self) -> i16 {
        if self.uses_v2 { i16::MAX } else { LAST_PRODUCE_VERSION_V1 }
    }

    pub(crate) fn is_ending(&self) -> bool {
        matches!(self.state, State::Committing | State::Aborting)
    }

    pub(crate) fn is_ongoing(&self) -> bool {
        self.is_ending() || matches!(self.state, State::InTransaction | State::AbortableError(_))
    }

    pub(crate) fn is_fatal(&self) -> bool {
        matches!(self.state, State::FatalError(_))
    }

    /// No batch is sent while a coordinator request is pending: its partition may not be in the transaction yet.
    pub(crate) fn holds_batches(&self) -> bool {
        self.request.is_some()
    }

    /// The exception for batches that were never sent, if they are to be discarded.
    pub(crate) fn discard_reason(&self) -> Option<Exception> {
        match &self.state {
            State::AbortableError(error) | State::FatalError(error) => Some(error.clone()),
            State::Aborting => {
                let message = "Failing batch since transaction was aborted".to_owned();
                Some(Exception::new("TransactionAbortedException", message))
            }
            _ => None,
        }
    }

    fn error(&self) -> Option<&Exception> {
        match &self.state {
            State::AbortableError(error) | State::FatalError(error) => Some(error),
            _ => None,
        }
    }

    /// Starts a call. Unless it fails here, it replies within `max_block_ms`.
    pub(crate) fn start_call(
        &mut self,
        call: CallId,
        command: TransactionCommand,
        max_block_ms: i64,
        outbox: &mut Outbox<'_>,
    ) -> Result<(), Exception> {
        let waiter = Waiter::new(call, max_block_ms, outbox);
        self.called_by = outbox.event();
        match command {
            TransactionCommand::Init => self.start_operation(Operation::Init, waiter),
            TransactionCommand::Commit => self.start_operation(Operation::Commit, waiter),
            TransactionCommand::Abort => self.start_operation(Operation::Abort, waiter),
            TransactionCommand::Begin => self.begin().map(|()| outbox.reply(&[], call, Reply::Done)),
            TransactionCommand::SendOffsets { offsets, group } => {
                exceptions::check_offsets(&offsets)?;
                self.send_offsets(call, offsets, group, max_block_ms, outbox)
            }
        }
    }

    fn begin(&mut self) -> Result<(), Exception> {
        self.check_no_pending_operation("beginTransaction")?;
        self.check_no_error()?;
        self.enter(State::InTransaction)
    }

    fn send_offsets(
        &mut self,
        call: CallId,
        offsets: Vec<(TopicPartition, OffsetAndMetadata)>,
        group: GroupMetadata,
        max_block_ms: i64,
        outbox: &mut Outbox<'_>,
    ) -> Result<(), Exception> {
        let waiter = Waiter::new(call, max_block_ms, outbox);
        self.called_by = outbox.event();
        if offsets.is_empty() {
            waiter.finish(Ok(()), outbox);
            return Ok(());
        }

        if group.generation_id > 0 && group.member_id.is_empty() {
            return Err(illegal_argument("Passed in group metadata has generationId > 0 but the member.id is unknown"));
        }
        self.check_no_pending_operation("sendOffsetsToTransaction")?;
        self.check_no_error()?;
        if self.state != State::InTransaction {
            let state = self.state.name();
            return Err(illegal_state(format!(
                "Cannot send offsets if a transaction is not in progress (currentState= {state})"
            )));
        }

        // With version 2, TxnOffsetCommit itself adds the group to the transaction, so AddOffsetsToTxn is skipped.
        self.needs_end_txn |= self.uses_v2;
        self.offsets
            .push_back(PendingOffsets { group, offsets, added: self.uses_v2, waiter: Some(waiter) });
        Ok(())
    }

    fn start_operation(&mut self, operation: Operation, waiter: Waiter) -> Result<(), Exception> {
        // The application may be repeating a call that has timed out.
        if let Some(pending) = &mut self.pending_operation
            && pending.resume(operation, waiter)
        {
            return Ok(());
        }

        self.check_no_pending_operation(operation.method())?;
        // An abort is the way out of an abortable error, so only a fatal error prevents it.
        if operation != Operation::Abort || self.is_fatal() {
            self.check_no_error()?;
        }

        self.enter(match operation {
            Operation::Init => State::Initializing,
            Operation::Commit => State::Committing,
            Operation::Abort => State::Aborting,
        })?;
        self.pending_operation = Some(PendingOperation::new(operation, waiter));
        Ok(())
    }

    /// Makes a state change that the application has requested, or fails if the current state does not allow it.
    fn enter(&mut self, target: State) -> Result<(), Exception> {
        match (&self.state, &target) {
            (State::Uninitialized, State::Initializing)
            | (State::Ready, State::InTransaction)
            | (State::InTransaction, State::Committing | State::Aborting)
            | (State::AbortableError(_), State::Aborting) => {
                self.state = target;
                Ok(())
            }
            (source, _) => Err(illegal_state(format!(
                "TransactionalId {}: Invalid transition attempted from state {} to state {}",
                self.config.transactional_id,
                source.name(),
                target.name()
            ))),
        }
    }

    fn check_no_pending_operation(&self, method: &str) -> Result<(), Exception> {
        match &self.pending_operation {
            Some(pending) => Err(pending.rejection_of(method)),
            None => Ok(()),
        }
    }

    fn check_no_error(&self) -> Result<(), Exception> {
        let Some(error) = self.error() else { return Ok(()) };
        let what = match error.class {
            "ProducerFencedException" => "has been fenced by another producer with the same transactionalId",
            "InvalidProducerEpochException" => "attempted to produce with an old epoch",
            _ => {
                let message = "Cannot execute transactional method because we are in an error state".to_owned();
                return Err(Exception::new("KafkaException", message).caused_by(error.clone()));
            }
        };

        let name = &self.config.transactional_id;
        let ProducerIdAndEpoch { producer_id, epoch } = self.id;
        let message =
            format!("Producer with transactionalId '{name}' and (producerId={producer_id}, epoch={epoch}) {what}");
        Err(Exception::new(error.class, message))
    }

    /// Whether `send()` may append a record now. `partition` is absent if the accumulator has yet to choose it.
    pub(crate) fn check_send(&self, topic: &str, partition: Option<i32>) -> Result<(), Exception> {
        self.check_no_error()?;
        self.check_no_pending_operation("send")?;
        let when = match &self.state {
            State::InTransaction => return Ok(()),
            State::Uninitialized => "before completing a call to initTransactions".to_owned(),
            // The two spaces are Kafka's.
            state => format!("while in state  {}", state.name()),
        };
        let partition = partition.unwrap_or(0);
        Err(illegal_state(format!("Cannot add partition {topic}-{partition} to transaction {when}")))
    }

    pub(crate) fn add_partition(&mut self, partition: &TopicPartition, sent_by: EventId) {
        if self.uses_v2 {
            // The Produce request itself adds the partition.
            self.needs_end_txn = true;
        } else if self.partitions.insert(partition.clone()) {
            self.new_partitions.push(partition.clone());
            self.called_by = sent_by;
        }
    }

    /// Handles a `send()` that has failed with an ApiException before its record reached a batch.
    pub(crate) fn on_record_rejected(&mut self, failure: &Exception, outbox: &mut Outbox<'_>) {
        if matches!(self.state, State::InTransaction | State::AbortableError(_)) {
            self.on_batch_failed(failure, outbox);
        }
    }

    pub(crate) fn on_batch_failed(&mut self, failure: &Exception, outbox: &mut Outbox<'_>) {
        self.send_failed = true;
        if is_fatal(failure) {
            self.fail_fatally(failure.clone(), outbox);
        } else if exceptions::is_retriable(failure) || failure.class == "InvalidTxnStateException" {
            let message = "Transaction Request was aborted after exhausting retries.";
            let abortable = exception_with(ErrorCode::TRANSACTION_ABORTABLE, Some(message));
            self.fail_abortably(abortable.caused_by(failure.clone()), outbox);
        } else {
            self.fail_abortably(failure.clone(), outbox);
        }
    }

    /// Enters the abortable error state. As in Kafka, a later error replaces an earlier one.
    fn fail_abortably(&mut self, error: Exception, outbox: &mut Outbox<'_>) {
        self.fail_offsets(&error, outbox);
        if matches!(self.state, State::InTransaction | State::Committing | State::AbortableError(_)) {
            self.state = State::AbortableError(error);
        }
    }

    pub(crate) fn fail_fatally(&mut self, error: Exception, outbox: &mut Outbox<'_>) {
        self.fail_offsets(&error, outbox);
        self.finish_operation(Err(error.clone()));
        self.state = State::FatalError(error);
    }

    fn fail_offsets(&mut self, error: &Exception, outbox: &mut Outbox<'_>) {
        for waiter in self.offsets.drain(..).filter_map(|pending| pending.waiter) {
            waiter.finish(Err(error.clone()), outbox);
        }
    }

    /// Stores the result of the pending operation, unless it already has one. `reply` delivers it.
    fn finish_operation(&mut self, result: Result<(), Exception>) {
        if let Some(pending) = &mut self.pending_operation {
            pending.result.get_or_insert(result);
        }
    }

    /// Starts to abort an open transaction, because the producer is closing.
    pub(crate) fn abort_on_close(&mut self) {
        if self.is_ongoing() && !self.is_ending() {
            self.state = State::Aborting;
        }
    }

    /// Resets the state after a commit or abort. If the epoch must be bumped first, the call returns only after that.
    fn end_transaction(&mut self, network: &Network) {
        // Before version 2, the epoch is bumped only by another InitProducerId. That is needed after a failed send,
        // and to upgrade to version 2 once the cluster supports it.
        let needs_epoch_bump = !self.uses_v2 && (self.send_failed || network.has_transactions_v2());
        if needs_epoch_bump {
            self.state = State::Initializing;
        } else {
            self.become_ready(network);
        }

        self.needs_end_txn = false;
        self.send_failed = false;
        self.partitions.clear();
        self.new_partitions.clear();
    }

    fn become_ready(&mut self, network: &Network) {
        self.state = State::Ready;
        self.uses_v2 = network.has_transactions_v2();
        self.finish_operation(Ok(()));
    }

    /// Replies to the calls that have finished or timed out.
    pub(crate) fn reply(&mut self, network: &mut Network, outbox: &mut Outbox<'_>) {
        if let Some(pending) = &mut self.pending_operation
            && pending.reply(network, outbox)
        {
            self.pending_operation = None;
        }

        let request = if self.uses_v2 { "TxnOffsetCommitHandler" } else { "AddOffsetsToTxn" };
        for pending in &mut self.offsets {
            Waiter::expire(&mut pending.waiter, request, calls::SEND_OFFSETS_TIMEOUT, network, outbox);
        }
    }
}
