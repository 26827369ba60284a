//! `steplog run`: runs an experiment in one of three run modes, and checks its facts.

use std::sync::Arc;

use super::knobs::Knobs;
use super::report::{self, Conclusion, Ending, Run};
use super::{Outcome, print};
use crate::experiment::syntax::duration;
use crate::experiment::{Lab, Measures, Ran, Report, RunMode, Unfinished, Variant};
use crate::native::run_mode::{self, Hooks, RunModeError};
use crate::node::{Address, Duration};
use crate::sim::NoTrace;

const AFTER_HELP: &str = "\
Examples:
  steplog run acks-0                            in the simulator
  steplog run my.toml --real                    with broker processes on this machine
  steplog run hello --bootstrap localhost:9092  against a Kafka cluster

Exit status:
  0  every structural fact holds
  1  a fact does not hold, or a program failed or reached the time limit
  2  the command line or the file is invalid
  3  the run mode cannot run this experiment

The file format is described in docs/experiments.md.";

/// Run an experiment and check its facts.
#[derive(Debug, clap::Args)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    /// A built-in experiment (see `steplog list`), or the path of an experiment file.
    pub name: String,
    #[command(flatten)]
    pub knobs: Knobs,
    /// Use this random seed instead of the experiment's.
    #[arg(long)]
    pub seed: Option<u64>,
    /// Stop at this cluster time, e.g. `3.2s`. If the programs have not finished, no fact is checked.
    #[arg(long, value_name = "DURATION", value_parser = parse_instant)]
    pub until: Option<Duration>,
    /// Fail if the programs have not finished after this much cluster time.
    #[arg(long, value_name = "DURATION", value_parser = parse_instant, default_value = "10min", conflicts_with = "until")]
    pub time_limit: Duration,
    /// Run the nodes as processes, with real sockets, files and time.
    #[arg(long, conflicts_with = "bootstrap")]
    pub real: bool,
    /// Run the clients against an existing Kafka cluster.
    #[arg(long, value_name = "HOST:PORT", value_parser = parse_bootstrap)]
    pub bootstrap: Option<String>,
    /// With --bootstrap: the shell command that injects a fault, e.g. 'kill=docker kill kafka-{node}'. Events: kill,
    /// shutdown, power-cut, disk-lost, restart, pause, resume.
    #[arg(long = "on", value_name = "EVENT=COMMAND", requires = "bootstrap", conflicts_with = "real")]
    pub on: Vec<String>,
    /// Do not shorten long values and lists.
    #[arg(long)]
    pub full: bool,
    /// Print the report as one JSON document.
    #[arg(long)]
    pub json: bool,
}

impl Arguments {
    fn limit(&self) -> Duration {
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

pub(super) fn parse_instant(text: &str) -> Result<Duration, String> {
    duration(text).ok_or_else(|| "expected a duration, e.g. 3.2s or 900ms".to_string())
}

/// As `bootstrap.servers`: one address, or several separated by commas.
fn parse_bootstrap(text: &str) -> Result<String, String> {
    for address in text.split(',') {
        let why = match Address::parse(address) {
            Ok(Address { host, port: 1.. }) if !host.is_empty() => continue,
            Ok(_) => "it needs a host, and a port above 0",
            Err(why) => why,
        };
        return Err(format!("expected HOST:PORT, several with commas between; {why}"));
    }
    Ok(text.to_string())
}

pub fn execute(arguments: Arguments) -> Outcome {
    let variant = match arguments.knobs.variant_of(&arguments.name) {
        Ok(variant) => variant,
        Err(error) => return Outcome::Wrong(error),
    };
    let experiment = &variant.experiment;
    let mode = match (arguments.real, &arguments.bootstrap) {
        (true, _) => RunMode::Real,
        (_, Some(_)) => RunMode::Bootstrap,
        _ => RunMode::Run,
    };
    if let Some(left) = experiment.left_out.iter().find(|left| left.place == mode) {
        let (name, mode, reason) = (&experiment.name, mode.name(), &left.reason.en);
        return Outcome::CannotDo(format!("{name} does not support the run mode `{mode}`: {reason}"));
    }
    match mode {
        RunMode::Real | RunMode::Bootstrap => run_in_real_time(&arguments, &variant, mode),
        RunMode::Page | RunMode::Run => simulate(&arguments, &variant),
    }
}

/// The simulator: the same trace as in the page.
fn simulate(arguments: &Arguments, variant: &Variant) -> Outcome {
    let mut lab = match Lab::new(Arc::new(variant.experiment.clone()), arguments.seed) {
        Ok(lab) => lab,
        Err(error) => return Outcome::Wrong(error.to_string()),
    };
    if let Err(error) = lab.warm_up(&mut NoTrace) {
        return Outcome::Failed(error.to_string());
    }
    lab.run(Some(arguments.limit()), &mut NoTrace);
    let programs = lab.programs();
    let report = lab.report(RunMode::Run, programs.ended());
    finish(arguments, variant, report, programs.measures(), programs.ended(), &programs.unfinished(), &[])
}

/// Our nodes as processes, or an existing cluster.
fn run_in_real_time(arguments: &Arguments, variant: &Variant, mode: RunMode) -> Outcome {
    let experiment = Arc::new(variant.experiment.clone());
    let seed = arguments.seed.unwrap_or(experiment.seed);
    let limit = Some(arguments.limit());
    let ran = match &arguments.bootstrap {
        Some(address) => match Hooks::parse(&arguments.on) {
            Ok(hooks) => run_mode::run_on_cluster(Arc::clone(&experiment), seed, limit, address, hooks),
            Err(error) => return Outcome::Wrong(error.to_string()),
        },
        None => match std::env::current_exe() {
            Ok(steplog) => run_mode::run_processes(Arc::clone(&experiment), seed, limit, &steplog),
            Err(error) => return Outcome::Failed(format!("cannot find the steplog executable: {error}")),
        },
    };
    match ran {
        Ok((ran, unfinished)) => {
            let head = Ran { seed, place: mode, trace_hash: 0, elapsed: ran.elapsed, judged: ran.ended };
            let report = Report::of(&experiment, &ran.measures, head);
            finish(arguments, variant, report, &ran.measures, ran.ended, &unfinished, &ran.remarks)
        }
        Err(RunModeError::CannotDo(text)) => Outcome::CannotDo(text),
        Err(error) => Outcome::Failed(error.to_string()),
    }
}

/// Prints the report on stdout, and remarks, warnings and errors on stderr.
fn finish(
    arguments: &Arguments,
    variant: &Variant,
    report: Report,
    measures: &Measures,
    ended: bool,
    unfinished: &[Unfinished],
    remarks: &[String],
) -> Outcome {
    let run = Run::new(variant, report, measures, arguments.ending(ended), unfinished);
    match arguments.json {
        true => print(&format!("{}\n", report::json(&run))),
        false => {
            let conclusion = match run.report.place {
                _ if run.ending != Ending::Ended => Conclusion::default(),
                RunMode::Page | RunMode::Run => Conclusion::simulated(variant, arguments.seed),
                RunMode::Real | RunMode::Bootstrap => Conclusion::measured(variant, measures),
            };
            print(&report::text(&run, &conclusion, arguments.full));
        }
    }
    let warnings = run.warnings.iter().map(|warning| format!("steplog: warning: {warning}"));
    let errors = run.errors.iter().map(|error| format!("steplog: {error}"));
    for lines in [remarks.to_vec(), warnings.collect(), errors.collect()] {
        eprint!("{}", report::lines(lines, arguments.full));
    }
    if run.report.ok { Outcome::Success } else { Outcome::Failed(String::new()) }
}
