//! Simulated TCP: handshakes, delivery, reads, resets and data loss.
//!
//! | Name         | What it is                                                                              |
//! | ------------ | --------------------------------------------------------------------------------------- |
//! | `connection` | The number of a connection                                                              |
//! | `tcp`        | The state of that [`Connection`]: two ends, and one pipe for each direction             |
//! | `side`       | The index of an end, and of the pipe to which it writes. Its peer is `opposite(side)`   |
//! | `conn`       | The id by which a node knows its end, made of `connection` and `side`                   |
//!
//! In the functions that move or discard data, `side` is that of the sender. In those that close an end, it is that
//! end. A write takes these steps: `pump` puts it on the wire, `arrive` takes it off, `receive_write` puts it into the
//! receiver's kernel, and `deliver` *feeds* it to the process, which is to let its node handle it as an input.
//!
//! A function that returns `Option<Stepped>` returns the event that it has recorded, if any.

use std::mem;

use super::Machine;
use super::frame_fault::Arrival;
use super::link::{ACCEPTING, CONNECTING, Connection, End, Write, conn_of, opposite, split};
use super::process::{ProcessId, ProcessState, link_rng};
use super::queue::Item;
use super::trace::{Cause, EventKind, FrameLossReason, LostIn, Trace};
use super::world::{Stepped, World};
use crate::protocol::node::{Address, CloseReason, ConnId, Input, ListenerId, OpenedBy};

/// The first source port of outgoing connections. Source ports appear only in peer addresses.
const FIRST_CONNECTING_PORT: u64 = 49_152;
const CONNECTING_PORTS: u64 = 16_384;

impl<M: Machine> World<M> {
    pub(super) fn end(&self, connection: u64, side: usize) -> Option<&End> {
        self.connections.get(&connection)?.ends.get(side)
    }

    /// The end `conn`, if it is open and belongs to `process`.
    pub(super) fn own_end(&mut self, process: ProcessId, conn: ConnId) -> Option<&mut End> {
        let (connection, side) = split(conn);
        let end = &mut self.connections.get_mut(&connection)?.ends[side];
        (end.open && end.process == process).then_some(end)
    }

    // --- handshake ---

    /// Handles a SYN that arrives at the target's host, which accepts or refuses the connection.
    pub(super) fn syn(&mut self, connection: u64, cause: Option<Cause>, trace: &mut dyn Trace) -> Option<Stepped> {
        let Connection { ends, address, token, .. } = self.connections.get(&connection)?;
        let opener = ends[CONNECTING].process;
        let run = ends[CONNECTING].run;
        let token = *token;
        if !self.is_current_run(opener, run) {
            self.connections.remove(&connection);
            return None;
        }

        let port = address.port;
        let target = self.host_of(address)?;
        // The SYN-ACK or the refusal reaches the opener at this time.
        let response_at = self.arrival(connection, ACCEPTING, self.now)?;
        let Some(listener) = self.accepting_listener(target, port) else {
            self.connections.remove(&connection);
            let refused = EventKind::ConnectRefused { process: target, by: opener };
            let stepped = self.record_event(cause, Vec::new(), refused, trace);
            let input = Box::new(Input::ConnectFailed { token, why: CloseReason::Refused });
            self.queue
                .push(response_at, Some(stepped.event.into()), Item::Input { process: opener, run, input });
            return Some(stepped);
        };

        let target_run = self.process(target)?.run_number();
        let end = &mut self.connections.get_mut(&connection)?.ends[ACCEPTING];
        *end = End { open: true, ..End::new(target, target_run) };

        let host = self.spec(opener)?.host.clone();
        let source_port = (FIRST_CONNECTING_PORT + connection % CONNECTING_PORTS) as u16;
        let input = Input::Opened {
            conn: conn_of(connection, ACCEPTING),
            by: OpenedBy::Listener(listener),
            peer: Address { host, port: source_port },
        };

        // A paused process has no event yet, but its kernel sends the SYN-ACK all the same.
        let accepted = self.feed_or_stall(target, input, cause, trace);
        let syn_ack_cause = accepted.as_ref().map(|stepped| stepped.event.into()).or(cause);
        self.queue
            .push(response_at, syn_ack_cause, Item::SynAck { connection });
        accepted
    }

    /// The listener of `target` on this port, if the process accepts connections.
    fn accepting_listener(&self, target: ProcessId, port: u16) -> Option<ListenerId> {
        let process = self.process(target)?;
        let refuses_as_paused = self.refuses_while_paused && process.state == ProcessState::Paused;
        if !process.is_alive() || refuses_as_paused {
            return None;
        }
        process.listeners.get(&port).copied()
    }

