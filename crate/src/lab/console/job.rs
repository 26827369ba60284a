//! Executes a parsed command line. A [`Job`] is its state: the position in the script, and the open loops and command
//! substitutions. A [`Shell`] runs the job until it has to wait for a process.
//!
//! The parser has flattened the line into a list of [`Operation`]s, in which loops, `&&` and `||` are jumps.
//!
//! A failure is reported in two steps. When a command fails, the job only notes that. The failure is added to the
//! line's outcome when the next pipeline begins or the line ends, because a `||` in between discards it.

use std::collections::VecDeque;
use std::sync::Arc;

use super::corrections::Corrector;
use super::limits::as_limit;
use super::line_outcome::{CommandFailure, LineOutcome};
use super::outcome::Outcome;
use super::pipeline::Pipeline;
use super::variables::Variables;
use super::{Check, ClusterAccess, Console, TerminalLineKind};
use crate::basics::message::{Message, message};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::basics::sh::{Field, Operation, Script, Statement, Word, unsupported};
use crate::kafka::tools::INTERRUPTED;
use crate::protocol::node::{ConsoleInput, EventId};

/// How many commands one line may run, with every iteration of its loops.
const COMMANDS_MAX: usize = 5_000;
/// How many bytes one line may have in its arguments, and in what the shell's own commands print.
const BYTES_MAX: usize = 8 << 20;

#[derive(Debug, Clone, Default)]
pub(super) struct Job {
    script: Arc<Script>,
    /// The index of the next operation in `script`.
    next: usize,
    /// The exit code of the last command.
    pub status: i32,
    /// The statement that is running, for the text of failures and corrections.
    pub statement: Statement,
    /// The output so far of each open command substitution, `$(…)`, innermost last.
    pub captures: Vec<String>,
    /// The output of each finished command substitution, by the number that the parser has given it.
    pub outputs: BTreeMap<usize, String>,
    /// The variables of each subshell, by the index of the operation that has begun it.
    pub subshells: BTreeMap<usize, Variables>,
    /// The remaining values of each open loop, innermost last.
    loops: Vec<VecDeque<String>>,
    pub pipeline: Pipeline,
    /// The first failure in the current pipeline. It counts unless `||` follows.
    pub failure: Option<CommandFailure>,
    /// The first limit of the console that the current pipeline has met, such as an unsupported option (see `limits`).
    limit: Option<Message>,
    /// The variables that are assigned in front of the command that is being expanded, as in `NAME=value command`.
    pub assigned_in_front: Vec<String>,
    /// Whether the statement has started one of Kafka's tools.
    pub has_started_tool: bool,
    /// Whether the job is waiting for a tool or a `sleep`.
    pub has_process: bool,
    /// Whether that process reads the lines that are typed into the terminal.
    pub reads_terminal: bool,
    /// The hints and offers that have been printed. A loop prints each only once.
    printed: BTreeSet<String>,
    /// The corrected lines that have had a trial run (see `trial`).
    pub tried_corrections: BTreeSet<String>,
    /// How many commands and bytes the line has used of `COMMANDS_MAX` and `BYTES_MAX`.
    commands: usize,
    bytes: usize,
}

impl Job {
    pub(crate) fn new(script: Script, status: i32) -> Job {
        Job { script: Arc::new(script), status, ..Job::default() }
    }

    /// Skips the rest of the line, so that nothing runs after the current process.
    pub(crate) fn abandon(&mut self) {
        self.next = self.script.len();
        self.pipeline.stages.clear();
    }

    pub(crate) fn has_more(&self) -> bool {
        self.next < self.script.len()
    }

    /// Adds to the line's count of commands, and fails if that is now too high.
    pub(crate) fn count_commands(&mut self, commands: usize) -> Check {
        self.commands += commands;
        self.check_line_limits()
    }

    /// Adds to the line's count of bytes, and fails if that is now too high.
    pub(crate) fn count_bytes(&mut self, bytes: usize) -> Check {
        self.bytes += bytes;
        self.check_line_limits()
    }

    fn check_line_limits(&self) -> Check {
        if self.commands > COMMANDS_MAX || self.bytes > BYTES_MAX {
            let mebibytes = BYTES_MAX >> 20;
            return Err(message!("console-line-limit", max = COMMANDS_MAX, mebibytes));
        }
        Ok(())
    }
}

/// Runs a job that has been taken out of its terminal for one event.
pub(super) struct Shell<'a> {
    pub console: &'a mut Console,
    pub cluster: &'a mut dyn ClusterAccess,
    pub job: Job,
    pub terminal: usize,
    pub event: EventId,
}

