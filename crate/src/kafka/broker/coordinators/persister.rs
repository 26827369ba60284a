//! The persister: a broker's client of the share coordinator (`PersisterStateManager`). Partition leaders and the group
//! coordinator use it to read and write the state of share partitions.
//!
//! The operations of one share partition run one after another. An operation moves through these queues:
//!
//! 1. `waiting`, while an earlier operation of its share partition is open.
//! 2. `unrouted`, until its coordinator is looked up.
//! 3. `local` or `remote`, while the coordinator on this or another broker handles it.
//! 4. `retries` after a retriable error, and from there back to `unrouted`.

use std::collections::VecDeque;
use std::mem::discriminant;

use super::broker_queues::BrokerQueues;
use super::{InternalTopic, state_requests};
use crate::basics::ordered::BTreeMap;
use crate::kafka::broker::Broker;
use crate::kafka::coordinator::group::{PartId, StateRequest};
use crate::kafka::coordinator::share::{NO_START_OFFSET, SharePartitionKey, StateOperation, StateResult};
use crate::kafka::network::Context;
use crate::kafka::network::peers::Peers;
use crate::protocol::node::{Duration, EventId, Instant};
use crate::protocol::wire::ErrorCode;

/// A failing operation is given up once it has had `ATTEMPTS_MIN` attempts and has also been retried for
/// `RETRY_PERIOD`. Kafka makes five attempts with 15 s of backoff in all. The backoffs here are shorter, to find a new
/// coordinator sooner, so the attempts alone would end too early.
const ATTEMPTS_MIN: u64 = 5;
const RETRY_PERIOD: Duration = Duration::from_ms(15_000);
const BACKOFF_STEP_MS: u64 = 100;
const BACKOFF_MAX_MS: u64 = 1000;

/// The result of [`Persister::submit`].
#[derive(Clone)]
pub(crate) struct Completion {
    pub token: u64,
    pub key: SharePartitionKey,
    pub result: StateResult,
    pub cause: EventId,
}

/// Who has asked for an operation, and receives its result.
#[derive(Clone, Copy)]
enum Waiter {
    /// A partition leader, which gets a [`Completion`] with the token that it chose.
    Leader { token: u64 },
    /// A part of a request to the group coordinator.
    Group(PartId),
}

/// An operation that has no final result yet.
#[derive(Clone)]
pub(super) struct Pending {
    pub key: SharePartitionKey,
    pub operation: StateOperation,
    /// Who receives the result. There are several if writes were merged.
    waiters: Vec<(Waiter, EventId)>,
    failures: u64,
    first_failure: Option<Instant>,
}

impl Pending {
    fn causes(&self) -> impl Iterator<Item = EventId> {
        self.waiters.iter().map(|(_, cause)| *cause)
    }
}

#[derive(Clone)]
pub(crate) struct Persister {
    /// For each share partition with an open operation, the operations that are queued behind it.
    waiting: BTreeMap<SharePartitionKey, VecDeque<Pending>>,
    unrouted: VecDeque<Pending>,
    /// The operations at this broker's coordinator. They ascend by the token that the coordinator has returned for
    /// each, which is unrelated to a leader's token.
    local: VecDeque<(u64, Pending)>,
    remote: BrokerQueues<Pending>,
    /// The failed operations, by ascending time of their next attempt.
    retries: VecDeque<(Instant, Pending)>,
    completions: VecDeque<Completion>,
}

impl Persister {
    pub(super) fn new() -> Persister {
        Persister {
            waiting: BTreeMap::new(),
            unrouted: VecDeque::new(),
            local: VecDeque::new(),
            remote: BrokerQueues::new(),
            retries: VecDeque::new(),
            completions: VecDeque::new(),
        }
    }

    /// Starts an operation of a partition's leader. Exactly one [`Completion`] follows.
    pub(crate) fn submit(&mut self, token: u64, key: SharePartitionKey, operation: StateOperation, cause: EventId) {
        self.enqueue(key, operation, (Waiter::Leader { token }, cause));
    }

    pub(crate) fn next_completion(&mut self) -> Option<Completion> {
        self.completions.pop_front()
    }

