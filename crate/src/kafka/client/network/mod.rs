//! Connections, in-flight requests and metadata updates (org.apache.kafka.clients.NetworkClient).
//!
//! Takes connection events and a client's [`Request`]s. Produces frames and one [`Completion`] per request, in the same
//! order as Kafka. It owns the metadata because connection state determines when an update can be sent, and when to
//! rebootstrap: once every known node is unreachable (KIP-899).
//!
//! A **node** is a broker, named by its id. A **conn** is the shell's id for an open connection, and a **token** is the
//! id of a connection attempt. `done` is always the list to which completions are appended for the client.
//!
//! 1. The client calls `ready`, which connects if necessary, and then `send` or `submit`.
//! 2. `handle` takes the shell's inputs. A response completes the oldest request in flight on its connection, and a
//!    lost connection fails all of them.
//! 3. `poll` does the work that depends on time, and `next_timeout_ms` says when that is next due.

mod handshake;
mod request;
mod updates;
mod wakeups;

use bytes::Bytes;

pub(super) use self::request::{Completion, Outcome, Request, SendOptions, UnsupportedVersion};
use crate::basics::ordered::BTreeMap;
use crate::kafka::client::backoff::ExponentialBackoff;
use crate::kafka::client::config::ConnectionConfig;
use crate::kafka::client::connections::{Backoffs, Connection, InFlight, State};
use crate::kafka::client::metadata::{Metadata, Update};
use crate::kafka::client::outbox::Outbox;
use crate::protocol::disk::Slice;
use crate::protocol::node::{Address, ConnId, ConnectToken, EffectKind, EventId, Input, Note, OpenedBy, Rng};
use crate::protocol::wire::messages::metadata::MetadataResponse;
use crate::protocol::wire::{self, Message, RequestHeader};

/// Who handles the response to a request: the network itself (ApiVersions and Metadata), or the client.
#[derive(Debug, Clone)]
pub(super) enum Purpose {
    ApiVersions,
    Metadata(Update),
    /// A request of the client that owns the network.
    Client(Request),
}

/// The configs that control connections.
#[derive(Debug, Clone, Copy)]
struct Settings {
    backoffs: Backoffs,
    request_timeout_ms: i64,
    reconnect_backoff_ms: i64,
    retry_backoff_ms: i64,
    max_idle_ms: i64,
    /// Whether metadata.recovery.strategy is `rebootstrap`.
    rebootstraps: bool,
    rebootstrap_trigger_ms: i64,
    max_in_flight: usize,
}

impl Settings {
    fn of(config: &ConnectionConfig, max_in_flight: i32) -> Settings {
        Settings {
            backoffs: Backoffs {
                reconnect: ExponentialBackoff::new(config.reconnect_backoff_ms, config.reconnect_backoff_max_ms),
                setup: ExponentialBackoff::new(
                    config.socket_connection_setup_timeout_ms,
                    config.socket_connection_setup_timeout_max_ms,
                ),
            },
            request_timeout_ms: config.request_timeout_ms,
            reconnect_backoff_ms: config.reconnect_backoff_ms,
            retry_backoff_ms: config.retry_backoff_ms,
            max_idle_ms: config.connections_max_idle_ms,
            rebootstraps: config.rebootstrap,
            rebootstrap_trigger_ms: config.metadata_recovery_rebootstrap_trigger_ms,
            max_in_flight: usize::try_from(max_in_flight).unwrap_or(1),
        }
    }
}

/// The level of the feature transaction.version, as an ApiVersions response has reported it. The derived order compares
/// `features_epoch` first, so the newer of two reports is the greater.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct TransactionVersion {
    features_epoch: i64,
    level: i16,
}

