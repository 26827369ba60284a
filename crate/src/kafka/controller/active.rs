//! The controller of one node: active while the node leads the quorum, otherwise a standby that replays the log
//! (`org.apache.kafka.controller.QuorumController`).
//!
//! A request goes through three steps. [`Controller::handle`] computes its response and its metadata records. The
//! records are appended to the Raft log and applied to the image at once, so that the next request sees them. The
//! response is held until the quorum has committed them.
//!
//! The image is the cluster's metadata, as built by replaying records. A token is the caller's id for a request, which
//! comes back with the response. A sole voter is a controller that forms the quorum by itself.

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;

use crate::kafka::metadata::{
    BROKER_RESOURCE, ELIGIBLE_LEADER_REPLICAS_VERSION, METADATA_VERSION, MetadataImage, MetadataRecord,
    MetadataVersion, levels_at_format,
};
use crate::kafka::raft::{Quorum, QuorumError, read_bootstrap_records};
use crate::protocol::config::{ServerConfig, broker_key};
use crate::protocol::disk::Disk;
use crate::protocol::node::{EventId, Instant, Outbox, Rng};
use crate::protocol::wire::messages::broker_lifecycle::{
    AllocateProducerIdsRequest, AllocateProducerIdsResponse, BrokerHeartbeatRequest, BrokerHeartbeatResponse,
    BrokerRegistrationRequest, BrokerRegistrationResponse,
};
use crate::protocol::wire::messages::metadata_records::{
    BeginTransactionRecord, ConfigRecord, EndTransactionRecord, FeatureLevelRecord, ProducerIdsRecord,
};
use crate::protocol::wire::{ErrorCode, RequestFrame};

use super::brokers::{BrokerSessions, RequestContext};
use super::configs::ConfigControl;
use super::periodic::PeriodicTasks;
use super::replication::ReplicationControl;
use super::topics::TopicControl;

/// How many producer ids a broker gets at once (`ProducerIdsBlock.PRODUCER_ID_BLOCK_SIZE`).
const PRODUCER_ID_BLOCK_SIZE: i64 = 1000;

/// A response, with the token of its request.
#[derive(Debug, Clone)]
pub(crate) struct Answer {
    pub token: u64,
    /// The response frame without the size prefix; `None` if the request has no valid response.
    pub frame: Option<Bytes>,
    /// The event in which the request arrived.
    pub cause: EventId,
}

/// A response that is held until the log is committed up to `end_offset`.
#[derive(Debug, Clone)]
struct PendingResponse {
    end_offset: i64,
    answer: Answer,
}

#[derive(Debug, Clone)]
pub(crate) struct Controller {
    pub(super) cluster_id: String,
    pub(super) config: Arc<ServerConfig>,
    rng: Rng,
    /// The metadata including this node's uncommitted writes.
    pub(super) image: MetadataImage,
    /// The committed metadata, restored when leadership is lost. `None` for a sole voter, which never loses it.
    committed: Option<MetadataImage>,
    /// The periodic tasks, which exist only while the controller is active.
    tasks: Option<PeriodicTasks>,
    /// The offset of the next record.
    pub(super) next_offset: i64,
    /// The responses that wait for a commit, in the order of their offsets.
    waiting: VecDeque<PendingResponse>,
    pub(super) sessions: BrokerSessions,
}

impl Controller {
    /// Creates a standby controller with empty metadata.
    pub(crate) fn new(config: Arc<ServerConfig>, cluster_id: String, rng: Rng) -> Controller {
        Controller {
            cluster_id,
            rng,
            image: MetadataImage::default(),
            committed: (config.voters.len() > 1).then(MetadataImage::default),
            tasks: None,
            next_offset: 0,
            waiting: VecDeque::new(),
            sessions: BrokerSessions::new(
                config.get(broker_key!("broker.session.timeout.ms" as crate::protocol::node::Duration)),
            ),
            config,
        }
    }

    /// Whether this is the active controller.
    pub(crate) fn is_active(&self) -> bool {
        self.tasks.is_some()
    }

    /// The time of a broker's last heartbeat, or `None` if the broker is fenced.
    pub(crate) fn last_heartbeat_of(&self, broker_id: i32) -> Option<Instant> {
        let broker = self.image.brokers.get(&broker_id).filter(|broker| !broker.fenced)?;
        self.sessions.last_contact(broker.life())
    }

    pub(crate) fn cluster_id(&self) -> &str {
        &self.cluster_id
    }

    pub(crate) fn image(&self) -> &MetadataImage {
        &self.image
    }

    /// The image without the records that a majority has yet to replicate.
    pub(crate) fn committed_image(&self) -> &MetadataImage {
        self.committed.as_ref().unwrap_or(&self.image)
    }

