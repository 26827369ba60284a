//! The state of each client that the experiment declares: its retries, errors, positions and group membership.
//!
//! The state is built from the client's events. The client's program calls it with a [`Command`] and gets a [`Reply`],
//! and the client reports its internal steps, such as a new batch, as [`Note`]s.

use super::client_records::{ClientRecords, MissedRange};
use super::frames::{announced_request, requested_acks};
use super::sends::ProducerBatch;
use super::{ClientRef, History, PartitionHistory, SendState};
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::Lab;
use crate::presentation::history::event_log::EventLog;
use crate::protocol::node::{
    CallId, Command, ConsumerRecord, EffectKind, Input, Instant, Note, RawResponse, RebalanceEvent, Reply,
    TopicPartition, TransactionCommand,
};
use crate::protocol::wire::ErrorCode;
use crate::simulator::sim::{Event, EventKind};

#[derive(Debug, Clone, Default)]
pub(crate) struct ClientHistory {
    /// Whether the client has restarted, or its program has made a call since the cluster became ready.
    pub has_started: bool,
    pub is_closed: bool,
    pub restarts: u32,
    /// The number of retries. It counts records for a [`ClientRef::Real`], and batches for a simulated client.
    pub retries: usize,
    /// The program line that crashed the client.
    pub crash_line: Option<u32>,
    /// The class of the last exception or the name of the last retried error, until the next success.
    pub error: Option<&'static str>,
    /// The partitions of the last `assign()`.
    pub assigned: Vec<TopicPartition>,
    /// The partitions that its rebalance listener has seen revoked or lost, and that have not been reassigned to it.
    pub revoked: Vec<TopicPartition>,
    /// The consumer's member id since the last restart.
    pub member_id: Option<String>,
    /// The next offset that the consumer reads in each partition.
    pub positions: BTreeMap<TopicPartition, i64>,
    pub records: ClientRecords,
    client_id: String,
    transactional_id: Option<String>,
    /// The last call that begins or ends a transaction.
    transaction_call: Option<TransactionCall>,
    close_call: Option<CallId>,
    /// For each call of `send`, the id of its [`super::TrackedSend`].
    pub(super) send_id_by_call: BTreeMap<CallId, usize>,
    /// A producer's batches, by batch id.
    pub(super) batches: BTreeMap<u64, ProducerBatch>,
}

#[derive(Debug, Clone, Copy)]
enum TransactionCall {
    Begin(CallId),
    End(CallId),
}

/// A producer's `acks` setting as `0`, `1` or `all`. Without the setting, it is Kafka's default, `all`.
pub(crate) fn acks(config: &BTreeMap<String, String>) -> &str {
    config
        .get("acks")
        .map(|acks| acks.trim())
        .filter(|acks| matches!(*acks, "0" | "1"))
        .unwrap_or("all")
}

impl ClientHistory {
    pub(crate) fn is_closing(&self) -> bool {
        self.close_call.is_some()
    }

    /// Adds `count` received records. Only the `newest` are kept, and the others are counted.
    pub(super) fn receive_newest(&mut self, topic: &str, count: usize, newest: &[ConsumerRecord]) {
        self.records
            .older_counts
            .entry(topic.to_owned())
            .or_default()
            .received += count.saturating_sub(newest.len());
        newest.iter().for_each(|record| self.receive(record));
    }

    fn receive(&mut self, record: &ConsumerRecord) {
        self.error = None;
        // The position may already be further ahead, because a fetch moves it past markers and compacted offsets.
        let position = self.positions.entry(record.partition.clone()).or_default();
        *position = record.offset.saturating_add(1).max(*position);

        self.records.add_received(record, self.restarts);
    }

