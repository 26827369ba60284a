//! Requests from a broker or a controller to the active controller (`NodeToControllerChannelManager`,
//! `ForwardingManager`).
//!
//! The channel takes request frames, either the node's own or forwarded from a client, and returns response frames. A
//! request is queued until the quorum has a leader. It is retried after NOT_CONTROLLER or a connection failure.

use std::collections::VecDeque;

use bytes::Bytes;

use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{Duration, EventId, Instant};
use crate::protocol::wire::messages::envelope::EnvelopeResponse;
use crate::protocol::wire::schema::Message;
use crate::protocol::wire::{ErrorCode, RequestHeader, encode_request, without_size};

use super::peers::PeerResponse;

/// The timeout of a request to the controller (`controller.socket.timeout.ms`).
pub(crate) const REQUEST_TIMEOUT: Duration = Duration::from_ms(30_000);
/// How long a forwarded request waits for a controller (`BrokerServer`, `retryTimeoutMs`). Without a limit, a topic
/// could be deleted long after the client has timed out.
const FORWARD_TIMEOUT: Duration = Duration::from_ms(60_000);
/// The delay before a retry (`NodeToControllerRequestThread.doWork`).
const RETRY_BACKOFF: Duration = Duration::from_ms(100);
/// The position of the error code in every response to a node's own request. It follows the correlation id, the empty
/// tagged fields and the throttle time.
const ERROR_CODE_AT: usize = 4 + 1 + 4;

/// The role of this process that sends requests to the active controller.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Role {
    Broker,
    /// A controller, which sends only its registration.
    Controller,
}

impl Role {
    /// Both roles, in the order in which they register.
    pub(crate) const ALL: [Role; 2] = [Role::Controller, Role::Broker];
}

/// A queued or in-flight request.
#[derive(Debug, Clone)]
pub(crate) struct ControllerRequest {
    pub number: u64,
    /// The request frame without its size prefix.
    pub frame: Bytes,
    /// The time at which a client's request was received; `None` for the node's own. A client's request is sent in an
    /// Envelope.
    pub forwarded_at: Option<Instant>,
    pub cause: EventId,
}

impl ControllerRequest {
    fn expiry(&self) -> Option<Instant> {
        Some(self.forwarded_at? + FORWARD_TIMEOUT)
    }
}

/// The response to the request with the same `number`.
#[derive(Debug, Clone)]
pub(crate) struct ControllerResponse {
    pub number: u64,
    /// The response frame without its size prefix. `None` if it could not be encoded or the request timed out.
    pub frame: Option<Bytes>,
    /// The event that produced or delivered the response.
    pub cause: EventId,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct ControllerChannel {
    next_number: u64,
    waiting: VecDeque<ControllerRequest>,
    /// The requests in flight to other nodes, by the request number that `Peers` assigned.
    in_flight: BTreeMap<u64, ControllerRequest>,
    /// Requests in flight to the controller in this process.
    local: Vec<ControllerRequest>,
    responses: VecDeque<ControllerResponse>,
    retry_at: Option<Instant>,
}

impl ControllerChannel {
    /// Queues a request and returns the number that its response will have.
    pub(crate) fn send(&mut self, frame: Bytes, forwarded_at: Option<Instant>, cause: EventId) -> u64 {
        let number = self.next_number;
        self.next_number += 1;
        self.waiting
            .push_back(ControllerRequest { number, frame, forwarded_at, cause });
        number
    }

    /// The next request to send, or `None` during the retry backoff.
    pub(crate) fn next_request(&mut self, now: Instant) -> Option<ControllerRequest> {
        if self.retry_at.is_some_and(|at| at > now) { None } else { self.waiting.pop_front() }
    }

