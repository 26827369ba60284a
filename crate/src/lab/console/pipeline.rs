//! Runs a pipeline. Each of its commands is a *stage*.
//!
//! A terminal has only one process, so the stages cannot run concurrently. They run one after another, and a stage's
//! output is buffered as the next one's input. The exception is a *filter*, such as `grep` or `head`: it processes the
//! output of the stage before it as that arrives.
//!
//! So `kafka-console-consumer … | grep x | kafka-console-producer …` runs in two rounds:
//!
//! 1. The consumer is the current stage, and `grep` is its filter. What `grep` prints collects in `Pipeline::piped`.
//! 2. When the consumer has exited, the producer becomes the current stage, with that text as its input.
//!
//! A round begins in `start_stage`, and ends in `end_stage`. If the stage is a process, `take_output` handles its
//! output in between.
//!
//! A [`Sink`] is where an output stream goes. Text that is written to `Sink::Pipe` passes through the round's filters,
//! of which there may be none, and then goes to `Pipeline::round_stdout`. Without a redirection, that is the
//! terminal in the last round. In an earlier one it is `Sink::Pipe` again, which then means `Pipeline::piped`.

use std::collections::VecDeque;

use super::absent::{meant_command, refuse_log_reader};
use super::commands::Call;
use super::job::Shell;
use super::limits::as_limit;
use super::line_outcome::CommandFailure;
use super::outcome::{CommandResult, NOT_FOUND, Offer, Outcome};
use super::stage::{FilterCommand, PipeFilter, Sink, Stage};
use super::upgrades::upgrades;
use super::{Check, ConsoleEventKind, Process, TerminalLineKind, pasted_characters};
use crate::basics::message::{Message, message};
use crate::basics::sh::{Command, FILTERS, Repair, check_length};
use crate::kafka::tools::command_line::Launch;
use crate::kafka::tools::{INTERRUPTED, Remark, ToolKind};
use crate::protocol::node::ConsoleOutput;

#[derive(Debug, Clone, Default)]
pub(super) struct Pipeline {
    /// The stages that have not begun.
    pub stages: VecDeque<Stage>,
    /// The stage that has started last.
    pub current: Stage,
    /// The filters that read the current stage's output, in order.
    filters: Vec<PipeFilter>,
    /// The standard output of the round's last command: the last filter, or else the current stage.
    round_stdout: Sink,
    /// The input of the next stage.
    piped: Option<String>,
    /// Whether the process has been told that nothing reads its output.
    pub is_closed: bool,
}

/// What a stage does when it starts.
enum StageKind {
    /// The console refuses the command, with this outcome.
    Refused(Box<Outcome>),
    /// The stage is a filter itself, such as `grep x FILE`. Its output is the text of `files`, or else its standard
    /// input, and the filtering is left to the first of the round's filters.
    Filter { files: Vec<String> },
    /// The stage only assigns the output of a command substitution, as in `ID=$(…)`.
    Assignment,
    /// The stage is in the table of commands.
    Command,
}

impl Pipeline {
    /// Makes `stage` the current stage, and connects its output to `round_stdout` through the filters.
    fn begin_round(&mut self, mut stage: Stage, filters: Vec<PipeFilter>, round_stdout: Sink) {
        // Only text for the pipe passes through the filters, even if the only one is the stage's own.
        if !filters.is_empty() {
            stage.stdout = Sink::Pipe;
        }

        self.piped = Some(String::new());
        self.current = stage;
        self.filters = filters;
        self.round_stdout = round_stdout;
        self.is_closed = false;
    }
}

/// Whether the command can follow a pipe.
pub(super) fn reads_pipe(name: &str) -> bool {
    name == "tee" || FILTERS.iter().any(|(filter, ..)| *filter == name) || ToolKind::from_name(name).is_some()
}

