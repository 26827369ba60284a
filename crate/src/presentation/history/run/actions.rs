//! Takes the reader's actions during a run, such as delaying a frame, and replays saved ones.
//!
//! A share link saves an action by names and times, because event numbers change between releases. To replay it:
//!
//! 1. The saved [`ActionEntry`] waits as a [`ScheduledAction`] until [`Run::has_reached`] it.
//! 2. [`Run::seek_to_action`] moves there, and returns a [`ResolvedAction`], which refers to a frame of this run.
//! 3. [`Run::act`] applies that to the simulation, and keeps an entry for the next share link.

use super::Run;
use crate::lab::simulation::{Action, Setting};
use crate::presentation::history::action::{ActionEntry, FrameFaultKind, TimePosition, UserAction};
use crate::protocol::node::{CallId, Command, Input};
use crate::simulator::experiment::java::schedule_generation;
use crate::simulator::experiment::{CONTROL_TOKEN, Control};
use crate::simulator::sim::{Event, EventKind, Fault, FrameAction, FrameId, ReplayDiverged};

/// An action that can be applied to this particular run. It identifies a frame by its id, and not by name.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum ResolvedAction {
    Reconfigure(Setting),
    FrameFault(FrameId, FrameAction),
    Control(Control),
}

impl ResolvedAction {
    /// The same action in the form that is saved. `None` for a fault of a frame that has no name.
    pub(crate) fn user_action(&self, frame_name: impl FnOnce(FrameId) -> Option<String>) -> Option<UserAction> {
        Some(match self.clone() {
            ResolvedAction::Reconfigure(Setting { client, key, value }) => {
                UserAction::Reconfigure { client, key, value }
            }
            ResolvedAction::FrameFault(frame, FrameAction::Error(code)) => {
                UserAction::FrameError { frame: frame_name(frame)?, code }
            }
            ResolvedAction::FrameFault(frame, action) => UserAction::FrameFault {
                frame: frame_name(frame)?,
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
    /// A saved action, with its time.
    AtTime(ActionEntry),
    /// An action that is taken when this many events have happened. Version 1 share links and the checker use this
    /// form.
    AtOrdinal(u64, ResolvedAction),
}

/// An action that has been taken in this run.
#[derive(Clone)]
pub(super) struct TakenAction {
    /// How many events had happened before the action.
    event_count: u64,
    resolved: ResolvedAction,
    /// The action's saved form. A fault of a frame without a name has none.
    entry: Option<ActionEntry>,
    /// The event in which the action takes effect, once that has been computed.
    effect_event: Option<u64>,
}

impl TakenAction {
    /// Remembers the first event in which the action takes effect.
    pub(super) fn observe(&mut self, event: &Event) {
        let is_effect = match (&self.resolved, &event.what) {
            (ResolvedAction::FrameFault(frame, _), EventKind::Fault(Fault::Frame { write: affected, .. })) => {
                frame == affected
            }
            (ResolvedAction::Reconfigure(_), EventKind::Handled { input: Input::Command(_, command), .. }) => {
                matches!(command, Command::Configure { .. })
            }
            // The client was down, so it did not get the command. That command is no program's call, so it has no id.
            (ResolvedAction::Reconfigure(_), EventKind::CommandLost { call, .. }) => *call == CallId::NONE,
            (ResolvedAction::Control(_), EventKind::Woke { token }) => *token == CONTROL_TOKEN,
            _ => false,
        };
        if is_effect && event.id.ordinal >= self.event_count {
            self.effect_event.get_or_insert(event.id.ordinal);
        }
    }
}

impl Run {
    /// Acts at the position, the point of the run that the reader looks at. Later events and actions are discarded.
    pub(crate) fn act(&mut self, resolved: ResolvedAction) {
        let event_count = self.events_at_position();
        let entry = self.entry_at_position(&resolved);

        let earlier_action_count = self.action_count_at_position();
        self.taken_actions.truncate(earlier_action_count);
        self.discard_future();

        self.prepare_java(&resolved);
        self.event_log.act(match resolved.clone() {
            ResolvedAction::Reconfigure(setting) => Action::Set(setting),
            ResolvedAction::FrameFault(frame, action) => Action::Fault(Fault::Frame { write: frame, action }),
            ResolvedAction::Control(control) => Action::Control(control),
        });
        self.taken_actions
            .push(TakenAction { event_count, resolved, entry, effect_event: None });
    }

    /// The saved form of an action that is taken at the position.
    fn entry_at_position(&self, resolved: &ResolvedAction) -> Option<ActionEntry> {
        let action = resolved.user_action(|frame| self.frame_name(frame))?;
        let us = self.position_us();
        Some(ActionEntry { position: TimePosition { us, events: self.past_events_in_microsecond(us) }, action })
    }

    /// If the action starts a Java program, has its bytecode generated ahead of time. That happens in short slices, so
    /// that the page stays responsive.
    fn prepare_java(&self, resolved: &ResolvedAction) {
        if let ResolvedAction::Control(Control::RunJava { name, files }) = resolved {
            schedule_generation(files, &self.lab().experiment().java_config(name));
        }
    }

    /// The actions taken, in the form that is saved, oldest first.
    pub(crate) fn journal_entries(&self) -> Vec<ActionEntry> {
        self.taken_actions
            .iter()
            .filter_map(|taken| taken.entry.clone())
            .collect()
    }

    /// The event in which the last action takes effect, once that has been computed.
    pub(crate) fn action_event(&self) -> Option<u64> {
        self.taken_actions.last()?.effect_event
    }

    /// Whether the last action's event is still to be computed.
    pub(crate) fn awaits_action(&self) -> bool {
        !self.has_ended()
            && self
                .taken_actions
                .last()
                .is_some_and(|taken| taken.effect_event.is_none())
    }

    pub(crate) fn is_in_flight(&self, frame: FrameId) -> bool {
        self.lab().world().is_in_flight(frame)
    }

    /// Moves to just after a frame was sent, unless it is in flight at the position. False if no fault can affect it.
    pub(crate) fn seek_in_flight(&mut self, frame: FrameId) -> Result<bool, ReplayDiverged> {
        if !self.is_in_flight(frame) {
            self.seek_event(frame.ordinal)?;
        }
        Ok(self.is_in_flight(frame))
    }

    /// Whether enough has been computed for [`Run::seek_to_action`].
    pub(crate) fn has_reached(&self, scheduled: &ScheduledAction) -> bool {
        if self.is_fully_computed() {
            return true;
        }
        if !self.is_diagram_current() {
            return false;
        }

        let diagram = self.diagram();
        match scheduled {
            ScheduledAction::AtOrdinal(event_count, _) => diagram.next_ordinal() >= *event_count,
            ScheduledAction::AtTime(ActionEntry { position: saved_time, action }) => {
                // The diagram must be past the action's microsecond, so that it has all events of that microsecond.
                if diagram.end_us <= saved_time.us {
                    return false;
                }
                // The frame of a fault may be sent later in this run than in the one in which the action was saved.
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
        // Acting after fewer events than this would discard the previous action.
        let event_count_min = self.taken_actions.last().map_or(0, |taken| taken.event_count);
        let resolved = match scheduled {
            ScheduledAction::AtOrdinal(event_count, resolved) => {
                self.seek_ordinal(event_count_min.max(*event_count)).ok()?;
                resolved.clone()
            }
            ScheduledAction::AtTime(ActionEntry { position: saved_time, action }) => {
                let resolved = self.resolve(action)?;
                self.seek_saved_time(*saved_time, event_count_min).ok()?;
                // If the frame is not in flight at that time, the fault is injected right after the frame was sent,
                // which has the same effect.
                if let ResolvedAction::FrameFault(frame, _) = resolved
                    && !self.is_in_flight(frame)
                {
                    self.seek_ordinal(event_count_min.max(frame.ordinal + 1)).ok()?;
                }
                resolved
            }
        };

        let is_possible = match &resolved {
            ResolvedAction::Reconfigure(setting) => self.lab().check_setting(setting).is_ok(),
            ResolvedAction::FrameFault(frame, _) => self.is_in_flight(*frame),
            ResolvedAction::Control(control) => self.lab().check_control(control).is_ok(),
        };
        is_possible.then_some(resolved)
    }

    /// Resolves a saved action for this run. Returns `None` if its frame is not in this run, if its delay is too long,
    /// or if it is of a kind that reruns the experiment from the start.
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

    /// Moves to just after the first `saved.events` events of the microsecond `saved.us`, or to `event_count_min`
    /// events if that is later.
    fn seek_saved_time(&mut self, saved: TimePosition, event_count_min: u64) -> Result<(), ReplayDiverged> {
        self.seek(saved.us)?;

        // The seek has passed all events of that microsecond. If there are five, and the action came after the second,
        // then three are surplus.
        let surplus = self.past_events_in_microsecond(saved.us).saturating_sub(saved.events);
        let event_count = event_count_min.max(self.events_at_position() - surplus as u64);
        if event_count == self.events_at_position() { Ok(()) } else { self.seek_ordinal(event_count) }
    }

    /// How many of the events right before the position happened at the time `us`.
    fn past_events_in_microsecond(&self, us: i64) -> usize {
        let newest_first = (0..self.events_at_position()).rev();
        newest_first
            .take_while(|ordinal| self.event_time_us(*ordinal) == us)
            .count()
    }
}
