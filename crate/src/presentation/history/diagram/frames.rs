//! The arrows of the sequence diagram: Kafka frames, and the TCP segments that open and close connections.
//!
//! The simulator lists all frames (`sim_frames`). A frame becomes a row of the diagram only if both its ends have a
//! lane. So a frame's `index` in the simulator's list differs from the `id` of its row.
//!
//! A Kafka frame gets its row when it is sent, and the row is completed when the frame arrives or is lost. A TCP
//! control segment gets its row only when it arrives.
//!
//! The parent module defines a *lane* (the column of one process) and *background* (hidden by default).

use bytes::Bytes;

use super::{DiagramBuilder, us_between};
use crate::basics::ordered::BTreeMap;
use crate::protocol::disk::Slice;
use crate::protocol::node::{CloseReason, ConnId, EffectKind, Input, OpenedBy};
use crate::protocol::wire::frame::without_prefix;
use crate::simulator::sim::{Cause, Event, EventKind, Events, Frame, FrameDelivery, Frames, ProcessId, peer_of};

#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum FrameKind {
    Request = 0,
    Response = 1,
    Syn = 2,
    Fin = 3,
    Rst = 4,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum FrameOutcome {
    /// The frame has neither arrived nor been lost by the last computed event.
    InFlight,
    Delivered,
    Lost,
}

/// The lowest and the highest id of the records that a frame carries. The diagram numbers records as they are sent, so
/// those in between can be in other frames.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RecordIds {
    pub first: usize,
    pub last: usize,
}

/// Where a row's bytes are.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FrameSource {
    /// A Kafka frame. `write` is the effect that sent it, and `bytes` is the effect that has its bytes. They differ
    /// only for a frame that a fault has duplicated, whose bytes are those of the original.
    Written { write: Cause, bytes: Cause },
    /// A TCP control segment, without a payload.
    Control,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FrameRow {
    pub source: FrameSource,
    /// The ordinal of the event that sent the frame.
    pub sent_in: u64,
    /// The event in which the frame arrived or was lost. `None` while it is in flight.
    pub ended_in: Option<u64>,
    /// The connection's number, which both ends share.
    pub conn: u64,
    /// The lanes of the sender and the receiver.
    pub from: usize,
    pub to: usize,
    /// Microseconds since t = 0.
    pub sent_us: i64,
    /// When the frame arrived or was lost. While it is in flight, this is the time of the last event.
    pub end_us: i64,
    pub outcome: FrameOutcome,
    pub kind: FrameKind,
    /// This and the next two fields are −1 for a TCP control segment, and for a frame without a readable header.
    pub api_key: i16,
    pub api_version: i16,
    pub correlation_id: i32,
    pub size: u64,
    /// The records of a Produce request.
    pub records: Option<RecordIds>,
    /// The index of the simulator's frame that has this row's bytes. A duplicate has its original's.
    pub sim_frame: Option<usize>,
    pub background: bool,
}

impl FrameRow {
    /// The event in which the frame arrived, unless it is lost or still in flight.
    pub(crate) fn delivered_in(&self) -> Option<u64> {
        if self.outcome == FrameOutcome::Delivered { self.ended_in } else { None }
    }

    /// The effect that sent the frame. `None` for a TCP control segment.
    pub fn write(&self) -> Option<Cause> {
        match self.source {
            FrameSource::Written { write, .. } => Some(write),
            FrameSource::Control => None,
        }
    }

    /// The frame's bytes, with the size prefix.
    pub(crate) fn sent_bytes(&self, events: &dyn Events) -> Option<Bytes> {
        let FrameSource::Written { bytes, .. } = self.source else { return None };
        sent_bytes(events.get(bytes.event)?, bytes)
    }

    /// The frame's bytes, without the size prefix.
    pub(crate) fn payload(&self, events: &dyn Events) -> Option<Bytes> {
        Some(without_prefix(&self.sent_bytes(events)?))
    }
}

/// The placeholder for the connection number of a refused attempt. It is small enough to be exact in JavaScript.
const NO_CONNECTION: u64 = u64::MAX >> 12;

/// A TCP segment without a payload.
struct ControlSegment {
    from: ProcessId,
    to: ProcessId,
    conn: u64,
    kind: FrameKind,
}

/// What the builder needs to add and complete rows.
#[derive(Clone, Default)]
pub(super) struct FrameState {
    /// How many of the simulator's frames have been considered for a row.
    considered_count: usize,
    /// The frames in flight, by index into the simulator's frames, each with the id of its row if it has one.
    in_flight: BTreeMap<usize, Option<usize>>,
    /// The process at each end, for segments that name only the connection.
    ends: BTreeMap<ConnId, ProcessId>,
    /// The peer that refused each process's latest connection attempt.
    refusers: BTreeMap<ProcessId, ProcessId>,
}

