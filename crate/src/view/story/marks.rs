//! Marks: the events that are drawn on a lane, such as call results, log changes and faults.

use super::StoryBuilder;
use super::coordination::Label;
use crate::lab::Lab;
use crate::node::{CallId, Command, EffectKind, Input, Note, Reply, TopicPartition};
use crate::sim::{Event, EventKind, Fault, WriteId};
use crate::view::fault::{Appearance, lane_process, parameter};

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

impl StoryBuilder {
    pub(super) fn observe_marks(&mut self, event: &Event, lab: &Lab) {
        let mut real_sender = None;
        let process = match &event.what {
            // A frame fault is shown in the sender's lane.
            EventKind::Fault(Fault::Frame { write, .. }) => {
                let mut frames = self.frames.all().iter().rev();
                let Some(frame) = frames.find(|frame| WriteId::of(frame.write) == Some(*write)) else { return };
                let clients = lab.frame_observer(frame.from).map_or(&[][..], |observer| observer.clients());
                real_sender = clients.iter().position(|client| client.connections.contains(&frame.conns.0));
                Some(frame.from)
            }
            EventKind::Fault(fault) => lane_process(fault),
            _ => event.process(),
        };
        let Some(lane) = process.and_then(|process| self.lane(process)) else { return };
        match &event.what {
            // A terminal starts and kills its process for each command, which is not a failure.
            EventKind::Fault(fault) if fault.process().is_some() && self.terminals.contains(&lane) => {}
            EventKind::Fault(fault) => self.mark_fault(lane, fault, real_sender),
            EventKind::Handled { process, input, effects } => {
                if let Input::Command(call, command) = input
                    && self.client(lane).is_some()
                {
                    self.mark_command(lane, *call, command, self.sets(*process, "group.id"));
                }
                for effect in effects {
                    if let Some(label) = self.labeler.effect(lane, &effect.kind, lab) {
                        self.mark_label(lane, label);
                    }
                    match &effect.kind {
                        EffectKind::Note(Note::ShareTransition(transition)) => {
                            self.mark_transition(lane, transition, lab)
                        }
                        EffectKind::Note(note) => {
                            self.mark_note(lane, note);
                            self.mark_log(lane, note, self.marker(note, lab));
                        }
                        EffectKind::Reply(call, reply) if self.client(lane).is_some() => {
                            self.mark_reply(lane, *call, reply)
                        }
                        _ => {}
                    }
                }
            }
            _ => {}
        }
    }

    /// Adds a mark for the latest event.
    fn mark(&mut self, lane: usize, kind: MarkKind, a: i64, b: i64, background: bool) {
        match kind {
            MarkKind::Closed => self.closed[lane] = true,
            MarkKind::Started => self.closed[lane] = false,
            _ => {}
        }
        let (event, at) = (self.story.events.end - 1, self.story.end);
        let background = background || self.is_idle(lane, event);
        self.story.marks.push(Mark { event, at, lane, kind, a, b, background });
    }

    pub(super) fn mark_label(&mut self, lane: usize, label: Label) {
        let text = self.story.add_string(label.text);
        self.mark(lane, label.kind, label.number, text as i64, label.background);
    }

    fn mark_fault(&mut self, lane: usize, fault: &Fault, real_sender: Option<usize>) {
        let (kind, a) = (Appearance::of(fault).mark, parameter(fault, |process| self.lane(process)));
        let b = real_sender.map_or(-1, |client| client as i64);
        // A `restart` after `close` kills a client that is already closed. That is not shown as a crash.
        self.mark(lane, kind, a, b, kind == MarkKind::Killed && self.closed[lane]);
    }

    /// The id of the record that a call sent, or −1.
    fn record_of(&self, lane: usize, call: CallId) -> i64 {
        self.records.sent_by(lane, call).map_or(-1, |record| record as i64)
    }

    fn mark_command(&mut self, lane: usize, call: CallId, command: &Command, in_group: bool) {
        if let Some(label) = self.labeler.command(lane, call, command, in_group) {
            self.mark_label(lane, label);
        }
        match command {
            Command::Send(_) => self.mark(lane, MarkKind::SendCalled, self.record_of(lane, call), -1, true),
            Command::Configure { set, .. } => {
                let text = self.story.add_string(set.clone());
                self.mark(lane, MarkKind::Configured, text as i64, -1, false);
            }
            _ => {}
        }
    }

