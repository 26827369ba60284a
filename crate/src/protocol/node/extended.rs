//! The rest of kafka-clients' API, which Java programs use and scripts do not.
//!
//! The released commands and replies cannot gain fields, and are part of the trace hash. Where one omits something that
//! Kafka's API has, such as the metadata of a commit, its complete form is here.

use serde::{Deserialize, Serialize};

use super::{
    CallId, ClusterNode, Command, ConfigEntry, ConfigResource, Duration, Exception, FetchedBatch, GroupMetadata,
    NewTopic, PartitionState, Reply, TopicPartition,
};
use crate::wire::Uuid;

/// A further command, which is for a consumer unless stated otherwise. Reply: `Done` unless stated otherwise, or
/// `Failed`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum ExtendedCommand {
    /// Runs a command of a consumer, share consumer or admin client with `timeout` in place of
    /// `default.api.timeout.ms`.
    WithTimeout {
        timeout: Duration,
        command: Box<Command>,
    },
    /// Fails `call` with WakeupException if it is still blocked. A share consumer accepts it too. No reply.
    Wakeup {
        call: CallId,
    },
    /// Pauses or resumes partitions. A paused one is not fetched, and keeps its buffered records. A revocation resumes
    /// it.
    SetPaused {
        partitions: Vec<TopicPartition>,
        paused: bool,
    },
    /// Lists the paused partitions. Reply: `Assignment`.
    Paused,
    /// Lists the subscribed topics, or for a pattern those that match. A share consumer accepts it too. Reply:
    /// `Topics`.
    Subscription,
    /// Lists the positions that a commit without arguments would commit. Reply: `Offsets`.
    Positions,
    Seek {
        partition: TopicPartition,
        to: OffsetAndMetadata,
    },
    /// Undoes the end of the last poll after a deserializer has failed: the consumer returns to `positions`, and reads
    /// `batches` again from there.
    Unread {
        positions: Vec<(TopicPartition, OffsetAndMetadata)>,
        /// How many of the poll's records the program gets all the same.
        returned: usize,
        batches: Vec<FetchedBatch>,
    },
    /// Commits offsets with their metadata. Replies as `CommitSync` or `CommitAsync` does.
    Commit {
        offsets: Vec<(TopicPartition, OffsetAndMetadata)>,
        is_async: bool,
    },
    /// Reply: `Offsets`.
    Committed {
        partitions: Vec<TopicPartition>,
    },
    /// Replies from now on: `Offsets` for each successful commit, automatic ones included. A share consumer replies
    /// `Acknowledged`.
    WatchCommits,
    /// Replies from now on, just before a poll returns: `Offsets` with the positions of the partitions in which it has
    /// passed only markers and aborted records, if there are any.
    WatchSkips,
    /// Reply: `Timestamps`.
    OffsetsForTimes {
        timestamps: Vec<(TopicPartition, i64)>,
    },
    /// The `partitionsFor()` of a consumer or producer. With `None`, a consumer's `listTopics()`. Reply: `Metadata`.
    TopicMetadata {
        topic: Option<String>,
    },
    /// Runs the first part of a producer's `send()`, which waits for metadata before the serializers run. The next
    /// `Send` to the topic may then block only for the rest of `max.block.ms`, and its partition need not exist. From
    /// now on, a `Send` may reply `InBatch`. Reply: `Metadata`, or `Done` if the metadata's version is still
    /// `known_version`.
    PrepareSend {
        topic: String,
        partition: Option<i32>,
        known_version: Option<u32>,
    },
    /// Adds offsets with their metadata to a producer's transaction, like `TransactionCommand::SendOffsets`.
    SendOffsets {
        offsets: Vec<(TopicPartition, OffsetAndMetadata)>,
        group: GroupMetadata,
    },
    /// Makes any client report what it logs. Replies from now on: `Log`.
    WatchLog,
    /// Suspends or resumes the client's network I/O, for the times at which Kafka's client has no thread to do it. That
    /// is while a producer's sender thread runs callbacks, and between the calls of a classic consumer before its first
    /// poll. No reply.
    SuspendNetwork(bool),
    /// Reply: `Offset`, or `Done` if the lag is not known yet.
    CurrentLag {
        partition: TopicPartition,
    },
    EnforceRebalance {
        reason: String,
    },
    /// Ends the current `auto.commit.interval.ms`, so that the next poll commits. With `group.protocol=consumer`, the
    /// consumer commits at once. No reply.
    ExpireAutoCommit,
    /// Asks for the fields of the consumer's last InvalidOffsetException, for which [`Exception`] has no room. Reply:
    /// `InvalidOffsets`.
    InvalidOffsets,
}

