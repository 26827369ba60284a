//! The text of a file, positions in it, and the errors and warnings found so far.

use std::cell::RefCell;

use super::FileError;
use crate::basics::message::Message;
use crate::simulator::script::syntax::ParseError;

/// The most errors, and the most warnings, that are recorded. Nobody reads more.
const ERRORS_MAX: usize = 50;

pub(super) type Read<T> = Result<T, FileError>;

/// A value with its position in the file.
#[derive(Debug, Clone, Copy)]
pub(super) struct At<T> {
    pub value: T,
    pub byte: usize,
}

impl At<String> {
    pub(crate) fn as_deref(&self) -> At<&str> {
        At { value: &self.value, byte: self.byte }
    }
}

/// The file's name and text, which errors point into.
#[derive(Debug, Clone, Copy)]
pub(super) struct Source<'a> {
    pub file: &'a str,
    pub text: &'a str,
    /// The clients whose programs are Java listings outside the file.
    pub listed: &'a [String],
    pub errors: &'a RefCell<Vec<FileError>>,
    /// Mistakes that do not keep the file from running.
    pub warnings: &'a RefCell<Vec<FileError>>,
}

impl Source<'_> {
    pub(crate) fn is_full(&self) -> bool {
        self.errors.borrow().len() >= ERRORS_MAX
    }

    pub(crate) fn error_at(&self, byte: usize, message: Message) -> FileError {
        // Finding the line scans the file, which is wasted on an error that will be dropped.
        let (line, column) = line_and_column(self.text, if self.is_full() { 0 } else { byte });
        FileError { file: self.file.to_string(), line, column, message }
    }

    pub(crate) fn report(&self, error: FileError) {
        if !self.is_full() && !self.errors.borrow().contains(&error) {
            self.errors.borrow_mut().push(error);
        }
    }

    pub(crate) fn report_at(&self, byte: usize, message: Message) {
        self.report(self.error_at(byte, message));
    }

    pub(crate) fn warn(&self, warning: FileError) {
        let mut warnings = self.warnings.borrow_mut();
        if warnings.len() < ERRORS_MAX && !warnings.contains(&warning) {
            warnings.push(warning);
        }
    }

    /// Reports an error, so that reading can continue.
    pub(crate) fn recover<T>(&self, result: Read<T>) -> Option<T> {
        result.map_err(|error| self.report(error)).ok()
    }

    /// Converts an error inside a TOML string, such as a program, to an error at the same position in the file.
    pub(crate) fn error_in_string(&self, string: At<&str>, error: &ParseError) -> FileError {
        let lines_before = string
            .value
            .split_inclusive('\n')
            .take((error.line as usize).saturating_sub(1));
        let characters_before =
            lines_before.map(|line| line.chars().count()).sum::<usize>() + (error.column as usize).saturating_sub(1);
        let offset = offset_in_string(self.text.get(string.byte..).unwrap_or(""), characters_before);
        self.error_at(string.byte + offset.unwrap_or(0), error.message.clone())
    }
}

/// Finds where a character of a TOML string's value is written. `written` is the file from the string's opening quote
/// on, and the result is the byte offset in it after the first `characters` of the value.
///
/// The two differ by quotes and escapes: in `"a\nb"`, the `b` follows 2 characters, and is at the offset 4.
fn offset_in_string(written: &str, characters: usize) -> Option<usize> {
    let quotes = ["\"\"\"", "'''", "\"", "'"]
        .into_iter()
        .find(|quotes| written.starts_with(quotes))?;
    let has_escapes = quotes.starts_with('"');
    let mut rest = &written[quotes.len()..];
    // TOML drops a newline right after the opening quotes.
    rest = rest.strip_prefix('\n').unwrap_or(rest);

    for _ in 0..characters {
        if has_escapes {
            rest = skip_line_continuations(rest);
        }
        rest = rest.get(written_length(rest, has_escapes)?..)?;
    }
    if has_escapes {
        rest = skip_line_continuations(rest);
    }
    Some(written.len() - rest.len())
}

/// Skips each backslash that ends a line, with the whitespace after it. They are not part of the string's value.
fn skip_line_continuations(mut rest: &str) -> &str {
    while let Some(after) = rest.strip_prefix('\\')
        && after.starts_with(char::is_whitespace)
    {
        rest = after.trim_start();
    }
    rest
}

/// The number of bytes in which the first character of a string's value is written. `None` at the end of the file.
fn written_length(rest: &str, has_escapes: bool) -> Option<usize> {
    let escape = if has_escapes { rest.strip_prefix('\\') } else { None };
    Some(match escape.and_then(|escape| escape.chars().next()) {
        Some('U') => r"\UXXXXXXXX".len(),
        Some('u') => r"\uXXXX".len(),
        Some('x') => r"\xXX".len(),
        Some(_) => r"\n".len(),
        None => rest.chars().next()?.len_utf8(),
    })
}

/// The line and the column of a byte offset. Both count from 1.
pub(super) fn line_and_column(text: &str, byte: usize) -> (u32, u32) {
    let before = text.get(..byte).unwrap_or(text);
    let line = before.matches('\n').count() as u32 + 1;
    (line, before.rsplit('\n').next().unwrap_or("").chars().count() as u32 + 1)
}
