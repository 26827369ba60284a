//! Handles the host's sockets, on which real clients connect.
//!
//! It splits their bytes into requests, matches those against the injected faults, and hands them to a *gateway*: a
//! simulated process that sends them to the brokers. The gateway's responses go back to the host as events.
//!
//! Both directions have flow control:
//!
//! - **Requests.** [`SocketEvent::Forwarded`] tells the host how many bytes the cluster has taken, so that it reads
//!   more. A large request is read only once it has a *reservation* of memory (see `limits`).
//! - **Responses.** A gateway pauses after it has given the host more than [`UNREAD_BYTES_MAX`] for one socket. The
//!   next [`Cluster::run`] resumes it, unless the host has reported that the socket's send buffer is full.

use bytes::Bytes;

use super::{BrokerState, CONTROLLER, Cluster, Event, SocketEvent, SocketId};
use crate::basics::message::Message;
use crate::lab::findings::FindingCause;
use crate::lab::gateway::real_client::shown_client_id;
use crate::lab::gateway::{Gateway, GatewayInput, HostInput, UNREAD_BYTES_MAX};
use crate::lab::simulation::Lab;
use crate::protocol::node::{CloseReason, Instant};
use crate::protocol::wire::frame::{FRAME_BYTES_MAX, FrameSplitter, without_prefix};
use crate::protocol::wire::{RequestFrame, Uuid};
use crate::simulator::intercept::{FaultStatus, LoggedRequest, RequestFault, RequestFilter};
use crate::simulator::sim::ProcessId;

/// The most `client.id`s that get a gateway each. Further ones share a gateway, because a world cannot drop a process.
const CLIENT_IDS_MAX: usize = 100;
/// The name of the gateway that those further clients share.
const OTHER_CLIENTS: &str = "(other clients)";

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

/// A gateway, and the clients that use it.
pub(super) struct ClientGateway {
    /// The `client.id` of those clients. It is `None` for the gateway that all clients share without a recording.
    client_id: Option<String>,
    process: ProcessId,
}

pub(super) struct Socket {
    broker: i32,
    pub frames: FrameSplitter,
    /// The socket's gateway, which the `client.id` of its first request selects.
    pub gateway: Option<ProcessId>,
    /// How many of the socket's bytes the simulated connection has taken.
    written: u64,
    /// When the client last sent bytes.
    pub active_at: Instant,
    /// Whether memory is reserved for the partly received request.
    pub has_reservation: bool,
    /// The size of the responses given to the host since the gateway last resumed. Above [`UNREAD_BYTES_MAX`], the
    /// gateway pauses.
    unread_bytes: u64,
    /// When the host's send buffer became full. It is `None` while the buffer has room.
    pub full_since: Option<Instant>,
}

impl Socket {
    /// The event that tells the host how many bytes the cluster has taken, so that it reads more. The bytes of an
    /// incomplete request count as taken, except while that request waits for a reservation.
    pub(crate) fn forwarded(&self) -> SocketEvent {
        let incomplete = if self.awaits_reservation() { 0 } else { self.frames.buffered() as u64 };
        SocketEvent::Forwarded(self.written + incomplete)
    }
}

fn topic_name(lab: &Lab, id: Uuid) -> Option<String> {
    Some(lab.metadata()?.topic_by_id(id)?.name.clone())
}

impl Cluster {
    /// Adds a fault for the requests from the host's sockets, and returns its id.
    pub fn inject_request_fault(&mut self, fault: RequestFault) -> Result<u32, Message> {
        let brokers: Vec<i32> = self.broker_processes().map(|(id, _)| id).collect();
        let id = self.interceptor.inject(fault, &brokers)?;
        self.record_status(None);
        Ok(id)
    }

    pub fn cancel_request_fault(&mut self, id: u32) -> Result<(), Message> {
        // A fault also becomes inactive when it is used up. The page recognizes a cancellation by two statuses between
        // which the fault's hits did not change, so one is recorded before and one after.
        self.record_status(None);
        self.interceptor.cancel(id)?;
        self.record_status(None);
        Ok(())
    }

    pub fn faults(&self) -> Vec<FaultStatus> {
        self.interceptor.faults()
    }

    /// The newest requests from the host's sockets, oldest first.
    pub fn requests(&self, filter: &RequestFilter) -> Vec<LoggedRequest> {
        self.interceptor.requests(filter, &|id| topic_name(&self.lab, id))
    }

