//! Inbound connections (`kafka.network.SocketServer`). Splits the stream into frames and serves one request at a time
//! per connection, so that responses are in order.
//!
//! A connection is muted until its request is complete and the send buffer has accepted the whole response. Pipelined
//! requests wait here and reads are paused, so a client that never reads holds at most one response in memory.
//!
//! A connection is closed without a response if a frame has an invalid size, an unknown or unsupported API key or
//! version, or a malformed body.
//!
//! A *slice* is the work that the node does before it lets the shell deliver other inputs. A connection is also muted
//! once it has had [`REQUESTS_PER_SLICE`] requests served in one slice. (The type `Slice` is unrelated: it is a chunk
//! of the bytes to send.)
//!
//! An experiment can inject an error into a request. The handler then gets a *substitute*: the request without the
//! parts that must fail. [`ErrorInjector`] adds the error to the response.

use std::collections::VecDeque;

use bytes::Bytes;

use crate::basics::ordered::BTreeMap;
use crate::protocol::disk::Slice;
use crate::protocol::node::{ConnId, Duration, EffectKind, EventId, Instant, ListenerId, Note, SliceToken};
use crate::protocol::wire::frame::FrameSplitter;
use crate::protocol::wire::schema::Message;
use crate::protocol::wire::{ErrorCode, RequestFrame, encode_response, without_size};

use super::Context;
use super::error_injection::{ErrorInjector, Partitions, SUBSTITUTE_CORRELATION_ID};

/// The maximum number of requests served from one connection before yielding to others. A single read can contain
/// thousands.
const REQUESTS_PER_SLICE: u32 = 64;

/// A request in progress: where its response goes, and the event that delivered it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct RequestId {
    pub conn: ConnId,
    /// The listener that received the request. Responses advertise the addresses of this listener.
    pub listener: ListenerId,
    pub api_version: i16,
    pub correlation_id: i32,
    pub cause: EventId,
}

#[derive(Debug, Clone)]
struct Connection {
    listener: ListenerId,
    peer_host: String,
    frames: FrameSplitter,
    /// The event that delivered the latest data.
    last_bytes: EventId,
    last_active: Instant,
    /// A request is being handled.
    in_flight: bool,
    /// Reading from the socket is paused.
    paused: bool,
    /// [`Connections::next_closed`] reports this connection when it closes.
    is_watched: bool,
    /// The total bytes of all responses, and how many of them the send buffer has accepted.
    sent: u64,
    written: u64,
    /// Requests served in this slice.
    served: u32,
    /// The correlation ids of the requests that must fail, in the order of the requests.
    injected_errors: VecDeque<(i32, ErrorCode)>,
    /// The failing partitions of each request that must fail only in part, by correlation id.
    failing_partitions: VecDeque<(i32, Partitions)>,
    injector: ErrorInjector,
}

impl Connection {
    fn is_muted(&self) -> bool {
        self.in_flight || self.written < self.sent || self.served >= REQUESTS_PER_SLICE
    }

    /// Returns the request to handle: the received one, or a substitute if an error is injected into it. `None` means
    /// that the connection must be closed.
    fn apply_injected_error(&mut self, request: RequestFrame) -> Option<RequestFrame> {
        let correlation_id = request.correlation_id();
        let Some((_, error)) = self.injected_errors.pop_front_if(|(id, _)| *id == correlation_id) else {
            return self.injector.on_request(request, None);
        };

        let (_, failing) = self
            .failing_partitions
            .pop_front_if(|(id, _)| *id == correlation_id)
            .unwrap_or_default();
        self.injector.on_request(request, Some((error, failing)))
    }
}

#[derive(Debug, Clone)]
pub(crate) struct Connections {
    open: BTreeMap<ConnId, Connection>,
    /// Connections that may have a request to serve.
    ready: VecDeque<ConnId>,
    /// Connections that have reached [`REQUESTS_PER_SLICE`], and wait for the next slice.
    next_slice: Vec<ConnId>,
    /// Watched connections that have closed.
    closed: VecDeque<ConnId>,
    frame_bytes_max: i32,
    idle_max: Duration,
    /// The time of the next check for idle connections. The check may find none.
    idle_check: Option<Instant>,
}

impl Connections {
    pub(crate) fn new(frame_bytes_max: i32, idle_max: Duration) -> Connections {
        Connections {
            open: BTreeMap::new(),
            ready: VecDeque::new(),
            next_slice: Vec::new(),
            closed: VecDeque::new(),
            frame_bytes_max,
            idle_max,
            idle_check: None,
        }
    }

    pub(crate) fn open(&mut self, conn: ConnId, listener: ListenerId, peer_host: String, event: EventId, now: Instant) {
        let frames = FrameSplitter::new(self.frame_bytes_max);
        let connection = Connection {
            listener,
            peer_host,
            frames,
            last_bytes: event,
            last_active: now,
            in_flight: false,
            paused: false,
            is_watched: false,
            sent: 0,
            written: 0,
            served: 0,
            injected_errors: VecDeque::new(),
            failing_partitions: VecDeque::new(),
            injector: ErrorInjector::default(),
        };
        self.open.insert(conn, connection);
        self.idle_check.get_or_insert(now + self.idle_max);
    }

