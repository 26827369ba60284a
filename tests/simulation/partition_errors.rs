//! An injected error fails only the selected topics and partitions, and keeps sessions valid.

use steplog::record::{BatchBuilder, ProducerIdentity};
use steplog::testing::RequestFault;
use steplog::wire::messages::add_partitions_to_txn::*;
use steplog::wire::messages::create_topics::*;
use steplog::wire::messages::delete_topics::*;
use steplog::wire::messages::fetch::*;
use steplog::wire::messages::list_offsets::*;
use steplog::wire::messages::metadata::*;
use steplog::wire::messages::offset_commit::*;
use steplog::wire::messages::offset_fetch::*;
use steplog::wire::messages::produce::*;
use steplog::wire::messages::share::fetch::{
    self as share, ShareAcknowledgeRequest, ShareAcknowledgeResponse, ShareFetchRequest, ShareFetchResponse,
};
use steplog::wire::{ErrorCode, Records, Uuid};

use crate::recording::{connect_to_coordinator, share_heartbeat};
use crate::request_faults::{Client, example};

const DENIED: i16 = ErrorCode::TOPIC_AUTHORIZATION_FAILED.0;

/// On broker 1, with two partitions.
fn new_topic(name: &str) -> CreatableTopic {
    let assignment =
        |partition_index| CreatableReplicaAssignment { partition_index, broker_ids: vec![1], ..Default::default() };
    let assignments = vec![assignment(0), assignment(1)];
    CreatableTopic { name: name.into(), num_partitions: -1, replication_factor: -1, assignments, ..Default::default() }
}

fn create(client: &mut Client, names: &[&str]) -> Vec<(String, i16)> {
    let request =
        CreateTopicsRequest { topics: names.iter().map(|name| new_topic(name)).collect(), ..Default::default() };
    client
        .call::<CreateTopicsResponse>(7, &request)
        .topics
        .into_iter()
        .map(|topic| (topic.name, topic.error_code))
        .collect()
}

fn deny(client: &mut Client, filter: &str) -> u32 {
    client.inject(&format!("error error=TOPIC_AUTHORIZATION_FAILED {filter}"))
}

/// One record to each partition of `pair`. Returns the index, error and offset of each.
fn produce_to_pair(client: &mut Client) -> Vec<(i32, i16, i64)> {
    let mut request = ProduceRequest { transactional_id: None, ..example(13, client.topic_id("pair")) };
    let data = |index| {
        let mut batch = BatchBuilder::new();
        batch.append(0, None, Some(b"value"), std::iter::empty());
        PartitionProduceData {
            index,
            records: Some(Records::Bytes(batch.build(ProducerIdentity::NONE))),
            ..Default::default()
        }
    };
    request.topic_data[0].partition_data = vec![data(0), data(1)];
    let results = client
        .call::<ProduceResponse>(13, &request)
        .responses
        .remove(0)
        .partition_responses;
    let mut results: Vec<_> = results
        .iter()
        .map(|result| (result.index, result.error_code, result.base_offset))
        .collect();
    results.sort_unstable();
    results
}

#[test]
fn a_produce_appends_to_its_other_partition() {
    let client = &mut Client::new();
    create(client, &["pair"]);
    deny(client, "api=Produce partition=1");
    assert_eq!(client.produce(&["orders"]), [Ok(0)]);
    assert_eq!(produce_to_pair(client), [(0, 0, 0), (1, DENIED, -1)]);
    assert_eq!(produce_to_pair(client), [(0, 0, 1), (1, 0, 0)]);
    assert_eq!(["partition=1", "topic=orders partition=1"].map(|filter| client.requests(filter).len()), [2, 0]);

    deny(client, "api=ListOffsets partition=0");
    let partition = |partition_index| ListOffsetsPartition { partition_index, timestamp: -1, ..Default::default() };
    let topics = vec![ListOffsetsTopic {
        name: "pair".into(),
        partitions: vec![partition(0), partition(1)],
        ..Default::default()
    }];
    let response: ListOffsetsResponse =
        client.call(7, &ListOffsetsRequest { replica_id: -1, topics, ..Default::default() });
    let found = response.topics[0]
        .partitions
        .iter()
        .map(|one| (one.partition_index, one.error_code, one.offset));
    assert_eq!(found.collect::<Vec<_>>(), [(1, 0, 1), (0, DENIED, -1)]);
}

