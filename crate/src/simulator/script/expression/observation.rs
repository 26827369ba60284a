//! The functions of narration that read the simulator directly. `docs/reference/narration.md` describes each.

use serde::{Deserialize, Serialize};

use super::{Expr, Type};
use crate::protocol::node::{RecordState, TopicPartition};
use crate::simulator::script::{ClusterField, Party};

/// A function that only the simulator can evaluate.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Observation {
    /// A field that an admin client could query, such as `leader(t-0)`.
    Cluster(ClusterField),
    Now,
    Status,
    Log(LogObservation),
    Group(GroupObservation),
    Transaction(TransactionObservation),
    Client(ClientObservation),
    Sends(SendObservation),
    RowValues,
    Events,
    Requests,
    Responses,
    Files(FileObservation),
    Total(TotalObservation),
    Setting,
    Share(ShareObservation),
}

/// The state of one partition in a share group.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum ShareObservation {
    Offsets(RecordState),
    DeliveryCount,
    StartOffset,
}

/// A count over all clients, or over those of one group.
///
/// It includes the reader's sends and those of `repeat forever`, which measures leave out.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum TotalObservation {
    Sent,
    Acknowledged,
    Failed,
    LostWithAcksAll,
    Processed,
    Repeated,
    Missed,
}

/// A property of the files of a partition's leader.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum FileObservation {
    Segments,
    SegmentSizes,
    StoredOffsets,
    FlushedOffset,
    UnflushedBytes,
    TornBytes,
    IndexOffsets,
    IndexPositions,
    TimeIndexOffsets,
    TimeIndexTimestamps,
    LookupSegment,
    LookupStart,
    LookupScanned,
    LookupPosition,
    OffsetForTime,
}

