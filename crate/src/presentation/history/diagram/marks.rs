//! Marks: the events that are drawn on a lane, such as call results, log changes and faults.
//!
//! The parent module defines a *lane* (the column of one process), a *terminal* (a lane without a program) and
//! *background* (hidden by default). The marks of groups and transactions come from the labeler in `coordination`. A
//! transaction *marker* is something else: the control record that commits or aborts a transaction.

use super::coordination::Label;
use super::{DiagramBuilder, MarkEvent, MarkRow};
use crate::lab::simulation::Lab;
use crate::presentation::history::fault::{Appearance, FaultEvent, NamedError, lane_process};
use crate::presentation::history::state::MarkerView;
use crate::protocol::node::{CallId, Command, Effect, EffectKind, Input, Note, Reply, TopicPartition};
use crate::protocol::wire::ApiKey;
use crate::simulator::script::MarkKind;
use crate::simulator::sim::{Event, EventKind, Fault, FrameId};

impl DiagramBuilder {
    pub(super) fn observe_marks(&mut self, event: &Event, lab: &Lab) {
        if let EventKind::Fault(fault @ Fault::Frame { write, .. }) = &event.what {
            self.mark_frame_fault(fault, *write, lab);
            return;
        }

        let process = match &event.what {
            EventKind::Fault(fault) => lane_process(fault),
            _ => event.process(),
        };
        let Some(lane) = process.and_then(|process| self.lane(process)) else { return };

        match &event.what {
            // A terminal's process is started and killed for each command. That is no failure, so it gets no mark.
            EventKind::Fault(fault) if fault.process().is_some() && self.terminals.contains(&lane) => {}
            // A Java program's clients are killed whenever it ends. Only the program's own crash is a failure.
            EventKind::Fault(Fault::Kill(_))
                if self
                    .client(lane)
                    .is_some_and(|client| lab.programs().is_started_by_program(client)) => {}
            EventKind::Fault(fault) => self.mark_fault(lane, fault, None),
            EventKind::Handled { process, input, effects } => {
                if let Input::Command(call, command) = input
                    && self.client(lane).is_some()
                {
                    let in_group = self.has_setting(*process, "group.id");
                    self.mark_command(lane, *call, command, in_group);
                }
                for effect in effects {
                    self.mark_effect(lane, effect, lab);
                }
            }
            _ => {}
        }
    }

    /// Marks the crash of a Java program in the lane of its first client, `owner`. The mark is shown even if the
    /// program has not used that client.
    pub(super) fn mark_killed_program(&mut self, owner: usize, lab: &Lab) {
        let Some(&process) = lab.clients().get(owner) else { return };
        self.observe_process(process, lab);
        let Some(lane) = self.lane(process) else { return };

        let fault = FaultEvent::of(&Fault::Kill(process), |_| None);
        self.push_mark(lane, MarkEvent::Fault { fault, kind: MarkKind::Killed, real_sender: None }, None, false);
    }

    /// Marks a fault that affects the frame `write`, in the lane of the frame's sender.
    fn mark_frame_fault(&mut self, fault: &Fault, write: FrameId, lab: &Lab) {
        let Some(frame) = self
            .sim_frames
            .all()
            .iter()
            .rfind(|frame| FrameId::of(frame.write) == Some(write))
        else {
            return;
        };
        let Some(lane) = self.lane(frame.from) else { return };

        // Several real clients can share a lane. The frame's connection tells which of them has sent it.
        let real_sender = lab.frame_observer(frame.from).and_then(|observer| {
            observer
                .clients()
                .iter()
                .position(|client| client.connections.contains(&frame.conns.0))
        });
        self.mark_fault(lane, fault, real_sender);
    }

    fn mark_effect(&mut self, lane: usize, effect: &Effect, lab: &Lab) {
        if let Some(label) = self.labeler.label_effect(lane, &effect.kind, lab) {
            self.mark(lane, label);
        }

        match &effect.kind {
            EffectKind::Note(Note::ShareTransition(transition)) => self.mark_transition(lane, transition, lab),
            EffectKind::Note(note) => {
                self.mark_note(lane, note);
                self.mark_log(lane, note, self.transaction_marker(note, lab));
            }
            EffectKind::Reply(call, reply) if self.client(lane).is_some() => self.mark_reply(lane, *call, reply),
            _ => {}
        }
    }

