//! Each send, from its call to its callback, and the offsets at which leaders appended it.
//!
//! A [`TrackedSend`] begins as buffered, is put into a batch, and enters the network with each request for that batch.
//! Its callback makes it acknowledged or failed. A *real client* is a program outside the simulation. It connects
//! through a *gateway*, which observes its requests, so its sends are known only from those.
//!
//! A summarized history (see [`History`]) keeps only some sends one by one. The others are "only counted".

use std::sync::Arc;

use bytes::Bytes;

use super::partitions::is_user_topic;
use super::{History, TAIL_OFFSETS, kept_prefix};
use crate::basics::numbered;
use crate::basics::ordered::BTreeMap;
use crate::presentation::history::diagram::sent_bytes;
use crate::protocol::node::{ObservedRecord, ProducerRecord, TopicPartition};
use crate::protocol::record::one_record_size_upper_bound;
use crate::protocol::wire::RequestFrame;
use crate::protocol::wire::frame::without_prefix;
use crate::protocol::wire::messages::produce::ProduceRequest;
use crate::simulator::sim::{Cause, Event, FrameId, ProcessId};

/// How many of the newest sends a summarized history keeps, besides the pending ones and those at the end of each log.
const RECENT_SENDS: usize = 128;

#[derive(Debug, Clone, Default)]
pub(crate) struct Sends {
    /// The sends that are kept one by one, in the order of their ids. They are shared with checkpoints.
    recent: Vec<Arc<TrackedSend>>,
    /// The number of sends, including those that are only counted.
    count: usize,
    /// How many sends have `is_extra_attempt`.
    extra_attempts: usize,
    /// How many of the sends that are only counted were acknowledged.
    older_acknowledged: usize,
    /// How many of the sends that are only counted failed.
    older_failed: usize,
    pub never_appended: NeverAppended,
    /// Whether any send had acks=0. Such a send succeeds without a response from a broker.
    pub has_acks_zero: bool,
    /// The id of the first send of each value, key and topic, among the sends with [`SendOptions::match_by_value`].
    originals: BTreeMap<(Option<Bytes>, Option<Bytes>, String), usize>,
    /// The batches of each Produce request. Shared with checkpoints.
    requests: BTreeMap<FrameId, Arc<[ProducerBatch]>>,
}

/// Counts the acknowledged sends that never reached a log, among those that are only counted.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct NeverAppended {
    pub total: usize,
    pub with_acks_all: usize,
}

/// One call of a producer's `send`, and what has become of its record.
#[derive(Debug, Clone)]
pub(crate) struct TrackedSend {
    /// Sends are numbered from 0.
    pub id: usize,
    /// The client that sent the record. It is `None` if the record is known only from a batch, without key and value.
    pub sender: Option<ClientRef>,
    pub topic: String,
    pub key: Option<Bytes>,
    pub value: Option<Bytes>,
    /// The size that the producer compares with `max.request.size`.
    pub bytes: usize,
    /// Whether the record names its partition.
    pub has_explicit_partition: bool,
    /// The number of the last retry that included this send, among all retries of its client. For example, it is 3 if
    /// the client's third retry was the last to carry the record. It is 0 if the send was never retried.
    pub last_retry_number: usize,
    /// The id of the first send of this record. That is the send's own id, with two exceptions. A program of the
    /// experiment may have sent an equal record before. Or a real client may have retried the record in another
    /// partition or after its acknowledgement.
    pub original_id: usize,
    /// A real client's number for the record, which its retries share.
    pub observed_id: Option<u64>,
    /// Whether lists and totals leave this send out, because another send stands for the same record of a real client.
    pub is_extra_attempt: bool,
    /// Whether the last request that carried it had `acks=all`.
    pub acks_all: bool,
    pub state: SendState,
    /// The partition, which is known once the record is in a batch.
    pub partition: Option<TopicPartition>,
    /// Where leaders appended the record, oldest first. There are several if its batch was retried.
    pub appends: Vec<Append>,
    /// The last request that carried it has neither arrived nor been lost.
    pub in_network: bool,
    /// Whether the record's topic was deleted and created again.
    pub is_topic_recreated: bool,
}

