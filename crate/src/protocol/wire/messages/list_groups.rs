//! ListGroups (key 16).

use crate::protocol::wire::schema::message;

message! {
    /// Lists the groups that one broker coordinates.
    pub struct ListGroupsRequest: request 16, versions 0..=5, flexible 3.. {
        states_filter: Vec<String> [4..],
        types_filter: Vec<String> [5..],
    }

    /// The groups that match the filters.
    pub struct ListGroupsResponse: response 16, versions 0..=5, flexible 3.. {
        throttle_time_ms: i32 [1.., ignorable],
        error_code: i16,
        groups: Vec<ListedGroup>,
    }

    /// An element of [`ListGroupsResponse::groups`].
    pub struct ListedGroup {
        group_id: String,
        protocol_type: String,
        group_state: String [4.., ignorable],
        group_type: String [5.., ignorable],
    }
}
