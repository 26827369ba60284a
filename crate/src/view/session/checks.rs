//! How a run is checked: its facts, the invariants that it violated, and the programs that failed.

use serde::Serialize;

use super::{Session, SessionError};
use crate::experiment::{Expected, Fact, FactKind, Judged, RunMode, Text};
use crate::script::expression::Value;
use crate::sim::{self, InvariantViolation};
use crate::view::quantity::{Quantities, Quantity};
use crate::view::run::Run;

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Checks {
    pub facts: Vec<FactView>,
    /// In the events computed so far; likewise `failures`.
    pub violations: Vec<Violation>,
    /// The programs that could not continue, or did not finish in time.
    pub failures: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct FactView {
    pub name: String,
    pub text: Text,
    #[cfg_attr(target_arch = "wasm32", tsify(type = r#""structural" | "timing""#))]
    pub kind: &'static str,
    /// At the end of the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<FactValue>,
    pub unit: FactUnit,
    pub expected: String,
    /// A published figure.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub book: Option<FactValue>,
    /// Only at the end of a scripted run without failures, for a structural fact that applies to its knob values.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub holds: Option<bool>,
    /// Where the expected value was recorded: `FILE#POINTER`.
    pub source: String,
}

/// A list is given as text.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(untagged)]
#[non_exhaustive]
pub enum FactValue {
    Number(i64),
    Bool(bool),
    Text(String),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum FactUnit {
    Count,
    Ms,
    Text,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Violation {
    pub event: u64,
    pub us: i64,
    pub kind: ViolationKind,
    pub partition: String,
    /// See [`ViolationKind`]; likewise `b` and `node`. −1 if unused.
    #[cfg_attr(target_arch = "wasm32", serde(skip))]
    pub a: i64,
    #[cfg_attr(target_arch = "wasm32", serde(skip))]
    pub b: i64,
    quantities: Quantities,
    pub node: i32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum ViolationKind {
    /// a: the first offset, b: the number of records, node: the leader that lacks them.
    AcknowledgedLost,
    /// a: an offset below the high watermark, node: the replica that differs.
    LogsDiffer,
    /// a: the leader epoch, node: the second leader.
    TwoLeaders,
}

impl From<Value> for FactValue {
    fn from(value: Value) -> FactValue {
        match value {
            Value::Int(int) => FactValue::Number(int),
            Value::Bool(bool) => FactValue::Bool(bool),
            Value::Text(text) => FactValue::Text(text),
            list @ (Value::List(_) | Value::Texts(_)) => FactValue::Text(list.to_string()),
        }
    }
}

impl Session {
    pub fn checks(&self) -> Result<Checks, SessionError> {
        let run = self.run()?;
        let (lab, has_ended) = (run.frontier(), run.has_ended());
        let (measures, failures) = (lab.programs().measures(), run.failures());
        let is_judged = has_ended && failures.is_empty() && self.journal().is_scripted();
        let report = self.variant().report(lab.report(RunMode::Page, is_judged), measures);
        let facts = lab.experiment().facts.iter().zip(report.facts);
        Ok(Checks {
            facts: facts.map(|(fact, judged)| fact_view(fact, judged, has_ended)).collect(),
            violations: run.story().violations().map(|(us, broken)| violation(run, us, broken)).collect(),
            failures: failures.iter().map(|failure| format!("{}: {}", failure.client, failure.what)).collect(),
        })
    }
}

fn fact_view(fact: &Fact, judged: Judged, has_ended: bool) -> FactView {
    FactView {
        name: judged.name,
        text: fact.text.clone(),
        kind: fact.kind.name(),
        value: judged.value.filter(|_| has_ended).map(FactValue::from),
        unit: match (&fact.expected, fact.kind) {
            (Expected::Value(value), _) if !matches!(value, Value::Int(_)) => FactUnit::Text,
            (_, FactKind::Timing) if fact.is.is_time() => FactUnit::Ms,
            _ => FactUnit::Count,
        },
        expected: fact.expected.to_string(),
        book: judged.book.map(FactValue::from),
        holds: judged.holds,
        source: format!("{}#{}", fact.source.file, fact.source.pointer),
    }
}

fn violation(run: &Run, us: i64, broken: &InvariantViolation) -> Violation {
    let (kind, a, b, process) = match broken.how {
        sim::Violation::AcknowledgedLost { offset, records, leader, .. } => {
            (ViolationKind::AcknowledgedLost, offset, i64::from(records), leader)
        }
        sim::Violation::LogsDiffer { offset, node } => (ViolationKind::LogsDiffer, offset, -1, node),
        sim::Violation::TwoLeaders { leader_epoch, second, .. } => {
            (ViolationKind::TwoLeaders, leader_epoch.into(), -1, second)
        }
    };
    let names: &[Quantity] = match kind {
        ViolationKind::AcknowledgedLost => &[Quantity::Offset, Quantity::Records],
        ViolationKind::LogsDiffer => &[Quantity::Offset],
        ViolationKind::TwoLeaders => &[Quantity::LeaderEpoch],
    };
    Violation {
        event: broken.event.ordinal,
        us,
        kind,
        partition: format!("{}-{}", broken.partition.topic, broken.partition.partition),
        a,
        b,
        quantities: Quantities::new(names, a, b),
        node: run.frontier().servers().iter().find(|(_, of)| **of == process).map_or(-1, |(id, _)| *id),
    }
}
