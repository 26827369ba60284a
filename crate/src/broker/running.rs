//! A server while it runs: routes inputs to broker, controller and quorum, and carries what they say to each other and to
//! other nodes.

use std::sync::Arc;

use crate::controller::{
    Answer, Controller, FLUSH_TOKEN_BIT, Quorum, QuorumConfig, QuorumError, QuorumEvent, QuorumRequest, QuorumSend,
    SNAPSHOT_TURN,
};
use crate::node::{Command, EffectKind, ExitReason, Input, Instant, ListenerId, Note, OpenedBy, Rng};
use crate::ordered::BTreeMap;
use crate::wire::messages::envelope::EnvelopeRequest;
use crate::wire::schema::Message;
use crate::wire::{ApiKey, RequestFrame};

use super::connections::{Connections, NEXT_TURN};
use super::context::Context;
use super::controller_channel::{Ask, ControllerChannel, REQUEST_TIMEOUT, Role, Told};
use super::controller_listener::{Asker, ControllerListener};
use super::controller_registration::ControllerRegistration;
use super::lifecycle::LifeStage;
use super::partitions::{PARTITIONS_PER_TURN, PUBLISH_TURN};
use super::peers::{Channel, Done, Peers};
use super::startup::{StartError, identify};
use super::{Broker, ProcessRoles, ServerConfig};

/// The principal of every connection, as an envelope names it (`DefaultPrincipalData` 0): there is no security yet.
const ANONYMOUS: &[u8] = b"\0\0\x05User\x0aANONYMOUS\0\0";
/// An envelope names the client's address for the controller's authorizer, and there is none.
const LOOPBACK: &[u8] = &[127, 0, 0, 1];

#[derive(Clone)]
pub(super) struct Running {
    config: Arc<ServerConfig>,
    pub quorum: Quorum,
    peers: Peers,
    /// With the controller role.
    pub controller: Option<Controller>,
    registration: Option<ControllerRegistration>,
    controller_listener: ControllerListener,
    /// With the broker role.
    pub broker: Option<Broker>,
    /// The quorum's numbers of its requests, by the peers'.
    quorum_numbers: BTreeMap<u64, u64>,
    /// A controller without a broker has been told to end.
    stops: bool,
}

fn failed(error: QuorumError) -> ExitReason {
    ExitReason::StorageFailed(error.to_string())
}

impl Running {
    pub fn start(cx: &mut Context<'_>, config: Arc<ServerConfig>, seed: &Rng) -> Result<Box<Running>, ExitReason> {
        let mut rng = seed.fork("broker");
        let (identity, log_dirs) = identify(cx.disk, &config, &mut rng).map_err(StartError::exit_reason)?;
        let quorum = QuorumConfig::of(&config, &identity.cluster_id, identity.directory_id);
        let quorum = Quorum::open(cx.disk, quorum, seed.fork("quorum"), cx.out.at().now).map_err(failed)?;
        let ProcessRoles { broker, controller } = config.process_roles;
        let controller = controller.then(|| {
            let rng = seed.fork("controller");
            Controller::new(Arc::clone(&config), identity.cluster_id.clone(), rng)
        });
        let now = cx.now();
        let connections = Connections::new(config.socket_request_max_bytes, config.connections_max_idle);
        let mut running = Running {
            quorum,
            peers: Peers::new(config.node_id),
            registration: controller.is_some().then(|| ControllerRegistration::new(seed.fork("registration"))),
            controller,
            controller_listener: ControllerListener::new(connections.clone()),
            broker: broker.then(|| Broker::new(config.clone(), rng, identity, log_dirs, connections, now)),
            config: Arc::clone(&config),
            quorum_numbers: BTreeMap::new(),
            stops: false,
        };
        running.listen_as_controller(cx);
        running.quorum.start(cx.disk, &mut cx.out).map_err(failed)?;
        running.pump(cx)?;
        Ok(Box::new(running))
    }

