//! The native methods of the library's Kafka classes (`steplog.Channel` in `crate/java/steplog`).
//!
//! A Java thread gives a client a command with `order`. It then calls `take` until the client's mailbox has no reply
//! left, and parks. The next reply of that client wakes the thread. The Java side matches the replies with the calls.

mod commands;
mod config;
mod log;
mod replies;

use std::collections::VecDeque;

pub(crate) use self::log::ClientLogLine;
use self::log::LogContext;
use super::activity::{Activity, Deserializers};
use super::data::{Arguments, ToData};
use crate::basics::message::{Message, message};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::java::{Caller, Data};
use crate::protocol::node::{Address, CallId, Command, Duration, FetchedBatch, LogEvent, Reply};
use crate::simulator::experiment::BROKER_PORT;
use crate::simulator::script::ClientKind;

/// What the Kafka classes need from the run.
pub(super) trait Clients {
    /// The settings that replace the program's own.
    fn fixed(&self) -> &BTreeMap<String, String>;
    /// Starts a client, which accepts orders at once. `config` is valid, and lacks `bootstrap.servers`.
    fn create(&mut self, kind: ClientKind, config: BTreeMap<String, String>) -> Result<usize, Message>;
    fn order(&mut self, client: usize, command: Command) -> CallId;
    /// Whether the cluster is steplog's own, which needs no login.
    fn is_own_cluster(&self) -> bool;
    fn activity(&mut self) -> &mut Activity;
}

#[derive(Debug, Clone, Default)]
pub(super) struct KafkaCalls {
    /// The mailbox of each client, by the client's index.
    mailboxes: BTreeMap<usize, Mailbox>,
}

#[derive(Debug, Clone, Default)]
struct Mailbox {
    replies: VecDeque<Data>,
    /// The threads that have found no reply since the last one.
    waiting: BTreeSet<u32>,
    /// The batches of the last poll, for [`Command::Unread`].
    batches: Vec<FetchedBatch>,
    log: LogContext,
}

impl KafkaCalls {
    /// Runs a native method. An error stops the program.
    pub(crate) fn call(
        &mut self,
        method: &str,
        arguments: &mut Arguments,
        caller: Caller,
        clients: &mut dyn Clients,
    ) -> Result<Data, Message> {
        let result = self.dispatch(method, arguments, caller, clients);
        result.unwrap_or_else(|| Err(message!("java-invalid-code")))
    }

    /// Runs a native method. Returns `None` if it is unknown, or the arguments do not fit it. Each `arguments.take()`
    /// consumes the next argument, in the order in which `Channel.java` declares them.
    fn dispatch(
        &mut self,
        method: &str,
        arguments: &mut Arguments,
        caller: Caller,
        clients: &mut dyn Clients,
    ) -> Option<Result<Data, Message>> {
        Some(match method {
            "knownKeys" => Ok(config::known_keys(arguments.take()?)),
            "fixedSettings" => Ok(Vec::from_iter(clients.fixed().clone()).to_data()),
            "validate" => config::validate(arguments.take()?, arguments.take()?).map(|errors| errors.to_data()),
            "create" => {
                let kind = arguments.take()?;
                let pairs: Vec<(String, String)> = arguments.take()?;
                let mut config: BTreeMap<String, String> = pairs.into_iter().collect();
                let servers = config.remove("bootstrap.servers").unwrap_or_default();
                if clients.is_own_cluster() {
                    if let Err(why) = Address::check_brokers(&servers) {
                        return Some(Err(why));
                    }
                    if let Some(port) = unknown_port(&servers) {
                        clients.activity().replaced_port.get_or_insert(port);
                    }
                }
                clients.create(kind, config).map(|client| Data::Long(client as i64))
            }
            "order" => Ok(self.order(arguments, clients)?.to_data()),
            // The library calls this for a client that is configured with SSL or SASL. The client may connect without
            // those settings only to steplog's own cluster, and the reader then gets a notice.
            "ignoresSecurity" => {
                clients.activity().has_ignored_security = clients.is_own_cluster();
                Ok(clients.is_own_cluster().to_data())
            }
            "setDeserializers" => {
                let client = arguments.take()?;
                let key = arguments.take()?;
                let value = arguments.take()?;
                clients
                    .activity()
                    .consumers
                    .push((client, Deserializers { key, value }));
                Ok(Data::Null)
            }
            "watchLog" => {
                let client = arguments.take()?;
                let log = &mut self.mailboxes.entry(client).or_default().log;
                log.threshold = arguments.take()?;
                log.client = arguments.take()?;
                log.own_thread = arguments.take()?;
                clients.order(client, Command::WatchLog);
                Ok(Data::Null)
            }
            "setApplicationThread" => {
                let client = arguments.take()?;
                let log = &mut self.mailboxes.entry(client).or_default().log;
                log.application_thread = arguments.take()?;
                Ok(Data::Null)
            }
            "take" => {
                let client = arguments.take()?;
                let mailbox = self.mailboxes.entry(client).or_default();
                let reply = mailbox.replies.pop_front();
                if reply.is_none() {
                    mailbox.waiting.insert(caller.thread);
                }
                Ok(reply.unwrap_or(Data::Null))
            }
            _ => return None,
        })
    }

    /// Runs `order(client, timeoutMs, command, arguments)`, which gives a client a command.
    fn order(&mut self, arguments: &mut Arguments, clients: &mut dyn Clients) -> Option<CallId> {
        let client: usize = arguments.take()?;
        let timeout: Option<Duration> = arguments.take()?;
        let name: String = arguments.take()?;
        let batches = &self.mailboxes.entry(client).or_default().batches;
        let mut command_arguments: Arguments = arguments.take()?;

        let mut command = commands::parse(&name, &mut command_arguments, batches)?;
        if let Some(timeout) = timeout {
            command = Command::WithTimeout { timeout, command: Box::new(command) };
        }
        Some(clients.order(client, command))
    }

    /// The line that a client's log has for an event, if any.
    pub(crate) fn log_line(&self, client: usize, event: &LogEvent) -> Option<ClientLogLine> {
        self.mailboxes.get(&client)?.log.line(event)
    }

    /// Puts a reply into the client's mailbox, and returns the threads to wake.
    pub(crate) fn reply(&mut self, client: usize, call: CallId, reply: &Reply) -> Vec<u32> {
        let Some((kind, value)) = replies::convert(reply) else { return Vec::new() };
        let mailbox = self.mailboxes.entry(client).or_default();
        if let Reply::Polled { batches, .. } = reply {
            mailbox.batches.clone_from(batches);
        }

        mailbox
            .replies
            .push_back(Data::List(vec![call.to_data(), kind.to_data(), value]));
        std::mem::take(&mut mailbox.waiting).into_iter().collect()
    }
}

/// The first port in a list of `bootstrap.servers` that the simulator's brokers do not listen on.
fn unknown_port(servers: &str) -> Option<u16> {
    let addresses = servers
        .split(',')
        .filter_map(|server| Address::parse(server.trim()).ok());
    addresses
        .map(|address| address.port)
        .find(|port| *port != BROKER_PORT)
}
