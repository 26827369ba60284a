//! Sends Fetch requests and collects their records (Kafka's AbstractFetch and FetchCollector).
//!
//! 1. `send_fetches` sends a request to each node that has neither a fetch in flight nor data in the buffer.
//! 2. `on_fetch_response` adds each partition of the response to the buffer, as a [`CompletedFetch`].
//! 3. `collect` runs in `poll()`. It takes records from the buffer in the order in which the responses arrived. Only
//!    this step advances positions and handles a partition's error.

use bytes::Bytes;

use super::completed_fetch::CompletedFetch;
use super::fetch_errors::{STALE_METADATA_ERRORS, fetch_exception};
use super::session::PartitionRequest;
use super::subscription::{FetchState, LATEST_TIMESTAMP, Position, StartCause};
use super::{Consumer, Request};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::client::config::IsolationLevel;
use crate::kafka::client::logger::Logger;
use crate::kafka::client::metadata::{NewLeader, node_address};
use crate::kafka::client::network::{Completion, Outcome, SendOptions};
use crate::kafka::client::outbox::Outbox;
use crate::kafka::client::{drive, topics};
use crate::protocol::disk::Slice;
use crate::protocol::node::{ConsumerRecord, EventId, Exception, FetchedBatch, InvalidOffset, Note, TopicPartition};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::fetch::{FetchPartition, FetchRequest, FetchResponse, PartitionData};

/// The first Fetch version that identifies topics by id only (KIP-516).
const FETCH_TOPIC_IDS: i16 = 13;

/// The result of one `poll()`.
#[derive(Debug, Clone, Default)]
pub(super) struct Collected {
    pub records: Vec<ConsumerRecord>,
    pub batches: Vec<FetchedBatch>,
    /// The partitions whose position advanced, possibly only past markers. That is enough for `poll()` to return.
    pub advanced: Vec<TopicPartition>,
    /// The events of the fetches that returned the records.
    pub causes: Vec<EventId>,
}

impl Collected {
    pub(crate) fn is_empty(&self) -> bool {
        self.records.is_empty() && self.advanced.is_empty()
    }
}

/// One partition of a Fetch response, with the offset from which it was requested.
struct FetchedPartition {
    partition: TopicPartition,
    fetch_offset: i64,
    data: PartitionData,
}

impl Consumer {
    /// Sends fetches for all fetchable partitions without buffered data. Returns true if a request was sent.
    pub(super) fn send_fetches(&mut self, outbox: &mut Outbox<'_>) -> bool {
        let mut made_progress = false;
        for (node, requested) in self.fetchable_by_node(outbox.now_ms()) {
            if self.network.ready_or_wake(node, outbox) {
                made_progress |= self.send_fetch(node, requested, outbox);
            }
        }
        made_progress
    }

    /// The partitions to fetch from each node, in fetch order. Requests metadata if a partition's leader is unknown.
    fn fetchable_by_node(&mut self, now_ms: i64) -> BTreeMap<i32, Vec<(TopicPartition, PartitionRequest)>> {
        let buffered: BTreeSet<&TopicPartition> = self
            .buffer
            .iter()
            .filter(|fetch| !fetch.is_consumed())
            .map(|fetch| &fetch.partition)
            .collect();
        // The data of a paused partition may stay in the buffer indefinitely, so it must not block its node.
        let buffered_nodes: BTreeSet<i32> = buffered
            .iter()
            .filter(|partition| !self.subscription.is_paused(partition))
            .filter_map(|partition| self.select_read_replica(partition, now_ms))
            .collect();

        let mut by_node: BTreeMap<i32, Vec<(TopicPartition, PartitionRequest)>> = BTreeMap::new();
        let mut lacks_leader = false;
        for partition in self.subscription.in_order() {
            if buffered.contains(partition) || self.subscription.is_paused(partition) {
                continue;
            }
            let Some(position) = self.subscription.position(partition) else { continue };
            let Some(node) = self.select_read_replica(partition, now_ms) else {
                lacks_leader = true;
                continue;
            };
            let busy = self.fetching.contains(&node) || buffered_nodes.contains(&node);
            if busy {
                continue;
            }

            let requested = self.partition_request(partition, position);
            by_node.entry(node).or_default().push((partition.clone(), requested));
        }

        if lacks_leader {
            self.network.metadata.request_update();
        }
        by_node
    }

