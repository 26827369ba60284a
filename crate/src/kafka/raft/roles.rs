//! The roles of a node and the transitions between them (`org.apache.kafka.raft.QuorumState`).
//!
//! A voter that has no leader, or whose fetches time out, becomes `Prospective` and requests pre-votes. With a majority
//! it becomes a `Candidate` in the next epoch, and with a majority of votes the `Leader`. A leader that shuts down or
//! loses contact with a majority becomes `Resigned`. A node that learns of a leader becomes its `Follower`, and one
//! that learns of a newer epoch without a leader becomes `Unattached`.

use crate::protocol::disk::Disk;
use crate::protocol::node::{Instant, Now, Rng};
use crate::protocol::record::ControlRecordType;
use crate::protocol::wire::encode;
use crate::protocol::wire::messages::control_records::{LeaderChangeMessage, LeaderChangeVoter};

use super::config::QuorumConfig;
use super::election::{Election, ElectionState, ReplicaKey};
use super::following::FollowerState;
use super::leader::LeaderState;
use super::{Quorum, QuorumError, QuorumEvent, corrupt};

#[derive(Debug, Clone)]
pub(super) enum Role {
    /// Has no leader, and fetches from random voters to discover one. Only a voter has an election timeout.
    Unattached {
        election_due: Option<Instant>,
    },
    /// Requests pre-votes without increasing the epoch, so that a partitioned voter cannot disrupt a healthy leader
    /// (KIP-996).
    Prospective(Election),
    /// Has increased the epoch and requests votes.
    Candidate(Election),
    Leader(LeaderState),
    /// Replicates the leader's log, as a voter or an observer.
    Follower(FollowerState),
    /// The former leader of this epoch. It sends EndQuorumEpoch and lets the other voters start an election first.
    Resigned {
        election_due: Instant,
        /// The voters that have not responded to EndQuorumEpoch yet.
        unacknowledged: Vec<i32>,
        /// The other voters, the most up-to-date first.
        successors: Vec<i32>,
    },
}

impl Role {
    /// The role at startup (`QuorumState.initialize`). A former leader must not resume its epoch: it may have lost
    /// unflushed records, and an offset and epoch must identify a unique record.
    pub(crate) fn after_restart(
        config: &QuorumConfig,
        rng: &mut Rng,
        stored: ElectionState,
        last_epoch: i32,
        now: Instant,
    ) -> (Role, ElectionState) {
        let election_due = now + config.election_timeout(rng);
        let unattached = Role::Unattached { election_due: config.is_voter().then_some(election_due) };
        // The stored state is older than the log, so its leader and vote no longer apply.
        if stored.epoch < last_epoch {
            return (unattached, ElectionState { epoch: last_epoch, leader: None, voted: None });
        }

        let role = match (stored.leader, stored.voted) {
            // This node was the leader.
            (Some(leader), _) if leader == config.node_id => {
                Role::Resigned { election_due, unacknowledged: config.other_voters().collect(), successors: Vec::new() }
            }
            // This node had voted for itself.
            (_, Some(voted)) if voted.id == config.node_id => Role::Candidate(Election::new(config, election_due)),
            (Some(leader), _) if config.voters.contains_key(&leader) => Role::Follower(FollowerState::new(config, now)),
            // No leader is stored, or the stored leader is not a configured voter. The epoch and the vote are kept.
            _ => return (unattached, ElectionState { leader: None, ..stored }),
        };
        (role, stored)
    }

