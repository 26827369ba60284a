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
pub mod broker;
mod checker;
#[doc(hidden)]
pub mod client;
#[cfg(not(target_arch = "wasm32"))]
#[doc(hidden)]
pub mod codecs;
mod commands;
#[cfg(any(test, all(target_arch = "wasm32", feature = "compact-maps")))]
#[doc(hidden)]
pub mod compact;
mod compat;
pub mod config;
mod console;
#[doc(hidden)]
pub mod controller;
mod coordinator;
pub mod disk;
#[doc(hidden)]
pub mod embedded;
pub mod experiment;
#[doc(hidden)]
pub mod findings;
mod gateway;
mod history;
mod intercept;
mod java;
mod lab;
#[doc(hidden)]
pub mod log;
mod message;
#[doc(hidden)]
pub mod metadata;
#[cfg(not(target_arch = "wasm32"))]
pub mod native;
mod network;
pub mod node;
mod numbered;
mod pasted;
#[doc(hidden)]
pub mod raft;
pub mod record;
mod runner;
mod script;
mod scrollback;
pub mod server;
mod session;
mod sh;
pub mod sim;
mod sorting;
mod spelling;
#[doc(hidden)]
pub mod tools;
#[doc(hidden)]
pub mod view;
#[cfg(target_arch = "wasm32")]
#[doc(hidden)]
pub mod web;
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
