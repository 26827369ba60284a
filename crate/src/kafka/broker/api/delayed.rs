//! Retries and expires delayed operations: requests that wait in the purgatory, such as a Fetch that has no data yet.
//! Each operation is passed back to the handler of its API.

use crate::basics::ordered::BTreeSet;
use crate::kafka::broker::Broker;
use crate::kafka::broker::replica::{DelayedId, PartitionKey};
use crate::kafka::network::Context;

use super::delete_records::DelayedDeleteRecords;
use super::fetch::DelayedFetch;
use super::produce::DelayedProduce;
use super::write_txn_markers::DelayedMarkers;

#[derive(Debug, Clone)]
pub(crate) enum Delayed {
    Produce(DelayedProduce),
    Fetch(DelayedFetch),
    DeleteRecords(DelayedDeleteRecords),
    Markers(DelayedMarkers),
    /// A ShareFetch. Only its token is here, because the `share` module keeps its state.
    ShareFetch(u64),
}

impl Broker {
    /// Checks the operations that wait on changed partitions. Returns false if no partition has changed.
    pub(crate) fn complete_delayed(&mut self, cx: &mut Context<'_>) -> bool {
        let mut changed = false;
        let mut waiting = BTreeSet::new();
        while let Some(key) = self.replicas.purgatory.next_touched() {
            changed = true;
            self.check_watchers(cx, key, &mut waiting);
        }
        changed
    }

    pub(crate) fn try_complete_watchers(&mut self, cx: &mut Context<'_>, key: PartitionKey) {
        self.check_watchers(cx, key, &mut BTreeSet::new());
    }

    /// Tries to complete the operations that wait on one partition.
    ///
    /// Checking an operation examines all of its partitions, so one check is enough even if several of them changed.
    /// `waiting` collects the operations that were checked and must keep waiting, and these are skipped. It is cleared
    /// when an operation completes, because that may have changed what the others wait for.
    fn check_watchers(&mut self, cx: &mut Context<'_>, key: PartitionKey, waiting: &mut BTreeSet<DelayedId>) {
        for id in self.replicas.purgatory.watchers(key) {
            if waiting.contains(&id) {
                continue;
            }

            let operation = self.replicas.purgatory.take(id);
            match operation.and_then(|operation| self.try_complete(cx, operation)) {
                Some(operation) => {
                    self.replicas.purgatory.put_back(id, operation);
                    waiting.insert(id);
                }
                None => {
                    self.replicas.purgatory.remove(id);
                    waiting.clear();
                }
            }
        }
    }

    /// Returns the operation if it must keep waiting.
    fn try_complete(&mut self, cx: &mut Context<'_>, operation: Delayed) -> Option<Delayed> {
        match operation {
            Delayed::Produce(produce) => self.produce_handler().try_complete(cx, produce).map(Delayed::Produce),
            Delayed::Fetch(fetch) => self.fetch_handler().try_complete(cx, fetch).map(Delayed::Fetch),
            Delayed::ShareFetch(token) => self.share_handler().try_complete(cx, token).map(Delayed::ShareFetch),
            Delayed::Markers(markers) => self.marker_handler().try_complete(cx, markers).map(Delayed::Markers),
            Delayed::DeleteRecords(delete) => self
                .delete_records_handler()
                .try_complete(cx, delete)
                .map(Delayed::DeleteRecords),
        }
    }

    pub(crate) fn expire_delayed(&mut self, cx: &mut Context<'_>) {
        while let Some(operation) = self.replicas.purgatory.take_expired(cx.now()) {
            match operation {
                Delayed::Produce(produce) => self.produce_handler().expire(cx, produce),
                Delayed::Fetch(fetch) => self.fetch_handler().complete(cx, fetch),
                Delayed::ShareFetch(token) => self.share_handler().complete(cx, token),
                Delayed::Markers(markers) => self.marker_handler().complete(cx, markers),
                Delayed::DeleteRecords(delete) => self.delete_records_handler().expire(cx, delete),
            }
        }
    }
}
