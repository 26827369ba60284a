//! Caches the file positions of a segment's newest batches. Followers and most consumers read these batches, and the
//! cache spares them an index lookup and a scan of headers.

use std::collections::VecDeque;

/// Covers the batches that several producers have in flight to one partition.
const BATCHES_MAX: usize = 32;

/// The bytes of one batch in a segment file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct BatchLocation {
    pub position: u64,
    pub size: u64,
}

/// Consecutive batches with their last offsets, oldest first.
#[derive(Debug, Clone, Default)]
pub(super) struct RecentBatches(VecDeque<(i64, BatchLocation)>);

impl RecentBatches {
    pub(crate) fn push(&mut self, last_offset: i64, location: BatchLocation) {
        if self.0.len() == BATCHES_MAX {
            self.0.pop_front();
        }
        self.0.push_back((last_offset, location));
    }

    /// The first batch whose last offset is at or after `offset`, or `None` if the cache cannot tell.
    pub(crate) fn find(&self, offset: i64) -> Option<BatchLocation> {
        let at = self.0.partition_point(|(last_offset, _)| *last_offset < offset);
        // If even the oldest cached batch qualifies, an older one that is not cached may qualify too.
        if at == 0 {
            return None;
        }
        self.0.get(at).map(|(_, location)| *location)
    }
}
