//! The queue of acknowledgements that the leaders have not confirmed, and the ShareAcknowledge requests that carry them
//! (part of Kafka's ShareConsumeRequestManager).
//!
//! Acknowledgements can go only to the node that delivered their records, within the share session with that node. Each
//! entry of the consumer's `pending` queue takes these steps:
//!
//! 1. `queue_acknowledged` creates it from the records of the last `poll()` that the application has acknowledged.
//! 2. `take_unsent` puts it into a ShareFetch or a ShareAcknowledge. If it can no longer be sent, `fail_unsendable`
//!    finishes it instead.
//! 3. `on_result` either returns it to step 2 for a retry, or finishes it.
//!
//! The outcome of every finished entry goes to the [`Watcher`].

use super::ShareConsumer;
use super::acquisition::Acquisition;
use super::session::{FINAL_EPOCH, add_partition, session_with};
use crate::kafka::client::exceptions::{exception, exception_with};
use crate::kafka::client::network::{Completion, Request, SendOptions};
use crate::kafka::client::outbox::Outbox;
use crate::protocol::node::{CallId, EventId, Exception, Reply};
use crate::protocol::wire::messages::share::fetch::{FetchTopic, ShareAcknowledgeRequest, ShareAcknowledgeResponse};
use crate::protocol::wire::{ErrorCode, Uuid};

/// Kafka's DisconnectException has no error code, so a ShareAcknowledge without a response reports this one.
const DISCONNECTED: ErrorCode = ErrorCode::UNKNOWN_SERVER_ERROR;

/// How acknowledgements are sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum CommitKind {
    /// They go in the next ShareFetch, and are not retried.
    WithFetch,
    /// They go in a ShareAcknowledge, and no call waits for the result.
    Async,
    /// They go in a ShareAcknowledge, and this `commitSync()` waits for the result.
    Sync(CallId),
}

/// The `WatchCommits` call, which gets the outcome of all acknowledgements as its replies.
#[derive(Debug, Clone)]
pub(super) struct Watcher {
    pub call: CallId,
    /// The outcomes that have not been sent as replies yet.
    pub unreported: Vec<Reply>,
}

/// The unconfirmed acknowledgements of one partition.
#[derive(Debug, Clone)]
pub(super) struct Pending {
    pub acquisition: Acquisition,
    pub kind: CommitKind,
    in_flight: bool,
    /// When the entry times out, unless its kind is `WithFetch`.
    deadline_ms: i64,
    queued_by: EventId,
}

impl Pending {
    fn is_unsent_to(&self, node: i32) -> bool {
        !self.in_flight && self.acquisition.source.node == node
    }

    /// The reply that reports the outcome of these acknowledgements to the watcher.
    pub(crate) fn result(&self, failure: Option<Exception>) -> Reply {
        Reply::Acknowledged {
            partition: self.acquisition.source.partition.clone(),
            topic_id: self.acquisition.source.topic_id,
            offsets: self
                .acquisition
                .deliveries()
                .map(|(record, _)| record.offset)
                .collect(),
            failure,
            commit: if let CommitKind::Sync(call) = self.kind { Some(call) } else { None },
        }
    }

    pub(crate) fn needs_own_request(&self) -> bool {
        self.kind != CommitKind::WithFetch
    }
}

/// The acknowledgements in one request.
#[derive(Default)]
pub(super) struct Outgoing {
    pub topics: Vec<FetchTopic>,
    pub has_renewals: bool,
    pub causes: Vec<EventId>,
}

impl ShareConsumer {
    /// Moves the acknowledged records from `polled` to `pending`. They join an unsent entry of their partition and kind
    /// if there is one.
    pub(super) fn queue_acknowledged(&mut self, kind: CommitKind, outbox: &Outbox<'_>) {
        let deadline_ms = self.consumer.api_deadline_ms(outbox);
        let queued_by = outbox.event();

        for polled in &mut self.polled {
            let mut acquisition = polled.take_acknowledged();
            if acquisition.is_empty() {
                continue;
            }

            let mut unsent = self
                .pending
                .iter_mut()
                .filter(|pending| !pending.in_flight && pending.kind == kind);
            let is_merged = unsent.any(|pending| pending.acquisition.try_append(&mut acquisition));
            if !is_merged {
                self.pending
                    .push(Pending { acquisition, kind, in_flight: false, deadline_ms, queued_by });
            }
        }

        self.polled.retain(|polled| !polled.is_empty());
    }

