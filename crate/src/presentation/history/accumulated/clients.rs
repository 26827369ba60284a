//! The state of each of the experiment's clients, from the calls that it gets, and the notes and replies that it
//! returns.
//!
//! A producer's calls and notes also update its sends (see `sends`). A consumer's polls update its records (see
//! `client_records`).
//!
//! A *call* is a command from the client's program, and a *reply* is its result. A *note* reports a change of the
//! client's own state. A *send* is one record on its way to a log. A *summarized* history, which a long run has, keeps
//! only its newest records one by one.

use super::client_records::{ClientRecords, MissedRange};
use super::sends::{ProducerBatch, SendOptions};
use super::{ClientRef, History, PartitionHistory, SendState, TrackedSend};
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::Lab;
use crate::presentation::history::event_log::EventLog;
use crate::protocol::node::{
    CallId, Command, ConsumerRecord, EffectKind, Input, Instant, Note, RawResponse, RebalanceEvent, Reply,
    TopicPartition, TransactionCommand,
};
use crate::protocol::wire::ErrorCode;
use crate::simulator::sim::{Event, EventKind, FrameId};

#[derive(Debug, Clone, Default)]
pub(crate) struct ClientHistory {
    /// Whether the client has restarted, or its program has made a call since the warm-up ended.
    pub is_active: bool,
    pub is_closed: bool,
    pub restarts: u32,
    /// The number of retries. It counts records for a real client, and batches for a simulated one.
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
    /// The call of `close()`.
    closing: Option<CallId>,
    /// For each call of `send`, the id of its [`TrackedSend`].
    pub(super) sends: BTreeMap<CallId, usize>,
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
    /// Counts a send that a summarized history no longer keeps one by one.
    pub(super) fn add_older_send(&mut self, send: &TrackedSend) {
        let older = self.records.older_counts.entry(send.topic.clone()).or_default();
        match send.state {
            SendState::Acknowledged => older.acknowledged += 1,
            _ => older.failed += 1,
        }
    }

    pub(crate) fn is_closing(&self) -> bool {
        self.closing.is_some()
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
    /// Adds the experiment's clients up to the index `last`.
    pub(super) fn add_clients(&mut self, lab: &Lab, last: usize) {
        let declared = lab.experiment().clients.iter();
        for client in declared.take(last + 1).skip(self.clients.len()) {
            self.clients
                .push(ClientHistory { client_id: client.name.clone(), ..ClientHistory::default() });
            self.configure(self.clients.len() - 1, &client.config);
        }
    }

    pub(super) fn configure(&mut self, index: usize, config: &BTreeMap<String, String>) {
        let Some(client) = self.clients.get_mut(index) else { return };
        client.transactional_id = config.get("transactional.id").cloned();
        if let Some(id) = config.get("client.id") {
            client.client_id.clone_from(id);
        }
    }

    /// Resets a client's history for a new run of its process. Its records and configuration are kept, and its pending
    /// sends are abandoned.
    pub(super) fn restart(&mut self, index: usize) {
        let Some(client) = self.clients.get_mut(index) else { return };
        let ClientHistory { restarts, mut records, client_id, transactional_id, sends, .. } = std::mem::take(client);
        self.sends.update(&Vec::from_iter(sends.into_values()), |send| {
            if send.is_pending() {
                send.state = SendState::Abandoned;
                records.abandoned += 1;
            }
        });

        let restarts = restarts + 1;
        *client =
            ClientHistory { is_active: true, restarts, records, client_id, transactional_id, ..Default::default() };
    }

    /// Adds an event that the client with this index has handled.
    pub(super) fn client_event(&mut self, index: usize, event: &Event, event_log: &EventLog) {
        let ordinal = event.id.ordinal;
        let is_after_warm_up = ordinal >= self.warm_up_events;
        if let EventKind::Handled { input: Input::Command(call, command), .. } = &event.what
            && is_after_warm_up
        {
            let is_scripted = !event_log.has_direct_control(ordinal);
            self.apply_command(index, *call, command, event.at, is_scripted);
        }

        for (effect_index, effect) in (0..).zip(event.effects()) {
            match &effect.kind {
                EffectKind::Note(note) => {
                    self.apply_client_note(index, note, event, FrameId { ordinal, effect: effect_index + 1 });
                }
                EffectKind::Reply(call, reply) => self.apply_reply(index, *call, reply, event.at),
                _ => {}
            }
        }
    }

    /// Applies a call. `is_scripted` says that the reader has not yet taken direct control of the cluster.
    fn apply_command(&mut self, index: usize, call: CallId, command: &Command, at: Instant, is_scripted: bool) {
        let Some(client) = self.clients.get_mut(index) else { return };
        client.is_active |= !command.is_internal();
        match command {
            Command::Send(record) => {
                // In a scripted run, a send that equals an earlier one counts as a copy of that record.
                let match_by_value = is_scripted && !self.is_summarized;
                let id = self
                    .sends
                    .add(Some(ClientRef::Declared(index)), record, SendOptions { match_by_value });
                client.sends.insert(call, id);
                client.records.meters.add(&record.topic, at, 1);
            }
            Command::Close { .. } => client.closing = Some(call),
            Command::Assign { partitions } => client.assigned = partitions.clone(),
            Command::Subscribe { .. } | Command::Unsubscribe => client.assigned.clear(),
            Command::Unread { returned, .. } => {
                self.consumed -= client.records.take_back(*returned) as u64;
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

    /// Applies a client's note. `next_effect` is the effect after the note in `event`. After a `RequestSent`, that
    /// effect sends the request's bytes, so it identifies the request.
    fn apply_client_note(&mut self, index: usize, note: &Note, event: &Event, next_effect: FrameId) {
        let Some(client) = self.clients.get_mut(index) else { return };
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
                let acks = self
                    .sends
                    .enter_network(event, next_effect, batches.cloned().collect());
                client.records.has_acks_zero |= acks == Some(0);
            }
            Note::BatchRetried { batch, error_code, .. } => {
                client.error = Some(ErrorCode(*error_code).name());
                if let Some(batch) = client.batches.get(batch) {
                    self.sends.set_pending_state(&batch.sends, SendState::Buffered);
                    client.retries += 1;
                    self.sends
                        .update(&batch.sends, |send| send.last_retry_number = client.retries);
                }
            }
            Note::PositionSet { partition, offset } => {
                let log_start = self.partitions.get(partition).and_then(PartitionHistory::log_start);
                client.set_position(partition, *offset, log_start.unwrap_or(0), next_effect.ordinal);
                client.error = None;
            }
            _ => {}
        }
    }

    fn apply_reply(&mut self, index: usize, call: CallId, reply: &Reply, at: Instant) {
        let Some(client) = self.clients.get_mut(index) else { return };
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
            Reply::Offsets(_) => client.error = None,
            // This reply does not say what has completed, so its call is compared with the remembered ones.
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
}
