//! Outbound connections of a node: to the quorum's voters, the active controller and partition leaders
//! (`KafkaNetworkChannel`, `NodeToControllerRequestThread`, `BrokerBlockingSender`).
//!
//! The caller chooses the version of each request, and gets a [`PeerResponse`] with its response or failure. Requests
//! are never retried here: the retry policy belongs to the caller.
//!
//! A request is *unsent* until its connection is ready, and then *in flight* until its response arrives. A connection
//! is ready once it is open and its initial ApiVersions request has a response. If a connection fails, or one of its
//! requests times out, all of its requests fail.
//!
//! A request has two ids. Its *number* identifies it to the caller, and its correlation id identifies it on the wire.

use std::collections::VecDeque;

use bytes::Bytes;

use crate::basics::ordered::BTreeMap;
use crate::protocol::disk::Slice;
use crate::protocol::node::{
    Address, ConnId, ConnectToken, Duration, EffectKind, EventId, Input, Instant, Note, OpenedBy, Outbox,
};
use crate::protocol::wire::frame::FrameSplitter;
use crate::protocol::wire::messages::api_versions::ApiVersionsRequest;
use crate::protocol::wire::schema::Message;
use crate::protocol::wire::{RequestFrame, RequestHeader, encode_request};

use super::controller_channel::Role;

/// The purpose of a connection and the id of the remote node. Each channel has its own connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Channel {
    /// Metadata log replication and elections.
    Quorum(i32),
    /// Requests from this broker or controller to the active controller.
    Controller(Role, i32),
    /// A follower's fetches.
    Replicas(i32),
    /// A transaction coordinator's WriteTxnMarkers requests.
    Markers(i32),
    /// A leader's AddPartitionsToTxn requests.
    Verification(i32),
    /// Requests to a share coordinator.
    ShareState(i32),
    /// A group coordinator's ListOffsets requests, for the lag of share groups.
    LatestOffsets(i32),
}

/// The result of a request.
#[derive(Debug, Clone)]
pub(crate) struct PeerResponse {
    pub channel: Channel,
    pub number: u64,
    pub version: i16,
    /// The response frame without its size prefix; `None` after a connection failure or a timeout.
    pub response: Option<Bytes>,
    /// The event in which the request was queued.
    pub cause: EventId,
}

#[derive(Debug, Clone)]
struct Request {
    /// `None` for the initial ApiVersions request, whose response is not reported to the caller.
    number: Option<u64>,
    version: i16,
    correlation_id: i32,
    api_key: i16,
    deadline: Instant,
    cause: EventId,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum State {
    Connecting(ConnectToken),
    Open(ConnId),
}

#[derive(Debug, Clone)]
struct Peer {
    state: State,
    address: Address,
    received: FrameSplitter,
    /// Frames that wait for the connection to open or for the ApiVersions response.
    unsent: VecDeque<(Request, Vec<Slice>)>,
    in_flight: VecDeque<Request>,
}

impl Peer {
    fn deadline(&self) -> Option<Instant> {
        self.unsent
            .iter()
            .map(|(request, _)| request)
            .chain(&self.in_flight)
            .map(|request| request.deadline)
            .min()
    }

    /// Like Kafka, a connection sends nothing else until the ApiVersions response has arrived.
    fn awaits_api_versions(&self) -> bool {
        self.in_flight.front().is_some_and(|request| request.number.is_none())
    }

    /// Takes the oldest request in flight together with its response, if that has arrived in full.
    fn next_completed(&mut self) -> Result<Option<(Request, Bytes)>, InvalidResponse> {
        let Some(frame) = self.received.next_frame().map_err(|_| InvalidResponse)? else { return Ok(None) };
        let correlation_id = frame.first_chunk().map(|id| i32::from_be_bytes(*id));
        // If the ids differ, the request stays in flight, so that it fails with the others when the connection closes.
        let request = self
            .in_flight
            .pop_front_if(|request| Some(request.correlation_id) == correlation_id)
            .ok_or(InvalidResponse)?;
        Ok(Some((request, frame)))
    }
}

/// A frame is malformed or unsolicited, or has the wrong correlation id.
struct InvalidResponse;

#[derive(Debug, Clone, Default)]
pub(crate) struct Peers {
    node_id: i32,
    peers: BTreeMap<Channel, Peer>,
    by_conn: BTreeMap<ConnId, Channel>,
    by_token: BTreeMap<ConnectToken, Channel>,
    next_token: u64,
    next_number: u64,
    next_correlation_id: i32,
    responses: VecDeque<PeerResponse>,
}

impl Peers {
    pub(crate) fn new(node_id: i32) -> Peers {
        Peers { node_id, ..Default::default() }
    }