    /// Buffers received data. Ignores unknown connections.
    pub(crate) fn push(&mut self, conn: ConnId, bytes: Bytes, event: EventId, now: Instant) {
        let Some(connection) = self.open.get_mut(&conn) else { return };
        if connection.frames.buffered() == 0 {
            // No earlier requests are waiting, so the connection starts a new count.
            connection.served = 0;
        }
        connection.frames.push(bytes);
        connection.last_bytes = event;
        connection.last_active = now;
        self.ready.push_back(conn);
    }

    /// Makes the request with this correlation id fail when it is served.
    pub(crate) fn inject_error(&mut self, conn: ConnId, correlation_id: i32, error: ErrorCode) {
        if let Some(connection) = self.open.get_mut(&conn) {
            connection.injected_errors.push_back((correlation_id, error));
        }
    }

    /// Limits the error that will be injected for this request to some of its partitions.
    pub(crate) fn limit_injected_error(&mut self, conn: ConnId, correlation_id: i32, failing: Partitions) {
        if let Some(connection) = self.open.get_mut(&conn) {
            connection.failing_partitions.push_back((correlation_id, failing));
        }
    }

    /// Records that the send buffer has accepted the first `up_to` bytes of the responses.
    pub(crate) fn written(&mut self, conn: ConnId, up_to: u64, now: Instant) {
        let Some(connection) = self.open.get_mut(&conn) else { return };
        connection.written = up_to;
        connection.last_active = now;
        if connection.frames.buffered() > 0 || connection.paused {
            self.ready.push_back(conn);
        }
    }

    /// The address that a client connected from; empty once the connection is closed.
    pub(crate) fn peer_host(&self, conn: ConnId) -> &str {
        self.open.get(&conn).map_or("", |connection| &connection.peer_host)
    }

    /// Unmutes the connections that reached [`REQUESTS_PER_SLICE`] in the previous slice.
    pub(crate) fn begin_slice(&mut self) {
        for conn in std::mem::take(&mut self.next_slice) {
            if let Some(connection) = self.open.get_mut(&conn) {
                connection.served = 0;
                self.ready.push_back(conn);
            }
        }
    }

    /// Forgets a connection. Returns whether it was open.
    pub(crate) fn remove(&mut self, conn: ConnId) -> bool {
        let Some(connection) = self.open.remove(&conn) else { return false };
        if connection.is_watched {
            self.closed.push_back(conn);
        }
        true
    }

    /// Makes [`Self::next_closed`] report the connection, whichever side closes it.
    pub(crate) fn watch(&mut self, conn: ConnId) {
        if let Some(connection) = self.open.get_mut(&conn) {
            connection.is_watched = true;
        }
    }

    pub(crate) fn next_closed(&mut self) -> Option<ConnId> {
        self.closed.pop_front()
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        self.idle_check
    }

    /// Returns the connections that have been idle for too long (`connections.max.idle.ms`), and schedules the next
    /// check.
    fn take_idle(&mut self, now: Instant) -> Vec<ConnId> {
        if self.idle_check.is_none_or(|due| due > now) {
            return Vec::new();
        }

        let idle_max = self.idle_max;
        let is_idle = |connection: &Connection| !connection.in_flight && now.since(connection.last_active) >= idle_max;
        let idle = self
            .open
            .iter()
            .filter(|(_, connection)| is_idle(connection))
            .map(|(conn, _)| *conn)
            .collect();

        let busy = self.open.values().filter(|connection| !is_idle(connection));
        // A connection with a request in flight can be past its idle deadline. Wait at least a second, so that the
        // timer does not spin.
        self.idle_check = busy
            .map(|connection| (connection.last_active + idle_max).max(now + Duration::from_ms(1000)))
            .min();
        idle
    }
}

impl Connections {
    /// The next request that can be served, from any connection.
    pub(crate) fn next_request(&mut self, cx: &mut Context<'_>) -> Option<(RequestId, RequestFrame)> {
        while let Some(conn) = self.ready.front().copied() {
            match self.next_request_of(cx, conn) {
                Some(request) => return Some(request),
                None => self.ready.pop_front(),
            };
        }
        None
    }

