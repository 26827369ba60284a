//! The records that all producers of a run have sent, and the Produce requests that have carried them.
//!
//! A [`TrackedSend`] begins as buffered, joins a batch, and is in flight with each request for that batch. Its callback
//! makes it acknowledged or failed. A long run evicts its old sends, and keeps only their counts (see `eviction.rs`).

use std::sync::Arc;

use bytes::Bytes;

use super::{ClientRef, SendState, TrackedSend, truncated_copy};
use crate::basics::numbered;
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{ProducerRecord, TopicPartition};
use crate::protocol::record::one_record_size_upper_bound;
use crate::simulator::sim::FrameId;

/// The `Arc`s let a run's checkpoints share the sends and requests that have not changed.
#[derive(Debug, Clone, Default)]
pub(crate) struct Sends {
    /// The sends that have not been evicted, in the order of their ids.
    pub(super) retained: Vec<Arc<TrackedSend>>,
    pub(super) next_id: usize,
    /// How many sends have [`TrackedSend::is_extra_attempt`].
    pub(super) extra_attempts: usize,
    pub evicted: EvictedSendCounts,
    /// Whether any send had acks=0. Such a send succeeds without a response from a broker.
    pub has_acks_zero: bool,
    /// The id of the first send with each content, for [`Sends::add_possible_resend`].
    pub(super) first_id_by_content: BTreeMap<RecordContent, usize>,
    /// The batches of each Produce request.
    pub(super) requests: BTreeMap<FrameId, Arc<[ProducerBatch]>>,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct EvictedSendCounts {
    pub acknowledged: usize,
    pub failed: usize,
    /// The sends that were acknowledged, but never reached a log.
    pub never_appended: usize,
    pub never_appended_with_acks_all: usize,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct RecordContent {
    value: Option<Bytes>,
    key: Option<Bytes>,
    topic: String,
}

#[derive(Debug, Clone)]
pub(super) struct ProducerBatch {
    pub partition: TopicPartition,
    /// The batch's sends, in the order of their records.
    pub send_ids: Vec<usize>,
}

impl Sends {
    /// The sends that have not been evicted, in the order of their ids.
    pub(crate) fn retained(&self) -> &[Arc<TrackedSend>] {
        &self.retained
    }

    /// The number of sent records, including evicted ones. A record counts once, however many attempts it took.
    pub(crate) fn count(&self) -> usize {
        self.next_id - self.extra_attempts
    }

    pub(crate) fn acknowledged(&self) -> usize {
        self.evicted.acknowledged + self.count_retained(SendState::Acknowledged)
    }

    pub(crate) fn failed(&self) -> usize {
        self.evicted.failed + self.count_retained(SendState::Failed)
    }

    fn count_retained(&self, state: SendState) -> usize {
        self.retained
            .iter()
            .filter(|send| send.state == state && !send.is_extra_attempt)
            .count()
    }

    pub(crate) fn pending(&self) -> usize {
        self.retained.iter().filter(|send| send.is_pending()).count()
    }

    /// The index of a send in [`Sends::retained`].
    pub(crate) fn index_of(&self, id: usize) -> Option<usize> {
        numbered::index_of(&self.retained, id, |send| send.id)
    }

    pub(crate) fn get(&self, id: usize) -> Option<&TrackedSend> {
        Some(&self.retained[self.index_of(id)?])
    }

    /// Applies `change` to the sends with these ids, and skips the evicted ones.
    pub(super) fn update(&mut self, ids: &[usize], mut change: impl FnMut(&mut TrackedSend)) {
        for id in ids {
            if let Some(index) = self.index_of(*id) {
                change(Arc::make_mut(&mut self.retained[index]));
            }
        }
    }

    /// Adds the send of a new record, and returns its id.
    pub(super) fn add(&mut self, sender: Option<ClientRef>, record: &ProducerRecord) -> usize {
        self.push(sender, record, self.next_id)
    }

    /// Like [`Sends::add`], but the record counts as a copy of the first one that this method got with the same topic,
    /// key and value. If both reach the log, the later one is shown as a duplicate.
    pub(super) fn add_possible_resend(&mut self, sender: Option<ClientRef>, record: &ProducerRecord) -> usize {
        let content =
            RecordContent { value: record.value.clone(), key: record.key.clone(), topic: record.topic.clone() };
        let original_id = *self.first_id_by_content.entry(content).or_insert(self.next_id);
        self.push(sender, record, original_id)
    }

    fn push(&mut self, sender: Option<ClientRef>, record: &ProducerRecord, original_id: usize) -> usize {
        let id = self.next_id;
        self.next_id += 1;

        let ProducerRecord { topic, key, value, .. } = record;
        let headers = record
            .headers
            .iter()
            .map(|(key, value)| (key.as_bytes(), value.as_deref()));
        self.retained.push(Arc::new(TrackedSend {
            id,
            sender,
            topic: topic.clone(),
            key: truncated_copy(key),
            value: truncated_copy(value),
            bytes: one_record_size_upper_bound(key.as_deref(), value.as_deref(), headers),
            has_explicit_partition: record.partition.is_some(),
            state: SendState::Buffered,
            partition: None,
            acks_all: false,
            is_request_in_transit: false,
            last_retry_number: 0,
            appends: Vec::new(),
            is_topic_recreated: false,
            original_id,
            observed_id: None,
            is_extra_attempt: false,
        }));
        id
    }

    pub(super) fn add_to_batch(&mut self, id: usize, batch: &mut ProducerBatch) {
        batch.send_ids.push(id);
        self.update(&[id], |send| {
            send.partition = Some(batch.partition.clone());
            send.state = SendState::Buffered;
        });
    }

    pub(super) fn set_state_if_pending(&mut self, ids: &[usize], state: SendState) {
        self.update(ids, |send| {
            if send.is_pending() {
                send.state = state;
            }
        });
    }

    /// Records that a producer has sent a Produce request. `acks` is `None` if the request could not be decoded.
    pub(super) fn begin_transit(&mut self, request: FrameId, acks: Option<i16>, batches: Vec<ProducerBatch>) {
        self.has_acks_zero |= acks == Some(0);
        for batch in &batches {
            self.update(&batch.send_ids, |send| {
                send.state = SendState::InFlight;
                send.is_request_in_transit = true;
                send.acks_all = acks == Some(-1);
            });
        }
        self.requests.insert(request, batches.into());
    }

    /// Records that a frame has arrived or is lost. This has no effect unless the frame is a Produce request.
    pub(super) fn end_transit(&mut self, frame: FrameId) {
        self.update(&self.ids_in_request(frame), |send| send.is_request_in_transit = false);
    }

    pub(super) fn is_produce_request(&self, frame: FrameId) -> bool {
        self.requests.contains_key(&frame)
    }

    pub(super) fn batches_in_request(&self, request: FrameId) -> &[ProducerBatch] {
        self.requests.get(&request).map_or(&[], Arc::as_ref)
    }

    /// The ids of the sends in a Produce request.
    pub(crate) fn ids_in_request(&self, request: FrameId) -> Vec<usize> {
        self.batches_in_request(request)
            .iter()
            .flat_map(|batch| &batch.send_ids)
            .copied()
            .collect()
    }

    pub(super) fn replace_sender(&mut self, from: ClientRef, to: ClientRef) {
        for send in self.retained.iter_mut().filter(|send| send.sender == Some(from)) {
            Arc::make_mut(send).sender = Some(to);
        }
    }

    /// Flags the appended sends of a topic that was deleted and created again. Their offsets belong to the old topic.
    pub(super) fn apply_topic_recreated(&mut self, topic: &str) {
        for send in &mut self.retained {
            if send.topic == topic && !send.appends.is_empty() {
                Arc::make_mut(send).is_topic_recreated = true;
            }
        }
    }
}