    /// Queues a request, connecting if necessary. Returns the number that its [`PeerResponse`] will have.
    pub(crate) fn send<M: Message>(
        &mut self,
        out: &mut Outbox<'_>,
        to: Channel,
        address: &Address,
        version: i16,
        body: &M,
        timeout: Duration,
    ) -> u64 {
        let header = self.header(to, M::SCHEMA.kind.key(), version);
        let (number, request) = self.request(out, header.request_api_key, version, header.correlation_id, timeout);
        match encode_request(&header, body) {
            Ok(frame) => self.queue(out, to, address, request, frame),
            // The request cannot be encoded in this version. Report it like a connection failure.
            Err(_) => self.finish(to, request, None),
        }
        number
    }

    /// Queues an encoded request. Adds the size prefix and replaces the correlation id.
    pub(crate) fn pass(
        &mut self,
        out: &mut Outbox<'_>,
        to: Channel,
        address: &Address,
        frame: &RequestFrame,
        timeout: Duration,
    ) -> u64 {
        let correlation_id = self.correlation_id();
        let (number, request) = self.request(out, frame.api_key().0, frame.version(), correlation_id, timeout);

        let bytes = frame.bytes();
        // A request begins with its API key and version (4 bytes), and its correlation id (4 bytes).
        let size = (bytes.len() as u32).to_be_bytes();
        let key_and_version = bytes.get(..4).unwrap_or_default();
        let head = [&size[..], key_and_version, &correlation_id.to_be_bytes()].concat();
        let chunks = vec![Slice::Bytes(head.into()), Slice::Bytes(bytes.slice(bytes.len().min(8)..))];
        self.queue(out, to, address, request, chunks);
        number
    }

    /// Assigns the next request number, and returns it with the request's bookkeeping.
    fn request(
        &mut self,
        out: &Outbox<'_>,
        api_key: i16,
        version: i16,
        correlation_id: i32,
        timeout: Duration,
    ) -> (u64, Request) {
        let number = self.next_number;
        self.next_number += 1;
        let at = out.at();
        let deadline = at.now.mono + timeout;
        let cause = at.event;
        (number, Request { number: Some(number), version, correlation_id, api_key, deadline, cause })
    }

    fn correlation_id(&mut self) -> i32 {
        let correlation_id = self.next_correlation_id;
        self.next_correlation_id = correlation_id.checked_add(1).unwrap_or(0);
        correlation_id
    }

    fn header(&mut self, to: Channel, api_key: i16, version: i16) -> RequestHeader {
        let id = self.node_id;
        let client_id = match to {
            Channel::Quorum(_) => format!("raft-client-{id}"),
            Channel::Controller(..) => id.to_string(),
            Channel::Replicas(_) => format!("broker-{id}-fetcher-0"),
            Channel::Markers(_) => format!("broker-{id}-txn-marker-sender"),
            Channel::Verification(_) => format!("AddPartitionsManager-client-{id}"),
            Channel::ShareState(_) => format!("Persister-client-{id}"),
            Channel::LatestOffsets(_) => format!("NetworkPartitionMetadataClient-client-{id}"),
        };
        RequestHeader::new(api_key, version, self.correlation_id(), client_id)
    }

    fn queue(&mut self, out: &mut Outbox<'_>, to: Channel, address: &Address, request: Request, frame: Vec<Slice>) {
        // The node has a new address, so the old connection is stale.
        if self.peers.get(&to).is_some_and(|peer| peer.address != *address) {
            self.disconnect(out, to);
        }

        let peer = self.peers.entry(to).or_insert_with(|| {
            let token = ConnectToken(self.next_token);
            self.next_token += 1;
            self.by_token.insert(token, to);
            out.emit(EffectKind::Connect { token, address: address.clone() });
            Peer {
                state: State::Connecting(token),
                address: address.clone(),
                // `socket.request.max.bytes` does not apply to responses, which can hold the records of many requests.
                received: FrameSplitter::new(i32::MAX),
                unsent: VecDeque::new(),
                in_flight: VecDeque::new(),
            }
        });
        peer.unsent.push_back((request, frame));
        self.flush(out, to);
    }

