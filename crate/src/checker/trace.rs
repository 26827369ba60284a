//! What the program under test has done: its steps, and what requirements measure of them.
//!
//! A step is a change outside the process, or a send, which a crash can separate from its request.

use bytes::Bytes;

use crate::disk::Slice;
use crate::history::state::client_of;
use crate::history::story::sent_bytes;
use crate::lab::Lab;
use crate::node::{ConsumerRecord, Instant, TopicPartition};
use crate::record::Batch;
use crate::runner::{Operation, ProgramNote};
use crate::sim::{Cause, Event, EventKind, WriteId};
use crate::wire::messages::produce::ProduceRequest;
use crate::wire::{ApiKey, RequestFrame};

/// Later ones get no faults.
const STEPS_MAX: usize = 1_000;

#[derive(Debug, Clone)]
pub(super) struct Step {
    pub at: Instant,
    /// The program's client.
    pub owner: usize,
    pub kind: StepKind,
    /// Of the call, from 1. `None` if a client acts by itself.
    pub line: Option<u32>,
    /// The values of the records that it concerns, or a row's key.
    pub items: Vec<String>,
    pub request: Option<WriteId>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum StepKind {
    /// The step is its end.
    Handle {
        called_at: Instant,
    },
    Write {
        table: String,
        is_delete: bool,
    },
    CommitDatabase,
    Send,
    /// `is_first`: it has the sequence number 0 of a partition.
    Produce {
        is_first: bool,
        has_response: bool,
    },
    CommitOffsets,
    SendOffsets,
    EndTransaction {
        commits: bool,
    },
}

impl StepKind {
    /// `None` unless the step is a request.
    pub fn api(&self) -> Option<ApiKey> {
        match self {
            StepKind::Produce { .. } => Some(ApiKey::PRODUCE),
            StepKind::CommitOffsets => Some(ApiKey::OFFSET_COMMIT),
            StepKind::SendOffsets => Some(ApiKey::TXN_OFFSET_COMMIT),
            StepKind::EndTransaction { .. } => Some(ApiKey::END_TXN),
            StepKind::Handle { .. } | StepKind::Write { .. } | StepKind::CommitDatabase | StepKind::Send => None,
        }
    }
}

impl Step {
    pub fn call(&self) -> Option<Call> {
        Some(Call { at: self.at, line: self.line? })
    }

