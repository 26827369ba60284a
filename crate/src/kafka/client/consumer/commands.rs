//! The methods of KafkaConsumer: argument checks, and the calls that return at once.

use super::group::{CommitKind, CommittedCall, Group, LeaveKind};
use super::offsets::OffsetsCall;
use super::positions::PositionCall;
use super::subscription::{EARLIEST_TIMESTAMP, FetchState, LATEST_TIMESTAMP, Position, StartCause};
use super::{Consumer, PartitionsFor, Poll};
use crate::kafka::client::exceptions::{check_offsets, illegal_argument, illegal_state};
use crate::kafka::client::group_offsets::Offsets;
use crate::kafka::client::metadata::TopicScope;
use crate::kafka::client::outbox::Outbox;
use crate::kafka::client::topics;
use crate::protocol::node::{
    CallId, Command, Duration, Exception, Note, OffsetAndMetadata, Reply, SeekTo, SubscribeTo, TopicPartition,
};

/// The result of starting a call: the reply if the call returns at once, `None` if the reply comes later or the command
/// has none, or the exception that the call throws.
pub(super) type Started = Result<Option<Reply>, Exception>;

impl Consumer {
    pub(super) fn start_call(&mut self, call: CallId, command: Command, outbox: &mut Outbox<'_>) -> Started {
        self.start_timed_call(call, command, self.config.default_api_timeout_ms, outbox)
    }

    pub(super) fn start_timed_call(
        &mut self,
        call: CallId,
        command: Command,
        timeout_ms: i64,
        outbox: &mut Outbox<'_>,
    ) -> Started {
        match command {
            Command::ListenerReturned => {
                self.with_group(outbox, |group, cx| group.listener_returned(cx));
                Ok(None)
            }
            Command::Close { .. } | Command::Shutdown if self.closed => Ok(Some(Reply::Done)),
            _ if self.closed => Err(illegal_state("This consumer has already been closed.")),
            Command::Close { timeout } => self.close(call, millis(timeout), outbox),
            Command::Shutdown => {
                self.with_group(outbox, |group, _| group.remove_listener());
                self.close(call, i64::MAX, outbox)
            }
            Command::Unsubscribe => self.unsubscribe(call, outbox),
            Command::Subscribe { to, listener: has_listener } => self.subscribe(call, to, has_listener, outbox),
            Command::Assign { partitions } => self.assign(call, partitions, outbox),
            Command::Assignment => Ok(Some(Reply::Assignment(self.subscription.partitions()))),
            Command::GroupMetadata => Ok(Some(Reply::GroupMetadata(self.group().ok_or_else(no_group)?.metadata()))),
            Command::Poll { timeout } => self.start_poll(call, timeout, outbox),
            Command::Seek { partition, to } => self.seek(&partition, to, outbox),
            Command::Position { partition } => {
                let deadline_ms = outbox.now_ms().saturating_add(timeout_ms);
                let called_by = outbox.event();
                self.position_calls
                    .push(PositionCall { call, partition, timeout_ms, deadline_ms, called_by });
                Ok(None)
            }
            Command::CommitSync { offsets } => {
                self.commit(CommitKind::Sync(call), self.offsets_to_commit(offsets), timeout_ms, outbox)
            }
            Command::CommitAsync { offsets } => {
                self.commit(CommitKind::Async(call), self.offsets_to_commit(offsets), timeout_ms, outbox)
            }
            Command::Committed { partitions } => self.committed(CommittedCall { call, timeout_ms }, partitions, outbox),
            Command::BeginningOffsets { partitions } => {
                self.list_offsets(call, with_timestamp(partitions, EARLIEST_TIMESTAMP), timeout_ms, outbox)
            }
            Command::EndOffsets { partitions } => {
                self.list_offsets(call, with_timestamp(partitions, LATEST_TIMESTAMP), timeout_ms, outbox)
            }
            Command::OffsetsForTimes { timestamps } => self.offsets_for_times(call, timestamps, timeout_ms, outbox),
            Command::PartitionsFor { topic } => {
                self.network.metadata.add(&topic, outbox.now_ms());
                let deadline_ms = outbox.now_ms().saturating_add(timeout_ms);
                self.partitions_for
                    .push(PartitionsFor { call, topic, deadline_ms, called_by: outbox.event() });
                Ok(None)
            }
            Command::WithTimeout { timeout, command } => self.start_timed_call(call, *command, millis(timeout), outbox),
            Command::Wakeup { call: blocked } => self.wake_up(blocked, outbox),
            Command::SetPaused { partitions, paused } => self.set_paused(&partitions, paused),
            Command::Paused => Ok(Some(Reply::Assignment(self.subscription.paused()))),
            Command::Subscription => {
                let topics = self.group().into_iter().flat_map(Group::topics).cloned().collect();
                Ok(Some(Reply::Topics(topics)))
            }
            Command::Positions => {
                Ok(Some(Reply::CommittedOffsets(self.subscription.positions().into_iter().collect())))
            }
            Command::InvalidOffsets => Ok(Some(Reply::InvalidOffsets(self.invalid_offsets.clone()))),
            Command::Unread { positions, batches, .. } => self.unread(&positions, &batches, outbox),
            Command::WatchCommits => {
                self.with_group(outbox, |group, _| group.watch_commits(call))
                    .ok_or_else(no_group)?;
                Ok(None)
            }
            Command::WatchSkips => {
                self.skip_watcher = Some(call);
                Ok(None)
            }
            Command::TopicMetadata { topic } => Ok(self.start_metadata_call(call, topic, timeout_ms, outbox)),
            Command::SuspendNetwork(suspends) => {
                self.defers_network = suspends;
                Ok(None)
            }
            Command::CurrentLag { partition } => self.current_lag(partition, timeout_ms, outbox),
            Command::EnforceRebalance { reason } => self
                .with_group(outbox, |group, cx| group.enforce_rebalance(&reason, cx))
                .map(|()| Some(Reply::Done))
                .ok_or_else(|| illegal_state("Tried to force a rebalance but consumer does not have a group.")),
            Command::ExpireAutoCommit => {
                self.with_group(outbox, |group, cx| group.expire_auto_commit(cx));
                Ok(None)
            }
            _ => Err(illegal_state("Not a command for a consumer")),
        }
    }

