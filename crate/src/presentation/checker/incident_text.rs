//! Turns one incident of a failed run, such as a poll or a commit, into a sentence about the record at fault.
//!
//! For example, if `order-7` was lost, a commit is described as moving past `order-7`. A commit of other records gets
//! no sentence. `item_history` joins the sentences into the record's history.

use std::ops::Range;

use super::incidents::{Incident, Record};
use super::step::{Step, StepKind};
use crate::basics::message::{Message, message};
use crate::basics::spelling::excerpt;
use crate::kafka::client::StartCause;
use crate::protocol::node::TopicPartition;

/// How many values one sentence lists.
const LISTED_MAX: usize = 4;

/// The record values or database keys that a failure report is about.
pub(super) struct TrackedItems<'a> {
    pub items: &'a [String],
    /// The input records that have these items as their values, or from which the program has derived the items.
    pub sources: Vec<Record>,
}

impl TrackedItems<'_> {
    /// Whether any of `values` is a tracked item, or the value of one of their sources.
    pub(crate) fn is_among(&self, values: &[String]) -> bool {
        values.iter().any(|value| self.is_tracked(value))
    }

    fn is_tracked(&self, value: &String) -> bool {
        self.items.contains(value) || self.sources.iter().any(|source| source.value == *value)
    }

    pub(crate) fn has_source_in(&self, records: &[Record]) -> bool {
        records.iter().any(|record| self.sources.contains(record))
    }

    /// Describes an incident. Returns `None` if it is only about other values. An injected exception, a row that is
    /// found, and an incident of a whole process or broker are always described.
    pub(crate) fn describe_incident(&self, incident: &Incident) -> Option<Message> {
        Some(match incident {
            Incident::Polled { records, .. } if let Some(unreadable) = incident.unreadable_record() => {
                if !self.has_source_in(records) {
                    return None;
                }
                let place = name_offset(&unreadable.partition, unreadable.offset);
                message!("history-poll-threw", what = excerpt(&unreadable.value), place)
            }
            Incident::Polled { records, returned } => {
                let sources = records[..*returned]
                    .iter()
                    .filter(|record| self.sources.contains(record));
                message!("history-polled", what = list_values(&mut sources.map(|record| &record.value))?)
            }
            Incident::Positioned { partition, offset, is_seek, cause } => {
                let place = self.position_relative_to_sources(partition, *offset)?;
                if *is_seek { message!("history-seek", place) } else { describe_start_position(*cause, place) }
            }
            Incident::Committed { partition, from, to, is_in_transaction, is_automatic } => {
                let place = self.commit_relative_to_sources(partition, *from, *to)?;
                if *is_in_transaction {
                    message!("history-send-offsets", place)
                } else if *is_automatic {
                    message!("history-auto-commit", place)
                } else {
                    message!("history-commit", place)
                }
            }
            Incident::Step(step) => self.describe_step(step)?,
            Incident::InjectedException(step) => {
                let call = if matches!(step.kind, StepKind::Handle { .. }) { "handle" } else { "db" };
                message!("history-threw", call, what = list_values(&mut step.items.iter())?)
            }
            Incident::ClientCallFailed { step: Step { kind, items, .. }, exception_class } => {
                let what = self.list_items_in(items)?;
                let class = exception_class.rsplit('.').next()?;
                match kind {
                    StepKind::Send => message!("history-send-failed", what, class),
                    StepKind::EndTransaction { .. } => message!("history-transaction-failed", class),
                    _ => message!("history-commit-failed", class),
                }
            }
            // The offset is negative if the producer has reported success without knowing one, as with acks=0.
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
            Incident::RolledBack(items) if !self.is_among(items) => return None,
            Incident::RolledBack(_) => message!("history-rolled-back"),
            Incident::Uncaught { thread, class } => message!("history-uncaught", thread = excerpt(thread), class),
            Incident::Started => message!("history-started"),
            Incident::Exited(code) => message!("runner-java-exit", code),
            Incident::Crashed => message!("history-crashed"),
            Incident::ShutdownSignalled => message!("history-interrupted"),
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
            StepKind::CommitOffsets | StepKind::SendOffsets | StepKind::ThrowingCall => return None,
        })
    }

    /// Names a position, and says whether it is past the source records. Returns `None` if the partition has none.
    fn position_relative_to_sources(&self, partition: &TopicPartition, offset: i64) -> Option<Message> {
        let place = name_offset(partition, offset);
        if let Some(what) = self.list_sources_in(partition, 0..offset) {
            return Some(message!("history-past", place, what));
        }

        let what = self.list_sources_in(partition, 0..i64::MAX)?;
        Some(message!("history-not-past", place, what))
    }

    /// Names a committed offset, and the source records that the commit has moved across, forward or back. Returns
    /// `None` if there are none.
    fn commit_relative_to_sources(&self, partition: &TopicPartition, from: i64, to: i64) -> Option<Message> {
        let place = name_offset(partition, to);
        let what = self.list_sources_in(partition, from.min(to)..from.max(to))?;
        Some(if from < to { message!("history-past", place, what) } else { message!("history-back", place, what) })
    }

    /// Lists those of `values` that are tracked. Returns `None` if none is.
    fn list_items_in(&self, values: &[String]) -> Option<Message> {
        list_values(&mut values.iter().filter(|value| self.is_tracked(value)))
    }

    /// Lists the source records that lie in this range of offsets. Returns `None` if none does.
    pub(crate) fn list_sources_in(&self, partition: &TopicPartition, offsets: Range<i64>) -> Option<Message> {
        let within = self
            .sources
            .iter()
            .filter(|source| source.partition == *partition && offsets.contains(&source.offset));
        list_values(&mut within.map(|record| &record.value))
    }
}

/// Describes the position `place`, at which a consumer starts without a seek.
fn describe_start_position(cause: Option<StartCause>, place: Message) -> Message {
    match cause {
        Some(StartCause::NoOffset { is_latest }) => {
            message!("history-no-offset", setting = reset_setting(is_latest), place)
        }
        Some(StartCause::OutOfRange { is_latest }) => {
            message!("history-out-of-range", setting = reset_setting(is_latest), place)
        }
        _ => message!("history-position", place),
    }
}

/// The setting that has reset a position. Only `latest` is spelt out, because a program need not name the default.
fn reset_setting(is_latest: bool) -> &'static str {
    if is_latest { "auto.offset.reset=latest" } else { "auto.offset.reset" }
}

/// Names an offset of a partition.
pub(super) fn name_offset(partition: &TopicPartition, offset: i64) -> Message {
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
