//! What a broker, or another controller, asks of the active one, wherever that is (`NodeToControllerChannelManager`,
//! `ForwardingManager`).
//!
//! In: request frames, the broker's own or a client's. Out: the frames of their answers. A request waits here until
//! somebody leads the quorum, and is asked again when the one that was asked is not the controller any more, or is gone:
//! its answer would have been lost with it.

use std::collections::VecDeque;

use bytes::Bytes;

use crate::node::{Duration, EventId, Instant};
use crate::ordered::BTreeMap;
use crate::wire::messages::envelope::EnvelopeResponse;
use crate::wire::schema::Message;
use crate::wire::{ErrorCode, RequestHeader, encode_request, without_size};

use super::peers::PeerResponse;

/// How long a controller may take (`controller.socket.timeout.ms`).
pub(crate) const REQUEST_TIMEOUT: Duration = Duration::from_ms(30_000);
/// How long a client's request waits for a controller (`BrokerServer`, `retryTimeoutMs`). Whoever has given up on deleting a
/// topic does not expect it to be done an hour later.
const FORWARD_TIMEOUT: Duration = Duration::from_ms(60_000);
/// How long to wait before the next one is asked (`NodeToControllerRequestThread.doWork`).
const RETRY_BACKOFF: Duration = Duration::from_ms(100);
/// Correlation id, no tags, throttle time: then comes the error code, in every answer to a broker's own request.
const ERROR_CODE_AT: usize = 4 + 1 + 4;

/// Who in a process has a word with the active controller.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Role {
    Broker,
    /// A controller that registers.
    Controller,
}

impl Role {
    /// In the order in which they register.
    pub const ALL: [Role; 2] = [Role::Controller, Role::Broker];
}

/// A request on its way.
#[derive(Debug, Clone)]
pub(crate) struct ControllerRequest {
    pub number: u64,
    /// The request's frame, without its size.
    pub frame: Bytes,
    /// When it came, if it is a client's: that goes in an envelope.
    pub forwarded_at: Option<Instant>,
    pub cause: EventId,
}

impl ControllerRequest {
    fn expiry(&self) -> Option<Instant> {
        Some(self.forwarded_at? + FORWARD_TIMEOUT)
    }
}

/// An answer, by the number of its request.
#[derive(Debug, Clone)]
pub(crate) struct ControllerResponse {
    pub number: u64,
    /// The response's frame, without its size; `None` if there is no form for it, or no controller in time.
    pub frame: Option<Bytes>,
    /// The event in which it was decided, or arrived.
    pub cause: EventId,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct ControllerChannel {
    next_number: u64,
    waiting: VecDeque<ControllerRequest>,
    /// By the peers' number.
    in_flight: BTreeMap<u64, ControllerRequest>,
    /// With the controller in the same process.
    local: Vec<ControllerRequest>,
    responses: VecDeque<ControllerResponse>,
    retry_at: Option<Instant>,
}

impl ControllerChannel {
    /// Gives the number that the answer will carry.
    pub fn send(&mut self, frame: Bytes, forwarded_at: Option<Instant>, cause: EventId) -> u64 {
        let number = self.next_number;
        self.next_number += 1;
        self.waiting.push_back(ControllerRequest { number, frame, forwarded_at, cause });
        number
    }

    /// What may be asked now.
    pub fn next_request(&mut self, now: Instant) -> Option<ControllerRequest> {
        if self.retry_at.is_some_and(|at| at > now) { None } else { self.waiting.pop_front() }
    }

    /// The pause is over, whether or not somebody is there to be asked; what has waited too long is given up.
    pub fn tick(&mut self, now: Instant) {
        self.retry_at = self.retry_at.filter(|at| *at > now);
        self.waiting.retain(|request| {
            let is_over = request.expiry().is_some_and(|expiry| expiry <= now);
            if is_over {
                self.responses.push_back(ControllerResponse {
                    number: request.number,
                    frame: None,
                    cause: request.cause,
                });
            }
            !is_over
        });
    }

    /// The request has gone to another node.
    pub fn sent(&mut self, peers_number: u64, request: ControllerRequest) {
        self.in_flight.insert(peers_number, request);
    }

    /// The controller in the same process has the request.
    pub fn sent_locally(&mut self, request: ControllerRequest) {
        self.local.push(request);
    }

    /// The controller in the same process is not the active one any more.
    pub fn refused(&mut self, number: u64, now: Instant) {
        if let Some(at) = self.local.iter().position(|request| request.number == number) {
            let request = self.local.remove(at);
            self.retry(request, now);
        }
    }

    /// Nobody took it: it is asked again, before all others.
    fn retry(&mut self, request: ControllerRequest, now: Instant) {
        self.waiting.push_front(request);
        self.retry_at = Some(now + RETRY_BACKOFF);
    }

    /// What another node made of a request.
    pub fn handle_peer_response(&mut self, completed: PeerResponse, now: Instant, cause: EventId) {
        let Some(request) = self.in_flight.remove(&completed.number) else { return };
        match completed.response.map(|frame| unwrap_response(&request, frame, completed.version)) {
            Some(Unwrapped::Response(frame)) => {
                self.complete(ControllerResponse { number: request.number, frame, cause })
            }
            Some(Unwrapped::NotController) | None => self.retry(request, now),
        }
    }

    pub fn complete(&mut self, response: ControllerResponse) {
        self.local.retain(|request| request.number != response.number);
        self.responses.push_back(response);
    }

    pub fn next_response(&mut self) -> Option<ControllerResponse> {
        self.responses.pop_front()
    }

    pub fn next_timeout(&self) -> Option<Instant> {
        self.waiting.iter().filter_map(ControllerRequest::expiry).chain(self.retry_at).min()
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
    match crate::wire::decode_response::<EnvelopeResponse>(&frame, version) {
        Ok((_, envelope)) if envelope.error_code == ErrorCode::NOT_CONTROLLER.0 => Unwrapped::NotController,
        Ok((_, envelope)) => Unwrapped::Response(envelope.response_data),
        Err(_) => Unwrapped::Response(None),
    }
}

/// The frame of a node's request in its last version, which every controller of this version speaks.
pub(crate) fn encode_controller_request<M: Message>(node_id: i32, body: &M) -> Option<bytes::Bytes> {
    let header = RequestHeader {
        request_api_key: M::SCHEMA.kind.key(),
        request_api_version: M::SCHEMA.last_version,
        client_id: Some(node_id.to_string()),
        ..Default::default()
    };
    without_size(encode_request(&header, body).ok()?)
}

impl ControllerResponse {
    /// Decodes the response to a request from [`encode_controller_request`].
    pub fn read<M: Message>(&self) -> Option<M> {
        let (_, body) = crate::wire::decode_response(self.frame.as_ref()?, M::SCHEMA.last_version).ok()?;
        Some(body)
    }
}
