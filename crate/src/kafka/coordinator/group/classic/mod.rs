//! Groups of the classic protocol, in which one member computes the assignment.
//!
//! A rebalance has two phases. In `PreparingRebalance` the coordinator holds JoinGroup requests until every member has
//! sent one ([`join`]). In `CompletingRebalance` it holds SyncGroup requests until the leader's arrives ([`sync`]).
//! Only completed generations are stored, so a group is loaded as `Stable` or `Empty`.

mod join;
mod membership;
mod sync;

use bytes::Bytes;
pub(crate) use join::{MEMBER_ID_REQUIRED_VERSION, join_error};

use super::Context;
use super::embedded::{self, CONSUMER_PROTOCOL_TYPE};
use super::record::GroupRecord;
use super::shard::{Task, note_state};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::coordinator::RequestToken;
use crate::protocol::node::{GroupState, TopicPartition};
use crate::protocol::wire::messages::group_records::{ClassicProtocol, GroupMetadataValue, MemberMetadata};

#[derive(Debug, Clone)]
pub(crate) struct ClassicGroup {
    pub id: String,
    pub state: GroupState,
    /// When the state last changed. The offsets of an empty group expire from then.
    pub state_timestamp_ms: i64,
    pub generation: i32,
    /// The members' protocol type. It is empty in a group that only stores offsets.
    pub protocol_type: String,
    pub protocol_name: Option<String>,
    pub members: BTreeMap<String, ClassicMember>,
    /// The topics of the current generation. `None` if the coordinator cannot read the subscriptions.
    pub subscribed_topics: Option<BTreeSet<String>>,
    leader: Option<String>,
    /// Member ids by instance id (KIP-345).
    static_members: BTreeMap<String, String>,
    /// Member ids that were issued and have not joined yet (KIP-394).
    pending_members: BTreeSet<String>,
    /// The requests that the current phase holds, by member id.
    held_requests: BTreeMap<String, RequestToken>,
    /// Members that have not sent SyncGroup in this generation.
    unsynced_members: BTreeSet<String>,
    /// Members that have not completed a join phase.
    new_members: BTreeSet<String>,
    /// Set while the first rebalance of an empty group waits for more members.
    initial_delay: Option<join::InitialDelay>,
}

#[derive(Debug, Clone)]
pub(crate) struct ClassicMember {
    pub instance_id: Option<String>,
    pub client_id: String,
    pub client_host: String,
    pub rebalance_timeout_ms: i32,
    pub session_timeout_ms: i32,
    /// The protocols that the member supports, in its order of preference.
    pub protocols: Vec<ClassicProtocol>,
    pub assignment: Bytes,
}

impl ClassicMember {
    /// The member's metadata for the protocol `protocol_name`. If the member does not support that protocol, which can
    /// happen while a rebalance changes protocols, returns the metadata for its preferred one.
    pub(crate) fn subscription(&self, protocol_name: &Option<String>) -> Bytes {
        let selected = self
            .protocols
            .iter()
            .find(|protocol| Some(&protocol.name) == protocol_name.as_ref());
        selected
            .or(self.protocols.first())
            .map(|protocol| protocol.metadata.clone())
            .unwrap_or_default()
    }
}

impl ClassicGroup {
    pub(crate) fn new(id: String, now_ms: i64) -> ClassicGroup {
        ClassicGroup {
            id,
            state: GroupState::Empty,
            state_timestamp_ms: now_ms,
            generation: 0,
            protocol_type: String::new(),
            protocol_name: None,
            members: BTreeMap::new(),
            subscribed_topics: None,
            leader: None,
            static_members: BTreeMap::new(),
            pending_members: BTreeSet::new(),
            held_requests: BTreeMap::new(),
            unsynced_members: BTreeSet::new(),
            new_members: BTreeSet::new(),
            initial_delay: None,
        }
    }

