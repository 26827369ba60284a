//! What a consumer's application has processed, processed again, or skipped.

use super::Observer;
use super::history::Received;
use crate::experiment::ProcessedRecord;
use crate::experiment::program::StatementKind;
use crate::node::TopicPartition;
use crate::ordered::{BTreeMap, BTreeSet};
use crate::view::{GroupView, Status};

#[derive(Debug, Clone, Copy)]
pub(in crate::view) enum Consumed<'a> {
    Processed(&'a ProcessedRecord),
    /// This consumer or another member of its group had processed the same offset before.
    Repeated(&'a ProcessedRecord),
    /// Returned by a poll before a crash or a close, processed by no member, and below the committed offset.
    Skipped(&'a Received),
}

impl Consumed<'_> {
    pub fn partition(&self) -> &TopicPartition {
        match self {
            Consumed::Processed(record) | Consumed::Repeated(record) => &record.partition,
            Consumed::Skipped(record) => &record.partition,
        }
    }
}

impl<'a> Observer<'a> {
    pub fn group_of(&self, client: usize) -> Option<&GroupView> {
        self.group(self.config(client).get("group.id")?)
    }

    /// The partitions that a consumer has assigned itself, or that its coordinator has assigned to it and it has not
    /// revoked.
    pub fn assignment(&self, client: usize) -> Vec<TopicPartition> {
        let Some(history) = self.history.clients.get(client) else { return Vec::new() };
        let instance_id = self.config(client).remove("group.instance.id");
        let mut members = self.group_of(client).into_iter().flat_map(|group| &group.members);
        let member = members.find(|member| {
            history.member_id.as_ref() == Some(&member.id)
                || (instance_id.is_some() && member.instance_id == instance_id)
        });
        let Some(member) = member else { return history.assigned.clone() };
        member.assignment.iter().filter(|partition| !history.revoked.contains(partition)).cloned().collect()
    }

    /// In the order of processing, with skipped records where they would have been. `None` without `handle`.
    pub fn consumed(&self, client: usize) -> Option<Vec<Consumed<'a>>> {
        let (lab, history) = (self.snapshot.lab, self.history.clients.get(client)?);
        let program = lab.experiment().program_of(&lab.experiment().clients.get(client)?.name)?;
        program.steps.iter().find(|step| matches!(step.what, StatementKind::Handle { .. }))?;

        // When each offset was first processed in the group: time, member, and index in the member's list.
        let mut first = BTreeMap::new();
        let group_id = self.config(client).remove("group.id");
        let is_member = |other: &usize| {
            *other == client || (group_id.is_some() && self.config(*other).remove("group.id") == group_id)
        };
        for member in (0..lab.clients().len()).filter(is_member) {
            for (index, record) in lab.programs().processed(member).iter().enumerate() {
                let when = (record.at, member, index);
                let earliest = first.entry((&record.partition, record.offset)).or_insert(when);
                *earliest = when.min(*earliest);
            }
        }
        let processed = lab.programs().processed(client).iter().enumerate().map(|(index, record)| {
            let is_first = first.get(&(&record.partition, record.offset)) == Some(&(record.at, client, index));
            (record.run, if is_first { Consumed::Processed(record) } else { Consumed::Repeated(record) })
        });

        let has_ended = matches!(self.client_status(client), Status::Crashed | Status::Closed);
        let offsets = self.group_of(client).map_or(&[][..], |group| &group.offsets);
        let mut seen = BTreeSet::new();
        let skipped = history.received.iter().filter(|record| {
            let (partition, offset) = (&record.partition, record.offset);
            (has_ended || record.restarts < history.restarts)
                && offsets.iter().any(|of| of.partition == *partition && of.committed > Some(offset))
                && !first.contains_key(&(partition, offset))
                && seen.insert((partition, offset))
        });

        let mut by_run: BTreeMap<u32, Vec<Consumed<'a>>> = BTreeMap::new();
        for (run, record) in processed.chain(skipped.map(|record| (record.restarts, Consumed::Skipped(record)))) {
            by_run.entry(run).or_default().push(record);
        }
        Some(by_run.into_values().flatten().collect())
    }
}
