//! Handles [`ExtendedCommand`]s for the consumer: the less common methods of KafkaConsumer, such as `pause()`,
//! `wakeup()` and `currentLag()`, and variants of the common ones with more detailed replies.

use super::Consumer;
use super::commands::{Started, millis, no_assignment, no_group};
use super::completed_fetch::CompletedFetch;
use super::fetcher::Collected;
use super::group::{CommitKind, CommittedCall, Group};
use super::subscription::{FetchState, LATEST_TIMESTAMP};
use crate::client::exceptions::{illegal_state, wakeup};
use crate::client::outbox::Outbox;
use crate::node::{CallId, ExtendedCommand, ExtendedReply, FetchedBatch, OffsetAndMetadata, Reply, TopicPartition};
use crate::wire::ErrorCode;

impl Consumer {
    pub(super) fn start_extended_call(
        &mut self,
        call: CallId,
        command: ExtendedCommand,
        timeout_ms: i64,
        outbox: &mut Outbox<'_>,
    ) -> Started {
        match command {
            ExtendedCommand::WithTimeout { timeout, command } => {
                self.start_timed_call(call, *command, millis(timeout), outbox)
            }
            ExtendedCommand::Wakeup { call: blocked } => {
                if self.cancel(blocked, outbox) {
                    outbox.reply(&[], blocked, Reply::Failed(wakeup()));
                }
                self.with_group(outbox, |group, cx| group.cut_close_short(blocked, cx));
                Ok(None)
            }
            ExtendedCommand::SetPaused { partitions, paused } => {
                for partition in &partitions {
                    if !self.subscription.set_paused(partition, paused) {
                        return Err(no_assignment(partition));
                    }
                }
                Ok(Some(Reply::Done))
            }
            ExtendedCommand::Paused => Ok(Some(Reply::Assignment(self.subscription.paused()))),
            ExtendedCommand::Subscription => {
                let topics = self.group().into_iter().flat_map(Group::topics).cloned().collect();
                Ok(Some(ExtendedReply::Topics(topics).into()))
            }
            ExtendedCommand::Positions => {
                Ok(Some(ExtendedReply::Offsets(self.subscription.positions().into_iter().collect()).into()))
            }
            ExtendedCommand::Seek { partition, to } => {
                self.network
                    .metadata
                    .observe_leader_epoch(&partition, to.leader_epoch);
                self.set_fetch_state(&partition, FetchState::unvalidated((&to).into()), outbox)
            }
            ExtendedCommand::InvalidOffsets => {
                Ok(Some(ExtendedReply::InvalidOffsets(self.invalid_offsets.clone()).into()))
            }
            ExtendedCommand::Unread { positions, batches, .. } => self.unread(&positions, &batches, outbox),
            ExtendedCommand::Commit { offsets, is_async } => {
                let kind = if is_async { CommitKind::Async(call) } else { CommitKind::Sync(call) };
                self.commit(kind, Ok(offsets.into_iter().collect()), timeout_ms, outbox)
            }
            ExtendedCommand::Committed { partitions } => {
                self.committed(CommittedCall { call, is_extended: true, timeout_ms }, partitions, outbox)
            }
            ExtendedCommand::WatchCommits => {
                self.with_group(outbox, |group, _| group.watch_commits(call))
                    .ok_or_else(no_group)?;
                Ok(None)
            }
            ExtendedCommand::WatchSkips => {
                self.skip_watcher = Some(call);
                Ok(None)
            }
            ExtendedCommand::OffsetsForTimes { timestamps } => {
                // Start the ordinary call, then mark it so that its reply includes timestamps and leader epochs.
                self.offsets_for_times(call, timestamps, timeout_ms, outbox)?;
                for query in self.offsets_calls.iter_mut().filter(|query| query.call == call) {
                    query.is_extended = true;
                }
                Ok(None)
            }
            ExtendedCommand::TopicMetadata { topic } => Ok(self.start_metadata_call(call, topic, timeout_ms, outbox)),
            ExtendedCommand::SuspendNetwork(suspends) => {
                self.defers_network = suspends;
                Ok(None)
            }
            ExtendedCommand::CurrentLag { partition } => self.current_lag(partition, timeout_ms, outbox),
            ExtendedCommand::EnforceRebalance { reason } => self
                .with_group(outbox, |group, cx| group.enforce_rebalance(&reason, cx))
                .map(|()| Some(Reply::Done))
                .ok_or_else(|| illegal_state("Tried to force a rebalance but consumer does not have a group.")),
            ExtendedCommand::ExpireAutoCommit => {
                self.with_group(outbox, |group, cx| group.expire_auto_commit(cx));
                Ok(None)
            }
            ExtendedCommand::WatchLog | ExtendedCommand::PrepareSend { .. } | ExtendedCommand::SendOffsets { .. } => {
                Err(illegal_state("Not a command for a consumer"))
            }
        }
    }

    /// Replies to `WatchSkips` if a poll has advanced in a partition of which it returns no record.
    pub(super) fn report_skips(&self, Collected { records, advanced, .. }: &Collected, outbox: &mut Outbox<'_>) {
        let Some(watcher) = self.skip_watcher else { return };

        let mut skipped_to = Vec::new();
        for partition in advanced {
            let has_records = records.iter().any(|record| record.partition == *partition);
            if !has_records && let Some(position) = self.subscription.position(partition) {
                skipped_to.push((partition.clone(), position.into()));
            }
        }
        if !skipped_to.is_empty() {
            outbox.reply(&[], watcher, ExtendedReply::Offsets(skipped_to).into());
        }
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

    /// Cancels a blocked call, and returns whether there was one. A request that has been sent still takes effect.
    fn cancel(&mut self, call: CallId, outbox: &mut Outbox<'_>) -> bool {
        self.poll.take_if(|poll| poll.call == call).is_some()
            || remove_first(&mut self.offsets_calls, |waiting| waiting.call == call)
            || remove_first(&mut self.position_calls, |waiting| waiting.call == call)
            || remove_first(&mut self.metadata_calls, |waiting| waiting.call == call)
            || self.with_group(outbox, |group, _| group.cancel(call)) == Some(true)
    }

    /// Takes back records that `poll()` has returned: moves each partition back to the given position, and puts its
    /// batches at the front of the buffer again. The loop runs in reverse, so that the partitions keep their order.
    fn unread(
        &mut self,
        positions: &[(TopicPartition, OffsetAndMetadata)],
        batches: &[FetchedBatch],
        outbox: &mut Outbox<'_>,
    ) -> Started {
        for (partition, position) in positions.iter().rev() {
            self.set_fetch_state(partition, FetchState::Fetching(position.into()), outbox)?;
            let batches = batches.iter().filter(|batch| batch.partition == *partition);
            let records = batches.flat_map(|batch| batch.bytes.iter().copied()).collect();
            let partition = partition.clone();
            let causes = [outbox.event(); 2];
            let fetch = CompletedFetch::new(partition, ErrorCode::NONE, position.offset, records, Vec::new(), causes);
            self.buffer.push_front(fetch);
        }
        Ok(Some(Reply::Done))
    }
}

/// Removes the first item that matches. Returns whether there was one.
fn remove_first<T>(items: &mut Vec<T>, matches: impl FnMut(&mut T) -> bool) -> bool {
    items.extract_if(.., matches).next().is_some()
}