    /// Handles a SYN-ACK that arrives at the connecting end.
    pub(super) fn syn_ack(&mut self, connection: u64, cause: Option<Cause>, trace: &mut dyn Trace) -> Option<Stepped> {
        let end = self.end(connection, CONNECTING)?;
        let process = end.process;
        let run = end.run;
        if !self.is_current_run(process, run) {
            // The connecting process has gone down, so its kernel responds with RST.
            let at = self.arrival(connection, CONNECTING, self.now)?;
            self.queue
                .push(at, cause, Item::Reset { connection, side: ACCEPTING });
            return None;
        }

        let tcp = self.connections.get_mut(&connection)?;
        tcp.established = true;
        tcp.ends[CONNECTING].open = true;
        let input = Input::Opened {
            conn: conn_of(connection, CONNECTING),
            by: OpenedBy::Connect(tcp.token),
            peer: tcp.address.clone(),
        };
        self.feed_or_stall(process, input, cause, trace)
    }

    // --- data transfer ---

    /// Moves as many writes as fit into the send buffer, and from there onto the wire.
    pub(super) fn pump(&mut self, connection: u64, side: usize) {
        let rngs = &mut self.link_rngs;
        let Some(tcp) = self.connections.get_mut(&connection) else { return };
        let direction = (tcp.ends[side].process, tcp.ends[opposite(side)].process);
        let rng = rngs
            .entry(direction)
            .or_insert_with(|| link_rng(&self.rng, &self.processes, direction));

        let End { process, run, .. } = tcp.ends[side];
        let pipe = &mut tcp.pipes[side];
        while let Some(accepted) = pipe.buffer_next() {
            let written = Item::Written { process, run, conn: conn_of(connection, side), up_to: accepted.up_to };
            self.queue.push(self.now, Some(accepted.cause), written);
        }
        while let Some(at) = pipe.transmit(self.now, rng) {
            self.queue.push(at, None, Item::Arrive { connection, side });
        }
    }

    /// Handles the oldest write in flight from `side` as it reaches the receiver's kernel.
    pub(super) fn arrive(&mut self, connection: u64, side: usize, trace: &mut dyn Trace) -> Option<Stepped> {
        if self.defer_if_held(connection, side) {
            return None;
        }

        let tcp = self.connections.get_mut(&connection)?;
        let write = tcp.pipes[side].arrive()?;
        // The sender can use the freed buffer space only after the ACK has travelled back.
        if tcp.pipes[side].blocked() {
            let ack_at = self.now + tcp.pipes[opposite(side)].spec.delay;
            self.queue.push(ack_at, None, Item::Acknowledge { connection, side });
        }

        match self.apply_frame_fault(connection, side, write, trace) {
            Arrival::Passed(write) => self.receive_write(connection, side, write, trace),
            Arrival::Dropped(loss_event) => loss_event,
        }
    }

    /// Delivers a write from `side` to the receiving process if that can read it now, and otherwise buffers it.
    fn receive_write(&mut self, connection: u64, side: usize, write: Write, trace: &mut dyn Trace) -> Option<Stepped> {
        let tcp = self.connections.get_mut(&connection)?;
        let end = &tcp.ends[opposite(side)];
        if !end.open {
            return self.drop_at_closed_end(connection, side, &write, trace);
        }

        let conn = conn_of(connection, opposite(side));
        let len = write.len();
        let cause = write.cause;
        let fin = write.fin;
        let process = end.process;
        // Data must queue behind earlier unread writes to keep the stream in order.
        let must_wait = end.reads_paused || end.reading || !tcp.pipes[side].unread.is_empty();
        tcp.pipes[side].unread.push_back(write);
        if !must_wait && self.state(process) == ProcessState::Running {
            return self.deliver(connection, side, trace);
        }

        self.schedule_read(connection, side);
        // A FIN has no data, so it gets no event for being buffered.
        if fin {
            return None;
        }
        Some(self.record_event(Some(cause), Vec::new(), EventKind::Buffered { conn, write: cause, len }, trace))
    }

    /// Discards a write from `side` whose receiver has closed its end. A FIN has no data, so its loss gets no event.
    fn drop_at_closed_end(
        &mut self,
        connection: u64,
        side: usize,
        write: &Write,
        trace: &mut dyn Trace,
    ) -> Option<Stepped> {
        let receiver = opposite(side);
        let tcp = self.connections.get_mut(&connection)?;
        let why = tcp.ends[receiver].loss_reason;
        tcp.pipes[side].free_window(write.len());
        self.reset_after_power_cut(connection, receiver);
        self.remove_if_finished(connection);
        if write.fin {
            return None;
        }

        let conn = conn_of(connection, receiver);
        let lost = EventKind::Lost { conn, write: write.cause, len: write.len(), place: LostIn::Flight, why };
        Some(self.record_event(Some(write.cause), Vec::new(), lost, trace))
    }

