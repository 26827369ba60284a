//! One history of an experiment, computed one event at a time, and a position in it.
//!
//! Only [`Run::advance`] simulates new events; seeking is limited to those that have been computed. A run ends with its
//! programs unless it is *live*, as in the playground. A live run has no end: it is computed up to a time that the
//! caller sets, its *horizon*, and keeps only its newest events.
//!
//! A [`Run`] has three parts, which it extends together. The *recording* has the events and the simulation (the *lab*).
//! The *story* has the events as rows of a sequence diagram. The *history* has the state accumulated from them. The
//! *position* is the point that the reader looks at, and the *frontier* is the end of what has been simulated.
//!
//! An event's *ordinal* is its number. Times are microseconds since t = 0, which is the end of the warm-up.

mod actions;
mod checkpoints;
mod details;
mod frame_names;
mod last_reasons;
mod samples;
mod snapshot;

pub(crate) use actions::{Intervention, Placement};
pub(crate) use last_reasons::CurrentReason;
pub(crate) use samples::Sample;
pub(crate) use snapshot::Snapshot;

use std::cell::{OnceCell, RefCell};
use std::sync::Arc;

use self::actions::Taken;
use self::checkpoints::Checkpoint;
use self::frame_names::FrameNames;
use self::last_reasons::LastReasons;
use self::samples::Samples;
use super::accumulated::History;
use super::action::TimePosition;
use super::error::RunError;
use super::recording::Recording;
use super::story::{Story, StoryBuilder, Stride, since};
use crate::basics::message::{Message, message};
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::{Lab, RUN_MAX, WARM_UP_MAX};
use crate::protocol::node::Instant;
use crate::simulator::experiment::Experiment;
use crate::simulator::sim::{Event, ReplayDiverged, Replayable};

/// One year. It keeps arithmetic on instants from overflowing.
const HORIZON_US_MAX: i64 = 365 * 24 * 3_600_000_000;

/// Simulates the cluster's startup, up to t = 0.
pub(crate) struct WarmUp {
    lab: Lab,
    events: Vec<Event>,
    /// The last limit of [`WarmUp::advance_until`].
    reached: Instant,
}

impl WarmUp {
    /// Creates the experiment's lab. `seed` replaces the experiment's own.
    pub(crate) fn new(experiment: Arc<Experiment>, seed: Option<u64>) -> Result<WarmUp, RunError> {
        Ok(WarmUp::of(Lab::new(experiment, seed).map_err(RunError::Config)?))
    }

    /// Starts from a lab that has had no event yet.
    pub(crate) fn of(lab: Lab) -> WarmUp {
        WarmUp { lab, events: Vec::new(), reached: Instant::ZERO }
    }

    pub(crate) fn with_console_files(mut self, files: &BTreeMap<String, String>) -> WarmUp {
        self.lab.set_console_files(files);
        self
    }

    /// Simulates up to t = 0.
    pub(crate) fn finish(mut self) -> Result<Run, RunError> {
        loop {
            if let Some(run) = self.advance()? {
                return Ok(run);
            }
        }
    }

    /// Simulates up to `limit`, for a host that runs in real time. Returns whether the warm-up has completed, failed or
    /// timed out, in which case [`WarmUp::advance`] gives the result.
    pub(crate) fn advance_until(&mut self, limit: Instant) -> bool {
        let is_over = |lab: &Lab| lab.begun().is_some() || !lab.programs().measures().failures.is_empty();
        while !is_over(&self.lab) && self.lab.step_until(limit, &mut self.events) {}
        self.reached = limit;
        is_over(&self.lab) || limit > Instant::ZERO + WARM_UP_MAX
    }

    pub(crate) fn frontier_mut(&mut self) -> (&mut Lab, Instant) {
        (&mut self.lab, self.reached)
    }

    /// Simulates one event. At t = 0 it returns the run, and must not be called again.
    pub(crate) fn advance(&mut self) -> Result<Option<Run>, RunError> {
        if self.lab.step_warm_up(&mut self.events).map_err(RunError::WarmUp)? {
            return Ok(None);
        }

        let lab = &self.lab;
        let begun = lab.begun().unwrap_or(lab.now());
        let mut builder = StoryBuilder::new(lab, begun);
        let history = History::new(lab.next_ordinal());
        Ok(Some(Run {
            recording: Recording::new(lab.clone(), std::mem::take(&mut self.events)),
            begun,
            checkpoints: vec![Checkpoint::first(&history, &mut builder)],
            builder,
            history,
            history_at_position: OnceCell::new(),
            bytes_since_keyframe: 0,
            scripted_bytes: 0,
            names: RefCell::default(),
            samples: Samples::default(),
            last_reasons: LastReasons::default(),
            taken: Vec::new(),
            horizon: None,
            is_computed: false,
            limit: None,
        }))
    }
}

