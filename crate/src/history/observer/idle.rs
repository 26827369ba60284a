//! Why a consumer has nothing to read, or a producer cannot send.

use serde::Serialize;

use super::Observer;
use crate::client::{ConsumerState, Stall, topics};
use crate::experiment::ClientKind;
use crate::history::state;
use crate::history::status::Status;
use crate::message::{Message, message};
use crate::node::{GroupState, Instant, TopicPartition};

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
            positions.iter().filter(|(of, _)| of.topic == *topic).map(|(of, _)| of.partition).collect()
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
    pub fn why_stalled(&self, client: usize, now: Instant) -> Option<Message> {
        let history = self.history.clients.get(client).filter(|_| self.client_status(client) == Status::Running)?;
        let blocked = |why: Message, limit_ms: i64| message!("stall-blocked", why, ms = limit_ms);
        Some(match self.snapshot.lab.running_client(client)?.stall(now)? {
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
                    (_, Some(error)) => message!("stall-error", error),
                    _ => message!("stall-no-response"),
                };
                message!("stall-unacknowledged", partition = topics::display(partition), why, ms = limit_ms)
            }
        })
    }

    /// `None` unless the client is a running consumer that has received nothing since it started, and will not by itself.
    pub fn why_idle(&self, client: usize) -> Option<Idle> {
        let history = self.history.clients.get(client).filter(|_| self.client_status(client) == Status::Running)?;
        if history.records.received.last().is_some_and(|record| record.restarts == history.restarts) {
            return None;
        }
        match self.snapshot.lab.experiment().clients.get(client)?.kind {
            ClientKind::ShareConsumer => self.why_share_consumer_idle(client),
            _ => self.why_consumer_idle(client, self.snapshot.lab.consumer_state(client)?),
        }
    }

    fn why_consumer_idle(&self, client: usize, consumer: ConsumerState) -> Option<Idle> {
        let reads = Some(Subscription::of(&consumer));
        let (config, ConsumerState { topics, positions, paused, member_id, .. }) = (self.config(client), consumer);
        let group = config.get("group.id").map_or("", String::as_str);
        let mut partitions = self.history.partitions.keys().filter(|partition| topics.contains(&partition.topic));
        if !partitions.any(|partition| self.ends(partition).is_some_and(|(start, _, end)| start < end)) {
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
        let is_read_committed = config.get("isolation.level").is_some_and(|level| level == "read_committed");
        let (mut skipped, mut is_held_back) = (false, false);
        for (partition, position) in &positions {
            let ((start, stable, end), position) = (self.ends(partition)?, (*position)?);
            if position < if is_read_committed { stable } else { end } {
                return None;
            }
            (skipped, is_held_back) = (skipped || start < position, is_held_back || position < end);
        }
        let starts_at_end = config.get("auto.offset.reset").is_none_or(|reset| reset == "latest");
        let why = match (is_held_back, skipped) {
            (true, _) => return Some(message!("idle-open-transaction").into()),
            (_, false) => message!("idle-empty-partitions"),
            _ if starts_at_end && !self.has_group_received(group) => message!("idle-latest"),
            _ if member_id.is_some() => message!("idle-committed", group),
            _ => message!("idle-at-end"),
        };
        Some(Idle { why, reads })
    }

    fn why_share_consumer_idle(&self, client: usize) -> Option<Idle> {
        let group = self.group_of(client)?;
        let starts = group.offsets.iter().map(|offset| Some((offset.committed?, self.ends(&offset.partition)?)));
        let starts: Vec<_> = starts.collect::<Option<_>>()?;
        let why = if starts.is_empty() || starts.iter().any(|(start, (.., end))| start < end) {
            return None;
        } else if starts.iter().all(|(_, (start, _, end))| start == end) {
            no_records(group.offsets.first().map(|offset| &offset.partition.topic).into_iter())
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
        let stable = server.partition_transactions(topic, *partition).map(|known| known.last_stable_offset);
        Some((ends.log_start_offset, stable.unwrap_or(ends.high_watermark), ends.high_watermark))
    }

    fn has_group_received(&self, group: &str) -> bool {
        let mut clients = self.history.clients.iter().enumerate();
        clients.any(|(client, history)| {
            !history.records.received.is_empty() && self.config(client).get("group.id").is_some_and(|id| id == group)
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
