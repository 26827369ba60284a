//! Produce (key 0).

use crate::protocol::wire::schema::message;
use crate::protocol::wire::{Records, Uuid};

message! {
    /// Appends batches to partitions. Topics are identified by name up to version 12, and by id from 13 (KIP-516).
    pub struct ProduceRequest: request 0, versions 3..=13, flexible 9.. {
        transactional_id: Option<String>,
        acks: i16,
        timeout_ms: i32,
        topic_data: Vec<TopicProduceData>,
    }

    /// Batches for one topic.
    pub struct TopicProduceData {
        name: String [..=12, ignorable],
        topic_id: Uuid [13.., ignorable],
        partition_data: Vec<PartitionProduceData>,
    }

    /// Batches for one partition. Null records are an error for which Kafka sends no response.
    pub struct PartitionProduceData {
        index: i32,
        records: Option<Records>,
    }

    /// The result for each partition. Not sent with acks=0.
    pub struct ProduceResponse: response 0, versions 3..=13, flexible 9.. {
        responses: Vec<TopicProduceResponse>,
        throttle_time_ms: i32 [ignorable],
        node_endpoints: Vec<NodeEndpoint> [10.., tag 0],
    }

    /// The results of one topic.
    pub struct TopicProduceResponse {
        name: String [..=12, ignorable],
        topic_id: Uuid [13.., ignorable],
        partition_responses: Vec<PartitionProduceResponse>,
    }

    /// The batch's base offset, or an error.
    pub struct PartitionProduceResponse {
        index: i32,
        error_code: i16,
        base_offset: i64,
        log_append_time_ms: i64 [ignorable] = -1,
        log_start_offset: i64 [5.., ignorable] = -1,
        record_errors: Vec<BatchIndexAndErrorMessage> [8.., ignorable],
        error_message: Option<String> [8.., ignorable],
        current_leader: LeaderIdAndEpoch [10.., tag 0],
    }

    /// A record that caused its batch to be rejected (KIP-467).
    pub struct BatchIndexAndErrorMessage {
        batch_index: i32 [8..],
        batch_index_error_message: Option<String> [8..],
    }

    /// The partition's current leader (KIP-951).
    pub struct LeaderIdAndEpoch {
        leader_id: i32 [10..] = -1,
        leader_epoch: i32 [10..] = -1,
    }

    /// Where a new leader can be reached (KIP-951).
    pub struct NodeEndpoint {
        node_id: i32 [10..],
        host: String [10..],
        port: i32 [10..],
        rack: Option<String> [10..],
    }
}
