//! Reconstructs frames from a trace by matching each write with its delivery or loss.
//!
//! A *write* is the `Send` effect that has sent a frame. It is identified by a [`Cause`], which later events repeat
//! when they buffer, deliver or lose the frame. A [`Wire`] is a connection, and a [`ConnId`] is one of its two ends.
//!
//! Frames are numbered from 0 in the order in which they were sent. A long run *prunes* old frames, so a frame's
//! *number* can differ from its *index* in the list. The maps of [`Frames`] hold numbers, which never change.
//!
//! The age of a frame or connection is measured in event *ordinals*, which count the events of the trace.

use super::ProcessId;
use super::fault::Fault;
use super::frame_fault::{FrameAction, FrameId};
use super::link::{CONNECTING, peer_of, split};
use super::trace::{Cause, Event, EventKind, FrameLossReason, LostIn};
use crate::basics::numbered;
use crate::basics::ordered::BTreeMap;
use crate::protocol::disk::Slice;
use crate::protocol::node::{Address, ConnId, EffectKind, EventId, Input, Instant, OpenedBy};

/// How many requests without a response are remembered for each connection. A client never has this many in flight, so
/// any older ones were sent with acks=0, and will get no response.
const OPEN_REQUESTS_MAX: usize = 16;

/// The first bytes of a frame, which are enough for the size and the fixed part of a request header.
type FrameStart = [u8; 12];

/// One write from one process to another, which is one frame of the Kafka protocol.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Frame {
    /// The `Send` effect that wrote it, or the fault event if it is a duplicate.
    pub write: Cause,
    /// The `Send` effect of the original, if this frame is a duplicate.
    pub copy_of: Option<Cause>,
    pub from: ProcessId,
    pub to: ProcessId,
    /// The sending and the receiving end.
    pub conns: (ConnId, ConnId),
    pub sent_at: Instant,
    pub size: u64,
    /// When the receiver's kernel buffered it, if the process did not read it immediately.
    pub buffered: Option<(EventId, Instant)>,
    pub outcome: FrameDelivery,
    pub header: Option<Header>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FrameDelivery {
    Pending,
    Delivered { event: EventId, at: Instant },
    Lost { event: EventId, at: Instant, place: LostIn, why: FrameLossReason },
}

/// The header fields of a Kafka frame.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Header {
    pub api_key: i16,
    pub api_version: i16,
    pub correlation_id: i32,
    /// The write of the request, if this frame is a response.
    pub request_write: Option<Cause>,
}

/// The lifecycle of one connection.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Wire {
    pub opener: ProcessId,
    /// The process that accepted the connection, or whose kernel has accepted it.
    pub acceptor: Option<ProcessId>,
    pub opened_at: Instant,
    /// The last event of each end, with its time and that end, in chronological order. The event is the end's own
    /// close, or the notification of the peer's.
    pub ends: Vec<(EventId, Instant, ConnId)>,
}

impl Wire {
    /// Whether an end has closed, and the last such event is older than the event with this ordinal.
    fn has_ended_before(&self, ordinal: u64) -> bool {
        self.ends
            .last()
            .is_some_and(|(event, _time, _end)| event.ordinal < ordinal)
    }
}

/// An index of frames and connections, built by passing every event of a trace to [`Frames::absorb`] in order.
#[derive(Debug, Clone, Default)]
pub struct Frames {
    frames: Vec<Frame>,
    /// The number of each frame in `frames`.
    numbers: Vec<usize>,
    /// The number of frames so far, including pruned ones.
    count: usize,
    /// The number of the frame that each write has sent.
    by_write: BTreeMap<Cause, usize>,
    /// The frame numbers of requests without a response yet, by the requester's end and correlation id.
    open_requests: BTreeMap<(ConnId, i32), usize>,
    /// Maps the number of a frame to the number of its duplicate.
    copies: BTreeMap<usize, usize>,
    /// The process that has made each pending connection attempt, by its `Connect` effect.
    connecting: BTreeMap<Cause, ProcessId>,
    /// The connections by their number.
    wires: BTreeMap<u64, Wire>,
    /// The process that listens on each address.
    listeners: Vec<(Address, ProcessId)>,
}

