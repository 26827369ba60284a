//! Runs a pipeline. A terminal has one process, so commands run one after another, each with the filters behind it.

use std::collections::VecDeque;

use super::absent::{followed_file, meant_command};
use super::job::Shell;
use super::limits::as_limit;
use super::line_outcome::CommandFailure;
use super::outcome::{NOT_FOUND, Offer, Outcome};
use super::stage::{Copied, Sink, Stage};
use super::{Check, ConsoleEventKind, Process, TerminalLineKind, pasted_characters};
use crate::message::{Message, message};
use crate::node::ConsoleOutput;
use crate::sh::{Command, FILTERS, check_length};
use crate::tools::command_line::Launch;
use crate::tools::{INTERRUPTED, Remark, ToolKind};

#[derive(Debug, Clone, Default)]
pub(super) struct Pipeline {
    /// Those that have not begun.
    pub stages: VecDeque<Stage>,
    pub current: Stage,
    /// They read the current stage's output.
    filters: Vec<Copied>,
    /// Of the last filter.
    stdout: Sink,
    /// The input of the next stage.
    piped: Option<String>,
    /// Whether the process has been told that nothing reads its output.
    pub is_closed: bool,
}

pub(super) fn reads_pipe(name: &str) -> bool {
    name == "tee" || FILTERS.iter().any(|(filter, ..)| *filter == name) || ToolKind::from_name(name).is_some()
}

