//! An in-memory disk for the web page, simulated runs and tests.
//!
//! Cloning is cheap, because file contents are copy-on-write. The disk tracks written and flushed data separately:
//! [`MemoryDisk::process_kill`] keeps all written data, [`MemoryDisk::power_cut`] only flushed data.
//!
//! The structure is that of a Unix file system. A path names an inode, and an open file refers to one, so a removed
//! file stays readable while it is open. Directories are not stored: they are the prefixes of the paths.

use std::ops::Bound;
use std::sync::{Arc, LazyLock};

use bytes::Bytes;

use super::content::Content;
use super::{Disk, DiskError, FileId, Slice};
use crate::basics::ordered::{BTreeMap, BTreeSet};

/// A [`Disk`] in memory, which distinguishes written from flushed data.
#[derive(Debug, Clone, Default)]
pub struct MemoryDisk {
    /// The inode number of each file, by its path.
    names: BTreeMap<String, u32>,
    /// Each inode by its number.
    inodes: BTreeMap<u32, Inode>,
    open_files: BTreeMap<FileId, OpenFile>,
    next_inode_number: u32,
    next_file: u32,
    /// See [`MemoryDisk::set_capacity`].
    capacity: Option<u64>,
    /// See [`MemoryDisk::set_record_limit`].
    record_limit: Option<u64>,
    /// The sum of [`Content::data_len`] over the written content of all inodes.
    used: u64,
    /// Operations on paths in these directories fail.
    failed: Vec<String>,
}

#[derive(Debug, Clone)]
struct OpenFile {
    inode_number: u32,
    path: Arc<str>,
}

#[derive(Debug, Clone)]
struct Inode {
    /// What a read returns.
    written: Arc<Content>,
    /// What a power cut leaves: the content at the last flush.
    flushed: Arc<Content>,
    /// Whether its directory entry is on stable storage.
    is_name_flushed: bool,
    /// Counts its directory entry and its open files. The inode is freed when this reaches zero.
    references: u32,
}

impl Inode {
    /// An empty file, which a power cut loses unless the file or its directory is flushed first.
    fn unflushed_empty() -> Inode {
        Inode { written: EMPTY.clone(), flushed: EMPTY.clone(), is_name_flushed: false, references: 1 }
    }

    /// A file whose content and name are both on stable storage.
    fn durable(content: Arc<Content>) -> Inode {
        Inode { written: content.clone(), flushed: content, is_name_flushed: true, references: 1 }
    }

    fn flush(&mut self) {
        self.flushed = self.written.clone();
        self.is_name_flushed = true;
    }
}

/// Shared by all new files until their first write, to save memory.
static EMPTY: LazyLock<Arc<Content>> = LazyLock::new(Arc::default);

impl MemoryDisk {
    pub fn new() -> MemoryDisk {
        MemoryDisk::default()
    }

    /// Limits the total size of all files. A write beyond it fails with [`DiskError::Full`]. `None` removes the limit.
    pub fn set_capacity(&mut self, bytes: Option<u64>) {
        self.capacity = bytes;
    }

    /// Rejects producers' records once the files reach this size. Unlike the capacity, this limit fails no writes, so
    /// the node can still commit offsets and delete topics. With any limit, records are also rejected when
    /// WebAssembly's memory is full.
    pub(crate) fn set_record_limit(&mut self, bytes: u64) {
        self.record_limit = Some(bytes);
    }

    /// Makes reads and writes in a directory fail until [`MemoryDisk::process_kill`], as if it were repaired before the
    /// restart.
    pub fn fail(&mut self, directory: &str) {
        self.failed.push(directory.to_owned());
    }

    /// Simulates a process crash: closes all open files and keeps all written data.
    pub fn process_kill(&mut self) {
        self.failed.clear();
        self.open_files.clear();

        // With all files closed, only a name refers to an inode, and inodes without a name are freed.
        let named: BTreeSet<u32> = self.names.values().copied().collect();
        self.inodes.retain(|number, _| named.contains(number));
        for inode in self.inodes.values_mut() {
            inode.references = 1;
        }
        self.used = self.inodes.values().map(|inode| inode.written.data_len).sum();
    }

