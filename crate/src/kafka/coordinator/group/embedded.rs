//! The protocols that classic members embed in JoinGroup and SyncGroup. Their payloads are opaque to the coordinator,
//! unless the protocol type is `consumer`.

use bytes::Bytes;

use super::consumer::{PartitionId, by_topic};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::metadata::MetadataImage;
use crate::protocol::node::TopicPartition;
use crate::protocol::wire::messages::consumer_protocol::{
    AssignmentTopicPartition, ConsumerProtocolAssignment, ConsumerProtocolSubscription,
};
use crate::protocol::wire::messages::group_records::ClassicProtocol;
use crate::protocol::wire::messages::join_group::JoinGroupRequest;
use crate::protocol::wire::prefixed::{decode_versioned, encode_versioned, read_prefix};
use crate::protocol::wire::{ErrorCode, Message};

pub(crate) const CONSUMER_PROTOCOL_TYPE: &str = "consumer";

/// The protocols of a request. The payloads are copied, so that a member does not keep a connection's read buffer
/// alive.
pub(crate) fn protocols_of(request: &JoinGroupRequest) -> Vec<ClassicProtocol> {
    let protocols = request.protocols.iter().map(|protocol| ClassicProtocol {
        name: protocol.name.clone(),
        metadata: Bytes::copy_from_slice(&protocol.metadata),
        ..Default::default()
    });
    protocols.collect()
}

/// The names that occur in every list.
pub(crate) fn common_protocols<'a>(lists: impl Iterator<Item = &'a [ClassicProtocol]>) -> BTreeSet<&'a str> {
    // A name's streak is the number of consecutive lists, from the first one on, that contain it. It grows only while
    // it equals the number of lists read so far, so a name that occurs twice in one list counts once.
    let mut streaks = BTreeMap::new();
    let mut count = 0;
    for list in lists {
        for protocol in list {
            let streak = streaks.entry(protocol.name.as_str()).or_insert(0);
            if *streak == count {
                *streak += 1;
            }
        }
        count += 1;
    }

    let common = streaks.into_iter().filter(|(_, streak)| *streak == count);
    common.map(|(name, _)| name).collect()
}

/// The topics of a subscription. It is read as version 0, because some clients declare a version whose fields they do
/// not write.
pub(crate) fn subscribed_topics(subscription: &Bytes) -> Option<Vec<String>> {
    read_prefix(subscription).ok()?;
    let after_version_prefix = size_of::<i16>();
    let decoded: ConsumerProtocolSubscription =
        crate::protocol::wire::decode(subscription, after_version_prefix, 0).ok()?;
    Some(decoded.topics)
}

/// The partitions of an assignment, or none if the payload cannot be read.
pub(crate) fn assigned_partitions(assignment: &Bytes) -> Vec<TopicPartition> {
    let assignment: ConsumerProtocolAssignment = decode_versioned(assignment).unwrap_or_default();
    let partitions = assignment.assigned_partitions.iter().flat_map(|topic| {
        topic
            .partitions
            .iter()
            .map(|&partition| TopicPartition { topic: topic.topic.clone(), partition })
    });
    partitions.collect()
}

/// The ids of a topic's partitions, or none if the topic does not exist.
pub(crate) fn partition_ids(image: &MetadataImage, topic: &str, partitions: &[i32]) -> Vec<PartitionId> {
    image
        .topic(topic)
        .map(|topic| partitions.iter().map(|&index| (topic.id, index)).collect())
        .unwrap_or_default()
}

/// Encodes an assignment in the version of the member's subscription.
pub(crate) fn encode_assignment<'a>(
    image: &MetadataImage,
    subscription: &Bytes,
    partitions: impl Iterator<Item = &'a PartitionId>,
) -> Result<Bytes, ErrorCode> {
    let topics = by_topic(partitions).filter_map(|(topic_id, partitions)| {
        let topic = image.topic_by_id(topic_id)?.name.clone();
        Some(AssignmentTopicPartition { topic, partitions, ..Default::default() })
    });
    let assignment = ConsumerProtocolAssignment { assigned_partitions: topics.collect(), ..Default::default() };
    read_prefix(subscription)
        .and_then(|version| encode_versioned(&assignment, version.min(ConsumerProtocolAssignment::SCHEMA.last_version)))
        .map_err(|_| ErrorCode::UNKNOWN_SERVER_ERROR)
}
