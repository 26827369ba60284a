//! Runs the simulation (the *lab*) and stores its events, so that the reader can go back to any of them.
//!
//! ```text
//!   earliest          keyframe       position               latest
//!      |-----------------|-- replay -->|---------------------|-- not computed yet
//! ```
//!
//! The position is the point that the reader looks at. The lab at that point is replayed from the nearest keyframe,
//! which is a stored clone of the lab. The reader can also act there, for example by killing a broker. That discards
//! everything after the position, so the log has no branches.
//!
//! This file has the stored data. `compute` adds events, `actions` adds actions, and `replay` moves the position.

mod actions;
mod compute;
mod idling;
mod keyframes;
mod program_activity;
mod replay;

pub(crate) use program_activity::{JavaNote, ProcessedRecords};

use std::cell::OnceCell;
use std::collections::VecDeque;

use self::actions::RecordedAction;
use self::idling::Idling;
use self::keyframes::{Keyframes, ReplayState};
use self::program_activity::ProgramActivity;
use self::replay::HashCheck;
use crate::lab::simulation::Lab;
use crate::protocol::node::{EventId, Instant};
use crate::simulator::sim::{Event, Events, Replayable, Trace};

/// Events are numbered from 0 by their *ordinal*, so a lab's `next_ordinal()` is how many events it has had.
#[derive(Clone)]
pub(crate) struct EventLog {
    /// The stored events. They are consecutive, and end with the last computed one.
    events: VecDeque<Event>,
    program_activity: ProgramActivity,
    actions: Vec<RecordedAction>,
    keyframes: Keyframes,
    /// State hashes that a replay must reproduce, oldest first.
    hash_checks: Vec<HashCheck>,
    /// The lab after the last computed event and the last action.
    latest_lab: Lab,
    /// The instant up to which `latest_lab` has run, if it has run on since its last event or action. That changes
    /// the lab, because some of its work, such as handling a TCP ACK, causes no event.
    idling: Idling,
    /// Every event before this instant has been computed. For example, if the last event is at 10 ms, and a search
    /// up to 15 ms has found no other, this is 15 ms.
    computed_until: Instant,
    position: Position,
    /// The lab at the position, replayed on demand. Unused while that is `latest_lab`.
    replayed: OnceCell<ReplayState>,
}

/// A point of the run, after so many events and so many of the reader's actions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Position {
    pub event_count: u64,
    pub action_count: usize,
    pub at: Instant,
}

impl EventLog {
    /// Starts an event log at `lab`. `events` are the events that led to it.
    pub(crate) fn new(lab: Lab, events: Vec<Event>) -> EventLog {
        let mut program_activity = ProgramActivity::default();
        program_activity.record_java_notes(&lab);
        EventLog {
            events: events.into(),
            program_activity,
            actions: Vec::new(),
            keyframes: Keyframes::new(lab.clone()),
            hash_checks: Vec::new(),
            idling: Idling::default(),
            computed_until: lab.now(),
            position: Position { event_count: lab.next_ordinal(), action_count: 0, at: lab.now() },
            replayed: OnceCell::new(),
            latest_lab: lab,
        }
    }

    pub(crate) fn position(&self) -> Position {
        self.position
    }

    /// The earliest position that a seek can reach.
    pub(crate) fn earliest_position(&self) -> Position {
        let ReplayState { lab, action_count } = self.keyframes.first();
        Position { event_count: lab.next_ordinal(), action_count: *action_count, at: lab.now() }
    }

    fn is_position_at_latest(&self) -> bool {
        self.position.event_count == self.event_count() && self.position.action_count == self.actions.len()
    }

    pub(crate) fn latest_lab(&self) -> &Lab {
        &self.latest_lab
    }

    /// Lets a host feed in the bytes of real clients. Such a change is not recorded as an action, so afterwards no
    /// earlier position can be replayed.
    pub(crate) fn latest_lab_mut(&mut self) -> &mut Lab {
        &mut self.latest_lab
    }

