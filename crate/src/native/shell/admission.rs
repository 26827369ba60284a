//! Decides which connections are accepted: Kafka's quotas (`ConnectionQuotas`), and the limit on open sockets.
//!
//! A quota blocks or rejects as in Kafka. At the socket limit, a new connection replaces an idle one instead, so that
//! forgotten sockets lock out neither clients nor other nodes.
//!
//! The *protected* listener is the inter-broker listener, if the broker has others too. As in Kafka, the broker-wide
//! `max.connections` neither blocks nor closes its connections. At the socket limit, the protected listener and the
//! controller's listeners have *priority*: their connections may replace a client's even if that is not idle.

use std::cell::RefCell;
use std::collections::HashMap;
use std::net::{IpAddr, SocketAddr};
use std::rc::Rc;

use tokio::sync::Notify;
use tracing::warn;

use super::connection::Connection;
use super::limits::{ConnectionLimits, ListenerLimits};
use super::{Core, Shell};
use crate::kafka::network::socket_limits::{IDLE_AFTER, SocketLimit};
use crate::native::logging::{NETWORK, Throttle};
use crate::protocol::node::{CloseReason, ConnId, Instant, ListenerId, Node};

pub(super) struct Admission {
    pub limits: ConnectionLimits,
    sockets_max: usize,
    counts: Rc<Counts>,
    // The rate limits of the three warnings.
    blocked: Throttle,
    rejected: Throttle,
    out_of_sockets: Throttle,
}

#[derive(Default)]
struct Counts {
    by_listener: RefCell<HashMap<ListenerId, usize>>,
    by_address: RefCell<HashMap<PeerAddress, usize>>,
    slot_freed: Notify,
}

/// An address's connections to the broker's listeners are counted apart from those to the controller's.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct PeerAddress {
    ip: IpAddr,
    is_to_controller: bool,
}

/// Counts an accepted connection against the quotas until it is dropped.
pub(super) struct Slot {
    counts: Rc<Counts>,
    listener: ListenerId,
    address: PeerAddress,
}

impl Drop for Slot {
    fn drop(&mut self) {
        decrement(&self.counts.by_listener, self.listener);
        decrement(&self.counts.by_address, self.address);
        self.counts.slot_freed.notify_waiters();
    }
}

fn decrement<K: std::hash::Hash + Eq>(counts: &RefCell<HashMap<K, usize>>, key: K) {
    let mut counts = counts.borrow_mut();
    match counts.get_mut(&key) {
        Some(count) if *count > 1 => *count -= 1,
        _ => {
            counts.remove(&key);
        }
    }
}

impl Admission {
    pub(crate) fn new(limits: ConnectionLimits, sockets_max: usize) -> Admission {
        Admission {
            limits,
            sockets_max,
            counts: Rc::default(),
            blocked: Throttle::once_a_minute(),
            rejected: Throttle::once_a_minute(),
            out_of_sockets: Throttle::once_a_minute(),
        }
    }

    /// The limits of a listener, if it has any.
    fn listener(&self, listener: ListenerId) -> Option<&ListenerLimits> {
        self.limits.listeners.get(listener.0 as usize)
    }

    /// The number of connections to all of the controller's listeners, or else to all of the broker's.
    fn count_of_role(&self, is_controller: bool) -> usize {
        let counts = self.counts.by_listener.borrow();
        let of_role = counts.iter().filter(|(id, _)| {
            self.listener(**id)
                .is_some_and(|limits| limits.is_controller == is_controller)
        });
        of_role.map(|(_, count)| count).sum()
    }

    /// Whether the listener may take another connection. Warns if it may not. A listener without limits always may.
    fn check_slots(&mut self, listener: ListenerId, now: Instant) -> bool {
        let Some(quota) = self.limits.listeners.get(listener.0 as usize) else { return true };
        let count = self.counts.by_listener.borrow().get(&listener).copied().unwrap_or(0);

        // Find the limit that has been reached, if any, and its key for the warning.
        let (key, limit) = if count >= quota.total {
            (quota.key.as_str(), quota.total)
        } else if !quota.is_protected && self.count_of_role(quota.is_controller) >= self.limits.total {
            ("max.connections", self.limits.total)
        } else {
            return true;
        };

        self.blocked.run(now, |_| {
            warn!(target: NETWORK, key, limit, "New connections wait until others close. Raise the key to allow more");
        });
        false
    }

    /// Counts a new connection. Returns `None` if the peer's address has too many.
    fn take_slot(&mut self, listener: ListenerId, peer: SocketAddr, now: Instant) -> Option<Slot> {
        let quota = self.listener(listener);
        let ip = peer.ip().to_canonical();
        let address = PeerAddress { ip, is_to_controller: quota.is_some_and(|quota| quota.is_controller) };
        let (key, limit) = match self.limits.per_ip_overrides.get(&ip) {
            Some(limit) => ("max.connections.per.ip.overrides", *limit),
            None => ("max.connections.per.ip", self.limits.per_ip),
        };

        let count = self.counts.by_address.borrow().get(&address).copied().unwrap_or(0);
        if quota.is_some() && count >= limit {
            self.rejected.run(now, |suppressed| {
                warn!(target: NETWORK, %ip, key, limit, suppressed, "Rejected a connection: its address has too many. Raise the key to allow more");
            });
            return None;
        }

        *self.counts.by_listener.borrow_mut().entry(listener).or_default() += 1;
        *self.counts.by_address.borrow_mut().entry(address).or_default() += 1;
        Some(Slot { counts: Rc::clone(&self.counts), listener, address })
    }

