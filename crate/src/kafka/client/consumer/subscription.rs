//! The consumer's assigned partitions and their fetch positions (Kafka's SubscriptionState).

use super::validation::Validation;
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::client::group_offsets::Offsets;
use crate::kafka::client::metadata::{Metadata, PartitionMetadata};
use crate::protocol::node::{Address, EventId, OffsetAndMetadata, TopicPartition};

/// Special timestamps of ListOffsets.
pub(super) const LATEST_TIMESTAMP: i64 = -1;
pub(super) const EARLIEST_TIMESTAMP: i64 = -2;

/// The offset of the next record, and the leader epoch of the one before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Position {
    pub offset: i64,
    pub offset_epoch: Option<i32>,
}

impl Position {
    /// Formats a position like Java's FetchPosition.toString.
    pub(crate) fn describe(self, partition: &TopicPartition, metadata: &Metadata) -> String {
        let optional = |number: Option<i32>| match number {
            Some(number) => format!("Optional[{number}]"),
            None => "Optional.empty".to_owned(),
        };
        let leader = metadata
            .leader(partition)
            .and_then(|id| Some((id, metadata.nodes().get(&id)?)));
        let leader = match leader {
            Some((id, Address { host, port })) => {
                format!("Optional[{host}:{port} (id: {id} rack: null isFenced: false)]")
            }
            None => "Optional.empty".to_owned(),
        };
        let epoch = metadata.partition(partition).and_then(|known| known.leader_epoch);
        let epoch = epoch.map_or("absent".to_owned(), |epoch| epoch.to_string());

        format!(
            "FetchPosition{{offset={}, offsetEpoch={}, currentLeader=LeaderAndEpoch{{leader={leader}, epoch={epoch}}}}}",
            self.offset,
            optional(self.offset_epoch)
        )
    }
}

impl From<&OffsetAndMetadata> for Position {
    fn from(committed: &OffsetAndMetadata) -> Position {
        Position { offset: committed.offset, offset_epoch: committed.leader_epoch }
    }
}

impl From<Position> for OffsetAndMetadata {
    fn from(position: Position) -> OffsetAndMetadata {
        OffsetAndMetadata { leader_epoch: position.offset_epoch, ..position.offset.into() }
    }
}

/// Whether a partition can be fetched.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum FetchState {
    /// The partition has no position, and no reset has been requested.
    Initializing,
    /// The group has no offset for the partition, so `auto.offset.reset` applies.
    NoCommittedOffset,
    /// The position must be reset to the offset for `timestamp`. ListOffsets is not sent before `not_before_ms`.
    AwaitReset {
        timestamp: i64,
        not_before_ms: i64,
        in_flight: bool,
    },
    /// The leader must confirm that its log has the position. It is not asked before `not_before_ms`.
    AwaitValidation {
        position: Position,
        not_before_ms: i64,
        in_flight: bool,
    },
    Fetching(Position),
}

impl FetchState {
    pub(crate) fn reset_to(timestamp: i64) -> FetchState {
        FetchState::AwaitReset { timestamp, not_before_ms: i64::MIN, in_flight: false }
    }

    /// The state for a position that the leader may not have. Only one with an epoch can be validated.
    pub(crate) fn unvalidated(position: Position) -> FetchState {
        match position.offset_epoch {
            Some(_) => FetchState::AwaitValidation { position, not_before_ms: i64::MIN, in_flight: false },
            None => FetchState::Fetching(position),
        }
    }

    /// The position, whether or not it has been validated.
    pub(crate) fn position(self) -> Option<Position> {
        match self {
            FetchState::AwaitValidation { position, .. } | FetchState::Fetching(position) => Some(position),
            FetchState::Initializing | FetchState::NoCommittedOffset | FetchState::AwaitReset { .. } => None,
        }
    }
}

/// What has chosen the offset from which a partition is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum StartCause {
    Commit,
    Seek,
    /// There was no committed offset, so `auto.offset.reset` has chosen.
    NoOffset {
        is_latest: bool,
    },
    /// The position was outside the log, so `auto.offset.reset` has chosen.
    OutOfRange {
        is_latest: bool,
    },
    /// A new leader lacks the last records that were read, so reading continues where the logs diverge.
    Truncation,
}

#[derive(Debug, Clone)]
pub(super) struct Assigned {
    pub state: FetchState,
    pub start_cause: Option<StartCause>,
    /// The first position since `start_cause` was set.
    pub start_offset: Option<i64>,
    /// The event that set the state: assign, seek or a response.
    pub set_by: EventId,
    /// The last known high watermark, or with `read_committed` the last stable offset.
    pub end_offset: Option<i64>,
    /// The last known leader. When it changes, the position is validated again.
    leader: Option<PartitionMetadata>,
}

