//! A session's branches, and the actions that extend and start them.
//!
//! A branch is one version of the run, defined by its journal of the reader's actions. An action in the past does not
//! overwrite the current branch, but starts another, so the reader can return and compare.
//!
//! A *knob* is a choice that the lesson offers. Knobs, settings and edited programs apply from the start of the run.
//! All other actions are *timed*: they happen at the position, which is the point of the run that the reader is
//! viewing. A journal without any action other than knobs is *scripted*, because its run is as the author wrote it. A
//! lesson's narration belongs to its scripted run.
//!
//! A *live* run has no end, and is computed only as far as the reader has played it. A *control*, such as killing a
//! node, makes a run live.
//!
//! A *recorded* session replays what real clients did on a cluster. Those clients cannot run again, so the session is
//! read-only, and `check_not_read_only` refuses every change to it.
//!
//! This file maintains these fields of [`Session`]:
//!
//! - `current` is an *index* into `branches`. It changes when a branch before it is discarded.
//! - `previous` is the *id* of the branch that was current before. An id never changes.
//! - `replay` computes the current branch's run. `select_branch` leaves it alone, so its callers update it first.
//! - `unapplied` and `translation` belong to a share link that is being opened. They are the link's actions that have
//!   not been taken yet, and the conversion of a link in the old format. Changing the branch clears both.

use serde::Serialize;

use super::journal::Journal;
use super::replay::Replay;
use super::{Session, SessionError};
use crate::basics::message::message;
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::Setting;
use crate::presentation::history::action::{ACTION_US_MAX, ActionEntry, TIMED_ACTIONS_MAX, Target, UserAction};
use crate::presentation::history::error::RunError;
use crate::presentation::history::run::{ResolvedAction, ScheduledAction};
use crate::presentation::view::scene::RunSummary;
use crate::simulator::experiment::ControlError;
use crate::simulator::sim::{FrameAction, FrameId};

/// The most branches of a session. A new branch beyond that makes [`Session::discard_oldest_branch`] remove one.
const BRANCHES_MAX: usize = 20;
/// The id of the first branch, which is never discarded.
const FIRST_BRANCH_ID: u32 = 0;

const US_PER_HOUR: i64 = 3_600_000_000;

pub(super) struct Branch {
    pub id: u32,
    pub journal: Journal,
    pub outcome: Option<RunSummary>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct BranchInfo {
    pub id: u32,
    pub current: bool,
    /// Whether this is the branch that the last action has left.
    pub previous: bool,
    #[cfg_attr(target_arch = "wasm32", tsify(type = "Record<string, string>"))]
    pub knobs: BTreeMap<String, String>,
    /// The reader's actions, without the knobs.
    pub actions: Vec<UserAction>,
    /// How the branch ends, once that has been computed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outcome: Option<RunSummary>,
}

/// Checks that a journal with `earlier_actions` timed actions has room for one more, at the time `us`.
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
    /// Replaces the journal's timed actions with those that the replay could take. Call this when a replay has become
    /// ready.
    ///
    /// The actions may come from a share link. `unapplied` then has their texts, in the same order. The texts of the
    /// taken actions are removed from it. If any remain, `link_error` says why the first of them was not taken.
    pub(super) fn keep_taken_actions(&mut self, taken: Vec<ActionEntry>) -> Result<(), SessionError> {
        self.unapplied.drain(..taken.len().min(self.unapplied.len()));
        let journal = &mut self.branches[self.current].journal;
        let was_scripted = journal.is_scripted();
        journal.timed = taken.into_iter().map(ScheduledAction::AtTime).collect();

        if self.link_error.is_none()
            && let Some(rejected) = self.unapplied.first()
        {
            self.link_error = Some(self.rejection_reason(rejected));
        }

        let has_lost_all_actions = self.journal().is_scripted() && !was_scripted;
        if has_lost_all_actions {
            self.replay_with_narration()?;
        }
        Ok(())
    }

    /// Replays a journal that has become the author's run again, because only a replay that starts without actions has
    /// a narrator. The branch that was added for the actions is discarded.
    fn replay_with_narration(&mut self) -> Result<(), SessionError> {
        let journal = self.journal().clone();
        // Changing the branch clears `unapplied`, which must be kept.
        let unapplied = std::mem::take(&mut self.unapplied);
        self.abandon_branch()?;
        self.show(journal)?;
        self.unapplied = unapplied;
        Ok(())
    }

    /// Discards the current branch, unless it is the first, and returns to the previous one.
    pub(super) fn abandon_branch(&mut self) -> Result<(), SessionError> {
        if self.current > 0 {
            self.branches.remove(self.current);
        }
        // Keep the index valid in case `switch_to` fails.
        self.current = 0;
        let previous = self
            .previous
            .take()
            .filter(|id| self.branches.iter().any(|branch| branch.id == *id));
        self.switch_to(previous.unwrap_or(FIRST_BRANCH_ID))
    }

