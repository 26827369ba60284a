//! ShareFetch (key 78) and ShareAcknowledge (key 79).

use crate::protocol::wire::schema::message;
use crate::protocol::wire::{Records, Uuid};

message! {
    /// Acknowledges records, and acquires more.
    pub struct ShareFetchRequest: request 78, versions 1..=2, flexible 0.. {
        group_id: Option<String>,
        member_id: Option<String> = [],
        share_session_epoch: i32,
        max_wait_ms: i32,
        min_bytes: i32,
        max_bytes: i32 = 0x7fff_ffff,
        max_records: i32,
        batch_size: i32,
        share_acquire_mode: i8 [2.., ignorable],
        is_renew_ack: bool [2..],
        topics: Vec<FetchTopic>,
        forgotten_topics_data: Vec<ForgottenTopic>,
    }

    /// An element of [`ShareFetchRequest::topics`].
    pub struct FetchTopic {
        topic_id: Uuid,
        partitions: Vec<FetchPartition>,
    }

    /// An element of [`FetchTopic::partitions`].
    pub struct FetchPartition {
        partition_index: i32,
        acknowledgement_batches: Vec<AcknowledgementBatch>,
    }

    /// An element of [`FetchPartition::acknowledgement_batches`].
    pub struct AcknowledgementBatch {
        first_offset: i64,
        last_offset: i64,
        acknowledge_types: Vec<i8>,
    }

    /// An element of [`ShareFetchRequest::forgotten_topics_data`].
    pub struct ForgottenTopic {
        topic_id: Uuid,
        partitions: Vec<i32>,
    }

    /// Whole batches, and which of their records are acquired.
    pub struct ShareFetchResponse: response 78, versions 1..=2, flexible 0.. {
        throttle_time_ms: i32,
        error_code: i16,
        error_message: Option<String>,
        acquisition_lock_timeout_ms: i32,
        responses: Vec<ShareFetchableTopicResponse>,
        node_endpoints: Vec<NodeEndpoint>,
    }

    /// An element of [`ShareFetchResponse::responses`].
    pub struct ShareFetchableTopicResponse {
        topic_id: Uuid,
        partitions: Vec<PartitionData>,
    }

    /// An element of [`ShareFetchableTopicResponse::partitions`].
    pub struct PartitionData {
        partition_index: i32,
        error_code: i16,
        error_message: Option<String>,
        acknowledge_error_code: i16,
        acknowledge_error_message: Option<String>,
        current_leader: LeaderIdAndEpoch,
        records: Records,
        acquired_records: Vec<AcquiredRecords>,
    }

    /// The type of [`PartitionData::current_leader`].
    pub struct LeaderIdAndEpoch {
        leader_id: i32,
        leader_epoch: i32,
    }

    /// An element of [`PartitionData::acquired_records`].
    pub struct AcquiredRecords {
        first_offset: i64,
        last_offset: i64,
        delivery_count: i16,
    }

    /// An element of [`ShareFetchResponse::node_endpoints`].
    pub struct NodeEndpoint {
        node_id: i32,
        host: String,
        port: i32,
        rack: Option<String>,
    }

    /// Acknowledges records without acquiring any.
    pub struct ShareAcknowledgeRequest: request 79, versions 1..=2, flexible 0.. {
        group_id: Option<String>,
        member_id: Option<String> = [],
        share_session_epoch: i32,
        is_renew_ack: bool [2..],
        topics: Vec<FetchTopic>,
    }

    /// The result for each partition.
    pub struct ShareAcknowledgeResponse: response 79, versions 1..=2, flexible 0.. {
        throttle_time_ms: i32,
        error_code: i16,
        error_message: Option<String>,
        acquisition_lock_timeout_ms: i32 [2.., ignorable],
        responses: Vec<ShareAcknowledgeTopicResponse>,
        node_endpoints: Vec<NodeEndpoint>,
    }

    /// An element of [`ShareAcknowledgeResponse::responses`].
    pub struct ShareAcknowledgeTopicResponse {
        topic_id: Uuid,
        partitions: Vec<AcknowledgedPartition>,
    }

    /// An element of [`ShareAcknowledgeTopicResponse::partitions`].
    pub struct AcknowledgedPartition {
        partition_index: i32,
        error_code: i16,
        error_message: Option<String>,
        current_leader: LeaderIdAndEpoch,
    }
}
