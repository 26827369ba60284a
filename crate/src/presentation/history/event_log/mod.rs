//! The events of one run, with the keyframes and actions that replay it, and a position in it.
//!
//! A *lab* is the whole simulation. An event's *ordinal* is its number, so a lab's next ordinal is how many events it
//! has had. An *action* is something that the reader does to the lab between two events.
//!
//! ```text
//!   earliest          keyframe       position               latest
//!      |-----------------|-- replay -->|---------------------|-- not computed yet
//! ```
//!
//! The *latest* state is the lab after the last computed event. The *position* is the point that the reader looks at. A
//! *keyframe* is a clone of the lab, and the state at an earlier position is replayed from the nearest one.
//!
//! Some entries of the simulator's queue cause no event, so a lab can be stepped further without getting one. That is
//! called *idling*. It changes the lab, so a replay must idle in the same way before each action.
//!
//! An action discards everything after the position, so there are no branches. The oldest events can be discarded too.

mod keyframes;

use std::cell::OnceCell;
use std::collections::VecDeque;

use self::keyframes::{Keyframes, ReplayState};
use crate::lab::simulation::{Action, Lab};
use crate::protocol::node::{EventId, Instant};
use crate::simulator::runner::{ProcessedRecord, ProgramNote};
use crate::simulator::sim::{Event, Events, NoTrace, ReplayDiverged, Replayable, Trace};

/// A replay compares its state hash with the first run's every so many events.
const CHECK_EVERY: u64 = 32;

/// The records that a program processed during an event. Processing has no event of its own.
#[derive(Debug, Clone)]
pub(crate) struct ProcessedRecords {
    pub event: u64,
    pub client: usize,
    pub group: Option<String>,
    pub records: Vec<ProcessedRecord>,
}

/// What a Java program did during an event.
#[derive(Debug, Clone)]
pub(crate) struct JavaNote {
    pub event: u64,
    /// The program's client.
    pub owner: usize,
    pub note: ProgramNote,
}

/// A point between events and actions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Position {
    /// How many events have happened.
    pub ordinal: u64,
    /// How many actions have been taken.
    pub actions: usize,
    pub at: Instant,
}

/// The state hash of the first run after `ordinal` events, which a replay must reproduce.
#[derive(Clone, Copy, PartialEq)]
struct HashCheck {
    ordinal: u64,
    hash: u64,
}

#[derive(Clone)]
struct RecordedAction {
    ordinal: u64,
    at: Instant,
    /// The instant up to which the lab idles before the action. `None` if it does not idle.
    idle_until: Option<Instant>,
    action: Action,
}

#[derive(Clone)]
pub(crate) struct EventLog {
    /// The stored events. They are consecutive, and reach up to the latest state.
    events: VecDeque<Event>,
    processing: Vec<ProcessedRecords>,
    java_notes: Vec<JavaNote>,
    /// How many records each client's program has processed at the latest state.
    processed_counts: Vec<usize>,
    actions: Vec<RecordedAction>,
    keyframes: Keyframes,
    /// The state hashes, in the order of their ordinals.
    checks: Vec<HashCheck>,
    latest: Lab,
    /// The instant up to which the latest state has idled since its last event or action. `None` if it has not idled.
    /// `None` is less than any `Some`, which the calls of `min` and `max` on this field rely on.
    idle_until: Option<Instant>,
    /// Every event before this instant has been computed. It is later than the last event if a search for the next
    /// event has found none up to its limit.
    reached: Instant,
    position: Position,
    /// The state at the position, replayed on demand. Unused while the position is the latest state.
    state: OnceCell<ReplayState>,
}

/// The state that a replay has reached. It is the state at the position, unless `result` reports a divergence.
struct Replayed {
    state: ReplayState,
    result: Result<(), ReplayDiverged>,
}

impl Trace for VecDeque<Event> {
    fn event(&mut self, event: Event) {
        self.push_back(event);
    }
}

