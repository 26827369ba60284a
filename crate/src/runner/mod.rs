//! Runs an experiment's client programs, without I/O.
//!
//! [`Programs`] is a state machine. Its inputs are the time, the replies of clients, and the crashes and restarts of
//! nodes. Its outputs are [`Order`]s (commands for clients) and the next timeout. All four run modes use it. It sees
//! only what a client sees, and nothing of the simulator, so a program behaves the same in each mode.
//!
//! A `client` is an index into [`Experiment::clients`]. "The reader" is the person who uses the page's controls. The
//! "measures" are the results of the run, on which the experiment's facts are checked.
//!
//! The caller invokes [`Programs::warm_up`] once the cluster is ready, passes in replies until [`Programs::is_warm`],
//! and then calls [`Programs::begin`], which is t = 0.

mod client_faults;
mod context;
mod controls;
mod database;
mod direct;
mod faults;
mod java;
mod limits;
mod process;
mod processed;
mod program;
mod recorder;
mod script;
mod stream;
mod tally;
#[cfg(test)]
mod tests;
mod warm_up;
mod workers;

use std::sync::Arc;

use self::client_faults::ClientFaults;
use self::context::{Context, exception_message, without_suffix};
pub use self::database::DatabaseWrite;
use self::direct::Actions;
use self::faults::{FaultSchedule, RunState};
pub(crate) use self::faults::{FaultStep, FaultStepKind, ProcessIds};
pub(crate) use self::java::{
    Activity, ClientCall, ClientLogLine, Deserializers, Effect, HOOKS_MAX, JavaSetup, Operation,
};
use self::limits::{ITEM_BYTES, Limits, Usage};
use self::process::{Process, Processes};
pub use self::processed::ProcessedRecord;
pub(crate) use self::program::{Ending, Lifecycle};
use self::program::{Inspection, Outline, Position, Program};
pub(crate) use self::recorder::ProgramNote;
use self::recorder::Recorder;
use self::warm_up::WarmUp;
pub(crate) use self::workers::Thread;
use crate::experiment::{Client, ClientKind, Experiment, FaultTransition, Party};
use crate::java::Stream;
use crate::message::{Message, message};
use crate::node::{CallId, Command, Duration, Instant, Reply};
use crate::ordered::BTreeSet;
use crate::script::Measures;
use crate::script::expression::Expr;
use crate::script::program::ProgramSource;
use crate::script::suffix::{ID_KEYS, Suffix};
use crate::sim::{self, ProcessId};

/// A command for one of the experiment's clients.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Order {
    /// Index into [`Experiment::clients`].
    pub client: usize,
    pub call: CallId,
    pub command: Command,
    /// The program line that issued it; `None` during the warm-up, and for follow-up commands of the same line.
    pub line: Option<u32>,
}

/// A program that is still running.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Unfinished {
    pub client: String,
    /// The line that the program is at, from 0.
    pub line: u32,
}

/// The execution state of an experiment's programs.
#[derive(Debug, Clone)]
pub struct Programs {
    experiment: Arc<Experiment>,
    suffix: Suffix,
    /// The program of each client, in the order of [`Experiment::clients`].
    programs: Vec<Option<Box<dyn Program>>>,
    processes: Processes,
    recorder: Recorder,
    warm_up: WarmUp,
    faults: FaultSchedule,
    client_faults: ClientFaults,
    limits: Limits,
    actions: Actions,
    java_setup: JavaSetup,
}

impl Programs {
    pub fn new(experiment: Arc<Experiment>) -> Programs {
        let java_setup = JavaSetup { seed: experiment.seed, ..JavaSetup::default() };
        Programs::with_java_setup(experiment, java_setup)
    }

