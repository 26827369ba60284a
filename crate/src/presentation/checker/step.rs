//! The points in the execution of a program under test at which the checker can inject a fault.
//!
//! A [`Step`] is a change outside the process, such as a database write or a request to a broker. A call of `send` is a
//! step too, because a crash can come between the call and its Produce request.

use bytes::Bytes;

use crate::presentation::history::observer::logs::visit_records;
use crate::protocol::disk::Slice;
use crate::protocol::node::{ConnId, Instant};
use crate::protocol::record::Batch;
use crate::protocol::wire::messages::produce::ProduceRequest;
use crate::protocol::wire::{ApiKey, RequestFrame, Uuid};
use crate::simulator::sim::FrameId;

/// Identifies one of the running instances of the program. It is an index into the experiment's clients.
pub(super) type InstanceId = usize;

#[derive(Debug, Clone)]
pub(super) struct Step {
    pub at: Instant,
    pub instance: InstanceId,
    /// When the step's process started.
    pub started_at: Instant,
    pub kind: StepKind,
    /// The line of the call, from 1. There is none if a client acts by itself.
    pub line: Option<u32>,
    /// The values of the records, or the keys of the database rows, that the step concerns.
    pub items: Vec<String>,
    /// The process has polled records, and has committed all of them.
    pub is_all_committed: bool,
    /// The step's request, if the step is one.
    pub request: Option<RequestId>,
}

/// Identifies a request on the simulated network.
#[derive(Debug, Clone, Copy)]
pub(super) struct RequestId {
    pub frame: FrameId,
    /// The broker's end of the connection.
    pub conn: ConnId,
    pub correlation_id: i32,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum StepKind {
    /// A call of `handle`, the method that an exercise supplies for processing a record. The step's instant is the end
    /// of the call.
    Handle {
        called_at: Instant,
    },
    /// A write to the database. Without a value, it deletes the key.
    Write {
        table: String,
        value: Option<String>,
    },
    CommitDatabase,
    /// A call that throws an injected exception. It changes nothing, and is a step only if no earlier call of its
    /// process has failed.
    ThrowingCall,
    /// A call of `send`.
    Send,
    /// A Produce request.
    Produce {
        /// Whether the request has a producer's first batch for a partition, which has the sequence number 0.
        has_first_batch: bool,
        /// A request with acks=0 has no response.
        has_response: bool,
        partitions: Vec<TopicIdPartition>,
    },
    /// An OffsetCommit request.
    CommitOffsets,
    /// A TxnOffsetCommit request.
    SendOffsets,
    /// An EndTxn request.
    EndTransaction {
        commits: bool,
    },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct TopicIdPartition {
    pub topic_id: Uuid,
    pub index: i32,
}

/// A call in the program's source, which a failure can point to.
#[derive(Debug, Clone, Copy)]
pub(super) struct CallSite {
    pub at: Instant,
    pub line: u32,
}

impl StepKind {
    /// Decodes a Produce request into its kind of step, and the values of its records.
    pub(crate) fn produce(request: &RequestFrame) -> Option<(StepKind, Vec<String>)> {
        let request = request.read::<ProduceRequest>()?;
        let mut partitions = Vec::new();
        for topic in &request.topic_data {
            for partition in &topic.partition_data {
                partitions.push(TopicIdPartition { topic_id: topic.topic_id, index: partition.index });
            }
        }

        let mut has_first_batch = false;
        let mut values = Vec::new();
        for partition in request.topic_data.into_iter().flat_map(|topic| topic.partition_data) {
            let Some(Slice::Bytes(bytes)) = partition.records else { continue };
            let batch = Batch::<Bytes>::new(bytes).ok()?;
            has_first_batch |= batch.base_sequence() == 0;
            visit_records(&batch, &mut |record| values.push(value_as_text(record.value)));
        }

        Some((StepKind::Produce { has_first_batch, has_response: request.acks != 0, partitions }, values))
    }

    /// The API of the step's request, if the step is a request.
    pub(crate) fn api(&self) -> Option<ApiKey> {
        match self {
            StepKind::Produce { .. } => Some(ApiKey::PRODUCE),
            StepKind::CommitOffsets => Some(ApiKey::OFFSET_COMMIT),
            StepKind::SendOffsets => Some(ApiKey::TXN_OFFSET_COMMIT),
            StepKind::EndTransaction { .. } => Some(ApiKey::END_TXN),
            StepKind::Handle { .. }
            | StepKind::Write { .. }
            | StepKind::CommitDatabase
            | StepKind::ThrowingCall
            | StepKind::Send => None,
        }
    }

    /// Whether the step is a request of a client. Every other step is a call in the program.
    pub(crate) fn is_request(&self) -> bool {
        self.api().is_some()
    }

    /// The partitions that a Produce request writes to.
    pub(crate) fn partitions(&self) -> &[TopicIdPartition] {
        if let StepKind::Produce { partitions, .. } = self { partitions } else { &[] }
    }

    /// The topics that a Produce request writes to. The partitions of one topic are adjacent.
    pub(crate) fn topics(&self) -> impl Iterator<Item = Uuid> {
        let by_topic = self.partitions().chunk_by(|one, next| one.topic_id == next.topic_id);
        by_topic.map(|partitions| partitions[0].topic_id)
    }

    pub(crate) fn table(&self) -> Option<&str> {
        if let StepKind::Write { table, .. } = self { Some(table) } else { None }
    }

    pub(crate) fn commits_offsets(&self) -> bool {
        matches!(self, StepKind::CommitOffsets | StepKind::SendOffsets)
    }
}

impl Step {
    pub(crate) fn call_site(&self) -> Option<CallSite> {
        Some(CallSite { at: self.at, line: self.line? })
    }

    /// Whether both steps are the same operation on the same source line, though perhaps for different records.
    pub(crate) fn is_same_operation(&self, other: &Step) -> bool {
        let is_same_kind = std::mem::discriminant(&self.kind) == std::mem::discriminant(&other.kind);
        is_same_kind && self.line == other.line && self.kind.table() == other.kind.table()
    }

    pub(crate) fn concerns(&self, item: Option<&str>) -> bool {
        item.is_some_and(|item| self.items.iter().any(|known| known == item))
    }
}

/// A record's value as text. In one that is not UTF-8, each byte outside printable ASCII is escaped, as in `\x80`.
pub(super) fn value_as_text(value: Option<&[u8]>) -> String {
    let bytes = value.unwrap_or(b"null");
    str::from_utf8(bytes).map_or_else(|_| bytes.escape_ascii().to_string(), str::to_owned)
}
