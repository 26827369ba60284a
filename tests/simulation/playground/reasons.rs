//! The reasons of a scene. Every reason that is shown under random faults is checked against the cluster's state.
//!
//! A reason is read as the reader reads it, from its English text. The faults that it may name are those that the test
//! has injected. `STEPLOG_RANDOM_SEEDS=50` makes the test longer.

use std::collections::BTreeSet;

use regex_lite::{Captures, Regex};
use serde_json::{Value as Json, json};
use steplog::internals::view::{GroupView, PartitionView, ProcessStatus, ReplicaView};
use steplog::node::Rng;

use super::random::{pick, setting};
use super::*;

const NODES: [i32; 3] = [1, 2, 3];
const TOPICS: [&str; 3] = ["orders", "single", "empty"];
const STEPS: usize = 60;

/// What the test has done, which it knows without the engine.
#[derive(Default)]
struct Actions {
    killed: BTreeSet<i32>,
    /// A restarted node takes time to serve, and exits if it finds no controller.
    restarted: BTreeSet<i32>,
    paused: BTreeSet<i32>,
    isolated: BTreeSet<i32>,
    /// The groups in which a consumer has crashed.
    crashed_in: BTreeSet<String>,
    /// The topic of each consumer.
    topics: BTreeMap<String, String>,
    /// The consumers with `auto.offset.reset=latest` whose group had no offsets when they last started.
    resets_to_latest: BTreeSet<String>,
}

impl Actions {
    /// Records a control that was accepted in this scene.
    fn add(&mut self, control: &Control, scene: &Scene) {
        match control {
            Control::Node { node, command } => self.add_node_command(*node, *command),
            Control::AddConsumer { name, topics, config, .. } => {
                self.topics.insert(name.clone(), topics[0].clone());
                if config["auto.offset.reset"] == "latest" {
                    self.resets_to_latest.insert(name.clone());
                }
            }
            Control::Client { name, command } => {
                let card = scene.clients.iter().find(|card| card.name == *name).unwrap();
                self.crashed_in.extend(card.group.clone());

                let group = scene
                    .groups
                    .iter()
                    .find(|group| Some(&group.id) == card.group.as_ref());
                let has_offsets = |group: &GroupView| {
                    let mut partitions = scene.partitions.iter().filter(|log| log.topic == self.topics[name]);
                    partitions.all(|log| committed(group, log).is_some())
                };
                if *command == ClientCommand::Restart && group.is_some_and(has_offsets) {
                    self.resets_to_latest.remove(name);
                }
            }
            _ => {}
        }
    }

    fn add_node_command(&mut self, node: i32, command: NodeCommand) {
        match command {
            NodeCommand::Kill => {
                self.killed.insert(node);
                self.paused.remove(&node);
            }
            NodeCommand::Start => {
                self.killed.remove(&node);
                self.restarted.insert(node);
            }
            NodeCommand::Pause => _ = self.paused.insert(node),
            NodeCommand::Resume => _ = self.paused.remove(&node),
            NodeCommand::Isolate => _ = self.isolated.insert(node),
            NodeCommand::Reconnect => _ = self.isolated.remove(&node),
            other => panic!("the test does not use {other:?}"),
        }
    }
}

fn committed(group: &GroupView, log: &PartitionView) -> Option<i64> {
    let mut offsets = group.offsets.iter();
    offsets
        .find(|offset| offset.partition.topic == log.topic && offset.partition.partition == log.partition)?
        .committed
}

fn leader_log(log: &PartitionView) -> Option<&ReplicaView> {
    log.replicas.iter().find(|replica| Some(replica.node) == log.leader)
}

fn has_records(log: &PartitionView) -> bool {
    leader_log(log).is_none_or(|leader| leader.log_end > leader.log_start)
}

/// The state in which a client is given a reason.
struct State<'a> {
    actions: &'a Actions,
    scene: &'a Scene,
    card: &'a ClientView,
}

