//! Heartbeat (key 12).

use crate::protocol::wire::schema::message;

message! {
    /// Keeps a classic member's session alive.
    pub struct HeartbeatRequest: request 12, versions 0..=4, flexible 4.. {
        group_id: String,
        generation_id: i32,
        member_id: String,
        group_instance_id: Option<String> [3..],
    }

    /// Reports a rebalance through its error code.
    pub struct HeartbeatResponse: response 12, versions 0..=4, flexible 4.. {
        throttle_time_ms: i32 [1.., ignorable],
        error_code: i16,
    }
}
