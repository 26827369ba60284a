//! Why a consumer has nothing to read, for example because it started at the end of the log.
//!
//! Each reason is a [`Message`] for the user, whose text is under its id in `messages/en/view.ftl`. The reasons that
//! depend on a partition's offsets come from `readable.rs`, and those about a missing assignment from `unassigned.rs`.

use serde::Serialize;

use super::Observer;
use super::readable::ReachedEnd;
use crate::basics::message::{Message, ids, message};
use crate::basics::ordered::BTreeSet;
use crate::kafka::client::{ConsumerState, StartCause, topics};
use crate::kafka::tools::Tool;
use crate::presentation::history::accumulated::ClientRef;
use crate::presentation::history::state;
use crate::protocol::node::pattern::whole_name_regex;
use crate::protocol::node::{TopicPartition, re2};

pub(crate) struct IdleReason {
    pub why: Message,
    /// Where the consumer waits for records. `None` if new records would not reach it.
    pub subscription: Option<Subscription>,
}

impl IdleReason {
    /// The reason of a consumer that would get a new record.
    fn waiting(why: Message, subscription: Subscription) -> IdleReason {
        IdleReason { why, subscription: Some(subscription) }
    }

    /// The reason of a consumer that would not get a new record.
    fn blocked(why: Message) -> IdleReason {
        IdleReason { why, subscription: None }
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

impl Subscription {
    pub(crate) fn of(ConsumerState { topics, pattern, positions, .. }: &ConsumerState) -> Subscription {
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
    /// Like [`Observer::why_without_records`], but only if the user should be told. Once a consumer has received
    /// records, it is normal for it to reach the end of the log. Only two reasons are then unexpected: that it has no
    /// partition, and that an open transaction blocks it.
    pub(crate) fn why_unexpectedly_idle(&self, client_ref: ClientRef) -> Option<IdleReason> {
        if !self.has_received(client_ref) {
            return self.why_without_records(client_ref);
        }

        // This runs after each event of a consumer, so it avoids the full search if neither reason is possible.
        let consumer = self.running_client(client_ref)?.consumer_state()?;
        let may_be_unexpected = consumer.positions.is_empty() || consumer.is_read_committed;
        if !may_be_unexpected {
            return None;
        }

        let idle = self.why_without_records(client_ref)?;
        let is_unexpected = idle.why.has_any(ids!["idle-no-partition", "idle-open-transaction"]);
        is_unexpected.then_some(idle)
    }

    /// Why no record is available to a running consumer now. Returns `None` if one is, or if no reason can be proved.
    pub(crate) fn why_without_records(&self, client_ref: ClientRef) -> Option<IdleReason> {
        let client = self.running_client(client_ref)?;
        let consumer = client.any_consumer_state()?;
        if !consumer.is_subscribed() || consumer.is_leaving {
            return None;
        }

        // The brokers can also be real processes, whose logs cannot be read from here.
        let has_simulated_servers = state::servers(self.snapshot.lab).next().is_some();
        if !has_simulated_servers {
            return None;
        }
        if let Some(why) = self.why_no_broker(client_ref) {
            return Some(IdleReason::blocked(message!("idle-no-broker", why)));
        }

        if consumer.is_share {
            self.why_share_consumer_idle(client_ref, consumer.group.as_ref()?)
        } else {
            self.why_consumer_idle(client_ref, &consumer)
        }
    }

    /// Whether a consumer has received a record since its last restart.
    fn has_received(&self, client_ref: ClientRef) -> bool {
        let Some(history) = self.history_of(client_ref) else { return false };
        let last = history.records.received.last();
        last.is_some_and(|record| record.restarts == history.restarts)
    }

    /// A topic that matches the consumer's pattern, but that the consumer does not know of, because it evaluated the
    /// pattern on older metadata. Returns `None` before the first evaluation.
    pub(crate) fn undiscovered_topic(&self, consumer: &ConsumerState) -> Option<String> {
        if !consumer.has_matched_pattern {
            return None;
        }
        self.other_matching_topics(consumer).into_iter().next()
    }

    /// The topics that match the consumer's pattern, and that it has not subscribed to yet.
    fn other_matching_topics(&self, consumer: &ConsumerState) -> BTreeSet<String> {
        let Some(source) = &consumer.pattern else { return BTreeSet::new() };
        let is_other = |name: &&TopicPartition| !consumer.topics.contains(&name.topic);
        let others: Vec<_> = self.history.partitions.keys().filter(is_other).collect();
        if others.is_empty() {
            return BTreeSet::new();
        }

        // The client evaluates a pattern in Java's syntax, and the coordinator in that of RE2.
        let Ok(pattern) = whole_name_regex(source).or_else(|_| re2::compile(source)) else { return BTreeSet::new() };
        let is_match = |name: &&TopicPartition| pattern.is_match(&name.topic) && self.metadata(name).is_some();
        others
            .into_iter()
            .filter(is_match)
            .map(|name| name.topic.clone())
            .collect()
    }

    /// Why a consumer that is not a share consumer is idle. The reasons are tried from the most basic one on.
    fn why_consumer_idle(&self, client_ref: ClientRef, consumer: &ConsumerState) -> Option<IdleReason> {
        let waiting = |why| IdleReason::waiting(why, Subscription::of(consumer));
        if let Some(topic) = self.undiscovered_topic(consumer) {
            return Some(waiting(message!("idle-undiscovered", topic)));
        }

        let mut topics = self.other_matching_topics(consumer);
        topics.extend(consumer.topics.iter().cloned());
        let is_subscribed = |partition: &&TopicPartition| topics.contains(&partition.topic);
        let subscribed: Vec<_> = self.history.partitions.keys().filter(is_subscribed).collect();
        let assigned: Vec<_> = consumer.positions.iter().map(|(partition, _)| partition).collect();

        let are_all_paused = !assigned.is_empty() && consumer.paused == assigned.len();
        if are_all_paused {
            return Some(IdleReason::blocked(message!("idle-paused")));
        }
        if let Some(why) = self.why_unreadable(client_ref, &assigned) {
            return Some(IdleReason::blocked(why));
        }
        if let Some(why) = self.why_empty(&topics, &subscribed) {
            return Some(waiting(why));
        }
        if assigned.is_empty() {
            return Some(IdleReason::blocked(self.why_unassigned(client_ref, consumer, &subscribed)?));
        }

        Some(match self.reached_end(consumer)? {
            ReachedEnd::BeforeOpenTransaction => IdleReason::blocked(message!("idle-open-transaction")),
            ReachedEnd::OfEmptyPartitions => waiting(message!("idle-empty-partitions")),
            ReachedEnd::AfterRecords => waiting(self.why_past_records(client_ref, consumer)),
        })
    }

    /// Why a consumer's positions are past the records of its partitions. If it has received none of them, the reason
    /// is what chose its first position: `auto.offset.reset`, a committed offset or a seek.
    fn why_past_records(&self, client_ref: ClientRef, consumer: &ConsumerState) -> Message {
        if self.has_received(client_ref) {
            return message!("idle-reached-end");
        }

        let mut starts = consumer.starts.iter();
        let start_past_records = starts.find(|start| {
            let offsets = self.readable_offsets(&start.partition);
            offsets.is_some_and(|offsets| offsets.log_start < start.offset)
        });
        let group = consumer.group.as_deref().unwrap_or("");
        let is_tool = matches!(client_ref, ClientRef::ToolConsumer(_));
        // Only the console consumer has the option `--from-beginning`, which two of the messages mention.
        let has_from_beginning = self.running_tool(client_ref).is_some_and(Tool::is_console_consumer);
        match start_past_records.map(|start| start.cause) {
            Some(StartCause::NoOffset { is_latest: true }) if has_from_beginning => message!("idle-tool-latest"),
            Some(StartCause::NoOffset { is_latest: true }) => message!("idle-latest"),
            Some(StartCause::OutOfRange { is_latest: true }) => message!("idle-out-of-range"),
            Some(StartCause::Commit) if has_from_beginning => message!("idle-tool-committed", group),
            Some(StartCause::Commit) => message!("idle-committed", group),
            Some(_) if is_tool => message!("idle-tool-at-end"),
            Some(_) => message!("idle-at-end"),
            // The consumer has fetched its partitions from their starts, and yet no poll has returned a record. So with
            // read_committed, the records all belong to aborted transactions.
            None if consumer.is_read_committed => message!("idle-aborted"),
            None => message!("idle-reached-end"),
        }
    }

    /// Why a share consumer is idle. Returns `None` unless its group's start offset is at the end of every partition.
    fn why_share_consumer_idle(&self, client_ref: ClientRef, group: &str) -> Option<IdleReason> {
        let offsets = &self.group(group)?.offsets;
        let partitions: Vec<_> = offsets.iter().map(|offset| &offset.partition).collect();
        if partitions.is_empty() {
            return None;
        }
        if let Some(why) = self.why_unreadable(client_ref, &partitions) {
            return Some(IdleReason::blocked(why));
        }

        for offset in offsets {
            if offset.committed? < self.readable_offsets(&offset.partition)?.high_watermark {
                return None;
            }
        }

        let topics = partitions.iter().map(|partition| partition.topic.clone()).collect();
        let mut progress = self.history.shares.partitions.iter();
        let why = if let Some(why) = self.why_empty(&topics, &partitions) {
            why
        } else if progress.any(|share| share.group == group && share.has_finished_records()) {
            message!("idle-share-finished", group)
        } else {
            message!("idle-share-start", group)
        };

        let topics = topics::indexes_by_topic(partitions, |topic, indexes| (topic, indexes));
        Some(IdleReason::waiting(why, Subscription { topics, pattern: None, has_positions: true }))
    }
}
