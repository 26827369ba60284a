//! The gateway: a simulated process through which real clients reach the simulated brokers. The views show it as a real
//! client.
//!
//! The *host* is the program that runs the simulation, and owns the real clients' *sockets*. For each socket, the
//! gateway has one simulated connection (`conn`) to a broker.
//!
//! ```text
//! real client <-- socket --> host --- GatewayInput ---> gateway <-- conn --> broker
//!                                 <--- SocketEvent ----
//! ```
//!
//! The gateway's [`FrameObserver`] sees every frame, and derives what the clients do. A request can come with a fault's
//! [`Action`]. A node cannot inject a fault, so the gateway leaves that to the lab, which owns the simulation.

use std::collections::VecDeque;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::basics::ordered::BTreeMap;
use crate::kafka::network::socket_limits::SMALL_BYTES_MAX;
use crate::lab::gateway::real_client::FrameObserver;
use crate::protocol::disk::Slice;
use crate::protocol::node::{
    Address, At, CallId, CloseReason, ConnId, ConnectToken, Effect, EffectKind, Input, Instant, ListenerId, Node,
    OpenedBy, Outbox, Reply, SliceToken,
};
use crate::protocol::wire::RequestFrame;
use crate::protocol::wire::frame::without_prefix;
use crate::simulator::intercept::Action;
use crate::simulator::sim::FrameId;

/// A broker's second listener, which only gateways connect to.
pub(crate) const GATEWAY_LISTENER: ListenerId = ListenerId(1);

/// Once a gateway has given the host more response bytes than this, it stops reading the connection until
/// [`GatewayInput::Resume`].
pub(crate) const UNREAD_BYTES_MAX: u64 = SMALL_BYTES_MAX as u64;

pub(crate) fn gateway_address(broker: i32) -> Address {
    Address { host: format!("broker-{broker}"), port: 9094 }
}

/// Identifies a socket. The host chooses it, and never uses it twice.
pub(crate) type SocketId = u64;

#[derive(Clone, Serialize, Deserialize)]
pub(crate) enum GatewayInput {
    Open {
        broker: i32,
    },
    /// One frame with its size prefix, and the fault that it has matched.
    Request(Bytes, Option<Action>),
    /// The host has written the responses to its socket.
    Resume,
    Close,
}

#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum SocketEvent {
    Data(Bytes),
    /// The cluster has taken this many of the socket's bytes in all.
    Forwarded(u64),
    /// The cluster has closed the connection, or has refused it.
    Closed(CloseReason),
}

/// The end of a connection that closed it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ClosedBy {
    Client,
    /// The broker or the network.
    Cluster,
}

#[derive(Clone)]
enum Socket {
    /// Holds the inputs that arrive during the handshake.
    Connecting(Vec<GatewayInput>),
    Open {
        conn: ConnId,
        /// The response bytes that were given to the host since it last resumed.
        unread_bytes: u64,
    },
}

/// A request that was just sent, and its fault.
#[derive(Clone)]
pub(crate) struct FaultedRequest {
    pub conn: ConnId,
    pub write: FrameId,
    pub correlation_id: i32,
    pub action: Action,
}

#[derive(Clone, Default)]
pub(crate) struct Gateway {
    sockets: BTreeMap<SocketId, Socket>,
    socket_of: BTreeMap<ConnId, SocketId>,
    /// The host's inputs. Each `Input::Command` or `Input::Slice` handles one of them, so that every request has an
    /// event of its own.
    inputs: VecDeque<(SocketId, GatewayInput)>,
    /// The events for the host. It is `None` in a replay, which has no sockets.
    events: Option<Vec<(SocketId, SocketEvent)>>,
    /// The faults that wait to be injected. A reply tells the lab to take them.
    faults: Vec<FaultedRequest>,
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

    pub(crate) fn take_faults(&mut self) -> Vec<FaultedRequest> {
        std::mem::take(&mut self.faults)
    }

    /// A socket's connection, and the bytes given to the host since it last resumed.
    pub(crate) fn connection(&self, socket: SocketId) -> Option<(ConnId, u64)> {
        let &Socket::Open { conn, unread_bytes } = self.sockets.get(&socket)? else { return None };
        Some((conn, unread_bytes))
    }

