//! The state of each record in each share group, from the notes of the partitions' leaders.
//!
//! The states are stored as ranges of offsets. From the group's start offset on, an offset that is in no range has
//! never been delivered. Below the start offset, only the *finished* ranges are kept: acknowledged or archived ones.

use std::ops::Range;

use crate::protocol::disk::Slice;
use crate::protocol::node::{EffectKind, GroupState, Instant, Note, RecordState, ShareTransition, TopicPartition};
use crate::protocol::wire::frame::without_prefix;
use crate::protocol::wire::messages::share::heartbeat::ShareGroupHeartbeatRequest;
use crate::protocol::wire::{ApiKey, RequestFrame};
use crate::simulator::sim::{Event, ProcessId};

/// How many ranges below a start offset a long run keeps. The ranges above it need no limit here, because the leader
/// limits how many records are in flight.
const FINISHED_RANGES_MAX: usize = 64;
/// Beyond this many members, those with the oldest heartbeats are forgotten.
const MEMBERS_MAX: usize = 256;

#[derive(Debug, Clone, Default)]
pub(crate) struct ShareGroupHistory {
    pub partitions: Vec<SharePartitionHistory>,
    /// The members of all share groups, in the order of their last heartbeats.
    pub members: Vec<ShareMember>,
}

#[derive(Debug, Clone)]
pub(crate) struct ShareMember {
    pub id: String,
    pub group: String,
    pub process: ProcessId,
}

/// One group's progress in one partition.
#[derive(Debug, Clone)]
pub(crate) struct SharePartitionHistory {
    pub group: String,
    pub partition: TopicPartition,
    pub start_offset: i64,
    /// The broker that last became the leader, or loaded the state. Only its notes count, because a former leader still
    /// reports locks that expire, although they have no effect.
    leader: i32,
    /// The state of each range of offsets. The ranges are ascending and disjoint.
    ranges: Vec<(Range<i64>, DeliveryState)>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct DeliveryState {
    pub state: RecordState,
    pub delivery_count: i16,
    /// The id of the member that holds the records, and when the lock expires.
    pub lock: Option<(String, Instant)>,
}

impl DeliveryState {
    const UNDELIVERED: Self = Self { state: RecordState::Available, delivery_count: 0, lock: None };

    fn is_finished(&self) -> bool {
        matches!(self.state, RecordState::Acknowledged | RecordState::Archived)
    }
}

impl SharePartitionHistory {
    /// Every offset whose state is known, including the undelivered ones below `high_watermark`.
    pub(crate) fn states(&self, high_watermark: i64) -> Vec<(Range<i64>, DeliveryState)> {
        let mut states = Vec::new();
        let mut unlisted_from = self.start_offset;
        for (offsets, state) in &self.ranges {
            states.push((unlisted_from..offsets.start, DeliveryState::UNDELIVERED));
            states.push((offsets.clone(), state.clone()));
            unlisted_from = unlisted_from.max(offsets.end);
        }
        states.push((unlisted_from..high_watermark, DeliveryState::UNDELIVERED));
        states.retain(|(offsets, _)| !offsets.is_empty());
        states
    }

    /// Whether the group has acknowledged or archived any record.
    pub(crate) fn has_finished_records(&self) -> bool {
        self.ranges.iter().any(|(_, state)| state.is_finished())
    }

    /// How many offsets from the start offset on are neither acknowledged nor archived (KIP-1226).
    pub(crate) fn lag(&self, high_watermark: i64) -> i64 {
        let unfinished = self
            .states(high_watermark)
            .into_iter()
            .filter(|(_, state)| !state.is_finished());
        unfinished.map(|(offsets, _)| offsets.end - offsets.start).sum()
    }

    /// Splits the range that spans `offset`, and returns how many ranges lie below it.
    fn split_at(&mut self, offset: i64) -> usize {
        let index = self.ranges.partition_point(|(offsets, _)| offsets.end <= offset);
        let Some((offsets, state)) = self.ranges.get_mut(index) else { return index };
        if offsets.start >= offset {
            return index;
        }

        let below = (offsets.start..offset, state.clone());
        offsets.start = offset;
        self.ranges.insert(index, below);
        index + 1
    }

    fn apply(&mut self, transition: &ShareTransition, now: Instant) {
        let mut offsets = transition.first_offset..transition.last_offset.saturating_add(1);
        if offsets.is_empty() {
            return;
        }

        let lock = transition.lock.map(|lock| (transition.member_id.clone(), now + lock));
        let state = DeliveryState { state: transition.state, delivery_count: transition.delivery_count, lock };
        // The new range replaces those at these indexes.
        let mut replaced = self.split_at(offsets.start)..self.split_at(offsets.end);

        // A neighbour in the same state is merged into the new range.
        if let Some((before, before_state)) = self.ranges[..replaced.start].last()
            && before.end == offsets.start
            && *before_state == state
        {
            offsets.start = before.start;
            replaced.start -= 1;
        }
        if let Some((after, after_state)) = self.ranges.get(replaced.end)
            && after.start == offsets.end
            && *after_state == state
        {
            offsets.end = after.end;
            replaced.end += 1;
        }

        let index = replaced.start;
        self.ranges.drain(replaced);
        self.ranges.insert(index, (offsets, state));
    }

