//! Derives what the real clients with one `client.id` do, by decoding their requests and responses.
//!
//! A [`FrameObserver`] gets each frame, and the start and the end of each connection. It keeps a [`RealClient`] for
//! each producer and consumer, and emits [`Observation`]s. For Produce requests it also emits the notes that a
//! simulated producer would, so that the views can show both kinds of producer with the same code.
//!
//! This file pairs each response with its request, and passes them on: to `sends` for Produce, to `fetches` for Fetch,
//! and to `groups` for the coordinators' APIs. `identity` decides which client has sent a request. A `client` is an
//! index into [`FrameObserver::clients`].

mod fetches;
mod groups;
mod identity;
mod retries;
mod sends;

use std::sync::Arc;

use bytes::Bytes;

use self::fetches::FetchState;
use self::identity::Clients;
pub(crate) use self::identity::{RealClient, shown_client_id};
use self::sends::Sends;
use super::process::ClosedBy;
use crate::basics::ordered::BTreeMap;
use crate::codecs::Refused;
use crate::kafka::metadata::MetadataImage;
use crate::protocol::node::{ConnId, Note, Observation, Outbox, TopicPartition};
use crate::protocol::record::{Batch, Batches, Record, RecordError};
use crate::protocol::wire::frame::without_prefix;
use crate::protocol::wire::messages::fetch::FetchRequest;
use crate::protocol::wire::{ApiKey, ErrorCode, Message, Records, RequestFrame, Uuid, decode_response, tree};
use crate::simulator::intercept::PendingRequests;

/// How much of a key or value is kept, which is more than a view shows.
const KEPT_BYTES_MAX: usize = 168;
const DECOMPRESSED_BYTES_MAX: usize = 64 << 20;

/// The limits beyond which the observations are incomplete.
#[derive(Clone, Copy)]
pub(crate) enum ObserverLimit {
    Clients,
    Records,
    BatchSize,
}

#[derive(Clone)]
pub(crate) struct FrameObserver {
    clients: Clients,
    connections: BTreeMap<ConnId, Connection>,
    pub(crate) topics: TopicNames,
    pub(crate) sends: Sends,
}

#[derive(Clone, Default)]
struct Connection {
    /// The broker's host name.
    broker: String,
    requests: PendingRequests<PendingRequest>,
    fetch: Option<FetchState>,
}

#[derive(Clone)]
struct PendingRequest {
    request: RequestFrame,
    /// The index of the client that sent it, if that is known.
    client: Option<usize>,
    /// The body of a Fetch, which is needed again for its response.
    fetch: Option<Arc<FetchRequest>>,
}

/// The topics' names by their ids, because newer versions of the requests have only the id.
#[derive(Clone, Default)]
pub(crate) struct TopicNames {
    by_id: BTreeMap<Uuid, String>,
    /// The end offset of the metadata from which the names were last taken.
    metadata_end: i64,
}

impl TopicNames {
    /// The names that the metadata image has gained since the last [`TopicNames::merge`]. `None` unless it is newer.
    pub(crate) fn missing(&self, image: &MetadataImage) -> Option<TopicNames> {
        if image.end_offset <= self.metadata_end {
            return None;
        }

        let names = image
            .topics_since(self.metadata_end)
            .map(|topic| (topic.id, topic.name.clone()));
        Some(TopicNames { by_id: names.collect(), metadata_end: image.end_offset })
    }

    pub(crate) fn merge(&mut self, newer: TopicNames) {
        self.by_id.extend(newer.by_id);
        self.metadata_end = newer.metadata_end;
    }

    /// The partition of the topic with this `name`, or with this `id` if the name is empty.
    fn partition(&self, name: &str, id: Uuid, partition: i32) -> TopicPartition {
        let topic = if name.is_empty() { self.by_id.get(&id).cloned().unwrap_or_default() } else { name.to_owned() };
        TopicPartition { topic, partition }
    }
}

/// A request with its response, which has no size prefix.
struct Exchange {
    conn: ConnId,
    request: RequestFrame,
    response: Bytes,
}

impl Exchange {
    fn response<M: Message>(&self) -> Option<M> {
        let (_correlation_id, body) = decode_response(&self.response, self.request.version()).ok()?;
        Some(body)
    }
}

impl FrameObserver {
    pub(crate) fn new(client_id: String) -> FrameObserver {
        FrameObserver {
            clients: Clients { client_id, all: Vec::new(), has_merged: false },
            connections: BTreeMap::new(),
            topics: TopicNames::default(),
            sends: Sends::default(),
        }
    }

    pub(crate) fn client_id(&self) -> &str {
        &self.clients.client_id
    }

    /// The clients with this `client.id`. A client appears once it produces, fetches, or joins a group.
    pub(crate) fn clients(&self) -> &[RealClient] {
        &self.clients.all
    }

    pub(crate) fn exceeded_limit(&self) -> Option<ObserverLimit> {
        if self.clients.has_merged { Some(ObserverLimit::Clients) } else { self.sends.exceeded_limit() }
    }

    pub(crate) fn is_connected(&self) -> bool {
        !self.connections.is_empty()
    }

    pub(crate) fn is_open(&self, conn: ConnId) -> bool {
        self.connections.contains_key(&conn)
    }