    pub(super) fn api_deadline_ms(&self, outbox: &Outbox<'_>) -> i64 {
        outbox.now_ms().saturating_add(self.config.default_api_timeout_ms)
    }

    /// Fails if a `poll()`, `unsubscribe()` or `close()` is running. Only one of them runs at a time.
    fn check_idle(&self) -> Result<(), Exception> {
        if self.poll.is_some() || self.group().is_some_and(Group::is_leaving) {
            let message = "KafkaConsumer is not safe for multi-threaded access.".to_owned();
            return Err(Exception::new("ConcurrentModificationException", message));
        }
        Ok(())
    }

    pub(super) fn start_poll(&mut self, call: CallId, timeout: Duration, outbox: &Outbox<'_>) -> Started {
        if self.subscription.is_empty() && !self.group().is_some_and(Group::is_subscribed) {
            return Err(illegal_state("Consumer is not subscribed to any topics or assigned any partitions"));
        }
        self.check_idle()?;

        let deadline_ms = outbox.now_ms().saturating_add(millis(timeout));
        self.poll = Some(Poll { call, deadline_ms, called_by: outbox.event() });
        self.has_polled = true;
        Ok(None)
    }

    fn subscribe(&mut self, call: CallId, to: SubscribeTo, has_listener: bool, outbox: &mut Outbox<'_>) -> Started {
        // As in Kafka, subscribing to no topics unsubscribes.
        if self.group().is_some() && to == SubscribeTo::Topics(Vec::new()) {
            return self.unsubscribe(call, outbox);
        }
        let subscribed = self.with_group(outbox, |group, cx| group.subscribe(to, has_listener, cx));
        subscribed.unwrap_or_else(|| Err(no_group()))?;
        Ok(Some(Reply::Done))
    }

    fn assign(&mut self, call: CallId, partitions: Vec<TopicPartition>, outbox: &mut Outbox<'_>) -> Started {
        // In a group, assigning no partitions unsubscribes too.
        if self.group().is_some() && partitions.is_empty() {
            return self.unsubscribe(call, outbox);
        }

        if let Some(Err(exception)) = self.with_group(outbox, |group, cx| group.before_manual_assignment(cx)) {
            return Err(exception);
        }
        self.set_assignment(partitions, outbox);
        Ok(Some(Reply::Done))
    }

