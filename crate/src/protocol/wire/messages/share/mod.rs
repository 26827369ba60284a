//! The messages of share groups (KIP-932). Nested structs with the same fields are declared once.

pub mod describe;
pub mod fetch;
pub mod heartbeat;
pub mod offsets;
pub mod records;
pub mod state;

use crate::protocol::wire::schema::{Message, Schema};

pub(super) static SCHEMAS: &[&Schema] = &[
    heartbeat::ShareGroupHeartbeatRequest::SCHEMA,
    heartbeat::ShareGroupHeartbeatResponse::SCHEMA,
    describe::ShareGroupDescribeRequest::SCHEMA,
    describe::ShareGroupDescribeResponse::SCHEMA,
    fetch::ShareFetchRequest::SCHEMA,
    fetch::ShareFetchResponse::SCHEMA,
    fetch::ShareAcknowledgeRequest::SCHEMA,
    fetch::ShareAcknowledgeResponse::SCHEMA,
    offsets::DescribeShareGroupOffsetsRequest::SCHEMA,
    offsets::DescribeShareGroupOffsetsResponse::SCHEMA,
    offsets::AlterShareGroupOffsetsRequest::SCHEMA,
    offsets::AlterShareGroupOffsetsResponse::SCHEMA,
    offsets::DeleteShareGroupOffsetsRequest::SCHEMA,
    offsets::DeleteShareGroupOffsetsResponse::SCHEMA,
    state::InitializeShareGroupStateRequest::SCHEMA,
    state::InitializeShareGroupStateResponse::SCHEMA,
    state::ReadShareGroupStateRequest::SCHEMA,
    state::ReadShareGroupStateResponse::SCHEMA,
    state::WriteShareGroupStateRequest::SCHEMA,
    state::WriteShareGroupStateResponse::SCHEMA,
    state::DeleteShareGroupStateRequest::SCHEMA,
    state::DeleteShareGroupStateResponse::SCHEMA,
    state::ReadShareGroupStateSummaryRequest::SCHEMA,
    state::ReadShareGroupStateSummaryResponse::SCHEMA,
];
