//! A lesson as the page runs it: a journal of the reader's actions, and one live run.
//!
//! Simulation happens only in [`Session::work`], which the caller can interrupt after any event. Only the current branch
//! has a run. The others are a journal and an outcome, and are replayed when the reader returns to one.

mod checks;
mod error;
mod journal;
mod lesson_info;
mod replay;
mod sequence;
mod setting_keys;
mod timeline;

pub use checks::{Checks, FactUnit, FactValue, FactView, Violation, ViolationKind};
pub use error::SessionError;
pub use lesson_info::{ClientInfo, CodeView, JavaView, KnobInfo, KnobValueInfo, LessonInfo, OpeningInfo, TopicInfo};
pub use sequence::{FrameOutcome, FrameView, MarkView, SequenceView, WhyStep};
pub use setting_keys::{SettingKey, SettingKind, setting_keys};
pub use timeline::{LaneInfo, LaneKind, Moment, OutageInfo, TimelineInfo};

use serde::Serialize;

use self::journal::Journal;
use self::replay::Replay;
use super::action::{Entry, UserAction};
use super::link::Translation;
use super::run::{Intervention, Placement, Run};
use super::{Inspected, Outcome, Scene, SceneOptions, StepKind, Unplayable};
use crate::experiment::{Lesson, Setting, Variant};
use crate::ordered::BTreeMap;

/// Beyond this the oldest branch is forgotten, except for the first, the previous and the newest scripted one.
const BRANCHES_MAX: usize = 20;

pub struct Session {
    lesson: Lesson,
    /// Replaces the experiment's own.
    seed: Option<u64>,
    /// Oldest first. The first has the initial knobs and no actions.
    branches: Vec<Branch>,
    /// Index into `branches`.
    current: usize,
    /// The id of the branch that was current before the last action.
    previous: Option<u32>,
    next_id: u32,
    /// Of the current branch.
    replay: Replay,
    /// A version 1 link that is being opened.
    translation: Option<Translation>,
    /// The link's actions, from the first that is not known to apply.
    unapplied: Vec<String>,
}

