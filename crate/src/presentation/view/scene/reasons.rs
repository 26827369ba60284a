//! Explains what each client and log waits for, so that the reader can tell why nothing happens. Only a *live* run,
//! such as the playground's, shows these reasons.
//!
//! A [`WaitReason`] is one sentence on a topic, or on a client's *card*, which is its box in the cluster view. It can have
//! *levels*, each of which compares a value with the setting that ends the wait, such as a batch's age with
//! `linger.ms`. The first reason that applies is shown.

use serde::Serialize;

use super::TopicFilter;
use super::gauges::{self, Gauge, Level, elapsed, level};
use crate::basics::message::{Message, message};
use crate::kafka::broker::replica::CleanupWait;
use crate::kafka::client::{ConsumerState, Stall, Timer, topics};
use crate::kafka::tools::Tool;
use crate::presentation::history::accumulated::{ClientRef, TrackedSend};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::state::{latest_leader, servers};
use crate::presentation::history::status::ProcessStatus;
use crate::protocol::node::{GroupState, Instant, TopicPartition};
use crate::simulator::experiment::Detail;

/// A metadata refresh that is due sooner than this gets no reason, because the wait is about to end.
const REFRESH_MS_MIN: i64 = 1_000;
/// A retention that is longer than this gets no reason, because no reader would wait for it.
const RETENTION_MS_MAX: i64 = 3_600_000;
/// After this many keyless records in a row have gone to one partition, the sticky partitioner is explained.
const STICKY_RECORDS_MIN: usize = 3;

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct WaitReason {
    /// The name of a client's card, or of a topic.
    subject: String,
    is_topic: bool,
    why: Message,
    bytes: Vec<Level>,
    #[serde(skip_serializing_if = "Option::is_none")]
    ms: Option<Level>,
}

/// These constructors leave the subject empty. [`all`] fills it in.
impl WaitReason {
    /// A reason without levels of bytes. `ms` is its level of time, if it has one.
    fn timed(why: Message, ms: Option<Level>) -> WaitReason {
        WaitReason { subject: String::new(), is_topic: false, why, bytes: Vec::new(), ms }
    }

    /// A reason that takes its levels from a gauge (see `gauges`). Without a gauge, it has none.
    fn gauged(why: Message, gauge: Option<Gauge>) -> WaitReason {
        match gauge {
            Some(gauge) => WaitReason { bytes: gauge.bytes, ..WaitReason::timed(why, gauge.ms) },
            None => WaitReason::timed(why, None),
        }
    }
}

/// The reasons of a scene, with at most one for each card and each topic.
pub(super) fn all(
    observer: &Observer<'_>,
    cards: &[(&String, ClientRef)],
    is_drawn: TopicFilter<'_>,
) -> Vec<WaitReason> {
    let finder = Finder { observer, is_drawn, now: observer.snapshot.lab.world().now() };
    let mut reasons = Vec::new();
    for (name, client_ref) in cards {
        // A client that has ended keeps the reason that it had last.
        let reason = match observer.last_reason_if_ended(*client_ref) {
            Some(why) => Some(WaitReason::timed(why, None)),
            None => finder
                .of_consumer(*client_ref)
                .or_else(|| finder.of_producer(*client_ref)),
        };
        reasons.extend(reason.map(|reason| WaitReason { subject: name.to_string(), ..reason }));
    }

    for partition in observer.history.partitions.keys() {
        // The partitions of one topic are consecutive.
        let has_reason = reasons
            .last()
            .is_some_and(|last| last.is_topic && last.subject == partition.topic);
        if is_drawn(&partition.topic)
            && !has_reason
            && let Some(reason) = finder.of_log(partition)
        {
            reasons.push(WaitReason { subject: partition.topic.clone(), is_topic: true, ..reason });
        }
    }
    reasons
}

struct Finder<'a, 'b> {
    observer: &'a Observer<'b>,
    is_drawn: TopicFilter<'a>,
    now: Instant,
}

