//! Reads the logs from the replicas' disks, and tells for each sent record whether it is in its log, deleted or lost.
//!
//! The replicas of a partition can differ, so records are judged by one of them, the *reference log*, which is usually
//! the leader's. In a long run, whose history has evicted its old sends, only the end of each log is read.
//!
//! | file | contents |
//! |---|---|
//! | `metadata` | a partition's leader, ISR and replicas |
//! | `partition` | the logs of a partition's replicas, and which one is the reference |
//! | `replica`, `entries`, `records` | one replica's batches, an entry for each of its offsets, and decoded records |
//! | `anomalies` | which records are duplicated, reordered or diverged |
//! | `totals` | how many records are in the logs, deleted, lost or duplicated |

mod anomalies;
mod entries;
mod metadata;
mod partition;
mod records;
mod replica;
mod totals;

pub(crate) use entries::LogEntry;
pub(crate) use metadata::CommittedPartition;
pub(crate) use partition::PartitionLogs;
pub(crate) use records::{DecodedRecord, decode, visit_records};
pub(crate) use replica::ReplicaLog;

use self::partition::CopyState;
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::Lab;
use crate::presentation::history::accumulated::{History, SendState, TrackedSend, is_user_topic};
use crate::protocol::node::TopicPartition;

/// The logs of every partition of every topic that is not internal.
pub(crate) struct Logs<'a> {
    history: &'a History,
    pub partitions: BTreeMap<TopicPartition, PartitionLogs>,
    /// The presence of each send in `history.sends.retained()`, at the same index.
    presence_by_index: Vec<Presence>,
    /// How many records of those sends are duplicates.
    duplicate_count: usize,
}

/// What has become of a sent record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Presence {
    /// The record is not in the log, but is not lost either, because it is unacknowledged or still in the network.
    Absent,
    /// The record is in the log, and its first copy has this offset.
    InLog(i64),
    /// The record was removed by retention or compaction, or with its topic.
    Deleted,
    /// The record was acknowledged, and is not in the log.
    Lost,
}

impl<'a> Logs<'a> {
    /// Reads all logs. `inspected` is an offset that the user looks at. That partition's log is read from there even in
    /// a long run.
    pub(crate) fn read(lab: &Lab, history: &'a History, inspected: Option<&(TopicPartition, i64)>) -> Logs<'a> {
        let read = |partition: &TopicPartition| {
            let inspected_offset = inspected
                .filter(|(inspected_partition, _)| inspected_partition == partition)
                .map(|(_, offset)| *offset);
            Some((partition.clone(), PartitionLogs::read(lab, history, partition, inspected_offset)?))
        };
        let partitions = history.partitions.keys().filter_map(read).collect();
        let mut logs = Logs { history, partitions, presence_by_index: Vec::new(), duplicate_count: 0 };

        let sends = history.sends.retained();
        logs.presence_by_index = sends.iter().map(|send| logs.determine_presence(send)).collect();
        logs.mark_duplicates();
        logs.mark_failed_and_reordered();
        logs
    }

    /// The logs of the partition to which a record was sent, if that partition still exists.
    fn logs_of(&self, send: &TrackedSend) -> Option<&PartitionLogs> {
        if send.is_topic_recreated {
            return None;
        }
        self.partitions.get(send.partition.as_ref()?)
    }

    /// Looks for a send's record in the logs. A retried record can have several copies, one for each append.
    fn determine_presence(&self, send: &TrackedSend) -> Presence {
        let is_expected_in_log = send.state == SendState::Acknowledged && !send.is_request_in_transit;
        let if_not_found = if is_expected_in_log { Presence::Lost } else { Presence::Absent };

        let Some(logs) = self.logs_of(send) else {
            // The record was appended, but its partition no longer exists.
            if !send.appends.is_empty() {
                return Presence::Deleted;
            }
            // The logs of internal topics are not read, so their records never count as lost.
            return if is_user_topic(&send.topic) { if_not_found } else { Presence::Absent };
        };

        let first_copy = |state| send.appends.iter().find(|append| logs.copy_state(append) == state);
        if let Some(append) = first_copy(CopyState::InLog) {
            return Presence::InLog(append.offset);
        }
        if first_copy(CopyState::Deleted).is_some() {
            return Presence::Deleted;
        }

        // While an election is pending, any replica may become the leader, so a copy in any replica counts.
        if logs.is_election_pending
            && let Some(append) = send.appends.iter().find(|append| logs.is_in_any_replica(append))
        {
            return Presence::InLog(append.offset);
        }
        if_not_found
    }

    /// The entries that were read of all reference logs, by partition and offset.
    pub(crate) fn entries(&self) -> impl Iterator<Item = &LogEntry> {
        self.partitions.values().flat_map(|logs| &logs.entries)
    }

    /// Whether and where a send's record is in its log. Returns `None` if the history has evicted the send.
    pub(crate) fn presence(&self, send_id: usize) -> Option<Presence> {
        self.presence_by_index
            .get(self.history.sends.index_of(send_id)?)
            .copied()
    }

    pub(crate) fn is_lost(&self, send_id: usize) -> bool {
        self.presence(send_id) == Some(Presence::Lost)
    }

    pub(crate) fn is_in_log(&self, send_id: usize) -> bool {
        matches!(self.presence(send_id), Some(Presence::InLog(_)))
    }
}
