//! Describes, in sentences, the incidents of a run that concern one item.
//!
//! An *item* is the value of a record or the key of a database row. A failure report uses its history to show, for
//! example, that `order-7` was polled and committed, and that the process then crashed before it handled the record.
//!
//! [`describe`] makes a sentence of each incident that concerns the [`Subject`], merges repeated sentences, and
//! shortens the result. An *owner* is one instance of the program, as an index into the experiment's clients. A *step*
//! is something that the program does, such as a send or a database write. `handle` and `db` are what an exercise
//! supplies for processing and storing records.

use std::ops::Range;
use std::sync::Arc;

use super::history::{Incident, IncidentLog, LoggedIncident, Record};
use super::step::{Step, StepKind};
use crate::basics::message::{Message, message};
use crate::basics::spelling::excerpt;
use crate::kafka::client::StartCause;
use crate::protocol::node::TopicPartition;

/// How many sentences describe an item. The middle of a longer history is left out, except for its faults.
const SENTENCES_MAX: usize = 14;
/// How many values one sentence lists.
const LISTED_MAX: usize = 4;

/// What a history is about.
pub(super) struct Subject<'a> {
    /// Values of records, or keys of rows.
    pub items: &'a [String],
    /// The input records that have these items as their values, or from which the program has derived the items.
    pub sources: Vec<Record>,
}

struct Sentence {
    text: Message,
    /// How many times in a row it has happened.
    count: usize,
    is_fault: bool,
}

impl Sentence {
    fn message(&self) -> Message {
        let sentence = self.text.clone();
        let count = self.count;
        if count == 1 { sentence } else { message!("history-times", sentence, count) }
    }
}

/// What came before an incident. It decides whether the incident is worth a sentence.
struct Circumstances<'a> {
    /// The history's entries before the incident.
    earlier: &'a [Arc<LoggedIncident>],
    /// Whether no earlier incident has got a sentence.
    is_first_sentence: bool,
    /// Whether the last poll of the incident's process has fetched the subject.
    holds_subject: bool,
}

/// Tells the subject's history in sentences. `name_of` gives the name of an owner's process, if the run has several.
pub(super) fn describe(
    history: &IncidentLog,
    subject: &Subject<'_>,
    name_of: &dyn Fn(usize) -> Option<String>,
) -> Vec<Message> {
    let entries = history.entries();
    let mut sentences = Vec::<Sentence>::new();
    // The owners whose last poll has fetched the subject.
    let mut holders = Vec::new();

    for (index, LoggedIncident { owner, line, incident }) in entries.iter().map(|entry| &**entry).enumerate() {
        let earlier = &entries[..index];
        let description = subject
            .describe_incident(incident, *line)
            .or_else(|| subject.near_miss(incident, *owner, earlier, history));
        if let Incident::Polled { .. } = incident {
            holders.retain(|holder| holder != owner);
            let has_fetched_subject = description.is_some();
            if has_fetched_subject {
                holders.push(*owner);
            }
        }
        let Some(description) = description else { continue };

        let circumstances =
            Circumstances { earlier, is_first_sentence: sentences.is_empty(), holds_subject: holders.contains(owner) };
        if !subject.is_relevant(incident, &circumstances) {
            continue;
        }

        // A broker's crash does not happen in a process of the program.
        let process = if matches!(incident, Incident::BrokerCrashed(_)) { None } else { name_of(*owner) };
        let text = with_origin(description, process, *line);
        match sentences.last_mut() {
            Some(last) if last.text == text => last.count += 1,
            _ => sentences.push(Sentence { text, count: 1, is_fault: incident.is_fault() }),
        }
    }

    let mut messages = shortened(&sentences);
    if history.is_full() {
        messages.push(message!("history-incomplete"));
    }
    messages
}

/// Puts the name of the process and the line before a sentence.
fn with_origin(sentence: Message, process: Option<String>, line: Option<u32>) -> Message {
    match (process, line) {
        (Some(name), Some(line)) => message!("history-process-and-line", name, line).with_detail(&sentence),
        (Some(name), None) => Message::verbatim(name).with_detail(&sentence),
        (None, Some(line)) => message!("check-line", line).with_detail(&sentence),
        (None, None) => sentence,
    }
}

