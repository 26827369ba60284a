//! Released queries on a simulation's events and their store.

use crate::node::{EventId, Input, Instant};
use crate::sim::{Event, EventKind, Events, InvariantViolation, Invariants, Store, causes};

/// One link of a causal chain.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Link {
    pub event: EventId,
    /// The causes other than the next link. Each starts its own chain.
    pub also: Vec<EventId>,
}

/// The causal chain from `event` back to its root cause, starting with `event` and at most `limit` links long.
pub fn why(events: &impl Events, event: EventId, limit: usize) -> Vec<Link> {
    let mut chain = Vec::new();
    let mut next = Some(event);
    while let Some(id) = next
        && chain.len() < limit
        && let Some(event) = events.get(id)
    {
        // Follow all effects of the first event. Of earlier events, only the effect that the chain passes through is
        // relevant.
        let is_first = chain.is_empty();
        let mut also = causes(events, event, |_| is_first);
        // The direct cause comes first in the list, and is the next link.
        next = if event.cause.is_some() && !also.is_empty() { Some(also.remove(0)) } else { None };
        chain.push(Link { event: id, also });
    }
    chain
}

#[doc(hidden)]
impl Event {
    /// Whether the event delivers, buffers or loses a frame.
    pub fn is_frame(&self) -> bool {
        matches!(
            self.what,
            EventKind::Handled { input: Input::Bytes { .. }, .. } | EventKind::Buffered { .. } | EventKind::Lost { .. }
        )
    }

    /// Whether a client program moves to another line.
    pub fn is_line(&self) -> bool {
        matches!(self.what, EventKind::Line { .. })
    }
}

#[doc(hidden)]
impl Store {
    pub fn starting_at(first: u64) -> Store {
        Store { first, events: Vec::new() }
    }

    /// The ordinal of the first event after `instant`, or the end of the range if there is none.
    pub fn first_after(&self, instant: Instant) -> u64 {
        self.first + self.events.partition_point(|event| event.at <= instant) as u64
    }
}

#[doc(hidden)]
impl Invariants {
    pub fn into_broken(mut self) -> Vec<InvariantViolation> {
        self.take_violations()
    }
}