#[test]
fn an_incremental_fetch_fails_on_a_partition_that_it_does_not_list() {
    for version in [11, 18] {
        let client = &mut Client::new();
        create(client, &["pair"]);
        let partitions = [0, 1]
            .map(|partition| FetchPartition { partition, partition_max_bytes: 1_000, ..Default::default() })
            .into();
        let topics = vec![FetchTopic {
            topic: "pair".into(),
            topic_id: client.topic_id("pair"),
            partitions,
            ..Default::default()
        }];
        let FetchResponse { session_id, .. } =
            client.call(version, &FetchRequest { session_epoch: 0, topics, ..Default::default() });
        let fetch = |client: &mut Client, session_epoch| {
            let request =
                FetchRequest { session_id, session_epoch, min_bytes: 1, max_wait_ms: 500, ..Default::default() };
            let response: FetchResponse = client.call(version, &request);
            let read = response.responses.iter().flat_map(|topic| &topic.partitions);
            let read = read.map(|data| {
                (data.partition_index, data.error_code, data.records.as_ref().unwrap().size_in_bytes() > 0)
            });
            (ErrorCode(response.error_code), read.collect::<Vec<_>>())
        };
        deny(client, "api=Fetch topic=pair partition=1 times=2");
        assert_eq!(fetch(client, 1), (ErrorCode::NONE, vec![(1, DENIED, false)]));
        produce_to_pair(client);
        assert_eq!(fetch(client, 2), (ErrorCode::NONE, vec![(0, 0, true), (1, DENIED, false)]));
        assert_eq!(fetch(client, 3), (ErrorCode::NONE, vec![(0, 0, true), (1, 0, true)]));
        client.inject("error api=Fetch error=FETCH_SESSION_ID_NOT_FOUND");
        assert_eq!(fetch(client, 4), (ErrorCode::FETCH_SESSION_ID_NOT_FOUND, vec![]));
    }
}

#[test]
fn metadata_keeps_its_brokers_and_its_other_topics() {
    let client = &mut Client::new();
    create(client, &["pair"]);
    let metadata = |client: &mut Client, names: &[&str]| -> MetadataResponse {
        let topics = names
            .iter()
            .map(|name| MetadataRequestTopic { name: Some((*name).into()), ..Default::default() });
        client.call(13, &MetadataRequest { topics: Some(topics.collect()), ..Default::default() })
    };
    deny(client, "api=Metadata topic=new");
    let MetadataResponse { brokers, topics, error_code, .. } = metadata(client, &["pair", "new"]);
    let topics: Vec<_> = topics
        .iter()
        .map(|topic| (topic.error_code, topic.partitions.len()))
        .collect();
    assert_eq!((brokers.len(), error_code, topics), (2, 0, vec![(0, 2), (DENIED, 0)]));
    assert!(client.cluster.metadata().unwrap().topic("new").is_none());

    client.inject("error api=Metadata error=LEADER_NOT_AVAILABLE partition=1");
    let partitions = metadata(client, &["pair"]).topics.remove(0).partitions;
    let mut leaders: Vec<_> = partitions
        .iter()
        .map(|one| (one.partition_index, one.error_code, one.leader_id))
        .collect();
    leaders.sort_unstable();
    assert_eq!(leaders, [(0, 0, 1), (1, 5, -1)]);

    deny(client, "api=Metadata");
    metadata(client, &[]);
    assert_eq!(client.hits(), [1, 1, 0], "a response without topics has no place for the error");
}

