//! Builds a story one event at a time. Rows are only appended, so their indices are stable; a row may be completed later,
//! when a frame arrives or a record is acknowledged.

use std::sync::Arc;

use super::coordination::Labeler;
use super::frames::FrameState;
use super::records::RecordIndex;
use super::topology::PartitionState;
use super::{LineChange, Story, since};
use crate::experiment::{Experiment, Lab};
use crate::node::{Instant, TopicPartition};
use crate::ordered::BTreeMap;
use crate::sim::{Event, EventKind, Events, Frames, Invariants, ProcessId};

#[derive(Clone)]
pub(in crate::view) struct StoryBuilder {
    pub(in crate::view) story: Story,
    pub(super) experiment: Arc<Experiment>,
    pub(super) begun: Instant,
    /// Every frame, including those between processes that have no lane.
    pub(super) frames: Frames,
    pub(super) invariants: Invariants,
    /// How many processes have been considered for a lane.
    pub(super) processes: usize,
    /// Parallel to the story's lanes: whether the client was closed and has not started again.
    pub(super) closed: Vec<bool>,
    /// Indices into the story's partitions.
    pub(super) partition_index: BTreeMap<TopicPartition, usize>,
    /// Parallel to the story's partitions.
    pub(super) partitions: Vec<PartitionState>,
    /// The outages of processes that are paused now.
    pub(super) paused: Vec<usize>,
    /// By client: how many processed records have a mark.
    pub(super) processed: Vec<usize>,
    pub(super) records: RecordIndex,
    pub(super) rows: FrameState,
    pub(super) labeler: Labeler,
}

impl StoryBuilder {
    /// An empty story of the run whose t = 0 is `begun`.
    pub(in crate::view) fn new(lab: &Lab, begun: Instant) -> StoryBuilder {
        let mut builder = StoryBuilder {
            story: Story::default(),
            experiment: lab.experiment().clone(),
            begun,
            frames: Frames::default(),
            invariants: Invariants::default(),
            processes: 0,
            closed: Vec::new(),
            partition_index: BTreeMap::new(),
            partitions: Vec::new(),
            paused: Vec::new(),
            processed: Vec::new(),
            records: RecordIndex::default(),
            rows: FrameState::default(),
            labeler: Labeler::default(),
        };
        builder.add_lanes(lab);
        builder.add_declared_partitions();
        builder
    }

    /// Adds the next event. `lab` is at or after it, and `events` has the earlier ones.
    pub(in crate::view) fn observe(&mut self, event: &Event, lab: &Lab, events: &dyn Events) {
        let (ordinal, at) = (event.id.ordinal, self.at(event));
        if self.story.events.is_empty() {
            (self.story.events.start, self.story.start) = (ordinal, at.min(0));
        }
        (self.story.events.end, self.story.end) = (ordinal + 1, at);
        self.frames.absorb(event);
        self.invariants.observe(event);
        self.story.broken.extend(self.invariants.take_broken());
        self.add_lanes(lab);
        self.observe_partitions(event);
        self.observe_outages(event);
        self.observe_records(event, lab, events);
        self.observe_marks(event, lab);
        self.mark_processed(event, lab);
        self.observe_frames(event, events);
        if let EventKind::Line { program, line } = event.what {
            self.story.lines.entry(program as usize).or_default().push(LineChange { event: ordinal, line });
        }
    }

    pub(super) fn at(&self, event: &Event) -> i64 {
        since(self.begun, event.at)
    }

    pub(super) fn lane(&self, process: ProcessId) -> Option<usize> {
        self.story.lanes.iter().position(|lane| lane.process == process)
    }

    /// The index of a lane's client in the experiment; `None` for a server.
    pub(super) fn client(&self, lane: usize) -> Option<usize> {
        self.story.lanes.get(lane)?.client
    }

    /// Whether the process is a client for which the experiment sets this key.
    pub(super) fn sets(&self, process: ProcessId, key: &str) -> bool {
        let client = self.lane(process).and_then(|lane| self.experiment.clients.get(self.client(lane)?));
        client.is_some_and(|client| client.config.contains_key(key))
    }

    /// Whether the lane is a client that its program had not called by this event. All its traffic is background.
    pub(super) fn is_idle(&self, lane: usize, event: u64) -> bool {
        self.client(lane).is_some_and(|client| {
            let first_call = self.story.calls.get(&client).and_then(|calls| calls.first());
            first_call.is_none_or(|(called, _)| event < *called)
        })
    }
}