impl State<'_> {
    fn partition(&self, name: &str) -> &PartitionView {
        let mut all = self.scene.partitions.iter();
        all.find(|log| format!("{}-{}", log.topic, log.partition) == name)
            .unwrap()
    }

    fn subscribed(&self) -> impl Iterator<Item = &PartitionView> {
        let topic = &self.actions.topics[&self.card.name];
        self.scene.partitions.iter().filter(move |log| log.topic == *topic)
    }

    fn group(&self) -> Option<&GroupView> {
        let mut groups = self.scene.groups.iter();
        groups.find(|group| Some(&group.id) == self.card.group.as_ref())
    }

    fn is_in_state(&self, node: i32, words: &str) -> bool {
        let Actions { killed, restarted, paused, isolated, .. } = self.actions;
        let status = self.scene.nodes.iter().find(|view| view.id == node).unwrap().status;
        match words {
            "down" => killed.contains(&node) || (restarted.contains(&node) && status == ProcessStatus::Crashed),
            "still starting" => restarted.contains(&node) && status == ProcessStatus::Starting,
            "paused" => paused.contains(&node),
            "unreachable" => isolated.contains(&node),
            _ => false,
        }
    }

    fn has_fault(&self, node: i32) -> bool {
        let states = ["down", "still starting", "paused", "unreachable"];
        states.iter().any(|words| self.is_in_state(node, words))
    }

    fn has_working_leader(&self, log: &PartitionView) -> bool {
        log.leader.is_some_and(|leader| !self.has_fault(leader))
    }

    /// Whether a write with `acks=all` has reached a working leader's checks.
    fn needs_replicas(&self, log: &PartitionView) -> bool {
        self.card.acks.as_deref() == Some("all") && self.has_working_leader(log)
    }
}

fn number(text: &str) -> i32 {
    text.parse().unwrap()
}

type Predicate = fn(&State<'_>, &Captures<'_>) -> bool;