impl FrameState {
    /// Drops the connections that `frames` has pruned.
    pub(super) fn prune(&mut self, frames: &Frames) {
        self.ends.retain(|conn, _| frames.has_connection(*conn));
    }

    /// The control segment that arrives in this event, if one does. `cause` is the event that has sent it. This also
    /// remembers the processes that later segments of the connection will need.
    fn arriving_segment(&mut self, event: &Event, cause: &Event) -> Option<ControlSegment> {
        Some(match &event.what {
            EventKind::Handled { process, input: Input::Opened { conn, by, .. }, .. } => {
                self.ends.insert(*conn, *process);
                // Both ends report that the connection has opened. The SYN is what the listening end receives.
                if !matches!(by, OpenedBy::Listener(_)) {
                    return None;
                }
                ControlSegment {
                    from: cause.process()?,
                    to: *process,
                    conn: connection_number(*conn),
                    kind: FrameKind::Syn,
                }
            }
            EventKind::ConnectRefused { process, by } => {
                self.refusers.insert(*by, *process);
                ControlSegment { from: *by, to: *process, conn: NO_CONNECTION, kind: FrameKind::Syn }
            }
            EventKind::Handled { process, input: Input::ConnectFailed { why: CloseReason::Refused, .. }, .. } => {
                let refuser = self.refusers.remove(process)?;
                ControlSegment { from: refuser, to: *process, conn: NO_CONNECTION, kind: FrameKind::Rst }
            }
            EventKind::Handled { process, input: Input::Closed { conn, why }, .. } => {
                let peer = *self.ends.get(&peer_of(*conn))?;
                let kind = if *why == CloseReason::Reset { FrameKind::Rst } else { FrameKind::Fin };
                ControlSegment { from: peer, to: *process, conn: connection_number(*conn), kind }
            }
            _ => return None,
        })
    }
}

impl DiagramBuilder {
    /// Adds the rows of the frames that an event sends, and completes those of the frames that arrive or are lost in
    /// it.
    pub(super) fn observe_frames(&mut self, event: &Event, events: &dyn Events) {
        self.add_new_rows(events);
        self.complete_ended_rows(event, events);
        self.add_control_row(event, events);
    }

    fn add_new_rows(&mut self, events: &dyn Events) {
        let new_frames = self.frame_rows.considered_count..self.sim_frames.count();
        self.frame_rows.considered_count = new_frames.end;
        for index in new_frames {
            let id = self.add_row(index);
            self.frame_rows.in_flight.insert(index, id);
            self.update_background(index, events);
        }
    }

    fn complete_ended_rows(&mut self, event: &Event, events: &dyn Events) {
        match event.what {
            // A lost frame's duplicate is lost in the same event, so every frame in flight is checked.
            EventKind::Lost { .. } => {
                for index in Vec::from_iter(self.frame_rows.in_flight.keys().copied()) {
                    self.complete(index, events);
                }
            }
            EventKind::Handled { input: Input::Bytes { .. }, .. } => {
                if let Some(index) = event.cause.and_then(|write| self.sim_frames.index_of(write)) {
                    self.complete(index, events);
                }
            }
            _ => {}
        }
    }

    /// Makes the rows of the frames in flight end at the diagram's last event.
    pub(crate) fn extend_frames_in_flight(&mut self) {
        let now = self.diagram.end;
        for id in self.frame_rows.in_flight.values().flatten() {
            if let Some(row) = self.diagram.frame_mut(*id) {
                row.end_us = now;
            }
        }
    }

    /// Adds the row of one of the simulator's frames, if both its ends have a lane. Returns the row's id.
    fn add_row(&mut self, index: usize) -> Option<usize> {
        let frame = self.sim_frames.get(index)?;
        let from = self.lane(frame.from)?;
        let to = self.lane(frame.to)?;
        let id = self.diagram.counts().frames;
        let (sender_conn, _) = frame.conns;
        let is_response = frame.header.is_some_and(|header| header.request_write.is_some());
        // A frame that a fault has duplicated carries the records of the original.
        let original = frame
            .copy_of
            .and_then(|write| self.sim_frames.index_of(write))
            .unwrap_or(index);

        self.diagram.writes.push((frame.write, id));
        self.diagram.frames.push(FrameRow {
            source: FrameSource::Written { write: frame.write, bytes: frame.copy_of.unwrap_or(frame.write) },
            sent_in: frame.write.event.ordinal,
            ended_in: None,
            conn: connection_number(sender_conn),
            from,
            to,
            sent_us: us_between(self.begun, frame.sent_at),
            end_us: self.diagram.end,
            outcome: FrameOutcome::InFlight,
            kind: if is_response { FrameKind::Response } else { FrameKind::Request },
            api_key: frame.header.map_or(-1, |header| header.api_key),
            api_version: frame.header.map_or(-1, |header| header.api_version),
            correlation_id: frame.header.map_or(-1, |header| header.correlation_id),
            size: frame.size,
            records: self.records.range_in(original),
            sim_frame: Some(original),
            background: false,
        });
        Some(id)
    }

