//! Drives one [`Node`] on sockets and the machine's clock, on one thread.
//!
//! The shell owns the node, its connections and its timer. It receives socket events, timeouts, finished fsyncs and its
//! owner's [`Order`]s. It carries out the node's effects, and sends [`Report`]s to the owner.
//!
//! Every event becomes an [`Input`]. The task that observes it feeds it to the node and applies the effects before it
//! yields. So a request is read, handled and responded to in one task, and the node is never re-entered. Only fsync
//! runs elsewhere, on tokio's blocking threads.
//!
//! Sockets have tasks of their own (`sockets`). The main loop, `Shell::run`, waits for everything else: orders, the
//! node's timeout, and *slices*, which are the parts of a long task that the node runs between other inputs.
//!
//! A server's disk may keep appends in a *write buffer*. Sends are then *held* until the buffer is written
//! (`held_sends`), so that no peer hears of a record that is not yet in a file.

mod admission;
mod clock;
mod connection;
mod handle;
mod held_sends;
mod limits;
mod outbox;
mod request_pool;
mod send_file;
mod sockets;
#[cfg(test)]
mod tests;
mod unread;

use std::cell::RefCell;
use std::collections::{BTreeMap, HashMap, VecDeque};
use std::io;
use std::rc::Rc;
use std::sync::Arc;

use bytes::BytesMut;
use tokio::sync::{Notify, mpsc};

pub(crate) use self::clock::Clock;
pub(crate) use self::handle::{Handle, spawn};

use self::admission::Admission;
use self::connection::{Connection, Usage, Writer};
pub(super) use self::handle::spawn_with_limits;
pub(super) use self::limits::{ConnectionLimits, Limits, ListenerLimits, Refresh, RequestLimits};
use self::outbox::SendScratch;
use self::request_pool::RequestPool;
use super::file_disk::WriteBuffer;
use super::logging::Throttle;
use crate::protocol::disk::{DiskError, FileId};
use crate::protocol::node::{
    Address, At, CallId, CloseReason, Command, ConnId, Effect, EffectKind, EventId, ExitReason, Input, Instant,
    ListenerId, Node, Note, Reply, SliceToken,
};

/// Performs one fsync, on a blocking thread.
pub(crate) type FlushJob = Box<dyn FnOnce() -> Result<(), DiskError> + Send>;

/// Creates the job for an [`EffectKind::Flush`] of one of the node's files. Called on the node's thread.
pub(crate) type Flusher<N> = Box<dyn Fn(&N, FileId) -> FlushJob>;

/// The flusher of a node that has no files.
pub(super) fn no_flusher<N: 'static>() -> Flusher<N> {
    Box::new(|_, _| Box::new(|| Ok(())))
}

/// Maps an address to the proxy to connect to instead. Other addresses are connected to directly.
pub(crate) type Routes = BTreeMap<Address, Address>;

/// The node and the dependencies of a shell.
pub(crate) struct Parts<N> {
    pub node: N,
    pub flusher: Flusher<N>,
    pub clock: Clock,
    pub routes: Routes,
    /// Receives the shell's reports. Called on the node's thread, so it must not block.
    pub report: Box<dyn FnMut(Report)>,
}

/// A message from the owner to a running shell.
#[derive(Debug)]
pub(crate) enum Order {
    Command(CallId, Command),
    /// Drop the node and its sockets at once.
    Stop,
}

/// A message from a running shell to its owner.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Report {
    Listening { listener: ListenerId, address: Address },
    Reply(CallId, Reply),
    Note { at: At, note: Note },
}

/// Why a shell ended.
#[derive(Debug)]
pub(crate) enum End {
    /// The node exited.
    Exited(ExitReason),
    /// A listener could not be bound.
    ListenFailed { address: Address, error: io::Error },
    /// The owner stopped the shell, or dropped its sender.
    Stopped,
}

/// One node with its sockets. Tasks share it by `Rc`; all run on one thread.
struct Shell<N> {
    core: RefCell<Core<N>>,
    /// Notified when the node has an earlier timeout than the timer, has slices to run, or has exited.
    changed: Notify,
}