/// The notes that the Java programs made during the lab's last event.
fn last_notes(lab: &Lab) -> impl Iterator<Item = JavaNote> {
    let event = lab.next_ordinal().saturating_sub(1);
    // Only a checker reads operations, which hold whole records.
    let notes = lab
        .programs()
        .notes()
        .iter()
        .filter(|(_, note)| !matches!(note, ProgramNote::Operation { .. }));
    notes
        .cloned()
        .map(move |(owner, note)| JavaNote { event, owner, note })
}

impl EventLog {
    /// Starts an event log at `lab`. `events` are the events that led to it.
    pub(crate) fn new(lab: Lab, events: Vec<Event>) -> EventLog {
        EventLog {
            events: events.into(),
            processing: Vec::new(),
            java_notes: last_notes(&lab).collect(),
            processed_counts: Vec::new(),
            actions: Vec::new(),
            keyframes: Keyframes::new(lab.clone()),
            checks: Vec::new(),
            idle_until: None,
            reached: lab.now(),
            position: Position { ordinal: lab.next_ordinal(), actions: 0, at: lab.now() },
            state: OnceCell::new(),
            latest: lab,
        }
    }

    pub(crate) fn position(&self) -> Position {
        self.position
    }

    /// The state after the last computed event and the last action.
    pub(crate) fn latest_lab(&self) -> &Lab {
        &self.latest
    }

    /// The latest state, and [`EventLog::reached`], for a host that feeds in the bytes of real clients. Such a change
    /// is not recorded as an action, so afterwards no earlier position can be replayed.
    pub(crate) fn latest_lab_mut(&mut self) -> (&mut Lab, Instant) {
        (&mut self.latest, self.reached)
    }

    /// How many events have been computed, including discarded ones.
    pub(crate) fn computed(&self) -> u64 {
        self.latest.next_ordinal()
    }

    /// The latest instant that is known to have no uncomputed event before it.
    pub(crate) fn reached(&self) -> Instant {
        self.reached
    }

    /// The earliest position that can be reached.
    pub(crate) fn earliest(&self) -> Position {
        let ReplayState { lab, actions } = self.keyframes.first();
        Position { ordinal: lab.next_ordinal(), actions: *actions, at: lab.now() }
    }

    pub(crate) fn is_at_latest(&self) -> bool {
        self.position.ordinal == self.computed() && self.position.actions == self.actions.len()
    }

    /// The state at the position.
    pub(crate) fn state(&self) -> &Lab {
        if self.is_at_latest() {
            return &self.latest;
        }
        // The state is missing only if the latest state has moved on since the position was set. The result of the
        // replay is ignored here, because only a seek can report a divergence.
        &self.state.get_or_init(|| self.replay(None).state).lab
    }

    /// The ordinal of the oldest stored event.
    pub(crate) fn first_stored(&self) -> u64 {
        self.computed() - self.events.len() as u64
    }

    pub(crate) fn event(&self, ordinal: u64) -> Option<&Event> {
        self.events
            .get(usize::try_from(ordinal.checked_sub(self.first_stored())?).ok()?)
    }

    /// What the programs have processed during this event.
    pub(crate) fn processing(&self, ordinal: u64) -> &[ProcessedRecords] {
        let start = self
            .processing
            .partition_point(|processing| processing.event < ordinal);
        let rest = &self.processing[start..];
        &rest[..rest.partition_point(|processing| processing.event == ordinal)]
    }

    /// What the Java programs have noted during this event.
    pub(crate) fn java_notes(&self, ordinal: u64) -> &[JavaNote] {
        let start = self.java_notes.partition_point(|note| note.event < ordinal);
        let rest = &self.java_notes[start..];
        &rest[..rest.partition_point(|note| note.event == ordinal)]
    }

