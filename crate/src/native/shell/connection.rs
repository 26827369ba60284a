//! One TCP connection: its writing half, and the gate that stops its reader.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use tokio::net::tcp::OwnedWriteHalf;
use tokio::sync::Notify;
use tokio::task::AbortHandle;

use super::admission::Slot;
use super::outbox::Outbox;
use crate::protocol::node::Instant;

/// Reading from a peer pauses while more than this is waiting to be sent to it.
pub(crate) const UNSENT_BYTES_MAX: u64 = 1024 * 1024;

/// How long a closed connection may take to send what is left.
pub(crate) const LINGER: std::time::Duration = std::time::Duration::from_secs(10);

pub(crate) struct Connection {
    pub writer: Rc<Writer>,
    pub gate: Rc<Gate>,
    pub reader: AbortHandle,
    pub activity: Rc<Activity>,
    /// The quota slot, which only an inbound connection has. Only inbound connections pause reading under backpressure:
    /// if both ends did, they could deadlock.
    pub(super) slot: Option<Slot>,
}

/// A connection's recent traffic, which decides which connections are closed when a limit is reached.
pub(crate) struct Activity {
    /// The latest read or write, or the opening.
    pub last: Cell<Instant>,
    /// Whether the peer has sent any bytes.
    pub has_sent: Cell<bool>,
    /// When the request that the connection has reserved memory for last made progress.
    pub request_progress: Cell<Option<Instant>>,
}

impl Activity {
    pub(crate) fn new(now: Instant) -> Activity {
        Activity { last: now.into(), has_sent: false.into(), request_progress: None.into() }
    }
}

/// What all [`Writer`]s of a shell hold, including those of closed connections that are still sending.
#[derive(Default)]
pub(crate) struct Usage {
    pub sockets: Cell<usize>,
    /// The bytes that wait in outboxes because their peers do not read them.
    pub unread_bytes: Cell<u64>,
}

impl Connection {
    /// Stops reading. What is buffered is still sent, and then FIN, when the last owner of the writer drops it.
    pub(crate) fn finish(self) {
        self.reader.abort();
        self.writer.closed.notify_one();
    }

    /// Stops reading, and discards what is buffered, because the peer is gone.
    pub(crate) fn abandon(self) {
        self.reader.abort();
        self.writer.outbox.borrow_mut().clear();
        self.writer.set_unread(0);
        self.writer.closed.notify_one();
    }

    /// Pauses reading from an inbound connection while more than [`UNSENT_BYTES_MAX`] wait to be sent, and resumes it
    /// otherwise.
    pub(crate) fn apply_backpressure(&self) {
        let unsent = self.writer.outbox.borrow().unsent();
        self.gate
            .set_paused_by_peer(self.slot.is_some() && unsent > UNSENT_BYTES_MAX);
    }
}

/// The write half of a socket and its outbox. While the socket is full, a write task shares it with the connection.
pub(crate) struct Writer {
    pub half: OwnedWriteHalf,
    pub outbox: RefCell<Outbox>,
    /// Whether a task is waiting for the socket to take more.
    pub waiting: Cell<bool>,
    /// The stream position that was reported to the node as written while the sends were still held.
    pub reported_written: Cell<u64>,
    /// Notified when the connection is closed.
    pub closed: Notify,
    /// This writer's part of [`Usage::unread_bytes`].
    unread: Cell<u64>,
    usage: Rc<Usage>,
}

impl Writer {
    pub(crate) fn new(half: OwnedWriteHalf, outbox: Outbox, usage: Rc<Usage>) -> Writer {
        usage.sockets.set(usage.sockets.get() + 1);
        Writer {
            half,
            outbox: outbox.into(),
            waiting: false.into(),
            reported_written: 0.into(),
            closed: Notify::new(),
            unread: 0.into(),
            usage,
        }
    }

    pub(crate) fn unread(&self) -> u64 {
        self.unread.get()
    }

    pub(crate) fn set_unread(&self, bytes: u64) {
        let previous = self.unread.replace(bytes);
        self.usage
            .unread_bytes
            .set(self.usage.unread_bytes.get() - previous + bytes);
    }
}

impl Drop for Writer {
    fn drop(&mut self) {
        self.set_unread(0);
        self.usage.sockets.set(self.usage.sockets.get() - 1);
    }
}

/// Pauses a reader, at the node's request or because of backpressure.
#[derive(Default)]
pub(crate) struct Gate {
    paused_by_node: Cell<bool>,
    paused_by_peer: Cell<bool>,
    opened: Notify,
}

impl Gate {
    pub(crate) fn set_paused_by_node(&self, paused: bool) {
        self.paused_by_node.set(paused);
        self.wake();
    }

    pub(crate) fn set_paused_by_peer(&self, paused: bool) {
        self.paused_by_peer.set(paused);
        self.wake();
    }

    pub(crate) fn is_paused_by_node(&self) -> bool {
        self.paused_by_node.get()
    }

    fn wake(&self) {
        if self.is_open() {
            self.opened.notify_one();
        }
    }

    fn is_open(&self) -> bool {
        !self.paused_by_node.get() && !self.paused_by_peer.get()
    }

    pub(crate) async fn wait_until_open(&self) {
        while !self.is_open() {
            self.opened.notified().await;
        }
    }
}
