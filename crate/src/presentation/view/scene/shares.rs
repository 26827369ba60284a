//! The share groups (KIP-932) as the cluster view draws them with a partition: the delivery state of each record, and
//! which member has locked it.

use serde::Serialize;

use crate::lab::simulation::Lab;
use crate::presentation::history::diagram::{real_member_name, us_between};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::state::servers;
use crate::protocol::node::{Instant, RecordState, TopicPartition};

/// A share group's progress in one partition.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ShareView {
    pub group: String,
    pub start_offset: i64,
    /// The group's limit of deliveries, which is unknown while all nodes are down.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) delivery_count_limit: Option<i16>,
    /// The ranges are ascending, and independent of the columns in which the log is drawn. They omit the offsets before
    /// the group's first start offset, and in a long run also the oldest finished ones.
    pub ranges: Vec<ShareRange>,
}

/// Consecutive records in the same state.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ShareRange {
    pub from: i64,
    /// The offset after the last record.
    pub to: i64,
    pub state: RecordState,
    pub delivery_count: i16,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lock: Option<LockView>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct LockView {
    /// The client that holds the lock, by its name on the page. If that is unknown, this is its member id.
    pub holder: String,
    /// When the lock expires, in microseconds since t = 0.
    pub until_us: i64,
}

/// The progress of each share group that has fetched from a partition.
pub(super) fn of_partition(observer: &Observer<'_>, name: &TopicPartition, high_watermark: i64) -> Vec<ShareView> {
    let lab = observer.snapshot.lab;
    let lock_view = |(member_id, expires_at): (String, Instant)| LockView {
        holder: client_name(observer, &member_id).cloned().unwrap_or(member_id),
        until_us: us_between(lab.begun().unwrap_or_default(), expires_at),
    };

    let mut views = Vec::new();
    let share_partitions = observer.history.shares.partitions.iter();
    for share in share_partitions.filter(|share| share.partition == *name) {
        let states = share.states(high_watermark).into_iter();
        let ranges = states.map(|(offsets, delivery)| ShareRange {
            from: offsets.start,
            to: offsets.end,
            state: delivery.state,
            delivery_count: delivery.delivery_count,
            lock: delivery.lock.map(lock_view),
        });

        views.push(ShareView {
            delivery_count_limit: delivery_count_limit(lab, &share.group),
            group: share.group.clone(),
            start_offset: share.start_offset,
            ranges: ranges.collect(),
        });
    }
    views
}

/// The name under which the page shows a member, which is an external Kafka client or a simulated one.
fn client_name<'a>(observer: &Observer<'a>, member_id: &str) -> Option<&'a String> {
    if let Some(name) = real_member_name(observer.snapshot.lab, member_id) {
        return Some(name);
    }

    let process = observer.history.shares.process_of(member_id)?;
    let lanes = &observer.snapshot.diagram.lanes;
    Some(&lanes.iter().find(|lane| lane.process == process)?.name)
}

/// A group's limit of deliveries, as the first node that has metadata knows it.
fn delivery_count_limit(lab: &Lab, group: &str) -> Option<i16> {
    servers(lab).find_map(|(_, server)| {
        let configs = server.metadata()?.group_configs(group, server.config());
        Some(configs.share().delivery_count_limit)
    })
}

/// The first offsets of the ranges that a shortened log should show: locks first, then the newest failed deliveries.
pub(super) fn notable_offsets(shares: &[ShareView]) -> impl Iterator<Item = i64> {
    let ranges = || shares.iter().flat_map(|share| &share.ranges);
    let locked = ranges().filter(|range| range.lock.is_some());
    let failed = ranges()
        .rev()
        .filter(|range| range.delivery_count > 1 || range.state == RecordState::Archived);
    locked.chain(failed).map(|range| range.from)
}