impl Frames {
    pub fn of<'e>(events: impl IntoIterator<Item = &'e Event>) -> Frames {
        let mut frames = Frames::default();
        for event in events {
            frames.absorb(event);
        }
        frames
    }

    /// The frames in send order.
    pub fn all(&self) -> &[Frame] {
        &self.frames
    }

    pub fn by_write(&self, write: Cause) -> Option<&Frame> {
        self.get(*self.by_write.get(&write)?)
    }

    /// How many frames were sent.
    pub(crate) fn count(&self) -> usize {
        self.count
    }

    /// The frame with this number, unless it was pruned.
    pub(crate) fn get(&self, number: usize) -> Option<&Frame> {
        self.frames.get(index_in(&self.numbers, number)?)
    }

    fn get_mut(&mut self, number: usize) -> Option<&mut Frame> {
        self.frames.get_mut(index_in(&self.numbers, number)?)
    }

    fn push(&mut self, frame: Frame) {
        self.by_write.insert(frame.write, self.count);
        self.frames.push(frame);
        self.numbers.push(self.count);
        self.count += 1;
    }

    pub(crate) fn has_connection(&self, conn: ConnId) -> bool {
        self.wires.contains_key(&connection_number(conn))
    }

    /// Removes the frames and connections that are older than the event with the ordinal `first_recent`, unless they
    /// are still needed.
    pub(crate) fn prune(&mut self, first_recent: u64) {
        self.wires.retain(|_, wire| !wire.has_ended_before(first_recent));
        self.connecting
            .retain(|attempt, _| attempt.event.ordinal >= first_recent);

        self.prune_open_requests();
        self.prune_frames(first_recent);
    }

    /// Keeps only the latest requests of each connection, and none of a connection that has been removed.
    fn prune_open_requests(&mut self) {
        // How many requests of each connection have not been visited yet.
        let mut remaining_counts: BTreeMap<ConnId, usize> = BTreeMap::new();
        for (conn, _) in self.open_requests.keys() {
            *remaining_counts.entry(*conn).or_default() += 1;
        }

        // Each connection's requests are visited oldest first, so the oldest are the ones over the limit.
        let mut obsolete = Vec::new();
        for &(conn, correlation_id) in self.open_requests.keys() {
            let remaining = remaining_counts.entry(conn).or_default();
            if *remaining > OPEN_REQUESTS_MAX || !self.has_connection(conn) {
                obsolete.push((conn, correlation_id));
            }
            *remaining -= 1;
        }

        for key in obsolete {
            self.open_requests.remove(&key);
        }
    }

    fn prune_frames(&mut self, first_recent: u64) {
        let is_kept = self.needed_frames(first_recent);

        // `retain` visits the elements in order, so each call consumes one flag per element.
        let mut frame_flags = is_kept.iter();
        let mut number_flags = is_kept.iter();
        self.frames.retain(|_| frame_flags.next() == Some(&true));
        self.numbers.retain(|_| number_flags.next() == Some(&true));

        self.by_write
            .retain(|_, number| index_in(&self.numbers, *number).is_some());
        self.copies
            .retain(|original, _| index_in(&self.numbers, *original).is_some());
    }

    /// For each frame in the list, whether it must be kept.
    ///
    /// A frame that is pending or recent is *current*. It is kept along with the frames that it refers to, which are
    /// the original of a duplicate and the request of a response. The requests without a response are kept too.
    fn needed_frames(&self, first_recent: u64) -> Vec<bool> {
        let is_current =
            |frame: &Frame| frame.outcome == FrameDelivery::Pending || frame.write.event.ordinal >= first_recent;
        let mut is_needed: Vec<bool> = self.frames.iter().map(is_current).collect();

        let mut referred_numbers: Vec<usize> = self.open_requests.values().copied().collect();
        for frame in self.frames.iter().filter(|frame| is_current(frame)) {
            let request = frame.header.and_then(|header| header.request_write);
            for write in [frame.copy_of, request].into_iter().flatten() {
                referred_numbers.extend(self.by_write.get(&write));
            }
        }

        for number in referred_numbers {
            if let Some(index) = index_in(&self.numbers, number) {
                is_needed[index] = true;
            }
        }
        is_needed
    }

    /// The number of a write's frame. It equals the frame's index only as long as nothing is pruned.
    pub(crate) fn index_of(&self, write: Cause) -> Option<usize> {
        self.by_write.get(&write).copied()
    }

    /// The frame that this event delivers, buffers or loses.
    pub fn of_event(&self, event: &Event) -> Option<&Frame> {
        match &event.what {
            EventKind::Handled { input: Input::Bytes { .. }, .. } => self.by_write(event.cause?),
            EventKind::Buffered { write, .. } | EventKind::Lost { write, .. } => self.by_write(*write),
            _ => None,
        }
    }

    pub fn absorb(&mut self, event: &Event) {
        match &event.what {
            EventKind::Handled { process, input, effects } => {
                self.record_input(event, *process, input);
                for (index, effect) in effects.iter().enumerate() {
                    let cause = Cause { event: event.id, effect: Some(index as u32) };
                    match &effect.kind {
                        EffectKind::Send { conn, chunks } => self.record_send(cause, *process, *conn, chunks, event.at),
                        EffectKind::Connect { .. } => {
                            self.connecting.insert(cause, *process);
                        }
                        EffectKind::Close(conn) => self.record_end(event, *conn),
                        _ => {}
                    }
                }
            }
            EventKind::Fault(Fault::Frame { write, action: FrameAction::SendAgain }) => {
                self.record_duplicate(event, *write)
            }
            EventKind::Buffered { write, .. } => {
                if let Some(frame) = self.frame_mut(write) {
                    frame.buffered = Some((event.id, event.at));
                }
            }
            EventKind::Lost { write, place, why, .. } => {
                self.record_loss(
                    write,
                    FrameDelivery::Lost { event: event.id, at: event.at, place: *place, why: *why },
                );
            }
            _ => {}
        }
    }

    fn frame_mut(&mut self, write: &Cause) -> Option<&mut Frame> {
        self.get_mut(*self.by_write.get(write)?)
    }

    /// Records a lost frame. If it is lost before it reaches the point of duplication, its duplicate is lost too.
    fn record_loss(&mut self, write: &Cause, lost: FrameDelivery) {
        let Some(original) = self.by_write.get(write).copied() else { return };
        let copy = self.copies.get(&original).copied();
        for number in [Some(original), copy].into_iter().flatten() {
            if let Some(frame) = self.get_mut(number) {
                frame.outcome = lost;
            }
        }
    }

    fn record_input(&mut self, event: &Event, process: ProcessId, input: &Input) {
        match input {
            Input::Listening { address, .. } => {
                self.listeners.retain(|(earlier, _)| earlier != address);
                self.listeners.push((address.clone(), process));
            }
            Input::Opened { conn, by, peer, .. } => self.record_open(event, process, *conn, by, peer),
            Input::Bytes { .. } => {
                if let Some(frame) = event.cause.and_then(|write| self.frame_mut(&write)) {
                    frame.outcome = FrameDelivery::Delivered { event: event.id, at: event.at };
                }
            }
            Input::Closed { conn, .. } => self.record_end(event, *conn),
            _ => {}
        }
    }

    /// Records that `process` has got its end of a connection. Each of the two ends has such an event.
    fn record_open(&mut self, event: &Event, process: ProcessId, conn: ConnId, by: &OpenedBy, peer: &Address) {
        // Whichever end opens first creates the wire. If that is the accepting end, the cause of its event is the
        // `Connect` effect, which tells who the opener is.
        let connecting_process = event.cause.and_then(|attempt| self.connecting.remove(&attempt));
        let opener = connecting_process.unwrap_or(process);
        let new_wire = Wire { opener, acceptor: None, opened_at: event.at, ends: Vec::new() };
        let wire = self.wires.entry(connection_number(conn)).or_insert(new_wire);

        match by {
            OpenedBy::Listener(_) => wire.acceptor = Some(process),
            OpenedBy::Connect(_) => {
                wire.opener = process;
                // A paused process has not accepted yet, but its kernel has, so frames can be sent to it.
                let listener = self.listeners.iter().rfind(|(address, _)| address == peer);
                wire.acceptor = wire.acceptor.or(listener.map(|(_, listening)| *listening));
            }
        }
    }

    fn record_end(&mut self, event: &Event, conn: ConnId) {
        if let Some(wire) = self.wires.get_mut(&connection_number(conn)) {
            wire.ends.push((event.id, event.at, conn));
        }
    }

    fn record_send(&mut self, write: Cause, from: ProcessId, conn: ConnId, chunks: &[Slice], at: Instant) {
        let Some(wire) = self.wires.get(&connection_number(conn)) else { return };
        let peer = peer_of(conn);
        let (_, side) = split(conn);
        // The connecting end sends the requests, and the accepting end the responses.
        let is_request = side == CONNECTING;
        let to = if is_request { wire.acceptor } else { Some(wire.opener) };
        let Some(to) = to else { return };

        let start = first_bytes(chunks);
        let header = if is_request { self.open_request(start, conn) } else { self.close_request(start, peer) };

        self.push(Frame {
            write,
            copy_of: None,
            from,
            to,
            conns: (conn, peer),
            sent_at: at,
            size: Slice::total_size(chunks),
            buffered: None,
            outcome: FrameDelivery::Pending,
            header,
        });
    }

    /// Records a duplicate of a frame that is still in flight.
    fn record_duplicate(&mut self, event: &Event, write: FrameId) {
        let original = self
            .frames
            .iter()
            .rposition(|frame| FrameId::of(frame.write) == Some(write));
        let Some(index) = original else { return };
        let frame = &self.frames[index];
        if frame.outcome != FrameDelivery::Pending {
            return;
        }

        let copy = Frame {
            write: event.id.into(),
            copy_of: Some(frame.write),
            sent_at: event.at,
            buffered: None,
            ..frame.clone()
        };
        self.copies.insert(self.numbers[index], self.count);
        self.push(copy);
    }

    /// Reads the header of the request that is the next frame, and remembers the request until its response.
    fn open_request(&mut self, start: FrameStart, requester: ConnId) -> Option<Header> {
        let header = request_header(start)?;
        let next_number = self.count;
        self.open_requests
            .insert((requester, header.correlation_id), next_number);
        Some(header)
    }

    /// Matches a response with the open request that has its correlation id, and returns the response's header. A
    /// response has no API key or version, so they come from that request.
    fn close_request(&mut self, start: FrameStart, requester: ConnId) -> Option<Header> {
        // The correlation id follows the 4-byte size.
        let correlation_id = i32::from_be_bytes([start[4], start[5], start[6], start[7]]);
        let request_number = self.open_requests.remove(&(requester, correlation_id))?;
        // If the request was duplicated, the next response with this correlation id belongs to the duplicate.
        if let Some(copy) = self.copies.get(&request_number) {
            self.open_requests.insert((requester, correlation_id), *copy);
        }
        let request = self.get(request_number)?;
        Some(Header { request_write: Some(request.write), ..request.header? })
    }
}

