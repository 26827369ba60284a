//! What the runtime requires of a coordinator (Kafka's `CoordinatorShard`).

use bytes::Bytes;

use super::Context;
use crate::protocol::record::NO_SEQUENCE;
use crate::protocol::wire::WireError;

/// Identifies a request until the shard responds to it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct RequestToken(pub u64);

/// A producer id with its epoch.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Producer {
    pub id: i64,
    pub epoch: i16,
}

/// Where a replayed record is in the log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct RecordPosition {
    pub offset: i64,
    /// The producer id of the transaction that the record belongs to.
    pub transaction: Option<i64>,
}

/// A record of an internal topic.
pub(crate) trait CoordinatorRecord: Sized {
    /// The key and the value. A tombstone has no value.
    fn encode(&self) -> Result<(Bytes, Option<Bytes>), WireError>;

    /// Decodes a record. Returns `None` for a record type that this coordinator skips.
    fn decode(key: &Bytes, value: Option<&Bytes>) -> Result<Option<Self>, WireError>;
}

/// The state of one partition of an internal topic. The default value is the state of an empty log.
pub(crate) trait Shard: Clone + Default {
    type Request;
    type Response: Clone;
    type Record: CoordinatorRecord;
    /// Deferred work. Equal tasks share one timer.
    type Task: Clone + Ord;
    /// State that all shards of one broker share.
    type Shared: Clone;

    /// The base sequence that Kafka gives every batch of this topic. It is never checked.
    const BASE_SEQUENCE: i32 = NO_SEQUENCE;

    /// Applies a record, while loading and after an append.
    fn replay(&mut self, position: RecordPosition, record: Self::Record);

    /// Applies the marker that ends a producer's transaction in this partition.
    fn replay_marker(&mut self, _producer_id: i64, _committed: bool) {}

    /// Called once the whole log is replayed, before the first request.
    fn on_loaded(&mut self, cx: &mut Context<'_, Self>);

    /// Called after the cluster's topics, configs or features have changed.
    fn on_metadata_update(&mut self, _cx: &mut Context<'_, Self>) {}

    /// Handles a request. The shard responds to `token` exactly once, in this call or a later one. If the shard is
    /// unloaded first, the runtime fails the request with NOT_COORDINATOR.
    fn handle(&mut self, cx: &mut Context<'_, Self>, token: RequestToken, request: Self::Request);

    /// Runs a task that is due.
    fn run(&mut self, cx: &mut Context<'_, Self>, task: Self::Task);
}
