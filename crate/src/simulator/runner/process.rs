//! The application process around each client: whether it is up, and which client receives a command.
//!
//! One process can have several clients. The client that has the program is their *owner*. The others are the producer
//! that a script names with `use`, and the clients that a Java program creates. Every client has a [`Process`] entry,
//! but the owner's entry says whether the process is down, and numbers the calls of all its clients.
//!
//! A Java program starts its clients itself, and each of them has a *slot*. A slot outlives its client: after a
//! restart, the program's new clients reuse the slots of its old ones, and so keep their indices and names. For
//! example:
//!
//! ```text
//! client 0   app            the owner; the slot that the experiment declares, which the program's consumer takes
//! client 1   app/producer   a slot that was added when the program first created a producer
//! ```
//!
//! Every [`Order`] passes through [`Processes`].

use std::ops::{Deref, DerefMut};

use super::database::Connection;
use super::direct::DirectControl;
use super::processed::Processed;
use super::recorder::Recorder;
use super::workers::{Task, WorkerPool};
use super::{Order, ProcessedRecord};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{CallId, Command, ConsumerRecord, Duration, Instant};
use crate::simulator::script::{Client, ClientKind};

/// `close` has no timeout, like KafkaProducer.close().
pub(super) const CLOSE: Command = Command::Close { timeout: Duration(u64::MAX) };

/// Settings that replace a client's own. A key without a value is removed.
pub(super) type Overrides = BTreeMap<String, Option<String>>;

#[derive(Debug, Clone, Default)]
pub(super) struct Process {
    /// The process's connection to the database that all programs share.
    pub database: Connection,
    pub workers: WorkerPool,
    /// The records that the program has processed.
    pub processed: Processed,
    /// The calls that the reader makes on this client directly, and not through its program.
    pub direct: DirectControl,
    /// The state of the program. It is independent of `is_down`: a script continues after its own `crash` statement.
    phase: Phase,
    /// The line that the program is at, from 0.
    line: Option<u32>,
    /// The producer that the program names with `use`.
    producer: Option<usize>,
    /// Set if a Java program starts this client.
    slot: Option<Slot>,
    /// The settings of the script's last `restart` statement.
    overrides: Overrides,
    /// Whether the process was killed, and has not been started again.
    is_down: bool,
    restarts: u32,
    /// How many calls the process's clients have been given, which is also the id of the last one.
    calls: u64,
}

/// The slot of a client that a Java program starts by itself.
#[derive(Debug, Clone)]
struct Slot {
    /// The client whose program creates this one. It is this client itself, if the experiment declares it for the
    /// program.
    owner: usize,
    kind: ClientKind,
    /// The client's settings. `None` until the program has created it.
    config: Option<BTreeMap<String, String>>,
    /// Whether the slot is in use: the program has created the client since its last start.
    is_taken: bool,
    /// The client's declaration, until it is added to the experiment.
    declaration: Option<Client>,
    /// Set while the client is starting.
    booting: Option<Booting>,
}

#[derive(Debug, Clone)]
struct Booting {
    /// The call that starts the client.
    call: CallId,
    /// The orders that wait until the client has booted.
    waiting: Vec<Order>,
}

impl Slot {
    fn new(owner: usize, kind: ClientKind, declaration: Option<Client>) -> Slot {
        Slot { owner, kind, config: None, is_taken: false, declaration, booting: None }
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum Phase {
    #[default]
    NotBegun,
    /// The process is starting, and its client has not booted yet.
    Starting(AfterBoot),
    Running,
    Ended,
}

/// What a process does once its client has booted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum AfterBoot {
    RunProgram,
    /// It runs no program, and so counts as ended.
    StayIdle,
}

impl Process {
    pub(crate) fn line(&self) -> Option<u32> {
        self.line
    }

    pub(crate) fn restarts(&self) -> u32 {
        self.restarts
    }

    pub(crate) fn enter_line(&mut self, line: u32) {
        self.line = Some(line);
    }

    pub(crate) fn is_running(&self) -> bool {
        self.phase == Phase::Running
    }

