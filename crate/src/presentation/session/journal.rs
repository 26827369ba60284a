//! A journal lists what the reader has done to a lesson. Replaying it always gives the same run.
//!
//! It has two kinds of action. *Initial* actions apply from the start of the run: settings, edited programs, and knobs,
//! which are the choices that the lesson offers. *Timed* actions happen during the run, such as killing a node at 2 s.

use super::initial_setting::InitialSetting;
use crate::basics::message::message;
use crate::basics::ordered::BTreeMap;
use crate::presentation::history::action::{ActionEntry, Target, UserAction};
use crate::presentation::history::run::ScheduledAction;
use crate::simulator::experiment::{BadConfig, Experiment, Lesson, UnknownChoice, Variant};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Journal {
    /// The value of every knob.
    pub knobs: BTreeMap<String, String>,
    /// The index of the lesson's variant that `knobs` selects.
    pub variant: usize,
    /// The settings that apply from the start, with at most one for each target and key.
    pub settings: Vec<InitialSetting>,
    /// The edited Java programs, with at most one for each client.
    pub programs: Vec<EditedProgram>,
    /// The actions during the run, oldest first.
    pub timed: Vec<ScheduledAction>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct EditedProgram {
    client: String,
    text: String,
}

impl Journal {
    pub(crate) fn new(lesson: &Lesson, knobs: &BTreeMap<String, String>) -> Result<Journal, UnknownChoice> {
        let knobs = lesson.variant(knobs)?.choices.clone();
        let variant = lesson.variants.iter().position(|variant| variant.choices == knobs);
        Ok(Journal {
            variant: variant.ok_or(UnknownChoice::Combination)?,
            knobs,
            settings: Vec::new(),
            programs: Vec::new(),
            timed: Vec::new(),
        })
    }

    pub(crate) fn variant<'a>(&self, lesson: &'a Lesson) -> &'a Variant {
        &lesson.variants[self.variant]
    }

    /// Whether the reader has changed nothing but knobs. Only then do the author's narration and expected results
    /// apply.
    pub(crate) fn is_scripted(&self) -> bool {
        self.is_original_experiment() && self.timed.is_empty()
    }

    /// Whether the run is scripted, and the lesson has a narration for it.
    pub(crate) fn is_narrated(&self, lesson: &Lesson) -> bool {
        self.is_scripted() && !self.variant(lesson).presentation.steps.is_empty()
    }

    /// Whether the reader has changed no setting and no program. There may be timed actions.
    pub(crate) fn is_original_experiment(&self) -> bool {
        self.settings.is_empty() && self.programs.is_empty()
    }

    /// The actions other than knobs, in the order in which they apply.
    pub(crate) fn entries(&self) -> Vec<ActionEntry> {
        let programs = self.programs.iter().cloned();
        let programs = programs.map(|EditedProgram { client, text }| UserAction::Program { client, text });
        let settings = self.settings.iter().cloned();
        let settings = settings.map(|InitialSetting { target, key, value }| UserAction::Setting { target, key, value });
        let initial = programs.chain(settings).map(ActionEntry::from_start);

        let timed = self.timed.iter().filter_map(|scheduled| match scheduled {
            ScheduledAction::AtTime(entry) => Some(entry.clone()),
            // Only a version 1 share link has such actions. They get their times once they have been replayed.
            ScheduledAction::AtOrdinal(..) => None,
        });
        initial.chain(timed).collect()
    }

    /// The journal with another value of a knob, and without timed actions. The reader's edits and settings are kept,
    /// except where they would hide what the knob changes.
    pub(crate) fn with_knob(&self, lesson: &Lesson, name: String, value: String) -> Result<Journal, UnknownChoice> {
        // An exercise can have a knob that selects its input data. The edited program is the reader's solution, which
        // is meant to run on each input, so that knob keeps every edit.
        let selects_exercise_input = self.variant(lesson).selects_data_set(&name);
        let mut knobs = self.knobs.clone();
        knobs.insert(name, value);
        let mut journal = Journal::new(lesson, &knobs)?;

        let old = &self.variant(lesson).experiment;
        let new = &journal.variant(lesson).experiment;

        let keeps_edit = |edit: &&EditedProgram| {
            selects_exercise_input || old.java_program(&edit.client) == new.java_program(&edit.client)
        };
        journal.programs = self.programs.iter().filter(keeps_edit).cloned().collect();

        let mut settings = self.settings.clone();
        settings.retain(|setting| setting.declared_value(old) == setting.declared_value(new));
        journal.set_valid_settings(lesson, settings);
        Ok(journal)
    }

    /// Replaces the settings with those of `settings` that are valid.
    fn set_valid_settings(&mut self, lesson: &Lesson, settings: Vec<InitialSetting>) {
        // Some settings are valid only together, so they are tried one by one only if they fail together.
        self.settings = settings;
        if self.is_valid(lesson) {
            return;
        }

        for setting in std::mem::take(&mut self.settings) {
            self.settings.push(setting);
            if !self.is_valid(lesson) {
                self.settings.pop();
            }
        }
    }

    pub(crate) fn without_timed(&self) -> Journal {
        let knobs = self.knobs.clone();
        let settings = self.settings.clone();
        let programs = self.programs.clone();
        Journal { knobs, variant: self.variant, settings, programs, timed: Vec::new() }
    }

    /// The journal with a program's new text, and without timed actions. The text is compiled when the journal is
    /// replayed.
    pub(crate) fn with_program(&self, client: String, text: String) -> Journal {
        let mut journal = self.without_timed();
        journal.programs.retain(|edit| edit.client != client);
        journal.programs.push(EditedProgram { client, text });
        journal
    }

    /// The journal with another setting, and without timed actions. The setting is checked when the journal is
    /// replayed.
    pub(crate) fn with_setting(&self, target: Target, key: String, value: String) -> Journal {
        let mut journal = self.without_timed();
        journal
            .settings
            .retain(|setting| setting.target != target || setting.key != key);
        journal.settings.push(InitialSetting { target, key, value });
        journal
    }

    /// The journal with another knob, program or setting. It is `None` for an unknown knob value, or any other action.
    pub(crate) fn with_initial_action(&self, lesson: &Lesson, action: UserAction) -> Option<Journal> {
        match action {
            UserAction::Program { client, text } => Some(self.with_program(client, text)),
            UserAction::Setting { target, key, value } => Some(self.with_setting(target, key, value)),
            UserAction::Knob { name, value } => self.with_knob(lesson, name, value).ok(),
            _ => None,
        }
    }

    /// Whether the edited programs compile, and all settings are accepted.
    pub(crate) fn is_valid(&self, lesson: &Lesson) -> bool {
        self.experiment(lesson)
            .is_ok_and(|experiment| experiment.validate_configs().is_ok())
    }

    /// The variant's experiment with the edited programs and the settings. This checks the programs and the settings of
    /// topics. Client and broker settings are checked when the experiment's processes are created.
    pub(crate) fn experiment(&self, lesson: &Lesson) -> Result<Experiment, BadConfig> {
        let mut experiment = self.variant(lesson).experiment.clone();
        for EditedProgram { client, text } in &self.programs {
            if let Err(errors) = experiment.replace_java(client, text) {
                let first = errors.into_iter().next().map(|error| error.message);
                return Err(BadConfig::new(client, first.unwrap_or_else(|| message!("file-invalid"))));
            }
        }

        for setting in &self.settings {
            setting.apply_to(&mut experiment)?;
        }

        // A topic's keys are checked together, and against the broker's, so all settings must be in place first.
        for setting in &self.settings {
            setting.check_topic(&experiment)?;
        }
        Ok(experiment)
    }
}
