//! DeleteGroups (key 42).

use crate::protocol::wire::schema::message;

message! {
    /// Deletes empty groups and their offsets.
    pub struct DeleteGroupsRequest: request 42, versions 0..=2, flexible 2.. {
        groups_names: Vec<String>,
    }

    /// The result for each group.
    pub struct DeleteGroupsResponse: response 42, versions 0..=2, flexible 2.. {
        throttle_time_ms: i32,
        results: Vec<DeletableGroupResult>,
    }

    /// An element of [`DeleteGroupsResponse::results`].
    pub struct DeletableGroupResult {
        group_id: String,
        error_code: i16,
    }
}
