//! What the program under test has done: its steps, and what requirements measure of them.
//!
//! A step is a change outside the process, or a send, which a crash can separate from its request.

use bytes::Bytes;

use crate::disk::Slice;
use crate::lab::Lab;
use crate::node::{ConsumerRecord, Duration, Instant, TopicPartition};
use crate::record::Batch;
use crate::runner::{Operation, ProgramNote};
use crate::sim::{Cause, Event, EventKind, WriteId};
use crate::view::observer::history::client_of;
use crate::view::story::sent_bytes;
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
    Handle,
    Write {
        table: String,
        is_delete: bool,
    },
    CommitDatabase,
    Send,
    /// `is_first`: it has the sequence number 0 of a partition.
    Produce {
        is_first: bool,
    },
    CommitOffsets,
    SendOffsets,
    EndTransaction {
        commits: bool,
    },
}

impl Step {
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

#[derive(Debug, Clone, Default)]
pub(super) struct ProgramTrace {
    /// Oldest first.
    pub steps: Vec<Step>,
    pub handled: Vec<String>,
    pub longest_poll_gap: Duration,
    pub most_unhandled: usize,
    pub most_parallel: usize,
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

fn starts_sequence(frame: &Bytes) -> bool {
    let request = RequestFrame::new(frame.slice(4..)).ok().and_then(|request| request.read::<ProduceRequest>());
    let mut partitions = request.into_iter().flat_map(|it| it.topic_data).flat_map(|topic| topic.partition_data);
    partitions.any(|partition| match partition.records {
        Some(Slice::Bytes(bytes)) => Batch::new(bytes).is_ok_and(|batch| batch.base_sequence() == 0),
        _ => false,
    })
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
                self.longest_poll_gap = self.longest_poll_gap.max(now.since(at));
            }
            if programs.java(*owner).is_some_and(|java| java.ending().is_some()) {
                *process = Process::default();
            }
        }
        self.processes = processes;
    }

    fn finish_handling(&mut self, process: &mut Process, now: Instant) {
        for (id, step) in process.handling.extract_if(.., |(_, step)| step.at <= now) {
            self.handled.extend_from_slice(&step.items);
            self.push(step);
            process.has_committed = false;
            if !process.handled.contains(&id) {
                process.handled.push(id);
            }
        }
    }

    /// `step` has the time and the line of the call.
    fn add_operation(&mut self, process: &mut Process, operation: &Operation, step: Step) {
        let now = step.at;
        let (kind, item) = match operation {
            Operation::Poll => return process.polled_at = None,
            Operation::Polled(records) => return self.add_polled(process, records, now),
            Operation::CommitOffsets(offsets) => {
                return process.called_commit = Some((step.line, process.commit(offsets.as_deref())));
            }
            Operation::EndTransaction { commits } => return process.end_transaction = (step.line, *commits),
            Operation::Handle { record, until } => {
                let step = Step { at: *until, kind: StepKind::Handle, items: vec![text_of(&record.value)], ..step };
                process.handling.push((id_of(record), step));
                self.most_parallel = self.most_parallel.max(process.handling.len());
                return self.active_at = self.active_at.max(*until);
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
        self.most_unhandled = self.most_unhandled.max(process.polled.len().saturating_sub(process.handled.len()));
    }

    fn add_requests(&mut self, process: &mut Process, owner: usize, event: &Event) {
        for effect in 0..event.effects().len() as u32 {
            let Some(frame) = sent_bytes(event, Cause { event: event.id, effect: Some(effect) }) else { continue };
            let api = frame.get(4..).and_then(<[u8]>::first_chunk).map(|key| ApiKey(i16::from_be_bytes(*key)));
            let (kind, line, items) = match api {
                Some(ApiKey::PRODUCE) => {
                    (StepKind::Produce { is_first: starts_sequence(&frame) }, None, std::mem::take(&mut process.unsent))
                }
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
