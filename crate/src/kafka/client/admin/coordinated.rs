//! The admin commands that go to a group or transaction coordinator.
//!
//! After a retriable error, only the latest request is repeated (`Failure::Resend`). If the error shows that the
//! coordinator has moved, the call first looks it up again.

use super::attempt::{Attempt, Attempted, Failure, is_retried, result};
use super::outgoing::Route;
use super::share;
use crate::kafka::client::coordinator::CoordinatorKey;
use crate::kafka::client::exceptions::{check, exception_with};
use crate::kafka::client::network::Completion;
use crate::kafka::client::{decode_assignment, group_offsets, topics};
use crate::protocol::node::{
    GroupDescription, GroupMetadata, MemberDescription, MemberDetails, OffsetAndMetadata, Reply, TopicPartition,
    TransactionDescription,
};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::consumer_group_describe::{
    Assignment, ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse,
};
use crate::protocol::wire::messages::describe_groups::{DescribeGroupsRequest, DescribeGroupsResponse};
use crate::protocol::wire::messages::describe_transactions::{
    DescribeTransactionsRequest, DescribeTransactionsResponse,
};
use crate::protocol::wire::messages::offset_commit::OffsetCommitResponse;

/// Describes a group of any protocol. As in Kafka, it tries ConsumerGroupDescribe first, then DescribeGroups. A group
/// that exists and is neither a consumer group nor a classic group is then described as a share group.
pub(super) fn describe_group(group: &str, attempt: &mut Attempt<'_>) -> Attempted<Reply> {
    let request = ConsumerGroupDescribeRequest { group_ids: vec![group.to_owned()], ..Default::default() };
    let mut described = read_consumer_group(attempt.send_to(group_route(group), request)?);
    if matches!(described, Err(ErrorCode::GROUP_ID_NOT_FOUND | ErrorCode::UNSUPPORTED_VERSION)) {
        let request = DescribeGroupsRequest { groups: vec![group.to_owned()], ..Default::default() };
        let done = attempt.send_to(group_route(group), request)?;
        described = read_classic_group(done);
        if described.is_err() && is_of_another_type(done) {
            return share::description(group, attempt).map(Reply::Group);
        }
    }

    described
        .map(Reply::Group)
        .map_err(|error| resend_or_fail(error, not_found_message(error, group)))
}

/// Fetches a group's committed offsets. Like Kafka's admin client, it omits a partition with an error, such as one
/// whose offset is in an open transaction.
pub(super) fn list_offsets(
    group: &str,
    partitions: Option<&[TopicPartition]>,
    require_stable: bool,
    attempt: &mut Attempt<'_>,
) -> Attempted<Reply> {
    let done = attempt.send_to(group_route(group), group_offsets::fetch_request(group, partitions, require_stable))?;
    let entries =
        group_offsets::fetched_entries(done).map_err(|error| resend_or_fail(error, not_found_message(error, group)))?;
    Ok(Reply::CommittedOffsets(entries.into_iter().filter_map(Result::ok).collect()))
}

/// Commits offsets for a group, and reports the error of each partition.
pub(super) fn alter_offsets(
    group: &str,
    offsets: &[(TopicPartition, OffsetAndMetadata)],
    attempt: &mut Attempt<'_>,
) -> Attempted<Reply> {
    let request =
        group_offsets::commit_request(GroupMetadata::new(group.to_owned()), &offsets.iter().cloned().collect());
    let response: OffsetCommitResponse = attempt
        .send_to(group_route(group), request)?
        .response()
        .map_err(|error| resend_or_fail(error, None))?;

    let mut errors = Vec::new();
    for topic in &response.topics {
        for entry in &topic.partitions {
            if is_retried(ErrorCode(entry.error_code)) {
                return Err(Failure::Resend(ErrorCode(entry.error_code)));
            }
            if let Err(error) = result(entry.error_code, None) {
                errors.push((TopicPartition { topic: topic.name.clone(), partition: entry.partition_index }, error));
            }
        }
    }

    Ok(Reply::PartitionErrors(errors))
}

pub(super) fn describe_transaction(id: &str, attempt: &mut Attempt<'_>) -> Attempted<Reply> {
    let request = DescribeTransactionsRequest { transactional_ids: vec![id.to_owned()], ..Default::default() };
    let done = attempt.send_to(Route::Coordinator(CoordinatorKey::Transaction(id.to_owned())), request)?;
    read_transaction(done).map(Reply::Transaction).map_err(|error| {
        let reason = match error {
            ErrorCode::TRANSACTIONAL_ID_NOT_FOUND => "because the ID could not be found",
            ErrorCode::TRANSACTIONAL_ID_AUTHORIZATION_FAILED => "due to authorization failure",
            _ => "due to unexpected error",
        };
        resend_or_fail(error, Some(format!("DescribeTransactions request for transactionalId `{id}` failed {reason}")))
    })
}

