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

use super::{Disk, DiskError, FileId, Slice};
use crate::ordered::{BTreeMap, BTreeSet};

/// A write to a shared chunk copies it, so this bounds the cost of an append after a snapshot. It is also the largest
/// possible zero-copy read.
const CHUNK_BYTES_MAX: usize = 16 * 1024;

/// A [`Disk`] in memory, which distinguishes written from flushed data.
#[derive(Debug, Clone, Default)]
pub struct MemoryDisk {
    /// The inode number of each file, by its path.
    names: BTreeMap<String, u32>,
    inodes: BTreeMap<u32, Inode>,
    open: BTreeMap<FileId, OpenFile>,
    next_inode: u32,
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
    inode: u32,
    path: Arc<str>,
}

#[derive(Debug, Clone)]
struct Inode {
    written: Arc<Content>,
    flushed: Arc<Content>,
    /// Whether its directory entry is on stable storage.
    is_name_flushed: bool,
    /// Counts its directory entry and its open files. The inode is freed when this reaches zero.
    references: u32,
}

impl Inode {
    fn new(content: Arc<Content>, is_name_flushed: bool) -> Inode {
        Inode { written: content.clone(), flushed: content, is_name_flushed, references: 1 }
    }
}

/// Shared by all new files until their first write, to save memory.
static EMPTY: LazyLock<Arc<Content>> = LazyLock::new(Arc::default);

/// The content of a file, as chunks keyed by their start position.
#[derive(Debug, Clone, Default)]
struct Content {
    chunks: BTreeMap<u64, Chunk>,
    len: u64,
    /// The bytes that occupy space, which excludes preallocated zeros.
    data_len: u64,
}

#[derive(Debug, Clone)]
enum Chunk {
    Data(Arc<Vec<u8>>),
    /// Preallocated and never written.
    Zeros(u64),
}

/// Lets a read share a chunk without copying it.
struct SharedChunk(Arc<Vec<u8>>);

