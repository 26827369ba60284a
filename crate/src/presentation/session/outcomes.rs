//! The outcomes of command lines and Java programs at the position, without their output. The page uses them to decide
//! when a code block of a chapter has finished, and whether it has succeeded.

use serde::Serialize;

use super::{JavaState, Session, SessionError};
use crate::basics::message::{Message, ids};
use crate::basics::scrollback::ScrolledLines;
use crate::lab::console::LineOutcome;

/// What a Java program has done since its last start.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ProgramOutcome {
    state: JavaState,
    /// Whether the program has stopped at something that the interpreter lacks.
    is_unsupported: bool,
    /// How many sends the program has begun.
    sends: u64,
    /// How many of the sends have succeeded.
    sent: u64,
    /// How many records the program has received, or `None` before its first poll has returned.
    #[serde(skip_serializing_if = "Option::is_none")]
    received: Option<u64>,
    /// The size of the program's standard output.
    printed_bytes: usize,
    has_consumer: bool,
    /// Whether a consumer has needed its partitions sooner than a Kafka with default settings assigns them.
    relies_on_early_assignment: bool,
    /// The groups of the program's consumers.
    groups: Vec<String>,
    /// The exceptions that the program has printed, or that have ended a task. It may have handled them.
    exceptions: Vec<String>,
    /// What has gone wrong, whatever its exit status.
    problems: Vec<Message>,
    /// What the simulator does differently.
    notices: Vec<Message>,
}

impl Session {
    pub fn line_outcome(&self, terminal: usize) -> Result<LineOutcome, SessionError> {
        Ok(self.run()?.lab().line_outcome(terminal))
    }

    /// The outcome of the program with this name, if there is one at the position.
    pub fn program_outcome(&self, name: &str) -> Result<Option<ProgramOutcome>, SessionError> {
        let lab = self.run()?.lab();
        let clients = &lab.experiment().clients;
        let Some(index) = clients.iter().position(|client| client.name == name) else { return Ok(None) };
        let Some(java) = lab.programs().inspect(index) else { return Ok(None) };
        let activity = java.activity;

        let group_of = |client: usize| lab.config_of(clients.get(client)?).remove("group.id");
        let state = JavaState::of(&lab.programs().lifecycle(index));
        Ok(Some(ProgramOutcome {
            is_unsupported: matches!(&state, JavaState::Stopped { why, .. } if why.has_any(ids!["java-unsupported"])),
            state,
            sends: activity.sends,
            sent: activity.sent,
            received: activity.received,
            printed_bytes: activity.printed_bytes,
            has_consumer: !activity.consumers.is_empty(),
            relies_on_early_assignment: activity.relies_on_early_assignment(),
            groups: activity
                .consumers
                .iter()
                .filter_map(|(client, _)| group_of(*client))
                .collect(),
            exceptions: activity.exceptions.clone(),
            problems: activity.problems(),
            notices: activity.notices(),
        }))
    }

    pub fn terminal_scrollback(&self, terminal: usize) -> Result<ScrolledLines, SessionError> {
        Ok(self.run()?.lab().console().scrolled_lines(terminal))
    }

    pub fn program_scrollback(&self, name: &str) -> Result<ScrolledLines, SessionError> {
        let lab = self.run()?.lab();
        let index = lab.experiment().clients.iter().position(|client| client.name == name);
        let java = index.and_then(|index| lab.programs().inspect(index));
        Ok(java.map(|java| java.scrollback.lines()).unwrap_or_default())
    }

    /// Whether a terminal's next line would fail while this group has members.
    pub fn needs_idle_group(&self, terminal: usize, line: &str, group: &str) -> Result<bool, SessionError> {
        Ok(self.run()?.lab().console().needs_idle_group(terminal, line, group))
    }

    pub fn has_room_for_client(&self) -> Result<bool, SessionError> {
        Ok(self.run()?.lab().has_room_for_client())
    }

    pub fn has_members(&self, group: &str) -> Result<bool, SessionError> {
        Ok(self.run()?.lab().has_members(group))
    }

    /// Whether each program has ended or reached its endless loop.
    pub fn have_programs_ended(&self) -> Result<bool, SessionError> {
        Ok(self.run()?.lab().programs().ended())
    }
}
