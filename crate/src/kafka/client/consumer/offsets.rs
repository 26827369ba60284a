//! ListOffsets lookups (Kafka's OffsetFetcher).
//!
//! A lookup has one of two purposes ([`Lookup`]), which share the requests but keep their progress in different places:
//!
//! - A *reset* gives a partition a position. Its progress is the partition's `FetchState::AwaitReset`.
//! - A *call* of the application asks for offsets. Its progress is an [`OffsetsCall`], named `query` in the code to
//!   distinguish it from its `call` id.
//!
//! A partition whose lookup fails is requested again after a backoff, with fresh metadata. But with
//! `group.protocol=consumer`, a call fails if its request is lost, or if a leader is disconnected.

use super::subscription::{FetchState, LATEST_TIMESTAMP, Position};
use super::{Consumer, Request};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::client::admin::found_offset;
use crate::kafka::client::config::IsolationLevel;
use crate::kafka::client::exceptions::{of_consumer_request, timeout, topic_authorization};
use crate::kafka::client::logger::Logger;
use crate::kafka::client::network::{Completion, Network, Outcome, SendOptions};
use crate::kafka::client::outbox::Outbox;
use crate::kafka::client::{drive, topics};
use crate::protocol::node::{CallId, EventId, Exception, Note, OffsetAndTimestamp, Reply, TopicPartition};
use crate::protocol::wire;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::list_offsets::{
    ListOffsetsPartition, ListOffsetsRequest, ListOffsetsResponse, ListOffsetsTopic,
};

const CONSUMER_REPLICA_ID: i32 = -1;

/// The result for a partition whose offset was not looked up.
const NO_OFFSET: OffsetAndTimestamp = OffsetAndTimestamp { offset: -1, timestamp: -1, leader_epoch: None };

/// A `beginningOffsets()`, `endOffsets()` or `offsetsForTimes()` that has not returned.
#[derive(Debug, Clone)]
pub(super) struct OffsetsCall {
    pub call: CallId,
    /// The timestamp to look up for each partition. Negative ones stand for the earliest and the latest offset.
    pub timestamps: Vec<(TopicPartition, i64)>,
    /// The results so far. An offset is −1 if no record is at or after the timestamp.
    pub found: BTreeMap<TopicPartition, OffsetAndTimestamp>,
    pub in_flight: BTreeSet<TopicPartition>,
    /// When the call started.
    pub since_ms: i64,
    pub timeout_ms: i64,
    /// The end of the retry backoff.
    pub not_before_ms: i64,
    pub called_by: EventId,
}

impl OffsetsCall {
    pub(crate) fn new(
        call: CallId,
        timestamps: Vec<(TopicPartition, i64)>,
        timeout_ms: i64,
        outbox: &Outbox<'_>,
    ) -> OffsetsCall {
        let now_ms = outbox.now_ms();
        OffsetsCall {
            call,
            timestamps,
            found: BTreeMap::new(),
            in_flight: BTreeSet::new(),
            since_ms: now_ms,
            timeout_ms,
            not_before_ms: now_ms,
            called_by: outbox.event(),
        }
    }

    /// The partitions, with their timestamps, that have neither a result nor a request in flight.
    fn unrequested(&self) -> Vec<(TopicPartition, i64)> {
        let is_requested =
            |partition: &TopicPartition| self.found.contains_key(partition) || self.in_flight.contains(partition);
        self.timestamps
            .iter()
            .filter(|(partition, _)| !is_requested(partition))
            .cloned()
            .collect()
    }

    /// Whether a request that is still to be sent has a leader that is in its reconnect backoff, or has just failed.
    fn needs_unavailable_leader(&self, network: &Network, now_ms: i64) -> bool {
        self.unrequested()
            .iter()
            .filter_map(|(partition, _)| network.metadata.leader(partition))
            .any(|leader| network.fails_unsent_requests(leader, now_ms))
    }

    /// The call's reply, once every partition has a result.
    fn reply(&self) -> Option<Reply> {
        let mut results = Vec::new();
        for (partition, _) in &self.timestamps {
            let found = match self.found.get(partition) {
                Some(found) => *found,
                // Without any time to wait, Kafka returns no offsets and does not throw.
                None if self.timeout_ms == 0 => NO_OFFSET,
                None => return None,
            };
            results.push((partition.clone(), found));
        }

        // Only `offsetsForTimes()` has real timestamps.
        if self.timestamps.iter().any(|(_, timestamp)| *timestamp >= 0) {
            return Some(Reply::Timestamps(results));
        }
        let offsets = results
            .into_iter()
            .map(|(partition, found)| (partition, found.offset));
        Some(Reply::Offsets(offsets.filter(|(_, offset)| *offset >= 0).collect()))
    }
}

