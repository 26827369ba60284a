//! The values in a client's replies, under the names of Kafka's classes.

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::{Address, Exception, TopicPartition};
use crate::protocol::wire::Uuid;

/// One partition as the cluster describes it (Kafka's TopicPartitionInfo, with the leader epoch).
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub struct PartitionState {
    /// The leader's node id, or −1 if there is no leader.
    pub leader: i32,
    pub leader_epoch: i32,
    /// The replicas, with the preferred leader first.
    pub replicas: Vec<i32>,
    pub isr: Vec<i32>,
    pub eligible_leader_replicas: Vec<i32>,
    pub last_known_elr: Vec<i32>,
}

/// The metadata quorum (Kafka's QuorumInfo).
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub struct QuorumState {
    /// The active controller, or −1 if it is unknown.
    pub leader: i32,
    pub leader_epoch: i32,
    pub voters: Vec<i32>,
    pub observers: Vec<i32>,
}

/// The result of a fetch from one replica.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ReplicaRead {
    pub high_watermark: i64,
    /// Whole batches.
    pub records: Bytes,
}

/// A broker in the cluster metadata (Kafka's Node).
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ClusterNode {
    pub id: i32,
    pub address: Address,
}

/// A key and its value (Kafka's ConfigEntry). `source` and `config_type` are the codes of DescribeConfigs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ConfigEntry {
    pub name: String,
    /// A sensitive value is omitted.
    pub value: Option<String>,
    pub is_sensitive: bool,
    pub source: i8,
    pub config_type: i8,
    pub is_read_only: bool,
}

/// A topic as the broker that has created it describes it (Kafka's TopicMetadataAndConfig).
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct CreatedTopic {
    pub id: Uuid,
    pub partitions: i32,
    pub replication_factor: i16,
    pub configs: Vec<ConfigEntry>,
    /// Why the broker has not described the topic.
    pub failure: Option<Exception>,
}

/// What Kafka's client logs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct LogEvent {
    /// Whether its level is WARN, and not INFO.
    pub(crate) is_warning: bool,
    /// The logger's name, below `org.apache.kafka.clients`.
    pub(crate) logger: &'static str,
    /// Whether the application's thread logs it, and not the client's own.
    pub(crate) is_in_application_thread: bool,
    /// Whether the line names the client, as in `[Producer clientId=producer-1]`. The lines of a static logger do not.
    pub(crate) has_context: bool,
    pub(crate) text: String,
}

/// Kafka's OffsetAndMetadata.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OffsetAndMetadata {
    pub offset: i64,
    pub leader_epoch: Option<i32>,
    pub metadata: String,
}

impl From<i64> for OffsetAndMetadata {
    fn from(offset: i64) -> OffsetAndMetadata {
        OffsetAndMetadata { offset, leader_epoch: None, metadata: String::new() }
    }
}

/// Kafka's OffsetAndTimestamp.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct OffsetAndTimestamp {
    pub offset: i64,
    pub timestamp: i64,
    pub leader_epoch: Option<i32>,
}

/// Kafka's Cluster.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub struct ClusterMetadata {
    /// The version of the client's cache, if it comes from there.
    pub version: Option<u32>,
    pub cluster_id: Option<String>,
    pub controller: i32,
    /// The brokers, each with its rack.
    pub brokers: Vec<(ClusterNode, Option<String>)>,
    pub topics: Vec<TopicDescription>,
}

/// Kafka's TopicDescription.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct TopicDescription {
    pub name: String,
    pub id: Uuid,
    pub is_internal: bool,
    /// The partitions, in the broker's order.
    pub partitions: Vec<PartitionInfo>,
}

/// Kafka's PartitionInfo.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct PartitionInfo {
    pub partition: i32,
    pub state: PartitionState,
    pub offline_replicas: Vec<i32>,
}

/// Kafka's GroupListing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct GroupListing {
    pub group_id: String,
    pub group_type: String,
    pub protocol: String,
    pub state: String,
}

/// A partition that a consumer cannot read until the application seeks, because it has no reset policy.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct InvalidOffset {
    pub(crate) partition: TopicPartition,
    /// It is `None` if the partition has no position.
    pub(crate) position: Option<i64>,
    /// The first offset at which a truncated log is known to differ from what the consumer has read.
    pub(crate) divergent: Option<OffsetAndMetadata>,
}

/// Kafka's PartitionReassignment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct PartitionReassignment {
    pub(crate) replicas: Vec<i32>,
    pub(crate) adding: Vec<i32>,
    pub(crate) removing: Vec<i32>,
}

/// Kafka's ProducerState, as the admin client returns it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ActiveProducer {
    pub(crate) id: i64,
    pub(crate) epoch: i32,
    pub(crate) last_sequence: i32,
    pub(crate) last_timestamp: i64,
    /// The epoch of the coordinator that wrote its last marker.
    pub(crate) coordinator_epoch: Option<i32>,
    /// The first offset of its open transaction.
    pub(crate) transaction_start_offset: Option<i64>,
}
