//! Brace expansion: `a{b,c}` and `{1..10}`. As in bash, it works on a word as it is written, before any other
//! expansion.
//!
//! A *group* is one pair of braces that expands. The groups of a word are expanded from left to right, and each
//! multiplies the words so far: `{a,b}-{1..2}` gives `a` and `b`, and then `a-1`, `a-2`, `b-1` and `b-2`.

use super::{check_length, unsupported};
use crate::basics::message::{Message, message};

/// How many braces one word may open. It bounds the search for a closing brace, and the depth of nested lists.
const BRACES_MAX: usize = 100;

/// Replaces each byte in `Spelling::syntax` that has no special meaning, for example because it is quoted.
const HIDDEN: char = '\'';

/// A word as it is written, without line continuations.
#[derive(Debug, Default)]
pub(super) struct Spelling {
    pub text: String,
    /// A copy of `text` in which to search for syntax. It has the same length, but `HIDDEN` replaces each byte of a
    /// quoted string, an escape, an expansion or a character outside of ASCII. For `{a,"b,c"}` it is `{a,'''''}`.
    pub syntax: String,
}

/// The positions of the syntax of a list such as `{a,b}`, or of a range such as `{1..3}`.
struct Group {
    open: usize,
    /// The commas that are not within a nested group.
    commas: Vec<usize>,
    close: usize,
}

impl Group {
    /// The group whose `{` is at `open`. It closes at the first `}` of its own level that follows a comma or `..`.
    fn opening_at(syntax: &[u8], open: usize) -> Option<Group> {
        let mut commas = Vec::new();
        let mut has_dots = false;
        let mut depth = 0;
        for index in open + 1..syntax.len() {
            match &syntax[index..] {
                [b'{', ..] => depth += 1,
                [b'}', ..] if depth > 0 => depth -= 1,
                _ if depth > 0 => {}
                [b',', ..] => commas.push(index),
                // A range needs an end, so the dots of `{a..}` do not count.
                [b'.', b'.', next, ..] if *next != b'}' => has_dots = true,
                [b'}', ..] if has_dots || !commas.is_empty() => return Some(Group { open, commas, close: index }),
                _ => {}
            }
        }
        None
    }
}

impl Spelling {
    /// Appends one character, or a whole escape, quoted string or expansion.
    pub(crate) fn push(&mut self, piece: &str) {
        self.text += piece;
        if piece.len() == 1 {
            self.syntax += piece;
        } else {
            self.syntax.extend(piece.bytes().map(|_| HIDDEN));
        }
    }

    /// The words that the braces stand for, as they would be written. Returns `None` if there is nothing to expand.
    pub(crate) fn expand_braces(&self) -> Result<Option<Vec<String>>, Message> {
        let has_separator = self.syntax.contains(',') || self.syntax.contains("..");
        if !self.syntax.contains('{') || !has_separator {
            return Ok(None);
        }
        if self.syntax.matches('{').count() > BRACES_MAX {
            return Err(self.refusal());
        }

        let words = self.words(0, self.text.len())?;
        if matches!(words.as_slice(), [word] if *word == self.text) {
            return Ok(None);
        }

        // Bash treats a literal `$`, and the `~` of an assignment, differently in a word that comes from braces than in
        // a written word. The console does not reproduce that.
        if self.syntax.contains('$') || (self.syntax.contains('~') && self.syntax.contains('=')) {
            return Err(self.refusal());
        }
        Ok(Some(words))
    }

    fn refusal(&self) -> Message {
        unsupported(&self.text, message!("sh-use-words"))
    }

    /// Expands the part of the text from `start` to `end`.
    fn words(&self, mut start: usize, end: usize) -> Result<Vec<String>, Message> {
        let mut words = vec![String::new()];
        while let Some(group) = self.next_group(start, end) {
            words = product(&words, &self.text[start..group.open], &self.alternatives(&group)?)?;
            start = group.close + 1;
        }
        product(&words, &self.text[start..end], &[String::new()])
    }

    /// Finds the first list or range between `start` and `end`.
    fn next_group(&self, start: usize, end: usize) -> Option<Group> {
        let syntax = &self.syntax.as_bytes()[..end];
        for open in start..end {
            // As in bash, `{}` at the start of a word opens no group. It is the placeholder of `find -exec`.
            let is_empty_pair =
                syntax[open..].starts_with(b"{}") && (open == start || self.text.as_bytes()[open - 1] == b' ');
            if syntax[open] == b'{'
                && !is_empty_pair
                && let Some(group) = Group::opening_at(syntax, open)
            {
                return Some(group);
            }
        }
        None
    }

