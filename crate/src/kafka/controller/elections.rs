//! Computes changes to a partition's leader, ISR, eligible leader replicas (ELR, KIP-966) and assignment
//! (`org.apache.kafka.controller.PartitionChangeBuilder`).
//!
//! The ELR holds replicas that have left the ISR but are known to have every committed record, so that electing one
//! loses nothing. A caller fills in a [`PartitionChange`] with the state that it wants. [`PartitionChange::build`] then
//! completes a finished reassignment, computes the ELR, elects a leader, and returns a record of what differs.
//!
//! For example, take the ISR `[1, 2]` with `min.insync.replicas=2`. When broker 2 is fenced, the ISR becomes `[1]` and
//! the ELR `[2]`. When broker 1 is fenced too, the ISR is empty, the ELR is `[1, 2]`, and the partition has no leader.
//! Broker 1 is then its last known leader, which Kafka stores in the field `last_known_elr`.
//!
//! A field of the record that is `None` means "unchanged". So does the leader `LEADER_UNCHANGED`.

use crate::basics::sorting::SharedSort;
use crate::kafka::metadata::{
    BrokerRegistration, LEADER_UNCHANGED, MetadataImage, MetadataVersion, NO_LEADER, PartitionRegistration,
    RecoveryState,
};
use crate::protocol::wire::Uuid;
use crate::protocol::wire::messages::metadata_records::PartitionChangeRecord;

use super::reassignment::{Reassignment, contains_all};

/// The type of a leader election.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Election {
    /// Elects the first replica of the assignment if it is eligible, even if the partition has a leader.
    Preferred,
    /// Keeps the leader, or elects one from the ISR or ELR. If both are empty, falls back to the last known leader.
    Online,
    /// Like `Online`, but falls back to any active replica, which may lose data.
    Unclean,
}

/// A change of a broker's state that is not in the image yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum BrokerEvent {
    Unfenced(i32),
    /// Fenced, in controlled shutdown, or unregistered.
    Leaving(i32),
    /// Restarted after an unclean shutdown, so it may have lost acknowledged records.
    UncleanShutdown(i32),
}

/// A partition's current state, its target state and the election settings.
pub(crate) struct PartitionChange<'a> {
    pub image: &'a MetadataImage,
    pub topic_id: Uuid,
    pub partition_id: i32,
    pub partition: &'a PartitionRegistration,
    pub target_isr: Vec<i32>,
    /// The target replicas, with those that a reassignment is still adding or removing.
    pub assignment: Reassignment,
    pub recovery: RecoveryState,
    /// `min.insync.replicas`, at most the number of replicas.
    pub min_isr: usize,
    pub elr_enabled: bool,
    pub election: Election,
    pub broker_event: Option<BrokerEvent>,
    /// A broker id and the directory that the broker has assigned its replica to.
    pub directory: Option<(i32, Uuid)>,
    /// `Rule::CleanElections`. If false, any active replica can be elected.
    pub only_in_sync: bool,
}

/// The outcome of an election.
struct Elected {
    leader: i32,
    /// Whether the leader may lack committed records.
    unclean: bool,
}