    pub(crate) fn with_java_setup(experiment: Arc<Experiment>, java_setup: JavaSetup) -> Programs {
        let mut programs = Programs {
            experiment: Arc::clone(&experiment),
            suffix: Suffix::default(),
            programs: Vec::new(),
            processes: Processes::default(),
            recorder: Recorder::new(&experiment),
            warm_up: WarmUp::default(),
            faults: FaultSchedule::default(),
            client_faults: ClientFaults::default(),
            limits: Limits::default(),
            actions: Actions::default(),
            java_setup,
        };

        for client in &experiment.clients {
            programs.load(client);
        }

        // The producer that is declared for a Java program is also started by that program, and not by the run mode.
        for owner in 0..experiment.clients.len() {
            if programs.is_started_by_program(owner)
                && let Some(producer) = programs.declared_producer(owner)
            {
                programs.processes.reserve(producer, owner, ClientKind::Producer);
            }
        }
        programs
    }

    /// Adds the process and the program of the experiment's next client.
    fn load(&mut self, client: &Client) {
        let index = self.programs.len();
        if self.experiment.is_created_by_program(&client.name) {
            let owner = index;
            self.processes.add(client, None);
            self.processes.reserve(index, owner, client.kind);
        } else {
            let producer = self.declared_producer(index);
            self.processes.add(client, producer);
        }
        self.programs.push(self.instantiate(&client.name));
    }

    /// Creates the initial state of a client's program, if it has one. Only this function of the runner depends on the
    /// program's language.
    fn instantiate(&self, client: &str) -> Option<Box<dyn Program>> {
        let index = self
            .experiment
            .programs
            .iter()
            .position(|program| program.client == client)?;
        Some(match self.experiment.programs[index].source() {
            ProgramSource::Script(_) => Box::new(script::Script::new(index)),
            ProgramSource::Java(source) => {
                let is_added = self.recorder.begun().is_some();
                Box::new(java::Java::new(source, &self.experiment, client, self.java_setup, is_added))
            }
        })
    }

    /// The producer to which a client's program sends, if that is a separate client of the experiment.
    fn declared_producer(&self, client: usize) -> Option<usize> {
        let name = self
            .experiment
            .program_of(client_name(&self.experiment, client))?
            .producer()?;
        self.experiment.clients.iter().position(|other| other.name == name)
    }

    /// Adds `suffix` to every topic, group id and transactional id on the cluster. Measures keep the plain names.
    pub fn with_topic_suffix(mut self, suffix: &str) -> Programs {
        self.suffix = Suffix(suffix.to_string());
        self
    }

    pub fn experiment(&self) -> &Arc<Experiment> {
        &self.experiment
    }

    // --- running ---

    /// Creates the topics, then makes every producer fetch the metadata of those that it sends to.
    pub fn warm_up(&mut self, out: &mut Vec<Order>) {
        let mut metadata = Vec::new();
        for client in 0..self.programs.len() {
            let topics = self.outline(client).topics;
            let topics: BTreeSet<String> = topics.into_iter().map(|topic| self.suffix.topic(topic)).collect();
            for topic in topics {
                metadata.push((self.processes.producer_of(client), topic));
            }
        }

        self.warm_up = WarmUp::start(&self.experiment, &self.suffix, metadata, &mut self.processes, out);
    }

    /// Whether the warm-up is complete, so that the first send does not wait for metadata.
    pub fn is_warm(&self) -> bool {
        self.warm_up.is_complete()
    }

    /// t = 0: every program starts.
    pub fn begin(&mut self, now: Instant, out: &mut Vec<Order>) {
        self.recorder.begin(now);
        self.faults.begin(&self.experiment);
        self.client_faults = ClientFaults::new(&self.experiment, now);
        for (process, program) in self.processes.iter_mut().zip(&self.programs) {
            if program.is_some() { process.begin_program() } else { process.begin_without_program() }
        }
        self.tick(now, out);
    }

