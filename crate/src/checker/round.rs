//! The runs with one data set and one timing of threads and automatic commits.
//!
//! The first run has no faults, and lists the program's steps. Each further run branches from one of its keyframes, and
//! injects a fault at a step. In a check's first round, seeded pairs of faults follow. Each round ends with the pairs that
//! chance must not miss: a fault that has made the program commit too early, and a crash after that commit.

use std::sync::Arc;

use super::history::History;
use super::points::{Point, Variation, points};
use super::step::Step;
use super::trial::{Status, Trial};
use crate::experiment::exercise::{DataSet, Exercise, ExerciseFault};
use crate::experiment::{Experiment, JavaFault, KnobValue};
use crate::history::unplayable::RunError;
use crate::lab::Lab;
use crate::node::Rng;
use crate::sim::NoTrace;
use crate::sorting::SharedSort;

/// Of one kind of fault: in the first round, and in a later one for a short and for a long fault.
const POINTS_MAX: usize = 100;
const LATER_POINTS_MAX: usize = 9;
const LATER_LONG_POINTS_MAX: usize = 3;
/// Most programs that fail with a kind of fault do so at one of its first points, so those of all kinds come early.
const EARLY_POINTS: usize = 2;
const PAIRS_MAX: usize = 20;
/// Chance would rarely choose these pairs of an exception and a shutdown, so they come first.
const SHUTDOWNS_IN_FAILING_CALL: usize = 3;
const SHUTDOWNS_IN_NEXT_CALL: usize = 2;
/// No further pair is tried after they have had this many events, so that a program that polls often is checked in time.
const EVENTS_OF_PAIRS_MAX: u64 = 50_000;
/// Of each round and each kind of first fault. Each run with a single fault gives at most one.
const FOLLOWING_CRASHES_MAX: usize = 4;
const KEYFRAMES_MAX: usize = 32;
/// A larger program is replayed from an earlier keyframe.
const KEYFRAME_BYTES_MAX: usize = 4 << 20;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum RoundKind {
    First,
    OtherData,
    OtherSchedule,
    /// In a long run the interval of the automatic commit ends at any poll. A short run would never see that.
    DueAutoCommit,
}

impl RoundKind {
    fn timing(self) -> Option<JavaFault> {
        match self {
            RoundKind::First | RoundKind::OtherData => None,
            RoundKind::OtherSchedule => Some(JavaFault::Jitter),
            RoundKind::DueAutoCommit => Some(JavaFault::AutoCommit),
        }
    }

