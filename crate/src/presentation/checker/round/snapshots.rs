//! Copies of a program's run without faults, taken as that run proceeds.
//!
//! A run with a fault is the same as that run until the fault begins. So it continues from the last copy before then,
//! and need not be simulated from the start.

use crate::presentation::checker::points::FaultPoint;
use crate::presentation::checker::trial::Trial;
use crate::protocol::node::Instant;

const SNAPSHOTS_MAX: usize = 32;
/// No snapshot is taken while the programs' state is larger than this. Runs then start from an earlier snapshot.
const SNAPSHOT_BYTES_MAX: usize = 4 << 20;

pub(super) struct Snapshots {
    /// The copies, oldest first. There is at least one.
    trials: Vec<Trial>,
}

impl Snapshots {
    pub(super) fn starting_with(first: Trial) -> Snapshots {
        Snapshots { trials: vec![first] }
    }

    /// The instant of the first snapshot.
    pub(super) fn start(&self) -> Instant {
        self.trials[0].now()
    }

    pub(super) fn add_if_room(&mut self, trial: &Trial) {
        if self.trials.len() < SNAPSHOTS_MAX && trial.lab.programs().clone_bytes() <= SNAPSHOT_BYTES_MAX {
            self.trials.push(trial.clone());
        }
    }

    /// The last snapshot before the fault begins, or else the first snapshot.
    pub(super) fn last_before(&self, fault: &FaultPoint) -> &Trial {
        let earlier_count = self
            .trials
            .partition_point(|snapshot| fault.begins_after(snapshot.now()));
        &self.trials[earlier_count.saturating_sub(1)]
    }
}
