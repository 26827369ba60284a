//! OffsetForLeaderEpoch: returns an epoch's end offset in the leader's log, with which a follower or consumer detects
//! divergence (KIP-101, KIP-320; `ReplicaManager.lastOffsetForLeaderEpoch`).

use crate::kafka::broker::metadata_cache::MetadataCache;
use crate::kafka::broker::replica::ReplicaManager;
use crate::protocol::wire::messages::offset_for_leader_epoch::{
    EpochEndOffset, OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse, OffsetForLeaderPartition,
    OffsetForLeaderTopicResult,
};

pub(crate) fn handle_offset_for_leader_epoch(
    metadata: &MetadataCache,
    replicas: &ReplicaManager,
    body: &OffsetForLeaderEpochRequest,
) -> OffsetForLeaderEpochResponse {
    let topics = body.topics.iter().map(|topic| OffsetForLeaderTopicResult {
        topic: topic.topic.clone(),
        partitions: topic
            .partitions
            .iter()
            .map(|requested| end_of_epoch(metadata, replicas, &topic.topic, requested))
            .collect(),
        ..Default::default()
    });
    OffsetForLeaderEpochResponse { topics: topics.collect(), ..Default::default() }
}

fn end_of_epoch(
    metadata: &MetadataCache,
    replicas: &ReplicaManager,
    topic: &str,
    requested: &OffsetForLeaderPartition,
) -> EpochEndOffset {
    let unknown = EpochEndOffset { partition: requested.partition, ..Default::default() };
    let key = metadata.partition_key(topic, requested.partition);
    let partition = match key.and_then(|key| replicas.partition(key)) {
        Ok(partition) => partition,
        Err(error) => return EpochEndOffset { error_code: error.0, ..unknown },
    };

    if let Err(error) = partition.check_leadership(requested.current_leader_epoch) {
        return EpochEndOffset { error_code: error.0, ..unknown };
    }

    match partition
        .log
        .leader_epochs()
        .end_offset_for(requested.leader_epoch, partition.log.log_end_offset())
    {
        Some(end) => EpochEndOffset { leader_epoch: end.epoch, end_offset: end.end_offset, ..unknown },
        None => unknown,
    }
}
