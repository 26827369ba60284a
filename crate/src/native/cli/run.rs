//! `steplog run`: an experiment and its facts, in one of three places.

use std::sync::Arc;

use super::knobs::Knobs;
use super::{Outcome, print, report};
use crate::experiment::syntax::duration;
use crate::experiment::{FaultKind, Lab, Measures, Ran, Report, RunMode, Variant};
use crate::native::place::{self, Hooks, PlaceError};
use crate::node::Duration;
use crate::sim::NoTrace;

/// Run an experiment and check its facts.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// An experiment's name (see `steplog list`), or a path to an experiment.toml.
    pub name: String,
    #[command(flatten)]
    pub knobs: Knobs,
    /// Replaces the experiment's seed.
    #[arg(long)]
    pub seed: Option<u64>,
    /// Stop at this instant of cluster time, e.g. `3.2s` or `900ms`. Before the end nothing is judged.
    #[arg(long, value_name = "T", value_parser = parse_instant)]
    pub until: Option<Duration>,
    /// Run with real processes, ports, files, clocks and signals.
    #[arg(long, conflicts_with = "bootstrap")]
    pub real: bool,
    /// Run against the Kafka cluster that answers there.
    #[arg(long, value_name = "HOST:PORT", value_parser = parse_bootstrap)]
    pub bootstrap: Option<String>,
    /// With --bootstrap: what carries out a fault, as `EVENT=command {node}`. Events: kill, stop, cont, term, start,
    /// power-cut, disk-lost.
    #[arg(long = "on", value_name = "EVENT=COMMAND", requires = "bootstrap", conflicts_with = "real")]
    pub on: Vec<String>,
    /// Print one JSON document instead of tables.
    #[arg(long)]
    pub json: bool,
}

pub(super) fn parse_instant(text: &str) -> Result<Duration, String> {
    duration(text).ok_or_else(|| "expected a duration, e.g. 3.2s or 900ms".to_string())
}

/// As `bootstrap.servers`: one address, or several separated by commas.
fn parse_bootstrap(text: &str) -> Result<String, String> {
    let is_address = |address: &str| {
        let parts = address.rsplit_once(':');
        parts.is_some_and(|(host, port)| !host.is_empty() && port.parse::<u16>().is_ok_and(|port| port > 0))
    };
    let fits = text.split(',').all(is_address);
    fits.then(|| text.to_string()).ok_or_else(|| "expected HOST:PORT, several with commas between".to_string())
}

pub fn execute(arguments: Arguments) -> Outcome {
    let variant = match arguments.knobs.variant_of(&arguments.name) {
        Ok(variant) => variant,
        Err(error) => return Outcome::Wrong(error),
    };
    let experiment = &variant.experiment;
    let place = match (arguments.real, &arguments.bootstrap) {
        (true, _) => RunMode::Real,
        (_, Some(_)) => RunMode::Bootstrap,
        _ => RunMode::Run,
    };
    if let Some(left) = experiment.left_out.iter().find(|left| left.place == place) {
        return Outcome::CannotDo(format!(
            "{} does not run in place `{}`: {}",
            experiment.name,
            place.name(),
            left.reason.en
        ));
    }
    match place {
        RunMode::Real | RunMode::Bootstrap => run_on_real_time(&arguments, &variant, place),
        RunMode::Page | RunMode::Run => run_virtually(&arguments, &variant),
    }
}

/// The simulator: the same trace as in the page.
fn run_virtually(arguments: &Arguments, variant: &Variant) -> Outcome {
    let mut lab = match Lab::new(Arc::new(variant.experiment.clone()), arguments.seed) {
        Ok(lab) => lab,
        Err(error) => return Outcome::Wrong(error.to_string()),
    };
    if let Err(error) = lab.warm_up(&mut NoTrace) {
        return Outcome::Failed(error.to_string());
    }
    lab.run(arguments.until, &mut NoTrace);
    let stopped = arguments.until.is_some() && !lab.programs().ended();
    let report = lab.report(RunMode::Run, !stopped);
    finish(arguments.json, variant, report, lab.programs().measures(), stopped)
}

/// Our nodes as processes, or a foreign cluster.
fn run_on_real_time(arguments: &Arguments, variant: &Variant, place: RunMode) -> Outcome {
    let experiment = Arc::new(variant.experiment.clone());
    let seed = arguments.seed.unwrap_or(experiment.seed);
    let until = arguments.until;
    let ran = match &arguments.bootstrap {
        Some(address) => match Hooks::parse(&arguments.on) {
            Ok(hooks) => place::bootstrap(Arc::clone(&experiment), seed, until, address, hooks),
            Err(error) => return Outcome::Wrong(error.to_string()),
        },
        None => match std::env::current_exe() {
            Ok(steplog) => place::real(Arc::clone(&experiment), seed, until, &steplog),
            Err(error) => return Outcome::Failed(format!("cannot find this program's own file: {error}")),
        },
    };
    match ran {
        Ok(ran) => {
            let head = Ran { seed, place, trace_hash: 0, elapsed: ran.elapsed, judged: ran.ended || until.is_none() };
            let report = Report::of(&experiment, &ran.measures, head);
            let outcome = finish(arguments.json, variant, report, &ran.measures, !head.judged);
            for remark in ran.remarks {
                eprintln!("{remark}");
            }
            outcome
        }
        Err(PlaceError::CannotDo(text)) => Outcome::CannotDo(text),
        Err(error) => Outcome::Failed(error.to_string()),
    }
}

/// Prints a report and turns it into how the command ends. `stopped`: `--until` ended the run early.
fn finish(json: bool, variant: &Variant, report: Report, measures: &Measures, stopped: bool) -> Outcome {
    let experiment = &variant.experiment;
    let report = variant.report(report, measures);
    match json {
        true => print(&format!("{}\n", report::json(variant, &report))),
        false => print(&report::text(variant, &report, measures, stopped)),
    }
    for failure in &measures.failures {
        let line = failure.line.map(|line| format!(", line {}", line + 1)).unwrap_or_default();
        eprintln!("steplog: the program of {}{line}: {}", failure.client, failure.what);
    }
    // Without a judged fact, nothing else would show that a program is stuck.
    let is_unchecked = !stopped && report.facts.iter().all(|fact| fact.holds.is_none());
    if (!report.ok || is_unchecked) && measures.failures.is_empty() {
        for program in experiment.programs.iter().filter(|program| !measures.ended.contains_key(&program.client)) {
            eprintln!("steplog: the program of {} did not finish; check what it waits for", program.client);
        }
    }
    for (index, fault) in experiment.faults.iter().enumerate() {
        if matches!(fault.what, FaultKind::Frame(_)) && !measures.fault_at.contains_key(&index) {
            eprintln!("steplog: fault {} met no frame", index + 1);
        }
    }
    if report.ok { Outcome::Success } else { Outcome::Failed(String::new()) }
}
