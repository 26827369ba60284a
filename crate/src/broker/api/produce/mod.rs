//! Produce: the checks in Kafka's order, the append, and waiting for the replicas (`KafkaApis.handleProduceRequest`,
//! `ReplicaManager.appendRecords`, `DelayedProduce`).

mod request;
mod verification;

use crate::broker::metadata_cache::MetadataCache;
use crate::broker::replica::{AppendOrigin, PartitionKey, ReplicaManager, Wait};
use crate::network::Context;
use crate::network::connections::{Connections, RequestId};
use crate::node::{EventId, Instant, Note, TopicPartition};
use crate::ordered::BTreeMap;
use crate::wire::ErrorCode;
use crate::wire::messages::produce::{
    LeaderIdAndEpoch, NodeEndpoint, PartitionProduceResponse, ProduceRequest, ProduceResponse, TopicProduceResponse,
};

use self::request::{PartitionBatch, PendingProduce, Rejection, TopicBatches};
use super::delayed::Delayed;
use super::metadata::is_internal;

pub(crate) use verification::Verifications;

/// The first version whose response names the current leader (KIP-951).
const FIRST_WITH_LEADER_HINTS: i16 = 10;

/// A Produce that waits: with acks=all for the ISR, and with acks=1 for `flush.messages`.
#[derive(Debug, Clone)]
pub(crate) struct DelayedProduce {
    pub request: RequestId,
    pub deadline: Instant,
    acks: i16,
    response: ProduceResponse,
    /// The partitions that were appended to, and whose result is still open.
    waiting: BTreeMap<PartitionKey, Waiting>,
    /// The events that contributed to its completion.
    causes: Vec<EventId>,
}

/// A partition's position in the response, and the offset that must be replicated or flushed.
#[derive(Debug, Clone, Copy)]
struct Waiting {
    topic: usize,
    partition: usize,
    required_offset: i64,
}

/// The parts of the broker that Produce needs.
pub(crate) struct ProduceHandler<'a> {
    pub metadata: &'a MetadataCache,
    pub replicas: &'a mut ReplicaManager,
    pub connections: &'a mut Connections,
    pub verifications: &'a mut Verifications,
}

