//! Shortens a sequence of records to a given number of columns, its *width*.
//!
//! A column is a *cell*, which shows one record, or a *gap*, which stands for several. For example, 100 records at
//! width 5 become `0, 1..97, 97, 98, 99`.
//!
//! A record is named by its *position*, which is its offset in a log or its index in a list. [`elide`] tries positions
//! in the order of their importance, and gives each a cell if the result still fits. An [`Interest`] says which
//! positions are important, such as those of records with a *mark*, like lost or duplicate.

use std::ops::Range;

use crate::basics::ordered::BTreeSet;
use crate::presentation::history::status::RecordStatus;

/// Room for the newest record, a marked one, and a gap before each.
const WIDTH_MIN: usize = 4;

/// How many of the newest records are preferred to boundaries.
const NEWEST_BEFORE_BOUNDARIES: usize = 2;

/// Which positions matter, other than the newest and the oldest.
#[derive(Default)]
pub(super) struct Interest {
    /// The first position of a gap that the reader has opened. The positions from there on get cells first.
    pub opened: Option<i64>,
    /// The *runs*, each of which is a range of consecutive positions with the same mark.
    pub runs: Vec<(Range<i64>, RecordStatus)>,
    /// The positions at which a column should start, such as the high watermark. The most important is first.
    pub boundaries: Vec<i64>,
    /// The first position that may get a cell. The earlier ones form a gap, unless there is only one of them.
    pub first_cell: i64,
}

impl Interest {
    /// Adds the runs of one sequence of ascending positions.
    pub(crate) fn add_marks(&mut self, marks: impl Iterator<Item = (i64, Option<RecordStatus>)>) {
        for (position, mark) in marks.filter_map(|(position, mark)| Some((position, mark?))) {
            match self.runs.last_mut() {
                Some((run, run_mark)) if run.end == position && *run_mark == mark => run.end += 1,
                _ => self.runs.push((position..position + 1, mark)),
            }
        }
    }

    /// The first and last position of each run whose mark passes the test. The latest run is first.
    fn run_ends(&self, is_wanted: fn(RecordStatus) -> bool) -> impl Iterator<Item = i64> {
        let runs = self.runs.iter().rev().filter(move |(_, mark)| is_wanted(*mark));
        runs.flat_map(|(run, _)| [run.start, run.end - 1])
    }
}

fn is_transaction_marker(mark: RecordStatus) -> bool {
    matches!(mark, RecordStatus::CommitMarker | RecordStatus::AbortMarker)
}

/// Splits `all` into at most `width` ranges. One position is a cell; more are a gap.
pub(super) fn elide(all: Range<i64>, width: usize, interest: &Interest) -> Vec<Range<i64>> {
    let width = width.max(WIDTH_MIN);
    // The positions before `first_cell` form a gap. A single position cannot be a gap, so it may get a cell after all.
    let first_allowed = if interest.first_cell > all.start + 1 { interest.first_cell } else { all.start };
    let allowed = first_allowed..all.end;
    let fits_without_gaps = usize::try_from(all.end - all.start).is_ok_and(|len| len <= width);
    if allowed == all && fits_without_gaps {
        return all.map(|position| position..position + 1).collect();
    }

    // An opened gap may take half of the columns.
    let opened = interest
        .opened
        .into_iter()
        .flat_map(|first| (first..all.end).take(width / 2));
    let newest = |count| all.clone().rev().take(count);
    // A log can have many runs, and only the latest ones are tried.
    let marked_records = interest.run_ends(|mark| !is_transaction_marker(mark)).take(4 * width);
    let transaction_markers = interest.run_ends(is_transaction_marker).take(width);
    let oldest = all.start;

    // The most important positions come first. The last step fills the remaining columns.
    let candidates = newest(1)
        .chain(opened)
        .chain(marked_records)
        .chain(newest(NEWEST_BEFORE_BOUNDARIES))
        .chain(interest.boundaries.iter().copied())
        .chain(transaction_markers)
        .chain([oldest])
        .chain(newest(width));

    let mut cells = BTreeSet::new();
    for position in candidates.filter(|position| allowed.contains(position)) {
        cells.insert(position);
        let fits = ranges(&all, &cells).len() <= width;
        if !fits {
            cells.remove(&position);
        }
    }
    ranges(&all, &cells)
}

/// Tells the page how to show the columns `wide` in less space, without asking the engine again.
///
/// The result has an element for each smaller width, from [`WIDTH_MIN`] up. That element lists the indices of the
/// columns of `wide` that still start a column at that width. Returns `None` if there is no smaller width.
///
/// For example, if `wide` is `0, 1..97, 97, 98, 99` and width 4 gives `0, 1..98, 98, 99`, the element for width 4 is
/// `[0, 1, 3, 4]`.
pub(super) fn narrower(wide: &[Range<i64>], elide_to: impl Fn(usize) -> Vec<Range<i64>>) -> Option<Vec<Vec<usize>>> {
    let starts = |width| {
        let narrow = elide_to(width);
        (0..wide.len())
            .filter(|index| narrow.iter().any(|range| range.start == wide[*index].start))
            .collect()
    };
    (wide.len() > WIDTH_MIN).then(|| (WIDTH_MIN..wide.len()).map(starts).collect())
}

/// Splits `all` into these cells and the gaps between them.
fn ranges(all: &Range<i64>, cells: &BTreeSet<i64>) -> Vec<Range<i64>> {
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
        assert_eq!(elide(5..8, 4, &Interest::default()), [5..6, 6..7, 7..8]);
        assert_eq!(elide(0..0, 4, &Interest::default()), []);
    }

    #[test]
    fn a_long_sequence_keeps_the_oldest_and_the_newest() {
        assert_eq!(elide(0..100, 5, &Interest::default()), [0..1, 1..97, 97..98, 98..99, 99..100]);
    }

    #[test]
    fn the_ends_of_a_marked_run_are_kept_before_boundaries() {
        let mut interest = Interest { boundaries: vec![70], ..Interest::default() };
        interest.add_marks((0..100).map(|offset| (offset, (20..30).contains(&offset).then_some(RecordStatus::Lost))));
        assert_eq!(elide(0..100, 6, &interest), [0..20, 20..21, 21..29, 29..30, 30..99, 99..100]);
        assert!(elide(0..100, 9, &interest).contains(&(70..71)));
    }

    #[test]
    fn an_opened_gap_shows_its_first_records() {
        let interest = Interest { opened: Some(40), ..Interest::default() };
        assert_eq!(elide(0..100, 6, &interest), [0..40, 40..41, 41..42, 42..43, 43..99, 99..100]);
    }
}
