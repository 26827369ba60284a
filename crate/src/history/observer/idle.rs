//! Why a consumer has nothing to read, or a producer cannot send.

use serde::Serialize;

use super::Observer;
use crate::client::{ConsumerState, Stall, topics};
use crate::history::accumulated::Sender;
use crate::history::state;
use crate::message::{Message, ids, message};
use crate::node::pattern::whole_name_regex;
use crate::node::{GroupState, Instant, TopicPartition, re2};
use crate::wire::ErrorCode;

pub(crate) struct Idle {
    pub why: Message,
    /// `None` if new records would not reach it.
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
    /// Each with its assigned partitions.
    topics: Vec<(String, Vec<i32>)>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pattern: Option<String>,
    /// It has partitions, and a position in each, so it will not skip a new record.
    has_positions: bool,
}

impl Subscription {
    fn of(ConsumerState { topics, pattern, positions, .. }: &ConsumerState) -> Subscription {
        let assigned = |topic: &String| {
            positions
                .iter()
                .filter(|(of, _)| of.topic == *topic)
                .map(|(of, _)| of.partition)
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
    /// `None` unless the client is a running producer whose sends make no progress.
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

    /// `None` unless the client is a running consumer that gets no records, and will not by itself. Once it has received
    /// some, being at the end of the log needs no reason.
    pub fn why_idle(&self, sender: Sender) -> Option<Idle> {
        let history = self.history_of(sender)?;
        let client = self.running(sender)?;
        let has_received = history
            .records
            .received
            .last()
            .is_some_and(|record| record.restarts == history.restarts);
        let idle = match client.consumer_state() {
            Some(consumer) => self.why_consumer_idle(sender, consumer),
            None => self.why_share_consumer_idle(&client.share_consumer_state()?.group?),
        };
        idle.filter(|idle| !has_received || idle.why.has_any(ids!["idle-no-partition", "idle-open-transaction"]))
    }

    /// One that matches its pattern, and that it has not subscribed to yet.
    pub fn undiscovered_topic(&self, consumer: &ConsumerState) -> Option<&String> {
        let mut unknown = self
            .history
            .partitions
            .keys()
            .filter(|it| !consumer.topics.contains(&it.topic))
            .peekable();
        unknown.peek()?;
        let source = consumer.pattern.as_ref()?;
        // The state does not say whether the client or the coordinator evaluates the pattern.
        let pattern = whole_name_regex(source).or_else(|_| re2::compile(source)).ok()?;
        unknown
            .find(|it| pattern.is_match(&it.topic) && self.ends(it).is_some())
            .map(|it| &it.topic)
    }

    fn why_consumer_idle(&self, sender: Sender, consumer: ConsumerState) -> Option<Idle> {
        let reads = Some(Subscription::of(&consumer));
        if let Some(topic) = self.undiscovered_topic(&consumer) {
            return Some(Idle { why: message!("idle-undiscovered", topic), reads });
        }
        let ConsumerState { topics, positions, paused, member_id, group, is_read_committed, starts_at_end, .. } =
            consumer;
        let group = group.as_deref().unwrap_or("");
        let is_tool = matches!(sender, Sender::ToolConsumer(_));
        let mut partitions = self
            .history
            .partitions
            .keys()
            .filter(|partition| topics.contains(&partition.topic));
        if !state::servers(self.snapshot.lab).any(|(node, _)| self.is_up(node)) {
            return Some(message!("idle-no-broker").into());
        } else if !partitions.any(|partition| self.ends(partition).is_some_and(|(start, _, end)| start < end)) {
            return (!topics.is_empty() || member_id.is_some()).then(|| Idle { why: no_records(topics.iter()), reads });
        } else if positions.is_empty() {
            let is_member = |id: &String| member_id.as_ref() == Some(id);
            let of = self.group(group).filter(|of| of.state == GroupState::Stable);
            let member = of.and_then(|of| of.members.iter().find(|member| is_member(&member.id)));
            return Some(match member.is_some_and(|member| member.target_assignment.is_empty()) {
                true => message!("idle-no-partition", group).into(),
                false => message!("idle-joining", group).into(),
            });
        } else if paused == positions.len() {
            return Some(message!("idle-paused").into());
        }
        let mut skipped = false;
        let mut is_held_back = false;
        for (partition, position) in &positions {
            let (start, stable, end) = self.ends(partition)?;
            let position = (*position)?;
            if position < if is_read_committed { stable } else { end } {
                return None;
            }
            skipped = skipped || start < position;
            is_held_back = is_held_back || position < end;
        }
        let why = match (is_held_back, skipped) {
            (true, _) => return Some(message!("idle-open-transaction").into()),
            (_, false) => message!("idle-empty-partitions"),
            _ if starts_at_end && !self.has_group_received(group) => match is_tool {
                true => message!("idle-tool-latest"),
                false => message!("idle-latest"),
            },
            _ if member_id.is_some() && is_tool => message!("idle-tool-committed", group),
            _ if member_id.is_some() => message!("idle-committed", group),
            _ if is_tool => message!("idle-tool-at-end"),
            _ => message!("idle-at-end"),
        };
        Some(Idle { why, reads })
    }

    fn why_share_consumer_idle(&self, group: &str) -> Option<Idle> {
        let group = self.group(group)?;
        let starts = group
            .offsets
            .iter()
            .map(|offset| Some((offset.committed?, self.ends(&offset.partition)?)));
        let starts: Vec<_> = starts.collect::<Option<_>>()?;
        let why = if starts.is_empty() || starts.iter().any(|(start, (.., end))| start < end) {
            return None;
        } else if starts.iter().all(|(_, (start, _, end))| start == end) {
            no_records(
                group
                    .offsets
                    .first()
                    .map(|offset| &offset.partition.topic)
                    .into_iter(),
            )
        } else {
            message!("idle-share-start", group = group.id)
        };
        let topics =
            topics::indexes_by_topic(group.offsets.iter().map(|offset| &offset.partition), |name, all| (name, all));
        Some(Idle { why, reads: Some(Subscription { topics, pattern: None, has_positions: true }) })
    }

    /// The log start offset, the last stable offset and the high watermark.
    fn ends(&self, TopicPartition { topic, partition }: &TopicPartition) -> Option<(i64, i64, i64)> {
        let lab = self.snapshot.lab;
        let (node, ends) = state::latest_leader(lab, topic, *partition)?;
        let (_, server) = state::servers(lab).find(|(id, _)| *id == node)?;
        let stable = server
            .partition_transactions(topic, *partition)
            .map(|known| known.last_stable_offset);
        Some((ends.log_start_offset, stable.unwrap_or(ends.high_watermark), ends.high_watermark))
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

/// A pattern that matches nothing has no topics.
fn no_records<'a>(topics: impl Iterator<Item = &'a String>) -> Message {
    let topics: Vec<Message> = topics.map(|topic| Message::verbatim(format!("`{topic}`"))).collect();
    if topics.is_empty() {
        message!("idle-no-topic")
    } else {
        message!("idle-no-records", topics = Message::list(topics))
    }
}
