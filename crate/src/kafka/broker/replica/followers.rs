//! The leader's view of each follower, updated by its fetches (`org.apache.kafka.server.replica.Replica`).

use crate::kafka::metadata::MetadataImage;
use crate::kafka::network::Context;
use crate::protocol::node::{Duration, EventId, Instant, Note, Rule, Rules};
use crate::protocol::wire::ErrorCode;

use super::ReplicaManager;
use super::partition::PartitionKey;

/// The replication state of one follower. Its log end offset is the offset of its latest fetch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Follower {
    /// Both offsets are −1 until the follower has fetched from this leader.
    pub log_start_offset: i64,
    pub log_end_offset: i64,
    /// The leader's log end offset at the time of `last_fetch`.
    last_fetch_leader_end: i64,
    last_fetch: Option<Instant>,
    /// The last time at which the follower had all of the leader's records; `None` if unknown.
    last_caught_up: Option<Instant>,
    /// The broker epoch of its last fetch (KIP-903).
    pub broker_epoch: Option<i64>,
    /// The fetch event that first reported `log_end_offset`.
    pub reported_by: Option<EventId>,
}

/// The follower state that a fetch reports.
#[derive(Debug, Clone, Copy)]
pub(crate) struct FollowerFetch {
    pub fetch_offset: i64,
    pub log_start_offset: i64,
    pub broker_epoch: i64,
    /// The leader's log end offset at the time of the read.
    pub leader_end: i64,
    pub event: EventId,
}

/// The inputs to ISR decisions other than the followers' own progress.
#[derive(Clone, Copy)]
pub(crate) struct IsrContext<'a> {
    pub image: &'a MetadataImage,
    pub now: Instant,
    /// `replica.lag.time.max.ms`
    pub lag_max: Duration,
    pub rules: Rules,
}

impl ReplicaManager {
    /// Updates a follower's state after a fetch, which may expand the ISR and advance the high watermark.
    pub(crate) fn follower_fetched(
        &mut self,
        cx: &mut Context<'_>,
        image: &MetadataImage,
        key: PartitionKey,
        id: i32,
        fetch: &FollowerFetch,
    ) -> Result<(), ErrorCode> {
        let isr_context = self.isr_context(image, cx.now());
        let Some(partition) = self.partitions.get_mut(&key) else { return Ok(()) };
        let Some(follower) = partition.followers.get_mut(&id) else { return Ok(()) };
        let before = *follower;
        follower.fetched(id, fetch, &isr_context)?;

        let moved = fetch.fetch_offset != before.log_end_offset;
        let log_start_advanced = fetch.log_start_offset > before.log_start_offset;
        if moved {
            let log_end = fetch.fetch_offset;
            cx.out
                .note(Note::FollowerFetched { partition: partition.name(), replica: id, log_end });
        }

        self.maybe_expand_isr(cx, image, key, id);
        if moved {
            self.update_high_watermark(cx, image, key);
        }
        if log_start_advanced {
            self.purgatory.touch(key);
        }
        Ok(())
    }
}

impl Follower {
    /// A follower that has not fetched yet. An ISR member counts as caught up at `now`, so that it has
    /// `replica.lag.time.max.ms` to send its first fetch.
    pub(crate) fn new(in_sync: bool, now: Instant) -> Follower {
        Follower {
            log_start_offset: -1,
            log_end_offset: -1,
            last_fetch_leader_end: -1,
            last_fetch: None,
            last_caught_up: in_sync.then_some(now),
            broker_epoch: None,
            reported_by: None,
        }
    }

    /// Resets the lag tracking when the same leader starts a new epoch.
    pub(crate) fn begin_epoch(&mut self, leader_end: i64, in_sync: bool, now: Instant) {
        self.last_fetch_leader_end = leader_end;
        self.last_fetch = in_sync.then_some(now);
        self.last_caught_up = self.last_fetch;
    }

    /// Records a fetch. One with a stale broker epoch is rejected, because the broker may have lost data in its restart
    /// (KIP-903).
    pub(crate) fn fetched(
        &mut self,
        id: i32,
        fetch: &FollowerFetch,
        isr_context: &IsrContext<'_>,
    ) -> Result<(), ErrorCode> {
        let alive = isr_context.image.brokers.get(&id).filter(|broker| !broker.fenced);
        // A broker epoch of −1 means that the fetch has none.
        let is_stale = fetch.broker_epoch != -1 && alive.is_some_and(|broker| broker.broker_epoch > fetch.broker_epoch);
        if is_stale && isr_context.rules.holds(Rule::FencingByBrokerEpoch) {
            return Err(ErrorCode::NOT_LEADER_OR_FOLLOWER);
        }

        // Under constant writes a follower may never reach the current log end offset. If it has reached the leader's
        // log end offset as of its previous fetch, it was caught up at that time.
        let caught_up = if fetch.fetch_offset >= fetch.leader_end {
            Some(isr_context.now)
        } else if fetch.fetch_offset >= self.last_fetch_leader_end {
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
        self.last_fetch_leader_end = self.last_fetch_leader_end.max(fetch.leader_end);
        self.last_fetch = Some(isr_context.now);
        self.broker_epoch = Some(fetch.broker_epoch);
        Ok(())
    }

    pub(crate) fn is_caught_up(&self, leader_end: i64, isr_context: &IsrContext<'_>) -> bool {
        let is_recent = |caught_up: Instant| isr_context.now.since(caught_up) <= isr_context.lag_max;
        self.log_end_offset == leader_end || self.last_caught_up.is_some_and(is_recent)
    }

    /// The time since the follower was last caught up.
    pub(crate) fn behind_for(&self, now: Instant) -> Duration {
        now.since(self.last_caught_up.unwrap_or_default())
    }

    /// Whether the follower may join the ISR: its broker is active (KIP-841), and its last fetch had the current broker
    /// epoch or none (KIP-903).
    pub(crate) fn is_eligible(&self, id: i32, isr_context: &IsrContext<'_>) -> bool {
        let Some(broker) = isr_context.image.brokers.get(&id).filter(|broker| broker.is_active()) else { return false };
        let Some(fetch_epoch) = self.broker_epoch else { return false };

        let checks_epoch = isr_context.rules.holds(Rule::FencingByBrokerEpoch) && fetch_epoch != -1;
        !checks_epoch || fetch_epoch == broker.broker_epoch
    }
}
