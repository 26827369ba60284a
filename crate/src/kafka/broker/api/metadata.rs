//! Metadata: lists brokers and partition leaders, and creates missing topics automatically
//! (`KafkaApis.handleTopicMetadataRequest`, `AutoTopicCreationManager`).

use crate::basics::ordered::BTreeSet;
use crate::kafka::broker::controller_client::ControllerClient;
use crate::kafka::broker::coordinators::InternalTopic;
use crate::kafka::broker::metadata_cache::MetadataCache;
use crate::kafka::controller::check_topic_name;
use crate::kafka::metadata::{PartitionRegistration, TopicImage};
use crate::kafka::network::connections::RequestId;
use crate::protocol::node::ListenerId;
use crate::protocol::wire::messages::create_topics::CreatableTopic;
use crate::protocol::wire::messages::metadata::{
    MetadataRequest, MetadataRequestTopic, MetadataResponse, MetadataResponseBroker, MetadataResponsePartition,
    MetadataResponseTopic,
};
use crate::protocol::wire::{ErrorCode, Uuid};

/// The first version in which a topic can be requested by id (KIP-516).
const FIRST_BY_ID: i16 = 12;
/// The first version whose clients know LISTENER_NOT_FOUND.
const FIRST_WITH_LISTENER_NOT_FOUND: i16 = 6;

/// The operations allowed without an authorizer, as bits by `AclOperation` code: read, write, create, delete, alter,
/// describe, describe configs, alter configs.
pub(crate) const ALL_TOPIC_OPERATIONS: i32 = 0b1101_1111_1000;
/// The same bits for the cluster: create, alter, describe, cluster action, describe configs, alter configs, idempotent
/// write.
pub(crate) const ALL_CLUSTER_OPERATIONS: i32 = 0b1_1111_1010_0000;

/// Whether this is one of Kafka's internal topics.
pub(crate) fn is_internal(topic: &str) -> bool {
    InternalTopic::named(topic).is_some()
}

pub(crate) fn handle_metadata(
    metadata: &MetadataCache,
    controller: &mut ControllerClient,
    request: RequestId,
    body: &MetadataRequest,
) -> MetadataResponse {
    let version = request.api_version;
    // A null list requests all topics. Version 0 has no null list, and uses an empty one instead.
    let all = match &body.topics {
        None => true,
        Some(topics) => version == 0 && topics.is_empty(),
    };
    let requested: &[MetadataRequestTopic] = body.topics.as_deref().unwrap_or_default();

    let response = if all {
        let topics = metadata
            .image
            .topics_by_name()
            .map(|topic| topic_metadata(metadata, topic, request));
        metadata_response(metadata, topics.collect(), request.listener)
    } else if let Some(error) = invalid_topics(requested, version) {
        error
    } else {
        let topics = requested_topics(metadata, controller, request, requested, body.allow_auto_topic_creation);
        metadata_response(metadata, topics, request.listener)
    };
    with_authorized_operations(response, body)
}

fn metadata_response(
    metadata: &MetadataCache,
    topics: Vec<MetadataResponseTopic>,
    listener: ListenerId,
) -> MetadataResponse {
    let live = metadata.image.brokers.values().filter(|broker| !broker.fenced);
    let brokers: Vec<MetadataResponseBroker> = live
        .filter_map(|broker| Some((broker, metadata.endpoint(broker, listener)?)))
        .map(|(broker, address)| MetadataResponseBroker {
            node_id: broker.broker_id,
            host: address.host,
            port: i32::from(address.port),
            rack: broker.rack.clone(),
            ..Default::default()
        })
        .collect();

    MetadataResponse {
        // As in Kafka, any live broker is reported as the controller, since all of them forward requests to it.
        controller_id: brokers.first().map_or(-1, |broker| broker.node_id),
        brokers,
        cluster_id: Some(metadata.cluster_id.clone()),
        topics,
        ..Default::default()
    }
}

fn requested_topics(
    metadata: &MetadataCache,
    controller: &mut ControllerClient,
    request: RequestId,
    requested: &[MetadataRequestTopic],
    allow_auto_topic_creation: bool,
) -> Vec<MetadataResponseTopic> {
    let by_id: BTreeSet<Uuid> = requested
        .iter()
        .map(|topic| topic.topic_id)
        .filter(|id| !id.is_zero())
        .collect();
    if !by_id.is_empty() {
        // If any topic has an id, the names are ignored.
        return by_id
            .iter()
            .map(|id| match metadata.image.topic_by_id(*id) {
                Some(topic) => topic_metadata(metadata, topic, request),
                None => MetadataResponseTopic {
                    error_code: ErrorCode::UNKNOWN_TOPIC_ID.0,
                    name: None,
                    topic_id: *id,
                    ..Default::default()
                },
            })
            .collect();
    }

    let mut seen = BTreeSet::new();
    let names = requested
        .iter()
        .filter_map(|topic| topic.name.as_deref())
        .filter(|name| seen.insert(*name));
    let mut topics = Vec::new();
    let mut missing = Vec::new();
    for name in names {
        match metadata.image.topic(name) {
            Some(topic) => topics.push(topic_metadata(metadata, topic, request)),
            None => missing.push(name),
        }
    }

    let create = allow_auto_topic_creation && metadata.config.auto_create_topics;
    for name in missing {
        topics.push(missing_topic(metadata, controller, request, name, create));
    }
    topics
}

