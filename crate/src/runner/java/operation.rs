//! The calls of a Java program that an exercise's checker follows.

use bytes::Bytes;

use crate::node::{
    Command, ConsumerRecord, ExtendedCommand, Instant, OffsetAndMetadata, TopicPartition, TransactionCommand,
};
use crate::runner::ProgramNote;
use crate::runner::context::Context;

#[derive(Debug, Clone)]
pub(crate) enum Operation {
    Poll,
    /// A poll has returned these.
    Polled(Vec<ConsumerRecord>),
    /// With the record's value.
    Send(Option<Bytes>),
    /// To the group or to a transaction. Without offsets, the consumer's positions.
    CommitOffsets(Option<Vec<(TopicPartition, i64)>>),
    EndTransaction {
        commits: bool,
    },
    /// The record counts as processed at `until`.
    Handle {
        record: ConsumerRecord,
        until: Instant,
    },
    Write {
        table: String,
        key: String,
        is_delete: bool,
    },
    CommitDatabase,
    /// An executor's task has thrown this exception.
    TaskFailed(String),
}

impl Operation {
    pub(super) fn of(command: &Command) -> Option<Operation> {
        let plain = |(partition, it): &(TopicPartition, OffsetAndMetadata)| (partition.clone(), it.offset);
        Some(match command {
            Command::Poll { .. } => Operation::Poll,
            Command::Send(record) => Operation::Send(record.value.clone()),
            Command::CommitSync { offsets } | Command::CommitAsync { offsets } => {
                Operation::CommitOffsets(offsets.clone())
            }
            Command::Transaction(TransactionCommand::Commit) => Operation::EndTransaction { commits: true },
            Command::Transaction(TransactionCommand::Abort) => Operation::EndTransaction { commits: false },
            Command::Extended(
                ExtendedCommand::Commit { offsets, .. } | ExtendedCommand::SendOffsets { offsets, .. },
            ) => Operation::CommitOffsets(Some(offsets.iter().map(plain).collect())),
            Command::Extended(ExtendedCommand::WithTimeout { command, .. }) => Operation::of(command)?,
            _ => return None,
        })
    }

    /// `line` counts from 1 in the program's own file.
    pub(super) fn note(self, line: Option<u32>, cx: &mut Context<'_>) {
        cx.note(ProgramNote::Operation { operation: self, line });
    }
}
