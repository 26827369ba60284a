//! A broker's start-up, registration, heartbeats and controlled shutdown (`BrokerLifecycleManager`).
//!
//! The broker passes through the stages of [`BrokerState`] in order. It loads its logs, registers with the controller,
//! and sends heartbeats. It opens its listeners when a heartbeat response says that it is no longer fenced.

use crate::kafka::log::LogError;
use crate::kafka::metadata::SUPPORTED_FEATURES;
use crate::kafka::network::Context;
use crate::protocol::config::broker_key;
use crate::protocol::node::{CallId, Duration, EffectKind, ExitReason, Instant, ListenerId, Note, earliest};
use crate::protocol::wire::messages::broker_lifecycle::{
    BrokerHeartbeatRequest, BrokerHeartbeatResponse, BrokerRegistrationRequest, BrokerRegistrationResponse, Feature,
    Listener,
};
use crate::protocol::wire::{ErrorCode, Uuid};

use super::Broker;
use super::controller_client::ControllerCall;
use super::log_manager::StartError;

/// The delay before the second heartbeat of a controlled shutdown. Later ones use the normal interval.
const SHUTDOWN_HEARTBEAT: Duration = Duration::from_ms(50);
/// How long a controlled shutdown waits for the controller's approval (`KafkaBroker.shutdown`).
const SHUTDOWN_TIMEOUT: Duration = Duration::from_ms(300_000);

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub(crate) enum BrokerState {
    /// Catching up with the metadata and loading the logs.
    #[default]
    Starting,
    Registering,
    /// Registered and fenced.
    Registered,
    /// Unfenced, with open listeners.
    Serving,
    /// Waiting for the controller to move leadership to other brokers.
    ControlledShutdown,
    /// Ready to close all connections and logs.
    Stopping,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Lifecycle {
    pub stage: BrokerState,
    /// The epoch that the controller assigned, or −1 until the broker is registered.
    pub broker_epoch: i64,
    pub incarnation_id: Uuid,
    /// The broker epoch of the previous run if it shut down cleanly, otherwise −1.
    pub previous_broker_epoch: i64,
    /// When to send the next heartbeat or, while registering, to retry the registration.
    pub next_heartbeat: Option<Instant>,
    heartbeat_in_flight: bool,
    /// The number of offline log directories that the last heartbeat reported.
    failures_reported: usize,
    /// When the broker stops unless the controller has acknowledged its failed directories
    /// (`log.dir.failure.timeout.ms`).
    pub failure_due: Option<Instant>,
    /// When the broker stops even without the controller's approval.
    pub shutdown_due: Option<Instant>,
    /// The controller has responded to a heartbeat during the controlled shutdown.
    is_shutdown_known: bool,
    /// Whether the broker applies metadata to its partitions. False until it has replayed its own registration, because
    /// earlier records describe its previous run.
    pub is_publishing: bool,
    /// The call that requested the shutdown.
    pub shutdown: Option<CallId>,
}

impl Lifecycle {
    pub(crate) fn new(incarnation_id: Uuid, previous_broker_epoch: i64) -> Lifecycle {
        Lifecycle { broker_epoch: -1, incarnation_id, previous_broker_epoch, ..Default::default() }
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        earliest(&[self.next_heartbeat, self.failure_due, self.shutdown_due])
    }
}

impl Broker {
    /// Starts loading the logs, once the metadata says which topics they belong to.
    pub(crate) fn begin_loading(&mut self, cx: &mut Context<'_>) -> Result<(), StartError> {
        let has_just_begun = self.replicas.logs.begin_loading(cx, &self.metadata.image)?;
        if has_just_begun {
            self.continue_loading(cx)?;
        }
        Ok(())
    }

    /// Loads the next few logs, and registers after the last.
    pub(crate) fn continue_loading(&mut self, cx: &mut Context<'_>) -> Result<(), StartError> {
        let is_done = self.replicas.logs.continue_loading(cx, &self.metadata.image)?;
        if is_done {
            self.register(cx);
        }
        Ok(())
    }

    /// Takes a failed log directory offline and reports it to the controller. An error ends the process.
    pub(crate) fn log_dir_failed(&mut self, cx: &mut Context<'_>, error: &LogError) -> Result<(), ExitReason> {
        let Some(dir_index) = self.replicas.logs.take_offline(cx, error)? else { return Ok(()) };
        for key in self.replicas.close_partitions_in(cx, dir_index) {
            self.shares.on_partition_change(&self.replicas, key);
            self.try_complete_watchers(cx, key);
        }

        // The controller knows directories by id, so one without an id cannot be reported.
        let log_dir = self.replicas.logs.dirs.all.get(dir_index);
        if log_dir.is_some_and(|log_dir| log_dir.id.is_some()) {
            self.report_log_dir_failure(cx);
            self.replicas.send_assignments(cx, &self.metadata.image);
        }
        Ok(())
    }

    /// Closes all connections and logs for a clean shutdown.
    pub(crate) fn stop(&mut self, cx: &mut Context<'_>) -> Result<(), String> {
        self.connections.close_all(cx);
        self.replicas
            .close(cx, self.lifecycle.is_publishing, self.lifecycle.previous_broker_epoch)
    }

    pub(crate) fn tick_lifecycle(&mut self, cx: &mut Context<'_>) {
        let now = cx.now();

        self.check_log_dir_failure_timeout(cx);
        if self.lifecycle.shutdown_due.is_some_and(|due| due <= now) {
            self.lifecycle.stage = BrokerState::Stopping;
        }
        if self.lifecycle.next_heartbeat.is_some_and(|due| due <= now) {
            self.lifecycle.next_heartbeat = None;
            if self.lifecycle.stage == BrokerState::Registering {
                self.register(cx);
            } else {
                self.send_heartbeat(cx);
            }
        }
    }

    pub(crate) fn register(&mut self, cx: &mut Context<'_>) {
        let advertised = if self.metadata.config.advertised_listeners.is_empty() {
            &self.metadata.config.listeners
        } else {
            &self.metadata.config.advertised_listeners
        };
        let body = BrokerRegistrationRequest {
            broker_id: self.metadata.config.node_id,
            cluster_id: self.metadata.cluster_id.clone(),
            incarnation_id: self.lifecycle.incarnation_id,
            listeners: registration_listeners(advertised),
            features: supported_features(),
            rack: self.metadata.config.get(broker_key!("broker.rack" as Option<String>)),
            log_dirs: self
                .replicas
                .logs
                .dirs
                .online()
                .filter_map(|log_dir| log_dir.id)
                .collect(),
            previous_broker_epoch: self.lifecycle.previous_broker_epoch,
            ..Default::default()
        };

        self.lifecycle.stage = BrokerState::Registering;
        let cause = cx.event();
        self.controller.call(&body, ControllerCall::Registration, cause);
    }

    pub(crate) fn send_heartbeat(&mut self, cx: &mut Context<'_>) {
        if self.lifecycle.heartbeat_in_flight {
            return;
        }

        let offline_log_dirs = self.offline_log_dir_ids();
        self.lifecycle.failures_reported = offline_log_dirs.len();

        let body = BrokerHeartbeatRequest {
            broker_id: self.metadata.config.node_id,
            broker_epoch: self.lifecycle.broker_epoch,
            current_metadata_offset: self.metadata.image.end_offset - 1,
            want_fence: false,
            want_shut_down: self.lifecycle.stage == BrokerState::ControlledShutdown,
            offline_log_dirs,
            cordoned_log_dirs: self.replicas.logs.changed_cordoned_dirs(&self.metadata.image),
            ..Default::default()
        };

        self.lifecycle.heartbeat_in_flight = true;
        self.lifecycle.next_heartbeat = None;
        let cause = cx.event();
        self.controller.call(&body, ControllerCall::Heartbeat, cause);
    }

    fn offline_log_dir_ids(&self) -> Vec<Uuid> {
        self.replicas
            .logs
            .dirs
            .offline()
            .filter_map(|log_dir| log_dir.id)
            .collect()
    }

    pub(crate) fn handle_registration_response(&mut self, cx: &mut Context<'_>, response: &BrokerRegistrationResponse) {
        if response.error_code != ErrorCode::NONE.0 {
            // Typically the previous session of this broker id has not expired yet. Like Kafka, retry until it has.
            self.lifecycle.stage = BrokerState::Registering;
            self.lifecycle.next_heartbeat = Some(cx.now() + self.metadata.config.heartbeat_interval);
            return;
        }

        self.lifecycle.broker_epoch = response.broker_epoch;
        self.replicas.broker_epoch = response.broker_epoch;
        self.lifecycle.stage = BrokerState::Registered;
        self.begin_publishing(cx);
    }

    /// Once the broker has replayed its own registration record, whose offset is the broker epoch, applies the metadata
    /// to its partitions and sends a heartbeat to be unfenced.
    pub(crate) fn begin_publishing(&mut self, cx: &mut Context<'_>) {
        let registered_at = self.lifecycle.broker_epoch;
        if self.lifecycle.is_publishing || registered_at < 0 || self.metadata.image.end_offset <= registered_at {
            return;
        }

        self.lifecycle.is_publishing = true;
        self.publish_all(cx);
        self.queue_replica_requests();
        self.send_heartbeat(cx);
    }

    pub(crate) fn handle_heartbeat_response(&mut self, cx: &mut Context<'_>, response: &BrokerHeartbeatResponse) {
        self.lifecycle.heartbeat_in_flight = false;
        let is_accepted = response.error_code == ErrorCode::NONE.0;

        // A failed log directory counts as acknowledged once the controller accepts a heartbeat that lists it. A
        // registration from below `metadata.version` 3.7-IV2 has no directories, so the controller moves no leaders.
        let registration = self.metadata.image.brokers.get(&self.metadata.config.node_id);
        let has_registered_dirs = registration.is_some_and(|broker| !broker.log_dirs.is_empty());
        if is_accepted && has_registered_dirs && self.lifecycle.failure_due.is_some() {
            if self.lifecycle.failures_reported == self.offline_log_dir_ids().len() {
                self.lifecycle.failure_due = None;
            } else {
                // Another directory has failed while the heartbeat was in flight.
                self.send_heartbeat(cx);
            }
        }

        if self.lifecycle.stage == BrokerState::ControlledShutdown {
            // The broker waits only while the controller accepts its heartbeats and has not approved the shutdown.
            if !is_accepted || response.should_shut_down {
                self.lifecycle.stage = BrokerState::Stopping;
            } else {
                self.repeat_shutdown_request(cx);
            }
            return;
        }

        self.lifecycle.next_heartbeat = Some(cx.now() + self.metadata.config.heartbeat_interval);
        if self.lifecycle.stage == BrokerState::Registered && is_accepted && !response.is_fenced {
            self.start_serving(cx);
        }
    }

    /// Sends or schedules another heartbeat, because the controller has not approved the controlled shutdown yet.
    fn repeat_shutdown_request(&mut self, cx: &mut Context<'_>) {
        let is_first_response = !self.lifecycle.is_shutdown_known;
        self.lifecycle.is_shutdown_known = true;

        let is_only_controller = self.metadata.config.voters.keys().eq([&self.metadata.config.node_id]);
        if !is_first_response {
            self.lifecycle.next_heartbeat = Some(cx.now() + self.metadata.config.heartbeat_interval);
        } else if is_only_controller {
            // The controller on this node has already moved the leaders, so there is no need to wait.
            self.send_heartbeat(cx);
        } else {
            self.lifecycle.next_heartbeat = Some(cx.now() + SHUTDOWN_HEARTBEAT);
        }
    }

    /// Reports a failed log directory in an immediate heartbeat, so that its partitions get new leaders. The broker
    /// shuts down cleanly if the report is not acknowledged in time.
    pub(crate) fn report_log_dir_failure(&mut self, cx: &mut Context<'_>) {
        let timeout = self
            .metadata
            .config
            .get(broker_key!("log.dir.failure.timeout.ms" as Duration));
        self.lifecycle.failure_due.get_or_insert(cx.now() + timeout);
        if self.lifecycle.broker_epoch >= 0 {
            self.send_heartbeat(cx);
        }
    }

    pub(crate) fn check_log_dir_failure_timeout(&mut self, cx: &mut Context<'_>) {
        if self.lifecycle.failure_due.is_some_and(|due| due <= cx.now()) {
            let error = "no controller acknowledged the failure within log.dir.failure.timeout.ms, so the broker exits"
                .to_string();
            let log_dir = self
                .replicas
                .logs
                .dirs
                .offline()
                .next()
                .map(|log_dir| log_dir.path.clone())
                .unwrap_or_default();
            cx.out.note(Note::LogDirFailed { log_dir, error });
            self.lifecycle.failure_due = None;
            self.lifecycle.stage = BrokerState::Stopping;
        }
    }

    fn start_serving(&mut self, cx: &mut Context<'_>) {
        self.lifecycle.stage = BrokerState::Serving;
        for (number, listener) in (0..).zip(&self.metadata.config.listeners) {
            cx.out
                .emit(EffectKind::Listen { listener: ListenerId(number), address: listener.address.clone() });
        }
        cx.out
            .note(Note::Serving { broker_epoch: self.lifecycle.broker_epoch });
    }

    /// Starts the shutdown, as on SIGTERM. A second call skips the rest of the controlled shutdown, which cannot finish
    /// without a controller quorum.
    pub(crate) fn begin_shutdown(&mut self, cx: &mut Context<'_>, call: CallId) {
        self.lifecycle.shutdown.get_or_insert(call);
        let is_controlled = self
            .metadata
            .config
            .get(broker_key!("controlled.shutdown.enable" as bool));
        if is_controlled && self.lifecycle.stage == BrokerState::Serving {
            self.lifecycle.stage = BrokerState::ControlledShutdown;
            self.lifecycle.shutdown_due = Some(cx.now() + SHUTDOWN_TIMEOUT);
            self.send_heartbeat(cx);
        } else {
            self.lifecycle.stage = BrokerState::Stopping;
        }
    }
}

/// The listeners for a registration request.
pub(crate) fn registration_listeners(listeners: &[crate::protocol::config::Listener]) -> Vec<Listener> {
    let listeners = listeners.iter().map(|listener| Listener {
        name: listener.name.clone(),
        host: listener.address.host.clone(),
        port: listener.address.port,
        ..Default::default()
    });
    listeners.collect()
}

/// The supported feature ranges for a registration request.
pub(crate) fn supported_features() -> Vec<Feature> {
    let features = SUPPORTED_FEATURES.iter().map(|feature| Feature {
        name: feature.name.to_string(),
        min_supported_version: feature.min,
        max_supported_version: feature.max,
        ..Default::default()
    });
    features.collect()
}
