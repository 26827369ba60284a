//! Builds the sequence diagram one event at a time. Rows are only appended, so their ids are stable. A row may be
//! completed later, when a frame arrives or a record is acknowledged.
//!
//! This file has the builder's state, and [`DiagramBuilder::observe`], which passes each event to the files beside it.

use std::sync::Arc;

use super::call_marks::MarkedReplies;
use super::calls::CallTracker;
use super::coordination::GroupTracker;
use super::frames::FrameTracker;
use super::records::BatchTracker;
use super::tcp_segments::SegmentTracker;
use super::topology::PartitionState;
use super::{DebuggerStop, Diagram, LineChange, ViolationRow, us_between};
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::Lab;
use crate::presentation::history::event_log::{JavaNote, ProcessedRecords};
use crate::protocol::node::{CallId, Instant, TopicPartition};
use crate::simulator::experiment::Experiment;
use crate::simulator::runner::ProgramNote;
use crate::simulator::sim::{Event, EventKind, Events, Frames, Invariants, ProcessId};

/// The most violations of invariants that a diagram lists.
const VIOLATIONS_MAX: usize = 1_000;

/// A diagram, with the state that is needed to extend it. A `lane` is the index of a process's column in the diagram,
/// and a `client` is an index into the experiment's clients.
#[derive(Clone)]
pub(crate) struct DiagramBuilder {
    pub(crate) diagram: Diagram,
    /// Whether the run has no end, as in the playground. The diagram then shows every user topic and added node, and
    /// not only those that the experiment lists in its `focus`.
    pub(crate) is_live: bool,
    pub(super) experiment: Arc<Experiment>,
    /// The instant of t = 0, at which the cluster is ready and the programs start.
    pub(super) start_instant: Instant,
    /// Every frame, including those between processes that have no lane.
    pub(super) sim_frames: Frames,
    /// Checks Kafka's guarantees at each event, and knows which records each replica has.
    pub(super) invariants: Invariants,

    /// The processes seen so far. One that is not shown has no lane.
    pub(super) lane_by_process: BTreeMap<ProcessId, Option<usize>>,
    /// The lanes of clients from outside the experiment: console tools, real clients, and the clients that the host of
    /// an embedded cluster adds.
    pub(super) external_lanes: Vec<usize>,
    /// For each lane, whether its client was closed and has not started again.
    pub(super) is_closed_by_lane: Vec<bool>,
    /// The outages of the processes that are paused now, as indices into the diagram's outages.
    pub(super) pause_outages: Vec<usize>,

    /// Indices into the diagram's partitions.
    pub(super) partition_indices: BTreeMap<TopicPartition, usize>,
    /// The state of each of the diagram's partitions, by the same index.
    pub(super) partitions: Vec<PartitionState>,

    /// For each client, the ordinal of the event in which its program first called it.
    pub(super) first_calls: BTreeMap<usize, u64>,
    /// For each client that a Java program has created, the settings with which it last did so.
    pub(super) created_configs: BTreeMap<usize, BTreeMap<String, String>>,
    /// Which replies to a call are to be drawn, by lane and call.
    pub(super) marked_replies: BTreeMap<(usize, CallId), MarkedReplies>,

    pub(super) call_tracker: CallTracker,
    pub(super) batch_tracker: BatchTracker,
    pub(super) frame_tracker: FrameTracker,
    pub(super) segment_tracker: SegmentTracker,
    pub(super) group_tracker: GroupTracker,
    /// Whether a coordinator has reported any transaction.
    pub(super) has_transactions: bool,
}

impl DiagramBuilder {
    /// An empty diagram of the run whose t = 0 is `start_instant`.
    pub(crate) fn new(lab: &Lab, start_instant: Instant) -> DiagramBuilder {
        let mut builder = DiagramBuilder {
            diagram: Diagram::default(),
            is_live: false,
            experiment: lab.experiment().clone(),
            start_instant,
            sim_frames: Frames::default(),
            invariants: Invariants::default(),
            lane_by_process: BTreeMap::new(),
            external_lanes: Vec::new(),
            is_closed_by_lane: Vec::new(),
            pause_outages: Vec::new(),
            partition_indices: BTreeMap::new(),
            partitions: Vec::new(),
            first_calls: BTreeMap::new(),
            created_configs: BTreeMap::new(),
            marked_replies: BTreeMap::new(),
            call_tracker: CallTracker::default(),
            batch_tracker: BatchTracker::default(),
            frame_tracker: FrameTracker::default(),
            segment_tracker: SegmentTracker::default(),
            group_tracker: GroupTracker::default(),
            has_transactions: false,
        };
        builder.add_declared_lanes(lab);
        builder.add_declared_partitions();
        builder
    }

