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
    pub fn fields(self) -> impl Iterator<Item = (&'static str, ClusterField, Type)> {
        let all = ClusterField::ALL.iter().chain(STORED_FIELDS);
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
pub enum ClusterField {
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

impl ClusterField {
    pub(crate) fn name(self) -> &'static str {
        ClusterField::ALL
            .iter()
            .chain(STORED_FIELDS)
            .find(|(_, field, ..)| *field == self)
            .map_or("", |(name, ..)| name)
    }

    /// The name, identifier, query and type of each field that `wait until` can call as a function.
    #[rustfmt::skip]
    pub const ALL: [(&'static str, ClusterField, QueryKind, Type); 17] = [
        ("leader", ClusterField::Leader, QueryKind::Describe, Type::Number),
        ("leader_epoch", ClusterField::LeaderEpoch, QueryKind::Describe, Type::Number),
        ("replicas", ClusterField::Replicas, QueryKind::Describe, Type::List),
        ("isr", ClusterField::Isr, QueryKind::Describe, Type::List),
        ("elr", ClusterField::Elr, QueryKind::Describe, Type::List),
        ("last_known_elr", ClusterField::LastKnownElr, QueryKind::Describe, Type::List),
        ("earliest", ClusterField::Earliest, QueryKind::Offsets, Type::Number),
        ("latest", ClusterField::Latest, QueryKind::Offsets, Type::Number),
        ("log_start", ClusterField::LogStart, QueryKind::Logs, Type::List),
        ("log_end", ClusterField::LogEnd, QueryKind::Logs, Type::List),
        ("high_watermark", ClusterField::HighWatermark, QueryKind::Logs, Type::List),
        ("digest", ClusterField::Digest, QueryKind::Logs, Type::List),
        ("epochs", ClusterField::Epochs, QueryKind::Logs, Type::Texts),
        ("controller", ClusterField::Controller, QueryKind::Quorum, Type::Number),
        ("controller_epoch", ClusterField::ControllerEpoch, QueryKind::Quorum, Type::Number),
        ("voters", ClusterField::Voters, QueryKind::Quorum, Type::List),
        ("observers", ClusterField::Observers, QueryKind::Quorum, Type::List),
    ];
}

/// The fields that can be read only from a stored result, as in `g.state`. The fields of [`ClusterField::ALL`] can also be
/// called as functions in `wait until`, as in `leader(t-0)`.
const STORED_FIELDS: &[(&str, ClusterField, QueryKind, Type)] = &[
    ("count", ClusterField::Count, QueryKind::Records, Type::Number),
    ("offsets", ClusterField::Offsets, QueryKind::Records, Type::List),
    ("partitions", ClusterField::Partitions, QueryKind::Records, Type::List),
    ("values", ClusterField::Values, QueryKind::Records, Type::Texts),
    ("delivery_counts", ClusterField::DeliveryCounts, QueryKind::Records, Type::List),
    ("state", ClusterField::State, QueryKind::Group, Type::Text),
    ("protocol", ClusterField::Protocol, QueryKind::Group, Type::Text),
    ("assignor", ClusterField::Assignor, QueryKind::Group, Type::Text),
    ("coordinator", ClusterField::Coordinator, QueryKind::Group, Type::Number),
    ("members", ClusterField::Members, QueryKind::Group, Type::Texts),
    ("assignment", ClusterField::Assignment, QueryKind::Group, Type::Texts),
    ("partition_counts", ClusterField::PartitionCounts, QueryKind::Group, Type::List),
    ("committed", ClusterField::Committed, QueryKind::Group, Type::List),
    ("lag", ClusterField::Lag, QueryKind::Group, Type::List),
    ("state", ClusterField::State, QueryKind::Transaction, Type::Text),
    ("coordinator", ClusterField::Coordinator, QueryKind::Transaction, Type::Number),
    ("producer_id", ClusterField::ProducerId, QueryKind::Transaction, Type::Number),
    ("producer_epoch", ClusterField::ProducerEpoch, QueryKind::Transaction, Type::Number),
    ("partitions", ClusterField::Partitions, QueryKind::Transaction, Type::Texts),
    ("states", ClusterField::States, QueryKind::TransactionLog, Type::Texts),
    ("count", ClusterField::Count, QueryKind::Markers, Type::Number),
    ("offsets", ClusterField::Offsets, QueryKind::Markers, Type::List),
    ("types", ClusterField::Types, QueryKind::Markers, Type::Texts),
    ("producer_epochs", ClusterField::ProducerEpochs, QueryKind::Markers, Type::List),
    ("last_stable_offset", ClusterField::LastStableOffset, QueryKind::Markers, Type::Number),
    ("high_watermark", ClusterField::HighWatermark, QueryKind::Markers, Type::Number),
    ("offset", ClusterField::Offset, QueryKind::Position, Type::Number),
    ("offsets", ClusterField::Offsets, QueryKind::EndOffsets, Type::List),
    ("generation", ClusterField::Generation, QueryKind::GroupMetadata, Type::Number),
];

/// The result of a query.
pub type QueryResult = Vec<(ClusterField, Value)>;
