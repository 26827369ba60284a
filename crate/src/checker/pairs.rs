//! The runs with two faults. There are too many to try, so those that find known mistakes come first, and the seed
//! selects the rest.

use std::sync::Arc;

use super::points::{POINTS_MAX, Point, Variation, points};
use super::step::{Step, StepKind};
use crate::experiment::exercise::ExerciseFault;
use crate::node::Rng;

const PAIRS_MAX: usize = 20;
/// Chance would rarely choose these pairs of an exception and a shutdown, so they come first.
const SHUTDOWNS_IN_FAILING_CALL: usize = 3;
const SHUTDOWNS_IN_NEXT_CALL: usize = 2;
/// No further pair is chosen after they have had this many events, so that a program that polls often is checked in time.
const EVENTS_MAX: u64 = 50_000;
/// For each kind of first fault, and in addition to the other pairs.
const FOLLOWING_CRASHES_MAX: usize = 4;

/// A situation in which an exception or a rejection finds mistakes that it does not find alone. One pair tries each.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Situation {
    /// At a step that the program takes only after the first fault.
    InErrorHandler { first: ExerciseFault, second: ExerciseFault, line: Option<u32> },
    /// Records have piled up during a crash, so one `poll` returns more of them than any without faults.
    InBacklog(ExerciseFault),
    /// Twice before one commit. A program may remember only the last failure.
    Repeated(ExerciseFault),
}

impl Situation {
    fn of(first: &Point, second: &Point, has_larger_poll: bool) -> Option<Situation> {
        let is_error = matches!(second.fault, ExerciseFault::Throw | ExerciseFault::Reject);
        let step = second.step.as_ref().filter(|_| is_error)?;
        if is_new(step, &first.run) {
            Some(Situation::InErrorHandler { first: first.fault, second: second.fault, line: step.line })
        } else if first.fault == ExerciseFault::Crash && has_larger_poll {
            Some(Situation::InBacklog(second.fault))
        } else {
            let is_commit_between = |it: &Step| it.kind.commits_offsets() && first.at < it.at && it.at < second.at;
            let is_repeated = first.fault == second.fault && !second.run.iter().any(is_commit_between);
            is_repeated.then_some(Situation::Repeated(second.fault))
        }
    }
}

/// Whether the run has no step that writes to the same topics, or that does the same on the same line.
fn is_new(step: &Step, run: &[Step]) -> bool {
    match step.kind {
        StepKind::Produce { .. } => step
            .kind
            .topics()
            .any(|topic| run.iter().flat_map(|it| it.kind.topics()).all(|known| known != topic)),
        _ => run
            .iter()
            .all(|it| (it.line, it.kind.table()) != (step.line, step.kind.table())),
    }
}

/// A fault that has passed alone.
struct Single {
    point: Point,
    /// The points after it in its run.
    following: Vec<(Point, Option<Situation>)>,
}

/// Indices into [`Pairs::singles`] and [`Single::following`].
type Pair = (usize, usize);

/// Both lists are sorted by the kind of the first fault: the pairs must not depend on which kind was tried first.
pub(super) struct Pairs {
    singles: Vec<Single>,
    /// The pairs of a fault and a crash after a commit that are still to be tried, the next one last.
    following_crashes: Vec<Vec<Point>>,
    chosen: Vec<Pair>,
    rng: Rng,
    events: u64,
}

impl Pairs {
    pub fn new(rng: Rng) -> Pairs {
        Pairs { singles: Vec::new(), following_crashes: Vec::new(), chosen: Vec::new(), rng, events: 0 }
    }

    /// How many there may still be. `is_sampled` says whether the round calls [`Pairs::add_single`].
    #[cfg(target_arch = "wasm32")]
    pub fn left(&self, is_sampled: bool) -> usize {
        self.following_crashes.len() + if is_sampled { PAIRS_MAX - self.chosen.len() } else { 0 }
    }

    pub fn count_event(&mut self) {
        self.events += u64::from(!self.chosen.is_empty());
    }

