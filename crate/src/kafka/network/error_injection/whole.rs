//! The response that fails a whole request with one error code (`AbstractRequest.getErrorResponse`, 4.3.0).
//!
//! `new!` builds a struct with defaults for the fields that are not listed.

use bytes::Bytes;

use crate::protocol::wire::messages::{
    add_offsets_to_txn::*,
    add_partitions_to_txn::*,
    consumer_group_heartbeat::*,
    create_topics::*,
    delete_topics::*,
    end_txn::*,
    fetch::*,
    find_coordinator::*,
    heartbeat::*,
    init_producer_id::*,
    join_group::*,
    leave_group::*,
    list_offsets::*,
    metadata::*,
    offset_commit::*,
    offset_fetch::*,
    offset_for_leader_epoch::{EpochEndOffset, *},
    produce::*,
    share::fetch::{ShareAcknowledgeResponse, ShareFetchResponse},
    share::heartbeat::ShareGroupHeartbeatResponse,
    sync_group::*,
    txn_offset_commit::*,
};
use crate::protocol::wire::{ApiKey, ErrorCode, Records, RequestFrame};

type Responder = fn(&RequestFrame, i16) -> Option<Bytes>;

const RESPONDERS: &[(ApiKey, Responder)] = &[
    (ApiKey::PRODUCE, produce),
    (ApiKey::FETCH, fetch),
    (ApiKey::LIST_OFFSETS, list_offsets),
    (ApiKey::OFFSET_FOR_LEADER_EPOCH, offset_for_leader_epoch),
    (ApiKey::METADATA, metadata),
    (ApiKey::OFFSET_COMMIT, offset_commit),
    (ApiKey::OFFSET_FETCH, offset_fetch),
    (ApiKey::FIND_COORDINATOR, find_coordinator),
    (ApiKey::JOIN_GROUP, |frame, error_code| {
        // Before version 7, the protocol name cannot be null.
        frame.response(&new!(JoinGroupResponse { error_code, protocol_name: (frame.version() < 7).then(String::new) }))
    }),
    (ApiKey::SYNC_GROUP, |frame, error_code| frame.response(&new!(SyncGroupResponse { error_code }))),
    (ApiKey::HEARTBEAT, |frame, error_code| frame.response(&new!(HeartbeatResponse { error_code }))),
    (ApiKey::LEAVE_GROUP, |frame, error_code| frame.response(&new!(LeaveGroupResponse { error_code }))),
    (ApiKey::CONSUMER_GROUP_HEARTBEAT, |frame, error_code| {
        frame.response(&new!(ConsumerGroupHeartbeatResponse { error_code }))
    }),
    (ApiKey::INIT_PRODUCER_ID, |frame, error_code| {
        frame.response(&new!(InitProducerIdResponse { error_code, producer_epoch: -1 }))
    }),
    (ApiKey::ADD_PARTITIONS_TO_TXN, add_partitions_to_txn),
    (ApiKey::ADD_OFFSETS_TO_TXN, |frame, error_code| frame.response(&new!(AddOffsetsToTxnResponse { error_code }))),
    (ApiKey::TXN_OFFSET_COMMIT, txn_offset_commit),
    (ApiKey::END_TXN, |frame, error_code| frame.response(&new!(EndTxnResponse { error_code }))),
    (ApiKey::CREATE_TOPICS, create_topics),
    (ApiKey::DELETE_TOPICS, delete_topics),
    (ApiKey::SHARE_GROUP_HEARTBEAT, |frame, error_code| {
        frame.response(&new!(ShareGroupHeartbeatResponse { error_code }))
    }),
    (ApiKey::SHARE_FETCH, |frame, error_code| frame.response(&new!(ShareFetchResponse { error_code }))),
    (ApiKey::SHARE_ACKNOWLEDGE, |frame, error_code| frame.response(&new!(ShareAcknowledgeResponse { error_code }))),
];

