//! The broker's requests to the active controller, and what each response is for (`ForwardingManager`,
//! `AutoTopicCreationManager`).

use bytes::Bytes;

use crate::network::connections::RequestId;
use crate::network::controller_channel::{ControllerChannel, ControllerResponse, encode_controller_request};
use crate::node::{EventId, Instant};
use crate::ordered::{BTreeMap, BTreeSet};
use crate::wire::messages::create_topics::{CreatableTopic, CreateTopicsRequest};
use crate::wire::schema::Message;

use super::api::alter_configs::AlterConfigsCall;

/// The purpose of a request in flight.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum ControllerCall {
    Registration,
    Heartbeat,
    /// For a client, as it came.
    Forwarded(RequestId),
    /// For a client; the broker's part of the answer waits here.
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
    /// By request number.
    calls: BTreeMap<u64, ControllerCall>,
    /// Topics whose automatic creation is in flight.
    auto_creating: BTreeSet<String>,
}

impl ControllerClient {
    pub fn new(node_id: i32) -> ControllerClient {
        ControllerClient { node_id, ..Default::default() }
    }

    /// Sends one of the broker's own requests.
    pub fn call<M: Message>(&mut self, body: &M, call: ControllerCall, cause: EventId) {
        if let Some(frame) = encode_controller_request(self.node_id, body) {
            self.calls.insert(self.channel.send(frame, None, cause), call);
        }
    }

    /// Sends a request on behalf of a client, in an envelope.
    pub fn forward(&mut self, frame: Bytes, call: ControllerCall, cause: EventId, now: Instant) {
        self.calls.insert(self.channel.send(frame, Some(now), cause), call);
    }

    /// Requests a topic, unless its creation is already in flight.
    pub fn auto_create(&mut self, topic: CreatableTopic, cause: EventId) {
        if self.auto_creating.insert(topic.name.clone()) {
            let call = ControllerCall::AutoCreate { topic: topic.name.clone() };
            self.call(&CreateTopicsRequest { topics: vec![topic], ..Default::default() }, call, cause);
        }
    }

    pub fn auto_create_finished(&mut self, topic: &str) {
        self.auto_creating.remove(topic);
    }

    pub fn take_call(&mut self, response: &ControllerResponse) -> Option<ControllerCall> {
        self.calls.remove(&response.number)
    }
}
