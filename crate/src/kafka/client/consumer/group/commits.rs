//! Offset commits: `commitSync()`, `commitAsync()` and auto-commit.
//!
//! Every commit joins one queue, and is sent in the order in which it was made. It stays there until it has succeeded,
//! has failed without a retry, or has timed out. Its [`CommitKind`] decides whether it is retried, and who learns the
//! result.

use super::membership::Membership;
use super::{Context, GroupRequest};
use crate::basics::ordered::BTreeMap;
use crate::kafka::client::config::GroupProtocol;
use crate::kafka::client::exceptions::{of_consumer_request, timeout};
use crate::kafka::client::group_offsets::{self, LAST_VERSION_BY_NAME, Offsets};
use crate::kafka::client::network::{Completion, SendOptions};
use crate::kafka::client::outbox::Outbox;
use crate::protocol::node::{CallId, EventId, Exception, GroupMetadata, Reply};
use crate::protocol::wire::ErrorCode;

/// The errors that a commit throws as they are, although they are not retriable.
const EXPECTED_ERRORS: [ErrorCode; 4] = [
    ErrorCode::OFFSET_METADATA_TOO_LARGE,
    ErrorCode::INVALID_COMMIT_OFFSET_SIZE,
    ErrorCode::FENCED_INSTANCE_ID,
    ErrorCode::TOPIC_AUTHORIZATION_FAILED,
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::kafka::client::consumer) enum CommitKind {
    Sync(CallId),
    Async(CallId),
    /// The auto-commit after every `auto.commit.interval.ms`.
    Periodic,
    /// The auto-commit that a rebalance or `close()` waits for before it gives up partitions.
    BeforeRelease,
}

#[derive(Debug, Clone)]
struct Commit {
    kind: CommitKind,
    offsets: Offsets,
    /// The generation in which the request was sent. It is set while the request is in flight.
    sent_generation: Option<i32>,
    /// The end of the retry backoff.
    not_before_ms: i64,
    /// The timeout to name in the exception if the commit times out.
    timeout_ms: i64,
    deadline_ms: i64,
    called_by: EventId,
}

/// The result of a `commitAsync()`. As in Kafka, its callback runs only during the application's next call.
#[derive(Debug, Clone)]
struct Callback {
    call: CallId,
    reply: Reply,
    /// The event in which the commit finished.
    cause: EventId,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Commits {
    /// The unfinished commits by id. Ids increase, so the oldest commit is first.
    pending: BTreeMap<u64, Commit>,
    next_id: u64,
    callbacks: Vec<Callback>,
    /// When the next periodic auto-commit is due.
    pub next_periodic_ms: i64,
    /// The `WatchCommits` call, which gets a reply for each successful commit, so that a program can call its
    /// interceptors.
    pub watcher: Option<CallId>,
}

impl Commits {
    pub(crate) fn add(
        &mut self,
        kind: CommitKind,
        offsets: Offsets,
        timeout_ms: i64,
        deadline_ms: i64,
        outbox: &Outbox<'_>,
    ) {
        let called_by = outbox.event();
        let commit = Commit {
            kind,
            offsets,
            sent_generation: None,
            not_before_ms: i64::MIN,
            timeout_ms,
            deadline_ms,
            called_by,
        };
        self.pending.insert(self.next_id, commit);
        self.next_id += 1;
    }

    /// Forgets the commits of one kind, and returns whether there were any. A request that was sent still takes effect.
    pub(crate) fn cancel(&mut self, kind: CommitKind) -> bool {
        let was_pending = self.has(kind);
        self.pending.retain(|_, commit| commit.kind != kind);
        was_pending
    }

    pub(crate) fn has(&self, kind: CommitKind) -> bool {
        self.pending.values().any(|commit| commit.kind == kind)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.pending.is_empty()
    }

    /// Commits all positions, if `enable.auto.commit` is set.
    pub(crate) fn auto_commit(&mut self, kind: CommitKind, deadline_ms: i64, cx: &Context<'_, '_>) {
        let offsets = cx.subscription.positions();
        if cx.config.enable_auto_commit && !offsets.is_empty() {
            // The exception of an auto-commit reaches nobody, so it needs no timeout to name.
            let timeout_ms = 0;
            self.add(kind, offsets, timeout_ms, deadline_ms, cx.outbox);
        }
    }

