//! The groups of one `__consumer_offsets` partition, and the dispatch of requests, records and timers to them.
//!
//! In a classic group, one member computes the assignment. In a consumer or share group, which Kafka calls a modern
//! group, the coordinator does. A request changes a modern group through a draft, which is a copy that takes effect only
//! when it is committed. A state call is a share group's request to the share coordinators, which store its offsets.

use std::collections::VecDeque;
use std::sync::Arc;

use super::classic::{ClassicGroup, join_error};
use super::consumer::{ModernGroup, Protocol};
use super::offsets::{Commit, OffsetStore};
use super::record::{GroupRecord, ModernRecord};
use super::share::{StateCall, StateRequest};
use super::{Client, Context, GroupRequest, GroupResponse, GroupSettings, Identity, Operation};
use crate::basics::ordered::BTreeMap;
use crate::kafka::coordinator::{RecordPosition, RequestToken, Shard};
use crate::protocol::config::ServerConfig;
use crate::protocol::node::{GroupState, Note};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::heartbeat::{HeartbeatRequest, HeartbeatResponse};
use crate::protocol::wire::messages::join_group::JoinGroupRequest;
use crate::protocol::wire::messages::leave_group::{LeaveGroupRequest, LeaveGroupResponse, MemberResponse};
use crate::protocol::wire::messages::sync_group::SyncGroupRequest;

#[derive(Debug, Clone, Default)]
pub(crate) struct GroupShard {
    pub(super) groups: BTreeMap<String, Group>,
    pub(super) offsets: OffsetStore,
    /// Counts metadata updates. After an update, a consumer group checks its topics again at its next heartbeat.
    pub(super) metadata_version: u64,
    /// The metadata offset at which the shard was loaded. Regular expressions resolved before it are resolved again.
    pub(super) loaded_at_offset: i64,
    /// The open calls to share coordinators, by ascending id.
    pub(super) state_calls: VecDeque<(u64, StateCall)>,
}

/// What the shards of one broker share.
#[derive(Clone)]
pub(crate) struct Shared {
    pub settings: GroupSettings,
    /// The requests for share coordinators, which the broker drains and carries out.
    pub state_requests: VecDeque<StateRequest>,
    pub(super) next_call_id: u64,
}

impl Shared {
    pub(crate) fn new(config: &ServerConfig) -> Shared {
        Shared { settings: GroupSettings::new(config), state_requests: VecDeque::new(), next_call_id: 0 }
    }
}

#[derive(Debug, Clone)]
pub(super) enum Group {
    Classic(Box<ClassicGroup>),
    Consumer(Arc<ModernGroup>),
    Share(Arc<ModernGroup>),
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Task {
    ExpireOffsets,
    /// Ends the join or sync phase of the classic group with this id.
    EndPhase(String),
    /// Removes a member that has missed a deadline.
    Member {
        group_id: String,
        member_id: String,
        deadline: Deadline,
    },
    /// Sends the call with this id to the share coordinators.
    SendStateCall(u64),
    /// Fails a call whose records were not committed in time.
    ExpireStateCall(u64),
}

/// What a member must do in time in order to stay in its group.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Deadline {
    /// The member must send a heartbeat.
    Session,
    /// A member of a consumer group must revoke partitions or, if it uses the classic protocol, rejoin.
    Rebalance,
    /// A classic member of a consumer group must send SyncGroup.
    Sync,
}

impl Deadline {
    /// The task of the timer for this deadline of one member.
    pub(crate) fn of(self, group_id: &str, member_id: &str) -> Task {
        Task::Member { group_id: group_id.to_string(), member_id: member_id.to_string(), deadline: self }
    }
}