#[test]
fn other_topics_are_created_and_deleted_but_not_added_to_a_transaction() {
    let client = &mut Client::new();
    deny(client, "api=CreateTopics topic=b times=2");
    assert_eq!(create(client, &["a", "b"]), [("a".into(), 0), ("b".into(), DENIED)]);
    assert_eq!(create(client, &["b"]), [("b".into(), DENIED)]);
    deny(client, "api=DeleteTopics topic=orders");
    let request = DeleteTopicsRequest {
        topic_names: vec!["audit".into(), "orders".into()],
        timeout_ms: 1_000,
        ..Default::default()
    };
    let results = client.call::<DeleteTopicsResponse>(5, &request).responses;
    assert_eq!(results.iter().map(|topic| topic.error_code).collect::<Vec<_>>(), [0, DENIED]);
    let names: Vec<_> = client
        .cluster
        .metadata()
        .unwrap()
        .topics_by_name()
        .map(|topic| topic.name.clone())
        .collect();
    assert_eq!(names, ["a", "orders"]);

    deny(client, "api=AddPartitionsToTxn partition=1");
    let mut request: AddPartitionsToTxnRequest = example(3, Uuid::ZERO);
    request.v3_and_below_topics[0].partitions.push(1);
    let results = client
        .call::<AddPartitionsToTxnResponse>(3, &request)
        .results_by_topic_v3_and_below
        .remove(0);
    let errors: Vec<_> = results
        .results_by_partition
        .iter()
        .map(|result| result.partition_error_code)
        .collect();
    assert_eq!(errors, [ErrorCode::OPERATION_NOT_ATTEMPTED.0, DENIED]);
}

#[test]
fn a_commit_fails_in_part_for_an_error_of_a_topic_and_whole_for_one_of_the_group() {
    let client = &mut Client::new();
    connect_to_coordinator(client);
    let mut commit = OffsetCommitRequest {
        group_id: "billing".into(),
        topics: example::<OffsetCommitRequest>(8, Uuid::ZERO).topics,
        ..Default::default()
    };
    commit
        .topics
        .push(OffsetCommitRequestTopic { name: "audit".into(), ..commit.topics[0].clone() });
    client.inject("error api=OffsetCommit error=NOT_COORDINATOR topic=audit");
    deny(client, "api=OffsetCommit topic=audit");
    for errors in [[16, 16], [0, DENIED]] {
        let topics = client.call::<OffsetCommitResponse>(8, &commit).topics;
        assert_eq!([0, 1].map(|index| topics[index].partitions[0].error_code), errors);
    }
    let topics = ["orders", "audit"].map(|name| OffsetFetchRequestTopic {
        name: name.into(),
        partition_indexes: vec![0],
        ..Default::default()
    });
    let fetch = OffsetFetchRequest { group_id: "billing".into(), topics: Some(topics.into()), ..Default::default() };
    client.inject("error api=OffsetFetch error=UNSTABLE_OFFSET_COMMIT topic=orders");
    for expected in [[(88, -1), (0, -1)], [(0, 0), (0, -1)]] {
        let topics = client.call::<OffsetFetchResponse>(7, &fetch).topics;
        assert_eq!(
            [0, 1]
                .map(|index| &topics[index].partitions[0])
                .map(|one| (one.error_code, one.committed_offset)),
            expected
        );
    }
}

/// A member's session on `orders`, which has one record that the member has not fetched.
struct ShareSession {
    client: Client,
    version: i16,
    epoch: i32,
}

impl ShareSession {
    fn open(version: i16) -> ShareSession {
        let mut session = ShareSession { client: Client::new(), version, epoch: -1 };
        share_heartbeat(&mut session.client, "m", 0);
        session.client.connect();
        session.fetch(session.orders(Vec::new()));
        session.client.produce(&["orders"]);
        session
    }

    fn orders(&self, acknowledgement_batches: Vec<share::AcknowledgementBatch>) -> Vec<share::FetchTopic> {
        let partitions = vec![share::FetchPartition { acknowledgement_batches, ..Default::default() }];
        vec![share::FetchTopic { topic_id: self.client.topic_id("orders"), partitions, ..Default::default() }]
    }

