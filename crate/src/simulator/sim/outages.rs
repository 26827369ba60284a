//! Cut links and powered-off hosts. The sender's kernel keeps undeliverable TCP segments and retransmits them with
//! exponential backoff. As in TCP, no data is reordered, or dropped while its sender has power.
//!
//! A *segment* here is a TCP segment, which is a queue [`Item`] that crosses the network: a SYN, a SYN-ACK, data or an
//! RST. The failed attempts are not simulated. A segment is set aside when it cannot arrive, and once the outage ends,
//! it is queued again for the time of the sender's next attempt.
//!
//! A `connection` is the number of a TCP connection, `tcp` is its state, and `side` is the index of the sending end.
//! `by` is the event of the fault that restores a link.

use super::Machine;
use super::link::{ACCEPTING, CONNECTING, opposite};
use super::process::ProcessId;
use super::queue::Item;
use super::trace::Cause;
use super::world::World;
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::protocol::node::{Duration, EventId, Instant};

/// Linux's initial retransmission timeouts (`TCP_RTO_MIN`, `TCP_TIMEOUT_INIT`) and its maximum (`TCP_RTO_MAX`).
const DATA_TIMEOUT: Duration = Duration::from_ms(200);
const CONNECT_TIMEOUT: Duration = Duration::from_ms(1_000);
const TIMEOUT_MAX: Duration = Duration::from_ms(120_000);

#[derive(Debug, Clone, Default)]
pub(super) struct Outages {
    /// The blocked (sender, receiver) pairs.
    cuts: BTreeSet<(ProcessId, ProcessId)>,
    /// The processes that are cut off from every other.
    isolated: BTreeSet<ProcessId>,
    /// The segments that await retransmission, by connection and sending side.
    undelivered: BTreeMap<(u64, usize), Undelivered>,
}

#[derive(Debug, Clone)]
struct Undelivered {
    /// When the first segment failed to arrive. The retransmission backoff counts from here.
    since: Instant,
    /// The segments in their original order of arrival.
    items: Vec<(Item, Option<Cause>)>,
}

impl Outages {
    /// The number of cuts and of undelivered segments, for the state hash.
    pub(crate) fn len(&self) -> (u64, u64) {
        let segments = self
            .undelivered
            .values()
            .map(|undelivered| undelivered.items.len() as u64)
            .sum();
        ((self.cuts.len() + self.isolated.len()) as u64, segments)
    }

    fn is_empty(&self) -> bool {
        self.cuts.is_empty() && self.isolated.is_empty() && self.undelivered.is_empty()
    }

    fn is_cut(&self, (from, to): (ProcessId, ProcessId)) -> bool {
        // A node that is both broker and controller still reaches itself.
        let is_isolated = from != to && (self.isolated.contains(&from) || self.isolated.contains(&to));
        is_isolated || self.cuts.contains(&(from, to))
    }
}

impl<M: Machine> World<M> {
    pub(super) fn cut_link(&mut self, from: ProcessId, to: ProcessId) {
        self.outages.cuts.insert((from, to));
    }

    pub(super) fn isolate(&mut self, process: ProcessId) {
        self.outages.isolated.insert(process);
    }

    pub(super) fn reconnect(&mut self, process: ProcessId, by: EventId) {
        if self.outages.isolated.remove(&process) {
            self.schedule_retransmissions(|sender, receiver| sender == process || receiver == process, by);
        }
    }

    /// Restores one direction of a link. Undelivered segments arrive with the sender's next retransmission.
    pub(super) fn restore_link(&mut self, from: ProcessId, to: ProcessId, by: EventId) {
        if self.outages.cuts.remove(&(from, to)) {
            self.schedule_retransmissions(|sender, receiver| sender == from && receiver == to, by);
        }
    }

    /// Schedules the retransmissions to a host that has power again. The host no longer knows the connections from
    /// before the power cut, so a peer that retransmits on one of them gets an RST.
    pub(super) fn restore_power(&mut self, host: ProcessId, by: EventId) {
        self.schedule_retransmissions(|_, receiver| receiver == host, by);

        // A power cut sets aside only SYNs. Data on an old connection was lost when it reached the powered-off host,
        // which `first_missed_at` records. So only the RST for its retransmission is scheduled here.
        for (connection, tcp) in self.connections.iter() {
            for (side, end) in tcp.ends.iter().enumerate() {
                if end.process == host
                    && let Some(since) = end.first_missed_at
                {
                    let at = next_retransmission(since, self.now, DATA_TIMEOUT);
                    self.queue
                        .push(at, Some(by.into()), Item::Reset { connection: *connection, side: opposite(side) });
                }
            }
        }
    }

