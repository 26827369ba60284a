//! Numbers the copies of a record's value. The checker builds a backlog from many copies of an exercise's few records.
//! Each copy must be distinct, and must keep the original's format, so that the program under test can still parse it.
//!
//! A *word* is a run of letters and digits. A copy gets its number in the word that identifies the value: copy 1 of
//! `order-7` is `order-1007`, and that of `{"id":"a","price":5}` is `{"id":"a-1","price":5}`.

use std::ops::Range;

use crate::basics::ordered::BTreeSet;

/// An original's number is padded to at least this many digits, so that it stays recognizable, as `007` in `1007`.
const WIDTH_MIN: usize = 3;
/// How many words of a value are compared. An id is near the start, and the work is quadratic in this number.
const WORDS_MAX: usize = 50;

#[derive(Debug, Clone, Copy)]
pub(super) struct Numbering {
    /// The index of the word that identifies a value.
    word: usize,
    /// The width to which an original's number is padded, before the copy's number is put in front: with 3, copy 1 of
    /// `7` is `1007`. No original is wider, so no copy equals an original or another copy.
    width: usize,
}

impl Numbering {
    pub(crate) fn new(values: &[&[u8]]) -> Numbering {
        let word = identifying_word(values);
        let widths = values
            .iter()
            .filter_map(|value| Some(trailing_digits(value, words(value).nth(word)?).len()));
        Numbering { word, width: widths.fold(WIDTH_MIN, usize::max) }
    }

    /// The numbering of related values with another format, such as keys or outputs. It finds their own identifying
    /// word, but keeps this padding, so that related values still match in each copy. For example, if `order-7` becomes
    /// `order-10007` because the padding is 4, then `eu-invoice-7` becomes `eu-invoice-10007`.
    pub(crate) fn for_related_values(self, values: &[&[u8]]) -> Numbering {
        Numbering { word: identifying_word(values), ..self }
    }

    /// The copy of `value` with the number `copy`, which counts from 1 and is below 256.
    pub(crate) fn apply(self, value: &[u8], copy: usize) -> Vec<u8> {
        let mut bytes = value.to_vec();
        // Binary data keeps its length. The first copy of the big-endian integer 7 is 263.
        if is_binary(value)
            && let [.., second_lowest_byte, _] = bytes.as_mut_slice()
        {
            *second_lowest_byte = second_lowest_byte.wrapping_add(copy as u8);
            return bytes;
        }

        let word = words(value).nth(self.word).unwrap_or(value.len()..value.len());
        let number = trailing_digits(value, word);
        let inserted = match number.len() {
            0 => format!("-{copy}"),
            digits => format!("{copy}{}", "0".repeat(self.width.saturating_sub(digits))),
        };
        bytes.splice(number.start..number.start, inserted.bytes());
        bytes
    }
}

fn is_binary(value: &[u8]) -> bool {
    str::from_utf8(value).is_err() || value.contains(&0)
}

/// The index of the word that has the most distinct forms among the values: 1 for `order-7` and `order-8`. In a tie, a
/// word that ends in a number wins, and then the first.
fn identifying_word(values: &[&[u8]]) -> usize {
    let word_count = values.iter().map(|value| words(value).count()).max().unwrap_or(0);
    let rank = |index: &usize| {
        let found = values
            .iter()
            .filter_map(|value| Some(&value[words(value).nth(*index)?]));
        let distinct = BTreeSet::from_iter(found);
        let has_number = distinct
            .iter()
            .any(|word| word.last().is_some_and(u8::is_ascii_digit));
        (distinct.len(), has_number)
    };
    // `max_by_key` returns the last of equal ranks, so the order is reversed.
    (0..word_count.min(WORDS_MAX)).rev().max_by_key(rank).unwrap_or(0)
}

fn words(value: &[u8]) -> impl Iterator<Item = Range<usize>> {
    // Any byte of a character beyond ASCII counts as a letter.
    let is_in_word = |byte: &u8| byte.is_ascii_alphanumeric() || !byte.is_ascii();
    let mut end = 0;
    value
        .chunk_by(move |one, next| is_in_word(one) == is_in_word(next))
        .filter_map(move |run| {
            end += run.len();
            is_in_word(&run[0]).then_some(end - run.len()..end)
        })
}

/// The digits at the end of a word. Without any, this is the empty range at its end.
fn trailing_digits(value: &[u8], word: Range<usize>) -> Range<usize> {
    let digits = value[word.clone()]
        .iter()
        .rev()
        .take_while(|byte| byte.is_ascii_digit());
    word.end - digits.count()..word.end
}
