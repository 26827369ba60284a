//! On a disk whose flushes take time, only the requests that need a flush wait for it.

use steplog::disk::{Disk, DiskError, Slice};
use steplog::node::{ConnId, Duration, Input, Note};
use steplog::record::{BatchBuilder, ProducerIdentity};
use steplog::wire::messages::create_topics::{
    CreatableTopic, CreatableTopicConfig, CreateTopicsRequest, CreateTopicsResponse,
};
use steplog::wire::messages::delete_records::{
    DeleteRecordsPartition, DeleteRecordsRequest, DeleteRecordsResponse, DeleteRecordsTopic,
};
use steplog::wire::messages::produce::{PartitionProduceData, ProduceRequest, ProduceResponse, TopicProduceData};
use steplog::wire::{ErrorCode, decode_response};

use super::deferring_disk::DeferringDisk;
use crate::support::shell::{Shell, WALL_MS, config, frame};

const PRODUCE_VERSION: i16 = 11;

/// A broker with the topic `t` of two partitions. Its flushes stay pending until `complete_flushes`.
struct Broker(Shell<DeferringDisk>);

impl Broker {
    fn start(configs: &[(&str, &str)]) -> Broker {
        let mut shell = Shell::start_on(config(&[]), DeferringDisk::default(), 1);
        let configs = configs.iter().map(|(name, value)| CreatableTopicConfig {
            name: name.to_string(),
            value: Some(value.to_string()),
            ..Default::default()
        });
        let topic = CreatableTopic {
            name: "t".to_owned(),
            num_partitions: 2,
            replication_factor: 1,
            configs: configs.collect(),
            ..Default::default()
        };
        let _: CreateTopicsResponse =
            shell.request(7, &CreateTopicsRequest { topics: vec![topic], ..Default::default() });
        shell.server.disk_mut().blocking_calls = 0;
        shell.held_flushes = Some(Vec::new());
        Broker(shell)
    }

    /// Sends one record on a new connection.
    fn produce(&mut self, index: i32, acks: i16) -> ConnId {
        let mut builder = BatchBuilder::new();
        builder.append(WALL_MS + self.0.now.0 as i64 / 1000, None, Some(b"x"), std::iter::empty());
        let records = Some(Slice::Bytes(builder.build(ProducerIdentity::NONE)));
        let partition_data = vec![PartitionProduceData { index, records, ..Default::default() }];
        let topic_data = vec![TopicProduceData { name: "t".to_owned(), partition_data, ..Default::default() }];
        let request = ProduceRequest { acks, timeout_ms: 30_000, topic_data, ..Default::default() };
        let conn = self.0.connect();
        self.0.send(conn, frame(PRODUCE_VERSION, 1, &request));
        conn
    }

    fn result(&mut self, conn: ConnId) -> Option<ErrorCode> {
        let (_, response) = decode_response::<ProduceResponse>(&self.0.next_frame(conn)?, PRODUCE_VERSION).unwrap();
        Some(ErrorCode(response.responses[0].partition_responses[0].error_code))
    }

    /// Completes the flushes that were requested so far.
    fn complete_flushes(&mut self) {
        for (file, token) in self.0.held_flushes.replace(Vec::new()).unwrap() {
            let result = self.0.server.disk_mut().flush_deferred(file);
            self.0.feed(Input::Flushed { token, result });
        }
    }

    fn blocking_calls(&self) -> usize {
        self.0.server.disk().blocking_calls
    }
}

#[test]
fn flush_messages_holds_back_the_acknowledgement_and_later_appends_share_the_next_flush() {
    for acks in [1, -1] {
        let mut broker = Broker::start(&[("flush.messages", "1")]);
        let conns = [(); 3].map(|()| broker.produce(0, acks));
        assert_eq!(conns.map(|conn| broker.result(conn)), [None; 3]);
        assert!(
            !broker
                .0
                .notes
                .iter()
                .any(|note| matches!(note, Note::HighWatermark { .. }))
        );
        broker.complete_flushes();
        assert_eq!(conns.map(|conn| broker.result(conn)), [Some(ErrorCode::NONE), None, None]);
        broker.complete_flushes();
        assert_eq!(conns.map(|conn| broker.result(conn)), [None, Some(ErrorCode::NONE), Some(ErrorCode::NONE)]);
        assert_eq!(broker.blocking_calls(), 0);

        let mut disk = broker.0.server.disk().after_kill();
        disk.power_cut();
        let loaded = |note: &Note| matches!(note, Note::LogLoaded { log_end: 3, .. });
        assert!(Shell::start_on(config(&[]), disk, 2).notes.iter().any(loaded));
    }
}

#[test]
fn appends_below_flush_messages_and_other_partitions_do_not_wait() {
    let mut broker = Broker::start(&[("flush.messages", "2")]);
    let conns = [0, 0, 1].map(|partition| broker.produce(partition, -1));
    assert_eq!(conns.map(|conn| broker.result(conn)), [Some(ErrorCode::NONE), None, Some(ErrorCode::NONE)]);
}

#[test]
fn a_failed_flush_acknowledges_nothing() {
    for acks in [1, -1] {
        let mut broker = Broker::start(&[("flush.messages", "1")]);
        let conn = broker.produce(0, acks);
        for (_, token) in broker.0.held_flushes.take().unwrap() {
            let error = DiskError::Io { path: "t-0".to_owned(), message: "input/output error".to_owned() };
            broker.0.feed(Input::Flushed { token, result: Err(error) });
        }
        assert_ne!(broker.result(conn), Some(ErrorCode::NONE));
        assert!(matches!(broker.0.exit, Some((1, _))), "{:?}", broker.0.exit);
    }
}

#[test]
fn deleting_segments_never_waits_for_the_disk() {
    let mut broker = Broker::start(&[("segment.ms", "10"), ("retention.ms", "60000")]);
    for _ in 0..4 {
        broker.produce(0, 1);
        broker.0.wait(Duration::from_ms(20));
    }
    let segments = |broker: &Broker| {
        let names = broker.0.server.disk().list("t-0").unwrap();
        names
            .iter()
            .filter_map(|name| name.strip_suffix(".log")?.parse().ok())
            .collect::<Vec<i64>>()
    };
    let partitions = vec![DeleteRecordsPartition { offset: 2, ..Default::default() }];
    let topics = vec![DeleteRecordsTopic { name: "t".to_owned(), partitions, ..Default::default() }];
    let _: DeleteRecordsResponse = broker
        .0
        .request(2, &DeleteRecordsRequest { topics, ..Default::default() });
    assert_eq!(segments(&broker), [2, 3]);
    broker.0.wait(Duration::from_ms(400_000));
    assert_eq!(segments(&broker), [4]);
    assert_eq!(broker.blocking_calls(), 0);
}
