//! Checks three guarantees of share groups: one member holds a record at a time, no record is lost, and no record is
//! delivered again after it was accepted.
//!
//! Locks exist only in a leader's memory, and a deposed leader may still deliver records. So, as in Kafka, there is one
//! holder only within each leader epoch, and an acceptance binds only the leaders of its own epoch and of later ones.
//!
//! The checker combines two sources:
//!
//! - The leaders' transitions show each *acquisition*, which locks a record for a member, and each stored acceptance.
//! - The members' calls show each *receipt*, which is a poll that returns the record, and what the application has
//!   *processed*: accepted or rejected, whether or not that reached a leader.

use super::{Call, Check, Client, Scope, violation};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::native::simulation::scenario::{OUTPUT_TOPIC, SHARE_GROUP, TOPIC};
use crate::protocol::node::{
    AcknowledgeType, Command, Instant, Invariant, RecordState, Reply, ShareTransition, TopicPartition, TransitionCause,
    earliest,
};
use crate::simulator::sim::ProcessId;

type RecordId = (TopicPartition, i64);

#[derive(Default)]
struct Record {
    /// How often a leader acquired the record for a member.
    acquisitions: i32,
    /// How often a poll returned the record.
    receipts: i32,
    /// The highest leader epoch of an acquisition.
    acquired_in: Option<i32>,
    /// The lowest leader epoch of a stored acceptance.
    accepted_in: Option<i32>,
    is_processed: bool,
}

/// One broker's share partition, since it was loaded.
struct Leader {
    epoch: i32,
    /// The member and the expiry of each locked offset.
    locks: BTreeMap<i64, (String, Instant)>,
}

#[derive(Default)]
struct Member {
    /// The acceptances that the next poll or commit sends.
    accepted: Vec<RecordId>,
    /// The records with renewed locks, which a poll returns again without an acquisition.
    renewed: BTreeSet<RecordId>,
}

#[derive(Default)]
pub(super) struct ShareGroup {
    records: BTreeMap<RecordId, Record>,
    leaders: BTreeMap<(ProcessId, TopicPartition), Leader>,
    members: BTreeMap<String, Member>,
}

impl ShareGroup {
    pub(crate) fn on_start(&mut self, client: &Client) {
        self.members.remove(&client.name);
    }

    pub(crate) fn on_load(&mut self, process: ProcessId, partition: &TopicPartition, epoch: i32) {
        self.leaders
            .insert((process, partition.clone()), Leader { epoch, locks: BTreeMap::new() });
    }

    pub(crate) fn on_transition(&mut self, process: ProcessId, now: Instant, change: &ShareTransition) -> Check {
        let Some(leader) = self.leaders.get_mut(&(process, change.partition.clone())) else { return Ok(()) };
        for offset in change.first_offset..=change.last_offset {
            leader.update_lock(offset, now, change)?;

            let record = self.records.entry((change.partition.clone(), offset)).or_default();
            // An acceptance and an acquisition by another leader can be observed in either order, so each is checked
            // against the other.
            let is_redelivered = if change.cause == TransitionCause::Fetched {
                record.acquisitions += 1;
                record.acquired_in = record.acquired_in.max(Some(leader.epoch));
                record.accepted_in.is_some_and(|epoch| epoch <= leader.epoch)
            } else if change.state == RecordState::Acknowledged {
                record.accepted_in = earliest(&[record.accepted_in, Some(leader.epoch)]);
                // The acquisition in this leader's own epoch is the one that is being accepted.
                record.acquired_in.is_some_and(|epoch| epoch > leader.epoch)
            } else {
                false
            };
            if is_redelivered {
                let description = format!("offset {offset} was delivered after its acceptance");
                return violation(Invariant::AcceptanceIsKept, &change.partition, description);
            }
        }
        Ok(())
    }

    /// Takes a call of one of the group's members.
    pub(crate) fn on_call(&mut self, call: Call<'_>, scope: Scope<'_>) -> Check {
        let member = self.members.entry(call.client.name.clone()).or_default();
        match (call.command, call.reply) {
            (Command::Acknowledge { partition, offset, kind }, Some(Reply::Done)) => {
                let id = (partition.clone(), *offset);
                let record = self.records.entry(id.clone()).or_default();
                if matches!(kind, AcknowledgeType::Accept | AcknowledgeType::Reject) {
                    record.is_processed = true;
                }
                member.acknowledge(id, *kind);
            }
            // These calls send the pending acceptances, so from their start the records count as processed.
            (Command::Poll { .. } | Command::CommitSync { .. } | Command::CommitAsync { .. }, None) => {
                for id in &member.accepted {
                    self.records.entry(id.clone()).or_default().is_processed = true;
                }
            }
            // A successful commit confirms that the acceptances are stored. An acceptance that no leader has reported
            // is attributed to the epoch of the record's latest acquisition.
            (Command::CommitSync { .. }, Some(Reply::Done)) => {
                for id in member.accepted.drain(..) {
                    let record = self.records.entry(id).or_default();
                    record.accepted_in = record.accepted_in.or(record.acquired_in);
                }
            }
            // A poll has returned records. It does not confirm the earlier acceptances, so they are forgotten.
            (_, Some(Reply::Acquired { records, .. })) => {
                member.accepted.clear();
                for polled in records.iter().filter(|polled| scope(&polled.partition)) {
                    let id = (polled.partition.clone(), polled.offset);
                    let record = self.records.entry(id.clone()).or_default();
                    member.receive(call.client, id, record)?;
                }
            }
            // The call has ended without confirming the acceptances, so it is unknown whether they are stored.
            (Command::Poll { .. } | Command::CommitSync { .. } | Command::CommitAsync { .. }, Some(_)) => {
                member.accepted.clear();
            }
            _ => {}
        }
        Ok(())
    }