    /// Sends the channel's unsent requests, if its connection is ready.
    fn flush(&mut self, out: &mut Outbox<'_>, channel: Channel) {
        let Some(peer) = self.peers.get_mut(&channel) else { return };
        let State::Open(conn) = peer.state else { return };
        if peer.awaits_api_versions() {
            return;
        }

        for (request, chunks) in std::mem::take(&mut peer.unsent) {
            write(&mut out.because([request.cause]), conn, &request, chunks);
            peer.in_flight.push_back(request);
        }
    }

    /// Handles an input for an outbound connection. Returns false for any other input.
    pub(crate) fn handle(&mut self, out: &mut Outbox<'_>, input: &Input) -> bool {
        match input {
            Input::Opened { conn, by: OpenedBy::Connect(token), .. } => self.opened(out, *conn, *token),
            Input::ConnectFailed { token, .. } => {
                if let Some(channel) = self.by_token.remove(token) {
                    self.remove_peer(channel);
                }
            }
            Input::Bytes { conn, bytes } => {
                let Some(channel) = self.by_conn.get(conn).copied() else { return false };
                self.received(out, channel, bytes.clone());
            }
            Input::Closed { conn, .. } => {
                let Some(channel) = self.by_conn.get(conn).copied() else { return false };
                self.remove_peer(channel);
            }
            Input::Written { conn, .. } => return self.by_conn.contains_key(conn),
            _ => return false,
        }
        true
    }

    fn opened(&mut self, out: &mut Outbox<'_>, conn: ConnId, token: ConnectToken) {
        let Some(channel) = self.by_token.remove(&token) else {
            // The connection attempt was cancelled.
            return out.emit(EffectKind::Close(conn));
        };

        self.by_conn.insert(conn, channel);
        // Connections begin with ApiVersions, except a follower's, which knows the versions from the cluster metadata.
        let negotiates = !matches!(channel, Channel::Replicas(_));
        let body = api_versions_request();
        let version = ApiVersionsRequest::SCHEMA.last_version;
        let header = self.header(channel, ApiVersionsRequest::SCHEMA.kind.key(), version);

        let Some(peer) = self.peers.get_mut(&channel) else { return };
        peer.state = State::Open(conn);
        if negotiates && let Ok(chunks) = encode_request(&header, &body) {
            let request = Request {
                number: None,
                version,
                correlation_id: header.correlation_id,
                api_key: header.request_api_key,
                // ApiVersions has no timeout of its own. It shares that of the requests that wait behind it.
                deadline: peer.deadline().unwrap_or(out.at().now.mono),
                cause: out.at().event,
            };
            write(out, conn, &request, chunks);
            peer.in_flight.push_back(request);
        }
        self.flush(out, channel);
    }

    /// Completes the requests whose responses have arrived. A malformed or unexpected frame closes the connection.
    fn received(&mut self, out: &mut Outbox<'_>, channel: Channel, bytes: Bytes) {
        let Some(peer) = self.peers.get_mut(&channel) else { return };
        peer.received.push(bytes);

        while let Some(peer) = self.peers.get_mut(&channel) {
            match peer.next_completed() {
                Ok(Some((request, frame))) => self.finish(channel, request, Some(frame)),
                // If the ApiVersions response was among the frames, the unsent requests can go out now.
                Ok(None) => return self.flush(out, channel),
                Err(InvalidResponse) => return self.disconnect(out, channel),
            }
        }
    }

    /// Closes a connection and fails its pending requests.
    pub(crate) fn disconnect(&mut self, out: &mut Outbox<'_>, channel: Channel) {
        if let Some(State::Open(conn)) = self.peers.get(&channel).map(|peer| peer.state) {
            out.emit(EffectKind::Close(conn));
        }
        self.remove_peer(channel);
    }

