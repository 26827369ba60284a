//! Why a consumer has nothing to read (it is *idle*), or why a producer cannot send (it is *stalled*).
//!
//! A [`Sender`] identifies any client, including a consumer. A *tool* is a console tool, such as the console consumer,
//! whose hints name its options.

use serde::Serialize;

use super::Observer;
use crate::client::{ConsumerState, Stall, topics};
use crate::history::accumulated::Sender;
use crate::history::state;
use crate::message::{Message, ids, message};
use crate::node::pattern::whole_name_regex;
use crate::node::{GroupState, Instant, TopicPartition, re2};
use crate::ordered::BTreeSet;
use crate::wire::ErrorCode;

pub(crate) struct Idle {
    pub why: Message,
    /// Where the consumer waits for records. `None` if new records would not reach it.
    pub reads: Option<Subscription>,
}

impl From<Message> for Idle {
    fn from(why: Message) -> Idle {
        Idle { why, reads: None }
    }
}

/// Where a consumer waits for records.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct Subscription {
    /// Each topic with its assigned partitions.
    topics: Vec<(String, Vec<i32>)>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pattern: Option<String>,
    /// Whether the consumer has partitions, and a position in each, so that it will not skip a new record.
    has_positions: bool,
}

/// The offsets that bound what a consumer can read of a partition.
struct ReadableOffsets {
    log_start: i64,
    last_stable: i64,
    high_watermark: i64,
}

impl ReadableOffsets {
    fn has_records(&self) -> bool {
        self.log_start < self.high_watermark
    }
}

/// The end of its partitions that a consumer has reached.
enum ReachedEnd {
    /// An open transaction keeps a `read_committed` consumer from reading further.
    BeforeOpenTransaction,
    /// None of the consumer's partitions has a record.
    OfEmptyPartitions,
    AfterRecords,
}

impl Subscription {
    pub fn of(ConsumerState { topics, pattern, positions, .. }: &ConsumerState) -> Subscription {
        let assigned = |topic: &String| {
            let partitions = positions.iter().map(|(partition, _)| partition);
            partitions
                .filter(|name| name.topic == *topic)
                .map(|name| name.partition)
                .collect()
        };
        Subscription {
            topics: topics.iter().map(|topic| (topic.clone(), assigned(topic))).collect(),
            pattern: pattern.clone(),
            has_positions: !positions.is_empty() && positions.iter().all(|(_, position)| position.is_some()),
        }
    }
}

