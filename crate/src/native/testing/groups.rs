//! A consumer group's members and lag, as `kafka-consumer-groups.sh --describe` finds them.

use std::collections::BTreeMap;

use super::clients::call;
use super::{Cluster, Error, TIMEOUT};
use crate::client::admin::requests::LATEST;
use crate::node::{AdminCommand, Command, GroupDescription, MemberDescription, Reply, TopicPartition};

/// A consumer group, from [`Cluster::describe_group`].
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Group {
    /// The id of the broker that coordinates it.
    pub coordinator: i32,
    /// `classic` or `consumer`.
    pub protocol: String,
    /// For example `Stable`, `Empty`, `PreparingRebalance` or `Reconciling`.
    pub state: String,
    /// Each with its client id and assignment.
    pub members: Vec<MemberDescription>,
    /// Every partition that is assigned to a member or has a committed offset, sorted.
    pub offsets: Vec<GroupOffset>,
    /// The sum of those partitions' lags. `None` while there is no such partition, or one has no committed offset.
    pub lag: Option<i64>,
}

/// The progress of a [`Group`] in one partition.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct GroupOffset {
    pub partition: TopicPartition,
    /// `None` before the first commit.
    pub committed: Option<i64>,
    /// The high watermark.
    pub end_offset: i64,
    /// `end_offset` minus `committed`. Transaction markers count, as in Kafka.
    pub lag: Option<i64>,
}

impl Cluster {
    /// A group of either protocol, with its members and lag. Fails with `GroupIdNotFoundException` until a consumer has
    /// joined it or committed for it.
    pub fn describe_group(&self, group: &str) -> Result<Group, Error> {
        let mut admin = self.connect_admin(format!("describe group {group:?}"))?;
        let describe = AdminCommand::DescribeGroup { group: group.to_owned() };
        let GroupDescription { coordinator, protocol, state, members, .. } =
            call!(admin, Command::Admin(describe), Reply::Group(description) => description);
        let list = AdminCommand::ListGroupOffsets { group: group.to_owned(), require_stable: false };
        let commits = call!(admin, Command::Admin(list), Reply::Offsets(offsets) => offsets);

        let assigned = members.iter().flat_map(|member| &member.assignment);
        let mut partitions: BTreeMap<_, _> = assigned.map(|partition| (partition.clone(), None)).collect();
        partitions.extend(commits.into_iter().map(|(partition, offset)| (partition, (offset >= 0).then_some(offset))));
        let mut offsets = Vec::new();
        for (partition, committed) in partitions {
            let list = AdminCommand::ListOffset { partition: partition.clone(), timestamp: LATEST, of: None };
            let end_offset = call!(admin, Command::Admin(list), Reply::Offset(offset) => offset);
            let lag = committed.map(|committed| end_offset - committed);
            offsets.push(GroupOffset { partition, committed, end_offset, lag });
        }
        let lag = offsets.iter().map(|offset| offset.lag).reduce(|sum, lag| Some(sum?.saturating_add(lag?))).flatten();
        Ok(Group { coordinator, protocol, state, members, offsets, lag })
    }
}
