//! Request faults and the request log, through the sockets of an embedded cluster.

use bytes::Bytes;
use serde_json::{Value, json};
use steplog::internals::embedded::{Cluster, Event, Setup, SocketEvent, SocketInput};
use steplog::internals::experiment::ClientKind;
use steplog::internals::session::Session;
use steplog::internals::view::{Anomaly, WhyQuery};
use steplog::node::{AdminCommand, CallId, Command, NewTopic};
use steplog::record::{BatchBuilder, ProducerIdentity};
use steplog::testing::RequestOutcome::{Disconnected, NoResponse, Pending, Responded};
use steplog::testing::{LoggedRequest, RequestFault, RequestFilter, RequestOutcome};
use steplog::wire::messages::add_offsets_to_txn::*;
use steplog::wire::messages::add_partitions_to_txn::*;
use steplog::wire::messages::configs::*;
use steplog::wire::messages::consumer_group_heartbeat::*;
use steplog::wire::messages::create_topics::*;
use steplog::wire::messages::delete_topics::*;
use steplog::wire::messages::end_txn::*;
use steplog::wire::messages::fetch::*;
use steplog::wire::messages::find_coordinator::*;
use steplog::wire::messages::heartbeat::*;
use steplog::wire::messages::init_producer_id::*;
use steplog::wire::messages::join_group::*;
use steplog::wire::messages::leave_group::*;
use steplog::wire::messages::list_offsets::*;
use steplog::wire::messages::metadata::*;
use steplog::wire::messages::offset_commit::*;
use steplog::wire::messages::offset_fetch::*;
use steplog::wire::messages::offset_for_leader_epoch::*;
use steplog::wire::messages::produce::*;
use steplog::wire::messages::share::fetch::{ShareFetchRequest, ShareFetchResponse};
use steplog::wire::messages::share::heartbeat::ShareGroupHeartbeatRequest;
use steplog::wire::messages::share::offsets::AlterShareGroupOffsetsRequest;
use steplog::wire::messages::sync_group::*;
use steplog::wire::messages::txn_offset_commit::*;
use steplog::wire::schema::Slot;
use steplog::wire::{ApiKey, ErrorCode, Message, Records, RequestHeader, Uuid, decode_response, encode_request};

use crate::embedded::advance;

/// A client of broker 1, which has the only replica of the topics `orders` and `audit`.
pub struct Client {
    pub cluster: Cluster,
    pub client_id: &'static str,
    pub socket: u64,
    correlation_id: i32,
    pub is_closed: bool,
}

impl Client {
    pub fn new() -> Client {
        Client::with_setup(Setup::default())
    }

    pub fn with_setup(mut setup: Setup) -> Client {
        setup.brokers = 2;
        let mut cluster = Cluster::new(&setup).unwrap();
        advance(&mut cluster, 1_000);
        let admin = cluster.add_client(ClientKind::Admin, [].into()).unwrap();
        let topic = |name: &str| NewTopic {
            name: name.to_owned(),
            partitions: -1,
            replication_factor: -1,
            assignment: vec![vec![1]],
            ..NewTopic::default()
        };
        let topics = vec![topic("orders"), topic("audit")];
        cluster.call(admin, CallId(1), Command::Admin(AdminCommand::create_topics(topics)));
        advance(&mut cluster, 1_000);
        let mut client = Client { cluster, client_id: "app", socket: 0, correlation_id: 0, is_closed: false };
        client.connect();
        client
    }

    pub fn connect(&mut self) {
        self.connect_to(1);
    }

    pub fn connect_to(&mut self, broker: i32) {
        self.socket += 1;
        self.is_closed = false;
        self.cluster.socket_input(self.socket, SocketInput::Open { broker });
    }

    pub fn inject(&mut self, fault: &str) -> u32 {
        self.cluster.inject_request_fault(fault.parse().unwrap()).unwrap()
    }

    pub fn hits(&self) -> Vec<u32> {
        self.cluster.faults().iter().map(|fault| fault.hits).collect()
    }

    pub fn requests(&self, filter: &str) -> Vec<LoggedRequest> {
        self.cluster.requests(&filter.parse().unwrap())
    }

    fn outcomes(&self) -> Vec<RequestOutcome> {
        self.requests("").iter().map(|request| request.outcome).collect()
    }

