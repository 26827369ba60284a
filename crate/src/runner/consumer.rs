//! The client calls of consumer and transaction statements.

use super::calls::{Calls, Interrupt, call};
use super::running::State;
use super::{Order, Programs};
use crate::experiment::ClientKind;
use crate::node::{CallId, Command, Instant, Reply, SeekTo, SubscribeTo, TopicPartition, TransactionCommand};
use crate::ordered::BTreeMap;
use crate::script::program::{ConsumerCall, Offsets, On, POLL_UNTIL_TIMEOUT, PollGoal, TransactionCall};

impl Programs {
    pub(super) fn start_consumer_call(
        &mut self,
        now: Instant,
        client: usize,
        statement: &ConsumerCall,
        out: &mut Vec<Order>,
    ) -> State {
        let state = self.run_calls(now, client, Vec::new(), out);
        let has_commit_callback = self.experiment.clients.get(client).is_some_and(|of| of.kind == ClientKind::Consumer);
        let Some(running) = self.clients.get_mut(client) else { return state };
        match (statement, &state) {
            (ConsumerCall::Subscribe(_) | ConsumerCall::SubscribePattern(_), _) => {
                running.subscribed_at = running.location();
            }
            (ConsumerCall::PollUntil(_), _) => running.clear_records(),
            (ConsumerCall::CommitAsync(_), State::InSequence { call, .. }) if has_commit_callback => {
                running.async_commits.insert(*call, running.location());
                return State::CommittingAsync(*call);
            }
            _ => {}
        }
        state
    }

    pub(super) fn consumer_calls(
        &self,
        client: usize,
        statement: &ConsumerCall,
        calls: &mut Calls<'_>,
    ) -> Result<(), Interrupt> {
        let subscribe = |to| {
            let step = self.clients.get(client).map_or(0, |running| running.current_step());
            Command::Subscribe { to, listener: On::REBALANCE.iter().any(|on| self.handles(client, step, *on)) }
        };
        let explicit = |offsets: &Offsets| (*offsets != Offsets::Polled).then(|| self.offsets(client, offsets));
        let command = match statement {
            ConsumerCall::Subscribe(topics) => {
                subscribe(SubscribeTo::Topics(topics.iter().map(|topic| self.suffix.topic(topic)).collect()))
            }
            ConsumerCall::SubscribePattern(pattern) => subscribe(SubscribeTo::Pattern(self.suffix.pattern(pattern))),
            ConsumerCall::Unsubscribe => Command::Unsubscribe,
            ConsumerCall::CommitSync(offsets) => Command::CommitSync { offsets: explicit(offsets) },
            ConsumerCall::CommitAsync(offsets) => Command::CommitAsync { offsets: explicit(offsets) },
            ConsumerCall::SeekToTimestamp { partition, timestamp } => {
                let partition = self.suffix.partition(partition);
                let timestamps = vec![(partition.clone(), *timestamp)];
                let found = call!(calls, Command::OffsetsForTimes { timestamps } => Offsets);
                Command::Seek {
                    partition,
                    to: found.first().map_or(SeekTo::End, |(_, offset)| SeekTo::Offset(*offset)),
                }
            }
            ConsumerCall::Acknowledge(kind) => {
                let Some(record) = self.current_record(client) else { return Ok(()) };
                let partition = self.suffix.partition(&record.partition);
                Command::Acknowledge { partition, offset: record.offset, kind: *kind }
            }
            ConsumerCall::SeekToCommitted => return seek_to_committed(calls),
            ConsumerCall::PollUntil(goal) => return self.poll_until(client, goal, calls),
        };
        calls.call(command).map(|_| ())
    }

    fn poll_until(&self, client: usize, goal: &PollGoal, calls: &mut Calls<'_>) -> Result<(), Interrupt> {
        calls.call(Command::Poll { timeout: POLL_UNTIL_TIMEOUT })?;
        let is_done = match goal {
            PollGoal::Records(count) => self.records(client).len() as u64 >= *count,
            PollGoal::Assigned => !call!(calls, Command::Assignment => Assignment).is_empty(),
            PollGoal::CaughtUp => is_caught_up(calls)?,
            PollGoal::Condition(condition) => self.holds(client, condition),
        };
        if is_done { Ok(()) } else { Err(Interrupt::Repeat) }
    }

    pub(super) fn transaction_calls(
        &self,
        client: usize,
        statement: &TransactionCall,
        calls: &mut Calls<'_>,
    ) -> Result<(), Interrupt> {
        let command = match statement {
            TransactionCall::Init => TransactionCommand::Init,
            TransactionCall::Begin => TransactionCommand::Begin,
            TransactionCall::SendOffsets(offsets) => {
                let group = call!(calls, Command::GroupMetadata => GroupMetadata).clone();
                TransactionCommand::SendOffsets { offsets: self.offsets(client, offsets), group }
            }
            TransactionCall::Commit => TransactionCommand::Commit,
            TransactionCall::Abort => TransactionCommand::Abort,
        };
        calls.call(Command::Transaction(command)).map(|_| ())
    }

    fn offsets(&self, client: usize, offsets: &Offsets) -> Vec<(TopicPartition, i64)> {
        let records = match offsets {
            Offsets::Explicit(partition, offset) => return vec![(self.suffix.partition(partition), *offset)],
            Offsets::Polled => self.records(client),
            Offsets::Record => self.current_record(client).map_or(&[][..], std::slice::from_ref),
        };
        let mut next = BTreeMap::new();
        for record in records {
            next.insert(&record.partition, record.offset.saturating_add(1));
        }
        next.iter().map(|(partition, offset)| (self.suffix.partition(partition), *offset)).collect()
    }

    /// If the reply is a poll's, measures its records and appends them to the program's current records.
    pub(super) fn polled(&mut self, client: usize, reply: &Reply) {
        let (Reply::Polled { records, .. } | Reply::Acquired { records, .. }) = reply else { return };
        if let (Reply::Acquired { delivery_counts, .. }, Some(running)) = (reply, self.clients.get_mut(client)) {
            running.delivery_counts.extend(delivery_counts);
        }
        let ids: Vec<i64> = records.iter().filter_map(|record| self.id_of(record)).collect();
        self.usage.add_bytes(size_of_val(&ids[..]));
        self.measures.polled.extend(ids);
        self.append_records(client, records.to_vec());
    }

    /// Runs the callback of a `commit_async`, if this is its result.
    pub(super) fn complete_async_commit(&mut self, client: usize, call: CallId, reply: &Reply) {
        if matches!(reply, Reply::Returned) {
            return;
        }
        let Some(at) = self.clients.get_mut(client).and_then(|running| running.async_commits.remove(&call)) else {
            return;
        };
        match reply {
            Reply::Offsets(_) => self.run_actions(client, at.step, at.iteration, On::Ok, &[]),
            Reply::Failed(exception) => {
                self.run_actions(client, at.step, at.iteration, On::Error, &self.exception_words(exception))
            }
            _ => {}
        }
    }
}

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
    let committed = call!(calls, Command::Committed { partitions: partitions.clone() } => Offsets);
    for partition in partitions {
        let offset = committed.iter().find(|(committed, _)| committed == partition);
        let to = offset.map_or(SeekTo::Beginning, |(_, offset)| SeekTo::Offset(*offset));
        calls.call(Command::Seek { partition: partition.clone(), to })?;
    }
    Ok(())
}
