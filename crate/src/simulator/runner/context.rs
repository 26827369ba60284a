//! What a program can do while it runs: give orders to its clients, and record measures.
//!
//! An *order* is a command for a client, with the program line that has issued it. The *measures* are the results of
//! the run, which the [`Recorder`] keeps. Scripts and Java programs both act only through a [`Context`].

use super::database::Database;
use super::process::{Overrides, Process, Processes};
use super::recorder::{ProgramNote, Recorder};
use super::workers::WorkerPool;
use super::{Order, client_name};
use crate::basics::message::Message;
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{CallId, Command, ConsumerRecord, Duration, Exception, Instant};
use crate::simulator::experiment::Experiment;
use crate::simulator::script::program::HANDLED;
use crate::simulator::script::suffix::Suffix;
use crate::simulator::script::{Client, ClientKind};

/// One program's access to the run, at one instant.
pub(super) struct Context<'a> {
    pub now: Instant,
    pub experiment: &'a Experiment,
    /// What this run appends to the names of topics and groups, to make them unique on the cluster.
    pub suffix: &'a Suffix,
    pub recorder: &'a mut Recorder,
    /// The index of the program's own client.
    client: usize,
    processes: &'a mut Processes,
    /// The orders so far, which the runner's caller will carry out.
    out: &'a mut Vec<Order>,
}

