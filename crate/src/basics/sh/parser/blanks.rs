//! Skips what lies between two words: white space, line continuations and comments.
//!
//! Besides POSIX syntax, it accepts the continuations of cmd and PowerShell, and lines that were damaged by copying
//! from a web page. Where bash would read such text differently, the parser records a [`Repair`], which tells the user
//! what to change for a real shell.

use super::{Parsed, Parser, SyntaxError};
use crate::basics::pasted::is_dash;
use crate::basics::sh::Repair;

/// The characters that continue a line in sh, cmd and PowerShell.
const CONTINUATIONS: [char; 3] = ['\\', '^', '`'];

/// Whether this text after `//` makes it a comment, and not a path: it begins with a space or a character
/// outside of ASCII.
fn is_prose(text: &str) -> bool {
    text.starts_with(|c: char| c == ' ' || !c.is_ascii())
}

fn is_blank(c: char) -> bool {
    c.is_whitespace() && c != '\n'
}

/// Whether a line begins with an option such as `--topic`. Such a line is probably the rest of a wrapped command.
pub(super) fn starts_with_option(line: &str) -> bool {
    let Some(name) = line.trim_start_matches(is_blank).strip_prefix(is_dash) else { return false };
    name.trim_start_matches(is_dash)
        .starts_with(|c: char| c.is_ascii_lowercase())
}

impl Parser {
    /// Skips white space, line continuations and comments, and records a repair for each that bash would not skip.
    pub(super) fn skip_blanks(&mut self) -> Parsed {
        // Where the last comment on the current line began.
        let mut comment_start = None;
        loop {
            let rest = self.rest();
            let at = self.source.at;
            if let Some(blank) = rest.chars().next().filter(|c| is_blank(*c)) {
                self.next();
                if !blank.is_ascii() {
                    self.repair_last(Repair::Space, blank, " ");
                }
            } else if self.is_at_wrapped_line() {
                // A backslash at the end of a comment continues nothing, so the backslash replaces the comment.
                self.repair_missing_backslash(comment_start.unwrap_or(at));
                comment_start = None;
                self.next();
            } else if self.is_at_joined_continuation() {
                self.repair(Repair::TextAfterBackslash, at..at + "\\ ".len(), "");
                self.next();
            } else if rest.starts_with('#') || rest.strip_prefix("//").is_some_and(is_prose) {
                comment_start = Some(at);
                self.skip_comment();
            } else {
                let has_skipped = self.skip_continuation()?;
                if !has_skipped {
                    return Ok(());
                }
            }
        }
    }

    /// Skips the `#` or `//` comment that comes next, but not the line break after it.
    ///
    /// Bash has no `//` comments. At the start of the text it would run `//` as a command, which needs a repair. After
    /// a command it passes the words on as arguments, which Kafka's tools ignore.
    fn skip_comment(&mut self) {
        let rest = self.rest();
        let slashes = rest
            .starts_with("//")
            .then(|| self.source.at..self.source.at + "//".len());
        self.source.at += rest.find('\n').unwrap_or(rest.len());
        match slashes {
            Some(slashes) if slashes.start == 0 => self.repair(Repair::Comment, slashes, "#"),
            Some(slashes) => self.note_pasted(slashes, "#"),
            None => {}
        }
    }

    /// Whether a line ends here without a backslash, although the next line begins with an option of its command.
    fn is_at_wrapped_line(&self) -> bool {
        let has_here_document = self.source.documents.is_some();
        self.rest().strip_prefix('\n').is_some_and(starts_with_option) && !has_here_document
    }

    /// Records that the line that ends here needs a backslash. The backslash replaces the text from `start` on.
    fn repair_missing_backslash(&mut self, start: usize) {
        let line_break = self.source.at;
        let before = self.source.text[..start].trim_end_matches(' ');
        let is_line_empty = before.ends_with('\n');
        let follows_space = before.len() < start;

        let (range, replacement) = if is_line_empty {
            // A line that is blank, or only a comment, is deleted together with its line break.
            (before.len()..line_break + 1, "")
        } else if follows_space {
            (start..line_break, "\\")
        } else {
            (start..line_break, " \\")
        };
        self.repair(Repair::MissingBackslash, range, replacement);
    }

    /// Whether a continuation comes next whose line break became a space in copying, as in `tool \ --list`.
    fn is_at_joined_continuation(&self) -> bool {
        let after = self
            .rest()
            .strip_prefix(['\\', '^'])
            .and_then(|after| after.strip_prefix(' '));
        after.is_some_and(|after| after.trim_start_matches(is_blank).starts_with(|c| c != '\n'))
    }

    /// Skips a line continuation, and returns whether one came next.
    ///
    /// It also skips a prompt that was copied with the next line, such as the `>` of `> --topic orders`.
    pub(super) fn skip_continuation(&mut self) -> Parsed<bool> {
        let Some(after) = self.rest().strip_prefix(CONTINUATIONS) else { return Ok(false) };
        if after.trim().is_empty() {
            return Err(SyntaxError::Incomplete);
        }
        let Some(next_line) = after.trim_start_matches(is_blank).strip_prefix('\n') else { return Ok(false) };

        // The marker is the continuation character, with any blanks between it and the line break.
        let line_break = self.source.text.len() - next_line.len() - "\n".len();
        let marker = self.source.at..line_break;
        let is_backslash = self.rest().starts_with('\\');
        let has_trailing_blanks = marker.len() > 1;

        let after_copied_prompt = next_line.trim_start().strip_prefix(['>', '$']);
        let unread = after_copied_prompt
            .filter(|text| starts_with_option(text))
            .unwrap_or(next_line);
        self.source.at = self.source.text.len() - unread.len();
        let prompt = line_break + "\n".len()..self.source.at;
        if !prompt.is_empty() {
            self.note_pasted(prompt, "");
        }

        if is_backslash && has_trailing_blanks {
            self.repair(Repair::TextAfterBackslash, marker, "\\");
        } else if !is_backslash && !self.is_for_windows() {
            self.repair(Repair::WindowsContinuation, marker, "\\");
        } else if is_backslash && self.is_for_windows() {
            self.repairs.add(Repair::PosixContinuation);
        }
        Ok(true)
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
}
