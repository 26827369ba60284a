//! The commands that a program sends to a node, and their replies. The Rust API, experiment programs and the web page
//! all use them.

use bytes::Bytes;

use super::{
    Address, ConsoleInput, ConsoleOutput, Duration, GroupDescription, GroupMetadata, RawProduce, RawResponse,
    RebalanceEvent, SubscribeTo, TransactionDescription,
};
use crate::ordered::BTreeMap;

/// Identifies a command. Chosen by the caller, and unique within one run of the node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, serde::Serialize, serde::Deserialize)]
pub struct CallId(pub u64);

impl CallId {
    /// The id of unsolicited replies, such as the output of a client's plugins while they are configured.
    pub const NONE: CallId = CallId(u64::MAX);
}

/// A partition of a topic.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct TopicPartition {
    pub topic: String,
    pub partition: i32,
}

/// A record to send (Kafka's ProducerRecord).
#[derive(Debug, Clone, PartialEq, Eq, Default, serde::Serialize, serde::Deserialize)]
pub struct ProducerRecord {
    pub topic: String,
    pub partition: Option<i32>,
    /// Milliseconds since the epoch; the client's clock if absent.
    pub timestamp: Option<i64>,
    pub key: Option<Bytes>,
    pub value: Option<Bytes>,
    pub headers: Vec<(String, Option<Bytes>)>,
}

/// A record that a consumer returns (Kafka's ConsumerRecord).
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct ConsumerRecord {
    pub partition: TopicPartition,
    pub offset: i64,
    pub timestamp: i64,
    pub leader_epoch: i32,
    pub key: Option<Bytes>,
    pub value: Option<Bytes>,
    pub headers: Vec<(String, Option<Bytes>)>,
}

/// A topic to create (Kafka's NewTopic).
#[derive(Debug, Clone, PartialEq, Eq, Default, serde::Serialize, serde::Deserialize)]
pub struct NewTopic {
    pub name: String,
    pub partitions: i32,
    pub replication_factor: i16,
    /// Each partition's replicas, the preferred leader first. Empty: the cluster chooses.
    pub assignment: Vec<Vec<i32>>,
    /// Topic configuration, with Kafka's keys.
    pub configs: Vec<(String, String)>,
}

/// The target of a consumer's seek.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum SeekTo {
    Offset(i64),
    Beginning,
    End,
}

