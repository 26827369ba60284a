//! A listing's calls of kafka-clients and its settings, from which a chapter's plan derives what the cluster needs.

use serde::Serialize;

use crate::java::{Constants, Reference, ReferenceKind, Usage};

/// Each costs a search of the data flow.
const CALLS_MAX: usize = 300;

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct ResolvedCall {
    /// Of the method, or of a constructor's class.
    name: String,
    arguments: Vec<Constants>,
}

pub(super) fn resolved_calls(usage: &Usage) -> Vec<ResolvedCall> {
    let is_wanted = |it: &&Reference| {
        it.kind == ReferenceKind::Call && it.owner.starts_with("org.apache.kafka.") || it.calls("put setProperty")
    };
    let call = |it: &Reference| ResolvedCall {
        name: it
            .owner
            .rsplit('.')
            .next()
            .filter(|_| it.is_constructor())
            .unwrap_or(&it.name)
            .to_owned(),
        arguments: it.inputs.iter().map(|input| usage.flow.constants(*input)).collect(),
    };
    usage
        .references
        .iter()
        .filter(is_wanted)
        .take(CALLS_MAX)
        .map(call)
        .collect()
}
