//! OffsetForLeaderEpoch (key 23).

use crate::protocol::wire::schema::message;

message! {
    /// Requests the end offset of a leader epoch, to detect log divergence (KIP-101, KIP-320).
    pub struct OffsetForLeaderEpochRequest: request 23, versions 2..=4, flexible 4.. {
        replica_id: i32 [3.., ignorable] = -2,
        topics: Vec<OffsetForLeaderTopic>,
    }

    /// The partitions to look up in one topic.
    pub struct OffsetForLeaderTopic {
        topic: String,
        partitions: Vec<OffsetForLeaderPartition>,
    }

    /// One partition and the epoch to look up.
    pub struct OffsetForLeaderPartition {
        partition: i32,
        current_leader_epoch: i32 [ignorable] = -1,
        leader_epoch: i32,
    }

    /// The end offsets of the epochs.
    pub struct OffsetForLeaderEpochResponse: response 23, versions 2..=4, flexible 4.. {
        throttle_time_ms: i32 [ignorable],
        topics: Vec<OffsetForLeaderTopicResult>,
    }

    /// The partitions of one topic.
    pub struct OffsetForLeaderTopicResult {
        topic: String,
        partitions: Vec<EpochEndOffset>,
    }

    /// The largest epoch that does not exceed the requested one, and its end offset.
    pub struct EpochEndOffset {
        error_code: i16,
        partition: i32,
        leader_epoch: i32 [ignorable] = -1,
        end_offset: i64 = -1,
    }
}
