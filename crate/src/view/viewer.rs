//! One position in a run of an experiment, and what is there.
//!
//! The whole run is computed once, when it is opened; what the page draws at a position is then a selection of the
//! story's rows. What a node holds (log end, high watermark) is asked of the world at that position, which the timeline
//! brings back.

use std::sync::Arc;

use super::story::{RecordStory, StepKind, Story, since};
use super::{Difference, Inspected, RecordState, WhyLink, inspect, why};
use crate::broker::PartitionEnds;
use crate::controller::PartitionRegistration;
use crate::disk::read_file;
use crate::experiment::{Action, BadConfig, Cold, Experiment, Lab, Place, Report, Setting};
use crate::log::{LOG_SUFFIX, log_directory_name, segment_file};
use crate::node::{Command, Input, Instant};
use crate::sim::{
    Astray, Event, Events, Fault, FrameAction, Position, ProcessId, Replayable, Store, Timeline, What, WriteId,
};

/// Why an experiment cannot be opened, or a position not be reached.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Unplayable {
    Config(BadConfig),
    Cold(Cold),
    /// A defect of the engine.
    Astray(Astray),
}

impl std::fmt::Display for Unplayable {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Unplayable::Config(error) => error.fmt(f),
            Unplayable::Cold(error) => error.fmt(f),
            Unplayable::Astray(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for Unplayable {}

impl From<Astray> for Unplayable {
    fn from(astray: Astray) -> Unplayable {
        Unplayable::Astray(astray)
    }
}

/// One course of the run.
pub struct BranchShown {
    /// Which one it left; none for the first.
    pub parent: Option<u32>,
    /// What the reader did that began it.
    pub acted: Option<Acted>,
    /// Where it first differs from the one that it left.
    pub differs: Option<Difference>,
    /// How it ends.
    pub ends: Option<Report>,
    /// What becomes of each record.
    pub fates: Vec<Option<RecordState>>,
}

/// Something that the reader did.
pub struct Acted {
    pub at: i64,
    /// How many events had happened: 0 for a setting that applies from the start.
    pub ordinal: u64,
    pub deed: Deed,
}

pub enum Deed {
    /// To a frame.
    Frame { write: WriteId, action: FrameAction, frame: super::FrameRow },
    /// To a client.
    Set(Setting),
}

pub struct Viewer {
    /// The experiment as written, then one run for each setting that was changed from the start.
    runs: Vec<Run>,
    branches: Vec<Branch>,
    /// Index into `branches`.
    current: u32,
}

/// One cluster from its start, with the branches that fork from it.
struct Run {
    timeline: Timeline<Lab>,
    begun: Instant,
    /// The viewer's number for each branch of the timeline.
    branches: Vec<u32>,
    /// The setting that this run changes.
    setting: Option<Setting>,
}

struct Branch {
    run: usize,
    /// The timeline's number for this branch.
    in_run: u32,
    parent: Option<u32>,
    story: Story,
    differs: Option<Difference>,
}

impl Run {
    /// Runs an experiment to its end, as the viewer's branch `branch`.
    fn compute(experiment: Experiment, seed: Option<u64>, branch: u32) -> Result<(Run, Story), Unplayable> {
        let mut lab = Lab::new(Arc::new(experiment), seed).map_err(Unplayable::Config)?;
        let mut warm_up = Store::default();
        lab.warm_up(&mut warm_up).map_err(Unplayable::Cold)?;
        let (begun, seed, name) = (lab.begun().unwrap_or(lab.now()), lab.seed(), lab.experiment().name.clone());
        let mut timeline = Timeline::new(seed, &name, lab, warm_up);
        let story = compute_story(&mut timeline, begun, Vec::new());
        Ok((Run { timeline, begun, branches: vec![branch], setting: None }, story))
    }
}

/// Computes the timeline's current branch to its end. `processed_in` is that of the story that it forks from.
fn compute_story(timeline: &mut Timeline<Lab>, begun: Instant, mut processed_in: Vec<Vec<u64>>) -> Story {
    processed_in.resize(timeline.frontier().clients().len(), Vec::new());
    loop {
        let lab = timeline.frontier();
        for (client, events) in processed_in.iter_mut().enumerate() {
            // The first pass drops what the parent processed after the fork.
            events.resize(lab.programs().processed(client).len(), lab.next_ordinal().saturating_sub(1));
        }
        if !timeline.compute(1) {
            let events = timeline.lineage(timeline.position().branch);
            return Story::with_processing(timeline.frontier(), begun, &events, processed_in);
        }
    }
}

impl Viewer {
    /// Runs the experiment to its end and stands at its opening instant. `seed` replaces the experiment's own.
    pub fn open(experiment: Experiment, seed: Option<u64>) -> Result<Viewer, Unplayable> {
        let opening = experiment.opening.at;
        let (mut run, story) = Run::compute(experiment, seed, 0)?;
        run.timeline.seek(run.begun + opening)?;
        let branch = Branch { run: 0, in_run: 0, parent: None, story, differs: None };
        Ok(Viewer { runs: vec![run], branches: vec![branch], current: 0 })
    }

    fn current(&self) -> &Branch {
        &self.branches[self.current as usize]
    }

    fn run(&self) -> &Run {
        &self.runs[self.current().run]
    }

    fn timeline(&self) -> &Timeline<Lab> {
        &self.run().timeline
    }

    fn timeline_mut(&mut self) -> &mut Timeline<Lab> {
        let run = self.current().run;
        &mut self.runs[run].timeline
    }

    fn begun(&self) -> Instant {
        self.run().begun
    }

    /// An event of the current branch.
    pub(super) fn event(&self, ordinal: u64) -> Option<&Event> {
        self.timeline().event_at(self.current().in_run, ordinal)
    }

    /// The run at the position.
    pub(crate) fn snapshot(&self) -> super::Snapshot<'_> {
        super::Snapshot::new(self.lab(), self.story(), self.timeline(), self.current().in_run)
    }

    pub fn experiment(&self) -> &Experiment {
        self.lab().experiment()
    }

    /// Of the branch that is looked at.
    pub fn story(&self) -> &Story {
        &self.current().story
    }

    pub fn branch(&self) -> u32 {
        self.current
    }

    /// The run as it stands at the position.
    pub fn lab(&self) -> &Lab {
        self.timeline().state()
    }

    /// Microseconds since t = 0.
    pub fn at(&self) -> i64 {
        since(self.begun(), self.timeline().position().at)
    }

    /// When an event of this branch happens.
    pub fn at_event(&self, ordinal: u64) -> i64 {
        self.event(ordinal).map_or(0, |event| since(self.begun(), event.at))
    }

    /// How many events have happened.
    pub fn ordinal(&self) -> u64 {
        self.timeline().position().ordinal
    }

    /// Whether the last event has happened.
    pub fn at_end(&self) -> bool {
        self.ordinal() >= self.timeline().computed(self.current().in_run)
    }

    /// Stands after the last event at or before `at`.
    pub fn seek(&mut self, at: i64) -> Result<(), Astray> {
        let at = Instant(self.begun().0 + at.clamp(0, self.story().end).unsigned_abs());
        self.timeline_mut().seek(at).map(|_| ())
    }

    /// Stands just after this event.
    pub fn seek_event(&mut self, event: u64) -> Result<(), Astray> {
        self.timeline_mut().seek_ordinal(event + 1).map(|_| ())
    }

    /// Moves to the next or previous stop; stays where there is none.
    pub fn step(&mut self, kind: StepKind, forward: bool, fold: bool) -> Result<(), Astray> {
        match self.story().step(kind, forward, self.ordinal(), fold) {
            Some(ordinal) => self.timeline_mut().seek_ordinal(ordinal).map(|_| ()),
            None => Ok(()),
        }
    }

    // --- what the reader does ---

    /// Does something to a frame: here, if it is under way, else just after it was sent. The run goes on from there on a
    /// branch of its own, and the old one stays. Tells the frame's index on the new one; `None`, and nothing is done, for
    /// what no node sent.
    pub fn act(&mut self, frame: usize, action: FrameAction) -> Result<Option<usize>, Astray> {
        let row = self.story().frames.get(frame);
        let Some(write) = row.and_then(|row| row.write()).and_then(WriteId::of) else { return Ok(None) };
        if !self.lab().world().is_under_way(write) {
            self.timeline_mut().seek_ordinal(write.ordinal + 1)?;
        }
        self.act_here(write, action)
    }

    /// Does it again as a journal tells: when `ordinal` events had happened.
    pub fn act_at(&mut self, ordinal: u64, write: WriteId, action: FrameAction) -> Result<Option<usize>, Astray> {
        self.timeline_mut().seek_ordinal(ordinal)?;
        self.act_here(write, action)
    }

    pub(super) fn act_here(&mut self, write: WriteId, action: FrameAction) -> Result<Option<usize>, Astray> {
        if !self.lab().world().is_under_way(write) {
            return Ok(None);
        }
        self.fork(
            Action::Fault(Fault::Frame { write, action }),
            |what| matches!(what, What::Fault(Fault::Frame { write: of, .. }) if *of == write),
        )?;
        let is_this = |row: &super::FrameRow| row.write().and_then(WriteId::of) == Some(write);
        Ok(self.story().frames.iter().position(is_this))
    }

    /// Gives a client another setting from here on, on a branch of its own. An error says why Kafka refuses it, and
    /// nothing is done.
    pub fn set(&mut self, setting: Setting) -> Result<(), Unplayable> {
        self.lab().check(&setting).map_err(Unplayable::Config)?;
        let is_it =
            |what: &What| matches!(what, What::Handled { input: Input::Command(_, Command::Configure { .. }), .. });
        Ok(self.fork(Action::Set(setting), is_it)?)
    }

    /// Runs the experiment again from the start with a client setting changed, as a new branch. Earlier settings that
    /// applied from the start are kept; actions taken during a run are not. The position stays at the same instant, or
    /// at the end if it was there. On an error nothing changes.
    pub fn rerun_with(&mut self, setting: Setting) -> Result<(), Unplayable> {
        let mut experiment = self.experiment().clone();
        let Some(client) = experiment.clients.iter_mut().find(|client| client.name == setting.client) else {
            return Err(Unplayable::Config(BadConfig { of: setting.client, why: "there is no such client".into() }));
        };
        client.config.insert(setting.key.clone(), setting.value.clone());
        let (number, parent) = (self.branches.len() as u32, self.run().branches[0]);
        let (run, story) = Run::compute(experiment, Some(self.lab().seed()), number)?;
        let at = if self.at_end() { story.end } else { self.at() };
        let differs = Difference::first(&story, &self.branches[parent as usize].story, 0, 0);
        self.branches.push(Branch { run: self.runs.len(), in_run: 0, parent: Some(parent), story, differs });
        self.runs.push(Run { setting: Some(setting), ..run });
        self.current = number;
        Ok(self.seek(at)?)
    }

    /// Begins a branch with this action and stands just after `is_it` has happened.
    fn fork(&mut self, action: Action, is_it: impl Fn(&What) -> bool) -> Result<(), Astray> {
        let Position { branch: in_run, ordinal: from, .. } = self.timeline_mut().act(action);
        let (begun, processed_in) = (self.begun(), self.story().processed_in.clone());
        let story = compute_story(self.timeline_mut(), begun, processed_in);
        let lineage = self.timeline().lineage(in_run);
        let is_it = |event: &&Event| event.id.ordinal >= from && is_it(&event.what);
        let acted = lineage.into_iter().find(is_it).map_or(from, |event| event.id.ordinal);
        let parent = self.timeline().parent(in_run).map(|parent| self.run().branches[parent.branch as usize]);
        let old = parent.and_then(|parent| self.branches.get(parent as usize));
        let differs = old.and_then(|old| Difference::first(&story, &old.story, from, acted));
        let run = self.current().run;
        self.current = self.branches.len() as u32;
        self.runs[run].branches.push(self.current);
        self.branches.push(Branch { run, in_run, parent, story, differs });
        self.seek_event(acted)
    }

    /// Looks at another branch, at the same instant.
    pub fn switch(&mut self, branch: u32) -> Result<(), Astray> {
        let Some(&Branch { run, in_run, .. }) = self.branches.get(branch as usize) else { return Ok(()) };
        let at = Instant(self.runs[run].begun.0 + self.at().unsigned_abs());
        self.current = branch;
        self.timeline_mut().switch(in_run)?;
        self.timeline_mut().seek(at).map(|_| ())
    }

    /// Every branch in the order in which they were begun; the first is the experiment as it is.
    pub fn branches(&self) -> impl Iterator<Item = BranchShown> {
        self.branches.iter().map(|branch| BranchShown {
            parent: branch.parent,
            acted: self.acted(branch),
            differs: branch.differs,
            ends: self.runs[branch.run].timeline.frontier_of(branch.in_run).map(|lab| lab.report(Place::Page, true)),
            fates: branch.story.records.iter().map(|record| record.state(u64::MAX)).collect(),
        })
    }

    /// The text of the mark at which a branch first differs from its parent, if that mark has one.
    pub fn difference_text(&self, branch: u32) -> Option<&str> {
        let branch = self.branches.get(branch as usize)?;
        let differs = branch.differs.filter(|differs| differs.mark.kind.has_text())?;
        let owner = if differs.here { branch } else { self.branches.get(branch.parent? as usize)? };
        owner.story.strings.get(differs.mark.b as usize).map(String::as_str)
    }

    /// The actions that led to the current branch, oldest first.
    pub(crate) fn journal(&self) -> Vec<Acted> {
        let ancestors =
            std::iter::successors(Some(self.current()), |branch| self.branches.get(branch.parent? as usize));
        let mut actions: Vec<Acted> = ancestors.filter_map(|branch| self.acted(branch)).collect();
        actions.reverse();
        actions
    }

    /// The action that created a branch.
    fn acted(&self, branch: &Branch) -> Option<Acted> {
        let run = &self.runs[branch.run];
        let Some(taken) = run.timeline.taken(branch.in_run) else {
            return Some(Acted { at: 0, ordinal: 0, deed: Deed::Set(run.setting.clone()?) });
        };
        let deed = match &taken.action {
            Action::Fault(Fault::Frame { write, action }) => {
                let is_this = |row: &&super::FrameRow| row.write().and_then(WriteId::of) == Some(*write);
                let frame = *self.branches.get(branch.parent? as usize)?.story.frames.iter().find(is_this)?;
                Deed::Frame { write: *write, action: *action, frame }
            }
            Action::Fault(_) => return None,
            Action::Set(setting) => Deed::Set(setting.clone()),
        };
        Some(Acted { at: since(run.begun, taken.at), ordinal: taken.ordinal, deed })
    }

    /// The facts as far as they are known at the position. Only the experiment as it is can be judged by them.
    pub fn report(&self) -> Report {
        self.lab().report(Place::Page, self.at_end() && self.branch() == 0)
    }

    /// The bytes of what a story's frame carries, with its fields.
    pub fn frame(&self, index: usize) -> Option<Inspected> {
        let frame = self.story().frames.get(index)?;
        Some(inspect::frame(self.frame_bytes(frame)?, frame))
    }

    /// A frame of the current branch, with its size prefix.
    pub(super) fn frame_bytes(&self, frame: &super::FrameRow) -> Option<bytes::Bytes> {
        let super::FrameSource::Written { bytes, .. } = frame.source else { return None };
        super::story::sent_bytes(self.timeline().get(bytes.event)?, bytes)
    }

    /// The active segment of a shown partition as it lies on its leader's disk at the position.
    pub fn segment(&self, partition: usize) -> Option<Inspected> {
        let shown = self.story().partitions.get(partition)?;
        let (ends, process) = self.leader(partition)?;
        // A copy shares its chunks; reading leaves the run's own disk as it is.
        let mut disk = self.lab().world().machine(process)?.as_server()?.disk().clone();
        let base_offset = ends.active_segment?;
        let directory = log_directory_name(&shown.topic, shown.partition);
        let path = segment_file(&directory, base_offset, LOG_SUFFIX);
        let bytes = read_file(&mut disk, &path).ok()?;
        Some(inspect::segment(bytes))
    }

    /// What a node knows and has of a partition; of one that is dead, what it had.
    pub fn replica(&self, partition: usize, node: i32) -> Option<(PartitionEnds<'_>, ProcessId)> {
        let shown = self.story().partitions.get(partition)?;
        let process = *self.lab().servers().get(&node)?;
        let server = self.lab().world().machine(process)?.as_server()?;
        Some((server.partition_ends(&shown.topic, shown.partition)?, process))
    }

    /// What the cluster has decided of a partition, as the broker tells that has heard most.
    pub fn decided(&self, partition: usize) -> Option<&PartitionRegistration> {
        let known = self.lab().servers().keys().filter_map(|node| Some(self.replica(partition, *node)?.0));
        known.max_by_key(|ends| ends.heard).map(|ends| ends.registration)
    }

    /// What a partition's leader has of it, and whose process that is.
    pub fn leader(&self, partition: usize) -> Option<(PartitionEnds<'_>, ProcessId)> {
        self.replica(partition, self.decided(partition)?.leader)
    }

    /// The chain of causes of what is known of a record at the position.
    pub fn why(&self, record: usize) -> Vec<WhyLink> {
        let Some(story) = self.story().records.get(record) else { return Vec::new() };
        let id_of = |ordinal| self.event(ordinal).map(|event| event.id);
        why::of_record(self.timeline(), self.story(), story, record, self.begun(), self.ordinal(), id_of)
    }

    /// Records that have been sent at the position.
    pub fn records(&self) -> impl Iterator<Item = (usize, &RecordStory)> {
        let ordinal = self.ordinal();
        self.story().records.iter().enumerate().take_while(move |(_, record)| record.sent < ordinal)
    }
}
