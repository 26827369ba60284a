//! Tests of single components through their public API, without the simulator or sockets.

#![cfg(not(target_arch = "wasm32"))]

mod broker;
mod catalogs;
mod client;
mod dump_log;
mod fuzz;
mod layout;
mod log;
mod quorum;
mod sessions;
#[path = "../support/mod.rs"]
mod support;
mod wire;
