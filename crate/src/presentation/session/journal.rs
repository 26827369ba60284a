//! A journal defines one branch of a session: the knob values, the settings and edited programs that apply from the
//! start, and the reader's actions during the run. Replaying it always gives the same run.
//!
//! A knob is a choice that the lesson offers, and each combination of knob values selects a variant of the lesson.
//! Knobs, settings and edited programs are the *initial* actions. The actions during the run are the *timed* ones.

use super::link::ACTIONS_MAX;
use crate::basics::message::{Argument, message};
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::check_partition_count;
use crate::presentation::history::action::{ACTION_US_MAX, ActionEntry, TIMED_ACTIONS_MAX, Target, UserAction};
use crate::presentation::history::run::ScheduledAction;
use crate::protocol::config::{BrokerConfigs, check_topic_configs};
use crate::simulator::experiment::{BadConfig, Experiment, Lesson, Role, UnknownChoice, Variant};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Journal {
    /// The value of every knob.
    pub knobs: BTreeMap<String, String>,
    /// The index of the lesson's variant for `knobs`.
    pub variant: usize,
    /// The settings that apply from the start, with at most one for each target and key.
    pub settings: Vec<InitialSetting>,
    /// The edited Java programs, each as its client's name and its new text.
    pub programs: Vec<(String, String)>,
    /// The actions during the run, oldest first.
    pub timed: Vec<ScheduledAction>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct InitialSetting {
    target: Target,
    key: String,
    value: String,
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

    /// Whether the run is the variant as its author wrote it. Only then do its narration and its *facts*, which are the
    /// results that the author expects, apply.
    pub(crate) fn is_scripted(&self) -> bool {
        self.is_original_experiment() && self.timed.is_empty()
    }

    /// Whether the reader has changed no setting and no program. There may be timed actions.
    pub(crate) fn is_original_experiment(&self) -> bool {
        self.settings.is_empty() && self.programs.is_empty()
    }

    /// The actions other than knobs, in the order in which they apply.
    pub(crate) fn entries(&self) -> Vec<ActionEntry> {
        let settings = self.settings.iter().cloned();
        let settings = settings.map(|InitialSetting { target, key, value }| UserAction::Setting { target, key, value });
        let timed = self.timed.iter().filter_map(|scheduled| match scheduled {
            ScheduledAction::AtTime(entry) => Some(entry.clone()),
            // Only an old share link has such actions, and they get their times once they have been replayed.
            ScheduledAction::AtOrdinal(..) => None,
        });
        let programs = self
            .programs
            .iter()
            .cloned()
            .map(|(client, text)| UserAction::Program { client, text });
        programs
            .chain(settings)
            .map(ActionEntry::from_start)
            .chain(timed)
            .collect()
    }

    /// The journal after a knob has changed. It keeps the settings that are still valid, except for keys that the knob
    /// itself changes.
    pub(crate) fn with_knob(&self, lesson: &Lesson, name: String, value: String) -> Result<Journal, UnknownChoice> {
        let mut knobs = self.knobs.clone();
        // An exercise can have a knob that changes only its input data.
        let is_data_set = self.variant(lesson).selects_data_set(&name);
        knobs.insert(name, value);
        let mut journal = Journal::new(lesson, &knobs)?;

        let old = &self.variant(lesson).experiment;
        let new = &journal.variant(lesson).experiment;
        // Keep the reader's edit of a program only if the knob leaves that program the same, or only selects a data
        // set. Otherwise the edit would hide the program that the knob has chosen.
        let keeps_edit = |client: &str| is_data_set || old.java_program(client) == new.java_program(client);
        journal.programs = self
            .programs
            .iter()
            .filter(|(client, _)| keeps_edit(client))
            .cloned()
            .collect();

        // A setting is dropped if the two variants declare different values for its key.
        let declared_in = |experiment, setting: &InitialSetting| config(experiment, &setting.target)?.get(&setting.key);
        let mut kept = self.settings.clone();
        kept.retain(|setting| declared_in(old, setting) == declared_in(new, setting));
        journal.set_valid_settings(lesson, kept);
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
        journal.programs.retain(|(other, _)| *other != client);
        journal.programs.push((client, text));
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

    /// The journal with the longest valid prefix of a link's actions added, and the length of that prefix.
    ///
    /// A link lists its initial actions first, and then its timed ones. Some settings are valid only together. So an
    /// initial action that makes the journal invalid is kept *tentatively*, and is accepted if a later initial action
    /// makes the journal valid again.
    pub(crate) fn with_link(&self, lesson: &Lesson, actions: &[String]) -> (Journal, usize) {
        // The journal with the first `accepted_count` actions.
        let mut accepted = self.clone();
        let mut accepted_count = 0;
        // The journal with all `initial_count` initial actions that have been read, including the tentative ones.
        let mut tentative = self.clone();
        let mut initial_count = 0;

        for (index, text) in actions.iter().enumerate() {
            let Some(entry) = ActionEntry::parse(text, &tentative.variant(lesson).experiment) else { break };

            if entry.action.is_initial() {
                // Each initial action is checked by building the experiment. That is costly, so there is a limit.
                if initial_count == ACTIONS_MAX {
                    break;
                }
                initial_count += 1;
                let Some(extended) = tentative.with_initial_action(lesson, entry.action) else { break };
                tentative = extended;

                if tentative.is_valid(lesson) {
                    accepted = tentative.clone();
                    accepted_count = index + 1;
                }
            } else {
                // Only the limits of a timed action are checked here. The replay finds out whether it applies.
                let has_tentative_actions = accepted_count < index;
                let exceeds_limits = accepted.timed.len() == TIMED_ACTIONS_MAX || entry.position.us > ACTION_US_MAX;
                if has_tentative_actions || exceeds_limits {
                    break;
                }
                accepted.timed.push(ScheduledAction::AtTime(entry));
                accepted_count = index + 1;
            }
        }
        (accepted, accepted_count)
    }

    /// The journal with another knob, program or setting. It is `None` for an unknown knob value, or any other action.
    fn with_initial_action(&self, lesson: &Lesson, action: UserAction) -> Option<Journal> {
        match action {
            UserAction::Program { client, text } => Some(self.with_program(client, text)),
            UserAction::Setting { target, key, value } => Some(self.with_setting(target, key, value)),
            UserAction::Knob { name, value } => self.with_knob(lesson, name, value).ok(),
            _ => None,
        }
    }

    fn is_valid(&self, lesson: &Lesson) -> bool {
        self.experiment(lesson)
            .is_ok_and(|experiment| experiment.validate_configs().is_ok())
    }

    /// The variant's experiment with the edited programs and the settings. This checks the programs and the settings of
    /// topics. Client and broker settings are checked when the experiment's processes are created.
    pub(crate) fn experiment(&self, lesson: &Lesson) -> Result<Experiment, BadConfig> {
        let mut experiment = self.variant(lesson).experiment.clone();
        for (client, text) in &self.programs {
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
            if let Target::Topic { name } = &setting.target {
                check_topic(&experiment, name)?;
            }
        }
        Ok(experiment)
    }
}

impl InitialSetting {
    fn apply_to(&self, experiment: &mut Experiment) -> Result<(), BadConfig> {
        let InitialSetting { target, key, value } = self;
        if matches!(target, Target::Brokers | Target::Node { .. }) {
            check_partition_count(key, value).map_err(|why| BadConfig { of: message!("setting-of-brokers"), why })?;
        }

        // A Java program sets its client's keys in code, so the reader's value is stored as an override of the program.
        if let Target::Client { name } = target
            && let Some(java) = experiment.java_program_of_client_mut(name)
        {
            java.fixed.insert(key.clone(), value.clone());
            return Ok(());
        }

        for config in configs_mut(experiment, target)? {
            config.insert(key.clone(), value.clone());
        }
        Ok(())
    }
}

/// The settings of a target. For `Target::Brokers`, they are those of the first broker.
pub(super) fn config<'a>(experiment: &'a Experiment, target: &Target) -> Option<&'a BTreeMap<String, String>> {
    Some(match target {
        Target::Client { name } => &experiment.client(name)?.config,
        Target::Topic { name } => &experiment.topics.iter().find(|topic| topic.name == *name)?.config,
        Target::Brokers => {
            let mut nodes = experiment.cluster.nodes.iter();
            &nodes.find(|node| node.roles.contains(&Role::Broker))?.config
        }
        Target::Node { id } => &experiment.cluster.nodes.iter().find(|node| node.id == *id)?.config,
    })
}

