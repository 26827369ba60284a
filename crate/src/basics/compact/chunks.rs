//! The storage of the compact maps: a sorted sequence, split into short vectors (chunks) so that an insertion or a
//! removal moves few items.
//!
//! A search bisects the chunks by their last items, and then one chunk. In a long sequence it first tries the items
//! around the position at which the previous search ended (the hint).
//!
//! The methods are not inlined, so that item types of the same size can share their code.

use std::cmp::Ordering;
use std::ops::Range;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

const CHUNK_ITEMS_MAX: usize = 64;
/// The distance between the positions of two chunks. It is more than any index in a chunk.
const CHUNK_STRIDE: usize = 2 * CHUNK_ITEMS_MAX;
/// The length from which a search tries the hint. Below it, the comparisons for wrong hints cost more than the right
/// ones save.
const HINTED_ITEMS_MIN: usize = 256;
/// How many items on each side of the hint are tried.
const HINT_RADIUS: usize = 3;

/// A chunk's index and an index in it, as one ordered number.
///
/// The position after a chunk's last item is the start of the next chunk, if there is one.
#[derive(Clone, Copy, Default, PartialEq, PartialOrd)]
pub(crate) struct Position(usize);

impl Position {
    fn new(chunk: usize, index: usize) -> Position {
        Position(chunk * CHUNK_STRIDE + index)
    }

    fn parts(self) -> (usize, usize) {
        (self.0 / CHUNK_STRIDE, self.0 % CHUNK_STRIDE)
    }
}

pub(crate) struct Chunks<T> {
    /// The items, in order. No chunk is empty.
    chunks: Vec<Vec<T>>,
    len: usize,
    /// The position at which the last search ended. The next one often ends near it. Any value is safe.
    hint: AtomicUsize,
}

impl<T> Chunks<T> {
    pub(crate) const fn new() -> Self {
        Chunks::of(Vec::new(), 0)
    }

    const fn of(chunks: Vec<Vec<T>>, len: usize) -> Self {
        Chunks { chunks, len, hint: AtomicUsize::new(0) }
    }

    pub(crate) fn len(&self) -> usize {
        self.len
    }

    #[inline(never)]
    pub(crate) fn end(&self) -> Position {
        self.chunks
            .last()
            .map_or(Position(0), |last| Position::new(self.chunks.len() - 1, last.len()))
    }

    #[inline(never)]
    pub(crate) fn get(&self, at: Position) -> Option<&T> {
        let (chunk, index) = at.parts();
        self.chunks.get(chunk)?.get(index)
    }

    #[inline(never)]
    pub(crate) fn get_mut(&mut self, at: Position) -> Option<&mut T> {
        let (chunk, index) = at.parts();
        self.chunks.get_mut(chunk)?.get_mut(index)
    }

    /// The position of the previous item. `None` at the start.
    #[inline(never)]
    pub(crate) fn before(&self, at: Position) -> Option<Position> {
        match at.parts() {
            // Before a chunk's first item comes the last item of the previous chunk.
            (chunk, 0) => {
                let previous = chunk.checked_sub(1)?;
                Some(Position::new(previous, self.chunks.get(previous)?.len() - 1))
            }
            _ => Some(Position(at.0 - 1)),
        }
    }

    /// The position of the next item, or the end.
    #[inline(never)]
    pub(crate) fn after(&self, at: Position) -> Position {
        let (chunk, index) = at.parts();
        match self.chunks.get(chunk..) {
            // After a chunk's last item comes the start of the next chunk, if there is one.
            Some([items, _, ..]) if index + 1 == items.len() => Position::new(chunk + 1, 0),
            _ => Position(at.0 + 1),
        }
    }

