//! The result of checking a reader's program, and its summary: how many runs with which faults were tried.
//!
//! A check passes, fails, or is incomplete. An incomplete check has found no mistake, but was unable to try something.

use serde::Serialize;

use super::failure::CheckFailure;
use super::points::FaultPoint;
use super::round::Round;
use super::round_kind::RoundKind;
use super::variations::can_last_long;
use crate::basics::message::{Message, message};
use crate::simulator::experiment::KnobValue;
use crate::simulator::experiment::exercise::{DataSet, ExerciseFault};

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct Verdict {
    /// How many runs of which kinds were tried.
    pub(crate) summary: Message,
    #[serde(skip)]
    pub(crate) runs: RunCounts,
    /// The kinds of fault that were tried in full, and with which the program has not failed.
    survived: Vec<ExerciseFault>,
    /// The failing run, or the one that has made the check incomplete. It is absent if the program has passed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) failure: Option<CheckFailure>,
    /// Whether `failure` only tells what could not be tried, and proves no mistake.
    #[serde(skip)]
    pub(crate) is_incomplete: bool,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct RunCounts {
    pub without_faults: usize,
    /// The number of runs with each single kind of fault, in the order in which the kinds were tried.
    pub single: Vec<(ExerciseFault, usize)>,
    /// The number of runs with two faults.
    pub pairs: usize,
}

impl RunCounts {
    /// Counts a run that had these faults.
    pub(super) fn add(&mut self, faults: &[FaultPoint]) {
        match faults {
            [] => self.without_faults += 1,
            [point] => match self.single.iter_mut().find(|(fault, _)| *fault == point.kind) {
                Some((_, count)) => *count += 1,
                None => self.single.push((point.kind, 1)),
            },
            _ => self.pairs += 1,
        }
    }

    pub(crate) fn total(&self) -> usize {
        self.without_faults + self.single.iter().map(|(_, count)| count).sum::<usize>() + self.pairs
    }

    /// The kinds of fault that the check's first round has finished trying. `round` is the current one, so in a later
    /// round this is every kind that has had a run. If the last run has failed, the caller must exclude its kind.
    pub(super) fn survived(&self, round: &Round) -> impl Iterator<Item = ExerciseFault> {
        self.single
            .iter()
            .map(|(fault, _)| *fault)
            .filter(|fault| !round.is_first_round_still_trying(*fault))
    }

    /// Lists how many runs of each kind there were.
    fn describe_kinds(&self) -> Message {
        let mut kinds = vec![message!("check-runs-without-faults", count = self.without_faults)];
        for &(fault, count) in &self.single {
            kinds.push(message!("check-runs", count, fault = fault_phrase(fault)));
        }
        if self.pairs > 0 {
            kinds.push(message!("check-runs-pairs", count = self.pairs));
        }
        Message::list(kinds)
    }
}

impl Verdict {
    pub(super) fn failed(runs: &RunCounts, round: &Round, failure: CheckFailure) -> Verdict {
        // The failing run is the last one that was counted.
        let number = runs.total();
        let is_only_cause = |fault: &ExerciseFault| failure.faults == [*fault];
        let survived: Vec<_> = runs.survived(round).filter(|fault| !is_only_cause(fault)).collect();

        let summary = match (round.kind, &round.knob_setting) {
            (RoundKind::OtherSchedule, _) => message!("check-failed-schedule", number),
            (RoundKind::DueAutoCommit, _) => message!("check-failed-auto-commit", number),
            (RoundKind::RacingAutoCommit, _) => message!("check-failed-racing-commit", number),
            (RoundKind::Races, _) => message!("check-failed-races", number),
            (RoundKind::Backlog, _) => message!("check-failed-backlog", number),
            (RoundKind::OtherData, Some((_knob, value))) => message!("check-failed-data", number, data = label(value)),
            _ if survived.is_empty() => message!("check-failed", number),
            _ => message!(
                "check-failed-after",
                number,
                faults = Message::list(survived.iter().copied().map(fault_phrase).collect())
            ),
        };

        Verdict { summary, runs: runs.clone(), survived, failure: Some(failure), is_incomplete: false }
    }

    pub(super) fn incomplete(runs: &RunCounts, failure: CheckFailure) -> Verdict {
        let summary = message!("check-incomplete", count = runs.total());
        Verdict { summary, runs: runs.clone(), survived: Vec::new(), failure: Some(failure), is_incomplete: true }
    }

    pub(super) fn passed(runs: &RunCounts, data_sets: &[DataSet], uncaught: Option<Message>) -> Verdict {
        let mut summary = message!("check-passed", count = runs.total(), kinds = runs.describe_kinds());

        // A kind of fault has had no run if the program has no step that it can affect.
        let has_no_run = |fault: &ExerciseFault| runs.single.iter().all(|(tried, _)| tried != fault);
        let untried: Vec<_> = configured_faults(data_sets)
            .filter(has_no_run)
            .map(|fault| Message::verbatim(format!("`{}`", fault.name())))
            .collect();
        if !untried.is_empty() {
            summary = message!("check-passed-untried", passed = summary, faults = Message::list(untried));
        }
        if let Some(exception) = uncaught {
            summary = message!("check-passed-uncaught", passed = summary, exception);
        }

        Verdict {
            summary,
            runs: runs.clone(),
            survived: runs.single.iter().map(|(fault, _)| *fault).collect(),
            failure: None,
            is_incomplete: false,
        }
    }
}

/// The sentence that the page shows after an exercise's task. It names every kind of fault and every further data set.
pub(crate) fn describe_coverage(data_sets: &[DataSet]) -> Message {
    let kinds = configured_faults(data_sets)
        .map(fault_phrase)
        .chain([message!("check-delayed-threads")]);
    let mut sentence = message!("check-with", faults = Message::list(kinds.collect()));
    if configured_faults(data_sets).any(can_last_long) {
        sentence = message!("check-with-long", sentence);
    }

    let further_settings = data_sets
        .iter()
        .skip(1)
        .filter_map(|data_set| data_set.knob_setting.as_ref());
    for (_knob, value) in further_settings {
        sentence = message!("check-with-data", sentence, data = label(value));
    }
    sentence
}

/// The kinds of fault that any of the data sets has.
pub(crate) fn configured_faults(data_sets: &[DataSet]) -> impl Iterator<Item = ExerciseFault> {
    let all = ExerciseFault::ALL.into_iter().map(|(_, fault)| fault);
    all.filter(|fault| {
        data_sets
            .iter()
            .any(|data_set| data_set.exercise.faults.contains(fault))
    })
}

fn label(KnobValue { value, label }: &KnobValue) -> Message {
    match label.clone() {
        Some(text) => Message::translated(text.en, text.zh),
        None => Message::verbatim(value),
    }
}

fn fault_phrase(fault: ExerciseFault) -> Message {
    match fault {
        ExerciseFault::Crash => message!("check-a-crash"),
        ExerciseFault::LostResponse => message!("check-a-lost-response"),
        ExerciseFault::RetriableError => message!("check-a-retriable-error"),
        ExerciseFault::Reject => message!("check-a-reject"),
        ExerciseFault::Outage => message!("check-a-outage"),
        ExerciseFault::Hang => message!("check-a-hang"),
        ExerciseFault::Failover => message!("check-a-failover"),
        ExerciseFault::Rebalance => message!("check-a-rebalance"),
        ExerciseFault::Shutdown => message!("check-a-shutdown"),
        ExerciseFault::Slow => message!("check-a-slow"),
        ExerciseFault::Throw => message!("check-a-throw"),
        ExerciseFault::Pause => message!("check-a-pause"),
        ExerciseFault::Expiry => message!("check-a-expiry"),
    }
}
