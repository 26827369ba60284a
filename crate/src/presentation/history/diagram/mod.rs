//! A run as the rows of a sequence diagram. In: the simulator's events. Out: a [`Diagram`].
//!
//! The page uses these terms too, and this is where they are defined:
//!
//! - A *lane* is the column of one process. A *terminal* is a lane without a program, such as a console tool's.
//! - A *frame* is an arrow between two lanes. Its *write* is the effect that sent it.
//! - A *mark* is a notable event on one lane, such as an append or a crash.
//! - A *beat* is an instant at which a frame or a mark is drawn.
//! - *Background* frames and marks are routine traffic, which is hidden by default.

mod background;
mod builder;
mod checkpoint;
mod coordination;
mod frames;
mod mark_event;
mod marks;
mod outages;
mod records;
mod share_records;
mod steps;
mod topology;

pub(crate) use builder::DiagramBuilder;
pub(crate) use checkpoint::DiagramCheckpoint;
pub(crate) use coordination::real_member_name;
pub(crate) use frames::sent_bytes;
pub use frames::{FrameKind, FrameOutcome, FrameRow, FrameSource, RecordIds};
pub use mark_event::{MarkEvent, MarkRow, RecordSpan, ShareDelivery};
pub use records::RecordTrace;
pub(crate) use share_records::ShareRecords;
pub use steps::{ShownTraffic, StepKind};
pub use steps::{StepDirection, StepRequest};

use std::collections::BinaryHeap;
use std::ops::Range;

use crate::basics::ordered::BTreeMap;
use crate::java::Location;
use crate::protocol::node::Instant;
use crate::simulator::sim::{Cause, FrameId, InvariantViolation, ProcessId};

/// One participant of the diagram.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Lane {
    pub name: String,
    pub process: ProcessId,
    /// Index into the experiment's clients; `None` for a server or a terminal.
    pub client: Option<usize>,
    /// When the process was added to the cluster, or 0 if the experiment declares it.
    pub added_us: i64,
}

/// The first and the last instant at which something is drawn in a lane.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct LaneActivity {
    pub all: Option<(i64, i64)>,
    /// Leaves out background traffic.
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

/// A period in which a server or a client is paused or down. Its instants are microseconds since t = 0.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Outage {
    pub lane: usize,
    /// When the process stopped responding.
    pub unresponsive_us: i64,
    /// When the process went down. That is later than `unresponsive_us` only if it was paused first. For a pause that
    /// no crash has ended, it is the end of the pause so far.
    pub down_us: i64,
    /// When the process was restarted or resumed.
    pub restarted_us: Option<i64>,
    /// When the process served again.
    pub serving_us: Option<i64>,
}

/// A partition that the page shows.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct ShownPartition {
    pub topic: String,
    pub partition: i32,
}

/// A change of a partition's leader or ISR, at the event in which the first node applied it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ControllerDecision {
    pub event: u64,
    pub at_us: i64,
    /// Index into the shown partitions.
    pub partition_index: usize,
    /// The leader's node id, or −1 while there is none.
    pub leader: i32,
    pub leader_epoch: i32,
    pub in_sync_replicas: Vec<i32>,
}

/// A call that a program has made, as the ordinals of two events.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CallRow {
    pub began_in: u64,
    pub returned_in: Option<u64>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ViolationRow {
    pub at: i64,
    pub violation: InvariantViolation,
}

/// A program moved to a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LineChange {
    pub event: u64,
    pub line: u32,
}

/// An event at which the debugger can stop a Java program: a thread reaches a line, or the program ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct DebuggerStop {
    pub event: u64,
    /// The program's client.
    pub client: usize,
    /// The line that a thread is about to execute. `None` at the program's end.
    pub location: Option<Location>,
}

