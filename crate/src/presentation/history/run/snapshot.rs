//! A run between two events, read-only. The page's pictures and a lesson's captions are computed from this alone.

use bytes::Bytes;

use super::Run;
use crate::basics::message::Message;
use crate::lab::simulation::Lab;
use crate::presentation::history::accumulated::{ClientRef, History};
use crate::presentation::history::diagram::{Diagram, FrameRow};
use crate::simulator::sim::Event;

/// The state after the first `event_count` events of a run.
#[derive(Clone, Copy)]
pub(crate) struct RunSnapshot<'a> {
    /// The whole simulation.
    pub lab: &'a Lab,
    /// The sequence diagram of the whole run. Users of a snapshot must ignore the rows of later events.
    pub diagram: &'a Diagram,
    /// How many events have happened.
    pub event_count: u64,
    /// The state accumulated from those events, such as the result of each send.
    pub(crate) history: &'a History,
    run: &'a Run,
}

impl<'a> RunSnapshot<'a> {
    /// `lab` and `history` must be at the same point of the run.
    pub(super) fn new(run: &'a Run, lab: &'a Lab, history: &'a History) -> RunSnapshot<'a> {
        RunSnapshot { lab, diagram: run.diagram(), event_count: lab.world().next_ordinal(), history, run }
    }

    /// Whether the run has no end, as in the playground.
    pub(crate) fn is_live(&self) -> bool {
        self.run.is_live()
    }

    /// The bytes of a frame, with the size prefix.
    pub(crate) fn frame_bytes(&self, frame: &FrameRow) -> Option<Bytes> {
        self.run.frame_bytes(frame)
    }

    /// A group's lag so far, sampled twice a second. Each sample is the microseconds since t = 0, and the lag.
    pub(crate) fn lag_samples(&self, group: &str) -> impl DoubleEndedIterator<Item = (i64, i64)> {
        self.run.lag_samples(group, self.event_count)
    }

    pub(crate) fn peak_lag(&self, group: &str) -> Option<i64> {
        self.run.peak_lag(group, self.event_count)
    }

    /// Why a client was last stalled, before it ended. Only a live run tracks that.
    pub(crate) fn last_reason(&self, client_ref: ClientRef) -> Option<&'a Message> {
        self.run.last_reason(self.history, client_ref)
    }

    /// An event that has happened, unless a live run has discarded it.
    pub(crate) fn event(&self, ordinal: u64) -> Option<&'a Event> {
        if ordinal < self.event_count { self.run.event(ordinal) } else { None }
    }
}
