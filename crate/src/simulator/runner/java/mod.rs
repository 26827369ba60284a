//! A Java program as a process: it runs the interpreter, and connects it to the run's clock, output and clients.
//!
//! An experiment declares one client for each program. That client is down until the program constructs a client of the
//! same kind. Any further clients that the program constructs are appended to the experiment.
//!
//! The process goes through these [`State`]s, and can start again after it has ended:
//!
//! ```text
//! New --> StartsAt --> Running --> Ended
//! ```
//!
//! The experiment can schedule the program: it starts at `start_at`, and gets Ctrl-C at `stop_at`. Both count from the
//! beginning of the run. `restart_after` lists the pauses after which it restarts automatically, one for each exit with
//! an error.
//!
//! The runner calls the methods of [`Program`], at the end of this file. Every call into the interpreter that can end
//! the process goes through [`Java::with_host`].

mod activity;
mod data;
mod effects;
mod first_rebalance;
mod host;
mod kafka;
mod measured;
mod operation;
mod output;

use std::sync::Arc;

pub(crate) use self::activity::{Activity, Deserializers};
use self::effects::FailingCall;
use self::host::{HostState, RunHost};
pub(crate) use self::kafka::ClientLogLine;
pub(crate) use self::operation::{ClientCall, Operation, ProgramEffect};
use self::output::Output;
use super::context::Context;
use super::program::{Inspection, Outline, Position, ProcessExit, Program, ProgramStatus};
use super::recorder::ProgramNote;
use crate::basics::message::{Message, message};
use crate::java::{Clock, CompileError, Exit, Host, Location, Machine, Race, Stream, ThreadState};
use crate::protocol::node::{CallId, Command, Duration, Instant, LogEvent, Reply, Rng, earliest};
use crate::simulator::experiment::exercise::FAILURES_MAX;
use crate::simulator::experiment::java::{Compilation, executable, schedule_generation};
use crate::simulator::experiment::{Experiment, JavaFault};
use crate::simulator::script::program::JavaProgram;

/// How long the shutdown hooks may take: twice the timeout of a consumer's `close()`.
pub(crate) const SHUTDOWN_HOOK_TIMEOUT: Duration = Duration::from_ms(60_000);

/// How many lines of its standard error the failure of a program quotes.
const QUOTED_LINES_MAX: usize = 6;
/// How many earlier starts keep their output.
const EARLIER_STARTS_MAX: usize = 8;

/// What a run mode supplies to its Java programs.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct JavaSetup {
    pub seed: u64,
    /// The wall clock at [`Instant::ZERO`].
    pub epoch_ms: i64,
    /// Each line ends a time slice, so that the page can step through the lines.
    pub stops_at_lines: bool,
    /// The programs are the files of a command line. The caller takes their exact output, and checks no facts.
    pub is_from_command_line: bool,
    /// The cluster is the user's. It has other topics, and a client's SSL and SASL settings cannot be ignored.
    pub is_external: bool,
}

#[derive(Debug, Clone)]
pub(super) struct Java {
    setup: JavaSetup,
    source: Arc<JavaProgram>,
    compiled: Result<Arc<Compilation>, Vec<CompileError>>,
    /// Whether the reader has added the program. If so, it is no part of the experiment's result.
    is_added: bool,
    /// Whether [`JavaFault::Jitter`] was injected: the current thread is delayed whenever it stops at a line.
    has_jitter: bool,
    /// Whether [`JavaFault::AutoCommit`] was injected: the auto-commit interval expires after each poll with records.
    expires_auto_commit: bool,
    /// Whether [`JavaFault::FindRaces`] was injected.
    searches_for_races: bool,
    /// The last data race that has stopped the process.
    race: Option<Race>,
    state: State,
    /// The error of each exit with an error, oldest first.
    errors: Vec<Message>,
    /// The output of its last start.
    output: Output,
    /// The output of the starts that crashed right before this one.
    earlier_output: Vec<Output>,
    activity: Activity,
}

#[derive(Debug, Clone)]
enum State {
    New,
    StartsAt(Instant),
    Running(Box<Jvm>),
    Ended(ProcessExit),
}

/// What the process has in memory.
#[derive(Debug, Clone)]
struct Jvm {
    machine: Machine,
    host: HostState,
    shutdown: Shutdown,
    is_paused: bool,
}

