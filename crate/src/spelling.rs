//! A misspelt word in an error message: its excerpt, and the word that was probably meant.

use crate::message::{Message, message};

/// The candidate with the fewest edits, if it is near enough to be meant.
pub fn nearest<'a>(word: &str, candidates: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    candidates
        .into_iter()
        // Skips the quadratic comparison for a word that is far too long.
        .filter(|candidate| word.len() <= 4 * candidate.len() + 4)
        .map(|candidate| (strsim::levenshtein(&word.to_ascii_lowercase(), &candidate.to_ascii_lowercase()), candidate))
        // More than a third of the word changed is another word.
        .filter(|(edits, candidate)| *edits <= 1 + word.chars().count().max(candidate.chars().count()) / 3)
        .min_by_key(|(edits, _)| *edits)
        .map(|(_, candidate)| candidate)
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
