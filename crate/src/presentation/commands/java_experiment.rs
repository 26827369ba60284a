//! Builds the [`Experiment`] in which `steplog run` runs plain Java files. It has the brokers and topics of the command
//! line, and a client for each runnable file.

use super::java_files::CompiledFile;
use super::java_options::JavaOptions;
use crate::basics::message::{Message, message};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::basics::sh::file_name;
use crate::protocol::node::{Duration, NewTopic};
use crate::simulator::experiment::reader::{NODES_MAX, PARTITIONS_MAX, check_new_topic_name};
use crate::simulator::experiment::{
    ADMIN, Cluster, Experiment, Focus, INITIAL_REBALANCE_DELAY_KEY, KAFKA_INITIAL_REBALANCE_DELAY, Links, Opening,
    Role, RunMode, ServerNode, Text,
};
use crate::simulator::script::program::{JavaProgram, Program};
use crate::simulator::script::{Client, ClientKind, Topic};
use crate::simulator::sim::LinkSpec;

/// Fails if an option is invalid, or if no file can run.
pub(super) fn build_experiment(files: &[CompiledFile], options: &JavaOptions) -> Result<Experiment, Message> {
    check_options(options)?;

    let mut clients = Vec::new();
    let mut programs = Vec::new();
    for file in files.iter().filter(|file| file.compilation.can_run) {
        let name = program_name(file, files);
        clients.push(client_for(file, name, options));
        let program = JavaProgram { stop_at: options.until, ..JavaProgram::new(file.sources.clone()) };
        programs.push(program.into_program(name));
    }

    if programs.is_empty() {
        let paths = Message::list(files.iter().map(|file| Message::verbatim(&file.path)).collect());
        return Err(message!("run-java-no-main", paths));
    }

    // The admin client creates the topics.
    if !options.topics.is_empty() {
        clients.push(Client { name: ADMIN.to_owned(), kind: ClientKind::Admin, config: BTreeMap::new() });
    }
    Ok(experiment_with(clients, programs, options))
}

/// A program is named after its file, or after its whole path if another file has the same name.
pub(super) fn program_name<'a>(file: &'a CompiledFile, all_files: &[CompiledFile]) -> &'a str {
    let name = file_name(&file.path);
    let same_name_count = all_files
        .iter()
        .filter(|other| file_name(&other.path) == name)
        .count();
    if same_name_count == 1 { name } else { &file.path }
}

fn check_options(options: &JavaOptions) -> Result<(), Message> {
    let option_error = |option: &str, why: Message| Message::verbatim(option).with_detail(&why);
    if let Some(brokers) = options.brokers
        && !(1..=NODES_MAX).contains(&brokers)
    {
        return Err(option_error("--brokers", message!("run-java-broker-count", max = NODES_MAX)));
    }

    let mut names = BTreeSet::new();
    for NewTopic { name, replication_factor: replicas, .. } in &options.topics {
        check_new_topic_name(name, &mut names).map_err(|why| option_error("--topic", why))?;
        if let Some(brokers) = options.brokers
            && usize::try_from(*replicas).is_ok_and(|needed| needed > brokers)
        {
            return Err(option_error("--topic", message!("run-java-too-few-brokers", name, replicas)));
        }
    }

    let total: i64 = options.topics.iter().map(|topic| i64::from(topic.partitions)).sum();
    if total > PARTITIONS_MAX {
        return Err(option_error("--topic", message!("file-too-many-partitions", total, max = PARTITIONS_MAX)));
    }
    Ok(())
}

fn client_for(file: &CompiledFile, name: &str, options: &JavaOptions) -> Client {
    // A program that uses steplog's sample settings would join `my-group`. On an existing cluster, that group may be
    // somebody else's.
    let mut config = BTreeMap::new();
    if options.uses_existing_cluster() && file.compilation.takes_config() {
        config.insert("group.id".to_owned(), format!("steplog-{:016x}", options.seed));
    }
    Client { name: name.to_owned(), kind: file.compilation.kind, config }
}

fn experiment_with(clients: Vec<Client>, programs: Vec<Program>, options: &JavaOptions) -> Experiment {
    let LinkSpec { delay, jitter, bytes_per_second, .. } = LinkSpec::default();
    Experiment {
        name: "java".to_owned(),
        seed: options.seed,
        cluster: build_cluster(options),
        topics: options.topics.iter().cloned().map(Topic::created_as).collect(),
        links: Links { delay, jitter, bytes_per_second },
        clients,
        programs,

        // Every run mode is supported.
        places: RunMode::ALL.into(),
        left_out: Vec::new(),

        // Unlike a lesson, this experiment has no texts, faults or expected results.
        title: Text::default(),
        about: Text::default(),
        focus: Focus::default(),
        opening: Opening { at: Duration::ZERO, question: Text::default(), asks: Vec::new() },
        faults: Vec::new(),
        facts: Vec::new(),
    }
}

/// The cluster to start. Every broker is also a controller, as with `steplog cluster`.
fn build_cluster(options: &JavaOptions) -> Cluster {
    let delay_ms = KAFKA_INITIAL_REBALANCE_DELAY.as_ms();
    let node = |id| ServerNode {
        id,
        roles: vec![Role::Broker, Role::Controller],
        config: BTreeMap::from_iter([(INITIAL_REBALANCE_DELAY_KEY.to_owned(), delay_ms.to_string())]),
    };

    // With an existing cluster, the one node is a placeholder that is never started.
    let node_count = options.brokers.unwrap_or(1);
    let nodes = (1..).take(node_count).map(node).collect();
    Cluster { nodes, features: BTreeMap::new(), rules_off: Vec::new() }
}
