//! What a broker knows about the cluster, and the lookups that handlers share (`KRaftMetadataCache`).

use std::sync::Arc;

use crate::basics::ordered::BTreeMap;
use crate::kafka::metadata::{BrokerRegistration, MetadataImage, PartitionRegistration};
use crate::protocol::config::ServerConfig;
use crate::protocol::node::{Address, ListenerId};
use crate::protocol::wire::ErrorCode;

use super::coordinators::InternalTopic;
use super::replica::PartitionKey;

#[derive(Clone)]
pub(crate) struct MetadataCache {
    pub config: Arc<ServerConfig>,
    pub cluster_id: String,
    /// The committed metadata.
    pub image: MetadataImage,
    /// The addresses that this broker's listeners are bound to.
    pub bound: BTreeMap<ListenerId, Address>,
    /// The addresses of a port forwarder in front of a listener, by listener and broker. They replace the registered
    /// ones.
    pub forwarded: BTreeMap<(ListenerId, i32), Address>,
}

impl MetadataCache {
    pub(crate) fn new(config: Arc<ServerConfig>, cluster_id: String) -> MetadataCache {
        MetadataCache {
            config,
            cluster_id,
            image: MetadataImage::default(),
            bound: BTreeMap::new(),
            forwarded: BTreeMap::new(),
        }
    }

    /// The key of a partition. Fails with UNKNOWN_TOPIC_OR_PARTITION unless the partition exists.
    pub(crate) fn partition_key(&self, topic: &str, index: i32) -> Result<PartitionKey, ErrorCode> {
        let topic = self
            .image
            .topic(topic)
            .filter(|topic| topic.partitions.contains_key(&index));
        topic
            .map(|topic| (topic.id, index))
            .ok_or(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)
    }

    /// The unfenced broker that leads a partition.
    pub(crate) fn leader(&self, topic: &str, index: i32) -> Result<i32, ErrorCode> {
        let partition = self.image.topic(topic).and_then(|topic| topic.partitions.get(&index));
        let partition = partition.ok_or(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)?;

        let leader = self.image.brokers.get(&partition.leader);
        leader
            .filter(|broker| !broker.fenced)
            .map(|broker| broker.broker_id)
            .ok_or(ErrorCode::LEADER_NOT_AVAILABLE)
    }

    /// The broker that coordinates a group or a transactional id.
    pub(crate) fn coordinator(&self, topic: InternalTopic, key: &str) -> Result<i32, ErrorCode> {
        let index = topic.partition_for(key, &self.image, &self.config);
        self.leader(topic.name(), index)
            .or(Err(ErrorCode::COORDINATOR_NOT_AVAILABLE))
    }

    /// A broker's address for clients of `listener`: that of its listener with the same name. If this node registered
    /// port 0, its bound address is used instead.
    pub(crate) fn endpoint(&self, broker: &BrokerRegistration, listener: ListenerId) -> Option<Address> {
        if let Some(address) = self.forwarded.get(&(listener, broker.broker_id)) {
            return Some(address.clone());
        }

        let name = self
            .config
            .listeners
            .get(usize::try_from(listener.0).ok()?)
            .map(|listener| &listener.name)?;
        let registered = broker.listeners.get(name)?;
        if broker.broker_id == self.config.node_id && registered.port == 0 {
            return Some(self.bound.get(&listener).unwrap_or(registered).clone());
        }
        Some(registered.clone())
    }

    /// A broker's address and rack, for a response that points a client to a new leader (KIP-951).
    pub(crate) fn endpoint_and_rack(&self, broker_id: i32, listener: ListenerId) -> Option<(Address, Option<String>)> {
        let broker = self.image.brokers.get(&broker_id)?;
        Some((self.endpoint(broker, listener)?, broker.rack.clone()))
    }

    pub(crate) fn inter_broker_address(&self, id: i32) -> Option<Address> {
        self.image
            .brokers
            .get(&id)?
            .listeners
            .get(&self.config.inter_broker_listener_name)
            .cloned()
    }

    /// Whether a broker is unfenced and has an address for clients of `listener`.
    pub(crate) fn is_reachable(&self, broker_id: i32, listener: ListenerId) -> bool {
        let broker = self.image.brokers.get(&broker_id).filter(|broker| !broker.fenced);
        broker.is_some_and(|broker| self.endpoint(broker, listener).is_some())
    }

    /// The replicas whose broker is unreachable or whose log directory is offline.
    pub(crate) fn offline_replicas(&self, partition: &PartitionRegistration, listener: ListenerId) -> Vec<i32> {
        let has_disk = |id: i32| {
            let broker = self.image.brokers.get(&id);
            partition
                .directory(id)
                .zip(broker)
                .is_none_or(|(log_dir, broker)| broker.has_online_dir(log_dir))
        };
        let replicas = partition.replicas.iter().copied();
        replicas
            .filter(|id| !self.is_reachable(*id, listener) || !has_disk(*id))
            .collect()
    }
}