/// The error for a topic that does not exist. With `create`, also starts to create it, so that a retry finds it.
fn missing_topic(
    metadata: &MetadataCache,
    controller: &mut ControllerClient,
    request: RequestId,
    name: &str,
    create: bool,
) -> MetadataResponseTopic {
    let error = if check_topic_name(name).is_err() {
        ErrorCode::INVALID_TOPIC_EXCEPTION
    } else {
        if create {
            auto_create(metadata, controller, request, name);
        }
        ErrorCode::UNKNOWN_TOPIC_OR_PARTITION
    };

    MetadataResponseTopic {
        error_code: error.0,
        name: Some(name.to_string()),
        is_internal: is_internal(name),
        ..Default::default()
    }
}

fn auto_create(metadata: &MetadataCache, controller: &mut ControllerClient, request: RequestId, name: &str) {
    if let Some(internal) = InternalTopic::named(name) {
        return controller.auto_create(internal.creatable(&metadata.config), request.cause);
    }

    let topic = CreatableTopic {
        name: name.to_string(),
        num_partitions: metadata.config.num_partitions,
        replication_factor: metadata.config.default_replication_factor,
        ..Default::default()
    };
    controller.auto_create(topic, request.cause);
}

fn topic_metadata(metadata: &MetadataCache, topic: &TopicImage, request: RequestId) -> MetadataResponseTopic {
    let partitions = topic.partitions.iter();
    MetadataResponseTopic {
        name: Some(topic.name.clone()),
        topic_id: topic.id,
        is_internal: is_internal(&topic.name),
        partitions: partitions
            .map(|(index, partition)| partition_metadata(metadata, *index, partition, request))
            .collect(),
        ..Default::default()
    }
}

/// Describes one partition as the request's listener sees it (`KRaftMetadataCache.getPartitionMetadata`).
fn partition_metadata(
    metadata: &MetadataCache,
    index: i32,
    partition: &PartitionRegistration,
    request: RequestId,
) -> MetadataResponsePartition {
    let version = request.api_version;
    let listener = request.listener;
    // Version 0 omits unreachable replicas and reports them as REPLICA_NOT_AVAILABLE.
    let is_visible = |id: &i32| version > 0 || metadata.is_reachable(*id, listener);
    let visible = |ids: &[i32]| ids.iter().copied().filter(is_visible).collect::<Vec<_>>();

    let leader = metadata
        .image
        .brokers
        .get(&partition.leader)
        .filter(|broker| !broker.fenced);
    let (error, leader_id) = match leader {
        None => (ErrorCode::LEADER_NOT_AVAILABLE, -1),
        Some(leader) if metadata.endpoint(leader, listener).is_none() && version < FIRST_WITH_LISTENER_NOT_FOUND => {
            (ErrorCode::LEADER_NOT_AVAILABLE, -1)
        }
        Some(leader) if metadata.endpoint(leader, listener).is_none() => (ErrorCode::LISTENER_NOT_FOUND, -1),
        Some(_) if !partition.replicas.iter().chain(&partition.isr).all(is_visible) => {
            (ErrorCode::REPLICA_NOT_AVAILABLE, partition.leader)
        }
        Some(_) => (ErrorCode::NONE, partition.leader),
    };

    MetadataResponsePartition {
        error_code: error.0,
        partition_index: index,
        leader_id,
        leader_epoch: partition.leader_epoch,
        replica_nodes: visible(&partition.replicas),
        isr_nodes: visible(&partition.isr),
        offline_replicas: metadata.offline_replicas(partition, listener),
        ..Default::default()
    }
}

fn with_authorized_operations(mut response: MetadataResponse, body: &MetadataRequest) -> MetadataResponse {
    if body.include_topic_authorized_operations {
        for topic in &mut response.topics {
            if topic.error_code == ErrorCode::NONE.0 {
                topic.topic_authorized_operations = ALL_TOPIC_OPERATIONS;
            }
        }
    }
    if body.include_cluster_authorized_operations {
        response.cluster_authorized_operations = ALL_CLUSTER_OPERATIONS;
    }
    response
}

/// The response to a request that identifies a topic in a way that its version does not allow. As in Kafka, every topic
/// gets INVALID_REQUEST and no other metadata is returned.
fn invalid_topics(requested: &[MetadataRequestTopic], version: i16) -> Option<MetadataResponse> {
    let invalid = |topic: &MetadataRequestTopic| {
        let has_no_name_or_id = topic.name.is_none() && topic.topic_id.is_zero();
        let needs_topic_ids = topic.name.is_none() || !topic.topic_id.is_zero();
        has_no_name_or_id || (version < FIRST_BY_ID && needs_topic_ids)
    };
    if !requested.iter().any(invalid) {
        return None;
    }

    let topics = requested.iter().map(|topic| MetadataResponseTopic {
        error_code: ErrorCode::INVALID_REQUEST.0,
        name: Some(topic.name.clone().unwrap_or_default()),
        topic_id: topic.topic_id,
        ..Default::default()
    });
    Some(MetadataResponse {
        topics: topics.collect(),
        error_code: ErrorCode::INVALID_REQUEST.0,
        cluster_id: None,
        ..Default::default()
    })
}
