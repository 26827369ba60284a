//! A partition as the cluster view draws it: a table with a row for each replica.
//!
//! All rows share the same columns. A column is a *cell*, which shows the record at one offset, or a *gap*, which
//! stands for several offsets. A log of 100 records may have the five columns `0, 1..97, 97, 98, 99`.

use serde::Serialize;

use super::RecordView;
use crate::presentation::history::accumulated::SequenceRejection;
use crate::presentation::history::status::RecordStatus;
use crate::presentation::view::scene::shares::ShareView;

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct PartitionView {
    /// The partition's index, which is the same as in the sequence view. A partition that the sequence view does not
    /// list gets a higher one.
    pub index: usize,
    pub topic: String,
    pub partition: i32,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub leader: Option<i32>,
    pub leader_epoch: i32,
    pub isr: Vec<i32>,
    pub elr: Vec<i32>,
    pub min_isr: usize,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reassignment: Option<ReassignmentView>,
    /// The columns cover the offsets of all replicas, and those that were deleted before a consumer had read them.
    pub columns: Vec<Column>,
    /// The last stable offset, once the log has transactional data.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_stable_offset: Option<i64>,
    pub replicas: Vec<ReplicaView>,
    /// The share groups that have fetched from the partition.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub shares: Vec<ShareView>,
    /// The positions of the drawn consumers that read the partition.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub(crate) positions: Vec<PositionView>,
    /// The last batch that the leader rejected for its sequence number, if the lesson shows sequence numbers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) rejection: Option<SequenceRejection>,
    /// Layouts for narrow screens, one for each smaller number of columns from 4 up. A layout lists the indices of the
    /// `columns` that remain. For example, `[0, 1, 3, 4]` merges column 2 into column 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub narrower: Option<Vec<Vec<usize>>>,
}

/// A range of offsets. One offset is a cell; more are a gap.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct Column {
    pub from: i64,
    /// The offset after the column's last.
    pub to: i64,
}

/// One replica's row in the table of its partition.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ReplicaView {
    pub node: i32,
    pub log_start: i64,
    pub log_end: i64,
    pub high_watermark: i64,
    /// Whether the replica has deleted records from its end as a follower, and appended none since.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub(crate) is_truncated: bool,
    /// Whether the replica has been replaced as the leader, and its broker has not learned that.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub(crate) is_stale_leader: bool,
    /// The first offset that a power cut would lose, if the lesson shows it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) flushed_offset: Option<i64>,
    /// For each column, the replica's record. It is `None` for a gap, and for an offset that the replica lacks.
    pub cells: Vec<Option<RecordView>>,
    /// For each column that is a gap, the status that all the replica's records in it have, such as lost.
    pub gap_marks: Vec<Option<RecordStatus>>,
}

/// The brokers that join a partition, and those that leave it once the others are in sync.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct ReassignmentView {
    pub adding: Vec<i32>,
    pub removing: Vec<i32>,
}

/// The offset that a consumer reads next.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct PositionView {
    pub client: String,
    pub offset: i64,
}
