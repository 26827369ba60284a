//! A received request with a decoded header. The request handler decodes the body.

use bytes::Bytes;

use super::frame::{SIZE_BYTES, without_prefix};
use super::header::{RequestHeader, decode_request_header};
use super::messages::produce::ProduceRequest;
use super::reader::Reader;
use super::schema::Message;
use super::{ApiKey, WireError, decode, encode_response};
use crate::protocol::disk::Slice;

/// A request frame without its size prefix.
#[derive(Debug, Clone, PartialEq)]
pub struct RequestFrame {
    header: RequestHeader,
    frame: Bytes,
    body_at: usize,
}

impl RequestFrame {
    /// Decodes the header. Fails for an unknown API key.
    pub fn new(frame: Bytes) -> Result<RequestFrame, WireError> {
        let (header, body_at) = decode_request_header(&frame)?;
        Ok(RequestFrame { header, frame, body_at })
    }

    pub fn api_key(&self) -> ApiKey {
        ApiKey(self.header.request_api_key)
    }

    pub fn version(&self) -> i16 {
        self.header.request_api_version
    }

    pub fn correlation_id(&self) -> i32 {
        self.header.correlation_id
    }

    /// The client id, or an empty string if it is null.
    pub fn client_id(&self) -> &str {
        self.header.client_id.as_deref().unwrap_or_default()
    }

    pub fn bytes(&self) -> &Bytes {
        &self.frame
    }

    /// Whether the request gets a response. Only a Produce request with acks=0 does not.
    pub(crate) fn expects_response(&self) -> bool {
        self.api_key() != ApiKey::PRODUCE || self.acks() != Some(0)
    }

    /// The `acks` of a Produce request. It follows the transactional id, so only the start of the body is read.
    fn acks(&self) -> Option<i16> {
        let schema = ProduceRequest::SCHEMA;
        let version = self.version();
        let mut reader = Reader::new(&self.frame, self.body_at, version, schema.is_flexible(version));
        let transactional_id = schema.root.fields.first()?;
        let length = reader.length(transactional_id, &transactional_id.ty).ok()?;
        reader.take(length.unwrap_or(0)).ok()?;
        reader.array().ok().map(i16::from_be_bytes)
    }

    /// Decodes the body. `None` if it is not a valid `M`.
    pub fn read<M: Message>(&self) -> Option<M> {
        decode(&self.frame, self.body_at, self.version()).ok()
    }

    /// Encodes a response frame without its size prefix. `None` if the request's version cannot represent `body`.
    pub fn response<M: Message>(&self, body: &M) -> Option<Bytes> {
        without_size(encode_response(self.version(), self.correlation_id(), body).ok()?)
    }

    /// Decodes the body, calls `handler` and encodes its response; `None` if decoding or encoding fails.
    pub(crate) fn serve<Q: Message, R: Message>(&self, handler: impl FnOnce(&Q) -> R) -> Option<Bytes> {
        self.response(&handler(&self.read()?))
    }
}

/// Joins the slices of a frame into one buffer and strips the size prefix.
pub fn without_size(chunks: Vec<Slice>) -> Option<Bytes> {
    let joined = match &chunks[..] {
        [Slice::Bytes(bytes)] => bytes.clone(),
        _ => {
            let pieces: Result<Vec<Bytes>, _> = chunks.iter().map(Slice::to_bytes).collect();
            pieces.ok()?.concat().into()
        }
    };
    (joined.len() >= SIZE_BYTES).then(|| without_prefix(&joined))
}
