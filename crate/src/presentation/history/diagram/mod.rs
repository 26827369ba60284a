//! A run as a sequence diagram. A [`DiagramBuilder`] reads the simulator's events, and appends rows to a [`Diagram`].
//!
//! Each process has a column, its *lane*. A Kafka frame is an arrow between two lanes, and a *mark* is a notable event
//! on one lane, such as an append or a crash. Routine traffic is flagged as `background`, and is hidden by default.

mod appends;
mod background;
mod builder;
mod call_marks;
mod calls;
mod checkpoint;
mod coordination;
mod debugger_stops;
mod frame_row;
mod frames;
mod log_marks;
mod mark_event;
mod marks;
mod outages;
mod record_trace;
mod records;
mod share_records;
mod steps;
mod tcp_segments;
mod timing;
mod topology;

pub(crate) use builder::DiagramBuilder;
pub(crate) use checkpoint::DiagramCheckpoint;
pub(crate) use coordination::real_member_name;
pub(crate) use debugger_stops::DebuggerStop;
pub(crate) use frame_row::sent_bytes;
pub use frame_row::{FrameKind, FrameOutcome, FrameRow, FrameSource, RecordIds};
pub use mark_event::{MarkEvent, MarkRow, RecordSpan, ShareDelivery};
pub use record_trace::RecordTrace;
pub(crate) use share_records::{OffsetRange, ShareRecords};
pub use steps::{ShownTraffic, StepDirection, StepKind, StepRequest};
pub(crate) use timing::LaneActivity;

use std::ops::Range;

use crate::basics::ordered::BTreeMap;
use crate::protocol::node::Instant;
use crate::simulator::sim::{Cause, FrameId, InvariantViolation, ProcessId};

/// The rows of a run's sequence diagram, up to its last computed event.
///
/// A row refers to an event by its ordinal, the event's number in the run. To draw an earlier point of the run, ignore
/// the rows of later events. Times are microseconds since t = 0, when the cluster is ready and the programs start.
///
/// A run without an end discards its oldest rows. Frames and records keep their ids, which are then no longer indices,
/// so look them up with [`Diagram::frame`] and [`Diagram::record`].
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Diagram {
    pub lanes: Vec<Lane>,
    pub partitions: Vec<ShownPartition>,
    /// The frames, in the order in which they became known.
    pub frames: Vec<FrameRow>,
    /// The records, in the order of their sends.
    pub records: Vec<RecordTrace>,
    pub outages: Vec<Outage>,
    /// The leader and ISR changes of replicated partitions, including those before t = 0.
    pub decisions: Vec<ControllerDecision>,
    pub violations: Vec<ViolationRow>,
    /// The line changes of each client's program, by the client's index in the experiment.
    pub lines: BTreeMap<usize, Vec<LineChange>>,
    /// The calls of each client's program, by the client's index in the experiment.
    pub calls: BTreeMap<usize, Vec<CallRow>>,
    /// The time of the first event, or 0 if that is later.
    pub start_us: i64,
    /// The time of the last event.
    pub end_us: i64,
    /// The debugger stops of Java programs, in the order of their events.
    pub(crate) debugger_stops: Vec<DebuggerStop>,
    /// The ordinals of the events that the diagram covers.
    events: Range<u64>,
    /// An index into `frames`, sorted by `write`.
    frames_by_write: Vec<WrittenFrame>,
    /// The marks, in the order of their events.
    pub marks: Vec<MarkRow>,
    /// How many of the oldest rows have been discarded.
    discarded: RowCounts,
}

/// The column of one process.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Lane {
    pub name: String,
    pub process: ProcessId,
    /// Index into the experiment's clients. `None` for a server, and for a client from outside the experiment, such as
    /// a console tool.
    pub client: Option<usize>,
    /// When the process was added to the cluster, or 0 if the experiment declares it.
    pub added_us: i64,
}

/// A period in which a server or a client is unavailable. It is paused during `unresponsive_us..down_us`, and down
/// during `down_us..restarted_us`. Either part may be empty. While a pause lasts, `down_us` follows the latest event.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Outage {
    pub lane: usize,
    pub unresponsive_us: i64,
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

/// A program's call of a client method, as the ordinals of two events.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CallRow {
    pub began_in: u64,
    pub returned_in: Option<u64>,
}

/// A violation of one of Kafka's guarantees, and its time.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ViolationRow {
    pub at: i64,
    pub violation: InvariantViolation,
}

/// An event in which a program moved to another line of its source.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LineChange {
    pub event: u64,
    pub line: u32,
}

/// Maps the simulator's `Send` effect that wrote a frame to the frame's id in the diagram.
#[derive(Debug, Clone, PartialEq, Eq)]
struct WrittenFrame {
    write: Cause,
    id: usize,
}

/// Numbers of rows, from the start of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
struct RowCounts {
    frames: usize,
    marks: usize,
    records: usize,
}

/// Microseconds from `begun` to `at`. The result is negative if `at` is earlier.
pub(crate) fn us_between(begun: Instant, at: Instant) -> i64 {
    at.0 as i64 - begun.0 as i64
}

impl Diagram {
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

    /// The id of the frame that the `Send` effect `write` sent.
    pub fn row_sent_by(&self, write: Cause) -> Option<usize> {
        let index = self
            .frames_by_write
            .binary_search_by_key(&write, |frame| frame.write)
            .ok()?;
        Some(self.frames_by_write[index].id)
    }

    /// Like [`Diagram::row_sent_by`], for an effect that is given as a [`FrameId`], as in a fault.
    pub(crate) fn row_of_frame(&self, write: FrameId) -> Option<usize> {
        let wanted = (write.ordinal, Some(write.effect));
        let key = |frame: &WrittenFrame| (frame.write.event.ordinal, frame.write.effect);
        let index = self.frames_by_write.binary_search_by_key(&wanted, key).ok()?;
        Some(self.frames_by_write[index].id)
    }

    /// The request that a response answers, or the frame itself if it is a request. If a fault has duplicated that
    /// request, the result is the original.
    pub(crate) fn request_of(&self, frame: &FrameRow) -> Option<&FrameRow> {
        let is_its_request = |other: &&FrameRow| {
            other.kind == FrameKind::Request && other.conn == frame.conn && other.correlation_id == frame.correlation_id
        };
        let request = self.frames_up_to(frame)?.iter().rfind(is_its_request)?;
        Some(self.original_of(request).filter(is_its_request).unwrap_or(request))
    }

    /// The stored frames up to and including this one.
    fn frames_up_to(&self, frame: &FrameRow) -> Option<&[FrameRow]> {
        let id = self.row_sent_by(frame.sending_effect()?)?;
        self.frames.get(..=id.checked_sub(self.discarded.frames)?)
    }

    /// The frame of which this one is a duplicate, or else this frame itself.
    fn original_of(&self, frame: &FrameRow) -> Option<&FrameRow> {
        let FrameSource::Written { original_write, .. } = frame.source else { return None };
        self.frame(self.row_sent_by(original_write)?)
    }

    pub(crate) fn partition_of(&self, mark: &MarkRow) -> Option<&ShownPartition> {
        self.partitions.get(mark.partition?)
    }
}
