//! The server as a [`Node`]: routes inputs to broker, controller and quorum, and carries what they say to each other and
//! to other nodes.

use std::sync::Arc;

use crate::controller::SNAPSHOT_TURN;
use crate::controller::{
    Answer, BrokerRegistration, Controller, FLUSH_TOKEN_BIT, MetadataImage, Quorum, QuorumConfig, QuorumError,
    QuorumEvent, QuorumRequest, QuorumSend,
};
use crate::disk::Disk;
use crate::log::Log;
use crate::node::{
    Address, At, Command, ConnId, Duration, Effect, EffectKind, ExitReason, FlushToken, Input, Instant, ListenerId,
    Node, Note, OpenedBy, Outbox, Rng,
};
use crate::ordered::{BTreeMap, BTreeSet};
use crate::wire::api::ListenerKind;
use crate::wire::messages::envelope::EnvelopeRequest;
use crate::wire::schema::Message;
use crate::wire::{ApiKey, RequestFrame, Uuid};

use super::api_versions::handle_api_versions;
use super::connections::{Connections, NEXT_TURN, RequestId};
use super::context::Context;
use super::controller_channel::{Ask, ControllerChannel, REQUEST_TIMEOUT, Role, Told};
use super::controller_listener::{Asker, ControllerListener};
use super::controller_registration::ControllerRegistration;
use super::deletion::Deletions;
use super::fetch_sessions::FetchSessions;
use super::init_producer_id::ProducerIds;
use super::lifecycle::{ControllerCall, LifeStage, Lifecycle};
use super::log_dirs::LogDirs;
use super::partition::{Partition, PartitionKey};
use super::partitions::PartitionFlush;
use super::peers::{Channel, Done, Peers};
use super::purgatory::Purgatory;
use super::replication::Replication;
use super::startup::{Identity, Loading, identify, random_uuid};
use super::{PartitionEnds, ProcessRoles, ServerConfig, ServerState};

/// The principal of every connection, as an envelope names it (`DefaultPrincipalData` 0): there is no security yet.
const ANONYMOUS: &[u8] = b"\0\0\x05User\x0aANONYMOUS\0\0";
/// An envelope names the client's address for the controller's authorizer, and there is none.
const LOOPBACK: &[u8] = &[127, 0, 0, 1];

/// The broker's half of a server: everything but the disk, the quorum and the controller.
#[derive(Clone)]
pub(super) struct Broker {
    pub config: Arc<ServerConfig>,
    pub rng: Rng,
    pub identity: Identity,
    pub log_dirs: LogDirs,
    #[cfg(feature = "administration")]
    pub future_logs: super::administration::FutureLogs,
    pub lifecycle: Lifecycle,
    pub channel: ControllerChannel,
    /// Requests to the controller by their number.
    pub calls: BTreeMap<u64, ControllerCall>,
    /// The committed metadata.
    pub image: MetadataImage,
    pub created_topics: Vec<Uuid>,
    pub loading: Loading,
    /// Loaded at the start, not yet claimed by a partition of the metadata. By directory.
    pub loaded_logs: BTreeMap<String, Log>,
    pub partitions: BTreeMap<PartitionKey, Partition>,
    pub deletions: Deletions,
    pub purgatory: Purgatory,
    pub replication: Replication,
    pub connections: Connections,
    pub fetch_sessions: FetchSessions,
    pub producer_ids: ProducerIds,
    /// Of the one logger; what is set while the broker runs ends with it.
    pub log_level: String,
    /// Topics that are being created because somebody asked for them.
    pub auto_creating: BTreeSet<String>,
    /// Where the listeners are bound, by number.
    pub bound: BTreeMap<ListenerId, Address>,
    pub flushes: BTreeMap<FlushToken, PartitionFlush>,
    pub next_flush: u64,
    /// When the files are behind: the next time to write them.
    pub high_watermark_checkpoint_due: Option<Instant>,
    pub log_checkpoint_due: Option<Instant>,
}

#[derive(Clone)]
enum Stage {
    New,
    Running(Box<Running>),
    /// After `Exit`: nothing is handled any more.
    Ended,
}

#[derive(Clone)]
struct Running {
    config: Arc<ServerConfig>,
    quorum: Quorum,
    peers: Peers,
    /// With the controller role.
    controller: Option<Controller>,
    registration: Option<ControllerRegistration>,
    controller_listener: ControllerListener,
    /// With the broker role.
    broker: Option<Broker>,
    /// The quorum's numbers of its requests, by the peers'.
    quorum_numbers: BTreeMap<u64, u64>,
    /// A controller without a broker has been told to end.
    stops: bool,
}

