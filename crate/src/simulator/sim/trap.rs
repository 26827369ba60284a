//! Traps inject a fault into the n-th frame of one API between two processes.
//!
//! A trap is first *set*, and later *armed*. It counts frames only once it is armed. But a response has no API key, so
//! a trap for responses tracks the matching requests as soon as it is set.
//!
//! A trap from `lose_next_response` differs in two ways: it is armed at once, and it matches the frames of any client.

use super::Machine;
use super::fault::Fault;
use super::frame_fault::{FrameAction, FrameId, REQUEST_CORRELATION_ID_AT, RESPONSE_CORRELATION_ID_AT, int_at};
use super::link::ACCEPTING;
use super::process::ProcessId;
use super::queue::Item;
use super::trace::Cause;
use super::world::World;
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::Duration;

/// How long after `lose_next_response` has dropped a response the connection closes. It is long enough for the user to
/// see the producer wait.
const CLOSES_AFTER: Duration = Duration::from_ms(1_000);

/// Selects a frame and the fault to inject. `client` is the process that opened the connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Trap {
    pub client: ProcessId,
    pub server: ProcessId,
    pub api_key: i16,
    /// Whether the fault affects a response, rather than a request.
    pub response: bool,
    /// Which of the matching frames is affected, counted from 1.
    pub nth: u64,
    pub action: FrameAction,
}

#[derive(Debug, Clone)]
struct TrapState {
    trap: Trap,
    /// Whether the trap's `client` is ignored.
    is_for_any_client: bool,
    armed: bool,
    /// The number of matching frames since the trap was armed.
    matching_frames: u64,
    /// The frame that has triggered the trap.
    triggered_by: Option<FrameId>,
}

impl TrapState {
    /// Whether this is a trap of `lose_next_response` that has not been triggered or cancelled.
    fn awaits_any_client(&self) -> bool {
        self.is_for_any_client && self.armed && self.triggered_by.is_none()
    }

    /// Whether the trap concerns this API between these two processes, in either direction.
    fn concerns(&self, client: ProcessId, server: ProcessId, api_key: i16) -> bool {
        let is_for_client = self.trap.client == client || self.awaits_any_client();
        is_for_client && self.trap.server == server && self.trap.api_key == api_key
    }

    /// Counts a matching frame, if the trap is armed. Returns the fault to inject if it is the n-th one.
    fn count_frame(&mut self, write: Cause) -> Option<Fault> {
        if !self.armed {
            return None;
        }
        self.matching_frames += 1;
        if self.matching_frames != self.trap.nth {
            return None;
        }

        let write_id = FrameId::of(write)?;
        self.triggered_by = Some(write_id);
        Some(Fault::Frame { write: write_id, action: self.trap.action })
    }
}

/// The traps of a world. There are usually none, in which case a send costs only one check.
#[derive(Debug, Clone, Default)]
pub(super) struct Traps {
    set: Vec<TrapState>,
    /// API keys of requests without a response yet, by connection and correlation id.
    open_requests: BTreeMap<(u64, i32), i16>,
}

impl Traps {
    /// Forgets the request that this response belongs to, and returns its API key.
    fn take_open_request(&mut self, connection: u64, response: &[u8]) -> Option<i16> {
        let correlation_id = int_at(response, RESPONSE_CORRELATION_ID_AT)?;
        self.open_requests.remove(&(connection, correlation_id))
    }
}

/// The API key of a request, which follows its size.
fn request_api_key(request: &[u8]) -> Option<i16> {
    request.get(4..)?.first_chunk().map(|key| i16::from_be_bytes(*key))
}

impl<M: Machine> World<M> {
    /// Adds a trap and returns its index. It counts no frames until [`World::arm`] is called.
    pub fn set_trap(&mut self, trap: Trap) -> usize {
        self.traps.set.push(TrapState {
            trap,
            is_for_any_client: false,
            armed: false,
            matching_frames: 0,
            triggered_by: None,
        });
        self.traps.set.len() - 1
    }

    /// Drops the server's next response of this API, to any client, and cuts its connection. If earlier calls are still
    /// pending, this one applies to the response after theirs.
    pub(crate) fn lose_next_response(&mut self, server: ProcessId, api_key: i16) {
        let nth = 1 + self.responses_to_lose(server) as u64;
        let action = FrameAction::CutBefore(CLOSES_AFTER);
        // `client` is only a placeholder, since this trap is for any client.
        let trap = Trap { client: server, server, api_key, response: true, nth, action };
        self.traps.set.push(TrapState {
            trap,
            is_for_any_client: true,
            armed: true,
            matching_frames: 0,
            triggered_by: None,
        });
    }

    /// How many calls of `lose_next_response` for this server are still pending.
    pub(crate) fn responses_to_lose(&self, server: ProcessId) -> usize {
        self.traps
            .set
            .iter()
            .filter(|state| state.awaits_any_client() && state.trap.server == server)
            .count()
    }

    /// Starts counting frames. The n-th one produces a [`super::Change::Fault`].
    pub fn arm(&mut self, trap: usize) {
        if let Some(state) = self.traps.set.get_mut(trap) {
            state.armed = true;
        }
    }

    /// Drops the scheduled faults, and disarms the traps.
    ///
    /// Resuming a process is a scheduled fault too, so a paused process stays paused. It refuses connections from now
    /// on, because clients would otherwise wait for it.
    pub(crate) fn cancel_faults(&mut self) {
        self.queue.remove_faults();
        self.refuses_while_paused = true;
        for state in &mut self.traps.set {
            state.armed = false;
        }
    }

    /// The index of the trap that this frame triggered.
    pub fn trap_of(&self, write: FrameId) -> Option<usize> {
        self.traps
            .set
            .iter()
            .position(|state| state.triggered_by == Some(write))
    }

    /// Checks a frame against the traps, and schedules the fault of any that it triggers. The end `side` of the
    /// connection is sending the frame, and `write` is the effect that sends it.
    pub(super) fn check_traps(&mut self, connection: u64, side: usize, write: Cause, bytes: &[u8]) {
        if self.traps.set.is_empty() {
            return;
        }
        let Some((sender, receiver)) = self.between(connection, side) else { return };
        let is_cut = self
            .connections
            .get(&connection)
            .is_some_and(|tcp| tcp.pipes[side].cut.is_some());
        if is_cut {
            // Frames on a cut connection do not count, just as a proxy would not see them after a cut.
            return;
        }

        let is_response = side == ACCEPTING;
        let (client, server) = if is_response { (receiver, sender) } else { (sender, receiver) };
        let traps = &mut self.traps;
        let api_key = if is_response { traps.take_open_request(connection, bytes) } else { request_api_key(bytes) };
        let Some(api_key) = api_key else { return };

        for state in &mut traps.set {
            if !state.concerns(client, server, api_key) {
                continue;
            }

            let has_trapped_direction = state.trap.response == is_response;
            if has_trapped_direction {
                if let Some(fault) = state.count_frame(write) {
                    self.queue
                        .push(self.now, Some(write), Item::Fault { fault, earlier: Vec::new() });
                }
            } else if state.trap.response
                && let Some(correlation_id) = int_at(bytes, REQUEST_CORRELATION_ID_AT)
            {
                // The frame is a request whose response the trap has to recognize later.
                traps.open_requests.insert((connection, correlation_id), api_key);
            }
        }
    }
}
