//! Events, the sinks that receive them, and the store that keeps them outside the world.

use std::ops::Range;

use super::{Fault, ProcessId};
use crate::protocol::node::{CallId, CloseReason, ConnId, Effect, EffectKind, EventId, Input, Instant, Note};

/// One step of a simulation, with a unique id.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Event {
    pub id: EventId,
    pub at: Instant,
    /// What scheduled the event. It is `None` only for events that the setup scheduled.
    pub cause: Option<Cause>,
    /// Additional causes. Those recorded on the causing effect are not repeated here.
    pub earlier: Vec<EventId>,
    pub what: EventKind,
}

/// The event that scheduled another event, and the index of the effect that did so, if any.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Cause {
    pub event: EventId,
    pub effect: Option<u32>,
}

impl From<EventId> for Cause {
    fn from(event: EventId) -> Cause {
        Cause { event, effect: None }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum EventKind {
    /// A node handled an input; these are its effects, in order.
    Handled { process: ProcessId, input: Input, effects: Vec<Effect> },
    /// A fault was injected by a program, by the user, or as the kill that completes [`Fault::Die`].
    Fault(Fault),
    /// The boot time has elapsed and a new node exists on the existing disk. [`Input::Started`] follows.
    Booted { process: ProcessId },
    /// Data was buffered in the receiver's kernel, because the process or its reads are paused.
    Buffered { conn: ConnId, write: Cause, len: u64 },
    /// A connection attempt reached a port without a listener.
    ConnectRefused { process: ProcessId, by: ProcessId },
    /// Written data was discarded before it was read.
    Lost {
        /// The receiving end.
        conn: ConnId,
        /// The [`crate::protocol::node::EffectKind::Send`] that wrote the data.
        write: Cause,
        len: u64,
        place: LostIn,
        why: FrameLossReason,
    },
    /// A timer set with [`super::World::wake`] fired.
    Woke { token: u64 },
    /// A client program moved to this line.
    Line { program: u32, line: u32 },
    /// A command was sent to a process that is not running. There will be no reply.
    CommandLost { process: ProcessId, call: CallId },
}

/// Where data was when it was lost.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum LostIn {
    /// The data was in the sender's kernel, not yet transmitted.
    SendBuffer,
    /// The data was on the wire.
    Flight,
    /// The data was in the receiver's kernel, not yet read by the process.
    ReceiveBuffer,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum FrameLossReason {
    SenderDied,
    ReceiverDied,
    /// The receiving end had closed the connection, or the connection had been reset.
    Closed(CloseReason),
    /// A fault cut the connection before this data.
    Cut,
    /// The data was the response to a request that a fault had duplicated.
    Swallowed,
}

impl Event {
    /// The process that this event concerns, if any.
    pub fn process(&self) -> Option<ProcessId> {
        match &self.what {
            EventKind::Handled { process, .. }
            | EventKind::Booted { process }
            | EventKind::ConnectRefused { process, .. }
            | EventKind::CommandLost { process, .. } => Some(*process),
            EventKind::Fault(fault) => fault.process(),
            EventKind::Buffered { .. } | EventKind::Lost { .. } | EventKind::Woke { .. } | EventKind::Line { .. } => {
                None
            }
        }
    }

    /// The notes that the event emitted, in order.
    pub fn notes(&self) -> impl Iterator<Item = &Note> {
        self.effects().iter().filter_map(|effect| match &effect.kind {
            EffectKind::Note(note) => Some(note),
            _ => None,
        })
    }

    /// The effects of a handled input; none for any other event.
    pub fn effects(&self) -> &[Effect] {
        match &self.what {
            EventKind::Handled { effects, .. } => effects,
            _ => &[],
        }
    }
}

/// A sink for the events of a world.
pub trait Trace {
    fn event(&mut self, event: Event);

    /// Whether the sink keeps events. If not, the world skips constructing them.
    fn keeps(&self) -> bool {
        true
    }
}

/// Discards all events. Used to replay events that are already recorded.
#[derive(Debug, Clone, Copy, Default)]
pub struct NoTrace;

impl Trace for NoTrace {
    fn event(&mut self, _: Event) {}

    fn keeps(&self) -> bool {
        false
    }
}

impl Trace for Vec<Event> {
    fn event(&mut self, event: Event) {
        self.push(event);
    }
}

/// Looks up events by id, in one branch or across several.
pub trait Events {
    fn get(&self, id: EventId) -> Option<&Event>;
}

/// The events of one branch, starting at its fork.
#[derive(Debug, Clone, Default)]
pub struct Store {
    /// The ordinal of the first event.
    pub(crate) first: u64,
    pub(crate) events: Vec<Event>,
}

impl Store {
    /// The ordinals that are recorded here.
    pub fn ordinals(&self) -> Range<u64> {
        self.first..self.first + self.events.len() as u64
    }

    pub fn at(&self, ordinal: u64) -> Option<&Event> {
        let index = ordinal.checked_sub(self.first)?;
        self.events.get(usize::try_from(index).ok()?)
    }

    pub fn events(&self) -> &[Event] {
        &self.events
    }
}

impl Trace for Store {
    fn event(&mut self, event: Event) {
        debug_assert_eq!(event.id.ordinal, self.ordinals().end);
        self.events.push(event);
    }
}

impl Events for Store {
    fn get(&self, id: EventId) -> Option<&Event> {
        self.at(id.ordinal).filter(|event| event.id == id)
    }
}