/// An application's call to a client, or an operator's to a server.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Command {
    /// Starts a server's controlled shutdown (SIGTERM), which ends in `Exit`.
    Shutdown,
    /// Makes a producer, consumer or raw client wait until the topic's metadata is known. Reply: `Partitions` or
    /// `Failed`.
    PartitionsFor { topic: String },
    /// Gives a producer a record to send. Replies: `Returned` when `send()` returns, and `Acked` or `Failed` when the
    /// callback fires. As in KafkaProducer, an ApiException inside `send()` fires the callback before `send()` returns.
    /// Any other exception is thrown to the caller, and then `Threw` is the only reply.
    Send(ProducerRecord),
    /// Flushes a producer. Reply: `Done` once every record sent before has had its callback.
    Flush,
    /// Closes any client. Reply: `Done`. Records that are still unsent after `timeout` fail.
    Close { timeout: Duration },
    /// Replaces a consumer's assignment. The positions follow `auto.offset.reset`. Reply: `Done`.
    Assign { partitions: Vec<TopicPartition> },
    /// Moves a consumer's position. Reply: `Done`, or `Failed` if the partition is not assigned.
    Seek { partition: TopicPartition, to: SeekTo },
    /// Polls a consumer. Reply: `Polled`, with no records after `timeout`.
    Poll { timeout: Duration },
    /// Asks a consumer for the end offset of each partition (ListOffsets, latest). Reply: `Offsets` or `Failed`.
    EndOffsets { partitions: Vec<TopicPartition> },
    /// Runs an operation of an admin client. It is retried until a broker responds, for at most
    /// `default.api.timeout.ms`.
    Admin(AdminCommand),
    /// Replaces a producer's or consumer's configuration with `keys`, of which `set` is the one that changed. Real
    /// clients cannot do this; it lets a user try a different setting in the middle of a run. No reply.
    Configure { set: String, keys: BTreeMap<String, String> },
    /// Makes a raw client send the request as given, without retries. Reply: `Produced`, or `Failed` if no node was
    /// reachable.
    ProduceRaw(RawProduce),
    /// Replaces a consumer's subscription; the next `Poll` joins the group. Reply: `Done` or `Failed`.
    /// With `listener`, `Poll`, `Unsubscribe` and `Close` may reply [`Reply::Rebalance`] before their final reply.
    Subscribe { to: SubscribeTo, listener: bool },
    /// Makes a consumer give up all partitions and leave the group. Reply: `Done`.
    Unsubscribe,
    /// Ends the consumer's callback that [`Reply::Rebalance`] started. No reply.
    ListenerReturned,
    /// Makes a consumer commit `offsets`, or with `None` the position of every assigned partition. Retries for up to
    /// `default.api.timeout.ms`. Reply: `Offsets` with what was committed, or `Failed`.
    CommitSync { offsets: Option<Vec<(TopicPartition, i64)>> },
    /// Commits like `CommitSync`, without retries. Replies: `Returned` at once, then the callback (`Offsets` or
    /// `Failed`) during a later poll, commit or close. If the call itself throws, `Threw` is the only reply.
    CommitAsync { offsets: Option<Vec<(TopicPartition, i64)>> },
    /// Asks a consumer for its group's committed offsets. Reply: `Offsets` (partitions without one are omitted) or
    /// `Failed`.
    Committed { partitions: Vec<TopicPartition> },
    /// Asks a consumer for the offset of the next record that `Poll` returns. Reply: `Offset` or `Failed`.
    Position { partition: TopicPartition },
    /// Asks a consumer for its assigned partitions. Reply: `Assignment`.
    Assignment,
    /// Asks a consumer for the log start offset of each partition. Reply: `Offsets` or `Failed`.
    BeginningOffsets { partitions: Vec<TopicPartition> },
    /// Asks a consumer for the first offset at or after each timestamp. Reply: `Offsets` (partitions without such a
    /// record are omitted) or `Failed`.
    OffsetsForTimes { timestamps: Vec<(TopicPartition, i64)> },
    /// Asks a consumer for its identity in its group. Reply: `GroupMetadata`, or `Failed` without a `group.id`.
    GroupMetadata,
    /// Calls a transactional method of a producer with a `transactional.id`. Reply: `Done` or `Failed`, within
    /// `max.block.ms`.
    Transaction(TransactionCommand),
    /// Tells the run mode of an experiment to kill the client without closing it. No reply.
    Crash,
    /// Tells the run mode of an experiment to start a new client after `Crash`. Reply: `Done`.
    Restart,
    /// Gives input to a command-line tool. Reply: `Returned` once a line of input is consumed; none for the others.
    Console(ConsoleInput),
    /// Makes a share consumer acknowledge a record of the last poll. The next poll, commit or close sends that to the
    /// leader. Reply: `Done` or `Failed`.
    #[doc(hidden)]
    Acknowledge { partition: TopicPartition, offset: i64, kind: super::AcknowledgeType },
    #[doc(hidden)]
    Extended(super::ExtendedCommand),
}

/// The transactional methods of KafkaProducer.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[non_exhaustive]
pub enum TransactionCommand {
    Init,
    Begin,
    SendOffsets { offsets: Vec<(TopicPartition, i64)>, group: GroupMetadata },
    Commit,
    Abort,
}