impl Finder<'_, '_> {
    fn partition_count(&self, topic: &str) -> i32 {
        self.observer
            .logs()
            .partitions
            .keys()
            .filter(|partition| partition.topic == topic)
            .count() as i32
    }

    /// A reason with the time until the client's next metadata refresh, unless that refresh is imminent.
    fn until_refresh(&self, why: Message, refresh: Timer) -> Option<WaitReason> {
        let now_ms = (self.now.0 / 1000).cast_signed();
        if refresh.due_ms <= now_ms + REFRESH_MS_MIN {
            return None;
        }
        Some(WaitReason::timed(why, Some(elapsed("metadata.max.age.ms", refresh, self.now))))
    }

    /// The reason why a consumer gets no records.
    fn of_consumer(&self, client_ref: ClientRef) -> Option<WaitReason> {
        let observer = self.observer;
        // A share consumer has no `consumer_state`, and only the reasons of `idle` apply to it.
        let Some(consumer) = observer.running_client(client_ref)?.consumer_state() else {
            return self.idle(client_ref);
        };
        if consumer.is_leaving {
            return None;
        }
        if let Some(topic) = observer.undiscovered_topic(&consumer) {
            return self.until_refresh(message!("idle-undiscovered", topic), consumer.metadata_refresh);
        }
        self.unassigned(&consumer)
            .or_else(|| self.idle(client_ref))
            .or_else(|| self.held_fetch(client_ref, &consumer))
    }

    /// The reason why a consumer has nothing to read, such as that it has no partition.
    fn idle(&self, client_ref: ClientRef) -> Option<WaitReason> {
        let idle = self.observer.why_unexpectedly_idle(client_ref)?;
        Some(WaitReason::timed(idle.why, None))
    }

    /// The reason why a stable classic group has not assigned a new partition: its members have not refreshed their
    /// metadata yet. In any other kind of group, the broker assigns new partitions itself.
    fn unassigned(&self, consumer: &ConsumerState) -> Option<WaitReason> {
        let group = self.observer.group(consumer.group.as_ref()?)?;
        let is_stable_classic = group.protocol == "classic" && group.state == GroupState::Stable;
        let is_member = group
            .members
            .iter()
            .any(|member| Some(&member.id) == consumer.member_id.as_ref());
        if !is_stable_classic || !is_member {
            return None;
        }

        let all_partitions = self.observer.logs().partitions.keys();
        let subscribed = all_partitions.filter(|partition| consumer.topics.contains(&partition.topic));
        let mut unassigned = subscribed.filter(|partition| {
            group
                .members
                .iter()
                .all(|member| !member.assignment.contains(partition))
        });

        let first = topics::display(unassigned.next()?);
        let partitions = match unassigned.next_back() {
            Some(last) => format!("{first} … {}", topics::display(last)),
            None => first,
        };
        self.until_refresh(message!("reason-unassigned", partitions), consumer.metadata_refresh)
    }

    /// The reason of a consumer that has records to read, while `fetch.min.bytes` holds its fetch back.
    fn held_fetch(&self, client_ref: ClientRef, consumer: &ConsumerState) -> Option<WaitReason> {
        let is_behind = |(partition, position): &(TopicPartition, Option<i64>)| {
            let log = self.observer.logs().partitions.get(partition);
            let has_unread = log
                .zip(*position)
                .is_some_and(|(log, position)| position < log.reference_replica().high_watermark);
            has_unread && self.observer.why_unavailable(client_ref, partition).is_none()
        };
        let is_held = consumer.fetch_min_bytes > 1 && consumer.is_fetching && consumer.positions.iter().any(is_behind);
        if !is_held {
            return None;
        }

        let gauge =
            if let ClientRef::Declared(client) = client_ref { gauges::fetch(self.observer, client) } else { None };
        Some(WaitReason::gauged(message!("reason-fetch-wait"), gauge))
    }

