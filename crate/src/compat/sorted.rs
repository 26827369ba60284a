//! The released maps and sets that are backed by sorted vectors. New code uses [`crate::ordered`] instead.

use std::borrow::Borrow;
use std::fmt;
use std::iter::FusedIterator;
use std::ops::{Bound, Range, RangeBounds};

use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// A map in ascending order of its keys.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct BTreeMap<K, V> {
    entries: Vec<(K, V)>,
}

/// A set in ascending order.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct BTreeSet<T> {
    entries: Vec<T>,
}

/// The indices of a sorted slice whose keys lie in `range`. They are empty if its start is after its end.
fn indices<T, K: Borrow<Q>, Q: Ord + ?Sized>(
    sorted: &[T],
    key: impl Fn(&T) -> &K,
    range: &impl RangeBounds<Q>,
) -> Range<usize> {
    let below = |limit: &Q| sorted.partition_point(|item| key(item).borrow() < limit);
    let up_to = |limit: &Q| sorted.partition_point(|item| key(item).borrow() <= limit);

    let end = match range.end_bound() {
        Bound::Included(limit) => up_to(limit),
        Bound::Excluded(limit) => below(limit),
        Bound::Unbounded => sorted.len(),
    };
    let start = match range.start_bound() {
        Bound::Included(limit) => below(limit),
        Bound::Excluded(limit) => up_to(limit),
        Bound::Unbounded => 0,
    };
    start.min(end)..end
}

/// Implements what the map and the set have in common.
///
/// The arguments are the type, its type parameters, the type of an entry, the `Formatter` method that prints it, and a
/// pattern for an entry followed by the arguments that are passed to `insert`.
macro_rules! collection {
    (
        $name:ty, [$key:ident $(, $value:ident)?], $entry:ty, $debug:ident,
        $parts:pat => $first:ident $(, $second:ident)?
    ) => {
        impl<$key $(, $value)?> $name {
            pub const fn new() -> Self { Self { entries: Vec::new() } }
            pub fn len(&self) -> usize { self.entries.len() }
            pub fn is_empty(&self) -> bool { self.entries.is_empty() }
            pub fn clear(&mut self) { self.entries.clear(); }
            pub fn pop_first(&mut self) -> Option<$entry> { (!self.is_empty()).then(|| self.entries.remove(0)) }
            pub fn pop_last(&mut self) -> Option<$entry> { self.entries.pop() }
        }

        impl<$key $(, $value)?> Default for $name {
            fn default() -> Self { Self::new() }
        }

        impl<$key: fmt::Debug $(, $value: fmt::Debug)?> fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result { f.$debug().entries(self).finish() }
        }

        impl<$key: Ord $(, $value)?> Extend<$entry> for $name {
            fn extend<I: IntoIterator<Item = $entry>>(&mut self, entries: I) {
                for $parts in entries {
                    self.insert($first $(, $second)?);
                }
            }
        }

        impl<$key: Ord $(, $value)?> FromIterator<$entry> for $name {
            fn from_iter<I: IntoIterator<Item = $entry>>(entries: I) -> Self {
                let mut collection = Self::new();
                collection.extend(entries);
                collection
            }
        }

        impl<$key: Ord $(, $value)?, const N: usize> From<[$entry; N]> for $name {
            fn from(entries: [$entry; N]) -> Self { entries.into_iter().collect() }
        }

        impl<$key $(, $value)?> IntoIterator for $name {
            type Item = $entry;
            type IntoIter = std::vec::IntoIter<$entry>;
            fn into_iter(self) -> Self::IntoIter { self.entries.into_iter() }
        }
    };
}

collection!(BTreeMap<K, V>, [K, V], (K, V), debug_map, (key, value) => key, value);
collection!(BTreeSet<T>, [T], T, debug_set, item => item);

