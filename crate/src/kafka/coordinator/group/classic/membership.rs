//! The members of a classic group: their identity, sessions, held requests and removal.
//!
//! A held request is a JoinGroup or SyncGroup that waits for the end of the current phase of a rebalance. A static member
//! has an instance id. A pending member has received its member id, but has not joined with it yet. A new member has
//! joined, but has not completed its first join phase.

use super::{ClassicGroup, ClassicMember, join_error};
use crate::kafka::coordinator::RequestToken;
use crate::kafka::coordinator::group::shard::Deadline;
use crate::kafka::coordinator::group::{Context, Identity, millis};
use crate::protocol::node::{GroupState, Note, RemovalReason};
use crate::protocol::wire::ErrorCode;

impl ClassicGroup {
    /// Starts the sessions of a group that was loaded or converted.
    pub(crate) fn activate(&mut self, cx: &mut Context<'_>) {
        self.subscribed_topics = self.read_subscriptions();
        for member_id in self.members.keys() {
            self.renew_session(cx, member_id);
        }
        if self.members.len() > cx.shared.settings.classic_size_max {
            self.rebalance(cx);
        }
    }

    /// Releases the requests and timers of a group that became a consumer group.
    pub(crate) fn deactivate(&mut self, cx: &mut Context<'_>) {
        self.fail_held_requests(cx, ErrorCode::REBALANCE_IN_PROGRESS);
        cx.cancel(self.phase_timer());
    }

    pub(crate) fn heartbeat(
        &self,
        cx: &mut Context<'_>,
        identity: Identity<'_>,
        generation: i32,
    ) -> Result<(), ErrorCode> {
        self.check_generation(identity, generation)?;
        self.renew_session(cx, identity.member_id);
        if self.state == GroupState::PreparingRebalance { Err(ErrorCode::REBALANCE_IN_PROGRESS) } else { Ok(()) }
    }

