//! Evaluates an exercise's requirements on the cluster, the database and the program's trace.

use super::history::Record;
use super::step::{Call, Step, text_of};
use super::trace::{Peak, ProgramTrace};
use crate::experiment::Text;
use crate::experiment::exercise::{Condition, Items, Requirement};
use crate::history::observer::logs::ReplicaLog;
use crate::history::state::{groups, latest_leader};
use crate::lab::Lab;
use crate::node::TopicPartition;
use crate::sim::ProcessState;

pub(super) enum Unmet {
    Requirement {
        text: Text,
        /// The first item or the number that violates it.
        item: String,
        /// The items whose history explains it.
        subjects: Vec<String>,
        /// The call that reached that number, or the last commit.
        call: Option<Call>,
    },
    /// A partition that a requirement reads has no running leader.
    Offline(TopicPartition),
}

type Read<T> = Result<T, TopicPartition>;

pub(super) fn first_unmet<'a>(
    mut requirements: impl Iterator<Item = &'a Requirement>,
    lab: &Lab,
    trace: &ProgramTrace,
) -> Option<Unmet> {
    let state = State { lab, trace };
    let unmet = |Requirement { condition, text, .. }: &Requirement| {
        let Some(item) = state.violation(condition)? else { return Ok(None) };
        let subjects = state.subjects(condition, &item)?;
        let call = call(trace, condition);
        Ok(Some(Unmet::Requirement { text: text.clone(), item, subjects, call }))
    };
    requirements.find_map(|requirement| unmet(requirement).unwrap_or_else(|partition| Some(Unmet::Offline(partition))))
}

fn peak(trace: &ProgramTrace, condition: &Condition) -> Peak {
    match condition {
        Condition::PollsWithin(_) => trace.poll_gap_us,
        Condition::UnhandledAtMost(_) => trace.unhandled,
        Condition::ParallelAtLeast(_) => trace.parallel,
        _ => Peak::default(),
    }
}

fn call(trace: &ProgramTrace, condition: &Condition) -> Option<Call> {
    let commits = trace.steps.iter().filter(|step| step.kind.commits_offsets());
    match condition {
        Condition::Committed { .. } => commits.rev().find_map(Step::call),
        _ => peak(trace, condition).call,
    }
}

struct State<'a> {
    lab: &'a Lab,
    trace: &'a ProgramTrace,
}

