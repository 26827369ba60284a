//! Writes on a leader: appends, record deletion, and whether the followers have caught up with them.

use bytes::Bytes;

use crate::kafka::log::{AppendError, Appended};
use crate::kafka::metadata::MetadataImage;
use crate::kafka::network::Context;
use crate::protocol::node::{EventId, Instant, Note, Rule};
use crate::protocol::record::Batch;
use crate::protocol::wire::ErrorCode;

use super::partition::{Partition, PartitionKey};
use super::transactions::{TxnMarker, VerificationGuard};
use super::{ReplicaEvent, ReplicaManager};

/// Who appends to a leader's log. A follower appends what it fetches in [`super::follow`].
#[derive(Debug, Clone, Copy)]
pub(crate) enum AppendOrigin {
    Client {
        acks: i16,
        /// The guard from [`ReplicaManager::start_verification`], once the coordinator has confirmed the transaction.
        guard: Option<VerificationGuard>,
    },
    /// A coordinator of this broker. It needs `min.insync.replicas`, like acks=all.
    Coordinator,
    /// See [`ReplicaManager::append_marker`].
    Marker(TxnMarker),
}

/// Why a batch was not appended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum AppendFailure {
    /// This broker is not the leader, or the log is offline.
    Unavailable(ErrorCode),
    NotEnoughReplicas,
    /// The producer or its coordinator is fenced, or the transaction was not verified.
    Transaction(ErrorCode),
    Log(AppendError),
    /// See [`crate::protocol::disk::Disk::reason_to_reject_records`].
    NoRoom(String),
}

impl AppendFailure {
    pub(crate) fn error_code(&self) -> ErrorCode {
        match self {
            AppendFailure::Unavailable(error) | AppendFailure::Transaction(error) => *error,
            AppendFailure::NotEnoughReplicas => ErrorCode::NOT_ENOUGH_REPLICAS,
            // Unlike KAFKA_STORAGE_ERROR, this error is not retriable, so the producer reports the message at once.
            AppendFailure::NoRoom(_) => ErrorCode::POLICY_VIOLATION,
            AppendFailure::Log(error) => ErrorCode(error.error_code()),
        }
    }
}

impl ReplicaManager {
    /// Appends a batch with base offset 0 to a partition that this broker leads.
    pub(crate) fn append(
        &mut self,
        cx: &mut Context<'_>,
        image: &MetadataImage,
        key: PartitionKey,
        origin: AppendOrigin,
        batch: &Batch<Bytes>,
    ) -> Result<Appended, AppendFailure> {
        let partition = self.led_partition(key).map_err(AppendFailure::Unavailable)?;
        let needs_min_isr = !matches!(origin, AppendOrigin::Client { acks: 0 | 1, .. });
        if needs_min_isr && !partition.has_enough_replicas() && self.config.rules.holds(Rule::ProduceNeedsMinIsr) {
            return Err(AppendFailure::NotEnoughReplicas);
        }

        let log_origin = self
            .check_transaction(image, partition, origin, batch)
            .map_err(AppendFailure::Transaction)?;

        if matches!(origin, AppendOrigin::Client { .. }) && cx.disk.reason_to_reject_records().is_some() {
            // The disk is full. Removing all deleted files now, without waiting for their delay, may free enough space.
            self.logs.delete_due_by(cx, Instant(u64::MAX));
            if let Some(reason) = cx.disk.reason_to_reject_records() {
                return Err(AppendFailure::NoRoom(reason));
            }
        }

        let Some(partition) = self.partitions.get_mut(&key) else {
            return Err(AppendFailure::Unavailable(self.missing_log_error(key)));
        };
        let leader_epoch = partition.leader_epoch();
        let now_ms = cx.wall_ms();
        let appended = partition
            .log
            .append_from(cx.disk, log_origin, batch, leader_epoch, now_ms)
            .map_err(|error| {
                if let AppendError::Storage(error) = &error {
                    self.logs.dirs.failed(error.clone());
                }
                AppendFailure::Log(error)
            })?;

        note_append(cx, partition, &appended);
        if !appended.duplicate {
            partition.end_verification(batch);
            if let AppendOrigin::Marker(TxnMarker { producer_id, commit, .. }) = origin {
                let end_offset = appended.last_offset + 1;
                self.events
                    .push_back(ReplicaEvent::MarkerAppended { key, producer_id, commit, end_offset });
            }
            self.flush_if_due(cx, key, appended.first_offset);
            self.update_high_watermark(cx, image, key);
            self.purgatory.touch(key);
        }

        // The log rolls before it looks for a duplicate, so even a discarded batch can have started a new segment.
        if !appended.duplicate || appended.rolled.is_some() {
            self.schedule_storage_tasks(cx, key);
        }
        if let Some(base_offset) = appended.rolled {
            self.flush_up_to(cx, key, base_offset);
        }
        Ok(appended)
    }

