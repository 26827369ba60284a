//! The quorum configuration of a node (`org.apache.kafka.raft.QuorumConfig`).

use crate::basics::ordered::BTreeMap;
use crate::kafka::log::LogConfig;
use crate::protocol::config::{ServerConfig, broker_key};
use crate::protocol::node::{Address, Duration, Rng};
use crate::protocol::wire::Uuid;

use super::log::BATCH_BYTES_MAX;

#[derive(Debug, Clone)]
pub struct QuorumConfig {
    pub node_id: i32,
    pub directory_id: Uuid,
    pub cluster_id: String,
    /// `controller.quorum.voters`. All other nodes are observers.
    pub voters: BTreeMap<i32, Address>,
    /// The name of the listener that voters connect to.
    pub listener_name: String,
    /// `controller.quorum.election.timeout.ms`. Each timeout is random, between this value and twice this value.
    pub election_timeout_ms: u64,
    /// `controller.quorum.election.backoff.max.ms`
    pub election_backoff_max_ms: u64,
    /// `controller.quorum.fetch.timeout.ms`
    pub fetch_timeout: Duration,
    /// `controller.quorum.retry.backoff.ms`
    pub retry_backoff: Duration,
    /// `controller.quorum.fetch.max.bytes`
    pub fetch_max_bytes: i32,
    /// `controller.quorum.fetch.snapshot.max.bytes`
    pub fetch_snapshot_max_bytes: i32,
    /// `metadata.log.segment.bytes` and `.ms`
    pub log: LogConfig,
    pub snapshots: SnapshotConfig,
}

/// When snapshots are generated, and how much history is retained (`MetadataLogConfig`).
#[derive(Debug, Clone)]
pub struct SnapshotConfig {
    /// `metadata.log.max.record.bytes.between.snapshots`
    pub bytes_between: u64,
    /// `metadata.log.max.snapshot.interval.ms`; 0 disables time-based snapshots.
    pub interval: Duration,
    /// `metadata.max.retention.bytes`, for the log and snapshots together; −1 means unlimited.
    pub retention_bytes: i64,
    /// `metadata.max.retention.ms`; −1 means unlimited.
    pub retention_ms: i64,
}

impl QuorumConfig {
    pub fn of(config: &ServerConfig, cluster_id: &str, directory_id: Uuid) -> QuorumConfig {
        let number = |key| config.get::<i64>(key).unsigned_abs();
        let millis = |key| Duration::from_ms(number(key));
        QuorumConfig {
            node_id: config.node_id,
            directory_id,
            cluster_id: cluster_id.to_string(),
            voters: config.voters.clone(),
            listener_name: config
                .controller_listeners
                .first()
                .map(|listener| listener.name.clone())
                .unwrap_or_default(),
            // With a timeout of 0, elections could repeat without time advancing.
            election_timeout_ms: number(broker_key!("controller.quorum.election.timeout.ms" as i64)).max(1),
            election_backoff_max_ms: number(broker_key!("controller.quorum.election.backoff.max.ms" as i64)),
            fetch_timeout: millis(broker_key!("controller.quorum.fetch.timeout.ms" as i64)),
            retry_backoff: millis(broker_key!("controller.quorum.retry.backoff.ms" as i64)),
            fetch_max_bytes: number(broker_key!("controller.quorum.fetch.max.bytes" as i64)) as i32,
            fetch_snapshot_max_bytes: number(broker_key!("controller.quorum.fetch.snapshot.max.bytes" as i64)) as i32,
            log: LogConfig {
                max_message_bytes: BATCH_BYTES_MAX,
                segment_bytes: number(broker_key!("metadata.log.segment.bytes" as i64)),
                segment_ms: config.get(broker_key!("metadata.log.segment.ms" as i64)),
                ..LogConfig::default()
            },
            snapshots: SnapshotConfig {
                bytes_between: number(broker_key!("metadata.log.max.record.bytes.between.snapshots" as i64)),
                interval: millis(broker_key!("metadata.log.max.snapshot.interval.ms" as i64)),
                retention_bytes: config.get(broker_key!("metadata.max.retention.bytes" as i64)),
                retention_ms: config.get(broker_key!("metadata.max.retention.ms" as i64)),
            },
        }
    }

    pub(super) fn is_voter(&self) -> bool {
        self.voters.contains_key(&self.node_id)
    }

    pub(super) fn is_only_voter(&self) -> bool {
        self.is_voter() && self.voters.len() == 1
    }

    pub(super) fn other_voters(&self) -> impl Iterator<Item = i32> + '_ {
        self.voters.keys().copied().filter(|id| *id != self.node_id)
    }

    /// Draws an election timeout (`QuorumState.randomElectionTimeoutMs`).
    pub(super) fn election_timeout(&self, rng: &mut Rng) -> Duration {
        Duration::from_ms(self.election_timeout_ms + rng.below(self.election_timeout_ms))
    }

    /// How long a voter waits to start an election after the leader resigns
    /// (`KafkaRaftClient.strictExponentialElectionBackoffMs`). `position` is the voter's index among the leader's
    /// `successor_count` preferred successors. For example, with three successors and a maximum of 1000 ms, they wait
    /// 0, 250 and 500 ms, and any other voter waits 1000 ms.
    pub(super) fn election_backoff(&self, position: usize, successor_count: usize) -> Duration {
        let max = self.election_backoff_max_ms;
        Duration::from_ms(match position {
            0 => 0,
            _ if position >= successor_count => max,
            _ => {
                let base = max.checked_shr(successor_count as u32 - 1).unwrap_or(0);
                max.min(base.checked_shl(position as u32 - 1).unwrap_or(max))
            }
        })
    }
}
