//! Moves an event log's position, the point of the run that the reader looks at, and rebuilds the simulation there.
//!
//! The simulation (a [`Lab`]) is deterministic. So a replay takes the nearest stored clone, a keyframe, and repeats the
//! events and the reader's actions from there. It compares state hashes with the first run's, to detect a defect that
//! breaks determinism.

use std::cell::OnceCell;

use super::keyframes::ReplayState;
use super::{EventLog, Position};
use crate::lab::simulation::Lab;
use crate::protocol::node::Instant;
use crate::simulator::sim::{NoTrace, ReplayDiverged, Replayable};

/// The number of events between two state hashes.
const CHECK_EVERY: u64 = 32;

/// A lab's state hash after so many events.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct HashCheck {
    pub event_count: u64,
    hash: u64,
}

impl HashCheck {
    pub(super) fn if_due(lab: &Lab) -> Option<HashCheck> {
        let event_count = lab.next_ordinal();
        event_count
            .is_multiple_of(CHECK_EVERY)
            .then(|| HashCheck { event_count, hash: lab.state_hash() })
    }
}

/// The state that a replay has reached. It is the state at the position, unless `result` reports a divergence.
pub(super) struct ReplayOutcome {
    pub state: ReplayState,
    result: Result<(), ReplayDiverged>,
}

impl EventLog {
    /// The simulation at the position. That is `latest_lab` at the end of the log, and a replayed copy anywhere else.
    pub(crate) fn lab_at_position(&self) -> &Lab {
        if self.is_position_at_latest() {
            return &self.latest_lab;
        }
        // `replayed` is empty if no seek has led here, as when the position was at the end of the log and more events
        // were then computed. A divergence is ignored, because only a seek can report one.
        &self.replayed.get_or_init(|| self.replay(None).state).lab
    }

    /// Moves to just after the last computed event and the last action at or before `at`.
    pub(crate) fn seek(&mut self, at: Instant) -> Result<(), ReplayDiverged> {
        let at = at.max(self.earliest_position().at);
        let event_count = self.first_stored_ordinal() + self.events.partition_point(|event| event.at <= at) as u64;
        self.go_to(self.position_at(event_count, at))
    }

    /// Moves to where so many events have happened, or as close as possible.
    pub(crate) fn seek_event_count(&mut self, event_count: u64) -> Result<(), ReplayDiverged> {
        let earliest = self.earliest_position();
        let event_count = event_count.clamp(earliest.event_count, self.event_count());
        let last_event = event_count.checked_sub(1).and_then(|ordinal| self.event(ordinal));
        let at = last_event.map_or(earliest.at, |event| event.at);
        self.go_to(self.position_at(event_count, at))
    }

    /// Moves to just before an action. Returns false if that is before the earliest position.
    pub(crate) fn seek_before_action(&mut self, index: usize) -> Result<bool, ReplayDiverged> {
        if index < self.earliest_position().action_count {
            return Ok(false);
        }
        let Some(taken) = self.actions.get(index) else { return Ok(false) };

        self.go_to(Position { event_count: taken.event_count, action_count: index, at: taken.at })?;
        Ok(true)
    }

    /// The position after so many events at the instant `at`, with all the actions that were taken up to there.
    fn position_at(&self, event_count: u64, at: Instant) -> Position {
        let action_count = self
            .actions
            .partition_point(|taken| (taken.event_count, taken.at) <= (event_count, at));
        Position { event_count, action_count, at }
    }

    fn go_to(&mut self, position: Position) -> Result<(), ReplayDiverged> {
        self.position = position;
        let previous = self.replayed.take();
        if self.is_position_at_latest() {
            return Ok(());
        }

        let ReplayOutcome { state, result } = self.replay(previous);
        self.replayed = OnceCell::from(state);
        result
    }

    /// Replays to the position, from the nearest keyframe, or from the `previous` replay's state if that is nearer.
    pub(super) fn replay(&self, previous: Option<ReplayState>) -> ReplayOutcome {
        let target = self.position;
        let mut state = self
            .keyframes
            .nearest(target.event_count, target.action_count, previous);
        loop {
            let event_count = state.event_count();
            let remaining_actions = &self.actions[state.action_count..target.action_count];
            for taken in remaining_actions
                .iter()
                .take_while(|taken| taken.event_count == event_count)
            {
                taken.apply(&mut state.lab);
                state.action_count += 1;
            }
            if event_count >= target.event_count {
                return ReplayOutcome { state, result: Ok(()) };
            }

            let has_event = state.lab.step_until(Instant(u64::MAX), &mut NoTrace);
            if !has_event || !self.matches_first_run(&state.lab) {
                return ReplayOutcome { state, result: Err(ReplayDiverged { ordinal: event_count + 1 }) };
            }
            self.add_temporary_keyframe(&state.lab, state.action_count);
        }
    }

    /// Keeps a copy of `lab`, which is right after an event, if one is due. Only Java is so slow to replay that a step
    /// back needs such extra keyframes. In other runs, copying them costs more than it saves.
    pub(super) fn add_temporary_keyframe(&self, lab: &Lab, action_count: usize) {
        if self.program_activity.has_java_notes() {
            self.keyframes.add_temporary_if_due(lab, action_count);
        }
    }

    /// Compares a replayed lab's state hash with the first run's, if a comparison is due.
    fn matches_first_run(&self, lab: &Lab) -> bool {
        let Some(replayed) = HashCheck::if_due(lab) else { return true };
        let index = self
            .hash_checks
            .partition_point(|check| check.event_count < replayed.event_count);
        self.hash_checks.get(index) == Some(&replayed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::simulator::experiment::reader::read_default;
    use crate::simulator::sim::Event;

    const EXPERIMENT: &str = r#"
        title = { en = "t", zh = "t" }
        about = { en = "a", zh = "a" }
        cluster.node = [{ id = 1, roles = ["broker", "controller"] }]
        topic = [{ name = "t", assignment = [[1]] }]
        client = [{ name = "p", kind = "producer", program = "flush" }]
    "#;

    #[test]
    fn a_replay_that_differs_from_the_first_run_is_an_error() {
        let mut lab = Lab::new(read_default("t", "t.toml", EXPERIMENT, None).unwrap().into(), None).unwrap();
        let mut events: Vec<Event> = Vec::new();
        lab.warm_up(&mut events).unwrap();
        let mut event_log = EventLog::new(lab, events);
        while event_log.hash_checks.len() < 2 && event_log.compute_until(Instant(u64::MAX), usize::MAX) {}
        event_log.hash_checks[0].hash ^= 1;
        let event_count = event_log.hash_checks[0].event_count;
        assert_eq!(event_log.seek_event_count(event_count - 1), Ok(()));
        assert_eq!(event_log.seek_event_count(event_count), Err(ReplayDiverged { ordinal: event_count }));
    }
}
