//! Produce: the checks in Kafka's order, the append, and waiting for the replicas (`KafkaApis.handleProduceRequest`,
//! `ReplicaManager.appendRecords`, `DelayedProduce`).

use std::sync::Arc;

use bytes::Bytes;

use crate::broker::metadata_cache::MetadataCache;
use crate::broker::replica::{AppendFailure, AppendOrigin, PartitionKey, ReplicaManager, Wait};
use crate::log::Appended;
use crate::metadata::TopicImage;
use crate::network::Context;
use crate::network::connections::{Connections, RequestId};
use crate::node::{Duration, EventId, Instant, Note, TopicPartition};
use crate::ordered::BTreeMap;
use crate::record::{Batch, BatchError, Batches, Codec, CompressionType};
use crate::wire::messages::produce::{
    BatchIndexAndErrorMessage, LeaderIdAndEpoch, NodeEndpoint, PartitionProduceResponse, ProduceRequest,
    ProduceResponse, TopicProduceResponse,
};
use crate::wire::{ErrorCode, Records, Uuid};

use super::delayed::Delayed;
use super::metadata::is_internal;

/// The first version in which topics go by id (KIP-516).
const FIRST_BY_ID: i16 = 13;
/// The first version in which zstd may be used.
const FIRST_WITH_ZSTD: i16 = 7;
/// Kafka's own tools write to internal topics under this client id.
const ADMIN_CLIENT_ID: &str = "__admin_client";

/// A Produce with acks=all that waits for the ISR.
#[derive(Debug, Clone)]
pub(crate) struct DelayedProduce {
    pub request: RequestId,
    pub deadline: Instant,
    response: ProduceResponse,
    /// For each partition that was appended to: its place in the response, and the offset the high watermark must reach.
    waiting: BTreeMap<PartitionKey, Waiting>,
    /// The events that brought it nearer.
    causes: Vec<EventId>,
}

#[derive(Debug, Clone, Copy)]
struct Waiting {
    topic: usize,
    partition: usize,
    required_offset: i64,
}

/// One partition of a request, its topic found or not.
struct Target<'a> {
    topic: Option<Arc<TopicImage>>,
    given_name: &'a str,
    topic_id: Uuid,
    index: i32,
    records: &'a Option<Records>,
}

impl Target<'_> {
    fn name(&self) -> &str {
        self.topic.as_ref().map_or(self.given_name, |topic| topic.name.as_str())
    }
}

/// The parts of the broker that Produce needs.
pub(crate) struct ProduceHandler<'a> {
    pub metadata: &'a MetadataCache,
    pub replicas: &'a mut ReplicaManager,
    pub connections: &'a mut Connections,
}

