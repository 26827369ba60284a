//! What a consumer's application has processed, processed again, skipped or missed, and where it reads next.
//!
//! A record is *processed* when the program has handled it. It is *skipped* if a poll returned it and its offset was
//! committed, but nobody processed it. It is *missed* if it was deleted before the consumer read it. A `client` is an
//! index into the experiment's clients.

use std::ops::Range;

use super::Observer;
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::presentation::history::accumulated::{ClientHistory, MissedRange, Processed, ReceivedRecord};
use crate::presentation::history::state::{GroupView, MemberView};
use crate::presentation::history::status::ProcessStatus;
use crate::protocol::node::TopicPartition;
use crate::simulator::script::ClientKind;

/// What a consumer's program has done with a record that it received.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Consumed<'a> {
    Processed(&'a Processed),
    /// A record that a poll returned before a crash or a close, that no member processed, and that is now below the
    /// committed offset.
    Skipped(&'a ReceivedRecord),
}

impl Consumed<'_> {
    pub(crate) fn partition(&self) -> &TopicPartition {
        match self {
            Consumed::Processed(processed) => &processed.record.partition,
            Consumed::Skipped(record) => &record.partition,
        }
    }
}

impl<'a> Observer<'a> {
    fn configured_group_id(&self, client: usize) -> Option<String> {
        self.config(client).remove("group.id")
    }

    pub(crate) fn group_of(&self, client: usize) -> Option<&GroupView> {
        self.group(self.config(client).get("group.id")?)
    }

    /// The group member that a consumer is. A consumer that has crashed is a member until its session times out.
    pub(crate) fn member(&self, client: usize) -> Option<&MemberView> {
        let history = self.history.clients.get(client)?;
        let instance_id = self.config(client).remove("group.instance.id");
        let mut members = self.group_of(client).into_iter().flat_map(|group| &group.members);

        // The history finds a member by `client.id`, but two Java programs have the same default one. So a consumer
        // that a Java program has created is asked for its member id.
        let lab = self.snapshot.lab;
        let member_id = match lab.consumer_state(client) {
            Some(consumer) if lab.programs().is_started_by_program(client) => consumer.member_id,
            _ => history.member_id.clone(),
        };

        members.find(|member| {
            let is_same_static_member = instance_id.is_some() && member.instance_id == instance_id;
            member_id.as_ref() == Some(&member.id) || is_same_static_member
        })
    }

    /// The partitions that a consumer has assigned itself, or that its coordinator has assigned to it and it has not
    /// revoked.
    pub(crate) fn assignment(&self, client: usize) -> Vec<TopicPartition> {
        let Some(history) = self.history.clients.get(client) else { return Vec::new() };
        let Some(member) = self.member(client) else { return history.assigned.clone() };
        member
            .assignment
            .iter()
            .filter(|partition| !history.revoked.contains(partition))
            .cloned()
            .collect()
    }

    /// A consumer's position in each partition of its assignment. A consumer that has crashed has none.
    pub(crate) fn positions(&self, client: usize) -> Vec<(TopicPartition, i64)> {
        let declared = self.snapshot.lab.experiment().clients.get(client);
        let is_consumer = declared.is_some_and(|declared| declared.kind == ClientKind::Consumer);
        if !is_consumer || self.client_status(client) == ProcessStatus::Crashed {
            return Vec::new();
        }

        let Some(history) = self.history.clients.get(client) else { return Vec::new() };
        let position = |partition| history.positions.get(&partition).map(|offset| (partition, *offset));
        self.assignment(client).into_iter().filter_map(position).collect()
    }

    /// The deleted offsets that a client's position has passed, and that no member of its group has received.
    pub(crate) fn missed(&self, client: usize) -> &[MissedRange] {
        let clients = 0..self.history.clients.len();
        let by_client = self
            .missed
            .get_or_init(|| clients.map(|client| self.find_missed(client)).collect());
        by_client.get(client).map_or(&[], Vec::as_slice)
    }