    /// Whether other nodes depend on the listener.
    fn has_priority(&self, listener: ListenerId) -> bool {
        self.listener(listener)
            .is_some_and(|quota| quota.is_controller || quota.is_protected)
    }
}

impl<N: Node + 'static> Shell<N> {
    /// Admits an accepted connection, and waits while its listener is at its quota. Returns `None` if it is rejected.
    pub(super) async fn admit(self: &Rc<Self>, listener: ListenerId, peer: SocketAddr) -> Option<Slot> {
        let counts = Rc::clone(&self.core.borrow().admission.counts);
        while !self.core.borrow_mut().has_slot(listener) {
            counts.slot_freed.notified().await;
        }

        let mut core = self.core.borrow_mut();
        let now = core.now;
        let has_priority = core.admission.has_priority(listener);
        let slot = core.admission.take_slot(listener, peer, now)?;
        core.close_excess_connections();
        let has_room = core.make_room_for_socket(has_priority);
        self.drain(&mut core);
        has_room.then_some(slot)
    }
}

impl<N> Core<N> {
    fn has_slot(&mut self, listener: ListenerId) -> bool {
        self.refresh_limits();
        self.admission.check_slots(listener, self.now)
    }

    fn refresh_limits(&mut self) {
        self.now = self.clock.now().mono;
        if let Some(refresh) = &mut self.refresh {
            refresh(&mut self.node, &mut self.admission.limits);
        }
    }

    /// Applies quotas that were raised or lowered while the node runs.
    pub(super) fn apply_changed_quotas(&mut self) {
        self.refresh_limits();
        self.close_excess_connections();
        self.admission.counts.slot_freed.notify_waiters();
    }

    /// Closes the least recently used connections above `max.connections`, except on the protected listener. The limit
    /// applies to the broker's listeners and to the controller's separately.
    fn close_excess_connections(&mut self) {
        for is_controller in [false, true] {
            while self.admission.count_of_role(is_controller) > self.admission.limits.total {
                let least_recently_used = self.oldest(|connection, listener| {
                    let quota = self.admission.listener(listener)?;
                    let is_candidate = quota.is_controller == is_controller && !quota.is_protected;
                    is_candidate.then(|| connection.activity.last.get())
                });
                let Some(conn) = least_recently_used else { break };
                self.disconnect(conn, CloseReason::Reset);
            }
        }
    }

    /// Returns whether there is room for another socket. At the limit, it makes room by closing the connection that has
    /// been idle longest. If none is idle and the new socket has priority, it closes the least recently used connection
    /// of a client.
    pub(super) fn make_room_for_socket(&mut self, has_priority: bool) -> bool {
        let limit = self.admission.sockets_max;
        if self.usage.sockets.get() < limit {
            return true;
        }

        self.admission.out_of_sockets.run(self.now, |suppressed| {
            warn!(target: NETWORK, limit, suppressed, "{}", SocketLimit::Sockets.warning());
        });

        let mut to_close = self.longest_idle();
        if to_close.is_none() && has_priority {
            to_close = self.least_recently_used_client();
        }
        let Some(conn) = to_close else { return false };
        self.disconnect(conn, CloseReason::Reset);
        true
    }

    fn longest_idle(&self) -> Option<ConnId> {
        self.oldest(|connection, _| idle_since(connection).filter(|since| *since <= self.now))
    }

    /// Every connection to a listener without priority counts as a client's.
    fn least_recently_used_client(&self) -> Option<ConnId> {
        self.oldest(
            |connection, listener| {
                if self.admission.has_priority(listener) { None } else { Some(connection.activity.last.get()) }
            },
        )
    }

    /// The accepted connection for which `instant` returns the earliest time. Those for which it returns `None` are
    /// skipped.
    pub(super) fn oldest(&self, instant: impl Fn(&Connection, ListenerId) -> Option<Instant>) -> Option<ConnId> {
        let candidates = self.connections.iter().filter_map(|(conn, connection)| {
            let listener = connection.slot.as_ref()?.listener;
            Some((instant(connection, listener)?, *conn))
        });
        candidates.min().map(|(_, conn)| conn)
    }
}

/// The time from which a connection counts as idle. It never does while the node works on one of its requests.
fn idle_since(connection: &Connection) -> Option<Instant> {
    let awaits_response = connection.gate.is_paused_by_node() && connection.writer.outbox.borrow().is_empty();
    if awaits_response {
        return None;
    }

    // A peer that has never sent a byte counts as idle from the start.
    let last = connection.activity.last.get();
    Some(if connection.activity.has_sent.get() { last + IDLE_AFTER } else { last })
}
