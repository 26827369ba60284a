//! What a whole run looks like, told once: lanes, frames, marks, records, program lines.
//!
//! In: the experiment, the names of the world's processes, and every event of the run. Out: rows for the page, each with
//! the ordinal of the event that makes it true, so that "what is there at this position" is a comparison of numbers.

mod background;
mod coordination;
mod frames;
mod marks;
mod records;
mod steps;

pub(super) use frames::sent_bytes;
pub use frames::{FrameKind, FrameRow, FrameSource};
pub use marks::{Mark, MarkKind};
pub use records::{Landing, RecordState, RecordStory};
pub use steps::StepKind;

use std::collections::BinaryHeap;

use super::state::{MarkerView, markers};
use crate::experiment::{ADMIN, Experiment, Lab};
use crate::node::{Instant, Note, TopicPartition};
use crate::ordered::BTreeMap;
use crate::sim::{Broken, Cause, Event, Fault, Frames, ProcessId, What};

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

/// A whole run, from its warm-up to its last event. Instants are microseconds since t = 0.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Story {
    pub lanes: Vec<Lane>,
    pub partitions: Vec<ShownPartition>,
    /// By the instant of sending.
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
    /// Where each kind of step stops: event ordinals, ascending.
    stops: steps::Stops,
    /// By client: the event in which its program processed each record.
    pub(super) processed_in: Vec<Vec<u64>>,
}

/// Microseconds from `begun` to `at`; negative in the warm-up.
pub fn since(begun: Instant, at: Instant) -> i64 {
    at.0 as i64 - begun.0 as i64
}

/// What the parts of a story share while it is being told.
struct Telling<'a> {
    experiment: &'a Experiment,
    begun: Instant,
    events: &'a [&'a Event],
    frames: &'a Frames,
    lane_of: BTreeMap<ProcessId, usize>,
    partition_of: BTreeMap<ShownPartition, usize>,
    /// Parallel to the experiment's clients.
    clients: &'a [ProcessId],
    /// By shown partition.
    markers: Vec<Vec<MarkerView>>,
}

impl Telling<'_> {
    fn event(&self, ordinal: u64) -> Option<&Event> {
        self.events.get(self.events.binary_search_by_key(&ordinal, |event| event.id.ordinal).ok()?).copied()
    }

    /// Whether the process is a client for which the experiment sets this key.
    fn sets(&self, process: ProcessId, key: &str) -> bool {
        let mut clients = self.clients.iter().zip(&self.experiment.clients);
        clients.any(|(of, client)| *of == process && client.config.contains_key(key))
    }

    /// The transaction marker that the leader of this epoch wrote at this offset, if it wrote one.
    fn marker(&self, partition: &TopicPartition, offset: i64, leader_epoch: i32) -> Option<&MarkerView> {
        let markers = self.markers.get(self.partition(&partition.topic, partition.partition)?)?;
        markers.iter().find(|marker| (marker.offset, marker.leader_epoch) == (offset, leader_epoch))
    }

    fn at(&self, event: &Event) -> i64 {
        since(self.begun, event.at)
    }

    fn lane(&self, process: ProcessId) -> Option<usize> {
        self.lane_of.get(&process).copied()
    }

    /// Whether a topic has more than one replica, as the experiment makes it.
    fn is_replicated(&self, topic: &str) -> bool {
        let topics = &self.experiment.topics;
        let several = |replicas: &Vec<i32>| replicas.len() > 1;
        topics.iter().any(|of| of.name == topic && (of.replication_factor > 1 || of.assignment.iter().any(several)))
    }

    fn partition(&self, topic: &str, partition: i32) -> Option<usize> {
        self.partition_of.get(&ShownPartition { topic: topic.to_owned(), partition }).copied()
    }
}

impl Story {
    /// Tells the run whose events these are. `lab` may stand anywhere in it; transaction markers that it has not
    /// written yet appear as ordinary appends.
    pub fn tell(lab: &Lab, begun: Instant, events: &[&Event]) -> Story {
        Story::with_processing(lab, begun, events, Vec::new())
    }

