//! The result of a run: each fact's value, its expected value, and whether it holds.

use serde::Serialize;

use super::{Expected, Experiment, Fact, FactKind, RunMode, Variant};
use crate::protocol::node::Duration;
use crate::simulator::script::Measures;
use crate::simulator::script::expression::{Ids, Value};
use crate::simulator::script::program::{Program, StatementKind};

/// What `steplog run --json` prints, and what the page shows beside the book's figures.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Report {
    pub experiment: String,
    pub seed: u64,
    /// The run mode. The field keeps its released name.
    pub place: RunMode,
    /// No program failed, and every structural fact that was checked holds. After [`Variant::report`], it is also false
    /// for an incomplete run.
    pub ok: bool,
    /// The hash of the run's trace, or 0 if no trace is kept. One seed gives the same hash in the `page` and `run`
    /// modes.
    pub trace_hash: u64,
    pub elapsed: Duration,
    /// The facts, in the experiment's order.
    pub facts: Vec<Judged>,
}

/// A fact's value in one run, and whether it holds.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Judged {
    pub name: String,
    pub kind: FactKind,
    /// `None` if the run has not measured what the fact needs.
    pub value: Option<Value>,
    pub expected: Expected,
    /// `None` for timing facts, and in a run that was stopped before its end.
    pub holds: Option<bool>,
    /// The figure that the book gives for this fact, if any.
    pub book: Option<Value>,
}

/// The properties of a run that a [`Report`] includes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Ran {
    pub seed: u64,
    /// The run mode.
    pub place: RunMode,
    pub trace_hash: u64,
    pub elapsed: Duration,
    /// False for a run that was stopped early on purpose. Its facts are not checked.
    pub judged: bool,
}

/// What a run has shown about its experiment. `steplog run`, `steplog check` and the page all use this one rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum RunVerdict {
    /// Every fault began, and every structural fact for these knob values holds. There is at least one.
    Passed,
    /// A program failed, or a structural fact does not hold.
    Failed,
    /// A fault never began, or the run was stopped before its facts could be checked.
    Incomplete,
    /// Nothing went wrong, but no structural fact applies to this run.
    NotChecked,
}

impl Variant {
    /// The verdict on a run of this variant. `report` comes from [`Variant::report`].
    pub(crate) fn verdict(&self, report: &Report, measures: &Measures) -> RunVerdict {
        let applies = |fact: &&Judged| fact.kind == FactKind::Structural && !self.unjudged.contains(&fact.name);
        let results: Vec<Option<bool>> = report.facts.iter().filter(applies).map(|fact| fact.holds).collect();

        if !measures.failures.is_empty() || results.contains(&Some(false)) {
            RunVerdict::Failed
        } else if !self.missed_faults(measures).is_empty() || results.contains(&None) {
            RunVerdict::Incomplete
        } else if results.is_empty() {
            RunVerdict::NotChecked
        } else {
            RunVerdict::Passed
        }
    }

    /// The report of a run of this variant, without the verdicts on facts that do not apply to it. If a fault never
    /// began, no fact counts as holding, because it may hold for that reason alone.
    pub fn report(&self, mut report: Report, measures: &Measures) -> Report {
        let lacks_a_fault = !self.missed_faults(measures).is_empty();
        for fact in &mut report.facts {
            let is_inconclusive = lacks_a_fault && fact.holds == Some(true);
            if is_inconclusive || self.unjudged.contains(&fact.name) {
                fact.holds = None;
            }
        }
        report.ok = matches!(self.verdict(&report, measures), RunVerdict::Passed | RunVerdict::NotChecked);
        report
    }

    /// The indexes of the faults that must begin, and have not.
    pub(crate) fn missed_faults(&self, measures: &Measures) -> Vec<usize> {
        let required = (0..self.experiment.faults.len()).filter(|index| !self.optional_faults.contains(index));
        required
            .filter(|index| !measures.fault_at.contains_key(index))
            .collect()
    }
}

impl Report {
    pub fn of(experiment: &Experiment, measures: &Measures, ran: Ran) -> Report {
        let judge = |fact: &Fact| {
            // If all sends were in an endless loop, none is listed. The fact then has no value, instead of an empty
            // list.
            let is_unmeasured = measures.sends.is_empty() && fact.omits_sends(experiment);
            let value = if is_unmeasured { None } else { fact.is.value(measures) };
            let judged = ran.judged && fact.kind == FactKind::Structural;
            let holds = judged.then(|| value.as_ref().is_some_and(|value| fact.expected.holds(value)));

            Judged {
                name: fact.name.clone(),
                kind: fact.kind,
                value,
                expected: fact.expected.clone(),
                holds,
                book: fact.book.as_ref().map(|book| book.value.clone()),
            }
        };

        let facts: Vec<Judged> = experiment.facts.iter().map(judge).collect();
        Report {
            experiment: experiment.name.clone(),
            seed: ran.seed,
            place: ran.place,
            ok: measures.failures.is_empty() && facts.iter().all(|fact| fact.holds != Some(false)),
            trace_hash: ran.trace_hash,
            elapsed: ran.elapsed,
            facts,
        }
    }
}

impl Fact {
    /// Whether the fact checks a list of sends that is incomplete. The sends inside `repeat forever` are not recorded
    /// in any list.
    pub(crate) fn omits_sends(&self, experiment: &Experiment) -> bool {
        let reads_list_of_sends = || self.is.uses(&Ids::ALL.map(|(_, ids)| ids));
        self.kind == FactKind::Structural && reads_list_of_sends() && experiment.programs.iter().any(sends_endlessly)
    }
}

fn sends_endlessly(program: &Program) -> bool {
    program.steps.iter().enumerate().any(|(index, step)| {
        matches!(step.what, StatementKind::Send(_)) && program.blocks_around(index).any(|(_, head)| head.is_endless())
    })
}

impl Expected {
    pub fn holds(&self, value: &Value) -> bool {
        match (self, value) {
            (Expected::Value(wanted), value) => wanted == value,
            (Expected::Range { min, max }, Value::Int(int)) => {
                min.is_none_or(|min| min <= *int) && max.is_none_or(|max| *int <= max)
            }
            (Expected::Range { .. }, _) => false,
        }
    }
}

impl std::fmt::Display for Expected {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Expected::Value(value) => write!(f, "{value}"),
            Expected::Range { min: Some(min), max: Some(max) } => write!(f, "{min} … {max}"),
            Expected::Range { min: Some(min), max: None } => write!(f, "≥ {min}"),
            Expected::Range { min: None, max: Some(max) } => write!(f, "≤ {max}"),
            Expected::Range { min: None, max: None } => f.write_str("any"),
        }
    }
}

impl FactKind {
    pub const fn name(self) -> &'static str {
        match self {
            FactKind::Structural => "structural",
            FactKind::Timing => "timing",
        }
    }
}
