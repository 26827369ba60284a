//! The bytes of one file of a [`MemoryDisk`](super::MemoryDisk).
//!
//! A file is a sequence of chunks without gaps. A chunk holds either data, or a run of zeros that takes no memory.
//! Clones of a file share its data chunks, and so do the results of reads. A write to a shared chunk copies only that
//! chunk.

use std::sync::Arc;

use bytes::Bytes;

use crate::basics::ordered::BTreeMap;

/// A write to a shared chunk copies it, so this bounds the cost of an append after a snapshot. It is also the largest
/// possible zero-copy read.
const CHUNK_BYTES_MAX: usize = 16 * 1024;

/// The content of a file, as chunks keyed by their start position.
#[derive(Debug, Clone, Default)]
pub(super) struct Content {
    chunks: BTreeMap<u64, Chunk>,
    pub len: u64,
    /// The bytes that occupy space, which excludes preallocated zeros.
    pub data_len: u64,
}

#[derive(Debug, Clone)]
enum Chunk {
    Data(Arc<Vec<u8>>),
    /// This many bytes are preallocated, and were never written.
    Zeros(u64),
}

/// Lets a read share a chunk without copying it.
struct SharedChunk(Arc<Vec<u8>>);

impl AsRef<[u8]> for SharedChunk {
    fn as_ref(&self) -> &[u8] {
        &self.0
    }
}

impl Chunk {
    fn len(&self) -> u64 {
        match self {
            Chunk::Data(data) => data.len() as u64,
            Chunk::Zeros(len) => *len,
        }
    }
}

/// The total size of the data chunks among `chunks`.
fn data_len(chunks: &BTreeMap<u64, Chunk>) -> u64 {
    chunks
        .values()
        .filter(|chunk| matches!(chunk, Chunk::Data(_)))
        .map(Chunk::len)
        .sum()
}

impl Content {
    /// Fills up the last chunk if it is a data chunk, and puts the remaining bytes into new chunks.
    pub(crate) fn append(&mut self, mut bytes: &[u8]) {
        self.data_len += bytes.len() as u64;

        if let Some(mut last) = self.chunks.last_entry()
            && let Chunk::Data(data) = last.get_mut()
            && data.len() < CHUNK_BYTES_MAX
        {
            let (fits, rest) = bytes.split_at(bytes.len().min(CHUNK_BYTES_MAX - data.len()));
            let len = data.len() + fits.len();
            let data = Arc::make_mut(data);
            // Grow to a power of two. The vector's own doubling could take the capacity beyond the size of a chunk.
            data.reserve_exact(len.next_power_of_two() - data.len());
            data.extend_from_slice(fits);
            self.len += fits.len() as u64;
            bytes = rest;
        }

        for piece in bytes.chunks(CHUNK_BYTES_MAX) {
            self.chunks.insert(self.len, Chunk::Data(Arc::new(piece.to_vec())));
            self.len += piece.len() as u64;
        }
    }

    /// Reads `len` bytes, or fewer at the end of the file.
    pub(crate) fn read(&self, position: u64, len: u64) -> Bytes {
        let end = position.saturating_add(len).min(self.len);
        if position >= end {
            return Bytes::new();
        }
        let Some((&first_start, first)) = self.chunks.range(..=position).next_back() else { return Bytes::new() };

        // A read within one chunk shares that chunk and copies nothing. But if the last chunk can still grow, sharing
        // would force the next append to copy all of it, so a small read of it copies its own bytes instead.
        let first_end = first_start + first.len();
        let can_grow = first_end == self.len && first.len() < CHUNK_BYTES_MAX as u64;
        let is_small_read = (end - position) * 2 <= first.len();
        let prefers_copy = can_grow && is_small_read;
        if let Chunk::Data(data) = first
            && end <= first_end
            && !prefers_copy
        {
            let whole = Bytes::from_owner(SharedChunk(data.clone()));
            return whole.slice((position - first_start) as usize..(end - first_start) as usize);
        }

        let mut out = Vec::with_capacity((end - position) as usize);
        for (&chunk_start, chunk) in self.chunks.range(first_start..end) {
            // The wanted part, relative to the start of the chunk.
            let from = position.max(chunk_start) - chunk_start;
            let to = (end - chunk_start).min(chunk.len());
            match chunk {
                Chunk::Data(data) => out.extend_from_slice(&data[from as usize..to as usize]),
                Chunk::Zeros(_) => out.resize(out.len() + (to - from) as usize, 0),
            }
        }
        out.into()
    }

    /// Extends the file with zeros, or truncates it.
    pub(crate) fn set_len(&mut self, len: u64) {
        if len > self.len {
            self.chunks.insert(self.len, Chunk::Zeros(len - self.len));
            self.len = len;
        } else {
            self.truncate(len);
        }
    }

    fn truncate(&mut self, len: u64) {
        let removed = self.chunks.split_off(&len);
        self.data_len -= data_len(&removed);
        self.len = len;

        // The last remaining chunk may reach beyond the new end.
        let Some((&start, last)) = self.chunks.iter_mut().next_back() else { return };
        let kept = len - start;
        match last {
            Chunk::Data(data) if data.len() as u64 > kept => {
                self.data_len -= data.len() as u64 - kept;
                Arc::make_mut(data).truncate(kept as usize);
            }
            Chunk::Data(_) => {}
            Chunk::Zeros(zeros) => *zeros = kept,
        }
    }

    /// Overwrites the bytes at `position`, and extends the file if necessary.
    pub(crate) fn write_at(&mut self, position: u64, bytes: &[u8]) {
        let end = position + bytes.len() as u64;
        if position > self.len {
            self.set_len(position);
        }

        // Take off what follows the written range. Index files are written sequentially, so for them that is a single
        // run of zeros.
        let old_len = self.len;
        let following = if end < old_len { self.split_off(end) } else { BTreeMap::new() };

        self.truncate(position);
        self.append(bytes);

        // Put it back. Its chunks are keyed by position, so they fit where they were.
        self.data_len += data_len(&following);
        self.chunks.extend(following);
        self.len = old_len.max(end);
    }

    /// Removes and returns the chunks from `position` on, which must be inside the file. Of a chunk that spans
    /// `position`, it returns a copy of the tail. That chunk and `len` stay as they are, so the caller must truncate.
    fn split_off(&mut self, position: u64) -> BTreeMap<u64, Chunk> {
        let mut detached = self.chunks.split_off(&position);
        self.data_len -= data_len(&detached);

        if let Some((&start, chunk)) = self.chunks.iter().next_back() {
            let end = start + chunk.len();
            if end > position {
                let tail = match chunk {
                    Chunk::Data(data) => Chunk::Data(Arc::new(data[(position - start) as usize..].to_vec())),
                    Chunk::Zeros(_) => Chunk::Zeros(end - position),
                };
                detached.insert(position, tail);
            }
        }
        detached
    }
}
