//! An exercise: a Java program that the reader rewrites, the faults that it must survive, and what must hold afterwards.

use serde::{Deserialize, Serialize};

use super::Text;
use crate::node::Duration;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Exercise {
    /// Its Java is the starter.
    pub client: String,
    pub task: Text,
    pub hints: Vec<Text>,
    /// Java that passes. May be empty.
    pub solution: String,
    pub explanation: Text,
    /// In the order in which they are tried.
    pub faults: Vec<ExerciseFault>,
    /// The first that is not met is reported.
    pub requirements: Vec<Requirement>,
}

/// `docs/embed/exercises.md` says where each is injected.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum ExerciseFault {
    Crash,
    LostResponse,
    RetriableError,
    Reject,
    Outage,
    Hang,
    Failover,
    Rebalance,
}

impl ExerciseFault {
    pub const ALL: [(&str, ExerciseFault); 8] = [
        ("crash", ExerciseFault::Crash),
        ("lost-response", ExerciseFault::LostResponse),
        ("retriable-error", ExerciseFault::RetriableError),
        ("reject", ExerciseFault::Reject),
        ("outage", ExerciseFault::Outage),
        ("hang", ExerciseFault::Hang),
        ("failover", ExerciseFault::Failover),
        ("rebalance", ExerciseFault::Rebalance),
    ];

    /// Whether it changes the cluster or the group so much that a run has at most one.
    pub fn is_once_in_a_run(self) -> bool {
        matches!(self, Self::Outage | Self::Failover | Self::Rebalance)
    }

    /// A hang is two faults already: it ends in a crash.
    pub fn is_paired(self) -> bool {
        self != Self::Hang
    }

    pub fn name(self) -> &'static str {
        Self::ALL[self as usize].0
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Requirement {
    pub condition: Condition,
    /// What the reader is told if it is not met. [`ITEM`] stands for the offending item or number.
    pub text: Text,
    /// It applies only to the run without faults.
    pub without_faults: bool,
}

pub(crate) const ITEM: &str = "{item}";

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Condition {
    AllIn {
        items: Items,
        within: Items,
    },
    NoneIn {
        items: Items,
        within: Items,
    },
    NoDuplicates(Items),
    /// One partition has them all, and their first copies are in this order.
    InOrder {
        items: Items,
        topic: String,
    },
    /// The group's committed offsets are past every record.
    Committed {
        group: String,
        topic: String,
    },
    /// The longest time from the return of a poll to the next call.
    PollsWithin(Duration),
    /// The most records that a process has polled and not handled.
    UnhandledAtMost(usize),
    /// At some time a process handles this many records at once.
    ParallelAtLeast(usize),
}

/// Strings from any of these sources, one after the other.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Items {
    pub values: Vec<String>,
    /// The values that a `read_committed` consumer gets.
    pub topic: Option<String>,
    /// The keys of the committed rows.
    pub table: Option<String>,
    /// The values of the records that `handle` has finished.
    pub handled: bool,
    /// The values of the program's sends that succeeded.
    pub acknowledged: bool,
}
