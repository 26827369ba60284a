//! A connection's send queue: bytes and file ranges, in order.

use std::any::Any;
use std::collections::VecDeque;
use std::fs::File;
use std::io::{self, IoSlice};

use bytes::Buf;

use crate::native::file_disk::SharedFile;
use crate::protocol::disk::{FileRange, Slice};

/// Longer file ranges are sent with `sendfile`. Shorter ones are read and written together with the surrounding bytes,
/// which is cheaper than a separate system call and packet. Whatever the socket does not accept is read again later.
const FILE_READ_BYTES: usize = 32 * 1024;

/// How many pieces go into one write; Linux takes 1024, and a response has two or three per partition.
const SLICES_PER_WRITE: usize = 64;

/// How many bytes of file ranges go into one write.
const SCRATCH_BYTES: usize = 4 * FILE_READ_BYTES;

/// The buffer that file ranges are read into; one for all connections of a shell.
#[derive(Debug, Default)]
pub(crate) struct SendScratch(Vec<u8>);

/// A non-blocking socket. Both methods write as much as fits, or fail with `WouldBlock`.
pub(crate) trait Sink {
    /// Writes bytes. `more` says that another call follows at once, so they need no packet of their own.
    fn write(&mut self, slices: &[IoSlice<'_>], more: bool) -> io::Result<usize>;
    /// Sends `len` bytes of a file from `position` on; 0 if the file ends there.
    fn send_file(&mut self, file: &File, position: u64, len: u64) -> io::Result<usize>;
}

#[derive(Debug)]
pub(crate) struct Outbox {
    chunks: VecDeque<Slice>,
    unsent: u64,
    sent: u64,
    uses_sendfile: bool,
}

impl Outbox {
    pub(crate) fn new(uses_sendfile: bool) -> Outbox {
        Outbox { chunks: VecDeque::new(), unsent: 0, sent: 0, uses_sendfile }
    }

    pub(crate) fn push(&mut self, chunks: Vec<Slice>) {
        for chunk in chunks {
            let len = chunk.size_in_bytes();
            if len > 0 {
                self.unsent += len;
                self.chunks.push_back(chunk);
            }
        }
    }

    pub(crate) fn unsent(&self) -> u64 {
        self.unsent
    }

    /// How many bytes the socket has taken since the connection was opened.
    pub(crate) fn sent(&self) -> u64 {
        self.sent
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.chunks.is_empty()
    }

    pub(crate) fn clear(&mut self) {
        self.chunks.clear();
        self.unsent = 0;
    }

    /// Writes until the outbox is empty or the sink would block. Any error is fatal for the connection, even a file
    /// read error, because the frame's length may already have been sent.
    pub(crate) fn write_to(&mut self, scratch: &mut SendScratch, sink: &mut impl Sink) -> io::Result<()> {
        while let Some(front) = self.chunks.front() {
            let written = match self.zero_copy_range(front) {
                Some((file, range)) => sink.send_file(file, range.position, range.len),
                None => self.gather_and_write(scratch, sink),
            };
            let written = match written {
                Ok(0) => return Err(io::ErrorKind::WriteZero.into()),
                Ok(written) => written,
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => return Ok(()),
                Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
                Err(error) => return Err(error),
            };
            self.advance(written);
        }
        Ok(())
    }

    /// Writes the leading chunks that are to be copied, as far as they fit. A replica's fetch response then takes one write.
    fn gather_and_write(&self, scratch: &mut SendScratch, sink: &mut impl Sink) -> io::Result<usize> {
        scratch.0.resize(SCRATCH_BYTES, 0);
        let mut free_scratch = scratch.0.as_mut_slice();
        let mut slices = [IoSlice::new(&[]); SLICES_PER_WRITE];
        let mut count = 0;
        let mut gathered = 0;

        let copied = self
            .chunks
            .iter()
            .take_while(|chunk| self.zero_copy_range(chunk).is_none());
        for (slot, chunk) in slices.iter_mut().zip(copied) {
            *slot = IoSlice::new(match chunk {
                Slice::Bytes(bytes) => bytes,
                Slice::File(range) => {
                    let (into, rest) = free_scratch.split_at_mut(range.len.min(free_scratch.len() as u64) as usize);
                    free_scratch = rest;
                    range.source.read_at(range.position, into).map_err(io::Error::other)?;
                    into
                }
            });
            count += 1;
            gathered += slot.len() as u64;
            // The scratch buffer is full, and holds only a part of this chunk. No later chunk may be sent before the
            // rest.
            if (slot.len() as u64) < chunk.size_in_bytes() {
                break;
            }
        }

        let has_more = gathered < self.unsent;
        sink.write(&slices[..count], has_more)
    }

    /// The file and range of a chunk that is sent with `sendfile`.
    fn zero_copy_range<'a>(&self, chunk: &'a Slice) -> Option<(&'a File, &'a FileRange)> {
        match chunk {
            Slice::File(range) if self.uses_sendfile && range.len > FILE_READ_BYTES as u64 => {
                let source: &dyn Any = &*range.source;
                source
                    .downcast_ref::<SharedFile>()
                    .map(|shared| (shared.file(), range))
            }
            _ => None,
        }
    }

    /// Removes the bytes that the socket has taken from the front of the queue.
    fn advance(&mut self, written: usize) {
        let mut left = written as u64;
        self.sent += left;
        self.unsent = self.unsent.saturating_sub(left);

        while left > 0
            && let Some(front) = self.chunks.front_mut()
        {
            let remaining = match front {
                Slice::Bytes(bytes) => {
                    let taken = left.min(bytes.len() as u64);
                    bytes.advance(taken as usize);
                    left -= taken;
                    bytes.len() as u64
                }
                Slice::File(range) => {
                    let taken = left.min(range.len);
                    range.position += taken;
                    range.len -= taken;
                    left -= taken;
                    range.len
                }
            };
            if remaining == 0 {
                self.chunks.pop_front();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use bytes::Bytes;

    use super::*;
    use crate::native::file_disk::FileDisk;
    use crate::native::os::FileExt;
    use crate::protocol::disk::{Disk, DiskError, RangeSource};

    /// A file whose byte at position p is p modulo 251.
    #[derive(Debug)]
    struct Counting;

    impl RangeSource for Counting {
        fn read_at(&self, position: u64, into: &mut [u8]) -> Result<(), DiskError> {
            for (i, byte) in into.iter_mut().enumerate() {
                *byte = ((position + i as u64) % 251) as u8;
            }
            Ok(())
        }
    }

    /// Accepts up to `at_a_time` bytes per write, until it is full.
    struct LimitedSink {
        at_a_time: usize,
        room: usize,
        taken: Vec<u8>,
        calls_for_files: u32,
    }

    impl LimitedSink {
        fn new(at_a_time: usize, room: usize) -> LimitedSink {
            LimitedSink { at_a_time, room, taken: Vec::new(), calls_for_files: 0 }
        }
    }

    impl Sink for LimitedSink {
        fn write(&mut self, slices: &[IoSlice<'_>], _more: bool) -> io::Result<usize> {
            let mut all: Vec<u8> = slices.iter().flat_map(|slice| slice.to_vec()).collect();
            all.truncate(self.at_a_time.min(self.room - self.taken.len()));
            self.taken.extend_from_slice(&all);
            if all.is_empty() { Err(io::ErrorKind::WouldBlock.into()) } else { Ok(all.len()) }
        }

        fn send_file(&mut self, file: &File, position: u64, len: u64) -> io::Result<usize> {
            self.calls_for_files += 1;
            let mut bytes = vec![0; len as usize];
            file.read_exact_at(&mut bytes, position)?;
            self.write(&[IoSlice::new(&bytes)], false)
        }
    }

    #[test]
    fn bytes_and_file_ranges_are_sent_in_order_despite_partial_writes() {
        let file_len = FILE_READ_BYTES as u64 + 1000;
        for at_a_time in [7777, FILE_READ_BYTES, usize::MAX] {
            let mut outbox = Outbox::new(true);
            outbox.push(vec![
                Slice::Bytes(Bytes::from_static(b"head")),
                Slice::File(FileRange { source: Arc::new(Counting), position: 5, len: file_len }),
                Slice::Bytes(Bytes::new()),
                Slice::Bytes(Bytes::from_static(b"tail")),
            ]);
            let mut sink = LimitedSink::new(at_a_time, usize::MAX);
            outbox.write_to(&mut SendScratch::default(), &mut sink).unwrap();
            let mut expected = b"head".to_vec();
            expected.extend((0..file_len).map(|i| ((5 + i) % 251) as u8));
            expected.extend_from_slice(b"tail");
            assert!(sink.taken == expected, "{at_a_time} at a time");
            assert_eq!((outbox.sent(), outbox.unsent()), (expected.len() as u64, 0));
        }
    }

    #[test]
    fn only_long_file_ranges_use_sendfile_and_only_if_it_is_enabled() {
        let directory = tempfile::tempdir().unwrap();
        let mut disk = FileDisk::open(directory.path()).unwrap();
        let file = disk.open_or_create("f").unwrap();
        let content: Vec<u8> = (0..100_000u32).map(|i| (i % 251) as u8).collect();
        disk.append(file, &[&content]).unwrap();
        for (uses_sendfile, calls) in [(true, 1), (false, 0)] {
            let mut outbox = Outbox::new(uses_sendfile);
            outbox.push(vec![
                Slice::Bytes(Bytes::from_static(b"head")),
                disk.slice(file, 0, 90_000).unwrap(),
                Slice::Bytes(Bytes::from_static(b"middle")),
                disk.slice(file, 7, 1000).unwrap(),
            ]);
            let mut sink = LimitedSink::new(usize::MAX, usize::MAX);
            outbox.write_to(&mut SendScratch::default(), &mut sink).unwrap();
            let expected = [b"head", &content[..90_000], b"middle", &content[7..1007]].concat();
            assert!(sink.taken == expected);
            assert_eq!(sink.calls_for_files, calls);
        }
    }

    #[test]
    fn a_full_socket_leaves_the_rest_for_later() {
        let mut outbox = Outbox::new(true);
        outbox.push(vec![Slice::Bytes(Bytes::from_static(b"abcdef"))]);
        outbox
            .write_to(&mut SendScratch::default(), &mut LimitedSink::new(usize::MAX, 4))
            .unwrap();
        assert_eq!((outbox.sent(), outbox.unsent()), (4, 2));
    }
}
