//! The methods of [`Session`] that write the reader's actions for a share link, and that open such a link.
//!
//! A link holds a list of texts, one for each action, such as `knob.acks=all` or `do.2000000_3.node/1/kill` (see
//! [`super::link`]). Opening it replays the actions up to the first that does not apply, and reports the rest.

use std::ops::ControlFlow;

use super::apply::check_limits;
use super::journal::Journal;
use super::link::Translation;
use super::link_prefix::LinkPrefix;
use super::{Session, SessionError};
use crate::basics::message::{Argument, Message, message};
#[cfg(target_arch = "wasm32")]
use crate::presentation::checker::fault_kinds::kinds_of;
use crate::presentation::history::action::{ActionEntry, UserAction};
use crate::presentation::history::error::RunError;

/// The progress of opening a share link. The default value stands for no link.
#[derive(Default)]
pub(super) struct OpenedLink {
    /// The conversion of a link in the format of release 0.1.0, until that is complete.
    translation: Option<Translation>,
    /// The link's actions that the replay has not applied, or not yet.
    pub unapplied: Vec<String>,
    /// Why the first of `unapplied` does not apply.
    error: Option<Message>,
}

impl OpenedLink {
    pub(super) fn is_being_translated(&self) -> bool {
        self.translation.is_some()
    }
}

impl Session {
    // --- writing a link ---

    /// The actions of a share link that repeats the current run.
    pub fn link_actions(&self) -> Vec<String> {
        self.changed_knobs()
            .chain(self.journal().entries())
            .map(|entry| entry.to_string())
            .collect()
    }

    /// The actions of a share link that runs a program's new text from the start, with the current knobs.
    pub fn program_actions(&self, client: String, text: String) -> Vec<String> {
        let program = ActionEntry::from_start(UserAction::Program { client, text });
        self.changed_knobs()
            .chain([program])
            .map(|entry| entry.to_string())
            .collect()
    }

    /// An action for each knob (a choice that the lesson offers) that has changed since the session was created.
    fn changed_knobs(&self) -> impl Iterator<Item = ActionEntry> {
        let initial = &self.initial_journal().knobs;
        let knobs = self
            .journal()
            .knobs
            .iter()
            .filter(|(name, value)| initial.get(*name) != Some(value));
        knobs
            .map(|(name, value)| ActionEntry::from_start(UserAction::Knob { name: name.clone(), value: value.clone() }))
    }

    /// The first branch's journal, which has the knobs with which the session was created.
    fn initial_journal(&self) -> &Journal {
        &self.branches.first().journal
    }

    // --- opening a link ---

    /// Starts to replay a share link's actions on the initial knobs. The first action that does not apply and those
    /// after it are reported in [`super::Progress::unapplied`].
    pub fn open_link(&mut self, actions: &[String]) -> Result<(), SessionError> {
        let prefix = LinkPrefix::read(&self.lesson, self.initial_journal().without_timed(), actions);

        // Knobs, settings and programs are applied by now. Each other action waits for the replay to reach its time.
        let unapplied = actions[prefix.initial_count()..].to_vec();
        self.replay_link(prefix.journal, unapplied)
    }

    /// Opens a link of release 0.1.0, as [`Session::open_link`] opens a newer one. `hash` is the link's experiment
    /// hash, and `trace` lists the experiment's events in that release (see `link::version_1`), or is empty.
    pub fn open_version_1_link(&mut self, trace: &str, hash: &str, actions: &[String]) {
        let experiment = &self.initial_journal().variant(&self.lesson).experiment;
        let seed = self.seed.unwrap_or(experiment.seed);
        let translation = Translation::new(trace, hash, actions, experiment, seed);
        self.link = OpenedLink { translation: Some(translation), unapplied: actions.to_vec(), error: None };
    }

    /// Does one step of translating a link of release 0.1.0. After the last step, the link's replay starts.
    pub(super) fn advance_translation(&mut self) -> Result<(), SessionError> {
        let Some(translation) = &mut self.link.translation else { return Ok(()) };
        let ControlFlow::Break(timed) = translation.advance() else { return Ok(()) };

        let unapplied = std::mem::take(&mut self.link.unapplied);
        self.replay_link(Journal { timed, ..self.initial_journal().clone() }, unapplied)
    }

    fn replay_link(&mut self, journal: Journal, unapplied: Vec<String>) -> Result<(), SessionError> {
        self.replay_journal(journal)?;
        self.link = OpenedLink { translation: None, unapplied, error: None };
        Ok(())
    }

    /// Notes that the replay has taken the link's next `count` actions and no more, and finds out why it has stopped.
    pub(super) fn mark_link_actions_applied(&mut self, count: usize) {
        let unapplied = &mut self.link.unapplied;
        unapplied.drain(..count.min(unapplied.len()));

        if self.link.error.is_none()
            && let Some(rejected) = self.link.unapplied.first()
        {
            self.link.error = Some(self.rejection_reason(rejected));
        }
    }

    /// Why the first of [`super::Progress::unapplied`] could not be applied, once the run is ready.
    pub fn link_error(&self) -> Option<&Message> {
        if self.link.unapplied.is_empty() { None } else { self.link.error.as_ref() }
    }

    /// Why the link's action with this text does not apply at the point where the replay has stopped.
    fn rejection_reason(&self, text: &str) -> Message {
        let Some(entry) = ActionEntry::parse(text, &self.variant().experiment) else {
            return message!("link-unknown-action");
        };
        match self.check_entry(entry) {
            Err(error) => error.to_message(),
            // The action is valid in itself, so the run must lack the frame or the position that it refers to.
            Ok(()) => message!("link-no-counterpart"),
        }
    }

    /// Checks whether an action could be added to the current journal.
    fn check_entry(&self, ActionEntry { position, action }: ActionEntry) -> Result<(), SessionError> {
        let journal = self.journal();
        if !action.is_initial() {
            check_limits(journal.timed.len(), position.us)?;
        }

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
}
