//! The share coordinator (KIP-932): the delivery state of share partitions, stored in `__share_group_state`.
//!
//! The group coordinator initializes and deletes the state, and a partition's leader reads and writes it. The topic is
//! not compacted: a partition's state is its last snapshot and the updates after it, and [`cleanup`] prunes the rest.

mod batches;
mod cleanup;
mod record;
mod shard;

pub(crate) use shard::ShareShard;

use super::ApiError;
use crate::protocol::wire::Uuid;
use crate::protocol::wire::messages::share::state::{StateBatch, WritePartition};

type Context<'a> = super::Context<'a, ShareShard>;

/// The start offset of a partition until its leader applies `share.auto.offset.reset`. In a write, this value means
/// that the stored start offset does not change.
pub(crate) const NO_START_OFFSET: i64 = -1;
const NO_COUNT: i32 = -1;
const NO_EPOCH: i32 = -1;

/// A partition as one share group consumes it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct SharePartitionKey {
    pub group: String,
    pub topic_id: Uuid,
    pub partition: i32,
}

impl SharePartitionKey {
    /// The text whose hash selects the coordinator, as in FindCoordinator.
    pub(crate) fn coordinator_key(&self) -> String {
        format!("{}:{}:{}", self.group, self.topic_id, self.partition)
    }
}

#[derive(Debug, Clone)]
pub(crate) enum StateOperation {
    /// Replaces the state, and fences writes with an earlier state epoch.
    Initialize {
        state_epoch: i32,
        start_offset: i64,
    },
    /// Reads the state, and fences earlier leaders.
    Read {
        leader_epoch: i32,
    },
    Write(WritePartition),
    Delete,
    /// Reads the state without its batches.
    ReadSummary,
}

/// What a read returns. The other operations return the default.
#[derive(Debug, Clone)]
pub(crate) struct ShareState {
    pub state_epoch: i32,
    pub leader_epoch: i32,
    pub start_offset: i64,
    /// How many records from the start offset on are acknowledged or archived (KIP-1226).
    pub delivery_complete_count: i32,
    /// The delivery states of ranges of offsets, in ascending order and without overlaps.
    pub batches: Vec<StateBatch>,
}

pub(crate) type StateResult = Result<ShareState, ApiError>;

impl Default for ShareState {
    fn default() -> Self {
        ShareState {
            state_epoch: 0,
            leader_epoch: 0,
            start_offset: NO_START_OFFSET,
            delivery_complete_count: NO_COUNT,
            batches: Vec::new(),
        }
    }
}

impl ShareState {
    /// The start offset plus the number of later records that are complete. The lag is the partition's latest offset
    /// minus this number. `None` until the group has a start offset.
    pub(crate) fn completed_offsets(&self) -> Option<i64> {
        if self.start_offset == NO_START_OFFSET || self.delivery_complete_count == NO_COUNT {
            return None;
        }
        Some(
            self.start_offset
                .saturating_add(i64::from(self.delivery_complete_count)),
        )
    }
}
