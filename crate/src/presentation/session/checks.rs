//! How a run is checked: its facts, the invariants that it violated, and the programs that failed.
//!
//! A fact is a value that the experiment measures, together with the value that its author expects. A structural fact,
//! such as a count of lost records, is judged against that value. A timing fact is only reported. Facts are judged only
//! in a *scripted* run, which is one that the reader has not changed.

use serde::Serialize;

use crate::basics::message::{Message, message};
use crate::presentation::history::run::Run;
use crate::presentation::history::state::node_of;
use crate::presentation::view::safe_integer::js_safe;
use crate::simulator::experiment::{Expected, Fact, FactKind, Judged, RunMode, RunVerdict, Text, Variant};
use crate::simulator::script::expression::Value;
use crate::simulator::sim::{self, InvariantViolation};

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct Checks {
    /// The verdict, once the run has ended. It is `NotChecked` if the reader has changed the run and no program failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub verdict: Option<RunVerdict>,
    pub facts: Vec<FactView>,
    /// The violations in the events computed so far. `failures` covers the same events.
    pub violations: Vec<ViolationView>,
    /// The programs that could not continue, or did not finish in time. At the end of a scripted run, also the
    /// experiment's faults that were never triggered.
    pub failures: Vec<Message>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct FactView {
    pub name: String,
    pub text: Text,
    #[cfg_attr(target_arch = "wasm32", tsify(type = r#""structural" | "timing""#))]
    pub kind: &'static str,
    /// The value at the end of the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<FactValue>,
    /// The value's items, if it is a list.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub items: Option<Vec<String>>,
    pub unit: FactUnit,
    pub expected: FactValue,
    /// The value that a published source, such as a book, gives for this fact.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub book: Option<FactValue>,
    /// Whether the fact holds. It is judged only at the end of a scripted run without failures, and only if it is a
    /// structural fact of this variant of the lesson. No fact holds if one of the faults was never triggered.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub holds: Option<bool>,
    /// Where the expected value was recorded: `FILE#POINTER`.
    pub source: String,
}

/// The value of a fact. A list is given as text.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(untagged)]
pub enum FactValue {
    Number(i64),
    Bool(bool),
    Text(String),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum FactUnit {
    Count,
    Ms,
    Text,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ViolationView {
    pub event: u64,
    pub us: i64,
    pub partition: String,
    pub what: ViolationKind,
    /// The leader that lacks the records, the replica that differs, or the second leader.
    pub node: i32,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(tag = "type", rename_all = "kebab-case", rename_all_fields = "camelCase")]
pub enum ViolationKind {
    AcknowledgedLost { offset: i64, records: i64 },
    LogsDiffer { offset: i64 },
    TwoLeaders { leader_epoch: i32 },
}

impl From<Value> for FactValue {
    fn from(value: Value) -> FactValue {
        match value {
            Value::Int(int) if js_safe(int) == int => FactValue::Number(int),
            Value::Int(int) => FactValue::Text(int.to_string()),
            Value::Bool(bool) => FactValue::Bool(bool),
            Value::Text(text) => FactValue::Text(text),
            list @ (Value::List(_) | Value::Texts(_)) => FactValue::Text(list.to_string()),
        }
    }
}

impl Checks {
    pub(super) fn new(run: &Run, variant: &Variant, is_scripted: bool) -> Checks {
        // A live run has no end, so it is checked at the point that the reader is viewing.
        let lab = if run.is_live() { run.lab() } else { run.latest_lab() };
        let has_ended = if run.is_live() { lab.programs().ended() } else { run.has_ended() };

        let measures = lab.programs().measures();
        let program_failures = run.failures();
        let is_judged = has_ended && program_failures.is_empty() && is_scripted;
        let report = variant.report(lab.report(RunMode::Page, is_judged), measures);
        let verdict = if !program_failures.is_empty() {
            RunVerdict::Failed
        } else if is_judged {
            variant.verdict(&report, measures)
        } else {
            RunVerdict::NotChecked
        };
        let verdict = has_ended.then_some(verdict);

        let facts = lab.experiment().facts.iter().zip(report.facts);
        let facts = facts
            .map(|(fact, result)| fact_view(fact, result, has_ended))
            .collect();

        let mut failures: Vec<Message> = program_failures
            .iter()
            .map(|(client, reason)| Message::verbatim(client).with_detail(reason))
            .collect();

        if is_judged {
            let missed = variant.missed_faults(measures).into_iter();
            failures.extend(missed.map(|index| message!("run-fault-missed", number = index + 1)));
        }

        let violations = run
            .diagram()
            .violations
            .iter()
            .map(|row| violation_view(run, row.at, &row.violation))
            .collect();
        Checks { verdict, facts, violations, failures }
    }
}

/// `result` is the fact's entry in the run's report. Its value is shown only once the run has ended.
fn fact_view(fact: &Fact, result: Judged, has_ended: bool) -> FactView {
    let value = if has_ended { result.value } else { None };
    FactView {
        name: result.name,
        text: fact.text.clone(),
        kind: fact.kind.name(),
        items: value.as_ref().and_then(Value::items),
        value: value.map(FactValue::from),
        unit: unit_of(fact),
        expected: match fact.expected {
            Expected::Value(Value::Int(int)) if js_safe(int) == int => FactValue::Number(int),
            Expected::Value(Value::Bool(bool)) => FactValue::Bool(bool),
            _ => FactValue::Text(fact.expected.to_string()),
        },
        book: result.book.map(FactValue::from),
        holds: result.holds,
        source: format!("{}#{}", fact.source.file, fact.source.pointer),
    }
}

fn unit_of(fact: &Fact) -> FactUnit {
    if let Expected::Value(value) = &fact.expected
        && !matches!(value, Value::Int(_))
    {
        return FactUnit::Text;
    }
    if fact.kind == FactKind::Timing && fact.is.is_time() { FactUnit::Ms } else { FactUnit::Count }
}

fn violation_view(run: &Run, us: i64, violated: &InvariantViolation) -> ViolationView {
    let (kind, process) = match violated.how {
        sim::Violation::AcknowledgedLost { offset, records, leader, .. } => {
            (ViolationKind::AcknowledgedLost { offset, records: records.into() }, leader)
        }
        sim::Violation::LogsDiffer { offset, node } => (ViolationKind::LogsDiffer { offset }, node),
        sim::Violation::TwoLeaders { leader_epoch, second, .. } => (ViolationKind::TwoLeaders { leader_epoch }, second),
    };

    ViolationView {
        event: violated.event.ordinal,
        us,
        partition: format!("{}-{}", violated.partition.topic, violated.partition.partition),
        what: kind,
        node: node_of(run.latest_lab(), process).unwrap_or(-1),
    }
}