impl Assigned {
    fn leader_epoch(&self) -> Option<i32> {
        self.leader?.leader_epoch
    }
}

/// A follower that the leader has named for a partition's fetches (KIP-392).
#[derive(Debug, Clone, Copy)]
struct ReadReplica {
    node: i32,
    /// When the preference expires.
    until_ms: i64,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Subscription {
    assigned: BTreeMap<TopicPartition, Assigned>,
    /// The fetch order. Partitions that returned data move to the end, for fairness.
    order: Vec<TopicPartition>,
    read_replicas: BTreeMap<TopicPartition, ReadReplica>,
    paused: BTreeSet<TopicPartition>,
}

impl Subscription {
    /// Replaces the assignment. Partitions that remain assigned keep their positions.
    pub(crate) fn assign(&mut self, partitions: Vec<TopicPartition>, event: EventId) {
        let mut old = std::mem::take(&mut self.assigned);
        self.order.clear();

        for partition in partitions {
            if self.assigned.contains_key(&partition) {
                continue;
            }

            let fresh = Assigned {
                state: FetchState::Initializing,
                start_cause: None,
                start_offset: None,
                set_by: event,
                end_offset: None,
                leader: None,
            };
            self.assigned
                .insert(partition.clone(), old.remove(&partition).unwrap_or(fresh));
            self.order.push(partition);
        }

        self.read_replicas
            .retain(|partition, _| self.assigned.contains_key(partition));
        self.paused.retain(|partition| self.assigned.contains_key(partition));
    }

    /// Pauses or resumes a partition. Returns false if it is not assigned.
    pub(crate) fn set_paused(&mut self, partition: &TopicPartition, paused: bool) -> bool {
        let is_assigned = self.assigned.contains_key(partition);
        if paused && is_assigned {
            self.paused.insert(partition.clone());
        } else {
            self.paused.remove(partition);
        }
        is_assigned
    }

    pub(crate) fn is_paused(&self, partition: &TopicPartition) -> bool {
        self.paused.contains(partition)
    }

    pub(crate) fn paused(&self) -> Vec<TopicPartition> {
        self.paused.iter().cloned().collect()
    }

    pub(crate) fn read_replica(&self, partition: &TopicPartition, now_ms: i64) -> Option<i32> {
        self.read_replicas
            .get(partition)
            .filter(|replica| now_ms <= replica.until_ms)
            .map(|replica| replica.node)
    }

    pub(crate) fn set_read_replica(&mut self, partition: &TopicPartition, node: i32, until_ms: i64) {
        self.read_replicas
            .insert(partition.clone(), ReadReplica { node, until_ms });
    }

    /// Clears the preferred read replica. Returns false if there was none.
    pub(crate) fn clear_read_replica(&mut self, partition: &TopicPartition) -> bool {
        self.read_replicas.remove(partition).is_some()
    }

    /// Stops using `node` as a preferred read replica, after a fetch from it has failed.
    pub(crate) fn clear_read_replicas_on(&mut self, node: i32) {
        self.read_replicas.retain(|_, replica| replica.node != node);
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.assigned.is_empty()
    }

    pub(crate) fn topics(&self) -> BTreeSet<String> {
        self.assigned
            .keys()
            .map(|partition| partition.topic.clone())
            .collect()
    }

    pub(crate) fn in_order(&self) -> &[TopicPartition] {
        &self.order
    }

    pub(crate) fn get(&self, partition: &TopicPartition) -> Option<&Assigned> {
        self.assigned.get(partition)
    }

    /// The position, if it needs no validation.
    pub(crate) fn position(&self, partition: &TopicPartition) -> Option<Position> {
        let FetchState::Fetching(position) = self.assigned.get(partition)?.state else { return None };
        Some(position)
    }

    /// Sets a partition's state. Returns false if the partition is not assigned.
    pub(crate) fn set(&mut self, partition: &TopicPartition, state: FetchState, event: EventId) -> bool {
        let Some(assigned) = self.assigned.get_mut(partition) else { return false };
        assigned.state = state;
        assigned.set_by = event;
        if let Some(position) = state.position() {
            assigned.start_offset.get_or_insert(position.offset);
        }
        true
    }

