//! The methods of KafkaShareConsumer: how each call starts, and when it returns.
//!
//! `poll()` moves records from `buffer`, or from `renewed` if their locks were renewed, to `polled`. The application
//! acknowledges them there. The next `poll()`, commit or `close()` moves them to `pending`, from which they are sent.
//! Calls that concern only the group go to the inner `consumer`.

use super::ShareConsumer;
use super::acknowledgements::{CommitKind, Watcher};
use super::acquisition::Acquisition;
use crate::kafka::client::consumer::commands::{Started, millis};
use crate::kafka::client::consumer::group::{Group, LeaveKind};
use crate::kafka::client::exceptions::{illegal_state, timeout, wakeup};
use crate::kafka::client::outbox::Outbox;
use crate::protocol::node::{
    AcknowledgeType, CallId, Command, Duration, EventId, Exception, Reply, SubscribeTo, TopicPartition,
};

/// A `commitSync()` or `close()` that has not returned.
#[derive(Debug, Clone)]
pub(super) struct BlockingCall {
    pub call: CallId,
    pub called_by: EventId,
    /// The error of the first partition whose acknowledgements failed.
    pub failure: Option<Exception>,
    deadline_ms: i64,
}

impl BlockingCall {
    fn new(call: CallId, timeout_ms: i64, outbox: &Outbox<'_>) -> BlockingCall {
        let deadline_ms = outbox.now_ms().saturating_add(timeout_ms);
        BlockingCall { call, called_by: outbox.event(), failure: None, deadline_ms }
    }
}

impl ShareConsumer {
    pub(super) fn start_call(&mut self, call: CallId, command: Command, outbox: &mut Outbox<'_>) -> Started {
        let is_leaving = self.close.is_some() || self.consumer.group().is_some_and(Group::is_leaving);
        let (command, timeout_ms) = match command {
            Command::WithTimeout { timeout, command } => (*command, millis(timeout)),
            command => (command, self.consumer.config.default_api_timeout_ms),
        };

        match command {
            _ if self.consumer.closed => self.consumer.start_call(call, command, outbox),
            Command::Close { timeout } if !is_leaving => self.start_close(call, millis(timeout), outbox),
            Command::Shutdown if !is_leaving => self.start_close(call, i64::MAX, outbox),
            Command::Wakeup { call: blocked } => {
                // A blocked `commitSync()` is cancelled here, and a blocked `poll()` by the inner consumer.
                if self.commit.take_if(|commit| commit.call == blocked).is_some() {
                    outbox.reply(&[], blocked, Reply::Failed(wakeup()));
                }
                if let Some(close) = self.close.as_mut().filter(|close| close.call == blocked) {
                    close.deadline_ms = outbox.now_ms();
                }
                self.consumer.start_call(call, command, outbox)
            }
            _ if is_leaving || self.consumer.poll.is_some() || self.commit.is_some() => {
                let message = "KafkaShareConsumer is not safe for multi-threaded access.".to_owned();
                Err(Exception::new("ConcurrentModificationException", message))
            }
            Command::Subscribe { to: SubscribeTo::Topics(_), listener: false }
            | Command::Unsubscribe
            | Command::Subscription => self.consumer.start_call(call, command, outbox),
            Command::WatchCommits => {
                self.watcher = Some(Watcher { call, unreported: Vec::new() });
                Ok(None)
            }
            Command::Poll { timeout } => self.start_poll(call, timeout, outbox),
            Command::Acknowledge { partition, offset, kind } => self.acknowledge(&partition, offset, kind),
            Command::CommitSync { offsets: None } => {
                self.accept_if_implicit();
                self.queue_acknowledged(CommitKind::Sync(call), outbox);
                self.commit = Some(BlockingCall::new(call, timeout_ms, outbox));
                Ok(None)
            }
            Command::CommitAsync { offsets: None } => {
                self.accept_if_implicit();
                self.queue_acknowledged(CommitKind::Async, outbox);
                Ok(Some(Reply::Returned))
            }
            _ => Err(illegal_state("Not a command for a share consumer")),
        }
    }

    fn accept_if_implicit(&mut self) {
        if !self.is_explicit {
            self.polled.iter_mut().for_each(Acquisition::accept_all);
        }
    }

