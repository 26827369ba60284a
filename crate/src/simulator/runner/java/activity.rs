//! What a Java program has done with its clients since its last start, and the sentences that tell the reader.
//!
//! A call is remembered as [`Pending`] until its reply arrives, or the program exits. It is then counted in a
//! [`Tally`], of which there is one for each outcome and subject. For example, all records that were sent to `orders`
//! have one tally, and all failed calls of `commitTransaction` another. Each tally becomes one sentence.
//!
//! The sends of a transaction are counted apart, and move to the final tallies when it is committed or aborted.

use std::collections::VecDeque;

use bytes::Bytes;
use serde::Serialize;

use super::first_rebalance::FirstRebalance;
use crate::basics::message::{Message, message};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{AdminCommand, CallId, Command, Exception, Instant, Reply, TransactionCommand};
use crate::protocol::record::payload::display_text;

/// How many of the values or names of one sentence are quoted.
const EXAMPLES_MAX: usize = 3;
/// The most tallies or exceptions that are kept. Further ones are left out.
const TALLIES_MAX: usize = 20;

#[derive(Debug, Clone, Default)]
pub(crate) struct Activity {
    /// How many sends have succeeded.
    pub sent: u64,
    /// How many times the program has called `send`, whatever the result.
    pub sends: u64,
    /// How many records its polls have returned. `None` before the first poll.
    pub received: Option<u64>,
    /// Whether more than one poll has returned.
    has_polled_again: bool,
    /// How many bytes it has written to standard output.
    pub printed_bytes: usize,
    /// The deserializers of each consumer, with the client's index.
    pub consumers: Vec<(usize, Deserializers)>,
    /// The first rebalance of each consumer, by the client's index.
    pub(super) first_rebalances: BTreeMap<usize, FirstRebalance>,
    pub(super) has_ignored_security: bool,
    /// A port of the program's `bootstrap.servers` that the cluster does not have.
    pub(super) replaced_port: Option<u16>,
    /// Whether the program has read the clock, and has printed something.
    pub(super) may_print_times: bool,
    /// The first thread besides `main` that an exception has ended, and the exception's class.
    pub(super) lost_thread: Option<(String, String)>,
    /// The first line of each exception that the program has printed with its stack trace, or that an executor's task
    /// has thrown into its `Future`.
    pub exceptions: Vec<String>,
    /// The topics of the records of each consumer's last poll, in their order, each with its number of records.
    last_polls: BTreeMap<usize, Vec<(String, usize)>>,
    /// The calls that have no result yet, sorted by id.
    pending: VecDeque<(CallId, Pending)>,
    /// The records and calls whose outcome is final, except for those in `failed_sends` and `unsent`.
    finished: Tallies,
    failed_sends: Tallies,
    /// The sends of each transaction that is neither committed nor aborted, by the client's index.
    open_transactions: BTreeMap<usize, Tallies>,
    has_exited: bool,
    /// The sends that had no result when it exited.
    unsent: Tallies,
}

/// The class names of a consumer's deserializers.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct Deserializers {
    pub key: String,
    pub value: String,
}

/// A call that has no result yet.
#[derive(Debug, Clone)]
pub(super) enum Pending {
    Send {
        topic: String,
        value: Option<Bytes>,
    },
    /// The part of a send that waits for metadata.
    Prepare {
        topic: String,
    },
    BeginTransaction,
    EndTransaction {
        method: &'static str,
        /// The outcome of the transaction's sends if the call succeeds.
        sends: Outcome,
    },
    /// Any other call that is reported, with the topic that it is about.
    Other {
        method: &'static str,
        topic: Option<String>,
    },
}

