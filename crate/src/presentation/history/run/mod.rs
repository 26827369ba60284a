//! One run of an experiment, which is computed one event at a time and can be rewound. [`Run`] explains the order of
//! the calls.
//!
//! | file | contents |
//! |---|---|
//! | `warm_up` | the cluster's startup, which yields the run |
//! | `actions` | the reader's actions |
//! | `checkpoints`, `retention`, `live_retention` | the copies that make a seek fast, and the memory limits |
//! | `frame_names`, `frame_drift` | the names of frames in share links |
//! | `snapshot`, `details` | read-only access for the views |
//! | `samples`, `stall_reasons` | what is sampled while the run is computed |

mod actions;
mod checkpoints;
mod details;
mod frame_drift;
mod frame_names;
mod live_retention;
mod retention;
mod samples;
mod snapshot;
mod stall_reasons;
mod warm_up;

pub(crate) use actions::{ResolvedAction, ScheduledAction};
pub(crate) use samples::Sample;
pub(crate) use snapshot::RunSnapshot;
pub(crate) use stall_reasons::StallStatus;
pub(crate) use warm_up::WarmUp;

use std::cell::{OnceCell, RefCell};

use self::actions::TakenAction;
use self::checkpoints::Checkpoint;
use self::frame_names::FrameNames;
use self::samples::Samples;
use self::stall_reasons::StallReasons;
use super::accumulated::History;
use super::action::TimePosition;
use super::diagram::{Diagram, DiagramBuilder, StepRequest, us_between};
use super::event_log::EventLog;
use crate::basics::message::{Message, message};
use crate::lab::simulation::{Lab, RUN_MAX};
use crate::protocol::node::Instant;
use crate::simulator::sim::{Event, ReplayDiverged, Replayable};

/// One year. It keeps arithmetic on instants from overflowing.
const HORIZON_US_MAX: i64 = 365 * 24 * 3_600_000_000;

/// A simulation that can be rewound. It has three parts, which it extends together:
///
/// - the [`EventLog`] has the events, and the simulation itself, which is called the *lab*;
/// - the [`Diagram`] has the events as the rows of a sequence diagram;
/// - the [`History`] has the state that is accumulated from the events.
///
/// A run is used in this order:
///
/// 1. [`WarmUp`] starts the cluster, and returns the run at t = 0.
/// 2. [`Run::advance`] adds one event. No other method computes beyond the *latest* state.
/// 3. [`Run::seek`] moves the *position*, which is the point that the reader is viewing, among the computed events.
/// 4. [`Run::snapshot`] reads the state at the position, and [`Run::latest_snapshot`] reads the latest state.
/// 5. [`Run::act`] takes an action at the position, and discards everything after it. Continue with step 2.
///
/// A run ends with its programs, unless [`Run::set_horizon`] has made it *live*. A live run has no end. It is computed
/// up to its *horizon*, and keeps only its newest events.
///
/// An event's *ordinal* is its number. Times are microseconds since t = 0.
#[derive(Clone)]
pub(crate) struct Run {
    event_log: EventLog,
    /// The instant of t = 0.
    start_instant: Instant,
    pub(crate) builder: DiagramBuilder,
    /// The history of the same events as the diagram.
    history: History,
    /// The history at the position, computed on demand. Unused while the position is the end of the diagram.
    history_at_position: OnceCell<History>,
    /// Earlier copies of the history, oldest first, which make a seek fast. There is at least one.
    checkpoints: Vec<Checkpoint>,
    /// The estimated memory of the events since the last keyframe (the event log's last clone of the lab).
    bytes_since_keyframe: usize,
    /// The estimated memory of all events and keyframes. It is counted only for a run that is not live.
    retained_bytes: usize,
    /// The names of frames in share links, updated on demand.
    frame_names: RefCell<FrameNames>,
    samples: Samples,
    stall_reasons: StallReasons,
    /// The reader's actions, oldest first.
    taken_actions: Vec<TakenAction>,
    /// How far a live run is to be computed. Any other run has none.
    horizon: Option<TimePosition>,
    /// Whether the run has reached its end or its horizon.
    is_fully_computed: bool,
    /// Why a live run cannot continue.
    stop_reason: Option<Message>,
}

impl Run {
    /// The run of a lab that has just finished its warm-up, which consisted of these events.
    fn new(lab: &Lab, warm_up_events: Vec<Event>) -> Run {
        let start_instant = lab.begun().unwrap_or(lab.now());
        let mut builder = DiagramBuilder::new(lab, start_instant);
        let history = History::new(lab.next_ordinal());
        Run {
            event_log: EventLog::new(lab.clone(), warm_up_events),
            start_instant,
            checkpoints: vec![Checkpoint::first(&history, &mut builder)],
            builder,
            history,
            history_at_position: OnceCell::new(),
            bytes_since_keyframe: 0,
            retained_bytes: 0,
            frame_names: RefCell::default(),
            samples: Samples::default(),
            stall_reasons: StallReasons::default(),
            taken_actions: Vec::new(),
            horizon: None,
            is_fully_computed: false,
            stop_reason: None,
        }
    }