    fn find_missed(&self, client: usize) -> Vec<MissedRange> {
        let candidates = &self.history.clients[client].records.missed;
        if candidates.is_empty() {
            return Vec::new();
        }

        let readers = self.histories_of_group(client);
        let mut missed = Vec::new();
        for range in candidates {
            // Only the offsets after the last received one were missed. Gaps before it are markers and compacted
            // records.
            let last_received = readers
                .iter()
                .filter_map(|reader| reader.records.last_received(&range.partition, &range.offsets))
                .max();
            let first_missed = last_received.map_or(range.offsets.start, |last| last + 1);
            if first_missed < range.offsets.end {
                missed.push(MissedRange { offsets: first_missed..range.offsets.end, ..range.clone() });
            }
        }
        missed
    }

    /// The histories of a client and of the other clients with the same `group.id`.
    fn histories_of_group(&self, client: usize) -> Vec<&'a ClientHistory> {
        let group_id = self.configured_group_id(client);

        let mut histories = Vec::new();
        for (other, history) in self.history.clients.iter().enumerate() {
            if other == client || (group_id.is_some() && self.configured_group_id(other) == group_id) {
                histories.push(history);
            }
        }
        histories
    }

    /// What any of these clients has missed, as disjoint ascending ranges.
    pub(crate) fn missed_offsets(&self, clients: &[usize]) -> BTreeMap<TopicPartition, Vec<Range<i64>>> {
        let mut missed: Vec<_> = clients.iter().flat_map(|client| self.missed(*client)).collect();
        missed.sort_by_key(|missed| missed.offsets.start);

        let mut merged: BTreeMap<TopicPartition, Vec<Range<i64>>> = BTreeMap::new();
        for MissedRange { partition, offsets, .. } in missed {
            let ranges = merged.entry(partition.clone()).or_default();
            match ranges.last_mut().filter(|last| offsets.start <= last.end) {
                Some(last) => last.end = last.end.max(offsets.end),
                None => ranges.push(offsets.clone()),
            }
        }

        merged
    }

    /// The records that a client has processed, in order, with skipped records where they would have been. The older
    /// records of a long run, which the history has evicted, are left out. Returns `None` for a program that does not
    /// report what it processes, as a Java program does by calling `handle`.
    pub(crate) fn consumed(&self, client: usize) -> Option<Vec<Consumed<'a>>> {
        let history = self.history.clients.get(client)?;
        if !self.snapshot.lab.programs().handles_records(client) {
            return None;
        }

        // The records are grouped by how often the program had restarted before them. In each group, the skipped
        // records follow the processed ones.
        let mut by_restarts: BTreeMap<u32, Vec<Consumed<'a>>> = BTreeMap::new();
        let mut add = |restarts, consumed| by_restarts.entry(restarts).or_default().push(consumed);
        for processed in &history.records.processed {
            let restarts = processed.record.run;
            add(restarts, Consumed::Processed(processed));
        }
        for record in self.skipped(client, history) {
            add(record.restarts, Consumed::Skipped(record));
        }
        Some(by_restarts.into_values().flatten().collect())
    }

    /// The records that are [`Consumed::Skipped`], each once.
    fn skipped(&self, client: usize, history: &'a ClientHistory) -> Vec<&'a ReceivedRecord> {
        let group_id = self.configured_group_id(client);
        let has_ended = matches!(self.client_status(client), ProcessStatus::Crashed | ProcessStatus::Closed);
        // A share group skips nothing: it delivers a record until a member acknowledges it or it is archived.
        let offsets = match self.group_of(client) {
            Some(group) if !group.is_share_group() => group.offsets.as_slice(),
            _ => &[],
        };
        let is_committed = |record: &ReceivedRecord| {
            offsets.iter().any(|known| {
                known.partition == record.partition
                    && known.committed.is_some_and(|committed| committed > record.offset)
            })
        };

        let mut seen = BTreeSet::new();
        let mut skipped = Vec::new();
        let records = &history.records;
        for record in records.evicted_unprocessed.iter().chain(&records.received) {
            let has_stopped_since = has_ended || record.restarts < history.restarts;
            let is_skipped = has_stopped_since
                && is_committed(record)
                && !self.history.is_processed(client, group_id.as_deref(), record);
            if !is_skipped {
                continue;
            }

            let is_first_receipt = seen.insert((&record.partition, record.offset));
            if is_first_receipt {
                skipped.push(record);
            }
        }
        skipped
    }
}
