//! Timers that can be replaced and cancelled by key.

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::protocol::node::{EventId, Instant};

#[derive(Debug, Clone)]
pub(super) struct Timers<K> {
    /// The deadline of each timer, and the event that set it.
    by_key: BTreeMap<K, (Instant, EventId)>,
    by_deadline: BTreeSet<(Instant, K)>,
}

impl<K: Clone + Ord> Timers<K> {
    pub(crate) fn new() -> Self {
        Timers { by_key: BTreeMap::new(), by_deadline: BTreeSet::new() }
    }

    pub(crate) fn set(&mut self, key: K, deadline: Instant, cause: EventId) {
        self.cancel(key.clone());
        self.by_key.insert(key.clone(), (deadline, cause));
        self.by_deadline.insert((deadline, key));
    }

    pub(crate) fn cancel(&mut self, key: K) {
        if let Some((deadline, _)) = self.by_key.remove(&key) {
            self.by_deadline.remove(&(deadline, key));
        }
    }

    pub(crate) fn retain(&mut self, keep: impl Fn(&K) -> bool) {
        self.by_key.retain(|key, _| keep(key));
        self.by_deadline.retain(|(_, key)| keep(key));
    }

    pub(crate) fn next_deadline(&self) -> Option<Instant> {
        self.by_deadline.first().map(|(deadline, _)| *deadline)
    }

    /// Removes the earliest timer if it is due.
    pub(crate) fn pop_due(&mut self, now: Instant) -> Option<(K, EventId)> {
        if self.next_deadline()? > now {
            return None;
        }

        let (_, key) = self.by_deadline.pop_first()?;
        let (_, cause) = self.by_key.remove(&key)?;
        Some((key, cause))
    }
}
