//! A Kafka you can step.
//!
//! Brokers, their controller and Kafka clients as state machines without I/O ([`node`]), driven by one of two
//! shells: the simulator ([`sim`]), which the web page runs, or [`native`], which serves real sockets and files.
//!
//! A module imports only from those before it: `disk`, `record`, `wire`, `node`, `config`, `log`, `metadata`, `raft`,
//! `controller`, `coordinator`, `network`, `broker`, `server`, `client`, `sim`, `experiment`, `view`, `web`, `native`.

#![forbid(unsafe_code)]
#![warn(clippy::iter_over_hash_type)]
// The reader wasm omits `view` and `web`, and so the users of some internal items.
#![cfg_attr(all(target_arch = "wasm32", feature = "reader"), allow(dead_code, unused_imports))]

pub mod broker;
pub mod client;
pub mod config;
pub mod controller;
mod coordinator;
pub mod disk;
pub mod experiment;
pub mod log;
pub mod metadata;
#[cfg(not(target_arch = "wasm32"))]
pub mod native;
mod network;
pub mod node;
pub mod raft;
pub mod record;
pub mod server;
pub mod sim;
#[doc(hidden)]
pub mod sorted;
#[cfg(not(all(target_arch = "wasm32", feature = "reader")))]
pub mod view;
#[cfg(all(target_arch = "wasm32", not(feature = "reader")))]
pub mod web;
#[cfg(all(target_arch = "wasm32", feature = "reader"))]
mod web_reader;
pub mod wire;

// What packs and unpacks: natively a crate that is linked, in the page a wasm of its own.
pub use crc32c as checksum;
/// Maps and sets with a deterministic iteration order.
pub use std::collections as ordered;
#[cfg(any(not(target_arch = "wasm32"), feature = "reader"))]
pub use steplog_codecs as codecs;
#[cfg(all(target_arch = "wasm32", not(feature = "reader")))]
pub use web::codecs;

#[doc(hidden)]
pub mod small_crc32c {
    pub use crc32c::{crc32c, crc32c_append};
}