    fn set_assignment(&mut self, partitions: Vec<TopicPartition>, outbox: &Outbox<'_>) {
        self.subscription.assign(partitions, outbox.event());

        let topics = self.subscription.topics();
        self.network.metadata.set_scope(TopicScope::InUse);
        self.network.metadata.retain(&topics);
        for topic in &topics {
            self.network.metadata.add(topic, outbox.now_ms());
        }
    }

    fn unsubscribe(&mut self, call: CallId, outbox: &mut Outbox<'_>) -> Started {
        self.leave(call, LeaveKind::Unsubscribe, self.config.default_api_timeout_ms, outbox)
    }

    fn close(&mut self, call: CallId, timeout_ms: i64, outbox: &mut Outbox<'_>) -> Started {
        self.end_poll_empty(outbox);
        self.leave(call, LeaveKind::Close, timeout_ms, outbox)
    }

    /// Starts an `unsubscribe()` or `close()`.
    fn leave(&mut self, call: CallId, kind: LeaveKind, timeout_ms: i64, outbox: &mut Outbox<'_>) -> Started {
        // A listener may unsubscribe inside the `poll()` that has called it.
        let is_in_poll_listener = self.poll.is_some()
            && self
                .group()
                .is_some_and(|group| group.in_listener() && !group.is_leaving());
        if !is_in_poll_listener {
            self.check_idle()?;
        }

        if self.group().is_some() {
            // The call returns once the consumer has left its group.
            self.with_group(outbox, |group, cx| group.begin_leave(call, kind, timeout_ms, cx));
            return Ok(None);
        }

        self.finish_leave(call, kind, outbox);
        Ok(Some(Reply::Done))
    }

    /// The end of `unsubscribe()` or `close()`, once the consumer is in no group.
    pub(super) fn finish_leave(&mut self, call: CallId, kind: LeaveKind, outbox: &mut Outbox<'_>) {
        self.set_assignment(Vec::new(), outbox);
        self.buffer.clear();
        if kind == LeaveKind::Close {
            self.network.close(outbox);
            self.plugins.close(call, outbox);
            self.closed = true;
        }
    }

    fn offsets_to_commit(
        &self,
        offsets: Option<Vec<(TopicPartition, OffsetAndMetadata)>>,
    ) -> Result<Offsets, Exception> {
        let Some(offsets) = offsets else { return Ok(self.subscription.positions()) };
        check_offsets(&offsets).map(|()| offsets.into_iter().collect())
    }

    /// Starts a commit. `commitAsync()` returns at once, while `commitSync()` replies when the commit has finished.
    ///
    /// `offsets` is an error if they are invalid. That error is thrown here, because the reply depends on the call:
    /// `commitAsync()` throws with `Reply::Threw`, and `commitSync()` with `Reply::Failed`.
    pub(super) fn commit(
        &mut self,
        kind: CommitKind,
        offsets: Result<Offsets, Exception>,
        timeout_ms: i64,
        outbox: &mut Outbox<'_>,
    ) -> Started {
        let result = offsets.and_then(|offsets| {
            self.with_group(outbox, |group, cx| group.commit(kind, offsets, timeout_ms, cx))
                .ok_or_else(no_group)
        });
        match kind {
            CommitKind::Async(_) => Ok(Some(result.map_or_else(Reply::Threw, |()| Reply::Returned))),
            _ => result.map(|()| None),
        }
    }

    pub(super) fn committed(
        &mut self,
        call: CommittedCall,
        partitions: Vec<TopicPartition>,
        outbox: &mut Outbox<'_>,
    ) -> Started {
        self.with_group(outbox, |group, cx| group.committed(call, partitions, cx))
            .ok_or_else(no_group)?;
        Ok(None)
    }

    fn set_paused(&mut self, partitions: &[TopicPartition], paused: bool) -> Started {
        for partition in partitions {
            if !self.subscription.set_paused(partition, paused) {
                return Err(no_assignment(partition));
            }
        }
        Ok(Some(Reply::Done))
    }

