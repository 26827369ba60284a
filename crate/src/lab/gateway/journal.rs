//! The journal of an embedded cluster: the inputs from its *host*, which is the program that owns the real sockets.
//! Replaying them gives the same run again.
//!
//! The journal is an append-only stream of bytes. Each entry is a 4-byte size followed by its postcard encoding. A
//! *position* is an offset in that stream before compression. In memory, the stream is a list of compressed blocks and
//! an uncompressed tail. A block ends between two entries.
//!
//! Only the engine that wrote a journal reads it, so this is not a stored format.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::HostInput;
use crate::codecs;
use crate::protocol::node::Instant;
use crate::protocol::record::Codec;
use crate::protocol::wire::frame::FrameSplitter;

/// Entries are compressed in blocks of about this size. It is small because each keyframe of a replay, which is a saved
/// copy of its state, holds one block uncompressed.
const BLOCK_BYTES: usize = 64 << 10;
const FASTEST_LEVEL: i32 = 1;

#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Entry {
    /// How many items of the simulator's queue the host had executed. Unlike the time, this says exactly when a replay
    /// must apply the entry.
    pub executed: u64,
    pub at: Instant,
    pub kind: EntryKind,
}

#[derive(Clone, Serialize, Deserialize)]
pub(crate) enum EntryKind {
    Input(HostInput),
    /// The host's trace hash, and information for the viewer that does not affect the run.
    Status {
        trace_hash: u64,
        status: Bytes,
    },
}

pub(crate) struct Journal {
    codec: Codec,
    /// Each block's range in the stream, and its compressed bytes.
    blocks: Vec<(std::ops::Range<usize>, Box<[u8]>)>,
    /// The entries after the last block, which are not compressed yet.
    tail: Vec<u8>,
    compressed_bytes: usize,
}

impl Journal {
    pub(crate) fn new(codec: Codec) -> Journal {
        Journal { codec, blocks: Vec::new(), tail: Vec::new(), compressed_bytes: 0 }
    }

    pub(crate) fn len(&self) -> usize {
        self.tail_start() + self.tail.len()
    }

    pub(crate) fn memory_bytes(&self) -> usize {
        self.compressed_bytes + self.tail.len()
    }

    fn tail_start(&self) -> usize {
        self.blocks.last().map_or(0, |(range, _)| range.end)
    }

    pub(crate) fn append(&mut self, entry: &[u8]) {
        self.tail.extend_from_slice(&(entry.len() as u32).to_be_bytes());
        self.tail.extend_from_slice(entry);

        if self.tail.len() >= BLOCK_BYTES {
            let range = self.tail_start()..self.len();
            let block = codecs::compress(self.codec, FASTEST_LEVEL, &std::mem::take(&mut self.tail));
            self.compressed_bytes += block.len();
            self.blocks.push((range, block.into()));
        }
    }

    /// The bytes from a position to the end of its block. The result is empty at the end of the stream.
    pub(crate) fn read(&self, from: usize) -> Bytes {
        let index = self.blocks.partition_point(|(range, _)| range.end <= from);
        let Some((range, block)) = self.blocks.get(index) else {
            return Bytes::copy_from_slice(self.tail.get(from - self.tail_start()..).unwrap_or_default());
        };

        let bytes = Bytes::from(codecs::decompress(self.codec, block, range.len()).unwrap_or_default());
        bytes.slice(bytes.len().min(from - range.start)..)
    }
}

/// A journal that grows while every keyframe of its replay refers to it.
#[derive(Clone)]
pub(crate) struct SharedJournal(Arc<Mutex<Journal>>);

impl Default for SharedJournal {
    /// Compresses with zstd, because the page has less memory to spare than the host.
    fn default() -> SharedJournal {
        SharedJournal(Arc::new(Mutex::new(Journal::new(Codec::Zstd))))
    }
}

impl SharedJournal {
    pub(crate) fn lock(&self) -> MutexGuard<'_, Journal> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The position of a replay.
#[derive(Clone)]
pub(crate) struct Cursor {
    journal: SharedJournal,
    /// The position in the journal up to which bytes have been read into `buffer`.
    position: usize,
    /// Splits the bytes into entries, which have a size prefix as Kafka's frames do.
    buffer: FrameSplitter,
    next: Option<Entry>,
}

impl Cursor {
    pub(crate) fn new(journal: SharedJournal, position: usize) -> Cursor {
        Cursor { journal, position, buffer: FrameSplitter::new(i32::MAX), next: None }
    }

    /// The next entry, or `None` until the journal has another one.
    pub(crate) fn peek(&mut self) -> Option<&Entry> {
        if self.next.is_none() {
            if self.buffer.buffered() == 0 {
                let bytes = self.journal.lock().read(self.position);
                self.position += bytes.len();
                self.buffer.push(bytes);
            }
            let frame = self.buffer.next_frame().ok().flatten()?;
            self.next = postcard::from_bytes(&frame).ok();
        }
        self.next.as_ref()
    }

    /// The entry that [`Cursor::peek`] has returned.
    pub(crate) fn take(&mut self) -> Option<Entry> {
        self.next.take()
    }
}
