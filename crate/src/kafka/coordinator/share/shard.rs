//! The share partitions of one `__share_group_state` partition (Kafka's `ShareCoordinatorShard`).
//!
//! A change of a share partition is appended as a small update record. After a configured number of updates, the next
//! change is appended as a full snapshot instead, which makes the earlier records redundant.
//!
//! A share partition is a partition as one share group consumes it. Two epochs fence stale writers: the state epoch is
//! the group epoch at which the group coordinator initialized the state, and the leader epoch is that of the partition.

use super::batches::{combine, merge};
use super::cleanup::Task;
use super::record::{ShareRecord, ShareValue};
use super::{Context, NO_COUNT, NO_EPOCH, NO_START_OFFSET, SharePartitionKey, ShareState, StateOperation, StateResult};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::coordinator::{ApiError, RecordPosition, RequestToken, Shard};
use crate::protocol::config::broker_key;
use crate::protocol::wire::messages::share::records::{ShareSnapshotValue, ShareUpdateValue};
use crate::protocol::wire::messages::share::state::WritePartition;
use crate::protocol::wire::{ErrorCode, Uuid};

#[derive(Clone, Default)]
pub(crate) struct ShareShard {
    pub(super) partitions: BTreeMap<SharePartitionKey, StoredState>,
    /// The topics that are checked for deletion after each metadata update. Another topic that is missing from this
    /// broker's metadata may be new rather than deleted.
    pub(super) watched_topics: BTreeSet<Uuid>,
    pub(super) last_tombstone_offset: i64,
    /// How many updates may follow a snapshot. It is 0 while the shard loads.
    updates_per_snapshot: i32,
}

#[derive(Clone, Default)]
pub(super) struct StoredState {
    /// The last snapshot, with the later updates applied.
    pub current: ShareSnapshotValue,
    pub snapshot_offset: i64,
    /// The number of updates that count towards the next snapshot. As in Kafka, only a snapshot at the limit resets it;
    /// an initialization or a snapshot of a cold partition does not.
    update_count: i32,
    /// The highest epochs in any record. They keep fencing after an initialization has reset those in `current`.
    leader_epoch_max: i32,
    state_epoch_max: i32,
}

impl Shard for ShareShard {
    type Request = (SharePartitionKey, StateOperation);
    type Response = StateResult;
    type Record = ShareRecord;
    type Task = Task;
    type Shared = ();

    const BASE_SEQUENCE: i32 = 0;

    fn replay(&mut self, position: RecordPosition, ShareRecord { key, value }: ShareRecord) {
        match value {
            ShareValue::Snapshot(snapshot) => {
                let stored = self.partitions.entry(key).or_default();
                if stored.update_count >= self.updates_per_snapshot {
                    stored.update_count = 0;
                }
                stored.snapshot_offset = position.offset;
                stored.leader_epoch_max = stored.leader_epoch_max.max(snapshot.leader_epoch);
                stored.state_epoch_max = stored.state_epoch_max.max(snapshot.state_epoch);
                stored.current = snapshot;
            }
            // A pruned log can begin with updates whose snapshot is gone. The state that they create here is
            // incomplete, but a later snapshot or tombstone of the same key replaces it.
            ShareValue::Update(update) => {
                let stored = self.partitions.entry(key).or_default();
                stored.update_count = stored.update_count.saturating_add(1);
                stored.leader_epoch_max = stored.leader_epoch_max.max(update.leader_epoch);
                apply_update(&mut stored.current, &update);
            }
            ShareValue::Tombstone => {
                self.partitions.remove(&key);
                self.last_tombstone_offset = position.offset;
            }
        }
    }

    fn on_loaded(&mut self, cx: &mut Context<'_>) {
        self.updates_per_snapshot = cx
            .config
            .get(broker_key!("share.coordinator.snapshot.update.records.per.snapshot" as i32));
        self.start_cleanup(cx);
    }

    fn on_metadata_update(&mut self, cx: &mut Context<'_>) {
        self.delete_state_of_deleted_topics(cx);
    }