    pub fn topic_id(&self, name: &str) -> Uuid {
        self.cluster.metadata().unwrap().topic(name).unwrap().id
    }

    pub fn send<M: Message>(&mut self, version: i16, body: &M) {
        self.correlation_id += 1;
        let header = RequestHeader {
            request_api_key: M::SCHEMA.kind.key(),
            request_api_version: version,
            correlation_id: self.correlation_id,
            client_id: Some(self.client_id.to_owned()),
            ..Default::default()
        };
        for chunk in encode_request(&header, body).unwrap() {
            self.cluster
                .socket_input(self.socket, SocketInput::Data(chunk.to_bytes().unwrap()));
        }
    }

    /// The responses of the next 100 ms.
    pub fn receive(&mut self) -> Vec<Bytes> {
        let mut frames = Vec::new();
        for event in advance(&mut self.cluster, 100) {
            match event {
                Event::Socket(_, SocketEvent::Data(bytes)) => frames.push(bytes.slice(4..)),
                Event::Socket(_, SocketEvent::Closed(_)) => self.is_closed = true,
                _ => {}
            }
        }
        frames
    }

    pub fn call<R: Message>(&mut self, version: i16, body: &impl Message) -> R {
        self.send(version, body);
        decode_response(&self.receive()[0], version).unwrap().1
    }

    /// Version 13 has only the topic's id.
    pub fn send_record(&mut self, topic: &str, acks: i16, value: &str) {
        self.send_record_as(ProducerIdentity::NONE, topic, acks, value);
    }

    pub fn send_record_as(&mut self, producer: ProducerIdentity, topic: &str, acks: i16, value: &str) {
        let mut batch = BatchBuilder::new();
        batch.append(0, None, Some(value.as_bytes()), std::iter::empty());
        self.send_batch(topic, 0, acks, batch.build(producer));
    }

    pub fn send_batch(&mut self, topic: &str, partition: i32, acks: i16, batch: Bytes) {
        let mut request =
            ProduceRequest { transactional_id: None, acks, timeout_ms: 1_000, ..example(13, self.topic_id(topic)) };
        let data = &mut request.topic_data[0].partition_data[0];
        data.index = partition;
        data.records = Some(Records::Bytes(batch));
        self.send(13, &request);
    }

    /// Sends a request for each topic without waiting, and returns the results.
    pub fn produce(&mut self, topics: &[&str]) -> Vec<Result<i64, &'static str>> {
        topics.iter().for_each(|topic| self.send_record(topic, -1, "value"));
        let result = |frame| {
            let (_, response) = decode_response::<ProduceResponse>(&frame, 13).unwrap();
            let partition = &response.responses[0].partition_responses[0];
            if partition.error_code == 0 {
                Ok(partition.base_offset)
            } else {
                Err(ErrorCode(partition.error_code).name())
            }
        };
        self.receive().into_iter().map(result).collect()
    }
}

/// A request in which every array has one element, and every string is `orders`.
pub fn example<M: Message>(version: i16, topic_id: Uuid) -> M {
    fn fill(slot: Slot<'_>, version: i16, topic_id: Uuid) {
        match slot {
            Slot::String(text) => *text = "orders".to_owned(),
            Slot::Uuid(id) => *id = topic_id,
            Slot::Int16(number) => *number = 1,
            Slot::Option(option) => fill(option.set_present(), version, topic_id),
            Slot::Array(items) => fill(items.push().unwrap(), version, topic_id),
            Slot::Struct(fields) => {
                for (index, field) in fields.table().fields.iter().enumerate() {
                    if field.is_in(version) && !field.is_tagged() {
                        fill(fields.slot(index).unwrap(), version, topic_id);
                    }
                }
            }
            _ => {}
        }
    }
    let mut message = M::default();
    fill(Slot::Struct(&mut message), version, topic_id);
    message
}

#[test]
fn cut_before_loses_the_request_and_cut_after_only_the_response() {
    for (kind, next_offset) in [("cut-before", 1), ("cut-after", 2)] {
        let mut client = Client::new();
        client.inject(&format!("{kind} api=Produce topic=orders skip=1"));
        assert_eq!(client.produce(&["audit", "orders", "audit"]), [Ok(0), Ok(0), Ok(1)]);
        assert!(client.produce(&["orders"]).is_empty() && client.is_closed);
        client.connect();
        assert_eq!(client.produce(&["orders"]), [Ok(next_offset)]);
        let logged: Vec<_> = client
            .requests("topic=orders")
            .iter()
            .map(|one| (one.outcome, one.fault))
            .collect();
        assert_eq!(logged, [(Responded, None), (Disconnected, Some(kind)), (Responded, None)]);
    }
}