/// The rows of a run's sequence diagram, from its warm-up to its last computed event.
///
/// A [`DiagramBuilder`] appends the rows one event at a time, and everything else only reads them. A diagram does not
/// know the reader's position. Each row has the *ordinal*, or number, of the event that makes it true, so the rows at a
/// position are found by comparing ordinals.
///
/// A *live* run, which has no end, discards its oldest rows. Frames and records keep their ids, which are then no
/// longer indices, so look them up with [`Diagram::frame`] and [`Diagram::record`].
///
/// Instants are microseconds since t = 0. That is the end of the *warm-up*, in which the cluster starts.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Diagram {
    pub lanes: Vec<Lane>,
    pub partitions: Vec<ShownPartition>,
    /// The frames, in the order in which they became known.
    pub frames: Vec<FrameRow>,
    /// The records, in the order of their sends.
    pub records: Vec<RecordTrace>,
    pub outages: Vec<Outage>,
    /// The decisions about replicated partitions, including those of the warm-up.
    pub decisions: Vec<ControllerDecision>,
    pub violations: Vec<ViolationRow>,
    /// The line changes of each program, by the index of its client in the experiment.
    pub lines: BTreeMap<usize, Vec<LineChange>>,
    /// The calls of each program, by the index of its client.
    pub calls: BTreeMap<usize, Vec<CallRow>>,
    /// The instant of the first event, or 0 if that is later.
    pub start: i64,
    /// The instant of the last event.
    pub end: i64,
    /// The debugger stops of Java programs, in the order of their events.
    pub(crate) debugger_stops: Vec<DebuggerStop>,
    /// The ordinals of the events that the diagram covers.
    events: Range<u64>,
    /// The frame id of each write, sorted by write.
    pub(crate) writes: Vec<(Cause, usize)>,
    /// The marks, in the order of their events.
    pub marks: Vec<MarkRow>,

    /// How many of the oldest rows a live run has discarded.
    discarded: RowCounts,
}

/// Numbers of rows, from the start of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
struct RowCounts {
    frames: usize,
    marks: usize,
    records: usize,
}

/// Microseconds from `begun` to `at`; negative in the warm-up.
pub(crate) fn us_between(begun: Instant, at: Instant) -> i64 {
    at.0 as i64 - begun.0 as i64
}

impl Diagram {
    /// The last line that a Java program executed in its first file before it ended, counting from 1.
    ///
    /// A restarted program can end several times before `event`. With `later_ends` = 0 the newest of those ends is
    /// meant, with 1 the one before it, and so on. For the stops `3, 4, end, 3, 5, end`, the result is 5 with 0, and 4
    /// with 1.
    pub(crate) fn line_before_end(&self, client: usize, event: u64, later_ends: usize) -> Option<u32> {
        let past = &self.debugger_stops[..self.debugger_stops.partition_point(|stop| stop.event < event)];

        // A stop without a location is an end. Going backwards, the stops of the wanted run come after
        // `later_ends + 1` ends.
        let mut ends_passed = 0;
        for stop in past.iter().rev().filter(|stop| stop.client == client) {
            let is_in_wanted_run = ends_passed > later_ends;
            match stop.location {
                // This is the end of a still earlier run, so the wanted run has executed no such line.
                None if is_in_wanted_run => return None,
                None => ends_passed += 1,
                Some(at) if is_in_wanted_run && at.source == 0 && at.line > 0 => return Some(at.line),
                Some(_) => {}
            }
        }
        None
    }

    /// The ordinal of the next event to add, which is the number of events so far, including discarded ones.
    pub(crate) fn next_ordinal(&self) -> u64 {
        self.events.end
    }

    /// The numbers of rows, including the discarded ones. So each is the id of the next row.
    fn counts(&self) -> RowCounts {
        RowCounts {
            frames: self.discarded.frames + self.frames.len(),
            marks: self.discarded.marks + self.marks.len(),
            records: self.discarded.records + self.records.len(),
        }
    }

    pub(crate) fn frame(&self, id: usize) -> Option<&FrameRow> {
        self.frames.get(id.checked_sub(self.discarded.frames)?)
    }

    fn frame_mut(&mut self, id: usize) -> Option<&mut FrameRow> {
        self.frames.get_mut(id.checked_sub(self.discarded.frames)?)
    }