/// One Kafka server over its disk. A restart is a new `Server` over the kept disk ([`Server::into_disk`]).
#[derive(Clone)]
pub struct Server<D: Disk> {
    config: Arc<ServerConfig>,
    disk: D,
    rng: Rng,
    stage: Stage,
}

impl<D: Disk> Server<D> {
    /// `seed` decides the ids that Kafka draws at random (cluster, directory, incarnation, topics). Two lives of one
    /// node need two seeds.
    pub fn new(config: ServerConfig, disk: D, seed: u64) -> Server<D> {
        Server { config: Arc::new(config), disk, rng: Rng::new(seed), stage: Stage::New }
    }

    /// What is left when the process is gone.
    pub fn into_disk(self) -> D {
        self.disk
    }

    pub fn disk(&self) -> &D {
        &self.disk
    }

    /// For power cuts and faults between two lives; a running server's disk is its own.
    pub fn disk_mut(&mut self) -> &mut D {
        &mut self.disk
    }

    pub fn config(&self) -> &ServerConfig {
        &self.config
    }

    /// What a reader may see.
    pub fn state(&self) -> ServerState {
        match &self.stage {
            Stage::Running(running) => {
                let image = match (&running.broker, &running.controller) {
                    (Some(broker), _) => &broker.image,
                    (None, Some(controller)) => controller.image(),
                    (None, None) => return ServerState::down(self.config.node_id),
                };
                ServerState::of(&self.disk, self.config.node_id, image, running.broker.as_ref(), &running.quorum)
            }
            Stage::New | Stage::Ended => ServerState::down(self.config.node_id),
        }
    }

    /// What this node knows of one partition; `None` if it does not run or has not heard of it.
    pub fn partition_ends(&self, topic: &str, partition: i32) -> Option<PartitionEnds<'_>> {
        match &self.stage {
            Stage::Running(running) => PartitionEnds::of(running.broker.as_ref()?, topic, partition),
            Stage::New | Stage::Ended => None,
        }
    }

    fn start(&mut self, at: At, out: &mut Vec<Effect>) -> Result<Box<Running>, ExitReason> {
        // Taken apart, for what is made here looks at the configuration while the disk is written.
        let (config, seed) = (Arc::clone(&self.config), self.rng.clone());
        let cx = &mut Context { disk: &mut self.disk, out: Outbox::new(at, out) };
        let mut rng = seed.fork("broker");
        let (identity, log_dirs) =
            identify(cx.disk, &config, &mut rng).map_err(super::startup::StartError::exit_reason)?;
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
            peers: Peers::new(config.node_id, config.socket_request_max_bytes),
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
}

impl Broker {
    pub(super) fn new(
        config: Arc<ServerConfig>,
        mut rng: Rng,
        identity: Identity,
        log_dirs: LogDirs,
        connections: Connections,
        now: Instant,
    ) -> Broker {
        let lifecycle = Lifecycle::new(random_uuid(&mut rng), identity.previous_broker_epoch);
        let slots = config.value("max.incremental.fetch.session.cache.slots").and_then(|value| value.parse().ok());
        let fetch_sessions = FetchSessions::new(slots.unwrap_or(0), rng.fork("fetch sessions"));
        let replication = Replication::new(&config, now);
        Broker {
            config,
            rng,
            identity,
            log_dirs,
            #[cfg(feature = "administration")]
            future_logs: super::administration::FutureLogs::new(),
            lifecycle,
            channel: ControllerChannel::default(),
            calls: BTreeMap::new(),
            image: MetadataImage::default(),
            created_topics: Vec::new(),
            loading: Loading::default(),
            loaded_logs: BTreeMap::new(),
            partitions: BTreeMap::new(),
            deletions: Deletions::default(),
            purgatory: Purgatory::default(),
            replication,
            connections,
            fetch_sessions,
            producer_ids: ProducerIds::default(),
            log_level: super::alter_configs::DEFAULT_LOG_LEVEL.to_string(),
            auto_creating: BTreeSet::new(),
            bound: BTreeMap::new(),
            flushes: BTreeMap::new(),
            next_flush: 0,
            high_watermark_checkpoint_due: None,
            log_checkpoint_due: None,
        }
    }
}

fn failed(error: QuorumError) -> ExitReason {
    ExitReason::StorageFailed(error.to_string())
}

