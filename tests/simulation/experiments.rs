//! Checks `book/experiments/` against recordings of Apache Kafka: each expected value must match its source, and each
//! structural fact must hold in the recorded runs. Also checks the errors for invalid files.

use crate::runs;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use serde_json::{Value as Json, json};
use steplog::experiment::{Expected, Experiment, FactKind, Lesson, Measures, RunMode};
use steplog::internals::experiment::{
    Acked, Client, ClientKind, Drained, Fact, SendCompletion, Sent, ServerNode, Source, Thrown,
};
use steplog::internals::script::{StatementKind, Value};
use steplog::native::experiment;
use steplog::node::Duration;

fn root() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR"))
}

fn json_of(file: &str) -> Json {
    let text = std::fs::read_to_string(root().join(file)).unwrap_or_else(|error| panic!("{file}: {error}"));
    serde_json::from_str(&text).unwrap_or_else(|error| panic!("{file}: {error}"))
}

/// `/batch {0,1}.size` is two pointers.
fn expand_braces(pointer: &str) -> Vec<String> {
    let Some((before, rest)) = pointer.split_once('{') else { return vec![pointer.to_string()] };
    let (choices, after) = rest.split_once('}').expect("an unclosed brace");
    choices
        .split(',')
        .map(|choice| format!("{before}{choice}{after}"))
        .collect()
}

/// Resolves a JSON pointer, in which `*` matches every array element.
fn resolve<'a>(json: &'a Json, pointer: &str) -> Vec<&'a Json> {
    let Some((before, after)) = pointer.split_once("/*") else { return json.pointer(pointer).into_iter().collect() };
    let all = json.pointer(before).and_then(Json::as_array).into_iter().flatten();
    all.flat_map(|element| resolve(element, after)).collect()
}

/// The recorded values that a source refers to, in order. Panics if there are none.
fn recorded(source: &Source) -> Vec<Json> {
    if source.file.ends_with(".log") {
        return expand_braces(&source.pointer)
            .iter()
            .map(|pointer| digest_in_file(&source.file, pointer))
            .collect();
    }
    let document = json_of(&source.file);
    let pointers = expand_braces(&source.pointer);
    let found: Vec<Json> = pointers
        .iter()
        .flat_map(|pointer| resolve(&document, pointer))
        .cloned()
        .collect();
    assert!(!found.is_empty(), "{}#{} matches nothing", source.file, source.pointer);
    found
}

/// CRC-32C of the n-th batch of a segment file, its CRC, times and producer id zeroed.
fn digest_in_file(file: &str, pointer: &str) -> Json {
    let bytes = std::fs::read(root().join(file)).unwrap_or_else(|error| panic!("{file}: {error}"));
    let n: usize = pointer
        .trim_start_matches("/batch/")
        .parse()
        .expect("a batch's number");
    let len_at = |at: usize| 12 + u32::from_be_bytes(bytes[at + 8..at + 12].try_into().unwrap()) as usize;
    let start = (0..n).fold(0, |at, _| at + len_at(at));
    let mut batch = bytes[start..start + len_at(start)].to_vec();
    batch[17..21].fill(0);
    batch[27..51].fill(0);
    Json::from(crc32c::crc32c(&batch))
}

fn ints(json: &Json) -> Option<Vec<i64>> {
    json.as_array()?.iter().map(Json::as_i64).collect()
}

/// Parses a list of ranges such as `0-141,145-399`.
fn ids(text: &str) -> Vec<i64> {
    let part = |part: &str| {
        let (first, last) = part.split_once('-').unwrap_or((part, part));
        first.parse::<i64>().unwrap()..=last.parse().unwrap()
    };
    text.split(',')
        .filter(|text| !text.is_empty())
        .flat_map(part)
        .collect()
}