#[test]
fn requests_behind_a_cut_neither_match_nor_take_effect() {
    let mut client = Client::new();
    let fault = client.inject("cut-after times=Infinity");
    assert_eq!(client.produce(&["orders"; 3]), []);
    assert_eq!((client.hits(), client.outcomes()), (vec![1], vec![Disconnected; 3]));
    client.cluster.cancel_request_fault(fault).unwrap();
    client.connect();
    assert_eq!(client.produce(&["orders"]), [Ok(1)]);
    assert_eq!(client.cluster.cancel_request_fault(2).unwrap_err().to_string(), "there is no fault 2");
}

#[test]
fn a_hold_delays_the_requests_behind_it_and_no_other_connection() {
    let mut client = Client::new();
    client.inject("hold ms=250");
    assert_eq!(client.produce(&["orders"; 2]), []);
    client.connect();
    assert_eq!(client.produce(&["orders"]), [Ok(0)]);
    assert_eq!(client.outcomes(), [Pending, Pending, Responded]);
    assert_eq!(client.produce(&[]), [Ok(1), Ok(2)]);
}

#[test]
fn injected_errors_keep_the_order_of_responses_and_append_nothing() {
    let mut client = Client::new();
    client.inject("error api=Produce error=NOT_ENOUGH_REPLICAS skip=1 times=2");
    client.inject("error api=Produce error=7 skip=2");
    let first = Err("NOT_ENOUGH_REPLICAS");
    let second = Err("REQUEST_TIMED_OUT");
    assert_eq!(client.produce(&["orders"; 5]), [Ok(0), first, first, second, Ok(1)]);
    assert!(client.cluster.faults().iter().all(|fault| !fault.active));

    client.inject("error api=Produce error=7");
    let topics = example::<FetchRequest>(4, Uuid::ZERO).topics;
    client.send(4, &FetchRequest { max_wait_ms: 150, min_bytes: 1 << 20, topics, ..Default::default() });
    assert_eq!(client.produce(&["orders"]), [], "the error waits behind the delayed fetch");
    assert_eq!(client.receive().iter().map(|frame| frame[3]).collect::<Vec<_>>(), [6, 7]);
}

#[test]
fn an_error_with_acks_0_closes_the_connection() {
    let mut client = Client::new();
    client.inject("error api=Produce error=NOT_LEADER_OR_FOLLOWER skip=1");
    (0..3).for_each(|_| client.send_record("orders", 0, "value"));
    assert!(client.receive().is_empty() && client.is_closed);
    assert_eq!(client.outcomes(), [NoResponse, Disconnected, Disconnected]);
    client.connect();
    assert_eq!(client.produce(&["orders"]), [Ok(1)]);
}

/// The nesting depth of each error code in a response.
fn error_depths(value: &Value, depth: u8) -> Vec<u8> {
    let of_field = |(name, value): (&String, &Value)| {
        if name.ends_with("rrorCode") && value == 7 { vec![depth] } else { error_depths(value, depth + 1) }
    };
    match value {
        Value::Object(fields) => fields.iter().flat_map(of_field).collect(),
        Value::Array(items) => items.iter().flat_map(|item| error_depths(item, depth)).collect(),
        _ => Vec::new(),
    }
}

