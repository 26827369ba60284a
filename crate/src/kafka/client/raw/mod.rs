//! A minimal client that sends valid or invalid Produce requests exactly as specified and reports the broker's
//! response. It uses one connection to the first bootstrap server and runs one call at a time. It does not negotiate
//! versions or retry a Produce request, and it reports an error code as a normal result.
//!
//! It handles ProduceRaw, Close and PartitionsFor, which lets an experiment wait for its topics to exist. PartitionsFor
//! is retried until its deadline. A Produce request that was sent ends with one of these results:
//!
//! - `Answered`: the broker has responded.
//! - `Closed`: the broker has closed the connection.
//! - `Silent`: the request has timed out, its response cannot be decoded, or with acks=0 the connection
//!   has stayed open.

mod request;

use std::collections::VecDeque;

use bytes::Bytes;

use super::config::AdminConfig;
use super::outbox::Outbox;
use crate::protocol::disk::Slice;
use crate::protocol::node::{
    Address, CallId, Command, ConnId, ConnectToken, EffectKind, EventId, Exception, Input, Note, OpenedBy, RawProduce,
    RawResponse, Reply,
};
use crate::protocol::wire::frame::FrameSplitter;
use crate::protocol::wire::messages::api_versions::ApiVersionsRequest;
use crate::protocol::wire::messages::metadata::{MetadataRequest, MetadataRequestTopic, MetadataResponse};
use crate::protocol::wire::messages::produce::ProduceResponse;
use crate::protocol::wire::schema::Message;
use crate::protocol::wire::{ApiKey, RequestHeader, decode_response, encode_request};

/// The backoff after a failed connection attempt, or a Metadata response that lacks the topic.
const RETRY_MS: i64 = 100;
/// Supported by all recent brokers, and the first version that can disable automatic topic creation.
const METADATA_VERSION: i16 = 4;

#[derive(Debug, Clone)]
enum CallKind {
    Partitions(String),
    Produce(RawProduce),
}

#[derive(Debug, Clone)]
struct Call {
    call: CallId,
    kind: CallKind,
    called_by: EventId,
    deadline_ms: i64,
    /// The correlation id of the response that completes the call, once the request is sent.
    pending_id: Option<i32>,
}

impl Call {
    /// Whether a response has the correlation id that this call waits for.
    fn is_completed_by(&self, response: &Bytes) -> bool {
        let correlation_id = response.first_chunk().map(|bytes| i32::from_be_bytes(*bytes));
        self.pending_id.is_some() && self.pending_id == correlation_id
    }
}

/// The header fields of a request that the trace records.
struct TracedHeader {
    api_key: i16,
    api_version: i16,
    correlation_id: i32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum State {
    Down,
    Connecting(ConnectToken),
    Up(ConnId),
}

#[derive(Debug, Clone)]
pub(super) struct Raw {
    client_id: String,
    address: Option<Address>,
    request_timeout_ms: i64,
    state: State,
    received: FrameSplitter,
    /// The calls that have not returned. Only the first is active.
    calls: VecDeque<Call>,
    next_correlation_id: i32,
    next_token: u64,
    /// The end of the backoff. Until then, the client neither connects nor sends.
    not_before_ms: i64,
    closed: bool,
}

impl Raw {
    pub(crate) fn new(client_id: String, config: AdminConfig) -> Raw {
        Raw {
            client_id,
            address: config.connection.bootstrap_servers.into_iter().next(),
            request_timeout_ms: config.connection.request_timeout_ms,
            state: State::Down,
            received: FrameSplitter::new(i32::MAX),
            calls: VecDeque::new(),
            next_correlation_id: 0,
            next_token: 0,
            not_before_ms: 0,
            closed: false,
        }
    }

    pub(crate) fn handle(&mut self, input: Input, outbox: &mut Outbox<'_>) {
        match input {
            Input::Command(call, command) => self.command(call, command, outbox),
            Input::Opened { conn, by: OpenedBy::Connect(token), .. } if self.state == State::Connecting(token) => {
                self.state = State::Up(conn);
                self.received = FrameSplitter::new(i32::MAX);
            }
            Input::ConnectFailed { token, .. } if self.state == State::Connecting(token) => {
                self.state = State::Down;
                self.not_before_ms = outbox.now_ms().saturating_add(RETRY_MS);
            }
            Input::Bytes { conn, bytes } if self.state == State::Up(conn) => self.receive(bytes, outbox),
            Input::Closed { conn, .. } if self.state == State::Up(conn) => {
                outbox.note(&[], Note::Disconnected { conn });
                self.on_disconnect(RawResponse::Closed, outbox);
            }
            _ => {}
        }

        self.advance(outbox);
    }

