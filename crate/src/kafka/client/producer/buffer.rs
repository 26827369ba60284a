//! Enforces buffer.memory, the limit on the total size of all batches (Kafka's BufferPool, without its free list).

use crate::kafka::client::exceptions::illegal_argument;
use crate::protocol::node::Exception;

#[derive(Debug, Clone)]
pub(super) struct BufferPool {
    total: u64,
    available: u64,
}

impl BufferPool {
    pub(crate) fn new(total: u64) -> BufferPool {
        BufferPool { total, available: total }
    }

    /// Allocates `size` bytes. Returns false if they are not available.
    pub(crate) fn allocate(&mut self, size: u64) -> bool {
        let fits = size <= self.available;
        if fits {
            self.available -= size;
        }
        fits
    }

    pub(crate) fn deallocate(&mut self, size: u64) {
        self.available = (self.available + size).min(self.total);
    }

    /// The exception for an allocation that is larger than the whole pool.
    pub(crate) fn check_limit(&self, size: u64) -> Option<Exception> {
        (size > self.total).then(|| {
            illegal_argument(format!(
                "Attempt to allocate {size} bytes, but there is a hard limit of {} on memory allocations.",
                self.total
            ))
        })
    }

    pub(crate) fn exhausted(&self, size: u64, waited_ms: i64, poolable_size: i32) -> Exception {
        Exception::new(
            "BufferExhaustedException",
            format!(
                "Failed to allocate {size} bytes within the configured max blocking time {waited_ms} ms. \
                 Total memory: {} bytes. Available memory: {} bytes. Poolable size: {poolable_size} bytes",
                self.total, self.available
            ),
        )
    }
}
