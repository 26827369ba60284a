//! Evaluates an exercise's requirements on the cluster, the database and the program's trace.
//!
//! Most requirements compare lists of items. An *item* is the value of a record or the key of a database row. The other
//! requirements limit a [`Peak`], which is the highest value of a measurement, such as the time between two polls.

use super::incidents::Record;
use super::measurements::Peak;
use super::step::{CallSite, Step, value_as_text};
use super::trace::ProgramTrace;
use crate::lab::simulation::Lab;
use crate::presentation::history::observer::logs::ReplicaLog;
use crate::presentation::history::state::{groups, latest_leader};
use crate::protocol::node::{Duration, TopicPartition};
use crate::protocol::record::Record as WireRecord;
use crate::simulator::experiment::Text;
use crate::simulator::experiment::exercise::{Condition, Items, Requirement};
use crate::simulator::sim::ProcessState;

pub(super) enum Unmet {
    Requirement {
        text: Text,
        /// What `text` names: the first item that violates the requirement, a row's wrong value, or a measured number.
        named_in_text: String,
        /// The items whose history explains the violation.
        related_items: Vec<String>,
        /// The program's call that the report points to: the one that reached the measured number, or the last commit.
        call: Option<CallSite>,
    },
    /// A partition that a requirement reads has no running leader.
    Offline(TopicPartition),
}

/// A partition that cannot be read, because it has no running leader.
struct OfflinePartition(TopicPartition);

type ReadResult<T> = Result<T, OfflinePartition>;

pub(super) fn first_unmet<'a>(
    requirements: impl Iterator<Item = &'a Requirement>,
    lab: &Lab,
    trace: &ProgramTrace,
) -> Option<Unmet> {
    let state = RunState { lab, trace };
    for requirement in requirements {
        match state.check(requirement) {
            Ok(None) => {}
            Ok(Some(unmet)) => return Some(unmet),
            Err(OfflinePartition(partition)) => return Some(Unmet::Offline(partition)),
        }
    }
    None
}

/// The measurement that a numeric condition limits. Other conditions get a peak of 0.
fn peak(trace: &ProgramTrace, condition: &Condition) -> Peak {
    match condition {
        Condition::PollsWithin(_) => trace.measurements.poll_gap_us,
        Condition::UnhandledAtMost(_) => trace.measurements.unhandled,
        Condition::ParallelAtLeast(_) => trace.measurements.parallel,
        _ => Peak::default(),
    }
}

/// The call to point to if the condition is violated.
fn blamed_call(trace: &ProgramTrace, condition: &Condition) -> Option<CallSite> {
    let commits = trace.steps.iter().filter(|step| step.kind.commits_offsets());
    match condition {
        Condition::Committed { .. } => commits.rev().find_map(Step::call_site),
        _ => peak(trace, condition).call,
    }
}

/// What requirements are evaluated on.
struct RunState<'a> {
    lab: &'a Lab,
    trace: &'a ProgramTrace,
}