    /// Schedules the next retransmission on each pipe for whose sender and receiver `is_restored` holds.
    fn schedule_retransmissions(&mut self, is_restored: impl Fn(ProcessId, ProcessId) -> bool, by: EventId) {
        let pipes: Vec<(u64, usize)> = self.outages.undelivered.keys().copied().collect();
        for (connection, side) in pipes {
            let Some((sender, receiver)) = self.between(connection, side) else { continue };
            if !is_restored(sender, receiver) {
                continue;
            }

            let Some(undelivered) = self.outages.undelivered.get(&(connection, side)) else { continue };
            let is_handshake = matches!(undelivered.items.first(), Some((Item::Syn { .. } | Item::SynAck { .. }, _)));
            let timeout = if is_handshake { CONNECT_TIMEOUT } else { DATA_TIMEOUT };
            let at = next_retransmission(undelivered.since, self.now, timeout);
            self.queue
                .push(at, Some(by.into()), Item::Retransmit { connection, side });
        }
    }

    /// Keeps a segment for retransmission if its link is cut or it is a SYN to a powered-off host. Otherwise returns
    /// the item.
    pub(super) fn defer_if_unreachable(&mut self, item: Item, cause: Option<Cause>) -> Option<Item> {
        // The fast path: without an outage, only a SYN can be undeliverable, if its target is powered off.
        if self.outages.is_empty() && !matches!(item, Item::Syn { .. }) {
            return Some(item);
        }

        // `side` is that of the segment's sender. A `Reset` item names its receiver.
        let (connection, side) = match item {
            Item::Syn { connection } => (connection, CONNECTING),
            Item::SynAck { connection } => (connection, ACCEPTING),
            Item::Arrive { connection, side } => (connection, side),
            Item::Reset { connection, side } => (connection, opposite(side)),
            _ => return Some(item),
        };

        let Some((from, to)) = self.between(connection, side) else { return Some(item) };
        let is_powered_off = matches!(item, Item::Syn { .. }) && self.process(to).is_some_and(|host| host.powered_off);
        let outages = &mut self.outages;
        let is_cut = outages.is_cut((from, to));
        // Even on a restored link, a segment must queue behind those that still await retransmission.
        let has_backlog = outages.undelivered.contains_key(&(connection, side));
        if !is_powered_off && !is_cut && !has_backlog {
            return Some(item);
        }

        let undelivered = outages
            .undelivered
            .entry((connection, side))
            .or_insert(Undelivered { since: self.now, items: Vec::new() });
        undelivered.items.push((item, cause));
        None
    }

    /// Requeues all undelivered segments of `side` for immediate arrival, unless the link has been cut again. If the
    /// sender has lost power in the meantime, its data is discarded instead. `restored_by` is the fault that ended the
    /// outage.
    pub(super) fn retransmit(&mut self, connection: u64, side: usize, restored_by: Option<Cause>) {
        let Some(direction) = self.between(connection, side) else { return };
        if self.outages.is_cut(direction) {
            return;
        }

        let Some(undelivered) = self.outages.undelivered.remove(&(connection, side)) else { return };
        if let Some(tcp) = self.connections.get_mut(&connection) {
            if tcp.ends[side].has_lost_power
                && let Some(restored_by) = restored_by
            {
                return self.discard_in_flight(connection, side, restored_by);
            }
            // The trace then names the end of the outage as a cause of each delivery.
            for write in &mut tcp.pipes[side].in_flight {
                write.held_by = restored_by.map(|cause| cause.event);
            }
        }

        for (item, original_cause) in undelivered.items {
            self.queue.push(self.now, original_cause, item);
        }
    }
}

/// The time of the first retransmission after `now`. The timeout starts as `first` at `since` and doubles with every
/// attempt, up to [`TIMEOUT_MAX`].
fn next_retransmission(since: Instant, now: Instant, first: Duration) -> Instant {
    let mut at = since + first;
    let mut wait = first;
    while at <= now {
        wait = Duration(wait.0 * 2).min(TIMEOUT_MAX);
        at += wait;
    }
    at
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retransmission_backs_off_exponentially() {
        let retransmission_ms =
            |now_ms: u64| next_retransmission(Instant(0), Instant(now_ms * 1_000), DATA_TIMEOUT).0 / 1_000;
        for (now_ms, expected_ms) in [(0, 200), (199, 200), (200, 600), (600, 1_400), (1_400, 3_000), (3_000, 6_200)] {
            assert_eq!(retransmission_ms(now_ms), expected_ms, "at {now_ms} ms");
        }
        assert_eq!(next_retransmission(Instant(0), Instant(900_000_000), DATA_TIMEOUT).0 / 1_000, 924_600);
    }
}
