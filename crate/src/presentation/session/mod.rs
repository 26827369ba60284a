//! A lesson as the page runs it: the journals of the reader's actions, and the run that the reader is viewing.
//!
//! Simulation happens only in [`Session::work`], which the caller can interrupt after any event. Only the current
//! branch has a run. The others are a journal and an outcome, and are replayed when the reader returns to one.
//!
//! This module uses these terms:
//!
//! - A *branch* is one version of the run. Its *journal* lists the reader's actions, and a *replay* computes its run.
//! - The *position* is the point of the run that the reader is viewing. The *frontier* is the newest computed state.
//! - A *knob* is a choice that the lesson offers. Each combination of knob values selects a *variant* of the lesson.
//! - A run is *scripted* while it is a variant as its author wrote it, without any other action of the reader.
//! - A *live* run has no end. It is computed only up to its *horizon*, which the page moves forward as time passes.

mod application;
mod branches;
mod challenge;
mod checks;
#[cfg(target_arch = "wasm32")]
mod consumers;
mod controls;
mod error;
mod exercise;
mod export;
mod files;
mod java;
mod journal;
mod lesson_info;
pub(crate) mod link;
mod outcomes;
mod real;
mod recorded;
mod replay;
mod series;
mod setting_keys;
mod sharing;
mod storyboard;
mod timeline;

#[cfg(target_arch = "wasm32")]
pub(crate) use self::{
    branches::BranchInfo,
    challenge::ChallengeView,
    checks::Checks,
    controls::{Controls, JournalEntry},
    exercise::ExerciseView,
    java::{FoundStop, StopQuery},
    lesson_info::{CodeView, LessonInfo},
    recorded::RecordingInfo,
    series::Series,
    setting_keys::SettingKey,
    timeline::TimelineInfo,
};
pub use challenge::ChallengeState;
pub use checks::FactValue;
pub use checks::ViolationEvent;
#[cfg(target_arch = "wasm32")]
pub(crate) use consumers::{BlockConsumer, ConsumerOwner};
pub use controls::ClientControls;
pub use error::SessionError;
pub use java::{JavaProcess, JavaState};
#[cfg(target_arch = "wasm32")]
pub(crate) use outcomes::ProgramOutcome;
#[cfg(target_arch = "wasm32")]
pub(crate) use real::RealProgress;
pub use setting_keys::{SettingKind, setting_keys};
pub(crate) use storyboard::Shot;
pub use timeline::LaneKind;

use serde::Serialize;

use self::branches::Branch;
use self::journal::Journal;
use self::link::Translation;
use self::replay::Replay;
use crate::basics::message::Message;
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::Lab;
use crate::presentation::history::run::Run;
use crate::presentation::history::story::{ShownTraffic, Story, Stride};
use crate::presentation::history::why::WhyQuery;
use crate::presentation::view::inspect::{self, Inspected};
use crate::presentation::view::scene::{Scene, SceneOptions};
use crate::presentation::view::scope::Scope;
use crate::presentation::view::sequence::{MarkView, SequenceView, latest_marks, sequence};
use crate::presentation::view::why::Why;
use crate::simulator::experiment::java::generate_scheduled;
use crate::simulator::experiment::{Lesson, Variant};
use crate::simulator::script::expression::{Expr, Value};
use crate::simulator::sim::Event;

