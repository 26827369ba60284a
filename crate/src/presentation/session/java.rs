//! What the page shows of a Java program at the *position*, which is the point of the run that the reader is viewing.
//! This file also searches for a *debugger stop*: an event in which the program enters a line, or ends.
//!
//! A program is identified by the index of its entry among the experiment's clients. It can be started several times in
//! one run, for example after a crash.

use serde::{Deserialize, Serialize};

use super::journal::Journal;
use crate::basics::message::{Message, message};
use crate::basics::scrollback::PrintedLine;
use crate::java::{Location, Source, Stream, ThreadState};
use crate::kafka::client::topics;
use crate::presentation::history::accumulated::ClientRef;
use crate::presentation::history::action::{ActionEntry, UserAction};
use crate::presentation::history::diagram::DebuggerStop;
use crate::presentation::history::observer::Observer;
use crate::presentation::history::observer::idle::{IdleReason, Subscription};
use crate::presentation::history::run::{Run, ScheduledAction};
use crate::protocol::node::Instant;
use crate::simulator::experiment::{ClientCommand, Control};
use crate::simulator::runner::{Activity, ClientLogLine, Deserializers, ProcessExit, ProgramStatus};

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct JavaProcess {
    /// The program's source files. The first is the one that the reader sees.
    pub files: Vec<Source>,
    pub state: JavaState,
    /// Whether the program has ended, and a fault or a later action starts it again.
    will_restart: bool,
    /// The line of the first file that the program entered last, from 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub line: Option<u32>,
    /// The line of the first file at which the program was killed. It remains after a restart.
    #[serde(skip_serializing_if = "Option::is_none")]
    crash_line: Option<u32>,
    /// The newest lines that the program has printed since its last start.
    pub output: Vec<PrintedLine>,
    /// The output of each earlier start that ended in a crash.
    earlier_output: Vec<Vec<PrintedLine>>,
    /// How many sends have succeeded since the last start.
    pub sent: u64,
    threads: Vec<ThreadState>,
    /// The position in simulated time including the warm-up, which is the clock that the threads' timeouts use.
    pub clock_us: u64,
    /// Why the program's consumers have nothing to read or its producers cannot send, or that it is only computing. A
    /// client that has ended keeps the reason that it had.
    pub idle: Vec<Message>,
    waiting_consumers: Vec<WaitingConsumer>,
    /// The newest lines that the program's clients have logged.
    log: Vec<ClientLogLine>,
    /// What the program has done, if it has ended without printing anything.
    summary: Vec<Message>,
    /// What has gone wrong, whatever the exit status.
    problems: Vec<Message>,
    /// Where the simulator differs from a real cluster for this program.
    notices: Vec<Message>,
}

/// A consumer that has received nothing yet, but that would receive records if some were sent now.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
struct WaitingConsumer {
    subscription: Subscription,
    deserializers: Deserializers,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum JavaState {
    Running,
    /// The program is running its shutdown hooks.
    Stopping,
    Exited {
        code: i32,
    },
    /// The program has ended without an exit code: it was killed, or its shutdown hooks did not finish.
    Killed,
    /// The interpreter has aborted the program, because it reached a limit or a feature that is not supported.
    Stopped {
        why: Message,
        #[serde(skip_serializing_if = "Option::is_none")]
        at: Option<Location>,
    },
}

impl JavaState {
    pub(super) fn of(lifecycle: &ProgramStatus<'_>) -> JavaState {
        match lifecycle.ending.cloned() {
            None if lifecycle.is_shutting_down => JavaState::Stopping,
            None => JavaState::Running,
            Some(ProcessExit::Exited { code: Some(code), .. }) => JavaState::Exited { code },
            Some(ProcessExit::Exited { code: None, .. } | ProcessExit::Killed) => JavaState::Killed,
            Some(ProcessExit::Stopped { why, at }) => JavaState::Stopped { why, at },
        }
    }
}

/// A search for the nearest debugger stop of a program among the computed events.
#[derive(Debug, Clone, Default, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct StopQuery {
    pub program: String,
    pub is_backward: bool,
    /// The lines to search for. If this is `None`, every line counts, and so does the program's end.
    #[serde(default)]
    pub breakpoints: Option<Vec<Location>>,
    /// The event to search from. The default is the last event at the position.
    #[serde(default)]
    pub event: Option<u64>,
}

