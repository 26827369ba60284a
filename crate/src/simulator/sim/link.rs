//! A simulated TCP connection: two ends, and one pipe per direction with a send buffer, a wire and a receive window.
//!
//! A write is never split: it is buffered, transmitted and delivered as a unit. Each pipe preserves order. A write
//! moves through the queues of its [`Pipe`] like this:
//!
//! ```text
//! write --> waiting --buffer_next--> unsent --transmit--> in_flight --arrive--> unread
//!                                    |------- send buffer --------|
//!                                                         |---- receive window ----|
//! ```
//!
//! A *stream offset* counts the bytes that have been written to a pipe.
//!
//! A `side` is the index of an end, [`CONNECTING`] or [`ACCEPTING`], and also of the pipe that this end writes to.

use std::collections::VecDeque;

use bytes::Bytes;

use super::ProcessId;
use super::frame_fault::{Cut, DuplicateResponse, FrameAction, Hold};
use super::trace::{Cause, FrameLossReason};
use crate::protocol::node::{Address, CloseReason, ConnId, ConnectToken, Duration, EventId, Instant, Rng};
use crate::protocol::wire::ApiKey;

/// The side of the end that opens a connection.
pub(super) const CONNECTING: usize = 0;
/// The side of the end that accepts a connection.
pub(super) const ACCEPTING: usize = 1;

/// The side of the peer.
pub(super) const fn opposite(side: usize) -> usize {
    1 - side
}

/// The properties of one direction of a link between two processes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LinkSpec {
    /// One-way latency.
    pub delay: Duration,
    /// The maximum random latency added to each write.
    pub jitter: Duration,
    /// 0 means unlimited.
    pub bytes_per_second: u64,
    /// The size of the send buffer, which holds data until it reaches the receiver's kernel.
    pub send_buffer_bytes: u64,
    /// The maximum number of bytes in flight or unread in the receiver's kernel.
    pub receive_window_bytes: u64,
}

impl Default for LinkSpec {
    /// A link within a rack: 0.2 ms and 1 Gbit/s, with the default buffer sizes of Kafka's clients
    /// (`send.buffer.bytes`, `receive.buffer.bytes`).
    fn default() -> LinkSpec {
        LinkSpec {
            delay: Duration::from_us(200),
            jitter: Duration::from_us(50),
            bytes_per_second: 125_000_000,
            send_buffer_bytes: 131_072,
            receive_window_bytes: 65_536,
        }
    }
}

/// One [`crate::protocol::node::EffectKind::Send`], or the FIN after the last.
#[derive(Debug, Clone)]
pub(super) struct Write {
    pub cause: Cause,
    pub bytes: Bytes,
    pub fin: bool,
    /// The stream offset at the end of this write.
    pub up_to: u64,
    /// The fault to apply on arrival, and the event that injected it.
    pub marked: Option<(FrameAction, EventId)>,
    /// The event of the fault that has delayed this write.
    pub held_by: Option<EventId>,
}

impl Write {
    pub(crate) fn data(cause: Cause, bytes: Bytes, up_to: u64) -> Write {
        Write { cause, bytes, fin: false, up_to, marked: None, held_by: None }
    }

    pub(crate) fn fin(cause: Cause, up_to: u64) -> Write {
        Write { fin: true, ..Write::data(cause, Bytes::new(), up_to) }
    }

    pub(crate) fn len(&self) -> u64 {
        self.bytes.len() as u64
    }
}

/// A write that the send buffer accepted, reported to the sender as [`crate::protocol::node::Input::Written`].
#[derive(Debug, Clone, Copy)]
pub(super) struct AcceptedWrite {
    pub cause: Cause,
    pub up_to: u64,
}

/// One direction of a connection. A write passes through its four queues in order.
#[derive(Debug, Clone, Default)]
pub(super) struct Pipe {
    pub spec: LinkSpec,
    /// The writes that wait for space in the send buffer.
    pub waiting: VecDeque<Write>,
    /// The writes in the send buffer, which wait for space in the receive window.
    pub unsent: VecDeque<Write>,
    /// The writes on the wire, which still occupy the send buffer.
    pub in_flight: VecDeque<Write>,
    /// The writes in the receiver's kernel.
    pub unread: VecDeque<Write>,
    /// The fault that delays the oldest write in flight, and so all writes behind it.
    pub hold: Option<Hold>,
    /// The fault that drops all writes after a certain stream offset.
    pub cut: Option<Cut>,
    /// The responses to drop, because a fault has duplicated their requests.
    pub duplicate_responses: Vec<DuplicateResponse>,
    /// Whether the first write is an ApiVersions response, which [`timed_api_versions_len`] gives a fixed duration.
    starts_with_api_versions: bool,
    /// The total number of bytes that the sender has written.
    written: u64,
    /// The bytes that occupy the send buffer.
    send_buffered: u64,
    /// The bytes that occupy the receive window.
    window_used: u64,
    /// When the wire has finished transmitting the earlier writes.
    wire_free_at: Instant,
    /// The latest arrival time that has been scheduled. No later segment may arrive before it.
    pub last_arrival: Instant,
}

