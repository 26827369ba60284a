//! A memory disk that completes deferred replacements as late as it may, and counts the calls that would wait for an fsync.

use std::collections::BTreeMap;

use bytes::Bytes;
use steplog::disk::{Disk, DiskError, FileId, MemoryDisk, Slice};

#[derive(Default)]
pub struct DeferringDisk {
    disk: MemoryDisk,
    paths: BTreeMap<FileId, String>,
    deferred: BTreeMap<String, Vec<u8>>,
    /// Outside the metadata log.
    pub blocking_calls: usize,
    pub checkpoint_bytes: usize,
    /// Affects only `exists`.
    pub ignores_case: bool,
}

fn parent(path: &str) -> &str {
    path.rsplit_once('/').map_or("", |(parent, _)| parent)
}

impl DeferringDisk {
    pub fn after_kill(&self) -> MemoryDisk {
        let mut disk = self.disk.clone();
        disk.process_kill();
        disk
    }

    pub fn restarted(&self) -> DeferringDisk {
        DeferringDisk { disk: self.after_kill(), ..DeferringDisk::default() }
    }

    fn count(&mut self, path: &str) {
        self.blocking_calls += usize::from(!path.starts_with("__cluster_metadata"));
    }

    fn finish(&mut self, is_concerned: impl Fn(&str) -> bool) -> Result<(), DiskError> {
        let mut due = self.deferred.extract_if(.., |path, _| is_concerned(parent(path)));
        due.try_for_each(|(path, bytes)| self.disk.replace(&path, &bytes))
    }
}

impl Disk for DeferringDisk {
    fn open(&mut self, path: &str, create: bool) -> Result<FileId, DiskError> {
        let file = self.disk.open(path, create)?;
        self.paths.insert(file, path.to_owned());
        Ok(file)
    }
    fn len(&self, file: FileId) -> Result<u64, DiskError> {
        self.disk.len(file)
    }
    fn append(&mut self, file: FileId, parts: &[&[u8]]) -> Result<(), DiskError> {
        self.disk.append(file, parts)
    }
    fn write_at(&mut self, file: FileId, position: u64, bytes: &[u8]) -> Result<(), DiskError> {
        self.disk.write_at(file, position, bytes)
    }
    fn read(&self, file: FileId, position: u64, len: u64) -> Result<Bytes, DiskError> {
        self.disk.read(file, position, len)
    }
    fn slice(&self, file: FileId, position: u64, len: u64) -> Result<Slice, DiskError> {
        self.disk.slice(file, position, len)
    }
    fn set_len(&mut self, file: FileId, len: u64) -> Result<(), DiskError> {
        self.disk.set_len(file, len)
    }
    fn list(&self, directory: &str) -> Result<Vec<String>, DiskError> {
        self.disk.list(directory)
    }
    fn exists(&self, path: &str) -> bool {
        let (directory, name) = path.rsplit_once('/').unwrap_or(("", path));
        let is_listed = || {
            self.disk
                .list(directory)
                .unwrap()
                .iter()
                .any(|other| other.eq_ignore_ascii_case(name))
        };
        self.disk.exists(path) || (self.ignores_case && is_listed())
    }
    fn close(&mut self, file: FileId) {
        self.disk.close(file);
    }
    fn flush(&mut self, file: FileId) -> Result<(), DiskError> {
        let path = self.paths[&file].clone();
        self.flush_directory(parent(&path))?;
        self.disk.flush(file)
    }
    fn flush_directory(&mut self, directory: &str) -> Result<(), DiskError> {
        self.count(directory);
        self.finish(|parent| parent == directory)
    }
    fn remove(&mut self, path: &str) -> Result<(), DiskError> {
        if self.exists(path) {
            self.count(path);
        }
        self.remove_deferred(path)
    }
    fn rename(&mut self, from: &str, to: &str) -> Result<(), DiskError> {
        self.count(from);
        self.rename_deferred(from, to)
    }
    fn replace(&mut self, path: &str, bytes: &[u8]) -> Result<(), DiskError> {
        self.count(path);
        self.deferred.remove(path);
        self.disk.replace(path, bytes)
    }
    fn has_slow_flush(&self) -> bool {
        true
    }
    fn flush_directory_deferred(&mut self, directory: &str) -> Result<(), DiskError> {
        self.disk.flush_directory(directory)
    }
    fn flush_deferred(&mut self, file: FileId) -> Result<(), DiskError> {
        self.disk.flush(file)
    }
    fn replace_deferred(&mut self, path: &str, bytes: &[u8]) -> Result<(), DiskError> {
        if path.ends_with("offset-checkpoint") {
            self.checkpoint_bytes += bytes.len();
        }
        if !self.exists(path) {
            return self.disk.replace(path, bytes);
        }
        self.deferred.insert(path.to_owned(), bytes.to_vec());
        Ok(())
    }
    fn rename_deferred(&mut self, from: &str, to: &str) -> Result<(), DiskError> {
        self.finish(|parent| parent == from)?;
        self.disk.rename(from, to)
    }
    fn remove_deferred(&mut self, path: &str) -> Result<(), DiskError> {
        self.deferred.remove(path);
        self.disk.remove(path)
    }
    fn discard(&mut self, path: &str) -> Result<(), DiskError> {
        self.remove_deferred(path)
    }
    fn finish_deferred(&mut self, directory: &str) -> Result<(), DiskError> {
        self.count(directory);
        self.finish(|parent| parent.starts_with(directory))
    }
}
