//! The controller: the one place where the cluster's metadata is decided, and the log in which it is written down.
//!
//! Owns `__cluster_metadata-0` and its quorum, the rules by which records are made (registration, fencing,
//! topics, elections, configs, producer ids), and the image that replaying those records gives. In go the wire messages
//! that brokers send to a controller; out come their answers, once what they did is committed, and the committed
//! records, which a broker replays into an image of its own.

mod active;
#[cfg(feature = "administration")]
pub mod administration;
mod alter_configs;
mod alter_partition;
mod brokers;
mod compaction;
mod configs;
#[cfg(test)]
mod decisions;
mod directories;
mod elect_leaders;
mod elections;
mod features;
mod image;
#[cfg(test)]
mod outages;
mod periodic;
mod placement;
mod quorum;
mod reassignment;
mod reassignments;
mod record;
mod registration;
mod replication;
mod requests;
mod topic_changes;
mod topics;

pub use active::{Answer, Controller};
pub use alter_configs::{APPEND, DELETE, SET, SUBTRACT, changed_list};
pub use features::{FINALIZED_AT_FORMAT, SUPPORTED_FEATURES};
pub use image::QuotaEntityKey;
pub use image::{
    BROKER_LOGGER_RESOURCE, BROKER_RESOURCE, CLIENT_METRICS_RESOURCE, Change, GROUP_RESOURCE, MetadataImage,
    TOPIC_RESOURCE, TopicImage,
};
pub use quorum::SNAPSHOT_TURN;
pub use quorum::{
    FLUSH_TOKEN_BIT, METADATA_TOPIC, Quorum, QuorumConfig, QuorumError, QuorumEvent, QuorumRequest, QuorumSend,
    SnapshotConfig,
};
pub use record::MetadataRecord;
pub use registration::{BrokerRegistration, NO_LEADER, PartitionRegistration, RecoveryState, directory};
pub use requests::not_controller;
pub use topics::check_topic_name;
