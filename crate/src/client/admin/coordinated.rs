//! Admin calls that go to a group or transaction coordinator.

use crate::client::coordinator::{Coordinator, CoordinatorKey};
use crate::client::decode_assignment;
use crate::client::exceptions::{check, exception_with};
use crate::client::group_offsets::{self, LAST_VERSION_BY_NAME};
use crate::client::network::{Completion, Network, Request, Sent};
use crate::client::outbox::Outbox;
use crate::client::topics;
use crate::node::{
    AdminCommand, CallId, GroupDescription, GroupMetadata, MemberDescription, Reply, TopicPartition,
    TransactionDescription,
};
use crate::wire::ErrorCode;
use crate::wire::messages::consumer_group_describe::{ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse};
use crate::wire::messages::describe_groups::{DescribeGroupsRequest, DescribeGroupsResponse};
use crate::wire::messages::describe_transactions::{DescribeTransactionsRequest, DescribeTransactionsResponse};

#[derive(Debug, Clone)]
enum Operation {
    /// Tried first, as in Kafka: the caller does not know the group's protocol.
    DescribeConsumerGroup,
    DescribeClassicGroup,
    ListOffsets {
        require_stable: bool,
    },
    AlterOffsets(Vec<(TopicPartition, i64)>),
    DescribeTransaction,
}

#[derive(Debug, Clone)]
pub(super) struct CoordinatedCall {
    pub coordinator: Coordinator,
    /// The group id or transactional id.
    id: String,
    operation: Operation,
    not_before_ms: i64,
}

impl CoordinatedCall {
    /// `None` if the command needs no coordinator.
    pub fn of(command: &AdminCommand) -> Option<CoordinatedCall> {
        let (id, operation) = match command.clone() {
            AdminCommand::DescribeGroup { group } => (group, Operation::DescribeConsumerGroup),
            AdminCommand::ListGroupOffsets { group, require_stable } => {
                (group, Operation::ListOffsets { require_stable })
            }
            AdminCommand::AlterGroupOffsets { group, offsets } => (group, Operation::AlterOffsets(offsets)),
            AdminCommand::DescribeTransaction { transactional_id } => {
                (transactional_id, Operation::DescribeTransaction)
            }
            _ => return None,
        };
        let key = match operation {
            Operation::DescribeTransaction => CoordinatorKey::Transaction(id.clone()),
            _ => CoordinatorKey::Group(id.clone()),
        };
        Some(CoordinatedCall { coordinator: Coordinator::new(key), id, operation, not_before_ms: i64::MIN })
    }

    /// Returns whether the request was sent.
    pub fn send(&mut self, call: CallId, network: &mut Network, outbox: &mut Outbox<'_>) -> bool {
        if !network.reached(self.not_before_ms, outbox) {
            return false;
        }
        let Some(node) = self.coordinator.ready(network, outbox) else { return false };
        let (sent, request, id) = (Sent::to(node), Request::Admin(call), self.id.clone());
        let by_name = Sent { latest: LAST_VERSION_BY_NAME, ..sent };
        match &self.operation {
            Operation::DescribeConsumerGroup => {
                let body = ConsumerGroupDescribeRequest { group_ids: vec![id], ..Default::default() };
                network.submit(sent, request, body, outbox);
            }
            Operation::DescribeClassicGroup => {
                network.submit(sent, request, DescribeGroupsRequest { groups: vec![id], ..Default::default() }, outbox);
            }
            Operation::ListOffsets { require_stable } => {
                network.submit(by_name, request, group_offsets::fetch_request(&id, None, *require_stable), outbox);
            }
            Operation::AlterOffsets(offsets) => {
                let body =
                    group_offsets::commit_request(GroupMetadata::new(id), &group_offsets::without_epochs(offsets));
                network.submit(by_name, request, body, outbox);
            }
            Operation::DescribeTransaction => {
                let body = DescribeTransactionsRequest { transactional_ids: vec![id], ..Default::default() };
                network.submit(sent, request, body, outbox);
            }
        }
        true
    }

