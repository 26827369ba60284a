//! Executes the effects that a node emits, as an operating system would: listen, connect, send, close, flush and exit.
//!
//! Most effects push an [`Item`] onto the world's queue, to happen now or later. An item has the `cause` that scheduled
//! it, and the `run` of its process, so that it is dropped if the process restarts first. `owner` is the state of the
//! process that has emitted the effect.
//!
//! A `connection` is the number of a TCP connection. A `side` is the index of one of its two ends, and of the pipe to
//! which that end writes. A node knows its end as a `conn`, which [`split`] turns into those two.

use bytes::{Bytes, BytesMut};

use super::Machine;
use super::fault::Fault;
use super::link::{CONNECTING, Connection, End, conn_of, opposite, split};
use super::process::{ProcessId, ProcessState, link_rng};
use super::queue::Item;
use super::trace::{Cause, FrameLossReason, LostIn};
use super::world::{Change, Stepped, World};
use crate::protocol::disk::{DiskError, Slice};
use crate::protocol::node::{Address, CloseReason, ConnId, ConnectToken, EffectKind, Input, Instant, ListenerId, Note};

/// The first port assigned to a listener on port 0: the start of Linux's ephemeral range.
const FIRST_EPHEMERAL_PORT: u16 = 32_768;

impl<M: Machine> World<M> {
    /// Executes one effect. What the caller of the world's step must know, such as a reply, is added to `stepped`.
    pub(super) fn execute_effect(
        &mut self,
        process: ProcessId,
        effect: &EffectKind,
        cause: Cause,
        stepped: &mut Stepped,
    ) {
        let Some(owner) = self.process(process) else { return };
        if owner.state != ProcessState::Running {
            // An earlier effect in the same list was `Exit`.
            return;
        }

        let run = owner.run_number();
        match effect {
            EffectKind::Listen { listener, address } => self.listen(process, *listener, address, cause),
            EffectKind::Connect { token, address } => self.connect(process, run, *token, address, cause),
            EffectKind::Send { conn, chunks } => self.send(process, run, *conn, chunks, cause),
            EffectKind::PauseReads(conn) => {
                if let Some(end) = self.own_end(process, *conn) {
                    end.reads_paused = true;
                }
            }
            EffectKind::ResumeReads(conn) => {
                if let Some(end) = self.own_end(process, *conn) {
                    end.reads_paused = false;
                    let (connection, side) = split(*conn);
                    self.schedule_read(connection, opposite(side));
                }
            }
            EffectKind::Close(conn) => self.close(process, *conn, cause),
            EffectKind::Flush { file, token } => {
                let at = self.now + owner.spec.flush_delay;
                // An fsync may become durable at any time before its completion is reported. Doing it immediately lets
                // the node close the file in the meantime.
                let Some(result) = self.process_mut(process).map(|owner| owner.machine.flush(*file)) else { return };
                let input = Box::new(Input::Flushed { token: *token, result });
                self.queue.push(at, Some(cause), Item::Input { process, run, input });
            }
            EffectKind::Slice(token) => {
                self.queue
                    .push(self.now, Some(cause), Item::Slice { process, run, token: *token });
            }
            EffectKind::Reply(call, reply) => stepped.replies.push((process, *call, reply.clone())),
            EffectKind::Exit { code, .. } => {
                self.exit(process, *code, cause);
                stepped.change = Some(Change::Exited { process, code: *code });
            }
            EffectKind::Note(Note::Serving { .. }) => {
                let now = self.now;
                if let Some(latest) = self.process_mut(process).and_then(|process| process.runs.last_mut()) {
                    latest.serving_at.get_or_insert(now);
                }
                stepped.change = Some(Change::Serving(process));
            }
            EffectKind::Note(_) => {}
        }
    }

    fn listen(&mut self, process: ProcessId, listener: ListenerId, address: &Address, cause: Cause) {
        let Some(owner) = self.process_mut(process) else { return };
        let mut port = address.port;
        if port == 0 {
            port = FIRST_EPHEMERAL_PORT;
            while owner.listeners.contains_key(&port) {
                port += 1;
            }
        }

        owner.listeners.insert(port, listener);
        let run = owner.run_number();
        let input = Box::new(Input::Listening { listener, address: Address { port, ..address.clone() } });
        self.queue
            .push(self.now, Some(cause), Item::Input { process, run, input });
    }

    fn connect(&mut self, process: ProcessId, run: u32, token: ConnectToken, address: &Address, cause: Cause) {
        let Some(target) = self.host_of(address) else {
            let input = Box::new(Input::ConnectFailed { token, why: CloseReason::Unreachable });
            self.queue
                .push(self.now, Some(cause), Item::Input { process, run, input });
            return;
        };

        let connection = self.next_connection;
        self.next_connection += 1;
        let opener = End::new(process, run);
        // The target's run is not known until the SYN arrives, so 0 is a placeholder.
        let acceptor = End::new(target, 0);
        self.connections
            .insert(connection, Connection::new(opener, acceptor, self.setup.link, token, address.clone()));

        if let Some(at) = self.arrival(connection, CONNECTING, self.now) {
            self.queue.push(at, Some(cause), Item::Syn { connection });
        }
    }

