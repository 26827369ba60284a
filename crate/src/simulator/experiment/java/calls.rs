//! Lists a listing's calls to kafka-clients, and the calls that set its properties, with their constant arguments.
//!
//! The plan of a chapter derives from these what the cluster needs.

use serde::Serialize;

use crate::java::{Constants, Reference, ReferenceKind, Usage};

/// The most calls that are resolved. Each costs a search of the data flow.
const CALLS_MAX: usize = 300;

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct ResolvedCall {
    /// The method's name, or the class's name for a constructor.
    name: String,
    arguments: Vec<Constants>,
}

pub(super) fn resolved_calls(usage: &Usage) -> Vec<ResolvedCall> {
    usage
        .references
        .iter()
        .filter(|reference| is_kafka_call(reference) || reference.calls("put setProperty"))
        .take(CALLS_MAX)
        .map(|call| resolve(call, usage))
        .collect()
}

fn is_kafka_call(reference: &Reference) -> bool {
    reference.kind == ReferenceKind::Call && reference.owner.starts_with("org.apache.kafka.")
}

fn resolve(call: &Reference, usage: &Usage) -> ResolvedCall {
    let name: &str =
        if call.is_constructor() { call.owner.rsplit('.').next().unwrap_or(&call.name) } else { &call.name };
    let arguments = call.inputs.iter().map(|input| usage.flow.constants(*input)).collect();
    ResolvedCall { name: name.to_owned(), arguments }
}
