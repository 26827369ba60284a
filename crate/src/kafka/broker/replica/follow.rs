//! The follower side of replication: fetches from the leader, appends its records, and truncates a diverging log
//! (`ReplicaFetcherThread`, `AbstractFetcherThread`; KIP-101, KIP-279, KIP-595).
//!
//! There is one [`Fetcher`] for each leader. `run_fetchers` sends its next request, and `handle_leader_response`
//! applies the response. Each partition's result leads to one of these actions:
//!
//! - Records are appended.
//! - A *diverging epoch* tells where the local log stops matching the leader's. The local log is truncated there.
//! - OFFSET_OUT_OF_RANGE starts a *lookup*: ListOffsets requests that find the offsets which the leader has.
//! - Any other error delays the partition, or stops it until the metadata changes.
//!
//! A fetcher is taken out of `self.fetchers` while it is used, so that it can be borrowed together with `self`.

use bytes::Bytes;

use crate::kafka::broker::api::list_offsets::{EARLIEST, LATEST};
use crate::kafka::broker::metadata_cache::MetadataCache;
use crate::kafka::log::{EpochEnd, Log, LogError, ReplicationError};
use crate::kafka::metadata::NO_LEADER;
use crate::kafka::network::Context;
use crate::kafka::network::peers::{Channel, PeerResponse, Peers};
use crate::protocol::node::{Address, Note, Rule};
use crate::protocol::wire::messages::fetch::{
    FetchPartition, FetchRequest, FetchResponse, PartitionData, ReplicaState,
};
use crate::protocol::wire::messages::list_offsets::{
    ListOffsetsPartition, ListOffsetsRequest, ListOffsetsResponse, ListOffsetsTopic,
};
use crate::protocol::wire::{ErrorCode, Records, decode_response};

use super::ReplicaManager;
use super::fetcher::{Fetcher, LeaderRequest, Next};
use super::partition::{Partition, PartitionKey};

/// The inter-broker request versions of metadata.version 4.3.
const FETCH_VERSION: i16 = 18;
const LIST_OFFSETS_VERSION: i16 = 11;

/// A response that cannot be decoded, or is about a partition that cannot be found. The fetcher then backs off.
struct UnusableResponse;

impl ReplicaManager {
    /// Starts fetching a partition from its log end offset, after a change of leader or leader epoch.
    pub(crate) fn follow(&mut self, cx: &mut Context<'_>, key: PartitionKey) -> Result<(), LogError> {
        self.stop_following(key);
        let by_epoch = self.config.rules.holds(Rule::TruncationByLeaderEpoch);
        let Some(partition) = self.partitions.get(&key) else { return Ok(()) };
        let leader = partition.registration.leader;
        let leader_epoch = partition.leader_epoch();
        cx.out
            .note(Note::BecameFollower { partition: partition.name(), leader, leader_epoch });
        if leader == NO_LEADER {
            return Ok(());
        }

        // The leader can find the divergence only from a last fetched epoch. Without one, the follower truncates to its
        // high watermark, as before KIP-101.
        if !by_epoch || partition.log.leader_epochs().latest().is_none() {
            let high_watermark = partition.high_watermark();
            self.truncate(cx, key, high_watermark)?;
        }
        self.fetchers.entry(leader).or_default().add(key, leader_epoch);
        Ok(())
    }

    pub(crate) fn stop_following(&mut self, key: PartitionKey) {
        self.fetchers.values_mut().for_each(|fetcher| fetcher.remove(key));
    }

    /// Sends the next request to each leader that has none in flight, and disconnects from leaders of which no
    /// partition is followed any more. Returns whether any work was done.
    pub(crate) fn run_fetchers(&mut self, cx: &mut Context<'_>, metadata: &MetadataCache, peers: &mut Peers) -> bool {
        let now = cx.now();
        let mut due = Vec::new();
        for (leader, fetcher) in &self.fetchers {
            let has_work = fetcher.is_empty() || fetcher.can_send(now);
            if has_work && !self.is_waiting_for_flush(fetcher) {
                due.push(*leader);
            }
        }

        let mut did_work = false;
        for leader in due {
            let Some(mut fetcher) = self.fetchers.remove(&leader) else { continue };
            if fetcher.is_empty() {
                peers.disconnect(&mut cx.out, Channel::Replicas(leader));
                did_work = true;
                continue;
            }

            match metadata.inter_broker_address(leader) {
                Some(address) => self.send_to_leader(cx, peers, leader, &address, &mut fetcher),
                None => fetcher.failed(now, self.settings.fetch_backoff),
            }
            // A fetcher that cannot send now has either sent a request or begun a backoff.
            did_work |= !fetcher.can_send(now);
            self.fetchers.insert(leader, fetcher);
        }
        did_work
    }

