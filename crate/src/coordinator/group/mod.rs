//! The group coordinator: group membership and committed offsets, stored in `__consumer_offsets`.

mod request;

pub(crate) use request::{GroupRequest, GroupResponse, Operation};