/// The purpose of a ListOffsets request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(in crate::kafka::client) enum Lookup {
    Reset,
    Call(CallId),
}

/// One partition of a ListOffsets response.
struct PartitionResult {
    error: ErrorCode,
    found: OffsetAndTimestamp,
}

impl Consumer {
    /// Sends ListOffsets for partitions that await a reset. Returns true if a request was sent.
    pub(super) fn reset_positions(&mut self, outbox: &mut Outbox<'_>) -> bool {
        let due = self.subscription.resets_due(outbox.now_ms());
        self.look_up(due, Lookup::Reset, outbox)
    }

    /// Fails the calls whose leader is disconnected. It must run before a new attempt to connect hides that.
    pub(super) fn fail_disconnected_calls(&mut self, outbox: &mut Outbox<'_>) {
        if self.is_single_threaded {
            return;
        }

        let now_ms = outbox.now_ms();
        let must_fail =
            |query: &mut OffsetsCall| query.timeout_ms > 0 && query.needs_unavailable_leader(&self.network, now_ms);
        for query in self.offsets_calls.extract_if(.., must_fail) {
            outbox.reply(&[query.called_by], query.call, Reply::Failed(disconnected()));
        }
    }

    /// Sends ListOffsets for the partitions that calls still need. Returns true if a request was sent.
    pub(super) fn send_offsets_calls(&mut self, outbox: &mut Outbox<'_>) -> bool {
        let now_ms = outbox.now_ms();
        let mut made_progress = false;
        // The loop uses indexes, because `look_up` changes the calls.
        for index in 0..self.offsets_calls.len() {
            let Some(query) = self.offsets_calls.get(index) else { continue };
            if query.not_before_ms > now_ms {
                self.network.wake_at(Some(query.not_before_ms));
                continue;
            }

            made_progress |= self.look_up(query.unrequested(), Lookup::Call(query.call), outbox);
        }
        made_progress
    }

    /// Sends ListOffsets for these partitions and timestamps to each leader that is ready. Returns true if it sent any.
    fn look_up(&mut self, wanted: Vec<(TopicPartition, i64)>, lookup: Lookup, outbox: &mut Outbox<'_>) -> bool {
        let mut by_node: BTreeMap<i32, Vec<(TopicPartition, i64)>> = BTreeMap::new();
        for (partition, timestamp) in wanted {
            match self.network.metadata.leader(&partition) {
                Some(node) => by_node.entry(node).or_default().push((partition, timestamp)),
                None => self.network.metadata.request_update(),
            }
        }

        let mut made_progress = false;
        for (node, partitions) in by_node {
            if self.network.ready_or_wake(node, outbox) {
                made_progress |= self.send_lookup(node, partitions, lookup.clone(), outbox);
            }
        }
        made_progress
    }

    /// Sends one ListOffsets request, and marks its partitions so that they are not requested again at once. Returns
    /// false if the node does not support the request.
    fn send_lookup(
        &mut self,
        node: i32,
        partitions: Vec<(TopicPartition, i64)>,
        lookup: Lookup,
        outbox: &mut Outbox<'_>,
    ) -> bool {
        let mut causes = vec![self.network.metadata.changed_by];
        for (partition, _) in &partitions {
            causes.extend(self.subscription.get(partition).map(|assigned| assigned.set_by));
        }

        let body = self.list_offsets_request(&partitions);
        let request = Request::ListOffsets { lookup: lookup.clone(), partitions: partitions.clone() };
        let options = SendOptions { earlier: &causes, ..SendOptions::to(node) };
        let is_sent = self.network.send(options, request, |_| body, outbox).is_ok();

        for (partition, timestamp) in partitions {
            match &lookup {
                Lookup::Reset => self.mark_reset_requested(&partition, timestamp, is_sent, outbox.now_ms()),
                Lookup::Call(call) => {
                    // If the request was not sent, the partition stays marked until the call times out.
                    for query in self.offsets_calls.iter_mut().filter(|query| query.call == *call) {
                        query.in_flight.insert(partition.clone());
                    }
                }
            }
        }
        is_sent
    }