/// An admin operation (a method of Kafka's Admin). Reply: `Done` unless stated otherwise, or `Failed` with the first
/// error.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum AdminCommand {
    CreateTopics {
        topics: Vec<NewTopic>,
    },
    DeleteTopics {
        topics: Vec<String>,
    },
    /// `total` includes the existing partitions.
    CreatePartitions {
        topic: String,
        total: i32,
    },
    /// Reply: `Cluster`.
    DescribeCluster,
    /// Reply: `Configs`.
    DescribeConfigs {
        resource: ConfigResource,
    },
    /// Sets keys, or with `None` deletes them.
    AlterConfigs {
        resource: ConfigResource,
        changes: Vec<(String, Option<String>)>,
    },
    /// Elects the preferred leader of a partition. With `unclean`, any live replica may be elected, even if it lacks
    /// records.
    ElectLeaders {
        partition: TopicPartition,
        unclean: bool,
    },
    /// `offset` is the first offset to keep; −1 means the high watermark.
    DeleteRecords {
        partition: TopicPartition,
        offset: i64,
    },
    /// Reassigns a partition to `replicas`. Replies as soon as the reassignment has started.
    Reassign {
        partition: TopicPartition,
        replicas: Vec<i32>,
    },
    /// Reply: `Partition`.
    DescribePartition {
        partition: TopicPartition,
    },
    /// Reply: `Quorum`.
    DescribeQuorum,
    /// Looks up an offset by ListOffsets timestamp: −1 is the latest, −2 the earliest. The request goes to the leader,
    /// like a consumer's, or to the broker `of`, which responds from its own log. Reply: `Offset`.
    ListOffset {
        partition: TopicPartition,
        timestamp: i64,
        of: Option<i32>,
    },
    /// Fetches the batches from `offset` that the broker `of` serves to consumers. Reply: `Replica`.
    FetchReplica {
        partition: TopicPartition,
        offset: i64,
        of: i32,
    },
    /// Describes a classic or consumer group. Reply: `Group`; GroupIdNotFoundException if it does not exist.
    DescribeGroup {
        group: String,
    },
    /// Every committed offset of a group. With `require_stable` it waits for open transactions. Reply: `Offsets`.
    ListGroupOffsets {
        group: String,
        require_stable: bool,
    },
    /// Commits offsets for a group that has no members.
    AlterGroupOffsets {
        group: String,
        offsets: Vec<(TopicPartition, i64)>,
    },
    /// Reply: `Transaction`.
    DescribeTransaction {
        transactional_id: String,
    },
    /// The end offset for `read_committed` consumers. Reply: `Offset`.
    LastStableOffset {
        partition: TopicPartition,
    },
    /// Reply: `Partitions`. Fails for a topic with more partitions than one response holds (2000 by default).
    CountPartitions {
        topic: String,
    },
    #[doc(hidden)]
    Extended(super::ExtendedAdminCommand),
}

impl AdminCommand {
    /// The name of the call in the messages of Kafka's client.
    pub fn name(&self) -> &'static str {
        match self {
            AdminCommand::CreateTopics { .. } => "createTopics",
            AdminCommand::DeleteTopics { .. } => "deleteTopics",
            AdminCommand::CreatePartitions { .. } => "createPartitions",
            AdminCommand::DescribeCluster => "describeCluster",
            AdminCommand::DescribeConfigs { .. } => "describeConfigs",
            AdminCommand::AlterConfigs { .. } => "incrementalAlterConfigs",
            AdminCommand::ElectLeaders { .. } => "electLeaders",
            AdminCommand::DeleteRecords { .. } => "deleteRecords",
            AdminCommand::Reassign { .. } => "alterPartitionReassignments",
            AdminCommand::DescribePartition { .. } | AdminCommand::CountPartitions { .. } => "describeTopics",
            AdminCommand::DescribeQuorum => "describeMetadataQuorum",
            AdminCommand::ListOffset { .. } | AdminCommand::LastStableOffset { .. } => "listOffsets",
            AdminCommand::FetchReplica { .. } => "fetch",
            AdminCommand::DescribeGroup { .. } => "describeConsumerGroups",
            AdminCommand::ListGroupOffsets { .. } => "listConsumerGroupOffsets",
            AdminCommand::AlterGroupOffsets { .. } => "alterConsumerGroupOffsets",
            AdminCommand::DescribeTransaction { .. } => "describeTransactions",
            AdminCommand::Extended(command) => command.name(),
        }
    }
}

/// The resource that a configuration belongs to (Kafka's ConfigResource).
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum ConfigResource {
    Topic(String),
    Broker(i32),
    /// The default for brokers that do not override the key.
    ClusterDefault,
    Group(String),
}

/// A key and its value (Kafka's ConfigEntry). Sensitive values are omitted.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
pub struct ConfigEntry {
    pub name: String,
    pub value: Option<String>,
    pub is_sensitive: bool,
}

/// One partition as the cluster describes it (Kafka's TopicPartitionInfo, with the leader epoch).
#[derive(Debug, Clone, PartialEq, Eq, Default, serde::Serialize)]
pub struct PartitionState {
    /// The leader's node id, or −1 if there is no leader.
    pub leader: i32,
    pub leader_epoch: i32,
    /// The replicas, with the preferred leader first.
    pub replicas: Vec<i32>,
    pub isr: Vec<i32>,
    pub eligible_leader_replicas: Vec<i32>,
    pub last_known_elr: Vec<i32>,
}

