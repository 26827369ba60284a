//! Log lines for the server's notes. A [`Note`] is an effect by which the core reports what has happened in it.

use std::collections::HashMap;

use tracing::{debug, error, info, trace, warn};

use super::{CONTROLLER, GROUP, REPLICATION, SERVER, STORAGE, TRANSACTION};
use crate::kafka::broker::{LoadReport, cleanup_suspended_warning};
use crate::kafka::metadata::{MetadataImage, NO_LEADER};
use crate::protocol::node::{
    AcknowledgeType, GroupState, Note, RecordState, RemovalReason, ShareTransition, TopicPartition, TransitionCause,
};

/// Logs at info, or at debug if the condition does not hold.
macro_rules! info_if {
    ($condition:expr, $($event:tt)+) => {
        if $condition { info!($($event)+) } else { debug!($($event)+) }
    };
}

/// Whether a topic is internal. Changes to such a topic are logged only at debug, because its fifty partitions change
/// together and would hide the lines about the user's topics.
pub(super) fn is_internal(topic: &str) -> bool {
    matches!(topic, "__consumer_offsets" | "__transaction_state" | "__share_group_state")
}

pub(super) fn name(partition: &TopicPartition) -> String {
    format!("{}-{}", partition.topic, partition.partition)
}

#[derive(Debug)]
pub(super) struct NoteLog {
    node_id: i32,
    pub is_shutting_down: bool,
    /// The ISR of each partition that this node leads.
    led: HashMap<TopicPartition, Vec<i32>>,
    /// The size of `led` at which deleted topics are next removed from it.
    prune_at: usize,
}

impl NoteLog {
    pub(crate) fn new(node_id: i32) -> NoteLog {
        NoteLog { node_id, is_shutting_down: false, led: HashMap::new(), prune_at: 0 }
    }

    /// Removes deleted topics from `led`. To keep the cost low, this is done only when the map has doubled in size.
    pub(crate) fn forget_deleted_topics(&mut self, image: &MetadataImage) {
        if self.led.len() > self.prune_at {
            self.led
                .retain(|partition, _| image.topic(&partition.topic).is_some());
            self.prune_at = 2 * self.led.len();
        }
    }