/// Whether the process has got Ctrl-C, which starts its shutdown hooks.
#[derive(Debug, Clone, Copy)]
enum Shutdown {
    /// It has not. It will get Ctrl-C at `stop_at`, if it has one.
    NotBegun { stop_at: Option<Instant> },
    /// It has, and is killed at `kill_at` if its shutdown hooks have not finished by then.
    Begun { cause: ShutdownCause, kill_at: Instant },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ShutdownCause {
    /// The program's `stop_at` has come.
    StopAt,
    /// The reader or the run mode has sent Ctrl-C.
    Interrupt,
}

impl Shutdown {
    /// When the shutdown takes its next step.
    fn deadline(self) -> Option<Instant> {
        match self {
            Shutdown::NotBegun { stop_at } => stop_at,
            Shutdown::Begun { kill_at, .. } => Some(kill_at),
        }
    }

    fn has_begun(self) -> bool {
        matches!(self, Shutdown::Begun { .. })
    }

    fn is_caused_by_stop_at(self) -> bool {
        matches!(self, Shutdown::Begun { cause: ShutdownCause::StopAt, .. })
    }
}

impl Java {
    pub(super) fn new(
        source: &JavaProgram,
        experiment: &Experiment,
        client: &str,
        setup: JavaSetup,
        is_added: bool,
    ) -> Java {
        let config = &experiment.java_config(client);
        schedule_generation(&source.files, config);
        let mut compiled = executable(&source.files, config, &source.fixed);
        // On the user's cluster, a consumer that steplog has supplied to the listing reads only the experiment's
        // topics.
        if setup.is_external {
            compiled = compiled.and_then(|program| program.confined_to(experiment.own_topics()));
        }

        Java {
            setup,
            source: Arc::new(source.clone()),
            compiled,
            is_added,
            has_jitter: false,
            expires_auto_commit: false,
            searches_for_races: false,
            race: None,
            state: State::New,
            errors: Vec::new(),
            output: Output::default(),
            earlier_output: Vec::new(),
            activity: Activity::default(),
        }
    }

    fn ending(&self) -> Option<&ProcessExit> {
        if let State::Ended(ending) = &self.state { Some(ending) } else { None }
    }

    fn jvm(&self) -> Option<&Jvm> {
        if let State::Running(jvm) = &self.state { Some(jvm) } else { None }
    }

    /// When the program can run next. The runner asks this of an ended program only after it has restarted the process,
    /// so an ended program can run at once.
    fn next_run(&self) -> Option<Instant> {
        match &self.state {
            State::New | State::Ended(_) => Some(Instant::ZERO),
            State::StartsAt(at) => Some(*at),
            State::Running(jvm) if jvm.is_paused => None,
            State::Running(jvm) => jvm.machine.next_run_us().map(Instant),
        }
    }

    /// Starts the process, or makes it wait for its `start_at`. A program that does not compile ends at once.
    fn start(&mut self, cx: &mut Context<'_>) {
        self.rotate_output();
        self.activity = Activity::default();

        let run_began_at = cx.recorder.begun().unwrap_or(cx.now);
        let start_at = run_began_at + self.source.start_at;
        let code_or_errors = self.compiled.clone().and_then(|compiled| compiled.code());
        if cx.now < start_at {
            self.state = State::StartsAt(start_at);
            return;
        }

        let code = match code_or_errors {
            Ok(code) => code,
            Err(errors) => {
                let why = Message::joined(errors.into_iter().map(|error| error.message).collect(), "\n");
                self.end(ProcessExit::Stopped { why, at: None }, cx);
                return;
            }
        };

        cx.revive();
        Operation::Started.note(None, cx);

        // Each start has its own random numbers.
        let mut seeds = Rng::new(self.setup.seed).fork(&format!("java {} {}", cx.client().name, cx.now.0));
        // Only the experiment's own programs add to the measures, by which its facts are judged.
        let is_measured = !self.is_added && !self.setup.is_from_command_line;
        let measured = if is_measured { Some(Default::default()) } else { None };
        // A `stop_at` that has passed before this start does not apply.
        let stop_at = self.source.stop_at.map(|stop_at| run_began_at + stop_at);
        let mut machine = Machine::new(code, seeds.next_u64(), self.setup.stops_at_lines);
        if self.searches_for_races {
            machine.search_for_races();
        }
        self.state = State::Running(Box::new(Jvm {
            machine,
            host: HostState { measured, ..HostState::default() },
            shutdown: Shutdown::NotBegun { stop_at: stop_at.filter(|at| *at >= cx.now) },
            is_paused: false,
        }));
    }