    /// How many requests of each API the host's sockets have sent, in the order in which the APIs first appeared.
    #[cfg(target_arch = "wasm32")]
    pub(crate) fn request_counts(&self) -> &[(crate::protocol::wire::ApiKey, u64)] {
        &self.interceptor.counts_by_api
    }

    #[cfg(target_arch = "wasm32")]
    pub(crate) fn socket_count(&self) -> usize {
        self.sockets.len()
    }

    pub fn socket_input(&mut self, socket: SocketId, input: SocketInput) {
        match input {
            SocketInput::Open { broker } => self.open(socket, broker),
            SocketInput::Data(bytes) => self.receive(socket, bytes),
            SocketInput::Paused(is_paused) => self.set_full(socket, is_paused),
            SocketInput::Close => self.close(socket),
        }
    }

    fn open(&mut self, id: SocketId, broker: i32) {
        if !self.broker_processes().any(|(known, _)| known == broker) {
            return self.reject(id, CloseReason::Unreachable);
        }
        if !self.make_room_for_socket() {
            return self.reject(id, CloseReason::Finished);
        }

        let active_at = self.now();
        let request_bytes_max = self
            .server(CONTROLLER)
            .map_or(FRAME_BYTES_MAX, |server| server.config().socket_request_max_bytes);
        self.sockets.entry(id).or_insert(Socket {
            broker,
            frames: FrameSplitter::new(request_bytes_max),
            gateway: None,
            written: 0,
            active_at,
            has_reservation: false,
            unread_bytes: 0,
            full_since: None,
        });
        // This closes the new socket again if its broker is down.
        self.close_unused_sockets(CloseReason::Refused);
    }

    fn set_full(&mut self, id: SocketId, is_full: bool) {
        let now = self.now();
        let Some(socket) = self.sockets.get_mut(&id) else { return };
        if is_full {
            socket.full_since.get_or_insert(now);
        } else {
            socket.full_since = None;
        }
        // The socket is listed in either case. `resume_sockets` skips it while its buffer is full.
        self.resumable.push(id);
    }

    /// Resumes the gateway of each socket that paused it with unread responses, unless the host's buffer is still full.
    pub(super) fn resume_sockets(&mut self) {
        for id in std::mem::take(&mut self.resumable) {
            if let Some(socket) = self.sockets.get_mut(&id)
                && socket.full_since.is_none()
                && socket.unread_bytes > UNREAD_BYTES_MAX
            {
                socket.unread_bytes = 0;
                self.forward(id, GatewayInput::Resume);
            }
        }
    }

    fn receive(&mut self, id: SocketId, bytes: Bytes) {
        let now = self.now();
        let Some(socket) = self.sockets.get_mut(&id) else { return };
        socket.frames.push(bytes);
        socket.active_at = now;
        let had_reservation = socket.has_reservation;

        self.handle_complete_requests(id);

        // After an invalid frame, the socket is gone.
        let Some(socket) = self.sockets.get(&id) else { return };
        // The gateway reports the bytes of complete requests. Those of an incomplete one are reported here.
        if socket.frames.buffered() > 0 {
            self.events.push(Event::Socket(id, socket.forwarded()));
        }

        let has_released_reservation = had_reservation && !socket.has_reservation;
        if socket.awaits_reservation() || has_released_reservation {
            self.reserve_requests();
        }
    }

    /// Handles each complete request that the socket has buffered. An invalid frame closes the socket.
    fn handle_complete_requests(&mut self, id: SocketId) {
        while let Some(socket) = self.sockets.get_mut(&id) {
            match socket.frames.next_with_prefix() {
                Ok(Some(frame)) => {
                    socket.has_reservation = false;
                    self.handle_request(id, frame);
                }
                Ok(None) => break,
                Err(_) => self.reject(id, CloseReason::Finished),
            }
        }
    }

    /// Matches a complete request against the faults, and passes it to the socket's gateway.
    fn handle_request(&mut self, id: SocketId, frame: Bytes) {
        let Some(&Socket { broker, gateway, .. }) = self.sockets.get(&id) else { return };
        let request = without_prefix(&frame);
        if gateway.is_none() {
            let gateway = self.gateway_for(&request);
            let Some(socket) = self.sockets.get_mut(&id) else { return };
            socket.gateway = Some(gateway);
            self.forward(id, GatewayInput::Open { broker });
        }

        // The request's wall-clock time. The host's clock may be ahead of the last simulated event.
        let world = self.lab.world();
        let time_ms = world
            .clock(CONTROLLER)
            .wall_ms
            .saturating_add_unsigned(self.now().since(world.now()).as_ms());
        let action = self
            .interceptor
            .on_request(id, broker, time_ms, &request, &|topic_id| topic_name(&self.lab, topic_id));
        self.forward(id, GatewayInput::Request(frame, action));
    }