    pub fn next_timeout(&self) -> Option<Instant> {
        let ours = [
            self.quorum.next_timeout(),
            self.peers.next_timeout(),
            self.controller.as_ref().and_then(Controller::next_timeout),
            self.controller_listener.connections.next_timeout(),
            self.registration.as_ref().and_then(|registration| registration.channel.next_timeout()),
            self.broker.as_ref().and_then(Broker::next_timeout),
        ];
        ours.into_iter().flatten().min()
    }

    pub fn handle(&mut self, cx: &mut Context<'_>, input: Input) -> Result<(), ExitReason> {
        if !self.peers.handle(&mut cx.out, &input) {
            self.take(cx, input)?;
        }
        self.pump(cx)
    }

    fn take(&mut self, cx: &mut Context<'_>, input: Input) -> Result<(), ExitReason> {
        let (event, now) = (cx.event(), cx.now());
        match input {
            Input::Listening { listener, address } => {
                if let Some(broker) = &mut self.broker {
                    broker.bound.insert(listener, address);
                }
            }
            Input::Opened { conn, by: OpenedBy::Listener(listener), .. } => {
                let is_controllers = usize::try_from(listener.0).is_ok_and(|at| at >= self.config.listeners.len());
                match &mut self.broker {
                    Some(broker) if !is_controllers => broker.connections.open(conn, listener, event, now),
                    _ => self.controller_listener.connections.open(conn, listener, event, now),
                }
            }
            // Each knows its own connections and passes over the others'.
            Input::Bytes { conn, bytes } => {
                if let Some(broker) = &mut self.broker {
                    broker.connections.push(conn, bytes.clone(), event, now);
                }
                self.controller_listener.connections.push(conn, bytes, event, now);
            }
            Input::Closed { conn, .. } => {
                if let Some(broker) = &mut self.broker {
                    broker.connections.remove(conn);
                    broker.forget_waiting(conn);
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
                if token.0 & FLUSH_TOKEN_BIT != 0 {
                    result.map_err(|error| ExitReason::StorageFailed(error.to_string()))?;
                    self.quorum.flushed(cx.disk, &mut cx.out, token).map_err(failed)?;
                } else if let Some(broker) = &mut self.broker {
                    broker.partition_flushed(token, result);
                }
            }
            Input::Slice(NEXT_TURN) => {
                self.controller_listener.connections.begin_turn();
                if let Some(broker) = &mut self.broker {
                    broker.connections.begin_turn();
                }
            }
            Input::Slice(SNAPSHOT_TURN) => self.quorum.tick(cx.disk, &mut cx.out).map_err(failed)?,
            #[cfg(feature = "administration")]
            Input::Slice(super::administration::MOVE_TURN) => {
                if let Some(broker) = &mut self.broker {
                    broker.continue_moves(cx);
                }
            }
            Input::Slice(PUBLISH_TURN) => {
                if let Some(broker) = &mut self.broker {
                    broker.continue_publishing(cx, PARTITIONS_PER_TURN);
                }
            }
            Input::Slice(_) => {
                if let Some(broker) = &mut self.broker {
                    broker.continue_loading(cx).map_err(StartError::exit_reason)?;
                }
            }
            Input::Tick => self.tick(cx)?,
            Input::Command(call, Command::Shutdown) => match &mut self.broker {
                Some(broker) => broker.begin_shutdown(cx, call),
                None => self.stops = true,
            },
            // The other commands are a client's, the other connections were given up.
            Input::Started | Input::ConnectFailed { .. } | Input::Opened { .. } | Input::Command(..) => {}
        }
        Ok(())
    }

    /// Voters need each other before any broker can serve.
    fn listen_as_controller(&self, cx: &mut Context<'_>) {
        let first = self.config.listeners.len() as u32;
        for (number, listener) in (first..).zip(&self.config.controller_listeners) {
            if self.controller.is_some() {
                cx.out.emit(EffectKind::Listen { listener: ListenerId(number), address: listener.address.clone() });
            }
        }
        if self.broker.is_none() {
            cx.out.note(Note::Serving { broker_epoch: -1 });
        }
    }

    /// Carries messages between quorum, controller, broker and other nodes, until nothing moves.
    fn pump(&mut self, cx: &mut Context<'_>) -> Result<(), ExitReason> {
        while self.advance(cx)? {}
        Ok(())
    }

    /// Does one thing that can be done; false if there is none.
    fn advance(&mut self, cx: &mut Context<'_>) -> Result<bool, ExitReason> {
        if let Some(broker) = &mut self.broker
            && let Some(error) = broker.log_dirs.next_failure()
        {
            broker.log_dir_failed(cx, &error)?;
        } else if let Some(event) = self.quorum.next_event() {
            self.take_event(cx, event)?;
        } else if let Some((token, frame)) = self.quorum.next_answer() {
            let cause = cx.event();
            self.answer(cx, Answer { token, frame, cause });
        } else if let Some(send) = self.quorum.next_send() {
            self.send(cx, send);
        } else if let Some(done) = self.peers.next_done() {
            self.take_done(cx, done)?;
        } else if let Some((token, request, cause)) = self.controller_listener.next_request(cx) {
            self.decide(&mut cx.because([cause]), token, &request)?;
        } else if let Some((role, told)) = self.next_told() {
            self.take_told(cx, role, told);
        } else if let Some((role, ask)) = self.next_ask(cx.now()) {
            self.ask(cx, role, ask)?;
        } else if let Some(broker) = &mut self.broker {
            if let Some((id, request)) = broker.connections.next_request(cx) {
                broker.serve(&mut cx.because([id.cause]), id, &request);
            } else {
                return Ok(broker.complete_delayed(cx) || broker.run_fetchers(cx, &mut self.peers));
            }
        } else {
            return Ok(false);
        }
        Ok(true)
    }

    fn take_event(&mut self, cx: &mut Context<'_>, event: QuorumEvent) -> Result<(), ExitReason> {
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
                answers.into_iter().for_each(|answer| self.answer(cx, answer));
                self.register_controller(cx);
                self.begin_loading(cx)?;
            }
            QuorumEvent::Snapshot { end_offset, records } => {
                if let Some(controller) = &mut self.controller {
                    controller.take_snapshot(end_offset, &records);
                }
                if let Some(broker) = &mut self.broker {
                    broker.apply_snapshot(cx, end_offset, &records);
                }
                self.register_controller(cx);
                self.begin_loading(cx)?;
            }
            QuorumEvent::Active { .. } => {
                if let Some(controller) = &mut self.controller {
                    controller.activate(cx.disk, &mut self.quorum, &mut cx.out).map_err(failed)?;
                }
            }
            QuorumEvent::Resigned => {
                let waiting = self.controller.as_mut().map(Controller::resign).unwrap_or_default();
                waiting.into_iter().for_each(|answer| self.refuse(cx, answer.token));
            }
            QuorumEvent::Leader { leader, epoch } => {
                cx.out.note(Note::QuorumLeader { leader, epoch });
                let voters = &self.config.voters;
                self.peers.disconnect_unless(&mut cx.out, |channel| match channel {
                    Channel::Controller(_, node) => Some(node) == leader || leader.is_none(),
                    Channel::Quorum(node) => voters.contains_key(&node),
                    Channel::Replicas(_) => true,
                });
            }
        }
        Ok(())
    }

    fn register_controller(&mut self, cx: &Context<'_>) {
        if let (Some(registration), Some(controller)) = (&mut self.registration, &self.controller) {
            registration.take_image(&self.config, controller.image(), cx.event());
        }
    }

    /// The broker opens its logs once it knows which topics they belong to.
    fn begin_loading(&mut self, cx: &mut Context<'_>) -> Result<(), ExitReason> {
        match &mut self.broker {
            Some(broker)
                if broker.lifecycle.stage == LifeStage::Starting
                    && !broker.image.features.is_empty()
                    && self.quorum.is_caught_up() =>
            {
                broker.begin_loading(cx).map_err(StartError::exit_reason)
            }
            _ => Ok(()),
        }
    }

    fn answer(&mut self, cx: &mut Context<'_>, answer: Answer) {
        let Answer { token, frame, cause } = answer;
        if let Some((role, told)) = self.controller_listener.answer(cx, token, frame, cause)
            && let Some(channel) = self.channel(role)
        {
            channel.tell(told);
        }
    }

    fn refuse(&mut self, cx: &mut Context<'_>, token: u64) {
        if let Some((role, number)) = self.controller_listener.refuse(cx, token)
            && let Some(channel) = self.channel(role)
        {
            channel.refused(number, cx.now());
        }
    }

    fn send(&mut self, cx: &mut Context<'_>, send: QuorumSend) {
        let QuorumSend { number, to, request } = send;
        let Some(address) = self.config.voters.get(&to) else { return };
        let channel = Channel::Quorum(to);
        let timeout = self.config.quorum_request_timeout;
        macro_rules! send {
            ($body:expr) => {{ self.peers.send(&mut cx.out, channel, address, last_version($body), $body, timeout) }};
        }
        let peers_number = match &request {
            QuorumRequest::Vote(body) => send!(body),
            QuorumRequest::BeginQuorumEpoch(body) => send!(body),
            QuorumRequest::EndQuorumEpoch(body) => send!(body),
            QuorumRequest::Fetch(body) => send!(body),
            QuorumRequest::FetchSnapshot(body) => send!(body),
            QuorumRequest::UpdateRaftVoter(body) => send!(body),
        };
        self.quorum_numbers.insert(peers_number, number);
    }

    /// What became of a request to another node.
    fn take_done(&mut self, cx: &mut Context<'_>, done: Done) -> Result<(), ExitReason> {
        let mut cx = cx.because([done.asked_by]);
        match done.channel {
            Channel::Quorum(_) => {
                let Some(number) = self.quorum_numbers.remove(&done.number) else { return Ok(()) };
                self.quorum.answered(cx.disk, &mut cx.out, number, done.response).map_err(failed)?;
            }
            Channel::Controller(role, _) => {
                if let Some(channel) = self.channel(role) {
                    channel.done(done, cx.now(), cx.event());
                }
            }
            Channel::Replicas(_) => {
                if let Some(broker) = &mut self.broker {
                    broker.fetched(&mut cx, &done);
                }
            }
        }
        Ok(())
    }

    /// The requests of one role to the active controller.
    fn channel(&mut self, role: Role) -> Option<&mut ControllerChannel> {
        match role {
            Role::Broker => self.broker.as_mut().map(|broker| &mut broker.channel),
            Role::Controller => self.registration.as_mut().map(|registration| &mut registration.channel),
        }
    }

    fn next_told(&mut self) -> Option<(Role, Told)> {
        Role::ALL.into_iter().find_map(|role| Some((role, self.channel(role)?.next_told()?)))
    }

    fn take_told(&mut self, cx: &mut Context<'_>, role: Role, told: Told) {
        // That a controller is registered, the log tells.
        if let (Role::Broker, Some(broker)) = (role, &mut self.broker) {
            broker.take_controller_answer(cx, told);
        }
    }

    /// A request that can be asked now: somebody leads, and if it is this node, its controller is active.
    fn next_ask(&mut self, now: Instant) -> Option<(Role, Ask)> {
        let is_here = self.quorum.leader()? == self.config.node_id;
        if is_here && !self.controller.as_ref().is_some_and(Controller::is_active) {
            return None;
        }
        Role::ALL.into_iter().find_map(|role| Some((role, self.channel(role)?.next_ask(now)?)))
    }

    fn ask(&mut self, cx: &mut Context<'_>, role: Role, ask: Ask) -> Result<(), ExitReason> {
        let Some(leader) = self.quorum.leader() else { return Ok(()) };
        let Ok(frame) = RequestFrame::new(ask.frame.clone()) else { return Ok(()) };
        let mut cx = cx.because([ask.cause]);
        if leader == self.config.node_id {
            let token = self.controller_listener.token(Asker::Here(role, ask.number));
            if let Some(channel) = self.channel(role) {
                channel.handed_over(ask);
            }
            return self.decide(&mut cx, token, &frame);
        }
        let Some(address) = self.config.voters.get(&leader) else { return Ok(()) };
        let channel = Channel::Controller(role, leader);
        let number = if ask.forwarded_at.is_some() {
            let envelope = EnvelopeRequest {
                request_data: ask.frame.clone(),
                request_principal: Some(ANONYMOUS.into()),
                client_host_address: LOOPBACK.into(),
                ..Default::default()
            };
            self.peers.send(&mut cx.out, channel, address, last_version(&envelope), &envelope, REQUEST_TIMEOUT)
        } else {
            self.peers.pass(&mut cx.out, channel, address, &frame, REQUEST_TIMEOUT)
        };
        if let Some(channel) = self.channel(role) {
            channel.sent(number, ask);
        }
        Ok(())
    }

    /// Has the quorum or the controller decide a request, whoever asked.
    fn decide(&mut self, cx: &mut Context<'_>, token: u64, request: &RequestFrame) -> Result<(), ExitReason> {
        match (request.api_key(), &mut self.controller) {
            (ApiKey::API_VERSIONS, Some(controller)) => {
                self.controller_listener.answer_api_versions(cx, token, request, controller.image());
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
            #[cfg(feature = "administration")]
            (_, Some(controller))
                if let frame @ Some(_) = super::administration::answer_as_controller(
                    request,
                    &self.config,
                    controller.image(),
                    self.broker.as_ref(),
                ) =>
            {
                self.answer(cx, Answer { token, frame, cause: cx.event() });
            }
            (key, _) if Quorum::serves(key) => {
                self.quorum.request(cx.disk, &mut cx.out, token, request).map_err(failed)?;
            }
            (_, Some(controller)) if controller.is_active() => {
                controller.handle(cx.disk, &mut self.quorum, &mut cx.out, token, request).map_err(failed)?;
                let answers = controller.answers_up_to(self.quorum.high_watermark());
                answers.into_iter().for_each(|answer| self.answer(cx, answer));
            }
            _ => self.refuse(cx, token),
        }
        Ok(())
    }

    fn tick(&mut self, cx: &mut Context<'_>) -> Result<(), ExitReason> {
        self.peers.tick(&mut cx.out);
        self.quorum.tick(cx.disk, &mut cx.out).map_err(failed)?;
        if let Some(controller) = &mut self.controller {
            controller.tick(cx.disk, &mut self.quorum, &mut cx.out).map_err(failed)?;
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
        self.stops || self.broker.as_ref().is_some_and(|broker| broker.lifecycle.stage == LifeStage::Stopping)
    }

    /// Closes everything in order. A leader of the quorum first says that it goes, so that nobody waits for it.
    pub fn stop(mut self, cx: &mut Context<'_>) -> Result<(), ExitReason> {
        self.quorum.resign(cx.disk, &mut cx.out).map_err(failed)?;
        while let Some(send) = self.quorum.next_send() {
            self.send(cx, send);
        }
        self.controller_listener.connections.close_all(cx);
        if let Some(broker) = &mut self.broker {
            broker.stop(cx).map_err(ExitReason::StorageFailed)?;
        }
        self.quorum.close(cx.disk).map_err(failed)
    }
}

/// All nodes of a cluster speak the same versions.
fn last_version<M: Message>(_: &M) -> i16 {
    M::SCHEMA.last_version
}
