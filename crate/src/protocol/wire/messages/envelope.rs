//! Envelope (key 58, KIP-590): a client request that a broker forwards to the controller.

use bytes::Bytes;

use crate::protocol::wire::schema::message;

message! {
    /// A request that a broker received and forwards.
    pub struct EnvelopeRequest: request 58, versions 0..=0, flexible 0.. {
        /// Header and body, as the client sent them.
        request_data: Bytes,
        /// Who the client is; null for a request that is the broker's own.
        request_principal: Option<Bytes>,
        /// The client's IP address.
        client_host_address: Bytes,
    }

    /// The controller's response, to be relayed to the client.
    pub struct EnvelopeResponse: response 58, versions 0..=0, flexible 0.. {
        /// Header and body; null if the request came to nothing.
        response_data: Option<Bytes>,
        error_code: i16,
    }
}
