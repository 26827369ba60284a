//! The JavaScript interface of the Files tab, which shows a partition's segments and indexes.

use std::num::NonZeroUsize;

use tsify::Ts;
use wasm_bindgen::prelude::*;

use super::{Result, list_to_js, to_js};
use crate::basics::message::{Message, message};
use crate::presentation::view::files::{self, FileInfo, FilePart, Lookup, SegmentPage};

/// A partition's files, from a broker or from the reader. Call `free` when it is no longer needed.
#[wasm_bindgen]
#[derive(Default)]
pub struct Directory(pub(super) files::Directory);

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
