//! Reads the actions of a share link into a [`Journal`], up to the first action that is invalid.
//!
//! A link lists its initial actions first, such as settings, and then its timed ones, which happen during the run. Some
//! settings are valid only together: `acks=1` conflicts with `enable.idempotence=true`, until that is changed too. So
//! an invalid initial action is kept tentatively, and is accepted if a later one makes the journal valid.

use std::ops::ControlFlow;

use super::journal::Journal;
use crate::presentation::history::action::{ACTION_US_MAX, ActionEntry, TIMED_ACTIONS_MAX, UserAction};
use crate::presentation::history::run::ScheduledAction;
use crate::simulator::experiment::Lesson;

/// The most initial actions of a link. Each is checked by building the experiment, which is costly.
const INITIAL_ACTIONS_MAX: usize = 100;

/// The longest valid prefix of a link's actions.
pub(super) struct LinkPrefix {
    pub journal: Journal,
    /// The length of the prefix.
    action_count: usize,
}

impl LinkPrefix {
    /// Adds as many of `actions` as possible to `base`, which must have no timed actions.
    pub(super) fn read(lesson: &Lesson, base: Journal, actions: &[String]) -> LinkPrefix {
        let mut reader = PrefixReader {
            lesson,
            accepted: LinkPrefix { journal: base.clone(), action_count: 0 },
            tentative: base,
            tentative_count: 0,
            initial_actions_read: 0,
        };
        for text in actions {
            if reader.add(text).is_break() {
                break;
            }
        }
        reader.accepted
    }

    /// How many actions of the prefix come before the journal's timed ones.
    pub(super) fn initial_count(&self) -> usize {
        self.action_count - self.journal.timed.len()
    }
}

struct PrefixReader<'a> {
    lesson: &'a Lesson,
    accepted: LinkPrefix,
    /// The journal with all initial actions so far, whether it is valid or not.
    tentative: Journal,
    /// How many of those actions have not been accepted yet.
    tentative_count: usize,
    initial_actions_read: usize,
}

impl PrefixReader<'_> {
    /// Adds the link's next action. Returns `Break` if the prefix cannot grow any further.
    fn add(&mut self, text: &str) -> ControlFlow<()> {
        match ActionEntry::parse(text, &self.tentative.variant(self.lesson).experiment) {
            Some(entry) if entry.action.is_initial() => self.add_initial(entry.action),
            Some(entry) => self.add_timed(entry),
            None => ControlFlow::Break(()),
        }
    }

    fn add_initial(&mut self, action: UserAction) -> ControlFlow<()> {
        // An initial action starts the run over, and so would discard the timed actions before it.
        let follows_timed_action = !self.accepted.journal.timed.is_empty();
        if follows_timed_action || self.initial_actions_read == INITIAL_ACTIONS_MAX {
            return ControlFlow::Break(());
        }
        self.initial_actions_read += 1;

        let Some(extended) = self.tentative.with_initial_action(self.lesson, action) else {
            return ControlFlow::Break(());
        };
        self.tentative = extended;
        self.tentative_count += 1;

        if self.tentative.is_valid(self.lesson) {
            self.accepted.journal = self.tentative.clone();
            self.accepted.action_count += self.tentative_count;
            self.tentative_count = 0;
        }
        ControlFlow::Continue(())
    }

    /// Checks only the limits of a timed action. The replay finds out whether the action applies.
    fn add_timed(&mut self, entry: ActionEntry) -> ControlFlow<()> {
        let timed = &mut self.accepted.journal.timed;
        let follows_invalid_action = self.tentative_count > 0;
        let exceeds_limits = timed.len() == TIMED_ACTIONS_MAX || entry.position.us > ACTION_US_MAX;
        if follows_invalid_action || exceeds_limits {
            return ControlFlow::Break(());
        }

        timed.push(ScheduledAction::AtTime(entry));
        self.accepted.action_count += 1;
        ControlFlow::Continue(())
    }
}