    /// Takes an action. If the position is the newest instant of a live run, the action extends the current branch.
    /// Otherwise it starts a branch, or returns to the branch that has the same journal. If the action is refused,
    /// nothing changes.
    ///
    /// A knob, a setting or an edited program reruns the experiment without the timed actions, and moves to t = 0.
    ///
    /// Any other action discards the actions after the position. The position then moves to just after the action's
    /// event, or in a live run to after all events of that instant.
    pub fn apply(&mut self, action: UserAction) -> Result<(), SessionError> {
        self.check_not_read_only()?;
        if !action.is_initial() {
            check_limits(self.journal().timed.len(), self.run()?.position_us())?;
        }

        let intervention = match action {
            UserAction::Knob { name, value } => {
                return self.show(self.journal().with_knob(&self.lesson, name, value)?);
            }
            UserAction::Setting { target, key, value } => {
                // The replay checks every setting before it starts, except a setting of a client that a Java program
                // creates, because that client does not exist yet. So such a setting is checked here.
                if let (Target::Client { name }, Ok(run)) = (&target, self.run()) {
                    let setting = Setting { client: name.clone(), key: key.clone(), value: value.clone() };
                    run.latest_lab()
                        .check_java_setting(&setting)
                        .map_err(RunError::Config)?;
                }
                return self.show(self.journal().with_setting(target, key, value));
            }
            UserAction::Reconfigure { client, key, value } => {
                let setting = Setting { client, key, value };
                self.run()?.lab().check_setting(&setting).map_err(RunError::Config)?;
                ResolvedAction::Reconfigure(setting)
            }
            UserAction::FrameFault { frame, fault, span_us } => {
                let action = fault.action(span_us).ok_or(SessionError::SpanTooLong { span_us })?;
                ResolvedAction::FrameFault(self.seek_frame(frame)?, action)
            }
            UserAction::FrameError { frame, code } => {
                ResolvedAction::FrameFault(self.seek_frame(frame)?, FrameAction::Error(code))
            }
            UserAction::Program { client, text } => return self.show(self.journal().with_program(client, text)),
            UserAction::Control(control) => {
                self.run()?.lab().check_control(&control)?;
                ResolvedAction::Control(control)
            }
        };

        self.intervene(intervention)
    }

    /// Takes an action at the position, and records it in the current branch or in a new one.
    fn intervene(&mut self, intervention: ResolvedAction) -> Result<(), SessionError> {
        let run = self.run()?;
        let is_live = run.is_live() || matches!(intervention, ResolvedAction::Control(_));
        let us = run.position_us();
        // An ordinal counts events, so this asks whether the position is after the last computed one.
        let is_at_newest_instant = is_live && run.events_at_position() >= run.diagram().next_ordinal();

        let entries = self.replay.act(intervention);
        let timed: Vec<ScheduledAction> = entries.into_iter().map(ScheduledAction::AtTime).collect();
        // The current branch is changed only if none of it is lost: nothing has been computed after the position, the
        // action has replaced no other action, and there is no narration to return to.
        let has_added_action = timed.len() > self.journal().timed.len();
        let extends_branch = is_at_newest_instant && has_added_action && !self.is_narrated();
        if extends_branch {
            self.replace_timed_actions(timed);
        } else {
            self.select_branch(Journal { timed, ..self.journal().without_timed() });
        }

        if is_live {
            self.finish_instant(us)?;
        }
        Ok(())
    }