impl Group {
    pub(crate) fn modern(group: Arc<ModernGroup>) -> Group {
        match group.protocol {
            Protocol::Consumer => Group::Consumer(group),
            Protocol::Share => Group::Share(group),
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        match self {
            Group::Classic(group) => group.state == GroupState::Empty,
            Group::Consumer(group) | Group::Share(group) => group.members.is_empty(),
        }
    }

    pub(crate) fn state(&self) -> GroupState {
        match self {
            Group::Classic(group) => group.state,
            Group::Consumer(group) | Group::Share(group) => group.state(),
        }
    }

    pub(crate) fn generation(&self) -> i32 {
        match self {
            Group::Classic(group) => group.generation,
            Group::Consumer(group) | Group::Share(group) => group.epoch,
        }
    }

    pub(crate) fn type_name(&self) -> &'static str {
        match self {
            Group::Classic(_) => "classic",
            Group::Consumer(group) | Group::Share(group) => group.protocol.name(),
        }
    }

    /// The records that delete the group, but not its offsets.
    pub(crate) fn tombstones(&self) -> Vec<GroupRecord> {
        match self {
            Group::Classic(group) => vec![GroupRecord::Classic(group.id.clone(), None)],
            Group::Consumer(group) | Group::Share(group) => group.tombstones(),
        }
    }
}

impl Shard for GroupShard {
    type Request = GroupRequest;
    type Response = GroupResponse;
    type Record = GroupRecord;
    type Task = Task;
    type Shared = Shared;

    const BASE_SEQUENCE: i32 = 0;

    fn replay(&mut self, position: RecordPosition, record: GroupRecord) {
        match record {
            GroupRecord::Offset(key, value) => {
                // A group that only stores offsets has no record of its own.
                if let Some(value) = &value
                    && !self.groups.contains_key(&key.group)
                {
                    self.insert_classic(ClassicGroup::new(key.group.clone(), value.commit_timestamp));
                }
                self.offsets.replay(position, key, value);
            }
            GroupRecord::Classic(id, Some(value)) => self.insert_classic(ClassicGroup::from_record(id, value)),
            GroupRecord::Classic(id, None) | GroupRecord::Modern(_, id, ModernRecord::GroupEpoch(None)) => {
                self.groups.remove(&id);
            }
            GroupRecord::Modern(protocol, id, record) => match self.groups.get_mut(&id) {
                Some(Group::Consumer(group) | Group::Share(group)) if group.protocol == protocol => {
                    Arc::make_mut(group).replay(record)
                }
                // A tombstone never creates a group, but any other record does.
                _ if record.is_tombstone() => {}
                _ => {
                    let mut group = ModernGroup::new(id.clone(), protocol);
                    group.replay(record);
                    self.groups.insert(id, Group::modern(Arc::new(group)));
                }
            },
        }
    }

    fn replay_marker(&mut self, producer_id: i64, committed: bool) {
        self.offsets.end_transaction(producer_id, committed);
    }

    fn on_loaded(&mut self, cx: &mut Context<'_>) {
        for (id, group) in &mut self.groups {
            note_state(cx, id, group.state(), group.generation());
            match group {
                Group::Classic(group) => group.activate(cx),
                Group::Consumer(group) | Group::Share(group) => Arc::make_mut(group).activate(cx),
            }
        }

        self.loaded_at_offset = cx.image.end_offset - 1;
        self.offsets.watch_all_topics(cx.image);
        cx.schedule(Task::ExpireOffsets, cx.shared.settings.retention_check_interval);
    }

    fn on_metadata_update(&mut self, cx: &mut Context<'_>) {
        self.metadata_version += 1;
        self.delete_offsets_of_deleted_topics(cx);
        self.remove_deleted_topics_from_share_groups(cx);
    }

    fn handle(&mut self, cx: &mut Context<'_>, token: RequestToken, request: GroupRequest) {
        if let Err(error) = self.dispatch(cx, token, request) {
            cx.fail(token, error);
        }
    }

