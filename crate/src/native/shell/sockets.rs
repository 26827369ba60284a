//! A shell's sockets: listens, connects, reads and writes, and turns each result into an input for the node.
//!
//! Each connection has a task that reads, and whose [`Gate`] is closed while reads are paused. Writes need no task at
//! first: a send goes into the connection's [`Outbox`], and is written at once as far as the socket accepts it. A
//! second task exists only while a rest remains. Sends can also be *held*, to be written later (`held_sends`).
//!
//! Inputs are queued in `core.inputs`, and `drain` hands the queue to the node. `feed` does both for one input. An
//! inbound connection has a [`Slot`], which counts it against the connection limits.

use std::io;
use std::net::SocketAddr;
use std::pin::pin;
use std::rc::Rc;

use bytes::Bytes;
use tokio::io::AsyncReadExt;
use tokio::net::TcpStream;
use tokio::net::tcp::OwnedReadHalf;

use super::admission::Slot;
use super::connection::{Activity, Connection, Gate, LINGER, Writer};
use super::outbox::Outbox;
use super::request_pool::{Receiver, RequestPool};
use super::unread::bytes_in_memory;
use super::{Core, End, Report, Shell};
use crate::native::listener::BoundPort;
use crate::protocol::disk::Slice;
use crate::protocol::node::{Address, CloseReason, ConnId, ConnectToken, Input, ListenerId, Node, OpenedBy};

/// How long to wait when accepting fails, as it does while the process has no file descriptor left.
const ACCEPT_RETRY: std::time::Duration = std::time::Duration::from_millis(100);

/// Bounds of the read buffer size. It doubles while reads fill it, and halves while they use less than a quarter.
const READ_BYTES_MIN: usize = 4 * 1024;
const READ_BYTES_MAX: usize = 1024 * 1024;

