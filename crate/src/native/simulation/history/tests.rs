//! Each checker accepts a correct history and detects a small change to it.

mod share;

use super::*;
use crate::native::simulation::scenario::TOPIC;
use crate::node::RebalanceEvent::{self, Assigned, Revoked};
use crate::node::TransactionCommand::{self, Abort, Begin, Commit};
use crate::node::{ConsumerRecord, Exception, GroupMetadata, ProducerRecord, RecordMetadata, SeekTo};

const POLL: Command = Command::Poll { timeout: Duration::ZERO };

fn partition(topic: &str) -> TopicPartition {
    TopicPartition { topic: topic.into(), partition: 0 }
}

fn record(topic: &str, offset: i64) -> ConsumerRecord {
    let partition = partition(topic);
    let value = Some("0@0".into());
    ConsumerRecord { partition, offset, timestamp: 0, leader_epoch: 0, key: None, value, headers: Vec::new() }
}

fn client(name: &str) -> Client {
    Client { name: name.into(), group: Some("g".into()), is_read_committed: true, ..Client::default() }
}

/// Feeds a made-up history to the checkers, and collects their violations.
#[derive(Default)]
struct Script {
    checkers: Checkers,
    event: u64,
    found: Vec<Violation>,
}

fn script() -> Script {
    let mut script = Script::default();
    script.checkers.on_start(&client("a"));
    script.call(AUDITOR, Command::Assign { partitions: vec![partition(TOPIC)] }, Reply::Done)
}

impl Script {
    fn call(mut self, name: &str, command: Command, reply: Reply) -> Self {
        for reply in [None, Some(&reply)] {
            let call = Call { client: &client(name), started: self.event, command: &command, reply };
            self.found.extend(self.checkers.on_call(call, &|_| true));
        }
        self.event += 1;
        self
    }

    fn poll(self, name: &str, topic: &str, offsets: &[i64]) -> Self {
        let records = offsets.iter().map(|offset| record(topic, *offset)).collect();
        self.call(name, POLL, Reply::Polled { records, batches: Vec::new() })
    }

    fn rebalance(self, name: &str, event: RebalanceEvent, generation_id: i32) -> Self {
        let metadata = Reply::GroupMetadata(GroupMetadata { generation_id, ..GroupMetadata::new("g".into()) });
        let rebalance = Reply::Rebalance { event, partitions: vec![partition(TOPIC)] };
        self.call(name, POLL, rebalance)
            .call(name, Command::GroupMetadata, metadata)
    }

    /// The coordinator appends a commit during the next call.
    fn append(mut self, offset: i64) -> Self {
        self.checkers
            .commits
            .on_append(self.event + 1, "g", &partition(TOPIC), offset);
        self
    }

    fn commit(self, offset: i64) -> Self {
        self.call("a", Command::CommitSync { offsets: None }, Reply::Offsets(vec![(partition(TOPIC), offset)]))
    }

    fn accepts_stored(&self, offset: Option<i64>) -> bool {
        let stored = Vec::from_iter(offset.map(|offset| (partition(TOPIC), offset)));
        self.checkers.commits.check_stored("g", &stored, &|_| true).is_ok()
    }

    fn transaction(self, command: TransactionCommand) -> Self {
        self.call("p", Command::Transaction(command), Reply::Done)
    }

    fn send(self, offset: i64) -> Self {
        let record = ProducerRecord { topic: TOPIC.into(), value: Some("0@0".into()), ..ProducerRecord::default() };
        let metadata = RecordMetadata { partition: partition(TOPIC), offset, timestamp: 0 };
        self.call("p", Command::Send(record), Reply::Acked(metadata))
    }

    fn first_violation(self) -> Option<Invariant> {
        self.found
            .into_iter()
            .chain(self.checkers.audit(&|_| true))
            .next()
            .map(|violation| violation.invariant)
    }
}

fn open_transaction() -> Script {
    script().transaction(Begin).send(0).send(1)
}

fn timed_out_commit() -> Script {
    let timeout = Reply::Failed(Exception::new("TimeoutException", String::new()));
    open_transaction().call("p", Command::Transaction(Commit), timeout)
}