/// Identifies a producer or a consumer. A *terminal* is a console's process, in which one tool runs after another.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ClientRef {
    /// A client of the experiment, by its index.
    Declared(usize),
    /// A real client, by its gateway and its index there.
    Real(ProcessId, usize),
    /// The latest producer of one terminal.
    ToolProducer(ProcessId),
    /// Any producer that ran in a terminal before the latest one. The scene does not show it.
    EarlierTool,
    /// The latest consumer of one terminal.
    ToolConsumer(ProcessId),
    /// A consumer that ran in a terminal before the latest one, by its tool's number.
    EarlierConsumer(u64),
}

/// Where a leader appended a record. Earlier ones compare as less.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Append {
    pub event: u64,
    pub offset: i64,
    pub leader_epoch: i32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SendState {
    Buffered,
    InFlight,
    Acknowledged,
    Failed,
    /// The producer restarted before the callback ran.
    Abandoned,
}

#[derive(Clone, Copy, Default)]
pub(super) struct SendOptions {
    /// Whether a record that equals an earlier one counts as a copy of it.
    pub match_by_value: bool,
}

#[derive(Debug, Clone)]
pub(super) struct ProducerBatch {
    pub partition: TopicPartition,
    /// The ids of its sends, in the order of their records.
    pub sends: Vec<usize>,
}

impl TrackedSend {
    /// The partition to which a leader has appended the record, unless its topic has since been created again.
    fn appended_to(&self) -> Option<&TopicPartition> {
        if self.is_topic_recreated || self.appends.is_empty() {
            return None;
        }
        self.partition.as_ref()
    }

    /// Whether its callback has yet to run.
    pub(super) fn is_pending(&self) -> bool {
        matches!(self.state, SendState::Buffered | SendState::InFlight)
    }
}

impl Sends {
    /// The sends that are kept one by one. That is all of them, unless the history is summarized.
    pub(crate) fn retained(&self) -> &[Arc<TrackedSend>] {
        &self.recent
    }

    /// The number of sent records. A real client's record counts once, however many attempts it took.
    pub(crate) fn count(&self) -> usize {
        self.count - self.extra_attempts
    }

    pub(crate) fn acknowledged(&self) -> usize {
        self.older_acknowledged + self.recent_in_state(SendState::Acknowledged)
    }

    pub(crate) fn failed(&self) -> usize {
        self.older_failed + self.recent_in_state(SendState::Failed)
    }

    fn recent_in_state(&self, state: SendState) -> usize {
        self.recent
            .iter()
            .filter(|send| send.state == state && !send.is_extra_attempt)
            .count()
    }

    pub(crate) fn pending(&self) -> usize {
        self.recent.iter().filter(|send| send.is_pending()).count()
    }

    /// The index of a send in [`Sends::recent`].
    pub(crate) fn index_of(&self, id: usize) -> Option<usize> {
        numbered::index_of(&self.recent, id, |send| send.id)
    }

    pub(crate) fn get(&self, id: usize) -> Option<&TrackedSend> {
        Some(&self.recent[self.index_of(id)?])
    }

    pub(super) fn replace_sender(&mut self, from: ClientRef, to: ClientRef) {
        for send in self.recent.iter_mut().filter(|send| send.sender == Some(from)) {
            Arc::make_mut(send).sender = Some(to);
        }
    }

    /// Applies `change` to the sends with these ids. It skips those that are only counted.
    pub(super) fn update(&mut self, ids: &[usize], mut change: impl FnMut(&mut TrackedSend)) {
        for id in ids {
            if let Some(index) = self.index_of(*id) {
                change(Arc::make_mut(&mut self.recent[index]));
            }
        }
    }

    /// Adds a send, and returns its id.
    pub(super) fn add(&mut self, sender: Option<ClientRef>, record: &ProducerRecord, options: SendOptions) -> usize {
        let id = self.count;
        let ProducerRecord { topic, key, value, .. } = record;
        let original = if options.match_by_value {
            *self
                .originals
                .entry((value.clone(), key.clone(), topic.clone()))
                .or_insert(id)
        } else {
            id
        };

        let headers = record
            .headers
            .iter()
            .map(|(key, value)| (key.as_bytes(), value.as_deref()));
        self.count += 1;
        self.recent.push(Arc::new(TrackedSend {
            id,
            sender,
            topic: topic.clone(),
            key: kept_prefix(key),
            value: kept_prefix(value),
            bytes: one_record_size_upper_bound(key.as_deref(), value.as_deref(), headers),
            has_explicit_partition: record.partition.is_some(),
            last_retry_number: 0,
            original_id: original,
            observed_id: None,
            is_extra_attempt: false,
            acks_all: false,
            state: SendState::Buffered,
            partition: None,
            appends: Vec::new(),
            in_network: false,
            is_topic_recreated: false,
        }));
        id
    }

