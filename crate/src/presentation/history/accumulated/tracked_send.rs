//! One record that a producer has sent: its content, its result, and the offsets at which leaders have appended it.

use bytes::Bytes;

use super::ClientRef;
use crate::protocol::node::TopicPartition;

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
    /// Whether the application has chosen the partition, and not the partitioner.
    pub has_explicit_partition: bool,

    pub state: SendState,
    /// The partition, which is known once the record is in a batch.
    pub partition: Option<TopicPartition>,
    /// Whether the last request with this record had `acks=all`.
    pub acks_all: bool,
    /// Whether the last request with this record is on its way: no broker has read it, and it is not lost. This is
    /// independent of `state`. With `acks=0`, for example, a send is acknowledged while its request is in transit.
    pub is_request_in_transit: bool,
    /// The number of the last retry that included this send, among all retries of its client. For example, it is 3 if
    /// the client's third retry was the last to carry the record. It is 0 if the send was never retried.
    pub last_retry_number: usize,
    /// Where leaders appended the record, oldest first. There can be several if its batch was retried.
    pub appends: Vec<Append>,
    /// Whether the record's topic was deleted and created again.
    pub is_topic_recreated: bool,

    /// The id of the first send of the same record, which is usually this send's own id. It is an earlier id if the
    /// application has sent an equal record again, or if this send is a retry of a [`ClientRef::Real`].
    pub original_id: usize,
    /// The number that identifies a record of a [`ClientRef::Real`]. Such a client's retry can become a second send,
    /// and both sends then have this number (see `real_clients.rs`).
    pub observed_id: Option<u64>,
    /// Whether lists and totals leave this send out, because they count another send with the same `observed_id`.
    pub is_extra_attempt: bool,
}

/// Where a leader appended a record. Appends are ordered by event, so the earliest is the least.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Append {
    pub event: u64,
    pub offset: i64,
    pub leader_epoch: i32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SendState {
    Buffered,
    /// The record is in a request that has no response yet.
    InFlight,
    Acknowledged,
    Failed,
    /// The producer restarted before the callback ran.
    Abandoned,
}

impl TrackedSend {
    /// The partition to which a leader has appended the record, unless its topic has since been created again.
    pub(super) fn appended_to(&self) -> Option<&TopicPartition> {
        if self.is_topic_recreated || self.appends.is_empty() {
            return None;
        }
        self.partition.as_ref()
    }

    /// Whether the send's callback has yet to run.
    pub(super) fn is_pending(&self) -> bool {
        matches!(self.state, SendState::Buffered | SendState::InFlight)
    }

    /// Whether the send has its result, and no request with its record is on the way to a broker.
    pub(super) fn is_settled(&self) -> bool {
        !self.is_pending() && !self.is_request_in_transit
    }
}