    /// `points` are those of the run in which `first` has passed. `has_larger_poll` compares that run with the one
    /// without faults.
    pub fn add_single(&mut self, first: &Point, points: impl Iterator<Item = Point>, has_larger_poll: bool) {
        let is_repeatable = !first.fault.is_once_in_a_run();
        let follows = |next: &Point| next.begins() > first.at && (is_repeatable || next.fault != first.fault);
        let following = points.filter(Point::is_paired).filter(follows).map(|next| {
            let situation = Situation::of(first, &next, has_larger_poll);
            (next, situation)
        });
        let index = self.singles.partition_point(|other| other.point.fault <= first.fault);
        self.singles
            .insert(index, Single { point: first.clone(), following: following.collect() });
    }

    /// `steps` are those of the run in which `first` has passed. An error handler or a rebalance listener may have
    /// committed records that are still in work, so the crash comes there. Without such a place, the first rebalance
    /// gets a crash after the next commit, or else at its end.
    pub fn add_following_crash(&mut self, first: &Point, steps: &Arc<[Step]>) {
        let chosen = self
            .following_crashes
            .iter()
            .filter(|pair| pair[0].fault == first.fault)
            .count();
        if chosen == FOLLOWING_CRASHES_MAX {
            return;
        }
        let mut crashes = points(ExerciseFault::Crash, steps, POINTS_MAX);
        crashes.retain(|crash| crash.begins() > first.at);
        let is_first_rebalance = first.fault == ExerciseFault::Rebalance && chosen == 0;
        let usual = crashes.iter().find(|crash| crash.follows_commit()).or(crashes.last());
        let early = crashes.iter().find(|crash| crash.is_after_its_commit());
        if let Some(crash) = early.or(usual.filter(|_| is_first_rebalance)) {
            let index = self
                .following_crashes
                .partition_point(|pair| pair[0].fault <= first.fault);
            self.following_crashes
                .insert(index, vec![first.clone(), crash.clone()]);
        }
    }

    /// `None` after the last.
    pub fn take_next(&mut self) -> Option<Vec<Point>> {
        let Some(pair) = self.choose() else { return self.following_crashes.pop() };
        self.chosen.push(pair);
        let (first, second) = self.points_of(pair);
        Some(vec![first.clone(), second.clone()])
    }

    fn points_of(&self, (first, second): Pair) -> (&Point, &Point) {
        (&self.singles[first].point, &self.singles[first].following[second].0)
    }

    fn situation_of(&self, (first, second): Pair) -> Option<Situation> {
        self.singles[first].following[second].1
    }

    fn choose(&mut self) -> Option<Pair> {
        let singles = self.singles.iter().enumerate();
        let all = singles.flat_map(|(first, single)| (0..single.following.len()).map(move |second| (first, second)));
        let mut untried = Vec::from_iter(all.filter(|pair| !self.chosen.contains(pair)));
        if untried.is_empty() || self.chosen.len() == PAIRS_MAX || self.events > EVENTS_MAX {
            return None;
        }
        // A loop that retries `while (running)` also ends at a shutdown.
        let is_in_failing_call = |pair: &Pair| self.points_of(*pair).1.is_in_failing_call();
        // A program that waits for its workers may overlook that one has failed.
        let is_in_next_call = |pair: &Pair| {
            let (first, second) = self.points_of(*pair);
            first.fault == ExerciseFault::Throw && second.is(Variation::ShutdownInCall)
        };
        let tried = Vec::from_iter(self.chosen.iter().filter_map(|pair| self.situation_of(*pair)));
        let is_new_situation = |pair: &Pair| self.situation_of(*pair).is_some_and(|it| !tried.contains(&it));
        if self.chosen.len() < SHUTDOWNS_IN_FAILING_CALL && untried.iter().any(is_in_failing_call) {
            untried.retain(is_in_failing_call);
        } else if self.chosen.len() < SHUTDOWNS_IN_FAILING_CALL + SHUTDOWNS_IN_NEXT_CALL
            && let Some(earliest) = untried.iter().copied().find(is_in_next_call)
        {
            untried = vec![earliest];
        } else if let Some(earliest) = untried.iter().copied().find(is_new_situation) {
            return Some(earliest);
        }
        Some(untried[self.rng.below(untried.len() as u64) as usize])
    }
}