    /// Handles data that arrives at the closed end `side`. If a power cut closed it, and the host has power again, the
    /// host responds with RST.
    fn reset_after_power_cut(&mut self, connection: u64, side: usize) {
        let now = self.now;
        let Some(end) = self.connections.get_mut(&connection).map(|tcp| &mut tcp.ends[side]) else { return };
        if !end.has_lost_power {
            return;
        }

        end.first_missed_at.get_or_insert(now);
        let host = end.process;
        let is_powered_off = self.process(host).is_some_and(|host| host.powered_off);
        if !is_powered_off && let Some(at) = self.arrival(connection, side, now) {
            self.queue
                .push(at, None, Item::Reset { connection, side: opposite(side) });
        }
    }

    /// Schedules a read of buffered data, unless reads are paused or one is already scheduled.
    pub(super) fn schedule_read(&mut self, connection: u64, side: usize) {
        let Some(tcp) = self.connections.get_mut(&connection) else { return };
        let end = &mut tcp.ends[opposite(side)];
        if end.open && !end.reads_paused && !end.reading && !tcp.pipes[side].unread.is_empty() {
            end.reading = true;
            self.queue.push(self.now, None, Item::Read { connection, side });
        }
    }

    /// Executes a read that `schedule_read` has queued: delivers one write, and schedules the next read.
    pub(super) fn read(&mut self, connection: u64, side: usize, trace: &mut dyn Trace) -> Option<Stepped> {
        let end = &mut self.connections.get_mut(&connection)?.ends[opposite(side)];
        end.reading = false;
        if !end.open || end.reads_paused {
            return None;
        }
        let stepped = self.deliver(connection, side, trace);
        self.schedule_read(connection, side);
        stepped
    }

    /// Delivers the oldest unread write to the receiving process.
    fn deliver(&mut self, connection: u64, side: usize, trace: &mut dyn Trace) -> Option<Stepped> {
        let tcp = self.connections.get_mut(&connection)?;
        let write = tcp.pipes[side].unread.pop_front()?;
        tcp.pipes[side].free_window(write.len());

        // The window update takes one link delay to reach the sender.
        if !tcp.pipes[side].unsent.is_empty() {
            let update_at = self.now + tcp.pipes[opposite(side)].spec.delay;
            self.queue
                .push(update_at, None, Item::Acknowledge { connection, side });
        }

        let end = &mut tcp.ends[opposite(side)];
        let process = end.process;
        let conn = conn_of(connection, opposite(side));
        if !write.fin {
            let input = Input::Bytes { conn, bytes: write.bytes };
            let earlier = write.held_by.into_iter().collect();
            return Some(self.feed(process, input, Some(write.cause), earlier, trace));
        }

        // The write is a FIN, which closes the receiving end. That end's own unsent writes are lost. If a fault has cut
        // the connection, the FIN comes from the network, and the cut is the reason for such losses.
        let why = CloseReason::Finished;
        let loss_reason =
            if tcp.pipes[side].cut.is_some() { FrameLossReason::Cut } else { FrameLossReason::Closed(why) };
        end.open = false;
        end.loss_reason = loss_reason;
        self.discard_unsent(connection, opposite(side), loss_reason, write.cause);
        self.remove_if_finished(connection);
        Some(self.feed(process, Input::Closed { conn, why }, Some(write.cause), Vec::new(), trace))
    }

    /// The other end of a connection, and its process.
    pub(crate) fn peer(&self, conn: ConnId) -> Option<(ProcessId, ConnId)> {
        let (connection, side) = split(conn);
        Some((self.end(connection, opposite(side))?.process, conn_of(connection, opposite(side))))
    }

    /// The number of bytes that the peer has written, and that the end `conn` has not read.
    pub(crate) fn undelivered_bytes(&self, conn: ConnId) -> Option<u64> {
        let (connection, side) = split(conn);
        let pipe = &self.connections.get(&connection)?.pipes[opposite(side)];
        Some(pipe.in_transit().chain(&pipe.unread).map(Write::len).sum())
    }

    // --- teardown ---

    /// Resets both ends of a connection. The data that the end `conn` has not read is discarded at once.
    pub(crate) fn reset_connection(&mut self, conn: ConnId) {
        let (connection, side) = split(conn);
        let Some(tcp) = self.connections.get_mut(&connection) else { return };
        let pipe = mem::take(&mut tcp.pipes[opposite(side)]);
        for write in pipe.unread.iter().chain(pipe.in_transit()).filter(|write| !write.fin) {
            self.lose(
                conn,
                write.cause,
                write.len(),
                LostIn::Flight,
                FrameLossReason::Closed(CloseReason::Reset),
                write.cause,
            );
        }
        for receiver in [CONNECTING, ACCEPTING] {
            self.queue
                .push(self.now, None, Item::Reset { connection, side: receiver });
        }
    }

