//! The queue of scheduled items, ordered by time and then by insertion order.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::trace::{Cause, LostIn, LostWhy};
use super::{Fault, ProcessId};
use crate::node::{CallId, Command, ConnId, EventId, Input, Instant, SliceToken};

/// A scheduled item. `run` is the run of the process that it is addressed to. An item for an earlier run is dropped
/// without an event.
#[derive(Debug, Clone)]
pub(super) enum Item {
    Input {
        process: ProcessId,
        run: u32,
        input: Box<Input>,
    },
    Written {
        process: ProcessId,
        run: u32,
        conn: ConnId,
        up_to: u64,
    },
    Slice {
        process: ProcessId,
        run: u32,
        token: SliceToken,
    },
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
    Lost {
        conn: ConnId,
        write: Cause,
        len: u64,
        place: LostIn,
        why: LostWhy,
    },
    Fault {
        fault: Fault,
        earlier: Vec<EventId>,
    },
    Boot {
        process: ProcessId,
        run: u32,
    },
    Wake {
        token: u64,
        earlier: Vec<EventId>,
    },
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

/// The time, the insertion number and the slot of an item. Insertion numbers are unique, so items with the same time
/// are popped in FIFO order, and the slot never affects the order.
type Key = (Instant, u64, u32);

/// The heap holds only small keys. The larger items stay in `slots`, so that sifting does not move them.
#[derive(Debug, Clone, Default)]
pub(super) struct Queue {
    heap: BinaryHeap<Reverse<Key>>,
    slots: Vec<Option<(Option<Cause>, Item)>>,
    free: Vec<u32>,
    next_ordinal: u64,
}

impl Queue {
    pub fn push(&mut self, at: Instant, cause: Option<Cause>, item: Item) {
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

        self.heap.push(Reverse((at, self.next_ordinal, slot)));
        self.next_ordinal += 1;
    }

    /// How many items have been popped.
    pub fn popped(&self) -> u64 {
        self.next_ordinal - self.heap.len() as u64
    }

    pub fn next_at(&self) -> Option<Instant> {
        self.heap.peek().map(|Reverse((at, ..))| *at)
    }

    pub fn pop_until(&mut self, limit: Instant) -> Option<Entry> {
        if self.next_at()? > limit {
            return None;
        }

        let Reverse((at, _, slot)) = self.heap.pop()?;
        let (cause, item) = self.slots.get_mut(slot as usize)?.take()?;
        self.free.push(slot);
        Some(Entry { at, cause, item })
    }

    /// Removes every scheduled fault, and frees its slot.
    pub fn remove_faults(&mut self) {
        self.heap.retain(|Reverse((_, _, slot))| {
            let removed = self.slots[*slot as usize].take_if(|(_, item)| matches!(item, Item::Fault { .. }));
            if removed.is_some() {
                self.free.push(*slot);
            }
            removed.is_none()
        });
    }

    /// The time and insertion number of every queued item, in no particular order.
    pub fn keys(&self) -> impl Iterator<Item = (Instant, u64)> + '_ {
        self.heap.iter().map(|Reverse((at, ordinal, _))| (*at, *ordinal))
    }
}
