//! Reads words. Beside the POSIX forms it accepts what web pages, cmd and PowerShell make of a command.

use std::sync::LazyLock;

use regex_lite::Regex;

use super::{Parsed, Parser, Source, SyntaxError};
use crate::message::message;
use crate::pasted::{half_width, is_dash};
use crate::sh::braces::Spelling;
use crate::sh::word::{Part, WILDCARDS, Word};
use crate::sh::{Repair, check_length};

/// The characters that continue a line in sh, cmd and PowerShell.
const CONTINUATIONS: [char; 3] = ['\\', '^', '`'];

/// Matches a path that begins with a drive, `.\` or `%NAME%\`, or that ends in a file name with an extension.
static WINDOWS_PATH: LazyLock<Option<Regex>> =
    LazyLock::new(|| Regex::new(r#"(?:^|=)"?(?:[A-Za-z]:|\.\.?|%\w+%)\\|\\[^\\]+\.[a-z]{2,}$"#).ok());

/// What a word is used for. That decides whether `a\bc` is a Windows path.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    /// A program, a file, or an argument that may be one.
    Argument,
    /// An argument of `echo`, `printf` or `grep`, a here-string, or the value of a variable.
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
    /// Whether the word is `{a,b}` as the value of a flag: after the `previous` word, or after `--flag=`.
    pub fn is_template(&self, previous: &str) -> bool {
        let syntax = self.spelling.syntax.as_str();
        let (flag, value) = match syntax.split_once('=') {
            Some(attached) if syntax.starts_with("--") => attached,
            _ => (previous, syntax),
        };
        flag.starts_with("--") && value.starts_with('{') && value.ends_with('}') && value.contains(',')
    }

    /// Whether it has `{"key":`, with or without backslashes before the quotes.
    fn has_json(&self) -> bool {
        let text = &self.spelling.text;
        let opens_object = |(index, _): (usize, &str)| text[index + 1..].trim_start_matches('\\').starts_with('"');
        text.contains("\":") && self.spelling.syntax.match_indices('{').any(opens_object)
    }
}

fn is_blank(c: char) -> bool {
    c.is_whitespace() && c != '\n'
}

/// Whether a line begins with an option, as one does whose command a narrow page has wrapped.
pub(super) fn starts_with_option(line: &str) -> bool {
    let Some(name) = line.trim_start_matches(is_blank).strip_prefix(is_dash) else { return false };
    name.trim_start_matches(is_dash)
        .starts_with(|c: char| c.is_ascii_lowercase())
}

impl Parser {
    /// Skips white space, line continuations and a comment.
    pub(super) fn skip_blanks(&mut self) -> Parsed {
        let mut comment = None;
        loop {
            let rest = self.rest();
            let at = self.source.at;
            if let Some(blank) = rest.chars().next().filter(|c| is_blank(*c)) {
                self.next();
                if !blank.is_ascii() {
                    self.repair_last(Repair::Space, blank, " ");
                }
            } else if rest.strip_prefix('\n').is_some_and(starts_with_option) && self.source.documents.is_none() {
                // A comment would include the backslash.
                self.continue_line(comment.take().unwrap_or(at));
                self.next();
            } else if self.is_at_joined_continuation() {
                self.repair(Repair::TextAfterBackslash, at..at + 2, "");
                self.next();
            } else if rest.starts_with('#') || rest.strip_prefix("//").is_some_and(is_prose) {
                // After a tool, bash passes the words on, and the tool ignores them.
                let is_command = rest.starts_with('/') && at == 0;
                self.source.at += rest.find('\n').unwrap_or(rest.len());
                comment = Some(at);
                if is_command {
                    self.repair(Repair::Comment, 0..2, "#");
                }
            } else if !self.continuation()? {
                return Ok(());
            }
        }
    }

    /// Notes that a backslash must replace the rest of the line, from `start`. A line with nothing else must go.
    fn continue_line(&mut self, start: usize) {
        let before = self.source.text[..start].trim_end_matches(' ');
        let (range, replacement) = if before.ends_with('\n') {
            (before.len()..self.source.at + 1, "")
        } else if before.len() < start {
            (start..self.source.at, "\\")
        } else {
            (start..self.source.at, " \\")
        };
        self.repair(Repair::MissingBackslash, range, replacement);
    }

    /// Whether `\ ` comes next, which is a pasted continuation whose line break became a space.
    fn is_at_joined_continuation(&self) -> bool {
        let after = self
            .rest()
            .strip_prefix(['\\', '^'])
            .and_then(|after| after.strip_prefix(' '));
        after.is_some_and(|after| after.trim_start_matches(is_blank).starts_with(|c| c != '\n'))
    }

    /// Skips a line continuation, with the second prompt that may follow it. Returns whether one came next.
    fn continuation(&mut self) -> Parsed<bool> {
        let Some(after) = self.rest().strip_prefix(CONTINUATIONS) else { return Ok(false) };
        if after.trim().is_empty() {
            return Err(SyntaxError::Incomplete);
        }
        let Some(line) = after.trim_start_matches(is_blank).strip_prefix('\n') else { return Ok(false) };

        let written = self.source.at..self.source.text.len() - line.len() - 1;
        let is_backslash = self.rest().starts_with('\\');
        let line = match line.trim_start().strip_prefix(['>', '$']) {
            Some(after_prompt) if starts_with_option(after_prompt) => after_prompt,
            _ => line,
        };
        self.source.at = self.source.text.len() - line.len();

        if is_backslash && written.len() > 1 {
            self.repair(Repair::TextAfterBackslash, written, "\\");
        } else if !is_backslash && !self.source.text.contains(".bat") {
            self.repair(Repair::WindowsContinuation, written, "\\");
        }
        Ok(true)
    }

    /// Turns the dashes of the word that has just been read into hyphens, and notes the repair.
    pub(super) fn with_hyphens(&mut self, word: &Word) -> Word {
        let repaired = word.with_hyphens();
        if repaired.parts != word.parts
            && let Some(start) = self.source.text[..self.source.at].rfind(&word.source)
        {
            let written = word.before_quotes();
            let plain = Word { source: written.to_owned(), ..Word::text(written) }.with_hyphens();
            self.repair(Repair::Dash, start..start + written.len(), &plain.unexpanded().unwrap_or_default());
        }
        repaired
    }

    /// Notes a repair if the quote that has just been read is a typographic one.
    fn straighten(&mut self, quote: char) {
        if !quote.is_ascii() {
            self.repair_last(Repair::Quotes, quote, &half_width(quote).to_string());
        }
    }

    /// The length of `<topic name>`, which stands for a value and is no redirection.
    pub(super) fn placeholder(&self) -> Option<usize> {
        let rest = self.rest().strip_prefix('<')?;
        let name = &rest[..rest.find(['>', '<', '|', '\n', '/'])?];

        // In `<file 2>errors`, both brackets are redirections.
        let is_name = !name.is_empty() && name.trim() == name && !name.ends_with(" 2");
        let is_closed = rest[name.len()..].starts_with('>');
        (is_name && is_closed).then_some("<>".len() + name.len())
    }

    /// Whether `//` and a remark come next. If so, it skips the spaces before them.
    pub(super) fn skip_to_slashes(&mut self) -> bool {
        let rest = self.rest().trim_start_matches(' ');
        let is_next = rest.strip_prefix("//").is_some_and(is_prose);
        if is_next {
            self.source.at = self.source.text.len() - rest.len();
        }
        is_next
    }

    pub(super) fn written_word(&mut self, role: Role) -> Parsed<Option<WrittenWord>> {
        self.skip_blanks()?;
        let written = self.adjacent_word(role)?;

        // Depending on where a literal `$` stands, bash does not split the values in its word.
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
        let mut end = start;

        loop {
            let piece = self.source.at;
            if let Some(length) = self.placeholder() {
                word.parts.push(Part::Text(self.rest()[..length].to_owned()));
                self.source.at += length;
                self.repairs.add(Repair::Placeholder);
            } else if is_path && is_path_separator(&spelling.text, self.rest()) {
                self.next();
                word.push('\\');
            } else if self.continuation()? {
                continue;
            } else if self.rest().starts_with(|c: char| self.ends_word(c)) {
                break;
            } else {
                let has_read = self.tilde(&mut word, &spelling.syntax) || self.unquoted(&mut word)?;
                if !has_read {
                    break;
                }
            }
            end = self.source.at;
            spelling.push(&self.source.text[piece..end]);
        }

        let end = if word.parts.is_empty() || end > start { end } else { self.source.at };
        word.source = self.source.text[start..end].to_owned();
        word.has_wildcard = spelling.syntax.contains(WILDCARDS);
        Ok(WrittenWord { word, spelling, role, first_operation })
    }

    fn is_at_windows_path(&self, role: Role) -> bool {
        let word = self.rest().split(|c| self.ends_word(c)).next().unwrap_or_default();
        if !word.contains('\\') {
            return false;
        }

        // An escape such as `\t` or `\x01` has one letter.
        let is_name = |text: &str| text.chars().take_while(|c| c.is_alphabetic()).nth(1).is_some();
        (role == Role::Argument && word.split('\\').skip(1).any(is_name))
            || WINDOWS_PATH.as_ref().is_some_and(|path| path.is_match(word))
            || self.source.text.contains(".bat")
    }

    /// The words that a written word stands for. JSON stays one word.
    pub(super) fn expand_braces(&mut self, written: WrittenWord) -> Parsed<Vec<Word>> {
        if self.limit.is_some() || written.has_json() {
            return Ok(vec![self.keep_braces(written)]);
        }
        let texts = match written.spelling.expand_braces() {
            Ok(Some(texts)) => texts,
            Ok(None) => return Ok(vec![written.word]),
            Err(limit) => {
                self.note_limit(limit);
                return Ok(vec![written.word]);
            }
        };

        // Each new word runs its own copy of a command substitution.
        self.script.truncate(written.first_operation);
        let mut words = Vec::new();
        for text in texts {
            self.expanded_bytes += text.len() + 1;
            if let Err(limit) = check_length(self.expanded_bytes) {
                self.note_limit(limit);
                break;
            }

            // The semicolon keeps a last `^` from continuing the line.
            let outer = std::mem::replace(&mut self.source, Source { text: text + ";", ..Source::default() });
            let parsed = self.adjacent_word(written.role);
            self.source = outer;
            words.push(parsed?.word);
        }
        Ok(words)
    }

    /// The word without brace expansion. If bash would expand it, that is noted as a repair.
    pub(super) fn keep_braces(&mut self, written: WrittenWord) -> Word {
        let is_known = self.limit.is_some() || self.repairs.kinds.contains(&Repair::Braces);
        if !is_known && !matches!(written.spelling.expand_braces(), Ok(None)) {
            self.repairs.add(Repair::Braces);
        }
        written.word
    }

    pub(super) fn ends_word(&self, c: char) -> bool {
        c.is_whitespace() || "|&;<>".contains(c) || (c == ')' && self.is_in_parentheses)
    }

    /// Reads a character, or a quoted string. Returns false at the end of the text.
    fn unquoted(&mut self, word: &mut Word) -> Parsed<bool> {
        if self.expansion(word, false)? {
            return Ok(true);
        }
        match self.next() {
            None => return Ok(false),
            Some('\\') => self.escaped_character(word),
            Some('\'') => word.parts.push(Part::Text(self.until("'")?)),
            Some(quote @ ('‘' | '’')) => {
                self.straighten(quote);
                word.parts.push(Part::Text(self.until("‘’'")?));
            }
            Some('"') => self.double_quoted(word, "\"")?,
            Some(quote @ ('“' | '”')) => {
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
        word.parts.push(Part::Text(String::new()));
        loop {
            if self.expansion(word, true)? || self.eat("\\\n") {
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

/// Whether this text after `//` makes it a comment.
fn is_prose(text: &str) -> bool {
    text.starts_with(|c: char| c == ' ' || !c.is_ascii())
}

/// Whether the `rest` of a Windows path begins with a backslash that escapes nothing.
fn is_path_separator(before: &str, rest: &str) -> bool {
    let Some(after) = rest.strip_prefix('\\') else { return false };
    let has_drive = matches!(before.as_bytes(), [letter, b':', ..] if letter.is_ascii_alphabetic());
    after.starts_with(|c: char| c.is_alphanumeric() || c == '_') || (has_drive && !after.starts_with('"'))
}
