//! Log lines for inbound connections and requests: why one was closed or rejected and, at debug, every request.
//!
//! The log only observes the server's inputs and effects, so it infers a reason from the effects around a `Close`.
//!
//! Unless the level is debug or trace, requests on the data path are not decoded, timed or stored.

use std::collections::BTreeMap;

use tracing::{Level, debug, enabled, info, warn};

use super::framing::Framing;
use super::notes::name;
use super::throttle::Throttle;
use super::{GROUP, NETWORK, REQUEST, STORAGE};
use crate::protocol::config::ServerConfig;
use crate::protocol::disk::Slice;
use crate::protocol::node::{Address, ConnId, Effect, EffectKind, Input, Instant, Note, OpenedBy};
use crate::protocol::wire::api::ListenerKind;
use crate::protocol::wire::frame::FrameSplitter;
use crate::protocol::wire::messages::produce::ProduceRequest;
use crate::protocol::wire::tree::{self, Label, Leaf};
use crate::protocol::wire::{ApiKey, ErrorCode, REQUEST_ELEMENTS_MAX, RequestFrame, without_size};

/// Requests that set something up. They are rare, so their responses are searched for errors at every level.
const SETUP_APIS: [ApiKey; 14] = [
    ApiKey::CREATE_TOPICS,
    ApiKey::DELETE_TOPICS,
    ApiKey::CREATE_PARTITIONS,
    ApiKey::DELETE_RECORDS,
    ApiKey::ALTER_CONFIGS,
    ApiKey::INCREMENTAL_ALTER_CONFIGS,
    ApiKey::ALTER_PARTITION_REASSIGNMENTS,
    ApiKey::UPDATE_FEATURES,
    ApiKey::DELETE_GROUPS,
    ApiKey::OFFSET_DELETE,
    ApiKey::JOIN_GROUP,
    ApiKey::INIT_PRODUCER_ID,
    ApiKey::SASL_HANDSHAKE,
    ApiKey::CREATE_ACLS,
];

/// Errors that are part of normal operation, although they are not retriable.
const ROUTINE_ERRORS: [ErrorCode; 3] =
    [ErrorCode::MEMBER_ID_REQUIRED, ErrorCode::REBALANCE_IN_PROGRESS, ErrorCode::TOPIC_ALREADY_EXISTS];

#[derive(Debug)]
struct Connection {
    peer: Address,
    listener: ListenerKind,
    /// Follows the frames' sizes at every level, to explain an invalid frame.
    framing: Framing,
    /// The bytes of the requests that the server has not taken yet. They are kept only at the debug level.
    frames: Option<FrameSplitter>,
}

/// A request whose response is awaited.
#[derive(Debug)]
struct Request {
    api: ApiKey,
    version: i16,
    correlation_id: i32,
    received: Instant,
    /// The request's bytes, which are kept only at the debug level.
    frame: Option<RequestFrame>,
}

impl Request {
    fn is_produce_without_acks(&self) -> bool {
        let Some(frame) = &self.frame else { return false };
        self.api == ApiKey::PRODUCE && frame.read::<ProduceRequest>().is_some_and(|body| body.acks == 0)
    }
}

#[derive(Debug)]
pub(super) struct RequestLog {
    /// The number of the broker's listeners. The controller's listeners are numbered after them.
    client_listeners: usize,
    frame_bytes_max: i32,
    logs_every_request: bool,
    connections: BTreeMap<ConnId, Connection>,
    pending: BTreeMap<ConnId, Request>,
    // Each kind of line has its own rate limit.
    closed: Throttle,
    rejected: Throttle,
    memory_full: Throttle,
    unsupported_group: Throttle,
}

impl RequestLog {
    pub(crate) fn new(config: &ServerConfig) -> RequestLog {
        RequestLog {
            client_listeners: config.listeners.len(),
            frame_bytes_max: config.socket_request_max_bytes,
            logs_every_request: enabled!(target: REQUEST, Level::DEBUG),
            connections: BTreeMap::new(),
            pending: BTreeMap::new(),
            closed: Throttle::default(),
            rejected: Throttle::default(),
            memory_full: Throttle::once_a_minute(),
            unsupported_group: Throttle::default(),
        }
    }

