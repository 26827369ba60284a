//! The records of `__share_group_state`, and those of share groups in `__consumer_offsets`. The latter have the keys
//! and the target assignments (types 12 and 13) of consumer groups.

use super::state::StateBatch;
use crate::protocol::wire::Uuid;
use crate::protocol::wire::messages::group_records::TopicPartition;
use crate::protocol::wire::schema::message;

message! {
    /// The key of both record types of `__share_group_state`.
    pub struct ShareSnapshotKey: data, versions 0..=0, flexible none {
        group_id: String,
        topic_id: Uuid,
        partition: i32,
    }

    /// The whole state of a share partition. Record type 0.
    pub struct ShareSnapshotValue: data, versions 0..=0, flexible 0.. {
        snapshot_epoch: i32,
        state_epoch: i32,
        leader_epoch: i32,
        start_offset: i64,
        delivery_complete_count: i32 [tag 0] = -1,
        create_timestamp: i64,
        write_timestamp: i64,
        state_batches: Vec<StateBatch>,
    }

    /// A change since the last snapshot. Record type 1.
    pub struct ShareUpdateValue: data, versions 0..=0, flexible 0.. {
        snapshot_epoch: i32,
        leader_epoch: i32,
        start_offset: i64,
        delivery_complete_count: i32 [tag 0] = -1,
        state_batches: Vec<StateBatch>,
    }

    /// A member's identity and subscription. Record type 10.
    pub struct ShareGroupMemberMetadataValue: data, versions 0..=0, flexible 0.. {
        rack_id: Option<String> = [],
        client_id: String,
        client_host: String,
        subscribed_topic_names: Vec<String>,
    }

    /// A share group's epoch. Record type 11.
    pub struct ShareGroupMetadataValue: data, versions 0..=0, flexible 0.. {
        epoch: i32,
        metadata_hash: i64,
    }

    /// A member's epoch and partitions. Record type 14.
    pub struct ShareGroupCurrentMemberAssignmentValue: data, versions 0..=0, flexible 0.. {
        member_epoch: i32,
        previous_member_epoch: i32,
        state: i8,
        assigned_partitions: Vec<TopicPartition>,
    }

    /// Which partitions have state in the share coordinator. Record type 15.
    pub struct ShareGroupStatePartitionMetadataValue: data, versions 0..=0, flexible 0.. {
        initializing_topics: Vec<TopicPartitionsInfo>,
        initialized_topics: Vec<TopicPartitionsInfo>,
        deleting_topics: Vec<TopicInfo>,
    }

    /// An element of [`ShareGroupStatePartitionMetadataValue::initializing_topics`].
    pub struct TopicPartitionsInfo {
        topic_id: Uuid,
        topic_name: String,
        partitions: Vec<i32>,
    }

    /// An element of [`ShareGroupStatePartitionMetadataValue::deleting_topics`].
    pub struct TopicInfo {
        topic_id: Uuid,
        topic_name: String,
    }
}
