//! `steplog list`: the built-in experiments. The JSON form adds what another program needs to run a variant: its
//! cluster, topics, clients with compiled programs, and faults.

use std::io::IsTerminal;

use serde_json::{Value as Json, json};

use super::knobs::Knobs;
use super::{Outcome, print, print_output};
use crate::basics::message::{Argument, Language, Message};
use crate::native::experiment;
use crate::presentation::commands::listing::{Entry, ListCommand, default_entries, is_path, run_modes};
use crate::simulator::experiment::{Experiment, Knob, Role, ServerNode};
use crate::simulator::script::{Client, Topic};

/// The words that a search understands.
const WORDS_FILE: &str = include_str!("../../../../book/search.toml");

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    words: Vec<String>,
    #[command(flatten)]
    knobs: Knobs,
    #[arg(long, value_enum)]
    lang: Language,
    #[arg(long)]
    json: bool,
}

pub(crate) fn execute(Arguments { words, knobs, lang, json }: Arguments) -> Result<(), Outcome> {
    let wrong = |error: Message| Outcome::Wrong(error.text(lang));
    let query = words.join(" ");
    let is_file = is_path(&query, experiment::file_at(&query).exists());
    let selects_one = !knobs.is_empty() || is_file || experiment::names().any(|name| name == query);

    let catalog = experiment::built_in();
    let compile = &|name: &str| catalog.lesson(name);
    let listing = || match catalog.summaries() {
        Ok(summaries) => Ok(ListCommand { summaries, compile, words_file: WORDS_FILE, language: lang }),
        Err(error) => Err(wrong(error.to_message())),
    };

    if selects_one {
        let lesson = experiment::load(&query, &[], lang).map_err(wrong)?;
        let entry = (&lesson, &knobs.choose(&lesson).map_err(wrong)?.experiment);
        if !json {
            return print_output(listing()?.list_one(entry));
        }
        print(&json_text(&[entry]));
        return Ok(());
    }

    let listing = listing()?;
    if !json {
        return print_output(listing.list_matches(&query, std::io::stdout().is_terminal()));
    }
    let lessons = listing.compile_matches(&query).map_err(wrong)?;
    print(&json_text(&default_entries(&lessons).map_err(wrong)?));
    Ok(())
}

fn json_text(experiments: &[Entry<'_>]) -> String {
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
            "narrated": lesson.is_narrated(),
            "facts": experiment.facts.iter().map(|fact| &fact.name).collect::<Vec<_>>(),
        })
    });
    format!("{}\n", Json::from(all.collect::<Vec<Json>>()))
}

fn knob(knob: &Knob) -> Json {
    let values: Vec<&String> = knob.values.iter().map(|known| &known.value).collect();
    json!({ "name": knob.name, "values": values, "default": knob.default })
}

fn node(node: &ServerNode) -> Json {
    json!({ "id": node.id, "roles": node.roles.iter().copied().map(Role::name).collect::<Vec<_>>(), "config": node.config })
}

/// A client with its compiled program, whose steps are [`crate::simulator::script::program::StatementKind`] values.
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