    fn points(self, fault: ExerciseFault, steps: &Arc<[Step]>) -> Vec<Point> {
        match (self, fault) {
            (RoundKind::DueAutoCommit, ExerciseFault::Crash) => {
                let crashes = points(fault, steps, POINTS_MAX).into_iter();
                crashes.filter(Point::follows_commit).take(LATER_POINTS_MAX).collect()
            }
            // Only a crash makes the moment of a commit matter.
            (RoundKind::DueAutoCommit, _) => Vec::new(),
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

pub(super) struct Round {
    pub kind: RoundKind,
    pub exercise: Arc<Exercise>,
    /// With the reader's program.
    pub experiment: Arc<Experiment>,
    pub choice: Option<(String, KnobValue)>,
    pub trial: Trial,
    /// Of the run without faults, once it has passed.
    pub baseline: History,
    /// In the run without faults, the program has had a consumer with partitions and `enable.auto.commit`.
    pub commits_automatically: bool,
    exits: bool,
    /// Of the run without faults, oldest first.
    keyframes: Vec<Trial>,
    /// The single faults that are still to be tried, the next one last.
    untried: Vec<Point>,
    /// Each single fault that passed, with the points that followed it in its run.
    passed: Vec<(Point, Vec<Point>)>,
    /// The pairs that were chosen, as indices into `passed` and its points.
    pairs: Vec<(usize, usize)>,
    /// The pairs of a fault and a crash after a commit that are still to be tried, the next one last.
    following_crashes: Vec<Vec<Point>>,
    rng: Rng,
    events_of_pairs: u64,
}

impl Round {
    pub fn new(DataSet { experiment, exercise, choice }: DataSet, kind: RoundKind) -> Result<Round, RunError> {
        let (experiment, exercise) = (Arc::new(experiment), Arc::new(exercise));
        let mut lab = Lab::create(Arc::clone(&experiment), None).map_err(RunError::Config)?;
        while lab.step_warm_up(&mut NoTrace).map_err(RunError::WarmUp)? {}
        let trial = Trial::new(lab, Arc::clone(&exercise), kind.timing());
        Ok(Round {
            rng: Rng::new(experiment.seed).fork("checker"),
            keyframes: vec![trial.clone()],
            baseline: History::default(),
            commits_automatically: false,
            exits: false,
            untried: Vec::new(),
            passed: Vec::new(),
            pairs: Vec::new(),
            following_crashes: Vec::new(),
            events_of_pairs: 0,
            kind,
            exercise,
            experiment,
            choice,
            trial,
        })
    }

    /// How many runs there may be from the current one on, with so many later rounds.
    #[cfg(target_arch = "wasm32")]
    pub fn runs_left(&self, later_rounds: usize) -> usize {
        let sampled: usize = self.exercise.faults.iter().map(|fault| RoundKind::OtherData.points_max(*fault)).sum();
        let singles = if self.trial.points.is_empty() { sampled } else { self.untried.len() };
        let pairs = if self.kind == RoundKind::First { PAIRS_MAX - self.pairs.len() } else { 0 };
        1 + singles + pairs + self.following_crashes.len() + later_rounds * (1 + sampled)
    }

    /// Whether the first round has yet to pass a run with only this kind of fault.
    pub fn awaits(&self, fault: ExerciseFault) -> bool {
        let current = self.trial.points.iter().filter(|_| self.trial.points.len() == 1);
        self.kind == RoundKind::First && self.untried.iter().chain(current).any(|point| point.fault == fault)
    }

    pub fn advance(&mut self) -> Status {
        self.events_of_pairs += u64::from(!self.pairs.is_empty());
        let (steps, status) = (self.trial.trace.steps.len(), self.trial.advance());
        if self.trial.trace.steps.len() > steps && self.trial.points.is_empty() {
            self.commits_automatically |=
                self.trial.consumers().any(|consumer| consumer.auto_commit.is_some() && !consumer.positions.is_empty());
            self.keep_keyframe();
        }
        status
    }

    fn keep_keyframe(&mut self) {
        if self.keyframes.len() < KEYFRAMES_MAX && self.trial.lab.programs().clone_bytes() <= KEYFRAME_BYTES_MAX {
            self.keyframes.push(self.trial.clone());
        }
    }

    /// False if the run that has passed was the last.
    pub fn start_next_run(&mut self, first_faults: &[ExerciseFault]) -> bool {
        let steps = self.trial.trace.steps.as_slice().into();
        let of_kind = |fault: &ExerciseFault| self.kind.points(*fault, &steps);
        let all = || self.exercise.faults.iter().flat_map(of_kind).filter(|point| self.trial.can_inject(point));
        match self.trial.points.as_slice() {
            [] => {
                self.untried = in_order(all().collect(), first_faults);
                self.untried.reverse();
                (self.baseline, self.exits) = (self.trial.trace.history.clone(), self.trial.has_exited());
            }
            [first] if self.kind == RoundKind::First && first.is_paired() => {
                let is_repeatable = !first.fault.is_once_in_a_run();
                let follows = |next: &Point| next.begins() > first.at && (is_repeatable || next.fault != first.fault);
                // The pairs must not depend on which kind was tried first.
                let index = self.passed.partition_point(|(other, _)| other.fault <= first.fault);
                self.passed.insert(index, (first.clone(), all().filter(Point::is_paired).filter(follows).collect()));
            }
            _ => {}
        }
        if let Some(pair) = self.following_crash(&steps) {
            // Their order must not depend on which kind was tried first.
            let index = self.following_crashes.partition_point(|other| other[0].fault <= pair[0].fault);
            self.following_crashes.insert(index, pair);
        }
        let next = self.untried.pop().map(|point| vec![point]).or_else(|| self.choose_pair());
        let Some(points) = next.or_else(|| self.following_crashes.pop()) else { return false };
        let earlier = self.keyframes.partition_point(|keyframe| keyframe.now() < points[0].begins());
        self.trial = self.keyframes[earlier.saturating_sub(1)].with_faults(points, self.exits);
        true
    }

    /// For a run with a single fault. An error handler or a rebalance listener may have committed records that are still
    /// in work, so the crash comes there. Without such a place, a round's first rebalance gets a crash after the next
    /// commit, or else at its end.
    fn following_crash(&self, steps: &Arc<[Step]>) -> Option<Vec<Point>> {
        let [first] = self.trial.points.as_slice() else { return None };
        let chosen = self.following_crashes.iter().filter(|pair| pair[0].fault == first.fault).count();
        if !self.exercise.faults.contains(&ExerciseFault::Crash) || chosen == FOLLOWING_CRASHES_MAX {
            return None;
        }
        let mut crashes = points(ExerciseFault::Crash, steps, POINTS_MAX);
        crashes.retain(|crash| crash.begins() > first.at);
        let is_first_rebalance = first.fault == ExerciseFault::Rebalance && chosen == 0;
        let usual = crashes.iter().find(|crash| crash.follows_commit()).or(crashes.last());
        let crash = crashes.iter().find(|crash| crash.is_after_its_commit()).or(usual.filter(|_| is_first_rebalance))?;
        Some(vec![first.clone(), crash.clone()])
    }

    fn choose_pair(&mut self) -> Option<Vec<Point>> {
        let all = self
            .passed
            .iter()
            .enumerate()
            .flat_map(|(first, (_, next))| (0..next.len()).map(move |next| (first, next)));
        let mut untried: Vec<_> = all.filter(|pair| !self.pairs.contains(pair)).collect();
        // A loop that retries `while (running)` also ends at a shutdown.
        let is_in_failing_call = |&(first, next): &(usize, usize)| self.passed[first].1[next].is_in_failing_call();
        // A program that waits for its workers may overlook that one has failed.
        let is_in_next_call = |&(first, next): &(usize, usize)| {
            let (first, following) = &self.passed[first];
            first.fault == ExerciseFault::Throw && following[next].is(Variation::ShutdownInCall)
        };
        if self.pairs.len() < SHUTDOWNS_IN_FAILING_CALL && untried.iter().any(is_in_failing_call) {
            untried.retain(is_in_failing_call);
        } else if self.pairs.len() < SHUTDOWNS_IN_FAILING_CALL + SHUTDOWNS_IN_NEXT_CALL
            && let Some(earliest) = untried.iter().copied().find(is_in_next_call)
        {
            untried = vec![earliest];
        }
        if untried.is_empty() || self.pairs.len() == PAIRS_MAX || self.events_of_pairs > EVENTS_OF_PAIRS_MAX {
            return None;
        }
        let (first, next) = untried[self.rng.below(untried.len() as u64) as usize];
        self.pairs.push((first, next));
        Some(vec![self.passed[first].0.clone(), self.passed[first].1[next].clone()])
    }
}

/// The points of one kind keep their order. Crashes convict most programs, so all of them are early.
fn in_order(points: Vec<Point>, first_faults: &[ExerciseFault]) -> Vec<Point> {
    let kinds = points.chunk_by(|one, other| one.fault == other.fault);
    let mut numbered = Vec::from_iter(kinds.flat_map(|kind| kind.iter().enumerate()));
    numbered.shared_sort_by_key(|(number, point)| {
        let rank = first_faults.iter().position(|fault| *fault == point.fault).unwrap_or(usize::MAX);
        let is_late = *number >= EARLY_POINTS && point.fault != ExerciseFault::Crash;
        // The long failover comes last, so that a program that fails at any expiry is told of the plain one.
        (rank, point.is(Variation::LongFailover), is_late)
    });
    numbered.into_iter().map(|(_, point)| point.clone()).collect()
}
