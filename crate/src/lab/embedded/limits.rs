//! Bounds the number of the host's sockets, and the memory of their requests and responses.
//!
//! The host reads a large request only once its socket has a *reservation* of memory for it. Large responses that the
//! clients do not read are bounded by resetting sockets. docs/reference/limits.md has the rules.

use super::sockets::Socket;
use super::{CONTROLLER, Cluster, Event, SocketId};
use crate::kafka::network::socket_limits::{
    IDLE_AFTER, ORDINARY_BYTES_MAX, REQUEST_STALLED_AFTER, RESPONSE_STALLED_AFTER, SocketLimit,
};
use crate::lab::gateway::{HostInput, UNREAD_BYTES_MAX};
use crate::protocol::disk::Slice;
use crate::protocol::node::{CloseReason, Duration, EffectKind, Instant};
use crate::simulator::sim;

const CHECK_INTERVAL: Duration = Duration::from_ms(500);

#[derive(Default)]
pub(super) struct Limits {
    /// The most sockets, or `None` for no limit.
    sockets_max: Option<usize>,
    /// When to look for idle and stalled sockets next.
    next_check: Instant,
    /// The limits that have been reached. Each is reported once.
    reached: Vec<SocketLimit>,
}

impl Socket {
    /// The size of the partly received request, if it needs a reservation.
    pub(super) fn large_request(&self) -> Option<usize> {
        self.frames
            .announced_size()
            .filter(|size| *size > ORDINARY_BYTES_MAX as usize)
    }

    pub(super) fn awaits_reservation(&self) -> bool {
        !self.has_reservation && self.large_request().is_some()
    }
}

/// A socket with more than [`UNREAD_BYTES_MAX`] of responses that its client has not read.
struct SlowReader {
    socket: SocketId,
    gateway: sim::ProcessId,
    /// Whether the host's send buffer has been full for so long that the client must have stopped reading.
    is_stalled: bool,
    active_at: Instant,
}

impl Cluster {
    /// Sets how many sockets the host can afford.
    pub fn limit_sockets(&mut self, count: usize) {
        self.limits.sockets_max = Some(count);
    }

    fn report_limit(&mut self, limit: SocketLimit) {
        if !self.limits.reached.contains(&limit) {
            self.limits.reached.push(limit);
            self.events.push(Event::LimitReached(limit.warning()));
        }
    }

    /// Closes an idle socket if the number of sockets is at its limit. Returns whether there is room for a new one.
    pub(super) fn make_room_for_socket(&mut self) -> bool {
        if self.limits.sockets_max.is_none_or(|max| self.sockets.len() < max) {
            return true;
        }

        self.report_limit(SocketLimit::Sockets);
        let idle = self.sockets.iter().filter(|(id, socket)| {
            // A socket gets its gateway with its first complete request.
            let is_unused = socket.gateway.is_none() && socket.frames.buffered() == 0;
            let is_silent = self.now().since(socket.active_at) >= IDLE_AFTER;
            is_unused || (is_silent && !self.interceptor.has_pending_request(**id))
        });
        let Some((&id, _)) = idle.min_by_key(|(_, socket)| socket.active_at) else { return false };
        self.reject(id, CloseReason::Finished);
        true
    }

    /// Gives a reservation to each waiting large request that fits into the limit, so that the host reads it. If
    /// nothing is reserved, a request gets one however large it is.
    pub(super) fn reserve_requests(&mut self) {
        let limit = self
            .server(CONTROLLER)
            .and_then(|server| server.config().queued_request_bytes_max());
        let holders = self.sockets.values().filter(|socket| socket.has_reservation);
        let mut reserved = holders
            .filter_map(Socket::large_request)
            .map(|size| size as u64)
            .sum::<u64>();

        let now = self.now();
        for (id, socket) in self.sockets.iter_mut().filter(|(_, socket)| !socket.has_reservation) {
            let Some(size) = socket.large_request().map(|size| size as u64) else { continue };
            let fits = limit.is_none_or(|limit| reserved + size <= limit);
            if fits || reserved == 0 {
                socket.has_reservation = true;
                socket.active_at = now;
                reserved += size;
                // This event tells the host to continue reading the socket.
                self.events.push(Event::Socket(*id, socket.forwarded()));
            }
        }

        if self.sockets.values().any(Socket::awaits_reservation) {
            self.report_limit(SocketLimit::Requests);
        }
    }

    /// Closes idle sockets, and sockets that hold a reservation without sending while others wait for one.
    ///
    /// A broker cannot do this. A socket has no simulated connection until its first request is complete, and a broker
    /// sees only complete requests.
    pub(super) fn close_silent_sockets(&mut self) {
        let now = self.now();
        if now < self.limits.next_check {
            return;
        }

        let Some(server) = self.server(CONTROLLER) else { return };
        let idle_max = server.config().connections_max_idle;
        let others_wait = self.sockets.values().any(Socket::awaits_reservation);

        self.limits.next_check = now + CHECK_INTERVAL;
        self.reject_all(CloseReason::Finished, &|socket| {
            let silence = now.since(socket.active_at);
            let is_idle = socket.gateway.is_none() && silence >= idle_max;
            let blocks_others = others_wait && socket.has_reservation && silence >= REQUEST_STALLED_AFTER;
            is_idle || blocks_others
        });

        self.reserve_requests();
    }

    /// Resets sockets until their unread responses fit into the limit. This runs between any two events, because every
    /// other connection may get a large response at the same instant.
    pub(super) fn limit_unread_responses(&mut self, event: &sim::Event) {
        let is_large = |chunks: &[Slice]| Slice::total_size(chunks) > UNREAD_BYTES_MAX;
        let sends_large_response = event
            .effects()
            .iter()
            .any(|effect| matches!(&effect.kind, EffectKind::Send { chunks, .. } if is_large(chunks)));
        if !sends_large_response {
            return;
        }

        while let Some(reader) = self.reader_to_reset() {
            self.report_limit(SocketLimit::Responses);
            self.input(HostInput::Reset(reader.gateway, reader.socket));
            self.reject(reader.socket, CloseReason::Reset);
        }
    }

    /// The socket to reset, if the large unread responses exceed the limit. A socket whose client has stopped reading
    /// is preferred, and then the one with the newest request. If only one socket has such responses, it is not reset.
    fn reader_to_reset(&self) -> Option<SlowReader> {
        let limit = self.server(CONTROLLER)?.config().unread_response_bytes_max();

        let mut readers = Vec::new();
        let mut total_bytes = 0;
        for (&id, socket) in &self.sockets {
            let Some(gateway) = socket.gateway else { continue };
            let Some(bytes) = self.lab.unread_bytes(gateway, id) else { continue };
            if bytes > UNREAD_BYTES_MAX {
                let is_stalled = socket
                    .full_since
                    .is_some_and(|at| self.now().since(at) >= RESPONSE_STALLED_AFTER);
                readers.push(SlowReader { socket: id, gateway, is_stalled, active_at: socket.active_at });
                total_bytes += bytes;
            }
        }

        if total_bytes <= limit || readers.len() == 1 {
            return None;
        }
        readers
            .into_iter()
            .max_by_key(|reader| (reader.is_stalled, reader.active_at))
    }
}
