//! What a simulation must provide so that it can be replayed from a keyframe.

use super::trace::Trace;
use crate::basics::message::{Argument, Message, message};
use crate::protocol::node::Instant;

/// A world together with the runner of its programs.
///
/// It must be deterministic: the same steps and actions must lead to the same state, regardless of any cloning in
/// between.
pub trait Replayable: Clone {
    /// A user action.
    type Action: Clone + std::fmt::Debug;

    /// Executes exactly one event. Returns false if there are no more events.
    fn step(&mut self, trace: &mut dyn Trace) -> bool;

    /// Schedules an action at `at`, which must not precede the last event. It takes effect in later steps.
    fn act(&mut self, at: Instant, action: &Self::Action);

    /// The number of events so far.
    fn next_ordinal(&self) -> u64;
    fn now(&self) -> Instant;
    fn state_hash(&self) -> u64;

    /// Assigns subsequent events to this branch.
    fn set_branch(&mut self, branch: u32);
}

/// A replay reached a different state than the first execution. This is always a bug in the engine, not a user error.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ReplayDiverged {
    pub ordinal: u64,
}

impl Argument for ReplayDiverged {
    fn to_message(&self) -> Message {
        message!("replay-diverged", event = self.ordinal)
    }
}

impl std::fmt::Display for ReplayDiverged {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.to_message().fmt(f)
    }
}

impl std::error::Error for ReplayDiverged {}
