//! Reads the words of a command line, with their quotes, escapes and braces.
//!
//! Besides POSIX syntax, it accepts commands that were written for cmd or PowerShell, or damaged by copying from a web
//! page. Where bash would read such text differently, the parser records a [`Repair`], which tells the user what to
//! change for a real shell.

use std::sync::LazyLock;

use regex_lite::Regex;

use super::{Parsed, Parser, Source, SyntaxError};
use crate::basics::message::message;
use crate::basics::pasted::half_width;
use crate::basics::sh::braces::Spelling;
use crate::basics::sh::word::{Part, WILDCARDS, Word};
use crate::basics::sh::{Repair, check_length};

/// Matches a path that begins with a drive, `.\` or `%NAME%\`, or that ends in a file name with an extension.
static WINDOWS_PATH: LazyLock<Option<Regex>> =
    LazyLock::new(|| Regex::new(r#"(?:^|=)"?(?:[A-Za-z]:|\.\.?|%\w+%)\\|\\[^\\]+\.[a-z]{2,}$"#).ok());

/// The space of a Chinese input method.
const IDEOGRAPHIC_SPACE: char = '\u{3000}';

/// What a word is used for. That decides whether `a\bc` is a Windows path, and whether `“a”` is quoted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    /// A program, a file, or an argument that may be one.
    Argument,
    /// An argument of `echo`, `printf` or `grep`, a here-string, or the value of a variable. It may become a record, so
    /// its curly quotes and its inner ideographic spaces are part of it, as in bash.
    Text,
}

/// A word before brace expansion.
pub(super) struct WrittenWord {
    pub word: Word,
    spelling: Spelling,
    role: Role,
    /// The index of the first operation of its command substitutions.
    first_operation: usize,
}

impl WrittenWord {
    /// Whether the word is a flag's value of the form `{a,b}`, as in `--flag {a,b}` or `--flag={a,b}`. Such braces are
    /// not expanded.
    ///
    /// `previous` is the word before this one.
    pub(crate) fn is_template(&self, previous: &str) -> bool {
        let syntax = self.spelling.syntax.as_str();
        let (flag, value) = match syntax.split_once('=') {
            Some(attached) if syntax.starts_with("--") => attached,
            _ => (previous, syntax),
        };
        flag.starts_with("--") && value.starts_with('{') && value.ends_with('}') && value.contains(',')
    }

    /// Whether the word contains the start of a JSON object, `{"key":`, with or without backslashes before the quotes.
    fn has_json(&self) -> bool {
        let text = &self.spelling.text;
        let opens_object = |(index, _): (usize, &str)| text[index + 1..].trim_start_matches('\\').starts_with('"');
        text.contains("\":") && self.spelling.syntax.match_indices('{').any(opens_object)
    }
}

impl Parser {
    /// Whether the command runs a `.bat` file. It is then meant for a Windows shell, so Windows syntax is correct in
    /// it.
    pub(super) fn is_for_windows(&self) -> bool {
        self.source.text.contains(".bat")
    }

    /// Turns the typographic dashes of the word that has just been read into hyphens, and records the repair.
    pub(super) fn with_hyphens(&mut self, word: &Word) -> Word {
        let repaired = word.with_hyphens();
        if repaired.parts != word.parts
            && let Some(start) = self.source.text[..self.source.at].rfind(&word.source)
        {
            // Only the source before the first quote is edited. Its replacement comes from repairing that source as one
            // plain text, so that any variable or escape in it keeps its spelling.
            let unquoted = word.before_quotes();
            let plain = Word { source: unquoted.to_owned(), ..Word::text(unquoted) }.with_hyphens();
            self.repair(Repair::Dash, start..start + unquoted.len(), &plain.unexpanded().unwrap_or_default());
        }
        repaired
    }

    /// Notes a repair if the quote that has just been read is a typographic one.
    fn straighten(&mut self, quote: char) {
        if !quote.is_ascii() {
            self.repair_last(Repair::Quotes, quote, &half_width(quote).to_string());
        }
    }

    /// If a placeholder such as `<topic name>` comes next, returns its length. Its brackets are not redirections.
    pub(super) fn placeholder(&self) -> Option<usize> {
        let rest = self.rest().strip_prefix('<')?;
        let name = &rest[..rest.find(['>', '<', '|', '\n', '/'])?];

        // In `<file 2>errors`, both brackets are redirections.
        let is_name = !name.is_empty() && name.trim() == name && !name.ends_with(" 2");
        let is_closed = rest[name.len()..].starts_with('>');
        (is_name && is_closed).then_some("<>".len() + name.len())
    }

    /// Skips blanks, and reads the next word. Returns `None` at an operator or at the end of the command.
    pub(super) fn written_word(&mut self, role: Role) -> Parsed<Option<WrittenWord>> {
        self.skip_blanks()?;
        let written = self.adjacent_word(role)?;

        // In a word such as `$A$`, whether bash splits the value of `$A` depends on the position of the literal `$`.
        // The console does not reproduce that rule, so it refuses the word.
        if written.word.is_split() && written.spelling.syntax.contains('$') {
            self.refuse(&written.word.source, message!("sh-use-words"));
        }
        Ok(if written.word.source.is_empty() { None } else { Some(written) })
    }

    /// Reads the word that begins right here. It is empty if none does.
    pub(super) fn adjacent_word(&mut self, role: Role) -> Parsed<WrittenWord> {
        let start = self.source.at;
        let first_operation = self.script.len();
        let is_path = self.is_at_windows_path(role);
        let mut word = Word::default();
        let mut spelling = Spelling::default();
        // A word consists of pieces: a placeholder, a character, an escape, a quoted string or an expansion. The word
        // ends after its last piece, so a line continuation after that is not part of it.
        let mut end = start;

        loop {
            let piece_start = self.source.at;
            if let Some(length) = self.placeholder() {
                word.parts.push(Part::Text(self.rest()[..length].to_owned()));
                self.source.at += length;
                self.repairs.add(Repair::Placeholder);
            } else if is_path && is_path_separator(&spelling.text, self.rest()) {
                self.next();
                word.push('\\');
            } else if self.skip_continuation()? {
                continue;
            } else if self.is_at_end_of_word(role) {
                break;
            } else {
                let has_read = self.tilde(&mut word, &spelling.syntax) || self.unquoted(&mut word, role)?;
                if !has_read {
                    break;
                }
            }
            end = self.source.at;
            spelling.push(&self.source.text[piece_start..end]);
        }

        word.source = self.source.text[start..end].to_owned();
        word.range = self.source.origin.map(|origin| origin + start..origin + end);
        word.has_wildcard = spelling.syntax.contains(WILDCARDS);
        Ok(WrittenWord { word, spelling, role, first_operation })
    }

    /// Whether the next word is a Windows path, whose backslashes separate directories and are not escapes.
    fn is_at_windows_path(&self, role: Role) -> bool {
        let word = self.rest().split(|c| self.ends_word(c)).next().unwrap_or_default();
        if !word.contains('\\') {
            return false;
        }

        // An escape such as `\t` or `\x01` has one letter, and the name of a directory, as in `bin\windows`, has more.
        let starts_with_name = |text: &str| text.chars().take_while(|c| c.is_alphabetic()).count() > 1;
        let has_name_after_backslash = role == Role::Argument && word.split('\\').skip(1).any(starts_with_name);
        has_name_after_backslash
            || WINDOWS_PATH.as_ref().is_some_and(|path| path.is_match(word))
            || self.is_for_windows()
    }

    /// Expands the braces of a word: `a{b,c}` gives `ab` and `ac`. JSON stays one word.
    pub(super) fn expand_braces(&mut self, written: WrittenWord) -> Parsed<Vec<Word>> {
        if self.refusal.is_some() || written.has_json() {
            return Ok(vec![self.keep_braces(written)]);
        }
        let texts = match written.spelling.expand_braces() {
            Ok(Some(texts)) => texts,
            Ok(None) => return Ok(vec![written.word]),
            Err(refusal) => {
                self.note_refusal(refusal);
                return Ok(vec![written.word]);
            }
        };

        // Each new word is parsed again, which compiles its own copy of a command substitution. So the operations of
        // the original word are removed.
        self.script.truncate(written.first_operation);
        let mut words = Vec::new();
        for text in texts {
            self.expanded_bytes += text.len() + 1;
            if let Err(refusal) = check_length(self.expanded_bytes) {
                self.note_refusal(refusal);
                break;
            }

            // The added semicolon keeps a `^` at the end of the word from being read as a line continuation.
            let outer = std::mem::replace(&mut self.source, Source { text: text + ";", ..Source::default() });
            let parsed = self.adjacent_word(written.role);
            self.source = outer;
            words.push(parsed?.word);
        }
        Ok(words)
    }

    /// The word without brace expansion. If bash would expand it, that is noted as a repair.
    pub(super) fn keep_braces(&mut self, written: WrittenWord) -> Word {
        let is_repair_relevant = self.refusal.is_none() && !self.repairs.kinds.contains(&Repair::Braces);
        let bash_keeps_word = || matches!(written.spelling.expand_braces(), Ok(None));
        if is_repair_relevant && !bash_keeps_word() {
            self.repairs.add(Repair::Braces);
        }
        written.word
    }

    pub(super) fn ends_word(&self, c: char) -> bool {
        c.is_whitespace() || "|&;<>".contains(c) || (c == ')' && self.is_in_parentheses)
    }

    fn is_at_end_of_word(&self, role: Role) -> bool {
        let rest = match role {
            Role::Argument => self.rest(),
            Role::Text => self.rest().trim_start_matches(IDEOGRAPHIC_SPACE),
        };
        rest.is_empty() || rest.starts_with(|c| self.ends_word(c))
    }

    /// Reads one piece of a word outside quotes: an expansion, an escape, a whole quoted string or a character. Returns
    /// false at the end of the text.
    fn unquoted(&mut self, word: &mut Word, role: Role) -> Parsed<bool> {
        if self.expansion(word, /* is_quoted */ false)? {
            return Ok(true);
        }
        match self.next() {
            None => return Ok(false),
            Some('\\') => self.escaped_character(word),
            Some('\'') => word.parts.push(Part::Text(self.until("'")?)),
            Some(quote @ ('‘' | '’')) if role == Role::Argument => {
                self.straighten(quote);
                word.parts.push(Part::Text(self.until("‘’'")?));
            }
            Some('"') => self.double_quoted(word, "\"")?,
            Some(quote @ ('“' | '”')) if role == Role::Argument => {
                self.straighten(quote);
                self.double_quoted(word, "“”\"")?;
            }
            Some(c @ ('(' | ')')) => {
                self.repairs.add(Repair::Parenthesis);
                word.push(c);
            }
            Some(c) => word.push(c),
        }
        Ok(true)
    }

    /// Adds the character after a backslash as it is.
    fn escaped_character(&mut self, word: &mut Word) {
        if let Some(c) = self.next() {
            word.push(c);
        }
    }

    /// Reads the text up to one of the closing quotes, and that quote.
    pub(super) fn until(&mut self, closers: &str) -> Parsed<String> {
        let length = self
            .rest()
            .find(|c| closers.contains(c))
            .ok_or(SyntaxError::Incomplete)?;
        let text = self.rest()[..length].to_owned();
        self.source.at += length;

        if let Some(closer) = self.next() {
            self.straighten(closer);
        }
        Ok(text)
    }

    /// Reads the rest of a string in double quotes into `word`. Without `closers`, it reads all of the text.
    pub(super) fn double_quoted(&mut self, word: &mut Word, closers: &str) -> Parsed {
        // The empty part makes `""` an argument.
        word.parts.push(Part::Text(String::new()));
        loop {
            if self.expansion(word, /* is_quoted */ true)? || self.eat("\\\n") {
                continue;
            }
            match self.next() {
                None if closers.is_empty() => return Ok(()),
                None => return Err(SyntaxError::Incomplete),
                Some(c) if closers.contains(c) => {
                    self.straighten(c);
                    return Ok(());
                }
                Some('\\') if self.rest().starts_with(|c| "$`\\".contains(c) || closers.contains(c)) => {
                    self.escaped_character(word);
                }
                Some(c) => word.push(c),
            }
        }
    }

    /// The body of a here-document whose marker has no quotes.
    pub(super) fn document(&mut self) -> Parsed<Word> {
        let mut word = Word::default();
        self.double_quoted(&mut word, "")?;
        Ok(word)
    }
}

/// Whether `rest` begins with a backslash that separates two parts of a Windows path. `before` is the path up to there.
fn is_path_separator(before: &str, rest: &str) -> bool {
    let Some(after) = rest.strip_prefix('\\') else { return false };
    let precedes_name = after.starts_with(|c: char| c.is_alphanumeric() || c == '_');

    // After a drive such as `C:`, the word is certainly a path. So every backslash separates, as in `C:\logs\*.log`,
    // unless it escapes a double quote.
    let has_drive = matches!(before.as_bytes(), [letter, b':', ..] if letter.is_ascii_alphabetic());
    precedes_name || (has_drive && !after.starts_with('"'))
}