    /// Adds to a real client's send what the gateway has observed of its record.
    ///
    /// A retry that the views show as a new send, for example in another partition, is linked to the earlier attempt.
    pub(super) fn observe(&mut self, id: usize, gateway: ProcessId, client: usize, record: &ObservedRecord) {
        let is_new_send = self.get(id).is_some_and(|send| send.observed_id.is_none());
        if record.is_retry && is_new_send {
            self.link_to_earlier_attempt(id, gateway, record.id);
        }

        self.update(&[id], |send| {
            send.sender = Some(ClientRef::Real(gateway, client));
            send.observed_id = Some(record.id);
            send.key = record.key.clone();
            send.value = record.value.clone();
        });
    }

    /// Handles the new send `retry`, which repeats a real producer's record. Only one of the two attempts may count in
    /// totals. That is the retry, unless the earlier attempt was acknowledged or is only counted.
    fn link_to_earlier_attempt(&mut self, retry: usize, gateway: ProcessId, observed_id: u64) {
        let earlier = self.observed(gateway, observed_id);
        let original = earlier.map_or(retry, |send| send.original_id);
        let extra_attempt = match earlier {
            Some(earlier) if earlier.state != SendState::Acknowledged => earlier.id,
            _ => retry,
        };
        self.update(&[retry], |send| send.original_id = original);
        self.update(&[extra_attempt], |send| send.is_extra_attempt = true);
        self.extra_attempts += 1;
    }

    /// The send that represents a real producer's record in lists and totals. `record` is its
    /// [`TrackedSend::observed_id`].
    pub(super) fn observed(&self, gateway: ProcessId, record: u64) -> Option<&TrackedSend> {
        self.recent.iter().map(Arc::as_ref).rfind(|send| {
            send.observed_id == Some(record)
                && !send.is_extra_attempt
                && matches!(send.sender, Some(ClientRef::Real(process, _)) if process == gateway)
        })
    }

    pub(super) fn add_to_batch(&mut self, id: usize, batch: &mut ProducerBatch) {
        batch.sends.push(id);
        self.update(&[id], |send| {
            send.partition = Some(batch.partition.clone());
            send.state = SendState::Buffered;
        });
    }

    /// Changes the state of those sends whose callback has not run.
    pub(super) fn set_pending_state(&mut self, ids: &[usize], state: SendState) {
        self.update(ids, |send| {
            if send.is_pending() {
                send.state = state;
            }
        });
    }

    /// Records that a Produce request with these batches was sent in `event`, and returns its `acks`. `request`
    /// identifies the request by the effect that sent it.
    pub(super) fn enter_network(
        &mut self,
        event: &Event,
        request: FrameId,
        batches: Vec<ProducerBatch>,
    ) -> Option<i16> {
        let acks = requested_acks(event, request.effect);
        self.has_acks_zero |= acks == Some(0);
        for batch in &batches {
            self.update(&batch.sends, |send| {
                send.state = SendState::InFlight;
                send.in_network = true;
                send.acks_all = acks == Some(-1);
            });
        }
        self.requests.insert(request, batches.into());
        acks
    }

    /// Records that a frame has arrived or is lost. Returns whether it is a Produce request.
    pub(super) fn leave_network(&mut self, request: FrameId) -> bool {
        self.update(&self.ids_in_request(request), |send| send.in_network = false);
        self.requests.contains_key(&request)
    }

    pub(super) fn batches_in(&self, request: FrameId) -> &[ProducerBatch] {
        self.requests.get(&request).map_or(&[], Arc::as_ref)
    }

    /// The sends in a Produce request.
    pub(crate) fn ids_in_request(&self, request: FrameId) -> Vec<usize> {
        self.batches_in(request)
            .iter()
            .flat_map(|batch| &batch.sends)
            .copied()
            .collect()
    }