    /// `currentLag()`. If the end offset is unknown, it requests the offset so that a later call can use it.
    fn current_lag(&mut self, partition: TopicPartition, timeout_ms: i64, outbox: &Outbox<'_>) -> Started {
        let assigned = self
            .subscription
            .get(&partition)
            .ok_or_else(|| no_assignment(&partition))?;
        let end = assigned.end_offset;
        let position = assigned.state.position();
        let lag = end
            .zip(position)
            .map(|(end, position)| end.saturating_sub(position.offset));

        // No call waits for this lookup. Its response only stores the end offset in the subscription.
        // The classic consumer tries only once, and so does nothing while it does not know the leader.
        let can_request = !self.is_single_threaded || self.network.metadata.leader(&partition).is_some();
        let wanted = vec![(partition, LATEST_TIMESTAMP)];
        let is_requested = self.offsets_calls.iter().any(|query| query.timestamps == wanted);
        if end.is_none() && can_request && !is_requested {
            self.list_offsets(CallId::NONE, wanted, timeout_ms, outbox)?;
        }
        Ok(Some(lag.map_or(Reply::Done, Reply::Offset)))
    }

    fn seek(&mut self, partition: &TopicPartition, to: SeekTo, outbox: &mut Outbox<'_>) -> Started {
        let state = match to {
            SeekTo::Offset(..0) => return Err(illegal_argument("seek offset must not be a negative number")),
            SeekTo::Offset(offset) => FetchState::Fetching(Position { offset, offset_epoch: None }),
            SeekTo::Committed(committed) => {
                self.network
                    .metadata
                    .observe_leader_epoch(partition, committed.leader_epoch);
                FetchState::unvalidated((&committed).into())
            }
            SeekTo::Beginning => FetchState::reset_to(EARLIEST_TIMESTAMP),
            SeekTo::End => FetchState::reset_to(LATEST_TIMESTAMP),
        };
        self.set_fetch_state(partition, state, outbox)
    }

    pub(super) fn set_fetch_state(
        &mut self,
        partition: &TopicPartition,
        state: FetchState,
        outbox: &mut Outbox<'_>,
    ) -> Started {
        if !self
            .subscription
            .start(partition, state, StartCause::Seek, outbox.event())
        {
            return Err(no_assignment(partition));
        }
        if let Some(Position { offset, .. }) = state.position() {
            outbox.note(&[], Note::PositionSet { partition: partition.clone(), offset });
        }
        Ok(Some(Reply::Done))
    }

    pub(super) fn offsets_for_times(
        &mut self,
        call: CallId,
        timestamps: Vec<(TopicPartition, i64)>,
        timeout_ms: i64,
        outbox: &Outbox<'_>,
    ) -> Started {
        if let Some((partition, time)) = timestamps.iter().find(|(_, time)| *time < 0) {
            let partition = topics::display(partition);
            return Err(illegal_argument(format!(
                "The target time for partition {partition} is {time}. The target time cannot be negative."
            )));
        }
        if timestamps.is_empty() {
            return Ok(Some(Reply::Timestamps(Vec::new())));
        }
        self.list_offsets(call, timestamps, timeout_ms, outbox)
    }

    pub(super) fn list_offsets(
        &mut self,
        call: CallId,
        timestamps: Vec<(TopicPartition, i64)>,
        timeout_ms: i64,
        outbox: &Outbox<'_>,
    ) -> Started {
        for (partition, _) in &timestamps {
            self.network.metadata.add(&partition.topic, outbox.now_ms());
        }
        self.offsets_calls
            .push(OffsetsCall::new(call, timestamps, timeout_ms, outbox));
        Ok(None)
    }
}

fn with_timestamp(partitions: Vec<TopicPartition>, timestamp: i64) -> Vec<(TopicPartition, i64)> {
    partitions
        .into_iter()
        .map(|partition| (partition, timestamp))
        .collect()
}

pub(super) fn millis(duration: Duration) -> i64 {
    i64::try_from(duration.as_ms()).unwrap_or(i64::MAX)
}

pub(super) fn no_assignment(partition: &TopicPartition) -> Exception {
    illegal_state(format!("No current assignment for partition {}", topics::display(partition)))
}

pub(super) fn no_group() -> Exception {
    let message = "To use the group management or offset commit APIs, you must provide a valid group.id in the \
                   consumer configuration.";
    Exception::new("InvalidGroupIdException", message.to_owned())
}
