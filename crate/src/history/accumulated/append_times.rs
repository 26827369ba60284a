//! When the leaders appended each batch of a partition. It is cheap to clone.

use std::sync::Arc;

use crate::node::Instant;

const BLOCK_BATCHES: usize = 128;

/// Base offsets with their instants, ascending. No block is empty.
#[derive(Debug, Clone, Default)]
pub(crate) struct AppendTimes(Vec<Arc<Vec<(i64, Instant)>>>);

impl AppendTimes {
    /// A new leader can append below the end of its predecessor's log, which replaces those batches.
    pub(super) fn push(&mut self, base_offset: i64, at: Instant) {
        while self.0.pop_if(|block| block[0].0 >= base_offset).is_some() {}
        if let Some(block) = self.0.last_mut().map(Arc::make_mut) {
            block.truncate(block.partition_point(|(offset, _)| *offset < base_offset));
            if block.len() < BLOCK_BATCHES {
                block.push((base_offset, at));
                return;
            }
        }

        self.0.push(Arc::new(vec![(base_offset, at)]));
    }

    pub(super) fn discard_before(&mut self, log_start: i64) {
        self.0.drain(..self.block_of(log_start).unwrap_or(0));
    }

    fn block_of(&self, offset: i64) -> Option<usize> {
        self.0.partition_point(|block| block[0].0 <= offset).checked_sub(1)
    }

    pub fn get(&self, offset: i64) -> Option<Instant> {
        let block = &self.0[self.block_of(offset)?];
        Some(block[block.partition_point(|(base, _)| *base <= offset) - 1].1)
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
