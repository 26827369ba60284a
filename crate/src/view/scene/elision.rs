//! Shortens a sequence of records to a given number of columns, its *width*.
//!
//! A column is a *cell*, which shows one record, or a *gap*, which stands for several. For example, 100 records at
//! width 5 become `0, 1..97, 97, 98, 99`. An [`Interest`] says which positions deserve a cell.

use std::ops::Range;

use crate::history::status::RecordMark;
use crate::ordered::BTreeSet;

/// Room for the newest record, a marked one, and a gap before each.
const WIDTH_MIN: usize = 4;

/// How many of the newest records are preferred to boundaries.
const NEWEST: i64 = 2;

/// Which positions matter, other than the newest and the oldest.
#[derive(Default)]
pub(super) struct Interest {
    /// The first position of a gap that the reader has opened. The positions from there on get cells first.
    pub opened: Option<i64>,
    /// Consecutive positions with the same mark.
    pub runs: Vec<(Range<i64>, RecordMark)>,
    /// A column should start at each of these.
    pub boundaries: Vec<i64>,
    /// The first position that may get a cell. The earlier ones form a gap, unless there is only one of them.
    pub first_cell: i64,
}

impl Interest {
    /// Adds the runs of one sequence of ascending positions.
    pub fn add_marks(&mut self, marks: impl Iterator<Item = (i64, Option<RecordMark>)>) {
        for (position, mark) in marks.filter_map(|(position, mark)| Some((position, mark?))) {
            match self.runs.last_mut() {
                Some((run, last)) if run.end == position && *last == mark => run.end += 1,
                _ => self.runs.push((position..position + 1, mark)),
            }
        }
    }

    /// The first and last position of each run whose mark passes the test. The latest run is first.
    fn run_ends(&self, is_wanted: fn(RecordMark) -> bool) -> impl Iterator<Item = i64> {
        let runs = self.runs.iter().rev().filter(move |(_, mark)| is_wanted(*mark));
        runs.flat_map(|(run, _)| [run.start, run.end - 1])
    }
}

fn is_marker(mark: RecordMark) -> bool {
    matches!(mark, RecordMark::CommitMarker | RecordMark::AbortMarker)
}

/// Splits `all` into at most `width` ranges. One position is a cell; more are a gap.
pub(super) fn elide(all: Range<i64>, width: usize, interest: &Interest) -> Vec<Range<i64>> {
    let width = width.max(WIDTH_MIN);
    let first_allowed = if interest.first_cell > all.start + 1 { interest.first_cell } else { all.start };
    let allowed = first_allowed..all.end;
    if allowed == all && usize::try_from(all.end - all.start).is_ok_and(|len| len <= width) {
        return all.map(|position| position..position + 1).collect();
    }

    let opened = interest
        .opened
        .into_iter()
        .flat_map(|first| (first..all.end).take(width / 2));
    let newest = || all.clone().rev();
    // The most important positions come first. Each gets a cell if the result still fits.
    let candidates = newest()
        .take(1)
        .chain(opened)
        .chain(interest.run_ends(|mark| !is_marker(mark)).take(4 * width))
        .chain(newest().take(NEWEST as usize))
        .chain(interest.boundaries.iter().copied())
        .chain(interest.run_ends(is_marker).take(width))
        .chain([all.start])
        .chain(newest().take(width));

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
pub(super) fn shared_mark(mut marks: impl Iterator<Item = Option<RecordMark>>) -> Option<RecordMark> {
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
        interest.add_marks((0..100).map(|offset| (offset, (20..30).contains(&offset).then_some(RecordMark::Lost))));
        assert_eq!(elide(0..100, 6, &interest), [0..20, 20..21, 21..29, 29..30, 30..99, 99..100]);
        assert!(elide(0..100, 9, &interest).contains(&(70..71)));
    }

    #[test]
    fn an_opened_gap_shows_its_first_records() {
        let interest = Interest { opened: Some(40), ..Interest::default() };
        assert_eq!(elide(0..100, 6, &interest), [0..40, 40..41, 41..42, 42..43, 43..99, 99..100]);
    }
}