    /// Makes the acknowledgements that wait for a ShareFetch use a ShareAcknowledge.
    pub(super) fn send_without_fetch(&mut self) {
        for pending in &mut self.pending {
            if !pending.in_flight && pending.kind == CommitKind::WithFetch {
                pending.kind = CommitKind::Async;
            }
        }
    }

    pub(super) fn has_unsent(&self, node: i32) -> bool {
        self.pending.iter().any(|pending| pending.is_unsent_to(node))
    }

    /// Fails the acknowledgements that can no longer be sent. Returns whether there were any.
    pub(super) fn fail_unsendable(&mut self, outbox: &Outbox<'_>) -> bool {
        let before = self.pending.len();
        for pending in std::mem::take(&mut self.pending) {
            match self.check_sendable(&pending, outbox) {
                Ok(()) => self.pending.push(pending),
                Err(error) => self.finish(pending, Some(exception(error)), outbox),
            }
        }
        self.pending.len() < before
    }

    /// Fails with the error to report if unsent acknowledgements can never reach the leader that delivered the records.
    fn check_sendable(&mut self, pending: &Pending, outbox: &Outbox<'_>) -> Result<(), ErrorCode> {
        let source = &pending.acquisition.source;
        let network = &mut self.consumer.network;
        let leader = network.metadata.leader(&source.partition);
        let has_moved =
            !network.metadata.nodes().contains_key(&source.node) || leader.is_some_and(|leader| leader != source.node);
        let session = session_with(&mut self.sessions, source.node);
        let has_session = session.is_open() || session.in_flight;

        if pending.in_flight {
            Ok(())
        } else if has_moved || !has_session {
            Err(ErrorCode::NOT_LEADER_OR_FOLLOWER)
        } else if network.fails_unsent_requests(source.node, outbox.now_ms()) {
            // Kafka sends the request, whose failure ends the session.
            session.reset();
            Err(DISCONNECTED)
        } else if pending.needs_own_request() && network.reached(pending.deadline_ms, outbox) {
            Err(ErrorCode::REQUEST_TIMED_OUT)
        } else {
            Ok(())
        }
    }

    /// Sends the watcher the outcomes that have been queued for it.
    pub(super) fn report_acknowledgements(&mut self, outbox: &mut Outbox<'_>) {
        if let Some(watcher) = &mut self.watcher {
            for result in watcher.unreported.drain(..) {
                outbox.reply(&[], watcher.call, result);
            }
        }
    }

    /// Handles the outcome of acknowledgements: queues it for the watcher, and keeps renewed records for the next
    /// `poll()`, or records the failure of a `commitSync()`.
    fn finish(&mut self, pending: Pending, failure: Option<Exception>, outbox: &Outbox<'_>) {
        if let Some(watcher) = &mut self.watcher {
            watcher.unreported.push(pending.result(failure.clone()));
        }

        if failure.is_none() {
            self.renewed.extend(pending.acquisition.into_renewed(outbox.event()));
        } else if let Some(commit) = &mut self.commit
            && pending.kind == CommitKind::Sync(commit.call)
        {
            commit.failure = commit.failure.take().or(failure);
        }
    }

    /// Collects the unsent acknowledgements for a node's next request, and marks them as in flight. A request names a
    /// partition only once, so it takes only the oldest entry of each.
    pub(super) fn take_unsent(&mut self, node: i32) -> Outgoing {
        let mut outgoing = Outgoing::default();
        for pending in self.pending.iter_mut().filter(|pending| pending.is_unsent_to(node)) {
            let acquisition = &pending.acquisition;
            let is_added =
                add_partition(&mut outgoing.topics, &acquisition.source, acquisition.acknowledgement_batches());
            if is_added {
                pending.in_flight = true;
                outgoing.has_renewals |= acquisition.has_renewals();
                outgoing.causes.push(pending.queued_by);
            }
        }
        outgoing
    }

    /// Sends a ShareAcknowledge to each node with acknowledgements that need their own request. During `close()`, it
    /// sends one to every node with an open session.
    pub(super) fn send_acknowledgements(&mut self, outbox: &mut Outbox<'_>) {
        let open = self.sessions.iter().filter(|session| session.is_open());
        for node in open.map(|session| session.node).collect::<Vec<_>>() {
            let has_own_request = self
                .pending
                .iter()
                .any(|pending| pending.is_unsent_to(node) && pending.needs_own_request());
            if (has_own_request || self.close.is_some()) && self.is_ready(node, outbox) {
                self.send_acknowledge(node, outbox);
            }
        }
    }

