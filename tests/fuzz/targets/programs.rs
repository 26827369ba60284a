//! What a reader types: client programs, lines of the console, and the actions of share links.

use std::collections::BTreeMap;
use std::fmt::Write;

use steplog::experiment::{Experiment, Lesson};
use steplog::internals::experiment::{ClientKind, Names, vocabulary};
use steplog::internals::script::{Program, StatementKind};
use steplog::internals::session::Session;
use steplog::internals::tools::{Environment, Tool, ToolKind};
use steplog::native::experiment::{read, read_lesson};
use steplog::node::{At, EventId, Input, Instant, Node, Now};

use super::input::{SEPARATOR, extreme_numbers, is_sampled, join, sampled, words};
use super::server::{PARTITIONS_MAX, WALL_MS};
use super::{Target, lesson, seeds};

pub const TARGET: Target = Target { name: "programs", run, seeds, words: dictionary };

/// The names of topics, then one part for each client: a line `KIND NAME KEY=VALUE…`, and its program.
const PROGRAMS: u8 = b'P';
const CONSOLE: u8 = b'C';
/// One action on each line.
const LINK: u8 = b'L';

const KINDS: [(&str, ClientKind); 5] = [
    ("producer", ClientKind::Producer),
    ("consumer", ClientKind::Consumer),
    ("admin", ClientKind::Admin),
    ("raw", ClientKind::Raw),
    ("share-consumer", ClientKind::ShareConsumer),
];
/// Larger records are valid, but only make an input slow.
const DATUM_BYTES_MAX: u32 = 20_000;

thread_local! {
    static PLAYGROUND: Lesson = {
        let clients = "orders\n----\nproducer Producer\nsend(orders, k, v)\n----\n\
                       consumer c1 group.id=billing\nsubscribe(orders)\nrepeat forever:\n  poll 500 ms";
        read_lesson("fuzz", "fuzz.toml", &experiment_file(clients)).unwrap()
    };
}

fn run(input: &[u8]) {
    let Some((&mode, text)) = input.split_first() else { return };
    let text = String::from_utf8_lossy(text);
    let runs = is_sampled(input);
    match mode {
        PROGRAMS => programs(&text, runs),
        CONSOLE => console(&text),
        LINK => link(&text, runs),
        _ => {}
    }
}

fn programs(text: &str, runs: bool) {
    let topics = text
        .split(SEPARATOR)
        .take(1)
        .flat_map(str::split_whitespace)
        .map(|topic| (topic, 3));
    let names = Names { topics: topics.collect(), may_query_cluster: true, ..Names::default() };
    for (head, source) in text
        .split(SEPARATOR)
        .skip(1)
        .filter_map(|client| client.split_once('\n'))
    {
        if let Some((_, kind)) = KINDS.iter().find(|(name, _)| head.starts_with(name))
            && let Err(error) = Program::parse("client", *kind, source, &names)
        {
            lesson::check_position(source, &error);
        }
    }
    let Ok(lesson) = read_lesson("fuzz", "fuzz.toml", &experiment_file(text)) else { return };
    lesson::check_export(&lesson.variants[0].experiment);
    if runs && is_small(&lesson.variants[0].experiment) {
        lesson::play(lesson, &[]);
    }
}

/// Puts the programs into an experiment with one node.
fn experiment_file(text: &str) -> String {
    let quoted = |text: &str| serde_json::Value::from(text).to_string();
    let mut file = "[[cluster.node]]\nid = 1\nroles = ['broker', 'controller']\n[cluster.config]\n\
                    'offsets.topic.num.partitions' = 1\n'transaction.state.log.num.partitions' = 1\n\
                    'group.initial.rebalance.delay.ms' = 0\n"
        .to_owned();
    for topic in text.split(SEPARATOR).take(1).flat_map(str::split_whitespace).take(4) {
        writeln!(file, "[[topic]]\nname = {}\npartitions = 3", quoted(topic)).unwrap();
    }
    for (head, source) in text
        .split(SEPARATOR)
        .skip(1)
        .filter_map(|client| client.split_once('\n'))
    {
        let mut words = head.split(' ');
        let [kind, name] = [(); 2].map(|()| quoted(words.next().unwrap_or_default()));
        writeln!(file, "[[client]]\nkind = {kind}\nname = {name}\nprogram = {}", quoted(source)).unwrap();
        for (key, value) in words.filter_map(|pair| pair.split_once('=')) {
            writeln!(file, "config.{} = {}", quoted(key), quoted(value)).unwrap();
        }
    }
    file
}

