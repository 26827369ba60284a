//! What the real clients did with records, in order. `steplog sweep` uses the list to describe what a fault led to.

use super::Context;
use super::writes::Writes;
use crate::protocol::node::{Note, Observation, TopicPartition};
use crate::protocol::record::payload::Payload;
use crate::protocol::wire::ErrorCode;

/// How much of a value is kept. The limit is generous, because a sweep's report shows the part in which values differ.
const VALUE_BYTES_MAX: usize = 1 << 10;

#[derive(Clone, Copy, PartialEq, Eq, serde::Serialize, tsify::Tsify)]
#[serde(rename_all = "kebab-case")]
pub enum RecordEventKind {
    Sent,
    Resent,
    Appended,
    Acknowledged,
    Rejected,
    Fetched,
    Acquired,
    CommitSent,
    CommitFailed,
    /// The commit is part of an open transaction.
    CommitPending,
    Committed,
    TransactionCommitted,
    TransactionAborted,
}

#[derive(Clone, serde::Serialize, tsify::Tsify)]
pub struct RecordEvent {
    kind: RecordEventKind,
    /// Microseconds since the cluster was ready.
    us: i64,
    group: Option<String>,
    partition: Option<TopicPartition>,
    /// The offset of the first record, or the offset of a commit.
    offset: i64,
    /// The number of records. For a fetch, it is the number of offsets.
    count: i64,
    /// The value of the first record that is sent.
    value: Option<String>,
    error: Option<&'static str>,
}

#[derive(Default)]
pub(crate) struct RecordEvents {
    pub all: Vec<RecordEvent>,
    /// How many Fetch and ShareFetch responses had records.
    pub deliveries: u32,
}

impl RecordEvents {
    pub(super) fn observe(&mut self, cx: &Context<'_>, writes: &Writes) {
        self.all
            .extend(cx.event.notes().filter_map(|note| RecordEvent::of(cx, note, writes)));

        let is_delivery = |note: &Note| {
            matches!(note, Note::Observed(Observation::Fetched { records: 1.., .. } | Observation::Acquired { .. }))
        };
        if cx.event.notes().any(is_delivery) {
            self.deliveries += 1;
        }
    }
}

impl RecordEvent {
    fn new(cx: &Context<'_>, kind: RecordEventKind) -> RecordEvent {
        RecordEvent { kind, us: cx.us, group: None, partition: None, offset: 0, count: 0, value: None, error: None }
    }

    /// The event that a note stands for, if it is about records.
    fn of(cx: &Context<'_>, note: &Note, writes: &Writes) -> Option<RecordEvent> {
        use RecordEventKind as Kind;
        let event = |kind, partition: &TopicPartition| RecordEvent {
            partition: Some(partition.clone()),
            ..RecordEvent::new(cx, kind)
        };
        let commit = |kind, group: &String, partition, offset: i64| RecordEvent {
            group: Some(group.clone()),
            offset,
            ..event(kind, partition)
        };

        Some(match note {
            Note::Observed(Observation::Batch { partition, records, .. }) => {
                let first_value = records.first()?.value.as_deref();
                let value = first_value.map(|bytes| Payload::new(bytes, VALUE_BYTES_MAX).into_label());
                let kind = if records.iter().all(|record| record.is_retry) { Kind::Resent } else { Kind::Sent };
                RecordEvent { count: records.len() as i64, value, ..event(kind, partition) }
            }
            Note::Appended { partition, base_offset, .. } => {
                cx.led_by(cx.process, partition)?;
                let count = writes.record_count_at(partition, *base_offset)?;
                RecordEvent { offset: *base_offset, count, ..event(Kind::Appended, partition) }
            }
            Note::BatchCompleted { batch, base_offset: offset @ 0.. } => {
                let partition = writes.locate((cx.process, *batch))?.partition;
                RecordEvent { offset: *offset, ..event(Kind::Acknowledged, partition) }
            }
            Note::Observed(Observation::Rejected { partition, error_code, payloads, .. }) => {
                let error = Some(ErrorCode(*error_code).name());
                RecordEvent { count: payloads.len() as i64, error, ..event(Kind::Rejected, partition) }
            }
            Note::Observed(Observation::Fetched { group, partition, fetch_offset, next_offset, .. }) => {
                let count = next_offset - fetch_offset;
                RecordEvent { group: group.clone(), offset: *fetch_offset, count, ..event(Kind::Fetched, partition) }
            }
            Note::Observed(Observation::Acquired { partition, records, .. }) => {
                RecordEvent { count: i64::from(*records), ..event(Kind::Acquired, partition) }
            }
            Note::Observed(Observation::CommitSent { group, partition, offset }) => {
                commit(Kind::CommitSent, group, partition, *offset)
            }
            Note::Observed(Observation::CommitFailed { group, partition, offset, error_code, .. }) => {
                let error = Some(ErrorCode(*error_code).name());
                RecordEvent { error, ..commit(Kind::CommitFailed, group, partition, *offset) }
            }
            Note::OffsetCommitted { group, partition, offset, producer_id } => {
                let kind = if producer_id.is_some() { Kind::CommitPending } else { Kind::Committed };
                commit(kind, group, partition, *offset)
            }
            Note::TransactionStateChanged { state, .. } if state == "PrepareCommit" => {
                RecordEvent::new(cx, Kind::TransactionCommitted)
            }
            Note::TransactionStateChanged { state, .. } if state == "PrepareAbort" => {
                RecordEvent::new(cx, Kind::TransactionAborted)
            }
            _ => return None,
        })
    }
}
