//! A lesson as the page runs it. In: the reader's actions, and time to compute. Out: the data that the page draws.
//!
//! [`Session`] explains the order of the calls. This file has the methods that compute the run and move through it.
//! The others are grouped by subject:
//!
//! | file | methods |
//! |---|---|
//! | `apply`, `undo` | taking and undoing the reader's actions |
//! | `switch` | switching between branches |
//! | `sharing` | share links |
//! | `views` | the data for the page |
//! | `native_nodes` | brokers that run as native processes |
//! | `recording` | the replay of a cluster that real clients have used |

mod actions;
mod apply;
mod branches;
mod challenge;
mod checks;
mod compaction;
#[cfg(target_arch = "wasm32")]
mod consumers;
mod controls;
mod debugger;
mod error;
mod exercise;
mod export;
mod initial_setting;
mod java;
mod journal;
mod lesson_info;
pub(crate) mod link;
mod link_prefix;
mod native_nodes;
mod pending_actions;
mod program_outcome;
mod recording;
mod replay;
mod series;
mod setting_keys;
mod sharing;
mod storyboard;
mod switch;
mod timeline;
mod undo;
mod views;

pub use self::{
    challenge::ChallengeState,
    checks::{FactValue, ViolationKind},
    controls::ClientControls,
    error::SessionError,
    java::{JavaProcess, JavaState},
    setting_keys::{SettingKind, setting_keys},
    timeline::LaneKind,
};

#[cfg(target_arch = "wasm32")]
pub(crate) use self::{
    actions::ActionView,
    branches::BranchInfo,
    challenge::ChallengeView,
    checks::Checks,
    consumers::{BlockConsumer, ConsumerOwner},
    controls::ControlsView,
    debugger::{FoundStop, StopQuery},
    exercise::ExerciseView,
    lesson_info::{CodeView, LessonInfo},
    native_nodes::RealProgress,
    program_outcome::ProgramOutcome,
    recording::RecordingInfo,
    series::Series,
    setting_keys::SettingKey,
    storyboard::Shot,
    timeline::TimelineInfo,
};

use serde::Serialize;

use self::branches::Branches;
use self::journal::Journal;
use self::recording::Recording;
use self::replay::Replay;
use self::sharing::OpenedLink;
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
    branches: Branches,
    /// The replay of the current branch.
    replay: Replay,
    /// The share link that the current branch was opened from. Any change of the branch resets it.
    link: OpenedLink,
    /// Whether every run of the session is live, and not only those with a control.
    is_always_live: bool,
    /// A recording of real clients, if the session replays that instead of a lesson. Such a session is read-only.
    recording: Option<Recording>,
}

/// The result of [`Session::work`].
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

/// The point of the run that the reader is viewing.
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
            branches: Branches::new(journal),
            lesson,
            seed,
            link: OpenedLink::default(),
            is_always_live: false,
            recording: None,
        })
    }

    /// Warms up, replays the journal and computes ahead. Before each event it returns early if `should_pause` returns
    /// true.
    ///
    /// If an action keeps the cluster from starting, this returns the error and goes back to the previous branch.
    pub fn work(&mut self, should_pause: &mut dyn FnMut() -> bool) -> Result<Progress, SessionError> {
        while !self.is_done() && !should_pause() {
            // Java is compiled in slices too, so that the page stays responsive.
            let has_compiled_slice = generate_scheduled_bytecode();
            if has_compiled_slice {
                continue;
            }
            if let Err(error) = self.advance() {
                if self.recording.is_none() {
                    self.discard_branch_and_replay_previous()?;
                }
                return Err(error);
            }
        }

        self.check_not_diverged()?;
        if let Some(run) = self.replay.run_mut() {
            run.builder.extend_frames_in_flight();
        }

        let run = self.run().ok();
        Ok(Progress {
            ready: run.is_some(),
            done: self.is_done(),
            computed_us: run.map_or(0, Run::end_us),
            stopped: run.and_then(Run::stop_reason).cloned(),
            unapplied: if run.is_some() { self.link.unapplied.clone() } else { Vec::new() },
        })
    }

    /// Makes the session live: its runs never end, and [`Session::work`] computes up to `us` and no further. An action,
    /// an undo, a link or a branch switch moves that horizon back to the last action.
    pub fn run_until(&mut self, us: i64) {
        self.is_always_live = true;
        // A long run discards its oldest events to save memory. A recording can return to them by replaying again.
        self.restart_recording_if_discarded(us);
        self.replay.run_until(self.clamp_to_recording(us));
    }

    fn is_done(&self) -> bool {
        // The process that writes a recording regularly adds a *status*, which says how far it has got. There is
        // nothing to compute before the first one.
        let awaits_first_status = self.recording.as_ref().is_some_and(|recording| !recording.has_status);
        awaits_first_status || (!self.link.is_being_translated() && self.replay.is_done())
    }

    /// Does one unit of work: one step of translating an old share link, or one event or action of the replay.
    fn advance(&mut self) -> Result<(), SessionError> {
        if self.link.is_being_translated() {
            return self.advance_translation();
        }

        if self.is_always_live {
            self.replay.make_live();
        }

        let was_ready = self.replay.run().is_some();
        self.replay.advance()?;
        if !was_ready && let Some(run) = self.replay.run() {
            self.on_replay_ready(run.journal_entries())?;
        }

        let branch = self.branches.current_mut();
        if branch.outcome.is_none() {
            let presentation = &branch.journal.variant(&self.lesson).presentation;
            branch.outcome = self.replay.outcome(presentation);
        }
        Ok(())
    }

    fn journal(&self) -> &Journal {
        &self.branches.current().journal
    }

    fn variant(&self) -> &Variant {
        self.journal().variant(&self.lesson)
    }

    pub(crate) fn run(&self) -> Result<&Run, SessionError> {
        match self.replay.run() {
            Some(run) if !self.link.is_being_translated() => Ok(run),
            _ => Err(SessionError::NotReady),
        }
    }

    fn run_mut(&mut self) -> Result<&mut Run, SessionError> {
        match self.replay.run_mut() {
            Some(run) if !self.link.is_being_translated() => Ok(run),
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

    /// Moves to the event that this caption of the narration describes, or else to the last caption computed so far.
    pub fn seek_step(&mut self, step: usize) -> Result<(), SessionError> {
        let steps = self.replay.steps();
        let event = steps.get(step).or(steps.last()).map_or(0, |step| step.event);
        self.seek_event(event)
    }

    /// Single-steps forwards or backwards, as a debugger does. `request` says what counts as a step. The position stays
    /// if there is nothing to move to.
    pub fn step(&mut self, request: StepRequest) -> Result<(), SessionError> {
        Ok(self.run_mut()?.step(request)?)
    }
}
