//! The TimeoutException of an admin call. As in KafkaAdminClient, its message says how far the call had got.

use crate::kafka::client::exceptions::timeout;
use crate::protocol::node::Exception;
use crate::protocol::wire::ApiKey;

/// The calls that Kafka runs through its AdminApiDriver: each method's name, and the driver's name for it.
const DRIVEN_CALLS: [(&str, &str); 16] = [
    ("abortTransaction", "abortTransaction"),
    ("alterConsumerGroupOffsets", "offsetCommit"),
    ("alterShareGroupOffsets", "alterShareGroupOffsets"),
    ("deleteConsumerGroupOffsets", "offsetDelete"),
    ("deleteConsumerGroups", "deleteConsumerGroups"),
    ("deleteRecords", "deleteRecords"),
    ("deleteShareGroupOffsets", "deleteShareGroupOffsets"),
    ("describeConsumerGroups", "describeConsumerGroups"),
    ("describeProducers", "describeProducers"),
    ("describeShareGroupOffsets", "describeShareGroupOffsets"),
    ("describeShareGroups", "describeShareGroups"),
    ("describeTransactions", "describeTransactions"),
    ("fenceProducer", "fenceProducer"),
    ("listConsumerGroupOffsets", "offsetFetch"),
    ("listOffsets", "listOffsets"),
    ("listTransactions", "listTransactions"),
];

/// Where a call's request is at the deadline.
#[derive(Debug, Clone, Copy)]
pub(super) enum Stage {
    /// No broker can take the request, or the call is in its backoff.
    Unassigned,
    /// The connection to the request's broker is not ready.
    Connecting,
    InFlight {
        now_ms: i64,
        next_try_ms: i64,
        tries: u32,
    },
}

/// The exception of the call `method`, whose current request has this API.
pub(super) fn exception(method: &str, api: Option<ApiKey>, stage: Stage) -> Exception {
    let name = call_name(method, api);
    match stage {
        Stage::Unassigned => timeout(format!("Timed out waiting for a node assignment. Call: {name}")),
        Stage::Connecting => timeout(format!("Timed out waiting to send the call. Call: {name}")),
        Stage::InFlight { now_ms, next_try_ms, tries } => timeout(format!(
            "Call(callName={name}, deadlineMs={now_ms}, tries={tries}, nextAllowedTryMs={next_try_ms}) timed out at \
             {now_ms} after {tries} attempt(s)"
        ))
        .caused_by(Exception::new("DisconnectException", String::new())),
    }
}

/// The driver makes a call of each request, and names it as in `listOffsets(api=LIST_OFFSETS)`.
fn call_name(method: &str, api: Option<ApiKey>) -> String {
    let driven = DRIVEN_CALLS.iter().find(|(name, _)| *name == method);
    let Some(((_, name), api)) = driven.zip(api) else { return method.to_owned() };

    let mut constant = String::new();
    for letter in api.name().chars() {
        if letter.is_ascii_uppercase() && !constant.is_empty() {
            constant.push('_');
        }
        constant.push(letter.to_ascii_uppercase());
    }
    format!("{name}(api={constant})")
}