    /// The role's earliest deadline.
    pub(crate) fn next_timeout(&self, config: &QuorumConfig) -> Option<Instant> {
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
    /// Makes the transition for an expired timeout or a lost pre-vote. Returns whether there was one.
    pub(super) fn poll_role(&mut self, disk: &mut dyn Disk, now: Now) -> Result<bool, QuorumError> {
        match &self.role {
            Role::Unattached { election_due: Some(due) } if *due <= now.mono => self.become_prospective(disk, now)?,
            // A failed pre-vote returns the node to its previous state in the same epoch.
            Role::Prospective(election) if election.due <= now.mono || election.is_lost() => {
                match self.election.leader {
                    Some(leader) => self.become_follower(now.mono, self.election.epoch, leader),
                    None => self.become_unattached(now.mono, self.election.epoch),
                }
            }
            Role::Candidate(election) if election.due <= now.mono => self.become_prospective(disk, now)?,
            Role::Leader(leadership) if !self.config.is_only_voter() && leadership.check_quorum_due <= now.mono => {
                self.become_resigned(now.mono);
            }
            Role::Follower(following) if self.config.is_voter() && following.fetch_due <= now.mono => {
                self.become_prospective(disk, now)?;
            }
            // No successor was elected in time. Increase the epoch, because this node is the leader of the current one.
            Role::Resigned { election_due, .. } if *election_due <= now.mono => {
                self.become_unattached(now.mono, self.election.epoch.saturating_add(1));
            }
            _ => return Ok(false),
        }
        Ok(true)
    }

    /// Completes every role transition. The caller has already updated the epoch, leader and vote.
    fn change_role(&mut self, role: Role) {
        let was_leader = matches!(self.role, Role::Leader(_));
        self.role = role;
        self.requests.reset();

        if was_leader {
            self.fail_fetches();
        }
        let was_active = std::mem::take(&mut self.is_active);
        if was_active {
            self.events.push_back(QuorumEvent::Resigned);
        }
        self.notify_leader_change();
    }

    pub(super) fn notify_leader_change(&mut self) {
        let leader = self.leader();
        let epoch = self.election.epoch;
        // Do not report the intermediate states of an election that is already won, as a sole voter's is.
        let is_transient =
            matches!(&self.role, Role::Prospective(election) | Role::Candidate(election) if election.is_won());
        if (leader, epoch) != self.notified_leader && !is_transient {
            self.notified_leader = (leader, epoch);
            self.events.push_back(QuorumEvent::Leader { leader, epoch });
        }
    }

    fn new_election(&mut self, now: Instant) -> Election {
        Election::new(&self.config, now + self.config.election_timeout(&mut self.rng))
    }

    pub(super) fn become_unattached(&mut self, now: Instant, epoch: i32) {
        // Keep a running election timer. Otherwise a candidate that cannot win could postpone this node's election
        // forever by increasing the epoch.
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
        self.change_role(Role::Follower(FollowerState::new(&self.config, now)));
    }

    /// Sets the epoch and its leader. Keeps the vote if the epoch is unchanged: a node votes at most once per epoch.
    fn enter_epoch(&mut self, epoch: i32, leader: Option<i32>) {
        debug_assert!(epoch >= self.election.epoch, "the epoch never decreases");
        let voted = if epoch == self.election.epoch { self.election.voted } else { None };
        self.election = ElectionState { epoch, leader, voted };
    }

    /// Starts a pre-vote. A sole voter wins it, and the election, immediately.
    pub(super) fn become_prospective(&mut self, disk: &mut dyn Disk, now: Now) -> Result<(), QuorumError> {
        let election = self.new_election(now.mono);
        self.change_role(Role::Prospective(election));
        self.count_votes(disk, now)
    }

    /// Moves from prospective to candidate, and from candidate to leader, once a majority has granted its vote.
    pub(super) fn count_votes(&mut self, disk: &mut dyn Disk, now: Now) -> Result<(), QuorumError> {
        loop {
            match &self.role {
                Role::Prospective(election) if election.is_won() => {
                    // Only a forged request can exhaust the epochs. Stop, because an epoch must not be reused.
                    let Some(epoch) = self.election.epoch.checked_add(1) else { return Ok(()) };
                    let voted = ReplicaKey { id: self.config.node_id, directory_id: self.config.directory_id };
                    self.election = ElectionState { epoch, leader: None, voted: Some(voted) };
                    let election = self.new_election(now.mono);
                    self.change_role(Role::Candidate(election));
                }
                Role::Candidate(election) if election.is_won() => {
                    let granting: Vec<i32> = election.granting_voters().collect();
                    return self.become_leader(disk, now, &granting);
                }
                _ => return Ok(()),
            }
        }
    }

    fn become_leader(&mut self, disk: &mut dyn Disk, now: Now, granting: &[i32]) -> Result<(), QuorumError> {
        debug_assert!(granting.len() > self.config.voters.len() / 2, "a leader needs a majority of the votes");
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

        // This record of the new epoch lets the high watermark advance without a write from the controller.
        self.log
            .append_control(disk, self.election.epoch, ControlRecordType::LeaderChange, &value, now.wall_ms)?;
        self.change_role(Role::Leader(LeaderState::new(&self.config, epoch_start_offset, now.mono)));
        Ok(())
    }

    pub(super) fn become_resigned(&mut self, now: Instant) {
        let Role::Leader(leadership) = &self.role else { return };
        let successors = leadership.successors();
        let election_due = now + self.config.election_timeout(&mut self.rng);
        let unacknowledged = self.config.other_voters().collect();
        self.change_role(Role::Resigned { election_due, unacknowledged, successors });
    }

    /// Emits [`QuorumEvent::Active`], once per epoch.
    pub(super) fn activate(&mut self) {
        if !self.is_active {
            self.is_active = true;
            self.events
                .push_back(QuorumEvent::Active { epoch: self.election.epoch });
        }
    }
}
