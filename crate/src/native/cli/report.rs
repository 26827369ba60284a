//! A report as text for people and as JSON for scripts.

mod conclusion;
mod findings;
mod text;

use serde_json::{Value as Json, json};

pub(super) use self::conclusion::Conclusion;
pub(super) use self::findings::{Ending, Run};
pub(super) use self::text::{lines, text};
use crate::experiment::expression::Value;
use crate::experiment::{Expected, Report};

/// The contract of `run --json`. A list is an array, an open range has one of `min` and `max`.
pub(super) fn json(run: &Run<'_>) -> Json {
    let Run { variant, report, .. } = run;
    let facts = report.facts.iter().map(|fact| {
        json!({
            "name": fact.name,
            "kind": fact.kind.name(),
            "value": fact.value.as_ref().map(value),
            "expected": expected(&fact.expected),
            "holds": fact.holds,
            "book": fact.book.as_ref().map(value),
        })
    });
    json!({
        "experiment": report.experiment,
        "knobs": variant.choices,
        "seed": report.seed,
        "place": report.place.name(),
        "ok": report.ok,
        "trace_hash": trace_hash(report),
        "elapsed_virtual_ms": report.elapsed.as_ms(),
        "facts": facts.collect::<Vec<Json>>(),
        "errors": run.errors,
        "warnings": run.warnings,
    })
}

/// Sixteen hexadecimal digits: JSON's numbers are too small.
fn trace_hash(report: &Report) -> String {
    format!("{:016x}", report.trace_hash)
}

fn value(value: &Value) -> Json {
    match value {
        Value::Int(int) => json!(int),
        Value::Bool(truth) => json!(truth),
        Value::List(list) => json!(list),
        Value::Text(text) => json!(text),
        Value::Texts(texts) => json!(texts),
    }
}

fn expected(expected: &Expected) -> Json {
    match expected {
        Expected::Value(wanted) => value(wanted),
        Expected::Range { min, max } => {
            let ends = [("min", min), ("max", max)];
            ends.into_iter().filter_map(|(name, end)| end.map(|end| (name.to_string(), json!(end)))).collect()
        }
    }
}
