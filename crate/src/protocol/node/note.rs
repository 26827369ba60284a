//! Diagnostic events that a node emits. Notes carry typed values; the presentation layer turns them into text in the
//! user's language. Notes are not delivered to programs.
//!
//! The index of a variant is part of the trace hash, so new variants go at the end. That is why the variants of one
//! subject are not all together.

use super::{CallId, ConnId, EventId, TopicPartition};

/// A decision or state change of a node, for logs and views.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Note {
    // --- server ---
    /// The broker is registered, unfenced and its listeners are open.
    Serving {
        broker_epoch: i64,
    },
    TopicCreated {
        topic: String,
        partitions: i32,
    },
    /// This node leads the partition now.
    BecameLeader {
        partition: TopicPartition,
        leader_epoch: i32,
        in_sync_replicas: Vec<i32>,
    },
    /// A log was opened after a start. `truncated` counts the bytes cut from a torn tail.
    LogLoaded {
        partition: TopicPartition,
        log_start: i64,
        log_end: i64,
        truncated: u64,
    },
    /// This node learned of a change to a partition's metadata. The active controller emits it first.
    PartitionChanged {
        partition: TopicPartition,
        /// The leader's node id, or −1 while there is none.
        leader: i32,
        leader_epoch: i32,
        /// The version of the partition's metadata, which increases with every change.
        partition_epoch: i32,
        in_sync_replicas: Vec<i32>,
        eligible_leader_replicas: Vec<i32>,
    },
    /// This node follows a new leader, or the same leader in a new epoch. `leader` is −1 if there is none.
    BecameFollower {
        partition: TopicPartition,
        leader: i32,
        leader_epoch: i32,
    },
    /// A batch was appended to this node's log, from a producer or by replication.
    Appended {
        partition: TopicPartition,
        base_offset: i64,
        last_offset: i64,
        /// Distinguishes batches that different leaders wrote at the same offset.
        leader_epoch: i32,
        size: u32,
    },
    /// The log end offset moved from `from` to `log_end` to match the leader's log.
    Truncated {
        partition: TopicPartition,
        from: i64,
        log_end: i64,
    },
    /// The log start offset changed. Earlier records can no longer be read.
    LogStart {
        partition: TopicPartition,
        offset: i64,
    },
    /// The leader learned a follower's log end offset from its fetch.
    FollowerFetched {
        partition: TopicPartition,
        replica: i32,
        log_end: i64,
    },
    /// The leader requested this ISR from the controller.
    IsrChangeAsked {
        partition: TopicPartition,
        in_sync_replicas: Vec<i32>,
    },
    /// A batch was recognized as a duplicate of one in the log.
    DuplicateBatch {
        partition: TopicPartition,
        base_offset: i64,
    },
    /// A batch was rejected with this Kafka error code.
    Refused {
        partition: TopicPartition,
        error_code: i16,
    },
    HighWatermark {
        partition: TopicPartition,
        offset: i64,
    },
    SegmentRolled {
        partition: TopicPartition,
        base_offset: i64,
    },
    ProducerIdAssigned {
        producer_id: i64,
        producer_epoch: i16,
    },
    /// The leader of the controller quorum as known to this node; `None` during an election.
    QuorumLeader {
        leader: Option<i32>,
        epoch: i32,
    },
    /// The metadata log is committed up to this offset.
    MetadataCommitted {
        offset: i64,
    },
    /// The server closed the connection because of an invalid request.
    ConnectionRefused {
        conn: ConnId,
    },
    // --- both sides of a request ---
    RequestReceived {
        conn: ConnId,
        api_key: i16,
        api_version: i16,
        correlation_id: i32,
    },
    // --- client ---
    /// `send()` put the record of this call into this batch.
    RecordBatched {
        call: CallId,
        batch: u64,
    },
    /// A request was sent on this connection. `batches` is empty except for Produce.
    RequestSent {
        conn: ConnId,
        api_key: i16,
        api_version: i16,
        correlation_id: i32,
        batches: Vec<u64>,
    },
    BatchCreated {
        batch: u64,
        partition: TopicPartition,
    },
    /// The batch completed. With acks=0, this means only that the send buffer accepted it, and `base_offset` is −1.
    BatchCompleted {
        batch: u64,
        base_offset: i64,
    },
    /// The batch was requeued for a retry.
    BatchRetried {
        batch: u64,
        attempt: u32,
        error_code: i16,
    },
    BatchExpired {
        batch: u64,
        records: u32,
        age_ms: i64,
    },
    BatchFailed {
        batch: u64,
        error_code: i16,
    },
    /// `send()` blocks: the topic is not in the client's metadata.
    WaitingForMetadata {
        call: CallId,
        topic: String,
    },
    /// An interceptor threw an exception. The client continues without its result.
    InterceptorThrew {
        /// The zero-based index in `interceptor.classes`.
        interceptor: u32,
        exception: String,
    },
    MetadataUpdated {
        brokers: Vec<i32>,
        topics: Vec<String>,
    },
    /// Every known broker is unreachable: the client forgets its metadata and starts from bootstrap.servers (KIP-899).
    Rebootstrapped,
    Disconnected {
        conn: ConnId,
    },
    ConnectionFailed {
        node_id: i32,
        attempts: u32,
    },
    PositionSet {
        partition: TopicPartition,
        offset: i64,
    },
    // --- log directories ---
    /// A log directory failed and stays offline until the broker restarts.
    LogDirFailed {
        log_dir: String,
        error: String,
    },
    /// An empty replica was created, replacing any earlier data of the partition on this broker.
    LogCreated {
        partition: TopicPartition,
    },
    /// At startup, the broker found a log that is not one of its replicas and renamed it to `directory`.
    StrayLog {
        directory: String,
    },
    // --- trace ---
    /// Records an earlier event as a cause of this one, where no effect links the two.
    FollowsFrom {
        event: EventId,
    },
    // --- group and transaction coordinators ---
    /// A group has a new state or generation, or its coordinator has loaded it.
    GroupStateChanged {
        group: String,
        state: GroupState,
        /// The generation of a classic group, or the epoch of a consumer group.
        generation: i32,
    },
    MemberJoined {
        group: String,
        member_id: String,
        client_id: String,
    },
    MemberRemoved {
        group: String,
        member_id: String,
        reason: RemovalReason,
    },
    /// The member owns these partitions, including those it has yet to revoke.
    MemberAssigned {
        group: String,
        member_id: String,
        /// The generation of a classic group, or the member epoch in a consumer group.
        generation: i32,
        partitions: Vec<TopicPartition>,
    },
    /// The coordinator appended a commit. It responds once the record is replicated.
    OffsetCommitted {
        group: String,
        partition: TopicPartition,
        offset: i64,
        /// The producer whose transaction must commit for the offset to take effect, if the commit is transactional.
        producer_id: Option<i64>,
    },
    /// A committed offset expired, or was deleted by request or with its topic.
    OffsetDeleted {
        group: String,
        partition: TopicPartition,
    },
    /// The transaction coordinator appended a new state for the id, such as `Ongoing` or `PrepareCommit`.
    TransactionStateChanged {
        transactional_id: String,
        state: String,
        producer_id: i64,
        producer_epoch: i16,
    },
    /// The coordinator aborts a transaction that was open for longer than `transaction.timeout.ms`.
    TransactionTimedOut {
        transactional_id: String,
        timeout_ms: i32,
    },
    /// The controller refused to create a coordinator's topic.
    InternalTopicNotCreated {
        topic: String,
        error: String,
        /// The broker key to lower, if there are too few brokers.
        replication_factor_key: Option<String>,
    },
    /// A partition of a coordinator's topic cannot be read, so its groups or transactional ids are not served.
    CoordinatorLoadFailed {
        partition: TopicPartition,
        error: String,
    },
    // --- retention and compaction ---
    /// The oldest segments of this node's log were deleted.
    SegmentsDeleted {
        partition: TopicPartition,
        reason: DeletionReason,
        base_offsets: Vec<i64>,
        bytes: u64,
    },
    /// A compaction pass begins. No segment has changed yet.
    CleaningStarted {
        partition: TopicPartition,
        first_dirty_offset: i64,
        end_offset: i64,
        dirty_bytes: u64,
        /// The size of the dirty range and of the clean segments before it.
        total_bytes: u64,
    },
    /// A pass has compacted the log below `end_offset`. The counts are of the segments that it rewrote.
    LogCleaned {
        partition: TopicPartition,
        end_offset: i64,
        records_before: u64,
        records_after: u64,
        bytes_before: u64,
        bytes_after: u64,
    },
    /// The log is not compacted again until the broker restarts.
    CleaningFailed {
        partition: TopicPartition,
        error: String,
    },
    /// The topic predates retention and compaction, which stay off until `steplog.cleanup.existing.topics` is set.
    CleanupSuspended {
        topic: String,
    },
    // --- console tools ---
    /// A poll inside a tool returned this many records.
    RecordsPolled {
        records: u32,
    },
    // --- log directories ---
    /// The file system ignores case, and has this directory under another spelling. The replica stays offline.
    LogNameTaken {
        directory: String,
    },
    // --- real clients ---
    Observed(super::Observation),
    // --- share groups ---
    /// The leader has read a group's state of the partition, which replaces all earlier state. The transitions of the
    /// stored records follow.
    SharePartitionLoaded {
        group: String,
        partition: TopicPartition,
        leader_epoch: i32,
        start_offset: i64,
    },
    /// A change that can be rolled back is reported once the share coordinator has stored it.
    ShareTransition(Box<super::ShareTransition>),
    /// The group has finished with all records before this offset.
    ShareStartOffset {
        group: String,
        partition: TopicPartition,
        offset: i64,
    },
    Tool(Box<super::ToolNote>),
}

