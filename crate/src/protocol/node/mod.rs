//! The interface between a node (a server or a client) and the shell that drives it.
//!
//! A [`Node`] owns no socket, clock, thread or source of randomness. The shell delivers one [`Input`] at a time and
//! executes the resulting [`Effect`]s in order. The simulator does so on a virtual clock, and `native` on real sockets
//! and files. A node behaves the same in both.

mod call;
mod console;
mod effect;
mod extended;
mod group;
mod input;
mod note;
mod observation;
mod outbox;
pub(crate) mod pattern;
mod raw;
pub(crate) mod re2;
mod rng;
mod rule;
mod share;
mod time;
mod tool_note;

pub use call::*;
#[doc(hidden)]
pub use console::{ConsoleInput, ConsoleOutput};
pub use effect::*;
#[doc(hidden)]
pub use extended::*;
pub use group::*;
pub use input::*;
pub use note::*;
#[doc(hidden)]
pub use observation::{Observation, ObservedRecord};
#[doc(hidden)]
pub use outbox::Outbox;
#[doc(hidden)]
pub use raw::{RawDomain, RawField, RawProduce, RawResponse, records as raw_records};
pub use rng::Rng;
#[doc(hidden)]
pub use rule::{Invariant, Rule, RuleText, Rules};
#[doc(hidden)]
pub use share::{AcknowledgeType, RecordState, ShareTransition, TransitionCause};
pub use time::*;
#[doc(hidden)]
pub use tool_note::ToolNote;

#[doc(hidden)]
pub use self::RawResponse as RawAnswer;

/// A state machine that a shell drives.
pub trait Node {
    /// Handles one input, and appends its effects to `out` in execution order.
    ///
    /// Never blocks, and never panics on data from a peer.
    fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>);

    /// The time at which the node next needs an [`Input::Tick`]. Spurious ticks are harmless.
    fn next_timeout(&self) -> Option<Instant>;
}