impl Observer<'_> {
    /// Why the sends of a running producer make no progress, if they make none.
    pub fn why_stalled(&self, sender: Sender, now: Instant) -> Option<Message> {
        let history = self.history_of(sender)?;
        let blocked = |why: Message, limit_ms: i64| message!("stall-blocked", why, ms = limit_ms);
        Some(match self.running(sender)?.stall(now)? {
            Stall::Callback => message!("stall-callback"),
            Stall::UnknownTopic { topic, limit_ms } => blocked(message!("stall-topic", topic), limit_ms),
            Stall::UnknownPartition { topic, partition, count, limit_ms } => {
                blocked(message!("stall-partition", topic, partition, last = count - 1), limit_ms)
            }
            Stall::NoMetadata { topic, limit_ms } => blocked(message!("stall-metadata", topic), limit_ms),
            Stall::FullBuffer { limit_ms } => blocked(message!("stall-buffer"), limit_ms),
            Stall::Linger { limit_ms } => message!("stall-linger", ms = limit_ms),
            Stall::Unacknowledged { partition, last_partition, limit_ms } => {
                let why = match (last_partition, history.error) {
                    (Some(last), _) => message!("stall-partitioner", last),
                    (_, Some(error)) if error == ErrorCode::NOT_ENOUGH_REPLICAS.name() => message!("stall-min-isr"),
                    (_, Some(error)) => message!("stall-error", error),
                    _ => message!("stall-no-response"),
                };
                message!("stall-unacknowledged", partition = topics::display(partition), why, ms = limit_ms)
            }
        })
    }

    /// Why a running consumer gets no records. Returns `None` if records are available to it.
    ///
    /// A consumer that has already received records is expected to reach the end of the log. For such a consumer, only
    /// two reasons are returned: that it has no partition, and that an open transaction blocks it.
    pub fn why_idle(&self, sender: Sender) -> Option<Idle> {
        let history = self.history_of(sender)?;
        // Only the records since the consumer's last restart count.
        let has_received = history
            .records
            .received
            .last()
            .is_some_and(|record| record.restarts == history.restarts);

        let idle = self.why_without_records(sender)?;
        let is_unexpected = idle.why.has_any(ids!["idle-no-partition", "idle-open-transaction"]);
        if has_received && !is_unexpected {
            return None;
        }
        Some(idle)
    }

    /// Why no record is available to a running consumer now, whether or not it has received some before.
    pub fn why_without_records(&self, sender: Sender) -> Option<Idle> {
        let client = self.running(sender)?;
        match client.consumer_state() {
            Some(consumer) => self.why_consumer_idle(sender, consumer),
            None => self.why_share_consumer_idle(&client.share_consumer_state()?.group?),
        }
    }

    /// A topic that matches the consumer's pattern, and that it has not subscribed to yet.
    pub fn undiscovered_topic(&self, consumer: &ConsumerState) -> Option<&String> {
        let is_unknown = |name: &&TopicPartition| !consumer.topics.contains(&name.topic);
        let unknown: Vec<_> = self.history.partitions.keys().filter(is_unknown).collect();
        if unknown.is_empty() {
            return None;
        }

        let source = consumer.pattern.as_ref()?;
        // The state does not say whether the client (Java syntax) or the coordinator (RE2) evaluates the pattern, so
        // both syntaxes are tried.
        let pattern = whole_name_regex(source).or_else(|_| re2::compile(source)).ok()?;
        let found = unknown
            .into_iter()
            .find(|name| pattern.is_match(&name.topic) && self.readable_offsets(name).is_some())?;
        Some(&found.topic)
    }

    /// Why a consumer that is not a share consumer is idle. The reasons are tried from the most basic one on.
    fn why_consumer_idle(&self, sender: Sender, consumer: ConsumerState) -> Option<Idle> {
        let reads = Some(Subscription::of(&consumer));
        if let Some(topic) = self.undiscovered_topic(&consumer) {
            return Some(Idle { why: message!("idle-undiscovered", topic), reads });
        }
        if !state::servers(self.snapshot.lab).any(|(node, _)| self.is_up(node)) {
            return Some(message!("idle-no-broker").into());
        }

        if !self.has_records(&consumer.topics) {
            let is_subscribed = !consumer.topics.is_empty() || consumer.member_id.is_some();
            if !is_subscribed {
                return None;
            }
            return Some(Idle { why: no_records(consumer.topics.iter()), reads });
        }
        if consumer.positions.is_empty() {
            let group = consumer.group.as_deref().unwrap_or("");
            return Some(self.why_unassigned(group, consumer.member_id.as_ref()).into());
        }
        if consumer.paused == consumer.positions.len() {
            return Some(message!("idle-paused").into());
        }

        Some(match self.reached_end(&consumer)? {
            ReachedEnd::BeforeOpenTransaction => message!("idle-open-transaction").into(),
            ReachedEnd::OfEmptyPartitions => Idle { why: message!("idle-empty-partitions"), reads },
            ReachedEnd::AfterRecords => Idle { why: self.why_past_records(sender, &consumer), reads },
        })
    }

    /// Whether any partition of these topics has records.
    fn has_records(&self, topics: &BTreeSet<String>) -> bool {
        let mut partitions = self
            .history
            .partitions
            .keys()
            .filter(|partition| topics.contains(&partition.topic));
        partitions.any(|partition| {
            self.readable_offsets(partition)
                .is_some_and(|ends| ends.has_records())
        })
    }

    /// Where the consumer has stopped. Returns `None` unless it has reached the readable end of every partition.
    fn reached_end(&self, consumer: &ConsumerState) -> Option<ReachedEnd> {
        let mut has_passed_records = false;
        let mut is_blocked_by_transaction = false;
        for (partition, position) in &consumer.positions {
            let ends = self.readable_offsets(partition)?;
            let position = (*position)?;
            let readable_end = if consumer.is_read_committed { ends.last_stable } else { ends.high_watermark };
            if position < readable_end {
                return None;
            }
            has_passed_records |= ends.log_start < position;
            is_blocked_by_transaction |= position < ends.high_watermark;
        }

        Some(if is_blocked_by_transaction {
            ReachedEnd::BeforeOpenTransaction
        } else if has_passed_records {
            ReachedEnd::AfterRecords
        } else {
            ReachedEnd::OfEmptyPartitions
        })
    }

    /// Why a consumer's positions are past the records of its partitions.
    fn why_past_records(&self, sender: Sender, consumer: &ConsumerState) -> Message {
        let group = consumer.group.as_deref().unwrap_or("");
        let is_tool = matches!(sender, Sender::ToolConsumer(_));
        if consumer.starts_at_end && !self.has_group_received(group) {
            // `auto.offset.reset=latest` has skipped the existing records.
            if is_tool { message!("idle-tool-latest") } else { message!("idle-latest") }
        } else if consumer.member_id.is_some() {
            // The group's committed offsets are at the end.
            if is_tool { message!("idle-tool-committed", group) } else { message!("idle-committed", group) }
        } else if is_tool {
            message!("idle-tool-at-end")
        } else {
            message!("idle-at-end")
        }
    }

    /// Why a consumer has no partitions: its stable group has given it none, or it is still joining.
    fn why_unassigned(&self, group: &str, member_id: Option<&String>) -> Message {
        let stable = self.group(group).filter(|view| view.state == GroupState::Stable);
        let member = stable.and_then(|view| view.members.iter().find(|member| member_id == Some(&member.id)));
        if member.is_some_and(|member| member.target_assignment.is_empty()) {
            message!("idle-no-partition", group)
        } else {
            message!("idle-joining", group)
        }
    }

    /// Why a share consumer is idle. Returns `None` unless its group's start offset is at the end of every partition.
    fn why_share_consumer_idle(&self, group: &str) -> Option<Idle> {
        let group = self.group(group)?;
        if group.offsets.is_empty() {
            return None;
        }

        let mut are_logs_empty = true;
        for offset in &group.offsets {
            let start_offset = offset.committed?;
            let ends = self.readable_offsets(&offset.partition)?;
            if start_offset < ends.high_watermark {
                return None;
            }
            are_logs_empty &= ends.log_start == ends.high_watermark;
        }

        let why = if are_logs_empty {
            no_records(group.offsets.iter().take(1).map(|offset| &offset.partition.topic))
        } else {
            message!("idle-share-start", group = group.id)
        };

        let topics =
            topics::indexes_by_topic(group.offsets.iter().map(|offset| &offset.partition), |name, all| (name, all));
        Some(Idle { why, reads: Some(Subscription { topics, pattern: None, has_positions: true }) })
    }

    fn readable_offsets(&self, TopicPartition { topic, partition }: &TopicPartition) -> Option<ReadableOffsets> {
        let lab = self.snapshot.lab;
        let (node, ends) = state::latest_leader(lab, topic, *partition)?;
        let (_, server) = state::servers(lab).find(|(id, _)| *id == node)?;
        let transactions = server.partition_transactions(topic, *partition);
        Some(ReadableOffsets {
            log_start: ends.log_start_offset,
            last_stable: transactions.map_or(ends.high_watermark, |known| known.last_stable_offset),
            high_watermark: ends.high_watermark,
        })
    }

    fn has_group_received(&self, group: &str) -> bool {
        let mut clients = self.history.clients.iter().enumerate();
        self.history.groups_read_by_tools.contains(group)
            || clients.any(|(client, history)| {
                !history.records.received.is_empty()
                    && self.config(client).get("group.id").is_some_and(|id| id == group)
            })
    }
}

/// Says that the topics have no records. The list is empty for a pattern that matches nothing.
fn no_records<'a>(topics: impl Iterator<Item = &'a String>) -> Message {
    let topics: Vec<Message> = topics.map(|topic| Message::verbatim(format!("`{topic}`"))).collect();
    if topics.is_empty() {
        message!("idle-no-topic")
    } else {
        message!("idle-no-records", topics = Message::list(topics))
    }
}