impl Shell<'_> {
    /// Expands the commands into the stages of a new pipeline. The job then starts them one at a time.
    pub(crate) fn begin_pipeline(&mut self, commands: &[Command]) -> Check {
        self.job.count_commands(commands.len())?;

        let mut stages = VecDeque::new();
        for (index, command) in commands.iter().enumerate() {
            let stdout = if index + 1 == commands.len() { Sink::Stdout } else { Sink::Pipe };
            match self.stage(command, stdout)? {
                Ok(stage) => stages.push_back(stage),
                Err(outcome) => return self.refuse(*outcome),
            }
        }

        // The first stage can be any command. Each later one must be able to read a pipe.
        let unsupported = (1..stages.len()).find(|&index| !reads_pipe(&Launch::of(&stages[index].words).name));
        if let Some(index) = unsupported {
            return self.refuse(self.absent_filter(&stages, index));
        }

        self.job.pipeline = Pipeline { stages, ..Pipeline::default() };
        Ok(())
    }

    /// Ends the pipeline with this outcome, without running any of it.
    fn refuse(&mut self, outcome: Outcome) -> Check {
        let current = Stage { stderr: Sink::Stderr, ..Stage::default() };
        self.job.pipeline = Pipeline { current, ..Pipeline::default() };
        self.end_stage(outcome)
    }

    /// Refuses the stage at `index`, which is a filter that the console lacks. For `kafka-topics --list | awk …`, it
    /// offers `kafka-topics --list`. It offers nothing if that would also drop a Kafka tool.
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
        if !has_tool
            && let Some(first) = &stages[index].range
            && let Some(last) = &stages[stages.len() - 1].range
            && let Some((before, after)) = self.job.statement.split_around(first.start..last.end)
        {
            return outcome.offer_statement(before.trim_end_matches([' ', '\\', '\n', '|']).to_owned() + after);
        }
        outcome
    }

    /// Starts a stage together with the filters that follow it. The stage ends at once, unless it starts a process.
    pub(crate) fn start_stage(&mut self, mut stage: Stage) -> Check {
        self.line_outcome().begin_command();
        self.connect_to_previous_stage(&mut stage);
        let launch = Launch::of(&stage.words);
        let call = self.call(&stage, &launch);

        // `filters` gets the stage's own filter, if it is one, and then the filters that follow it.
        let mut filters = Vec::new();
        let kind = if let Some(refusal) = refuse_log_reader(&call) {
            StageKind::Refused(Box::new(refusal))
        } else if let Some(FilterCommand { filter, files }) = self.filter(&stage)? {
            filters.push(filter);
            StageKind::Filter { files }
        } else if launch.name.is_empty() && stage.source.contains("$(") {
            StageKind::Assignment
        } else {
            StageKind::Command
        };
        let has_own_filter = matches!(kind, StageKind::Filter { .. });
        // The filter may pass on the output of a tool that has already run, as in `bash -c 'tool' > $FILE`.
        if has_own_filter && self.job.has_started_tool && stage.unset_variable.is_some() {
            self.line_outcome().add_repair(Repair::UnsetVariable);
        }
        let round_stdout = self.take_following_filters(stage.stdout.clone(), &mut filters)?;

        let outcome = self.run_stage(kind, &call, &stage, &round_stdout);
        self.line_outcome().has_run |= !outcome.is_ignored;

        let has_failed_without_output = outcome.status != 0 && outcome.stdout.is_empty();
        if has_failed_without_output {
            // The later rounds are not started.
            self.job.pipeline.stages.clear();

            // A refusal by the console has only hints, whereas an ordinary error is printed to stderr.
            let is_refusal = outcome.stderr.is_empty();
            if is_refusal {
                // The following filters do not run, because they would replace the refusal's exit code.
                filters.clear();
            } else if has_own_filter {
                // As in bash, the following filters run after an ordinary error. Only the stage's own is dropped.
                filters.remove(0);
            }
        }

        self.job.pipeline.begin_round(stage, filters, round_stdout);
        if !self.job.has_process {
            return self.end_stage(outcome);
        }
        self.print_hints_and_offers(outcome);
        Ok(())
    }

    /// Runs the stage's command, or starts its process. The output is in the outcome, and has not been written yet.
    fn run_stage(&mut self, kind: StageKind, call: &Call<'_>, stage: &Stage, round_stdout: &Sink) -> Outcome {
        let result = match kind {
            StageKind::Refused(refusal) => Err(refusal),
            StageKind::Filter { files } => self.filter_input(call, stage, &files),
            // An assignment keeps the exit code of its command substitution.
            StageKind::Assignment => Ok(Outcome { status: self.job.status, ..Outcome::default() }),
            StageKind::Command => self
                .run_command(call)
                .map(|outcome| self.with_foreground_hint(outcome, stage, round_stdout)),
        };
        result.unwrap_or_else(|failure| *failure)
    }

    /// Gives the stage the previous stage's output, unless it has redirected its input. Also finds the unset variable
    /// that has reached the stage, if there is one.
    fn connect_to_previous_stage(&mut self, stage: &mut Stage) {
        let piped = self.job.pipeline.piped.take();
        stage.input = stage.input.take().or(piped);

        // An unset variable is recognized by its spelling, but a filter may have removed that, as in
        // `echo $id | wc -c | …`. So the stage also inherits the previous stage's variable.
        let piped_variable = self.job.pipeline.current.unset_variable.take();
        // In `tool | grep $WORD`, the result is not the one that is meant either.
        let mut later_stages = self.job.pipeline.stages.iter();
        let later_variable = later_stages.find_map(|later| self.unset_variable_in(later));
        stage.unset_variable = self.unset_variable_in(stage).or(piped_variable).or(later_variable);
    }

    /// Moves the next stages to `filters`, as long as they are filters that read the pipe. `stdout` is the sink of the
    /// stage that is starting. Returns the sink of the last stage that was moved, or else `stdout`.
    fn take_following_filters(&mut self, mut stdout: Sink, filters: &mut Vec<PipeFilter>) -> Check<Sink> {
        while stdout == Sink::Pipe
            && let Some(next) = self.job.pipeline.stages.front().cloned()
            && next.input.is_none()
            && let Some(FilterCommand { filter, files }) = self.filter(&next)?
            && files.is_empty()
        {
            self.job.pipeline.stages.pop_front();
            filters.push(filter);
            stdout = next.stdout;
        }
        Ok(stdout)
    }

    /// The text that a stage which is a filter reads: its files, or else its standard input.
    fn filter_input(&mut self, call: &Call<'_>, stage: &Stage, files: &[String]) -> CommandResult {
        if !files.is_empty() {
            return self.console.files.read(self.cluster, call.node, call.name, files);
        }

        Ok(match (&stage.input, &stage.stdout) {
            (Some(input), _) => Outcome::text(input.clone()),
            // `cat > FILE` would read the terminal, so the editor takes its place.
            (None, Sink::File(path)) => self.edit_file(path),
            (None, _) => Outcome::refusal(message!("console-filter-input", name = call.name)),
        })
    }

    /// Adds a hint if a tool does not run as it would in a shell with several processes.
    fn with_foreground_hint(&mut self, outcome: Outcome, stage: &Stage, round_stdout: &Sink) -> Outcome {
        if !self.job.has_process {
            outcome
        } else if *round_stdout == Sink::Pipe {
            outcome.hint(message!("console-sequential-pipe"))
        } else if stage.is_background && stage.input.is_none() {
            let hint = message!("console-no-background");
            self.line_outcome().left_out_if_continued = Some(hint.clone());
            outcome.hint(hint)
        } else {
            outcome
        }
    }

    /// Handles output of the terminal's process, or its exit. `remark` is set if the text is steplog's own and not
    /// Kafka's, and has its translations.
    pub(crate) fn take_output(&mut self, output: &ConsoleOutput, remark: Option<Remark>) -> Check {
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

        // A filter such as `head` may need no more input.
        if self.job.pipeline.filters.iter().any(|piped| piped.filter.has_ended()) {
            self.stop_process();
        }
        Ok(())
    }

    /// Ends the stage whose process has exited. If that was a tool, this also looks for corrections of its command.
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

            // A tool can print an error and still exit with 0, as Kafka's own tools do.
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

    /// Writes the stage's remaining output, records its status, finishes its filters, and prints its hints and offers.
    fn end_stage(&mut self, mut outcome: Outcome) -> Check {
        let Stage { stdout, stderr, source, .. } = self.job.pipeline.current.clone();
        self.job.count_bytes(outcome.stdout.len())?;
        self.write(&stdout, &outcome.stdout)?;
        self.write_error(&stderr, &outcome.stderr, outcome.stderr_message.as_ref())?;

        self.job.status = outcome.status;
        self.note_failure(Some(&source));
        // An error in the outcome is a failure even if the exit code is 0.
        if outcome.error.is_some() && self.job.failure.is_none() {
            self.job.failure = Some(CommandFailure { error: outcome.error.take(), ..CommandFailure::exit(&source, 0) });
        }
        if ![0, INTERRUPTED].contains(&outcome.status) {
            self.fail_trial(&outcome);
            let edits = upgrades(&self.job.pipeline.current);
            self.line_outcome().add_edits(edits);
        }

        self.finish_filters()?;

        // Typographic characters from a web page may be the cause of the failure.
        let is_explained_failure = outcome.status != 0 && !outcome.hints.is_empty();
        if outcome.status == NOT_FOUND || is_explained_failure {
            outcome.hints.extend(pasted_characters(&source));
        }

        // A pause, such as `sleep`, runs as a process without output, for which the job waits as it does for a tool.
        let pause = outcome.pause;
        self.print_hints_and_offers(outcome);
        if let Some(pause) = pause {
            self.job.pipeline.current = Stage::default();
            self.start_process(Process::pause(pause));
        }
        Ok(())
    }

    /// Ends each filter's input in turn, and gives its remaining output to those after it.
    fn finish_filters(&mut self) -> Check {
        while !self.job.pipeline.filters.is_empty() {
            let PipeFilter { filter, copies } = self.job.pipeline.filters.remove(0);
            let (text, status) = filter.finish();
            for path in &copies {
                self.console.files.append(path, &text)?;
            }
            self.write(&Sink::Pipe, &text)?;
            self.job.status = status;
        }
        Ok(())
    }

    /// Prints the outcome's hints and offers, and returns the rest of it.
    pub(crate) fn print_hints_and_offers(&mut self, mut outcome: Outcome) -> Outcome {
        self.note_limit(outcome.limit.take());
        for hint in outcome.hints.drain(..) {
            self.hint(&hint);
        }
        for offer in outcome.offers.drain(..) {
            match offer {
                Offer::Command(line) => self.offer(line),
                correction => self.offer_if_it_works(&correction),
            }
        }
        outcome
    }

    /// Writes to standard error. The terminal gets the translated `message`, and files and pipes get the English text.
    fn write_error(&mut self, sink: &Sink, text: &str, message: Option<&Message>) -> Check {
        self.note_limit(message.and_then(as_limit));
        if *sink != Sink::Stderr {
            return self.write(sink, text);
        }
        self.console.terminals[self.terminal].write_error(text, message);
        Ok(())
    }

    /// Writes to a sink. Text for the pipe passes through the filters first.
    fn write(&mut self, sink: &Sink, text: &str) -> Check {
        if *sink != Sink::Pipe {
            return self.deliver(sink, text);
        }

        let mut text = text.to_owned();
        for PipeFilter { filter, copies } in &mut self.job.pipeline.filters {
            text = filter.write(&text)?;
            for path in copies {
                self.console.files.append(path, &text)?;
            }
        }
        self.deliver(&self.job.pipeline.round_stdout.clone(), &text)
    }

    /// Writes text that needs no more filtering. Here, `Sink::Pipe` is the input of the next round.
    fn deliver(&mut self, sink: &Sink, text: &str) -> Check {
        let terminal = &mut self.console.terminals[self.terminal];
        match sink {
            // Inside a command substitution, standard output is captured.
            Sink::Stdout => match self.job.captures.last_mut() {
                Some(capture) => append_within_limit(capture, text)?,
                None => terminal.write(TerminalLineKind::Stdout, text),
            },
            Sink::Stderr => terminal.write(TerminalLineKind::Stderr, text),
            Sink::Pipe => {
                if let Some(piped) = &mut self.job.pipeline.piped {
                    append_within_limit(piped, text)?;
                }
            }
            Sink::File(path) => self.console.files.append(path, text)?,
            Sink::Null => {}
        }
        Ok(())
    }
}

/// Appends text to a buffer, and fails instead if the buffer would get too long.
fn append_within_limit(buffer: &mut String, text: &str) -> Check {
    check_length(buffer.len() + text.len())?;
    buffer.push_str(text);
    Ok(())
}
