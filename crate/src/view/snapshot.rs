//! A run between two events, read-only. Scenes and narration are computed from this alone.

use super::Story;
use crate::experiment::Lab;
use crate::sim::{Event, Timeline};

#[derive(Clone, Copy)]
pub(crate) struct Snapshot<'a> {
    pub lab: &'a Lab,
    /// Computed at least up to `ordinal`. What it has beyond that is ignored.
    pub story: &'a Story,
    /// How many events have happened.
    pub ordinal: u64,
    timeline: &'a Timeline<Lab>,
    branch: u32,
}

impl<'a> Snapshot<'a> {
    /// `lab` is a state on this branch of the timeline: its position or its frontier.
    pub fn new(lab: &'a Lab, story: &'a Story, timeline: &'a Timeline<Lab>, branch: u32) -> Snapshot<'a> {
        Snapshot { lab, story, ordinal: lab.world().next_ordinal(), timeline, branch }
    }

    /// The first event after the warm-up.
    pub fn first_event(&self) -> u64 {
        self.timeline.first_ordinal()
    }

    /// An event that has happened.
    pub fn event(&self, ordinal: u64) -> Option<&'a Event> {
        self.timeline.event_at(self.branch, ordinal).filter(|_| ordinal < self.ordinal)
    }
}