    fn mark_reply(&mut self, lane: usize, call: CallId, reply: &Reply) {
        let record = self.record_of(lane, call);
        match reply {
            Reply::Acked(metadata) => self.mark(lane, MarkKind::Ok, record, metadata.offset, false),
            Reply::Failed(exception) | Reply::Threw(exception) if record >= 0 => {
                let text = self.exception_text(exception) as i64;
                self.mark(lane, MarkKind::Failed, record, text, false);
            }
            Reply::Polled { records, .. } | Reply::Acquired { records, .. } => {
                let first = records.first().map_or(-1, |record| record.offset);
                self.mark(lane, MarkKind::Polled, records.len() as i64, first, records.is_empty());
            }
            Reply::Done => {
                if let Some(kind) = self.labeler.completion(lane, call) {
                    self.mark(lane, kind, -1, -1, false);
                }
            }
            _ => {}
        }
    }

    fn mark_note(&mut self, lane: usize, note: &Note) {
        let (kind, a, b, background) = match note {
            Note::WaitingForMetadata { call, .. } => {
                (MarkKind::WaitingForMetadata, self.record_of(lane, *call), -1, false)
            }
            Note::BatchExpired { records, age_ms, .. } => (MarkKind::BatchExpired, i64::from(*records), *age_ms, false),
            Note::BatchRetried { attempt, error_code, .. } => {
                (MarkKind::BatchRetried, i64::from(*attempt), i64::from(*error_code), false)
            }
            Note::Rebootstrapped => (MarkKind::Rebootstrapped, -1, -1, false),
            Note::Disconnected { .. } => (MarkKind::Disconnected, -1, -1, true),
            Note::ConnectionFailed { node_id, .. } => (MarkKind::ConnectionFailed, i64::from(*node_id), -1, true),
            Note::TopicCreated { topic, partitions }
                if self.partition(&TopicPartition { topic: topic.clone(), partition: 0 }).is_some() =>
            {
                (MarkKind::TopicCreated, i64::from(*partitions), -1, true)
            }
            Note::Serving { .. } => (MarkKind::Serving, -1, -1, false),
            Note::ConnectionRefused { .. } => (MarkKind::ConnectionRefused, -1, -1, false),
            Note::ProducerIdAssigned { producer_id, .. } => (MarkKind::ProducerIdAssigned, *producer_id, -1, true),
            _ => return,
        };
        self.mark(lane, kind, a, b, background);
    }

    /// Adds a mark for a note about a shown partition. `marker` is `Some(is_commit)` for a transaction marker.
    fn mark_log(&mut self, lane: usize, note: &Note, marker: Option<bool>) {
        let (partition, kind, a, b) = match note {
            Note::Appended { partition, base_offset, last_offset, .. } => {
                let kind = match marker {
                    Some(true) => MarkKind::CommitMarker,
                    Some(false) => MarkKind::AbortMarker,
                    None => MarkKind::Appended,
                };
                (partition, kind, *base_offset, *last_offset)
            }
            Note::DuplicateBatch { partition, base_offset } => (partition, MarkKind::DuplicateBatch, *base_offset, -1),
            Note::Refused { partition, error_code } => (partition, MarkKind::Refused, i64::from(*error_code), -1),
            Note::HighWatermark { partition, offset } => (partition, MarkKind::HighWatermark, *offset, -1),
            Note::LogLoaded { partition, log_end, truncated, .. } => {
                (partition, MarkKind::LogLoaded, *log_end, *truncated as i64)
            }
            Note::BecameLeader { partition, leader_epoch, .. } => {
                (partition, MarkKind::BecameLeader, i64::from(*leader_epoch), -1)
            }
            Note::Truncated { partition, from, log_end } => (partition, MarkKind::Truncated, *log_end, *from),
            _ => return,
        };
        let Some(partition) = self.partition(partition) else { return };
        let state = &mut self.partitions[partition];
        let background = match note {
            // Only the leader's append is shown.
            Note::Appended { .. } if state.leader.is_some_and(|leader| leader != lane) => return,
            Note::BecameLeader { .. } => {
                state.leader = Some(lane);
                !state.is_replicated
            }
            _ => kind == MarkKind::HighWatermark,
        };
        self.story.mark_partitions.push((self.story.counts().marks, partition));
        self.mark(lane, kind, a, b, background);
    }
}
