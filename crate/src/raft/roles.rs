//! What a node can be in its quorum, and how it becomes it (`org.apache.kafka.raft.QuorumState`).

use crate::disk::Disk;
use crate::node::{Instant, Now, Rng};
use crate::record::ControlRecordType;
use crate::wire::encode;
use crate::wire::messages::control_records::{LeaderChangeMessage, LeaderChangeVoter};

use super::config::QuorumConfig;
use super::election::{Election, ElectionState, ReplicaKey};
use super::following::Following;
use super::leader::Leadership;
use super::{Quorum, QuorumError, QuorumEvent, corrupt};

#[derive(Debug, Clone)]
pub(super) enum Role {
    /// Knows no leader, and asks around. A voter stands for election after a while, an observer never.
    Unattached {
        election_due: Option<Instant>,
    },
    /// Asks whether it could win an election, so that a voter nobody misses does not end a good leader's epoch (KIP-996).
    Prospective(Election),
    /// Has begun an epoch and asks for votes.
    Candidate(Election),
    Leader(Leadership),
    /// Copies the leader's log, as voter or observer.
    Follower(Following),
    /// Has led this epoch and leads no longer: it tells the others, and lets them stand first.
    Resigned {
        election_due: Instant,
        unacknowledged: Vec<i32>,
        successors: Vec<i32>,
    },
}

impl Role {
    /// The role that a life begins with (`QuorumState.initialize`). Whoever has led an epoch must not lead it again: what
    /// it wrote may be gone, and offset and epoch name one record only.
    pub fn after_restart(
        config: &QuorumConfig,
        rng: &mut Rng,
        stored: ElectionState,
        last_epoch: i32,
        now: Instant,
    ) -> (Role, ElectionState) {
        let election_due = now + config.election_timeout(rng);
        let unattached = Role::Unattached { election_due: config.is_voter().then_some(election_due) };
        if stored.epoch < last_epoch {
            return (unattached, ElectionState { epoch: last_epoch, leader: None, voted: None });
        }
        let role = match (stored.leader, stored.voted) {
            (Some(leader), _) if leader == config.node_id => {
                Role::Resigned { election_due, unacknowledged: config.other_voters().collect(), successors: Vec::new() }
            }
            (_, Some(voted)) if voted.id == config.node_id => Role::Candidate(Election::new(config, election_due)),
            (Some(leader), _) if config.voters.contains_key(&leader) => Role::Follower(Following::new(config, now)),
            _ => return (unattached, ElectionState { leader: None, ..stored }),
        };
        (role, stored)
    }

    /// When time alone changes something.
    pub fn next_timeout(&self, config: &QuorumConfig) -> Option<Instant> {
        match self {
            Role::Unattached { election_due } => *election_due,
            Role::Prospective(election) | Role::Candidate(election) => Some(election.due),
            Role::Leader(_) if config.is_only_voter() => None,
            Role::Leader(leadership) => Some(leadership.check_quorum_due.min(leadership.begin_epoch_due)),
            Role::Follower(following) => following.next_timeout(config),
            Role::Resigned { election_due, .. } => Some(*election_due),
        }
    }
}

impl Quorum {
    /// Changes the role if its time is over. Tells whether it did.
    pub(super) fn change_role_in_time(&mut self, disk: &mut dyn Disk, now: Now) -> Result<bool, QuorumError> {
        match &self.role {
            Role::Unattached { election_due: Some(due) } if *due <= now.mono => self.stand(disk, now)?,
            Role::Prospective(election) if election.due <= now.mono || election.is_lost() => {
                match self.election.leader {
                    Some(leader) => self.become_follower(now.mono, self.election.epoch, leader),
                    None => self.become_unattached(now.mono, self.election.epoch),
                }
            }
            Role::Candidate(election) if election.due <= now.mono => self.stand(disk, now)?,
            Role::Leader(leadership) if !self.config.is_only_voter() && leadership.check_quorum_due <= now.mono => {
                self.become_resigned(now.mono);
            }
            Role::Follower(following) if self.config.is_voter() && following.fetch_due <= now.mono => {
                self.stand(disk, now)?;
            }
            // Others have had their time. The next epoch keeps this node from taking itself for a leader.
            Role::Resigned { election_due, .. } if *election_due <= now.mono => {
                self.become_unattached(now.mono, self.election.epoch.saturating_add(1));
            }
            _ => return Ok(false),
        }
        Ok(true)
    }

    /// Every change of role goes through here; epoch, leader and vote are the new ones already.
    fn change_role(&mut self, role: Role) {
        let led = matches!(self.role, Role::Leader(_));
        self.role = role;
        self.links.reset();
        if led {
            self.refuse_fetches();
        }
        if std::mem::take(&mut self.is_active) {
            self.events.push_back(QuorumEvent::Resigned);
        }
        self.tell_leader();
    }

