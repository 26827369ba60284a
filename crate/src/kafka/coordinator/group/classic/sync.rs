//! SyncGroup and the sync phase of a rebalance.
//!
//! In the sync phase (`CompletingRebalance`), the coordinator holds each SyncGroup until the leader's arrives with the
//! assignments. The group then becomes stable. The phase timer runs until every member has sent SyncGroup, and removes
//! those that have not when it expires.

use bytes::Bytes;

use super::ClassicGroup;
use crate::kafka::coordinator::RequestToken;
use crate::kafka::coordinator::group::{Context, GroupResponse, Identity};
use crate::protocol::node::{GroupState, Note, RemovalReason};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::sync_group::{SyncGroupRequest, SyncGroupRequestAssignment, SyncGroupResponse};

impl ClassicGroup {
    /// Handles SyncGroup. A stable group returns the member's assignment at once. Otherwise the request is held until
    /// the leader's request brings the assignments.
    pub(crate) fn sync(
        &mut self,
        cx: &mut Context<'_>,
        token: RequestToken,
        request: &SyncGroupRequest,
    ) -> Result<(), ErrorCode> {
        let member_id = &request.member_id;
        self.check_generation(Identity::new(member_id, &request.group_instance_id), request.generation_id)?;

        let has_other_type = request
            .protocol_type
            .as_ref()
            .is_some_and(|given| *given != self.protocol_type);
        let has_other_name =
            matches!((&request.protocol_name, &self.protocol_name), (Some(given), Some(name)) if given != name);
        if has_other_type || has_other_name {
            return Err(ErrorCode::INCONSISTENT_GROUP_PROTOCOL);
        }

        if self.state == GroupState::PreparingRebalance {
            return Err(ErrorCode::REBALANCE_IN_PROGRESS);
        }

        let is_first_sync = self.unsynced_members.remove(member_id);
        if is_first_sync && self.unsynced_members.is_empty() {
            cx.cancel(self.phase_timer());
        }

        if self.state == GroupState::Stable {
            self.send_assignment(cx, token, member_id);
        } else {
            self.hold(cx, member_id, token);
            if self.is_leader(member_id) {
                self.complete_sync(cx, &request.assignments);
            }
        }
        Ok(())
    }

    fn complete_sync(&mut self, cx: &mut Context<'_>, assignments: &[SyncGroupRequestAssignment]) {
        self.clear_assignments();
        for given in assignments {
            if let Some(member) = self.members.get_mut(&given.member_id) {
                member.assignment = Bytes::copy_from_slice(&given.assignment);
            }
        }

        if let Err(error) = cx.append_without_replay(&[self.to_record()]) {
            self.abort_sync(cx, error);
            return self.rebalance(cx);
        }

        for member_id in self.members.keys() {
            self.note_assignment(cx, member_id);
        }
        self.transition(cx, GroupState::Stable);
        for (member_id, token) in std::mem::take(&mut self.held_requests) {
            self.send_assignment(cx, token, &member_id);
            self.renew_session(cx, &member_id);
        }
    }

    pub(super) fn abort_sync(&mut self, cx: &mut Context<'_>, error: ErrorCode) {
        self.clear_assignments();
        self.fail_held_requests(cx, error);
    }

    pub(super) fn on_sync_timeout(&mut self, cx: &mut Context<'_>) {
        if self.unsynced_members.is_empty() {
            return;
        }
        for member_id in std::mem::take(&mut self.unsynced_members) {
            self.remove_member(cx, &member_id, RemovalReason::RebalanceTimeout);
        }
        self.rebalance(cx);
    }

    fn clear_assignments(&mut self) {
        for member in self.members.values_mut() {
            member.assignment = Bytes::new();
        }
    }

    /// Responds to a member's SyncGroup. The runtime holds the response until the generation's record is committed.
    fn send_assignment(&self, cx: &mut Context<'_>, token: RequestToken, member_id: &str) {
        let response = SyncGroupResponse {
            protocol_type: Some(self.protocol_type.clone()),
            protocol_name: self.protocol_name.clone(),
            assignment: self
                .members
                .get(member_id)
                .map(|member| member.assignment.clone())
                .unwrap_or_default(),
            ..Default::default()
        };
        cx.respond(token, GroupResponse::Sync(response));
    }

    pub(super) fn note_assignment(&self, cx: &mut Context<'_>, member_id: &str) {
        cx.note(Note::MemberAssigned {
            group: self.id.clone(),
            member_id: member_id.to_string(),
            generation: self.generation,
            partitions: self
                .members
                .get(member_id)
                .map(|member| self.partitions_of(member))
                .unwrap_or_default(),
        });
    }
}
