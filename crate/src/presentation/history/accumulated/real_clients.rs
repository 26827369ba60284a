//! Tracks the records of *real clients*, which are Kafka programs outside the simulation. Their frames pass through a
//! simulated gateway process, which reports the records in them as [`Observation`]s.
//!
//! One record can become two sends. For example, the first attempt fails on partition 0, and the producer retries the
//! record on partition 1. Both sends get the same [`TrackedSend::observed_id`], and totals count only one of them.

use std::sync::Arc;

use super::sends::Sends;
use super::{ClientHistory, ClientRef, History, SendState, TrackedSend};
use crate::protocol::node::{Instant, Observation, ObservedRecord};
use crate::simulator::sim::ProcessId;

impl History {
    /// Applies what a gateway has seen in a Produce request, or in the response to a Fetch or ShareFetch.
    pub(super) fn apply_observation(&mut self, gateway: ProcessId, observation: &Observation, at: Instant) {
        match observation {
            Observation::Batch { client, batch: batch_id, partition, records, .. } => {
                // The gateway has just emitted a `RecordBatched` note for each record, from which `undeclared.rs` has
                // put a send into the pending batch. Those notes have no sender, key or value, so they are added here.
                let undeclared = self.undeclared_sends.entry(gateway).or_default();
                if let Some(pending) = undeclared.batches.get(batch_id) {
                    for (send_id, record) in pending.batch.send_ids.iter().zip(records) {
                        self.sends.set_observed_record(*send_id, gateway, *client, record);
                    }
                }

                let retries = records.iter().filter(|record| record.is_retry).count();
                let first_attempts = records.len() - retries;
                let producer = self.real_client(gateway, *client);
                producer.retries += retries;
                producer
                    .records
                    .meters
                    .add(&partition.topic, at, first_attempts as u64);
            }
            Observation::Fetched { client, partition, records: count, newest, .. }
            | Observation::Acquired { client, partition, records: count, newest }
                if *count > 0 =>
            {
                self.consumed += u64::from(*count);
                let consumer = self.real_client(gateway, *client);
                consumer.records.meters.add(&partition.topic, at, u64::from(*count));
                consumer.receive_newest(&partition.topic, *count as usize, newest);
            }
            _ => {}
        }
    }

    /// The history of a real client, which is created if it is missing.
    fn real_client(&mut self, gateway: ProcessId, index: usize) -> &mut ClientHistory {
        self.undeclared_clients
            .entry(ClientRef::Real(gateway, index))
            .or_default()
    }
}

impl Sends {
    /// Gives a send the sender, key and value that the gateway has observed.
    fn set_observed_record(&mut self, send_id: usize, gateway: ProcessId, client: usize, record: &ObservedRecord) {
        let is_new_send = self.get(send_id).is_some_and(|send| send.observed_id.is_none());
        if record.is_retry && is_new_send {
            self.link_to_earlier_attempt(send_id, gateway, record.id);
        }

        self.update(&[send_id], |send| {
            send.sender = Some(ClientRef::Real(gateway, client));
            send.observed_id = Some(record.id);
            send.key = record.key.clone();
            send.value = record.value.clone();
        });
    }

    /// Links the new send `retry_id` to the earlier send of the same record, and leaves one of the two out of totals.
    /// Totals count the retry, unless the earlier send was acknowledged or has been evicted from the history.
    fn link_to_earlier_attempt(&mut self, retry_id: usize, gateway: ProcessId, observed_id: u64) {
        let earlier = self.find_by_observed_id(gateway, observed_id);
        let original_id = earlier.map_or(retry_id, |send| send.original_id);
        let uncounted_id = match earlier {
            Some(earlier) if earlier.state != SendState::Acknowledged => earlier.id,
            _ => retry_id,
        };
        self.update(&[retry_id], |send| send.original_id = original_id);
        self.update(&[uncounted_id], |send| send.is_extra_attempt = true);
        self.extra_attempts += 1;
    }

    /// The send that represents a real producer's record in lists and totals.
    pub(super) fn find_by_observed_id(&self, gateway: ProcessId, observed_id: u64) -> Option<&TrackedSend> {
        self.retained.iter().map(Arc::as_ref).rfind(|send| {
            send.observed_id == Some(observed_id)
                && !send.is_extra_attempt
                && matches!(send.sender, Some(ClientRef::Real(process, _)) if process == gateway)
        })
    }
}
