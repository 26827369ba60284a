//! The released [`Viewer`]: it holds a complete run of an experiment for each branch, and one position in them.
//!
//! A user's action, such as a fault or a changed setting, starts a new branch. Every method that starts a run or a
//! branch computes it to its end at once. A `Session`, which replaces the viewer, computes it in slices.
//!
//! The *position* is the point of the current branch that the user looks at. A branch's *story* lists its frames, its
//! records, and its *marks*, which are the events that a sequence diagram draws.

use super::difference::Difference;
use super::story::RecordState;
use super::why::{self, WhyLink};
use crate::broker::PartitionEnds;
use crate::experiment::{BadConfig, Experiment, Presentation, Report, RunMode};
use crate::history::run::{Intervention, Run, WarmUp};
use crate::history::story::{FrameRow, RecordStory, StepKind, Story, Stride};
use crate::history::unplayable::Unplayable;
use crate::lab::{Lab, Setting};
use crate::metadata::PartitionRegistration;
use crate::script::expression::{Expr, Value};
use crate::sim::{FrameAction, ProcessId, ReplayDiverged, WriteId};
use crate::view::inspect::{self, Inspected};
use crate::view::scene::{Scene, SceneOptions};

/// One branch of the run.
pub struct BranchShown {
    /// `None` for the first branch.
    pub parent: Option<u32>,
    /// The action that created the branch.
    pub acted: Option<Acted>,
    /// Where it first differs from its parent.
    pub differs: Option<Difference>,
    /// The report at the end of the branch.
    pub ends: Option<Report>,
    /// The final state of each record.
    pub fates: Vec<Option<RecordState>>,
}

/// A user's action, and when it was taken.
#[derive(Clone)]
pub struct Acted {
    /// Microseconds since t = 0.
    pub at: i64,
    /// How many events had happened: 0 for a setting that applies from the start.
    pub ordinal: u64,
    pub deed: ViewerAction,
}

#[derive(Clone)]
pub enum ViewerAction {
    /// A fault that affects a frame.
    Frame { write: WriteId, action: FrameAction, frame: FrameRow },
    /// A change of a client's setting.
    Set(Setting),
}

pub struct Viewer {
    branches: Vec<Branch>,
    /// Index into `branches`.
    current: u32,
}

struct Branch {
    run: Run,
    parent: Option<u32>,
    acted: Option<Acted>,
    differs: Option<Difference>,
}

impl Branch {
    /// How many events it shares with its parent.
    fn shared_events(&self) -> u64 {
        self.acted.as_ref().map_or(0, |acted| acted.ordinal)
    }
}

fn compute(experiment: Experiment, seed: Option<u64>) -> Result<Run, Unplayable> {
    let mut run = WarmUp::new(experiment.into(), seed)?.finish()?;
    complete(&mut run);
    Ok(run)
}

/// Computes a run to its end, and sorts its frames.
fn complete(run: &mut Run) {
    while run.advance() {}
    // The names of frames are numbered in their original order, so they are assigned before the frames are sorted.
    run.update_names();
    run.builder.story.sort_frames();
}

impl Viewer {
    /// Runs the experiment to its end and moves to its opening instant. `seed` replaces the experiment's own.
    pub fn open(experiment: Experiment, seed: Option<u64>) -> Result<Viewer, Unplayable> {
        let opening = experiment.opening.at;
        let mut run = compute(experiment, seed)?;
        run.seek_unclamped(opening.0.try_into().unwrap_or(i64::MAX))?;
        Ok(Viewer { branches: vec![Branch { run, parent: None, acted: None, differs: None }], current: 0 })
    }

    pub(super) fn run(&self) -> &Run {
        &self.branches[self.current as usize].run
    }

    pub(super) fn run_mut(&mut self) -> &mut Run {
        &mut self.branches[self.current as usize].run
    }

    pub fn experiment(&self) -> &Experiment {
        self.lab().experiment()
    }

    /// The story of the current branch.
    pub fn story(&self) -> &Story {
        self.run().story()
    }

    pub fn branch(&self) -> u32 {
        self.current
    }

    /// The state at the position.
    pub fn lab(&self) -> &Lab {
        self.run().lab()
    }

    /// Microseconds since t = 0.
    pub fn at(&self) -> i64 {
        self.run().at()
    }

    /// When an event of this branch happens.
    pub fn at_event(&self, ordinal: u64) -> i64 {
        self.run().at_event(ordinal)
    }

    /// How many events have happened.
    pub fn ordinal(&self) -> u64 {
        self.run().ordinal()
    }

