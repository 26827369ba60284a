//! The reader's actions that a replay has still to take, and how far the run must be computed before the next one.
//!
//! A run with a fixed end is simply computed until it has reached the action. A live run has no end, and is computed
//! only up to a *horizon*. That is set to each action in turn, so that the run does not compute far past an action.
//! Only a fault on a frame gets a slightly later horizon, because the frame may be late.

use crate::presentation::history::action::{ActionEntry, TimePosition, UserAction};
use crate::presentation::history::run::{Run, ScheduledAction};

/// The longest run that a version 1 share link can refer to.
const VERSION_1_RUN_US_MAX: i64 = 600_000_000;

pub(super) struct PendingActions {
    /// The next action is on top.
    stack: Vec<ScheduledAction>,
}

impl PendingActions {
    pub(super) fn new(oldest_first: &[ScheduledAction]) -> PendingActions {
        PendingActions { stack: oldest_first.iter().rev().cloned().collect() }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.stack.is_empty()
    }

    pub(super) fn clear(&mut self) {
        self.stack.clear();
    }

    /// Whether any action is a control, such as killing a node, which only a live run can take.
    pub(super) fn need_live_run(&self) -> bool {
        self.stack.iter().any(|scheduled| {
            matches!(scheduled, ScheduledAction::AtTime(ActionEntry { action: UserAction::Control(_), .. }))
        })
    }

    /// Removes the next action, if the run has been computed far enough to take it.
    pub(super) fn pop_due(&mut self, run: &Run) -> Option<ScheduledAction> {
        self.stack.pop_if(|next| match next {
            // A live run is fully computed when it has reached the horizon that `next_horizon` gave for this action.
            ScheduledAction::AtTime(_) if run.is_live() => run.is_fully_computed(),
            _ => run.has_reached(next),
        })
    }

    /// How far a live run may be computed before it takes the next action, if there is one.
    pub(super) fn next_horizon(&self, run: &Run) -> Option<TimePosition> {
        let ScheduledAction::AtTime(ActionEntry { position, action }) = self.stack.last()? else {
            // A version 1 link gives an event's number, which does not say at what time the action happens.
            return Some(end_of_instant(VERSION_1_RUN_US_MAX));
        };

        // A link names a frame by the time at which it was sent. An earlier release may have made the link, and today's
        // clients can send the same frame a little later, for example after a request that the release did not have.
        // The *drift* is the most that a frame can be late. It is `None` if nothing in this run can delay one.
        let affects_frame = matches!(action, UserAction::FrameFault { .. } | UserAction::FrameError { .. });
        if affects_frame && let Some(drift_us) = run.frame_drift_us() {
            return Some(end_of_instant(position.us + drift_us));
        }
        Some(*position)
    }
}

/// The position after all events of an instant.
pub(super) fn end_of_instant(us: i64) -> TimePosition {
    TimePosition { us, events: usize::MAX }
}
