//! Expressions of facts, faults and narration, and the experiment files that hold them.

use std::sync::Arc;

use steplog::experiment::{Experiment, Lab, Lesson, Measures};
use steplog::internals::experiment::{Names, vocabulary};
use steplog::internals::native::diagnose;
use steplog::internals::script::{Expr, parse_condition, parse_fact, parse_narration, parse_node};
use steplog::native::experiment::{read, read_lesson};
use steplog::sim::NoTrace;

use super::input::{extreme_numbers, join, words};
use super::{Target, lesson, programs, seeds};

pub const TARGET: Target = Target { name: "expressions", run, seeds, words: dictionary };

const EXPRESSION: u8 = b'E';
/// An expression that may read the simulator, evaluated as a counter of a lesson.
const OBSERVATION: u8 = b'O';
const FILE: u8 = b'F';
const FILE_AND_RUN: u8 = b'R';

const BASE: &str = include_str!("names.toml");

thread_local! {
    /// The base experiment, and what a run of it measures.
    static RUN: (Arc<Experiment>, Measures) = {
        let experiment = Arc::new(read("fuzz", "names.toml", BASE).unwrap());
        let mut lab = Lab::new(experiment.clone(), None).unwrap();
        lab.warm_up(&mut NoTrace).unwrap();
        lab.run(None, &mut NoTrace);
        (experiment, lab.programs().measures().clone())
    };
}

fn run(input: &[u8]) {
    let Some((&mode, text)) = input.split_first() else { return };
    let text = String::from_utf8_lossy(text);
    match mode {
        EXPRESSION => RUN.with(|(experiment, measures)| evaluate(&text, &names(experiment), measures)),
        OBSERVATION if RUN.with(|(experiment, _)| parse_narration(&text, &names(experiment)).is_ok()) => {
            if let Some(lesson) = base_with("[[counter]]\nlabel = 'c'", &text) {
                lesson::play(lesson, &[]);
            }
        }
        FILE | FILE_AND_RUN => file(&text, mode == FILE_AND_RUN),
        _ => {}
    }
}

fn names(experiment: &Experiment) -> Names<'_> {
    let programs = || experiment.programs.iter();
    Names {
        clients: experiment.clients.iter().map(|client| client.name.as_str()).collect(),
        topics: experiment
            .topics
            .iter()
            .map(|topic| (topic.name.as_str(), topic.partitions))
            .collect(),
        nodes: vec![1],
        faults: experiment.faults.len(),
        labels: vec!["produced"],
        counters: programs()
            .flat_map(|program| &program.counters)
            .map(String::as_str)
            .collect(),
        answers: programs()
            .flat_map(|program| &program.answers)
            .map(String::as_str)
            .collect(),
        results: programs()
            .flat_map(|program| &program.kept)
            .map(|(name, asks)| (name.as_str(), *asks))
            .collect(),
        tables: programs()
            .flat_map(|program| &program.tables)
            .map(String::as_str)
            .collect(),
        may_query_cluster: false,
    }
}

/// The base experiment with one more table, whose key `is` has the expression.
fn base_with(table: &str, expression: &str) -> Option<Lesson> {
    read_lesson("fuzz", "fuzz.toml", &format!("{BASE}\n{table}\nis = {}", serde_json::Value::from(expression))).ok()
}

fn evaluate(text: &str, names: &Names<'_>, measures: &Measures) {
    let queries = Names { may_query_cluster: true, ..names.clone() };
    let results: [Result<Expr, _>; 4] = [
        parse_fact(text, names).map(|(expr, _)| expr),
        parse_node(text, names),
        parse_condition(text, &queries),
        parse_narration(text, names).map(|(expr, _)| expr),
    ];
    for result in &results {
        match result {
            Ok(expr) => drop(
                [measures, &Measures::default()].map(|measures| expr.value(measures).map(|value| value.to_string())),
            ),
            Err(error) => lesson::check_position(text, error),
        }
    }
    if results[0].is_ok()
        && let Some(lesson) = base_with("[[fact]]\nname = 'f'\nkind = 'timing'", text)
    {
        let experiment = &lesson.variants[0].experiment;
        let again = read("fuzz", "written.toml", &experiment.to_toml()).unwrap_or_else(|error| panic!("{error}"));
        assert_eq!(again.facts, experiment.facts);
    }
    // A condition in a program is also translated to Java.
    if results[2].is_ok() {
        let program = serde_json::Value::from(format!("wait until {text}"));
        let file = format!("{BASE}\n[[client]]\nname = 'Waiting'\nkind = 'admin'\nprogram = {program}");
        let _ = read("fuzz", "fuzz.toml", &file).map(|experiment| experiment.java("Waiting"));
    }
}

