//! Helpers for error messages about a misspelt word: finding the word that was probably meant, and shortening a quote.

use crate::basics::message::{Message, message};

/// The candidate with the fewest edits, if it is near enough to be meant.
pub(crate) fn nearest<'a>(word: &str, candidates: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let lowercase = word.to_ascii_lowercase();
    // A candidate is too far if it needs more edits than a third of the longer word's length, plus one.
    let edits_max = |candidate: &str| 1 + word.chars().count().max(candidate.chars().count()) / 3;
    candidates
        .into_iter()
        .filter_map(|candidate| {
            Some((edits(&lowercase, &candidate.to_ascii_lowercase(), edits_max(candidate))?, candidate))
        })
        .min_by_key(|(edits, _)| *edits)
        .map(|(_, candidate)| candidate)
}

/// The nearest candidate within `edits_max`, for names that resemble each other, such as config keys. Unlike in
/// [`nearest`], a change of case is an edit, and a tie goes to the first name in the alphabet.
pub(crate) fn nearest_within<'a>(
    word: &str,
    candidates: impl IntoIterator<Item = &'a str>,
    edits_max: usize,
) -> Option<&'a str> {
    let near = candidates
        .into_iter()
        .filter_map(|candidate| Some((edits(word, candidate, edits_max)?, candidate)));
    near.min().map(|(_, candidate)| candidate)
}

/// Whether an identifier is probably another one, misspelt. `record2` is no typo of `record1`.
pub(crate) fn is_typo(name: &str, known: &str) -> bool {
    let is_digit = |c: char| c.is_ascii_digit();
    let name = name.trim_end_matches(is_digit);
    let known = known.trim_end_matches(is_digit);
    if name == known || known.len() <= 2 {
        return false;
    }

    let name = name.to_ascii_lowercase();
    let known = known.to_ascii_lowercase();

    // Swapping two letters, as in `recrod`, counts as two edits, so two are allowed if the letters are the same.
    let has_same_letters = name.len() == known.len() && name.chars().all(|c| known.contains(c));
    let edits_max = if has_same_letters { 2 } else { 1 };
    edits(&name, &known, edits_max).is_some()
}

/// The edit distance, unless it is above `edits_max`.
fn edits(word: &str, candidate: &str, edits_max: usize) -> Option<usize> {
    // Skips the quadratic comparison for a word that is far too long.
    if word.chars().count().abs_diff(candidate.chars().count()) > edits_max {
        return None;
    }

    let edits = strsim::levenshtein(word, candidate);
    (edits <= edits_max).then_some(edits)
}

impl Message {
    /// Appends ` (did you mean X?)`, if a candidate is near the word.
    pub(crate) fn suggesting<'a>(self, word: &str, candidates: impl IntoIterator<Item = &'a str>) -> Message {
        match nearest(word, candidates) {
            Some(nearest) => message!("did-you-mean", message = self, nearest),
            None => self,
        }
    }
}

/// ` (did you mean X?)` or nothing, for a text that is only in English.
pub(crate) fn did_you_mean<'a>(word: &str, candidates: impl IntoIterator<Item = &'a str>) -> String {
    Message::verbatim("").suggesting(word, candidates).to_string()
}

/// The beginning of a text that may be too long for a message.
pub(crate) fn excerpt(text: &str) -> String {
    const CHARS_MAX: usize = 40;

    match text.char_indices().nth(CHARS_MAX) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_nearest_word_is_named_only_when_it_is_near() {
        assert_eq!(nearest("partitons", ["partitions", "topics"]), Some("partitions"));
        assert_eq!(nearest("TOPICS", ["partitions", "topics"]), Some("topics"));
        assert_eq!(nearest("普通", ["db", "send"]), None);
        assert_eq!(nearest("frobnicate", ["partitions", "topics"]), None);
    }
}
