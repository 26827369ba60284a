//! What `steplog run` prints: a report as text for people, or as JSON for scripts.

mod conclusion;
mod findings;
mod json;
mod text;

use std::sync::Arc;

use self::conclusion::Conclusion;
use self::findings::{Ending, Run};
use super::output::{ExitStatus, Output, escape_controls};
use crate::experiment::{Experiment, Report, RunMode, Variant};
use crate::lab::Lab;
use crate::node::Duration;
use crate::runner::Unfinished;
use crate::script::Measures;
use crate::sim::NoTrace;

/// The options of `steplog run` that apply in every run mode.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RunOptions {
    /// Replaces the experiment's own.
    pub seed: Option<u64>,
    /// Stops the run without failing it. It replaces `time_limit`.
    pub until: Option<Duration>,
    pub time_limit: Duration,
    /// Long values and lists are not shortened.
    pub full: bool,
    pub json: bool,
}

impl RunOptions {
    /// The cluster time at which the run stops.
    pub fn limit(&self) -> Duration {
        self.until.unwrap_or(self.time_limit)
    }

    fn ending(&self, ended: bool) -> Ending {
        match (ended, self.until) {
            (true, _) => Ending::Ended,
            (false, Some(_)) => Ending::Stopped,
            (false, None) => Ending::TimedOut(self.time_limit),
        }
    }
}

/// What a run has produced, in any run mode.
pub(crate) struct RunResults<'a> {
    pub report: Report,
    pub measures: &'a Measures,
    /// Every program finished or failed.
    pub ended: bool,
    pub unfinished: &'a [Unfinished],
    /// Lines for stderr.
    pub remarks: &'a [String],
}

/// The error, if the experiment does not support this run mode.
pub(crate) fn unsupported(experiment: &Experiment, mode: RunMode) -> Option<Output> {
    let reason = &experiment.left_out.iter().find(|left| left.place == mode)?.reason.en;
    let error = format!("{} does not support the run mode `{}`: {reason}", experiment.name, mode.name());
    Some(Output::error(ExitStatus::Unsupported, &error))
}

/// Runs the variant in the simulator, with the same trace as in the page.
pub(crate) fn simulate(variant: &Variant, options: &RunOptions) -> Output {
    if let Some(error) = unsupported(&variant.experiment, RunMode::Run) {
        return error;
    }
    let mut lab = match Lab::new(Arc::new(variant.experiment.clone()), options.seed) {
        Ok(lab) => lab,
        Err(error) => return Output::error(ExitStatus::Invalid, &error),
    };
    if let Err(error) = lab.warm_up(&mut NoTrace) {
        return Output::error(ExitStatus::Failed, &error);
    }
    lab.run(Some(options.limit()), &mut NoTrace);
    let programs = lab.programs();
    let (ended, unfinished) = (programs.ended(), programs.unfinished());
    let report = lab.report(RunMode::Run, ended);
    let results = RunResults { report, measures: programs.measures(), ended, unfinished: &unfinished, remarks: &[] };
    render(variant, options, results)
}

/// The report on stdout, and remarks, warnings and errors on stderr.
pub(crate) fn render(variant: &Variant, options: &RunOptions, results: RunResults<'_>) -> Output {
    let RunResults { report, measures, ended, unfinished, remarks } = results;
    let run = Run::new(variant, report, measures, options.ending(ended), unfinished);
    let stdout = match options.json {
        true => json::json(&run),
        false => {
            let conclusion = match run.report.place {
                _ if !ended => Conclusion::default(),
                RunMode::Page | RunMode::Run => Conclusion::simulated(variant, options.seed),
                RunMode::Real | RunMode::Bootstrap => Conclusion::measured(variant, measures),
            };
            escape_controls(&text::text(&run, &conclusion, options.full))
        }
    };
    let mut stderr = String::new();
    for (prefix, lines) in [("", remarks), ("steplog: warning: ", &run.warnings[..]), ("steplog: ", &run.errors[..])] {
        stderr += &text::lines(lines.iter().map(|line| format!("{prefix}{line}")).collect(), options.full);
    }
    let stderr = escape_controls(&stderr);
    Output { stdout, stderr, status: if run.report.ok { ExitStatus::Success } else { ExitStatus::Failed } }
}

/// Sixteen hexadecimal digits: JSON's numbers are too small.
fn trace_hash(report: &Report) -> String {
    format!("{:016x}", report.trace_hash)
}
