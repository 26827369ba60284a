//! The transactional producer and `isolation.level`.

use serde_json::Value;
use steplog::internals::sim::{Fault, ProcessId};
use steplog::node::{AdminCommand, Command, GroupMetadata, OffsetSource, ProducerRecord, Reply, TransactionCommand};

use super::cluster::*;

const INIT: Command = Command::Transaction(TransactionCommand::Init);
const BEGIN: Command = Command::Transaction(TransactionCommand::Begin);
const COMMIT: Command = Command::Transaction(TransactionCommand::Commit);
const ABORT: Command = Command::Transaction(TransactionCommand::Abort);
const ID: (&str, &str) = ("transactional.id", "id");

fn send_offset(offset: i64, group: GroupMetadata) -> Command {
    Command::Transaction(TransactionCommand::SendOffsets { offsets: vec![(t(0), offset.into())], group })
}

impl Cluster {
    #[track_caller]
    fn all_ok<const N: usize>(&mut self, producer: ProcessId, commands: [Command; N]) {
        for command in commands {
            self.ok(producer, command);
        }
    }

    fn begun(&mut self, keys: Keys) -> ProcessId {
        let producer = self.producer(&[&[ID], keys].concat());
        self.all_ok(producer, [INIT, BEGIN]);
        producer
    }

    fn read(&mut self, isolation: &str) -> Vec<i64> {
        self.run(1000);
        let consumer = self.assigned(&[MANUAL, ("group.id", "reader"), ("isolation.level", isolation)]);
        self.poll(consumer)
    }
}

/// Runs the steps of a recorded case, which are named after their calls, and compares each result.
fn replay(case: &Value, version: i16, keys: Keys) {
    let mut cluster = Cluster::with(1, 1, version);
    let first = cluster.begun(keys);
    let second = cluster.producer(&[ID]);
    for (step, kafkas) in case.as_object().unwrap() {
        let context = format!("transaction.version {version}, {}, {step}", case["case"]);
        let offsets = send_offset(1, GroupMetadata::new("g".into()));
        let calls = [
            ("sendOffsets", offsets),
            ("send", send(0)),
            ("init", INIT),
            ("begin", BEGIN),
            ("commit", COMMIT),
            ("abort", ABORT),
            ("close", CLOSE),
        ];
        if step.starts_with("txn") {
            cluster.run(if step == "txn_after_timeout" { 3000 } else { 100 });
            let ours = cluster.transaction("id");
            assert_eq!(
                [&ours.state.into(), &ours.producer_epoch.into()] as [&Value; 2],
                [&kafkas["state"], &kafkas["producerEpoch"]],
                "{context}"
            );
        } else if step == "ends" {
            let stable = cluster.admin(AdminCommand::ListOffset {
                partition: t(0),
                timestamp: -1,
                read_committed: true,
                from: OffsetSource::Leader,
            });
            let Reply::ListedOffset(stable) = stable else { panic!("{stable:?}") };
            assert_eq!(stable.offset, kafkas["read_committed"], "{context}");
        } else if let Some((_, command)) = calls.into_iter().find(|(name, _)| step.contains(name)) {
            if step == "second_send" {
                cluster.ok(second, BEGIN);
            }
            let ours = match cluster.call(if step.starts_with("second") { second } else { first }, command) {
                Reply::Done => "ok".to_owned(),
                Reply::Acked(metadata) => format!("t-0@{}", metadata.offset),
                other => failure(other).to_string(),
            };
            // In Java this exception has one of two texts, depending on a race with the sender thread.
            let racy = |text: &str| text.starts_with("InvalidProducerEpochException");
            assert!(
                ours == *kafkas || racy(&ours) && racy(kafkas.as_str().unwrap()),
                "{context}: {ours}, Kafka {kafkas}"
            );
        }
    }
}

#[test]
fn a_zombie_gets_kafkas_exception_for_whatever_it_does_next() {
    for (version, name) in [(2, "fencing"), (1, "fencing_tv1")] {
        (0..7).for_each(|case| replay(&recorded(&format!("/{name}/cases/{case}")), version, &[]));
        let mut cluster = Cluster::with(1, 1, version);
        let zombie = cluster.begun(&[("linger.ms", "20000")]);
        let unsent = cluster.submit(zombie, send(0));
        cluster.run(500);
        cluster.begun(&[]);
        assert_eq!(cluster.fails(zombie, COMMIT).to_string(), recorded(&format!("/{name}/cases/8/commit")));
        assert_eq!(failure(cluster.wait(unsent)).to_string(), recorded(&format!("/{name}/cases/8/future")));
    }
}

#[test]
fn a_producer_whose_transaction_timed_out_gets_kafkas_exceptions() {
    for (version, name) in [(2, "txn_timeout"), (1, "txn_timeout_tv1")] {
        for case in 0..3 {
            replay(&recorded(&format!("/{name}/cases/{case}")), version, &[("transaction.timeout.ms", "2000")]);
        }
    }
}

#[test]
fn calls_out_of_order_throw_kafkas_exceptions() {
    let mut cluster = Cluster::new(1);
    let cases = [
        ("begin_without_init", vec![], BEGIN),
        ("send_without_init", vec![], send(0)),
        ("send_without_begin", vec![INIT], send(0)),
        ("commit_without_begin", vec![INIT], COMMIT),
        ("abort_without_begin", vec![INIT], ABORT),
        ("begin_twice", vec![INIT, BEGIN], BEGIN),
        ("init_twice", vec![INIT, BEGIN], INIT),
        ("init_without_transactional_id", vec![], INIT),
    ];
    for (case, before, command) in cases {
        let producer = cluster.producer(if case.ends_with("_id") { &[] } else { &[ID] });
        before.into_iter().for_each(|command| cluster.ok(producer, command));
        assert_eq!(cluster.fails(producer, command).to_string(), recorded(&format!("/fencing/cases/9/{case}")));
    }
    let producer = cluster.producer(&[ID, ("transaction.timeout.ms", "900001")]);
    assert_eq!(cluster.fails(producer, INIT).to_string(), recorded("/txn_timeout/cases/5/initTransactions"));
}

