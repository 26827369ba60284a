//! Tells what happened to the record or the database row that has failed a requirement. For example: `order-7` was
//! polled, its offset was committed, and the process then crashed before it had processed the record.
//!
//! The history follows the [`TrackedItems`]. Their `items` are the values or database keys at fault, such as a
//! duplicated `invoice-7`. Their `sources` are the input records that those come from, such as `order-7` at offset 6. A
//! *tracked record* is one of these sources.
//!
//! [`describe_history`] goes through the incidents of the run, such as polls, commits and crashes, and makes a sentence
//! of each one that concerns an item or a source. It then merges repeated sentences, and shortens the result.

use std::sync::Arc;

use super::incident_text::{TrackedItems, name_offset};
use super::incidents::{Incident, IncidentLog, LoggedIncident, Record};
use super::step::{InstanceId, Step, StepKind};
use crate::basics::message::{Message, message};
use crate::basics::spelling::excerpt;

/// How many sentences a history has. The middle of a longer one is left out, except for its faults.
const SENTENCES_MAX: usize = 14;

struct Sentence {
    text: Message,
    /// How many times in a row the incident has happened.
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

/// `name_of` gives the name of an instance of the program, if the run has several.
pub(super) fn describe_history(
    log: &IncidentLog,
    tracked: &TrackedItems<'_>,
    name_of: &dyn Fn(InstanceId) -> Option<String>,
) -> Vec<Message> {
    let mut sentences = Vec::<Sentence>::new();
    // These instances have fetched a tracked record in their last poll.
    let mut instances_with_record = Vec::new();

    for (index, entry) in log.entries().iter().enumerate() {
        let LoggedIncident { instance, line, incident } = &**entry;
        if let Some(polled) = polled_records(incident) {
            instances_with_record.retain(|other| other != instance);
            if tracked.has_source_in(polled) {
                instances_with_record.push(*instance);
            }
        }

        let context = IncidentContext {
            tracked,
            log,
            earlier: &log.entries()[..index],
            instance: *instance,
            has_just_polled_record: instances_with_record.contains(instance),
            is_first_sentence: sentences.is_empty(),
        };
        let Some(description) = context.describe(incident) else { continue };

        // A broker's crash does not happen in a process of the program.
        let process = if matches!(incident, Incident::BrokerCrashed(_)) { None } else { name_of(*instance) };
        let text = with_origin(description, process, *line);
        match sentences.last_mut() {
            Some(last) if last.text == text => last.count += 1,
            _ => sentences.push(Sentence { text, count: 1, is_fault: incident.is_fault() }),
        }
    }

    let mut messages = shortened(&sentences);
    if log.is_full() {
        messages.push(message!("history-incomplete"));
    }
    messages
}

/// The records that a poll has returned, or `None` if the incident is no poll.
///
/// A poll that throws because it cannot deserialize a record returns nothing. All the records that it has fetched count
/// instead, because the program's next steps are its reaction to them.
fn polled_records(incident: &Incident) -> Option<&[Record]> {
    let Incident::Polled { records, returned } = incident else { return None };
    let has_thrown = incident.unreadable_record().is_some();
    Some(if has_thrown { records } else { &records[..*returned] })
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

/// What came before one incident, which decides whether that incident gets a sentence.
struct IncidentContext<'a> {
    tracked: &'a TrackedItems<'a>,
    log: &'a IncidentLog,
    /// The log's entries before the incident.
    earlier: &'a [Arc<LoggedIncident>],
    /// The instance of the program that has had the incident.
    instance: InstanceId,
    /// Whether that instance's last poll has fetched a tracked record.
    has_just_polled_record: bool,
    /// Whether no earlier incident has got a sentence.
    is_first_sentence: bool,
}

impl IncidentContext<'_> {
    fn describe(&self, incident: &Incident) -> Option<Message> {
        if self.is_noise(incident) {
            return None;
        }

        // An incident that does not touch the tracked record can still be the mistake, if it should have touched it.
        self.tracked
            .describe_incident(incident)
            .or_else(|| self.describe_off_by_one_commit(incident))
            .or_else(|| self.describe_substitute_send(incident))
    }

