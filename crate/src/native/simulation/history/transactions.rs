//! Compares what read_committed consumers read with how producers ended their transactions: aborted reads, lost writes
//! and torn transactions.
//!
//! A producer commits only after all of its sends are acknowledged, so a committed record is identified by its offset.
//!
//! Aborted reads are found at each poll. The other two are found at the end, from the markers in the leaders' logs. A
//! generated run also has an *auditor*: a read_committed consumer that starts once every transaction has ended.

use bytes::Bytes;

use super::{AUDITOR, AbortedOffsets, Call, Check, Client, Scope, violation};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::protocol::node::{
    Command, ConsumerRecord, Invariant, ProducerRecord, Reply, TopicPartition, TransactionCommand,
};

type Position = (TopicPartition, i64);

/// A transaction's state as its producer knows it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Open,
    /// The commit has not returned, or has failed. Either outcome is correct.
    Committing,
    Committed,
    Aborted,
}

/// How far a producer's call has got.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    Started,
    Done,
}

struct Transaction {
    producer: String,
    state: State,
    acknowledged: Vec<Position>,
    /// One of its records that a read_committed consumer has returned.
    read: Option<Position>,
}

impl Transaction {
    /// Fails if one of the records was read although the transaction is open or aborted.
    fn check_read(&self) -> Check {
        let Some((partition, offset)) = &self.read else { return Ok(()) };
        let state = match self.state {
            State::Open => "had not committed",
            State::Aborted => "aborted",
            State::Committing | State::Committed => return Ok(()),
        };
        let description = format!("aborted read: offset {offset} is from a transaction that {} {state}", self.producer);
        violation(Invariant::NoAbortedReads, partition, description)
    }
}

/// All transactions of a run. The maps refer to a transaction by its index in `all`.
#[derive(Default)]
pub(super) struct Transactions {
    all: Vec<Transaction>,
    /// The latest transaction of each producer.
    by_producer: BTreeMap<String, usize>,
    /// The transaction of each unacknowledged send, by the event in which the send started.
    by_send: BTreeMap<u64, usize>,
    /// The transaction of each acknowledged record.
    by_position: BTreeMap<Position, usize>,
    /// For each topic and record value, whether every send of it was part of a transaction. A record that was never
    /// acknowledged has no known offset, so it can only be recognized by its value.
    is_transactional: BTreeMap<(String, Option<Bytes>), bool>,
    /// The offsets that the auditor has read, for each partition that it was assigned.
    audited: BTreeMap<TopicPartition, BTreeSet<i64>>,
}

