//! What each client has called, received and processed.
//!
//! A summarized history (see [`History`]) keeps only a client's newest records one by one, and counts the others.

use std::ops::Range;

use bytes::Bytes;

use super::meter::TopicMeters;
use super::offset_set::OffsetSet;
use super::partitions::is_user_topic;
use super::sends::{ProducerBatch, SendOptions};
use super::{History, PartitionHistory, Send, SendState, Sender, kept};
use crate::history::recording::{Processing, Recording};
use crate::lab::Lab;
use crate::node::{
    CallId, Command, ConsumerRecord, EffectKind, Input, Instant, Note, RawResponse, RebalanceEvent, Reply,
    TopicPartition, TransactionCommand,
};
use crate::ordered::BTreeMap;
use crate::runner::ProcessedRecord;
use crate::sim::{Event, EventKind, WriteId};
use crate::wire::ErrorCode;

/// How many of a client's newest received records a summarized history keeps; likewise of the processed ones.
const RECENT_RECORDS: usize = 64;

/// How many older records a summarized history keeps because they have not been processed.
const UNPROCESSED_MAX: usize = 2_000;

/// How many ranges of missed offsets a client keeps.
const MISSED_MAX: usize = 64;

pub(super) type ProcessedOffsets = BTreeMap<TopicPartition, OffsetSet>;

#[derive(Debug, Clone, Default)]
pub(crate) struct ClientHistory {
    /// Whether the client has made a call since t = 0.
    pub is_active: bool,
    pub is_closed: bool,
    pub restarts: u32,
    /// The number of retries. It counts records for a real client, and batches for a simulated one.
    pub retries: usize,
    /// The program line that crashed it.
    pub crash_line: Option<u32>,
    /// The class of the last exception or the name of the last retried error, until the next success.
    pub error: Option<&'static str>,
    /// The partitions of the last `assign()`.
    pub assigned: Vec<TopicPartition>,
    /// The partitions that its rebalance listener has seen revoked or lost, and that have not been reassigned to it.
    pub revoked: Vec<TopicPartition>,
    /// Its member id since the last restart.
    pub member_id: Option<String>,
    pub positions: BTreeMap<TopicPartition, i64>,
    pub records: ClientRecords,
    client_id: String,
    /// Its `acks` as in a Produce request: 0, 1, or -1 for all.
    acks: i16,
    transactional_id: Option<String>,
    /// Its last call that begins or ends a transaction.
    transaction_call: Option<TransactionCall>,
    /// Its call of `close()`.
    closing: Option<CallId>,
    /// Send ids by call.
    pub(super) sends: BTreeMap<CallId, usize>,
    pub(super) batches: BTreeMap<u64, ProducerBatch>,
}

#[derive(Debug, Clone, Copy)]
enum TransactionCall {
    Begin(CallId),
    End(CallId),
}

/// A client's records, across restarts.
#[derive(Debug, Clone, Default)]
pub(crate) struct ClientRecords {
    pub received: Vec<Received>,
    pub processed: Vec<Processed>,
    /// Records that are too old for `received`, and were not processed. The program has perhaps skipped them.
    pub unprocessed: Vec<Received>,
    /// The records that are only counted, by topic.
    pub older: BTreeMap<String, OlderRecords>,
    /// The newest ranges of offsets that were deleted before the client had read them.
    pub missed: Vec<Missed>,
    /// A producer's sent records, or a consumer's received ones.
    pub meters: TopicMeters,
    /// The offsets that the client has received, by leader epoch.
    received_offsets: BTreeMap<i32, ProcessedOffsets>,
    processed_offsets: ProcessedOffsets,
}

#[derive(Debug, Clone)]
pub(crate) struct Missed {
    pub partition: TopicPartition,
    pub offsets: Range<i64>,
    /// The event in which the consumer's position moved past them.
    pub event: u64,
}

/// Counts of the records that a summarized history no longer keeps one by one.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct OlderRecords {
    pub acknowledged: usize,
    /// The sends that failed or were abandoned.
    pub failed: usize,
    pub received: usize,
    /// The records that were processed, including the repeated ones.
    pub processed: usize,
    pub repeated: usize,
}

