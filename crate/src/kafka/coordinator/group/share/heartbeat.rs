//! ShareGroupHeartbeat, with which a member joins, receives its assignment and leaves.
//!
//! The handler edits a [`Draft`], a copy of the group that takes effect only when it is committed. A member's target is
//! the assignment that was computed for it in the assignment epoch. A partition can be assigned only once it is
//! initialized, which means that a [`StateCall`] has created its state in the share coordinator.

use std::sync::Arc;

use super::calls::{Part, StateCall};
use crate::kafka::coordinator::group::consumer::{Assignment, CurrentAssignment, Draft, JOIN_EPOCH, LEAVE_EPOCH};
use crate::kafka::coordinator::group::{ApiError, Client, Context, GroupShard, Identity};
use crate::kafka::coordinator::share::{NO_START_OFFSET, StateOperation};
use crate::kafka::metadata::MetadataImage;
use crate::protocol::node::RemovalReason;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::share::heartbeat::{
    ShareGroupHeartbeatRequest as Request, ShareGroupHeartbeatResponse as Response,
};

impl GroupShard {
    pub(crate) fn share_heartbeat(
        &mut self,
        cx: &mut Context<'_>,
        client: &Client,
        request: Request,
    ) -> Result<Response, ApiError> {
        let Request { group_id, member_id, .. } = &request;
        let identity = Identity { member_id, instance_id: None };
        let mut group = match request.member_epoch {
            LEAVE_EPOCH => return self.leave_share_group(cx, group_id, identity),
            JOIN_EPOCH => self.share_group_or_new(group_id)?,
            _ if self.groups.contains_key(group_id) => self.share_group(group_id)?,
            _ => return Err((ErrorCode::GROUP_ID_NOT_FOUND, Some(format!("Share group {group_id} not found.")))),
        };

        group.check_capacity(member_id, cx.shared.settings.share_size_max)?;
        if request.member_epoch == JOIN_EPOCH {
            group.add_member(member_id, None);
        }
        let before = Arc::clone(group.check_member(identity)?);
        let epoch_before = group.epoch;
        check_epoch(&before.current, request.member_epoch)?;

        let updated = before.updated(client, &request.rack_id, &request.subscribed_topic_names);
        group.update_member(cx.image, self.metadata_version, member_id, updated)?;
        // Partitions that were initialized since the last assignment need a new epoch in order to be assigned.
        if group.assignment_epoch >= group.epoch && group.has_unassigned_partitions(cx.image) {
            group.edit().bump_epoch(cx.image);
        }
        group.update_targets(cx);
        if group.epoch != epoch_before || !before.current.is_reconciled(group.assignment_epoch) {
            group.assign_target(cx.image, member_id);
        }
        self.commit_and_initialize(cx, &mut group)
            .map_err(|error| (error, None))?;
        group.renew_session(cx, member_id);

        let current = &group.check_member(identity)?.current;
        let needs_assignment = request.subscribed_topic_names.is_some() || current.assigned != before.current.assigned;
        Ok(Response {
            member_id: Some(request.member_id),
            member_epoch: current.epoch,
            heartbeat_interval_ms: group.heartbeat_interval_ms(cx),
            assignment: needs_assignment.then(|| current.to_wire()),
            ..Default::default()
        })
    }

    /// Commits the draft, and starts to initialize the subscribed partitions that have no state. The heartbeat does not
    /// wait for that: a later one assigns the partitions.
    fn commit_and_initialize(&mut self, cx: &mut Context<'_>, group: &mut Draft) -> Result<(), ErrorCode> {
        let age_ms = group
            .partitions
            .updated_at_ms
            .map_or(0, |at_ms| cx.now.wall_ms.saturating_sub(at_ms));
        // An unfinished initialization is retried after the retry interval, but not while the group has an open call:
        // the retry could then reset state that members already use.
        let may_retry = age_ms >= cx.shared.settings.share_initialize_retry_interval_ms
            && !self.state_calls.iter().any(|(_, call)| call.group_id == group.id);

        let mut missing = group.subscribed_partitions(cx.image);
        missing.retain(|id| {
            let is_in_progress = !may_retry && group.partitions.initializing.contains(id);
            !group.partitions.initialized.contains(id) && !is_in_progress
        });

        let operation = StateOperation::Initialize { state_epoch: group.epoch, start_offset: NO_START_OFFSET };
        let parts: Vec<Part> = missing
            .into_iter()
            .map(|id| Part::new(id, operation.clone()))
            .collect();

        group.mark_initializing(cx, &parts);
        group.commit(self, cx)?;
        if !parts.is_empty() {
            self.start_state_call(cx, StateCall::new(group.id.clone(), parts, None));
        }
        Ok(())
    }

    fn leave_share_group(
        &mut self,
        cx: &mut Context<'_>,
        group_id: &str,
        identity: Identity<'_>,
    ) -> Result<Response, ApiError> {
        let mut group = self.share_group(group_id)?;
        group.check_member(identity)?;
        group.remove_member(identity.member_id.to_owned(), RemovalReason::Left);
        group.commit_removals(self, cx).map_err(|error| (error, None))?;
        Ok(Response { member_id: Some(identity.member_id.to_owned()), member_epoch: LEAVE_EPOCH, ..Default::default() })
    }
}

impl Draft {
    fn has_unassigned_partitions(&self, image: &MetadataImage) -> bool {
        let assigned: Assignment = self
            .members
            .values()
            .flat_map(|member| &member.target)
            .copied()
            .collect();
        self.subscribed_partitions(image)
            .iter()
            .any(|id| self.partitions.initialized.contains(id) && !assigned.contains(id))
    }

    /// Gives a member its target at once, without the topics that it no longer subscribes to.
    fn assign_target(&mut self, image: &MetadataImage, member_id: &str) {
        let Some(member) = self.members.get(member_id) else { return };
        let topics = self.topics_of(member, image);
        let mut next = member.current.clone();

        next.assigned
            .retain(|id, _| member.target.contains(id) && topics.contains_key(&id.0));
        let target = member.target.iter().copied().filter(|id| topics.contains_key(&id.0));
        next.advance(self.assignment_epoch, target, &Assignment::new());
        // `advance` overwrites the previous epoch even if the epoch stays the same, so it is restored.
        if next.epoch == member.current.epoch {
            next.previous_epoch = member.current.previous_epoch;
        }

        debug_assert!(next.is_reconciled(self.assignment_epoch), "a share group's member never waits for a partition");
        self.edit().member_mut(member_id).current = next;
    }
}

/// Checks a heartbeat's epoch. The previous epoch is accepted, because the member may have missed a response.
fn check_epoch(current: &CurrentAssignment, epoch: i32) -> Result<(), ApiError> {
    if [JOIN_EPOCH, current.epoch, current.previous_epoch].contains(&epoch) {
        return Ok(());
    }

    let (relation, detail) = if epoch > current.epoch {
        ("greater", String::new())
    } else {
        ("smaller", format!(", and it does not match the previous member epoch ({})", current.previous_epoch))
    };
    let message = format!(
        "The share group member has a {relation} member epoch ({epoch}) than the one known by the group coordinator \
         ({}){detail}. The member must abandon all its partitions and rejoin.",
        current.epoch
    );
    Err((ErrorCode::FENCED_MEMBER_EPOCH, Some(message)))
}
