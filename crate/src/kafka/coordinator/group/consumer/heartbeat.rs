//! ConsumerGroupHeartbeat, with which a member joins, reports its partitions, receives its assignment and leaves.
//!
//! The request's member epoch says which: [`JOIN_EPOCH`] joins, a negative epoch leaves, and any other continues. The
//! handler edits a [`Draft`], a copy of the group that takes effect only when it is committed.

use std::sync::Arc;

use super::{
    Assignment, CurrentAssignment, Draft, JOIN_EPOCH, Member, ModernGroup, Protocol, STATIC_LEAVE_EPOCH,
    generate_member_id,
};
use crate::kafka::coordinator::group::shard::Group;
use crate::kafka::coordinator::group::{ApiError, Client, Context, GroupShard, Identity, migration};
use crate::protocol::node::RemovalReason;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::consumer_group_heartbeat::{
    ConsumerGroupHeartbeatRequest as Request, ConsumerGroupHeartbeatResponse as Response,
};

/// The `rebalance_timeout_ms` of a heartbeat that leaves the timeout unchanged.
const UNCHANGED_TIMEOUT: i32 = -1;

impl GroupShard {
    pub(crate) fn consumer_heartbeat(
        &mut self,
        cx: &mut Context<'_>,
        client: &Client,
        mut request: Request,
    ) -> Response {
        if request.member_id.is_empty() {
            request.member_id = generate_member_id(cx.rng);
        }
        let result = self
            .draft_for(cx, &request)
            .and_then(|draft| match request.member_epoch {
                // A negative epoch means that the member leaves.
                ..JOIN_EPOCH => draft.leave(self, cx, request),
                _ => draft.heartbeat(self, cx, client, request),
            });
        result.unwrap_or_else(|(error, error_message)| Response {
            error_code: error.0,
            error_message,
            ..Default::default()
        })
    }

    /// Drafts the group that the heartbeat is for. A member that joins upgrades a classic group that has members, and
    /// gets a new group if the classic group is empty or no group exists.
    fn draft_for(&self, cx: &Context<'_>, request: &Request) -> Result<Draft, ApiError> {
        let id = &request.group_id;
        let not_found = |message| (ErrorCode::GROUP_ID_NOT_FOUND, Some(message));
        match (self.groups.get(id), request.member_epoch) {
            (Some(Group::Consumer(group)), _) => Ok(group.draft()),
            (Some(group @ Group::Classic(classic)), JOIN_EPOCH) if !group.is_empty() => {
                Ok(Arc::new(migration::upgrade(cx, classic).map_err(not_found)?).draft())
            }
            (Some(Group::Classic(_)) | None, JOIN_EPOCH) => {
                Ok(Arc::new(ModernGroup::new(id.clone(), Protocol::Consumer)).draft())
            }
            (None, epoch) if epoch > JOIN_EPOCH => Err(not_found(format!("Consumer group {id} not found."))),
            _ => Err(not_found(self.not_found_message(id, "consumer"))),
        }
    }
}

impl Draft {
    fn heartbeat(
        mut self,
        shard: &mut GroupShard,
        cx: &mut Context<'_>,
        client: &Client,
        request: Request,
    ) -> Result<Response, ApiError> {
        let identity = Identity::new(&request.member_id, &request.instance_id);
        let member_id = identity.member_id;
        let reported: Option<Assignment> = request.topic_partitions.as_ref().map(|topics| {
            topics
                .iter()
                .flat_map(|topic| topic.partitions.iter().map(|&index| (topic.topic_id, index)))
                .collect()
        });

        self.check_capacity(member_id, cx.shared.settings.consumer_size_max)?;
        if request.member_epoch == JOIN_EPOCH {
            self.check_instance_released(identity)?;
            self.add_member(member_id, identity.instance_id);
        }
        let before = Arc::clone(self.check_member(identity)?);
        check_epoch(&before.current, request.member_epoch, reported.as_ref())?;

        let updated = updated_member(&before, client, &request);
        let subscription_changed = self.update_member(cx.image, shard.metadata_version, member_id, updated)?;
        self.update_targets(cx);
        self.reconcile(cx.image, member_id, subscription_changed, reported.as_ref());
        // Kafka resolves in the background, so the result takes effect with the next heartbeat.
        self.resolve_regexes(cx, shard.loaded_at_offset);
        self.commit(shard, cx).map_err(|error| (error, None))?;
        self.renew_session(cx, member_id);

        let current = &self.check_member(identity)?.current;
        let assignment = (is_full(&request) || current.assigned != before.current.assigned).then(|| current.to_wire());
        Ok(Response {
            member_id: Some(request.member_id),
            member_epoch: current.epoch,
            heartbeat_interval_ms: self.heartbeat_interval_ms(cx),
            assignment,
            ..Default::default()
        })
    }

