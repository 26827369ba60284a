//! Represents a native node in the simulated network.
//!
//! A relay handles no request itself. It passes the bytes of simulated clients to the host as [`RealEffect`]s, and
//! gets the native node's responses back as [`RealInput`]s. It also polls the node for its topics and groups.

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::status::Status;
use crate::basics::ordered::BTreeMap;
use crate::kafka::server::Server;
use crate::protocol::disk::{MemoryDisk, Slice};
use crate::protocol::node::{
    Address, At, Command, ConnId, Duration, Effect, EffectKind, ExitReason, Input, Instant, ListenerId, Node, Note,
    OpenedBy, Outbox,
};
use crate::protocol::wire::frame::FrameSplitter;

/// The id of the connection on which the relay polls its broker's status. It is far above the world's connection ids,
/// which count from 0.
const STATUS_CONN: u64 = 1 << 50;
const STATUS_INTERVAL: Duration = Duration::from_ms(200);

/// What the host must do for a node. Addresses are those of the simulated network.
#[derive(Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(tag = "kind", rename_all = "camelCase")]
pub(crate) enum RealEffect {
    Start {
        #[cfg_attr(target_arch = "wasm32", tsify(type = "Record<string, string>"))]
        properties: BTreeMap<String, String>,
        /// The feature levels, each as `NAME=LEVEL`.
        features: Vec<String>,
        /// The listeners' addresses, by name.
        #[cfg_attr(target_arch = "wasm32", tsify(type = "Record<string, string>"))]
        listeners: BTreeMap<String, String>,
    },
    Signal {
        #[cfg_attr(target_arch = "wasm32", tsify(type = r#""SIGKILL" | "SIGTERM" | "SIGSTOP" | "SIGCONT""#))]
        signal: &'static str,
    },
    Connect {
        conn: u64,
        address: String,
    },
    Send {
        conn: u64,
        #[cfg_attr(target_arch = "wasm32", tsify(type = "Uint8Array"))]
        bytes: Bytes,
    },
    Close {
        conn: u64,
    },
}

/// What the host has seen of a node's current run.
#[derive(Clone, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub enum RealInput {
    /// The node has started, and accepts connections.
    Ready,
    /// The node's process has exited with this code.
    Exited(i32),
    /// The node has sent these bytes on the connection with this id.
    Received(u64, #[cfg_attr(target_arch = "wasm32", tsify(type = "Uint8Array"))] Bytes),
    /// The connection with this id has closed.
    Closed(u64),
}

#[derive(Clone)]
pub(in crate::lab::simulation) struct Relay {
    /// A server that never starts. The console reads its settings, and on its disk a copy of the node's files.
    pub server: Server<MemoryDisk>,
    pub status: Status,
    /// The host's inputs, which the next command handles.
    pub inputs: Vec<RealInput>,
    pub effects: Vec<RealEffect>,
    /// Splits each connection's responses, because a fault on a frame needs each response in a write of its own.
    responses: BTreeMap<u64, FrameSplitter>,
    /// When to request the broker's status next. It is `None` until the node is ready, and for a dedicated controller.
    next_status: Option<Instant>,
}

impl Relay {
    pub(crate) fn new(server: Server<MemoryDisk>) -> Relay {
        Relay {
            server,
            status: Status::default(),
            inputs: Vec::new(),
            effects: Vec::new(),
            responses: BTreeMap::new(),
            next_status: None,
        }
    }

    /// The name and the address of each listener. A broker's listener comes first.
    pub(crate) fn listeners(&self) -> impl Iterator<Item = (&String, &Address)> {
        let config = self.server.config();
        config
            .listeners
            .iter()
            .chain(&config.controller_listeners)
            .map(|listener| (&listener.name, &listener.address))
    }

    fn connect(&mut self, conn: u64, ListenerId(index): ListenerId) {
        let Some((_, address)) = self.listeners().nth(index as usize) else { return };
        let address = address.to_string();
        self.responses.insert(conn, FrameSplitter::new(i32::MAX));
        self.effects.push(RealEffect::Connect { conn, address });
    }

    fn request_status(&mut self, now: Instant) {
        if !self.responses.contains_key(&STATUS_CONN) {
            // The first listener is the broker's.
            self.connect(STATUS_CONN, ListenerId(0));
        }
        self.effects
            .extend(Status::requests().map(|bytes| RealEffect::Send { conn: STATUS_CONN, bytes }));
        self.next_status = Some(now + STATUS_INTERVAL);
    }

    fn receive(&mut self, conn: u64, bytes: Bytes, out: &mut Outbox<'_>) {
        let Some(responses) = self.responses.get_mut(&conn) else { return };
        responses.push(bytes);
        while let Ok(Some(frame)) = responses.next_with_prefix() {
            match conn {
                STATUS_CONN => self.status.update(&frame),
                _ => out.emit(EffectKind::Send { conn: ConnId(conn), chunks: vec![Slice::Bytes(frame)] }),
            }
        }
    }

    fn forward(&mut self, input: RealInput, out: &mut Outbox<'_>) {
        match input {
            RealInput::Ready => {
                for (index, (_, address)) in (0..).zip(self.listeners()) {
                    out.emit(EffectKind::Listen { listener: ListenerId(index), address: address.clone() });
                }
                // The relay does not know the native broker's epoch.
                out.note(Note::Serving { broker_epoch: -1 });
                let is_broker = self.server.config().process_roles.broker;
                self.next_status = is_broker.then_some(out.at().now.mono);
            }
            RealInput::Exited(code) => out.emit(EffectKind::Exit { code, why: ExitReason::Shutdown }),
            RealInput::Received(conn, bytes) => self.receive(conn, bytes, out),
            RealInput::Closed(conn) => {
                if self.responses.remove(&conn).is_some() && conn != STATUS_CONN {
                    out.emit(EffectKind::Close(ConnId(conn)));
                }
            }
        }
    }
}

impl Node for Relay {
    fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>) {
        match input {
            Input::Command(_, Command::Shutdown) => self.effects.push(RealEffect::Signal { signal: "SIGTERM" }),
            Input::Command(..) => {
                for input in std::mem::take(&mut self.inputs) {
                    self.forward(input, &mut Outbox::new(at, out));
                }
            }
            Input::Opened { conn, by: OpenedBy::Listener(listener), .. } => self.connect(conn.0, listener),
            Input::Bytes { conn, bytes } => self.effects.push(RealEffect::Send { conn: conn.0, bytes }),
            Input::Closed { conn, .. } => {
                self.responses.remove(&conn.0);
                self.effects.push(RealEffect::Close { conn: conn.0 });
            }
            Input::Tick => self.request_status(at.now.mono),
            _ => {}
        }
    }

    fn next_timeout(&self) -> Option<Instant> {
        self.next_status
    }
}
