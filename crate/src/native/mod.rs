//! The native shell: real sockets, files, clocks and processes.
//!
//! The only module that uses tokio and the operating system. The determinism rules do not apply here.
//!
//! - `shell` drives one node, and `file_disk` is its storage. `power_cut` tracks what a power cut would lose.
//! - `nodes` runs nodes as child processes, and `proxy` injects faults between them.
//! - `client` wraps our clients for Rust programs, and `probe` sends single requests to a cluster.
//! - [`experiment`] reads experiment files, and `run_mode` runs an experiment in real time.
//! - `cli` is the command line.
//! - `server_settings` loads a server's configuration, `quorum_discovery` completes it, and `logging` writes its log.
//! - `simulation` runs random workloads under random faults, and [`testing`] runs a cluster inside a test.
//! - `os` holds what differs between Unix and Windows.

#![allow(clippy::disallowed_types, clippy::disallowed_methods)]

#[doc(hidden)]
pub mod cli;
pub mod client;
pub mod experiment;
pub(crate) mod file_disk;
pub(crate) mod java_library;
mod listener;
mod logging;
mod nodes;
mod os;
pub(crate) mod power_cut;
mod probe;
mod proxy;
mod quorum_discovery;
pub(crate) mod run_mode;
mod server_disk;
pub(crate) mod server_settings;
pub(crate) mod shell;
pub(crate) mod simulation;
pub mod testing;
mod text;
mod user_file;

/// A runtime on the calling thread, with sockets, timers and signals.
fn runtime() -> std::io::Result<tokio::runtime::Runtime> {
    tokio::runtime::Builder::new_current_thread().enable_all().build()
}

/// Seeds the ids and jitter of a node. It must differ between nodes; nothing secret depends on it.
fn random_seed() -> u64 {
    use std::hash::{BuildHasher, Hasher};
    std::collections::hash_map::RandomState::new().build_hasher().finish()
}
