//! Recognizes the syntax that bash has and the console lacks, and finds its end.
//!
//! Lines arrive one at a time. If `while` were refused at once, the lines of its body would then run by themselves. So
//! the parser only notes the refusal, and parses on to the end of the construct. The operations that it compiles after
//! that are never run.

use std::sync::LazyLock;

use regex_lite::Regex;

use super::{Parsed, Parser, SyntaxError};
use crate::basics::message::{Message, message};
use crate::basics::sh::{split_name, unsupported};

/// Matches what precedes the body of a function or of PowerShell's loop: `function f`, `f()` or `foreach (…)`.
static BODY_HEADER: LazyLock<Option<Regex>> =
    LazyLock::new(|| Regex::new(r"^(function +[\w.:-]+(?: *\(\))?|[\w.:-]+ *\(\)|foreach *\(.*\))\s*(?:[{(]|$)").ok());

/// Commands that decide whether other commands run. A line with one is refused as a whole, since the other commands
/// must not run unconditionally.
const CONTROL_COMMANDS: [&str; 5] = ["[", "[[", "!", "break", "continue"];

impl Parser {
    /// Makes the parser refuse the line with this error once the line is complete. Only the first such error is kept.
    pub(super) fn note_refusal(&mut self, refusal: Message) {
        if self.refusal.is_none() {
            self.refusal = Some(refusal);
        }
    }

    /// Notes a refusal that quotes the unsupported `syntax`, and gives `advice` on what to write instead.
    pub(super) fn refuse(&mut self, syntax: &str, advice: Message) {
        self.note_refusal(unsupported(syntax, advice));
    }

    /// Refuses and skips a compound command that the console lacks, and returns whether one came next.
    ///
    /// It also refuses `test` and the `CONTROL_COMMANDS`, but returns false for them: they are parsed as simple
    /// commands.
    pub(super) fn unsupported_compound(&mut self) -> Parsed<bool> {
        let advice = || message!("sh-use-for");
        if let Some(command) = CONTROL_COMMANDS
            .into_iter()
            .find(|command| self.is_at_keyword(command))
        {
            self.refuse(command, advice());
            return Ok(false);
        }
        if self.rest().starts_with("test -") {
            self.refuse("test", advice());
            return Ok(false);
        }

        if self.rest().starts_with("((") {
            self.refuse("((…))", message!("sh-use-seq"));
            self.skip_parentheses()?;
            return Ok(true);
        }

        if self.rest().starts_with("for((") || self.rest().starts_with("for ((") {
            self.refuse("for ((…))", advice());
            self.skip_parentheses()?;
            self.nested_plain(Parser::skip_loop)?;
            return Ok(true);
        }

        let header = BODY_HEADER
            .as_ref()
            .and_then(|header| header.captures(self.rest())?.get(1));
        if let Some(header) = header.map(|header| header.as_str().to_owned()) {
            self.refuse(&format!("{header} {{…}}"), advice());
            self.source.at += header.len();
            self.skip_separators(&['\n'])?;
            return if self.nested_plain(Parser::compound)? { Ok(true) } else { self.unexpected() };
        }

        // `do` appears by itself if the loop's head, such as `select …` or `time for …`, was read as a simple command.
        let keywords = ["if", "case", "while", "until", "do"];
        let Some(keyword) = self.any_keyword(&keywords) else { return Ok(false) };
        self.refuse(keyword, advice());
        self.nested_plain(|parser| match keyword {
            "if" => parser.list("fi"),
            "case" => parser.list("esac"),
            "do" => parser.list("done"),
            _ => parser.skip_loop(),
        })?;
        Ok(true)
    }

    /// Reads the keyword that comes next, if it is one of these.
    fn any_keyword(&mut self, keywords: &[&'static str]) -> Option<&'static str> {
        let keyword = *keywords.iter().find(|keyword| self.is_at_keyword(keyword))?;
        self.source.at += keyword.len();
        Some(keyword)
    }

    /// Skips the rest of a loop's head, and its body.
    pub(super) fn skip_loop(&mut self) -> Parsed {
        self.list("do")?;
        self.list("done")
    }

    /// Skips a statement of a line that will be refused. Only the keywords that begin and end compound commands matter.
    pub(super) fn skip_statement(&mut self) -> Parsed {
        if self.any_keyword(&["then", "elif", "else", "!"]).is_some() {
            return Ok(());
        }

        // Skip a pattern of `case`, such as `start)`.
        let first = self.rest().split(char::is_whitespace).next().unwrap_or_default();
        if first.ends_with(')') && !first.contains('(') && !self.is_in_parentheses {
            self.source.at += first.len();
            return Ok(());
        }

        let start = self.source.at;
        match self.statement() {
            // Skipping a character keeps the parser from meeting the same error for ever.
            Err(SyntaxError::Invalid(_)) if self.source.at == start => {
                self.next();
            }
            Err(SyntaxError::Invalid(_)) => {}
            parsed => parsed?,
        }
        Ok(())
    }

    /// Skips to the parenthesis that closes the next one.
    pub(super) fn skip_parentheses(&mut self) -> Parsed {
        let mut depth = 0;
        loop {
            match self.next().ok_or(SyntaxError::Incomplete)? {
                '(' => depth += 1,
                ')' if depth == 1 => return Ok(()),
                ')' => depth -= 1,
                _ => {}
            }
        }
    }

    /// Skips `NAME=(…)` or `NAME+=(…)`, if that comes next.
    pub(super) fn skip_array(&mut self) -> Parsed {
        let (_, after) = split_name(self.rest());
        if after.trim_start_matches('+').starts_with("=(") { self.skip_parentheses() } else { Ok(()) }
    }

    /// Refuses and skips a process substitution, as in `<(sort a)`, or the number of an unsupported file descriptor, as
    /// in `3>log`. Returns whether one came next.
    pub(super) fn unsupported_redirection(&mut self) -> Parsed<bool> {
        if self.rest().starts_with("<(") || self.rest().starts_with(">(") {
            self.refuse(&format!("{}…)", &self.rest()[..2]), message!("sh-use-file"));
            self.skip_parentheses()?;
            return Ok(true);
        }

        let digits = self.rest().bytes().take_while(u8::is_ascii_digit).count();
        let (descriptor, after) = self.rest().split_at(digits);
        if matches!(descriptor, "" | "1" | "2") || !after.starts_with('>') {
            return Ok(false);
        }

        let operator = format!("{descriptor}>");
        self.refuse(&operator, message!("sh-use-space"));
        self.source.at += digits;
        Ok(true)
    }
}
