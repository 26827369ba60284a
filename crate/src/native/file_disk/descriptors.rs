//! Keeps the disk within its share of the process's file descriptors.
//!
//! Most of the share is a cache of open files. A fetch response that is not yet sent refers to a range of a file, and
//! pins that file's descriptor: it stays open even if the cache evicts it. At most half of the open descriptors are
//! pinned in this way. The rest of the share is for flushes, and for files that are opened for one operation.

use std::fs::File;
use std::io;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::time::Duration;

use super::locked;
use lru::LruCache;

use crate::native::os;
use crate::protocol::disk::FileId;

/// The descriptors for single operations. The node's thread and the background thread each need two to remove a
/// directory.
const TEMPORARY: usize = 4;
/// The most queued flushes that may run at once. Each needs a descriptor.
const FLUSHES_MAX: usize = 16;
/// How long to wait if the process is out of descriptors and the cache is empty. Only another thread can release one
/// then.
const RETRY_DELAY: Duration = Duration::from_millis(10);
const RETRIES: usize = 500;

#[derive(Debug, Default)]
struct Counts {
    /// How many descriptors are open, including evicted ones that are still in use.
    open: AtomicUsize,
    /// How many descriptors have at least one pin.
    pinned: AtomicUsize,
}

#[derive(Debug)]
pub(super) struct Descriptor {
    pub file: File,
    pins: AtomicUsize,
    counts: Arc<Counts>,
}

impl Descriptor {
    /// Whether a file range may keep this descriptor open. At least half of the open descriptors stay evictable, even
    /// if the process allows fewer than the capacity.
    pub(crate) fn can_pin(&self) -> bool {
        let Counts { open, pinned } = &*self.counts;
        let is_already_pinned = self.pins.load(Ordering::Relaxed) > 0;
        is_already_pinned || 2 * pinned.load(Ordering::Relaxed) < open.load(Ordering::Relaxed)
    }
}

impl Drop for Descriptor {
    fn drop(&mut self) {
        self.counts.open.fetch_sub(1, Ordering::Relaxed);
    }
}

/// Keeps a descriptor open for longer than one operation.
#[derive(Debug)]
pub(super) struct Pinned(Arc<Descriptor>);

impl Pinned {
    pub(crate) fn new(descriptor: Arc<Descriptor>) -> Pinned {
        if descriptor.pins.fetch_add(1, Ordering::AcqRel) == 0 {
            descriptor.counts.pinned.fetch_add(1, Ordering::Relaxed);
        }
        Pinned(descriptor)
    }

    pub(crate) fn file(&self) -> &File {
        &self.0.file
    }
}

impl Drop for Pinned {
    fn drop(&mut self) {
        if self.0.pins.fetch_sub(1, Ordering::AcqRel) == 1 {
            self.0.counts.pinned.fetch_sub(1, Ordering::Relaxed);
        }
    }
}

#[derive(Debug)]
pub(super) struct Descriptors {
    cache: Mutex<LruCache<FileId, Arc<Descriptor>>>,
    capacity: usize,
    counts: Arc<Counts>,
    /// The retries since the last success. They are shared, so that the remaining operations of a failing request do
    /// not wait again.
    retries: AtomicUsize,
    free_flush_slots: Mutex<usize>,
    flush_ended: Condvar,
}

impl Descriptors {
    /// `share` is the number of descriptors that the disk may use. Up to a sixteenth of them are kept for flushes.
    pub(crate) fn new(share: usize) -> Descriptors {
        let flushes = (share / 16).clamp(1, FLUSHES_MAX);
        Descriptors {
            cache: Mutex::new(LruCache::unbounded()),
            capacity: share.saturating_sub(flushes + TEMPORARY).max(2),
            counts: Arc::default(),
            retries: AtomicUsize::new(0),
            free_flush_slots: Mutex::new(flushes),
            flush_ended: Condvar::new(),
        }
    }

    pub(crate) fn cached(&self, file: FileId) -> Option<Arc<Descriptor>> {
        locked(&self.cache).get(&file).cloned()
    }

    /// Makes room, opens a file and caches it.
    pub(crate) fn insert(&self, file: FileId, open: impl FnOnce() -> io::Result<File>) -> io::Result<Arc<Descriptor>> {
        while self.counts.open.load(Ordering::Relaxed) >= self.capacity {
            if !self.evict_oldest() {
                break;
            }
        }

        let descriptor =
            Arc::new(Descriptor { file: open()?, pins: AtomicUsize::new(0), counts: Arc::clone(&self.counts) });
        self.counts.open.fetch_add(1, Ordering::Relaxed);
        locked(&self.cache).put(file, Arc::clone(&descriptor));
        Ok(descriptor)
    }

    pub(crate) fn evict(&self, file: FileId) {
        let _closed_outside_the_lock = locked(&self.cache).pop(&file);
    }

    /// Evicts the least recently used descriptor. Returns false if the cache is empty.
    fn evict_oldest(&self) -> bool {
        let evicted = locked(&self.cache).pop_lru();
        evicted.is_some()
    }

    /// Runs an operation that needs a new descriptor. If the process has none left, gives up cached ones until it succeeds.
    pub(crate) fn retry<T>(&self, mut operation: impl FnMut() -> io::Result<T>) -> io::Result<T> {
        loop {
            let result = operation();
            if !result.as_ref().is_err_and(os::is_out_of_descriptors) {
                self.retries.store(0, Ordering::Relaxed);
                return result;
            }

            if !self.evict_oldest() {
                if self.retries.fetch_add(1, Ordering::Relaxed) >= RETRIES {
                    return result;
                }
                std::thread::sleep(RETRY_DELAY);
            }
        }
    }

    /// Runs a queued flush, once few enough others are running. It may hold one descriptor at a time.
    pub(crate) fn in_flush_slot<T>(&self, flush: impl FnOnce() -> T) -> T {
        let free = self
            .flush_ended
            .wait_while(locked(&self.free_flush_slots), |free| *free == 0);
        *free.unwrap_or_else(PoisonError::into_inner) -= 1;
        let result = flush();
        *locked(&self.free_flush_slots) += 1;
        self.flush_ended.notify_one();
        result
    }
}