    fn send_to_leader(
        &self,
        cx: &mut Context<'_>,
        peers: &mut Peers,
        leader: i32,
        address: &Address,
        fetcher: &mut Fetcher,
    ) {
        let settings = &self.settings;
        let to = Channel::Replicas(leader);
        let timeout = settings.request_timeout;

        if let Some(lookup) = fetcher.next_lookup() {
            let body = self.offset_request(lookup);
            let number = peers.send(&mut cx.out, to, address, LIST_OFFSETS_VERSION, &body, timeout);
            return fetcher.sent(number, lookup);
        }

        let next = fetcher
            .next_fetch(cx.now(), settings.fetch_backoff, |key, leader_epoch| self.fetch_position(key, leader_epoch));
        let Some(body) = next else { return };
        let body = FetchRequest {
            replica_state: ReplicaState {
                replica_id: self.config.node_id,
                replica_epoch: self.broker_epoch,
                ..Default::default()
            },
            max_wait_ms: settings.fetch_wait_max_ms,
            min_bytes: settings.fetch_min_bytes,
            max_bytes: settings.fetch_response_max_bytes,
            ..body
        };
        let number = peers.send(&mut cx.out, to, address, FETCH_VERSION, &body, timeout);
        fetcher.sent(number, LeaderRequest::Fetch);
    }

    /// The fetch parameters of a partition, from the current state of its log.
    fn fetch_position(&self, key: PartitionKey, leader_epoch: i32) -> Option<FetchPartition> {
        let log = &self.partitions.get(&key)?.log;
        let by_epoch = self.config.rules.holds(Rule::TruncationByLeaderEpoch);
        let latest = if by_epoch { log.leader_epochs().latest() } else { None };
        Some(FetchPartition {
            partition: key.1,
            current_leader_epoch: leader_epoch,
            fetch_offset: log.log_end_offset(),
            last_fetched_epoch: latest.map_or(-1, |latest| latest.epoch),
            log_start_offset: log.log_start_offset(),
            partition_max_bytes: self.settings.fetch_max_bytes,
            ..Default::default()
        })
    }

    /// The request for a lookup. [`Fetcher::next_lookup`] returns only [`LeaderRequest::Offset`].
    fn offset_request(&self, lookup: LeaderRequest) -> ListOffsetsRequest {
        let LeaderRequest::Offset { key, leader_epoch, timestamp } = lookup else {
            return ListOffsetsRequest::default();
        };
        let partition = ListOffsetsPartition {
            partition_index: key.1,
            current_leader_epoch: leader_epoch,
            timestamp,
            ..Default::default()
        };
        let name = self
            .partitions
            .get(&key)
            .map(|partition| partition.topic.clone())
            .unwrap_or_default();
        ListOffsetsRequest {
            replica_id: self.config.node_id,
            topics: vec![ListOffsetsTopic { name, partitions: vec![partition], ..Default::default() }],
            ..Default::default()
        }
    }

    /// Handles the response to a Fetch or ListOffsets request, or its failure.
    pub(crate) fn handle_leader_response(&mut self, cx: &mut Context<'_>, completed: &PeerResponse) {
        let Channel::Replicas(leader) = completed.channel else { return };
        let Some(mut fetcher) = self.fetchers.remove(&leader) else { return };
        if let Some(sent) = fetcher.take_in_flight(completed.number) {
            let handled = match (&completed.response, sent) {
                (None, _) => Err(UnusableResponse),
                (Some(frame), LeaderRequest::Fetch) => {
                    self.handle_fetch_response(cx, &mut fetcher, frame, completed.version)
                }
                (Some(frame), LeaderRequest::Offset { .. }) => {
                    self.handle_list_offsets_response(cx, &mut fetcher, sent, frame, completed.version)
                }
            };
            if handled.is_err() {
                fetcher.failed(cx.now(), self.settings.fetch_backoff);
            }
        }
        self.fetchers.insert(leader, fetcher);
    }

