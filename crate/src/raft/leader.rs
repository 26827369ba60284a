//! What a leader knows of the replicas that fetch from it, and how long it may go on (`org.apache.kafka.raft.LeaderState`).

use crate::node::{At, Duration, EventId, Instant};

use super::config::QuorumConfig;
use super::election::ReplicaKey;
use crate::ordered::BTreeSet;
use crate::wire::Uuid;

/// An observer that has not fetched for so long is forgotten (`OBSERVER_SESSION_TIMEOUT_MS`).
const OBSERVER_SESSION_TIMEOUT_MS: i64 = 300_000;

/// A replica as its fetches show it. Times are of the wall clock, in ms since 1970, for those who ask; −1 if never.
#[derive(Debug, Clone)]
pub(super) struct Replica {
    pub key: ReplicaKey,
    pub is_voter: bool,
    /// It has everything before, and a voter has it on stable storage. −1 if it never fetched.
    pub end_offset: i64,
    /// The event in which it got there.
    pub reached_in: EventId,
    pub last_fetch_ms: i64,
    pub last_caught_up_ms: i64,
    last_fetch: Option<Instant>,
    /// Where the leader's log ended when it fetched last.
    leader_end_offset: i64,
}

impl Replica {
    fn new(key: ReplicaKey, is_voter: bool) -> Replica {
        Replica {
            key,
            is_voter,
            end_offset: -1,
            reached_in: EventId::default(),
            last_fetch_ms: -1,
            last_caught_up_ms: -1,
            last_fetch: None,
            leader_end_offset: -1,
        }
    }

    fn is_live(&self, now_ms: i64) -> bool {
        now_ms - self.last_fetch_ms < OBSERVER_SESSION_TIMEOUT_MS
    }
}

#[derive(Debug, Clone)]
pub(super) struct Leadership {
    /// Where the log ended when the epoch began. What is before it is committed only together with something of this
    /// epoch: a later leader could lack it otherwise (Raft, 5.4.2).
    pub epoch_start_offset: i64,
    /// This node first, then the other voters, then observers as they came.
    pub replicas: Vec<Replica>,
    /// When it must resign, unless a majority fetches before.
    pub check_quorum_due: Instant,
    /// The voters that have fetched since the last time there was a majority.
    fetched: Vec<i32>,
    /// When voters that do not fetch are told again who leads.
    pub begin_epoch_due: Instant,
}

impl Leadership {
    pub fn new(config: &QuorumConfig, epoch_start_offset: i64, now: Instant) -> Leadership {
        let ids = std::iter::once(config.node_id).chain(config.other_voters());
        // Configured voters are known by their id alone.
        let voters = ids.map(|id| Replica::new(ReplicaKey { id, directory_id: Uuid::ZERO }, true));
        Leadership {
            epoch_start_offset,
            replicas: voters.collect(),
            check_quorum_due: now + check_quorum_timeout(config),
            fetched: Vec::new(),
            begin_epoch_due: now,
        }
    }

    /// This node's own log is on stable storage up to there.
    pub fn flushed(&mut self, end_offset: i64, event: EventId) {
        if let Some(own) = self.replicas.first_mut() {
            own.end_offset = end_offset;
            own.reached_in = event;
        }
    }

    /// A replica fetches from `fetch_offset` on: what is before it, it has.
    pub fn fetched(
        &mut self,
        config: &QuorumConfig,
        key: ReplicaKey,
        fetch_offset: i64,
        leader_end_offset: i64,
        at: At,
    ) {
        let At { event, now } = at;
        let is_known = |replica: &Replica| replica.key == key || (replica.is_voter && replica.key.id == key.id);
        let known = self.replicas.iter().position(is_known);
        let at = known.unwrap_or_else(|| {
            self.replicas.retain(|replica| replica.is_voter || replica.is_live(now.wall_ms));
            self.replicas.push(Replica::new(key, false));
            self.replicas.len() - 1
        });
        let Some(replica) = self.replicas.get_mut(at) else { return };
        if fetch_offset >= leader_end_offset {
            replica.last_caught_up_ms = replica.last_caught_up_ms.max(now.wall_ms);
        } else if replica.leader_end_offset > 0 && fetch_offset >= replica.leader_end_offset {
            replica.last_caught_up_ms = replica.last_caught_up_ms.max(replica.last_fetch_ms);
        }
        replica.leader_end_offset = leader_end_offset;
        replica.last_fetch_ms = replica.last_fetch_ms.max(now.wall_ms);
        replica.last_fetch = Some(now.mono);
        if replica.end_offset != fetch_offset {
            replica.end_offset = fetch_offset;
            replica.reached_in = event;
        }
        if replica.is_voter {
            self.heard_from(config, key.id, now.mono);
        }
    }

    /// A voter follows. Once a majority does, counted with the leader, it may go on for another while.
    pub fn heard_from(&mut self, config: &QuorumConfig, voter: i32, now: Instant) {
        if config.other_voters().any(|id| id == voter) && !self.fetched.contains(&voter) {
            self.fetched.push(voter);
        }
        if self.fetched.len() >= config.voters.len() / 2 {
            self.fetched.clear();
            self.check_quorum_due = now + check_quorum_timeout(config);
        }
    }

    /// The offset that a majority of the voters has reached; −1 if there is none.
    pub fn reached_by_majority(&self) -> i64 {
        let ends: BTreeSet<(i64, i32)> = self.voters().map(|replica| (replica.end_offset, replica.key.id)).collect();
        ends.iter().nth((ends.len().max(1) - 1) / 2).map_or(-1, |(end, _)| *end)
    }

    pub fn voters(&self) -> impl Iterator<Item = &Replica> {
        self.replicas.iter().filter(|replica| replica.is_voter)
    }

    /// The other voters that have not fetched for half the fetch timeout.
    pub fn silent_voters(&self, config: &QuorumConfig, now: Instant) -> Vec<i32> {
        let is_silent =
            |replica: &&Replica| replica.last_fetch.is_none_or(|last| now.since(last) >= begin_epoch_interval(config));
        self.voters().skip(1).filter(is_silent).map(|replica| replica.key.id).collect()
    }

    /// The other voters, the one with the longest log first.
    pub fn successors(&self) -> Vec<i32> {
        let voters: BTreeSet<(i64, i32)> =
            self.voters().skip(1).map(|replica| (-replica.end_offset, replica.key.id)).collect();
        voters.into_iter().map(|(_, id)| id).collect()
    }

    /// Those that fetch and do not vote, without those who have long stopped.
    pub fn observers(&self, now_ms: i64) -> impl Iterator<Item = &Replica> {
        self.replicas.iter().filter(move |replica| !replica.is_voter && replica.is_live(now_ms))
    }
}

/// One and a half fetch timeouts (`CHECK_QUORUM_TIMEOUT_FACTOR`).
fn check_quorum_timeout(config: &QuorumConfig) -> Duration {
    Duration(config.fetch_timeout.0 + config.fetch_timeout.0 / 2)
}

pub(super) fn begin_epoch_interval(config: &QuorumConfig) -> Duration {
    Duration(config.fetch_timeout.0 / 2)
}