    fn run(&mut self, cx: &mut Context<'_>, task: Task) {
        match task {
            Task::ExpireOffsets => {
                self.expire_offsets(cx);
                cx.schedule(Task::ExpireOffsets, cx.shared.settings.retention_check_interval);
            }
            Task::EndPhase(group_id) => {
                if let Some(Group::Classic(group)) = self.groups.get_mut(&group_id) {
                    group.on_phase_timeout(cx);
                }
            }
            Task::Member { group_id, member_id, deadline } => match self.groups.get_mut(&group_id) {
                Some(Group::Classic(group)) => group.on_session_timeout(cx, &member_id),
                Some(Group::Consumer(group) | Group::Share(group)) => {
                    group.draft().expire_member(self, cx, member_id, deadline)
                }
                None => {}
            },
            Task::SendStateCall(id) => self.send_state_call(cx, id),
            Task::ExpireStateCall(id) => self.expire_state_call(cx, id),
        }
    }
}

pub(super) fn note_state(cx: &mut Context<'_>, group_id: &str, state: GroupState, generation: i32) {
    cx.note(Note::GroupStateChanged { group: group_id.to_string(), state, generation });
}

impl GroupShard {
    pub(super) fn insert_classic(&mut self, group: ClassicGroup) {
        self.groups.insert(group.id.clone(), Group::Classic(Box::new(group)));
    }

    /// Runs an operation and responds. The arms that `return` leave the response to their handler, which may hold it.
    fn dispatch(&mut self, cx: &mut Context<'_>, token: RequestToken, request: GroupRequest) -> Result<(), ErrorCode> {
        let client = Client { id: request.client_id, host: request.client_host, api_version: request.api_version };
        let response = match request.operation {
            Operation::Join(request) => return self.join(cx, token, &client, &request),
            Operation::Sync(request) => return self.sync(cx, token, request),
            Operation::Heartbeat(request) => GroupResponse::Heartbeat(self.heartbeat(cx, &request)?),
            Operation::Leave(request) => GroupResponse::Leave(self.leave(cx, request)?),
            Operation::ConsumerHeartbeat(request) => {
                GroupResponse::ConsumerHeartbeat(self.consumer_heartbeat(cx, &client, request))
            }
            Operation::CommitOffsets(request) => {
                let commit = Commit::Plain { api_version: client.api_version };
                GroupResponse::CommitOffsets(self.commit_offsets(cx, commit, request)?)
            }
            Operation::CommitTransactionalOffsets(request) => {
                GroupResponse::CommitTransactionalOffsets(self.commit_transactional_offsets(cx, request)?)
            }
            Operation::FetchOffsets { group, require_stable } => {
                GroupResponse::FetchOffsets(self.fetch_offsets(group, require_stable)?)
            }
            Operation::DeleteOffsets(request) => GroupResponse::DeleteOffsets(self.delete_offsets(cx, request)?),
            Operation::Describe { group_id } => GroupResponse::Describe(self.describe(group_id, client.api_version)),
            Operation::DescribeConsumerGroup { group_id } => {
                GroupResponse::DescribeConsumerGroup(self.describe_consumer_group(cx, group_id))
            }
            Operation::Delete { group_id } => match self.share_group(&group_id) {
                Ok(group) => return self.delete_share_group(cx, token, group),
                Err(_) => self.delete_group(cx, &group_id).map(|()| GroupResponse::Delete)?,
            },
            Operation::List(request) => GroupResponse::List(self.list(&request)),
            Operation::ShareHeartbeat(request) => self
                .share_heartbeat(cx, &client, request)
                .map_or_else(GroupResponse::Rejected, GroupResponse::ShareHeartbeat),
            Operation::DescribeShareGroup { group_id } => self
                .describe_share_group(cx, group_id)
                .map_or_else(GroupResponse::Rejected, GroupResponse::DescribeShareGroup),
            Operation::DescribeShareOffsets(request) => return self.describe_share_offsets(cx, token, request),
            Operation::AlterShareOffsets(request) => match self.alter_share_offsets(cx, token, request) {
                Ok(()) => return Ok(()),
                Err(error) => GroupResponse::Rejected(error),
            },
            Operation::DeleteShareOffsets(request) => match self.delete_share_offsets(cx, token, request) {
                Ok(()) => return Ok(()),
                Err(error) => GroupResponse::Rejected(error),
            },
        };

        cx.respond(token, response);
        Ok(())
    }

