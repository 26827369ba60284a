//! Faults on a single frame in flight: delay it, cut the connection before or after it, duplicate it, or fail it.
//!
//! TCP never drops data from the middle of a stream, so losing a frame also loses all later frames and the connection.
//! Injecting a fault only *marks* the frame with its [`FrameAction`], which takes effect when the frame would arrive.
//! After a cut, data already on the wire in the opposite direction is delivered, and then both ends receive FIN.
//!
//! A `connection` is the number of a TCP connection, and `tcp` is its state. It has two *pipes*, one for each
//! direction, and `side` is the index of the pipe that has the frame. In a pipe, a frame is one [`Write`], and a
//! *stream offset* counts the bytes since the connection opened. `by` is always the event that injected the fault.

use super::Machine;
use super::link::{ACCEPTING, CONNECTING, Write, conn_of, opposite};
use super::process::ProcessId;
use super::queue::Item;
use super::trace::{Cause, EventKind, FrameLossReason, LostIn, Trace};
use super::world::{Stepped, World};
use crate::protocol::node::{Duration, EventId, Instant};

#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum FrameAction {
    /// Delays the frame by this duration. Later frames in the same direction queue behind it.
    Hold(Duration),
    /// Drops the frame and all later traffic in both directions. After this duration, both ends see the connection
    /// close.
    CutBefore(Duration),
    /// Like `CutBefore`, but the frame itself is delivered. If it is a request, its response is lost.
    CutAfter(Duration),
    /// Delivers the frame twice. The response to the duplicate is dropped, because the client sent only one request.
    SendAgain,
    /// Delivers a request, to which the broker responds with this error code instead of handling it.
    Error(i16),
}

impl FrameAction {
    /// The name used in experiment files.
    pub const fn name(self) -> &'static str {
        self.verb().name()
    }

    /// The delay of a hold, or the time between a cut and the close of the connection.
    pub const fn span(self) -> Duration {
        match self {
            FrameAction::Hold(span) | FrameAction::CutBefore(span) | FrameAction::CutAfter(span) => span,
            FrameAction::SendAgain | FrameAction::Error(_) => Duration::ZERO,
        }
    }
}

/// Identifies a frame by the effect that wrote it. It uses the ordinal rather than the event id, so that it is valid on
/// all branches that share the history up to that event.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize)]
pub struct FrameId {
    /// The ordinal of the event.
    pub ordinal: u64,
    /// The index of the effect within that event.
    pub effect: u32,
}

impl FrameId {
    /// The id of a write, or `None` if the cause is not an effect of a node.
    pub fn of(write: Cause) -> Option<FrameId> {
        Some(FrameId { ordinal: write.event.ordinal, effect: write.effect? })
    }
}

/// A delay of the oldest frame in a pipe.
#[derive(Debug, Clone, Copy)]
pub(super) struct Hold {
    until: Instant,
    /// The fault event that began the hold.
    by: EventId,
    /// The number of `Arrive` items that came up during the hold, including that of the held frame. Each delivers one
    /// write, so as many are queued again when the hold ends.
    postponed_arrivals: u32,
}

/// The point in a stream after which all data is dropped.
#[derive(Debug, Clone, Copy)]
pub(super) struct Cut {
    /// The stream offset of the cut.
    after: u64,
    /// The fault event that made the cut.
    by: EventId,
}

impl Cut {
    /// Whether the cut drops this write. The FIN that the cut itself generates is not dropped.
    fn loses(&self, write: &Write) -> bool {
        let ends_after_cut = write.up_to > self.after;
        let is_senders_fin = write.fin && write.cause.event != self.by;
        ends_after_cut || is_senders_fin
    }
}

/// Marks the response to a duplicated request, which must be dropped.
#[derive(Debug, Clone, Copy)]
pub(super) struct DuplicateResponse {
    correlation_id: i32,
    /// Whether the response to the original request has passed.
    original_seen: bool,
    /// The fault event that duplicated the request.
    by: EventId,
}

/// What becomes of a write when it arrives.
pub(super) enum Arrival {
    /// The write reaches the receiver's kernel.
    Passed(Write),
    /// A fault has dropped the write. This has the event that records the loss, which a FIN does not get.
    Dropped(Option<Stepped>),
}

/// Added to the end of a hold, so that later segments arrive strictly after the held frame.
const AFTER_HOLD: Duration = Duration::from_us(1);