    /// The size of the largest batch that a coordinator can append now, or the error that any append would get.
    pub(crate) fn append_limit(&self, key: PartitionKey) -> Result<usize, ErrorCode> {
        let partition = self.led_partition(key)?;
        if !partition.has_enough_replicas() {
            return Err(ErrorCode::NOT_ENOUGH_REPLICAS);
        }
        let config = partition.log.config();
        Ok(usize::try_from(config.max_message_bytes.min(config.segment_bytes)).unwrap_or(usize::MAX))
    }

    /// The result of an acks=all append that ended at `end_offset`, or `None` while it is still being replicated.
    /// The fetches that completed it are added to `causes`.
    pub(crate) fn replication_result(
        &self,
        key: PartitionKey,
        end_offset: i64,
        causes: &mut Vec<EventId>,
    ) -> Option<ErrorCode> {
        let partition = match self.awaited_partition(key) {
            Ok(partition) => partition,
            Err(error) => return Some(error),
        };
        if partition.high_watermark() < end_offset {
            return None;
        }
        causes.extend(partition.raised_by());
        // The records stay in the log even if fewer replicas have them than required.
        Some(if partition.had_enough_replicas() {
            ErrorCode::NONE
        } else {
            ErrorCode::NOT_ENOUGH_REPLICAS_AFTER_APPEND
        })
    }

    /// The result of an acks=1 append that ended at `end_offset`, or `None` while it waits for `flush.messages`.
    pub(crate) fn flush_result(&self, key: PartitionKey, end_offset: i64) -> Option<ErrorCode> {
        match self.awaited_partition(key) {
            Err(error) => Some(error),
            Ok(_) if self.awaits_flush(key, end_offset) => None,
            Ok(_) => Some(ErrorCode::NONE),
        }
    }

    /// Advances the log start offset and deletes the segments before it. An earlier offset changes nothing.
    pub(crate) fn delete_records(
        &mut self,
        cx: &mut Context<'_>,
        key: PartitionKey,
        offset: i64,
    ) -> Result<(), ErrorCode> {
        let Some(partition) = self.partitions.get_mut(&key) else { return Err(self.missing_log_error(key)) };
        if offset < 0 || offset > partition.high_watermark() {
            return Err(ErrorCode::OFFSET_OUT_OF_RANGE);
        }

        let moved = partition
            .log
            .increment_log_start_offset(cx.disk, offset)
            .and_then(|moved| {
                partition.delete_segments_before_start(cx)?;
                Ok(moved)
            });
        let moved = moved.map_err(|error| {
            self.logs.dirs.failed(error);
            ErrorCode::KAFKA_STORAGE_ERROR
        })?;

        if moved {
            cx.out.note(Note::LogStart { partition: partition.name(), offset });
            self.purgatory.touch(key);
            self.schedule_storage_tasks(cx, key);
        }
        Ok(())
    }

    /// The lowest log start offset among the live replicas of a partition that this broker leads.
    pub(crate) fn low_watermark(
        &self,
        image: &MetadataImage,
        key: PartitionKey,
        now: Instant,
    ) -> Result<i64, ErrorCode> {
        Ok(self
            .awaited_partition(key)?
            .low_watermark(&self.isr_context(image, now)))
    }
}

fn note_append(cx: &mut Context<'_>, partition: &Partition, appended: &Appended) {
    if appended.duplicate {
        return cx
            .out
            .note(Note::DuplicateBatch { partition: partition.name(), base_offset: appended.first_offset });
    }
    if let Some(base_offset) = appended.rolled {
        cx.out
            .note(Note::SegmentRolled { partition: partition.name(), base_offset });
    }
    cx.out.note(Note::Appended {
        partition: partition.name(),
        base_offset: appended.first_offset,
        last_offset: appended.last_offset,
        leader_epoch: partition.leader_epoch(),
        size: u32::try_from(appended.size).unwrap_or(u32::MAX),
    });
}