    fn join(
        &mut self,
        cx: &mut Context<'_>,
        token: RequestToken,
        client: &Client,
        request: &JoinGroupRequest,
    ) -> Result<(), ErrorCode> {
        match self.groups.get_mut(&request.group_id) {
            Some(Group::Classic(group)) => group.join(cx, token, client, request),
            Some(Group::Consumer(group)) if !group.members.is_empty() => {
                let response = group.draft().classic_join(self, cx, client, request);
                cx.respond(token, response.unwrap_or_else(|error| join_error("", error)));
            }
            Some(Group::Share(_)) => cx.respond_now(token, join_error("", ErrorCode::INCONSISTENT_GROUP_PROTOCOL)),
            // The group is unknown, or is an empty consumer group. Only a new member may join, which creates a classic
            // group.
            _ if !request.member_id.is_empty() => {
                cx.respond_now(token, join_error(&request.member_id, ErrorCode::UNKNOWN_MEMBER_ID));
            }
            _ => {
                let mut group = ClassicGroup::new(request.group_id.clone(), cx.now.wall_ms);
                self.append_classic_replacement(cx, &group)?;
                group.join(cx, token, client, request);
                self.insert_classic(group);
            }
        }
        Ok(())
    }

    /// Appends a new classic group, after the tombstones of a consumer group with the same id.
    pub(super) fn append_classic_replacement(
        &self,
        cx: &mut Context<'_>,
        group: &ClassicGroup,
    ) -> Result<(), ErrorCode> {
        let mut records = self.groups.get(&group.id).map(Group::tombstones).unwrap_or_default();
        records.push(group.to_record());
        cx.append_without_replay(&records)
    }

    fn sync(&mut self, cx: &mut Context<'_>, token: RequestToken, request: SyncGroupRequest) -> Result<(), ErrorCode> {
        let group = self
            .groups
            .get_mut(&request.group_id)
            .ok_or(ErrorCode::UNKNOWN_MEMBER_ID)?;
        match group {
            Group::Classic(group) => group.sync(cx, token, &request),
            Group::Share(_) => Err(ErrorCode::UNKNOWN_MEMBER_ID),
            Group::Consumer(group) => {
                let response = Arc::make_mut(group).classic_sync(cx, request)?;
                cx.respond(token, GroupResponse::Sync(response));
                Ok(())
            }
        }
    }

    fn heartbeat(&mut self, cx: &mut Context<'_>, request: &HeartbeatRequest) -> Result<HeartbeatResponse, ErrorCode> {
        let identity = Identity::new(&request.member_id, &request.group_instance_id);
        let group = self
            .groups
            .get_mut(&request.group_id)
            .ok_or(ErrorCode::UNKNOWN_MEMBER_ID)?;
        match group {
            Group::Classic(group) => group.heartbeat(cx, identity, request.generation_id)?,
            Group::Consumer(group) => Arc::make_mut(group).classic_heartbeat(cx, identity, request.generation_id)?,
            Group::Share(_) => return Err(ErrorCode::UNKNOWN_MEMBER_ID),
        }
        Ok(HeartbeatResponse::default())
    }

    fn leave(&mut self, cx: &mut Context<'_>, request: LeaveGroupRequest) -> Result<LeaveGroupResponse, ErrorCode> {
        let leaving: Vec<Identity<'_>> = request
            .members
            .iter()
            .map(|member| Identity::new(&member.member_id, &member.group_instance_id))
            .collect();
        let errors = match self.groups.get_mut(&request.group_id) {
            Some(Group::Classic(group)) => group.leave(cx, &leaving),
            Some(Group::Consumer(group)) => group.draft().classic_leave(self, cx, &leaving)?,
            Some(Group::Share(_)) | None => vec![ErrorCode::UNKNOWN_MEMBER_ID; leaving.len()],
        };

        let members = request
            .members
            .into_iter()
            .zip(errors)
            .map(|(member, error)| MemberResponse {
                member_id: member.member_id,
                group_instance_id: member.group_instance_id,
                error_code: error.0,
                ..Default::default()
            });
        Ok(LeaveGroupResponse { members: members.collect(), ..Default::default() })
    }
}
