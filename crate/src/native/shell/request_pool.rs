//! Bounds the memory of partly received requests (`queued.max.request.bytes`, Kafka's `SimpleMemoryPool`).
//!
//! A connection reserves a request's whole size before it reads on, so a request that is being read can always be
//! completed. While other connections wait for a reservation, one whose request has stalled is closed.
//!
//! Requests above 2 MiB share three quarters of the budget, or `socket.request.max.bytes` if that is more.

use std::rc::Rc;

use tokio::sync::{Semaphore, SemaphorePermit};
use tracing::warn;

use super::connection::Activity;
use super::limits::RequestLimits;
use super::{Core, Shell};
use crate::kafka::network::socket_limits::{ORDINARY_BYTES_MAX, REQUEST_STALLED_AFTER, SMALL_BYTES_MAX, SocketLimit};
use crate::native::logging::{NETWORK, Throttle};
use crate::protocol::node::{CloseReason, Instant, Node};

/// A reservation is stalled if less than this arrives within [`REQUEST_STALLED_AFTER`].
const PROGRESS_BYTES: usize = 64 * 1024;

/// How long a request waits for a reservation. This is the default `request.timeout.ms`, after which the client has
/// given up.
const WAIT_MAX: std::time::Duration = std::time::Duration::from_secs(30);

pub(super) struct RequestPool {
    limits: RequestLimits,
    /// The whole pool, with one permit per byte.
    all: Semaphore,
    /// A second limit for requests above [`ORDINARY_BYTES_MAX`], which take permits from both semaphores. It has three
    /// quarters of the pool, so that ordinary requests keep the rest, but always enough for the largest request.
    large: Semaphore,
    /// Counts the waiting connections: each holds a clone.
    waiters: Rc<()>,
    full_warning: std::cell::RefCell<Throttle>,
}

impl RequestPool {
    pub(crate) fn new(limits: RequestLimits) -> RequestPool {
        let all = limits.queued_bytes_max.min(Semaphore::MAX_PERMITS);
        let large = (all / 4 * 3).max(limits.request_bytes_max as usize).min(all);
        RequestPool {
            limits,
            all: Semaphore::new(all),
            large: Semaphore::new(large),
            waiters: Rc::default(),
            full_warning: Throttle::once_a_minute().into(),
        }
    }

    fn try_reserve(&self, size: u32) -> Option<Reservation<'_>> {
        let large = self.large.try_acquire_many(large_part(size)).ok()?;
        let all = self.all.try_acquire_many(size).ok()?;
        Some([large, all])
    }

    async fn reserve(&self, size: u32) -> Option<Reservation<'_>> {
        let _waiting = Rc::clone(&self.waiters);
        let large = self.large.acquire_many(large_part(size)).await.ok()?;
        let all = self.all.acquire_many(size).await.ok()?;
        Some([large, all])
    }

    fn has_waiters(&self) -> bool {
        Rc::strong_count(&self.waiters) > 1
    }
}

/// A request's permits from both semaphores of the pool.
type Reservation<'a> = [SemaphorePermit<'a>; 2];

/// How many permits a request of this size takes from the semaphore `large`.
fn large_part(size: u32) -> u32 {
    if size > ORDINARY_BYTES_MAX { size } else { 0 }
}

/// One connection's position in its stream of frames, and its reservation for the current one.
pub(super) struct Receiver<'a> {
    pool: &'a RequestPool,
    activity: &'a Activity,
    /// The current frame's size prefix, and how many of its bytes have arrived.
    prefix: [u8; 4],
    prefix_len: usize,
    /// The bytes of the current frame that are still to come, once its prefix is complete.
    remaining: usize,
    reservation: Option<Reservation<'a>>,
    bytes_since_progress: usize,
}

