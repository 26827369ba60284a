//! The console's shell: runs a command line as tools' processes, as commands for nodes, and on files.

mod absent;
mod arguments;
mod commands;
mod completion;
mod corrections;
mod files;
mod job;
mod logs;
mod nodes;
mod outcome;
mod pipeline;
mod processes;
mod reassignment;
mod servers;
mod spelling;
mod stage;
pub(crate) mod terminal;
mod trial;

pub use self::terminal::{EditedFile, TerminalLine, TerminalLineKind, TerminalView};

use std::sync::Arc;

pub(crate) use self::arguments::Arguments;
pub(crate) use self::job::Job;
pub(crate) use self::trial::Trial;

use self::job::Runner;
use self::outcome::Outcome;
use crate::console::terminal::TERMINALS;
use crate::experiment::{Control, Signal};
use crate::lab::Lab;
use crate::node::{CallId, ConsoleInput, ConsoleOutput, Duration, EventId, Reply};
use crate::ordered::{BTreeMap, BTreeSet};
use crate::pasted::{Pasted, with_line_feeds};
use crate::sh::{self, SyntaxError};
use crate::sim::{Change, ProcessId};
use crate::tools::ToolKind;

/// What all terminals share, because the blocks of a chapter run in any of them.
#[derive(Debug, Clone, Default)]
pub(crate) struct Shell {
    /// By absolute path. An empty directory is an entry that ends in `/`.
    files: BTreeMap<String, Arc<str>>,
    variables: BTreeMap<String, Arc<str>>,
    /// `None` in Kafka's own directory.
    directory: Option<String>,
    /// The node that each properties file has started, by its name.
    started_with: BTreeMap<String, i32>,
    /// Nodes that start again as soon as they have shut down.
    restarting: BTreeSet<i32>,
    history: Vec<Arc<ConsoleEvent>>,
}

/// What a command did to the cluster, for the export of a run.
#[derive(Debug)]
pub(crate) struct ConsoleEvent {
    pub at: Duration,
    pub terminal: usize,
    pub kind: ConsoleEventKind,
}

#[derive(Debug)]
pub(crate) enum ConsoleEventKind {
    Started {
        kind: ToolKind,
        args: Vec<String>,
        source: String,
    },
    /// Lines of a tool's standard input.
    Input(String),
    Exited(i32),
    Control(Control),
}

impl Lab {
    fn shell_mut(&mut self) -> &mut Shell {
        Arc::make_mut(&mut self.shell)
    }

    pub(crate) fn console_history(&self) -> &[Arc<ConsoleEvent>] {
        &self.shell.history
    }

    fn record(&mut self, terminal: usize, kind: ConsoleEventKind) {
        let event = ConsoleEvent { at: self.elapsed(), terminal, kind };
        self.shell_mut().history.push(Arc::new(event));
    }

    pub(crate) fn enter_line(&mut self, id: usize, line: String, event: EventId) {
        let Some(terminal) = self.terminals.get_mut(id) else { return };
        let line = with_line_feeds(line.strip_suffix('\r').unwrap_or(&line));
        match &terminal.job {
            Some(job) if job.reads_terminal => {
                line.split('\n').for_each(|line| terminal.push(TerminalLineKind::Input, line.to_owned()));
                self.give_lines(id, &format!("{line}\n"), event);
            }
            _ => {
                terminal.typed_ahead.push_back(line);
                self.run_typed_lines(id, event);
            }
        }
    }

    fn run_typed_lines(&mut self, id: usize, event: EventId) {
        while self.terminals[id].job.is_none()
            && let Some(line) = self.terminals[id].typed_ahead.pop_front()
        {
            let terminal = &mut self.terminals[id];
            let is_new = terminal.continued.is_empty();
            let text = std::mem::take(&mut terminal.continued) + &line;
            terminal.editing = None;
            match is_new {
                true => terminal.push(TerminalLineKind::Command, sh::without_prompt(&line).to_owned()),
                false => terminal.push(TerminalLineKind::Input, line),
            }
            match sh::parse(&text) {
                Err(SyntaxError::Incomplete) => terminal.continued = text + "\n",
                Err(SyntaxError::Invalid(message)) => {
                    terminal.status = 1;
                    terminal.trial.iter_mut().for_each(|trial| *trial = Trial::INVALID);
                    terminal.print(TerminalLineKind::Hint, &message);
                    terminal.print(TerminalLineKind::Hint, &pasted_characters(&text).unwrap_or_default());
                }
                Ok(script) => {
                    let remarks = if script.is_empty() { absent::commented_command(&text) } else { Outcome::default() };
                    terminal.job = Some(Job::new(script, terminal.status));
                    self.with_job(id, event, |runner| {
                        runner.hinted(remarks);
                        Ok(())
                    });
                }
            }
        }
    }

    /// Gives the terminal's job an input, and runs it until it waits for a process or ends.
    fn with_job(&mut self, id: usize, event: EventId, input: impl FnOnce(&mut Runner<'_>) -> Result<(), String>) {
        let Some(job) = self.terminals[id].job.take() else { return };
        let mut runner = Runner { lab: self, job, terminal: id, event };
        let result = input(&mut runner);
        runner.proceed(result);
    }

    pub(crate) fn signal(&mut self, id: usize, signal: Signal, event: EventId) {
        let Some(terminal) = self.terminals.get_mut(id) else { return };
        (terminal.continued, terminal.editing) = (String::new(), None);
        match signal {
            Signal::Interrupt => {
                terminal.push(TerminalLineKind::Stdout, "^C".to_owned());
                terminal.typed_ahead.clear();
                terminal.job.iter_mut().for_each(Job::abandon);
                self.give_input(id, ConsoleInput::Interrupt, event);
            }
            Signal::EndOfInput => self.give_input(id, ConsoleInput::EndOfInput, event),
        }
    }

    /// Gives the terminals what an event means for their processes.
    pub(crate) fn follow_tools(
        &mut self,
        event: EventId,
        replies: &[(ProcessId, CallId, Reply)],
        change: Option<Change>,
    ) {
        for id in 0..TERMINALS {
            let Some(process) = self.terminals[id].process else { continue };
            if change == Some(Change::Booted(process)) {
                for input in self.terminals[id].early_input.take().unwrap_or_default() {
                    self.give_input(id, input, event);
                }
            }
            for (_, _, reply) in replies.iter().filter(|(from, ..)| *from == process) {
                let Reply::Console(output) = reply else { continue };
                self.with_job(id, event, |runner| runner.take_output(output));
                if matches!(output, ConsoleOutput::Exit(_)) {
                    self.run_typed_lines(id, event);
                }
            }
        }
        if let Some(Change::Exited { process, .. }) = change {
            self.restart_if_wanted(process, event);
        }
    }
}

/// Unusual spaces separate words here, so they cause no error.
fn pasted_characters(line: &str) -> Option<String> {
    Pasted::find_in_any_text(&line.replace(char::is_whitespace, " ")).map(|pasted| format!("this line has {pasted}"))
}
