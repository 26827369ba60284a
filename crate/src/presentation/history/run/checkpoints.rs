//! Checkpoints: copies of what a run has derived from its first so many events, which is its [`History`] and its
//! sequence diagram. `retention` decides when to take one.
//!
//! When the reader moves to an earlier position in the run, the history there is computed from the nearest checkpoint,
//! and not from the first event. When the reader acts there, the run is rewound to a checkpoint.

use super::Run;
use crate::presentation::history::accumulated::History;
use crate::presentation::history::diagram::{DiagramBuilder, DiagramCheckpoint};

#[derive(Clone)]
pub(super) struct Checkpoint {
    pub history: History,
    /// The diagram. In a run that has an end, only the first checkpoint has one.
    pub diagram: Option<DiagramCheckpoint>,
    /// The estimated memory of this checkpoint, and of all that the run has stored since the previous one. It is
    /// counted only in a run without an end, which must discard old checkpoints.
    pub bytes: usize,
}

impl Checkpoint {
    /// The checkpoint before the first event.
    pub(super) fn first(history: &History, builder: &mut DiagramBuilder) -> Checkpoint {
        Checkpoint { history: history.clone(), diagram: Some(builder.checkpoint()), bytes: 0 }
    }

    pub(super) fn event_count(&self) -> u64 {
        self.history.event_count
    }
}

impl Run {
    /// The history at the oldest checkpoint. That is before the first event, unless the run has discarded events.
    pub(crate) fn oldest_history(&self) -> &History {
        &self.checkpoints[0].history
    }

    /// The last checkpoint that covers at most `event_count` events.
    pub(super) fn checkpoint_at(&self, event_count: u64) -> &Checkpoint {
        let first_later = self
            .checkpoints
            .partition_point(|checkpoint| checkpoint.event_count() <= event_count);
        &self.checkpoints[first_later.saturating_sub(1)]
    }

    /// The history at the reader's position. It is computed from the nearest checkpoint, and cached.
    pub(super) fn history_at_position(&self) -> &History {
        let position = self.events_at_position();
        if position == self.history.event_count {
            return &self.history;
        }
        self.history_at_position
            .get_or_init(|| self.extend_to_position(self.checkpoint_at(position).history.clone()))
    }

    /// Updates the cached history after a seek. After a short step forward, it is extended. Otherwise it is dropped,
    /// and is computed again on demand.
    pub(super) fn update_history_cache(&mut self) {
        let Some(cached) = self.history_at_position.take() else { return };
        let position = self.events_at_position();
        let since_checkpoint = self.checkpoint_at(position).event_count()..=position;
        let is_cache_needed = position != self.history.event_count;
        if is_cache_needed && since_checkpoint.contains(&cached.event_count) {
            self.history_at_position = self.extend_to_position(cached).into();
        }
    }

    fn extend_to_position(&self, mut history: History) -> History {
        for event in (history.event_count..self.events_at_position()).filter_map(|ordinal| self.event(ordinal)) {
            history.add(event, self.latest_lab(), &self.event_log);
        }
        history
    }

    /// Takes the diagram and the history back to the last checkpoint that has both, at or before the reader's position.
    pub(super) fn restore_checkpoint(&mut self) {
        let position = self.events_at_position();
        let is_usable = |checkpoint: &Checkpoint| checkpoint.event_count() <= position && checkpoint.diagram.is_some();
        let index = self.checkpoints.iter().rposition(is_usable).unwrap_or(0);
        self.checkpoints.truncate(index + 1);
        if let Checkpoint { history, diagram: Some(diagram), .. } = &self.checkpoints[index] {
            self.builder.restore(diagram);
            self.history = history.clone();
        }

        self.bytes_since_keyframe = 0;
        self.retained_bytes = 0;
        self.clear_caches();
    }

    /// Drops what is computed on demand. Call this when events have been discarded.
    pub(super) fn clear_caches(&mut self) {
        self.history_at_position.take();
        self.frame_names.take();
    }
}
