//! What becomes of a partition: who leads, who is in sync, who is eligible besides, who holds it
//! (`org.apache.kafka.controller.PartitionChangeBuilder`), with eligible leader replicas (KIP-966).

use crate::metadata::{
    BrokerRegistration, LEADER_UNCHANGED, MetadataImage, NO_LEADER, PartitionRegistration, RecoveryState,
};
use crate::wire::Uuid;
use crate::wire::messages::metadata_records::PartitionChangeRecord;

use super::reassignment::{Reassignment, contains_all};

/// What an election is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Election {
    /// The first of the assignment takes the lead if it may, whoever has it.
    Preferred,
    /// The partition is to have a leader that has lost nothing.
    Online,
    /// The partition is to have a leader.
    Unclean,
}

/// What happens to a broker, of which its registration does not tell yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BrokerEvent {
    Unfenced(i32),
    /// Fenced, shutting down, or going for good.
    Leaving(i32),
    /// Its last life ended uncleanly: what it had acked may be gone.
    UncleanShutdown(i32),
}

/// One partition, what it is to become, and the rules that hold for it.
pub struct PartitionChange<'a> {
    pub image: &'a MetadataImage,
    pub topic_id: Uuid,
    pub partition_id: i32,
    pub partition: &'a PartitionRegistration,
    pub target_isr: Vec<i32>,
    pub assignment: Reassignment,
    pub recovery: RecoveryState,
    /// `min.insync.replicas`, at most the number of replicas.
    pub min_isr: usize,
    pub elr_enabled: bool,
    pub election: Election,
    pub because: Option<BrokerEvent>,
    /// A broker has put its replica there.
    pub directory: Option<(i32, Uuid)>,
    /// Off, whoever is alive is taken for in sync (`Rule::CleanElections`).
    pub only_in_sync: bool,
}

struct Elected {
    leader: i32,
    unclean: bool,
}

