//! The errors of a run.

use crate::experiment::BadConfig;
use crate::lab::WarmUpError;
use crate::sim::ReplayDiverged;

/// Why an experiment cannot be opened, or a position not be reached.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Unplayable {
    Config(BadConfig),
    Cold(WarmUpError),
    /// A defect of the engine.
    Astray(ReplayDiverged),
}

impl std::fmt::Display for Unplayable {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Unplayable::Config(error) => error.fmt(f),
            Unplayable::Cold(error) => error.fmt(f),
            Unplayable::Astray(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for Unplayable {}

impl From<ReplayDiverged> for Unplayable {
    fn from(diverged: ReplayDiverged) -> Unplayable {
        Unplayable::Astray(diverged)
    }
}
