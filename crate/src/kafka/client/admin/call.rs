//! One admin call in progress: its deadline, its backoff, and the routing of its next request.
//!
//! The call's logic is a function of the responses so far (see `attempt`). A call repeats three states until that
//! function has a result:
//!
//! 1. `Due`: [`Call::resume`] runs the function, which names the request that it needs next.
//! 2. `Unsent`: [`Call::send`] finds the request's broker, connects to it, and sends the request.
//! 3. `InFlight`: [`Call::on_response`] stores the response, and makes the call due again.
//!
//! A call comes either from a command-line tool or from an [`AdminCommand`].

use super::attempt::{Attempt, Attempted, Failure};
use super::expiry::{self, Stage};
use super::outgoing::{Outgoing, Route};
use crate::kafka::client::coordinator::Coordinator;
use crate::kafka::client::network::{Completion, Network, Request, SendOptions, UnsupportedVersion};
use crate::kafka::client::outbox::Outbox;
use crate::protocol::node::{AdminCommand, At, CallId, Duration, EventId, Exception, Instant, OffsetSource};
use crate::protocol::wire::ApiKey;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum State {
    /// The call's function runs next at this time. `Instant::ZERO` means at once.
    Due(Instant),
    /// The request waits to be sent. `contacted` says whether a connection to its broker has been attempted.
    Unsent {
        contacted: bool,
    },
    InFlight {
        node: i32,
    },
}

/// Details of timing and of recorded causes that differ between the calls of tools and of commands. The share links of
/// release 0.1.0 name events by their number, and so depend on the timing of commands.
#[derive(Debug, Clone, Copy)]
struct Policy {
    /// The resolution of the call's timers, in microseconds.
    tick_us: u64,
    backoff_min: Duration,
    /// Whether the call sets a timer of its own while no broker is available.
    waits_for_broker: bool,
    /// Whether the call has only one request. The trace then names the call as that request's cause, and an
    /// unsupported version fails the call at once.
    has_one_request: bool,
}

impl Policy {
    const TOOL: Policy =
        Policy { tick_us: 1, backoff_min: Duration::from_ms(1), waits_for_broker: true, has_one_request: false };
    const COMMAND: Policy =
        Policy { tick_us: 1000, backoff_min: Duration(0), waits_for_broker: false, has_one_request: true };

    /// The commands that a script can give have their own timing.
    fn of(command: &AdminCommand) -> Policy {
        match command {
            AdminCommand::ListTopics
            | AdminCommand::DescribeTopic { .. }
            | AdminCommand::ListReassignments { .. }
            | AdminCommand::ListOffset { from: OffsetSource::LeaderOfExistingTopic, .. }
            | AdminCommand::DescribeProducers { .. }
            | AdminCommand::DescribeCluster
            | AdminCommand::DescribeConfigs { .. }
            | AdminCommand::ListGroups
            | AdminCommand::DeleteGroup { .. }
            | AdminCommand::AlterGroupOffsets { .. } => Policy::TOOL,
            _ => Policy::COMMAND,
        }
    }

    /// This policy, adjusted for a call that turns out to need a coordinator lookup.
    fn with_lookup(self) -> Policy {
        Policy { backoff_min: Duration::from_ms(1), has_one_request: false, ..self }
    }

    /// The current time, rounded down to the resolution of the timers.
    fn now(self, at: At) -> Instant {
        Instant(at.now.mono.0 / self.tick_us * self.tick_us)
    }
}

#[derive(Debug, Clone)]
pub(super) struct Call {
    pub id: CallId,
    /// The command that the call runs. A tool's call has none.
    pub command: Option<AdminCommand>,
    pub called_by: EventId,
    pub coordinator: Option<Coordinator>,
    policy: Policy,
    deadline: Instant,
    backoff: Duration,
    state: State,
    /// The number of the current attempt, from 1.
    tries: u32,
    /// The latest request, which is kept after it has been sent so that it can be repeated.
    request: Option<Outgoing>,
    /// The responses of the current attempt, in the order of their requests.
    responses: Vec<Completion>,
}