impl Command {
    /// Whether the command is one that steplog uses to drive a Java program's client, and not a call of the
    /// application.
    pub(crate) fn is_internal(&self) -> bool {
        use ExtendedCommand::{ExpireAutoCommit, SuspendNetwork, WatchLog, WatchSkips};
        matches!(self, Command::Extended(WatchLog | WatchSkips | SuspendNetwork(_) | ExpireAutoCommit))
    }
}

/// A further admin operation. Reply: `Done` unless stated otherwise, or `Failed`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum ExtendedAdminCommand {
    /// Reply: `Metadata`.
    ListTopics,
    /// Reply: `Metadata` without topics.
    DescribeCluster,
    /// Reply: `Metadata`.
    DescribeTopic {
        topic: String,
    },
    /// Reply: `Configs`.
    DescribeConfigs {
        resource: ConfigResource,
    },
    /// Reply: `Timestamps`.
    ListOffset {
        partition: TopicPartition,
        timestamp: i64,
        read_committed: bool,
    },
    /// Reply: `Groups`.
    ListGroups,
    DeleteGroup {
        group: String,
    },
    /// Fetches all offsets of a group. An error of any partition fails the call. Reply: `Offsets`.
    ListGroupOffsets {
        group: String,
    },
    /// Commits offsets for a group. An error of any partition fails the call.
    AlterGroupOffsets {
        group: String,
        offsets: Vec<(TopicPartition, OffsetAndMetadata)>,
    },
    /// Reply: `CreatedTopic`.
    #[non_exhaustive]
    CreateTopic {
        topic: NewTopic,
        validate_only: bool,
    },
    /// `assignments` has the replicas of each new partition.
    #[non_exhaustive]
    CreatePartitions {
        topic: String,
        total: i32,
        assignments: Option<Vec<Vec<i32>>>,
        validate_only: bool,
    },
    /// `operations` has the code of `AlterConfigOp.OpType` for each change.
    #[non_exhaustive]
    AlterConfigs {
        resource: ConfigResource,
        changes: Vec<(String, Option<String>)>,
        operations: Vec<i8>,
        validate_only: bool,
    },
    /// Fetches a group's offsets, of all partitions if `partitions` is `None`. Unlike `ListGroupOffsets`, it omits a
    /// partition with an error. Reply: `Offsets`, with −1 for a partition that has none.
    #[non_exhaustive]
    FetchGroupOffsets {
        group: String,
        partitions: Option<Vec<TopicPartition>>,
        require_stable: bool,
    },
    /// Commits offsets like `AlterGroupOffsets`, but reports the error of each partition. Reply: `PartitionErrors`.
    #[non_exhaustive]
    CommitGroupOffsets {
        group: String,
        offsets: Vec<(TopicPartition, OffsetAndMetadata)>,
    },
    /// Starts to move a partition to `replicas`, or with `None` cancels its reassignment.
    #[non_exhaustive]
    Reassign {
        partition: TopicPartition,
        replicas: Option<Vec<i32>>,
    },
    /// Lists the ongoing reassignments, of all partitions if `partitions` is `None`. Reply: `Reassignments`.
    #[non_exhaustive]
    ListReassignments {
        partitions: Option<Vec<TopicPartition>>,
    },
    /// Asks a partition's leader for its active producers. Reply: `Producers`.
    #[non_exhaustive]
    DescribeProducers {
        partition: TopicPartition,
    },
}

