//! The persister's operations as requests to another broker, and the responses as results.

use std::collections::VecDeque;

use bytes::Bytes;

use super::persister::Pending;
use super::{decode, send};
use crate::broker::metadata_cache::MetadataCache;
use crate::broker::replica::PartitionKey;
use crate::coordinator::share::StateOperation::{self, Delete, Initialize, Read, ReadSummary, Write};
use crate::coordinator::share::{ShareState, StateResult};
use crate::network::Context;
use crate::network::peers::{Channel, Peers};
use crate::wire::ErrorCode;
use crate::wire::messages::share::state::*;

/// The operation in Kafka's error messages.
pub(super) fn name(operation: &StateOperation) -> &'static str {
    match operation {
        Initialize { .. } => "initialize state",
        Read { .. } => "read state",
        Write(_) => "write state",
        Delete => "delete state",
        ReadSummary => "read state summary",
    }
}

/// Sends operations of one kind and one group. Returns false if the broker has no address.
pub(super) fn send_batch(
    cx: &mut Context<'_>,
    peers: &mut Peers,
    metadata: &MetadataCache,
    broker: i32,
    batch: &[Pending],
) -> bool {
    let Some(first) = batch.first() else { return false };

    // Builds a `$request` with one `$partition` for each pair of index and operation that matches `$pattern`, and sends
    // it.
    macro_rules! request {
        ($request:ident, $topic:ident, $pattern:pat => $partition:expr) => {{
            let mut body = $request { group_id: first.key.group.clone(), ..Default::default() };
            for Pending { key, operation, .. } in batch {
                let $pattern = (key.partition, operation) else { continue };
                match body.topics.iter_mut().rfind(|topic| topic.topic_id == key.topic_id) {
                    Some(topic) => topic.partitions.push($partition),
                    None => body.topics.push($topic {
                        topic_id: key.topic_id,
                        partitions: vec![$partition],
                        ..Default::default()
                    }),
                }
            }
            send(cx, peers, metadata, Channel::ShareState, broker, &body)
        }};
    }

    match first.operation {
        Initialize { .. } => request!(InitializeShareGroupStateRequest, InitializeStateData,
            (partition, &Initialize { state_epoch, start_offset }) =>
                InitializePartition { partition, state_epoch, start_offset, ..Default::default() }),
        Read { .. } => request!(ReadShareGroupStateRequest, ReadStateData,
            (partition, &Read { leader_epoch }) => ReadPartition { partition, leader_epoch, ..Default::default() }),
        Write(_) => request!(WriteShareGroupStateRequest, WriteStateData,
            (partition, Write(write)) => WritePartition { partition, ..write.clone() }),
        Delete => request!(DeleteShareGroupStateRequest, DeleteStateData,
            (partition, Delete) => DeletePartition { partition, ..Default::default() }),
        ReadSummary => request!(ReadShareGroupStateSummaryRequest, ReadStateData,
            (partition, ReadSummary) => ReadPartition { partition, ..Default::default() }),
    }
}

/// The results in the response to operations of this kind.
pub(super) fn results(kind: &StateOperation, frame: Option<Bytes>) -> VecDeque<(PartitionKey, StateResult)> {
    let mut results = VecDeque::new();
    macro_rules! read {
        ($response:ident, $partition:ident => $state:expr) => {
            for topic in decode::<$response>(frame).unwrap_or_default().results {
                for $partition in topic.partitions {
                    let error = ErrorCode($partition.error_code);
                    let result = if error.is_error() { Err((error, $partition.error_message)) } else { Ok($state) };
                    results.push_back(((topic.topic_id, $partition.partition), result));
                }
            }
        };
    }

    match kind {
        // The three responses have the same fields.
        Initialize { .. } | Write(_) | Delete => read!(WriteShareGroupStateResponse, state => ShareState::default()),
        Read { .. } => read!(ReadShareGroupStateResponse, state => ShareState {
            state_epoch: state.state_epoch,
            start_offset: state.start_offset,
            batches: state.state_batches,
            ..Default::default()
        }),
        ReadSummary => read!(ReadShareGroupStateSummaryResponse, state => ShareState {
            state_epoch: state.state_epoch,
            leader_epoch: state.leader_epoch,
            start_offset: state.start_offset,
            delivery_complete_count: state.delivery_complete_count,
            batches: Vec::new(),
        }),
    }
    results
}
