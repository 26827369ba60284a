//! Chooses which pairs of faults the checker injects into one run of a program. There are too many to try them all.
//!
//! Once the program has survived a single fault, every fault that can be injected later in that run is a candidate for
//! the second. [`PairSelector`] picks up to `PAIRS_MAX` candidates: first the combinations that are known to find
//! mistakes, and then random ones, which the experiment's seed selects.

use super::points::FaultPoint;
use super::step::{Step, StepKind};
use super::variations::Variation;
use crate::protocol::node::Rng;
use crate::simulator::experiment::exercise::ExerciseFault;

const PAIRS_MAX: usize = 20;
/// How many of the first pairs are a shutdown during a call that throws. Random choice would rarely pick them.
const SHUTDOWNS_IN_THROWING_CALL: usize = 3;
/// How many further pairs are an exception, and a shutdown during the next call that succeeds.
const SHUTDOWNS_AFTER_THROW: usize = 2;
/// No further pair is chosen after the pairs have had this many events, so that a program that polls often is checked
/// in time.
const EVENTS_MAX: u64 = 50_000;

pub(super) struct PairSelector {
    /// The first faults are sorted by kind, so that the pairs do not depend on which kind was tried first.
    first_faults: Vec<FirstFault>,
    /// The pairs that have been tried so far.
    chosen: Vec<PairIndex>,
    rng: Rng,
    /// How many events have been simulated since the first pair.
    events: u64,
}

/// A fault that the program has survived alone.
struct FirstFault {
    point: FaultPoint,
    /// The faults that can be injected later in the same run.
    second_faults: Vec<SecondFault>,
}

struct SecondFault {
    point: FaultPoint,
    scenario: Option<PairScenario>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
struct PairIndex {
    /// An index into [`PairSelector::first_faults`].
    first: usize,
    /// An index into that fault's [`FirstFault::second_faults`].
    second: usize,
}

impl PairSelector {
    pub(crate) fn new(rng: Rng) -> PairSelector {
        PairSelector { first_faults: Vec::new(), chosen: Vec::new(), rng, events: 0 }
    }

    /// How many pairs may still be tried. Only the page shows a check's progress, so only its build needs this.
    #[cfg(target_arch = "wasm32")]
    pub fn remaining(&self) -> usize {
        PAIRS_MAX - self.chosen.len()
    }

    /// Counts a simulated event towards `EVENTS_MAX`, once the pairs have begun.
    pub(crate) fn count_event(&mut self) {
        if !self.chosen.is_empty() {
            self.events += 1;
        }
    }

    /// Adds a fault that the program has survived. `points` are all the faults that can be injected into that run.
    /// `has_larger_poll` says whether one of its polls has returned more records than any poll did without faults.
    pub(crate) fn add_first_fault(
        &mut self,
        first: &FaultPoint,
        points: impl Iterator<Item = FaultPoint>,
        has_larger_poll: bool,
    ) {
        let is_repeatable = !first.kind.is_once_in_a_run();
        let can_follow = |next: &FaultPoint| next.begins_after(first.at) && (is_repeatable || next.kind != first.kind);
        let second_faults = points
            .filter(FaultPoint::can_be_paired)
            .filter(can_follow)
            .map(|point| {
                let scenario = PairScenario::of(first, &point, has_larger_poll);
                SecondFault { point, scenario }
            });

        let added = FirstFault { point: first.clone(), second_faults: second_faults.collect() };
        let index = self
            .first_faults
            .partition_point(|other| other.point.kind <= first.kind);
        self.first_faults.insert(index, added);
    }

    /// The two faults of the next run, or `None` after the last pair.
    pub(crate) fn take_next(&mut self) -> Option<Vec<FaultPoint>> {
        let pair = self.choose()?;
        self.chosen.push(pair);
        Some(vec![self.first_of(pair).clone(), self.second_of(pair).point.clone()])
    }

    fn first_of(&self, pair: PairIndex) -> &FaultPoint {
        &self.first_faults[pair.first].point
    }

    fn second_of(&self, pair: PairIndex) -> &SecondFault {
        &self.first_faults[pair.first].second_faults[pair.second]
    }

    fn untried(&self) -> Vec<PairIndex> {
        let mut untried = Vec::new();
        for (first, fault) in self.first_faults.iter().enumerate() {
            let pairs = (0..fault.second_faults.len()).map(|second| PairIndex { first, second });
            untried.extend(pairs.filter(|pair| !self.chosen.contains(pair)));
        }
        untried
    }