impl Call {
    pub(crate) fn new(id: CallId, command: Option<AdminCommand>, timeout: Duration, backoff: Duration, at: At) -> Call {
        let policy = command.as_ref().map_or(Policy::TOOL, Policy::of);
        Call {
            id,
            policy,
            deadline: policy.now(at) + timeout,
            command,
            called_by: at.event,
            coordinator: None,
            backoff,
            state: State::Due(Instant::ZERO),
            tries: 1,
            request: None,
            responses: Vec::new(),
        }
    }

    pub(crate) fn is_due(&self, at: At) -> bool {
        matches!(self.state, State::Due(due) if due <= at.now.mono)
    }

    pub(crate) fn is_unsent(&self) -> bool {
        matches!(self.state, State::Unsent { .. })
    }

    pub(crate) fn is_expired(&self, at: At) -> bool {
        self.deadline <= at.now.mono
    }

    /// What the call throws at its deadline. `method` is its name in Kafka's client.
    pub(crate) fn timeout_exception(&self, method: &str, network: &Network, at: At) -> Exception {
        let now_ms = at.now.wall_ms;
        let next_try_ms = now_ms.saturating_add_unsigned(self.backoff.as_ms());
        let in_flight = Stage::InFlight { now_ms, next_try_ms, tries: self.tries };

        let lookup = self.pending_lookup(network);
        let stage = match self.state {
            State::InFlight { .. } => in_flight,
            // Kafka's client assigns no request to a bootstrap server.
            _ if network.metadata.nodes().keys().all(|node| *node < 0) => Stage::Unassigned,
            // Kafka's client repeats a lookup without a backoff, so one is in flight as long as any broker responds.
            _ if lookup.is_some() && network.is_connected() => in_flight,
            State::Unsent { contacted: true } => Stage::Connecting,
            State::Unsent { contacted: false } | State::Due(_) => Stage::Unassigned,
        };

        let api = lookup.or_else(|| Some(self.request.as_ref()?.body.api()));
        expiry::exception(method, api, stage)
    }

    /// The API with which the call is looking for a leader or a coordinator, if it is.
    fn pending_lookup(&self, network: &Network) -> Option<ApiKey> {
        let request = self.request.as_ref()?;
        match &request.route {
            Route::Leader(partition) if network.metadata.leader(partition).is_none() => Some(ApiKey::METADATA),
            Route::Coordinator(_) if !self.coordinator.as_ref().is_some_and(Coordinator::is_known) => {
                Some(ApiKey::FIND_COORDINATOR)
            }
            Route::AnyBroker if request.body.api() == ApiKey::FIND_COORDINATOR => Some(ApiKey::FIND_COORDINATOR),
            _ => None,
        }
    }

    /// Closes the connection on which the call's request is in flight, as Kafka's client does at the deadline.
    ///
    /// CreateTopics is left to its response, which the broker sends at the same deadline. Closing its connection would
    /// renumber the events that the oldest share links name.
    pub(crate) fn abandon_request(&self, network: &mut Network, outbox: &mut Outbox<'_>) {
        let api = self.request.as_ref().map(|request| request.body.api());
        if let State::InFlight { node } = self.state
            && api != Some(ApiKey::CREATE_TOPICS)
        {
            network.disconnect(node, outbox);
        }
    }

    pub(crate) fn next_timeout(&self) -> Instant {
        if let State::Due(due) = self.state { due.min(self.deadline) } else { self.deadline }
    }

    /// The events that the result waited for.
    pub(crate) fn causes(&self) -> [EventId; 2] {
        [self.called_by, self.responses.last().map_or(self.called_by, |done| done.sent_by)]
    }

    pub(crate) fn on_response(&mut self, done: Completion) {
        self.responses.push(done);
        self.state = State::Due(Instant::ZERO);
    }