    /// The words that one group stands for.
    fn alternatives(&self, group: &Group) -> Result<Vec<String>, Message> {
        let Group { open, close, .. } = *group;

        // A group without commas of its own is a range such as `{1..3}`, or else plain text.
        if group.commas.is_empty() {
            let inner = &self.text[open + 1..close];
            return match Sequence::parse(inner) {
                Some(sequence) if sequence.has_both_cases() => Err(self.refusal()),
                Some(sequence) => sequence.words(),
                // Bash would expand `{a..{b,c}}` as a list because of its nested comma. The console does not.
                None if inner.contains(',') => Err(self.refusal()),
                None => Ok(vec![self.text[open..=close].to_owned()]),
            };
        }

        let mut words = Vec::new();
        let mut bytes = 0;
        let mut start = open + 1;
        for end in group.commas.iter().copied().chain([close]) {
            for word in self.words(start, end)? {
                push_word(&mut words, &mut bytes, word)?;
            }
            start = end + 1;
        }
        Ok(words)
    }
}

/// Adds a word within the limit on length. `bytes` is the size of `words`, with a separator after each.
fn push_word(words: &mut Vec<String>, bytes: &mut usize, word: String) -> Result<(), Message> {
    *bytes += word.len() + 1;
    words.push(word);
    check_length(*bytes)
}

/// Joins each of `starts` with each of `ends`, with `middle` between them.
fn product(starts: &[String], middle: &str, ends: &[String]) -> Result<Vec<String>, Message> {
    let mut words = Vec::new();
    let mut bytes = 0;
    for start in starts {
        for end in ends {
            push_word(&mut words, &mut bytes, format!("{start}{middle}{end}"))?;
        }
    }
    Ok(words)
}

/// `FIRST..LAST` or `FIRST..LAST..STEP`, of numbers or of letters.
struct Sequence {
    first: i64,
    last: i64,
    step: i64,
    kind: SequenceKind,
}

#[derive(PartialEq)]
enum SequenceKind {
    /// Numbers, which are padded with zeros to this width.
    Numbers { width: usize },
    /// Letters. The sequence's `first` and `last` are their ASCII codes.
    Letters,
}

impl Sequence {
    fn parse(text: &str) -> Option<Sequence> {
        let (first, rest) = text.split_once("..")?;
        let (last, step) = rest.split_once("..").unwrap_or((rest, "1"));
        let step = step.parse::<i64>().ok()?.saturating_abs().max(1);

        if let (&[first], &[last]) = (first.as_bytes(), last.as_bytes())
            && first.is_ascii_alphabetic()
            && last.is_ascii_alphabetic()
        {
            return Some(Sequence { first: first.into(), last: last.into(), step, kind: SequenceKind::Letters });
        }

        // A leading zero, as in `{01..10}`, pads all numbers to the same width.
        let is_padded = |number: &str| matches!(number.trim_start_matches('-').as_bytes(), [b'0', _, ..]);
        let width = if is_padded(first) || is_padded(last) { first.len().max(last.len()) } else { 0 };
        // `format!` panics if a width does not fit into a `u16`.
        let kind = SequenceKind::Numbers { width: u16::try_from(width).ok()?.into() };
        Some(Sequence { first: first.parse().ok()?, last: last.parse().ok()?, step, kind })
    }

    /// Whether the range has letters of both cases, as in `{A..z}`.
    ///
    /// Such a range includes the backslash and the backtick, which would be read as syntax.
    fn has_both_cases(&self) -> bool {
        let is_uppercase = |letter: i64| letter < i64::from(b'a');
        self.kind == SequenceKind::Letters && is_uppercase(self.first) != is_uppercase(self.last)
    }

    fn words(&self) -> Result<Vec<String>, Message> {
        let range = self.first.min(self.last)..=self.first.max(self.last);
        let step = if self.first <= self.last { self.step } else { -self.step };

        let mut words = Vec::new();
        let mut bytes = 0;
        let mut next = Some(self.first);
        while let Some(value) = next.filter(|value| range.contains(value)) {
            let word = match self.kind {
                SequenceKind::Numbers { width } => format!("{value:0width$}"),
                SequenceKind::Letters => char::from(value as u8).to_string(),
            };
            push_word(&mut words, &mut bytes, word)?;
            next = value.checked_add(step);
        }
        Ok(words)
    }
}
