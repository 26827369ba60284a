//! Passes the state of share partitions from the persister to the group coordinator, and adds each partition's lag.
//!
//! The lag is the partition's latest offset minus the number of offsets that the share group has completed. The latest
//! offset comes from the leader, by ListOffsets if that is another broker (KIP-1226; `NetworkPartitionMetadataClient`).

use super::send;
use crate::kafka::broker::Broker;
use crate::kafka::broker::api::list_offsets::{LATEST, look_up};
use crate::kafka::broker::replica::Isolation;
use crate::kafka::coordinator::group::PartId;
use crate::kafka::coordinator::share::{SharePartitionKey, ShareState, StateResult};
use crate::kafka::network::Context;
use crate::kafka::network::peers::{Channel, Peers};
use crate::protocol::node::{EventId, TopicPartition};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::list_offsets::{
    ListOffsetsPartition, ListOffsetsRequest, ListOffsetsResponse, ListOffsetsTopic,
};

const CONSUMER_REPLICA_ID: i32 = -1;

/// A share partition's state, which waits for the latest offset from the leader.
#[derive(Clone)]
pub(super) struct LagQuery {
    /// The group coordinator's operation that receives the result.
    part: PartId,
    partition: TopicPartition,
    summary: ShareState,
    cause: EventId,
}

impl Broker {
    /// Passes a result to the group coordinator. If the result says how many offsets are completed, a lag can be
    /// computed, so the partition's latest offset is looked up first.
    pub(super) fn report_with_lag(
        &mut self,
        cx: &mut Context<'_>,
        part: PartId,
        key: &SharePartitionKey,
        result: StateResult,
        cause: EventId,
    ) {
        match (result, self.metadata.image.topic_by_id(key.topic_id)) {
            (Ok(summary), Some(topic)) if summary.completed_offsets().is_some() => {
                let partition = TopicPartition { topic: topic.name.clone(), partition: key.partition };
                let query = LagQuery { part, partition, summary, cause };
                match self.metadata.leader(&topic.name, key.partition) {
                    Ok(leader) if leader == self.metadata.config.node_id => {
                        self.report_lag(cx, query, self.local_latest_offset(cx, key))
                    }
                    Ok(leader) => self.coordinators.lag_queries.push(leader, query),
                    Err(error) => self.report_lag(cx, query, Err(error)),
                }
            }
            (result, _) => self.report_to_group(cx, part, result, None, cause),
        }
    }

    fn local_latest_offset(&self, cx: &Context<'_>, key: &SharePartitionKey) -> Result<i64, ErrorCode> {
        let partition = self.replicas.led_partition((key.topic_id, key.partition))?;
        let latest = look_up(cx, partition, Isolation::HighWatermark, LATEST)?;
        latest
            .map(|latest| latest.offset)
            .ok_or(ErrorCode::OFFSET_NOT_AVAILABLE)
    }

    /// Sends the next batch of queries. Returns false if there is none.
    pub(super) fn advance_lag_queries(&mut self, cx: &mut Context<'_>, peers: &mut Peers) -> bool {
        let Some((broker, batch)) = self
            .coordinators
            .lag_queries
            .next_batch(|query| query.partition.clone())
        else {
            return false;
        };

        let cx = &mut cx.because(batch.iter().map(|query| query.cause));
        let body = latest_offsets_request(batch);
        if !send(cx, peers, &self.metadata, Channel::LatestOffsets, broker, &body) {
            self.on_latest_offsets(cx, broker, None);
        }
        true
    }

    pub(super) fn on_latest_offsets(
        &mut self,
        cx: &mut Context<'_>,
        broker: i32,
        response: Option<ListOffsetsResponse>,
    ) {
        for query in self.coordinators.lag_queries.finish(broker, response.is_some()) {
            let TopicPartition { topic: name, partition } = &query.partition;
            let topics = response
                .iter()
                .flat_map(|response| &response.topics)
                .filter(|topic| topic.name == *name);
            let mut partitions = topics.flat_map(|topic| &topic.partitions);
            let latest = match partitions.find(|result| result.partition_index == *partition) {
                Some(latest) if latest.error_code == 0 => Ok(latest.offset),
                Some(latest) => Err(ErrorCode(latest.error_code)),
                None => Err(ErrorCode::NETWORK_EXCEPTION),
            };
            self.report_lag(cx, query, latest);
        }
    }

    fn report_lag(&mut self, cx: &mut Context<'_>, query: LagQuery, latest_offset: Result<i64, ErrorCode>) {
        let lag = query
            .summary
            .completed_offsets()
            .map(|completed| Ok(latest_offset?.saturating_sub(completed)));
        self.report_to_group(cx, query.part, Ok(query.summary), lag, query.cause);
    }

    fn report_to_group(
        &mut self,
        cx: &mut Context<'_>,
        part: PartId,
        result: StateResult,
        lag: Option<Result<i64, ErrorCode>>,
        cause: EventId,
    ) {
        let (coordinators, mut host) = self.coordinators_with_host();
        coordinators.groups.drive(cx, &mut host, |runtime, env| {
            runtime.call(env, part.shard, cause, |shard, cx| shard.on_state_result(cx, part, result, lag));
        });
    }
}

fn latest_offsets_request(batch: &[LagQuery]) -> ListOffsetsRequest {
    let mut topics: Vec<ListOffsetsTopic> = Vec::new();
    for TopicPartition { topic: name, partition } in batch.iter().map(|query| &query.partition) {
        let latest = ListOffsetsPartition { partition_index: *partition, timestamp: LATEST, ..Default::default() };
        match topics.iter_mut().rfind(|topic| topic.name == *name) {
            Some(topic) => topic.partitions.push(latest),
            None => {
                topics.push(ListOffsetsTopic { name: name.clone(), partitions: vec![latest], ..Default::default() })
            }
        }
    }
    ListOffsetsRequest { replica_id: CONSUMER_REPLICA_ID, topics, ..Default::default() }
}