    /// Like `auto_commit`. The classic consumer does this with `commitAsync()`, which calls the interceptors even
    /// without offsets.
    pub(crate) fn auto_commit_in_poll(&mut self, kind: CommitKind, deadline_ms: i64, cx: &mut Context<'_, '_>) {
        self.auto_commit(kind, deadline_ms, cx);

        let is_empty = cx.config.enable_auto_commit && !self.has(kind);
        if is_empty
            && cx.config.protocol == GroupProtocol::Classic
            && let Some(watcher) = self.watcher
        {
            cx.outbox.reply(&[], watcher, Reply::CommittedOffsets(Vec::new()));
        }
    }

    pub(crate) fn restart_interval(&mut self, cx: &Context<'_, '_>) {
        self.next_periodic_ms = cx.after(cx.config.auto_commit_interval_ms);
    }

    /// Starts the periodic auto-commit if its interval has elapsed, and returns whether it had.
    pub(crate) fn auto_commit_if_due(&mut self, cx: &mut Context<'_, '_>) -> bool {
        let due = cx.config.enable_auto_commit && !self.has(CommitKind::Periodic) && cx.reached(self.next_periodic_ms);
        if due {
            self.restart_interval(cx);
            self.auto_commit_in_poll(CommitKind::Periodic, cx.after(cx.consumer.connection.request_timeout_ms), cx);
        }
        due
    }

    pub(crate) fn run_callbacks(&mut self, outbox: &mut Outbox<'_>) {
        for Callback { call, reply, cause } in self.callbacks.drain(..) {
            outbox.reply(&[cause], call, reply);
        }
    }

    /// Sends the pending commits in order, and finishes those that are empty or have timed out. A commit that cannot be
    /// sent yet blocks the later ones. `member` is absent for a consumer with a manual assignment.
    pub(crate) fn send(&mut self, member: Option<&dyn Membership>, cx: &mut Context<'_, '_>) {
        let mut is_blocked = false;
        for id in self.pending.keys().copied().collect::<Vec<_>>() {
            let is_oldest = self.pending.keys().next() == Some(&id);
            let Some(commit) = self.pending.get_mut(&id) else { continue };
            let is_empty = commit.offsets.is_empty();
            let is_in_flight = commit.sent_generation.is_some();

            // An empty commit needs no request, but it completes only after the earlier ones.
            if is_empty && is_oldest {
                self.finish(id, Ok(()), cx.outbox);
                continue;
            }
            // The network times out the request of a `commitAsync()`, which then fails as at any disconnection.
            let has_deadline = !(is_in_flight && matches!(commit.kind, CommitKind::Async(_)));
            if has_deadline && cx.reached(commit.deadline_ms) {
                let expired = commit.timeout_exception();
                self.finish(id, Err(expired), cx.outbox);
                continue;
            }
            if is_empty || is_in_flight || is_blocked {
                continue;
            }

            match committer(member, cx) {
                Ok(committer) => {
                    let is_sent = commit.send(id, committer, cx);
                    is_blocked = !is_sent;
                }
                Err(refused) => self.finish(id, Err(refused), cx.outbox),
            }
        }
    }

    pub(crate) fn on_response(
        &mut self,
        id: u64,
        done: &Completion,
        member: &mut dyn Membership,
        cx: &mut Context<'_, '_>,
    ) {
        let Err(error) = group_offsets::commit_result(done) else { return self.finish(id, Ok(()), cx.outbox) };
        cx.coordinator.on_error(done.node, error);

        let Some(commit) = self.pending.get_mut(&id) else { return };
        let sent_generation = commit.sent_generation.take().unwrap_or(-1);
        if commit.kind.is_retried_after(error, member) {
            commit.not_before_ms = cx.retry_at_ms();
            return;
        }

        // A periodic commit is not retried, but the next one follows after only the backoff.
        if commit.kind == CommitKind::Periodic && error.is_retriable() {
            self.next_periodic_ms = cx.retry_at_ms();
        }

        let failure = match member.on_commit_error(error, sent_generation) {
            Some(failure) => failure,
            None if error.is_retriable() => retriable(of_consumer_request(error)),
            None => cx.fatal_exception(error, &EXPECTED_ERRORS, "in commit"),
        };
        self.finish(id, Err(failure), cx.outbox);
    }