impl ProduceHandler<'_> {
    pub fn handle(&mut self, cx: &mut Context<'_>, request: RequestId, client_id: &str, body: &ProduceRequest) {
        let produce = PendingProduce::new(&self.metadata.image, request, client_id, body);
        match &body.transactional_id {
            Some(transactional_id) => self.verify_and_append(cx, transactional_id, produce),
            None => self.append_all(cx, &produce),
        }
    }

    fn append_all(&mut self, cx: &mut Context<'_>, produce: &PendingProduce) {
        let request = produce.request;
        let mut response = ProduceResponse::default();
        let mut waiting = BTreeMap::new();
        for (topic_at, topic) in produce.topics.iter().enumerate() {
            let mut result =
                TopicProduceResponse { name: topic.name.clone(), topic_id: topic.topic_id, ..Default::default() };
            for (partition_at, partition) in topic.partitions.iter().enumerate() {
                let partition_response = match self.append(cx, produce, topic, partition) {
                    Ok((required_offset, appended)) => {
                        let slot = Waiting { topic: topic_at, partition: partition_at, required_offset };
                        waiting.insert((topic.topic_id, partition.index), slot);
                        appended
                    }
                    Err(rejection) => reject(cx, &topic.name, partition.index, rejection),
                };
                result.partition_responses.push(partition_response);
            }
            response.responses.push(result);
        }

        self.add_leader_hints(request, &mut response);

        let acks = produce.acks;
        if acks == 0 {
            self.finish_without_response(cx, request, &response);
            return;
        }

        // acks=all always checks replication. acks=1 waits only if `flush.messages` requires a flush first.
        let must_wait = waiting
            .iter()
            .any(|(key, slot)| acks == -1 || self.replicas.awaits_flush(*key, slot.required_offset));
        if must_wait {
            let deadline = cx.now() + produce.timeout;
            let causes = vec![request.cause];
            self.wait_for_replicas(cx, DelayedProduce { request, deadline, acks, response, waiting, causes });
        } else {
            self.connections.respond(cx, request, &response);
        }
    }

    /// Appends one partition's batch. Returns the offset after the batch, and the partition's response.
    fn append(
        &mut self,
        cx: &mut Context<'_>,
        produce: &PendingProduce,
        topic: &TopicBatches,
        partition: &PartitionBatch,
    ) -> Result<(i64, PartitionProduceResponse), Rejection> {
        let batch = partition.batch.as_ref().map_err(Rejection::clone)?;
        if !matches!(produce.acks, -1..=1) {
            return Err(Rejection::of(ErrorCode::INVALID_REQUIRED_ACKS));
        }
        if is_internal(&topic.name) && !produce.allows_internal_topics {
            return Err(Rejection::of(ErrorCode::INVALID_TOPIC_EXCEPTION));
        }

        let key = (topic.topic_id, partition.index);
        let log_start_offset = self
            .replicas
            .partition(key)
            .map_err(Rejection::of)?
            .log
            .log_start_offset();

        let origin = AppendOrigin::Client { acks: produce.acks, guard: partition.guard };
        let appended = self.replicas.append(cx, &self.metadata.image, key, origin, batch);
        let appended = appended.map_err(|error| Rejection::of_append(&error, log_start_offset))?;

        let response = PartitionProduceResponse {
            index: partition.index,
            base_offset: appended.first_offset,
            log_append_time_ms: appended.log_append_time,
            log_start_offset,
            ..Default::default()
        };
        Ok((appended.last_offset + 1, response))
    }

    /// Adds the current leader to NOT_LEADER_OR_FOLLOWER errors (KIP-951).
    fn add_leader_hints(&self, request: RequestId, response: &mut ProduceResponse) {
        if request.api_version < FIRST_WITH_LEADER_HINTS {
            return;
        }

        let mut leaders = BTreeMap::new();
        for topic in &mut response.responses {
            let id = if topic.topic_id.is_zero() {
                self.metadata
                    .image
                    .topic_ids
                    .get(&topic.name)
                    .copied()
                    .unwrap_or_default()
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
                if let Some(endpoint) = self.metadata.endpoint_and_rack(partition.leader, request.listener) {
                    leaders.insert(partition.leader, endpoint);
                }
            }
        }

        response
            .node_endpoints
            .extend(leaders.into_iter().map(|(node_id, (address, rack))| NodeEndpoint {
                node_id,
                host: address.host,
                port: i32::from(address.port),
                rack,
                ..Default::default()
            }));
    }

    /// acks=0 has no response, so an error is signalled by closing the connection.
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

    /// Removes the partitions that have succeeded or failed from `waiting`, and records their results.
    fn check_replication(&self, produce: &mut DelayedProduce) {
        let DelayedProduce { acks, response, waiting, causes, .. } = produce;
        waiting.retain(|key, slot| {
            let result = match acks {
                1 => self.replicas.flush_result(*key, slot.required_offset),
                _ => self.replicas.replication_result(*key, slot.required_offset, causes),
            };
            let Some(error) = result else { return true };
            set_error(response, *slot, error);
            false
        });
    }

    /// Responds if all partitions are done. Returns the operation if it must keep waiting.
    pub fn try_complete(&mut self, cx: &mut Context<'_>, mut produce: DelayedProduce) -> Option<DelayedProduce> {
        let before = produce.waiting.len();
        self.check_replication(&mut produce);
        if !produce.waiting.is_empty() {
            if produce.waiting.len() < before {
                // Some partitions have finished, so the trace lists this event as a cause of the later response.
                produce.causes.push(cx.event());
            }
            return Some(produce);
        }

        let causes = std::mem::take(&mut produce.causes);
        self.connections
            .respond(&mut cx.because(causes), produce.request, &produce.response);
        None
    }

    /// Responds with REQUEST_TIMED_OUT for the partitions that still wait. They keep their offsets, because their
    /// batches were appended.
    pub fn expire(&mut self, cx: &mut Context<'_>, mut produce: DelayedProduce) {
        self.check_replication(&mut produce);
        for slot in std::mem::take(&mut produce.waiting).into_values() {
            set_error(&mut produce.response, slot, ErrorCode::REQUEST_TIMED_OUT);
        }
        self.connections
            .respond(&mut cx.because(produce.causes), produce.request, &produce.response);
    }
}

fn set_error(response: &mut ProduceResponse, slot: Waiting, error: ErrorCode) {
    let topic = response.responses.get_mut(slot.topic);
    if let Some(result) = topic.and_then(|topic| topic.partition_responses.get_mut(slot.partition)) {
        result.error_code = error.0;
    }
}

fn reject(cx: &mut Context<'_>, topic: &str, index: i32, rejection: Rejection) -> PartitionProduceResponse {
    let partition = TopicPartition { topic: topic.to_owned(), partition: index };
    cx.out
        .note(Note::Refused { partition, error_code: rejection.error.0 });
    PartitionProduceResponse {
        index,
        error_code: rejection.error.0,
        base_offset: -1,
        log_append_time_ms: -1,
        log_start_offset: rejection.log_start_offset,
        record_errors: rejection.record_errors,
        error_message: rejection.message,
        ..Default::default()
    }
}