    /// Returns the position of `key`, or else the one where it belongs, like [`slice::binary_search_by`].
    #[inline(never)]
    pub(crate) fn search<Q: ?Sized>(&self, key: &Q, compare: fn(&T, &Q) -> Ordering) -> Result<Position, Position> {
        let Some((_, all_but_last)) = self.chunks.split_last() else { return Err(Position(0)) };
        let found = if self.len >= HINTED_ITEMS_MIN
            && let Some(found) = self.search_near_hint(key, compare)
        {
            found
        } else {
            // The key belongs in the first chunk whose last item is not less, or else in the last chunk.
            let (Ok(chunk) | Err(chunk)) = bisect(all_but_last, |items| compare(&items[items.len() - 1], key));
            let position = |index| Position::new(chunk, index);
            bisect(&self.chunks[chunk], |item| compare(item, key))
                .map(position)
                .map_err(position)
        };

        let (Ok(at) | Err(at)) = found;
        self.hint.store(at.0, Relaxed);
        found
    }

    /// Searches the items around the hint. Returns `None` if the key may lie outside them.
    #[inline(always)]
    fn search_near_hint<Q: ?Sized>(
        &self,
        key: &Q,
        compare: fn(&T, &Q) -> Ordering,
    ) -> Option<Result<Position, Position>> {
        let (chunk, index) = Position(self.hint.load(Relaxed)).parts();
        let items = self.chunks.get(chunk)?;
        let start = index.saturating_sub(HINT_RADIUS);
        let near = items.get(start..items.len().min(index + HINT_RADIUS + 1))?;
        match bisect(near, |item| compare(item, key)) {
            Ok(index) => Some(Ok(Position::new(chunk, start + index))),
            Err(index) if index == 0 || index == near.len() => None,
            Err(index) => Some(Err(Position::new(chunk, start + index))),
        }
    }

    #[inline(never)]
    pub(crate) fn insert(&mut self, at: Position, item: T) -> &mut T {
        let (items, index) = self.make_room(at);
        items.insert(index, item);
        &mut items[index]
    }

    /// Splits the chunk at `at` if it is full. Returns the chunk and the index at which to insert.
    #[inline(never)]
    fn make_room(&mut self, at: Position) -> (&mut Vec<T>, usize) {
        let (mut chunk, mut index) = at.parts();
        match self.chunks.get_mut(chunk) {
            // The sequence is empty. Many maps only ever have one large item, such as a log's only segment, so this
            // allocates room for one item and not for a vector's default of four.
            None => self.chunks = vec![Vec::with_capacity(1)],
            Some(full) if full.len() == CHUNK_ITEMS_MAX => {
                // A full chunk is split in half, unless the item goes after its end. The item then starts a new chunk,
                // so that ascending keys leave full chunks behind.
                let kept = if index == CHUNK_ITEMS_MAX { index } else { CHUNK_ITEMS_MAX / 2 };
                let rest = full.split_off(kept);
                self.chunks.insert(chunk + 1, rest);
                if index >= kept {
                    chunk += 1;
                    index -= kept;
                }
            }
            Some(_) => {}
        }

        self.len += 1;
        (&mut self.chunks[chunk], index)
    }

    /// Removes the item at `at`, and updates `at` to the position of the next item.
    #[inline(never)]
    pub(crate) fn remove(&mut self, at: &mut Position) -> T {
        let (chunk, index) = at.parts();
        let items = &mut self.chunks[chunk];
        let item = items.remove(index);
        self.len -= 1;

        if items.is_empty() {
            // `at` was the start of this chunk, so it is now the start of the next one.
            self.chunks.remove(chunk);
            return item;
        }

        if items.capacity() > 4 * items.len() {
            items.shrink_to_fit();
        }
        if index == items.len() {
            *at = Position::new(chunk + 1, 0);
        }
        item
    }

    #[inline(never)]
    pub(crate) fn pop_first(&mut self) -> Option<T> {
        if self.len == 0 {
            return None;
        }
        Some(self.remove(&mut Position(0)))
    }

    pub(crate) fn pop_last(&mut self) -> Option<T> {
        let mut last = self.before(self.end())?;
        Some(self.remove(&mut last))
    }

