//! The admin client (KafkaAdminClient), for experiments and for the command-line tools.
//!
//! A call is a function of the responses so far ([`Attempt`]). The client sends the request that the function needs
//! next, and runs it again with the response, until it has a result or its deadline passes. An [`AdminCommand`] has its
//! function in `commands`. A tool's function borrows from the tool, which passes it to [`AdminClient::poll`].

mod attempt;
mod call;
mod commands;
mod coordinated;
mod expiry;
mod outgoing;
mod queries;
pub(crate) mod requests;
pub(crate) mod share;

pub(crate) use self::attempt::{Attempt, Attempted, PartitionResults, check, result, retry_if_possible};
pub(crate) use self::coordinated::assigned_partitions;
pub(super) use self::queries::found_offset;

use self::call::Call;
use super::config::AdminConfig;
use super::coordinator::CoordinatorKey;
use super::drive::{Driven, drive};
use super::exceptions::illegal_state;
use super::instant;
use super::metadata::{Metadata, TopicPolicy};
use super::network::{Completion, Network, Request, UnsupportedVersion};
use super::outbox::Outbox;
use crate::protocol::node::{
    AdminCommand, At, CallId, Command, Duration, Effect, Exception, Input, Instant, Reply, Rng,
};

/// Generous, like KafkaAdminClient's limit. In practice few calls are in flight.
const MAX_IN_FLIGHT: i32 = 100;

/// Runs either commands, or a tool's calls one at a time.
#[derive(Debug, Clone)]
pub(crate) struct AdminClient {
    default_timeout: Duration,
    retry_backoff: Duration,
    network: Network,
    calls: Vec<Call>,
    closed: bool,
}

impl AdminClient {
    pub(crate) fn new(client_id: String, config: &AdminConfig, rng: &Rng) -> AdminClient {
        let policy = TopicPolicy { max_idle_ms: None, allow_auto_creation: false };
        let metadata = Metadata::new(&config.connection, policy, rng.fork("metadata"));
        let duration = |ms: i64| Duration::from_ms(ms.max(0).unsigned_abs());
        AdminClient {
            default_timeout: duration(config.default_api_timeout_ms),
            retry_backoff: duration(config.connection.retry_backoff_ms),
            network: Network::new(client_id, &config.connection, MAX_IN_FLIGHT, metadata, rng.fork("network")),
            calls: Vec::new(),
            closed: false,
        }
    }