    /// The same with marks for processed records, which leave no event of their own.
    pub(super) fn with_processing(lab: &Lab, begun: Instant, events: &[&Event], processed_in: Vec<Vec<u64>>) -> Story {
        let experiment = lab.experiment().as_ref();
        let frames = Frames::of(events.iter().copied());
        let lanes = lanes(lab);
        let partitions = partitions(experiment);
        let telling = Telling {
            experiment,
            begun,
            events,
            frames: &frames,
            clients: lab.clients(),
            markers: partitions.iter().map(|partition| markers(lab, partition)).collect(),
            lane_of: lanes.iter().enumerate().map(|(index, lane)| (lane.process, index)).collect(),
            partition_of: partitions.iter().cloned().enumerate().map(|(index, shown)| (shown, index)).collect(),
        };
        let mut story = Story {
            start: events.first().map_or(0, |event| telling.at(event)).min(0),
            end: events.last().map_or(0, |event| telling.at(event)),
            outages: telling.outages(),
            decisions: telling.decisions(),
            lanes,
            partitions,
            processed_in,
            ..Story::default()
        };
        records::tell(&telling, &mut story);
        marks::tell(&telling, &mut story);
        coordination::add_processed(lab, &mut story);
        frames::tell(&telling, &mut story);
        story.fold_idle_clients();
        story.fold_closed_clients();
        for event in events {
            if let What::Line { program, line } = &event.what {
                let change = LineChange { event: event.id.ordinal, line: *line };
                story.lines.entry(*program as usize).or_default().push(change);
            }
        }
        story.stops = steps::stops(&story, events);
        story
    }

    /// A client whose program has not called it yet is no part of the story, whatever its connection goes through.
    fn fold_idle_clients(&mut self) {
        let called = |lane: &Lane| {
            let calls = self.calls.get(&lane.client?);
            Some(calls.and_then(|calls| calls.first()).map_or(u64::MAX, |(begun, _)| *begun))
        };
        let called: Vec<Option<u64>> = self.lanes.iter().map(called).collect();
        let idle = |lane: usize, event: u64| called.get(lane).copied().flatten().is_some_and(|called| event < called);
        for frame in &mut self.frames {
            frame.background |= idle(frame.from, frame.event) || idle(frame.to, frame.event);
        }
        for mark in &mut self.marks {
            mark.background |= idle(mark.lane, mark.event);
        }
    }

    /// A `restart` after `close` kills a client that has already ended. That is no crash and no outage.
    fn fold_closed_clients(&mut self) {
        let mut closed = vec![false; self.lanes.len()];
        for mark in &mut self.marks {
            match mark.kind {
                MarkKind::Closed => closed[mark.lane] = true,
                MarkKind::Started => closed[mark.lane] = false,
                MarkKind::Killed if closed[mark.lane] => {
                    mark.background = true;
                    self.outages.retain(|outage| (outage.lane, outage.dead) != (mark.lane, mark.at));
                }
                _ => {}
            }
        }
    }

    /// The next place to stand after `ordinal` events, or the one before, for a step of this kind.
    pub fn step(&self, kind: StepKind, forward: bool, ordinal: u64, fold: bool) -> Option<u64> {
        self.stops.step(kind, forward, ordinal, fold)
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
        self.frames.iter().position(|frame| frame.write() == Some(write))
    }
}