    /// Handles a client's reply.
    pub fn reply(&mut self, now: Instant, client: usize, call: CallId, reply: &Reply, out: &mut Vec<Order>) {
        if let Reply::Printed(line) = reply {
            let line = without_suffix(line, &self.suffix, &self.experiment);
            self.recorder.print(now, line);
            return;
        }

        if self.begun().is_none() {
            if let Err(exception) = self.warm_up.reply(client, call, reply, &mut self.processes, out) {
                let exception = exception_message(exception, &self.suffix, &self.experiment);
                self.fail(client, message!("runner-warm-up-failed", exception));
            }
            return;
        }

        self.complete_direct_call(client, call, reply);
        let is_boot_reply = self.processes.release_if_booted(client, call, out);
        if !is_boot_reply && let Some((program, mut cx)) = self.program_with_context(now, self.owner_of(client), out) {
            program.reply(client, call, reply, &mut cx);
        }
        self.tick(now, out);
    }

    /// Sends Ctrl-C to every program.
    #[cfg_attr(target_arch = "wasm32", allow(dead_code))]
    pub(crate) fn interrupt(&mut self, now: Instant, out: &mut Vec<Order>) {
        for client in 0..self.programs.len() {
            if let Some((program, mut cx)) = self.program_with_context(now, client, out) {
                program.interrupt(&mut cx);
            }
        }
        self.tick(now, out);
    }

    /// Runs everything that is due at `now`: finished worker tasks, faults of clients, each program until it blocks,
    /// and then the calls that the reader has requested.
    pub fn tick(&mut self, now: Instant, out: &mut Vec<Order>) {
        let baseline = self.limits.baseline(&self.recorder);
        for client in 0..self.programs.len() {
            let output = self.processes[client].finish_due_tasks(now, &mut self.recorder);
            if !output.is_empty()
                && let Some((program, mut cx)) = self.program_with_context(now, client, out)
            {
                program.print(&output, &mut cx);
            }
        }

        self.apply_client_faults(now, out);

        // One program may unblock another, so the programs run until none has made progress.
        loop {
            let before = self.lines_run();
            for client in 0..self.programs.len() {
                self.run_until_blocked(now, client, baseline, out);
            }
            if self.lines_run() == before {
                break;
            }
        }

        self.run_controls(now, out);
    }

    fn run_until_blocked(&mut self, now: Instant, client: usize, baseline: Usage, out: &mut Vec<Order>) {
        if self.timeout_of(client).is_some_and(|at| at <= now)
            && let Some((program, mut cx)) = self.program_with_context(now, client, out)
        {
            program.on_timeout(&mut cx);
        }

        while self.is_ready(now, client, out) {
            let is_closing = self.close_if_due(client);
            if is_closing {
                return;
            }

            let Some((program, mut cx)) = self.program_with_context(now, client, out) else { return };
            program.resume(&mut cx);
            let is_endless = program.position().is_endless;

            self.declare_created_clients();
            self.limits.add_statement(client, is_endless);
            self.enforce_limits_since(baseline);
            self.apply_client_faults(now, out);
        }
    }

    /// Whether the client has a running program that can take its next step.
    fn is_ready(&mut self, now: Instant, client: usize, out: &mut Vec<Order>) -> bool {
        let Some((program, cx)) = self.program_with_context(now, client, out) else { return false };
        cx.is_running() && program.is_ready(&cx)
    }

    /// Appends the clients that programs have created to the experiment, where the run mode looks each one up when it
    /// gets its first order. Such a client has a process already, but no entry in `programs`.
    fn declare_created_clients(&mut self) {
        while let Some(client) = self
            .processes
            .get_mut(self.programs.len())
            .and_then(Process::take_declaration)
        {
            self.experiment_mut().clients.push(client);
            self.programs.push(None);
        }
    }

