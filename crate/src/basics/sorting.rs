//! A stable sort whose code is shared by all item types.
//!
//! The standard sorts are generic, so each use adds 4 KB of wasm. Here one standard sort orders the *indices* through a
//! `dyn` comparison, and a small generic function then moves the items into that order.

use std::cmp::Ordering;

/// Replacements for the slice's `sort`, `sort_by` and `sort_by_cached_key`.
pub(crate) trait SharedSort<T> {
    fn shared_sort_by(&mut self, compare: impl Fn(&T, &T) -> Ordering);

    fn shared_sort_by_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K);

    fn shared_sort(&mut self)
    where
        T: Ord,
    {
        self.shared_sort_by(T::cmp);
    }
}

impl<T> SharedSort<T> for [T] {
    fn shared_sort_by(&mut self, compare: impl Fn(&T, &T) -> Ordering) {
        let sources = sorted_indices(self.len(), &|one, other| compare(&self[one], &self[other]));
        permute(self, sources);
    }

    fn shared_sort_by_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K) {
        let keys: Vec<K> = self.iter().map(key).collect();
        permute(self, sorted_indices(keys.len(), &|one, other| keys[one].cmp(&keys[other])));
    }
}

fn sorted_indices(len: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut indices = Vec::from_iter(0..len);
    indices.sort_by(|one, other| compare(*one, *other));
    indices
}

/// Moves the item at `sources[i]` to `i`, one cycle of the permutation at a time.
#[inline(never)]
fn permute<T>(items: &mut [T], mut sources: Vec<usize>) {
    for start in 0..items.len() {
        let mut at = start;
        loop {
            // Setting `sources[at]` to `at` marks the position as done, so a later `start` on this cycle stops at once.
            let source = std::mem::replace(&mut sources[at], at);
            if source == start {
                break;
            }
            items.swap(at, source);
            at = source;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::SharedSort;

    proptest::proptest! {
        #[test]
        fn it_sorts_as_the_standard_stable_sort(items: Vec<u8>) {
            let mut ours = items.clone();
            let mut expected = items;
            ours.shared_sort_by_key(|item| item % 7);
            expected.sort_by_key(|item| item % 7);
            assert_eq!(ours, expected);

            ours.shared_sort();
            expected.sort();
            assert_eq!(ours, expected);
        }
    }
}
