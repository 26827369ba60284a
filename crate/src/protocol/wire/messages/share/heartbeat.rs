//! ShareGroupHeartbeat (key 76).

use crate::protocol::wire::messages::consumer_group_heartbeat::Assignment;
use crate::protocol::wire::schema::message;

message! {
    /// Joins, stays in or leaves a share group (KIP-932).
    pub struct ShareGroupHeartbeatRequest: request 76, versions 1..=1, flexible 0.. {
        group_id: String,
        member_id: String,
        member_epoch: i32,
        rack_id: Option<String>,
        subscribed_topic_names: Option<Vec<String>>,
    }

    /// The member's epoch, and its assignment if that changed.
    pub struct ShareGroupHeartbeatResponse: response 76, versions 1..=1, flexible 0.. {
        throttle_time_ms: i32,
        error_code: i16,
        error_message: Option<String>,
        member_id: Option<String>,
        member_epoch: i32,
        heartbeat_interval_ms: i32,
        assignment: Option<Assignment>,
    }
}