fn file(text: &str, runs: bool) {
    match read_lesson("fuzz", "fuzz.toml", text) {
        Ok(lesson) => {
            assert_eq!(Lesson::from_bytes(&lesson.to_bytes()).unwrap(), lesson);
            lesson::check_export(&lesson.variants[0].experiment);
            if runs
                && lesson
                    .variants
                    .iter()
                    .all(|variant| programs::is_small(&variant.experiment))
            {
                lesson::play(lesson, &[]);
            }
        }
        Err(error) => {
            let diagnostics = diagnose(text);
            let length = text.encode_utf16().count() as u32;
            assert!(!diagnostics.is_empty(), "the editor does not report {error}");
            assert!(diagnostics.iter().all(|one| one.from <= one.to && one.to <= length), "{diagnostics:?}");
        }
    }
}

fn seeds() -> Vec<Vec<u8>> {
    let mut all = Vec::new();
    let inputs = seeds::list("tests/fixtures/inputs", ".toml")
        .into_iter()
        .map(seeds::read);
    all.extend(inputs.map(|file| join(FILE_AND_RUN, [file])));
    all.push(join(FILE_AND_RUN, [BASE]));
    for file in seeds::experiment_files() {
        let values = file.lines().filter_map(|line| line.split_once(" = "));
        let expressions = values.filter(|(key, _)| ["is", "when", "until", "goal"].contains(key));
        all.extend(expressions.filter_map(|(_, value)| Some(join(EXPRESSION, [value.get(1..value.len() - 1)?]))));
        // Each table on its own, so that a mutation is likely to hit it.
        let tables = file
            .split("\n\n")
            .filter(|table| table.starts_with('[') && !table.starts_with("[[fact]]"));
        all.extend(tables.map(|table| join(FILE, [format!("[[topic]]\nname = 'orders'\n{table}")])));
        all.push(join(FILE, [file]));
    }
    // Each function with the first arguments that fit.
    let arguments = ["", "1", "ok", "printed", "orders", "orders-0", "Producer", "\"g\"", "produced", "saved"];
    RUN.with(|(experiment, _)| {
        let names = names(experiment);
        for function in vocabulary().functions {
            let pairs = arguments
                .iter()
                .flat_map(|a| arguments[1..].iter().map(move |b| format!("{a}, {b}")));
            let calls = arguments
                .map(str::to_owned)
                .into_iter()
                .chain(pairs)
                .map(|list| format!("{function}({list})"));
            let call = [function.clone()]
                .into_iter()
                .chain(calls)
                .find(|call| parse_narration(call, &names).is_ok());
            all.extend(
                call.into_iter()
                    .flat_map(|call| [EXPRESSION, OBSERVATION].map(|mode| join(mode, [&call]))),
            );
        }
    });
    all.sort();
    all.dedup();
    all
}

fn dictionary() -> Vec<Vec<u8>> {
    let vocabulary = vocabulary();
    let keys = vocabulary.tables.values().flatten().map(|key| format!("\n{key} = "));
    let names = words("orders orders-0 Producer Consumer acks gap. range. held. member. saved produced");
    let tokens = words("and or not == != <= >= // true false ms ` [1] “ （");
    keys.chain(vocabulary.functions.clone())
        .chain(names)
        .chain(tokens)
        .chain(extreme_numbers())
        .map(String::into_bytes)
        .collect()
}
