//! The transaction coordinator: producer epochs and two-phase commit, stored in `__transaction_state`.
//!
//! A shard takes [`TransactionRequest`]s and the results of marker writes. It produces records, responses, and
//! [`Marker`]s, which the broker delivers to the leaders of a transaction's partitions.

mod markers;
mod metadata;
mod producer_ids;
mod record;
mod shard;
mod snapshot;

pub(crate) use markers::Marker;
pub(crate) use metadata::EPOCH_BUMP_VERSION;
pub(crate) use producer_ids::ProducerIds;
pub(crate) use shard::{Operation, Shared, TransactionRequest, TransactionResponse, TransactionShard};
pub(crate) use snapshot::{TransactionSnapshot, is_state_name};

use crate::protocol::node::TopicPartition;

/// Builds one value for each run of partitions of the same topic, as the wire formats list them.
pub(crate) fn by_topic<'a, T>(
    partitions: impl IntoIterator<Item = &'a TopicPartition>,
    build: impl Fn(String, Vec<i32>) -> T,
) -> Vec<T> {
    let partitions: Vec<_> = partitions.into_iter().collect();
    let runs = partitions.chunk_by(|a, b| a.topic == b.topic);
    runs.filter_map(|run| {
        let topic = run.first()?.topic.clone();
        let indexes = run.iter().map(|entry| entry.partition).collect();
        Some(build(topic, indexes))
    })
    .collect()
}