    fn forward(&mut self, socket: SocketId, input: GatewayInput, out: &mut Outbox<'_>) {
        match (self.sockets.get_mut(&socket), input) {
            (None, GatewayInput::Open { broker }) => {
                self.sockets.insert(socket, Socket::Connecting(Vec::new()));
                out.emit(EffectKind::Connect { token: ConnectToken(socket), address: gateway_address(broker) });
            }
            // The socket has been closed, or is opened twice.
            (None, _) | (Some(_), GatewayInput::Open { .. }) => {}
            (Some(Socket::Connecting(held)), input) => held.push(input),
            (Some(&mut Socket::Open { conn, .. }), GatewayInput::Request(frame, action)) => {
                self.send(conn, frame, action, out)
            }
            (Some(Socket::Open { conn, unread_bytes }), GatewayInput::Resume) => {
                *unread_bytes = 0;
                out.emit(EffectKind::ResumeReads(*conn));
            }
            (Some(&mut Socket::Open { conn, .. }), GatewayInput::Close) => {
                self.remove(conn, ClosedBy::Client, out);
                out.emit(EffectKind::Close(conn));
            }
        }
    }

    fn send(&mut self, conn: ConnId, frame: Bytes, action: Option<Action>, out: &mut Outbox<'_>) {
        // The observer may have notes that must follow the send, such as the completion of a batch with `acks=0`.
        let after_send = self
            .observer
            .as_mut()
            .and_then(|observer| observer.on_request(conn, &frame, out));
        let write = FrameId { ordinal: out.at().event.ordinal, effect: out.next_index() };
        out.emit(EffectKind::Send { conn, chunks: vec![Slice::Bytes(frame.clone())] });
        for note in after_send.unwrap_or_default() {
            out.note(note);
        }

        if let Some(action) = action
            && let Ok(request) = RequestFrame::new(without_prefix(&frame))
        {
            self.faults
                .push(FaultedRequest { conn, write, correlation_id: request.correlation_id(), action });
            // No call waits for this reply. It only makes the lab call `take_faults`.
            out.emit(EffectKind::Reply(CallId::NONE, Reply::Returned));
        }
    }

    fn receive(&mut self, conn: ConnId, frame: Bytes, out: &mut Outbox<'_>) {
        if let Some(observer) = &mut self.observer {
            observer.on_response(conn, &frame, out);
        }

        let socket = self.socket_of.get(&conn).copied();
        if let Some(Socket::Open { unread_bytes, .. }) = socket.and_then(|socket| self.sockets.get_mut(&socket)) {
            *unread_bytes += frame.len() as u64;
            if *unread_bytes > UNREAD_BYTES_MAX {
                out.emit(EffectKind::PauseReads(conn));
            }
        }
        self.report(socket, SocketEvent::Data(frame));
    }

    /// Queues an event for the host. Nothing is queued in a replay, or if the socket is no longer known.
    fn report(&mut self, socket: Option<SocketId>, event: SocketEvent) {
        if let Some(events) = &mut self.events
            && let Some(socket) = socket
        {
            events.push((socket, event));
        }
    }

    fn open(&mut self, socket: SocketId, conn: ConnId, broker: String, out: &mut Outbox<'_>) {
        self.socket_of.insert(conn, socket);
        if let Some(observer) = &mut self.observer {
            observer.on_open(conn, broker);
        }

        // The inputs that were held during the handshake go before all later ones. Each `Slice` effect requests one
        // more event, in which one of them is handled.
        let previous = self.sockets.insert(socket, Socket::Open { conn, unread_bytes: 0 });
        if let Some(Socket::Connecting(held)) = previous {
            for input in held.into_iter().rev() {
                self.inputs.push_front((socket, input));
                out.emit(EffectKind::Slice(SliceToken(socket)));
            }
        }
    }

    /// Forgets a connection, and returns its socket.
    fn remove(&mut self, conn: ConnId, closed_by: ClosedBy, out: &mut Outbox<'_>) -> Option<SocketId> {
        if let Some(observer) = &mut self.observer {
            observer.on_close(conn, closed_by, out);
        }

        let socket = self.socket_of.remove(&conn)?;
        self.sockets.remove(&socket);
        Some(socket)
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
                self.open(socket, conn, peer.host, out);
            }
            Input::ConnectFailed { token: ConnectToken(socket), why } => {
                self.sockets.remove(&socket);
                self.report(Some(socket), SocketEvent::Closed(why));
            }
            Input::Bytes { conn, bytes } => self.receive(conn, bytes, out),
            Input::Written { conn, up_to } => {
                self.report(self.socket_of.get(&conn).copied(), SocketEvent::Forwarded(up_to));
            }
            Input::Closed { conn, why } => {
                let socket = self.remove(conn, ClosedBy::Cluster, out);
                self.report(socket, SocketEvent::Closed(why));
            }
            Input::Tick => {
                if let Some(observer) = &mut self.observer {
                    observer.sends.expire(out);
                }
            }
            _ => {}
        }
    }

    fn next_timeout(&self) -> Option<Instant> {
        self.observer.as_ref()?.sends.next_expiry()
    }
}