impl PartitionChange<'_> {
    /// The record that brings the change about; `None` if nothing changes.
    pub fn build(mut self) -> Option<PartitionChangeRecord> {
        let partition = self.partition;
        let mut record =
            PartitionChangeRecord { partition_id: self.partition_id, topic_id: self.topic_id, ..Default::default() };
        if let Some((replicas, isr)) = self.assignment.completed(&self.target_isr) {
            self.target_isr = isr;
            self.assignment = Reassignment { replicas, ..Default::default() };
        }
        let mut target_elr = self.target_elr();
        self.elect(&mut record, &mut target_elr);
        // Whoever fetches or is fetched from in the old assignment must notice that it is over.
        if record.leader == LEADER_UNCHANGED && !contains_all(&self.assignment.replicas, &partition.replicas) {
            record.leader = partition.leader;
        }
        // An unclean election has set the ISR: what was eligible before is no longer.
        if record.isr.is_some() || !self.elr_enabled {
            target_elr.clear();
        }
        record.eligible_leader_replicas = changed(target_elr, &partition.elr);
        let may_be_empty = self.elr_enabled;
        if record.isr.is_none() && (may_be_empty || !self.target_isr.is_empty()) {
            record.isr = changed(std::mem::take(&mut self.target_isr), &partition.isr);
        }
        self.remember_last_leader(&mut record);
        self.assign(&mut record);
        if self.recovery != partition.recovery {
            record.leader_recovery_state = self.recovery as i8;
        }
        changes_something(&record).then_some(record)
    }

    /// Who is eligible besides the ISR: whoever was in the ISR when it fell below its minimum and has not lost data
    /// since.
    fn target_elr(&self) -> Vec<i32> {
        if !self.elr_enabled {
            return self.partition.elr.clone();
        }
        if self.target_isr.len() >= self.min_isr {
            return Vec::new();
        }
        let mut candidates: Vec<i32> = self.partition.elr.iter().chain(&self.partition.isr).copied().collect();
        let lost_data = |replica: i32| self.because == Some(BrokerEvent::UncleanShutdown(replica));
        candidates.retain(|replica| !self.target_isr.contains(replica) && !lost_data(*replica));
        candidates.sort_unstable();
        candidates.dedup();
        candidates
    }

    fn elect(&mut self, record: &mut PartitionChangeRecord, target_elr: &mut Vec<i32>) {
        let elected = self.elected(target_elr);
        if elected.leader == self.partition.leader {
            return;
        }
        if target_elr.contains(&elected.leader) {
            self.target_isr = vec![elected.leader];
            target_elr.retain(|replica| *replica != elected.leader);
        }
        record.leader = elected.leader;
        if elected.unclean {
            record.isr = Some(vec![elected.leader]);
            if self.partition.recovery != RecoveryState::Recovering {
                record.leader_recovery_state = RecoveryState::Recovering as i8;
            }
        }
    }

    /// The present leader if it may stay, then the first that may lead in the order of assignment, then the one that
    /// led last, then (if allowed) anyone who is alive.
    fn elected(&self, target_elr: &[i32]) -> Elected {
        let is_eligible = |replica: i32| {
            self.target_isr.contains(&replica) || (self.target_isr.is_empty() && target_elr.contains(&replica))
        };
        let replicas = &self.assignment.replicas;
        let preferred = replicas.first().filter(|_| self.election == Election::Preferred);
        let in_turn = preferred.into_iter().chain([&self.partition.leader]).chain(replicas);
        let mut in_turn = in_turn.copied().filter(|replica| is_eligible(*replica) || !self.only_in_sync);
        if let Some(leader) = in_turn.find(|replica| self.may_lead(*replica)) {
            return Elected { leader, unclean: !is_eligible(leader) };
        }
        if self.elr_enabled
            && target_elr.is_empty()
            && self.target_isr.is_empty()
            && let [leader] = self.partition.last_known_elr[..]
            && self.may_lead(leader)
        {
            return Elected { leader, unclean: true };
        }
        let anyone = replicas.iter().copied().filter(|_| self.election == Election::Unclean);
        match anyone.into_iter().find(|replica| self.may_lead(*replica)) {
            Some(leader) => Elected { leader, unclean: true },
            None => Elected { leader: NO_LEADER, unclean: false },
        }
    }

    fn may_lead(&self, broker_id: i32) -> bool {
        let is_active = match self.because {
            Some(BrokerEvent::Unfenced(id)) if id == broker_id => true,
            Some(BrokerEvent::Leaving(id) | BrokerEvent::UncleanShutdown(id)) if id == broker_id => false,
            _ => self.image.is_active(broker_id),
        };
        // Who led last may have lost its place in the assignment since.
        let has_disk = |broker: &BrokerRegistration| {
            self.partition.directory(broker_id).is_some_and(|directory| broker.has_online_dir(directory))
        };
        is_active && self.image.brokers.get(&broker_id).is_some_and(has_disk)
    }

    /// In balanced recovery, LastKnownElr holds the one leader that a leaderless partition had last.
    fn remember_last_leader(&self, record: &mut PartitionChangeRecord) {
        if !self.elr_enabled {
            return;
        }
        if record.leader == NO_LEADER && self.partition.last_known_elr.is_empty() {
            record.last_known_elr = Some(vec![self.partition.leader]);
        } else if record.leader >= 0 && !self.partition.last_known_elr.is_empty() {
            record.last_known_elr = Some(Vec::new());
        }
    }

    /// Who holds the partition, and in which of its directories (KIP-858).
    fn assign(&mut self, record: &mut PartitionChangeRecord) {
        let partition = self.partition;
        let Reassignment { replicas, adding, removing } = std::mem::take(&mut self.assignment);
        let directory = |replica: &i32| match self.directory {
            Some((broker_id, directory)) if broker_id == *replica => directory,
            _ => partition.directory(*replica).unwrap_or_else(|| self.image.default_directory(*replica)),
        };
        record.directories = changed(replicas.iter().map(directory).collect(), &partition.directories);
        record.replicas = changed(replicas, &partition.replicas);
        record.removing_replicas = changed(removing, &partition.removing_replicas);
        record.adding_replicas = changed(adding, &partition.adding_replicas);
    }
}

fn changed<T: PartialEq>(target: Vec<T>, current: &[T]) -> Option<Vec<T>> {
    (target != current).then_some(target)
}

fn changes_something(record: &PartitionChangeRecord) -> bool {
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
