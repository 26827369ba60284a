//! Chooses the runs with two faults. There are too many pairs to try them all.
//!
//! A round samples up to `PAIRS_MAX` pairs: first those that are known to find mistakes, then random ones. In addition,
//! it tries some faults followed by a crash that comes after an early commit (`Pairs::add_following_crash`).

use std::sync::Arc;

use super::points::{POINTS_MAX, Point, Variation, points};
use super::step::{Step, StepKind};
use crate::experiment::exercise::ExerciseFault;
use crate::node::Rng;

const PAIRS_MAX: usize = 20;
/// How many of the first pairs are a shutdown during a call that throws. Random choice would rarely pick them.
const SHUTDOWNS_IN_FAILING_CALL: usize = 3;
/// How many further pairs are an exception, and a shutdown during the next call that succeeds.
const SHUTDOWNS_IN_NEXT_CALL: usize = 2;
/// No further pair is chosen after the pairs have had this many events, so that a program that polls often is checked
/// in time.
const EVENTS_MAX: u64 = 50_000;
/// How many following crashes each kind of first fault gets, in addition to the other pairs.
const FOLLOWING_CRASHES_MAX: usize = 4;

/// A situation in which an exception or a rejection finds mistakes that it does not find alone. One pair tries each.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Situation {
    /// The second fault is at a step that the program takes only after the first.
    InErrorHandler { first: ExerciseFault, second: ExerciseFault, line: Option<u32> },
    /// Records have piled up during a crash, so one `poll` returns more of them than any without faults.
    InBacklog(ExerciseFault),
    /// The fault occurs twice before one commit. A program may remember only the last failure.
    Repeated(ExerciseFault),
}

impl Situation {
    fn of(first: &Point, second: &Point, has_larger_poll: bool) -> Option<Situation> {
        if !matches!(second.fault, ExerciseFault::Throw | ExerciseFault::Reject) {
            return None;
        }

        let step = second.step.as_ref()?;
        if is_new(step, &first.run) {
            Some(Situation::InErrorHandler { first: first.fault, second: second.fault, line: step.line })
        } else if first.fault == ExerciseFault::Crash && has_larger_poll {
            Some(Situation::InBacklog(second.fault))
        } else {
            let is_commit_between =
                |step: &Step| step.kind.commits_offsets() && first.at < step.at && step.at < second.at;
            let is_repeated = first.fault == second.fault && !second.run.iter().any(is_commit_between);
            is_repeated.then_some(Situation::Repeated(second.fault))
        }
    }
}

/// Whether `step` is unlike every step of `run`. A Produce request is new if it writes to a topic that the run did not.
/// Any other step is new if the run has none on the same line, with the same table.
fn is_new(step: &Step, run: &[Step]) -> bool {
    if let StepKind::Produce { .. } = step.kind {
        let is_written = |topic| {
            run.iter()
                .flat_map(|other| other.kind.topics())
                .any(|known| known == topic)
        };
        return !step.kind.topics().all(is_written);
    }

    !run.iter()
        .any(|other| other.line == step.line && other.kind.table() == step.kind.table())
}

/// A fault that has passed alone.
struct Single {
    point: Point,
    /// The points after it in its run.
    following: Vec<Following>,
}

/// A candidate for the second fault of a pair.
struct Following {
    point: Point,
    situation: Option<Situation>,
}

/// A fault, and the crash that is tried after it.
struct FollowingCrash {
    first: Point,
    crash: Point,
}

/// A candidate pair of faults.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Pair {
    /// An index into [`Pairs::singles`].
    first: usize,
    /// An index into [`Single::following`].
    second: usize,
}

/// Chooses the pairs of one round.
///
/// `singles` and `following_crashes` are sorted by the kind of the first fault, because the pairs must not depend on
/// which kind was tried first.
pub(super) struct Pairs {
    singles: Vec<Single>,
    /// The pairs of a fault and a crash after a commit that are still to be tried, the next one last.
    following_crashes: Vec<FollowingCrash>,
    /// The sampled pairs that have been tried so far.
    chosen: Vec<Pair>,
    rng: Rng,
    /// How many events have been simulated since the first sampled pair.
    events: u64,
}

impl Pairs {
    pub fn new(rng: Rng) -> Pairs {
        Pairs { singles: Vec::new(), following_crashes: Vec::new(), chosen: Vec::new(), rng, events: 0 }
    }

    /// How many pairs may still be tried. `is_sampled` says whether the round calls [`Pairs::add_single`].
    #[cfg(target_arch = "wasm32")]
    pub fn left(&self, is_sampled: bool) -> usize {
        let sampled = if is_sampled { PAIRS_MAX - self.chosen.len() } else { 0 };
        self.following_crashes.len() + sampled
    }

