//! Stops a run whose programs use memory or statements without bound. Reading an experiment file rejects the excesses
//! that can be computed in advance, but cannot know how long a loop without a count runs.

use super::recorder::Recorder;
use crate::basics::message::{Message, message};

/// The most that the programs may send, print and store.
const BYTES_MAX: u64 = 1 << 30;
const STATEMENTS_MAX: u64 = 50_000_000;

/// The estimated memory for a record, a row or a response, in addition to its content.
pub(super) const ITEM_BYTES: usize = 256;
/// The estimated memory for a printed line, in addition to its text.
pub(super) const LINE_BYTES: usize = 64;

/// How many processed records and printed lines a run without an end keeps.
const RECENT_MAX: usize = 100;

/// How many old items a run without an end drops from a list of `len` items. The list grows to twice [`RECENT_MAX`]
/// before it is cut back, so that this seldom happens.
pub(super) fn surplus(len: usize) -> usize {
    if len > 2 * RECENT_MAX { len - RECENT_MAX } else { 0 }
}

/// What the programs had done at some point.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Usage {
    bytes: u64,
    statements: u64,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Limits {
    statements: u64,
    /// The client whose program ran last.
    client: usize,
    /// A program has entered an endless loop, so the run may be meant to have no end.
    may_be_endless: bool,
    is_stopped: bool,
}

impl Limits {
    pub(crate) fn statements(&self) -> u64 {
        self.statements
    }

    pub(crate) fn add_statement(&mut self, client: usize, is_endless: bool) {
        self.statements += 1;
        self.client = client;
        self.may_be_endless |= is_endless;
    }

    /// The usage to subtract before the limits are checked. In a run that may be endless it is all usage so far, so
    /// that only what the programs do in one tick is limited. In any other run it is zero.
    pub(crate) fn baseline(&self, recorder: &Recorder) -> Usage {
        if self.may_be_endless {
            Usage { bytes: recorder.bytes(), statements: self.statements }
        } else {
            Usage::default()
        }
    }

    /// Why the run must stop, if it must.
    pub(crate) fn exceeded(&self, baseline: Usage, recorder: &Recorder) -> Option<Message> {
        if recorder.bytes() - baseline.bytes > BYTES_MAX {
            Some(message!("runner-too-many-bytes"))
        } else if self.statements - baseline.statements > STATEMENTS_MAX {
            Some(message!("runner-too-many-statements"))
        } else {
            None
        }
    }

    /// Marks the run as stopped, and returns the client whose program ran last.
    pub(crate) fn stop(&mut self) -> usize {
        self.is_stopped = true;
        self.client
    }

    pub(crate) fn is_stopped(&self) -> bool {
        self.is_stopped
    }
}
