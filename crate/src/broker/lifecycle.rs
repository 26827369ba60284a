//! The life of a broker: registering, heartbeats, unfencing, controlled shutdown (`BrokerLifecycleManager`), and what
//! it asks of the controller.

use crate::node::{CallId, Duration, EffectKind, EventId, Instant, ListenerId, Note};
use crate::wire::messages::broker_lifecycle::{
    BrokerHeartbeatRequest, BrokerHeartbeatResponse, BrokerRegistrationRequest, BrokerRegistrationResponse,
};
use crate::wire::schema::Message;
use crate::wire::{ErrorCode, RequestFrame, RequestHeader, Uuid, encode_request, without_size};

use super::Broker;
use super::alter_configs::AlterConfigsCall;
use super::connections::RequestId;
use super::context::Context;
use super::controller_channel::Told;
use super::controller_registration::{registered, supported_features};

/// How long a broker that is on its way out waits before it asks for the second time whether it may go; then the interval
/// is the usual one.
const SHUTDOWN_HEARTBEAT: Duration = Duration::from_ms(50);
/// How long it waits to be let go (`KafkaBroker.shutdown`).
const SHUTDOWN_TIMEOUT: Duration = Duration::from_ms(300_000);

/// What the broker is waiting to hear about.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum ControllerCall {
    Registration,
    Heartbeat,
    /// For a client, as it came.
    Forwarded(RequestId),
    /// For a client; the broker's part of the answer waits here.
    AlterConfigs(AlterConfigsCall),
    AutoCreate {
        topic: String,
    },
    ProducerIds,
    AlterPartition,
    AssignReplicasToDirs,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum LifeStage {
    /// Logs are being loaded, the metadata is not complete.
    Starting,
    Registering,
    /// Registered and fenced.
    Registered,
    /// Unfenced, with open listeners.
    Serving,
    /// Leadership is being given away.
    ControlledShutdown,
    /// Everything is to be closed now.
    Stopping,
}

#[derive(Debug, Clone)]
pub(super) struct Lifecycle {
    pub stage: LifeStage,
    /// −1 until registered.
    pub broker_epoch: i64,
    pub incarnation_id: Uuid,
    /// Of the life before, if it ended in order; −1 otherwise.
    pub previous_broker_epoch: i64,
    pub next_heartbeat: Option<Instant>,
    heartbeat_in_flight: bool,
    /// How many log directories the last heartbeat said to be offline.
    failures_told: usize,
    /// When this broker ends, unless a controller has heard of its failed directories (`log.dir.failure.timeout.ms`).
    pub failure_due: Option<Instant>,
    /// When it ends though no controller has let it go.
    pub shutdown_due: Option<Instant>,
    /// The controller has heard that this broker wants to go.
    is_shutdown_known: bool,
    /// The metadata of this life is known, and acted upon. Before, the log tells of the life before.
    pub is_publishing: bool,
    /// Who asked for the shutdown.
    pub shutdown: Option<CallId>,
}

impl Lifecycle {
    pub fn new(incarnation_id: Uuid, previous_broker_epoch: i64) -> Lifecycle {
        Lifecycle {
            stage: LifeStage::Starting,
            broker_epoch: -1,
            incarnation_id,
            previous_broker_epoch,
            next_heartbeat: None,
            heartbeat_in_flight: false,
            failures_told: 0,
            failure_due: None,
            shutdown_due: None,
            is_shutdown_known: false,
            is_publishing: false,
            shutdown: None,
        }
    }
}

impl Broker {
    /// Asks the controller something of the broker's own.
    pub(super) fn call_controller<M: Message>(&mut self, body: &M, call: ControllerCall, cause: EventId) {
        if let Some(frame) = own_request(self.config.node_id, body) {
            self.ask_controller(frame, None, call, cause);
        }
    }

    /// Has the controller decide a client's request, which is told its answer as it comes.
    pub(super) fn forward(&mut self, request: RequestId, frame: &RequestFrame, now: Instant) {
        self.ask_controller(frame.bytes().clone(), Some(now), ControllerCall::Forwarded(request), request.cause);
    }

    pub(super) fn ask_controller(
        &mut self,
        frame: bytes::Bytes,
        forwarded_at: Option<Instant>,
        call: ControllerCall,
        cause: EventId,
    ) {
        let number = self.channel.ask(frame, forwarded_at, cause);
        self.calls.insert(number, call);
    }