/// Whether the first events of the experiment are quick to simulate.
pub fn is_small(experiment: &Experiment) -> bool {
    let has_large_record = experiment
        .programs
        .iter()
        .flat_map(|program| &program.steps)
        .any(|step| {
            let StatementKind::Send(send) = &step.what else { return false };
            let data = [&send.key, &send.value]
                .into_iter()
                .chain(send.headers.iter().map(|(_, value)| value));
            data.flatten().any(|datum| datum.size > Some(DATUM_BYTES_MAX))
        });
    !has_large_record
        && experiment
            .topics
            .iter()
            .all(|topic| i64::from(topic.partitions) <= PARTITIONS_MAX)
}

fn link(text: &str, runs: bool) {
    let actions: Vec<String> = text
        .lines()
        .filter(|line| !line.is_empty())
        .take(8)
        .map(str::to_owned)
        .collect();
    let lesson = PLAYGROUND.with(Lesson::clone);
    if runs {
        return lesson::play(lesson, &actions);
    }
    let _ = Session::new(lesson, None, &BTreeMap::new())
        .unwrap()
        .open_link(&actions);
}

/// Starts the tool that a line names, which parses the words after its name as its options.
fn console(line: &str) {
    let mut words = line.split(' ');
    let Some(kind) = words.find_map(ToolKind::from_name) else { return };
    let args: Vec<String> = words.map(str::to_owned).collect();
    let at = At { event: EventId { branch: 0, ordinal: 0 }, now: Now { mono: Instant(0), wall_ms: WALL_MS } };
    Tool::new(kind, &args, Environment::new(1)).handle(at, Input::Started, &mut Vec::new());
}

fn seeds() -> Vec<Vec<u8>> {
    let mut all = Vec::new();
    for experiment in seeds::experiment_files()
        .iter()
        .map(|text| read("seed", "seed.toml", text).unwrap())
    {
        let topics: Vec<&str> = experiment.topics.iter().map(|topic| topic.name.as_str()).collect();
        let clients = experiment
            .clients
            .iter()
            .filter(|client| client.name != steplog::internals::experiment::ADMIN)
            .map(|client| {
                let kind = KINDS.iter().find(|(_, kind)| *kind == client.kind).unwrap().0;
                let config: String = client
                    .config
                    .iter()
                    .map(|(key, value)| format!(" {key}={value}"))
                    .collect();
                let lines = experiment
                    .program_of(&client.name)
                    .map_or(&[][..], |program| &program.lines);
                format!("{kind} {}{config}\n{}", client.name, lines.join("\n"))
            });
        let parts: Vec<String> = [topics.join(" ")].into_iter().chain(clients).collect();
        all.push(sampled(join(PROGRAMS, &parts)));
        all.extend(parts[1..].iter().map(|client| join(PROGRAMS, [&parts[0], client])));
    }
    for entry in seeds::entries("tests/fixtures/tools/kafka-4.3.0.jsonl") {
        let line = entry["line"].as_str().unwrap();
        all.push(join(CONSOLE, [line]));
        all.push(join(LINK, [format!("do.100000_0.console/0/{}", line.replace('~', "~0").replace('/', "~1"))]));
    }
    let links = [
        "rerun.Producer.acks=1\ntopic.orders.retention.ms=1\nbrokers.num.partitions=2\nnode.1.log.roll.ms=1",
        "set.1000_0.Producer.linger.ms=1\nhold.100000.0_0.Producer.1.Produce_4.1",
        "do.0_0.add-broker\ndo.9000_0.create-topic/t/2/1/cleanup.policy=compact\ndo.90000_0.add-partitions/t/3",
        "do.0_0.add-producer/p/transactional.id=x\ndo.9000_0.transaction/p/begin\ndo.9000_0.send/p/orders/key=k/partition=1",
        "do.0_0.add-consumer/c2/g/orders\ndo.0_0.processing-time/c1/5\ndo.1_0.stream/Producer/orders/10/2",
        "do.0_0.configure/topic/orders/segment.ms=1\ndo.5_0.client/c1/crash\ndo.9_0.node/1/kill\ndo.20_0.node/1/start",
    ];
    all.extend(links.map(|link| sampled(join(LINK, [link]))));
    all
}

fn dictionary() -> Vec<Vec<u8>> {
    let tokens = words(
        "{i} {key} {value} ms us s bytes forever until every null partition timestamp header of on ` \\u 好 ： “",
    );
    let flags = ToolKind::KINDS.iter().copied().flat_map(ToolKind::flags);
    let vocabulary = vocabulary();
    let lines = vocabulary.statements.iter().map(|statement| format!("\n{statement}"));
    lines
        .chain(vocabulary.functions.clone())
        .chain(flags)
        .chain(tokens)
        .chain(extreme_numbers())
        .map(String::into_bytes)
        .collect()
}
