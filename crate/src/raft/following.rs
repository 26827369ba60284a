//! What a node does that does not lead: it looks for the leader, copies its log, and learns what is committed.

use bytes::Bytes;

use crate::disk::Disk;
use crate::log::EpochEnd;
use crate::node::{Instant, Now};
use crate::wire::Uuid;
use crate::wire::messages::fetch::{FetchPartition, FetchRequest, FetchResponse, FetchTopic, ReplicaState};
use crate::wire::messages::quorum::{
    KRaftVersionRange, UpdateRaftVoterRequest, UpdateRaftVoterResponse, VoterListener,
};

use super::config::QuorumConfig;
use super::leader::begin_epoch_interval;
use super::messages::{QuorumRequest, read_answer};
use super::roles::Role;
use super::{Quorum, QuorumError};

/// How long a fetch may wait at the leader (`MAX_FETCH_WAIT_MS`).
const FETCH_WAIT_MS_MAX: i32 = 500;
/// The latest version of the quorum protocol: voters that are kept in the log (KIP-853).
const KRAFT_VERSION_MAX: i16 = 1;

/// What a follower knows of its leader.
#[derive(Debug, Clone)]
pub(super) struct Following {
    /// When a voter takes the leader for lost, unless it fetches something before.
    pub fetch_due: Instant,
    /// It has fetched in this epoch: there is a leader, and no need for another.
    pub has_fetched: bool,
    /// When a voter tells the leader where it listens, which it does in every epoch.
    update_due: Option<Instant>,
    wants_update: bool,
    /// The snapshot that it copies, as far as it has come. It fetches nothing else meanwhile.
    pub download: Option<super::fetch_snapshot::SnapshotDownload>,
}

impl Following {
    pub fn new(config: &QuorumConfig, now: Instant) -> Following {
        let due = now + config.fetch_timeout;
        let update_due = config.is_voter().then_some(due);
        Following { fetch_due: due, has_fetched: false, update_due, wants_update: false, download: None }
    }

    pub fn next_timeout(&self, config: &QuorumConfig) -> Option<Instant> {
        config.is_voter().then(|| self.update_due.map_or(self.fetch_due, |due| due.min(self.fetch_due)))
    }

    pub fn has_heard(&mut self, config: &QuorumConfig, now: Instant) {
        self.fetch_due = now + config.fetch_timeout;
        self.has_fetched = true;
    }
}

impl Quorum {
    /// Sends what this node has to say in its role to those who are free to listen.
    pub(super) fn send_due(&mut self, now: Instant) {
        let free = |voters: &mut dyn Iterator<Item = i32>| -> Vec<i32> {
            voters.filter(|voter| self.links.is_free(*voter, now)).collect()
        };
        let requests: Vec<(i32, QuorumRequest)> = match &mut self.role {
            Role::Leader(_) if self.config.is_only_voter() => return,
            Role::Leader(leadership) => {
                if leadership.begin_epoch_due > now {
                    return;
                }
                leadership.begin_epoch_due = now + begin_epoch_interval(&self.config);
                let silent = free(&mut leadership.silent_voters(&self.config, now).into_iter());
                silent.into_iter().map(|voter| (voter, self.begin_epoch_request(voter))).collect()
            }
            Role::Prospective(election) | Role::Candidate(election) => {
                let asked = free(&mut election.voters(None));
                let pre_vote = matches!(self.role, Role::Prospective(_));
                asked.into_iter().map(|voter| (voter, self.vote_request(voter, pre_vote))).collect()
            }
            Role::Resigned { unacknowledged, successors, .. } => {
                let (told, successors) = (free(&mut unacknowledged.iter().copied()), successors.clone());
                told.into_iter().map(|voter| (voter, self.end_epoch_request(&successors))).collect()
            }
            Role::Follower(_) | Role::Unattached { .. } => self.next_fetch(now).into_iter().collect(),
        };
        for (voter, request) in requests {
            self.links.send(voter, request);
        }
    }

