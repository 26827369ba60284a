//! Fetch: returns batches as they are stored in the log, and delays the response until there is enough data
//! (`KafkaApis.handleFetchRequest`, `ReplicaManager.fetchMessages`, `DelayedFetch`).
//!
//! All partitions are read once when the request arrives. If that yields less than `min_bytes`, the result is discarded
//! and the request waits in the purgatory. When enough data has arrived or the wait expires, they are read again.

use crate::broker::metadata_cache::MetadataCache;
use crate::broker::replica::{FollowerFetch, Isolation, Partition, PartitionKey, ReadParams, ReplicaManager, Wait};
use crate::log::OffsetMetadata;
use crate::network::Context;
use crate::network::connections::{Connections, RequestId};
use crate::node::{Duration, EventId, Instant};
use crate::wire::messages::fetch::{
    AbortedTransaction, EpochEndOffset, FetchPartition, FetchRequest, FetchResponse, FetchableTopicResponse,
    LeaderIdAndEpoch, NodeEndpoint, PartitionData,
};
use crate::wire::{ErrorCode, Records};

use super::delayed::Delayed;
use super::fetch_sessions::{FetchContext, FetchSessions, RequestedPartition};

/// The first version that identifies topics by id (KIP-516).
pub(crate) const FIRST_BY_ID: i16 = 13;
/// The first version whose consumers send their rack and can fetch from followers (KIP-392).
const FIRST_FROM_FOLLOWERS: i16 = 11;
/// The first version whose response has the new leader's address (KIP-951).
const FIRST_WITH_NODE_ENDPOINTS: i16 = 16;
const READ_COMMITTED: i8 = 1;

/// A Fetch that waits for data.
#[derive(Debug, Clone)]
pub(crate) struct DelayedFetch {
    request: RequestId,
    /// The request, without its topics, which are in `requested`.
    body: FetchRequest,
    context: FetchContext,
    requested: Vec<RequestedPartition>,
    min_bytes: u64,
    /// The log position at which the first read of each readable partition started.
    positions: Vec<Position>,
}

/// Where the read of one partition started. A delayed fetch counts the available bytes from here.
#[derive(Debug, Clone)]
struct Position {
    key: PartitionKey,
    /// The partition's index in `requested`.
    at: usize,
    start: OffsetMetadata,
}

/// The request for which partitions are read.
#[derive(Clone, Copy)]
struct Reader<'a> {
    request: RequestId,
    body: &'a FetchRequest,
    /// This is the second read of a delayed fetch. The first one already updated the follower's state.
    delayed: bool,
}

impl Reader<'_> {
    /// The id of the fetching replica, or −1 for a consumer.
    fn replica_id(&self) -> i32 {
        replica_id(self.body)
    }

    /// Whether only the leader may serve this fetch: it comes from a follower, or from a consumer older than KIP-392.
    fn needs_leader(&self) -> bool {
        self.replica_id() >= 0 || self.request.api_version < FIRST_FROM_FOLLOWERS
    }
}

/// The result of reading all partitions of a request.
struct ReadAll {
    /// Each partition's index in the request, and its data. Partitions that are not in the metadata come last.
    data: Vec<(usize, PartitionData)>,
    bytes: u64,
    /// The response must not be delayed, because of a read error, a diverging epoch or a preferred read replica.
    immediate: bool,
    positions: Vec<Position>,
}

/// The result of reading one partition.
struct ReadOne {
    data: PartitionData,
    bytes: u64,
    /// The response must not be delayed.
    immediate: bool,
    /// The log position at which the read started, or `None` if the log was not read.
    start: Option<OffsetMetadata>,
}

/// The parts of the broker that Fetch needs.
pub(crate) struct FetchHandler<'a> {
    pub metadata: &'a MetadataCache,
    pub replicas: &'a mut ReplicaManager,
    pub connections: &'a mut Connections,
    pub sessions: &'a mut FetchSessions,
}

