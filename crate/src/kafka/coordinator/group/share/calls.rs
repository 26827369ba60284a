//! The calls that a share group makes to share coordinators in order to initialize, read or delete the state of its
//! partitions. A call has one [`Part`] for each partition. It is sent once the group's records about it are committed,
//! and ends when each part has a result.

use crate::kafka::coordinator::RequestToken;
use crate::kafka::coordinator::group::consumer::PartitionId;
use crate::kafka::coordinator::group::shard::Task;
use crate::kafka::coordinator::group::{Context, GroupResponse, GroupShard};
use crate::kafka::coordinator::share::{SharePartitionKey, StateOperation, StateResult};
use crate::protocol::config::broker_key;
use crate::protocol::node::{Duration, EventId};
use crate::protocol::wire::ErrorCode;

/// An operation for the broker to carry out. It passes the result to [`GroupShard::on_state_result`].
#[derive(Clone)]
pub(crate) struct StateRequest {
    pub part: PartId,
    pub key: SharePartitionKey,
    pub operation: StateOperation,
    pub cause: EventId,
}

/// Identifies one partition of a call.
#[derive(Clone, Copy)]
pub(crate) struct PartId {
    pub shard: i32,
    call: u64,
    index: usize,
}

#[derive(Debug, Clone)]
pub(crate) struct StateCall {
    pub(super) group_id: String,
    parts: Vec<Part>,
    /// The number of parts that have no result yet.
    remaining: usize,
    /// The client request that waits for this call, and its response so far. `None` if a heartbeat started the call,
    /// because a heartbeat does not wait.
    waiter: Option<(RequestToken, GroupResponse)>,
}

/// One partition of a call.
#[derive(Debug, Clone)]
pub(super) struct Part {
    pub id: PartitionId,
    pub operation: StateOperation,
    /// The share coordinator's result. It is UNKNOWN_SERVER_ERROR until that result arrives.
    pub result: StateResult,
    /// The partition's lag. It is set only if the operation read a summary that has a start offset.
    pub lag: Option<Result<i64, ErrorCode>>,
}

impl Part {
    pub(crate) fn new(id: PartitionId, operation: StateOperation) -> Part {
        Part { id, operation, result: Err((ErrorCode::UNKNOWN_SERVER_ERROR, None)), lag: None }
    }

    pub(crate) fn error(&self) -> Option<ErrorCode> {
        self.result.as_ref().err().map(|(error, _)| *error)
    }
}

impl StateCall {
    pub(super) fn new(group_id: String, parts: Vec<Part>, waiter: Option<(RequestToken, GroupResponse)>) -> StateCall {
        StateCall { group_id, remaining: parts.len(), parts, waiter }
    }
}

impl GroupShard {
    pub(super) fn start_state_call(&mut self, cx: &mut Context<'_>, call: StateCall) {
        if call.parts.is_empty() {
            return self.finish_state_call(cx, call);
        }

        let id = cx.shared.next_call_id;
        cx.shared.next_call_id += 1;
        if call.waiter.is_some() {
            cx.schedule(Task::ExpireStateCall(id), cx.config.get(broker_key!("offsets.commit.timeout.ms" as Duration)));
        }

        cx.after_commit(Task::SendStateCall(id));
        self.state_calls.push_back((id, call));
    }

    fn state_call_index(&self, id: u64) -> Option<usize> {
        self.state_calls.binary_search_by_key(&id, |(id, _)| *id).ok()
    }

    fn state_call(&mut self, id: u64) -> Option<&mut StateCall> {
        self.state_calls
            .get_mut(self.state_call_index(id)?)
            .map(|(_, call)| call)
    }

    fn take_state_call(&mut self, id: u64) -> Option<StateCall> {
        self.state_calls
            .remove(self.state_call_index(id)?)
            .map(|(_, call)| call)
    }

    pub(crate) fn send_state_call(&mut self, cx: &mut Context<'_>, id: u64) {
        cx.cancel(Task::ExpireStateCall(id));
        let Some(call) = self.state_call(id) else { return };
        for (index, part) in call.parts.iter().enumerate() {
            cx.shared.state_requests.push_back(StateRequest {
                part: PartId { shard: cx.partition, call: id, index },
                key: SharePartitionKey { group: call.group_id.clone(), topic_id: part.id.0, partition: part.id.1 },
                operation: part.operation.clone(),
                cause: cx.cause,
            });
        }
    }

    pub(crate) fn expire_state_call(&mut self, cx: &mut Context<'_>, id: u64) {
        if let Some((token, _)) = self.take_state_call(id).and_then(|call| call.waiter) {
            cx.fail(token, ErrorCode::COORDINATOR_NOT_AVAILABLE);
        }
    }

    /// Stores the result of one partition, and finishes the call after the last. A result for an earlier load of the
    /// shard is ignored.
    pub(crate) fn on_state_result(
        &mut self,
        cx: &mut Context<'_>,
        id: PartId,
        result: StateResult,
        lag: Option<Result<i64, ErrorCode>>,
    ) {
        let Some(call) = self.state_call(id.call) else { return };
        let Some(part) = call.parts.get_mut(id.index) else { return };
        part.result = result;
        part.lag = lag;

        call.remaining -= 1;
        if call.remaining == 0
            && let Some(call) = self.take_state_call(id.call)
        {
            self.finish_state_call(cx, call);
        }
    }

    fn finish_state_call(&mut self, cx: &mut Context<'_>, StateCall { group_id, parts, waiter, .. }: StateCall) {
        match waiter {
            Some((token, mut response)) => match self.complete_response(cx, &group_id, &parts, &mut response) {
                Ok(()) => cx.respond(token, response),
                Err(error) => cx.fail(token, error),
            },
            // A heartbeat started this call. If its result cannot be appended, a later heartbeat initializes the
            // partitions again after the retry interval.
            None => {
                let _ = self.finish_initialization(cx, &group_id, &parts);
            }
        }
    }

    pub(super) fn finish_initialization(
        &mut self,
        cx: &mut Context<'_>,
        group_id: &str,
        parts: &[Part],
    ) -> Result<(), ErrorCode> {
        let Ok(mut group) = self.share_group(group_id) else { return Ok(()) };
        group.mark_initialized(cx, parts);
        group.commit(self, cx)
    }
}
