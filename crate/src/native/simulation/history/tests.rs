//! Each checker accepts a correct history and detects a small change to it.
//!
//! A [`Script`] builds a history call by call. The clients `a` and `b` are read_committed consumers of the group `g`,
//! and `p` is a transactional producer. [`AUDITOR`] is the consumer that reads everything at the end, so a record that
//! it does not poll counts as missing. Every topic has only partition 0.

mod share;

use super::*;
use crate::native::simulation::scenario::TOPIC;
use crate::protocol::node::RebalanceEvent::{self, Assigned, Revoked};
use crate::protocol::node::TransactionCommand::{self, Abort, Begin, Commit};
use crate::protocol::node::{ConsumerRecord, Exception, GroupMetadata, ProducerRecord, RecordMetadata, SeekTo};

const POLL: Command = Command::Poll { timeout: Duration::ZERO };

/// The value of every record. An output of the pipeline names its input as `partition@offset`, so in [`OUTPUT_TOPIC`]
/// this value means "the output for offset 0 of partition 0".
const VALUE: &str = "0@0";

/// The [`Scope`] in which the guarantees apply to every partition.
fn every_partition(_: &TopicPartition) -> bool {
    true
}

fn partition(topic: &str) -> TopicPartition {
    TopicPartition { topic: topic.into(), partition: 0 }
}

fn record(topic: &str, offset: i64) -> ConsumerRecord {
    let partition = partition(topic);
    let value = Some(VALUE.into());
    ConsumerRecord { partition, offset, timestamp: 0, leader_epoch: 0, key: None, value, headers: Vec::new() }
}

fn client(name: &str) -> Client {
    Client { name: name.into(), group: Some("g".into()), is_read_committed: true, ..Client::default() }
}

/// Feeds a made-up history to the checkers, and collects their violations.
#[derive(Default)]
struct Script {
    checkers: Checkers,
    /// The ordinal of the event in which the next call starts.
    event: u64,
    found: Vec<Violation>,
}

/// A history in which `a` has started, and the auditor is assigned [`TOPIC`].
fn script() -> Script {
    let mut script = Script::default();
    script.checkers.on_start(&client("a"));
    script.call(AUDITOR, Command::Assign { partitions: vec![partition(TOPIC)] }, Reply::Done)
}

impl Script {
    /// Adds a whole call of the client `name`. The checkers see it twice: at its start, and with its reply.
    fn call(mut self, name: &str, command: Command, reply: Reply) -> Self {
        let start = Call { client: &client(name), started: self.event, command: &command, reply: None };
        let end = Call { reply: Some(&reply), ..start };
        self.found.extend(self.checkers.on_call(start, &every_partition));
        self.found.extend(self.checkers.on_call(end, &every_partition));

        self.event += 1;
        self
    }

    /// A poll returns the records at these offsets.
    fn poll(self, name: &str, topic: &str, offsets: &[i64]) -> Self {
        let records = offsets.iter().map(|offset| record(topic, *offset)).collect();
        self.call(name, POLL, Reply::Polled { records, batches: Vec::new() })
    }

    /// A member is assigned or loses the partition of [`TOPIC`], and then reports its generation.
    fn rebalance(self, name: &str, event: RebalanceEvent, generation_id: i32) -> Self {
        let metadata = Reply::GroupMetadata(GroupMetadata { generation_id, ..GroupMetadata::new("g".into()) });
        let rebalance = Reply::Rebalance { event, partitions: vec![partition(TOPIC)] };
        self.call(name, POLL, rebalance)
            .call(name, Command::GroupMetadata, metadata)
    }

    /// The coordinator appends a commit of this offset to its log, just after the next call has started.
    fn coordinator_appends(mut self, offset: i64) -> Self {
        self.checkers
            .commits
            .on_append(self.event + 1, "g", &partition(TOPIC), offset);
        self
    }

    /// The client `a` commits this offset, and the commit is acknowledged.
    fn commit(self, offset: i64) -> Self {
        self.call("a", Command::CommitSync { offsets: None }, Reply::Offsets(vec![(partition(TOPIC), offset)]))
    }

    /// Whether the checker allows the coordinator to have this offset for the group now. `None` is no offset at all.
    fn accepts_stored(&self, offset: Option<i64>) -> bool {
        let stored = Vec::from_iter(offset.map(|offset| (partition(TOPIC), offset)));
        self.checkers
            .commits
            .check_stored("g", &stored, &every_partition)
            .is_ok()
    }