impl ProduceHandler<'_> {
    pub fn handle(&mut self, cx: &mut Context<'_>, request: RequestId, client_id: &str, body: &ProduceRequest) {
        let refused = self.refused_as_a_whole(body);
        let mut response = ProduceResponse::default();
        let mut waiting = BTreeMap::new();
        for (topic_at, topic) in self.targets(request.api_version, body).into_iter().enumerate() {
            let mut result = TopicProduceResponse::default();
            for (partition_at, target) in topic.into_iter().enumerate() {
                result.name = target.name().to_string();
                result.topic_id = target.topic_id;
                let outcome = match &refused {
                    Some(rejection) => Err(rejection.clone()),
                    None => self.produce_to_partition(cx, request, client_id, body.acks, &target),
                };
                let partition = match outcome {
                    Ok((key, appended, result)) => {
                        let required_offset = appended.last_offset + 1;
                        let slot = Waiting { topic: topic_at, partition: partition_at, required_offset };
                        waiting.insert(key, slot);
                        result
                    }
                    Err(rejection) => self.refused_partition(cx, &target, rejection),
                };
                result.partition_responses.push(partition);
            }
            response.responses.push(result);
        }
        self.add_leader_hints(request, &mut response);
        match body.acks {
            0 => self.finish_without_response(cx, request, &response),
            -1 if !waiting.is_empty() => {
                let timeout = Duration::from_ms(u64::try_from(body.timeout_ms).unwrap_or(0));
                let deadline = cx.now() + timeout;
                let causes = vec![request.cause];
                self.wait_for_replicas(cx, DelayedProduce { request, deadline, response, waiting, causes });
            }
            _ => self.connections.respond(cx, request, &response),
        }
    }

    /// The request's partitions by topic, in order of first mention. Of a partition that is named twice only the last
    /// counts, as in Kafka, which keeps them in a map.
    fn targets<'a>(&self, version: i16, body: &'a ProduceRequest) -> Vec<Vec<Target<'a>>> {
        let mut topics: Vec<Vec<Target<'a>>> = Vec::new();
        for topic in &body.topic_data {
            let topic_id = if version >= FIRST_BY_ID {
                topic.topic_id
            } else {
                self.metadata.image.topic_ids.get(&topic.name).copied().unwrap_or_default()
            };
            let given_name = topic.name.as_str();
            let known = self.metadata.image.topics.get(&topic_id);
            let same = |targets: &Vec<Target<'_>>| {
                targets.first().is_some_and(|first| first.given_name == given_name && first.topic_id == topic_id)
            };
            let at = topics.iter().position(same).unwrap_or_else(|| {
                topics.push(Vec::new());
                topics.len() - 1
            });
            let Some(targets) = topics.get_mut(at) else { continue };
            for data in &topic.partition_data {
                targets.retain(|target| target.index != data.index);
                let (topic, index, records) = (known.cloned(), data.index, &data.records);
                targets.push(Target { topic, given_name, topic_id, index, records });
            }
        }
        topics
    }

    /// Step 1: transactional batches need a transactional id.
    fn refused_as_a_whole(&self, body: &ProduceRequest) -> Option<Rejection> {
        let partitions = body.topic_data.iter().flat_map(|topic| &topic.partition_data);
        let first_batch = |records: &Records| Batches::new(records.to_bytes().ok()?).next()?.ok();
        let mut batches = partitions.filter_map(|data| data.records.as_ref().and_then(first_batch));
        if !batches.any(|batch| batch.is_transactional()) {
            return None;
        }
        match &body.transactional_id {
            None => Some(Rejection::of(ErrorCode::TRANSACTIONAL_ID_AUTHORIZATION_FAILED)),
            Some(_) => None,
        }
    }

    fn produce_to_partition(
        &mut self,
        cx: &mut Context<'_>,
        request: RequestId,
        client_id: &str,
        acks: i16,
        target: &Target<'_>,
    ) -> Result<(PartitionKey, Appended, PartitionProduceResponse), Rejection> {
        let version = request.api_version;
        let known = match &target.topic {
            None if version >= FIRST_BY_ID => return Err(Rejection::of(ErrorCode::UNKNOWN_TOPIC_ID)),
            None => false,
            Some(topic) => topic.partitions.contains_key(&target.index),
        };
        if !known {
            return Err(Rejection::of(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION));
        }
        let batch = single_batch(target.records, version)?;
        // Step 7: there is no transaction coordinator yet that could know a transactional id's producer.
        if batch.is_transactional() && batch.has_producer_id() {
            return Err(Rejection::of(ErrorCode::INVALID_PRODUCER_ID_MAPPING));
        }
        if !matches!(acks, -1..=1) {
            return Err(Rejection::of(ErrorCode::INVALID_REQUIRED_ACKS));
        }
        if is_internal(target.name()) && client_id != ADMIN_CLIENT_ID {
            return Err(Rejection::of(ErrorCode::INVALID_TOPIC_EXCEPTION));
        }
        self.append(cx, acks, target, &batch)
    }

    fn append(
        &mut self,
        cx: &mut Context<'_>,
        acks: i16,
        target: &Target<'_>,
        batch: &Batch<Bytes>,
    ) -> Result<(PartitionKey, Appended, PartitionProduceResponse), Rejection> {
        let key = (target.topic_id, target.index);
        let log_start_offset = self.replicas.partition(key).map_err(Rejection::of)?.log.log_start_offset();
        let appended = self.replicas.append(cx, &self.metadata.image, key, AppendOrigin::Client { acks }, batch);
        let appended = appended.map_err(|error| Rejection::of_append(&error, log_start_offset))?;
        Ok((
            key,
            appended,
            PartitionProduceResponse {
                index: target.index,
                base_offset: appended.first_offset,
                log_append_time_ms: appended.log_append_time,
                log_start_offset,
                ..Default::default()
            },
        ))
    }

    fn refused_partition(
        &mut self,
        cx: &mut Context<'_>,
        target: &Target<'_>,
        rejection: Rejection,
    ) -> PartitionProduceResponse {
        let partition = TopicPartition { topic: target.name().to_string(), partition: target.index };
        cx.out.note(Note::Refused { partition, error_code: rejection.error.0 });
        PartitionProduceResponse {
            index: target.index,
            error_code: rejection.error.0,
            base_offset: -1,
            log_append_time_ms: -1,
            log_start_offset: rejection.log_start_offset,
            record_errors: rejection.record_errors,
            error_message: rejection.message,
            ..Default::default()
        }
    }

    /// From version 10 on, code 6 tells who leads instead (KIP-951).
    fn add_leader_hints(&self, request: RequestId, response: &mut ProduceResponse) {
        if request.api_version < 10 {
            return;
        }
        let mut leaders = BTreeMap::new();
        for topic in &mut response.responses {
            let id = if topic.topic_id.is_zero() {
                self.metadata.image.topic_ids.get(&topic.name).copied().unwrap_or_default()
            } else {
                topic.topic_id
            };
            let refused = topic.partition_responses.iter_mut();
            for result in refused.filter(|result| result.error_code == ErrorCode::NOT_LEADER_OR_FOLLOWER.0) {
                let Some(partition) = self.metadata.image.partition(id, result.index) else { continue };
                result.current_leader = LeaderIdAndEpoch {
                    leader_id: partition.leader,
                    leader_epoch: partition.leader_epoch,
                    ..Default::default()
                };
                let leader = self.metadata.image.brokers.get(&partition.leader);
                if let Some((broker, address)) =
                    leader.and_then(|broker| Some((broker, self.metadata.endpoint(broker, request.listener)?)))
                {
                    leaders.insert(broker.broker_id, (address, broker.rack.clone()));
                }
            }
        }
        response.node_endpoints.extend(leaders.into_iter().map(|(node_id, (address, rack))| NodeEndpoint {
            node_id,
            host: address.host,
            port: i32::from(address.port),
            rack,
            ..Default::default()
        }));
    }

    /// With acks=0 there is no answer; all that a client can see of an error is that the connection closes.
    fn finish_without_response(&mut self, cx: &mut Context<'_>, request: RequestId, response: &ProduceResponse) {
        let mut partitions = response.responses.iter().flat_map(|topic| &topic.partition_responses);
        if partitions.any(|partition| partition.error_code != ErrorCode::NONE.0) {
            self.connections.refuse(cx, request.conn);
        } else {
            self.connections.finish_request(request.conn, cx.now());
        }
    }

    fn wait_for_replicas(&mut self, cx: &mut Context<'_>, mut produce: DelayedProduce) {
        self.check_replication(&mut produce);
        if produce.waiting.is_empty() {
            self.connections.respond(cx, produce.request, &produce.response);
            return;
        }
        let wait = Wait {
            partitions: produce.waiting.keys().copied().collect(),
            deadline: produce.deadline,
            conn: Some(produce.request.conn),
        };
        self.replicas.purgatory.add(wait, Delayed::Produce(produce));
    }

    /// Takes out of `waiting` what has come to its end.
    fn check_replication(&self, produce: &mut DelayedProduce) {
        let DelayedProduce { response, waiting, causes, .. } = produce;
        waiting.retain(|key, slot| {
            let Some(error) = self.replicas.replication_result(*key, slot.required_offset, causes) else { return true };
            set_error(response, *slot, error);
            false
        });
    }

    /// Something happened on one of its partitions; gives the operation back if it has to go on waiting.
    pub fn try_complete(&mut self, cx: &mut Context<'_>, mut produce: DelayedProduce) -> Option<DelayedProduce> {
        let before = produce.waiting.len();
        self.check_replication(&mut produce);
        if !produce.waiting.is_empty() {
            if produce.waiting.len() < before {
                produce.causes.push(cx.event());
            }
            return Some(produce);
        }
        let causes = std::mem::take(&mut produce.causes);
        self.connections.respond(&mut cx.because(causes), produce.request, &produce.response);
        None
    }

    /// Time is up: what is still waiting gets code 7, with its real offset, for it was appended.
    pub fn expire(&mut self, cx: &mut Context<'_>, mut produce: DelayedProduce) {
        self.check_replication(&mut produce);
        for slot in std::mem::take(&mut produce.waiting).into_values() {
            set_error(&mut produce.response, slot, ErrorCode::REQUEST_TIMED_OUT);
        }
        self.connections.respond(&mut cx.because(produce.causes), produce.request, &produce.response);
    }
}

