//! Evaluates an exercise's requirements on the cluster, the database and the program's trace.

use super::trace::{Call, Peak, ProgramTrace, Step, StepKind, text_of};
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
    requirements.find_map(|Requirement { condition, text, .. }| match (State { lab, trace }).violation(condition) {
        Ok(item) => Some(Unmet::Requirement { text: text.clone(), item: item?, call: call(trace, condition) }),
        Err(partition) => Some(Unmet::Offline(partition)),
    })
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
    let commits =
        trace.steps.iter().filter(|step| matches!(step.kind, StepKind::CommitOffsets | StepKind::SendOffsets));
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
                let (within, is_forbidden) = (self.items(within)?, matches!(condition, Condition::NoneIn { .. }));
                self.items(items)?.into_iter().find(|item| within.contains(item) == is_forbidden)
            }
            Condition::NoDuplicates(items) => {
                let items = self.items(items)?;
                items
                    .iter()
                    .enumerate()
                    .find(|(index, item)| items[..*index].contains(item))
                    .map(|(_, item)| item.clone())
            }
            Condition::InOrder { items, topic } => first_out_of_order(self.items(items)?, &self.partitions(topic)?),
            Condition::Committed { group, topic } => {
                let offsets =
                    groups(self.lab).into_iter().filter(|known| known.id == *group).flat_map(|known| known.offsets);
                let offsets: Vec<_> = offsets.filter(|offset| offset.partition.topic == *topic).collect();
                (0..).zip(self.partitions(topic)?).find_map(|(partition, records)| {
                    let committed =
                        offsets.iter().find(|of| of.partition.partition == partition).and_then(|of| of.committed);
                    records.into_iter().find(|(offset, _)| committed <= Some(*offset)).map(|(_, value)| value)
                })
            }
            Condition::PollsWithin(most) => (peak > most.0).then(|| (peak / 1000).to_string()),
            Condition::UnhandledAtMost(most) => (peak > *most as u64).then(|| peak.to_string()),
            Condition::ParallelAtLeast(least) => (peak < *least as u64).then(|| peak.to_string()),
        })
    }

    fn items(&self, Items { values, topic, table, handled, acknowledged }: &Items) -> Read<Vec<String>> {
        let (measures, clients) = (self.lab.programs().measures(), &self.lab.experiment().clients);
        let mut items = values.clone();
        if let Some(topic) = topic {
            items.extend(self.partitions(topic)?.into_iter().flatten().map(|(_, value)| value));
        }
        let rows = table.iter().filter_map(|table| measures.tables.get(table)).flatten();
        items.extend(rows.map(|(key, _)| key.clone()));
        items.extend(self.trace.handled.iter().filter(|_| *handled).cloned());
        let is_tested = |name: &str| self.trace.owners().any(|owner| clients[owner].name == name);
        let sends =
            measures.sends.iter().filter(|sent| *acknowledged && sent.acked().is_some() && is_tested(&sent.client));
        items.extend(sends.map(|sent| sent.value.to_string()));
        Ok(items)
    }

    /// For each partition, the offsets and values that a `read_committed` consumer gets.
    fn partitions(&self, topic: &str) -> Read<Vec<Vec<(i64, String)>>> {
        let lab = self.lab;
        let count = lab.topics().iter().find(|known| known.name == topic).map_or(1, |known| known.partitions);
        let read = |partition| {
            let name = TopicPartition { topic: topic.to_owned(), partition };
            let is_running =
                |node: &i32| lab.servers().get(node).is_some_and(|it| lab.world().state(*it) == ProcessState::Running);
            let leader = latest_leader(lab, topic, partition).map(|(node, _)| node).filter(is_running);
            let records = leader.and_then(|node| ReplicaLog::read_committed(lab, &name, node)).ok_or(name)?;
            Ok(records.into_iter().map(|(offset, _, value)| (offset, text_of(&value))).collect())
        };
        (0..count).map(read).collect()
    }
}

/// The first item that is missing, in another partition than the first item, or ahead of the one before it.
fn first_out_of_order(items: Vec<String>, partitions: &[Vec<(i64, String)>]) -> Option<String> {
    let position = |records: &[(i64, String)], item: &String| records.iter().position(|(_, value)| value == item);
    let home =
        partitions.iter().position(|records| items.first().is_some_and(|first| position(records, first).is_some()));
    let mut previous = None;
    items
        .iter()
        .find(|item| {
            let mut copies =
                partitions.iter().enumerate().filter_map(|(index, records)| Some((index, position(records, item)?)));
            let only = copies.next().filter(|(index, _)| Some(*index) == home && copies.next().is_none());
            only.is_none() || std::mem::replace(&mut previous, only) > only
        })
        .cloned()
}
