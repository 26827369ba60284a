//! A Java program at the position, and the lines at which stepping through it stops.

use serde::{Deserialize, Serialize};

use super::{Session, SessionError};
use crate::client::topics;
use crate::experiment::{ClientCommand, Control};
use crate::history::accumulated::Sender;
use crate::history::action::{Entry, UserAction};
use crate::history::observer::Observer;
use crate::history::observer::idle::{Idle, Subscription};
use crate::history::run::Placement;
use crate::history::story::Stop;
use crate::java::{Location, Source, Stream, ThreadState};
use crate::message::{Message, message};
use crate::node::Instant;
use crate::runner::{Activity, ClientLogLine, Deserializers, Ending, Lifecycle};
use crate::scrollback::PrintedLine;

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct JavaProcess {
    pub files: Vec<Source>,
    pub state: JavaState,
    /// It has ended, and a fault or a later action starts it again.
    will_restart: bool,
    /// The line of the first file that it entered last, from 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub line: Option<u32>,
    /// The line of the first file at which it was killed, also after a restart.
    #[serde(skip_serializing_if = "Option::is_none")]
    crash_line: Option<u32>,
    /// Since its last start. Older lines are dropped.
    pub output: Vec<PrintedLine>,
    /// That of each run which crashed right before.
    earlier_output: Vec<Vec<PrintedLine>>,
    /// How many sends have succeeded since its last start.
    pub sent: u64,
    threads: Vec<ThreadState>,
    /// The position on the clock of the threads' timeouts.
    pub clock_us: u64,
    /// Why its consumers have nothing to read or its producers cannot send, or that it is only computing.
    pub idle: Vec<Message>,
    waiting_consumers: Vec<WaitingConsumer>,
    /// The newest lines that its clients have logged.
    log: Vec<ClientLogLine>,
    /// What it has done, if it has ended without printing anything.
    summary: Vec<Message>,
    /// What has gone wrong, whatever its exit status.
    problems: Vec<Message>,
    /// What the simulator does differently.
    notices: Vec<Message>,
}

/// A consumer that has received nothing, and would receive new records.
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
    /// It is running its shutdown hooks.
    Stopping,
    Exited {
        code: i32,
    },
    Killed,
    /// It has reached a limit, or something that is not supported.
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

/// The nearest stop of a program among the computed events.
#[derive(Debug, Clone, Default, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct StopQuery {
    pub program: String,
    pub is_backward: bool,
    /// Without them, every line and the program's end.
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

#[doc(hidden)]
impl Session {
    /// For a program that an action is about to start.
    #[cfg(target_arch = "wasm32")]
    pub(crate) fn schedule_code(&self, action: &UserAction) -> Result<(), SessionError> {
        if let UserAction::Control(Control::RunJava { name, files }) = action {
            crate::experiment::java::schedule_generation(files, &self.run()?.lab().experiment().java_config(name));
        }
        Ok(())
    }