    /// Simulates a power cut: loses unflushed data, and files whose directory entries were not flushed.
    pub fn power_cut(&mut self) {
        self.names
            .retain(|_, number| self.inodes.get(number).is_some_and(|inode| inode.is_name_flushed));
        for inode in self.inodes.values_mut() {
            inode.written = inode.flushed.clone();
        }
        self.process_kill();
    }

    /// Simulates a power cut after a partial writeback. For each file whose name ends with `suffix`, `kept` receives
    /// the unflushed tail and returns how many bytes of it survive. Other files lose nothing.
    pub fn lose_tails(&mut self, suffix: &str, kept: impl Fn(Bytes) -> u64) {
        for (_, number) in self.names.iter().filter(|(path, _)| path.ends_with(suffix)) {
            let Some(Inode { written, flushed, .. }) = self.inodes.get_mut(number) else { continue };
            let Some(unflushed) = written.len.checked_sub(flushed.len).filter(|len| *len > 0) else { continue };
            let surviving = kept(written.read(flushed.len, unflushed)).min(unflushed);
            if surviving < unflushed {
                let len = flushed.len + surviving;
                Arc::make_mut(written).set_len(len);
            }
        }

        // The surviving data is on stable storage, so a second power cut must not lose it.
        for inode in self.inodes.values_mut() {
            inode.flush();
        }
        self.process_kill();
    }

    /// All files with their contents, for state hashes and inspection.
    pub fn files(&self) -> impl Iterator<Item = (&str, Bytes)> {
        self.names.iter().map(|(path, number)| {
            let content = self
                .inodes
                .get(number)
                .map(|inode| inode.written.clone())
                .unwrap_or_default();
            (path.as_str(), content.read(0, content.len))
        })
    }

    /// The length of each file below `directory` whose name ends with `suffix`, by path. Like [`MemoryDisk::peek`],
    /// this works even if the directory has failed.
    pub(crate) fn lengths_in(&self, directory: &str, suffix: &str) -> Vec<(&str, u64)> {
        let prefix = format!("{directory}/");
        let below = self
            .names
            .range(prefix.clone()..)
            .take_while(|(path, _)| path.starts_with(&prefix));
        let files = below.filter(|(path, _)| path.ends_with(suffix));
        files
            .filter_map(|(path, number)| Some((path.as_str(), self.inodes.get(number)?.written.len)))
            .collect()
    }

    /// Part of a file, without opening it. Empty if there is no such file.
    pub(crate) fn peek(&self, path: &str, position: u64, len: u64) -> Bytes {
        let inode = self.names.get(path).and_then(|number| self.inodes.get(number));
        inode
            .map(|inode| inode.written.read(position, len))
            .unwrap_or_default()
    }

    /// The number of files and the bytes that they occupy.
    pub(crate) fn usage(&self) -> (usize, u64) {
        (self.names.len(), self.used)
    }

    /// Fails if `path` is in a failed directory.
    fn check_not_failed(&self, path: &str) -> Result<(), DiskError> {
        let is_inside = |directory: &String| {
            let rest = path.strip_prefix(directory.as_str());
            directory.is_empty() || rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
        };
        if self.failed.iter().any(is_inside) {
            return Err(DiskError::Io { path: path.to_owned(), message: "input/output error".to_owned() });
        }
        Ok(())
    }

    /// The open file with this id. Fails if the file is in a failed directory.
    fn open_file(&self, file: FileId) -> Result<&OpenFile, DiskError> {
        let open_file = self
            .open_files
            .get(&file)
            .ok_or_else(|| DiskError::NotFound { path: format!("file {}", file.0) })?;
        self.check_not_failed(&open_file.path)?;
        Ok(open_file)
    }

    fn content(&self, file: FileId) -> Result<&Arc<Content>, DiskError> {
        let open_file = self.open_file(file)?;
        let inode = self.inodes.get(&open_file.inode_number);
        inode
            .map(|inode| &inode.written)
            .ok_or_else(|| DiskError::NotFound { path: open_file.path.to_string() })
    }

