//! DescribeShareGroupOffsets, AlterShareGroupOffsets and DeleteShareGroupOffsets (keys 90 to 92).

use crate::protocol::wire::Uuid;
use crate::protocol::wire::schema::message;

message! {
    /// Reads start offsets. Null topics mean all of the group.
    pub struct DescribeShareGroupOffsetsRequest: request 90, versions 0..=1, flexible 0.. {
        groups: Vec<DescribeShareGroupOffsetsRequestGroup>,
    }

    /// An element of [`DescribeShareGroupOffsetsRequest::groups`].
    pub struct DescribeShareGroupOffsetsRequestGroup {
        group_id: String,
        topics: Option<Vec<DescribeShareGroupOffsetsRequestTopic>> = [],
    }

    /// An element of [`DescribeShareGroupOffsetsRequestGroup::topics`].
    pub struct DescribeShareGroupOffsetsRequestTopic {
        topic_name: String,
        partitions: Vec<i32>,
    }

    /// The start offset and lag of each partition.
    pub struct DescribeShareGroupOffsetsResponse: response 90, versions 0..=1, flexible 0.. {
        throttle_time_ms: i32,
        groups: Vec<DescribeShareGroupOffsetsResponseGroup>,
    }

    /// An element of [`DescribeShareGroupOffsetsResponse::groups`].
    pub struct DescribeShareGroupOffsetsResponseGroup {
        group_id: String,
        topics: Vec<DescribeShareGroupOffsetsResponseTopic>,
        error_code: i16,
        error_message: Option<String>,
    }

    /// An element of [`DescribeShareGroupOffsetsResponseGroup::topics`].
    pub struct DescribeShareGroupOffsetsResponseTopic {
        topic_name: String,
        topic_id: Uuid,
        partitions: Vec<DescribeShareGroupOffsetsResponsePartition>,
    }

    /// An element of [`DescribeShareGroupOffsetsResponseTopic::partitions`].
    pub struct DescribeShareGroupOffsetsResponsePartition {
        partition_index: i32,
        start_offset: i64,
        leader_epoch: i32,
        lag: i64 [1.., ignorable] = -1,
        error_code: i16,
        error_message: Option<String>,
    }

    /// Sets the start offsets of an empty group.
    pub struct AlterShareGroupOffsetsRequest: request 91, versions 0..=0, flexible 0.. {
        group_id: String,
        topics: Vec<AlterShareGroupOffsetsRequestTopic>,
    }

    /// An element of [`AlterShareGroupOffsetsRequest::topics`].
    pub struct AlterShareGroupOffsetsRequestTopic {
        topic_name: String,
        partitions: Vec<AlterShareGroupOffsetsRequestPartition>,
    }

    /// An element of [`AlterShareGroupOffsetsRequestTopic::partitions`].
    pub struct AlterShareGroupOffsetsRequestPartition {
        partition_index: i32,
        start_offset: i64,
    }

    /// The result for each partition.
    pub struct AlterShareGroupOffsetsResponse: response 91, versions 0..=0, flexible 0.. {
        throttle_time_ms: i32,
        error_code: i16,
        error_message: Option<String>,
        responses: Vec<AlterShareGroupOffsetsResponseTopic>,
    }

    /// An element of [`AlterShareGroupOffsetsResponse::responses`].
    pub struct AlterShareGroupOffsetsResponseTopic {
        topic_name: String,
        topic_id: Uuid,
        partitions: Vec<AlterShareGroupOffsetsResponsePartition>,
    }

    /// An element of [`AlterShareGroupOffsetsResponseTopic::partitions`].
    pub struct AlterShareGroupOffsetsResponsePartition {
        partition_index: i32,
        error_code: i16,
        error_message: Option<String>,
    }

    /// Deletes the state that an empty group has for some topics.
    pub struct DeleteShareGroupOffsetsRequest: request 92, versions 0..=0, flexible 0.. {
        group_id: String,
        topics: Vec<DeleteShareGroupOffsetsRequestTopic>,
    }

    /// An element of [`DeleteShareGroupOffsetsRequest::topics`].
    pub struct DeleteShareGroupOffsetsRequestTopic {
        topic_name: String,
    }

    /// The result for each topic.
    pub struct DeleteShareGroupOffsetsResponse: response 92, versions 0..=0, flexible 0.. {
        throttle_time_ms: i32,
        error_code: i16,
        error_message: Option<String>,
        responses: Vec<DeleteShareGroupOffsetsResponseTopic>,
    }

    /// An element of [`DeleteShareGroupOffsetsResponse::responses`].
    pub struct DeleteShareGroupOffsetsResponseTopic {
        topic_name: String,
        topic_id: Uuid,
        error_code: i16,
        error_message: Option<String>,
    }
}
