//! A run as rows: lanes, frames, marks, records and program lines.
//!
//! [`StoryBuilder`] adds them one event at a time. Each row has the ordinal of the event that makes it true, so the rows
//! at a position are found by comparing ordinals.

mod background;
mod builder;
mod coordination;
mod frames;
mod marks;
mod outages;
mod records;
mod steps;
mod topology;

pub(super) use builder::StoryBuilder;
pub(super) use frames::{DELIVERED, IN_FLIGHT, sent_bytes};
pub use frames::{FrameKind, FrameRow, FrameSource};
pub use marks::{Mark, MarkKind};
pub use records::{Landing, RecordState, RecordStory};
pub use steps::StepKind;

use std::collections::BinaryHeap;
use std::ops::Range;

use crate::experiment::Lab;
use crate::node::{EventId, Instant};
use crate::ordered::BTreeMap;
use crate::sim::{Broken, Cause, Event, Events, ProcessId};

/// One participant of the diagram.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Lane {
    pub name: String,
    pub process: ProcessId,
    /// Index into the experiment's clients; `None` for a server.
    pub client: Option<usize>,
}

/// One absence of a server, or of a client that crashed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Outage {
    pub lane: usize,
    pub dying: i64,
    pub dead: i64,
    pub start: Option<i64>,
    pub serving: Option<i64>,
}

/// A partition that the page shows.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct ShownPartition {
    pub topic: String,
    pub partition: i32,
}

/// What the cluster decided of a partition, when the first node heard of it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Decision {
    pub event: u64,
    pub at: i64,
    /// Index into the shown partitions.
    pub partition: usize,
    /// −1 while there is none.
    pub leader: i32,
    pub leader_epoch: i32,
    pub in_sync_replicas: Vec<i32>,
}

/// A program moved to a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LineChange {
    pub event: u64,
    pub line: u32,
}

/// A run, from its warm-up to its last computed event. Instants are microseconds since t = 0.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Story {
    pub lanes: Vec<Lane>,
    pub partitions: Vec<ShownPartition>,
    /// By the instant of sending. While a story is being built, in the order in which they became known.
    pub frames: Vec<FrameRow>,
    /// By event.
    pub marks: Vec<Mark>,
    /// In the order of the sends.
    pub records: Vec<RecordStory>,
    pub outages: Vec<Outage>,
    /// Of partitions with several replicas, those of the warm-up too.
    pub decisions: Vec<Decision>,
    /// What the cluster promises and did not keep.
    pub broken: Vec<Broken>,
    /// What marks point to: exceptions, settings, names and calls.
    pub strings: Vec<String>,
    /// By client of the experiment.
    pub lines: BTreeMap<usize, Vec<LineChange>>,
    /// By client: ordinals at which a call of its program began and, if it did, was answered.
    pub calls: BTreeMap<usize, Vec<(u64, Option<u64>)>>,
    pub start: i64,
    pub end: i64,
    /// The ordinals of its events.
    events: Range<u64>,
    /// The index in `frames` of each write, sorted by write.
    writes: Vec<(Cause, usize)>,
    /// Indices into `marks` and `partitions`, for the marks that are about a log. Sorted.
    mark_partitions: Vec<(usize, usize)>,
    /// By client: the event in which its program processed each record.
    pub(super) processed_in: Vec<Vec<u64>>,
}

/// Microseconds from `begun` to `at`; negative in the warm-up.
pub fn since(begun: Instant, at: Instant) -> i64 {
    at.0 as i64 - begun.0 as i64
}

/// Events in the order of their ordinals.
struct EventList<'a>(&'a [&'a Event]);

impl Events for EventList<'_> {
    fn get(&self, id: EventId) -> Option<&Event> {
        self.0.get(self.0.binary_search_by_key(&id.ordinal, |event| event.id.ordinal).ok()?).copied()
    }
}

