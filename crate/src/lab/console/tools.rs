//! Starts one of Kafka's tools in a terminal, with its files and its input.

use super::commands::Call;
use super::job::Shell;
use super::outcome::{CommandResult, Outcome};
use super::{Arguments, Check, ConsoleEventKind, Process};
use crate::basics::message::message;
use crate::basics::pasted::with_line_feeds;
use crate::basics::sh::Repair;
use crate::kafka::tools::command_line::ContainerInput;
use crate::kafka::tools::{Environment, STDIN, ToolKind, is_inline_json};
use crate::protocol::node::ConsoleInput;

impl Shell<'_> {
    pub(crate) fn start_tool(&mut self, call: &Call<'_>, kind: ToolKind) -> CommandResult {
        let arguments = Arguments::new(call.args);
        self.check_tool_limits(kind, &arguments)?;
        self.note_repairs(call, kind, &arguments);
        if self.console.dry_line.is_some() {
            return self.list_tool(call, kind);
        }

        let (environment, mut outcome) = self.environment(kind, call.args, call.input)?;
        // Without arguments, the tool only prints its usage.
        if call.args.is_empty() {
            outcome.limit = Some(message!("console-only-usage", name = call.name));
        }

        self.start_process(Process::tool(kind, call.args.to_vec(), environment));
        self.job.has_started_tool = true;
        self.job.reads_terminal = call.input.is_none() && kind.reads_input(call.args);
        self.record(ConsoleEventKind::Started { kind, args: call.args.to_vec(), source: call.source.to_owned() });

        if let Some(text) = call.input {
            // The console producer treats a carriage return as a line break. For kcat, it is part of the record.
            let text = if kind == ToolKind::ConsoleProducer { &with_line_feeds(text) } else { text };
            self.console.give_lines(self.cluster, call.terminal, text, call.event);
            self.give_input(ConsoleInput::EndOfInput);
        }
        Ok(outcome)
    }

    /// Records the mistakes that the console tolerates, but that would make the command fail in a real terminal.
    fn note_repairs(&mut self, call: &Call<'_>, kind: ToolKind, arguments: &Arguments) {
        let has_inline_json = arguments
            .flags()
            .any(|flag| flag.name.ends_with("json-file") && flag.value.is_some_and(is_inline_json));
        if has_inline_json {
            self.line_outcome().add_repair(Repair::InlineJson);
        }

        if call.unset_variable.is_some() {
            self.line_outcome().add_repair(Repair::UnsetVariable);
        }

        match call.container_input {
            ContainerInput::Closed if kind.reads_input(call.args) => {
                self.line_outcome().add_repair(Repair::ContainerWithoutInput);
            }
            ContainerInput::OnlyFromTerminal if call.input.is_some() => {
                self.line_outcome().add_repair(Repair::ContainerNeedsTerminal);
            }
            _ => {}
        }
    }

    /// A tool's environment, with the files that its arguments name. The outcome has the hints about those files, and a
    /// limit if one of them is missing.
    pub(crate) fn environment(
        &self,
        kind: ToolKind,
        args: &[String],
        input: Option<&str>,
    ) -> Check<(Environment, Outcome)> {
        // `Process::boot` replaces this seed with the one that the simulator gives the tool's process.
        let seed = 0;
        let mut environment = Environment::new(seed);
        let mut outcome = Outcome::default();
        environment.bootstrap = Some(self.cluster.experiment().simulated_bootstrap());
        environment.is_simulated = true;

        let files = &self.console.files;
        for (file_kind, path) in kind.files(args) {
            let text =
                if path == STDIN { input.map(str::to_owned) } else { files.text_of(self.cluster, &path, &mut outcome) };
            match text {
                Some(text) => environment.add_file(file_kind, path, &text)?,
                None if path.starts_with("/dev/") || is_inline_json(&path) => {}
                None => outcome.limit = files.missing_file_limit(&path),
            }
        }
        Ok((environment, outcome))
    }

    pub(crate) fn start_process(&mut self, process: Process) {
        self.job.has_process = true;
        self.console.terminals[self.terminal].start(self.cluster, self.terminal, process, self.event);
    }

    pub(crate) fn give_input(&mut self, input: ConsoleInput) {
        self.console.terminals[self.terminal].give_input(self.cluster, input, self.event);
    }

    pub(crate) fn record(&mut self, kind: ConsoleEventKind) {
        self.console
            .history
            .record(self.cluster.elapsed(), self.terminal, kind);
    }

    /// Applies the simulator's limit on partitions to `kafka-topics`.
    fn check_tool_limits(&self, kind: ToolKind, arguments: &Arguments) -> Check {
        if kind != ToolKind::Topics {
            return Ok(());
        }

        // The tool accepts any unambiguous prefix of a flag, so the limit must recognize those too. The second
        // argument of `abbreviated` is the length of the shortest prefix that counts.
        let assigned = arguments
            .abbreviated("replica-assignment", "repl".len())
            .map(|assignment| assignment.split(',').count() as i64);
        let counted = arguments
            .abbreviated("partitions", "p".len())
            .and_then(|count| count.parse().ok());
        // Either flag gives the topic's total number of partitions. Only those that it does not have yet are new.
        let Some(wanted) = assigned.max(counted) else { return Ok(()) };

        let existing = arguments
            .value("topic")
            .and_then(|topic| self.cluster.partition_count(topic))
            .unwrap_or(0);
        self.cluster
            .check_more_partitions(wanted.saturating_sub(existing.into()).max(0))
    }
}
