//! The steps of a program under test: the things that it does at which the checker injects faults.
//!
//! A step is a change outside the process, such as a database write or a request to a broker. A call of `send` is a
//! step too, because a crash can come between the call and its Produce request.
//!
//! `handle` is the method that an exercise supplies for processing a record. An *item* is the value of a record or the
//! key of a database row.

use bytes::Bytes;

use crate::presentation::history::observer::logs::visit_records;
use crate::protocol::disk::Slice;
use crate::protocol::node::{ConnId, Instant};
use crate::protocol::record::Batch;
use crate::protocol::wire::messages::produce::ProduceRequest;
use crate::protocol::wire::{ApiKey, RequestFrame, Uuid};
use crate::simulator::sim::FrameId;

#[derive(Debug, Clone)]
pub(super) struct Step {
    pub at: Instant,
    /// The instance of the program, as an index into the experiment's clients.
    pub owner: usize,
    /// When the step's process started.
    pub started_at: Instant,
    pub kind: StepKind,
    /// The line of the call, from 1. There is none if a client acts by itself.
    pub line: Option<u32>,
    /// The items that the step concerns.
    pub items: Vec<String>,
    /// The process has polled records, and has committed all of them.
    pub is_all_committed: bool,
    /// The step's request, if the step is one.
    pub request: Option<Request>,
}

/// Identifies a request on the simulated network.
#[derive(Debug, Clone, Copy)]
pub(super) struct Request {
    /// The effect that sent the request.
    pub write: FrameId,
    /// The broker's end of the connection.
    pub conn: ConnId,
    pub correlation_id: i32,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum StepKind {
    /// A call of `handle`. The step's instant is the end of the call.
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
    Fail,
    /// A call of `send`.
    Send,
    /// A Produce request.
    Produce {
        /// Whether the request has a batch with the sequence number 0.
        is_first: bool,
        /// A request with acks=0 has no response.
        has_response: bool,
        partitions: Vec<(Uuid, i32)>,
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

/// A call in the program's source, which a failure can point to.
#[derive(Debug, Clone, Copy)]
pub(super) struct Call {
    pub at: Instant,
    pub line: u32,
}

impl StepKind {
    /// Decodes a Produce request into its kind of step, and the values of its records.
    pub(crate) fn produce(request: &RequestFrame) -> Option<(StepKind, Vec<String>)> {
        let request = request.read::<ProduceRequest>()?;
        let mut partitions = Vec::new();
        for topic in &request.topic_data {
            partitions.extend(
                topic
                    .partition_data
                    .iter()
                    .map(|partition| (topic.topic_id, partition.index)),
            );
        }

        let mut is_first = false;
        let mut values = Vec::new();
        for partition in request.topic_data.into_iter().flat_map(|topic| topic.partition_data) {
            let Some(Slice::Bytes(bytes)) = partition.records else { continue };
            let batch = Batch::<Bytes>::new(bytes).ok()?;
            is_first |= batch.base_sequence() == 0;
            visit_records(&batch, &mut |record| values.push(text_of(record.value)));
        }

        Some((StepKind::Produce { is_first, has_response: request.acks != 0, partitions }, values))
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
            | StepKind::Fail
            | StepKind::Send => None,
        }
    }

    /// The partitions that a Produce request writes to, each as its topic's ID and its index.
    pub(crate) fn partitions(&self) -> &[(Uuid, i32)] {
        if let StepKind::Produce { partitions, .. } = self { partitions } else { &[] }
    }

    /// The topics that a Produce request writes to. The partitions of one topic are adjacent.
    pub(crate) fn topics(&self) -> impl Iterator<Item = Uuid> {
        let by_topic = self
            .partitions()
            .chunk_by(|(topic, _), (next_topic, _)| topic == next_topic);
        by_topic.map(|partitions| {
            let (topic, _) = partitions[0];
            topic
        })
    }

    pub(crate) fn table(&self) -> Option<&str> {
        if let StepKind::Write { table, .. } = self { Some(table) } else { None }
    }

    pub(crate) fn commits_offsets(&self) -> bool {
        matches!(self, StepKind::CommitOffsets | StepKind::SendOffsets)
    }
}

impl Step {
    pub(crate) fn call(&self) -> Option<Call> {
        Some(Call { at: self.at, line: self.line? })
    }

    pub(crate) fn concerns(&self, item: Option<&str>) -> bool {
        item.is_some_and(|item| self.items.iter().any(|known| known == item))
    }
}

/// A record's value as an item. In one that is not UTF-8, each byte outside printable ASCII is escaped, as in `\x80`.
pub(super) fn text_of(value: Option<&[u8]>) -> String {
    let bytes = value.unwrap_or(b"null");
    str::from_utf8(bytes).map_or_else(|_| bytes.escape_ascii().to_string(), str::to_owned)
}