/// The APIs that [`error_response`] supports.
pub(crate) fn error_response_apis() -> impl Iterator<Item = ApiKey> {
    RESPONDERS.iter().map(|(api, _)| *api)
}

/// The response frame, without a size prefix. Returns `None` if the request is malformed, or of another API.
pub(super) fn error_response(frame: &RequestFrame, error: ErrorCode) -> Option<Bytes> {
    let (_, respond) = RESPONDERS.iter().find(|(api, _)| *api == frame.api_key())?;
    respond(frame, error.0)
}

fn map<T, U>(items: &[T], convert: impl Fn(&T) -> U) -> Vec<U> {
    items.iter().map(convert).collect()
}

fn produce(frame: &RequestFrame, error_code: i16) -> Option<Bytes> {
    let responses = map(&frame.read::<ProduceRequest>()?.topic_data, |topic| {
        let partition_responses = map(&topic.partition_data, |partition| {
            new!(PartitionProduceResponse { index: partition.index, error_code, base_offset: -1 })
        });
        new!(TopicProduceResponse { name: topic.name.clone(), topic_id: topic.topic_id, partition_responses })
    });
    frame.response(&new!(ProduceResponse { responses }))
}

fn fetch(frame: &RequestFrame, error_code: i16) -> Option<Bytes> {
    let request: FetchRequest = frame.read()?;
    // From version 13, Kafka relies on the top-level error code alone.
    let topics = if frame.version() < 13 { &request.topics[..] } else { &[] };
    let responses = map(topics, |topic| {
        let partitions = map(&topic.partitions, |partition| failed_fetch(partition.partition, error_code));
        new!(FetchableTopicResponse { topic: topic.topic.clone(), partitions })
    });
    frame.response(&new!(FetchResponse { error_code, session_id: request.session_id, responses }))
}

pub(super) fn failed_fetch(partition_index: i32, error_code: i16) -> PartitionData {
    new!(PartitionData { partition_index, error_code, high_watermark: -1, records: Some(Records::default()) })
}

fn list_offsets(frame: &RequestFrame, error_code: i16) -> Option<Bytes> {
    let topics = map(&frame.read::<ListOffsetsRequest>()?.topics, |topic| {
        let partitions = map(&topic.partitions, |partition| {
            new!(ListOffsetsPartitionResponse { partition_index: partition.partition_index, error_code })
        });
        new!(ListOffsetsTopicResponse { name: topic.name.clone(), partitions })
    });
    frame.response(&new!(ListOffsetsResponse { topics }))
}

fn offset_for_leader_epoch(frame: &RequestFrame, error_code: i16) -> Option<Bytes> {
    let topics = map(&frame.read::<OffsetForLeaderEpochRequest>()?.topics, |topic| {
        let partitions =
            map(&topic.partitions, |partition| new!(EpochEndOffset { partition: partition.partition, error_code }));
        new!(OffsetForLeaderTopicResult { topic: topic.topic.clone(), partitions })
    });
    frame.response(&new!(OffsetForLeaderEpochResponse { topics }))
}

fn metadata(frame: &RequestFrame, error_code: i16) -> Option<Bytes> {
    let topics = map(&frame.read::<MetadataRequest>()?.topics.unwrap_or_default(), |topic| {
        let name = Some(topic.name.clone().unwrap_or_default());
        new!(MetadataResponseTopic { name, topic_id: topic.topic_id, error_code })
    });
    frame.response(&new!(MetadataResponse { topics, error_code }))
}

fn offset_commit(frame: &RequestFrame, error_code: i16) -> Option<Bytes> {
    let topics = map(&frame.read::<OffsetCommitRequest>()?.topics, |topic| {
        let partitions = map(&topic.partitions, |partition| {
            new!(OffsetCommitResponsePartition { partition_index: partition.partition_index, error_code })
        });
        new!(OffsetCommitResponseTopic { name: topic.name.clone(), topic_id: topic.topic_id, partitions })
    });
    frame.response(&new!(OffsetCommitResponse { topics }))
}

