//! The queries that a program can run, and the fields of their results.
//!
//! A program can use a query in two ways:
//!
//! - It stores the result under a name, as in `x = describe(t-0)`. Conditions and facts then read a field, such as
//!   `x.leader`. Every query allows this.
//! - It calls a field as a function, as in `wait until leader(t-0) == 2`, which repeats the query until the condition
//!   holds. Only the queries of [`QueryKind::ALL`] allow this, and such a query with its argument is a [`Question`].

use serde::{Deserialize, Serialize};

use super::expression::{Type, Value};
use crate::protocol::node::TopicPartition;

/// A kind of query.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum QueryKind {
    /// A partition's leader, replicas and ISR (DescribeTopicPartitions).
    Describe,
    /// A partition's earliest and latest offsets (ListOffsets, sent to the leader).
    Offsets,
    /// The log of each replica, read from that replica.
    Logs,
    /// The active controller, the voters and the observers (DescribeQuorum).
    Quorum,
    /// The records that `handle` has processed.
    Records,
    // The results of the `Query` of the same name.
    Group,
    Transaction,
    TransactionLog,
    Markers,
    Position,
    EndOffsets,
    GroupMetadata,
}

impl QueryKind {
    /// The queries that `wait until` can repeat, each with its keyword. Despite its name, this is not every kind: the
    /// keywords of the other queries are in `program::statement`.
    pub const ALL: [(&'static str, QueryKind); 4] = [
        ("describe", QueryKind::Describe),
        ("offsets", QueryKind::Offsets),
        ("logs", QueryKind::Logs),
        ("quorum", QueryKind::Quorum),
    ];

    pub fn is_about_a_partition(self) -> bool {
        matches!(
            self,
            QueryKind::Describe | QueryKind::Offsets | QueryKind::Logs | QueryKind::Markers | QueryKind::Position
        )
    }

    /// The name, identifier and type of each field of this result.
    pub fn fields(self) -> impl Iterator<Item = (&'static str, Field, Type)> {
        let all = Field::ALL.iter().chain(STORED_FIELDS);
        all.filter(move |(_, _, asks, _)| *asks == self)
            .map(|(name, field, _, kind)| (*name, *field, *kind))
    }
}

/// A query that an admin client can repeat in `wait until`, with its argument.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Question {
    /// The kind of query.
    pub asks: QueryKind,
    /// The partition, without the run's suffix. `None` for a query about the quorum.
    pub of: Option<TopicPartition>,
}

/// A field of a query's result.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Field {
    Leader,
    LeaderEpoch,
    Replicas,
    Isr,
    Elr,
    LastKnownElr,
    Earliest,
    Latest,
    LogStart,
    LogEnd,
    HighWatermark,
    Digest,
    Epochs,
    Controller,
    ControllerEpoch,
    Voters,
    Observers,
    Count,
    Offsets,
    Partitions,
    Values,
    State,
    Protocol,
    Assignor,
    Coordinator,
    Members,
    Assignment,
    PartitionCounts,
    Committed,
    Lag,
    ProducerId,
    ProducerEpoch,
    States,
    Types,
    ProducerEpochs,
    LastStableOffset,
    Offset,
    Generation,
    DeliveryCounts,
}

impl Field {
    pub(crate) fn name(self) -> &'static str {
        Field::ALL
            .iter()
            .chain(STORED_FIELDS)
            .find(|(_, field, ..)| *field == self)
            .map_or("", |(name, ..)| name)
    }

    /// The name, identifier, query and type of each field that `wait until` can call as a function.
    #[rustfmt::skip]
    pub const ALL: [(&'static str, Field, QueryKind, Type); 17] = [
        ("leader", Field::Leader, QueryKind::Describe, Type::Number),
        ("leader_epoch", Field::LeaderEpoch, QueryKind::Describe, Type::Number),
        ("replicas", Field::Replicas, QueryKind::Describe, Type::List),
        ("isr", Field::Isr, QueryKind::Describe, Type::List),
        ("elr", Field::Elr, QueryKind::Describe, Type::List),
        ("last_known_elr", Field::LastKnownElr, QueryKind::Describe, Type::List),
        ("earliest", Field::Earliest, QueryKind::Offsets, Type::Number),
        ("latest", Field::Latest, QueryKind::Offsets, Type::Number),
        ("log_start", Field::LogStart, QueryKind::Logs, Type::List),
        ("log_end", Field::LogEnd, QueryKind::Logs, Type::List),
        ("high_watermark", Field::HighWatermark, QueryKind::Logs, Type::List),
        ("digest", Field::Digest, QueryKind::Logs, Type::List),
        ("epochs", Field::Epochs, QueryKind::Logs, Type::Texts),
        ("controller", Field::Controller, QueryKind::Quorum, Type::Number),
        ("controller_epoch", Field::ControllerEpoch, QueryKind::Quorum, Type::Number),
        ("voters", Field::Voters, QueryKind::Quorum, Type::List),
        ("observers", Field::Observers, QueryKind::Quorum, Type::List),
    ];
}

/// The fields that can be read only from a stored result, as in `g.state`. The fields of [`Field::ALL`] can also be
/// called as functions in `wait until`, as in `leader(t-0)`.
const STORED_FIELDS: &[(&str, Field, QueryKind, Type)] = &[
    ("count", Field::Count, QueryKind::Records, Type::Number),
    ("offsets", Field::Offsets, QueryKind::Records, Type::List),
    ("partitions", Field::Partitions, QueryKind::Records, Type::List),
    ("values", Field::Values, QueryKind::Records, Type::Texts),
    ("delivery_counts", Field::DeliveryCounts, QueryKind::Records, Type::List),
    ("state", Field::State, QueryKind::Group, Type::Text),
    ("protocol", Field::Protocol, QueryKind::Group, Type::Text),
    ("assignor", Field::Assignor, QueryKind::Group, Type::Text),
    ("coordinator", Field::Coordinator, QueryKind::Group, Type::Number),
    ("members", Field::Members, QueryKind::Group, Type::Texts),
    ("assignment", Field::Assignment, QueryKind::Group, Type::Texts),
    ("partition_counts", Field::PartitionCounts, QueryKind::Group, Type::List),
    ("committed", Field::Committed, QueryKind::Group, Type::List),
    ("lag", Field::Lag, QueryKind::Group, Type::List),
    ("state", Field::State, QueryKind::Transaction, Type::Text),
    ("coordinator", Field::Coordinator, QueryKind::Transaction, Type::Number),
    ("producer_id", Field::ProducerId, QueryKind::Transaction, Type::Number),
    ("producer_epoch", Field::ProducerEpoch, QueryKind::Transaction, Type::Number),
    ("partitions", Field::Partitions, QueryKind::Transaction, Type::Texts),
    ("states", Field::States, QueryKind::TransactionLog, Type::Texts),
    ("count", Field::Count, QueryKind::Markers, Type::Number),
    ("offsets", Field::Offsets, QueryKind::Markers, Type::List),
    ("types", Field::Types, QueryKind::Markers, Type::Texts),
    ("producer_epochs", Field::ProducerEpochs, QueryKind::Markers, Type::List),
    ("last_stable_offset", Field::LastStableOffset, QueryKind::Markers, Type::Number),
    ("high_watermark", Field::HighWatermark, QueryKind::Markers, Type::Number),
    ("offset", Field::Offset, QueryKind::Position, Type::Number),
    ("offsets", Field::Offsets, QueryKind::EndOffsets, Type::List),
    ("generation", Field::Generation, QueryKind::GroupMetadata, Type::Number),
];

/// The result of a query.
pub type QueryResult = Vec<(Field, Value)>;
