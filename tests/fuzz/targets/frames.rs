//! Frames: requests, responses and metadata records on their own, and conversations with a running server.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use steplog::disk::MemoryDisk;
use steplog::internals::metadata::{MetadataRecord, MetadataVersion};
use steplog::internals::view::frame_fields;
use steplog::node::{ConnId, Duration, ListenerId};
use steplog::wire::frame::FrameSplitter;
use steplog::wire::json::{frame_to_json, to_json};
use steplog::wire::messages::administration::client_quotas;
use steplog::wire::messages::{
    api_versions, broker_lifecycle, consumer_group_heartbeat, create_topics, describe_topic_partitions, fetch,
    join_group, metadata, offset_fetch, produce, quorum,
};
use steplog::wire::schema::Kind;
use steplog::wire::tree::{self, Label, Leaf, Reading};
use steplog::wire::{self, ApiKey, Message, RequestHeader, Uuid, WireErrorKind};

use super::input::{SEPARATOR, bit, extreme_numbers, join, parts, repair_checksums, with_extreme_integers, words};
use super::server::{self, PARTITIONS_MAX, TestServer};
use super::{Target, seeds};

pub const TARGET: Target = Target { name: "frames", run, seeds, words: dictionary };

const REQUEST: u8 = b'Q';
/// API key and version, then the frame.
const RESPONSE: u8 = b'A';
const RECORD: u8 = b'M';
/// Each part is a byte of options and a request.
const CONVERSATION: u8 = b'C';
const REQUESTS_MAX: usize = 16;

fn run(input: &[u8]) {
    match *input {
        [REQUEST, ref frame @ ..] => {
            split(frame);
            request(&Bytes::copy_from_slice(frame));
        }
        [RESPONSE, key, version, ref frame @ ..] => {
            response(&Bytes::copy_from_slice(frame), ApiKey(key.into()), version.into());
        }
        [RECORD, ref value @ ..] => record(&Bytes::copy_from_slice(value)),
        [CONVERSATION, ref requests @ ..] => conversation(requests),
        _ => {}
    }
}

/// A stream gives the same frames however it is cut.
fn split(stream: &[u8]) {
    let frames = |chunk_bytes| {
        let mut splitter = FrameSplitter::new(1 << 20);
        let mut frames = Vec::new();
        for chunk in stream.chunks(chunk_bytes) {
            splitter.push(Bytes::copy_from_slice(chunk));
            frames.extend(std::iter::from_fn(|| splitter.next_frame().ok().flatten()));
        }
        (frames, splitter.next_frame(), splitter.buffered())
    };
    assert_eq!(frames(7), frames(usize::MAX));
}

fn request(frame: &Bytes) {
    let reading = tree::request(frame);
    check_tree(frame, &reading);
    if let Ok((header, at)) = wire::decode_request_header(frame) {
        check_body(frame, at, Kind::Request(header.request_api_key), header.request_api_version, &reading);
    }
}

fn response(frame: &Bytes, key: ApiKey, version: i16) {
    let reading = tree::response(frame, key, version);
    check_tree(frame, &reading);
    if let Ok((_, at)) = wire::decode_response_header(frame, key, version) {
        check_body(frame, at, Kind::Response(key.0), version, &reading);
    }
}

fn record(value: &Bytes) {
    let Ok((record_type, version, at)) = wire::record_type(value) else { return };
    check_tree(value, &tree::record(value, at, record_type, version));

    let level = MetadataVersion::LATEST;
    if let Ok(encoded) = MetadataRecord::decode(value).and_then(|record| record.encode(level)) {
        assert_eq!(MetadataRecord::decode(&encoded).unwrap().encode(level), Ok(encoded));
    }
}

/// Every field lies within its parent, and the outermost ones within the frame.
fn check_tree(frame: &Bytes, (tree, error): &Reading) {
    let mut parents = vec![(0, frame.len() as u32)];
    for node in &tree.nodes {
        parents.truncate(usize::from(node.depth) + 1);
        let (start, end) = parents[usize::from(node.depth)];
        assert!(start <= node.start && node.start <= node.end && node.end <= end, "{node:?}");
        parents.push((node.start, node.end));
    }
    for field in frame_fields(frame, tree) {
        assert!(field.start <= field.end && field.end <= frame.len() + 4, "{field:?}");
    }
    assert!(
        error
            .as_ref()
            .is_none_or(|error| error.at <= frame.len() && !error.to_string().is_empty())
    );
}

