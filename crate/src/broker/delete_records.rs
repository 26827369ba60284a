//! DeleteRecords: a partition's log start moves forward, and what lies wholly before it goes (KIP-107;
//! `ReplicaManager.deleteRecords`, `DelayedDeleteRecords`). The answer waits until all living replicas have moved theirs.

use crate::node::{Duration, Instant, Note};
use crate::ordered::BTreeMap;
use crate::wire::ErrorCode;
use crate::wire::messages::delete_records::{
    DeleteRecordsPartition, DeleteRecordsPartitionResult, DeleteRecordsRequest, DeleteRecordsResponse,
    DeleteRecordsTopicResult,
};

use super::Broker;
use super::connections::RequestId;
use super::context::Context;
use super::metadata::is_internal;
use super::partition::PartitionKey;
use super::purgatory::Delayed;

/// `DeleteRecordsRequest.HIGH_WATERMARK`: everything that can be read goes.
const HIGH_WATERMARK: i64 = -1;
const INVALID_LOW_WATERMARK: i64 = -1;

/// Where a partition's log starts now, and what its replicas have yet to reach.
struct Deleted {
    key: PartitionKey,
    low_watermark: i64,
    required_offset: i64,
}

/// A DeleteRecords that waits for followers.
#[derive(Debug, Clone)]
pub(super) struct DelayedDeleteRecords {
    pub request: RequestId,
    pub deadline: Instant,
    response: DeleteRecordsResponse,
    /// By partition: its place in the response, and the offset that its low watermark must reach.
    waiting: BTreeMap<PartitionKey, (usize, usize, i64)>,
}

impl DelayedDeleteRecords {
    pub fn partitions(&self) -> Vec<PartitionKey> {
        self.waiting.keys().copied().collect()
    }

    fn set(&mut self, (topic, partition, _): (usize, usize, i64), error: ErrorCode, low_watermark: Option<i64>) {
        let topic = self.response.topics.get_mut(topic);
        if let Some(answer) = topic.and_then(|topic| topic.partitions.get_mut(partition)) {
            answer.error_code = error.0;
            answer.low_watermark = low_watermark.unwrap_or(answer.low_watermark);
        }
    }
}

impl Broker {
    pub(super) fn handle_delete_records(
        &mut self,
        cx: &mut Context<'_>,
        request: RequestId,
        body: &DeleteRecordsRequest,
    ) {
        let mut topics = Vec::with_capacity(body.topics.len());
        let mut waiting = BTreeMap::new();
        for (topic_at, topic) in body.topics.iter().enumerate() {
            let mut partitions = Vec::with_capacity(topic.partitions.len());
            let asked = topic.partitions.iter().enumerate().map(|(at, asked)| ((asked.partition_index, at), asked));
            let by_index: BTreeMap<(i32, usize), &DeleteRecordsPartition> = asked.collect();
            for (partition_at, asked) in by_index.into_values().enumerate() {
                let (low_watermark, error) = match self.delete_records(cx, &topic.name, asked) {
                    Ok(Deleted { key, low_watermark, required_offset }) => {
                        if low_watermark < required_offset {
                            waiting.insert(key, (topic_at, partition_at, required_offset));
                        }
                        (low_watermark, ErrorCode::NONE)
                    }
                    Err(error) => (INVALID_LOW_WATERMARK, error),
                };
                partitions.push(DeleteRecordsPartitionResult {
                    partition_index: asked.partition_index,
                    low_watermark,
                    error_code: error.0,
                    ..Default::default()
                });
            }
            topics.push(DeleteRecordsTopicResult { name: topic.name.clone(), partitions, ..Default::default() });
        }
        let response = DeleteRecordsResponse { topics, ..Default::default() };
        if waiting.is_empty() {
            return self.respond(cx, request, &response);
        }
        let timeout = Duration::from_ms(u64::try_from(body.timeout_ms).unwrap_or(0));
        let delete = DelayedDeleteRecords { request, deadline: cx.now() + timeout, response, waiting };
        self.wait_for(Delayed::DeleteRecords(delete));
    }

