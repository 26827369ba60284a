//! The part of a consumer that talks to its group coordinator: membership, rebalances and committed offsets.
//!
//! Kafka's consumer has two threads, and the split is kept here. Heartbeats and queued requests are sent at any time.
//! The assignment changes, listeners run and positions are auto-committed only inside `poll()`, `unsubscribe()` and
//! `close()`.
//!
//! [`Group::advance`] does both. The protocol's [`Membership`] decides the next [`Step`] of a rebalance, and `Group`
//! performs it. To call the rebalance listener, `Group` sends `Reply::Rebalance` to the application's running call. It
//! then takes no further step until the application reports that the listener has returned.

mod classic;
mod commits;
mod committed;
mod consumer_protocol;
mod context;
mod heartbeat;
mod membership;
mod metadata_snapshot;
mod protocol;
mod subscribed;

use self::classic::ClassicMember;
pub(super) use self::commits::CommitKind;
use self::commits::Commits;
pub(super) use self::committed::CommittedCall;
use self::committed::OffsetFetches;
use self::consumer_protocol::ConsumerMember;
pub(super) use self::context::Context;
use self::membership::{LeaveRequest, Membership, Step};
pub(crate) use self::protocol::decode_assignment;
use self::subscribed::Subscribed;
use crate::kafka::client::config::{GroupConfig, GroupProtocol};
use crate::kafka::client::exceptions::{exception, illegal_state, of_consumer_request};
use crate::kafka::client::group_offsets::Offsets;
use crate::kafka::client::logger::Logger;
use crate::kafka::client::metadata::TopicScope;
use crate::kafka::client::network::{Completion, Request, SendOptions};
use crate::kafka::client::{POLL_TIMEOUT_REASON, topics};
use crate::protocol::node::{
    CallId, EventId, Exception, GroupMetadata, RebalanceEvent, Reply, Rng, SubscribeTo, TopicPartition,
};
use crate::protocol::wire::ErrorCode;

const MUTUALLY_EXCLUSIVE: &str = "Subscription to topics, partitions and pattern are mutually exclusive";

/// Matches a response from the coordinator with its request.
#[derive(Debug, Clone, Copy)]
pub(in crate::kafka::client) enum GroupRequest {
    /// JoinGroup, SyncGroup or a heartbeat, with the membership round in which it was sent.
    Membership(u64),
    Leave,
    /// OffsetCommit, with the id of the pending commit.
    Commit(u64),
    /// OffsetFetch, with the id of the pending fetch.
    FetchOffsets(u64),
}

/// The call with which a consumer leaves its group.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LeaveKind {
    Unsubscribe,
    Close,
}

/// An `unsubscribe()` or `close()` in progress.
#[derive(Debug, Clone, Copy)]
pub(super) struct Leaving {
    pub call: CallId,
    pub kind: LeaveKind,
    pub called_by: EventId,
    deadline_ms: i64,
}

/// A call of the rebalance listener that has not returned.
#[derive(Debug, Clone)]
struct ListenerCall {
    /// The partitions to remove from the assignment when the listener returns.
    released: Vec<TopicPartition>,
    /// Whether the member was in the group when the call began.
    was_member: bool,
}

#[derive(Debug, Clone)]
pub(super) struct Group {
    member: Box<dyn Membership>,
    subscribed: Option<Subscribed>,
    commits: Commits,
    offset_fetches: OffsetFetches,
    listener_call: Option<ListenerCall>,
    leaving: Option<Leaving>,
    /// The request to leave the group, while it waits for the connection to the coordinator.
    unsent_leave: Option<LeaveRequest>,
    leaves_in_flight: u32,
    /// When `max.poll.interval.ms` expires.
    poll_deadline_ms: i64,
    /// What the next `poll()` throws.
    pub failure: Option<Exception>,
    /// The event that last changed the subscription or the membership. The trace names it as the cause of a rebalance.
    pub changed_by: EventId,
}

