//! The broker's requests to the active controller, and what each response is for (`ForwardingManager`,
//! `AutoTopicCreationManager`).

use bytes::Bytes;

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::network::connections::RequestId;
use crate::kafka::network::controller_channel::{ControllerChannel, ControllerResponse, encode_controller_request};
use crate::protocol::node::{EventId, Instant, Note, Outbox};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::create_topics::{CreatableTopic, CreateTopicsRequest, CreateTopicsResponse};
use crate::protocol::wire::schema::Message;

use super::api::alter_configs::AlterConfigsCall;
use super::coordinators::InternalTopic;

/// The purpose of a request in flight.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum ControllerCall {
    Registration,
    Heartbeat,
    /// A client's request, forwarded unchanged.
    Forwarded(RequestId),
    /// The controller's part of a client's AlterConfigs, with the results that the broker has already decided.
    AlterConfigs(AlterConfigsCall),
    AutoCreate {
        topic: String,
    },
    ProducerIds,
    AlterPartition,
    AssignReplicasToDirs,
}

#[derive(Clone, Default)]
pub(crate) struct ControllerClient {
    node_id: i32,
    pub channel: ControllerChannel,
    /// The purpose of each request in flight, by request number.
    calls: BTreeMap<u64, ControllerCall>,
    /// Topics whose automatic creation is in flight.
    auto_creating: BTreeSet<String>,
    /// The last error reported for each internal topic, so that retries do not repeat it.
    reported_failures: BTreeMap<String, String>,
}

impl ControllerClient {
    pub(crate) fn new(node_id: i32) -> ControllerClient {
        ControllerClient { node_id, ..Default::default() }
    }

    /// Sends one of the broker's own requests.
    pub(crate) fn call<M: Message>(&mut self, body: &M, call: ControllerCall, cause: EventId) {
        if let Some(frame) = encode_controller_request(self.node_id, body) {
            self.calls.insert(self.channel.send(frame, None, cause), call);
        }
    }

    /// Sends a request on behalf of a client, in an envelope.
    pub(crate) fn forward(&mut self, frame: Bytes, call: ControllerCall, cause: EventId, now: Instant) {
        self.calls.insert(self.channel.send(frame, Some(now), cause), call);
    }

    /// Requests a topic, unless its creation is already in flight.
    pub(crate) fn auto_create(&mut self, topic: CreatableTopic, cause: EventId) {
        if self.auto_creating.insert(topic.name.clone()) {
            let call = ControllerCall::AutoCreate { topic: topic.name.clone() };
            self.call(&CreateTopicsRequest { topics: vec![topic], ..Default::default() }, call, cause);
        }
    }

    /// Ends an automatic topic creation. If an internal topic failed with a permanent error, reports it once, because
    /// clients only see COORDINATOR_NOT_AVAILABLE and keep retrying.
    pub(crate) fn auto_create_finished(
        &mut self,
        out: &mut Outbox<'_>,
        topic: String,
        response: Option<CreateTopicsResponse>,
    ) {
        self.auto_creating.remove(&topic);

        let result = response.and_then(|mut response| response.topics.pop());
        let Some((internal, result)) = InternalTopic::named(&topic).zip(result) else { return };
        let code = ErrorCode(result.error_code);
        if !code.is_error() || code.is_retriable() || code == ErrorCode::TOPIC_ALREADY_EXISTS {
            return;
        }

        let error = result.error_message.unwrap_or_else(|| code.name().to_owned());
        let last_reported = self.reported_failures.insert(topic.clone(), error.clone());
        if last_reported.as_ref() != Some(&error) {
            let key = internal.replication_factor_key().name();
            let replication_factor_key = (code == ErrorCode::INVALID_REPLICATION_FACTOR).then(|| key.to_owned());
            out.note(Note::InternalTopicNotCreated { topic, error, replication_factor_key });
        }
    }

    pub(crate) fn take_call(&mut self, response: &ControllerResponse) -> Option<ControllerCall> {
        self.calls.remove(&response.number)
    }
}