/// Converts a run of Kafka's client against Apache Kafka to `Measures`.
fn measures_of(experiment: &Experiment, run: &Json) -> Measures {
    let topic = &experiment.topics[0].name;
    let text = |key: &str| run[key].as_str().unwrap_or_else(|| panic!("{key}"));
    let ms = |key: &str| Duration::from_ms(run[key].as_u64().unwrap_or_else(|| panic!("{key}")));
    let landed = ids(text("landed_ids"));
    let mut outcomes: BTreeMap<i64, Result<Acked, Thrown>> = BTreeMap::new();
    for id in ids(text("ok_ids")) {
        let offset = match run["ok_offset_max"].as_i64() {
            Some(-1) => -1,
            _ => landed
                .iter()
                .position(|landed| *landed == id)
                .map_or(-2, |offset| offset as i64),
        };
        outcomes.insert(id, Ok(Acked { partition: 0, offset, timestamp: 0 }));
    }
    for kind in run["failure_kinds"].as_array().unwrap() {
        let class = kind["class"]
            .as_str()
            .unwrap()
            .rsplit('.')
            .next()
            .unwrap()
            .to_string();
        let message = kind["example"].as_str().unwrap().replace("{topic}", topic);
        for id in ids(kind["ids"].as_str().unwrap()) {
            outcomes.insert(id, Err(Thrown { class: class.clone(), message: message.clone() }));
        }
    }
    let sent = |id: i64| Sent {
        client: "AcksLab".into(),
        topic: topic.as_str().into(),
        value: format!("v{id}").into(),
        sent_at: Duration::ZERO,
        returned_at: Some(Duration::ZERO),
        threw: false,
        outcome: outcomes
            .get(&id)
            .map(|result| SendCompletion { at: Duration::ZERO, result: result.clone() }),
    };
    Measures {
        sends: (0..run["sent"].as_i64().unwrap()).map(sent).collect(),
        drained: Some(Drained { ids: landed, strangers: 0, batches: Vec::new() }),
        dead_at: BTreeMap::from([(1, ms("killed_at_ms"))]),
        serving_at: BTreeMap::from([(1, ms("port_back_at_ms"))]),
        ended: BTreeMap::from([("AcksLab".to_string(), ms("elapsed_ms"))]),
        ..Measures::default()
    }
}

/// The cases of a recorded run that the facts refer to. Each corresponds to one producer, in order.
fn cases_of<'a>(experiment: &'a Experiment, file: &str, run: &Json) -> Vec<&'a str> {
    let mut cases: Vec<&str> = Vec::new();
    for source in experiment
        .facts
        .iter()
        .map(|fact| &fact.source)
        .filter(|source| source.file == file)
    {
        let case = source
            .pointer
            .trim_start_matches("/stable/")
            .split('.')
            .next()
            .unwrap();
        if run[case].get("log").is_some() && !cases.contains(&case) {
            cases.push(case);
        }
    }
    cases
}

/// Converts recorded cases to `Measures`. Sends are numbered consecutively across the cases.
fn measures_of_cases(experiment: &Experiment, cases: &[&str], run: &Json) -> Measures {
    let mut measures = Measures::default();
    let mut log = Vec::new();
    let producers = experiment
        .clients
        .iter()
        .filter(|client| client.kind == ClientKind::Producer);
    for (at, (case, producer)) in cases.iter().zip(producers).enumerate() {
        let first = measures.sends.len() as i64;
        for (id, offset) in (0..).zip(run[case]["offsets"].as_array().unwrap()) {
            let acked = |offset| Acked { partition: 0, offset, timestamp: 0 };
            let thrown =
                || Thrown { class: run[case]["exceptions"][0].as_str().unwrap().to_string(), message: String::new() };
            let result = offset.as_i64().map(acked).ok_or_else(thrown);
            measures.sends.push(Sent {
                client: producer.name.as_str().into(),
                topic: experiment.topics[at].name.as_str().into(),
                value: format!("{id}").into(),
                sent_at: Duration::ZERO,
                returned_at: Some(Duration::ZERO),
                threw: false,
                outcome: Some(SendCompletion { at: Duration::ZERO, result }),
            });
        }
        log.extend(ints(&run[case]["log"]).unwrap().iter().map(|id| id + first));
    }
    measures.drained = Some(Drained { ids: log, strangers: 0, batches: Vec::new() });
    measures
}

/// One line for each difference from the recordings.
type Mismatches = Vec<String>;

