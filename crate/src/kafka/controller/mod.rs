//! The controller: decides every change to the cluster metadata (registration, fencing, topics, elections, configs,
//! producer ids).
//!
//! Takes requests from brokers and appends [`crate::metadata`] records to the [`crate::raft`] log. A response is sent
//! once its records are committed.

mod active;
pub mod administration;
mod alter_configs;
mod alter_partition;
mod brokers;
mod configs;
#[cfg(test)]
mod decisions;
mod directories;
mod elect_leaders;
mod elections;
#[cfg(test)]
mod outages;
mod periodic;
mod placement;
mod reassignment;
mod reassignments;
mod replica_limit;
mod replication;
mod requests;
mod topic_changes;
mod topics;

pub use active::{Answer, Controller};
pub use alter_configs::{APPEND, DELETE, SET, SUBTRACT, changed_list};
pub(crate) use placement::{ReplicaPlacer, UsableBroker};
pub use requests::not_controller;
pub use topics::check_topic_name;

// Earlier releases exported these items from this module, so the paths remain as hidden aliases.
#[doc(hidden)]
pub use crate::metadata::{
    BROKER_LOGGER_RESOURCE, BROKER_RESOURCE, BrokerRegistration, CLIENT_METRICS_RESOURCE, Change, FINALIZED_AT_FORMAT,
    GROUP_RESOURCE, MetadataImage, MetadataRecord, NO_LEADER, PartitionRegistration, QuotaEntityKey, RecoveryState,
    SUPPORTED_FEATURES, TOPIC_RESOURCE, TopicImage, directory,
};
#[doc(hidden)]
pub use crate::raft::{
    FLUSH_TOKEN_BIT, METADATA_TOPIC, Quorum, QuorumConfig, QuorumError, QuorumEvent, QuorumRequest, QuorumSend,
    SNAPSHOT_TURN, SnapshotConfig,
};