    pub fn concerns(&self, item: Option<&str>) -> bool {
        self.items.iter().any(|own| Some(own.as_str()) == item)
    }
}

type RecordId = (TopicPartition, i64);

/// What is known of a process since its last start.
#[derive(Debug, Clone, Default)]
struct Process {
    /// Each record once, with its value.
    polled: Vec<(RecordId, String)>,
    handled: Vec<RecordId>,
    committed: Vec<RecordId>,
    handling: Vec<(RecordId, Step)>,
    is_running: bool,
    /// Of its last poll.
    poll_line: Option<u32>,
    /// When its last poll returned, unless it is in one.
    polled_at: Option<Instant>,
    /// The line and the records of a commit whose request is still to come.
    called_commit: Option<(Option<u32>, Vec<String>)>,
    /// The values that it has sent since its last Produce request.
    unsent: Vec<String>,
    /// The line of the last call that ends a transaction, and whether it commits.
    end_transaction: (Option<u32>, bool),
    /// It has committed offsets, and done nothing since.
    has_committed: bool,
}

/// The highest value so far, and the call that first reached it.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Peak {
    pub value: u64,
    pub call: Option<Call>,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Call {
    pub at: Instant,
    pub line: u32,
}

impl Peak {
    fn raise(&mut self, value: u64, at: Instant, line: Option<u32>) {
        if value > self.value {
            *self = Peak { value, call: line.map(|line| Call { at, line }) };
        }
    }
}

#[derive(Debug, Clone, Default)]
pub(super) struct ProgramTrace {
    /// Oldest first.
    pub steps: Vec<Step>,
    pub handled: Vec<String>,
    pub poll_gap_us: Peak,
    pub unhandled: Peak,
    pub parallel: Peak,
    /// The exception that an executor's task threw last.
    pub task_failure: Option<String>,
    /// Its last activity. An empty poll and a repeated commit do not count.
    pub active_at: Instant,
    /// Each instance of the program, with its client.
    processes: Vec<(usize, Process)>,
}

pub(super) fn text_of(value: &Option<Bytes>) -> String {
    String::from_utf8_lossy(value.as_deref().unwrap_or(b"null")).into_owned()
}

fn id_of(record: &ConsumerRecord) -> RecordId {
    (record.partition.clone(), record.offset)
}

fn produce_step(frame: &Bytes) -> StepKind {
    let request = RequestFrame::new(frame.slice(4..)).ok().and_then(|request| request.read::<ProduceRequest>());
    let has_response = request.as_ref().is_some_and(|request| request.acks != 0);
    let mut partitions = request.into_iter().flat_map(|it| it.topic_data).flat_map(|topic| topic.partition_data);
    let is_first = partitions.any(|partition| match partition.records {
        Some(Slice::Bytes(bytes)) => Batch::new(bytes).is_ok_and(|batch| batch.base_sequence() == 0),
        _ => false,
    });
    StepKind::Produce { is_first, has_response }
}

impl Process {
    /// Returns the values of the polled records that no earlier commit has passed, and these offsets do.
    fn commit(&mut self, offsets: Option<&[(TopicPartition, i64)]>) -> Vec<String> {
        let is_passed = |(partition, offset): &RecordId| {
            offsets.is_none_or(|offsets| offsets.iter().any(|(of, next)| of == partition && offset < next))
        };
        let new = self.polled.iter().filter(|(id, _)| is_passed(id) && !self.committed.contains(id));
        let (ids, values): (Vec<_>, _) = new.cloned().unzip();
        self.committed.extend(ids);
        values
    }
}

impl ProgramTrace {
    pub fn follow(&mut self, owner: usize) {
        self.processes.push((owner, Process::default()));
    }

    pub fn owners(&self) -> impl Iterator<Item = usize> + '_ {
        self.processes.iter().map(|(owner, _)| *owner)
    }

    pub fn is_handling(&self) -> bool {
        self.processes.iter().any(|(_, process)| !process.handling.is_empty())
    }

    /// The step with a line that occurs most often, and how often, if that is more than `times`.
    pub fn repeated_step(&self, times: usize) -> Option<(&Step, usize)> {
        let count =
            |step: &Step| self.steps.iter().filter(|it| (it.line, &it.items) == (step.line, &step.items)).count();
        let steps = self.steps.iter().filter(|step| step.line.is_some() && !step.items.is_empty());
        steps.rev().map(|step| (step, count(step))).max_by_key(|(_, count)| *count).filter(|(_, count)| *count > times)
    }

    /// `lab` is right after the event.
    pub fn add(&mut self, event: &Event, lab: &Lab) {
        let (programs, now) = (lab.programs(), event.at);
        let sender = match event.what {
            EventKind::Handled { process, .. } => client_of(lab, process).map(|client| programs.owner_of(client)),
            _ => None,
        };
        let mut processes = std::mem::take(&mut self.processes);
        for (owner, process) in &mut processes {
            self.finish_handling(process, now);
            for (_, note) in programs.notes().iter().filter(|(of, _)| of == owner) {
                if let ProgramNote::Operation { operation, line } = note {
                    let step = Step {
                        at: now,
                        owner: *owner,
                        kind: StepKind::Send,
                        line: *line,
                        items: Vec::new(),
                        request: None,
                    };
                    self.add_operation(process, operation, step);
                }
            }
            if sender == Some(*owner) {
                self.add_requests(process, *owner, event);
            }
            if let Some(at) = process.polled_at {
                self.poll_gap_us.raise(now.since(at).0, at, process.poll_line);
            }
            let is_running = programs.lifecycle(*owner).is_running;
            if std::mem::replace(&mut process.is_running, is_running) != is_running {
                self.active_at = self.active_at.max(now);
            }
            if !is_running {
                *process = Process::default();
            }
        }
        self.processes = processes;
    }

