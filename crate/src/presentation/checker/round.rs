//! Runs the program under test repeatedly on one set of input records: first without faults, then with one, and then
//! with two. Each run is a [`Trial`], and together they are a [`Round`].
//!
//! The trial without faults lists the program's steps, such as its sends and commits, at which the later trials inject
//! their faults. It also leaves snapshots of itself, so that a later trial can start right before its first fault.
//!
//! A check has several rounds. The [`RoundKind`] decides which faults each one tries. An *early commit* is the commit
//! of a record that the program has not finished, so that a crash then loses the record.
//!
//! | kind of round | one fault | two faults |
//! |---|---|---|
//! | `First` | all | a sample of all pairs, and a fault followed by a crash after an early commit |
//! | other input or timing, such as `OtherData` | fewer | only a fault followed by a crash after an early commit |
//! | `Races`, which fails only on a data race | a few | none |
//! | `Backlog`, with many more records | only crashes after an early commit | none |

use std::sync::Arc;

use super::early_commits::EarlyCommitCrashes;
use super::incidents::IncidentLog;
use super::pairs::PairSelector;
use super::points::FaultPoint;
use super::requirements::first_unmet;
use super::round_kind::RoundKind;
use super::step::Step;
use super::trial::{BacklogStart, CoverageGap, Problem, Trial, TrialStatus};
use super::variations::points_for_settings;
use crate::basics::sorting::SharedSort;
use crate::lab::simulation::Lab;
use crate::presentation::history::error::RunError;
use crate::protocol::node::Rng;
use crate::simulator::experiment::exercise::{DataSet, Exercise, ExerciseFault, Requirement};
use crate::simulator::experiment::{Experiment, KnobValue};
use crate::simulator::sim::NoTrace;

