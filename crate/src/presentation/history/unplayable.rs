//! The errors of a run. [`Unplayable`] is the form that the released API returns, and [`RunError`] the internal one.

use crate::experiment::{BadConfig, InvalidConfig};
use crate::lab::WarmUpError;
use crate::message::{Argument, Message, message};
use crate::sim::ReplayDiverged;

/// Why an experiment cannot be opened, or a position not be reached.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Unplayable {
    Config(BadConfig),
    /// The cluster did not complete its startup.
    Cold(WarmUpError),
    /// A replay differs from the first run, which is a defect of the engine.
    Astray(ReplayDiverged),
}

impl Argument for Unplayable {
    fn to_message(&self) -> Message {
        let error = match self {
            Unplayable::Config(BadConfig { of, why }) => RunError::Config(InvalidConfig::new(of, why.to_message())),
            Unplayable::Cold(WarmUpError(why)) => RunError::WarmUp(why.to_message()),
            Unplayable::Astray(error) => RunError::Diverged(*error),
        };
        error.to_message()
    }
}

impl std::fmt::Display for Unplayable {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.to_message().fmt(f)
    }
}

impl std::error::Error for Unplayable {}

impl From<ReplayDiverged> for Unplayable {
    fn from(diverged: ReplayDiverged) -> Unplayable {
        Unplayable::Astray(diverged)
    }
}

/// [`Unplayable`] with its text in every language.
#[derive(Debug)]
pub(crate) enum RunError {
    Config(InvalidConfig),
    /// The reason why the cluster did not warm up.
    WarmUp(Message),
    Diverged(ReplayDiverged),
}

impl Argument for RunError {
    fn to_message(&self) -> Message {
        match self {
            RunError::Config(error) => error.to_message(),
            RunError::WarmUp(why) => message!("warm-up-failed", why),
            RunError::Diverged(error) => error.to_message(),
        }
    }
}

impl From<ReplayDiverged> for RunError {
    fn from(diverged: ReplayDiverged) -> RunError {
        RunError::Diverged(diverged)
    }
}

impl From<RunError> for Unplayable {
    fn from(error: RunError) -> Unplayable {
        match error {
            RunError::Config(error) => Unplayable::Config(error.into()),
            RunError::WarmUp(reason) => Unplayable::Cold(WarmUpError(reason.to_string())),
            RunError::Diverged(error) => Unplayable::Astray(error),
        }
    }
}