/// Keeps the first and the last sentences, and the faults. Each stretch of other sentences is replaced by its length.
fn shortened(sentences: &[Sentence]) -> Vec<Message> {
    let (start, rest) = sentences.split_at(sentences.len().min(SENTENCES_MAX / 2));
    let (middle, end) = rest.split_at(rest.len().saturating_sub(SENTENCES_MAX / 2));

    let mut messages = Vec::from_iter(start.iter().map(Sentence::message));
    // Each fault forms a stretch of its own.
    for stretch in middle.chunk_by(|one, other| !one.is_fault && !other.is_fault) {
        messages.push(match stretch {
            [only] => only.message(),
            _ => message!("history-more", count = stretch.len()),
        });
    }
    messages.extend(end.iter().map(Sentence::message));
    messages
}

impl Subject<'_> {
    /// Whether an incident that has a description also helps to explain what happened to the subject.
    fn is_relevant(&self, incident: &Incident, circumstances: &Circumstances<'_>) -> bool {
        let Circumstances { earlier, is_first_sentence, holds_subject } = *circumstances;
        match incident {
            // Only a restart is of interest, and not the first start.
            Incident::Started => !earlier.is_empty(),
            // Likewise, a position of 0 matters only as a rewind.
            Incident::Positioned { offset: 0, .. } => !is_first_sentence,
            // A row matters only if it is the subject, or if the process has looked it up after polling the subject.
            Incident::FoundRow { key, .. } => holds_subject || self.items.contains(key),
            // Every later transaction also commits an offset past the subject. Show only the one that processes the
            // subject, and one that follows an aborted transaction with the subject.
            Incident::Committed { is_in_transaction: true, .. } => {
                holds_subject || self.was_in_aborted_transaction(earlier)
            }
            _ => true,
        }
    }

    /// Describes an incident. Returns `None` if it is about other values than the subject's. An injected exception, a
    /// row that is found, and an incident of a whole process or broker are always described.
    ///
    /// `line` is that of the program's call. Without one, a client has acted by itself.
    fn describe_incident(&self, incident: &Incident, line: Option<u32>) -> Option<Message> {
        Some(match incident {
            // The poll has fetched records but returned none, so it has thrown at the first of them.
            Incident::Polled { records, returned: 0 } => {
                let first = records.first()?;
                if !self.sources.iter().any(|source| records.contains(source)) {
                    return None;
                }
                message!(
                    "history-poll-threw",
                    what = excerpt(&first.value),
                    place = name_offset(&first.partition, first.offset)
                )
            }
            Incident::Polled { records, returned } => {
                let sources = records[..*returned]
                    .iter()
                    .filter(|record| self.sources.contains(record));
                message!("history-polled", what = list_values(&mut sources.map(|record| &record.value))?)
            }
            Incident::Positioned { partition, offset, cause } => {
                let place = self.position_relative_to_sources(partition, *offset)?;
                let is_seek = line.is_some();
                match *cause {
                    _ if is_seek => message!("history-seek", place),
                    Some(StartCause::NoOffset { is_latest }) => {
                        message!("history-no-offset", setting = reset_setting(is_latest), place)
                    }
                    Some(StartCause::OutOfRange { is_latest }) => {
                        message!("history-out-of-range", setting = reset_setting(is_latest), place)
                    }
                    _ => message!("history-position", place),
                }
            }
            Incident::Committed { partition, from, to, is_in_transaction } => {
                let place = self.commit_relative_to_sources(partition, *from, *to)?;
                if *is_in_transaction {
                    message!("history-send-offsets", place)
                } else if line.is_some() {
                    message!("history-commit", place)
                } else {
                    message!("history-auto-commit", place)
                }
            }
            Incident::Step(step) => self.describe_step(step)?,
            Incident::Threw(step) => {
                let call = if matches!(step.kind, StepKind::Handle { .. }) { "handle" } else { "db" };
                message!("history-threw", call, what = list_values(&mut step.items.iter())?)
            }
            Incident::Failed(Step { kind, items, .. }, class) => {
                let what = self.list_items_in(items)?;
                let class = class.rsplit('.').next()?;
                match kind {
                    StepKind::Send => message!("history-send-failed", what, class),
                    StepKind::EndTransaction { .. } => message!("history-transaction-failed", class),
                    _ => message!("history-commit-failed", class),
                }
            }
            // A negative offset: the producer has reported success without knowing an offset.
            Incident::Acknowledged { values, offset: ..0, .. } => {
                message!("history-reported", what = self.list_items_in(values)?)
            }
            Incident::Acknowledged { values, partition, offset } => {
                message!(
                    "history-acknowledged",
                    what = self.list_items_in(values)?,
                    place = name_offset(partition, *offset)
                )
            }
            Incident::FoundRow { table, key } => message!("history-found", key = excerpt(key), table = excerpt(table)),
            Incident::RolledBack(items) if self.list_items_in(items).is_none() => return None,
            Incident::RolledBack(_) => message!("history-rolled-back"),
            Incident::Uncaught { thread, class } => message!("history-uncaught", thread = excerpt(thread), class),
            Incident::Started => message!("history-started"),
            Incident::Exited(code) => message!("runner-java-exit", code),
            Incident::Crashed => message!("history-crashed"),
            Incident::Interrupted => message!("history-interrupted"),
            Incident::Paused => message!("history-paused"),
            Incident::Resumed => message!("history-resumed"),
            Incident::BrokerCrashed(node) => message!("history-broker-crashed", node),
        })
    }

    fn describe_step(&self, Step { kind, items, .. }: &Step) -> Option<Message> {
        let what = self.list_items_in(items)?;
        Some(match kind {
            StepKind::Handle { .. } => message!("history-handled", what),
            StepKind::Write { table, value: None } => message!("history-deleted", what, table = excerpt(table)),
            StepKind::Write { table, value: Some(value) } => {
                message!("history-wrote", what, value = excerpt(value), table = excerpt(table))
            }
            StepKind::CommitDatabase => message!("history-commit-database"),
            StepKind::Send => message!("history-send", what),
            StepKind::Produce { .. } => message!("history-produce", what),
            StepKind::EndTransaction { commits: true } => message!("history-commit-transaction"),
            StepKind::EndTransaction { commits: false } => message!("history-abort-transaction"),
            StepKind::CommitOffsets | StepKind::SendOffsets | StepKind::Fail => return None,
        })
    }

    /// Describes a step that narrowly misses the subject, right after the process has dealt with it: a commit that
    /// stops one offset short, or a send of other bytes after `poll` has thrown.
    fn near_miss(
        &self,
        incident: &Incident,
        owner: usize,
        earlier: &[Arc<LoggedIncident>],
        history: &IncidentLog,
    ) -> Option<Message> {
        let mut latest_first = earlier
            .iter()
            .rev()
            .filter(|entry| entry.owner == owner)
            .map(|entry| &entry.incident);

        match incident {
            // For example, the program has handled offset 7 and commits 7 instead of 8.
            Incident::Committed { partition, to, is_in_transaction: false, .. } => {
                let what = self.list_sources_in(partition, *to..to.saturating_add(1))?;
                let is_work =
                    |incident: &&Incident| matches!(incident, Incident::Step(step) if !step.kind.commits_offsets());
                let last_work = latest_first.find(is_work)?;
                let was_on_subject = self.describe_incident(last_work, None).is_some();
                was_on_subject.then(|| message!("history-commit-short", place = name_offset(partition, *to), what))
            }
            // For example, the program has sent the output of offset 7, and adds 7 instead of 8 to that transaction.
            Incident::Committed { partition, to, is_in_transaction: true, .. } => {
                let what = self.list_sources_in(partition, *to..to.saturating_add(1))?;
                let mut in_transaction = latest_first.take_while(|incident| !incident.ends_transaction());
                let has_output = in_transaction.any(|incident| self.is_sent_in(incident, history));
                has_output.then(|| message!("history-send-offsets-short", place = name_offset(partition, *to), what))
            }
            // For example, `poll` could not deserialize the subject, and the program sends something else in its place.
            Incident::Step(Step { kind: StepKind::Send, .. }) => {
                let poll = latest_first.find(|incident| matches!(incident, Incident::Polled { .. }))?;
                let Incident::Polled { records, returned: 0 } = poll else { return None };
                let unreadable = records.first().filter(|record| self.sources.contains(record))?;
                Some(message!("history-send-other", what = excerpt(&unreadable.value)))
            }
            _ => None,
        }
    }

    /// Whether an incident is the send of a value that the program has derived from the subject's records alone.
    fn is_sent_in(&self, incident: &Incident, history: &IncidentLog) -> bool {
        let Incident::Step(Step { kind: StepKind::Send, items, .. }) = incident else { return false };
        items.iter().any(|item| {
            let sources = history.sources_of(item);
            !sources.is_empty() && sources.iter().all(|source| self.sources.contains(source))
        })
    }

    /// Whether the last transaction that has ended among these entries had the subject, and was aborted.
    fn was_in_aborted_transaction(&self, entries: &[Arc<LoggedIncident>]) -> bool {
        for entry in entries.iter().rev() {
            if let Incident::Step(Step { kind: StepKind::EndTransaction { commits }, items, .. }) = &entry.incident {
                return !commits && self.list_items_in(items).is_some();
            }
        }
        false
    }

    /// Names a position, and says whether it is past the subject's records. Returns `None` if the partition has none.
    fn position_relative_to_sources(&self, partition: &TopicPartition, offset: i64) -> Option<Message> {
        let place = name_offset(partition, offset);
        if let Some(what) = self.list_sources_in(partition, 0..offset) {
            return Some(message!("history-past", place, what));
        }

        let what = self.list_sources_in(partition, 0..i64::MAX)?;
        Some(message!("history-not-past", place, what))
    }

    /// Names a committed offset, and the subject's records that the commit has moved across, forward or back. Returns
    /// `None` if there are none.
    fn commit_relative_to_sources(&self, partition: &TopicPartition, from: i64, to: i64) -> Option<Message> {
        let place = name_offset(partition, to);
        let what = self.list_sources_in(partition, from.min(to)..from.max(to))?;
        Some(if from < to { message!("history-past", place, what) } else { message!("history-back", place, what) })
    }

    /// Lists those of `values` that belong to the subject. Returns `None` if none does.
    fn list_items_in(&self, values: &[String]) -> Option<Message> {
        let is_subject =
            |value: &&String| self.items.contains(value) || self.sources.iter().any(|source| source.value == **value);
        list_values(&mut values.iter().filter(is_subject))
    }

    /// Lists the subject's records that lie in this range of offsets. Returns `None` if none does.
    fn list_sources_in(&self, partition: &TopicPartition, offsets: Range<i64>) -> Option<Message> {
        let within = self
            .sources
            .iter()
            .filter(|source| source.partition == *partition && offsets.contains(&source.offset));
        list_values(&mut within.map(|record| &record.value))
    }
}

/// The setting that has reset a position. Only `latest` is spelt out, because a program need not name the default.
fn reset_setting(is_latest: bool) -> &'static str {
    if is_latest { "auto.offset.reset=latest" } else { "auto.offset.reset" }
}

/// Names an offset of a partition.
fn name_offset(partition: &TopicPartition, offset: i64) -> Message {
    message!("history-offset", offset, topic = partition.topic, partition = partition.partition)
}

/// Lists the first few distinct values. Returns `None` if there is no value.
fn list_values(values: &mut dyn Iterator<Item = &String>) -> Option<Message> {
    let mut names = Vec::new();
    for name in values.map(|value| Message::verbatim(excerpt(value))) {
        if names.contains(&name) {
            continue;
        }
        if names.len() == LISTED_MAX {
            names.push(Message::verbatim("…"));
            break;
        }
        names.push(name);
    }
    (!names.is_empty()).then(|| Message::list(names))
}
