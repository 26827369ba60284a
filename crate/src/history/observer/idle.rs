//! Why a consumer has nothing to read.

use super::Observer;
use crate::client::ConsumerState;
use crate::experiment::ClientKind;
use crate::history::state;
use crate::history::status::Status;
use crate::message::{Message, message};
use crate::node::{GroupState, TopicPartition};

impl Observer<'_> {
    /// `None` unless the client is a running consumer that has received nothing since it started, and will not by itself.
    pub fn why_idle(&self, client: usize) -> Option<Message> {
        let history = self.history.clients.get(client).filter(|_| self.client_status(client) == Status::Running)?;
        if history.records.received.last().is_some_and(|record| record.restarts == history.restarts) {
            return None;
        }
        match self.snapshot.lab.experiment().clients.get(client)?.kind {
            ClientKind::ShareConsumer => self.why_share_consumer_idle(client),
            _ => self.why_consumer_idle(client, self.snapshot.lab.consumer_state(client)?),
        }
    }

    fn why_consumer_idle(&self, client: usize, consumer: ConsumerState) -> Option<Message> {
        let (config, ConsumerState { topics, positions, paused, member_id }) = (self.config(client), consumer);
        let group = config.get("group.id").map_or("", String::as_str);
        let mut partitions = self.history.partitions.keys().filter(|partition| topics.contains(&partition.topic));
        if !partitions.any(|partition| self.ends(partition).is_some_and(|(start, _, end)| start < end)) {
            return (!topics.is_empty() || member_id.is_some()).then(|| no_records(topics.iter()));
        } else if positions.is_empty() {
            let is_member = |id: &String| member_id.as_ref() == Some(id);
            let of = self.group(group).filter(|of| of.state == GroupState::Stable);
            let member = of.and_then(|of| of.members.iter().find(|member| is_member(&member.id)));
            return Some(match member.is_some_and(|member| member.target_assignment.is_empty()) {
                true => message!("idle-no-partition", group),
                false => message!("idle-joining", group),
            });
        } else if paused == positions.len() {
            return Some(message!("idle-paused"));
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
        Some(match (is_held_back, skipped) {
            (true, _) => message!("idle-open-transaction"),
            (_, false) => message!("idle-empty-partitions"),
            _ if starts_at_end && !self.has_group_received(group) => message!("idle-latest"),
            _ if member_id.is_some() => message!("idle-committed", group),
            _ => message!("idle-at-end"),
        })
    }

    fn why_share_consumer_idle(&self, client: usize) -> Option<Message> {
        let group = self.group_of(client)?;
        let starts = group.offsets.iter().map(|offset| Some((offset.committed?, self.ends(&offset.partition)?)));
        let starts: Vec<_> = starts.collect::<Option<_>>()?;
        if starts.is_empty() || starts.iter().any(|(start, (.., end))| start < end) {
            None
        } else if starts.iter().all(|(_, (start, _, end))| start == end) {
            Some(no_records(group.offsets.first().map(|offset| &offset.partition.topic).into_iter()))
        } else {
            Some(message!("idle-share-start", group = group.id))
        }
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