    /// The reason of a producer: its sends are stalled, or it does not know of new partitions yet, or the sticky
    /// partitioner keeps choosing one partition.
    fn of_producer(&self, client_ref: ClientRef) -> Option<WaitReason> {
        let observer = self.observer;
        let client = observer.running_client(client_ref);
        if let Some(why) = observer.why_stalled(client_ref, self.now) {
            let lingers = matches!(client?.stall(self.now), Some(Stall::Linger { .. }));
            let gauge = if lingers { gauges::of_producer(observer, client_ref, Detail::Batching) } else { None };
            return Some(WaitReason::gauged(why, gauge));
        }

        let newest_first = observer.history.sends.retained().iter().rev();
        let own_sends = newest_first.filter(|send| send.sender == Some(client_ref));
        let newest_sends = Vec::from_iter(own_sends.take(STICKY_RECORDS_MIN));
        // The remaining reasons are about the partition of the producer's last send.
        let partition = newest_sends.first()?.partition.as_ref()?;
        let topic = &partition.topic;
        if !(self.is_drawn)(topic) {
            return None;
        }

        let partition_count = self.partition_count(topic);
        let producer = client.and_then(|client| client.producer_state(topic, self.now));
        if let Some(producer) = &producer
            && let Some(known_count) = producer.partition_count
            && known_count < partition_count
        {
            let why = message!("reason-stale-producer", topic, count = partition_count, known = known_count);
            return self.until_refresh(why, producer.metadata_refresh);
        }

        // The sticky partitioner needs no explanation if it has no choice, or if the producer has no sticky partition.
        let has_choice = partition_count > 1;
        let lacks_sticky_partition = producer.is_some_and(|producer| producer.sticky.is_none());
        // The real kcat changes its partition by time, and so the explanation would be false.
        let is_kcat = observer.running_tool(client_ref).is_some_and(Tool::is_kcat);
        if !has_choice || lacks_sticky_partition || is_kcat {
            return None;
        }

        let sticky_count = newest_sends
            .iter()
            .filter(|send| is_sticky_send(send, partition))
            .count();
        if sticky_count < STICKY_RECORDS_MIN {
            return None;
        }

        let why = message!("reason-sticky", partition = topics::display(partition));
        Some(WaitReason::gauged(why, gauges::of_producer(observer, client_ref, Detail::Partitioner)))
    }

    /// The reason why retention or compaction has not yet removed records from a partition's log.
    fn of_log(&self, TopicPartition { topic, partition }: &TopicPartition) -> Option<WaitReason> {
        let lab = self.observer.snapshot.lab;
        let (leader, _) = latest_leader(lab, topic, *partition)?;
        if self.observer.node_status(leader)? != ProcessStatus::Running {
            return None;
        }

        let (_, server) = servers(lab).find(|(node, _)| *node == leader)?;
        let clock = lab.world().clock(*lab.servers().get(&leader)?);

        Some(match server.cleanup_wait(topic, *partition, clock)? {
            CleanupWait::Check { setting, elapsed_ms, interval_ms } => {
                WaitReason::timed(message!("reason-retention-check"), Some(level(setting, elapsed_ms, interval_ms)))
            }
            CleanupWait::Age { retention_ms, .. } if retention_ms > RETENTION_MS_MAX => return None,
            CleanupWait::Age { age_ms, retention_ms } => {
                WaitReason::timed(message!("reason-retention-age"), Some(level("retention.ms", age_ms, retention_ms)))
            }
            CleanupWait::Size { bytes, excess_bytes } => WaitReason {
                // The log's size without its excess is the value of `retention.bytes`.
                bytes: vec![level("retention.bytes", bytes.cast_signed(), (bytes - excess_bytes).cast_signed())],
                ..WaitReason::timed(message!("reason-retention-size"), None)
            },
            CleanupWait::Roll => WaitReason::timed(message!("reason-active-segment"), None),
        })
    }
}

/// Whether the sticky partitioner has chosen `partition` for this send. It chooses for the sends that have neither a
/// key nor an explicit partition.
fn is_sticky_send(send: &TrackedSend, partition: &TopicPartition) -> bool {
    send.key.is_none() && !send.has_explicit_partition && send.partition.as_ref() == Some(partition)
}
