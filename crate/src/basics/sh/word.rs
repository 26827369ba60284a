//! Words, and their expansion into a command's arguments.
//!
//! The parser divides a word into [`Part`]s: `a$B` is a text and a variable. When the command runs, each part is
//! replaced by its value, and unquoted values are split at white space. If `B` is `1 2`, the arguments are `a1` and
//! `2`.

use super::{Nesting, check_length};
use crate::basics::message::Message;
use crate::basics::pasted::is_dash;

pub(super) const WILDCARDS: [char; 3] = ['*', '?', '['];

#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Word {
    /// The word as it was written.
    pub source: String,
    /// The position of `source` in the line, as for [`Command::range`](super::Command::range).
    pub range: Option<std::ops::Range<usize>>,
    pub(super) parts: Vec<Part>,
    /// Whether the word has a `*`, `?` or `[` outside of quotes.
    pub(super) has_wildcard: bool,
    /// Whether the word is `NAME=VALUE` after `export`, which is not split.
    pub(super) is_declaration: bool,
}

#[derive(Debug, Clone, PartialEq)]
pub(super) enum Part {
    /// Literal text, which is never split.
    Text(String),
    /// Text of a variable's default, which is split as the variable's value would be.
    Unquoted(String),
    /// A variable. If it is not set and has no default, it expands to `written`, its spelling in the command.
    Variable { name: String, nesting: Nesting, written: String, default: Option<Word>, is_quoted: bool },
    /// What an `Operation::Capture` has collected.
    Output { capture: usize, is_quoted: bool },
}

/// One argument of a command, which results from expanding a word. POSIX calls it a field.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Field {
    pub value: String,
    /// A spelling that gives the value when it is parsed again.
    pub source: String,
    /// Whether bash would replace the argument with the names of the files that it matches, if there are any.
    pub is_pattern: bool,
}

impl Field {
    pub(crate) fn new(value: &str) -> Field {
        Field { value: value.to_owned(), source: quote(value), is_pattern: false }
    }
}

/// Provides the values that words expand to.
pub(crate) trait Scope {
    fn variable(&self, name: &str, nesting: &Nesting) -> Option<String>;
    fn output(&self, capture: usize) -> &str;
    /// Notes that a variable has no value, and so stays in the argument with its `spelling`, such as `${NAME}`.
    fn note_unset(&mut self, name: &str, nesting: &Nesting, spelling: &str);
}

impl Word {
    pub(super) fn text(text: &str) -> Word {
        Word { source: quote(text), parts: vec![Part::Text(text.to_owned())], ..Word::default() }
    }

    pub(super) fn push(&mut self, c: char) {
        match self.parts.last_mut() {
            Some(Part::Text(text)) => text.push(c),
            _ => self.parts.push(Part::Text(c.into())),
        }
    }

    /// The word's source up to the first quote.
    pub(super) fn before_quotes(&self) -> &str {
        self.source
            .split(['\'', '"', '‘', '’', '“', '”'])
            .next()
            .unwrap_or_default()
    }

    /// Turns the word's typographic dashes into hyphens: `–topic` becomes `--topic`.
    ///
    /// The repair stops at the first text that is quoted, or whose dash is the value of a property. That text and the
    /// rest of the word stay as they are.
    pub(super) fn with_hyphens(&self) -> Word {
        let mut word = self.clone();
        for (index, part) in word.parts.iter_mut().enumerate() {
            let Part::Text(text) = part else { continue };
            if !self.precedes_quotes(text) || has_dash_as_value(text) {
                break;
            }

            let has_lost_hyphen = index == 0 && is_typeset_long_option(text);
            *text = text.replace(is_dash, "-");
            if has_lost_hyphen {
                text.insert(0, '-');
            }
        }
        word
    }

    /// Whether the text of one of the word's parts was written before the first quote. In `a–b'c–d'`, that is true of
    /// `a–b`, and false of `c–d`.
    ///
    /// A part does not remember its position, so this is an approximation: it searches the source for the text.
    fn precedes_quotes(&self, text: &str) -> bool {
        self.before_quotes().contains(text)
    }

    /// The word's text with the quotes removed, and no variable set. Returns `None` if it has a command substitution.
    pub(crate) fn unexpanded(&self) -> Option<String> {
        let mut text = String::new();
        for part in &self.parts {
            match part {
                Part::Variable { default: Some(default), .. } => text += &default.unexpanded()?,
                part => text += part.written()?,
            }
        }
        Some(text)
    }

    /// The word's value, unless it has a variable or a command substitution.
    pub(crate) fn literal(&self) -> Option<String> {
        let is_text = self.parts.iter().all(|part| matches!(part, Part::Text(_)));
        if is_text { self.unexpanded() } else { None }
    }

    /// The word without expansion, if it is a path such as `$KAFKA_BIN/kafka-topics.sh`.
    ///
    /// Only the end of such a path selects the program, so its variable needs no value.
    pub(crate) fn path_of_program(&self) -> Option<Field> {
        match self.parts.as_slice() {
            [_, .., Part::Text(end)] if end.contains(['/', '\\']) => {
                Some(Field { value: self.unexpanded()?, source: self.source.clone(), is_pattern: false })
            }
            _ => None,
        }
    }

    /// Whether the word has a variable or a command substitution whose value is split into fields.
    pub(crate) fn is_split(&self) -> bool {
        let is_unquoted = |part: &Part| {
            matches!(part, Part::Variable { is_quoted: false, .. } | Part::Output { is_quoted: false, .. })
        };
        !self.is_declaration && self.parts.iter().any(is_unquoted)
    }

