//! A *round*: the runs with one *data set*, which is one of an exercise's inputs, and one timing of threads and
//! automatic commits. A *step* is something that the program does which a fault can interrupt, such as a send.
//!
//! A round has three phases. The number of faults in its current run tells which [`Phase`] it is in.
//!
//! 1. The run without faults lists the program's steps, and leaves *keyframes*, which are copies of that run.
//! 2. Each *point*, which is a fault at a step, gets a run that branches from the last keyframe before it.
//! 3. Pairs of faults follow (see `pairs`). The first round of a check tries a sample of all pairs. Every round tries
//!    the pairs that end in a crash after an early commit, which is a commit of a record that is not finished.
//!
//! The round with a backlog differs. It continues the run without faults of another round with many more records, and
//! its only faults are crashes after an early commit.
//!
//! The round that searches for data races holds threads for so long that a correct program may miss a timeout. So it
//! has no requirements, and only a race fails one of its runs.

use std::sync::Arc;

use super::history::IncidentLog;
use super::pairs::Pairs;
use super::points::{FaultPoint, POINTS_MAX, points, points_for_settings, sample};
use super::requirements::first_unmet;
use super::step::Step;
use super::trial::{CoverageGap, Problem, Trial, TrialStatus};
use crate::basics::sorting::SharedSort;
use crate::lab::simulation::Lab;
use crate::presentation::history::error::RunError;
use crate::protocol::node::Rng;
use crate::simulator::experiment::exercise::{DataSet, Exercise, ExerciseFault, Requirement};
use crate::simulator::experiment::{Experiment, JavaFault, KnobValue};
use crate::simulator::sim::NoTrace;

/// How many points a kind of fault has in each round after the first, if the fault is over at once, as a crash is.
const LATER_POINTS_MAX: usize = 9;
/// The same for a fault that lasts, such as an outage. Its runs take longer to simulate.
const LATER_LONG_POINTS_MAX: usize = 3;
const BACKLOG_CRASHES_MAX: usize = 3;
/// How many points of each kind of fault are tried before the others. Most programs that fail with a kind of fault do
/// so at one of its first points.
const EARLY_POINTS: usize = 2;
const KEYFRAMES_MAX: usize = 32;
/// No keyframe is kept of programs whose state is larger. Their runs branch from an earlier keyframe.
const KEYFRAME_BYTES_MAX: usize = 4 << 20;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum RoundKind {
    /// The first data set, with the most points.
    First,
    /// A further data set.
    OtherData,
    /// The program's threads run in another order.
    OtherSchedule,
    /// An automatic commit is due after each poll. In production its interval can end at any poll, but the checker's
    /// runs are too short for that to happen by itself.
    DueAutoCommit,
    /// Like `DueAutoCommit`, for `group.protocol=consumer`. The commit then includes the records of the same poll.
    RacingAutoCommit,
    /// Searches for data races, by holding each of the program's threads inside the collections that they share.
    Races,
    /// Sends many more records, because some programs commit too early only after many records, or after some time.
    Backlog,
}

impl RoundKind {
    /// The change of timing that applies to every run of the round.
    fn timing(self) -> Option<JavaFault> {
        match self {
            RoundKind::First | RoundKind::OtherData | RoundKind::Backlog => None,
            RoundKind::OtherSchedule => Some(JavaFault::Jitter),
            RoundKind::DueAutoCommit | RoundKind::RacingAutoCommit => Some(JavaFault::AutoCommit),
            RoundKind::Races => Some(JavaFault::FindRaces),
        }
    }

