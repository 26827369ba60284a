//! What the checker knows of one process of the program under test, since that process last started.
//!
//! `trace` updates a [`Process`] at each event. The process turns its calls and requests into [`Step`]s, at which
//! faults can be injected, because only it knows which records a commit or a transaction covers.

use super::incidents::Record;
use super::step::{InstanceId, Step, StepKind, value_as_text};
use crate::protocol::node::{CallId, Instant, TopicPartition};
use crate::protocol::wire::{ApiKey, RequestFrame};
use crate::simulator::runner::ProgramEffect;

#[derive(Debug, Clone, Default)]
pub(super) struct Process {
    pub instance: InstanceId,
    pub started_at: Instant,
    pub is_running: bool,
    /// The `main` thread has ended with an uncaught exception.
    pub has_main_thrown: bool,
    /// A call has thrown. The process may now stop polling and exit, so the time since its last poll counts as a gap
    /// only if it polls again.
    pub has_failed_call: bool,
    /// The process has had a shutdown signal. This is remembered here, because the interpreter forgets the signal when
    /// the process exits.
    pub is_stopping: bool,

    /// The polled records, each once.
    pub polled: Vec<Record>,
    /// The records that were processed, each once. A program processes a record by calling the exercise's `handle`.
    pub handled: Vec<Record>,
    /// The records of `polled` whose offsets the process has committed.
    committed: Vec<Record>,
    /// The last thing that the process has done is to commit offsets.
    pub is_idle_since_commit: bool,

    /// The line of the last poll.
    pub poll_line: Option<u32>,
    /// When the last poll returned. `None` during a poll.
    pub polled_at: Option<Instant>,
    /// The line of a seek that has not set a position yet.
    pub seek_line: Option<u32>,

    /// The calls of `handle` that have not returned yet.
    pub handling: Vec<HandleCall>,
    /// The calls that have no result yet: sends, offset commits, and commits or aborts of transactions.
    pub pending_calls: Vec<PendingCall>,
    /// The values that were sent in the open Kafka transaction.
    pub transaction_values: Vec<String>,
    /// The keys that were written in the open database transaction.
    pub database_transaction_keys: Vec<String>,
}

#[derive(Debug, Clone)]
pub(super) struct HandleCall {
    pub record: Record,
    /// The step that is recorded when the call returns.
    pub step: Step,
    pub returns_at: Instant,
}

#[derive(Debug, Clone)]
pub(super) struct PendingCall {
    pub id: CallId,
    pub step: Step,
}

impl Process {
    /// A process that has not started yet.
    pub(crate) fn new(instance: InstanceId) -> Process {
        Process { instance, ..Process::default() }
    }

    /// A step of this process. `items` are the record values or database keys that it concerns.
    pub(crate) fn new_step(&self, at: Instant, line: Option<u32>, kind: StepKind, items: Vec<String>) -> Step {
        let is_all_committed = !self.polled.is_empty() && self.committed.len() == self.polled.len();
        Step {
            at,
            instance: self.instance,
            started_at: self.started_at,
            kind,
            line,
            items,
            is_all_committed,
            request: None,
        }
    }

    /// Marks the polled records below these offsets as committed. Without offsets, it marks all polled records.
    ///
    /// Returns the values of the records that were not committed before.
    pub(crate) fn mark_committed(&mut self, offsets: Option<&[(TopicPartition, i64)]>) -> Vec<String> {
        let is_covered = |record: &Record| {
            let Some(offsets) = offsets else { return true };
            offsets
                .iter()
                .any(|(partition, next)| *partition == record.partition && record.offset < *next)
        };

        let mut values = Vec::new();
        for record in &self.polled {
            if is_covered(record) && !self.committed.contains(record) {
                values.push(record.value.clone());
                self.committed.push(record.clone());
            }
        }
        values
    }

    /// Removes a pending call, and returns its step.
    pub(crate) fn take_call(&mut self, id: CallId) -> Option<Step> {
        let index = self.pending_calls.iter().position(|call| call.id == id)?;
        Some(self.pending_calls.remove(index).step)
    }

    /// Ends a call that has returned without an exception. A send stays pending until it is acknowledged.
    pub(crate) fn complete_call(&mut self, id: CallId) {
        let ends_on_return = self
            .pending_calls
            .iter()
            .any(|call| call.id == id && call.step.kind != StepKind::Send);
        if !ends_on_return {
            return;
        }

        let Some(step) = self.take_call(id) else { return };
        if let StepKind::EndTransaction { .. } = step.kind {
            self.transaction_values.clear();
        }
    }

    /// Forgets the records from this offset on, which the process will poll again.
    pub(crate) fn rewind(&mut self, partition: &TopicPartition, offset: i64) {
        self.polled.retain(|record| !record.is_at_or_after(partition, offset));
        self.committed
            .retain(|record| !record.is_at_or_after(partition, offset));
    }

    /// The step for a call of `handle`, or of the database.
    pub(crate) fn effect_step(&self, effect: &ProgramEffect, now: Instant, line: Option<u32>) -> Step {
        let (kind, items) = match effect.clone() {
            ProgramEffect::Handle(record) => {
                (StepKind::Handle { called_at: now }, vec![value_as_text(record.value.as_deref())])
            }
            ProgramEffect::Write { table, key, value } => (StepKind::Write { table, value }, vec![key]),
            ProgramEffect::CommitDatabase => (StepKind::CommitDatabase, self.database_transaction_keys.clone()),
        };
        self.new_step(now, line, kind, items)
    }

    /// The latest call without a result that makes a request of this API.
    fn pending_call(&self, api: ApiKey) -> Option<Step> {
        let call = self
            .pending_calls
            .iter()
            .rfind(|call| call.step.kind.api() == Some(api))?;
        Some(call.step.clone())
    }

    /// The step for a request that the process has sent, or `None` if requests of this API are not steps.
    pub(crate) fn request_step(&mut self, request: &RequestFrame, at: Instant) -> Option<Step> {
        match request.api_key() {
            ApiKey::PRODUCE => StepKind::produce(request).map(|(kind, values)| self.new_step(at, None, kind, values)),
            ApiKey::END_TXN => Some(self.end_transaction_step(at)),
            ApiKey::OFFSET_COMMIT => Some(self.commit_step(StepKind::CommitOffsets, at)),
            ApiKey::TXN_OFFSET_COMMIT => Some(self.commit_step(StepKind::SendOffsets, at)),
            _ => None,
        }
    }

    fn end_transaction_step(&self, at: Instant) -> Step {
        match self.pending_call(ApiKey::END_TXN) {
            Some(call) => Step { at, ..call },
            // No call has ended the transaction, so `close` is aborting it.
            None => {
                self.new_step(at, None, StepKind::EndTransaction { commits: false }, self.transaction_values.clone())
            }
        }
    }

    fn commit_step(&mut self, kind: StepKind, at: Instant) -> Step {
        // The call is recorded as `CommitOffsets` even if it commits in a transaction. Without a call, the commit is
        // automatic, and covers everything that was polled.
        let (line, items) = match self.pending_call(ApiKey::OFFSET_COMMIT) {
            Some(call) => (call.line, call.items),
            None => (None, self.mark_committed(None)),
        };
        self.new_step(at, line, kind, items)
    }
}