    /// Runs the call's function with the responses so far. Without a result, prepares a request or starts the backoff.
    pub(crate) fn resume<T>(
        &mut self,
        function: impl FnOnce(&mut Attempt<'_>) -> Attempted<T>,
        network: &mut Network,
        at: At,
    ) -> Option<Result<T, Exception>> {
        let attempted = function(&mut Attempt::new(&self.responses));
        match attempted {
            Ok(value) => return Some(Ok(value)),
            Err(Failure::Fatal(exception)) => return Some(Err(exception)),
            Err(Failure::Send(request)) => {
                self.request = Some(request);
                self.state = State::Unsent { contacted: false };
            }
            Err(Failure::Retry) => self.start_over(network, at),
            Err(Failure::Resend(error)) => {
                // Without its last response, the function asks for the last request again.
                if let (Some(done), Some(coordinator)) = (self.responses.pop(), &mut self.coordinator) {
                    coordinator.on_error(done.node, error);
                }
                self.back_off(at);
            }
        }

        None
    }

    fn start_over(&mut self, network: &mut Network, at: At) {
        if matches!(self.request, Some(Outgoing { route: Route::Leader(_), .. })) {
            network.metadata.request_update();
        }
        self.responses.clear();
        self.back_off(at);
    }

    fn back_off(&mut self, at: At) {
        self.tries = self.tries.saturating_add(1);
        self.state = State::Due(self.policy.now(at) + self.backoff.max(self.policy.backoff_min));
    }

    /// Sends the request if its broker is ready. Returns whether the call made progress.
    ///
    /// If the broker does not support the request, a call with only one request fails here. Any other call gets that
    /// outcome as its response, because its function may fall back to another request.
    pub(crate) fn send(&mut self, network: &mut Network, outbox: &mut Outbox<'_>) -> Result<bool, UnsupportedVersion> {
        let (State::Unsent { contacted }, Some(request)) = (self.state, &self.request) else { return Ok(false) };

        // If the attempt to connect to a resolved broker has failed, starting over looks the broker up again.
        if let Route::Resolved(broker) = &request.route
            && contacted
            && network.is_disconnected(broker.id)
        {
            self.start_over(network, outbox.at);
            return Ok(true);
        }

        let Some(node) = self.find_node(network, outbox) else { return Ok(false) };
        if !network.ready_or_wake(node, outbox) {
            // That check has begun to connect, unless the node is still in its reconnect backoff.
            self.state = State::Unsent { contacted: !network.is_disconnected(node) };
            return Ok(false);
        }

        self.send_to(node, network, outbox)?;
        Ok(true)
    }

    /// The node that the request's route leads to. If that is not known yet, this starts the lookup that the route
    /// needs, and returns `None`.
    fn find_node(&mut self, network: &mut Network, outbox: &mut Outbox<'_>) -> Option<i32> {
        let now_ms = outbox.now_ms();
        match &self.request.as_ref()?.route {
            Route::AnyBroker => {
                let node = network.least_loaded_node(now_ms);
                if node.is_none() && self.policy.waits_for_broker {
                    network.wake_at(Some(network.retry_at_ms(outbox)));
                }
                node
            }
            Route::Broker(node) => {
                if !network.metadata.nodes().contains_key(node) {
                    network.metadata.request_update();
                    return None;
                }
                Some(*node)
            }
            Route::Leader(partition) => {
                network.metadata.add(&partition.topic, now_ms);
                let leader = network.metadata.leader(partition);
                if leader.is_none() {
                    network.metadata.request_update();
                }
                leader
            }
            Route::Coordinator(key) => {
                self.policy = self.policy.with_lookup();
                self.coordinator
                    .get_or_insert_with(|| Coordinator::new(key.clone()))
                    .ready(network, outbox)
            }
            Route::Resolved(broker) => {
                // The network's metadata may not list this broker, so it gets the address as for a coordinator.
                network.add_coordinator(broker.id, broker.address.clone());
                Some(broker.id)
            }
        }
    }

    /// Sends the request to a node that is ready.
    fn send_to(&mut self, node: i32, network: &mut Network, outbox: &mut Outbox<'_>) -> Result<(), UnsupportedVersion> {
        let Some(request) = &self.request else { return Ok(()) };

        let time_left = Duration(self.deadline.0.saturating_sub(self.policy.now(outbox.at).0));
        let timeout_ms = i32::try_from(time_left.as_ms()).unwrap_or(i32::MAX);
        let cause = self.policy.has_one_request.then_some(self.called_by);
        let options = SendOptions { earlier: cause.as_slice(), ..SendOptions::to(node) };

        match request.body.send(network, options, self.id, timeout_ms, outbox) {
            Err(unsupported) if self.policy.has_one_request => return Err(unsupported),
            Err(UnsupportedVersion) => network.fail_unsupported(node, Request::Admin(self.id), outbox),
            Ok(()) => {}
        }

        self.state = State::InFlight { node };
        Ok(())
    }
}
