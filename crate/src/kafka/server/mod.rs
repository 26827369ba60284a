//! One Kafka server process as a [`Node`]: a broker, a controller or both, with their quorum member
//! (`KafkaRaftServer`).

mod controller_listener;
mod controller_registration;
mod controller_routing;
mod quorum_routing;
mod router;
mod state;
mod transactions;

use std::sync::Arc;

use crate::kafka::broker::Broker;
use crate::kafka::broker::replica::CleanupWait;
use crate::kafka::metadata::MetadataImage;
use crate::kafka::network::Context;
use crate::protocol::config::ServerConfig;
use crate::protocol::disk::Disk;
use crate::protocol::node::{At, Effect, EffectKind, ExitReason, Input, Instant, Node, Now, Outbox, Rng};

use self::router::Router;

pub(crate) use crate::kafka::coordinator::group::GroupSnapshot;
pub(crate) use crate::kafka::coordinator::transaction::TransactionSnapshot;
pub(crate) use state::{LocalPartitionState, ServerState};

#[derive(Clone)]
enum Stage {
    New,
    Running(Box<Router>),
    /// After `Exit`. All inputs are ignored.
    Ended,
}

/// One Kafka server and its disk. To restart it, create a new `Server` on the same disk ([`Server::into_disk`]).
#[derive(Clone)]
pub struct Server<D: Disk> {
    config: Arc<ServerConfig>,
    disk: D,
    rng: Rng,
    stage: Stage,
    /// The metadata end offset at which the memory limit was last read. The limit can only change with the metadata.
    memory_limit_offset: Option<i64>,
}

impl<D: Disk> Server<D> {
    /// `seed` determines the ids that Kafka generates randomly (cluster, directory, incarnation and topic ids). Each
    /// run of a node needs a different seed.
    pub fn new(config: ServerConfig, disk: D, seed: u64) -> Server<D> {
        Server { config: Arc::new(config), disk, rng: Rng::new(seed), stage: Stage::New, memory_limit_offset: None }
    }

    /// Drops the server and returns its disk.
    pub fn into_disk(self) -> D {
        self.disk
    }

    pub fn disk(&self) -> &D {
        &self.disk
    }

    /// The disk, for injecting power cuts and other faults between runs. Do not modify the files of a running server.
    pub fn disk_mut(&mut self) -> &mut D {
        &mut self.disk
    }

    pub fn config(&self) -> &ServerConfig {
        &self.config
    }

    /// A snapshot of the server's state, for display.
    pub fn state(&self) -> ServerState {
        match &self.stage {
            Stage::Running(router) => {
                let image = match (&router.broker, &router.controller) {
                    (Some(broker), _) => &broker.metadata.image,
                    (None, Some(controller)) => controller.image(),
                    (None, None) => return ServerState::down(self.config.node_id),
                };
                ServerState::of(&self.disk, self.config.node_id, image, router.broker.as_ref(), &router.quorum)
            }
            Stage::New | Stage::Ended => ServerState::down(self.config.node_id),
        }
    }

