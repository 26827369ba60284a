//! Adds to a program's trace the requests of its clients that change something: Produce, OffsetCommit,
//! TxnOffsetCommit and EndTxn. Each becomes a [`Step`], at which a fault can be injected.
//!
//! A commit is also followed to its coordinator, so that a failure report can name the offsets that were stored.

use super::ProgramTrace;
use crate::presentation::checker::process::Process;
use crate::presentation::checker::step::{RequestId, Step};
use crate::protocol::node::{ConnId, EffectKind, Note};
use crate::protocol::wire::{RequestFrame, without_size};
use crate::simulator::sim::{Event, FrameId, peer_of};

impl ProgramTrace {
    /// Records the requests of this event that are steps, and returns them.
    pub(super) fn record_requests(&mut self, process: &mut Process, event: &Event) -> Vec<Step> {
        let mut requests = Vec::new();
        for (index, effect) in (0..).zip(event.effects()) {
            let EffectKind::Send { conn, ref chunks } = effect.kind else { continue };
            let bytes = without_size(chunks.clone());
            let Some(request) = bytes.and_then(|bytes| RequestFrame::new(bytes).ok()) else { continue };
            let Some(mut step) = process.request_step(&request, event.at) else { continue };

            let frame = FrameId { ordinal: event.id.ordinal, effect: index };
            // `peer_of` gives the broker's end of the connection, which the broker's notes refer to.
            step.request = Some(RequestId { frame, conn: peer_of(conn), correlation_id: request.correlation_id() });
            if step.kind.commits_offsets() {
                self.commits_in_flight.push(step.clone());
                // An idle consumer repeats its commit for ever, so a commit that covers no new record is no step
                // if it directly follows another.
                let is_repeat = process.is_idle_since_commit && step.items.is_empty();
                process.is_idle_since_commit = true;
                if is_repeat {
                    continue;
                }
            }

            requests.push(step.clone());
            self.record_step(step);
        }
        requests
    }

    /// Records the offsets that the coordinator has stored, which may differ from what the program meant to commit.
    pub(super) fn record_stored_offsets(&mut self, event: &Event) {
        // A broker notes the receipt of a request first, and then the offsets that it stores for that request.
        let mut commit = None;
        for note in event.notes() {
            match note {
                Note::RequestReceived { conn, correlation_id, .. } => {
                    commit = self.take_commit_in_flight(*conn, *correlation_id);
                }
                Note::OffsetCommitted { partition, offset, .. } if let Some(step) = &commit => {
                    self.incidents.add_commit(step, partition, *offset);
                }
                _ => {}
            }
        }
    }

    /// Removes and returns the program's commit that a broker has just received. Any other request gives `None`.
    fn take_commit_in_flight(&mut self, conn: ConnId, correlation_id: i32) -> Option<Step> {
        let is_received = |request: RequestId| request.conn == conn && request.correlation_id == correlation_id;
        let index = self
            .commits_in_flight
            .iter()
            .position(|step| step.request.is_some_and(is_received))?;
        Some(self.commits_in_flight.remove(index))
    }
}
