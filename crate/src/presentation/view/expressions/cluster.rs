//! The expression functions that read the cluster: the KRaft quorum (`controller()`), a partition's metadata
//! (`isr(t-0)`), and a replica's log (`log_values(t-0)`).
//!
//! Where replicas can differ, a function reads the partition's `reference_replica`, which is usually the leader.

use super::{list, number, text_or_null};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::observer::logs::{CommittedPartition, ReplicaLog};
use crate::protocol::node::TopicPartition;
use crate::protocol::record::Batch;
use crate::simulator::experiment::Role;
use crate::simulator::script::ClusterField;
use crate::simulator::script::expression::{LogObservation, Value};

pub(super) fn quorum_value(observer: &Observer<'_>, field: ClusterField) -> Option<Value> {
    let nodes = &observer.snapshot.lab.experiment().cluster.nodes;
    let voters = nodes.iter().filter(|node| node.roles.contains(&Role::Controller));
    let non_voters = nodes.iter().filter(|node| !node.roles.contains(&Role::Controller));
    match field {
        ClusterField::Controller => number(observer.active_controller().unwrap_or(-1)),
        ClusterField::ControllerEpoch => number(observer.history.quorum_epoch),
        ClusterField::Voters => list(voters.map(|node| node.id)),
        ClusterField::Observers => list(non_voters.map(|node| node.id).filter(|node| observer.is_up(*node))),
        _ => None,
    }
}

pub(super) fn restart_count(observer: &Observer<'_>, node: i32) -> Option<Value> {
    let lab = observer.snapshot.lab;
    let start_count = lab.world().runs(*lab.servers().get(&node)?).len();
    number(start_count.saturating_sub(1))
}

pub(super) fn partition_value(
    observer: &Observer<'_>,
    field: ClusterField,
    partition: &TopicPartition,
) -> Option<Value> {
    let metadata = || CommittedPartition::read(observer.snapshot.lab, observer.history, partition);
    let log = || observer.logs().partitions.get(partition);
    match field {
        ClusterField::Leader => number(metadata()?.leadership.leader.unwrap_or(-1)),
        ClusterField::LeaderEpoch => number(metadata()?.leadership.leader_epoch),
        ClusterField::Replicas => list(metadata()?.replicas),
        ClusterField::Isr => list(metadata()?.leadership.isr),
        ClusterField::Elr => list(metadata()?.leadership.elr),
        ClusterField::LastKnownElr => list(metadata()?.last_known_elr),
        ClusterField::Earliest => number(log()?.reference_replica().start),
        ClusterField::Latest => number(log()?.reference_replica().high_watermark),
        ClusterField::LogStart => list(log()?.replicas.iter().map(|replica| replica.start)),
        ClusterField::LogEnd => list(log()?.replicas.iter().map(|replica| replica.end)),
        ClusterField::HighWatermark => list(log()?.replicas.iter().map(|replica| replica.high_watermark)),
        ClusterField::Epochs => Some(Value::Texts(log()?.replicas.iter().map(epoch_starts).collect())),
        _ => None,
    }
}

/// A value of the log on `node`, or of the reference replica's log if the call names no node.
pub(super) fn log_value(
    observer: &Observer<'_>,
    wanted: LogObservation,
    partition: &TopicPartition,
    node: Option<i32>,
) -> Option<Value> {
    let logs = observer.logs().partitions.get(partition)?;
    let log = match node {
        Some(node) => logs.replicas.iter().find(|replica| replica.node == node)?,
        None => logs.reference_replica(),
    };

    match wanted {
        LogObservation::Start => number(log.start),
        LogObservation::End => number(log.end),
        LogObservation::HighWatermark => number(log.high_watermark),
        // The other values need the whole log, but in a long run only its end is read.
        _ if log.read_from > log.start => None,
        LogObservation::LastStableOffset => number(log.last_stable_offset()),
        LogObservation::Bytes => number(log.batches.iter().map(Batch::size_in_bytes).sum::<u64>()),
        LogObservation::BatchCount => number(log.batches.len()),
        LogObservation::Values => Some(Value::Texts(log.records().map(|record| text_or_null(&record.value)).collect())),
        LogObservation::Keys => Some(Value::Texts(log.records().map(|record| text_or_null(&record.key)).collect())),
    }
}

/// Each leader epoch of a log with its first offset, as in `0@0 1@5`.
fn epoch_starts(log: &ReplicaLog) -> String {
    let batches_by_epoch = log
        .batches
        .chunk_by(|a, b| a.partition_leader_epoch() == b.partition_leader_epoch());
    let first_batches = batches_by_epoch.filter_map(|batches| batches.first());
    first_batches
        .map(|batch| format!("{}@{}", batch.partition_leader_epoch(), batch.base_offset()))
        .collect::<Vec<_>>()
        .join(" ")
}
