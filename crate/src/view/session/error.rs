//! The errors of a session.

use std::fmt;

use crate::experiment::{ControlError, UnknownChoice};
use crate::sim::ReplayDiverged;
use crate::view::Unplayable;
use crate::view::action::SPAN_US_MAX;

#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum SessionError {
    /// The run is still warming up or replaying its journal.
    NotReady,
    Knob(UnknownChoice),
    /// A setting is invalid, or the cluster does not start.
    Run(Unplayable),
    UnknownBranch(u32),
    UnknownClient(String),
    /// No frame has this name, or no fault can affect it.
    UnknownFrame(String),
    SpanTooLong {
        span_us: u64,
    },
    /// The frame has no payload, or the partition has no leader.
    NoBytes,
    /// A control does not apply at the position, or exceeds a limit.
    Control(ControlError),
}

impl fmt::Display for SessionError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SessionError::NotReady => f.write_str("the run is not ready: call work() until it reports `ready`"),
            SessionError::Knob(error) => error.fmt(f),
            SessionError::Run(error) => error.fmt(f),
            SessionError::UnknownBranch(id) => write!(f, "there is no branch {id}: use an id from branches()"),
            SessionError::UnknownClient(name) => write!(f, "there is no client `{name}`"),
            SessionError::UnknownFrame(name) => write!(f, "this run has no frame `{name}` that a fault can affect"),
            SessionError::SpanTooLong { span_us } => {
                write!(f, "a frame fault of {span_us} µs is too long: the limit is {SPAN_US_MAX} µs")
            }
            SessionError::NoBytes => f.write_str("there are no bytes to show"),
            SessionError::Control(error) => error.fmt(f),
        }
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

impl From<Unplayable> for SessionError {
    fn from(error: Unplayable) -> SessionError {
        SessionError::Run(error)
    }
}

impl From<ReplayDiverged> for SessionError {
    fn from(error: ReplayDiverged) -> SessionError {
        SessionError::Run(error.into())
    }
}