    fn handle(&mut self, cx: &mut Context<'_>, token: RequestToken, (key, operation): Self::Request) {
        let stored = self.partitions.get(&key);
        if let Err(error) = check(cx, &key, stored, &operation) {
            return cx.respond(token, Err(error));
        }

        // The response has the state from before this operation's record.
        let state = stored.map(|stored| stored.read(&operation)).unwrap_or_default();
        if matches!(operation, StateOperation::Initialize { .. }) {
            self.watched_topics.insert(key.topic_id);
        }

        let appended = match value_to_append(operation, stored, self.updates_per_snapshot, cx.now.wall_ms) {
            Some(value) => cx.append(self, vec![ShareRecord { key, value }]),
            None => Ok(()),
        };
        match appended {
            Ok(()) => cx.respond(token, Ok(state)),
            Err(error) => cx.fail(token, error),
        }
    }

    fn run(&mut self, cx: &mut Context<'_>, task: Task) {
        self.clean_up(cx, task);
    }
}

/// Validates an operation against the stored state.
fn check(
    cx: &Context<'_>,
    key: &SharePartitionKey,
    stored: Option<&StoredState>,
    operation: &StateOperation,
) -> Result<(), ApiError> {
    use StateOperation::{Initialize, Read, Write};
    let invalid = |message: &str| Err((ErrorCode::INVALID_REQUEST, Some(message.to_owned())));
    let fail = |error: ErrorCode| Err((error, Some(error.message().to_owned())));
    let is_stale = |epoch: i32, max: i32| epoch != NO_EPOCH && epoch < max;
    if key.partition < 0 {
        return invalid("The partition id cannot be a negative number.");
    }

    match (operation, stored) {
        (Read { .. }, None) => return invalid("Read operation on uninitialized share partition not allowed."),
        (Write(_), None) => return invalid("Write operation on uninitialized share partition not allowed."),
        (Read { leader_epoch }, Some(stored)) if *leader_epoch < stored.leader_epoch_max => {
            return fail(ErrorCode::FENCED_LEADER_EPOCH);
        }
        (Write(write), Some(stored)) if is_stale(write.leader_epoch, stored.leader_epoch_max) => {
            return fail(ErrorCode::FENCED_LEADER_EPOCH);
        }
        (Initialize { state_epoch, .. } | Write(WritePartition { state_epoch, .. }), Some(stored))
            if is_stale(*state_epoch, stored.state_epoch_max) =>
        {
            return fail(ErrorCode::FENCED_STATE_EPOCH);
        }
        _ => {}
    }

    if cx.image.partition(key.topic_id, key.partition).is_none() {
        return fail(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION);
    }
    Ok(())
}

/// The value of the record for an operation that has passed [`check`], or `None` if the operation changes nothing.
fn value_to_append(
    operation: StateOperation,
    stored: Option<&StoredState>,
    updates_max: i32,
    now_ms: i64,
) -> Option<ShareValue> {
    match (operation, stored) {
        (StateOperation::Initialize { state_epoch, start_offset }, _) => {
            initial_snapshot(stored, state_epoch, start_offset, now_ms).map(ShareValue::Snapshot)
        }
        // A leader's read also writes: it stores a new leader epoch.
        (StateOperation::Read { leader_epoch }, Some(stored)) => {
            let update = stored.update_for_new_leader(leader_epoch)?;
            Some(stored.update_or_snapshot(update, updates_max, now_ms))
        }
        (StateOperation::Write(write), Some(stored)) => {
            Some(stored.update_or_snapshot(stored.update_for_write(&write), updates_max, now_ms))
        }
        (StateOperation::Delete, Some(_)) => Some(ShareValue::Tombstone),
        (StateOperation::ReadSummary, _) | (StateOperation::Delete, None) => None,
        // `check` has refused these.
        (StateOperation::Read { .. } | StateOperation::Write(_), None) => None,
    }
}