impl FetchHandler<'_> {
    pub fn handle(&mut self, cx: &mut Context<'_>, request: RequestId, mut body: FetchRequest) {
        // A follower's fetch session is privileged: it can evict the session of a consumer.
        let privileged = replica_id(&body) >= 0;
        let begun = self
            .sessions
            .begin(request.api_version, &mut body, &self.metadata.image, privileged, cx.now());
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
        let read = self.read_all(cx, Reader { request, body: &body, delayed: false }, &requested);

        let cannot_wait = body.max_wait_ms <= 0 || requested.is_empty() || read.immediate;
        let has_enough_data = read.bytes >= min_bytes;
        let has_nothing_to_watch = read.positions.is_empty() && only_errors(&read);
        if cannot_wait || has_enough_data || has_nothing_to_watch {
            self.send_response(cx, Reader { request, body: &body, delayed: false }, context, &requested, read);
            return;
        }

        let max_wait = Duration::from_ms(u64::try_from(body.max_wait_ms).unwrap_or(0));
        let partitions = read.positions.iter().map(|position| position.key).collect();
        let wait = Wait { partitions, deadline: cx.now() + max_wait, conn: Some(request.conn) };
        let fetch = DelayedFetch { request, body, context, requested, min_bytes, positions: read.positions };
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

        for (at, data) in read.data {
            let Some(RequestedPartition { topic, topic_id, .. }) = requested.get(at) else { continue };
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

    fn fetch_budget(&self, body: &FetchRequest) -> u64 {
        u64::try_from(body.max_bytes.min(self.metadata.config.fetch_max_bytes)).unwrap_or(0)
    }

    fn read_all(&mut self, cx: &mut Context<'_>, reader: Reader<'_>, requested: &[RequestedPartition]) -> ReadAll {
        let mut left = self.fetch_budget(reader.body);
        let mut read =
            ReadAll { data: Vec::with_capacity(requested.len()), bytes: 0, immediate: false, positions: Vec::new() };
        let mut unknown = Vec::new();
        for (at, partition @ RequestedPartition { topic_id, fetch, .. }) in requested.iter().enumerate() {
            let key = match self.find_partition(reader, partition) {
                Ok(key) => key,
                Err(error) => {
                    // An unknown partition gets an error, but does not complete the fetch early.
                    unknown.push((at, unknown_data(fetch.partition, error)));
                    continue;
                }
            };

            let (current_topic_id, _) = key;
            let is_recreated = reader.request.api_version >= FIRST_BY_ID && current_topic_id != *topic_id;
            let result = if is_recreated {
                // If this broker does not host the new topic's partition, that error takes precedence.
                self.replicas
                    .partition(key)
                    .and(Err(ErrorCode::INCONSISTENT_TOPIC_ID))
            } else {
                let min_one_batch = read.bytes == 0;
                self.read_one(cx, reader, key, fetch, left, min_one_batch)
            };
            let partition_read = result.unwrap_or_else(|error| ReadOne::failed(fetch.partition, error));

            left = left.saturating_sub(partition_read.bytes);
            read.bytes += partition_read.bytes;
            read.immediate |= partition_read.immediate;
            if let Some(start) = partition_read.start {
                read.positions.push(Position { key, at, start });
            }
            read.data.push((at, partition_read.data));
        }

        read.data.append(&mut unknown);
        read
    }

    /// Finds a requested partition in the metadata.
    ///
    /// A fetch session remembers the name of each topic, and Kafka looks partitions up by that name. So if a topic was
    /// deleted and created again, its old id leads to the new topic. The caller detects that the ids differ.
    fn find_partition(&self, reader: Reader<'_>, requested: &RequestedPartition) -> Result<PartitionKey, ErrorCode> {
        let image = &self.metadata.image;
        let id = if reader.request.api_version < FIRST_BY_ID {
            image.topic_ids.get(&requested.topic)
        } else if image.topic_by_id(requested.topic_id).is_some() {
            Some(&requested.topic_id)
        } else {
            let name = requested
                .resolved_name
                .as_deref()
                .ok_or(ErrorCode::UNKNOWN_TOPIC_ID)?;
            image.topic_ids.get(name)
        };

        let key = id.map(|id| (*id, requested.fetch.partition));
        key.filter(|key| image.partition(key.0, key.1).is_some())
            .ok_or(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)
    }

    /// Reads one partition, and records a follower's progress. `left` is what remains of the request's byte limit. With
    /// `min_one_batch`, the first batch is returned even if it exceeds the limit.
    fn read_one(
        &mut self,
        cx: &mut Context<'_>,
        reader: Reader<'_>,
        key: PartitionKey,
        requested: &FetchPartition,
        left: u64,
        min_one_batch: bool,
    ) -> Result<ReadOne, ErrorCode> {
        let partition = self.replicas.partition(key)?;
        check_readable(partition, reader, requested)?;
        if let Some(data) = self.redirect(cx.now(), reader, partition, requested)? {
            return Ok(ReadOne { data, bytes: 0, immediate: true, start: None });
        }

        // A diverging follower has returned above: its fetch offset must not count towards the high watermark.
        let mut data = offsets_of(partition, reader, requested.partition);
        let leader_end = partition.log.log_end_offset();
        let params = ReadParams {
            offset: requested.fetch_offset,
            max_bytes: u64::try_from(requested.partition_max_bytes).unwrap_or(0).min(left),
            isolation: isolation(reader.body),
            min_one_batch,
        };
        let read = self.replicas.read(cx.disk, key, params)?;

        // Only the first partition with data may exceed the size limit (KIP-74). Otherwise an oversized batch waits for
        // the next fetch.
        let fits = min_one_batch || !read.first_entry_incomplete;
        if params.isolation == Isolation::TxnCommitted && fits && read.records.is_some() {
            let aborted = self
                .replicas
                .aborted_transactions(cx.disk, key, &read)?
                .into_iter()
                .map(|txn| AbortedTransaction {
                    producer_id: txn.producer_id,
                    first_offset: txn.first_offset,
                    ..Default::default()
                });
            data.aborted_transactions = Some(aborted.collect());
        }
        if fits && let Some(records) = read.records {
            data.records = Some(records);
        }

        if reader.replica_id() >= 0 && !reader.delayed {
            let fetch = FollowerFetch {
                fetch_offset: requested.fetch_offset,
                log_start_offset: requested.log_start_offset,
                broker_epoch: reader.body.replica_state.replica_epoch,
                leader_end,
                event: reader.request.cause,
            };
            self.replicas
                .follower_fetched(cx, &self.metadata.image, key, reader.replica_id(), &fetch)?;
        }

        Ok(ReadOne { data, bytes: if fits { read.size } else { 0 }, immediate: false, start: Some(read.fetch_offset) })
    }

    /// A response without records, if the reader should use a closer replica (KIP-392) or must truncate first
    /// (KIP-595).
    fn redirect(
        &self,
        now: Instant,
        reader: Reader<'_>,
        partition: &Partition,
        requested: &FetchPartition,
    ) -> Result<Option<PartitionData>, ErrorCode> {
        let offsets = || offsets_of(partition, reader, requested.partition);
        let listener = reader.request.listener;
        let rack = &reader.body.rack_id;
        if !reader.needs_leader()
            && let Some(replica) = self.replicas.preferred_read_replica(
                self.metadata,
                now,
                listener,
                partition,
                requested.fetch_offset,
                rack,
            )
        {
            return Ok(Some(PartitionData {
                preferred_read_replica: replica,
                aborted_transactions: None,
                ..offsets()
            }));
        }

        if reader.replica_id() >= 0 && !partition.followers.contains_key(&reader.replica_id()) {
            // The fetcher is not a known follower, so one of the two brokers has stale metadata. Without a leader
            // epoch in the request, it is unknown which one.
            let has_epoch = requested.current_leader_epoch >= 0;
            return Err(if has_epoch { ErrorCode::UNKNOWN_LEADER_EPOCH } else { ErrorCode::NOT_LEADER_OR_FOLLOWER });
        }

        Ok(diverging_epoch(partition, requested)?.map(|diverging_epoch| PartitionData { diverging_epoch, ..offsets() }))
    }

    /// Adds the current leader and its address to NOT_LEADER_OR_FOLLOWER and FENCED_LEADER_EPOCH errors, from
    /// version 16 on (KIP-951).
    fn add_leader_hints(&self, reader: Reader<'_>, response: &mut FetchResponse) {
        let request = reader.request;
        let names_leader = [ErrorCode::NOT_LEADER_OR_FOLLOWER.0, ErrorCode::FENCED_LEADER_EPOCH.0];
        if request.api_version < FIRST_WITH_NODE_ENDPOINTS {
            return;
        }

        let mut endpoints: Vec<NodeEndpoint> = Vec::new();
        for topic in &mut response.responses {
            for data in topic
                .partitions
                .iter_mut()
                .filter(|data| names_leader.contains(&data.error_code))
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
                if reader.replica_id() < 0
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
    pub fn try_complete(&mut self, cx: &mut Context<'_>, fetch: DelayedFetch) -> Option<DelayedFetch> {
        if !self.has_enough(cx, &fetch) {
            return Some(fetch);
        }

        // For the trace: a consumer's fetch completes because of the events that raised the high watermarks.
        let mut causes: Vec<EventId> = Vec::new();
        if replica_id(&fetch.body) < 0 {
            let partitions = fetch
                .positions
                .iter()
                .filter_map(|position| self.replicas.partitions().get(&position.key));
            causes.extend(partitions.flat_map(|partition| partition.raised_by()));
        }

        self.complete(&mut cx.because(causes), fetch);
        None
    }

    /// Whether `min_bytes` are readable, or an error, truncation or roll ends the wait (`DelayedFetch.tryComplete`).
    fn has_enough(&self, cx: &Context<'_>, fetch: &DelayedFetch) -> bool {
        let reader = Reader { request: fetch.request, body: &fetch.body, delayed: true };
        let mut available = 0;
        for position in &fetch.positions {
            let requested = fetch.requested.get(position.at).map(|requested| &requested.fetch);
            let Some((partition, requested)) = self.replicas.partitions().get(&position.key).zip(requested) else {
                return true;
            };
            if check_readable(partition, reader, requested).is_err() {
                return true;
            }

            let bound = partition.read_limit(isolation(&fetch.body));
            let end = if bound >= partition.log.log_end_offset() {
                partition.log.log_end_offset_metadata()
            } else {
                let Ok(end) = partition.log.offset_metadata(&*cx.disk, bound) else { return true };
                end
            };

            if end.offset < position.start.offset {
                // The log was truncated below the fetch offset.
                return true;
            }
            if end.offset > position.start.offset {
                if end.segment_base_offset != position.start.segment_base_offset {
                    // The fetch offset is in an older segment, so the fetch completes without counting bytes.
                    return true;
                }
                let max = u64::try_from(requested.partition_max_bytes).unwrap_or(0);
                available += end.position.saturating_sub(position.start.position).min(max);
            }

            if !matches!(diverging_epoch(partition, requested), Ok(None)) {
                return true;
            }
        }

        available >= fetch.min_bytes
    }

    /// Reads again and responds with whatever data is available.
    pub fn complete(&mut self, cx: &mut Context<'_>, fetch: DelayedFetch) {
        let mut cx = cx.because([fetch.request.cause]);
        let reader = Reader { request: fetch.request, body: &fetch.body, delayed: true };
        let read = self.read_all(&mut cx, reader, &fetch.requested);
        self.send_response(&mut cx, reader, fetch.context, &fetch.requested, read);
    }
}

impl ReadOne {
    fn failed(index: i32, error: ErrorCode) -> ReadOne {
        ReadOne { data: failed_data(index, error), bytes: 0, immediate: true, start: None }
    }
}

/// The response for a partition that is not in the metadata. As in Kafka, its aborted transactions are empty, while
/// those of a failed read are null.
fn unknown_data(index: i32, error: ErrorCode) -> PartitionData {
    PartitionData { aborted_transactions: Some(Vec::new()), ..failed_data(index, error) }
}

fn failed_data(index: i32, error: ErrorCode) -> PartitionData {
    PartitionData {
        partition_index: index,
        error_code: error.0,
        high_watermark: -1,
        aborted_transactions: None,
        records: Some(no_records()),
        ..Default::default()
    }
}

fn no_records() -> Records {
    Records::Bytes(bytes::Bytes::new())
}

fn only_errors(read: &ReadAll) -> bool {
    read.data.iter().all(|(_, data)| data.error_code != ErrorCode::NONE.0)
}

/// The id of the fetching replica, or −1 for a consumer.
/// Newer versions of Fetch have the id in `replica_state`, and older ones in `replica_id`.
fn replica_id(body: &FetchRequest) -> i32 {
    if body.replica_state.replica_id >= 0 { body.replica_state.replica_id } else { body.replica_id }
}

fn isolation(body: &FetchRequest) -> Isolation {
    Isolation::of(replica_id(body) < 0, body.isolation_level)
}

/// Checks the leader epoch and, if this fetch must go to the leader, leadership.
fn check_readable(partition: &Partition, reader: Reader<'_>, requested: &FetchPartition) -> Result<(), ErrorCode> {
    if reader.needs_leader() {
        partition.check_leadership(requested.current_leader_epoch)
    } else {
        partition.check_epoch(requested.current_leader_epoch)
    }
}

/// A partition's response with its offsets and no records.
fn offsets_of(partition: &Partition, reader: Reader<'_>, partition_index: i32) -> PartitionData {
    PartitionData {
        partition_index,
        high_watermark: partition.high_watermark(),
        last_stable_offset: partition.last_stable_offset(),
        log_start_offset: partition.log.log_start_offset(),
        aborted_transactions: (reader.body.isolation_level == READ_COMMITTED).then(Vec::new),
        records: Some(no_records()),
        ..Default::default()
    }
}

/// The epoch and end offset to which the fetcher must truncate, if its last fetched epoch shows that its log diverges
/// from this one (KIP-595).
fn diverging_epoch(partition: &Partition, requested: &FetchPartition) -> Result<Option<EpochEndOffset>, ErrorCode> {
    if requested.last_fetched_epoch < 0 {
        return Ok(None);
    }

    let end = partition.log.log_end_offset();
    let Some(epoch_end) = partition
        .log
        .leader_epochs()
        .end_offset_for(requested.last_fetched_epoch, end)
    else {
        return Err(ErrorCode::OFFSET_OUT_OF_RANGE);
    };
    if requested.fetch_offset < partition.log.log_start_offset() {
        return Err(ErrorCode::OFFSET_OUT_OF_RANGE);
    }

    // The logs diverge if this one lacks the fetcher's last epoch, or ends that epoch before the fetch offset.
    let diverges = epoch_end.epoch < requested.last_fetched_epoch || epoch_end.end_offset < requested.fetch_offset;
    Ok(diverges.then(|| EpochEndOffset {
        epoch: epoch_end.epoch,
        end_offset: epoch_end.end_offset,
        ..Default::default()
    }))
}
