//! `steplog simulate`: runs random workloads under random faults for a range of seeds, on all cores.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use indicatif::{ProgressBar, ProgressStyle};

use super::{Outcome, print};
use crate::basics::message::Argument;
use crate::native::experiment;
use crate::native::simulation::{EventLog, Failure, read, run, unchecked_guarantees, watch_and_log, write};
use crate::protocol::node::{Rule, RuleText};
use crate::simulator::experiment::Variant;

const SEEDS_DEFAULT: u64 = 200;
/// A disabled rule must cause a violation within this many seeds.
const SEEDS_PER_RULE: u64 = 2000;

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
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

/// The numbers of seeds, or of rules, that have passed and failed.
struct Tally {
    passed: u64,
    failed: u64,
    /// The seeds in which a fault of the given experiment never began.
    incomplete: u64,
}

pub(crate) fn execute(arguments: Arguments) -> Result<(), Outcome> {
    if let Some(seed) = arguments.print {
        print(&write(seed, arguments.without));
        return Ok(());
    }

    let is_disabled = |text: &&RuleText| arguments.each_rule || Some(text.rule) == arguments.without;
    let rules: Vec<&RuleText> = Rule::ALL.iter().filter(is_disabled).collect();
    let Tally { passed, failed, incomplete } = if rules.is_empty() || arguments.trace.is_some() {
        run_seeds(&arguments)?
    } else {
        check_rules(&rules, seed_range(arguments.from, arguments.seeds.unwrap_or(SEEDS_PER_RULE))?)
    };

    let rest = if incomplete > 0 { format!(", {incomplete} incomplete") } else { String::new() };
    print(&format!("{passed} passed, {failed} failed{rest}\n"));
    if failed == 0 && incomplete == 0 { Ok(()) } else { Err(Outcome::Failed(String::new())) }
}

/// Runs the given experiment, or a random workload, with each seed. Prints every failure.
fn run_seeds(arguments: &Arguments) -> Result<Tally, Outcome> {
    let Arguments { without, trace, .. } = *arguments;
    let variant = arguments.experiment.as_deref().map(default_variant).transpose()?;
    let given = variant.as_ref().map(|variant| Arc::new(variant.experiment.clone()));
    let is_random = given.is_none() && without.is_none();

    let (from, seeds) = match trace {
        Some(seed) => (seed, 1),
        None => (arguments.from, arguments.seeds.unwrap_or(SEEDS_DEFAULT)),
    };
    let range = seed_range(from, seeds)?;
    let log = trace.map(|_| print as EventLog);
    let progress = if trace.is_some() { ProgressBar::hidden() } else { progress_bar(seeds, String::new()) };

    let failed = AtomicU64::new(0);
    let incomplete = AtomicU64::new(0);
    on_all_cores(range, |seed| {
        let experiment = match &given {
            Some(experiment) => Ok(Arc::clone(experiment)),
            None => read(seed, &write(seed, without)),
        };
        let outcome = experiment.and_then(|experiment| watch_and_log(experiment, Some(seed), log));
        progress.inc(1);
        match outcome {
            Err(failure) => {
                progress.suspend(|| print_failure(seed, &failure, is_random));
                failed.fetch_add(1, Ordering::Relaxed);
            }
            Ok(measures) => {
                // A generated workload has many random faults, and claims nothing about any one of them.
                let missed = variant
                    .as_ref()
                    .map_or_else(Vec::new, |variant| variant.missed_faults(&measures));
                if !missed.is_empty() {
                    progress.suspend(|| print_missed_faults(seed, &missed));
                    incomplete.fetch_add(1, Ordering::Relaxed);
                }
            }
        }
    });
    progress.finish_and_clear();

    for guarantee in given.iter().flat_map(|experiment| unchecked_guarantees(experiment)) {
        print(&format!("not checked: {guarantee}\n"));
    }

    let failed = failed.into_inner();
    let incomplete = incomplete.into_inner();
    Ok(Tally { passed: seeds.saturating_sub(failed + incomplete), failed, incomplete })
}