struct Branch {
    id: u32,
    journal: Journal,
    outcome: Option<Outcome>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Progress {
    /// Whether the run can be read, up to `computed_us`.
    pub ready: bool,
    /// Whether the run has been computed to its end.
    pub done: bool,
    pub computed_us: i64,
    /// Once ready: the actions of the opened link that could not be applied.
    pub unapplied: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Position {
    /// Microseconds since t = 0.
    pub us: i64,
    /// The last event that has happened.
    pub event: u64,
    pub at_end: bool,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct BranchInfo {
    pub id: u32,
    pub current: bool,
    /// Whether it was current before the last action.
    pub previous: bool,
    #[cfg_attr(target_arch = "wasm32", tsify(type = "Record<string, string>"))]
    pub knobs: BTreeMap<String, String>,
    /// Without the knobs.
    pub actions: Vec<UserAction>,
    /// Once it has been computed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outcome: Option<Outcome>,
}

impl Session {
    /// Nothing is simulated yet. `seed` replaces the experiment's own, and a knob that is not named has its default.
    pub fn new(lesson: Lesson, seed: Option<u64>, knobs: &BTreeMap<String, String>) -> Result<Session, SessionError> {
        let journal = Journal::new(&lesson, knobs)?;
        Ok(Session {
            replay: Replay::new(&lesson, &journal, seed)?,
            branches: vec![Branch { id: 0, journal, outcome: None }],
            lesson,
            seed,
            current: 0,
            previous: None,
            next_id: 1,
            translation: None,
            unapplied: Vec::new(),
        })
    }

    /// Warms up, replays the journal and computes ahead. Before each event it stops if `should_pause` says so.
    ///
    /// If an action keeps the cluster from starting, this returns the error and goes back to the previous branch.
    pub fn work(&mut self, should_pause: &mut dyn FnMut() -> bool) -> Result<Progress, SessionError> {
        while !self.is_done() && !should_pause() {
            if let Err(error) = self.advance() {
                self.abandon_branch()?;
                return Err(error);
            }
        }
        let run = self.run().ok();
        Ok(Progress {
            ready: run.is_some(),
            done: self.is_done(),
            computed_us: run.map_or(0, |run| run.story().end),
            unapplied: run.map_or_else(Vec::new, |_| self.unapplied.clone()),
        })
    }

    fn is_done(&self) -> bool {
        self.translation.is_none() && self.replay.is_done()
    }

    fn advance(&mut self) -> Result<(), SessionError> {
        if let Some(translation) = &mut self.translation {
            let Some(placements) = translation.advance() else { return Ok(()) };
            let texts = std::mem::take(&mut self.unapplied);
            self.show(Journal { timed: placements, ..self.branches[0].journal.clone() })?;
            self.unapplied = texts;
            return Ok(());
        }
        let was_ready = self.replay.run().is_some();
        self.replay.advance()?;
        if !was_ready && let Some(run) = self.replay.run() {
            self.settle_journal(run.entries())?;
        }
        let branch = &mut self.branches[self.current];
        if branch.outcome.is_none() {
            branch.outcome = self.replay.outcome(&branch.journal.variant(&self.lesson).presentation);
        }
        Ok(())
    }

    /// Replaces the journal's timed actions with those that the replay could take.
    fn settle_journal(&mut self, taken: Vec<Entry>) -> Result<(), SessionError> {
        self.unapplied.drain(..taken.len().min(self.unapplied.len()));
        let journal = &mut self.branches[self.current].journal;
        let was_scripted = journal.is_scripted();
        journal.timed = taken.into_iter().map(Placement::Named).collect();
        if journal.is_scripted() && !was_scripted {
            // No action applied, so the run is replayed with its narration.
            let (journal, unapplied) = (journal.clone(), std::mem::take(&mut self.unapplied));
            self.abandon_branch()?;
            self.show(journal)?;
            self.unapplied = unapplied;
        }
        Ok(())
    }

    /// Forgets the current branch, unless it is the first, and returns to the previous one.
    fn abandon_branch(&mut self) -> Result<(), SessionError> {
        if self.current > 0 {
            self.branches.remove(self.current);
        }
        self.current = 0;
        let previous = self.previous.take().filter(|id| self.branches.iter().any(|branch| branch.id == *id));
        self.switch_to(previous.unwrap_or(0))
    }

    /// Starts a branch, or returns to the one that has the same journal. If the action is refused, nothing changes.
    ///
    /// A knob or a setting reruns the experiment without the actions taken during the run, and moves to t = 0. The other
    /// actions discard those taken after the position, and move to just after their own event.
    pub fn apply(&mut self, action: UserAction) -> Result<(), SessionError> {
        let intervention = match action {
            UserAction::Knob { name, value } => {
                return self.show(self.journal().with_knob(&self.lesson, name, value)?);
            }
            UserAction::Setting { target, key, value } => {
                return self.show(self.journal().with_setting(target, key, value));
            }
            UserAction::Reconfigure { client, key, value } => {
                let setting = Setting { client, key, value };
                self.run()?.lab().check(&setting).map_err(Unplayable::Config)?;
                Intervention::Reconfigure(setting)
            }
            UserAction::FrameFault { frame, fault, span_us } => {
                let action = fault.action(span_us).ok_or(SessionError::SpanTooLong { span_us })?;
                let run = self.run_mut()?;
                let write = run.frame_named(&frame).filter(|write| run.at_event(write.ordinal) >= 0);
                let (write, ordinal) = (write.ok_or(SessionError::UnknownFrame(frame.clone()))?, run.ordinal());
                if !run.seek_in_flight(write)? {
                    run.seek_ordinal(ordinal)?;
                    return Err(SessionError::UnknownFrame(frame));
                }
                Intervention::FrameFault(write, action)
            }
        };
        let timed = self.replay.act(intervention).into_iter().map(Placement::Named).collect();
        self.enter(Journal { timed, ..self.journal().clone() });
        Ok(())
    }

    /// Starts to replay a journal, as the current branch.
    fn show(&mut self, journal: Journal) -> Result<(), SessionError> {
        self.replay = Replay::new(&self.lesson, &journal, self.seed)?;
        self.enter(journal);
        Ok(())
    }

    /// Makes the branch with this journal current, and adds it if it is new.
    fn enter(&mut self, journal: Journal) {
        (self.translation, self.unapplied) = (None, Vec::new());
        if *self.journal() == journal {
            return;
        }
        let previous = self.branches[self.current].id;
        self.previous = Some(previous);
        if let Some(known) = self.branches.iter().position(|branch| branch.journal == journal) {
            self.current = known;
            return;
        }
        if self.branches.len() == BRANCHES_MAX {
            let scripted =
                self.branches.iter().rfind(|branch| branch.journal.is_scripted()).map_or(0, |branch| branch.id);
            let oldest = self.branches.iter().position(|branch| ![0, previous, scripted].contains(&branch.id));
            self.branches.remove(oldest.unwrap_or(1));
        }
        self.current = self.branches.len();
        self.branches.push(Branch { id: self.next_id, journal, outcome: None });
        self.next_id += 1;
    }

    /// Oldest first.
    pub fn branches(&self) -> Vec<BranchInfo> {
        let info = |(index, branch): (usize, &Branch)| BranchInfo {
            id: branch.id,
            current: index == self.current,
            previous: index != self.current && self.previous == Some(branch.id),
            knobs: branch.journal.knobs.clone(),
            actions: branch.journal.entries().into_iter().map(|entry| entry.action).collect(),
            outcome: branch.outcome.clone(),
        };
        self.branches.iter().enumerate().map(info).collect()
    }

    /// Starts to replay the branch with this id.
    pub fn switch_to(&mut self, id: u32) -> Result<(), SessionError> {
        let index = self.branches.iter().position(|branch| branch.id == id).ok_or(SessionError::UnknownBranch(id))?;
        self.replay = Replay::new(&self.lesson, &self.branches[index].journal, self.seed)?;
        (self.current, self.translation, self.unapplied) = (index, None, Vec::new());
        Ok(())
    }

    /// The current branch as a share link holds it. Knobs that have their initial value are left out.
    pub fn link_actions(&self) -> Vec<String> {
        let initial = &self.branches[0].journal.knobs;
        let knobs = self.journal().knobs.iter().filter(|(name, value)| initial.get(*name) != Some(value));
        let knobs = knobs.map(|(name, value)| UserAction::Knob { name: name.clone(), value: value.clone() });
        knobs.map(Entry::from_start).chain(self.journal().entries()).map(|entry| entry.to_string()).collect()
    }

    /// Starts to replay a share link's actions on the initial knobs. The first action that does not apply and those after
    /// it are reported in [`Progress::unapplied`].
    pub fn open_link(&mut self, actions: &[String]) -> Result<(), SessionError> {
        let (journal, count) = self.branches[0].journal.with_link(&self.lesson, actions);
        let applied = count - journal.timed.len();
        self.show(journal)?;
        self.unapplied = actions[applied..].to_vec();
        Ok(())
    }

    /// As [`Session::open_link`], for a link of release 0.1.0. `hash` is the link's experiment hash, and `table` the
    /// experiment's translation table, or empty if it has none.
    pub fn open_version_1_link(&mut self, table: &str, hash: &str, actions: &[String]) {
        let experiment = &self.branches[0].journal.variant(&self.lesson).experiment;
        let seed = self.seed.unwrap_or(experiment.seed);
        self.translation = Some(Translation::new(table, hash, actions, experiment, seed));
        self.unapplied = actions.to_vec();
    }

    fn journal(&self) -> &Journal {
        &self.branches[self.current].journal
    }

    fn variant(&self) -> &Variant {
        self.journal().variant(&self.lesson)
    }

    fn run(&self) -> Result<&Run, SessionError> {
        self.replay.run().filter(|_| self.translation.is_none()).ok_or(SessionError::NotReady)
    }

    fn run_mut(&mut self) -> Result<&mut Run, SessionError> {
        self.replay.run_mut().filter(|_| self.translation.is_none()).ok_or(SessionError::NotReady)
    }

    pub fn position(&self) -> Result<Position, SessionError> {
        let run = self.run()?;
        Ok(Position { us: run.at(), event: run.ordinal().saturating_sub(1), at_end: run.at_end() })
    }

    /// Moves to just after the last event at or before `us`. Like every seek, it stops at what has been computed.
    pub fn seek(&mut self, us: i64) -> Result<(), SessionError> {
        Ok(self.run_mut()?.seek(us)?)
    }

    /// Moves to just after an event.
    pub fn seek_event(&mut self, event: u64) -> Result<(), SessionError> {
        Ok(self.run_mut()?.seek_event(event)?)
    }

    /// Moves to a narration step, or to the last one that has been reached.
    pub fn seek_step(&mut self, step: usize) -> Result<(), SessionError> {
        let steps = self.replay.steps();
        let event = steps.get(step).or(steps.last()).map_or(0, |step| step.event);
        self.seek_event(event)
    }

    /// Moves to the next or previous stop, if there is one. With `fold`, background traffic has no stops.
    pub fn step(&mut self, kind: StepKind, forward: bool, fold: bool) -> Result<(), SessionError> {
        Ok(self.run_mut()?.step(kind, forward, fold)?)
    }

    /// The cluster view at the position.
    pub fn scene(&self, options: &SceneOptions) -> Result<Scene, SessionError> {
        Ok(self.run()?.snapshot().scene(&self.variant().presentation, options))
    }

    /// The bytes of a frame of the sequence view, with their fields.
    pub fn frame(&self, id: usize) -> Result<Inspected, SessionError> {
        self.run()?.frame(id).ok_or(SessionError::NoBytes)
    }

    /// A partition's active segment on its leader's disk at the position.
    pub fn segment(&self, partition: usize) -> Result<Inspected, SessionError> {
        self.run()?.segment(partition).ok_or(SessionError::NoBytes)
    }

    /// The trace hash of the events up to the position.
    pub fn hash(&self) -> Result<u64, SessionError> {
        Ok(self.run()?.lab().world().trace_hash().value())
    }
}
