//! Applies the controls of the lab to the clients: crash, close, restart, send, change a rate, and so on.
//!
//! "The reader" is the person who uses the page. An `action` is the sequence number of one use of a control; a failure
//! is recorded under that number. Calls that a control makes on a client are queued in its [`DirectControl`]. The
//! `owner` of a client is the client whose program drives it (see [`Programs::owner_of`]).

use std::sync::Arc;

use super::client_faults::ClientFaults;
use super::direct::{Completion, DirectControl};
use super::process::{AfterBoot, Process};
use super::{Order, Programs, client_name};
use crate::basics::message::Message;
use crate::protocol::node::{AdminCommand, CallId, Command, Duration, Instant, NewTopic, Reply};
use crate::simulator::experiment::{ClientCommand, Experiment, JavaFault, Stream, TransactionControl};
use crate::simulator::script::Topic;

impl Programs {
    fn direct(&self, client: usize) -> Option<&DirectControl> {
        Some(&self.processes.get(client)?.direct)
    }

    // --- what the reader can do ---

    pub(crate) fn is_down(&self, client: usize) -> bool {
        self.processes.is_down(client)
    }

    /// Whether the client is running, and is not closed or about to be.
    pub(crate) fn is_open(&self, client: usize) -> bool {
        self.processes.is_open(client)
    }

    /// The commands that the reader can give the client in its current state.
    pub(crate) fn client_commands(&self, client: usize) -> Vec<ClientCommand> {
        let owner = self.owner_of(client);
        let can_close;
        let can_crash;
        if self.is_started_by_program(owner) {
            // For a Java program, closing means Ctrl-C, which it can get only once.
            can_crash = self.processes[owner].is_running();
            can_close = can_crash && !self.lifecycle(owner).is_shutting_down;
        } else {
            // A client can still crash while its close is only requested or queued.
            can_close = self.is_open(client);
            can_crash = self
                .direct(client)
                .is_some_and(|direct| !self.is_down(client) && !direct.is_closed());
        }

        if can_close {
            ClientCommand::ALL.to_vec()
        } else if can_crash {
            vec![ClientCommand::Crash, ClientCommand::Restart]
        } else {
            vec![ClientCommand::Restart]
        }
    }

    pub(crate) fn is_in_transaction(&self, client: usize) -> bool {
        self.direct(client).is_some_and(DirectControl::is_in_transaction)
    }

    pub(crate) fn is_transactional(&self, client: usize) -> bool {
        self.direct(client).is_some_and(DirectControl::is_transactional)
    }

    /// Whether a program may still make calls on the client.
    pub(crate) fn has_pending_calls(&self, client: usize) -> bool {
        self.processes.owner(client).is_some_and(Process::may_call)
    }

    /// The stream of records that the client sends, and the time between two records. A stream that the reader has
    /// started takes precedence over the one that the client's program sends.
    pub(crate) fn stream_of(&self, client: usize) -> Option<(Stream, Duration)> {
        match self.direct(client)?.stream() {
            Some(stream) => Some((stream.clone(), stream.interval())),
            None => self.outline(client).stream,
        }
    }

    /// The processing time for each record: the reader's, or else the program's. `None` if the client's program handles
    /// no records.
    pub(crate) fn processing_time(&self, client: usize) -> Option<Duration> {
        if !self.handles_records(client) {
            return None;
        }

        let programmed = self.outline(client).processing_time;
        Some(self.direct(client)?.processing_time().unwrap_or(programmed))
    }

    /// The topics that the reader has asked for and the cluster has not created yet.
    pub(crate) fn pending_topics(&self) -> Vec<&NewTopic> {
        self.processes
            .iter()
            .flat_map(|process| process.direct.pending_topics())
            .collect()
    }

    /// The last action whose admin request has no response yet.
    pub(crate) fn pending_admin_action(&self) -> Option<usize> {
        self.processes
            .iter()
            .filter_map(|process| process.direct.pending_admin_action())
            .max()
    }

    /// The error of an action that was accepted and failed later.
    pub(crate) fn action_error(&self, action: usize) -> Option<&Message> {
        self.actions.error(action)
    }

