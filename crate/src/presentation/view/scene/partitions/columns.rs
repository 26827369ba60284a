//! Chooses the columns in which a partition's log is drawn, when it has more offsets than fit on the screen.
//!
//! A column is a *cell* for one offset, or a *gap* for several. This file lists the offsets that deserve a cell, and
//! [`elide`] fits in as many as it can. Those are the notable records, such as lost ones, and the *boundaries*: offsets
//! that the view points at, such as the high watermark or a committed offset, where a column should therefore start.

use std::ops::Range;

use super::PartitionData;
use crate::presentation::history::observer::Observer;
use crate::presentation::history::status::RecordStatus;
use crate::presentation::view::scene::elision::{CellPriorities, elide};
use crate::presentation::view::scene::shares;
use crate::presentation::view::scene::types::SceneOptions;

/// A gap has at least this many offsets, because a single offset is a cell.
const GAP_OFFSETS_MIN: i64 = 2;

pub(super) struct ColumnChooser {
    /// The offsets that the columns must cover.
    offsets: Range<i64>,
    priorities: CellPriorities,
}

impl ColumnChooser {
    /// Returns `None` if the partition has no replica.
    pub(super) fn new(
        observer: &Observer<'_>,
        partition: &PartitionData<'_>,
        options: &SceneOptions,
    ) -> Option<ColumnChooser> {
        let offsets = drawn_offsets(partition)?;

        // The user opens a gap by clicking it. Its first offsets then get cells, so that their records can be seen.
        let opened_gap = options.around.filter(|gap| gap.partition == partition.index);
        let mut priorities = CellPriorities {
            opened: opened_gap.map(|gap| gap.offset),
            boundaries: boundaries(observer, partition, options),
            // A long run shows only the tail of each log. The offsets before that are *hidden*, and get no cells.
            hidden_before: partition.logs.shown_from,
            marked_ranges: Vec::new(),
        };
        add_notable_records(&mut priorities, partition);

        Some(ColumnChooser { offsets, priorities })
    }

    /// Splits the offsets into at most `width` columns.
    pub(super) fn columns(&self, width: usize) -> Vec<Range<i64>> {
        // `elide` makes a single gap of all hidden offsets, even if a boundary lies among them. So one such boundary is
        // handled here: if `0..900` is hidden and a group has committed 300, the gaps are `0..300` and `300..900`.
        let Some(boundary) = self.hidden_boundary() else {
            return elide(self.offsets.clone(), width, &self.priorities);
        };

        let first_gap = self.offsets.start..boundary;
        let other_columns = elide(boundary..self.offsets.end, width.saturating_sub(1), &self.priorities);
        std::iter::once(first_gap).chain(other_columns).collect()
    }

    /// The most important boundary that has enough hidden offsets for a gap on each side.
    fn hidden_boundary(&self) -> Option<i64> {
        let hidden = self.offsets.start..self.priorities.hidden_before.min(self.offsets.end);
        let split_points = hidden.start + GAP_OFFSETS_MIN..=hidden.end - GAP_OFFSETS_MIN;
        let mut boundaries = self.priorities.boundaries.iter().copied();
        boundaries.find(|boundary| split_points.contains(boundary))
    }
}

/// The offsets of every replica, and those that were deleted before a consumer had read them.
fn drawn_offsets(partition: &PartitionData<'_>) -> Option<Range<i64>> {
    let log_starts = partition.logs.replicas.iter().map(|replica| replica.start);
    let missed_starts = partition.missed.iter().map(|offsets| offsets.start);
    let start = log_starts.chain(missed_starts).min()?;
    let end = partition.logs.replicas.iter().map(|replica| replica.end).max()?;
    Some(start..end)
}

/// The partition's boundaries, with the most important first.
fn boundaries(observer: &Observer<'_>, partition: &PartitionData<'_>, options: &SceneOptions) -> Vec<i64> {
    let group_offsets = observer.groups().iter().flat_map(|group| &group.offsets);
    let committed_offsets = group_offsets
        .filter(|offset| offset.partition == *partition.name)
        .filter_map(|offset| offset.committed);

    let mut boundaries = vec![partition.logs.reference_replica().high_watermark];
    boundaries.extend(partition.last_stable_offset);
    boundaries.extend(committed_offsets);
    boundaries.extend(partition.positions.iter().map(|position| position.offset));
    boundaries.extend(shares::notable_offsets(&partition.shares).take(options.max_columns));
    for replica in &partition.logs.replicas {
        boundaries.extend([replica.high_watermark, replica.end, replica.start]);
    }
    boundaries
}

/// Adds the records that have a *mark*, a status such as lost or duplicate, and those that a consumer has missed.
fn add_notable_records(priorities: &mut CellPriorities, partition: &PartitionData<'_>) {
    for replica in &partition.replicas {
        // Offsets that compaction has removed are left out, so that the cells go to the records that remain.
        let entries = replica.entries.iter();
        let remaining = entries.filter(|entry| entry.mark != Some(RecordStatus::Compacted));
        priorities.add_marks(remaining.map(|entry| (entry.offset, entry.mark)));
    }
    for missed in partition.missed {
        priorities.marked_ranges.push((missed.clone(), RecordStatus::Missed));
    }
}
