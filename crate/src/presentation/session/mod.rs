//! A lesson as the page runs it. In: the reader's actions, and time to compute. Out: the data that the page draws.
//!
//! [`Session`] explains the order of the calls. Its methods are in this file and four others:
//!
//! | file | methods |
//! |---|---|
//! | `branches` | actions, undo and branches |
//! | `sharing` | share links |
//! | `views` | the data for the page. Each of the remaining files builds one such view, or a part of the session |
//! | `host` | native nodes, and recordings of real clients |

mod branches;
mod challenge;
mod checks;
mod compaction;
#[cfg(target_arch = "wasm32")]
mod consumers;
mod controls;
mod error;
mod exercise;
mod export;
mod host;
mod java;
mod journal;
mod lesson_info;
pub(crate) mod link;
mod outcomes;
mod recorded;
mod replay;
mod series;
mod setting_keys;
mod sharing;
mod storyboard;
mod timeline;
mod views;

#[cfg(target_arch = "wasm32")]
pub(crate) use self::{
    branches::BranchInfo,
    challenge::ChallengeView,
    checks::Checks,
    controls::{ActionView, Controls},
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
pub use checks::ViolationKind;
#[cfg(target_arch = "wasm32")]
pub(crate) use consumers::{BlockConsumer, ConsumerOwner};
pub use controls::ClientControls;
pub use error::SessionError;
#[cfg(target_arch = "wasm32")]
pub(crate) use host::RealProgress;
pub use java::{JavaProcess, JavaState};
#[cfg(target_arch = "wasm32")]
pub(crate) use outcomes::ProgramOutcome;
pub use setting_keys::{SettingKind, setting_keys};
#[cfg(target_arch = "wasm32")]
pub(crate) use storyboard::Shot;
pub use timeline::LaneKind;

use serde::Serialize;

use self::branches::Branch;
use self::journal::Journal;
use self::link::Translation;
use self::replay::Replay;
use crate::basics::message::Message;
use crate::basics::ordered::BTreeMap;
use crate::presentation::history::diagram::StepRequest;
use crate::presentation::history::run::Run;
use crate::simulator::experiment::java::generate_scheduled_bytecode;
use crate::simulator::experiment::{Lesson, Variant};

/// A lesson, the reader's actions on it, and the run that results from them.
///
/// A session does no I/O and reads no clock. The caller gives it time to compute, and reads views from it:
///
/// 1. [`Session::new`] selects a *variant* of the lesson, by a value for each *knob*, which is a choice that the lesson
///    offers. Nothing is simulated yet.
/// 2. [`Session::work`] simulates until the caller's closure asks it to pause. Once [`Progress::ready`] is true, the
///    run can be read. Call it again until [`Progress::done`] is true.
/// 3. [`Session::seek`] and [`Session::step`] move the *position*, which is the point of the run that the reader is
///    viewing. The position cannot pass the last computed event.
/// 4. [`Session::scene`] and the other views describe the run at the position.
/// 5. [`Session::apply`], [`Session::undo`], [`Session::switch_to`] and [`Session::open_link`] change the run. Continue
///    with step 2 after each of them.
///
/// # Branches
///
/// An action in the past does not overwrite the run. It starts a *branch*, which is defined by its *journal*, the list
/// of the reader's actions. Only the current branch has a run, which its [`Replay`] computes. The others are replayed
/// when the reader returns to one.
///
/// # Scripted and live runs
///
/// A run is *scripted* while the reader has changed nothing but knobs. Only such a run has narration and *facts*, which
/// are the results that the author expects.
///
/// A run normally ends with its programs. After [`Session::run_until`], or after a control such as killing a node, the
/// run is *live*. A live run has no end. It is computed up to its *horizon*, which the page moves forward as time
/// passes.
pub struct Session {
    lesson: Lesson,
    /// A seed that replaces the experiment's seed.
    seed: Option<u64>,
    /// The branches, oldest first. The first has the initial knobs and no settings.
    branches: Vec<Branch>,
    /// The index of the current branch.
    current: usize,
    /// The id of the branch that the last action has left.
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
    /// A recording of real clients, if the session replays that instead of a lesson. Such a session is read-only.
    recorded: Option<recorded::Recorded>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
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

    /// Warms up, replays the journal and computes ahead. Before each event it returns early if `should_pause` returns
    /// true.
    ///
    /// If an action keeps the cluster from starting, this returns the error and goes back to the previous branch.
    pub fn work(&mut self, should_pause: &mut dyn FnMut() -> bool) -> Result<Progress, SessionError> {
        while !self.is_done() && !should_pause() {
            // Generating the code of a Java program is a unit of work too, and comes before the next event.
            if generate_scheduled_bytecode() {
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
        let limit = run.and_then(Run::stop_reason);
        Ok(Progress {
            ready: run.is_some(),
            done: self.is_done(),
            computed_us: run.map_or(0, Run::end_us),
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
        // The replay of a host's journal has nothing to compute until its first status entry, which says how far the
        // recording goes, has arrived.
        let awaits_journal = self.recorded.as_ref().is_some_and(|recorded| !recorded.has_status);
        awaits_journal || (self.translation.is_none() && self.replay.is_done())
    }

    /// Does one unit of work: an event of a link's translation, or an event or action of the replay.
    fn advance(&mut self) -> Result<(), SessionError> {
        if let Some(translation) = &mut self.translation {
            let Some(scheduled) = translation.advance() else { return Ok(()) };

            // The translation is complete, so replay its actions. `show` clears `unapplied`, which must be kept.
            let texts = std::mem::take(&mut self.unapplied);
            self.show(Journal { timed: scheduled, ..self.branches[0].journal.clone() })?;
            self.unapplied = texts;
            return Ok(());
        }

        if self.is_live {
            self.replay.make_live();
        }

        let was_ready = self.replay.run().is_some();
        self.replay.advance()?;
        if !was_ready && let Some(run) = self.replay.run() {
            self.keep_taken_actions(run.journal_entries())?;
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
        Ok(Position { us: run.position_us(), event: run.last_event(), at_end: run.at_end() })
    }

    /// Moves to just after the last event at or before `us`. Like every seek, it goes no further than what has been
    /// computed, and no further back than [`TimelineInfo::rewind_from_us`].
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

    /// Moves forwards or backwards by one step of the kind that `request` names. This is not a step of the narration.
    /// The position stays if there is nothing to move to.
    pub fn step(&mut self, request: StepRequest) -> Result<(), SessionError> {
        Ok(self.run_mut()?.step(request)?)
    }
}
