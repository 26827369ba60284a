//! Routes the inputs of a running server to its broker, controller and quorum member, and the messages between them
//! and other nodes.
//!
//! Each input is first passed to the component that it concerns, which may queue events, requests and responses. `pump`
//! then delivers those, in the order of priority in `advance`, until none is left.

use std::sync::Arc;

use crate::broker::Broker;
use crate::broker::lifecycle::BrokerState;
use crate::broker::log_manager::{identify, in_metadata_dir};
use crate::config::{ProcessRoles, ServerConfig};
use crate::controller::{Answer, Controller};
use crate::network::Context;
use crate::network::connections::Connections;
use crate::network::controller_channel::{
    ControllerChannel, ControllerRequest, ControllerResponse, REQUEST_TIMEOUT, Role,
};
use crate::network::peers::{Channel, PeerResponse, Peers};
use crate::node::{
    Command, EffectKind, ExitReason, Input, Instant, ListenerId, Note, OpenedBy, Rng, SliceToken, earliest,
};
use crate::ordered::BTreeMap;
use crate::raft::{FLUSH_TOKEN_BIT, Quorum, QuorumConfig, QuorumError, QuorumEvent, QuorumRequest, QuorumSend};
use crate::wire::messages::envelope::EnvelopeRequest;
use crate::wire::schema::Message;
use crate::wire::{ApiKey, RequestFrame};

use super::controller_listener::{ControllerListener, Requester};
use super::controller_registration::ControllerRegistration;

/// The serialized principal in an Envelope (`DefaultPrincipalData` v0). There is no authentication, so every client is
/// anonymous.
const ANONYMOUS: &[u8] = b"\0\0\x05User\x0aANONYMOUS\0\0";
/// The client address in an Envelope. It is a placeholder, because only an authorizer would use it.
const LOOPBACK: &[u8] = &[127, 0, 0, 1];

#[derive(Clone)]
pub(crate) struct Router {
    config: Arc<ServerConfig>,
    pub quorum: Quorum,
    peers: Peers,
    /// Present if the process has the controller role.
    pub controller: Option<Controller>,
    registration: Option<ControllerRegistration>,
    controller_listener: ControllerListener,
    /// Present if the process has the broker role.
    pub broker: Option<Broker>,
    /// Maps the request numbers of `Peers` to those of the quorum.
    quorum_numbers: BTreeMap<u64, u64>,
    /// Set when a controller-only node is told to shut down.
    shutdown_requested: bool,
}

fn storage_failure(error: QuorumError) -> ExitReason {
    ExitReason::StorageFailed(error.to_string())
}

