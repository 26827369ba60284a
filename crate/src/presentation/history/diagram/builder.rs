//! Builds a diagram one event at a time. Rows are only appended, so their ids are stable; a row may be completed later,
//! when a frame arrives or a record is acknowledged.
//!
//! This file has the builder's state, and [`DiagramBuilder::observe`], which passes each event to the files beside it.
//! The parent module defines a *lane* (the column of one process), a *terminal* (a lane without a program) and
//! *background* (hidden by default).

use std::sync::Arc;

use super::coordination::Labeler;
use super::frames::FrameState;
use super::records::RecordIndex;
use super::topology::PartitionState;
use super::{DebuggerStop, Diagram, LineChange, ViolationRow, us_between};
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::Lab;
use crate::presentation::history::event_log::{JavaNote, ProcessedRecords};
use crate::protocol::node::{Instant, TopicPartition};
use crate::simulator::experiment::Experiment;
use crate::simulator::runner::ProgramNote;
use crate::simulator::sim::{Event, EventKind, Events, Frames, Invariants, ProcessId};

/// The most violations of invariants that a diagram lists.
const VIOLATIONS_MAX: usize = 1_000;

#[derive(Clone)]
pub(crate) struct DiagramBuilder {
    pub(crate) diagram: Diagram,
    /// Whether the run is *live*: without an end, as in the playground. The diagram then shows every user topic and
    /// added node, and not only those that the experiment lists in its `focus`.
    pub(crate) is_live: bool,
    pub(super) experiment: Arc<Experiment>,
    /// The instant of t = 0, at which the cluster is ready and the programs start.
    pub(super) begun: Instant,
    /// Every frame, including those between processes that have no lane.
    pub(super) sim_frames: Frames,
    /// Checks Kafka's guarantees at each event, and knows which records each replica has.
    pub(super) invariants: Invariants,
    /// The processes that have been considered for a lane, each with its lane if it has one.
    pub(super) processes: BTreeMap<ProcessId, Option<usize>>,
    /// The *terminals*, which are the lanes without a program: console tools, real clients and a host's own clients.
    pub(super) terminals: Vec<usize>,
    /// For each lane, whether its client was closed and has not started again.
    pub(super) closed: Vec<bool>,
    /// Indices into the diagram's partitions.
    pub(super) partition_index: BTreeMap<TopicPartition, usize>,
    /// The state of each of the diagram's partitions, by the same index.
    pub(super) partitions: Vec<PartitionState>,
    /// The outages of the processes that are paused now, as indices into the diagram's outages.
    pub(super) paused: Vec<usize>,
    /// The ordinal of the event in which each client got its first call, by the client's index in the experiment.
    pub(super) first_calls: BTreeMap<usize, u64>,
    /// The settings with which a Java program has last created each client.
    pub(super) created_configs: BTreeMap<usize, BTreeMap<String, String>>,
    pub(super) records: RecordIndex,
    pub(super) frame_rows: FrameState,
    /// Makes the marks of groups, transactions and calls.
    pub(super) labeler: Labeler,
}

impl DiagramBuilder {
    /// An empty diagram of the run whose t = 0 is `begun`.
    pub(crate) fn new(lab: &Lab, begun: Instant) -> DiagramBuilder {
        let mut builder = DiagramBuilder {
            diagram: Diagram::default(),
            experiment: lab.experiment().clone(),
            begun,
            sim_frames: Frames::default(),
            invariants: Invariants::default(),
            is_live: false,
            processes: BTreeMap::new(),
            terminals: Vec::new(),
            closed: Vec::new(),
            partition_index: BTreeMap::new(),
            partitions: Vec::new(),
            paused: Vec::new(),
            first_calls: BTreeMap::new(),
            created_configs: BTreeMap::new(),
            records: RecordIndex::default(),
            frame_rows: FrameState::default(),
            labeler: Labeler::default(),
        };
        builder.add_declared_lanes(lab);
        builder.add_declared_partitions();
        builder
    }

    /// Adds the next event. `lab` is the simulation at or after it, and `events` has the earlier ones. `processing` has
    /// the records that programs processed during the event.
    pub(crate) fn observe(&mut self, event: &Event, lab: &Lab, events: &dyn Events, processing: &[ProcessedRecords]) {
        let ordinal = event.id.ordinal;
        let at = self.at(event);
        let is_first_event = self.diagram.events.end == 0;
        if is_first_event {
            self.diagram.events.start = ordinal;
            self.diagram.start = at.min(0);
        }
        self.diagram.events.end = ordinal + 1;
        self.diagram.end = at;

        self.sim_frames.absorb(event);
        self.invariants.observe(event);
        let room = VIOLATIONS_MAX - self.diagram.violations.len();
        for violation in self.invariants.take_violations().into_iter().take(room) {
            self.diagram.violations.push(ViolationRow { at, violation });
        }

        if let Some(process) = event.process() {
            self.observe_process(process, lab);
        }
        self.observe_partitions(event);
        self.observe_outages(event);
        self.observe_records(event, lab, events);
        self.observe_marks(event, lab);
        self.mark_processed(processing);
        self.observe_frames(event, events);
        // With real clients, thousands of frames can be in flight, which is too many to extend after every event.
        // `Session::work` extends them once instead, before the diagram is read.
        if !lab.serves_real_clients() {
            self.extend_frames_in_flight();
        }

        if let EventKind::Line { program, line } = event.what {
            let lines = self.diagram.lines.entry(program as usize).or_default();
            lines.push(LineChange { event: ordinal, line });
        }
    }

    /// Adds what the Java programs did during the last event.
    pub(in crate::presentation::history) fn observe_java(&mut self, notes: &[JavaNote], lab: &Lab) {
        for JavaNote { event, owner, note } in notes.iter().cloned() {
            match note {
                ProgramNote::Operation { .. } => {}
                ProgramNote::Killed => self.mark_killed_program(owner, lab),
                ProgramNote::Stopped(at) => {
                    self.diagram
                        .debugger_stops
                        .push(DebuggerStop { event, client: owner, location: at })
                }
                ProgramNote::Created { client, config } => _ = self.created_configs.insert(client, config),
            }
        }
    }

    /// The event's time, in microseconds since t = 0.
    pub(super) fn at(&self, event: &Event) -> i64 {
        us_between(self.begun, event.at)
    }

    pub(super) fn lane(&self, process: ProcessId) -> Option<usize> {
        *self.processes.get(&process)?
    }

    /// The index of a lane's client in the experiment; `None` for a server or a terminal.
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
    /// is background.
    pub(super) fn is_unused_client(&self, lane: usize, event: u64) -> bool {
        self.client(lane)
            .is_some_and(|client| self.first_calls.get(&client).is_none_or(|called| event < *called))
    }
}