fn set_error(response: &mut ProduceResponse, slot: Waiting, error: ErrorCode) {
    let topic = response.responses.get_mut(slot.topic);
    if let Some(result) = topic.and_then(|topic| topic.partition_responses.get_mut(slot.partition)) {
        result.error_code = error.0;
    }
}

/// A partition's part of a request that comes to nothing, as it is answered.
#[derive(Debug, Clone)]
struct Rejection {
    error: ErrorCode,
    message: Option<String>,
    record_errors: Vec<BatchIndexAndErrorMessage>,
    log_start_offset: i64,
}

impl Rejection {
    fn of(error: ErrorCode) -> Rejection {
        Rejection { error, message: None, record_errors: Vec::new(), log_start_offset: -1 }
    }

    fn of_append(error: &AppendFailure, log_start_offset: i64) -> Rejection {
        match error {
            AppendFailure::Unavailable(_) => Rejection::of(error.error_code()),
            AppendFailure::NotEnoughReplicas => {
                Rejection { log_start_offset, ..Rejection::of(ErrorCode::NOT_ENOUGH_REPLICAS) }
            }
            AppendFailure::Log(error) => Rejection {
                error: ErrorCode(error.error_code()),
                message: error.error_message(),
                record_errors: error
                    .record_errors()
                    .iter()
                    .map(|record| BatchIndexAndErrorMessage {
                        batch_index: record.batch_index,
                        batch_index_error_message: Some(record.message.clone()),
                        ..Default::default()
                    })
                    .collect(),
                log_start_offset: if error.tells_log_start_offset() { log_start_offset } else { -1 },
            },
        }
    }
}

