//! Why a consumer has nothing to read (it is *idle*).
//!
//! Each reason is a `Message` for the reader, whose text is under its id in `messages/en/view.ftl`. A *tool* is a
//! console tool, such as the console consumer. Its messages name its command-line options instead of settings.

use serde::Serialize;

use super::Observer;
use crate::basics::message::{Message, ids, message};
use crate::basics::ordered::BTreeSet;
use crate::kafka::client::{ConsumerState, StartCause, topics};
use crate::kafka::tools::Tool;
use crate::presentation::history::accumulated::ClientRef;
use crate::presentation::history::state::{self, GroupView};
use crate::protocol::node::pattern::whole_name_regex;
use crate::protocol::node::{GroupState, TopicPartition, re2};

pub(crate) struct IdleReason {
    pub why: Message,
    /// Where the consumer waits for records. `None` if new records would not reach it.
    pub subscription: Option<Subscription>,
}

impl From<Message> for IdleReason {
    fn from(why: Message) -> IdleReason {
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

/// The offsets that bound what a consumer can read of a partition.
struct ReadableOffsets {
    log_start: i64,
    last_stable: i64,
    high_watermark: i64,
    log_end: i64,
}

impl ReadableOffsets {
    fn has_records(&self) -> bool {
        self.log_start < self.high_watermark
    }
}

/// Why a consumer that has read all that it may read cannot go further.
enum ReachedEnd {
    /// An open transaction keeps a `read_committed` consumer from reading further.
    BeforeOpenTransaction,
    /// None of the consumer's partitions has a record.
    OfEmptyPartitions,
    /// The consumer's positions are past existing records, whether it has read them or started after them.
    AfterRecords,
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
    /// Why a running consumer gets no records. Returns `None` if records are available to it.
    ///
    /// A consumer that has already received records is expected to reach the end of the log. For such a consumer, only
    /// two reasons are returned: that it has no partition, and that an open transaction blocks it.
    pub(crate) fn why_unexpectedly_idle(&self, client_ref: ClientRef) -> Option<IdleReason> {
        if !self.has_received(client_ref) {
            return self.why_without_records(client_ref);
        }

        // This runs after each event of a consumer, so the common case, which has neither reason, ends early.
        let consumer = self.running_client(client_ref)?.consumer_state()?;
        if !consumer.positions.is_empty() && !consumer.is_read_committed {
            return None;
        }

        let idle = self.why_without_records(client_ref)?;
        let is_unexpected = idle.why.has_any(ids!["idle-no-partition", "idle-open-transaction"]);
        is_unexpected.then_some(idle)
    }

    /// Why no record is available to a running consumer now, whether or not it has received some before.
    pub(crate) fn why_without_records(&self, client_ref: ClientRef) -> Option<IdleReason> {
        let client = self.running_client(client_ref)?;
        let consumer = client.any_consumer_state()?;
        if !consumer.is_subscribed() || consumer.is_leaving {
            return None;
        }

        // No reason can be proved if the brokers are real processes, because only simulated servers' logs can be read.
        state::servers(self.snapshot.lab).next()?;
        if let Some(why) = self.why_no_broker(client_ref) {
            return Some(message!("idle-no-broker", why).into());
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
        let reads = Some(Subscription::of(consumer));
        if let Some(topic) = self.undiscovered_topic(consumer) {
            return Some(IdleReason { why: message!("idle-undiscovered", topic), subscription: reads });
        }

        let mut topics = self.other_matching_topics(consumer);
        topics.extend(consumer.topics.iter().cloned());
        let is_subscribed = |partition: &&TopicPartition| topics.contains(&partition.topic);
        let subscribed: Vec<_> = self.history.partitions.keys().filter(is_subscribed).collect();
        let assigned: Vec<_> = consumer.positions.iter().map(|(partition, _)| partition).collect();

        if assigned.is_empty() {
            if let Some(why) = self.why_empty(&topics, &subscribed) {
                return Some(IdleReason { why, subscription: reads });
            }
            return Some(self.why_unassigned(client_ref, consumer, &subscribed)?.into());
        }
        if consumer.paused == assigned.len() {
            return Some(message!("idle-paused").into());
        }
        if let Some(why) = self.why_unreadable(client_ref, &assigned) {
            return Some(why.into());
        }
        if let Some(why) = self.why_empty(&topics, &subscribed) {
            return Some(IdleReason { why, subscription: reads });
        }

        Some(match self.reached_end(consumer)? {
            ReachedEnd::BeforeOpenTransaction => message!("idle-open-transaction").into(),
            ReachedEnd::OfEmptyPartitions => IdleReason { why: message!("idle-empty-partitions"), subscription: reads },
            ReachedEnd::AfterRecords => {
                IdleReason { why: self.why_past_records(client_ref, consumer), subscription: reads }
            }
        })
    }

    /// Why one of a consumer's partitions cannot be read: it is unavailable, or none of its records is replicated.
    fn why_unreadable(&self, client_ref: ClientRef, partitions: &[&TopicPartition]) -> Option<Message> {
        partitions.iter().find_map(|name| {
            if let Some(why) = self.why_unavailable(client_ref, name) {
                return Some(message!("idle-unavailable", partition = topics::display(name), why));
            }

            let ends = self.readable_offsets(name)?;
            let is_unreplicated = !ends.has_records() && ends.high_watermark < ends.log_end;
            is_unreplicated.then(|| message!("idle-unreplicated", partition = topics::display(name)))
        })
    }

    /// The reason that the topics have no records, if the leaders of all their `partitions` show empty logs. `topics`
    /// is empty if a pattern matches nothing, which has a message of its own.
    fn why_empty(&self, topics: &BTreeSet<String>, partitions: &[&TopicPartition]) -> Option<Message> {
        let mut has_deleted_records = false;
        for partition in partitions {
            let Some(ends) = self.readable_offsets(partition) else {
                // The history still lists the partitions of a deleted topic.
                if self.metadata(partition).is_none() {
                    continue;
                }
                return None;
            };
            if ends.log_start < ends.log_end {
                return None;
            }
            has_deleted_records |= ends.log_start > 0;
        }

        if topics.is_empty() {
            return Some(message!("idle-no-topic"));
        }
        let topics = Message::list(
            topics
                .iter()
                .map(|topic| Message::verbatim(format!("`{topic}`")))
                .collect(),
        );
        Some(if has_deleted_records { message!("idle-deleted", topics) } else { message!("idle-no-records", topics) })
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

    /// Why a consumer's positions are past the records of its partitions. If it has received none of them, the reason
    /// is what chose its first position: `auto.offset.reset`, a committed offset or a seek.
    fn why_past_records(&self, client_ref: ClientRef, consumer: &ConsumerState) -> Message {
        if self.has_received(client_ref) {
            return message!("idle-reached-end");
        }

        let mut starts = consumer.starts.iter();
        let after_records = starts.find(|start| {
            let ends = self.readable_offsets(&start.partition);
            ends.is_some_and(|ends| ends.log_start < start.offset)
        });
        let group = consumer.group.as_deref().unwrap_or("");
        let is_tool = matches!(client_ref, ClientRef::ToolConsumer(_));
        // Only the console consumer has the option `--from-beginning`, which two of the messages mention.
        let has_from_beginning = self.is_console_consumer(client_ref);
        match after_records.map(|start| start.cause) {
            Some(StartCause::NoOffset { is_latest: true }) if has_from_beginning => message!("idle-tool-latest"),
            Some(StartCause::NoOffset { is_latest: true }) => message!("idle-latest"),
            Some(StartCause::OutOfRange { is_latest: true }) => message!("idle-out-of-range"),
            Some(StartCause::Commit) if has_from_beginning => message!("idle-tool-committed", group),
            Some(StartCause::Commit) => message!("idle-committed", group),
            Some(_) if is_tool => message!("idle-tool-at-end"),
            Some(_) => message!("idle-at-end"),
            // It has fetched its partitions from their starts, and yet no poll has returned a record.
            None if consumer.is_read_committed => message!("idle-aborted"),
            None => message!("idle-reached-end"),
        }
    }

    fn is_console_consumer(&self, client_ref: ClientRef) -> bool {
        self.running_tool(client_ref).is_some_and(Tool::is_console_consumer)
    }

    /// Why a consumer has none of its `subscribed` partitions. Before its first poll, it has not asked for any.
    fn why_unassigned(
        &self,
        client_ref: ClientRef,
        consumer: &ConsumerState,
        subscribed: &[&TopicPartition],
    ) -> Option<Message> {
        if !consumer.has_polled {
            return None;
        }

        let group = consumer.group.as_deref()?;
        if let Some(why) = self.why_no_coordinator(client_ref, group) {
            return Some(message!("idle-cannot-join", group, why));
        }

        Some(match self.group(group) {
            Some(view) if self.has_departed_member(view) => message!("idle-departed-member", group),
            Some(view) if is_left_out(view, consumer, subscribed) => message!("idle-no-partition", group),
            Some(view) if is_assigned_at_coordinator(view, consumer) => message!("idle-assignment-pending", group),
            _ => message!("idle-joining", group),
        })
    }

    /// Whether a group has more members than running consumers. That cannot be told if a real client may be a member.
    fn has_departed_member(&self, group: &GroupView) -> bool {
        let lab = self.snapshot.lab;
        let mut lanes = self.snapshot.diagram.lanes.iter();
        if lanes.any(|lane| lab.frame_observer(lane.process).is_some()) {
            return false;
        }

        let declared = (0..self.history.clients.len()).map(ClientRef::Declared);
        let tools = self.history.tools.iter().map(|tool| tool.client_ref());
        let consumers = declared
            .chain(tools)
            .filter_map(|client_ref| self.running_client(client_ref)?.consumer_state());
        let subscribers =
            consumers.filter(|consumer| consumer.member_id.is_some() && consumer.group.as_ref() == Some(&group.id));
        group.members.len() > subscribers.count()
    }

    /// Why a share consumer is idle. Returns `None` unless its group's start offset is at the end of every partition.
    fn why_share_consumer_idle(&self, client_ref: ClientRef, group: &str) -> Option<IdleReason> {
        let offsets = &self.group(group)?.offsets;
        let partitions: Vec<_> = offsets.iter().map(|offset| &offset.partition).collect();
        if partitions.is_empty() {
            return None;
        }
        if let Some(why) = self.why_unreadable(client_ref, &partitions) {
            return Some(why.into());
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

        let topics = topics::indexes_by_topic(partitions, |name, all| (name, all));
        Some(IdleReason { why, subscription: Some(Subscription { topics, pattern: None, has_positions: true }) })
    }

    /// The offsets of a partition on its current leader, if that has loaded its log.
    fn readable_offsets(&self, name: &TopicPartition) -> Option<ReadableOffsets> {
        let TopicPartition { topic, partition } = name;
        let lab = self.snapshot.lab;
        let (node, ends) = state::latest_leader(lab, topic, *partition)?;

        // A broker that is starting replays old metadata, in which it may lead a log that it has not loaded.
        let newest = self
            .history
            .partitions
            .get(name)
            .and_then(|known| known.leadership.as_ref());
        let is_former_leader = newest.is_some_and(|newest| newest.leader_epoch > ends.registration.leader_epoch);
        if is_former_leader || ends.active_segment.is_none() {
            return None;
        }

        let (_, server) = state::servers(lab).find(|(id, _)| *id == node)?;
        let transactions = server.partition_transactions(topic, *partition);
        Some(ReadableOffsets {
            log_start: ends.log_start_offset,
            last_stable: transactions.map_or(ends.high_watermark, |known| known.last_stable_offset),
            high_watermark: ends.high_watermark,
            log_end: ends.log_end_offset,
        })
    }
}

/// Whether a stable group has given all the `subscribed` partitions to other members than this consumer.
fn is_left_out(group: &GroupView, consumer: &ConsumerState, subscribed: &[&TopicPartition]) -> bool {
    let (own, others): (Vec<_>, Vec<_>) = group
        .members
        .iter()
        .partition(|member| Some(&member.id) == consumer.member_id.as_ref());
    let is_taken = |partition: &&TopicPartition| {
        others
            .iter()
            .any(|member| member.target_assignment.contains(partition))
    };
    group.state == GroupState::Stable && !own.is_empty() && subscribed.iter().all(is_taken)
}

/// Whether the coordinator lists partitions for this consumer. Its card shows those, even before it has taken them.
fn is_assigned_at_coordinator(group: &GroupView, consumer: &ConsumerState) -> bool {
    let mut members = group.members.iter();
    members.any(|member| Some(&member.id) == consumer.member_id.as_ref() && !member.assignment.is_empty())
}
