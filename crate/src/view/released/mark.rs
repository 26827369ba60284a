//! The released form of a mark.

use super::{Numbers, UNUSED, fault_parameter, index, named, optional, record};
use crate::view::Story;
use crate::view::story::{MarkEvent, RecordSpan};

/// The type of a mark, which defines its `a` and `b`. From `GroupState` on, `b` is an index into the story's strings.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum MarkKind {
    /// a: record id.
    SendCalled = 0,
    /// a: record id, b: offset (−1 with acks=0).
    Ok = 1,
    /// a: record id, b: index of the exception text.
    Failed = 2,
    /// a: record id.
    WaitingForMetadata = 3,
    /// a: records in the batch, b: its age in ms.
    BatchExpired = 4,
    /// a: attempt, b: error code.
    BatchRetried = 5,
    Rebootstrapped = 6,
    Disconnected = 7,
    /// a: node id, which is negative for a bootstrap server.
    ConnectionFailed = 8,
    /// a: number of records, b: first offset.
    Polled = 9,
    Flushed = 10,
    Closed = 11,
    /// a: index of the text `key=value`.
    Configured = 12,
    /// a: first offset, b: last offset.
    Appended = 20,
    /// a: first offset of the batch that is already in the log.
    DuplicateBatch = 21,
    /// a: error code.
    Refused = 22,
    /// a: offset.
    HighWatermark = 23,
    /// a: log end offset, b: bytes that recovery truncated.
    LogLoaded = 24,
    /// a: number of partitions.
    TopicCreated = 25,
    /// a: leader epoch.
    BecameLeader = 26,
    Serving = 27,
    ConnectionRefused = 28,
    /// a: producer id.
    ProducerIdAssigned = 29,
    /// a: new log end offset, b: previous log end offset.
    Truncated = 30,
    /// The process is paused, or stops responding before it is killed.
    Dying = 40,
    Killed = 41,
    Started = 42,
    Continued = 43,
    ShuttingDown = 44,
    PowerCut = 45,
    DiskLost = 46,
    /// a: the lane at the other end, or −1. Likewise `LinkMended`.
    LinkCut = 47,
    LinkMended = 48,
    LogDirFailed = 49,
    /// a: milliseconds, b: which of the lane's real clients sent the frame, or −1. Likewise `CutBefore` and `CutAfter`.
    Held = 50,
    CutBefore = 51,
    CutAfter = 52,
    SentAgain = 53,
    /// a: offset. Likewise `AbortMarker`.
    CommitMarker = 54,
    AbortMarker = 55,
    /// a: generation; text: `group: state`.
    GroupState = 60,
    /// Text: the client id. Likewise up to `GroupFull`.
    MemberJoined = 61,
    MemberLeft = 62,
    SessionTimedOut = 63,
    RebalanceTimedOut = 64,
    MemberReplaced = 65,
    GroupFull = 66,
    /// a: generation; text: the client id and its partitions.
    MemberAssigned = 67,
    /// a: offset; text: the partition.
    OffsetCommitted = 68,
    /// An offset commit in an open transaction. a: offset; text: the partition.
    OffsetPending = 69,
    /// Text: the partition.
    OffsetDeleted = 70,
    /// a: producer epoch; text: `transactional id: state`.
    TransactionState = 71,
    /// a: timeout in ms; text: the transactional id.
    TransactionTimedOut = 72,
    /// Text: the error.
    CoordinatorFailed = 73,
    /// Text: the Java method or callback.
    Called = 74,
    /// Text: `class: message`.
    CallFailed = 75,
    /// a: number of records; text: their partition and offsets.
    Processed = 76,
    /// a: delivery count; text: the client id, and the partition and offsets. Likewise up to `Archived`.
    Acquired = 77,
    Accepted = 78,
    Released = 79,
    Rejected = 80,
    LockRenewed = 81,
    LockExpired = 82,
    ShareSessionClosed = 83,
    /// At the delivery limit.
    Archived = 84,
    /// Of a share group. a: offset; text: `group: partition`.
    StartOffset = 85,
}

impl MarkKind {
    /// Whether it is a key event, at which stepping by moments stops. Frequent, routine events are not.
    pub(crate) const fn is_moment(self) -> bool {
        use MarkKind::{
            Appended, BatchRetried, ConnectionFailed, Disconnected, HighWatermark, Ok, ProducerIdAssigned, SendCalled,
            TopicCreated,
        };
        !matches!(
            self,
            Appended
                | BatchRetried
                | ConnectionFailed
                | Disconnected
                | HighWatermark
                | Ok
                | ProducerIdAssigned
                | SendCalled
                | TopicCreated
        )
    }
}