    /// The client's program, and the context through which it acts. `None` if the client has no program.
    fn program_with_context<'a>(
        &'a mut self,
        now: Instant,
        client: usize,
        out: &'a mut Vec<Order>,
    ) -> Option<(&'a mut dyn Program, Context<'a>)> {
        let Programs { experiment, suffix, programs, processes, recorder, .. } = self;
        let program: &mut dyn Program = &mut **programs.get_mut(client)?.as_mut()?;
        Some((program, Context::new(now, client, experiment, suffix, recorder, processes, out)))
    }

    /// When to call [`Programs::tick`] next.
    pub fn next_timeout(&self) -> Option<Instant> {
        (0..self.programs.len())
            .filter_map(|client| self.timeout_of(client))
            .chain(self.processes.next_timeout())
            .chain(self.client_faults.next_timeout(&self.experiment))
            .min()
    }

    fn timeout_of(&self, client: usize) -> Option<Instant> {
        let program = self.program(client)?;
        if self.processes[client].is_running() { program.next_timeout() } else { None }
    }

    // --- the state of each program ---

    fn program(&self, client: usize) -> Option<&dyn Program> {
        Some(&**self.programs.get(client)?.as_ref()?)
    }

    fn position(&self, client: usize) -> Position {
        self.program(client)
            .map_or_else(Position::default, |program| program.position())
    }

    fn outline(&self, client: usize) -> Outline<'_> {
        self.program(client)
            .map_or_else(Outline::default, |program| program.outline(&self.experiment))
    }

    /// The line that a client's program is at, from 0; `None` before its first and after its last.
    pub fn line_of(&self, client: usize) -> Option<u32> {
        self.processes.get(client).and_then(Process::line)
    }

    /// The iteration of the innermost loop that a client's program is in.
    pub fn turn_of(&self, client: usize) -> Option<u64> {
        self.position(client).iteration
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

    pub(crate) fn lifecycle(&self, client: usize) -> Lifecycle<'_> {
        self.program(client)
            .map_or_else(Lifecycle::default, Program::lifecycle)
    }

    pub(crate) fn failure(&self, client: usize) -> Option<Message> {
        self.program(client)?.failure()
    }

    pub(crate) fn inspect(&self, client: usize, with_threads: bool) -> Option<Inspection<'_>> {
        self.program(client)?.inspect(with_threads)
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

    /// What the Java programs have done since [`Programs::clear_notes`], each with its program's client.
    pub(crate) fn notes(&self) -> &[(usize, ProgramNote)] {
        &self.recorder.notes
    }

    pub(crate) fn clear_notes(&mut self) {
        self.recorder.notes.clear();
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

    // --- measures ---

    pub fn measures(&self) -> &Measures {
        self.recorder.measures()
    }

    /// t = 0 on the caller's clock.
    pub fn begun(&self) -> Option<Instant> {
        self.recorder.begun()
    }

    /// Every printed line, with its time since t = 0.
    pub(crate) fn output(&self) -> impl ExactSizeIterator<Item = (Duration, &str)> {
        self.recorder.output()
    }

    /// What the Java programs have printed since the last call.
    pub(crate) fn take_written(&mut self) -> Vec<(Stream, String)> {
        self.recorder.take_written()
    }

    /// The message of each failure, in the order of [`Measures::failures`].
    pub(crate) fn failure_messages(&self) -> &[Message] {
        self.recorder.failure_messages()
    }

    pub(crate) fn fail(&mut self, client: usize, what: Message) {
        let line = self.line_of(client);
        self.recorder.fail(client_name(&self.experiment, client), line, what);
    }

    /// Records that a node's process has stopped.
    pub fn on_node_stopped(&mut self, now: Instant, node: i32) {
        self.recorder.node_stopped(now, node);
    }

    /// Records that a node is serving again. Ignored unless it had stopped.
    pub fn on_node_serving(&mut self, now: Instant, node: i32) {
        self.recorder.node_serving(now, node);
    }

    /// Keeps the lists of a run without an end short, because every keyframe copies them. Counts stay exact.
    pub(crate) fn forget_old_records(&mut self) {
        for process in self.processes.iter_mut() {
            process.processed.forget_old();
        }
        self.recorder.forget_old(&self.experiment);
    }

    /// Whether the expression needs items that [`Programs::forget_old_records`] has dropped.
    pub(crate) fn lacks_items_for(&self, expr: &Expr) -> bool {
        self.recorder.lacks_items_for(expr)
    }

    // --- faults ---

    /// The steps of all faults that start at a fixed time. `now` is t = 0.
    pub(crate) fn timed_fault_steps(&mut self, now: Instant, ids: ProcessIds<'_>) -> Vec<FaultStep> {
        self.faults
            .timed_steps(now, RunState { experiment: &self.experiment, recorder: &self.recorder, ids })
    }

    /// The steps of the faults whose start or end condition has become true since the last call.
    pub(crate) fn due_fault_steps(&mut self, now: Instant, ids: ProcessIds<'_>) -> Vec<FaultStep> {
        self.faults
            .due_steps(now, RunState { experiment: &self.experiment, recorder: &self.recorder, ids })
    }

    /// The step that starts a fault at `at`, and the one that ends it if it has a fixed duration.
    pub(crate) fn start_fault(&mut self, index: usize, at: Instant, ids: ProcessIds<'_>) -> Vec<FaultStep> {
        self.faults
            .start(index, at, RunState { experiment: &self.experiment, recorder: &self.recorder, ids })
    }

    /// The index of the first fault that has not started and that starts with `fault`.
    pub(crate) fn pending_fault(&self, fault: sim::Fault, ids: ProcessIds<'_>) -> Option<usize> {
        self.faults
            .pending(fault, RunState { experiment: &self.experiment, recorder: &self.recorder, ids })
    }

    pub(crate) fn process_of(&self, party: &Party, ids: ProcessIds<'_>) -> Option<ProcessId> {
        ids.of(party, &self.experiment)
    }

    /// The node that the fault with this index affects. A selector keeps the first node that it resolves to.
    pub fn fault_target(&mut self, index: usize) -> Option<i32> {
        self.faults.select_target(index, &self.experiment, &self.recorder)
    }

    /// The indexes of the faults whose start or end condition has become true since the last call.
    pub fn faults_due(&mut self) -> Vec<(usize, FaultTransition)> {
        self.faults.take_due(&self.experiment, &self.recorder)
    }

    /// Records that the fault with this index has started, or has matched its frame.
    pub fn fault_began(&mut self, now: Instant, index: usize) {
        if self.recorder.fault_began(now, index) {
            self.faults.wait_for(index, FaultTransition::Ends, &self.experiment);
        }
    }

    // --- limits ---

    /// Stops the run if the programs' total usage since t = 0 exceeds a limit. A run that is meant to have no end does
    /// not call this.
    pub(crate) fn enforce_limits(&mut self) {
        self.enforce_limits_since(Usage::default());
    }

    fn enforce_limits_since(&mut self, baseline: Usage) {
        if let Some(because) = self.limits.exceeded(baseline, &self.recorder) {
            self.stop(because);
        }
    }

    /// Fails the run because it has exceeded a limit.
    pub(crate) fn stop(&mut self, because: Message) {
        if !self.is_stopped() {
            let client = self.limits.stop();
            self.fail(client, message!("runner-stopped", because));
        }
        self.processes.iter_mut().for_each(Process::abort);
    }

    /// Whether the run has exceeded a limit.
    pub(crate) fn is_stopped(&self) -> bool {
        self.limits.is_stopped()
    }

    /// An estimate of what a clone allocates.
    pub(crate) fn clone_bytes(&self) -> usize {
        let programs: usize = self
            .programs
            .iter()
            .flatten()
            .map(|program| program.clone_bytes())
            .sum();
        let processed: usize = self
            .processes
            .iter()
            .map(|process| process.processed.recent().len())
            .sum();
        programs + ITEM_BYTES * processed + self.recorder.clone_bytes()
    }
}

fn client_name(experiment: &Experiment, client: usize) -> &str {
    experiment.clients.get(client).map_or("", |client| &client.name)
}
