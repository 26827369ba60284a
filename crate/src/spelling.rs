//! A misspelt word in an error message: its excerpt, and the word that was probably meant.

use crate::message::{Message, message};

/// The candidate with the fewest edits, if it is near enough to be meant.
pub fn nearest<'a>(word: &str, candidates: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let lowercase = word.to_ascii_lowercase();
    // More than a third of the word changed is another word.
    let edits_max = |candidate: &str| 1 + word.chars().count().max(candidate.chars().count()) / 3;
    candidates
        .into_iter()
        .filter_map(|candidate| {
            Some((edits(&lowercase, &candidate.to_ascii_lowercase(), edits_max(candidate))?, candidate))
        })
        .min_by_key(|(edits, _)| *edits)
        .map(|(_, candidate)| candidate)
}

/// As [`nearest`], for names that resemble each other, such as config keys. A change of case is an edit, and a tie goes
/// to the first name in the alphabet.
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
    let [name, known] = [name, known].map(|it| it.trim_end_matches(|c: char| c.is_ascii_digit()));
    let one = name.to_ascii_lowercase();
    let other = known.to_ascii_lowercase();
    let has_same_letters = one.len() == other.len() && one.chars().all(|c| other.contains(c));
    // A swap is two edits.
    name != known && known.len() > 2 && edits(&one, &other, 1 + usize::from(has_same_letters)).is_some()
}

/// The edit distance, unless it is above `edits_max`.
fn edits(word: &str, candidate: &str, edits_max: usize) -> Option<usize> {
    // Skips the quadratic comparison for a word that is far too long.
    let may_be_near = word.chars().count().abs_diff(candidate.chars().count()) <= edits_max;
    may_be_near
        .then(|| strsim::levenshtein(word, candidate))
        .filter(|edits| *edits <= edits_max)
}

impl Message {
    /// With ` (did you mean X?)`, if a candidate is near the word.
    pub(crate) fn suggesting<'a>(self, word: &str, candidates: impl IntoIterator<Item = &'a str>) -> Message {
        match nearest(word, candidates) {
            Some(nearest) => message!("did-you-mean", message = self, nearest),
            None => self,
        }
    }
}

/// ` (did you mean X?)` or nothing, for a text that is only in English.
pub fn did_you_mean<'a>(word: &str, candidates: impl IntoIterator<Item = &'a str>) -> String {
    Message::verbatim("").suggesting(word, candidates).to_string()
}

/// The beginning of a text that may be too long for a message.
pub(crate) fn excerpt(text: &str) -> String {
    match text.char_indices().nth(40) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_string(),
    }
}
