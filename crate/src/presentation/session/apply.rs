//! [`Session::apply`], which takes an action of the reader, such as changing a setting or killing a broker.
//!
//! The reader's actions are listed in a [`Journal`], and each journal defines a *branch*, one version of the run. An
//! action usually starts a new branch, so that the reader can return to the old run and compare.

use super::journal::Journal;
use super::sharing::OpenedLink;
use super::{Session, SessionError};
use crate::basics::message::message;
use crate::lab::simulation::Setting;
use crate::presentation::history::action::{ACTION_US_MAX, TIMED_ACTIONS_MAX, Target, UserAction};
use crate::presentation::history::error::RunError;
use crate::presentation::history::run::{ResolvedAction, ScheduledAction};
use crate::simulator::experiment::ControlError;
use crate::simulator::sim::{FrameAction, FrameId};

const US_PER_HOUR: i64 = 3_600_000_000;

/// Checks that one more action at the time `us` is within the limits, after `earlier_actions` actions during the run.
pub(super) fn check_limits(earlier_actions: usize, us: i64) -> Result<(), ControlError> {
    if earlier_actions >= TIMED_ACTIONS_MAX {
        return Err(message!("session-too-many-actions", limit = TIMED_ACTIONS_MAX).into());
    }
    if us > ACTION_US_MAX {
        let hours = ACTION_US_MAX / US_PER_HOUR;
        return Err(message!("session-action-too-late", hours).into());
    }
    Ok(())
}

impl Session {
    /// Takes an action. If the action is refused, nothing changes.
    ///
    /// A setting, an edited program or a *knob*, which is a choice that the lesson offers, applies from the start. It
    /// reruns the experiment without the actions that were taken during the run, and moves to t = 0.
    ///
    /// Any other action is *timed*: it happens at the position, the point of the run that the reader is viewing, and
    /// replaces the actions after it. The position then moves to just after the action's event, or in a *live* run,
    /// which has no fixed end, to after all events of that instant.
    pub fn apply(&mut self, action: UserAction) -> Result<(), SessionError> {
        self.check_not_read_only()?;
        if !action.is_initial() {
            check_limits(self.journal().timed.len(), self.run()?.position_us())?;
        }

        match action {
            UserAction::Knob { name, value } => {
                self.replay_journal(self.journal().with_knob(&self.lesson, name, value)?)
            }
            UserAction::Setting { target, key, value } => {
                self.check_java_client_setting(&target, &key, &value)?;
                self.replay_journal(self.journal().with_setting(target, key, value))
            }
            UserAction::Program { client, text } => self.replay_journal(self.journal().with_program(client, text)),
            UserAction::Reconfigure { client, key, value } => {
                let setting = Setting { client, key, value };
                self.run()?.lab().check_setting(&setting).map_err(RunError::Config)?;
                self.apply_timed(ResolvedAction::Reconfigure(setting))
            }
            UserAction::FrameFault { frame, fault, span_us } => {
                let action = fault.action(span_us).ok_or(SessionError::SpanTooLong { span_us })?;
                let frame_id = self.seek_frame(frame)?;
                self.apply_timed(ResolvedAction::FrameFault(frame_id, action))
            }
            UserAction::FrameError { frame, code } => {
                let frame_id = self.seek_frame(frame)?;
                self.apply_timed(ResolvedAction::FrameFault(frame_id, FrameAction::Error(code)))
            }
            UserAction::Control(control) => {
                self.run()?.lab().check_control(&control)?;
                self.apply_timed(ResolvedAction::Control(control))
            }
        }
    }

    /// Checks a setting of a client that a Java program creates. A new replay checks all other settings before it
    /// starts, but such a client does not exist yet at that time.
    fn check_java_client_setting(&self, target: &Target, key: &str, value: &str) -> Result<(), RunError> {
        let (Target::Client { name }, Ok(run)) = (target, self.run()) else { return Ok(()) };
        let setting = Setting { client: name.clone(), key: key.to_owned(), value: value.to_owned() };
        run.latest_lab()
            .check_java_setting(&setting)
            .map_err(RunError::Config)
    }

    /// Moves to a position at which the frame with this name is in flight, and returns the frame's id. A frame of the
    /// warm-up, which starts the cluster before t = 0, is refused.
    fn seek_frame(&mut self, name: String) -> Result<FrameId, SessionError> {
        let run = self.run_mut()?;
        let is_after_warm_up = |frame: &FrameId| run.event_time_us(frame.ordinal) >= 0;
        let Some(frame) = run.find_frame_by_name(&name).filter(is_after_warm_up) else {
            return Err(SessionError::UnknownFrame(name));
        };

        let original_position = run.events_at_position();
        if !run.seek_in_flight(frame)? {
            // The failed search may have moved the position.
            run.seek_ordinal(original_position)?;
            return Err(SessionError::UnknownFrame(name));
        }
        Ok(frame)
    }

    /// Takes an action at the position, and records it in the current branch or in another one.
    fn apply_timed(&mut self, action: ResolvedAction) -> Result<(), SessionError> {
        let run = self.run()?;
        // A control, such as killing a node, makes the run live.
        let is_live = run.is_live() || matches!(action, ResolvedAction::Control(_));
        let us = run.position_us();
        let drops_events = run.events_at_position() < run.diagram().next_ordinal();

        // `act` returns the run's new list of actions: those up to the position, and then this one.
        let all_actions = self.replay.act(action);
        let drops_actions = all_actions.len() <= self.journal().timed.len();
        let timed = all_actions.into_iter().map(ScheduledAction::AtTime).collect();
        let journal = Journal { timed, ..self.journal().without_timed() };

        // The old branch is kept if it has something that the new one lacks. A run with a fixed end always has: its
        // outcome, with which the reader compares the new one. A narration plays only in a run without actions.
        let keeps_old_branch = !is_live || drops_events || drops_actions || self.journal().is_narrated(&self.lesson);
        if keeps_old_branch {
            self.branches.select_or_add(journal);
        } else {
            self.branches.overwrite_current(journal);
        }
        self.link = OpenedLink::default();

        if is_live {
            self.finish_instant(us)?;
        }
        Ok(())
    }

    /// Moves past the events that an action causes at its own instant, so that its effect shows while time is paused
    /// and the next action is checked against it.
    fn finish_instant(&mut self, us: i64) -> Result<(), SessionError> {
        self.replay.run_until(us);
        while !self.replay.is_done() {
            self.replay.advance()?;
        }
        self.seek(us)
    }
}