impl Telling<'_> {
    fn decisions(&self) -> Vec<Decision> {
        let mut decisions = Vec::new();
        // By partition: how many changes were told.
        let mut told: BTreeMap<usize, i32> = BTreeMap::new();
        for event in self.events {
            for note in event.notes() {
                let Note::PartitionChanged {
                    partition, leader, leader_epoch, partition_epoch, in_sync_replicas, ..
                } = note
                else {
                    continue;
                };
                let Some(shown) = self.partition(&partition.topic, partition.partition) else { continue };
                if !self.is_replicated(&partition.topic) || told.get(&shown).is_some_and(|told| told >= partition_epoch)
                {
                    continue;
                }
                told.insert(shown, *partition_epoch);
                decisions.push(Decision {
                    event: event.id.ordinal,
                    at: self.at(event),
                    partition: shown,
                    leader: *leader,
                    leader_epoch: *leader_epoch,
                    in_sync_replicas: in_sync_replicas.clone(),
                });
            }
        }
        decisions
    }

    fn outages(&self) -> Vec<Outage> {
        let mut outages: Vec<Outage> = Vec::new();
        for event in self.events {
            let at = self.at(event);
            let of = |process: &ProcessId| self.lane(*process);
            match &event.what {
                What::Fault(Fault::Die { process, .. }) => {
                    if let Some(lane) = of(process) {
                        outages.push(Outage { lane, dying: at, dead: at, start: None, serving: None });
                    }
                }
                // Asked to end, a node serves until it has handed over; that takes a moment, and is not told apart here.
                What::Fault(
                    Fault::Kill(process)
                    | Fault::Shutdown(process)
                    | Fault::PowerCut { process, .. }
                    | Fault::LoseDisk(process),
                ) => {
                    let Some(lane) = of(process) else { continue };
                    match outages.last_mut().filter(|last| last.lane == lane && last.start.is_none()) {
                        Some(last) => last.dead = at,
                        None => outages.push(Outage { lane, dying: at, dead: at, start: None, serving: None }),
                    }
                }
                // Stopped and not killed: it hangs until it is continued, or as far as this story goes.
                What::Fault(Fault::Stop(process)) => {
                    let dead = self.events.last().map_or(at, |last| self.at(last));
                    outages.extend(of(process).map(|lane| Outage {
                        lane,
                        dying: at,
                        dead,
                        start: None,
                        serving: None,
                    }));
                }
                What::Fault(Fault::Continue(process)) => {
                    let lane = of(process);
                    if let Some(last) = outages.iter_mut().rev().find(|outage| Some(outage.lane) == lane) {
                        (last.dead, last.start, last.serving) = (at, Some(at), Some(at));
                    }
                }
                What::Fault(Fault::Start { process, .. }) => {
                    let lane = of(process);
                    if let Some(last) = outages.iter_mut().rev().find(|outage| Some(outage.lane) == lane) {
                        last.start.get_or_insert(at);
                    }
                }
                What::Handled { process, effects, .. } if marks::serves(effects) || self.clients.contains(process) => {
                    let lane = of(process);
                    if let Some(last) = outages.iter_mut().rev().find(|outage| Some(outage.lane) == lane) {
                        last.serving.get_or_insert(at);
                    }
                }
                _ => {}
            }
        }
        outages
    }
}

/// Clients that run a program, then the servers in focus.
fn lanes(lab: &Lab) -> Vec<Lane> {
    let experiment = lab.experiment();
    let clients = experiment.clients.iter().zip(lab.clients()).enumerate();
    let clients = clients.filter(|(_, (client, _))| client.name != ADMIN);
    let clients = clients.map(|(index, (client, process))| Lane {
        name: client.name.clone(),
        process: *process,
        client: Some(index),
    });
    let in_focus = |id: &i32| experiment.focus.nodes.is_empty() || experiment.focus.nodes.contains(id);
    let servers = lab.servers().iter().filter(|(id, _)| in_focus(id));
    clients.chain(servers.map(|(id, process)| Lane { name: id.to_string(), process: *process, client: None })).collect()
}

fn partitions(experiment: &Experiment) -> Vec<ShownPartition> {
    let focus = &experiment.focus.topics;
    let topics = experiment.topics.iter().filter(|topic| focus.is_empty() || focus.contains(&topic.name));
    topics
        .flat_map(|topic| {
            (0..topic.partitions).map(|partition| ShownPartition { topic: topic.name.clone(), partition })
        })
        .collect()
}
