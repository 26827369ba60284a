//! An exercise: a Java program that the reader rewrites, the faults that it must survive, and what must hold afterwards.

use serde::{Deserialize, Serialize};

use super::{Experiment, KnobValue, Lesson, Text, Variant};
use crate::node::Duration;

/// Longer than a program's own wait of a minute, and shorter than a producer's default `delivery.timeout.ms`.
pub(crate) const LONG_FAULT: Duration = Duration::from_ms(65_000);
/// How often a repeated call or request fails. It is more than the attempts after which programs give up.
pub(crate) const FAILURES_MAX: u32 = 120;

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
    /// The knob whose values are the data sets. A check tries all of them.
    pub data_sets: Option<String>,
    /// The first that is not met is reported.
    pub requirements: Vec<Requirement>,
}

/// A variant with which an exercise is checked.
#[derive(Clone)]
pub(crate) struct DataSet {
    pub experiment: Experiment,
    pub exercise: Exercise,
    /// The knob and its value. `None` if the exercise has only this one.
    pub choice: Option<(String, KnobValue)>,
}

impl Lesson {
    /// The other knobs keep the values of `variant`. Empty if that has no exercise.
    pub(crate) fn data_sets(&self, variant: &Variant) -> Vec<DataSet> {
        let data_set = |variant: &Variant, choice| {
            Some(DataSet {
                experiment: variant.experiment.clone(),
                exercise: variant.presentation.exercise.clone()?,
                choice,
            })
        };
        let Some(knob) = self.knobs.iter().find(|knob| variant.selects_data_set(&knob.name)) else {
            return Vec::from_iter(data_set(variant, None));
        };
        let with = |value: &KnobValue| {
            let mut choices = variant.choices.clone();
            choices.insert(knob.name.clone(), value.value.clone());
            data_set(self.variant(&choices).ok()?, Some((knob.name.clone(), value.clone())))
        };
        knob.values.iter().filter_map(with).collect()
    }
}

impl Variant {
    pub(crate) fn selects_data_set(&self, knob: &str) -> bool {
        self.presentation
            .exercise
            .as_ref()
            .is_some_and(|exercise| exercise.data_sets.as_deref() == Some(knob))
    }
}

/// `docs/reference/exercises.md` says where each is injected.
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
    pub const ALL: [(&str, ExerciseFault); 13] = [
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

    /// Whether it changes the cluster or the group so much that a run has at most one.
    pub fn is_once_in_a_run(self) -> bool {
        matches!(self, Self::Outage | Self::Failover | Self::Rebalance | Self::Shutdown | Self::Pause | Self::Expiry)
    }

    /// A hang is two faults already: it ends in a crash. So is a pause, which starts a second instance. An
    /// expiry takes too long.
    pub fn is_paired(self) -> bool {
        !matches!(self, Self::Hang | Self::Pause | Self::Expiry)
    }

    /// The longest that it lasts, or zero if it is over at once.
    pub fn duration_max(self) -> Duration {
        match self {
            Self::Reject | Self::Outage | Self::Hang | Self::Slow | Self::Throw | Self::Pause => LONG_FAULT,
            Self::Expiry => LONG_FAULT + LONG_FAULT,
            _ => Duration::ZERO,
        }
    }

    pub fn is_long(self) -> bool {
        self.duration_max() > Duration::ZERO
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
    /// It does not apply to a run with one of these.
    pub without_faults: Vec<ExerciseFault>,
    /// It does not apply if the program has ever exited with an error.
    pub unless_error: bool,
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

/// Strings from any of these sources, one after the other.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Items {
    pub values: Vec<String>,
    /// The values that a `read_committed` consumer gets.
    pub topics: Vec<String>,
    /// The keys of the committed rows.
    pub tables: Vec<String>,
    /// The values of the records that `handle` has finished.
    pub handled: bool,
    /// The values of the program's sends that succeeded.
    pub acknowledged: bool,
}
