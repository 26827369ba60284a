//! Implements `steplog run` for an experiment: simulates it, and renders a report as text or as JSON. The native binary
//! can also run an experiment on a real cluster, and then calls only [`render`].
//!
//! The report is mainly about the experiment's *facts*. A fact is a value that the run measures, such as the number of
//! lost records, together with the value that the experiment expects.

mod conclusion;
mod diagnostics;
mod facts;
mod format;
mod json;
mod summary;
mod text;
mod warnings;

use std::sync::Arc;

use self::conclusion::LessonConclusion;
use self::diagnostics::{FinishedRun, StopReason};
use self::format::{Length, join_lines};
use super::output::{ExitStatus, Output, escape_controls};
use crate::basics::message::{Argument, Language, Message, message};
use crate::lab::simulation::Lab;
use crate::presentation::history::error::RunError;
use crate::protocol::node::Duration;
use crate::simulator::experiment::{Experiment, Report, RunMode, Variant};
use crate::simulator::runner::Unfinished;
use crate::simulator::script::Measures;
use crate::simulator::sim::NoTrace;

/// The options of `steplog run` that apply both in the simulator and on a real cluster.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RunOptions {
    /// A seed that replaces the experiment's seed.
    pub seed: Option<u64>,
    /// `--until`: the cluster time at which to stop on purpose. Reaching it is no failure.
    pub until: Option<Duration>,
    /// `--time-limit`: the cluster time at which the run fails. It applies only without `until`.
    pub time_limit: Duration,
    /// `--full`: long values and lists are not shortened.
    pub full: bool,
    pub json: bool,
    /// The language of the warnings and errors on stderr.
    pub language: Language,
}

impl RunOptions {
    /// The cluster time at which the run stops.
    pub(crate) fn limit(&self) -> Duration {
        self.until.unwrap_or(self.time_limit)
    }

    fn stop_reason(&self, have_programs_ended: bool) -> StopReason {
        if have_programs_ended {
            StopReason::ProgramsEnded
        } else if self.until.is_some() {
            StopReason::Until
        } else {
            StopReason::TimeLimit(self.time_limit)
        }
    }
}

/// What a run has produced, in the simulator or on a real cluster.
pub(crate) struct RunResults<'a> {
    /// The value of each fact, and whether it holds.
    pub report: Report,
    /// What the clients have observed, such as the outcome of each send.
    pub measures: &'a Measures,
    /// Why each program in `measures.failures` has failed, in the same order.
    pub failure_messages: &'a [Message],
    /// Whether every program finished or failed.
    pub ended: bool,
    /// The programs that were still running at the end, each with its line.
    pub unfinished: &'a [Unfinished],
    /// Notes from a run on a real cluster, which go to stderr before the warnings.
    pub remarks: &'a [String],
}

/// The error to print if the experiment cannot run in this mode, for example on an existing cluster.
pub(crate) fn unsupported_mode_error(experiment: &Experiment, mode: RunMode, language: Language) -> Option<Output> {
    let unsupported_modes = &experiment.left_out;
    let unsupported = unsupported_modes
        .iter()
        .find(|unsupported| unsupported.place == mode)?;

    let reason = language.of(&unsupported.reason);
    let error = message!("report-unsupported-mode", name = experiment.name, mode = mode.name(), reason);
    Some(Output::error(ExitStatus::Unsupported, &error.text(language)))
}

/// Starts the experiment's cluster in the simulator, and returns it at the moment when the programs begin. `seed`
/// replaces the experiment's own.
pub(crate) fn warmed_up_lab(experiment: &Experiment, seed: Option<u64>) -> Result<Lab, RunError> {
    let mut lab = Lab::new(Arc::new(experiment.clone()), seed).map_err(RunError::Config)?;
    lab.warm_up(&mut NoTrace).map_err(RunError::WarmUp)?;
    Ok(lab)
}

/// Runs the experiment in the simulator, and renders its report.
pub(crate) fn simulate(variant: &Variant, options: &RunOptions) -> Output {
    if let Some(error) = unsupported_mode_error(&variant.experiment, RunMode::Run, options.language) {
        return error;
    }

    let mut lab = match warmed_up_lab(&variant.experiment, options.seed) {
        Ok(lab) => lab,
        Err(error) => {
            let status = if matches!(error, RunError::Config(_)) { ExitStatus::Invalid } else { ExitStatus::Failed };
            return Output::error(status, &error.to_message().text(options.language));
        }
    };

    lab.run(Some(options.limit()), &mut NoTrace);
    let programs = lab.programs();
    let ended = programs.ended();
    let unfinished = programs.unfinished();
    let report = lab.report(RunMode::Run, ended);
    let measures = programs.measures();
    let failure_messages = programs.failure_messages();
    let results = RunResults { report, measures, failure_messages, ended, unfinished: &unfinished, remarks: &[] };
    render(variant, options, results)
}

/// Puts the report on stdout, and the remarks, warnings and errors on stderr.
pub(crate) fn render(variant: &Variant, options: &RunOptions, results: RunResults<'_>) -> Output {
    let remarks = results.remarks;
    let stop_reason = options.stop_reason(results.ended);
    let run = FinishedRun::new(variant, results, stop_reason);

    let length = if options.full { Length::Full } else { Length::Shortened };
    let stdout = if options.json {
        json::render(&run)
    } else {
        let conclusion = LessonConclusion::of(&run, options.seed);
        escape_controls(&text::render(&run, &conclusion, length))
    };
    let stderr = render_stderr(&run, remarks, length, options.language);

    Output { stdout, stderr, status: if run.report.ok { ExitStatus::Success } else { ExitStatus::Failed } }
}

fn render_stderr(run: &FinishedRun<'_>, remarks: &[String], length: Length, language: Language) -> String {
    let line = |message: &Message| format!("steplog: {}", message.text(language));
    let warnings = run
        .warnings
        .iter()
        .map(|warning| line(&message!("report-warning", warning)));
    let errors = run.errors.iter().map(line);

    // Each section is shortened separately, so that many warnings cannot hide the errors.
    let sections = [remarks.to_vec(), warnings.collect(), errors.collect()];
    escape_controls(&sections.map(|lines| join_lines(lines, length, language)).concat())
}