/// The expected depths are from `KafkaApis` of Kafka 4.3.0: 0 is the top level, and 2 is a partition.
#[test]
fn every_version_has_the_error_where_kafka_puts_it() {
    fn check<M: Message>(client: &mut Client, filter: &str, depths_from_version: &[(i16, &[u8])]) {
        let api = ApiKey(M::SCHEMA.kind.key()).name();
        client.inject(&format!("error api={api} error=REQUEST_TIMED_OUT times=Infinity {filter}"));
        for version in M::SCHEMA.first_version..=M::SCHEMA.last_version {
            client.send(version, &example::<M>(version, client.topic_id("orders")));
            assert_eq!(client.receive().len(), 1, "{api} {version}");
            let logged = client.requests(&format!("api={api}")).pop().unwrap();
            assert_eq!(logged.errors, [ErrorCode::REQUEST_TIMED_OUT], "{api} {version}");
            let response = serde_json::from_str(&logged.response.unwrap()).unwrap();
            let (_, depths) = depths_from_version
                .iter()
                .rfind(|(from, _)| *from <= version)
                .unwrap();
            assert_eq!(error_depths(&response, 0), *depths, "{api} {version}: {response}");
        }
    }
    let client = &mut Client::new();
    let topic = "topic=orders";
    let group = "group=orders";
    let both = "topic=orders group=orders";
    check::<ProduceRequest>(client, topic, &[(0, &[2])]);
    check::<FetchRequest>(client, topic, &[(0, &[2])]);
    check::<ListOffsetsRequest>(client, topic, &[(0, &[2])]);
    check::<OffsetForLeaderEpochRequest>(client, topic, &[(0, &[2])]);
    check::<MetadataRequest>(client, topic, &[(0, &[1])]);
    check::<OffsetCommitRequest>(client, both, &[(0, &[2])]);
    check::<OffsetFetchRequest>(client, both, &[(0, &[2]), (2, &[0]), (8, &[1])]);
    check::<FindCoordinatorRequest>(client, group, &[(0, &[0]), (4, &[1])]);
    check::<JoinGroupRequest>(client, group, &[(0, &[0])]);
    check::<SyncGroupRequest>(client, group, &[(0, &[0])]);
    check::<HeartbeatRequest>(client, group, &[(0, &[0])]);
    check::<LeaveGroupRequest>(client, group, &[(0, &[0])]);
    check::<ConsumerGroupHeartbeatRequest>(client, both, &[(0, &[0])]);
    check::<ShareGroupHeartbeatRequest>(client, both, &[(0, &[0])]);
    check::<InitProducerIdRequest>(client, "", &[(0, &[0])]);
    check::<AddPartitionsToTxnRequest>(client, topic, &[(0, &[2]), (4, &[0])]);
    check::<AddOffsetsToTxnRequest>(client, group, &[(0, &[0])]);
    check::<TxnOffsetCommitRequest>(client, both, &[(0, &[2])]);
    check::<EndTxnRequest>(client, "", &[(0, &[0])]);
    check::<CreateTopicsRequest>(client, topic, &[(0, &[1])]);
    check::<DeleteTopicsRequest>(client, topic, &[(0, &[1])]);
    assert_eq!(client.cluster.metadata().unwrap().topics_by_name().count(), 2, "no topic was created or deleted");
}

#[test]
fn an_incremental_fetch_matches_the_topics_of_its_session() {
    for version in [11, 18] {
        let mut client = Client::new();
        let FetchRequest { mut topics, forgotten_topics_data, .. } = example(version, client.topic_id("orders"));
        topics.push(FetchTopic { topic: "audit".to_owned(), topic_id: client.topic_id("audit"), ..topics[0].clone() });
        let FetchResponse { session_id, .. } =
            client.call(version, &FetchRequest { session_epoch: 0, topics, ..Default::default() });
        client.inject("hold ms=1 api=Fetch topic=orders times=Infinity");
        client.connect();
        for (session_epoch, forgotten_topics_data) in [(1, vec![]), (2, forgotten_topics_data), (3, vec![])] {
            let request = FetchRequest { session_id, session_epoch, forgotten_topics_data, ..Default::default() };
            assert_eq!(client.call::<FetchResponse>(version, &request).error_code, 0);
        }
        let topics: Vec<String> = client
            .requests("")
            .iter()
            .map(|request| request.topics.join(" "))
            .collect();
        assert_eq!(topics, ["audit orders", "audit orders", "audit", "audit"]);
        assert_eq!(client.hits(), [1]);
    }
}