    /// The call's reply, or `None` if another request is needed.
    pub fn on_response(&mut self, done: &Completion, retry_at_ms: i64) -> Option<Reply> {
        let result = match self.operation {
            Operation::DescribeConsumerGroup => consumer_group(done).map(Reply::Group),
            Operation::DescribeClassicGroup => classic_group(done).map(Reply::Group),
            Operation::ListOffsets { .. } => group_offsets::fetch_result(done).map(group_offsets::reply),
            Operation::AlterOffsets(_) => group_offsets::commit_result(done).map(|()| Reply::Done),
            Operation::DescribeTransaction => transaction(done).map(Reply::Transaction),
        };
        let Err(error) = result else { return result.ok() };
        let message = match (&self.operation, error) {
            (Operation::DescribeConsumerGroup, ErrorCode::GROUP_ID_NOT_FOUND | ErrorCode::UNSUPPORTED_VERSION) => {
                self.operation = Operation::DescribeClassicGroup;
                return None;
            }
            _ if error.is_retriable() && error != ErrorCode::UNKNOWN_TOPIC_OR_PARTITION => {
                self.coordinator.on_error(done.node, error);
                self.not_before_ms = retry_at_ms;
                return None;
            }
            (Operation::AlterOffsets(offsets), _) => {
                let partitions = topics::display_all(offsets.iter().map(|(partition, _)| partition));
                Some(format!("Failed altering group offsets for the following partitions: {partitions}"))
            }
            (_, ErrorCode::GROUP_ID_NOT_FOUND) => Some(format!("Group {} not found.", self.id)),
            _ => None,
        };
        Some(Reply::Failed(exception_with(error, message.as_deref())))
    }
}

fn first<T>(results: Vec<T>) -> Result<T, ErrorCode> {
    results.into_iter().next().ok_or(ErrorCode::UNKNOWN_SERVER_ERROR)
}

fn consumer_group(done: &Completion) -> Result<GroupDescription, ErrorCode> {
    let group = first(done.response::<ConsumerGroupDescribeResponse>()?.groups)?;
    check(group.error_code)?;
    let members = group.members.into_iter().map(|member| {
        let assigned = member.assignment.topic_partitions.into_iter();
        MemberDescription {
            member_id: member.member_id,
            group_instance_id: member.instance_id,
            client_id: member.client_id,
            assignment: topics::flatten(assigned.map(|topic| (topic.topic_name, topic.partitions))),
        }
    });
    Ok(GroupDescription {
        coordinator: done.node,
        protocol: "consumer".to_owned(),
        state: group.group_state,
        assignor: group.assignor_name,
        group_epoch: Some(group.group_epoch),
        members: members.collect(),
    })
}

fn classic_group(done: &Completion) -> Result<GroupDescription, ErrorCode> {
    let group = first(done.response::<DescribeGroupsResponse>()?.groups)?;
    check(group.error_code)?;
    let members = group.members.into_iter().map(|member| MemberDescription {
        member_id: member.member_id,
        group_instance_id: member.group_instance_id,
        client_id: member.client_id,
        // Groups of other protocol types, such as Kafka Connect's, assign no partitions.
        assignment: decode_assignment(&member.member_assignment).unwrap_or_default(),
    });
    Ok(GroupDescription {
        coordinator: done.node,
        protocol: "classic".to_owned(),
        state: group.group_state,
        assignor: group.protocol_data,
        group_epoch: None,
        members: members.collect(),
    })
}

fn transaction(done: &Completion) -> Result<TransactionDescription, ErrorCode> {
    let state = first(done.response::<DescribeTransactionsResponse>()?.transaction_states)?;
    check(state.error_code)?;
    Ok(TransactionDescription {
        coordinator: done.node,
        state: state.transaction_state,
        producer_id: state.producer_id,
        producer_epoch: state.producer_epoch,
        timeout_ms: state.transaction_timeout_ms,
        partitions: topics::flatten(state.topics.into_iter().map(|topic| (topic.topic, topic.partitions))),
    })
}