    fn partition_request(&self, partition: &TopicPartition, position: Position) -> PartitionRequest {
        let metadata = &self.network.metadata;
        let leader_epoch = metadata.partition(partition).and_then(|known| known.leader_epoch);
        PartitionRequest {
            topic_id: metadata.topic_id(&partition.topic),
            fetch: FetchPartition {
                partition: partition.partition,
                current_leader_epoch: leader_epoch.unwrap_or(-1),
                fetch_offset: position.offset,
                partition_max_bytes: self.config.max_partition_fetch_bytes,
                ..Default::default()
            },
        }
    }

    /// The node to fetch from: the preferred read replica if there is one, else the leader.
    fn select_read_replica(&self, partition: &TopicPartition, now_ms: i64) -> Option<i32> {
        let metadata = &self.network.metadata;
        let leader = metadata.leader(partition)?;
        match self.subscription.read_replica(partition, now_ms) {
            Some(replica) if metadata.nodes().contains_key(&replica) => Some(replica),
            _ => Some(leader),
        }
    }

    fn send_fetch(
        &mut self,
        node: i32,
        requested: Vec<(TopicPartition, PartitionRequest)>,
        outbox: &mut Outbox<'_>,
    ) -> bool {
        let assigned = requested
            .iter()
            .filter_map(|(partition, _)| self.subscription.get(partition));
        let mut causes: Vec<EventId> = assigned.map(|assigned| assigned.set_by).collect();
        causes.push(self.network.metadata.changed_by);
        causes.extend(self.poll.as_ref().map(|poll| poll.called_by));

        let next = self.sessions.entry(node).or_default().next(requested);
        let latest_version = if next.by_name { FETCH_TOPIC_IDS - 1 } else { i16::MAX };

        let config = &self.config;
        let build = |_| FetchRequest {
            max_wait_ms: config.fetch_max_wait_ms,
            min_bytes: config.fetch_min_bytes,
            max_bytes: config.fetch_max_bytes,
            isolation_level: i8::from(config.isolation_level == IsolationLevel::ReadCommitted),
            session_id: next.session_id,
            session_epoch: next.session_epoch,
            topics: next.topics,
            forgotten_topics_data: next.forgotten,
            rack_id: config.client_rack.clone(),
            ..Default::default()
        };

        let options = SendOptions { latest: latest_version, earlier: &causes, ..SendOptions::to(node) };
        let is_sent = self.network.send(options, Request::Fetch, build, outbox).is_ok();
        if is_sent {
            self.fetching.insert(node);
        }
        is_sent
    }

    /// Updates the fetch session. If that accepts the response, buffers its partitions and applies the new leaders that
    /// it reports.
    pub(super) fn on_fetch_response(&mut self, done: Completion, outbox: &mut Outbox<'_>) {
        self.fetching.remove(&done.node);
        let Ok(response) = done.response::<FetchResponse>() else { return self.on_fetch_lost(&done, outbox) };

        self.network
            .throttle(done.node, response.throttle_time_ms, outbox.now_ms());

        let Some(session) = self.sessions.get_mut(&done.node) else { return };
        let mut fetched = Vec::new();
        // What the session checks: the partition of each entry, or `None` for an entry that is not in the session.
        let mut returned = Vec::new();
        for topic in response.responses {
            for data in topic.partitions {
                let in_session = session.partition(&topic.topic, topic.topic_id, data.partition_index);
                if let Some(partition) = &in_session
                    && let Some(fetch_offset) = session.fetch_offset(partition)
                {
                    fetched.push(FetchedPartition { partition: partition.clone(), fetch_offset, data });
                }
                returned.push(in_session);
            }
        }

        let session_error = ErrorCode(response.error_code);
        let is_valid = session.handle_response(session_error, response.session_id, &returned);
        if !is_valid {
            if session_error == ErrorCode::FETCH_SESSION_TOPIC_ID_ERROR {
                self.network.metadata.request_update();
            }
            return;
        }

        let mut new_leaders = Vec::new();
        for FetchedPartition { partition, fetch_offset, data } in fetched {
            let error = ErrorCode(data.error_code);
            let leader = &data.current_leader;
            new_leaders.extend(NewLeader::reported(error, &partition, leader.leader_id, leader.leader_epoch));

            let causes = [outbox.event(), done.sent_by];
            self.buffer_partition(partition, fetch_offset, data, causes);
        }

        let nodes = response
            .node_endpoints
            .into_iter()
            .filter_map(|node| node_address(node.node_id, node.host, node.port));
        self.network
            .metadata
            .update_leadership(new_leaders, nodes.collect(), outbox.event());
    }