#[test]
fn a_share_fetch_matches_its_group_and_the_topics_of_its_session() {
    let mut client = Client::new();
    let ShareFetchRequest { mut topics, forgotten_topics_data, .. } = example(2, client.topic_id("orders"));
    topics[0].partitions[0].acknowledgement_batches.clear();
    topics.push(topics[0].clone());
    topics[1].topic_id = client.topic_id("audit");
    client.inject("hold ms=1 api=ShareFetch topic=orders group=workers times=Infinity");
    let changes = [(topics, vec![]), (vec![], vec![]), (vec![], forgotten_topics_data), (vec![], vec![])];
    for (share_session_epoch, (topics, forgotten_topics_data)) in (0..).zip(changes) {
        let request = ShareFetchRequest {
            group_id: Some("workers".to_owned()),
            member_id: Some("GyMTueK5TfySNhXmas9gow".to_owned()),
            share_session_epoch,
            topics,
            forgotten_topics_data,
            ..Default::default()
        };
        assert_eq!(client.call::<ShareFetchResponse>(2, &request).error_code, 0);
    }
    let topics: Vec<String> = client
        .requests("group=workers")
        .iter()
        .map(|request| request.topics.join(" "))
        .collect();
    assert_eq!(topics, ["audit orders", "audit orders", "audit", "audit"]);
    assert_eq!(client.hits(), [2]);

    client.send(0, &example::<AlterShareGroupOffsetsRequest>(0, Uuid::ZERO));
    client.receive();
    assert_eq!(
        client
            .requests("api=AlterShareGroupOffsets topic=orders group=orders")
            .len(),
        1
    );
}

#[test]
fn each_key_selects_only_its_requests() {
    let mut client = Client::new();
    for filter in ["broker=2", "clientId=other", "group=orders", "topic=orders", "broker=1 clientId=app"] {
        client.inject(&format!("hold ms=1 times=Infinity {filter}"));
    }
    // A group, then a transactional id.
    for key_type in [0, 1] {
        client.send(3, &FindCoordinatorRequest { key_type, ..example(3, Uuid::ZERO) });
    }
    // A topic, a broker and a group.
    for resource_type in [2, 4, 32] {
        let mut request: DescribeConfigsRequest = example(4, Uuid::ZERO);
        request.resources[0].resource_type = resource_type;
        client.send(4, &request);
    }
    assert_eq!(client.hits(), [0, 0, 2, 1, 2]);
}