    pub(crate) fn next_timeout_ms(&self) -> Option<i64> {
        let first = self.calls.front()?;
        // In these two cases, the next step is taken when the backoff ends. Otherwise it waits for the network.
        let needs_connection = self.state == State::Down;
        let needs_request = first.pending_id.is_none() && matches!(self.state, State::Up(_));
        if needs_connection || needs_request {
            return Some(self.not_before_ms.min(first.deadline_ms));
        }
        Some(first.deadline_ms)
    }

    fn command(&mut self, call: CallId, command: Command, outbox: &mut Outbox<'_>) {
        let kind = match command {
            Command::Close { .. } | Command::Shutdown => {
                if let State::Up(conn) = self.state {
                    outbox.emit(&[], EffectKind::Close(conn));
                }
                self.state = State::Down;
                self.closed = true;
                self.calls.clear();
                return outbox.reply(&[], call, Reply::Done);
            }
            Command::PartitionsFor { topic } if !self.closed => CallKind::Partitions(topic),
            Command::ProduceRaw(produce) if !self.closed => CallKind::Produce(produce),
            _ => {
                let message = if self.closed { "The client is closed" } else { "Not a command for a raw client" };
                let exception = Exception::new("IllegalStateException", message.to_owned());
                return outbox.reply(&[], call, Reply::Failed(exception));
            }
        };

        let deadline_ms = outbox.now_ms().saturating_add(self.request_timeout_ms);
        self.calls
            .push_back(Call { call, kind, called_by: outbox.event(), deadline_ms, pending_id: None });
    }

    /// Times out the active call, connects, or sends the next request.
    fn advance(&mut self, outbox: &mut Outbox<'_>) {
        let now_ms = outbox.now_ms();
        if self.calls.front().is_some_and(|first| first.deadline_ms <= now_ms) {
            self.on_timeout(outbox);
        }

        if self.calls.is_empty() || self.not_before_ms > now_ms {
            return;
        }

        match (self.state, &self.address) {
            (State::Down, Some(address)) => {
                let token = ConnectToken(self.next_token);
                let address = address.clone();
                self.next_token += 1;
                self.state = State::Connecting(token);
                outbox.emit(&[], EffectKind::Connect { token, address });
            }
            (State::Up(conn), _) => self.send_next(conn, outbox),
            _ => {}
        }
    }

    fn send_next(&mut self, conn: ConnId, outbox: &mut Outbox<'_>) {
        let wall_ms = outbox.at.now.wall_ms;
        let Some(first) = self.calls.front().filter(|first| first.pending_id.is_none()) else { return };
        let earlier = [first.called_by];

        match first.kind.clone() {
            CallKind::Partitions(topic) => {
                let topic = MetadataRequestTopic { name: Some(topic), ..Default::default() };
                let topics = Some(vec![topic]);
                let body = MetadataRequest { topics, allow_auto_topic_creation: false, ..Default::default() };
                self.send_message(conn, METADATA_VERSION, &body, &earlier, outbox);
            }
            CallKind::Produce(produce) => {
                let correlation_id = self.new_correlation_id();
                let frame = request::frame(&produce, &self.client_id, correlation_id, wall_ms);
                let header = TracedHeader {
                    api_key: ApiKey::PRODUCE.0,
                    api_version: request::version(&produce),
                    correlation_id,
                };
                self.send(conn, header, vec![Slice::Bytes(frame)], &earlier, outbox);
                // With acks=0 the broker signals an error only by closing the connection. A response to this
                // ApiVersions request shows that it stayed open.
                if request::acks(&produce) == 0 {
                    let api_version = 0;
                    self.send_message(conn, api_version, &ApiVersionsRequest::default(), &earlier, outbox);
                }
            }
        }

        // The response to the last request that was sent completes the call.
        let pending_id = self.next_correlation_id - 1;
        if let Some(first) = self.calls.front_mut() {
            first.pending_id = Some(pending_id);
        }
    }

    fn new_correlation_id(&mut self) -> i32 {
        let id = self.next_correlation_id;
        self.next_correlation_id += 1;
        id
    }

    fn send_message<M: Message>(
        &mut self,
        conn: ConnId,
        version: i16,
        body: &M,
        earlier: &[EventId],
        outbox: &mut Outbox<'_>,
    ) {
        let correlation_id = self.new_correlation_id();
        let key = M::SCHEMA.kind.key();
        let header = RequestHeader::new(key, version, correlation_id, self.client_id.clone());
        // Encoding cannot fail: these bodies are valid for their versions.
        let chunks = encode_request(&header, body).unwrap_or_default();
        self.send(conn, TracedHeader { api_key: key, api_version: version, correlation_id }, chunks, earlier, outbox);
    }