/// A property of the leader's log, or of the replica that the second argument names.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum LogObservation {
    Start,
    End,
    HighWatermark,
    LastStableOffset,
    Bytes,
    BatchCount,
    Values,
    Keys,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum GroupObservation {
    Committed,
    Pending,
    Lag,
    State,
    Generation,
    Members,
    Coordinator,
    PeakLag,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum TransactionObservation {
    State,
    ProducerId,
    ProducerEpoch,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum ClientObservation {
    Buffered,
    InFlight,
    Received,
    Processed,
    Skipped,
    Repeated,
    Assigned,
    Position,
    Restarts,
    Error,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum SendObservation {
    Values,
    Keys,
    /// Each send's partition, which is known as soon as the record is in a batch.
    Partitions,
    /// Each send's offset in the leader's log, regardless of what the callback reported.
    Offsets,
    Reordered,
    Aborted,
    Open,
}

/// An argument of an [`Observation`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Argument {
    Partition(TopicPartition),
    Party(Party),
    /// A group, a transactional id, a table or a configuration key.
    Name(String),
    /// A node id, an offset, a timestamp or a list of send ids.
    Value(Expr),
    MarkKind(crate::simulator::script::MarkKind),
    ApiKey(i16),
}

impl Argument {
    pub(super) fn expression(&self) -> Option<&Expr> {
        match self {
            Argument::Value(expr) => Some(expr),
            _ => None,
        }
    }
}

/// How an argument is written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Parameter {
    Partition,
    Client,
    ClientOrNode,
    Node,
    Name,
    Table,
    Ids,
    Integer,
    MarkKind,
    Api,
}

/// Name, function, parameters and result type.
pub(super) type Signature = (&'static str, Observation, &'static [Parameter], Type);

/// The signatures of every narration function, including those made from [`ClusterField::ALL`].
///
/// A name can have several signatures. They are ordered by length, and each adds parameters to the one before it.
pub(super) fn signatures() -> impl Iterator<Item = Signature> {
    // A digest of the log means nothing to a reader.
    let fields = ClusterField::ALL
        .into_iter()
        .filter(|(_, field, ..)| *field != ClusterField::Digest);
    let cluster = fields.map(|(name, field, query, result)| {
        let parameters: &[Parameter] = if query.is_about_a_partition() { &[Parameter::Partition] } else { &[] };
        (name, Observation::Cluster(field), parameters, result)
    });
    cluster.chain(SIGNATURES.iter().copied())
}

#[rustfmt::skip]
const SIGNATURES: &[Signature] = {
    use {Observation as O, Parameter::*, Type::*};
    &[
        ("now", O::Now, &[], Number),
        ("status", O::Status, &[ClientOrNode], Text),
        ("log_start", O::Log(LogObservation::Start), &[Partition, Node], Number),
        ("log_end", O::Log(LogObservation::End), &[Partition, Node], Number),
        ("high_watermark", O::Log(LogObservation::HighWatermark), &[Partition, Node], Number),
        ("last_stable_offset", O::Log(LogObservation::LastStableOffset), &[Partition], Number),
        ("log_bytes", O::Log(LogObservation::Bytes), &[Partition], Number),
        ("log_bytes", O::Log(LogObservation::Bytes), &[Partition, Node], Number),
        ("batch_count", O::Log(LogObservation::BatchCount), &[Partition], Number),
        ("batch_count", O::Log(LogObservation::BatchCount), &[Partition, Node], Number),
        ("log_values", O::Log(LogObservation::Values), &[Partition], Texts),
        ("log_values", O::Log(LogObservation::Values), &[Partition, Node], Texts),
        ("log_keys", O::Log(LogObservation::Keys), &[Partition], Texts),
        ("log_keys", O::Log(LogObservation::Keys), &[Partition, Node], Texts),
        ("segments", O::Files(FileObservation::Segments), &[Partition], List),
        ("segment_sizes", O::Files(FileObservation::SegmentSizes), &[Partition], List),
        ("stored_offsets", O::Files(FileObservation::StoredOffsets), &[Partition], List),
        ("flushed_offset", O::Files(FileObservation::FlushedOffset), &[Partition], Number),
        ("unflushed_bytes", O::Files(FileObservation::UnflushedBytes), &[Partition], Number),
        ("torn_bytes", O::Files(FileObservation::TornBytes), &[Partition], Number),
        ("index_offsets", O::Files(FileObservation::IndexOffsets), &[Partition], List),
        ("index_positions", O::Files(FileObservation::IndexPositions), &[Partition], List),
        ("time_index_offsets", O::Files(FileObservation::TimeIndexOffsets), &[Partition], List),
        ("time_index_timestamps", O::Files(FileObservation::TimeIndexTimestamps), &[Partition], List),
        ("lookup_segment", O::Files(FileObservation::LookupSegment), &[Partition, Integer], Number),
        ("lookup_start", O::Files(FileObservation::LookupStart), &[Partition, Integer], Number),
        ("lookup_scanned", O::Files(FileObservation::LookupScanned), &[Partition, Integer], Number),
        ("lookup_position", O::Files(FileObservation::LookupPosition), &[Partition, Integer], Number),
        ("offset_for_time", O::Files(FileObservation::OffsetForTime), &[Partition, Integer], Number),
        ("committed", O::Group(GroupObservation::Committed), &[Name, Partition], Number),
        ("pending", O::Group(GroupObservation::Pending), &[Name, Partition], Number),
        ("lag", O::Group(GroupObservation::Lag), &[Name], Number),
        ("lag", O::Group(GroupObservation::Lag), &[Name, Partition], Number),
        ("peak_lag", O::Group(GroupObservation::PeakLag), &[Name], Number),
        ("group_state", O::Group(GroupObservation::State), &[Name], Text),
        ("generation", O::Group(GroupObservation::Generation), &[Name], Number),
        ("members", O::Group(GroupObservation::Members), &[Name], Texts),
        ("coordinator", O::Group(GroupObservation::Coordinator), &[Name], Number),
        ("available", O::Share(ShareObservation::Offsets(RecordState::Available)), &[Name, Partition], List),
        ("acquired", O::Share(ShareObservation::Offsets(RecordState::Acquired)), &[Name, Partition], List),
        ("acknowledged", O::Share(ShareObservation::Offsets(RecordState::Acknowledged)), &[Name, Partition], List),
        ("archived", O::Share(ShareObservation::Offsets(RecordState::Archived)), &[Name, Partition], List),
        ("delivery_count", O::Share(ShareObservation::DeliveryCount), &[Name, Partition, Integer], Number),
        ("start_offset", O::Share(ShareObservation::StartOffset), &[Name, Partition], Number),
        ("transaction_state", O::Transaction(TransactionObservation::State), &[Name], Text),
        ("producer_id", O::Transaction(TransactionObservation::ProducerId), &[Name], Number),
        ("producer_epoch", O::Transaction(TransactionObservation::ProducerEpoch), &[Name], Number),
        ("buffered", O::Client(ClientObservation::Buffered), &[Client], Texts),
        ("in_flight", O::Client(ClientObservation::InFlight), &[Client], Texts),
        ("received", O::Client(ClientObservation::Received), &[Client], Texts),
        ("processed", O::Client(ClientObservation::Processed), &[Client], Texts),
        ("skipped", O::Client(ClientObservation::Skipped), &[Client], Texts),
        ("repeated", O::Client(ClientObservation::Repeated), &[Client], Texts),
        ("assigned", O::Client(ClientObservation::Assigned), &[Client], Texts),
        ("position", O::Client(ClientObservation::Position), &[Client, Partition], Number),
        ("restarts", O::Client(ClientObservation::Restarts), &[ClientOrNode], Number),
        ("error", O::Client(ClientObservation::Error), &[Client], Text),
        ("values", O::Sends(SendObservation::Values), &[Ids], Texts),
        ("keys", O::Sends(SendObservation::Keys), &[Ids], Texts),
        ("chosen_partitions", O::Sends(SendObservation::Partitions), &[Ids], List),
        ("log_offsets", O::Sends(SendObservation::Offsets), &[Ids], List),
        ("reordered", O::Sends(SendObservation::Reordered), &[], List),
        ("aborted", O::Sends(SendObservation::Aborted), &[], List),
        ("open", O::Sends(SendObservation::Open), &[], List),
        ("total_sent", O::Total(TotalObservation::Sent), &[], Number),
        ("total_acknowledged", O::Total(TotalObservation::Acknowledged), &[], Number),
        ("total_failed", O::Total(TotalObservation::Failed), &[], Number),
        ("total_lost_with_acks_all", O::Total(TotalObservation::LostWithAcksAll), &[], Number),
        ("total_processed", O::Total(TotalObservation::Processed), &[], Number),
        ("total_processed", O::Total(TotalObservation::Processed), &[Name], Number),
        ("total_missed", O::Total(TotalObservation::Missed), &[], Number),
        ("total_repeated", O::Total(TotalObservation::Repeated), &[], Number),
        ("total_repeated", O::Total(TotalObservation::Repeated), &[Name], Number),
        ("setting", O::Setting, &[Client, Name], Text),
        ("row_values", O::RowValues, &[Table], Texts),
        ("events", O::Events, &[MarkKind], Number),
        ("events", O::Events, &[MarkKind, ClientOrNode], Number),
        ("requests", O::Requests, &[Api], Number),
        ("requests", O::Requests, &[Api, ClientOrNode], Number),
        ("responses", O::Responses, &[Api], Number),
        ("responses", O::Responses, &[Api, ClientOrNode], Number),
    ]
};
