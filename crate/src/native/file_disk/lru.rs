//! A map that knows its least recently used entry. Every operation takes constant time.
//!
//! The entries form a circular doubly linked list, whose links are stored in a vector and refer to each other by index.

use std::collections::HashMap;

use crate::disk::FileId;

/// The index of the sentinel link, which has no entry. Its `newer` is the oldest entry, and its `older` is the newest.
const HEAD: usize = 0;

#[derive(Debug)]
pub(super) struct Lru<T> {
    /// The index of each file's link.
    positions: HashMap<FileId, usize>,
    links: Vec<Link<T>>,
    /// The indexes of the links that are free for reuse.
    vacant: Vec<usize>,
}

#[derive(Debug)]
struct Link<T> {
    entry: Option<(FileId, T)>,
    older: usize,
    newer: usize,
}

impl<T> Link<T> {
    const VACANT: Link<T> = Link { entry: None, older: HEAD, newer: HEAD };
}

impl<T> Lru<T> {
    pub fn new() -> Lru<T> {
        Lru { positions: HashMap::new(), links: vec![Link::VACANT], vacant: Vec::new() }
    }

    /// Returns the value for `file`, and makes its entry the newest.
    pub fn get(&mut self, file: FileId) -> Option<&T> {
        let at = *self.positions.get(&file)?;
        self.unlink(at);
        self.link_as_newest(at);
        self.links[at].entry.as_ref().map(|(_, value)| value)
    }

    pub fn insert(&mut self, file: FileId, value: T) {
        self.remove(file);
        let at = self.vacant.pop().unwrap_or_else(|| {
            self.links.push(Link::VACANT);
            self.links.len() - 1
        });
        self.links[at].entry = Some((file, value));
        self.positions.insert(file, at);
        self.link_as_newest(at);
    }

    pub fn remove(&mut self, file: FileId) -> Option<T> {
        let at = self.positions.remove(&file)?;
        self.unlink(at);
        self.vacant.push(at);
        self.links[at].entry.take().map(|(_, value)| value)
    }

    pub fn remove_oldest(&mut self) -> Option<T> {
        let oldest = self.links[HEAD].newer;
        let (file, _) = self.links[oldest].entry.as_ref()?;
        self.remove(*file)
    }

    fn unlink(&mut self, at: usize) {
        let Link { older, newer, .. } = self.links[at];
        self.links[older].newer = newer;
        self.links[newer].older = older;
    }

    fn link_as_newest(&mut self, at: usize) {
        let older = std::mem::replace(&mut self.links[HEAD].older, at);
        self.links[older].newer = at;
        self.links[at].older = older;
        self.links[at].newer = HEAD;
    }
}
