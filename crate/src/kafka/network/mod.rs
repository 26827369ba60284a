//! Connections of a server process, shared by its broker and controller roles (`kafka.network`).

pub(crate) mod connections;
pub(crate) mod controller_channel;
pub(crate) mod error_injection;
pub(crate) mod peers;
pub(crate) mod socket_limits;

use crate::protocol::disk::Disk;
use crate::protocol::node::{EventId, Instant, Outbox};

/// The disk and the effect queue, borrowed while one event is handled.
pub(crate) struct Context<'a> {
    pub disk: &'a mut dyn Disk,
    pub out: Outbox<'a>,
}

impl Context<'_> {
    pub(crate) fn now(&self) -> Instant {
        self.out.at().now.mono
    }

    pub(crate) fn wall_ms(&self) -> i64 {
        self.out.at().now.wall_ms
    }

    pub(crate) fn event(&self) -> EventId {
        self.out.at().event
    }

    /// A context whose effects also have the `earlier` events as causes.
    pub(crate) fn because(&mut self, earlier: impl IntoIterator<Item = EventId>) -> Context<'_> {
        Context { disk: &mut *self.disk, out: self.out.because(earlier) }
    }
}