pub struct Session {
    lesson: Lesson,
    /// A seed that replaces the experiment's seed.
    seed: Option<u64>,
    /// The branches, oldest first. The first has the initial knobs and no settings.
    branches: Vec<Branch>,
    /// The index of the current branch.
    current: usize,
    /// The id of the branch that was current before the last action.
    previous: Option<u32>,
    /// The id for the next new branch.
    next_id: u32,
    /// The replay of the current branch.
    replay: Replay,
    /// The translation of a share link of release 0.1.0, while such a link is being opened.
    translation: Option<Translation>,
    /// The actions of the opened link that the replay has not applied, or not yet.
    unapplied: Vec<String>,
    /// Why the first of `unapplied` does not apply.
    link_error: Option<Message>,
    /// Whether every run of the session is live.
    is_live: bool,
    /// What the host of an embedded cluster has recorded, if the session replays that instead of a lesson.
    recorded: Option<recorded::Recorded>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Progress {
    /// Whether the run can be read, up to `computed_us`.
    pub ready: bool,
    /// Whether the run has been computed to its end. For a live run: to its horizon, or until it `stopped`.
    pub done: bool,
    pub computed_us: i64,
    /// The actions of the opened link that could not be applied. They are listed once the run is ready.
    pub unapplied: Vec<String>,
    /// Why a live run cannot continue: it needs too much memory. An action lets it try again.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stopped: Option<Message>,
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

impl Session {
    /// Creates a session without simulating anything yet. `seed` replaces the experiment's seed, and a knob that is not
    /// named has its default.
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
            link_error: None,
            is_live: false,
            recorded: None,
        })
    }

    /// Warms up, replays the journal and computes ahead. Before each event it stops if `should_pause` returns true.
    ///
    /// If an action keeps the cluster from starting, this returns the error and goes back to the previous branch.
    pub fn work(&mut self, should_pause: &mut dyn FnMut() -> bool) -> Result<Progress, SessionError> {
        while !self.is_done() && !should_pause() {
            // Generating the code of a Java program is a unit of work too, and comes before the next event.
            if generate_scheduled() {
                continue;
            }
            if let Err(error) = self.advance() {
                if self.recorded.is_none() {
                    self.abandon_branch()?;
                }
                return Err(error);
            }
        }

        self.check_not_diverged()?;
        if let Some(run) = self.replay.run_mut() {
            run.builder.extend_frames_in_flight();
        }

        let run = self.run().ok();
        let limit = run.and_then(Run::limit);
        Ok(Progress {
            ready: run.is_some(),
            done: self.is_done(),
            computed_us: run.map_or(0, Run::end),
            stopped: limit.cloned(),
            unapplied: if run.is_some() { self.unapplied.clone() } else { Vec::new() },
        })
    }

    /// Makes the session live: its runs never end, and [`Session::work`] computes up to `us` and no further. An action,
    /// an undo, a link or a branch switch moves that horizon back to the last action.
    pub fn run_until(&mut self, us: i64) {
        self.is_live = true;
        let us = self.prepare_recorded_horizon(us).unwrap_or(us);
        self.replay.run_until(us);
    }

    fn is_done(&self) -> bool {
        // The replay of a host's journal has nothing to compute until the host's first status has arrived.
        let awaits_journal = self.recorded.as_ref().is_some_and(|recorded| !recorded.has_status);
        awaits_journal || (self.translation.is_none() && self.replay.is_done())
    }

    /// Does one unit of work: an event of a link's translation, or an event or action of the replay.
    fn advance(&mut self) -> Result<(), SessionError> {
        if let Some(translation) = &mut self.translation {
            let Some(placements) = translation.advance() else { return Ok(()) };

            // The translation is complete, so replay its actions. `show` clears `unapplied`, which must be kept.
            let texts = std::mem::take(&mut self.unapplied);
            self.show(Journal { timed: placements, ..self.branches[0].journal.clone() })?;
            self.unapplied = texts;
            return Ok(());
        }

        if self.is_live {
            self.replay.make_live();
        }

        let was_ready = self.replay.run().is_some();
        self.replay.advance()?;
        if !was_ready && let Some(run) = self.replay.run() {
            self.keep_taken_actions(run.entries())?;
        }

        let branch = &mut self.branches[self.current];
        if branch.outcome.is_none() {
            branch.outcome = self
                .replay
                .outcome(&branch.journal.variant(&self.lesson).presentation);
        }
        Ok(())
    }

    fn journal(&self) -> &Journal {
        &self.branches[self.current].journal
    }

    fn variant(&self) -> &Variant {
        self.journal().variant(&self.lesson)
    }

    pub(crate) fn run(&self) -> Result<&Run, SessionError> {
        match self.replay.run() {
            Some(run) if self.translation.is_none() => Ok(run),
            _ => Err(SessionError::NotReady),
        }
    }

    fn run_mut(&mut self) -> Result<&mut Run, SessionError> {
        match self.replay.run_mut() {
            Some(run) if self.translation.is_none() => Ok(run),
            _ => Err(SessionError::NotReady),
        }
    }

    pub fn position(&self) -> Result<Position, SessionError> {
        let run = self.run()?;
        Ok(Position { us: run.at(), event: run.last_event(), at_end: run.at_end() })
    }

    /// Moves to just after the last event at or before `us`. Like every seek, it stops at what has been computed,
    /// and at [`TimelineInfo::rewind_from_us`].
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

    /// Moves to where this stride stops. It stays if there is no such position.
    pub fn step(&mut self, stride: Stride) -> Result<(), SessionError> {
        Ok(self.run_mut()?.seek_stop(stride)?)
    }

    /// The cluster view at the position.
    pub fn scene(&self, options: &SceneOptions) -> Result<Scene, SessionError> {
        Ok(self.run()?.snapshot().scene(&self.variant().presentation, options))
    }

    /// The scenes that lead to a narration step from the step before it. The run must have reached the step, and the
    /// position moves there.
    pub fn shots(&mut self, step: usize) -> Result<Vec<Shot>, SessionError> {
        let steps = self.replay.steps();
        let previous = step.checked_sub(1).and_then(|previous| steps.get(previous)).cloned();
        let step = steps.get(step).cloned().ok_or(SessionError::NotReady)?;
        let presentation = self.variant().presentation.clone();
        Ok(storyboard::shots(self.run_mut()?, &presentation, previous.as_ref(), &step)?)
    }

    /// The sequence view, up to the position.
    pub fn sequence(
        &self,
        scope: Option<&Scope>,
        span_us: std::ops::RangeInclusive<i64>,
        traffic: ShownTraffic,
    ) -> Result<SequenceView, SessionError> {
        Ok(sequence(self.run()?, self.replay.steps(), scope, span_us, traffic))
    }

    /// The distinct instants at which the sequence view draws something, ascending.
    pub fn beats(&self, traffic: ShownTraffic) -> Result<Vec<i64>, SessionError> {
        Ok(self.run()?.story().beats(traffic))
    }

    /// The marks of the most recent event since t = 0 that has any. Marks of background traffic do not count.
    pub fn latest_marks(&self) -> Result<Vec<MarkView>, SessionError> {
        Ok(latest_marks(self.run()?))
    }

    /// The causes of the state of a record at the position.
    pub fn why(&self, query: &WhyQuery) -> Result<Why, SessionError> {
        Ok(Why::of(self.run()?, query))
    }

    /// The bytes of a frame of the sequence view, with their fields.
    pub fn frame(&self, id: usize) -> Result<Inspected, SessionError> {
        inspect::frame_of(self.run()?, id).ok_or(SessionError::NoBytes)
    }

    /// The trace hash of the events up to the position.
    pub fn hash(&self) -> Result<u64, SessionError> {
        Ok(self.run()?.lab().world().trace_hash().value())
    }
}

/// Accessors that only tests use.
impl Session {
    /// The rows of all computed events.
    pub fn story(&self) -> Result<&Story, SessionError> {
        Ok(self.run()?.story())
    }

    /// The state at the position.
    pub fn lab(&self) -> Result<&Lab, SessionError> {
        Ok(self.run()?.lab())
    }

    /// An event of the run, unless it has not been computed or has been discarded.
    pub fn event(&self, ordinal: u64) -> Option<&Event> {
        self.run().ok()?.event(ordinal)
    }

    /// The value of a narration expression at the position.
    pub fn evaluate(&self, expression: &Expr) -> Result<Option<Value>, SessionError> {
        Ok(self.run()?.snapshot().evaluate(expression))
    }
}