    /// Clears the output for a new start, and decides what becomes of the previous start's output.
    fn rotate_output(&mut self) {
        let output = std::mem::take(&mut self.output);
        match self.ending() {
            // The process has exited by itself, and has no `restart_after`. All old output is dropped.
            Some(ProcessExit::Exited { code: Some(_), .. }) if self.source.restart_after.is_empty() => {
                self.earlier_output.clear()
            }
            // The process was killed or stopped, or it has `restart_after`.
            Some(_) => self.earlier_output.push(output),
            // The process has waited for its restart after an error.
            None if !self.errors.is_empty() => self.earlier_output.push(output),
            // The process is new, or has waited for its first start.
            None => {}
        }

        let surplus = self.earlier_output.len().saturating_sub(EARLIER_STARTS_MAX);
        self.earlier_output.drain(..surplus);
    }

    /// Sends Ctrl-C to a running process, unless it has got that before.
    fn begin_shutdown(&mut self, cause: ShutdownCause, now: Instant) {
        let State::Running(jvm) = &mut self.state else { return };
        if jvm.shutdown.has_begun() {
            return;
        }

        jvm.shutdown = Shutdown::Begun { cause, kill_at: now + SHUTDOWN_HOOK_TIMEOUT };
        jvm.machine.signal();
        for rebalance in self.activity.first_rebalances.values_mut() {
            rebalance.interrupted();
        }
    }

    /// Ends the process. Its clients are killed with it, so the records that they have not sent are lost.
    fn end(&mut self, ending: ProcessExit, cx: &mut Context<'_>) {
        cx.kill();
        self.note_debugger_stop(None, cx);
        if let ProcessExit::Exited { code, .. } = ending {
            self.activity.exited(cx.now);
            Operation::Exited(code).note(None, cx);
        }

        let has_exited = matches!(ending, ProcessExit::Exited { .. });
        self.state = State::Ended(ending);
        // `failure` reads the new state.
        let Some(failure) = self.failure() else { return cx.exit() };

        // Only an exit with an error is followed by a restart. A program that was stopped, as at a limit, is not.
        if has_exited {
            self.errors.push(failure.clone());
            if !self.source.restart_after.is_empty() {
                return self.restart_later(cx);
            }
        }

        // The failure of a program that the reader has added does not fail the experiment.
        if self.is_added { cx.exit() } else { cx.fail(failure) }
    }

    /// Schedules the start that follows the latest error. The program ends instead if `restart_after` has no further
    /// pause, or if the pause lasts until `stop_at`.
    fn restart_later(&mut self, cx: &mut Context<'_>) {
        // The n-th error is followed by the n-th pause.
        let Some(pause) = self.source.restart_after.get(self.errors.len() - 1) else {
            cx.exit();
            return;
        };

        let restart_at = cx.now + *pause;
        match (cx.recorder.begun(), self.source.stop_at) {
            (Some(run_began_at), Some(stop_at)) if restart_at >= run_began_at + stop_at => cx.exit(),
            _ => self.state = State::StartsAt(restart_at),
        }
    }

    /// Calls `act` with the interpreter and its host, and then ends the process if it has exited or must stop. `act`
    /// returns the line at which the interpreter has paused, if any.
    fn with_host(
        &mut self,
        cx: &mut Context<'_>,
        act: &dyn Fn(&mut Machine, &mut RunHost<'_, '_>) -> Option<Location>,
    ) {
        let State::Running(jvm) = &mut self.state else { return };
        // The output of a command line's program goes to the caller, and is not kept here.
        let output = if self.setup.is_from_command_line { None } else { Some(&mut self.output) };
        let mut host = RunHost {
            cx,
            state: &mut jvm.host,
            program: &self.source,
            counted_polls: self.compiled.as_ref().map_or(&[], |compiled| &compiled.counted_polls),
            activity: &mut self.activity,
            is_own_cluster: !self.setup.is_external,
            output,
            failure: None,
        };

        let paused_at = act(&mut jvm.machine, &mut host);
        host.activity.may_print_times = jvm.machine.has_read_clock() && host.state.printed_bytes > 0;

        let is_timed = jvm.shutdown.is_caused_by_stop_at();
        match host.failure.or_else(|| jvm.machine.exit().cloned()) {
            Some(Exit::Code(code)) => self.end(ProcessExit::Exited { code: Some(code), is_timed }, cx),
            Some(Exit::Stopped { why, at }) => self.end(ProcessExit::Stopped { why, at }, cx),
            Some(Exit::Raced(race)) => {
                self.end(ProcessExit::Stopped { why: race.why.clone(), at: Some(race.changed_at) }, cx);
                self.race = Some(race);
            }
            None if paused_at.is_some() => self.note_debugger_stop(paused_at, cx),
            None => {}
        }
    }

