//! Hands out producer ids from blocks that the controller allocates to this broker (`RPCProducerIdManager`).

use std::ops::Range;

use crate::protocol::wire::ErrorCode;

/// The next block is requested when this much of the current one is used (`PID_PREFETCH_THRESHOLD`).
const PREFETCH_PERCENT: i64 = 90;

/// The state of the request for the next block.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum Allocation {
    #[default]
    Idle,
    Needed,
    Requested,
}

/// A broker's blocks of producer ids. A restart discards the rest of a block, so ids jump to the next one.
#[derive(Debug, Clone, Default)]
pub(crate) struct ProducerIds {
    /// The unused ids of the current block.
    block: Range<i64>,
    block_size: i64,
    next_block: Option<Range<i64>>,
    allocation: Allocation,
}

impl ProducerIds {
    /// The next id. Until a block has arrived, the client is told to retry.
    pub(crate) fn generate(&mut self) -> Result<i64, ErrorCode> {
        if self.block.is_empty()
            && let Some(block) = self.next_block.take()
        {
            self.block_size = block.end - block.start;
            self.block = block;
        }

        let id = self.block.next();
        let unused_ids = self.block.end - self.block.start;
        let is_nearly_used = unused_ids * 100 <= self.block_size * (100 - PREFETCH_PERCENT);
        if is_nearly_used && self.next_block.is_none() && self.allocation == Allocation::Idle {
            self.allocation = Allocation::Needed;
        }
        id.ok_or(ErrorCode::COORDINATOR_LOAD_IN_PROGRESS)
    }

    /// Whether the caller must now request a block, and pass the result to [`Self::on_allocated`].
    pub(crate) fn begin_allocation(&mut self) -> bool {
        let is_needed = self.allocation == Allocation::Needed;
        if is_needed {
            self.allocation = Allocation::Requested;
        }
        is_needed
    }

    /// Takes the result of an allocation. `block` is `None` if the request failed.
    pub(crate) fn on_allocated(&mut self, block: Option<Range<i64>>) {
        self.allocation = Allocation::Idle;
        self.next_block = block;
    }
}
