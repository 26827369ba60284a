//! Open transactions that block readers, and fenced producers.
//!
//! A fetch that stops at the last stable offset begins a [`Block`], and a fetch with another last stable offset ends
//! it. A block that lasts for [`BLOCKED_MAX`] is reported once. A fenced producer is reported as soon as it gets the
//! error.

use super::writes::Writes;
use super::{Context, Finding, FindingKind};
use crate::protocol::node::{Duration, Instant, Note, Observation, TopicPartition};
use crate::protocol::wire::ErrorCode;

/// Every transaction blocks readers briefly, so only a longer block than this is reported. The value is the
/// `transaction.timeout.ms` of Kafka Streams.
const BLOCKED_MAX: Duration = Duration::from_ms(10_000);

#[derive(Default)]
pub(super) struct Transactions {
    /// Each partition has at most one block.
    blocks: Vec<Block>,
}

/// A `read_committed` consumer has reached the last stable offset, and there are records beyond it.
struct Block {
    partition: TopicPartition,
    last_stable_offset: i64,
    group: Option<String>,
    /// When to report the block, or `None` once it is reported.
    deadline: Option<Instant>,
}

impl Block {
    /// Whether the leader's last stable offset has moved, or there is no leader. This looks at the leader's log,
    /// because a fetch session omits a partition whose offsets have not changed.
    fn has_ended(&self, cx: &Context<'_>) -> bool {
        let brokers = cx.lab.servers().values();
        // A replaced leader may not know of its successor yet, so several brokers can claim the partition.
        let leaders = brokers.filter_map(|broker| cx.led_by(*broker, &self.partition));
        leaders.map(|leader| leader.last_stable_offset()).max() != Some(self.last_stable_offset)
    }

    fn report(&mut self, cx: &mut Context<'_>, writes: &Writes) {
        self.deadline = None;
        let producer = writes.writer_at(&self.partition, self.last_stable_offset);
        cx.report(Finding {
            group: self.group.take(),
            partition: Some(self.partition.clone()),
            offset: Some(self.last_stable_offset),
            ..cx.finding(FindingKind::OpenTransaction, producer, 1)
        });
    }
}

impl Transactions {
    pub(crate) fn observe(&mut self, cx: &mut Context<'_>, note: &Note) {
        let Note::Observed(observation) = note else { return };
        match *observation {
            Observation::Error { client, error_code, .. }
                if matches!(ErrorCode(error_code), ErrorCode::PRODUCER_FENCED | ErrorCode::INVALID_PRODUCER_EPOCH) =>
            {
                cx.report(cx.finding(FindingKind::ProducerFenced, Some((cx.process, client)), 1));
            }
            Observation::Fetched {
                ref group,
                ref partition,
                next_offset,
                high_watermark,
                last_stable_offset,
                is_read_committed: true,
                ..
            } => {
                // The partition's block is over if the last stable offset has moved.
                self.blocks
                    .retain(|block| block.partition != *partition || block.last_stable_offset == last_stable_offset);

                let is_blocked = (last_stable_offset..high_watermark).contains(&next_offset);
                let is_known = self.blocks.iter().any(|block| block.partition == *partition);
                if is_blocked && !is_known {
                    let partition = partition.clone();
                    let group = group.clone();
                    let deadline = Some(cx.event.at + BLOCKED_MAX);
                    self.blocks
                        .push(Block { partition, last_stable_offset, group, deadline });
                }
            }
            _ => {}
        }
    }

    /// Reports the blocks whose deadline has passed, or forgets them if their transaction has ended.
    pub(crate) fn check_blocked_readers(&mut self, cx: &mut Context<'_>, writes: &Writes) {
        let mut remaining = Vec::new();
        for mut block in std::mem::take(&mut self.blocks) {
            if block.deadline.is_some_and(|deadline| deadline <= cx.event.at) {
                if block.has_ended(cx) {
                    continue;
                }
                block.report(cx, writes);
            }
            remaining.push(block);
        }
        self.blocks = remaining;
    }

    pub(crate) fn forget(&mut self, topic: &str) {
        self.blocks.retain(|block| block.partition.topic != topic);
    }
}