impl<'a> Context<'a> {
    pub(crate) fn new(
        now: Instant,
        client: usize,
        experiment: &'a Experiment,
        suffix: &'a Suffix,
        recorder: &'a mut Recorder,
        processes: &'a mut Processes,
        out: &'a mut Vec<Order>,
    ) -> Context<'a> {
        Context { now, experiment, suffix, recorder, client, processes, out }
    }

    // --- clients ---

    /// The program's own client, as the experiment declares it.
    pub(crate) fn client(&self) -> &'a Client {
        &self.experiment.clients[self.client]
    }

    /// The program's own client, with the settings of its last restart.
    pub(crate) fn configured_client(&self) -> Client {
        self.processes[self.client].configure(self.client())
    }

    /// The client that receives the program's sends.
    pub(crate) fn producer_name(&self) -> &'a str {
        client_name(self.experiment, self.processes.producer_of(self.client))
    }

    /// Gives a command to the program's own client, or to its producer if it is a producer's command.
    pub(crate) fn order(&mut self, command: Command) -> CallId {
        self.processes.order(self.client_for(&command), command, self.out)
    }

    /// Gives a further command of the current statement, which does not count as a new line.
    pub(crate) fn follow_up(&mut self, command: Command) -> CallId {
        self.processes
            .order_without_line(self.client_for(&command), command, self.out)
    }

    /// Gives a command to the producer that the script names with `use`. Returns `None` if it names none.
    pub(crate) fn order_to_producer(&mut self, command: Command) -> Option<CallId> {
        let producer = self.processes.producer_of(self.client);
        if producer == self.client {
            return None;
        }
        Some(self.processes.order(producer, command, self.out))
    }

    fn client_for(&self, command: &Command) -> usize {
        let is_for_producer = matches!(command, Command::Send(_) | Command::Flush | Command::Transaction(_));
        if is_for_producer { self.processes.producer_of(self.client) } else { self.client }
    }

    /// Starts a client in the program's process, and returns its index. It accepts orders at once.
    pub(crate) fn create_client(
        &mut self,
        kind: ClientKind,
        config: BTreeMap<String, String>,
    ) -> Result<usize, Message> {
        let declaration = Client { name: self.unused_client_name(kind), kind, config: config.clone() };

        self.experiment
            .simulated_client_config(&declaration)
            .map_err(|error| error.why)?;

        let client = self.processes.create(self.client, declaration, self.out);
        self.note(ProgramNote::Created { client, config });
        Ok(client)
    }

    /// The name for a client that the program creates: `app/producer`, then `app/producer-2`, and so on.
    fn unused_client_name(&self, kind: ClientKind) -> String {
        let stem = format!("{}/{}", self.client().name, kind.name());
        let mut name = stem.clone();
        let mut number = 1;
        while self.experiment.client(&name).is_some() || self.processes.will_declare(&name) {
            number += 1;
            name = format!("{stem}-{number}");
        }
        name
    }

    /// How many clients all programs have created.
    pub(crate) fn created_clients(&self) -> usize {
        self.processes.created_count()
    }

    /// Gives a command to a client that a Java program has created. The command has the program's plain names.
    pub(crate) fn order_to(&mut self, client: usize, command: Command) -> CallId {
        self.processes.order(client, self.suffix.command(command), self.out)
    }

    /// Kills the program's clients. Returns false if they are already down.
    pub(crate) fn kill(&mut self) -> bool {
        self.processes.kill(self.client, self.out)
    }

    /// Marks a killed process as up again, and counts the restart. It boots no client: a Java program creates its own.
    pub(crate) fn revive(&mut self) {
        self.processes.revive(self.client);
    }

    /// Starts the program's clients again. The call completes when they have booted.
    pub(crate) fn restart(&mut self, overrides: Overrides) -> CallId {
        self.processes[self.client].set_overrides(overrides);
        self.processes.start(self.client, self.out)
    }

    // --- progress ---

    pub(crate) fn is_running(&self) -> bool {
        self.processes[self.client].is_running()
    }

    /// The name of the result to which a Java program's `handle` adds its records. An experiment can declare one
    /// result for each start of the program. The last one applies to all further starts.
    pub(crate) fn handled_list(&self) -> &'a str {
        let results = self.experiment.results_of(&self.client().name);
        let restarts = self.processes[self.client].restarts() as usize;
        let result = results.get(restarts).or(results.last());
        result.map_or(HANDLED, |(name, _)| name)
    }

    /// Whether the program that drives another client has ended.
    pub(crate) fn has_ended(&self, client: usize) -> bool {
        self.processes.owner(client).is_none_or(Process::has_ended)
    }

    /// Attributes later orders and failures to `line`, which counts from 0.
    pub(crate) fn enter_line(&mut self, line: u32) {
        self.processes[self.client].enter_line(line);
    }

    /// Ends the program normally.
    pub(crate) fn exit(&mut self) {
        self.processes[self.client].end();
        self.recorder
            .program_ended(self.now, client_name(self.experiment, self.client));
    }

    /// Ends the program at its current line, and fails the run.
    pub(crate) fn fail(&mut self, what: Message) {
        let process = &mut self.processes[self.client];
        process.abort();
        self.recorder
            .fail(client_name(self.experiment, self.client), process.line(), what);
    }

    // --- effects ---

    pub(crate) fn print(&mut self, text: String) {
        self.recorder.print(self.now, text);
    }

    pub(crate) fn note(&mut self, note: ProgramNote) {
        self.recorder.notes.push((self.client, note));
    }

    pub(crate) fn database(&mut self) -> Database<'_> {
        Database::new(&mut self.processes[self.client].database, self.recorder)
    }

    /// Whether the open transaction of another process has written the row.
    pub(crate) fn is_row_locked(&self, table: &str, key: &str) -> bool {
        let others = self
            .processes
            .iter()
            .enumerate()
            .filter(|(client, _)| *client != self.client);
        others
            .flat_map(|(_, other)| other.database.uncommitted_writes())
            .any(|write| write.table == table && write.key == key)
    }

    pub(crate) fn workers(&mut self) -> &mut WorkerPool {
        &mut self.processes[self.client].workers
    }

    pub(crate) fn finish_due_tasks(&mut self) {
        self.processes[self.client].finish_due_tasks(self.now, self.recorder);
    }

    /// The processing time for each record, if the reader has set one. It replaces the program's own.
    pub(crate) fn processing_time(&self) -> Option<Duration> {
        self.processes[self.client].direct.processing_time()
    }

    /// Counts a record as processed, in the result named `list`.
    pub(crate) fn add_processed(&mut self, list: &str, record: ConsumerRecord, delivery_count: i16) {
        self.processes[self.client].add_processed(self.now, list, record, delivery_count, self.recorder);
    }
}

/// `Class: message`, as Java prints it in every language.
pub(super) fn exception_message(exception: &Exception, suffix: &Suffix) -> Message {
    Message::verbatim(format!("{}: {}", exception.class, suffix.remove_from(&exception.message)))
}