    /// Applies the data of each partition, unless the partition has changed since it was requested.
    fn handle_fetch_response(
        &mut self,
        cx: &mut Context<'_>,
        fetcher: &mut Fetcher,
        frame: &Bytes,
        version: i16,
    ) -> Result<(), UnusableResponse> {
        let (_, response) = decode_response::<FetchResponse>(frame, version).map_err(|_| UnusableResponse)?;
        let is_session_valid = fetcher.update_session(&response);
        if !is_session_valid {
            return Ok(());
        }

        let backoff = self.settings.fetch_backoff;
        for topic in &response.responses {
            for data in &topic.partitions {
                let key = (topic.topic_id, data.partition_index);
                let Some(partition) = self.partitions.get(&key) else { continue };
                let Some(leader_epoch) = fetcher.requested_epoch(key, partition.log.log_end_offset()) else { continue };
                let next = self.process_partition_data(cx, key, leader_epoch, data);
                fetcher.schedule(key, next, cx.now(), backoff);
            }
        }
        Ok(())
    }

    fn process_partition_data(
        &mut self,
        cx: &mut Context<'_>,
        key: PartitionKey,
        leader_epoch: i32,
        data: &PartitionData,
    ) -> Next {
        match ErrorCode(data.error_code) {
            ErrorCode::NONE => {}
            ErrorCode::OFFSET_OUT_OF_RANGE => return Next::LookUp(LATEST),
            // The local leader epoch is stale. Fetching resumes when the metadata brings the new one (KIP-320).
            ErrorCode::FENCED_LEADER_EPOCH => return Next::Never,
            _ => return Next::Later,
        }

        let diverging = &data.diverging_epoch;
        let has_diverged = diverging.epoch >= 0 && diverging.end_offset >= 0;
        let result = if has_diverged {
            let leader_end = EpochEnd { epoch: diverging.epoch, end_offset: diverging.end_offset };
            self.truncate_to_common_end(cx, key, leader_end)
                .map_err(ReplicationError::Log)
        } else {
            self.append_as_follower(cx, key, leader_epoch, data)
        };
        self.conclude_write(result)
    }

    /// Truncates a diverging log. The leader's high watermark is not adopted: even after this truncation, the local log
    /// may hold records that the leader does not have.
    fn truncate_to_common_end(
        &mut self,
        cx: &mut Context<'_>,
        key: PartitionKey,
        leader_end: EpochEnd,
    ) -> Result<(), LogError> {
        let Some(partition) = self.partitions.get(&key) else { return Ok(()) };
        let offset = common_end(&partition.log, leader_end);
        self.truncate(cx, key, offset)
    }

    /// Reports a disk error of an append or truncation, and returns the partition's next action.
    fn conclude_write(&mut self, result: Result<(), ReplicationError>) -> Next {
        match result {
            Ok(()) => Next::Fetch,
            Err(ReplicationError::Corrupt) => Next::Later,
            Err(error) => {
                if let Some(error) = error.disk() {
                    self.logs.dirs.failed(error.clone());
                }
                Next::Never
            }
        }
    }

    /// Appends the fetched records, adopts the leader's high watermark and log start offset, and starts the flushes
    /// that have become due.
    fn append_as_follower(
        &mut self,
        cx: &mut Context<'_>,
        key: PartitionKey,
        leader_epoch: i32,
        data: &PartitionData,
    ) -> Result<(), ReplicationError> {
        let Some(partition) = self.partitions.get_mut(&key) else { return Ok(()) };
        let first_offset = partition.log.log_end_offset();
        let rolled = match &data.records {
            Some(records) if records.size_in_bytes() > 0 => append_records(cx, partition, records, leader_epoch)?,
            _ => None,
        };

        if partition.follow_high_watermark(data.high_watermark) {
            cx.out
                .note(Note::HighWatermark { partition: partition.name(), offset: partition.high_watermark() });
            // Consumers may have delayed fetches on a follower too (KIP-392).
            self.purgatory.touch(key);
        }

        let has_start_moved = partition
            .log
            .increment_log_start_offset(cx.disk, data.log_start_offset)?;
        if has_start_moved {
            partition.delete_segments_before_start(cx)?;
            cx.out
                .note(Note::LogStart { partition: partition.name(), offset: data.log_start_offset });
        }

        if let Some(base_offset) = rolled {
            self.flush_up_to(cx, key, base_offset);
        }
        self.flush_if_due(cx, key, first_offset);
        self.schedule_storage_tasks(cx, key);
        Ok(())
    }

