//! The persistent election state (epoch, leader and vote) in Kafka's `quorum-state` file (`ElectionState`,
//! `FileQuorumStateStore`), and the vote tally of an election (`EpochElection`).

use crate::protocol::disk::{Disk, DiskError, read_file};
use crate::protocol::node::Instant;
use crate::protocol::wire::Uuid;

use super::QuorumError;
use super::config::QuorumConfig;

const QUORUM_STATE: &str = "__cluster_metadata-0/quorum-state";

/// Identifies a replica. The same node with a new directory is a different replica. An unknown directory id is zero.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct ReplicaKey {
    pub id: i32,
    pub directory_id: Uuid,
}

/// The current epoch, with its leader and this node's vote.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(super) struct ElectionState {
    pub epoch: i32,
    /// Still names this node after it has resigned as leader of the epoch.
    pub leader: Option<i32>,
    pub voted: Option<ReplicaKey>,
}

/// The fields that both versions of `quorum-state` have. An id of −1 means none.
#[derive(serde::Deserialize)]
#[serde(rename_all = "camelCase")]
struct StoredState {
    leader_epoch: i32,
    leader_id: i32,
    voted_id: i32,
}

impl ElectionState {
    /// Reads `quorum-state`. Returns epoch 0 with no leader if the file does not exist.
    pub(crate) fn read(disk: &mut dyn Disk) -> Result<ElectionState, QuorumError> {
        let bytes = match read_file(disk, QUORUM_STATE) {
            Ok(bytes) => bytes,
            Err(DiskError::NotFound { .. }) => return Ok(ElectionState::default()),
            Err(error) => return Err(error.into()),
        };

        let stored: StoredState =
            serde_json::from_slice(&bytes).map_err(|_| QuorumError::State { path: QUORUM_STATE })?;
        let known = |id: i32| (id >= 0).then_some(id);
        let voted = known(stored.voted_id).map(|id| ReplicaKey { id, directory_id: Uuid::ZERO });
        Ok(ElectionState { epoch: stored.leader_epoch, leader: known(stored.leader_id), voted })
    }

    /// Writes version 0 of the file, which static quorums use.
    pub(crate) fn write(&self, disk: &mut dyn Disk, config: &QuorumConfig) -> Result<(), DiskError> {
        let voters: Vec<String> = config
            .voters
            .keys()
            .map(|id| format!("{{\"voterId\":{id}}}"))
            .collect();
        let text = format!(
            "{{\"clusterId\":\"\",\"leaderId\":{},\"leaderEpoch\":{},\"votedId\":{},\"appliedOffset\":0,\
             \"currentVoters\":[{}],\"data_version\":0}}",
            self.leader.unwrap_or(-1),
            self.epoch,
            self.voted.map_or(-1, |voted| voted.id),
            voters.join(",")
        );
        disk.replace(QUORUM_STATE, text.as_bytes())
    }
}

/// An election in progress and its deadline.
#[derive(Debug, Clone)]
pub(super) struct Election {
    pub due: Instant,
    /// Each voter's id and whether it granted its vote. The vote is `None` until the voter responds.
    votes: Vec<(i32, Option<bool>)>,
}

impl Election {
    /// Starts with this node's vote for itself.
    pub(crate) fn new(config: &QuorumConfig, due: Instant) -> Election {
        let votes = config
            .voters
            .keys()
            .map(|id| (*id, (*id == config.node_id).then_some(true)));
        Election { due, votes: votes.collect() }
    }

    pub(crate) fn record(&mut self, voter: i32, granted: bool) {
        if let Some((_, vote)) = self.votes.iter_mut().find(|(id, _)| *id == voter) {
            *vote = Some(granted);
        }
    }

    pub(crate) fn granting_voters(&self) -> impl Iterator<Item = i32> + '_ {
        self.voters_with(Some(true))
    }

    pub(crate) fn voters_without_response(&self) -> impl Iterator<Item = i32> + '_ {
        self.voters_with(None)
    }

    fn rejecting_voters(&self) -> impl Iterator<Item = i32> + '_ {
        self.voters_with(Some(false))
    }

    fn voters_with(&self, wanted: Option<bool>) -> impl Iterator<Item = i32> + '_ {
        self.votes
            .iter()
            .filter(move |(_, vote)| *vote == wanted)
            .map(|(id, _)| *id)
    }

    fn majority(&self) -> usize {
        self.votes.len() / 2 + 1
    }

    pub(crate) fn is_won(&self) -> bool {
        self.granting_voters().count() >= self.majority()
    }

    /// Whether so many voters have rejected that a majority is impossible.
    pub(crate) fn is_lost(&self) -> bool {
        self.votes.len() - self.rejecting_voters().count() < self.majority()
    }
}
