//! Replacements for the standard `BTreeMap` and `BTreeSet` in the page's wasm. They have the same interface and order,
//! and compile to much less code.
//!
//! The engine has over 200 types of map, and each type of B-tree is 5 KB of wasm. Native builds keep the B-trees, so
//! every comparison of trace hashes also compares the two implementations. When the crate needs another method of the
//! standard types, add it here.
//!
//! These types differ from the standard ones in two ways: a reversed range is empty and does not panic, and only a
//! map's `iter` knows its length.

mod chunks;
mod map;
mod set;
#[cfg(test)]
mod tests;

pub(crate) use self::map::BTreeMap;
pub(crate) use self::set::BTreeSet;

/// Implements `Default`, `Extend`, `FromIterator` and `From` an array for a map or a set.
///
/// In `collection!(BTreeMap<K, V>, (K, V), (key, value) => (key, value))`, the second argument is the item type. The
/// third is a pattern for an item, followed by the arguments that are passed to `insert`.
macro_rules! collection {
    ($name:ident<$key:ident $(, $value:ident)?>, $item:ty, $entry:pat => ($($argument:ident),*)) => {
        impl<$key $(, $value)?> Default for $name<$key $(, $value)?> {
            fn default() -> Self {
                Self::new()
            }
        }

        impl<$key: Ord $(, $value)?> Extend<$item> for $name<$key $(, $value)?> {
            fn extend<I: IntoIterator<Item = $item>>(&mut self, entries: I) {
                for $entry in entries {
                    self.insert($($argument),*);
                }
            }
        }

        impl<$key: Ord $(, $value)?> FromIterator<$item> for $name<$key $(, $value)?> {
            fn from_iter<I: IntoIterator<Item = $item>>(entries: I) -> Self {
                let mut collection = Self::new();
                collection.extend(entries);
                collection
            }
        }

        impl<$key: Ord $(, $value)?, const N: usize> From<[$item; N]> for $name<$key $(, $value)?> {
            fn from(entries: [$item; N]) -> Self {
                entries.into_iter().collect()
            }
        }
    };
}
use collection;

/// Defines an iterator type that wraps another iterator and maps each of its items.
///
/// `iterator!(Keys<'a, K, V>(Inner) -> &'a K, (key, _) => key, Clone)` defines `Keys`, which wraps an `Inner` and turns
/// each `(key, _)` into `key`. The final `Clone` is optional; the two `@` rules implement it or do nothing.
///
/// A named type is used because its borrow ends with its last use, unlike that of an `impl Iterator`.
macro_rules! iterator {
    ($name:ident<$($parameter:tt),*>($inner:ty) -> $item:ty, $entry:pat => $mapped:expr $(, $clone:ident)?) => {
        pub struct $name<$($parameter),*>($inner);

        impl<$($parameter),*> Iterator for $name<$($parameter),*> {
            type Item = $item;

            fn next(&mut self) -> Option<$item> {
                self.0.next().map(|$entry| $mapped)
            }

            fn last(mut self) -> Option<$item> {
                self.next_back()
            }
        }

        impl<$($parameter),*> DoubleEndedIterator for $name<$($parameter),*> {
            fn next_back(&mut self) -> Option<$item> {
                self.0.next_back().map(|$entry| $mapped)
            }
        }

        iterator!(@$($clone)? $name<$($parameter),*>);
    };
    (@Clone $name:ident<$($parameter:tt),*>) => {
        impl<$($parameter),*> Clone for $name<$($parameter),*> {
            fn clone(&self) -> Self {
                $name(self.0.clone())
            }
        }
    };
    (@$name:ident<$($parameter:tt),*>) => {};
}
use iterator;
