//! Follows a fault with a crash, at a moment when the program has committed a record that it has not finished.
//!
//! Some programs commit too early only in an error handler or a rebalance listener. It takes a first fault to run that
//! code, and then a crash to lose the record. Only an exercise with the fault `crash` gets these pairs.

use std::sync::Arc;

use super::points::{FaultPoint, POINTS_MAX, fault_points};
use super::step::Step;
use crate::simulator::experiment::exercise::ExerciseFault;

/// How many pairs each kind of first fault gets.
const PAIRS_PER_KIND_MAX: usize = 4;

struct FaultThenCrash {
    first: FaultPoint,
    crash: FaultPoint,
}

#[derive(Default)]
pub(super) struct EarlyCommitCrashes {
    /// The pairs that are still to be tried, the next one last. They are sorted by the kind of the first fault, so that
    /// their order does not depend on which kind was tried first.
    untried: Vec<FaultThenCrash>,
}

impl EarlyCommitCrashes {
    #[cfg(target_arch = "wasm32")]
    pub fn remaining(&self) -> usize {
        self.untried.len()
    }

    /// Pairs `first` with a crash at the next step that works on a committed record, if there is one. `steps` are what
    /// the program did in the run with only `first`.
    pub(crate) fn add_after(&mut self, first: &FaultPoint, steps: &Arc<[Step]>) {
        let pairs_of_kind = self
            .untried
            .iter()
            .filter(|pair| pair.first.kind == first.kind)
            .count();
        if pairs_of_kind == PAIRS_PER_KIND_MAX {
            return;
        }

        let mut crashes = fault_points(ExerciseFault::Crash, steps, POINTS_MAX);
        crashes.retain(|crash| crash.begins_after(first.at));
        let mut crash = crashes.iter().find(|crash| crash.is_after_early_commit());

        // The first rebalance gets a crash in any case: after the next commit, or else at the end of the run.
        let is_first_rebalance = first.kind == ExerciseFault::Rebalance && pairs_of_kind == 0;
        if crash.is_none() && is_first_rebalance {
            let after_next_commit = crashes.iter().find(|crash| crash.is_right_after_commit());
            crash = after_next_commit.or(crashes.last());
        }
        let Some(crash) = crash else { return };

        let index = self.untried.partition_point(|pair| pair.first.kind <= first.kind);
        self.untried
            .insert(index, FaultThenCrash { first: first.clone(), crash: crash.clone() });
    }

    /// The two faults of the next run, or `None` after the last pair.
    pub(crate) fn take_next(&mut self) -> Option<Vec<FaultPoint>> {
        let FaultThenCrash { first, crash } = self.untried.pop()?;
        Some(vec![first, crash])
    }
}
