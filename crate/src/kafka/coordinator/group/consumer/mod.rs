//! Groups of the consumer protocol (KIP-848), in which the coordinator computes the assignment.
//!
//! A change of members, subscriptions or topics raises the group epoch ([`subscription`]). The [`assignor`] computes a
//! target assignment for that epoch, and each member moves towards its part of it in its own heartbeats ([`member`]).
//! An operation edits a [`Draft`] of the group, whose differences become the appended [`records`].

mod assignor;
mod classic_members;
mod draft;
mod heartbeat;
mod member;
mod records;
mod subscription;

use std::sync::Arc;

pub(crate) use assignor::{Assignment, Assignor, MemberSpec, PartitionId};
pub(crate) use draft::Draft;
pub(crate) use member::{CurrentAssignment, Member, MemberState};

use super::shard::Deadline;
use super::share::StatePartitions;
use super::{ApiError, Context, Identity, millis};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::basics::sorting::SharedSort;
use crate::kafka::metadata::MetadataImage;
use crate::protocol::config::group_key;
use crate::protocol::node::{GroupState, Rng, TopicPartition};
use crate::protocol::wire::messages::group_records::ConsumerGroupRegularExpressionValue;
use crate::protocol::wire::{ErrorCode, Uuid};

// The special member epochs with which a heartbeat joins or leaves the group.
pub(crate) const JOIN_EPOCH: i32 = 0;
pub(crate) const LEAVE_EPOCH: i32 = -1;
/// A static member that leaves with this epoch keeps its partitions until its session expires.
pub(crate) const STATIC_LEAVE_EPOCH: i32 = -2;
/// The epoch of a new group's empty assignment, so that no member is ever left at the join epoch.
pub(crate) const INITIAL_EPOCH: i32 = 1;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Protocol {
    Consumer,
    Share,
}

impl Protocol {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Protocol::Consumer => "consumer",
            Protocol::Share => "share",
        }
    }
}

/// A consumer group or a share group, as in Kafka's class of this name.
#[derive(Debug, Clone)]
pub(crate) struct ModernGroup {
    pub id: String,
    pub protocol: Protocol,
    pub epoch: i32,
    /// The group epoch for which the members' targets were computed.
    pub assignment_epoch: i32,
    pub members: BTreeMap<String, Arc<Member>>,
    /// When the targets were computed, or 0 if they never were.
    assignment_timestamp_ms: i64,
    /// A hash of the subscribed topics at the group epoch (KIP-1101).
    pub metadata_hash: i64,
    /// The topics that each regular expression matches.
    regexes: BTreeMap<String, ConsumerGroupRegularExpressionValue>,
    /// The shard's metadata version for which `metadata_hash` is known to be current.
    topics_checked: Option<u64>,
    has_unresolved_regex: bool,
    /// Classic members that were told to rejoin.
    rejoining: BTreeSet<String>,
    /// The partitions of a share group that have state in the share coordinator. A consumer group has none.
    pub partitions: StatePartitions,
}

impl ModernGroup {
    pub(crate) fn new(id: String, protocol: Protocol) -> ModernGroup {
        ModernGroup {
            id,
            protocol,
            epoch: INITIAL_EPOCH,
            assignment_epoch: INITIAL_EPOCH,
            members: BTreeMap::new(),
            assignment_timestamp_ms: 0,
            metadata_hash: 0,
            regexes: BTreeMap::new(),
            topics_checked: None,
            has_unresolved_regex: false,
            rejoining: BTreeSet::new(),
            partitions: StatePartitions::default(),
        }
    }

    pub(crate) fn state(&self) -> GroupState {
        let is_reconciled = |member: &Arc<Member>| member.current.is_reconciled(self.assignment_epoch);
        if self.members.is_empty() {
            GroupState::Empty
        } else if self.protocol == Protocol::Share {
            GroupState::Stable
        } else if self.epoch > self.assignment_epoch {
            GroupState::Assigning
        } else if self.members.values().all(is_reconciled) {
            GroupState::Stable
        } else {
            GroupState::Reconciling
        }
    }

    /// The assignor that most members request, if any member requests one. `uniform` wins a tie.
    pub(crate) fn preferred_assignor(&self) -> Option<Assignor> {
        let votes = |assignor: &Assignor| {
            let requested = self
                .members
                .values()
                .filter_map(|member| member.metadata.server_assignor.as_deref());
            requested.filter(|name| *name == assignor.name()).count()
        };
        // `max_by_key` returns the last of equal elements.
        [Assignor::Range, Assignor::Uniform]
            .into_iter()
            .max_by_key(votes)
            .filter(|assignor| votes(assignor) > 0)
    }

    /// Starts the timers of a group that was loaded. As in Kafka, classic members too start with the group's session
    /// timeout.
    pub(crate) fn activate(&mut self, cx: &mut Context<'_>) {
        self.track_regexes();
        if let Some(updated_at_ms) = &mut self.partitions.updated_at_ms {
            *updated_at_ms = cx.now.wall_ms;
        }

        for (member_id, member) in &self.members {
            cx.schedule(Deadline::Session.of(&self.id, member_id), millis(self.session_timeout_ms(cx)));
            self.update_revocation_timer(cx, member_id, member);
        }
    }

    pub(crate) fn cancel_timers(&self, cx: &mut Context<'_>, member_id: &str) {
        for deadline in [Deadline::Session, Deadline::Rebalance, Deadline::Sync] {
            cx.cancel(deadline.of(&self.id, member_id));
        }
    }

