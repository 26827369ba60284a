//! The list of a session's branches, and which of them is current.
//!
//! A branch is one version of the run, defined by its [`Journal`], the list of the reader's actions. If the reader
//! rewinds from 5 s to 2 s and kills a broker there, the old run is not overwritten. The kill starts a second branch,
//! so the reader can return and compare. This file only keeps the list, and simulates nothing.

use serde::Serialize;

use super::journal::Journal;
use crate::basics::ordered::BTreeMap;
use crate::presentation::history::action::UserAction;
use crate::presentation::view::scene::RunSummary;

/// The most branches of a session. A new branch beyond that replaces an old one.
const BRANCHES_MAX: usize = 20;

/// The id of the branch with which the session was created. That branch is never discarded.
const FIRST_BRANCH_ID: u32 = 0;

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
    /// The value of each choice that the lesson offers, such as `acks`.
    #[cfg_attr(target_arch = "wasm32", tsify(type = "Record<string, string>"))]
    pub knobs: BTreeMap<String, String>,
    /// The reader's actions, without the knobs.
    pub actions: Vec<UserAction>,
    /// How the branch ends, once that has been computed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outcome: Option<RunSummary>,
}

pub(super) struct Branches {
    /// The branches, oldest first. The list is never empty.
    list: Vec<Branch>,
    current_index: usize,
    /// The id of the branch that was current before the last action.
    previous_id: Option<u32>,
    next_id: u32,
}

impl Branches {
    pub(super) fn new(journal: Journal) -> Branches {
        Branches {
            list: vec![Branch { id: FIRST_BRANCH_ID, journal, outcome: None }],
            current_index: 0,
            previous_id: None,
            next_id: FIRST_BRANCH_ID + 1,
        }
    }

    // --- lookups ---

    pub(super) fn first(&self) -> &Branch {
        &self.list[0]
    }

    pub(super) fn current(&self) -> &Branch {
        &self.list[self.current_index]
    }

    pub(super) fn current_mut(&mut self) -> &mut Branch {
        &mut self.list[self.current_index]
    }

    pub(super) fn get(&self, id: u32) -> Option<&Branch> {
        self.list.iter().find(|branch| branch.id == id)
    }

    pub(super) fn contains(&self, journal: &Journal) -> bool {
        self.list.iter().any(|branch| branch.journal == *journal)
    }

    /// The branches for the page, oldest first.
    pub(super) fn infos(&self) -> Vec<BranchInfo> {
        let info = |(index, branch): (usize, &Branch)| {
            let entries = branch.journal.entries().into_iter();
            BranchInfo {
                id: branch.id,
                current: index == self.current_index,
                previous: index != self.current_index && self.previous_id == Some(branch.id),
                knobs: branch.journal.knobs.clone(),
                actions: entries.map(|entry| entry.action).collect(),
                outcome: branch.outcome.clone(),
            }
        };
        self.list.iter().enumerate().map(info).collect()
    }

    // --- changes ---

    /// Gives the current branch another journal, instead of adding a branch for that journal.
    pub(super) fn overwrite_current(&mut self, journal: Journal) {
        let branch = self.current_mut();
        branch.journal = journal;
        branch.outcome = None;
    }

    /// Makes the branch with this id current, if it exists. That is no action, so `previous_id` stays.
    pub(super) fn select(&mut self, id: u32) {
        if let Some(index) = self.list.iter().position(|branch| branch.id == id) {
            self.current_index = index;
        }
    }

    /// Makes the branch with this journal current, and adds that branch if it is new.
    pub(super) fn select_or_add(&mut self, journal: Journal) {
        if self.current().journal == journal {
            return;
        }

        self.previous_id = Some(self.current().id);
        if let Some(index) = self.list.iter().position(|branch| branch.journal == journal) {
            self.current_index = index;
            return;
        }

        if self.list.len() == BRANCHES_MAX {
            self.discard_oldest();
        }
        self.current_index = self.list.len();
        self.list.push(Branch { id: self.next_id, journal, outcome: None });
        self.next_id += 1;
    }

    /// Discards the oldest branch that the reader is unlikely to return to. The first and the previous branch are
    /// spared, and so is the newest *scripted* one, which runs as the lesson's author wrote it.
    fn discard_oldest(&mut self) {
        let scripted = self.list.iter().rfind(|branch| branch.journal.is_scripted());
        let spared_ids = [Some(FIRST_BRANCH_ID), self.previous_id, scripted.map(|branch| branch.id)];
        let can_discard = |branch: &Branch| !spared_ids.contains(&Some(branch.id));
        if let Some(oldest) = self.list.iter().position(can_discard) {
            self.list.remove(oldest);
        }
    }

    /// Returns to the existing branch with this journal. The branch that is left is discarded, unless it is the first.
    pub(super) fn discard_current_and_select(&mut self, journal: Journal) {
        let old_index = self.current_index;
        self.select_or_add(journal);
        if old_index == 0 {
            return;
        }

        self.list.remove(old_index);
        if self.current_index > old_index {
            self.current_index -= 1;
        }
        self.previous_id = None;
    }

    /// Makes the first branch current. The branch that is left is discarded, unless it is the first.
    pub(super) fn discard_current_and_select_first(&mut self) {
        if self.current_index > 0 {
            self.list.remove(self.current_index);
        }
        self.current_index = 0;
    }

    /// Forgets the previous branch, and returns its id. Without such a branch, the result is the first branch's id.
    pub(super) fn take_previous_id(&mut self) -> u32 {
        let previous = self.previous_id.take().and_then(|id| self.get(id));
        previous.map_or(FIRST_BRANCH_ID, |branch| branch.id)
    }
}