    /// Adds the next event. `lab` is the simulation at or after it, and `events` has the earlier ones. `processed` has
    /// the records that programs processed during the event.
    pub(crate) fn observe(&mut self, event: &Event, lab: &Lab, events: &dyn Events, processed: &[ProcessedRecords]) {
        self.extend_to(event);
        self.sim_frames.absorb(event);
        self.check_invariants(event);

        if let Some(process) = event.process() {
            self.observe_process(process, lab);
        }
        self.observe_partitions(event);
        self.observe_outages(event);
        self.observe_records(event, lab, events);
        self.observe_marks(event, lab);
        self.mark_processed(processed);
        self.observe_frames(event, events);
        // With real clients, thousands of frames can be in flight, which is too many to extend after every event.
        // `Session::work` extends them once instead, before the diagram is read.
        if !lab.serves_real_clients() {
            self.extend_frames_in_flight();
        }

        if let EventKind::Line { program, line } = event.what {
            let lines = self.diagram.lines.entry(program as usize).or_default();
            lines.push(LineChange { event: event.id.ordinal, line });
        }
    }

    /// Makes this event the diagram's last one.
    fn extend_to(&mut self, event: &Event) {
        let event_us = self.time_us(event);
        let is_first_event = self.diagram.events.end == 0;
        if is_first_event {
            self.diagram.events.start = event.id.ordinal;
            self.diagram.start_us = event_us.min(0);
        }
        self.diagram.events.end = event.id.ordinal + 1;
        self.diagram.end_us = event_us;
    }

    fn check_invariants(&mut self, event: &Event) {
        self.invariants.observe(event);
        let at = self.time_us(event);
        let room = VIOLATIONS_MAX - self.diagram.violations.len();
        for violation in self.invariants.take_violations().into_iter().take(room) {
            self.diagram.violations.push(ViolationRow { at, violation });
        }
    }

    /// Adds what the Java programs did during the last event.
    pub(in crate::presentation::history) fn observe_java(&mut self, notes: &[JavaNote], lab: &Lab) {
        for JavaNote { event, client, note } in notes.iter().cloned() {
            match note {
                ProgramNote::Operation { .. } => {}
                ProgramNote::Killed => self.mark_killed_program(client, lab),
                ProgramNote::Stopped(location) => {
                    self.diagram
                        .debugger_stops
                        .push(DebuggerStop { event, client, location });
                }
                ProgramNote::Created { client: created_client, config } => {
                    self.created_configs.insert(created_client, config);
                }
            }
        }
    }

    /// The event's time, in microseconds since t = 0.
    pub(super) fn time_us(&self, event: &Event) -> i64 {
        us_between(self.start_instant, event.at)
    }

    pub(super) fn lane(&self, process: ProcessId) -> Option<usize> {
        *self.lane_by_process.get(&process)?
    }

    /// The experiment's client in a lane. `None` for a server or an external client.
    pub(super) fn client(&self, lane: usize) -> Option<usize> {
        self.diagram.lanes.get(lane)?.client
    }

    /// Whether the process is a client for which the experiment or a Java program sets this key.
    pub(super) fn has_setting(&self, process: ProcessId, key: &str) -> bool {
        let Some(client) = self.lane(process).and_then(|lane| self.client(lane)) else { return false };
        let declared = || Some(&self.experiment.clients.get(client)?.config);
        self.created_configs
            .get(&client)
            .or_else(declared)
            .is_some_and(|config| config.contains_key(key))
    }

    /// Whether the lane is a client that its program had not yet called at this event. The traffic of such a client
    /// is hidden by default.
    pub(super) fn is_unused_client(&self, lane: usize, event: u64) -> bool {
        self.client(lane)
            .is_some_and(|client| self.first_calls.get(&client).is_none_or(|called| event < *called))
    }
}