    pub(crate) fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>) {
        drive(self, input, &mut Outbox::new(at, out));
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        if self.closed {
            return None;
        }
        self.calls
            .iter()
            .map(Call::next_timeout)
            .chain(self.network.next_timeout_ms().map(instant))
            .min()
    }

    /// Starts or continues a tool's call, and returns its result once it has one. Each call needs an `id` of its own.
    /// `name` is the call's name in Kafka's client, and `timeout` replaces `default.api.timeout.ms`.
    pub(crate) fn poll<T>(
        &mut self,
        id: CallId,
        name: &str,
        timeout: Option<Duration>,
        function: impl FnOnce(&mut Attempt<'_>) -> Attempted<T>,
        at: At,
    ) -> Option<Result<T, Exception>> {
        let new_call = || Call::new(id, None, timeout.unwrap_or(self.default_timeout), self.retry_backoff, at);
        // A tool has one call at a time, so a pending call is the one to continue.
        let mut call = self.calls.pop().unwrap_or_else(new_call);

        if let Some(result) = call.resume(function, &mut self.network, at) {
            return Some(result);
        }
        if call.is_expired(at) {
            return Some(Err(call.timeout_exception(name, &self.network, at)));
        }

        self.calls.push(call);
        None
    }

    /// Whether [`poll`](Self::poll) can make progress.
    pub(crate) fn needs_poll(&self, at: At) -> bool {
        self.calls.iter().any(|call| call.is_due(at) || call.is_expired(at))
    }

    /// Whether a request waits for [`handle`](Self::handle) to send it.
    pub(crate) fn has_unsent(&self) -> bool {
        self.calls.iter().any(Call::is_unsent)
    }

    fn submit(&mut self, id: CallId, command: AdminCommand, timeout: Duration, at: At) {
        self.calls
            .push(Call::new(id, Some(command), timeout, self.retry_backoff, at));
    }

    /// Runs the functions of the commands that are due, and replies to those that have a result.
    fn resume_commands(&mut self, outbox: &mut Outbox<'_>) {
        let at = outbox.at;
        self.calls.retain_mut(|call| {
            if !call.is_due(at) {
                return true;
            }
            let Some(command) = call.command.clone() else { return true };

            let function = |attempt: &mut Attempt<'_>| commands::run(command, attempt);
            let Some(result) = call.resume(function, &mut self.network, at) else { return true };
            outbox.reply(&call.causes(), call.id, result.unwrap_or_else(Reply::Failed));
            false
        });
    }

    /// Fails the commands whose deadline has passed. A tool's call has no command, and times out in `poll` instead.
    fn expire_commands(&mut self, outbox: &mut Outbox<'_>) {
        let at = outbox.at;
        self.calls.retain(|call| {
            if !call.is_expired(at) {
                return true;
            }
            let Some(command) = &call.command else { return true };

            let expired = call.timeout_exception(command.name(), &self.network, at);
            outbox.reply(&[call.called_by], call.id, Reply::Failed(expired));
            call.abandon_request(&mut self.network, outbox);
            false
        });
    }

    /// Passes a FindCoordinator response to the calls that wait for it, and fails them if the lookup has failed.
    fn on_lookup(&mut self, key: &CoordinatorKey, done: &Completion, outbox: &mut Outbox<'_>) {
        self.calls.retain_mut(|call| {
            let coordinator = call
                .coordinator
                .as_mut()
                .filter(|coordinator| coordinator.key == *key);
            let Some(coordinator) = coordinator else { return true };
            let Err(failure) = coordinator.on_lookup(done, &mut self.network, outbox) else { return true };
            outbox.reply(&[call.called_by], call.id, Reply::Failed(failure));
            false
        });
    }
}

impl Driven for AdminClient {
    fn network(&mut self) -> &mut Network {
        &mut self.network
    }

    fn is_closed(&self) -> bool {
        self.closed
    }

    fn command(&mut self, call: CallId, command: Command, outbox: &mut Outbox<'_>) {
        let (command, timeout) = match command {
            Command::WithTimeout { timeout, command } => (*command, timeout),
            command => (command, self.default_timeout),
        };

        let reply = match command {
            Command::Close { .. } | Command::Shutdown => {
                self.network.close(outbox);
                self.closed = true;
                Reply::Done
            }
            _ if self.closed => Reply::Failed(illegal_state("Cannot accept new calls when AdminClient is closing.")),
            Command::Admin(command) => return self.submit(call, command, timeout, outbox.at),
            _ => Reply::Failed(illegal_state("Not a command for an admin client")),
        };
        outbox.reply(&[], call, reply);
    }

    fn complete(&mut self, done: Completion, outbox: &mut Outbox<'_>) {
        if let Request::FindCoordinator(key) = &done.request {
            return self.on_lookup(key, &done, outbox);
        }

        let Request::Admin(id) = done.request else { return };
        let Some(call) = self.calls.iter_mut().find(|call| call.id == id) else { return };
        call.on_response(done);
        self.resume_commands(outbox);
    }

    fn advance(&mut self, outbox: &mut Outbox<'_>) -> bool {
        let before = self.calls.len();
        self.expire_commands(outbox);
        self.resume_commands(outbox);
        let mut made_progress = self.calls.len() < before;

        for (index, call) in self.calls.iter_mut().enumerate() {
            match call.send(&mut self.network, outbox) {
                Ok(progress) => made_progress |= progress,
                // Do not retry: the other nodes are assumed to support the same APIs.
                Err(UnsupportedVersion) => {
                    let failure = attempt::unsupported(call.command.as_ref().map_or("", AdminCommand::name));
                    outbox.reply(&[call.called_by], call.id, Reply::Failed(failure));
                    self.calls.remove(index);
                    return true;
                }
            }
        }
        made_progress
    }
}
