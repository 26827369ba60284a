//! The interface between a node (a server or a client) and the shell that drives it.
//!
//! A [`Node`] owns no socket, clock, thread or source of randomness. The shell delivers one [`Input`] at a time and
//! executes the resulting [`Effect`]s in order. The simulator does so on a virtual clock, and `native` on real sockets
//! and files. A node behaves the same in both.

mod admin;
mod call;
mod console;
mod effect;
mod group;
mod input;
mod note;
mod observation;
mod outbox;
pub(crate) mod pattern;
mod raw;
pub(crate) mod re2;
mod results;
mod rng;
mod rule;
mod share;
mod time;
mod tool_note;

pub use admin::*;
pub use call::*;
pub use console::{ConsoleInput, ConsoleOutput};
pub use effect::*;
pub use group::*;
pub use input::*;
pub use note::*;
pub(crate) use observation::{Observation, ObservedRecord};
pub use outbox::Outbox;
pub(crate) use raw::records as raw_records;
pub use raw::{RawDomain, RawField, RawProduce, RawResponse};
pub use results::*;
pub use rng::Rng;
pub(crate) use rule::{Invariant, Rule, RuleText, Rules};
pub use share::{AcknowledgeType, RecordState, ShareTransition, TransitionCause};
pub use time::*;
pub(crate) use tool_note::ToolNote;

/// A state machine that a shell drives.
pub trait Node {
    /// Handles one input, and appends its effects to `out` in execution order.
    ///
    /// Never blocks, and never panics on data from a peer.
    fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>);

    /// The time at which the node next needs an [`Input::Tick`]. Spurious ticks are harmless.
    fn next_timeout(&self) -> Option<Instant>;
}