impl RunState<'_> {
    fn check(&self, Requirement { condition, text, .. }: &Requirement) -> ReadResult<Option<Unmet>> {
        let Some(offender) = self.violation(condition)? else { return Ok(None) };

        let related_items = self.related_items(condition, &offender)?;
        let call = blamed_call(self.trace, condition);
        Ok(Some(Unmet::Requirement { text: text.clone(), named_in_text: offender, related_items, call }))
    }

    /// The first item or the number that violates the condition.
    fn violation(&self, condition: &Condition) -> ReadResult<Option<String>> {
        let peak = peak(self.trace, condition).value;
        Ok(match condition {
            Condition::AllIn { items, within } => {
                let within = self.items(within)?;
                self.items(items)?.into_iter().find(|item| !within.contains(item))
            }
            Condition::NoneIn { items, within } => {
                let within = self.items(within)?;
                self.items(items)?.into_iter().find(|item| within.contains(item))
            }
            Condition::NoDuplicates(items) => first_duplicate(&self.items(items)?),
            Condition::InOrder { items, topic } => first_out_of_order(self.items(items)?, &self.records(topic)?),
            Condition::Committed { group, topic } => self.first_uncommitted(group, topic)?,
            Condition::Row { table, key, value } => self.wrong_row(table, key, value),
            Condition::Copies { topic, from } => self.first_without_original(topic, from)?,
            Condition::PollsWithin(limit) if peak > limit.0 => Some(Duration::from_us(peak).as_ms().to_string()),
            Condition::UnhandledAtMost(limit) if peak > *limit as u64 => Some(peak.to_string()),
            Condition::ParallelAtLeast(minimum) if peak < *minimum as u64 => Some(peak.to_string()),
            Condition::PollsWithin(_) | Condition::UnhandledAtMost(_) | Condition::ParallelAtLeast(_) => None,
        })
    }

    /// The value of the first record in `topic` that the group's committed offset is not past.
    fn first_uncommitted(&self, group: &str, topic: &str) -> ReadResult<Option<String>> {
        let matching = groups(self.lab).into_iter().filter(|known| known.id == group);
        let offsets = Vec::from_iter(matching.flat_map(|known| known.offsets));

        for record in self.records(topic)? {
            let entry = offsets.iter().find(|entry| entry.partition == record.partition);
            let committed = entry.and_then(|entry| entry.committed);
            if committed.is_none_or(|next| next <= record.offset) {
                return Ok(Some(record.value));
            }
        }
        Ok(None)
    }

    /// What the table has for `key`, unless that is exactly one row with the expected value.
    fn wrong_row(&self, table: &str, key: &str, expected: &str) -> Option<String> {
        let rows = self.lab.programs().measures().tables.get(table).into_iter().flatten();
        let values: Vec<&str> = rows
            .filter(|(row_key, _)| row_key == key)
            .map(|(_, value)| value.as_str())
            .collect();

        match values[..] {
            // A missing row is reported as `null`.
            [] => Some(value_as_text(None)),
            [only] if only == expected => None,
            _ => Some(values.join(", ")),
        }
    }

    /// The first value in `topic` whose record is not a copy of one in `source_topic`.
    fn first_without_original(&self, topic: &str, source_topic: &str) -> ReadResult<Option<String>> {
        let originals = read_committed(self.lab, source_topic)?;
        for stored in read_committed(self.lab, topic)? {
            if !originals.iter().any(|original| stored.is_copy_of(original)) {
                return Ok(Some(stored.record.value));
            }
        }
        Ok(None)
    }

    /// Collects the items from all the sources that a requirement names: listed values, the values in topics, the keys
    /// in tables, the values that the program has processed, and those of its acknowledged sends.
    fn items(&self, Items { values, topics, tables, handled, acknowledged }: &Items) -> ReadResult<Vec<String>> {
        let measures = self.lab.programs().measures();

        let mut items = values.clone();
        for topic in topics {
            items.extend(self.records(topic)?.into_iter().map(|record| record.value));
        }
        let rows = tables.iter().filter_map(|table| measures.tables.get(table)).flatten();
        items.extend(rows.map(|(key, _)| key.clone()));

        if *handled {
            items.extend_from_slice(&self.trace.handled);
        }
        if *acknowledged {
            let clients = &self.lab.experiment().clients;
            // Only the sends of the program under test count, and not those of the experiment's other programs.
            let is_tested = |name: &str| self.trace.instances().any(|instance| clients[instance].name == name);
            let sends = measures
                .sends
                .iter()
                .filter(|sent| sent.acked().is_some() && is_tested(&sent.client));
            items.extend(sends.map(|sent| sent.value.to_string()));
        }
        Ok(items)
    }

    fn records(&self, topic: &str) -> ReadResult<Vec<Record>> {
        Ok(read_committed(self.lab, topic)?
            .into_iter()
            .map(|stored| stored.record)
            .collect())
    }

    /// The items whose history explains a violation by `item`. The violation of a numeric limit has none.
    fn related_items(&self, condition: &Condition, item: &String) -> ReadResult<Vec<String>> {
        Ok(match condition {
            // A wrong order concerns two items: `item`, and the one that should have come right before it.
            Condition::InOrder { items, .. } => {
                let items = self.items(items)?;
                let predecessor = items.into_iter().take_while(|earlier| earlier != item).last();
                [item.clone()].into_iter().chain(predecessor).collect()
            }
            Condition::Row { key, .. } => vec![key.clone()],
            Condition::PollsWithin(_) | Condition::UnhandledAtMost(_) | Condition::ParallelAtLeast(_) => Vec::new(),
            _ => vec![item.clone()],
        })
    }
}