    pub(crate) fn has_ended(&self) -> bool {
        self.phase == Phase::Ended
    }

    /// Whether its program may still make calls.
    pub(crate) fn may_call(&self) -> bool {
        !matches!(self.phase, Phase::Ended | Phase::Starting(AfterBoot::StayIdle))
    }

    pub(crate) fn begin_program(&mut self) {
        self.phase = Phase::Running;
    }

    /// Begins a process that has no program to run, and so counts as ended.
    pub(crate) fn begin_without_program(&mut self) {
        self.phase = Phase::Ended;
    }

    pub(crate) fn begin_after_boot(&mut self, then: AfterBoot) {
        self.phase = Phase::Starting(then);
    }

    pub(crate) fn on_booted(&mut self) {
        match self.phase {
            Phase::Starting(AfterBoot::RunProgram) => self.begin_program(),
            Phase::Starting(AfterBoot::StayIdle) => self.begin_without_program(),
            _ => {}
        }
    }

    pub(crate) fn end(&mut self) {
        self.phase = Phase::Ended;
        self.line = None;
    }

    /// Ends the program, but keeps its line, which shows where it failed.
    pub(crate) fn abort(&mut self) {
        self.phase = Phase::Ended;
    }

    pub(crate) fn is_started_by_program(&self) -> bool {
        self.slot.is_some()
    }

    pub(crate) fn take_declaration(&mut self) -> Option<Client> {
        self.slot.as_mut()?.declaration.take()
    }

    pub(crate) fn set_overrides(&mut self, overrides: Overrides) {
        self.overrides = overrides;
    }

    /// The settings with which a Java program last created the client.
    pub(crate) fn created_config(&self) -> Option<&BTreeMap<String, String>> {
        self.slot.as_ref()?.config.as_ref()
    }

    /// The declared `client` with its current settings: those of the Java code, or else its own with the overrides.
    pub(crate) fn configure(&self, client: &Client) -> Client {
        match self.created_config().cloned() {
            Some(config) => Client { name: client.name.clone(), kind: client.kind, config },
            None => client.with_overrides(&self.overrides),
        }
    }

    /// Counts the records of the tasks that have finished as processed, and returns the output of those tasks.
    pub(crate) fn finish_due_tasks(&mut self, now: Instant, recorder: &mut Recorder) -> String {
        let mut printed = String::new();
        while let Some(Task { record, delivery_count, list, output }) = self.workers.take_finished(now) {
            self.add_processed(now, &list, record, delivery_count, recorder);
            printed += &output;
        }
        printed
    }

    pub(crate) fn add_processed(
        &mut self,
        now: Instant,
        list: &str,
        record: ConsumerRecord,
        delivery_count: i16,
        recorder: &mut Recorder,
    ) {
        recorder.add_processed(list, &record, delivery_count);
        let ConsumerRecord { partition, offset, key, value, .. } = record;
        let at = recorder.since_begin(now);
        let run = self.restarts;
        self.processed
            .push(ProcessedRecord { list: list.into(), partition, offset, key, value, at, run });
    }
}

/// The process of each client, in the order of the experiment's clients.
#[derive(Debug, Clone, Default)]
pub(super) struct Processes(Vec<Process>);

impl Deref for Processes {
    type Target = [Process];

    fn deref(&self) -> &[Process] {
        &self.0
    }
}

impl DerefMut for Processes {
    fn deref_mut(&mut self) -> &mut [Process] {
        &mut self.0
    }
}

impl Processes {
    /// Appends the entry of a client. `producer` is the client that its script names with `use`.
    pub(crate) fn add(&mut self, client: &Client, producer: Option<usize>) {
        let mut process = Process { producer, ..Process::default() };
        process
            .direct
            .set_transactional(client.config.contains_key("transactional.id"));
        self.0.push(process);
    }

    /// Leaves the start of a declared client to the program of `owner`.
    pub(crate) fn reserve(&mut self, client: usize, owner: usize, kind: ClientKind) {
        self[client].slot.get_or_insert(Slot::new(owner, kind, None));
    }

