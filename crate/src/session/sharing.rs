//! Writes the current branch as a share link's actions, and opens such actions.

use super::branches::check_limits;
use super::link::Translation;
use super::{Session, SessionError};
use crate::history::action::{Entry, UserAction};
use crate::history::unplayable::RunError;
use crate::message::{Localized, Message, message};

impl Session {
    /// The current branch as a share link holds it. Knobs that have their initial value are left out.
    pub fn link_actions(&self) -> Vec<String> {
        self.knob_entries()
            .chain(self.journal().entries())
            .map(|entry| entry.to_string())
            .collect()
    }

    pub(super) fn knob_entries(&self) -> impl Iterator<Item = Entry> {
        let initial = &self.branches[0].journal.knobs;
        let knobs = self
            .journal()
            .knobs
            .iter()
            .filter(|(name, value)| initial.get(*name) != Some(value));
        knobs.map(|(name, value)| Entry::from_start(UserAction::Knob { name: name.clone(), value: value.clone() }))
    }

    /// Starts to replay a share link's actions on the initial knobs. The first action that does not apply and those after
    /// it are reported in [`super::Progress::unapplied`].
    pub(crate) fn replay_link(&mut self, actions: &[String]) -> Result<(), Localized<SessionError>> {
        let (journal, count) = self.branches[0]
            .journal
            .without_timed()
            .with_link(&self.lesson, actions);
        let applied = count - journal.timed.len();
        self.show(journal)?;
        self.unapplied = actions[applied..].to_vec();
        self.link_error = None;
        Ok(())
    }

    /// Why the first of [`super::Progress::unapplied`] could not be applied, once the run is ready.
    pub fn link_error(&self) -> Option<&str> {
        self.link_error_message()
            .and(self.link_error.as_ref())
            .map(|(_, english)| english.as_str())
    }

    pub(crate) fn link_error_message(&self) -> Option<&Message> {
        self.link_error
            .as_ref()
            .filter(|_| !self.unapplied.is_empty())
            .map(|(message, _)| message)
    }

    /// Why a link's action does not apply where its replay has stopped.
    pub(super) fn rejection_reason(&self, text: &str) -> Message {
        let journal = self.journal();
        let Some(Entry { position, action }) = Entry::parse(text, &self.variant().experiment) else {
            return message!("link-unknown-action");
        };
        let checked = check_limits(journal.timed.len(), position.us)
            .map_err(Localized::<SessionError>::from)
            .and_then(|()| {
                match action {
                    UserAction::Knob { name, value } => drop(journal.with_knob(&self.lesson, name, value)?),
                    UserAction::Setting { target, key, value } => {
                        let experiment = journal.with_setting(target, key, value).experiment(&self.lesson);
                        experiment
                            .and_then(|experiment| experiment.validate_configs())
                            .map_err(RunError::Config)?;
                    }
                    UserAction::Program { client, text } => {
                        journal
                            .with_program(client, text)
                            .experiment(&self.lesson)
                            .map_err(RunError::Config)?;
                    }
                    UserAction::Control(control) => self.run()?.lab().check_control(&control)?,
                    _ => {}
                }
                Ok(())
            });
        checked
            .err()
            .map_or_else(|| message!("link-no-counterpart"), |error| error.message)
    }

    /// As [`Session::open_link`], for a link of release 0.1.0. `hash` is the link's experiment hash, and `table` the
    /// experiment's translation table, or empty if it has none.
    pub fn open_version_1_link(&mut self, table: &str, hash: &str, actions: &[String]) {
        let experiment = &self.branches[0].journal.variant(&self.lesson).experiment;
        let seed = self.seed.unwrap_or(experiment.seed);
        self.translation = Some(Translation::new(table, hash, actions, experiment, seed));
        self.unapplied = actions.to_vec();
        self.link_error = None;
    }
}
