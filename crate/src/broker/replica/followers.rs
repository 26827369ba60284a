//! What a leader knows of each follower, by the follower's own fetches (`org.apache.kafka.server.replica.Replica`).

use crate::metadata::MetadataImage;
use crate::network::Context;
use crate::node::{Duration, EventId, Instant, Note, Rule, Rules};
use crate::wire::ErrorCode;

use super::ReplicaManager;
use super::partition::PartitionKey;

/// One follower. Its fetch offset is its log's end, so that each fetch tells how far it is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Follower {
    /// Both −1 until it has fetched from this leader.
    pub log_start_offset: i64,
    pub log_end_offset: i64,
    /// The leader's end at its last fetch, and when that was.
    leader_end_then: i64,
    last_fetch: Option<Instant>,
    /// When it last had everything that the leader had; `None` if that is not known.
    last_caught_up: Option<Instant>,
    /// In which life of its broker it fetched last (KIP-903).
    pub broker_epoch: Option<i64>,
    /// The fetch that told where its log ends.
    pub reported_by: Option<EventId>,
}

/// What a fetch tells of the follower that sent it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct FollowerFetch {
    pub fetch_offset: i64,
    pub log_start_offset: i64,
    pub broker_epoch: i64,
    /// The leader's end when it read.
    pub leader_end: i64,
    pub event: EventId,
}

/// What decides about followers beside their own progress.
#[derive(Clone, Copy)]
pub(crate) struct Cluster<'a> {
    pub image: &'a MetadataImage,
    pub now: Instant,
    /// `replica.lag.time.max.ms`
    pub lag_max: Duration,
    pub rules: Rules,
}

impl ReplicaManager {
    /// A follower has read. What its fetch tells can bring it into the ISR, and raise the high watermark.
    pub fn follower_fetched(
        &mut self,
        cx: &mut Context<'_>,
        image: &MetadataImage,
        key: PartitionKey,
        id: i32,
        fetch: &FollowerFetch,
    ) -> Result<(), ErrorCode> {
        let cluster = self.cluster(image, cx.now());
        let Some(partition) = self.partitions.get_mut(&key) else { return Ok(()) };
        let Some(follower) = partition.followers.get_mut(&id) else { return Ok(()) };
        let before = *follower;
        follower.fetched(id, fetch, &cluster)?;
        let (moved, started_later) =
            (fetch.fetch_offset != before.log_end_offset, fetch.log_start_offset > before.log_start_offset);
        if moved {
            let log_end = fetch.fetch_offset;
            cx.out.note(Note::FollowerFetched { partition: partition.name(), replica: id, log_end });
        }
        self.maybe_expand_isr(cx, image, key, id);
        if moved {
            self.update_high_watermark(cx, image, key);
        }
        if started_later {
            self.purgatory.touch(key);
        }
        Ok(())
    }
}

impl Follower {
    /// Before it has fetched. One that is in the ISR counts as caught up just now, so that it gets the time to speak up.
    pub fn new(in_sync: bool, now: Instant) -> Follower {
        Follower {
            log_start_offset: -1,
            log_end_offset: -1,
            leader_end_then: -1,
            last_fetch: None,
            last_caught_up: in_sync.then_some(now),
            broker_epoch: None,
            reported_by: None,
        }
    }

    /// The same leader goes on in a new epoch.
    pub fn begin_epoch(&mut self, leader_end: i64, in_sync: bool, now: Instant) {
        self.leader_end_then = leader_end;
        self.last_fetch = in_sync.then_some(now);
        self.last_caught_up = self.last_fetch;
    }

    /// A fetch of an earlier life of the broker tells nothing.
    pub fn fetched(&mut self, id: i32, fetch: &FollowerFetch, cluster: &Cluster<'_>) -> Result<(), ErrorCode> {
        let alive = cluster.image.brokers.get(&id).filter(|broker| !broker.fenced);
        let is_stale = fetch.broker_epoch != -1 && alive.is_some_and(|broker| broker.broker_epoch > fetch.broker_epoch);
        if is_stale && cluster.rules.holds(Rule::FencingByBrokerEpoch) {
            return Err(ErrorCode::NOT_LEADER_OR_FOLLOWER);
        }
        // One that is always a little behind is caught up if it has by now what there was when it last asked.
        let caught_up = if fetch.fetch_offset >= fetch.leader_end {
            Some(cluster.now)
        } else if fetch.fetch_offset >= self.leader_end_then {
            self.last_fetch
        } else {
            None
        };
        if self.log_end_offset != fetch.fetch_offset {
            self.reported_by = Some(fetch.event);
        }
        self.last_caught_up = self.last_caught_up.max(caught_up);
        self.log_start_offset = fetch.log_start_offset;
        self.log_end_offset = fetch.fetch_offset;
        self.leader_end_then = self.leader_end_then.max(fetch.leader_end);
        self.last_fetch = Some(cluster.now);
        self.broker_epoch = Some(fetch.broker_epoch);
        Ok(())
    }

    pub fn is_caught_up(&self, leader_end: i64, cluster: &Cluster<'_>) -> bool {
        let lately = |caught_up: Instant| cluster.now.since(caught_up) <= cluster.lag_max;
        self.log_end_offset == leader_end || self.last_caught_up.is_some_and(lately)
    }

    /// How long ago it had everything.
    pub fn behind_for(&self, now: Instant) -> Duration {
        now.since(self.last_caught_up.unwrap_or_default())
    }

    /// Whether its broker, in the life in which it fetched, may be in an ISR (KIP-841, KIP-903).
    pub fn is_eligible(&self, id: i32, cluster: &Cluster<'_>) -> bool {
        let broker = cluster.image.brokers.get(&id).filter(|broker| broker.is_active());
        let any_epoch = !cluster.rules.holds(Rule::FencingByBrokerEpoch);
        let same_epoch =
            |epoch: i64| broker.is_some_and(|broker| any_epoch || epoch == -1 || epoch == broker.broker_epoch);
        self.broker_epoch.is_some_and(same_epoch)
    }
}