/// Step 5 (`ProduceRequest.validateRecords`): exactly one batch, of magic 2. Kafka never answers null records; we do.
fn single_batch(records: &Option<Records>, version: i16) -> Result<Batch<Bytes>, Rejection> {
    let invalid = || Rejection::of(ErrorCode::INVALID_RECORD);
    let unreadable = |error: BatchError| match error {
        BatchError::Magic { magic: 0 | 1 } => invalid(),
        BatchError::SizeBelowMinimum { .. } | BatchError::Magic { .. } => {
            Rejection { message: Some(error.to_string()), ..Rejection::of(ErrorCode::CORRUPT_MESSAGE) }
        }
        BatchError::TooShort { .. } | BatchError::Length { .. } => Rejection::of(ErrorCode::CORRUPT_MESSAGE),
    };
    let bytes = records.as_ref().ok_or_else(invalid)?.to_bytes().map_err(|_| invalid())?;
    let mut batches = Batches::new(bytes);
    let batch = batches.next().ok_or_else(invalid)?.map_err(unreadable)?;
    if version < FIRST_WITH_ZSTD && batch.compression_type() == CompressionType::Packed(Codec::Zstd) {
        return Err(Rejection::of(ErrorCode::UNSUPPORTED_COMPRESSION_TYPE));
    }
    match batches.next() {
        None => Ok(batch),
        Some(Ok(_)) => Err(invalid()),
        Some(Err(error)) => Err(unreadable(error)),
    }
}
