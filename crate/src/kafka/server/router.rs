//! Routes the inputs of a running server to its broker, controller and quorum member, and the messages between them
//! and other nodes.
//!
//! Each input is first passed to the component that it concerns (`route`), which may queue events, requests and
//! responses. `pump` then delivers those, in the order of priority in `advance`, until none is left.
//!
//! This file has that loop, and the start and end of the process. `quorum_routing` handles what the quorum member
//! queues, and `controller_routing` the requests to a controller.

use std::sync::Arc;

use crate::basics::ordered::BTreeMap;
use crate::kafka::broker::Broker;
use crate::kafka::broker::lifecycle::BrokerState;
use crate::kafka::broker::log_manager::{identify, in_metadata_dir};
use crate::kafka::controller::{Answer, Controller};
use crate::kafka::network::Context;
use crate::kafka::network::connections::Connections;
use crate::kafka::network::peers::{Channel, PeerResponse, Peers};
use crate::kafka::raft::{FLUSH_TOKEN_BIT, Quorum, QuorumConfig, QuorumError};
use crate::protocol::config::{ProcessRoles, ServerConfig};
use crate::protocol::node::{
    Command, EffectKind, ExitReason, Input, Instant, ListenerId, Note, OpenedBy, Rng, SliceToken, earliest,
};
use crate::protocol::wire::schema::Message;

use super::controller_listener::ControllerListener;
use super::controller_registration::ControllerRegistration;

#[derive(Clone)]
pub(crate) struct Router {
    pub(super) config: Arc<ServerConfig>,
    pub quorum: Quorum,
    /// The connections that this node has opened to other nodes.
    pub(super) peers: Peers,
    /// The controller, if the process has that role.
    pub controller: Option<Controller>,
    /// The controller's registration with the active controller. Present if the process has the controller role.
    pub(super) registration: Option<ControllerRegistration>,
    pub(super) controller_listener: ControllerListener,
    /// The broker, if the process has that role.
    pub broker: Option<Broker>,
    /// For each quorum request in flight, maps the number that `Peers` gave it to the quorum's own number for it.
    pub(super) quorum_numbers: BTreeMap<u64, u64>,
    /// Set when a controller-only node is told to shut down.
    shutdown_requested: bool,
}

pub(super) fn storage_failure(error: QuorumError) -> ExitReason {
    ExitReason::StorageFailed(error.to_string())
}

impl Router {
    pub(crate) fn start(
        cx: &mut Context<'_>,
        config: Arc<ServerConfig>,
        seed: &Rng,
    ) -> Result<Box<Router>, ExitReason> {
        let unreadable = |error: QuorumError| ExitReason::StorageFailed(in_metadata_dir(&config, &error.to_string()));
        if let Some(why) = crate::kafka::raft::startup_error(cx.disk, &config).map_err(unreadable)? {
            return Err(ExitReason::BadDirectory(in_metadata_dir(&config, &why)));
        }

        let mut rng = seed.fork("broker");
        let (identity, log_dirs) = identify(cx.disk, &config, &mut rng).map_err(|error| error.exit_reason(&config))?;
        let quorum_config = QuorumConfig::of(&config, &identity.cluster_id, identity.directory_id);
        let quorum = Quorum::open(cx.disk, quorum_config, seed.fork("quorum"), cx.out.at().now).map_err(unreadable)?;

        let ProcessRoles { broker: is_broker, controller: is_controller } = config.process_roles;
        let controller = is_controller.then(|| {
            let rng = seed.fork("controller");
            Controller::new(Arc::clone(&config), identity.cluster_id.clone(), rng)
        });

        let now = cx.now();
        let connections = Connections::new(config.socket_request_max_bytes, config.connections_max_idle);
        let mut router = Router {
            quorum,
            peers: Peers::new(config.node_id),
            registration: is_controller.then(|| ControllerRegistration::new(seed.fork("registration"))),
            controller,
            controller_listener: ControllerListener::new(connections.clone()),
            broker: is_broker.then(|| Broker::new(config.clone(), rng, identity, log_dirs, connections, now)),
            config: Arc::clone(&config),
            quorum_numbers: BTreeMap::new(),
            shutdown_requested: false,
        };

        router.listen_as_controller(cx);
        router.quorum.start(cx.disk, &mut cx.out).map_err(storage_failure)?;
        router.pump(cx)?;
        Ok(Box::new(router))
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        earliest(&[
            self.quorum.next_timeout(),
            self.peers.next_timeout(),
            self.controller.as_ref().and_then(Controller::next_timeout),
            self.controller_listener.connections.next_timeout(),
            self.registration
                .as_ref()
                .and_then(|registration| registration.channel.next_timeout()),
            self.broker.as_ref().and_then(Broker::next_timeout),
        ])
    }

    pub(crate) fn handle(&mut self, cx: &mut Context<'_>, input: Input) -> Result<(), ExitReason> {
        let is_handled_by_peers = self.peers.handle(&mut cx.out, &input);
        if !is_handled_by_peers {
            self.route(cx, input)?;
        }
        self.pump(cx)
    }

