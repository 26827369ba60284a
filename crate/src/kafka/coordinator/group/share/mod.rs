//! Share groups (KIP-932). They have the members, epochs and drafts of a consumer group, but a partition can be
//! assigned to several members, so nothing is ever revoked ([`heartbeat`], [`assignor`]).
//!
//! Their offsets are stored in the share coordinator. A partition is assigned only once its state there is initialized
//! ([`partitions`]). To initialize that state, or to describe, alter or delete [`offsets`], the group makes [`calls`]
//! to the share coordinator, which the broker sends.
//!
//! A [`Draft`] is a copy of a group that a request edits. It takes effect only when it is committed.

mod assignor;
mod calls;
mod heartbeat;
mod offsets;
mod partitions;

pub(super) use assignor::{ASSIGNOR_NAME, assign};
pub(super) use calls::StateCall;
pub(crate) use calls::{PartId, StateRequest};
pub(super) use partitions::StatePartitions;

use std::sync::Arc;

use super::consumer::{Draft, ModernGroup, Protocol};
use super::shard::Group;
use super::{ApiError, GroupShard};
use crate::protocol::wire::ErrorCode;

impl GroupShard {
    /// Drafts the share group with this id.
    pub(super) fn share_group(&self, group_id: &str) -> Result<Draft, ApiError> {
        match self.groups.get(group_id) {
            Some(Group::Share(group)) => Ok(group.draft()),
            _ => Err((ErrorCode::GROUP_ID_NOT_FOUND, Some(self.not_found_message(group_id, "share")))),
        }
    }

    /// Drafts the share group, or a new one. A group of another type is never converted, even if it is empty.
    fn share_group_or_new(&self, group_id: &str) -> Result<Draft, ApiError> {
        if self.groups.contains_key(group_id) {
            return self.share_group(group_id);
        }
        Ok(Arc::new(ModernGroup::new(group_id.to_owned(), Protocol::Share)).draft())
    }
}