/// The offset of a request's correlation id, which follows the size, API key and API version.
pub(super) const REQUEST_CORRELATION_ID_AT: usize = 8;
/// The offset of a response's correlation id, which follows the size.
pub(super) const RESPONSE_CORRELATION_ID_AT: usize = 4;

impl<M: Machine> World<M> {
    /// Whether the frame is still in transit, so that a fault can affect it.
    pub fn is_in_flight(&self, write: FrameId) -> bool {
        self.in_transit(write).is_some()
    }

    pub(super) fn in_transit(&self, write: FrameId) -> Option<&Write> {
        let pipes = self.connections.values().flat_map(|connection| &connection.pipes);
        pipes
            .flat_map(|pipe| pipe.in_transit())
            .find(|candidate| FrameId::of(candidate.cause) == Some(write))
    }

    /// Marks a frame in transit with the action to apply when it arrives.
    pub(super) fn mark_frame_for_fault(&mut self, write: FrameId, action: FrameAction, by: EventId) {
        let pipes = self
            .connections
            .values_mut()
            .flat_map(|connection| &mut connection.pipes);
        let found = pipes
            .flat_map(|pipe| pipe.in_transit_mut())
            .find(|candidate| FrameId::of(candidate.cause) == Some(write));
        if let Some(found) = found {
            found.marked = Some((action, by));
        }
    }

    /// Postpones an arrival if the pipe is held or its oldest frame is marked `Hold`. Returns whether it did.
    pub(super) fn defer_if_held(&mut self, connection: u64, side: usize) -> bool {
        let now = self.now;
        let Some(tcp) = self.connections.get_mut(&connection) else { return false };
        let pipe = &mut tcp.pipes[side];
        if let Some(hold) = &mut pipe.hold {
            hold.postponed_arrivals += 1;
            return true;
        }

        let Some(first) = pipe.in_flight.front_mut() else { return false };
        let Some((FrameAction::Hold(span), by)) = first.marked else { return false };
        first.marked = None;

        let until = now + span;
        pipe.hold = Some(Hold { until, by, postponed_arrivals: 1 });
        pipe.last_arrival = pipe.last_arrival.max(until + AFTER_HOLD);
        self.queue
            .push(until, Some(by.into()), Item::Release { connection, side });
        true
    }

    /// If the pipe is held, the earliest time at which a segment can arrive without overtaking the held frame.
    pub(super) fn held_until(&self, connection: u64, side: usize) -> Option<Instant> {
        Some(self.connections.get(&connection)?.pipes[side].hold?.until + AFTER_HOLD)
    }

    /// Ends a hold, and schedules the arrivals that it has postponed.
    pub(super) fn release(&mut self, connection: u64, side: usize) {
        let Some(tcp) = self.connections.get_mut(&connection) else { return };
        let pipe = &mut tcp.pipes[side];
        let Some(hold) = pipe.hold.take() else { return };
        for write in &mut pipe.in_flight {
            write.held_by = Some(hold.by);
        }
        for _ in 0..hold.postponed_arrivals {
            self.queue.push(self.now, None, Item::Arrive { connection, side });
        }
    }

    /// Applies the fault, if any, that an arriving write is marked with, and decides whether the write passes. It is
    /// dropped if it follows a cut, or is the response to a duplicated request.
    pub(super) fn apply_frame_fault(
        &mut self,
        connection: u64,
        side: usize,
        write: Write,
        trace: &mut dyn Trace,
    ) -> Arrival {
        self.apply_marked_action(connection, side, &write);

        let Some(tcp) = self.connections.get_mut(&connection) else { return Arrival::Dropped(None) };
        let pipe = &mut tcp.pipes[side];
        let (by, why) = if let Some(cut) = pipe.cut.filter(|cut| cut.loses(&write)) {
            (cut.by, FrameLossReason::Cut)
        } else if let Some(by) = track_duplicate_response(&mut pipe.duplicate_responses, &write) {
            (by, FrameLossReason::Swallowed)
        } else {
            return Arrival::Passed(write);
        };

        pipe.free_window(write.len());
        self.remove_if_finished(connection);
        if write.fin {
            return Arrival::Dropped(None);
        }

        let conn = conn_of(connection, opposite(side));
        let lost = EventKind::Lost { conn, write: write.cause, len: write.len(), place: LostIn::Flight, why };
        Arrival::Dropped(Some(self.record_event(Some(by.into()), Vec::new(), lost, trace)))
    }

