//! The native shell: real sockets, files, clocks and processes.
//!
//! The only module that uses tokio and the operating system. The determinism rules do not apply here.
//!
//! - `shell` drives one node, and `file_disk` is its storage. `power_cut` tracks what a power cut would lose.
//! - `nodes` runs nodes as child processes, and `proxy` injects faults between them.
//! - `client` wraps our clients for Rust programs, and `probe` sends single requests to a cluster.
//! - [`experiment`] reads experiment files, and `run_mode` runs an experiment in real time.
//! - `cli` is the command line, and `lab` is the server of `steplog lab`.
//! - `server_settings` loads a server's configuration, `quorum_discovery` completes it, and `logging` writes its log.
//! - `simulation` runs random workloads under random faults, and [`testing`] runs a cluster inside a test.
//! - `os` holds what differs between Unix and Windows.

#![allow(clippy::disallowed_types, clippy::disallowed_methods)]

#[doc(hidden)]
pub mod cli;
#[doc(hidden)]
pub mod client;
pub mod experiment;
#[doc(hidden)]
pub mod file_disk;
pub(crate) mod java_library;
mod lab;
mod listener;
mod logging;
mod nodes;
mod os;
pub(crate) mod power_cut;
mod probe;
mod proxy;
mod quorum_discovery;
#[doc(hidden)]
pub mod run_mode;
mod server_disk;
#[doc(hidden)]
pub mod server_settings;
#[doc(hidden)]
pub mod shell;
#[doc(hidden)]
pub mod simulation;
pub mod testing;
mod text;
mod user_file;

#[doc(hidden)]
pub use self::run_mode as place;

/// A runtime on the calling thread, with sockets, timers and signals.
fn runtime() -> std::io::Result<tokio::runtime::Runtime> {
    tokio::runtime::Builder::new_current_thread().enable_all().build()
}

/// Seeds the ids and jitter of a node. It must differ between nodes; nothing secret depends on it.
fn random_seed() -> u64 {
    use std::hash::{BuildHasher, Hasher};
    std::collections::hash_map::RandomState::new().build_hasher().finish()
}
