//! A session's branches, and the actions and links that start them.

use serde::Serialize;

use super::journal::Journal;
use super::replay::Replay;
use super::{Session, SessionError};
use crate::experiment::{ControlError, DIRECT_CONTROL, Setting};
use crate::ordered::BTreeMap;
use crate::view::action::{ACTION_US_MAX, Entry, JOURNAL_MAX, UserAction};
use crate::view::link::Translation;
use crate::view::run::{Intervention, Placement};
use crate::view::{Outcome, Unplayable};

/// Beyond this the oldest branch is forgotten, except for the first, the previous and the newest scripted one.
const BRANCHES_MAX: usize = 20;

pub(super) struct Branch {
    pub id: u32,
    pub journal: Journal,
    pub outcome: Option<Outcome>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct BranchInfo {
    pub id: u32,
    pub current: bool,
    /// Whether it was current before the last action.
    pub previous: bool,
    #[cfg_attr(target_arch = "wasm32", tsify(type = "Record<string, string>"))]
    pub knobs: BTreeMap<String, String>,
    /// Without the knobs.
    pub actions: Vec<UserAction>,
    /// Once it has been computed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outcome: Option<Outcome>,
}

impl Session {
    /// Replaces the journal's timed actions with those that the replay could take.
    pub(super) fn settle_journal(&mut self, taken: Vec<Entry>) -> Result<(), SessionError> {
        self.unapplied.drain(..taken.len().min(self.unapplied.len()));
        let journal = &mut self.branches[self.current].journal;
        let was_scripted = journal.is_scripted();
        journal.timed = taken.into_iter().map(Placement::Named).collect();
        if journal.is_scripted() && !was_scripted {
            // No action applied, so the run is replayed with its narration.
            let (journal, unapplied) = (journal.clone(), std::mem::take(&mut self.unapplied));
            self.abandon_branch()?;
            self.show(journal)?;
            self.unapplied = unapplied;
        }
        Ok(())
    }

    /// Forgets the current branch, unless it is the first, and returns to the previous one.
    pub(super) fn abandon_branch(&mut self) -> Result<(), SessionError> {
        if self.current > 0 {
            self.branches.remove(self.current);
        }
        self.current = 0;
        let previous = self.previous.take().filter(|id| self.branches.iter().any(|branch| branch.id == *id));
        self.switch_to(previous.unwrap_or(0))
    }

    /// Takes an action. At the newest instant it extends the current branch; otherwise it starts a branch, or returns to the
    /// one that has the same journal. If the action is refused, nothing changes.
    ///
    /// A knob or a setting reruns the experiment without the actions taken during the run, and moves to t = 0. The other
    /// actions discard those taken after the position, and move to just after their own event.
    pub fn apply(&mut self, action: UserAction) -> Result<(), SessionError> {
        if !matches!(action, UserAction::Knob { .. } | UserAction::Setting { .. }) {
            self.check_limits(self.journal().timed.len(), self.run()?.at())?;
        }
        let intervention = match action {
            UserAction::Knob { name, value } => {
                return self.show(self.journal().with_knob(&self.lesson, name, value)?);
            }
            UserAction::Setting { target, key, value } => {
                return self.show(self.journal().with_setting(target, key, value));
            }
            UserAction::Reconfigure { client, key, value } => {
                let setting = Setting { client, key, value };
                self.run()?.lab().check(&setting).map_err(Unplayable::Config)?;
                Intervention::Reconfigure(setting)
            }
            UserAction::FrameFault { frame, fault, span_us } => {
                let action = fault.action(span_us).ok_or(SessionError::SpanTooLong { span_us })?;
                let run = self.run_mut()?;
                let write = run.frame_named(&frame).filter(|write| run.at_event(write.ordinal) >= 0);
                let (write, ordinal) = (write.ok_or(SessionError::UnknownFrame(frame.clone()))?, run.ordinal());
                if !run.seek_in_flight(write)? {
                    run.seek_ordinal(ordinal)?;
                    return Err(SessionError::UnknownFrame(frame));
                }
                Intervention::FrameFault(write, action)
            }
            UserAction::Control(control) if DIRECT_CONTROL => {
                self.run()?.lab().check_control(&control)?;
                Intervention::Control(control)
            }
            UserAction::Control(_) => return Err(ControlError::from("this build has no playground".to_owned()).into()),
        };
        let run = self.run()?;
        let is_newest = run.ordinal() >= run.story().next_ordinal() && matches!(intervention, Intervention::Control(_));
        let timed: Vec<Placement> = self.replay.act(intervention).into_iter().map(Placement::Named).collect();
        if is_newest && timed.len() > self.journal().timed.len() && !self.is_narrated() {
            self.rewrite(timed);
        } else {
            self.enter(Journal { timed, ..self.journal().without_timed() });
        }
        Ok(())
    }