    /// Clears an elapsed backoff, even if there is no controller yet, and fails the forwarded requests that have
    /// expired.
    pub(crate) fn tick(&mut self, now: Instant) {
        self.retry_at = self.retry_at.filter(|at| *at > now);
        self.waiting.retain(|request| {
            let is_expired = request.expiry().is_some_and(|expiry| expiry <= now);
            if is_expired {
                self.responses.push_back(ControllerResponse {
                    number: request.number,
                    frame: None,
                    cause: request.cause,
                });
            }
            !is_expired
        });
    }

    /// Records that the request was sent to another node.
    pub(crate) fn sent(&mut self, peer_request_number: u64, request: ControllerRequest) {
        self.in_flight.insert(peer_request_number, request);
    }

    /// Records that the request was passed to the controller in this process.
    pub(crate) fn sent_locally(&mut self, request: ControllerRequest) {
        self.local.push(request);
    }

    /// Retries a request that the controller in this process rejected because it is no longer active.
    pub(crate) fn refused(&mut self, number: u64, now: Instant) {
        if let Some(at) = self.local.iter().position(|request| request.number == number) {
            let request = self.local.remove(at);
            self.retry(request, now);
        }
    }

    /// Requeues a request at the front and starts the backoff.
    fn retry(&mut self, request: ControllerRequest, now: Instant) {
        self.waiting.push_front(request);
        self.retry_at = Some(now + RETRY_BACKOFF);
    }

    /// Completes or retries a request that was sent to another node.
    pub(crate) fn handle_peer_response(&mut self, completed: PeerResponse, now: Instant, cause: EventId) {
        let Some(request) = self.in_flight.remove(&completed.number) else { return };
        match completed
            .response
            .map(|frame| unwrap_response(&request, frame, completed.version))
        {
            Some(Unwrapped::Response(frame)) => {
                self.complete(ControllerResponse { number: request.number, frame, cause })
            }
            Some(Unwrapped::NotController) | None => self.retry(request, now),
        }
    }

    pub(crate) fn complete(&mut self, response: ControllerResponse) {
        self.local.retain(|request| request.number != response.number);
        self.responses.push_back(response);
    }

    pub(crate) fn next_response(&mut self) -> Option<ControllerResponse> {
        self.responses.pop_front()
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        self.waiting
            .iter()
            .filter_map(ControllerRequest::expiry)
            .chain(self.retry_at)
            .min()
    }
}

enum Unwrapped {
    Response(Option<Bytes>),
    NotController,
}

fn unwrap_response(request: &ControllerRequest, frame: Bytes, version: i16) -> Unwrapped {
    if request.forwarded_at.is_none() {
        let code = frame.get(ERROR_CODE_AT..).and_then(|rest| rest.first_chunk());
        let refused = code.is_some_and(|code| i16::from_be_bytes(*code) == ErrorCode::NOT_CONTROLLER.0);
        return if refused { Unwrapped::NotController } else { Unwrapped::Response(Some(frame)) };
    }

    match crate::protocol::wire::decode_response::<EnvelopeResponse>(&frame, version) {
        Ok((_, envelope)) if envelope.error_code == ErrorCode::NOT_CONTROLLER.0 => Unwrapped::NotController,
        Ok((_, envelope)) => Unwrapped::Response(envelope.response_data),
        Err(_) => Unwrapped::Response(None),
    }
}

/// Encodes a node's request in the latest version of its API, which every controller of this release supports.
pub(crate) fn encode_controller_request<M: Message>(node_id: i32, body: &M) -> Option<bytes::Bytes> {
    let header = RequestHeader::new(M::SCHEMA.kind.key(), M::SCHEMA.last_version, 0, node_id.to_string());
    without_size(encode_request(&header, body).ok()?)
}

impl ControllerResponse {
    /// Decodes the response to a request from [`encode_controller_request`].
    pub(crate) fn read<M: Message>(&self) -> Option<M> {
        let (_, body) = crate::protocol::wire::decode_response(self.frame.as_ref()?, M::SCHEMA.last_version).ok()?;
        Some(body)
    }
}