fn connection_number(conn: ConnId) -> u64 {
    let (number, _) = split(conn);
    number
}

/// The index of the frame with this number.
fn index_in(numbers: &[usize], number: usize) -> Option<usize> {
    numbered::index_of(numbers, number, |number| *number)
}

/// The start of a frame, padded with zeros.
fn first_bytes(chunks: &[Slice]) -> FrameStart {
    let mut start = [0; 12];
    let in_memory = chunks.iter().map_while(|chunk| match chunk {
        Slice::Bytes(bytes) => Some(bytes),
        Slice::File(_) => None,
    });
    for (to, from) in start.iter_mut().zip(in_memory.flatten()) {
        *to = *from;
    }
    start
}

/// Parses the start of a request: the size (4 bytes), API key (2), API version (2) and correlation id (4).
fn request_header(start: FrameStart) -> Option<Header> {
    let length = i32::from_be_bytes([start[0], start[1], start[2], start[3]]);
    // A request header is at least the eight bytes that are read here.
    (length >= 8).then(|| Header {
        api_key: i16::from_be_bytes([start[4], start[5]]),
        api_version: i16::from_be_bytes([start[6], start[7]]),
        correlation_id: i32::from_be_bytes([start[8], start[9], start[10], start[11]]),
        request_write: None,
    })
}