    fn route(&mut self, cx: &mut Context<'_>, input: Input) -> Result<(), ExitReason> {
        let event = cx.event();
        let now = cx.now();
        match input {
            Input::Listening { listener, address } => {
                if let Some(broker) = &mut self.broker {
                    broker.metadata.bound.insert(listener, address);
                }
            }
            Input::Opened { conn, by: OpenedBy::Listener(listener), peer } => {
                // The controller listeners are numbered after the broker listeners.
                let is_controller_listener =
                    usize::try_from(listener.0).is_ok_and(|at| at >= self.config.listeners.len());
                match &mut self.broker {
                    Some(broker) if !is_controller_listener => {
                        broker.connections.open(conn, listener, peer.host, event, now)
                    }
                    _ => self
                        .controller_listener
                        .connections
                        .open(conn, listener, peer.host, event, now),
                }
            }
            // Each `Connections` ignores the connections that it does not own.
            Input::Bytes { conn, bytes } => {
                if let Some(broker) = &mut self.broker {
                    broker.connections.push(conn, bytes.clone(), event, now);
                }
                self.controller_listener.connections.push(conn, bytes, event, now);
            }
            Input::Closed { conn, .. } => {
                if let Some(broker) = &mut self.broker {
                    broker.connections.remove(conn);
                    broker.replicas.purgatory.cancel(conn);
                }
                self.controller_listener.connections.remove(conn);
            }
            Input::Written { conn, up_to } => {
                if let Some(broker) = &mut self.broker {
                    broker.connections.written(conn, up_to, now);
                }
                self.controller_listener.connections.written(conn, up_to, now);
            }
            Input::Flushed { token, result } => {
                let is_metadata_log = token.0 & FLUSH_TOKEN_BIT != 0;
                if is_metadata_log {
                    result.map_err(|error| ExitReason::StorageFailed(error.to_string()))?;
                    self.quorum
                        .flushed(cx.disk, &mut cx.out, token)
                        .map_err(storage_failure)?;
                } else if let Some(broker) = &mut self.broker {
                    broker
                        .replicas
                        .partition_flushed(cx, &broker.metadata.image, token, result);
                }
            }
            Input::Slice(token) => self.run_slice(cx, token)?,
            Input::Tick => self.tick(cx)?,
            Input::Command(call, Command::Shutdown) => match &mut self.broker {
                Some(broker) => broker.begin_shutdown(cx, call),
                None => self.shutdown_requested = true,
            },
            // The remaining commands are for clients, and `Peers` handles outbound connections.
            Input::Started | Input::ConnectFailed { .. } | Input::Opened { .. } | Input::Command(..) => {}
        }
        Ok(())
    }

    /// Continues long work that a component has divided into bounded steps, called slices. `token` names the work.
    fn run_slice(&mut self, cx: &mut Context<'_>, token: SliceToken) -> Result<(), ExitReason> {
        match (token, &mut self.broker) {
            (SliceToken::SERVE_REQUESTS, broker) => {
                self.controller_listener.connections.begin_slice();
                if let Some(broker) = broker {
                    broker.connections.begin_slice();
                }
            }
            (SliceToken::GENERATE_SNAPSHOT, _) => self.quorum.tick(cx.disk, &mut cx.out).map_err(storage_failure)?,
            // All other work is the broker's.
            (_, None) => {}
            (SliceToken::MOVE_LOG, Some(broker)) => broker.replicas.continue_moves(cx, &broker.metadata.image),
            (SliceToken::PUBLISH_METADATA, Some(broker)) => broker.continue_publishing(cx),
            (SliceToken::CLEAN_LOG, Some(broker)) => broker.replicas.continue_cleaning(cx),
            (SliceToken::LOAD_COORDINATOR, Some(broker)) => {
                let (coordinators, mut host) = broker.coordinators_with_host();
                coordinators.continue_loading(cx, &mut host);
            }
            // `SliceToken::LOAD_LOGS`, the only other token that a server emits.
            (_, Some(broker)) => broker
                .continue_loading(cx)
                .map_err(|error| error.exit_reason(&self.config))?,
        }
        Ok(())
    }

    /// Opens the controller listeners at startup, because the voters must form a quorum before any broker can serve.
    fn listen_as_controller(&self, cx: &mut Context<'_>) {
        let first = self.config.listeners.len() as u32;
        if self.controller.is_some() {
            for (number, listener) in (first..).zip(&self.config.controller_listeners) {
                cx.out
                    .emit(EffectKind::Listen { listener: ListenerId(number), address: listener.address.clone() });
            }
        }

        if self.broker.is_none() {
            // A controller-only node is serving from now on. It has no broker epoch.
            cx.out.note(Note::Serving { broker_epoch: -1 });
        }
    }

