//! Members that use the classic protocol inside a consumer group, during a rolling upgrade or downgrade.
//!
//! Their generation is their member epoch and none of them leads. JoinGroup reconciles the member, SyncGroup returns
//! its assignment, and Heartbeat tells it to rejoin when there is something to reconcile.
//!
//! To reconcile a member is to move it one step towards its target, the assignment that the coordinator has computed
//! for it. The assignment epoch is the group epoch for which the targets were computed. A [`Draft`] is a copy of the
//! group that takes effect only when it is committed. To downgrade a group is to convert it to a classic group.

use std::sync::Arc;

use super::{Assignment, Draft, Member, MemberState, ModernGroup, generate_member_id};
use crate::kafka::coordinator::group::classic::{ClassicMember, MEMBER_ID_REQUIRED_VERSION, join_error};
use crate::kafka::coordinator::group::embedded::{self, CONSUMER_PROTOCOL_TYPE};
use crate::kafka::coordinator::group::shard::Deadline;
use crate::kafka::coordinator::group::{ApiError, Client, Context, GroupResponse, GroupShard, Identity, millis};
use crate::kafka::metadata::MetadataImage;
use crate::protocol::node::{GroupState, RemovalReason};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::consumer_protocol::ConsumerProtocolSubscription;
use crate::protocol::wire::messages::group_records::{ClassicMemberMetadata, ClassicProtocol};
use crate::protocol::wire::messages::join_group::{JoinGroupRequest, JoinGroupResponse};
use crate::protocol::wire::messages::sync_group::{SyncGroupRequest, SyncGroupResponse};
use crate::protocol::wire::prefixed::decode_versioned;

/// Drops an error's message, because the classic APIs carry none.
fn without_message((error, _): ApiError) -> ErrorCode {
    error
}

fn owned_partitions(image: &MetadataImage, subscription: &ConsumerProtocolSubscription) -> Assignment {
    let topics = subscription.owned_partitions.iter();
    topics
        .flat_map(|topic| embedded::partition_ids(image, &topic.topic, &topic.partitions))
        .collect()
}

impl Member {
    /// Takes the metadata that a classic member sent in JoinGroup. A missing instance id or rack keeps its old value.
    pub(crate) fn set_classic_metadata(&mut self, classic: ClassicMember, subscription: ConsumerProtocolSubscription) {
        self.subscribe(subscription.topics);
        let metadata = &mut self.metadata;
        metadata.instance_id = classic.instance_id.or(metadata.instance_id.take());
        metadata.rack_id = subscription
            .rack_id
            .filter(|rack| !rack.is_empty())
            .or(metadata.rack_id.take());
        metadata.client_id = classic.client_id;
        metadata.client_host = classic.client_host;
        metadata.rebalance_timeout_ms = classic.rebalance_timeout_ms;
        // The classic protocol subscribes only by topic names, so any earlier regular expression is cleared.
        metadata.subscribed_topic_regex = Some(String::new());
        metadata.classic_member_metadata = Some(ClassicMemberMetadata {
            session_timeout_ms: classic.session_timeout_ms,
            supported_protocols: classic.protocols,
            ..Default::default()
        });
    }
}

