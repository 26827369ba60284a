//! A partition on its way to other brokers (`PartitionReassignmentReplicas`, `PartitionReassignmentRevert`, KIP-455):
//! who is being added and removed, when that is done, and how it is taken back.

use crate::metadata::PartitionRegistration;

/// The assignment while it changes. `replicas` holds everybody: the target's replicas first, then those that leave.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Reassignment {
    pub replicas: Vec<i32>,
    pub adding: Vec<i32>,
    pub removing: Vec<i32>,
}

impl Reassignment {
    pub fn of(partition: &PartitionRegistration) -> Reassignment {
        Reassignment {
            replicas: partition.replicas.clone(),
            adding: partition.adding_replicas.clone(),
            removing: partition.removing_replicas.clone(),
        }
    }

    pub fn is_in_progress(&self) -> bool {
        !self.adding.is_empty() || !self.removing.is_empty()
    }

    /// Replicas and ISR without those that leave, once everybody who joins is in sync. A partition that gets fewer
    /// replicas also waits until all that stay are in sync, so as not to end with a smaller ISR than it had.
    pub fn completed(&self, isr: &[i32]) -> Option<(Vec<i32>, Vec<i32>)> {
        if !self.is_in_progress() {
            return None;
        }
        let replicas = without(&self.replicas, &self.removing);
        let isr = without(isr, &self.removing);
        let gets_fewer = self.adding.len() < self.removing.len();
        let done = (self.removing.is_empty() || !(isr.is_empty() || replicas.is_empty()))
            && contains_all(&isr, &self.adding)
            && (!gets_fewer || contains_all(&isr, &replicas));
        done.then_some((replicas, isr))
    }
}

impl Reassignment {
    pub fn between(current: &[i32], target: &[i32]) -> Reassignment {
        let difference = |of: &[i32], without_those: &[i32]| {
            let mut left = without(of, without_those);
            left.sort_unstable();
            left
        };
        let (adding, removing) = (difference(target, current), difference(current, target));
        let replicas = target.iter().chain(&removing).copied().collect();
        Reassignment { replicas, adding, removing }
    }

    /// Who had the partition before: replicas, ISR, and whether the ISR had to take somebody who may have lost data.
    /// That is so if only newcomers are in sync.
    pub fn reverted(&self, isr: &[i32]) -> (Vec<i32>, Vec<i32>, bool) {
        let replicas = without(&self.replicas, &self.adding);
        let mut isr = without(isr, &self.adding);
        let unclean = isr.is_empty();
        if unclean {
            isr.extend(replicas.first());
        }
        (replicas, isr, unclean)
    }
}

pub(super) fn without(list: &[i32], those: &[i32]) -> Vec<i32> {
    list.iter().copied().filter(|replica| !those.contains(replica)).collect()
}

pub(super) fn contains_all(list: &[i32], those: &[i32]) -> bool {
    those.iter().all(|replica| list.contains(replica))
}