    fn acknowledge(&mut self, partition: &TopicPartition, offset: i64, kind: AcknowledgeType) -> Started {
        if !self.is_explicit {
            return Err(illegal_state("Implicit acknowledgement of delivery is being used."));
        }

        let polled = self
            .polled
            .iter_mut()
            .rfind(|polled| polled.source.partition == *partition);
        if !polled.is_some_and(|polled| polled.acknowledge(offset, kind)) {
            return Err(illegal_state("The record cannot be acknowledged."));
        }
        Ok(Some(Reply::Done))
    }

    fn start_poll(&mut self, call: CallId, timeout: Duration, outbox: &mut Outbox<'_>) -> Started {
        self.consumer.check_failures()?;
        self.accept_if_implicit();

        if !self.polled.iter().all(Acquisition::is_acknowledged) {
            return Err(illegal_state("All records must be acknowledged in explicit acknowledgement mode."));
        }
        if !self.consumer.group().is_some_and(Group::is_subscribed) {
            return Err(illegal_state("Consumer is not subscribed to any topics."));
        }

        self.queue_acknowledged(CommitKind::WithFetch, outbox);
        if self.buffer.is_empty() && self.renewed.is_empty() {
            self.needs_records = true;
        } else {
            // This poll returns buffered records, so there is no ShareFetch to carry the acknowledgements.
            self.send_without_fetch();
        }
        self.consumer.start_poll(call, timeout, outbox)
    }

    /// Ends the running `poll()`, if there is one, once it has records, has failed or has timed out.
    pub(super) fn advance_poll(&mut self, outbox: &mut Outbox<'_>) {
        let Some(poll) = self.consumer.poll.clone() else { return };
        let collected = self.consumer.check_failures().and_then(|()| self.collect());
        let poll_failure = match collected {
            Ok(true) => return self.end_poll(outbox),
            Ok(false) => None,
            Err(failure) => Some(failure),
        };

        // There is no record to return, but there may be gaps or an unreadable batch to acknowledge.
        self.queue_acknowledged(CommitKind::Async, outbox);
        self.needs_records |= self.buffer.is_empty() && !self.is_renewing();

        if let Some(failure) = poll_failure.or_else(|| self.fetch_failure.take()) {
            self.consumer.fail_poll(&poll, failure, outbox);
        } else if self.consumer.network.reached(poll.deadline_ms, outbox) {
            self.end_poll(outbox);
        }
    }

    /// Whether any record's renewal is unconfirmed, or is confirmed and waits for `poll()` to return the record again.
    fn is_renewing(&self) -> bool {
        !self.renewed.is_empty() || self.pending.iter().any(|pending| pending.acquisition.has_renewals())
    }

    /// Moves acquisitions, which are whole batches, to `polled`. Returns whether they have any record, or the exception
    /// of a batch that could not be read.
    ///
    /// While records are being renewed, it takes only the renewed ones, without a limit. Otherwise it takes from
    /// `buffer` until it has `max.poll.records`.
    fn collect(&mut self) -> Result<bool, Exception> {
        let (queue, records_max) = if self.is_renewing() {
            (&mut self.renewed, usize::MAX)
        } else {
            (&mut self.buffer, usize::try_from(self.consumer.config.max_poll_records).unwrap_or(1))
        };

        let mut collected_count = 0;
        while let Some(mut next) = queue.pop_front() {
            let has_records = collected_count > 0;
            let next_count = next.deliveries().count();
            let exceeds_limit = collected_count >= records_max && next_count > 0;
            // An exception must not discard the records that have been collected, so it waits for the next poll.
            let defers_failure = has_records && next.failure.is_some();
            if exceeds_limit || defers_failure {
                queue.push_front(next);
                break;
            }

            let merge = merge_with_polled(&mut self.polled, &mut next);
            if merge == Merge::Conflict && has_records {
                queue.push_front(next);
                break;
            }

            collected_count += next_count;
            let failure = next.failure.take();
            // After a merge, `next` is empty, because its offsets are already in `polled`.
            if !next.is_empty() {
                self.polled.push(next);
            }
            if let Some(failure) = failure {
                return Err(failure);
            }
        }
        Ok(collected_count > 0)
    }