/// Each reason's words, and what must hold while it is shown. Where a reason names a partition, that is group 1.
const CLAIMS: &[(&str, Predicate)] = &[
    (r"`(\S+)`[a-z ]*: the partition has no leader\.", |state, words| state.partition(&words[1]).leader.is_none()),
    (r"`(\S+)`[a-z ]*: the partition has no leader, because every broker that stores it is down", |state, words| {
        let log = state.partition(&words[1]);
        log.leader.is_none()
            && log
                .replicas
                .iter()
                .all(|replica| state.is_in_state(replica.node, "down"))
    }),
    (r"`(\S+)`[a-z ]*: the leader, broker (\d), is (still starting|\w+)", |state, words| {
        let node = number(&words[2]);
        state.partition(&words[1]).leader == Some(node) && state.is_in_state(node, &words[3])
    }),
    (r"`(\S+)`.*the leader waits for broker (\d), which is in the ISR but is (still starting|\w+)", |state, words| {
        let log = state.partition(&words[1]);
        let follower = number(&words[2]);
        state.needs_replicas(log)
            && leader_log(log).is_some_and(|leader| leader.high_watermark < leader.log_end)
            && log.isr.contains(&follower)
            && state.is_in_state(follower, &words[3])
    }),
    (r"`(\S+)`.*the leader needs (\d) replicas in the ISR .* but has (\d)", |state, words| {
        let log = state.partition(&words[1]);
        let named = (words[2].parse(), words[3].parse());
        state.needs_replicas(log) && named == (Ok(log.min_isr), Ok(log.isr.len())) && log.isr.len() < log.min_isr
    }),
    (r"`(\S+)`.*does not know yet that broker (\d) is the leader", |state, words| {
        state.partition(&words[1]).leader == Some(number(&words[2]))
    }),
    // These name no fault, so the partition must have none to name.
    (r"`(\S+)`.*: (the producer has (had no response|not sent|no producer id)|the last error)", |state, words| {
        state.has_working_leader(state.partition(&words[1]))
    }),
    (r"has not received the metadata", |state, _| NODES.iter().any(|node| !state.has_fault(*node))),
    (r": no broker is running", |state, _| NODES.iter().all(|node| state.is_in_state(*node, "down"))),
    (
        r": broker 1 is (still starting|\w+).*broker 2 is (still starting|\w+).*3 is (still starting|\w+)",
        |state, words| {
            NODES
                .iter()
                .all(|node| state.is_in_state(*node, &words[*node as usize]))
        },
    ),
    (r"its coordinator, broker (\d), is (still starting|\w+)", |state, words| {
        state.is_in_state(number(&words[1]), &words[2])
    }),
    (r"the group has no coordinator", |state, _| {
        state
            .group()
            .is_none_or(|group| state.has_fault(group.coordinator.node))
    }),
    (r"A member of the group `(\S+)` has gone without leaving", |state, words| {
        let is_alive = |card: &&ClientView| card.group == state.card.group && card.status == ProcessStatus::Running;
        let alive = state.scene.clients.iter().filter(is_alive);
        state.actions.crashed_in.contains(&words[1]) && state.group().unwrap().members.len() > alive.count()
    }),
    (r"waiting for the group `(\S+)` to assign partitions\.$", |state, words| {
        let is_running_member =
            state.card.group.as_deref() == Some(&words[1]) && state.card.status == ProcessStatus::Running;
        is_running_member && state.card.assignment.is_empty()
    }),
    (r"The group `(\S+)` lists partitions for it", |state, words| {
        state.card.group.as_deref() == Some(&words[1]) && !state.card.assignment.is_empty()
    }),
    (r"has given it no partition", |state, _| {
        let assigned = state
            .group()
            .unwrap()
            .members
            .iter()
            .map(|member| member.assignment.len());
        state.card.assignment.is_empty() && assigned.sum::<usize>() >= state.subscribed().count()
    }),
    (r"There are no records in `(\S+)` yet", |state, words| {
        let logs = state.scene.partitions.iter().filter(|log| log.topic == words[1]);
        logs.flat_map(|log| &log.replicas)
            .all(|replica| replica.high_watermark == replica.log_start)
    }),
    (r"Its partitions have no records", |state, _| {
        state.subscribed().any(has_records) && !state.subscribed().all(has_records)
    }),
    (r"records of `(\S+)` are above the high watermark", |state, words| {
        leader_log(state.partition(&words[1])).is_some_and(|leader| leader.high_watermark < leader.log_end)
    }),
    (r"because `auto.offset.reset` is `latest`", |state, _| {
        state.actions.resets_to_latest.contains(&state.card.name) && state.subscribed().any(has_records)
    }),
    (r"has already committed all existing", |state, _| {
        let is_committed = |group, log| leader_log(log).is_some_and(|end| committed(group, log) == Some(end.log_end));
        state
            .group()
            .is_none_or(|group| state.subscribed().any(|log| is_committed(group, log)))
    }),
];

fn random_control(rng: &mut Rng) -> Control {
    let id = pick(rng, &NODES);
    let topic = pick(rng, &TOPICS);
    let consumer = pick(rng, &["c1", "c3", "c4", "c5", "c6"]);
    match rng.next_u64() % 16 {
        0..=2 => node(id, pick(rng, &[NodeCommand::Kill, NodeCommand::Kill, NodeCommand::Pause, NodeCommand::Isolate])),
        3..=8 => node(id, pick(rng, &[NodeCommand::Start, NodeCommand::Resume, NodeCommand::Reconnect])),
        9..=12 => Control::Send {
            client: pick(rng, &["Producer", "all", "one"]).into(),
            topic: pick(rng, &["orders", "orders", "single"]).into(),
            key: Some(format!("k{id}")),
            value: Some("v".into()),
            partition: None,
        },
        13 => client(consumer, pick(rng, &[ClientCommand::Crash, ClientCommand::Restart])),
        _ => {
            let reset = ("auto.offset.reset", pick(rng, &["earliest", "latest"]));
            let protocol = ("group.protocol", pick(rng, &["classic", "consumer"]));
            add_consumer(consumer, topic, &format!("{topic}-{}", protocol.1), &[reset, protocol])
        }
    }
}