    /// Changes the written content of a file, and updates the space in use.
    fn edit(&mut self, file: FileId, edit: impl FnOnce(&mut Content)) -> Result<(), DiskError> {
        let OpenFile { inode_number, path } = self.open_file(file)?.clone();
        let inode = self
            .inodes
            .get_mut(&inode_number)
            .ok_or_else(|| DiskError::NotFound { path: path.to_string() })?;
        let content = Arc::make_mut(&mut inode.written);
        self.used -= content.data_len;
        edit(content);
        self.used += content.data_len;
        Ok(())
    }

    fn exceeds_capacity(&self, more: u64) -> bool {
        self.capacity
            .is_some_and(|capacity| self.used.saturating_add(more) > capacity)
    }

    fn check_capacity(&self, file: FileId, more: u64) -> Result<(), DiskError> {
        if self.exceeds_capacity(more) {
            return Err(DiskError::Full { path: self.open_file(file)?.path.to_string() });
        }
        Ok(())
    }

    /// Drops one reference to the inode with this number, if there is a number. The last reference frees the inode.
    fn release(&mut self, number: Option<u32>) {
        let Some(number) = number else { return };
        let Some(inode) = self.inodes.get_mut(&number) else { return };

        inode.references -= 1;
        if inode.references == 0 {
            self.used -= inode.written.data_len;
            self.inodes.remove(&number);
        }
    }

    /// `path` itself, if it is a file, and all files below it.
    fn names_under<'a>(&'a self, path: &'a str) -> impl Iterator<Item = &'a String> {
        // The names that start with `path` are sorted like this:
        //
        //     path          the file itself
        //     path.tmp      a sibling, skipped, because `.` sorts before `/`
        //     path/a        a file below the directory
        //     path2         a sibling that sorts after `path/`, which ends the search
        let from_path = self.names.range::<str, _>((Bound::Included(path), Bound::Unbounded));
        let byte_after_path = move |name: &String| name.as_bytes().get(path.len()).copied();
        from_path
            .map(|(name, _)| name)
            .take_while(move |name| name.starts_with(path) && byte_after_path(name).is_none_or(|byte| byte <= b'/'))
            .filter(move |name| matches!(byte_after_path(name), None | Some(b'/')))
    }

    /// Gives the path a new inode, and returns the inode's number. Open files keep the path's previous inode.
    fn link(&mut self, path: &str, inode: Inode) -> u32 {
        let number = self.next_inode_number;
        self.next_inode_number += 1;
        self.inodes.insert(number, inode);
        let replaced = self.names.insert(path.to_owned(), number);
        self.release(replaced);
        number
    }
}

impl Disk for MemoryDisk {
    fn reason_to_reject_records(&self) -> Option<String> {
        let limit = self.record_limit?;
        #[cfg(target_arch = "wasm32")]
        if let Some(reason) = super::wasm_memory::shortage(super::wasm_memory::RESERVE_BYTES) {
            return Some(reason);
        }
        if self.used < limit {
            return None;
        }

        Some(format!(
            "The broker keeps its data in memory and has reached steplog.memory.max.bytes={limit}. Delete a topic, \
     lower its retention, or raise the limit."
        ))
    }

    fn open(&mut self, path: &str, create: bool) -> Result<FileId, DiskError> {
        self.check_not_failed(path)?;
        let inode_number = match self.names.get(path) {
            Some(number) => *number,
            None if create => self.link(path, Inode::unflushed_empty()),
            None => return Err(DiskError::NotFound { path: path.to_owned() }),
        };

        if let Some(inode) = self.inodes.get_mut(&inode_number) {
            inode.references += 1;
        }

        let file = FileId(self.next_file);
        self.next_file += 1;
        self.open_files
            .insert(file, OpenFile { inode_number, path: path.into() });
        Ok(file)
    }

    fn len(&self, file: FileId) -> Result<u64, DiskError> {
        Ok(self.content(file)?.len)
    }

    fn append(&mut self, file: FileId, parts: &[&[u8]]) -> Result<(), DiskError> {
        self.check_capacity(file, parts.iter().map(|part| part.len() as u64).sum())?;
        self.edit(file, |content| parts.iter().for_each(|part| content.append(part)))
    }

