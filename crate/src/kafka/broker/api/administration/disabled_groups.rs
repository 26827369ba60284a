//! StreamsGroupHeartbeat: always fails with UNSUPPORTED_VERSION, as in a Kafka that has streams groups disabled. The
//! API is served at all because some clients would wait silently if it were absent.

use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::administration::streams_group_heartbeat::{
    StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse,
};

pub(crate) fn handle_streams_group_heartbeat(_body: &StreamsGroupHeartbeatRequest) -> StreamsGroupHeartbeatResponse {
    StreamsGroupHeartbeatResponse { error_code: ErrorCode::UNSUPPORTED_VERSION.0, ..Default::default() }
}
