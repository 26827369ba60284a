//! A terminal of the console: the lines that it shows, its current job, and its process. This is part of a run's state,
//! so keyframes contain it.

use std::collections::VecDeque;
use std::sync::Arc;

use serde::Serialize;

use super::limits::{says_file_guessed, says_left_out};
use super::{ClusterAccess, Job, LineOutcome, Process, Trial};
use crate::basics::message::{Language, Message};
use crate::basics::scrollback::Scrollback;
use crate::kafka::tools::Tool;
use crate::protocol::node::{ConsoleInput, EventId};
use crate::simulator::sim::ProcessId;

/// How many lines a terminal shows. Older ones go to its scrollback.
pub(super) const LINES_MAX: usize = 1_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum TerminalLineKind {
    /// Typed at the shell's prompt.
    Command,
    /// Typed into a running tool, or the continuation of a command.
    Input,
    Stdout,
    Stderr,
    /// The console's own remark.
    Hint,
    /// A command line that the reader may want to run next.
    Offer,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct TerminalLine {
    pub kind: TerminalLineKind,
    /// The line without the prompt and the line break.
    pub text: String,
    /// The text in each language, if it is our own.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) message: Option<Message>,
    /// The terminal shows a key here, and no command has printed it.
    #[serde(rename = "isEcho", default, skip_serializing_if = "std::ops::Not::not")]
    is_echo: bool,
}

/// What a terminal does with the next line.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum TerminalState {
    /// The next line begins a command.
    Ready,
    /// The next line continues an incomplete command.
    Continuing,
    /// The next line is a record for the running producer.
    Producing,
    /// A command is running, and is not waiting for a line.
    Busy,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct TerminalView {
    /// Whether a tool is running.
    pub running: bool,
    state: TerminalState,
    /// `$ ` at the shell, `> ` in a continued command, and the tool's own while one is running.
    pub prompt: String,
    pub lines: Vec<TerminalLine>,
    /// The file that `vi` has opened. The next line or signal closes it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub editing: Option<EditedFile>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct EditedFile {
    pub path: String,
    /// The path as a command line spells it.
    pub word: String,
    pub text: String,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Terminal {
    /// The terminal's simulator process. Every tool that the terminal starts reuses this ID.
    process: Option<ProcessId>,
    pub job: Option<Job>,
    /// The exit code of the last command.
    pub status: i32,
    /// The outcome of the latest line, without the tool that is running.
    pub outcome: LineOutcome,
    /// The input that has arrived before the tool has booted. It is `None` from the boot on.
    early_input: Option<Vec<ConsoleInput>>,
    /// The lines that run when the job has ended.
    pub typed_ahead: VecDeque<String>,
    /// The lines of a command that is not complete yet.
    pub continued: String,
    pub editing: Option<EditedFile>,
    /// The node of `docker exec -it NAME bash`.
    pub container: Option<i32>,
    /// The state of a trial run of a correction (see `trial`). Only the copy of the console that runs it has one.
    pub trial: Option<Trial>,
    /// The visible lines, which keyframes share.
    lines: Arc<VecDeque<Arc<TerminalLine>>>,
    pub scrollback: Scrollback,
    /// Whether the last line has no line break yet.
    is_line_open: bool,
}

impl Terminal {
    pub(crate) fn push(&mut self, kind: TerminalLineKind, text: String) {
        self.push_line(TerminalLine { kind, text, message: None, is_echo: false });
    }

    pub(crate) fn echo_interrupt(&mut self) {
        self.push_line(TerminalLine {
            kind: TerminalLineKind::Stdout,
            text: "^C".into(),
            message: None,
            is_echo: true,
        });
    }

    fn push_line(&mut self, line: TerminalLine) {
        // A full terminal drops its oldest line. Only the output of commands is kept in the scrollback.
        let lines = Arc::make_mut(&mut self.lines);
        if lines.len() == LINES_MAX
            && let Some(oldest) = lines.pop_front()
        {
            let is_stderr = oldest.kind == TerminalLineKind::Stderr;
            let is_output = is_stderr || oldest.kind == TerminalLineKind::Stdout;
            if is_output && !oldest.is_echo {
                self.scrollback.push(&oldest.text, is_stderr);
            }
        }

        lines.push_back(Arc::new(line));
        self.is_line_open = false;
    }

    /// Appends output, which may end in the middle of a line.
    pub(crate) fn write(&mut self, kind: TerminalLineKind, output: &str) {
        for piece in output.split_inclusive('\n') {
            let text = piece.strip_suffix('\n').unwrap_or(piece);
            match Arc::make_mut(&mut self.lines).back_mut() {
                Some(last) if self.is_line_open && last.kind == kind => Arc::make_mut(last).text += text,
                _ => self.push(kind, text.to_owned()),
            }
            self.is_line_open = !piece.ends_with('\n');
        }
    }

    pub(crate) fn hint(&mut self, message: &Message) {
        if says_left_out(message) {
            self.outcome.left_out.get_or_insert_with(|| message.clone());
        }
        self.outcome.has_guessed_file |= says_file_guessed(message);
        self.push_translated(TerminalLineKind::Hint, &message.to_string(), message);
    }

    /// Appends standard error. If the text is our own, `message` has it in each language.
    pub(crate) fn write_error(&mut self, output: &str, message: Option<&Message>) {
        let kind = TerminalLineKind::Stderr;
        let continues_line = self.is_line_open && self.lines.back().is_some_and(|last| last.kind == kind);
        match message {
            Some(message) if !continues_line => self.push_translated(kind, output, message),
            _ => self.write(kind, output),
        }
    }

    /// Appends a message line by line. It has equally many lines in each language.
    fn push_translated(&mut self, kind: TerminalLineKind, english: &str, message: &Message) {
        let chinese = message.text(Language::Chinese);
        let mut chinese = chinese.lines();
        for text in english.lines() {
            let message = Message::translated(text.to_owned(), chinese.next().unwrap_or(text).to_owned());
            self.push_line(TerminalLine { kind, text: text.to_owned(), message: Some(message), is_echo: false });
        }
    }

    pub(crate) fn clear(&mut self) {
        self.lines = Arc::default();
        self.scrollback = Scrollback::default();
        self.is_line_open = false;
    }

    pub(crate) fn process(&self) -> Option<ProcessId> {
        self.process
    }

    /// The tool that is running, or that ran last.
    pub(crate) fn tool<'a>(&self, cluster: &'a dyn ClusterAccess) -> Option<&'a Tool> {
        cluster.tool(self.process?)
    }

    pub(crate) fn start(&mut self, cluster: &mut dyn ClusterAccess, id: usize, process: Process, event: EventId) {
        self.process = Some(cluster.start(id, self.process, process, event));
        self.early_input = Some(Vec::new());
    }

    pub(crate) fn on_booted(&mut self, cluster: &mut dyn ClusterAccess, event: EventId) {
        for input in self.early_input.take().unwrap_or_default() {
            self.give_input(cluster, input, event);
        }
    }

    pub(crate) fn give_input(&mut self, cluster: &mut dyn ClusterAccess, input: ConsoleInput, event: EventId) {
        match (&mut self.early_input, self.process) {
            (Some(early), _) => early.push(input),
            (None, Some(process)) => cluster.give_input(process, input, event),
            (None, None) => {}
        }
    }

    fn state_and_prompt(&self, cluster: &dyn ClusterAccess) -> (TerminalState, &'static str) {
        let tool_prompt = self.tool(cluster).map_or("", Tool::prompt);
        match &self.job {
            Some(job) if job.reads_terminal && !tool_prompt.is_empty() => (TerminalState::Producing, tool_prompt),
            Some(_) => (TerminalState::Busy, ""),
            None if self.continued.is_empty() => (TerminalState::Ready, "$ "),
            None => (TerminalState::Continuing, "> "),
        }
    }

    pub(crate) fn line_outcome(&self, cluster: &dyn ClusterAccess) -> LineOutcome {
        let (state, _) = self.state_and_prompt(cluster);
        let mut outcome = self.outcome.clone();
        outcome.is_busy = state == TerminalState::Busy;

        if let Some(job) = &self.job
            && let Some(tool) = self.tool(cluster)
        {
            outcome.add_tool(&job.pipeline.current.source, tool.activity());
            outcome.consumer = tool.running_consumer();
        }
        // On a cluster with Kafka's delay, such a consumer has joined a group that had members already.
        outcome.relies_on_early_assignment &= cluster.experiment().shortens_first_rebalance();
        outcome
    }

    pub(crate) fn view(&self, cluster: &dyn ClusterAccess) -> TerminalView {
        let (state, prompt) = self.state_and_prompt(cluster);
        TerminalView {
            running: self.job.is_some(),
            state,
            prompt: prompt.to_owned(),
            lines: self.lines.iter().map(|line| TerminalLine::clone(line)).collect(),
            editing: self.editing.clone(),
        }
    }
}