    /// The next request of `conn`, unless it is muted or has no complete frame. Pauses or resumes reads as needed.
    fn next_request_of(&mut self, cx: &mut Context<'_>, conn: ConnId) -> Option<(RequestId, RequestFrame)> {
        let connection = self.open.get_mut(&conn)?;
        if connection.is_muted() {
            // If the connection only waits for its send buffer or the next slice, reads continue until data arrives.
            let has_pending_request = connection.in_flight || connection.frames.buffered() > 0;
            if has_pending_request && !connection.paused {
                connection.paused = true;
                cx.out.emit(EffectKind::PauseReads(conn));
            }
            return None;
        }

        let cause = connection.last_bytes;
        let listener = connection.listener;
        let frame = match connection.frames.next_frame() {
            Ok(Some(frame)) => frame,
            Ok(None) => {
                if connection.paused {
                    connection.paused = false;
                    cx.out.emit(EffectKind::ResumeReads(conn));
                }
                return None;
            }
            Err(_) => {
                self.refuse(cx, conn);
                return None;
            }
        };

        connection.in_flight = true;
        connection.served += 1;
        if connection.served == REQUESTS_PER_SLICE {
            // One slice unmutes all connections in `next_slice`, so only the first of them requests it.
            if self.next_slice.is_empty() {
                cx.out.emit(EffectKind::Slice(SliceToken::SERVE_REQUESTS));
            }
            self.next_slice.push(conn);
        }

        let mut cx = cx.because([cause]);
        let Ok(request) = RequestFrame::new(frame) else {
            self.refuse(&mut cx, conn);
            return None;
        };

        let api_key = request.api_key().0;
        let api_version = request.version();
        let correlation_id = request.correlation_id();
        cx.out
            .note(Note::RequestReceived { conn, api_key, api_version, correlation_id });

        let Some(request) = connection.apply_injected_error(request) else {
            self.refuse(&mut cx, conn);
            return None;
        };

        // The request may now be a substitute, with another version and correlation id.
        let api_version = request.version();
        let correlation_id = request.correlation_id();
        Some((RequestId { conn, listener, api_version, correlation_id, cause }, request))
    }

    /// Sends a response in the request's version and completes the request.
    pub(crate) fn respond<M: Message>(&mut self, cx: &mut Context<'_>, request: RequestId, body: &M) {
        self.respond_in_version(cx, request, request.api_version, body);
    }

    /// Like `respond`, with an explicit version. Needed for ApiVersions requests of an unsupported version.
    pub(crate) fn respond_in_version<M: Message>(
        &mut self,
        cx: &mut Context<'_>,
        request: RequestId,
        version: i16,
        body: &M,
    ) {
        match encode_response(version, request.correlation_id, body) {
            Ok(chunks) => self.send(cx, request, chunks),
            // The response cannot be encoded in this version (for example, an error code with a null name), so the only
            // option is to close the connection.
            Err(_) => self.refuse(cx, request.conn),
        }
    }

    /// Sends an encoded response, adding the size prefix. `None` means that encoding failed, and closes the connection.
    pub(crate) fn respond_frame(&mut self, cx: &mut Context<'_>, request: RequestId, frame: Option<Bytes>) {
        match frame.and_then(with_size) {
            Some(chunks) => self.send(cx, request, chunks),
            None => self.refuse(cx, request.conn),
        }
    }

    fn send(&mut self, cx: &mut Context<'_>, request: RequestId, mut chunks: Vec<Slice>) {
        if let Some(connection) = self.open.get_mut(&request.conn) {
            // The handler responded to a substitute request. The injector turns that into the client's response.
            if request.correlation_id == SUBSTITUTE_CORRELATION_ID {
                match without_size(chunks)
                    .and_then(|frame| connection.injector.on_response(frame))
                    .and_then(with_size)
                {
                    Some(response) => chunks = response,
                    None => return self.refuse(cx, request.conn),
                }
            }

            connection.sent += Slice::total_size(&chunks);
            cx.because([request.cause])
                .out
                .emit(EffectKind::Send { conn: request.conn, chunks });
        }
        self.finish_request(request.conn, cx.now());
    }

    /// Completes the current request. Called directly for a request that has no response.
    pub(crate) fn finish_request(&mut self, conn: ConnId, now: Instant) {
        if let Some(connection) = self.open.get_mut(&conn) {
            connection.in_flight = false;
            connection.last_active = now;
            self.ready.push_back(conn);
        }
    }

    /// Closes a connection because of an invalid request.
    pub(crate) fn refuse(&mut self, cx: &mut Context<'_>, conn: ConnId) {
        if self.remove(conn) {
            cx.out.emit(EffectKind::Close(conn));
            cx.out.note(Note::ConnectionRefused { conn });
        }
    }

    pub(crate) fn close_idle(&mut self, cx: &mut Context<'_>) {
        for conn in self.take_idle(cx.now()) {
            if self.remove(conn) {
                cx.out.emit(EffectKind::Close(conn));
            }
        }
    }

    pub(crate) fn close_all(&mut self, cx: &mut Context<'_>) {
        for conn in std::mem::take(&mut self.open).into_keys() {
            cx.out.emit(EffectKind::Close(conn));
        }
    }
}

fn with_size(frame: Bytes) -> Option<Vec<Slice>> {
    let size = Bytes::copy_from_slice(&i32::try_from(frame.len()).ok()?.to_be_bytes());
    Some(vec![Slice::Bytes(size), Slice::Bytes(frame)])
}