/// The settings that a change of this target applies to. For `Target::Brokers`, they are those of every node.
fn configs_mut<'a>(
    experiment: &'a mut Experiment,
    target: &Target,
) -> Result<Vec<&'a mut BTreeMap<String, String>>, BadConfig> {
    Ok(match target {
        Target::Client { name } => {
            let client = experiment.clients.iter_mut().find(|client| client.name == *name);
            let client = client.ok_or_else(|| BadConfig::new(name, message!("control-unknown-client")))?;
            vec![&mut client.config]
        }
        Target::Topic { name } => {
            let topic = experiment.topics.iter_mut().find(|topic| topic.name == *name);
            let topic = topic.ok_or_else(|| BadConfig::new(name, message!("setting-unknown-topic")))?;
            vec![&mut topic.config]
        }
        Target::Brokers => experiment
            .cluster
            .nodes
            .iter_mut()
            .map(|node| &mut node.config)
            .collect(),
        Target::Node { id } => {
            let node = experiment.cluster.nodes.iter_mut().find(|node| node.id == *id);
            let unknown = || BadConfig { of: message!("file-node", id), why: message!("setting-unknown-node") };
            vec![&mut node.ok_or_else(unknown)?.config]
        }
    })
}

/// Checks a topic's keys as the controller will during the warm-up.
fn check_topic(experiment: &Experiment, name: &str) -> Result<(), BadConfig> {
    let Some(topic) = experiment.topics.iter().find(|topic| topic.name == name) else { return Ok(()) };
    let Some(node) = experiment.cluster.nodes.first() else { return Ok(()) };
    let server = experiment.simulated_server(node)?;
    check_topic_configs(&topic.config, BrokerConfigs { node: None, cluster: None, server: server.config() })
        .map_err(|error| BadConfig::new(name, error.to_message()))
}