    /// How many events have been computed, including discarded ones.
    pub(crate) fn event_count(&self) -> u64 {
        self.latest_lab.next_ordinal()
    }

    pub(crate) fn computed_until(&self) -> Instant {
        self.computed_until
    }

    pub(crate) fn first_stored_ordinal(&self) -> u64 {
        self.event_count() - self.events.len() as u64
    }

    pub(crate) fn event(&self, ordinal: u64) -> Option<&Event> {
        let index = ordinal.checked_sub(self.first_stored_ordinal())?;
        self.events.get(usize::try_from(index).ok()?)
    }

    /// The records that the programs processed during this event.
    pub(crate) fn processing(&self, ordinal: u64) -> &[ProcessedRecords] {
        self.program_activity.processed_in(ordinal)
    }

    /// The notes that the Java programs made during this event.
    pub(crate) fn java_notes(&self, ordinal: u64) -> &[JavaNote] {
        self.program_activity.java_notes_in(ordinal)
    }

    /// Stops the programs if `bytes`, the estimated memory of the stored run, is over the lab's limit.
    pub(crate) fn enforce_memory_limit(&mut self, bytes: usize) {
        self.latest_lab.enforce_memory_limit(bytes);
    }

    /// Adds a keyframe after `event_count` events, if it is missing and the latest lab is still in exactly that state.
    /// Returns whether the newest keyframe is now at that point.
    pub(crate) fn ensure_keyframe(&mut self, event_count: u64) -> bool {
        if self.keyframes.last_event_count() < event_count && self.is_latest_lab_right_after(event_count) {
            self.keyframes
                .push(ReplayState { lab: self.latest_lab.clone(), action_count: self.actions.len() });
        }
        self.keyframes.last_event_count() == event_count
    }

    /// Whether the latest lab has had exactly so many events, and has not changed since the last of them.
    fn is_latest_lab_right_after(&self, event_count: u64) -> bool {
        let has_acted_since = self
            .actions
            .last()
            .is_some_and(|taken| taken.event_count >= event_count);
        event_count == self.event_count() && !self.idling.has_begun() && !has_acted_since
    }

    /// Discards everything after the position, so that the lab at the position becomes the latest one.
    pub(crate) fn discard_future(&mut self) {
        let Position { event_count, action_count, at } = self.position;
        self.computed_until = self.computed_until.min(at);

        // If nothing has happened after the position, no replay is needed.
        if self.is_position_at_latest() && self.latest_lab.now() <= at {
            self.idling.cap_at(at);
            return;
        }

        let previous = self.replayed.take();
        let lab = self.replay(previous).state.lab;
        self.events
            .truncate((event_count - self.first_stored_ordinal()) as usize);
        self.program_activity.truncate(event_count, &lab);
        self.actions.truncate(action_count);
        self.keyframes.retain(|keyframe_count| keyframe_count <= event_count);
        self.hash_checks.retain(|check| check.event_count <= event_count);
        self.latest_lab = lab;
        self.idling = Idling::default();
    }

    /// Frees memory by making the keyframe after `event_count` events the earliest position. The events themselves are
    /// kept from `first_kept_event` on, which is earlier, because later events name them as their causes.
    pub(crate) fn discard_before(&mut self, event_count: u64, first_kept_event: u64) {
        self.keyframes.retain(|keyframe_count| keyframe_count >= event_count);
        self.events
            .drain(..first_kept_event.saturating_sub(self.first_stored_ordinal()) as usize);
        self.program_activity.discard_before(event_count);
        self.hash_checks.retain(|check| check.event_count > event_count);
        if self.position.event_count < event_count {
            self.position = self.earliest_position();
            self.replayed.take();
        }
    }
}

impl Events for EventLog {
    fn get(&self, id: EventId) -> Option<&Event> {
        self.event(id.ordinal)
    }
}

impl Trace for VecDeque<Event> {
    fn event(&mut self, event: Event) {
        self.push_back(event);
    }
}