impl AsRef<[u8]> for SharedChunk {
    fn as_ref(&self) -> &[u8] {
        &self.0
    }
}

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
        self.open.clear();

        // With all files closed, only a name refers to an inode, and inodes without a name are freed.
        let named: BTreeSet<u32> = self.names.values().copied().collect();
        self.inodes.retain(|number, inode| {
            inode.references = 1;
            named.contains(number)
        });
        self.used = self.inodes.values().map(|inode| inode.written.data_len).sum();
    }

    /// Simulates a power cut: loses unflushed data, and files whose directory entries were not flushed.
    pub fn power_cut(&mut self) {
        self.names
            .retain(|_, inode| self.inodes.get(inode).is_some_and(|inode| inode.is_name_flushed));
        for inode in self.inodes.values_mut() {
            inode.written = inode.flushed.clone();
        }
        self.process_kill();
    }

    /// Simulates a power cut after a partial writeback. For each file whose name ends with `suffix`, `kept` receives
    /// the unflushed tail and returns how many bytes of it survive. Other files lose nothing.
    pub fn lose_tails(&mut self, suffix: &str, kept: impl Fn(Bytes) -> u64) {
        for (_, inode) in self.names.iter().filter(|(path, _)| path.ends_with(suffix)) {
            let Some(Inode { written, flushed, .. }) = self.inodes.get_mut(inode) else { continue };
            let Some(unflushed) = written.len.checked_sub(flushed.len).filter(|len| *len > 0) else { continue };
            let surviving = kept(written.read(flushed.len, unflushed)).min(unflushed);
            if surviving < unflushed {
                let len = flushed.len + surviving;
                Arc::make_mut(written).set_len(len);
            }
        }

        // The surviving data is on stable storage, so a second power cut must not lose it.
        for inode in self.inodes.values_mut() {
            inode.flushed = inode.written.clone();
            inode.is_name_flushed = true;
        }
        self.process_kill();
    }

    /// All files with their contents, for state hashes and inspection.
    pub fn files(&self) -> impl Iterator<Item = (&str, Bytes)> {
        self.names.iter().map(|(path, inode)| {
            let content = self
                .inodes
                .get(inode)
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
            .filter_map(|(path, inode)| Some((path.as_str(), self.inodes.get(inode)?.written.len)))
            .collect()
    }

    /// Part of a file, without opening it. Empty if there is no such file.
    pub(crate) fn peek(&self, path: &str, position: u64, len: u64) -> Bytes {
        let inode = self.names.get(path).and_then(|inode| self.inodes.get(inode));
        inode
            .map(|inode| inode.written.read(position, len))
            .unwrap_or_default()
    }

    /// The number of files and the bytes that they occupy.
    pub(crate) fn usage(&self) -> (usize, u64) {
        (self.names.len(), self.used)
    }

    /// Fails if `path` is in a failed directory.
    fn check(&self, path: &str) -> Result<(), DiskError> {
        let is_inside = |directory: &String| {
            let rest = path.strip_prefix(directory.as_str());
            directory.is_empty() || rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
        };
        if self.failed.iter().any(is_inside) {
            return Err(DiskError::Io { path: path.to_owned(), message: "input/output error".to_owned() });
        }
        Ok(())
    }

    fn handle(&self, file: FileId) -> Result<&OpenFile, DiskError> {
        let handle = self
            .open
            .get(&file)
            .ok_or_else(|| DiskError::NotFound { path: format!("file {}", file.0) })?;
        self.check(&handle.path)?;
        Ok(handle)
    }

    fn content(&self, file: FileId) -> Result<&Arc<Content>, DiskError> {
        let handle = self.handle(file)?;
        let inode = self.inodes.get(&handle.inode);
        inode
            .map(|inode| &inode.written)
            .ok_or_else(|| DiskError::NotFound { path: handle.path.to_string() })
    }

    /// Changes the written content of a file, and updates the space in use.
    fn edit(&mut self, file: FileId, edit: impl FnOnce(&mut Content)) -> Result<(), DiskError> {
        let OpenFile { inode, path } = self.handle(file)?.clone();
        let inode = self
            .inodes
            .get_mut(&inode)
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
            return Err(DiskError::Full { path: self.handle(file)?.path.to_string() });
        }
        Ok(())
    }

    /// Drops one reference to an inode.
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
        let from_path = self.names.range::<str, _>((Bound::Included(path), Bound::Unbounded));
        // Each name that starts with `path`, with the byte that follows `path` in it, if any.
        let next_bytes = from_path.map_while(move |(name, _)| Some((name, name.strip_prefix(path)?.bytes().next())));
        // Siblings such as `path.tmp` sort between `path` and `path/`, so the search goes past them.
        let candidates = next_bytes.take_while(|(_, next)| *next <= Some(b'/'));
        candidates
            .filter(|(_, next)| matches!(next, None | Some(b'/')))
            .map(|(name, _)| name)
    }

    /// Gives the path a new inode. Open handles keep the one that it had.
    fn link(&mut self, path: &str, inode: Inode) -> u32 {
        let number = self.next_inode;
        self.next_inode += 1;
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
        self.check(path)?;
        let inode = match self.names.get(path) {
            Some(inode) => *inode,
            None if create => self.link(path, Inode::new(EMPTY.clone(), false)),
            None => return Err(DiskError::NotFound { path: path.to_owned() }),
        };

        if let Some(inode) = self.inodes.get_mut(&inode) {
            inode.references += 1;
        }

        let file = FileId(self.next_file);
        self.next_file += 1;
        self.open.insert(file, OpenFile { inode, path: path.into() });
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
        let inode = self.handle(file)?.inode;
        if let Some(inode) = self.inodes.get_mut(&inode) {
            inode.flushed = inode.written.clone();
            inode.is_name_flushed = true;
        }
        Ok(())
    }

    fn flush_directory(&mut self, directory: &str) -> Result<(), DiskError> {
        self.check(directory)?;
        let prefix = if directory.is_empty() { String::new() } else { format!("{directory}/") };
        let below = self.names.range(prefix.clone()..);
        for (name, inode) in below.map_while(|(path, inode)| Some((path.strip_prefix(&prefix)?, inode))) {
            if !name.contains('/')
                && let Some(inode) = self.inodes.get_mut(inode)
            {
                inode.is_name_flushed = true;
            }
        }
        Ok(())
    }

    fn list(&self, directory: &str) -> Result<Vec<String>, DiskError> {
        self.check(directory)?;
        let prefix = if directory.is_empty() { String::new() } else { format!("{directory}/") };
        let below = self
            .names
            .range(prefix.clone()..)
            .map_while(|(name, _)| name.strip_prefix(&prefix));
        let children = below.filter_map(|rest| rest.split('/').next());
        // A path that starts with `/` belongs to another root directory.
        let children: BTreeSet<&str> = children.filter(|name| !name.is_empty()).collect();
        Ok(children.into_iter().map(str::to_owned).collect())
    }

    fn exists(&self, path: &str) -> bool {
        self.names_under(path).next().is_some()
    }

    fn remove(&mut self, path: &str) -> Result<(), DiskError> {
        self.check(path)?;
        for name in self.names_under(path).cloned().collect::<Vec<_>>() {
            let removed = self.names.remove(&name);
            self.release(removed);
        }
        Ok(())
    }

    fn rename(&mut self, from: &str, to: &str) -> Result<(), DiskError> {
        self.check(from)?;
        let names: Vec<String> = self.names_under(from).cloned().collect();
        if names.is_empty() {
            return Err(DiskError::NotFound { path: from.to_owned() });
        }

        for name in names {
            if let Some(inode) = self.names.remove(&name) {
                let replaced = self.names.insert(format!("{to}{}", &name[from.len()..]), inode);
                self.release(replaced);
                if let Some(inode) = self.inodes.get_mut(&inode) {
                    // Renaming a file makes its name durable. Renaming a directory does not flush the entries in it.
                    inode.is_name_flushed |= name == from;
                }
            }
        }
        Ok(())
    }

    fn replace(&mut self, path: &str, bytes: &[u8]) -> Result<(), DiskError> {
        self.check(path)?;
        let more = bytes.len() as u64;
        if self.exceeds_capacity(more) {
            return Err(DiskError::Full { path: path.to_owned() });
        }

        let mut content = Content::default();
        content.append(bytes);
        self.link(path, Inode::new(Arc::new(content), true));
        self.used += more;
        Ok(())
    }

    fn close(&mut self, file: FileId) {
        let closed = self.open.remove(&file);
        self.release(closed.map(|closed| closed.inode));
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

fn data_len(chunks: &BTreeMap<u64, Chunk>) -> u64 {
    chunks
        .values()
        .filter(|chunk| matches!(chunk, Chunk::Data(_)))
        .map(Chunk::len)
        .sum()
}

impl Content {
    fn append(&mut self, mut bytes: &[u8]) {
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

    fn read(&self, position: u64, len: u64) -> Bytes {
        let end = position.saturating_add(len).min(self.len);
        if position >= end {
            return Bytes::new();
        }

        let Some((&start, first)) = self.chunks.range(..=position).next_back() else { return Bytes::new() };
        let is_last = start + first.len() == self.len;
        // A read within one chunk shares that chunk and copies nothing. But if the last chunk can still grow, sharing
        // would force the next append to copy all of it, so a small read of it copies its own bytes instead.
        let can_grow = is_last && first.len() < CHUNK_BYTES_MAX as u64;
        let is_small_read = (end - position) * 2 <= first.len();
        if let Chunk::Data(data) = first
            && end <= start + data.len() as u64
            && !(can_grow && is_small_read)
        {
            let whole = Bytes::from_owner(SharedChunk(data.clone()));
            return whole.slice((position - start) as usize..(end - start) as usize);
        }

        let mut out = Vec::with_capacity((end - position) as usize);
        for (&start, chunk) in self.chunks.range(start..end) {
            let from = position.max(start) - start;
            let to = (end - start).min(chunk.len());
            match chunk {
                Chunk::Data(data) => out.extend_from_slice(&data[from as usize..to as usize]),
                Chunk::Zeros(_) => out.resize(out.len() + (to - from) as usize, 0),
            }
        }
        out.into()
    }

    fn set_len(&mut self, len: u64) {
        if len > self.len {
            self.chunks.insert(self.len, Chunk::Zeros(len - self.len));
        } else {
            self.data_len -= data_len(&self.chunks.split_off(&len));
            // The last remaining chunk may reach beyond the new end.
            if let Some((&start, last)) = self.chunks.iter_mut().next_back() {
                match last {
                    Chunk::Data(data) if start + data.len() as u64 > len => {
                        self.data_len -= start + data.len() as u64 - len;
                        Arc::make_mut(data).truncate((len - start) as usize);
                    }
                    Chunk::Data(_) => {}
                    Chunk::Zeros(zeros) => *zeros = len - start,
                }
            }
        }
        self.len = len;
    }

    fn write_at(&mut self, position: u64, bytes: &[u8]) {
        let end = position + bytes.len() as u64;
        if position > self.len {
            self.set_len(position);
        }

        // Detach the chunks after the range, truncate, append, and reattach them. Index files are written sequentially,
        // so the detached part is a single run of zeros.
        let old_len = self.len;
        let detached = if end < old_len { self.split_off(end) } else { BTreeMap::new() };
        self.set_len(position);
        self.append(bytes);
        self.data_len += data_len(&detached);
        self.chunks.extend(detached);
        self.len = old_len.max(end);
    }

    /// Removes and returns the chunks from `position` on, which must be inside the file. Of a chunk that spans
    /// `position`, it returns a copy of the tail, and leaves it to the caller to truncate the original.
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
