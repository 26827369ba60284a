//! Describes a lesson to the page: its texts, knobs, settings and programs. The description does not depend on how far
//! the run has been computed, so it is available before the run is ready.
//!
//! A *knob* is a choice that the lesson offers, such as the value of `acks`. Each combination of knob values selects a
//! variant of the lesson.

use serde::Serialize;

use super::SessionError;
use super::initial_setting::target_config;
use super::journal::Journal;
use crate::basics::message::Message;
use crate::basics::ordered::BTreeMap;
use crate::presentation::history::action::{Target, UserAction};
use crate::presentation::history::run::ScheduledAction;
use crate::presentation::view::scene::ClientRole;
use crate::simulator::experiment::{ADMIN, Ask, CellText, Detail, Experiment, Lesson, Presentation, Tab, Text};
use crate::simulator::script::program::plugins::Does as HookAction;
use crate::simulator::script::program::{Action, Program, StatementKind};
use crate::simulator::script::{Client, ClientKind};

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct LessonInfo {
    pub name: String,
    /// The experiment's name. It differs from `name` if a knob selects another experiment.
    pub experiment: String,
    pub title: Text,
    pub about: Text,
    /// The large experiment of which this one is a small version.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub full_size: Option<String>,
    /// The seed as decimal text, because a JavaScript number cannot hold every seed.
    pub seed: String,
    pub knobs: Vec<KnobInfo>,
    /// The tab that the page opens first.
    pub view: Tab,
    /// Whether a record is drawn with its key, its value or both.
    pub cells: CellText,
    /// The optional parts of the cluster view that the lesson shows, such as high watermarks.
    details: Vec<Detail>,
    /// The number of narrated steps, which is 0 unless the run is scripted.
    pub step_count: usize,
    /// Whether the run is as its author wrote it: the reader has changed nothing but knobs.
    pub scripted: bool,
    /// Where the page opens the run, and what it asks there. It is absent if that is t = 0 and the reader has no value
    /// to predict.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub opening: Option<OpeningInfo>,
    /// Whether the lesson is an exercise, which opens in the playground.
    is_exercise: bool,
    /// Whether a program may print something.
    pub has_output: bool,
    pub has_chart: bool,
    /// Whether the experiment injects faults of its own.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    pub(crate) has_faults: bool,
    /// Where the experiment can run, such as `page` or `real`.
    pub run_modes: Vec<String>,
    pub clients: Vec<ClientInfo>,
    pub topics: Vec<TopicInfo>,
    /// The settings of the first broker.
    pub broker_config: Vec<(String, String)>,
    /// The console commands that the file suggests.
    pub commands: Vec<String>,
    /// The file's warnings, each as `file:line:column: message`.
    pub warnings: Vec<Message>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct KnobInfo {
    pub name: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub label: Option<Text>,
    pub values: Vec<KnobValueInfo>,
    pub default: String,
    /// The values that the narration's last step invites the reader to try.
    suggested: Vec<String>,
    pub value: String,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct KnobValueInfo {
    pub value: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub label: Option<Text>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct OpeningInfo {
    /// The time at which the run opens, in microseconds since t = 0.
    pub us: u64,
    pub question: Text,
    /// The values that the question asks the reader to predict.
    #[cfg_attr(target_arch = "wasm32", tsify(type = "{ label: Text; fact: string }[]"))]
    pub asks: Vec<Ask>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ClientInfo {
    pub name: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub label: Option<Text>,
    pub kind: ClientRole,
    /// Whether the views show the client. They show the clients that the lesson lists. If the run has no fixed end, as
    /// in the playground, they also show every other client that is not an admin client.
    pub drawn: bool,
    pub has_program: bool,
    /// Whether that program is Java.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(target_arch = "wasm32", tsify(optional))]
    is_java: bool,
    /// The client's settings, with the reader's changes but without those of `restart` statements.
    pub config: Vec<(String, String)>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct TopicInfo {
    pub name: String,
    pub config: Vec<(String, String)>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct CodeView {
    pub client: String,
    /// The program's indented lines, in the experiment grammar. A client without a program has none.
    pub program: Vec<String>,
    /// The same program in Java.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub java: Option<JavaView>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct JavaView {
    pub lines: Vec<String>,
    /// For each line of [`CodeView::program`], the index of the corresponding Java line in `lines`.
    pub line_of: Vec<usize>,
    pub class_name: String,
    /// The whole text of `<class_name>.java`, which compiles.
    pub complete: String,
}

fn pairs(config: &BTreeMap<String, String>) -> Vec<(String, String)> {
    config.clone().into_iter().collect()
}

impl LessonInfo {
    /// Describes the variant that `journal` selects. `experiment` is that variant with the reader's changes, and `seed`
    /// replaces the experiment's seed. `is_live` says that the run has no fixed end, as in the playground.
    pub(super) fn new(
        lesson: &Lesson,
        journal: &Journal,
        experiment: &Experiment,
        seed: Option<u64>,
        is_live: bool,
    ) -> LessonInfo {
        let presentation = &journal.variant(lesson).presentation;
        let opening = &experiment.opening;

        let knobs = lesson.knobs.iter().map(|knob| KnobInfo {
            name: knob.name.clone(),
            label: knob.label.clone(),
            values: knob
                .values
                .iter()
                .map(|choice| KnobValueInfo { value: choice.value.clone(), label: choice.label.clone() })
                .collect(),
            default: knob.default.clone(),
            suggested: knob.suggested.clone(),
            value: journal.knobs.get(&knob.name).unwrap_or(&knob.default).clone(),
        });
        let clients = experiment.clients.iter().filter(|client| client.name != ADMIN);
        let topics = experiment.topics.iter();

        LessonInfo {
            name: lesson.name.clone(),
            experiment: experiment.name.clone(),
            title: lesson.title.clone(),
            about: lesson.about.clone(),
            full_size: lesson.full_size.clone(),
            seed: seed.unwrap_or(experiment.seed).to_string(),
            knobs: knobs.collect(),
            view: presentation.view,
            cells: presentation.cells,
            details: presentation.details.0.clone(),
            step_count: if journal.is_scripted() { presentation.steps.len() } else { 0 },
            scripted: journal.is_scripted(),
            opening: (opening.at.0 > 0 || !opening.asks.is_empty()).then(|| OpeningInfo {
                us: opening.at.0,
                question: opening.question.clone(),
                asks: opening.asks.clone(),
            }),
            is_exercise: presentation.exercise.is_some(),
            has_output: experiment.has_java() || experiment.programs.iter().any(prints),
            has_chart: !presentation.bars.is_empty(),
            has_faults: !experiment.faults.is_empty(),
            run_modes: experiment.places.iter().map(|mode| mode.name().to_owned()).collect(),
            clients: clients
                .map(|client| ClientInfo::new(client, journal, experiment, presentation, is_live))
                .collect(),
            topics: topics
                .map(|topic| TopicInfo { name: topic.name.clone(), config: pairs(&topic.config) })
                .collect(),
            broker_config: target_config(experiment, &Target::Brokers)
                .map(pairs)
                .unwrap_or_default(),
            commands: presentation.console.commands.clone(),
            warnings: lesson.warning_messages(),
        }
    }
}

impl ClientInfo {
    fn new(
        client: &Client,
        journal: &Journal,
        experiment: &Experiment,
        presentation: &Presentation,
        is_live: bool,
    ) -> ClientInfo {
        // Start from the declared settings, and apply the changes that the reader made during the run.
        let mut config = experiment.declared_config(client);
        for scheduled in &journal.timed {
            // Only a version 1 share link has actions without a time, and only while it is being opened.
            let ScheduledAction::AtTime(entry) = scheduled else { continue };
            if let UserAction::Reconfigure { client: name, key, value } = &entry.action
                && *name == client.name
            {
                config.insert(key.clone(), value.clone());
            }
        }

        ClientInfo {
            name: client.name.clone(),
            label: presentation.label(&client.name).cloned(),
            kind: client.kind.into(),
            drawn: presentation.clients.contains(&client.name) || (is_live && client.kind != ClientKind::Admin),
            has_program: experiment.program_of(&client.name).is_some(),
            is_java: experiment.java_program(&client.name).is_some(),
            config: pairs(&config),
        }
    }
}

impl CodeView {
    pub(super) fn new(experiment: &Experiment, client: &str) -> Result<CodeView, SessionError> {
        if experiment.client(client).is_none() {
            return Err(SessionError::UnknownClient(client.to_owned()));
        }

        Ok(CodeView {
            client: client.to_owned(),
            program: experiment
                .program_of(client)
                .map(|program| program.lines.clone())
                .unwrap_or_default(),
            java: experiment.java(client).map(|java| JavaView {
                lines: java.lines,
                line_of: java.line_of,
                class_name: java.class_name,
                complete: java.complete,
            }),
        })
    }
}

/// Whether a program, a callback or an interceptor has a `print` statement.
fn prints(program: &Program) -> bool {
    let mut statements = program.steps.iter().map(|step| &step.what);
    let mut callbacks = program.steps.iter().flat_map(|step| &step.callbacks);
    let mut hooks = program.interceptors.iter().flat_map(|interceptor| &interceptor.hooks);

    statements.any(|what| matches!(what, StatementKind::Print(_) | StatementKind::PrintConfig { .. }))
        || callbacks.any(|callback| matches!(callback.action, Action::Print(_)))
        || hooks.any(|hook| matches!(hook.does, HookAction::Print(_)))
}