#[test]
fn read_committed_skips_an_aborted_transaction() {
    for version in 0..=2 {
        let mut cluster = Cluster::with(1, 1, version);
        let producer = cluster.begun(&[]);
        cluster.all_ok(producer, [send(0), send(0), COMMIT, BEGIN, send(0), ABORT]);
        assert_eq!(cluster.read("read_committed"), [0, 1]);
        assert_eq!(cluster.read("read_uncommitted"), [0, 1, 3]);
    }
}

#[test]
fn commit_flushes_unsent_records_abort_discards_them_and_close_aborts() {
    for version in 1..=2 {
        let mut cluster = Cluster::with(1, 1, version);
        let producer = cluster.begun(&[("linger.ms", "20000")]);
        cluster.ok(producer, Command::PartitionsFor { topic: "t".into() });
        let discarded = cluster.submit(producer, send(0));
        cluster.all_ok(producer, [ABORT, BEGIN]);
        assert_eq!(failure(cluster.wait(discarded)).class, "TransactionAbortedException");
        let flushed = cluster.submit(producer, send(0));
        cluster.all_ok(producer, [COMMIT, BEGIN]);
        let Some(Reply::Acked(committed)) = cluster.reply(flushed) else { panic!("commit did not flush") };
        cluster.submit(producer, send(0));
        cluster.ok(producer, CLOSE);
        assert_eq!(cluster.read("read_committed"), [committed.offset]);
        assert_eq!(cluster.transaction("id").state, "CompleteAbort");
    }
}

#[test]
fn a_rejected_batch_fails_the_commit_and_the_next_transaction_has_a_new_epoch() {
    for version in 1..=2 {
        let mut cluster = Cluster::with(1, 1, version);
        let producer = cluster.begun(&[("max.request.size", "2000000")]);
        cluster.ok(producer, send(0));
        cluster.submit(producer, Command::Send(ProducerRecord { value: Some(vec![0; 1_100_000].into()), ..record(0) }));
        cluster.submit(producer, Command::Send(ProducerRecord { value: Some(vec![0; 1000].into()), ..record(0) }));
        assert_eq!(cluster.fails(producer, COMMIT).class, "RecordTooLargeException");
        assert_eq!(cluster.fails(producer, BEGIN).cause.unwrap().class, "RecordTooLargeException");
        cluster.ok(producer, ABORT);
        assert_eq!(cluster.transaction("id").producer_epoch, 1);
        cluster.all_ok(producer, [BEGIN, send(0), COMMIT]);
        // The record after the rejected one was still written, and aborted.
        assert_eq!(cluster.read("read_committed"), [3]);
    }
}

#[test]
fn a_consumer_waits_for_offsets_that_are_pending_in_a_transaction() {
    for (version, end, first) in [(1, COMMIT, 2), (2, COMMIT, 2), (2, ABORT, 0)] {
        let mut cluster = Cluster::with(1, 1, version);
        cluster.produce(0, 3);
        let producer = cluster.begun(&[]);
        cluster.ok(producer, send_offset(2, GroupMetadata::new("g".into())));
        let consumer = cluster.subscriber(&[MANUAL]);
        assert_eq!((cluster.poll(consumer), cluster.committed()), (vec![], vec![]));
        cluster.ok(producer, end);
        assert_eq!(cluster.poll(consumer)[0], first);
    }
}

#[test]
fn offsets_of_a_member_that_has_left_its_group_abort_the_transaction() {
    for key in [CLASSIC, KIP_848] {
        let mut cluster = Cluster::new(1);
        let consumer = cluster.join(&[key, MANUAL, ("max.poll.interval.ms", "2000")]);
        let producer = cluster.begun(&[]);
        let member = cluster.group_metadata(consumer);
        cluster.all_ok(producer, [send_offset(1, member), COMMIT, BEGIN]);
        cluster.stop_polling(consumer);
        cluster.run(3000);
        let stale = cluster.group_metadata(consumer);
        assert_eq!(cluster.fails(producer, send_offset(2, stale)).class, "CommitFailedException");
        assert_eq!(cluster.fails(producer, COMMIT).class, "KafkaException");
        cluster.all_ok(producer, [ABORT, BEGIN]);
        assert_eq!(cluster.committed(), [1]);
    }
}

#[test]
fn a_commit_that_times_out_during_a_failover_can_only_be_retried() {
    for version in 1..=2 {
        let mut cluster = Cluster::with(3, 1, version);
        let producer = cluster.begun(&[("max.block.ms", "3000")]);
        cluster.ok(producer, send(0));
        let coordinator = cluster.transaction("id").coordinator;
        cluster.fault(Fault::Kill(cluster.brokers[coordinator as usize - 1]));
        assert_eq!(cluster.fails(producer, COMMIT).class, "TimeoutException");
        cluster.settle();
        assert_eq!(
            cluster.fails(producer, ABORT).message,
            "Cannot attempt operation `abortTransaction` because the previous call to `commitTransaction` timed out \
             and must be retried"
        );
        cluster.all_ok(producer, [COMMIT, BEGIN, send(0), COMMIT]);
        assert_eq!(cluster.read("read_committed"), [0, 2]);
    }
}