    /// Becomes the active controller, after all earlier records are replayed. In a new cluster, writes the bootstrap
    /// records.
    pub(crate) fn activate(
        &mut self,
        disk: &mut dyn Disk,
        quorum: &mut Quorum,
        out: &mut Outbox<'_>,
    ) -> Result<(), QuorumError> {
        let now = out.at().now;
        self.tasks = Some(PeriodicTasks::new(&self.config, now.mono));

        // A sole voter's broker stopped together with its controller, so its old session is dropped. Kafka's controller
        // cannot know that and waits for the session to expire.
        let local_broker = (self.config.voters.len() == 1).then_some(self.config.node_id);
        self.sessions.activate(&self.image, now.mono, local_broker);

        if self.image.features.is_empty() {
            let bootstrap = read_bootstrap_records(disk)?.unwrap_or_else(|| default_bootstrap_records(&self.config));
            self.append(disk, quorum, bootstrap_transaction(&self.config, bootstrap), now.wall_ms)?;
        }

        quorum.request_flush(disk, out)
    }

    /// Becomes a standby and discards uncommitted state. Returns the responses that were waiting for a commit.
    pub(crate) fn resign(&mut self) -> Vec<Answer> {
        self.tasks = None;
        if let Some(committed) = &self.committed {
            self.image = committed.clone();
        }

        std::mem::take(&mut self.waiting)
            .into_iter()
            .map(|waiting| waiting.answer)
            .collect()
    }

    /// Replays newly committed records.
    pub(crate) fn take_committed(&mut self, records: &[(i64, Arc<MetadataRecord>)]) {
        for (offset, record) in records {
            if let Some(committed) = &mut self.committed {
                committed.replay(*offset, record);
            }
            // The records that this controller wrote were replayed when it appended them.
            if *offset >= self.image.end_offset {
                self.image.replay(*offset, record);
            }
        }
    }

    /// Replaces all replayed state with a snapshot.
    pub(crate) fn load_snapshot(&mut self, end_offset: i64, records: &[Arc<MetadataRecord>]) {
        self.image = MetadataImage::of_snapshot(end_offset, records);
        if let Some(committed) = &mut self.committed {
            *committed = self.image.clone();
        }
    }

    /// Removes and returns the responses whose records are committed at `high_watermark`.
    pub(crate) fn answers_up_to(&mut self, high_watermark: i64) -> Vec<Answer> {
        let due = self
            .waiting
            .partition_point(|waiting| waiting.end_offset <= high_watermark);
        self.waiting.drain(..due).map(|waiting| waiting.answer).collect()
    }

    /// Handles a request. [`Controller::answers_up_to`] returns the response.
    pub(crate) fn handle(
        &mut self,
        disk: &mut dyn Disk,
        quorum: &mut Quorum,
        out: &mut Outbox<'_>,
        token: u64,
        request: &RequestFrame,
    ) -> Result<(), QuorumError> {
        let at = out.at();
        self.next_offset = quorum.end_offset();

        let mut records = Vec::new();
        let frame = self.dispatch(request, at.now, &mut records);
        self.append(disk, quorum, records, at.now.wall_ms)?;

        let answer = Answer { token, frame, cause: at.event };
        // Even a response without records waits, because it may reflect uncommitted state.
        self.waiting
            .push_back(PendingResponse { end_offset: quorum.end_offset(), answer });
        quorum.request_flush(disk, out)
    }

