//! DescribeTopicPartitions: describes topics one page at a time, in order of their names. A cursor names the topic and
//! partition at which a page starts (KIP-966; `DescribeTopicPartitionsRequestHandler`).

use crate::basics::ordered::BTreeSet;
use crate::kafka::broker::metadata_cache::MetadataCache;
use crate::kafka::controller::check_topic_name;
use crate::kafka::metadata::{NO_LEADER, PartitionRegistration, TopicImage};
use crate::kafka::network::connections::RequestId;
use crate::protocol::config::broker_key;
use crate::protocol::node::ListenerId;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::describe_topic_partitions::{
    Cursor, DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse, DescribeTopicPartitionsResponsePartition,
    DescribeTopicPartitionsResponseTopic,
};

use super::metadata::{ALL_TOPIC_OPERATIONS, is_internal};

pub(crate) fn handle_describe_topic_partitions(
    metadata: &MetadataCache,
    request: RequestId,
    body: &DescribeTopicPartitionsRequest,
) -> DescribeTopicPartitionsResponse {
    let start = body.cursor.as_ref().map_or("", |cursor| cursor.topic_name.as_str());
    let all = body.topics.is_empty();
    let names: BTreeSet<&str> = if all {
        metadata
            .image
            .topics_by_name()
            .map(|topic| topic.name.as_str())
            .filter(|name| *name >= start)
            .collect()
    } else {
        body.topics
            .iter()
            .map(|topic| topic.name.as_str())
            .filter(|name| *name >= start)
            .collect()
    };

    // If the request names topics, the cursor must point to one of them.
    let is_valid = |cursor: &Cursor| cursor.partition_index >= 0 && (all || names.contains(start));
    if body.cursor.as_ref().is_none_or(is_valid) {
        page_of(metadata, &names, body, all, request.listener)
    } else {
        let topics = body.topics.iter().map(|topic| DescribeTopicPartitionsResponseTopic {
            error_code: ErrorCode::INVALID_REQUEST.0,
            name: Some(topic.name.clone()),
            ..Default::default()
        });
        DescribeTopicPartitionsResponse { topics: topics.collect(), ..Default::default() }
    }
}

/// Describes the topics of `names` from the request's cursor on, up to the partition limit. `all` means that the
/// request names no topics.
fn page_of(
    metadata: &MetadataCache,
    names: &BTreeSet<&str>,
    body: &DescribeTopicPartitionsRequest,
    all: bool,
    listener: ListenerId,
) -> DescribeTopicPartitionsResponse {
    let limit = metadata
        .config
        .get(broker_key!("max.request.partition.size.limit" as i32));
    // `left` is the number of partitions that still fit on the page. A page has room for at least one.
    let mut left = usize::try_from(body.response_partition_limit.min(limit))
        .unwrap_or(0)
        .max(1);

    let mut page = DescribeTopicPartitionsResponse::default();
    for name in names {
        if left == 0 {
            page.next_cursor =
                Some(Cursor { topic_name: (*name).to_string(), partition_index: 0, ..Default::default() });
            break;
        }
        let Some(topic) = metadata.image.topic(name) else {
            if !all {
                page.topics.push(unknown_topic(name));
            }
            continue;
        };

        let cursor = body.cursor.as_ref().filter(|cursor| cursor.topic_name == topic.name);
        let first = cursor.map_or(0, |cursor| cursor.partition_index);
        let partitions: Vec<_> = topic
            .partitions
            .range(first..)
            .take(left)
            .map(|(index, partition)| described_partition(metadata, *index, partition, listener))
            .collect();
        left -= partitions.len();

        let next = partitions.last().map_or(first, |last| last.partition_index + 1);
        let more = topic.partitions.contains_key(&next);
        page.topics.push(described_topic(topic, partitions));
        if more {
            page.next_cursor =
                Some(Cursor { topic_name: topic.name.clone(), partition_index: next, ..Default::default() });
            break;
        }
    }

    page
}

fn described_partition(
    metadata: &MetadataCache,
    index: i32,
    partition: &PartitionRegistration,
    listener: ListenerId,
) -> DescribeTopicPartitionsResponsePartition {
    DescribeTopicPartitionsResponsePartition {
        partition_index: index,
        leader_id: if metadata.is_reachable(partition.leader, listener) { partition.leader } else { NO_LEADER },
        leader_epoch: partition.leader_epoch,
        replica_nodes: partition.replicas.clone(),
        isr_nodes: partition.isr.clone(),
        eligible_leader_replicas: Some(partition.elr.clone()),
        last_known_elr: Some(partition.last_known_elr.clone()),
        offline_replicas: metadata.offline_replicas(partition, listener),
        ..Default::default()
    }
}

fn described_topic(
    topic: &TopicImage,
    partitions: Vec<DescribeTopicPartitionsResponsePartition>,
) -> DescribeTopicPartitionsResponseTopic {
    DescribeTopicPartitionsResponseTopic {
        name: Some(topic.name.clone()),
        topic_id: topic.id,
        is_internal: is_internal(&topic.name),
        partitions,
        topic_authorized_operations: ALL_TOPIC_OPERATIONS,
        ..Default::default()
    }
}

fn unknown_topic(name: &str) -> DescribeTopicPartitionsResponseTopic {
    let error = match check_topic_name(name) {
        Ok(()) => ErrorCode::UNKNOWN_TOPIC_OR_PARTITION,
        Err(_) => ErrorCode::INVALID_TOPIC_EXCEPTION,
    };
    DescribeTopicPartitionsResponseTopic {
        error_code: error.0,
        name: Some(name.to_string()),
        is_internal: is_internal(name),
        topic_authorized_operations: ALL_TOPIC_OPERATIONS,
        ..Default::default()
    }
}
