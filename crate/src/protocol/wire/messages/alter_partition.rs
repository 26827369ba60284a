//! AlterPartition (key 56).

use crate::protocol::wire::Uuid;
use crate::protocol::wire::schema::message;

message! {
    /// Sent by a leader to change the ISR, or to report that it has recovered from an unclean election.
    pub struct AlterPartitionRequest: request 56, versions 2..=3, flexible 0.. {
        broker_id: i32,
        broker_epoch: i64 = -1,
        topics: Vec<AlterPartitionTopic>,
    }

    /// The partitions of one topic to alter.
    pub struct AlterPartitionTopic {
        topic_id: Uuid [ignorable],
        partitions: Vec<AlterPartitionData>,
    }

    /// The proposed state of one partition, with the leader's current epochs.
    pub struct AlterPartitionData {
        partition_index: i32,
        leader_epoch: i32,
        new_isr: Vec<i32> [..=2],
        new_isr_with_epochs: Vec<BrokerState> [3..],
        leader_recovery_state: i8,
        partition_epoch: i32,
    }

    /// A member of the new ISR; epoch -1 is not checked (KIP-903).
    pub struct BrokerState {
        broker_id: i32,
        broker_epoch: i64 = -1,
    }

    /// The resulting partition states.
    pub struct AlterPartitionResponse: response 56, versions 2..=3, flexible 0.. {
        throttle_time_ms: i32,
        error_code: i16,
        topics: Vec<AlteredTopic>,
    }

    /// The results for one topic.
    pub struct AlteredTopic {
        topic_id: Uuid [ignorable],
        partitions: Vec<AlteredPartition>,
    }

    /// The controller's state of one partition.
    pub struct AlteredPartition {
        partition_index: i32,
        error_code: i16,
        leader_id: i32,
        leader_epoch: i32,
        isr: Vec<i32>,
        leader_recovery_state: i8,
        partition_epoch: i32,
    }
}