#[test]
fn a_logged_request_is_json_with_both_bodies() {
    let mut client = Client { client_id: "my \"app\"\n", ..Client::new() };
    client.inject(r#"error api=Heartbeat error=REBALANCE_IN_PROGRESS clientId="my \"app\"\n""#);
    client.call::<HeartbeatResponse>(0, &example::<HeartbeatRequest>(0, Uuid::ZERO));
    let expected = json!({
        "time": 2_000, "api": "Heartbeat", "version": 0, "clientId": "my \"app\"\n", "broker": 1, "correlationId": 1,
        "topics": [], "group": "orders", "outcome": "responded", "errors": ["REBALANCE_IN_PROGRESS"], "fault": "error",
        "request": { "groupId": "orders", "generationId": 0, "memberId": "orders" }, "response": { "errorCode": 27 },
    });
    assert_eq!(client.requests("")[0].to_json(), expected.to_string());
}

#[test]
fn a_malformed_request_is_logged_without_a_body_and_closes_its_connection() {
    let mut client = Client::new();
    client.inject("error api=Produce error=7");
    let truncated: &[u8] = &[0, 0, 0, 11, 0, 0, 0, 3, 0, 0, 0, 1, 255, 255, 9];
    client
        .cluster
        .socket_input(client.socket, SocketInput::Data(truncated.into()));
    assert!(client.receive().is_empty() && client.is_closed);
    assert_eq!(client.requests("")[0].request, "null");
}

#[test]
fn the_log_is_bounded_and_one_class_does_not_evict_another() {
    let mut client = Client::new();
    client.call::<OffsetCommitResponse>(2, &example::<OffsetCommitRequest>(2, Uuid::ZERO));
    (0..10).for_each(|_| client.send_record("orders", 1, &"x".repeat(1_000_000)));
    assert_eq!(client.receive().len(), 10);
    client.call::<FetchResponse>(4, &example::<FetchRequest>(4, Uuid::ZERO));
    (0..10_010).for_each(|_| client.send(4, &FetchRequest::default()));
    assert_eq!(client.receive().len(), 10_010);
    let counts = ["api=OffsetCommit", "api=Produce topic=orders", "api=Fetch topic=orders", "api=Fetch"];
    assert_eq!(counts.map(|filter| client.requests(filter).len()), [1, 8, 1, 10_001]);
}

#[test]
fn why_names_the_injected_error_that_reordered_a_record() {
    let mut setup = Setup::default();
    setup.record = true;
    let mut client = Client::with_setup(setup);
    // A recording learns topic ids as its client does.
    client.call::<MetadataResponse>(12, &MetadataRequest { topics: None, ..Default::default() });
    client.inject("error api=Produce error=NOT_ENOUGH_REPLICAS");
    for values in [&["first", "second"][..], &["first"]] {
        values
            .iter()
            .for_each(|value| client.send_record("orders", -1, value));
        client.receive();
    }
    let mut session = Session::of_recording(&client.cluster.recording(0).unwrap()).unwrap();
    let end_us = session.recording().unwrap().end_us;
    session.run_until(end_us);
    assert!(session.work(&mut || false).unwrap().done);
    session.seek(end_us).unwrap();
    let query = WhyQuery { record: Some(0), offset: Some(1), anomaly: Some(Anomaly::Reordered), ..Default::default() };
    let fault = &json!(session.why(&query).unwrap().cause.unwrap().fault.what)["fault"];
    assert_eq!([&fault["verb"], &fault["error"]], ["error", "NOT_ENOUGH_REPLICAS"]);
}

#[test]
fn the_text_form_round_trips() {
    let error = RequestFault::error(ErrorCode::NOT_COORDINATOR).api(ApiKey::OFFSET_COMMIT);
    for (fault, text) in [
        (RequestFault::cut_before().client_id(""), r#"cut-before clientId="""#),
        (
            RequestFault::cut_after()
                .topic("a.b")
                .partition(0)
                .broker(2)
                .skip(1)
                .times(3),
            "cut-after topic=a.b partition=0 broker=2 skip=1 times=3",
        ),
        (RequestFault::hold(std::time::Duration::from_secs(2)).until_cancelled(), "hold ms=2000 times=Infinity"),
        (error.group("组 a=\\"), r#"error api=OffsetCommit error=NOT_COORDINATOR group="组 a=\\""#),
    ] {
        assert_eq!(fault.to_string(), text);
        assert_eq!(text.parse(), Ok(fault));
    }
}

#[test]
fn a_misspelt_fault_or_one_that_cannot_match_is_refused() {
    let mut cluster = Client::new().cluster;
    for (text, expected) in [
        ("", "needs a `kind`"),
        ("cut_after", "did you mean `cut-after`?"),
        ("send-again", "the kinds are cut-before, cut-after, hold, error"),
        ("cut-after client.id=a", "did you mean `clientId`?"),
        ("cut-after api=produce", "did you mean `Produce`?"),
        ("cut-after api=“Produce”", "quotes"),
        ("cut-after Produce", "expected KEY=VALUE"),
        ("cut-after skip=1 skip=2", "given twice"),
        ("cut-after group=\"a", "must be a JSON string"),
        ("cut-after api=Vote", "do not serve Vote"),
        ("cut-after api=Fetch group=g", "Fetch requests have no group"),
        ("cut-after api=JoinGroup topic=t", "JoinGroup requests have no topic"),
        ("cut-after api=CreateTopics partition=0", "CreateTopics requests have no partition"),
        ("cut-after partition=-1", "from 0 to"),
        ("cut-after topic=orders*", "must be one name"),
        ("cut-after broker=3", "the brokers are 1, 2"),
        ("cut-after times=0", "from 1 to"),
        ("cut-after skip=-1", "from 0 to"),
        ("cut-after error=7", "takes no `error`"),
        ("hold", "needs `ms`"),
        ("hold ms=3600001", "at most 3600000"),
        ("error api=Produce", "needs `error`"),
        ("error api=Produce error=7 ms=1", "takes no `ms`"),
        ("error api=Produce error=0", "not the code of an error"),
        ("error api=Produce error=NotEnoughReplica", "did you mean `NOT_ENOUGH_REPLICAS`?"),
        ("error error=7", "needs `api`"),
        ("error api=ApiVersions error=7", "one of Produce, Fetch,"),
    ] {
        let message = text
            .parse()
            .and_then(|fault| cluster.inject_request_fault(fault).map_err(|error| error.to_string()))
            .unwrap_err();
        assert!(message.contains(expected), "{text}: {message}");
    }
    assert!(
        cluster
            .inject_request_fault(RequestFault::hold(std::time::Duration::MAX))
            .unwrap_err()
            .to_string()
            .contains("at most")
    );
    assert!(
        "skip=1"
            .parse::<RequestFilter>()
            .unwrap_err()
            .contains("there is no key `skip`")
    );
    assert_eq!(cluster.faults(), []);
}
