//! The commands that a program sends to a node, and their replies. The Rust API, experiment programs and the web page
//! all use them.

use bytes::Bytes;

use super::{
    AcknowledgeType, ActiveProducer, AdminCommand, ClusterMetadata, ConfigEntry, ConsoleInput, ConsoleOutput,
    CreatedTopic, Duration, GroupDescription, GroupListing, GroupMetadata, InvalidOffset, LogEvent, OffsetAndMetadata,
    OffsetAndTimestamp, PartitionReassignment, PartitionState, QuorumState, RawProduce, RawResponse, RebalanceEvent,
    ReplicaRead, SubscribeTo, TransactionDescription,
};
use crate::basics::ordered::BTreeMap;
use crate::protocol::wire::Uuid;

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

/// The target of a consumer's seek.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum SeekTo {
    Offset(i64),
    /// An offset that the consumer validates against the leader's log, if it has a leader epoch.
    Committed(OffsetAndMetadata),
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
    CommitSync { offsets: Option<Vec<(TopicPartition, OffsetAndMetadata)>> },
    /// Commits like `CommitSync`, without retries. Replies: `Returned` at once, then the callback (`Offsets` or
    /// `Failed`) during a later poll, commit or close. If the call itself throws, `Threw` is the only reply.
    CommitAsync { offsets: Option<Vec<(TopicPartition, OffsetAndMetadata)>> },
    /// Asks a consumer for its group's committed offsets. Reply: `CommittedOffsets`, which omits the partitions
    /// without one, or `Failed`.
    Committed { partitions: Vec<TopicPartition> },
    /// Asks a consumer for the offset of the next record that `Poll` returns. Reply: `Offset` or `Failed`.
    Position { partition: TopicPartition },
    /// Asks a consumer for its assigned partitions. Reply: `Assignment`.
    Assignment,
    /// Asks a consumer for the log start offset of each partition. Reply: `Offsets` or `Failed`.
    BeginningOffsets { partitions: Vec<TopicPartition> },
    /// Asks a consumer for the first offset at or after each timestamp. Reply: `Timestamps` or `Failed`.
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
    Acknowledge { partition: TopicPartition, offset: i64, kind: AcknowledgeType },
    /// Runs a command of a consumer, share consumer or admin client with `timeout` in place of
    /// `default.api.timeout.ms`.
    WithTimeout { timeout: Duration, command: Box<Command> },
    /// Fails `call` with WakeupException if it is still blocked. A share consumer accepts it too. No reply.
    Wakeup { call: CallId },
    /// Pauses or resumes a consumer's partitions. Reply: `Done` or `Failed`. A paused one is not fetched, and keeps its buffered records. A revocation resumes
    /// it.
    SetPaused { partitions: Vec<TopicPartition>, paused: bool },
    /// Lists a consumer's paused partitions. Reply: `Assignment`.
    Paused,
    /// Lists the subscribed topics, or for a pattern those that match. A share consumer accepts it too. Reply:
    /// `Topics`.
    Subscription,
    /// Lists the positions that a commit without arguments would commit. Reply: `CommittedOffsets`.
    Positions,
    /// Undoes the end of the last poll after a deserializer has failed: the consumer returns to `positions`, and reads
    /// `batches` again from there.
    Unread {
        positions: Vec<(TopicPartition, OffsetAndMetadata)>,
        /// How many of the poll's records the program gets all the same.
        returned: usize,
        batches: Vec<FetchedBatch>,
    },
    /// Replies from now on: `CommittedOffsets` for each successful commit, automatic ones included. A share consumer replies
    /// `Acknowledged`.
    WatchCommits,
    /// Replies from now on, just before a poll returns: `CommittedOffsets` with the positions of the partitions in which it has
    /// passed only markers and aborted records, if there are any.
    WatchSkips,
    /// The `partitionsFor()` of a consumer or producer. With `None`, a consumer's `listTopics()`. Reply: `Metadata`.
    /// Unlike with `PartitionsFor`, a consumer does not wait for the topic to exist.
    TopicMetadata { topic: Option<String> },
    /// Runs the first part of a producer's `send()`, which waits for metadata before the serializers run. The next
    /// `Send` to the topic may then block only for the rest of `max.block.ms`, and its partition need not exist. From
    /// now on, a `Send` may reply `InBatch`. Reply: `Metadata`, or `Done` if the metadata's version is still
    /// `known_version`.
    PrepareSend { topic: String, partition: Option<i32>, known_version: Option<u32> },
    /// Makes any client report what it logs. Replies from now on: `Log`.
    WatchLog,
    /// Suspends or resumes the client's network I/O, for the times at which Kafka's client has no thread to do it. That
    /// is while a producer's sender thread runs callbacks, and between the calls of a classic consumer before its first
    /// poll. No reply.
    SuspendNetwork(bool),
    /// Asks a consumer for its lag. Reply: `Offset`, or `Done` if the lag is not known yet.
    CurrentLag { partition: TopicPartition },
    /// Makes a consumer join its group again. Reply: `Done` or `Failed`.
    EnforceRebalance { reason: String },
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
        use Command::{ExpireAutoCommit, SuspendNetwork, WatchLog, WatchSkips};
        matches!(self, WatchLog | WatchSkips | SuspendNetwork(_) | ExpireAutoCommit)
    }
}

/// The transactional methods of KafkaProducer.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[non_exhaustive]
pub enum TransactionCommand {
    Init,
    Begin,
    SendOffsets { offsets: Vec<(TopicPartition, OffsetAndMetadata)>, group: GroupMetadata },
    Commit,
    Abort,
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
    Acquired {
        records: Vec<ConsumerRecord>,
        /// The delivery count of each record.
        delivery_counts: Vec<i16>,
        /// The batches from which `records` were taken, as in `Polled`. Renewed records have none.
        batches: Vec<FetchedBatch>,
    },
    /// Offsets with their leader epochs and metadata.
    CommittedOffsets(Vec<(TopicPartition, OffsetAndMetadata)>),
    ListedOffset(OffsetAndTimestamp),
    CreatedTopics(Vec<CreatedTopic>),
    Topics(Vec<String>),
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
    Groups(Vec<GroupListing>),
    PartitionErrors(Vec<(TopicPartition, Exception)>),
    Log(LogEvent),
    InvalidOffsets(Vec<InvalidOffset>),
    Reassignments(Vec<(TopicPartition, PartitionReassignment)>),
    Producers(Vec<ActiveProducer>),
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