    fn send_acknowledge(&mut self, node: i32, outbox: &mut Outbox<'_>) {
        let Outgoing { topics, has_renewals, mut causes } = self.take_unsent(node);
        // During `close()`, the last request to the node ends the session.
        let close = if self.has_unsent(node) { None } else { self.close.as_ref() };
        let (group_id, member_id) = self.identity();

        let session = session_with(&mut self.sessions, node);
        session.in_flight = true;
        if let Some(close) = close {
            session.epoch = FINAL_EPOCH;
            causes.push(close.called_by);
        }

        let body = ShareAcknowledgeRequest {
            group_id,
            member_id,
            share_session_epoch: session.epoch,
            is_renew_ack: has_renewals,
            topics,
            ..Default::default()
        };
        let options = SendOptions { earlier: &causes, ..SendOptions::to(node) };
        self.consumer
            .network
            .submit(options, Request::ShareAcknowledge, body, outbox);
    }

    pub(super) fn on_acknowledge_response(&mut self, done: &Completion, outbox: &Outbox<'_>) {
        let failed = |error: ErrorCode| ShareAcknowledgeResponse { error_code: error.0, ..Default::default() };
        let response = done.response().unwrap_or_else(failed);

        for topic in &response.responses {
            for data in &topic.partitions {
                let error = ErrorCode(data.error_code);
                self.on_result(done.node, Some((topic.topic_id, data.partition_index)), error, outbox);
                if let Some(source) = self.source(done.node, topic.topic_id, data.partition_index) {
                    self.update_leader(&source, error, &data.current_leader, &response.node_endpoints, outbox);
                }
            }
        }

        self.end_request(done.node, ErrorCode(response.error_code), response.throttle_time_ms, outbox);
    }

    /// Advances the session, and fails the acknowledgements for which the response had no result.
    pub(super) fn end_request(&mut self, node: i32, error: ErrorCode, throttle_time_ms: i32, outbox: &Outbox<'_>) {
        self.consumer
            .network
            .throttle(node, throttle_time_ms, outbox.now_ms());
        let session = session_with(&mut self.sessions, node);
        let has_closed = session.epoch == FINAL_EPOCH;
        session.on_response(error);

        // Whatever is still in flight got no result of its own. Without a top-level error, that is a failure too.
        // Kafka does not look at the top-level error of the response that ends a session.
        if error == ErrorCode::NETWORK_EXCEPTION {
            self.on_result(node, None, DISCONNECTED, outbox);
        } else if error.is_error() && !has_closed {
            self.on_result(node, None, error, outbox);
        } else {
            let message = "Acknowledgement not successful due to invalid response from broker";
            self.fail_in_flight(node, &exception_with(ErrorCode::INVALID_RECORD_STATE, Some(message)), outbox);
        }
    }

    /// Finishes or retries the acknowledgements in flight to a node: those of `partition`, which is a topic id and an
    /// index, or with `None` those of all partitions.
    pub(super) fn on_result(
        &mut self,
        node: i32,
        partition: Option<(Uuid, i32)>,
        error: ErrorCode,
        outbox: &Outbox<'_>,
    ) {
        // The locks of a former leader are gone, so another attempt cannot succeed.
        let is_retriable = error.is_retriable()
            && !matches!(
                error,
                ErrorCode::NOT_LEADER_OR_FOLLOWER
                    | ErrorCode::FENCED_LEADER_EPOCH
                    | ErrorCode::UNKNOWN_TOPIC_OR_PARTITION
                    | ErrorCode::UNKNOWN_TOPIC_ID
            );

        for pending in std::mem::take(&mut self.pending) {
            let source = &pending.acquisition.source;
            let is_affected = pending.in_flight
                && source.node == node
                && partition.is_none_or(|(topic_id, index)| source.is_partition(topic_id, index));
            if !is_affected {
                self.pending.push(pending);
            } else if is_retriable && pending.needs_own_request() {
                self.pending.push(Pending { in_flight: false, ..pending });
                self.back_off(node, outbox);
            } else {
                self.finish(pending, error.is_error().then(|| exception(error)), outbox);
            }
        }
    }

    /// Fails all acknowledgements in flight to a node, without a retry.
    pub(super) fn fail_in_flight(&mut self, node: i32, failure: &Exception, outbox: &Outbox<'_>) {
        let is_affected = |pending: &mut Pending| pending.in_flight && pending.acquisition.source.node == node;
        for pending in self.pending.extract_if(.., is_affected).collect::<Vec<_>>() {
            self.finish(pending, Some(failure.clone()), outbox);
        }
    }
}