    pub(crate) fn observe_input(&mut self, input: &Input, now: Instant) {
        match input {
            Input::Opened { conn, by: OpenedBy::Listener(listener), peer } => {
                debug!(target: NETWORK, %peer, "Accepted a connection");
                let is_broker = (listener.0 as usize) < self.client_listeners;
                let connection = Connection {
                    peer: peer.clone(),
                    listener: if is_broker { ListenerKind::Broker } else { ListenerKind::Controller },
                    framing: Framing::default(),
                    frames: self
                        .logs_every_request
                        .then(|| FrameSplitter::new(self.frame_bytes_max)),
                };
                self.connections.insert(*conn, connection);
            }
            Input::Bytes { conn, bytes } => {
                if let Some(connection) = self.connections.get_mut(conn) {
                    connection.framing.push(bytes, self.frame_bytes_max);
                    if let Some(frames) = &mut connection.frames {
                        frames.push(bytes.clone());
                    }
                }
            }
            Input::Closed { conn, why } => {
                if let Some(Connection { peer, .. }) = self.remove(*conn, now) {
                    debug!(target: NETWORK, %peer, how = ?why, "The peer closed the connection");
                }
            }
            _ => {}
        }
    }

    /// Logs what the effects of one input show: requests, responses, rejections and closed connections.
    pub(crate) fn observe_effects(&mut self, effects: &[Effect], now: Instant) {
        for (index, effect) in effects.iter().enumerate() {
            match &effect.kind {
                EffectKind::Note(Note::RequestReceived { conn, api_key, api_version, correlation_id }) => {
                    let api = ApiKey(*api_key);
                    let version = *api_version;
                    let correlation_id = *correlation_id;
                    self.explain_unsupported_group(*conn, api, now);
                    if self.logs_every_request || SETUP_APIS.contains(&api) {
                        self.begin(*conn, Request { api, version, correlation_id, received: now, frame: None });
                    }
                }
                EffectKind::Send { conn, chunks } => self.complete(*conn, Some(chunks), now),
                // Only the memory limit rejects a batch with this error.
                EffectKind::Note(Note::Refused { error_code, .. }) if *error_code == ErrorCode::POLICY_VIOLATION.0 => {
                    self.memory_full.run(now, |suppressed| {
                        warn!(
                            target: STORAGE,
                            suppressed,
                            "Rejecting records: the data in memory has reached its limit. Delete a topic, start with a \
                             larger --memory-limit, or raise steplog.memory.max.bytes now with `steplog configs --alter`"
                        );
                    });
                }
                EffectKind::Note(Note::Refused { partition, error_code }) => self.rejected.run(now, |suppressed| {
                    let partition = name(partition);
                    let error = ErrorCode(*error_code).name();
                    info!(target: REQUEST, api = "Produce", partition, error, suppressed, "Rejected a request");
                }),
                EffectKind::Close(conn) => self.close(*conn, &effects[..index], &effects[index + 1..], now),
                _ => {}
            }
        }
    }

    fn explain_unsupported_group(&mut self, conn: ConnId, api: ApiKey, now: Instant) {
        if api != ApiKey::STREAMS_GROUP_HEARTBEAT {
            return;
        }

        let reason = "steplog has no streams groups. Set group.protocol=classic";
        let Some(Connection { peer, .. }) = self.connections.get(&conn) else { return };
        self.unsupported_group.run(now, |suppressed| {
            warn!(target: GROUP, api = api.name(), %peer, suppressed, "This client gets no records: {reason}");
        });
    }

    /// Keeps a request until its response is sent. A request that gets no response is logged at once.
    fn begin(&mut self, conn: ConnId, mut request: Request) {
        if let Some(Connection { frames: Some(frames), .. }) = self.connections.get_mut(&conn)
            && let Ok(Some(bytes)) = frames.next_frame()
        {
            request.frame = RequestFrame::new(bytes).ok();
        }

        let has_no_response = request.is_produce_without_acks();

        let now = request.received;
        self.pending.insert(conn, request);
        if has_no_response {
            self.complete(conn, None, now);
        }
    }

    /// Logs the connection's pending request. `response` is `None` if the request ends without one.
    fn complete(&mut self, conn: ConnId, response: Option<&[Slice]>, now: Instant) {
        let Some(request) = self.pending.remove(&conn) else { return };
        let Some(Connection { peer, .. }) = self.connections.get(&conn) else { return };
        let api = request.api.name();
        let (error, detail) = match response.and_then(|chunks| first_error(&request, chunks)) {
            Some((code, message)) => (Some(code), message),
            None => (None, None),
        };

        debug!(
            target: REQUEST,
            api,
            version = request.version,
            correlation_id = request.correlation_id,
            client_id = request.frame.as_ref().map(RequestFrame::client_id),
            %peer,
            request_bytes = request.frame.as_ref().map(|frame| frame.bytes().len()),
            // The response's size is logged without its 4-byte length prefix.
            response_bytes = response.map(|chunks| Slice::total_size(chunks).saturating_sub(4)),
            duration_us = now.since(request.received).0,
            error = error.map(ErrorCode::name),
            detail,
            "Request"
        );

        if let Some(error) = error
            && !error.is_retriable()
            && !ROUTINE_ERRORS.contains(&error)
            && SETUP_APIS.contains(&request.api)
        {
            self.rejected.run(now, |suppressed| {
                info!(target: REQUEST, api, %peer, error = error.name(), detail, suppressed, "Rejected a request");
            });
        }
    }

