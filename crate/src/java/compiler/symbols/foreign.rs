//! Recognizes the libraries that are out of scope, so that an error can name them.

use std::sync::LazyLock;

use serde::Deserialize;

use crate::message::{Message, message};

/// The words by which a library is recognized.
///
/// A word with a dot begins a qualified name. The others are for listings without imports: an annotation, a class or a
/// variable, where `*` stands for any beginning.
#[derive(Deserialize)]
struct Names {
    library: &'static str,
    /// A page offers no Run under a listing that has one of these.
    certain: &'static str,
    /// A listing may also declare these itself.
    likely: &'static str,
}

static LIBRARIES: LazyLock<Vec<Names>> =
    LazyLock::new(|| serde_json::from_str(include_str!("foreign.json")).unwrap_or_default());

/// The error for a name that is missing here, if it is a known library's.
pub fn foreign_name(name: &str) -> Option<Message> {
    let first = name.split('.').next()?;
    // The variable `objectMapper` stands for its class.
    let is_variable = first.starts_with(char::is_lowercase) && first.contains(char::is_uppercase);
    let is_meant = |word: &str| match word.strip_prefix('*') {
        Some(end) => first.ends_with(end),
        None if word.contains('.') => name.starts_with(word),
        None => first == word || (is_variable && first.eq_ignore_ascii_case(word)),
    };

    let has = |words: &str| words.split([' ', '@']).any(|word| !word.is_empty() && is_meant(word));
    let names = LIBRARIES
        .iter()
        .find(|names| has(names.certain) || has(names.likely))?;
    let library = match names.library {
        "reflection" => message!("java-reflection"),
        "serialization" => message!("java-serialization"),
        "I/O" => message!("java-files-and-sockets"),
        library => Message::verbatim(library),
    };
    Some(message!("java-foreign", name, library))
}
