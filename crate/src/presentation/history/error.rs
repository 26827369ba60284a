//! Errors from starting a run of an experiment, or from seeking in it.

use crate::basics::message::{Argument, Message};
use crate::lab::simulation::WarmUpError;
use crate::simulator::experiment::BadConfig;
use crate::simulator::sim::ReplayDiverged;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RunError {
    Config(BadConfig),
    /// The cluster's startup, before the experiment's programs begin, has failed.
    WarmUp(WarmUpError),
    /// A replay differs from the first run, which is a defect of the engine.
    Diverged(ReplayDiverged),
}

impl Argument for RunError {
    fn to_message(&self) -> Message {
        match self {
            RunError::Config(error) => error.to_message(),
            RunError::WarmUp(error) => error.to_message(),
            RunError::Diverged(error) => error.to_message(),
        }
    }
}

impl From<ReplayDiverged> for RunError {
    fn from(diverged: ReplayDiverged) -> RunError {
        RunError::Diverged(diverged)
    }
}
