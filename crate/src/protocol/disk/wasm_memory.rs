//! Grows WebAssembly's memory, and finds out whether it is nearly full before a failed allocation aborts the module.
//!
//! All clusters of a process share that memory, and a module cannot read its maximum, so this tries to allocate.

/// Memory that new records may not use. It is reserved for replicating accepted records and for the largest fetch
/// response.
pub(crate) const RESERVE_BYTES: usize = 64 << 20;
/// The size of a file chunk. A deleted topic can leave free blocks this small.
const BLOCK_BYTES_MIN: usize = 16 << 10;
const GROWTH_BYTES: usize = 16 << 20;
const PAGES_PER_MIB: usize = 16;

/// A message for producers, if less than `bytes` are free.
pub(crate) fn shortage(bytes: usize) -> Option<String> {
    if can_allocate(bytes) {
        return None;
    }

    let mib = core::arch::wasm32::memory_size(0).div_ceil(PAGES_PER_MIB);
    Some(format!(
        "The brokers keep their data in WebAssembly's memory, which has reached its limit of {mib} MiB. Delete a \
     topic, lower its retention, or close another cluster of this process."
    ))
}

/// Grows the memory in one large step, by allocating and freeing a block. Otherwise the allocator would grow it by
/// 64 KiB at a time, and above 64 MiB V8 collects all garbage after each such step.
pub(crate) fn grow_ahead() {
    can_allocate(GROWTH_BYTES);
}

/// Whether `bytes` can be allocated in total. After a failure it tries smaller blocks, down to `BLOCK_BYTES_MIN`.
fn can_allocate(mut bytes: usize) -> bool {
    let mut blocks: Vec<Vec<u8>> = Vec::new();
    let mut block_bytes = bytes;
    while bytes > 0 {
        let mut block = Vec::new();
        if blocks.try_reserve(1).is_ok() && block.try_reserve_exact(block_bytes).is_ok() {
            // The compiler may otherwise remove an allocation that is not used.
            blocks.push(std::hint::black_box(block));
            bytes = bytes.saturating_sub(block_bytes);
        } else if block_bytes > BLOCK_BYTES_MIN {
            block_bytes /= 2;
        } else {
            return false;
        }
    }
    true
}