    fn apply_marked_action(&mut self, connection: u64, side: usize, write: &Write) {
        let Some((action, by)) = write.marked else { return };
        match action {
            FrameAction::CutBefore(silence) => {
                let frame_start = write.up_to - write.len();
                self.cut(connection, side, frame_start, silence, by);
            }
            FrameAction::CutAfter(silence) => self.cut(connection, side, write.up_to, silence, by),
            FrameAction::SendAgain => self.duplicate(connection, side, write, by),
            FrameAction::Error(error_code) => self.inject_error(connection, side, write, error_code),
            // `defer_if_held` handles a hold before the write arrives.
            FrameAction::Hold(_) => {}
        }
    }

    /// Cuts both directions: that of `side` at the stream offset `after`, and the opposite one behind the data that is
    /// already on the wire. The connection closes after `silence`.
    fn cut(&mut self, connection: u64, side: usize, after: u64, silence: Duration, by: EventId) {
        let Some(tcp) = self.connections.get_mut(&connection) else { return };
        if tcp.pipes[side].cut.is_some() {
            return;
        }

        tcp.pipes[side].cut = Some(Cut { after, by });
        let transmitted = tcp.pipes[opposite(side)].on_wire();
        tcp.pipes[opposite(side)].cut = Some(Cut { after: transmitted, by });
        self.queue
            .push(self.now + silence, Some(by.into()), Item::CloseCutConnection { connection });
    }

    /// Sends each end a FIN that comes from the network rather than from its peer.
    pub(super) fn close_cut_connection(&mut self, connection: u64, cause: Option<Cause>) {
        let Some(cause) = cause else { return };
        for side in [CONNECTING, ACCEPTING] {
            let Some(at) = self.arrival(connection, side, self.now) else { return };
            if let Some(tcp) = self.connections.get_mut(&connection) {
                // The stream offset 0 is never after the cut, so the cut does not drop this FIN.
                tcp.pipes[side].in_flight.push_back(Write::fin(cause, 0));
                self.queue.push(at, None, Item::Arrive { connection, side });
            }
        }
    }

    /// Delivers a request a second time, and arranges for the second response to be dropped.
    fn duplicate(&mut self, connection: u64, side: usize, write: &Write, by: EventId) {
        let Some(tcp) = self.connections.get_mut(&connection) else { return };
        tcp.pipes[side].insert_next(Write::data(by.into(), write.bytes.clone(), write.up_to));
        self.queue.push(self.now, None, Item::Arrive { connection, side });
        if let Some(correlation_id) = int_at(&write.bytes, REQUEST_CORRELATION_ID_AT) {
            tcp.pipes[opposite(side)].duplicate_responses.push(DuplicateResponse {
                correlation_id,
                original_seen: false,
                by,
            });
        }
    }

    /// Tells the receiving node to respond to this request with an error.
    fn inject_error(&mut self, connection: u64, side: usize, write: &Write, error_code: i16) {
        if let Some((_, receiver)) = self.between(connection, side)
            && let Some(correlation_id) = int_at(&write.bytes, REQUEST_CORRELATION_ID_AT)
            && let Some(machine) = self.machine_mut(receiver)
        {
            machine.inject_error(conn_of(connection, opposite(side)), correlation_id, error_code);
        }
    }

    /// The sender and the receiver of the pipe `side`.
    pub(super) fn between(&self, connection: u64, side: usize) -> Option<(ProcessId, ProcessId)> {
        let ends = &self.connections.get(&connection)?.ends;
        Some((ends[side].process, ends[opposite(side)].process))
    }
}

/// Counts `write` if it responds to a duplicated request. The first response passes. For the second, which must be
/// dropped, this returns the fault event that made the duplicate.
fn track_duplicate_response(duplicate_responses: &mut Vec<DuplicateResponse>, write: &Write) -> Option<EventId> {
    let correlation_id = int_at(&write.bytes, RESPONSE_CORRELATION_ID_AT)?;
    let index = duplicate_responses
        .iter()
        .position(|duplicate| duplicate.correlation_id == correlation_id)?;

    if !duplicate_responses[index].original_seen {
        duplicate_responses[index].original_seen = true;
        return None;
    }
    Some(duplicate_responses.remove(index).by)
}

/// The big-endian `i32` at this offset.
pub(super) fn int_at(bytes: &[u8], at: usize) -> Option<i32> {
    bytes.get(at..)?.first_chunk().map(|bytes| i32::from_be_bytes(*bytes))
}
