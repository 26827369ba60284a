//! A process whose connections to the brokers mirror the host's sockets. It copies bytes and does not parse them.

use bytes::Bytes;

use crate::disk::Slice;
use crate::node::{Address, At, CloseReason, ConnId, ConnectToken, Effect, EffectKind, Input, OpenedBy, Outbox};
use crate::ordered::BTreeMap;

/// Chosen by the host, and never used twice.
pub type SocketId = u64;

/// What happened at one of the host's sockets. Inputs for a closed socket are ignored.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum SocketInput {
    Open {
        broker: i32,
    },
    Data(Bytes),
    /// Whether the host's send buffer is full.
    Paused(bool),
    Close,
}

#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum SocketEvent {
    Data(Bytes),
    /// The connection's send buffer has taken this many bytes in all.
    Forwarded(u64),
    Closed(CloseReason),
}

#[derive(Clone)]
enum Socket {
    /// Holds the inputs that arrive during the handshake.
    Connecting(Vec<SocketInput>),
    Open(ConnId),
}

#[derive(Clone, Default)]
pub(super) struct Gateway {
    brokers: BTreeMap<i32, Address>,
    sockets: BTreeMap<SocketId, Socket>,
    socket_of: BTreeMap<ConnId, SocketId>,
    /// Handled at the next command: a node emits effects only while it handles an input.
    inputs: Vec<(SocketId, SocketInput)>,
    events: Vec<(SocketId, SocketEvent)>,
}

impl Gateway {
    pub fn new(brokers: BTreeMap<i32, Address>) -> Gateway {
        Gateway { brokers, ..Gateway::default() }
    }

    pub fn push(&mut self, socket: SocketId, input: SocketInput) {
        self.inputs.push((socket, input));
    }

    pub fn take_events(&mut self) -> impl Iterator<Item = (SocketId, SocketEvent)> {
        self.events.drain(..)
    }

    pub fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>) {
        let out = &mut Outbox::new(at, out);
        match input {
            Input::Command(..) => {
                for (socket, input) in std::mem::take(&mut self.inputs) {
                    self.forward(socket, input, out);
                }
            }
            Input::Opened { conn, by: OpenedBy::Connect(ConnectToken(socket)), .. } => {
                self.socket_of.insert(conn, socket);
                if let Some(Socket::Connecting(held)) = self.sockets.insert(socket, Socket::Open(conn)) {
                    held.into_iter().for_each(|input| self.forward(socket, input, out));
                }
            }
            Input::ConnectFailed { token: ConnectToken(socket), why } => self.closed(socket, why),
            Input::Bytes { conn, bytes } => self.report(conn, SocketEvent::Data(bytes)),
            Input::Written { conn, up_to } => self.report(conn, SocketEvent::Forwarded(up_to)),
            Input::Closed { conn, why } => {
                if let Some(socket) = self.socket_of.remove(&conn) {
                    self.closed(socket, why);
                }
            }
            _ => {}
        }
    }

    fn forward(&mut self, socket: SocketId, input: SocketInput, out: &mut Outbox<'_>) {
        match (self.sockets.get_mut(&socket), input) {
            (None, SocketInput::Open { broker }) => {
                let Some(address) = self.brokers.get(&broker).cloned() else {
                    return self.closed(socket, CloseReason::Unreachable);
                };
                self.sockets.insert(socket, Socket::Connecting(Vec::new()));
                out.emit(EffectKind::Connect { token: ConnectToken(socket), address });
            }
            (None, _) | (Some(_), SocketInput::Open { .. }) => {}
            (Some(Socket::Connecting(held)), input) => held.push(input),
            (Some(&mut Socket::Open(conn)), SocketInput::Data(bytes)) => {
                out.emit(EffectKind::Send { conn, chunks: vec![Slice::Bytes(bytes)] });
            }
            (Some(&mut Socket::Open(conn)), SocketInput::Paused(true)) => out.emit(EffectKind::PauseReads(conn)),
            (Some(&mut Socket::Open(conn)), SocketInput::Paused(false)) => out.emit(EffectKind::ResumeReads(conn)),
            (Some(&mut Socket::Open(conn)), SocketInput::Close) => {
                self.sockets.remove(&socket);
                self.socket_of.remove(&conn);
                out.emit(EffectKind::Close(conn));
            }
        }
    }

    fn report(&mut self, conn: ConnId, event: SocketEvent) {
        self.events.extend(self.socket_of.get(&conn).map(|socket| (*socket, event)));
    }

    fn closed(&mut self, socket: SocketId, why: CloseReason) {
        self.sockets.remove(&socket);
        self.events.push((socket, SocketEvent::Closed(why)));
    }
}
