//! The arguments of consumer, admin, worker, transaction, database and query statements. Topics, groups and transactional ids
//! are named as in the experiment file, without the run's suffix.

use serde::{Deserialize, Serialize};

use super::Template;
use crate::protocol::node::{AcknowledgeType, AdminCommand, ConfigResource, Duration, NewTopic, TopicPartition};
use crate::simulator::script::QueryKind;
use crate::simulator::script::expression::Expr;

/// The timeout of each `poll()` in `poll until`.
pub(crate) const POLL_UNTIL_TIMEOUT: Duration = Duration::from_ms(250);

/// The shortest pause of a loop without a count. Without one, a body that never waits would stop the virtual clock.
pub(crate) const INTERVAL_MIN: Duration = Duration::from_ms(1);

/// The pause between two attempts of a query with `until`.
pub(crate) const QUERY_INTERVAL: Duration = Duration::from_ms(100);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum ConsumerCall {
    Subscribe(Vec<String>),
    SubscribePattern(String),
    Unsubscribe,
    PollUntil(PollGoal),
    CommitSync(Offsets),
    CommitAsync(Offsets),
    SeekToTimestamp {
        partition: TopicPartition,
        timestamp: i64,
    },
    SeekToCommitted,
    /// A share consumer acknowledges the current record.
    Acknowledge(AcknowledgeType),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AdminCall {
    CreateTopics {
        topics: Vec<NewTopic>,
    },
    DeleteTopics {
        topics: Vec<String>,
    },
    CreatePartitions {
        topic: String,
        total: i32,
    },
    /// A change without a value deletes its key.
    AlterConfigs {
        resource: ConfigResource,
        changes: Vec<(String, Option<String>)>,
    },
    ElectLeaders {
        partition: TopicPartition,
        unclean: bool,
    },
    DeleteRecords {
        partition: TopicPartition,
        offset: i64,
    },
    Reassign {
        partition: TopicPartition,
        replicas: Vec<i32>,
    },
}

impl From<AdminCall> for AdminCommand {
    fn from(call: AdminCall) -> AdminCommand {
        match call {
            AdminCall::CreateTopics { topics } => AdminCommand::create_topics(topics),
            AdminCall::DeleteTopics { topics } => AdminCommand::DeleteTopics { topics },
            AdminCall::CreatePartitions { topic, total } => AdminCommand::create_partitions(topic, total),
            AdminCall::AlterConfigs { resource, changes } => AdminCommand::alter_configs(resource, changes),
            AdminCall::ElectLeaders { partition, unclean } => AdminCommand::ElectLeaders { partition, unclean },
            AdminCall::DeleteRecords { partition, offset } => AdminCommand::DeleteRecords { partition, offset },
            AdminCall::Reassign { partition, replicas } => {
                AdminCommand::Reassign { partition, replicas: Some(replicas) }
            }
        }
    }
}

/// When `poll until` stops.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum PollGoal {
    /// At least this many records were returned.
    Records(u64),
    Assigned,
    /// The consumer has partitions and has reached the end offset of each.
    CaughtUp,
    Condition(Expr),
}

/// Which offsets a statement commits.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Offsets {
    /// The offsets after the polled records.
    Polled,
    /// The offset after the current record of `for each record`.
    Record,
    Explicit(TopicPartition, i64),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum TransactionCall {
    Init,
    Begin,
    SendOffsets(Offsets),
    Commit,
    Abort,
}

/// A statement of a consumer's worker pool.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum WorkersCall {
    /// Starts the pool. With `by_key`, a record's key selects its thread. Otherwise the first idle thread takes it.
    Start {
        threads: u8,
        by_key: bool,
    },
    /// Queues the current record. `kept` is an index into [`super::Program::kept`].
    Submit {
        duration: Duration,
        kept: u32,
    },
    Wait,
}

/// A database statement other than an insert. `table` is an index into [`super::Program::tables`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum DatabaseCall {
    Begin,
    Commit,
    Rollback,
    Delete { table: u32, key: Template },
    Select { table: u32 },
    SaveOffset { table: u32 },
}

/// A read whose result is stored under a name.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Query {
    Group(String),
    Transaction(String),
    TransactionLog(String),
    Markers(TopicPartition),
    Position(TopicPartition),
    EndOffsets(String),
    GroupMetadata,
}

/// Each query's keyword and result type.
pub(super) const QUERIES: [(&str, QueryKind); 7] = [
    ("group", QueryKind::Group),
    ("transaction", QueryKind::Transaction),
    ("transaction_log", QueryKind::TransactionLog),
    ("markers", QueryKind::Markers),
    ("position", QueryKind::Position),
    ("end_offsets", QueryKind::EndOffsets),
    ("group_metadata", QueryKind::GroupMetadata),
];
