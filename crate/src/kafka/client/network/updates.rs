//! Schedules Metadata requests, selects their node, and triggers rebootstrap (NetworkClient.DefaultMetadataUpdater).

use super::{Network, Purpose, SendOptions, UnsupportedVersion};
use crate::kafka::client::connections::{Connection, State};
use crate::kafka::client::logger::Logger;
use crate::kafka::client::metadata::Update;
use crate::kafka::client::outbox::Outbox;
use crate::protocol::node::{EventId, Note};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::metadata::{MetadataRequest, MetadataResponse};

/// The node to send to next, and whether any connection at all is ready.
struct LeastLoaded {
    node: Option<i32>,
    /// If this is set and `node` is `None`, the cluster is reachable, and the ready connections are only busy.
    any_ready: bool,
}

/// A ready node that has requests in flight.
#[derive(Clone, Copy)]
struct BusyNode {
    node: i32,
    in_flight_count: usize,
}

/// A disconnected node whose reconnect backoff has ended.
#[derive(Clone, Copy)]
struct ConnectableNode {
    node: i32,
    last_attempt_ms: i64,
}

impl Network {
    pub(super) fn is_update_due(&self, now_ms: i64) -> bool {
        !self.update_in_flight && self.metadata.is_due(now_ms)
    }

    pub(super) fn on_metadata_response(
        &mut self,
        update: Update,
        response: MetadataResponse,
        sent_by: EventId,
        outbox: &mut Outbox<'_>,
    ) {
        let now_ms = outbox.now_ms();
        if self.settings.rebootstraps && ErrorCode(response.error_code) == ErrorCode::REBOOTSTRAP_REQUIRED {
            // An attempt that began in the distant past has exceeded every trigger, so the next poll rebootstraps.
            self.update_attempt_since_ms = Some(i64::MIN / 4);
        } else if response.brokers.is_empty() {
            self.metadata.failed_update(now_ms);
        } else {
            self.metadata.update(update, response, now_ms, outbox.event());
            self.update_attempt_since_ms = None;
            let brokers = self.metadata.nodes().keys().copied().collect();
            let topics = self.metadata.topics().keys().cloned().collect();
            outbox.note(&[sent_by], Note::MetadataUpdated { brokers, topics });
        }
    }

    pub(super) fn rebootstrap(&mut self, outbox: &mut Outbox<'_>) {
        self.metadata.rebootstrap();
        self.metadata.changed_by = outbox.event();
        self.update_attempt_since_ms = Some(outbox.now_ms());
        outbox.note(&[self.changed_by], Note::Rebootstrapped);
    }

    /// Sends a Metadata request if one is due, connecting first if necessary (DefaultMetadataUpdater.maybeUpdate).
    /// Returns true if it has sent a request, begun to connect or rebootstrapped.
    pub(super) fn maybe_update_metadata(&mut self, outbox: &mut Outbox<'_>) -> bool {
        let now_ms = outbox.now_ms();
        self.update_retry_ms = None;
        if !self.is_update_due(now_ms) {
            return false;
        }

        self.update_attempt_since_ms.get_or_insert(now_ms);
        let mut made_progress = false;
        let mut least_loaded = self.least_loaded(now_ms);
        // No known node is reachable, so restart from bootstrap.servers (KIP-899).
        if self.settings.rebootstraps && least_loaded.node.is_none() && !least_loaded.any_ready {
            self.rebootstrap(outbox);
            made_progress = true;
            least_loaded = self.least_loaded(now_ms);
        }

        if let Some(node) = least_loaded.node {
            if self.can_send(node, now_ms) {
                let is_sent = self.send_metadata_request(node, outbox);
                return is_sent || made_progress;
            }

            // Open only one connection at a time for the sake of metadata.
            if !self.is_connecting_to_any_node() && self.can_connect(node, now_ms) {
                self.connect(node, outbox);
                made_progress = true;
            }
        }

        // No node can take the request yet.
        self.update_retry_ms = Some(now_ms.saturating_add(self.settings.reconnect_backoff_ms.max(1)));
        made_progress
    }

