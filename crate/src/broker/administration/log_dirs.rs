//! DescribeLogDirs and AlterReplicaLogDirs (`ReplicaManager.describeLogDirs`, `alterReplicaLogDirs`).

use crate::broker::Broker;
use crate::broker::connections::RequestId;
use crate::broker::context::Context;
use crate::broker::log_dirs::LogDir;
use crate::broker::partition::Partition;
use crate::log::Log;
use crate::ordered::{BTreeMap, BTreeSet};
use crate::wire::ErrorCode;
use crate::wire::messages::administration::log_dirs::{
    AlterReplicaLogDirPartitionResult, AlterReplicaLogDirTopicResult, AlterReplicaLogDirsRequest,
    AlterReplicaLogDirsResponse, DescribeLogDirsPartition, DescribeLogDirsRequest, DescribeLogDirsResponse,
    DescribeLogDirsResult, DescribeLogDirsTopic,
};

impl Broker {
    pub(in crate::broker) fn handle_describe_log_dirs(
        &mut self,
        cx: &mut Context<'_>,
        request: RequestId,
        body: &DescribeLogDirsRequest,
    ) {
        let asked: Option<BTreeSet<(&str, i32)>> = body.topics.as_ref().map(|topics| {
            let partitions = |topic| move |index: &i32| (topic, *index);
            topics.iter().flat_map(|topic| topic.partitions.iter().map(partitions(topic.topic.as_str()))).collect()
        });
        let is_asked = |partition: &Partition| {
            asked.as_ref().is_none_or(|asked| asked.contains(&(partition.topic.as_str(), partition.index)))
        };
        let held = self.partitions.iter().filter(|(_, partition)| is_asked(partition));
        let logs: Vec<(&Partition, &Log)> = held
            .flat_map(|(key, partition)| {
                let logs = [Some(&partition.log), self.future_logs.get(key)].into_iter().flatten();
                logs.map(move |log| (partition, log))
            })
            .collect();
        let describe = |(place, log_dir): (usize, &LogDir)| {
            if log_dir.is_offline {
                return DescribeLogDirsResult {
                    log_dir: log_dir.path.clone(),
                    error_code: ErrorCode::KAFKA_STORAGE_ERROR.0,
                    ..Default::default()
                };
            }
            let lies_there = |(_, log): &&(&Partition, &Log)| self.log_dirs.place_of(log.directory()) == Some(place);
            DescribeLogDirsResult {
                is_cordoned: self.is_cordoned(log_dir),
                ..describe_log_dir(cx, log_dir, logs.iter().filter(lies_there))
            }
        };
        let results = self.log_dirs.all.iter().enumerate().map(describe).collect();
        self.respond(cx, request, &DescribeLogDirsResponse { results, ..Default::default() });
    }

    pub(in crate::broker) fn handle_alter_replica_log_dirs(
        &mut self,
        cx: &mut Context<'_>,
        request: RequestId,
        body: &AlterReplicaLogDirsRequest,
    ) {
        let mut topics: BTreeMap<&str, Vec<AlterReplicaLogDirPartitionResult>> = BTreeMap::new();
        for directory in &body.dirs {
            for topic in &directory.topics {
                for index in &topic.partitions {
                    let error = self.alter_log_dir(cx, &directory.path, &topic.name, *index);
                    topics.entry(&topic.name).or_default().push(AlterReplicaLogDirPartitionResult {
                        partition_index: *index,
                        error_code: error.0,
                        ..Default::default()
                    });
                }
            }
        }
        let results = topics.into_iter().map(|(name, partitions)| AlterReplicaLogDirTopicResult {
            topic_name: name.to_string(),
            partitions,
            ..Default::default()
        });
        let response = AlterReplicaLogDirsResponse { results: results.collect(), ..Default::default() };
        self.respond(cx, request, &response);
    }

    fn alter_log_dir(&mut self, cx: &mut Context<'_>, path: &str, topic: &str, index: i32) -> ErrorCode {
        let Some(place) = self.log_dirs.all.iter().position(|log_dir| log_dir.path == path) else {
            return ErrorCode::LOG_DIR_NOT_FOUND;
        };
        if self.log_dirs.all.get(place).is_some_and(|log_dir| self.is_cordoned(log_dir)) {
            return ErrorCode::INVALID_REPLICA_ASSIGNMENT;
        }
        let id = self.image.topic_ids.get(topic).copied();
        let Some(key) = id.map(|id| (id, index)).filter(|key| self.image.partition(key.0, key.1).is_some()) else {
            return ErrorCode::UNKNOWN_TOPIC_OR_PARTITION;
        };
        match self.move_log(cx, key, place) {
            // Its former name, which tools wait for.
            ErrorCode::NOT_LEADER_OR_FOLLOWER => ErrorCode::REPLICA_NOT_AVAILABLE,
            error => error,
        }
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
        // Behind the log that it will replace; or behind what is known to be committed, which a leader never is.
        let ahead = if is_future_key { partition.log.log_end_offset() } else { partition.high_watermark() };
        let offset_lag = (ahead - log.log_end_offset()).max(0);
        topics.entry(&partition.topic).or_default().push(DescribeLogDirsPartition {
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