    /// Whether, before this event, the reader has sent a direct command to the cluster, such as killing a broker.
    pub(crate) fn has_direct_control(&self, ordinal: u64) -> bool {
        let mut earlier = self.actions.iter().take_while(|taken| taken.ordinal <= ordinal);
        earlier.any(|taken| matches!(taken.action, Action::Control(_)))
    }

    /// Computes the next event, unless the programs have ended.
    pub(crate) fn compute(&mut self) -> bool {
        let has_advanced = self.latest.step(&mut self.events);
        if has_advanced {
            self.finish_event();
        }
        has_advanced
    }

    /// Computes the next event, unless it is after `limit`. At the instant `limit` itself, at most `events_max` events
    /// are computed; `usize::MAX` allows all. Returns whether there was an event.
    pub(crate) fn compute_until(&mut self, limit: Instant, events_max: usize) -> bool {
        let events_at_limit = self.events.iter().rev().take_while(|event| event.at == limit);
        let has_enough_at_limit = events_max < usize::MAX && events_at_limit.count() >= events_max;
        // Once `limit` has had all its events, only the time before it may be simulated.
        let bound = if has_enough_at_limit { Instant(limit.0.saturating_sub(1)) } else { limit };

        let has_advanced = self.latest.step_until(bound, &mut self.events);
        if has_advanced {
            self.finish_event();
        } else {
            self.idle_until = self.idle_until.max(Some(bound));
            self.reached = self.reached.max(limit);
        }
        has_advanced
    }

    /// Stops the programs if `bytes`, the estimated memory of the stored run, is over the lab's limit.
    pub(crate) fn enforce_memory_limit(&mut self, bytes: usize) {
        self.latest.enforce_memory_limit(bytes);
    }

    /// Records what the newest event has changed.
    fn finish_event(&mut self) {
        let lab = &self.latest;
        let computed = self.computed();
        self.idle_until = None;
        self.reached = self.reached.max(lab.now());

        if computed.is_multiple_of(CHECK_EVERY) {
            self.checks
                .push(HashCheck { ordinal: computed, hash: lab.state_hash() });
        }
        self.java_notes.extend(last_notes(lab));
        self.add_temporary_keyframe(lab, self.actions.len());
        self.record_processing();
    }

    /// Stores the records that each program has processed during the newest event.
    fn record_processing(&mut self) {
        let lab = &self.latest;
        let event = self.computed() - 1;
        self.processed_counts.resize(lab.clients().len(), 0);
        for (client, known_count) in self.processed_counts.iter_mut().enumerate() {
            let total = lab.programs().processed_count(client);
            let new_count = total.saturating_sub(*known_count);
            *known_count = total;
            if new_count > 0 {
                let records = lab.programs().processed(client);
                let declared = lab.experiment().clients.get(client);
                self.processing.push(ProcessedRecords {
                    event,
                    client,
                    group: declared.and_then(|client| lab.config_of(client).remove("group.id")),
                    records: records[records.len().saturating_sub(new_count)..].to_vec(),
                });
            }
        }
    }

    /// Stores the latest state as a keyframe, if it has exactly `ordinal` events and has neither idled nor taken an
    /// action since the last of them. Returns whether there is now a keyframe at `ordinal`.
    pub(crate) fn add_keyframe(&mut self, ordinal: u64) -> bool {
        let is_untouched = self.idle_until.is_none() && self.actions.last().is_none_or(|taken| taken.ordinal < ordinal);
        if ordinal == self.computed() && is_untouched && self.keyframes.last_ordinal() < ordinal {
            self.keyframes
                .push(ReplayState { lab: self.latest.clone(), actions: self.actions.len() });
        }
        self.keyframes.last_ordinal() == ordinal
    }

    /// Moves to just after the last computed event and the last action at or before `at`.
    pub(crate) fn seek(&mut self, at: Instant) -> Result<(), ReplayDiverged> {
        let at = at.max(self.earliest().at);
        let ordinal = self.first_stored() + self.events.partition_point(|event| event.at <= at) as u64;
        self.go_to(self.position_at(ordinal, at))
    }

