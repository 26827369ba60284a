//! Queries about when things are drawn in the sequence diagram, from which the page lays out its time axis.
//!
//! The things are frames (arrows between the lanes of two processes) and marks (events on one lane). Times are
//! microseconds since t = 0.

use std::collections::BinaryHeap;

use super::{Diagram, ShownTraffic};

/// The first and the last time at which something is drawn in a lane. `None` if nothing is.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct LaneActivity {
    pub all: Option<(i64, i64)>,
    /// The same without background traffic, such as idle heartbeats.
    pub foreground: Option<(i64, i64)>,
}

impl LaneActivity {
    fn extend(&mut self, from_us: i64, to_us: i64, is_background: bool) {
        let widened = |span: Option<(i64, i64)>| {
            let (first, last) = span.unwrap_or((from_us, to_us));
            Some((from_us.min(first), to_us.max(last)))
        };
        self.all = widened(self.all);
        if !is_background {
            self.foreground = widened(self.foreground);
        }
    }
}

impl Diagram {
    /// The activity of each lane, in the order of the lanes.
    pub(crate) fn lane_activities(&self) -> Vec<LaneActivity> {
        let mut activities = vec![LaneActivity::default(); self.lanes.len()];
        for frame in &self.frames {
            activities[frame.from].extend(frame.sent_us, frame.end_us, frame.background);
            activities[frame.to].extend(frame.sent_us, frame.end_us, frame.background);
        }
        for mark in &self.marks {
            activities[mark.lane].extend(mark.at, mark.at, mark.background);
        }
        activities
    }

    /// Sorts frame ids by the time at which the frames were sent.
    pub(crate) fn in_sending_order(&self, frames: Vec<usize>) -> Vec<usize> {
        let key = |id: usize| {
            self.frame(id)
                .map(|frame| (frame.sent_us, frame.sent_in, frame.end_us, id))
        };
        // A heap compiles to a fifth of the code of a sort.
        let keys: BinaryHeap<_> = frames.into_iter().filter_map(key).collect();
        keys.into_sorted_vec().into_iter().map(|(.., id)| id).collect()
    }

    /// The distinct times at which a mark is drawn or an arrow starts or ends, ascending.
    pub fn beats(&self, traffic: ShownTraffic) -> Vec<i64> {
        let frames = self.frames.iter().filter(|frame| traffic.includes(frame.background));
        let mut marks = self
            .marks
            .iter()
            .filter(|mark| traffic.includes(mark.background))
            .peekable();

        // The two lists are merged by time, so that each insertion is at or near the end.
        let mut times = Vec::new();
        for frame in frames {
            while let Some(mark) = marks.next_if(|mark| mark.at <= frame.sent_us) {
                insert_sorted(&mut times, mark.at);
            }
            insert_sorted(&mut times, frame.sent_us);
            insert_sorted(&mut times, frame.end_us);
        }
        for mark in marks {
            insert_sorted(&mut times, mark.at);
        }
        times
    }
}

/// Inserts a time into an ascending list, unless it is there already. The search starts at the end.
fn insert_sorted(times: &mut Vec<i64>, us: i64) {
    let index = times.iter().rposition(|time| *time <= us).map_or(0, |last| last + 1);
    if times[..index].last() != Some(&us) {
        times.insert(index, us);
    }
}