    /// The points of one kind of fault that a round of this kind tries.
    fn points(self, fault: ExerciseFault, steps: &Arc<[Step]>) -> Vec<FaultPoint> {
        match (self, fault) {
            (RoundKind::DueAutoCommit | RoundKind::RacingAutoCommit, ExerciseFault::Crash) => {
                let crashes = points(fault, steps, POINTS_MAX).into_iter();
                crashes
                    .filter(FaultPoint::follows_commit)
                    .take(LATER_POINTS_MAX)
                    .collect()
            }
            (RoundKind::Backlog, ExerciseFault::Crash) => {
                let mut crashes = points(fault, steps, usize::MAX);
                crashes.retain(FaultPoint::is_after_its_commit);
                sample(&crashes, BACKLOG_CRASHES_MAX)
            }
            // These two also end a process in the middle of a poll's records.
            (RoundKind::RacingAutoCommit, ExerciseFault::Throw | ExerciseFault::Hang) => {
                points(fault, steps, self.points_max(fault))
            }
            // These three run code that a run without faults does not: a `catch`, a listener and a shutdown hook.
            (RoundKind::Races, ExerciseFault::Throw | ExerciseFault::Rebalance | ExerciseFault::Shutdown) => {
                let mut usual = points(fault, steps, POINTS_MAX);
                usual.retain(|point| point.variation.is_none());
                Vec::from_iter(usual.get(usual.len() / 2).cloned())
            }
            // The other faults do not affect what these rounds look for.
            (RoundKind::DueAutoCommit | RoundKind::RacingAutoCommit | RoundKind::Races | RoundKind::Backlog, _) => {
                Vec::new()
            }
            _ => points(fault, steps, self.points_max(fault)),
        }
    }

    fn points_max(self, fault: ExerciseFault) -> usize {
        match self {
            RoundKind::First => POINTS_MAX,
            _ if fault.is_long() => LATER_LONG_POINTS_MAX,
            _ => LATER_POINTS_MAX,
        }
    }
}

/// The phases of a round, in their order.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    WithoutFaults,
    SingleFaults,
    Pairs,
}

pub(super) struct Round {
    pub kind: RoundKind,
    pub exercise: Arc<Exercise>,
    /// The experiment, with the reader's program.
    pub experiment: Arc<Experiment>,
    /// The name and the value of the knob that selects this data set.
    pub choice: Option<(String, KnobValue)>,
    /// The current run. Its `points` are its faults.
    pub trial: Trial,
    /// The history of the run without faults, once it has passed.
    pub baseline: IncidentLog,
    /// Whether `drop_unmet_requirements` has dropped a requirement that a run with a crash would have had to meet.
    has_dropped_requirement: bool,
    /// Whether the program has exited in the run without faults.
    exits: bool,
    /// The most records that one `poll` has returned in the run without faults.
    largest_poll: usize,
    /// The keyframes of the run without faults, oldest first.
    keyframes: Vec<Trial>,
    /// The single faults that are still to be tried, the next one last.
    untried: Vec<FaultPoint>,
    pairs: Pairs,
}

impl Round {
    pub(crate) fn new(
        DataSet { experiment, mut exercise, knob_setting: choice }: DataSet,
        kind: RoundKind,
    ) -> Result<Round, RunError> {
        if kind == RoundKind::Races {
            exercise.requirements.clear();
        }
        let experiment = Arc::new(experiment);
        let exercise = Arc::new(exercise);

        let mut lab = Lab::new(Arc::clone(&experiment), None).map_err(RunError::Config)?;
        lab.warm_up(&mut NoTrace).map_err(RunError::WarmUp)?;

        let trial = Trial::new(lab, Arc::clone(&exercise), kind.timing());
        Ok(Round::starting_with(trial, kind, experiment, exercise, choice))
    }

    /// The round that continues the run without faults, which has just passed, with a backlog of records. Returns
    /// `None` if a backlog cannot show a mistake.
    pub(crate) fn with_backlog(&self) -> Option<Round> {
        if !self.exercise.faults.contains(&ExerciseFault::Crash) {
            return None;
        }

        let (trial, exercise) = self.trial.with_backlog()?;
        let experiment = Arc::clone(&self.experiment);
        Some(Round::starting_with(trial, RoundKind::Backlog, experiment, Arc::new(exercise), self.choice.clone()))
    }

    fn starting_with(
        trial: Trial,
        kind: RoundKind,
        experiment: Arc<Experiment>,
        exercise: Arc<Exercise>,
        choice: Option<(String, KnobValue)>,
    ) -> Round {
        Round {
            pairs: Pairs::new(Rng::new(experiment.seed).fork("checker")),
            keyframes: vec![trial.clone()],
            baseline: IncidentLog::default(),
            has_dropped_requirement: false,
            exits: false,
            largest_poll: 0,
            untried: Vec::new(),
            kind,
            exercise,
            experiment,
            choice,
            trial,
        }
    }

