//! Templates: the strings of a program that have placeholders, such as `v{i}`.

use serde::{Deserialize, Serialize};

use crate::protocol::node::ConsumerRecord;
use crate::simulator::script::expression::placeholder::record_field;

/// A string with placeholders.
///
/// `{i}` is the iteration of the innermost loop, from 0, and `{i % 10}` is its remainder. Any other word is a field of
/// the current record or callback. A literal `{` is stored as the placeholder `{{}`, whose word is `{`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Template(pub String);

/// The placeholder that stands for a literal `{`.
pub(super) const BRACE: &str = "{";

impl Template {
    /// Replaces the placeholders. `words` has the value of each named one. The values are not expanded again.
    pub fn fill(&self, iteration: u64, words: &[(&str, String)]) -> String {
        self.fill_with(iteration, words, None)
    }

    /// Like [`Template::fill`], also with the fields of a record and its delivery count.
    pub(crate) fn fill_with(
        &self,
        iteration: u64,
        words: &[(&str, String)],
        record: Option<(&ConsumerRecord, i16)>,
    ) -> String {
        let mut filled = String::new();
        let mut rest = self.0.as_str();
        while let Some((before, word, after)) = next_word(rest) {
            filled += before;
            if let Some((_, value)) = words.iter().find(|(name, _)| *name == word) {
                filled += value;
            } else if word == BRACE {
                filled += BRACE;
            } else if let Some((record, delivery_count)) = record
                && let Some(field) = record_field(word)
            {
                // A field that is null adds nothing.
                if let Some(value) = field.of(record, delivery_count) {
                    filled += &value.to_string();
                }
            } else {
                // The remaining placeholders are `{i}` and `{i % N}`.
                let number = modulus(word).map_or(iteration, |modulus| iteration % modulus);
                filled += &number.to_string();
            }
            rest = after;
        }
        filled + rest
    }

    /// The modulus `N` of the template's first `{i % N}`.
    pub(crate) fn modulus(&self) -> Option<u64> {
        self.placeholders().find_map(modulus)
    }

    pub(super) fn uses_iteration(&self) -> bool {
        self.placeholders().any(|word| word == "i" || modulus(word).is_some())
    }

    /// The word of each placeholder, other than literal braces.
    pub(super) fn placeholders(&self) -> impl Iterator<Item = &str> {
        let words = std::iter::successors(next_word(&self.0), |(_, _, after)| next_word(after));
        words.map(|(_, word, _)| word).filter(|word| *word != BRACE)
    }
}

/// The modulus of a placeholder's word: 10 for `i % 10`.
pub(super) fn modulus(word: &str) -> Option<u64> {
    word.strip_prefix("i % ")?.parse().ok().filter(|modulus| *modulus > 0)
}

/// The text before the next `{word}`, the word, and the text after it.
pub(super) fn next_word(text: &str) -> Option<(&str, &str, &str)> {
    let (before, rest) = text.split_once('{')?;
    let (word, after) = rest.split_once('}')?;
    Some((before, word, after))
}
