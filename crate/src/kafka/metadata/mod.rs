//! Cluster metadata: the records of `__cluster_metadata` and the image that replaying them produces.
//!
//! The controller writes the records and [`crate::kafka::raft`] replicates them. Every node replays them into its own image.

mod acls;
mod cleanup_marker;
mod features;
mod image;
mod record;
mod registration;
mod snapshot;
mod version;

pub(crate) use acls::AclIds;
pub(crate) use cleanup_marker::{has_cleanup_marker, with_cleanup_marker};
pub use features::SUPPORTED_FEATURES;
pub(crate) use features::{
    ELIGIBLE_LEADER_REPLICAS_VERSION, KRAFT_VERSION, METADATA_VERSION, check_dependencies, levels_at_format,
    served_features,
};
pub(crate) use image::{
    BROKER_LOGGER_RESOURCE, BROKER_RESOURCE, CLIENT_METRICS_RESOURCE, Change, GROUP_RESOURCE, MetadataImage,
    QuotaEntityKey, TOPIC_RESOURCE, TopicImage,
};
pub use record::MetadataRecord;
pub(crate) use registration::{
    BrokerRegistration, FENCE, LEADER_UNCHANGED, NO_LEADER, PartitionRegistration, RecoveryState, UNFENCE, directory,
};
pub(crate) use snapshot::SnapshotBuilder;
pub use version::MetadataVersion;