/// The mutable state of a shell.
struct Core<N> {
    node: N,
    flusher: Flusher<N>,
    clock: Clock,
    routes: Routes,
    report: Box<dyn FnMut(Report)>,
    /// Inputs that the node has not handled yet, in order.
    inputs: VecDeque<Input>,
    /// The buffer for the node's effects, which is reused from call to call.
    effects: Vec<Effect>,
    /// The slices that the node has asked for. A slice is one part of a long task, which runs between other inputs.
    slices: VecDeque<SliceToken>,
    connections: HashMap<ConnId, Connection>,
    next_connection: u64,
    next_event: u64,
    /// When the timer will fire, if it is set.
    armed: Option<Instant>,
    /// The buffer that all connections read into, so that idle ones cost no buffer.
    read_buffer: BytesMut,
    scratch: SendScratch,
    uses_sendfile: bool,
    /// The configured port of every listener.
    listener_ports: Vec<u16>,
    /// Why the shell ends, once that is decided. The node gets no inputs after that.
    end: Option<End>,
    /// The time of the latest event or check of the limits.
    now: Instant,
    usage: Rc<Usage>,
    /// Decides whether a new connection is accepted.
    admission: Admission,
    /// Applies the node's dynamic configuration to the limits. Only a shell with limits has it.
    refresh: Option<Refresh<N>>,
    /// Limits the memory of incoming requests: `queued.max.request.bytes`.
    request_pool: Option<Rc<RequestPool>>,
    /// The limit on responses that peers have not read yet: `steplog.queued.max.response.bytes`.
    unread_bytes_max: u64,
    /// Throttles the warning about that limit.
    too_much_unread: Throttle,
    write_buffer: Option<Arc<WriteBuffer>>,
    /// The connections with sends that wait for `write_buffer`.
    held: Vec<(ConnId, Rc<Writer>)>,
}

/// Runs a shell on the calling thread until it ends.
pub(crate) async fn drive<N: Node + 'static>(parts: Parts<N>, orders: mpsc::UnboundedReceiver<Order>) -> End {
    let limits = None;
    let write_buffer = None;
    drive_with_limits(limits, write_buffer, parts, orders).await
}

/// Runs a shell like [`drive`], for a server that has limits. Nothing is sent while its disk's `write_buffer` holds
/// appends.
pub(super) async fn drive_with_limits<N: Node + 'static>(
    limits: Option<Limits<N>>,
    write_buffer: Option<Arc<WriteBuffer>>,
    parts: Parts<N>,
    orders: mpsc::UnboundedReceiver<Order>,
) -> End {
    let Parts { node, flusher, clock, routes, report } = parts;
    let admission = match &limits {
        Some(limits) => Admission::new(limits.connections.clone(), limits.sockets_max),
        None => Admission::new(ConnectionLimits::default(), usize::MAX),
    };
    let request_limits = limits.as_ref().and_then(|limits| limits.requests);

    let shell = Rc::new(Shell {
        core: RefCell::new(Core {
            node,
            flusher,
            clock,
            routes,
            report,
            inputs: VecDeque::new(),
            effects: Vec::new(),
            slices: VecDeque::new(),
            connections: HashMap::new(),
            next_connection: 0,
            next_event: 0,
            armed: None,
            read_buffer: BytesMut::new(),
            scratch: SendScratch::default(),
            uses_sendfile: limits.as_ref().is_none_or(|limits| limits.uses_sendfile),
            listener_ports: limits
                .as_ref()
                .map(|limits| limits.listener_ports.clone())
                .unwrap_or_default(),
            end: None,
            now: clock.now().mono,
            usage: Rc::default(),
            admission,
            request_pool: request_limits.map(|limits| Rc::new(RequestPool::new(limits))),
            unread_bytes_max: limits.as_ref().map_or(u64::MAX, |limits| limits.unread_bytes_max),
            too_much_unread: Throttle::once_a_minute(),
            write_buffer,
            held: Vec::new(),
            refresh: limits.map(|limits| limits.refresh),
        }),
        changed: Notify::new(),
    });

    tokio::task::LocalSet::new().run_until(shell.run(orders)).await
}