    pub(super) fn topics(&mut self) -> TopicControl<'_> {
        TopicControl { image: &self.image, config: &self.config, rng: &mut self.rng }
    }

    pub(super) fn replication(&self) -> ReplicationControl<'_> {
        ReplicationControl { image: &self.image, config: &self.config }
    }

    pub(super) fn configs(&self) -> ConfigControl<'_> {
        ConfigControl { image: &self.image, server: &self.config }
    }

    /// Runs the periodic tasks that are due: fencing of expired brokers, leader elections and no-op records. The
    /// records of each task are appended before the next task runs.
    pub(crate) fn tick(
        &mut self,
        disk: &mut dyn Disk,
        quorum: &mut Quorum,
        out: &mut Outbox<'_>,
    ) -> Result<(), QuorumError> {
        let now = out.at().now;
        let mut records = Vec::new();
        while let Some(tasks) = &mut self.tasks {
            let control = ReplicationControl { image: &self.image, config: &self.config };
            let has_run_task = tasks.run(control, &mut self.sessions, now.mono, &mut records);
            if !has_run_task {
                break;
            }
            self.append(disk, quorum, std::mem::take(&mut records), now.wall_ms)?;
            quorum.request_flush(disk, out)?;
        }
        Ok(())
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        self.tasks.as_ref()?.next_timeout(&self.sessions)
    }

    /// Appends records to the Raft log, and applies them to the image without waiting for their commit.
    fn append(
        &mut self,
        disk: &mut dyn Disk,
        quorum: &mut Quorum,
        records: Vec<MetadataRecord>,
        now_ms: i64,
    ) -> Result<(), QuorumError> {
        // A batch that changes the level, such as the bootstrap records, is written at the new level.
        let version = records
            .iter()
            .find_map(new_metadata_version)
            .unwrap_or_else(|| self.image.metadata_version());
        let records: Vec<Arc<MetadataRecord>> = records
            .into_iter()
            .filter_map(|record| record.restricted_to(version))
            .map(Arc::new)
            .collect();
        if records.is_empty() {
            return Ok(());
        }

        let base_offset = quorum.append(disk, &records, version, now_ms)?;
        for (offset, record) in (base_offset..).zip(&records) {
            self.image.replay(offset, record);
        }
        Ok(())
    }

    pub(super) fn register_broker(
        &mut self,
        request: &BrokerRegistrationRequest,
        now: Instant,
        records: &mut Vec<MetadataRecord>,
    ) -> BrokerRegistrationResponse {
        let context = RequestContext { now, next_offset: self.next_offset };
        let control = ReplicationControl { image: &self.image, config: &self.config };
        control.register_broker(request, &self.cluster_id, &mut self.sessions, context, records)
    }

    pub(super) fn heartbeat(
        &mut self,
        request: &BrokerHeartbeatRequest,
        now: Instant,
        records: &mut Vec<MetadataRecord>,
    ) -> BrokerHeartbeatResponse {
        let context = RequestContext { now, next_offset: self.next_offset };
        let control = ReplicationControl { image: &self.image, config: &self.config };
        control.heartbeat(request, &mut self.sessions, context, records)
    }

    pub(super) fn allocate_producer_ids(
        &mut self,
        request: &AllocateProducerIdsRequest,
        records: &mut Vec<MetadataRecord>,
    ) -> AllocateProducerIdsResponse {
        let broker = self.image.brokers.get(&request.broker_id);
        if broker.is_none_or(|broker| broker.broker_epoch != request.broker_epoch) {
            return AllocateProducerIdsResponse { error_code: ErrorCode::STALE_BROKER_EPOCH.0, ..Default::default() };
        }

        let start = self.image.next_producer_id;
        let record = ProducerIdsRecord {
            broker_id: request.broker_id,
            broker_epoch: request.broker_epoch,
            next_producer_id: start.saturating_add(PRODUCER_ID_BLOCK_SIZE),
            ..Default::default()
        };
        records.push(record.into());

        AllocateProducerIdsResponse {
            producer_id_start: start,
            producer_id_len: PRODUCER_ID_BLOCK_SIZE as i32,
            ..Default::default()
        }
    }
}

/// The level that a record sets `metadata.version` to, if it does.
fn new_metadata_version(record: &MetadataRecord) -> Option<MetadataVersion> {
    match record {
        MetadataRecord::FeatureLevel(feature) if feature.name == METADATA_VERSION => {
            Some(MetadataVersion(feature.feature_level))
        }
        _ => None,
    }
}

/// What `kafka-storage format` of 4.3.0 would have left in `bootstrap.checkpoint`.
fn default_bootstrap_records(config: &ServerConfig) -> Vec<MetadataRecord> {
    let record = |(name, feature_level): (&str, i16)| {
        let record = FeatureLevelRecord { name: name.to_string(), feature_level, ..Default::default() };
        (feature_level > 0).then(|| record.into())
    };
    levels_at_format(&config.features).filter_map(record).collect()
}

/// The first transaction of a cluster: the bootstrap records and, if ELR is on, a cluster-wide `min.insync.replicas`
/// (KIP-966).
fn bootstrap_transaction(config: &ServerConfig, bootstrap: Vec<MetadataRecord>) -> Vec<MetadataRecord> {
    let has_elr = bootstrap.iter().any(|record| {
        matches!(record, MetadataRecord::FeatureLevel(feature)
            if feature.name == ELIGIBLE_LEADER_REPLICAS_VERSION && feature.feature_level > 0)
    });

    let name = Some("Bootstrap records".to_string());
    let mut records: Vec<MetadataRecord> = vec![BeginTransactionRecord { name, ..Default::default() }.into()];
    records.extend(bootstrap);

    if has_elr {
        let min_isr = config.get(broker_key!("min.insync.replicas" as i32)).to_string();
        records.push(
            ConfigRecord {
                resource_type: BROKER_RESOURCE,
                name: "min.insync.replicas".to_string(),
                value: Some(min_isr),
                ..Default::default()
            }
            .into(),
        );
    }

    records.push(EndTransactionRecord::default().into());
    records
}
