//! Decides when a run saves its state, which trades memory for the time that a seek takes. It saves a *keyframe* (a
//! clone of the simulation) and, separately, a [`Checkpoint`] (a copy of what it has derived from the events).
//!
//! This file has the policy for a run that has an end, and keeps all its events. `live_retention` has the policy for a
//! run without an end. Memory is estimated and not measured, so that every build reaches a limit at the same event.

use super::Run;
use super::checkpoints::Checkpoint;
use crate::simulator::sim::Event;

/// The fewest events between two keyframes. They replay in well under a millisecond.
const KEYFRAME_EVERY: u64 = 256;

/// The fewest events between two checkpoints of a run that has an end.
pub(super) const CHECKPOINT_EVERY: u64 = 8 * KEYFRAME_EVERY;

/// Checkpoints get larger as the run grows, so the gap between two is at least the number of events divided by this.
const CHECKPOINT_GAP_DIVISOR: u64 = 8;

/// The estimated memory of a server's state in a keyframe, for each file on its disk.
pub(super) const KEYFRAME_BYTES_PER_FILE: usize = 1_000;

impl Run {
    /// Adds a keyframe or a checkpoint if one is due. Call this after each event that is added to the sequence diagram.
    pub(super) fn update_checkpoints(&mut self) {
        let event_count = self.history.event_count;
        let event_bytes = self.event(event_count - 1).map_or(0, Event::estimated_bytes);
        self.bytes_since_keyframe += event_bytes;
        if self.is_live() {
            self.update_live_checkpoints(event_count);
            return;
        }

        self.retained_bytes += event_bytes;
        self.add_keyframe_if_due(event_count);
        self.stop_programs_if_too_large();
        self.add_checkpoint_if_due(event_count);
    }

    /// The run cannot discard events to free memory, so at the limit it ends by stopping its programs.
    fn stop_programs_if_too_large(&mut self) {
        // After a rewind, the diagram is rebuilt from the stored events, and `retained_bytes` is counted again with it.
        // That count is complete only when the diagram has caught up with the simulation.
        if self.is_diagram_current() {
            self.event_log.enforce_memory_limit(self.retained_bytes);
        }
    }

    fn add_keyframe_if_due(&mut self, event_count: u64) {
        let is_due = event_count.is_multiple_of(KEYFRAME_EVERY) && self.is_keyframe_worth_its_size();
        if is_due && self.event_log.ensure_keyframe(event_count) {
            let lab = self.event_log.latest_lab();
            let (file_count, _) = lab.disk_usage();
            self.bytes_since_keyframe = 0;
            self.retained_bytes += file_count * KEYFRAME_BYTES_PER_FILE + lab.programs().clone_bytes();
        }
    }

    /// Whether the events since the last keyframe are at least half as large as the programs' state, which a keyframe
    /// copies. That state grows with the run, so without this rule the total cost of keyframes would be quadratic.
    pub(super) fn is_keyframe_worth_its_size(&self) -> bool {
        2 * self.bytes_since_keyframe >= self.latest_lab().programs().clone_bytes()
    }

    fn add_checkpoint_if_due(&mut self, event_count: u64) {
        let gap = event_count - self.checkpoint_at(event_count).event_count();
        if gap >= CHECKPOINT_EVERY.max(event_count / CHECKPOINT_GAP_DIVISOR) {
            self.checkpoints
                .push(Checkpoint { history: self.history.clone(), diagram: None, bytes: 0 });
        }
    }
}