/// How many orders are handled before sockets are polled again.
const ORDERS_PER_TURN: usize = 64;

/// How often a server's shell applies changed limits and looks for stalled requests.
const CHECK_LIMITS_EVERY: std::time::Duration = std::time::Duration::from_millis(500);

impl<N: Node + 'static> Shell<N> {
    async fn run(self: Rc<Self>, mut orders: mpsc::UnboundedReceiver<Order>) -> End {
        self.feed(Input::Started);
        let has_limits = self.core.borrow().refresh.is_some();
        if has_limits {
            tokio::task::spawn_local(Rc::clone(&self).check_limits());
        }

        let mut batch = Vec::with_capacity(ORDERS_PER_TURN);
        loop {
            if let Some(end) = self.core.borrow_mut().end.take() {
                return end;
            }

            let timer = self.arm_timer();
            let has_slices = !self.core.borrow().slices.is_empty();
            tokio::select! {
                count = orders.recv_many(&mut batch, ORDERS_PER_TURN) => {
                    // No orders means that the owner has dropped its sender.
                    if count == 0 {
                        return End::Stopped;
                    }
                    for order in batch.drain(..) {
                        match order {
                            Order::Command(call, command) => self.feed(Input::Command(call, command)),
                            Order::Stop => return End::Stopped,
                        }
                    }
                }
                () = self.changed.notified() => {}
                () = timer => self.tick(),
                // Yielding lets every task with a ready socket feed its input first.
                () = tokio::task::yield_now(), if has_slices => {
                    self.run_next_slice();
                    // Lets the runtime find the sockets that became ready during the slice.
                    tokio::task::yield_now().await;
                }
            }
        }
    }

    async fn check_limits(self: Rc<Self>) {
        loop {
            tokio::time::sleep(CHECK_LIMITS_EVERY).await;
            let mut core = self.core.borrow_mut();
            core.apply_changed_quotas();
            core.close_stalled_requests();
            self.drain(&mut core);
        }
    }

    /// Returns a timer for the node's next timeout. If the node has none, the timer never fires.
    fn arm_timer(&self) -> impl Future<Output = ()> + use<N> {
        let mut core = self.core.borrow_mut();
        core.armed = core.node.next_timeout();
        let deadline = core.armed.map(|instant| core.clock.deadline(instant));
        async move {
            match deadline {
                Some(deadline) => tokio::time::sleep_until(deadline).await,
                None => std::future::pending().await,
            }
        }
    }

    /// Feeds a tick if the node's timeout is due. The timer may have fired early, or the timeout may have moved.
    fn tick(self: &Rc<Self>) {
        let due = {
            let core = self.core.borrow();
            core.node
                .next_timeout()
                .is_some_and(|timeout| timeout <= core.clock.now().mono)
        };
        if due {
            self.feed(Input::Tick);
        }
    }

    fn run_next_slice(self: &Rc<Self>) {
        let token = self.core.borrow_mut().slices.pop_front();
        if let Some(token) = token {
            self.feed(Input::Slice(token));
        }
    }

    /// Feeds one input and those that it causes immediately, and applies their effects.
    fn feed(self: &Rc<Self>, input: Input) {
        let mut core = self.core.borrow_mut();
        core.inputs.push_back(input);
        self.drain(&mut core);
    }

    /// Feeds the queued inputs to the node, and applies their effects.
    fn drain(self: &Rc<Self>, core: &mut Core<N>) {
        let mut effects = std::mem::take(&mut core.effects);
        while core.end.is_none()
            && let Some(input) = core.inputs.pop_front()
        {
            let at = core.next_at();
            core.node.handle(at, input, &mut effects);

            // Drop the effects after an exit: a node that failed to listen must not be reported as serving.
            for effect in effects.drain(..) {
                if core.end.is_none() {
                    self.apply_effect(core, at, effect.kind);
                }
            }

            // Held sends wait for the last input, so that the appends of all inputs are written together.
            if core.inputs.is_empty() || core.end.is_some() {
                self.release_held_sends(core);
            }
        }
        core.effects = effects;

        // Wake the main loop if it has work. A later timeout needs no wake-up: a timer that fires too early is set again.
        let next_timeout = core.node.next_timeout();
        let has_earlier_timeout = next_timeout.is_some_and(|timeout| core.armed.is_none_or(|armed| timeout < armed));
        if core.end.is_some() || has_earlier_timeout || !core.slices.is_empty() {
            self.changed.notify_one();
        }
    }

    fn apply_effect(self: &Rc<Self>, core: &mut Core<N>, at: At, effect: EffectKind) {
        match effect {
            EffectKind::Listen { listener, address } => self.listen(core, listener, address),
            EffectKind::Connect { token, address } => {
                let proxy = core.routes.get(&address).cloned();
                self.connect(token, proxy.unwrap_or(address));
            }
            EffectKind::Send { conn, chunks } => self.send(core, conn, chunks),
            EffectKind::PauseReads(conn) => core.pause_reads(conn, /* paused */ true),
            EffectKind::ResumeReads(conn) => core.pause_reads(conn, /* paused */ false),
            EffectKind::Close(conn) => core.close(conn),
            EffectKind::Flush { file, token } => {
                let job = (core.flusher)(&core.node, file);
                let shell = Rc::clone(self);
                tokio::task::spawn_local(async move {
                    let result = tokio::task::spawn_blocking(job).await.unwrap_or_else(|panic| {
                        Err(DiskError::Io { path: "fsync".to_owned(), message: panic.to_string() })
                    });
                    shell.feed(Input::Flushed { token, result });
                });
            }
            EffectKind::Slice(token) => core.slices.push_back(token),
            EffectKind::Reply(call, reply) => (core.report)(Report::Reply(call, reply)),
            EffectKind::Exit { why, .. } => core.finish(End::Exited(why)),
            EffectKind::Note(note) => (core.report)(Report::Note { at, note }),
        }
    }
}

