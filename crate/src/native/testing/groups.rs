//! A group's members and lag, as `kafka-consumer-groups.sh` and `kafka-share-groups.sh` describe them.

use std::collections::BTreeMap;

use super::clients::call;
use super::{Cluster, Error, TIMEOUT};
use crate::kafka::client::admin::requests::LATEST;
use crate::protocol::node::{
    AdminCommand, Command, GroupDescription, MemberDescription, OffsetSource, Reply, TopicPartition,
};

/// A consumer group or share group, from [`Cluster::describe_group`].
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Group {
    /// The id of the broker that coordinates it.
    pub coordinator: i32,
    /// `classic`, `consumer` or `share`.
    pub protocol: String,
    /// The group's state, such as `Stable`, `Empty`, `PreparingRebalance` or `Reconciling`.
    pub state: String,
    /// The members, each with its client id and assignment.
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
    /// The committed offset, or `None` before the first commit. For a share group, it is the stored start offset, which
    /// trails as in Kafka.
    pub committed: Option<i64>,
    /// The high watermark.
    pub end_offset: i64,
    /// `end_offset` minus `committed`, and minus the later records that a share group has finished. Transaction markers
    /// count, as in Kafka.
    pub lag: Option<i64>,
}

impl Cluster {
    /// A group of any protocol, with its members and lag. Fails with `GroupIdNotFoundException` until a consumer has
    /// joined it or committed for it.
    pub fn describe_group(&self, group: &str) -> Result<Group, Error> {
        let mut admin = self.connect_admin(format!("describe group {group:?}"))?;
        let describe = AdminCommand::DescribeGroup { group: group.to_owned() };
        let description = call!(admin, Command::Admin(describe), Reply::Group(description) => description);
        let stored = description.offsets(group, |list| {
            Ok(call!(admin, Command::Admin(list), Reply::CommittedOffsets(offsets) => offsets))
        })?;
        let GroupDescription { coordinator, protocol, state, members, .. } = description;

        let assigned = members.iter().flat_map(|member| &member.assignment);
        // Each partition has its committed offset, and its lag if the broker reports it.
        let mut partitions: BTreeMap<_, _> = assigned.map(|partition| (partition.clone(), (None, None))).collect();
        // A negative offset or lag means that there is none.
        for (partition, offset, lag) in stored {
            partitions.insert(partition, ((offset >= 0).then_some(offset), lag.filter(|lag| *lag >= 0)));
        }

        let mut offsets = Vec::new();
        for (partition, (committed, reported_lag)) in partitions {
            let list = AdminCommand::list_offset(partition.clone(), LATEST, OffsetSource::Leader);
            let end_offset = call!(admin, Command::Admin(list), Reply::ListedOffset(found) => found.offset);
            let lag = reported_lag.or(committed.map(|committed| end_offset - committed));
            offsets.push(GroupOffset { partition, committed, end_offset, lag });
        }

        let lag = if offsets.is_empty() {
            None
        } else {
            offsets
                .iter()
                .try_fold(0, |sum: i64, offset| Some(sum.saturating_add(offset.lag?)))
        };
        Ok(Group { coordinator, protocol, state, members, offsets, lag })
    }
}
