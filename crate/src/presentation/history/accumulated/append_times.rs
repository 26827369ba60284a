//! The time at which a leader appended each batch of a partition. Each checkpoint of a run has a clone of these times,
//! so a clone must be cheap.

use std::sync::Arc;

use crate::protocol::node::Instant;

const BATCHES_PER_BLOCK: usize = 128;

#[derive(Debug, Clone, Copy)]
struct AppendedBatch {
    base_offset: i64,
    at: Instant,
}

/// The batches in offset order. They are kept in blocks that clones share, and no block is empty.
#[derive(Debug, Clone, Default)]
pub(crate) struct AppendTimes {
    blocks: Vec<Arc<Vec<AppendedBatch>>>,
}

impl AppendTimes {
    /// Adds a batch. A new leader can append below the end of its predecessor's log, so the batches from `base_offset`
    /// on are removed first.
    pub(super) fn push(&mut self, base_offset: i64, at: Instant) {
        self.blocks.truncate(
            self.blocks
                .partition_point(|block| block[0].base_offset < base_offset),
        );

        let batch = AppendedBatch { base_offset, at };
        if let Some(block) = self.blocks.last_mut().map(Arc::make_mut) {
            block.truncate(block.partition_point(|earlier| earlier.base_offset < base_offset));
            if block.len() < BATCHES_PER_BLOCK {
                block.push(batch);
                return;
            }
        }

        self.blocks.push(Arc::new(vec![batch]));
    }

    /// Discards the blocks that lie wholly below `log_start`.
    pub(super) fn discard_before(&mut self, log_start: i64) {
        self.blocks.drain(..self.block_of(log_start).unwrap_or(0));
    }

    /// The index of the last block that starts at or below `offset`.
    fn block_of(&self, offset: i64) -> Option<usize> {
        self.blocks
            .partition_point(|block| block[0].base_offset <= offset)
            .checked_sub(1)
    }

    /// When the batch that contains `offset` was appended.
    pub(crate) fn get(&self, offset: i64) -> Option<Instant> {
        let block = &self.blocks[self.block_of(offset)?];
        let next_batch = block.partition_point(|batch| batch.base_offset <= offset);
        Some(block[next_batch - 1].at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_offset_has_the_instant_of_its_last_append() {
        let mut times = AppendTimes::default();
        (0..500).for_each(|batch| times.push(2 * batch, Instant(batch as u64)));
        times.push(600, Instant(1_000));
        times.discard_before(300);
        assert_eq!(
            [0, 301, 599, 900].map(|offset| times.get(offset).map(|at| at.0)),
            [None, Some(150), Some(299), Some(1_000)]
        );
    }
}