impl Draft {
    /// Handles a JoinGroup for a consumer group: adds or updates the member and reconciles its assignment. The response
    /// is sent without waiting for other members.
    pub(crate) fn classic_join(
        mut self,
        shard: &mut GroupShard,
        cx: &mut Context<'_>,
        client: &Client,
        request: &JoinGroupRequest,
    ) -> Result<GroupResponse, ErrorCode> {
        let is_new = request.member_id.is_empty();
        let member_id = if is_new { generate_member_id(cx.rng) } else { request.member_id.clone() };
        let identity = Identity::new(&member_id, &request.group_instance_id);
        let classic = ClassicMember::new(client, request);
        self.check_capacity(&member_id, cx.shared.settings.consumer_size_max)
            .map_err(without_message)?;
        let protocol = self.check_protocols(&request.protocol_type, &classic.protocols)?;
        if is_new && identity.instance_id.is_none() && client.api_version >= MEMBER_ID_REQUIRED_VERSION {
            return Ok(join_error(&member_id, ErrorCode::MEMBER_ID_REQUIRED));
        }

        // A static member can restart with the classic protocol. If it was the last member that used the consumer
        // protocol, the group is downgraded below.
        let replaces_consumer = self
            .static_member(identity.instance_id)
            .is_some_and(|(_, old)| old.classic().is_none());
        // A dynamic member is added even if it sends an id, which it may have from MEMBER_ID_REQUIRED. A static member
        // that sends an id must already be in the group, which `check_member` verifies next.
        if is_new || identity.instance_id.is_none() {
            self.add_member(&member_id, identity.instance_id);
        }

        let mut member = Member::clone(self.check_member(identity).map_err(without_message)?);
        let subscription = decode_versioned(&protocol.metadata).map_err(|_| ErrorCode::UNKNOWN_SERVER_ERROR)?;
        let reported = owned_partitions(cx.image, &subscription);
        member.set_classic_metadata(classic, subscription);

        let subscription_changed = self
            .update_member(cx.image, shard.metadata_version, &member_id, member)
            .map_err(without_message)?;
        if replaces_consumer && self.can_downgrade(&cx.shared.settings) {
            // The group becomes a classic group, which takes the members' existing targets as their assignments.
            self.reconcile(cx.image, &member_id, subscription_changed, Some(&reported));
            let needs_rebalance = self.state() != GroupState::Stable;
            shard.downgrade(cx, &self, needs_rebalance)?;
        } else {
            // The group stays a consumer group, and takes the same steps as for a ConsumerGroupHeartbeat.
            self.update_targets(cx);
            self.reconcile(cx.image, &member_id, subscription_changed, Some(&reported));
            self.resolve_regexes(cx, shard.loaded_at_offset);
            self.commit_rejoin(shard, cx, &member_id, request.rebalance_timeout_ms)?;
        }

        let joined = self.check_member(identity).map_err(without_message)?;
        Ok(GroupResponse::Join(JoinGroupResponse {
            generation_id: joined.current.epoch,
            protocol_type: Some(request.protocol_type.clone()),
            protocol_name: Some(protocol.name),
            member_id,
            ..Default::default()
        }))
    }

    /// Commits the draft after a member's JoinGroup. The member has met its deadline to rejoin, and its next deadline
    /// is for SyncGroup.
    fn commit_rejoin(
        &mut self,
        shard: &mut GroupShard,
        cx: &mut Context<'_>,
        member_id: &str,
        rebalance_timeout_ms: i32,
    ) -> Result<(), ErrorCode> {
        self.edit().rejoining.remove(member_id);
        self.commit(shard, cx)?;
        self.renew_session(cx, member_id);
        cx.cancel(Deadline::Rebalance.of(&self.id, member_id));
        cx.schedule(Deadline::Sync.of(&self.id, member_id), millis(rebalance_timeout_ms));
        Ok(())
    }

    /// Handles LeaveGroup. An administrator also uses it to remove members of the consumer protocol.
    pub(crate) fn classic_leave(
        mut self,
        shard: &mut GroupShard,
        cx: &mut Context<'_>,
        leaving: &[Identity<'_>],
    ) -> Result<Vec<ErrorCode>, ErrorCode> {
        let mut errors = Vec::new();
        for identity in leaving {
            let found = match self.static_member(identity.instance_id) {
                // An administrator removes a static member by its instance id alone.
                Some((member_id, _)) if identity.member_id.is_empty() => Ok(member_id.clone()),
                _ => self.check_member(*identity).map(|_| identity.member_id.to_string()),
            };
            match found {
                Ok(member_id) => {
                    self.remove_member(member_id, RemovalReason::Left);
                    errors.push(ErrorCode::NONE);
                }
                Err(error) => errors.push(without_message(error)),
            }
        }

        self.commit_removals(shard, cx)?;
        Ok(errors)
    }
}

impl ModernGroup {
    /// Handles SyncGroup: returns the partitions that the member may keep, in the version of its subscription.
    pub(crate) fn classic_sync(
        &mut self,
        cx: &mut Context<'_>,
        request: SyncGroupRequest,
    ) -> Result<SyncGroupResponse, ErrorCode> {
        let identity = Identity::new(&request.member_id, &request.group_instance_id);
        let member = self.check_generation(identity, request.generation_id)?;
        let protocol = member
            .classic()
            .and_then(|classic| classic.supported_protocols.first());
        let protocol = protocol.ok_or(ErrorCode::INCONSISTENT_GROUP_PROTOCOL)?;

        let has_other_name = request
            .protocol_name
            .as_ref()
            .is_some_and(|name| *name != protocol.name);
        let has_other_type = request
            .protocol_type
            .as_ref()
            .is_some_and(|given| given != CONSUMER_PROTOCOL_TYPE);
        if has_other_name || has_other_type {
            return Err(ErrorCode::INCONSISTENT_GROUP_PROTOCOL);
        }

        // A member behind the assignment epoch must rejoin. The exception is a member that has partitions to revoke: it
        // stays in its old epoch, and needs this response to learn which partitions it keeps.
        if member.current.epoch < self.assignment_epoch && member.current.state != MemberState::UnrevokedPartitions {
            return Err(self.require_rejoin(cx, identity.member_id, &member));
        }

        cx.cancel(Deadline::Sync.of(&self.id, identity.member_id));
        self.renew_session(cx, identity.member_id);
        Ok(SyncGroupResponse {
            assignment: embedded::encode_assignment(cx.image, &protocol.metadata, member.current.assigned.keys())?,
            protocol_type: request.protocol_type,
            protocol_name: request.protocol_name,
            ..Default::default()
        })
    }