impl<D: Disk> Node for Server<D> {
    fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>) {
        let ended = match std::mem::replace(&mut self.stage, Stage::Ended) {
            Stage::New => match input {
                Input::Started => match self.start(at, out) {
                    Ok(running) => {
                        self.stage = Stage::Running(running);
                        None
                    }
                    Err(why) => Some(why),
                },
                _ => {
                    self.stage = Stage::New;
                    None
                }
            },
            Stage::Running(mut running) => {
                let mut cx = Context { disk: &mut self.disk, out: Outbox::new(at, out) };
                match running.handle(&mut cx, input) {
                    Ok(()) if running.is_stopping() => Some(match running.stop(&mut cx) {
                        Ok(()) => ExitReason::Shutdown,
                        Err(why) => why,
                    }),
                    Ok(()) => {
                        self.stage = Stage::Running(running);
                        None
                    }
                    Err(why) => Some(why),
                }
            }
            Stage::Ended => None,
        };
        if let Some(why) = ended {
            let code = if why == ExitReason::Shutdown { 0 } else { 1 };
            Outbox::new(at, out).emit(EffectKind::Exit { code, why });
        }
    }

    fn next_timeout(&self) -> Option<Instant> {
        match &self.stage {
            Stage::Running(running) => running.next_timeout(),
            Stage::New | Stage::Ended => None,
        }
    }
}