    pub(crate) fn on_open(&mut self, conn: ConnId, broker: String) {
        self.connections
            .insert(conn, Connection { broker, ..Connection::default() });
    }

    pub(crate) fn on_close(&mut self, conn: ConnId, closed_by: ClosedBy, out: &mut Outbox<'_>) {
        self.connections.remove(&conn);
        self.clients.disconnect(conn, closed_by);
        self.sends.disconnect(conn, out);
    }

    /// Observes a request, whose frame must be sent as the next effect.
    ///
    /// Returns the notes to emit after that effect, which only a Produce request with `acks=0` has.
    pub(crate) fn on_request(&mut self, conn: ConnId, frame: &Bytes, out: &mut Outbox<'_>) -> Option<Vec<Note>> {
        let request = RequestFrame::new(without_prefix(frame)).ok()?;
        let fetch = if request.api_key() == ApiKey::FETCH { request.read().map(Arc::new) } else { None };

        let client = match request.api_key() {
            ApiKey::PRODUCE => {
                let (client, completions) = self.on_produce(conn, &request, out)?;
                // With `acks=0` the batches are complete at once, and no response will follow.
                if !completions.is_empty() {
                    return Some(completions);
                }
                Some(client)
            }
            ApiKey::FETCH => fetch.as_deref().and_then(|fetch| self.on_fetch(conn, fetch)),
            _ => self.clients.sender_of(conn, &request),
        };

        if request.api_key() == ApiKey::OFFSET_COMMIT {
            self.on_commit(&request, out);
        }
        if let Some(client) = client
            && matches!(request.api_key(), ApiKey::END_TXN | ApiKey::INIT_PRODUCER_ID)
        {
            self.sends.end_transaction(client, out);
        }

        let pending = &mut self.connections.get_mut(&conn)?.requests;
        pending.push(request.correlation_id(), PendingRequest { request, client, fetch });
        None
    }

    /// Observes a response. The result serves only to return early with `?`.
    pub(crate) fn on_response(&mut self, conn: ConnId, frame: &Bytes, out: &mut Outbox<'_>) -> Option<()> {
        let response = without_prefix(frame);
        let requests = &mut self.connections.get_mut(&conn)?.requests;
        let PendingRequest { request, client, fetch } = requests.complete(&response)?;
        let api = request.api_key();
        let exchange = Exchange { conn, request, response };
        if api == ApiKey::INIT_PRODUCER_ID {
            self.sends.on_producer_id(&exchange, out);
        }

        let client = client?;
        let error = self.record_error(client, &exchange, out)?;

        match api {
            ApiKey::PRODUCE => self.on_produce_response(&exchange, out),
            ApiKey::FETCH => self.on_fetch_response(fetch.as_deref()?, &exchange, out),
            ApiKey::SHARE_FETCH => self.on_share_fetch_response(client, &exchange, out),
            ApiKey::OFFSET_COMMIT => self.on_commit_response(client, &exchange, out),
            _ if !error.is_error() => self.on_group_response(client, &exchange),
            _ => None,
        }
    }

    /// Notes the first error in a response, and keeps it as the client's last error. A response without one clears a
    /// last error of the same API.
    ///
    /// Returns the error, which may be `NONE`. Returns `None` for an unknown client.
    fn record_error(&mut self, client: usize, exchange: &Exchange, out: &mut Outbox<'_>) -> Option<ErrorCode> {
        let api = exchange.request.api_key();
        let (fields, _) = tree::response(&exchange.response, api, exchange.request.version());
        // MEMBER_ID_REQUIRED is no failure: every new member of a classic group gets it.
        let error = fields.errors().find(|error| *error != ErrorCode::MEMBER_ID_REQUIRED);

        let last_error = &mut self.clients.all.get_mut(client)?.error;
        if let Some(error) = error {
            *last_error = Some((api, error));
            out.note(Note::Observed(Observation::Error { client, api_key: api.0, error_code: error.0 }));
        } else if last_error.is_some_and(|(failed_api, _)| failed_api == api) {
            *last_error = None;
        }
        Some(error.unwrap_or(ErrorCode::NONE))
    }
}

/// The complete batches of a request or response.
fn batches(records: Option<&Records>) -> impl Iterator<Item = Batch<Bytes>> + use<> {
    let bytes = records.and_then(|records| records.to_bytes().ok());
    Batches::new(bytes.unwrap_or_default()).map_while(Result::ok)
}

/// Visits the batch's records. Returns false if the batch is too large to decompress.
fn for_each_record(batch: &Batch<Bytes>, visit: &mut dyn FnMut(Record<'_>)) -> bool {
    let decompressed = batch.decompressed_records(DECOMPRESSED_BYTES_MAX);
    if let Ok(bytes) = &decompressed {
        batch.records_in(bytes).map_while(Result::ok).for_each(visit);
    }
    !matches!(decompressed, Err(RecordError::Packed { refused: Refused::TooLarge, .. }))
}

/// A copy of the beginning of a key or value.
fn kept_prefix(bytes: Option<&[u8]>) -> Option<Bytes> {
    bytes.map(|bytes| Bytes::copy_from_slice(&bytes[..bytes.len().min(KEPT_BYTES_MAX)]))
}