    /// Fails each `commitAsync()` that has waited for a lookup of the coordinator, or for the connection to it.
    pub(crate) fn fail_unsent_async(&mut self, cause: &Exception, outbox: &mut Outbox<'_>) {
        let is_unsent_async = |commit: &Commit| {
            matches!(commit.kind, CommitKind::Async(_))
                && commit.sent_generation.is_none()
                && !commit.offsets.is_empty()
        };
        let unsent = self.pending.iter().filter(|(_, commit)| is_unsent_async(commit));
        for id in unsent.map(|(id, _)| *id).collect::<Vec<_>>() {
            self.finish(id, Err(retriable(cause.clone())), outbox);
        }
    }

    pub(crate) fn fail_all(&mut self, failure: &Exception, outbox: &mut Outbox<'_>) {
        for id in self.pending.keys().copied().collect::<Vec<_>>() {
            self.finish(id, Err(failure.clone()), outbox);
        }
    }

    /// Removes a commit from the queue, and reports its result to the watcher and to the call that made it.
    fn finish(&mut self, id: u64, result: Result<(), Exception>, outbox: &mut Outbox<'_>) {
        let Some(commit) = self.pending.remove(&id) else { return };
        if result.is_ok() {
            self.report_to_watcher(&commit, outbox);
        }

        let reply = result.map_or_else(Reply::Failed, |()| group_offsets::reply(commit.offsets));
        match commit.kind {
            CommitKind::Sync(call) => {
                // The callbacks of finished `commitAsync()` calls run before `commitSync()` returns.
                self.run_callbacks(outbox);
                outbox.reply(&[commit.called_by], call, reply);
            }
            CommitKind::Async(call) => self.callbacks.push(Callback { call, reply, cause: outbox.event() }),
            // Kafka only logs a failed auto-commit.
            CommitKind::Periodic | CommitKind::BeforeRelease => {}
        }
    }

    fn report_to_watcher(&self, commit: &Commit, outbox: &mut Outbox<'_>) {
        let Some(watcher) = self.watcher else { return };
        // Kafka's `commitSync()` without offsets returns before it calls the interceptors.
        if commit.offsets.is_empty() && matches!(commit.kind, CommitKind::Sync(_)) {
            return;
        }

        let offsets = commit.offsets.clone().into_iter().collect();
        outbox.reply(&[commit.called_by], watcher, Reply::CommittedOffsets(offsets));
    }
}

/// The identity that a commit carries: the member's, or only the group id for a consumer with a manual assignment.
/// Fails if the member may not commit now.
fn committer(member: Option<&dyn Membership>, cx: &Context<'_, '_>) -> Result<GroupMetadata, Exception> {
    match member {
        Some(member) => member.committer(),
        None => Ok(GroupMetadata::new(cx.config.group_id.clone())),
    }
}

impl CommitKind {
    fn is_retried_after(self, error: ErrorCode, member: &dyn Membership) -> bool {
        match (self, error) {
            // A deleted topic must not hold up a rebalance.
            (CommitKind::BeforeRelease, ErrorCode::UNKNOWN_TOPIC_OR_PARTITION) => false,
            (CommitKind::BeforeRelease, ErrorCode::STALE_MEMBER_EPOCH) => member.is_active(),
            (CommitKind::BeforeRelease | CommitKind::Sync(_), _) => error.is_retriable(),
            // A retry could overwrite a later commit.
            (CommitKind::Async(_) | CommitKind::Periodic, _) => false,
        }
    }
}

impl Commit {
    /// Returns whether the request was sent.
    fn send(&mut self, id: u64, committer: GroupMetadata, cx: &mut Context<'_, '_>) -> bool {
        let Some(node) = cx.ready_coordinator_not_before(self.not_before_ms) else { return false };
        self.sent_generation = Some(committer.generation_id);
        let options = SendOptions { latest: LAST_VERSION_BY_NAME, earlier: &[self.called_by], ..SendOptions::to(node) };
        cx.send(options, GroupRequest::Commit(id), group_offsets::commit_request(committer, &self.offsets));
        true
    }

    fn timeout_exception(&self) -> Exception {
        let timeout_ms = self.timeout_ms;
        if !matches!(self.kind, CommitKind::Sync(_)) {
            return retriable(timeout(format!("Failed to send request after {timeout_ms} ms.")));
        }

        let offsets = group_offsets::display(&self.offsets);
        timeout(format!("Timeout of {timeout_ms}ms expired before successfully committing offsets {offsets}"))
    }
}

pub(super) fn retriable(cause: Exception) -> Exception {
    let message =
        "Offset commit failed with a retriable exception. You should retry committing the latest consumed offsets.";
    Exception::new("RetriableCommitFailedException", message.to_owned()).caused_by(cause)
}