    /// Sets a state from which the partition is read anew. Returns false if the partition is not assigned.
    pub(crate) fn start(
        &mut self,
        partition: &TopicPartition,
        state: FetchState,
        cause: StartCause,
        event: EventId,
    ) -> bool {
        if let Some(assigned) = self.assigned.get_mut(partition) {
            assigned.start_cause = Some(cause);
            assigned.start_offset = None;
        }
        self.set(partition, state, event)
    }

    /// Records a partition's end offset. A negative offset means that it is unknown, and is ignored.
    pub(crate) fn set_end_offset(&mut self, partition: &TopicPartition, offset: i64) {
        if offset >= 0
            && let Some(assigned) = self.assigned.get_mut(partition)
        {
            assigned.end_offset = Some(offset);
        }
    }

    pub(crate) fn in_state(&self, state: FetchState) -> Vec<TopicPartition> {
        let matching = self.assigned.iter().filter(|(_, assigned)| assigned.state == state);
        matching.map(|(partition, _)| partition.clone()).collect()
    }

    /// The assignment, sorted.
    pub(crate) fn partitions(&self) -> Vec<TopicPartition> {
        self.assigned.keys().cloned().collect()
    }

    /// The assigned partitions that are not in the sorted list `others`.
    pub(crate) fn partitions_except(&self, others: &[TopicPartition]) -> Vec<TopicPartition> {
        self.assigned
            .keys()
            .filter(|partition| others.binary_search(partition).is_err())
            .cloned()
            .collect()
    }

    /// The positions of all partitions that have one. A commit without arguments commits these.
    pub(crate) fn positions(&self) -> Offsets {
        let entry = |partition: &TopicPartition| Some((partition.clone(), self.position(partition)?.into()));
        self.assigned.keys().filter_map(entry).collect()
    }

    /// The partitions for which a reset request is due, with their target timestamps.
    pub(crate) fn resets_due(&self, now_ms: i64) -> Vec<(TopicPartition, i64)> {
        let due = |(partition, assigned): (&TopicPartition, &Assigned)| match assigned.state {
            FetchState::AwaitReset { timestamp, not_before_ms, in_flight: false } if not_before_ms <= now_ms => {
                Some((partition.clone(), timestamp))
            }
            _ => None,
        };
        self.assigned.iter().filter_map(due).collect()
    }

    /// Makes each position whose partition has a new leader await its validation.
    pub(crate) fn observe_leaders(&mut self, metadata: &Metadata) {
        for (partition, assigned) in &mut self.assigned {
            let current = metadata.partition(partition).filter(|known| known.leader.is_some());
            if current.is_none() || current == assigned.leader {
                continue;
            }

            assigned.leader = current;
            self.read_replicas.remove(partition);
            if let Some(position) = assigned.state.position() {
                assigned.state = FetchState::unvalidated(position);
            }
        }
    }

    pub(crate) fn validations_due(&self, now_ms: i64) -> Vec<Validation> {
        let due = |(partition, assigned): (&TopicPartition, &Assigned)| match assigned.state {
            FetchState::AwaitValidation { position, not_before_ms, in_flight: false } if not_before_ms <= now_ms => {
                Some(Validation { partition: partition.clone(), position, leader_epoch: assigned.leader_epoch() })
            }
            _ => None,
        };
        self.assigned.iter().filter_map(due).collect()
    }

    /// Whether the partition still has this position and leader, and waits for their validation.
    pub(crate) fn awaits(&self, validation: &Validation) -> bool {
        let Some(assigned) = self.assigned.get(&validation.partition) else { return false };
        matches!(assigned.state, FetchState::AwaitValidation { position, .. } if position == validation.position)
            && assigned.leader_epoch() == validation.leader_epoch
    }

    /// The earliest time at which the retry backoff of a reset or a validation ends.
    pub(crate) fn next_retry_ms(&self, now_ms: i64) -> Option<i64> {
        let backoff_end = |assigned: &Assigned| match assigned.state {
            FetchState::AwaitReset { not_before_ms, in_flight: false, .. }
            | FetchState::AwaitValidation { not_before_ms, in_flight: false, .. } => Some(not_before_ms),
            _ => None,
        };
        self.assigned
            .values()
            .filter_map(backoff_end)
            .filter(|end_ms| *end_ms > now_ms)
            .min()
    }

    /// Makes a partition the last in the fetch order.
    pub(crate) fn move_to_end(&mut self, partition: &TopicPartition) {
        if let Some(index) = self.order.iter().position(|other| other == partition) {
            let moved = self.order.remove(index);
            self.order.push(moved);
        }
    }
}
