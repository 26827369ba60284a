//! Produce: the checks in Kafka's order, the append, and waiting for the replicas (`KafkaApis.handleProduceRequest`,
//! `ReplicaManager.appendRecords`, `DelayedProduce`).
//!
//! 1. `request` resolves the partitions, and runs the checks that need no log.
//! 2. For a transactional request, `verification` waits until the coordinator has confirmed the partitions.
//! 3. Each batch is appended. The response is built at once, with the offsets of the appended batches.
//! 4. If `acks` requires it, the response waits in a [`DelayedProduce`]. A partition that fails or times out during the
//!    wait then gets its error in that response.

mod request;
mod verification;

use crate::basics::ordered::BTreeMap;
use crate::kafka::broker::metadata_cache::MetadataCache;
use crate::kafka::broker::replica::{AppendOrigin, PartitionKey, ReplicaManager, Wait};
use crate::kafka::network::Context;
use crate::kafka::network::connections::{Connections, RequestId};
use crate::protocol::node::{EventId, Instant, Note, TopicPartition};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::produce::{
    LeaderIdAndEpoch, NodeEndpoint, PartitionProduceResponse, ProduceRequest, ProduceResponse, TopicProduceResponse,
};

use self::request::{PartitionBatch, PendingProduce, Rejection, TopicBatches};
use super::delayed::Delayed;
use super::metadata::is_internal;

pub(crate) use verification::Verifications;

/// The first version whose response names the current leader (KIP-951).
const FIRST_WITH_LEADER_HINTS: i16 = 10;

/// The values of `acks`: no response, a response after the leader's append, and one after the whole ISR has the batch.
const ACKS_NONE: i16 = 0;
const ACKS_LEADER: i16 = 1;
const ACKS_ALL: i16 = -1;

/// A Produce that waits: with acks=all for the ISR, and with acks=1 for `flush.messages`.
#[derive(Debug, Clone)]
pub(crate) struct DelayedProduce {
    pub request: RequestId,
    pub deadline: Instant,
    acks: i16,
    response: ProduceResponse,
    /// The partitions that were appended to, and whose result is still open.
    waiting: BTreeMap<PartitionKey, WaitingPartition>,
    /// The events that contributed to its completion.
    causes: Vec<EventId>,
}

/// A partition whose batch was appended, but may not be replicated or flushed yet.
#[derive(Debug, Clone, Copy)]
struct WaitingPartition {
    /// The position of its topic in the response, and its own position within that topic.
    topic_position: usize,
    partition_position: usize,
    /// The log must be replicated or flushed up to this offset, which is the end of the batch.
    required_offset: i64,
}

/// The result of a successful append to one partition.
struct AppendedBatch {
    /// The offset after the batch's last record.
    end_offset: i64,
    response: PartitionProduceResponse,
}

/// The parts of the broker that Produce needs.
pub(crate) struct ProduceHandler<'a> {
    pub metadata: &'a MetadataCache,
    pub replicas: &'a mut ReplicaManager,
    pub connections: &'a mut Connections,
    pub verifications: &'a mut Verifications,
}