/// Version 1 has an error code for each partition, versions 2 to 7 have one for the whole response, and later versions
/// have one for each group.
fn offset_fetch(frame: &RequestFrame, error_code: i16) -> Option<Bytes> {
    let request: OffsetFetchRequest = frame.read()?;
    let failed_topics = if frame.version() < 2 { request.topics.unwrap_or_default() } else { Vec::new() };
    let topics = map(&failed_topics, |topic| {
        let partitions = map(&topic.partition_indexes, |&partition_index| {
            new!(OffsetFetchResponsePartition { partition_index, committed_offset: -1, error_code })
        });
        new!(OffsetFetchResponseTopic { name: topic.name.clone(), partitions })
    });
    let groups =
        map(&request.groups, |group| new!(OffsetFetchResponseGroup { group_id: group.group_id.clone(), error_code }));
    frame.response(&new!(OffsetFetchResponse { topics, error_code, groups }))
}

/// Versions from 4 on have a result for each key. The error message is omitted: Kafka sends only the error's default
/// message, which clients already know.
fn find_coordinator(frame: &RequestFrame, error_code: i16) -> Option<Bytes> {
    if frame.version() < 4 {
        return frame.response(&new!(FindCoordinatorResponse {
            error_code,
            error_message: None,
            node_id: -1,
            port: -1
        }));
    }
    let coordinators = map(&frame.read::<FindCoordinatorRequest>()?.coordinator_keys, |key| {
        new!(Coordinator { key: key.clone(), error_code, error_message: None, node_id: -1, port: -1 })
    });
    frame.response(&new!(FindCoordinatorResponse { coordinators }))
}

fn add_partitions_to_txn(frame: &RequestFrame, error_code: i16) -> Option<Bytes> {
    let topics = map(&frame.read::<AddPartitionsToTxnRequest>()?.v3_and_below_topics, |topic| {
        let results_by_partition = map(&topic.partitions, |&partition_index| {
            new!(AddPartitionsToTxnPartitionResult { partition_index, partition_error_code: error_code })
        });
        new!(AddPartitionsToTxnTopicResult { name: topic.name.clone(), results_by_partition })
    });
    frame.response(&new!(AddPartitionsToTxnResponse { error_code, results_by_topic_v3_and_below: topics }))
}

fn txn_offset_commit(frame: &RequestFrame, error_code: i16) -> Option<Bytes> {
    let topics = map(&frame.read::<TxnOffsetCommitRequest>()?.topics, |topic| {
        let partitions = map(&topic.partitions, |partition| {
            new!(TxnOffsetCommitResponsePartition { partition_index: partition.partition_index, error_code })
        });
        new!(TxnOffsetCommitResponseTopic { name: topic.name.clone(), partitions })
    });
    frame.response(&new!(TxnOffsetCommitResponse { topics }))
}

fn create_topics(frame: &RequestFrame, error_code: i16) -> Option<Bytes> {
    let topics = map(&frame.read::<CreateTopicsRequest>()?.topics, |topic| {
        new!(CreatableTopicResult { name: topic.name.clone(), error_code })
    });
    frame.response(&new!(CreateTopicsResponse { topics }))
}

fn delete_topics(frame: &RequestFrame, error_code: i16) -> Option<Bytes> {
    let request: DeleteTopicsRequest = frame.read()?;
    // Version 6 introduced topic ids, and a new list for them.
    let responses = if frame.version() < 6 {
        map(&request.topic_names, |name| new!(DeletableTopicResult { name: Some(name.clone()), error_code }))
    } else {
        map(&request.topics, |topic| {
            new!(DeletableTopicResult { name: topic.name.clone(), topic_id: topic.topic_id, error_code })
        })
    };
    frame.response(&new!(DeleteTopicsResponse { responses }))
}