impl Group {
    pub(crate) fn new(config: &GroupConfig, rng: Rng) -> Group {
        let metadata = GroupMetadata {
            group_instance_id: config.instance_id.clone(),
            ..GroupMetadata::new(config.group_id.clone())
        };
        Group {
            member: match config.protocol {
                GroupProtocol::Classic => Box::new(ClassicMember::new(metadata)),
                GroupProtocol::Consumer | GroupProtocol::Share => Box::new(ConsumerMember::new(metadata, rng)),
            },
            subscribed: None,
            commits: Commits::default(),
            offset_fetches: OffsetFetches::default(),
            listener_call: None,
            leaving: None,
            unsent_leave: None,
            leaves_in_flight: 0,
            poll_deadline_ms: i64::MAX,
            failure: None,
            changed_by: EventId::default(),
        }
    }

    pub(crate) fn start(&mut self, cx: &Context<'_, '_>) {
        self.commits.restart_interval(cx);
    }

    pub(crate) fn is_subscribed(&self) -> bool {
        self.subscribed.is_some()
    }

    pub(crate) fn next_auto_commit_ms(&self) -> i64 {
        self.commits.next_periodic_ms
    }

    /// Ends the auto-commit interval at the worst moment for the `poll()` that has just returned.
    ///
    /// With the consumer protocol, that is during the same `poll()`. Kafka's ApplicationEventProcessor unblocks the
    /// polling thread before `updateTimerAndMaybeCommit` reads the positions, so the commit can include its records.
    pub(crate) fn expire_auto_commit(&mut self, cx: &mut Context<'_, '_>) {
        self.commits.next_periodic_ms = cx.outbox.now_ms();
        if cx.config.protocol == GroupProtocol::Consumer {
            self.commits.auto_commit_if_due(cx);
        }
    }

    pub(crate) fn is_active(&self) -> bool {
        self.member.is_active()
    }

    pub(crate) fn is_leaving(&self) -> bool {
        self.leaving.is_some()
    }

    /// Whether a call other than `poll()` needs the coordinator.
    pub(crate) fn is_in_call(&self) -> bool {
        self.is_leaving() || !self.commits.is_empty() || !self.offset_fetches.is_empty()
    }

    pub(crate) fn in_listener(&self) -> bool {
        self.listener_call.is_some()
    }

    fn has_listener(&self) -> bool {
        self.subscribed
            .as_ref()
            .is_some_and(|subscribed| subscribed.has_listener)
    }

    /// Whether `poll()` must return no records: positions must not advance between the commit before a rebalance and
    /// the revocation.
    pub(crate) fn holds_records(&self) -> bool {
        self.commits.has(CommitKind::BeforeRelease)
    }

    pub(crate) fn topics(&self) -> impl Iterator<Item = &String> {
        self.subscribed.iter().flat_map(|subscribed| &subscribed.topics)
    }

    pub(crate) fn pattern(&self) -> Option<String> {
        self.subscribed.as_ref()?.pattern.clone()
    }

    pub(crate) fn has_matched_pattern(&self) -> bool {
        self.subscribed.as_ref().is_some_and(Subscribed::has_matched_pattern)
    }

    pub(crate) fn enforce_rebalance(&mut self, reason: &str, cx: &mut Context<'_, '_>) {
        self.changed_by = cx.outbox.event();
        self.member.enforce_rebalance(reason, cx);
    }

    pub(crate) fn metadata(&self) -> GroupMetadata {
        self.member.metadata().clone()
    }

    pub(crate) fn subscribe(
        &mut self,
        to: SubscribeTo,
        has_listener: bool,
        cx: &mut Context<'_, '_>,
    ) -> Result<(), Exception> {
        let mut new = Subscribed::new(to, has_listener, cx.config)?;
        let mixes_kinds = match &self.subscribed {
            // Without a subscription, any partitions were assigned manually.
            None => !cx.subscription.is_empty(),
            // A list of topics cannot replace a pattern, nor a pattern a list.
            Some(old) => old.pattern.is_some() != new.pattern.is_some(),
        };
        if mixes_kinds {
            return Err(illegal_state(MUTUALLY_EXCLUSIVE));
        }

        if self.subscribed.as_ref().is_none_or(|old| old.topics != new.topics) {
            cx.network.metadata.retain(&new.topics);
        }

        for topic in &new.topics {
            cx.network.metadata.add(topic, cx.outbox.now_ms());
        }
        new.refresh(&cx.network.metadata, cx.config.exclude_internal_topics);
        cx.network
            .metadata
            .set_scope(if new.pattern.is_some() { TopicScope::All } else { TopicScope::InUse });

        self.subscribed = Some(new);
        self.changed_by = cx.outbox.event();
        Ok(())
    }