impl Running {
    fn next_timeout(&self) -> Option<Instant> {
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

    fn handle(&mut self, cx: &mut Context<'_>, input: Input) -> Result<(), ExitReason> {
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
            Input::Slice(_) => {
                if let Some(broker) = &mut self.broker {
                    broker.continue_loading(cx).map_err(super::startup::StartError::exit_reason)?;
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
                broker.begin_loading(cx).map_err(super::startup::StartError::exit_reason)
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
        let number = if ask.is_forwarded {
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

    fn is_stopping(&self) -> bool {
        self.stops || self.broker.as_ref().is_some_and(|broker| broker.lifecycle.stage == LifeStage::Stopping)
    }

    /// Closes everything in order. A leader of the quorum first says that it goes, so that nobody waits for it.
    fn stop(mut self, cx: &mut Context<'_>) -> Result<(), ExitReason> {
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

impl Broker {
    fn next_timeout(&self) -> Option<Instant> {
        let timers = [
            self.lifecycle.next_heartbeat,
            self.lifecycle.failure_due,
            self.channel.next_timeout(),
            self.purgatory.next_timeout(),
            self.replication.next_timeout(),
            self.deletions.next_timeout(),
            self.connections.next_timeout(),
            self.high_watermark_checkpoint_due,
            self.log_checkpoint_due,
        ];
        timers.into_iter().flatten().min()
    }

    pub(super) fn tick(&mut self, cx: &mut Context<'_>) {
        let now = cx.now();
        self.channel.tick(now);
        self.check_failures_heard(cx);
        if self.lifecycle.next_heartbeat.is_some_and(|due| due <= now) {
            self.lifecycle.next_heartbeat = None;
            if self.lifecycle.stage == LifeStage::Registering {
                self.register(cx);
            } else {
                self.send_heartbeat(cx);
            }
        }
        self.tick_replication(cx);
        while let Some((id, operation)) = self.purgatory.take_expired(now) {
            self.unwatch(id, &operation);
            self.complete(cx, operation);
        }
        self.connections.close_idle(cx);
        self.delete_due(cx);
        self.write_due_checkpoints(cx);
    }

    /// Serves a request, or closes its connection if its bytes are not what they should be, or nobody serves it.
    fn serve(&mut self, cx: &mut Context<'_>, id: RequestId, request: &RequestFrame) {
        if !self.dispatch(cx, id, request) {
            self.refuse(cx, id.conn);
        }
    }

    fn dispatch(&mut self, cx: &mut Context<'_>, request: RequestId, body: &RequestFrame) -> bool {
        let key = body.api_key();
        if key == ApiKey::API_VERSIONS {
            let Broker { connections, image, .. } = self;
            return handle_api_versions(connections, cx, request, body, image, ListenerKind::Broker);
        }
        let served = key.api().and_then(|api| api.served(ListenerKind::Broker));
        if !served.is_some_and(|served| served.contains(&request.api_version)) {
            return false;
        }
        let served = match key {
            ApiKey::METADATA => body.read().map(|body| self.handle_metadata(cx, request, &body)),
            ApiKey::PRODUCE => {
                let client_id = body.client_id();
                body.read().map(|body| self.handle_produce(cx, request, client_id, &body))
            }
            ApiKey::FETCH => body.read().map(|body| self.handle_fetch(cx, request, body)),
            ApiKey::LIST_OFFSETS => body.read().map(|body| self.handle_list_offsets(cx, request, &body)),
            ApiKey::INIT_PRODUCER_ID => body.read().map(|body| self.handle_init_producer_id(cx, request, &body)),
            ApiKey::CREATE_TOPICS | ApiKey::DELETE_TOPICS | ApiKey::CREATE_PARTITIONS => {
                self.forward(request, body);
                Some(())
            }
            ApiKey::FIND_COORDINATOR => body.read().map(|body| self.handle_find_coordinator(cx, request, &body)),
            ApiKey::OFFSET_FOR_LEADER_EPOCH => {
                body.read().map(|body| self.handle_offset_for_leader_epoch(cx, request, &body))
            }
            ApiKey::ELECT_LEADERS
            | ApiKey::ALTER_PARTITION_REASSIGNMENTS
            | ApiKey::LIST_PARTITION_REASSIGNMENTS
            | ApiKey::DESCRIBE_QUORUM => {
                self.forward(request, body);
                Some(())
            }
            ApiKey::DESCRIBE_CONFIGS => body.read().map(|body| self.handle_describe_configs(cx, request, &body)),
            ApiKey::ALTER_CONFIGS => body.read().map(|body| self.handle_alter_configs(cx, request, body)),
            ApiKey::INCREMENTAL_ALTER_CONFIGS => {
                body.read().map(|body| self.handle_incremental_alter_configs(cx, request, body))
            }
            ApiKey::LIST_CONFIG_RESOURCES => {
                body.read().map(|body| self.handle_list_config_resources(cx, request, &body))
            }
            ApiKey::DELETE_RECORDS => body.read().map(|body| self.handle_delete_records(cx, request, &body)),
            ApiKey::DESCRIBE_CLUSTER => body.read().map(|body| self.handle_describe_cluster(cx, request, &body)),
            ApiKey::DESCRIBE_TOPIC_PARTITIONS => {
                body.read().map(|body| self.handle_describe_topic_partitions(cx, request, &body))
            }
            #[cfg(feature = "administration")]
            _ => self.dispatch_administration(cx, request, body),
            #[cfg(not(feature = "administration"))]
            _ => None,
        };
        served.is_some()
    }

    pub(super) fn respond<M: Message>(&mut self, cx: &mut Context<'_>, request: RequestId, body: &M) {
        self.connections.respond(cx, request, body);
    }

    /// The request needs no answer.
    pub(super) fn answered(&mut self, conn: ConnId, now: Instant) {
        self.connections.answered(conn, now);
    }

    /// Closes a connection because of what came on it.
    pub(super) fn refuse(&mut self, cx: &mut Context<'_>, conn: ConnId) {
        self.connections.refuse(cx, conn);
        self.forget_waiting(conn);
    }

    /// Where clients of one of our listeners reach a broker: its listener of the same name. What this node has bound
    /// itself counts more than what it registered, for port 0 is known only then.
    pub(super) fn endpoint(&self, broker: &BrokerRegistration, listener: ListenerId) -> Option<Address> {
        let name = self.config.listeners.get(usize::try_from(listener.0).ok()?).map(|listener| &listener.name)?;
        let registered = broker.listeners.get(name)?;
        if broker.broker_id == self.config.node_id && registered.port == 0 {
            return Some(self.bound.get(&listener).unwrap_or(registered).clone());
        }
        Some(registered.clone())
    }

    /// Something was appended: the checkpoint files are behind.
    pub(super) fn checkpoints_are_behind(&mut self, now: Instant) {
        if self.high_watermark_checkpoint_due.is_some() && self.log_checkpoint_due.is_some() {
            return;
        }
        let interval = |key: &str| {
            Duration::from_ms(self.config.value(key).and_then(|value| value.parse().ok()).unwrap_or_default())
        };
        let high_watermarks = now + interval("replica.high.watermark.checkpoint.interval.ms");
        let logs = now + interval("log.flush.offset.checkpoint.interval.ms");
        self.high_watermark_checkpoint_due.get_or_insert(high_watermarks);
        self.log_checkpoint_due.get_or_insert(logs);
    }

    fn write_due_checkpoints(&mut self, cx: &mut Context<'_>) {
        let now = cx.now();
        if self.high_watermark_checkpoint_due.is_some_and(|due| due <= now) {
            self.high_watermark_checkpoint_due = None;
            self.checkpoint_high_watermarks(cx);
        }
        if self.log_checkpoint_due.is_some_and(|due| due <= now) {
            self.log_checkpoint_due = None;
            self.checkpoint_logs(cx);
        }
    }
}
