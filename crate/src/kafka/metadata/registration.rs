//! The metadata of a broker and of a partition (`BrokerRegistration`, `PartitionRegistration`).

use std::sync::Arc;

use crate::basics::ordered::BTreeMap;
use crate::protocol::node::Address;
use crate::protocol::wire::Uuid;
use crate::protocol::wire::messages::broker_lifecycle::Feature;
use crate::protocol::wire::messages::metadata_records::{PartitionChangeRecord, PartitionRecord};

/// The `leader` of a change record that leaves the leader as it is.
pub(crate) const LEADER_UNCHANGED: i32 = -2;
/// The leader of a partition that has none.
pub(crate) const NO_LEADER: i32 = -1;

/// Values of the field `fenced` in a registration change (`BrokerRegistrationFencingChange`).
pub(crate) const FENCE: i8 = 1;
pub(crate) const UNFENCE: i8 = -1;

/// Whether the leader is recovering from an unclean election (KIP-704).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RecoveryState {
    Recovered = 0,
    /// Elected uncleanly and not yet confirmed by the leader.
    Recovering = 1,
}

impl RecoveryState {
    pub fn of(value: i8) -> RecoveryState {
        if value == 1 { RecoveryState::Recovering } else { RecoveryState::Recovered }
    }
}

#[derive(Debug, Clone, PartialEq)]
pub struct BrokerRegistration {
    pub broker_id: i32,
    pub broker_epoch: i64,
    /// The offset of its RegisterBroker record; the broker is caught up once it has replayed that.
    pub registered_at: i64,
    pub incarnation_id: Uuid,
    /// The broker's addresses, by listener name.
    pub listeners: BTreeMap<String, Address>,
    /// The feature levels that the broker supports.
    pub features: Arc<[Feature]>,
    pub rack: Option<String>,
    pub fenced: bool,
    pub in_controlled_shutdown: bool,
    /// The online log directories.
    pub log_dirs: Vec<Uuid>,
    /// The directories that take no new replicas (KIP-1066); `None` until the broker reports them.
    pub cordoned_log_dirs: Option<Vec<Uuid>>,
}

impl BrokerRegistration {
    /// Whether the broker may lead partitions.
    pub fn is_active(&self) -> bool {
        !self.fenced && !self.in_controlled_shutdown
    }

    /// Whether all its directories are cordoned.
    pub fn is_cordoned(&self) -> bool {
        let is_cordoned = |log_dir: &Uuid| {
            self.cordoned_log_dirs
                .iter()
                .flatten()
                .any(|cordoned| cordoned == log_dir)
        };
        !self.log_dirs.is_empty() && self.log_dirs.iter().all(is_cordoned)
    }

    /// Whether a directory counts as online on this broker (`DirectoryId.isOnline`).
    pub fn has_online_dir(&self, directory: Uuid) -> bool {
        match directory {
            directory::MIGRATING | directory::UNASSIGNED => true,
            directory::LOST => false,
            _ => self.log_dirs.is_empty() || self.log_dirs.contains(&directory),
        }
    }

    /// The directory to record for a new replica. With several directories it is unassigned, and the broker chooses.
    pub fn default_directory(&self) -> Uuid {
        match self.log_dirs[..] {
            [] => directory::MIGRATING,
            [only] => only,
            _ => directory::UNASSIGNED,
        }
    }
}

/// Reserved directory ids (`DirectoryId`, KIP-858).
pub(crate) mod directory {
    use crate::protocol::wire::Uuid;

    const fn reserved(number: u8) -> Uuid {
        Uuid([0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, number])
    }

    /// The replica was placed before directories had ids.
    pub(crate) const MIGRATING: Uuid = reserved(0);
    /// The broker has not chosen yet.
    pub(crate) const UNASSIGNED: Uuid = reserved(1);
    /// An unspecified offline directory.
    pub(crate) const LOST: Uuid = reserved(2);

    /// Whether an id is among the first 100, which are reserved.
    pub(crate) fn is_reserved(directory: Uuid) -> bool {
        directory.0 < reserved(100).0
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartitionRegistration {
    pub replicas: Vec<i32>,
    /// The replicas that a reassignment in progress is adding (KIP-455).
    pub adding_replicas: Vec<i32>,
    /// The replicas that a reassignment removes once the added ones are in sync.
    pub removing_replicas: Vec<i32>,
    pub isr: Vec<i32>,
    /// The leader's broker id, or [`NO_LEADER`].
    pub leader: i32,
    pub leader_epoch: i32,
    pub partition_epoch: i32,
    pub recovery: RecoveryState,
    /// The eligible leader replicas: out of the ISR, but with all committed records (KIP-966).
    pub elr: Vec<i32>,
    /// The last leader, while the partition has none.
    pub last_known_elr: Vec<i32>,
    /// The directory of each replica, in the order of `replicas`.
    pub directories: Vec<Uuid>,
}

impl PartitionRegistration {
    pub(crate) fn of(record: &PartitionRecord) -> PartitionRegistration {
        let mut registration = PartitionRegistration {
            replicas: record.replicas.clone(),
            adding_replicas: record.adding_replicas.clone(),
            removing_replicas: record.removing_replicas.clone(),
            isr: record.isr.clone(),
            leader: record.leader,
            leader_epoch: record.leader_epoch,
            partition_epoch: record.partition_epoch,
            recovery: RecoveryState::of(record.leader_recovery_state),
            elr: record.eligible_leader_replicas.clone().unwrap_or_default(),
            last_known_elr: record.last_known_elr.clone().unwrap_or_default(),
            directories: record.directories.clone(),
        };
        registration.default_to_migrating();
        registration
    }

    /// Gives each replica a directory if the records have named none for it, as below `metadata.version` 3.7-IV2.
    fn default_to_migrating(&mut self) {
        if self.directories.len() != self.replicas.len() {
            self.directories = vec![directory::MIGRATING; self.replicas.len()];
        }
    }

    /// The directory of a replica; `None` if the broker is not a replica.
    pub fn directory(&self, replica: i32) -> Option<Uuid> {
        let index = self.replicas.iter().position(|other| *other == replica)?;
        self.directories.get(index).copied()
    }

    pub fn has_preferred_leader(&self) -> bool {
        self.replicas.first().copied().unwrap_or(NO_LEADER) == self.leader
    }

    /// Applies a change record (`PartitionRegistration.merge`).
    pub(crate) fn change(&mut self, record: &PartitionChangeRecord) {
        let lists = [
            (&record.isr, &mut self.isr),
            (&record.replicas, &mut self.replicas),
            (&record.adding_replicas, &mut self.adding_replicas),
            (&record.removing_replicas, &mut self.removing_replicas),
            (&record.eligible_leader_replicas, &mut self.elr),
            (&record.last_known_elr, &mut self.last_known_elr),
        ];
        for (new, list) in lists {
            if let Some(new) = new {
                list.clone_from(new);
            }
        }
        if let Some(directories) = &record.directories {
            self.directories.clone_from(directories);
        }
        self.default_to_migrating();

        // A negative value means that the state is unchanged.
        if record.leader_recovery_state >= 0 {
            self.recovery = RecoveryState::of(record.leader_recovery_state);
        }

        // Setting the leader bumps the leader epoch, even if it is the same broker.
        if record.leader != LEADER_UNCHANGED {
            self.leader = record.leader;
            self.leader_epoch += 1;
        }
        self.partition_epoch += 1;
    }
}