#[derive(Debug, Clone)]
pub(super) struct Network {
    pub metadata: Metadata,
    client_id: String,
    settings: Settings,
    rng: Rng,
    /// The state of the connection to each node, by node id.
    connections: BTreeMap<i32, Connection>,
    /// The node id of each open connection.
    by_conn: BTreeMap<ConnId, i32>,
    /// The node id of each pending connection attempt.
    by_token: BTreeMap<ConnectToken, i32>,
    next_token: u64,
    next_correlation_id: i32,
    /// Whether a Metadata request awaits its response.
    update_in_flight: bool,
    /// When the current, so far unsuccessful, attempt to update the metadata began.
    update_attempt_since_ms: Option<i64>,
    /// When to retry a metadata update that found no usable node.
    update_retry_ms: Option<i64>,
    /// A connection has just closed, so the next metadata update is deferred. Others may close at the same instant, and
    /// Kafka's selector reports all of them before it attempts an update.
    defers_update: bool,
    /// The event in which a connection was last lost. The trace names it as a cause of later connection attempts.
    changed_by: EventId,
    /// Addresses from FindCoordinator, which the metadata may not list.
    coordinators: BTreeMap<i32, Address>,
    /// Requests that failed outside `handle` and `poll`. The next `poll` reports them.
    failed: Vec<Completion>,
    /// `submit` or `disconnect` was called since the last `poll`, so the next `poll` reports progress.
    has_unreported_progress: bool,
    /// The earliest time at which the client has asked to be woken (see `wakeups`).
    wakeup_ms: Option<i64>,
    /// The newest report from any node.
    transaction_version: TransactionVersion,
    /// No thread polls the network, so inputs stay unread and timers do not fire.
    pub is_suspended: bool,
    /// The inputs that have arrived while the network is suspended.
    unread: Vec<Input>,
}

impl Network {
    pub(crate) fn new(
        client_id: String,
        config: &ConnectionConfig,
        max_in_flight: i32,
        metadata: Metadata,
        rng: Rng,
    ) -> Network {
        Network {
            metadata,
            client_id,
            settings: Settings::of(config, max_in_flight),
            rng,
            connections: BTreeMap::new(),
            by_conn: BTreeMap::new(),
            by_token: BTreeMap::new(),
            next_token: 0,
            next_correlation_id: 0,
            update_in_flight: false,
            update_attempt_since_ms: None,
            update_retry_ms: None,
            defers_update: false,
            changed_by: EventId::default(),
            coordinators: BTreeMap::new(),
            failed: Vec::new(),
            has_unreported_progress: false,
            wakeup_ms: None,
            transaction_version: TransactionVersion { features_epoch: -1, level: 0 },
            is_suspended: false,
            unread: Vec::new(),
        }
    }

    /// Applies new connection configs. The metadata cache keeps its original configs.
    pub(crate) fn configure(&mut self, config: &ConnectionConfig, max_in_flight: i32) {
        self.settings = Settings::of(config, max_in_flight);
    }

    pub(crate) fn next_correlation_id(&self) -> i32 {
        self.next_correlation_id
    }

    pub(crate) fn has_in_flight(&self) -> bool {
        self.connections.values().any(|c| !c.in_flight.is_empty())
    }

    /// Whether a request can be sent to the node now. A due metadata update blocks all other requests.
    fn is_ready(&self, node: i32, now_ms: i64) -> bool {
        !self.is_update_due(now_ms) && self.can_send(node, now_ms)
    }

    fn can_send(&self, node: i32, now_ms: i64) -> bool {
        self.connections
            .get(&node)
            .is_some_and(|c| c.is_ready(now_ms) && c.can_send_more(self.settings.max_in_flight))
    }

    /// Whether the node is disconnected and still in its reconnect backoff.
    pub(crate) fn is_unavailable(&self, node: i32, now_ms: i64) -> bool {
        self.connections
            .get(&node)
            .is_some_and(|c| c.is_disconnected() && !c.can_connect(now_ms))
    }

    /// Whether a request that waits for the node fails. That is so during the reconnect backoff, and at the moment at
    /// which the connection fails, even if the backoff is 0.
    pub(crate) fn fails_unsent_requests(&self, node: i32, now_ms: i64) -> bool {
        self.connections
            .get(&node)
            .is_some_and(|c| c.is_disconnected() && (c.last_attempt_ms == now_ms || !c.can_connect(now_ms)))
    }

    pub(crate) fn is_disconnected(&self, node: i32) -> bool {
        self.connections.get(&node).is_none_or(Connection::is_disconnected)
    }

    /// Whether the connection to any node is established.
    pub(crate) fn is_connected(&self) -> bool {
        self.connections
            .values()
            .any(|connection| connection.conn().is_some())
    }

    pub(crate) fn has_transactions_v2(&self) -> bool {
        self.transaction_version.level >= 2
    }

    pub(crate) fn add_coordinator(&mut self, node: i32, address: Address) {
        self.coordinators.insert(node, address);
    }

    /// Whether a request can be sent to the node. If not, starts connecting unless the reconnect backoff is pending.
    pub(crate) fn ready(&mut self, node: i32, outbox: &mut Outbox<'_>) -> bool {
        let now_ms = outbox.now_ms();
        if self.is_ready(node, now_ms) {
            return true;
        }
        if self.can_connect(node, now_ms) {
            self.connect(node, outbox);
        }
        false
    }