impl Story {
    /// The story of these events, which are consecutive. `lab` may be at any position in their run; transaction markers
    /// that it has not written yet appear as ordinary appends.
    pub fn tell(lab: &Lab, begun: Instant, events: &[&Event]) -> Story {
        let mut builder = StoryBuilder::new(lab, begun);
        for event in events {
            builder.observe(event, lab, &EventList(events));
        }
        builder.story.sort_frames();
        builder.story
    }

    /// How many events of the run it covers.
    pub(super) fn next_ordinal(&self) -> u64 {
        self.events.end
    }

    /// Sorts indices into `frames` by the instant of sending.
    pub(super) fn in_sending_order(&self, frames: Vec<usize>) -> Vec<usize> {
        let key = |index: usize| (self.frames[index].sent, self.frames[index].event, self.frames[index].end, index);
        // A heap's code is a fifth of a sort's.
        let keys: BinaryHeap<_> = frames.into_iter().map(key).collect();
        keys.into_sorted_vec().into_iter().map(|(.., index)| index).collect()
    }

    /// Renumbers the frames by the instant of sending. No event may be added afterwards.
    pub(super) fn sort_frames(&mut self) {
        let order = self.in_sending_order((0..self.frames.len()).collect());
        let mut moved_to = vec![0; order.len()];
        for (new, old) in order.iter().enumerate() {
            moved_to[*old] = new;
        }
        self.frames = order.iter().map(|old| self.frames[*old]).collect();
        for (_, index) in &mut self.writes {
            *index = moved_to[*index];
        }
    }

    /// Distinct instants at which something is drawn, ascending.
    pub fn beats(&self, fold: bool) -> Vec<i64> {
        let shown = |background: bool| !(fold && background);
        let frames = self.frames.iter().filter(|frame| shown(frame.background));
        let marks = self.marks.iter().filter(|mark| shown(mark.background));
        let mut beats: Vec<i64> = frames.flat_map(|frame| [frame.sent, frame.end]).collect();
        beats.extend(marks.map(|mark| mark.at));
        let mut beats = BinaryHeap::from(beats).into_sorted_vec();
        beats.dedup();
        beats
    }

    /// From when to when a lane takes part.
    pub fn span(&self, lane: usize, fold: bool) -> Option<(i64, i64)> {
        let shown = |background: bool| !(fold && background);
        let frames =
            self.frames.iter().filter(|frame| shown(frame.background) && [frame.from, frame.to].contains(&lane));
        let marks = self.marks.iter().filter(|mark| shown(mark.background) && mark.lane == lane);
        let instants = frames.flat_map(|frame| [frame.sent, frame.end]).chain(marks.map(|mark| mark.at));
        instants.fold(None, |span, at| {
            let (from, to) = span.unwrap_or((at, at));
            Some((at.min(from), at.max(to)))
        })
    }

    /// Instants of what is rare and changes the story, ascending.
    pub fn moments(&self) -> Vec<i64> {
        let moments = self.marks.iter().filter(|mark| mark.kind.is_moment() && !mark.background);
        moments.map(|mark| mark.at).collect()
    }

    /// The frame that this wrote.
    pub fn frame_written(&self, write: Cause) -> Option<usize> {
        let at = self.writes.binary_search_by_key(&write, |(write, _)| *write).ok()?;
        Some(self.writes[at].1)
    }

    /// The text that a mark refers to, if it has one.
    pub(super) fn text_of(&self, mark: &Mark) -> Option<&str> {
        let index = match mark.kind {
            MarkKind::Configured => mark.a,
            kind if kind.has_text() => mark.b,
            _ => return None,
        };
        self.strings.get(usize::try_from(index).ok()?).map(String::as_str)
    }

    /// The partition that the mark with this index is about, if it is a log mark.
    pub(super) fn partition_of(&self, mark: usize) -> Option<&ShownPartition> {
        let at = self.mark_partitions.binary_search_by_key(&mark, |(mark, _)| *mark).ok()?;
        self.partitions.get(self.mark_partitions[at].1)
    }
}