    /// Starts a client in the process of `owner`, and returns its index. It reuses a free slot of the same kind, whose
    /// name it keeps. If there is none, it adds a client with the declaration's name.
    pub(crate) fn create(&mut self, owner: usize, declaration: Client, out: &mut Vec<Order>) -> usize {
        let kind = declaration.kind;
        let config = declaration.config.clone();

        let is_free = |slot: &Slot| slot.owner == owner && slot.kind == kind && !slot.is_taken;
        let free = self
            .iter()
            .position(|process| process.slot.as_ref().is_some_and(is_free));
        let client = match free {
            Some(client) => {
                // `kill` does not crash a client that was closed. Its old state must go before the slot is reused.
                if self[client].direct.is_closed() {
                    self.order(client, Command::Crash, out);
                }
                client
            }
            None => self.add_slot(owner, declaration),
        };

        // `Restart` is the command that boots a client, even for the first time.
        let call = self.order(client, Command::Restart, out);
        if let Some(slot) = &mut self[client].slot {
            slot.config = Some(config);
            slot.is_taken = true;
            slot.booting = Some(Booting { call, waiting: Vec::new() });
        }
        client
    }

    /// Appends a client that the program of `owner` has created, and returns its index.
    fn add_slot(&mut self, owner: usize, declaration: Client) -> usize {
        let client = self.len();
        self.add(&declaration, None);
        self[client].begin_without_program();
        self[client].slot = Some(Slot::new(owner, declaration.kind, Some(declaration)));
        client
    }

    /// Whether a client of this name is about to be added to the experiment.
    pub(crate) fn will_declare(&self, name: &str) -> bool {
        self.iter()
            .filter_map(|process| process.slot.as_ref()?.declaration.as_ref())
            .any(|new| new.name == name)
    }

    /// How many clients the running programs have created.
    pub(crate) fn created_count(&self) -> usize {
        self.iter()
            .filter(|process| process.slot.as_ref().is_some_and(|slot| slot.is_taken))
            .count()
    }

    /// If `call` has started a created client, gives it the orders that have waited, and returns true.
    pub(crate) fn release_if_booted(&mut self, client: usize, call: CallId, out: &mut Vec<Order>) -> bool {
        let Some(slot) = self.get_mut(client).and_then(|process| process.slot.as_mut()) else { return false };
        let Some(booted) = slot.booting.take_if(|booting| booting.call == call) else { return false };

        out.extend(booted.waiting);
        true
    }

    /// The client whose program drives `client`.
    pub(crate) fn owner_of(&self, client: usize) -> usize {
        if let Some(slot) = self.get(client).and_then(|process| process.slot.as_ref()) {
            return slot.owner;
        }

        let user_of_producer = self.iter().position(|process| process.producer == Some(client));
        user_of_producer.unwrap_or(client)
    }

    pub(crate) fn owner(&self, client: usize) -> Option<&Process> {
        self.get(self.owner_of(client))
    }

    /// The client that receives a program's sends.
    pub(crate) fn producer_of(&self, client: usize) -> usize {
        self.get(client)
            .and_then(|process| process.producer)
            .unwrap_or(client)
    }

    pub(crate) fn is_down(&self, client: usize) -> bool {
        let is_process_down = self.owner(client).is_none_or(|owner| owner.is_down);
        if is_process_down {
            return true;
        }

        // A client that a Java program starts is down until the program has created it.
        self[client].slot.as_ref().is_some_and(|slot| !slot.is_taken)
    }

    /// Whether the client is running, and is not closed or about to be.
    pub(crate) fn is_open(&self, client: usize) -> bool {
        if self.is_down(client) {
            return false;
        }

        let is_close_requested = self
            .owner(client)
            .is_none_or(|owner| owner.direct.is_close_requested());
        !is_close_requested && !self[client].direct.will_be_closed()
    }

    /// Gives a command to a client, as an order of the line that the client's owner is at.
    pub(crate) fn order(&mut self, client: usize, command: Command, out: &mut Vec<Order>) -> CallId {
        self.push_order(client, command, self.owner(client).and_then(Process::line), out)
    }

