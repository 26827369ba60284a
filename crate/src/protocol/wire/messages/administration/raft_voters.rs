//! AddRaftVoter (key 80) and RemoveRaftVoter (81), of KIP-853.

use crate::protocol::wire::Uuid;
use crate::protocol::wire::messages::quorum::VoterListener;
use crate::protocol::wire::schema::message;

message! {
    /// Promotes an observer controller to a voter.
    pub struct AddRaftVoterRequest: request 80, versions 0..=1, flexible 0.. {
        cluster_id: Option<String>,
        timeout_ms: i32,
        voter_id: i32,
        voter_directory_id: Uuid,
        listeners: Vec<VoterListener>,
        ack_when_committed: bool [1..] = true,
    }

    /// The result of adding the voter.
    pub struct AddRaftVoterResponse: response 80, versions 0..=1, flexible 0.. {
        throttle_time_ms: i32,
        error_code: i16,
        error_message: Option<String> [ignorable] = [],
    }

    /// Removes a voter from the quorum.
    pub struct RemoveRaftVoterRequest: request 81, versions 0..=0, flexible 0.. {
        cluster_id: Option<String>,
        voter_id: i32,
        voter_directory_id: Uuid,
    }

    /// The result of removing the voter.
    pub struct RemoveRaftVoterResponse: response 81, versions 0..=0, flexible 0.. {
        throttle_time_ms: i32,
        error_code: i16,
        error_message: Option<String> [ignorable] = [],
    }
}
