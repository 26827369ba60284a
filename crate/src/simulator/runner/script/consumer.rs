//! The client calls of consumer and transaction statements.

use super::Source;
use super::callbacks::handles;
use super::calls::{Calls, Interrupt, call};
use super::scope::Scope;
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{Command, OffsetAndMetadata, SeekTo, SubscribeTo, TopicPartition, TransactionCommand};
use crate::simulator::runner::context::Context;
use crate::simulator::script::program::{ConsumerCall, Offsets, On, POLL_UNTIL_TIMEOUT, PollGoal, TransactionCall};

/// Makes the calls of a consumer statement. It is run again after each reply, as [`super::calls`] describes.
pub(super) fn consumer_calls(
    statement: &ConsumerCall,
    source: &Source,
    scope: &Scope,
    cx: &Context<'_>,
    calls: &mut Calls<'_>,
) -> Result<(), Interrupt> {
    let subscribe = |to| {
        let listener = On::REBALANCE
            .iter()
            .any(|on| handles(source, scope.cursor.location(), *on));
        Command::Subscribe { to, listener }
    };
    // `None` makes the commit use the consumer's positions, which are the offsets after the polled records.
    let explicit = |offsets: &Offsets| match offsets {
        Offsets::Polled => None,
        _ => Some(offsets_to_commit(offsets, scope, cx)),
    };

    let command = match statement {
        ConsumerCall::Subscribe(topics) => {
            subscribe(SubscribeTo::Topics(topics.iter().map(|topic| cx.suffix.topic(topic)).collect()))
        }
        ConsumerCall::SubscribePattern(pattern) => subscribe(SubscribeTo::Pattern(cx.suffix.pattern(pattern))),
        ConsumerCall::Unsubscribe => Command::Unsubscribe,
        ConsumerCall::CommitSync(offsets) => Command::CommitSync { offsets: explicit(offsets) },
        ConsumerCall::CommitAsync(offsets) => Command::CommitAsync { offsets: explicit(offsets) },
        ConsumerCall::SeekToTimestamp { partition, timestamp } => {
            let partition = cx.suffix.partition(partition);
            let timestamps = vec![(partition.clone(), *timestamp)];
            let found = call!(calls, Command::OffsetsForTimes { timestamps } => Timestamps);
            let to = found
                .first()
                .filter(|(_, found)| found.offset >= 0)
                .map_or(SeekTo::End, |(_, found)| SeekTo::Offset(found.offset));
            Command::Seek { partition, to }
        }
        ConsumerCall::Acknowledge(kind) => {
            let Some(record) = scope.current_record() else { return Ok(()) };
            let partition = cx.suffix.partition(&record.partition);
            Command::Acknowledge { partition, offset: record.offset, kind: *kind }
        }
        ConsumerCall::SeekToCommitted => return seek_to_committed(calls),
        ConsumerCall::PollUntil(goal) => return poll_until(goal, scope, cx, calls),
    };
    calls.call(command)?;
    Ok(())
}

/// Polls once, and repeats the statement unless the goal is reached.
fn poll_until(goal: &PollGoal, scope: &Scope, cx: &Context<'_>, calls: &mut Calls<'_>) -> Result<(), Interrupt> {
    calls.call(Command::Poll { timeout: POLL_UNTIL_TIMEOUT })?;
    let is_done = match goal {
        PollGoal::Records(count) => scope.records().len() as u64 >= *count,
        PollGoal::Assigned => !call!(calls, Command::Assignment => Assignment).is_empty(),
        PollGoal::CaughtUp => is_caught_up(calls)?,
        PollGoal::Condition(condition) => scope.holds(condition, cx),
    };
    if is_done { Ok(()) } else { Err(Interrupt::Repeat) }
}

pub(super) fn transaction_calls(
    statement: &TransactionCall,
    scope: &Scope,
    cx: &Context<'_>,
    calls: &mut Calls<'_>,
) -> Result<(), Interrupt> {
    let command = match statement {
        TransactionCall::Init => TransactionCommand::Init,
        TransactionCall::Begin => TransactionCommand::Begin,
        TransactionCall::SendOffsets(offsets) => {
            let group = call!(calls, Command::GroupMetadata => GroupMetadata).clone();
            TransactionCommand::SendOffsets { offsets: offsets_to_commit(offsets, scope, cx), group }
        }
        TransactionCall::Commit => TransactionCommand::Commit,
        TransactionCall::Abort => TransactionCommand::Abort,
    };
    calls.call(Command::Transaction(command))?;
    Ok(())
}

/// The offset to commit for each partition, which is the offset after the last of the selected records.
fn offsets_to_commit(offsets: &Offsets, scope: &Scope, cx: &Context<'_>) -> Vec<(TopicPartition, OffsetAndMetadata)> {
    let records = match offsets {
        Offsets::Explicit(partition, offset) => return vec![(cx.suffix.partition(partition), (*offset).into())],
        Offsets::Polled => scope.records(),
        Offsets::Record => scope.current_record().map_or(&[][..], std::slice::from_ref),
    };

    let mut next = BTreeMap::new();
    for record in records {
        next.insert(&record.partition, record.offset.saturating_add(1));
    }
    next.iter()
        .map(|(partition, offset)| (cx.suffix.partition(partition), (*offset).into()))
        .collect()
}

/// Whether the consumer has partitions, and its position in each has reached the end offset.
fn is_caught_up(calls: &mut Calls<'_>) -> Result<bool, Interrupt> {
    let partitions = call!(calls, Command::Assignment => Assignment).clone();
    if partitions.is_empty() {
        return Ok(false);
    }

    for (partition, end) in call!(calls, Command::EndOffsets { partitions } => Offsets) {
        if call!(calls, Command::Position { partition: partition.clone() } => Offset) < end {
            return Ok(false);
        }
    }
    Ok(true)
}

fn seek_to_committed(calls: &mut Calls<'_>) -> Result<(), Interrupt> {
    let partitions = call!(calls, Command::Assignment => Assignment);
    let committed = call!(calls, Command::Committed { partitions: partitions.clone() } => CommittedOffsets);
    for partition in partitions {
        let offset = committed.iter().find(|(committed, _)| committed == partition);
        let to = offset.map_or(SeekTo::Beginning, |(_, committed)| SeekTo::Offset(committed.offset));
        calls.call(Command::Seek { partition: partition.clone(), to })?;
    }
    Ok(())
}