    pub(super) fn tell_leader(&mut self) {
        let leader = (self.leader(), self.election.epoch);
        // The others' answers come first: an election that needs none is no news.
        let is_open =
            matches!(&self.role, Role::Prospective(election) | Role::Candidate(election) if election.is_won());
        if leader != self.told_leader && !is_open {
            self.told_leader = leader;
            self.events.push_back(QuorumEvent::Leader { leader: leader.0, epoch: leader.1 });
        }
    }

    fn new_election(&mut self, now: Instant) -> Election {
        Election::new(&self.config, now + self.config.election_timeout(&mut self.rng))
    }

    pub(super) fn become_unattached(&mut self, now: Instant, epoch: i32) {
        let election_due = match &self.role {
            _ if !self.config.is_voter() => None,
            Role::Unattached { election_due: Some(due) } | Role::Resigned { election_due: due, .. } => Some(*due),
            Role::Candidate(election) => Some(election.due),
            Role::Prospective(election) if !election.is_lost() => Some(election.due),
            _ => Some(now + self.config.election_timeout(&mut self.rng)),
        };
        self.enter_epoch(epoch, None);
        self.change_role(Role::Unattached { election_due });
    }

    pub(super) fn become_follower(&mut self, now: Instant, epoch: i32, leader: i32) {
        self.enter_epoch(epoch, Some(leader));
        self.change_role(Role::Follower(Following::new(&self.config, now)));
    }

    /// A vote counts for the whole epoch, whatever else is learnt in it.
    fn enter_epoch(&mut self, epoch: i32, leader: Option<i32>) {
        let voted = self.election.voted.filter(|_| epoch == self.election.epoch);
        self.election = ElectionState { epoch, leader, voted };
    }

    /// Asks whether an election could be won, and holds it at once if nobody else has to be asked.
    pub(super) fn stand(&mut self, disk: &mut dyn Disk, now: Now) -> Result<(), QuorumError> {
        let election = self.new_election(now.mono);
        self.change_role(Role::Prospective(election));
        self.count_votes(disk, now)
    }

    /// Takes the next step if a majority is for it: from asking to standing, from standing to leading.
    pub(super) fn count_votes(&mut self, disk: &mut dyn Disk, now: Now) -> Result<(), QuorumError> {
        loop {
            match &self.role {
                Role::Prospective(election) if election.is_won() => {
                    // Only a forged request brings a quorum to its last epoch. No epoch may have two elections.
                    let Some(epoch) = self.election.epoch.checked_add(1) else { return Ok(()) };
                    let voted = ReplicaKey { id: self.config.node_id, directory_id: self.config.directory_id };
                    self.election = ElectionState { epoch, leader: None, voted: Some(voted) };
                    let election = self.new_election(now.mono);
                    self.change_role(Role::Candidate(election));
                }
                Role::Candidate(election) if election.is_won() => {
                    let granting: Vec<i32> = election.voters(Some(true)).collect();
                    return self.become_leader(disk, now, &granting);
                }
                _ => return Ok(()),
            }
        }
    }

    fn become_leader(&mut self, disk: &mut dyn Disk, now: Now, granting: &[i32]) -> Result<(), QuorumError> {
        let epoch_start_offset = self.log.end_offset();
        self.election.leader = Some(self.config.node_id);
        self.election.voted = None;
        self.high_watermark = None;
        let voter = |id: &i32| LeaderChangeVoter { voter_id: *id, ..Default::default() };
        let message = LeaderChangeMessage {
            leader_id: self.config.node_id,
            voters: self.config.voters.keys().map(voter).collect(),
            granting_voters: granting.iter().map(voter).collect(),
            ..Default::default()
        };
        let value = encode(&message, 0).map_err(|error| corrupt(epoch_start_offset, error))?;
        self.log.append_control(disk, self.election.epoch, ControlRecordType::LeaderChange, &value, now.wall_ms)?;
        self.change_role(Role::Leader(Leadership::new(&self.config, epoch_start_offset, now.mono)));
        Ok(())
    }

    pub(super) fn become_resigned(&mut self, now: Instant) {
        let Role::Leader(leadership) = &self.role else { return };
        let successors = leadership.successors();
        let election_due = now + self.config.election_timeout(&mut self.rng);
        let unacknowledged = self.config.other_voters().collect();
        self.change_role(Role::Resigned { election_due, unacknowledged, successors });
    }

    /// The controller may decide.
    pub(super) fn activate(&mut self) {
        if !std::mem::replace(&mut self.is_active, true) {
            self.events.push_back(QuorumEvent::Active { epoch: self.election.epoch });
        }
    }
}