/// Defines the iterator `$name` over a map's entries, and implements `IntoIterator` for a reference to the map by
/// calling `$method`. With `mut`, the reference and the values are mutable.
macro_rules! map_iterator {
    ($name:ident, $method:ident $(, $mutable:tt)?) => {
        pub struct $name<'a, K, V>(std::slice::$name<'a, (K, V)>);

        impl<'a, K, V> Iterator for $name<'a, K, V> {
            type Item = (&'a K, &'a $($mutable)? V);
            fn next(&mut self) -> Option<Self::Item> { self.0.next().map(|entry| (&entry.0, &$($mutable)? entry.1)) }
            fn size_hint(&self) -> (usize, Option<usize>) { self.0.size_hint() }
        }

        impl<K, V> DoubleEndedIterator for $name<'_, K, V> {
            fn next_back(&mut self) -> Option<Self::Item> {
                self.0.next_back().map(|entry| (&entry.0, &$($mutable)? entry.1))
            }
        }

        impl<K, V> ExactSizeIterator for $name<'_, K, V> {}

        impl<'a, K, V> IntoIterator for &'a $($mutable)? BTreeMap<K, V> {
            type Item = (&'a K, &'a $($mutable)? V);
            type IntoIter = $name<'a, K, V>;
            fn into_iter(self) -> Self::IntoIter { self.$method() }
        }
    };
}

map_iterator!(Iter, iter);
map_iterator!(IterMut, iter_mut, mut);

impl<K, V> FusedIterator for Iter<'_, K, V> {}

impl<K, V> Clone for Iter<'_, K, V> {
    fn clone(&self) -> Self {
        Iter(self.0.clone())
    }
}

impl<K, V> BTreeMap<K, V> {
    pub fn iter(&self) -> Iter<'_, K, V> {
        Iter(self.entries.iter())
    }

    pub fn iter_mut(&mut self) -> IterMut<'_, K, V> {
        IterMut(self.entries.iter_mut())
    }

    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &K> + ExactSizeIterator + Clone {
        self.iter().map(|(key, _)| key)
    }

    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> + ExactSizeIterator + Clone {
        self.iter().map(|(_, value)| value)
    }

    pub fn values_mut(&mut self) -> impl DoubleEndedIterator<Item = &mut V> + ExactSizeIterator {
        self.iter_mut().map(|(_, value)| value)
    }

    pub fn into_keys(self) -> impl DoubleEndedIterator<Item = K> + ExactSizeIterator {
        self.entries.into_iter().map(|(key, _)| key)
    }

    pub fn into_values(self) -> impl DoubleEndedIterator<Item = V> + ExactSizeIterator {
        self.entries.into_iter().map(|(_, value)| value)
    }

    pub fn first_key_value(&self) -> Option<(&K, &V)> {
        self.iter().next()
    }

    pub fn last_key_value(&self) -> Option<(&K, &V)> {
        self.iter().next_back()
    }

    pub fn last_entry(&mut self) -> Option<OccupiedEntry<'_, K, V>> {
        let index = self.entries.len().checked_sub(1)?;
        Some(OccupiedEntry { entries: &mut self.entries, index })
    }

    pub fn retain(&mut self, mut keep: impl FnMut(&K, &mut V) -> bool) {
        self.entries.retain_mut(|(key, value)| keep(key, value));
    }
}

impl<K: Ord, V> BTreeMap<K, V> {
    /// Where the key is, or else where it belongs.
    fn search<Q: Ord + ?Sized>(&self, key: &Q) -> Result<usize, usize>
    where
        K: Borrow<Q>,
    {
        self.entries.binary_search_by(|(known, _)| known.borrow().cmp(key))
    }

    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.search(key).ok().map(|index| &self.entries[index].1)
    }

    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        self.search(key).ok().map(|index| &mut self.entries[index].1)
    }

    pub fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.search(key).is_ok()
    }

    /// Returns the previous value.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.search(&key) {
            Ok(index) => Some(std::mem::replace(&mut self.entries[index].1, value)),
            Err(index) => {
                self.entries.insert(index, (key, value));
                None
            }
        }
    }

    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        self.search(key).ok().map(|index| self.entries.remove(index).1)
    }

    pub fn entry(&mut self, key: K) -> Entry<'_, K, V> {
        let index = self.search(&key);
        Entry { entries: &mut self.entries, index, key }
    }

    pub fn range<Q: Ord + ?Sized>(&self, range: impl RangeBounds<Q>) -> Iter<'_, K, V>
    where
        K: Borrow<Q>,
    {
        Iter(self.entries[indices(&self.entries, |(key, _)| key, &range)].iter())
    }

    pub fn range_mut<Q: Ord + ?Sized>(&mut self, range: impl RangeBounds<Q>) -> IterMut<'_, K, V>
    where
        K: Borrow<Q>,
    {
        let range = indices(&self.entries, |(key, _)| key, &range);
        IterMut(self.entries[range].iter_mut())
    }

    /// Removes and returns the entries from `key` on.
    pub fn split_off<Q: Ord + ?Sized>(&mut self, key: &Q) -> Self
    where
        K: Borrow<Q>,
    {
        let (Ok(index) | Err(index)) = self.search(key);
        BTreeMap { entries: self.entries.split_off(index) }
    }
}