impl Pending {
    /// What to remember of `command` until its result arrives. `None` for a call that is not reported.
    pub(crate) fn of(command: &Command) -> Option<Pending> {
        let other = |method, topic: Option<&String>| Pending::Other { method, topic: topic.cloned() };
        Some(match command {
            Command::Send(record) => Pending::Send { topic: record.topic.clone(), value: record.value.clone() },
            Command::PrepareSend { topic, .. } => Pending::Prepare { topic: topic.clone() },
            Command::WithTimeout { command, .. } => Pending::of(command)?,
            Command::Transaction(TransactionCommand::Begin) => Pending::BeginTransaction,
            Command::Transaction(TransactionCommand::Init) => other("initTransactions", None),
            Command::Transaction(TransactionCommand::Commit) => {
                Pending::EndTransaction { method: "commitTransaction", sends: Outcome::Sent }
            }
            Command::Transaction(TransactionCommand::Abort) => {
                Pending::EndTransaction { method: "abortTransaction", sends: Outcome::Aborted }
            }
            Command::Admin(admin) => match admin {
                AdminCommand::CreateTopics { validate_only: true, .. }
                | AdminCommand::CreatePartitions { validate_only: true, .. }
                | AdminCommand::AlterConfigs { validate_only: true, .. } => other("validateOnly", None),
                AdminCommand::CreateTopics { topics, .. } => {
                    other(admin.name(), topics.first().map(|topic| &topic.name))
                }
                AdminCommand::CreatePartitions { topic, .. } => other(admin.name(), Some(topic)),
                AdminCommand::DeleteTopics { topics } => other(admin.name(), topics.first()),
                _ => other(admin.name(), None),
            },
            _ => return None,
        })
    }
}

impl Activity {
    /// Records that the program has made a call. `pending` is `None` for a call that is not reported.
    pub(super) fn called(&mut self, call: CallId, pending: Option<Pending>) {
        let Some(pending) = pending else { return };
        if matches!(pending, Pending::Send { .. }) {
            self.sends += 1;
        }
        self.pending.push_back((call, pending));
    }

    pub(super) fn note_exception(&mut self, description: &str) {
        let line = description.lines().next().unwrap_or_default().to_owned();
        if self.exceptions.len() < TALLIES_MAX && !self.exceptions.contains(&line) {
            self.exceptions.push(line);
        }
    }

    /// Counts the records of a poll, or the result of a pending call.
    pub(super) fn replied(&mut self, client: usize, call: CallId, reply: &Reply, now: Instant) {
        if let Some(rebalance) = self.first_rebalances.get_mut(&client) {
            rebalance.replied(reply, now);
        }

        let failure = match reply {
            Reply::Polled { .. } | Reply::Acquired { .. } => {
                let records = reply.delivered_records();
                self.has_polled_again = self.received.is_some();
                *self.received.get_or_insert(0) += records.len() as u64;
                for record in records {
                    self.finished
                        .add_record(Outcome::Received, &record.partition.topic, &record.value);
                }
                let runs = records.chunk_by(|first, second| first.partition.topic == second.partition.topic);
                let topics = runs.map(|run| (run[0].partition.topic.clone(), run.len()));
                self.last_polls.insert(client, topics.collect());
                return;
            }
            // These replies to a send come before its result.
            Reply::Returned | Reply::InBatch { .. } => return,
            Reply::Failed(exception) | Reply::Threw(exception) => Some(exception),
            Reply::PartitionErrors(errors) => errors.first().map(|(_, exception)| exception),
            _ => None,
        };

        let Ok(index) = self.pending.binary_search_by_key(&call, |(call, _)| *call) else { return };
        let Some((_, pending)) = self.pending.remove(index) else { return };
        match failure {
            None => self.count_success(client, pending),
            Some(exception) => self.count_failure(pending, exception),
        }
    }

    /// Takes back the records of a consumer's last poll, except for the first `returned`.
    pub(super) fn take_back(&mut self, client: usize, mut returned: usize) {
        for (topic, count) in self.last_polls.remove(&client).unwrap_or_default() {
            let unreturned = count.saturating_sub(returned);
            returned = returned.saturating_sub(count);
            self.received = self.received.map(|received| received - unreturned as u64);
            self.finished.remove_last(Outcome::Received, &topic, unreturned);
        }
    }

    fn count_success(&mut self, client: usize, call: Pending) {
        match call {
            Pending::Send { topic, value } => {
                self.sent += 1;
                match self.open_transactions.get_mut(&client) {
                    Some(open) => open.add_record(Outcome::Uncommitted, &topic, &value),
                    None => self.finished.add_record(Outcome::Sent, &topic, &value),
                }
            }
            Pending::Prepare { .. } => {}
            Pending::BeginTransaction => {
                self.open_transactions.insert(client, Tallies::default());
            }
            Pending::EndTransaction { method, sends: outcome } => {
                let sends = self.open_transactions.remove(&client).unwrap_or_default();
                self.finished.add_all(outcome, sends);
                self.finished.add(Outcome::Succeeded, method, &|| None);
            }
            Pending::Other { method, topic } => self.finished.add(Outcome::Succeeded, method, &|| topic.clone()),
        }
    }

