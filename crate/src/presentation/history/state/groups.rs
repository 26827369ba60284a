//! Consumer groups and share groups: members, assignments, committed offsets and lag.

use serde::Serialize;

use super::{CoordinatorView, coordinator, is_log_loaded, latest_leader, servers};
use crate::basics::ordered::BTreeSet;
use crate::basics::sorting::SharedSort;
use crate::kafka::coordinator::group::{GroupSnapshot, MemberSnapshot};
use crate::lab::simulation::Lab;
use crate::protocol::config::broker_key;
use crate::protocol::node::{GroupState, TopicPartition};

/// A group's state at its coordinator, including changes that are not replicated yet.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct GroupView {
    pub id: String,
    pub coordinator: CoordinatorView,
    /// `classic`, `consumer` for KIP-848, or `share`.
    pub protocol: &'static str,
    pub state: GroupState,
    /// The assignor's name. `None` until the members have chosen one, or if they leave the choice to the broker.
    pub assignor: Option<String>,
    /// The generation of a classic group, or the epoch of a consumer group.
    pub generation: i32,
    pub members: Vec<MemberView>,
    /// Every partition that is assigned or has an offset, sorted.
    pub offsets: Vec<OffsetView>,
    /// The partitions that have records and no committed offset, of the topics in which the group has committed one.
    /// The lag does not count their records.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub(crate) uncommitted: Vec<TopicPartition>,
    /// Whether the lag leaves out a partition: one of `uncommitted`, or one whose start or end is not known.
    #[serde(rename = "isLagPartial", skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub(crate) is_lag_partial: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct MemberView {
    pub id: String,
    /// The client's name in the experiment, unless it sets `client.id`.
    pub client_id: String,
    /// The `group.instance.id` of a static member.
    pub instance_id: Option<String>,
    /// The member epoch, or the generation in a classic group.
    pub epoch: i32,
    /// Includes partitions that the member has yet to revoke.
    pub assignment: Vec<TopicPartition>,
    /// The partitions that the member will own after reconciliation. Equal to `assignment` in a classic group.
    pub target_assignment: Vec<TopicPartition>,
}

/// A group's progress in one partition.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct OffsetView {
    pub partition: TopicPartition,
    /// The committed offset. For a share group, it is the start offset.
    pub committed: Option<i64>,
    /// An offset that was committed in a transaction that is still open.
    pub pending: Option<i64>,
    /// The high watermark minus the committed offset, as in `kafka-consumer-groups`. `None` if either is unknown.
    pub lag: Option<i64>,
}

impl GroupView {
    pub(crate) fn is_share_group(&self) -> bool {
        self.protocol == "share"
    }

    /// Call this after any change to `offsets`.
    pub(crate) fn update_is_lag_partial(&mut self) {
        // A share group has a start offset in a partition only once a member has fetched from it.
        let is_unknown =
            |offset: &OffsetView| offset.lag.is_none() && (offset.committed.is_some() || self.is_share_group());
        self.is_lag_partial = !self.uncommitted.is_empty() || self.offsets.iter().any(is_unknown);
    }

    /// The sum of the known lags of the group's partitions. It is `None` if none is known, as before the first commit.
    pub(crate) fn lag(&self) -> Option<i64> {
        self.offsets
            .iter()
            .filter_map(|offset| offset.lag)
            .reduce(i64::saturating_add)
    }
}

/// The groups of all coordinators, sorted by id.
pub(crate) fn groups(lab: &Lab) -> Vec<GroupView> {
    let snapshots = servers(lab).flat_map(|(node, server)| server.groups().into_iter().map(move |group| (node, group)));
    let mut groups: Vec<_> = snapshots
        .filter_map(|(node, snapshot)| group_view(lab, node, snapshot))
        .collect();
    groups.shared_sort_by(|a, b| a.id.cmp(&b.id));
    groups
}

fn group_view(lab: &Lab, node: i32, group: GroupSnapshot) -> Option<GroupView> {
    let count_key = broker_key!("offsets.topic.num.partitions" as i32);
    let mut view = GroupView {
        coordinator: coordinator(lab, node, &group.group_id, "__consumer_offsets", count_key)?,
        offsets: offsets(lab, &group),
        uncommitted: partitions_without_offset(lab, &group),
        is_lag_partial: false,
        id: group.group_id,
        protocol: group.group_type,
        state: group.state,
        // Kafka calls a classic group's assignor its protocol.
        assignor: group.protocol,
        generation: group.generation,
        members: group.members.into_iter().map(member_view).collect(),
    };
    view.update_is_lag_partial();
    Some(view)
}

fn member_view(member: MemberSnapshot) -> MemberView {
    let MemberSnapshot { member_id: id, client_id, instance_id, epoch, assignment, target_assignment, .. } = member;
    MemberView { id, client_id, instance_id, epoch, assignment, target_assignment }
}

/// The lag in one partition, or `None` while the partition's end is not known. That is so right after its leader has
/// restarted: first the log is not loaded, and then the high watermark is too low until the followers have fetched.
fn lag(lab: &Lab, partition: &TopicPartition, committed: i64) -> Option<i64> {
    let (_, leader) = latest_leader(lab, &partition.topic, partition.partition)?;
    let is_outdated = leader.high_watermark < committed && committed <= leader.log_end_offset;
    (is_log_loaded(&leader) && !is_outdated).then(|| leader.high_watermark.saturating_sub(committed))
}

fn offsets(lab: &Lab, group: &GroupSnapshot) -> Vec<OffsetView> {
    let assigned = group.members.iter().flat_map(|member| &member.assignment);
    let stored = group
        .offsets
        .iter()
        .chain(&group.pending_offsets)
        .map(|(partition, _)| partition);

    let view = |partition: &TopicPartition| {
        let find = |offsets: &[(TopicPartition, i64)]| {
            offsets
                .iter()
                .find(|(name, _)| name == partition)
                .map(|(_, offset)| *offset)
        };
        let committed = find(&group.offsets);
        let lag = committed.and_then(|committed| lag(lab, partition, committed));
        OffsetView { partition: partition.clone(), committed, pending: find(&group.pending_offsets), lag }
    };

    let partitions: BTreeSet<_> = assigned.chain(stored).collect();
    partitions.into_iter().map(view).collect()
}

/// The partitions for [`GroupView::uncommitted`].
fn partitions_without_offset(lab: &Lab, group: &GroupSnapshot) -> Vec<TopicPartition> {
    let committed = BTreeSet::from_iter(group.offsets.iter().map(|(partition, _)| partition));
    let topics = BTreeSet::from_iter(committed.iter().map(|partition| &partition.topic));

    let mut uncommitted = Vec::new();
    for topic in topics {
        let Some(image) = lab.metadata().and_then(|metadata| metadata.topic(topic)) else { continue };
        for partition in 0..image.partitions.len() as i32 {
            let name = TopicPartition { topic: topic.clone(), partition };
            if !committed.contains(&name)
                && latest_leader(lab, topic, partition)
                    .is_some_and(|(_, leader)| leader.log_start_offset < leader.high_watermark)
            {
                uncommitted.push(name);
            }
        }
    }
    uncommitted
}