/// A record that a poll returned.
#[derive(Debug, Clone)]
pub(crate) struct Received {
    pub partition: TopicPartition,
    pub offset: i64,
    pub leader_epoch: i32,
    pub key: Option<Bytes>,
    pub value: Option<Bytes>,
    /// How often the client had restarted by then.
    pub restarts: u32,
    /// An earlier poll of this client returned it too.
    pub is_repeated: bool,
}

#[derive(Debug, Clone)]
pub(crate) struct Processed {
    pub record: ProcessedRecord,
    /// The epoch of the leader that wrote the record. A row that the program has selected from its database has none.
    pub leader_epoch: Option<i32>,
    /// This consumer or another member of its group had processed the same offset before.
    pub is_repeated: bool,
}

/// `acks` as `0`, `1` or `all`.
pub(crate) fn acks(config: &BTreeMap<String, String>) -> &str {
    config
        .get("acks")
        .map(|acks| acks.trim())
        .filter(|acks| matches!(*acks, "0" | "1"))
        .unwrap_or("all")
}

/// Adds a record's offset to a set, and returns whether it is new there.
fn insert_offset(offsets: &mut ProcessedOffsets, record: &ProcessedRecord) -> bool {
    offsets
        .entry(record.partition.clone())
        .or_default()
        .insert(record.offset)
}

impl Received {
    pub fn new(record: &ConsumerRecord) -> Received {
        Received {
            partition: record.partition.clone(),
            offset: record.offset,
            leader_epoch: record.leader_epoch,
            key: kept(&record.key),
            value: kept(&record.value),
            restarts: 0,
            is_repeated: false,
        }
    }
}

impl ClientRecords {
    pub fn last_received(&self, partition: &TopicPartition, among: &Range<i64>) -> Option<i64> {
        self.received_offsets
            .values()
            .filter_map(|offsets| offsets.get(partition)?.last(among.clone()))
            .max()
    }

    /// Remembers a range of missed offsets, and forgets the oldest range beyond [`MISSED_MAX`].
    fn add_missed(&mut self, missed: Missed) {
        self.missed.drain(..self.missed.len().saturating_sub(MISSED_MAX - 1));
        self.missed.push(missed);
    }

    /// Whether the client has processed a database row with the same table, key and value. The offset is not compared,
    /// because it is the row's index in one select, which changes when another row is deleted.
    fn has_processed_row(&self, row: &ProcessedRecord) -> bool {
        self.processed.iter().any(|Processed { record, .. }| {
            record.partition == row.partition && record.key == row.key && record.value == row.value
        })
    }

    /// The leader epoch with which the client last received a record that it has now processed.
    fn leader_epoch_of(&self, record: &ProcessedRecord) -> Option<i32> {
        let received = self.unprocessed.iter().chain(&self.received).rfind(|received| {
            received.offset == record.offset && received.partition == record.partition && received.value == record.value
        })?;
        Some(received.leader_epoch)
    }

    /// Replaces all but the newest processed records with counts.
    fn count_older_processed(&mut self) {
        let older_count = self.processed.len().saturating_sub(RECENT_RECORDS);
        for Processed { record, is_repeated, .. } in self.processed.drain(..older_count) {
            let older = self.older.entry(record.partition.topic).or_default();
            older.processed += 1;
            if is_repeated {
                older.repeated += 1;
            }
        }
    }

    /// Replaces all but the newest received records with counts, and returns them.
    fn take_older_received(&mut self) -> Vec<Received> {
        let older_count = self.received.len().saturating_sub(RECENT_RECORDS);
        let older: Vec<_> = self.received.drain(..older_count).collect();
        for record in &older {
            self.older.entry(record.partition.topic.clone()).or_default().received += 1;
        }
        older
    }
}

impl ClientHistory {
    fn set_acks(&mut self, config: &BTreeMap<String, String>) {
        self.acks = acks(config).parse().unwrap_or(-1);
    }

