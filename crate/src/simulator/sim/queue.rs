//! The queue of scheduled items, ordered by time and then by insertion order.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::trace::{Cause, FrameLossReason, LostIn};
use super::{Fault, ProcessId};
use crate::protocol::node::{CallId, Command, ConnId, EventId, Input, Instant, SliceToken};

/// A scheduled item.
///
/// - `run` is the run of the process that the item is addressed to. An item for an earlier run is dropped without an
///   event.
/// - `connection` is the number of a connection, whereas `conn` identifies one of its two ends.
/// - `side` is the index of the end that sends the data, except in `Reset`.
/// - `earlier` holds the additional causes of the item's event.
#[derive(Debug, Clone)]
pub(super) enum Item {
    /// The process handles an input.
    Input {
        process: ProcessId,
        run: u32,
        input: Box<Input>,
    },
    /// The process learns that its writes up to `up_to` have moved into the send buffer.
    Written {
        process: ProcessId,
        run: u32,
        conn: ConnId,
        up_to: u64,
    },
    /// The process handles [`Input::Slice`] with this token.
    Slice {
        process: ProcessId,
        run: u32,
        token: SliceToken,
    },
    /// The process's timer may have expired.
    Tick {
        process: ProcessId,
        run: u32,
    },
    Command(Box<QueuedCommand>),
    /// A SYN reaches the target host.
    Syn {
        connection: u64,
    },
    /// The SYN-ACK reaches the connecting end.
    SynAck {
        connection: u64,
    },
    /// The pipe's oldest write reaches the receiving kernel.
    Arrive {
        connection: u64,
        side: usize,
    },
    /// The receiving process reads buffered data.
    Read {
        connection: u64,
        side: usize,
    },
    /// An ACK or a window update reaches the sending kernel.
    Acknowledge {
        connection: u64,
        side: usize,
    },
    /// The hold on the pipe's oldest write expires.
    Release {
        connection: u64,
        side: usize,
    },
    /// The network closes both ends of a connection that it has cut.
    CloseCutConnection {
        connection: u64,
    },
    /// The kernel at the end `side` retransmits its unacknowledged segments.
    Retransmit {
        connection: u64,
        side: usize,
    },
    /// RST reaches the end `side`.
    Reset {
        connection: u64,
        side: usize,
    },
    /// Records an event for data that has been discarded on its way to the end `conn`.
    Lost {
        conn: ConnId,
        write: Cause,
        len: u64,
        place: LostIn,
        why: FrameLossReason,
    },
    /// A fault is injected.
    Fault {
        fault: Fault,
        earlier: Vec<EventId>,
    },
    /// The boot time of the process has elapsed.
    Boot {
        process: ProcessId,
        run: u32,
    },
    /// A timer that a program has set with [`super::World::wake`] fires.
    Wake {
        token: u64,
        earlier: Vec<EventId>,
    },
    /// A client program moves to this line.
    Line {
        program: u32,
        line: u32,
        earlier: Vec<EventId>,
    },
}

/// A queued command.
#[derive(Debug, Clone)]
pub(super) struct QueuedCommand {
    pub process: ProcessId,
    pub call: CallId,
    pub command: Command,
    pub earlier: Vec<EventId>,
}

#[derive(Debug, Clone)]
pub(super) struct Entry {
    pub at: Instant,
    pub cause: Option<Cause>,
    pub item: Item,
}

/// Orders the heap by time. Ordinals are unique, so items with the same time are popped in FIFO order, and the slot
/// never affects the order.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Key {
    at: Instant,
    /// How many items were pushed before this one.
    ordinal: u64,
    /// The item's index in [`Queue::slots`].
    slot: u32,
}

/// The heap holds only small keys. The larger items stay in `slots`, so that sifting does not move them.
#[derive(Debug, Clone, Default)]
pub(super) struct Queue {
    heap: BinaryHeap<Reverse<Key>>,
    slots: Vec<Option<(Option<Cause>, Item)>>,
    /// The indexes of the empty slots.
    free: Vec<u32>,
    next_ordinal: u64,
}

impl Queue {
    pub(crate) fn push(&mut self, at: Instant, cause: Option<Cause>, item: Item) {
        let kept = Some((cause, item));
        let slot = match self.free.pop() {
            Some(slot) => {
                self.slots[slot as usize] = kept;
                slot
            }
            None => {
                self.slots.push(kept);
                self.slots.len() as u32 - 1
            }
        };

        self.heap.push(Reverse(Key { at, ordinal: self.next_ordinal, slot }));
        self.next_ordinal += 1;
    }

    /// How many items have been popped.
    pub(crate) fn popped(&self) -> u64 {
        self.next_ordinal - self.heap.len() as u64
    }

    pub(crate) fn next_at(&self) -> Option<Instant> {
        self.heap.peek().map(|Reverse(key)| key.at)
    }

    pub(crate) fn pop_until(&mut self, limit: Instant) -> Option<Entry> {
        if self.next_at()? > limit {
            return None;
        }

        let Reverse(Key { at, slot, .. }) = self.heap.pop()?;
        let (cause, item) = self.slots.get_mut(slot as usize)?.take()?;
        self.free.push(slot);
        Some(Entry { at, cause, item })
    }

    /// Removes every scheduled fault, and frees its slot.
    pub(crate) fn remove_faults(&mut self) {
        for Reverse(key) in &self.heap {
            let slot = &mut self.slots[key.slot as usize];
            if let Some((_, Item::Fault { .. })) = slot {
                *slot = None;
                self.free.push(key.slot);
            }
        }

        self.heap
            .retain(|Reverse(key)| self.slots[key.slot as usize].is_some());
    }

    /// The time and ordinal of every queued item, in no particular order.
    pub(crate) fn keys(&self) -> impl Iterator<Item = (Instant, u64)> + '_ {
        self.heap.iter().map(|Reverse(key)| (key.at, key.ordinal))
    }
}
