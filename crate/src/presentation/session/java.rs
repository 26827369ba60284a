//! What the page shows of a Java program at the position, and the search for the next line at which its debugger stops.
//!
//! A program is identified by the index of its entry among the experiment's clients. It can be started several times in
//! one run, for example after a crash.

use serde::{Deserialize, Serialize};

use super::{Session, SessionError};
use crate::basics::message::{Message, message};
use crate::basics::scrollback::PrintedLine;
use crate::java::{Location, Source, Stream, ThreadState};
use crate::kafka::client::topics;
use crate::presentation::history::accumulated::Sender;
use crate::presentation::history::action::{Entry, UserAction};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::observer::idle::{Idle, Subscription};
use crate::presentation::history::run::{Placement, Run};
use crate::presentation::history::story::Stop;
use crate::protocol::node::Instant;
use crate::simulator::experiment::{ClientCommand, Control};
use crate::simulator::runner::{Activity, ClientLogLine, Deserializers, Ending, Lifecycle};

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct JavaProcess {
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
    /// What the simulator does differently.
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
#[non_exhaustive]
pub enum JavaState {
    Running,
    /// The program is running its shutdown hooks.
    Stopping,
    Exited {
        code: i32,
    },
    Killed,
    /// The program has reached a limit, or something that is not supported.
    Stopped {
        why: Message,
        #[serde(skip_serializing_if = "Option::is_none")]
        at: Option<Location>,
    },
}

impl JavaState {
    pub(super) fn of(lifecycle: &Lifecycle<'_>) -> JavaState {
        match lifecycle.ending.cloned() {
            None if lifecycle.is_interrupted => JavaState::Stopping,
            None => JavaState::Running,
            Some(Ending::Exited { code: Some(code), .. }) => JavaState::Exited { code },
            Some(Ending::Exited { code: None, .. } | Ending::Killed) => JavaState::Killed,
            Some(Ending::Stopped { why, at }) => JavaState::Stopped { why, at },
        }
    }
}

/// A search for the nearest stop of a program among the computed events.
#[derive(Debug, Clone, Default, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct StopQuery {
    pub program: String,
    pub is_backward: bool,
    /// The lines at which to stop. Without them, every line and the program's end are stops.
    #[serde(default)]
    pub breakpoints: Option<Vec<Location>>,
    /// Where to search from, in place of the position.
    #[serde(default)]
    pub event: Option<u64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct FoundStop {
    pub event: u64,
    pub us: i64,
}

impl Session {
    /// Schedules the generation of code for a program that an action is about to start.
    #[cfg(target_arch = "wasm32")]
    pub(crate) fn schedule_code(&self, action: &UserAction) -> Result<(), SessionError> {
        if let UserAction::Control(Control::RunJava { name, files }) = action {
            crate::simulator::experiment::java::schedule_generation(
                files,
                &self.run()?.lab().experiment().java_config(name),
            );
        }
        Ok(())
    }

    /// The program with this name at the position, if there is one. Threads are costly, and are left out unless
    /// `with_threads` is set.
    pub fn java_process(&self, name: &str, with_threads: bool) -> Result<Option<JavaProcess>, SessionError> {
        let run = self.run()?;
        let programs = run.lab().programs();
        let clients = &run.lab().experiment().clients;
        let Some(index) = clients.iter().position(|client| client.name == name) else { return Ok(None) };
        let Some(java) = programs.inspect(index) else { return Ok(None) };

        let lifecycle = programs.lifecycle(index);
        let observer = Observer::new(run.snapshot());
        let printed = |(stream, text): (_, &str)| PrintedLine { text: text.into(), is_error: stream == Stream::Error };
        let start_us = programs.begun().map_or(0, |begun| begun.0);
        let clock_us = start_us.saturating_add_signed(run.at());

        let Idleness { reasons, waiting_consumers } = idleness(run, &observer, index, java.activity, Instant(clock_us));

        let has_ended = lifecycle.ending.is_some();
        let is_silent = matches!(lifecycle.ending, Some(Ending::Exited { .. } | Ending::Killed))
            && java.output.is_empty()
            && java.earlier_output.iter().all(Vec::is_empty);
        let state = JavaState::of(&lifecycle);
        let crash_line = crash_line(run, index, &lifecycle, !java.earlier_output.is_empty());

        Ok(Some(JavaProcess {
            crash_line,
            will_restart: has_ended && (programs.is_scripted(index) || self.is_started_later(run, index)),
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
        }))
    }

    /// Whether an action after the position starts the program with this index again.
    fn is_started_later(&self, run: &Run, program: usize) -> bool {
        let lab = run.lab();
        let mut later = self.journal().timed.iter().skip(run.actions_taken());
        later.any(|placement| {
            let Some(name) = started_client(placement) else { return false };
            let mut clients = lab.programs().clients_of(program);
            clients.any(|client| lab.experiment().clients[client].name == name)
        })
    }

    /// The settings of a client that a Java program has created, at the position or else later in the run.
    #[cfg(target_arch = "wasm32")]
    pub(crate) fn created_config(&self, client: &str) -> Option<Vec<(String, String)>> {
        let run = self.run().ok()?;
        for lab in [run.lab(), run.frontier()] {
            let clients = &lab.experiment().clients;
            if let Some(index) = clients.iter().position(|known| known.name == client)
                && lab.programs().has_been_created(index)
            {
                return Some(lab.config_of(&clients[index]).into_iter().collect());
            }
        }
        None
    }

    /// A program at the position as files that javac accepts, with its client's settings.
    pub fn jvm_files(&self, name: &str) -> Vec<Source> {
        self.replay.experiment().jvm_files(name).unwrap_or_default()
    }

    /// The files of [`Session::jvm_files`] for another text of the program, which need not have run. There are none if
    /// that text does not compile.
    #[cfg(target_arch = "wasm32")]
    pub(crate) fn edited_jvm_files(&self, name: &str, text: &str) -> Vec<Source> {
        let mut experiment = self.variant().experiment.clone();
        if experiment.replace_java(name, text).is_err() {
            return Vec::new();
        }
        experiment.jvm_files(name).unwrap_or_default()
    }

    /// The nearest event before or after the position in which the program enters a line at which to stop, or ends.
    pub fn find_stop(&self, query: &StopQuery) -> Result<Option<FoundStop>, SessionError> {
        let run = self.run()?;
        let client = run
            .frontier()
            .experiment()
            .clients
            .iter()
            .position(|client| client.name == query.program);

        let is_wanted = |stop: &&Stop| {
            let is_breakpoint = |lines: &Vec<Location>| stop.at.is_some_and(|at| lines.contains(&at));
            Some(stop.client) == client && query.breakpoints.as_ref().is_none_or(is_breakpoint)
        };

        let stops = &run.story().stops;
        let from = query.event.unwrap_or(run.last_event());
        let found = if query.is_backward {
            let earlier = &stops[..stops.partition_point(|stop| stop.event < from)];
            earlier.iter().rfind(is_wanted)
        } else {
            let later = &stops[stops.partition_point(|stop| stop.event <= from)..];
            later.iter().find(is_wanted)
        };
        Ok(found.map(|stop| FoundStop { event: stop.event, us: run.at_event(stop.event) }))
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
        let sender = Sender::Client(client);
        reasons.extend(
            observer
                .why_before_end(sender)
                .or_else(|| observer.why_stalled(sender, now)),
        );
    }
    reasons.extend(programs.lifecycle(program).busy_notice);

    let mut waiting_consumers = Vec::new();
    for (client, deserializers) in activity.consumers.iter().cloned() {
        let Some(Idle { why, reads }) = observer.why_idle(Sender::Client(client)) else { continue };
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
fn crash_line(run: &Run, program: usize, lifecycle: &Lifecycle<'_>, has_crashed_before: bool) -> Option<u32> {
    let is_killed = JavaState::of(lifecycle) == JavaState::Killed;
    if !is_killed && !has_crashed_before {
        return None;
    }

    // If the current start has ended in another way, the crash is the end before that one.
    let has_other_end = !is_killed && lifecycle.ending.is_some();
    let skipped_ends = if has_other_end { 1 } else { 0 };
    run.story()
        .line_before_end(program, run.last_event() + 1, skipped_ends)
}

/// The name of the client that an action starts or restarts.
fn started_client(placement: &Placement) -> Option<&str> {
    let Placement::Named(Entry { action: UserAction::Control(control), .. }) = placement else { return None };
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