fn check_value(label: &str, expected: &Value, source: &Source, mismatches: &mut Mismatches) {
    let found = recorded(source);
    let is_match = match expected {
        Value::Int(int) => found.iter().all(|json| json.as_i64() == Some(*int)),
        Value::List(list) if found.iter().all(Json::is_array) => {
            found.iter().all(|json| ints(json).as_ref() == Some(list))
        }
        Value::List(list) => found.iter().map(Json::as_i64).eq(list.iter().copied().map(Some)),
        Value::Text(text) => found.iter().all(|json| json == text.as_str()),
        Value::Texts(texts) if found.iter().all(Json::is_array) => found.iter().all(|json| *json == json!(texts)),
        Value::Texts(texts) => found
            .iter()
            .eq(texts.iter().map(|text| json!(text)).collect::<Vec<Json>>().iter()),
        // An invariant is recorded as a description, so there is no value to compare.
        Value::Bool(_) => found.iter().all(|json| json.is_string() || json.is_array()),
    };
    if !is_match {
        mismatches.push(format!("{label}: {expected} is not {found:?}"));
    }
}

/// The pointer to the runs of an experiment by Kafka's client.
const RUNS: &str = "/observed/*";

/// Evaluates a fact in each run that its source refers to.
fn check_runs(experiment: &Experiment, fact: &Fact, label: &str, mismatches: &mut Mismatches) {
    let mut numbers = Vec::new();
    for run in recorded(&fact.source) {
        match (fact.is.value(&runs::measures(experiment, &run)), fact.kind) {
            (Some(Value::Int(found)), FactKind::Timing) => numbers.push(found),
            (Some(found), _) if fact.expected.holds(&found) => {}
            (Some(found), _) => mismatches.push(format!("{label}: {found} is not {}", fact.expected)),
            (None, _) => mismatches.push(format!("{label} has no value in run {}", run["run"])),
        }
    }
    if fact.kind == FactKind::Timing {
        let min = numbers.iter().min().copied();
        let max = numbers.iter().max().copied();
        if fact.expected != (Expected::Range { min, max }) {
            mismatches.push(format!("{label}: {} is not {}", Expected::Range { min, max }, fact.expected));
        }
    }
}

fn check_fact(experiment: &Experiment, fact: &Fact, mismatches: &mut Mismatches) {
    let label = format!("{}: {}", experiment.name, fact.name);
    match &fact.expected {
        _ if fact.source.pointer == RUNS => check_runs(experiment, fact, &label, mismatches),
        Expected::Value(value) => check_value(&label, value, &fact.source, mismatches),
        Expected::Range { min, max } if fact.source.pointer.starts_with("/varying/") => {
            let found = recorded(&fact.source);
            if found != [Json::from(vec![*min, *max])] {
                mismatches.push(format!("{label}: {found:?} is not {}", fact.expected));
            }
        }
        range => {
            for found in recorded(&fact.source) {
                if !range.holds(&Value::Int(found.as_i64().unwrap())) {
                    mismatches.push(format!("{label}: {found} is not {range}"));
                }
            }
        }
    }
    if let Some(book) = &fact.book {
        check_value(&format!("{label}, the book"), &book.value, &book.source, mismatches);
    }
}

/// The scenario of every combination of knob values, with only the facts that are judged in it. Combinations without
/// such facts, and repeats such as twins, are left out.
fn judged_variants() -> Vec<Experiment> {
    let mut experiments = Vec::new();
    for variant in crate::all_lessons().into_iter().flat_map(|lesson| lesson.variants) {
        let mut experiment = variant.experiment;
        experiment.facts.retain(|fact| !variant.unjudged.contains(&fact.name));
        if !experiment.facts.is_empty() && !experiments.contains(&experiment) {
            experiments.push(experiment);
        }
    }
    experiments
}

#[test]
fn expected_values_and_book_figures_match_the_recordings() {
    let experiments = judged_variants();
    assert!(
        experiments
            .iter()
            .filter(|experiment| experiment.name == "acks-1-loss")
            .count()
            >= 2
    );
    let mut mismatches = Mismatches::new();
    for experiment in &experiments {
        assert!(experiment.facts.iter().any(|fact| fact.kind == FactKind::Structural), "{}", experiment.name);
        for fact in &experiment.facts {
            check_fact(experiment, fact, &mut mismatches);
        }
    }
    mismatches.dedup();
    assert!(mismatches.is_empty(), "{mismatches:#?}");
}

