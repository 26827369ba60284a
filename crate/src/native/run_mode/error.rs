//! Why a run in real time has no result.

use crate::message::{Argument, Message, message};

/// Why a run has no result.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RunModeError {
    /// The run mode cannot do something that the experiment needs: what, and how to fix it.
    CannotDo(String),
    Failed(String),
    /// The user pressed Ctrl-C.
    Interrupted,
}

impl std::fmt::Display for RunModeError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            RunModeError::CannotDo(text) | RunModeError::Failed(text) => f.write_str(text),
            RunModeError::Interrupted => f.write_str("interrupted"),
        }
    }
}

impl std::error::Error for RunModeError {}

/// A [`RunModeError`] in every language.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum RunError {
    CannotDo(Message),
    Failed(Message),
    Interrupted,
}

impl RunError {
    /// A failure of the host or of a node.
    pub(super) fn failed(what: impl Argument, error: impl Argument) -> RunError {
        RunError::Failed(what.to_message().with_detail(&error.to_message()))
    }

    /// Appends lines to the error's text. An interruption has no text of its own to extend, so it becomes a failure.
    pub(super) fn with_lines(self, lines: Message) -> RunError {
        let message = Message::joined(vec![self.to_message(), lines], "\n");
        match self {
            RunError::CannotDo(_) => RunError::CannotDo(message),
            RunError::Failed(_) | RunError::Interrupted => RunError::Failed(message),
        }
    }
}

impl Argument for RunError {
    fn to_message(&self) -> Message {
        match self {
            RunError::CannotDo(message) | RunError::Failed(message) => message.clone(),
            RunError::Interrupted => message!("run-mode-interrupted"),
        }
    }
}

impl From<RunError> for RunModeError {
    fn from(error: RunError) -> RunModeError {
        match error {
            RunError::CannotDo(message) => RunModeError::CannotDo(message.to_string()),
            RunError::Failed(message) => RunModeError::Failed(message.to_string()),
            RunError::Interrupted => RunModeError::Interrupted,
        }
    }
}