    pub(crate) fn order_without_line(&mut self, client: usize, command: Command, out: &mut Vec<Order>) -> CallId {
        self.push_order(client, command, None, out)
    }

    /// Numbers a call, and adds its order to `out`. The order of a created client that is still booting waits instead.
    fn push_order(&mut self, client: usize, command: Command, line: Option<u32>, out: &mut Vec<Order>) -> CallId {
        let owner = self.owner_of(client);
        self[owner].calls += 1;
        let call = CallId(self[owner].calls);
        self[client].direct.observe(call, &command);

        let order = Order { client, call, command, line };
        match &mut self[client].slot {
            Some(Slot { booting: Some(booting), .. }) => booting.waiting.push(order),
            _ => out.push(order),
        }
        call
    }

    /// Gives a command to each of an owner's declared clients, and returns the last call.
    fn order_all(&mut self, owner: usize, command: Command, out: &mut Vec<Order>) -> CallId {
        let producer = self.producer_of(owner);
        if producer != owner {
            self.order(producer, command.clone(), out);
        }
        self.order(owner, command, out)
    }

    /// Kills a process with all its clients. Returns false if it is already down.
    pub(crate) fn kill(&mut self, owner: usize, out: &mut Vec<Order>) -> bool {
        let Some(process) = self.get_mut(owner).filter(|process| !process.is_down) else { return false };

        process.is_down = true;
        process.workers.abort();
        process.database = Connection::default();
        // A script's clients are declared, whereas a Java program's clients are in slots.
        if !process.is_started_by_program() {
            self.order_all(owner, Command::Crash, out);
        }
        self.free_slots(owner, out);
        true
    }

    /// Crashes the clients that the program of `owner` has created, and frees their slots.
    fn free_slots(&mut self, owner: usize, out: &mut Vec<Order>) {
        for client in 0..self.len() {
            let Process { slot: Some(slot), direct, .. } = &mut self[client] else { continue };
            if slot.owner != owner || !slot.is_taken {
                continue;
            }

            slot.is_taken = false;
            slot.booting = None;
            // A closed client is crashed only when its slot is reused, so that the page does not show it as crashed.
            if !direct.has_finished_closing() {
                self.order(client, Command::Crash, out);
            }
        }
    }

    /// Lets a new or killed process run again.
    pub(crate) fn revive(&mut self, owner: usize) {
        if self[owner].is_down {
            self[owner].is_down = false;
            self[owner].restarts += 1;
        }
    }

    /// Boots the clients of a new or killed process.
    pub(crate) fn start(&mut self, owner: usize, out: &mut Vec<Order>) -> CallId {
        self.revive(owner);
        self.order_all(owner, Command::Restart, out)
    }

    /// Queues the close that the reader has requested, for the producer first.
    pub(crate) fn close(&mut self, owner: usize) {
        let Some(action) = self[owner].direct.take_close_request() else { return };
        let producer = self.producer_of(owner);
        if producer != owner {
            self[producer].direct.enqueue(action, CLOSE);
        }
        self[owner].direct.enqueue(action, CLOSE);
    }

    /// Makes the reader's next call on every client that is not in one. First, each stream of sends queues its next
    /// record if that is due.
    pub(crate) fn make_direct_calls(&mut self, now: Instant, out: &mut Vec<Order>) {
        for client in 0..self.len() {
            let is_record_due = self.stream_timeout(client).is_some_and(|at| at <= now);
            let is_streamed = if is_record_due { self[client].direct.queue_record(now) } else { false };
            if let Some(command) = self[client].direct.next_command() {
                let call = self.order_without_line(client, command, out);
                self[client].direct.on_called(call, is_streamed);
            }
        }
    }

    /// When the next record of a stream is due, or a worker finishes a task.
    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        let streams = (0..self.len()).filter_map(|client| self.stream_timeout(client));
        streams
            .chain(self.iter().filter_map(|process| process.workers.next_finish()))
            .min()
    }

    fn stream_timeout(&self, client: usize) -> Option<Instant> {
        let at = self[client].direct.stream_timeout()?;
        self.is_open(client).then_some(at)
    }
}
