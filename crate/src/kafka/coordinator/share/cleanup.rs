//! Bounds the size of `__share_group_state`. Records before the oldest snapshot in use are deleted, and idle share
//! partitions get a new snapshot so that they do not prevent that.

use super::record::{ShareRecord, ShareValue};
use super::shard::StoredState;
use super::{Context, SharePartitionKey, ShareShard};
use crate::protocol::config::{BrokerKey, broker_key};
use crate::protocol::node::Duration;
use crate::protocol::wire::Uuid;

const PRUNE_INTERVAL: BrokerKey<Duration> = broker_key!("share.coordinator.state.topic.prune.interval.ms" as Duration);
const COLD_INTERVAL: BrokerKey<Duration> =
    broker_key!("share.coordinator.cold.partition.snapshot.interval.ms" as Duration);

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Task {
    Prune,
    SnapshotColdPartitions,
    DeleteRecordsBefore(i64),
}

impl ShareShard {
    pub(super) fn start_cleanup(&mut self, cx: &mut Context<'_>) {
        let topics = self.partitions.keys().map(|key| key.topic_id);
        self.watched_topics
            .extend(topics.filter(|id| cx.image.topic_by_id(*id).is_some()));
        cx.schedule(Task::Prune, cx.config.get(PRUNE_INTERVAL));
        cx.schedule(Task::SnapshotColdPartitions, cx.config.get(COLD_INTERVAL));
    }

    pub(super) fn clean_up(&mut self, cx: &mut Context<'_>, task: Task) {
        match task {
            Task::Prune => {
                self.prune(cx);
                cx.schedule(task, cx.config.get(PRUNE_INTERVAL));
            }
            Task::SnapshotColdPartitions => {
                self.snapshot_cold_partitions(cx);
                cx.schedule(task, cx.config.get(COLD_INTERVAL));
            }
            Task::DeleteRecordsBefore(offset) => cx.delete_records_before(offset),
        }
    }

    /// Deletes the records that precede every share partition's latest snapshot. If the shard has no share partitions,
    /// deletes the records before its last tombstone.
    fn prune(&mut self, cx: &mut Context<'_>) {
        // Watching all topics again finds those that were deleted while the shard was not loaded, or could not append.
        self.watched_topics
            .extend(self.partitions.keys().map(|key| key.topic_id));
        self.delete_state_of_deleted_topics(cx);

        let oldest_snapshot = self.partitions.values().map(|stored| stored.snapshot_offset).min();
        // A record is redundant only once the snapshot that replaces it is committed.
        cx.after_commit(Task::DeleteRecordsBefore(oldest_snapshot.unwrap_or(self.last_tombstone_offset)));
    }

    fn snapshot_cold_partitions(&mut self, cx: &mut Context<'_>) {
        // A snapshot of a cold partition, one without recent writes, keeps its creation time and gets a new write time.
        // If every partition's last snapshot is of that kind, nothing has changed since the last run.
        let has_cold_snapshot =
            |stored: &StoredState| stored.current.create_timestamp != stored.current.write_timestamp;
        if self.partitions.values().all(has_cold_snapshot) {
            return;
        }

        let now_ms = cx.now.wall_ms;
        let cold_until_ms = now_ms.saturating_sub_unsigned(cx.config.get(COLD_INTERVAL).as_ms());
        self.append_for_each(cx, &|_, stored| {
            (stored.current.write_timestamp <= cold_until_ms)
                .then(|| ShareValue::Snapshot(stored.next_snapshot(now_ms)))
        });
    }

    pub(super) fn delete_state_of_deleted_topics(&mut self, cx: &mut Context<'_>) {
        let exists = |id: &Uuid| cx.image.topic_by_id(*id).is_some();
        let deleted: Vec<Uuid> = self.watched_topics.iter().copied().filter(|id| !exists(id)).collect();
        self.watched_topics.retain(exists);
        if !deleted.is_empty() {
            self.append_for_each(cx, &|key, _| {
                let is_deleted = deleted.binary_search(&key.topic_id).is_ok();
                is_deleted.then_some(ShareValue::Tombstone)
            });
        }
    }

    /// Appends the value that `value_of` returns for each partition. Each record is a batch of its own, so that their
    /// total size is not limited.
    fn append_for_each(
        &mut self,
        cx: &mut Context<'_>,
        value_of: &dyn Fn(&SharePartitionKey, &StoredState) -> Option<ShareValue>,
    ) {
        let mut records = Vec::new();
        for (key, stored) in &self.partitions {
            if let Some(value) = value_of(key, stored) {
                records.push(ShareRecord { key: key.clone(), value });
            }
        }

        for record in records {
            // What cannot be appended now is found again by the next run.
            let _ = cx.append(self, vec![record]);
        }
    }
}
