//! Decides which events get a *mark*: a symbol on one process's lane (column) of the sequence diagram.
//!
//! This file dispatches each event, and makes the marks of faults and of general notes, such as "the batch has
//! expired". A *note* is an effect by which a node reports what it has done. The other marks are made in `call_marks`
//! (calls of programs), `log_marks` (partition logs) and `coordination` (groups and transactions).

use super::{DiagramBuilder, MarkEvent, MarkRow};
use crate::lab::simulation::Lab;
use crate::presentation::history::fault::{Appearance, FaultEvent, NamedError, lane_process};
use crate::protocol::node::{Effect, EffectKind, Input, Note, TopicPartition};
use crate::protocol::wire::ApiKey;
use crate::simulator::script::MarkKind;
use crate::simulator::sim::{Event, EventKind, Fault, FrameId};

/// A mark that has no lane and no time yet.
pub(super) struct PendingMark {
    pub what: MarkEvent,
    /// Index into the diagram's partitions, for a mark about a log.
    pub partition: Option<usize>,
    /// Whether the mark is hidden by default.
    pub background: bool,
}

impl PendingMark {
    pub(super) fn shown(what: MarkEvent) -> PendingMark {
        PendingMark { what, partition: None, background: false }
    }

    pub(super) fn hidden(what: MarkEvent) -> PendingMark {
        PendingMark { what, partition: None, background: true }
    }

