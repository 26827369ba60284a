//! Bounds the memory of a run without an end, as in the playground, by evicting its old records from the [`History`].
//!
//! The newest records are retained in full. An evicted record leaves only a count and its offset, which is enough to
//! keep the totals of lost, duplicated and repeated records. A history that evicts records is called *summarized*.
//!
//! The experiment file declares most clients. The *undeclared* ones are console tools and real Kafka programs.

use super::client_records::ClientRecords;
use super::{ClientRef, History, PartitionHistory, Processed, ReceivedRecord, SendState, TrackedSend, is_user_topic};
use crate::lab::simulation::Lab;

/// Eviction begins once a run has sent, appended and received more records than this in all.
const EVICTION_THRESHOLD: u64 = 2_000;

/// How many of the newest sends are retained. An older send stays too if it is at the end of its log, or if it is not
/// yet *settled*: it has no result, or a request with its record is still on the way.
const RECENT_SENDS: usize = 128;

/// How many offsets at the end of each log a summarized history shows one by one.
pub(crate) const TAIL_OFFSETS: i64 = 32;

/// How many of a client's newest received records are retained, and how many of its newest processed ones.
const RECENT_RECORDS: usize = 64;

/// How many records a client keeps that its program has received long ago, but never processed.
const EVICTED_UNPROCESSED_MAX: usize = 2_000;

/// A lost or delayed frame is forgotten after so many events.
const FAULTED_FRAME_EVENTS: u64 = 20_000;

impl History {
    /// Evicts the old records, if the run has many. `lab` has just executed the last event that was added.
    pub(crate) fn summarize(&mut self, lab: &Lab) {
        self.is_summarized |= self.sends.count() as u64 + self.produced + self.consumed > EVICTION_THRESHOLD;
        if !self.is_summarized {
            return;
        }

        let first_recent_id = self.sends.next_id.saturating_sub(RECENT_SENDS);
        self.evict_sends(first_recent_id);
        // A summarized history no longer recognizes a record that the application sends again.
        self.sends.first_id_by_content.clear();
        self.forget_finished_batches(first_recent_id);
        self.forget_evicted_batches();

        self.evict_consumed_records(lab);
        self.shares.evict_finished_ranges();
        self.faulted_frames
            .retain(|frame| frame.ordinal + FAULTED_FRAME_EVENTS >= self.event_count);
    }

    fn evict_sends(&mut self, first_recent_id: usize) {
        for send in std::mem::take(&mut self.sends.retained) {
            if send.id < first_recent_id && send.is_settled() && !self.is_at_end_of_log(&send) {
                self.keep_offsets_of(&send);
                self.count_result_of(&send);
            } else {
                self.sends.retained.push(send);
            }
        }
    }

    /// Whether a send's last append is within [`TAIL_OFFSETS`] of the end of its partition's log.
    fn is_at_end_of_log(&self, send: &TrackedSend) -> bool {
        let Some(partition) = send.appended_to().and_then(|name| self.partitions.get(name)) else { return false };
        // An append can lie beyond the end, if a new leader has a shorter log.
        let tail = partition.end - TAIL_OFFSETS..partition.end + TAIL_OFFSETS;
        send.appends
            .last()
            .is_some_and(|append| tail.contains(&append.offset))
    }

    /// Keeps what is needed to tell later whether the record of an evicted send is lost or duplicated.
    fn keep_offsets_of(&mut self, send: &TrackedSend) {
        if let Some(partition) = send.appended_to().and_then(|name| self.partitions.get_mut(name)) {
            partition.add_evicted_send(send);
        } else if send.state == SendState::Acknowledged && send.appends.is_empty() && is_user_topic(&send.topic) {
            self.sends.evicted.never_appended += 1;
            if send.acks_all {
                self.sends.evicted.never_appended_with_acks_all += 1;
            }
        }
    }

    /// Adds the result of an evicted send to the totals of the run and of its client.
    fn count_result_of(&mut self, send: &TrackedSend) {
        // A real Kafka program's retry can be tracked as a second send of the same record. Only one of the two counts.
        if send.is_extra_attempt {
            return;
        }

        match send.state {
            SendState::Acknowledged => self.sends.evicted.acknowledged += 1,
            SendState::Failed => self.sends.evicted.failed += 1,
            _ => {}
        }

        let client = match send.sender {
            Some(ClientRef::Declared(index)) => self.clients.get_mut(index),
            Some(sender) => Some(self.undeclared_clients.entry(sender).or_default()),
            None => None,
        };
        let Some(client) = client else { return };
        let counts = client.records.older_counts.entry(send.topic.clone()).or_default();
        match send.state {
            SendState::Acknowledged => counts.acknowledged += 1,
            _ => counts.failed += 1,
        }
    }