    pub(super) fn register(&mut self, cx: &mut Context<'_>) {
        let advertised = if self.config.advertised_listeners.is_empty() {
            &self.config.listeners
        } else {
            &self.config.advertised_listeners
        };
        let body = BrokerRegistrationRequest {
            broker_id: self.config.node_id,
            cluster_id: self.identity.cluster_id.clone(),
            incarnation_id: self.lifecycle.incarnation_id,
            listeners: registered(advertised),
            features: supported_features(),
            rack: self.config.value("broker.rack").map(str::to_string),
            log_dirs: self.log_dirs.online().filter_map(|log_dir| log_dir.id).collect(),
            previous_broker_epoch: self.lifecycle.previous_broker_epoch,
            ..Default::default()
        };
        self.lifecycle.stage = LifeStage::Registering;
        let cause = cx.event();
        self.call_controller(&body, ControllerCall::Registration, cause);
    }

    pub(super) fn send_heartbeat(&mut self, cx: &mut Context<'_>) {
        if self.lifecycle.heartbeat_in_flight {
            return;
        }
        let offline_log_dirs: Vec<Uuid> = self.log_dirs.offline().filter_map(|log_dir| log_dir.id).collect();
        self.lifecycle.failures_told = offline_log_dirs.len();
        let body = BrokerHeartbeatRequest {
            broker_id: self.config.node_id,
            broker_epoch: self.lifecycle.broker_epoch,
            current_metadata_offset: self.image.end_offset - 1,
            want_fence: false,
            want_shut_down: self.lifecycle.stage == LifeStage::ControlledShutdown,
            offline_log_dirs,
            cordoned_log_dirs: self.cordons_to_tell(),
            ..Default::default()
        };
        self.lifecycle.heartbeat_in_flight = true;
        self.lifecycle.next_heartbeat = None;
        let cause = cx.event();
        self.call_controller(&body, ControllerCall::Heartbeat, cause);
    }

    pub(super) fn take_controller_answer(&mut self, cx: &mut Context<'_>, told: Told) {
        let Some(call) = self.calls.remove(&told.number) else { return };
        let mut cx = cx.because([told.cause]);
        match call {
            ControllerCall::Registration => {
                if let Some(body) = read(&told) {
                    self.registered(&mut cx, &body);
                }
            }
            ControllerCall::Heartbeat => {
                if let Some(body) = read(&told) {
                    self.heartbeat_answered(&mut cx, &body);
                }
            }
            ControllerCall::Forwarded(request) => self.connections.respond_frame(&mut cx, request, told.frame),
            ControllerCall::AlterConfigs(call) => self.configs_altered(&mut cx, call, &told),
            ControllerCall::AutoCreate { topic } => {
                self.auto_creating.remove(&topic);
            }
            ControllerCall::ProducerIds => {
                if let Some(body) = read(&told) {
                    self.producer_ids_allocated(&body);
                }
            }
            ControllerCall::AlterPartition => self.isr_changes_answered(&mut cx, read(&told)),
            ControllerCall::AssignReplicasToDirs => self.directories_told(&mut cx, read(&told).as_ref()),
        }
    }

    fn registered(&mut self, cx: &mut Context<'_>, response: &BrokerRegistrationResponse) {
        if response.error_code != ErrorCode::NONE.0 {
            // An old session of this id is still alive: Kafka tries again until it has run out.
            self.lifecycle.stage = LifeStage::Registering;
            self.lifecycle.next_heartbeat = Some(cx.now() + self.config.heartbeat_interval);
            return;
        }
        self.lifecycle.broker_epoch = response.broker_epoch;
        self.lifecycle.stage = LifeStage::Registered;
        self.begin_publishing(cx);
    }

    /// Once the log tells of this registration it tells of this life: the broker takes its partitions and asks to be let
    /// in.
    pub(super) fn begin_publishing(&mut self, cx: &mut Context<'_>) {
        let registered_at = self.lifecycle.broker_epoch;
        if self.lifecycle.is_publishing || registered_at < 0 || self.image.end_offset <= registered_at {
            return;
        }
        self.lifecycle.is_publishing = true;
        self.publish_all(cx);
        self.send_heartbeat(cx);
    }