    /// Whether the last event has happened.
    pub fn at_end(&self) -> bool {
        self.run().at_end()
    }

    /// Moves to just after the last event at or before `at`.
    pub fn seek(&mut self, at: i64) -> Result<(), ReplayDiverged> {
        self.run_mut().seek(at)
    }

    /// Moves to just after this event.
    pub fn seek_event(&mut self, event: u64) -> Result<(), ReplayDiverged> {
        self.run_mut().seek_event(event)
    }

    /// Moves to the next or previous stop of this kind, if there is one. `fold` leaves out background traffic.
    pub fn step(&mut self, kind: StepKind, forward: bool, fold: bool) -> Result<(), ReplayDiverged> {
        self.run_mut().seek_stop(Stride::from_flags(kind, forward, fold))
    }

    /// Applies a fault to a frame, on a new branch. The branch starts at the current position if the frame is in
    /// flight, and otherwise just after it was sent. Returns the frame's index on the new branch. If no node has sent
    /// the frame, it does nothing and returns `None`.
    pub fn act(&mut self, frame: usize, action: FrameAction) -> Result<Option<usize>, ReplayDiverged> {
        let row = self.story().frames.get(frame);
        let Some(write) = row.and_then(|row| row.write()).and_then(WriteId::of) else { return Ok(None) };
        self.run_mut().seek_in_flight(write)?;
        self.act_here(write, action)
    }

    /// Applies a fault to a frame when `ordinal` events have happened.
    pub fn act_at(
        &mut self,
        ordinal: u64,
        write: WriteId,
        action: FrameAction,
    ) -> Result<Option<usize>, ReplayDiverged> {
        self.run_mut().seek_ordinal(ordinal)?;
        self.act_here(write, action)
    }

    fn act_here(&mut self, write: WriteId, action: FrameAction) -> Result<Option<usize>, ReplayDiverged> {
        if !self.run().is_in_flight(write) {
            return Ok(None);
        }
        self.fork(Intervention::FrameFault(write, action))?;
        Ok(self.story().frame_of(write))
    }

    /// Changes a client's setting from here on, on a new branch. If Kafka refuses it, nothing changes.
    pub fn set(&mut self, setting: Setting) -> Result<(), Unplayable> {
        self.lab().check(&setting).map_err(Unplayable::Config)?;
        Ok(self.fork(Intervention::Reconfigure(setting))?)
    }

    /// Runs the experiment again from the start with a client setting changed, as a new branch. Earlier settings that
    /// applied from the start are kept; actions taken during a run are not. The position stays at the same instant, or
    /// at the end if it was there. On an error nothing changes.
    pub fn rerun_with(&mut self, setting: Setting) -> Result<(), Unplayable> {
        let mut experiment = self.experiment().clone();
        let client = experiment
            .clients
            .iter_mut()
            .find(|client| client.name == setting.client);
        let Some(client) = client else {
            return Err(Unplayable::Config(BadConfig { of: setting.client, why: "there is no such client".into() }));
        };

        client.config.insert(setting.key.clone(), setting.value.clone());
        let run = compute(experiment, Some(self.lab().seed()))?;
        let at = if self.at_end() { run.story().end } else { self.at() };
        let shared_events = 0;
        let acted = Acted { at: 0, ordinal: shared_events, deed: ViewerAction::Set(setting) };
        self.add_branch(run, shared_events, Some(acted));
        Ok(self.seek(at)?)
    }

    /// Begins a branch with this action, and moves to just after its event.
    pub(super) fn fork(&mut self, intervention: Intervention) -> Result<(), ReplayDiverged> {
        let at = self.at();
        let ordinal = self.ordinal();

        let viewer_action = match intervention.clone() {
            Intervention::Reconfigure(setting) => Some(ViewerAction::Set(setting)),
            Intervention::FrameFault(write, action) => self.story().frame_of(write).map(|frame| ViewerAction::Frame {
                write,
                action,
                frame: self.story().frames[frame],
            }),
            Intervention::Control(_) => None,
        };

        let mut run = self.run().clone();
        run.act(intervention);
        complete(&mut run);
        run.seek_event(run.action_event().unwrap_or(ordinal))?;
        self.add_branch(run, ordinal, viewer_action.map(|deed| Acted { at, ordinal, deed }));
        Ok(())
    }

