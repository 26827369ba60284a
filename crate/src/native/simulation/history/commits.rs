//! Checks that a group's stored offset is that of its last acknowledged commit, or of a commit that was appended later.
//!
//! Offsets may decrease, so commits are ordered by the events in which a coordinator appended them. For example, a
//! coordinator appends 9, 5 and 2, and the client gets an acknowledgement for 5. The stored offset may then be 5 or 2,
//! but not 9.

use super::{Call, Check, Scope, violation};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{Command, Invariant, Reply, TopicPartition, TransactionCommand};

/// A commit that a coordinator has appended to its log.
struct Append {
    /// The ordinal of the event in which it was appended.
    event: u64,
    offset: i64,
}

/// The commits of one group for one partition.
#[derive(Default)]
struct Appends {
    /// Oldest first.
    all: Vec<Append>,
    /// The index in `all` of the last append that was acknowledged. `None` if there is none, or if it has expired.
    acknowledged: Option<usize>,
}

struct Commit {
    /// The ordinal of the event in which the client began the call.
    started: u64,
    group: String,
    offsets: Vec<(TopicPartition, i64)>,
}

#[derive(Default)]
pub(super) struct Commits {
    groups: BTreeMap<String, BTreeMap<TopicPartition, Appends>>,
    /// The commits in each producer's current transaction.
    transactional: BTreeMap<String, Vec<Commit>>,
}

impl Commits {
    pub(crate) fn on_append(&mut self, event: u64, group: &str, partition: &TopicPartition, offset: i64) {
        self.appends(group, partition).all.push(Append { event, offset });
    }

    pub(crate) fn on_expiry(&mut self, group: &str, partition: &TopicPartition) {
        self.appends(group, partition).acknowledged = None;
    }

    pub(crate) fn on_call(&mut self, call: Call<'_>, scope: Scope<'_>) -> Check {
        let Call { client, started, .. } = call;
        match (call.command, call.reply) {
            (Command::CommitSync { .. } | Command::CommitAsync { .. }, Some(Reply::Offsets(offsets))) => {
                let group = client.group.clone().unwrap_or_default();
                self.acknowledge(&Commit { started, group, offsets: offsets.clone() }, scope)?;
            }
            (Command::Transaction(TransactionCommand::SendOffsets { offsets, group }), Some(Reply::Done)) => {
                let offsets = offsets
                    .iter()
                    .map(|(partition, committed)| (partition.clone(), committed.offset));
                let commit = Commit { started, group: group.group_id.clone(), offsets: offsets.collect() };
                self.transactional
                    .entry(client.name.clone())
                    .or_default()
                    .push(commit);
            }
            // Any other transaction call that succeeds ends the pending commits. Only a commit acknowledges them.
            (Command::Transaction(command), Some(Reply::Done)) => {
                let commits = self.transactional.remove(&client.name).unwrap_or_default();
                if *command == TransactionCommand::Commit {
                    for commit in &commits {
                        self.acknowledge(commit, scope)?;
                    }
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// Checks the offsets of the group's current coordinator.
    pub(crate) fn check_stored(&self, group: &str, stored: &[(TopicPartition, i64)], scope: Scope<'_>) -> Check {
        for (partition, appends) in self.groups.get(group).into_iter().flatten() {
            let Some(acknowledged) = appends.acknowledged else { continue };
            if !scope(partition) {
                continue;
            }

            // `stored` includes the pending offsets of transactions, so it can have several for one partition.
            let found: Vec<i64> = stored
                .iter()
                .filter(|(stored_partition, _)| stored_partition == partition)
                .map(|(_, offset)| *offset)
                .collect();
            let allowed = &appends.all[acknowledged..];
            if !allowed.iter().any(|append| found.contains(&append.offset)) {
                let offset = appends.all[acknowledged].offset;
                let description = format!("group {group} committed offset {offset}, but its coordinator has {found:?}");
                return violation(Invariant::AcknowledgedCommitIsKept, partition, description);
            }
        }
        Ok(())
    }

    /// Marks a commit as acknowledged. For each partition, the coordinator must have appended its offset after the call
    /// began.
    fn acknowledge(&mut self, commit: &Commit, scope: Scope<'_>) -> Check {
        for (partition, offset) in commit.offsets.iter().filter(|(partition, _)| scope(partition)) {
            let appends = self.appends(&commit.group, partition);
            let index = appends
                .all
                .iter()
                .position(|append| append.event > commit.started && append.offset == *offset);
            if index.is_none() {
                let description = format!("a commit of offset {offset} was acknowledged but never appended");
                return violation(Invariant::AcknowledgedCommitIsKept, partition, description);
            }
            appends.acknowledged = appends.acknowledged.max(index);
        }
        Ok(())
    }

    fn appends(&mut self, group: &str, partition: &TopicPartition) -> &mut Appends {
        self.groups
            .entry(group.to_owned())
            .or_default()
            .entry(partition.clone())
            .or_default()
    }
}