    /// Makes `offset` the log's end. An offset beyond the current end empties the log, and restarts it there.
    fn truncate(&mut self, cx: &mut Context<'_>, key: PartitionKey, offset: i64) -> Result<(), LogError> {
        let now_ms = cx.wall_ms();
        let Some(partition) = self.partitions.get_mut(&key) else { return Ok(()) };
        let from = partition.log.log_end_offset();
        if partition.truncate_to(cx.disk, offset, now_ms)? {
            cx.out
                .note(Note::Truncated { partition: partition.name(), from, log_end: offset });
            self.checkpoint_after_truncation(cx, key);
            self.await_flush(cx, key, offset);
        }
        Ok(())
    }

    /// Recovers from OFFSET_OUT_OF_RANGE, with up to two ListOffsets requests.
    ///
    /// The first request is for the leader's latest offset. If that is below the local log end offset, the local log is
    /// truncated to it. Otherwise the second request is for the leader's earliest offset. If that is beyond the local
    /// log end offset, the local log is emptied and restarts there.
    fn handle_list_offsets_response(
        &mut self,
        cx: &mut Context<'_>,
        fetcher: &mut Fetcher,
        lookup: LeaderRequest,
        frame: &Bytes,
        version: i16,
    ) -> Result<(), UnusableResponse> {
        let LeaderRequest::Offset { key, leader_epoch, timestamp } = lookup else { return Ok(()) };
        let (_, response) = decode_response::<ListOffsetsResponse>(frame, version).map_err(|_| UnusableResponse)?;
        let topic = response.topics.first().ok_or(UnusableResponse)?;
        let found = topic.partitions.first().ok_or(UnusableResponse)?;
        if !fetcher.is_followed_in(key, leader_epoch) {
            return Ok(());
        }

        let local_end = self
            .partitions
            .get(&key)
            .ok_or(UnusableResponse)?
            .log
            .log_end_offset();
        let is_first_lookup = timestamp == LATEST;
        let is_outside_leaders_log = if is_first_lookup { local_end > found.offset } else { local_end < found.offset };
        let next = match ErrorCode(found.error_code) {
            ErrorCode::NONE if is_outside_leaders_log => {
                let result = self.truncate(cx, key, found.offset);
                self.conclude_write(result.map_err(ReplicationError::Log))
            }
            ErrorCode::NONE if is_first_lookup => Next::LookUp(EARLIEST),
            ErrorCode::FENCED_LEADER_EPOCH => Next::Never,
            // Also back off if the offset turns out to be in range: an immediate fetch would get the same error.
            _ => Next::Later,
        };
        fetcher.schedule(key, next, cx.now(), self.settings.fetch_backoff);
        Ok(())
    }
}

/// Appends a leader's records to the local log, and reports each batch. Returns the base offset of the new segment, if
/// the append has rolled the log.
fn append_records(
    cx: &mut Context<'_>,
    partition: &mut Partition,
    records: &Records,
    leader_epoch: i32,
) -> Result<Option<i64>, ReplicationError> {
    let now_ms = cx.wall_ms();
    let appended = partition
        .log
        .append_as_follower(cx.disk, &records.to_bytes()?, leader_epoch, now_ms)?;
    if let Some(base_offset) = appended.rolled {
        cx.out
            .note(Note::SegmentRolled { partition: partition.name(), base_offset });
    }

    for batch in &appended.batches {
        partition.end_verification(batch);
        cx.out.note(Note::Appended {
            partition: partition.name(),
            base_offset: batch.base_offset(),
            last_offset: batch.last_offset(),
            leader_epoch: batch.partition_leader_epoch(),
            size: u32::try_from(batch.size_in_bytes()).unwrap_or(u32::MAX),
        });
    }
    Ok(appended.rolled)
}

/// The offset to which a follower truncates. `leader_end` is the leader's largest epoch at or below the follower's last
/// fetched epoch, with its end offset.
pub(crate) fn common_end(log: &Log, leader_end: EpochEnd) -> i64 {
    let end = log.log_end_offset();
    match log.leader_epochs().end_offset_for(leader_end.epoch, end) {
        // The follower never had that epoch. It truncates to the end of its previous one, and the next fetch checks
        // that epoch against the leader (KIP-279).
        Some(local_end) if local_end.epoch != leader_end.epoch => local_end.end_offset.min(end),
        Some(local_end) => local_end.end_offset.min(leader_end.end_offset).min(end),
        None => leader_end.end_offset.min(end),
    }
}