    /// Adds one event to the diagram and the history. Returns false at the end or the horizon.
    ///
    /// The diagram can lag behind the event log, as it does after the warm-up. It then takes the next stored event. A
    /// new event is simulated only once the diagram has caught up.
    pub(crate) fn advance(&mut self) -> bool {
        let ordinal = self.diagram().next_ordinal();
        let is_new_event = self.is_diagram_current();
        if is_new_event && !self.compute() {
            return false;
        }

        let Some(event) = self.event_log.event(ordinal) else { return false };
        let lab = self.event_log.latest_lab();
        self.builder.is_live = self.is_live();

        self.builder
            .observe(event, lab, &self.event_log, self.event_log.processing(ordinal));
        self.builder.observe_java(self.event_log.java_notes(ordinal), lab);
        self.history.add(event, lab, &self.event_log);
        if let Some(taken) = self.taken_actions.last_mut() {
            taken.observe(event);
        }
        if is_new_event && let Some(change) = self.stall_reason_change(event) {
            self.stall_reasons.add(change);
        }

        self.update_checkpoints();
        true
    }

    /// Simulates the next event, and samples the state after it. Returns whether there was an event.
    fn compute(&mut self) -> bool {
        let has_advanced = match self.horizon {
            Some(_) if self.stop_reason.is_some() => false,
            Some(TimePosition { us, events }) => self.event_log.compute_until(self.instant_at(us), events),
            None => self.event_log.compute(),
        };
        self.is_fully_computed = !has_advanced;
        if !has_advanced {
            return false;
        }

        let lab = self.event_log.latest_lab();
        self.samples.update(lab, &self.history);
        if !self.is_live()
            && let Some(event) = self.event_log.event(self.event_log.event_count() - 1)
        {
            self.samples.update_peaks(event, lab, &self.history);
        }
        true
    }

    /// Makes the run live, and sets how far [`Run::advance`] computes it.
    pub(crate) fn set_horizon(&mut self, horizon: TimePosition) {
        let horizon = Some(TimePosition { us: horizon.us.clamp(0, HORIZON_US_MAX), ..horizon });
        if self.horizon != horizon {
            self.is_fully_computed = false;
        }
        self.horizon = horizon;
    }

    pub(crate) fn is_live(&self) -> bool {
        self.horizon.is_some()
    }

    /// Whether the diagram covers every simulated event. It lags right after the warm-up, and after an action has taken
    /// it back to a checkpoint. [`Run::advance`] then adds the stored events first.
    pub(crate) fn is_diagram_current(&self) -> bool {
        self.diagram().next_ordinal() >= self.event_log.event_count()
    }

    /// Whether [`Run::advance`] has reached the end, the horizon or a limit.
    pub(crate) fn is_fully_computed(&self) -> bool {
        self.is_fully_computed
    }

    /// Whether the run has reached its end. A live run never does.
    pub(crate) fn has_ended(&self) -> bool {
        self.is_fully_computed && !self.is_live()
    }

    /// The programs that have failed so far or were cut off at the time limit: each one's client name, and the reason.
    pub(crate) fn failures(&self) -> Vec<(String, Message)> {
        let programs = self.latest_lab().programs();
        let is_cut_off = self.has_ended() && !programs.ended();
        if is_cut_off {
            let reason = message!("run-program-cut-off", seconds = RUN_MAX.as_ms() / 1000);
            let unfinished = programs.unfinished().into_iter();
            return unfinished.map(|program| (program.client, reason.clone())).collect();
        }

        // The failures and their translatable messages are parallel lists.
        let failures = programs.measures().failures.iter().zip(programs.failure_messages());
        failures
            .map(|(failure, reason)| (failure.client.clone(), reason.clone()))
            .collect()
    }

    /// Why a live run has stopped before its horizon.
    pub(crate) fn stop_reason(&self) -> Option<&Message> {
        self.stop_reason.as_ref()
    }

    pub(crate) fn diagram(&self) -> &Diagram {
        &self.builder.diagram
    }

    /// The simulation at the position.
    pub(crate) fn lab(&self) -> &Lab {
        self.event_log.lab_at_position()
    }

    /// The simulation after the last computed event.
    pub(crate) fn latest_lab(&self) -> &Lab {
        self.event_log.latest_lab()
    }

    /// The latest simulation, and the instant up to which it has been computed, for a host that feeds in real clients.
    pub(crate) fn latest_lab_mut(&mut self) -> (&mut Lab, Instant) {
        let computed_until = self.event_log.computed_until();
        (self.event_log.latest_lab_mut(), computed_until)
    }