    fn phase(&self) -> Phase {
        match self.trial.points.len() {
            0 => Phase::WithoutFaults,
            1 => Phase::SingleFaults,
            _ => Phase::Pairs,
        }
    }

    /// An estimate of the runs that remain, including the current one and `later_rounds` further rounds.
    #[cfg(target_arch = "wasm32")]
    pub fn runs_left(&self, later_rounds: usize) -> usize {
        let faults = self.exercise.faults.iter();
        let singles_of_later_round: usize = faults.map(|fault| RoundKind::OtherData.points_max(*fault)).sum();
        // A round also has its run without faults.
        let runs_of_later_round = 1 + singles_of_later_round;

        // This round's single faults are not listed until its run without faults has passed.
        let singles = if self.trial.points.is_empty() { singles_of_later_round } else { self.untried.len() };
        let pairs = self.pairs.left(self.kind == RoundKind::First);
        1 + singles + pairs + later_rounds * runs_of_later_round
    }

    /// Whether this is the first round, and it has yet to pass a run whose only fault is of this kind.
    pub(crate) fn has_runs_left_with(&self, fault: ExerciseFault) -> bool {
        if self.kind != RoundKind::First {
            return false;
        }

        let is_running = matches!(self.trial.points.as_slice(), [only] if only.fault == fault);
        is_running || self.untried.iter().any(|point| point.fault == fault)
    }

    /// Advances the current run. In the run without faults, a new step can get a keyframe.
    pub(crate) fn advance(&mut self) -> TrialStatus {
        self.pairs.count_event();
        let steps_before = self.trial.trace.steps.len();
        let status = self.trial.advance();

        let has_new_step = self.trial.trace.steps.len() > steps_before;
        if has_new_step && self.phase() == Phase::WithoutFaults {
            self.trial.trace.add_settings(&self.trial.lab);
            self.keep_keyframe();
        }

        match status {
            TrialStatus::Running => TrialStatus::Running,
            TrialStatus::Failed(race @ Problem::Race(_)) => TrialStatus::Failed(race),
            _ if self.kind == RoundKind::Races => TrialStatus::Passed,
            TrialStatus::Failed(problem) => TrialStatus::Failed(self.trial.reported(problem)),
            TrialStatus::Passed => self
                .gap()
                .map_or(TrialStatus::Passed, |gap| TrialStatus::Failed(Problem::Incomplete(gap))),
        }
    }

    /// What the current run, which has passed, leaves untried. Once a requirement has been dropped, every further run
    /// is a gap: it has a crash after an early commit, and that requirement might have shown the mistake.
    fn gap(&self) -> Option<CoverageGap> {
        if self.has_dropped_requirement { Some(CoverageGap::UnjudgedBacklog) } else { self.trial.gap() }
    }

    /// Drops the requirements that the backlog violates even without a fault. Those hold only for the data set's own
    /// records, such as a count of them.
    fn drop_unmet_requirements(&mut self) {
        let Trial { lab, trace, .. } = &self.trial;
        let requirements = &mut Arc::make_mut(&mut self.exercise).requirements;
        let is_unmet =
            |requirement: &mut Requirement| first_unmet(std::iter::once(&*requirement), lab, trace).is_some();
        for dropped in requirements.extract_if(.., is_unmet) {
            self.has_dropped_requirement |= !dropped.without_faults.contains(&ExerciseFault::Crash);
        }
    }

    fn keep_keyframe(&mut self) {
        // The round with a backlog has so few runs that further keyframes would not pay off.
        let has_room = self.kind != RoundKind::Backlog && self.keyframes.len() < KEYFRAMES_MAX;
        if has_room && self.trial.lab.programs().clone_bytes() <= KEYFRAME_BYTES_MAX {
            self.keyframes.push(self.trial.clone());
        }
    }

