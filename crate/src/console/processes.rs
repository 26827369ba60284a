//! A terminal's process: a tool, or a pause.

use bytes::Bytes;

use super::commands::Call;
use super::outcome::{Done, Outcome};
use super::{Arguments, ConsoleEventKind};
use crate::experiment::Member;
use crate::lab::Lab;
use crate::lab::checks::Check;
use crate::node::{CallId, Command, ConsoleInput, Duration, EventId};
use crate::pasted::with_line_feeds;
use crate::sim::{Fault, ProcessSpec, ProcessState};
use crate::tools::{Environment, STDIN, ToolKind};

impl Lab {
    /// `kafka-storage format` would act on a node's disk, which the simulator has formatted.
    pub(super) fn runs_as_tool(&self, call: &Call<'_>, kind: ToolKind) -> bool {
        kind != ToolKind::Storage || !call.args.iter().any(|arg| arg == "format")
    }

    pub(super) fn start_tool(&mut self, call: &Call<'_>, kind: ToolKind, source: &str) -> Done {
        self.check_tool_limits(kind, &Arguments::new(call.args))?;
        let (mut environment, mut outcome) = (Environment::new(0), Outcome::default());
        environment.bootstrap = Some(self.experiment().simulated_bootstrap());
        environment.is_simulated = true;
        for (file_kind, path) in kind.files(call.args) {
            let text = if path == STDIN { call.input.map(str::to_owned) } else { self.text_of(&path, &mut outcome) };
            if let Some(text) = text {
                environment.add_file(file_kind, path, &text)?;
            }
        }
        self.start_process(call.terminal, Member::tool(kind, call.args.to_vec(), environment), call.event);
        self.record(
            call.terminal,
            ConsoleEventKind::Started { kind, args: call.args.to_vec(), source: source.to_owned() },
        );
        if let Some(text) = call.input {
            // For kcat, a CR is part of the record.
            let text = if kind == ToolKind::ConsoleProducer { &with_line_feeds(text) } else { text };
            self.give_lines(call.terminal, text, call.event);
            self.give_input(call.terminal, ConsoleInput::EndOfInput, call.event);
        }
        Ok(outcome)
    }

    pub(super) fn start_process(&mut self, id: usize, member: Member, event: EventId) {
        let process = match self.terminals[id].process {
            Some(process) => {
                self.world.replace_machine(process, member);
                process
            }
            None => self.add_process(ProcessSpec::named(&format!("terminal-{id}")), member, Some(event)),
        };
        self.inject(Fault::Start { process, boot: Duration::ZERO }, event);
        let terminal = &mut self.terminals[id];
        (terminal.process, terminal.early_input) = (Some(process), Some(Vec::new()));
    }

    /// The limit on partitions also holds for `kafka-topics`.
    fn check_tool_limits(&self, kind: ToolKind, arguments: &Arguments) -> Check {
        let assigned =
            arguments.abbreviated("replica-assignment", 4).map(|assignment| assignment.split(',').count() as i64);
        let wanted = assigned.max(arguments.abbreviated("partitions", 1).and_then(|count| count.parse().ok()));
        let (ToolKind::Topics, Some(wanted)) = (kind, wanted) else { return Ok(()) };
        let existing = arguments.value("topic").and_then(|topic| self.partition_count(topic)).unwrap_or(0);
        self.check_more_partitions(wanted.saturating_sub(existing.into()).max(0))
    }

    pub(super) fn give_lines(&mut self, id: usize, text: &str, event: EventId) {
        self.record(id, ConsoleEventKind::Input(text.to_owned()));
        for line in text.lines() {
            self.give_input(id, ConsoleInput::Line(Bytes::copy_from_slice(line.as_bytes())), event);
        }
    }

    pub(super) fn give_input(&mut self, id: usize, input: ConsoleInput, event: EventId) {
        let terminal = &mut self.terminals[id];
        match (&mut terminal.early_input, terminal.process) {
            (Some(early), _) => early.push(input),
            (None, Some(process)) if self.world.state(process) != ProcessState::Down => {
                self.world.command(
                    self.world.now(),
                    process,
                    CallId::NONE,
                    Command::Console(input),
                    Some(event.into()),
                );
            }
            _ => {}
        }
    }
}