    /// When to check again on a node that is not ready (ClusterConnectionStates.pollDelayMs).
    pub(crate) fn poll_at_ms(&self, node: i32, now_ms: i64) -> Option<i64> {
        let connection = self.connections.get(&node)?;
        if connection.conn().is_some() && connection.throttled_until_ms > now_ms {
            return Some(connection.throttled_until_ms);
        }
        connection.is_disconnected().then(|| {
            connection
                .last_attempt_ms
                .saturating_add(connection.reconnect_backoff_ms)
        })
    }

    fn can_connect(&self, node: i32, now_ms: i64) -> bool {
        self.connections.get(&node).is_none_or(|c| c.can_connect(now_ms))
    }

    fn connect(&mut self, node: i32, outbox: &mut Outbox<'_>) {
        let address = self.metadata.nodes().get(&node).or(self.coordinators.get(&node));
        let Some(address) = address.cloned() else { return };

        let now_ms = outbox.now_ms();
        let backoffs = self.settings.backoffs;
        let rng = &mut self.rng;
        let connection = self
            .connections
            .entry(node)
            .and_modify(|known| {
                // The backoffs of the old host do not apply to a node that has moved.
                if known.address.host != address.host {
                    *known = Connection::new(address.clone(), now_ms, &backoffs, rng);
                }
            })
            .or_insert_with(|| Connection::new(address.clone(), now_ms, &backoffs, &mut self.rng));
        connection.address = address.clone();

        let token = ConnectToken(self.next_token);
        self.next_token += 1;
        connection.connecting(token, now_ms);
        let causes = [connection.changed_by, self.metadata.changed_by, self.changed_by];
        connection.changed_by = outbox.event();
        self.by_token.insert(token, node);
        outbox.emit(&causes, EffectKind::Connect { token, address });
    }

    /// Sends a request to a node that is [`ready`](Self::ready). `build` makes the body for the negotiated version.
    pub(crate) fn send<M: Message>(
        &mut self,
        options: SendOptions<'_>,
        request: Request,
        build: impl FnOnce(i16) -> M,
        outbox: &mut Outbox<'_>,
    ) -> Result<(), UnsupportedVersion> {
        let version = self.version_for::<M>(options.node)?.min(options.latest);
        let body = build(version);
        self.send_frame(options, Purpose::Client(request), version, &body, outbox)
    }

    /// Like [`send`](Self::send), but an unsupported version arrives as a completion, like every other failure.
    pub(crate) fn submit(
        &mut self,
        options: SendOptions<'_>,
        request: Request,
        body: impl Message,
        outbox: &mut Outbox<'_>,
    ) {
        self.has_unreported_progress = true;
        if self.send(options, request.clone(), |_| body, outbox).is_err() {
            self.fail_unsupported(options.node, request, outbox);
        }
    }

    /// Completes a request that could not be sent, in the next `poll`.
    pub(crate) fn fail_unsupported(&mut self, node: i32, request: Request, outbox: &Outbox<'_>) {
        let sent_by = outbox.event();
        self.failed
            .push(Completion { request, node, version: -1, outcome: Outcome::Unsupported, sent_by });
    }

    /// Closes the connection to a node that the client considers unresponsive. Its in-flight requests therefore
    /// complete as `TimedOut`, in the next `poll`.
    pub(crate) fn disconnect(&mut self, node: i32, outbox: &mut Outbox<'_>) {
        let mut failed = Vec::new();
        self.close_connection(node, Outcome::TimedOut, &mut failed, outbox);
        self.failed.append(&mut failed);
        self.has_unreported_progress = true;
    }

    fn send_frame<M: Message>(
        &mut self,
        options: SendOptions<'_>,
        purpose: Purpose,
        version: i16,
        body: &M,
        outbox: &mut Outbox<'_>,
    ) -> Result<(), UnsupportedVersion> {
        let encode = |header: &RequestHeader| wire::encode_request(header, body).ok();
        self.send_encoded(options, purpose, M::SCHEMA.kind.key(), version, &encode, outbox)
    }