impl Shell<'_> {
    /// Runs the job until it ends or waits for a process. A job that waits is put back into its terminal.
    ///
    /// `result` is that of handling the current event. An error in it, or in the job, abandons the rest of the line.
    pub(crate) fn proceed(mut self, result: Check) {
        if let Err(message) = result.and_then(|()| self.run()) {
            self.abort(&message);
        }

        // When the line has ended, report its failure. An empty line only inherits the previous status, and has none.
        if !self.job.has_process && !self.job.script.is_empty() {
            self.note_failure(None);
            self.report_failure();
        }

        let terminal = &mut self.console.terminals[self.terminal];
        terminal.status = self.job.status;
        terminal.job = self.job.has_process.then_some(self.job);
    }

    /// Fails the whole line: prints why, skips the rest of the line, and interrupts the running process.
    fn abort(&mut self, why: &Message) {
        self.fail_trial(&Outcome::refusal(why.clone()));
        self.hint(why);

        self.job.abandon();
        self.job.pipeline = Pipeline::default();
        self.job.status = 1;
        self.note_failure(None);
        if self.job.has_process {
            self.stop_process();
        }
    }

    pub(crate) fn line_outcome(&mut self) -> &mut LineOutcome {
        &mut self.console.terminals[self.terminal].outcome
    }

    /// Notes a failure of `command` if the exit status is an error, and the pipeline has not failed before. Without a
    /// command's text, the failure names the whole statement.
    pub(crate) fn note_failure(&mut self, command: Option<&str>) {
        let job = &mut self.job;
        if !matches!(job.status, 0 | INTERRUPTED) && job.failure.is_none() {
            let command = command.filter(|text| !text.is_empty()).unwrap_or(&job.statement.text);
            job.failure = Some(CommandFailure::exit(command, job.status));
        }
    }

    /// Moves the noted failure, if there is one, to the line's outcome, together with the limit that may explain it.
    fn report_failure(&mut self) {
        let limit = self.job.limit.take();
        if let Some(failure) = self.job.failure.take() {
            self.line_outcome().add_failure(CommandFailure { limit, ..failure });
        }
    }

    pub(crate) fn note_limit(&mut self, limit: Option<Message>) {
        self.job.limit = self.job.limit.take().or(limit);
    }

    /// Interrupts the process, because its output is no longer read.
    pub(crate) fn stop_process(&mut self) {
        if !self.job.pipeline.is_closed {
            self.job.pipeline.is_closed = true;
            self.give_input(ConsoleInput::Interrupt);
        }
    }

    pub(crate) fn hint(&mut self, hint: &Message) {
        self.note_limit(as_limit(hint));
        let is_new = self.job.printed.insert(hint.to_string());
        if is_new {
            self.console.terminals[self.terminal].hint(hint);
        }
    }

    pub(crate) fn offer(&mut self, line: String) {
        let is_new = self.job.printed.insert(line.clone());
        if is_new {
            self.console.terminals[self.terminal].push(TerminalLineKind::Offer, line);
        }
    }

    pub(crate) fn corrector(&self) -> Corrector<'_> {
        Corrector { files: &self.console.files, cluster: self.cluster }
    }

    /// Starts the remaining stages of the current pipeline, and then executes the next operations, until a process
    /// runs.
    fn run(&mut self) -> Check {
        let script = self.job.script.clone();
        while !self.job.has_process {
            if let Some(stage) = self.job.pipeline.stages.pop_front() {
                self.start_stage(stage)?;
                continue;
            }
            let Some(operation) = script.get(self.job.next) else { break };
            self.job.next += 1;
            self.execute(operation)?;
        }
        Ok(())
    }

    fn execute(&mut self, operation: &Operation) -> Check {
        let job = &mut self.job;
        match operation {
            Operation::Statement(statement) => {
                job.statement.clone_from(statement);
                job.has_started_tool = false;
            }
            Operation::Pipeline(commands) => {
                self.report_failure();
                self.begin_pipeline(commands)?;
            }
            // This is `&&`, which skips the next pipeline after a failure, or `||`, which skips it after a success.
            Operation::SkipIf { has_failed: skips_after_failure, to } => {
                let has_failed = job.status != 0;
                if has_failed == *skips_after_failure {
                    job.next = *to;
                } else if has_failed {
                    // The command after `||` handles the failure, so it is not reported.
                    job.failure = None;
                }
            }
            Operation::Jump(to) => job.next = *to,
            Operation::BeginSubshell { outer, inline } => {
                let start = job.next - 1;
                self.begin_subshell(start, outer, inline.as_ref())?;
            }
            Operation::Capture => job.captures.push(String::new()),
            Operation::EndCapture(capture) => {
                job.outputs.insert(*capture, job.captures.pop().unwrap_or_default());
            }
            Operation::BeginLoop(words) => {
                let fields = self.expand(words)?;
                self.refuse_file_patterns(&fields)?;
                self.job
                    .loops
                    .push(fields.into_iter().map(|field| field.value).collect());
            }
            Operation::NextValue { variable, nesting, end } => match job.loops.last_mut().and_then(VecDeque::pop_front)
            {
                Some(value) => {
                    // The extra byte makes an empty value count towards the limit too.
                    job.count_bytes(value.len() + 1)?;
                    self.assign(nesting, variable, &value)?;
                }
                None => {
                    job.loops.pop();
                    job.next = *end;
                }
            },
        }
        Ok(())
    }

    /// Replaces the variables and command substitutions in the words, and splits the results into fields, as bash does.
    pub(crate) fn expand(&mut self, words: &[Word]) -> Check<Vec<Field>> {
        let mut fields = Vec::new();
        for word in words {
            // `IFS` would change where bash splits the word, which the console does not implement.
            if word.is_split() && self.has_ifs() {
                return Err(unsupported("IFS", message!("sh-use-words")));
            }

            let word_fields = word.fields(self)?;
            self.job
                .count_bytes(word_fields.iter().map(|field| field.value.len() + 1).sum())?;
            fields.extend(word_fields);
        }
        Ok(fields)
    }

    fn has_ifs(&self) -> bool {
        let mut shells = self.job.subshells.values().chain([&self.console.variables]);
        shells.any(|variables| variables.assigned("IFS").is_some())
    }

    /// Refuses a pattern that bash would expand. If no file matches, bash leaves it as it is, and so does the console.
    pub(crate) fn refuse_file_patterns(&self, fields: &[Field]) -> Check {
        let would_expand = |field: &&Field| field.is_pattern && self.console.files.may_match(&field.value);
        match fields.iter().find(would_expand) {
            Some(pattern) => Err(unsupported(&pattern.value, message!("sh-use-file-names"))),
            None => Ok(()),
        }
    }
}
