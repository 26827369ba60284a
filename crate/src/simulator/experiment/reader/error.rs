//! An error or a warning, with its position in a file.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::message::{Argument, Message};

/// A [`FileError`] that can be shown in any language.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ReadError {
    pub file: String,
    pub line: u32,
    pub column: u32,
    pub message: Message,
}

impl Argument for ReadError {
    fn to_message(&self) -> Message {
        let ReadError { file, line, column, message } = self;
        // Editors and terminals recognize this form, so it is the same in every language.
        Message::joined(vec![Message::verbatim(format!("{file}:{line}:{column}")), message.clone()], ": ")
    }
}

impl fmt::Display for ReadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.to_message().fmt(f)
    }
}

impl std::error::Error for ReadError {}

/// What is wrong in a file, and where. Lines and columns count from 1.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileError {
    pub file: String,
    pub line: u32,
    pub column: u32,
    pub message: String,
}

impl fmt::Display for FileError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let FileError { file, line, column, message } = self;
        write!(f, "{file}:{line}:{column}: {message}")
    }
}

impl std::error::Error for FileError {}

impl From<ReadError> for FileError {
    fn from(ReadError { file, line, column, message }: ReadError) -> FileError {
        FileError { file, line, column, message: message.to_string() }
    }
}
