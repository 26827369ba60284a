//! The operations of a Java program, such as sends, polls and commits, which are recorded for the checker of exercises.

use bytes::Bytes;

use crate::protocol::node::{
    CallId, Command, ConsumerRecord, Instant, OffsetAndMetadata, Reply, TopicPartition, TransactionCommand,
};
use crate::simulator::runner::ProgramNote;
use crate::simulator::runner::context::Context;

/// One thing that a Java program has done, or a result that it has got.
#[derive(Debug, Clone)]
pub(crate) enum Operation {
    Started,
    /// The process has exited with this code, which is `None` if its shutdown hooks did not finish.
    Exited(Option<i32>),
    Called(CallId, ClientCall),
    /// A call has completed, with the class of its exception if it has failed. A send ends here only if it has failed;
    /// otherwise `Acknowledged` follows.
    Completed(CallId, Option<&'static str>),
    /// A send has succeeded. With `acks=0` the offset is −1.
    Acknowledged(CallId, TopicPartition, i64),
    /// A poll has returned these records.
    Polled(Vec<ConsumerRecord>),
    /// The program has begun an effect, which is complete at this instant.
    Effect(ProgramEffect, Instant),
    /// The call for this effect has thrown an injected exception instead.
    Threw(ProgramEffect),
    RollBackDatabase,
    /// `insertIfAbsent` has returned false.
    FoundRow {
        table: String,
        key: String,
    },
    /// An executor's task has thrown this exception.
    TaskFailed(String),
    Uncaught {
        thread: String,
        class: String,
        stack_trace: String,
    },
}

/// A call of `handle` or `db` that changes something.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum ProgramEffect {
    Handle(ConsumerRecord),
    /// Writes a row. A `value` of `None` deletes the key.
    Write {
        table: String,
        key: String,
        value: Option<String>,
    },
    CommitDatabase,
}

/// A call on a Kafka client that matters to the checker.
#[derive(Debug, Clone)]
pub(crate) enum ClientCall {
    Poll,
    /// The last poll has not returned the records from these offsets on, because it has thrown or stopped early.
    Unread(Vec<(TopicPartition, i64)>),
    Seek,
    /// Sends a record with this value.
    Send(Option<Bytes>),
    /// Commits offsets to the group or to a transaction. `None` stands for the consumer's positions.
    CommitOffsets(Option<Vec<(TopicPartition, i64)>>),
    EndTransaction {
        commits: bool,
    },
}

impl ClientCall {
    pub(super) fn of(command: &Command) -> Option<ClientCall> {
        let without_metadata =
            |(partition, position): &(TopicPartition, OffsetAndMetadata)| (partition.clone(), position.offset);
        Some(match command {
            Command::Poll { .. } => ClientCall::Poll,
            Command::Unread { positions, .. } => ClientCall::Unread(positions.iter().map(without_metadata).collect()),
            Command::Seek { .. } => ClientCall::Seek,
            Command::Send(record) => ClientCall::Send(record.value.clone()),
            Command::CommitSync { offsets } | Command::CommitAsync { offsets } => ClientCall::CommitOffsets(
                offsets
                    .as_ref()
                    .map(|offsets| offsets.iter().map(without_metadata).collect()),
            ),
            Command::Transaction(TransactionCommand::Commit) => ClientCall::EndTransaction { commits: true },
            Command::Transaction(TransactionCommand::Abort) => ClientCall::EndTransaction { commits: false },
            Command::Transaction(TransactionCommand::SendOffsets { offsets, .. }) => {
                ClientCall::CommitOffsets(Some(offsets.iter().map(without_metadata).collect()))
            }
            Command::WithTimeout { command, .. } => ClientCall::of(command)?,
            _ => return None,
        })
    }
}

impl Operation {
    pub(super) fn of_reply(call: CallId, reply: &Reply) -> Option<Operation> {
        Some(match reply {
            Reply::Returned => return None,
            Reply::Acked(metadata) => Operation::Acknowledged(call, metadata.partition.clone(), metadata.offset),
            Reply::Polled { records, .. } | Reply::Acquired { records, .. } => Operation::Polled(records.clone()),
            Reply::Failed(exception) | Reply::Threw(exception) => Operation::Completed(call, Some(exception.class)),
            _ => Operation::Completed(call, None),
        })
    }

    /// Adds the operation to the run's notes. `line` counts from 1 in the program's own file.
    pub(super) fn note(self, line: Option<u32>, cx: &mut Context<'_>) {
        cx.note(ProgramNote::Operation { operation: self, line });
    }
}
