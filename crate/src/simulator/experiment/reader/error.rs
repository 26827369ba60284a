//! An error or a warning, with its position in a file.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::basics::message::{Argument, Message};

/// What is wrong in a file, and where. Lines and columns count from 1.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileError {
    pub file: String,
    pub line: u32,
    pub column: u32,
    pub message: Message,
}

impl Argument for FileError {
    fn to_message(&self) -> Message {
        let FileError { file, line, column, message } = self;
        // Editors and terminals recognize this form, so it is the same in every language.
        Message::joined(vec![Message::verbatim(format!("{file}:{line}:{column}")), message.clone()], ": ")
    }
}

impl fmt::Display for FileError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.to_message().fmt(f)
    }
}

impl std::error::Error for FileError {}