    /// Adds a run as a new branch, and switches to it. `shared_events` is the number of events that the run has in
    /// common with the current branch.
    fn add_branch(&mut self, run: Run, shared_events: u64, acted: Option<Acted>) {
        // The parent is the nearest branch, starting with the current one, that began no later than the new one.
        let parent = self
            .ancestors()
            .find(|branch| self.branches[*branch as usize].shared_events() <= shared_events);
        let action_event = run.action_event().unwrap_or(shared_events);
        let differs = parent.and_then(|parent| {
            let parent_story = self.branches[parent as usize].run.story();
            Difference::first(run.story(), parent_story, shared_events, action_event)
        });

        self.current = self.branches.len() as u32;
        self.branches.push(Branch { run, parent, acted, differs });
    }

    /// The current branch, its parent, and so on.
    fn ancestors(&self) -> impl Iterator<Item = u32> {
        std::iter::successors(Some(self.current), |branch| self.branches[*branch as usize].parent)
    }

    /// Moves to another branch, at the same instant.
    pub fn switch(&mut self, branch: u32) -> Result<(), ReplayDiverged> {
        if branch as usize >= self.branches.len() {
            return Ok(());
        }

        let at = self.at();
        self.current = branch;
        self.run_mut().seek_unclamped(at)
    }

    /// Every branch, oldest first. The first is the unmodified experiment.
    pub fn branches(&self) -> impl Iterator<Item = BranchShown> {
        self.branches.iter().map(move |branch| {
            let records = &branch.run.story().records;
            BranchShown {
                parent: branch.parent,
                acted: branch.acted.clone(),
                differs: branch.differs,
                ends: Some(branch.run.frontier().report(RunMode::Page, /* judged */ true)),
                fates: records.iter().map(|record| record.state(u64::MAX)).collect(),
            }
        })
    }

    /// The text of the mark at which a branch first differs from its parent, if that mark has one.
    pub fn difference_text(&self, branch: u32) -> Option<&str> {
        let branch = self.branches.get(branch as usize)?;
        let differs = branch.differs?;
        // The mark is on this branch or on its parent, and only that branch's story has its text.
        let owner = if differs.here { branch } else { self.branches.get(branch.parent? as usize)? };
        owner.run.story().text_of(&differs.mark)
    }

    /// The settings that apply to the current branch from the start, oldest first.
    pub(super) fn initial_settings(&self) -> Vec<Setting> {
        let setting = |branch: u32| match &self.branches[branch as usize].acted {
            Some(Acted { ordinal: 0, deed: ViewerAction::Set(setting), .. }) => Some(setting.clone()),
            _ => None,
        };
        let mut settings: Vec<Setting> = self.ancestors().filter_map(setting).collect();
        settings.reverse();
        settings
    }

    /// The facts as far as they are known at the position. They are judged only at the end of the first branch.
    pub fn report(&self) -> Report {
        self.lab().report(RunMode::Page, self.at_end() && self.branch() == 0)
    }

    /// The scene at the position.
    pub fn scene(&self, presentation: &Presentation, options: &SceneOptions) -> Scene {
        self.run().snapshot().scene(presentation, options)
    }

    /// The value at the position of an expression read by [`crate::script::expression::observation`].
    pub fn evaluate(&self, expression: &Expr) -> Option<Value> {
        self.run().snapshot().evaluate(expression)
    }

    /// The bytes of one of the story's frames, with their fields.
    pub fn frame(&self, index: usize) -> Option<Inspected> {
        inspect::frame_of(self.run(), index)
    }

    /// The active segment of a shown partition on its leader's disk at the position.
    pub fn segment(&self, partition: usize) -> Option<Inspected> {
        self.run().segment(partition)
    }

    /// A node's metadata and log of a partition. For a node that is down, their last state.
    pub fn replica(&self, partition: usize, node: i32) -> Option<(PartitionEnds<'_>, ProcessId)> {
        self.run().replica(partition, node)
    }

    /// A partition's registration, from the broker with the newest metadata.
    pub fn decided(&self, partition: usize) -> Option<&PartitionRegistration> {
        self.run().decided(partition)
    }

    /// The leader's replica of a partition, and its process.
    pub fn leader(&self, partition: usize) -> Option<(PartitionEnds<'_>, ProcessId)> {
        self.run().leader(partition)
    }

    /// The chain of causes of what is known of a record at the position.
    pub fn why(&self, record: usize) -> Vec<WhyLink> {
        why::links(self.run(), record).iter().map(WhyLink::of).collect()
    }

    /// Records that have been sent at the position.
    pub fn records(&self) -> impl Iterator<Item = (usize, &RecordStory)> {
        let ordinal = self.ordinal();
        self.story()
            .records
            .iter()
            .enumerate()
            .take_while(move |(_, record)| record.sent < ordinal)
    }
}
