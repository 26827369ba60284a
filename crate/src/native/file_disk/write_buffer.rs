//! Collects appends, so that the requests which a server has read together cost one write for each file.
//!
//! The shell writes the buffer out before it sends anything. The disk writes it out before any operation that could
//! observe the appends. So acknowledged records still survive a process crash. Appends are buffered only within
//! preallocated space, where the write cannot fail because the disk is full.

use std::sync::{Arc, Mutex};

use bytes::Bytes;

use super::{SharedFile, locked};
use crate::protocol::disk::{DiskError, FileId};

/// The most files that can have buffered appends. Beyond that, appends are written at once. The limit is low because
/// each file holds a descriptor, and the files are searched one by one.
const FILES_MAX: usize = 64;

#[derive(Debug, Default)]
pub(crate) struct WriteBuffer(Mutex<State>);

#[derive(Debug, Default)]
struct State {
    files: Vec<Unwritten>,
    /// The node already considers the failed appends written, so the error is permanent.
    failure: Option<DiskError>,
}

#[derive(Debug)]
struct Unwritten {
    id: FileId,
    file: Arc<SharedFile>,
    position: u64,
    parts: Vec<Bytes>,
}

impl WriteBuffer {
    pub(super) fn is_full(&self) -> bool {
        locked(&self.0).files.len() >= FILES_MAX
    }

    /// Buffers an append at `position`, which is the file's length including what is buffered. `parts` are a batch's
    /// header and its records. `position` and `file` are used only if the file has no buffered append yet, because a
    /// later append directly follows the earlier ones.
    pub(super) fn push(&self, id: FileId, position: u64, parts: [Bytes; 2], file: impl FnOnce() -> Arc<SharedFile>) {
        let files = &mut locked(&self.0).files;
        match files.iter_mut().find(|unwritten| unwritten.id == id) {
            Some(unwritten) => unwritten.parts.extend(parts),
            None => files.push(Unwritten { id, file: file(), position, parts: parts.into() }),
        }
    }

    /// Whether every append so far is in its file.
    pub(crate) fn is_written(&self) -> bool {
        let state = locked(&self.0);
        state.files.is_empty() && state.failure.is_none()
    }

    /// Writes out and empties the buffer. Once a write has failed, all later appends are dropped.
    pub(crate) fn write(&self) -> Result<(), DiskError> {
        let State { files, failure } = &mut *locked(&self.0);
        for Unwritten { file, position, parts, .. } in files.drain(..) {
            if failure.is_none() {
                *failure = file.write_at(position, &parts).err();
            }
        }
        failure.clone().map_or(Ok(()), Err)
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::super::FileDisk;
    use super::*;
    use crate::protocol::disk::Disk;

    /// The length of a file that is large enough to have preallocated space.
    const LARGE: usize = 5 << 20;

    #[test]
    fn appends_to_a_large_file_wait_until_they_could_be_noticed() {
        type Operation = fn(&mut FileDisk, FileId);
        let operations: [(&str, Operation); 7] = [
            ("read", |disk, file| assert_eq!(disk.read(file, LARGE as u64, 9).unwrap(), "abcd")),
            ("slice", |disk, file| assert_eq!(disk.slice(file, LARGE as u64, 9).unwrap().to_bytes().unwrap(), "abcd")),
            ("flush", |disk, file| disk.flush_job(file)().unwrap()),
            ("set the length", |disk, file| disk.set_len(file, LARGE as u64 + 4).unwrap()),
            ("create another file", |disk, _| _ = disk.open_or_create("t-0/next").unwrap()),
            ("replace a checkpoint", |disk, _| disk.replace_deferred("checkpoint", b"4").unwrap()),
            ("write the buffer", |disk, _| disk.buffer_appends().write().unwrap()),
        ];
        for (name, operation) in operations {
            let root = tempfile::tempdir().unwrap();
            let tail_on_disk = || std::fs::read(root.path().join("t-0/log")).unwrap().split_off(LARGE);
            let mut disk = FileDisk::open(root.path()).unwrap();
            let buffer = disk.buffer_appends();
            let file = disk.open_or_create("t-0/log").unwrap();
            disk.append(file, &[&vec![0; LARGE]]).unwrap();

            // The buffered appends count towards the length, but are not in the file yet.
            for (header, records) in [(b"a", "b"), (b"c", "d")] {
                disk.append_buffered(file, header, records.into()).unwrap();
            }
            assert_eq!(disk.len(file), Ok(LARGE as u64 + 4));
            assert!(tail_on_disk().is_empty());
            assert!(!buffer.is_written());

            operation(&mut disk, file);
            assert_eq!(tail_on_disk(), b"abcd", "{name}");
            assert!(buffer.is_written(), "{name}");
        }
    }
}