    pub(crate) fn from_record(id: String, value: GroupMetadataValue) -> ClassicGroup {
        let mut group = ClassicGroup {
            state: if value.members.is_empty() { GroupState::Empty } else { GroupState::Stable },
            generation: value.generation,
            protocol_type: value.protocol_type,
            protocol_name: value.protocol,
            leader: value.leader,
            ..ClassicGroup::new(id, value.current_state_timestamp)
        };
        for stored in value.members {
            let name = group.protocol_name.clone().unwrap_or_default();
            let member = ClassicMember {
                instance_id: stored.group_instance_id,
                client_id: stored.client_id,
                client_host: stored.client_host,
                rebalance_timeout_ms: match stored.rebalance_timeout {
                    // The oldest version of the record has no rebalance timeout.
                    -1 => stored.session_timeout,
                    timeout => timeout,
                },
                session_timeout_ms: stored.session_timeout,
                protocols: vec![ClassicProtocol { name, metadata: stored.subscription, ..Default::default() }],
                assignment: stored.assignment,
            };
            group.insert_member(stored.member_id, member);
        }

        group
    }

    pub(crate) fn to_record(&self) -> GroupRecord {
        let members = self.members.iter().map(|(id, member)| MemberMetadata {
            member_id: id.clone(),
            group_instance_id: member.instance_id.clone(),
            client_id: member.client_id.clone(),
            client_host: member.client_host.clone(),
            rebalance_timeout: member.rebalance_timeout_ms,
            session_timeout: member.session_timeout_ms,
            subscription: member.subscription(&self.protocol_name),
            assignment: member.assignment.clone(),
            ..Default::default()
        });

        let value = GroupMetadataValue {
            protocol_type: self.protocol_type.clone(),
            generation: self.generation,
            protocol: self.protocol_name.clone(),
            leader: self.leader.clone(),
            current_state_timestamp: self.state_timestamp_ms,
            members: members.collect(),
            ..Default::default()
        };
        GroupRecord::Classic(self.id.clone(), Some(value))
    }

    /// Whether the members are consumers, whose subscriptions and assignments the coordinator can decode.
    pub(crate) fn is_of_consumers(&self) -> bool {
        self.protocol_type == CONSUMER_PROTOCOL_TYPE
    }

    fn read_subscriptions(&self) -> Option<BTreeSet<String>> {
        if !self.is_of_consumers() {
            return None;
        }

        let mut topics = BTreeSet::new();
        for member in self.members.values() {
            let subscription = member.subscription(&self.protocol_name);
            topics.extend(embedded::subscribed_topics(&subscription)?);
        }
        Some(topics)
    }

    pub(crate) fn partitions_of(&self, member: &ClassicMember) -> Vec<TopicPartition> {
        if self.is_of_consumers() { embedded::assigned_partitions(&member.assignment) } else { Vec::new() }
    }

    pub(crate) fn on_phase_timeout(&mut self, cx: &mut Context<'_>) {
        match self.state {
            GroupState::PreparingRebalance => self.on_join_timeout(cx),
            _ => self.on_sync_timeout(cx),
        }
    }

    fn is_leader(&self, member_id: &str) -> bool {
        self.leader.as_deref() == Some(member_id)
    }

    /// The longest rebalance timeout of any member.
    fn rebalance_timeout_ms(&self) -> i32 {
        self.members
            .values()
            .map(|member| member.rebalance_timeout_ms)
            .fold(0, i32::max)
    }

    fn phase_timer(&self) -> Task {
        Task::EndPhase(self.id.clone())
    }

    /// Whether a transition is valid: by Kafka's `ClassicGroupState.validPreviousStates`, and by what each phase must
    /// have achieved.
    fn may_enter(&self, state: GroupState) -> bool {
        use GroupState::{CompletingRebalance, Empty, PreparingRebalance, Stable};
        let leader_waits = self
            .leader
            .as_ref()
            .is_some_and(|leader| self.held_requests.contains_key(leader));
        match (self.state, state) {
            (Empty, PreparingRebalance) => self.initial_delay.is_some(),
            (CompletingRebalance | Stable, PreparingRebalance) => self.held_requests.is_empty(),
            (PreparingRebalance, Empty) => self.members.is_empty(),
            (PreparingRebalance, CompletingRebalance) | (CompletingRebalance, Stable) => {
                leader_waits && self.initial_delay.is_none()
            }
            _ => false,
        }
    }

    fn transition(&mut self, cx: &mut Context<'_>, state: GroupState) {
        debug_assert!(self.may_enter(state), "invalid transition to {state:?} of {self:?}");
        self.state = state;
        self.state_timestamp_ms = cx.now.wall_ms;
        note_state(cx, &self.id, state, self.generation);
    }
}