/// A key's entry in a map, occupied or not.
pub struct Entry<'a, K, V> {
    entries: &'a mut Vec<(K, V)>,
    /// Where the key is, or else where it belongs.
    index: Result<usize, usize>,
    key: K,
}

impl<'a, K, V> Entry<'a, K, V> {
    pub fn or_insert_with(self, value: impl FnOnce() -> V) -> &'a mut V {
        let (Ok(index) | Err(index)) = self.index;
        if self.index.is_err() {
            self.entries.insert(index, (self.key, value()));
        }
        &mut self.entries[index].1
    }

    pub fn or_insert(self, value: V) -> &'a mut V {
        self.or_insert_with(|| value)
    }

    pub fn or_default(self) -> &'a mut V
    where
        V: Default,
    {
        self.or_insert_with(V::default)
    }

    pub fn and_modify(self, change: impl FnOnce(&mut V)) -> Self {
        if let Ok(index) = self.index {
            change(&mut self.entries[index].1);
        }
        self
    }
}

pub struct OccupiedEntry<'a, K, V> {
    entries: &'a mut Vec<(K, V)>,
    index: usize,
}

impl<K, V> OccupiedEntry<'_, K, V> {
    pub fn key(&self) -> &K {
        &self.entries[self.index].0
    }

    pub fn get(&self) -> &V {
        &self.entries[self.index].1
    }

    pub fn get_mut(&mut self) -> &mut V {
        &mut self.entries[self.index].1
    }
}

impl<T> BTreeSet<T> {
    pub fn iter(&self) -> std::slice::Iter<'_, T> {
        self.entries.iter()
    }

    pub fn first(&self) -> Option<&T> {
        self.entries.first()
    }

    pub fn last(&self) -> Option<&T> {
        self.entries.last()
    }

    pub fn retain(&mut self, keep: impl FnMut(&T) -> bool) {
        self.entries.retain(keep);
    }
}

impl<T: Ord> BTreeSet<T> {
    pub fn contains<Q: Ord + ?Sized>(&self, item: &Q) -> bool
    where
        T: Borrow<Q>,
    {
        self.entries
            .binary_search_by(|known| known.borrow().cmp(item))
            .is_ok()
    }

    /// Adds an item, and returns whether it is new.
    pub fn insert(&mut self, item: T) -> bool {
        let Err(index) = self.entries.binary_search(&item) else { return false };
        self.entries.insert(index, item);
        true
    }

    /// Removes an item, and returns whether it was present.
    pub fn remove<Q: Ord + ?Sized>(&mut self, item: &Q) -> bool
    where
        T: Borrow<Q>,
    {
        let Ok(index) = self.entries.binary_search_by(|known| known.borrow().cmp(item)) else { return false };
        self.entries.remove(index);
        true
    }

    pub fn range<Q: Ord + ?Sized>(&self, range: impl RangeBounds<Q>) -> std::slice::Iter<'_, T>
    where
        T: Borrow<Q>,
    {
        self.entries[indices(&self.entries, |item| item, &range)].iter()
    }
}

impl<'a, T> IntoIterator for &'a BTreeSet<T> {
    type Item = &'a T;
    type IntoIter = std::slice::Iter<'a, T>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

/// A map is serialized as a list of pairs, which is how postcard writes a standard map too.
impl<K: Serialize, V: Serialize> Serialize for BTreeMap<K, V> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.entries.serialize(serializer)
    }
}

impl<'de, K: Deserialize<'de> + Ord, V: Deserialize<'de>> Deserialize<'de> for BTreeMap<K, V> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Vec::<(K, V)>::deserialize(deserializer).map(|entries| entries.into_iter().collect())
    }
}