    /// Starts an operation, or queues it if its share partition has an open one.
    fn enqueue(&mut self, key: SharePartitionKey, operation: StateOperation, waiter: (Waiter, EventId)) {
        let pending = Pending { key, operation, waiters: vec![waiter], failures: 0, first_failure: None };
        let Some(queue) = self.waiting.get_mut(&pending.key) else {
            // The empty queue records that this share partition now has an open operation.
            self.waiting.insert(pending.key.clone(), VecDeque::new());
            self.unrouted.push_back(pending);
            return;
        };

        if let Some(last) = queue.back_mut()
            && merge_writes(&mut last.operation, &pending.operation)
        {
            last.waiters.push(waiter);
        } else {
            queue.push_back(pending);
        }
    }

    /// Removes the operation for which this broker's coordinator has returned `token`.
    fn take_local(&mut self, token: u64) -> Option<Pending> {
        let index = self.local.binary_search_by_key(&token, |(token, _)| *token).ok()?;
        let (_, pending) = self.local.remove(index)?;
        Some(pending)
    }

    fn start_next(&mut self, key: &SharePartitionKey) {
        match self.waiting.get_mut(key).and_then(VecDeque::pop_front) {
            Some(next) => self.unrouted.push_back(next),
            None => {
                self.waiting.remove(key);
            }
        }
    }

    fn retry_later(&mut self, pending: Pending, now: Instant) {
        let due = now + Duration::from_ms((pending.failures * BACKOFF_STEP_MS).min(BACKOFF_MAX_MS));
        self.retries
            .insert(self.retries.partition_point(|(other, _)| *other <= due), (due, pending));
    }

    pub(super) fn next_timeout(&self) -> Option<Instant> {
        self.retries.front().map(|(due, _)| *due)
    }

    pub(super) fn tick(&mut self, now: Instant) {
        while let Some((_, pending)) = self.retries.pop_front_if(|(due, _)| *due <= now) {
            self.unrouted.push_back(pending);
        }
    }
}

/// Merges `second` into `first` if both are writes in the same epochs, and returns whether it did. Without this, a
/// partition could handle only one acknowledgement per round trip.
fn merge_writes(first: &mut StateOperation, second: &StateOperation) -> bool {
    let (StateOperation::Write(first), StateOperation::Write(second)) = (first, second) else { return false };
    if (first.state_epoch, first.leader_epoch) != (second.state_epoch, second.leader_epoch) {
        return false;
    }

    if second.start_offset != NO_START_OFFSET {
        first.start_offset = second.start_offset;
    }
    first.delivery_complete_count = second.delivery_complete_count;
    first.state_batches.extend_from_slice(&second.state_batches);
    true
}

impl Broker {
    /// Moves one operation a step forward. Returns false if there is none.
    pub(super) fn advance_persister(&mut self, cx: &mut Context<'_>, peers: &mut Peers) -> bool {
        let persister = &mut self.coordinators.persister;
        if let Some(StateRequest { part, key, operation, cause }) =
            self.coordinators.groups.runtime.shared.state_requests.pop_front()
        {
            persister.enqueue(key, operation, (Waiter::Group(part), cause));
        } else if let Some((token, result)) = self.coordinators.shares.direct_results.pop_front() {
            // This broker's own coordinator has finished an operation.
            if let Some(pending) = persister.take_local(token) {
                self.finish_attempt(cx, pending, result.unwrap_or_else(|error| Err((error, None))));
            }
        } else if let Some(pending) = persister.unrouted.pop_front() {
            self.route_state_operation(&mut cx.because(pending.causes()), pending);
        } else if let Some((broker, batch)) = persister
            .remote
            .next_uniform_batch(|pending| (pending.key.group.clone(), discriminant(&pending.operation)))
        {
            // One request carries operations of one group and one kind.
            let cx = &mut cx.because(batch.iter().flat_map(Pending::causes));
            if !state_requests::send_batch(cx, peers, &self.metadata, broker, batch) {
                self.on_state_response(cx, broker, None);
            }
        } else {
            return false;
        }
        true
    }