    /// Sends a frame and tracks it as in flight. It is not generic, so that it is compiled only once.
    fn send_encoded(
        &mut self,
        options: SendOptions<'_>,
        purpose: Purpose,
        api_key: i16,
        version: i16,
        encode: &dyn Fn(&RequestHeader) -> Option<Vec<Slice>>,
        outbox: &mut Outbox<'_>,
    ) -> Result<(), UnsupportedVersion> {
        // Callers check `ready` first, so the connection is open. That is why its absence has no error of its own.
        let connection = self.connections.get_mut(&options.node).ok_or(UnsupportedVersion)?;
        let conn = connection.conn().ok_or(UnsupportedVersion)?;

        let correlation_id = self.next_correlation_id;
        self.next_correlation_id = self.next_correlation_id.checked_add(1).unwrap_or(0);
        let header = RequestHeader::new(api_key, version, correlation_id, self.client_id.clone());
        // Encoding fails only for a value that this version cannot represent.
        let chunks = encode(&header).ok_or(UnsupportedVersion)?;

        connection.bytes_sent += Slice::total_size(&chunks);
        let now_ms = outbox.now_ms();
        connection.last_used_ms = now_ms;
        connection.in_flight.push_back(InFlight {
            correlation_id,
            version,
            sent_ms: now_ms,
            timeout_ms: self.settings.request_timeout_ms.max(options.min_timeout_ms),
            ends_at: connection.bytes_sent,
            written: false,
            expects_response: options.expects_response,
            purpose,
            sent_by: outbox.event(),
        });

        let mut earlier = options.earlier.to_vec();
        earlier.push(connection.changed_by);
        let batches = options.batches.to_vec();
        outbox.note(&earlier, Note::RequestSent { conn, api_key, api_version: version, correlation_id, batches });
        outbox.emit(&earlier, EffectKind::Send { conn, chunks });
        Ok(())
    }

    /// Handles a connection event. Appends completed requests to `done`.
    pub(crate) fn handle(&mut self, input: Input, done: &mut Vec<Completion>, outbox: &mut Outbox<'_>) {
        match input {
            input if self.is_suspended => self.unread.push(input),
            Input::Opened { conn, by: OpenedBy::Connect(token), .. } => self.opened(conn, token, outbox),
            Input::ConnectFailed { token, .. } => {
                if let Some(node) = self.by_token.remove(&token) {
                    self.connect_failed(node, done, outbox);
                }
            }
            Input::Written { conn, up_to } => self.written(conn, up_to, done, outbox),
            Input::Bytes { conn, bytes } => self.received(conn, bytes, done, outbox),
            Input::Closed { conn, .. } => {
                if let Some(node) = self.by_conn.remove(&conn) {
                    outbox.note(&[], Note::Disconnected { conn });
                    self.process_disconnection(node, Outcome::Disconnected, done, outbox);
                    self.defers_update = true;
                }
            }
            _ => {}
        }
    }

    /// Handles the inputs that arrived during a suspension, if that has ended.
    pub(crate) fn handle_unread(&mut self, done: &mut Vec<Completion>, outbox: &mut Outbox<'_>) {
        if !self.is_suspended {
            for input in std::mem::take(&mut self.unread) {
                self.handle(input, done, outbox);
            }
        }
    }

    /// Records that the send buffer has taken the first `up_to` bytes of a connection.
    fn written(&mut self, conn: ConnId, up_to: u64, done: &mut Vec<Completion>, outbox: &mut Outbox<'_>) {
        let Some((node, connection)) = Self::of_conn(&self.by_conn, &mut self.connections, conn) else { return };
        connection.last_used_ms = outbox.now_ms();

        for request in &mut connection.in_flight {
            if request.ends_at <= up_to {
                request.written = true;
            }
        }

        // A request with acks=0 is complete once it is written.
        let is_complete = |request: &InFlight| request.written && !request.expects_response;
        while let Some(index) = connection.in_flight.iter().position(is_complete) {
            if let Some(request) = connection.in_flight.remove(index) {
                complete(node, request, Outcome::Written, done);
            }
        }
    }