impl Pipe {
    pub(crate) fn write(&mut self, cause: Cause, bytes: Bytes) {
        self.written += bytes.len() as u64;
        self.waiting.push_back(Write::data(cause, bytes, self.written));
    }

    pub(crate) fn write_fin(&mut self, cause: Cause) {
        self.waiting.push_back(Write::fin(cause, self.written));
    }

    /// Moves one write into the send buffer if it fits. An empty buffer accepts a write of any size.
    pub(crate) fn buffer_next(&mut self) -> Option<AcceptedWrite> {
        let len = self.waiting.front()?.len();
        if self.send_buffered > 0 && self.send_buffered + len > self.spec.send_buffer_bytes {
            return None;
        }

        let write = self.waiting.pop_front()?;
        self.send_buffered += len;
        let accepted = AcceptedWrite { cause: write.cause, up_to: write.up_to };
        self.unsent.push_back(write);
        Some(accepted)
    }

    /// Transmits one write if the receive window allows it, and returns its arrival time. An empty window allows a
    /// write of any size.
    pub(crate) fn transmit(&mut self, now: Instant, rng: &mut Rng) -> Option<Instant> {
        let len = self.unsent.front()?.len();
        if self.window_used > 0 && self.window_used + len > self.spec.receive_window_bytes {
            return None;
        }

        let write = self.unsent.pop_front()?;
        self.window_used += len;
        let is_first_write = write.up_to == len;
        let is_api_versions = self.starts_with_api_versions && is_first_write;
        let timed_len = if is_api_versions { timed_api_versions_len(&write.bytes) } else { len };
        self.in_flight.push_back(write);

        let transmission_time = match self.spec.bytes_per_second {
            0 => Duration::ZERO,
            rate => Duration::from_us(timed_len.saturating_mul(1_000_000).div_ceil(rate)),
        };
        self.wire_free_at = self.wire_free_at.max(now) + transmission_time;
        Some(self.arrival_after(self.wire_free_at, rng))
    }

    /// The arrival time of a segment sent at `departs`. Jitter never moves it before an earlier segment.
    pub(crate) fn arrival_after(&mut self, departs: Instant, rng: &mut Rng) -> Instant {
        let jitter = match self.spec.jitter.0 {
            0 => 0,
            most => rng.below(most + 1),
        };
        self.last_arrival = self
            .last_arrival
            .max(departs + self.spec.delay + Duration::from_us(jitter));
        self.last_arrival
    }

    /// Removes the oldest write in flight. It frees its send buffer space, but occupies the window until it is read.
    pub(crate) fn arrive(&mut self) -> Option<Write> {
        let write = self.in_flight.pop_front()?;
        self.send_buffered -= write.len();
        Some(write)
    }

    /// Inserts a write that the sender did not make, as the next one to arrive.
    pub(crate) fn insert_next(&mut self, write: Write) {
        self.send_buffered += write.len();
        self.window_used += write.len();
        self.in_flight.push_front(write);
    }

    /// The writes that have not reached the receiver, oldest first.
    pub(crate) fn in_transit(&self) -> impl Iterator<Item = &Write> {
        self.in_flight.iter().chain(&self.unsent).chain(&self.waiting)
    }

    pub(crate) fn in_transit_mut(&mut self) -> impl Iterator<Item = &mut Write> {
        self.in_flight
            .iter_mut()
            .chain(&mut self.unsent)
            .chain(&mut self.waiting)
    }

    /// The number of bytes transmitted so far.
    pub(crate) fn on_wire(&self) -> u64 {
        let untransmitted = self.unsent.iter().chain(&self.waiting).map(Write::len).sum::<u64>();
        self.written - untransmitted
    }

    /// Frees window space after the receiving process has read `len` bytes, or its kernel has discarded them.
    pub(crate) fn free_window(&mut self, len: u64) {
        self.window_used -= len;
    }

    /// Whether any write is waiting for buffer or window space.
    pub(crate) fn blocked(&self) -> bool {
        !self.waiting.is_empty() || !self.unsent.is_empty()
    }
}

