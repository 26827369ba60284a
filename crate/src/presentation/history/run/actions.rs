//! The reader's actions during a run: finding their position, taking them, and listing them for a journal.
//!
//! An action has three forms. A journal stores it by names and times, as a [`UserAction`] in an [`ActionEntry`]. A
//! [`ScheduledAction`] is an action that waits to be replayed. [`Run::locate`] resolves that to an [`ResolvedAction`],
//! which names the frames of this particular run, and which [`Run::act`] can take.
//!
//! The *position* is the point of the run that the reader looks at. An *ordinal* is an event's number, or the number of
//! events before a position. A *write* identifies a frame by the effect that sent it.

use super::Run;
use crate::lab::simulation::{Action, Setting};
use crate::presentation::history::action::{ActionEntry, FrameFaultKind, TimePosition, UserAction};
use crate::protocol::node::{CallId, Command, Input};
use crate::simulator::experiment::java::schedule_generation;
use crate::simulator::experiment::{CONTROL_TOKEN, Control};
use crate::simulator::sim::{Event, EventKind, Fault, FrameAction, FrameId, ReplayDiverged};

/// An action whose frame, if it has one, is resolved to a write of this particular run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum ResolvedAction {
    Reconfigure(Setting),
    FrameFault(FrameId, FrameAction),
    Control(Control),
}

impl ResolvedAction {
    /// The same action as a journal stores it. A fault of a frame without a name has no such form.
    pub(crate) fn user_action(&self, frame_name: impl FnOnce(FrameId) -> Option<String>) -> Option<UserAction> {
        Some(match self.clone() {
            ResolvedAction::Reconfigure(Setting { client, key, value }) => {
                UserAction::Reconfigure { client, key, value }
            }
            ResolvedAction::FrameFault(write, FrameAction::Error(code)) => {
                UserAction::FrameError { frame: frame_name(write)?, code }
            }
            ResolvedAction::FrameFault(write, action) => UserAction::FrameFault {
                frame: frame_name(write)?,
                fault: FrameFaultKind::named(action.name())?,
                span_us: action.span().0,
            },
            ResolvedAction::Control(control) => UserAction::Control(control),
        })
    }
}

/// An action that is to be replayed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum ScheduledAction {
    /// An entry of a journal, which has the action's time.
    AtTime(ActionEntry),
    /// An action that is taken when this many events have happened. Version 1 share links and the checker use this
    /// form.
    AtOrdinal(u64, ResolvedAction),
}

/// An action that has been taken in this run.
#[derive(Clone)]
pub(super) struct TakenAction {
    /// How many events had happened.
    ordinal: u64,
    intervention: ResolvedAction,
    /// The action's entry in the journal. A fault of a frame without a name has none.
    entry: Option<ActionEntry>,
    /// The event in which the action takes effect, once that has been computed.
    event: Option<u64>,
}

impl TakenAction {
    /// Remembers the first event in which the action takes effect.
    pub(super) fn observe(&mut self, event: &Event) {
        let is_effect = match (&self.intervention, &event.what) {
            (ResolvedAction::FrameFault(write, _), EventKind::Fault(Fault::Frame { write: affected, .. })) => {
                write == affected
            }
            (ResolvedAction::Reconfigure(_), EventKind::Handled { input: Input::Command(_, command), .. }) => {
                matches!(command, Command::Configure { .. })
            }
            // The client was down, so it did not get the command. That command is no program's call, so it has no id.
            (ResolvedAction::Reconfigure(_), EventKind::CommandLost { call, .. }) => *call == CallId::NONE,
            (ResolvedAction::Control(_), EventKind::Woke { token }) => *token == CONTROL_TOKEN,
            _ => false,
        };
        if is_effect && event.id.ordinal >= self.ordinal {
            self.event.get_or_insert(event.id.ordinal);
        }
    }
}

impl Run {
    /// Acts at the position. Later events and actions are discarded.
    pub(crate) fn act(&mut self, intervention: ResolvedAction) {
        let ordinal = self.events_at_position();
        let us = self.position_us();
        let position = TimePosition { us, events: self.events_at(us, ordinal) };
        let entry = intervention
            .user_action(|write| self.frame_name(write))
            .map(|action| ActionEntry { position, action });

        self.taken.truncate(self.action_count_at_position());
        self.discard_future();
        // The program's bytecode is generated before it starts, in short slices, so that the page stays responsive.
        if let ResolvedAction::Control(Control::RunJava { name, files }) = &intervention {
            schedule_generation(files, &self.lab().experiment().java_config(name));
        }

        self.event_log.act(match intervention.clone() {
            ResolvedAction::Reconfigure(setting) => Action::Set(setting),
            ResolvedAction::FrameFault(write, action) => Action::Fault(Fault::Frame { write, action }),
            ResolvedAction::Control(control) => Action::Control(control),
        });
        self.taken
            .push(TakenAction { ordinal, intervention, entry, event: None });
    }

    /// The actions taken, oldest first.
    pub(crate) fn journal_entries(&self) -> Vec<ActionEntry> {
        self.taken.iter().filter_map(|taken| taken.entry.clone()).collect()
    }

