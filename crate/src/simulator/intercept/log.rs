//! The request log: the newest completed requests of real clients, with their responses, as undecoded frames.
//!
//! It has a separate queue for each class of request, with its own limits. So a flood of heartbeats or Produce requests
//! does not evict the rarer ones.

use std::collections::VecDeque;

use bytes::Bytes;

use super::RequestOutcome;
use super::fetch_sessions::SessionPartitions;
use crate::protocol::wire::messages::consumer_group_heartbeat::ConsumerGroupHeartbeatResponse;
use crate::protocol::wire::messages::fetch::{FetchResponse, PartitionData};
use crate::protocol::wire::messages::heartbeat::HeartbeatResponse;
use crate::protocol::wire::messages::share::fetch::{ShareFetchRequest, ShareFetchResponse};
use crate::protocol::wire::messages::share::heartbeat::ShareGroupHeartbeatResponse;
use crate::protocol::wire::{ApiKey, Message, RequestFrame, decode_response};
use crate::simulator::sim::Verb;

/// The limits of each class. The log is always on, so they are small compared with the memory of a cluster.
const ENTRIES_MAX: usize = 10_000;
const BYTES_MAX: usize = 8 << 20;
/// The largest frame that is copied. Copying a larger one would cost throughput.
const COPIED_BYTES_MAX: usize = 4 << 10;

/// Copies a small frame, which could otherwise keep a whole read buffer allocated.
pub(super) fn unshared(frame: &Bytes) -> Bytes {
    if frame.len() <= COPIED_BYTES_MAX { Bytes::copy_from_slice(frame) } else { frame.clone() }
}

pub(super) struct Entry {
    /// The position among all requests.
    pub ordinal: u64,
    pub time_ms: i64,
    pub broker: i32,
    pub request: RequestFrame,
    pub session_partitions: Option<SessionPartitions>,
    pub fault: Option<Verb>,
    pub outcome: RequestOutcome,
    pub response: Option<Bytes>,
}

impl Entry {
    pub(crate) fn new(ordinal: u64, time_ms: i64, broker: i32, request: RequestFrame) -> Entry {
        let outcome = RequestOutcome::Pending;
        Entry { ordinal, time_ms, broker, request, session_partitions: None, fault: None, outcome, response: None }
    }

    pub(crate) fn read_response<M: Message>(&self) -> Option<M> {
        decode_response(self.response.as_ref()?, self.request.version())
            .ok()
            .map(|(_, body)| body)
    }

    fn size_in_bytes(&self) -> usize {
        self.request.bytes().len() + self.response.as_ref().map_or(0, Bytes::len)
    }

    /// Whether it is a fetch or a heartbeat whose response has no records, assignment or error.
    fn is_idle(&self) -> bool {
        match self.request.api_key() {
            ApiKey::FETCH => self.is_idle_fetch(),
            ApiKey::HEARTBEAT => matches!(self.read_response(), Some(HeartbeatResponse { error_code: 0, .. })),
            ApiKey::CONSUMER_GROUP_HEARTBEAT => {
                matches!(
                    self.read_response(),
                    Some(ConsumerGroupHeartbeatResponse { error_code: 0, assignment: None, .. })
                )
            }
            ApiKey::SHARE_GROUP_HEARTBEAT => {
                matches!(
                    self.read_response(),
                    Some(ShareGroupHeartbeatResponse { error_code: 0, assignment: None, .. })
                )
            }
            ApiKey::SHARE_FETCH => self.is_idle_share_fetch(),
            _ => false,
        }
    }

    fn is_idle_fetch(&self) -> bool {
        let Some(FetchResponse { error_code: 0, responses, .. }) = self.read_response() else { return false };
        let has_no_records = |partition: &PartitionData| {
            partition
                .records
                .as_ref()
                .is_none_or(|records| records.size_in_bytes() == 0)
        };
        let mut results = responses.iter().flat_map(|topic| &topic.partitions);
        results.all(|partition| partition.error_code == 0 && has_no_records(partition))
    }

    /// A ShareFetch that carries acknowledgements is not idle, even if its response is empty.
    fn is_idle_share_fetch(&self) -> bool {
        let Some(ShareFetchResponse { error_code: 0, responses, .. }) = self.read_response() else { return false };
        let Some(ShareFetchRequest { topics, .. }) = self.request.read() else { return false };
        let mut results = responses.iter().flat_map(|topic| &topic.partitions);
        let mut requested = topics.iter().flat_map(|topic| &topic.partitions);
        results.all(|partition| partition.error_code == 0 && partition.acquired_records.is_empty())
            && requested.all(|partition| partition.acknowledgement_batches.is_empty())
    }
}

#[derive(Default)]
struct Queue {
    entries: VecDeque<Entry>,
    bytes: usize,
}

impl Queue {
    /// Adds an entry, and evicts the oldest ones beyond the limits. The new entry is kept whatever its size.
    fn push(&mut self, entry: Entry) {
        self.bytes += entry.size_in_bytes();
        while (self.entries.len() >= ENTRIES_MAX || self.bytes > BYTES_MAX)
            && let Some(oldest) = self.entries.pop_front()
        {
            self.bytes -= oldest.size_in_bytes();
        }
        self.entries.push_back(entry);
    }
}

#[derive(Default)]
pub(super) struct RequestLog {
    idle: Queue,
    produce: Queue,
    fetch: Queue,
    other: Queue,
}

impl RequestLog {
    pub(crate) fn push(&mut self, entry: Entry, outcome: RequestOutcome) {
        // Requests with a fault go with the rare ones, so that a flood of requests of the same API does not evict them.
        let queue = if entry.fault.is_some() {
            &mut self.other
        } else if entry.is_idle() {
            &mut self.idle
        } else {
            match entry.request.api_key() {
                ApiKey::PRODUCE => &mut self.produce,
                ApiKey::FETCH | ApiKey::SHARE_FETCH | ApiKey::SHARE_ACKNOWLEDGE => &mut self.fetch,
                _ => &mut self.other,
            }
        };
        queue.push(Entry { outcome, ..entry });
    }

    /// The entries of all classes, in no particular order.
    pub(crate) fn entries(&self) -> impl Iterator<Item = &Entry> {
        [&self.idle, &self.produce, &self.fetch, &self.other]
            .into_iter()
            .flat_map(|queue| &queue.entries)
    }
}