/// The metadata quorum (Kafka's QuorumInfo).
#[derive(Debug, Clone, PartialEq, Eq, Default, serde::Serialize)]
pub struct QuorumState {
    /// The active controller, or −1 if it is unknown.
    pub leader: i32,
    pub leader_epoch: i32,
    pub voters: Vec<i32>,
    pub observers: Vec<i32>,
}

/// The result of a fetch from one replica.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
pub struct ReplicaRead {
    pub high_watermark: i64,
    /// Whole batches.
    pub records: Bytes,
}

/// A broker in the cluster metadata (Kafka's Node).
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
pub struct ClusterNode {
    pub id: i32,
    pub address: Address,
}

/// Kafka's RecordMetadata. With acks=0 the offset is −1.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
pub struct RecordMetadata {
    pub partition: TopicPartition,
    pub offset: i64,
    pub timestamp: i64,
}

/// An exception of Kafka's clients: its simple class name (such as `TimeoutException`), exact message and cause.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
pub struct Exception {
    pub class: &'static str,
    pub message: String,
    pub cause: Option<Box<Exception>>,
}

impl Exception {
    pub fn new(class: &'static str, message: String) -> Exception {
        Exception { class, message, cause: None }
    }

    #[must_use]
    pub fn caused_by(self, cause: Exception) -> Exception {
        Exception { cause: Some(Box::new(cause)), ..self }
    }

    /// This exception, its cause, and so on.
    pub fn chain(&self) -> impl Iterator<Item = &Exception> {
        std::iter::successors(Some(self), |exception| exception.cause.as_deref())
    }
}

impl std::fmt::Display for Exception {
    /// `Class: message`, without the causes.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}: {}", self.class, self.message)
    }
}

/// The raw bytes of a record batch from a fetch response, for showing the log's format.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct FetchedBatch {
    pub partition: TopicPartition,
    pub bytes: Bytes,
}

/// The result of a [`Command`].
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
pub enum Reply {
    /// `send()` returned to its caller. The callback is a separate reply.
    Returned,
    Acked(RecordMetadata),
    Failed(Exception),
    /// `send()` threw to its caller: there is no callback, and nothing was sent.
    Threw(Exception),
    /// A line that a client plugin printed during this call or for its record.
    Printed(String),
    /// How many partitions the topic has.
    Partitions(i32),
    /// `batches` are those from which `records` were taken, each once, in fetch order.
    Polled {
        records: Vec<ConsumerRecord>,
        batches: Vec<FetchedBatch>,
    },
    Offsets(Vec<(TopicPartition, i64)>),
    Produced(RawResponse),
    /// The brokers of a cluster.
    Cluster(Vec<ClusterNode>),
    Configs(Vec<ConfigEntry>),
    Partition(PartitionState),
    Quorum(QuorumState),
    Offset(i64),
    Replica(ReplicaRead),
    Done,
    /// The rebalance listener is called; this is not the call's final reply. The program may commit, seek and query
    /// offsets, and must then send [`Command::ListenerReturned`].
    Rebalance {
        event: RebalanceEvent,
        partitions: Vec<TopicPartition>,
    },
    Assignment(Vec<TopicPartition>),
    GroupMetadata(GroupMetadata),
    Group(GroupDescription),
    Transaction(TransactionDescription),
    /// The output of a command-line tool, which arrives with [`CallId::NONE`].
    Console(ConsoleOutput),
    /// A share consumer's reply to `Poll`.
    #[doc(hidden)]
    Acquired {
        records: Vec<ConsumerRecord>,
        /// The delivery count of each record.
        delivery_counts: Vec<i16>,
        /// The batches from which `records` were taken, as in `Polled`. Renewed records have none.
        batches: Vec<FetchedBatch>,
    },
    #[doc(hidden)]
    Extended(super::ExtendedReply),
}

impl Reply {
    /// The records that a poll has delivered. A share consumer's poll also returns those whose locks the program has
    /// renewed, but they have not been delivered again.
    pub(crate) fn delivered_records(&self) -> &[ConsumerRecord] {
        match self {
            Reply::Acquired { batches, .. } if batches.is_empty() => &[],
            Reply::Polled { records, .. } | Reply::Acquired { records, .. } => records,
            _ => &[],
        }
    }
}