#[derive(Clone)]
pub(crate) struct Run {
    recording: Recording,
    /// t = 0.
    begun: Instant,
    pub(crate) builder: StoryBuilder,
    /// The history of the same events as the story.
    history: History,
    /// The history at the position, computed on demand. Unused while the position is the end of the story.
    history_at_position: OnceCell<History>,
    /// Oldest first. There is at least one.
    checkpoints: Vec<Checkpoint>,
    /// The estimated memory of the events since the last keyframe.
    bytes_since_keyframe: usize,
    /// The estimated memory of all events and keyframes, unless the run is live.
    scripted_bytes: usize,
    /// The names of frames, updated on demand.
    names: RefCell<FrameNames>,
    samples: Samples,
    last_reasons: LastReasons,
    /// The reader's actions, oldest first.
    taken: Vec<Taken>,
    /// How far a live run is computed. Any other run has none.
    horizon: Option<TimePosition>,
    /// Whether the run has reached its end or its horizon.
    is_computed: bool,
    /// Why a live run cannot continue.
    limit: Option<Message>,
}

impl Run {
    /// Adds one event to the story, and simulates it first if it is new. False at the end or the horizon.
    pub(crate) fn advance(&mut self) -> bool {
        let ordinal = self.story().next_ordinal();
        let is_new = self.is_story_current();
        if is_new && !self.compute() {
            return false;
        }

        let Some(event) = self.recording.event(ordinal) else { return false };
        let lab = self.recording.frontier();
        self.builder.is_live = self.is_live();

        self.builder
            .observe(event, lab, &self.recording, self.recording.processing(ordinal));
        self.builder.observe_java(self.recording.java_notes(ordinal), lab);
        self.history.add(event, lab, &self.recording);
        if let Some(taken) = self.taken.last_mut() {
            taken.observe(event);
        }
        if is_new && let Some(change) = self.reason_change(event) {
            self.last_reasons.add(change);
        }

        self.update_checkpoints();
        true
    }

    /// Simulates the next event, and samples the state after it. Returns whether there was an event.
    fn compute(&mut self) -> bool {
        let has_advanced = match self.horizon {
            Some(_) if self.limit.is_some() => false,
            Some(TimePosition { us, events }) => self.recording.compute_until(self.instant(us), events),
            None => self.recording.compute(),
        };
        self.is_computed = !has_advanced;
        if !has_advanced {
            return false;
        }

        let lab = self.recording.frontier();
        self.samples.update(lab, &self.history);
        if !self.is_live()
            && let Some(event) = self.recording.event(self.recording.computed() - 1)
        {
            self.samples.update_peaks(event, lab, &self.history);
        }
        true
    }

    /// Makes the run live, and sets how far [`Run::advance`] computes it.
    pub(crate) fn set_horizon(&mut self, horizon: TimePosition) {
        let horizon = Some(TimePosition { us: horizon.us.clamp(0, HORIZON_US_MAX), ..horizon });
        // A run that had reached its horizon has not reached a different one.
        self.is_computed &= self.horizon == horizon;
        self.horizon = horizon;
    }

    pub(crate) fn is_live(&self) -> bool {
        self.horizon.is_some()
    }

    /// Whether the story covers every simulated event. It does not right after the warm-up or an action.
    pub(crate) fn is_story_current(&self) -> bool {
        self.story().next_ordinal() >= self.recording.computed()
    }

    /// Whether [`Run::advance`] has reached the end, the horizon or a limit.
    pub(crate) fn is_computed(&self) -> bool {
        self.is_computed
    }

    /// Whether the run has reached its end. A live run never does.
    pub(crate) fn has_ended(&self) -> bool {
        self.is_computed && !self.is_live()
    }

    /// The clients whose programs have failed so far or were cut off at the time limit, each with the reason.
    pub(crate) fn failures(&self) -> Vec<(String, Message)> {
        let programs = self.frontier().programs();
        let is_cut_off = self.has_ended() && !programs.ended();
        if !is_cut_off {
            let clients = programs
                .measures()
                .failures
                .iter()
                .map(|failure| failure.client.clone());
            return clients.zip(programs.failure_messages().iter().cloned()).collect();
        }

        let reason = message!("run-program-cut-off", seconds = RUN_MAX.as_ms() / 1000);
        programs
            .unfinished()
            .into_iter()
            .map(|program| (program.client, reason.clone()))
            .collect()
    }

    /// Why a live run has stopped before its horizon.
    pub(crate) fn limit(&self) -> Option<&Message> {
        self.limit.as_ref()
    }

    pub(crate) fn story(&self) -> &Story {
        &self.builder.story
    }