impl Shell<'_> {
    pub fn begin_pipeline(&mut self, commands: &[Command]) -> Check {
        self.job.spend(commands.len(), 0)?;
        let mut stages = VecDeque::new();
        for (index, command) in commands.iter().enumerate() {
            match self.stage(command, if index + 1 == commands.len() { Sink::Stdout } else { Sink::Pipe })? {
                Ok(stage) => stages.push_back(stage),
                Err(outcome) => return self.refuse(*outcome),
            }
        }
        if let Some(absent) = stages
            .iter()
            .skip(1)
            .position(|stage| !reads_pipe(&Launch::of(&stage.words).name))
        {
            return self.refuse(self.absent_filter(&stages, absent + 1));
        }
        self.job.pipeline = Pipeline { stages, ..Pipeline::default() };
        Ok(())
    }

    /// The pipeline does not run.
    fn refuse(&mut self, outcome: Outcome) -> Check {
        let current = Stage { stderr: Sink::Stderr, ..Stage::default() };
        self.job.pipeline = Pipeline { current, ..Pipeline::default() };
        self.end_stage(outcome)
    }

    /// Offers the statement without the rest of its pipeline, unless a tool is part of that.
    fn absent_filter(&self, stages: &VecDeque<Stage>, index: usize) -> Outcome {
        let name = Launch::of(&stages[index].words).name;
        if let Some(nearest) = meant_command(&name) {
            let missing = Message::verbatim(format!("{name}: command not found"));
            return Outcome::refusal(message!("did-you-mean", message = missing, nearest));
        }
        let outcome = Outcome::refusal(message!("console-no-filter", name));
        let has_tool = stages
            .range(index..)
            .any(|stage| ToolKind::from_name(&Launch::of(&stage.words).name).is_some());
        let dropped = stages[index]
            .range
            .as_ref()
            .zip(stages.back().and_then(|last| last.range.as_ref()));
        match dropped.and_then(|(first, last)| self.job.statement.around(first.start..last.end)) {
            Some((kept, rest)) if !has_tool => {
                outcome.instead(kept.trim_end_matches([' ', '\\', '\n', '|']).to_owned() + rest)
            }
            _ => outcome,
        }
    }

    pub fn start_stage(&mut self, mut stage: Stage) -> Check {
        stage.input = stage.input.or(self.job.pipeline.piped.take());
        let launch = Launch::of(&stage.words);
        let call = self.call(&stage, &launch);
        let refusal = followed_file(&call);
        let (own, files) = if refusal.is_none() { self.filter(&stage)?.unzip() } else { (None, None) };
        let is_filter = own.is_some();
        let mut stdout = stage.stdout.clone();
        let mut filters = Vec::from_iter(own);
        while stdout == Sink::Pipe
            && let Some(next) = self
                .job
                .pipeline
                .stages
                .front()
                .filter(|next| next.input.is_none())
                .cloned()
            && let Some((filter, files)) = self.filter(&next)?
            && files.is_empty()
        {
            self.job.pipeline.stages.pop_front();
            filters.push(filter);
            stdout = next.stdout;
        }
        let done = match (refusal, files) {
            (Some(refusal), _) => Ok(refusal),
            (_, Some(files)) => match (&stage.input, &stage.stdout) {
                _ if !files.is_empty() => self.console.files.read(self.cluster, call.node, &launch.name, &files),
                (Some(input), _) => Ok(Outcome::text(input.clone())),
                (None, Sink::File(path)) => Ok(self.edit_file(path)),
                (None, _) => Ok(Outcome::refusal(message!("console-filter-input", name = launch.name))),
            },
            // Assignments keep the exit code of their command substitution.
            _ if launch.name.is_empty() && stage.source.contains("$(") => {
                Ok(Outcome { status: self.job.status, ..Outcome::default() })
            }
            _ => self
                .run_command(&call)
                .map(|outcome| self.on_foreground(outcome, &stage, &stdout)),
        };
        let outcome = done.unwrap_or_else(|outcome| *outcome);
        self.line_outcome().has_run |= !outcome.is_ignored;
        if outcome.status != 0 && outcome.stdout.is_empty() {
            // No tool starts for nothing, and a filter does not hide the exit code of a refusal.
            self.job.pipeline.stages.clear();
            filters.drain(..if outcome.stderr.is_empty() { filters.len() } else { usize::from(is_filter) });
        }
        if !filters.is_empty() {
            stage.stdout = Sink::Pipe;
        }
        let pipeline = &mut self.job.pipeline;
        pipeline.piped = Some(String::new());
        pipeline.current = stage;
        pipeline.filters = filters;
        pipeline.stdout = stdout;
        pipeline.is_closed = false;
        if !self.job.has_process {
            return self.end_stage(outcome);
        }
        self.hinted(outcome);
        Ok(())
    }

    /// Says where a tool does not run as it would in a shell with several processes.
    fn on_foreground(&self, outcome: Outcome, stage: &Stage, stdout: &Sink) -> Outcome {
        if !self.job.has_process {
            outcome
        } else if *stdout == Sink::Pipe {
            outcome.hint(message!("console-sequential-pipe"))
        } else if stage.is_background && stage.input.is_none() {
            outcome.hint(message!("console-no-background"))
        } else {
            outcome
        }
    }

    /// Takes what the terminal's process has printed, which is a `remark` if the words are our own.
    pub fn take_output(&mut self, output: &ConsoleOutput, remark: Option<Remark>) -> Check {
        let current = &self.job.pipeline.current;
        let (sink, text) = match output {
            ConsoleOutput::Stdout(text) => (current.stdout.clone(), String::from_utf8_lossy(text)),
            ConsoleOutput::Stderr(text) => (current.stderr.clone(), String::from_utf8_lossy(text)),
            ConsoleOutput::Exit(status) => return self.end_process(*status),
        };
        match remark {
            Some(Remark::Hint(hint)) => self.hint(&hint),
            Some(Remark::Error(message)) => self.write_error(&sink, &text, Some(&message))?,
            None => self.write(&sink, &text)?,
        }
        if self.job.pipeline.filters.iter().any(|(filter, _)| filter.has_ended()) {
            self.stop_process();
        }
        Ok(())
    }

    fn end_process(&mut self, status: i32) -> Check {
        self.job.has_process = false;
        self.job.reads_terminal = false;
        let stage = self.job.pipeline.current.clone();
        let launch = Launch::of(&stage.words);
        let mut outcome = Outcome::default();
        if let Some(kind) = ToolKind::from_name(&launch.name) {
            self.record(ConsoleEventKind::Exited(status));
            let tool = self.console.terminals[self.terminal].tool(self.cluster);
            let activity = tool.map(|tool| tool.activity().clone()).unwrap_or_default();
            self.line_outcome().add_tool(&stage.source, &activity);
            let has_failed = status == 1 || activity.error.is_some();
            if status != INTERRUPTED {
                outcome = self
                    .corrector()
                    .correct(&self.call(&stage, &launch), kind, has_failed);
            }
            if has_failed {
                self.fail_trial(&outcome);
            }
        }
        self.end_stage(Outcome { status, ..outcome })
    }

    fn end_stage(&mut self, mut outcome: Outcome) -> Check {
        let Stage { stdout, stderr, source, .. } = self.job.pipeline.current.clone();
        self.job.spend(0, outcome.stdout.len())?;
        self.write(&stdout, &outcome.stdout)?;
        self.write_error(&stderr, &outcome.stderr, outcome.stderr_message.as_ref())?;
        self.job.status = outcome.status;
        self.note_status(&source);
        if outcome.error.is_some() && self.job.failure.is_none() {
            self.job.failure = Some(CommandFailure { error: outcome.error.take(), ..CommandFailure::exit(&source, 0) });
        }
        if ![0, INTERRUPTED].contains(&outcome.status) {
            self.fail_trial(&outcome);
        }
        while !self.job.pipeline.filters.is_empty() {
            let (filter, copies) = self.job.pipeline.filters.remove(0);
            let (text, status) = filter.finish();
            copies
                .iter()
                .try_for_each(|path| self.console.files.append(path, &text))?;
            self.write(&Sink::Pipe, &text)?;
            self.job.status = status;
        }
        if outcome.status == NOT_FOUND || outcome.status != 0 && !outcome.hints.is_empty() {
            outcome.hints.extend(pasted_characters(&source));
        }
        if let Some(pause) = self.hinted(outcome).pause {
            self.job.pipeline.current = Stage::default();
            self.start_process(Process::pause(pause));
        }
        Ok(())
    }

    /// Prints its hints and offers.
    pub fn hinted(&mut self, mut outcome: Outcome) -> Outcome {
        self.note_limit(outcome.limit.take());
        outcome.hints.drain(..).for_each(|hint| self.hint(&hint));
        for offer in outcome.offers.drain(..) {
            match offer {
                Offer::Command(line) => self.offer(line),
                correction => self.offer_if_it_works(&correction),
            }
        }
        outcome
    }

    /// Files and pipes get the English text.
    fn write_error(&mut self, sink: &Sink, text: &str, message: Option<&Message>) -> Check {
        self.note_limit(message.and_then(as_limit));
        if *sink != Sink::Stderr {
            return self.write(sink, text);
        }
        self.console.terminals[self.terminal].write_error(text, message);
        Ok(())
    }

    fn write(&mut self, sink: &Sink, text: &str) -> Check {
        if *sink != Sink::Pipe {
            return self.deliver(sink, text);
        }
        let mut text = text.to_owned();
        for (filter, copies) in &mut self.job.pipeline.filters {
            text = filter.write(&text)?;
            copies
                .iter()
                .try_for_each(|path| self.console.files.append(path, &text))?;
        }
        self.deliver(&self.job.pipeline.stdout.clone(), &text)
    }

    fn deliver(&mut self, sink: &Sink, text: &str) -> Check {
        let terminal = &mut self.console.terminals[self.terminal];
        match (sink, self.job.captures.last_mut(), &mut self.job.pipeline.piped) {
            (Sink::Stdout, Some(held), _) | (Sink::Pipe, _, Some(held)) => {
                check_length(held.len() + text.len())?;
                *held += text;
            }
            (Sink::Stdout, ..) => terminal.write(TerminalLineKind::Stdout, text),
            (Sink::Stderr, ..) => terminal.write(TerminalLineKind::Stderr, text),
            (Sink::File(path), ..) => self.console.files.append(path, text)?,
            (Sink::Null | Sink::Pipe, ..) => {}
        }
        Ok(())
    }
}
