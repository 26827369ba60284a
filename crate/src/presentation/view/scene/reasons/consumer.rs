//! Finds the sentence that tells a user why a consumer gets no records. The consumer may be waiting for a metadata
//! refresh, may have nothing to read, or `fetch.min.bytes` may be holding its Fetch back.

use super::Wait;
use crate::basics::message::message;
use crate::kafka::client::{ConsumerState, topics};
use crate::presentation::history::accumulated::ClientRef;
use crate::presentation::history::observer::Observer;
use crate::presentation::view::scene::gauges::fetch_gauge;
use crate::protocol::node::{GroupState, TopicPartition};

/// The first reason that applies to a running consumer.
pub(super) fn consumer_wait(observer: &Observer<'_>, client_ref: ClientRef) -> Option<Wait> {
    // A share consumer has no `consumer_state`, so only one kind of reason applies to it.
    let Some(consumer) = observer.running_client(client_ref)?.consumer_state() else {
        return nothing_to_read(observer, client_ref);
    };
    if consumer.is_leaving {
        return None;
    }
    if let Some(topic) = observer.undiscovered_topic(&consumer) {
        return Wait::until_refresh(observer, message!("idle-undiscovered", topic), consumer.metadata_refresh);
    }
    unassigned_partitions(observer, &consumer)
        .or_else(|| nothing_to_read(observer, client_ref))
        .or_else(|| held_fetch(observer, client_ref, &consumer))
}

/// The reason why a consumer has nothing to read, such as that it has no partition.
fn nothing_to_read(observer: &Observer<'_>, client_ref: ClientRef) -> Option<Wait> {
    let idle = observer.why_unexpectedly_idle(client_ref)?;
    Some(Wait::new(idle.why))
}

/// The reason why a stable classic group has not assigned a new partition: its members have not refreshed their
/// metadata yet. In any other kind of group, the broker assigns new partitions itself.
fn unassigned_partitions(observer: &Observer<'_>, consumer: &ConsumerState) -> Option<Wait> {
    let group = observer.group(consumer.group.as_ref()?)?;
    let is_stable_classic = group.protocol == "classic" && group.state == GroupState::Stable;
    let is_member = group
        .members
        .iter()
        .any(|member| Some(&member.id) == consumer.member_id.as_ref());
    if !is_stable_classic || !is_member {
        return None;
    }

    let all_partitions = observer.logs().partitions.keys();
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
    Wait::until_refresh(observer, message!("reason-unassigned", partitions), consumer.metadata_refresh)
}

/// The reason of a consumer that has records to read, while `fetch.min.bytes` holds its fetch back.
fn held_fetch(observer: &Observer<'_>, client_ref: ClientRef, consumer: &ConsumerState) -> Option<Wait> {
    let is_behind = |(partition, position): &(TopicPartition, Option<i64>)| {
        let log = observer.logs().partitions.get(partition);
        let has_unread = log
            .zip(*position)
            .is_some_and(|(log, position)| position < log.reference_replica().high_watermark);
        has_unread && observer.why_unavailable(client_ref, partition).is_none()
    };
    let is_held = consumer.fetch_min_bytes > 1 && consumer.is_fetching && consumer.positions.iter().any(is_behind);
    if !is_held {
        return None;
    }

    let gauge = match client_ref {
        ClientRef::Declared(client) => fetch_gauge(observer, client),
        _ => None,
    };
    Some(Wait::with_gauge(message!("reason-fetch-wait"), gauge))
}
