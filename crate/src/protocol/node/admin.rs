//! The commands of an admin client, which are the methods of Kafka's Admin.

use serde::{Deserialize, Serialize};

use super::{OffsetAndMetadata, TopicPartition};

/// An admin operation. Reply: `Done` unless stated otherwise, or `Failed` with the first error.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AdminCommand {
    // --- topics and partitions ---
    /// Reply: `CreatedTopics`.
    CreateTopics {
        topics: Vec<NewTopic>,
        validate_only: bool,
    },
    DeleteTopics {
        topics: Vec<String>,
    },
    /// `total` includes the existing partitions, and `assignments` has the replicas of each new one.
    CreatePartitions {
        topic: String,
        total: i32,
        assignments: Option<Vec<Vec<i32>>>,
        validate_only: bool,
    },
    /// Reply: `Metadata`.
    ListTopics,
    /// Describes a topic with the brokers that it is on. Reply: `Metadata`.
    DescribeTopic {
        topic: String,
    },
    /// Waits until a broker knows the partition. Reply: `Partition`.
    DescribePartition {
        partition: TopicPartition,
    },
    /// Reply: `Partitions`. Fails for a topic with more partitions than one response holds (2000 by default).
    CountPartitions {
        topic: String,
    },
    /// Elects the preferred leader of a partition. With `unclean`, any live replica may be elected, even if it lacks
    /// records.
    ElectLeaders {
        partition: TopicPartition,
        unclean: bool,
    },
    /// Starts to move a partition to `replicas`, or with `None` cancels its reassignment.
    Reassign {
        partition: TopicPartition,
        replicas: Option<Vec<i32>>,
    },
    /// Lists the ongoing reassignments, of all partitions if `partitions` is `None`. Reply: `Reassignments`.
    ListReassignments {
        partitions: Option<Vec<TopicPartition>>,
    },

    // --- logs ---
    /// `offset` is the first offset to keep; −1 means the high watermark.
    DeleteRecords {
        partition: TopicPartition,
        offset: i64,
    },
    /// Looks up an offset by ListOffsets timestamp: −1 is the latest, −2 the earliest. Reply: `ListedOffset`.
    ListOffset {
        partition: TopicPartition,
        timestamp: i64,
        read_committed: bool,
        from: OffsetSource,
    },
    /// Fetches the batches from `offset` that the broker `of` serves to consumers. Reply: `Replica`.
    FetchReplica {
        partition: TopicPartition,
        offset: i64,
        of: i32,
    },
    /// Asks a partition's leader for its active producers. Reply: `Producers`.
    DescribeProducers {
        partition: TopicPartition,
    },

    // --- the cluster ---
    /// Reply: `Metadata` without topics.
    DescribeCluster,
    /// Reply: `Quorum`.
    DescribeQuorum,
    /// Reply: `Configs`.
    DescribeConfigs {
        resource: ConfigResource,
    },
    /// `operations[i]`, if present, is the code of the `AlterConfigOp.OpType` of `changes[i]`. Otherwise a change with
    /// a value sets its key, and one without a value deletes it.
    AlterConfigs {
        resource: ConfigResource,
        changes: Vec<(String, Option<String>)>,
        operations: Vec<i8>,
        validate_only: bool,
    },

    // --- groups and transactions ---
    /// Reply: `Groups`.
    ListGroups,
    /// Describes a group of any protocol. Reply: `Group`; GroupIdNotFoundException if it does not exist.
    DescribeGroup {
        group: String,
    },
    DeleteGroup {
        group: String,
    },
    /// Fetches a group's offsets, of all partitions if `partitions` is `None`. With `require_stable`, a partition whose
    /// offset is in an open transaction is omitted. Reply: `CommittedOffsets`, with −1 for a partition that has none.
    ListGroupOffsets {
        group: String,
        partitions: Option<Vec<TopicPartition>>,
        require_stable: bool,
    },
    /// Commits offsets for a group that has no members. Reply: `PartitionErrors`.
    AlterGroupOffsets {
        group: String,
        offsets: Vec<(TopicPartition, OffsetAndMetadata)>,
    },
    /// Reply: `Transaction`.
    DescribeTransaction {
        transactional_id: String,
    },
}

