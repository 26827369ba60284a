//! The checks that any broker makes before it looks for a group's shard (Kafka's `GroupCoordinatorService`).

use super::consumer::{JOIN_EPOCH, LEAVE_EPOCH, STATIC_LEAVE_EPOCH};
use super::{ApiError, GroupRequest, GroupSettings, Operation};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::consumer_group_heartbeat::ConsumerGroupHeartbeatRequest;
use crate::protocol::wire::messages::share::heartbeat::ShareGroupHeartbeatRequest;

/// The length of a UUID with hyphens.
const SHARE_MEMBER_ID_LENGTH_MAX: usize = 36;

pub(crate) fn validate(request: &GroupRequest, settings: &GroupSettings) -> Result<(), ApiError> {
    let group_id = match &request.operation {
        Operation::ConsumerHeartbeat(heartbeat) => {
            return match heartbeat_problem(heartbeat, request.api_version) {
                Some(problem) => Err((ErrorCode::INVALID_REQUEST, Some(problem.to_string()))),
                None => validate_assignor(heartbeat.server_assignor.as_deref(), settings),
            };
        }
        Operation::ShareHeartbeat(heartbeat) => return validate_share_heartbeat(heartbeat),
        Operation::Join(request) => &request.group_id,
        Operation::Sync(request) => &request.group_id,
        Operation::Heartbeat(request) => &request.group_id,
        Operation::Leave(request) => &request.group_id,
        Operation::CommitTransactionalOffsets(request) => &request.group_id,
        Operation::DeleteOffsets(request) => &request.group_id,
        Operation::AlterShareOffsets(request) => &request.group_id,
        Operation::DeleteShareOffsets(request) => &request.group_id,
        Operation::DescribeConsumerGroup { group_id } | Operation::DescribeShareGroup { group_id } => group_id,
        // Old clients store offsets under the empty group id.
        Operation::CommitOffsets(_)
        | Operation::FetchOffsets { .. }
        | Operation::Describe { .. }
        | Operation::DescribeShareOffsets(_)
        | Operation::Delete { .. }
        | Operation::List(_) => return Ok(()),
    };

    if group_id.is_empty() {
        return Err((ErrorCode::INVALID_GROUP_ID, None));
    }
    if let Operation::Join(join) = &request.operation
        && !settings
            .classic_session_timeouts_ms
            .contains(&join.session_timeout_ms)
    {
        return Err((ErrorCode::INVALID_SESSION_TIMEOUT, None));
    }
    Ok(())
}

fn heartbeat_problem(request: &ConsumerGroupHeartbeatRequest, api_version: i16) -> Option<&'static str> {
    let is_blank = |text: &String| text.trim().is_empty();
    let epoch = request.member_epoch;
    let joins = epoch == JOIN_EPOCH;
    // From version 1 the client generates its member id (KIP-1082).
    let needs_member_id = api_version >= 1 || epoch > JOIN_EPOCH || epoch == LEAVE_EPOCH;

    let checks = [
        (needs_member_id && is_blank(&request.member_id), "MemberId can't be empty."),
        (is_blank(&request.group_id), "GroupId can't be empty."),
        (request.instance_id.as_ref().is_some_and(is_blank), "InstanceId can't be empty."),
        (request.rack_id.as_ref().is_some_and(is_blank), "RackId can't be empty."),
        (joins && request.rebalance_timeout_ms == -1, "RebalanceTimeoutMs must be provided in first request."),
        (
            joins && !request.topic_partitions.as_ref().is_some_and(Vec::is_empty),
            "TopicPartitions must be empty when (re-)joining.",
        ),
        (
            joins && request.subscribed_topic_names.is_none() && request.subscribed_topic_regex.is_none(),
            "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.",
        ),
        (epoch == STATIC_LEAVE_EPOCH && request.instance_id.is_none(), "InstanceId can't be null."),
        (epoch < STATIC_LEAVE_EPOCH, "MemberEpoch is invalid."),
    ];
    first_problem(&checks)
}

/// The message of the first check that fails. Each check is a pair: true if the check fails, and its message.
fn first_problem(checks: &[(bool, &'static str)]) -> Option<&'static str> {
    checks.iter().find(|(fails, _)| *fails).map(|(_, problem)| *problem)
}

fn validate_share_heartbeat(request: &ShareGroupHeartbeatRequest) -> Result<(), ApiError> {
    if !(1..=SHARE_MEMBER_ID_LENGTH_MAX).contains(&request.member_id.encode_utf16().count()) {
        return Err((ErrorCode::INVALID_REQUEST, None));
    }

    let is_blank = |text: &String| text.trim().is_empty();
    let has_no_topics = request.subscribed_topic_names.as_ref().is_none_or(Vec::is_empty);
    let checks = [
        (is_blank(&request.member_id), "MemberId can't be empty."),
        (is_blank(&request.group_id), "GroupId can't be empty."),
        (request.rack_id.as_ref().is_some_and(is_blank), "RackId can't be empty."),
        (request.member_epoch == JOIN_EPOCH && has_no_topics, "SubscribedTopicNames must be set in first request."),
        (request.member_epoch < LEAVE_EPOCH, "MemberEpoch is invalid."),
    ];
    match first_problem(&checks) {
        Some(problem) => Err((ErrorCode::INVALID_REQUEST, Some(problem.to_string()))),
        None => Ok(()),
    }
}

fn validate_assignor(name: Option<&str>, settings: &GroupSettings) -> Result<(), ApiError> {
    let Some(name) = name else { return Ok(()) };
    let supported: Vec<&str> = settings.assignors.iter().map(|assignor| assignor.name()).collect();
    if supported.contains(&name) {
        return Ok(());
    }
    let message = format!("ServerAssignor {name} is not supported. Supported assignors: {}.", supported.join(", "));
    Err((ErrorCode::UNSUPPORTED_ASSIGNOR, Some(message)))
}
