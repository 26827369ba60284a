//! One broker, driven request by request on a virtual clock.

mod administration;
mod cleanup;
mod config_replies;
mod deferring_disk;
mod edge_replies;
mod group_differences;
mod kafka_directories;
mod lifecycle;
mod log_dirs;
mod many_partitions;
mod metadata_versions;
mod produce_replies;
mod share_coordinator;
mod share_partitions;
mod share_replies;
mod share_scenarios;
mod slow_flushes;
mod topic_changes;
mod transactions;