impl<N> Core<N> {
    /// The id and the time of a new event.
    fn next_at(&mut self) -> At {
        let event = EventId { branch: 0, ordinal: self.next_event };
        self.next_event += 1;
        let now = self.clock.now();
        self.now = now.mono;
        At { event, now }
    }

    fn new_connection(&mut self) -> ConnId {
        let conn = ConnId(self.next_connection);
        self.next_connection += 1;
        conn
    }

    /// Ends the shell. The first reason is kept.
    fn finish(&mut self, end: End) {
        if self.end.is_none() {
            self.end = Some(end);
        }
    }

    fn pause_reads(&mut self, conn: ConnId, paused: bool) {
        if let Some(connection) = self.connections.get_mut(&conn) {
            connection.gate.set_paused_by_node(paused);
        }
    }

    /// Closes a connection for the node. Buffered bytes are still sent, but the node gets no more inputs for it.
    fn close(&mut self, conn: ConnId) {
        self.inputs.retain(|input| !concerns(input, conn));
        if let Some(connection) = self.connections.remove(&conn) {
            connection.finish();
        }
    }

    /// Drops a connection that the node did not close, and notifies the node.
    fn disconnect(&mut self, conn: ConnId, why: CloseReason) {
        if let Some(connection) = self.connections.remove(&conn) {
            connection.abandon();
            self.inputs.push_back(Input::Closed { conn, why });
        }
    }
}

/// Whether an input belongs to the connection `closed`.
fn concerns(input: &Input, closed: ConnId) -> bool {
    match input {
        Input::Opened { conn, .. }
        | Input::Bytes { conn, .. }
        | Input::Written { conn, .. }
        | Input::Closed { conn, .. } => *conn == closed,
        _ => false,
    }
}
