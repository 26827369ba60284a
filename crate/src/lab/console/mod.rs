//! The page's console: terminals, their jobs, text files, and corrections of commands that fail.
//!
//! In: typed lines, signals, and the events of the terminals' processes. Out: what each terminal shows, and calls of a
//! [`ClusterAccess`], which is all that the console knows of the simulation.
//!
//! A line is parsed by `crate::basics::sh`, and runs as a `job`. Each of its `pipeline`s consists of `stage`s, and each stage
//! is one of the `commands`. A parameter `id` is the index of a terminal.
//!
//! When a command fails, the console prints *hints*, which explain why, and *offers*, which are command lines that the
//! reader can run with a click. An offer that corrects the command is first run in a copy of the console and the
//! cluster, which is its *trial*. A *limit* is a message which says that the console does not support something.

mod absent;
mod arguments;
mod cluster;
mod commands;
mod completion;
mod container;
mod corrections;
#[cfg_attr(not(target_arch = "wasm32"), expect(dead_code))]
mod dry_run;
mod effects;
mod files;
mod glob;
mod history;
mod idle_groups;
mod job;
mod limits;
mod line_outcome;
#[cfg_attr(not(target_arch = "wasm32"), expect(dead_code))]
mod local_command;
mod logs;
mod no_cluster;
mod nodes;
mod outcome;
mod pipeline;
mod placeholders;
mod preparations;
mod process;
mod reassignment;
mod servers;
mod spelling;
mod stage;
mod subshells;
mod terminal;
mod tools;
mod trial;
mod upgrades;
mod variables;

use std::sync::Arc;

use bytes::Bytes;

pub(crate) use self::arguments::Arguments;
pub(crate) use self::cluster::{ClusterAccess, NodeStatus};
pub(crate) use self::dry_run::DryLine;
#[cfg(target_arch = "wasm32")]
pub(crate) use self::dry_run::DryRun;
pub(crate) use self::history::{ConsoleEvent, ConsoleEventKind};
pub(crate) use self::line_outcome::LineOutcome;
#[cfg(target_arch = "wasm32")]
pub(crate) use self::local_command::LocalCommand;
pub(crate) use self::process::Process;
pub(crate) use self::reassignment::Reassignments;
pub use self::terminal::{EditedFile, TerminalLineKind, TerminalView};

use self::completion::Completer;
use self::files::Files;
use self::history::History;
use self::job::{Job, Shell};
use self::line_outcome::CommandFailure;
use self::nodes::{NodeCommands, NodeStarts};
use self::outcome::Outcome;
use self::terminal::Terminal;
use self::trial::Trial;
use self::variables::{Unexpanded, Variables};
use crate::basics::message::{Message, message};
use crate::basics::ordered::BTreeMap;
use crate::basics::pasted::{Pasted, with_line_feeds};
use crate::basics::scrollback::ScrolledLines;
use crate::basics::sh::{self, Line, SyntaxError};
use crate::protocol::node::{ConsoleInput, ConsoleOutput, EventId, Reply};
use crate::simulator::experiment::Signal;
use crate::simulator::sim::{Change, ProcessId, Stepped};

const TERMINALS: usize = 8;

/// A result whose error is the message that explains why a command is refused.
pub(crate) type Check<T = ()> = Result<T, Message>;

/// The terminals share files and variables, because the blocks of a chapter run in any of them. A clone shares its
/// texts with the original, which keeps keyframes small.
#[derive(Clone, Default)]
pub(crate) struct Console {
    terminals: [Terminal; TERMINALS],
    files: Files,
    variables: Variables,
    unexpanded: Unexpanded,
    node_starts: NodeStarts,
    history: History,
    /// What the current line would have done. Only a [`DryRun`] has it.
    dry_line: Option<Box<DryLine>>,
}

impl Console {
    pub(crate) fn add_files(&mut self, files: &BTreeMap<String, String>) {
        self.files.extend(files);
    }

    /// Makes containers exit and boot at once, for the rest of the run.
    pub(crate) fn remove_container_delays(&mut self) {
        self.node_starts.are_containers_instant = true;
    }