    // --- acting on an existing client: each takes effect at the next `tick` ---

    pub(crate) fn fail_action(&mut self, action: usize, error: Message) {
        self.actions.fail(action, error);
    }

    /// The experiment, for editing. Existing nodes, topics, clients and programs must keep their indices.
    pub(crate) fn experiment_mut(&mut self) -> &mut Experiment {
        Arc::make_mut(&mut self.experiment)
    }

    /// Starts the client that was appended to the experiment last.
    pub(crate) fn start_new_client(&mut self, action: usize, out: &mut Vec<Order>) {
        // Every older client has an entry in `programs`, so the new one has the next index.
        let index = self.programs.len();
        let Some(client) = self.experiment.clients.get(index).cloned() else { return };
        self.load(&client);
        self.start(index, action, out);
    }

    /// Ends a program, and starts the one that has replaced it in the experiment.
    pub(crate) fn start_replacement(&mut self, client: usize, action: usize, out: &mut Vec<Order>) {
        self.kill(client, out);
        self.programs[client] = self.instantiate(client_name(&self.experiment, client));
        self.start(client, action, out);
    }

    /// Keeps a program in its loop after the loop's last statement was added or removed.
    pub(crate) fn program_replaced(&mut self, client: usize) {
        if let Some(program) = &mut self.programs[client] {
            program.on_edited(&self.experiment);
        }
    }

    pub(crate) fn enqueue(&mut self, client: usize, action: usize, command: Command) {
        self.processes[client].direct.enqueue(action, command);
    }

    pub(crate) fn transact(&mut self, client: usize, action: usize, control: TransactionControl) {
        self.processes[client].direct.transact(action, control);
    }

    /// Replaces the stream of records that the client sends. A rate of zero stops it. If the client's program sends a
    /// stream of its own, that program ends.
    pub(crate) fn set_stream(&mut self, now: Instant, client: usize, action: usize, stream: Stream) {
        if self.outline(client).stream.is_some() {
            self.stop_program(client);
            self.recorder
                .program_ended(now, client_name(&self.experiment, client));
        }

        let streaming = (stream.per_second > 0).then(|| self.actions.start_stream(now, stream));
        self.processes[client].direct.set_stream(action, streaming);
    }

    pub(crate) fn set_transactional(&mut self, client: usize, is_transactional: bool) {
        self.processes[client].direct.set_transactional(is_transactional);
    }

    pub(crate) fn set_processing_time(&mut self, client: usize, time: Duration) {
        self.processes[client].direct.set_processing_time(time);
    }

    pub(crate) fn inject(&mut self, client: usize, fault: JavaFault) {
        if let Some(program) = &mut self.programs[client] {
            program.inject(fault);
        }
    }

    /// Closes, crashes or restarts a client. A producer that a consumer's script names with `use` is in the same
    /// process as that consumer, so a command affects both.
    pub(crate) fn command_client(
        &mut self,
        now: Instant,
        client: usize,
        action: usize,
        command: ClientCommand,
        out: &mut Vec<Order>,
    ) {
        let owner = self.owner_of(client);
        match command {
            ClientCommand::Close => {
                // A Java program gets Ctrl-C. A script cannot handle that, so the runner closes its clients for it.
                let is_interrupted = match self.program_with_context(now, owner, out) {
                    Some((program, mut cx)) => program.interrupt(&mut cx),
                    None => false,
                };
                if !is_interrupted {
                    self.processes[owner].direct.request_close(action);
                }
            }
            ClientCommand::Crash => self.kill(owner, out),
            ClientCommand::Restart => {
                self.kill(owner, out);
                self.start(owner, action, out);
            }
        }
    }

    fn stop_program(&mut self, client: usize) {
        self.processes[client].end();
        if let Some(program) = &mut self.programs[client] {
            self.recorder
                .notes
                .extend(program.stop().into_iter().map(|note| (client, note)));
        }
    }

    pub(super) fn kill(&mut self, owner: usize, out: &mut Vec<Order>) {
        self.stop_program(owner);
        let was_alive = self.processes.kill(owner, out);
        if was_alive && let Some(program) = &mut self.programs[owner] {
            program.on_killed();
        }
    }

