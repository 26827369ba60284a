//! A snapshot of a consumer that the page displays: its topics, positions, group membership and timers.

use super::group::Group;
use super::{Consumer, StartCause};
use crate::basics::ordered::BTreeSet;
use crate::kafka::client::Timer;
use crate::kafka::client::config::{GroupProtocol, IsolationLevel};
use crate::protocol::node::TopicPartition;

pub(crate) struct ConsumerState {
    /// The topics that are subscribed or assigned.
    pub topics: BTreeSet<String>,
    pub pattern: Option<String>,
    /// Whether the consumer itself has matched `pattern` against its metadata. It is false before the first metadata,
    /// and if the coordinator evaluates the pattern.
    pub has_matched_pattern: bool,
    /// Each assigned partition, with its position once that is known.
    pub positions: Vec<(TopicPartition, Option<i64>)>,
    /// Where it began to read each partition that has a position.
    pub starts: Vec<Start>,
    /// How many of the assigned partitions are paused.
    pub paused: usize,
    pub group: Option<String>,
    /// The member id of a subscribed consumer. It is empty until the consumer has joined.
    pub member_id: Option<String>,
    pub is_share: bool,
    /// Whether it has `group.protocol=consumer`.
    pub uses_consumer_protocol: bool,
    pub is_read_committed: bool,
    pub has_polled: bool,
    /// Whether a Fetch request is in flight.
    pub is_fetching: bool,
    /// Whether `close()` or `unsubscribe()` is running, or the consumer is closed.
    pub is_leaving: bool,
    pub fetch_min_bytes: i32,
    /// The timer of the periodic auto-commit, if that is enabled.
    pub auto_commit: Option<Timer>,
    pub metadata_refresh: Timer,
}

impl ConsumerState {
    /// Whether it has a subscription, or partitions that it has assigned itself.
    pub(crate) fn is_subscribed(&self) -> bool {
        !self.topics.is_empty() || self.member_id.is_some()
    }
}

pub(crate) struct Start {
    pub partition: TopicPartition,
    pub offset: i64,
    pub cause: StartCause,
}

impl Consumer {
    pub(crate) fn state(&self) -> ConsumerState {
        let group = self.group().filter(|group| group.is_subscribed());
        let positions = self.subscription.partitions().into_iter().map(|partition| {
            let position = self
                .subscription
                .get(&partition)
                .and_then(|assigned| assigned.state.position());
            (partition, position.map(|position| position.offset))
        });
        let starts = self.subscription.in_order().iter().filter_map(|partition| {
            let assigned = self.subscription.get(partition)?;
            Some(Start { partition: partition.clone(), offset: assigned.start_offset?, cause: assigned.start_cause? })
        });
        let committing = self.group.as_ref().filter(|parts| parts.config.enable_auto_commit);
        let protocol = self.group.as_ref().map(|parts| parts.config.protocol);

        ConsumerState {
            topics: self.topics(),
            pattern: group.and_then(Group::pattern),
            has_matched_pattern: group.is_some_and(Group::has_matched_pattern),
            positions: positions.collect(),
            starts: starts.collect(),
            paused: self.subscription.paused().len(),
            group: self.group.as_ref().map(|parts| parts.config.group_id.clone()),
            member_id: group.map(|group| group.metadata().member_id),
            is_share: false,
            uses_consumer_protocol: protocol == Some(GroupProtocol::Consumer),
            is_read_committed: self.config.isolation_level == IsolationLevel::ReadCommitted,
            has_polled: self.has_polled,
            is_fetching: !self.fetching.is_empty(),
            is_leaving: self.closed || self.group().is_some_and(Group::is_leaving),
            fetch_min_bytes: self.config.fetch_min_bytes,
            auto_commit: committing.map(|parts| Timer {
                due_ms: parts.group.next_auto_commit_ms(),
                interval_ms: parts.config.auto_commit_interval_ms.into(),
            }),
            metadata_refresh: self.network.metadata.refresh_timer(),
        }
    }
}
