//! Injected errors on one connection, for the simulated broker and for the native proxy.
//!
//! To make a request fail, the injector gives the broker a substitute: the same request without the parts that must
//! fail, or a request without effect if all of it fails. It then adds the error to the broker's response.
//!
//! Since the broker still handles one request for each that the client sent, responses stay in order, sessions stay
//! valid, and a paused broker sends nothing.

/// Builds a struct with defaults for the fields that are not listed: `new!(Foo { a })` is
/// `Foo { a, ..Default::default() }`.
macro_rules! new {
    ($name:ident { $($field:ident $(: $value:expr)?),* $(,)? }) => {
        $name { $($field $(: $value)?,)* ..Default::default() }
    };
}

mod partial;
mod scope;
mod share;
mod whole;

use std::collections::VecDeque;

use bytes::Bytes;

use crate::protocol::wire::messages::api_versions::ApiVersionsRequest;
use crate::protocol::wire::{
    ApiKey, ErrorCode, Message, RequestFrame, RequestHeader, decode_response, encode_request, without_size,
};

pub(crate) use self::scope::{Partitions, Scope};
pub(crate) use self::whole::error_response_apis;

/// The correlation id of every substitute. No client uses it, because clients count up from 0.
pub(crate) const SUBSTITUTE_CORRELATION_ID: i32 = -2;

/// A request and its injected error.
#[derive(Debug, Clone)]
struct Failure {
    request: RequestFrame,
    error: ErrorCode,
    /// The partitions that fail. It is empty if the whole request fails.
    failing: Partitions,
}

impl Failure {
    /// A substitute with this body, in the version of the original request.
    fn substitute<M: Message>(&self, body: &M) -> Option<RequestFrame> {
        with_body(&self.request, self.request.version(), SUBSTITUTE_CORRELATION_ID, body)
    }

    /// A substitute that has no effect.
    fn placeholder(&self) -> Option<RequestFrame> {
        with_body(&self.request, 0, SUBSTITUTE_CORRELATION_ID, &ApiVersionsRequest::default())
    }

    fn decode<M: Message>(&self, response: &Bytes) -> Option<M> {
        Some(decode_response(response, self.request.version()).ok()?.1)
    }
}

/// A request frame with `body` and the client id of `request`.
fn with_body<M: Message>(request: &RequestFrame, version: i16, correlation_id: i32, body: &M) -> Option<RequestFrame> {
    let header = new!(RequestHeader {
        request_api_key: M::SCHEMA.kind.key(),
        request_api_version: version,
        correlation_id,
        client_id: Some(request.client_id().to_owned()),
    });
    RequestFrame::new(without_size(encode_request(&header, body).ok()?)?).ok()
}

/// Makes the client's response from the broker's response to the substitute.
type Respond = fn(&Failure, &Bytes) -> Option<Bytes>;

/// A substitute, and the function that converts its response. `None` means that the connection must be closed.
type Plan = Option<(RequestFrame, Respond)>;

/// Ignores the response to the substitute, and fails the whole request.
const FAIL_WHOLE: Respond = |failure, _| whole::error_response(&failure.request, failure.error);

/// Replaces the requests that must fail, and the responses to them.
///
/// Frames have no size prefix. `None` means that the connection must be closed, as Kafka does for a malformed request
/// and for a failed one with acks=0.
#[derive(Debug, Clone, Default)]
pub(crate) struct ErrorInjector {
    /// The failures whose substitute has no response yet, oldest first.
    pending: VecDeque<(Failure, Respond)>,
    /// The partitions that a substitute has removed from the connection's share session, until the next ShareFetch.
    suspended: Partitions,
}

impl ErrorInjector {
    /// Returns the request that the broker must handle. `error` is the error to inject, if any, with the partitions
    /// that it affects. If no partitions are given, the whole request fails.
    pub(crate) fn on_request(
        &mut self,
        mut request: RequestFrame,
        error: Option<(ErrorCode, Partitions)>,
    ) -> Option<RequestFrame> {
        if !self.suspended.is_empty() && request.api_key() == ApiKey::SHARE_FETCH {
            request = share::resume(&request, std::mem::take(&mut self.suspended))?;
        }

        let Some((error, failing)) = error else { return Some(request) };
        let failure = Failure { request, error, failing };
        // A request with acks=0 gets no response, so its failure closes the connection.
        if !failure.request.expects_response() {
            return None;
        }

        let (substitute, respond) = match failure.request.api_key() {
            // The broker must get these requests, so that the share session stays valid. After a session error the
            // client opens a new session anyway.
            ApiKey::SHARE_FETCH if !share::is_session_error(error) => share::fetch(&failure, &mut self.suspended)?,
            ApiKey::SHARE_ACKNOWLEDGE if !share::is_session_error(error) => share::acknowledge(&failure)?,
            _ if failure.failing.is_empty() => (failure.placeholder()?, FAIL_WHOLE),
            _ => partial::plan(&failure)?,
        };

        self.pending.push_back((failure, respond));
        Some(substitute)
    }

    /// Converts the broker's response to the oldest pending substitute into the response for the client.
    pub(crate) fn on_response(&mut self, response: Bytes) -> Option<Bytes> {
        let Some((failure, respond)) = self.pending.pop_front() else { return Some(response) };
        respond(&failure, &response)
    }
}
