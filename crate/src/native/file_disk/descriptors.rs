//! Keeps the disk within its share of the process's file descriptors.
//!
//! Most of the share is a cache of open files. Unsent file ranges may pin up to half of that. The rest is for files that
//! are opened for one operation.

use std::fs::File;
use std::io;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::time::Duration;

use super::locked;
use super::lru::Lru;
use crate::disk::FileId;
use crate::native::os;

/// Each of the node's thread and the background thread needs two to remove a directory.
const TEMPORARY: usize = 4;
const FLUSHES_MAX: usize = 16;
/// If the process is out of descriptors and the cache is empty, only another thread can release one.
const RETRY_DELAY: Duration = Duration::from_millis(10);
const RETRIES: u32 = 500;

/// Counts itself while it exists.
#[derive(Debug)]
pub(super) struct Counted(Arc<AtomicUsize>);

impl Counted {
    fn new(count: &Arc<AtomicUsize>) -> Counted {
        count.fetch_add(1, Ordering::Relaxed);
        Counted(Arc::clone(count))
    }
}

impl Drop for Counted {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

/// A descriptor counts against the cache's capacity until it is closed, which may be after its eviction.
#[derive(Debug)]
pub(super) struct Descriptor {
    pub file: File,
    _counted: Counted,
}

#[derive(Debug)]
pub(super) struct Descriptors {
    cache: Mutex<Lru<Arc<Descriptor>>>,
    capacity: usize,
    open: Arc<AtomicUsize>,
    pins: Arc<AtomicUsize>,
    free_flush_slots: Mutex<usize>,
    flush_ended: Condvar,
}

impl Descriptors {
    pub fn new(share: usize) -> Descriptors {
        let flushes = (share / 16).clamp(1, FLUSHES_MAX);
        Descriptors {
            cache: Mutex::new(Lru::new()),
            capacity: share.saturating_sub(flushes + TEMPORARY).max(2),
            open: Arc::default(),
            pins: Arc::default(),
            free_flush_slots: Mutex::new(flushes),
            flush_ended: Condvar::new(),
        }
    }

    pub fn cached(&self, file: FileId) -> Option<Arc<Descriptor>> {
        locked(&self.cache).get(file).cloned()
    }

    /// Makes room, opens a file and caches it.
    pub fn insert(&self, file: FileId, open: impl FnOnce() -> io::Result<File>) -> io::Result<Arc<Descriptor>> {
        while self.open.load(Ordering::Relaxed) >= self.capacity && self.evict_oldest() {}
        let descriptor = Arc::new(Descriptor { file: open()?, _counted: Counted::new(&self.open) });
        locked(&self.cache).insert(file, Arc::clone(&descriptor));
        Ok(descriptor)
    }

    pub fn evict(&self, file: FileId) {
        let _closed_outside_the_lock = locked(&self.cache).remove(file);
    }

    fn evict_oldest(&self) -> bool {
        let evicted = locked(&self.cache).remove_oldest();
        evicted.is_some()
    }

    /// Whether one more file range may keep a descriptor open.
    pub fn can_pin(&self) -> bool {
        self.pins.load(Ordering::Relaxed) < self.capacity / 2
    }

    pub fn pin(&self) -> Counted {
        Counted::new(&self.pins)
    }

    /// Runs an operation that needs a new descriptor. If the process has none left, gives up cached ones until it succeeds.
    pub fn retry<T>(&self, mut operation: impl FnMut() -> io::Result<T>) -> io::Result<T> {
        let mut retries = 0;
        loop {
            match operation() {
                Err(error) if os::is_out_of_descriptors(&error) && retries < RETRIES => {
                    if !self.evict_oldest() {
                        retries += 1;
                        std::thread::sleep(RETRY_DELAY);
                    }
                }
                result => return result,
            }
        }
    }

    /// Runs a queued flush, once few enough others are running. It may hold one descriptor at a time.
    pub fn in_flush_slot<T>(&self, flush: impl FnOnce() -> T) -> T {
        let free = self.flush_ended.wait_while(locked(&self.free_flush_slots), |free| *free == 0);
        *free.unwrap_or_else(PoisonError::into_inner) -= 1;
        let result = flush();
        *locked(&self.free_flush_slots) += 1;
        self.flush_ended.notify_one();
        result
    }
}