    /// Checks that every committed record was processed or has reached the delivery limit, and that no member has
    /// polled an uncommitted record of the output topic.
    fn audit(&self, committed: &BTreeSet<RecordId>, delivery_limit: i32) -> Check {
        let is_finished = |record: &Record| record.is_processed || record.acquisitions >= delivery_limit;
        let unfinished = committed
            .iter()
            .find(|id| !self.records.get(*id).is_some_and(is_finished));
        if let Some((partition, offset)) = unfinished {
            let description = format!("offset {offset} was neither processed nor delivered {delivery_limit} times");
            return violation(Invariant::EveryRecordIsDelivered, partition, description);
        }

        for (id @ (partition, offset), record) in &self.records {
            if partition.topic == OUTPUT_TOPIC && record.receipts > 0 && !committed.contains(id) {
                let description = format!("aborted read: a share consumer polled offset {offset}");
                return violation(Invariant::NoAbortedReads, partition, description);
            }
        }
        Ok(())
    }
}

impl Member {
    /// Takes an explicit acknowledgement. It replaces an acceptance of the same record that is not sent yet.
    fn acknowledge(&mut self, id: RecordId, kind: AcknowledgeType) {
        self.accepted.retain(|other| *other != id);
        if kind == AcknowledgeType::Accept {
            self.accepted.push(id);
        } else if kind == AcknowledgeType::Renew {
            self.renewed.insert(id);
        }
    }

    /// Takes a record that a poll has returned. Fails if the record now has more receipts than acquisitions.
    fn receive(&mut self, client: &Client, id: RecordId, record: &mut Record) -> Check {
        let was_renewed = self.renewed.remove(&id);
        if !was_renewed {
            record.receipts += 1;
        }

        if record.receipts > record.acquisitions {
            let (partition, offset) = &id;
            let description = format!("{} polled offset {offset} without a lock", client.name);
            return violation(Invariant::OneHolderPerRecord, partition, description);
        }

        // In implicit mode, the next poll or commit accepts every record of this poll.
        if !client.acknowledges_explicitly {
            self.accepted.push(id);
        }
        Ok(())
    }
}

impl Leader {
    /// Applies a transition to the lock of one offset. Fails if the offset was locked and this transition may not
    /// change that.
    fn update_lock(&mut self, offset: i64, now: Instant, change: &ShareTransition) -> Check {
        let previous = match change.lock {
            Some(lock) => self.locks.insert(offset, (change.member_id.clone(), now + lock)),
            None => self.locks.remove(&offset),
        };
        let Some((holder, expiry)) = previous else { return Ok(()) };

        let is_allowed = match change.cause {
            TransitionCause::Fetched | TransitionCause::Loaded => false,
            TransitionCause::LockExpired => now >= expiry,
            TransitionCause::Acknowledged(_) | TransitionCause::SessionClosed => change.member_id == holder,
            TransitionCause::Gap => true,
        };
        if is_allowed {
            return Ok(());
        }
        let description = format!("{holder} holds offset {offset}, which changed by {:?}", change.cause);
        violation(Invariant::OneHolderPerRecord, &change.partition, description)
    }
}

#[derive(Default)]
pub(super) struct ShareGroups {
    groups: BTreeMap<String, ShareGroup>,
    /// The committed records of the topics of [`SHARE_GROUP`], as ordinary consumers have read them.
    committed: BTreeSet<RecordId>,
}

impl ShareGroups {
    pub(crate) fn group(&mut self, id: &str) -> &mut ShareGroup {
        self.groups.entry(id.to_owned()).or_default()
    }

    /// Takes a call of any client. The polls of ordinary consumers show which records are committed.
    pub(crate) fn on_call(&mut self, call: Call<'_>, scope: Scope<'_>) -> Check {
        if let Some(Reply::Polled { records, .. }) = call.reply {
            // Transactions write the output topic, so only a read_committed consumer shows what is committed there.
            let is_committed = |topic: &str| topic == TOPIC || (topic == OUTPUT_TOPIC && call.client.is_read_committed);
            let records = records.iter().filter(|record| is_committed(&record.partition.topic));
            self.committed
                .extend(records.map(|record| (record.partition.clone(), record.offset)));
        }

        match &call.client.group {
            Some(id) => self.group(id).on_call(call, scope),
            None => Ok(()),
        }
    }

    /// The checks after every program has ended.
    pub(crate) fn audit(&self, delivery_limit: i32) -> Check {
        self.groups
            .get(SHARE_GROUP)
            .map_or(Ok(()), |group| group.audit(&self.committed, delivery_limit))
    }
}
