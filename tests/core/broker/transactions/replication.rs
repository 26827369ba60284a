//! Races that need a slow follower. They cannot be recorded; the expected values follow Kafka's `UnifiedLog`.

use bytes::Bytes;
use steplog::wire::messages::create_topics::*;
use steplog::wire::messages::fetch::*;
use steplog::wire::messages::init_producer_id::*;
use steplog::wire::messages::write_txn_markers::*;

use super::SETTINGS;
use super::script::{Broker, Session, Step};
use crate::support::shell::{Shell, config, frame};

const TOPICS: [&str; 2] = ["__transaction_state", "t"];

/// A broker whose follower, broker 2, fetches once after every request.
struct Leader {
    shell: Shell,
    replicated_topics: &'static [&'static str],
    /// Sent just before and just after the next request.
    surrounding: Option<(Bytes, Bytes)>,
}

impl Broker for Leader {
    fn round_trip(&mut self, request: Bytes) -> Bytes {
        let (before, after) = self.surrounding.take().unwrap_or_default();
        let [_, conn, _] = [before, request, after].map(|request| {
            let conn = self.shell.connect();
            self.shell.send(conn, request);
            conn
        });
        for topic in self.replicated_topics {
            let fetch_offset = self.shell.server.partition_ends(topic, 0).unwrap().log_end_offset;
            let partitions = vec![FetchPartition { fetch_offset, ..Default::default() }];
            let topics = vec![FetchTopic { topic: topic.to_string(), partitions, ..Default::default() }];
            self.shell
                .request::<FetchResponse>(12, &FetchRequest { replica_id: 2, topics, ..Default::default() });
        }
        self.shell.next_frame(conn).expect("a response")
    }

    fn sleep(&mut self, ms: u64) {
        self.shell.sleep(ms);
    }

    fn wall_ms(&self) -> i64 {
        self.shell.wall_ms()
    }
}

/// Producer `a` has added the partition to its transaction.
fn open_transaction() -> Session<Leader> {
    let mut shell = Shell::start(config(&SETTINGS));
    shell.register_broker(2, 1);
    for (name, partitions) in TOPICS.into_iter().zip([1, 2]) {
        let assignments = (0..partitions).map(|partition_index| CreatableReplicaAssignment {
            partition_index,
            broker_ids: vec![1, 2],
            ..Default::default()
        });
        let topics = vec![CreatableTopic {
            name: name.to_owned(),
            num_partitions: -1,
            replication_factor: -1,
            assignments: assignments.collect(),
            ..Default::default()
        }];
        shell.request::<CreateTopicsResponse>(7, &CreateTopicsRequest { topics, ..Default::default() });
    }
    let mut session = Session::new(Leader { shell, replicated_topics: &TOPICS, surrounding: None }, "t");
    assert_eq!(["init a", "add a"].map(|step| session.run(step)), ["epoch 0", "NONE"]);
    session
}

#[test]
fn a_transaction_is_unstable_until_its_marker_is_replicated() {
    let mut session = open_transaction();
    assert_eq!(session.run("produce a v=11"), "offset 0");
    session.broker.replicated_topics = &TOPICS[..1];
    assert_eq!(session.request(&Step("end a commit v=4")), "NONE");
    assert_eq!(
        session
            .broker
            .shell
            .server
            .partition_ends("t", 0)
            .unwrap()
            .log_end_offset,
        2
    );
    assert_eq!(["ends", "max-timestamp"].map(|step| session.run(step)), ["1/0", "-1/-1"]);
    assert_eq!(session.query(&Step("state a")).unwrap(), "PrepareCommit epoch 0");
    session.broker.replicated_topics = &TOPICS;
    assert_eq!(["state a", "ends"].map(|step| session.run(step)), ["CompleteCommit epoch 0", "2/2"]);
}

#[test]
fn a_marker_that_overtakes_a_verification_invalidates_it() {
    let mut session = open_transaction();
    // The coordinator holds its response to the verification until this earlier write is replicated.
    let write = InitProducerIdRequest {
        transactional_id: Some("other".to_owned()),
        transaction_timeout_ms: 1000,
        ..Default::default()
    };
    let topics =
        vec![WritableTxnMarkerTopic { name: "t".to_owned(), partition_indexes: vec![0], ..Default::default() }];
    let markers = vec![WritableTxnMarker { producer_id: session.producer_ids["a"], topics, ..Default::default() }];
    session.broker.surrounding =
        Some((frame(5, 1, &write), frame(1, 1, &WriteTxnMarkersRequest { markers, ..Default::default() })));
    assert_eq!(
        ["produce a v=11", "log", "ends"].map(|step| session.run(step)),
        ["INVALID_TXN_STATE", "[0:abort@0]", "1/1"]
    );
}
