//! Injects an error into some topics or partitions of a request. The others are handled as usual.
//!
//! A [`Failure`] holds the client's request, the error and the failing partitions. The broker gets a *substitute* for
//! the request, and a [`Plan`] pairs that with the function that makes the client's response from the broker's. There
//! are three kinds of substitute:
//!
//! - The request without its failing part, as for Produce. The errors are added to the broker's response.
//! - The whole request, if it only reads, as for Fetch. The errors replace the results of the failing part.
//! - A *placeholder*, which is a request without effect, if nothing must be handled. Its response is ignored.
//!
//! `None` means that a message is malformed or its API is not supported, and closes the connection. `new!` builds a
//! struct with defaults for the fields that are not listed.

use bytes::Bytes;

use super::whole::{error_response, failed_fetch};
use super::{Failure, Plan};
use crate::protocol::wire::messages::{
    add_partitions_to_txn::*, create_topics::*, delete_topics::*, fetch::*, list_offsets::*, metadata::*,
    offset_commit::*, offset_fetch::*, offset_for_leader_epoch::*, produce::*, txn_offset_commit::*,
};
use crate::protocol::wire::{ApiKey, ErrorCode, Message, Uuid};

/// One of the two parts into which a request is split.
#[derive(Clone, Copy, PartialEq)]
enum Part {
    Failing,
    Handled,
}

impl Part {
    /// Whether this part includes a topic or partition, given whether that fails.
    fn includes(self, fails: bool) -> bool {
        match self {
            Part::Failing => fails,
            Part::Handled => !fails,
        }
    }
}

/// Evaluates to the [`Plan`] for a request that lists topics with partitions. The substitute has only the partitions
/// that do not fail. An error response is built for the others, and merged into the broker's response.
///
/// `key` gives a topic's id and name, with `Uuid::ZERO` if the API has no ids. It is not a closure: the expression is
/// pasted wherever a variable of that name is in scope, so it serves the topics of both the request and the response.
///
/// `request` and `response` give the message's type and the fields that lead to its partitions. For example,
/// `ProduceRequest.topic_data.partition_data.index` names the list of topics, each topic's list of partitions, and each
/// partition's index.
macro_rules! split {
    (
        $failure:ident,
        key: |$topic:ident| $key:expr,
        request: $request:ident.$topics:ident.$partitions:ident.$index:ident,
        response: $response:ident.$response_topics:ident.$response_partitions:ident
    ) => {{
        /// The request with only the partitions of one part.
        fn request_part(failure: &Failure, part: Part) -> Option<$request> {
            let mut request: $request = failure.request.read()?;
            request.$topics.retain_mut(|$topic| {
                let (id, name) = $key;
                $topic
                    .$partitions
                    .retain(|partition| part.includes(failure.failing.contains(id, name, partition.$index)));
                !$topic.$partitions.is_empty()
            });
            Some(request)
        }

        fn add_errors(failure: &Failure, response: &Bytes) -> Option<Bytes> {
            let mut response: $response = failure.decode(response)?;
            let errors: $response = failure.error_response_to(&request_part(failure, Part::Failing)?)?;
            for $topic in errors.$response_topics {
                let failed_key = $key;
                match response.$response_topics.iter_mut().find(|$topic| $key == failed_key) {
                    Some(handled) => handled.$response_partitions.extend($topic.$response_partitions),
                    None => response.$response_topics.push($topic),
                }
            }
            failure.request.response(&response)
        }

        let handled = request_part($failure, Part::Handled)?;
        if handled.$topics.is_empty() {
            Some(($failure.placeholder()?, super::FAIL_WHOLE))
        } else {
            Some(($failure.substitute(&handled)?, add_errors))
        }
    }};
}

