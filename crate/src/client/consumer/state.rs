//! A snapshot of a consumer that the page displays: its topics, positions, group membership and timers.

use super::Consumer;
use super::group::Group;
use crate::client::Timer;
use crate::client::config::{IsolationLevel, OffsetReset};
use crate::node::TopicPartition;
use crate::ordered::BTreeSet;

pub(crate) struct ConsumerState {
    /// The topics that are subscribed or assigned.
    pub topics: BTreeSet<String>,
    pub pattern: Option<String>,
    /// Each assigned partition, with its position once that is known.
    pub positions: Vec<(TopicPartition, Option<i64>)>,
    /// How many of the assigned partitions are paused.
    pub paused: usize,
    pub group: Option<String>,
    /// The member id of a subscribed consumer. It is empty until the consumer has joined.
    pub member_id: Option<String>,
    pub is_read_committed: bool,
    /// `auto.offset.reset` is `latest`.
    pub starts_at_end: bool,
    pub fetch_min_bytes: i32,
    /// The timer of the periodic auto-commit, if that is enabled.
    pub auto_commit: Option<Timer>,
    pub metadata_refresh: Timer,
}

impl Consumer {
    pub fn state(&self) -> ConsumerState {
        let group = self.group().filter(|group| group.is_subscribed());
        let positions = self.subscription.partitions().into_iter().map(|partition| {
            let offset = self.subscription.position(&partition).map(|position| position.offset);
            (partition, offset)
        });
        let committing = self.group.as_ref().filter(|parts| parts.config.enable_auto_commit);

        ConsumerState {
            topics: self.topics(),
            pattern: group.and_then(Group::pattern),
            positions: positions.collect(),
            paused: self.subscription.paused().len(),
            group: self.group.as_ref().map(|parts| parts.config.group_id.clone()),
            member_id: group.map(|group| group.metadata().member_id),
            is_read_committed: self.config.isolation_level == IsolationLevel::ReadCommitted,
            starts_at_end: self.config.auto_offset_reset == OffsetReset::Latest && self.reset_by_duration_ms.is_none(),
            fetch_min_bytes: self.config.fetch_min_bytes,
            auto_commit: committing.map(|parts| Timer {
                due_ms: parts.group.next_auto_commit_ms(),
                interval_ms: parts.config.auto_commit_interval_ms.into(),
            }),
            metadata_refresh: self.network.metadata.refresh_timer(),
        }
    }
}