    /// Handles a fetch that got no response, or one that cannot be decoded.
    fn on_fetch_lost(&mut self, done: &Completion, outbox: &mut Outbox<'_>) {
        if let Some(session) = self.sessions.get_mut(&done.node) {
            session.failed();
        }

        let is_malformed = matches!(done.outcome, Outcome::Response(_));
        if is_malformed {
            drive::close_connection(self, done.node, outbox);
        } else {
            self.subscription.clear_read_replicas_on(done.node);
        }
    }

    /// Adds one partition of a response to the buffer, with its records or its error.
    fn buffer_partition(
        &mut self,
        partition: TopicPartition,
        fetch_offset: i64,
        data: PartitionData,
        causes: [EventId; 2],
    ) {
        let records = match data.records {
            Some(Slice::Bytes(bytes)) => bytes,
            // Decoding never yields a file slice.
            Some(Slice::File(_)) | None => Bytes::new(),
        };
        let error = ErrorCode(data.error_code);
        let aborted = data.aborted_transactions.unwrap_or_default();

        let mut fetch = CompletedFetch::new(partition, error, fetch_offset, records, aborted, causes);
        fetch.read_replica = Some(data.preferred_read_replica).filter(|replica| *replica >= 0);
        fetch.end_offset = match self.config.isolation_level {
            IsolationLevel::ReadCommitted => data.last_stable_offset,
            IsolationLevel::ReadUncommitted => data.high_watermark,
        };
        self.buffer.push_back(fetch);
    }

    /// Takes up to max.poll.records from the buffer. An error that follows some records is deferred to the next
    /// `poll()`.
    pub(super) fn collect(&mut self, outbox: &mut Outbox<'_>) -> Result<Collected, Exception> {
        let mut collected = Collected::default();
        let max = usize::try_from(self.config.max_poll_records).unwrap_or(1);
        while collected.records.len() < max {
            let next = self
                .buffer
                .iter()
                .position(|fetch| !self.subscription.is_paused(&fetch.partition));
            let Some(mut fetch) = next.and_then(|index| self.buffer.remove(index)) else { break };

            match self.collect_from(&mut fetch, max - collected.records.len(), &mut collected, outbox) {
                Ok(()) if fetch.is_consumed() => {
                    // A partition that has returned data goes last in the next fetch, for fairness.
                    if fetch.size > 0 {
                        self.subscription.move_to_end(&fetch.partition);
                    }
                }
                Ok(()) => self.buffer.push_front(fetch),
                Err(exception) => {
                    // Unreadable records stay buffered until the application seeks past them. A fetch with an error
                    // code is dropped: the position has not moved, so the next request fetches the same offset again.
                    if !fetch.error.is_error() {
                        self.buffer.push_front(fetch);
                    }

                    if collected.is_empty() {
                        return Err(exception);
                    }
                    break;
                }
            }
        }
        Ok(collected)
    }

