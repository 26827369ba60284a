//! Defines [`Call`], which a request handler returns to have operations run by a coordinator.
//!
//! A coordinator has one shard for each partition of its internal topic. One request can concern several shards, such
//! as a DescribeGroups for several groups. So a call has a list of parts, each an operation on one shard.

use std::sync::Arc;

use bytes::Bytes;

use crate::kafka::coordinator::Shard;
use crate::kafka::metadata::MetadataImage;
use crate::protocol::wire::{ErrorCode, Message, encode_response, without_size};

/// An operation with the partition of its shard, or the error that rejects it beforehand.
pub(crate) type Part<S> = Result<(i32, <S as Shard>::Request), ErrorCode>;

pub(crate) type PartResult<S> = Result<<S as Shard>::Response, ErrorCode>;

/// Takes the parts' results, the metadata, the API version and the correlation id, and returns the response's frame.
pub(super) type Responder<S> = Arc<dyn Fn(Vec<PartResult<S>>, &MetadataImage, i16, i32) -> Option<Bytes> + Send + Sync>;

/// What a request handler returns: the operations to run, and how to build the response from their results.
pub(crate) struct Call<S: Shard> {
    pub(super) parts: Vec<Part<S>>,
    pub(super) responder: Responder<S>,
}

impl<S: Shard<Request: Clone>> Clone for Call<S> {
    fn clone(&self) -> Self {
        Call { parts: self.parts.clone(), responder: self.responder.clone() }
    }
}

impl<S: Shard> Call<S> {
    /// A call of several operations. `respond` receives one result for each, in order, and the metadata at that time.
    pub(crate) fn many<M: Message>(
        parts: Vec<Part<S>>,
        respond: impl Fn(Vec<PartResult<S>>, &MetadataImage) -> M + Send + Sync + 'static,
    ) -> Self {
        let responder: Responder<S> = Arc::new(move |results, image, version, correlation_id| {
            without_size(encode_response(version, correlation_id, &respond(results, image)).ok()?)
        });
        Call { parts, responder }
    }

    pub(crate) fn one<M: Message>(part: Part<S>, respond: impl Fn(PartResult<S>) -> M + Send + Sync + 'static) -> Self {
        Call::many(vec![part], move |mut results, _| {
            respond(results.pop().unwrap_or(Err(ErrorCode::UNKNOWN_SERVER_ERROR)))
        })
    }

    /// A request that needs no shard.
    pub(crate) fn ready<M: Message + Clone + Send + Sync + 'static>(response: M) -> Self {
        Call::many(Vec::new(), move |_, _| response.clone())
    }

    /// The same call with every operation rejected.
    pub(super) fn rejected(self, error: ErrorCode) -> Self {
        Call { parts: self.parts.iter().map(|_| Err(error)).collect(), responder: self.responder }
    }
}

/// The error code for a result that a handler cannot use: the error itself, or UNKNOWN_SERVER_ERROR if the shard
/// returned a response of an unexpected kind.
pub(crate) fn error_code<R>(result: &Result<R, ErrorCode>) -> i16 {
    result.as_ref().err().unwrap_or(&ErrorCode::UNKNOWN_SERVER_ERROR).0
}