/// The records that a `read_committed` consumer gets from a topic, partition by partition.
fn read_committed(lab: &Lab, topic: &str) -> ReadResult<Vec<StoredRecord>> {
    let partitions = lab
        .topics()
        .iter()
        .find(|known| known.name == topic)
        .map_or(1, |known| known.partitions);

    let mut all = Vec::new();
    for partition in 0..partitions {
        let name = TopicPartition { topic: topic.to_owned(), partition };
        let Some(leader) = running_leader(lab, &name) else { return Err(OfflinePartition(name)) };

        let mut add = |record: WireRecord<'_>| all.push(StoredRecord::new(&name, &record));
        ReplicaLog::visit_committed_records(lab, &name, leader, &mut add).ok_or(OfflinePartition(name))?;
    }
    Ok(all)
}

fn running_leader(lab: &Lab, name: &TopicPartition) -> Option<i32> {
    let (leader, _) = latest_leader(lab, &name.topic, name.partition)?;
    let process = lab.servers().get(&leader)?;
    (lab.world().state(*process) == ProcessState::Running).then_some(leader)
}

/// A record in a topic, with the parts that a copy must keep.
pub(super) struct StoredRecord {
    pub record: Record,
    pub key: Option<Vec<u8>>,
    /// The value's bytes. `record` has them as text.
    pub value: Option<Vec<u8>>,
    pub headers: Vec<(Vec<u8>, Option<Vec<u8>>)>,
}

impl StoredRecord {
    fn new(partition: &TopicPartition, record: &WireRecord<'_>) -> StoredRecord {
        let headers = record
            .headers()
            .map(|(key, value)| (key.to_vec(), value.map(<[u8]>::to_vec)));
        StoredRecord {
            record: Record { partition: partition.clone(), offset: record.offset, value: value_as_text(record.value) },
            key: record.key.map(<[u8]>::to_vec),
            value: record.value.map(<[u8]>::to_vec),
            headers: headers.collect(),
        }
    }

    /// Whether this record has the original's key, value and headers. It may have further headers.
    fn is_copy_of(&self, original: &StoredRecord) -> bool {
        self.record.value == original.record.value
            && self.key == original.key
            && original.headers.iter().all(|header| self.headers.contains(header))
    }
}

/// The records of all the experiment's topics that can be read.
pub(super) fn stored_records(lab: &Lab) -> Vec<StoredRecord> {
    let topics = lab.experiment().topics.iter();
    topics
        .filter_map(|topic| read_committed(lab, &topic.name).ok())
        .flatten()
        .collect()
}

/// The first record with this value in the experiment's topics.
pub(super) fn find_record(lab: &Lab, value: &str) -> Option<Record> {
    stored_records(lab)
        .into_iter()
        .map(|stored| stored.record)
        .find(|record| record.value == value)
}

fn first_duplicate(items: &[String]) -> Option<String> {
    let index = (0..items.len()).find(|&index| items[..index].contains(&items[index]))?;
    Some(items[index].clone())
}

/// The first item that is missing from `records`, or is out of order there. All items must be in one partition. Only
/// the first copy of each counts for the order, so the records `a b a c` have the items `a b c` in order.
fn first_out_of_order(items: Vec<String>, records: &[Record]) -> Option<String> {
    let mut previous: Option<&Record> = None;
    for item in items {
        let mut copies = records.iter().filter(|record| record.value == item);
        let Some(first) = copies.next() else { return Some(item) };

        let is_scattered = copies.any(|copy| copy.partition != first.partition);
        let follows_previous =
            previous.is_none_or(|previous| first.is_at_or_after(&previous.partition, previous.offset));
        if is_scattered || !follows_previous {
            return Some(item);
        }
        previous = Some(first);
    }
    None
}
