//! What a consumer's application has processed, processed again, skipped or missed, and where it reads next.

use super::Observer;
use super::history::{Missed, Processed, Received, handles_records};
use crate::experiment::ClientKind;
use crate::node::TopicPartition;
use crate::ordered::{BTreeMap, BTreeSet};
use crate::view::{GroupView, Status};

#[derive(Debug, Clone, Copy)]
pub(in crate::view) enum Consumed<'a> {
    Processed(&'a Processed),
    /// Returned by a poll before a crash or a close, processed by no member, and below the committed offset.
    Skipped(&'a Received),
}

impl Consumed<'_> {
    pub fn partition(&self) -> &TopicPartition {
        match self {
            Consumed::Processed(processed) => &processed.record.partition,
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
        // Two Java programs have the same default `client.id`, by which the history finds a member.
        let lab = self.snapshot.lab;
        let own = lab.consumer_state(client).filter(|_| lab.programs().is_started_by_program(client));
        let member_id = own.map_or_else(|| history.member_id.clone(), |own| own.member_id);
        let member = members.find(|member| {
            member_id.as_ref() == Some(&member.id) || (instance_id.is_some() && member.instance_id == instance_id)
        });
        let Some(member) = member else { return history.assigned.clone() };
        member.assignment.iter().filter(|partition| !history.revoked.contains(partition)).cloned().collect()
    }

    /// In each partition of its assignment. A consumer that has crashed has none.
    pub fn positions(&self, client: usize) -> Vec<(TopicPartition, i64)> {
        let kind = self.snapshot.lab.experiment().clients.get(client).map(|client| client.kind);
        let reads = kind == Some(ClientKind::Consumer) && self.client_status(client) != Status::Crashed;
        let Some(history) = self.history.clients.get(client).filter(|_| reads) else { return Vec::new() };
        let position = |partition| history.positions.get(&partition).map(|offset| (partition, *offset));
        self.assignment(client).into_iter().filter_map(position).collect()
    }

    /// The deleted offsets that its position has passed, and that neither it nor a member of its group has received.
    pub fn missed(&self, client: usize) -> Vec<Missed> {
        let passed = self.history.clients.get(client).map_or(&[][..], |history| &history.records.missed);
        if passed.is_empty() {
            return Vec::new();
        }
        let group = |client| self.config(client).remove("group.id");
        let is_reader = |other: &usize| *other == client || group(client).is_some_and(|id| group(*other) == Some(id));
        let readers: Vec<_> = (0..self.history.clients.len()).filter(is_reader).collect();
        let unread = |missed: &Missed| {
            let has_received = |offset| {
                readers
                    .iter()
                    .any(|reader| self.history.clients[*reader].records.has_received(&missed.partition, offset))
            };
            // A position is at or before the first offset that was never received.
            let first = missed.offsets.clone().find(|offset| !has_received(*offset))?;
            Some(Missed { offsets: first..missed.offsets.end, ..missed.clone() })
        };
        passed.iter().filter_map(unread).collect()
    }

    /// In the order of processing, with skipped records where they would have been. `None` without `handle`.
    /// Records that are only counted are left out.
    pub fn consumed(&self, client: usize) -> Option<Vec<Consumed<'a>>> {
        let history = self.history.clients.get(client).filter(|_| handles_records(self.snapshot.lab, client))?;
        let (records, group_id) = (&history.records, self.config(client).remove("group.id"));
        let processed =
            records.processed.iter().map(|processed| (processed.record.run, Consumed::Processed(processed)));

        let has_ended = matches!(self.client_status(client), Status::Crashed | Status::Closed);
        // A share group delivers a record until a member acknowledges it or it is archived.
        let offsets =
            self.group_of(client).filter(|group| !group.is_share_group()).map_or(&[][..], |group| &group.offsets);
        let mut seen = BTreeSet::new();
        let skipped = records.unprocessed.iter().chain(&records.received).filter(|record| {
            let (partition, offset) = (&record.partition, record.offset);
            (has_ended || record.restarts < history.restarts)
                && offsets.iter().any(|of| of.partition == *partition && of.committed > Some(offset))
                && !self.history.is_processed(client, group_id.as_deref(), record)
                && seen.insert((partition, offset))
        });

        let mut by_run: BTreeMap<u32, Vec<Consumed<'a>>> = BTreeMap::new();
        for (run, record) in processed.chain(skipped.map(|record| (record.restarts, Consumed::Skipped(record)))) {
            by_run.entry(run).or_default().push(record);
        }
        Some(by_run.into_values().flatten().collect())
    }
}