    /// Whether an incident would explain nothing, even if it concerns the tracked record.
    fn is_noise(&self, incident: &Incident) -> bool {
        match incident {
            // Only a restart is of interest, and not the first start.
            Incident::Started => self.earlier.is_empty(),
            // Likewise, a position of 0 matters only as a rewind.
            Incident::Positioned { offset: 0, .. } => self.is_first_sentence,
            // A row matters only if the process has looked it up after polling the record, or if its key is an item.
            Incident::FoundRow { key, .. } => !self.has_just_polled_record && !self.tracked.items.contains(key),
            Incident::Committed { is_in_transaction: true, .. } => !self.is_relevant_transaction(),
            _ => false,
        }
    }

    /// Whether the current transaction's offset commit deserves a sentence. Most do not, because every later
    /// transaction also commits an offset past the tracked record.
    fn is_relevant_transaction(&self) -> bool {
        // A transaction processes the records of the last poll.
        let processes_record = self.has_just_polled_record;
        processes_record || self.follows_aborted_transaction_with_record()
    }

    /// Whether the last transaction was aborted, and had sent a tracked item or the value of a tracked record.
    fn follows_aborted_transaction_with_record(&self) -> bool {
        for entry in self.earlier.iter().rev() {
            if let Incident::Step(Step { kind: StepKind::EndTransaction { commits }, items, .. }) = &entry.incident {
                return !commits && self.tracked.is_among(items);
            }
        }
        false
    }

    /// The earlier incidents of the same instance, the latest first.
    fn own_earlier_incidents(&self) -> impl Iterator<Item = &Incident> {
        let own = self.earlier.iter().filter(|entry| entry.instance == self.instance);
        own.rev().map(|entry| &entry.incident)
    }

    /// Describes a commit that stops one offset short: the program has processed offset 7, and commits 7 instead of 8.
    fn describe_off_by_one_commit(&self, incident: &Incident) -> Option<Message> {
        let Incident::Committed { partition, to, is_in_transaction, .. } = incident else { return None };
        let what = self.tracked.list_sources_in(partition, *to..to.saturating_add(1))?;
        let place = name_offset(partition, *to);

        if *is_in_transaction {
            self.has_sent_output_in_transaction()
                .then(|| message!("history-send-offsets-short", place, what))
        } else {
            self.was_last_step_on_record()
                .then(|| message!("history-commit-short", place, what))
        }
    }

    /// Whether the instance's last step, apart from commits, has worked on a tracked item or record without throwing.
    fn was_last_step_on_record(&self) -> bool {
        let last_step = self.own_earlier_incidents().find_map(|incident| match incident {
            Incident::Step(step) if !step.kind.commits_offsets() => Some(step),
            _ => None,
        });
        last_step.is_some_and(|step| step.kind != StepKind::ThrowingCall && self.tracked.is_among(&step.items))
    }

    /// Whether the open transaction has sent a value that the program has derived from the tracked records alone.
    fn has_sent_output_in_transaction(&self) -> bool {
        let is_derived = |value: &String| {
            let sources = self.log.sources_of(value);
            !sources.is_empty() && sources.iter().all(|source| self.tracked.sources.contains(source))
        };
        let mut in_transaction = self
            .own_earlier_incidents()
            .take_while(|incident| !incident.ends_transaction());
        in_transaction.any(|incident| match incident {
            Incident::Step(Step { kind: StepKind::Send, items, .. }) => items.iter().any(is_derived),
            _ => false,
        })
    }

    /// Describes the send of other bytes in place of a tracked record that `poll` could not deserialize.
    fn describe_substitute_send(&self, incident: &Incident) -> Option<Message> {
        let Incident::Step(Step { kind: StepKind::Send, .. }) = incident else { return None };
        let last_poll = self
            .own_earlier_incidents()
            .find(|incident| matches!(incident, Incident::Polled { .. }))?;
        let unreadable = last_poll
            .unreadable_record()
            .filter(|record| self.tracked.sources.contains(record))?;
        Some(message!("history-send-other", what = excerpt(&unreadable.value)))
    }
}