    /// The state at the position.
    pub(crate) fn lab(&self) -> &Lab {
        self.recording.state()
    }

    /// The state after the last simulated event.
    pub(crate) fn frontier(&self) -> &Lab {
        self.recording.frontier()
    }

    pub(crate) fn frontier_mut(&mut self) -> (&mut Lab, Instant) {
        self.recording.frontier_mut()
    }

    pub(crate) fn snapshot(&self) -> Snapshot<'_> {
        Snapshot::new(self, self.lab(), self.position_history())
    }

    /// The snapshot after the last simulated event. The story must be current.
    pub(crate) fn frontier_snapshot(&self) -> Snapshot<'_> {
        Snapshot::new(self, self.frontier(), &self.history)
    }

    /// An event, unless it has not been computed yet or has been discarded.
    pub(crate) fn event(&self, ordinal: u64) -> Option<&Event> {
        self.recording.event(ordinal)
    }

    /// The position in microseconds since t = 0.
    pub(crate) fn at(&self) -> i64 {
        since(self.begun, self.recording.position().at)
    }

    /// The earliest instant that a seek can reach.
    pub(crate) fn start(&self) -> i64 {
        since(self.begun, self.recording.earliest().at)
    }

    /// The latest instant that a seek can reach.
    pub(crate) fn end(&self) -> i64 {
        if self.is_live() { since(self.begun, self.recording.reached()) } else { self.story().end }
    }

    /// When an event happens; 0 if there is none.
    pub(crate) fn at_event(&self, ordinal: u64) -> i64 {
        self.event(ordinal).map_or(0, |event| since(self.begun, event.at))
    }

    /// How many events have happened.
    pub(crate) fn ordinal(&self) -> u64 {
        self.recording.position().ordinal
    }

    /// The ordinal of the event that has just happened.
    pub(crate) fn last_event(&self) -> u64 {
        self.ordinal().saturating_sub(1)
    }

    pub(crate) fn at_end(&self) -> bool {
        self.has_ended() && self.ordinal() >= self.story().next_ordinal()
    }

    fn instant(&self, us: i64) -> Instant {
        Instant(self.begun.0 + us.max(0).unsigned_abs())
    }

    /// Moves to just after the last event at or before `at`.
    pub(crate) fn seek(&mut self, at: i64) -> Result<(), ReplayDiverged> {
        self.seek_unclamped(at.min(self.end()))
    }

    /// Moves as [`Run::seek`] does, but the clock may pass the last event.
    pub(crate) fn seek_unclamped(&mut self, at: i64) -> Result<(), ReplayDiverged> {
        let result = self.recording.seek(self.instant(at));
        self.move_history();
        result
    }

    /// Moves to where `ordinal` events have happened.
    pub(crate) fn seek_ordinal(&mut self, ordinal: u64) -> Result<(), ReplayDiverged> {
        let result = self.recording.seek_ordinal(ordinal.min(self.story().next_ordinal()));
        self.move_history();
        result
    }

    /// Moves to just after this event.
    pub(crate) fn seek_event(&mut self, event: u64) -> Result<(), ReplayDiverged> {
        self.seek_ordinal(event.saturating_add(1))
    }

    /// Moves to where this stride stops. It stays if there is no such position.
    pub(crate) fn seek_stop(&mut self, stride: Stride) -> Result<(), ReplayDiverged> {
        match self.story().next_stop(self.ordinal(), stride) {
            Some(ordinal) => self.seek_ordinal(ordinal),
            None => Ok(()),
        }
    }

    /// How many actions are at or before the position.
    pub(crate) fn actions_taken(&self) -> usize {
        self.recording.position().actions
    }

    /// Moves to just before an action, and discards it and everything after it. False, without any change, if that
    /// position can no longer be reached.
    pub(crate) fn remove_action(&mut self, index: usize) -> Result<bool, ReplayDiverged> {
        if !self.recording.seek_before_action(index)? {
            return Ok(false);
        }
        self.move_history();
        self.taken.truncate(index);
        self.discard_future();
        Ok(true)
    }

    /// Discards everything after the position. The story may fall back to an earlier checkpoint. For a live run it is
    /// rebuilt here; for any other run, the caller must advance until the story is current.
    fn discard_future(&mut self) {
        self.recording.discard_future();
        self.samples.truncate(self.ordinal());
        self.last_reasons.truncate(self.ordinal());
        if self.story().next_ordinal() > self.ordinal() {
            self.restore_checkpoint();
        }

        if self.is_live() {
            self.horizon = Some(TimePosition { us: self.at(), events: 0 });
            while !self.is_story_current() && self.advance() {}
        }

        self.is_computed = false;
        self.limit = None;
    }
}