/// Chooses the substitute for a request that fails in part, and the function that adds the errors to its response.
pub(super) fn plan(failure: &Failure) -> Plan {
    match failure.request.api_key() {
        ApiKey::PRODUCE => split!(
            failure,
            key: |topic| (topic.topic_id, &topic.name),
            request: ProduceRequest.topic_data.partition_data.index,
            response: ProduceResponse.responses.partition_responses
        ),
        ApiKey::LIST_OFFSETS => split!(
            failure,
            key: |topic| (Uuid::ZERO, &topic.name),
            request: ListOffsetsRequest.topics.partitions.partition_index,
            response: ListOffsetsResponse.topics.partitions
        ),
        ApiKey::OFFSET_FOR_LEADER_EPOCH => split!(
            failure,
            key: |topic| (Uuid::ZERO, &topic.topic),
            request: OffsetForLeaderEpochRequest.topics.partitions.partition,
            response: OffsetForLeaderEpochResponse.topics.partitions
        ),
        ApiKey::OFFSET_COMMIT => split!(
            failure,
            key: |topic| (topic.topic_id, &topic.name),
            request: OffsetCommitRequest.topics.partitions.partition_index,
            response: OffsetCommitResponse.topics.partitions
        ),
        ApiKey::TXN_OFFSET_COMMIT => split!(
            failure,
            key: |topic| (Uuid::ZERO, &topic.name),
            request: TxnOffsetCommitRequest.topics.partitions.partition_index,
            response: TxnOffsetCommitResponse.topics.partitions
        ),
        // A broker responds at once if a partition has an error, so the substitute must not wait for records.
        ApiKey::FETCH => {
            let without_wait = FetchRequest { max_wait_ms: 0, ..failure.request.read()? };
            Some((failure.substitute(&without_wait)?, fetch_response))
        }
        ApiKey::OFFSET_FETCH => {
            let whole: OffsetFetchRequest = failure.request.read()?;
            Some((failure.substitute(&whole)?, offset_fetch_response))
        }
        ApiKey::ADD_PARTITIONS_TO_TXN => Some((failure.placeholder()?, add_partitions_to_txn_response)),
        ApiKey::METADATA => plan_metadata(failure),
        ApiKey::CREATE_TOPICS => {
            let handled = create_topics_part(failure, Part::Handled)?;
            Some((failure.substitute(&handled)?, create_topics_response))
        }
        ApiKey::DELETE_TOPICS => {
            let handled = delete_topics_part(failure, Part::Handled)?;
            Some((failure.substitute(&handled)?, delete_topics_response))
        }
        _ => None,
    }
}

impl Failure {
    /// The response that fails all of `part`, which is a request with only the failing topics or partitions.
    fn error_response_to<R: Message>(&self, part: &impl Message) -> Option<R> {
        // This frame is not sent. It only gives `part` the version of the client's request.
        let frame = self.substitute(part)?;
        self.decode(&error_response(&frame, self.error)?)
    }

    fn fails_topic(&self, id: Uuid, name: Option<&str>) -> bool {
        self.failing.of_topic(id, name.unwrap_or_default()).is_some()
    }
}

/// Replaces the results of the failing partitions with errors. The broker has read them too, which is harmless.
///
/// An incremental response omits unchanged partitions, so a failing one may be absent. Therefore all failing partitions
/// are first removed, and then all are added with the error.
fn fetch_response(failure: &Failure, response: &Bytes) -> Option<Bytes> {
    let mut response: FetchResponse = failure.decode(response)?;
    response
        .responses
        .retain_mut(|FetchableTopicResponse { topic, topic_id, partitions, .. }| {
            partitions.retain(|data| !failure.failing.contains(*topic_id, topic, data.partition_index));
            !partitions.is_empty()
        });

    // A response with a top-level error gets no errors for partitions.
    if response.error_code != 0 {
        return failure.request.response(&response);
    }

    for ((topic_id, topic), indexes) in &failure.failing.0 {
        let partitions = indexes
            .iter()
            .map(|index| failed_fetch(*index, failure.error.0))
            .collect();
        match response
            .responses
            .iter_mut()
            .find(|read| (&read.topic_id, &read.topic) == (topic_id, topic))
        {
            Some(read) => read.partitions.extend(partitions),
            None => response.responses.push(new!(FetchableTopicResponse {
                topic: topic.clone(),
                topic_id: *topic_id,
                partitions
            })),
        }
    }

    failure.request.response(&response)
}

/// Replaces the offsets of the failing partitions with errors. Older versions list topics directly, and newer ones
/// list them by group.
fn offset_fetch_response(failure: &Failure, response: &Bytes) -> Option<Bytes> {
    let mut response = failure.decode::<OffsetFetchResponse>(response)?;
    let error_code = failure.error.0;
    for OffsetFetchResponseTopic { name, partitions, .. } in &mut response.topics {
        for found in partitions
            .iter_mut()
            .filter(|found| failure.failing.contains(Uuid::ZERO, name, found.partition_index))
        {
            *found = new!(OffsetFetchResponsePartition {
                partition_index: found.partition_index,
                committed_offset: -1,
                error_code
            });
        }
    }

    for OffsetFetchResponseTopics { name, topic_id, partitions, .. } in
        response.groups.iter_mut().flat_map(|group| &mut group.topics)
    {
        for found in partitions
            .iter_mut()
            .filter(|found| failure.failing.contains(*topic_id, name, found.partition_index))
        {
            *found = new!(OffsetFetchResponsePartitions {
                partition_index: found.partition_index,
                committed_offset: -1,
                error_code
            });
        }
    }

    failure.request.response(&response)
}

