//! Applies the reader's actions, such as killing a broker, to the simulation (the *lab*), and records them for replays.
//!
//! The lab also changes between two events, because some entries of its queue, such as a TCP ACK, cause no event. To
//! run such entries is called *idling*. If the last event is at 10 ms, an ACK is due at 12 ms and the reader acts at
//! 15 ms, then the ACK must run before the action, and again in each replay. So an action records how far to idle.

use super::compute::microsecond_before;
use super::idling::Idling;
use super::{EventLog, Position};
use crate::lab::simulation::{Action, Lab};
use crate::protocol::node::Instant;
use crate::simulator::sim::Replayable;

/// An action of the reader, with what a replay needs to repeat it.
#[derive(Clone)]
pub(super) struct RecordedAction {
    /// How many events had happened before the action.
    pub event_count: u64,
    pub at: Instant,
    /// The instant up to which the lab idles before the action.
    idling_before: Idling,
    action: Action,
}

impl RecordedAction {
    pub(super) fn apply(&self, lab: &mut Lab) {
        self.idling_before.apply(lab);
        lab.act(self.at, &self.action);
    }
}

impl EventLog {
    /// Applies and records an action at the position, the point of the run that the reader looks at. Call
    /// [`EventLog::discard_future`] first.
    pub(crate) fn act(&mut self, action: Action) {
        let Position { event_count, at, .. } = self.position;
        let taken = RecordedAction { event_count, at, idling_before: self.idling_before_action(at), action };
        taken.apply(&mut self.latest_lab);

        self.actions.push(taken);
        self.position.action_count = self.actions.len();
        // `idling` is how far the lab has idled since its last event or action, so it starts over here.
        self.idling = Idling::default();
        // The cached copy of the lab at the position lacks the action.
        self.replayed.take();
    }

    /// How far the lab must idle before an action at the instant `at`.
    fn idling_before_action(&self, at: Instant) -> Idling {
        // A seek can move the position beyond the time up to which events have been computed. An event may be due in
        // between, and idling would execute it without storing it. So the lab idles no further than it already has.
        if at > self.computed_until {
            return self.idling;
        }

        // If the reader has let the lab run up to the position, it has idled already. After a rewind, it has stopped at
        // its last event. In both cases it idles up to just before the action, so the action has the same result.
        let mut idling = self.idling;
        idling.extend_to(microsecond_before(at));
        idling
    }

    /// Whether, before this event, the reader has sent a direct command to the cluster, such as killing a broker.
    pub(crate) fn has_direct_control(&self, ordinal: u64) -> bool {
        let mut earlier = self.actions.iter().take_while(|taken| taken.event_count <= ordinal);
        earlier.any(|taken| matches!(taken.action, Action::Control(_)))
    }
}