    /// Passes an operation to its coordinator. Without one the attempt fails, and a missing state topic is created.
    fn route_state_operation(&mut self, cx: &mut Context<'_>, pending: Pending) {
        let topic = InternalTopic::ShareGroupState;
        let shard = topic.partition_for(&pending.key.coordinator_key(), &self.metadata.image, &self.metadata.config);
        match self.metadata.leader(topic.name(), shard) {
            Ok(broker) if broker == self.metadata.config.node_id => {
                let (coordinators, mut host) = self.coordinators_with_host();
                let request = (pending.key.clone(), pending.operation.clone());
                let token = coordinators.shares.submit_direct(cx, &mut host, shard, request);
                coordinators.persister.local.push_back((token, pending));
            }
            Ok(broker) => self.coordinators.persister.remote.push(broker, pending),
            Err(error) => {
                if error == ErrorCode::UNKNOWN_TOPIC_OR_PARTITION {
                    self.controller
                        .auto_create(topic.creatable(&self.metadata.config), cx.event());
                }
                self.finish_attempt(cx, pending, Err((ErrorCode::COORDINATOR_NOT_AVAILABLE, None)));
            }
        }
    }

    /// Finishes the attempts of the batch that was sent to `broker`. `frame` is `None` if the request has failed.
    pub(super) fn on_state_response(&mut self, cx: &mut Context<'_>, broker: i32, frame: Option<bytes::Bytes>) {
        let batch = self.coordinators.persister.remote.finish(broker, frame.is_some());
        // All operations of a batch are of one kind, so the first tells how to decode the response.
        let mut results = batch
            .first()
            .map(|first| state_requests::results(&first.operation, frame))
            .unwrap_or_default();

        for pending in batch {
            let index = results
                .iter()
                .position(|(id, _)| *id == (pending.key.topic_id, pending.key.partition));
            let found = index.and_then(|index| results.swap_remove_front(index));
            let result = match found {
                Some((_, result)) => result,
                None => Err((ErrorCode::NETWORK_EXCEPTION, None)),
            };
            self.finish_attempt(cx, pending, result);
        }
    }

    /// Schedules a retry, or completes the operation. An error that is not retried gets the message of Kafka's
    /// persister.
    fn finish_attempt(&mut self, cx: &mut Context<'_>, mut pending: Pending, result: StateResult) {
        let (error, mut message) = match result {
            Ok(state) => return self.complete_state_operation(cx, pending, Ok(state)),
            Err(failure) => failure,
        };

        let rpc_name = state_requests::name(&pending.operation);
        if is_retriable(error) {
            pending.failures += 1;
            pending.first_failure.get_or_insert(cx.now());
            if self.may_retry_state_operation(&pending, cx.now()) {
                return self.coordinators.persister.retry_later(pending, cx.now());
            }
            message = Some(format!("Exhausted max retries to complete {rpc_name} RPC without success."));
        }

        let reason = message.as_deref().unwrap_or(error.message());
        let failure = (error, Some(format!("Error in {rpc_name} RPC. {reason}")));
        self.complete_state_operation(cx, pending, Err(failure));
    }

    /// Whether an operation gets another attempt: its partition still exists, and its retries are not exhausted.
    fn may_retry_state_operation(&self, pending: &Pending, now: Instant) -> bool {
        let key = &pending.key;
        let partition_exists = self.metadata.image.partition(key.topic_id, key.partition).is_some();
        let is_period_over = pending.first_failure.is_some_and(|first| now >= first + RETRY_PERIOD);
        let is_exhausted = pending.failures >= ATTEMPTS_MIN && is_period_over;
        partition_exists && !is_exhausted
    }

    /// Starts the share partition's next operation, and passes the final result of this one to its waiters.
    fn complete_state_operation(&mut self, cx: &mut Context<'_>, pending: Pending, result: StateResult) {
        self.coordinators.persister.start_next(&pending.key);

        // Each waiter needs its own key and result. `repeat_n` clones them for all waiters but the last.
        let copies = std::iter::repeat_n((pending.key, result), pending.waiters.len());
        for ((waiter, cause), (key, result)) in pending.waiters.into_iter().zip(copies) {
            match waiter {
                Waiter::Leader { token } => {
                    self.coordinators
                        .persister
                        .completions
                        .push_back(Completion { token, key, result, cause })
                }
                Waiter::Group(part) => self.report_with_lag(cx, part, &key, result, cause),
            }
        }
    }
}

fn is_retriable(error: ErrorCode) -> bool {
    matches!(
        error,
        ErrorCode::COORDINATOR_NOT_AVAILABLE
            | ErrorCode::COORDINATOR_LOAD_IN_PROGRESS
            | ErrorCode::NOT_COORDINATOR
            | ErrorCode::UNKNOWN_TOPIC_OR_PARTITION
            | ErrorCode::NETWORK_EXCEPTION
    )
}
