//! AddRaftVoter and RemoveRaftVoter. The quorum is static (`controller.quorum.voters`, kraft.version 0), so both are
//! rejected as in Kafka (`KafkaRaftClient.handleAddVoterRequest`, `handleRemoveVoterRequest`).

use crate::kafka::controller::Controller;
use crate::protocol::wire::messages::administration::raft_voters::{
    AddRaftVoterRequest, AddRaftVoterResponse, RemoveRaftVoterRequest, RemoveRaftVoterResponse,
};
use crate::protocol::wire::{ErrorCode, Uuid};

use super::{ApiError, refused};

impl Controller {
    pub(super) fn add_voter(&self, body: &AddRaftVoterRequest) -> AddRaftVoterResponse {
        let checked = self.check_voter("Add", body.cluster_id.as_deref(), body.voter_id, body.voter_directory_id);
        let (error, error_message) = checked.err().unwrap_or_else(|| static_quorum_error("adding"));
        AddRaftVoterResponse { error_code: error.0, error_message, ..Default::default() }
    }

    pub(super) fn remove_voter(&self, body: &RemoveRaftVoterRequest) -> RemoveRaftVoterResponse {
        let checked = self.check_voter("Remove", body.cluster_id.as_deref(), body.voter_id, body.voter_directory_id);
        let (error, error_message) = checked.err().unwrap_or_else(|| static_quorum_error("removing"));
        RemoveRaftVoterResponse { error_code: error.0, error_message, ..Default::default() }
    }

    fn check_voter(&self, verb: &str, cluster_id: Option<&str>, id: i32, directory_id: Uuid) -> Result<(), ApiError> {
        if let Some(other) = cluster_id.filter(|given| *given != self.cluster_id) {
            let text = format!("The given id \"{other}\" doesn't match the cluster id \"{}\"", self.cluster_id);
            return Err(refused(ErrorCode::INCONSISTENT_CLUSTER_ID, text));
        }
        if id < 0 || directory_id.is_zero() {
            let text = format!("{verb} voter request didn't include a valid voter");
            return Err(refused(ErrorCode::INVALID_REQUEST, text));
        }
        Ok(())
    }
}

fn static_quorum_error(change: &str) -> ApiError {
    let text = format!("Cluster doesn't support {change} voter because the kraft.version feature is 0");
    refused(ErrorCode::UNSUPPORTED_VERSION, text)
}