    pub(crate) fn log(&mut self, note: &Note) {
        match note {
            Note::QuorumLeader { leader: Some(leader), epoch } => {
                info!(target: CONTROLLER, leader, epoch, "Active controller elected");
            }
            Note::QuorumLeader { leader: None, epoch } => {
                info!(target: CONTROLLER, epoch, "Waiting for a controller election");
            }
            Note::TopicCreated { topic, partitions } => info!(target: REPLICATION, topic, partitions, "Topic created"),
            Note::PartitionChanged { partition, leader, leader_epoch, partition_epoch, in_sync_replicas, .. } => {
                let is_new = *partition_epoch == 0;
                self.partition_changed(partition, *leader, *leader_epoch, is_new, in_sync_replicas);
            }
            Note::BecameFollower { partition, leader, leader_epoch } if *leader != NO_LEADER => info_if!(
                *leader_epoch > 0 && !is_internal(&partition.topic),
                target: REPLICATION, partition = name(partition), leader, leader_epoch, "Became follower"
            ),
            Note::Truncated { partition, from, log_end } => info!(
                target: REPLICATION, partition = name(partition), from, to = log_end,
                "Truncated the log to match the leader"
            ),
            Note::LogLoaded { partition, log_end, truncated: bytes @ 1.., .. } => warn!(
                target: STORAGE, partition = name(partition), log_end, bytes,
                "Truncated an incomplete or corrupt tail during log recovery"
            ),
            Note::LogLoaded { partition, log_start, log_end, .. } => {
                debug!(target: STORAGE, partition = name(partition), log_start, log_end, "Loaded a log");
            }
            Note::SegmentRolled { partition, base_offset } => {
                debug!(target: STORAGE, partition = name(partition), base_offset, "Rolled a new segment");
            }
            Note::LogStart { partition, offset } => {
                debug!(target: STORAGE, partition = name(partition), offset, "Log start offset advanced");
            }
            Note::SegmentsDeleted { partition, reason, base_offsets, bytes } => info!(
                target: STORAGE, partition = name(partition), ?reason, ?base_offsets, bytes, "Deleted segments"
            ),
            Note::LogCleaned { partition, records_before, records_after, bytes_before, bytes_after, .. } => info_if!(
                !is_internal(&partition.topic),
                target: STORAGE, partition = name(partition), records_before, records_after, bytes_before, bytes_after,
                "Compacted a log"
            ),
            Note::CleaningFailed { partition, error } => error!(
                target: STORAGE, partition = name(partition), error, "Cannot compact a log; skipping it until a restart"
            ),
            Note::CleanupSuspended { topic } => warn!(target: STORAGE, "{}", cleanup_suspended_warning(topic)),
            Note::LogDirFailed { log_dir, error } => error!(target: STORAGE, log_dir, error, "Log directory failed"),
            Note::LogNameTaken { directory } => error!(
                target: STORAGE, directory,
                "The partition is offline: this file system ignores case, and the directory exists in another spelling. \
                 Delete the topic and choose another name"
            ),
            Note::StrayLog { directory } => {
                warn!(target: STORAGE, directory, "Renamed a stray log that is not assigned to this broker");
            }
            Note::GroupStateChanged { group, state, generation } => match state {
                GroupState::PreparingRebalance | GroupState::Assigning => {
                    info!(target: GROUP, group, generation, "Rebalance started");
                }
                GroupState::Stable => info!(target: GROUP, group, generation, "Group is stable"),
                GroupState::Empty => info!(target: GROUP, group, generation, "Group is empty"),
                _ => debug!(target: GROUP, group, generation, %state, "Group state changed"),
            },
            Note::MemberJoined { group, member_id, client_id } => {
                info!(target: GROUP, group, member_id, client_id, "Member joined");
            }
            Note::MemberRemoved { group, member_id, reason } => {
                info!(target: GROUP, group, member_id, reason = removal_reason(*reason), "Member removed");
            }
            Note::MemberAssigned { group, member_id, generation, partitions } => debug!(
                target: GROUP, group, member_id, generation,
                partitions = partitions.iter().map(name).collect::<Vec<_>>().join(","), "Assignment changed"
            ),
            // The group coordinator reports an altered start offset with this note too, and with leader epoch −1.
            Note::SharePartitionLoaded { group, partition, leader_epoch: ..0, start_offset } => {
                info!(target: GROUP, group, partition = name(partition), start_offset, "Share group offset altered");
            }
            Note::SharePartitionLoaded { group, partition, leader_epoch, start_offset } => info!(
                target: GROUP, group, partition = name(partition), leader_epoch, start_offset, "Loaded a share partition"
            ),
            Note::ShareTransition(change) => log_share_transition(change),
            Note::ShareStartOffset { group, partition, offset } => {
                debug!(target: GROUP, group, partition = name(partition), offset, "Start offset advanced");
            }
            Note::TransactionStateChanged { transactional_id, state, producer_id, producer_epoch } => debug!(
                target: TRANSACTION, transactional_id, state, producer_id, producer_epoch, "Transaction state changed"
            ),
            Note::TransactionTimedOut { transactional_id, timeout_ms } => {
                warn!(target: TRANSACTION, transactional_id, timeout_ms, "Aborting a transaction that timed out");
            }
            Note::InternalTopicNotCreated { topic, error, replication_factor_key } => {
                let advice = replication_factor_key
                    .as_ref()
                    .map(|key| format!(". Start more brokers, or lower {key}"));
                let advice = advice.unwrap_or_default();
                error!(target: SERVER, topic, error, "No coordinator is available: cannot create its topic{advice}");
            }
            Note::CoordinatorLoadFailed { partition, error } => {
                error!(target: SERVER, partition = name(partition), error, "Cannot load a coordinator");
            }
            _ => trace!(target: SERVER, ?note),
        }
    }