    /// Adds a mark that is about no partition, for the latest event.
    pub(super) fn mark(&mut self, lane: usize, label: Label) {
        self.add_mark(lane, label.what, None, label.background);
    }

    /// Adds a mark, and tracks whether the lane's client is closed. The mark is background if the client's program has
    /// not called that client yet.
    fn add_mark(&mut self, lane: usize, what: MarkEvent, partition: Option<usize>, background: bool) {
        match what.kind() {
            MarkKind::Closed => self.closed[lane] = true,
            MarkKind::Started => self.closed[lane] = false,
            _ => {}
        }

        let is_unused = self.is_unused_client(lane, self.diagram.events.end - 1);
        self.push_mark(lane, what, partition, background || is_unused);
    }

    /// Adds a mark exactly as given, without the rules of `add_mark`.
    fn push_mark(&mut self, lane: usize, what: MarkEvent, partition: Option<usize>, background: bool) {
        let mark =
            MarkRow { event: self.diagram.events.end - 1, at: self.diagram.end, lane, what, partition, background };
        self.diagram.marks.push(mark);
    }

    fn mark_fault(&mut self, lane: usize, fault: &Fault, real_sender: Option<usize>) {
        let kind = Appearance::of(fault).mark;
        let fault = FaultEvent::of(fault, |process| self.lane(process));
        // A `restart` after `close` kills a client that is already closed. That is not shown as a crash.
        let background = kind == MarkKind::Killed && self.closed[lane];
        self.mark(lane, Label { what: MarkEvent::Fault { fault, kind, real_sender }, background });
    }

    fn mark_command(&mut self, lane: usize, call: CallId, command: &Command, in_group: bool) {
        if let Some(label) = self.labeler.label_command(lane, call, command, in_group) {
            self.mark(lane, label);
        }

        match command {
            Command::Send(_) => {
                let record_id = self.records.sent_by(lane, call);
                self.mark(lane, Label::hidden(MarkEvent::SendCalled { record_id }));
            }
            Command::Configure { set, .. } => {
                self.mark(lane, Label::shown(MarkEvent::Configured { setting: set.clone() }))
            }
            Command::Unread { returned, .. } => self.shorten_last_poll(lane, *returned),
            _ => {}
        }
    }

    /// Corrects the mark of a lane's last poll, of whose records only the first `returned` have reached the program.
    fn shorten_last_poll(&mut self, lane: usize, returned: usize) {
        for mark in self.diagram.marks.iter_mut().rev().filter(|mark| mark.lane == lane) {
            if let MarkEvent::Polled { records, .. } = &mut mark.what {
                *records = returned;
                mark.background |= returned == 0;
                return;
            }
        }
    }

    fn mark_reply(&mut self, lane: usize, call: CallId, reply: &Reply) {
        let record_id = self.records.sent_by(lane, call);
        match reply {
            Reply::Acked(metadata) => {
                let offset = (metadata.offset >= 0).then_some(metadata.offset);
                self.mark(lane, Label::shown(MarkEvent::Ok { record_id, offset }));
            }
            Reply::Failed(exception) | Reply::Threw(exception) => {
                let Some(record_id) = record_id else { return };
                let message = exception.message.clone();
                let what = MarkEvent::Failed { record_id, exception: exception.class, message };
                self.mark(lane, Label::shown(what));
            }
            Reply::Polled { .. } | Reply::Acquired { .. } => {
                let records = reply.delivered_records();
                let offset = records.first().map(|record| record.offset);
                let what = MarkEvent::Polled { records: records.len(), offset };
                self.mark(lane, Label { what, background: records.is_empty() });
            }
            Reply::Done => {
                if let Some(what) = self.labeler.completion(lane, call) {
                    self.mark(lane, Label::shown(what));
                }
            }
            _ => {}
        }
    }