    /// If the request was not sent, the reset is tried again after the request timeout.
    fn mark_reset_requested(&mut self, partition: &TopicPartition, timestamp: i64, is_sent: bool, now_ms: i64) {
        let not_before_ms = now_ms.saturating_add(self.config.connection.request_timeout_ms);
        let state = FetchState::AwaitReset { timestamp, not_before_ms, in_flight: is_sent };

        let original_cause = self.subscription.get(partition).map(|assigned| assigned.set_by);
        self.subscription
            .set(partition, state, original_cause.unwrap_or_default());
    }

    fn list_offsets_request(&self, partitions: &[(TopicPartition, i64)]) -> ListOffsetsRequest {
        let mut topics: BTreeMap<String, Vec<ListOffsetsPartition>> = BTreeMap::new();
        for (partition, timestamp) in partitions {
            let leader_epoch = self
                .network
                .metadata
                .partition(partition)
                .and_then(|known| known.leader_epoch);
            topics
                .entry(partition.topic.clone())
                .or_default()
                .push(ListOffsetsPartition {
                    partition_index: partition.partition,
                    current_leader_epoch: leader_epoch.unwrap_or(-1),
                    timestamp: *timestamp,
                    ..Default::default()
                });
        }

        ListOffsetsRequest {
            replica_id: CONSUMER_REPLICA_ID,
            isolation_level: i8::from(self.config.isolation_level == IsolationLevel::ReadCommitted),
            topics: topics
                .into_iter()
                .map(|(name, partitions)| ListOffsetsTopic { name, partitions, ..Default::default() })
                .collect(),
            timeout_ms: i32::try_from(self.config.connection.request_timeout_ms).unwrap_or(i32::MAX),
            ..Default::default()
        }
    }

    pub(super) fn on_list_offsets_response(
        &mut self,
        lookup: Lookup,
        partitions: Vec<(TopicPartition, i64)>,
        done: Completion,
        outbox: &mut Outbox<'_>,
    ) {
        let is_lost = matches!(done.outcome, Outcome::Disconnected | Outcome::TimedOut);
        let is_pending_call = self
            .offsets_calls
            .iter()
            .any(|query| lookup == Lookup::Call(query.call));
        if is_lost && is_pending_call && !self.is_single_threaded {
            self.lookup_failed(&lookup, disconnected(), outbox);
            return;
        }

        let results = self.read_results(&done, outbox);
        for (partition, timestamp) in partitions {
            let Some(&PartitionResult { error, found }) = results.get(&partition) else {
                self.retry_lookup(&lookup, &partition, timestamp, outbox);
                continue;
            };
            if error == ErrorCode::TOPIC_AUTHORIZATION_FAILED {
                // The application gets the exception. Like any other error, this one also schedules a retry below.
                self.lookup_failed(&lookup, topic_authorization(&partition.topic), outbox);
            }

            // A search by time may find no record, which is a result for a call. A reset needs an offset.
            let is_search_by_time = timestamp >= 0;
            let accepts_no_offset = is_search_by_time && lookup != Lookup::Reset;
            if error == ErrorCode::NONE && (found.offset >= 0 || accepts_no_offset) {
                self.offset_found(&lookup, partition, timestamp, found, done.sent_by, outbox);
            } else {
                self.retry_lookup(&lookup, &partition, timestamp, outbox);
            }
        }

        self.finish_offsets_calls(done.sent_by, outbox);
    }

    /// The error and the offset of each partition in a response. There are none if the response is lost or malformed,
    /// and a malformed one also closes the connection.
    fn read_results(
        &mut self,
        done: &Completion,
        outbox: &mut Outbox<'_>,
    ) -> BTreeMap<TopicPartition, PartitionResult> {
        let mut results = BTreeMap::new();
        let Outcome::Response(frame) = &done.outcome else { return results };
        let Ok((_, response)) = wire::decode_response::<ListOffsetsResponse>(frame, done.version) else {
            drive::close_connection(self, done.node, outbox);
            return results;
        };

        self.network
            .throttle(done.node, response.throttle_time_ms, outbox.now_ms());
        for topic in response.topics {
            for result in topic.partitions {
                let partition = TopicPartition { topic: topic.name.clone(), partition: result.partition_index };
                let error = ErrorCode(result.error_code);
                results.insert(partition, PartitionResult { error, found: found_offset(&result) });
            }
        }
        results
    }