impl<N: Node + 'static> Shell<N> {
    pub(super) fn listen(self: &Rc<Self>, core: &mut Core<N>, listener: ListenerId, address: Address) {
        // Two listeners may have the same port, one for IPv4 and one for IPv6 (KIP-797).
        let listeners_on_port = core
            .listener_ports
            .iter()
            .filter(|port| **port == address.port)
            .count();
        let is_shared = listeners_on_port > 1;
        let bound = BoundPort::bind(&address.host, address.port)
            .map(|bound| if is_shared { bound.in_one_family() } else { bound });
        let socket = match bound.and_then(BoundPort::listen) {
            Ok(socket) => socket,
            Err(error) => return core.finish(End::ListenFailed { address, error }),
        };

        let address = Address { host: address.host, port: socket.port };
        (core.report)(Report::Listening { listener, address: address.clone() });
        core.inputs.push_back(Input::Listening { listener, address });

        let shell = Rc::clone(self);
        tokio::task::spawn_local(async move {
            loop {
                match socket.accept().await {
                    Ok((stream, peer)) => {
                        if let Some(slot) = shell.admit(listener, peer).await {
                            shell.opened(stream, peer, OpenedBy::Listener(listener), Some(slot));
                        }
                    }
                    Err(_) => tokio::time::sleep(ACCEPT_RETRY).await,
                }
                // A connection that was closed to make room keeps its socket until its reader task has run.
                tokio::task::yield_now().await;
            }
        });
    }

    pub(super) fn connect(self: &Rc<Self>, token: ConnectToken, address: Address) {
        let shell = Rc::clone(self);
        tokio::task::spawn_local(async move {
            let connected = async {
                let stream = TcpStream::connect((address.host.as_str(), address.port)).await?;
                let peer = stream.peer_addr()?;
                io::Result::Ok((stream, peer))
            };
            match connected.await {
                Ok((stream, peer)) => {
                    // An outbound connection always has priority. If no room can be made even so, the socket uses one
                    // of the reserved descriptors.
                    shell.core.borrow_mut().make_room_for_socket(/* has_priority */ true);
                    shell.opened(stream, peer, OpenedBy::Connect(token), None);
                }
                Err(error) => {
                    let why = match error.kind() {
                        io::ErrorKind::ConnectionRefused => CloseReason::Refused,
                        io::ErrorKind::ConnectionReset => CloseReason::Reset,
                        _ => CloseReason::Unreachable,
                    };
                    shell.feed(Input::ConnectFailed { token, why });
                }
            }
        });
    }

    /// Registers a new connection, starts its reader, and tells the node. Only an inbound connection has a `slot`.
    fn opened(self: &Rc<Self>, stream: TcpStream, peer: SocketAddr, by: OpenedBy, slot: Option<Slot>) {
        // This fails only on a broken socket, which the first read reports.
        let _ = stream.set_nodelay(true);
        let (read_half, write_half) = stream.into_split();

        let mut core = self.core.borrow_mut();
        let conn = core.new_connection();
        let gate = Rc::new(Gate::default());
        let activity = Rc::new(Activity::new(core.now));
        // Only inbound connections carry requests.
        let pool = if slot.is_some() { core.request_pool.clone() } else { None };

        let reader = Rc::clone(self).read(conn, read_half, Rc::clone(&gate), Rc::clone(&activity), pool);
        let reader = tokio::task::spawn_local(reader).abort_handle();
        let writer = Rc::new(Writer::new(write_half, Outbox::new(core.uses_sendfile), Rc::clone(&core.usage)));
        core.connections
            .insert(conn, Connection { writer, gate, reader, activity, slot });

        let peer = Address { host: peer.ip().to_canonical().to_string(), port: peer.port() };
        core.inputs.push_back(Input::Opened { conn, by, peer });
        self.drain(&mut core);
    }

    /// The task of one connection: reads, and feeds what it read. Aborted when the connection is closed.
    async fn read(
        self: Rc<Self>,
        conn: ConnId,
        mut half: OwnedReadHalf,
        gate: Rc<Gate>,
        activity: Rc<Activity>,
        pool: Option<Rc<RequestPool>>,
    ) {
        let mut read_size = READ_BYTES_MIN;
        let mut receiver = pool.as_deref().map(|pool| Receiver::new(pool, &activity));
        let why = loop {
            gate.wait_until_open().await;
            if let Some(receiver) = &mut receiver
                && !self.reserve(receiver).await
            {
                break CloseReason::Reset;
            }

            let read = self.read_once(&mut half, read_size).await;
            // Reads may have been paused in the meantime. Keep the bytes until they resume.
            gate.wait_until_open().await;
            match read {
                Ok(bytes) if !bytes.is_empty() => {
                    read_size = next_read_size(read_size, bytes.len());
                    // Use the time of the previous event, to save reading the clock. It is at most `CHECK_LIMITS_EVERY`
                    // old.
                    let now = self.core.borrow().now;
                    activity.last.set(now);
                    activity.has_sent.set(true);
                    if let Some(receiver) = &mut receiver {
                        receiver.advance(&bytes, now);
                    }
                    self.feed(Input::Bytes { conn, bytes });
                }
                Ok(_) => break CloseReason::Finished,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(_) => break CloseReason::Reset,
            }
        };

        let mut core = self.core.borrow_mut();
        core.disconnect(conn, why);
        self.drain(&mut core);
    }

    /// Reads once into the buffer that all connections share; it is borrowed only while the socket is ready.
    async fn read_once(&self, half: &mut OwnedReadHalf, read_size: usize) -> io::Result<Bytes> {
        std::future::poll_fn(|context| {
            let buffer = &mut self.core.borrow_mut().read_buffer;
            buffer.reserve(read_size);
            pin!(half.read_buf(buffer))
                .poll(context)
                .map_ok(|_| buffer.split().freeze())
        })
        .await
    }

    pub(super) fn send(self: &Rc<Self>, core: &mut Core<N>, conn: ConnId, chunks: Vec<Slice>) {
        let Some(connection) = core.connections.get(&conn) else {
            return;
        };
        let writer = Rc::clone(&connection.writer);
        // Only what is sent on an inbound connection is a response, and counts against the limit on unread bytes.
        let response_bytes = if connection.slot.is_some() { bytes_in_memory(&chunks) } else { 0 };
        writer.outbox.borrow_mut().push(chunks);

        if writer.waiting.get() {
            // The socket is full, and the task of `write_rest` will write these chunks too.
            connection.apply_backpressure();
        } else if core.must_hold_sends() {
            core.hold(conn, &writer);
        } else {
            self.write(core, conn, &writer);
        }
        core.count_unread(conn, &writer, response_bytes);
    }

    /// Writes as much as the socket accepts, and spawns a task for the rest.
    pub(super) fn write(self: &Rc<Self>, core: &mut Core<N>, conn: ConnId, writer: &Rc<Writer>) {
        if let Err(why) = writer.flush(core) {
            return core.disconnect(conn, why);
        }

        core.written(conn, writer);
        if !writer.outbox.borrow().is_empty() {
            writer.waiting.set(true);
            tokio::task::spawn_local(Rc::clone(self).write_rest(conn, Rc::clone(writer)));
        }
    }

    /// Writes the outbox as the socket takes more. Once the connection is closed, each wait is limited to [`LINGER`].
    async fn write_rest(self: Rc<Self>, conn: ConnId, writer: Rc<Writer>) {
        let mut is_closed = false;
        while !writer.outbox.borrow().is_empty() {
            if is_closed {
                let wait = tokio::time::timeout(LINGER, writer.half.writable()).await;
                let is_writable = matches!(wait, Ok(Ok(())));
                if !is_writable {
                    break;
                }
            } else {
                tokio::select! {
                    // An error is ignored here, because the write below reports it.
                    _ = writer.half.writable() => {}
                    // Wait again, now with the time limit.
                    () = writer.closed.notified() => {
                        is_closed = true;
                        continue;
                    }
                }
            }

            let mut core = self.core.borrow_mut();
            match writer.flush(&mut core) {
                Ok(()) => core.written(conn, &writer),
                Err(why) => {
                    writer.outbox.borrow_mut().clear();
                    core.disconnect(conn, why);
                }
            }
            self.drain(&mut core);
        }
        writer.waiting.set(false);
    }
}

impl<N> Core<N> {
    /// Updates a connection's backpressure, activity and unread bytes after a write, and reports the progress to the
    /// node. Does nothing if the connection is closed.
    fn written(&mut self, conn: ConnId, writer: &Writer) {
        let Some(connection) = self.connections.get(&conn) else { return };
        connection.apply_backpressure();
        connection.activity.last.set(self.now);
        if writer.outbox.borrow().is_empty() {
            writer.set_unread(0);
        }

        // Held sends are reported as written in advance, so those bytes are not reported again.
        let up_to = writer.outbox.borrow().sent();
        if up_to > writer.reported_written.get() {
            self.inputs.push_back(Input::Written { conn, up_to });
        }
    }
}

impl Writer {
    fn flush<N>(&self, core: &mut Core<N>) -> Result<(), CloseReason> {
        let written = self.outbox.borrow_mut().write_to(&mut core.scratch, &mut &self.half);
        written.map_err(|_| CloseReason::Reset)
    }
}

/// The size of the next read, after one of `read_size` has returned `read` bytes.
fn next_read_size(read_size: usize, read: usize) -> usize {
    if read >= read_size {
        (read_size * 2).min(READ_BYTES_MAX)
    } else if read < read_size / 4 {
        (read_size / 2).max(READ_BYTES_MIN)
    } else {
        read_size
    }
}
