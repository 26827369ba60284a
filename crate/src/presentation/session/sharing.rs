//! Writes the current branch as a share link's actions, and opens such actions.

use super::branches::check_limits;
use super::link::Translation;
use super::{Session, SessionError};
use crate::basics::message::{Argument, Message, message};
use crate::presentation::history::action::{Entry, UserAction};
use crate::presentation::history::error::RunError;

impl Session {
    /// The current branch as a share link holds it. Knobs that have their initial value are left out.
    pub fn link_actions(&self) -> Vec<String> {
        self.knob_entries()
            .chain(self.journal().entries())
            .map(|entry| entry.to_string())
            .collect()
    }

    /// An action for each knob whose value differs from that in the first branch.
    pub(super) fn knob_entries(&self) -> impl Iterator<Item = Entry> {
        let initial = &self.branches[0].journal.knobs;
        let knobs = self
            .journal()
            .knobs
            .iter()
            .filter(|(name, value)| initial.get(*name) != Some(value));
        knobs.map(|(name, value)| Entry::from_start(UserAction::Knob { name: name.clone(), value: value.clone() }))
    }

    /// Starts to replay a share link's actions on the initial knobs. The first action that does not apply and those
    /// after it are reported in [`super::Progress::unapplied`].
    pub fn open_link(&mut self, actions: &[String]) -> Result<(), SessionError> {
        let (journal, accepted) = self.branches[0]
            .journal
            .without_timed()
            .with_link(&self.lesson, actions);

        // The actions that apply from the start are done. Timed actions stay in `unapplied` until the replay takes
        // them.
        let applied = accepted - journal.timed.len();
        self.show(journal)?;
        self.unapplied = actions[applied..].to_vec();
        self.link_error = None;
        Ok(())
    }

    /// Why the first of [`super::Progress::unapplied`] could not be applied, once the run is ready.
    pub fn link_error(&self) -> Option<&Message> {
        if self.unapplied.is_empty() { None } else { self.link_error.as_ref() }
    }

    /// Why the link's action with this text does not apply at the point where the replay has stopped.
    pub(super) fn rejection_reason(&self, text: &str) -> Message {
        let Some(entry) = Entry::parse(text, &self.variant().experiment) else {
            return message!("link-unknown-action");
        };
        match self.check_entry(entry) {
            Err(error) => error.to_message(),
            // The action is valid in itself, so the run must lack the frame or the position that it refers to.
            Ok(()) => message!("link-no-counterpart"),
        }
    }

    /// Checks whether an action could be added to the current branch.
    fn check_entry(&self, Entry { position, action }: Entry) -> Result<(), SessionError> {
        let journal = self.journal();
        check_limits(journal.timed.len(), position.us)?;

        match action {
            UserAction::Knob { name, value } => {
                journal.with_knob(&self.lesson, name, value)?;
            }
            UserAction::Setting { target, key, value } => {
                let changed = journal.with_setting(target, key, value);
                let experiment = changed.experiment(&self.lesson).map_err(RunError::Config)?;
                experiment.validate_configs().map_err(RunError::Config)?;
            }
            UserAction::Program { client, text } => {
                let changed = journal.with_program(client, text);
                changed.experiment(&self.lesson).map_err(RunError::Config)?;
            }
            UserAction::Control(control) => self.run()?.lab().check_control(&control)?,
            _ => {}
        }
        Ok(())
    }

    /// Opens a link of release 0.1.0, as [`Session::open_link`] opens a newer one. `hash` is the link's experiment
    /// hash, and `table` is the experiment's translation table, or empty if it has none.
    pub fn open_version_1_link(&mut self, table: &str, hash: &str, actions: &[String]) {
        let experiment = &self.branches[0].journal.variant(&self.lesson).experiment;
        let seed = self.seed.unwrap_or(experiment.seed);
        self.translation = Some(Translation::new(table, hash, actions, experiment, seed));
        self.unapplied = actions.to_vec();
        self.link_error = None;
    }
}
