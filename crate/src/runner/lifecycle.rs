//! A program's clients: which one receives a command, and how they close, crash and restart.

use super::running::State;
use super::{Order, Programs};
use crate::experiment::Client;
use crate::node::{CallId, Command, Duration, Instant};
use crate::ordered::BTreeMap;
use crate::script::program::{Program, StatementKind};
use crate::script::suffix::ID_KEYS;

/// `close` has no timeout, like KafkaProducer.close().
pub(super) const CLOSE: Command = Command::Close { timeout: Duration(u64::MAX) };

impl Programs {
    /// The client whose program drives `client`. It differs only for a producer named by `use`.
    pub fn owner_of(&self, client: usize) -> usize {
        self.clients.iter().position(|running| running.producer == Some(client)).unwrap_or(client)
    }

    /// The client that receives a program's sends.
    pub(super) fn producer_of(&self, client: usize) -> usize {
        self.clients.get(client).and_then(|running| running.producer).unwrap_or(client)
    }

    /// A client as it must be started now: with the overrides of its last `restart`, and the run's suffix on its ids.
    pub fn client_to_start(&self, index: usize) -> Option<Client> {
        let mut client = self.configured_client(index)?;
        for key in ID_KEYS {
            if let Some(id) = client.config.get_mut(key) {
                *id = self.suffix.id(id);
            }
        }
        Some(client)
    }

    pub(super) fn configured_client(&self, index: usize) -> Option<Client> {
        Some(self.experiment.clients.get(index)?.with_overrides(&self.clients.get(index)?.overrides))
    }

    pub(super) fn close(&mut self, client: usize, out: &mut Vec<Order>) -> State {
        let producer = self.producer_of(client);
        let call = self.order_to(producer, CLOSE, out);
        if producer == client { State::Calling(call) } else { State::ClosingProducer(call) }
    }

    pub(super) fn crash(&mut self, client: usize, program: &Program, out: &mut Vec<Order>) -> State {
        self.kill(client, out);
        if let Some(running) = self.clients.get_mut(client) {
            running.jump(program, program.restart_after(running.current_step()).unwrap_or(program.steps.len()));
        }
        State::Ready
    }

    /// The first half of `restart`; [`Programs::start_if_due`] is the second.
    pub(super) fn stop_until(&mut self, until: Instant, client: usize, out: &mut Vec<Order>) -> State {
        self.kill(client, out);
        State::Down { until }
    }

    pub(super) fn start_if_due(&mut self, now: Instant, client: usize, out: &mut Vec<Order>) {
        if !matches!(self.clients.get(client).map(|running| &running.state), Some(State::Down { until }) if *until <= now)
        {
            return;
        }
        let overrides = match self.current_statement(client) {
            Some(StatementKind::Restart { config, .. }) => config.clone(),
            _ => BTreeMap::new(),
        };
        let call = self.order_all(client, Command::Restart, out);
        if let Some(running) = self.clients.get_mut(client) {
            running.overrides = overrides;
            running.is_down = false;
            running.restarts += 1;
            running.state = State::Calling(call);
        }
    }

    /// Kills the program's clients, and drops what the process had in memory.
    pub(super) fn kill(&mut self, client: usize, out: &mut Vec<Order>) {
        let Some(running) = self.clients.get_mut(client).filter(|running| !running.is_down) else { return };
        running.is_down = true;
        running.clear_records();
        running.workers.abort();
        running.sends.clear();
        running.last_send = None;
        running.listener = None;
        running.async_commits.clear();
        running.uncommitted_writes = None;
        self.order_all(client, Command::Crash, out);
    }

    /// Gives a command to each of the program's clients, and returns the last call.
    pub(super) fn order_all(&mut self, client: usize, command: Command, out: &mut Vec<Order>) -> CallId {
        let producer = self.producer_of(client);
        if producer != client {
            self.order_to(producer, command.clone(), out);
        }
        self.order_to(client, command, out)
    }
}
