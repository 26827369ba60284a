//! What the real clients did with records, in order. A sweep tells the history of a fault from it.

use super::Context;
use super::writes::Writes;
use crate::node::{Note, Observation, TopicPartition};
use crate::record::payload::Payload;
use crate::wire::ErrorCode;

/// The history shows the part in which values differ.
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
    fn of(cx: &Context<'_>, note: &Note, writes: &Writes) -> Option<RecordEvent> {
        use RecordEventKind as Kind;
        let mut value = None;
        let mut error = None;
        let (kind, group, partition, offset, count) = match note {
            Note::Observed(Observation::Batch { partition, records, .. }) => {
                let first_value = records.first()?.value.as_deref();
                value = first_value.map(|bytes| Payload::new(bytes, VALUE_BYTES_MAX).into_label());
                let kind = if records.iter().all(|record| record.is_retry) { Kind::Resent } else { Kind::Sent };
                (kind, None, Some(partition), 0, records.len() as i64)
            }
            Note::Appended { partition, base_offset, .. } => {
                cx.led_by(cx.process, partition)?;
                (Kind::Appended, None, Some(partition), *base_offset, writes.record_count_at(partition, *base_offset)?)
            }
            Note::BatchCompleted { batch, base_offset: offset @ 0.. } => {
                (Kind::Acknowledged, None, Some(writes.locate((cx.process, *batch))?.0), *offset, 0)
            }
            Note::Observed(Observation::Rejected { partition, error_code, payloads, .. }) => {
                error = Some(ErrorCode(*error_code).name());
                (Kind::Rejected, None, Some(partition), 0, payloads.len() as i64)
            }
            Note::Observed(Observation::Fetched { group, partition, fetch_offset, next_offset, .. }) => {
                (Kind::Fetched, group.as_ref(), Some(partition), *fetch_offset, next_offset - fetch_offset)
            }
            Note::Observed(Observation::Acquired { partition, records, .. }) => {
                (Kind::Acquired, None, Some(partition), 0, i64::from(*records))
            }
            Note::Observed(Observation::CommitSent { group, partition, offset }) => {
                (Kind::CommitSent, Some(group), Some(partition), *offset, 0)
            }
            Note::Observed(Observation::CommitFailed { group, partition, offset, error_code, .. }) => {
                error = Some(ErrorCode(*error_code).name());
                (Kind::CommitFailed, Some(group), Some(partition), *offset, 0)
            }
            Note::OffsetCommitted { group, partition, offset, producer_id } => {
                let kind = if producer_id.is_some() { Kind::CommitPending } else { Kind::Committed };
                (kind, Some(group), Some(partition), *offset, 0)
            }
            Note::TransactionStateChanged { state, .. } if state == "PrepareCommit" => {
                (Kind::TransactionCommitted, None, None, 0, 0)
            }
            Note::TransactionStateChanged { state, .. } if state == "PrepareAbort" => {
                (Kind::TransactionAborted, None, None, 0, 0)
            }
            _ => return None,
        };

        let group = group.cloned();
        let partition = partition.cloned();
        Some(RecordEvent { kind, us: cx.us, group, partition, offset, count, value, error })
    }
}