    /// Adds the mark for a note that is not about a partition's log.
    fn mark_note(&mut self, lane: usize, note: &Note) {
        let label = match *note {
            Note::WaitingForMetadata { call, .. } => {
                Label::shown(MarkEvent::WaitingForMetadata { record_id: self.records.sent_by(lane, call) })
            }
            Note::BatchExpired { records, age_ms, .. } => Label::shown(MarkEvent::BatchExpired { records, ms: age_ms }),
            Note::BatchRetried { attempt, error_code, .. } => {
                Label::shown(MarkEvent::BatchRetried { attempt, error: NamedError(error_code) })
            }
            Note::Rebootstrapped => Label::shown(MarkEvent::Rebootstrapped),
            Note::Disconnected { .. } => Label::hidden(MarkEvent::Disconnected),
            // A lesson that shows Metadata requests is about where clients connect.
            Note::ConnectionFailed { node_id, .. } if self.is_in_focus(ApiKey::METADATA) => {
                Label::shown(MarkEvent::ConnectionFailed { node_id })
            }
            Note::ConnectionFailed { node_id, .. } => Label::hidden(MarkEvent::ConnectionFailed { node_id }),
            Note::TopicCreated { ref topic, partitions } if self.shows_topic(topic) => {
                Label::hidden(MarkEvent::TopicCreated { partitions })
            }
            Note::Serving { .. } => Label::shown(MarkEvent::Serving),
            Note::ConnectionRefused { .. } => Label::shown(MarkEvent::ConnectionRefused),
            Note::ProducerIdAssigned { producer_id, .. } => {
                Label::hidden(MarkEvent::ProducerIdAssigned { producer_id })
            }
            _ => return,
        };
        self.mark(lane, label);
    }

    fn shows_topic(&self, topic: &str) -> bool {
        self.partition(&TopicPartition { topic: topic.to_owned(), partition: 0 })
            .is_some()
    }

    /// Adds a mark for a note about a shown partition. `marker` is the transaction marker that it appends, if any.
    fn mark_log(&mut self, lane: usize, note: &Note, marker: Option<MarkerView>) {
        let (partition, what) = match *note {
            Note::Appended { ref partition, base_offset: offset, last_offset, .. } => match marker {
                Some(marker) if marker.committed => (partition, MarkEvent::CommitMarker { offset, last_offset }),
                Some(_) => (partition, MarkEvent::AbortMarker { offset, last_offset }),
                None => (partition, MarkEvent::Appended { offset, last_offset }),
            },
            Note::DuplicateBatch { ref partition, base_offset: offset } => {
                (partition, MarkEvent::DuplicateBatch { offset })
            }
            Note::Refused { ref partition, error_code } => {
                (partition, MarkEvent::Refused { error: NamedError(error_code) })
            }
            Note::HighWatermark { ref partition, offset } => (partition, MarkEvent::HighWatermark { offset }),
            Note::LogLoaded { ref partition, log_end, truncated, .. } => {
                (partition, MarkEvent::LogLoaded { log_end_offset: log_end, bytes: truncated })
            }
            Note::BecameLeader { ref partition, leader_epoch, .. } => {
                (partition, MarkEvent::BecameLeader { leader_epoch })
            }
            Note::Truncated { ref partition, from, log_end } => {
                (partition, MarkEvent::Truncated { log_end_offset: log_end, previous_end_offset: from })
            }
            _ => return,
        };

        let Some(partition_index) = self.partition(partition) else { return };
        let state = &mut self.partitions[partition_index];
        let background = match note {
            // A follower's append gets no mark.
            Note::Appended { .. } if state.leader.is_some_and(|leader| leader != lane) => return,
            // The only replica of a partition always becomes its leader, so that is background.
            Note::BecameLeader { .. } => {
                state.leader = Some(lane);
                !state.is_replicated
            }
            _ => matches!(what, MarkEvent::HighWatermark { .. }),
        };
        self.add_mark(lane, what, Some(partition_index), background);
    }
}