    /// `None` if there is no such program at the position. Threads are costly, and are left out unless asked for.
    pub fn java_process(&self, name: &str, with_threads: bool) -> Result<Option<JavaProcess>, SessionError> {
        let run = self.run()?;
        let programs = run.lab().programs();
        let clients = &run.lab().experiment().clients;
        let Some(index) = clients.iter().position(|client| client.name == name) else { return Ok(None) };
        let Some(java) = programs.inspect(index, with_threads) else { return Ok(None) };
        let lifecycle = programs.lifecycle(index);
        let observer = Observer::new(run.snapshot());
        let own = programs.clients_of(index);
        let printed = |(stream, text): (_, &str)| PrintedLine { text: text.into(), is_error: stream == Stream::Error };
        let starts_it = |placement: &Placement| {
            let Placement::Named(Entry { action: UserAction::Control(control), .. }) = placement else { return false };
            match control {
                Control::Client { name, command: ClientCommand::Restart } | Control::RunJava { name, .. } => {
                    own.clone().any(|client| clients[client].name == *name)
                }
                _ => false,
            }
        };
        let mut later = self.journal().timed.iter().skip(run.actions_taken());
        let clock_us = programs
            .begun()
            .map_or(0, |begun| begun.0)
            .saturating_add_signed(run.at());
        let stalls = own
            .clone()
            .filter_map(|client| observer.why_stalled(Sender::Client(client), Instant(clock_us)));
        let mut idle = Vec::from_iter(stalls.chain(lifecycle.busy_notice.clone()));
        let mut waiting_consumers = Vec::new();
        for (client, deserializers) in java.activity.consumers.iter().cloned() {
            let Some(Idle { why, reads }) = observer.why_idle(Sender::Client(client)) else { continue };
            idle.extend((!idle.contains(&why)).then_some(why));
            waiting_consumers.extend(reads.map(|subscription| WaitingConsumer { subscription, deserializers }));
        }
        let is_silent = matches!(lifecycle.ending, Some(Ending::Exited { .. } | Ending::Killed))
            && java.output.is_empty()
            && java.earlier_output.iter().all(Vec::is_empty);
        let state = JavaState::of(&lifecycle);
        let has_crashed = state == JavaState::Killed || !java.earlier_output.is_empty();
        let later_ends = usize::from(lifecycle.ending.is_some() && state != JavaState::Killed);
        Ok(Some(JavaProcess {
            crash_line: has_crashed
                .then(|| run.story().line_before_end(index, run.last_event() + 1, later_ends))
                .flatten(),
            will_restart: lifecycle.ending.is_some() && (programs.is_scripted(index) || later.any(starts_it)),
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
            threads: java.threads,
            clock_us,
            idle,
            waiting_consumers,
            log: java.log.iter().map(|line| ClientLogLine::clone(line)).collect(),
            summary: if is_silent { summary(java.activity, &observer) } else { Vec::new() },
            problems: java.activity.problems(),
            notices: java.activity.notices(),
        }))
    }

    /// The settings of a client that a Java program has created, at the position or else later in the run.
    #[cfg(target_arch = "wasm32")]
    pub(crate) fn created_config(&self, client: &str) -> Option<Vec<(String, String)>> {
        let run = self.run().ok()?;
        [run.lab(), run.frontier()].into_iter().find_map(|lab| {
            let (index, client) = lab
                .experiment()
                .clients
                .iter()
                .enumerate()
                .find(|(_, it)| it.name == client)?;
            lab.programs()
                .has_been_created(index)
                .then(|| lab.config_of(client).into_iter().collect())
        })
    }

    /// A program at the position as files that javac accepts, with its client's settings.
    pub fn jvm_files(&self, name: &str) -> Vec<Source> {
        self.replay.experiment().jvm_files(name).unwrap_or_default()
    }

    /// The same with another text, which need not have run. Empty if that does not compile.
    #[cfg(target_arch = "wasm32")]
    pub(crate) fn edited_jvm_files(&self, name: &str, text: &str) -> Vec<Source> {
        let mut experiment = self.variant().experiment.clone();
        experiment
            .replace_java(name, text)
            .ok()
            .and_then(|_| experiment.jvm_files(name))
            .unwrap_or_default()
    }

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
        let found = match query.is_backward {
            true => stops[..stops.partition_point(|stop| stop.event < from)]
                .iter()
                .rfind(is_wanted),
            false => stops[stops.partition_point(|stop| stop.event <= from)..]
                .iter()
                .find(is_wanted),
        };
        Ok(found.map(|stop| FoundStop { event: stop.event, us: run.at_event(stop.event) }))
    }
}

/// Commits are read from the coordinator, because a program does not see the automatic ones.
fn summary(activity: &Activity, observer: &Observer<'_>) -> Vec<Message> {
    let mut lines = activity.summary();
    for group in activity
        .consumers
        .iter()
        .filter_map(|(client, _)| observer.group_of(*client))
    {
        let committed = group
            .offsets
            .iter()
            .filter_map(|it| Some((topics::display(&it.partition), it.committed?)));
        let offsets: Vec<_> = committed
            .map(|(name, offset)| Message::verbatim(format!("`{name}@{offset}`")))
            .collect();
        let line = match offsets.is_empty() {
            true => message!("activity-no-commit", group = group.id),
            false => message!("activity-committed", group = group.id, offsets = Message::list(offsets)),
        };
        lines.extend((!lines.contains(&line)).then_some(line));
    }
    lines
}