    /// Tells the page, if it steps through lines, that the program has paused at `at`, or has ended (`None`).
    fn note_debugger_stop(&self, at: Option<Location>, cx: &mut Context<'_>) {
        if self.setup.stops_at_lines {
            host::attribute_to_line(at, cx);
            cx.note(ProgramNote::Stopped(at));
        }
    }

    /// Adds an event of a client's own log to the program's output.
    fn log(&mut self, client: usize, event: &LogEvent, cx: &mut Context<'_>) {
        let Some(line) = self.jvm().and_then(|jvm| jvm.host.kafka.log_line(client, event)) else { return };
        if self.setup.is_from_command_line {
            cx.recorder
                .write(Stream::Error, &format!("{}{}\n", line.prefix, line.text));
        } else {
            self.output.add_to_log(line);
        }
    }

    /// The message for an exit with an error code. It quotes the end of standard error.
    fn exit_message(&self, code: i32) -> Message {
        // The lines are collected from last to first.
        let newest_first = self.output.lines().rev();
        let mut lines: Vec<_> = newest_first
            .take_while(|(stream, _)| *stream == Stream::Error)
            .take(QUOTED_LINES_MAX)
            .map(|(_, line)| Message::verbatim(line.replace('\t', "  ")))
            .collect();
        lines.push(message!("runner-java-exit", code));
        lines.reverse();
        Message::joined(lines, "\n")
    }
}

impl Program for Java {
    fn is_ready(&self, cx: &Context<'_>) -> bool {
        self.next_run().is_some_and(|at| at <= cx.now)
    }

    /// Runs one time slice, or starts the process if it is not running.
    fn resume(&mut self, cx: &mut Context<'_>) {
        if self.jvm().is_none() {
            self.start(cx);
            return;
        }

        let now = Clock { us: cx.now.0, epoch_ms: self.setup.epoch_ms.saturating_add_unsigned(cx.now.0 / 1000) };
        let has_jitter = self.has_jitter;
        self.with_host(cx, &|machine, host| {
            let paused_at = machine.run(now, host);
            if has_jitter && paused_at.is_some() {
                machine.delay_current_thread();
            }
            paused_at
        });
    }

    fn print(&mut self, text: &str, cx: &mut Context<'_>) {
        self.with_host(cx, &|_, host| {
            host.print(Stream::Out, text);
            None
        });
    }

    fn reply(&mut self, client: usize, call: CallId, reply: &Reply, cx: &mut Context<'_>) {
        if let Reply::Log(event) = reply {
            self.log(client, event, cx);
            return;
        }
        let State::Running(jvm) = &mut self.state else { return };

        if self.expires_auto_commit && matches!(reply, Reply::Polled { records, .. } if !records.is_empty()) {
            cx.order_to(client, Command::ExpireAutoCommit);
        }

        self.activity.replied(client, call, reply, cx.now);
        if let Some(operation) = Operation::of_reply(call, reply) {
            operation.note(None, cx);
        }
        if let Some(measured) = &mut jvm.host.measured {
            measured.reply(call, reply, cx);
        }

        for thread in jvm.host.kafka.reply(client, call, reply) {
            jvm.machine.wake(thread);
        }
    }

    fn next_timeout(&self) -> Option<Instant> {
        earliest(&[self.next_run(), self.jvm().and_then(|jvm| jvm.shutdown.deadline())])
    }

    fn on_timeout(&mut self, cx: &mut Context<'_>) {
        let Some(shutdown) = self.jvm().map(|jvm| jvm.shutdown) else { return };
        if shutdown.deadline().is_none_or(|deadline| cx.now < deadline) {
            return;
        }

        if shutdown.has_begun() {
            // The shutdown hooks have not finished in time.
            self.end(ProcessExit::Exited { code: None, is_timed: shutdown.is_caused_by_stop_at() }, cx);
        } else {
            self.begin_shutdown(ShutdownCause::StopAt, cx.now);
        }
    }