    /// Called before `assign()` replaces the assignment.
    pub(crate) fn before_manual_assignment(&mut self, cx: &mut Context<'_, '_>) -> Result<(), Exception> {
        if self.is_subscribed() {
            return Err(illegal_state(MUTUALLY_EXCLUSIVE));
        }
        self.commits.auto_commit_if_due(cx);
        self.offset_fetches.on_assignment_changed();
        Ok(())
    }

    pub(crate) fn commit(
        &mut self,
        kind: CommitKind,
        offsets: Offsets,
        sync_timeout_ms: i64,
        cx: &mut Context<'_, '_>,
    ) {
        let timeout_ms = match kind {
            CommitKind::Sync(_) => sync_timeout_ms,
            // It waits for a coordinator for as long as that takes.
            _ if cx.config.protocol == GroupProtocol::Consumer => i64::MAX,
            _ => cx.consumer.connection.request_timeout_ms,
        };

        self.commits.run_callbacks(cx.outbox);
        self.commits
            .add(kind, offsets, timeout_ms, cx.after(timeout_ms), cx.outbox);
        self.send_requests(cx);
    }

    pub(crate) fn watch_commits(&mut self, call: CallId) {
        self.commits.watcher = Some(call);
    }

    /// Forgets a `commitSync()` or `committed()`. Returns whether it was pending.
    pub(crate) fn cancel(&mut self, call: CallId) -> bool {
        self.commits.cancel(CommitKind::Sync(call)) || self.offset_fetches.cancel(call)
    }

    /// Makes `call` time out now, if it is a `close()`. It still calls the listener.
    pub(crate) fn cut_close_short(&mut self, call: CallId, cx: &Context<'_, '_>) {
        if let Some(leaving) = &mut self.leaving
            && leaving.call == call
            && leaving.kind == LeaveKind::Close
        {
            leaving.deadline_ms = cx.outbox.now_ms();
        }
    }

    pub(crate) fn committed(&mut self, call: CommittedCall, partitions: Vec<TopicPartition>, cx: &Context<'_, '_>) {
        self.offset_fetches.add(Some(call), partitions, cx);
    }

    pub(crate) fn initialize_positions(&mut self, cx: &mut Context<'_, '_>) {
        self.offset_fetches.initialize_positions(cx);
        self.offset_fetches.send(cx);
    }

    /// Ends the call of the rebalance listener, if there is one, and unassigns the partitions that it has released.
    pub(crate) fn listener_returned(&mut self, cx: &mut Context<'_, '_>) {
        let Some(ListenerCall { released, was_member }) = self.listener_call.take() else { return };
        // With the consumer protocol, a member that is expelled during a revocation also loses those partitions.
        let is_overtaken = was_member && !self.member.is_active() && cx.config.protocol == GroupProtocol::Consumer;
        if !released.is_empty() && !is_overtaken {
            cx.subscription
                .assign(cx.subscription.partitions_except(&released), cx.outbox.event());
            self.offset_fetches.on_assignment_changed();
        }
    }

    /// Stops calling the listener, for a shutdown in which no program is left to return from it.
    pub(crate) fn remove_listener(&mut self) {
        if let Some(subscribed) = &mut self.subscribed {
            subscribed.has_listener = false;
        }
    }

    /// Starts an `unsubscribe()` or `close()`. Only `close()` auto-commits first, and waits for the pending commits.
    pub(crate) fn begin_leave(&mut self, call: CallId, kind: LeaveKind, timeout_ms: i64, cx: &mut Context<'_, '_>) {
        let deadline_ms = cx.after(timeout_ms.min(cx.consumer.connection.request_timeout_ms));
        // Leaving does not wait for a listener that is still running.
        self.listener_returned(cx);
        if kind == LeaveKind::Close {
            self.commits.auto_commit(CommitKind::BeforeRelease, deadline_ms, cx);
        } else {
            self.commits.cancel(CommitKind::BeforeRelease);
        }

        self.changed_by = cx.outbox.event();
        self.leaving = Some(Leaving { call, kind, called_by: cx.outbox.event(), deadline_ms });
    }