    pub(super) fn hidden_if(background: bool, what: MarkEvent) -> PendingMark {
        PendingMark { what, partition: None, background }
    }
}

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
            EventKind::Fault(fault) if self.is_normal_start_or_exit(lane, fault, lab) => {}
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

    fn mark_effect(&mut self, lane: usize, effect: &Effect, lab: &Lab) {
        match &effect.kind {
            EffectKind::Note(Note::ShareTransition(transition)) => self.mark_share_transition(lane, transition, lab),
            // Each of these methods ignores the notes of the other two.
            EffectKind::Note(note) => {
                self.mark_coordinator_note(lane, note, lab);
                self.mark_general_note(lane, note);
                self.mark_log_note(lane, note, lab);
            }
            EffectKind::Reply(call, reply) if self.client(lane).is_some() => self.mark_reply(lane, *call, reply),
            _ => {}
        }
    }

    /// Adds a mark at the latest event. The mark is hidden if its lane is a client that no program has called yet.
    pub(super) fn add_mark(&mut self, lane: usize, mut mark: PendingMark) {
        self.track_closed(lane, mark.what.kind());
        mark.background |= self.is_unused_client(lane, self.diagram.events.end - 1);
        self.push_mark_row(lane, mark);
    }

    fn track_closed(&mut self, lane: usize, kind: MarkKind) {
        match kind {
            MarkKind::Closed => self.is_closed_by_lane[lane] = true,
            MarkKind::Started => self.is_closed_by_lane[lane] = false,
            _ => {}
        }
    }

    fn push_mark_row(&mut self, lane: usize, PendingMark { what, partition, background }: PendingMark) {
        let event = self.diagram.events.end - 1;
        self.diagram
            .marks
            .push(MarkRow { event, at: self.diagram.end_us, lane, what, partition, background });
    }

    /// Whether a fault is only the way in which the simulator starts or ends a process, and not a failure.
    fn is_normal_start_or_exit(&self, lane: usize, fault: &Fault, lab: &Lab) -> bool {
        // The process of an external client, such as a console tool, is started and killed for each command.
        let is_process_fault = fault.process().is_some();
        if is_process_fault && self.external_lanes.contains(&lane) {
            return true;
        }

        // A Java program's clients are killed whenever it ends. A real crash goes through `mark_killed_program`.
        let is_java_client = |client: usize| lab.programs().is_started_by_program(client);
        matches!(fault, Fault::Kill(_)) && self.client(lane).is_some_and(is_java_client)
    }

    /// Marks the crash of a Java program in the lane of its first client.
    pub(super) fn mark_killed_program(&mut self, client: usize, lab: &Lab) {
        let Some(&process) = lab.clients().get(client) else { return };
        self.observe_process(process, lab);
        let Some(lane) = self.lane(process) else { return };

        let fault = FaultEvent::of(&Fault::Kill(process), |_| None);
        let what = MarkEvent::Fault { fault, kind: MarkKind::Killed, real_sender: None };
        // `add_mark` would hide the crash if the program has not used that client yet.
        self.push_mark_row(lane, PendingMark::shown(what));
    }

    /// Marks a fault that affects the frame `write`, in the lane of the frame's sender.
    fn mark_frame_fault(&mut self, fault: &Fault, write: FrameId, lab: &Lab) {
        let mut frames = self.sim_frames.all().iter();
        let Some(frame) = frames.rfind(|frame| FrameId::of(frame.write) == Some(write)) else { return };
        let Some(lane) = self.lane(frame.from) else { return };

        // Real clients with the same `client.id` share a lane. The connection tells which of them has sent the frame.
        let (sender_conn, _) = frame.conns;
        let real_sender = lab.frame_observer(frame.from).and_then(|observer| {
            observer
                .clients()
                .iter()
                .position(|client| client.connections.contains(&sender_conn))
        });
        self.mark_fault(lane, fault, real_sender);
    }

    fn mark_fault(&mut self, lane: usize, fault: &Fault, real_sender: Option<usize>) {
        let kind = Appearance::of(fault).mark;
        let fault = FaultEvent::of(fault, |process| self.lane(process));
        // A `restart` after `close` kills a client that is already closed. That is not shown as a crash.
        let kills_closed_client = kind == MarkKind::Killed && self.is_closed_by_lane[lane];
        self.add_mark(lane, PendingMark::hidden_if(kills_closed_client, MarkEvent::Fault { fault, kind, real_sender }));
    }

    fn mark_general_note(&mut self, lane: usize, note: &Note) {
        let mark = match *note {
            Note::WaitingForMetadata { call, .. } => {
                PendingMark::shown(MarkEvent::WaitingForMetadata { record_id: self.call_tracker.record_id(lane, call) })
            }
            Note::BatchExpired { records, age_ms, .. } => {
                PendingMark::shown(MarkEvent::BatchExpired { records, ms: age_ms })
            }
            Note::BatchRetried { attempt, error_code, .. } => {
                PendingMark::shown(MarkEvent::BatchRetried { attempt, error: NamedError(error_code) })
            }
            Note::Rebootstrapped => PendingMark::shown(MarkEvent::Rebootstrapped),
            Note::Disconnected { .. } => PendingMark::hidden(MarkEvent::Disconnected),
            // An experiment that shows Metadata requests is about where clients connect.
            Note::ConnectionFailed { node_id, .. } if self.is_in_focus(ApiKey::METADATA) => {
                PendingMark::shown(MarkEvent::ConnectionFailed { node_id })
            }
            Note::ConnectionFailed { node_id, .. } => PendingMark::hidden(MarkEvent::ConnectionFailed { node_id }),
            Note::TopicCreated { ref topic, partitions } if self.shows_topic(topic) => {
                PendingMark::hidden(MarkEvent::TopicCreated { partitions })
            }
            Note::Serving { .. } => PendingMark::shown(MarkEvent::Serving),
            Note::ConnectionRefused { .. } => PendingMark::shown(MarkEvent::ConnectionRefused),
            Note::ProducerIdAssigned { producer_id, .. } => {
                PendingMark::hidden(MarkEvent::ProducerIdAssigned { producer_id })
            }
            _ => return,
        };
        self.add_mark(lane, mark);
    }

    fn shows_topic(&self, topic: &str) -> bool {
        self.shown_partition_index(&TopicPartition { topic: topic.to_owned(), partition: 0 })
            .is_some()
    }
}
