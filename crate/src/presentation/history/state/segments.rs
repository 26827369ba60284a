//! Reads a partition's log from a server's disk, whether or not the server runs.

use bytes::Bytes;

use crate::kafka::log::{LOG_SUFFIX, log_directory_name, offset_of};
use crate::kafka::server::Server;
use crate::protocol::disk::MemoryDisk;
use crate::protocol::record::{Batch, Batches};

/// The default of `index.interval.bytes`.
const INDEX_INTERVAL_BYTES: u64 = 4_096;
const INDEX_ENTRY_BYTES: usize = 8;

/// A `.log` file.
pub(crate) struct Segment<'a> {
    pub base_offset: i64,
    disk: &'a MemoryDisk,
    path: &'a str,
    len: u64,
}

/// The segments of a partition's log on a server, in offset order.
pub(crate) fn segments<'a>(server: &'a Server<MemoryDisk>, topic: &str, partition: i32) -> Vec<Segment<'a>> {
    let name = log_directory_name(topic, partition);
    let disk = server.disk();
    // The log directory that has the metadata log is the root of the simulated disk, so it needs no prefix.
    let in_other_log_dirs = server
        .config()
        .log_dirs
        .iter()
        .map(|log_dir| format!("{log_dir}/{name}"));
    let directories = std::iter::once(name.clone()).chain(in_other_log_dirs);
    let files = directories
        .map(|directory| disk.lengths_in(&directory, LOG_SUFFIX))
        .find(|files| !files.is_empty());

    let segment = |(path, len): (&'a str, u64)| {
        Some(Segment { base_offset: offset_of(path.rsplit('/').next()?, LOG_SUFFIX)?, disk, path, len })
    };
    files.into_iter().flatten().filter_map(segment).collect()
}

/// The batches from `offset` on. A few earlier batches may come first, because reading starts at an index entry. If
/// `offset` is beyond the end of its segment, that segment's last batch is still included.
pub(crate) fn batches_from(segments: &[Segment<'_>], offset: i64) -> impl Iterator<Item = Batch<Bytes>> {
    let first = segments
        .partition_point(|segment| segment.base_offset <= offset)
        .saturating_sub(1);
    segments[first..]
        .iter()
        .flat_map(move |segment| segment.batches_from(offset))
}

impl Segment<'_> {
    fn batches_from(&self, offset: i64) -> impl Iterator<Item = Batch<Bytes>> + use<> {
        let read = |position| {
            Batches::new(self.disk.peek(self.path, position, self.len))
                .map_while(Result::ok)
                .peekable()
        };
        let position = self.position_before(offset);
        let mut batches = read(position);

        // After a power cut, the index may not match the log. The segment is then read from its start.
        let is_index_wrong = position > 0 && batches.peek().is_none_or(|first| first.base_offset() > offset);
        if is_index_wrong { read(0) } else { batches }
    }

    /// The byte position in the segment at which to start reading for `offset`. It comes from the last entry of the
    /// offset index that is not after `offset`, and is 0 without such an entry.
    fn position_before(&self, offset: i64) -> u64 {
        if offset <= self.base_offset || self.len < INDEX_INTERVAL_BYTES {
            return 0;
        }

        let path = format!("{}.index", self.path.trim_end_matches(LOG_SUFFIX));
        // The size of the index is estimated from the default interval. With a smaller interval, only the start of the
        // index is read, so the position is earlier than it could be, but still correct.
        let index_bytes = self.len / INDEX_INTERVAL_BYTES * INDEX_ENTRY_BYTES as u64;
        let index = self.disk.peek(&path, 0, index_bytes);
        let entries = index.as_chunks::<INDEX_ENTRY_BYTES>().0.iter().map(|entry| {
            // An entry is the offset relative to the segment's base, and then the position, in 32 bits each.
            let entry = u64::from_be_bytes(*entry);
            (self.base_offset + (entry >> 32) as i64, entry & u64::from(u32::MAX))
        });

        // The unused rest of the index file is zeros, so an entry with position 0 is ignored.
        let found = entries
            .rev()
            .find(|(entry_offset, position)| *entry_offset <= offset && (1..self.len).contains(position));
        found.map_or(0, |(_, position)| position)
    }
}