#[test]
fn every_structural_fact_holds_in_every_recorded_run_of_apache_kafka() {
    let mut checked = 0;
    for experiment in judged_variants() {
        let documents: BTreeMap<&str, Json> = experiment
            .facts
            .iter()
            .map(|fact| fact.source.file.as_str())
            .filter(|file| file.ends_with(".json"))
            .map(|file| (file, json_of(file)))
            .collect();
        for (file, document) in documents {
            let runs = document["observed"].as_array().unwrap();
            for run in runs {
                let cases = cases_of(&experiment, file, run);
                let measures = measures_of_cases(&experiment, &cases, run);
                let facts = experiment
                    .facts
                    .iter()
                    .filter(|fact| fact.kind == FactKind::Structural);
                for fact in facts.filter(|fact| fact.source.file == file && !cases.is_empty()) {
                    let value = fact.is.value(&measures);
                    let holds = value.as_ref().is_some_and(|value| fact.expected.holds(value));
                    assert!(holds, "{}: {} is {value:?} in run {} of {file}", experiment.name, fact.name, run["run"]);
                    checked += 1;
                }
            }
            for run in runs.iter().filter(|run| run.get("ok_ids").is_some()) {
                let measures = measures_of(&experiment, run);
                for fact in experiment
                    .facts
                    .iter()
                    .filter(|fact| fact.kind == FactKind::Structural)
                {
                    let value = fact.is.value(&measures);
                    let holds = value.as_ref().is_some_and(|value| fact.expected.holds(value));
                    assert!(holds, "{}: {} is {value:?} in run {} of {file}", experiment.name, fact.name, run["run"]);
                    checked += 1;
                }
            }
        }
    }
    assert!(checked > 100, "only {checked} were checked");
}

/// What a recording stores in `ran`: `definition` in tests/oracle/kafka-client.mjs.
fn definition(experiment: &Experiment) -> Json {
    let node = |node: &ServerNode| {
        let roles: Vec<String> = node
            .roles
            .iter()
            .map(|role| format!("{role:?}").to_lowercase())
            .collect();
        json!({ "id": node.id, "roles": roles, "config": node.config })
    };
    let client = |Client { name, config, .. }: &Client| {
        let program = experiment.program_of(name);
        match program.and_then(|program| Some((&program.steps.first()?.what, &program.kept))) {
            Some((StatementKind::Java(java), kept)) => {
                json!({ "name": name, "config": config, "java": java, "kept": kept })
            }
            _ => json!({ "name": name, "config": config, "lines": program.map(|program| &program.lines) }),
        }
    };
    json!({
        "nodes": experiment.cluster.nodes.iter().map(node).collect::<Json>(),
        "features": experiment.cluster.features,
        "topics": experiment.topics,
        "clients": experiment.clients.iter().map(client).collect::<Json>(),
        "faults": experiment.faults,
    })
}

/// A recording may leave out a field that is an empty list or table.
fn without_empty_fields(json: &Json) -> Json {
    match json {
        Json::Array(items) => items.iter().map(without_empty_fields).collect(),
        Json::Object(fields) => {
            let filled = fields
                .iter()
                .filter(|(_, value)| **value != json!([]) && **value != json!({}));
            filled
                .map(|(key, value)| (key.clone(), without_empty_fields(value)))
                .collect()
        }
        _ => json.clone(),
    }
}

fn check_definition(experiment: &Experiment, file: &str, recording: &Json, mismatches: &mut Mismatches) {
    let [ours, ran] = [&definition(experiment), &recording["ran"]].map(without_empty_fields);
    for part in ["nodes", "features", "topics", "clients", "faults"]
        .into_iter()
        .filter(|part| ours[part] != ran[part])
    {
        mismatches.push(format!("{}: its {part} are not those of {file}", experiment.name));
    }
}

#[test]
fn a_fact_cites_runs_of_its_own_programs() {
    let mut mismatches = Mismatches::new();
    for experiment in judged_variants() {
        let mut steps = experiment.programs.iter().flat_map(|program| &program.steps);
        let has_java = steps.any(|step| matches!(step.what, StatementKind::Java(_)));
        let sources = experiment.facts.iter().map(|fact| &fact.source);
        let own = sources.filter(|source| has_java || source.pointer == RUNS);
        for file in own.map(|source| &source.file).collect::<BTreeSet<_>>() {
            check_definition(&experiment, file, &json_of(file), &mut mismatches);
        }
    }
    assert!(mismatches.is_empty(), "npm test -- oracle -- --record NAME: {mismatches:#?}");
}