    /// Sets the consumer's position in a partition. The consumer has missed the offsets that it moves past and that are
    /// below `log_start`. For example, a move from 3 to 10 with the log start 8 misses the offsets 3 to 7.
    fn set_position(&mut self, partition: &TopicPartition, offset: i64, log_start: i64, event: u64) {
        let Some(previous) = self.positions.insert(partition.clone(), offset) else { return };

        let offsets = previous..log_start.min(offset);
        if !offsets.is_empty() {
            self.records
                .add_missed(MissedRange { partition: partition.clone(), offsets, event });
        }
    }
}

impl History {
    /// Creates the missing histories of the experiment's clients, up to and including the index `last`.
    pub(super) fn ensure_clients_up_to(&mut self, lab: &Lab, last: usize) {
        let declared = lab.experiment().clients.iter();
        for client in declared.take(last + 1).skip(self.clients.len()) {
            self.clients
                .push(ClientHistory { client_id: client.name.clone(), ..ClientHistory::default() });
            self.set_ids_from_config(self.clients.len() - 1, &client.config);
        }
    }

    pub(super) fn set_ids_from_config(&mut self, index: usize, config: &BTreeMap<String, String>) {
        let Some(client) = self.clients.get_mut(index) else { return };
        client.transactional_id = config.get("transactional.id").cloned();
        if let Some(id) = config.get("client.id") {
            client.client_id.clone_from(id);
        }
    }

    /// Resets a client's history for a new run of its process. Its records and configuration are kept, and its pending
    /// sends are abandoned.
    pub(super) fn apply_client_restart(&mut self, index: usize) {
        let Some(client) = self.clients.get_mut(index) else { return };
        let mut previous = std::mem::take(client);
        let send_ids = Vec::from_iter(previous.send_id_by_call.into_values());
        self.sends.update(&send_ids, |send| {
            if send.is_pending() {
                send.state = SendState::Abandoned;
                previous.records.abandoned += 1;
            }
        });

        *client = ClientHistory {
            has_started: true,
            restarts: previous.restarts + 1,
            records: previous.records,
            client_id: previous.client_id,
            transactional_id: previous.transactional_id,
            ..ClientHistory::default()
        };
    }

    /// Applies an event that the client with this index has handled.
    pub(super) fn apply_client_event(&mut self, index: usize, event: &Event, event_log: &EventLog) {
        let is_after_warm_up = event.id.ordinal >= self.warm_up_events;
        if let EventKind::Handled { input: Input::Command(call, command), .. } = &event.what
            && is_after_warm_up
        {
            self.apply_command(index, *call, command, event, event_log);
        }

        for (effect_index, effect) in (0..).zip(event.effects()) {
            match &effect.kind {
                EffectKind::Note(note) => self.apply_client_note(index, note, event, effect_index),
                EffectKind::Reply(call, reply) => self.apply_reply(index, *call, reply, event.at),
                _ => {}
            }
        }
    }

    fn apply_command(&mut self, index: usize, call: CallId, command: &Command, event: &Event, event_log: &EventLog) {
        let Some(client) = self.clients.get_mut(index) else { return };
        client.has_started |= !command.is_internal();
        match command {
            Command::Send(record) => {
                // A program that sends an equal record again is taken to be retrying. That assumption is dropped once
                // the user controls the cluster by hand, and in a long run, which evicts its old sends.
                let may_be_resend = !event_log.has_direct_control(event.id.ordinal) && !self.is_summarized;
                let sender = Some(ClientRef::Declared(index));
                let send_id = if may_be_resend {
                    self.sends.add_possible_resend(sender, record)
                } else {
                    self.sends.add(sender, record)
                };
                client.send_id_by_call.insert(call, send_id);
                client.records.meters.add(&record.topic, event.at, 1);
            }
            Command::Close { .. } => client.close_call = Some(call),
            Command::Assign { partitions } => client.assigned = partitions.clone(),
            Command::Subscribe { .. } | Command::Unsubscribe => client.assigned.clear(),
            // A deserializer has failed partway through the last poll. The program has got only the first
            // `delivered_count` records, and the consumer will read the rest again.
            Command::Unread { returned: delivered_count, .. } => {
                let undelivered_count = client.records.discard_undelivered(*delivered_count);
                self.consumed -= undelivered_count as u64;
            }
            Command::Transaction(TransactionCommand::Begin) => {
                client.transaction_call = Some(TransactionCall::Begin(call))
            }
            Command::Transaction(TransactionCommand::Commit | TransactionCommand::Abort) => {
                client.transaction_call = Some(TransactionCall::End(call));
            }
            _ => {}
        }
    }