/// Why segments were deleted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[non_exhaustive]
pub enum DeletionReason {
    /// Their newest record was older than `retention.ms`.
    RetentionTime,
    /// The log has at least `retention.bytes` without them.
    RetentionSize,
    /// They were below the log start offset, which DeleteRecords or the leader had advanced.
    LogStartOffset,
}

/// The state of a group, named as in Kafka.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub enum GroupState {
    /// The group has no members, but may have offsets.
    Empty,
    /// Classic protocol: the coordinator waits for the members to join.
    PreparingRebalance,
    /// Classic protocol: the coordinator waits for the leader's assignment.
    CompletingRebalance,
    /// Consumer protocol: the target assignment is older than the group epoch.
    Assigning,
    /// Consumer protocol: some member has not reached its target assignment.
    Reconciling,
    Stable,
    /// The group is deleted or does not exist.
    Dead,
}

impl std::fmt::Display for GroupState {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        std::fmt::Debug::fmt(self, f)
    }
}

/// Why the coordinator removed a member from its group.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[non_exhaustive]
pub enum RemovalReason {
    /// The member or an administrator requested it.
    Left,
    /// No heartbeat arrived within the session timeout.
    SessionTimeout,
    /// The member did not rejoin, sync or revoke partitions within the rebalance timeout.
    RebalanceTimeout,
    /// Another member joined with the same `group.instance.id`.
    Replaced,
    /// The group has more members than `group.max.size`.
    GroupFull,
}
