//! Why a run in real time has no result.

use crate::basics::message::{Argument, Message, message};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum RunModeError {
    /// The run mode cannot do something that the experiment needs: what, and how to fix it.
    CannotDo(Message),
    Failed(Message),
    /// The user pressed Ctrl-C.
    Interrupted,
}

impl RunModeError {
    /// A failure of the host or of a node.
    pub(super) fn failed(what: impl Argument, error: impl Argument) -> RunModeError {
        RunModeError::Failed(what.to_message().with_detail(&error.to_message()))
    }

    /// Appends lines to the error's text. An interruption has no text of its own to extend, so it becomes a failure.
    pub(super) fn with_lines(self, lines: Message) -> RunModeError {
        let message = Message::joined(vec![self.to_message(), lines], "\n");
        match self {
            RunModeError::CannotDo(_) => RunModeError::CannotDo(message),
            RunModeError::Failed(_) | RunModeError::Interrupted => RunModeError::Failed(message),
        }
    }
}

impl Argument for RunModeError {
    fn to_message(&self) -> Message {
        match self {
            RunModeError::CannotDo(message) | RunModeError::Failed(message) => message.clone(),
            RunModeError::Interrupted => message!("run-mode-interrupted"),
        }
    }
}