/// Runs one seed. Returns the index of each claim that was made, and the reasons that were false or unknown.
fn check_seed(seed: u64, patterns: &[Regex]) -> (BTreeSet<usize>, Vec<String>) {
    let mut rng = Rng::new(seed);
    let mut playground = Playground::open("playground");
    playground
        .act(create_topic("single", 1, 1))
        .act(create_topic("empty", 1, 3))
        .act(add_producer("all", &[]))
        .act(add_producer("one", &[("acks", "1")]))
        .wait(3_000);
    let mut actions = Actions { topics: config(&[("c1", "orders"), ("c2", "orders")]), ..Actions::default() };

    let mut made = BTreeSet::new();
    let mut violations = Vec::new();
    let mut scene = playground.scene();
    for step in 0..STEPS {
        let control = loop {
            let control = random_control(&mut rng);
            if playground.0.apply(UserAction::Control(control.clone())).is_ok() {
                break control;
            }
        };
        actions.add(&control, &scene);
        scene = playground.wait(pick(&mut rng, &[50, 1_200, 1_200, 4_000])).scene();

        let json = serde_json::to_value(&scene).unwrap();
        for reason in json["reasons"].as_array().into_iter().flatten() {
            let text = english(reason);
            let card = scene
                .clients
                .iter()
                .find(|card| reason["subject"] == card.name)
                .unwrap();
            let state = State { actions: &actions, scene: &scene, card };

            let mut claims = patterns.iter().enumerate();
            let claim = claims.find_map(|(index, pattern)| Some((index, pattern.captures(text)?)));
            match claim {
                Some((index, words)) if CLAIMS[index].1(&state, &words) => _ = made.insert(index),
                Some(_) => violations.push(format!("seed {seed}, step {step}, {}: false: {text}", card.name)),
                None => violations.push(format!("seed {seed}, step {step}, {}: unknown: {text}", card.name)),
            }
        }
    }
    (made, violations)
}

fn english(reason: &Json) -> &str {
    reason["why"]["en"].as_str().unwrap()
}

#[test]
fn every_reason_is_true_under_random_faults() {
    let patterns: Vec<Regex> = CLAIMS.iter().map(|(words, _)| Regex::new(words).unwrap()).collect();
    let mut unmade: BTreeSet<usize> = (0..CLAIMS.len()).collect();
    let mut violations = Vec::new();
    for seed in 1..=setting("STEPLOG_RANDOM_SEEDS", 7) {
        let (made, found) = check_seed(seed, &patterns);
        unmade.retain(|index| !made.contains(index));
        violations.extend(found);
    }

    assert!(violations.is_empty(), "{}", violations.join("\n"));
    // A run without reasons would pass too.
    let unmade: Vec<&str> = unmade.into_iter().map(|index| CLAIMS[index].0).collect();
    assert!(unmade.len() <= CLAIMS.len() / 4, "too many reasons were never shown: {unmade:#?}");
}

const CONSUME: &str = "kafka-console-consumer --bootstrap-server localhost:9092 --topic loans";

impl Playground {
    /// A cluster with one broker, whose topic `loans` has these records.
    fn with_loans(values: &[&str]) -> Playground {
        let mut playground = Playground::open("playground-single");
        playground
            .act(create_topic("loans", 1, 1))
            .act(add_producer("p", &[]))
            .wait(1_000);
        for value in values {
            playground.act(send("p", "loans", value)).wait(100);
        }
        playground
    }

    /// The scene of a code block, which also has the tools that have ended.
    fn block_scene(&self) -> Scene {
        let options = json!({ "columns": 100, "chips": 100, "toolsSinceUs": 0 });
        self.0.scene(&serde_json::from_value(options).unwrap()).unwrap()
    }

    fn reason(&self, subject: &str) -> String {
        let scene = serde_json::to_value(self.block_scene()).unwrap();
        let reasons = scene["reasons"].as_array().into_iter().flatten();
        reasons
            .filter(|reason| reason["subject"] == subject)
            .map(english)
            .collect()
    }

    #[track_caller]
    fn assert_reason(&self, subject: &str, words: &str) {
        let reason = self.reason(subject);
        assert!(reason.contains(words), "{reason}");
    }

