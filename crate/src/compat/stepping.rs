//! Released methods that step through a run. Their `fold` leaves out background traffic.

use crate::history::story::{ShownTraffic, StepDirection, StepKind, Story, Stride};
use crate::session::{Session, SessionError};

impl ShownTraffic {
    pub(super) fn from_fold(fold: bool) -> ShownTraffic {
        if fold { ShownTraffic::Foreground } else { ShownTraffic::All }
    }
}

impl Stride {
    pub(super) fn from_flags(kind: StepKind, forward: bool, fold: bool) -> Stride {
        let direction = if forward { StepDirection::Forward } else { StepDirection::Back };
        Stride { kind, direction, traffic: ShownTraffic::from_fold(fold) }
    }
}

impl Story {
    /// The nearest stop of this kind after the position `ordinal`, or before it.
    pub fn step(&self, kind: StepKind, forward: bool, ordinal: u64, fold: bool) -> Option<u64> {
        self.next_stop(ordinal, Stride::from_flags(kind, forward, fold))
    }

    /// The distinct instants at which something is drawn, ascending. With `fold`, background rows are left out.
    pub fn beats(&self, fold: bool) -> Vec<i64> {
        self.beats_of(ShownTraffic::from_fold(fold))
    }
}

impl Session {
    /// Moves to the next or previous event of this kind, if there is one. With `fold`, background traffic is skipped.
    pub fn step(&mut self, kind: StepKind, forward: bool, fold: bool) -> Result<(), SessionError> {
        self.seek_stop(Stride::from_flags(kind, forward, fold))
    }

    /// The distinct instants at which something is drawn, ascending. With `fold`, background rows are left out.
    pub fn beats(&self, fold: bool) -> Result<Vec<i64>, SessionError> {
        Ok(self.run()?.story().beats(fold))
    }
}
