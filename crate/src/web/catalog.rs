//! The exports that only the site's build calls: compiling all experiments together, and measuring a finished run.
//!
//! A *lesson* is an experiment file with its *knobs*, which are the options that a reader can choose. A *variant* is
//! the experiment for one choice of knobs.
//!
//! A *twin* is an experiment that another lesson offers as the value of a knob. It gets no page of its own: its name
//! opens that lesson, with the knob set to it.

use serde::{Deserialize, Serialize};
use tsify::{Ts, Tsify};
use wasm_bindgen::prelude::*;

use super::{Result, list_to_js, to_js};
use crate::basics::message::Message;
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::Lab;
use crate::presentation::commands::report::warmed_up_lab;
use crate::simulator::experiment::reader::{self, Catalog};
use crate::simulator::experiment::{Lesson, Text};
use crate::simulator::script::Names;
use crate::simulator::script::expression::{self, Value};
use crate::simulator::sim::NoTrace;

#[derive(Deserialize, Tsify)]
pub struct CatalogSources {
    /// The name and text of each built-in experiment.
    experiments: Vec<(String, String)>,
    /// The name, path and text of each other file. It replaces the built-in experiment of its name.
    files: Vec<(String, String, String)>,
}

#[derive(Serialize, Tsify)]
#[serde(rename_all = "camelCase")]
pub struct CompiledExperiment {
    name: String,
    title: Text,
    about: Text,
    narrated: bool,
    is_exercise: bool,
    /// The lesson that offers this experiment as the value of a knob.
    twin_of: Option<String>,
    /// The large experiment of which this is a small version.
    full_size: Option<String>,
    run_modes: Vec<String>,
    /// The run modes in which the experiment does not run, each with the reason.
    left_out: Vec<(String, Text)>,
    /// What the page opens under this name. For a twin, that is the lesson that offers it.
    #[tsify(type = "Uint8Array")]
    bytes: bytes::Bytes,
}

#[wasm_bindgen(js_name = compileCatalog)]
pub fn compile_catalog(sources: Ts<CatalogSources>) -> Result<Vec<Ts<CompiledExperiment>>> {
    let CatalogSources { experiments, files } = sources.to_rust()?;
    let catalog = Catalog { experiments: &experiments };
    let mut lessons = catalog.lessons()?;
    let mut twins = twins(&lessons)?;

    for (name, path, text) in &files {
        lessons.retain(|other| other.name != *name);
        twins.remove(name);
        lessons.push(reader::read_lesson(name, path, text, Some(catalog))?);
    }

    let mut compiled = Vec::new();
    for lesson in &lessons {
        let offered_by = twins.get(&lesson.name);
        let served_lesson = offered_by.unwrap_or(lesson);
        let opened = served_lesson.variant(&BTreeMap::new())?;
        let left_out = opened.experiment.left_out.iter();
        compiled.push(CompiledExperiment {
            name: lesson.name.clone(),
            title: lesson.title.clone(),
            about: lesson.about.clone(),
            narrated: !opened.presentation.steps.is_empty(),
            is_exercise: opened.presentation.exercise.is_some(),
            twin_of: offered_by.map(|other| other.name.clone()),
            full_size: lesson.full_size.clone(),
            run_modes: opened
                .experiment
                .places
                .iter()
                .map(|mode| mode.name().to_owned())
                .collect(),
            left_out: left_out
                .map(|left| (left.place.name().to_owned(), left.reason.clone()))
                .collect(),
            bytes: served_lesson.to_bytes().into(),
        });
    }
    list_to_js(compiled)
}

/// Maps each twin's name to the lesson that offers it, with the knob value that selects the twin as its default.
/// Fails if two lessons offer the same twin, or if a twin has narration of its own.
fn twins(lessons: &[Lesson]) -> Result<BTreeMap<String, Lesson>> {
    let mut twins = BTreeMap::<String, Lesson>::new();
    for lesson in lessons {
        for (index, knob) in lesson.knobs.iter().enumerate() {
            for value in knob.values.iter().map(|known| &known.value) {
                let choice = BTreeMap::from([(knob.name.clone(), value.clone())]);
                let twin = &lesson.variant(&choice)?.experiment.name;
                if *twin == lesson.name {
                    continue;
                }

                // Store this lesson for the twin, unless one is stored already. That must then be the same lesson.
                let mut with_twin_selected = lesson.clone();
                with_twin_selected.knobs[index].default = value.clone();
                let offered_by = &twins.entry(twin.clone()).or_insert(with_twin_selected).name;
                if *offered_by != lesson.name {
                    let message = format!("{offered_by} and {} both offer the twin {twin}: keep one", lesson.name);
                    return Err(Message::verbatim(message).into());
                }
            }
        }
    }

    for lesson in lessons.iter().filter(|lesson| lesson.is_narrated()) {
        if let Some(Lesson { name, .. }) = twins.get(&lesson.name) {
            let message = format!("{} is a twin in {name}, so its steps are never shown: move them there", lesson.name);
            return Err(Message::verbatim(message).into());
        }
    }
    Ok(twins)
}

/// The default variant of a lesson, run to its end in one call and without a trace.
#[wasm_bindgen]
pub struct FinishedRun(Lab);

/// The value of an expression, as texts: a list gives its items, any other value gives one text, and no value gives
/// none.
#[derive(Serialize, Tsify)]
pub struct Measured(Vec<String>);

#[wasm_bindgen]
impl FinishedRun {
    #[wasm_bindgen(constructor)]
    pub fn new(compiled: &[u8]) -> Result<FinishedRun> {
        let mut lab = warmed_up_lab(&Lesson::from_bytes(compiled)?.variant(&BTreeMap::new())?.experiment, None)?;
        lab.run(None, &mut NoTrace);
        Ok(FinishedRun(lab))
    }

    #[wasm_bindgen(js_name = elapsedUs)]
    pub fn elapsed_us(&self) -> f64 {
        self.0.elapsed().0 as f64
    }

    /// Evaluates an expression in the syntax of facts, at the end of the run.
    pub fn evaluate(&self, text: &str) -> Result<Ts<Measured>> {
        let experiment = self.0.experiment();
        let kept = experiment.programs.iter().flat_map(|program| &program.kept);
        let names = Names {
            clients: experiment.clients.iter().map(|client| client.name.as_str()).collect(),
            topics: experiment
                .topics
                .iter()
                .map(|topic| (topic.name.as_str(), topic.partitions))
                .collect(),
            results: kept.map(|(name, kind)| (name.as_str(), *kind)).collect(),
            ..Names::default()
        };

        let (expression, _) = expression::parse_fact(text, &names)
            .map_err(|error| Message::verbatim(text).with_detail(&error.message))?;
        to_js(Measured(match expression.value(self.0.programs().measures()) {
            Some(Value::Int(int)) => vec![int.to_string()],
            Some(Value::Bool(bool)) => vec![bool.to_string()],
            Some(Value::Text(text)) => vec![text],
            Some(Value::List(list)) => list.iter().map(i64::to_string).collect(),
            Some(Value::Texts(texts)) => texts,
            None => Vec::new(),
        }))
    }
}