/// The experiment with the default value of each knob.
fn default_variant(name: &str) -> Result<Variant, Outcome> {
    let wrong = |error: &dyn Argument| Outcome::wrong(experiment::explain_failure(name, error.to_message()));
    let lesson = experiment::find_lesson(name).map_err(|error| wrong(&error))?;
    lesson
        .variant(&BTreeMap::new())
        .cloned()
        .map_err(|error| wrong(&error))
}

/// Disables each rule in turn. A rule passes if one of the seeds then violates its guarantee.
fn check_rules(rules: &[&RuleText], seeds: RangeInclusive<u64>) -> Tally {
    let mut tally = Tally { passed: 0, failed: 0, incomplete: 0 };
    for rule in rules {
        let violation = first_violation(rule, seeds.clone());
        let RuleText { name, source, meaning, breaks, .. } = rule;
        print(&format!("without {name} ({source})\n  rule:      {}\n  guarantee: {breaks}\n", meaning.trim()));

        if let Some((seed, how)) = violation {
            print(&format!("  seed {seed}: {how}\n{}", open_command(&format!("{seed} --without {name}"))));
            tally.passed += 1;
        } else {
            print("  no seed violated the guarantee\n");
            tally.failed += 1;
        }
    }
    tally
}

fn seed_range(from: u64, count: u64) -> Result<RangeInclusive<u64>, Outcome> {
    let more = count
        .checked_sub(1)
        .ok_or_else(|| Outcome::wrong("--seeds 0 checks nothing: give 1 or more"))?;
    let too_high = || Outcome::Wrong(format!("the highest seed is {}: lower --from or --seeds", u64::MAX));
    Ok(from..=from.checked_add(more).ok_or_else(too_high)?)
}

/// A progress bar that draws on stderr, and only if that is a terminal.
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

fn print_missed_faults(seed: u64, indexes: &[usize]) {
    for index in indexes {
        print(&format!("seed {seed}: incomplete: fault {} never began\n", index + 1));
    }
}

fn open_command(arguments: &str) -> String {
    format!("  npm test -- simulation -- --open {arguments}   # opens it in the page\n")
}

/// The lowest seed that violates the rule's invariant when the rule is disabled.
fn first_violation(rule: &RuleText, seeds: RangeInclusive<u64>) -> Option<(u64, Failure)> {
    let first: Mutex<Option<(u64, Failure)>> = Mutex::new(None);
    let last_seed_to_try = AtomicU64::new(*seeds.end());
    let progress = progress_bar(seeds.end() - seeds.start() + 1, format!("without {}", rule.name));

    on_all_cores(seeds, |seed| {
        // After a violation, higher seeds are skipped. A lower seed that is still running may yet replace it.
        if seed > last_seed_to_try.load(Ordering::Relaxed) {
            return;
        }

        let Err(failure) = run(seed, Some(rule.rule)) else {
            progress.inc(1);
            return;
        };
        // A failure counts only if it violates the guarantee that this rule protects.
        if failure.breaks() != Some(rule.breaks) {
            return;
        }

        last_seed_to_try.fetch_min(seed, Ordering::Relaxed);
        let mut first = first.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
        if first.as_ref().is_none_or(|(lowest, _)| seed < *lowest) {
            *first = Some((seed, failure));
        }
    });
    progress.finish_and_clear();

    first.into_inner().unwrap_or_else(std::sync::PoisonError::into_inner)
}

/// Calls `run_seed` for each seed, on one thread per core.
fn on_all_cores(seeds: RangeInclusive<u64>, run_seed: impl Fn(u64) + Sync) {
    let seeds = Mutex::new(seeds);
    let next = || seeds.lock().unwrap_or_else(std::sync::PoisonError::into_inner).next();
    let work = || {
        while let Some(seed) = next() {
            run_seed(seed);
        }
    };

    std::thread::scope(|scope| {
        for _ in 0..std::thread::available_parallelism().map_or(1, usize::from) {
            scope.spawn(work);
        }
    });
}
