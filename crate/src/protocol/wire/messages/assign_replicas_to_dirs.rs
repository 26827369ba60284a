//! AssignReplicasToDirs (key 73).

use crate::protocol::wire::Uuid;
use crate::protocol::wire::schema::message;

message! {
    /// Sent by a broker to correct the controller's record of its replicas' log directories (KIP-858).
    pub struct AssignReplicasToDirsRequest: request 73, versions 0..=0, flexible 0.. {
        broker_id: i32,
        broker_epoch: i64 = -1,
        directories: Vec<Directory>,
    }

    /// The replicas in one directory.
    pub struct Directory {
        id: Uuid,
        topics: Vec<Topic>,
    }

    /// The partitions of one topic.
    pub struct Topic {
        topic_id: Uuid,
        partitions: Vec<Partition>,
    }

    /// One partition.
    pub struct Partition {
        partition_index: i32,
    }

    /// The result for each replica.
    pub struct AssignReplicasToDirsResponse: response 73, versions 0..=0, flexible 0.. {
        throttle_time_ms: i32,
        error_code: i16,
        directories: Vec<AssignedDirectory>,
    }

    /// The results for one directory.
    pub struct AssignedDirectory {
        id: Uuid,
        topics: Vec<AssignedTopic>,
    }

    /// The partitions of one topic.
    pub struct AssignedTopic {
        topic_id: Uuid,
        partitions: Vec<AssignedPartition>,
    }

    /// One partition.
    pub struct AssignedPartition {
        partition_index: i32,
        error_code: i16,
    }
}