/// The snapshot that initializes a partition, or `None` for a late duplicate of a first initialization. Kafka applies
/// such a duplicate, which discards the group's progress.
fn initial_snapshot(
    stored: Option<&StoredState>,
    state_epoch: i32,
    start_offset: i64,
    now_ms: i64,
) -> Option<ShareSnapshotValue> {
    let old = stored.map(|stored| &stored.current);
    let is_duplicate = start_offset == NO_START_OFFSET
        && old.is_some_and(|old| old.state_epoch == state_epoch && old.start_offset != NO_START_OFFSET);
    if is_duplicate {
        return None;
    }

    Some(ShareSnapshotValue {
        snapshot_epoch: old.map_or(0, |old| old.snapshot_epoch.wrapping_add(1)),
        state_epoch,
        start_offset,
        delivery_complete_count: if start_offset == NO_START_OFFSET { NO_COUNT } else { 0 },
        create_timestamp: now_ms,
        write_timestamp: now_ms,
        ..Default::default()
    })
}

fn apply_update(state: &mut ShareSnapshotValue, update: &ShareUpdateValue) {
    if update.start_offset != NO_START_OFFSET {
        state.start_offset = update.start_offset;
    }
    if update.leader_epoch != NO_EPOCH {
        state.leader_epoch = update.leader_epoch;
    }

    state.delivery_complete_count = update.delivery_complete_count;
    state.state_batches = merge(&state.state_batches, &update.state_batches, state.start_offset);
}

impl StoredState {
    /// What the response to `operation` reports. Only the two kinds of read report any state.
    fn read(&self, operation: &StateOperation) -> ShareState {
        let batches = match operation {
            StateOperation::Read { .. } => self.current.state_batches.clone(),
            StateOperation::ReadSummary => Vec::new(),
            _ => return ShareState::default(),
        };
        let ShareSnapshotValue { state_epoch, leader_epoch, start_offset, delivery_complete_count, .. } = self.current;
        ShareState { state_epoch, leader_epoch, start_offset, delivery_complete_count, batches }
    }

    /// The update that stores a new leader epoch and so fences earlier leaders. `None` if the epoch is not new.
    fn update_for_new_leader(&self, leader_epoch: i32) -> Option<ShareUpdateValue> {
        let ShareSnapshotValue { start_offset, delivery_complete_count, .. } = self.current;
        let update = ShareUpdateValue { leader_epoch, start_offset, delivery_complete_count, ..Default::default() };
        (leader_epoch > self.leader_epoch_max).then_some(update)
    }

    fn update_for_write(&self, write: &WritePartition) -> ShareUpdateValue {
        ShareUpdateValue {
            leader_epoch: self.current.leader_epoch,
            start_offset: write.start_offset,
            delivery_complete_count: write.delivery_complete_count,
            state_batches: combine(&write.state_batches, write.start_offset),
            ..Default::default()
        }
    }

    /// The record for an update: the update itself or, after `updates_max` updates, a snapshot that includes it.
    fn update_or_snapshot(&self, update: ShareUpdateValue, updates_max: i32, now_ms: i64) -> ShareValue {
        debug_assert!(
            self.current.leader_epoch <= self.leader_epoch_max && self.current.state_epoch <= self.state_epoch_max,
            "the stored epochs fence earlier ones"
        );
        debug_assert!(update.leader_epoch >= self.current.leader_epoch, "no update lowers the leader epoch");

        if self.update_count < updates_max {
            return ShareValue::Update(ShareUpdateValue { snapshot_epoch: self.current.snapshot_epoch, ..update });
        }

        let mut snapshot = ShareSnapshotValue { create_timestamp: now_ms, ..self.next_snapshot(now_ms) };
        apply_update(&mut snapshot, &update);
        ShareValue::Snapshot(snapshot)
    }

    pub(crate) fn next_snapshot(&self, write_timestamp: i64) -> ShareSnapshotValue {
        let snapshot_epoch = self.current.snapshot_epoch.wrapping_add(1);
        ShareSnapshotValue { snapshot_epoch, write_timestamp, ..self.current.clone() }
    }
}
