//! The broker, the controller, the clients and the tools, as state machines without I/O.

pub(crate) mod broker;
pub(crate) mod client;
pub(crate) mod controller;
pub(crate) mod coordinator;
pub(crate) mod log;
pub(crate) mod metadata;
pub(crate) mod network;
pub(crate) mod raft;
pub(crate) mod server;
pub(crate) mod tools;
