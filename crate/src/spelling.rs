//! A misspelt word in an error message: its excerpt, and the word that was probably meant.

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

/// ` (did you mean X?)`, or nothing.
pub fn did_you_mean<'a>(word: &str, candidates: impl IntoIterator<Item = &'a str>) -> String {
    nearest(word, candidates).map_or_else(String::new, |near| format!(" (did you mean `{near}`?)"))
}

/// The beginning of a text that may be too long for a message.
pub(crate) fn excerpt(text: &str) -> String {
    match text.char_indices().nth(40) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_string(),
    }
}