/// How many points of each kind of fault are tried before the others. Most programs that fail with a kind of fault do
/// so at one of its first points.
const EARLY_POINTS: usize = 2;
const SNAPSHOTS_MAX: usize = 32;
/// No snapshot is taken while the programs' state is larger than this. Trials then start from an earlier snapshot.
const SNAPSHOT_BYTES_MAX: usize = 4 << 20;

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
    /// Copies of the trial without faults, oldest first.
    snapshots: Vec<Trial>,
    /// The single faults that are still to be tried, the next one last.
    untried: Vec<FaultPoint>,
    /// Samples the pairs of faults to try after the single ones. Only the first round gives it any.
    pairs: PairSelector,
    /// The pairs that are tried last: a fault that leads the program to an early commit, and a crash after that commit.
    early_commit_crashes: EarlyCommitCrashes,
    /// Whether this is a `Backlog` round that cannot evaluate a requirement which its crashes should meet, because the
    /// added records violate it even without a fault.
    has_dropped_backlog_requirement: bool,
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

    /// The round that continues the trial without faults, which has just passed, with a backlog of many more records.
    /// Returns `None` if a backlog cannot show a mistake.
    pub(crate) fn with_backlog(&self) -> Option<Round> {
        if !self.exercise.faults.contains(&ExerciseFault::Crash) {
            return None;
        }

        let BacklogStart { trial, exercise_for_faults } = self.trial.with_backlog()?;
        let experiment = Arc::clone(&self.experiment);
        let exercise = Arc::new(exercise_for_faults);
        Some(Round::starting_with(trial, RoundKind::Backlog, experiment, exercise, self.knob_setting.clone()))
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
            snapshots: vec![trial.clone()],
            baseline: Baseline::default(),
            has_dropped_backlog_requirement: false,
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

    /// Estimates how many trials remain, including the current one and those of `later_rounds` further rounds.
    #[cfg(target_arch = "wasm32")]
    pub fn trials_left(&self, later_rounds: usize) -> usize {
        let faults = self.exercise.faults.iter();
        let estimated_singles: usize = faults.map(|fault| RoundKind::OtherData.points_max(*fault)).sum();
        // A round also has its trial without faults.
        let trials_per_later_round = 1 + estimated_singles;

        // This round's single faults are not listed until its trial without faults has passed.
        let singles = if self.phase() == Phase::WithoutFaults { estimated_singles } else { self.untried.len() };
        let pairs = if self.kind == RoundKind::First { self.pairs.remaining() } else { 0 };
        1 + singles + pairs + self.early_commit_crashes.remaining() + later_rounds * trials_per_later_round
    }

    /// Whether this is the first round, and it has yet to pass a trial whose only fault is of this kind.
    pub(crate) fn has_trials_left_with(&self, fault: ExerciseFault) -> bool {
        if self.kind != RoundKind::First {
            return false;
        }

        let is_running = matches!(self.trial.faults.as_slice(), [only] if only.kind == fault);
        is_running || self.untried.iter().any(|point| point.kind == fault)
    }

    /// Advances the current trial by one event.
    pub(crate) fn advance(&mut self) -> TrialStatus {
        self.pairs.count_event();
        let steps_before = self.trial.trace.steps.len();
        let status = self.trial.advance();

        let has_new_step = self.trial.trace.steps.len() > steps_before;
        if has_new_step && self.phase() == Phase::WithoutFaults {
            self.trial.trace.record_client_settings(&self.trial.lab);
            self.take_snapshot();
        }
        self.final_status(status)
    }

    /// Adjusts a trial's own status to the purpose of the round.
    fn final_status(&self, status: TrialStatus) -> TrialStatus {
        match status {
            TrialStatus::Running | TrialStatus::Failed(Problem::Race(_)) => status,
            // With the disturbed timing of the search for data races, no other problem proves a mistake.
            _ if self.kind == RoundKind::Races => TrialStatus::Passed,
            TrialStatus::Failed(problem) => TrialStatus::Failed(self.trial.downgrade_backlog_problem(problem)),
            // A pass does not count if the trial has left something unchecked.
            TrialStatus::Passed => match self.coverage_gap() {
                Some(gap) => TrialStatus::Failed(Problem::Incomplete(gap)),
                None => TrialStatus::Passed,
            },
        }
    }

    fn coverage_gap(&self) -> Option<CoverageGap> {
        // A `Backlog` round drops requirements after its trial without faults, and all its later trials are crashes
        // after an early commit. So this trial may have lost a record, which only a dropped requirement would show.
        if self.has_dropped_backlog_requirement {
            return Some(CoverageGap::BacklogRequirementDropped);
        }
        self.trial.coverage_gap()
    }

    fn take_snapshot(&mut self) {
        // The round with a backlog has so few trials that further snapshots would not pay off.
        let has_room = self.kind != RoundKind::Backlog && self.snapshots.len() < SNAPSHOTS_MAX;
        if has_room && self.trial.lab.programs().clone_bytes() <= SNAPSHOT_BYTES_MAX {
            self.snapshots.push(self.trial.clone());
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
        let snapshot = self.snapshot_before(&faults[0]);
        self.trial = snapshot.with_faults(faults, Arc::clone(&self.exercise), self.baseline.has_exited);
        true
    }

    /// The faults of the next trial, the earlier one first.
    fn take_next_faults(&mut self) -> Option<Vec<FaultPoint>> {
        if let Some(single) = self.untried.pop() {
            return Some(vec![single]);
        }
        self.pairs
            .take_next()
            .or_else(|| self.early_commit_crashes.take_next())
    }

    /// The last snapshot before the fault begins, or else the round's first snapshot.
    fn snapshot_before(&self, fault: &FaultPoint) -> &Trial {
        let earlier_count = self
            .snapshots
            .partition_point(|snapshot| snapshot.now() < fault.diverges_after());
        &self.snapshots[earlier_count.saturating_sub(1)]
    }

    /// The points at which each of the exercise's kinds of fault can be injected, given the current trial's steps.
    fn injectable_points(&self, steps: &Arc<[Step]>) -> Vec<FaultPoint> {
        let all = self
            .exercise
            .faults
            .iter()
            .flat_map(|fault| self.kind.select_points(*fault, steps));
        all.filter(|point| self.trial.can_inject(point)).collect()
    }

    /// Lists the faults to try alone, after the trial without faults has passed.
    fn plan_single_faults(&mut self, priority_faults: &[ExerciseFault]) {
        let steps = self.trial.trace.steps.as_slice().into();
        let mut points = self.injectable_points(&steps);
        if self.kind == RoundKind::First {
            // Some faults depend on the clients' settings, such as an outage that outlasts `delivery.timeout.ms`.
            points.extend(points_for_settings(&points, &self.trial.trace));
        }
        self.untried = sort_by_priority(points, priority_faults);
        self.untried.reverse();

        if self.kind == RoundKind::Backlog {
            // The steps before the backlog have had their crashes in an earlier round.
            let backlog_start = self.snapshots[0].now();
            self.untried.retain(|point| point.diverges_after() > backlog_start);
            self.drop_requirements_unmet_by_backlog();
        }
    }

    /// Drops the requirements that the backlog violates even without a fault. Those hold only for the exercise's own
    /// records, such as a count of them.
    fn drop_requirements_unmet_by_backlog(&mut self) {
        let Trial { lab, trace, .. } = &self.trial;
        let requirements = &mut Arc::make_mut(&mut self.exercise).requirements;
        let is_unmet =
            |requirement: &mut Requirement| first_unmet(std::iter::once(&*requirement), lab, trace).is_some();
        for dropped in requirements.extract_if(.., is_unmet) {
            let applies_after_crash = !dropped.without_faults.contains(&ExerciseFault::Crash);
            self.has_dropped_backlog_requirement |= applies_after_crash;
        }
    }

    fn record_baseline(&mut self) {
        self.baseline = Baseline {
            incidents: self.trial.trace.incidents.clone(),
            has_exited: self.trial.has_exited(),
            largest_poll: self.trial.trace.measurements.largest_poll,
        };
    }

    /// Lists the faults that could follow the current trial's only fault, after that trial has passed.
    fn plan_second_faults(&mut self) {
        let first = &self.trial.faults[0];
        let steps = self.trial.trace.steps.as_slice().into();

        if self.kind == RoundKind::First && first.can_be_paired() {
            let points = self.injectable_points(&steps);
            let has_larger_poll = self.trial.trace.measurements.largest_poll > self.baseline.largest_poll;
            self.pairs.add_first_fault(first, points.into_iter(), has_larger_poll);
        }

        // Every kind of round is ordinary, except for `Races` and `Backlog`.
        if self.kind.is_ordinary() && self.exercise.faults.contains(&ExerciseFault::Crash) {
            self.early_commit_crashes.add_after(first, &steps);
        }
    }
}

/// Sorts the points into the order in which they are tried. `points` are grouped by their kind of fault.
///
/// The kinds in `priority_faults` come first, in that order. Of the other kinds, the first `EARLY_POINTS` of each come
/// before the rest. Crashes find most mistakes, so all of them count as early.
fn sort_by_priority(points: Vec<FaultPoint>, priority_faults: &[ExerciseFault]) -> Vec<FaultPoint> {
    let kinds = points.chunk_by(|one, other| one.kind == other.kind);
    let mut numbered = Vec::from_iter(kinds.flat_map(|kind| kind.iter().enumerate()));

    numbered.shared_sort_by_key(|(index_in_kind, point)| {
        let rank = priority_faults
            .iter()
            .position(|fault| *fault == point.kind)
            .unwrap_or(priority_faults.len());
        // An outage that is extended until a send expires comes last, so that the plain outage is reported for a
        // program that fails with both.
        let is_extended = point.is_extended_to_expiry();
        let is_beyond_early_points = *index_in_kind >= EARLY_POINTS && point.kind != ExerciseFault::Crash;
        // `false` sorts before `true`.
        (rank, is_extended, is_beyond_early_points)
    });

    numbered.into_iter().map(|(_, point)| point.clone()).collect()
}
