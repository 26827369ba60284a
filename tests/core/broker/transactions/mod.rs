//! Replays transaction scripts and compares every response with Apache Kafka's. See fixtures/transactions/README.md.

#![expect(clippy::disallowed_methods, clippy::disallowed_types, reason = "recording uses a real broker and clock")]

mod queries;
mod replication;
mod requests;
mod script;

use std::io::{Read, Write};
use std::net::TcpStream;

use bytes::Bytes;
use steplog::node::Duration;

use crate::support::shell::{Seen, Shell, WALL_MS, config};
use script::{Broker, Session, scenarios};

impl Broker for Shell {
    fn round_trip(&mut self, request: Bytes) -> Bytes {
        let conn = self.connect();
        let Seen::Reply(response) = self.exchange(conn, request, Duration::from_ms(5000)) else {
            panic!("no response")
        };
        self.close(conn);
        response
    }

    fn sleep(&mut self, ms: u64) {
        self.wait(Duration::from_ms(ms));
    }

    fn wall_ms(&self) -> i64 {
        WALL_MS + self.now.0 as i64 / 1000
    }
}

impl Broker for TcpStream {
    fn round_trip(&mut self, request: Bytes) -> Bytes {
        self.write_all(&request).unwrap();
        let mut size = [0; 4];
        self.read_exact(&mut size).unwrap();
        let mut response = vec![0; u32::from_be_bytes(size) as usize];
        self.read_exact(&mut response).unwrap();
        response.into()
    }

    fn sleep(&mut self, ms: u64) {
        std::thread::sleep(std::time::Duration::from_millis(ms));
    }

    fn wall_ms(&self) -> i64 {
        std::time::SystemTime::UNIX_EPOCH.elapsed().unwrap().as_millis() as i64
    }
}

const SETTINGS: [(&str, &str); 4] = [
    ("offsets.topic.num.partitions", "1"),
    ("transaction.state.log.num.partitions", "1"),
    ("transaction.abort.timed.out.transaction.cleanup.interval.ms", "500"),
    ("producer.id.expiration.check.interval.ms", "500"),
];

fn replay(file: &str) {
    let text =
        std::fs::read_to_string(format!("{}/tests/fixtures/transactions/{file}", env!("CARGO_MANIFEST_DIR"))).unwrap();
    assert!(scenarios(&text).next().is_some());
    let differences: Vec<String> = scenarios(&text)
        .filter_map(|(title, steps)| Some(format!("{title}, {}", first_difference(&steps)?)))
        .collect();
    assert!(differences.is_empty(), "{differences:#?}");
}

/// Runs a scenario on a new broker. Its final queries must give the same results after a crash and a clean restart.
fn first_difference(steps: &[(&str, &str)]) -> Option<String> {
    let mut session = Session::new(Shell::start(config(&SETTINGS)), "t");
    for (number, (step, expected)) in (1..).zip(steps) {
        let result = session.run(step);
        if result != *expected {
            return Some(format!("step {number}: {step} => {result}; Kafka: {expected}"));
        }
    }
    for (seed, is_clean) in [(2, false), (3, true)] {
        if is_clean {
            session.broker.shut_down();
        }
        session.broker = Shell::start_on(config(&SETTINGS), session.broker.kill(), seed);
        for (step, expected) in steps.iter().rev() {
            let Some(result) = session.query(&script::Step(step)) else { break };
            if result != *expected {
                return Some(format!("after a restart (clean: {is_clean}): {step} => {result}; before: {expected}"));
            }
        }
    }
    None
}

#[test]
fn an_idle_transactional_id_expires_and_one_with_an_open_transaction_does_not() {
    let expiry = [
        ("transactional.id.expiration.ms", "1000"),
        ("transaction.remove.expired.transaction.cleanup.interval.ms", "500"),
    ];
    let mut session = Session::new(Shell::start(config(&[&SETTINGS[..], &expiry].concat())), "t");
    for step in ["init a", "init b", "produce b", "sleep ms=2000"] {
        session.run(step);
    }
    let results = ["state a", "produce a", "init a", "state b"].map(|step| session.run(step));
    assert_eq!(results, ["TRANSACTIONAL_ID_NOT_FOUND", "INVALID_PRODUCER_ID_MAPPING", "epoch 0", "Ongoing epoch 0"]);
}

#[test]
fn interleaved_transactions_have_kafkas_offsets() {
    replay("interleaved.txt");
}

#[test]
fn a_late_end_txn_has_kafkas_effect_in_every_transaction_version() {
    replay("late-commit.txt");
}

#[test]
fn a_late_produce_has_kafkas_effect_with_and_without_verification() {
    replay("late-produce.txt");
}

#[test]
fn markers_offset_lookups_and_expiry_match_kafka() {
    replay("partition.txt");
}

#[test]
fn random_requests_get_kafkas_responses() {
    replay("random.txt");
}

#[test]
#[ignore = "rewrites the results in the file $SCRIPT with those of the broker at $BOOTSTRAP"]
fn record() {
    let [path, address] = ["SCRIPT", "BOOTSTRAP"].map(|name| std::env::var(name).expect(name));
    let mut recorded = Vec::new();
    for (title, steps) in scenarios(&std::fs::read_to_string(&path).unwrap()) {
        let broker = TcpStream::connect(&address).unwrap();
        let topic = format!("t{}", broker.wall_ms());
        let mut session = Session::new(broker, &topic);
        recorded.push(format!("# {title}"));
        recorded.extend(
            steps
                .iter()
                .map(|(step, _)| format!("{step} => {}", session.run(step))),
        );
        recorded.push(String::new());
    }
    std::fs::write(path, recorded.join("\n")).unwrap();
}
