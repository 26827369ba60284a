//! The leader's state: replica progress and the check-quorum timer (`org.apache.kafka.raft.LeaderState`).
//!
//! The check-quorum timer makes a leader resign when a majority of the voters has stopped fetching. An observer is a
//! replica that fetches but does not vote, such as a broker.

use crate::protocol::node::{At, Duration, EventId, Instant};

use super::config::QuorumConfig;
use super::election::ReplicaKey;
use crate::basics::ordered::BTreeSet;
use crate::protocol::wire::Uuid;

/// An observer that has not fetched for this long is removed (`OBSERVER_SESSION_TIMEOUT_MS`).
const OBSERVER_SESSION_TIMEOUT_MS: i64 = 300_000;

/// A replica's progress according to its fetches. Timestamps are Unix time in ms, for DescribeQuorum; −1 means never.
#[derive(Debug, Clone)]
pub(super) struct Replica {
    pub key: ReplicaKey,
    pub is_voter: bool,
    /// The replica's log end offset, which a voter has also flushed. −1 before its first fetch.
    pub end_offset: i64,
    /// The event in which it reached `end_offset`.
    pub reached_in: EventId,
    pub last_fetch_ms: i64,
    pub last_caught_up_ms: i64,
    last_fetch: Option<Instant>,
    /// The leader's log end offset at the replica's last fetch.
    leader_end_offset: i64,
}

impl Replica {
    fn voter(key: ReplicaKey) -> Replica {
        Replica { is_voter: true, ..Replica::observer(key) }
    }

    fn observer(key: ReplicaKey) -> Replica {
        Replica {
            key,
            is_voter: false,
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
pub(super) struct LeaderState {
    /// The log end offset when the epoch began. Earlier records are committed only together with a record of this
    /// epoch, because a later leader could otherwise overwrite them (Raft, 5.4.2).
    pub epoch_start_offset: i64,
    /// This node, then the other voters, then observers in the order of their first fetch.
    pub replicas: Vec<Replica>,
    /// When the leader resigns, unless a majority fetches first.
    pub check_quorum_due: Instant,
    /// The voters that have fetched since the check-quorum timer was last reset.
    fetched: Vec<i32>,
    /// When BeginQuorumEpoch is next sent to voters that are not fetching.
    pub begin_epoch_due: Instant,
}

impl LeaderState {
    pub(crate) fn new(config: &QuorumConfig, epoch_start_offset: i64, now: Instant) -> LeaderState {
        let ids = std::iter::once(config.node_id).chain(config.other_voters());
        // Static voters have no directory id.
        let voters = ids.map(|id| Replica::voter(ReplicaKey { id, directory_id: Uuid::ZERO }));
        LeaderState {
            epoch_start_offset,
            replicas: voters.collect(),
            check_quorum_due: now + check_quorum_timeout(config),
            fetched: Vec::new(),
            begin_epoch_due: now,
        }
    }

    /// Records the leader's own flushed offset.
    pub(crate) fn record_flush(&mut self, end_offset: i64, event: EventId) {
        if let Some(leader) = self.replicas.first_mut() {
            leader.end_offset = end_offset;
            leader.reached_in = event;
        }
    }

    /// Records a fetch, which acknowledges everything below `fetch_offset`.
    pub(crate) fn record_fetch(
        &mut self,
        config: &QuorumConfig,
        key: ReplicaKey,
        fetch_offset: i64,
        leader_end_offset: i64,
        at: At,
    ) {
        let At { event, now } = at;
        // A voter is identified by its id alone. An unknown replica is a new observer.
        let is_known = |replica: &Replica| replica.key == key || (replica.is_voter && replica.key.id == key.id);
        let known = self.replicas.iter().position(is_known);
        let index = match known {
            Some(index) => index,
            None => self.add_observer(key, now.wall_ms),
        };
        let Some(replica) = self.replicas.get_mut(index) else { return };

        // A replica that has reached the leader's end offset is caught up now. One that has only reached what was the
        // end offset at its previous fetch was caught up at that time.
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
            self.record_voter_contact(config, key.id, now.mono);
        }
    }

    /// Drops the expired observers, adds a new one, and returns its index in `replicas`.
    fn add_observer(&mut self, key: ReplicaKey, now_ms: i64) -> usize {
        self.replicas
            .retain(|replica| replica.is_voter || replica.is_live(now_ms));
        self.replicas.push(Replica::observer(key));
        self.replicas.len() - 1
    }

    /// Records a request from a voter, and resets the check-quorum timer once a majority has sent one.
    pub(crate) fn record_voter_contact(&mut self, config: &QuorumConfig, voter: i32, now: Instant) {
        if config.other_voters().any(|id| id == voter) && !self.fetched.contains(&voter) {
            self.fetched.push(voter);
        }
        // The leader counts too, so half of the voters, rounded down, complete a majority.
        if self.fetched.len() >= config.voters.len() / 2 {
            self.fetched.clear();
            self.check_quorum_due = now + check_quorum_timeout(config);
        }
    }

    /// The highest offset that a majority of the voters has reached; −1 if there is none.
    pub(crate) fn reached_by_majority(&self) -> i64 {
        // The set sorts the end offsets. The voter's id keeps equal offsets from being merged.
        let ends: BTreeSet<(i64, i32)> = self
            .voters()
            .map(|replica| (replica.end_offset, replica.key.id))
            .collect();

        // In ascending order, the voters from this position on are a majority. The offsets [5, 7, 9] give 7.
        let position = ends.len().saturating_sub(1) / 2;
        ends.iter().nth(position).map_or(-1, |(end, _)| *end)
    }

    pub(crate) fn voters(&self) -> impl Iterator<Item = &Replica> {
        self.replicas.iter().filter(|replica| replica.is_voter)
    }

    /// The voters other than this node, which is the first replica.
    fn other_voters(&self) -> impl Iterator<Item = &Replica> {
        self.voters().skip(1)
    }

    /// The other voters that have not fetched for half the fetch timeout.
    pub(crate) fn non_fetching_voters(&self, config: &QuorumConfig, now: Instant) -> Vec<i32> {
        let is_silent = |replica: &&Replica| {
            replica
                .last_fetch
                .is_none_or(|last| now.since(last) >= begin_epoch_interval(config))
        };
        self.other_voters()
            .filter(is_silent)
            .map(|replica| replica.key.id)
            .collect()
    }

    /// The other voters, by descending log end offset.
    pub(crate) fn successors(&self) -> Vec<i32> {
        // The set sorts in ascending order, so the offsets are negated.
        let voters: BTreeSet<(i64, i32)> = self
            .other_voters()
            .map(|replica| (-replica.end_offset, replica.key.id))
            .collect();
        voters.into_iter().map(|(_, id)| id).collect()
    }

    /// The observers whose sessions have not expired.
    pub(crate) fn observers(&self, now_ms: i64) -> impl Iterator<Item = &Replica> {
        self.replicas
            .iter()
            .filter(move |replica| !replica.is_voter && replica.is_live(now_ms))
    }
}

/// One and a half fetch timeouts (`CHECK_QUORUM_TIMEOUT_FACTOR`).
fn check_quorum_timeout(config: &QuorumConfig) -> Duration {
    Duration(config.fetch_timeout.0 + config.fetch_timeout.0 / 2)
}

/// How often the leader sends BeginQuorumEpoch to voters that are not fetching.
pub(super) fn begin_epoch_interval(config: &QuorumConfig) -> Duration {
    Duration(config.fetch_timeout.0 / 2)
}