    fn count_failure(&mut self, call: Pending, exception: &Exception) {
        let example = || Some(exception.to_string());
        match call {
            Pending::Send { topic, .. } | Pending::Prepare { topic } => {
                self.failed_sends.add(Outcome::SendFailed, &topic, &example);
            }
            Pending::BeginTransaction => {}
            Pending::Other { method, .. } | Pending::EndTransaction { method, .. } => {
                self.finished.add(Outcome::Failed, method, &example);
            }
        }
    }

    /// Counts the calls that are still pending when the program exits.
    pub(super) fn exited(&mut self, now: Instant) {
        for rebalance in self.first_rebalances.values_mut() {
            rebalance.stopped(now);
        }

        self.has_exited = true;
        for (_, pending) in std::mem::take(&mut self.pending) {
            match pending {
                Pending::Send { topic, value } => self.unsent.add_record(Outcome::Unsent, &topic, &value),
                Pending::Other { method, topic } => self.finished.add(Outcome::Abandoned, method, &|| topic.clone()),
                Pending::EndTransaction { method, .. } => self.finished.add(Outcome::Abandoned, method, &|| None),
                Pending::Prepare { .. } | Pending::BeginTransaction => {}
            }
        }
    }

    /// The sentences that say what a program has done, once it has ended.
    pub(crate) fn summary(&self) -> Vec<Message> {
        let mut lines = self.finished.sentences();
        lines.extend(self.open_transactions.values().flat_map(Tallies::sentences));

        let has_consumer = !self.consumers.is_empty();
        let has_no_sends_to_report = self.unsent.is_empty() && self.failed_sends.is_empty();
        match self.received {
            None if has_consumer => lines.push(message!("activity-no-poll")),
            Some(0) if has_consumer && self.has_polled_again => lines.push(message!("activity-empty-polls")),
            Some(0) if has_consumer => lines.push(message!("activity-empty-poll")),
            _ if lines.is_empty() && has_no_sends_to_report && self.sends == 0 => lines.push(message!("activity-none")),
            _ => {}
        }

        lines
    }

    /// What has gone wrong, whatever the program has printed.
    pub(crate) fn problems(&self) -> Vec<Message> {
        let mut lines = self.unsent.sentences();
        if !lines.is_empty() {
            lines.push(message!("activity-unsent-advice"));
        }

        lines.extend(self.failed_sends.sentences());
        if self.has_exited && !self.open_transactions.is_empty() {
            lines.push(message!("activity-open-transaction"));
        }
        if let Some((thread, class)) = &self.lost_thread {
            lines.push(message!("activity-uncaught", thread, class));
        }
        lines
    }

    /// Whether the program's result would differ with Kafka's default `group.initial.rebalance.delay.ms`.
    pub(crate) fn relies_on_early_assignment(&self) -> bool {
        self.first_rebalances.values().any(|rebalance| rebalance.is_relied_on)
    }

    /// The sentences that say where the simulator differs from a real cluster for this program.
    pub(crate) fn notices(&self) -> Vec<Message> {
        let mut lines = Vec::new();
        if self.has_ignored_security {
            lines.push(message!("activity-security-ignored"));
        }
        if let Some(port) = self.replaced_port {
            lines.push(message!("activity-address-replaced", port = port.to_string()));
        }
        if self.may_print_times && self.sent > 0 {
            lines.push(message!("activity-times-modelled"));
        }
        if self.relies_on_early_assignment() {
            lines.push(message!("activity-rebalance-delay"));
        }
        lines
    }

    /// An estimate of what a clone allocates.
    pub(super) fn clone_bytes(&self) -> usize {
        self.pending.len() * size_of::<(CallId, Pending)>()
    }
}

/// What has happened to a record, or to a call of a method.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Outcome {
    Sent,
    Aborted,
    Uncommitted,
    SendFailed,
    /// A send had no result when the program exited.
    Unsent,
    Received,
    /// A call has returned normally.
    Succeeded,
    /// A call has thrown.
    Failed,
    /// A call had no result when the program exited.
    Abandoned,
}

