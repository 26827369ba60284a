//! [`Session::undo`], which takes back an action of the reader.
//!
//! The reader's actions are listed in a [`Journal`], and each journal defines a *branch*, one version of the run. An
//! undo shortens the journal, and then brings the run and the list of branches in line with it.

use super::journal::Journal;
use super::replay::Replay;
use super::sharing::OpenedLink;
use super::{Session, SessionError};
use crate::presentation::history::error::RunError;

impl Session {
    /// Removes the last action that was taken during the run, up to the point that the reader is viewing, and moves to
    /// where it was taken. Without such an action, the last setting or edit is undone instead. Returns false if there
    /// is nothing to undo.
    pub fn undo(&mut self) -> Result<bool, SessionError> {
        let timed_count = self.journal().timed.len();
        let taken_count = self.run()?.action_count_at_position().min(timed_count);
        if taken_count == 0 {
            return self.undo_initial_action();
        }

        self.undo_timed_action(taken_count - 1)?;
        Ok(true)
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

    /// Removes the timed action with this index, and all later ones.
    fn undo_timed_action(&mut self, index: usize) -> Result<(), RunError> {
        let has_later_actions = index + 1 < self.journal().timed.len();
        let mut remaining = self.journal().clone();
        remaining.timed.truncate(index);
        self.rewind_before_action(index, &remaining)?;

        if has_later_actions {
            // The old branch stays in the list, so that its later actions are not lost.
            self.branches.select_or_add(remaining);
        } else if self.branches.contains(&remaining) {
            // The reader is back on an existing branch, typically the one from which the action has branched off.
            self.branches.discard_current_and_select(remaining);
        } else {
            // No branch has the remaining actions, so the current one just loses its last action.
            self.branches.overwrite_current(remaining);
        }
        self.link = OpenedLink::default();
        Ok(())
    }

    /// Brings the run back to just before the action with this index. `remaining` has the earlier actions.
    fn rewind_before_action(&mut self, index: usize, remaining: &Journal) -> Result<(), RunError> {
        // A lesson's narration returns once all actions are undone, and it can only play from the start of a replay.
        let can_keep_replay = !remaining.is_narrated(&self.lesson);
        if can_keep_replay && self.replay.remove_action(index)? {
            return Ok(());
        }

        self.replay = Replay::new(&self.lesson, remaining, self.seed)?;
        Ok(())
    }
}
