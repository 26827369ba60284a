//! The methods of [`Session`] that write the current branch as the actions of a share link, and that open such a link.
//! A *branch* is one version of the run, and its *journal* lists the reader's actions. The first branch, `branches[0]`,
//! has the knobs with which the session was created.
//!
//! `link` has the text form of an action. A *knob* is a choice that the lesson offers. A *timed* action is one that the
//! reader has taken during the run, whereas the others apply from its start.

use super::branches::check_limits;
use super::link::Translation;
use super::{Session, SessionError};
use crate::basics::message::{Argument, Message, message};
#[cfg(target_arch = "wasm32")]
use crate::presentation::checker::fault_kinds::kinds_of;
use crate::presentation::history::action::{ActionEntry, UserAction};
use crate::presentation::history::error::RunError;

impl Session {
    /// The current branch as a share link holds it. Knobs that have their initial value are left out.
    pub fn link_actions(&self) -> Vec<String> {
        self.knob_entries()
            .chain(self.journal().entries())
            .map(|entry| entry.to_string())
            .collect()
    }

    /// The actions of a share link that runs a program's new text from the start, with the current knobs.
    pub fn program_actions(&self, client: String, text: String) -> Vec<String> {
        let program = ActionEntry::from_start(UserAction::Program { client, text });
        self.knob_entries()
            .chain([program])
            .map(|entry| entry.to_string())
            .collect()
    }

    /// The names of the kinds of fault that a share link's actions inject, without duplicates.
    #[cfg(target_arch = "wasm32")]
    pub(crate) fn fault_kinds_in_link(&self, actions: &[String]) -> Vec<&'static str> {
        let entries = actions
            .iter()
            .filter_map(|text| ActionEntry::parse(text, &self.variant().experiment));
        let mut names = Vec::new();
        for fault in entries.flat_map(|entry| kinds_of(&entry.action)) {
            if !names.contains(&fault.name()) {
                names.push(fault.name());
            }
        }
        names
    }

    /// An action for each knob whose value differs from that in the first branch.
    fn knob_entries(&self) -> impl Iterator<Item = ActionEntry> {
        let initial = &self.branches[0].journal.knobs;
        let knobs = self
            .journal()
            .knobs
            .iter()
            .filter(|(name, value)| initial.get(*name) != Some(value));
        knobs
            .map(|(name, value)| ActionEntry::from_start(UserAction::Knob { name: name.clone(), value: value.clone() }))
    }

    /// Starts to replay a share link's actions on the initial knobs. The first action that does not apply and those
    /// after it are reported in [`super::Progress::unapplied`].
    pub fn open_link(&mut self, actions: &[String]) -> Result<(), SessionError> {
        let (journal, accepted) = self.branches[0]
            .journal
            .without_timed()
            .with_link(&self.lesson, actions);

        // The first `accepted` actions are in the journal. Those that apply from the start come first, and are done.
        // The timed ones stay in `unapplied` until the replay takes them.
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
        let Some(entry) = ActionEntry::parse(text, &self.variant().experiment) else {
            return message!("link-unknown-action");
        };
        match self.check_entry(entry) {
            Err(error) => error.to_message(),
            // The action is valid in itself, so the run must lack the frame or the position that it refers to.
            Ok(()) => message!("link-no-counterpart"),
        }
    }

    /// Checks whether an action could be added to the current branch.
    fn check_entry(&self, ActionEntry { position, action }: ActionEntry) -> Result<(), SessionError> {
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
    /// hash, and `table` lists the experiment's events in that release (see `link::version_1`), or is empty.
    pub fn open_version_1_link(&mut self, table: &str, hash: &str, actions: &[String]) {
        let experiment = &self.branches[0].journal.variant(&self.lesson).experiment;
        let seed = self.seed.unwrap_or(experiment.seed);
        self.translation = Some(Translation::new(table, hash, actions, experiment, seed));
        self.unapplied = actions.to_vec();
        self.link_error = None;
    }
}
