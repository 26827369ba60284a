//! The errors of a session.

use std::fmt;

use crate::basics::message::{Argument, Message, message};
use crate::presentation::history::action::SPAN_US_MAX;
use crate::presentation::history::error::RunError;
use crate::simulator::experiment::{ControlError, UnknownChoice};
use crate::simulator::sim::ReplayDiverged;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SessionError {
    /// The run is still warming up or replaying its journal.
    NotReady,
    /// The lesson has no such knob, value or combination of values.
    Knob(UnknownChoice),
    /// A setting is invalid, or the cluster does not start.
    Run(RunError),
    UnknownBranch(u32),
    UnknownClient(String),
    /// No frame has this name, or no fault can affect it.
    UnknownFrame(String),
    /// A fault of a frame, such as holding it, would last longer than [`SPAN_US_MAX`].
    SpanTooLong {
        span_us: u64,
    },
    /// The requested bytes do not exist: a frame has no payload, or a node has no such partition directory.
    NoBytes,
    /// An action on the running cluster, such as killing a node, is not possible now or exceeds a limit. The errors of
    /// a recording of real clients use this variant too.
    Control(ControlError),
}

impl Argument for SessionError {
    fn to_message(&self) -> Message {
        match self {
            SessionError::NotReady => message!("session-not-ready"),
            SessionError::Knob(error) => error.to_message(),
            SessionError::Run(error) => error.to_message(),
            SessionError::UnknownBranch(id) => message!("session-unknown-branch", id),
            SessionError::UnknownClient(name) => message!("no-such-client", name),
            SessionError::UnknownFrame(name) => message!("session-unknown-frame", name),
            SessionError::SpanTooLong { span_us } => {
                message!("session-span-too-long", span = span_us, limit = SPAN_US_MAX)
            }
            SessionError::NoBytes => message!("session-no-bytes"),
            SessionError::Control(error) => error.to_message(),
        }
    }
}

impl fmt::Display for SessionError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.to_message().fmt(f)
    }
}

impl std::error::Error for SessionError {}

impl From<UnknownChoice> for SessionError {
    fn from(error: UnknownChoice) -> SessionError {
        SessionError::Knob(error)
    }
}

impl From<ControlError> for SessionError {
    fn from(error: ControlError) -> SessionError {
        SessionError::Control(error)
    }
}

impl From<ReplayDiverged> for SessionError {
    fn from(error: ReplayDiverged) -> SessionError {
        SessionError::Run(error.into())
    }
}

impl From<RunError> for SessionError {
    fn from(error: RunError) -> SessionError {
        SessionError::Run(error)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::basics::message::Language;

    #[test]
    fn a_diverged_replay_is_reported_in_chinese() {
        let error = SessionError::from(ReplayDiverged { ordinal: 7 });
        assert_eq!(error.to_string(), "the replay differs from its first run before event 7");
        assert_eq!(error.to_message().text(Language::Chinese), "重放在事件 7 之前与首次运行不一致");
    }
}