impl State<'_> {
    fn violation(&self, condition: &Condition) -> Read<Option<String>> {
        let peak = peak(self.trace, condition).value;
        Ok(match condition {
            Condition::AllIn { items, within } | Condition::NoneIn { items, within } => {
                let within = self.items(within)?;
                let is_forbidden = matches!(condition, Condition::NoneIn { .. });
                self.items(items)?
                    .into_iter()
                    .find(|item| within.contains(item) == is_forbidden)
            }
            Condition::NoDuplicates(items) => {
                let items = self.items(items)?;
                items
                    .iter()
                    .enumerate()
                    .find(|(index, item)| items[..*index].contains(item))
                    .map(|(_, item)| item.clone())
            }
            Condition::InOrder { items, topic } => first_out_of_order(self.items(items)?, &self.records(topic)?),
            Condition::Committed { group, topic } => {
                let offsets = groups(self.lab)
                    .into_iter()
                    .filter(|known| known.id == *group)
                    .flat_map(|known| known.offsets);
                let offsets: Vec<_> = offsets.collect();
                let committed = |record: &Record| offsets.iter().find(|of| of.partition == record.partition)?.committed;
                self.records(topic)?
                    .into_iter()
                    .find(|it| committed(it) <= Some(it.offset))
                    .map(|record| record.value)
            }
            Condition::Row { table, key, value } => {
                let rows = self.lab.programs().measures().tables.get(table).into_iter().flatten();
                let values: Vec<&str> = rows.filter(|row| row.0 == *key).map(|row| row.1.as_str()).collect();
                (values != [value]).then(|| if values.is_empty() { text_of(None) } else { values.join(", ") })
            }
            Condition::Copies { topic, from } => {
                let originals = self.read(from)?;
                let is_copy = |stored: &Stored| originals.iter().any(|original| stored.is_copy_of(original));
                self.read(topic)?
                    .into_iter()
                    .find(|stored| !is_copy(stored))
                    .map(|stored| stored.record.value)
            }
            Condition::PollsWithin(most) => (peak > most.0).then(|| (peak / 1000).to_string()),
            Condition::UnhandledAtMost(most) => (peak > *most as u64).then(|| peak.to_string()),
            Condition::ParallelAtLeast(least) => (peak < *least as u64).then(|| peak.to_string()),
        })
    }

    fn items(&self, Items { values, topics, tables, handled, acknowledged }: &Items) -> Read<Vec<String>> {
        let measures = self.lab.programs().measures();
        let clients = &self.lab.experiment().clients;
        let mut items = values.clone();
        for topic in topics {
            items.extend(self.records(topic)?.into_iter().map(|record| record.value));
        }
        let rows = tables.iter().filter_map(|table| measures.tables.get(table)).flatten();
        items.extend(rows.map(|(key, _)| key.clone()));
        items.extend(self.trace.handled.iter().filter(|_| *handled).cloned());
        let is_tested = |name: &str| self.trace.owners().any(|owner| clients[owner].name == name);
        let sends = measures
            .sends
            .iter()
            .filter(|sent| *acknowledged && sent.acked().is_some() && is_tested(&sent.client));
        items.extend(sends.map(|sent| sent.value.to_string()));
        Ok(items)
    }

    /// What a `read_committed` consumer gets, partition by partition.
    fn read(&self, topic: &str) -> Read<Vec<Stored>> {
        let lab = self.lab;
        let mut all = Vec::new();
        for partition in 0..lab
            .topics()
            .iter()
            .find(|known| known.name == topic)
            .map_or(1, |known| known.partitions)
        {
            let name = TopicPartition { topic: topic.to_owned(), partition };
            let is_running = |node: &i32| {
                lab.servers()
                    .get(node)
                    .is_some_and(|it| lab.world().state(*it) == ProcessState::Running)
            };
            let leader = latest_leader(lab, topic, partition)
                .map(|(node, _)| node)
                .filter(is_running);
            let mut add = |it: crate::record::Record<'_>| {
                all.push(Stored {
                    record: Record { partition: name.clone(), offset: it.offset, value: text_of(it.value) },
                    key: it.key.map(<[u8]>::to_vec),
                    headers: it
                        .headers()
                        .map(|(key, value)| (key.to_vec(), value.map(<[u8]>::to_vec)))
                        .collect(),
                });
            };
            leader
                .and_then(|node| ReplicaLog::read_committed(lab, &name, node, &mut add))
                .ok_or(name)?;
        }
        Ok(all)
    }

    fn records(&self, topic: &str) -> Read<Vec<Record>> {
        Ok(self.read(topic)?.into_iter().map(|stored| stored.record).collect())
    }

    /// What the history of a violation is about. A number has no history.
    fn subjects(&self, condition: &Condition, item: &String) -> Read<Vec<String>> {
        Ok(match condition {
            Condition::InOrder { items, .. } => {
                let earlier = self
                    .items(items)?
                    .into_iter()
                    .take_while(|earlier| earlier != item)
                    .last();
                [item.clone()].into_iter().chain(earlier).collect()
            }
            Condition::Row { key, .. } => vec![key.clone()],
            Condition::PollsWithin(_) | Condition::UnhandledAtMost(_) | Condition::ParallelAtLeast(_) => Vec::new(),
            _ => vec![item.clone()],
        })
    }
}

pub(super) struct Stored {
    pub record: Record,
    pub key: Option<Vec<u8>>,
    headers: Vec<(Vec<u8>, Option<Vec<u8>>)>,
}

impl Stored {
    fn is_copy_of(&self, original: &Stored) -> bool {
        (&self.record.value, &self.key) == (&original.record.value, &original.key)
            && original.headers.iter().all(|header| self.headers.contains(header))
    }
}

/// Those of all the experiment's topics.
pub(super) fn stored_records(lab: &Lab, trace: &ProgramTrace) -> Vec<Stored> {
    let topics = lab
        .experiment()
        .topics
        .iter()
        .filter_map(|topic| (State { lab, trace }).read(&topic.name).ok());
    topics.flatten().collect()
}

/// The first record with this value in the experiment's topics.
pub(super) fn find_record(lab: &Lab, trace: &ProgramTrace, value: &str) -> Option<Record> {
    stored_records(lab, trace)
        .into_iter()
        .map(|stored| stored.record)
        .find(|record| record.value == value)
}

/// The first item that is missing, in another partition than the first item, or ahead of the one before it.
fn first_out_of_order(items: Vec<String>, records: &[Record]) -> Option<String> {
    let mut previous: Option<&Record> = None;
    items.into_iter().find(|item| {
        let mut copies = records.iter().filter(|record| record.value == *item);
        let Some(first) = copies.next() else { return true };
        copies.any(|copy| copy.partition != first.partition)
            || previous
                .replace(first)
                .is_some_and(|it| !first.is_from(&it.partition, it.offset))
    })
}
