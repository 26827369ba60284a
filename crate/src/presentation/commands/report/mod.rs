//! What `steplog run` prints: a report as text for people, or as JSON for scripts.
//!
//! The report compares the experiment's *facts*, which are values that the run measures, with their expected values.
//! The *run mode* says where the experiment runs: in the simulator, on steplog's own processes, or on an existing
//! cluster. Some fields call it `place`.

mod conclusion;
mod diagnostics;
mod json;
mod text;

use std::sync::Arc;

use self::conclusion::LessonConclusion;
use self::diagnostics::{Ending, JudgedRun};
use self::text::Length;
use super::output::{ExitStatus, Output, escape_controls};
use crate::basics::message::{Argument, Language, Message, message};
use crate::lab::simulation::Lab;
use crate::presentation::history::error::RunError;
use crate::protocol::node::Duration;
use crate::simulator::experiment::{Experiment, Report, RunMode, Variant};
use crate::simulator::runner::Unfinished;
use crate::simulator::script::Measures;
use crate::simulator::sim::NoTrace;

/// The options of `steplog run` that apply in every run mode.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RunOptions {
    /// A seed that replaces the experiment's seed.
    pub seed: Option<u64>,
    /// Stops the run, which is then incomplete if it has facts or faults left. It replaces `time_limit`.
    pub until: Option<Duration>,
    pub time_limit: Duration,
    /// Long values and lists are not shortened.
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

    fn ending(&self, ended: bool) -> Ending {
        if ended {
            Ending::Ended
        } else if self.until.is_some() {
            Ending::Stopped
        } else {
            Ending::TimedOut(self.time_limit)
        }
    }
}

/// What a run has produced, in any run mode.
pub(crate) struct RunResults<'a> {
    /// The value of each fact, and whether it holds.
    pub report: Report,
    /// What the clients have observed, such as the outcome of each send.
    pub measures: &'a Measures,
    /// A message for each of the failures in `measures`, in the same order.
    pub failure_messages: &'a [Message],
    /// Whether every program finished or failed.
    pub ended: bool,
    /// The programs that were still running at the end, each with its line.
    pub unfinished: &'a [Unfinished],
    /// Lines that the run mode adds to stderr, before the warnings.
    pub remarks: &'a [String],
}

/// The error, if the experiment does not support this run mode.
pub(crate) fn unsupported_mode_error(experiment: &Experiment, mode: RunMode, language: Language) -> Option<Output> {
    // `left_out` lists the unsupported run modes, each with its reason.
    let reason = language.of(&experiment.left_out.iter().find(|left| left.place == mode)?.reason);
    let error = message!("report-unsupported-mode", name = experiment.name, mode = mode.name(), reason);
    Some(Output::error(ExitStatus::Unsupported, &error.text(language)))
}

/// The cluster at t = 0, without a trace. `seed` replaces the experiment's own.
pub(crate) fn warmed_up_lab(experiment: &Experiment, seed: Option<u64>) -> Result<Lab, RunError> {
    let mut lab = Lab::new(Arc::new(experiment.clone()), seed).map_err(RunError::Config)?;
    lab.warm_up(&mut NoTrace).map_err(RunError::WarmUp)?;
    Ok(lab)
}

/// Runs the variant in the simulator, with the same trace as in the page.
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

/// The report on stdout, and remarks, warnings and errors on stderr.
pub(crate) fn render(variant: &Variant, options: &RunOptions, results: RunResults<'_>) -> Output {
    let RunResults { report, measures, failure_messages, ended, unfinished, remarks } = results;
    let run = JudgedRun::new(variant, report, measures, failure_messages, options.ending(ended), unfinished);

    let length = if options.full { Length::Full } else { Length::Bounded };
    let stdout = if options.json {
        json::json(&run)
    } else {
        // The conclusion has the lesson's counters and the text of its last step. A run that was cut off has none.
        let conclusion = match run.report.place {
            _ if !ended => LessonConclusion::default(),
            RunMode::Page | RunMode::Run => LessonConclusion::simulated(variant, options.seed),
            RunMode::Real | RunMode::Bootstrap => LessonConclusion::measured(variant, measures),
        };
        escape_controls(&text::text(&run, &conclusion, length))
    };

    let line = |message: &Message| format!("steplog: {}", message.text(options.language));
    let warnings = run
        .warnings
        .iter()
        .map(|warning| line(&message!("report-warning", warning)))
        .collect();
    let sections = [remarks.to_vec(), warnings, run.errors.iter().map(line).collect()];
    let sections = sections.map(|lines| text::lines(lines, length, options.language));
    let stderr = escape_controls(&sections.concat());

    Output { stdout, stderr, status: if run.report.ok { ExitStatus::Success } else { ExitStatus::Failed } }
}

/// The trace hash as sixteen hexadecimal digits, because JSON's numbers are too small for it.
fn trace_hash(report: &Report) -> String {
    format!("{:016x}", report.trace_hash)
}