    /// The node id and the state of an open connection. It borrows only two fields, so callers can use the others.
    fn of_conn<'c>(
        by_conn: &BTreeMap<ConnId, i32>,
        connections: &'c mut BTreeMap<i32, Connection>,
        conn: ConnId,
    ) -> Option<(i32, &'c mut Connection)> {
        let node = *by_conn.get(&conn)?;
        Some((node, connections.get_mut(&node)?))
    }

    fn received(&mut self, conn: ConnId, bytes: Bytes, done: &mut Vec<Completion>, outbox: &mut Outbox<'_>) {
        let Some((_, connection)) = Self::of_conn(&self.by_conn, &mut self.connections, conn) else { return };
        connection.received.push(bytes);
        connection.last_used_ms = outbox.now_ms();

        // Look the connection up each time, because handling a frame may close it.
        while let Some((node, connection)) = Self::of_conn(&self.by_conn, &mut self.connections, conn) {
            match connection.received.next_frame() {
                Ok(None) => return,
                Ok(Some(frame)) => {
                    if self.handle_response(node, frame, done, outbox).is_none() {
                        // An unexpected or malformed response.
                        return self.close_connection(node, Outcome::Disconnected, done, outbox);
                    }
                }
                // Not a Kafka peer.
                Err(_) => return self.close_connection(node, Outcome::Disconnected, done, outbox),
            }
        }
    }

    /// Handles a response frame. Returns `None` if it is malformed or does not match the oldest in-flight request.
    fn handle_response(
        &mut self,
        node: i32,
        frame: Bytes,
        done: &mut Vec<Completion>,
        outbox: &mut Outbox<'_>,
    ) -> Option<()> {
        let connection = self.connections.get_mut(&node)?;
        let correlation_id = i32::from_be_bytes(*frame.first_chunk()?);
        // A broker responds in request order on each connection, so any other correlation id is a protocol error.
        if connection.in_flight.front()?.correlation_id != correlation_id {
            return None;
        }

        let request = connection.in_flight.pop_front()?;
        match request.purpose {
            Purpose::ApiVersions => self.on_api_versions_response(node, &frame, request.version, done, outbox),
            Purpose::Metadata(update) => {
                self.update_in_flight = false;
                match wire::decode_response::<MetadataResponse>(&frame, request.version) {
                    Ok((_, response)) => {
                        updates::log_topic_errors(&response, correlation_id, outbox);
                        self.on_metadata_response(update, response, request.sent_by, outbox);
                    }
                    Err(_) => {
                        self.metadata.failed_update(outbox.now_ms());
                        return None;
                    }
                }
                Some(())
            }
            Purpose::Client(_) => {
                complete(node, request, Outcome::Response(frame), done);
                Some(())
            }
        }
    }

    fn connect_failed(&mut self, node: i32, done: &mut Vec<Completion>, outbox: &mut Outbox<'_>) {
        self.process_disconnection(node, Outcome::Disconnected, done, outbox);
        if let Some(connection) = self.connections.get(&node) {
            outbox.note(&[], Note::ConnectionFailed { node_id: node, attempts: connection.failed_attempts() });
        }
    }

    /// Fails the in-flight requests of a closed connection with `outcome`, oldest first, and requests a metadata update
    /// (NetworkClient.processDisconnection).
    fn process_disconnection(
        &mut self,
        node: i32,
        outcome: Outcome,
        done: &mut Vec<Completion>,
        outbox: &mut Outbox<'_>,
    ) {
        let now_ms = outbox.now_ms();
        let Some(connection) = self.connections.get_mut(&node) else { return };
        connection.disconnected(now_ms, &self.settings.backoffs, &mut self.rng);
        connection.changed_by = outbox.event();
        self.changed_by = outbox.event();

        for request in std::mem::take(&mut connection.in_flight) {
            match request.purpose {
                Purpose::Metadata(_) => {
                    self.metadata.failed_update(now_ms);
                    self.update_in_flight = false;
                }
                Purpose::ApiVersions => {}
                Purpose::Client(_) => complete(node, request, outcome.clone(), done),
            }
        }

        // An update that was due may have been waiting for this connection, so its backoff starts.
        if self.is_update_due(now_ms) {
            self.metadata.failed_update(now_ms);
        }
        self.metadata.request_update();
    }

    /// Closes a connection from the client side and fails its in-flight requests with `outcome`.
    pub(crate) fn close_connection(
        &mut self,
        node: i32,
        outcome: Outcome,
        done: &mut Vec<Completion>,
        outbox: &mut Outbox<'_>,
    ) {
        let Some(connection) = self.connections.get(&node) else { return };
        let cause = connection.changed_by;
        match connection.state {
            State::Disconnected => return,
            State::Connecting(token) => {
                self.by_token.remove(&token);
            }
            State::CheckingApiVersions(conn) | State::Ready(conn) => {
                self.by_conn.remove(&conn);
                outbox.emit(&[cause], EffectKind::Close(conn));
                outbox.note(&[cause], Note::Disconnected { conn });
            }
        }
        self.process_disconnection(node, outcome, done, outbox);
    }

    /// Runs time-driven work: metadata updates, connection and request timeouts, and rebootstrap. Returns true if the
    /// caller should run another iteration. `is_first_poll` is set for the first poll after an input.
    pub(crate) fn poll(&mut self, is_first_poll: bool, done: &mut Vec<Completion>, outbox: &mut Outbox<'_>) -> bool {
        if self.is_suspended {
            return false;
        }

        let now_ms = outbox.now_ms();
        let mut made_progress = self.poll_metadata(is_first_poll, outbox);
        made_progress |= std::mem::take(&mut self.has_unreported_progress);

        let completed_before = done.len();
        done.append(&mut self.failed);

        made_progress |= self.close_timed_out_connections(done, outbox);

        if self.rebootstrap_at_ms().is_some_and(|at_ms| at_ms <= now_ms) {
            for node in self.metadata.nodes().keys().copied().collect::<Vec<_>>() {
                self.close_connection(node, Outcome::Disconnected, done, outbox);
            }
            self.rebootstrap(outbox);
            made_progress = true;
        }

        made_progress || done.len() > completed_before
    }

    /// Closes the connections whose next timeout has passed. Returns true if there were any.
    fn close_timed_out_connections(&mut self, done: &mut Vec<Completion>, outbox: &mut Outbox<'_>) -> bool {
        let now_ms = outbox.now_ms();
        let mut timed_out = Vec::new();
        for (node, connection) in &self.connections {
            let timeout_ms = connection.next_timeout_ms(self.settings.max_idle_ms);
            if timeout_ms.is_some_and(|at_ms| at_ms <= now_ms) {
                timed_out.push(*node);
            }
        }

        for node in &timed_out {
            self.close_connection(*node, Outcome::TimedOut, done, outbox);
        }
        !timed_out.is_empty()
    }

    /// Attempts a metadata update, unless it has to wait for the next input. Returns true if it made progress.
    fn poll_metadata(&mut self, is_first_poll: bool, outbox: &mut Outbox<'_>) -> bool {
        // A connection has just closed. A timer for this same instant lets other closes be reported before the update.
        if std::mem::take(&mut self.defers_update) {
            self.update_retry_ms = Some(outbox.now_ms());
            return false;
        }

        // An earlier poll for this input has already scheduled a retry.
        if !is_first_poll && self.update_retry_ms.is_some() {
            return false;
        }

        self.maybe_update_metadata(outbox)
    }

    /// When the client rebootstraps, if the current attempt to update the metadata has not succeeded by then.
    fn rebootstrap_at_ms(&self) -> Option<i64> {
        if !self.settings.rebootstraps {
            return None;
        }
        let since_ms = self.update_attempt_since_ms?;
        // The trigger time must be exceeded, not only reached, hence the extra millisecond.
        Some(
            since_ms
                .saturating_add(self.settings.rebootstrap_trigger_ms)
                .saturating_add(1),
        )
    }

    /// Applies a quota throttle: nothing is sent to the node for `throttle_time_ms` (KIP-219).
    pub(crate) fn throttle(&mut self, node: i32, throttle_time_ms: i32, now_ms: i64) {
        if let Some(connection) = self.connections.get_mut(&node) {
            let until = now_ms.saturating_add(throttle_time_ms.into());
            if throttle_time_ms > 0 && until > connection.throttled_until_ms {
                connection.throttled_until_ms = until;
            }
        }
    }

    /// Closes every connection and drops in-flight requests without completing them.
    pub(crate) fn close(&mut self, outbox: &mut Outbox<'_>) {
        for (conn, _) in std::mem::take(&mut self.by_conn) {
            outbox.emit(&[], EffectKind::Close(conn));
        }
        self.by_token.clear();
        self.connections.clear();
    }

    pub(crate) fn next_timeout_ms(&self) -> Option<i64> {
        if self.is_suspended {
            return self.wakeup_ms;
        }

        let connections = self
            .connections
            .values()
            .filter_map(|c| c.next_timeout_ms(self.settings.max_idle_ms));
        let update = if self.update_in_flight {
            None
        } else {
            Some(self.update_retry_ms.unwrap_or_else(|| self.metadata.next_update_ms()))
        };
        connections
            .chain(update)
            .chain(self.rebootstrap_at_ms())
            .chain(self.wakeup_ms)
            .min()
    }
}

/// Appends the completion of a client's request to `done`. The network's own requests have no completion.
fn complete(node: i32, request: InFlight, outcome: Outcome, done: &mut Vec<Completion>) {
    if let Purpose::Client(context) = request.purpose {
        done.push(Completion { request: context, node, version: request.version, outcome, sent_by: request.sent_by });
    }
}
