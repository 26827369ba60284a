//! Chooses the runs with two faults. There are too many pairs to try them all.
//!
//! A *point* is a fault at a step of the program. Once a run with one point has passed, each later point of that run is
//! a candidate for the second fault. [`FaultPoint::run`] has the steps of the run in which a point was found. For a
//! first fault that is the run without faults, and for a second fault it is the run with only the first.
//!
//! A *round* is all the runs with one set of input records. It tries two sorts of pairs, in this order:
//!
//! 1. Up to `PAIRS_MAX` *sampled* pairs: first those that are known to find mistakes, then random ones.
//! 2. A few *following crashes*. Each is a fault, and then a crash at a moment when the program has committed a record
//!    that it has not finished.

use std::sync::Arc;

use super::points::{FaultPoint, POINTS_MAX, Variation, points};
use super::step::{Step, StepKind};
use crate::protocol::node::Rng;
use crate::simulator::experiment::exercise::ExerciseFault;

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

/// A situation in which the second fault finds mistakes that it does not find alone. That fault is an exception from
/// the program's processing (`Throw`), or a broker's rejection of a record (`Reject`). One pair tries each situation.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Situation {
    /// The second fault is at a step that the program takes only after the first, such as a send to a dead-letter
    /// topic.
    InErrorHandler { first: ExerciseFault, second: ExerciseFault, line: Option<u32> },
    /// Records have piled up during a crash, so one `poll` returns more of them than any without faults.
    InBacklog(ExerciseFault),
    /// The fault occurs twice before one commit. A program may remember only the last failure.
    Repeated(ExerciseFault),
}

impl Situation {
    /// The situation of a pair, if it has one. `has_larger_poll` says whether one `poll` has returned more records in
    /// the run with `first` than any did without faults.
    fn of(first: &FaultPoint, second: &FaultPoint, has_larger_poll: bool) -> Option<Situation> {
        if !matches!(second.fault, ExerciseFault::Throw | ExerciseFault::Reject) {
            return None;
        }

        let second_step = second.step.as_ref()?;
        if is_new(second_step, &first.run) {
            return Some(Situation::InErrorHandler {
                first: first.fault,
                second: second.fault,
                line: second_step.line,
            });
        }
        if first.fault == ExerciseFault::Crash && has_larger_poll {
            return Some(Situation::InBacklog(second.fault));
        }

        let is_commit_between = |step: &Step| step.kind.commits_offsets() && first.at < step.at && step.at < second.at;
        let is_repeated = first.fault == second.fault && !second.run.iter().any(is_commit_between);
        is_repeated.then_some(Situation::Repeated(second.fault))
    }
}

/// Whether `step` is unlike every step of `run`. A Produce request is new if it writes to a topic that the run did not.
/// Any other step is new if the run has none with both the same source line and the same database table. Steps that
/// write to no table are compared by their lines alone.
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
    point: FaultPoint,
    /// The points that come after it, in the run in which it has passed.
    seconds: Vec<SecondFault>,
}

/// A candidate for the second fault of a pair.
struct SecondFault {
    point: FaultPoint,
    situation: Option<Situation>,
}

/// A fault, and the crash that is tried after it.
struct FollowingCrash {
    first: FaultPoint,
    crash: FaultPoint,
}

/// A candidate pair of faults.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Pair {
    /// An index into [`Pairs::singles`].
    single_index: usize,
    /// An index into that single's [`Single::seconds`].
    second_index: usize,
}

/// Chooses the pairs of one round.
///
/// `singles` and `following_crashes` are sorted by the kind of the first fault, because the pairs must not depend on
/// which kind was tried first.
pub(super) struct Pairs {
    singles: Vec<Single>,
    /// The following crashes that are still to be tried, the next one last.
    following_crashes: Vec<FollowingCrash>,
    /// The sampled pairs that have been tried so far.
    chosen: Vec<Pair>,
    rng: Rng,
    /// How many events have been simulated since the first sampled pair.
    events: u64,
}

impl Pairs {
    pub(crate) fn new(rng: Rng) -> Pairs {
        Pairs { singles: Vec::new(), following_crashes: Vec::new(), chosen: Vec::new(), rng, events: 0 }
    }

    /// How many pairs may still be tried. `is_sampled` says whether the round samples pairs at all. Only the page shows
    /// a check's progress, so only its build needs this.
    #[cfg(target_arch = "wasm32")]
    pub fn left(&self, is_sampled: bool) -> usize {
        let sampled = if is_sampled { PAIRS_MAX - self.chosen.len() } else { 0 };
        self.following_crashes.len() + sampled
    }

    /// Counts a simulated event towards `EVENTS_MAX`, once the sampled pairs have begun.
    pub(crate) fn count_event(&mut self) {
        if !self.chosen.is_empty() {
            self.events += 1;
        }
    }