impl PartitionChange<'_> {
    /// The record for the change; `None` if nothing changes.
    pub(crate) fn build(mut self) -> Option<PartitionChangeRecord> {
        let partition = self.partition;
        let mut record =
            PartitionChangeRecord { partition_id: self.partition_id, topic_id: self.topic_id, ..Default::default() };

        if let Some((replicas, isr)) = self.assignment.completed(&self.target_isr) {
            self.target_isr = isr;
            self.assignment = Reassignment { replicas, ..Default::default() };
        }

        let mut target_elr = self.target_elr();
        let elected = self.choose_leader(&target_elr);
        let has_leader_changed = elected.leader != partition.leader;
        if has_leader_changed {
            self.install_leader(&elected, &mut record, &mut target_elr);
        }

        // Removing a replica must bump the leader epoch, which fences fetches based on the old assignment. A record that
        // names a leader bumps the epoch, even if the leader stays the same.
        if record.leader == LEADER_UNCHANGED && !contains_all(&self.assignment.replicas, &partition.replicas) {
            record.leader = partition.leader;
        }

        if has_leader_changed && elected.unclean {
            // The new leader may lack committed records. It is alone in the ISR, and the ELR is no longer valid.
            record.isr = Some(vec![elected.leader]);
            record.eligible_leader_replicas = changed(Vec::new(), &partition.elr);
        } else {
            self.set_isr_and_elr(&mut record, target_elr);
        }

        let has_isr_shrunk = record
            .isr
            .as_ref()
            .is_some_and(|isr| !contains_all(isr, &partition.isr));
        let shrink_bumps_epoch = self.image.metadata_version() < MetadataVersion::ISR_SHRINK_KEEPS_EPOCH;
        if record.leader == LEADER_UNCHANGED && has_isr_shrunk && shrink_bumps_epoch {
            record.leader = partition.leader;
        }

        self.update_last_known_leader(&mut record);
        self.assign(&mut record);
        if self.recovery != partition.recovery {
            record.leader_recovery_state = self.recovery as i8;
        }

        has_changes(&record).then_some(record)
    }

    /// Writes the target ISR and the target ELR to the record, where they differ from the current ones.
    fn set_isr_and_elr(&mut self, record: &mut PartitionChangeRecord, target_elr: Vec<i32>) {
        let elr = if self.elr_enabled { target_elr } else { Vec::new() };
        record.eligible_leader_replicas = changed(elr, &self.partition.elr);

        // Without ELR, the last member stays in the ISR: nothing else records which replica is safe to elect.
        if self.elr_enabled || !self.target_isr.is_empty() {
            record.isr = changed(std::mem::take(&mut self.target_isr), &self.partition.isr);
        }
    }

    /// The replicas that left the ISR while it was below `min_isr` and have had no unclean shutdown. The high watermark
    /// does not advance below `min_isr`, so they have every committed record (KIP-966).
    fn target_elr(&self) -> Vec<i32> {
        if !self.elr_enabled {
            return self.partition.elr.clone();
        }
        if self.target_isr.len() >= self.min_isr {
            return Vec::new();
        }

        let mut candidates: Vec<i32> = self
            .partition
            .elr
            .iter()
            .chain(&self.partition.isr)
            .copied()
            .collect();
        let lost_data = |replica: i32| self.broker_event == Some(BrokerEvent::UncleanShutdown(replica));
        candidates.retain(|replica| !self.target_isr.contains(replica) && !lost_data(*replica));
        candidates.shared_sort();
        candidates.dedup();
        candidates
    }

    /// Writes a change of leader to the record, and adapts the target ISR and the target ELR to it.
    fn install_leader(&mut self, elected: &Elected, record: &mut PartitionChangeRecord, target_elr: &mut Vec<i32>) {
        // A leader from the ELR moves into the ISR, which is empty.
        if target_elr.contains(&elected.leader) {
            self.target_isr = vec![elected.leader];
            target_elr.retain(|replica| *replica != elected.leader);
        }
        record.leader = elected.leader;
        if elected.unclean && self.partition.recovery != RecoveryState::Recovering {
            record.leader_recovery_state = RecoveryState::Recovering as i8;
        }
    }

    /// Chooses the leader, in this order: the preferred replica (in a preferred election), the current leader, the
    /// first eligible replica of the assignment, the last known leader, and any active replica (in an unclean
    /// election).
    fn choose_leader(&self, target_elr: &[i32]) -> Elected {
        // A replica in the ELR is eligible only while the ISR is empty.
        let is_eligible = |replica: i32| {
            self.target_isr.contains(&replica) || (self.target_isr.is_empty() && target_elr.contains(&replica))
        };
        let replicas = &self.assignment.replicas;
        let preferred = if self.election == Election::Preferred { replicas.first() } else { None };
        for &candidate in preferred.into_iter().chain([&self.partition.leader]).chain(replicas) {
            let is_allowed = is_eligible(candidate) || !self.only_in_sync;
            if is_allowed && self.may_lead(candidate) {
                return Elected { leader: candidate, unclean: !is_eligible(candidate) };
            }
        }

        // No replica is known to have every committed record, so the last known leader is the best choice left.
        let has_no_eligible_replica = target_elr.is_empty() && self.target_isr.is_empty();
        if self.elr_enabled
            && has_no_eligible_replica
            && let [leader] = self.partition.last_known_elr[..]
            && self.may_lead(leader)
        {
            return Elected { leader, unclean: true };
        }

        if self.election == Election::Unclean
            && let Some(leader) = replicas.iter().copied().find(|replica| self.may_lead(*replica))
        {
            return Elected { leader, unclean: true };
        }
        Elected { leader: NO_LEADER, unclean: false }
    }

    /// Whether the broker is active once `broker_event` is applied, and its replica is in an online log directory.
    fn may_lead(&self, broker_id: i32) -> bool {
        let is_active = match self.broker_event {
            Some(BrokerEvent::Unfenced(id)) if id == broker_id => true,
            Some(BrokerEvent::Leaving(id) | BrokerEvent::UncleanShutdown(id)) if id == broker_id => false,
            _ => self.image.is_active(broker_id),
        };

        // The last known leader may no longer be in the assignment, and then has no directory.
        let has_disk = |broker: &BrokerRegistration| {
            self.partition
                .directory(broker_id)
                .is_some_and(|directory| broker.has_online_dir(directory))
        };
        is_active && self.image.brokers.get(&broker_id).is_some_and(has_disk)
    }

    /// Stores the last leader in `last_known_elr` when the partition loses its leader, and clears that field when a new
    /// leader is elected. [`Self::choose_leader`] falls back to the stored leader.
    fn update_last_known_leader(&self, record: &mut PartitionChangeRecord) {
        if !self.elr_enabled {
            return;
        }

        // `NO_LEADER` and `LEADER_UNCHANGED` are both negative.
        let has_new_leader = record.leader >= 0;
        if record.leader == NO_LEADER && self.partition.last_known_elr.is_empty() {
            record.last_known_elr = Some(vec![self.partition.leader]);
        } else if has_new_leader && !self.partition.last_known_elr.is_empty() {
            record.last_known_elr = Some(Vec::new());
        }
    }

    /// Sets the replicas and their directories (KIP-858).
    fn assign(&mut self, record: &mut PartitionChangeRecord) {
        let partition = self.partition;
        let Reassignment { replicas, adding, removing } = std::mem::take(&mut self.assignment);
        let directory = |replica: &i32| match self.directory {
            Some((broker_id, directory)) if broker_id == *replica => directory,
            _ => partition
                .directory(*replica)
                .unwrap_or_else(|| self.image.default_directory(*replica)),
        };
        record.directories = changed(replicas.iter().map(directory).collect(), &partition.directories);
        record.replicas = changed(replicas, &partition.replicas);
        record.removing_replicas = changed(removing, &partition.removing_replicas);
        record.adding_replicas = changed(adding, &partition.adding_replicas);
    }
}

/// The value of a field in a change record: `target` if it differs from `current`, otherwise `None`.
fn changed<T: PartialEq>(target: Vec<T>, current: &[T]) -> Option<Vec<T>> {
    (target != current).then_some(target)
}

/// Whether the record sets any field. A negative `leader_recovery_state` means that the state is unchanged.
fn has_changes(record: &PartitionChangeRecord) -> bool {
    record.isr.is_some()
        || record.leader != LEADER_UNCHANGED
        || record.leader_recovery_state >= 0
        || record.eligible_leader_replicas.is_some()
        || record.last_known_elr.is_some()
        || record.replicas.is_some()
        || record.removing_replicas.is_some()
        || record.adding_replicas.is_some()
        || record.directories.is_some()
}
