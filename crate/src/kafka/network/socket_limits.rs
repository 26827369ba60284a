//! Thresholds and warnings for the limits on client connections: their number, and the memory that their requests and
//! responses use. The native broker and the embedded cluster both enforce them. docs/reference/limits.md has the rules.
//!
//! A connection of the native broker has one unread response at a time, and one of the embedded cluster can have four.
//! Records that are sent from a file are not counted.

use crate::protocol::node::Duration;

/// Frames up to this size do not count towards the memory limits. Heartbeats, commits and fetch requests are this
/// small.
pub(crate) const SMALL_BYTES_MAX: u32 = 64 << 10;

/// The largest size of an ordinary request. Every Produce with default settings fits in it.
pub(crate) const ORDINARY_BYTES_MAX: u32 = 2 << 20;

/// A connection counts as idle after this long without use. One that has never sent a byte counts as idle at once.
pub(crate) const IDLE_AFTER: Duration = Duration::from_ms(5_000);

/// A client has stalled if a request that it has begun to send makes no progress for this long.
pub(crate) const REQUEST_STALLED_AFTER: Duration = Duration::from_ms(3_000);
/// A client has stalled if it reads nothing of a pending response for this long.
pub(crate) const RESPONSE_STALLED_AFTER: Duration = Duration::from_ms(1_000);

/// A limit that has been reached.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum SocketLimit {
    Sockets,
    Requests,
    Responses,
}

impl SocketLimit {
    pub(crate) fn warning(self) -> &'static str {
        match self {
            SocketLimit::Sockets => {
                "Too many connections for the limit on open files: closing idle ones, or rejecting new ones if none is \
                 idle. Raise the hard limit with ulimit -n before starting the broker"
            }
            SocketLimit::Requests => {
                "Partly received requests have reached queued.max.request.bytes: large requests wait, and connections \
                 that stall in one are closed. Raise the key to receive more at once"
            }
            SocketLimit::Responses => {
                "Closed a connection: unread responses exceed steplog.queued.max.response.bytes. Raise the key, or \
                 lower the consumers' fetch.max.bytes"
            }
        }
    }
}
