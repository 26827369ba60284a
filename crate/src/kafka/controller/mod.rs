//! The controller: decides every change to the cluster metadata (registration, fencing, topics, elections, configs,
//! producer ids).
//!
//! Takes requests from brokers and appends [`crate::kafka::metadata`] records to the [`crate::kafka::raft`] log. A response is sent
//! once its records are committed.

mod active;
pub(crate) mod administration;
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

pub(crate) use active::{Answer, Controller};
pub(crate) use alter_configs::{APPEND, DELETE, SET, SUBTRACT, changed_list};
pub(crate) use placement::{ReplicaPlacer, UsableBroker};
pub use requests::not_controller;
pub(crate) use topics::check_topic_name;
