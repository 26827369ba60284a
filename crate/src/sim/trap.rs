//! Traps inject a fault into the n-th frame of one API between two processes.
//!
//! A response has no API key, so a trap for responses tracks the matching requests as soon as it is set. It counts
//! frames only once it is armed.

use super::Machine;
use super::fault::Fault;
use super::frame_fault::{FrameAction, WriteId, int_at};
use super::process::ProcessId;
use super::queue::Item;
use super::trace::Cause;
use super::world::World;
use crate::node::Duration;
use crate::ordered::BTreeMap;

/// After a response that the reader has chosen to lose: long enough to see its producer wait.
const CLOSES_AFTER: Duration = Duration::from_ms(1_000);

/// Selects a frame and the fault to inject. `client` is the process that opened the connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Trap {
    pub client: ProcessId,
    pub server: ProcessId,
    pub api_key: i16,
    pub response: bool,
    /// Counted from 1.
    pub nth: u64,
    pub action: FrameAction,
}

#[derive(Debug, Clone)]
struct TrapState {
    trap: Trap,
    /// It ignores the trap's `client`.
    is_for_any_client: bool,
    armed: bool,
    seen: u64,
    triggered_by: Option<WriteId>,
}

impl TrapState {
    fn awaits_any_client(&self) -> bool {
        self.is_for_any_client && self.armed && self.triggered_by.is_none()
    }
}

/// Usually empty, in which case a send costs only one check.
#[derive(Debug, Clone, Default)]
pub(super) struct Traps {
    set: Vec<TrapState>,
    /// API keys of requests without a response yet, by connection and correlation id.
    open_requests: BTreeMap<(u64, i32), i16>,
}

impl<M: Machine> World<M> {
    /// Adds a trap and returns its index. It counts no frames until [`World::arm`] is called.
    pub fn set_trap(&mut self, trap: Trap) -> usize {
        self.traps
            .set
            .push(TrapState { trap, is_for_any_client: false, armed: false, seen: 0, triggered_by: None });
        self.traps.set.len() - 1
    }

    /// Cuts the connection in place of the server's next response of this API. Each further call loses one more.
    pub(crate) fn lose_next_response(&mut self, server: ProcessId, api_key: i16) {
        let nth = 1 + self.responses_to_lose(server) as u64;
        let trap =
            Trap { client: server, server, api_key, response: true, nth, action: FrameAction::CutBefore(CLOSES_AFTER) };
        self.traps
            .set
            .push(TrapState { trap, is_for_any_client: true, armed: true, seen: 0, triggered_by: None });
    }

    pub(crate) fn responses_to_lose(&self, server: ProcessId) -> usize {
        self.traps
            .set
            .iter()
            .filter(|set| set.awaits_any_client() && set.trap.server == server)
            .count()
    }

    /// Starts counting frames. The n-th one produces a [`super::Change::Fault`].
    pub fn arm(&mut self, trap: usize) {
        if let Some(set) = self.traps.set.get_mut(trap) {
            set.armed = true;
        }
    }

    /// Drops the scheduled faults, and disarms the traps. A paused process then never resumes, so nothing waits for it.
    pub(crate) fn cancel_faults(&mut self) {
        self.queue.remove_faults();
        self.refuses_while_paused = true;
        self.traps.set.iter_mut().for_each(|set| set.armed = false);
    }

    /// The index of the trap that this frame triggered.
    pub fn trap_of(&self, write: WriteId) -> Option<usize> {
        self.traps.set.iter().position(|set| set.triggered_by == Some(write))
    }

    /// Checks an outgoing frame against the traps, and schedules the fault of any that it triggers.
    pub(super) fn check_traps(&mut self, connection: u64, side: usize, write: Cause, bytes: &[u8]) {
        if self.traps.set.is_empty() {
            return;
        }
        let Some(between) = self.between(connection, side) else { return };
        if self
            .connections
            .get(&connection)
            .is_some_and(|link| link.pipes[side].cut.is_some())
        {
            // Frames on a cut connection do not count, just as a proxy would not see them after a cut.
            return;
        }
        let response = side == 1;
        let (client, server) = if response { (between.1, between.0) } else { between };
        let traps = &mut self.traps;
        let key = match response {
            false => bytes
                .get(4..)
                .and_then(|bytes| bytes.first_chunk())
                .map(|key| i16::from_be_bytes(*key)),
            true => {
                int_at(bytes, 4).and_then(|correlation_id| traps.open_requests.remove(&(connection, correlation_id)))
            }
        };
        let Some(key) = key else { return };
        for set in &mut traps.set {
            let trap = &set.trap;
            if (trap.server, trap.api_key) != (server, key) || trap.client != client && !set.awaits_any_client() {
                continue;
            }
            if trap.response != response {
                if let (false, Some(correlation_id)) = (response, int_at(bytes, 8)) {
                    traps.open_requests.insert((connection, correlation_id), key);
                }
                continue;
            }
            set.seen += u64::from(set.armed);
            if set.armed
                && set.seen == trap.nth
                && let Some(write_id) = WriteId::of(write)
            {
                set.triggered_by = Some(write_id);
                let fault = Fault::Frame { write: write_id, action: trap.action };
                self.queue
                    .push(self.now, Some(write), Item::Fault { fault, earlier: Vec::new() });
            }
        }
    }
}
