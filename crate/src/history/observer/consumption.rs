//! What a consumer's application has processed, processed again, skipped or missed, and where it reads next.

use std::ops::Range;

use super::Observer;
use crate::experiment::ClientKind;
use crate::history::accumulated::{Missed, Processed, Received};
use crate::history::state::{GroupView, MemberView};
use crate::history::status::Status;
use crate::node::TopicPartition;
use crate::ordered::{BTreeMap, BTreeSet};

#[derive(Debug, Clone, Copy)]
pub(crate) enum Consumed<'a> {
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

    /// A consumer that has crashed is a member until its session times out.
    pub fn member(&self, client: usize) -> Option<&MemberView> {
        let history = self.history.clients.get(client)?;
        let instance_id = self.config(client).remove("group.instance.id");
        let mut members = self.group_of(client).into_iter().flat_map(|group| &group.members);
        // Two Java programs have the same default `client.id`, by which the history finds a member.
        let lab = self.snapshot.lab;
        let own = lab
            .consumer_state(client)
            .filter(|_| lab.programs().is_started_by_program(client));
        let member_id = own.map_or_else(|| history.member_id.clone(), |own| own.member_id);
        members.find(|member| {
            member_id.as_ref() == Some(&member.id) || (instance_id.is_some() && member.instance_id == instance_id)
        })
    }

    /// The partitions that a consumer has assigned itself, or that its coordinator has assigned to it and it has not
    /// revoked.
    pub fn assignment(&self, client: usize) -> Vec<TopicPartition> {
        let Some(history) = self.history.clients.get(client) else { return Vec::new() };
        let Some(member) = self.member(client) else { return history.assigned.clone() };
        member
            .assignment
            .iter()
            .filter(|partition| !history.revoked.contains(partition))
            .cloned()
            .collect()
    }

    /// In each partition of its assignment. A consumer that has crashed has none.
    pub fn positions(&self, client: usize) -> Vec<(TopicPartition, i64)> {
        let kind = self
            .snapshot
            .lab
            .experiment()
            .clients
            .get(client)
            .map(|client| client.kind);
        let reads = kind == Some(ClientKind::Consumer) && self.client_status(client) != Status::Crashed;
        let Some(history) = self.history.clients.get(client).filter(|_| reads) else { return Vec::new() };
        let position = |partition| history.positions.get(&partition).map(|offset| (partition, *offset));
        self.assignment(client).into_iter().filter_map(position).collect()
    }

    /// The deleted offsets that its position has passed, and that neither it nor a member of its group has received.
    pub fn missed(&self, client: usize) -> &[Missed] {
        let of_all = || {
            (0..self.history.clients.len())
                .map(|client| self.find_missed(client))
                .collect()
        };
        self.missed.get_or_init(of_all).get(client).map_or(&[], Vec::as_slice)
    }

    fn find_missed(&self, client: usize) -> Vec<Missed> {
        let passed = &self.history.clients[client].records.missed;
        if passed.is_empty() {
            return Vec::new();
        }
        let group_of = |client| self.config(client).remove("group.id");
        let group = group_of(client);
        let clients = self.history.clients.iter().enumerate();
        let readers: Vec<_> = clients
            .filter(|(other, _)| *other == client || (group.is_some() && group_of(*other) == group))
            .collect();
        let unread = |missed: &Missed| {
            // What lies between received offsets are markers and compacted records.
            let Missed { partition, offsets, .. } = missed;
            let last = readers
                .iter()
                .filter_map(|(_, reader)| reader.records.last_received(partition, offsets))
                .max();
            let offsets = last.map_or(offsets.start, |last| last + 1)..offsets.end;
            (!offsets.is_empty()).then(|| Missed { offsets, ..missed.clone() })
        };
        passed.iter().filter_map(unread).collect()
    }

    /// What any of these clients has missed, as disjoint ascending ranges.
    pub fn missed_offsets(&self, clients: &[usize]) -> BTreeMap<TopicPartition, Vec<Range<i64>>> {
        let mut missed: Vec<_> = clients.iter().flat_map(|client| self.missed(*client)).collect();
        missed.sort_by_key(|missed| missed.offsets.start);
        let mut merged: BTreeMap<TopicPartition, Vec<Range<i64>>> = BTreeMap::new();
        for Missed { partition, offsets, .. } in missed {
            let ranges = merged.entry(partition.clone()).or_default();
            match ranges.last_mut().filter(|last| offsets.start <= last.end) {
                Some(last) => last.end = last.end.max(offsets.end),
                None => ranges.push(offsets.clone()),
            }
        }
        merged
    }

    /// In the order of processing, with skipped records where they would have been. `None` without `handle`.
    /// Records that are only counted are left out.
    pub fn consumed(&self, client: usize) -> Option<Vec<Consumed<'a>>> {
        let history = self
            .history
            .clients
            .get(client)
            .filter(|_| self.snapshot.lab.programs().handles_records(client))?;
        let records = &history.records;
        let group_id = self.config(client).remove("group.id");
        let processed = records
            .processed
            .iter()
            .map(|processed| (processed.record.run, Consumed::Processed(processed)));

        let has_ended = matches!(self.client_status(client), Status::Crashed | Status::Closed);
        // A share group delivers a record until a member acknowledges it or it is archived.
        let offsets = self
            .group_of(client)
            .filter(|group| !group.is_share_group())
            .map_or(&[][..], |group| &group.offsets);
        let mut seen = BTreeSet::new();
        let skipped = records.unprocessed.iter().chain(&records.received).filter(|record| {
            let partition = &record.partition;
            let offset = record.offset;
            (has_ended || record.restarts < history.restarts)
                && offsets
                    .iter()
                    .any(|of| of.partition == *partition && of.committed > Some(offset))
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