/// Kafka adds all partitions or none, so those that do not fail get OPERATION_NOT_ATTEMPTED.
fn add_partitions_to_txn_response(failure: &Failure, _: &Bytes) -> Option<Bytes> {
    let mut response: AddPartitionsToTxnResponse = failure.decode(&error_response(&failure.request, failure.error)?)?;
    for topic in &mut response.results_by_topic_v3_and_below {
        for result in &mut topic.results_by_partition {
            if !failure
                .failing
                .contains(Uuid::ZERO, &topic.name, result.partition_index)
            {
                result.partition_error_code = ErrorCode::OPERATION_NOT_ATTEMPTED.0;
            }
        }
    }
    failure.request.response(&response)
}

/// Fails topics or partitions of a Metadata request. The response keeps its brokers.
fn plan_metadata(failure: &Failure) -> Plan {
    // Some errors are reported for each partition and not for the topic. The broker then handles the whole request.
    let is_partition_error = matches!(failure.error, ErrorCode::REPLICA_NOT_AVAILABLE | ErrorCode::LISTENER_NOT_FOUND);
    let selects_partitions = failure.failing.0.values().any(|indexes| !indexes.is_empty());
    if is_partition_error || selects_partitions {
        let whole: MetadataRequest = failure.request.read()?;
        return Some((failure.substitute(&whole)?, metadata_response_with_failed_partitions));
    }

    // The broker does not see the failing topics, so it does not create them automatically.
    let handled = metadata_part(failure, Part::Handled)?;
    Some((failure.substitute(&handled)?, metadata_response_with_failed_topics))
}

fn metadata_part(failure: &Failure, part: Part) -> Option<MetadataRequest> {
    let mut request: MetadataRequest = failure.request.read()?;
    request
        .topics
        .as_mut()?
        .retain(|topic| part.includes(failure.fails_topic(topic.topic_id, topic.name.as_deref())));
    Some(request)
}

fn metadata_response_with_failed_topics(failure: &Failure, response: &Bytes) -> Option<Bytes> {
    let mut response: MetadataResponse = failure.decode(response)?;
    // If all topics fail, the substitute lists none. Version 0 takes that as a request for all topics, which the
    // client must not get.
    if metadata_part(failure, Part::Handled)?.topics?.is_empty() {
        response.topics.clear();
    }

    let errors: MetadataResponse = failure.error_response_to(&metadata_part(failure, Part::Failing)?)?;
    response.topics.extend(errors.topics);
    failure.request.response(&response)
}

/// Sets the error on the selected partitions, or on all partitions of a topic for which none is selected. They also
/// lose their leader, except with REPLICA_NOT_AVAILABLE, which is about other replicas.
fn metadata_response_with_failed_partitions(failure: &Failure, response: &Bytes) -> Option<Bytes> {
    let mut response: MetadataResponse = failure.decode(response)?;
    for MetadataResponseTopic { topic_id, name, partitions, .. } in &mut response.topics {
        let name = name.as_deref().unwrap_or_default();
        let Some(selected) = failure.failing.of_topic(*topic_id, name) else { continue };

        for partition in partitions {
            if selected.is_empty() || selected.contains(&partition.partition_index) {
                partition.error_code = failure.error.0;
                if failure.error != ErrorCode::REPLICA_NOT_AVAILABLE {
                    partition.leader_id = -1;
                }
            }
        }
    }
    failure.request.response(&response)
}

fn create_topics_part(failure: &Failure, part: Part) -> Option<CreateTopicsRequest> {
    let mut request: CreateTopicsRequest = failure.request.read()?;
    request
        .topics
        .retain(|topic| part.includes(failure.fails_topic(Uuid::ZERO, Some(&topic.name))));
    Some(request)
}

fn create_topics_response(failure: &Failure, response: &Bytes) -> Option<Bytes> {
    let mut response: CreateTopicsResponse = failure.decode(response)?;
    let errors: CreateTopicsResponse = failure.error_response_to(&create_topics_part(failure, Part::Failing)?)?;
    response.topics.extend(errors.topics);
    failure.request.response(&response)
}

/// From version 6 the request lists `topics`, and before that `topic_names`.
fn delete_topics_part(failure: &Failure, part: Part) -> Option<DeleteTopicsRequest> {
    let mut request: DeleteTopicsRequest = failure.request.read()?;
    request
        .topics
        .retain(|topic| part.includes(failure.fails_topic(topic.topic_id, topic.name.as_deref())));
    request
        .topic_names
        .retain(|name| part.includes(failure.fails_topic(Uuid::ZERO, Some(name))));
    Some(request)
}

fn delete_topics_response(failure: &Failure, response: &Bytes) -> Option<Bytes> {
    let mut response: DeleteTopicsResponse = failure.decode(response)?;
    let errors: DeleteTopicsResponse = failure.error_response_to(&delete_topics_part(failure, Part::Failing)?)?;
    response.responses.extend(errors.responses);
    failure.request.response(&response)
}