    /// Moves to a position at which the frame with this name is in flight, and returns the id of the socket write that
    /// sent it. A frame of the warm-up, which starts the cluster before t = 0, is refused.
    fn seek_frame(&mut self, frame: String) -> Result<FrameId, SessionError> {
        let run = self.run_mut()?;
        let write = run
            .find_frame_by_name(&frame)
            .filter(|write| run.event_time_us(write.ordinal) >= 0);
        let write = write.ok_or(SessionError::UnknownFrame(frame.clone()))?;

        // A failed search may have moved the position, which is then restored.
        let original_position = run.events_at_position();
        if !run.seek_in_flight(write)? {
            run.seek_ordinal(original_position)?;
            return Err(SessionError::UnknownFrame(frame));
        }
        Ok(write)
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

    /// Whether the current branch is a lesson with its narration, which the reader can always return to.
    fn is_narrated(&self) -> bool {
        self.journal().is_scripted() && !self.variant().presentation.steps.is_empty()
    }

    /// Replaces the timed actions of the current branch.
    fn replace_timed_actions(&mut self, timed: Vec<ScheduledAction>) {
        let branch = &mut self.branches[self.current];
        branch.journal.timed = timed;
        branch.outcome = None;
        self.unapplied.clear();
    }

    /// Removes the last timed action at or before the position, and moves to where it was taken. If other actions
    /// follow it, the branch that has them is kept. Without such a timed action, the last setting or edit is undone
    /// instead. Returns false if there is nothing to undo.
    pub fn undo(&mut self) -> Result<bool, SessionError> {
        let mut journal = self.journal().clone();
        let taken = self.run()?.action_count_at_position().min(journal.timed.len());
        let Some(index) = taken.checked_sub(1) else { return self.undo_initial_action() };

        let has_later_actions = index + 1 < journal.timed.len();
        journal.timed.truncate(index);
        let has_matching_branch = self.branches.iter().any(|branch| branch.journal == journal);
        self.rewind_before_action(index, &journal)?;

        if has_later_actions {
            // The current branch stays, so that its later actions are not lost.
            self.select_branch(journal);
        } else if has_matching_branch {
            self.leave_for_branch(journal);
        } else {
            self.replace_timed_actions(journal.timed);
        }
        Ok(true)
    }

    /// Moves to the existing branch with this journal, and discards the branch that was current, unless it is the
    /// first.
    fn leave_for_branch(&mut self, journal: Journal) {
        let left_index = self.current;
        self.select_branch(journal);
        if left_index == 0 {
            return;
        }

        self.branches.remove(left_index);
        if self.current > left_index {
            self.current -= 1;
        }
        self.previous = None;
    }

    /// Removes the action with this index, and all later ones, from the replay. `journal` has the remaining actions.
    fn rewind_before_action(&mut self, index: usize, journal: &Journal) -> Result<(), RunError> {
        // A narration starts only with a new replay, so a run that becomes narrated again is not rewound in place.
        let becomes_narrated = journal.is_scripted() && !self.variant().presentation.steps.is_empty();
        if !becomes_narrated {
            let is_removed_in_place = self.replay.remove_action(index)?.is_some();
            if is_removed_in_place {
                return Ok(());
            }
        }

        self.replay = Replay::new(&self.lesson, journal, self.seed)?;
        Ok(())
    }

    /// Undoes the last setting, or else the last edit of a program. Those apply from the start of the run, so the timed
    /// actions are dropped too.
    fn undo_initial_action(&mut self) -> Result<bool, SessionError> {
        let mut journal = self.journal().clone();
        journal.timed.clear();
        let is_undone = journal.settings.pop().is_some() || journal.programs.pop().is_some();
        if is_undone {
            self.show(journal)?;
        }
        Ok(is_undone)
    }

    /// Starts to replay a journal, as the current branch.
    pub(super) fn show(&mut self, journal: Journal) -> Result<(), SessionError> {
        self.check_not_read_only()?;
        self.replay = Replay::new(&self.lesson, &journal, self.seed)?;
        self.select_branch(journal);
        Ok(())
    }

    /// Makes the branch with this journal current, and adds it if it is new.
    fn select_branch(&mut self, journal: Journal) {
        // A share link that is still being opened no longer applies.
        self.translation = None;
        self.unapplied = Vec::new();
        if *self.journal() == journal {
            return;
        }

        let previous_id = self.branches[self.current].id;
        self.previous = Some(previous_id);
        if let Some(known) = self.branches.iter().position(|branch| branch.journal == journal) {
            self.current = known;
            return;
        }

        if self.branches.len() == BRANCHES_MAX {
            self.discard_oldest_branch(previous_id);
        }

        self.current = self.branches.len();
        self.branches
            .push(Branch { id: self.next_id, journal, outcome: None });
        self.next_id += 1;
    }

    /// Discards the oldest branch other than the first, the previous and the newest scripted one.
    fn discard_oldest_branch(&mut self, previous_id: u32) {
        let scripted = self.branches.iter().rfind(|branch| branch.journal.is_scripted());
        let kept_ids = [FIRST_BRANCH_ID, previous_id, scripted.map_or(FIRST_BRANCH_ID, |branch| branch.id)];
        let oldest = self.branches.iter().position(|branch| !kept_ids.contains(&branch.id));
        self.branches.remove(oldest.unwrap_or(1));
    }

    /// The branches, oldest first.
    pub fn branches(&self) -> Vec<BranchInfo> {
        let info = |(index, branch): (usize, &Branch)| BranchInfo {
            id: branch.id,
            current: index == self.current,
            previous: index != self.current && self.previous == Some(branch.id),
            knobs: branch.journal.knobs.clone(),
            actions: branch
                .journal
                .entries()
                .into_iter()
                .map(|entry| entry.action)
                .collect(),
            outcome: branch.outcome.clone(),
        };
        self.branches.iter().enumerate().map(info).collect()
    }

    /// Starts to replay the branch with this id.
    pub fn switch_to(&mut self, id: u32) -> Result<(), SessionError> {
        self.check_not_read_only()?;
        let index = self
            .branches
            .iter()
            .position(|branch| branch.id == id)
            .ok_or(SessionError::UnknownBranch(id))?;

        self.replay = Replay::new(&self.lesson, &self.branches[index].journal, self.seed)?;
        self.current = index;
        self.translation = None;
        self.unapplied = Vec::new();
        Ok(())
    }
}
