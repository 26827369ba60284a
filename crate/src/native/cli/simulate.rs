//! `steplog simulate`: runs random workloads under random faults for a range of seeds, on all cores.

use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use indicatif::{ProgressBar, ProgressStyle};

use super::{Outcome, print};
use crate::native::experiment;
use crate::native::simulation::{EventLog, Failure, read, run, watch_and_log, write};
use crate::node::{Rule, RuleText};

/// A disabled rule must cause a violation within this many seeds.
const SEEDS_PER_RULE: u64 = 2000;

#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// Run this experiment (a name or a path) with each seed, instead of random workloads.
    experiment: Option<String>,
    /// The number of seeds [default: 200, or 2000 per disabled rule]
    #[arg(long)]
    seeds: Option<u64>,
    /// The first seed.
    #[arg(long, default_value_t = 0)]
    from: u64,
    /// Disable a protocol rule, and stop at the first seed that violates its guarantee.
    #[arg(long, value_name = "RULE", value_parser = rule_named, conflicts_with = "experiment")]
    without: Option<Rule>,
    /// Like --without, for every rule in turn.
    #[arg(long, conflicts_with_all = ["experiment", "without"])]
    each_rule: bool,
    /// Print the experiment of this seed instead of running it.
    #[arg(long, value_name = "SEED", conflicts_with_all = ["experiment", "each_rule"])]
    print: Option<u64>,
    /// Run only this seed, and print its faults, client calls, replies and state changes.
    #[arg(long, value_name = "SEED", conflicts_with_all = ["seeds", "from", "each_rule", "print"])]
    trace: Option<u64>,
}

fn rule_named(name: &str) -> Result<Rule, String> {
    let known = || Rule::ALL.iter().map(|text| text.name).collect::<Vec<_>>().join(", ");
    let found = Rule::ALL.iter().find(|text| text.name == name);
    found
        .map(|text| text.rule)
        .ok_or_else(|| format!("expected one of {}", known()))
}

pub fn execute(arguments: Arguments) -> Result<(), Outcome> {
    let Arguments { experiment, seeds, from, without, each_rule, print: wanted, trace } = arguments;
    if let Some(seed) = wanted {
        print(&write(seed, without));
        return Ok(());
    }
    let rules = Rule::ALL
        .iter()
        .filter(|text| each_rule || Some(text.rule) == without);
    let rules: Vec<&RuleText> = rules.collect();
    let (passed, failed) = if rules.is_empty() || trace.is_some() {
        let given = experiment
            .as_deref()
            .map(experiment::find)
            .transpose()
            .map_err(Outcome::wrong)?
            .map(Arc::new);
        let (from, seeds) = trace.map_or((from, seeds.unwrap_or(200)), |seed| (seed, 1));
        let range = seed_range(from, seeds)?;
        let log = trace.map(|_| print as EventLog);
        let progress = if trace.is_some() { ProgressBar::hidden() } else { progress_bar(seeds, String::new()) };
        let failed = on_all_cores(range, |seed| {
            let experiment = given.clone().map_or_else(|| read(seed, &write(seed, without)), Ok);
            let outcome = experiment.and_then(|experiment| watch_and_log(experiment, Some(seed), log));
            progress.inc(1);
            let is_random = given.is_none() && without.is_none();
            outcome
                .inspect_err(|failure| progress.suspend(|| print_failure(seed, failure, is_random)))
                .is_err()
        });
        progress.finish_and_clear();
        (seeds.saturating_sub(failed), failed)
    } else {
        let seeds = seed_range(from, seeds.unwrap_or(SEEDS_PER_RULE))?;
        let detected = rules.iter().filter(|rule| {
            let violation = first_violation(rule, seeds.clone());
            let RuleText { name, source, meaning, breaks, .. } = rule;
            print(&format!("without {name} ({source})\n  rule:      {}\n  guarantee: {breaks}\n", meaning.trim()));
            print(&match &violation {
                Some((seed, how)) => {
                    format!("  seed {seed}: {how}\n{}", open_command(&format!("{seed} --without {name}")))
                }
                None => "  no seed violated the guarantee\n".to_owned(),
            });
            violation.is_some()
        });
        let detected = detected.count() as u64;
        (detected, rules.len() as u64 - detected)
    };
    print(&format!("{passed} passed, {failed} failed\n"));
    if failed == 0 { Ok(()) } else { Err(Outcome::Failed(String::new())) }
}

fn seed_range(from: u64, count: u64) -> Result<RangeInclusive<u64>, Outcome> {
    let more = count
        .checked_sub(1)
        .ok_or_else(|| Outcome::wrong("--seeds 0 checks nothing: give 1 or more"))?;
    let too_high = || Outcome::Wrong(format!("the highest seed is {}: lower --from or --seeds", u64::MAX));
    Ok(from..=from.checked_add(more).ok_or_else(too_high)?)
}

/// Draws on stderr, and only if that is a terminal.
fn progress_bar(seeds: u64, message: String) -> ProgressBar {
    let style = ProgressStyle::with_template("{bar:30} {pos}/{len} seeds, {elapsed} {msg}");
    let progress = ProgressBar::new(seeds).with_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()));
    progress.set_message(message);
    progress
}

fn print_failure(seed: u64, failure: &Failure, is_random: bool) {
    let open = if is_random { open_command(&seed.to_string()) } else { String::new() };
    print(&format!("seed {seed}: {failure}\n{open}"));
}

fn open_command(arguments: &str) -> String {
    format!("  npm run test:sim -- --open {arguments}   # opens it in the page\n")
}

/// The lowest seed that violates the rule's invariant when the rule is disabled.
fn first_violation(rule: &RuleText, seeds: RangeInclusive<u64>) -> Option<(u64, Failure)> {
    let first: Mutex<Option<(u64, Failure)>> = Mutex::new(None);
    let end = AtomicU64::new(*seeds.end());
    let progress = progress_bar(seeds.end() - seeds.start() + 1, format!("without {}", rule.name));
    on_all_cores(seeds, |seed| {
        // Lower seeds that are still running may yet replace the first violation.
        if seed <= end.load(Ordering::Relaxed)
            && let Err(failure) = run(seed, Some(rule.rule)).inspect(|_| progress.inc(1))
            && failure.breaks() == Some(rule.breaks)
        {
            end.fetch_min(seed, Ordering::Relaxed);
            let mut first = first.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
            if first.as_ref().is_none_or(|(lowest, _)| seed < *lowest) {
                *first = Some((seed, failure));
            }
        }
        false
    });
    progress.finish_and_clear();
    first.into_inner().unwrap_or_else(std::sync::PoisonError::into_inner)
}

/// Counts the seeds for which the predicate holds.
fn on_all_cores(seeds: RangeInclusive<u64>, predicate: impl Fn(u64) -> bool + Sync) -> u64 {
    let seeds = Mutex::new(seeds);
    let count = AtomicU64::new(0);
    let next = || seeds.lock().unwrap_or_else(std::sync::PoisonError::into_inner).next();
    let work = || {
        while let Some(seed) = next() {
            count.fetch_add(u64::from(predicate(seed)), Ordering::Relaxed);
        }
    };
    std::thread::scope(|scope| {
        for _ in 0..std::thread::available_parallelism().map_or(1, usize::from) {
            scope.spawn(work);
        }
    });
    count.into_inner()
}
