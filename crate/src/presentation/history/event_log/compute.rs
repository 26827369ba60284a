//! Extends the event log by running the simulation (the *lab*) to its next event.
//!
//! The lab executes a queue that is ordered by time, and some entries of that queue, such as a TCP ACK, cause no event.
//! Suppose that an ACK is due at 12 ms and the next event at 20 ms. A search for an event up to 15 ms finds none, but
//! it executes the ACK. The lab has then *idled* until 15 ms, which is recorded so that a replay can do the same.

use super::EventLog;
use super::idling::Idling;
use super::replay::HashCheck;
use crate::protocol::node::Instant;
use crate::simulator::sim::Replayable;

impl EventLog {
    /// Computes the next event, unless the programs have ended. Returns whether there was an event.
    pub(crate) fn compute(&mut self) -> bool {
        let has_advanced = self.latest_lab.step(&mut self.events);
        if has_advanced {
            self.finish_event();
        }
        has_advanced
    }

    /// Computes the next event, unless it is after `limit`. Returns whether there was an event.
    ///
    /// Several events can share an instant, and the caller may have to replay a saved action between two of them. So
    /// repeated calls stop once the log has `events_at_limit_max` events at `limit`. `usize::MAX` allows all of them.
    pub(crate) fn compute_until(&mut self, limit: Instant, events_at_limit_max: usize) -> bool {
        let is_capped = events_at_limit_max < usize::MAX;
        let has_reached_cap = is_capped && self.count_newest_events_at(limit) >= events_at_limit_max;
        let last_allowed = if has_reached_cap { microsecond_before(limit) } else { limit };

        if self.latest_lab.step_until(last_allowed, &mut self.events) {
            self.finish_event();
            return true;
        }

        self.idling.extend_to(last_allowed);
        // `computed_until` is an exclusive bound. Even at the cap, every event before `limit` has been computed.
        self.computed_until = self.computed_until.max(limit);
        false
    }

    fn count_newest_events_at(&self, instant: Instant) -> usize {
        self.events
            .iter()
            .rev()
            .take_while(|event| event.at == instant)
            .count()
    }

    /// Records what the newest event has changed.
    fn finish_event(&mut self) {
        self.idling = Idling::default();
        self.computed_until = self.computed_until.max(self.latest_lab.now());
        self.hash_checks.extend(HashCheck::if_due(&self.latest_lab));
        self.program_activity.record_java_notes(&self.latest_lab);
        self.program_activity.record_processed(&self.latest_lab);
        self.add_temporary_keyframe(&self.latest_lab, self.actions.len());
    }
}

pub(super) fn microsecond_before(instant: Instant) -> Instant {
    Instant(instant.0.saturating_sub(1))
}