impl ProduceHandler<'_> {
    pub(crate) fn handle(&mut self, cx: &mut Context<'_>, request: RequestId, client_id: &str, body: &ProduceRequest) {
        let produce = PendingProduce::new(&self.metadata.image, request, client_id, body);
        match &body.transactional_id {
            Some(transactional_id) => self.verify_and_append(cx, transactional_id, produce),
            None => self.append_all(cx, &produce),
        }
    }

    /// Appends the batches. Then responds, or delays the response, as `acks` requires.
    fn append_all(&mut self, cx: &mut Context<'_>, produce: &PendingProduce) {
        let request = produce.request;
        let (mut response, waiting) = self.append_batches(cx, produce);
        self.add_leader_hints(request, &mut response);

        let acks = produce.acks;
        if acks == ACKS_NONE {
            self.finish_without_response(cx, request, &response);
            return;
        }

        // acks=all always checks replication. acks=1 waits only if `flush.messages` requires a flush first.
        let must_wait = waiting
            .iter()
            .any(|(key, partition)| acks == ACKS_ALL || self.replicas.awaits_flush(*key, partition.required_offset));
        if must_wait {
            let deadline = cx.now() + produce.timeout;
            let causes = vec![request.cause];
            self.respond_or_delay(cx, DelayedProduce { request, deadline, acks, response, waiting, causes });
        } else {
            self.connections.respond(cx, request, &response);
        }
    }

    /// Returns the response with a result for every partition, and the partitions whose append has succeeded.
    fn append_batches(
        &mut self,
        cx: &mut Context<'_>,
        produce: &PendingProduce,
    ) -> (ProduceResponse, BTreeMap<PartitionKey, WaitingPartition>) {
        let mut response = ProduceResponse::default();
        let mut waiting = BTreeMap::new();
        for (topic_position, topic) in produce.topics.iter().enumerate() {
            let mut topic_response =
                TopicProduceResponse { name: topic.name.clone(), topic_id: topic.topic_id, ..Default::default() };
            for (partition_position, partition) in topic.partitions.iter().enumerate() {
                let partition_response = match self.append(cx, produce, topic, partition) {
                    Ok(appended) => {
                        let required_offset = appended.end_offset;
                        waiting.insert(
                            (topic.topic_id, partition.index),
                            WaitingPartition { topic_position, partition_position, required_offset },
                        );
                        appended.response
                    }
                    Err(rejection) => reject(cx, &topic.name, partition.index, rejection),
                };
                topic_response.partition_responses.push(partition_response);
            }
            response.responses.push(topic_response);
        }
        (response, waiting)
    }

    /// Runs the remaining checks of one partition's batch, and appends it.
    fn append(
        &mut self,
        cx: &mut Context<'_>,
        produce: &PendingProduce,
        topic: &TopicBatches,
        partition: &PartitionBatch,
    ) -> Result<AppendedBatch, Rejection> {
        let batch = partition.batch.as_ref().map_err(Rejection::clone)?;
        if !matches!(produce.acks, ACKS_ALL | ACKS_NONE | ACKS_LEADER) {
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
        Ok(AppendedBatch { end_offset: appended.last_offset + 1, response })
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

    /// Responds if all partitions are done already. Otherwise the purgatory keeps the request, and later passes it to
    /// [`Self::try_complete`] or [`Self::expire`].
    fn respond_or_delay(&mut self, cx: &mut Context<'_>, mut produce: DelayedProduce) {
        self.remove_finished(&mut produce);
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
    fn remove_finished(&self, produce: &mut DelayedProduce) {
        let DelayedProduce { acks, response, waiting, causes, .. } = produce;
        waiting.retain(|key, partition| {
            // The result is `None` while the partition must wait, and `ErrorCode::NONE` once it has succeeded.
            let result = if *acks == ACKS_LEADER {
                self.replicas.flush_result(*key, partition.required_offset)
            } else {
                self.replicas
                    .replication_result(*key, partition.required_offset, causes)
            };
            if let Some(error) = result {
                set_error(response, *partition, error);
            }
            result.is_none()
        });
    }

    /// Responds if all partitions are done. Returns the operation if it must keep waiting.
    pub(crate) fn try_complete(&mut self, cx: &mut Context<'_>, mut produce: DelayedProduce) -> Option<DelayedProduce> {
        let waiting_before = produce.waiting.len();
        self.remove_finished(&mut produce);
        if !produce.waiting.is_empty() {
            if produce.waiting.len() < waiting_before {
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
    pub(crate) fn expire(&mut self, cx: &mut Context<'_>, mut produce: DelayedProduce) {
        self.remove_finished(&mut produce);
        for partition in std::mem::take(&mut produce.waiting).into_values() {
            set_error(&mut produce.response, partition, ErrorCode::REQUEST_TIMED_OUT);
        }
        self.connections
            .respond(&mut cx.because(produce.causes), produce.request, &produce.response);
    }
}

fn set_error(response: &mut ProduceResponse, partition: WaitingPartition, error: ErrorCode) {
    let topic = response.responses.get_mut(partition.topic_position);
    if let Some(result) = topic.and_then(|topic| topic.partition_responses.get_mut(partition.partition_position)) {
        result.error_code = error.0;
    }
}

/// Reports a rejected batch in a note, and returns its partition's response.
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
