//! Applies random operations to the compact collections and to the standard B-trees, and compares the results.

use std::collections as reference;
use std::ops::Bound;

use proptest::collection::vec;
use proptest::prelude::*;

use super::{BTreeMap, BTreeSet};

/// Evaluates an expression on our collection and on the reference.
macro_rules! assert_same {
    ($pair:ident, |$each:ident| $result:expr) => {
        assert_eq!(
            {
                let $each = &mut $pair.0;
                $result
            },
            {
                let $each = &mut $pair.1;
                $result
            }
        )
    };
}

fn bound(key: u16, kind: u16) -> Bound<u16> {
    [Bound::Included(key), Bound::Excluded(key), Bound::Unbounded][usize::from(kind % 3)]
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn a_map_behaves_as_the_standard_one(steps in vec((0..12, 0..600_u16, 1..200_u16), 0..150)) {
        let mut maps = (BTreeMap::<u16, u16>::new(), reference::BTreeMap::<u16, u16>::new());
        for (operation, key, other) in steps {
            let range = (bound(key, other), bound(key + other, other / 3));
            assert_same!(maps, |map| match operation {
                0 | 1 => Vec::from_iter((key..key + other).map(|key| map.insert(key, other))),
                2 => Vec::from_iter((key..key + other).rev().map(|key| Some(*map.entry(key).or_insert(key)))),
                3 => vec![Some(*map.entry(key).and_modify(|value| *value = other).or_default())],
                4 => Vec::from_iter((key..key + other).map(|key| map.remove(&key))),
                5 => [map.pop_first(), map.pop_last()].map(|entry| entry.map(|(key, _)| key)).to_vec(),
                6 => map.split_off(&key).into_keys().map(Some).collect(),
                7 => map.range_mut(range).rev().map(|(key, value)| Some(std::mem::replace(value, *key))).collect(),
                8 => map.values_mut().map(|value| Some(std::mem::replace(value, key))).collect(),
                9 => map.clone().into_values().rev().map(Some).collect(),
                _ => {
                    let mut visited = Vec::new();
                    map.retain(|known, _| {
                        visited.push(Some(*known));
                        known / other % 3 > 0
                    });
                    visited
                }
            });
            assert_same!(maps, |map| (map.len(), map.get(&key), map.last_key_value(), Vec::from_iter(map.iter())));
            assert_same!(maps, |map| (Vec::from_iter(map.range(range)), Vec::from_iter(map.range(range).rev())));
        }
        assert_same!(maps, |map| (format!("{map:?}"), postcard::to_vec(map).unwrap()));
        prop_assert_eq!(postcard::from_bytes(&postcard::to_vec(&maps.1).unwrap()), Ok(maps.0));
    }

    #[test]
    fn a_set_behaves_as_the_standard_one(items in vec(any::<u8>(), 0..300)) {
        let mut sets = (BTreeSet::new(), reference::BTreeSet::new());
        for item in items {
            assert_same!(sets, |set| (set.insert(item), set.remove(&(item / 4)), set.range(item..).nth(1)));
        }
        assert_same!(sets, |set| (format!("{set:?}"), postcard::to_vec(set).unwrap()));
        prop_assert_eq!(postcard::from_bytes(&postcard::to_vec(&sets.1).unwrap()), Ok(sets.0));
    }
}
