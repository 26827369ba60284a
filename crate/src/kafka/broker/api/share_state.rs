//! The five share state APIs, which other brokers send to the share coordinator (`ShareCoordinatorService`). Each
//! partition of a request becomes one operation on the coordinator.

use crate::kafka::broker::coordinators::{Call, InternalTopic, Part};
use crate::kafka::broker::metadata_cache::MetadataCache;
use crate::kafka::coordinator::share::{SharePartitionKey, ShareShard, ShareState, StateOperation, StateResult};
use crate::protocol::wire::messages::share::state::*;
use crate::protocol::wire::{ApiKey, ErrorCode, RequestFrame, Uuid};

/// The topics of a request, each with its partitions.
type Topics = Vec<(Uuid, Vec<i32>)>;

/// Turns a request into operations on the share coordinator. Returns `None` if it is malformed or is for another API.
pub(super) fn share_state_call(metadata: &MetadataCache, frame: &RequestFrame) -> Option<Call<ShareShard>> {
    // Decodes the frame as a `$request`, and builds a call that responds with a `$response`.
    //
    // - `$to_operation` is a function from a requested partition to its `StateOperation`.
    // - `$topic_result` is the type of a topic in the response.
    // - `$to_partition_result` is a function from a partition's index and result to its entry in the response.
    // - `$action` completes the error message "Unable to ...".
    macro_rules! call {
        // The short form is for the responses that have only an error for each partition.
        ($request:ident, $to_operation:expr, $response:ident, $action:literal) => {
            call!($request, $to_operation, $response, TopicResult, partition_result, $action)
        };
        (
            $request:ident,
            $to_operation:expr,
            $response:ident,
            $topic_result:ident,
            $to_partition_result:expr,
            $action:literal
        ) => {{
            let body: $request = frame.read()?;
            let mut topics = Topics::new();
            let mut operations = Vec::new();
            for topic in body.topics {
                topics.push((topic.topic_id, topic.partitions.iter().map(|requested| requested.partition).collect()));
                operations.extend(topic.partitions.into_iter().map($to_operation));
            }
            discard_incomplete(frame.api_key(), &body.group_id, &mut topics);

            Call::many(parts(metadata, &body.group_id, &topics, operations), move |results, _| {
                // The results are one flat list in request order. Each topic takes one for each of its partitions.
                let mut results = results.into_iter().map(|result| with_message(result, $action));
                let topics = topics.iter().map(|(topic_id, indexes)| $topic_result {
                    topic_id: *topic_id,
                    partitions: indexes
                        .iter()
                        .copied()
                        .zip(&mut results)
                        .map($to_partition_result)
                        .collect(),
                    ..Default::default()
                });
                $response { results: topics.collect(), ..Default::default() }
            })
        }};
    }

    Some(match frame.api_key() {
        ApiKey::INITIALIZE_SHARE_GROUP_STATE => call!(
            InitializeShareGroupStateRequest,
            |requested| StateOperation::Initialize {
                state_epoch: requested.state_epoch,
                start_offset: requested.start_offset
            },
            InitializeShareGroupStateResponse,
            "initialize share group state"
        ),
        ApiKey::READ_SHARE_GROUP_STATE => call!(
            ReadShareGroupStateRequest,
            |requested| StateOperation::Read { leader_epoch: requested.leader_epoch },
            ReadShareGroupStateResponse,
            ReadStateResult,
            partition_state,
            "read share group state"
        ),
        ApiKey::WRITE_SHARE_GROUP_STATE => call!(
            WriteShareGroupStateRequest,
            StateOperation::Write,
            WriteShareGroupStateResponse,
            "write share group state"
        ),
        ApiKey::DELETE_SHARE_GROUP_STATE => call!(
            DeleteShareGroupStateRequest,
            |_| StateOperation::Delete,
            DeleteShareGroupStateResponse,
            "delete share group state"
        ),
        ApiKey::READ_SHARE_GROUP_STATE_SUMMARY => call!(
            ReadShareGroupStateSummaryRequest,
            |_| StateOperation::ReadSummary,
            ReadShareGroupStateSummaryResponse,
            ReadStateSummaryResult,
            partition_summary,
            "read share group state summary"
        ),
        _ => return None,
    })
}

/// Removes the topics that get no response. If the group id is empty, or any topic has no partitions, Kafka sends an
/// empty response, so all topics are removed. InitializeShareGroupState skips only the topic without partitions.
fn discard_incomplete(api: ApiKey, group_id: &str, topics: &mut Topics) {
    let requested = topics.len();
    topics.retain(|(_, indexes)| !indexes.is_empty());

    let had_empty_topic = topics.len() < requested;
    if group_id.is_empty() || (had_empty_topic && api != ApiKey::INITIALIZE_SHARE_GROUP_STATE) {
        topics.clear();
    }
}

/// Addresses each operation to the shard of its share partition. `operations` has one entry for each partition in
/// `topics`, in the same order.
fn parts(
    metadata: &MetadataCache,
    group_id: &str,
    topics: &Topics,
    operations: Vec<StateOperation>,
) -> Vec<Part<ShareShard>> {
    let ids = topics
        .iter()
        .flat_map(|(topic_id, indexes)| indexes.iter().map(|index| (*topic_id, *index)));
    let parts = ids.zip(operations).map(|((topic_id, partition), operation)| {
        let key = SharePartitionKey { group: group_id.to_owned(), topic_id, partition };
        let shard =
            InternalTopic::ShareGroupState.partition_for(&key.coordinator_key(), &metadata.image, &metadata.config);
        Ok((shard, (key, operation)))
    });
    parts.collect()
}

fn with_message(result: Result<StateResult, ErrorCode>, action: &str) -> StateResult {
    result.unwrap_or_else(|error| Err((error, Some(format!("Unable to {action}: {}", error.message())))))
}

fn partition_result((partition, result): (i32, StateResult)) -> PartitionResult {
    let (error, error_message) = result.err().unwrap_or_default();
    PartitionResult { partition, error_code: error.0, error_message, ..Default::default() }
}

fn partition_state((partition, result): (i32, StateResult)) -> PartitionState {
    let empty = PartitionState { partition, ..Default::default() };
    match result {
        Ok(ShareState { state_epoch, start_offset, batches, .. }) => {
            PartitionState { state_epoch, start_offset, state_batches: batches, ..empty }
        }
        Err((error, error_message)) => PartitionState { error_code: error.0, error_message, ..empty },
    }
}

fn partition_summary((partition, result): (i32, StateResult)) -> PartitionSummary {
    let empty = PartitionSummary { partition, ..Default::default() };
    match result {
        Ok(ShareState { state_epoch, leader_epoch, start_offset, delivery_complete_count, .. }) => {
            PartitionSummary { state_epoch, leader_epoch, start_offset, delivery_complete_count, ..empty }
        }
        Err((error, error_message)) => PartitionSummary { error_code: error.0, error_message, ..empty },
    }
}
