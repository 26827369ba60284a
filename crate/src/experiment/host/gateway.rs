//! A process whose connections to the brokers mirror the host's sockets. In the picture, it stands for a real client.

use std::collections::VecDeque;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::disk::Slice;
use crate::experiment::real_client::FrameObserver;
use crate::node::{
    Address, At, CallId, CloseReason, ConnId, ConnectToken, Effect, EffectKind, Input, Instant, ListenerId, Node,
    OpenedBy, Outbox, Reply, SliceToken,
};
use crate::ordered::BTreeMap;
use crate::sim::{Fault, FrameAction, WriteId};

/// A broker's second listener, which only gateways connect to.
pub(crate) const GATEWAY_LISTENER: ListenerId = ListenerId(1);

pub(crate) fn gateway_address(broker: i32) -> Address {
    Address { host: format!("broker-{broker}"), port: 9094 }
}

/// Chosen by the host, and never used twice.
pub type SocketId = u64;

#[derive(Clone, Serialize, Deserialize)]
pub(crate) enum GatewayInput {
    Open {
        broker: i32,
    },
    /// One frame with its size prefix, and the fault that it has matched.
    Request(Bytes, Option<FrameAction>),
    Paused(bool),
    Close,
}

#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum SocketEvent {
    Data(Bytes),
    /// The cluster has taken this many of the socket's bytes in all.
    Forwarded(u64),
    Closed(CloseReason),
}

#[derive(Clone)]
enum Socket {
    /// Holds the inputs that arrive during the handshake.
    Connecting(Vec<GatewayInput>),
    Open(ConnId),
}

#[derive(Clone, Default)]
pub(crate) struct Gateway {
    sockets: BTreeMap<SocketId, Socket>,
    socket_of: BTreeMap<ConnId, SocketId>,
    /// Each command or slice handles one, so that every request has an event of its own.
    inputs: VecDeque<(SocketId, GatewayInput)>,
    /// `None` in a replay, which has no sockets.
    events: Option<Vec<(SocketId, SocketEvent)>>,
    /// Of the frames that were just sent. A reply tells the lab to inject them.
    faults: Vec<Fault>,
    pub(crate) observer: Option<FrameObserver>,
}

impl Gateway {
    pub(crate) fn new(client_id: Option<String>, has_sockets: bool) -> Gateway {
        let observer = client_id.map(FrameObserver::new);
        Gateway { observer, events: has_sockets.then(Vec::new), ..Gateway::default() }
    }

    pub(crate) fn push(&mut self, socket: SocketId, input: GatewayInput) {
        self.inputs.push_back((socket, input));
    }

    pub(crate) fn take_events(&mut self) -> Vec<(SocketId, SocketEvent)> {
        self.events.as_mut().map(std::mem::take).unwrap_or_default()
    }

    pub(crate) fn take_faults(&mut self) -> Vec<Fault> {
        std::mem::take(&mut self.faults)
    }

    fn forward(&mut self, socket: SocketId, input: GatewayInput, out: &mut Outbox<'_>) {
        match (self.sockets.get_mut(&socket), input) {
            (None, GatewayInput::Open { broker }) => {
                self.sockets.insert(socket, Socket::Connecting(Vec::new()));
                out.emit(EffectKind::Connect { token: ConnectToken(socket), address: gateway_address(broker) });
            }
            (None, _) | (Some(_), GatewayInput::Open { .. }) => {}
            (Some(Socket::Connecting(held)), input) => held.push(input),
            (Some(&mut Socket::Open(conn)), GatewayInput::Request(frame, action)) => {
                self.send(conn, frame, action, out)
            }
            (Some(&mut Socket::Open(conn)), GatewayInput::Paused(true)) => out.emit(EffectKind::PauseReads(conn)),
            (Some(&mut Socket::Open(conn)), GatewayInput::Paused(false)) => out.emit(EffectKind::ResumeReads(conn)),
            (Some(&mut Socket::Open(conn)), GatewayInput::Close) => {
                self.remove(conn, true, out);
                out.emit(EffectKind::Close(conn));
            }
        }
    }

    fn send(&mut self, conn: ConnId, frame: Bytes, action: Option<FrameAction>, out: &mut Outbox<'_>) {
        let after_send = self.observer.as_mut().and_then(|observer| observer.on_request(conn, &frame, out));
        let write = WriteId { ordinal: out.at().event.ordinal, effect: out.next_index() };
        out.emit(EffectKind::Send { conn, chunks: vec![Slice::Bytes(frame)] });
        after_send.into_iter().flatten().for_each(|note| out.note(note));
        if let Some(action) = action {
            self.faults.push(Fault::Frame { write, action });
            out.emit(EffectKind::Reply(CallId::NONE, Reply::Returned));
        }
    }

    fn report(&mut self, socket: Option<SocketId>, event: SocketEvent) {
        if let Some((events, socket)) = self.events.as_mut().zip(socket) {
            events.push((socket, event));
        }
    }

    fn remove(&mut self, conn: ConnId, is_closed_by_client: bool, out: &mut Outbox<'_>) -> Option<SocketId> {
        if let Some(observer) = &mut self.observer {
            observer.on_close(conn, is_closed_by_client, out);
        }
        self.socket_of.remove(&conn).inspect(|socket| _ = self.sockets.remove(socket))
    }
}

impl Node for Gateway {
    fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>) {
        let out = &mut Outbox::new(at, out);
        match input {
            Input::Command(..) | Input::Slice(_) => {
                if let Some((socket, input)) = self.inputs.pop_front() {
                    self.forward(socket, input, out);
                }
            }
            Input::Opened { conn, by: OpenedBy::Connect(ConnectToken(socket)), peer } => {
                self.socket_of.insert(conn, socket);
                if let Some(observer) = &mut self.observer {
                    observer.on_open(conn, peer.host);
                }
                if let Some(Socket::Connecting(held)) = self.sockets.insert(socket, Socket::Open(conn)) {
                    for input in held.into_iter().rev() {
                        self.inputs.push_front((socket, input));
                        out.emit(EffectKind::Slice(SliceToken(socket)));
                    }
                }
            }
            Input::ConnectFailed { token: ConnectToken(socket), why } => {
                self.sockets.remove(&socket);
                self.report(Some(socket), SocketEvent::Closed(why));
            }
            Input::Bytes { conn, bytes } => {
                if let Some(observer) = &mut self.observer {
                    observer.on_response(conn, &bytes, out);
                }
                self.report(self.socket_of.get(&conn).copied(), SocketEvent::Data(bytes));
            }
            Input::Written { conn, up_to } => {
                self.report(self.socket_of.get(&conn).copied(), SocketEvent::Forwarded(up_to));
            }
            Input::Closed { conn, why } => {
                let socket = self.remove(conn, false, out);
                self.report(socket, SocketEvent::Closed(why));
            }
            Input::Tick => self.observer.iter_mut().for_each(|observer| observer.sends.expire(out)),
            _ => {}
        }
    }

    fn next_timeout(&self) -> Option<Instant> {
        self.observer.as_ref()?.sends.next_expiry
    }
}
