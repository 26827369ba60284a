//! Fetch: returns batches as they are stored in the log, and delays the response until there is enough data
//! (`KafkaApis.handleFetchRequest`, `ReplicaManager.fetchMessages`, `DelayedFetch`).
//!
//! 1. The request's fetch session (`fetch_sessions`) says which partitions to read.
//! 2. All of them are read once (`read`). If that yields less than `min_bytes`, the result is discarded, and the
//!    request waits in the purgatory, which holds the broker's delayed requests.
//! 3. When enough data has arrived or the wait expires, the partitions are read again.
//! 4. The session removes the unchanged partitions from the result, and the rest is sent.

mod read;

use crate::kafka::broker::metadata_cache::MetadataCache;
use crate::kafka::broker::replica::{ReplicaManager, Wait};
use crate::kafka::network::Context;
use crate::kafka::network::connections::{Connections, RequestId};
use crate::protocol::node::{Duration, EventId};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::fetch::{
    FetchRequest, FetchResponse, FetchableTopicResponse, LeaderIdAndEpoch, NodeEndpoint,
};

use self::read::{Pass, ReadAll, ReadStart, Reader, check_readable, diverging_epoch};
use super::delayed::Delayed;
use super::fetch_sessions::{FetchContext, FetchSessions, RequestedPartition, SessionOwner};

/// The first version that identifies topics by id (KIP-516).
pub(crate) const FIRST_BY_ID: i16 = 13;
/// The first version whose response has the new leader's address (KIP-951).
const FIRST_WITH_NODE_ENDPOINTS: i16 = 16;

/// A Fetch that waits for data.
#[derive(Debug, Clone)]
pub(crate) struct DelayedFetch {
    request: RequestId,
    /// The request, without its topics, which are in `requested`.
    body: FetchRequest,
    context: FetchContext,
    requested: Vec<RequestedPartition>,
    min_bytes: u64,
    /// Where the first read of each readable partition started. The available bytes are counted from there.
    starts: Vec<ReadStart>,
}

impl DelayedFetch {
    fn reader(&self) -> Reader<'_> {
        Reader { request: self.request, body: &self.body, pass: Pass::AfterDelay }
    }
}

/// The parts of the broker that Fetch needs.
pub(crate) struct FetchHandler<'a> {
    pub metadata: &'a MetadataCache,
    pub replicas: &'a mut ReplicaManager,
    pub connections: &'a mut Connections,
    pub sessions: &'a mut FetchSessions,
}

