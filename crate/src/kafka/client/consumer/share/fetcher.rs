//! Sends ShareFetch requests and buffers the records that they acquire (part of Kafka's ShareConsumeRequestManager).
//!
//! A ShareFetch has up to three jobs: it acquires records, carries acknowledgements, and updates the partitions of the
//! share session. A request may therefore be sent even though it must not acquire records.

use bytes::Bytes;

use super::ShareConsumer;
use super::acknowledgements::{Outgoing, Pending};
use super::acquisition::{Acquisition, Source};
use super::session::session_with;
use crate::kafka::client::consumer::fetch_errors::{STALE_METADATA_ERRORS, fetch_exception};
use crate::kafka::client::consumer::group::Group;
use crate::kafka::client::exceptions::{exception, of_consumer_request};
use crate::kafka::client::metadata::{NewLeader, node_address};
use crate::kafka::client::network::{Completion, Request, SendOptions};
use crate::kafka::client::outbox::Outbox;
use crate::protocol::disk::Slice;
use crate::protocol::wire::messages::share::fetch::{
    LeaderIdAndEpoch, NodeEndpoint, PartitionData, ShareFetchRequest, ShareFetchResponse,
};
use crate::protocol::wire::{ErrorCode, Uuid};

impl ShareConsumer {
    /// Sends a ShareFetch to each leader that is ready. As in Kafka, none is sent while a commit is unfinished.
    pub(super) fn send_fetches(&mut self, outbox: &mut Outbox<'_>) {
        if !self.needs_records || self.pending.iter().any(Pending::needs_own_request) {
            return;
        }

        // A node that has no partition to fetch may still have acknowledgements to receive.
        let sources = self.fetchable_partitions();
        let mut nodes = Vec::new();
        let acknowledged = self.pending.iter().map(|pending| &pending.acquisition.source);
        for source in sources.iter().chain(acknowledged) {
            if !nodes.contains(&source.node) {
                nodes.push(source.node);
            }
        }

        for node in nodes {
            if self.is_ready(node, outbox) {
                self.send_fetch(node, sources.iter().filter(|source| source.node == node).cloned().collect(), outbox);
            }
        }
    }

    /// The assigned partitions whose leader is known. Requests metadata for the others.
    fn fetchable_partitions(&mut self) -> Vec<Source> {
        let mut sources = Vec::new();
        if !self.consumer.group().is_some_and(Group::is_active) {
            return sources;
        }
        let metadata = &mut self.consumer.network.metadata;
        for partition in self.consumer.subscription.in_order() {
            let topic_id = metadata.topic_id(&partition.topic);
            match metadata.leader(partition) {
                Some(node) => sources.push(Source { node, topic_id, partition: partition.clone() }),
                None => metadata.request_update(),
            }
        }
        sources
    }

    /// Returns whether the next fetch of these partitions may acquire records.
    ///
    /// With `record_limit`, only one node at a time may acquire, so that the member never holds more than
    /// `max.poll.records`. This method then reserves that right for the partitions' node, and rotates the fetch order
    /// so that the other nodes are not starved.
    fn try_reserve_acquisition(&mut self, partitions: &[Source]) -> bool {
        if self.acquiring_node.is_some() {
            return false;
        }
        let Some(first) = partitions.first() else { return false };

        if self.is_record_limit {
            self.acquiring_node = Some(first.node);
            self.consumer.subscription.move_to_end(&first.partition);
        }
        true
    }

    fn send_fetch(&mut self, node: i32, partitions: Vec<Source>, outbox: &mut Outbox<'_>) {
        let acquires = self.try_reserve_acquisition(&partitions);
        let Outgoing { mut topics, has_renewals, mut causes } = self.take_unsent(node);
        let (group_id, member_id) = self.identity();
        let session = session_with(&mut self.sessions, node);
        let forgotten_topics_data = session.update(partitions, &mut topics);
        if !acquires && topics.is_empty() && forgotten_topics_data.is_empty() {
            return;
        }

        session.in_flight = true;
        // All limits are 0 in a request that must not acquire records. They are also 0 in a request with renewals,
        // which must not wait for records, and which the broker rejects if it has limits (KIP-1222).
        let limit = |value: i32| if acquires && !has_renewals { value } else { 0 };
        let config = &self.consumer.config;
        let body = ShareFetchRequest {
            group_id,
            member_id,
            share_session_epoch: session.epoch,
            max_wait_ms: limit(config.fetch_max_wait_ms),
            min_bytes: limit(config.fetch_min_bytes),
            max_bytes: limit(config.fetch_max_bytes),
            max_records: limit(config.max_poll_records),
            batch_size: limit(config.max_poll_records),
            share_acquire_mode: self.is_record_limit.into(),
            is_renew_ack: has_renewals,
            topics,
            forgotten_topics_data,
            ..Default::default()
        };

        causes.extend(self.consumer.poll.as_ref().map(|poll| poll.called_by));
        causes.push(self.consumer.network.metadata.changed_by);
        self.consumer.network.submit(
            SendOptions { earlier: &causes, ..SendOptions::to(node) },
            Request::Fetch,
            body,
            outbox,
        );
    }

