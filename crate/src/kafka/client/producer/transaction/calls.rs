//! Transactional calls that block for up to `max.block.ms`. A timeout ends the call, not the operation.

use crate::kafka::client::exceptions::{illegal_state, timeout};
use crate::kafka::client::network::Network;
use crate::kafka::client::outbox::Outbox;
use crate::protocol::node::{CallId, EventId, Exception, Reply};

pub(super) const SEND_OFFSETS_TIMEOUT: &str = "SendOffsetsToTransaction timed out - did not reach the coordinator or \
    receive the TxnOffsetCommit/AddOffsetsToTxn response within max.block.ms";
const INIT_TIMEOUT: &str = "InitTransactions timed out - did not complete coordinator discovery or receive the \
    InitProducerId response within max.block.ms.";
const COMMIT_TIMEOUT: &str =
    "CommitTransaction timed out - did not complete EndTxn with the transaction coordinator within max.block.ms";
const ABORT_TIMEOUT: &str = "AbortTransaction timed out - did not complete EndTxn(abort) with the transaction \
    coordinator within max.block.ms";

/// A call that has not returned.
#[derive(Debug, Clone, Copy)]
pub(super) struct Waiter {
    call: CallId,
    max_block_ms: i64,
    deadline_ms: i64,
    called_by: EventId,
}

impl Waiter {
    pub(crate) fn new(call: CallId, max_block_ms: i64, outbox: &Outbox<'_>) -> Waiter {
        let deadline_ms = outbox.now_ms().saturating_add(max_block_ms);
        Waiter { call, max_block_ms, deadline_ms, called_by: outbox.event() }
    }

    pub(crate) fn finish(self, result: Result<(), Exception>, outbox: &mut Outbox<'_>) {
        outbox.reply(&[self.called_by], self.call, result.map_or_else(Reply::Failed, |()| Reply::Done));
    }

    /// Fails and removes the waiter in `slot` if its deadline has passed. `request` and `reason` are for the message.
    pub(crate) fn expire(
        slot: &mut Option<Waiter>,
        request: &str,
        reason: &str,
        network: &mut Network,
        outbox: &mut Outbox<'_>,
    ) {
        if let Some(waiter) = slot.take_if(|waiter| network.reached(waiter.deadline_ms, outbox)) {
            let message = format!("Timeout expired after {}ms while awaiting {request}. {reason}", waiter.max_block_ms);
            waiter.finish(Err(timeout(message)), outbox);
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Operation {
    Init,
    Commit,
    Abort,
}

impl Operation {
    pub(crate) fn method(self) -> &'static str {
        match self {
            Operation::Init => "initTransactions",
            Operation::Commit => "commitTransaction",
            Operation::Abort => "abortTransaction",
        }
    }
}

/// An init, commit or abort whose result the application has not received yet. If the call times out, the application
/// may only repeat that same call, because the operation continues: a commit that timed out may still succeed.
#[derive(Debug, Clone)]
pub(super) struct PendingOperation {
    operation: Operation,
    waiter: Option<Waiter>,
    pub result: Option<Result<(), Exception>>,
}

impl PendingOperation {
    pub(crate) fn new(operation: Operation, waiter: Waiter) -> PendingOperation {
        PendingOperation { operation, waiter: Some(waiter), result: None }
    }

    /// Lets a repeated call wait for this operation, if the earlier call has timed out. Returns whether it does.
    pub(crate) fn resume(&mut self, operation: Operation, waiter: Waiter) -> bool {
        let is_retry = self.operation == operation && self.waiter.is_none();
        if is_retry {
            self.waiter = Some(waiter);
        }
        is_retry
    }

    /// The exception for a call of `method` while this operation is pending.
    pub(crate) fn rejection_of(&self, method: &str) -> Exception {
        illegal_state(format!(
            "Cannot attempt operation `{method}` because the previous call to `{}` timed out and must be retried",
            self.operation.method()
        ))
    }

    /// Replies to the waiting call with the result, or with a timeout. Returns true if it has delivered the result.
    pub(crate) fn reply(&mut self, network: &mut Network, outbox: &mut Outbox<'_>) -> bool {
        if let (Some(waiter), Some(result)) = (self.waiter, &self.result) {
            waiter.finish(result.clone(), outbox);
            return true;
        }

        let (request, reason) = match self.operation {
            Operation::Init => ("InitProducerId", INIT_TIMEOUT),
            Operation::Commit => ("EndTxn(true)", COMMIT_TIMEOUT),
            Operation::Abort => ("EndTxn(false)", ABORT_TIMEOUT),
        };
        Waiter::expire(&mut self.waiter, request, reason, network, outbox);
        false
    }
}
