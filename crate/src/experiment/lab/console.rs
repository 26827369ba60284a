//! The console's shell.

use super::Lab;
use super::terminal::TerminalLineKind;
use crate::experiment::Signal;
use crate::node::{CallId, EventId, Reply};
use crate::sim::{Change, ProcessId};

impl Lab {
    pub(super) fn enter_line(&mut self, id: usize, line: String, _: EventId) {
        self.terminals[id].push(TerminalLineKind::Command, line);
        self.terminals[id].print(TerminalLineKind::Stderr, "This build has no commands yet.");
    }

    pub(super) fn signal(&mut self, _: usize, _: Signal, _: EventId) {}

    pub(super) fn follow_tools(&mut self, _: EventId, _: &[(ProcessId, CallId, Reply)], _: Option<Change>) {}

    pub(crate) fn complete(&self, _: &str) -> Vec<String> {
        Vec::new()
    }
}