    fn acceptance(&self) -> Vec<share::FetchTopic> {
        self.orders(vec![share::AcknowledgementBatch { acknowledge_types: vec![1], ..Default::default() }])
    }

    /// The errors of the response, the partition and its acknowledgement, and the record's delivery count.
    fn fetch(&mut self, topics: Vec<share::FetchTopic>) -> [i16; 4] {
        self.epoch += 1;
        let request = ShareFetchRequest {
            group_id: Some("g".into()),
            member_id: Some("m".into()),
            share_session_epoch: self.epoch,
            max_wait_ms: 50,
            max_records: 1,
            batch_size: 1,
            topics,
            ..Default::default()
        };
        let response: ShareFetchResponse = self.client.call(self.version, &request);
        let data = response
            .responses
            .first()
            .map(|topic| topic.partitions[0].clone())
            .unwrap_or_default();
        let deliveries = data.acquired_records.first().map_or(0, |range| range.delivery_count);
        [response.error_code, data.error_code, data.acknowledge_error_code, deliveries]
    }

    /// The errors of the response and the partition.
    fn accept(&mut self) -> [i16; 2] {
        self.epoch += 1;
        let request = ShareAcknowledgeRequest {
            group_id: Some("g".into()),
            member_id: Some("m".into()),
            share_session_epoch: self.epoch,
            topics: self.acceptance(),
            ..Default::default()
        };
        let response: ShareAcknowledgeResponse = self.client.call(self.version, &request);
        [
            response.error_code,
            response
                .responses
                .first()
                .map_or(0, |topic| topic.partitions[0].error_code),
        ]
    }
}

#[test]
fn a_failed_share_request_acquires_and_acknowledges_nothing_and_keeps_the_session() {
    let of_group = ErrorCode::GROUP_AUTHORIZATION_FAILED.0;
    let of_record = ErrorCode::INVALID_RECORD_STATE.0;
    for version in [1, 2] {
        let mut session = ShareSession::open(version);
        for api in ["ShareFetch", "ShareAcknowledge"] {
            [DENIED, of_group, of_record].iter().for_each(|error| {
                _ = session
                    .client
                    .inject(&format!("error api={api} error={error} topic=orders group=g"))
            });
        }
        assert_eq!([(); 3].map(|()| session.fetch(Vec::new())), [[0, DENIED, 0, 0], [of_group, 0, 0, 0], [0, 0, 0, 1]]);
        assert_eq!(session.fetch(session.acceptance()), [0, 0, of_record, 0]);
        assert_eq!([(); 4].map(|()| session.accept()), [[0, DENIED], [of_group, 0], [0, of_record], [0, 0]]);
    }
}

#[test]
fn an_error_has_the_names_that_clients_print() {
    for (names, expected) in [
        (
            &[
                "NOT_LEADER_FOR_PARTITION",
                "NotLeaderOrFollowerException",
                "ErrNotLeaderForPartition",
                "\"Broker: Not leader for partition\"",
            ][..],
            "NOT_LEADER_OR_FOLLOWER",
        ),
        (
            &[
                "RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE",
                "org.apache.kafka.common.errors.RecordTooLargeException",
                "MessageSizeTooLargeError",
            ],
            "MESSAGE_TOO_LARGE",
        ),
        (&["KafkaError.UNKNOWN_TOPIC_OR_PART", "unknown_topic_or_partition"], "UNKNOWN_TOPIC_OR_PARTITION"),
    ] {
        for name in names {
            let fault: RequestFault = format!("error api=Produce error={name}").parse().unwrap();
            assert_eq!(fault.to_string(), format!("error api=Produce error={expected}"));
        }
    }
    for code in 1..=133 {
        let text = format!("error api=Produce error={}", ErrorCode(code).name());
        assert_eq!(text.parse::<RequestFault>().unwrap().to_string(), text);
    }
}
