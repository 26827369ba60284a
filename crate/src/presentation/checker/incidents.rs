//! Logs what happens to a program under test during one run: its polls, commits and writes, and the injected faults.
//!
//! If the run fails a requirement, `item_history` uses the log to tell what became of the record at fault.

use std::sync::Arc;

use super::step::{InstanceId, Step, StepKind, value_as_text};
use crate::kafka::client::StartCause;
use crate::protocol::node::{ConsumerRecord, TopicPartition};

/// How many entries a run keeps. The report of a longer run says that its history is incomplete.
const ENTRIES_MAX: usize = 2_000;

/// A record's position, and its value as text.
#[derive(Debug, Clone)]
pub(super) struct Record {
    pub partition: TopicPartition,
    pub offset: i64,
    pub value: String,
}

/// Records are equal by position, because the program processes a deserialized value, which can differ from the polled
/// bytes.
impl PartialEq for Record {
    fn eq(&self, other: &Record) -> bool {
        (self.offset, &self.partition) == (other.offset, &other.partition)
    }
}

impl Record {
    pub(crate) fn of(record: &ConsumerRecord) -> Record {
        Record {
            partition: record.partition.clone(),
            offset: record.offset,
            value: value_as_text(record.value.as_deref()),
        }
    }

    /// Whether the record is in this partition, at this offset or after it.
    pub(crate) fn is_at_or_after(&self, partition: &TopicPartition, offset: i64) -> bool {
        self.partition == *partition && self.offset >= offset
    }
}

#[derive(Debug, Clone)]
pub(super) enum Incident {
    /// A poll has fetched these records. Only the first `returned` have reached the program.
    Polled {
        records: Vec<Record>,
        returned: usize,
    },
    /// The consumer's position was set, either by a seek or by `cause`, such as a committed offset.
    Positioned {
        partition: TopicPartition,
        offset: i64,
        is_seek: bool,
        cause: Option<StartCause>,
    },
    /// The committed offset of a partition has moved.
    Committed {
        partition: TopicPartition,
        from: i64,
        to: i64,
        is_in_transaction: bool,
        /// No call of the program has made the commit.
        is_automatic: bool,
    },
    /// The program has done something at which a fault can be injected, such as a send or a database write.
    Step(Step),
    /// A call that processes a record, or that uses the database, has thrown because of a fault.
    InjectedException(Step),
    /// A call of a producer or a consumer has failed.
    ClientCallFailed {
        step: Step,
        exception_class: &'static str,
    },
    /// A send of these values has succeeded, at this offset. The offset is negative if it is unknown.
    Acknowledged {
        values: Vec<String>,
        partition: TopicPartition,
        offset: i64,
    },
    /// A database transaction with these keys was rolled back.
    RolledBack(Vec<String>),
    /// A read of the database has found this row.
    FoundRow {
        table: String,
        key: String,
    },
    Uncaught {
        thread: String,
        class: String,
    },
    Started,
    /// The process has exited with this status.
    Exited(i32),
    Crashed,
    ShutdownSignalled,
    Paused,
    Resumed,
    /// The broker with this node id has crashed.
    BrokerCrashed(i32),
}

impl Incident {
    /// The record at which a poll has thrown, if this is a poll that has fetched records but returned none.
    pub(crate) fn unreadable_record(&self) -> Option<&Record> {
        let Incident::Polled { records, returned: 0 } = self else { return None };
        records.first()
    }

    /// Whether a process has no open Kafka transaction after this incident.
    pub(crate) fn ends_transaction(&self) -> bool {
        matches!(self, Incident::Started | Incident::Step(Step { kind: StepKind::EndTransaction { .. }, .. }))
    }

    pub(crate) fn is_fault(&self) -> bool {
        matches!(self, Incident::Crashed | Incident::ShutdownSignalled | Incident::Paused | Incident::BrokerCrashed(_))
    }
}

#[derive(Debug, Clone)]
pub(super) struct LoggedIncident {
    pub instance: InstanceId,
    /// The line of the program's call. There is none if no call has caused the incident.
    pub line: Option<u32>,
    pub incident: Incident,
}

/// The incidents of one run, oldest first. Runs are cloned often, so the clones share the entries.
#[derive(Debug, Clone, Default)]
pub(super) struct IncidentLog {
    entries: Vec<Arc<LoggedIncident>>,
    /// The last stored offset of each partition, outside transactions.
    committed: Vec<(TopicPartition, i64)>,
}

impl IncidentLog {
    pub(crate) fn entries(&self) -> &[Arc<LoggedIncident>] {
        &self.entries
    }

