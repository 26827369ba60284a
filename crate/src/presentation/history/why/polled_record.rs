//! Looks up the polls that returned one record, and the commits of the consumer's group in its partition. The
//! explanations of a repeated and of a skipped record both compare these.

use super::context::Context;
use super::{CausalEvent, CausalStep, WhyQuery};
use crate::kafka::client::ConsumerConfig;
use crate::presentation::history::state::client_of;
use crate::protocol::node::{EffectKind, Note, Reply, TopicPartition};
use crate::simulator::sim::{Event, ProcessId};

/// The record that is being explained, and a consumer that may have polled it.
pub(super) struct PolledRecord<'cx, 'run> {
    pub cx: &'cx Context<'run>,
    /// The consumer, as an index into the experiment's clients.
    pub client: usize,
    /// The consumer's current `group.id`.
    pub group: Option<String>,
    pub partition: &'cx TopicPartition,
    pub offset: i64,
}

/// A poll that returned the record.
#[derive(Clone, Copy)]
pub(super) struct Poll<'run> {
    pub client: usize,
    /// The client's process in the simulator.
    pub process: ProcessId,
    pub event: &'run Event,
}

/// A commit of the group's offset in the record's partition.
pub(super) struct Commit {
    /// The commit as an entry of the explanation.
    pub step: CausalStep,
    pub is_past_record: bool,
}

impl<'cx, 'run> PolledRecord<'cx, 'run> {
    pub(super) fn new(cx: &'cx Context<'run>, client: usize, query: &'cx WhyQuery) -> Option<Self> {
        let group = cx.client_setting(client, "group.id");
        Some(PolledRecord { cx, client, group, partition: query.partition.as_ref()?, offset: query.offset? })
    }

    /// The polls of the consumer and its group that returned the record, oldest first.
    pub(super) fn polls(&self) -> Vec<Poll<'run>> {
        let is_in_group = |client| self.group.is_some() && self.setting_or_default(client, "group.id") == self.group;
        let polls = self.cx.events().filter_map(|event| self.poll_in(event));
        polls
            .filter(|poll| poll.client == self.client || is_in_group(poll.client))
            .collect()
    }

    fn poll_in(&self, event: &'run Event) -> Option<Poll<'run>> {
        let returns_record = |effect: &EffectKind| {
            let EffectKind::Reply(_, Reply::Polled { records, .. }) = effect else { return false };
            records
                .iter()
                .any(|record| record.offset == self.offset && record.partition == *self.partition)
        };
        if !event.effects().iter().any(|effect| returns_record(&effect.kind)) {
            return None;
        }

        let process = event.process()?;
        Some(Poll { client: client_of(self.cx.lab(), process)?, process, event })
    }

    /// The group's commit in this event, outside a transaction or in one.
    pub(super) fn commit_in(&self, event: &Event) -> Option<Commit> {
        let committed_offset = event.notes().find_map(|note| match note {
            Note::OffsetCommitted { group, partition, offset, .. } => {
                self.is_own_group_and_partition(group, partition).then_some(*offset)
            }
            _ => None,
        })?;
        let step = self.cx.step(event, CausalEvent::Committed { committed_offset });
        Some(Commit { step, is_past_record: committed_offset > self.offset })
    }

    pub(super) fn is_own_group_and_partition(&self, group: &str, partition: &TopicPartition) -> bool {
        self.group.as_deref() == Some(group) && partition == self.partition
    }

    pub(super) fn setting_or_default(&self, client: usize, key: &str) -> Option<String> {
        let default = || {
            ConsumerConfig::known_keys()
                .into_iter()
                .find(|known| known.name == key)?
                .default
        };
        self.cx.client_setting(client, key).or_else(default)
    }

    pub(super) fn is_auto_commit_on(&self, client: usize) -> bool {
        self.setting_or_default(client, "enable.auto.commit")
            .is_some_and(|value| value.trim().eq_ignore_ascii_case("true"))
    }
}