/// An event on a lane.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Mark {
    pub event: u64,
    pub at: i64,
    pub lane: usize,
    pub kind: MarkKind,
    /// See [`MarkKind`]; likewise `b`. −1 if unused.
    pub a: i64,
    pub b: i64,
    /// Whether it is hidden by default.
    pub background: bool,
}

impl Story {
    /// The text that a mark refers to, if it has one.
    pub(crate) fn text_of(&self, mark: &Mark) -> Option<&str> {
        match mark.kind {
            MarkKind::Configured => self.string(mark.a),
            kind if kind == MarkKind::Failed || kind as u8 >= MarkKind::GroupState as u8 => self.string(mark.b),
            _ => None,
        }
    }

    /// The name of a mark's error code, or its text.
    pub(in crate::view) fn detail_of(&self, mark: &Mark, what: &MarkEvent) -> &str {
        let error = match what {
            MarkEvent::BatchRetried { error, .. } | MarkEvent::Refused { error } => Some(*error),
            MarkEvent::Fault { fault, .. } => fault.error,
            _ => None,
        };
        error.map(|error| error.name()).or_else(|| self.text_of(mark)).unwrap_or_default()
    }
}

impl MarkEvent {
    /// `text_id` is that of [`MarkEvent::released_text`] among the story's strings.
    pub(in crate::view) fn released(&self, text_id: Option<usize>) -> (MarkKind, Numbers) {
        use MarkKind as Kind;
        let text = (None, index(text_id));
        let (kind, a, b) = match *self {
            Self::Fault { ref fault, kind, real_sender } => (kind, fault_parameter(fault), (None, index(real_sender))),
            Self::SendCalled { record_id } => (Kind::SendCalled, record(record_id), UNUSED),
            Self::WaitingForMetadata { record_id } => (Kind::WaitingForMetadata, record(record_id), UNUSED),
            Self::Ok { record_id, offset } => (Kind::Ok, record(record_id), optional("offset", offset.unwrap_or(-1))),
            Self::Failed { record_id, text_id, .. } => (Kind::Failed, record(Some(record_id)), (None, text_id as i64)),
            Self::BatchExpired { records, ms } => (Kind::BatchExpired, named("records", records), named("ms", ms)),
            Self::BatchRetried { attempt, error } => {
                (Kind::BatchRetried, named("attempt", attempt), named("errorCode", error.0))
            }
            Self::Rebootstrapped => (Kind::Rebootstrapped, UNUSED, UNUSED),
            Self::Disconnected => (Kind::Disconnected, UNUSED, UNUSED),
            Self::Flushed => (Kind::Flushed, UNUSED, UNUSED),
            Self::Closed => (Kind::Closed, UNUSED, UNUSED),
            Self::Serving => (Kind::Serving, UNUSED, UNUSED),
            Self::ConnectionRefused => (Kind::ConnectionRefused, UNUSED, UNUSED),
            Self::ConnectionFailed { node_id } => (Kind::ConnectionFailed, optional("nodeId", node_id.into()), UNUSED),
            Self::Polled { records, offset } => {
                (Kind::Polled, named("records", records as i64), optional("offset", offset.unwrap_or(-1)))
            }
            Self::Configured { .. } => (Kind::Configured, text, UNUSED),
            Self::Called { .. } => (Kind::Called, UNUSED, text),
            Self::ListenerCalled { .. } => (Kind::Called, UNUSED, text),
            Self::CallFailed { .. } => (Kind::CallFailed, UNUSED, text),
            Self::MemberJoined { .. } => (Kind::MemberJoined, UNUSED, text),
            Self::MemberLeft { .. } => (Kind::MemberLeft, UNUSED, text),
            Self::SessionTimedOut { .. } => (Kind::SessionTimedOut, UNUSED, text),
            Self::RebalanceTimedOut { .. } => (Kind::RebalanceTimedOut, UNUSED, text),
            Self::MemberReplaced { .. } => (Kind::MemberReplaced, UNUSED, text),
            Self::GroupFull { .. } => (Kind::GroupFull, UNUSED, text),
            Self::OffsetDeleted { .. } => (Kind::OffsetDeleted, UNUSED, text),
            Self::CoordinatorFailed { .. } => (Kind::CoordinatorFailed, UNUSED, text),
            Self::Processed { ref range } => (Kind::Processed, named("records", range.last - range.first + 1), text),
            Self::Appended { offset, last_offset } => {
                (Kind::Appended, optional("offset", offset), named("lastOffset", last_offset))
            }
            Self::CommitMarker { offset, last_offset } => {
                (Kind::CommitMarker, optional("offset", offset), named("lastOffset", last_offset))
            }
            Self::AbortMarker { offset, last_offset } => {
                (Kind::AbortMarker, optional("offset", offset), named("lastOffset", last_offset))
            }
            Self::DuplicateBatch { offset } => (Kind::DuplicateBatch, optional("offset", offset), UNUSED),
            Self::HighWatermark { offset } => (Kind::HighWatermark, optional("offset", offset), UNUSED),
            Self::Refused { error } => (Kind::Refused, named("errorCode", error.0), UNUSED),
            Self::LogLoaded { log_end_offset, bytes } => {
                (Kind::LogLoaded, named("logEndOffset", log_end_offset), named("bytes", bytes as i64))
            }
            Self::BecameLeader { leader_epoch } => (Kind::BecameLeader, named("leaderEpoch", leader_epoch), UNUSED),
            Self::Truncated { log_end_offset, previous_end_offset } => (
                Kind::Truncated,
                named("logEndOffset", log_end_offset),
                named("previousEndOffset", previous_end_offset),
            ),
            Self::TopicCreated { partitions } => (Kind::TopicCreated, named("partitions", partitions), UNUSED),
            Self::ProducerIdAssigned { producer_id } => {
                (Kind::ProducerIdAssigned, named("producerId", producer_id), UNUSED)
            }
            Self::GroupState { generation, .. } => (Kind::GroupState, named("generation", generation), text),
            Self::MemberAssigned { generation, .. } => (Kind::MemberAssigned, named("generation", generation), text),
            Self::OffsetCommitted { committed_offset, .. } => {
                (Kind::OffsetCommitted, named("committedOffset", committed_offset), text)
            }
            Self::OffsetPending { committed_offset, .. } => {
                (Kind::OffsetPending, named("committedOffset", committed_offset), text)
            }
            Self::TransactionState { producer_epoch, .. } => {
                (Kind::TransactionState, named("producerEpoch", producer_epoch), text)
            }
            Self::TransactionTimedOut { ms, .. } => (Kind::TransactionTimedOut, named("ms", ms), text),
            Self::Acquired(ref of) => (Kind::Acquired, named("deliveryCount", of.delivery_count), text),
            Self::Archived(ref of) => (Kind::Archived, named("deliveryCount", of.delivery_count), text),
            Self::Accepted(ref of) => (Kind::Accepted, (None, of.delivery_count.into()), text),
            Self::Released(ref of) => (Kind::Released, (None, of.delivery_count.into()), text),
            Self::Rejected(ref of) => (Kind::Rejected, (None, of.delivery_count.into()), text),
            Self::LockRenewed(ref of) => (Kind::LockRenewed, (None, of.delivery_count.into()), text),
            Self::LockExpired(ref of) => (Kind::LockExpired, (None, of.delivery_count.into()), text),
            Self::ShareSessionClosed(ref of) => (Kind::ShareSessionClosed, (None, of.delivery_count.into()), text),
            Self::StartOffset { offset, .. } => (Kind::StartOffset, optional("offset", offset), text),
        };
        (kind, Numbers([a, b]))
    }