    /// The `client.id` whose gateway is to carry a request. Without a recording it is `None`: all clients then share
    /// one gateway, which does not decode their frames.
    fn gateway_client_id(&self, request: &Bytes) -> Option<String> {
        if !self.is_recording() {
            return None;
        }
        let request = RequestFrame::new(request.clone());
        Some(shown_client_id(request.as_ref().map_or("", RequestFrame::client_id)))
    }

    /// The gateway for a socket's first request, which is started if it is new.
    fn gateway_for(&mut self, request: &Bytes) -> ProcessId {
        let mut client_id = self.gateway_client_id(request);
        let is_beyond_limit = self.gateways.len() >= CLIENT_IDS_MAX && self.existing_gateway(&client_id).is_none();
        if is_beyond_limit && client_id.is_some() {
            client_id = Some(OTHER_CLIENTS.to_owned());
            self.mark_findings_incomplete(FindingCause::TooManyClients);
        }

        if let Some(process) = self.existing_gateway(&client_id) {
            return process;
        }

        let process = self.next_process();
        self.gateways
            .push(ClientGateway { client_id: client_id.clone(), process });
        self.input(HostInput::AddGateway(client_id));
        process
    }

    fn existing_gateway(&self, client_id: &Option<String>) -> Option<ProcessId> {
        let gateway = self.gateways.iter().find(|gateway| gateway.client_id == *client_id)?;
        Some(gateway.process)
    }

    fn forward(&mut self, id: SocketId, input: GatewayInput) {
        if let Some(gateway) = self.sockets.get(&id).and_then(|socket| socket.gateway) {
            self.input(HostInput::Socket(gateway, id, input));
        }
    }

    fn close(&mut self, id: SocketId) {
        self.forward(id, GatewayInput::Close);
        self.sockets.remove(&id);
        self.interceptor.on_close(id);
    }

    /// Closes a socket from the cluster's side, and tells the host.
    pub(super) fn reject(&mut self, id: SocketId, why: CloseReason) {
        self.close(id);
        self.events.push(Event::Socket(id, SocketEvent::Closed(why)));
    }

    /// Closes the sockets to brokers that are down, if they have sent no request and so have no simulated connection.
    pub(super) fn close_unused_sockets(&mut self, why: CloseReason) {
        for broker in self.brokers() {
            if broker.state == BrokerState::Down {
                self.reject_all(why, &|socket| socket.broker == broker.id && socket.gateway.is_none());
            }
        }
    }

    pub(super) fn reject_all(&mut self, why: CloseReason, matches: &dyn Fn(&Socket) -> bool) {
        let matching = self.sockets.iter().filter(|(_, socket)| matches(socket));
        let ids: Vec<SocketId> = matching.map(|(id, _)| *id).collect();
        for id in ids {
            self.reject(id, why);
        }
    }

    /// Passes a gateway's events on to the host. Call this after each event, with the process that handled it.
    pub(super) fn collect_socket_events(&mut self, process: Option<ProcessId>) {
        let gateway = process.and_then(|process| self.lab.gateway_mut(process));
        for (id, mut event) in gateway.map(Gateway::take_events).unwrap_or_default() {
            let Some(socket) = self.sockets.get_mut(&id) else { continue };
            match &event {
                SocketEvent::Data(frame) => {
                    self.interceptor.on_response(id, &without_prefix(frame));
                    socket.unread_bytes += frame.len() as u64;
                    if socket.unread_bytes > UNREAD_BYTES_MAX {
                        self.resumable.push(id);
                    }
                }
                SocketEvent::Forwarded(written) => {
                    // The host's count also includes the incomplete request, which the gateway has not seen.
                    socket.written = *written;
                    event = socket.forwarded();
                }
                SocketEvent::Closed(_) => {
                    self.sockets.remove(&id);
                    self.interceptor.on_close(id);
                }
            }
            self.events.push(Event::Socket(id, event));
        }
    }
}
