//! Implements `steplog run` for Java files: runs their programs together on one cluster, and decides the command's last
//! lines and its exit status.
//!
//! Call [`JavaRun::new`], and then [`JavaRun::simulate`]. To run on a real cluster instead, the caller drives the
//! programs of [`JavaRun::create_programs`] itself, and then calls [`JavaRun::conclude`].

use std::sync::Arc;

use super::java_experiment::{build_experiment, program_name};
use super::java_files::{CompiledFile, refuse_sample_data};
use super::java_options::JavaOptions;
use super::output::escape_controls;
use crate::basics::message::{Language, Message, message};
use crate::java::Stream;
use crate::lab::simulation::Lab;
use crate::presentation::history::error::RunError;
use crate::protocol::node::{Duration, Instant};
use crate::simulator::experiment::{Experiment, RunMode};
use crate::simulator::runner::{Activity, JavaSetup, ProcessExit, Programs, SHUTDOWN_HOOK_TIMEOUT};
use crate::simulator::sim::{EPOCH_MS, NoTrace};

/// The most events that a run without `--until` simulates, which is about two million sends. Without this limit, a
/// loop that sends without a pause would run for many minutes.
const DEFAULT_EVENTS_MAX: u64 = 6_000_000;

/// A long loop of sends reports its progress after this many events, which take a few seconds.
const PROGRESS_EVENTS: u64 = 500_000;

/// Receives what the programs print, as they print it.
pub(crate) type Print<'a> = &'a mut dyn FnMut(Stream, &str);

/// How the command ends, after the programs' own output.
#[derive(Debug)]
pub(crate) struct JavaRunOutcome {
    /// The text for standard error: whole lines, or nothing.
    pub stderr: String,
    pub status: u8,
}

/// How a program exited.
struct Exit<'a> {
    name: &'a String,
    /// The exit code, or `None` if the shutdown hooks did not finish.
    code: Option<i32>,
    /// Whether the program was still running at the `until` time, and exited on the Ctrl-C that it got then.
    is_stopped_by_until: bool,
}

/// Java programs that start together on one cluster.
#[derive(Debug)]
pub(crate) struct JavaRun {
    experiment: Arc<Experiment>,
    options: JavaOptions,
    /// The text for standard error before the programs start: whole lines, or nothing.
    pub notes: String,
    /// The names of the programs that run tests.
    test_programs: Vec<String>,
}

impl JavaRun {
    /// Makes a program of each file that has a `main` or statements. Fails if there is none, or if an option is
    /// invalid.
    pub(crate) fn new(files: Vec<CompiledFile>, options: JavaOptions) -> Result<JavaRun, Message> {
        let experiment = Arc::new(build_experiment(&files, &options)?);

        // The programs must not touch other people's data on an existing cluster.
        if options.uses_existing_cluster() {
            refuse_sample_data(&files)?;
            experiment.check_consumer_topics()?;
        }

        let test_programs = files
            .iter()
            .filter(|file| file.compilation.can_run && file.compilation.has_tests)
            .map(|file| program_name(file, &files).to_owned())
            .collect();
        let notes = steplog_lines(&Vec::from_iter(files.into_iter().flat_map(|file| file.notes)), options.language);
        Ok(JavaRun { experiment, options, notes, test_programs })
    }

    /// The programs before their start. `epoch_ms` is the wall clock at [`Instant::ZERO`].
    pub(crate) fn create_programs(&self, epoch_ms: i64) -> Programs {
        let setup = JavaSetup {
            seed: self.options.seed,
            epoch_ms,
            stops_at_lines: false,
            is_from_command_line: true,
            is_external: self.options.uses_existing_cluster(),
        };
        Programs::with_java_setup(Arc::clone(&self.experiment), setup)
    }

    /// Runs the programs in the simulator until they have ended, and passes on what they print.
    pub(crate) fn simulate(&self, print: Print<'_>) -> Result<JavaRunOutcome, RunError> {
        let mut lab = Lab::for_programs(self.create_programs(EPOCH_MS), self.options.seed).map_err(RunError::Config)?;
        lab.warm_up(&mut NoTrace).map_err(RunError::WarmUp)?;

        // The programs stop themselves at the `until` time, so the simulator needs no deadline of its own.
        let no_deadline = Instant(u64::MAX);
        let event_count = |lab: &Lab| lab.world().next_ordinal();
        loop {
            for (stream, text) in &lab.take_written() {
                print(*stream, text);
            }
            if event_count(&lab).is_multiple_of(PROGRESS_EVENTS) {
                self.report_progress(&lab, print);
            }

            let has_stepped = lab.step_within_limits(no_deadline, &mut NoTrace);
            if !has_stepped {
                return Ok(self.conclude(lab.programs(), RunMode::Run));
            }
            if self.options.has_event_limit && event_count(&lab) > DEFAULT_EVENTS_MAX {
                return Ok(self.conclude_at_event_limit(&lab));
            }
        }
    }