    pub(crate) fn history(&self) -> &[Arc<ConsoleEvent>] {
        self.history.events()
    }

    pub(crate) fn processes(&self) -> Vec<ProcessId> {
        self.terminals.iter().filter_map(Terminal::process).collect()
    }

    /// The process in which a terminal runs its tools, once it has started one.
    #[cfg(target_arch = "wasm32")]
    pub fn process(&self, id: usize) -> Option<ProcessId> {
        self.terminals.get(id)?.process()
    }

    pub(crate) fn view(&self, cluster: &dyn ClusterAccess, id: usize) -> TerminalView {
        self.terminals.get(id).unwrap_or(&Terminal::default()).view(cluster)
    }

    pub(crate) fn line_outcome(&self, cluster: &dyn ClusterAccess, id: usize) -> LineOutcome {
        self.terminals
            .get(id)
            .map(|terminal| terminal.line_outcome(cluster))
            .unwrap_or_default()
    }

    pub(crate) fn scrolled_lines(&self, id: usize) -> ScrolledLines {
        self.terminals
            .get(id)
            .map(|terminal| terminal.scrollback.lines())
            .unwrap_or_default()
    }

    /// The whole words that can replace the last one, sorted. A directory ends in `/`.
    pub(crate) fn complete(&self, cluster: &dyn ClusterAccess, line: &str) -> Vec<String> {
        Completer { files: &self.files, cluster }.complete(line)
    }

    /// The incomplete command that the terminal's next line continues. Usually it is empty.
    pub(crate) fn continued_command(&self, id: usize) -> Check<&str> {
        let terminal = self
            .terminals
            .get(id)
            .ok_or_else(|| message!("console-no-terminal", id, last = TERMINALS - 1))?;
        Ok(&terminal.continued)
    }

    /// Gives a typed line to the tool that is reading the terminal. If there is none, the line is a command, which runs
    /// as soon as the terminal's earlier commands have ended.
    pub(crate) fn enter_line(&mut self, cluster: &mut dyn ClusterAccess, id: usize, line: String, event: EventId) {
        let Some(terminal) = self.terminals.get_mut(id) else { return };
        let line = with_line_feeds(line.strip_suffix('\r').unwrap_or(&line));

        match &terminal.job {
            Some(job) if job.reads_terminal => {
                for line in line.split('\n') {
                    terminal.push(TerminalLineKind::Input, line.to_owned());
                }
                self.give_lines(cluster, id, &format!("{line}\n"), event);
            }
            _ => {
                terminal.typed_ahead.push_back(line);
                self.run_typed_lines(cluster, id, event);
            }
        }
    }

    fn run_typed_lines(&mut self, cluster: &mut dyn ClusterAccess, id: usize, event: EventId) {
        while self.terminals[id].job.is_none()
            && let Some(line) = self.terminals[id].typed_ahead.pop_front()
        {
            self.run_line(cluster, id, line, event);
        }
    }

    fn run_line(&mut self, cluster: &mut dyn ClusterAccess, id: usize, line: String, event: EventId) {
        let terminal = &mut self.terminals[id];
        terminal.editing = None;
        terminal.outcome = LineOutcome::default();

        let is_new_command = terminal.continued.is_empty();
        let text = std::mem::take(&mut terminal.continued) + &line;
        if is_new_command {
            terminal.push(TerminalLineKind::Command, sh::without_prompt(&line).to_owned());
        } else {
            terminal.push(TerminalLineKind::Input, line);
        }

        match sh::parse(&text) {
            Err(SyntaxError::Incomplete | SyntaxError::IncompleteUnsupported(_)) => terminal.continued = text + "\n",
            Err(SyntaxError::Invalid(message)) => report_syntax_error(terminal, &text, &message),
            Ok(Line { script, repairs, edits, repaired, .. }) => {
                let is_harmless = effects::is_harmless_script(&script);
                terminal.outcome = LineOutcome { is_harmless, repairs, edits, repaired, ..LineOutcome::default() };
                // An empty script may be a comment that contains a command, which is then offered.
                let advice = if script.is_empty() { absent::commented_command(&text) } else { Outcome::default() };
                terminal.job = Some(Job::new(script, terminal.status));
                self.with_job(cluster, id, event, |shell| {
                    shell.print_hints_and_offers(advice);
                    Ok(())
                });
            }
        }
    }