    fn send(
        &self,
        conn: ConnId,
        header: TracedHeader,
        chunks: Vec<Slice>,
        earlier: &[EventId],
        outbox: &mut Outbox<'_>,
    ) {
        let TracedHeader { api_key, api_version, correlation_id } = header;
        let batches = Vec::new();
        outbox.note(earlier, Note::RequestSent { conn, api_key, api_version, correlation_id, batches });
        outbox.emit(earlier, EffectKind::Send { conn, chunks });
    }

    /// Handles the responses to the active call, and ignores any other frame.
    fn receive(&mut self, bytes: Bytes, outbox: &mut Outbox<'_>) {
        self.received.push(bytes);
        while let Ok(Some(frame)) = self.received.next_frame() {
            let Some(first) = self.calls.front().filter(|first| first.is_completed_by(&frame)) else { continue };

            match &first.kind {
                CallKind::Partitions(_) => match partitions(&frame) {
                    Some(count) => self.finish(Reply::Partitions(count), outbox),
                    None => self.retry_later(outbox),
                },
                // This is the response to the ApiVersions request that followed the Produce request.
                CallKind::Produce(produce) if request::acks(produce) == 0 => {
                    self.finish(Reply::Produced(RawResponse::Silent), outbox);
                }
                CallKind::Produce(produce) => {
                    let result = produce_result(&frame, request::version(produce)).unwrap_or(RawResponse::Silent);
                    self.finish(Reply::Produced(result), outbox);
                }
            }
        }
    }

    fn retry_later(&mut self, outbox: &mut Outbox<'_>) {
        self.not_before_ms = outbox.now_ms().saturating_add(RETRY_MS);
        if let Some(first) = self.calls.front_mut() {
            first.pending_id = None;
        }
    }

    fn finish(&mut self, reply: Reply, outbox: &mut Outbox<'_>) {
        if let Some(first) = self.calls.pop_front() {
            outbox.reply(&[first.called_by], first.call, reply);
        }
        // The timeout of a queued call starts when it becomes active.
        let deadline_ms = outbox.now_ms().saturating_add(self.request_timeout_ms);
        if let Some(next) = self.calls.front_mut() {
            next.deadline_ms = deadline_ms;
        }
    }

    /// Handles a closed connection. A Produce call in flight completes with `result`; any other call is retried.
    fn on_disconnect(&mut self, result: RawResponse, outbox: &mut Outbox<'_>) {
        self.state = State::Down;
        match self.calls.front() {
            Some(Call { kind: CallKind::Produce(_), pending_id: Some(_), .. }) => {
                self.finish(Reply::Produced(result), outbox);
            }
            Some(_) => self.retry_later(outbox),
            None => {}
        }
    }

    /// Handles the deadline of the active call, and closes the connection. A call whose request was sent is treated as
    /// after a disconnect. Any other call fails.
    fn on_timeout(&mut self, outbox: &mut Outbox<'_>) {
        let was_sent = self.calls.front().is_some_and(|first| first.pending_id.is_some());
        if let State::Up(conn) = self.state {
            outbox.emit(&[], EffectKind::Close(conn));
        }
        if was_sent {
            return self.on_disconnect(RawResponse::Silent, outbox);
        }

        self.state = State::Down;
        let message = format!("No node responded within {} ms.", self.request_timeout_ms);
        self.finish(Reply::Failed(Exception::new("TimeoutException", message)), outbox);
    }
}

/// The topic's partition count, or `None` if the topic does not exist yet.
fn partitions(frame: &Bytes) -> Option<i32> {
    let (_, response) = decode_response::<MetadataResponse>(frame, METADATA_VERSION).ok()?;
    let topic = response.topics.first().filter(|topic| topic.error_code == 0)?;
    i32::try_from(topic.partitions.len()).ok().filter(|count| *count > 0)
}

/// The result for the first partition of a Produce response.
fn produce_result(frame: &Bytes, version: i16) -> Option<RawResponse> {
    let (_, response) = decode_response::<ProduceResponse>(frame, version).ok()?;
    let partition = response.responses.first()?.partition_responses.first()?;
    Some(RawResponse::Answered {
        error_code: partition.error_code,
        base_offset: partition.base_offset,
        record_errors: u32::try_from(partition.record_errors.len()).unwrap_or(u32::MAX),
    })
}
