//! DescribeProducers (KIP-664; `ReplicaManager.activeProducerState`).

use crate::kafka::broker::metadata_cache::MetadataCache;
use crate::kafka::broker::replica::ReplicaManager;
use crate::kafka::controller::check_topic_name;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::administration::describe_producers::{
    DescribeProducersRequest, DescribeProducersResponse, PartitionResponse, ProducerState, TopicResponse,
};

pub(crate) fn handle_describe_producers(
    metadata: &MetadataCache,
    replicas: &ReplicaManager,
    body: &DescribeProducersRequest,
) -> DescribeProducersResponse {
    let topics = body.topics.iter().map(|topic| TopicResponse {
        name: topic.name.clone(),
        partitions: topic
            .partition_indexes
            .iter()
            .map(|index| producers_of(metadata, replicas, &topic.name, *index))
            .collect(),
        ..Default::default()
    });
    DescribeProducersResponse { topics: topics.collect(), ..Default::default() }
}

fn producers_of(
    metadata: &MetadataCache,
    replicas: &ReplicaManager,
    topic: &str,
    partition_index: i32,
) -> PartitionResponse {
    let refused = |error: ErrorCode, text: Option<String>| PartitionResponse {
        partition_index,
        error_code: error.0,
        error_message: text,
        ..Default::default()
    };

    if let Err(text) = check_topic_name(topic) {
        return refused(ErrorCode::INVALID_TOPIC_EXCEPTION, Some(text));
    }
    let Some(id) = metadata.image.topic_ids.get(topic).copied() else {
        let text = "This server does not host this topic-partition.";
        return refused(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION, Some(text.to_string()));
    };
    if metadata.image.partition(id, partition_index).is_none() {
        return refused(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION, None);
    }
    let partition = match replicas.partition((id, partition_index)) {
        Ok(partition) => partition,
        Err(error) => return refused(error, None),
    };

    let producers = partition
        .log
        .producers()
        .iter()
        .map(|(producer_id, state)| ProducerState {
            producer_id,
            producer_epoch: i32::from(state.producer_epoch),
            last_sequence: state.last_sequence(),
            last_timestamp: state.last_timestamp,
            coordinator_epoch: state.coordinator_epoch,
            current_txn_start_offset: state.current_txn_first_offset.unwrap_or(-1),
            ..Default::default()
        });

    PartitionResponse { partition_index, active_producers: producers.collect(), ..Default::default() }
}