    /// This node's view of one partition. `None` if no broker is running or the partition is not in its metadata.
    pub fn partition_ends(&self, topic: &str, partition: i32) -> Option<LocalPartitionState<'_>> {
        LocalPartitionState::of(self.broker()?, topic, partition)
    }

    /// The latest committed metadata on this node; `None` if it is not running.
    pub(crate) fn metadata(&self) -> Option<&MetadataImage> {
        let Stage::Running(router) = &self.stage else { return None };
        let of_broker = router.broker.as_ref().map(|broker| &broker.metadata.image);
        let of_controller = router
            .controller
            .as_ref()
            .map(|controller| controller.committed_image());
        of_broker
            .into_iter()
            .chain(of_controller)
            .max_by_key(|image| image.end_offset)
    }

    /// This node's quorum member; `None` if the node is not running.
    pub(crate) fn quorum(&self) -> Option<&crate::kafka::raft::Quorum> {
        let Stage::Running(router) = &self.stage else { return None };
        Some(&router.quorum)
    }

    /// When this node, as the active controller, last received a heartbeat from an unfenced broker.
    pub(crate) fn last_heartbeat_of(&self, broker_id: i32) -> Option<Instant> {
        let Stage::Running(router) = &self.stage else { return None };
        router.controller.as_ref()?.last_heartbeat_of(broker_id)
    }

    pub(crate) fn cleanup_wait(&self, topic: &str, partition: i32, now: Now) -> Option<CleanupWait> {
        let broker = self.broker()?;
        broker
            .replicas
            .cleanup_wait(broker.metadata.partition_key(topic, partition).ok()?, now)
    }

    #[cfg(not(target_arch = "wasm32"))]
    pub(crate) fn broker_state(&self) -> Option<crate::kafka::broker::lifecycle::BrokerState> {
        Some(self.broker()?.lifecycle.stage)
    }

    /// The configuration with its dynamic changes.
    pub(crate) fn configs(&self) -> crate::protocol::config::BrokerConfigs<'_> {
        let fixed = crate::protocol::config::BrokerConfigs { node: None, cluster: None, server: self.config() };
        self.metadata()
            .map_or(fixed, |image| image.broker_configs(self.config()))
    }

    #[cfg(not(target_arch = "wasm32"))]
    pub(crate) fn load_report(&self) -> Option<&crate::kafka::broker::LoadReport> {
        Some(self.broker()?.replicas.logs.load_report())
    }

    /// Until it exits, the broker gives the clients of `listener` these addresses for the brokers, by id.
    pub(crate) fn set_forwarded_addresses(
        &mut self,
        listener: crate::protocol::node::ListenerId,
        addresses: &crate::basics::ordered::BTreeMap<i32, crate::protocol::node::Address>,
    ) {
        if let Stage::Running(router) = &mut self.stage
            && let Some(broker) = &mut router.broker
        {
            broker.metadata.forwarded = addresses
                .iter()
                .map(|(id, address)| ((listener, *id), address.clone()))
                .collect();
        }
    }

    /// The broker's connections, for injecting errors. `None` unless this node runs a broker.
    pub(crate) fn broker_connections(&mut self) -> Option<&mut crate::kafka::network::connections::Connections> {
        let Stage::Running(router) = &mut self.stage else { return None };
        Some(&mut router.broker.as_mut()?.connections)
    }

    /// This node's replica of a partition; `None` unless the node runs and leads it.
    pub(crate) fn led_partition(
        &self,
        topic: &str,
        partition: i32,
    ) -> Option<&crate::kafka::broker::replica::Partition> {
        let broker = self.broker()?;
        broker
            .replicas
            .led_partition((broker.metadata.image.topic(topic)?.id, partition))
            .ok()
    }

    /// The groups that this node coordinates.
    pub fn groups(&self) -> Vec<GroupSnapshot> {
        let Some(broker) = self.broker() else { return Vec::new() };
        let shards = broker.coordinators.groups.runtime.loaded_shards();
        shards
            .flat_map(|shard| shard.snapshots(&broker.metadata.image))
            .collect()
    }

    /// The transactional ids that this node coordinates.
    pub fn transactions(&self) -> Vec<TransactionSnapshot> {
        let Some(broker) = self.broker() else { return Vec::new() };
        broker
            .coordinators
            .transactions
            .runtime
            .loaded_shards()
            .flat_map(|shard| shard.snapshots())
            .collect()
    }

    /// The broker; `None` unless the server runs and has that role.
    fn broker(&self) -> Option<&Broker> {
        match &self.stage {
            Stage::Running(router) => router.broker.as_ref(),
            Stage::New | Stage::Ended => None,
        }
    }
}

impl Server<crate::protocol::disk::MemoryDisk> {
    /// Gives the disk the current value of `steplog.memory.max.bytes`.
    pub(crate) fn apply_memory_limit(&mut self) {
        let offset = self.metadata().map_or(0, |image| image.end_offset);
        if self.memory_limit_offset == Some(offset) {
            return;
        }
        self.memory_limit_offset = Some(offset);

        let limit = self
            .configs()
            .get(crate::protocol::config::broker_key!("steplog.memory.max.bytes" as i64));
        self.disk.set_record_limit(limit.try_into().unwrap_or(u64::MAX));
    }
}

impl<D: Disk> Node for Server<D> {
    fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>) {
        let mut cx = Context { disk: &mut self.disk, out: Outbox::new(at, out) };
        // The stage is taken out, so that a router can be consumed when it stops. After an exit it stays `Ended`.
        let next_stage = match std::mem::replace(&mut self.stage, Stage::Ended) {
            Stage::New if matches!(input, Input::Started) => {
                Router::start(&mut cx, Arc::clone(&self.config), &self.rng).map(Stage::Running)
            }
            Stage::Running(router) => pass_to_router(router, &mut cx, input),
            ignoring @ (Stage::New | Stage::Ended) => Ok(ignoring),
        };

        match next_stage {
            Ok(stage) => self.stage = stage,
            Err(why) => {
                let code = if why == ExitReason::Shutdown { 0 } else { 1 };
                cx.out.emit(EffectKind::Exit { code, why });
            }
        }
    }

    fn next_timeout(&self) -> Option<Instant> {
        match &self.stage {
            Stage::Running(router) => router.next_timeout(),
            Stage::New | Stage::Ended => None,
        }
    }
}

/// Passes an input to a running server. Returns its next stage, or the reason why it exits.
fn pass_to_router(mut router: Box<Router>, cx: &mut Context<'_>, input: Input) -> Result<Stage, ExitReason> {
    router.handle(cx, input)?;
    if !router.is_stopping() {
        return Ok(Stage::Running(router));
    }

    router.stop(cx)?;
    Err(ExitReason::Shutdown)
}