    /// Forgets the requests and batches to which no later event can refer.
    fn forget_finished_batches(&mut self, first_recent_id: usize) {
        // The requests are moved out, because the closure below borrows `self.sends` while they are filtered.
        let mut requests = std::mem::take(&mut self.sends.requests);
        // A recent send may be referenced although it is settled. With acks=0 a send is acknowledged at once, while its
        // append can still be waiting for the verification of a transaction.
        let may_be_referenced = |id: &usize| {
            self.sends
                .get(*id)
                .is_some_and(|send| !send.is_settled() || send.id >= first_recent_id)
        };
        requests.retain(|_, batches| {
            batches
                .iter()
                .flat_map(|batch| &batch.send_ids)
                .any(may_be_referenced)
        });

        for client in &mut self.clients {
            client.send_id_by_call.retain(|_, id| may_be_referenced(id));
            client
                .batches
                .retain(|_, batch| batch.send_ids.iter().any(may_be_referenced));
        }
        for undeclared in self.undeclared_sends.values_mut() {
            undeclared
                .batches
                .retain(|_, pending| pending.batch.send_ids.iter().any(may_be_referenced));
        }
        self.sends.requests = requests;
    }

    /// Forgets the appended batches whose sends have all been evicted.
    fn forget_evicted_batches(&mut self) {
        let is_retained = |id: &usize| self.sends.index_of(*id).is_some();
        for partition in self.partitions.values_mut() {
            partition
                .send_ids_by_batch
                .retain(|_, ids| ids.iter().any(is_retained));
        }
    }

    /// Evicts each client's old received and processed records.
    fn evict_consumed_records(&mut self, lab: &Lab) {
        for client in self.undeclared_clients.values_mut() {
            client.records.evict_received();
        }

        for (index, client) in lab.experiment().clients.iter().enumerate().take(self.clients.len()) {
            let records = &mut self.clients[index].records;
            records.evict_processed();
            let newly_evicted = records.evict_received();

            // Only a program that reports what it processes can be seen to skip a record.
            if lab.programs().handles_records(index) {
                let config = lab.config_of(client);
                let group = config.get("group.id").map(String::as_str);
                self.keep_unprocessed(index, group, newly_evicted);
            } else {
                records.evicted_unprocessed = Vec::new();
            }
        }
    }

    /// Keeps a client's evicted records that nobody in its group has processed, so that they can be shown as skipped.
    /// The records kept by earlier evictions are checked again, because they may have been processed since.
    fn keep_unprocessed(&mut self, client: usize, group: Option<&str>, newly_evicted: Vec<ReceivedRecord>) {
        let mut kept = std::mem::take(&mut self.clients[client].records.evicted_unprocessed);
        kept.extend(newly_evicted);
        kept.retain(|record| !self.is_processed(client, group, record));
        kept.drain(..kept.len().saturating_sub(EVICTED_UNPROCESSED_MAX));
        self.clients[client].records.evicted_unprocessed = kept;
    }
}

impl PartitionHistory {
    /// Keeps the offset at which an evicted send was acknowledged, and the offsets of its duplicates.
    fn add_evicted_send(&mut self, send: &TrackedSend) {
        let leader = self.last_leader.and_then(|leader| self.replicas.get(&leader.node));
        let mut copies_in_log = send
            .appends
            .iter()
            .filter(|append| leader.is_some_and(|log| log.has_append(append)));

        // The first copy in the leader's log counts as the record, and the others as duplicates. If that log has no
        // copy, the send's last append counts as the record.
        let first = copies_in_log.next().or(send.appends.last());
        if send.state == SendState::Acknowledged
            && let Some(first) = first
        {
            let offsets = &mut self.offsets_by_epoch.entry(first.leader_epoch).or_default().evicted;
            offsets.acknowledged.insert(first.offset);
            if send.acks_all {
                offsets.acknowledged_with_acks_all.insert(first.offset);
            }
        }

        for copy in copies_in_log {
            let offsets = &mut self.offsets_by_epoch.entry(copy.leader_epoch).or_default().evicted;
            offsets.duplicates.insert(copy.offset);
        }
    }
}

impl ClientRecords {
    /// Replaces all but the newest processed records with counts.
    fn evict_processed(&mut self) {
        let evicted_count = self.processed.len().saturating_sub(RECENT_RECORDS);
        for Processed { record, is_repeated, .. } in self.processed.drain(..evicted_count) {
            let counts = self.older_counts.entry(record.partition.topic).or_default();
            counts.processed += 1;
            if is_repeated {
                counts.repeated += 1;
            }
        }
    }

    /// Replaces all but the newest received records with counts, and returns the evicted records.
    fn evict_received(&mut self) -> Vec<ReceivedRecord> {
        let evicted_count = self.received.len().saturating_sub(RECENT_RECORDS);
        let evicted: Vec<_> = self.received.drain(..evicted_count).collect();
        for record in &evicted {
            let counts = self.older_counts.entry(record.partition.topic.clone()).or_default();
            counts.received += 1;
        }
        evicted
    }
}