    /// Expands the word into arguments. Unquoted values are split at white space.
    pub(crate) fn fields(&self, scope: &mut dyn Scope) -> Result<Vec<Field>, Message> {
        let mut expansion = Expansion { splits: self.is_split(), ..Expansion::default() };
        expansion.add_word(self, scope)?;
        expansion.end_field();

        let mut fields = expansion.fields;
        // A word that gives exactly one field keeps its original spelling.
        if let [field] = fields.as_mut_slice() {
            field.source.clone_from(&self.source);
        }
        for field in &mut fields {
            field.is_pattern = (self.has_wildcard || expansion.splits) && field.value.contains(WILDCARDS);
        }
        Ok(fields)
    }

    /// Expands the word without splitting it, as for an assignment or a here-document.
    pub(crate) fn value(&self, scope: &mut dyn Scope) -> Result<String, Message> {
        let mut expansion = Expansion::default();
        expansion.add_word(self, scope)?;
        Ok(expansion.current.unwrap_or_default())
    }
}

/// Whether the text is a property whose value has only dashes, as in `key.separator=—`. The user means such a dash.
///
/// The value may also be empty, because the rest of it is in the word's next part.
fn has_dash_as_value(text: &str) -> bool {
    // An option such as `–topic=` is no property, and its own dash needs the repair.
    let is_option = text.starts_with(is_dash);
    !is_option && text.trim_end_matches(is_dash).ends_with('=')
}

/// Whether the text is a long option whose two hyphens typesetting has joined to one long dash, as in `–topic`.
///
/// A name of one or two letters is taken for a short option.
fn is_typeset_long_option(text: &str) -> bool {
    let Some(name) = text.strip_prefix(['–', '—', '―']) else { return false };
    name.is_empty() || (name.len() > 2 && name.starts_with(char::is_lowercase))
}

impl Part {
    /// The part as it was written, without quotes. Returns `None` for a command substitution.
    pub(super) fn written(&self) -> Option<&str> {
        match self {
            Part::Text(text) | Part::Unquoted(text) | Part::Variable { written: text, .. } => Some(text),
            Part::Output { .. } => None,
        }
    }
}

/// The fields of a word, while it is expanded.
#[derive(Default)]
struct Expansion {
    /// Whether unquoted values are split at white space.
    splits: bool,
    fields: Vec<Field>,
    /// The field that is being built, or `None` between two fields. Quotes begin a field even if they are empty.
    current: Option<String>,
    /// The length of all text so far, which is limited.
    bytes: usize,
}

impl Expansion {
    fn add_word(&mut self, word: &Word, scope: &mut dyn Scope) -> Result<(), Message> {
        for part in &word.parts {
            match part {
                Part::Text(text) => self.add_unsplit(text)?,
                Part::Unquoted(text) => self.add_split(text)?,
                Part::Output { capture, is_quoted } => {
                    self.add_value(scope.output(*capture).trim_end_matches('\n'), *is_quoted)?;
                }
                Part::Variable { name, nesting, written, default, is_quoted } => {
                    match (scope.variable(name, nesting), default) {
                        (Some(value), None) => self.add_value(&value, *is_quoted)?,
                        (Some(value), Some(_)) if !value.is_empty() => self.add_value(&value, *is_quoted)?,
                        (_, Some(default)) => self.add_word(default, scope)?,
                        (None, None) => {
                            scope.note_unset(name, nesting, written);
                            self.add_unsplit(written)?;
                        }
                    }
                }
            }
        }
        Ok(())
    }

    fn add_value(&mut self, value: &str, is_quoted: bool) -> Result<(), Message> {
        if is_quoted { self.add_unsplit(value) } else { self.add_split(value) }
    }

    /// Appends text to the current field.
    fn add_unsplit(&mut self, text: &str) -> Result<(), Message> {
        self.count_bytes(text)?;
        *self.current.get_or_insert_default() += text;
        Ok(())
    }

    /// Appends text in which white space ends a field, if this expansion splits at all.
    fn add_split(&mut self, text: &str) -> Result<(), Message> {
        if !self.splits {
            return self.add_unsplit(text);
        }

        self.count_bytes(text)?;
        for c in text.chars() {
            match c {
                ' ' | '\t' | '\n' => self.end_field(),
                c => self.current.get_or_insert_default().push(c),
            }
        }
        Ok(())
    }

    fn count_bytes(&mut self, text: &str) -> Result<(), Message> {
        self.bytes += text.len();
        check_length(self.bytes)
    }

    fn end_field(&mut self) {
        if let Some(value) = self.current.take() {
            self.fields.push(Field::new(&value));
        }
    }
}

/// Whether the text is a valid name for a variable.
pub(crate) fn is_name(name: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || c == '_';
    name.starts_with(|c: char| !c.is_ascii_digit()) && name.chars().all(is_allowed)
}

/// The letters, digits and underscores that a text begins with, and the rest.
pub(crate) fn split_name(text: &str) -> (&str, &str) {
    let end = text.find(|c: char| !c.is_ascii_alphanumeric() && c != '_');
    text.split_at(end.unwrap_or(text.len()))
}

/// Quotes the text, if necessary, so that a shell reads it as one word with exactly this value.
pub(crate) fn quote(text: &str) -> String {
    if !text.is_empty() && text.chars().all(|c| c.is_alphanumeric() || "-_./:,=@+".contains(c)) {
        return text.to_owned();
    }
    format!("'{}'", text.replace('\'', r"'\''"))
}