impl<'a> Receiver<'a> {
    pub(crate) fn new(pool: &'a RequestPool, activity: &'a Activity) -> Receiver<'a> {
        Receiver {
            pool,
            activity,
            prefix: [0; 4],
            prefix_len: 0,
            remaining: 0,
            reservation: None,
            bytes_since_progress: 0,
        }
    }

    /// Follows received bytes. It looks only at size prefixes.
    pub(crate) fn advance(&mut self, bytes: &[u8], now: Instant) {
        let mut rest = self.skip_body(bytes);
        while let Some((byte, after_byte)) = rest.split_first() {
            self.push_prefix_byte(*byte);
            rest = self.skip_body(after_byte);
        }

        self.bytes_since_progress += bytes.len();
        if self.reservation.is_none() || self.bytes_since_progress >= PROGRESS_BYTES {
            self.record_progress(now);
        }
    }

    /// Skips the bytes that belong to the current frame's body, and returns the rest. A complete frame releases its
    /// reservation.
    fn skip_body<'b>(&mut self, bytes: &'b [u8]) -> &'b [u8] {
        let skipped = self.remaining.min(bytes.len());
        self.remaining -= skipped;
        if self.remaining == 0 {
            self.reservation = None;
        }
        &bytes[skipped..]
    }

    /// Adds a byte to the next frame's size prefix. Once the prefix is complete, that frame's body begins.
    fn push_prefix_byte(&mut self, byte: u8) {
        self.prefix[self.prefix_len] = byte;
        self.prefix_len += 1;
        if self.prefix_len == self.prefix.len() {
            self.remaining = u32::from_be_bytes(self.prefix) as usize;
            self.prefix_len = 0;
        }
    }

    /// Restarts the stall timer. A connection without a reservation cannot stall, so its timer is cleared instead.
    fn record_progress(&mut self, now: Instant) {
        self.bytes_since_progress = 0;
        self.activity
            .request_progress
            .set(self.reservation.is_some().then_some(now));
    }

    /// The size of the current frame, if it still needs a reservation. A small frame needs none. Nor does one above the
    /// request limit, because the node closes its connection.
    fn unreserved(&self) -> Option<u32> {
        let size = u32::from_be_bytes(self.prefix);
        let needs_reservation = SMALL_BYTES_MAX < size && size <= self.pool.limits.request_bytes_max;
        (needs_reservation && self.remaining > 0 && self.reservation.is_none()).then_some(size)
    }
}

impl<N: Node + 'static> Shell<N> {
    /// Waits until the rest of the current frame may be read. False if that takes too long.
    pub(super) async fn reserve(&self, receiver: &mut Receiver<'_>) -> bool {
        let Some(size) = receiver.unreserved() else { return true };
        let pool = receiver.pool;

        receiver.reservation = pool.try_reserve(size);
        if receiver.reservation.is_none() {
            pool.full_warning
                .borrow_mut()
                .run(self.core.borrow().now, |suppressed| {
                    warn!(
                        target: NETWORK,
                        limit = pool.limits.queued_bytes_max,
                        suppressed,
                        "{}", SocketLimit::Requests.warning()
                    );
                });
            // Boxed, since it would otherwise enlarge the task of every connection.
            receiver.reservation = Box::pin(tokio::time::timeout(WAIT_MAX, pool.reserve(size)))
                .await
                .ok()
                .flatten();
        }

        receiver.record_progress(self.core.borrow().clock.now().mono);
        receiver.reservation.is_some()
    }
}

impl<N> Core<N> {
    /// Closes the connections whose request has stalled, but only while others wait for a reservation.
    pub(super) fn close_stalled_requests(&mut self) {
        if !self.request_pool.as_ref().is_some_and(|pool| pool.has_waiters()) {
            return;
        }

        let is_stalled = |progress: Instant| self.now.since(progress) >= REQUEST_STALLED_AFTER;
        let stalled = self
            .connections
            .iter()
            .filter(|(_, connection)| connection.activity.request_progress.get().is_some_and(is_stalled));
        for conn in stalled.map(|(conn, _)| *conn).collect::<Vec<_>>() {
            self.disconnect(conn, CloseReason::Reset);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MIB: u32 = 1 << 20;

    fn pool(queued: u32, request: u32) -> RequestPool {
        RequestPool::new(RequestLimits { queued_bytes_max: queued as usize, request_bytes_max: request })
    }

    #[test]
    fn the_unfinished_frame_is_found_however_the_stream_is_split() {
        let size = SMALL_BYTES_MAX + 1;
        let small_frame = [0, 0, 0, 2, 9, 9];
        let empty_frame = [0, 0, 0, 0];
        let body_start = [1, 2, 3];
        let stream = [&small_frame[..], &empty_frame, &size.to_be_bytes(), &body_start].concat();
        let pool = pool(MIB, MIB);
        let activity = Activity::new(Instant::ZERO);
        for length in 1..=stream.len() {
            let mut receiver = Receiver::new(&pool, &activity);
            stream
                .chunks(length)
                .for_each(|chunk| receiver.advance(chunk, Instant::ZERO));
            assert_eq!(receiver.unreserved(), Some(size));
            receiver.reservation = pool.try_reserve(size);
            receiver.advance(&vec![0; size as usize - body_start.len()], Instant::ZERO);
            assert_eq!(receiver.unreserved(), None);
            assert_eq!(pool.all.available_permits(), MIB as usize, "the complete frame has released its reservation");
        }
    }

    #[test]
    fn large_requests_leave_room_for_ordinary_ones_and_the_largest_always_fits() {
        let roomy = pool(40 * MIB, 10 * MIB);
        let large: Vec<_> = std::iter::from_fn(|| roomy.try_reserve(10 * MIB)).collect();
        let ordinary: Vec<_> = std::iter::from_fn(|| roomy.try_reserve(MIB)).collect();
        assert_eq!(large.len(), 3, "large requests get three quarters of the pool");
        assert_eq!(ordinary.len(), 10, "ordinary requests get the rest");
        assert!(pool(10 * MIB, 10 * MIB).try_reserve(10 * MIB).is_some());
    }
}