    pub(super) fn on_fetch_response(&mut self, done: &Completion, outbox: &Outbox<'_>) {
        let node = done.node;
        if self.acquiring_node == Some(node) {
            self.acquiring_node = None;
        }

        let failed = |error: ErrorCode| ShareFetchResponse { error_code: error.0, ..Default::default() };
        let response = done.response().unwrap_or_else(failed);
        let error = ErrorCode(response.error_code);

        let mut has_error = error.is_error();
        let buffered_before = self.buffer.len();
        for topic in response.responses {
            for data in topic.partitions {
                let partition = (topic.topic_id, data.partition_index);
                self.on_result(node, Some(partition), ErrorCode(data.acknowledge_error_code), outbox);
                has_error |= ErrorCode(data.error_code).is_error();
                if let Some(source) = self.source(node, topic.topic_id, data.partition_index) {
                    self.on_partition_data(&source, data, &response.node_endpoints, outbox);
                }
            }
        }

        if error == ErrorCode::NETWORK_EXCEPTION {
            self.fail_in_flight(node, &of_consumer_request(error), outbox);
        }
        self.end_request(node, error, response.throttle_time_ms, outbox);
        match error {
            ErrorCode::UNKNOWN_TOPIC_ID => self.consumer.network.metadata.request_update(),
            ErrorCode::UNSUPPORTED_VERSION => self.fetch_failure = Some(exception(error)),
            _ => {}
        }

        if self.buffer.len() > buffered_before {
            self.needs_records = false;
        } else if has_error {
            // The broker returns an error at once, so without a pause the client would spin.
            self.back_off(node, outbox);
        }
    }

    fn on_partition_data(&mut self, source: &Source, data: PartitionData, nodes: &[NodeEndpoint], outbox: &Outbox<'_>) {
        let error = ErrorCode(data.error_code);
        if error.is_error() {
            self.update_leader(source, error, &data.current_leader, nodes, outbox);
            if self.fetch_failure.is_none() {
                self.fetch_failure = fetch_exception(error, &source.partition, None);
            }
            return;
        }

        // Decoding never yields a file slice.
        let batches = if let Slice::Bytes(bytes) = data.records { bytes } else { Bytes::new() };
        let config = &self.consumer.config;
        self.buffer
            .extend(Acquisition::read_all(source, batches, data.acquired_records, config, outbox.event()));
    }

    /// The partition of a node's session that a response names.
    pub(super) fn source(&self, node: i32, topic_id: Uuid, index: i32) -> Option<Source> {
        let session = self.sessions.iter().find(|session| session.node == node)?;
        session
            .partitions
            .iter()
            .find(|source| source.is_partition(topic_id, index))
            .cloned()
    }

    /// Updates the metadata if a partition's error shows that it is stale (KIP-951).
    pub(super) fn update_leader(
        &mut self,
        source: &Source,
        error: ErrorCode,
        current: &LeaderIdAndEpoch,
        nodes: &[NodeEndpoint],
        outbox: &Outbox<'_>,
    ) {
        let metadata = &mut self.consumer.network.metadata;
        if STALE_METADATA_ERRORS.contains(&error) {
            metadata.request_update();
        }
        if let Some(leader) = NewLeader::reported(error, &source.partition, current.leader_id, current.leader_epoch) {
            let nodes = nodes
                .iter()
                .filter_map(|node| node_address(node.node_id, node.host.clone(), node.port));
            metadata.update_leadership(vec![leader], nodes.collect(), outbox.event());
        }
    }
}
