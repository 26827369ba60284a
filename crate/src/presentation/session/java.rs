//! What the page shows of a Java program at the point of the run that the reader is viewing: its state, its current
//! line, its output, and why it makes no progress.
//!
//! A program can be executed several times in one run, for example again after a crash. It is identified by the index
//! of its entry among the experiment's clients.

use serde::Serialize;

use super::journal::Journal;
use crate::basics::message::{Message, message};
use crate::basics::scrollback::PrintedLine;
use crate::java::{Location, Source, Stream, ThreadState};
use crate::kafka::client::topics;
use crate::presentation::history::accumulated::ClientRef;
use crate::presentation::history::action::{ActionEntry, UserAction};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::observer::idle::Subscription;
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
    /// The newest lines that the current execution has printed.
    pub output: Vec<PrintedLine>,
    /// The output of each earlier execution that ended in a crash.
    earlier_output: Vec<Vec<PrintedLine>>,
    /// How many sends of the current execution have succeeded.
    pub sent: u64,
    /// The threads, if the caller has asked for them.
    threads: Vec<ThreadState>,
    /// The time on the clock that the threads' timeouts use. That clock starts with the cluster, earlier than t = 0.
    pub clock_us: u64,
    /// Why the program makes no visible progress, for example because a consumer has nothing to read.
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
    /// The program is running its shutdown hooks, after which it is `Exited` or `Killed`.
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
    pub(super) fn of(status: &ProgramStatus<'_>) -> JavaState {
        match status.ending.cloned() {
            None if status.is_shutting_down => JavaState::Stopping,
            None => JavaState::Running,
            Some(ProcessExit::Exited { code: Some(code), .. }) => JavaState::Exited { code },
            Some(ProcessExit::Exited { code: None, .. } | ProcessExit::Killed) => JavaState::Killed,
            Some(ProcessExit::Stopped { why, at }) => JavaState::Stopped { why, at },
        }
    }
}

impl JavaProcess {
    /// The program with this name, if there is one. Threads are costly, and are left out unless `with_threads` is set.
    pub(super) fn new(run: &Run, journal: &Journal, name: &str, with_threads: bool) -> Option<JavaProcess> {
        let programs = run.lab().programs();
        let clients = &run.lab().experiment().clients;
        let index = clients.iter().position(|client| client.name == name)?;
        let java = programs.inspect_java(index)?;
        let status = programs.lifecycle(index);
        let observer = Observer::new(run.snapshot());

        let time_zero_us = programs.begun().map_or(0, |instant| instant.0);
        let clock_us = time_zero_us.saturating_add_signed(run.position_us());
        let idleness = idleness(run, &observer, index, java.activity, Instant(clock_us));

        let has_ended = status.ending.is_some();
        let has_ended_silently = matches!(status.ending, Some(ProcessExit::Exited { .. } | ProcessExit::Killed))
            && java.output.is_empty()
            && java.earlier_output.iter().all(Vec::is_empty);

        let state = JavaState::of(&status);
        let has_crashed = state == JavaState::Killed || !java.earlier_output.is_empty();
        let crash_line = if has_crashed { last_crash_line(run, index, &state) } else { None };

        Some(JavaProcess {
            files: java.files.to_vec(),
            state,
            will_restart: has_ended && (programs.has_pending_calls(index) || is_started_later(run, journal, index)),
            line: programs.line_of(index).map(|line| line + 1),
            crash_line,
            output: printed_lines(java.output),
            earlier_output: java.earlier_output.into_iter().map(printed_lines).collect(),
            sent: java.activity.sent,
            threads: if with_threads { programs.threads(index) } else { Vec::new() },
            clock_us,
            idle: idleness.reasons,
            waiting_consumers: idleness.waiting_consumers,
            log: java.log.iter().map(|line| ClientLogLine::clone(line)).collect(),
            summary: if has_ended_silently { summary(java.activity, &observer) } else { Vec::new() },
            problems: java.activity.problems(),
            notices: java.activity.notices(),
        })
    }
}

fn printed_lines(output: Vec<(Stream, &str)>) -> Vec<PrintedLine> {
    let printed = |(stream, text): (Stream, &str)| PrintedLine { text: text.into(), is_error: stream == Stream::Error };
    output.into_iter().map(printed).collect()
}

/// Why a program makes no progress.
struct Idleness {
    reasons: Vec<Message>,
    waiting_consumers: Vec<WaitingConsumer>,
}

fn idleness(run: &Run, observer: &Observer<'_>, program: usize, activity: &Activity, now: Instant) -> Idleness {
    let programs = run.lab().programs();
    let mut reasons = Vec::new();

    // A client may be stalled, as a producer without a broker is. One that has ended keeps the reason that it had.
    for client in programs.clients_of(program) {
        let client = ClientRef::Declared(client);
        let reason = observer.last_reason_if_ended(client);
        reasons.extend(reason.or_else(|| observer.why_stalled(client, now)));
    }

    // The program may be busy computing.
    reasons.extend(programs.lifecycle(program).busy_notice);

    // A consumer may have nothing to read.
    let mut waiting_consumers = Vec::new();
    for (client, deserializers) in activity.consumers.iter().cloned() {
        let Some(idle) = observer.why_unexpectedly_idle(ClientRef::Declared(client)) else { continue };
        if !reasons.contains(&idle.why) {
            reasons.push(idle.why);
        }
        if let Some(subscription) = idle.subscription {
            waiting_consumers.push(WaitingConsumer { subscription, deserializers });
        }
    }
    Idleness { reasons, waiting_consumers }
}

/// The line at which a program that has crashed was last killed.
fn last_crash_line(run: &Run, program: usize, state: &JavaState) -> Option<u32> {
    // After "killed, restarted, exited", the crash is not the program's latest end, but the one before.
    let ends_to_skip = match state {
        JavaState::Running | JavaState::Stopping | JavaState::Killed => 0,
        JavaState::Exited { .. } | JavaState::Stopped { .. } => 1,
    };
    run.diagram()
        .line_before_end(program, run.last_event() + 1, ends_to_skip)
}

/// Whether one of the reader's later actions starts the program again.
fn is_started_later(run: &Run, journal: &Journal, program: usize) -> bool {
    let lab = run.lab();
    let later_actions = journal.timed.iter().skip(run.action_count_at_position());
    later_actions.filter_map(started_client).any(|name| {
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
        // A share group has start offsets, which no member commits.
        if group.is_share_group() {
            continue;
        }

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