    /// Handles Heartbeat. Returns REBALANCE_IN_PROGRESS if the member has something to reconcile, so that it rejoins.
    pub(crate) fn classic_heartbeat(
        &mut self,
        cx: &mut Context<'_>,
        identity: Identity<'_>,
        generation: i32,
    ) -> Result<(), ErrorCode> {
        let member = self.check_generation(identity, generation)?;
        self.renew_session(cx, identity.member_id);

        let can_advance = match member.current.state {
            MemberState::Stable => false,
            // The member confirms a revocation by rejoining.
            MemberState::UnrevokedPartitions => true,
            // The member waits for partitions of its target that other members still own.
            MemberState::UnreleasedPartitions => self.unreleased_partitions(&member).is_empty(),
        };
        // Targets are computed only in ConsumerGroupHeartbeat and JoinGroup. If all members are classic, one of them
        // must therefore rejoin.
        let needs_target = self.assignment_epoch < self.epoch && self.has_only_classic_members();
        let is_behind = member.current.epoch < self.assignment_epoch;
        if can_advance || needs_target || is_behind {
            return Err(self.require_rejoin(cx, identity.member_id, &member));
        }
        Ok(())
    }

    pub(crate) fn has_only_classic_members(&self) -> bool {
        self.members.values().all(|member| member.classic().is_some())
    }

    /// Starts the timer within which the member must rejoin, unless it is running. Returns the error for the member.
    fn require_rejoin(&mut self, cx: &mut Context<'_>, member_id: &str, member: &Member) -> ErrorCode {
        let is_first_notice = self.rejoining.insert(member_id.to_string());
        if is_first_notice {
            cx.schedule(Deadline::Rebalance.of(&self.id, member_id), millis(member.metadata.rebalance_timeout_ms));
        }
        ErrorCode::REBALANCE_IN_PROGRESS
    }

    fn check_generation(&self, identity: Identity<'_>, generation: i32) -> Result<Arc<Member>, ErrorCode> {
        let member = self.check_member(identity).map_err(without_message)?;
        if member.classic().is_none() {
            return Err(ErrorCode::UNKNOWN_MEMBER_ID);
        }
        if member.current.epoch == generation { Ok(Arc::clone(member)) } else { Err(ErrorCode::ILLEGAL_GENERATION) }
    }

    /// Classic members must share a protocol, or the group could not be downgraded. Returns the joining member's
    /// preferred protocol.
    fn check_protocols(
        &self,
        protocol_type: &str,
        protocols: &[ClassicProtocol],
    ) -> Result<ClassicProtocol, ErrorCode> {
        let others = self
            .members
            .values()
            .filter_map(|member| Some(member.classic()?.supported_protocols.as_slice()));
        let is_supported = protocol_type == CONSUMER_PROTOCOL_TYPE
            && !embedded::common_protocols(others.chain([protocols])).is_empty();
        match protocols.first() {
            Some(preferred) if is_supported => Ok(preferred.clone()),
            _ => Err(ErrorCode::INCONSISTENT_GROUP_PROTOCOL),
        }
    }
}