    /// What the mark adds to the story's strings.
    pub(in crate::view) fn released_text(&self) -> Option<String> {
        Some(match self {
            Self::Configured { setting: text }
            | Self::Called { call: text }
            | Self::CoordinatorFailed { error: text }
            | Self::TransactionTimedOut { transactional_id: text, .. } => text.clone(),
            Self::MemberJoined { member }
            | Self::MemberLeft { member }
            | Self::SessionTimedOut { member }
            | Self::RebalanceTimedOut { member }
            | Self::MemberReplaced { member }
            | Self::GroupFull { member } => member.clone(),
            Self::OffsetCommitted { partition, .. }
            | Self::OffsetPending { partition, .. }
            | Self::OffsetDeleted { partition } => partition.clone(),
            Self::ListenerCalled { event, partitions } => format!("onPartitions{event:?} [{}]", partitions.join(", ")),
            Self::CallFailed { exception, message } => format!("{exception}: {message}"),
            Self::Processed { range } => range_text(range),
            Self::GroupState { group, state, .. } => format!("{group}: {state}"),
            Self::MemberAssigned { member, partitions, .. } => format!("{member} ← [{}]", partitions.join(", ")),
            Self::TransactionState { transactional_id, state, .. } => format!("{transactional_id}: {state}"),
            Self::StartOffset { group, partition, .. } => format!("{group}: {partition}"),
            Self::Acquired(of)
            | Self::Accepted(of)
            | Self::Released(of)
            | Self::Rejected(of)
            | Self::LockRenewed(of)
            | Self::LockExpired(of)
            | Self::ShareSessionClosed(of)
            | Self::Archived(of) => format!("{} ← [{}]", of.member, range_text(&of.range)),
            _ => return None,
        })
    }
}

/// `orders-0 @3–5`.
fn range_text(RecordSpan { partition, first, last }: &RecordSpan) -> String {
    if last > first { format!("{partition} @{first}–{last}") } else { format!("{partition} @{first}") }
}