    /// Undoes the current acquisitions. They are only in the leader's memory, and so is their part of a delivery count.
    fn forget_locks(&mut self) {
        for (_, delivery) in &mut self.ranges {
            if delivery.lock.take().is_some() {
                delivery.state = RecordState::Available;
                delivery.delivery_count -= 1;
            }
        }
    }

    /// Moves the start offset. A leader may crash before it reports how a record ended, so unfinished states below the
    /// new start are forgotten.
    fn set_start_offset(&mut self, offset: i64) {
        self.start_offset = offset;
        self.split_at(offset);
        self.ranges
            .retain(|(offsets, state)| offsets.start >= offset || state.is_finished());
    }
}

impl ShareGroupHistory {
    pub(crate) fn partition(&self, group: &str, partition: &TopicPartition) -> Option<&SharePartitionHistory> {
        self.partitions.get(self.index_of(group, partition)?)
    }

    pub(crate) fn process_of(&self, member_id: &str) -> Option<ProcessId> {
        Some(self.members.iter().find(|member| member.id == member_id)?.process)
    }

    fn index_of(&self, group: &str, partition: &TopicPartition) -> Option<usize> {
        self.partitions
            .iter()
            .position(|known| known.group == group && known.partition == *partition)
    }

    fn led_by(&mut self, node: i32, group: &str, partition: &TopicPartition) -> Option<&mut SharePartitionHistory> {
        let index = self.index_of(group, partition)?;
        self.partitions.get_mut(index).filter(|known| known.leader == node)
    }

    /// Applies a note of the broker `node` about a share partition.
    pub(super) fn apply_broker_note(&mut self, node: i32, note: &Note, now: Instant) {
        match note {
            // A negative start offset means that the share partition is not initialized.
            Note::SharePartitionLoaded { group, partition, start_offset, .. } if *start_offset >= 0 => {
                self.load(node, group, partition, *start_offset);
            }
            Note::ShareTransition(transition) => {
                if let Some(known) = self.led_by(node, &transition.group, &transition.partition) {
                    known.apply(transition, now);
                }
            }
            Note::ShareStartOffset { group, partition, offset } => {
                if let Some(known) = self.led_by(node, group, partition) {
                    known.set_start_offset(*offset);
                }
            }
            // A new leader loads the state only when a member fetches from it.
            Note::BecameLeader { partition, .. } => {
                let of_partition = self
                    .partitions
                    .iter_mut()
                    .filter(|known| known.partition == *partition);
                for known in of_partition.filter(|known| known.leader != node) {
                    known.leader = node;
                    known.forget_locks();
                }
            }
            Note::OffsetDeleted { group, partition } => {
                if let Some(index) = self.index_of(group, partition) {
                    self.partitions.remove(index);
                }
            }
            Note::GroupStateChanged { group, state: GroupState::Dead, .. } => {
                self.partitions.retain(|known| known.group != *group);
            }
            _ => {}
        }
    }

    /// Applies the end of a broker's process.
    pub(super) fn apply_broker_down(&mut self, node: i32) {
        let led = self.partitions.iter_mut().filter(|known| known.leader == node);
        led.for_each(SharePartitionHistory::forget_locks);
    }

    /// Starts over from `start_offset`, because `leader` has loaded the share partition.
    fn load(&mut self, leader: i32, group: &str, partition: &TopicPartition, start_offset: i64) {
        let Some(index) = self.index_of(group, partition) else {
            self.partitions.push(SharePartitionHistory {
                group: group.to_owned(),
                partition: partition.clone(),
                start_offset,
                leader,
                ranges: Vec::new(),
            });
            return;
        };

        let known = &mut self.partitions[index];
        known.leader = leader;
        known.set_start_offset(start_offset);
        known.ranges.retain(|(offsets, _)| offsets.start < start_offset);
    }

    /// Learns which process each member is from its heartbeats. A `client.id` does not tell, because all console tools
    /// have the same one.
    pub(super) fn apply_heartbeats(&mut self, process: ProcessId, event: &Event) {
        for request in event.effects().iter().filter_map(|effect| heartbeat(&effect.kind)) {
            self.members.retain(|member| member.id != request.member_id);
            if self.members.len() == MEMBERS_MAX {
                self.members.remove(0);
            }
            self.members
                .push(ShareMember { id: request.member_id, group: request.group_id, process });
        }
    }

    /// Forgets the oldest finished ranges, to bound the memory of a long run.
    pub(super) fn evict_finished_ranges(&mut self) {
        for SharePartitionHistory { ranges, start_offset, .. } in &mut self.partitions {
            let finished = ranges.partition_point(|(offsets, _)| offsets.end <= *start_offset);
            ranges.drain(..finished.saturating_sub(FINISHED_RANGES_MAX));
        }
    }
}

/// The ShareGroupHeartbeat request that an effect sends, if it sends one.
fn heartbeat(effect: &EffectKind) -> Option<ShareGroupHeartbeatRequest> {
    let EffectKind::Send { chunks, .. } = effect else { return None };
    let Slice::Bytes(frame) = chunks.first()? else { return None };
    let frame = without_prefix(frame);
    // A request starts with its API key.
    if !frame.starts_with(&ApiKey::SHARE_GROUP_HEARTBEAT.0.to_be_bytes()) {
        return None;
    }
    RequestFrame::new(frame).ok()?.read()
}