/// The debugger stop that a [`StopQuery`] has found.
#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct FoundStop {
    pub event: u64,
    pub us: i64,
}

impl JavaProcess {
    /// The program with this name at the run's position, if there is one. Threads are costly, and are left out unless
    /// `with_threads` is set.
    pub(super) fn new(run: &Run, journal: &Journal, name: &str, with_threads: bool) -> Option<JavaProcess> {
        let programs = run.lab().programs();
        let clients = &run.lab().experiment().clients;
        let index = clients.iter().position(|client| client.name == name)?;
        let java = programs.inspect_java(index)?;

        let lifecycle = programs.lifecycle(index);
        let observer = Observer::new(run.snapshot());
        let printed = |(stream, text): (_, &str)| PrintedLine { text: text.into(), is_error: stream == Stream::Error };
        let start_us = programs.begun().map_or(0, |begun| begun.0);
        let clock_us = start_us.saturating_add_signed(run.position_us());

        let Idleness { reasons, waiting_consumers } = idleness(run, &observer, index, java.activity, Instant(clock_us));

        let has_ended = lifecycle.ending.is_some();
        let is_silent = matches!(lifecycle.ending, Some(ProcessExit::Exited { .. } | ProcessExit::Killed))
            && java.output.is_empty()
            && java.earlier_output.iter().all(Vec::is_empty);
        let state = JavaState::of(&lifecycle);
        let crash_line = crash_line(run, index, &lifecycle, !java.earlier_output.is_empty());

        Some(JavaProcess {
            crash_line,
            // `is_scripted` means that the experiment still has calls to make on this client.
            will_restart: has_ended && (programs.has_pending_calls(index) || is_started_later(run, journal, index)),
            files: java.files.to_vec(),
            state,
            line: programs.line_of(index).map(|line| line + 1),
            output: java.output.into_iter().map(printed).collect(),
            earlier_output: java
                .earlier_output
                .into_iter()
                .map(|lines| lines.into_iter().map(printed).collect())
                .collect(),
            sent: java.activity.sent,
            threads: if with_threads { programs.threads(index) } else { Vec::new() },
            clock_us,
            idle: reasons,
            waiting_consumers,
            log: java.log.iter().map(|line| ClientLogLine::clone(line)).collect(),
            summary: if is_silent { summary(java.activity, &observer) } else { Vec::new() },
            problems: java.activity.problems(),
            notices: java.activity.notices(),
        })
    }
}

impl FoundStop {
    /// The nearest debugger stop that matches the query. The event at which the search starts does not count.
    pub(super) fn find(run: &Run, query: &StopQuery) -> Option<FoundStop> {
        let client = run
            .latest_lab()
            .experiment()
            .clients
            .iter()
            .position(|client| client.name == query.program);

        let is_wanted = |stop: &&DebuggerStop| {
            let is_breakpoint = |lines: &Vec<Location>| stop.location.is_some_and(|at| lines.contains(&at));
            Some(stop.client) == client && query.breakpoints.as_ref().is_none_or(is_breakpoint)
        };

        let stops = &run.diagram().debugger_stops;
        let from = query.event.unwrap_or(run.last_event());
        let found = if query.is_backward {
            let earlier = &stops[..stops.partition_point(|stop| stop.event < from)];
            earlier.iter().rfind(is_wanted)
        } else {
            let later = &stops[stops.partition_point(|stop| stop.event <= from)..];
            later.iter().find(is_wanted)
        };
        found.map(|stop| FoundStop { event: stop.event, us: run.event_time_us(stop.event) })
    }
}