    pub(crate) fn on_response(&mut self, done: &Completion, cx: &mut Context<'_, '_>) {
        let result = match done.request {
            Request::Group(GroupRequest::Membership(round)) => {
                self.changed_by = cx.outbox.event();
                self.member.on_response(round, done, cx)
            }
            Request::Group(GroupRequest::FetchOffsets(id)) => self.offset_fetches.on_response(id, done, cx),
            Request::Group(GroupRequest::Commit(id)) => {
                return self.commits.on_response(id, done, &mut *self.member, cx);
            }
            Request::Group(GroupRequest::Leave) => {
                // Not retried: the session timeout removes a member whose request failed.
                self.leaves_in_flight -= 1;
                Ok(())
            }
            _ => self.on_coordinator_lookup(done, cx),
        };

        if let Err(failure) = result {
            self.failure = Some(failure);
        }
    }

    fn on_coordinator_lookup(&mut self, done: &Completion, cx: &mut Context<'_, '_>) -> Result<(), Exception> {
        let result = cx.coordinator.on_lookup(done, cx.network, cx.outbox);
        if let Err(failure) = &result {
            self.commits.fail_all(failure, cx.outbox);
            self.offset_fetches.fail_all(failure, cx.outbox);
        }
        result
    }

    /// Sends requests and takes steps until none is possible. `poll` is the running `poll()`, if there is one. Returns
    /// the `unsubscribe()` or `close()` in progress once it has finished.
    pub(crate) fn advance(&mut self, poll: Option<CallId>, cx: &mut Context<'_, '_>) -> Option<Leaving> {
        // The time that the listener takes counts towards max.poll.interval.ms, so the interval does not restart then.
        if poll.is_some() && !self.in_listener() {
            self.poll_deadline_ms = cx.after(cx.config.max_poll_interval_ms);
        }

        loop {
            self.send_requests(cx);
            if self.in_listener() {
                return None;
            }

            let made_progress = if let Some(leaving) = self.leaving {
                if self.has_left(leaving, cx) {
                    return self.finish_leave(leaving, cx);
                }
                self.leave_step(leaving, cx)
            } else if let Some(call) = poll {
                self.poll_step(call, cx)
            } else {
                false
            };
            if !made_progress {
                return None;
            }
        }
    }

    /// Leaves the group if max.poll.interval.ms has expired, and sends all requests that are due. Commits go first, so
    /// that the coordinator handles them before the member leaves or acknowledges a revocation.
    fn send_requests(&mut self, cx: &mut Context<'_, '_>) {
        if self.member.is_active() && !self.is_leaving() && cx.reached(self.poll_deadline_ms) {
            log_poll_timeout(cx);
            self.unsent_leave = self.member.leave(POLL_TIMEOUT_REASON, cx);
            self.changed_by = cx.outbox.event();
        }

        if cx.config.protocol == GroupProtocol::Consumer {
            self.drop_lost_partitions(cx);
            self.fail_commits_without_coordinator(cx);
        }

        self.fail_commits_to_unreachable_coordinator(cx);
        let member = if self.is_subscribed() { Some(&*self.member) } else { None };
        self.commits.send(member, cx);
        self.send_leave(cx);

        if let Some(subscribed) = &self.subscribed
            && let Err(failure) = self.member.send_requests(subscribed, cx)
        {
            self.failure = Some(failure);
        }

        self.offset_fetches.send(cx);

        // A classic `commitAsync()` waits for only one lookup, because a retry could overwrite a later commit.
        if let Some(failure) = cx.coordinator.take_lookup_failure()
            && cx.config.protocol == GroupProtocol::Classic
        {
            self.commits.fail_unsent_async(&failure, cx.outbox);
        }
    }

    /// A `commitAsync()` gets only one attempt to connect, because a retry could overwrite a later commit.
    fn fail_commits_to_unreachable_coordinator(&mut self, cx: &mut Context<'_, '_>) {
        let Some(error) = cx.coordinator.connection_failure(cx.network, cx.outbox.now_ms()) else { return };
        // Only the classic consumer checks the connection before it queues the request.
        let error = if cx.config.protocol == GroupProtocol::Classic { error } else { ErrorCode::NETWORK_EXCEPTION };
        self.commits.fail_unsent_async(&of_consumer_request(error), cx.outbox);
    }

