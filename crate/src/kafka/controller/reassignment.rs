//! The state of a partition reassignment: adding and removing replicas, completion and cancellation
//! (`PartitionReassignmentReplicas`, `PartitionReassignmentRevert`, KIP-455).

use crate::basics::sorting::SharedSort;
use crate::kafka::metadata::PartitionRegistration;

/// An assignment during a reassignment. `replicas` lists the target replicas, then those being removed.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Reassignment {
    pub replicas: Vec<i32>,
    pub adding: Vec<i32>,
    pub removing: Vec<i32>,
}

impl Reassignment {
    pub(crate) fn of(partition: &PartitionRegistration) -> Reassignment {
        Reassignment {
            replicas: partition.replicas.clone(),
            adding: partition.adding_replicas.clone(),
            removing: partition.removing_replicas.clone(),
        }
    }

    pub(crate) fn is_in_progress(&self) -> bool {
        !self.adding.is_empty() || !self.removing.is_empty()
    }

    /// The final replicas and ISR, once all adding replicas are in sync. If the replication factor decreases, all
    /// remaining replicas must be in sync too, so that completion does not leave the ISR too small.
    pub(crate) fn completed(&self, isr: &[i32]) -> Option<(Vec<i32>, Vec<i32>)> {
        if !self.is_in_progress() {
            return None;
        }

        let replicas = without(&self.replicas, &self.removing);
        let isr = without(isr, &self.removing);
        let removal_leaves_none = !self.removing.is_empty() && (isr.is_empty() || replicas.is_empty());
        if removal_leaves_none || !contains_all(&isr, &self.adding) {
            return None;
        }

        let reduces_factor = self.adding.len() < self.removing.len();
        if reduces_factor && !contains_all(&isr, &replicas) {
            return None;
        }
        Some((replicas, isr))
    }

    /// The reassignment that moves a partition from the replicas `current` to `target`.
    pub(crate) fn between(current: &[i32], target: &[i32]) -> Reassignment {
        let difference = |list: &[i32], excluded: &[i32]| {
            let mut remaining = without(list, excluded);
            remaining.shared_sort();
            remaining
        };
        let adding = difference(target, current);
        let removing = difference(current, target);
        let replicas = target.iter().chain(&removing).copied().collect();
        Reassignment { replicas, adding, removing }
    }

    /// The replicas and ISR after a cancellation, and whether it is unclean. It is unclean if only adding replicas are
    /// in sync, so that an out-of-sync replica must enter the ISR.
    pub(crate) fn reverted(&self, isr: &[i32]) -> (Vec<i32>, Vec<i32>, bool) {
        let replicas = without(&self.replicas, &self.adding);
        let mut isr = without(isr, &self.adding);
        let unclean = isr.is_empty();
        if unclean {
            isr.extend(replicas.first());
        }
        (replicas, isr, unclean)
    }
}

pub(super) fn without(list: &[i32], excluded: &[i32]) -> Vec<i32> {
    list.iter()
        .copied()
        .filter(|replica| !excluded.contains(replica))
        .collect()
}

pub(super) fn contains_all(list: &[i32], required: &[i32]) -> bool {
    required.iter().all(|replica| list.contains(replica))
}