    fn is_connecting_to_any_node(&self) -> bool {
        self.metadata
            .nodes()
            .keys()
            .filter_map(|node| self.connections.get(node))
            .any(|connection| matches!(connection.state, State::Connecting(_)))
    }

    fn send_metadata_request(&mut self, node: i32, outbox: &mut Outbox<'_>) -> bool {
        let (body, update) = self.metadata.next_request(outbox.now_ms());
        let earlier = [self.metadata.changed_by, self.changed_by];
        let options = SendOptions { earlier: &earlier, ..SendOptions::to(node) };
        let result = self
            .version_for::<MetadataRequest>(node)
            .and_then(|version| self.send_frame(options, Purpose::Metadata(update), version, &body, outbox));

        match result {
            Ok(()) => self.update_in_flight = true,
            Err(UnsupportedVersion) => self.metadata.failed_update(outbox.now_ms()),
        }
        result.is_ok()
    }

    /// Selects a node for a request that any node can handle.
    pub(crate) fn least_loaded_node(&mut self, now_ms: i64) -> Option<i32> {
        self.least_loaded(now_ms).node
    }

    /// Prefers the ready node with the fewest requests in flight, then a node that is connecting, then the node whose
    /// last connection attempt is the oldest. The search starts at a random node.
    fn least_loaded(&mut self, now_ms: i64) -> LeastLoaded {
        let nodes: Vec<i32> = self.metadata.nodes().keys().copied().collect();
        let offset = self.rng.below(nodes.len() as u64) as usize;
        let mut any_ready = false;
        // The best candidate of each kind so far.
        let mut least_busy: Option<BusyNode> = None;
        let mut connecting: Option<i32> = None;
        let mut connectable: Option<ConnectableNode> = None;

        for node in nodes.iter().cycle().skip(offset).take(nodes.len()).copied() {
            let connection = self.connections.get(&node);
            any_ready |= connection.is_some_and(|c| c.is_ready(now_ms));
            if self.can_send(node, now_ms) {
                let in_flight_count = connection.map_or(0, |c| c.in_flight.len());
                if in_flight_count == 0 {
                    return LeastLoaded { node: Some(node), any_ready: true };
                }
                if least_busy.is_none_or(|best| in_flight_count < best.in_flight_count) {
                    least_busy = Some(BusyNode { node, in_flight_count });
                }
            } else if connection.is_some_and(Connection::is_preparing) {
                connecting = Some(node);
            } else if self.can_connect(node, now_ms) {
                // A node that has never been tried counts as the oldest.
                let last_attempt_ms = connection.map_or(i64::MIN, |c| c.last_attempt_ms);
                if connectable.is_none_or(|best| last_attempt_ms < best.last_attempt_ms) {
                    connectable = Some(ConnectableNode { node, last_attempt_ms });
                }
            }
        }

        let node = least_busy
            .map(|best| best.node)
            .or(connecting)
            .or(connectable.map(|best| best.node));
        LeastLoaded { node, any_ready }
    }
}

pub(super) fn log_topic_errors(response: &MetadataResponse, correlation_id: i32, outbox: &mut Outbox<'_>) {
    let failed = response
        .topics
        .iter()
        .filter(|topic| ErrorCode(topic.error_code).is_error());
    let errors: Vec<String> = failed
        .map(|topic| format!("{}={}", topic.name.as_deref().unwrap_or_default(), ErrorCode(topic.error_code).name()))
        .collect();
    if !errors.is_empty() {
        let issue = "The metadata response from the cluster reported a recoverable issue";
        let errors = errors.join(", ");
        Logger::NETWORK.warn(outbox, format_args!("{issue} with correlation id {correlation_id} : {{{errors}}}"));
    }
}
