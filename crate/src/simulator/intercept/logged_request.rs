//! An entry of the request log, decoded.

use bytes::Bytes;
use serde_json::Value;

use super::TopicNames;
use super::log::Entry;
use super::resources::Resources;
use crate::protocol::wire::json::body_to_json;
use crate::protocol::wire::schema::Kind;
use crate::protocol::wire::tree::{self, Reading};
use crate::protocol::wire::{ApiKey, ErrorCode};
use crate::simulator::sim::Verb;

/// How a request ended for its client.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum RequestOutcome {
    /// The client is waiting for the response.
    Pending,
    Responded,
    /// A Produce request with acks=0.
    NoResponse,
    /// The connection closed without a response. The request may have taken effect.
    Disconnected,
}

impl RequestOutcome {
    fn name(self) -> &'static str {
        match self {
            RequestOutcome::Pending => "pending",
            RequestOutcome::Responded => "responded",
            RequestOutcome::NoResponse => "no-response",
            RequestOutcome::Disconnected => "disconnected",
        }
    }
}

/// A request of a real client, with its result.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct LoggedRequest {
    /// When it was received, in milliseconds since the Unix epoch.
    pub time_ms: i64,
    pub api: ApiKey,
    pub version: i16,
    /// The `client.id`, which is empty if the request has null.
    pub client_id: String,
    pub broker: i32,
    pub correlation_id: i32,
    /// The topics that the request refers to, sorted by name.
    pub topics: Vec<String>,
    /// The request's group. If it has several, this is the first by name.
    pub group: Option<String>,
    pub outcome: RequestOutcome,
    /// The distinct errors at every level of the response.
    pub errors: Vec<ErrorCode>,
    /// The kind of the fault that affected it, such as `cut-after`.
    pub fault: Option<&'static str>,
    /// The body as JSON, in the format of Kafka's request log. `null` if it is malformed.
    pub request: String,
    /// The body of the response, in the same format.
    pub response: Option<String>,
}

impl LoggedRequest {
    pub(super) fn of(entry: &Entry, resources: Resources, topic_names: TopicNames<'_>) -> LoggedRequest {
        let request = &entry.request;
        let api = request.api_key();
        let version = request.version();
        let response = entry
            .response
            .as_ref()
            .map(|frame| (frame, read_response(frame, api, version)));

        LoggedRequest {
            time_ms: entry.time_ms,
            api,
            version,
            client_id: request.client_id().to_owned(),
            broker: entry.broker,
            correlation_id: request.correlation_id(),
            topics: resources.topic_names(topic_names).into_iter().collect(),
            group: resources.groups.into_iter().next(),
            outcome: entry.outcome,
            errors: response
                .as_ref()
                .map(|(_, reading)| errors(reading))
                .unwrap_or_default(),
            fault: entry.fault.map(Verb::name),
            request: body_to_json(request.bytes(), &tree::request(request.bytes()), Kind::Request(api.0)),
            response: response.map(|(frame, reading)| body_to_json(frame, &reading, Kind::Response(api.0))),
        }
    }

    /// The request as one line of JSON, with the fields that the JavaScript API has.
    pub fn to_json(&self) -> String {
        let LoggedRequest { time_ms, version, broker, correlation_id, request, .. } = self;
        let api = self.api.name();
        let outcome = self.outcome.name();
        let [client_id, group, fault] =
            [Some(self.client_id.as_str()), self.group.as_deref(), self.fault].map(Value::from);
        let topics: Value = self.topics.iter().map(String::as_str).collect();
        let errors: Value = self.errors.iter().map(|error| error.name()).collect();
        let response = self.response.as_deref().unwrap_or("null");

        format!(
            "{{\"time\":{time_ms},\"api\":\"{api}\",\"version\":{version},\"clientId\":{client_id},\"broker\":{broker},\
             \"correlationId\":{correlation_id},\"topics\":{topics},\"group\":{group},\"outcome\":\"{outcome}\",\
             \"errors\":{errors},\"fault\":{fault},\"request\":{request},\"response\":{response}}}"
        )
    }
}

fn read_response(frame: &Bytes, api: ApiKey, version: i16) -> Reading {
    // The second part of a `Reading` is the error at which decoding has stopped.
    match tree::response(frame, api, version) {
        // A broker that does not support the version of an ApiVersions request responds in version 0 (KIP-511).
        (_, Some(_error)) if api == ApiKey::API_VERSIONS => tree::response(frame, api, 0),
        reading => reading,
    }
}

fn errors((tree, _): &Reading) -> Vec<ErrorCode> {
    let mut errors = Vec::new();
    for error in tree.errors() {
        if !errors.contains(&error) {
            errors.push(error);
        }
    }
    errors
}
