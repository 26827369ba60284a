//! Recognizes the libraries that are out of scope, so that an error can name them.

use std::sync::LazyLock;

use serde::Deserialize;

use crate::basics::message::{Message, message};

/// The words by which a library is recognized, separated by spaces.
///
/// A word with a dot is the prefix of a qualified name, such as `org.springframework`. The other words are for listings
/// without imports: they name an annotation, a class or a variable. A word that begins with `*` is a suffix.
#[derive(Deserialize)]
struct Names {
    library: &'static str,
    /// Words that prove the use of the library. A page offers no Run button for a listing that has one.
    certain: &'static str,
    /// Words that only suggest the library, since a listing may also declare such a name itself.
    likely: &'static str,
}

static LIBRARIES: LazyLock<Vec<Names>> =
    LazyLock::new(|| serde_json::from_str(include_str!("foreign.json")).unwrap_or_default());

/// The error for an unresolved name, if it belongs to one of the known libraries.
pub(crate) fn foreign_name(name: &str) -> Option<Message> {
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
