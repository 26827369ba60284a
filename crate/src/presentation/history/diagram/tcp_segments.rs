//! The arrows of the sequence diagram that open and close connections: SYN, FIN and RST.
//!
//! The simulator does not list these segments as it lists Kafka frames, so they are inferred from its events. A segment
//! gets its row when it arrives, and the event that caused the arrival counts as its sending.

use super::frame_row::connection_number;
use super::{DiagramBuilder, FrameKind, FrameOutcome, FrameRow, FrameSource};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{CloseReason, ConnId, Input, OpenedBy};
use crate::simulator::sim::{Event, EventKind, Events, Frames, ProcessId, peer_of};

/// The placeholder for the connection number of a refused attempt. It is small enough to be exact in JavaScript.
const NO_CONNECTION: u64 = (1 << 52) - 1;

struct Segment {
    from: ProcessId,
    to: ProcessId,
    conn: u64,
    kind: FrameKind,
}

/// Remembers the senders of future segments, because the event of a FIN or an RST names only its receiver.
#[derive(Clone, Default)]
pub(super) struct SegmentTracker {
    /// The process at each end of a connection.
    process_by_end: BTreeMap<ConnId, ProcessId>,
    /// For each client, the server that has refused its latest connection attempt.
    refused_by: BTreeMap<ProcessId, ProcessId>,
}

impl SegmentTracker {
    /// Drops the connections that `frames` no longer has.
    pub(super) fn prune(&mut self, frames: &Frames) {
        self.process_by_end.retain(|conn, _| frames.has_connection(*conn));
    }

    /// Tracks an event, and returns the segment that arrives in it, if any. `cause` is the event that caused it.
    fn track(&mut self, event: &Event, cause: &Event) -> Option<Segment> {
        match &event.what {
            EventKind::Handled { process, input: Input::Opened { conn, by, .. }, .. } => {
                self.process_by_end.insert(*conn, *process);
                // Both ends report that the connection has opened. The SYN is what the listening end receives.
                if !matches!(by, OpenedBy::Listener(_)) {
                    return None;
                }
                let client = cause.process()?;
                Some(Segment { from: client, to: *process, conn: connection_number(*conn), kind: FrameKind::Syn })
            }
            EventKind::ConnectRefused { process: server, by: client } => {
                self.refused_by.insert(*client, *server);
                Some(Segment { from: *client, to: *server, conn: NO_CONNECTION, kind: FrameKind::Syn })
            }
            EventKind::Handled { process, input: Input::ConnectFailed { why: CloseReason::Refused, .. }, .. } => {
                let server = self.refused_by.remove(process)?;
                Some(Segment { from: server, to: *process, conn: NO_CONNECTION, kind: FrameKind::Rst })
            }
            EventKind::Handled { process, input: Input::Closed { conn, why }, .. } => {
                let peer = *self.process_by_end.get(&peer_of(*conn))?;
                let kind = if *why == CloseReason::Reset { FrameKind::Rst } else { FrameKind::Fin };
                Some(Segment { from: peer, to: *process, conn: connection_number(*conn), kind })
            }
            _ => None,
        }
    }
}

impl DiagramBuilder {
    /// Adds the row of the segment that arrives in this event, if any.
    pub(super) fn observe_tcp_segment(&mut self, event: &Event, events: &dyn Events) {
        let Some(cause) = event.cause.and_then(|cause| events.get(cause.event)) else { return };
        let Some(segment) = self.segment_tracker.track(event, cause) else { return };
        // The diagram may not show both processes.
        let Some(from) = self.lane(segment.from) else { return };
        let Some(to) = self.lane(segment.to) else { return };

        // Of all segments, only the reset of an open connection is shown by default.
        let is_reset_of_connection = segment.kind == FrameKind::Rst && segment.conn != NO_CONNECTION;
        let mut row = FrameRow {
            source: FrameSource::Control,
            sent_in: cause.id.ordinal,
            ended_in: Some(event.id.ordinal),
            conn: segment.conn,
            from,
            to,
            sent_us: self.time_us(cause),
            end_us: self.time_us(event),
            outcome: FrameOutcome::Delivered,
            kind: segment.kind,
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
    }
}
