//! Shortens a sequence of records to a given number of columns, its *width*.
//!
//! A column is a *cell*, which shows one record, or a *gap*, which stands for several. For example, 100 records at
//! width 5 become `0, 1..97, 97, 98, 99`.
//!
//! [`elide`] tries the records in the order of their importance, and gives each a cell if the result still fits.
//! [`CellPriorities`] says which are important, such as the *marked* ones, which have a status like lost or duplicate.
//! A record's index is its offset in a log, or its place in a list.

use std::ops::Range;

use crate::basics::ordered::BTreeSet;
use crate::presentation::history::status::RecordStatus;

/// Room for the newest record, a marked one, and a gap before each.
const WIDTH_MIN: usize = 4;

/// How many of the newest records are preferred to boundaries.
const NEWEST_BEFORE_BOUNDARIES: usize = 2;

/// A log can have many marked ranges, so only the latest ones are tried.
const MARKED_TRIES_PER_COLUMN: usize = 4;

/// Which records matter, other than the newest and the oldest.
#[derive(Default)]
pub(super) struct CellPriorities {
    /// The first index of a gap that the user has opened. The indices from there on get cells first.
    pub opened: Option<i64>,
    /// The ranges of consecutive records that have the same mark.
    pub marked_ranges: Vec<(Range<i64>, RecordStatus)>,
    /// The indices at which a column should start, such as the high watermark. The most important is first.
    pub boundaries: Vec<i64>,
    /// The indices before this one get no cells. They form one gap, unless there is only one of them.
    pub hidden_before: i64,
}

impl CellPriorities {
    /// Adds the marks of one sequence, given in ascending order, and merges equal neighbours into ranges.
    pub(crate) fn add_marks(&mut self, marks: impl Iterator<Item = (i64, Option<RecordStatus>)>) {
        for (index, mark) in marks.filter_map(|(index, mark)| Some((index, mark?))) {
            match self.marked_ranges.last_mut() {
                Some((range, range_mark)) if range.end == index && *range_mark == mark => range.end += 1,
                _ => self.marked_ranges.push((index..index + 1, mark)),
            }
        }
    }

    /// The first and last index of each range whose mark passes the test. The latest range is first.
    fn marked_range_ends(&self, is_wanted: fn(RecordStatus) -> bool) -> impl Iterator<Item = i64> {
        let wanted = self
            .marked_ranges
            .iter()
            .rev()
            .filter(move |(_, mark)| is_wanted(*mark));
        wanted.flat_map(|(range, _)| [range.start, range.end - 1])
    }
}

fn is_transaction_marker(mark: RecordStatus) -> bool {
    matches!(mark, RecordStatus::CommitMarker | RecordStatus::AbortMarker)
}

/// Splits `all` into at most `width` ranges. A range of one record is a cell, and a longer one is a gap.
pub(super) fn elide(all: Range<i64>, width: usize, priorities: &CellPriorities) -> Vec<Range<i64>> {
    let width = width.max(WIDTH_MIN);
    // The records before `hidden_before` form a gap. A single record cannot be a gap, so it may get a cell.
    let first_allowed = if priorities.hidden_before > all.start + 1 { priorities.hidden_before } else { all.start };
    let allowed = first_allowed..all.end;
    let fits_without_gaps = usize::try_from(all.end - all.start).is_ok_and(|len| len <= width);
    if allowed == all && fits_without_gaps {
        return all.map(|index| index..index + 1).collect();
    }

    // An opened gap may take half of the columns.
    let opened = priorities
        .opened
        .into_iter()
        .flat_map(|first| (first..all.end).take(width / 2));
    let newest = |count| all.clone().rev().take(count);
    let marked_records = priorities
        .marked_range_ends(|mark| !is_transaction_marker(mark))
        .take(MARKED_TRIES_PER_COLUMN * width);
    let transaction_markers = priorities.marked_range_ends(is_transaction_marker).take(width);
    let oldest = all.start;

    // The most important indices come first. The last step fills the remaining columns.
    let candidates = newest(1)
        .chain(opened)
        .chain(marked_records)
        .chain(newest(NEWEST_BEFORE_BOUNDARIES))
        .chain(priorities.boundaries.iter().copied())
        .chain(transaction_markers)
        .chain([oldest])
        .chain(newest(width));

    let mut cells = BTreeSet::new();
    for index in candidates.filter(|index| allowed.contains(index)) {
        cells.insert(index);
        let fits = cells_and_gaps(&all, &cells).len() <= width;
        if !fits {
            cells.remove(&index);
        }
    }
    cells_and_gaps(&all, &cells)
}

/// Tells the page how to show the columns `wide` in less space, without asking the engine again.
///
/// The result has an element for each smaller width, from [`WIDTH_MIN`] up. That element lists the indices of the
/// columns of `wide` that still start a column at that width. Returns `None` if there is no smaller width.
///
/// For example, if `wide` is `0, 1..97, 97, 98, 99` and width 4 gives `0, 1..98, 98, 99`, the element for width 4 is
/// `[0, 1, 3, 4]`.
pub(super) fn narrower_layouts(
    wide: &[Range<i64>],
    elide_to: impl Fn(usize) -> Vec<Range<i64>>,
) -> Option<Vec<Vec<usize>>> {
    let starts = |width| {
        let narrow = elide_to(width);
        (0..wide.len())
            .filter(|index| narrow.iter().any(|range| range.start == wide[*index].start))
            .collect()
    };
    (wide.len() > WIDTH_MIN).then(|| (WIDTH_MIN..wide.len()).map(starts).collect())
}

/// Splits `all` into these cells and the gaps between them.
fn cells_and_gaps(all: &Range<i64>, cells: &BTreeSet<i64>) -> Vec<Range<i64>> {
    let mut ranges = Vec::new();
    let mut next = all.start;
    for cell in cells {
        if next < *cell {
            ranges.push(next..*cell);
        }
        next = cell + 1;
        ranges.push(*cell..next);
    }

    if next < all.end {
        ranges.push(next..all.end);
    }
    ranges
}

/// The mark that all of these have, if there is one.
pub(super) fn shared_mark(mut marks: impl Iterator<Item = Option<RecordStatus>>) -> Option<RecordStatus> {
    let first = marks.next()??;
    marks.all(|mark| mark == Some(first)).then_some(first)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_short_sequence_has_no_gap() {
        assert_eq!(elide(5..8, 4, &CellPriorities::default()), [5..6, 6..7, 7..8]);
        assert_eq!(elide(0..0, 4, &CellPriorities::default()), []);
    }

    #[test]
    fn a_long_sequence_keeps_the_oldest_and_the_newest() {
        assert_eq!(elide(0..100, 5, &CellPriorities::default()), [0..1, 1..97, 97..98, 98..99, 99..100]);
    }

    #[test]
    fn the_ends_of_a_marked_range_are_kept_before_boundaries() {
        let mut priorities = CellPriorities { boundaries: vec![70], ..CellPriorities::default() };
        priorities.add_marks((0..100).map(|offset| (offset, (20..30).contains(&offset).then_some(RecordStatus::Lost))));
        assert_eq!(elide(0..100, 6, &priorities), [0..20, 20..21, 21..29, 29..30, 30..99, 99..100]);
        assert!(elide(0..100, 9, &priorities).contains(&(70..71)));
    }

    #[test]
    fn an_opened_gap_shows_its_first_records() {
        let priorities = CellPriorities { opened: Some(40), ..CellPriorities::default() };
        assert_eq!(elide(0..100, 6, &priorities), [0..40, 40..41, 41..42, 42..43, 43..99, 99..100]);
    }
}