/// The count of the records or calls that have one outcome and one subject. It becomes one sentence.
#[derive(Debug, Clone)]
struct Tally {
    outcome: Outcome,
    /// The topic if records are counted, or the method's name if calls are.
    subject: String,
    count: usize,
    /// The first records' values, or distinct names or errors, to quote. It keeps one more than is quoted, to show that
    /// there are others.
    examples: Vec<String>,
}

/// A list of tallies, in the order of their first occurrence.
#[derive(Debug, Clone, Default)]
struct Tallies(Vec<Tally>);

impl Tallies {
    fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn add_record(&mut self, outcome: Outcome, topic: &str, value: &Option<Bytes>) {
        self.add(outcome, topic, &|| Some(value.as_deref().map_or_else(|| "null".to_owned(), display_text)));
    }

    /// Counts one record or call. `example` is called only if the tally has room for another example.
    fn add(&mut self, outcome: Outcome, subject: &str, example: &dyn Fn() -> Option<String>) {
        if let Some(tally) = self.entry(outcome, subject) {
            tally.count += 1;
            tally.add_example(example);
        }
    }

    /// Takes the last `count` records out of their tally.
    fn remove_last(&mut self, outcome: Outcome, subject: &str, count: usize) {
        if let Some(tally) = self.entry(outcome, subject) {
            tally.count = tally.count.saturating_sub(count);
            tally.examples.truncate(tally.count);
        }
        self.0.retain(|tally| tally.count > 0);
    }

    /// Adds the counts and examples of `others` under `outcome`, whatever outcome they had.
    fn add_all(&mut self, outcome: Outcome, others: Tallies) {
        for other in others.0 {
            let Some(tally) = self.entry(outcome, &other.subject) else { continue };
            tally.count += other.count;
            for example in &other.examples {
                tally.add_example(&|| Some(example.clone()));
            }
        }
    }

    /// Finds or adds the tally for an outcome and a subject. `None` if there is no room for another.
    fn entry(&mut self, outcome: Outcome, subject: &str) -> Option<&mut Tally> {
        let is_wanted = |tally: &Tally| tally.outcome == outcome && tally.subject == subject;
        if let Some(index) = self.0.iter().position(is_wanted) {
            return self.0.get_mut(index);
        }
        if self.0.len() >= TALLIES_MAX {
            return None;
        }

        self.0
            .push(Tally { outcome, subject: subject.to_owned(), count: 0, examples: Vec::new() });
        self.0.last_mut()
    }

    fn sentences(&self) -> Vec<Message> {
        self.0.iter().map(Tally::sentence).collect()
    }
}

impl Tally {
    fn add_example(&mut self, example: &dyn Fn() -> Option<String>) {
        use Outcome::{Aborted, Received, Sent, Uncommitted, Unsent};
        let quotes_values = matches!(self.outcome, Sent | Aborted | Uncommitted | Unsent | Received);
        if self.examples.len() <= EXAMPLES_MAX
            && let Some(example) = example()
            && (quotes_values || !self.examples.contains(&example))
        {
            self.examples.push(example);
        }
    }

    fn sentence(&self) -> Message {
        let Tally { outcome, subject, count, examples } = self;
        let records = message!("activity-records", count);
        let sentence = match outcome {
            Outcome::Sent => message!("activity-sent", records, subject),
            Outcome::Aborted => message!("activity-aborted", records, subject),
            Outcome::Uncommitted => message!("activity-uncommitted", records, subject),
            Outcome::SendFailed => message!("activity-send-failed", records, subject),
            Outcome::Unsent => message!("activity-unsent", records, subject),
            Outcome::Received => message!("activity-received", records, subject),
            Outcome::Succeeded => message!("activity-succeeded", subject),
            Outcome::Failed => message!("activity-failed", subject),
            Outcome::Abandoned => message!("activity-abandoned", subject),
        };

        let quote = |(index, text)| {
            Message::verbatim(if index < EXAMPLES_MAX { format!("`{text}`") } else { "…".to_owned() })
        };
        let quoted = Message::list(examples.iter().enumerate().map(quote).collect());
        if examples.is_empty() { sentence } else { sentence.with_detail(&quoted) }
    }
}