fn group_route(group: &str) -> Route {
    Route::Coordinator(CoordinatorKey::Group(group.to_owned()))
}

/// Turns a coordinator's error into a resend if it is retriable, and otherwise into an exception.
fn resend_or_fail(error: ErrorCode, message: Option<String>) -> Failure {
    if is_retried(error) { Failure::Resend(error) } else { exception_with(error, message.as_deref()).into() }
}

/// The exception's message if the error is GROUP_ID_NOT_FOUND. Other errors keep their default messages.
fn not_found_message(error: ErrorCode, group: &str) -> Option<String> {
    (error == ErrorCode::GROUP_ID_NOT_FOUND).then(|| format!("Group {group} not found."))
}

fn first<T>(results: Vec<T>) -> Result<T, ErrorCode> {
    results.into_iter().next().ok_or(ErrorCode::UNKNOWN_SERVER_ERROR)
}

/// Whether DescribeGroups failed because the group is not a classic group. Only the error message distinguishes
/// that case from a group that does not exist.
fn is_of_another_type(done: &Completion) -> bool {
    let groups = done.response::<DescribeGroupsResponse>().unwrap_or_default().groups;
    groups
        .iter()
        .filter_map(|group| group.error_message.as_ref())
        .any(|text| text.ends_with("is not a classic group."))
}

pub(crate) fn assigned_partitions(assignment: Assignment) -> Vec<TopicPartition> {
    topics::flatten(
        assignment
            .topic_partitions
            .into_iter()
            .map(|topic| (topic.topic_name, topic.partitions)),
    )
}

fn read_consumer_group(done: &Completion) -> Result<GroupDescription, ErrorCode> {
    let group = first(done.response::<ConsumerGroupDescribeResponse>()?.groups)?;
    check(group.error_code)?;

    let members = group.members.into_iter().map(|member| MemberDescription {
        member_id: member.member_id,
        group_instance_id: member.instance_id,
        client_id: member.client_id,
        assignment: assigned_partitions(member.assignment),
        details: MemberDetails {
            host: member.client_host,
            rack: member.rack_id,
            target_assignment: Some(assigned_partitions(member.target_assignment)),
            epoch: Some(member.member_epoch),
            // The member type is −1 if unknown, 0 for the classic protocol and 1 for the consumer protocol.
            is_upgraded: (member.member_type >= 0).then_some(member.member_type == 1),
        },
    });

    Ok(GroupDescription {
        coordinator: done.node,
        protocol: "consumer".to_owned(),
        state: group.group_state,
        assignor: group.assignor_name,
        group_epoch: Some(group.group_epoch),
        members: members.collect(),
        target_assignment_epoch: Some(group.assignment_epoch),
        ..Default::default()
    })
}

fn read_classic_group(done: &Completion) -> Result<GroupDescription, ErrorCode> {
    let group = first(done.response::<DescribeGroupsResponse>()?.groups)?;
    check(group.error_code)?;

    let members = group.members.into_iter().map(|member| MemberDescription {
        member_id: member.member_id,
        group_instance_id: member.group_instance_id,
        client_id: member.client_id,
        // Groups of other protocol types, such as Kafka Connect's, assign no partitions.
        assignment: decode_assignment(&member.member_assignment).unwrap_or_default(),
        details: MemberDetails { host: member.client_host, ..Default::default() },
    });

    Ok(GroupDescription {
        coordinator: done.node,
        protocol: "classic".to_owned(),
        state: group.group_state,
        assignor: group.protocol_data,
        group_epoch: None,
        members: members.collect(),
        is_simple: group.protocol_type.is_empty(),
        ..Default::default()
    })
}

fn read_transaction(done: &Completion) -> Result<TransactionDescription, ErrorCode> {
    let state = first(done.response::<DescribeTransactionsResponse>()?.transaction_states)?;
    check(state.error_code)?;
    Ok(TransactionDescription {
        coordinator: done.node,
        state: state.transaction_state,
        producer_id: state.producer_id,
        producer_epoch: state.producer_epoch,
        timeout_ms: state.transaction_timeout_ms,
        start_time_ms: Some(state.transaction_start_time_ms).filter(|ms| *ms >= 0),
        partitions: topics::flatten(state.topics.into_iter().map(|topic| (topic.topic, topic.partitions))),
    })
}