impl FetchHandler<'_> {
    pub(crate) fn handle(&mut self, cx: &mut Context<'_>, request: RequestId, mut body: FetchRequest) {
        let is_follower = Reader { request, body: &body, pass: Pass::OnArrival }.is_follower();
        let owner = if is_follower { SessionOwner::Follower } else { SessionOwner::Consumer };
        let begun = self
            .sessions
            .begin(request.api_version, &mut body, &self.metadata.image, owner, cx.now());
        let (context, requested) = match begun {
            Ok(begun) => begun,
            Err(error) => {
                self.connections
                    .respond(cx, request, &FetchResponse { error_code: error.0, ..Default::default() });
                return;
            }
        };

        let budget = self.fetch_budget(&body);
        let min_bytes = u64::try_from(body.min_bytes).unwrap_or(0).min(budget);
        let reader = Reader { request, body: &body, pass: Pass::OnArrival };
        let read = self.read_all(cx, reader, &requested);

        let cannot_wait = body.max_wait_ms <= 0 || requested.is_empty() || read.must_respond_now;
        let has_enough_data = read.bytes >= min_bytes;
        let has_nothing_to_watch = read.starts.is_empty() && read.has_only_errors();
        if cannot_wait || has_enough_data || has_nothing_to_watch {
            self.send_response(cx, reader, context, &requested, read);
            return;
        }

        let max_wait = Duration::from_ms(u64::try_from(body.max_wait_ms).unwrap_or(0));
        let partitions = read.starts.iter().map(|start| start.key).collect();
        let wait = Wait { partitions, deadline: cx.now() + max_wait, conn: Some(request.conn) };
        let fetch = DelayedFetch { request, body, context, requested, min_bytes, starts: read.starts };
        self.replicas.purgatory.add(wait, Delayed::Fetch(fetch));
    }

    /// Sends the partitions that the session does not omit, grouped by topic.
    fn send_response(
        &mut self,
        cx: &mut Context<'_>,
        reader: Reader<'_>,
        context: FetchContext,
        requested: &[RequestedPartition],
        mut read: ReadAll,
    ) {
        let (session_id, error) = self.sessions.finish(context, requested, &mut read.data, cx.now());
        let mut response = FetchResponse { session_id, error_code: error.0, ..Default::default() };

        for (index, data) in read.data {
            let Some(RequestedPartition { topic, topic_id, .. }) = requested.get(index) else { continue };
            // Consecutive partitions of one topic share an entry.
            match response.responses.last_mut() {
                Some(last) if last.topic == *topic && last.topic_id == *topic_id => last.partitions.push(data),
                _ => response.responses.push(FetchableTopicResponse {
                    topic: topic.clone(),
                    topic_id: *topic_id,
                    partitions: vec![data],
                    ..Default::default()
                }),
            }
        }

        self.add_leader_hints(reader, &mut response);
        self.connections.respond(cx, reader.request, &response);
    }

    /// Adds the current leader and its address to NOT_LEADER_OR_FOLLOWER and FENCED_LEADER_EPOCH errors, from
    /// version 16 on (KIP-951).
    fn add_leader_hints(&self, reader: Reader<'_>, response: &mut FetchResponse) {
        let request = reader.request;
        let leadership_errors = [ErrorCode::NOT_LEADER_OR_FOLLOWER.0, ErrorCode::FENCED_LEADER_EPOCH.0];
        if request.api_version < FIRST_WITH_NODE_ENDPOINTS {
            return;
        }

        let mut endpoints: Vec<NodeEndpoint> = Vec::new();
        for topic in &mut response.responses {
            for data in topic
                .partitions
                .iter_mut()
                .filter(|data| leadership_errors.contains(&data.error_code))
            {
                let Some(partition) = self.metadata.image.partition(topic.topic_id, data.partition_index) else {
                    continue;
                };
                data.current_leader = LeaderIdAndEpoch {
                    leader_id: partition.leader,
                    leader_epoch: partition.leader_epoch,
                    ..Default::default()
                };

                let node_id = partition.leader;
                // Followers have the addresses in their own metadata.
                if !reader.is_follower()
                    && !endpoints.iter().any(|endpoint| endpoint.node_id == node_id)
                    && let Some((address, rack)) = self.metadata.endpoint_and_rack(node_id, request.listener)
                {
                    let host = address.host;
                    let port = i32::from(address.port);
                    endpoints.push(NodeEndpoint { node_id, host, port, rack, ..Default::default() });
                }
            }
        }
        response.node_endpoints = endpoints;
    }

    /// Completes a delayed fetch if it can, after one of its partitions changed. Otherwise returns it.
    pub(crate) fn try_complete(&mut self, cx: &mut Context<'_>, fetch: DelayedFetch) -> Option<DelayedFetch> {
        if !self.can_complete(cx, &fetch) {
            return Some(fetch);
        }

        // For the trace: a consumer's fetch completes because of the events that raised the high watermarks.
        let mut causes: Vec<EventId> = Vec::new();
        if !fetch.reader().is_follower() {
            let partitions = fetch
                .starts
                .iter()
                .filter_map(|start| self.replicas.partitions().get(&start.key));
            causes.extend(partitions.flat_map(|partition| partition.raised_by()));
        }

        self.complete(&mut cx.because(causes), fetch);
        None
    }

    /// Whether `min_bytes` are readable, or an error, truncation or roll ends the wait (`DelayedFetch.tryComplete`).
    fn can_complete(&self, cx: &Context<'_>, fetch: &DelayedFetch) -> bool {
        let mut available = 0;
        for start in &fetch.starts {
            match self.readiness(cx, fetch, start) {
                Readiness::Bytes(bytes) => available += bytes,
                Readiness::EndsWait => return true,
            }
        }
        available >= fetch.min_bytes
    }

    fn readiness(&self, cx: &Context<'_>, fetch: &DelayedFetch, start: &ReadStart) -> Readiness {
        let reader = fetch.reader();
        let Some(partition) = self.replicas.partitions().get(&start.key) else { return Readiness::EndsWait };
        let Some(requested) = fetch.requested.get(start.request_index) else { return Readiness::EndsWait };
        if check_readable(partition, reader, &requested.fetch).is_err() {
            return Readiness::EndsWait;
        }

        let limit = partition.read_limit(reader.isolation());
        let end = if limit >= partition.log.log_end_offset() {
            partition.log.log_end_offset_metadata()
        } else {
            let Ok(end) = partition.log.offset_metadata(&*cx.disk, limit) else { return Readiness::EndsWait };
            end
        };

        let begin = &start.metadata;
        let is_truncated = end.offset < begin.offset;
        let has_records = end.offset > begin.offset;
        // Byte positions are relative to a segment, so bytes cannot be counted across a roll.
        let has_rolled = has_records && end.segment_base_offset != begin.segment_base_offset;
        let follows_same_log = matches!(diverging_epoch(partition, &requested.fetch), Ok(None));
        if is_truncated || has_rolled || !follows_same_log {
            return Readiness::EndsWait;
        }
        if !has_records {
            return Readiness::Bytes(0);
        }

        let max_bytes = u64::try_from(requested.fetch.partition_max_bytes).unwrap_or(0);
        Readiness::Bytes(end.position.saturating_sub(begin.position).min(max_bytes))
    }

    /// Reads again and responds with whatever data is available.
    pub(crate) fn complete(&mut self, cx: &mut Context<'_>, fetch: DelayedFetch) {
        let mut cx = cx.because([fetch.request.cause]);
        let read = self.read_all(&mut cx, fetch.reader(), &fetch.requested);
        self.send_response(&mut cx, fetch.reader(), fetch.context, &fetch.requested, read);
    }
}

/// What one partition contributes to a delayed fetch.
enum Readiness {
    /// This many bytes count towards `min_bytes`.
    Bytes(u64),
    /// The fetch must complete now, whatever the other partitions have.
    EndsWait,
}
