//! Runs an experiment's client programs, without I/O.
//!
//! [`Programs`] is a state machine. Its inputs are the time, the replies of clients, and the crashes and restarts of
//! nodes. Its outputs are [`Order`]s (commands for clients) and the next timeout. All four run modes use it. It sees
//! only what a client sees, and nothing of the simulator, so a program behaves the same in each mode.
//!
//! A `client` is an index into [`Experiment::clients`]. A client's *owner* is the client whose program drives it, which
//! usually is the client itself. "The reader" is the person who uses the page's controls. The "measures" are the
//! results of the run, on which the experiment's facts are checked.
//!
//! The caller invokes [`Programs::warm_up`] once the cluster is ready, passes in replies until [`Programs::is_warm`],
//! and then calls [`Programs::begin`], which is t = 0.
//!
//! This file loads and runs the programs. [`Programs`] has further methods in these files:
//!
//! | File            | Methods                                            |
//! |-----------------|----------------------------------------------------|
//! | `program_state` | The state of each program and client               |
//! | `controls`      | The reader's actions, such as a crash or a send    |
//! | `faults`        | The experiment's faults of nodes, links and frames |
//! | `client_faults` | The experiment's faults that kill a Java program   |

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
mod program_state;
mod recorder;
mod script;
mod stream;
mod suffixed_commands;
mod tally;
#[cfg(test)]
mod tests;
mod warm_up;
mod workers;

use std::sync::Arc;

use self::client_faults::ClientFaults;
use self::context::{Context, exception_message};
pub(crate) use self::database::DatabaseWrite;
use self::direct::Actions;
use self::faults::FaultSchedule;
pub(crate) use self::faults::{FaultStep, FaultStepKind, ProcessIds};
pub(crate) use self::java::{
    Activity, ClientCall, ClientLogLine, Deserializers, JavaSetup, Operation, ProgramEffect, SHUTDOWN_HOOK_TIMEOUT,
};
use self::limits::{ITEM_BYTES, Limits, Usage};
use self::process::{Process, Processes};
pub(crate) use self::processed::ProcessedRecord;
use self::program::Program;
pub(crate) use self::program::{ProcessExit, ProgramStatus};
pub(crate) use self::recorder::ProgramNote;
use self::recorder::Recorder;
use self::warm_up::WarmUp;
pub(crate) use self::workers::Thread;
use crate::basics::message::{Message, message};
use crate::basics::ordered::BTreeSet;
use crate::java::Stream;
use crate::protocol::node::{CallId, Command, Duration, Instant, Reply};
use crate::simulator::experiment::Experiment;
use crate::simulator::script::Measures;
use crate::simulator::script::expression::Expr;
use crate::simulator::script::program::ProgramSource;
use crate::simulator::script::suffix::Suffix;
use crate::simulator::script::{Client, ClientKind};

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
    /// The application process around each client, in the same order.
    processes: Processes,
    /// Keeps the measures.
    recorder: Recorder,
    warm_up: WarmUp,
    faults: FaultSchedule,
    client_faults: ClientFaults,
    limits: Limits,
    /// The errors of the reader's actions.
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
            // The client is its own owner, and stays down until its Java program creates it.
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
                // A program that is loaded after t = 0 is one that the reader has added.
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
        // Each item is a producer, and a topic whose metadata it must fetch.
        let mut metadata_fetches = Vec::new();
        for client in 0..self.programs.len() {
            let topics = self.outline(client).topics;
            let topics: BTreeSet<String> = topics.into_iter().map(|topic| self.suffix.topic(topic)).collect();
            for topic in topics {
                metadata_fetches.push((self.processes.producer_of(client), topic));
            }
        }

        self.warm_up = WarmUp::start(&self.experiment, &self.suffix, metadata_fetches, &mut self.processes, out);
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
        // A client's interceptor or partitioner can print at any time, even during the warm-up.
        if let Reply::Printed(line) = reply {
            let line = self.suffix.remove_from(line);
            self.recorder.print(now, line);
            return;
        }

        if self.begun().is_none() {
            if let Err(exception) = self.warm_up.reply(client, call, reply, &mut self.processes, out) {
                let exception = exception_message(exception, &self.suffix);
                self.fail(client, message!("runner-warm-up-failed", exception));
            }
            return;
        }

        // The reader's calls and the program's share one client. Each side ignores the replies to the other's calls.
        self.complete_direct_call(client, call, reply);
        // The reply that says that a created client has booted is for the runner, and not for the program.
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
        // In a run that may be endless, only the usage within this tick counts towards the limits.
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

    /// Runs a client's program, one statement at a time, until it waits for something.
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

    /// What the Java programs have done since [`Programs::clear_notes`], each with its program's client.
    pub(crate) fn notes(&self) -> &[(usize, ProgramNote)] {
        &self.recorder.notes
    }

    pub(crate) fn clear_notes(&mut self) {
        self.recorder.notes.clear();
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
