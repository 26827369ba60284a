//! Released methods of [`Story`] (the frames, marks and records of a run) and of [`RecordStory`] (one record's
//! history).

use crate::history::story::{RecordStory, Story, StoryBuilder};
use crate::lab::Lab;
use crate::node::{EventId, Instant};
use crate::sim::{Event, Events};

/// Events in the order of their ordinals.
struct EventList<'a>(&'a [&'a Event]);

impl Events for EventList<'_> {
    fn get(&self, id: EventId) -> Option<&Event> {
        let index = self
            .0
            .binary_search_by_key(&id.ordinal, |event| event.id.ordinal)
            .ok()?;
        Some(self.0[index])
    }
}

#[doc(hidden)]
impl Story {
    /// The story of these events, which are consecutive. `lab` may be at any position in their run; transaction markers
    /// that it has not written yet appear as ordinary appends.
    pub fn tell(lab: &Lab, begun: Instant, events: &[&Event]) -> Story {
        let mut builder = StoryBuilder::new(lab, begun);
        for event in events {
            builder.observe(event, lab, &EventList(events), &[]);
        }
        builder.story.sort_frames();
        builder.story
    }

    /// Renumbers the frames by the instant of sending. No event may be added afterwards.
    pub(super) fn sort_frames(&mut self) {
        let old_indexes = self.in_sending_order((0..self.frames.len()).collect());
        let mut new_indexes = vec![0; old_indexes.len()];
        for (new, old) in old_indexes.iter().enumerate() {
            new_indexes[*old] = new;
        }

        self.frames = old_indexes.iter().map(|old| self.frames[*old]).collect();
        for (_, frame_index) in &mut self.writes {
            *frame_index = new_indexes[*frame_index];
        }
    }

    /// The instants of a lane's first and last activity. `fold` leaves out background traffic.
    pub fn span(&self, lane: usize, fold: bool) -> Option<(i64, i64)> {
        let [unfolded, folded] = *self.spans().get(lane)?;
        if fold { folded } else { unfolded }
    }

    /// The instants of key events, such as faults, ascending.
    pub fn moments(&self) -> Vec<i64> {
        let moments = self
            .marks
            .iter()
            .filter(|mark| mark.kind.is_moment() && !mark.background);
        moments.map(|mark| mark.at).collect()
    }
}

/// A record's state at a position.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RecordState {
    /// It was sent, and has no result and is in no log yet.
    Pending = 0,
    /// It was reported as sent, but is in no log yet.
    OkOnTheWay = 1,
    /// It is in a log, but the producer has no result yet.
    InLog = 2,
    /// It was reported as sent, and is in a log.
    OkInLog = 3,
    /// It was reported as sent, but was lost on its way or removed from the log.
    Lost = 4,
    Failed = 5,
    FailedButInLog = 6,
}

#[doc(hidden)]
impl RecordStory {
    /// Its state when `ordinal` events have happened; `None` before it was sent.
    pub fn state(&self, ordinal: u64) -> Option<RecordState> {
        let happened = |event: u64| event < ordinal;
        if !happened(self.sent) {
            return None;
        }

        // A landing is an append of the record to a log.
        let in_log = self.landing(ordinal).is_some();
        let ok = self.ok.is_some_and(|(event, _)| happened(event));
        let failed = self.failed.is_some_and(|(event, _)| happened(event));
        // A record that never reaches a log can only be lost on its way. Any other is lost when a log drops it.
        let lost = if self.landings.is_empty() {
            self.lost.is_some_and(happened)
        } else {
            self.landings.iter().any(|landing| landing.gone.is_some_and(happened))
        };

        if failed {
            return Some(if in_log { RecordState::FailedButInLog } else { RecordState::Failed });
        }
        if in_log {
            return Some(if ok { RecordState::OkInLog } else { RecordState::InLog });
        }
        if ok {
            return Some(if lost { RecordState::Lost } else { RecordState::OkOnTheWay });
        }
        Some(RecordState::Pending)
    }

    /// Its offset when `ordinal` events have happened; −1 while it is in no log.
    pub fn offset(&self, ordinal: u64) -> i64 {
        self.landing(ordinal).map_or(-1, |landing| landing.offset)
    }
}