    /// Marks the appended sends of a topic that was deleted and created again.
    pub(super) fn make_obsolete(&mut self, topic: &str) {
        for send in &mut self.recent {
            if send.topic == topic && !send.appends.is_empty() {
                Arc::make_mut(send).is_topic_recreated = true;
            }
        }
    }
}

impl History {
    /// The id of the send that the leader of this epoch wrote at this offset.
    pub(crate) fn send_at(&self, partition: &TopicPartition, leader_epoch: i32, offset: i64) -> Option<usize> {
        self.partitions.get(partition)?.send_at(leader_epoch, offset)
    }

    /// Replaces the older sends that are complete with counts in their client and offsets in their partition. From here
    /// on, a send no longer counts as a copy of an equal record that was sent before.
    pub(super) fn summarize_sends(&mut self) {
        let first_recent = self.sends.count.saturating_sub(RECENT_SENDS);
        self.count_older_sends(first_recent);
        self.sends.originals.clear();
        self.forget_closed_batches(first_recent);
    }

    /// Counts and removes the sends below the id `first_recent`, except those that are pending or at the end of a log.
    fn count_older_sends(&mut self, first_recent: usize) {
        for send in std::mem::take(&mut self.sends.recent) {
            let is_complete = !send.is_pending() && !send.in_network;
            if send.id < first_recent && is_complete && !self.is_at_end_of_log(&send) {
                self.keep_offsets_of(&send);
                self.count_result_of(&send);
            } else {
                self.sends.recent.push(send);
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

    /// Keeps what is needed to tell later whether the record of a removed send is lost or duplicated.
    fn keep_offsets_of(&mut self, send: &TrackedSend) {
        if let Some(partition) = send.appended_to().and_then(|name| self.partitions.get_mut(name)) {
            partition.add_older(send);
        } else if send.state == SendState::Acknowledged && send.appends.is_empty() && is_user_topic(&send.topic) {
            self.sends.never_appended.total += 1;
            if send.acks_all {
                self.sends.never_appended.with_acks_all += 1;
            }
        }
    }

    /// Adds the result of a removed send to the totals of the run and of its client.
    fn count_result_of(&mut self, send: &TrackedSend) {
        if send.is_extra_attempt {
            return;
        }

        match send.state {
            SendState::Acknowledged => self.sends.older_acknowledged += 1,
            SendState::Failed => self.sends.older_failed += 1,
            _ => {}
        }

        let client = match send.sender {
            Some(ClientRef::Declared(client)) => self.clients.get_mut(client),
            Some(sender) => Some(self.undeclared_clients.entry(sender).or_default()),
            None => None,
        };
        if let Some(client) = client {
            client.add_older_send(send);
        }
    }

    /// Forgets the requests and batches that have no open send, and the appends whose sends are all only counted. A
    /// send is open if later events may still refer to it.
    fn forget_closed_batches(&mut self, first_recent: usize) {
        // The requests are moved out, because `is_open` borrows `self.sends` while they are filtered.
        let mut requests = std::mem::take(&mut self.sends.requests);
        // A recent send counts as open even if it is complete. With acks=0 a send completes at once, while its append
        // can still be waiting for the verification of a transaction.
        let is_open = |id: &usize| {
            self.sends
                .get(*id)
                .is_some_and(|send| send.is_pending() || send.in_network || send.id >= first_recent)
        };
        requests.retain(|_, batches| batches.iter().flat_map(|batch| &batch.sends).any(is_open));

        for client in &mut self.clients {
            client.sends.retain(|_, id| is_open(id));
            client.batches.retain(|_, batch| batch.sends.iter().any(is_open));
        }
        for terminal in self.terminals.values_mut() {
            terminal
                .batches
                .retain(|_, entry| entry.batch.sends.iter().any(is_open));
        }
        self.sends.requests = requests;

        for partition in self.partitions.values_mut() {
            partition
                .appends
                .retain(|_, sends| sends.iter().any(|id| self.sends.index_of(*id).is_some()));
        }
    }
}

/// The `acks` of the Produce request that an effect sends.
fn requested_acks(event: &Event, effect: u32) -> Option<i16> {
    let bytes = sent_bytes(event, Cause { event: event.id, effect: Some(effect) })?;
    let request: ProduceRequest = RequestFrame::new(without_prefix(&bytes)).ok()?.read()?;
    Some(request.acks)
}
