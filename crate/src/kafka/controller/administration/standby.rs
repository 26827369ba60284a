//! A standby controller's responses to admin tools (`--bootstrap-controller`, KIP-919). The error makes the tool look
//! up the active controller.

use bytes::Bytes;

use crate::protocol::wire::messages::administration::raft_voters::{AddRaftVoterResponse, RemoveRaftVoterResponse};
use crate::protocol::wire::messages::administration::unregister_broker::UnregisterBrokerResponse;
use crate::protocol::wire::messages::administration::update_features::UpdateFeaturesResponse;
use crate::protocol::wire::messages::configs::{
    AlterConfigsResourceResponse, IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse,
};
use crate::protocol::wire::messages::reassignments::{
    AlterPartitionReassignmentsResponse, ListPartitionReassignmentsResponse,
};
use crate::protocol::wire::{ApiKey, ErrorCode, RequestFrame};

/// Handles the admin APIs for [`crate::kafka::controller::not_controller`].
pub(in crate::kafka::controller) fn standby_response(request: &RequestFrame) -> Option<Bytes> {
    macro_rules! refusal {
        ($response:ident, $error:ident) => {
            request.response(&$response { error_code: ErrorCode::$error.0, error_message: None, ..Default::default() })
        };
    }
    match request.api_key() {
        ApiKey::UPDATE_FEATURES => refusal!(UpdateFeaturesResponse, NOT_CONTROLLER),
        ApiKey::UNREGISTER_BROKER => refusal!(UnregisterBrokerResponse, NOT_CONTROLLER),
        ApiKey::ALTER_PARTITION_REASSIGNMENTS => refusal!(AlterPartitionReassignmentsResponse, NOT_CONTROLLER),
        ApiKey::LIST_PARTITION_REASSIGNMENTS => refusal!(ListPartitionReassignmentsResponse, NOT_CONTROLLER),
        // Kafka's Raft layer handles these two, and it returns NOT_LEADER_OR_FOLLOWER.
        ApiKey::ADD_RAFT_VOTER => refusal!(AddRaftVoterResponse, NOT_LEADER_OR_FOLLOWER),
        ApiKey::REMOVE_RAFT_VOTER => refusal!(RemoveRaftVoterResponse, NOT_LEADER_OR_FOLLOWER),
        ApiKey::INCREMENTAL_ALTER_CONFIGS => request.serve(|body: &IncrementalAlterConfigsRequest| {
            let responses = body.resources.iter().map(|resource| AlterConfigsResourceResponse {
                error_code: ErrorCode::NOT_CONTROLLER.0,
                error_message: None,
                resource_type: resource.resource_type,
                resource_name: resource.resource_name.clone(),
                ..Default::default()
            });
            IncrementalAlterConfigsResponse { responses: responses.collect(), ..Default::default() }
        }),
        _ => None,
    }
}