impl Router {
    pub fn start(cx: &mut Context<'_>, config: Arc<ServerConfig>, seed: &Rng) -> Result<Box<Router>, ExitReason> {
        let unreadable = |error: QuorumError| ExitReason::StorageFailed(in_metadata_dir(&config, &error.to_string()));
        if let Some(why) = crate::raft::startup_error(cx.disk, &config).map_err(unreadable)? {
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

    pub fn next_timeout(&self) -> Option<Instant> {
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

    pub fn handle(&mut self, cx: &mut Context<'_>, input: Input) -> Result<(), ExitReason> {
        if !self.peers.handle(&mut cx.out, &input) {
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
            Input::Slice(SliceToken::SERVE_REQUESTS) => {
                self.controller_listener.connections.begin_slice();
                if let Some(broker) = &mut self.broker {
                    broker.connections.begin_slice();
                }
            }
            Input::Slice(SliceToken::GENERATE_SNAPSHOT) => {
                self.quorum.tick(cx.disk, &mut cx.out).map_err(storage_failure)?
            }
            Input::Slice(token) => {
                let Some(broker) = &mut self.broker else { return Ok(()) };
                match token {
                    SliceToken::MOVE_LOG => broker.replicas.continue_moves(cx, &broker.metadata.image),
                    SliceToken::PUBLISH_METADATA => broker.continue_publishing(cx),
                    SliceToken::CLEAN_LOG => broker.replicas.continue_cleaning(cx),
                    SliceToken::LOAD_COORDINATOR => {
                        let (coordinators, mut host) = broker.coordinators_with_host();
                        coordinators.continue_loading(cx, &mut host);
                    }
                    // `SliceToken::LOAD_LOGS`, the only other token that a server emits.
                    _ => broker
                        .continue_loading(cx)
                        .map_err(|error| error.exit_reason(&self.config))?,
                }
            }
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

    /// Does one unit of pending work. Returns false if there is none.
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
        } else if let Some((role, response)) = self.next_response() {
            self.handle_controller_response(cx, role, response);
        } else if let Some((role, request)) = self.next_request(cx.now()) {
            self.send_to_controller(cx, role, request)?;
        } else if let Some(broker) = &mut self.broker {
            let (coordinators, mut host) = broker.coordinators_with_host();
            coordinators.handle_events(cx, &mut host);
            if let Some((id, request)) = broker.connections.next_request(cx) {
                broker.serve(&mut cx.because([id.cause]), id, &request);
            } else {
                return Ok(broker.advance(cx, &mut self.peers));
            }
        } else {
            return Ok(false);
        }
        Ok(true)
    }

    fn handle_quorum_event(&mut self, cx: &mut Context<'_>, event: QuorumEvent) -> Result<(), ExitReason> {
        match event {
            QuorumEvent::Committed { records, mut causes } => {
                let mut answers = Vec::new();
                if let Some(controller) = &mut self.controller {
                    controller.take_committed(&records);
                    answers = controller.answers_up_to(self.quorum.high_watermark());
                }
                if let Some(broker) = &mut self.broker {
                    causes.extend(answers.iter().map(|answer| answer.cause));
                    broker.apply_committed(&mut cx.because(causes), records);
                }

                self.refuse_acls()?;
                for answer in answers {
                    self.respond(cx, answer);
                }
                self.register_controller(cx);
                self.begin_loading(cx)?;
            }
            QuorumEvent::Snapshot { end_offset, records } => {
                if let Some(controller) = &mut self.controller {
                    controller.load_snapshot(end_offset, &records);
                }
                if let Some(broker) = &mut self.broker {
                    broker.apply_snapshot(cx, end_offset, &records);
                }
                self.refuse_acls()?;
                self.register_controller(cx);
                self.begin_loading(cx)?;
            }
            QuorumEvent::Active { .. } => {
                if let Some(controller) = &mut self.controller {
                    controller
                        .activate(cx.disk, &mut self.quorum, &mut cx.out)
                        .map_err(storage_failure)?;
                }
            }
            QuorumEvent::Resigned => {
                let waiting = self.controller.as_mut().map(Controller::resign).unwrap_or_default();
                for answer in waiting {
                    self.reject_not_controller(cx, answer.token);
                }
            }
            QuorumEvent::Leader { leader, epoch } => {
                cx.out.note(Note::QuorumLeader { leader, epoch });
                // Close the connections to controllers other than the new leader, and to nodes that are not voters.
                let voters = &self.config.voters;
                self.peers.disconnect_unless(&mut cx.out, |channel| match channel {
                    Channel::Controller(_, node) => Some(node) == leader || leader.is_none(),
                    Channel::Quorum(node) => voters.contains_key(&node),
                    _ => true,
                });
            }
        }
        Ok(())
    }

    /// Fails if the metadata has ACLs, which an Apache Kafka controller can replicate to this node. The check waits
    /// until the node has caught up, so ACLs that a later record deletes are ignored.
    fn refuse_acls(&self) -> Result<(), ExitReason> {
        if !self.quorum.is_caught_up() {
            return Ok(());
        }

        let of_broker = self.broker.as_ref().map(|broker| &broker.metadata.image);
        let image = of_broker.or(self.controller.as_ref().map(Controller::committed_image));
        match image.and_then(|image| image.acls.refusal()) {
            Some(why) => Err(ExitReason::BadDirectory(in_metadata_dir(&self.config, &why))),
            None => Ok(()),
        }
    }

    fn register_controller(&mut self, cx: &Context<'_>) {
        if let (Some(registration), Some(controller)) = (&mut self.registration, &self.controller) {
            registration.on_metadata_update(&self.config, controller.image(), cx.event());
        }
    }

    /// Starts loading the logs once the metadata has caught up, so that the broker knows their topics.
    fn begin_loading(&mut self, cx: &mut Context<'_>) -> Result<(), ExitReason> {
        let Some(broker) = &mut self.broker else { return Ok(()) };
        let is_caught_up = !broker.metadata.image.features.is_empty() && self.quorum.is_caught_up();
        if broker.lifecycle.stage != BrokerState::Starting || !is_caught_up {
            return Ok(());
        }

        broker
            .begin_loading(cx)
            .map_err(|error| error.exit_reason(&self.config))
    }

    fn respond(&mut self, cx: &mut Context<'_>, answer: Answer) {
        let Answer { token, frame, cause } = answer;
        if let Some((role, response)) = self.controller_listener.respond(cx, token, frame, cause)
            && let Some(channel) = self.channel(role)
        {
            channel.complete(response);
        }
    }

    fn reject_not_controller(&mut self, cx: &mut Context<'_>, token: u64) {
        if let Some((role, number)) = self.controller_listener.refuse(cx, token)
            && let Some(channel) = self.channel(role)
        {
            channel.refused(number, cx.now());
        }
    }

    fn send_to_voter(&mut self, cx: &mut Context<'_>, send: QuorumSend) {
        let QuorumSend { number, to, request } = send;
        let Some(address) = self.config.voters.get(&to) else { return };
        let channel = Channel::Quorum(to);
        let timeout = self.config.quorum_request_timeout;

        macro_rules! send {
            ($body:expr) => {{
                self.peers
                    .send(&mut cx.out, channel, address, last_version($body), $body, timeout)
            }};
        }

        let peer_request_number = match &request {
            QuorumRequest::Vote(body) => send!(body),
            QuorumRequest::BeginQuorumEpoch(body) => send!(body),
            QuorumRequest::EndQuorumEpoch(body) => send!(body),
            QuorumRequest::Fetch(body) => send!(body),
            QuorumRequest::FetchSnapshot(body) => send!(body),
            QuorumRequest::UpdateRaftVoter(body) => send!(body),
        };
        self.quorum_numbers.insert(peer_request_number, number);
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

    /// The channel from one role to the active controller.
    fn channel(&mut self, role: Role) -> Option<&mut ControllerChannel> {
        match role {
            Role::Broker => self.broker.as_mut().map(Broker::controller_channel),
            Role::Controller => self
                .registration
                .as_mut()
                .map(|registration| &mut registration.channel),
        }
    }

    fn next_response(&mut self) -> Option<(Role, ControllerResponse)> {
        Role::ALL
            .into_iter()
            .find_map(|role| Some((role, self.channel(role)?.next_response()?)))
    }

    fn handle_controller_response(&mut self, cx: &mut Context<'_>, role: Role, response: ControllerResponse) {
        // A controller ignores the response: it sees its registration in the metadata log.
        if let (Role::Broker, Some(broker)) = (role, &mut self.broker) {
            broker.handle_controller_response(cx, response);
        }
    }

    /// The next request for the active controller. `None` while the quorum has no leader, or this node is the leader
    /// and its controller is not active yet.
    fn next_request(&mut self, now: Instant) -> Option<(Role, ControllerRequest)> {
        let is_local_leader = self.quorum.leader()? == self.config.node_id;
        if is_local_leader && !self.controller.as_ref().is_some_and(Controller::is_active) {
            return None;
        }
        Role::ALL
            .into_iter()
            .find_map(|role| Some((role, self.channel(role)?.next_request(now)?)))
    }

    fn send_to_controller(
        &mut self,
        cx: &mut Context<'_>,
        role: Role,
        request: ControllerRequest,
    ) -> Result<(), ExitReason> {
        let Some(leader) = self.quorum.leader() else { return Ok(()) };
        let Ok(frame) = RequestFrame::new(request.frame.clone()) else { return Ok(()) };
        let mut cx = cx.because([request.cause]);

        if leader == self.config.node_id {
            let token = self.controller_listener.token(Requester::Local(role, request.number));
            if let Some(channel) = self.channel(role) {
                channel.sent_locally(request);
            }
            return self.handle_controller_request(&mut cx, token, &frame);
        }

        let Some(address) = self.config.voters.get(&leader) else { return Ok(()) };
        let channel = Channel::Controller(role, leader);
        let number = if request.forwarded_at.is_some() {
            let envelope = EnvelopeRequest {
                request_data: request.frame.clone(),
                request_principal: Some(ANONYMOUS.into()),
                client_host_address: LOOPBACK.into(),
                ..Default::default()
            };
            self.peers
                .send(&mut cx.out, channel, address, last_version(&envelope), &envelope, REQUEST_TIMEOUT)
        } else {
            self.peers
                .pass(&mut cx.out, channel, address, &frame, REQUEST_TIMEOUT)
        };

        if let Some(channel) = self.channel(role) {
            channel.sent(number, request);
        }
        Ok(())
    }

    /// Dispatches a local or remote request to the quorum or the controller.
    fn handle_controller_request(
        &mut self,
        cx: &mut Context<'_>,
        token: u64,
        request: &RequestFrame,
    ) -> Result<(), ExitReason> {
        match (request.api_key(), &mut self.controller) {
            (ApiKey::API_VERSIONS, Some(controller)) => {
                self.controller_listener
                    .api_versions(cx, token, request, controller.image());
            }
            (ApiKey::DESCRIBE_CLUSTER, Some(controller)) => {
                self.controller_listener.describe_cluster(
                    cx,
                    token,
                    request,
                    &self.config,
                    controller,
                    self.quorum.leader(),
                );
            }
            // Some admin requests, such as DescribeConfigs, are served whether or not the controller is active.
            (_, Some(controller))
                if let frame @ Some(_) = crate::broker::api::administration::handle_as_controller(
                    request,
                    &self.config,
                    controller.image(),
                    self.broker.as_ref().map(|broker| broker.log_level.as_str()),
                ) =>
            {
                self.respond(cx, Answer { token, frame, cause: cx.event() });
            }
            (key, _) if Quorum::serves(key) => {
                self.quorum
                    .request(cx.disk, &mut cx.out, token, request)
                    .map_err(storage_failure)?;
            }
            (_, Some(controller)) if controller.is_active() => {
                controller
                    .handle(cx.disk, &mut self.quorum, &mut cx.out, token, request)
                    .map_err(storage_failure)?;
                for answer in controller.answers_up_to(self.quorum.high_watermark()) {
                    self.respond(cx, answer);
                }
            }
            _ => self.reject_not_controller(cx, token),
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

    pub fn is_stopping(&self) -> bool {
        self.shutdown_requested
            || self
                .broker
                .as_ref()
                .is_some_and(|broker| broker.lifecycle.stage == BrokerState::Stopping)
    }

    /// Shuts down gracefully. A quorum leader resigns first, so that the other voters need not wait for a timeout.
    pub fn stop(mut self, cx: &mut Context<'_>) -> Result<(), ExitReason> {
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
fn last_version<M: Message>(_: &M) -> i16 {
    M::SCHEMA.last_version
}