    fn transaction(self, command: TransactionCommand) -> Self {
        self.call("p", Command::Transaction(command), Reply::Done)
    }

    /// The producer sends a record, which is acknowledged at this offset.
    fn send(self, offset: i64) -> Self {
        let record = ProducerRecord { topic: TOPIC.into(), value: Some(VALUE.into()), ..ProducerRecord::default() };
        let metadata = RecordMetadata { partition: partition(TOPIC), offset, timestamp: 0 };
        self.call("p", Command::Send(record), Reply::Acked(metadata))
    }

    /// Ends the history with the final audit, and returns the first invariant that was violated.
    fn first_violation(self) -> Option<Invariant> {
        self.found
            .into_iter()
            .chain(self.checkers.audit(&Default::default(), &every_partition))
            .next()
            .map(|violation| violation.invariant)
    }
}

/// A transaction that has written the offsets 0 and 1, and has not ended.
fn open_transaction() -> Script {
    script().transaction(Begin).send(0).send(1)
}

/// The same transaction after a commit that timed out, and so may or may not have taken effect.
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
    // The commits of 9 and then of 5 are acknowledged. A commit of 2 is appended, but not acknowledged.
    let history = script()
        .coordinator_appends(9)
        .commit(9)
        .coordinator_appends(5)
        .commit(5)
        .coordinator_appends(2);

    assert!(!history.accepts_stored(None), "the acknowledged commit is lost");
    assert!(!history.accepts_stored(Some(9)), "an earlier commit has replaced the acknowledged one");
    assert!(history.accepts_stored(Some(5)), "this is the last acknowledged commit");
    assert!(history.accepts_stored(Some(2)), "this commit was appended later");

    // A second commit of 9 is acknowledged, although the coordinator has not appended it again.
    assert_eq!(history.commit(9).first_violation(), Some(Invariant::AcknowledgedCommitIsKept));
}

#[test]
fn transactional_offsets_are_acknowledged_by_the_commit() {
    let offsets = vec![(partition(TOPIC), 4.into())];
    let group = GroupMetadata::new("g".into());
    let send_offsets = TransactionCommand::SendOffsets { offsets, group };
    let sent = || {
        script()
            .transaction(Begin)
            .coordinator_appends(4)
            .transaction(send_offsets.clone())
    };

    // The offsets were aborted, and the commit of a later transaction does not acknowledge them.
    assert!(
        sent()
            .transaction(Abort)
            .transaction(Begin)
            .transaction(Commit)
            .accepts_stored(None)
    );
    // Once their own transaction is committed, the offsets must be stored.
    assert!(!sent().transaction(Commit).accepts_stored(None));
}

#[test]
fn open_aborted_and_unacknowledged_records_are_aborted_reads() {
    let cases = [
        ("the transaction is open", open_transaction().poll("a", TOPIC, &[0])),
        ("the transaction was aborted", open_transaction().transaction(Abort).poll("a", TOPIC, &[0])),
        ("no send was acknowledged at offset 2", open_transaction().transaction(Commit).poll("a", TOPIC, &[0, 1, 2])),
        ("the transaction is aborted after the read", timed_out_commit().poll("a", TOPIC, &[0]).transaction(Abort)),
    ];
    for (case, script) in cases {
        assert_eq!(script.first_violation(), Some(Invariant::NoAbortedReads), "{case}");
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
    assert_eq!(audit(&[0, 1]), None, "read in full");
    assert_eq!(audit(&[]), None, "not read at all");
    assert_eq!(audit(&[1]), Some(Invariant::AtomicTransactions), "read in part");
}

#[test]
fn an_input_has_exactly_one_output() {
    // The only input is at offset 0. `outputs` are the offsets of the output records that name it; see `VALUE`.
    let audit = |outputs| {
        let mut script = script();
        script.checkers.exactly_once = Some(Default::default());
        let tailed = script.poll("a", TOPIC, &[0]).poll("a", OUTPUT_TOPIC, outputs);
        tailed.poll(AUDITOR, OUTPUT_TOPIC, outputs).first_violation()
    };
    assert_eq!(audit(&[7]), None, "one output");
    assert_eq!(audit(&[]), Some(Invariant::ExactlyOnce), "no output");
    assert_eq!(audit(&[7, 8]), Some(Invariant::ExactlyOnce), "two outputs");
}