    /// The event in which the last action takes effect, once that has been computed.
    pub(crate) fn action_event(&self) -> Option<u64> {
        self.taken.last()?.event
    }

    /// Whether the last action's event is still to be computed.
    pub(crate) fn awaits_action(&self) -> bool {
        !self.has_ended() && self.taken.last().is_some_and(|taken| taken.event.is_none())
    }

    pub(crate) fn is_in_flight(&self, write: FrameId) -> bool {
        self.lab().world().is_in_flight(write)
    }

    /// Moves to just after a frame was sent, unless it is in flight at the position. False if no fault can affect it.
    pub(crate) fn seek_in_flight(&mut self, write: FrameId) -> Result<bool, ReplayDiverged> {
        if !self.is_in_flight(write) {
            self.seek_event(write.ordinal)?;
        }
        Ok(self.is_in_flight(write))
    }

    /// Whether enough has been computed for [`Run::locate`].
    pub(crate) fn has_reached(&self, scheduled: &ScheduledAction) -> bool {
        if self.is_fully_computed() {
            return true;
        }
        if !self.is_diagram_current() {
            return false;
        }

        let diagram = self.diagram();
        match scheduled {
            ScheduledAction::AtOrdinal(ordinal, _) => diagram.next_ordinal() >= *ordinal,
            ScheduledAction::AtTime(ActionEntry { position, action }) => {
                // The diagram must be past the action's microsecond, so that it has all events of that microsecond.
                if diagram.end <= position.us {
                    return false;
                }
                // The frame of a fault may be sent later in this run than in the one that the journal comes from.
                match action {
                    UserAction::FrameFault { frame, .. } | UserAction::FrameError { frame, .. } => {
                        self.find_frame_by_name(frame).is_some()
                    }
                    _ => true,
                }
            }
        }
    }

    /// Moves to where an action is to be taken. `None` if it has no counterpart in this run, or is refused.
    pub(crate) fn seek_to_action(&mut self, scheduled: &ScheduledAction) -> Option<ResolvedAction> {
        // Acting before this ordinal would discard the previous action.
        let earliest = self.taken.last().map_or(0, |taken| taken.ordinal);
        let intervention = match scheduled {
            ScheduledAction::AtOrdinal(ordinal, intervention) => {
                self.seek_ordinal(earliest.max(*ordinal)).ok()?;
                intervention.clone()
            }
            ScheduledAction::AtTime(ActionEntry { position, action }) => {
                let intervention = self.resolve(action)?;
                self.seek_position(*position, earliest).ok()?;
                // If the frame is not in flight at that position, the fault is injected right after the frame was sent,
                // which has the same effect.
                if let ResolvedAction::FrameFault(write, _) = intervention
                    && !self.is_in_flight(write)
                {
                    self.seek_ordinal(earliest.max(write.ordinal + 1)).ok()?;
                }
                intervention
            }
        };

        let is_possible = match &intervention {
            ResolvedAction::Reconfigure(setting) => self.lab().check_setting(setting).is_ok(),
            ResolvedAction::FrameFault(write, _) => self.is_in_flight(*write),
            ResolvedAction::Control(control) => self.lab().check_control(control).is_ok(),
        };
        is_possible.then_some(intervention)
    }

    /// The form of a journal's action for this run. Returns `None` if its frame is not in this run, if its span is too
    /// long, or if it applies from the start.
    fn resolve(&self, action: &UserAction) -> Option<ResolvedAction> {
        match action.clone() {
            UserAction::Reconfigure { client, key, value } => {
                Some(ResolvedAction::Reconfigure(Setting { client, key, value }))
            }
            UserAction::FrameFault { frame, fault, span_us } => {
                Some(ResolvedAction::FrameFault(self.find_frame_by_name(&frame)?, fault.action(span_us)?))
            }
            UserAction::Control(control) => Some(ResolvedAction::Control(control)),
            UserAction::FrameError { frame, code } => {
                Some(ResolvedAction::FrameFault(self.find_frame_by_name(&frame)?, FrameAction::Error(code)))
            }
            UserAction::Knob { .. } | UserAction::Setting { .. } | UserAction::Program { .. } => None,
        }
    }

    /// Moves to a position given by time, but not to before the ordinal `earliest`.
    fn seek_position(
        &mut self,
        TimePosition { us, events }: TimePosition,
        earliest: u64,
    ) -> Result<(), ReplayDiverged> {
        self.seek(us)?;
        // The seek has passed all events of that microsecond, so step back over those that come after the position.
        let surplus = self.events_at(us, self.events_at_position()).saturating_sub(events);
        let ordinal = earliest.max(self.events_at_position() - surplus as u64);
        if ordinal == self.events_at_position() { Ok(()) } else { self.seek_ordinal(ordinal) }
    }

    /// How many of the first `ordinal` events happen at the instant `us`. None of those events may be later than `us`.
    fn events_at(&self, us: i64, ordinal: u64) -> usize {
        (0..ordinal)
            .rev()
            .take_while(|event| self.event_time_us(*event) == us)
            .count()
    }
}
