//! A client that sends any request to a broker and returns the response, one request at a time.
//!
//! It handles bootstrapping, connections and versions. Retries and deadlines are left to its owner. The command-line
//! tools use it because they print fields and per-entry errors that the admin client's replies leave out.

use std::fmt::Debug;
use std::sync::Arc;

use bytes::Bytes;

use super::config::ConnectionConfig;
use super::drive::{Driven, drive};
use super::group_offsets::LAST_VERSION_BY_NAME;
use super::metadata::Metadata;
use super::network::{Completion, Network, Outcome, Request, Sent};
use super::outbox::Outbox;
use crate::node::{At, CallId, ClusterNode, Command, Effect, Input, Rng};
use crate::wire::{ApiKey, Message};

const MAX_IN_FLIGHT: i32 = 100;

/// A request of any API.
#[derive(Debug, Clone)]
pub(crate) struct Outgoing {
    /// `None`: any broker.
    broker: Option<ClusterNode>,
    body: Arc<dyn Body>,
}

impl Outgoing {
    pub fn new<M: Message + Clone + Debug + Send + Sync + 'static>(broker: Option<ClusterNode>, body: M) -> Outgoing {
        Outgoing { broker, body: Arc::new(body) }
    }
}

trait Body: Debug + Send + Sync {
    fn submit(&self, network: &mut Network, node: i32, id: CallId, outbox: &mut Outbox<'_>);
}

impl<M: Message + Clone + Debug + Send + Sync> Body for M {
    fn submit(&self, network: &mut Network, node: i32, id: CallId, outbox: &mut Outbox<'_>) {
        let names_topics = matches!(ApiKey(M::SCHEMA.kind.key()), ApiKey::OFFSET_COMMIT | ApiKey::OFFSET_FETCH);
        let latest = if names_topics { LAST_VERSION_BY_NAME } else { i16::MAX };
        network.submit(Sent { latest, ..Sent::to(node) }, Request::Admin(id), self.clone(), outbox);
    }
}

/// The result of a request.
#[derive(Debug, Clone)]
pub(crate) enum Response {
    Frame {
        frame: Bytes,
        version: i16,
    },
    /// The connection failed or the request timed out.
    Lost,
    /// The broker has no version of the API that can carry the request.
    Unsupported,
}

#[derive(Debug, Clone)]
pub(crate) struct Requester {
    network: Network,
    /// Identifies the newest request. Responses to earlier ones are dropped.
    id: CallId,
    unsent: Option<Outgoing>,
    /// A connection to the unsent request's broker has been attempted.
    contacted: bool,
    response: Option<Response>,
}

impl Requester {
    pub fn new(client_id: String, config: &ConnectionConfig, seed: u64) -> Requester {
        let rng = Rng::new(seed);
        let metadata = Metadata::new(config, None, false, rng.fork("metadata"));
        let network = Network::new(client_id, config, MAX_IN_FLIGHT, metadata, rng.fork("network"));
        Requester { network, id: CallId(0), unsent: None, contacted: false, response: None }
    }

    /// Replaces the request in progress. It is sent during the next `handle`.
    pub fn start(&mut self, request: Outgoing) {
        if let Some(broker) = &request.broker {
            self.network.add_coordinator(broker.id, broker.address.clone());
        }
        self.id.0 += 1;
        (self.unsent, self.contacted, self.response) = (Some(request), false, None);
    }

    /// Returns the result of the request in progress once there is one.
    pub fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>) -> Option<Response> {
        drive(self, input, &mut Outbox::new(at, out));
        self.response.take()
    }

    pub fn next_timeout_ms(&self) -> Option<i64> {
        self.network.next_timeout_ms()
    }
}

impl Driven for Requester {
    fn network(&mut self) -> &mut Network {
        &mut self.network
    }

    fn is_closed(&self) -> bool {
        false
    }

    fn command(&mut self, _: CallId, _: Command, _: &mut Outbox<'_>) {}

    fn complete(&mut self, done: Completion, _: &mut Outbox<'_>) {
        if matches!(done.request, Request::Admin(id) if id == self.id) {
            self.response = Some(match done.outcome {
                Outcome::Response(frame) => Response::Frame { frame, version: done.version },
                Outcome::Unsupported => Response::Unsupported,
                Outcome::Written | Outcome::Disconnected | Outcome::TimedOut => Response::Lost,
            });
        }
    }

    fn advance(&mut self, outbox: &mut Outbox<'_>) -> bool {
        let Some(request) = &self.unsent else { return false };
        let broker = request.broker.as_ref().map(|broker| broker.id);
        if broker.is_some_and(|broker| self.contacted && self.network.is_disconnected(broker)) {
            (self.unsent, self.response) = (None, Some(Response::Lost));
            return true;
        }
        let Some(node) = broker.or_else(|| self.network.least_loaded_node(outbox.now_ms())) else {
            self.network.wake_at(Some(self.network.retry_at_ms(outbox)));
            return false;
        };
        if !self.network.ready_or_wake(node, outbox) {
            self.contacted = !self.network.is_disconnected(node);
            return false;
        }
        request.body.submit(&mut self.network, node, self.id, outbox);
        self.unsent = None;
        true
    }
}
