//! A run between two events, read-only. Scenes and narration are computed from this alone.

use bytes::Bytes;

use super::Run;
use crate::basics::message::Message;
use crate::lab::simulation::Lab;
use crate::presentation::history::accumulated::{History, Sender};
use crate::presentation::history::story::{FrameRow, Story};
use crate::simulator::sim::Event;

#[derive(Clone, Copy)]
pub(crate) struct Snapshot<'a> {
    pub lab: &'a Lab,
    /// The story, which may reach beyond `ordinal`. Users of a snapshot must ignore the rows of later events.
    pub story: &'a Story,
    /// How many events have happened.
    pub ordinal: u64,
    pub(crate) history: &'a History,
    run: &'a Run,
}

impl<'a> Snapshot<'a> {
    /// `lab` and `history` are both at the run's position, or both at its frontier.
    pub(super) fn new(run: &'a Run, lab: &'a Lab, history: &'a History) -> Snapshot<'a> {
        Snapshot { lab, story: run.story(), ordinal: lab.world().next_ordinal(), history, run }
    }

    pub(crate) fn is_live(&self) -> bool {
        self.run.is_live()
    }

    /// The bytes of a frame, with the size prefix.
    pub(crate) fn frame_bytes(&self, frame: &FrameRow) -> Option<Bytes> {
        self.run.frame_bytes(frame)
    }

    /// A group's lag so far, twice a second, each with its instant.
    pub(crate) fn lag_samples(&self, group: &str) -> impl DoubleEndedIterator<Item = (i64, i64)> {
        self.run.lag_samples(group, self.ordinal)
    }

    pub(crate) fn peak_lag(&self, group: &str) -> Option<i64> {
        self.run.peak_lag(group, self.ordinal)
    }

    /// The last reason that a client of a live run has had while it was at work.
    pub(crate) fn last_reason(&self, sender: Sender) -> Option<&'a Message> {
        self.run.last_reason(self.history, sender)
    }

    /// An event that has happened, unless a live run has discarded it.
    pub(crate) fn event(&self, ordinal: u64) -> Option<&'a Event> {
        if ordinal < self.ordinal { self.run.event(ordinal) } else { None }
    }
}