    pub(super) fn add_older_send(&mut self, send: &Send) {
        let older = self.records.older.entry(send.topic.clone()).or_default();
        match send.state {
            SendState::Acknowledged => older.acknowledged += 1,
            _ => older.failed += 1,
        }
    }

    /// Forgets the offsets of a topic that was created again.
    pub(super) fn forget_offsets(&mut self, topic: &str) {
        let ClientRecords { received_offsets, processed_offsets, missed, .. } = &mut self.records;
        missed.retain(|missed| missed.partition.topic != topic);
        for offsets in received_offsets.values_mut().chain([processed_offsets]) {
            offsets.retain(|partition, _| partition.topic != topic);
        }
    }

    pub fn is_closing(&self) -> bool {
        self.closing.is_some()
    }

    /// Adds `count` received records. Only the `newest` are kept, and the others are counted.
    pub(super) fn receive_newest(&mut self, topic: &str, count: usize, newest: &[ConsumerRecord]) {
        self.records.older.entry(topic.to_owned()).or_default().received += count.saturating_sub(newest.len());
        newest.iter().for_each(|record| self.receive(record));
    }

    fn receive(&mut self, record: &ConsumerRecord) {
        let ConsumerRecord { partition, offset, leader_epoch, .. } = record;
        self.error = None;
        // The position may already be further ahead, because a fetch moves it past markers and compacted offsets.
        let position = self.positions.entry(partition.clone()).or_default();
        *position = offset.saturating_add(1).max(*position);

        let offsets = self.records.received_offsets.entry(*leader_epoch).or_default();
        let is_new = offsets.entry(partition.clone()).or_default().insert(*offset);
        let received = Received { is_repeated: !is_new, restarts: self.restarts, ..Received::new(record) };
        self.records.received.push(received);
    }
}

impl History {
    /// Whether a client or a member of its group has processed an offset.
    pub fn is_processed(&self, client: usize, group: Option<&str>, record: &Received) -> bool {
        let has_record = |processed: &ProcessedOffsets| {
            processed
                .get(&record.partition)
                .is_some_and(|offsets| offsets.contains(record.offset))
        };
        let by_client = self
            .clients
            .get(client)
            .map(|client| &client.records.processed_offsets);
        let by_group = group.and_then(|group| self.group_processed.get(group));
        by_client.is_some_and(has_record) || by_group.is_some_and(has_record)
    }

    /// Adds the experiment's clients up to the index `last`.
    pub(super) fn add_clients(&mut self, lab: &Lab, last: usize) {
        let declared = lab.experiment().clients.iter();
        for client in declared.take(last + 1).skip(self.clients.len()) {
            self.clients
                .push(ClientHistory { client_id: client.name.clone(), ..ClientHistory::default() });
            self.configure(self.clients.len() - 1, &client.config);
        }
    }

    pub(super) fn configure(&mut self, client: usize, config: &BTreeMap<String, String>) {
        let Some(client) = self.clients.get_mut(client) else { return };
        client.set_acks(config);
        client.transactional_id = config.get("transactional.id").cloned();
        if let Some(id) = config.get("client.id") {
            client.client_id.clone_from(id);
        }
    }

    /// Resets a client's history for a new run of its process. Its records and configuration are kept, and its pending
    /// sends are abandoned.
    pub(super) fn restart(&mut self, client: usize) {
        let Some(client) = self.clients.get_mut(client) else { return };
        let ClientHistory { restarts, records, client_id, acks, transactional_id, sends, .. } = std::mem::take(client);
        for id in sends.into_values() {
            self.sends.set_pending_state(&[id], SendState::Abandoned);
        }

        let restarts = restarts + 1;
        *client = ClientHistory {
            is_active: true,
            restarts,
            records,
            client_id,
            acks,
            transactional_id,
            ..Default::default()
        };
    }