    /// Without a listener, the consumer protocol's background thread gives up lost partitions at once. A later
    /// `commitSync()` then has no position to commit, and succeeds.
    fn drop_lost_partitions(&mut self, cx: &mut Context<'_, '_>) {
        let has_lost = self.is_subscribed() && !self.member.is_active() && !cx.subscription.is_empty();
        if has_lost && !self.has_listener() {
            cx.subscription.assign(Vec::new(), cx.outbox.event());
            self.offset_fetches.on_assignment_changed();
        }
    }

    /// After its automatic commit, the consumer protocol's `close()` no longer looks for a coordinator.
    fn fail_commits_without_coordinator(&mut self, cx: &mut Context<'_, '_>) {
        let is_closing = self.leaving.is_some_and(|leaving| leaving.kind == LeaveKind::Close);
        if is_closing && !cx.coordinator.is_known() && !self.commits.has(CommitKind::BeforeRelease) {
            let message = "Failed to commit offsets: Coordinator unknown and consumer is closing".to_owned();
            self.commits
                .fail_all(&Exception::new("CommitFailedException", message), cx.outbox);
        }
    }

    /// Sends the pending request to leave the group. Without a known coordinator, the request is dropped.
    fn send_leave(&mut self, cx: &mut Context<'_, '_>) {
        let Some(request) = self.unsent_leave.take() else { return };
        if !cx.coordinator.is_known() {
            return;
        }
        let Some(node) = cx.ready_coordinator() else {
            // The coordinator is still known if it is only not ready yet, and forgotten if its connection was lost.
            if cx.coordinator.is_known() {
                self.unsent_leave = Some(request);
            }
            return;
        };

        self.leaves_in_flight += 1;
        let options = SendOptions { earlier: &[self.changed_by], ..SendOptions::to(node) };
        match request {
            LeaveRequest::Classic(body) => cx.send(options, GroupRequest::Leave, body),
            LeaveRequest::Consumer(body) => heartbeat::send(options, GroupRequest::Leave, body, cx),
        }
    }

    /// Takes the next step of a rebalance or auto-commit inside `poll()`. Returns whether it made progress.
    fn poll_step(&mut self, call: CallId, cx: &mut Context<'_, '_>) -> bool {
        self.commits.run_callbacks(cx.outbox);
        if self.failure.is_some() || self.holds_records() {
            return false;
        }

        let step = match &mut self.subscribed {
            Some(subscribed) => {
                subscribed.refresh(&cx.network.metadata, cx.config.exclude_internal_topics);
                self.member.next_step(subscribed, cx)
            }
            None => Ok(None),
        };
        match step {
            Ok(Some(step)) => self.run_step(step, call, cx),
            Ok(None) => return self.commits.auto_commit_if_due(cx),
            Err(failure) => self.failure = Some(failure),
        }
        true
    }

    /// Performs a step of a rebalance inside the application's `call`.
    fn run_step(&mut self, step: Step, call: CallId, cx: &mut Context<'_, '_>) {
        match step {
            Step::Continue => {}
            Step::AutoCommit => {
                let deadline_ms = cx.after(cx.config.max_poll_interval_ms);
                self.commits
                    .auto_commit_in_poll(CommitKind::BeforeRelease, deadline_ms, cx);
            }
            Step::Release(event, partitions) => self.invoke_listener(event, partitions, call, cx),
            Step::Assign(partitions) => {
                let added = partitions
                    .iter()
                    .filter(|partition| cx.subscription.get(partition).is_none())
                    .cloned()
                    .collect();
                cx.subscription.assign(partitions, cx.outbox.event());
                self.commits.restart_interval(cx);
                self.invoke_listener(RebalanceEvent::Assigned, added, call, cx);
            }
        }
    }

    /// Invokes the listener through a reply to `call`. Revoked and lost partitions stay assigned until it returns.
    /// Without a listener, the effect is that of one that returns at once.
    fn invoke_listener(
        &mut self,
        event: RebalanceEvent,
        partitions: Vec<TopicPartition>,
        call: CallId,
        cx: &mut Context<'_, '_>,
    ) {
        let released = match event {
            RebalanceEvent::Revoked | RebalanceEvent::Lost => partitions.clone(),
            RebalanceEvent::Assigned => Vec::new(),
        };
        self.listener_call = Some(ListenerCall { released, was_member: self.member.is_active() });

        let has_listener = self.has_listener();
        if has_listener || cx.config.protocol == GroupProtocol::Classic {
            log_rebalance(event, &partitions, cx);
        }

        if has_listener {
            cx.outbox
                .reply(&[self.changed_by], call, Reply::Rebalance { event, partitions });
        } else {
            self.listener_returned(cx);
        }
    }