    /// Logs an election or an ISR change. Only the partition's leader does, so that a cluster logs each change once. If
    /// the partition is left without a leader, its previous leader logs that.
    fn partition_changed(
        &mut self,
        partition: &TopicPartition,
        leader: i32,
        leader_epoch: i32,
        is_new: bool,
        isr: &[i32],
    ) {
        let is_notable = !is_new && !is_internal(&partition.topic);
        if leader != self.node_id {
            let was_leader = self.led.remove(partition).is_some();
            if was_leader && leader == NO_LEADER && !self.is_shutting_down {
                warn!(target: REPLICATION, partition = name(partition), leader_epoch, "Partition has no leader");
            }
            return;
        }

        // A new partition may have the name of a deleted one, whose ISR is still stored.
        let stored_isr = self.led.insert(partition.clone(), isr.to_vec());
        let previous_isr = if is_new { None } else { stored_isr };
        match previous_isr {
            None => {
                info_if!(is_notable, target: REPLICATION, partition = name(partition), leader_epoch, ?isr, "Became leader")
            }
            Some(from) if from != isr => {
                let change = if from.iter().all(|replica| isr.contains(replica)) { "expanded" } else { "shrank" };
                info_if!(is_notable, target: REPLICATION, partition = name(partition), ?from, to = ?isr, "ISR {change}");
            }
            Some(_) => {}
        }
    }
}

pub(super) fn log_load_report(report: &LoadReport) {
    if report.recovered_logs > 0 {
        info!(target: STORAGE, logs = report.recovered_logs, "Recovered logs after an unclean shutdown");
    }
    for tail in &report.dropped_tails {
        warn!(
            target: STORAGE, partition = tail.partition.as_str(), segment = format!("{:020}.log", tail.segment),
            position = tail.position, bytes = tail.bytes, log_end = tail.log_end,
            dropped_offsets = tail.previous_log_end.map(|end| format!("{}-{}", tail.log_end, end - 1)),
            "Dropped an incomplete or corrupt tail after a clean shutdown. The next append overwrites it"
        );
    }
}

pub(super) fn log_ignored_directories(report: &LoadReport) {
    for directory in &report.ignored_directories {
        warn!(
            target: STORAGE, directory,
            "Ignoring a directory in log.dirs that is not a partition of this broker. Apache Kafka would refuse to start, \
             or rename it"
        );
    }
}

/// Expired locks and the delivery limit are logged at info, because no client is told of them.
fn log_share_transition(change: &ShareTransition) {
    use TransitionCause::{Acknowledged, Fetched, Gap, Loaded, LockExpired, SessionClosed};
    let ShareTransition { group, partition, first_offset, last_offset, delivery_count, member_id, .. } = change;
    let is_archived = change.state == RecordState::Archived;
    let (is_notable, message) = match change.cause {
        LockExpired | SessionClosed | Acknowledged(AcknowledgeType::Release) if is_archived => {
            (true, "Archived records at their delivery limit")
        }
        LockExpired => (true, "Acquisition lock expired"),
        SessionClosed => (false, "Released the records of a closed share session"),
        Acknowledged(AcknowledgeType::Accept) => (false, "Records accepted"),
        Acknowledged(AcknowledgeType::Release) => (false, "Records released"),
        Acknowledged(AcknowledgeType::Reject) => (false, "Records rejected"),
        Acknowledged(AcknowledgeType::Renew) => (false, "Acquisition lock renewed"),
        Fetched => (false, "Records acquired"),
        Gap => (false, "Archived offsets without records to deliver"),
        Loaded => (false, "Loaded the state of records"),
    };
    info_if!(
        is_notable, target: GROUP, group, partition = name(partition), first_offset, last_offset,
        state = ?change.state, delivery_count, member_id, "{message}"
    );
}

fn removal_reason(reason: RemovalReason) -> &'static str {
    match reason {
        RemovalReason::Left => "left the group",
        RemovalReason::SessionTimeout => "session timeout",
        RemovalReason::RebalanceTimeout => "rebalance timeout",
        RemovalReason::Replaced => "replaced by a member with the same group.instance.id",
        RemovalReason::GroupFull => "the group is full",
    }
}
