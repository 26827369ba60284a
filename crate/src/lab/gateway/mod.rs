//! Connects a simulated cluster to its host, the program that embeds it and owns the sockets of real Kafka clients.
//!
//! A gateway is the simulated process that carries those clients' requests. Every change that the host makes is a
//! [`HostInput`], and a journal of those lets the page replay the run.

mod addresses;
mod journal;
mod process;
pub(crate) mod real_client;

use serde::{Deserialize, Serialize};

#[cfg(not(target_arch = "wasm32"))]
pub(crate) use self::addresses::LOOPBACK;
pub(crate) use self::addresses::{AddressOptions, ClientAddresses};
pub(crate) use self::journal::{Cursor, Entry, EntryKind, Journal, SharedJournal};
pub use self::process::SocketEvent;
pub(crate) use self::process::{GATEWAY_LISTENER, Gateway, GatewayInput, SocketId, UNREAD_BYTES_MAX, gateway_address};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{Address, CallId, Command};
use crate::simulator::script::Client;
use crate::simulator::sim::ProcessId;

/// Every way in which a host changes its cluster.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) enum HostInput {
    /// Makes the wall clock jump, as if the cluster had been created at this time.
    StartTime(i64),
    /// Schedules a wake-up, which completes this call.
    Wake(CallId),
    /// Starts a simulated client for the host, in the next new process or in that of a removed client.
    AddClient(ProcessId, Client),
    RemoveClient(ProcessId),
    Call(ProcessId, CallId, Command),
    /// A [`crate::simulator::experiment::Control`] as JSON, because postcard cannot read a tagged enum.
    Control(String),
    /// The addresses that real clients are given for the brokers, by id.
    Advertise(BTreeMap<i32, Address>),
    /// Starts a gateway in the next new process. With a `client.id`, it observes the frames.
    AddGateway(Option<String>),
    Socket(ProcessId, SocketId, GatewayInput),
    /// Resets the connection of a socket, before the next event.
    Reset(ProcessId, SocketId),
}
