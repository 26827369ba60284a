//! Lets the client that owns the network ask to be woken at a certain time. Only the earliest time is kept.
//!
//! That time is cleared before each iteration of `drive`. Each part of the client that is still waiting then registers
//! its time again, so a timer never has to be cancelled.

use super::Network;
use crate::kafka::client::outbox::Outbox;
use crate::protocol::node::earliest;

impl Network {
    pub(crate) fn clear_wakeup(&mut self) {
        self.wakeup_ms = None;
    }

    pub(crate) fn wake_at(&mut self, at_ms: Option<i64>) {
        self.wakeup_ms = earliest(&[self.wakeup_ms, at_ms]);
    }

    /// Whether `at_ms` has been reached. If not, the client is woken then.
    pub(crate) fn reached(&mut self, at_ms: i64, outbox: &Outbox<'_>) -> bool {
        let reached = at_ms <= outbox.now_ms();
        if !reached {
            self.wake_at(Some(at_ms));
        }
        reached
    }

    /// Like [`Network::ready`], and wakes the client when a reconnect backoff or throttle ends.
    pub(crate) fn ready_or_wake(&mut self, node: i32, outbox: &mut Outbox<'_>) -> bool {
        let ready = self.ready(node, outbox);
        if !ready {
            self.wake_at(self.poll_at_ms(node, outbox.now_ms()));
        }
        ready
    }

    /// `retry.backoff.ms` from now, and always in the future.
    pub(crate) fn retry_at_ms(&self, outbox: &Outbox<'_>) -> i64 {
        outbox.now_ms().saturating_add(self.settings.retry_backoff_ms.max(1))
    }
}