    /// Drops the faults of Java programs that have not begun or ended.
    pub(crate) fn cancel_client_faults(&mut self) {
        self.client_faults = ClientFaults::default();
    }

    /// Starts the process of `owner`, on behalf of the reader's `action`.
    fn start(&mut self, owner: usize, action: usize, out: &mut Vec<Order>) {
        // A Java program creates its own clients, so there is no client to boot first.
        if self.is_started_by_program(owner) {
            self.processes[owner].begin_program();
            return;
        }

        // Only a consumer's program runs again after it has ended.
        let client = &self.experiment.clients[owner];
        let may_rerun = client.kind.is_consumer() || !self.measures().ended.contains_key(&client.name);
        let has_program = self.programs[owner].is_some();
        let after_boot = if has_program && may_rerun { AfterBoot::RunProgram } else { AfterBoot::StayIdle };

        self.processes.start(owner, out);
        self.processes[owner].direct.set_started_by(action);
        self.processes[owner].begin_after_boot(after_boot);
    }

    // --- running ---

    /// Carries out what the reader has requested. It is the last step of each [`Programs::tick`].
    pub(super) fn run_controls(&mut self, now: Instant, out: &mut Vec<Order>) {
        for client in 0..self.programs.len() {
            self.close_if_due(client);
            self.exit_if_failed(client, out);
        }
        self.processes.make_direct_calls(now, out);
    }

    /// Stops the program and closes its clients, if the reader has asked for that and the program is neither in a call
    /// nor in the middle of an iteration of its endless loop. Returns whether it did so.
    pub(super) fn close_if_due(&mut self, client: usize) -> bool {
        let process = &self.processes[client];
        if !process.direct.is_close_requested() {
            return false;
        }

        let position = self.position(client);
        let is_between_calls = process.has_ended() || (process.is_running() && !position.is_in_call);
        let is_due = is_between_calls && !position.is_in_iteration;

        if is_due {
            self.stop_program(client);
            self.processes.close(client);
        }
        is_due
    }

    /// Kills the process if its program has ended inside an endless loop, which only a failure can cause. A real
    /// application would exit too, because such an exception would end its `main`.
    fn exit_if_failed(&mut self, client: usize, out: &mut Vec<Order>) {
        let process = &self.processes[client];
        if !process.has_ended() || !self.position(client).is_endless {
            return;
        }

        // If the reader has started this client, that action reports the failure.
        if let Some(action) = process.direct.started_by()
            && let Some(error) = self.recorder.failure_messages().last()
        {
            self.actions.fail(action, error.clone());
        }
        self.kill(client, out);
    }

    /// Passes a reply to the client's [`DirectControl`], and applies its effects beyond that client.
    pub(super) fn complete_direct_call(&mut self, client: usize, call: CallId, reply: &Reply) {
        let Some(process) = self.processes.get_mut(client) else { return };
        match process.direct.reply(call, reply) {
            Some(Completion::Booted) => process.on_booted(),
            Some(Completion::Admin(command)) => self.declare_topics(command),
            Some(Completion::Failed { action, exception }) => {
                let causes = exception.chain().map(Message::verbatim).collect();
                self.actions.fail(action, Message::joined(causes, " Caused by: "));
            }
            None => {}
        }
    }

    /// Adds the topics and partitions that the cluster has created to the experiment.
    fn declare_topics(&mut self, command: AdminCommand) {
        match command {
            AdminCommand::CreateTopics { topics, .. } => {
                for topic in topics.into_iter().map(Topic::created_as) {
                    let declared = &mut self.experiment_mut().topics;
                    // A topic that was deleted and created again replaces its old declaration.
                    match declared.iter_mut().find(|old| old.name == topic.name) {
                        Some(old) => *old = topic,
                        None => declared.push(topic),
                    }
                }
            }
            AdminCommand::CreatePartitions { topic, total, .. } => {
                let declared = &mut self.experiment_mut().topics;
                if let Some(topic) = declared.iter_mut().find(|known| known.name == topic) {
                    topic.partitions = total;
                }
            }
            _ => {}
        }
    }
}
