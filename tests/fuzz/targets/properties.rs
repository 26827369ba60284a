//! Configuration: a `server.properties` through to a running server, and the same keys for topics and clients.

use std::collections::BTreeMap;

use steplog::client::{ConsumerConfig, ProducerConfig};
use steplog::disk::MemoryDisk;
use steplog::internals::client::AdminConfig;
use steplog::internals::config::{BROKER_KEYS, TOPIC_KEYS};
use steplog::internals::native::load_server_settings;
use steplog::internals::session::{SettingKind, setting_keys};
use steplog::node::Duration;

use super::input::{extreme_numbers, is_sampled, join, sampled, words};
use super::server::{self, PARTITIONS_MAX, TestServer};
use super::{Target, seeds};

pub const TARGET: Target = Target { name: "properties", run, seeds, words: dictionary };

const FILE: u8 = b'L';
/// Lines of `KEY=VALUE` for a client or a topic.
const KEYS: u8 = b'C';

fn run(input: &[u8]) {
    match input {
        [FILE, file @ ..] => load(file, is_sampled(input)),
        [KEYS, text @ ..] => {
            let keys = pairs(text);
            let errors = [
                ProducerConfig::parse(&keys).err(),
                ConsumerConfig::parse(&keys).err(),
                AdminConfig::parse(&keys).err(),
            ];
            assert!(errors.iter().flatten().all(|error| !error.to_string().is_empty()));
            if is_sampled(input) && keys.keys().all(|key| TOPIC_KEYS.find(key).is_some()) {
                use_topic(&keys);
            }
        }
        _ => {}
    }
}

fn use_topic(configs: &BTreeMap<String, String>) {
    let mut server = TestServer::start(server::config(), MemoryDisk::new(), 1);
    server.run_workload(configs);
    // Long enough for the first retention check.
    server.wait(Duration::from_ms(31_000));
    assert_eq!(server.exit, None);
}

fn pairs(text: &[u8]) -> BTreeMap<String, String> {
    let text = String::from_utf8_lossy(text);
    text.lines()
        .filter_map(|line| line.split_once('='))
        .map(|(key, value)| (key.to_owned(), value.to_owned()))
        .collect()
}

fn load(bytes: &[u8], starts: bool) {
    let name = format!("steplog-fuzz-{}-{:?}.properties", std::process::id(), std::thread::current().id());
    let file = std::env::temp_dir().join(name);
    let small_topics = ["offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1"].map(str::to_owned);
    std::fs::write(&file, bytes).unwrap();
    let loaded = load_server_settings(Some(&file), &small_topics);
    std::fs::remove_file(&file).unwrap();
    match loaded {
        Ok(config) if starts && i64::from(config.num_partitions) <= PARTITIONS_MAX => {
            let mut server = TestServer::start(config, MemoryDisk::new(), 1);
            server.run_workload(&BTreeMap::new());
            server.wait(Duration::from_ms(2000));
        }
        Ok(config) => drop(config.without_effect()),
        Err(error) => assert!(!error.to_string().is_empty()),
    }
}

fn seeds() -> Vec<Vec<u8>> {
    let files = seeds::list("tests/fixtures/inputs", ".properties")
        .into_iter()
        .map(seeds::read);
    let cluster = "node.id=2\nprocess.roles=broker,controller\ncontroller.quorum.voters=1@[::1]:9093,2@localhost:9095\n\
                   listeners=A://:9092,\\\n  C://:9095\nadvertised.listeners=A://\\u0061:9092\nlog.dirs=a,b\n\
                   controller.listener.names=C\ninter.broker.listener.name=A\n\
                   listener.security.protocol.map=A:PLAINTEXT,C:PLAINTEXT\n";
    let files = files.chain([cluster.into()]);
    let mut all: Vec<Vec<u8>> = files.map(|file| sampled(join(FILE, [file]))).collect();
    let lines = |key: &str, default: Option<&str>| {
        let is_number = default.is_none_or(|value| value.parse::<f64>().is_ok());
        let extremes = words(if is_number { "0 1 -1 2147483647 9223372036854775807" } else { "" });
        extremes
            .chain(default.map(str::to_owned))
            .map(|value| format!("{key}={value}\n"))
            .collect::<Vec<_>>()
    };
    let mut add = |mode, lines: Vec<String>| all.extend(lines.into_iter().map(|line| sampled(join(mode, [line]))));
    for key in BROKER_KEYS.keys().filter(|key| key.has_effect()) {
        add(FILE, lines(key.name, key.default));
    }
    let others = BROKER_KEYS.keys().filter(|key| !key.has_effect());
    add(
        FILE,
        others
            .map(|key| format!("{}={}", key.name, key.default.unwrap_or("1")))
            .collect(),
    );
    TOPIC_KEYS
        .keys()
        .for_each(|key| add(KEYS, lines(key.name, key.default)));
    for key in client_keys() {
        add(KEYS, lines(&format!("bootstrap.servers=localhost:9092\n{}", key.0), key.1.as_deref()));
    }
    all
}

/// With their defaults.
fn client_keys() -> impl Iterator<Item = (String, Option<String>)> {
    let kinds = [SettingKind::Producer, SettingKind::Consumer, SettingKind::Admin];
    kinds
        .into_iter()
        .flat_map(setting_keys)
        .map(|key| (key.key, key.default))
}

fn dictionary() -> Vec<Vec<u8>> {
    let server_keys = BROKER_KEYS
        .keys()
        .chain(TOPIC_KEYS.keys())
        .filter(|key| key.has_effect());
    let keys = server_keys
        .map(|key| key.name.to_owned())
        .chain(client_keys().map(|(key, _)| key));
    let values =
        words("true false compact PLAINTEXT:// CONTROLLER:// SSL 0.0.0.0 [::] \\u NaN 1e308 zstd LogAppendTime");
    keys.map(|key| format!("\n{key}="))
        .chain(values)
        .chain(extreme_numbers())
        .map(String::into_bytes)
        .collect()
}
