//! Holds back a server's sends while its disk has buffered appends, so that nothing is acknowledged before it is
//! written.
//! Both are written at the end of the turn, which is when the node has handled all its queued inputs.
//!
//! The node is told at once that a small response is written, so it continues with the connection's next request. The
//! requests of one read then share their file writes and socket writes.

use std::rc::Rc;

use super::connection::Writer;
use super::{Core, End, Shell};
use crate::protocol::node::{ConnId, ExitReason, Input, Node};

/// If an outbox holds more than this, its bytes are not reported as written early. The connection's next request then
/// waits for the socket as usual.
const EARLY_REPORT_BYTES_MAX: u64 = 64 * 1024;

impl<N> Core<N> {
    pub(super) fn must_hold_sends(&self) -> bool {
        self.write_buffer.as_ref().is_some_and(|buffer| !buffer.is_written())
    }

    /// Queues a connection until the end of the turn, instead of writing its outbox.
    pub(super) fn hold(&mut self, conn: ConnId, writer: &Rc<Writer>) {
        if self.held.last().is_none_or(|(last, _)| *last != conn) {
            self.held.push((conn, Rc::clone(writer)));
        }

        let outbox = writer.outbox.borrow();
        if outbox.unsent() <= EARLY_REPORT_BYTES_MAX {
            let up_to = outbox.sent() + outbox.unsent();
            writer.reported_written.set(up_to);
            self.inputs.push_back(Input::Written { conn, up_to });
        }
    }
}

impl<N: Node + 'static> Shell<N> {
    /// Writes the buffered appends, then the held sends. If an append fails, the shell ends and sends nothing more.
    pub(super) fn release_held_sends(self: &Rc<Self>, core: &mut Core<N>) {
        if let Some(Err(error)) = core.write_buffer.as_ref().map(|buffer| buffer.write()) {
            core.end = Some(End::Exited(ExitReason::StorageFailed(error.to_string())));
            #[expect(clippy::iter_over_hash_type, reason = "the order has no effect")]
            for (_, connection) in core.connections.drain() {
                connection.abandon();
            }
            for (_, writer) in core.held.drain(..) {
                writer.outbox.borrow_mut().clear();
            }
        }

        for (conn, writer) in std::mem::take(&mut core.held) {
            if !writer.waiting.get() && !writer.outbox.borrow().is_empty() {
                self.write(core, conn, &writer);
            }
        }
    }
}