    /// Starts the run with the next fault, or pair of faults, after the current run has passed. Returns false if that
    /// run was the last. `priority_faults` are the kinds of fault to try before the others.
    pub(crate) fn start_next_run(&mut self, priority_faults: &[ExerciseFault]) -> bool {
        match self.phase() {
            Phase::WithoutFaults => self.plan_single_faults(priority_faults),
            Phase::SingleFaults => self.plan_pairs(),
            Phase::Pairs => {}
        }

        let Some(points) = self.take_next_faults() else { return false };
        let keyframe = self.keyframe_before(&points[0]);
        self.trial = keyframe.with_faults(points, Arc::clone(&self.exercise), self.exits);
        true
    }

    /// The faults of the next run, the earlier one first. All single faults come before the pairs.
    fn take_next_faults(&mut self) -> Option<Vec<FaultPoint>> {
        match self.untried.pop() {
            Some(point) => Some(vec![point]),
            None => self.pairs.take_next(),
        }
    }

    /// The last keyframe before the point's fault begins, or else the round's first keyframe.
    fn keyframe_before(&self, point: &FaultPoint) -> &Trial {
        let earlier_count = self
            .keyframes
            .partition_point(|keyframe| keyframe.now() < point.begins());
        &self.keyframes[earlier_count.saturating_sub(1)]
    }

    /// The points of all the exercise's kinds of fault, among the steps of the current run.
    fn injectable_points(&self, steps: &Arc<[Step]>) -> Vec<FaultPoint> {
        let all = self
            .exercise
            .faults
            .iter()
            .flat_map(|fault| self.kind.points(*fault, steps));
        all.filter(|point| self.trial.can_inject(point)).collect()
    }

    /// Lists the faults to try, after the run without faults has passed. It also keeps what later runs are compared
    /// with.
    fn plan_single_faults(&mut self, priority_faults: &[ExerciseFault]) {
        let steps = self.trial.trace.steps.as_slice().into();
        let mut points = self.injectable_points(&steps);
        if self.kind == RoundKind::First {
            points.extend(points_for_settings(&points, &self.trial.trace));
        }
        self.untried = in_order_of_runs(points, priority_faults);
        self.untried.reverse();

        if self.kind == RoundKind::Backlog {
            // The first keyframe is the start of the backlog. The steps before it have had their crashes.
            self.untried.retain(|point| point.begins() > self.keyframes[0].now());
            self.drop_unmet_requirements();
        }

        self.baseline = self.trial.trace.history.clone();
        self.exits = self.trial.has_exited();
        self.largest_poll = self.trial.trace.largest_poll;
    }

    /// Lists the second faults to try, after a run with one fault has passed.
    fn plan_pairs(&mut self) {
        let first = &self.trial.points[0];
        let steps = self.trial.trace.steps.as_slice().into();

        if self.kind == RoundKind::First && first.can_be_paired() {
            let points = self.injectable_points(&steps);
            let has_larger_poll = self.trial.trace.largest_poll > self.largest_poll;
            self.pairs.add_single(first, points.into_iter(), has_larger_poll);
        }
        let has_pairs = !matches!(self.kind, RoundKind::Races | RoundKind::Backlog);
        if has_pairs && self.exercise.faults.contains(&ExerciseFault::Crash) {
            self.pairs.add_following_crash(first, &steps);
        }
    }
}

/// Sorts the points into the order in which they are tried. `points` are grouped by their kind of fault.
///
/// The kinds in `priority_faults` come first, in that order. Of the other kinds, the first `EARLY_POINTS` of each come
/// before the rest. Crashes find most mistakes, so all of them count as early.
fn in_order_of_runs(points: Vec<FaultPoint>, priority_faults: &[ExerciseFault]) -> Vec<FaultPoint> {
    let kinds = points.chunk_by(|one, other| one.fault == other.fault);
    let mut numbered = Vec::from_iter(kinds.flat_map(|kind| kind.iter().enumerate()));

    numbered.shared_sort_by_key(|(index_in_kind, point)| {
        let rank = priority_faults
            .iter()
            .position(|fault| *fault == point.fault)
            .unwrap_or(priority_faults.len());
        // The extended faults come last, so that the plain form is reported for a program that fails with both.
        let is_last = point.is_extended_to_expiry();
        let is_late = *index_in_kind >= EARLY_POINTS && point.fault != ExerciseFault::Crash;
        // `false` sorts before `true`.
        (rank, is_last, is_late)
    });

    numbered.into_iter().map(|(_, point)| point.clone()).collect()
}
