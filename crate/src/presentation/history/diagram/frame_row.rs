//! An arrow of the sequence diagram: a Kafka frame, or a TCP segment that opens or closes a connection.
//!
//! A row does not copy its frame's bytes. It points to the simulator's `Send` effect that wrote them, and the bytes are
//! read from that event on demand. A [`Cause`] identifies such an effect.

use bytes::Bytes;

use crate::protocol::disk::Slice;
use crate::protocol::node::{ConnId, EffectKind};
use crate::protocol::wire::frame::without_prefix;
use crate::simulator::sim::{Cause, Event, Events, Frame, FrameId};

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
    /// A Kafka frame.
    Written {
        /// The effect that sent the frame.
        write: Cause,
        /// The effect that holds the bytes. It equals `write`, unless a fault has made this frame as a duplicate.
        original_write: Cause,
    },
    /// A TCP control segment (SYN, FIN or RST), which has no bytes.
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
    /// The sender and the receiver, as indices into the diagram's lanes.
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
    /// The frame's index in the simulator's list of all frames. A duplicate has the index of its original.
    pub sim_frame: Option<usize>,
    /// Whether the frame is routine traffic, which is hidden by default.
    pub background: bool,
}

impl FrameRow {
    /// The event in which the frame arrived, unless it is lost or still in flight.
    pub(crate) fn delivered_in(&self) -> Option<u64> {
        if self.outcome == FrameOutcome::Delivered { self.ended_in } else { None }
    }

    /// The effect that sent the frame. `None` for a TCP control segment.
    pub fn sending_effect(&self) -> Option<Cause> {
        match self.source {
            FrameSource::Written { write, .. } => Some(write),
            FrameSource::Control => None,
        }
    }

    /// The same effect, in the form in which a fault refers to a frame.
    pub(crate) fn frame_id(&self) -> Option<FrameId> {
        FrameId::of(self.sending_effect()?)
    }

    /// The frame's bytes, with the size prefix.
    pub(crate) fn sent_bytes(&self, events: &dyn Events) -> Option<Bytes> {
        let FrameSource::Written { original_write, .. } = self.source else { return None };
        sent_bytes(events.get(original_write.event)?, original_write)
    }

    /// The frame's bytes, without the size prefix.
    pub(crate) fn payload(&self, events: &dyn Events) -> Option<Bytes> {
        Some(without_prefix(&self.sent_bytes(events)?))
    }
}

/// The number that both ends of a connection share. The ends have the ids `2n` and `2n + 1`.
pub(super) fn connection_number(end: ConnId) -> u64 {
    end.0 / 2
}

/// Like [`FrameRow::payload`], for one of the simulator's frames, which need not have a row.
pub(super) fn sim_frame_payload(frame: &Frame, events: &dyn Events) -> Option<Bytes> {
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