    /// Calls `handle_event` on the terminal's job, and then runs the job until it waits for a process or ends.
    fn with_job(
        &mut self,
        cluster: &mut dyn ClusterAccess,
        id: usize,
        event: EventId,
        handle_event: impl FnOnce(&mut Shell<'_>) -> Check,
    ) {
        let Some(job) = self.terminals[id].job.take() else { return };
        let mut shell = Shell { console: self, cluster, job, terminal: id, event };
        let result = handle_event(&mut shell);
        shell.proceed(result);
    }

    pub(crate) fn signal(&mut self, cluster: &mut dyn ClusterAccess, id: usize, signal: Signal, event: EventId) {
        let Some(terminal) = self.terminals.get_mut(id) else { return };
        terminal.continued = String::new();
        terminal.editing = None;

        match signal {
            Signal::Interrupt => {
                terminal.echo_interrupt();
                terminal.typed_ahead.clear();
                if let Some(job) = &mut terminal.job {
                    job.abandon();
                }
                terminal.give_input(cluster, ConsoleInput::Interrupt, event);
            }
            Signal::EndOfInput => terminal.give_input(cluster, ConsoleInput::EndOfInput, event),
        }
    }

    /// Passes a simulator event to the terminals: their processes may have booted, printed or exited. It also restarts
    /// a node that has exited and is waiting for a restart.
    pub(crate) fn follow(&mut self, cluster: &mut dyn ClusterAccess, stepped: &Stepped) {
        let Stepped { event, ref replies, change, .. } = *stepped;
        for id in 0..TERMINALS {
            let Some(process) = self.terminals[id].process() else { continue };
            if change == Some(Change::Booted(process)) {
                self.terminals[id].on_booted(cluster, event);
            }

            let outputs = replies.iter().filter_map(|(from, _, reply)| match reply {
                Reply::Console(output) if *from == process => Some(output),
                _ => None,
            });
            for (index, output) in outputs.enumerate() {
                // The tool keeps the translations of its own hints and errors, by the index of the output.
                let remark = cluster.tool(process).and_then(|tool| tool.remark(index)).cloned();
                self.with_job(cluster, id, event, |shell| shell.take_output(output, remark));
                if matches!(output, ConsoleOutput::Exit(_)) {
                    self.run_typed_lines(cluster, id, event);
                }
            }
        }

        if let Some(Change::Exited { process, .. }) = change {
            self.node_commands(cluster).restart_if_wanted(process, event);
        }
    }

    fn give_lines(&mut self, cluster: &mut dyn ClusterAccess, id: usize, text: &str, event: EventId) {
        self.history
            .record(cluster.elapsed(), id, ConsoleEventKind::Input(text.to_owned()));
        for line in text.lines() {
            self.terminals[id].give_input(cluster, ConsoleInput::Line(Bytes::copy_from_slice(line.as_bytes())), event);
        }
    }

    fn node_commands<'a>(&'a mut self, cluster: &'a mut dyn ClusterAccess) -> NodeCommands<'a> {
        NodeCommands { cluster, files: &self.files, starts: &mut self.node_starts, history: &mut self.history }
    }
}

fn report_syntax_error(terminal: &mut Terminal, text: &str, message: &Message) {
    let failure = CommandFailure::exit(sh::without_prompt(text), 1);
    terminal.status = 1;
    terminal
        .outcome
        .add_failure(CommandFailure { limit: limits::as_limit(message), ..failure });
    if let Some(trial) = &mut terminal.trial {
        *trial = Trial::INVALID;
    }

    terminal.hint(message);
    if let Some(pasted) = pasted_characters(text) {
        terminal.hint(&pasted);
    }
}

/// A hint about typographic characters in a pasted line. Unusual spaces separate words here, so they cause no error.
fn pasted_characters(line: &str) -> Option<Message> {
    Pasted::find_in_any_text(&line.replace(char::is_whitespace, " ")).map(|pasted| message!("console-pasted", pasted))
}
