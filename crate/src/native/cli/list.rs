//! `steplog list`: the built-in experiments. The JSON form adds what another program needs to run a variant: its
//! cluster, topics, clients with compiled programs, and faults.

use serde_json::{Value as Json, json};

use super::knobs::Knobs;
use super::{Outcome, print};
use crate::experiment::{Client, Experiment, Knob, Lesson, Role, RunMode, ServerNode, Topic};
use crate::message::Language;
use crate::native::experiment;
use crate::view::table;

#[derive(Debug, clap::Args)]
#[command(mut_arg("choices", |knob| knob.requires("name")))]
pub struct Arguments {
    /// List only this experiment: a name, or a path to an experiment.toml.
    name: Option<String>,
    #[command(flatten)]
    knobs: Knobs,
    /// Print one JSON array with each experiment's cluster, topics, clients and faults.
    #[arg(long)]
    json: bool,
}

pub fn execute(arguments: Arguments) -> Result<(), Outcome> {
    let lessons = match &arguments.name {
        Some(name) => vec![experiment::load(name, Language::English).map_err(Outcome::wrong)?],
        None => experiment::all_lessons().map_err(Outcome::wrong)?,
    };
    let with_variant = |lesson| arguments.knobs.choose(lesson).map(|variant| (lesson, &variant.experiment));
    let experiments = lessons.iter().map(with_variant).collect::<Result<Vec<_>, _>>().map_err(Outcome::wrong)?;
    print(&if arguments.json { json_text(&experiments) } else { table_text(&experiments) });
    Ok(())
}

fn table_text(experiments: &[(&Lesson, &Experiment)]) -> String {
    let mut table = table::new(&["name", "title", "run modes", "knobs (default first)"]);
    for (lesson, experiment) in experiments {
        let knobs = lesson.knobs.iter().map(knob_text).collect::<Vec<_>>().join(" ");
        table.add_row([&experiment.name, &experiment.title.en, &run_modes(experiment).join(", "), &knobs]);
    }
    table::text(&table)
}

fn json_text(experiments: &[(&Lesson, &Experiment)]) -> String {
    let all = experiments.iter().map(|(lesson, experiment)| {
        json!({
            "name": experiment.name,
            "title": { "en": experiment.title.en, "zh": experiment.title.zh },
            "places": run_modes(experiment),
            "nodes": experiment.cluster.nodes.iter().map(node).collect::<Vec<Json>>(),
            "features": experiment.cluster.features,
            "topics": experiment.topics.iter().map(topic).collect::<Vec<Json>>(),
            "clients": experiment.clients.iter().map(|client| self::client(experiment, client)).collect::<Vec<Json>>(),
            "faults": experiment.faults,
            "knobs": lesson.knobs.iter().map(knob).collect::<Vec<Json>>(),
            "facts": experiment.facts.iter().map(|fact| &fact.name).collect::<Vec<_>>(),
        })
    });
    format!("{}\n", Json::from(all.collect::<Vec<Json>>()))
}

/// `acks=1|0|all`.
fn knob_text(knob: &Knob) -> String {
    let mut values: Vec<&str> = knob.values.iter().map(|known| known.value.as_str()).collect();
    values.sort_by_key(|value| *value != knob.default);
    format!("{}={}", knob.name, values.join("|"))
}

fn knob(knob: &Knob) -> Json {
    let values: Vec<&String> = knob.values.iter().map(|known| &known.value).collect();
    json!({ "name": knob.name, "values": values, "default": knob.default })
}

fn run_modes(experiment: &Experiment) -> Vec<&'static str> {
    experiment.places.iter().copied().map(RunMode::name).collect()
}

fn node(node: &ServerNode) -> Json {
    json!({ "id": node.id, "roles": node.roles.iter().copied().map(Role::name).collect::<Vec<_>>(), "config": node.config })
}

/// Its program's steps are those of [`crate::script::program::What`].
fn client(experiment: &Experiment, client: &Client) -> Json {
    let program = experiment.program_of(&client.name);
    json!({
        "name": client.name,
        "kind": client.kind,
        "config": client.config,
        "lines": program.map(|program| &program.lines),
        "steps": program.map(|program| &program.steps),
        "counters": program.map(|program| &program.counters),
        "tables": program.map(|program| &program.tables),
        "answers": program.map(|program| &program.answers),
        "kept": program.map(|program| &program.kept),
        "partitioner": program.map(|program| &program.partitioner),
        "interceptors": program.map(|program| &program.interceptors),
    })
}

fn topic(topic: &Topic) -> Json {
    json!({
        "name": topic.name,
        "partitions": topic.partitions,
        "replication_factor": topic.replication_factor,
        "assignment": topic.assignment,
        "config": topic.config,
    })
}
