//! A set of offsets or record numbers, most of which are consecutive.

use std::ops::Range;

/// The ranges are ascending, and neither empty nor adjacent. Their number needs no limit of its own, because each range
/// comes from a request, and a recording has a limited number of requests.
#[derive(Debug, Clone, Default)]
pub(super) struct Ranges(Vec<Range<i64>>);

impl Ranges {
    pub(crate) fn of(range: Range<i64>) -> Ranges {
        let mut ranges = Ranges::default();
        ranges.insert(range);
        ranges
    }

    pub(crate) fn insert(&mut self, mut range: Range<i64>) {
        if range.is_empty() {
            return;
        }

        let first = self.0.partition_point(|known| known.end < range.start);
        let end = self.0.partition_point(|known| known.start <= range.end);
        for known in self.0.drain(first..end) {
            range = range.start.min(known.start)..range.end.max(known.end);
        }
        self.0.insert(first, range);
    }

    pub(crate) fn remove(&mut self, range: Range<i64>) {
        let first = self.0.partition_point(|known| known.end <= range.start);
        let end = self.0.partition_point(|known| known.start < range.end);
        if first < end {
            let covered = self.0[first].start..self.0[end - 1].end;
            self.0.drain(first..end);
            self.insert(covered.start..range.start);
            self.insert(range.end..covered.end);
        }
    }

    pub(crate) fn subtract(&mut self, other: &Ranges) {
        if let Some((first, last)) = self.first().zip(self.last()) {
            other.within(first..last + 1).for_each(|range| self.remove(range));
        }
    }

    /// The parts that are in `range`.
    pub(crate) fn within(&self, Range { start, end }: Range<i64>) -> impl Iterator<Item = Range<i64>> {
        let rest = &self.0[self.0.partition_point(|known| known.end <= start)..];
        rest.iter()
            .map(move |known| known.start.max(start)..known.end.min(end))
            .take_while(|part| !part.is_empty())
    }

    pub(crate) fn overlaps(&self, other: &Ranges) -> bool {
        other.0.iter().any(|range| self.count_in(range.clone()) > 0)
    }

    pub(crate) fn count(&self) -> i64 {
        self.0.iter().map(|range| range.end - range.start).sum()
    }

    pub(crate) fn count_in(&self, range: Range<i64>) -> i64 {
        self.within(range).map(|part| part.end - part.start).sum()
    }

    pub(crate) fn first(&self) -> Option<i64> {
        self.0.first().map(|range| range.start)
    }

    pub(crate) fn last(&self) -> Option<i64> {
        self.0.last().map(|range| range.end - 1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn insertion_joins_ranges_and_removal_splits_them() {
        let mut ranges = Ranges::of(10..20);
        [0..2, 20..22, 5..5, 30..40, 21..31]
            .into_iter()
            .for_each(|range| ranges.insert(range));
        assert_eq!(ranges.0, [0..2, 10..40]);
        [1..12, 20..25, 30..30, 38..i64::MAX]
            .into_iter()
            .for_each(|range| ranges.remove(range));
        assert_eq!(ranges.0, [0..1, 12..20, 25..38]);
        assert_eq!((ranges.count(), ranges.count_in(19..27)), (22, 3));
        assert!(!ranges.overlaps(&Ranges::of(20..25)));
    }

    #[test]
    fn no_gap_is_forgotten() {
        let mut even = Ranges::default();
        let mut all = Ranges::of(0..5);
        (0..5_000).for_each(|index| even.insert(2 * index..2 * index + 1));
        all.subtract(&even);
        assert_eq!((even.count(), all.0), (5_000, vec![1..2, 3..4]));
    }
}