    pub(crate) fn snapshot(&self) -> RunSnapshot<'_> {
        RunSnapshot::new(self, self.lab(), self.history_at_position())
    }

    /// The snapshot after the last simulated event. The diagram must be current.
    pub(crate) fn latest_snapshot(&self) -> RunSnapshot<'_> {
        RunSnapshot::new(self, self.latest_lab(), &self.history)
    }

    /// An event, unless it has not been computed yet or has been discarded.
    pub(crate) fn event(&self, ordinal: u64) -> Option<&Event> {
        self.event_log.event(ordinal)
    }

    /// The time of the position, in microseconds since t = 0.
    pub(crate) fn position_us(&self) -> i64 {
        us_between(self.start_instant, self.event_log.position().at)
    }

    /// The earliest time that a seek can reach.
    pub(crate) fn start_us(&self) -> i64 {
        us_between(self.start_instant, self.event_log.earliest_position().at)
    }

    /// The latest time that a seek can reach.
    pub(crate) fn end_us(&self) -> i64 {
        if self.is_live() {
            us_between(self.start_instant, self.event_log.computed_until())
        } else {
            self.diagram().end_us
        }
    }

    /// The time of an event. It is 0 if the event is not stored.
    pub(crate) fn event_time_us(&self, ordinal: u64) -> i64 {
        self.event(ordinal)
            .map_or(0, |event| us_between(self.start_instant, event.at))
    }

    /// How many events have happened at the position.
    pub(crate) fn events_at_position(&self) -> u64 {
        self.event_log.position().event_count
    }

    /// The ordinal of the last event before the position.
    pub(crate) fn last_event(&self) -> u64 {
        self.events_at_position().saturating_sub(1)
    }

    /// Whether the run has ended, and the position is after its last event.
    pub(crate) fn at_end(&self) -> bool {
        self.has_ended() && self.events_at_position() >= self.diagram().next_ordinal()
    }

    /// Converts microseconds since t = 0 to the simulator's clock. A negative time counts as 0.
    fn instant_at(&self, us: i64) -> Instant {
        Instant(self.start_instant.0 + us.max(0).unsigned_abs())
    }

    /// Moves to just after the last event at or before the time `us`.
    pub(crate) fn seek(&mut self, us: i64) -> Result<(), ReplayDiverged> {
        self.seek_unclamped(us.min(self.end_us()))
    }

    /// Moves as [`Run::seek`] does, but the clock may pass the last event.
    pub(crate) fn seek_unclamped(&mut self, us: i64) -> Result<(), ReplayDiverged> {
        let result = self.event_log.seek(self.instant_at(us));
        self.update_history_cache();
        result
    }

    /// Moves to where so many events have happened.
    pub(crate) fn seek_ordinal(&mut self, event_count: u64) -> Result<(), ReplayDiverged> {
        let event_count = event_count.min(self.diagram().next_ordinal());
        let result = self.event_log.seek_event_count(event_count);
        self.update_history_cache();
        result
    }

    /// Moves to just after this event.
    pub(crate) fn seek_event(&mut self, event: u64) -> Result<(), ReplayDiverged> {
        self.seek_ordinal(event.saturating_add(1))
    }

    /// Moves as one press of a step button does. The position stays if there is nothing to step to.
    pub(crate) fn step(&mut self, request: StepRequest) -> Result<(), ReplayDiverged> {
        match self.diagram().step_target(self.events_at_position(), request) {
            Some(event_count) => self.seek_ordinal(event_count),
            None => Ok(()),
        }
    }

    /// How many actions are at or before the position.
    pub(crate) fn action_count_at_position(&self) -> usize {
        self.event_log.position().action_count
    }

    /// Moves to just before an action, and discards it and everything after it. False, without any change, if that
    /// position can no longer be reached.
    pub(crate) fn remove_action(&mut self, index: usize) -> Result<bool, ReplayDiverged> {
        if !self.event_log.seek_before_action(index)? {
            return Ok(false);
        }
        self.update_history_cache();
        self.taken_actions.truncate(index);
        self.discard_future();
        Ok(true)
    }

    /// Discards everything after the position. The diagram may fall back to an earlier checkpoint. For a live run it is
    /// rebuilt here; for any other run, the caller must advance until the diagram is current.
    fn discard_future(&mut self) {
        self.event_log.discard_future();
        self.samples.truncate(self.events_at_position());
        self.stall_reasons.truncate(self.events_at_position());
        if self.diagram().next_ordinal() > self.events_at_position() {
            self.restore_checkpoint();
        }

        if self.is_live() {
            self.horizon = Some(TimePosition { us: self.position_us(), events: 0 });
            while !self.is_diagram_current() && self.advance() {}
        }

        self.is_fully_computed = false;
        self.stop_reason = None;
    }
}
