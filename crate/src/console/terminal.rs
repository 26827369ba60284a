//! The console's terminals as state of the run: what each has printed, and the process of its tool.

use std::collections::VecDeque;
use std::sync::Arc;

use serde::Serialize;

use super::{Job, Trial};
use crate::lab::Lab;
use crate::lab::checks::{Check, check_text};
use crate::node::ConsoleInput;
use crate::sim::ProcessId;

pub(crate) const TERMINALS: usize = 4;

/// Older lines are dropped.
pub(crate) const LINES_MAX: usize = 1_000;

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
    /// The console's own remark, which a page may translate.
    Hint,
    /// A command line that the reader may want to run next.
    Offer,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct TerminalLine {
    pub kind: TerminalLineKind,
    /// Without the prompt and the line break.
    pub text: String,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct TerminalView {
    /// Whether a tool is running.
    pub running: bool,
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
pub(crate) struct Terminal {
    /// Each tool is a new run of this process.
    pub process: Option<ProcessId>,
    pub job: Option<Job>,
    /// The exit code of the last command.
    pub status: i32,
    /// The input for a tool that has not booted yet.
    pub early_input: Option<Vec<ConsoleInput>>,
    /// The lines that run when the job has ended.
    pub typed_ahead: VecDeque<String>,
    /// The lines of a command that is not complete yet.
    pub continued: String,
    pub editing: Option<EditedFile>,
    /// The node of `docker exec -it NAME bash`.
    pub container: Option<i32>,
    /// Only in the copy of a lab in which a correction is tried.
    pub trial: Option<Trial>,
    /// Shared between keyframes.
    lines: Arc<VecDeque<Arc<TerminalLine>>>,
    /// Whether the last line has no line break yet.
    is_line_open: bool,
}

impl Terminal {
    pub fn push(&mut self, kind: TerminalLineKind, text: String) {
        let lines = Arc::make_mut(&mut self.lines);
        if lines.len() == LINES_MAX {
            lines.pop_front();
        }
        lines.push_back(Arc::new(TerminalLine { kind, text }));
        self.is_line_open = false;
    }

    /// Appends output, which may end in the middle of a line.
    pub fn write(&mut self, kind: TerminalLineKind, output: &str) {
        for piece in output.split_inclusive('\n') {
            let text = piece.strip_suffix('\n').unwrap_or(piece);
            match Arc::make_mut(&mut self.lines).back_mut().filter(|last| self.is_line_open && last.kind == kind) {
                Some(last) => Arc::make_mut(last).text += text,
                None => self.push(kind, text.to_owned()),
            }
            self.is_line_open = text.len() == piece.len();
        }
    }

    /// Appends whole lines.
    pub fn print(&mut self, kind: TerminalLineKind, output: &str) {
        output.lines().for_each(|line| self.push(kind, line.to_owned()));
    }

    pub fn clear(&mut self) {
        (self.lines, self.is_line_open) = (Arc::default(), false);
    }
}

impl Lab {
    /// The processes in which the console has run tools.
    pub fn terminal_processes(&self) -> Vec<ProcessId> {
        self.terminals.iter().filter_map(|terminal| terminal.process).collect()
    }

    pub(crate) fn check_console(&self, terminal: usize, line: &str) -> Check {
        let Some(terminal) = self.terminals.get(terminal) else {
            return Err(format!("there is no terminal {terminal}: they are 0 to {}", TERMINALS - 1));
        };
        check_text("line", &format!("{}{line}", terminal.continued))
    }

    pub(crate) fn terminal(&self, id: usize) -> TerminalView {
        let unused = Terminal::default();
        let terminal = self.terminals.get(id).unwrap_or(&unused);
        let prompt = match (&terminal.job, terminal.process.and_then(|process| self.world.machine(process))) {
            (Some(job), Some(member)) if job.reads_terminal => member.prompt(),
            (Some(_), _) => "",
            _ if terminal.continued.is_empty() => "$ ",
            _ => "> ",
        };
        TerminalView {
            running: terminal.job.is_some(),
            prompt: prompt.to_owned(),
            lines: terminal.lines.iter().map(|line| TerminalLine::clone(line)).collect(),
            editing: terminal.editing.clone(),
        }
    }
}
