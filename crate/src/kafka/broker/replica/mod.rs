//! The partitions of this broker and the operations that wait on them (`ReplicaManager`).
//!
//! In: appends, reads, metadata changes, and responses from leaders and the controller. Out: [`ReplicaEvent`]s, and
//! requests to leaders and the controller. A partition with one replica needs no replication timer or request.

mod append;
mod awaited_flush;
mod checkpoints;
mod cleanup;
mod directories;
mod fetcher;
mod follow;
mod followers;
mod isr;
mod log_dir_moves;
mod partition;
mod purgatory;
mod read;
mod read_replica;
#[cfg(test)]
mod recorded;
mod roles;
mod storage;
mod transactions;

use std::collections::VecDeque;
use std::sync::Arc;

use crate::basics::ordered::BTreeMap;
use crate::kafka::metadata::MetadataImage;
use crate::kafka::network::Context;
use crate::protocol::config::{ServerConfig, broker_key};
use crate::protocol::node::{Duration, EventId, Instant, Note, TopicPartition, earliest};
use crate::protocol::wire::messages::alter_partition::AlterPartitionRequest;
use crate::protocol::wire::messages::assign_replicas_to_dirs::AssignReplicasToDirsRequest;
use crate::protocol::wire::{ErrorCode, Uuid};

use self::checkpoints::CheckpointTasks;
use self::cleanup::CleanupTasks;
pub(crate) use self::cleanup::CleanupWait;
use self::directories::Assignments;
use self::fetcher::Fetcher;
use self::followers::IsrContext;
use self::isr::IsrChanges;
use self::purgatory::Purgatory;
use self::storage::StorageTasks;
use self::transactions::PRODUCER_EXPIRY_INTERVAL;
use super::api::delayed::Delayed;
use super::log_manager::LogManager;

pub(crate) use append::{AppendFailure, AppendOrigin};
pub(crate) use followers::FollowerFetch;
pub(crate) use partition::{Partition, PartitionKey};
pub(crate) use purgatory::{DelayedId, Wait};
pub(crate) use read::{Isolation, ReadParams};
pub(crate) use transactions::{TxnMarker, VerificationGuard};

/// A change to a partition, reported by [`ReplicaManager::next_event`] in the order in which it happened.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum ReplicaEvent {
    /// This broker leads the partition in a new epoch. It may have led the previous epoch too.
    Elected { key: PartitionKey, partition: TopicPartition, leader_epoch: i32 },
    /// This broker was the leader and is now a follower.
    Resigned { key: PartitionKey },
    /// The replica was deleted or reassigned, or its log directory failed.
    Removed { key: PartitionKey },
    /// The high watermark advanced on a partition that this broker leads.
    HighWatermark { key: PartitionKey, offset: i64 },
    /// A transaction marker was appended, just before `end_offset`, to a partition that this broker leads.
    MarkerAppended { key: PartitionKey, producer_id: i64, commit: bool, end_offset: i64 },
}

/// A request for the active controller.
#[derive(Debug, Clone)]
pub(crate) enum ReplicaRequest {
    AlterPartition(AlterPartitionRequest),
    AssignReplicasToDirs(AssignReplicasToDirsRequest),
}

/// The broker configs for replication, read once.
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
    /// Whether `replica.selector.class` is the rack-aware selector (KIP-392).
    selects_by_rack: bool,
}

impl Settings {
    fn new(config: &ServerConfig) -> Settings {
        let selector = config
            .get(broker_key!("replica.selector.class" as Option<String>))
            .unwrap_or_default();
        Settings {
            lag_max: config.get(broker_key!("replica.lag.time.max.ms" as Duration)),
            fetch_wait_max_ms: config.get(broker_key!("replica.fetch.wait.max.ms" as i32)),
            fetch_min_bytes: config.get(broker_key!("replica.fetch.min.bytes" as i32)),
            fetch_response_max_bytes: config.get(broker_key!("replica.fetch.response.max.bytes" as i32)),
            fetch_max_bytes: config.get(broker_key!("replica.fetch.max.bytes" as i32)),
            fetch_backoff: config.get(broker_key!("replica.fetch.backoff.ms" as Duration)),
            request_timeout: config.get(broker_key!("request.timeout.ms" as Duration)),
            selects_by_rack: selector == "org.apache.kafka.common.replica.RackAwareReplicaSelector",
        }
    }
}

#[derive(Clone)]
pub(crate) struct ReplicaManager {
    pub logs: LogManager,
    pub purgatory: Purgatory<Delayed>,
    /// The epoch that the controller assigned, or −1 until the broker is registered.
    pub broker_epoch: i64,
    config: Arc<ServerConfig>,
    settings: Settings,
    /// Boxed to save memory: a partition is large, and the map's nodes are often half empty.
    partitions: BTreeMap<PartitionKey, Box<Partition>>,
    /// Copies in other log directories that will replace the current logs.
    pub future_logs: BTreeMap<PartitionKey, crate::kafka::log::Log>,
    storage: StorageTasks,
    awaited_flushes: BTreeMap<PartitionKey, awaited_flush::AwaitedFlush>,
    checkpoints: CheckpointTasks,
    cleanup: CleanupTasks,
    next_verification_guard: u64,
    producer_expiry_due: Instant,
    isr_changes: IsrChanges,
    assignments: Assignments,
    /// The fetch state for each leader, by its broker id.
    fetchers: BTreeMap<i32, Fetcher>,
    events: VecDeque<ReplicaEvent>,
    controller_requests: VecDeque<(ReplicaRequest, EventId)>,
}