fn check_body(frame: &Bytes, at: usize, kind: Kind, version: i16, reading: &Reading) {
    if reading.1.is_none() {
        let json = frame_to_json(frame, &reading.0, kind);
        serde_json::from_str::<serde_json::Value>(&json).unwrap_or_else(|error| panic!("{error}: {json}"));
    }
    macro_rules! round_trips {
        ($($message:ty),*) => {
            $(if <$message>::SCHEMA.kind == kind {
                round_trip::<$message>(frame, at, version, reading);
            })*
        };
    }
    // One interpreter decodes all messages. These have every type of field between them.
    round_trips!(
        api_versions::ApiVersionsResponse,
        broker_lifecycle::BrokerRegistrationRequest,
        client_quotas::AlterClientQuotasRequest,
        consumer_group_heartbeat::ConsumerGroupHeartbeatResponse,
        create_topics::CreateTopicsResponse,
        describe_topic_partitions::DescribeTopicPartitionsRequest,
        fetch::FetchRequest,
        fetch::FetchResponse,
        join_group::JoinGroupRequest,
        metadata::MetadataRequest,
        metadata::MetadataResponse,
        offset_fetch::OffsetFetchRequest,
        produce::ProduceRequest,
        produce::ProduceResponse,
        quorum::FetchSnapshotResponse
    );
}

/// The decoder agrees with the field tree, and an encoded message decodes to the same value.
fn round_trip<M: Message>(frame: &Bytes, at: usize, version: i16, (_, error): &Reading) {
    let decoded = wire::decode::<M>(frame, at, version);
    assert_eq!(decoded.as_ref().err(), error.as_ref());
    let Ok(message) = decoded else { return };
    match wire::encode(&message, version) {
        Ok(encoded) => {
            let (again, end) = wire::decode_prefix::<M>(&encoded, 0, version).unwrap();
            assert_eq!((to_json(&again, version), end), (to_json(&message, version), encoded.len()));
            assert_eq!(wire::encode(&again, version), Ok(encoded));
        }
        // As in Kafka, tags are read in any order, and a string grows when invalid UTF-8 is replaced.
        Err(error) => {
            assert!(
                matches!(error.kind, WireErrorKind::TagOrder { .. } | WireErrorKind::StringTooLong { .. }),
                "{error}"
            )
        }
    }
}

thread_local! {
    static STARTED: TestServer = {
        let mut server = TestServer::start(server::config(), MemoryDisk::new(), 1);
        server.run_workload(&BTreeMap::new());
        assert_eq!((server.server.groups().len(), server.server.transactions().len()), (1, 1));
        server
    };
}

/// The server keeps running, sends well-formed responses in the order of the requests, and can restart on what it wrote.
fn conversation(requests: &[u8]) {
    let mut server = STARTED.with(TestServer::clone);
    let mut client = Client::default();
    let mut restarts = false;
    for (&options, frame) in parts(requests).filter_map(<[u8]>::split_first).take(REQUESTS_MAX) {
        client.send(&mut server, options & 3, frame);
        server.wait(Duration::from_ms([0, 100, 6_000, 50_000][usize::from((options >> 2) & 3)]));
        client.receive(&mut server);
        assert_eq!(server.exit, None);
        restarts |= bit(options, 4);
    }
    if restarts {
        assert_eq!(server.restart().exit, None);
    }
}

#[derive(Default)]
struct Client {
    /// Connection 3 goes to the controller's listener.
    connections: BTreeMap<u8, ConnId>,
    in_flight: BTreeMap<ConnId, VecDeque<RequestHeader>>,
    /// The latest ids that the server has made up. The fuzzer could not guess them.
    topic_id: Uuid,
    member_id: String,
}

impl Client {
    fn send(&mut self, server: &mut TestServer, connection: u8, frame: &[u8]) {
        let open = self
            .connections
            .get(&connection)
            .copied()
            .filter(|conn| server.is_open(*conn));
        let Some(conn) = open.or_else(|| server.connect(ListenerId((connection == 3).into()))) else { return };
        self.connections.insert(connection, conn);
        let Some(frame) = self.prepare(frame) else { return };
        let has_acks_0 = |node: &tree::Node| node.label == Label::Field("acks") && node.value == Leaf::Int(0);
        if let Ok((header, _)) = wire::decode_request_header(&frame)
            && !tree::request(&frame).0.nodes.iter().any(has_acks_0)
        {
            self.in_flight.entry(conn).or_default().push_back(header);
        }
        server.send(conn, &frame);
    }