/// Why a program makes no progress.
struct Idleness {
    reasons: Vec<Message>,
    waiting_consumers: Vec<WaitingConsumer>,
}

/// Collects the reasons in this order: clients that have ended or are stalled, a program that is only computing, and
/// consumers with nothing to read.
fn idleness(run: &Run, observer: &Observer<'_>, program: usize, activity: &Activity, now: Instant) -> Idleness {
    let programs = run.lab().programs();
    let mut reasons = Vec::new();
    for client in programs.clients_of(program) {
        let client_ref = ClientRef::Declared(client);
        reasons.extend(
            observer
                .last_reason_if_ended(client_ref)
                .or_else(|| observer.why_stalled(client_ref, now)),
        );
    }
    reasons.extend(programs.lifecycle(program).busy_notice);

    let mut waiting_consumers = Vec::new();
    for (client, deserializers) in activity.consumers.iter().cloned() {
        let Some(IdleReason { why, subscription: reads }) = observer.why_unexpectedly_idle(ClientRef::Declared(client))
        else {
            continue;
        };
        if !reasons.contains(&why) {
            reasons.push(why);
        }
        if let Some(subscription) = reads {
            waiting_consumers.push(WaitingConsumer { subscription, deserializers });
        }
    }
    Idleness { reasons, waiting_consumers }
}

/// The line at which the program with this index was last killed, in its current start or in an earlier one.
fn crash_line(run: &Run, program: usize, lifecycle: &ProgramStatus<'_>, has_crashed_before: bool) -> Option<u32> {
    let is_killed = JavaState::of(lifecycle) == JavaState::Killed;
    if !is_killed && !has_crashed_before {
        return None;
    }

    // If the current start has ended in another way, the crash is the end before that one.
    let has_other_end = !is_killed && lifecycle.ending.is_some();
    let skipped_ends = if has_other_end { 1 } else { 0 };
    run.diagram()
        .line_before_end(program, run.last_event() + 1, skipped_ends)
}

/// Whether an action after the position starts the program with this index again.
fn is_started_later(run: &Run, journal: &Journal, program: usize) -> bool {
    let lab = run.lab();
    let mut later = journal.timed.iter().skip(run.action_count_at_position());
    later.any(|scheduled| {
        let Some(name) = started_client(scheduled) else { return false };
        let mut clients = lab.programs().clients_of(program);
        clients.any(|client| lab.experiment().clients[client].name == name)
    })
}

/// The name of the client that an action starts or restarts.
fn started_client(scheduled: &ScheduledAction) -> Option<&str> {
    let ScheduledAction::AtTime(ActionEntry { action: UserAction::Control(control), .. }) = scheduled else {
        return None;
    };
    match control {
        Control::Client { name, command: ClientCommand::Restart } | Control::RunJava { name, .. } => Some(name),
        _ => None,
    }
}

/// Sentences that sum up what a program has done. The committed offsets are read from the group coordinator, because
/// the program does not see its consumers' automatic commits.
fn summary(activity: &Activity, observer: &Observer<'_>) -> Vec<Message> {
    let mut lines = activity.summary();
    for (client, _) in activity.consumers.iter() {
        let Some(group) = observer.group_of(*client) else { continue };
        let mut offsets = Vec::new();
        for offset in &group.offsets {
            if let Some(committed) = offset.committed {
                offsets.push(Message::verbatim(format!("`{}@{committed}`", topics::display(&offset.partition))));
            }
        }

        let line = if offsets.is_empty() {
            message!("activity-no-commit", group = group.id)
        } else {
            message!("activity-committed", group = group.id, offsets = Message::list(offsets))
        };
        if !lines.contains(&line) {
            lines.push(line);
        }
    }
    lines
}