    /// Handles LeaveGroup, and returns the result for each member.
    pub(crate) fn leave(&mut self, cx: &mut Context<'_>, leaving: &[Identity<'_>]) -> Vec<ErrorCode> {
        let mut errors = Vec::with_capacity(leaving.len());
        for identity in leaving {
            errors.push(self.leave_one(cx, *identity).err().unwrap_or(ErrorCode::NONE));
        }

        if errors.contains(&ErrorCode::NONE) && self.state != GroupState::Empty {
            self.rebalance(cx);
        }
        errors
    }

    fn leave_one(&mut self, cx: &mut Context<'_>, identity: Identity<'_>) -> Result<(), ErrorCode> {
        let member_id = match identity.instance_id {
            // An administrator removes a static member by its instance id alone.
            Some(instance_id) if identity.member_id.is_empty() => self
                .static_members
                .get(instance_id)
                .ok_or(ErrorCode::UNKNOWN_MEMBER_ID)?
                .clone(),
            _ if self.pending_members.contains(identity.member_id) => {
                self.pending_members.remove(identity.member_id);
                identity.member_id.to_string()
            }
            _ => self.check_member(identity).map(|_| identity.member_id.to_string())?,
        };
        self.remove_member(cx, &member_id, RemovalReason::Left);
        Ok(())
    }

    /// Removes a member whose session has timed out. A member cannot send heartbeats while its request is held, so its
    /// session does not expire then. A new member is the exception: its timer limits how long its first join may wait.
    pub(crate) fn on_session_timeout(&mut self, cx: &mut Context<'_>, member_id: &str) {
        let is_waiting = self.held_requests.contains_key(member_id) && !self.new_members.contains(member_id);
        let was_pending = self.pending_members.remove(member_id);
        if was_pending {
            self.complete_join_if_ready(cx);
        } else if self.members.contains_key(member_id) && !is_waiting {
            self.remove_member(cx, member_id, RemovalReason::SessionTimeout);
            self.rebalance(cx);
        }
    }

    pub(crate) fn renew_session(&self, cx: &mut Context<'_>, member_id: &str) {
        if let Some(member) = self.members.get(member_id) {
            cx.schedule(Deadline::Session.of(&self.id, member_id), millis(member.session_timeout_ms));
        }
    }

    pub(super) fn check_member(&self, identity: Identity<'_>) -> Result<&ClassicMember, ErrorCode> {
        if let Some(instance_id) = identity.instance_id {
            let owner = self
                .static_members
                .get(instance_id)
                .ok_or(ErrorCode::UNKNOWN_MEMBER_ID)?;
            if owner != identity.member_id {
                return Err(ErrorCode::FENCED_INSTANCE_ID);
            }
        }

        self.members
            .get(identity.member_id)
            .ok_or(ErrorCode::UNKNOWN_MEMBER_ID)
    }

    pub(crate) fn check_generation(&self, identity: Identity<'_>, generation: i32) -> Result<(), ErrorCode> {
        self.check_member(identity)?;
        if generation == self.generation { Ok(()) } else { Err(ErrorCode::ILLEGAL_GENERATION) }
    }

    /// Adds a member, which becomes the leader if the group has none.
    pub(crate) fn insert_member(&mut self, member_id: String, member: ClassicMember) {
        if let Some(instance_id) = &member.instance_id {
            self.static_members.insert(instance_id.clone(), member_id.clone());
        }
        self.leader.get_or_insert_with(|| member_id.clone());
        self.members.insert(member_id, member);
    }

    pub(super) fn remove_member(&mut self, cx: &mut Context<'_>, member_id: &str, reason: RemovalReason) {
        let Some(member) = self.members.remove(member_id) else { return };

        if let Some(instance_id) = &member.instance_id {
            self.static_members.remove(instance_id);
        }
        if self.is_leader(member_id) {
            self.leader = self.members.keys().next().cloned();
        }
        self.release_member(cx, member_id, reason);
    }

    /// Cleans up after a member id that is no longer in the group: fails its held request and cancels its session
    /// timer.
    pub(super) fn release_member(&mut self, cx: &mut Context<'_>, member_id: &str, reason: RemovalReason) {
        if let Some(token) = self.held_requests.remove(member_id) {
            match reason {
                RemovalReason::Replaced => self.fail_request(cx, token, member_id, ErrorCode::FENCED_INSTANCE_ID),
                _ => self.fail_request(cx, token, "", ErrorCode::UNKNOWN_MEMBER_ID),
            }
        }

        self.unsynced_members.remove(member_id);
        self.new_members.remove(member_id);
        cx.cancel(Deadline::Session.of(&self.id, member_id));
        cx.note(Note::MemberRemoved { group: self.id.clone(), member_id: member_id.to_string(), reason });
    }

    /// Holds a request until the current phase ends. It supersedes an earlier request of the same member.
    pub(super) fn hold(&mut self, cx: &mut Context<'_>, member_id: &str, token: RequestToken) {
        debug_assert!(
            matches!(self.state, GroupState::PreparingRebalance | GroupState::CompletingRebalance),
            "only a rebalance holds requests"
        );
        if let Some(superseded) = self.held_requests.insert(member_id.to_string(), token) {
            self.fail_request(cx, superseded, member_id, ErrorCode::REBALANCE_IN_PROGRESS);
        }
    }

    pub(super) fn fail_held_requests(&mut self, cx: &mut Context<'_>, error: ErrorCode) {
        for (member_id, token) in std::mem::take(&mut self.held_requests) {
            self.fail_request(cx, token, &member_id, error);
            self.renew_session(cx, &member_id);
        }
    }

    /// Fails a held request, which is a JoinGroup in the join phase and a SyncGroup otherwise.
    fn fail_request(&self, cx: &mut Context<'_>, token: RequestToken, member_id: &str, error: ErrorCode) {
        match self.state {
            GroupState::PreparingRebalance => cx.respond_now(token, join_error(member_id, error)),
            _ => cx.fail(token, error),
        }
    }
}