    /// Moves to where `ordinal` events have happened, or as close as possible.
    pub(crate) fn seek_ordinal(&mut self, ordinal: u64) -> Result<(), ReplayDiverged> {
        let ordinal = ordinal.clamp(self.earliest().ordinal, self.computed());
        let last_event = ordinal.checked_sub(1).and_then(|last| self.event(last));
        self.go_to(self.position_at(ordinal, last_event.map_or(self.earliest().at, |event| event.at)))
    }

    /// Moves to just before an action. Returns false if that is before the earliest position.
    pub(crate) fn seek_before_action(&mut self, index: usize) -> Result<bool, ReplayDiverged> {
        if index < self.earliest().actions {
            return Ok(false);
        }
        let Some(taken) = self.actions.get(index) else { return Ok(false) };

        self.go_to(Position { ordinal: taken.ordinal, actions: index, at: taken.at })?;
        Ok(true)
    }

    /// The position after `ordinal` events at the instant `at`, with all the actions that were taken up to there.
    fn position_at(&self, ordinal: u64, at: Instant) -> Position {
        let actions = self
            .actions
            .partition_point(|taken| (taken.ordinal, taken.at) <= (ordinal, at));
        Position { ordinal, actions, at }
    }

    fn go_to(&mut self, position: Position) -> Result<(), ReplayDiverged> {
        self.position = position;
        let previous = self.state.take();
        if self.is_at_latest() {
            return Ok(());
        }

        let Replayed { state, result } = self.replay(previous);
        self.state = OnceCell::from(state);
        result
    }

    /// Replays to the position, from the nearest keyframe, or from the state `previous` if that is nearer.
    fn replay(&self, previous: Option<ReplayState>) -> Replayed {
        let target = self.position;
        let mut state = self.keyframes.nearest(target.ordinal, target.actions, previous);
        loop {
            let ordinal = state.lab.next_ordinal();
            let remaining_actions = &self.actions[state.actions..target.actions];
            for taken in remaining_actions.iter().take_while(|taken| taken.ordinal == ordinal) {
                taken.apply(&mut state.lab);
                state.actions += 1;
            }
            if ordinal >= target.ordinal {
                return Replayed { state, result: Ok(()) };
            }

            let has_event = state.lab.step_until(Instant(u64::MAX), &mut NoTrace);
            if !has_event || !self.matches_first_run(&state.lab) {
                return Replayed { state, result: Err(ReplayDiverged { ordinal: ordinal + 1 }) };
            }
            self.add_temporary_keyframe(&state.lab, state.actions);
        }
    }

    /// Keeps a copy of `lab`, which is right after an event, if one is due. Only Java is so slow to replay that a step
    /// back needs temporary keyframes. In other runs, copying them costs more than it saves.
    fn add_temporary_keyframe(&self, lab: &Lab, actions: usize) {
        if !self.java_notes.is_empty() {
            self.keyframes.add_temporary_if_due(lab, actions);
        }
    }

    /// Compares a replayed lab's state hash with the first run's, if a hash was stored at this ordinal.
    fn matches_first_run(&self, lab: &Lab) -> bool {
        let ordinal = lab.next_ordinal();
        if !ordinal.is_multiple_of(CHECK_EVERY) {
            return true;
        }

        let index = self.checks.partition_point(|check| check.ordinal < ordinal);
        self.checks.get(index) == Some(&HashCheck { ordinal, hash: lab.state_hash() })
    }

