//! An exercise: a Java program that the reader rewrites, the faults that it must survive, and what must hold
//! afterwards.

use serde::{Deserialize, Serialize};

use super::{Experiment, KnobValue, Lesson, Text, Variant};
use crate::protocol::node::Duration;

/// How long a long fault lasts. It outlasts a program that waits for a minute, but ends before a producer's default
/// `delivery.timeout.ms` expires.
pub(crate) const LONG_FAULT_DURATION: Duration = Duration::from_ms(65_000);
/// The most times that a fault makes the same call or request fail. A program with a retry limit gives up earlier.
pub(crate) const FAILURES_MAX: u32 = 120;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Exercise {
    /// The client whose Java program is the starter code.
    pub client: String,
    pub task: Text,
    pub hints: Vec<Text>,
    /// Java that passes. May be empty.
    pub solution: String,
    pub explanation: Text,
    /// The faults that the program must survive, in the order in which they are tried.
    pub faults: Vec<ExerciseFault>,
    /// The knob whose values are the data sets. A check tries all of them.
    pub data_sets: Option<String>,
    /// What must hold after a run. The first requirement that is not met is reported.
    pub requirements: Vec<Requirement>,
}

/// A variant with which an exercise is checked.
#[derive(Clone)]
pub(crate) struct DataSet {
    pub experiment: Experiment,
    pub exercise: Exercise,
    /// The knob and the value that select this data set. `None` if the exercise has no other data set.
    pub knob_setting: Option<(String, KnobValue)>,
}

impl Lesson {
    /// The data sets of the exercise in `variant`, or none if it has no exercise. Other knobs keep their values.
    pub(crate) fn data_sets(&self, variant: &Variant) -> Vec<DataSet> {
        let Some(knob) = self.knobs.iter().find(|knob| variant.selects_data_set(&knob.name)) else {
            return Vec::from_iter(variant.data_set(None));
        };

        let mut data_sets = Vec::new();
        for value in &knob.values {
            let mut choices = variant.choices.clone();
            choices.insert(knob.name.clone(), value.value.clone());
            if let Ok(chosen) = self.variant(&choices) {
                data_sets.extend(chosen.data_set(Some((knob.name.clone(), value.clone()))));
            }
        }
        data_sets
    }
}

impl Variant {
    /// This variant as a data set that `choice` selects. `None` if it has no exercise.
    fn data_set(&self, choice: Option<(String, KnobValue)>) -> Option<DataSet> {
        let exercise = self.presentation.exercise.clone()?;
        Some(DataSet { experiment: self.experiment.clone(), exercise, knob_setting: choice })
    }

    pub(crate) fn selects_data_set(&self, knob: &str) -> bool {
        self.presentation
            .exercise
            .as_ref()
            .is_some_and(|exercise| exercise.data_sets.as_deref() == Some(knob))
    }
}

/// A kind of fault that an exercise's checker injects. `docs/reference/exercises.md` says where.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum ExerciseFault {
    Crash,
    LostResponse,
    RetriableError,
    Reject,
    Outage,
    Hang,
    Failover,
    Rebalance,
    Shutdown,
    Slow,
    Throw,
    Pause,
    Expiry,
}

impl ExerciseFault {
    pub(crate) const ALL: [(&str, ExerciseFault); 13] = [
        ("crash", ExerciseFault::Crash),
        ("lost-response", ExerciseFault::LostResponse),
        ("retriable-error", ExerciseFault::RetriableError),
        ("reject", ExerciseFault::Reject),
        ("outage", ExerciseFault::Outage),
        ("hang", ExerciseFault::Hang),
        ("failover", ExerciseFault::Failover),
        ("rebalance", ExerciseFault::Rebalance),
        ("shutdown", ExerciseFault::Shutdown),
        ("slow", ExerciseFault::Slow),
        ("throw", ExerciseFault::Throw),
        ("pause", ExerciseFault::Pause),
        ("expiry", ExerciseFault::Expiry),
    ];

    /// Whether a run has this fault at most once, because it changes the cluster or the group so much.
    pub(crate) fn is_once_in_a_run(self) -> bool {
        matches!(self, Self::Outage | Self::Failover | Self::Rebalance | Self::Shutdown | Self::Pause | Self::Expiry)
    }

    /// Whether the checker combines this fault with a second one.
    ///
    /// A hang ends in a crash and a pause starts a second instance, so each is two faults already. An expiry takes too
    /// long.
    pub(crate) fn can_be_paired(self) -> bool {
        !matches!(self, Self::Hang | Self::Pause | Self::Expiry)
    }

    /// The longest time that the fault lasts, or zero if it is over at once.
    pub(crate) fn duration_max(self) -> Duration {
        match self {
            Self::Reject | Self::Outage | Self::Hang | Self::Slow | Self::Throw | Self::Pause => LONG_FAULT_DURATION,
            Self::Expiry => LONG_FAULT_DURATION + LONG_FAULT_DURATION,
            _ => Duration::ZERO,
        }
    }

    pub(crate) fn is_long(self) -> bool {
        self.duration_max() > Duration::ZERO
    }

    pub(crate) fn name(self) -> &'static str {
        Self::ALL[self as usize].0
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Requirement {
    pub condition: Condition,
    /// The message for the reader if the condition is not met. [`ITEM`] stands for the offending item or number.
    pub text: Text,
    /// The requirement does not apply to a run with one of these faults.
    pub without_faults: Vec<ExerciseFault>,
    /// The requirement does not apply if the program has ever exited with an error.
    pub unless_error: bool,
}

/// The placeholder in a requirement's text for the item or number that violates it.
pub(crate) const ITEM: &str = "{item}";

/// What a requirement checks after a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Condition {
    /// Each of `items` is also in `within`.
    AllIn {
        items: Items,
        within: Items,
    },
    /// None of `items` is in `within`.
    NoneIn {
        items: Items,
        within: Items,
    },
    NoDuplicates(Items),
    /// One partition of the topic has all the items, and their first copies are in this order.
    InOrder {
        items: Items,
        topic: String,
    },
    /// The group's committed offsets are past every record.
    Committed {
        group: String,
        topic: String,
    },
    /// At most this time passes between the return of a poll and the next call.
    PollsWithin(Duration),
    /// A process never has more than this many records that it has polled and not yet handled.
    UnhandledAtMost(usize),
    /// At some time, a process handles at least this many records at once.
    ParallelAtLeast(usize),
    /// The table has one row with this key, and it has this value.
    Row {
        table: String,
        key: String,
        value: String,
    },
    /// Each record of `topic` has the value, the key and at least the headers of a record of `from`.
    Copies {
        topic: String,
        from: String,
    },
}

/// A list of strings that a requirement checks. It is the concatenation of the strings from each source below.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Items {
    /// Literal strings.
    pub values: Vec<String>,
    /// The record values that a `read_committed` consumer gets from these topics.
    pub topics: Vec<String>,
    /// The keys of the committed rows of these tables.
    pub tables: Vec<String>,
    /// Whether to include the values of the records that `handle` has finished.
    pub handled: bool,
    /// Whether to include the values of the program's sends that succeeded.
    pub acknowledged: bool,
}
