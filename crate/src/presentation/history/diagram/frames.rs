//! Turns the simulator's Kafka frames into the arrows of the sequence diagram.
//!
//! A frame gets its row when it is sent, and the row is completed when the frame arrives or is lost. A frame gets no
//! row unless both its sender and its receiver have a lane (a column) in the diagram.
//!
//! The simulator refers to a frame by its *write*: the `Send` effect that produced it. That write is also the `cause`
//! of the event in which the frame arrives, and a response's header has the write of its request.

use super::background::Exchange;
use super::frame_row::connection_number;
use super::{DiagramBuilder, FrameKind, FrameOutcome, FrameRow, FrameSource, WrittenFrame, us_between};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::Input;
use crate::simulator::sim::{Event, EventKind, Events, Frame, FrameDelivery};

/// Identifies a frame among all frames of the simulator, in `DiagramBuilder::sim_frames`.
pub(super) type SimFrameIndex = usize;

/// Identifies a frame among those that the diagram shows.
type RowId = usize;

#[derive(Clone, Default)]
pub(super) struct FrameTracker {
    /// How many of the simulator's frames have been considered for a row.
    considered_count: usize,
    /// The frames in flight, each with its row if it has one.
    in_flight: BTreeMap<SimFrameIndex, Option<RowId>>,
}

pub(super) fn is_response(frame: &Frame) -> bool {
    frame.header.is_some_and(|header| header.request_write.is_some())
}

impl DiagramBuilder {
    /// Adds the rows of the frames that an event sends, and completes the rows of the frames that arrive or are lost in
    /// it. A TCP segment (SYN, FIN or RST) that arrives in the event gets a row too.
    pub(super) fn observe_frames(&mut self, event: &Event, events: &dyn Events) {
        self.add_new_rows(events);
        self.complete_ended_rows(event, events);
        self.observe_tcp_segment(event, events);
    }

    fn add_new_rows(&mut self, events: &dyn Events) {
        let new_frames = self.frame_tracker.considered_count..self.sim_frames.count();
        self.frame_tracker.considered_count = new_frames.end;
        for sim_index in new_frames {
            let id = self.add_row(sim_index);
            self.frame_tracker.in_flight.insert(sim_index, id);
            self.update_background(sim_index, events);
        }
    }

    fn complete_ended_rows(&mut self, event: &Event, events: &dyn Events) {
        match event.what {
            // A lost frame's duplicate is lost in the same event, so every frame in flight is checked.
            EventKind::Lost { .. } => {
                for sim_index in Vec::from_iter(self.frame_tracker.in_flight.keys().copied()) {
                    self.complete_if_ended(sim_index, events);
                }
            }
            EventKind::Handled { input: Input::Bytes { .. }, .. } => {
                if let Some(sim_index) = event.cause.and_then(|write| self.sim_frames.index_of(write)) {
                    self.complete_if_ended(sim_index, events);
                }
            }
            _ => {}
        }
    }

    /// Makes the rows of the frames in flight end at the diagram's last event.
    pub(crate) fn extend_frames_in_flight(&mut self) {
        let now_us = self.diagram.end_us;
        for id in self.frame_tracker.in_flight.values().flatten() {
            if let Some(row) = self.diagram.frame_mut(*id) {
                row.end_us = now_us;
            }
        }
    }

    /// Adds the row of one of the simulator's frames, unless its sender or its receiver is not shown.
    fn add_row(&mut self, sim_index: SimFrameIndex) -> Option<RowId> {
        let frame = self.sim_frames.get(sim_index)?;
        let from = self.lane(frame.from)?;
        let to = self.lane(frame.to)?;
        let id = self.diagram.counts().frames;
        let (sender_conn, _) = frame.conns;
        // A frame that a fault has duplicated carries the records of the original.
        let original = frame
            .copy_of
            .and_then(|write| self.sim_frames.index_of(write))
            .unwrap_or(sim_index);

        self.diagram
            .frames_by_write
            .push(WrittenFrame { write: frame.write, id });
        self.diagram.frames.push(FrameRow {
            source: FrameSource::Written { write: frame.write, original_write: frame.copy_of.unwrap_or(frame.write) },
            sent_in: frame.write.event.ordinal,
            ended_in: None,
            conn: connection_number(sender_conn),
            from,
            to,
            sent_us: us_between(self.start_instant, frame.sent_at),
            end_us: self.diagram.end_us,
            outcome: FrameOutcome::InFlight,
            kind: if is_response(frame) { FrameKind::Response } else { FrameKind::Request },
            api_key: frame.header.map_or(-1, |header| header.api_key),
            api_version: frame.header.map_or(-1, |header| header.api_version),
            correlation_id: frame.header.map_or(-1, |header| header.correlation_id),
            size: frame.size,
            records: self.batch_tracker.record_ids_in(original),
            sim_frame: Some(original),
            background: false,
        });
        Some(id)
    }

    /// Looks up a frame's row in `frames_by_write`, which `add_row` fills.
    fn row_id_of(&self, frame: &Frame) -> Option<RowId> {
        self.diagram.row_sent_by(frame.write)
    }

    /// Completes the row of a frame in flight, if the frame has now arrived or been lost.
    fn complete_if_ended(&mut self, sim_index: SimFrameIndex, events: &dyn Events) {
        let Some(frame) = self.sim_frames.get(sim_index) else { return };
        let (outcome, ended_in) = match frame.outcome {
            FrameDelivery::Pending => return,
            FrameDelivery::Delivered { event, .. } => (FrameOutcome::Delivered, event.ordinal),
            FrameDelivery::Lost { event, .. } => (FrameOutcome::Lost, event.ordinal),
        };

        let now_us = self.diagram.end_us;
        let Some(id) = self.frame_tracker.in_flight.remove(&sim_index) else { return };
        if let Some(row) = id.and_then(|id| self.diagram.frame_mut(id)) {
            row.end_us = now_us;
            row.outcome = outcome;
            row.ended_in = Some(ended_in);
        }

        // The frame's records are updated even if the frame has no row.
        if outcome == FrameOutcome::Lost {
            self.set_request_lost(sim_index, ended_in);
        }
        self.update_background(sim_index, events);
    }

    /// Decides again whether a frame is routine traffic, which is hidden by default. A response can change that, so it
    /// also updates the row of its request.
    fn update_background(&mut self, sim_index: SimFrameIndex, events: &dyn Events) {
        let Some(frame) = self.sim_frames.get(sim_index) else { return };
        let Some(own_id) = self.row_id_of(frame) else { return };
        let answered_request = frame
            .header
            .and_then(|header| self.sim_frames.by_write(header.request_write?));
        let is_background_exchange = self.is_background(match answered_request {
            Some(request) => Exchange { request, response: Some(frame), events },
            None => Exchange { request: frame, response: None, events },
        });

        let request_id = answered_request.and_then(|request| self.row_id_of(request));
        for id in std::iter::once(own_id).chain(request_id) {
            let has_unused_client = self.diagram.frame(id).is_some_and(|row| self.has_unused_client(row));
            if let Some(row) = self.diagram.frame_mut(id) {
                // A lost frame is shown even if its exchange is routine.
                row.background = (is_background_exchange && row.outcome != FrameOutcome::Lost) || has_unused_client;
            }
        }
    }

    /// Whether the frame's sender or receiver is a client that its program had not yet called.
    pub(super) fn has_unused_client(&self, row: &FrameRow) -> bool {
        self.is_unused_client(row.from, row.sent_in) || self.is_unused_client(row.to, row.sent_in)
    }
}