    fn check_limits(&self, earlier_actions: usize, us: i64) -> Result<(), ControlError> {
        if earlier_actions >= JOURNAL_MAX {
            return Err(format!("a scenario is limited to {JOURNAL_MAX} actions: undo some, or start again").into());
        }
        if us > ACTION_US_MAX {
            let hours = ACTION_US_MAX / 3_600_000_000;
            return Err(
                format!("actions are limited to the first {hours} hours of a run: rewind, or start again").into()
            );
        }
        Ok(())
    }

    /// Whether the current branch is a lesson with its narration, which the reader can always return to.
    fn is_narrated(&self) -> bool {
        self.journal().is_scripted() && !self.variant().presentation.steps.is_empty()
    }

    /// Replaces the timed actions of the current branch.
    fn rewrite(&mut self, timed: Vec<Placement>) {
        let branch = &mut self.branches[self.current];
        (branch.journal.timed, branch.outcome) = (timed, None);
        self.unapplied.clear();
    }

    /// Removes the last action at or before the position. If later actions depend on it, their branch is kept. False if
    /// there is none.
    pub fn undo(&mut self) -> Result<bool, SessionError> {
        let us = self.run()?.at();
        let mut journal = self.journal().clone();
        let taken =
            journal.timed.partition_point(|one| matches!(one, Placement::Named(entry) if entry.position.us <= us));
        journal.timed.truncate(taken.saturating_sub(1));
        if taken == 0 && journal.settings.pop().is_none() {
            return Ok(false);
        }
        self.show(journal)?;
        Ok(true)
    }

    /// Starts to replay a journal, as the current branch.
    pub(super) fn show(&mut self, journal: Journal) -> Result<(), SessionError> {
        self.replay = Replay::new(&self.lesson, &journal, self.seed)?;
        self.enter(journal);
        Ok(())
    }

    /// Makes the branch with this journal current, and adds it if it is new.
    fn enter(&mut self, journal: Journal) {
        (self.translation, self.unapplied) = (None, Vec::new());
        if *self.journal() == journal {
            return;
        }
        let previous = self.branches[self.current].id;
        self.previous = Some(previous);
        if let Some(known) = self.branches.iter().position(|branch| branch.journal == journal) {
            self.current = known;
            return;
        }
        if self.branches.len() == BRANCHES_MAX {
            let scripted =
                self.branches.iter().rfind(|branch| branch.journal.is_scripted()).map_or(0, |branch| branch.id);
            let oldest = self.branches.iter().position(|branch| ![0, previous, scripted].contains(&branch.id));
            self.branches.remove(oldest.unwrap_or(1));
        }
        self.current = self.branches.len();
        self.branches.push(Branch { id: self.next_id, journal, outcome: None });
        self.next_id += 1;
    }

    /// Oldest first.
    pub fn branches(&self) -> Vec<BranchInfo> {
        let info = |(index, branch): (usize, &Branch)| BranchInfo {
            id: branch.id,
            current: index == self.current,
            previous: index != self.current && self.previous == Some(branch.id),
            knobs: branch.journal.knobs.clone(),
            actions: branch.journal.entries().into_iter().map(|entry| entry.action).collect(),
            outcome: branch.outcome.clone(),
        };
        self.branches.iter().enumerate().map(info).collect()
    }

    /// Starts to replay the branch with this id.
    pub fn switch_to(&mut self, id: u32) -> Result<(), SessionError> {
        let index = self.branches.iter().position(|branch| branch.id == id).ok_or(SessionError::UnknownBranch(id))?;
        self.replay = Replay::new(&self.lesson, &self.branches[index].journal, self.seed)?;
        (self.current, self.translation, self.unapplied) = (index, None, Vec::new());
        Ok(())
    }

    /// The current branch as a share link holds it. Knobs that have their initial value are left out.
    pub fn link_actions(&self) -> Vec<String> {
        let initial = &self.branches[0].journal.knobs;
        let knobs = self.journal().knobs.iter().filter(|(name, value)| initial.get(*name) != Some(value));
        let knobs = knobs.map(|(name, value)| UserAction::Knob { name: name.clone(), value: value.clone() });
        knobs.map(Entry::from_start).chain(self.journal().entries()).map(|entry| entry.to_string()).collect()
    }

    /// Starts to replay a share link's actions on the initial knobs. The first action that does not apply and those after
    /// it are reported in [`Progress::unapplied`].
    pub fn open_link(&mut self, actions: &[String]) -> Result<(), SessionError> {
        let (journal, count) = self.branches[0].journal.without_timed().with_link(&self.lesson, actions);
        let applied = count - journal.timed.len();
        self.show(journal)?;
        self.unapplied = actions[applied..].to_vec();
        Ok(())
    }

    /// As [`Session::open_link`], for a link of release 0.1.0. `hash` is the link's experiment hash, and `table` the
    /// experiment's translation table, or empty if it has none.
    pub fn open_version_1_link(&mut self, table: &str, hash: &str, actions: &[String]) {
        let experiment = &self.branches[0].journal.variant(&self.lesson).experiment;
        let seed = self.seed.unwrap_or(experiment.seed);
        self.translation = Some(Translation::new(table, hash, actions, experiment, seed));
        self.unapplied = actions.to_vec();
    }
}