    pub(super) fn client_event(&mut self, client: usize, event: &Event, recording: &Recording) {
        let ordinal = event.id.ordinal;
        if let EventKind::Handled { input: Input::Command(call, command), .. } = &event.what
            && ordinal >= self.first_event
        {
            let is_scripted = !recording.has_direct_control(ordinal);
            self.command(client, *call, command, event.at, is_scripted);
        }

        for (index, effect) in (0..).zip(event.effects()) {
            match &effect.kind {
                // A request's bytes are the effect after its note.
                EffectKind::Note(note) => self.client_note(client, note, WriteId { ordinal, effect: index + 1 }),
                EffectKind::Reply(call, reply) => self.reply(client, *call, reply, event.at),
                _ => {}
            }
        }
    }

    fn command(&mut self, index: usize, call: CallId, command: &Command, at: Instant, is_scripted: bool) {
        let Some(client) = self.clients.get_mut(index) else { return };
        client.is_active |= !command.is_internal();
        match command {
            Command::Send(record) => {
                let acks_all = client.acks == -1;
                let match_by_value = is_scripted && !self.is_summarized;
                let id = self
                    .sends
                    .add(Some(Sender::Client(index)), record, SendOptions { acks_all, match_by_value });
                self.sends.has_acks_zero |= client.acks == 0;
                client.sends.insert(call, id);
                client.records.meters.add(&record.topic, at, 1);
            }
            Command::Close { .. } => client.closing = Some(call),
            Command::Assign { partitions } => client.assigned = partitions.clone(),
            Command::Subscribe { .. } | Command::Unsubscribe => client.assigned.clear(),
            Command::Configure { keys, .. } => client.set_acks(keys),
            Command::Transaction(TransactionCommand::Begin) => {
                client.transaction_call = Some(TransactionCall::Begin(call))
            }
            Command::Transaction(TransactionCommand::Commit | TransactionCommand::Abort) => {
                client.transaction_call = Some(TransactionCall::End(call));
            }
            _ => {}
        }
    }

    fn client_note(&mut self, client: usize, note: &Note, next_effect: WriteId) {
        let Some(client) = self.clients.get_mut(client) else { return };
        match note {
            Note::BatchCreated { batch, partition } => {
                client
                    .batches
                    .insert(*batch, ProducerBatch { partition: partition.clone(), sends: Vec::new() });
            }
            Note::RecordBatched { call, batch } => {
                let (Some(id), Some(batch)) = (client.sends.get(call), client.batches.get_mut(batch)) else { return };
                self.sends.add_to_batch(*id, batch);
            }
            Note::RequestSent { batches, .. } if !batches.is_empty() => {
                let batches = batches.iter().filter_map(|batch| client.batches.get(batch));
                self.sends.enter_network(next_effect, batches.cloned().collect());
            }
            Note::BatchRetried { batch, error_code, .. } => {
                client.error = Some(ErrorCode(*error_code).name());
                if let Some(batch) = client.batches.get(batch) {
                    self.sends.set_pending_state(&batch.sends, SendState::Buffered);
                    client.retries += 1;
                    self.sends
                        .update(&batch.sends, |send| send.last_retry = client.retries);
                }
            }
            Note::PositionSet { partition, offset } => {
                let Some(previous) = client.positions.insert(partition.clone(), *offset) else { return };

                // The consumer has missed the offsets that it moved past and that are below the log's start.
                let log_start = self.partitions.get(partition).and_then(PartitionHistory::log_start);
                let log_start = log_start.unwrap_or(0);
                let offsets = previous..log_start.min(*offset);
                if !offsets.is_empty() {
                    client.records.add_missed(Missed {
                        partition: partition.clone(),
                        offsets,
                        event: next_effect.ordinal,
                    });
                }
            }
            _ => {}
        }
    }

