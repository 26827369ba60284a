//! Finds the sentence that explains a producer's surprising behaviour to a user. The first of these that applies is
//! shown:
//!
//! 1. Its sends are stalled, for example by `linger.ms`.
//! 2. Its metadata is stale, so it does not use a topic's new partitions yet.
//! 3. The sticky partitioner keeps sending keyless records to one partition.

use std::sync::Arc;

use super::Wait;
use crate::basics::message::{Message, message};
use crate::kafka::client::{Stall, topics};
use crate::kafka::tools::Tool;
use crate::presentation::history::accumulated::{ClientRef, TrackedSend};
use crate::presentation::history::observer::Observer;
use crate::presentation::view::scene::gauges::{batch_gauge, sticky_partition_gauge};
use crate::presentation::view::scene::selection::TopicFilter;
use crate::protocol::node::TopicPartition;

/// After this many keyless records in a row have gone to one partition, the sticky partitioner is explained.
const STICKY_RECORDS_MIN: usize = 3;

pub(super) fn producer_wait(
    observer: &Observer<'_>,
    client_ref: ClientRef,
    drawn_topics: TopicFilter<'_>,
) -> Option<Wait> {
    let now = observer.snapshot.lab.world().now();
    if let Some(why) = observer.why_stalled(client_ref, now) {
        return stalled_wait(observer, client_ref, why);
    }

    // The other two reasons are about the partition of the producer's last send.
    let partition = sends_newest_first(observer, client_ref).next()?.partition.as_ref()?;
    let topic = &partition.topic;
    if !drawn_topics.includes(topic) {
        return None;
    }

    let all_partitions = observer.logs().partitions.keys();
    let partition_count = all_partitions.filter(|other| other.topic == *topic).count() as i32;
    // A producer that has ended has no state. It skips these two checks, and can still get the last reason.
    let client = observer.running_client(client_ref);
    if let Some(producer) = client.and_then(|client| client.producer_state(topic, now)) {
        if let Some(known_count) = producer.partition_count
            && known_count < partition_count
        {
            let why = message!("reason-stale-producer", topic, count = partition_count, known = known_count);
            return Wait::until_refresh(observer, why, producer.metadata_refresh);
        }

        let has_sticky_partition = producer.sticky.is_some();
        if !has_sticky_partition {
            return None;
        }
    }

    if partition_count > 1 { sticky_wait(observer, client_ref, partition) } else { None }
}

/// Adds the batch's size and age to the reason of a stall, if the producer is waiting for `linger.ms`.
fn stalled_wait(observer: &Observer<'_>, client_ref: ClientRef, why: Message) -> Option<Wait> {
    let stall = observer
        .running_client(client_ref)?
        .stall(observer.snapshot.lab.world().now());
    let gauge = if matches!(stall, Some(Stall::Linger { .. })) { batch_gauge(observer, client_ref) } else { None };
    Some(Wait::with_gauge(why, gauge))
}

/// Explains the sticky partitioner, if it has chosen `partition` for each of the producer's last few sends.
fn sticky_wait(observer: &Observer<'_>, client_ref: ClientRef, partition: &TopicPartition) -> Option<Wait> {
    // The real kcat changes its partition by time, so the explanation would be false for it.
    if observer.running_tool(client_ref).is_some_and(Tool::is_kcat) {
        return None;
    }

    let last_sends = sends_newest_first(observer, client_ref).take(STICKY_RECORDS_MIN);
    if last_sends.filter(|send| is_sticky_send(send, partition)).count() < STICKY_RECORDS_MIN {
        return None;
    }

    let why = message!("reason-sticky", partition = topics::display(partition));
    Some(Wait::with_gauge(why, sticky_partition_gauge(observer, client_ref)))
}

fn sends_newest_first<'a>(observer: &Observer<'a>, sender: ClientRef) -> impl Iterator<Item = &'a TrackedSend> {
    let sends = observer.history.sends.retained().iter().rev().map(Arc::as_ref);
    sends.filter(move |send| send.sender == Some(sender))
}

/// Whether the sticky partitioner has chosen `partition` for this send. It chooses for the sends that have neither a
/// key nor an explicit partition.
fn is_sticky_send(send: &TrackedSend, partition: &TopicPartition) -> bool {
    send.key.is_none() && !send.has_explicit_partition && send.partition.as_ref() == Some(partition)
}
