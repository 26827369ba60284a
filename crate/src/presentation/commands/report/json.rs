//! The report of `steplog run --json`. Scripts rely on its keys, which are printed in the order of the fields.

use serde::Serialize;

use super::diagnostics::FinishedRun;
use super::format::format_trace_hash;
use crate::basics::ordered::BTreeMap;
use crate::simulator::experiment::{Expected, Judged, RunVerdict};
use crate::simulator::script::expression::Value;

#[derive(Serialize)]
struct JsonReport<'a> {
    experiment: &'a str,
    knobs: &'a BTreeMap<String, String>,
    seed: u64,
    /// The run mode, such as `run` or `real`.
    #[serde(rename = "place")]
    run_mode: &'a str,
    /// Whether the command exits with status 0.
    ok: bool,
    verdict: RunVerdict,
    trace_hash: String,
    elapsed_virtual_ms: u64,
    facts: Vec<JsonFact<'a>>,
    errors: Vec<String>,
    warnings: Vec<String>,
}

/// A value that the run has measured, with the value that the experiment expects.
#[derive(Serialize)]
struct JsonFact<'a> {
    name: &'a str,
    kind: &'a str,
    value: Option<JsonValue<'a>>,
    expected: JsonValue<'a>,
    /// Whether the value is as expected. It is `None` if the fact was not checked, as with a timing.
    holds: Option<bool>,
    /// The figure that a book has published for this fact, if any.
    #[serde(rename = "book")]
    published: Option<JsonValue<'a>>,
    /// The expected value as text.
    expected_text: String,
    /// The value as text, which is present only for a list or a text.
    #[serde(skip_serializing_if = "Option::is_none")]
    value_text: Option<String>,
}

#[derive(Serialize)]
#[serde(untagged)]
enum JsonValue<'a> {
    Int(i64),
    Bool(bool),
    List(&'a [i64]),
    Text(&'a str),
    Texts(&'a [String]),
    Range {
        #[serde(skip_serializing_if = "Option::is_none")]
        min: Option<i64>,
        #[serde(skip_serializing_if = "Option::is_none")]
        max: Option<i64>,
    },
}

/// The report as one line of JSON, with its line break.
pub(super) fn render(run: &FinishedRun<'_>) -> String {
    let FinishedRun { variant, report, errors, warnings, .. } = run;
    let document = JsonReport {
        experiment: &report.experiment,
        knobs: &variant.choices,
        seed: report.seed,
        run_mode: report.place.name(),
        ok: report.ok,
        verdict: run.verdict,
        trace_hash: format_trace_hash(report),
        elapsed_virtual_ms: report.elapsed.as_ms(),
        facts: report.facts.iter().map(fact_to_json).collect(),
        errors: errors.iter().map(ToString::to_string).collect(),
        warnings: warnings.iter().map(ToString::to_string).collect(),
    };

    // serde_json fails only on a map whose keys are not strings.
    serde_json::to_string(&document).unwrap_or_default() + "\n"
}

fn fact_to_json(result: &Judged) -> JsonFact<'_> {
    let list_or_text = result
        .value
        .as_ref()
        .filter(|value| !matches!(value, Value::Int(_) | Value::Bool(_)));
    JsonFact {
        name: &result.name,
        kind: result.kind.name(),
        value: result.value.as_ref().map(value_to_json),
        expected: match &result.expected {
            Expected::Value(expected) => value_to_json(expected),
            Expected::Range { min, max } => JsonValue::Range { min: *min, max: *max },
        },
        holds: result.holds,
        published: result.book.as_ref().map(value_to_json),
        expected_text: result.expected.to_string(),
        value_text: list_or_text.map(Value::to_string),
    }
}

fn value_to_json(value: &Value) -> JsonValue<'_> {
    match value {
        Value::Int(int) => JsonValue::Int(*int),
        Value::Bool(truth) => JsonValue::Bool(*truth),
        Value::List(list) => JsonValue::List(list),
        Value::Text(text) => JsonValue::Text(text),
        Value::Texts(texts) => JsonValue::Texts(texts),
    }
}
