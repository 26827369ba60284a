// The tests run only natively, so for `wasm-pack test` the crate is empty. This attribute must precede the doc example.
#![cfg(not(all(target_arch = "wasm32", any(test, doctest))))]
//! A Kafka you can step through.
//!
//! Brokers, their controller and Kafka clients as state machines without I/O ([`node`]), driven by one of two
//! shells: the simulator ([`sim`]), which the web page runs, or [`native`], which serves real sockets and files.
//!
//! # A Kafka cluster in a test
//!
//! [`testing::Cluster`] runs brokers inside the test's process, on free loopback ports. Any Kafka client can connect to
//! [`bootstrap_servers`](testing::Cluster::bootstrap_servers).
//!
//! ```
//! use steplog::testing::Cluster;
//!
//! let mut cluster = Cluster::builder().brokers(3).topic("orders", 1).start()?;
//! cluster.produce("orders", 0, "before")?;
//!
//! let leader = cluster.leader("orders", 0)?;
//! cluster.kill(leader)?;
//! assert_ne!(cluster.leader("orders", 0)?, leader);
//!
//! cluster.produce("orders", 0, "after")?;
//! assert_eq!(cluster.consume("orders", 0)?.len(), 2);
//! # Ok::<(), steplog::testing::Error>(())
//! ```
//!
//! # The modules
//!
//! | Module | Use |
//! |---|---|
//! | [`testing`] | A cluster in a test |
//! | [`experiment`], [`native::experiment`], [`sim`] | Read an experiment file, run it and check its facts |
//! | [`client`], [`native::client`] | Produce and consume with our own clients |
//! | [`wire`], [`record`] | Encode and decode Kafka's messages and record batches |
//! | [`node`], [`server`], [`config`], [`disk`] | Drive a server from a shell of your own |

#![forbid(unsafe_code)]
#![warn(clippy::iter_over_hash_type)]
// The page's build lacks `native` and `internals`, so only the native build can tell what is unused.
#![cfg_attr(not(target_arch = "wasm32"), warn(unreachable_pub))]
#![cfg_attr(target_arch = "wasm32", allow(dead_code, unused_imports))]

// The layers, lowest first. ARCHITECTURE.md describes them.
mod basics;

mod protocol;

mod kafka;

mod java;

mod simulator;

mod lab;

mod presentation;

#[cfg(not(target_arch = "wasm32"))]
pub mod native;
#[cfg(target_arch = "wasm32")]
#[doc(hidden)]
#[warn(dead_code, unused_imports)]
#[allow(private_interfaces, reason = "its callers are in JavaScript, and get plain values")]
pub mod web;

#[doc(hidden)]
pub mod internals;

pub use basics::message::{Language, Message};
#[cfg(not(target_arch = "wasm32"))]
#[doc(inline)]
pub use native::testing;
pub use protocol::wire;

// Native builds embed the Java library and the codecs. The page downloads each when it needs it.
#[cfg(target_arch = "wasm32")]
use web::{codecs, java_library};
#[cfg(not(target_arch = "wasm32"))]
use {native::java_library, protocol::codecs};

/// Experiments as data: a cluster, its clients' programs, faults, and the expected facts.
///
/// An `experiment.toml` compiles to a [`Lesson`](experiment::Lesson), whose variants each hold an
/// [`Experiment`](experiment::Experiment). A [`Lab`](experiment::Lab) runs one in the simulator, and reports its facts.
///
/// ```
/// use steplog::experiment::{Lab, RunMode};
/// use steplog::sim::NoTrace;
///
/// let mut lab = Lab::new(steplog::native::experiment::find("hello")?.into(), None)?;
/// lab.warm_up(&mut NoTrace)?;
/// lab.run(None, &mut NoTrace);
/// assert!(lab.report(RunMode::Run, /* judged */ true).ok);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub mod experiment {
    pub use crate::lab::simulation::{Lab, WarmUpError};
    pub use crate::simulator::experiment::{
        BadConfig, Expected, Experiment, FactKind, Judged, Lesson, Report, RunMode, Text, UnknownChoice, Variant,
    };
    pub use crate::simulator::script::Measures;
}

/// The deterministic simulator. The same experiment, seed and actions give the same trace on every platform.
pub mod sim {
    pub use crate::simulator::sim::{NoTrace, Trace};
}

/// The interface between a node, which is a server or a client, and the shell that drives it.
///
/// A [`Node`](node::Node) owns no socket, clock, thread or source of randomness. The shell delivers one
/// [`Input`](node::Input) at a time, and executes the resulting [`Effect`](node::Effect)s in order.
pub mod node {
    pub use crate::protocol::node::{
        AcknowledgeType, Address, AdminCommand, At, CallId, Causes, CloseReason, ClusterMetadata, ClusterNode, Command,
        ConfigEntry, ConfigResource, ConnId, ConnectToken, ConsumerRecord, CreatedTopic, DeletionReason, Duration,
        Effect, EffectKind, EventId, Exception, ExitReason, FetchedBatch, FlushToken, GroupDescription, GroupListing,
        GroupMetadata, GroupState, Input, Instant, ListenerId, MemberDescription, NewTopic, Node, Note, Now,
        OffsetAndMetadata, OffsetAndTimestamp, OffsetSource, OpenedBy, PartitionInfo, PartitionState, ProducerRecord,
        QuorumState, RebalanceEvent, RecordMetadata, RemovalReason, ReplicaRead, Reply, Rng, SeekTo, SliceToken,
        SubscribeTo, TopicDescription, TopicPartition, TransactionCommand, TransactionDescription,
    };
}

/// Kafka's producer and consumer, as a [`Node`](node::Node). `native::client` runs one over TCP.
pub mod client {
    pub use crate::kafka::client::{Client, ConsumerConfig, ProducerConfig};
}

/// One Kafka server process as a [`Node`](node::Node): a broker, a controller, or both.
pub mod server {
    pub use crate::kafka::server::Server;
}

/// A server's configuration: Kafka's `server.properties`, parsed and validated.
pub mod config {
    pub use crate::protocol::config::{ConfigError, Listener, ProcessRoles, ServerConfig};
}

/// The storage interface: named files in directories, behind the [`Disk`](disk::Disk) trait.
///
/// Appending and reading are synchronous, because they go through the page cache. An fsync is an effect that completes
/// later.
pub mod disk {
    pub use crate::protocol::disk::{
        Disk, DiskError, FileId, FileRange, MemoryDisk, RangeSource, Slice, is_blank, read_file,
    };
}

/// Record batches, magic 2: the bytes that producers send, brokers store and consumers fetch.
pub mod record {
    pub use crate::protocol::record::{
        Batch, BatchBuilder, BatchError, Batches, Codec, Compression, CompressionRatio, CompressionType,
        ControlRecordType, EndTransactionMarker, HeaderRef, Headers, LOG_OVERHEAD, MAGIC_VALUE_V2, MIN_RECORD_OVERHEAD,
        NO_PARTITION_LEADER_EPOCH, NO_PRODUCER_EPOCH, NO_PRODUCER_ID, NO_SEQUENCE, NO_TIMESTAMP, ProducerIdentity,
        RECORD_BATCH_OVERHEAD, Record, RecordError, Records, Refused, TimestampType, add_to_sequence,
        decompressed_bytes_max, end_transaction_marker_batch, one_record_size_upper_bound, put_uvarint, put_varlong,
        read_uvarint, read_varint, read_varlong, record_size, size_of_varint, size_of_varlong, without_last_batches,
    };
}
