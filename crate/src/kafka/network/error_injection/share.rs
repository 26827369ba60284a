//! Injects an error into ShareFetch or ShareAcknowledge.
//!
//! The client advances its session epoch with every request, so the broker must get a request of the same API, or their
//! epochs would differ. That substitute must not acquire or acknowledge records in the failing partitions.
//!
//! A ShareFetch reads every partition of its session, listed or not. So the substitute removes the failing partitions
//! from the session. They are then called suspended, and [`resume`] adds them back in the next ShareFetch.
//!
//! [`fetch`] and [`acknowledge`] each return a [`Plan`]: the substitute, and the function that turns its response into
//! the one that the client gets.
//!
//! [`Partitions`] identifies a topic by an id and a name. These two APIs have only topic ids, so the name is always
//! empty here. `new!` builds a message struct whose other fields have their defaults.

use bytes::Bytes;

use super::{FAIL_WHOLE, Failure, Partitions, Plan, Scope, with_body};
use crate::protocol::wire::messages::share::fetch::*;
use crate::protocol::wire::{ApiKey, ErrorCode, RequestFrame};

/// Whether the client opens a new session after this error.
pub(super) fn is_session_error(error: ErrorCode) -> bool {
    matches!(
        error,
        ErrorCode::SHARE_SESSION_NOT_FOUND
            | ErrorCode::INVALID_SHARE_SESSION_EPOCH
            | ErrorCode::SHARE_SESSION_LIMIT_REACHED
    )
}

/// The subset of `partitions` for which the request has acknowledgements.
pub(super) fn acknowledged(request: &ShareFetchRequest, partitions: &Partitions) -> Partitions {
    let mut found = Partitions::default();
    for topic in &request.topics {
        for partition in &topic.partitions {
            let has_acknowledgements = !partition.acknowledgement_batches.is_empty();
            if has_acknowledgements && partitions.contains(topic.topic_id, "", partition.partition_index) {
                found.insert(&(topic.topic_id, String::new()), partition.partition_index);
            }
        }
    }
    found
}

/// Returns the request with the suspended partitions added, except for those that it lists or forgets itself.
pub(super) fn resume(frame: &RequestFrame, mut suspended: Partitions) -> Option<RequestFrame> {
    let mut request: ShareFetchRequest = frame.read()?;
    for topic in &request.topics {
        for partition in &topic.partitions {
            suspended.remove(&(topic.topic_id, String::new()), partition.partition_index);
        }
    }
    remove_forgotten(&mut suspended, &request);

    // Epoch 0 opens a new session, and −1 closes this one.
    if request.share_session_epoch > 0 {
        for (&(topic_id, _), indexes) in &suspended.0 {
            let partitions = indexes
                .iter()
                .map(|&partition_index| new!(FetchPartition { partition_index }))
                .collect();
            request.topics.push(new!(FetchTopic { topic_id, partitions }));
        }
    }

    with_body(frame, frame.version(), frame.correlation_id(), &request)
}

fn remove_forgotten(partitions: &mut Partitions, request: &ShareFetchRequest) {
    for topic in &request.forgotten_topics_data {
        for index in &topic.partitions {
            partitions.remove(&(topic.topic_id, String::new()), *index);
        }
    }
}

fn remove_failing(topics: &mut [FetchTopic], failing: &Partitions) {
    for FetchTopic { topic_id, partitions, .. } in topics {
        partitions.retain(|partition| !failing.contains(*topic_id, "", partition.partition_index));
    }
}

/// A leader field without a hint, so that the client must refresh its metadata.
fn unknown_leader() -> LeaderIdAndEpoch {
    new!(LeaderIdAndEpoch { leader_id: -1, leader_epoch: -1 })
}

/// Plans the failure of a ShareFetch, and records in `suspended` the partitions that it removes from the session.
pub(super) fn fetch(failure: &Failure, suspended: &mut Partitions) -> Plan {
    let mut request: ShareFetchRequest = failure.request.read()?;
    // A failure that lists no partitions affects the whole request.
    if failure.failing.is_empty() {
        // The substitute acknowledges nothing and acquires nothing.
        let partitions = request.topics.iter_mut().flat_map(|topic| &mut topic.partitions);
        partitions.for_each(|partition| partition.acknowledgement_batches.clear());
        return Some((failure.substitute(&ShareFetchRequest { max_records: 0, ..request })?, FAIL_WHOLE));
    }

    remove_failing(&mut request.topics, &failure.failing);
    // A failing partition that the client forgets itself is not suspended, so it is not added back later.
    suspended.clone_from(&failure.failing);
    remove_forgotten(suspended, &request);
    for (&(topic_id, _), indexes) in &suspended.0 {
        let partitions = indexes.iter().copied().collect();
        request
            .forgotten_topics_data
            .push(new!(ForgottenTopic { topic_id, partitions }));
    }

    Some((failure.substitute(&request)?, fetch_response))
}

/// Adds the failing partitions to the broker's response, unless that has a top-level error.
fn fetch_response(failure: &Failure, response: &Bytes) -> Option<Bytes> {
    let Failure { request, error, failing } = failure;
    let mut response: ShareFetchResponse = failure.decode(response)?;
    let acknowledged = acknowledged(&request.read()?, failing);

    if response.error_code != 0 {
        return request.response(&response);
    }

    // A partition has separate error codes for its fetch and for its acknowledgements.
    let code_if = |fails: bool| if fails { error.0 } else { ErrorCode::NONE.0 };
    let fails_fetch = Scope::of(ApiKey::SHARE_FETCH, *error) == Scope::Partitions;
    for (&(topic_id, _), indexes) in &failing.0 {
        let failed = indexes.iter().map(|&partition_index| PartitionData {
            partition_index,
            error_code: code_if(fails_fetch),
            acknowledge_error_code: code_if(acknowledged.contains(topic_id, "", partition_index)),
            current_leader: unknown_leader(),
            ..Default::default()
        });
        match response.responses.iter_mut().find(|topic| topic.topic_id == topic_id) {
            Some(topic) => topic.partitions.extend(failed),
            None => response
                .responses
                .push(new!(ShareFetchableTopicResponse { topic_id, partitions: failed.collect() })),
        }
    }
    request.response(&response)
}

/// Plans the failure of a ShareAcknowledge.
pub(super) fn acknowledge(failure: &Failure) -> Plan {
    let mut request: ShareAcknowledgeRequest = failure.request.read()?;
    // A failure that lists no partitions affects the whole request.
    if failure.failing.is_empty() {
        return Some((failure.substitute(&ShareAcknowledgeRequest { topics: Vec::new(), ..request })?, FAIL_WHOLE));
    }

    remove_failing(&mut request.topics, &failure.failing);
    Some((failure.substitute(&request)?, acknowledge_response))
}

fn acknowledge_response(failure: &Failure, response: &Bytes) -> Option<Bytes> {
    let mut response: ShareAcknowledgeResponse = failure.decode(response)?;
    if response.error_code != 0 {
        return failure.request.response(&response);
    }

    for (&(topic_id, _), indexes) in &failure.failing.0 {
        let failed = indexes.iter().map(|&partition_index| {
            new!(AcknowledgedPartition {
                partition_index,
                error_code: failure.error.0,
                current_leader: unknown_leader()
            })
        });
        match response.responses.iter_mut().find(|topic| topic.topic_id == topic_id) {
            Some(topic) => topic.partitions.extend(failed),
            None => response
                .responses
                .push(new!(ShareAcknowledgeTopicResponse { topic_id, partitions: failed.collect() })),
        }
    }
    failure.request.response(&response)
}
