//! What a node must not forget between two lives: the epoch, its leader and whom it voted for, in Kafka's `quorum-state`
//! (`ElectionState`, `FileQuorumStateStore`); and the count of an election's votes (`EpochElection`).

use crate::disk::{Disk, DiskError, read_file};
use crate::node::Instant;
use crate::wire::Uuid;

use super::QuorumError;
use super::config::QuorumConfig;

const QUORUM_STATE: &str = "__cluster_metadata-0/quorum-state";

/// A replica of the log. A new directory makes another replica of the same node; zero where nobody told.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct ReplicaKey {
    pub id: i32,
    pub directory_id: Uuid,
}

/// What is known of the current epoch.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(super) struct ElectionState {
    pub epoch: i32,
    /// This node too if it led the epoch: it has resigned then.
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
    /// Epoch 0 without a leader if there is no file yet.
    pub fn read(disk: &mut dyn Disk) -> Result<ElectionState, QuorumError> {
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

    /// Version 0, that of a quorum whose voters are configured.
    pub fn write(&self, disk: &mut dyn Disk, config: &QuorumConfig) -> Result<(), DiskError> {
        let voters: Vec<String> = config.voters.keys().map(|id| format!("{{\"voterId\":{id}}}")).collect();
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

/// An election under way, and when this node gives it up.
#[derive(Debug, Clone)]
pub(super) struct Election {
    pub due: Instant,
    /// Every voter's answer, as far as there is one.
    votes: Vec<(i32, Option<bool>)>,
}

impl Election {
    /// Its own vote a node always has.
    pub fn new(config: &QuorumConfig, due: Instant) -> Election {
        let votes = config.voters.keys().map(|id| (*id, (*id == config.node_id).then_some(true)));
        Election { due, votes: votes.collect() }
    }

    pub fn record(&mut self, voter: i32, granted: bool) {
        if let Some((_, vote)) = self.votes.iter_mut().find(|(id, _)| *id == voter) {
            *vote = Some(granted);
        }
    }

    /// The voters whose answer is this one, or who have not answered.
    pub fn voters(&self, answer: Option<bool>) -> impl Iterator<Item = i32> + '_ {
        self.votes.iter().filter(move |(_, vote)| *vote == answer).map(|(id, _)| *id)
    }

    fn majority(&self) -> usize {
        self.votes.len() / 2 + 1
    }

    pub fn is_won(&self) -> bool {
        self.voters(Some(true)).count() >= self.majority()
    }

    /// No majority is possible any more.
    pub fn is_lost(&self) -> bool {
        self.votes.len() - self.voters(Some(false)).count() < self.majority()
    }
}