    /// Each frame with its id.
    pub(crate) fn numbered_frames(&self) -> impl Iterator<Item = (usize, &FrameRow)> {
        (self.discarded.frames..).zip(&self.frames)
    }

    pub(crate) fn record(&self, id: usize) -> Option<&RecordTrace> {
        self.records.get(id.checked_sub(self.discarded.records)?)
    }

    fn record_mut(&mut self, id: usize) -> Option<&mut RecordTrace> {
        self.records.get_mut(id.checked_sub(self.discarded.records)?)
    }

    /// Sorts frame ids by the instant of sending.
    pub(crate) fn in_sending_order(&self, frames: Vec<usize>) -> Vec<usize> {
        let key = |id: usize| {
            self.frame(id)
                .map(|frame| (frame.sent_us, frame.sent_in, frame.end_us, id))
        };
        // A heap compiles to a fifth of the code of a sort.
        let keys: BinaryHeap<_> = frames.into_iter().filter_map(key).collect();
        keys.into_sorted_vec().into_iter().map(|(.., id)| id).collect()
    }

    /// The distinct instants at which something is drawn, ascending.
    pub fn beats(&self, traffic: ShownTraffic) -> Vec<i64> {
        let mut marks = self
            .marks
            .iter()
            .filter(|mark| traffic.includes(mark.background))
            .peekable();
        let mut beats = Vec::new();
        // Inserts an instant in order, unless it is there. Rows are nearly in order, so the search starts at the end.
        let mut add = |at: i64| {
            let index = beats.iter().rposition(|beat| *beat <= at).map_or(0, |last| last + 1);
            if beats[..index].last() != Some(&at) {
                beats.insert(index, at);
            }
        };

        for frame in self.frames.iter().filter(|frame| traffic.includes(frame.background)) {
            while let Some(mark) = marks.next_if(|mark| mark.at <= frame.sent_us) {
                add(mark.at);
            }
            add(frame.sent_us);
            add(frame.end_us);
        }
        marks.for_each(|mark| add(mark.at));
        beats
    }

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

    /// The id of the frame that an effect sent.
    pub fn frame_id_by_cause(&self, write: Cause) -> Option<usize> {
        let index = self.writes.binary_search_by_key(&write, |(write, _)| *write).ok()?;
        let (_, id) = self.writes[index];
        Some(id)
    }

    /// Like [`Diagram::frame_id_by_cause`], for an effect that is given as a [`FrameId`].
    pub(crate) fn frame_id_by_write(&self, write: FrameId) -> Option<usize> {
        let key = |(cause, _): &(Cause, usize)| (cause.event.ordinal, cause.effect);
        let index = self
            .writes
            .binary_search_by_key(&(write.ordinal, Some(write.effect)), key)
            .ok()?;
        let (_, id) = self.writes[index];
        Some(id)
    }

    /// The request of the exchange to which a frame belongs. For a request, that is the frame itself. If a fault has
    /// duplicated the request, it is the original.
    pub(crate) fn request_of(&self, frame: &FrameRow) -> Option<&FrameRow> {
        let is_request = |other: &&FrameRow| {
            other.kind == FrameKind::Request && (other.conn, other.correlation_id) == (frame.conn, frame.correlation_id)
        };
        let index = self
            .frame_id_by_cause(frame.write()?)?
            .checked_sub(self.discarded.frames)?;
        let nearest_request = self.frames.get(..=index)?.iter().rfind(is_request)?;

        // The bytes of a duplicated request were written by the original.
        let FrameSource::Written { bytes: original_write, .. } = nearest_request.source else { return None };
        let original = self.frame_id_by_cause(original_write).and_then(|id| self.frame(id));
        Some(original.filter(is_request).unwrap_or(nearest_request))
    }

    pub(crate) fn partition_of(&self, mark: &MarkRow) -> Option<&ShownPartition> {
        self.partitions.get(mark.partition?)
    }
}