    /// Handles an RST that arrives at the end `side`.
    pub(super) fn reset(
        &mut self,
        connection: u64,
        side: usize,
        cause: Option<Cause>,
        trace: &mut dyn Trace,
    ) -> Option<Stepped> {
        // An RST must not overtake a held frame.
        if let Some(at) = self.held_until(connection, opposite(side)) {
            self.queue.push(at, cause, Item::Reset { connection, side });
            return None;
        }

        let end = &mut self.connections.get_mut(&connection)?.ends[side];
        if !end.open {
            self.remove_if_finished(connection);
            return None;
        }

        end.open = false;
        let why = CloseReason::Reset;
        end.loss_reason = FrameLossReason::Closed(why);
        let process = end.process;
        let input = Input::Closed { conn: conn_of(connection, side), why };
        let stepped = self.feed(process, input, cause, Vec::new(), trace);

        let reset_cause = Cause::from(stepped.event);
        self.discard_unsent(connection, side, FrameLossReason::Closed(why), reset_cause);
        self.discard_unread(connection, opposite(side), FrameLossReason::Closed(why), reset_cause);
        self.remove_if_finished(connection);
        Some(stepped)
    }

    /// Aborts the end `side` without a FIN. Its buffers are discarded, and its peer receives RST unless the host lost
    /// power.
    pub(super) fn abort_end(&mut self, connection: u64, side: usize, why: FrameLossReason, cause: Cause) {
        let Some(tcp) = self.connections.get_mut(&connection) else { return };
        tcp.ends[side].open = false;
        tcp.ends[side].loss_reason = why;

        // A connecting end that has not received the SYN-ACK yet is about to open, so it needs the RST too.
        let peer_needs_reset = tcp.ends[opposite(side)].open || (side == ACCEPTING && !tcp.established);
        let is_silent = tcp.ends[side].has_lost_power;
        // `why` describes the data sent to this end. For the data that it was sending, the dead process is the sender.
        let unsent_why = if why == FrameLossReason::ReceiverDied { FrameLossReason::SenderDied } else { why };
        self.discard_unsent(connection, side, unsent_why, cause);
        self.discard_unread(connection, opposite(side), why, cause);

        if !peer_needs_reset {
            self.remove_if_finished(connection);
            return;
        }

        // A host without power sends no RST now. Once the power is back, it responds with one to the peer's data.
        if !is_silent && let Some(at) = self.arrival(connection, side, self.now) {
            self.queue
                .push(at, Some(cause), Item::Reset { connection, side: opposite(side) });
        }
    }

    /// Discards the writes of `side` that have not been transmitted.
    fn discard_unsent(&mut self, connection: u64, side: usize, why: FrameLossReason, cause: Cause) {
        let Some(tcp) = self.connections.get_mut(&connection) else { return };
        let pipe = &mut tcp.pipes[side];
        let unsent = [mem::take(&mut pipe.unsent), mem::take(&mut pipe.waiting)]
            .into_iter()
            .flatten();
        let lost: Vec<_> = unsent.filter(|write| !write.fin).collect();
        for write in lost {
            self.lose(conn_of(connection, opposite(side)), write.cause, write.len(), LostIn::SendBuffer, why, cause);
        }
    }

    /// Discards the writes of `side` that have been transmitted, and have not arrived, after the sender has lost power.
    /// They count as lost in its send buffer, where they were waiting to be retransmitted.
    pub(super) fn discard_in_flight(&mut self, connection: u64, side: usize, cause: Cause) {
        let Some(tcp) = self.connections.get_mut(&connection) else { return };
        let lost: Vec<_> = std::iter::from_fn(|| tcp.pipes[side].arrive()).collect();
        for write in &lost {
            tcp.pipes[side].free_window(write.len());
        }
        for write in lost.into_iter().filter(|write| !write.fin) {
            let conn = conn_of(connection, opposite(side));
            self.lose(conn, write.cause, write.len(), LostIn::SendBuffer, FrameLossReason::SenderDied, cause);
        }
        self.remove_if_finished(connection);
    }

    /// Discards the writes of `side` that are unread in the receiver's kernel.
    pub(super) fn discard_unread(&mut self, connection: u64, side: usize, why: FrameLossReason, cause: Cause) {
        let Some(tcp) = self.connections.get_mut(&connection) else { return };
        let pipe = &mut tcp.pipes[side];
        let lost = Vec::from(mem::take(&mut pipe.unread));
        for write in &lost {
            pipe.free_window(write.len());
        }
        for write in lost.into_iter().filter(|write| !write.fin) {
            self.lose(conn_of(connection, opposite(side)), write.cause, write.len(), LostIn::ReceiveBuffer, why, cause);
        }
    }

    pub(super) fn remove_if_finished(&mut self, connection: u64) {
        if self.connections.get(&connection).is_some_and(Connection::is_finished) {
            self.connections.remove(&connection);
        }
    }
}