    /// Something happened on one of its partitions; gives the operation back if it has to go on waiting.
    pub(super) fn try_complete_delete_records(
        &mut self,
        cx: &mut Context<'_>,
        mut delete: DelayedDeleteRecords,
    ) -> Option<DelayedDeleteRecords> {
        let cluster = self.replication.cluster(&self.image, &self.config, cx.now());
        for (key, place) in std::mem::take(&mut delete.waiting) {
            let invalid = Some(INVALID_LOW_WATERMARK);
            match self.partitions.get(&key) {
                None => {
                    let error = self.log_dirs.error_for(key, ErrorCode::UNKNOWN_TOPIC_OR_PARTITION);
                    delete.set(place, error, invalid);
                }
                Some(partition) if !partition.is_leader() => {
                    delete.set(place, ErrorCode::NOT_LEADER_OR_FOLLOWER, invalid);
                }
                Some(partition) => match partition.low_watermark(&cluster) {
                    reached if reached >= place.2 => delete.set(place, ErrorCode::NONE, Some(reached)),
                    _ => {
                        delete.waiting.insert(key, place);
                    }
                },
            }
        }
        if !delete.waiting.is_empty() {
            return Some(delete);
        }
        self.respond(cx, delete.request, &delete.response);
        None
    }

    /// Time is up: some replica has not moved its start.
    pub(super) fn expire_delete_records(&mut self, cx: &mut Context<'_>, mut delete: DelayedDeleteRecords) {
        for place in std::mem::take(&mut delete.waiting).into_values() {
            delete.set(place, ErrorCode::REQUEST_TIMED_OUT, None);
        }
        self.respond(cx, delete.request, &delete.response);
    }

    /// An offset before the log's start is no error and changes nothing.
    fn delete_records(
        &mut self,
        cx: &mut Context<'_>,
        topic: &str,
        asked: &DeleteRecordsPartition,
    ) -> Result<Deleted, ErrorCode> {
        let id = self.image.topic_ids.get(topic).copied().ok_or(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)?;
        let key = (id, asked.partition_index);
        if self.image.partition(key.0, key.1).is_none() {
            return Err(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION);
        }
        if is_internal(topic) {
            return Err(ErrorCode::INVALID_TOPIC_EXCEPTION);
        }
        let only_compacted = self
            .image
            .topic_configs(topic, &self.config)
            .effective("cleanup.policy")
            .is_some_and(|(value, _)| value == "compact");
        let without_log = self.without_log(key);
        let partition = self.partitions.get_mut(&key).filter(|partition| partition.is_leader());
        let partition = partition.ok_or(without_log)?;
        if only_compacted {
            return Err(ErrorCode::POLICY_VIOLATION);
        }
        let offset = if asked.offset == HIGH_WATERMARK { partition.high_watermark() } else { asked.offset };
        if offset < 0 || offset > partition.high_watermark() {
            return Err(ErrorCode::OFFSET_OUT_OF_RANGE);
        }
        let moved = partition.log.increment_log_start_offset(cx.disk, offset).and_then(|moved| {
            partition.log.delete_segments_before_start(cx.disk)?;
            Ok(moved)
        });
        let moved = moved.map_err(|error| {
            self.log_dirs.failed(error);
            ErrorCode::KAFKA_STORAGE_ERROR
        })?;
        if moved {
            cx.out.note(Note::LogStart { partition: partition.name(), offset });
            self.purgatory.touch(key);
            self.checkpoints_are_behind(cx.now());
        }
        let cluster = self.replication.cluster(&self.image, &self.config, cx.now());
        let low_watermark = self.partitions.get(&key).map(|partition| partition.low_watermark(&cluster));
        Ok(Deleted { key, low_watermark: low_watermark.unwrap_or(INVALID_LOW_WATERMARK), required_offset: offset })
    }
}