/// The book's appendices also cite recordings that no fact does.
#[test]
fn experiments_are_unchanged_since_they_were_recorded() {
    let mut mismatches = Mismatches::new();
    // A name such as `hot-key+key=order` also sets knobs.
    let mut check = |name: &str, file: &str, recording: &Json| {
        let mut parts = name.split('+');
        let lesson = experiment::find_lesson(parts.next().unwrap()).unwrap();
        let knobs = parts
            .map(|knob| knob.split_once('=').unwrap())
            .map(|(knob, value)| (knob.into(), value.into()));
        check_definition(&lesson.variant(&knobs.collect()).unwrap().experiment, file, recording, &mut mismatches);
    };
    for entry in std::fs::read_dir(root().join("tests/oracle/facts")).unwrap() {
        let file = entry.unwrap().file_name().into_string().unwrap();
        let Some(name) = file.strip_suffix(".json") else { continue };
        let recording = json_of(&format!("tests/oracle/facts/{file}"));
        if recording.get("ran").is_some() {
            check(name, &file, &recording);
        }
    }
    for (name, recording) in json_of("tests/oracle/facts/chapters.json")["experiments"]
        .as_object()
        .unwrap()
    {
        check(name, "chapters.json", recording);
    }
    assert!(mismatches.is_empty(), "record them again (tests/oracle/README.md): {mismatches:#?}");
}

#[test]
fn an_experiment_compiles_to_bytes_and_back() {
    for lesson in crate::all_lessons() {
        assert_eq!(Lesson::from_bytes(&lesson.to_bytes()).unwrap(), lesson);
        let experiment = &lesson.variants[0].experiment;
        assert_eq!(&Experiment::from_bytes(&experiment.to_bytes()).unwrap(), experiment);
    }
    assert!(Experiment::from_bytes(b"no experiment").is_err());
}

#[test]
fn the_experiments_on_acks_duplicates_and_order_support_all_run_modes() {
    let outages = ["hello", "acks-0", "acks-1", "acks-all", "acks-0-prevented"];
    let idempotence = ["idempotent-batch-header", "duplicate-without-idempotence", "duplicate-refused", "sequence-gap"];
    let order = ["reorder", "reorder-prevented", "idempotence-first-batch-hole"];
    let edges = ["what-idempotence-cannot", "broker-check-chain"];
    for name in outages.iter().chain(&idempotence).chain(&order).chain(&edges) {
        let experiment = experiment::find(name).unwrap();
        assert_eq!(experiment.places, RunMode::ALL, "{name}");
        assert!(experiment.left_out.is_empty(), "{name}");
    }
}

#[test]
fn every_group_and_transaction_experiment_supports_all_run_modes() {
    let uses_coordinator = |client: &Client| {
        ["group.id", "transactional.id"]
            .iter()
            .any(|key| client.config.contains_key(*key))
    };
    let mut experiments = experiment::all().unwrap();
    experiments.retain(|experiment| !experiment.facts.is_empty() && experiment.clients.iter().any(uses_coordinator));
    assert!(experiments.iter().any(|experiment| experiment.name == "at-most-once"));
    for experiment in experiments {
        assert_eq!(experiment.places, RunMode::ALL, "{}", experiment.name);
    }
}

/// The error for the `hello` experiment with one replacement.
fn hello_with(from: &str, to: &str) -> String {
    let path: &Path = &root().join("book/experiments/hello/experiment.toml");
    let text = std::fs::read_to_string(path).unwrap();
    assert!(text.contains(from), "{from}");
    experiment::read("hello", "hello.toml", &text.replacen(from, to, 1))
        .expect_err(to)
        .to_string()
}