    fn reply(&mut self, client: usize, call: CallId, reply: &Reply, at: Instant) {
        let Some(client) = self.clients.get_mut(client) else { return };
        // Only the reply to a `send()` has a send to complete.
        let send_id = client.sends.get(&call).copied();
        match reply {
            Reply::Acked(_) => {
                client.error = None;
                self.sends
                    .set_pending_state(send_id.as_slice(), SendState::Acknowledged);
            }
            Reply::Failed(exception) | Reply::Threw(exception) => {
                client.error = Some(exception.class);
                self.sends.set_pending_state(send_id.as_slice(), SendState::Failed);
            }
            Reply::Produced(RawResponse::Answered { error_code, .. }) => {
                let error = ErrorCode(*error_code);
                client.error = error.is_error().then(|| error.name());
            }
            Reply::Polled { records, .. } | Reply::Acquired { records, .. } => {
                self.consumed += records.len() as u64;
                for record in records {
                    client.receive(record);
                    client.records.meters.add(&record.partition.topic, at, 1);
                }
            }
            Reply::Rebalance { event: RebalanceEvent::Revoked | RebalanceEvent::Lost, partitions } => {
                client.revoked.extend_from_slice(partitions);
            }
            Reply::Rebalance { partitions, .. } => client.revoked.retain(|revoked| !partitions.contains(revoked)),
            Reply::Offsets(_) => client.error = None,
            Reply::Done => {
                client.is_closed |= client.closing == Some(call);
                let Some(id) = &client.transactional_id else { return };
                match client.transaction_call {
                    Some(TransactionCall::Begin(begin_call)) if begin_call == call => {
                        self.begun_transactions.insert(id.clone());
                    }
                    Some(TransactionCall::End(end_call)) if end_call == call => {
                        self.begun_transactions.remove(id);
                    }
                    _ => {}
                }
            }
            _ => {}
        }
    }

    /// Applies a note of a group coordinator to the client that it is about.
    pub(super) fn member_note(&mut self, note: &Note) {
        for client in &mut self.clients {
            match note {
                Note::MemberJoined { member_id, client_id, .. } if client.client_id == *client_id => {
                    client.member_id = Some(member_id.clone());
                }
                Note::MemberAssigned { member_id, partitions, .. } if client.member_id.as_ref() == Some(member_id) => {
                    client.revoked.retain(|revoked| !partitions.contains(revoked));
                }
                _ => {}
            }
        }
    }

    /// Adds the records that a program has processed, and marks those that it or its group had processed before.
    pub(super) fn add_processed(&mut self, Processing { client, group, records: new, .. }: &Processing) {
        let Some(ClientHistory { records, .. }) = self.clients.get_mut(*client) else { return };
        let mut group_offsets = group
            .clone()
            .map(|group| self.group_processed.entry(group).or_default());

        for record in new {
            let record = ProcessedRecord { key: kept(&record.key), value: kept(&record.value), ..record.clone() };

            // A program processes records of a log, and rows of its database, whose table is no known partition.
            let is_from_log =
                self.partitions.contains_key(&record.partition) || !is_user_topic(&record.partition.topic);
            let is_repeated = if is_from_log {
                let is_new_to_client = insert_offset(&mut records.processed_offsets, &record);
                let is_new_to_group = match &mut group_offsets {
                    Some(offsets) => insert_offset(offsets, &record),
                    None => true,
                };
                !is_new_to_client || !is_new_to_group
            } else {
                records.has_processed_row(&record)
            };

            let leader_epoch = records.leader_epoch_of(&record);
            records
                .processed
                .push(Processed { record, leader_epoch, is_repeated });
        }
    }

    /// Replaces each client's older received and processed records with counts.
    pub(super) fn summarize_clients(&mut self, lab: &Lab) {
        for client in self.undeclared.values_mut() {
            client.records.take_older_received();
        }

        for (index, client) in lab.experiment().clients.iter().enumerate().take(self.clients.len()) {
            let records = &mut self.clients[index].records;
            records.count_older_processed();

            // An older record stays in `unprocessed` until it is processed, so that a skipped one can still be shown.
            let mut candidates = std::mem::take(&mut records.unprocessed);
            candidates.extend(records.take_older_received());
            if lab.programs().handles_records(index) {
                let group = lab.config_of(client).remove("group.id");
                candidates.retain(|record| !self.is_processed(index, group.as_deref(), record));
                candidates.drain(..candidates.len().saturating_sub(UNPROCESSED_MAX));
                self.clients[index].records.unprocessed = candidates;
            }
        }
    }
}
