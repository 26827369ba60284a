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
//! # What is documented
//!
//! | Module | Use |
//! |---|---|
//! | [`testing`] | A cluster in a test |
//! | [`experiment`], [`native::experiment`], [`sim`] | Read an experiment file, run it and check its facts |
//! | [`wire`], [`record`] | Encode and decode Kafka's messages and record batches |
//! | [`node`], [`server`], [`config`], [`disk`] | Drive a server from a shell of your own |
//!
//! Other public items are hidden. They keep working, but gain nothing new.

#![forbid(unsafe_code)]
#![warn(clippy::iter_over_hash_type)]

#[doc(hidden)]
#[path = "kafka/broker/mod.rs"]
pub mod broker;
#[path = "presentation/checker/mod.rs"]
mod checker;
#[doc(hidden)]
#[path = "kafka/client/mod.rs"]
pub mod client;
#[cfg(not(target_arch = "wasm32"))]
#[doc(hidden)]
#[path = "protocol/codecs/mod.rs"]
pub mod codecs;
#[path = "presentation/commands/mod.rs"]
mod commands;
#[cfg(any(test, all(target_arch = "wasm32", feature = "compact-maps")))]
#[doc(hidden)]
#[path = "basics/compact/mod.rs"]
pub mod compact;
mod compat;
#[path = "protocol/config/mod.rs"]
pub mod config;
#[path = "lab/console/mod.rs"]
mod console;
#[doc(hidden)]
#[path = "kafka/controller/mod.rs"]
pub mod controller;
#[path = "kafka/coordinator/mod.rs"]
mod coordinator;
#[path = "protocol/disk/mod.rs"]
pub mod disk;
#[doc(hidden)]
#[path = "lab/embedded/mod.rs"]
pub mod embedded;
#[path = "simulator/experiment/mod.rs"]
pub mod experiment;
#[doc(hidden)]
#[path = "lab/findings/mod.rs"]
pub mod findings;
#[path = "lab/gateway/mod.rs"]
mod gateway;
#[path = "presentation/history/mod.rs"]
mod history;
#[path = "simulator/intercept/mod.rs"]
mod intercept;
mod java;
#[path = "lab/simulation/mod.rs"]
mod lab;
#[doc(hidden)]
#[path = "kafka/log/mod.rs"]
pub mod log;
#[path = "basics/message.rs"]
mod message;
#[doc(hidden)]
#[path = "kafka/metadata/mod.rs"]
pub mod metadata;
#[cfg(not(target_arch = "wasm32"))]
pub mod native;
#[path = "kafka/network/mod.rs"]
mod network;
#[path = "protocol/node/mod.rs"]
pub mod node;
#[path = "basics/numbered.rs"]
mod numbered;
#[path = "basics/pasted.rs"]
mod pasted;
#[doc(hidden)]
#[path = "kafka/raft/mod.rs"]
pub mod raft;
#[path = "protocol/record/mod.rs"]
pub mod record;
#[path = "simulator/runner/mod.rs"]
mod runner;
#[path = "simulator/script/mod.rs"]
mod script;
#[path = "basics/scrollback.rs"]
mod scrollback;
#[path = "kafka/server/mod.rs"]
pub mod server;
#[path = "presentation/session/mod.rs"]
mod session;
#[path = "basics/sh/mod.rs"]
mod sh;
#[path = "simulator/sim/mod.rs"]
pub mod sim;
#[path = "basics/sorting.rs"]
mod sorting;
#[path = "basics/spelling.rs"]
mod spelling;
#[doc(hidden)]
#[path = "kafka/tools/mod.rs"]
pub mod tools;
#[doc(hidden)]
#[path = "presentation/view/mod.rs"]
pub mod view;
#[cfg(target_arch = "wasm32")]
#[doc(hidden)]
pub mod web;
#[path = "protocol/wire/mod.rs"]
pub mod wire;

#[doc(hidden)]
pub use crc32c as checksum;
#[cfg(not(target_arch = "wasm32"))]
#[doc(inline)]
pub use native::testing;
// Maps and sets with a deterministic iteration order.
#[cfg(all(target_arch = "wasm32", feature = "compact-maps"))]
#[doc(hidden)]
pub use compact as ordered;
#[cfg(not(all(target_arch = "wasm32", feature = "compact-maps")))]
#[doc(hidden)]
pub use std::collections as ordered;
#[cfg(target_arch = "wasm32")]
#[doc(hidden)]
pub use web::codecs;

// The Java library is embedded in native builds, and downloaded by the page.
#[cfg(not(target_arch = "wasm32"))]
use native::java_library;
#[cfg(target_arch = "wasm32")]
use web::java_library;

#[doc(hidden)]
pub use crate::compat::{small_crc32c, sorted};
