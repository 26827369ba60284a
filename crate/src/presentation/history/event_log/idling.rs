//! Tracks how far the simulation was run forward without producing an event, so that a replay can do the same.
//!
//! Some entries of the simulator's queue cause no event. A search for the next event up to some instant executes them,
//! even if it then finds none. This *idling* changes the simulation, but does not show in the list of events. So it is
//! stored with the reader's next action, and a replay repeats it before that action.

use crate::lab::simulation::Lab;
use crate::protocol::node::Instant;
use crate::simulator::sim::NoTrace;

/// How far a simulation has idled since its last event or action. By default it has not idled.
#[derive(Clone, Copy, Default)]
pub(super) struct Idling {
    until: Option<Instant>,
}

impl Idling {
    pub(super) fn has_begun(self) -> bool {
        self.until.is_some()
    }

    /// Makes the idling last at least until `instant`.
    pub(super) fn extend_to(&mut self, instant: Instant) {
        self.until = Some(self.until.map_or(instant, |until| until.max(instant)));
    }

    /// Makes the idling, if there is any, last at most until `instant`.
    pub(super) fn cap_at(&mut self, instant: Instant) {
        self.until = self.until.map(|until| until.min(instant));
    }

    /// Runs `lab` forward in the same way.
    pub(super) fn apply(self, lab: &mut Lab) {
        if let Some(until) = self.until {
            lab.step_until(until, &mut NoTrace);
        }
    }
}