    /// Adds up to `max` records of one fetch to `collected`, and advances the partition's position.
    fn collect_from(
        &mut self,
        fetch: &mut CompletedFetch,
        max: usize,
        collected: &mut Collected,
        outbox: &mut Outbox<'_>,
    ) -> Result<(), Exception> {
        let position = self.subscription.position(&fetch.partition);
        // Discard a stale fetch: the partition was unassigned, reset or repositioned after the request was sent.
        let Some(position) = position.filter(|position| position.offset == fetch.next_fetch_offset) else {
            fetch.drain();
            return Ok(());
        };

        if fetch.error.is_error() {
            fetch.drain();
            self.subscription.move_to_end(&fetch.partition);
            return self.on_partition_error(fetch, position, outbox);
        }

        if !fetch.initialized {
            self.initialize_fetch(fetch, outbox.now_ms())?;
        }

        let mut records = fetch.take(max, &self.config, &mut collected.batches)?;
        if !records.is_empty() {
            collected.causes.extend(fetch.causes);
        }
        collected.records.append(&mut records);

        if fetch.next_fetch_offset > position.offset {
            let position = Position { offset: fetch.next_fetch_offset, offset_epoch: fetch.last_epoch };
            self.subscription
                .set(&fetch.partition, FetchState::Fetching(position), outbox.event());
            let note = Note::PositionSet { partition: fetch.partition.clone(), offset: position.offset };
            outbox.note(&fetch.causes, note);
            collected.advanced.push(fetch.partition.clone());
        }
        Ok(())
    }

    /// Runs before the first read of a fetch. It rejects a truncated fetch, and stores the end offset and the preferred
    /// read replica that the response reported.
    fn initialize_fetch(&mut self, fetch: &mut CompletedFetch, now_ms: i64) -> Result<(), Exception> {
        if fetch.is_truncated() {
            let message = format!(
                "Failed to make progress reading messages at {}={}. Received a non-empty fetch response from the \
                 server, but no complete records were found.",
                topics::display(&fetch.partition),
                fetch.next_fetch_offset
            );
            return Err(Exception::new("KafkaException", message));
        }

        fetch.initialized = true;
        self.subscription.set_end_offset(&fetch.partition, fetch.end_offset);
        if let Some(replica) = fetch.read_replica {
            let until_ms = now_ms.saturating_add(self.config.connection.metadata_max_age_ms);
            self.subscription
                .set_read_replica(&fetch.partition, replica, until_ms);
        }
        Ok(())
    }

    /// Recovers from the error of a fetched partition, or returns the exception for `poll()` to throw.
    fn on_partition_error(
        &mut self,
        fetch: &CompletedFetch,
        position: Position,
        outbox: &mut Outbox<'_>,
    ) -> Result<(), Exception> {
        let partition = &fetch.partition;
        match fetch.error {
            error if STALE_METADATA_ERRORS.contains(&error) => {
                self.subscription.clear_read_replica(partition);
                self.network.metadata.request_update();
                Ok(())
            }
            ErrorCode::OFFSET_OUT_OF_RANGE => self.on_offset_out_of_range(partition, position, outbox),
            error => fetch_exception(error, partition, Some(fetch.next_fetch_offset)).map_or(Ok(()), Err),
        }
    }

    /// Resets the position as `auto.offset.reset` says, or fails if there is no reset policy.
    fn on_offset_out_of_range(
        &mut self,
        partition: &TopicPartition,
        position: Position,
        outbox: &mut Outbox<'_>,
    ) -> Result<(), Exception> {
        // A follower may lag, or may have deleted the offset. The fetch is then retried on the leader before any reset.
        let had_read_replica = self.subscription.clear_read_replica(partition);
        if had_read_replica {
            return Ok(());
        }

        let described = position.describe(partition, &self.network.metadata);
        let name = topics::display(partition);
        let message = format!("Fetch position {described} is out of range for partition {name}");
        let Some(timestamp) = self.reset_timestamp(outbox) else {
            self.invalid_offsets =
                vec![InvalidOffset { partition: partition.clone(), position: Some(position.offset), divergent: None }];
            return Err(Exception::new("OffsetOutOfRangeException", message));
        };

        Logger::FETCH_COLLECTOR.info(outbox, format_args!("{message}, resetting offset"));
        let cause = StartCause::OutOfRange { is_latest: timestamp == LATEST_TIMESTAMP };
        self.subscription
            .start(partition, FetchState::reset_to(timestamp), cause, outbox.event());
        Ok(())
    }
}