impl ExtendedAdminCommand {
    pub(super) fn name(&self) -> &'static str {
        match self {
            ExtendedAdminCommand::ListTopics => "listTopics",
            ExtendedAdminCommand::DescribeCluster => "listNodes",
            ExtendedAdminCommand::DescribeTopic { .. } => "describeTopics",
            ExtendedAdminCommand::DescribeConfigs { .. } => "describeConfigs",
            ExtendedAdminCommand::ListOffset { .. } => "listOffsets",
            ExtendedAdminCommand::ListGroups => "listGroups",
            ExtendedAdminCommand::DeleteGroup { .. } => "deleteConsumerGroups",
            ExtendedAdminCommand::ListGroupOffsets { .. } | ExtendedAdminCommand::FetchGroupOffsets { .. } => {
                "listConsumerGroupOffsets"
            }
            ExtendedAdminCommand::AlterGroupOffsets { .. } | ExtendedAdminCommand::CommitGroupOffsets { .. } => {
                "alterConsumerGroupOffsets"
            }
            ExtendedAdminCommand::CreateTopic { .. } => "createTopics",
            ExtendedAdminCommand::CreatePartitions { .. } => "createPartitions",
            ExtendedAdminCommand::AlterConfigs { .. } => "incrementalAlterConfigs",
            ExtendedAdminCommand::Reassign { .. } => "alterPartitionReassignments",
            ExtendedAdminCommand::ListReassignments { .. } => "listPartitionReassignments",
            ExtendedAdminCommand::DescribeProducers { .. } => "describeProducers",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub enum ExtendedReply {
    Topics(Vec<String>),
    Offsets(Vec<(TopicPartition, OffsetAndMetadata)>),
    /// The offset is −1 if no record is at or after the timestamp.
    Timestamps(Vec<(TopicPartition, OffsetAndTimestamp)>),
    Metadata(ClusterMetadata),
    /// Precedes the result of a batched record that has failed, or that is the last of its batch.
    InBatch {
        partition: i32,
        is_last: bool,
    },
    /// The result of a share consumer's acknowledgements. `commit` is the `CommitSync` that waits for it.
    Acknowledged {
        partition: TopicPartition,
        topic_id: Uuid,
        offsets: Vec<i64>,
        failure: Option<Exception>,
        commit: Option<CallId>,
    },
    Configs(Vec<DescribedConfig>),
    Groups(Vec<GroupListing>),
    /// `failure` is why the broker has not described the topic that it created.
    #[non_exhaustive]
    CreatedTopic {
        id: Uuid,
        partitions: i32,
        replication_factor: i16,
        configs: Vec<DescribedConfig>,
        failure: Option<Exception>,
    },
    PartitionErrors(Vec<(TopicPartition, Exception)>),
    Log(LogEvent),
    InvalidOffsets(Vec<InvalidOffset>),
    Reassignments(Vec<(TopicPartition, PartitionReassignment)>),
    Producers(Vec<ActiveProducer>),
}

/// What Kafka's client logs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct LogEvent {
    /// Whether its level is WARN, and not INFO.
    pub(crate) is_warning: bool,
    /// The logger's name, below `org.apache.kafka.clients`.
    pub(crate) logger: &'static str,
    /// Whether the application's thread logs it, and not the client's own.
    pub(crate) is_in_application_thread: bool,
    /// Whether the line names the client, as in `[Producer clientId=producer-1]`. The lines of a static logger do not.
    pub(crate) has_context: bool,
    pub(crate) text: String,
}

impl From<ExtendedReply> for Reply {
    fn from(reply: ExtendedReply) -> Reply {
        Reply::Extended(reply)
    }
}

/// Kafka's OffsetAndMetadata.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OffsetAndMetadata {
    pub offset: i64,
    pub leader_epoch: Option<i32>,
    pub metadata: String,
}

impl From<i64> for OffsetAndMetadata {
    fn from(offset: i64) -> OffsetAndMetadata {
        OffsetAndMetadata { offset, leader_epoch: None, metadata: String::new() }
    }
}

/// Kafka's OffsetAndTimestamp.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct OffsetAndTimestamp {
    pub offset: i64,
    pub timestamp: i64,
    pub leader_epoch: Option<i32>,
}

/// Kafka's Cluster.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub struct ClusterMetadata {
    /// The version of the client's cache, if it comes from there.
    pub version: Option<u32>,
    pub cluster_id: Option<String>,
    pub controller: i32,
    /// The brokers, each with its rack.
    pub brokers: Vec<(ClusterNode, Option<String>)>,
    pub topics: Vec<TopicDescription>,
}

/// Kafka's TopicDescription.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct TopicDescription {
    pub name: String,
    pub id: Uuid,
    pub is_internal: bool,
    /// The partitions, in the broker's order.
    pub partitions: Vec<PartitionInfo>,
}

/// Kafka's PartitionInfo.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct PartitionInfo {
    pub partition: i32,
    pub state: PartitionState,
    pub offline_replicas: Vec<i32>,
}

/// A config as DescribeConfigs returns it. `source` and `config_type` are that response's codes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct DescribedConfig {
    pub entry: ConfigEntry,
    pub source: i8,
    pub config_type: i8,
    pub is_read_only: bool,
}

/// Kafka's GroupListing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct GroupListing {
    pub group_id: String,
    pub group_type: String,
    pub protocol: String,
    pub state: String,
}

/// A partition that a consumer cannot read until the application seeks, because it has no reset policy.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct InvalidOffset {
    pub(crate) partition: TopicPartition,
    /// It is `None` if the partition has no position.
    pub(crate) position: Option<i64>,
    /// The first offset at which a truncated log is known to differ from what the consumer has read.
    pub(crate) divergent: Option<OffsetAndMetadata>,
}

/// Kafka's PartitionReassignment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct PartitionReassignment {
    pub(crate) replicas: Vec<i32>,
    pub(crate) adding: Vec<i32>,
    pub(crate) removing: Vec<i32>,
}

/// Kafka's ProducerState, as the admin client returns it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ActiveProducer {
    pub(crate) id: i64,
    pub(crate) epoch: i32,
    pub(crate) last_sequence: i32,
    pub(crate) last_timestamp: i64,
    /// The epoch of the coordinator that wrote its last marker.
    pub(crate) coordinator_epoch: Option<i32>,
    /// The first offset of its open transaction.
    pub(crate) transaction_start_offset: Option<i64>,
}