#[test]
fn polls_repeat_an_offset_only_after_a_seek_or_an_assignment() {
    let polled = || script().poll("a", TOPIC, &[3, 5]);
    let again = |script: Script| script.poll("a", TOPIC, &[5]).first_violation();
    assert_eq!(again(polled()), Some(Invariant::MonotonicPolls));
    assert_eq!(again(polled().rebalance("a", Assigned, 1)), None);
    let seek = Command::Seek { partition: partition(TOPIC), to: SeekTo::Beginning };
    assert_eq!(again(polled().call("a", seek, Reply::Done)), None);
}

#[test]
fn two_members_own_a_partition_only_in_different_generations() {
    let second = |generation| {
        script()
            .rebalance("a", Assigned, 1)
            .rebalance("b", Assigned, generation)
    };
    assert_eq!(second(2).first_violation(), None);
    assert_eq!(second(1).first_violation(), Some(Invariant::OneOwnerPerGeneration));
}

#[test]
fn a_member_does_not_poll_a_revoked_partition() {
    let revoked = script().rebalance("a", Assigned, 1).rebalance("a", Revoked, 1);
    assert_eq!(revoked.poll("a", TOPIC, &[0]).first_violation(), Some(Invariant::OneOwnerPerGeneration));
}

#[test]
fn a_coordinator_assigns_a_partition_once() {
    let both = [partition("x"), partition("y")];
    assert!(ownership::check_assignment([("a", &both[..1]), ("b", &both[1..])].into_iter()).is_ok());
    assert!(ownership::check_assignment([("a", &both[..]), ("b", &both[1..])].into_iter()).is_err());
}

#[test]
fn only_a_later_commit_replaces_an_acknowledged_one() {
    let committed = script().append(9).commit(9).append(5).commit(5).append(2);
    let accepted = [None, Some(9), Some(5), Some(2)].map(|offset| committed.accepts_stored(offset));
    assert_eq!(accepted, [false, false, true, true]);
    assert_eq!(committed.commit(9).first_violation(), Some(Invariant::AcknowledgedCommitIsKept));
}

#[test]
fn transactional_offsets_are_acknowledged_by_the_commit() {
    let offsets = vec![(partition(TOPIC), 4)];
    let group = GroupMetadata::new("g".into());
    let send_offsets = TransactionCommand::SendOffsets { offsets, group };
    let sent = || {
        script()
            .transaction(Begin)
            .append(4)
            .transaction(send_offsets.clone())
    };
    assert!(
        sent()
            .transaction(Abort)
            .transaction(Begin)
            .transaction(Commit)
            .accepts_stored(None)
    );
    assert!(!sent().transaction(Commit).accepts_stored(None));
}

#[test]
fn open_aborted_and_unacknowledged_records_are_aborted_reads() {
    for script in [
        open_transaction().poll("a", TOPIC, &[0]),
        open_transaction().transaction(Abort).poll("a", TOPIC, &[0]),
        open_transaction().transaction(Commit).poll("a", TOPIC, &[0, 1, 2]),
        timed_out_commit().poll("a", TOPIC, &[0]).transaction(Abort),
    ] {
        assert_eq!(script.first_violation(), Some(Invariant::NoAbortedReads));
    }
}

#[test]
fn a_committed_transaction_is_read_in_full() {
    let audit = |offsets| {
        open_transaction()
            .transaction(Commit)
            .poll(AUDITOR, TOPIC, offsets)
            .first_violation()
    };
    assert_eq!(audit(&[0, 1]), None);
    assert_eq!(audit(&[0]), Some(Invariant::AtomicTransactions));
    assert_eq!(audit(&[]), Some(Invariant::AcknowledgedIsKept));
}

#[test]
fn a_commit_that_timed_out_is_read_in_full_or_not_at_all() {
    let audit = |offsets| timed_out_commit().poll(AUDITOR, TOPIC, offsets).first_violation();
    assert_eq!([audit(&[0, 1]), audit(&[]), audit(&[1])], [None, None, Some(Invariant::AtomicTransactions)]);
}

#[test]
fn an_input_has_exactly_one_output() {
    let audit = |outputs| {
        let mut script = script();
        script.checkers.exactly_once = Some(Default::default());
        let tailed = script.poll("a", TOPIC, &[0]).poll("a", OUTPUT_TOPIC, outputs);
        tailed.poll(AUDITOR, OUTPUT_TOPIC, outputs).first_violation()
    };
    assert_eq!(audit(&[7]), None);
    assert_eq!([audit(&[]), audit(&[7, 8])], [Some(Invariant::ExactlyOnce); 2]);
}
