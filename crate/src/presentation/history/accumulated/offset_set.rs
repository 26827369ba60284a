//! A set of offsets that takes one bit for each, and is cheap to clone.

use std::ops::Range;
use std::sync::Arc;

const BLOCK_OFFSETS: i64 = 4_096;

/// A bitmap of [`BLOCK_OFFSETS`] consecutive offsets, in words of 64 bits.
#[derive(Debug, Clone)]
struct Block {
    first_offset: i64,
    words: Arc<[u64; BLOCK_OFFSETS as usize / 64]>,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct OffsetSet {
    /// The blocks in ascending order. Clones share their words.
    blocks: Vec<Block>,
}

/// Where an offset is stored. For example, offset 4,162 is in the block that starts at 4,096, in word 1, with the mask
/// `0b100`.
struct BitPosition {
    block_start: i64,
    word_index: usize,
    mask: u64,
}

fn locate(offset: i64) -> BitPosition {
    let within = offset.rem_euclid(BLOCK_OFFSETS);
    BitPosition { block_start: offset - within, word_index: within as usize / 64, mask: 1 << (within % 64) }
}

impl OffsetSet {
    /// The index of the block that begins at `first_offset`, or else the index at which it belongs.
    fn index_of(&self, first_offset: i64) -> Result<usize, usize> {
        self.blocks
            .binary_search_by_key(&first_offset, |block| block.first_offset)
    }

    /// Adds an offset, and returns whether it is new.
    pub(crate) fn insert(&mut self, offset: i64) -> bool {
        let BitPosition { block_start, word_index, mask } = locate(offset);
        let index = match self.index_of(block_start) {
            Ok(index) => index,
            Err(index) => {
                self.blocks
                    .insert(index, Block { first_offset: block_start, words: Arc::new([0; _]) });
                index
            }
        };

        let word = &mut Arc::make_mut(&mut self.blocks[index].words)[word_index];
        let is_new = *word & mask == 0;
        *word |= mask;
        is_new
    }

    pub(crate) fn remove(&mut self, offset: i64) {
        let BitPosition { block_start, word_index, mask } = locate(offset);
        if let Ok(index) = self.index_of(block_start) {
            Arc::make_mut(&mut self.blocks[index].words)[word_index] &= !mask;
        }
    }

    pub(crate) fn contains(&self, offset: i64) -> bool {
        let BitPosition { block_start, word_index, mask } = locate(offset);
        self.index_of(block_start)
            .is_ok_and(|index| self.blocks[index].words[word_index] & mask != 0)
    }

    /// Whether no offset was ever inserted. `remove` keeps a block that it has emptied.
    pub(crate) fn is_empty(&self) -> bool {
        self.blocks.is_empty()
    }

    /// How many of its offsets are in `range`.
    pub(crate) fn count(&self, range: Range<i64>) -> usize {
        self.words(range).map(|(_, word)| word.count_ones() as usize).sum()
    }

    /// The highest offset in `range`.
    pub(crate) fn last(&self, range: Range<i64>) -> Option<i64> {
        // The logarithm of a word is the index of its highest set bit.
        self.words(range)
            .filter_map(|(first, word)| Some(first + i64::from(word.checked_ilog2()?)))
            .last()
    }

    /// Words with their first offset, ascending, and without the bits outside `range`.
    fn words(&self, Range { start, end }: Range<i64>) -> impl Iterator<Item = (i64, u64)> {
        let blocks = self
            .blocks
            .iter()
            .filter(move |block| block.first_offset < end && start < block.first_offset + BLOCK_OFFSETS);
        let words = blocks.flat_map(|block| {
            (0..)
                .zip(block.words.iter())
                .map(|(at, word)| (block.first_offset + 64 * at, word))
        });
        words.map(move |(first, word)| (first, word & bits_below(end, first) & !bits_below(start, first)))
    }
}

/// The mask of the offsets below `end`, in the word whose first offset is `first`.
fn bits_below(end: i64, first: i64) -> u64 {
    let count = end.saturating_sub(first).clamp(0, 64);
    ((1_u128 << count) - 1) as u64
}