    /// Passes messages between the quorum, the controller, the broker and other nodes until no work is left.
    fn pump(&mut self, cx: &mut Context<'_>) -> Result<(), ExitReason> {
        while self.advance(cx)? {}
        Ok(())
    }

    /// Does one unit of pending work, from the first of these queues that has any. Returns false if there is none.
    fn advance(&mut self, cx: &mut Context<'_>) -> Result<bool, ExitReason> {
        if let Some(broker) = &mut self.broker
            && let Some(error) = broker.replicas.logs.dirs.next_failure()
        {
            broker.log_dir_failed(cx, &error)?;
        } else if let Some(event) = self.quorum.next_event() {
            self.handle_quorum_event(cx, event)?;
        } else if let Some((token, frame)) = self.quorum.next_response() {
            let cause = cx.event();
            self.respond(cx, Answer { token, frame, cause });
        } else if let Some(send) = self.quorum.next_send() {
            self.send_to_voter(cx, send);
        } else if let Some(completed) = self.peers.next_response() {
            self.handle_peer_response(cx, completed)?;
        } else if let Some((token, request, cause)) = self.controller_listener.next_request(cx) {
            self.handle_controller_request(&mut cx.because([cause]), token, &request)?;
        } else if let Some((role, response)) = self.next_controller_response() {
            self.handle_controller_response(cx, role, response);
        } else if let Some((role, request)) = self.next_request_to_controller(cx.now()) {
            self.send_to_controller(cx, role, request)?;
        } else {
            return Ok(self.advance_broker(cx));
        }
        Ok(true)
    }

    /// Does one unit of the broker's own work, and serves clients first. Returns false if there is none.
    fn advance_broker(&mut self, cx: &mut Context<'_>) -> bool {
        let Some(broker) = &mut self.broker else { return false };
        let (coordinators, mut host) = broker.coordinators_with_host();
        coordinators.handle_events(cx, &mut host);

        if let Some((id, request)) = broker.connections.next_request(cx) {
            broker.serve(&mut cx.because([id.cause]), id, &request);
            return true;
        }
        broker.advance(cx, &mut self.peers)
    }

    /// Routes the result of an outbound request to the component that sent it.
    fn handle_peer_response(&mut self, cx: &mut Context<'_>, completed: PeerResponse) -> Result<(), ExitReason> {
        let mut cx = cx.because([completed.cause]);
        match completed.channel {
            Channel::Quorum(_) => {
                let Some(number) = self.quorum_numbers.remove(&completed.number) else { return Ok(()) };
                self.quorum
                    .handle_response(cx.disk, &mut cx.out, number, completed.response)
                    .map_err(storage_failure)?;
            }
            Channel::Controller(role, _) => {
                if let Some(channel) = self.channel(role) {
                    channel.handle_peer_response(completed, cx.now(), cx.event());
                }
            }
            Channel::Markers(_) | Channel::Verification(_) | Channel::ShareState(_) | Channel::LatestOffsets(_) => {
                if let Some(broker) = &mut self.broker {
                    broker.coordinators.peer_responses.push_back(completed);
                }
            }
            Channel::Replicas(_) => {
                if let Some(broker) = &mut self.broker {
                    broker.replicas.handle_leader_response(&mut cx, &completed);
                }
            }
        }
        Ok(())
    }

    fn tick(&mut self, cx: &mut Context<'_>) -> Result<(), ExitReason> {
        self.peers.tick(&mut cx.out);
        self.quorum.tick(cx.disk, &mut cx.out).map_err(storage_failure)?;
        if let Some(controller) = &mut self.controller {
            controller
                .tick(cx.disk, &mut self.quorum, &mut cx.out)
                .map_err(storage_failure)?;
        }

        self.controller_listener.connections.close_idle(cx);
        if let Some(registration) = &mut self.registration {
            registration.channel.tick(cx.now());
        }
        if let Some(broker) = &mut self.broker {
            broker.tick(cx);
        }
        Ok(())
    }

    pub(crate) fn is_stopping(&self) -> bool {
        self.shutdown_requested
            || self
                .broker
                .as_ref()
                .is_some_and(|broker| broker.lifecycle.stage == BrokerState::Stopping)
    }

    /// Shuts down gracefully. A quorum leader resigns first, so that the other voters need not wait for a timeout.
    pub(crate) fn stop(mut self, cx: &mut Context<'_>) -> Result<(), ExitReason> {
        self.quorum.resign(cx.disk, &mut cx.out).map_err(storage_failure)?;
        while let Some(send) = self.quorum.next_send() {
            self.send_to_voter(cx, send);
        }

        self.controller_listener.connections.close_all(cx);
        if let Some(broker) = &mut self.broker {
            broker.stop(cx).map_err(ExitReason::StorageFailed)?;
        }
        self.quorum.close(cx.disk).map_err(storage_failure)
    }
}

/// The latest version of a request. There is no negotiation, because all nodes of a cluster support the same versions.
pub(super) fn last_version<M: Message>(_: &M) -> i16 {
    M::SCHEMA.last_version
}