    fn finish_handling(&mut self, process: &mut Process, now: Instant) {
        for (id, step) in process.handling.extract_if(.., |(_, step)| step.at <= now) {
            self.handled.extend_from_slice(&step.items);
            self.push(step);
            (self.active_at, process.has_committed) = (self.active_at.max(now), false);
            if !process.handled.contains(&id) {
                process.handled.push(id);
            }
        }
    }

    /// `step` has the time and the line of the call.
    fn add_operation(&mut self, process: &mut Process, operation: &Operation, step: Step) {
        let now = step.at;
        let (kind, item) = match operation {
            Operation::Poll => return (process.polled_at, process.poll_line) = (None, step.line),
            Operation::TaskFailed(exception) => return self.task_failure = Some(exception.clone()),
            Operation::Polled(records) => return self.add_polled(process, records, now),
            Operation::CommitOffsets(offsets) => {
                return process.called_commit = Some((step.line, process.commit(offsets.as_deref())));
            }
            Operation::EndTransaction { commits } => return process.end_transaction = (step.line, *commits),
            Operation::Handle { record, until } => {
                let (kind, items) = (StepKind::Handle { called_at: now }, vec![text_of(&record.value)]);
                self.parallel.raise(process.handling.len() as u64 + 1, now, step.line);
                return process.handling.push((id_of(record), Step { at: *until, kind, items, ..step }));
            }
            Operation::Send(value) => {
                process.unsent.push(text_of(value));
                (StepKind::Send, Some(text_of(value)))
            }
            Operation::Write { table, key, is_delete } => {
                (StepKind::Write { table: table.clone(), is_delete: *is_delete }, Some(key.clone()))
            }
            Operation::CommitDatabase => (StepKind::CommitDatabase, None),
        };
        (self.active_at, process.has_committed) = (self.active_at.max(now), false);
        self.push(Step { kind, items: item.into_iter().collect(), ..step });
    }

    fn add_polled(&mut self, process: &mut Process, records: &[ConsumerRecord], now: Instant) {
        process.polled_at = Some(now);
        for record in records {
            (self.active_at, process.has_committed) = (self.active_at.max(now), false);
            if process.polled.len() < STEPS_MAX && process.polled.iter().all(|(id, _)| *id != id_of(record)) {
                process.polled.push((id_of(record), text_of(&record.value)));
            }
        }
        let unhandled = process.polled.len().saturating_sub(process.handled.len());
        self.unhandled.raise(unhandled as u64, now, process.poll_line);
    }

    fn add_requests(&mut self, process: &mut Process, owner: usize, event: &Event) {
        for effect in 0..event.effects().len() as u32 {
            let Some(frame) = sent_bytes(event, Cause { event: event.id, effect: Some(effect) }) else { continue };
            let api = frame.get(4..).and_then(<[u8]>::first_chunk).map(|key| ApiKey(i16::from_be_bytes(*key)));
            let (kind, line, items) = match api {
                Some(ApiKey::PRODUCE) => (produce_step(&frame), None, std::mem::take(&mut process.unsent)),
                Some(ApiKey::END_TXN) => {
                    let (line, commits) = process.end_transaction;
                    (StepKind::EndTransaction { commits }, line, Vec::new())
                }
                Some(api @ (ApiKey::OFFSET_COMMIT | ApiKey::TXN_OFFSET_COMMIT)) => {
                    let (line, items) = process.called_commit.take().unwrap_or_else(|| (None, process.commit(None)));
                    (
                        if api == ApiKey::OFFSET_COMMIT { StepKind::CommitOffsets } else { StepKind::SendOffsets },
                        line,
                        items,
                    )
                }
                _ => continue,
            };
            // An idle consumer repeats its commit for ever.
            if matches!(kind, StepKind::CommitOffsets | StepKind::SendOffsets)
                && std::mem::replace(&mut process.has_committed, true)
            {
                continue;
            }
            let request = Some(WriteId { ordinal: event.id.ordinal, effect });
            self.push(Step { at: event.at, owner, kind, line, items, request });
        }
    }

    fn push(&mut self, step: Step) {
        if self.steps.len() < STEPS_MAX {
            self.steps.push(step);
        }
    }
}