#[derive(Debug, Clone)]
pub(super) struct End {
    pub process: ProcessId,
    /// The run of the process that the end belongs to. Each start of a process begins a new run.
    pub run: u32,
    /// Whether the process may use this end.
    pub open: bool,
    /// The loss reason for data that arrives after this end has closed.
    pub loss_reason: FrameLossReason,
    pub reads_paused: bool,
    /// Whether an [`super::queue::Item::Read`] is queued for this end.
    pub reading: bool,
    /// The end was closed without FIN or RST, because its host lost power.
    pub has_lost_power: bool,
    /// When data first arrived after the power cut. The peer's retransmission backoff starts at this time.
    pub first_missed_at: Option<Instant>,
}

impl End {
    pub(crate) fn new(process: ProcessId, run: u32) -> End {
        End {
            process,
            run,
            open: false,
            loss_reason: FrameLossReason::Closed(CloseReason::Finished),
            reads_paused: false,
            reading: false,
            has_lost_power: false,
            first_missed_at: None,
        }
    }
}

/// Both arrays are indexed by side: `pipes[side]` carries what `ends[side]` writes.
#[derive(Debug, Clone)]
pub(super) struct Connection {
    pub ends: [End; 2],
    pub pipes: [Pipe; 2],
    /// The token and the address with which the connecting process has asked for the connection.
    pub token: ConnectToken,
    pub address: Address,
    /// Whether the connecting end has received the SYN-ACK.
    pub established: bool,
}

impl Connection {
    pub(crate) fn new(from: End, to: End, spec: LinkSpec, token: ConnectToken, address: Address) -> Connection {
        let pipes = std::array::from_fn(|_| Pipe { spec, ..Pipe::default() });
        Connection { ends: [from, to], pipes, token, address, established: false }
    }

    pub(crate) fn write(&mut self, side: usize, cause: Cause, bytes: Bytes) {
        let is_first_request = side == CONNECTING && self.pipes[CONNECTING].written == 0;
        if is_first_request {
            // In a request, the API key follows the size.
            self.pipes[ACCEPTING].starts_with_api_versions =
                bytes.get(4..6) == Some(&ApiKey::API_VERSIONS.0.to_be_bytes());
        }
        self.pipes[side].write(cause, bytes);
    }

    /// Whether both ends are closed and no data is in transit.
    pub(crate) fn is_finished(&self) -> bool {
        self.ends.iter().all(|end| !end.open)
            && self
                .pipes
                .iter()
                .all(|pipe| pipe.in_flight.is_empty() && !pipe.blocked())
    }
}

/// The number of bytes of an ApiVersions response (v3 or later) that count against the bandwidth.
///
/// It is the size that the response had in release 0.1.0. Otherwise a change in the supported APIs would shift every
/// connection by a microsecond and reorder events. That would break that release's share links, since they identify
/// events by ordinal.
fn timed_api_versions_len(response: &[u8]) -> u64 {
    /// The number of APIs that release 0.1.0 listed.
    const TIMED_APIS: u8 = 42;
    const BYTES_PER_API: u64 = 7;
    /// Release 0.1.0 always listed the features `share.version` and `streams.version`. These are the bytes that are
    /// missing now, indexed by how often the response names `share.version`: not at all, once (as supported, while the
    /// node is starting), or twice (as supported and as finalized).
    const MISSING_FEATURE_BYTES: [u64; 3] = [82, 62, 43];
    const SHARE_VERSION: &[u8] = b"share.version";
    /// The length of the API array follows the size (4 bytes), correlation id (4) and error code (2).
    const API_COUNT_AT: usize = 10;

    let share_version_count = response
        .windows(SHARE_VERSION.len())
        .filter(|name| *name == SHARE_VERSION)
        .take(2)
        .count();
    let missing_bytes = MISSING_FEATURE_BYTES[share_version_count];

    // A compact array stores its count plus one.
    let added_apis = response
        .get(API_COUNT_AT)
        .map_or(0, |length| length.saturating_sub(TIMED_APIS + 1));
    let added_bytes = u64::from(added_apis) * BYTES_PER_API;

    (response.len() as u64 + missing_bytes).saturating_sub(added_bytes)
}

/// Each end of connection `n` has its own [`ConnId`]: 2n for the connecting end, 2n + 1 for the accepting end.
pub(super) fn conn_of(connection: u64, side: usize) -> ConnId {
    ConnId(connection * 2 + side as u64)
}

/// The other end of a connection.
pub(crate) fn peer_of(conn: ConnId) -> ConnId {
    ConnId(conn.0 ^ 1)
}

/// The number of a [`ConnId`]'s connection, and its side.
pub(super) fn split(conn: ConnId) -> (u64, usize) {
    (conn.0 / 2, (conn.0 % 2) as usize)
}