    /// Ends the row of a frame that was in flight, if it has arrived or is lost. The records of a lost frame are
    /// marked, even if the frame has no row. The `Option` only lets `?` return early.
    fn complete(&mut self, index: usize, events: &dyn Events) -> Option<()> {
        let (outcome, ended) = match self.sim_frames.get(index)?.outcome {
            FrameDelivery::Pending => return None,
            FrameDelivery::Delivered { event, .. } => (FrameOutcome::Delivered, event.ordinal),
            FrameDelivery::Lost { event, .. } => (FrameOutcome::Lost, event.ordinal),
        };

        let now = self.diagram.end;
        let id = self.frame_rows.in_flight.remove(&index)?;
        if let Some(row) = id.and_then(|id| self.diagram.frame_mut(id)) {
            row.end_us = now;
            row.outcome = outcome;
            row.ended_in = Some(ended);
        }

        if outcome == FrameOutcome::Lost {
            self.set_request_lost(index, ended);
        }
        self.update_background(index, events);
        Some(())
    }

    /// Decides again whether a frame's row is background. For a response, it also updates the row of its request.
    fn update_background(&mut self, index: usize, events: &dyn Events) {
        let Some(frame) = self.sim_frames.get(index) else { return };
        let Some(own_id) = self.diagram.frame_id_by_cause(frame.write) else { return };
        // Only a response has a request that it answers.
        let request = frame
            .header
            .and_then(|header| self.sim_frames.by_write(header.request_write?));
        let is_background_exchange = match request {
            Some(request) => self.is_background(request, Some(frame), events),
            None => self.is_background(frame, None, events),
        };

        let request_id = request.and_then(|request| self.diagram.frame_id_by_cause(request.write));
        for id in std::iter::once(own_id).chain(request_id) {
            let has_unused_client = self.diagram.frame(id).is_some_and(|row| self.has_unused_client(row));
            if let Some(row) = self.diagram.frame_mut(id) {
                // A lost frame is shown even if its exchange is routine.
                row.background = (is_background_exchange && row.outcome != FrameOutcome::Lost) || has_unused_client;
            }
        }
    }

    /// Whether the frame's sender or receiver is a client that its program had not yet called.
    fn has_unused_client(&self, row: &FrameRow) -> bool {
        self.is_unused_client(row.from, row.sent_in) || self.is_unused_client(row.to, row.sent_in)
    }

    /// Adds the row of a connection attempt, a refusal, a reset or an orderly close. Such a row is added only when the
    /// segment arrives, so the event that caused the arrival is its start.
    fn add_control_row(&mut self, event: &Event, events: &dyn Events) -> Option<()> {
        let cause = events.get(event.cause?.event)?;
        let ControlSegment { from, to, conn, kind } = self.frame_rows.arriving_segment(event, cause)?;

        // Of all control segments, only the reset of an open connection is shown by default.
        let is_reset_of_connection = kind == FrameKind::Rst && conn != NO_CONNECTION;
        let mut row = FrameRow {
            source: FrameSource::Control,
            sent_in: cause.id.ordinal,
            ended_in: Some(event.id.ordinal),
            conn,
            from: self.lane(from)?,
            to: self.lane(to)?,
            sent_us: self.at(cause),
            end_us: self.at(event),
            outcome: FrameOutcome::Delivered,
            kind,
            api_key: -1,
            api_version: -1,
            correlation_id: -1,
            size: 0,
            records: None,
            sim_frame: None,
            background: !is_reset_of_connection,
        };
        row.background = row.background || self.has_unused_client(&row);
        self.diagram.frames.push(row);
        Some(())
    }
}

/// The number that both ends of a connection share. The ends have the ids `2n` and `2n + 1`.
fn connection_number(end: ConnId) -> u64 {
    end.0 / 2
}

/// A frame without its size prefix.
pub(super) fn payload(frame: &Frame, events: &dyn Events) -> Option<Bytes> {
    let write = frame.copy_of.unwrap_or(frame.write);
    Some(without_prefix(&sent_bytes(events.get(write.event)?, write)?))
}

/// The bytes that one effect of an event sent. `None` if any chunk is a file region.
pub(crate) fn sent_bytes(event: &Event, write: Cause) -> Option<Bytes> {
    let effect = event.effects().get(write.effect? as usize)?;
    let EffectKind::Send { chunks, .. } = &effect.kind else { return None };
    let mut bytes = Vec::new();
    for chunk in chunks {
        let Slice::Bytes(chunk) = chunk else { return None };
        bytes.extend_from_slice(chunk);
    }
    Some(bytes.into())
}
