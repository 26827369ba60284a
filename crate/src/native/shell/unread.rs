//! Bounds the memory of responses that clients have not read yet (`steplog.queued.max.response.bytes`).

use tracing::warn;

use super::Core;
use super::connection::Writer;
use crate::kafka::network::socket_limits::{RESPONSE_STALLED_AFTER, SMALL_BYTES_MAX, SocketLimit};
use crate::native::logging::NETWORK;
use crate::protocol::disk::Slice;
use crate::protocol::node::{CloseReason, ConnId};

/// The size of the chunks in memory. Ranges of files take none.
pub(super) fn bytes_in_memory(chunks: &[Slice]) -> u64 {
    chunks
        .iter()
        .filter(|chunk| matches!(chunk, Slice::Bytes(_)))
        .map(Slice::size_in_bytes)
        .sum()
}

impl<N> Core<N> {
    /// Counts a response that the socket did not take at once. While the total is above the limit, it closes
    /// connections: first those that have stopped reading, and then `conn` itself, so that the responses that are being
    /// read can finish.
    /// One connection alone may exceed the limit, so that a single response always fits.
    pub(super) fn count_unread(&mut self, conn: ConnId, writer: &Writer, bytes: u64) {
        if bytes <= SMALL_BYTES_MAX.into() || writer.outbox.borrow().is_empty() {
            return;
        }

        writer.set_unread(writer.unread() + bytes);
        let limit = self.unread_bytes_max;

        // Closing a connection sets its unread bytes to 0, so the loop also ends once `conn` is closed.
        while writer.unread() > 0 && self.usage.unread_bytes.get() > limit.max(writer.unread()) {
            self.too_much_unread.run(self.now, |suppressed| {
                warn!(target: NETWORK, limit, suppressed, "{}", SocketLimit::Responses.warning());
            });
            let stalled = self.oldest(|connection, _| {
                let last = connection.activity.last.get();
                let is_stalled = connection.writer.unread() > 0 && self.now.since(last) >= RESPONSE_STALLED_AFTER;
                is_stalled.then_some(last)
            });
            self.disconnect(stalled.unwrap_or(conn), CloseReason::Reset);
        }
    }
}