    /// Takes the next step of `unsubscribe()` or `close()`, and returns whether there was one. The steps are: wait for
    /// the commits, release the partitions, then end the subscription and the membership.
    fn leave_step(&mut self, leaving: Leaving, cx: &mut Context<'_, '_>) -> bool {
        if !self.is_subscribed() {
            return false;
        }
        if self.awaits_commits(leaving) && !cx.reached(leaving.deadline_ms) {
            return false;
        }

        if !cx.subscription.is_empty() {
            let event = if self.member.is_active() { RebalanceEvent::Revoked } else { RebalanceEvent::Lost };
            self.run_step(Step::Release(event, cx.subscription.partitions()), leaving.call, cx);
            return true;
        }

        self.abandon_commits(leaving, cx);
        let reason = match leaving.kind {
            LeaveKind::Close => "the consumer is being closed",
            LeaveKind::Unsubscribe => "the consumer unsubscribed from all topics",
        };
        // A member that has already left returns no request, but its earlier request may still be unsent.
        if let Some(request) = self.member.leave(reason, cx) {
            self.unsent_leave = Some(request);
        }
        if leaving.kind == LeaveKind::Unsubscribe {
            self.member.on_unsubscribed(cx);
        }
        self.subscribed = None;
        true
    }

    /// Whether the `unsubscribe()` or `close()` can return: the subscription has ended, and its requests have finished
    /// or timed out.
    fn has_left(&self, leaving: Leaving, cx: &mut Context<'_, '_>) -> bool {
        // A classic `unsubscribe()` does not wait for the response.
        let awaits_response = self.leaves_in_flight > 0
            && (leaving.kind == LeaveKind::Close || cx.config.protocol != GroupProtocol::Classic);
        let idle = !self.awaits_commits(leaving) && self.unsent_leave.is_none() && !awaits_response;
        !self.is_subscribed() && (idle || cx.reached(leaving.deadline_ms))
    }

    fn awaits_commits(&self, leaving: Leaving) -> bool {
        leaving.kind == LeaveKind::Close && !self.commits.is_empty()
    }

    fn finish_leave(&mut self, leaving: Leaving, cx: &mut Context<'_, '_>) -> Option<Leaving> {
        self.abandon_commits(leaving, cx);
        self.offset_fetches.on_assignment_changed();
        self.failure = None;
        self.leaving.take()
    }

    /// Fails the commits that a `close()` has waited for in vain, and reports those that have finished.
    fn abandon_commits(&mut self, leaving: Leaving, cx: &mut Context<'_, '_>) {
        if self.awaits_commits(leaving) {
            self.commits
                .fail_all(&commits::retriable(exception(ErrorCode::REQUEST_TIMED_OUT)), cx.outbox);
        }
        self.commits.run_callbacks(cx.outbox);
    }
}

fn log_poll_timeout(cx: &mut Context<'_, '_>) {
    let (logger, consumer) = match cx.config.protocol {
        GroupProtocol::Classic => (Logger::COORDINATOR, "consumer"),
        GroupProtocol::Consumer => (Logger::HEARTBEAT, "Consumer"),
        GroupProtocol::Share => (Logger::SHARE_HEARTBEAT, "Consumer"),
    };

    let advice = "This means the time between subsequent calls to poll() was longer than the configured \
        max.poll.interval.ms, which typically implies that the poll loop is spending too much time processing \
        messages. You can address this either by increasing max.poll.interval.ms or by reducing the maximum size of \
        batches returned in poll() with max.poll.records.";
    logger.warn(cx.outbox, format_args!("{consumer} poll timeout has expired. {advice}"));
}

fn log_rebalance(event: RebalanceEvent, partitions: &[TopicPartition], cx: &mut Context<'_, '_>) {
    let change = match event {
        RebalanceEvent::Assigned => "Adding newly assigned partitions:",
        RebalanceEvent::Revoked => "Revoke previously assigned partitions",
        RebalanceEvent::Lost => "Lost previously assigned partitions",
    };
    Logger::LISTENER.info(cx.outbox, format_args!("{change} {}", topics::display_all(partitions)));
}
