//! Runs a random workload under random faults for one seed, and checks every guarantee after every event.
//!
//! A run may also disable one protocol rule, to show that the checks notice. Its result is the first failure, if any.
//! The simulator is deterministic, so a failing seed fails again, here and in the page.

mod coverage;
mod event_log;
mod history;
mod in_sync;
mod scenario;
mod stories;

use std::sync::Arc;

use super::experiment;
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::Lab;
use crate::protocol::node::{Duration, Invariant, Rule, TopicPartition};
use crate::simulator::experiment::{Experiment, RunMode};
use crate::simulator::script::Measures;
use crate::simulator::sim::{self, Event, InvariantViolation, Invariants, Replayable};

use history::History;
use in_sync::{InSync, Unsafe};

pub(crate) use coverage::unchecked_guarantees;
pub(crate) use history::Violation;
pub(crate) use scenario::write;

/// The time limit, far beyond the last fault. A program that is still running by then is stuck.
const RUN_MAX: Duration = Duration::from_ms(400_000);

/// About a hundred times the events of a typical seed. More indicates a livelock.
const EVENTS_MAX: u64 = 3_000_000;

/// Why a seed does not pass.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Failure {
    /// An invariant of the replicated logs is violated.
    Broken(InvariantViolation),
    /// An invariant behind acks=all is violated: the event's ordinal, the partition, and the violation.
    Unsafe(u64, TopicPartition, Unsafe),
    /// A fact of the experiment does not hold at the end. The text has its name and value.
    Fact(String),
    /// The cluster did not start, or did not recover.
    Stuck(String),
    /// A guarantee of consumers, groups or transactions does not hold at this event.
    Violated(u64, Violation),
}

impl Failure {
    /// The violated invariant, if the failure has one.
    pub fn breaks(&self) -> Option<Invariant> {
        Some(match self {
            Failure::Broken(broken) => match broken.how {
                sim::Violation::TwoLeaders { .. } => Invariant::OneLeaderPerEpoch,
                sim::Violation::LogsDiffer { .. } => Invariant::LogsAgree,
                sim::Violation::AcknowledgedLost { .. } => Invariant::AcknowledgedIsKept,
            },
            Failure::Unsafe(_, _, Unsafe::InSyncWithout { .. }) => Invariant::InSyncHasCommitted,
            Failure::Unsafe(_, _, Unsafe::AppendedBelowMinIsr { .. }) => Invariant::NothingTakenInVain,
            Failure::Violated(_, violation) => violation.invariant,
            Failure::Fact(_) | Failure::Stuck(_) => return None,
        })
    }
}

impl std::fmt::Display for Failure {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Failure::Broken(InvariantViolation { event, partition, how }) => {
                write!(f, "{}-{}, event {}: ", partition.topic, partition.partition, event.ordinal)?;
                match how {
                    sim::Violation::TwoLeaders { leader_epoch, .. } => {
                        write!(f, "a second leader in epoch {leader_epoch}")
                    }
                    sim::Violation::LogsDiffer { offset, .. } => {
                        write!(f, "two logs differ at the committed offset {offset}")
                    }
                    sim::Violation::AcknowledgedLost { offset, records, .. } => {
                        write!(f, "the new leader lacks {records} acknowledged records from offset {offset}")
                    }
                }
            }
            Failure::Unsafe(event, partition, what) => {
                write!(f, "{}-{}, event {event}: ", partition.topic, partition.partition)?;
                match what {
                    Unsafe::InSyncWithout { node, offset } => {
                        write!(f, "broker {node} is in sync without the committed offset {offset}")
                    }
                    Unsafe::AppendedBelowMinIsr { offset, in_sync, .. } => {
                        write!(f, "offset {offset} was appended with an ISR of only {in_sync}")
                    }
                }
            }
            Failure::Violated(event, Violation { partition, description, .. }) => {
                write!(f, "{}-{}, event {event}: {description}", partition.topic, partition.partition)
            }
            Failure::Fact(text) | Failure::Stuck(text) => f.write_str(text),
        }
    }
}

/// Receives the lines of each event.
pub(crate) type EventLog = fn(&str);

/// All checkers of one run.
struct Checker {
    invariants: Invariants,
    in_sync: InSync,
    /// The invariants that the disabled rules protect. Unless it is empty, other violations are ignored.
    only: Vec<Invariant>,
    history: History,
    log: Option<EventLog>,
}

impl Checker {
    fn new(lab: &Lab, log: Option<EventLog>) -> Checker {
        // The check of `min.insync.replicas` applies only to `TOPIC`, whose producers all use acks=all.
        let mut min_isr = BTreeMap::new();
        for topic in &lab.experiment().topics {
            if topic.name == scenario::TOPIC
                && let Some(Ok(count)) = topic.config.get("min.insync.replicas").map(|value| value.parse())
            {
                min_isr.insert(topic.name.clone(), count);
            }
        }
        let in_sync = InSync::new(lab.servers().clone(), min_isr);

        let disabled = Rule::ALL
            .iter()
            .filter(|text| lab.experiment().cluster.rules_off.contains(&text.rule));
        Checker {
            invariants: Invariants::default(),
            in_sync,
            only: disabled.map(|text| text.breaks).collect(),
            history: History::new(lab),
            log,
        }
    }

