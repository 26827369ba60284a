//! A read-only view of a voter's role and votes, for display.

use serde::Serialize;

use super::Quorum;
use super::roles::Role;

/// The states of Kafka's `QuorumState`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum VoterRole {
    Unattached,
    Prospective,
    Candidate,
    Leader,
    Follower,
    Resigned,
}

pub(crate) struct VoterState {
    pub role: VoterRole,
    pub voted_for: Option<i32>,
    /// The votes that this node has been granted in its own election.
    pub votes: usize,
}

impl Quorum {
    /// This node's part in the election, or `None` if it is an observer.
    pub(crate) fn voter_state(&self) -> Option<VoterState> {
        let (role, election) = match &self.role {
            Role::Unattached { .. } => (VoterRole::Unattached, None),
            Role::Prospective(election) => (VoterRole::Prospective, Some(election)),
            Role::Candidate(election) => (VoterRole::Candidate, Some(election)),
            Role::Leader(_) => (VoterRole::Leader, None),
            Role::Follower(_) => (VoterRole::Follower, None),
            Role::Resigned { .. } => (VoterRole::Resigned, None),
        };
        self.config.is_voter().then(|| VoterState {
            role,
            voted_for: self.election.voted.map(|voted| voted.id),
            votes: election.map_or(0, |election| election.granting_voters().count()),
        })
    }

    /// The epoch of the leader that wrote this offset of the metadata log.
    pub(crate) fn epoch_at(&self, offset: i64) -> Option<i32> {
        self.log.log.leader_epochs().epoch_for_offset(offset)
    }
}