    fn write_at(&mut self, file: FileId, position: u64, bytes: &[u8]) -> Result<(), DiskError> {
        self.check_capacity(file, bytes.len() as u64)?;
        self.edit(file, |content| content.write_at(position, bytes))
    }

    fn read(&self, file: FileId, position: u64, len: u64) -> Result<Bytes, DiskError> {
        Ok(self.content(file)?.read(position, len))
    }

    fn slice(&self, file: FileId, position: u64, len: u64) -> Result<Slice, DiskError> {
        self.read(file, position, len).map(Slice::Bytes)
    }

    fn set_len(&mut self, file: FileId, len: u64) -> Result<(), DiskError> {
        self.edit(file, |content| content.set_len(len))
    }

    fn flush(&mut self, file: FileId) -> Result<(), DiskError> {
        let number = self.open_file(file)?.inode_number;
        if let Some(inode) = self.inodes.get_mut(&number) {
            inode.flush();
        }
        Ok(())
    }

    fn flush_directory(&mut self, directory: &str) -> Result<(), DiskError> {
        self.check_not_failed(directory)?;
        let prefix = if directory.is_empty() { String::new() } else { format!("{directory}/") };
        let below = self.names.range(prefix.clone()..);
        for (path, number) in below {
            let Some(name) = path.strip_prefix(&prefix) else { break };
            let is_in_subdirectory = name.contains('/');
            if !is_in_subdirectory && let Some(inode) = self.inodes.get_mut(number) {
                inode.is_name_flushed = true;
            }
        }
        Ok(())
    }

    fn list(&self, directory: &str) -> Result<Vec<String>, DiskError> {
        self.check_not_failed(directory)?;
        let prefix = if directory.is_empty() { String::new() } else { format!("{directory}/") };
        let below = self
            .names
            .range(prefix.clone()..)
            .map_while(|(name, _)| name.strip_prefix(&prefix));
        let children = below.filter_map(|rest| rest.split('/').next());
        // Only the listing of the root can yield an empty name. It comes from a path that starts with `/`, and such a
        // path belongs to one of the node's additional root directories.
        let children: BTreeSet<&str> = children.filter(|name| !name.is_empty()).collect();
        Ok(children.into_iter().map(str::to_owned).collect())
    }

    fn exists(&self, path: &str) -> bool {
        self.names_under(path).next().is_some()
    }

    fn remove(&mut self, path: &str) -> Result<(), DiskError> {
        self.check_not_failed(path)?;
        for name in self.names_under(path).cloned().collect::<Vec<_>>() {
            let removed = self.names.remove(&name);
            self.release(removed);
        }
        Ok(())
    }

    fn rename(&mut self, from: &str, to: &str) -> Result<(), DiskError> {
        self.check_not_failed(from)?;
        let names: Vec<String> = self.names_under(from).cloned().collect();
        if names.is_empty() {
            return Err(DiskError::NotFound { path: from.to_owned() });
        }

        for name in names {
            let Some(number) = self.names.remove(&name) else { continue };
            let replaced = self.names.insert(format!("{to}{}", &name[from.len()..]), number);
            self.release(replaced);

            // Renaming a file makes its name durable. Renaming a directory does not flush the entries in it.
            let is_file_rename = name == from;
            if is_file_rename && let Some(inode) = self.inodes.get_mut(&number) {
                inode.is_name_flushed = true;
            }
        }
        Ok(())
    }

    fn replace(&mut self, path: &str, bytes: &[u8]) -> Result<(), DiskError> {
        self.check_not_failed(path)?;
        let more = bytes.len() as u64;
        if self.exceeds_capacity(more) {
            return Err(DiskError::Full { path: path.to_owned() });
        }

        let mut content = Content::default();
        content.append(bytes);
        self.link(path, Inode::durable(Arc::new(content)));
        self.used += more;
        Ok(())
    }

    fn close(&mut self, file: FileId) {
        let closed = self.open_files.remove(&file);
        self.release(closed.map(|closed| closed.inode_number));
    }
}