    /// Logs why the server closes a connection. `before` and `after` are the other effects of the same input, on either
    /// side of the `Close`.
    fn close(&mut self, conn: ConnId, before: &[Effect], after: &[Effect], now: Instant) {
        let Some(connection) = self.remove(conn, now) else { return };
        let peer = &connection.peer;

        // If the server refuses a request, a note directly follows the `Close`. Otherwise it closes a connection only
        // when it exits, or when the connection is idle.
        let is_refused = after
            .first()
            .is_some_and(|next| next.kind == EffectKind::Note(Note::ConnectionRefused { conn }));
        let is_exiting = after
            .last()
            .is_some_and(|last| matches!(last.kind, EffectKind::Exit { .. }));

        if is_refused {
            self.closed.run(now, |suppressed| {
                warn!(target: NETWORK, %peer, reason = refusal_reason(conn, &connection, before), suppressed, "Closed a connection");
            });
        } else if !is_exiting {
            self.closed.run(now, |suppressed| {
                info!(target: NETWORK, %peer, reason = "idle for connections.max.idle.ms", suppressed, "Closed a connection");
            });
        }
    }

    /// Forgets a connection, and logs its pending request as one without a response.
    fn remove(&mut self, conn: ConnId, now: Instant) -> Option<Connection> {
        self.complete(conn, None, now);
        self.connections.remove(&conn)
    }
}

/// The first error code in a response, with its message.
fn first_error(request: &Request, chunks: &[Slice]) -> Option<(ErrorCode, Option<String>)> {
    let (tree, _) = tree::response(&without_size(chunks.to_vec())?, request.api, request.version);
    let mut nodes = tree.nodes.into_iter();
    let code = nodes.find_map(|node| node.error())?;
    let message = nodes
        .find(|node| node.label == Label::Field("error_message"))
        .and_then(|node| match node.value {
            Leaf::Text(text) => Some(text),
            _ => None,
        });
    Some((code, message))
}

/// The effects since the connection's latest request was received or its latest response was sent. They start with the
/// note of the request, if that has no response.
fn latest_exchange(conn: ConnId, effects: &[Effect]) -> &[Effect] {
    let start = effects.iter().rposition(|effect| match &effect.kind {
        EffectKind::Note(Note::RequestReceived { conn: from, .. }) => *from == conn,
        EffectKind::Send { conn: to, .. } => *to == conn,
        _ => false,
    });
    &effects[start.unwrap_or(0)..]
}

/// Why the server closed a connection, inferred from the preceding effects.
fn refusal_reason(conn: ConnId, connection: &Connection, before: &[Effect]) -> String {
    let exchange = latest_exchange(conn, before);

    // A Produce request with acks=0 has no response that could carry its error, so the server closes the connection.
    let produce_error = exchange.iter().find_map(|effect| match &effect.kind {
        EffectKind::Note(Note::Refused { error_code, .. }) => Some(ErrorCode(*error_code)),
        _ => None,
    });
    if let Some(error) = produce_error {
        return format!("a Produce request with acks=0 failed with {}", error.name());
    }

    let unanswered = match exchange.first().map(|effect| &effect.kind) {
        Some(EffectKind::Note(Note::RequestReceived { conn: from, api_key, api_version, .. })) if *from == conn => {
            ApiKey(*api_key).api().map(|api| (api, *api_version))
        }
        _ => None,
    };
    let framing_problem = connection.framing.problem.clone();
    let Some((api, version)) = unanswered else {
        return framing_problem
            .unwrap_or_else(|| "malformed request header, or a request that cannot get a response".to_owned());
    };

    match api.served(connection.listener) {
        None => format!("{} is not supported on this listener", api.name),
        Some(versions) if !versions.contains(&version) => {
            format!("{} v{version} is not supported; use v{} to v{}", api.name, versions.start(), versions.end())
        }
        // A valid Produce request with acks=0 is also unanswered, so an invalid frame after it takes precedence.
        Some(_) => framing_problem.unwrap_or_else(|| {
            format!(
                "malformed {} v{version} request, or one with more than {REQUEST_ELEMENTS_MAX} array elements",
                api.name
            )
        }),
    }
}