    /// The values on each console consumer's card.
    fn received_by_tools(&self) -> Vec<Vec<String>> {
        let values = |card: &ClientView| {
            let items = serde_json::to_value(&card.received.items).unwrap();
            let items = items.as_array().unwrap().iter();
            items
                .map(|item| item["record"]["value"].as_str().unwrap().to_owned())
                .collect()
        };
        let cards = self.block_scene().clients;
        cards
            .iter()
            .filter(|card| card.name.starts_with("terminal-"))
            .map(values)
            .collect()
    }
}

#[test]
fn a_partition_whose_only_replica_is_down_is_not_blamed_on_acks() {
    let mut playground = Playground::open("playground");
    playground.act(create_topic("loans", 1, 1)).wait(1_000);
    playground.act(send("Producer", "loans", "atlas")).wait(3_000);
    let partitions = playground.scene().partitions;
    let leader = partitions
        .iter()
        .find(|log| log.topic == "loans")
        .unwrap()
        .leader
        .unwrap();

    playground
        .act(node(leader, NodeCommand::Kill))
        .act(send("Producer", "loans", "novel"))
        .wait(2_000);
    playground.assert_reason("Producer", &format!("the leader, broker {leader}, is down"));
    playground
        .wait(20_000)
        .assert_reason("Producer", "no leader, because every broker that stores it is down");
}

#[test]
fn a_consumer_that_has_ended_keeps_its_reason() {
    let mut playground = Playground::with_loans(&["atlas"]);
    let read = line(0, &format!("{CONSUME} --group desk --timeout-ms 5000"));
    playground.act(read.clone()).wait(8_000);
    assert_eq!(playground.block_scene().clients.last().unwrap().status, ProcessStatus::Closed);
    playground.assert_reason("terminal-0", "A new group starts at the end of the log");

    // The reason is the one at its end, whatever has happened since.
    playground
        .act(read)
        .wait(8_000)
        .act(send("p", "loans", "novel"))
        .wait(1_000);
    playground.assert_reason("terminal-0", "Before it ended: The group `desk` has already committed");
    playground.assert_reason("terminal-0/consumer-1", "A new group starts at the end of the log");

    playground
        .act(line(0, &format!("{CONSUME} --partition 0 --max-messages 1")))
        .wait(1_000);
    playground.assert_reason("terminal-0", "It started at the end of the log");
    playground.act(send("p", "loans", "poems")).wait(1_000);
    assert_eq!(playground.reason("terminal-0"), "");
}

#[test]
fn kcat_is_told_a_setting_because_it_lacks_the_console_consumers_option() {
    let mut playground = Playground::with_loans(&["atlas"]);
    playground
        .act(line(0, "kcat -b localhost:9092 -G desk loans"))
        .wait(8_000);
    playground.assert_reason("terminal-0", "`auto.offset.reset` is `latest`");
}

#[test]
fn a_consumer_is_told_what_has_put_it_past_the_records() {
    let mut playground = Playground::with_loans(&[]);
    playground
        .act(add_producer("tx", &[("transactional.id", "tx")]))
        .wait(2_000);
    playground
        .act(transaction("tx", TransactionControl::Begin))
        .act(send("tx", "loans", "atlas"))
        .wait(2_000);
    playground
        .act(transaction("tx", TransactionControl::Abort))
        .wait(1_000);

    playground.act(add_consumer("c", "loans", "desk", &[("isolation.level", "read_committed")]));
    playground
        .wait(4_000)
        .assert_reason("c", "belong to aborted transactions");
}

#[test]
fn a_card_has_the_records_that_its_tool_has_printed() {
    let mut playground = Playground::with_loans(&["atlas", "novel", "poems", "diary"]);
    let desk = format!("{CONSUME} --group desk --from-beginning --max-messages 2");
    playground
        .act(line(0, &format!("{desk}; kcat -b localhost:9092 -C -t loans -c 3")))
        .wait(8_000);
    assert_eq!(playground.received_by_tools(), [vec!["atlas", "novel"], vec!["atlas", "novel", "poems"]]);

    playground
        .act(line(0, "for i in 1 2 3 4 5; do kcat -b localhost:9092 -C -t loans -c 1; done"))
        .wait(8_000);
    assert_eq!(playground.received_by_tools(), [["atlas"]; 4]);
}
