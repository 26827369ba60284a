//! An admin request of any API, with its route.

use std::fmt;
use std::sync::Arc;

use crate::kafka::client::coordinator::CoordinatorKey;
use crate::kafka::client::group_offsets::LAST_VERSION_BY_NAME;
use crate::kafka::client::network::{Network, Request, SendOptions, UnsupportedVersion};
use crate::kafka::client::outbox::Outbox;
use crate::protocol::node::{CallId, ClusterNode, TopicPartition};
use crate::protocol::wire::{ApiKey, Message};

/// The last Fetch version that identifies topics by name.
const LAST_FETCH_BY_NAME: i16 = 12;

#[derive(Debug, Clone)]
pub(crate) struct Outgoing {
    pub(super) route: Route,
    pub(super) body: Arc<dyn Body>,
}

#[derive(Debug, Clone)]
pub(super) enum Route {
    /// The least loaded broker. Controller requests take this route too, because brokers forward them.
    AnyBroker,
    /// A specific broker. The request waits until the cached metadata lists it.
    Broker(i32),
    /// The leader in the cached metadata. A retry refreshes it.
    Leader(TopicPartition),
    /// A coordinator. It is looked up for each call, and again after an error that suggests it has moved.
    Coordinator(CoordinatorKey),
    /// A broker that the call has looked up itself. If the connection fails, the call starts over.
    Resolved(ClusterNode),
}

/// A function that builds a request when it is sent, from the API version and the milliseconds left until the deadline.
pub(super) trait Body: Send + Sync {
    fn api(&self) -> ApiKey;

    fn send(
        &self,
        network: &mut Network,
        options: SendOptions<'_>,
        call: CallId,
        timeout_ms: i32,
        outbox: &mut Outbox<'_>,
    ) -> Result<(), UnsupportedVersion>;
}

impl<M: Message, F: Fn(i16, i32) -> M + Send + Sync> Body for F {
    fn api(&self) -> ApiKey {
        ApiKey(M::SCHEMA.kind.key())
    }

    fn send(
        &self,
        network: &mut Network,
        options: SendOptions<'_>,
        call: CallId,
        timeout_ms: i32,
        outbox: &mut Outbox<'_>,
    ) -> Result<(), UnsupportedVersion> {
        // These requests name their topics, so they cannot use the later versions that require topic ids.
        let latest = match self.api() {
            ApiKey::OFFSET_COMMIT | ApiKey::OFFSET_FETCH => LAST_VERSION_BY_NAME,
            ApiKey::FETCH => LAST_FETCH_BY_NAME,
            _ => i16::MAX,
        };
        network.send(
            SendOptions { latest, ..options },
            Request::Admin(call),
            |version| self(version, timeout_ms),
            outbox,
        )
    }
}

impl fmt::Debug for dyn Body {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Body")
    }
}
