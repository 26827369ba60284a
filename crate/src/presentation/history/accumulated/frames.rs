//! Finds the network frames that an event sends or receives. A [`FrameId`] names a frame by the event that has sent it,
//! and the index of the sending effect in that event.

use crate::presentation::history::diagram::sent_bytes;
use crate::presentation::history::event_log::EventLog;
use crate::protocol::node::Input;
use crate::protocol::wire::RequestFrame;
use crate::protocol::wire::frame::without_prefix;
use crate::protocol::wire::messages::produce::ProduceRequest;
use crate::simulator::sim::{Cause, Event, EventKind, Fault, FrameId};

/// The frame that a process receives in this event. If a fault has resent the frame, this returns the original one.
pub(super) fn received_frame(event: &Event, event_log: &EventLog) -> Option<FrameId> {
    let EventKind::Handled { input: Input::Bytes { .. }, .. } = event.what else { return None };
    let cause = event.cause?;
    FrameId::of(cause).or_else(|| match event_log.event(cause.event.ordinal)?.what {
        EventKind::Fault(Fault::Frame { write: original, .. }) => Some(original),
        _ => None,
    })
}

/// The request that a `Note::RequestSent` announces. `note_index` is the note's index among the event's effects, and
/// the next effect sends the request's bytes.
pub(super) fn announced_request(event: &Event, note_index: u32) -> FrameId {
    FrameId { ordinal: event.id.ordinal, effect: note_index + 1 }
}

/// Decodes `frame`, which `event` has sent, as a Produce request.
pub(super) fn produce_request(event: &Event, frame: FrameId) -> Option<ProduceRequest> {
    let bytes = sent_bytes(event, Cause { event: event.id, effect: Some(frame.effect) })?;
    RequestFrame::new(without_prefix(&bytes)).ok()?.read()
}

/// The `acks` of the Produce request `frame`, which `event` has sent.
pub(super) fn requested_acks(event: &Event, frame: FrameId) -> Option<i16> {
    Some(produce_request(event, frame)?.acks)
}