#[test]
fn an_error_in_a_file_is_reported_with_its_position_and_a_hint() {
    let cases = [
        (
            "partitions = 1",
            "partitons = 1",
            "hello.toml:38:1: [[topic]] has no key `partitons` (did you mean `partitions`?)",
        ),
        ("seed = 1", "seed = 1\nsede = 2", "hello.toml:2:1: an experiment has no key `sede` (did you mean `seed`?)"),
        (
            "id = 1",
            "id = 1\nweight = 7",
            "hello.toml:34:1: [[cluster.node]] has no key `weight`: its keys are id, roles, config",
        ),
        ("send(hello, k{i}", "send(helo, k{i}", "hello.toml:47:14: there is no topic `helo` (did you mean `hello`?)"),
        ("repeat 3:", "repeat three:", "hello.toml:46:8: expected a count from 1 to 1000000, or `until`"),
        (
            "'offsets(ok)'",
            "'offsets(okay)'",
            "hello.toml:70:15: there is no measure or counter `okay` (did you mean `ok`?)",
        ),
        (
            "kind = \"producer\"",
            "kind = \"produser\"",
            "hello.toml:44:8: invalid value `produser` (did you mean `producer`?)",
        ),
        (
            "\"linger.ms\" = 0",
            "\"linger.sm\" = 0",
            "hello.toml:52:1: Hello: unknown configuration key `linger.sm`; the nearest known one is `linger.ms`",
        ),
        (
            "\"linger.ms\" = 0",
            "linger.ms = -1",
            "hello.toml:52:1: Hello: ConfigException: Invalid value -1 for configuration linger.ms: Value must be at least 0",
        ),
        (
            "fact = \"batch_bytes\"",
            "fact = \"batch_byte\"",
            "hello.toml:29:8: there is no fact `batch_byte` (did you mean `batch_bytes`?)",
        ),
        (
            "\"controller\"]",
            "\"leader\"]",
            "hello.toml:34:20: invalid value `leader`: expected one of broker, controller",
        ),
        (
            "at = \"0 ms\"",
            "at = \"0\"",
            "hello.toml:22:6: `at` must be a string with a duration such as `20 ms`, `6.5 s` or `2 min` (units: us, ms, s, min, h)",
        ),
        ("seed = 1", "seed = ", "hello.toml:1:8: string values must be quoted, expected literal string"),
        (
            "apis = [\"Produce\"",
            "apis = [\"Prodcue\"",
            "hello.toml:19:9: invalid value `Prodcue` (did you mean `Produce`?)",
        ),
        (
            "[[cluster.node]]\nid = 1",
            "[[cluster.node]]\nid = 1\nconfig = { \"num.partitons\" = 3 }",
            "hello.toml:34:12: node 1: Unknown configuration num.partitons. The nearest valid key is num.partitions.",
        ),
        (
            "seed = 1",
            "seed = 1\n[[fault]]\nkind = \"kill\"\nnode = 2\nat = \"1 s\"",
            "hello.toml:4:8: there is no node 2",
        ),
        (
            "seed = 1",
            "seed = 1\n[[fault]]\nkind = \"kill\"\nnode = 1\nat = \"1 s\"\ndying_ms = 100\nstart_at = \"1100 ms\"",
            "hello.toml:7:12: `start_at` must be later than the crash, including `dying_ms`",
        ),
        (
            "#/stable/one-by-one.batch 0.size",
            "",
            "hello.toml:89:10: `source` must be a file and a pointer into it, e.g. \
             tests/oracle/facts/acks0.json#/stable/sent",
        ),
    ];
    for (from, to, expected) in cases {
        assert_eq!(hello_with(from, to), expected, "{to}");
    }
}

#[test]
fn an_unknown_name_gets_a_suggestion() {
    assert_eq!(
        experiment::find("acks-2").expect_err("there is none").to_string(),
        "there is no experiment `acks-2` (did you mean `acks-0`?): see `steplog list`, or give the path of an \
         experiment.toml"
    );
}

/// These keys are optional in a user's file.
#[test]
fn built_in_experiments_have_their_texts_and_sources() {
    for experiment in experiment::all().unwrap() {
        let name = &experiment.name;
        assert!(experiment.title.en != *name && !experiment.about.en.is_empty(), "{name} needs `title` and `about`");
        assert!(
            experiment
                .left_out
                .iter()
                .all(|left| !left.reason.en.contains("`places`")),
            "{name} needs [[left_out]]"
        );
        for fact in &experiment.facts {
            assert!(
                fact.text.zh != fact.name && !fact.source.file.is_empty(),
                "{name}: {} needs `text` and `source`",
                fact.name
            );
        }
    }
}

#[test]
fn a_truncated_or_corrupt_file_never_panics() {
    let text = std::fs::read_to_string(root().join("book/experiments/acks-0/experiment.toml")).unwrap();
    for at in text.char_indices().map(|(at, _)| at).step_by(89) {
        let (before, after) = text.split_at(at);
        let _ = experiment::read("cut", "cut.toml", before);
        for garbage in ["{", "\"", "'''", "\n", "9999999999999999999999", "。", "["] {
            let _ = experiment::read("garbled", "garbled.toml", &format!("{before}{garbage}{after}"));
        }
    }
}
