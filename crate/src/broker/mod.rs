//! A Kafka server: broker and controller as one state machine.
//!
//! Owns everything that a `kafka.server.KafkaRaftServer` owns: the connections of its listeners, the logs below its
//! log directory, the metadata image, and (with the controller role) the metadata log itself. In go
//! [`crate::node::Input`]s, out come [`crate::node::Effect`]s; one file per chapter below.
//!
//! Where it deliberately answers otherwise than Kafka, and what it cannot answer yet, stands with the reason in
//! `tests/fixtures/broker/differences.json`; the tests fail on a difference that is not listed and on a listed one that
//! is none.

#[cfg(feature = "administration")]
mod administration;
mod alter_configs;
mod api_versions;
pub mod config;
mod connections;
mod context;
mod controller_channel;
mod controller_listener;
mod controller_registration;
mod delete_records;
mod deletion;
mod describe_cluster;
mod describe_topic_partitions;
mod fetch;
mod fetch_sessions;
mod find_coordinator;
mod init_producer_id;
mod lifecycle;
mod list_offsets;
mod log_dirs;
mod metadata;
mod offset_for_leader_epoch;
mod partition;
mod partitions;
mod peers;
mod produce;
mod purgatory;
mod replication;
mod running;
mod server;
mod serving;
mod startup;
mod state;

pub use config::{ConfigError, Listener, ProcessRoles, ServerConfig};
pub use server::Server;
pub use state::{BatchState, PartitionEnds, PartitionState, SegmentState, ServerState, TopicState};

use serving::Broker;
