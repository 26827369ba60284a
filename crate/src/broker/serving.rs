//! The broker's role in a server: all that it keeps, its timers, and which chapter serves which request (`BrokerServer`,
//! `KafkaApis.handle`).

use std::sync::Arc;

use crate::controller::{BrokerRegistration, MetadataImage};
use crate::log::Log;
use crate::node::{Address, ConnId, FlushToken, Instant, ListenerId, Rng};
use crate::ordered::{BTreeMap, BTreeSet};
use crate::wire::api::ListenerKind;
use crate::wire::schema::Message;
use crate::wire::{ApiKey, RequestFrame, Uuid};

use super::ServerConfig;
use super::api_versions::handle_api_versions;
use super::connections::{Connections, RequestId};
use super::context::Context;
use super::controller_channel::ControllerChannel;
use super::deletion::Deletions;
use super::fetch_sessions::FetchSessions;
use super::init_producer_id::ProducerIds;
use super::lifecycle::{ControllerCall, LifeStage, Lifecycle};
use super::log_dirs::LogDirs;
use super::partition::{Partition, PartitionKey};
use super::partitions::{PartitionFlush, Unpublished};
use super::purgatory::Purgatory;
use super::replication::Replication;
use super::startup::{Identity, Loading, random_uuid};

/// The broker's half of a server: everything but the disk, the quorum and the controller.
#[derive(Clone)]
pub(super) struct Broker {
    pub config: Arc<ServerConfig>,
    pub rng: Rng,
    pub identity: Identity,
    pub log_dirs: LogDirs,
    #[cfg(feature = "administration")]
    pub future_logs: super::administration::FutureLogs,
    pub lifecycle: Lifecycle,
    pub channel: ControllerChannel,
    /// Requests to the controller by their number.
    pub calls: BTreeMap<u64, ControllerCall>,
    /// The committed metadata.
    pub image: MetadataImage,
    pub created_topics: Vec<Uuid>,
    pub loading: Loading,
    /// Loaded at the start, not yet claimed by a partition of the metadata.
    pub loaded_logs: BTreeMap<PartitionKey, Log>,
    pub unpublished: Unpublished,
    pub partitions: BTreeMap<PartitionKey, Partition>,
    pub deletions: Deletions,
    pub purgatory: Purgatory,
    pub replication: Replication,
    pub connections: Connections,
    pub fetch_sessions: FetchSessions,
    pub producer_ids: ProducerIds,
    /// Of the one logger; what is set while the broker runs ends with it.
    pub log_level: String,
    /// Topics that are being created because somebody asked for them.
    pub auto_creating: BTreeSet<String>,
    /// Where the listeners are bound, by number.
    pub bound: BTreeMap<ListenerId, Address>,
    pub flushes: BTreeMap<FlushToken, PartitionFlush>,
    pub next_flush: u64,
    /// When the files are behind: the next time to write them.
    pub high_watermark_checkpoint_due: Option<Instant>,
    pub log_checkpoint_due: Option<Instant>,
}

impl Broker {
    pub(super) fn new(
        config: Arc<ServerConfig>,
        mut rng: Rng,
        identity: Identity,
        log_dirs: LogDirs,
        connections: Connections,
        now: Instant,
    ) -> Broker {
        let lifecycle = Lifecycle::new(random_uuid(&mut rng), identity.previous_broker_epoch);
        let slots = config.value("max.incremental.fetch.session.cache.slots").and_then(|value| value.parse().ok());
        let fetch_sessions = FetchSessions::new(slots.unwrap_or(0), rng.fork("fetch sessions"));
        let replication = Replication::new(&config, now);
        Broker {
            config,
            rng,
            identity,
            log_dirs,
            #[cfg(feature = "administration")]
            future_logs: super::administration::FutureLogs::new(),
            lifecycle,
            channel: ControllerChannel::default(),
            calls: BTreeMap::new(),
            image: MetadataImage::default(),
            created_topics: Vec::new(),
            loading: Loading::default(),
            loaded_logs: BTreeMap::new(),
            unpublished: Unpublished::default(),
            partitions: BTreeMap::new(),
            deletions: Deletions::default(),
            purgatory: Purgatory::default(),
            replication,
            connections,
            fetch_sessions,
            producer_ids: ProducerIds::default(),
            log_level: super::alter_configs::DEFAULT_LOG_LEVEL.to_string(),
            auto_creating: BTreeSet::new(),
            bound: BTreeMap::new(),
            flushes: BTreeMap::new(),
            next_flush: 0,
            high_watermark_checkpoint_due: None,
            log_checkpoint_due: None,
        }
    }

    pub(super) fn next_timeout(&self) -> Option<Instant> {
        let timers = [
            self.lifecycle.next_heartbeat,
            self.lifecycle.failure_due,
            self.lifecycle.shutdown_due,
            self.channel.next_timeout(),
            self.purgatory.next_timeout(),
            self.replication.next_timeout(),
            self.deletions.next_timeout(),
            self.connections.next_timeout(),
            self.high_watermark_checkpoint_due,
            self.log_checkpoint_due,
        ];
        timers.into_iter().flatten().min()
    }

    pub(super) fn tick(&mut self, cx: &mut Context<'_>) {
        let now = cx.now();
        self.channel.tick(now);
        self.check_failures_heard(cx);
        if self.lifecycle.shutdown_due.is_some_and(|due| due <= now) {
            self.lifecycle.stage = LifeStage::Stopping;
        }
        if self.lifecycle.next_heartbeat.is_some_and(|due| due <= now) {
            self.lifecycle.next_heartbeat = None;
            if self.lifecycle.stage == LifeStage::Registering {
                self.register(cx);
            } else {
                self.send_heartbeat(cx);
            }
        }
        self.tick_replication(cx);
        while let Some((id, operation)) = self.purgatory.take_expired(now) {
            self.unwatch(id, &operation);
            self.complete(cx, operation);
        }
        self.connections.close_idle(cx);
        self.delete_due(cx);
        self.write_due_checkpoints(cx);
    }

