//! The ApiVersions exchange that starts every connection, and version negotiation.

use bytes::Bytes;

use super::{Completion, Network, Outcome, Purpose, SendOptions, UnsupportedVersion};
use crate::kafka::client::connections::{State, SupportedVersions};
use crate::kafka::client::outbox::Outbox;
use crate::kafka::network::peers::api_versions_request;
use crate::protocol::node::{ConnId, ConnectToken, EffectKind, EventId};
use crate::protocol::wire::messages::api_versions::{ApiVersionsRequest, ApiVersionsResponse};
use crate::protocol::wire::{self, ApiKey, ErrorCode, Message};

impl Network {
    pub(super) fn opened(&mut self, conn: ConnId, token: ConnectToken, outbox: &mut Outbox<'_>) {
        let node = self.by_token.remove(&token);
        let Some((node, connection)) = node.and_then(|node| Some((node, self.connections.get_mut(&node)?))) else {
            // The connection attempt was abandoned in the meantime.
            return outbox.emit(&[], EffectKind::Close(conn));
        };
        if connection.state != State::Connecting(token) {
            return outbox.emit(&[], EffectKind::Close(conn));
        }

        let connect_event = connection.changed_by;
        connection.checking_api_versions(conn, &self.settings.backoffs, &mut self.rng);
        self.by_conn.insert(conn, node);
        self.send_api_versions(node, ApiVersionsRequest::SCHEMA.last_version, connect_event, outbox);
        if let Some(connection) = self.connections.get_mut(&node) {
            connection.changed_by = outbox.event();
        }
    }

    fn send_api_versions(&mut self, node: i32, version: i16, cause: EventId, outbox: &mut Outbox<'_>) {
        let options = SendOptions { earlier: &[cause], ..SendOptions::to(node) };
        // Cannot fail: the connection is open and this client chose the version.
        let _ = self.send_frame(options, Purpose::ApiVersions, version, &api_versions_request(), outbox);
    }

    /// Completes the handshake, or repeats it with an older version. Returns `None` if the response is malformed.
    pub(super) fn on_api_versions_response(
        &mut self,
        node: i32,
        frame: &Bytes,
        requested: i16,
        done: &mut Vec<Completion>,
        outbox: &mut Outbox<'_>,
    ) -> Option<()> {
        // The error code follows the 4-byte correlation id. A broker that does not support the requested version
        // responds with version 0.
        let error = ErrorCode(i16::from_be_bytes(*frame.get(4..)?.first_chunk()?));
        let version = if error == ErrorCode::UNSUPPORTED_VERSION { 0 } else { requested };
        let (_, response) = wire::decode_response::<ApiVersionsResponse>(frame, version).ok()?;
        let connection = self.connections.get_mut(&node)?;
        let conn = connection.conn()?;

        if error == ErrorCode::UNSUPPORTED_VERSION && requested > 0 {
            // Retry with the broker's highest version, which must be lower than the rejected one.
            let named = response
                .api_keys
                .iter()
                .find(|api| api.api_key == ApiKey::API_VERSIONS.0);
            let version = named.map_or(0, |api| api.max_version.clamp(0, requested - 1));
            let cause = connection.changed_by;
            self.send_api_versions(node, version, cause, outbox);
            return Some(());
        }

        if error.is_error() {
            self.close_connection(node, Outcome::Disconnected, done, outbox);
            return Some(());
        }

        let feature = response
            .finalized_features
            .iter()
            .find(|feature| feature.name == "transaction.version");
        let level = feature.map_or(0, |feature| feature.max_version_level);
        // The report with the newest features epoch is kept.
        let reported = super::TransactionVersion { features_epoch: response.finalized_features_epoch, level };
        self.transaction_version = self.transaction_version.max(reported);

        connection.versions = response
            .api_keys
            .iter()
            .map(|api| SupportedVersions {
                api_key: api.api_key,
                min_version: api.min_version,
                max_version: api.max_version,
            })
            .collect();
        connection.changed_by = outbox.event();
        connection.ready(conn, &self.settings.backoffs, &mut self.rng);
        Some(())
    }

    /// The highest version of an API that both sides support.
    pub(super) fn version_for<M: Message>(&self, node: i32) -> Result<i16, UnsupportedVersion> {
        let connection = self.connections.get(&node).ok_or(UnsupportedVersion)?;
        let key = M::SCHEMA.kind.key();
        let supported = connection
            .versions
            .iter()
            .find(|supported| supported.api_key == key)
            .ok_or(UnsupportedVersion)?;
        let version = M::SCHEMA.last_version.min(supported.max_version);
        if version < M::SCHEMA.first_version.max(supported.min_version) { Err(UnsupportedVersion) } else { Ok(version) }
    }
}