/// Which broker is asked for an offset.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum OffsetSource {
    /// The partition's leader. As a consumer does, the call waits for a topic that is not known yet.
    Leader,
    /// The partition's leader. As in Kafka's admin client, the call fails if the topic does not exist.
    LeaderOfExistingTopic,
    /// The broker with this id, which responds from its own log.
    Replica(i32),
}

impl AdminCommand {
    /// Creates these topics.
    pub fn create_topics(topics: Vec<NewTopic>) -> AdminCommand {
        AdminCommand::CreateTopics { topics, validate_only: false }
    }

    /// Adds partitions, whose replicas the cluster chooses, until the topic has `total`.
    pub fn create_partitions(topic: String, total: i32) -> AdminCommand {
        AdminCommand::CreatePartitions { topic, total, assignments: None, validate_only: false }
    }

    /// Sets keys, or with `None` deletes them.
    pub fn alter_configs(resource: ConfigResource, changes: Vec<(String, Option<String>)>) -> AdminCommand {
        AdminCommand::AlterConfigs { resource, changes, operations: Vec::new(), validate_only: false }
    }

    /// Looks up an offset as a `read_uncommitted` consumer sees it.
    pub fn list_offset(partition: TopicPartition, timestamp: i64, from: OffsetSource) -> AdminCommand {
        AdminCommand::ListOffset { partition, timestamp, read_committed: false, from }
    }

    /// Lists every committed offset of a group.
    pub fn list_group_offsets(group: String) -> AdminCommand {
        AdminCommand::ListGroupOffsets { group, partitions: None, require_stable: false }
    }

    /// The name of the call in the messages of Kafka's client.
    pub fn name(&self) -> &'static str {
        match self {
            AdminCommand::CreateTopics { .. } => "createTopics",
            AdminCommand::DeleteTopics { .. } => "deleteTopics",
            AdminCommand::CreatePartitions { .. } => "createPartitions",
            AdminCommand::ListTopics => "listTopics",
            AdminCommand::DescribeTopic { .. }
            | AdminCommand::DescribePartition { .. }
            | AdminCommand::CountPartitions { .. } => "describeTopics",
            AdminCommand::ElectLeaders { .. } => "electLeaders",
            AdminCommand::Reassign { .. } => "alterPartitionReassignments",
            AdminCommand::ListReassignments { .. } => "listPartitionReassignments",
            AdminCommand::DeleteRecords { .. } => "deleteRecords",
            AdminCommand::ListOffset { .. } => "listOffsets",
            AdminCommand::FetchReplica { .. } => "fetch",
            AdminCommand::DescribeProducers { .. } => "describeProducers",
            AdminCommand::DescribeCluster => "listNodes",
            AdminCommand::DescribeQuorum => "describeMetadataQuorum",
            AdminCommand::DescribeConfigs { .. } => "describeConfigs",
            AdminCommand::AlterConfigs { .. } => "incrementalAlterConfigs",
            AdminCommand::ListGroups => "listGroups",
            AdminCommand::DescribeGroup { .. } => "describeConsumerGroups",
            AdminCommand::DeleteGroup { .. } => "deleteConsumerGroups",
            AdminCommand::ListGroupOffsets { .. } => "listConsumerGroupOffsets",
            AdminCommand::AlterGroupOffsets { .. } => "alterConsumerGroupOffsets",
            AdminCommand::DescribeTransaction { .. } => "describeTransactions",
        }
    }
}

/// A topic to create (Kafka's NewTopic).
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct NewTopic {
    pub name: String,
    pub partitions: i32,
    pub replication_factor: i16,
    /// Each partition's replicas, the preferred leader first. Empty: the cluster chooses.
    pub assignment: Vec<Vec<i32>>,
    /// Topic configuration, with Kafka's keys.
    pub configs: Vec<(String, String)>,
}

/// The resource that a configuration belongs to (Kafka's ConfigResource).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ConfigResource {
    Topic(String),
    Broker(i32),
    /// The default for brokers that do not override the key.
    ClusterDefault,
    Group(String),
}
