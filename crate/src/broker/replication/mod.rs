//! Replication: what a leader knows of its followers and does about the ISR, and how a follower keeps up with its leader
//! (`kafka.cluster.Partition`, `ReplicaManager`, `AlterPartitionManager`, `ReplicaFetcherThread`).
//!
//! In: followers' fetches, answers of leaders and of the controller, changes of the metadata. Out: requests to both, and
//! how far each partition is. A partition that has one replica costs nothing here: no timer, no request.

mod directories;
mod fetcher;
mod follow;
mod followers;
mod isr;
mod read_replica;
#[cfg(test)]
mod recorded;

use crate::node::{Duration, Instant};
use crate::ordered::BTreeMap;

use super::Broker;
use super::config::ServerConfig;
use super::context::Context;

use directories::Assignments;
use fetcher::Fetcher;
use isr::IsrChanges;

#[cfg(feature = "administration")]
pub(in crate::broker) use follow::common_end;
pub(in crate::broker) use followers::{Cluster, Follower, FollowerFetch};
pub(in crate::broker) use isr::IsrChange;

/// The broker's keys that matter here, read once.
#[derive(Debug, Clone)]
struct Settings {
    /// `replica.lag.time.max.ms`
    lag_max: Duration,
    /// `replica.fetch.wait.max.ms`
    fetch_wait_max_ms: i32,
    /// `replica.fetch.min.bytes`
    fetch_min_bytes: i32,
    /// `replica.fetch.response.max.bytes`
    fetch_response_max_bytes: i32,
    /// `replica.fetch.max.bytes`, of one partition
    fetch_max_bytes: i32,
    /// `replica.fetch.backoff.ms`
    fetch_backoff: Duration,
    /// `request.timeout.ms`
    request_timeout: Duration,
    /// `replica.selector.class` names the one that goes by rack (KIP-392).
    selects_by_rack: bool,
}

#[derive(Debug, Clone)]
pub(in crate::broker) struct Replication {
    settings: Settings,
    isr_changes: IsrChanges,
    assignments: Assignments,
    /// By leader.
    fetchers: BTreeMap<i32, Fetcher>,
}

impl Replication {
    pub fn new(config: &ServerConfig, now: Instant) -> Replication {
        let number = |key: &str| config.value(key).and_then(|value| value.parse::<i32>().ok()).unwrap_or_default();
        let selector = config.value("replica.selector.class").unwrap_or_default();
        let settings = Settings {
            lag_max: config.millis("replica.lag.time.max.ms"),
            fetch_wait_max_ms: number("replica.fetch.wait.max.ms"),
            fetch_min_bytes: number("replica.fetch.min.bytes"),
            fetch_response_max_bytes: number("replica.fetch.response.max.bytes"),
            fetch_max_bytes: number("replica.fetch.max.bytes"),
            fetch_backoff: config.millis("replica.fetch.backoff.ms"),
            request_timeout: config.millis("request.timeout.ms"),
            selects_by_rack: selector == "org.apache.kafka.common.replica.RackAwareReplicaSelector",
        };
        Replication {
            settings,
            isr_changes: IsrChanges::new(now),
            assignments: Assignments::default(),
            fetchers: BTreeMap::new(),
        }
    }

    pub fn next_timeout(&self) -> Option<Instant> {
        let fetchers = self.fetchers.values().filter_map(Fetcher::next_timeout);
        fetchers.chain(self.isr_changes.next_timeout()).chain(self.assignments.retry).min()
    }
}

impl Broker {
    pub(in crate::broker) fn tick_replication(&mut self, cx: &mut Context<'_>) {
        self.tick_isr(cx);
        if self.replication.assignments.retry.is_some_and(|due| due <= cx.now()) {
            self.tell_directories(cx);
        }
    }
}
