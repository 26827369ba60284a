//! The group coordinator: group membership and committed offsets, stored in `__consumer_offsets`.
//!
//! [`GroupShard`] holds the groups of one partition and dispatches requests, records and timers. [`classic`] implements
//! JoinGroup and SyncGroup, [`consumer`] the protocol of KIP-848, [`migration`] the conversion between the two, [`share`]
//! share groups, and [`offsets`] the commits. The behaviour is that of Kafka's `GroupMetadataManager` and
//! `OffsetMetadataManager`.

mod classic;
mod consumer;
mod describe;
mod embedded;
mod migration;
mod offsets;
mod record;
mod request;
mod settings;
mod shard;
mod share;
mod snapshot;
#[cfg(test)]
mod tests;
mod validation;

pub(crate) use request::{GroupRequest, GroupResponse, Operation};
pub(crate) use settings::GroupSettings;
pub(crate) use shard::{GroupShard, Shared};
pub(crate) use share::{PartId, StateRequest};
pub(crate) use snapshot::{GroupSnapshot, MemberSnapshot};
pub(crate) use validation::validate;

use super::ApiError;
use crate::protocol::node::Duration;

type Context<'a> = super::Context<'a, GroupShard>;

/// The sender of a request.
pub(crate) struct Client {
    id: String,
    host: String,
    api_version: i16,
}

/// The member that a request claims to come from.
#[derive(Clone, Copy)]
pub(crate) struct Identity<'a> {
    member_id: &'a str,
    instance_id: Option<&'a str>,
}

impl<'a> Identity<'a> {
    fn new(member_id: &'a str, instance_id: &'a Option<String>) -> Self {
        Identity { member_id, instance_id: instance_id.as_deref() }
    }
}

/// A timeout from a request. A negative one expires at once.
fn millis(timeout_ms: i32) -> Duration {
    Duration::from_ms(u64::try_from(timeout_ms).unwrap_or(0))
}
