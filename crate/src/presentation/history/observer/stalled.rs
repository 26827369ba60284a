//! Why a producer cannot send. The producer's [`Stall`] says what it waits for, such as an acknowledgement. This file
//! finds the cause in the cluster's state, such as an ISR below `min.insync.replicas`.

use super::Observer;
use super::logs::CommittedPartition;
use crate::basics::message::{Message, message};
use crate::kafka::client::{BatchStage, Stall, UnacknowledgedBatch, topics};
use crate::presentation::history::accumulated::ClientRef;
use crate::presentation::history::state::latest_leader;
use crate::protocol::node::{Instant, TopicPartition};

impl Observer<'_> {
    /// Why the sends of a running producer make no progress, if they make none.
    pub(crate) fn why_stalled(&self, client_ref: ClientRef, now: Instant) -> Option<Message> {
        let blocked = |why: Message, limit_ms: i64| message!("stall-blocked", why, ms = limit_ms);
        let exists = |topic: &str, partition| {
            self.metadata(&TopicPartition { topic: topic.to_owned(), partition })
                .is_some()
        };

        Some(match self.running_client(client_ref)?.stall(now)? {
            Stall::Callback => message!("stall-callback"),
            Stall::UnknownTopic { topic, limit_ms } if !exists(topic, 0) => {
                blocked(message!("stall-topic", topic), limit_ms)
            }
            // The producer knows of `count` partitions. If the index `count` does not exist, the topic has not grown.
            Stall::UnknownPartition { topic, partition, count, limit_ms } if !exists(topic, count) => {
                blocked(message!("stall-partition", topic, partition, last = count - 1), limit_ms)
            }
            // An unknown topic or partition that gets here does exist, so the producer's metadata is out of date.
            Stall::UnknownTopic { topic, limit_ms }
            | Stall::UnknownPartition { topic, limit_ms, .. }
            | Stall::NoMetadata { topic, limit_ms } => blocked(self.why_no_metadata(client_ref, topic), limit_ms),
            Stall::FullBuffer { limit_ms } => blocked(message!("stall-buffer"), limit_ms),
            Stall::Linger { limit_ms } => message!("stall-linger", ms = limit_ms),
            Stall::Unacknowledged { batch, limit_ms } => {
                let why = self.why_unacknowledged(client_ref, &batch);
                message!("stall-unacknowledged", partition = topics::display(batch.partition), why, ms = limit_ms)
            }
        })
    }

    fn why_no_metadata(&self, client_ref: ClientRef, topic: &str) -> Message {
        match self.why_no_broker(client_ref) {
            Some(why) => message!("stall-no-broker", topic, why),
            None => message!("stall-metadata", topic),
        }
    }

    /// The first obstacle on a batch's way. If the cluster shows none, this says only how far the batch has got.
    fn why_unacknowledged(&self, client_ref: ClientRef, batch: &UnacknowledgedBatch<'_>) -> Message {
        // `last_partition` is set only if the partitioner has chosen a partition beyond the topic's last one.
        if let Some(last) = batch.last_partition {
            return message!("stall-partitioner", last);
        }
        if let Some(why) = self.why_unavailable(client_ref, batch.partition) {
            return why;
        }
        if batch.stage == BatchStage::AwaitsProducerId {
            return message!("stall-no-producer-id");
        }
        if let Some(why) = self.why_leader_does_not_acknowledge(batch) {
            return why;
        }

        match (batch.stage, self.history_of(client_ref).and_then(|history| history.error)) {
            (BatchStage::InFlight, _) => message!("stall-no-response"),
            (BatchStage::AwaitsRetry, Some(error)) => message!("stall-error", error),
            _ => message!("stall-unsent"),
        }
    }

    /// Why a leader that the producer could reach does not acknowledge a batch.
    fn why_leader_does_not_acknowledge(&self, batch: &UnacknowledgedBatch<'_>) -> Option<Message> {
        let CommittedPartition { leadership, replicas, min_isr, .. } = self.metadata(batch.partition)?;
        let leader = leadership.leader?;

        let has_stale_leader = match batch.known_leader {
            Some(known_leader) => known_leader != leader,
            // A producer also forgets the leader when it loses its connection. So if the batch awaits a retry, an
            // unknown leader is no proof of an election.
            None => batch.stage != BatchStage::AwaitsRetry,
        };
        if has_stale_leader {
            return Some(message!("stall-stale-leader", node = leader));
        }
        if !batch.is_acks_all {
            return None;
        }

        // As in Kafka, a partition never needs more replicas than it has.
        let needed = min_isr.min(replicas.len());
        if leadership.isr.len() < needed {
            return Some(message!("stall-min-isr", needed, count = leadership.isr.len()));
        }

        let lab = self.snapshot.lab;
        let (_, leader_log) = latest_leader(lab, &batch.partition.topic, batch.partition.partition)?;
        if leader_log.high_watermark >= leader_log.log_end_offset {
            return None;
        }

        let leader_process = *lab.servers().get(&leader)?;
        leadership.isr.iter().find_map(|node| {
            let unavailability = self.unavailability(*node, leader_process)?;
            Some(message!("stall-follower", node, state = unavailability.message()))
        })
    }
}