    pub(crate) fn retain(&mut self, mut keeps: impl FnMut(&mut T) -> bool) {
        let mut at = Position(0);
        while let Some(item) = self.get_mut(at) {
            if keeps(item) {
                at = self.after(at);
            } else {
                self.remove(&mut at);
            }
        }
    }

    /// Removes and returns the items from `at` on.
    pub(crate) fn split_off(&mut self, at: Position) -> Self {
        let (chunk, index) = at.parts();
        let mut chunks = self.chunks.split_off(chunk);
        // The items before `at` in its chunk stay here.
        if index > 0 {
            self.chunks.push(chunks[0].drain(..index).collect());
            chunks.retain(|items| !items.is_empty());
        }

        let len = chunks.iter().map(Vec::len).sum();
        self.len -= len;
        Chunks::of(chunks, len)
    }

    pub(crate) fn iter(&self) -> Iter<'_, T> {
        self.range(Position(0)..self.end())
    }

    pub(crate) fn iter_mut(&mut self) -> IterMut<'_, T> {
        self.chunks.iter_mut().flatten()
    }

    pub(crate) fn range(&self, range: Range<Position>) -> Iter<'_, T> {
        Iter { chunks: self, range }
    }

    pub(crate) fn range_mut(&mut self, range: Range<Position>) -> impl DoubleEndedIterator<Item = &mut T> + use<'_, T> {
        let (first, start) = range.start.parts();
        let (last, end) = range.end.parts();
        let chunks = self.chunks.get_mut(first..=last).unwrap_or_default();
        chunks
            .iter_mut()
            .zip(first..last + 1)
            .flat_map(move |(items, chunk)| {
                let start = if chunk == first { start } else { 0 };
                let end = if chunk == last { end } else { items.len() };
                items.get_mut(start..end).unwrap_or_default()
            })
    }
}

/// Searches like [`slice::binary_search_by`], but with fewer comparisons, since each is an indirect call. It stops at a
/// match, and tries the last item first, because many keys are ascending ids or offsets.
#[inline(always)]
fn bisect<T>(items: &[T], compare: impl Fn(&T) -> Ordering) -> Result<usize, usize> {
    let mut start = 0;
    let mut end = items.len();
    let mut probe = items.len().saturating_sub(1);
    while start < end {
        match compare(&items[probe]) {
            Ordering::Less => start = probe + 1,
            Ordering::Equal => return Ok(probe),
            Ordering::Greater => end = probe,
        }
        probe = (start + end) / 2;
    }
    Err(start)
}

impl<T: Clone> Clone for Chunks<T> {
    #[inline(never)]
    fn clone(&self) -> Self {
        Chunks::of(self.chunks.clone(), self.len)
    }
}

pub(crate) type IterMut<'a, T> = std::iter::Flatten<std::slice::IterMut<'a, Vec<T>>>;

pub(crate) struct Iter<'a, T> {
    chunks: &'a Chunks<T>,
    range: Range<Position>,
}

impl<T> Clone for Iter<'_, T> {
    fn clone(&self) -> Self {
        self.chunks.range(self.range.clone())
    }
}

impl<'a, T> Iter<'a, T> {
    #[inline(never)]
    pub(crate) fn next(&mut self) -> Option<&'a T> {
        if self.range.is_empty() {
            return None;
        }

        let at = self.range.start;
        self.range.start = self.chunks.after(at);
        self.chunks.get(at)
    }

    #[inline(never)]
    pub(crate) fn next_back(&mut self) -> Option<&'a T> {
        if self.range.is_empty() {
            return None;
        }

        self.range.end = self.chunks.before(self.range.end)?;
        self.chunks.get(self.range.end)
    }
}

pub(crate) struct IntoIter<T>(pub Chunks<T>);

impl<T> IntoIter<T> {
    pub(crate) fn next(&mut self) -> Option<T> {
        self.0.pop_first()
    }

    pub(crate) fn next_back(&mut self) -> Option<T> {
        self.0.pop_last()
    }
}
