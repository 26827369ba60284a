//! The responses to ShareFetch and ShareAcknowledge.

use super::ShareHandler;
use super::request::ShareRequest;
use super::sessions::FINAL_EPOCH;
use crate::kafka::broker::replica::PartitionKey;
use crate::kafka::network::Context;
use crate::protocol::node::ListenerId;
use crate::protocol::wire::messages::share::fetch::{
    AcknowledgedPartition, LeaderIdAndEpoch, NodeEndpoint, ShareAcknowledgeResponse, ShareAcknowledgeTopicResponse,
    ShareFetchResponse, ShareFetchableTopicResponse,
};
use crate::protocol::wire::{ApiKey, ErrorCode};

impl ShareHandler<'_> {
    pub(super) fn respond_if_complete(&mut self, cx: &mut Context<'_>, token: u64) {
        if let Some(request) = self.shares.requests.remove(&token) {
            self.respond_or_wait(cx, request);
        }
    }

    pub(super) fn respond_or_wait(&mut self, cx: &mut Context<'_>, request: ShareRequest) {
        if request.fetch.is_some() || !request.writes.is_empty() {
            self.shares.requests.insert(request.token, request);
            return;
        }

        // The final request closes the session, unless the member has opened another one while its last
        // acknowledgements were stored.
        if request.epoch == FINAL_EPOCH
            && let Some(session) = self.shares.sessions.open.get(&request.session)
            && session.epoch == FINAL_EPOCH
        {
            self.close_session(cx, &request.session);
        }

        let id = request.id;
        let api = request.api;
        let response = self.response(request);
        if api == ApiKey::SHARE_FETCH {
            self.connections.respond(cx, id, &response);
        } else {
            self.connections.respond(cx, id, &acknowledge_response(response));
        }
    }

    fn response(&self, request: ShareRequest) -> ShareFetchResponse {
        let lock_ms = i32::try_from(request.config.record_lock_duration.as_ms()).unwrap_or(i32::MAX);
        let mut response = match request.error {
            Some(error) => ShareFetchResponse { error_code: error.0, ..Default::default() },
            None => ShareFetchResponse { acquisition_lock_timeout_ms: lock_ms, ..Default::default() },
        };

        for (key, mut data) in request.results {
            data.partition_index = key.1;
            let error = if request.api == ApiKey::SHARE_FETCH { data.error_code } else { data.acknowledge_error_code };
            if error == ErrorCode::NOT_LEADER_OR_FOLLOWER.0 {
                data.current_leader = self.leader_hint(key, request.id.listener, &mut response.node_endpoints);
            }
            match response.responses.last_mut() {
                Some(topic) if topic.topic_id == key.0 => topic.partitions.push(data),
                _ => response.responses.push(ShareFetchableTopicResponse {
                    topic_id: key.0,
                    partitions: vec![data],
                    ..Default::default()
                }),
            }
        }
        response
    }

    /// The partition's current leader, whose address is added to `known` (KIP-951).
    fn leader_hint(&self, key: PartitionKey, listener: ListenerId, known: &mut Vec<NodeEndpoint>) -> LeaderIdAndEpoch {
        let partition = self.metadata.image.partition(key.0, key.1);
        let (leader_id, leader_epoch) = partition.map_or((-1, -1), |found| (found.leader, found.leader_epoch));
        if !known.iter().any(|endpoint| endpoint.node_id == leader_id)
            && let Some((address, rack)) = self.metadata.endpoint_and_rack(leader_id, listener)
        {
            let host = address.host;
            let port = i32::from(address.port);
            known.push(NodeEndpoint { node_id: leader_id, host, port, rack, ..Default::default() });
        }
        LeaderIdAndEpoch { leader_id, leader_epoch, ..Default::default() }
    }
}

fn acknowledge_response(response: ShareFetchResponse) -> ShareAcknowledgeResponse {
    let topics = response.responses.iter().map(|topic| {
        let partitions = topic.partitions.iter().map(|data| AcknowledgedPartition {
            partition_index: data.partition_index,
            error_code: data.acknowledge_error_code,
            error_message: data.acknowledge_error_message.clone(),
            current_leader: data.current_leader.clone(),
            ..Default::default()
        });
        let partitions = partitions.collect();
        ShareAcknowledgeTopicResponse { topic_id: topic.topic_id, partitions, ..Default::default() }
    });
    ShareAcknowledgeResponse {
        error_code: response.error_code,
        acquisition_lock_timeout_ms: response.acquisition_lock_timeout_ms,
        responses: topics.collect(),
        node_endpoints: response.node_endpoints,
        ..Default::default()
    }
}
