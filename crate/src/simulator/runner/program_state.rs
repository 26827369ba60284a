//! The methods of [`Programs`] that report the state of each program and client. None of them changes anything.
//!
//! A `client` is an index into the experiment's clients. A client's *owner* is the client whose program drives it. For
//! a client without a program, the results about its program are empty.

use super::process::Process;
use super::program::{Inspection, Outline, Position, Program, ProgramStatus};
use super::{DatabaseWrite, ProcessedRecord, Programs, Thread, Unfinished, client_name};
use crate::basics::message::Message;
use crate::java::ThreadState;
use crate::protocol::node::Instant;
use crate::simulator::script::Client;
use crate::simulator::script::suffix::ID_KEYS;

impl Programs {
    pub(super) fn program(&self, client: usize) -> Option<&dyn Program> {
        Some(&**self.programs.get(client)?.as_ref()?)
    }

    pub(super) fn position(&self, client: usize) -> Position {
        self.program(client)
            .map_or_else(Position::default, |program| program.position())
    }

    pub(super) fn outline(&self, client: usize) -> Outline<'_> {
        self.program(client)
            .map_or_else(Outline::default, |program| program.outline(&self.experiment))
    }

    // --- progress ---

    /// The line that a client's program is at, from 0; `None` before its first and after its last.
    pub fn line_of(&self, client: usize) -> Option<u32> {
        self.processes.get(client).and_then(Process::line)
    }

    /// The number of lines run so far. Stepping by program line stops when it increases.
    pub fn lines_run(&self) -> u64 {
        self.limits.statements()
    }

    /// Every program has ended or is in `repeat forever`, or one of them has failed.
    pub fn ended(&self) -> bool {
        let all_done = self.begun().is_some() && (0..self.programs.len()).all(|client| self.is_done(client));
        all_done || !self.measures().failures.is_empty()
    }

    fn is_done(&self, client: usize) -> bool {
        self.processes[client].has_ended() || self.position(client).is_endless
    }

    pub(crate) fn has_endless_loop(&self) -> bool {
        self.programs
            .iter()
            .flatten()
            .any(|program| program.position().is_endless)
    }

    pub(crate) fn unfinished(&self) -> Vec<Unfinished> {
        let mut unfinished = Vec::new();
        for (index, client) in self.experiment.clients.iter().enumerate() {
            if let Some(line) = self.line_of(index)
                && !self.is_done(index)
            {
                unfinished.push(Unfinished { client: client.name.clone(), line });
            }
        }
        unfinished
    }

    // --- clients and their owners ---

    /// The client whose program drives `client`. It differs for a producer named by `use`, and for a client that a
    /// program has created.
    pub fn owner_of(&self, client: usize) -> usize {
        self.processes.owner_of(client)
    }

    pub(crate) fn clients_of(&self, owner: usize) -> impl Iterator<Item = usize> + Clone {
        (0..self.programs.len()).filter(move |client| self.owner_of(*client) == owner)
    }

    /// Whether the client's program processes records, either as the experiment declares it or as the reader has edited
    /// it.
    pub(crate) fn handles_records(&self, client: usize) -> bool {
        let declared = self.experiment.program_of(client_name(&self.experiment, client));
        declared.is_some_and(|program| program.handles_records()) || self.calls_handle(client)
    }

    pub(crate) fn calls_handle(&self, client: usize) -> bool {
        self.program(client).is_some_and(Program::calls_handle)
    }

    pub(crate) fn lifecycle(&self, client: usize) -> ProgramStatus<'_> {
        self.program(client)
            .map_or_else(ProgramStatus::default, Program::lifecycle)
    }

    pub(crate) fn failure(&self, client: usize) -> Option<Message> {
        self.program(client)?.failure()
    }

    pub(crate) fn inspect_java(&self, client: usize) -> Option<Inspection<'_>> {
        self.program(client)?.inspect()
    }

    pub(crate) fn threads(&self, client: usize) -> Vec<ThreadState> {
        self.program(client).map(Program::threads).unwrap_or_default()
    }

    /// Whether a Java program starts the client. The run mode starts every other one before the warm-up.
    pub(crate) fn is_started_by_program(&self, client: usize) -> bool {
        self.processes.get(client).is_some_and(Process::is_started_by_program)
    }

    /// Whether a Java program has created the client yet.
    pub(crate) fn has_been_created(&self, client: usize) -> bool {
        self.processes.get(client).and_then(Process::created_config).is_some()
    }

    /// Whether the experiment file declares the client, which is false for one that a Java program has added.
    fn is_declared(&self, client: usize) -> bool {
        let owner = self.owner_of(client);
        owner == client || self.declared_producer(owner) == Some(client)
    }

    /// The name by which a lesson selects the client: its own, or that of the Java program that has added it.
    pub(crate) fn declared_name(&self, client: usize) -> &String {
        if self.is_declared(client) { &self.experiment.clients[client].name } else { self.program_name(client) }
    }

    /// The name of the Java program that starts the client, or else the client's own name.
    pub(crate) fn program_name(&self, client: usize) -> &String {
        let named = if self.is_started_by_program(client) { self.owner_of(client) } else { client };
        &self.experiment.clients[named].name
    }

    /// A client as it must be started now: with the overrides of its last `restart`, and the run's suffix on its ids.
    pub fn client_to_start(&self, index: usize) -> Option<Client> {
        let process = self.processes.get(index)?;
        let mut client = process.configure(self.experiment.clients.get(index)?);
        for key in ID_KEYS {
            if let Some(id) = client.config.get_mut(key) {
                *id = self.suffix.id(id);
            }
        }
        Some(client)
    }

    // --- processing ---

    /// The writes of a program's open database transaction.
    pub fn uncommitted_writes(&self, client: usize) -> &[DatabaseWrite] {
        self.processes
            .get(client)
            .map_or(&[], |process| process.database.uncommitted_writes())
    }

    /// The records that a client's program has processed, in order, across restarts. In a run without an end (after a
    /// `repeat forever` or a reader's control) only the newest are kept, which include all those of the last event.
    pub fn processed(&self, client: usize) -> &[ProcessedRecord] {
        self.processes
            .get(client)
            .map_or(&[], |process| process.processed.recent())
    }

    /// How many records a client's program has processed, including those that [`Programs::processed`] has dropped.
    pub fn processed_count(&self, client: usize) -> usize {
        self.processes
            .get(client)
            .map_or(0, |process| process.processed.count())
    }

    /// The worker threads of a client, each with the record that it is processing, and then those in its own queue.
    pub(crate) fn worker_threads(&self, client: usize, now: Instant) -> Vec<Thread<'_>> {
        self.processes
            .get(client)
            .map_or_else(Vec::new, |process| process.workers.threads(now))
    }
}
