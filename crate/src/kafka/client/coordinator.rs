//! Finds the coordinator of a group or transactional id, and finds it again after a failover.

use super::exceptions;
use super::network::{Completion, Network, Request, SendOptions};
use super::outbox::Outbox;
use crate::protocol::node::{Address, Exception};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::find_coordinator::{FindCoordinatorRequest, FindCoordinatorResponse};

/// The `key_type` values of FindCoordinator.
pub(super) const GROUP_KEY_TYPE: i8 = 0;
pub(super) const TRANSACTION_KEY_TYPE: i8 = 1;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum CoordinatorKey {
    Group(String),
    Transaction(String),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum State {
    Unknown,
    /// The lookup waits for the connection to this node.
    Connecting {
        node: i32,
    },
    LookingUp,
    Known {
        node: i32,
        /// Whether a connection has been opened or attempted since the lookup. If so, a disconnected node means that
        /// the connection was lost, and the coordinator must be looked up again.
        contacted: bool,
    },
}

#[derive(Debug, Clone)]
pub(super) struct Coordinator {
    pub key: CoordinatorKey,
    /// Whether requests to the coordinator use a connection of their own.
    own_connection: bool,
    state: State,
    next_lookup_ms: i64,
    /// Why a lookup has failed, although a retry may help.
    lookup_failure: Option<Exception>,
}

impl Coordinator {
    pub(crate) fn new(key: CoordinatorKey) -> Coordinator {
        Coordinator {
            key,
            own_connection: false,
            state: State::Unknown,
            next_lookup_ms: i64::MIN,
            lookup_failure: None,
        }
    }

    /// Uses a second connection to the broker, so that heartbeats and commits do not queue behind a long fetch.
    pub(crate) fn with_own_connection(key: CoordinatorKey) -> Coordinator {
        Coordinator { own_connection: true, ..Coordinator::new(key) }
    }

    pub(crate) fn is_known(&self) -> bool {
        matches!(self.state, State::Known { .. })
    }

    /// The reason why a lookup has failed since this was last called, if one has. It will be retried.
    pub(crate) fn take_lookup_failure(&mut self) -> Option<Exception> {
        self.lookup_failure.take()
    }

    /// Why a request that waits for the known coordinator fails now, if it does. The connection has just failed, or the
    /// lookup has named a node whose earlier connection has.
    pub(crate) fn connection_failure(&self, network: &Network, now_ms: i64) -> Option<ErrorCode> {
        let State::Known { node, contacted } = self.state else { return None };
        if !network.fails_unsent_requests(node, now_ms) {
            return None;
        }
        Some(if contacted { ErrorCode::NETWORK_EXCEPTION } else { ErrorCode::COORDINATOR_NOT_AVAILABLE })
    }

    /// Returns the coordinator's node id if a request can be sent to it now. Otherwise starts the lookup or the
    /// connection that is missing.
    pub(crate) fn ready(&mut self, network: &mut Network, outbox: &mut Outbox<'_>) -> Option<i32> {
        if matches!(self.state, State::Known { node, contacted: true } if network.is_disconnected(node)) {
            self.state = State::Unknown;
        }

        match self.state {
            State::Known { node, .. } => {
                let ready = network.ready_or_wake(node, outbox);
                // That check has begun to connect, unless the node is still in its reconnect backoff.
                self.state = State::Known { node, contacted: !network.is_disconnected(node) };
                return ready.then_some(node);
            }
            State::Connecting { node } => {
                if network.fails_unsent_requests(node, outbox.now_ms()) {
                    self.lookup_failure = Some(exceptions::of_consumer_request(ErrorCode::NETWORK_EXCEPTION));
                }
                self.state = State::Unknown;
                self.look_up(network, outbox);
            }
            State::Unknown if network.reached(self.next_lookup_ms, outbox) => self.look_up(network, outbox),
            State::Unknown | State::LookingUp => {}
        }
        None
    }

    fn look_up(&mut self, network: &mut Network, outbox: &mut Outbox<'_>) {
        let Some(node) = network.least_loaded_node(outbox.now_ms()) else {
            // A node that is only busy writing another request is still available.
            let mut nodes = network.metadata.nodes().keys();
            if nodes.all(|node| network.is_unavailable(*node, outbox.now_ms())) {
                self.lookup_failure
                    .get_or_insert_with(|| Exception::new("NoAvailableBrokersException", String::new()));
            }
            return network.wake_at(Some(network.retry_at_ms(outbox)));
        };
        if !network.ready_or_wake(node, outbox) {
            self.state = State::Connecting { node };
            return;
        }

        let (key_type, key) = match &self.key {
            CoordinatorKey::Group(key) => (GROUP_KEY_TYPE, key),
            CoordinatorKey::Transaction(key) => (TRANSACTION_KEY_TYPE, key),
        };
        let body = FindCoordinatorRequest { key_type, coordinator_keys: vec![key.clone()], ..Default::default() };
        network.submit(SendOptions::to(node), Request::FindCoordinator(self.key.clone()), body, outbox);
        self.state = State::LookingUp;
    }

    /// Handles a FindCoordinator response. Fails if a retry would not help.
    pub(crate) fn on_lookup(
        &mut self,
        done: &Completion,
        network: &mut Network,
        outbox: &Outbox<'_>,
    ) -> Result<(), Exception> {
        self.state = State::Unknown;
        self.next_lookup_ms = network.retry_at_ms(outbox);

        match found_coordinator(done) {
            Ok((broker, address)) => {
                // Connections are keyed by node id, so a second connection needs an id that no broker has.
                let node = if self.own_connection { i32::MAX.saturating_sub(broker) } else { broker };
                network.add_coordinator(node, address);
                self.state = State::Known { node, contacted: false };
                Ok(())
            }
            Err(error) if error.is_retriable() => {
                self.lookup_failure = Some(exceptions::of_consumer_request(error));
                Ok(())
            }
            Err(error) => Err(exceptions::exception(error)),
        }
    }

    /// Forgets the coordinator if a request to it failed in a way that suggests it has moved.
    pub(crate) fn on_error(&mut self, from: i32, error: ErrorCode) {
        let moved = matches!(
            error,
            ErrorCode::NOT_COORDINATOR
                | ErrorCode::COORDINATOR_NOT_AVAILABLE
                | ErrorCode::NETWORK_EXCEPTION
                | ErrorCode::REQUEST_TIMED_OUT
        );
        if moved && matches!(self.state, State::Known { node, .. } if node == from) {
            self.state = State::Unknown;
        }
    }

    /// Forgets an unresponsive coordinator and fails the requests in flight to it.
    pub(crate) fn disconnect(&mut self, network: &mut Network, outbox: &mut Outbox<'_>) {
        if let State::Known { node, .. } = self.state {
            network.disconnect(node, outbox);
            self.state = State::Unknown;
        }
    }
}

/// The broker id and address in a FindCoordinator response.
fn found_coordinator(done: &Completion) -> Result<(i32, Address), ErrorCode> {
    let response: FindCoordinatorResponse = done.response()?;
    let found = response
        .coordinators
        .into_iter()
        .next()
        .ok_or(ErrorCode::COORDINATOR_NOT_AVAILABLE)?;
    exceptions::check(found.error_code)?;

    let port = u16::try_from(found.port).map_err(|_| ErrorCode::COORDINATOR_NOT_AVAILABLE)?;
    Ok((found.node_id, Address { host: found.host, port }))
}