    /// Chooses the next pair. The first of these rules that has a candidate applies:
    ///
    /// 1. The first few pairs have a shutdown during a call that throws, chosen at random.
    /// 2. The next few have an exception, and then a shutdown during the next successful call.
    /// 3. Each [`PairScenario`] gets one pair.
    /// 4. Any other pair is chosen at random.
    fn choose(&mut self) -> Option<PairIndex> {
        let mut untried = self.untried();
        if untried.is_empty() || self.chosen.len() == PAIRS_MAX || self.events > EVENTS_MAX {
            return None;
        }

        if self.chosen.len() < SHUTDOWNS_IN_THROWING_CALL
            && untried.iter().any(|pair| self.is_shutdown_in_throwing_call(*pair))
        {
            untried.retain(|pair| self.is_shutdown_in_throwing_call(*pair));
            return Some(self.draw(&untried));
        }

        if self.chosen.len() < SHUTDOWNS_IN_THROWING_CALL + SHUTDOWNS_AFTER_THROW
            && let Some(earliest) = untried
                .iter()
                .copied()
                .find(|pair| self.is_shutdown_after_throw(*pair))
        {
            // The draw can only return `earliest`, but it advances the generator. Without it, the later random pairs
            // would be other ones, and so a program's verdict could change.
            return Some(self.draw(&[earliest]));
        }

        if let Some(earliest) = self.first_with_new_scenario(&untried) {
            return Some(earliest);
        }
        Some(self.draw(&untried))
    }

    fn draw(&mut self, candidates: &[PairIndex]) -> PairIndex {
        candidates[self.rng.below(candidates.len() as u64) as usize]
    }

    /// Such a pair catches a program that retries a failing call in a `while (running)` loop, and so also leaves that
    /// loop at a shutdown.
    fn is_shutdown_in_throwing_call(&self, pair: PairIndex) -> bool {
        // A shutdown is the only fault that is injected into a call that throws.
        self.second_of(pair).point.is_in_throwing_call()
    }

    /// Such a pair catches a program that waits for its workers at a shutdown, and overlooks that one has failed.
    fn is_shutdown_after_throw(&self, pair: PairIndex) -> bool {
        self.first_of(pair).kind == ExerciseFault::Throw && self.second_of(pair).point.is(Variation::ShutdownInCall)
    }

    /// The first of the `candidates` with a scenario that no chosen pair has had.
    fn first_with_new_scenario(&self, candidates: &[PairIndex]) -> Option<PairIndex> {
        let covered = Vec::from_iter(self.chosen.iter().filter_map(|pair| self.second_of(*pair).scenario));
        let is_uncovered = |scenario: PairScenario| !covered.contains(&scenario);
        candidates
            .iter()
            .copied()
            .find(|pair| self.second_of(*pair).scenario.is_some_and(is_uncovered))
    }
}

/// A scenario in which the second fault finds mistakes that it does not find alone. That fault is an exception from
/// the program's processing (`Throw`), or a broker's rejection of a record (`Reject`).
#[derive(Clone, Copy, PartialEq, Eq)]
enum PairScenario {
    /// The second fault is at a step that the program takes only after the first, such as a send to a dead-letter
    /// topic.
    InErrorHandler { first: ExerciseFault, second: ExerciseFault, line: Option<u32> },
    /// Records have piled up during a crash, so one `poll` returns more of them than any without faults.
    InLargerPoll(ExerciseFault),
    /// The fault occurs twice before one commit. A program may remember only the last failure.
    Repeated(ExerciseFault),
}

impl PairScenario {
    fn of(first: &FaultPoint, second: &FaultPoint, has_larger_poll: bool) -> Option<PairScenario> {
        if !matches!(second.kind, ExerciseFault::Throw | ExerciseFault::Reject) {
            return None;
        }

        let step = second.step.as_ref()?;
        if is_absent_from(step, &first.steps_without_fault) {
            return Some(PairScenario::InErrorHandler { first: first.kind, second: second.kind, line: step.line });
        }
        if first.kind == ExerciseFault::Crash && has_larger_poll {
            return Some(PairScenario::InLargerPoll(second.kind));
        }

        let is_commit_between = |step: &Step| step.kind.commits_offsets() && first.at < step.at && step.at < second.at;
        let is_repeated = first.kind == second.kind && !second.steps_without_fault.iter().any(is_commit_between);
        is_repeated.then_some(PairScenario::Repeated(second.kind))
    }
}

/// Whether `step` is unlike all of `steps`. Produce requests are compared by their topics. Other steps are compared by
/// their source line, and by their database table if they have one.
fn is_absent_from(step: &Step, steps: &[Step]) -> bool {
    if let StepKind::Produce { .. } = step.kind {
        let is_written = |topic| {
            steps
                .iter()
                .flat_map(|other| other.kind.topics())
                .any(|known| known == topic)
        };
        return !step.kind.topics().all(is_written);
    }

    !steps
        .iter()
        .any(|other| other.line == step.line && other.kind.table() == step.kind.table())
}
