//! The methods of [`Session`] that take and undo the reader's actions, and switch between branches.
//!
//! A branch is one version of the run, defined by its [`Journal`], the list of the reader's actions. If the reader
//! rewinds from 5 s to 2 s and kills a broker there, the old run is not overwritten. The kill starts a second branch,
//! so the reader can return and compare.
//!
//! A branch is *scripted* if it runs as the lesson's author wrote it: the reader has picked among the lesson's choices
//! (its *knobs*), and done nothing else. It is *narrated* if it is scripted and the lesson also has narration steps.
//!
//! `self.replay` must always compute the current branch. [`Session::replay_journal`] and [`Session::switch_to`] start a
//! new replay. Actions and undo change the existing replay where they can, and then update the branches to match.

use serde::Serialize;

use super::journal::Journal;
use super::replay::Replay;
use super::sharing::OpenedLink;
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
pub(super) const FIRST_BRANCH_ID: u32 = 0;

const US_PER_HOUR: i64 = 3_600_000_000;

pub(super) struct Branch {
    pub id: u32,
    pub journal: Journal,
    /// How the branch ends, once that has been computed.
    pub outcome: Option<RunSummary>,
}

/// A branch as the page lists it.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct BranchInfo {
    pub id: u32,
    pub current: bool,
    /// Whether this branch was current before the last action.
    pub previous: bool,
    #[cfg_attr(target_arch = "wasm32", tsify(type = "Record<string, string>"))]
    pub knobs: BTreeMap<String, String>,
    /// The reader's actions, without the knobs.
    pub actions: Vec<UserAction>,
    /// How the branch ends, once that has been computed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outcome: Option<RunSummary>,
}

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
    // --- taking an action ---

    /// Takes an action. If the action is refused, nothing changes.
    ///
    /// A setting, an edited program or a knob applies from the start. It reruns the experiment without the actions
    /// that were taken during the run, and moves to t = 0.
    ///
    /// Any other action is *timed*: it happens at the position, the point of the run that the reader is viewing, and
    /// replaces the actions after it. The position then moves to just after the action's event, or in a live run to
    /// after all events of that instant.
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
        // A control, such as killing a node, makes the run live: from then on it has no fixed end.
        let is_live = run.is_live() || matches!(action, ResolvedAction::Control(_));
        let us = run.position_us();
        let is_at_latest_event = run.events_at_position() >= run.diagram().next_ordinal();

        // The replay drops the actions after the position, and adds the new one. So the list grows only if no action
        // was dropped.
        let all_actions = self.replay.act(action);
        let keeps_old_actions = all_actions.len() > self.journal().timed.len();
        let timed = all_actions.into_iter().map(ScheduledAction::AtTime).collect();

        // The current branch is extended only if the reader loses nothing by that: no computed events, no action and no
        // narration.
        let loses_nothing = is_at_latest_event && keeps_old_actions && !self.journal().is_narrated(&self.lesson);
        if is_live && loses_nothing {
            self.replace_timed_actions(timed);
        } else {
            self.set_current_branch(Journal { timed, ..self.journal().without_timed() });
        }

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

    fn replace_timed_actions(&mut self, timed: Vec<ScheduledAction>) {
        let branch = &mut self.branches[self.current_index];
        branch.journal.timed = timed;
        branch.outcome = None;
        self.link = OpenedLink::default();
    }

    // --- undoing an action ---

    /// Removes the last timed action at or before the position, and moves to where it was taken. Without such an
    /// action, the last setting or edit is undone instead. Returns false if there is nothing to undo.
    pub fn undo(&mut self) -> Result<bool, SessionError> {
        let mut journal = self.journal().clone();
        let taken_count = self.run()?.action_count_at_position().min(journal.timed.len());
        let Some(index) = taken_count.checked_sub(1) else { return self.undo_initial_action() };

        let has_later_actions = taken_count < journal.timed.len();
        journal.timed.truncate(index);
        let has_matching_branch = self.branches.iter().any(|branch| branch.journal == journal);
        self.rewind_before_action(index, &journal)?;

        if has_later_actions {
            // The old branch stays in the list, so that its later actions are not lost.
            self.set_current_branch(journal);
        } else if has_matching_branch {
            self.discard_current_and_select(journal);
        } else {
            self.replace_timed_actions(journal.timed);
        }
        Ok(true)
    }

    /// Removes the action with this index, and all later ones, from the replay. `remaining` has the other actions.
    fn rewind_before_action(&mut self, index: usize, remaining: &Journal) -> Result<(), RunError> {
        // A narration starts only with a new replay, so a run that becomes narrated again is not rewound in place.
        let is_rewound_in_place = !remaining.is_narrated(&self.lesson) && self.replay.remove_action(index)?;
        if !is_rewound_in_place {
            self.replay = Replay::new(&self.lesson, remaining, self.seed)?;
        }
        Ok(())
    }

    /// Undoes the last setting, or else the last edit of a program. Those apply from the start of the run, so the timed
    /// actions are dropped too.
    fn undo_initial_action(&mut self) -> Result<bool, SessionError> {
        let mut journal = self.journal().without_timed();
        let is_undone = journal.settings.pop().is_some() || journal.programs.pop().is_some();
        if is_undone {
            self.replay_journal(journal)?;
        }
        Ok(is_undone)
    }

    // --- replaying a branch ---

    /// Starts a new replay of the branch with this id, and makes it current.
    pub fn switch_to(&mut self, id: u32) -> Result<(), SessionError> {
        self.check_not_read_only()?;
        let index = self.branches.iter().position(|branch| branch.id == id);
        let index = index.ok_or(SessionError::UnknownBranch(id))?;

        self.replay = Replay::new(&self.lesson, &self.branches[index].journal, self.seed)?;
        self.current_index = index;
        self.link = OpenedLink::default();
        Ok(())
    }

    /// Starts a new replay of a journal, and makes its branch current.
    pub(super) fn replay_journal(&mut self, journal: Journal) -> Result<(), SessionError> {
        self.check_not_read_only()?;
        self.replay = Replay::new(&self.lesson, &journal, self.seed)?;
        self.set_current_branch(journal);
        Ok(())
    }

    /// Keeps only the timed actions that the replay has been able to take. It may have rejected some of a share link.
    pub(super) fn on_replay_ready(&mut self, taken: Vec<ActionEntry>) -> Result<(), SessionError> {
        let taken_count = taken.len();
        let was_scripted = self.journal().is_scripted();
        self.branches[self.current_index].journal.timed = taken.into_iter().map(ScheduledAction::AtTime).collect();
        self.mark_link_actions_applied(taken_count);

        // If every action was rejected, what remains can be the run that the author wrote.
        let has_become_scripted = !was_scripted && self.journal().is_scripted();
        if has_become_scripted {
            self.restart_as_scripted()?;
        }
        Ok(())
    }

    /// Replays the current journal, which has just become scripted, because a replay plays the lesson's narration only
    /// if it is scripted from its start. The branch that was added for the rejected actions is discarded.
    fn restart_as_scripted(&mut self) -> Result<(), SessionError> {
        let journal = self.journal().clone();
        // Changing the branch resets `link`, but the reader must still learn why its actions were rejected.
        let link = std::mem::take(&mut self.link);
        self.discard_current_branch()?;
        self.replay_journal(journal)?;
        self.link = link;
        Ok(())
    }

    /// Discards the current branch, unless it is the first, and replays the previous one.
    pub(super) fn discard_current_branch(&mut self) -> Result<(), SessionError> {
        if self.current_index > 0 {
            self.branches.remove(self.current_index);
        }
        // Keep the index valid in case `switch_to` fails.
        self.current_index = 0;

        let exists = |id: &u32| self.branches.iter().any(|branch| branch.id == *id);
        let previous_id = self.previous_id.take().filter(exists);
        self.switch_to(previous_id.unwrap_or(FIRST_BRANCH_ID))
    }

    // --- the list of branches, without touching the replay ---

    /// The branches, oldest first.
    pub fn branches(&self) -> Vec<BranchInfo> {
        let info = |(index, branch): (usize, &Branch)| BranchInfo {
            id: branch.id,
            current: index == self.current_index,
            previous: index != self.current_index && self.previous_id == Some(branch.id),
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

    /// Makes the branch with this journal current, and adds it if it is new.
    fn set_current_branch(&mut self, journal: Journal) {
        self.link = OpenedLink::default();
        if *self.journal() == journal {
            return;
        }

        let previous_id = self.branches[self.current_index].id;
        self.previous_id = Some(previous_id);
        if let Some(index) = self.branches.iter().position(|branch| branch.journal == journal) {
            self.current_index = index;
            return;
        }

        if self.branches.len() == BRANCHES_MAX {
            self.discard_oldest_branch(previous_id);
        }

        self.current_index = self.branches.len();
        self.branches
            .push(Branch { id: self.next_branch_id, journal, outcome: None });
        self.next_branch_id += 1;
    }

    /// Makes the existing branch with this journal current, and discards the one that was, unless that is the first.
    fn discard_current_and_select(&mut self, journal: Journal) {
        let old_index = self.current_index;
        self.set_current_branch(journal);
        if old_index == 0 {
            return;
        }

        self.branches.remove(old_index);
        if self.current_index > old_index {
            self.current_index -= 1;
        }
        self.previous_id = None;
    }

    /// Discards the oldest branch, but spares the first, the previous one, and the newest scripted one.
    fn discard_oldest_branch(&mut self, previous_id: u32) {
        let scripted = self.branches.iter().rfind(|branch| branch.journal.is_scripted());
        let spared_ids = [FIRST_BRANCH_ID, previous_id, scripted.map_or(FIRST_BRANCH_ID, |branch| branch.id)];
        if let Some(oldest) = self
            .branches
            .iter()
            .position(|branch| !spared_ids.contains(&branch.id))
        {
            self.branches.remove(oldest);
        }
    }
}
