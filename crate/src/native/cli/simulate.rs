//! `steplog simulate`: random faults over random workloads, seed after seed, on all cores.

use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use super::{Outcome, print};
use crate::native::experiment;
use crate::native::simulation::{EventLog, Failure, read, run, watch_and_log, write};
use crate::node::{Rule, RuleText};

/// Within how many seeds each rule has to be missed.
const SEEDS_PER_RULE: u64 = 2000;

/// Put clusters under random faults and watch what they promise.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// Watch this experiment (its name, or a path) instead of random ones; every seed is its simulator's.
    experiment: Option<String>,
    /// How many seeds [default: 200, and 2000 to miss a rule]
    #[arg(long)]
    seeds: Option<u64>,
    /// The first of them.
    #[arg(long, default_value_t = 0)]
    from: u64,
    /// Switch a rule of the protocol off, and stop at the first seed that notices.
    #[arg(long, value_name = "RULE", value_parser = rule_named, conflicts_with = "experiment")]
    without: Option<Rule>,
    /// The same for every rule, one after the other.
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
    found.map(|text| text.rule).ok_or_else(|| format!("the rules are {}", known()))
}

pub fn execute(arguments: Arguments) -> Outcome {
    let Arguments { experiment, seeds, from, without, each_rule, print: wanted, trace } = arguments;
    if let Some(seed) = wanted {
        print(&write(seed, without));
        return Outcome::Success;
    }
    let rules = Rule::ALL.iter().filter(|text| each_rule || Some(text.rule) == without);
    let rules: Vec<&RuleText> = rules.collect();
    let (passed, failed) = if rules.is_empty() || trace.is_some() {
        let given = match experiment.as_deref().map(experiment::find).transpose() {
            Ok(given) => given.map(Arc::new),
            Err(error) => return Outcome::Wrong(error.to_string()),
        };
        let (from, seeds) = trace.map_or((from, seeds.unwrap_or(200)), |seed| (seed, 1));
        let log = trace.map(|_| print as EventLog);
        let failed = on_all_cores(from..from.saturating_add(seeds), |seed| {
            let experiment = given.clone().map_or_else(|| read(seed, &write(seed, without)), Ok);
            let outcome = experiment.and_then(|experiment| watch_and_log(experiment, Some(seed), log));
            outcome.inspect_err(|failure| tell(seed, failure, given.is_none() && without.is_none())).is_err()
        });
        (seeds.saturating_sub(failed), failed)
    } else {
        let missed = rules.iter().filter(|rule| {
            let seeds = from..from.saturating_add(seeds.unwrap_or(SEEDS_PER_RULE));
            let noticed = first_to_notice(rule, seeds);
            let RuleText { name, source, meaning, breaks, .. } = rule;
            print(&format!("without {name} ({source})\n  rule:  {}\n  keeps: {breaks}\n", meaning.trim()));
            print(&match &noticed {
                Some((seed, how)) => format!("  seed {seed}: {how}\n{}", opener(&format!("{seed} --without {name}"))),
                None => "  noticed by no seed\n".to_owned(),
            });
            noticed.is_some()
        });
        let missed = missed.count() as u64;
        (missed, rules.len() as u64 - missed)
    };
    print(&format!("{passed} passed, {failed} failed\n"));
    if failed == 0 { Outcome::Success } else { Outcome::Failed(String::new()) }
}

fn tell(seed: u64, failure: &Failure, is_random: bool) {
    let open = if is_random { opener(&seed.to_string()) } else { String::new() };
    print(&format!("seed {seed}: {failure}\n{open}"));
}

fn opener(arguments: &str) -> String {
    format!("  npm run test:sim -- --open {arguments}   # opens it in the page\n")
}

/// The lowest seed in which the rule's invariant breaks without it.
fn first_to_notice(rule: &RuleText, seeds: Range<u64>) -> Option<(u64, Failure)> {
    let first: Mutex<Option<(u64, Failure)>> = Mutex::new(None);
    let end = AtomicU64::new(seeds.end);
    on_all_cores(seeds, |seed| {
        // Lower ones are under way.
        if seed < end.load(Ordering::Relaxed)
            && let Err(failure) = run(seed, Some(rule.rule))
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
    first.into_inner().unwrap_or_else(std::sync::PoisonError::into_inner)
}

/// Counts for how many seeds this is true.
fn on_all_cores(seeds: Range<u64>, is_true: impl Fn(u64) -> bool + Sync) -> u64 {
    let (next, count) = (AtomicU64::new(seeds.start), AtomicU64::new(0));
    let work = || {
        while let Some(seed) = Some(next.fetch_add(1, Ordering::Relaxed)).filter(|seed| *seed < seeds.end) {
            count.fetch_add(u64::from(is_true(seed)), Ordering::Relaxed);
        }
    };
    std::thread::scope(|scope| {
        for _ in 0..std::thread::available_parallelism().map_or(1, usize::from) {
            scope.spawn(work);
        }
    });
    count.into_inner()
}