    fn conclude_at_event_limit(&self, lab: &Lab) -> JavaRunOutcome {
        let time = format_seconds(lab.elapsed());
        let millions = DEFAULT_EVENTS_MAX / 1_000_000;
        let why = message!("run-java-too-many-events", time, millions).text(self.options.language);
        JavaRunOutcome { stderr: format!("steplog: {why}\n"), status: 1 }
    }

    fn report_progress(&self, lab: &Lab, print: Print<'_>) {
        let count: u64 = self
            .activities(lab.programs())
            .map(|(_, activity)| activity.sent)
            .sum();
        if count > 0 {
            let progress = message!("run-java-progress", time = format_seconds(lab.elapsed()), count);
            print(Stream::Error, &steplog_lines(&[progress], self.options.language));
        }
    }

    /// The name of each program, with what its Kafka clients have done so far.
    fn activities<'a>(&'a self, programs: &'a Programs) -> impl Iterator<Item = (&'a String, &'a Activity)> {
        let clients = self.experiment.clients.iter().enumerate();
        clients.filter_map(move |(index, client)| Some((&client.name, programs.inspect_java(index)?.activity)))
    }

    /// The notices to print after the programs have ended, and the command's exit status.
    pub(crate) fn conclude(&self, programs: &Programs, mode: RunMode) -> JavaRunOutcome {
        let mut lines = Vec::new();
        for (name, activity) in self.activities(programs) {
            for notice in [activity.problems(), activity.notices()].concat() {
                lines.push(Message::verbatim(name).with_detail(&notice));
            }
        }

        let exits = self.exits(programs);
        lines.extend(self.stopped_by_until_notice(&exits, mode));
        for exit in exits.iter().filter(|exit| exit.code.is_none()) {
            let time = format_seconds(SHUTDOWN_HOOK_TIMEOUT);
            lines.push(message!("run-java-hooks-unfinished", name = exit.name, time));
        }
        lines.extend_from_slice(programs.failure_messages());

        // An exit status has only one byte, and the operating system would truncate the code in the same way.
        let status = self.exit_code(programs, &exits) as u8;
        JavaRunOutcome { stderr: steplog_lines(&lines, self.options.language), status }
    }

    /// Names the programs that were still running at the `until` time, if there are any.
    fn stopped_by_until_notice(&self, exits: &[Exit<'_>], mode: RunMode) -> Option<Message> {
        let until = self.options.until?;
        let stopped = exits.iter().filter(|exit| exit.is_stopped_by_until);
        let names: Vec<Message> = stopped.map(|exit| Message::verbatim(exit.name)).collect();
        if names.is_empty() {
            return None;
        }

        let names = Message::list(names);
        let time = format_seconds(until);
        Some(match mode {
            RunMode::Page | RunMode::Run => message!("run-java-stopped-virtual", names, time),
            RunMode::Real | RunMode::Bootstrap => message!("run-java-stopped", names, time),
        })
    }

    fn exits(&self, programs: &Programs) -> Vec<Exit<'_>> {
        let mut exits = Vec::new();
        for (index, client) in self.experiment.clients.iter().enumerate() {
            let ending = programs.lifecycle(index).ending;
            if let Some(&ProcessExit::Exited { code, is_timed: is_stopped_by_until }) = ending {
                exits.push(Exit { name: &client.name, code, is_stopped_by_until });
            }
        }
        exits
    }

    /// The exit code is 1 if the runner has recorded a failure, such as an exceeded limit or an unsupported feature.
    /// Otherwise it is the programs' first non-zero code.
    fn exit_code(&self, programs: &Programs, exits: &[Exit<'_>]) -> i32 {
        if !programs.failure_messages().is_empty() {
            return 1;
        }

        for exit in exits {
            // Getting Ctrl-C at the `until` time is no failure, except for tests, which must finish before that.
            if exit.is_stopped_by_until && !self.test_programs.contains(exit.name) {
                continue;
            }

            let code = exit.code.unwrap_or(1);
            if code != 0 {
                return code;
            }
        }
        0
    }
}

/// The messages as lines that begin with `steplog:`, to tell them from the programs' output.
fn steplog_lines(lines: &[Message], language: Language) -> String {
    escape_controls(&String::from_iter(lines.iter().map(|line| format!("steplog: {}\n", line.text(language)))))
}

/// A duration such as `1.5 s`, without trailing zeros.
fn format_seconds(span: Duration) -> String {
    let exact = format!("{}.{:06}", span.0 / 1_000_000, span.0 % 1_000_000);
    format!("{} s", exact.trim_end_matches('0').trim_end_matches('.'))
}