    /// Checks that no active member has the instance id. Unlike in the classic protocol, a second process
    /// with the same instance id cannot fence the first.
    fn check_instance_released(&self, Identity { member_id, instance_id }: Identity<'_>) -> Result<(), ApiError> {
        let Some(instance) = instance_id else { return Ok(()) };
        let Some((id, owner)) = self.static_member(instance_id) else { return Ok(()) };
        let is_released = owner.classic().is_some() || owner.current.epoch == STATIC_LEAVE_EPOCH;
        if is_released {
            return Ok(());
        }

        let message = format!(
            "Static member {member_id} with instance id {instance} cannot join the group because the instance \
             id is owned by {id} member."
        );
        Err((ErrorCode::UNRELEASED_INSTANCE_ID, Some(message)))
    }

    /// Removes a member. A static member that leaves temporarily stays in the group with its partitions, so that its
    /// next run can take them over.
    fn leave(mut self, shard: &mut GroupShard, cx: &mut Context<'_>, request: Request) -> Result<Response, ApiError> {
        self.check_member(Identity::new(&request.member_id, &request.instance_id))?;
        let committed = if request.member_epoch == STATIC_LEAVE_EPOCH {
            let current = &mut self.edit().member_mut(&request.member_id).current;
            current.epoch = STATIC_LEAVE_EPOCH;
            current.revoking.clear();
            // Each partition has the epoch in which the member received it. The next run starts at the join epoch, and
            // owns the partitions from then on.
            current.assigned.values_mut().for_each(|epoch| *epoch = JOIN_EPOCH);
            self.commit(shard, cx)
        } else {
            self.remove_member(request.member_id.clone(), RemovalReason::Left);
            self.commit_removals(shard, cx)
        };
        committed.map_err(|error| (error, None))?;
        Ok(Response { member_id: Some(request.member_id), member_epoch: request.member_epoch, ..Default::default() })
    }
}

/// Whether a heartbeat has all fields. A member sends them when it joins and after an error, and then needs its
/// assignment again.
fn is_full(request: &Request) -> bool {
    request.rebalance_timeout_ms != UNCHANGED_TIMEOUT
        && (request.subscribed_topic_names.is_some() || request.subscribed_topic_regex.is_some())
        && request.topic_partitions.is_some()
}

/// Checks a heartbeat's epoch. The previous epoch is accepted from a member that owns nothing beyond its assignment:
/// it may have missed a response.
fn check_epoch(current: &CurrentAssignment, epoch: i32, reported: Option<&Assignment>) -> Result<(), ApiError> {
    let missed_response = epoch < current.epoch
        && epoch == current.previous_epoch
        && reported.is_some_and(|reported| {
            reported
                .iter()
                .all(|partition| current.assigned.contains_key(partition))
        });

    if epoch == JOIN_EPOCH || epoch == current.epoch || missed_response {
        return Ok(());
    }
    let message = format!(
        "The consumer group member has a {} member epoch ({epoch}) than the one known by the group coordinator ({}). \
         The member must abandon all its partitions and rejoin.",
        if epoch > current.epoch { "greater" } else { "smaller" },
        current.epoch
    );
    Err((ErrorCode::FENCED_MEMBER_EPOCH, Some(message)))
}

/// The member after a heartbeat. A field that the request leaves out keeps its value.
fn updated_member(before: &Member, client: &Client, request: &Request) -> Member {
    let mut member = before.updated(client, &request.rack_id, &request.subscribed_topic_names);

    let metadata = &mut member.metadata;
    if request.server_assignor.is_some() {
        metadata.server_assignor.clone_from(&request.server_assignor);
    }
    if request.subscribed_topic_regex.is_some() {
        metadata
            .subscribed_topic_regex
            .clone_from(&request.subscribed_topic_regex);
    }
    if request.rebalance_timeout_ms != UNCHANGED_TIMEOUT {
        metadata.rebalance_timeout_ms = request.rebalance_timeout_ms;
    }
    metadata.classic_member_metadata = None;
    member
}
