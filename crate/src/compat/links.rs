//! The methods of the released [`Viewer`] that write and apply share links, which are lists of a user's actions.

use super::viewer::Viewer;
use crate::history::action::{Entry, Target, UserAction};
use crate::history::run::Placement;
use crate::lab::Setting;
use crate::session::link::{ACTIONS_MAX, Translation};

impl Viewer {
    /// The actions that led to the current branch, as a share link holds them.
    pub fn link_actions(&self) -> Vec<String> {
        let settings = self
            .initial_settings()
            .into_iter()
            .map(UserAction::client_setting)
            .map(Entry::from_start);
        settings
            .chain(self.run().entries())
            .map(|entry| entry.to_string())
            .collect()
    }

    /// Applies the actions of a share link in order, at most 100, and returns how many were applied. It stops at the
    /// first that is malformed or has no counterpart in this run, because later ones depend on it. Knobs, topic
    /// settings, broker settings and direct control need a [`crate::session::Session`].
    pub fn apply_link(&mut self, actions: &[String]) -> usize {
        actions
            .iter()
            .take(ACTIONS_MAX)
            .map_while(|action| self.apply_action(action))
            .count()
    }

    /// Applies a link of release 0.1.0 to a newly opened viewer, like [`Viewer::apply_link`]. `hash` is the link's
    /// experiment hash, and `table` the experiment's translation table, or empty if it has none.
    pub fn apply_version_1_link(&mut self, table: &str, hash: &str, actions: &[String]) -> usize {
        let mut translation = Translation::new(table, hash, actions, self.experiment(), self.lab().seed());

        let placements = loop {
            if let Some(placements) = translation.advance() {
                break placements;
            }
        };

        placements
            .iter()
            .take(ACTIONS_MAX)
            .map_while(|placement| self.place(placement))
            .count()
    }

    fn apply_action(&mut self, text: &str) -> Option<()> {
        let entry = Entry::parse(text, self.experiment())?;
        match entry.action {
            UserAction::Setting { target: Target::Client { name }, key, value } => {
                self.rerun_with(Setting { client: name, key, value }).ok()
            }
            UserAction::Control(_) => None,
            _ => self.place(&Placement::Named(entry)),
        }
    }

    fn place(&mut self, placement: &Placement) -> Option<()> {
        let intervention = self.run_mut().locate(placement)?;
        self.fork(intervention).ok()
    }
}