    /// One request at a time: to the leader, or, if it does not answer or is not known, to any voter, which may know.
    fn next_fetch(&mut self, now: Instant) -> Option<(i32, QuorumRequest)> {
        let leader = self.election.leader;
        if let Role::Follower(following) = &mut self.role
            && following.update_due.is_some_and(|due| due <= now)
        {
            following.update_due = None;
            following.wants_update = true;
        }
        // A fetch says that all before it is on stable storage here, if this node votes.
        let is_flushed = !self.config.is_voter() || self.log.flushed_offset() >= self.log.end_offset();
        if self.links.is_waiting() || !is_flushed {
            return None;
        }
        let Some(leader) = leader.filter(|leader| self.links.is_free(*leader, now)) else {
            let others: Vec<i32> = self.config.other_voters().filter(|voter| self.links.is_free(*voter, now)).collect();
            let any = self.rng.below(others.len() as u64) as usize;
            return others.get(any).map(|voter| (*voter, self.fetch_request()));
        };
        if let Role::Follower(following) = &mut self.role
            && std::mem::take(&mut following.wants_update)
        {
            following.update_due = Some(now + self.config.fetch_timeout);
            return Some((leader, self.update_voter_request()));
        }
        if let Some(request) = self.fetch_snapshot_request() {
            return Some((leader, request));
        }
        Some((leader, self.fetch_request()))
    }

    fn fetch_request(&self) -> QuorumRequest {
        let partition = FetchPartition {
            current_leader_epoch: self.election.epoch,
            fetch_offset: self.log.end_offset(),
            last_fetched_epoch: self.log.last_epoch(),
            replica_directory_id: self.config.directory_id,
            high_watermark: self.high_watermark.map_or(-1, |_| self.committed),
            ..Default::default()
        };
        let topic = FetchTopic { topic_id: Uuid::METADATA_TOPIC, partitions: vec![partition], ..Default::default() };
        QuorumRequest::Fetch(FetchRequest {
            cluster_id: Some(self.config.cluster_id.clone()),
            replica_state: ReplicaState { replica_id: self.config.node_id, ..Default::default() },
            max_wait_ms: FETCH_WAIT_MS_MAX,
            max_bytes: self.config.fetch_max_bytes,
            topics: vec![topic],
            ..Default::default()
        })
    }

    fn update_voter_request(&self) -> QuorumRequest {
        let own = self.config.voters.get(&self.config.node_id);
        let listeners = own.map(|address| VoterListener {
            name: self.config.listener_name.clone(),
            host: address.host.clone(),
            port: address.port,
            ..Default::default()
        });
        QuorumRequest::UpdateRaftVoter(UpdateRaftVoterRequest {
            cluster_id: Some(self.config.cluster_id.clone()),
            current_leader_epoch: self.election.epoch,
            voter_id: self.config.node_id,
            voter_directory_id: self.config.directory_id,
            listeners: listeners.into_iter().collect(),
            k_raft_version_feature: KRaftVersionRange {
                max_supported_version: KRAFT_VERSION_MAX,
                ..Default::default()
            },
            ..Default::default()
        })
    }

    /// The leader has taken note, or it says who leads.
    pub(super) fn voter_updated(&mut self, now: Instant, frame: &Bytes) -> bool {
        let Some((_, told)) = read_answer::<UpdateRaftVoterResponse>(frame) else { return false };
        if let Some(again) = self.heed(now, told) {
            return again;
        }
        if let Role::Follower(following) = &mut self.role {
            following.update_due = None;
            following.has_heard(&self.config, now);
        }
        true
    }

    /// An answer to a fetch. Tells whether the next may be sent at once.
    pub(super) fn fetched(&mut self, disk: &mut dyn Disk, now: Now, frame: &Bytes) -> Result<bool, QuorumError> {
        let Some((body, told)) = read_answer::<FetchResponse>(frame) else { return Ok(false) };
        if let Some(again) = self.heed(now.mono, told) {
            return Ok(again);
        }
        let partition = body.responses.into_iter().next().and_then(|topic| topic.partitions.into_iter().next());
        let (Some(partition), Role::Follower(following)) = (partition, &mut self.role) else { return Ok(false) };
        following.has_heard(&self.config, now.mono);
        let diverging = partition.diverging_epoch;
        if diverging.epoch >= 0 {
            let diverging = EpochEnd { epoch: diverging.epoch, end_offset: diverging.end_offset };
            let truncated = self.log.truncation_offset(diverging);
            if truncated < self.committed {
                return Err(QuorumError::CommittedIsGone { diverging_at: truncated, high_watermark: self.committed });
            }
            self.log.truncate_to(disk, truncated, now.wall_ms)?;
            return Ok(true);
        }
        if partition.snapshot_id.end_offset >= 0 {
            return Ok(self.copy_snapshot(&partition.snapshot_id));
        }
        let records = partition.records.unwrap_or_default().to_bytes()?;
        self.log.append_fetched(disk, records, self.election.epoch, now.wall_ms)?;
        if partition.high_watermark >= 0 {
            self.high_watermark = self.high_watermark.max(Some(partition.high_watermark));
            self.commit(partition.high_watermark.min(self.log.end_offset()), Vec::new());
        }
        Ok(true)
    }
}