    /// Serves a request, or closes its connection if its bytes are not what they should be, or nobody serves it.
    pub(super) fn serve(&mut self, cx: &mut Context<'_>, id: RequestId, request: &RequestFrame) {
        if !self.dispatch(cx, id, request) {
            self.refuse(cx, id.conn);
        }
    }

    fn dispatch(&mut self, cx: &mut Context<'_>, request: RequestId, body: &RequestFrame) -> bool {
        let key = body.api_key();
        if key == ApiKey::API_VERSIONS {
            let Broker { connections, image, .. } = self;
            return handle_api_versions(connections, cx, request, body, image, ListenerKind::Broker);
        }
        let served = key.api().and_then(|api| api.served(ListenerKind::Broker));
        if !served.is_some_and(|served| served.contains(&request.api_version)) {
            return false;
        }
        let served = match key {
            ApiKey::METADATA => body.read().map(|body| self.handle_metadata(cx, request, &body)),
            ApiKey::PRODUCE => {
                let client_id = body.client_id();
                body.read().map(|body| self.handle_produce(cx, request, client_id, &body))
            }
            ApiKey::FETCH => body.read().map(|body| self.handle_fetch(cx, request, body)),
            ApiKey::LIST_OFFSETS => body.read().map(|body| self.handle_list_offsets(cx, request, &body)),
            ApiKey::INIT_PRODUCER_ID => body.read().map(|body| self.handle_init_producer_id(cx, request, &body)),
            ApiKey::CREATE_TOPICS | ApiKey::DELETE_TOPICS | ApiKey::CREATE_PARTITIONS => {
                self.forward(request, body, cx.now());
                Some(())
            }
            ApiKey::FIND_COORDINATOR => body.read().map(|body| self.handle_find_coordinator(cx, request, &body)),
            ApiKey::OFFSET_FOR_LEADER_EPOCH => {
                body.read().map(|body| self.handle_offset_for_leader_epoch(cx, request, &body))
            }
            ApiKey::ELECT_LEADERS
            | ApiKey::ALTER_PARTITION_REASSIGNMENTS
            | ApiKey::LIST_PARTITION_REASSIGNMENTS
            | ApiKey::DESCRIBE_QUORUM => {
                self.forward(request, body, cx.now());
                Some(())
            }
            ApiKey::ALTER_CONFIGS => body.read().map(|body| self.handle_alter_configs(cx, request, body)),
            ApiKey::INCREMENTAL_ALTER_CONFIGS => {
                body.read().map(|body| self.handle_incremental_alter_configs(cx, request, body))
            }
            ApiKey::DELETE_RECORDS => body.read().map(|body| self.handle_delete_records(cx, request, &body)),
            ApiKey::DESCRIBE_CLUSTER => body.read().map(|body| self.handle_describe_cluster(cx, request, &body)),
            ApiKey::DESCRIBE_TOPIC_PARTITIONS => {
                body.read().map(|body| self.handle_describe_topic_partitions(cx, request, &body))
            }
            #[cfg(feature = "administration")]
            _ => self.dispatch_administration(cx, request, body),
            #[cfg(not(feature = "administration"))]
            _ => None,
        };
        served.is_some()
    }

    pub(super) fn respond<M: Message>(&mut self, cx: &mut Context<'_>, request: RequestId, body: &M) {
        self.connections.respond(cx, request, body);
    }

    /// The request needs no answer.
    pub(super) fn answered(&mut self, conn: ConnId, now: Instant) {
        self.connections.answered(conn, now);
    }

    /// Closes a connection because of what came on it.
    pub(super) fn refuse(&mut self, cx: &mut Context<'_>, conn: ConnId) {
        self.connections.refuse(cx, conn);
        self.forget_waiting(conn);
    }

    /// Where clients of one of our listeners reach a broker: its listener of the same name. What this node has bound
    /// itself counts more than what it registered, for port 0 is known only then.
    pub(super) fn endpoint(&self, broker: &BrokerRegistration, listener: ListenerId) -> Option<Address> {
        let name = self.config.listeners.get(usize::try_from(listener.0).ok()?).map(|listener| &listener.name)?;
        let registered = broker.listeners.get(name)?;
        if broker.broker_id == self.config.node_id && registered.port == 0 {
            return Some(self.bound.get(&listener).unwrap_or(registered).clone());
        }
        Some(registered.clone())
    }

    /// Something was appended: the checkpoint files are behind.
    pub(super) fn checkpoints_are_behind(&mut self, now: Instant) {
        if self.high_watermark_checkpoint_due.is_some() && self.log_checkpoint_due.is_some() {
            return;
        }
        let high_watermarks = now + self.config.millis("replica.high.watermark.checkpoint.interval.ms");
        let logs = now + self.config.millis("log.flush.offset.checkpoint.interval.ms");
        self.high_watermark_checkpoint_due.get_or_insert(high_watermarks);
        self.log_checkpoint_due.get_or_insert(logs);
    }

    fn write_due_checkpoints(&mut self, cx: &mut Context<'_>) {
        let now = cx.now();
        if self.high_watermark_checkpoint_due.is_some_and(|due| due <= now) {
            self.high_watermark_checkpoint_due = None;
            self.checkpoint_high_watermarks(cx);
        }
        if self.log_checkpoint_due.is_some_and(|due| due <= now) {
            self.log_checkpoint_due = None;
            self.checkpoint_logs(cx);
        }
    }
}
