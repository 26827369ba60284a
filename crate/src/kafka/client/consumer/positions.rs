//! Gives assigned partitions a position: the group's committed offset, or else the one that `auto.offset.reset`
//! selects.

use super::Consumer;
use super::subscription::{EARLIEST_TIMESTAMP, FetchState, LATEST_TIMESTAMP, StartCause};
use crate::kafka::client::config::OffsetReset;
use crate::kafka::client::exceptions::{illegal_state, timeout};
use crate::kafka::client::outbox::Outbox;
use crate::kafka::client::topics;
use crate::protocol::node::{CallId, EventId, Exception, InvalidOffset, Reply, TopicPartition};

/// A `position()` that has not returned.
#[derive(Debug, Clone)]
pub(super) struct PositionCall {
    pub call: CallId,
    pub partition: TopicPartition,
    pub timeout_ms: i64,
    pub deadline_ms: i64,
    pub called_by: EventId,
}

impl Consumer {
    /// Requests the missing positions, and validates the others. Returns whether a request was sent to a leader, or
    /// what the caller throws.
    pub(super) fn update_positions(&mut self, outbox: &mut Outbox<'_>) -> Result<bool, Exception> {
        self.check_failures()?;
        let has_group = self
            .with_group(outbox, |group, cx| group.initialize_positions(cx))
            .is_some();
        // In a group, a partition is reset only once it is known to have no committed offset.
        let needs_reset = if has_group { FetchState::NoCommittedOffset } else { FetchState::Initializing };
        let missing = self.subscription.in_state(needs_reset);

        let timestamp = self.reset_timestamp(outbox);
        let next_state = match timestamp {
            Some(timestamp) => FetchState::reset_to(timestamp),
            // There is no reset policy, so this call throws below. The next call checks the partitions again.
            None => FetchState::Initializing,
        };
        let cause = StartCause::NoOffset { is_latest: timestamp == Some(LATEST_TIMESTAMP) };
        for partition in &missing {
            let set_by = self
                .subscription
                .get(partition)
                .map_or(outbox.event(), |assigned| assigned.set_by);
            self.subscription.start(partition, next_state, cause, set_by);
        }

        if timestamp.is_none() && !missing.is_empty() {
            let message =
                format!("Undefined offset with no reset policy for partitions: {}", topics::display_all(&missing));
            let without_position = |partition| InvalidOffset { partition, position: None, divergent: None };
            self.invalid_offsets = missing.into_iter().map(without_position).collect();
            return Err(Exception::new("NoOffsetForPartitionException", message));
        }

        let has_validated = self.validate_positions(outbox);
        let has_reset = self.reset_positions(outbox);
        self.network.wake_at(self.subscription.next_retry_ms(outbox.now_ms()));
        Ok(has_validated || has_reset)
    }

    /// The ListOffsets timestamp for `auto.offset.reset`, unless that is `none`.
    pub(super) fn reset_timestamp(&self, outbox: &Outbox<'_>) -> Option<i64> {
        match (self.config.reset_by_duration_ms, self.config.auto_offset_reset) {
            (Some(duration_ms), _) => Some(outbox.at.now.wall_ms.saturating_sub(duration_ms).max(0)),
            (None, OffsetReset::Earliest) => Some(EARLIEST_TIMESTAMP),
            (None, OffsetReset::Latest) => Some(LATEST_TIMESTAMP),
            (None, OffsetReset::None) => None,
        }
    }

    pub(super) fn finish_position_calls(&mut self, outbox: &mut Outbox<'_>) {
        for waiting in std::mem::take(&mut self.position_calls) {
            match self.position(&waiting, outbox) {
                Ok(Some(offset)) => outbox.reply(&[waiting.called_by], waiting.call, Reply::Offset(offset)),
                Ok(None) => self.position_calls.push(waiting),
                Err(exception) => outbox.reply(&[waiting.called_by], waiting.call, Reply::Failed(exception)),
            }
        }
    }

    /// The result of a `position()`: the offset, or `None` while it is still being looked up.
    fn position(&mut self, waiting: &PositionCall, outbox: &mut Outbox<'_>) -> Result<Option<i64>, Exception> {
        if self.subscription.get(&waiting.partition).is_none() {
            return Err(illegal_state("You can only check the position for partitions assigned to this consumer."));
        }
        if let Some(position) = self.subscription.position(&waiting.partition) {
            return Ok(Some(position.offset));
        }
        if self.network.reached(waiting.deadline_ms, outbox) {
            return Err(timeout(format!(
                "Timeout of {}ms expired before the position for partition {} could be determined",
                waiting.timeout_ms,
                topics::display(&waiting.partition)
            )));
        }
        self.update_positions(outbox).map(|_| None)
    }
}
