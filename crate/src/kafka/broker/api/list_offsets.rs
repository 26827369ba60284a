//! ListOffsets: looks up offsets by timestamp, or the earliest or latest one (`ReplicaManager.fetchOffset`,
//! `UnifiedLog.fetchOffsetByTimestamp`).

use crate::basics::ordered::BTreeSet;
use crate::kafka::broker::metadata_cache::MetadataCache;
use crate::kafka::broker::replica::{Isolation, Partition, ReplicaManager};
use crate::kafka::log::TimestampAndOffset;
use crate::kafka::network::Context;
use crate::kafka::network::connections::RequestId;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::list_offsets::{
    ListOffsetsPartition, ListOffsetsPartitionResponse, ListOffsetsRequest, ListOffsetsResponse,
    ListOffsetsTopicResponse,
};

// The negative timestamps that stand for a position in the log.
pub(crate) const LATEST: i64 = -1;
pub(crate) const EARLIEST: i64 = -2;
const MAX_TIMESTAMP: i64 = -3;
const EARLIEST_LOCAL: i64 = -4;
const LATEST_TIERED: i64 = -5;
const EARLIEST_PENDING_UPLOAD: i64 = -6;

/// The replica id of a consumer (`ListOffsetsRequest.CONSUMER_REPLICA_ID`).
const CONSUMER: i32 = -1;
/// The replica id of a debugging client, which may query any replica and sees the whole log.
const DEBUGGING: i32 = -2;
/// The first version whose response has the leader epoch.
const FIRST_WITH_LEADER_EPOCH: i16 = 4;
/// The first version whose clients know OFFSET_NOT_AVAILABLE.
const FIRST_WITH_NOT_AVAILABLE: i16 = 5;

/// The first version that supports a timestamp value; `None` for an unknown negative one.
fn first_version(timestamp: i64) -> Option<i16> {
    match timestamp {
        0.. | LATEST | EARLIEST => Some(1),
        MAX_TIMESTAMP => Some(7),
        EARLIEST_LOCAL => Some(8),
        LATEST_TIERED => Some(9),
        EARLIEST_PENDING_UPLOAD => Some(11),
        _ => None,
    }
}

pub(crate) fn handle_list_offsets(
    metadata: &MetadataCache,
    replicas: &ReplicaManager,
    cx: &mut Context<'_>,
    request: RequestId,
    body: &ListOffsetsRequest,
) -> ListOffsetsResponse {
    let duplicates = duplicate_partitions(body);

    let mut rejected = BTreeSet::new();
    let mut topics = Vec::with_capacity(body.topics.len());
    for topic in &body.topics {
        let mut partitions = Vec::with_capacity(topic.partitions.len());
        for requested in &topic.partitions {
            let partition = (topic.name.as_str(), requested.partition_index);
            let found = if !duplicates.contains(&partition) {
                list_offset(metadata, replicas, cx, request.api_version, body, &topic.name, requested)
            } else if rejected.insert(partition) {
                // A partition that is listed more than once gets a single error.
                Err(ErrorCode::INVALID_REQUEST)
            } else {
                continue;
            };
            partitions.push(partition_response(requested.partition_index, request.api_version, found));
        }
        topics.push(ListOffsetsTopicResponse { name: topic.name.clone(), partitions, ..Default::default() });
    }

    ListOffsetsResponse { topics, ..Default::default() }
}

fn list_offset(
    metadata: &MetadataCache,
    replicas: &ReplicaManager,
    cx: &Context<'_>,
    version: i16,
    body: &ListOffsetsRequest,
    topic: &str,
    requested: &ListOffsetsPartition,
) -> Result<Option<TimestampAndOffset>, ErrorCode> {
    if first_version(requested.timestamp).is_none_or(|first| version < first) {
        return Err(ErrorCode::UNSUPPORTED_VERSION);
    }

    let partition = replicas.partition(metadata.partition_key(topic, requested.partition_index)?)?;
    match partition.check_leadership(requested.current_leader_epoch) {
        Err(ErrorCode::NOT_LEADER_OR_FOLLOWER) if body.replica_id == DEBUGGING => {}
        checked => checked?,
    }

    let isolation =
        if body.replica_id == CONSUMER { Isolation::of_consumer(body.isolation_level) } else { Isolation::LogEnd };
    look_up(cx, partition, isolation, requested.timestamp).map_err(|error| match error {
        ErrorCode::OFFSET_NOT_AVAILABLE if version < FIRST_WITH_NOT_AVAILABLE => ErrorCode::LEADER_NOT_AVAILABLE,
        error => error,
    })
}

/// The offset for a timestamp, or for one of the negative values that stand for a position.
pub(crate) fn look_up(
    cx: &Context<'_>,
    partition: &Partition,
    isolation: Isolation,
    timestamp: i64,
) -> Result<Option<TimestampAndOffset>, ErrorCode> {
    let log = &partition.log;
    let bound = partition.read_limit(isolation);
    // A new leader's high watermark may be below the previous leader's until it reaches the start of the epoch.
    // Returning it could make the latest offset go backwards (KIP-207).
    let high_watermark_lags =
        isolation != Isolation::LogEnd && partition.high_watermark() < partition.epoch_start_offset();
    let start = log.log_start_offset();
    let at = |offset: i64, leader_epoch: i32| Ok(Some(TimestampAndOffset { timestamp: -1, offset, leader_epoch }));
    let epoch_of_start = || log.leader_epochs().epoch_for_offset(start).unwrap_or(-1);

    let found = match timestamp {
        LATEST if high_watermark_lags => return Err(ErrorCode::OFFSET_NOT_AVAILABLE),
        LATEST => return at(bound, partition.leader_epoch()),
        EARLIEST | EARLIEST_LOCAL => return at(start, epoch_of_start()),
        // Without tiered storage nothing is ever uploaded.
        LATEST_TIERED | EARLIEST_PENDING_UPLOAD => return Ok(None),
        MAX_TIMESTAMP => log.offset_of_max_timestamp(&*cx.disk),
        _ => log.offset_for_timestamp(&*cx.disk, timestamp),
    };

    // If the record found is beyond what this reader may see, Kafka returns no offset. It does not search for an
    // earlier record instead.
    match found.map_err(|_| ErrorCode::KAFKA_STORAGE_ERROR)? {
        Some(found) if found.offset < bound => Ok(Some(found)),
        _ if high_watermark_lags => Err(ErrorCode::OFFSET_NOT_AVAILABLE),
        _ => Ok(None),
    }
}

fn partition_response(
    partition_index: i32,
    version: i16,
    found: Result<Option<TimestampAndOffset>, ErrorCode>,
) -> ListOffsetsPartitionResponse {
    let no_offset = ListOffsetsPartitionResponse { partition_index, leader_epoch: -1, ..Default::default() };
    match found {
        Err(error) => ListOffsetsPartitionResponse { error_code: error.0, ..no_offset },
        Ok(None) => no_offset,
        Ok(Some(found)) => ListOffsetsPartitionResponse {
            timestamp: found.timestamp,
            offset: found.offset,
            leader_epoch: if version >= FIRST_WITH_LEADER_EPOCH { found.leader_epoch } else { -1 },
            ..no_offset
        },
    }
}

fn duplicate_partitions(body: &ListOffsetsRequest) -> BTreeSet<(&str, i32)> {
    let partitions = body.topics.iter().flat_map(|topic| {
        topic
            .partitions
            .iter()
            .map(|requested| (topic.name.as_str(), requested.partition_index))
    });
    let mut seen = BTreeSet::new();
    partitions.filter(|partition| !seen.insert(*partition)).collect()
}
