//! The history of one record that a producer sent: the requests that carried it, its appends and its callback.
//!
//! Each step is stored with the number of the event in which it happened, so one trace answers questions about any
//! point of the run.

use std::sync::Arc;

use crate::protocol::node::CallId;

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct RecordTrace {
    /// The producer, as an index into the diagram's lanes.
    pub lane: usize,
    /// The call of `send`.
    pub call: CallId,
    /// Index into the diagram's partitions, once a request has carried the record.
    pub partition: Option<usize>,
    /// The event in which `send` was called.
    pub sent_in: u64,
    pub ok: Option<Success>,
    pub failed: Option<Failure>,
    /// Where leaders appended the record. There may be several if its batch was retried.
    pub appends: Vec<AppendRow>,
    /// The event in which the last frame that carried the record was lost. A retry resets it. It does not mean that the
    /// record is missing from the log.
    pub frame_lost_in: Option<u64>,
    /// Every frame that carried the record, by index into the simulator's frames.
    pub carried_by: Vec<usize>,
}

impl RecordTrace {
    /// The first of the record's appends that the leader's log has after `event_count` events.
    pub fn append_in_log(&self, event_count: u64) -> Option<&AppendRow> {
        let is_there = |append: &&AppendRow| {
            append.event < event_count && append.dropped_in.is_none_or(|event| event >= event_count)
        };
        self.appends.iter().find(is_there)
    }
}

/// Where a leader appended the record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AppendRow {
    pub event: u64,
    pub offset: i64,
    pub leader_epoch: i32,
    /// The event in which a replica that lacks this append became the leader.
    pub dropped_in: Option<u64>,
}

/// A callback that reports success.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Success {
    pub event: u64,
    /// The record's offset, or −1 with acks=0.
    pub offset: i64,
}

/// A callback that reports an exception.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Failure {
    pub event: u64,
    /// The exception as `class: message`.
    pub exception: Arc<str>,
}