    fn heartbeat_answered(&mut self, cx: &mut Context<'_>, response: &BrokerHeartbeatResponse) {
        self.lifecycle.heartbeat_in_flight = false;
        if response.error_code == ErrorCode::NONE.0 && self.lifecycle.failure_due.is_some() {
            if self.lifecycle.failures_told == self.log_dirs.offline().filter(|log_dir| log_dir.id.is_some()).count() {
                self.lifecycle.failure_due = None;
            } else {
                self.send_heartbeat(cx);
            }
        }
        if self.lifecycle.stage == LifeStage::ControlledShutdown {
            if response.error_code != ErrorCode::NONE.0 || response.should_shut_down {
                self.lifecycle.stage = LifeStage::Stopping;
            } else if std::mem::replace(&mut self.lifecycle.is_shutdown_known, true) {
                self.lifecycle.next_heartbeat = Some(cx.now() + self.config.heartbeat_interval);
            } else if self.config.voters.keys().eq([&self.config.node_id]) {
                // This node's own controller has moved the leaders away by now: ask whether that was all.
                self.send_heartbeat(cx);
            } else {
                self.lifecycle.next_heartbeat = Some(cx.now() + SHUTDOWN_HEARTBEAT);
            }
            return;
        }
        self.lifecycle.next_heartbeat = Some(cx.now() + self.config.heartbeat_interval);
        if self.lifecycle.stage == LifeStage::Registered
            && response.error_code == ErrorCode::NONE.0
            && !response.is_fenced
        {
            self.start_serving(cx);
        }
    }

    /// A directory has failed: the controller is told at once, for others must lead what lies there. A broker that cannot
    /// tell it in time ends in order.
    pub(super) fn expect_failures_heard(&mut self, cx: &mut Context<'_>) {
        let due = cx.now() + self.config.millis("log.dir.failure.timeout.ms");
        self.lifecycle.failure_due.get_or_insert(due);
        if self.lifecycle.broker_epoch >= 0 {
            self.send_heartbeat(cx);
        }
    }

    pub(super) fn check_failures_heard(&mut self, cx: &mut Context<'_>) {
        if self.lifecycle.failure_due.is_some_and(|due| due <= cx.now()) {
            let error =
                "no controller has heard of it within log.dir.failure.timeout.ms, so the broker ends".to_string();
            let log_dir = self.log_dirs.offline().next().map(|log_dir| log_dir.path.clone()).unwrap_or_default();
            cx.out.note(Note::LogDirFailed { log_dir, error });
            self.lifecycle.failure_due = None;
            self.lifecycle.stage = LifeStage::Stopping;
        }
    }

    fn start_serving(&mut self, cx: &mut Context<'_>) {
        self.lifecycle.stage = LifeStage::Serving;
        for (number, listener) in (0..).zip(&self.config.listeners) {
            cx.out.emit(EffectKind::Listen { listener: ListenerId(number), address: listener.address.clone() });
        }
        cx.out.note(Note::Serving { broker_epoch: self.lifecycle.broker_epoch });
    }

    /// SIGTERM. Whoever asks again does not want to wait until the leaderships are given away: without a quorum nobody
    /// takes them.
    pub(super) fn begin_shutdown(&mut self, cx: &mut Context<'_>, call: CallId) {
        self.lifecycle.shutdown.get_or_insert(call);
        let is_controlled = self.config.value("controlled.shutdown.enable") == Some("true");
        if is_controlled && self.lifecycle.stage == LifeStage::Serving {
            self.lifecycle.stage = LifeStage::ControlledShutdown;
            self.lifecycle.shutdown_due = Some(cx.now() + SHUTDOWN_TIMEOUT);
            self.send_heartbeat(cx);
        } else {
            self.lifecycle.stage = LifeStage::Stopping;
        }
    }
}

/// The frame of a node's request in its last version, which every controller of this version speaks.
pub(super) fn own_request<M: Message>(node_id: i32, body: &M) -> Option<bytes::Bytes> {
    let header = RequestHeader {
        request_api_key: M::SCHEMA.kind.key(),
        request_api_version: M::SCHEMA.last_version,
        client_id: Some(node_id.to_string()),
        ..Default::default()
    };
    without_size(encode_request(&header, body).ok()?)
}

/// The body of an answer to an [`own_request`].
pub(super) fn read<M: Message>(told: &Told) -> Option<M> {
    let (_, body) = crate::wire::decode_response(told.frame.as_ref()?, M::SCHEMA.last_version).ok()?;
    Some(body)
}