    /// Whether later incidents are dropped.
    pub(crate) fn is_full(&self) -> bool {
        self.entries.len() == ENTRIES_MAX
    }

    pub(crate) fn add(&mut self, instance: InstanceId, line: Option<u32>, incident: Incident) {
        if self.entries.len() < ENTRIES_MAX {
            self.entries
                .push(Arc::new(LoggedIncident { instance, line, incident }));
        }
    }

    pub(crate) fn add_poll(&mut self, instance: InstanceId, line: Option<u32>, records: Vec<Record>) {
        self.add(instance, line, Incident::Polled { returned: records.len(), records });
    }

    /// Records that the process's last poll has not returned the records from this offset on to the program.
    pub(crate) fn mark_unreturned(&mut self, instance: InstanceId, partition: &TopicPartition, offset: i64) {
        let is_own_poll =
            |entry: &LoggedIncident| entry.instance == instance && matches!(entry.incident, Incident::Polled { .. });
        let Some(last_poll) = self.entries.iter_mut().rfind(|entry| is_own_poll(entry)) else { return };

        if let Incident::Polled { records, returned } = &mut Arc::make_mut(last_poll).incident
            && let Some(first_unread) = records[..*returned]
                .iter()
                .position(|record| record.is_at_or_after(partition, offset))
        {
            *returned = first_unread;
        }
    }

    /// Records that the coordinator has stored the offset `to` for this commit request, unless it was stored already.
    pub(crate) fn add_commit(&mut self, request: &Step, partition: &TopicPartition, to: i64) {
        let from = self.committed_offset(partition);
        let is_repeat = from == to && self.committed.iter().any(|(known, _)| known == partition);
        if is_repeat {
            return;
        }

        let is_in_transaction = request.kind == StepKind::SendOffsets;
        if !is_in_transaction {
            self.committed.retain(|(known, _)| known != partition);
            self.committed.push((partition.clone(), to));
        }

        let is_automatic = request.line.is_none();
        let incident = Incident::Committed { partition: partition.clone(), from, to, is_in_transaction, is_automatic };
        self.add(request.instance, request.line, incident);
    }

    fn committed_offset(&self, partition: &TopicPartition) -> i64 {
        self.committed
            .iter()
            .find(|(known, _)| known == partition)
            .map_or(0, |(_, offset)| *offset)
    }

    /// Whether a `poll` has returned the record to the program.
    pub(crate) fn was_returned(&self, record: &Record) -> bool {
        self.entries.iter().any(|entry| match &entry.incident {
            Incident::Polled { records, returned } => records[..*returned].contains(record),
            _ => false,
        })
    }

    /// Whether the committed offset is past any input record of this value or key.
    pub(crate) fn is_committed(&self, item: &str) -> bool {
        self.sources_of(item)
            .iter()
            .any(|record| record.offset < self.committed_offset(&record.partition))
    }

    /// The input records of an item, which is a record's value or a database key.
    ///
    /// If a record with the item as its value was fetched before the program first used the item, that is the only
    /// source. Otherwise the program has derived the item, and the sources are the most similar records of its last
    /// poll before that use.
    pub(crate) fn sources_of(&self, item: &str) -> Vec<Record> {
        let mut polls: Vec<(InstanceId, &[Record])> = Vec::new();
        for LoggedIncident { instance, incident, .. } in self.entries.iter().map(|entry| &**entry) {
            match incident {
                Incident::Polled { records, returned } => {
                    if let Some(record) = records.iter().find(|record| record.value == item) {
                        return vec![record.clone()];
                    }
                    polls.push((*instance, &records[..*returned]));
                }
                Incident::Step(step) if step.concerns(Some(item)) => {
                    let last_poll = polls.iter().rfind(|(poller, _)| poller == instance);
                    return last_poll.map_or_else(Vec::new, |(_, records)| most_similar(records, item));
                }
                _ => {}
            }
        }
        Vec::new()
    }
}

/// The records whose values share the longest suffix with the item. A derived value often ends like its input: the item
/// `invoice-31` selects the record `order-31`.
fn most_similar(records: &[Record], item: &str) -> Vec<Record> {
    let similarity = |record: &Record| {
        let from_end = record.value.bytes().rev().zip(item.bytes().rev());
        let suffix_len = from_end.take_while(|(one, other)| one == other).count();
        // One common character counts the same as none.
        suffix_len.saturating_sub(1)
    };

    let best = records.iter().map(similarity).max();
    records
        .iter()
        .filter(|record| Some(similarity(record)) == best)
        .cloned()
        .collect()
}
