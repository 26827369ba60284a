//! Runs the program under test repeatedly on one set of input records: first without faults, then with one, and then
//! with two. Each run is a [`Trial`], and together they are a [`Round`].
//!
//! The trial without faults lists the program's steps, such as its sends and commits, at which the later trials inject
//! their faults. It also leaves snapshots of itself, so that a later trial can start right before its first fault.
//!
//! A check has several rounds, and the [`RoundKind`] says what each one is for. `planning.rs` chooses a round's faults,
//! and `backlog.rs` has what is special about the round with many more records.

mod backlog;
mod planning;
mod snapshots;

use std::sync::Arc;

use self::snapshots::Snapshots;
use super::early_commits::EarlyCommitCrashes;
use super::incidents::IncidentLog;
use super::pairs::PairSelector;
use super::points::FaultPoint;
use super::round_kind::RoundKind;
use super::trial::{Problem, Trial, TrialStatus};
use crate::lab::simulation::Lab;
use crate::presentation::history::error::RunError;
use crate::protocol::node::Rng;
use crate::simulator::experiment::exercise::{DataSet, Exercise, ExerciseFault};
use crate::simulator::experiment::{Experiment, KnobValue};
use crate::simulator::sim::NoTrace;

/// The phases of a round, in their order.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    WithoutFaults,
    SingleFaults,
    Pairs,
}

/// The results of the trial without faults, which later trials are compared with.
#[derive(Default)]
pub(super) struct Baseline {
    pub incidents: IncidentLog,
    /// Whether the program has exited by itself. Later trials then wait for its exit too.
    has_exited: bool,
    /// The most records that one `poll` has returned.
    largest_poll: usize,
}

/// Call [`Round::advance`] until the current trial ends, and then [`Round::start_next_trial`] for the next one.
pub(super) struct Round {
    pub kind: RoundKind,
    pub exercise: Arc<Exercise>,
    /// The experiment, with the reader's program.
    pub experiment: Arc<Experiment>,
    /// The name and the value of the experiment's parameter that selects these input records.
    pub knob_setting: Option<(String, KnobValue)>,
    /// The current trial.
    pub trial: Trial,
    /// The baseline is empty until the trial without faults has passed.
    pub baseline: Baseline,
    snapshots: Snapshots,
    /// The single faults that are still to be tried, the next one last.
    untried: Vec<FaultPoint>,
    /// Samples the pairs of faults to try after the single ones. Only the first round gives it any.
    pairs: PairSelector,
    /// The pairs that are tried last: a fault that makes the program commit an unfinished record, and then a crash.
    early_commit_crashes: EarlyCommitCrashes,
    /// Only a `Backlog` round sets this, if a requirement for its crashes does not fit its generated records.
    has_dropped_requirement: bool,
}

impl Round {
    pub(crate) fn new(data_set: DataSet, kind: RoundKind) -> Result<Round, RunError> {
        let DataSet { experiment, mut exercise, knob_setting } = data_set;
        // The search for data races disturbs the timing, so even a correct program could miss a requirement.
        if kind == RoundKind::Races {
            exercise.requirements.clear();
        }
        let experiment = Arc::new(experiment);
        let exercise = Arc::new(exercise);

        let mut lab = Lab::new(Arc::clone(&experiment), None).map_err(RunError::Config)?;
        lab.warm_up(&mut NoTrace).map_err(RunError::WarmUp)?;

        let trial = Trial::new(lab, Arc::clone(&exercise), kind.timing());
        Ok(Round::starting_with(trial, kind, experiment, exercise, knob_setting))
    }

    fn starting_with(
        trial: Trial,
        kind: RoundKind,
        experiment: Arc<Experiment>,
        exercise: Arc<Exercise>,
        knob_setting: Option<(String, KnobValue)>,
    ) -> Round {
        Round {
            pairs: PairSelector::new(Rng::new(experiment.seed).fork("checker")),
            early_commit_crashes: EarlyCommitCrashes::default(),
            snapshots: Snapshots::starting_with(trial.clone()),
            baseline: Baseline::default(),
            has_dropped_requirement: false,
            untried: Vec::new(),
            kind,
            exercise,
            experiment,
            knob_setting,
            trial,
        }
    }

    fn phase(&self) -> Phase {
        match self.trial.faults.len() {
            0 => Phase::WithoutFaults,
            1 => Phase::SingleFaults,
            _ => Phase::Pairs,
        }
    }

    /// Advances the current trial by one event.
    pub(crate) fn advance(&mut self) -> TrialStatus {
        self.pairs.count_event();
        let steps_before = self.trial.trace.steps.len();
        let status = self.trial.advance();

        let has_new_step = self.trial.trace.steps.len() > steps_before;
        if has_new_step && self.phase() == Phase::WithoutFaults {
            self.trial.trace.record_client_settings(&self.trial.lab);
            // A `Backlog` round has so few trials that further snapshots would not pay off.
            if self.kind != RoundKind::Backlog {
                self.snapshots.add_if_room(&self.trial);
            }
        }
        self.final_status(status)
    }

    /// Adjusts a trial's own status to the purpose of the round.
    fn final_status(&self, status: TrialStatus) -> TrialStatus {
        match status {
            TrialStatus::Running | TrialStatus::Failed(Problem::Race(_)) => status,
            // With the disturbed timing of the search for data races, no other problem proves a mistake.
            _ if self.kind == RoundKind::Races => TrialStatus::Passed,
            // A correct program may be unable to finish a backlog, so most problems there only make a check incomplete.
            TrialStatus::Failed(problem) if self.kind == RoundKind::Backlog => {
                TrialStatus::Failed(self.trial.unmet_or_unfinished_backlog(problem))
            }
            TrialStatus::Failed(_) => status,
            TrialStatus::Passed => self.passed_unless_incomplete(),
        }
    }

    /// The status of a trial that has found no problem. Its pass does not count if it has left something unchecked.
    fn passed_unless_incomplete(&self) -> TrialStatus {
        match self.dropped_requirement_gap().or_else(|| self.trial.coverage_gap()) {
            Some(gap) => TrialStatus::Failed(Problem::Incomplete(gap)),
            None => TrialStatus::Passed,
        }
    }

    /// Starts the trial with the next fault, or pair of faults, after the current trial has passed. Returns false if
    /// there is none. `priority_faults` are the kinds of fault to try before the others.
    pub(crate) fn start_next_trial(&mut self, priority_faults: &[ExerciseFault]) -> bool {
        match self.phase() {
            Phase::WithoutFaults => {
                self.plan_single_faults(priority_faults);
                self.record_baseline();
            }
            Phase::SingleFaults => self.plan_second_faults(),
            Phase::Pairs => {}
        }

        let Some(faults) = self.take_next_faults() else { return false };
        let snapshot = self.snapshots.last_before(&faults[0]);
        self.trial = snapshot.with_faults(faults, Arc::clone(&self.exercise), self.baseline.has_exited);
        true
    }

    fn record_baseline(&mut self) {
        self.baseline = Baseline {
            incidents: self.trial.trace.incidents.clone(),
            has_exited: self.trial.has_exited(),
            largest_poll: self.trial.trace.measurements.largest_poll,
        };
    }
}
