//! The broker role (`BrokerServer`): request handlers (`api`), partitions (`replica`), log directories (`log_manager`)
//! and registration with the controller (`lifecycle`). [`crate::kafka::server::Server`] runs it.
//!
//! Responses that differ from Kafka's are listed with their reasons in `tests/fixtures/broker/differences.json`.

pub(crate) mod api;
mod controller_client;
pub(crate) mod coordinators;
pub(crate) mod lifecycle;
pub(crate) mod log_manager;
mod metadata_cache;
pub(crate) mod publisher;
pub(crate) mod replica;
mod share;

use std::collections::VecDeque;
use std::sync::Arc;

use crate::kafka::network::Context;
use crate::kafka::network::connections::Connections;
use crate::kafka::network::controller_channel::{ControllerChannel, ControllerResponse};
use crate::kafka::network::peers::Peers;
use crate::protocol::config::{ServerConfig, broker_key};
use crate::protocol::node::{Instant, Rng, earliest};
use crate::protocol::wire::messages::write_txn_markers::WriteTxnMarkersResponse;

use self::api::alter_configs::{DEFAULT_LOG_LEVEL, configs_altered};
use self::api::fetch_sessions::FetchSessions;
use self::api::produce::Verifications;
use self::controller_client::{ControllerCall, ControllerClient};
use self::coordinators::Coordinators;
use self::lifecycle::Lifecycle;
#[cfg(not(target_arch = "wasm32"))]
pub(crate) use self::log_manager::LoadReport;
use self::log_manager::{Identity, LogDirs, LogManager, random_uuid};
use self::metadata_cache::MetadataCache;
use self::publisher::Unpublished;
use self::replica::{ReplicaManager, ReplicaRequest};
use self::share::Shares;

pub(crate) use log_manager::cleanup_suspended_warning;

/// Owns the broker's components and passes events between them. Request handlers borrow only the components they need.
#[derive(Clone)]
pub(crate) struct Broker {
    pub metadata: MetadataCache,
    pub replicas: ReplicaManager,
    pub coordinators: Coordinators,
    pub lifecycle: Lifecycle,
    pub connections: Connections,
    /// The level of the only logger. A change lasts until the next restart.
    pub log_level: String,
    controller: ControllerClient,
    unpublished: Unpublished,
    verifications: Verifications,
    /// Results of the markers that this broker's coordinator wrote to local partitions.
    marker_responses: VecDeque<WriteTxnMarkersResponse>,
    fetch_sessions: FetchSessions,
    shares: Shares,
    telemetry_rng: Rng,
}

impl Broker {
    pub(crate) fn new(
        config: Arc<ServerConfig>,
        mut rng: Rng,
        identity: Identity,
        log_dirs: LogDirs,
        connections: Connections,
        now: Instant,
    ) -> Broker {
        let session_slots = config.get(broker_key!("max.incremental.fetch.session.cache.slots" as i32));
        Broker {
            metadata: MetadataCache::new(Arc::clone(&config), identity.cluster_id),
            lifecycle: Lifecycle::new(random_uuid(&mut rng), identity.previous_broker_epoch),
            connections,
            log_level: DEFAULT_LOG_LEVEL.to_string(),
            controller: ControllerClient::new(config.node_id),
            unpublished: Unpublished::default(),
            verifications: Verifications::default(),
            marker_responses: VecDeque::new(),
            fetch_sessions: FetchSessions::new(usize::try_from(session_slots).unwrap_or(0), rng.fork("fetch sessions")),
            shares: Shares::default(),
            coordinators: Coordinators::new(&config, &rng),
            telemetry_rng: rng.fork("telemetry"),
            replicas: ReplicaManager::new(Arc::clone(&config), LogManager::new(config, log_dirs, rng), now),
        }
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        earliest(&[
            self.lifecycle.next_timeout(),
            self.controller.channel.next_timeout(),
            self.verifications.next_timeout(),
            self.coordinators.next_timeout(),
            self.replicas.next_timeout(),
            self.shares.next_timeout(),
            self.connections.next_timeout(),
        ])
    }

    pub(crate) fn tick(&mut self, cx: &mut Context<'_>) {
        let (coordinators, mut host) = self.coordinators_with_host();
        coordinators.tick(cx, &mut host);
        self.controller.channel.tick(cx.now());
        self.tick_lifecycle(cx);
        self.replicas.tick(cx, &self.metadata.image);
        self.produce_handler().retry_verifications(cx);
        self.share_handler().expire_locks(cx);
        self.expire_delayed(cx);
        self.connections.close_idle(cx);
    }

    /// Does the work that requests and timers left behind. Returns false if there was none.
    pub(crate) fn advance(&mut self, cx: &mut Context<'_>, peers: &mut Peers) -> bool {
        self.advance_coordinators(cx, peers)
            || self.share_handler().advance(cx)
            || self.complete_delayed(cx)
            || self.replicas.run_fetchers(cx, &self.metadata, peers)
    }

    /// The channel to the active controller, with all pending requests queued in it.
    pub(crate) fn controller_channel(&mut self) -> &mut ControllerChannel {
        self.queue_replica_requests();
        &mut self.controller.channel
    }

    fn queue_replica_requests(&mut self) {
        while let Some((request, cause)) = self.replicas.next_controller_request() {
            match request {
                ReplicaRequest::AlterPartition(body) => {
                    self.controller.call(&body, ControllerCall::AlterPartition, cause)
                }
                ReplicaRequest::AssignReplicasToDirs(body) => {
                    self.controller
                        .call(&body, ControllerCall::AssignReplicasToDirs, cause)
                }
            }
        }
    }

    pub(crate) fn handle_controller_response(&mut self, cx: &mut Context<'_>, response: ControllerResponse) {
        let Some(call) = self.controller.take_call(&response) else { return };
        let mut cx = cx.because([response.cause]);
        match call {
            ControllerCall::Registration => {
                if let Some(body) = response.read() {
                    self.handle_registration_response(&mut cx, &body);
                }
            }
            ControllerCall::Heartbeat => {
                if let Some(body) = response.read() {
                    self.handle_heartbeat_response(&mut cx, &body);
                }
            }
            ControllerCall::Forwarded(request) => self.connections.respond_frame(&mut cx, request, response.frame),
            ControllerCall::AlterConfigs(call) => configs_altered(&mut self.connections, &mut cx, call, &response),
            ControllerCall::AutoCreate { topic } => {
                self.controller
                    .auto_create_finished(&mut cx.out, topic, response.read())
            }
            ControllerCall::ProducerIds => self.coordinators.on_producer_ids(response.read()),
            ControllerCall::AlterPartition => {
                self.replicas
                    .handle_alter_partition_response(&mut cx, &self.metadata.image, response.read())
            }
            ControllerCall::AssignReplicasToDirs => {
                self.replicas
                    .handle_assignments_response(&mut cx, &self.metadata.image, response.read().as_ref())
            }
        }
    }
}
