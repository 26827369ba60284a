//! The methods of [`Session`] that switch to another *branch*, which is one version of the run.
//!
//! A branch stores only its [`Journal`], the list of the reader's actions. So each switch starts a new [`Replay`],
//! which computes the branch's run from the beginning.

use super::branches::BranchInfo;
use super::journal::Journal;
use super::replay::Replay;
use super::sharing::OpenedLink;
use super::{Session, SessionError};
use crate::presentation::history::action::ActionEntry;
use crate::presentation::history::run::ScheduledAction;

impl Session {
    /// The branches, oldest first.
    pub fn branches(&self) -> Vec<BranchInfo> {
        self.branches.infos()
    }

    /// Starts a new replay of the branch with this id, and makes it current.
    pub fn switch_to(&mut self, id: u32) -> Result<(), SessionError> {
        self.check_not_read_only()?;
        let branch = self.branches.get(id).ok_or(SessionError::UnknownBranch(id))?;

        self.replay = Replay::new(&self.lesson, &branch.journal, self.seed)?;
        self.branches.select(id);
        self.link = OpenedLink::default();
        Ok(())
    }

    /// Starts a new replay of a journal, and makes its branch current. The branch is added if it is new.
    pub(super) fn replay_journal(&mut self, journal: Journal) -> Result<(), SessionError> {
        self.check_not_read_only()?;
        self.replay = Replay::new(&self.lesson, &journal, self.seed)?;
        self.branches.select_or_add(journal);
        self.link = OpenedLink::default();
        Ok(())
    }

    /// Discards the current branch, unless it is the first, and starts a new replay of the previous one.
    pub(super) fn discard_branch_and_replay_previous(&mut self) -> Result<(), SessionError> {
        // The first branch remains current if the switch fails.
        self.branches.discard_current_and_select_first();
        let previous_id = self.branches.take_previous_id();
        self.switch_to(previous_id)
    }

    /// Keeps only the actions that a new replay has been able to take. It may have rejected some of a share link.
    pub(super) fn on_replay_ready(&mut self, taken: Vec<ActionEntry>) -> Result<(), SessionError> {
        let taken_count = taken.len();
        let was_scripted = self.journal().is_scripted();
        self.branches.current_mut().journal.timed = taken.into_iter().map(ScheduledAction::AtTime).collect();
        self.mark_link_actions_applied(taken_count);

        // If every action was rejected, the run may now be *scripted*: exactly as the lesson's author wrote it.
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
        self.discard_branch_and_replay_previous()?;
        self.replay_journal(journal)?;
        self.link = link;
        Ok(())
    }
}