impl Transactions {
    pub(crate) fn on_call(&mut self, call: Call<'_>, scope: Scope<'_>) -> Check {
        let client = call.client;
        match (call.command, call.reply) {
            (Command::Transaction(command), None) => self.transition(client, command, Phase::Started)?,
            (Command::Transaction(command), Some(Reply::Done)) => self.transition(client, command, Phase::Done)?,
            (Command::Assign { partitions }, None) if client.name == AUDITOR => {
                for partition in partitions {
                    self.audited.insert(partition.clone(), BTreeSet::new());
                }
            }
            (Command::Send(record), None) => self.on_send(client, call.started, record),
            (_, Some(Reply::Acked(metadata))) => {
                if let Some(index) = self.by_send.remove(&call.started) {
                    let position = (metadata.partition.clone(), metadata.offset);
                    self.by_position.insert(position.clone(), index);
                    self.all[index].acknowledged.push(position);
                }
            }
            (_, Some(Reply::Polled { records, .. })) if client.is_read_committed => {
                for record in records.iter().filter(|record| scope(&record.partition)) {
                    self.on_read(client, record)?;
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// The partitions to which transactions have written.
    pub(crate) fn partitions(&self) -> BTreeSet<&TopicPartition> {
        self.by_position.keys().map(|(partition, _)| partition).collect()
    }

    /// Checks that all of a transaction can be read if it was committed, or if anyone read a part of it.
    pub(crate) fn audit(&self, aborted: &AbortedOffsets<'_>, scope: Scope<'_>) -> Check {
        let is_missing = |partition: &TopicPartition, offset: i64| {
            let is_aborted = aborted
                .get(partition)
                .is_some_and(|offsets| offsets.contains(&offset));
            is_aborted || self.has_auditor_missed(partition, offset)
        };

        for Transaction { producer, state, acknowledged, read } in &self.all {
            let missing = acknowledged
                .iter()
                .find(|(partition, offset)| scope(partition) && is_missing(partition, *offset));
            let Some((partition, offset)) = missing else { continue };

            if let Some((TopicPartition { topic, partition: index }, visible)) = read {
                let description = format!(
                    "torn transaction of {producer}: offset {offset} is missing, but offset {visible} of \
                     {topic}-{index} was read"
                );
                return violation(Invariant::AtomicTransactions, partition, description);
            }
            if *state == State::Committed {
                let description = format!("lost write: {producer} committed offset {offset}, which cannot be read");
                return violation(Invariant::AcknowledgedIsKept, partition, description);
            }
        }
        Ok(())
    }

    /// Whether the auditor was to read this partition, and has not seen this offset.
    fn has_auditor_missed(&self, partition: &TopicPartition, offset: i64) -> bool {
        self.audited
            .get(partition)
            .is_some_and(|offsets| !offsets.contains(&offset))
    }

    /// Attributes a send to its producer's latest transaction. A producer that has never begun one is not
    /// transactional.
    fn on_send(&mut self, client: &Client, started: u64, record: &ProducerRecord) {
        let key = (record.topic.clone(), record.value.clone());
        let is_transactional = self.is_transactional.entry(key).or_insert(true);
        if let Some(index) = self.by_producer.get(&client.name) {
            self.by_send.insert(started, *index);
        } else {
            *is_transactional = false;
        }
    }

    /// Begins a transaction, or advances the producer's latest one. Fails if it is aborted after it was read.
    fn transition(&mut self, client: &Client, command: &TransactionCommand, phase: Phase) -> Check {
        if phase == Phase::Done && *command == TransactionCommand::Begin {
            let producer = client.name.clone();
            self.by_producer.insert(producer.clone(), self.all.len());
            self.all
                .push(Transaction { producer, state: State::Open, acknowledged: Vec::new(), read: None });
        }

        let Some(transaction) = self.by_producer.get(&client.name).map(|index| &mut self.all[*index]) else {
            return Ok(());
        };
        transaction.state = match (transaction.state, command, phase) {
            (State::Open, TransactionCommand::Commit, Phase::Started) => State::Committing,
            (State::Committing, TransactionCommand::Commit, Phase::Done) => State::Committed,
            (State::Open | State::Committing, TransactionCommand::Abort, Phase::Done) => State::Aborted,
            _ => return Ok(()),
        };
        transaction.check_read()
    }

    /// Takes a record that a read_committed consumer has polled.
    fn on_read(&mut self, client: &Client, record: &ConsumerRecord) -> Check {
        let position = (record.partition.clone(), record.offset);
        if client.name == AUDITOR {
            self.audited
                .entry(record.partition.clone())
                .or_default()
                .insert(record.offset);
        }

        if let Some(transaction) = self.by_position.get(&position).map(|index| &mut self.all[*index]) {
            transaction.read = Some(position);
            return transaction.check_read();
        }

        // No acknowledged send of a transaction has this offset. If only transactions sent this value, the record comes
        // from a send that no committed transaction includes.
        let key = (record.partition.topic.clone(), record.value.clone());
        if self.is_transactional.get(&key) == Some(&true) {
            let description = format!("aborted read: offset {} is a failed, pending or duplicated send", record.offset);
            return violation(Invariant::NoAbortedReads, &record.partition, description);
        }
        Ok(())
    }
}
