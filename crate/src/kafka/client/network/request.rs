//! A client's requests and their outcomes.

use bytes::Bytes;

use crate::kafka::client::consumer::{GroupRequest, Lookup, Validation};
use crate::kafka::client::coordinator::CoordinatorKey;
use crate::kafka::client::producer::BatchId;
use crate::protocol::node::{CallId, EventId, TopicPartition};
use crate::protocol::wire::{self, ErrorCode, Message};

/// How a request completed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(in crate::kafka::client) enum Outcome {
    /// The frame of the response, header included.
    Response(Bytes),
    /// No response is expected, and the send buffer has taken the request.
    Written,
    Disconnected,
    TimedOut,
    /// Never sent: the node has no version of the API that can carry the request.
    Unsupported,
}

#[derive(Debug, Clone)]
pub(in crate::kafka::client) struct Completion {
    pub request: Request,
    pub node: i32,
    pub version: i16,
    pub outcome: Outcome,
    /// The event in which the request was sent.
    pub sent_by: EventId,
}

impl Completion {
    /// The decoded response, or the error code that stands for its absence.
    pub(crate) fn response<M: Message>(&self) -> Result<M, ErrorCode> {
        let response = match &self.outcome {
            Outcome::Response(frame) => wire::decode_response(frame, self.version).ok(),
            Outcome::Unsupported => return Err(ErrorCode::UNSUPPORTED_VERSION),
            Outcome::Written | Outcome::Disconnected | Outcome::TimedOut => None,
        };
        response.map(|(_, body)| body).ok_or(ErrorCode::NETWORK_EXCEPTION)
    }
}

/// The node and this client have no version of the API in common.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::kafka::client) struct UnsupportedVersion;

/// The context of an in-flight request. One type covers all clients, so that they share one network layer.
#[derive(Debug, Clone)]
pub(in crate::kafka::client) enum Request {
    Produce(Vec<BatchId>),
    InitProducerId,
    /// Fetch or ShareFetch.
    Fetch,
    ShareAcknowledge,
    ListOffsets {
        lookup: Lookup,
        partitions: Vec<(TopicPartition, i64)>,
    },
    /// OffsetForLeaderEpoch.
    Validate(Vec<Validation>),
    /// A Metadata request of the application, not for the cache.
    TopicMetadata(CallId),
    Admin(CallId),
    FindCoordinator(CoordinatorKey),
    Group(GroupRequest),
    Transaction,
}

/// The destination, options and causes of a request.
#[derive(Debug, Clone, Copy)]
pub(in crate::kafka::client) struct SendOptions<'a> {
    pub node: i32,
    /// False for acks=0: the request is complete once it is written.
    pub expects_response: bool,
    /// An upper bound on the API version.
    pub latest: i16,
    /// Extends `request.timeout.ms` for a request that the broker may hold for longer.
    pub min_timeout_ms: i64,
    /// The earlier events that the request waited for. The trace names them as its causes.
    pub earlier: &'a [EventId],
    /// The batches in a Produce request.
    pub batches: &'a [u64],
}

impl SendOptions<'_> {
    pub(crate) fn to(node: i32) -> SendOptions<'static> {
        SendOptions { node, expects_response: true, latest: i16::MAX, min_timeout_ms: 0, earlier: &[], batches: &[] }
    }
}
