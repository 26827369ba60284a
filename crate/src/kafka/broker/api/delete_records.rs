//! DeleteRecords: advances a partition's log start offset and deletes the segments below it (KIP-107;
//! `ReplicaManager.deleteRecords`, `DelayedDeleteRecords`). The response waits until all live replicas have done so.

use crate::basics::ordered::BTreeMap;
use crate::kafka::broker::metadata_cache::MetadataCache;
use crate::kafka::broker::replica::{PartitionKey, ReplicaManager, Wait};
use crate::kafka::network::Context;
use crate::kafka::network::connections::{Connections, RequestId};
use crate::protocol::config::topic_key;
use crate::protocol::node::Duration;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::delete_records::{
    DeleteRecordsPartition, DeleteRecordsPartitionResult, DeleteRecordsRequest, DeleteRecordsResponse,
    DeleteRecordsTopicResult,
};

use super::delayed::Delayed;
use super::metadata::is_internal;

/// `DeleteRecordsRequest.HIGH_WATERMARK`: deletes up to the high watermark.
const HIGH_WATERMARK: i64 = -1;
const INVALID_LOW_WATERMARK: i64 = -1;

/// The result of a deletion on the leader. The low watermark is the lowest log start offset among the live replicas.
/// The partition is done once it reaches `required_offset`.
struct Deleted {
    key: PartitionKey,
    low_watermark: i64,
    required_offset: i64,
}

/// A DeleteRecords that waits for followers.
#[derive(Debug, Clone)]
pub(crate) struct DelayedDeleteRecords {
    request: RequestId,
    response: DeleteRecordsResponse,
    waiting: BTreeMap<PartitionKey, Waiting>,
}

/// A partition whose low watermark has not reached the requested offset yet.
#[derive(Debug, Clone, Copy)]
struct Waiting {
    /// The topic's position in the response.
    topic_at: usize,
    /// The partition's position in that topic.
    partition_at: usize,
    required_offset: i64,
}

impl DelayedDeleteRecords {
    /// Writes a partition's result into the response. With `None`, the low watermark that is already there is kept.
    fn set(&mut self, slot: Waiting, error: ErrorCode, low_watermark: Option<i64>) {
        let topic = self.response.topics.get_mut(slot.topic_at);
        if let Some(partition_response) = topic.and_then(|topic| topic.partitions.get_mut(slot.partition_at)) {
            partition_response.error_code = error.0;
            partition_response.low_watermark = low_watermark.unwrap_or(partition_response.low_watermark);
        }
    }
}

/// The parts of the broker that DeleteRecords needs.
pub(crate) struct DeleteRecordsHandler<'a> {
    pub metadata: &'a MetadataCache,
    pub replicas: &'a mut ReplicaManager,
    pub connections: &'a mut Connections,
}

impl DeleteRecordsHandler<'_> {
    pub(crate) fn handle(&mut self, cx: &mut Context<'_>, request: RequestId, body: &DeleteRecordsRequest) {
        let mut topics = Vec::with_capacity(body.topics.len());
        let mut waiting = BTreeMap::new();
        for (topic_at, topic) in body.topics.iter().enumerate() {
            let mut partitions = Vec::with_capacity(topic.partitions.len());

            // The response lists the partitions by index. The position in the key keeps duplicates apart.
            let requested = topic
                .partitions
                .iter()
                .enumerate()
                .map(|(at, requested)| ((requested.partition_index, at), requested));
            let by_index: BTreeMap<(i32, usize), &DeleteRecordsPartition> = requested.collect();
            for (partition_at, requested) in by_index.into_values().enumerate() {
                let (low_watermark, error) = match self.delete(cx, &topic.name, requested) {
                    Ok(Deleted { key, low_watermark, required_offset }) => {
                        if low_watermark < required_offset {
                            waiting.insert(key, Waiting { topic_at, partition_at, required_offset });
                        }
                        (low_watermark, ErrorCode::NONE)
                    }
                    Err(error) => (INVALID_LOW_WATERMARK, error),
                };
                partitions.push(DeleteRecordsPartitionResult {
                    partition_index: requested.partition_index,
                    low_watermark,
                    error_code: error.0,
                    ..Default::default()
                });
            }
            topics.push(DeleteRecordsTopicResult { name: topic.name.clone(), partitions, ..Default::default() });
        }

        let response = DeleteRecordsResponse { topics, ..Default::default() };
        if waiting.is_empty() {
            return self.connections.respond(cx, request, &response);
        }

        let timeout = Duration::from_ms(u64::try_from(body.timeout_ms).unwrap_or(0));
        let wait = Wait {
            partitions: waiting.keys().copied().collect(),
            deadline: cx.now() + timeout,
            conn: Some(request.conn),
        };
        self.replicas
            .purgatory
            .add(wait, Delayed::DeleteRecords(DelayedDeleteRecords { request, response, waiting }));
    }

    /// Responds if all partitions are done. Returns the operation if it must keep waiting.
    pub(crate) fn try_complete(
        &mut self,
        cx: &mut Context<'_>,
        mut delete: DelayedDeleteRecords,
    ) -> Option<DelayedDeleteRecords> {
        for (key, slot) in std::mem::take(&mut delete.waiting) {
            match self.replicas.low_watermark(&self.metadata.image, key, cx.now()) {
                Err(error) => delete.set(slot, error, Some(INVALID_LOW_WATERMARK)),
                Ok(reached) if reached >= slot.required_offset => delete.set(slot, ErrorCode::NONE, Some(reached)),
                Ok(_) => {
                    delete.waiting.insert(key, slot);
                }
            }
        }
        if !delete.waiting.is_empty() {
            return Some(delete);
        }

        self.connections.respond(cx, delete.request, &delete.response);
        None
    }

    /// Responds with REQUEST_TIMED_OUT for the partitions whose low watermark has not reached the offset.
    pub(crate) fn expire(&mut self, cx: &mut Context<'_>, mut delete: DelayedDeleteRecords) {
        for slot in std::mem::take(&mut delete.waiting).into_values() {
            delete.set(slot, ErrorCode::REQUEST_TIMED_OUT, None);
        }
        self.connections.respond(cx, delete.request, &delete.response);
    }

    /// Deletes one partition's records. An offset below the log start offset succeeds and changes nothing.
    fn delete(
        &mut self,
        cx: &mut Context<'_>,
        topic: &str,
        requested: &DeleteRecordsPartition,
    ) -> Result<Deleted, ErrorCode> {
        let DeleteRecordsHandler { metadata, replicas, .. } = self;
        let key = metadata.partition_key(topic, requested.partition_index)?;
        if is_internal(topic) {
            return Err(ErrorCode::INVALID_TOPIC_EXCEPTION);
        }

        let high_watermark = replicas.led_partition(key)?.high_watermark();
        let configs = metadata.image.topic_configs(topic, &metadata.config);
        if configs.get(topic_key!("cleanup.policy" as Vec<String>)) == ["compact"] {
            return Err(ErrorCode::POLICY_VIOLATION);
        }

        let offset = if requested.offset == HIGH_WATERMARK { high_watermark } else { requested.offset };
        replicas.delete_records(cx, key, offset)?;
        let low_watermark = replicas.low_watermark(&metadata.image, key, cx.now())?;
        Ok(Deleted { key, low_watermark, required_offset: offset })
    }
}
