//! Request and response headers. The header version depends only on the API key and the API version.

use bytes::Bytes;

use super::api::ApiKey;
use super::decode::decode_prefix;
use super::reader::Reader;
use super::schema::message;
use super::{WireError, WireErrorKind};

message! {
    /// Flexible requests use version 2, which has tagged fields. All others use version 1.
    pub struct RequestHeader: header, versions 1..=2, flexible 2.. {
        request_api_key: i16,
        request_api_version: i16,
        /// Chosen by the client; the response carries it back.
        correlation_id: i32,
        /// The client id is not compact even in version 2, so that a broker can read it before it knows the version.
        client_id: Option<String> [old_encoding],
    }

    /// Flexible responses use version 1, which has tagged fields. ApiVersions is the exception.
    pub struct ResponseHeader: header, versions 0..=1, flexible 1.. {
        correlation_id: i32,
    }
}

impl RequestHeader {
    pub(crate) fn new(request_api_key: i16, request_api_version: i16, correlation_id: i32, client_id: String) -> Self {
        let client_id = Some(client_id);
        RequestHeader { request_api_key, request_api_version, correlation_id, client_id, ..Default::default() }
    }
}

pub(crate) const fn request_header_version(flexible: bool) -> i16 {
    if flexible { 2 } else { 1 }
}

/// ApiVersions responses always use header version 0, because a client must parse them before it knows the broker's
/// versions (KIP-511).
pub(crate) const fn response_header_version(key: i16, flexible: bool) -> i16 {
    if flexible && key != ApiKey::API_VERSIONS.0 { 1 } else { 0 }
}

/// Decodes a request header and returns it with the body's position. The API key must be known. The caller checks
/// whether the version is supported, because an ApiVersions request of any version gets a response.
pub fn decode_request_header(frame: &Bytes) -> Result<(RequestHeader, usize), WireError> {
    let (key, version) = key_and_version(frame)?;
    let api = ApiKey(key)
        .api()
        .ok_or(WireError::new(0, WireErrorKind::UnknownMessage { key }))?;
    decode_prefix(frame, 0, request_header_version(api.is_flexible(version)))
}

/// The first two fields of every request header.
pub(super) fn key_and_version(frame: &Bytes) -> Result<(i16, i16), WireError> {
    let mut reader = Reader::new(frame, 0, 0, /* flexible */ false);
    Ok((i16::from_be_bytes(reader.array()?), i16::from_be_bytes(reader.array()?)))
}

/// Decodes a response header and returns it with the body's position. `key` and `version` are those of the request with
/// the same correlation id.
pub fn decode_response_header(frame: &Bytes, key: ApiKey, version: i16) -> Result<(ResponseHeader, usize), WireError> {
    let api = key
        .api()
        .ok_or(WireError::new(0, WireErrorKind::UnknownMessage { key: key.0 }))?;
    decode_prefix(frame, 0, response_header_version(key.0, api.is_flexible(version)))
}