    fn lookup_failed(&mut self, lookup: &Lookup, exception: Exception, outbox: &mut Outbox<'_>) {
        match lookup {
            Lookup::Reset => self.failure = Some(exception),
            Lookup::Call(call) => {
                self.offsets_calls.retain(|query| query.call != *call);
                outbox.reply(&[], *call, Reply::Failed(exception));
            }
        }
    }

    fn offset_found(
        &mut self,
        lookup: &Lookup,
        partition: TopicPartition,
        timestamp: i64,
        found: OffsetAndTimestamp,
        sent_by: EventId,
        outbox: &mut Outbox<'_>,
    ) {
        match lookup {
            Lookup::Reset => {
                // Ignore the response if a seek has superseded this reset.
                if self.awaits_reset(&partition, timestamp) {
                    self.finish_reset(partition, found, sent_by, outbox);
                }
            }
            Lookup::Call(call) => {
                if timestamp == LATEST_TIMESTAMP {
                    self.subscription.set_end_offset(&partition, found.offset);
                }
                for query in self.offsets_calls.iter_mut().filter(|query| query.call == *call) {
                    query.found.insert(partition.clone(), found);
                }
            }
        }
    }

    /// Makes the offset that was found the partition's position.
    fn finish_reset(
        &mut self,
        partition: TopicPartition,
        found: OffsetAndTimestamp,
        sent_by: EventId,
        outbox: &mut Outbox<'_>,
    ) {
        // The leader itself has named the offset, so the position gets no epoch, and needs no validation.
        let position = Position { offset: found.offset, offset_epoch: None };
        self.network
            .metadata
            .observe_leader_epoch(&partition, found.leader_epoch);
        self.subscription
            .set(&partition, FetchState::Fetching(position), outbox.event());

        let logged = position.describe(&partition, &self.network.metadata);
        let name = topics::display(&partition);
        Logger::SUBSCRIPTION.info(outbox, format_args!("Resetting offset for partition {name} to position {logged}."));
        outbox.note(&[sent_by], Note::PositionSet { partition, offset: found.offset });
    }

    fn awaits_reset(&self, partition: &TopicPartition, timestamp: i64) -> bool {
        let state = self.subscription.get(partition).map(|assigned| assigned.state);
        matches!(state, Some(FetchState::AwaitReset { timestamp: awaited, .. }) if awaited == timestamp)
    }

    fn retry_lookup(&mut self, lookup: &Lookup, partition: &TopicPartition, timestamp: i64, outbox: &mut Outbox<'_>) {
        let not_before_ms = outbox
            .now_ms()
            .saturating_add(self.config.connection.retry_backoff_ms);
        self.network.metadata.request_update();

        match lookup {
            Lookup::Reset => {
                let state = FetchState::AwaitReset { timestamp, not_before_ms, in_flight: false };
                if self.awaits_reset(partition, timestamp) {
                    self.subscription.set(partition, state, outbox.event());
                }
            }
            Lookup::Call(call) => {
                for query in self.offsets_calls.iter_mut().filter(|query| query.call == *call) {
                    query.in_flight.remove(partition);
                    query.not_before_ms = not_before_ms;
                }
            }
        }
    }

    /// Completes the calls that have all their offsets, and fails those that have timed out. Returns whether there were
    /// any. `sent_by` is the event that the trace names as a cause of the replies.
    pub(super) fn finish_offsets_calls(&mut self, sent_by: EventId, outbox: &mut Outbox<'_>) -> bool {
        let now_ms = outbox.now_ms();
        let before = self.offsets_calls.len();
        self.offsets_calls.retain(|query| {
            if let Some(reply) = query.reply() {
                outbox.reply(&[query.called_by, sent_by], query.call, reply);
                return false;
            }

            let elapsed_ms = now_ms - query.since_ms;
            if elapsed_ms >= query.timeout_ms {
                let message = format!("Failed to get offsets by times in {elapsed_ms}ms");
                outbox.reply(&[query.called_by], query.call, Reply::Failed(timeout(message)));
                return false;
            }
            true
        });
        self.offsets_calls.len() < before
    }
}

fn disconnected() -> Exception {
    of_consumer_request(ErrorCode::NETWORK_EXCEPTION)
}
