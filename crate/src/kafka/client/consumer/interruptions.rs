//! What only a Java program needs of a call in progress: `wakeup()`, and the correction of a poll's result.

use super::Consumer;
use super::commands::Started;
use super::completed_fetch::CompletedFetch;
use super::fetcher::Collected;
use super::subscription::FetchState;
use crate::kafka::client::exceptions::wakeup;
use crate::kafka::client::outbox::Outbox;
use crate::protocol::node::{CallId, FetchedBatch, OffsetAndMetadata, Reply, TopicPartition};
use crate::protocol::wire::ErrorCode;

impl Consumer {
    /// `wakeup()`, for the call that is blocked.
    pub(super) fn wake_up(&mut self, blocked: CallId, outbox: &mut Outbox<'_>) -> Started {
        if self.cancel(blocked, outbox) {
            outbox.reply(&[], blocked, Reply::Failed(wakeup()));
        }
        self.with_group(outbox, |group, cx| group.cut_close_short(blocked, cx));
        Ok(None)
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
            outbox.reply(&[], watcher, Reply::CommittedOffsets(skipped_to));
        }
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
    pub(super) fn unread(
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