    fn observe(&mut self, event: &Event, lab: &Lab) -> Result<(), Failure> {
        if let Some(log) = self.log {
            log(&event_log::format(event, lab));
        }

        self.invariants.observe(event);
        let broken = self
            .invariants
            .take_violations()
            .into_iter()
            .filter(is_guaranteed)
            .map(Failure::Broken);

        let found = self.in_sync.observe(event, &self.invariants);
        let found = found.map(|(partition, what)| Failure::Unsafe(event.id.ordinal, partition, what));

        let violations = self.history.observe(event, lab, &self.invariants).into_iter();
        let violations = violations.map(|violation| Failure::Violated(event.id.ordinal, violation));

        self.first_wanted(broken.chain(found).chain(violations))
    }

    fn finish(&self, lab: &Lab) -> Result<(), Failure> {
        let violations = self.history.finish(lab, &self.invariants).into_iter();
        // These violations are found after the run, so they are attributed to its last event.
        self.first_wanted(violations.map(|violation| Failure::Violated(lab.next_ordinal() - 1, violation)))
    }

    /// Fails with the first failure that is not ignored because of `only`.
    fn first_wanted(&self, mut failures: impl Iterator<Item = Failure>) -> Result<(), Failure> {
        let is_wanted = |failure: &Failure| {
            self.only.is_empty() || failure.breaks().is_some_and(|broken| self.only.contains(&broken))
        };
        failures.find(is_wanted).map_or(Ok(()), Err)
    }
}

/// Whether the violated invariant is one that Kafka guarantees. With acks=1, an acknowledged record may be lost.
fn is_guaranteed(broken: &InvariantViolation) -> bool {
    let is_loss = matches!(broken.how, sim::Violation::AcknowledgedLost { .. });
    !is_loss || broken.partition.topic != scenario::ACKS_ONE_TOPIC
}

/// Runs a seed to its end or to the first violation.
pub(crate) fn run(seed: u64, without: Option<Rule>) -> Result<(), Failure> {
    watch(read(seed, &write(seed, without))?, None)
}

/// Runs the scripted scenario with this name in `stories/`, to its end or to the first violation.
pub fn run_scripted(story: &str, seed: u64, without: Option<Rule>) -> Result<(), Failure> {
    watch(read(seed, &scenario::write_scripted(story, seed, without))?, None)
}

/// Parses the experiment that [`write`] generated.
pub(crate) fn read(seed: u64, text: &str) -> Result<Arc<Experiment>, Failure> {
    let experiment = experiment::read(&format!("seed-{seed}"), "experiment.toml", text);
    experiment
        .map(Arc::new)
        .map_err(|error| Failure::Stuck(error.to_string()))
}

/// Runs any experiment to its end or to the first violation. `seed` overrides the experiment's own.
pub(crate) fn watch(experiment: Arc<Experiment>, seed: Option<u64>) -> Result<(), Failure> {
    watch_and_log(experiment, seed, None).map(|_| ())
}

/// Like [`watch`]. A run without a violation returns what its programs have measured.
pub(crate) fn watch_and_log(
    experiment: Arc<Experiment>,
    seed: Option<u64>,
    log: Option<EventLog>,
) -> Result<Measures, Failure> {
    let stuck = |error: &dyn std::fmt::Display| Failure::Stuck(error.to_string());
    let mut lab = Lab::new(experiment, seed).map_err(|error| stuck(&error))?;
    let mut checker = Checker::new(&lab, log);

    let mut events: Vec<Event> = Vec::new();
    lab.warm_up(&mut events).map_err(|error| stuck(&error))?;
    while lab.elapsed() < RUN_MAX && lab.step(&mut events) {
        for event in events.drain(..) {
            checker.observe(&event, &lab)?;
        }
        if lab.next_ordinal() > EVENTS_MAX {
            return Err(Failure::Stuck(format!("exceeded {EVENTS_MAX} events at {} ms", lab.elapsed().as_ms())));
        }
    }

    if let Some(failure) = lab.programs().measures().failures.first() {
        return Err(Failure::Stuck(format!("{}: {}", failure.client, failure.what)));
    }
    if !lab.programs().ended() {
        return Err(Failure::Stuck(format!("not done after {} s: {}", RUN_MAX.as_ms() / 1000, unfinished(&lab))));
    }

    checker.finish(&lab)?;
    let report = lab.report(RunMode::Run, /* judged */ true);
    match report.facts.iter().find(|fact| fact.holds == Some(false)) {
        Some(fact) => Err(Failure::Fact(format!("{} is {:?}", fact.name, fact.value))),
        None => Ok(lab.programs().measures().clone()),
    }
}

/// The programs that are still running, with their lines.
fn unfinished(lab: &Lab) -> String {
    let clients = lab.experiment().clients.iter().enumerate();
    let lines =
        clients.filter_map(|(index, client)| Some(format!("{}:{}", client.name, lab.programs().line_of(index)?)));
    lines.collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The seed makes a KIP-848 heartbeat reach the coordinator after its sender has timed out and reconnected.
    #[test]
    fn a_member_gets_an_assignment_that_was_sent_on_an_abandoned_connection() {
        assert_eq!(run(4584, None), Ok(()));
    }

    #[test]
    fn without_its_rule_each_story_breaks_the_invariant_that_the_rule_names() {
        for text in Rule::ALL {
            let noticed = (0..20).find(|seed| {
                run_scripted(text.name, *seed, Some(text.rule))
                    .is_err_and(|failure| failure.breaks() == Some(text.breaks))
            });
            let Some(seed) = noticed else { panic!("nothing breaks without {}", text.name) };
            assert_eq!(run_scripted(text.name, seed, None), Ok(()), "{}, seed {seed}", text.name);
        }
    }
}
