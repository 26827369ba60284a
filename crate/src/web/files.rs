//! The JavaScript interface of the Files tab, which shows a partition's segments and indexes.

use std::num::NonZeroUsize;

use tsify::Ts;
use wasm_bindgen::prelude::*;

use super::{Result, Session, list_to_js, to_js};
use crate::basics::message::{Message, message};
use crate::presentation::view::files::{self, FileInfo, FilePart, Lookup, ReplicaDirectory, SegmentPage};

/// A partition's files, from a broker or from the reader. Call `free` when it is no longer needed.
#[wasm_bindgen]
#[derive(Default)]
pub struct Directory(files::Directory);

#[wasm_bindgen]
impl Directory {
    #[wasm_bindgen(constructor)]
    pub fn new() -> Directory {
        Directory::default()
    }

    /// Adds a file of this `size` that begins with `bytes`. The codecs must be loaded before its batches are read.
    pub fn add(&mut self, name: &str, bytes: Vec<u8>, size: f64) {
        self.0.add(name, bytes.into(), size as u64);
    }

    pub fn files(&self) -> Result<Vec<Ts<FileInfo>>> {
        list_to_js(self.0.files())
    }

    pub fn bytes(&self, name: &str) -> Option<Vec<u8>> {
        self.0.bytes(name).map(|bytes| bytes.to_vec())
    }

    /// Divides a segment into pages of `length` batches, and returns the page with the byte at `position`. With
    /// `Infinity` as the position, it returns the last batches.
    pub fn page(&self, name: &str, position: f64, length: usize) -> Result<Ts<SegmentPage>> {
        let length = NonZeroUsize::new(length).unwrap_or(NonZeroUsize::MIN);
        let page = self.0.page(name, position as usize, length);
        to_js(page.ok_or_else(|| no_file(name))?)
    }

    pub fn part(&self, name: &str, position: f64) -> Result<Ts<FilePart>> {
        to_js(self.0.part(name, position as usize).ok_or_else(|| no_file(name))?)
    }

    #[wasm_bindgen(js_name = findOffset)]
    pub fn find_offset(&self, offset: f64) -> Result<Option<Ts<Lookup>>> {
        self.0.find_offset(offset as i64).map(to_js).transpose()
    }

    #[wasm_bindgen(js_name = findTimestamp)]
    pub fn find_timestamp(&self, timestamp: f64) -> Result<Option<Ts<Lookup>>> {
        self.0.find_timestamp(timestamp as i64).map(to_js).transpose()
    }
}

fn no_file(name: &str) -> Message {
    message!("session-unknown-file", name)
}

#[wasm_bindgen]
impl Session {
    #[wasm_bindgen(js_name = replicaDirectories)]
    pub fn replica_directories(&self) -> Result<Vec<Ts<ReplicaDirectory>>> {
        list_to_js(self.0.replica_directories()?)
    }

    pub fn directory(&self, node: i32, name: &str) -> Result<Directory> {
        Ok(Directory(self.0.directory(node, name)?))
    }

    /// The directory before and after its last compaction, or an empty list.
    #[wasm_bindgen(js_name = lastCompaction)]
    pub fn last_compaction(&mut self, node: i32, name: &str) -> Result<Vec<Directory>> {
        let Some([before, after]) = self.0.last_compaction(node, name)? else { return Ok(Vec::new()) };
        Ok(vec![Directory(before), Directory(after)])
    }
}