    /// Adds a fault that has passed alone, and the points that can follow it.
    ///
    /// `points` are those of the run in which `first` has passed. `has_larger_poll` compares that run with the one
    /// without faults.
    pub(crate) fn add_single(
        &mut self,
        first: &FaultPoint,
        points: impl Iterator<Item = FaultPoint>,
        has_larger_poll: bool,
    ) {
        let is_repeatable = !first.fault.is_once_in_a_run();
        let follows = |next: &FaultPoint| next.begins() > first.at && (is_repeatable || next.fault != first.fault);
        let seconds = points.filter(FaultPoint::can_be_paired).filter(follows).map(|next| {
            let situation = Situation::of(first, &next, has_larger_poll);
            SecondFault { point: next, situation }
        });

        let index = self.singles.partition_point(|other| other.point.fault <= first.fault);
        self.singles
            .insert(index, Single { point: first.clone(), seconds: seconds.collect() });
    }

    /// Pairs `first` with a later crash. `steps` are those of the run in which `first` has passed.
    ///
    /// After `first`, an error handler or a rebalance listener may have committed a record that is still being
    /// processed. The crash is placed at a step that works on such a record. If there is none, no pair is added, except
    /// for the first rebalance: it gets a crash after the next commit, or else at the end of the run.
    pub(crate) fn add_following_crash(&mut self, first: &FaultPoint, steps: &Arc<[Step]>) {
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
            let after_next_commit = crashes.iter().find(|crash| crash.follows_commit());
            crash = after_next_commit.or(crashes.last());
        }
        let Some(crash) = crash else { return };

        let index = self
            .following_crashes
            .partition_point(|pair| pair.first.fault <= first.fault);
        self.following_crashes
            .insert(index, FollowingCrash { first: first.clone(), crash: crash.clone() });
    }

    /// The two points of the next run, or `None` after the last pair.
    pub(crate) fn take_next(&mut self) -> Option<Vec<FaultPoint>> {
        if let Some(pair) = self.choose() {
            self.chosen.push(pair);
            let (first, second) = self.points_of(pair);
            return Some(vec![first.clone(), second.clone()]);
        }

        let FollowingCrash { first, crash } = self.following_crashes.pop()?;
        Some(vec![first, crash])
    }

    fn points_of(&self, pair: Pair) -> (&FaultPoint, &FaultPoint) {
        let single = &self.singles[pair.single_index];
        (&single.point, &single.seconds[pair.second_index].point)
    }

    fn situation_of(&self, pair: Pair) -> Option<Situation> {
        self.singles[pair.single_index].seconds[pair.second_index].situation
    }

    fn untried(&self) -> Vec<Pair> {
        let mut untried = Vec::new();
        for (single_index, single) in self.singles.iter().enumerate() {
            let pairs = (0..single.seconds.len()).map(|second_index| Pair { single_index, second_index });
            untried.extend(pairs.filter(|pair| !self.chosen.contains(pair)));
        }
        untried
    }

    /// Chooses the next sampled pair. The first of these rules that has a candidate applies:
    ///
    /// 1. The first few pairs have a shutdown during a call that throws, chosen at random.
    /// 2. The next few have an exception, and then a shutdown during the next successful call.
    /// 3. Each situation gets one pair.
    /// 4. Any other pair is chosen at random.
    fn choose(&mut self) -> Option<Pair> {
        let mut untried = self.untried();
        if untried.is_empty() || self.chosen.len() == PAIRS_MAX || self.events > EVENTS_MAX {
            return None;
        }

        if self.chosen.len() < SHUTDOWNS_IN_FAILING_CALL && untried.iter().any(|pair| self.is_in_failing_call(*pair)) {
            untried.retain(|pair| self.is_in_failing_call(*pair));
            return Some(self.draw(&untried));
        }

        if self.chosen.len() < SHUTDOWNS_IN_FAILING_CALL + SHUTDOWNS_IN_NEXT_CALL
            && let Some(earliest) = untried.iter().copied().find(|pair| self.is_in_next_call(*pair))
        {
            // The draw can only return `earliest`, but it advances the generator. Without it, the later random pairs
            // would be other ones, and so a program's verdict could change.
            return Some(self.draw(&[earliest]));
        }

        if let Some(earliest) = self.first_in_new_situation(&untried) {
            return Some(earliest);
        }
        Some(self.draw(&untried))
    }

    fn draw(&mut self, candidates: &[Pair]) -> Pair {
        candidates[self.rng.below(candidates.len() as u64) as usize]
    }

    /// Whether the second fault is a shutdown during a call that throws. A program that retries a failing call in a
    /// `while (running)` loop also leaves that loop at a shutdown.
    fn is_in_failing_call(&self, pair: Pair) -> bool {
        let (_, second) = self.points_of(pair);
        second.is_in_failing_call()
    }

    /// Whether the pair is an exception, and a shutdown during the next successful call. A program that waits for its
    /// workers may overlook that one has failed.
    fn is_in_next_call(&self, pair: Pair) -> bool {
        let (first, second) = self.points_of(pair);
        first.fault == ExerciseFault::Throw && second.is(Variation::ShutdownInCall)
    }

    /// The first of the `candidates` with a situation that no chosen pair has had.
    fn first_in_new_situation(&self, candidates: &[Pair]) -> Option<Pair> {
        let covered = Vec::from_iter(self.chosen.iter().filter_map(|pair| self.situation_of(*pair)));
        let is_uncovered = |situation: Situation| !covered.contains(&situation);
        candidates
            .iter()
            .copied()
            .find(|pair| self.situation_of(*pair).is_some_and(is_uncovered))
    }
}