    /// Discards everything after the position, which then is the latest state.
    pub(crate) fn discard_future(&mut self) {
        let Position { ordinal, actions, at } = self.position;
        self.reached = self.reached.min(at);
        // If nothing has happened after the position, the latest state needs no replay. Only its idling is capped at
        // the position's instant. A lab that has not idled keeps `None`.
        if self.is_at_latest() && self.latest.now() <= at {
            self.idle_until = self.idle_until.min(Some(at));
            return;
        }

        let previous = self.state.take();
        let lab = self.replay(previous).state.lab;
        self.events.truncate((ordinal - self.first_stored()) as usize);
        self.processing.retain(|processing| processing.event < ordinal);
        self.java_notes.retain(|note| note.event < ordinal);
        self.processed_counts = (0..lab.clients().len())
            .map(|client| lab.programs().processed_count(client))
            .collect();
        self.actions.truncate(actions);
        self.keyframes.retain(|keyframe_ordinal| keyframe_ordinal <= ordinal);
        self.checks.retain(|check| check.ordinal <= ordinal);
        self.latest = lab;
        self.idle_until = None;
    }

    /// Acts at the position, which must be the latest state.
    pub(crate) fn act(&mut self, action: Action) {
        let Position { ordinal, at, .. } = self.position;
        // The order of the simulator's queue must not depend on how far the first run had looked ahead. So the first
        // run and each replay idle up to the microsecond before the action, or further if the lab has already done so.
        // The exception is an action later than `reached`: an uncomputed event may lie before it, and idling would
        // execute that event without recording it. The lab then idles no further than it has.
        let is_reached = at <= self.reached;
        let before_action = if is_reached { Some(Instant(at.0.saturating_sub(1))) } else { None };
        let taken = RecordedAction { ordinal, at, idle_until: self.idle_until.take().max(before_action), action };

        taken.apply(&mut self.latest);
        self.actions.push(taken);
        self.position.actions = self.actions.len();
        self.state.take();
    }

    /// Makes the keyframe at `ordinal` the earliest position. The events from `first_event` on stay although they may
    /// be before it, because later events name them as their causes.
    pub(crate) fn discard_before(&mut self, ordinal: u64, first_event: u64) {
        self.keyframes.retain(|keyframe_ordinal| keyframe_ordinal >= ordinal);
        self.events
            .drain(..first_event.saturating_sub(self.first_stored()) as usize);
        self.processing.retain(|processing| processing.event >= ordinal);
        self.java_notes.retain(|note| note.event >= ordinal);
        self.checks.retain(|check| check.ordinal > ordinal);
        if self.position.ordinal < ordinal {
            self.position = self.earliest();
            self.state.take();
        }
    }
}

impl RecordedAction {
    fn apply(&self, lab: &mut Lab) {
        if let Some(limit) = self.idle_until {
            lab.step_until(limit, &mut NoTrace);
        }
        lab.act(self.at, &self.action);
    }
}

impl Events for EventLog {
    fn get(&self, id: EventId) -> Option<&Event> {
        self.event(id.ordinal)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::simulator::experiment::reader::read_default;

    const EXPERIMENT: &str = r#"
        title = { en = "t", zh = "t" }
        about = { en = "a", zh = "a" }
        cluster.node = [{ id = 1, roles = ["broker", "controller"] }]
        topic = [{ name = "t", assignment = [[1]] }]
        client = [{ name = "p", kind = "producer", program = "flush" }]
    "#;

    #[test]
    fn a_replay_that_differs_from_the_first_run_is_an_error() {
        let mut lab = Lab::new(read_default("t", "t.toml", EXPERIMENT, None).unwrap().into(), None).unwrap();
        let mut events: Vec<Event> = Vec::new();
        lab.warm_up(&mut events).unwrap();
        let mut event_log = EventLog::new(lab, events);
        while event_log.checks.len() < 2 && event_log.compute_until(Instant(u64::MAX), usize::MAX) {}
        event_log.checks[0].hash ^= 1;
        let ordinal = event_log.checks[0].ordinal;
        assert_eq!(event_log.seek_ordinal(ordinal - 1), Ok(()));
        assert_eq!(event_log.seek_ordinal(ordinal), Err(ReplayDiverged { ordinal }));
    }
}