    fn session_timeout_ms(&self, cx: &Context<'_>) -> i32 {
        cx.image.group_configs(&self.id, cx.config).get(match self.protocol {
            Protocol::Consumer => group_key!("consumer.session.timeout.ms" as i32),
            Protocol::Share => group_key!("share.session.timeout.ms" as i32),
        })
    }

    pub(crate) fn heartbeat_interval_ms(&self, cx: &Context<'_>) -> i32 {
        cx.image.group_configs(&self.id, cx.config).get(match self.protocol {
            Protocol::Consumer => group_key!("consumer.heartbeat.interval.ms" as i32),
            Protocol::Share => group_key!("share.heartbeat.interval.ms" as i32),
        })
    }

    fn assignment_interval_ms(&self, cx: &Context<'_>) -> i32 {
        cx.image.group_configs(&self.id, cx.config).get(match self.protocol {
            Protocol::Consumer => group_key!("consumer.assignment.interval.ms" as i32),
            Protocol::Share => group_key!("share.assignment.interval.ms" as i32),
        })
    }

    pub(crate) fn renew_session(&self, cx: &mut Context<'_>, member_id: &str) {
        let timeout_ms = match self.members.get(member_id).and_then(|member| member.classic()) {
            Some(classic) => classic.session_timeout_ms,
            None => self.session_timeout_ms(cx),
        };
        cx.schedule(Deadline::Session.of(&self.id, member_id), millis(timeout_ms));
    }

    /// Limits the time in which a member must confirm a revocation. A classic member has a timer for rejoining instead.
    fn update_revocation_timer(&self, cx: &mut Context<'_>, member_id: &str, member: &Member) {
        let task = Deadline::Rebalance.of(&self.id, member_id);
        if member.current.revoking.is_empty() || member.classic().is_some() {
            cx.cancel(task);
        } else {
            cx.schedule(task, millis(member.metadata.rebalance_timeout_ms));
        }
    }

    /// Returns the member for editing, and creates it if it does not exist.
    pub(crate) fn member_mut(&mut self, member_id: &str) -> &mut Member {
        Arc::make_mut(self.members.entry(member_id.to_string()).or_default())
    }

    fn static_member(&self, instance_id: Option<&str>) -> Option<(&String, &Arc<Member>)> {
        let instance_id = instance_id?;
        self.members
            .iter()
            .find(|(_, member)| member.metadata.instance_id.as_deref() == Some(instance_id))
    }

    pub(crate) fn check_member(
        &self,
        Identity { member_id, instance_id }: Identity<'_>,
    ) -> Result<&Arc<Member>, ApiError> {
        let unknown = |message| (ErrorCode::UNKNOWN_MEMBER_ID, Some(message));
        let member = self.members.get(member_id);

        let Some(instance) = instance_id else {
            return member.ok_or_else(|| unknown(format!("Member {member_id} is not a member of group {}.", self.id)));
        };
        if let Some(member) = member
            && member.metadata.instance_id.as_deref() == instance_id
        {
            return Ok(member);
        }

        let Some((owner, _)) = self.static_member(instance_id) else {
            return Err(unknown(format!("Instance id {instance} is unknown.")));
        };
        let message = format!("Static member {member_id} with instance id {instance} was fenced by member {owner}.");
        Err((ErrorCode::FENCED_INSTANCE_ID, Some(message)))
    }

    pub(crate) fn check_capacity(&self, member_id: &str, size_max: usize) -> Result<(), ApiError> {
        if self.members.len() < size_max || self.members.contains_key(member_id) {
            return Ok(());
        }
        let message =
            format!("The {} group has reached its maximum capacity of {size_max} members.", self.protocol.name());
        Err((ErrorCode::GROUP_MAX_SIZE_REACHED, Some(message)))
    }

    /// The partitions of a member's target that other members still own.
    fn unreleased_partitions(&self, member: &Member) -> Assignment {
        let is_awaited = |id: &&PartitionId| member.target.contains(*id) && member.current.epoch_of(id).is_none();
        self.members
            .values()
            .flat_map(|other| other.current.owned())
            .filter(is_awaited)
            .copied()
            .collect()
    }
}

fn generate_member_id(rng: &mut Rng) -> String {
    loop {
        if let Some(id) = Uuid::from_random(rng.bytes16()) {
            return id.to_string();
        }
    }
}

/// Groups partitions by topic id, which is the layout of messages and records.
pub(crate) fn by_topic<'a>(
    partitions: impl Iterator<Item = &'a PartitionId>,
) -> impl Iterator<Item = (Uuid, Vec<i32>)> {
    let mut topics: BTreeMap<Uuid, Vec<i32>> = BTreeMap::new();
    for &(topic_id, index) in partitions {
        topics.entry(topic_id).or_default().push(index);
    }
    topics.into_iter()
}

/// The partitions with their topic names, sorted by name. Partitions of deleted topics are left out.
pub(crate) fn with_names<'a>(
    image: &MetadataImage,
    partitions: impl Iterator<Item = &'a PartitionId>,
) -> Vec<TopicPartition> {
    let name =
        |&(id, partition): &PartitionId| Some(TopicPartition { topic: image.topic_by_id(id)?.name.clone(), partition });
    let mut named: Vec<TopicPartition> = partitions.filter_map(name).collect();
    named.shared_sort();
    named
}
