//! The records of `__cluster_metadata`. [`crate::protocol::wire::encode_record`] prefixes each with its type and version.

use bytes::Bytes;

use crate::protocol::wire::Uuid;
use crate::protocol::wire::messages::broker_lifecycle::{Feature, Listener};
use crate::protocol::wire::schema::message;

message! {
    /// A broker has registered.
    pub struct RegisterBrokerRecord: record 0, versions 0..=4, flexible 0.. {
        broker_id: i32,
        is_migrating_zk_broker: bool [2..],
        incarnation_id: Uuid,
        broker_epoch: i64,
        end_points: Vec<Listener>,
        features: Vec<Feature>,
        rack: Option<String>,
        fenced: bool = true,
        in_controlled_shutdown: bool [1..],
        log_dirs: Vec<Uuid> [3.., tag 0],
        cordoned_log_dirs: Option<Vec<Uuid>> [4.., tag 1],
    }

    /// A broker was unregistered.
    pub struct UnregisterBrokerRecord: record 1, versions 0..=0, flexible 0.. {
        broker_id: i32,
        broker_epoch: i64,
    }

    /// A topic was created.
    pub struct TopicRecord: record 2, versions 0..=0, flexible 0.. {
        name: String,
        topic_id: Uuid,
    }

    /// The complete state of a partition.
    pub struct PartitionRecord: record 3, versions 0..=2, flexible 0.. {
        partition_id: i32 = -1,
        topic_id: Uuid,
        replicas: Vec<i32>,
        isr: Vec<i32>,
        removing_replicas: Vec<i32>,
        adding_replicas: Vec<i32>,
        leader: i32 = -1,
        leader_recovery_state: i8 [tag 0],
        leader_epoch: i32 = -1,
        partition_epoch: i32 = -1,
        directories: Vec<Uuid> [1..],
        eligible_leader_replicas: Option<Vec<i32>> [2.., tag 1],
        last_known_elr: Option<Vec<i32>> [2.., tag 2],
    }

    /// A config was set, or removed if the value is null.
    pub struct ConfigRecord: record 4, versions 0..=0, flexible 0.. {
        resource_type: i8,
        resource_name: String,
        name: String,
        value: Option<String>,
    }

    /// A change to a partition. Fields with their default value are unchanged.
    pub struct PartitionChangeRecord: record 5, versions 0..=2, flexible 0.. {
        partition_id: i32 = -1,
        topic_id: Uuid,
        isr: Option<Vec<i32>> [tag 0],
        leader: i32 [tag 1] = -2,
        replicas: Option<Vec<i32>> [tag 2],
        removing_replicas: Option<Vec<i32>> [tag 3],
        adding_replicas: Option<Vec<i32>> [tag 4],
        leader_recovery_state: i8 [tag 5] = -1,
        directories: Option<Vec<Uuid>> [1.., tag 8],
        eligible_leader_replicas: Option<Vec<i32>> [2.., tag 6],
        last_known_elr: Option<Vec<i32>> [2.., tag 7],
    }

    /// A broker was fenced, so it cannot be a leader.
    pub struct FenceBrokerRecord: record 7, versions 0..=0, flexible 0.. {
        id: i32,
        epoch: i64,
    }

    /// A broker was unfenced, so it can be a leader again.
    pub struct UnfenceBrokerRecord: record 8, versions 0..=0, flexible 0.. {
        id: i32,
        epoch: i64,
    }

    /// A topic and its partitions were deleted.
    pub struct RemoveTopicRecord: record 9, versions 0..=0, flexible 0.. {
        topic_id: Uuid,
    }

    /// A feature was finalized at this level.
    pub struct FeatureLevelRecord: record 12, versions 0..=0, flexible 0.. {
        name: String,
        feature_level: i16,
    }

    /// A block of producer ids was allocated. Records the start of the next block.
    pub struct ProducerIdsRecord: record 15, versions 0..=0, flexible 0.. {
        broker_id: i32,
        broker_epoch: i64 = -1,
        next_producer_id: i64,
    }

    /// What changed in a broker's registration.
    pub struct BrokerRegistrationChangeRecord: record 17, versions 0..=3, flexible 0.. {
        broker_id: i32,
        broker_epoch: i64,
        fenced: i8 [tag 0],
        in_controlled_shutdown: i8 [1.., tag 1],
        log_dirs: Vec<Uuid> [2.., tag 2],
        cordoned_log_dirs: Option<Vec<Uuid>> [3.., tag 3],
    }

    /// Advances the log while the cluster is idle.
    pub struct NoOpRecord: record 20, versions 0..=0, flexible 0.. {}

    /// Begins a metadata transaction, whose records take effect only when it ends (KIP-868).
    pub struct BeginTransactionRecord: record 23, versions 0..=0, flexible 0.. {
        name: Option<String> [tag 0],
    }

    /// Commits a metadata transaction.
    pub struct EndTransactionRecord: record 24, versions 0..=0, flexible 0.. {}

    /// Aborts a metadata transaction, discarding its records.
    pub struct AbortTransactionRecord: record 25, versions 0..=0, flexible 0.. {
        reason: Option<String> [tag 0],
    }

    /// A controller has registered.
    pub struct RegisterControllerRecord: record 27, versions 0..=0, flexible 0.. {
        controller_id: i32,
        incarnation_id: Uuid,
        zk_migration_ready: bool,
        end_points: Vec<Listener>,
        features: Vec<Feature>,
    }

    /// A user's SCRAM credential was set.
    pub struct UserScramCredentialRecord: record 11, versions 0..=0, flexible 0.. {
        name: String,
        mechanism: i8,
        salt: Bytes,
        stored_key: Bytes,
        server_key: Bytes,
        iterations: i32,
    }

    /// A quota of an entity was set, or removed.
    pub struct ClientQuotaRecord: record 14, versions 0..=0, flexible 0.. {
        entity: Vec<QuotaEntityData>,
        key: String,
        value: f64,
        remove: bool,
    }

    /// One part of an entity; null is the default.
    pub struct QuotaEntityData {
        entity_type: String,
        entity_name: Option<String>,
    }

    /// A user's SCRAM credential was removed.
    pub struct RemoveUserScramCredentialRecord: record 22, versions 0..=0, flexible 0.. {
        name: String,
        mechanism: i8,
    }

    /// Clears the eligible leader replicas of one topic or of all topics.
    pub struct ClearElrRecord: record 28, versions 0..=0, flexible 0.. {
        topic_name: String,
    }

    /// A delegation token was created or renewed.
    pub struct DelegationTokenRecord: record 10, versions 0..=0, flexible 0.. {
        owner: String,
        requester: String,
        renewers: Vec<String>,
        issue_timestamp: i64,
        max_timestamp: i64,
        expiration_timestamp: i64,
        token_id: String,
    }

    /// A delegation token has expired.
    pub struct RemoveDelegationTokenRecord: record 26, versions 0..=0, flexible 0.. {
        token_id: String,
    }

    /// An ACL was created.
    pub struct AccessControlEntryRecord: record 18, versions 0..=0, flexible 0.. {
        id: Uuid,
        resource_type: i8,
        resource_name: String,
        pattern_type: i8,
        principal: String,
        host: String,
        operation: i8,
        permission_type: i8,
    }

    /// An ACL was deleted.
    pub struct RemoveAccessControlEntryRecord: record 19, versions 0..=0, flexible 0.. {
        id: Uuid,
    }

    /// The progress of a migration from ZooKeeper. Written by Kafka 3 and ignored by Kafka 4.
    pub struct ZkMigrationStateRecord: record 21, versions 0..=0, flexible 0.. {
        zk_migration_state: i8,
    }
}
