//! DescribeLogDirs and AlterReplicaLogDirs (`ReplicaManager.describeLogDirs`, `alterReplicaLogDirs`).

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::broker::log_manager::LogDir;
use crate::kafka::broker::metadata_cache::MetadataCache;
use crate::kafka::broker::replica::{Partition, ReplicaManager};
use crate::kafka::log::Log;
use crate::kafka::network::Context;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::administration::log_dirs::{
    AlterReplicaLogDirPartitionResult, AlterReplicaLogDirTopicResult, AlterReplicaLogDirsRequest,
    AlterReplicaLogDirsResponse, DescribeLogDirsPartition, DescribeLogDirsRequest, DescribeLogDirsResponse,
    DescribeLogDirsResult, DescribeLogDirsTopic,
};

pub(crate) fn handle_describe_log_dirs(
    metadata: &MetadataCache,
    replicas: &ReplicaManager,
    cx: &mut Context<'_>,
    body: &DescribeLogDirsRequest,
) -> DescribeLogDirsResponse {
    let logs = requested_logs(replicas, body);

    let describe = |(dir_index, log_dir): (usize, &LogDir)| {
        if log_dir.is_offline {
            return DescribeLogDirsResult {
                log_dir: log_dir.path.clone(),
                error_code: ErrorCode::KAFKA_STORAGE_ERROR.0,
                ..Default::default()
            };
        }

        let is_in_dir =
            |(_, log): &&(&Partition, &Log)| replicas.logs.dirs.index_of(log.directory()) == Some(dir_index);
        DescribeLogDirsResult {
            is_cordoned: replicas.logs.is_cordoned(&metadata.image, log_dir),
            ..describe_log_dir(cx, log_dir, logs.iter().filter(is_in_dir))
        }
    };

    let results = replicas.logs.dirs.all.iter().enumerate().map(describe).collect();
    DescribeLogDirsResponse { results, ..Default::default() }
}

/// The current and future logs of the requested partitions. A request without a topic list selects all partitions.
fn requested_logs<'a>(replicas: &'a ReplicaManager, body: &DescribeLogDirsRequest) -> Vec<(&'a Partition, &'a Log)> {
    let mut requested: BTreeSet<(&str, i32)> = BTreeSet::new();
    for topic in body.topics.iter().flatten() {
        for index in &topic.partitions {
            requested.insert((topic.topic.as_str(), *index));
        }
    }

    let mut logs = Vec::new();
    for (key, partition) in replicas.partitions().iter() {
        if body.topics.is_some() && !requested.contains(&(partition.topic.as_str(), partition.index)) {
            continue;
        }

        logs.push((partition.as_ref(), &partition.log));
        if let Some(future_log) = replicas.future_logs.get(key) {
            logs.push((partition.as_ref(), future_log));
        }
    }
    logs
}

pub(crate) fn handle_alter_replica_log_dirs(
    metadata: &MetadataCache,
    replicas: &mut ReplicaManager,
    cx: &mut Context<'_>,
    body: &AlterReplicaLogDirsRequest,
) -> AlterReplicaLogDirsResponse {
    let mut topics: BTreeMap<&str, Vec<AlterReplicaLogDirPartitionResult>> = BTreeMap::new();
    for directory in &body.dirs {
        for topic in &directory.topics {
            for index in &topic.partitions {
                let error = alter_log_dir(metadata, replicas, cx, &directory.path, &topic.name, *index);
                topics
                    .entry(&topic.name)
                    .or_default()
                    .push(AlterReplicaLogDirPartitionResult {
                        partition_index: *index,
                        error_code: error.0,
                        ..Default::default()
                    });
            }
        }
    }

    let results = topics
        .into_iter()
        .map(|(name, partitions)| AlterReplicaLogDirTopicResult {
            topic_name: name.to_string(),
            partitions,
            ..Default::default()
        });
    AlterReplicaLogDirsResponse { results: results.collect(), ..Default::default() }
}

fn alter_log_dir(
    metadata: &MetadataCache,
    replicas: &mut ReplicaManager,
    cx: &mut Context<'_>,
    path: &str,
    topic: &str,
    index: i32,
) -> ErrorCode {
    let Some(dir_index) = replicas.logs.dirs.all.iter().position(|log_dir| log_dir.path == path) else {
        return ErrorCode::LOG_DIR_NOT_FOUND;
    };

    let log_dir = replicas.logs.dirs.all.get(dir_index);
    if log_dir.is_some_and(|log_dir| replicas.logs.is_cordoned(&metadata.image, log_dir)) {
        return ErrorCode::INVALID_REPLICA_ASSIGNMENT;
    }

    let Ok(key) = metadata.partition_key(topic, index) else {
        return ErrorCode::UNKNOWN_TOPIC_OR_PARTITION;
    };

    match replicas.move_log(cx, key, dir_index) {
        // Tools expect the older error code here.
        ErrorCode::NOT_LEADER_OR_FOLLOWER => ErrorCode::REPLICA_NOT_AVAILABLE,
        error => error,
    }
}

fn describe_log_dir<'a>(
    cx: &Context<'_>,
    log_dir: &LogDir,
    logs: impl Iterator<Item = &'a (&'a Partition, &'a Log)>,
) -> DescribeLogDirsResult {
    let mut topics: BTreeMap<&str, Vec<DescribeLogDirsPartition>> = BTreeMap::new();
    for (partition, log) in logs {
        let is_future_key = log.directory() != partition.log.directory();
        // A future log's lag is relative to the current log. A current log's is relative to the high watermark, so it
        // is 0 on a leader.
        let target_offset = if is_future_key { partition.log.log_end_offset() } else { partition.high_watermark() };
        let offset_lag = (target_offset - log.log_end_offset()).max(0);
        topics
            .entry(&partition.topic)
            .or_default()
            .push(DescribeLogDirsPartition {
                partition_index: partition.index,
                partition_size: i64::try_from(log.size_in_bytes()).unwrap_or(i64::MAX),
                offset_lag,
                is_future_key,
                ..Default::default()
            });
    }

    let topics = topics.into_iter().map(|(name, partitions)| DescribeLogDirsTopic {
        name: name.to_string(),
        partitions,
        ..Default::default()
    });

    let (total_bytes, usable_bytes) = cx.disk.space(&log_dir.prefix).unwrap_or((-1, -1));
    DescribeLogDirsResult {
        log_dir: log_dir.path.clone(),
        topics: topics.collect(),
        total_bytes,
        usable_bytes,
        ..Default::default()
    }
}
