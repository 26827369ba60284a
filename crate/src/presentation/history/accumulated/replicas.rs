//! The extent of one replica's log, and which leader wrote each part of it.
//!
//! Two replicas can have different records at one offset. So a record is identified by its offset together with the
//! epoch of the leader that wrote it. For example, the starts `0: epoch 0` and `5: epoch 2`, with the end 8, mean that
//! the replica has the offsets 0 to 4 from the leader of epoch 0, and 5 to 7 from the leader of epoch 2.

use std::ops::Range;

use super::Append;

/// A replica as its broker last reported it.
#[derive(Debug, Clone, Default)]
pub(crate) struct ReplicaHistory {
    /// The log start offset.
    pub start: i64,
    pub high_watermark: i64,
    /// How many bytes recovery removed from the end of the log at the broker's last start. The next append resets it.
    pub truncated_bytes: u64,
    /// Whether the replica has truncated its log to match a leader's (not in recovery), and has appended nothing since.
    pub is_truncated: bool,
    /// Whether its broker has taken up the leadership, and has neither become a follower nor restarted since.
    pub acts_as_leader: bool,
    /// The log end offset.
    pub(super) end: i64,
    /// Where each leader epoch begins in the log, ascending.
    epochs: Vec<EpochStart>,
}

/// The start of a part of a replica's log. The part ends where the next one starts.
#[derive(Debug, Clone, Copy, PartialEq)]
struct EpochStart {
    offset: i64,
    /// The epoch of the leader that wrote the part. It is `None` for offsets that the replica skipped, because its
    /// leader had deleted or compacted them.
    epoch: Option<i32>,
}

impl ReplicaHistory {
    /// The ranges of offsets below `end` that the log has received from the leader of this epoch, even if it has since
    /// deleted them. Ranges that the replica skipped count for every epoch.
    pub(crate) fn ranges_of(&self, leader_epoch: i32, end: i64) -> impl Iterator<Item = Range<i64>> {
        // Each epoch ends where the next one begins.
        let epoch_ends = self.epochs.iter().skip(1).map(|next| next.offset).chain([end]);
        self.epochs
            .iter()
            .zip(epoch_ends)
            .filter(move |(start, _)| start.epoch.is_none_or(|epoch| epoch == leader_epoch))
            .map(move |(start, epoch_end)| start.offset..epoch_end.min(end))
    }

    /// The leader epoch of an offset, unless the replica skipped that offset.
    pub(crate) fn epoch_at(&self, offset: i64) -> Option<i32> {
        self.epochs.iter().rfind(|start| start.offset <= offset)?.epoch
    }

    /// Whether both logs have the same leaders' records below `end`.
    pub(crate) fn agrees_with(&self, other: &ReplicaHistory, end: i64) -> bool {
        let is_below = |start: &&EpochStart| start.offset < end;
        self.epochs
            .iter()
            .filter(is_below)
            .eq(other.epochs.iter().filter(is_below))
    }

    /// Whether the log has this append, or has had it and deleted it.
    pub(super) fn has_append(&self, append: &Append) -> bool {
        self.ranges_of(append.leader_epoch, self.end)
            .any(|offsets| offsets.contains(&append.offset))
    }

    /// Truncates the log to `end`, or skips ahead to it.
    pub(super) fn set_end(&mut self, end: i64) {
        self.epochs.retain(|start| start.offset < end);
        if end > self.end {
            self.begin_epoch(None);
        }
        self.end = end;
    }

    fn begin_epoch(&mut self, epoch: Option<i32>) {
        if self.epochs.last().is_none_or(|last| last.epoch != epoch) {
            self.epochs.push(EpochStart { offset: self.end, epoch });
        }
    }

    pub(super) fn append(&mut self, offsets: Range<i64>, leader_epoch: i32) {
        // A gap between two appends of the same epoch counts as part of that epoch.
        let is_same_epoch = self
            .epochs
            .last()
            .is_some_and(|last| last.epoch == Some(leader_epoch));
        let continues = is_same_epoch && offsets.start >= self.end;
        if !continues {
            self.set_end(offsets.start);
            self.begin_epoch(Some(leader_epoch));
        }

        self.end = offsets.end;
        self.truncated_bytes = 0;
        self.is_truncated = false;
    }
}