    /// The process that listens on `address`, or else the first process on that host.
    pub(super) fn host_of(&self, address: &Address) -> Option<ProcessId> {
        let is_on_host = |id: &ProcessId| self.spec(*id).is_some_and(|process| process.host == address.host);
        let is_listening = |id: &ProcessId| {
            self.process(*id)
                .is_some_and(|process| process.listeners.contains_key(&address.port))
        };

        let listener = self.process_ids().filter(is_on_host).find(is_listening);
        listener.or_else(|| self.process_ids().find(is_on_host))
    }

    fn send(&mut self, process: ProcessId, run: u32, conn: ConnId, chunks: &[Slice], cause: Cause) {
        let (connection, side) = split(conn);
        if self.own_end(process, conn).is_none() {
            return;
        }

        match gather(chunks) {
            Ok(bytes) => {
                self.check_traps(connection, side, cause, &bytes);
                if let Some(tcp) = self.connections.get_mut(&connection) {
                    tcp.write(side, cause, bytes);
                }
                self.pump(connection, side);
            }
            // The file range could not be read. As after a failed sendfile, the connection is reset.
            Err(_) => {
                let why = FrameLossReason::Closed(CloseReason::Reset);
                self.abort_end(connection, side, why, cause);
                let input = Box::new(Input::Closed { conn, why: CloseReason::Reset });
                self.queue
                    .push(self.now, Some(cause), Item::Input { process, run, input });
            }
        }
    }

    /// Closes gracefully: buffered writes are sent, followed by FIN.
    pub(super) fn close(&mut self, process: ProcessId, conn: ConnId, cause: Cause) {
        let Some(end) = self.own_end(process, conn) else { return };
        end.open = false;
        end.loss_reason = FrameLossReason::Closed(CloseReason::Finished);

        let (connection, side) = split(conn);
        self.discard_unread(connection, opposite(side), FrameLossReason::Closed(CloseReason::Finished), cause);

        if let Some(tcp) = self.connections.get_mut(&connection) {
            tcp.pipes[side].write_fin(cause);
        }
        self.pump(connection, side);
        self.remove_if_finished(connection);
    }

    /// Handles a process's own exit. Its kernel closes the open connections gracefully.
    fn exit(&mut self, process: ProcessId, code: i32, cause: Cause) {
        let mut own_ends = Vec::new();
        for (connection, tcp) in self.connections.iter() {
            for (side, end) in tcp.ends.iter().enumerate() {
                if end.process == process {
                    own_ends.push(conn_of(*connection, side));
                }
            }
        }
        for conn in own_ends {
            self.close(process, conn, cause);
        }

        let now = self.now;
        let Some(owner) = self.process_mut(process) else { return };
        owner.go_down(now);
        if let Some(latest) = owner.runs.last_mut() {
            latest.exit_code = Some(code);
        }

        // Perform a start that was requested during the shutdown.
        if let Some(boot) = owner.next_boot.take() {
            let start = Item::Fault { fault: Fault::Start { process, boot }, earlier: Vec::new() };
            self.queue.push(now, Some(cause), start);
        }
    }

    /// Schedules the event that records a lost write.
    pub(super) fn lose(
        &mut self,
        conn: ConnId,
        write: Cause,
        len: u64,
        place: LostIn,
        why: FrameLossReason,
        cause: Cause,
    ) {
        self.queue
            .push(self.now, Some(cause), Item::Lost { conn, write, len, place, why });
    }

    /// The arrival time of a segment that `side` sends at `departs`.
    pub(super) fn arrival(&mut self, connection: u64, side: usize, departs: Instant) -> Option<Instant> {
        let rngs = &mut self.link_rngs;
        let tcp = self.connections.get_mut(&connection)?;
        let direction = (tcp.ends[side].process, tcp.ends[opposite(side)].process);
        let rng = rngs
            .entry(direction)
            .or_insert_with(|| link_rng(&self.rng, &self.processes, direction));
        Some(tcp.pipes[side].arrival_after(departs, rng))
    }
}

/// Concatenates the chunks, because a write is delivered as one unit. A single in-memory chunk is not copied.
fn gather(chunks: &[Slice]) -> Result<Bytes, DiskError> {
    if let [Slice::Bytes(bytes)] = chunks {
        return Ok(bytes.clone());
    }

    let mut joined = BytesMut::with_capacity(usize::try_from(Slice::total_size(chunks)).unwrap_or(0));
    for chunk in chunks {
        match chunk {
            Slice::Bytes(bytes) => joined.extend_from_slice(bytes),
            Slice::File(range) => {
                let start = joined.len();
                joined.resize(start.saturating_add(usize::try_from(range.len).unwrap_or(0)), 0);
                range.source.read_at(range.position, &mut joined[start..])?;
            }
        }
    }
    Ok(joined.freeze())
}