    pub fn count_event(&mut self) {
        if !self.chosen.is_empty() {
            self.events += 1;
        }
    }

    /// Adds a fault that has passed alone, and the points that can follow it.
    ///
    /// `points` are those of the run in which `first` has passed. `has_larger_poll` compares that run with the one
    /// without faults.
    pub fn add_single(&mut self, first: &Point, points: impl Iterator<Item = Point>, has_larger_poll: bool) {
        let is_repeatable = !first.fault.is_once_in_a_run();
        let follows = |next: &Point| next.begins() > first.at && (is_repeatable || next.fault != first.fault);
        let following = points.filter(Point::is_paired).filter(follows).map(|next| {
            let situation = Situation::of(first, &next, has_larger_poll);
            Following { point: next, situation }
        });

        let index = self.singles.partition_point(|other| other.point.fault <= first.fault);
        self.singles
            .insert(index, Single { point: first.clone(), following: following.collect() });
    }

    /// Pairs `first` with a later crash. `steps` are those of the run in which `first` has passed.
    ///
    /// After `first`, an error handler or a rebalance listener may have committed a record that is still being
    /// processed. The crash is placed at a step that works on such a record. If there is none, no pair is added, except
    /// for the first rebalance: it gets a crash after the next commit, or else at the end of the run.
    pub fn add_following_crash(&mut self, first: &Point, steps: &Arc<[Step]>) {
        let is_same_kind = |pair: &&FollowingCrash| pair.first.fault == first.fault;
        let pairs_of_kind = self.following_crashes.iter().filter(is_same_kind).count();
        if pairs_of_kind == FOLLOWING_CRASHES_MAX {
            return;
        }

        let mut crashes = points(ExerciseFault::Crash, steps, POINTS_MAX);
        crashes.retain(|crash| crash.begins() > first.at);
        let mut crash = crashes.iter().find(|crash| crash.is_after_its_commit());
        let is_first_rebalance = first.fault == ExerciseFault::Rebalance && pairs_of_kind == 0;
        if crash.is_none() && is_first_rebalance {
            crash = crashes.iter().find(|crash| crash.follows_commit()).or(crashes.last());
        }
        let Some(crash) = crash else { return };

        let index = self
            .following_crashes
            .partition_point(|pair| pair.first.fault <= first.fault);
        self.following_crashes
            .insert(index, FollowingCrash { first: first.clone(), crash: crash.clone() });
    }

    /// The two points of the next run, or `None` after the last pair.
    pub fn take_next(&mut self) -> Option<Vec<Point>> {
        let Some(pair) = self.choose() else {
            let FollowingCrash { first, crash } = self.following_crashes.pop()?;
            return Some(vec![first, crash]);
        };

        self.chosen.push(pair);
        let (first, second) = self.points_of(pair);
        Some(vec![first.clone(), second.clone()])
    }

    fn points_of(&self, pair: Pair) -> (&Point, &Point) {
        let single = &self.singles[pair.first];
        (&single.point, &single.following[pair.second].point)
    }

    fn situation_of(&self, pair: Pair) -> Option<Situation> {
        self.singles[pair.first].following[pair.second].situation
    }

    fn untried(&self) -> Vec<Pair> {
        let mut untried = Vec::new();
        for (first, single) in self.singles.iter().enumerate() {
            let pairs = (0..single.following.len()).map(|second| Pair { first, second });
            untried.extend(pairs.filter(|pair| !self.chosen.contains(pair)));
        }
        untried
    }

    /// Chooses a shutdown after an exception first, then each new situation, and then at random.
    fn choose(&mut self) -> Option<Pair> {
        let mut untried = self.untried();
        if untried.is_empty() || self.chosen.len() == PAIRS_MAX || self.events > EVENTS_MAX {
            return None;
        }

        // A program that retries a failing call in a `while (running)` loop also leaves that loop at a shutdown.
        let is_in_failing_call = |pair: &Pair| {
            let (_, second) = self.points_of(*pair);
            second.is_in_failing_call()
        };
        // A program that waits for its workers may overlook that one has failed.
        let is_in_next_call = |pair: &Pair| {
            let (first, second) = self.points_of(*pair);
            first.fault == ExerciseFault::Throw && second.is(Variation::ShutdownInCall)
        };
        let tried = Vec::from_iter(self.chosen.iter().filter_map(|pair| self.situation_of(*pair)));
        let is_new_situation = |pair: &Pair| {
            self.situation_of(*pair)
                .is_some_and(|situation| !tried.contains(&situation))
        };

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