    /// Applies a client's note. `note_index` is its index among the effects of `event`.
    fn apply_client_note(&mut self, index: usize, note: &Note, event: &Event, note_index: u32) {
        let Some(client) = self.clients.get_mut(index) else { return };
        match note {
            Note::BatchCreated { batch, partition } => {
                client
                    .batches
                    .insert(*batch, ProducerBatch { partition: partition.clone(), send_ids: Vec::new() });
            }
            Note::RecordBatched { call, batch } => {
                if let Some(send_id) = client.send_id_by_call.get(call)
                    && let Some(batch) = client.batches.get_mut(batch)
                {
                    self.sends.add_to_batch(*send_id, batch);
                }
            }
            Note::RequestSent { batches: batch_ids, .. } if !batch_ids.is_empty() => {
                let request = announced_request(event, note_index);
                let acks = requested_acks(event, request);
                let batches = batch_ids.iter().filter_map(|id| client.batches.get(id));
                self.sends.begin_transit(request, acks, batches.cloned().collect());
                client.records.has_acks_zero |= acks == Some(0);
            }
            Note::BatchRetried { batch, error_code, .. } => {
                client.error = Some(ErrorCode(*error_code).name());
                if let Some(batch) = client.batches.get(batch) {
                    self.sends.set_state_if_pending(&batch.send_ids, SendState::Buffered);
                    client.retries += 1;
                    self.sends
                        .update(&batch.send_ids, |send| send.last_retry_number = client.retries);
                }
            }
            Note::PositionSet { partition, offset } => {
                let log_start = self.partitions.get(partition).and_then(PartitionHistory::log_start);
                client.set_position(partition, *offset, log_start.unwrap_or(0), event.id.ordinal);
                client.error = None;
            }
            _ => {}
        }
    }

    fn apply_reply(&mut self, index: usize, call: CallId, reply: &Reply, at: Instant) {
        let Some(client) = self.clients.get_mut(index) else { return };
        // Only the reply to a `send()` has a send to complete.
        let send_id = client.send_id_by_call.get(&call).copied();
        match reply {
            Reply::Acked(_) => {
                client.error = None;
                self.sends
                    .set_state_if_pending(send_id.as_slice(), SendState::Acknowledged);
            }
            Reply::Failed(exception) | Reply::Threw(exception) => {
                client.error = Some(exception.class);
                self.sends.set_state_if_pending(send_id.as_slice(), SendState::Failed);
            }
            Reply::Produced(RawResponse::Answered { error_code, .. }) => {
                let error = ErrorCode(*error_code);
                client.error = error.is_error().then(|| error.name());
            }
            Reply::Polled { .. } | Reply::Acquired { .. } => {
                let records = reply.delivered_records();
                self.consumed += records.len() as u64;
                client.records.last_poll_size = records.len();
                for record in records {
                    client.receive(record);
                    client.records.meters.add(&record.partition.topic, at, 1);
                }
            }
            Reply::Rebalance { event: RebalanceEvent::Revoked | RebalanceEvent::Lost, partitions } => {
                client.revoked.extend_from_slice(partitions);
            }
            Reply::Rebalance { partitions, .. } => client.revoked.retain(|revoked| !partitions.contains(revoked)),
            Reply::Offsets(_) | Reply::CommittedOffsets(_) | Reply::Timestamps(_) => client.error = None,
            // This reply does not say what has completed, so its call is compared with the remembered ones.
            Reply::Done => {
                client.is_closed |= client.close_call == Some(call);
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
    pub(super) fn apply_member_note(&mut self, note: &Note) {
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
}
