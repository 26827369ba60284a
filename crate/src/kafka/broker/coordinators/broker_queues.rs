//! Batches work for other brokers, with one request in flight to each.

use crate::basics::ordered::{BTreeMap, BTreeSet};

#[derive(Debug, Clone)]
pub(super) struct BrokerQueues<T> {
    /// The items that wait, by broker id. A broker without items has no entry.
    queued: BTreeMap<i32, Vec<T>>,
    in_flight: BTreeMap<i32, Vec<T>>,
}

impl<T> BrokerQueues<T> {
    pub(crate) fn new() -> Self {
        BrokerQueues { queued: BTreeMap::new(), in_flight: BTreeMap::new() }
    }

    pub(crate) fn push(&mut self, broker: i32, item: T) {
        self.queued.entry(broker).or_default().push(item);
    }

    /// Starts a request to a broker that has none in flight, and returns that broker and the request's items. The
    /// response identifies items by `key`, so a second item with the same key stays queued for the next request.
    pub(crate) fn next_batch<K: Ord>(&mut self, key: impl Fn(&T) -> K) -> Option<(i32, &[T])> {
        let mut keys = BTreeSet::new();
        self.start_batch(|item| keys.insert(key(item)))
    }

    /// Like [`Self::next_batch`], for a request that can only carry items of one kind: that of the oldest item.
    pub(crate) fn next_uniform_batch<K: PartialEq>(&mut self, kind: impl Fn(&T) -> K) -> Option<(i32, &[T])> {
        let mut oldest = None;
        self.start_batch(|item| *oldest.get_or_insert_with(|| kind(item)) == kind(item))
    }

    /// Moves the items that `takes` selects into flight, for the first broker that has items and no request in flight.
    fn start_batch(&mut self, takes: impl FnMut(&mut T) -> bool) -> Option<(i32, &[T])> {
        let (&broker, queue) = self
            .queued
            .iter_mut()
            .find(|(broker, _)| !self.in_flight.contains_key(broker))?;
        let batch = queue.extract_if(.., takes).collect();
        if queue.is_empty() {
            self.queued.remove(&broker);
        }
        Some((broker, self.in_flight.entry(broker).or_insert(batch)))
    }

    /// Ends the request in flight to `broker`, and returns its items. If the broker was unreachable, also returns the
    /// items that are queued for it, so that they can be routed again.
    pub(crate) fn finish(&mut self, broker: i32, was_reachable: bool) -> Vec<T> {
        let mut items = self.in_flight.remove(&broker).unwrap_or_default();
        if !was_reachable {
            items.extend(self.queued.remove(&broker).unwrap_or_default());
        }
        items
    }
}
