//! One history of an experiment, computed one event at a time, and a position in it.
//!
//! Only [`Run::advance`] simulates new events; seeking is limited to those that have been computed. An action discards
//! everything after the position, and the story is then rebuilt from the stored events, also by `advance`.

mod actions;
mod details;
mod frame_names;

pub(super) use actions::{Intervention, Placement};

use std::sync::Arc;

use self::actions::Taken;
use self::frame_names::FrameNames;
use super::story::{StepKind, Story, StoryBuilder, since};
use super::{Snapshot, Unplayable};
use crate::experiment::{Experiment, Lab};
use crate::node::Instant;
use crate::sim::{Event, ReplayDiverged, Replayable, Store, Timeline};

/// A cluster on its way to t = 0.
pub(super) struct WarmUp {
    lab: Lab,
    events: Store,
}

impl WarmUp {
    /// `seed` replaces the experiment's own.
    pub fn new(experiment: Arc<Experiment>, seed: Option<u64>) -> Result<WarmUp, Unplayable> {
        Ok(WarmUp { lab: Lab::new(experiment, seed).map_err(Unplayable::Config)?, events: Store::default() })
    }

    /// Simulates one event. At t = 0 it returns the run, and must not be called again.
    pub fn advance(&mut self) -> Result<Option<Run>, Unplayable> {
        if self.lab.step_warm_up(&mut self.events).map_err(Unplayable::Cold)? {
            return Ok(None);
        }
        let (lab, events) = (&self.lab, std::mem::take(&mut self.events));
        let begun = lab.begun().unwrap_or(lab.now());
        Ok(Some(Run {
            timeline: Timeline::new(lab.seed(), &lab.experiment().name, lab.clone(), events),
            begun,
            builder: StoryBuilder::new(lab, begun),
            names: FrameNames::default(),
            taken: Vec::new(),
            has_ended: false,
        }))
    }
}

#[derive(Clone)]
pub(super) struct Run {
    timeline: Timeline<Lab>,
    /// t = 0.
    begun: Instant,
    builder: StoryBuilder,
    names: FrameNames,
    /// The reader's actions, oldest first.
    taken: Vec<Taken>,
    has_ended: bool,
}

impl Run {
    /// Adds one event to the story, and simulates it first if it is new. False once the run has ended.
    pub fn advance(&mut self) -> bool {
        let (branch, ordinal) = (self.timeline.position().branch, self.story().next_ordinal());
        if self.is_story_current() {
            self.has_ended = !self.timeline.compute(1);
            self.builder.note_processing(ordinal, self.timeline.frontier());
        }
        let Some(event) = self.timeline.event_at(branch, ordinal) else { return false };
        self.builder.observe(event, self.timeline.frontier(), &self.timeline);
        self.names.update(&self.builder.story, &self.timeline);
        if let Some(taken) = self.taken.last_mut() {
            taken.observe(event);
        }
        true
    }

    /// Computes the run to its end, and sorts the story's frames.
    pub fn complete(&mut self) {
        while self.advance() {}
        self.builder.story.sort_frames();
    }

    /// Whether the story covers every simulated event. It does not right after the warm-up or an action.
    pub fn is_story_current(&self) -> bool {
        self.story().next_ordinal() >= self.timeline.computed(self.timeline.position().branch)
    }

    pub fn has_ended(&self) -> bool {
        self.has_ended
    }

    pub fn story(&self) -> &Story {
        &self.builder.story
    }

    /// The state at the position.
    pub fn lab(&self) -> &Lab {
        self.timeline.state()
    }

    /// The state after the last simulated event.
    pub fn frontier(&self) -> &Lab {
        self.timeline.frontier()
    }

    pub fn snapshot(&self) -> Snapshot<'_> {
        Snapshot::new(self.lab(), self.story(), &self.timeline, self.timeline.position().branch)
    }

    pub fn frontier_snapshot(&self) -> Snapshot<'_> {
        Snapshot::new(self.frontier(), self.story(), &self.timeline, self.timeline.position().branch)
    }

    pub fn event(&self, ordinal: u64) -> Option<&Event> {
        self.timeline.event_at(self.timeline.position().branch, ordinal)
    }

    /// The position in microseconds since t = 0.
    pub fn at(&self) -> i64 {
        since(self.begun, self.timeline.position().at)
    }

    /// When an event happens; 0 if there is none.
    pub fn at_event(&self, ordinal: u64) -> i64 {
        self.event(ordinal).map_or(0, |event| since(self.begun, event.at))
    }

    /// How many events have happened.
    pub fn ordinal(&self) -> u64 {
        self.timeline.position().ordinal
    }

    pub fn at_end(&self) -> bool {
        self.has_ended && self.ordinal() >= self.story().next_ordinal()
    }

    /// Moves to just after the last event at or before `at`.
    pub fn seek(&mut self, at: i64) -> Result<(), ReplayDiverged> {
        self.seek_unclamped(at.min(self.story().end))
    }

    /// As [`Run::seek`], but the clock may pass the last event.
    pub fn seek_unclamped(&mut self, at: i64) -> Result<(), ReplayDiverged> {
        self.timeline.seek_computed(Instant(self.begun.0 + at.max(0).unsigned_abs())).map(|_| ())
    }

    /// Moves to where `ordinal` events have happened.
    pub fn seek_ordinal(&mut self, ordinal: u64) -> Result<(), ReplayDiverged> {
        self.timeline.seek_ordinal(ordinal.min(self.story().next_ordinal())).map(|_| ())
    }

    /// Moves to just after this event.
    pub fn seek_event(&mut self, event: u64) -> Result<(), ReplayDiverged> {
        self.seek_ordinal(event.saturating_add(1))
    }

    /// Moves to the next or previous stop, if there is one.
    pub fn step(&mut self, kind: StepKind, forward: bool, fold: bool) -> Result<(), ReplayDiverged> {
        match self.story().step(kind, forward, self.ordinal(), fold) {
            Some(ordinal) => self.seek_ordinal(ordinal),
            None => Ok(()),
        }
    }
}
