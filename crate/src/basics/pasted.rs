//! Characters that get into text when it is copied from a web page or from Markdown, or typed with an input method.
//!
//! Such characters are valid in many places, so they are never an error by themselves. But when a text that contains
//! one is rejected, the error message points the character out as the likely cause.

use std::fmt;

use crate::basics::message::{Argument, Message, message};

/// HTML entities, each with the text that it stands for.
pub(crate) const ENTITIES: [(&str, &str); 9] = [
    ("&#34;", "\""),
    ("&apos;", "'"),
    ("&quot;", "\""),
    ("&#39;", "'"),
    ("&#x27;", "'"),
    ("&amp;", "&"),
    ("&lt;", "<"),
    ("&gt;", ">"),
    ("&nbsp;", " "),
];

/// The text with LF for each CRLF and CR, which also end a line for Java's readers.
pub(crate) fn with_line_feeds(text: &str) -> String {
    text.replace("\r\n", "\n").replace('\r', "\n")
}

/// A suspect character or sequence. Its message completes a sentence such as "the value has …", and includes the
/// remedy.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Pasted {
    Invisible(char),
    Space(char),
    Dash(char),
    Punctuation(char),
    Entity {
        entity: &'static str,
        meaning: &'static str,
    },
    CodeFence,
    /// Quotes around a whole value, where they become part of it.
    Quotes(char),
    MarkdownEscape,
}

impl Pasted {
    /// The first suspect thing in a key, a value or an argument.
    pub(crate) fn find(text: &str) -> Option<Pasted> {
        if let Some(pasted) = Pasted::find_in_any_text(text) {
            return Some(pasted);
        }

        // Quotes around the whole value, as in `acks="all"`.
        let value = text.split_once('=').map_or(text, |(_, value)| value);
        let is_quote = |c: char| matches!(half_width(c), '`' | '"' | '\'');
        if let Some(first) = value.chars().next()
            && is_quote(first)
            && value[first.len_utf8()..].ends_with(is_quote)
        {
            return Some(Pasted::Quotes(first));
        }
        if text.contains("\\_") {
            return Some(Pasted::MarkdownEscape);
        }

        // Full-width punctuation is ordinary in Chinese text.
        let is_prose = text
            .chars()
            .any(|c| c.is_alphabetic() && !c.is_ascii() && half_width(c) == c);
        if is_prose { None } else { Pasted::find_lookalike(text.chars()) }
    }

    /// The first thing that is suspect even in a sentence.
    pub(crate) fn find_in_any_text(text: &str) -> Option<Pasted> {
        for c in text.chars() {
            if is_invisible(c) {
                return Some(Pasted::Invisible(c));
            }
            if c.is_whitespace() && !c.is_ascii() {
                return Some(Pasted::Space(c));
            }
        }

        if let Some((entity, meaning)) = ENTITIES.into_iter().find(|(entity, _)| text.contains(entity)) {
            return Some(Pasted::Entity { entity, meaning });
        }
        text.trim_start().starts_with("```").then_some(Pasted::CodeFence)
    }

    /// The first character that looks like an ASCII one.
    pub(crate) fn find_lookalike(characters: impl Iterator<Item = char>) -> Option<Pasted> {
        for c in characters {
            if half_width(c) != c {
                return Some(Pasted::Punctuation(c));
            }
            if c != '-' && is_dash(c) {
                return Some(Pasted::Dash(c));
            }
        }
        None
    }
}

impl Argument for Pasted {
    fn to_message(&self) -> Message {
        let code = |c: char| format!("U+{:04X}", u32::from(c));
        match *self {
            Pasted::Invisible(c) => message!("pasted-invisible", code = code(c)),
            Pasted::Space(c) => message!("pasted-space", code = code(c)),
            Pasted::Dash(dash) => message!("pasted-dash", dash, code = code(dash)),
            Pasted::Punctuation(c) => message!("pasted-punctuation", found = c, code = code(c), ascii = half_width(c)),
            Pasted::Entity { entity, meaning } => message!("pasted-entity", entity, meaning),
            Pasted::CodeFence => message!("pasted-code-fence"),
            Pasted::Quotes(quote) => message!("pasted-quotes", quote, code = code(quote)),
            Pasted::MarkdownEscape => message!("pasted-markdown-escape"),
        }
    }
}

impl fmt::Display for Pasted {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.to_message().fmt(f)
    }
}

/// A hint about the first command-line argument that contains a suspect character, if any does.
pub(crate) fn note_on_arguments(arguments: &[String]) -> Option<Message> {
    let note = |argument: &String| {
        let pasted = Pasted::find(argument)?;
        // The value may be a password, so only the key is shown.
        let name = argument
            .split_once('=')
            .map_or(argument.clone(), |(key, _)| format!("{key}=…"));
        Some(message!("pasted-in-argument", name = format!("{name:?}"), pasted))
    };
    arguments.iter().find_map(note)
}

pub(crate) fn is_invisible(c: char) -> bool {
    matches!(c, '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{2069}' | '\u{feff}')
}

/// The ASCII hyphen, and what a word processor, a PDF or an input method puts in its place.
pub(crate) fn is_dash(c: char) -> bool {
    matches!(c, '-' | '\u{2010}'..='\u{2015}' | '\u{2212}' | '\u{fe58}' | '\u{fe63}' | '\u{ff0d}')
}

/// The text without invisible characters, and with ASCII for what looks like it.
pub(crate) fn as_typed(text: &str) -> String {
    text.chars()
        .filter(|c| !is_invisible(*c))
        .map(|c| if is_dash(c) { '-' } else { half_width(c) })
        .collect()
}

/// The ASCII character that a Chinese input method replaces with `c`, or `c` itself.
pub(crate) fn half_width(c: char) -> char {
    match c {
        // The full-width forms of `!` to `~` are in the same order as in ASCII.
        '\u{ff01}'..='\u{ff5e}' => char::from_u32(c as u32 - 0xfee0).unwrap_or(c),
        '“' | '”' => '"',
        '‘' | '’' => '\'',
        '【' => '[',
        '】' => ']',
        '、' => ',',
        _ => c,
    }
}