    /// Closes every connection for which `keep` returns false.
    pub(crate) fn disconnect_unless(&mut self, out: &mut Outbox<'_>, keep: impl Fn(Channel) -> bool) {
        let unwanted: Vec<Channel> = self.peers.keys().copied().filter(|channel| !keep(*channel)).collect();
        for channel in unwanted {
            self.disconnect(out, channel);
        }
    }

    fn remove_peer(&mut self, channel: Channel) {
        let Some(peer) = self.peers.remove(&channel) else { return };
        match peer.state {
            State::Connecting(token) => {
                self.by_token.remove(&token);
            }
            State::Open(conn) => {
                self.by_conn.remove(&conn);
            }
        }
        for request in peer
            .in_flight
            .into_iter()
            .chain(peer.unsent.into_iter().map(|(request, _)| request))
        {
            self.finish(channel, request, None);
        }
    }

    /// Queues the result of a request for the caller. `response` is `None` if the request failed.
    fn finish(&mut self, channel: Channel, request: Request, response: Option<Bytes>) {
        if let Some(number) = request.number {
            let Request { version, cause, .. } = request;
            self.responses
                .push_back(PeerResponse { channel, number, version, response, cause });
        }
    }

    /// The next result, in completion order.
    pub(crate) fn next_response(&mut self) -> Option<PeerResponse> {
        self.responses.pop_front()
    }

    /// Closes the connections on which a request has timed out, as NetworkClient does.
    pub(crate) fn tick(&mut self, out: &mut Outbox<'_>) {
        let now = out.at().now.mono;
        let timed_out = self
            .peers
            .iter()
            .filter(|(_, peer)| peer.deadline().is_some_and(|deadline| deadline <= now));
        let timed_out: Vec<Channel> = timed_out.map(|(channel, _)| *channel).collect();
        for channel in timed_out {
            self.disconnect(out, channel);
        }
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        self.peers.values().filter_map(Peer::deadline).min()
    }
}

/// The first request on a connection, from a node or a client.
pub(crate) fn api_versions_request() -> ApiVersionsRequest {
    ApiVersionsRequest {
        client_software_name: "steplog".to_owned(),
        client_software_version: env!("CARGO_PKG_VERSION").to_owned(),
        ..Default::default()
    }
}

fn write(out: &mut Outbox<'_>, conn: ConnId, request: &Request, chunks: Vec<Slice>) {
    let Request { api_key, version: api_version, correlation_id, .. } = *request;
    out.note(Note::RequestSent { conn, api_key, api_version, correlation_id, batches: Vec::new() });
    out.emit(EffectKind::Send { conn, chunks });
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::node::{At, Now};

    #[test]
    fn a_wrong_correlation_id_closes_the_connection_and_fails_every_pending_request() {
        let at = At { event: EventId::default(), now: Now { mono: Instant::ZERO, wall_ms: 0 } };
        let mut effects = Vec::new();
        let out = &mut Outbox::new(at, &mut effects);
        let conn = ConnId(1);
        let address = Address { host: "broker-2".to_owned(), port: 9092 };
        let body = ApiVersionsRequest::default();
        let timeout = Duration::from_ms(1000);
        let mut peers = Peers::new(1);
        let [first, second, third] =
            std::array::from_fn(|_| peers.send(out, Channel::Replicas(2), &address, 0, &body, timeout));
        peers.handle(out, &Input::Opened { conn, by: OpenedBy::Connect(ConnectToken(0)), peer: address });

        // Two frames of 4 bytes. The first has the correlation id 0, and the second has 7 instead of 1.
        let bytes = Bytes::from_static(&[0, 0, 0, 4, 0, 0, 0, 0, 0, 0, 0, 4, 0, 0, 0, 7]);
        peers.handle(out, &Input::Bytes { conn, bytes });

        let mut results = Vec::new();
        while let Some(result) = peers.next_response() {
            let has_response = result.response.is_some();
            results.push((result.number, has_response));
        }
        assert_eq!(results, [(first, true), (second, false), (third, false)]);
        assert_eq!(effects.last().map(|effect| &effect.kind), Some(&EffectKind::Close(conn)));
    }
}
