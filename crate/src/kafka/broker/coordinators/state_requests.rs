//! Encodes the persister's operations as requests to the share coordinator on another broker, and decodes the
//! responses. Each kind of operation has its own API.

use std::collections::VecDeque;

use bytes::Bytes;

use super::persister::Pending;
use super::{decode, send};
use crate::kafka::broker::metadata_cache::MetadataCache;
use crate::kafka::broker::replica::PartitionKey;
use crate::kafka::coordinator::share::StateOperation::{self, Delete, Initialize, Read, ReadSummary, Write};
use crate::kafka::coordinator::share::{ShareState, StateResult};
use crate::kafka::network::Context;
use crate::kafka::network::peers::{Channel, Peers};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::share::state::*;

/// The name that Kafka's error messages use for the operation.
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

    // Sends the batch as a `$request`, whose topics have the type `$topic`. The closure `$to_entry` takes a partition's
    // index and operation. It returns the partition's entry in the request, or `None` for another kind of operation.
    macro_rules! send_as {
        ($request:ident, $topic:ident, $to_entry:expr) => {{
            let to_entry: fn(i32, &StateOperation) -> Option<_> = $to_entry;
            let mut body = $request { group_id: first.key.group.clone(), ..Default::default() };
            for Pending { key, operation, .. } in batch {
                let Some(entry) = to_entry(key.partition, operation) else { continue };
                match body.topics.iter_mut().rfind(|topic| topic.topic_id == key.topic_id) {
                    Some(topic) => topic.partitions.push(entry),
                    None => body.topics.push($topic {
                        topic_id: key.topic_id,
                        partitions: vec![entry],
                        ..Default::default()
                    }),
                }
            }
            send(cx, peers, metadata, Channel::ShareState, broker, &body)
        }};
    }

    match first.operation {
        Initialize { .. } => send_as!(InitializeShareGroupStateRequest, InitializeStateData, |partition, operation| {
            let &Initialize { state_epoch, start_offset } = operation else { return None };
            Some(InitializePartition { partition, state_epoch, start_offset, ..Default::default() })
        }),
        Read { .. } => send_as!(ReadShareGroupStateRequest, ReadStateData, |partition, operation| {
            let &Read { leader_epoch } = operation else { return None };
            Some(ReadPartition { partition, leader_epoch, ..Default::default() })
        }),
        Write(_) => send_as!(WriteShareGroupStateRequest, WriteStateData, |partition, operation| {
            let Write(write) = operation else { return None };
            Some(WritePartition { partition, ..write.clone() })
        }),
        Delete => send_as!(DeleteShareGroupStateRequest, DeleteStateData, |partition, operation| {
            let Delete = operation else { return None };
            Some(DeletePartition { partition, ..Default::default() })
        }),
        ReadSummary => send_as!(ReadShareGroupStateSummaryRequest, ReadStateData, |partition, operation| {
            let ReadSummary = operation else { return None };
            Some(ReadPartition { partition, ..Default::default() })
        }),
    }
}

/// Decodes the response to operations of the same kind as `kind`, and returns each partition's result. A missing or
/// malformed response has no results.
pub(super) fn results(kind: &StateOperation, frame: Option<Bytes>) -> VecDeque<(PartitionKey, StateResult)> {
    let mut results = VecDeque::new();

    // Decodes the frame as a `$response`, and adds each partition's result to `results`. The second argument is written
    // like a closure: it converts a partition's entry in the response, if that has no error, to a `ShareState`.
    macro_rules! decode_as {
        ($response:ident, |$entry:ident| $share_state:expr) => {
            for topic in decode::<$response>(frame).unwrap_or_default().results {
                for $entry in topic.partitions {
                    let error = ErrorCode($entry.error_code);
                    let result = if error.is_error() { Err((error, $entry.error_message)) } else { Ok($share_state) };
                    results.push_back(((topic.topic_id, $entry.partition), result));
                }
            }
        };
    }

    match kind {
        // These three responses have the same layout and carry no state, so one type decodes them all.
        Initialize { .. } | Write(_) | Delete => {
            decode_as!(WriteShareGroupStateResponse, |entry| ShareState::default())
        }
        Read { .. } => decode_as!(ReadShareGroupStateResponse, |entry| ShareState {
            state_epoch: entry.state_epoch,
            start_offset: entry.start_offset,
            batches: entry.state_batches,
            ..Default::default()
        }),
        ReadSummary => decode_as!(ReadShareGroupStateSummaryResponse, |entry| ShareState {
            state_epoch: entry.state_epoch,
            leader_epoch: entry.leader_epoch,
            start_offset: entry.start_offset,
            delivery_complete_count: entry.delivery_complete_count,
            batches: Vec::new(),
        }),
    }
    results
}