impl ReplicaManager {
    pub(crate) fn new(config: Arc<ServerConfig>, logs: LogManager, now: Instant) -> ReplicaManager {
        ReplicaManager {
            logs,
            purgatory: Purgatory::new(),
            broker_epoch: -1,
            settings: Settings::new(&config),
            storage: StorageTasks::new(&config, now),
            checkpoints: CheckpointTasks::default(),
            cleanup: CleanupTasks::new(&config, now),
            next_verification_guard: 0,
            producer_expiry_due: now + config.get(PRODUCER_EXPIRY_INTERVAL),
            config,
            partitions: BTreeMap::new(),
            future_logs: BTreeMap::new(),
            awaited_flushes: BTreeMap::new(),
            isr_changes: IsrChanges::new(now),
            assignments: Assignments::default(),
            fetchers: BTreeMap::new(),
            events: VecDeque::new(),
            controller_requests: VecDeque::new(),
        }
    }

    /// This broker's replica of a partition, leader or follower.
    pub(crate) fn partition(&self, key: PartitionKey) -> Result<&Partition, ErrorCode> {
        self.partitions
            .get(&key)
            .map(Box::as_ref)
            .ok_or_else(|| self.missing_log_error(key))
    }

    /// A partition that this broker leads.
    pub(crate) fn led_partition(&self, key: PartitionKey) -> Result<&Partition, ErrorCode> {
        let partition = self.partition(key)?;
        if partition.is_leader() { Ok(partition) } else { Err(ErrorCode::NOT_LEADER_OR_FOLLOWER) }
    }

    /// Like [`Self::led_partition`], for a delayed operation. The partition was here when the operation began, so if it
    /// is missing now, it is reported as deleted.
    fn awaited_partition(&self, key: PartitionKey) -> Result<&Partition, ErrorCode> {
        if !self.partitions.contains_key(&key) {
            return Err(self.logs.dirs.error_for(key, ErrorCode::UNKNOWN_TOPIC_OR_PARTITION));
        }
        self.led_partition(key)
    }

    fn missing_log_error(&self, key: PartitionKey) -> ErrorCode {
        self.logs.dirs.error_for(key, ErrorCode::NOT_LEADER_OR_FOLLOWER)
    }

    pub(crate) fn partitions(&self) -> &BTreeMap<PartitionKey, Box<Partition>> {
        &self.partitions
    }

    pub(crate) fn partitions_of(&self, topic_id: Uuid) -> impl Iterator<Item = PartitionKey> {
        self.partitions
            .range((topic_id, i32::MIN)..=(topic_id, i32::MAX))
            .map(|(key, _)| *key)
    }

    pub(crate) fn next_event(&mut self) -> Option<ReplicaEvent> {
        self.events.pop_front()
    }

    /// The next request for the controller, and the event that caused it.
    pub(crate) fn next_controller_request(&mut self) -> Option<(ReplicaRequest, EventId)> {
        self.controller_requests.pop_front()
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        let fetchers = self
            .fetchers
            .values()
            .filter(|fetcher| !self.is_waiting_for_flush(fetcher));
        earliest(&[
            self.purgatory.next_timeout(),
            self.isr_changes.next_timeout(),
            self.assignments.retry,
            self.logs.next_timeout(),
            self.storage.next_timeout(),
            self.checkpoints.next_timeout(),
            self.cleanup.next_timeout(),
            Some(self.producer_expiry_due),
            fetchers.filter_map(Fetcher::next_timeout).min(),
        ])
    }

    pub(crate) fn tick(&mut self, cx: &mut Context<'_>, image: &MetadataImage) {
        self.tick_isr(cx, image);
        if self.assignments.retry.is_some_and(|due| due <= cx.now()) {
            self.send_assignments(cx, image);
        }
        self.expire_producers(cx);
        self.logs.delete_due(cx);
        self.tick_cleanup(cx);
        self.flush_due(cx);
        self.write_due_checkpoints(cx);
    }

    /// The only place where a leader's high watermark advances.
    fn update_high_watermark(&mut self, cx: &mut Context<'_>, image: &MetadataImage, key: PartitionKey) {
        let isr_context = self.isr_context(image, cx.now());
        // Records that wait for a flush must not be acknowledged, so the high watermark stops before them.
        let limit = self.awaited_flushes.get(&key).map_or(i64::MAX, |flush| flush.from);
        if let Some(partition) = self.partitions.get_mut(&key)
            && partition.raise_high_watermark(&isr_context, limit)
        {
            let offset = partition.high_watermark();
            cx.out
                .note(Note::HighWatermark { partition: partition.name(), offset });
            self.cleanup.schedule(cx.out.at().now, partition);
            self.purgatory.touch(key);
            self.events.push_back(ReplicaEvent::HighWatermark { key, offset });
        }
    }

    fn isr_context<'a>(&self, image: &'a MetadataImage, now: Instant) -> IsrContext<'a> {
        IsrContext { image, now, lag_max: self.settings.lag_max, rules: self.config.rules }
    }
}