    fn interrupt(&mut self, cx: &mut Context<'_>) -> bool {
        match self.state {
            State::Running(_) => self.begin_shutdown(ShutdownCause::Interrupt, cx.now),
            State::New | State::StartsAt(_) => self.end(ProcessExit::Killed, cx),
            State::Ended(_) => {}
        }
        true
    }

    fn inject(&mut self, fault: JavaFault) {
        match (fault, &mut self.state) {
            (JavaFault::Jitter, _) => self.has_jitter = true,
            (JavaFault::AutoCommit, _) => self.expires_auto_commit = true,
            (JavaFault::FindRaces, state) => {
                self.searches_for_races = true;
                if let State::Running(jvm) = state {
                    jvm.machine.search_for_races();
                }
            }
            (JavaFault::Throw, State::Running(jvm)) => jvm.host.failing_call = FailingCall::Next(FAILURES_MAX),
            (JavaFault::ThrowOnce, State::Running(jvm)) => jvm.host.failing_call = FailingCall::Next(1),
            (JavaFault::Pause | JavaFault::Resume, State::Running(jvm)) => jvm.is_paused = fault == JavaFault::Pause,
            _ => {}
        }
    }

    /// Marks the process as killed. Stepping by line stops at a crash, as it does at an exit.
    fn stop(&mut self) -> Vec<ProgramNote> {
        if self.ending().is_some() {
            return Vec::new();
        }

        let killed = self.jvm().map(|_| ProgramNote::Killed);
        self.state = State::Ended(ProcessExit::Killed);
        let stopped = self.setup.stops_at_lines.then_some(ProgramNote::Stopped(None));
        killed.into_iter().chain(stopped).collect()
    }

    /// A run ends when every program has ended or is endless. It does not wait for a program that the reader has added.
    fn position(&self) -> Position {
        Position {
            is_endless: (self.is_added || self.source.is_endless) && self.jvm().is_some(),
            ..Position::default()
        }
    }

    fn outline<'a>(&self, _: &'a Experiment) -> Outline<'a> {
        let times = self.source.processing.iter().copied();
        Outline { processing_time: times.max().unwrap_or_default(), ..Outline::default() }
    }

    fn calls_handle(&self) -> bool {
        self.compiled.as_ref().is_ok_and(|compiled| compiled.calls_handle)
    }

    fn lifecycle(&self) -> ProgramStatus<'_> {
        ProgramStatus {
            is_running: self.jvm().is_some(),
            is_shutting_down: self.jvm().is_some_and(|jvm| jvm.shutdown.has_begun()),
            is_threaded: self.jvm().is_some_and(|jvm| jvm.machine.is_threaded()),
            is_holding_thread: self.jvm().is_some_and(|jvm| jvm.machine.is_holding_thread()),
            race: self.race.as_ref(),
            ending: self.ending(),
            last_error: self.errors.last(),
            busy_notice: self.jvm().and_then(|jvm| jvm.machine.busy_notice()),
        }
    }

    fn failure(&self) -> Option<Message> {
        match self.ending()? {
            ProcessExit::Stopped { why, at } => {
                let name = &self.source.files.get(at.map_or(0, |at| at.source))?.name;
                let position = at.map_or_else(|| name.clone(), |at| format!("{name}:{}", at.line));
                Some(Message::joined(vec![Message::verbatim(position), why.clone()], ": "))
            }
            // An error code is no failure if `stop_at` has caused it, or if the program is the file of a command line.
            ProcessExit::Exited { code: Some(code), is_timed: false }
                if *code != 0 && !self.setup.is_from_command_line =>
            {
                Some(self.exit_message(*code))
            }
            _ => None,
        }
    }

    fn inspect(&self) -> Option<Inspection<'_>> {
        Some(Inspection {
            files: &self.source.files,
            output: self.output.lines().collect(),
            earlier_output: self
                .earlier_output
                .iter()
                .map(|output| output.lines().collect())
                .collect(),
            scrollback: &self.output.scrollback,
            log: self.output.log(),
            activity: &self.activity,
        })
    }

    fn threads(&self) -> Vec<ThreadState> {
        self.jvm().map(|jvm| jvm.machine.threads()).unwrap_or_default()
    }

    fn boxed(&self) -> Box<dyn Program> {
        Box::new(self.clone())
    }

    fn clone_bytes(&self) -> usize {
        self.jvm().map_or(0, |jvm| jvm.machine.clone_bytes()) + self.activity.clone_bytes()
    }
}
