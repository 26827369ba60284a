//! A request as it came: its header read, its body left to whoever serves it.

use bytes::Bytes;

use super::header::{RequestHeader, decode_request_header};
use super::schema::Message;
use super::{ApiKey, WireError, decode, encode_response};
use crate::disk::Slice;

/// How long the size in front of every frame is.
const SIZE_BYTES: usize = 4;

/// The frame of a request without its size.
#[derive(Debug, Clone, PartialEq)]
pub struct RequestFrame {
    header: RequestHeader,
    frame: Bytes,
    body_at: usize,
}

impl RequestFrame {
    /// Reads the header; the key must be one of Kafka's.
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

    /// Empty if the client has none.
    pub fn client_id(&self) -> &str {
        self.header.client_id.as_deref().unwrap_or_default()
    }

    pub fn bytes(&self) -> &Bytes {
        &self.frame
    }

    /// The body; `None` if the bytes are not that message.
    pub fn read<M: Message>(&self) -> Option<M> {
        decode(&self.frame, self.body_at, self.version()).ok()
    }

    /// The frame of the response without its size; `None` if the request's version cannot carry it.
    pub fn response<M: Message>(&self, body: &M) -> Option<Bytes> {
        without_size(encode_response(self.version(), self.correlation_id(), body).ok()?)
    }

    /// Decodes the body, calls `handler` and encodes its response; `None` if decoding or encoding fails.
    pub(crate) fn serve<Q: Message, R: Message>(&self, handler: impl FnOnce(&Q) -> R) -> Option<Bytes> {
        self.response(&handler(&self.read()?))
    }
}

/// One piece of memory out of the pieces of a frame, without the size in front.
pub fn without_size(chunks: Vec<Slice>) -> Option<Bytes> {
    let joined = match &chunks[..] {
        [Slice::Bytes(bytes)] => bytes.clone(),
        _ => {
            let pieces: Result<Vec<Bytes>, _> = chunks.iter().map(Slice::to_bytes).collect();
            pieces.ok()?.concat().into()
        }
    };
    (joined.len() >= SIZE_BYTES).then(|| joined.slice(SIZE_BYTES..))
}