    fn end_poll(&mut self, outbox: &mut Outbox<'_>) {
        let Some(poll) = self.consumer.poll.take() else { return };

        let (records, delivery_counts) = self.polled.iter().flat_map(Acquisition::deliveries).cloned().unzip();
        let batches = self
            .polled
            .iter_mut()
            .flat_map(|polled| std::mem::take(&mut polled.batches))
            .collect();
        let causes: Vec<_> = self
            .polled
            .iter()
            .map(|polled| polled.acquired_by)
            .chain([poll.called_by])
            .collect();

        outbox.reply(&causes, poll.call, Reply::Acquired { records, delivery_counts, batches });
    }

    /// Completes a `commitSync()` once its acknowledgements have all finished, or it has timed out. It succeeds only if
    /// the leaders have confirmed every one of them.
    pub(super) fn advance_commit(&mut self, outbox: &mut Outbox<'_>) {
        self.report_acknowledgements(outbox);
        let Some(commit) = &mut self.commit else { return };

        let kind = CommitKind::Sync(commit.call);
        let is_unfinished = self.pending.iter().any(|pending| pending.kind == kind);
        if is_unfinished {
            if !self.consumer.network.reached(commit.deadline_ms, outbox) {
                return;
            }

            // Only the call has timed out. The watcher gets the outcome of its acknowledgements later.
            let now_ms = outbox.at.now.wall_ms;
            let message = format!("ShareAcknowledgeSyncEvent was 0 ms past its expiration of {now_ms}");
            commit.failure = Some(timeout(message));
        }

        outbox.reply(&[commit.called_by], commit.call, commit.failure.take().map_or(Reply::Done, Reply::Failed));
        self.commit = None;
    }

    /// Starts `close()`. Unlike `poll()`, it does not accept the polled records implicitly. The end of a session
    /// releases the records that are not acknowledged.
    fn start_close(&mut self, call: CallId, timeout_ms: i64, outbox: &mut Outbox<'_>) -> Started {
        self.end_poll(outbox);
        self.needs_records = false;
        self.queue_acknowledged(CommitKind::WithFetch, outbox);

        let close = BlockingCall::new(call, timeout_ms.min(self.consumer.config.connection.request_timeout_ms), outbox);
        if let Some(commit) = &mut self.commit {
            commit.deadline_ms = commit.deadline_ms.min(close.deadline_ms);
        }
        self.close = Some(close);
        Ok(None)
    }

    /// Starts to leave the group once the sessions have ended. Returns whether it did.
    pub(super) fn advance_close(&mut self, outbox: &mut Outbox<'_>) -> bool {
        let Some(BlockingCall { call, deadline_ms, .. }) = self.close else { return false };

        let network = &mut self.consumer.network;
        let now_ms = outbox.now_ms();
        let is_reachable = |node| network.metadata.nodes().contains_key(&node) && !network.is_disconnected(node);
        let is_busy = self.commit.is_some()
            || self
                .sessions
                .iter()
                .any(|session| session.in_flight || (session.is_open() && is_reachable(session.node)));
        if is_busy && !network.reached(deadline_ms, outbox) {
            return false;
        }

        self.close = None;
        self.consumer
            .with_group(outbox, |group, cx| group.begin_leave(call, LeaveKind::Close, deadline_ms - now_ms, cx));
        true
    }
}

/// The result of [`merge_with_polled`].
#[derive(PartialEq, Eq)]
enum Merge {
    /// The offsets have moved to the polled acquisition of their partition.
    Merged,
    /// Nothing of the partition has been polled.
    NewPartition,
    /// The offsets are out of order, as after an expired lock, or come from another leader. They wait for the next
    /// poll, unless this poll has no record yet.
    Conflict,
}

/// Tries to move the offsets of `next` to the latest acquisition of the same partition in `polled`.
fn merge_with_polled(polled: &mut [Acquisition], next: &mut Acquisition) -> Merge {
    let same_partition = polled
        .iter_mut()
        .rfind(|earlier| earlier.source.partition == next.source.partition);
    let Some(earlier) = same_partition else { return Merge::NewPartition };

    let is_merged = earlier.try_append(next);
    if is_merged { Merge::Merged } else { Merge::Conflict }
}
