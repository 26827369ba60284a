//! The queries that a program can run, and the fields of their results.
//!
//! The field tables are shared: programs store results by name, `wait until` queries single fields until its condition
//! holds, and facts read the fields of stored results.

use serde::{Deserialize, Serialize};

use super::expression::{Type, Value};
use crate::node::TopicPartition;

/// A kind of query.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Asks {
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

impl Asks {
    /// The keyword of each query in a program.
    pub const ALL: [(&'static str, Asks); 4] =
        [("describe", Asks::Describe), ("offsets", Asks::Offsets), ("logs", Asks::Logs), ("quorum", Asks::Quorum)];

    pub fn is_about_a_partition(self) -> bool {
        matches!(self, Asks::Describe | Asks::Offsets | Asks::Logs | Asks::Markers | Asks::Position)
    }

    /// The name, identifier and type of each field of this result.
    pub fn fields(self) -> impl Iterator<Item = (&'static str, Field, Type)> {
        let all = Field::ALL.iter().chain(STORED_FIELDS);
        all.filter(move |(_, _, asks, _)| *asks == self).map(|(name, field, _, kind)| (*name, *field, *kind))
    }
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Question {
    pub asks: Asks,
    /// Without the run's suffix; `None` for a query about the quorum.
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
}

impl Field {
    pub(super) fn name(self) -> &'static str {
        Field::ALL.iter().chain(STORED_FIELDS).find(|(_, field, ..)| *field == self).map_or("", |(name, ..)| name)
    }

    /// Each field's name, identifier, query and type.
    #[rustfmt::skip]
    pub const ALL: [(&'static str, Field, Asks, Type); 17] = [
        ("leader", Field::Leader, Asks::Describe, Type::Number),
        ("leader_epoch", Field::LeaderEpoch, Asks::Describe, Type::Number),
        ("replicas", Field::Replicas, Asks::Describe, Type::List),
        ("isr", Field::Isr, Asks::Describe, Type::List),
        ("elr", Field::Elr, Asks::Describe, Type::List),
        ("last_known_elr", Field::LastKnownElr, Asks::Describe, Type::List),
        ("earliest", Field::Earliest, Asks::Offsets, Type::Number),
        ("latest", Field::Latest, Asks::Offsets, Type::Number),
        ("log_start", Field::LogStart, Asks::Logs, Type::List),
        ("log_end", Field::LogEnd, Asks::Logs, Type::List),
        ("high_watermark", Field::HighWatermark, Asks::Logs, Type::List),
        ("digest", Field::Digest, Asks::Logs, Type::List),
        ("epochs", Field::Epochs, Asks::Logs, Type::Texts),
        ("controller", Field::Controller, Asks::Quorum, Type::Number),
        ("controller_epoch", Field::ControllerEpoch, Asks::Quorum, Type::Number),
        ("voters", Field::Voters, Asks::Quorum, Type::List),
        ("observers", Field::Observers, Asks::Quorum, Type::List),
    ];
}

/// Fields that are read only from a stored result. Those of [`Field::ALL`] are also functions in `wait until`.
const STORED_FIELDS: &[(&str, Field, Asks, Type)] = &[
    ("count", Field::Count, Asks::Records, Type::Number),
    ("offsets", Field::Offsets, Asks::Records, Type::List),
    ("partitions", Field::Partitions, Asks::Records, Type::List),
    ("values", Field::Values, Asks::Records, Type::Texts),
    ("state", Field::State, Asks::Group, Type::Text),
    ("protocol", Field::Protocol, Asks::Group, Type::Text),
    ("assignor", Field::Assignor, Asks::Group, Type::Text),
    ("coordinator", Field::Coordinator, Asks::Group, Type::Number),
    ("members", Field::Members, Asks::Group, Type::Texts),
    ("assignment", Field::Assignment, Asks::Group, Type::Texts),
    ("partition_counts", Field::PartitionCounts, Asks::Group, Type::List),
    ("committed", Field::Committed, Asks::Group, Type::List),
    ("lag", Field::Lag, Asks::Group, Type::List),
    ("state", Field::State, Asks::Transaction, Type::Text),
    ("coordinator", Field::Coordinator, Asks::Transaction, Type::Number),
    ("producer_id", Field::ProducerId, Asks::Transaction, Type::Number),
    ("producer_epoch", Field::ProducerEpoch, Asks::Transaction, Type::Number),
    ("partitions", Field::Partitions, Asks::Transaction, Type::Texts),
    ("states", Field::States, Asks::TransactionLog, Type::Texts),
    ("count", Field::Count, Asks::Markers, Type::Number),
    ("offsets", Field::Offsets, Asks::Markers, Type::List),
    ("types", Field::Types, Asks::Markers, Type::Texts),
    ("producer_epochs", Field::ProducerEpochs, Asks::Markers, Type::List),
    ("last_stable_offset", Field::LastStableOffset, Asks::Markers, Type::Number),
    ("high_watermark", Field::HighWatermark, Asks::Markers, Type::Number),
    ("offset", Field::Offset, Asks::Position, Type::Number),
    ("offsets", Field::Offsets, Asks::EndOffsets, Type::List),
    ("generation", Field::Generation, Asks::GroupMetadata, Type::Number),
];

/// The result of a query.
pub type Answer = Vec<(Field, Value)>;
