//! A set of offsets that takes one bit for each, and is cheap to clone.

use std::ops::Range;
use std::sync::Arc;

const BLOCK_OFFSETS: i64 = 4_096;

/// A bitmap of [`BLOCK_OFFSETS`] consecutive offsets, in words of 64 bits.
type Block = [u64; BLOCK_OFFSETS as usize / 64];

/// Blocks with their first offset, ascending.
#[derive(Debug, Clone, Default)]
pub(crate) struct OffsetSet(Vec<(i64, Arc<Block>)>);

/// Where an offset is stored: the first offset of its block, the index of its word, and the mask of its bit. For
/// example, offset 4,162 gives `(4096, 1, 0b100)`.
fn locate(offset: i64) -> (i64, usize, u64) {
    let within = offset.rem_euclid(BLOCK_OFFSETS);
    (offset - within, within as usize / 64, 1 << (within % 64))
}

impl OffsetSet {
    /// Adds an offset, and returns whether it is new.
    pub(crate) fn insert(&mut self, offset: i64) -> bool {
        let (first, word, bit) = locate(offset);
        let index = match self.0.binary_search_by_key(&first, |(first, _)| *first) {
            Ok(index) => index,
            Err(index) => {
                self.0.insert(index, (first, Arc::new([0; _])));
                index
            }
        };

        let word = &mut Arc::make_mut(&mut self.0[index].1)[word];
        let is_new = *word & bit == 0;
        *word |= bit;
        is_new
    }

    pub(crate) fn remove(&mut self, offset: i64) {
        let (first, word, bit) = locate(offset);
        if let Ok(index) = self.0.binary_search_by_key(&first, |(first, _)| *first) {
            Arc::make_mut(&mut self.0[index].1)[word] &= !bit;
        }
    }

    pub(crate) fn contains(&self, offset: i64) -> bool {
        let (first, word, bit) = locate(offset);
        self.0
            .binary_search_by_key(&first, |(first, _)| *first)
            .is_ok_and(|index| self.0[index].1[word] & bit != 0)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// How many of its offsets are in `range`.
    pub(crate) fn count(&self, range: Range<i64>) -> usize {
        self.words(range).map(|(_, word)| word.count_ones() as usize).sum()
    }

    /// Its highest offset in `range`.
    pub(crate) fn last(&self, range: Range<i64>) -> Option<i64> {
        // The logarithm of a word is the index of its highest set bit.
        self.words(range)
            .filter_map(|(first, word)| Some(first + i64::from(word.checked_ilog2()?)))
            .last()
    }

    /// Words with their first offset, ascending, and without the bits outside `range`.
    fn words(&self, Range { start, end }: Range<i64>) -> impl Iterator<Item = (i64, u64)> {
        let blocks = self
            .0
            .iter()
            .filter(move |(first, _)| *first < end && start < first + BLOCK_OFFSETS);
        let words =
            blocks.flat_map(|(first, block)| (0..).zip(block.iter()).map(move |(at, word)| (first + 64 * at, word)));
        words.map(move |(first, word)| (first, word & bits_below(end, first) & !bits_below(start, first)))
    }
}

/// The mask of the offsets below `end`, in the word whose first offset is `first`.
fn bits_below(end: i64, first: i64) -> u64 {
    let count = end.saturating_sub(first).clamp(0, 64);
    ((1_u128 << count) - 1) as u64
}
