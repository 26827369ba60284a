//! Operations that wait for something to happen on a partition (`DelayedOperationPurgatory`).
//!
//! An operation is stored once and watches each partition that it waits for, so an event on one partition checks no
//! other operation. It ends when its condition holds, at its deadline, or when its connection closes.

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::protocol::node::{ConnId, Instant};

use super::partition::PartitionKey;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct DelayedId(u64);

/// What an operation waits for.
#[derive(Debug, Clone)]
pub(crate) struct Wait {
    pub partitions: Vec<PartitionKey>,
    pub deadline: Instant,
    /// `None` if the operation comes from this process.
    pub conn: Option<ConnId>,
}

#[derive(Debug, Clone)]
pub(crate) struct Purgatory<T> {
    next_id: u64,
    /// An operation is `None` while it is being checked.
    operations: BTreeMap<DelayedId, (Wait, Option<T>)>,
    watchers: BTreeSet<(PartitionKey, DelayedId)>,
    deadlines: BTreeSet<(Instant, DelayedId)>,
    /// The operation of each connection. There is at most one, because a connection is muted while its request waits.
    by_connection: BTreeMap<ConnId, DelayedId>,
    /// Partitions whose watchers must be checked.
    touched: BTreeSet<PartitionKey>,
}

impl<T> Purgatory<T> {
    pub(crate) fn new() -> Purgatory<T> {
        Purgatory {
            next_id: 0,
            operations: BTreeMap::new(),
            watchers: BTreeSet::new(),
            deadlines: BTreeSet::new(),
            by_connection: BTreeMap::new(),
            touched: BTreeSet::new(),
        }
    }

    pub(crate) fn add(&mut self, wait: Wait, operation: T) {
        let id = DelayedId(self.next_id);
        self.next_id += 1;
        self.watchers.extend(wait.partitions.iter().map(|key| (*key, id)));
        if let Some(conn) = wait.conn {
            self.by_connection.insert(conn, id);
        }
        self.deadlines.insert((wait.deadline, id));
        self.operations.insert(id, (wait, Some(operation)));
    }

    /// The operations that watch a partition, oldest first.
    pub(crate) fn watchers(&self, key: PartitionKey) -> Vec<DelayedId> {
        self.watchers
            .range((key, DelayedId(0))..=(key, DelayedId(u64::MAX)))
            .map(|(_, id)| *id)
            .collect()
    }

    /// Takes an operation out to check it. Call [`Self::put_back`] or [`Self::remove`] afterwards.
    pub(crate) fn take(&mut self, id: DelayedId) -> Option<T> {
        self.operations.get_mut(&id)?.1.take()
    }

    pub(crate) fn put_back(&mut self, id: DelayedId, operation: T) {
        if let Some((_, slot)) = self.operations.get_mut(&id) {
            *slot = Some(operation);
        }
    }

    pub(crate) fn remove(&mut self, id: DelayedId) -> Option<T> {
        let (wait, operation) = self.operations.remove(&id)?;
        for key in wait.partitions {
            self.watchers.remove(&(key, id));
        }
        if let Some(conn) = wait.conn {
            self.by_connection.remove(&conn);
        }
        self.deadlines.remove(&(wait.deadline, id));
        operation
    }

    /// Drops the operation of a closed connection.
    pub(crate) fn cancel(&mut self, conn: ConnId) {
        if let Some(id) = self.by_connection.get(&conn).copied() {
            self.remove(id);
        }
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        self.deadlines.first().map(|(deadline, _)| *deadline)
    }

    pub(crate) fn take_expired(&mut self, now: Instant) -> Option<T> {
        let (_, id) = self.deadlines.first().filter(|(deadline, _)| *deadline <= now)?;
        self.remove(*id)
    }

    /// Marks a partition as changed.
    pub(crate) fn touch(&mut self, key: PartitionKey) {
        self.touched.insert(key);
    }

    pub(crate) fn next_touched(&mut self) -> Option<PartitionKey> {
        self.touched.pop_first()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::wire::Uuid;

    #[test]
    fn a_completed_operation_stops_watching_its_idle_partitions() {
        let busy = (Uuid([1; 16]), 0);
        let idle = (Uuid([1; 16]), 1);
        let mut purgatory = Purgatory::new();
        purgatory.add(Wait { partitions: vec![busy, idle], deadline: Instant(5), conn: None }, "fetch");
        let id = purgatory.watchers(busy)[0];
        assert_eq!(purgatory.take(id), Some("fetch"));
        purgatory.remove(id);
        assert_eq!((purgatory.watchers(idle), purgatory.next_timeout()), (vec![], None));
    }
}