    /// Puts in valid ids and checksums. `None` for a request that would only be slow.
    fn prepare(&self, frame: &[u8]) -> Option<Bytes> {
        let mut bytes = frame.to_vec();
        for node in tree::request(&Bytes::copy_from_slice(frame)).0.nodes {
            let end = node.end as usize;
            match (node.label, node.value) {
                (_, Leaf::Records { length }) => repair_checksums(&mut bytes[end - length as usize..end]),
                (Label::Field("topic_id"), Leaf::Uuid(id)) if id.0[0] > 15 => {
                    bytes[end - 16..end].copy_from_slice(&self.topic_id.0);
                }
                (Label::Field("member_id"), Leaf::Text(id)) if id.is_ascii() && id.len() == self.member_id.len() => {
                    bytes[end - id.len()..end].copy_from_slice(self.member_id.as_bytes());
                }
                (Label::Field("num_partitions" | "count"), Leaf::Int(count))
                    if count > PARTITIONS_MAX && count <= 10_000 =>
                {
                    return None;
                }
                _ => {}
            }
        }
        Some(bytes.into())
    }

    fn receive(&mut self, server: &mut TestServer) {
        for (conn, frame) in server.responses.drain(..) {
            let header = self
                .in_flight
                .entry(conn)
                .or_default()
                .pop_front()
                .expect("a response follows a request");
            assert!(frame.starts_with(&header.correlation_id.to_be_bytes()), "{frame:?} is no response to {header:?}");
            let key = ApiKey(header.request_api_key);
            // UNSUPPORTED_VERSION from ApiVersions is always in version 0.
            let is_refusal = key == ApiKey::API_VERSIONS && frame.get(4..6) == Some(&[0, 35]);
            let (tree, error) = tree::response(&frame, key, if is_refusal { 0 } else { header.request_api_version });
            assert_eq!(error, None);
            for node in tree.nodes {
                match (node.label, node.value) {
                    (Label::Field("topic_id"), Leaf::Uuid(id)) if id != Uuid::default() => self.topic_id = id,
                    (Label::Field("member_id"), Leaf::Text(id)) if !id.is_empty() => self.member_id = id,
                    _ => {}
                }
            }
        }
    }
}

fn seeds() -> Vec<Vec<u8>> {
    let is_small = |frame: &Vec<u8>| frame.len() < 1500;
    let mut all = Vec::new();
    for entry in seeds::list("tests/fixtures/wire", ".gz")
        .into_iter()
        .flat_map(seeds::entries)
    {
        let Some(frame) = seeds::hex(&entry).filter(is_small) else { continue };
        if entry["request"] == true {
            all.extend([0, 3].map(|options| join(CONVERSATION, [[&[options][..], &frame].concat()])));
            all.push(join(REQUEST, [frame]));
        } else {
            let [key, version] = ["key", "version"].map(|name| entry[name].as_u64().unwrap() as u8);
            all.push([vec![RESPONSE, key, version], frame].concat());
        }
    }
    let records = seeds::entries("tests/fixtures/wire/metadata_records.json");
    all.extend(
        records
            .iter()
            .filter_map(seeds::hex)
            .map(|value| join(RECORD, [value])),
    );
    for entries in seeds::list("tests/fixtures/sessions", ".gz")
        .into_iter()
        .map(seeds::entries)
    {
        for session in entries.split(|entry| entry["session"].is_string()) {
            // Clients repeat themselves, so only the first requests of each API are kept.
            let mut counts = BTreeMap::new();
            let requests = session
                .iter()
                .filter(|entry| entry["dir"] == "req" && entry["key"] != 18)
                .filter(|entry| {
                    *counts
                        .entry(entry["key"].as_u64())
                        .and_modify(|count| *count += 1)
                        .or_insert(1)
                        <= 2
                });
            let requests = requests.filter_map(|entry| {
                let connection = if entry["conn"].as_str()?.starts_with('c') { 3 } else { u8::from(entry["key"] == 1) };
                Some([vec![connection | 4], seeds::hex(entry).filter(is_small)?].concat())
            });
            all.extend(
                requests
                    .collect::<Vec<_>>()
                    .chunks(REQUESTS_MAX)
                    .map(|chunk| join(CONVERSATION, chunk)),
            );
        }
    }
    all
}

fn dictionary() -> Vec<Vec<u8>> {
    let names = words("orders __consumer_offsets __transaction_state __cluster_metadata consumer");
    with_extreme_integers(names.chain(extreme_numbers()).chain([SEPARATOR.to_owned()]))
}
