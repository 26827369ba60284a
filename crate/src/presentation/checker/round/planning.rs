//! Chooses the faults of a [`Round`], which runs the program under test once for each. Such a run is a *trial*.
//!
//! The trial without faults lists the program's steps, such as its sends and commits, at which single faults are then
//! injected. Each trial with a single fault in turn lists the steps for a second one. An *early commit* is the commit
//! of a record that the program has not finished, so that a crash then loses the record.
//!
//! | kind of round | one fault | two faults |
//! |---|---|---|
//! | `First` | all | a sample of all pairs, and a fault followed by a crash after an early commit |
//! | other input or timing, such as `OtherData` | fewer | only a fault followed by a crash after an early commit |
//! | `Races`, which fails only on a data race | a few | none |
//! | `Backlog`, with many more records | only crashes after an early commit | none |

use std::sync::Arc;

use super::Round;
use crate::basics::sorting::SharedSort;
use crate::presentation::checker::points::FaultPoint;
use crate::presentation::checker::round_kind::RoundKind;
use crate::presentation::checker::step::Step;
use crate::presentation::checker::variations::points_for_settings;
use crate::simulator::experiment::exercise::ExerciseFault;

/// How many points of each kind of fault are tried before the others. Most programs that fail with a kind of fault do
/// so at one of its first points.
const LEADING_POINTS: usize = 2;

impl Round {
    /// Lists the faults to try alone, after the trial without faults has passed.
    pub(super) fn plan_single_faults(&mut self, priority_faults: &[ExerciseFault]) {
        let steps = self.trial.trace.steps.as_slice().into();
        let mut points = self.injectable_points(&steps);
        if self.kind == RoundKind::First {
            // Some faults depend on the clients' settings, such as an outage that outlasts `delivery.timeout.ms`.
            points.extend(points_for_settings(&points, &self.trial.trace));
        }
        self.untried = sort_by_priority(points, priority_faults);
        // The points are taken from the end.
        self.untried.reverse();

        if self.kind == RoundKind::Backlog {
            self.restrict_to_backlog();
        }
    }

    /// Lists the faults that could follow the current trial's only fault, after that trial has passed.
    pub(super) fn plan_second_faults(&mut self) {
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

    /// The points at which each of the exercise's kinds of fault can be injected, given the current trial's steps.
    fn injectable_points(&self, steps: &Arc<[Step]>) -> Vec<FaultPoint> {
        let all = self
            .exercise
            .faults
            .iter()
            .flat_map(|fault| self.kind.select_points(*fault, steps));
        all.filter(|point| self.trial.can_inject(point)).collect()
    }

    /// The faults of the next trial, the earlier one first.
    pub(super) fn take_next_faults(&mut self) -> Option<Vec<FaultPoint>> {
        if let Some(single) = self.untried.pop() {
            return Some(vec![single]);
        }
        self.pairs
            .take_next()
            .or_else(|| self.early_commit_crashes.take_next())
    }

    /// Whether this is the first round, and it has yet to pass a trial whose only fault is of this kind.
    pub(crate) fn is_first_round_still_trying(&self, fault: ExerciseFault) -> bool {
        if self.kind != RoundKind::First {
            return false;
        }

        let is_running = matches!(self.trial.faults.as_slice(), [only] if only.kind == fault);
        is_running || self.untried.iter().any(|point| point.kind == fault)
    }

    /// Estimates how many trials remain, including the current one and those of `later_rounds` further rounds.
    #[cfg(target_arch = "wasm32")]
    pub fn trials_left(&self, later_rounds: usize) -> usize {
        let faults = self.exercise.faults.iter();
        let estimated_singles: usize = faults.map(|fault| RoundKind::OtherData.points_max(*fault)).sum();
        // A round also has its trial without faults.
        let trials_per_later_round = 1 + estimated_singles;

        // This round's single faults are not listed until its trial without faults has passed.
        let singles = if self.trial.faults.is_empty() { estimated_singles } else { self.untried.len() };
        let pairs = if self.kind == RoundKind::First { self.pairs.remaining() } else { 0 };
        1 + singles + pairs + self.early_commit_crashes.remaining() + later_rounds * trials_per_later_round
    }
}

/// Sorts the points into the order in which they are tried. `points` are grouped by their kind of fault.
///
/// The kinds in `priority_faults` come first, in that order. Of the other kinds, the `LEADING_POINTS` of each come
/// first, and the rest are deferred. Crashes find most mistakes, so none of them is deferred.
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
        let is_deferred = *index_in_kind >= LEADING_POINTS && point.kind != ExerciseFault::Crash;
        // `false` sorts before `true`.
        (rank, is_extended, is_deferred)
    });

    numbered.into_iter().map(|(_, point)| point.clone()).collect()
}
