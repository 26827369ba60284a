//! The requests of brokers to the share coordinator (keys 83 to 87).

use crate::protocol::wire::Uuid;
use crate::protocol::wire::schema::message;

message! {
    /// Creates or resets the state of share partitions.
    pub struct InitializeShareGroupStateRequest: request 83, versions 0..=0, flexible 0.. {
        group_id: String,
        topics: Vec<InitializeStateData>,
    }

    /// The partitions of one topic to initialize.
    pub struct InitializeStateData {
        topic_id: Uuid,
        partitions: Vec<InitializePartition>,
    }

    /// The new state epoch and start offset of one partition.
    pub struct InitializePartition {
        partition: i32,
        state_epoch: i32,
        start_offset: i64,
    }

    /// The result for each partition.
    pub struct InitializeShareGroupStateResponse: response 83, versions 0..=0, flexible 0.. {
        results: Vec<TopicResult>,
    }

    /// The results for one topic, in a response to an initialization, a write or a deletion.
    pub struct TopicResult {
        topic_id: Uuid,
        partitions: Vec<PartitionResult>,
    }

    /// The error, if any, for one partition.
    pub struct PartitionResult {
        partition: i32,
        error_code: i16,
        error_message: Option<String>,
    }

    /// Reads the state for a new leader, and fences earlier leaders.
    pub struct ReadShareGroupStateRequest: request 84, versions 0..=0, flexible 0.. {
        group_id: String,
        topics: Vec<ReadStateData>,
    }

    /// The partitions of one topic whose state or summary is requested.
    pub struct ReadStateData {
        topic_id: Uuid,
        partitions: Vec<ReadPartition>,
    }

    /// One partition to read, with the epoch of its leader.
    pub struct ReadPartition {
        partition: i32,
        leader_epoch: i32,
    }

    /// The state of each partition.
    pub struct ReadShareGroupStateResponse: response 84, versions 0..=0, flexible 0.. {
        results: Vec<ReadStateResult>,
    }

    /// The states of the partitions of one topic.
    pub struct ReadStateResult {
        topic_id: Uuid,
        partitions: Vec<PartitionState>,
    }

    /// The stored state of one partition, or the error of reading it.
    pub struct PartitionState {
        partition: i32,
        error_code: i16,
        error_message: Option<String>,
        state_epoch: i32,
        start_offset: i64,
        state_batches: Vec<StateBatch>,
    }

    /// A range of offsets that have the same delivery state and delivery count.
    pub struct StateBatch {
        first_offset: i64,
        last_offset: i64,
        delivery_state: i8,
        delivery_count: i16,
    }

    /// Stores changes of the state.
    pub struct WriteShareGroupStateRequest: request 85, versions 0..=1, flexible 0.. {
        group_id: String,
        topics: Vec<WriteStateData>,
    }

    /// The changes to the partitions of one topic.
    pub struct WriteStateData {
        topic_id: Uuid,
        partitions: Vec<WritePartition>,
    }

    /// The changes to the state of one partition.
    pub struct WritePartition {
        partition: i32,
        state_epoch: i32,
        leader_epoch: i32,
        start_offset: i64,
        delivery_complete_count: i32 [1.., ignorable] = -1,
        state_batches: Vec<StateBatch>,
    }

    /// The result for each partition.
    pub struct WriteShareGroupStateResponse: response 85, versions 0..=1, flexible 0.. {
        results: Vec<TopicResult>,
    }

    /// Deletes the state.
    pub struct DeleteShareGroupStateRequest: request 86, versions 0..=0, flexible 0.. {
        group_id: String,
        topics: Vec<DeleteStateData>,
    }

    /// The partitions of one topic whose state is to be deleted.
    pub struct DeleteStateData {
        topic_id: Uuid,
        partitions: Vec<DeletePartition>,
    }

    /// One partition whose state is to be deleted.
    pub struct DeletePartition {
        partition: i32,
    }

    /// The result for each partition.
    pub struct DeleteShareGroupStateResponse: response 86, versions 0..=0, flexible 0.. {
        results: Vec<TopicResult>,
    }

    /// Reads the state without its batches.
    pub struct ReadShareGroupStateSummaryRequest: request 87, versions 0..=1, flexible 0.. {
        group_id: String,
        topics: Vec<ReadStateData>,
    }

    /// The summary of each partition.
    pub struct ReadShareGroupStateSummaryResponse: response 87, versions 0..=1, flexible 0.. {
        results: Vec<ReadStateSummaryResult>,
    }

    /// The summaries of the partitions of one topic.
    pub struct ReadStateSummaryResult {
        topic_id: Uuid,
        partitions: Vec<PartitionSummary>,
    }

    /// The state of one partition without its batches, or the error of reading it.
    pub struct PartitionSummary {
        partition: i32,
        error_code: i16,
        error_message: Option<String>,
        state_epoch: i32,
        leader_epoch: i32,
        start_offset: i64,
        delivery_complete_count: i32 [1.., ignorable] = -1,
    }
}
