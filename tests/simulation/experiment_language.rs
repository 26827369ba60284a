//! Replicas, elections and faults in experiment files: parsing, error messages and simulated results.

use std::sync::Arc;

use steplog::experiment::{Experiment, Lab, Measures};
use steplog::internals::experiment::{FaultKind, NodeSelector, Party, StopMode, Until, When};
use steplog::native::experiment::{FileError, read};
use steplog::node::Duration;
use steplog::sim::NoTrace;

/// A complete experiment file around the sections under test.
fn file(cluster: &str, rest: &str) -> String {
    format!(
        r#"
seed = 1
places = ["page", "run"]
title = {{ en = "t", zh = "t" }}
about = {{ en = "a", zh = "a" }}
focus = {{ nodes = [1], topics = [], apis = [] }}
opening = {{ at = "0 ms", question = {{ en = "q", zh = "q" }} }}

[[left_out]]
place = "real"
reason = {{ en = "r", zh = "r" }}

[[left_out]]
place = "bootstrap"
reason = {{ en = "r", zh = "r" }}

{cluster}

[[cluster.node]]
id = 1
roles = ["broker", "controller"]

{rest}
"#
    )
}

pub fn experiment(cluster: &str, rest: &str) -> Result<Experiment, FileError> {
    read("made-up", "experiment.toml", &file(cluster, rest))
}

pub const TOPIC: &str = "[[topic]]\nname = \"t\"\nassignment = [[1], [1]]\n";

pub fn client(name: &str, kind: &str, program: &str) -> String {
    format!("[[client]]\nname = \"{name}\"\nkind = \"{kind}\"\nprogram = \"\"\"\n{program}\n\"\"\"\n")
}

fn fault(keys: &str) -> String {
    format!("[[fault]]\n{keys}\n")
}

#[test]
fn a_fault_is_parsed_with_its_target_and_end() {
    let admin = client("operator", "admin", "x = quorum()\nreach known\nwait 5 ms\nreach over");
    let producer = client("producer", "producer", "send(t, v)");
    let faults = [
        "kind = \"power-cut\"\nnode = \"x.controller\"\nwhen = \"reached(known)\"\nbatches = 5\nstart_when = \"reached(over)\"",
        "kind = \"cut-link\"\nbetween = [\"producer\", 1]\none_way = true\nat = \"1 s\"\nlasts = \"2 s\"",
        "kind = \"shutdown\"\nnode = 1\nat = \"1 s\"\nstart_after = \"500 ms\"\nboot_ms = 20",
    ];
    let faults = faults.map(fault).concat();
    let experiment = experiment("", &[TOPIC, &admin, &producer, &faults].concat()).unwrap_or_else(|e| panic!("{e}"));
    assert_eq!((experiment.topics[0].partitions, experiment.topics[0].replication_factor), (2, 1));
    let FaultKind::Down {
        node: NodeSelector::Expression(_),
        how: StopMode::PowerCut { batches: Some(5) },
        restart: Some(restart),
    } = &experiment.faults[0].what
    else {
        panic!("{:?}", experiment.faults[0])
    };
    assert!(matches!(restart.when, Until::Once(_)));
    let between = [Party::Client("producer".to_string()), Party::Node(1)];
    let ends = Until::After(Duration::from_ms(2_000));
    assert_eq!(experiment.faults[1].what, FaultKind::CutLink { between, one_way: true, ends });
    assert_eq!(experiment.faults[1].begins, When::At(Duration::from_ms(1_000)));
    let FaultKind::Down { how: StopMode::Shutdown, restart: Some(restart), .. } = &experiment.faults[2].what else {
        panic!()
    };
    assert_eq!((&restart.when, restart.boot), (&Until::After(Duration::from_ms(500)), Duration::from_ms(20)));
}

#[test]
fn invalid_cluster_topic_and_fault_keys_are_reported_with_a_hint() {
    let producer = client("producer", "producer", "send(t, v)");
    let cases = [
        (
            "[cluster]\nfeatures = { \"eligible.leader.replica.version\" = 0 }",
            "",
            "there is no feature `eligible.leader.replica.version` (did you mean `eligible.leader.replicas.version`?)",
        ),
        (
            "[cluster]\nfeatures = { \"eligible.leader.replicas.version\" = 2 }",
            "",
            "`eligible.leader.replicas.version` has a level from 0 to 1",
        ),
        (
            "[cluster]\nrules_off = [\"truncation-by-leader-epochs\"]",
            "",
            "invalid value `truncation-by-leader-epochs` (did you mean `truncation-by-leader-epoch`?)",
        ),
        ("", "[[topic]]\nname = \"u\"\nassignment = [[1, 2]]", "there is no broker 2"),
        (
            "",
            "[[topic]]\nname = \"u\"\nassignment = [[1], []]",
            "`assignment` needs the same number of different brokers for each partition, e.g. [[1, 2], [2, 3]]",
        ),
        (
            "",
            "[[topic]]\nname = \"u\"\nassignment = [1, 2]",
            "`assignment` must be a list of lists of nodes, e.g. [[1, 2], [2, 3]]",
        ),
        (
            "",
            "[[fault]]\nkind = \"cut-link\"\nbetween = [1, \"producr\"]",
            "there is no client `producr` (did you mean `producer`?)",
        ),
        (
            "",
            "[[fault]]\nkind = \"cut-link\"\nbetween = [1]",
            "`between` names the two ends of a link: nodes by id, clients by name, e.g. [1, \"reader\"]",
        ),
        (
            "",
            "[[fault]]\nkind = \"pause\"\nnode = 1\nat = \"1 s\"\nlasst = \"1 s\"",
            "[[fault]] has no key `lasst` (did you mean `lasts`?)",
        ),
        (
            "",
            "[[fault]]\nkind = \"kill\"\nnode = \"count(okk)\"\nat = \"1 s\"",
            "there is no measure or counter `okk` (did you mean `ok`?)",
        ),
        (
            "",
            "[[fault]]\nkind = \"kill\"\nnode = 1\nat = \"1 s\"\nboot_ms = 5",
            "`boot_ms` needs a `start_at`, `start_after` or `start_when`",
        ),
        (
            "",
            "[[fault]]\nkind = \"kill\"\nnode = 1\nat = \"1 s\"\nstart_at = \"2 s\"\nstart_after = \"2 s\"",
            "give only one of `start_at`, `start_after` and `start_when`",
        ),
        (
            "[cluster.config]\n\"log.dirs\" = \"/one,/two\"",
            "[[fault]]\nkind = \"log-dir-fails\"\nnode = 1\nlog_dir = 2\nat = \"1 s\"",
            "`log_dir` counts from 0, and node 1 has 2 in `log.dirs`",
        ),
    ];
    for (cluster, rest, expected) in cases {
        let error = experiment(cluster, &[TOPIC, &producer, rest].concat()).expect_err(expected);
        assert_eq!(error.message.to_string(), expected);
    }
    let real = file("[cluster]\nrules_off = [\"truncation-by-leader-epoch\"]", TOPIC)
        .replace("\"page\", \"run\"", "\"page\", \"run\", \"real\"")
        .replacen("[[left_out]]\nplace = \"real\"\nreason = { en = \"r\", zh = \"r\" }\n", "", 1);
    let error = read("made-up", "experiment.toml", &real).expect_err("rules cannot be disabled on real nodes");
    assert!(
        error
            .message
            .to_string()
            .contains("rules cannot be disabled on real nodes"),
        "{error}"
    );
}

pub fn measured(rest: &str) -> Measures {
    measured_with(TOPIC, rest)
}

/// Runs the experiment to completion.
fn measured_with(topic: &str, rest: &str) -> Measures {
    let experiment = experiment("", &[topic, rest].concat()).unwrap_or_else(|error| panic!("{error}"));
    let mut lab = Lab::new(Arc::new(experiment), None).unwrap_or_else(|error| panic!("{error}"));
    lab.warm_up(&mut NoTrace).unwrap_or_else(|error| panic!("{error}"));
    lab.run(None, &mut NoTrace);
    let measures = lab.programs().measures().clone();
    assert_eq!(measures.failures, []);
    measures
}

#[test]
fn a_node_expression_is_evaluated_when_its_own_fault_begins() {
    let producer = client("producer", "producer", "wait 100 ms\nsend(t, v)\nflush\nwait 2 s");
    let first = fault("kind = \"pause\"\nnode = 1\nat = \"10 ms\"\nlasts = \"10 ms\"");
    // This is 0 during the first fault, and 1 after the send.
    let second = fault("kind = \"pause\"\nnode = \"count(ok)\"\nat = \"1 s\"\nlasts = \"10 ms\"");
    let measures = measured(&[producer, first, second].concat());
    assert_eq!(measures.fault_at.get(&1), Some(&Duration::from_ms(1_000)));
}

fn holds(measures: &Measures, condition: &str) -> bool {
    use steplog::internals::experiment::{Names, QueryKind};
    use steplog::internals::script::parse_fact;
    let kept = vec![("x", QueryKind::Describe), ("ends", QueryKind::Offsets), ("held", QueryKind::Logs)];
    let names = Names { results: kept, nodes: vec![1], labels: vec!["over"], ..Names::default() };
    parse_fact(condition, &names)
        .unwrap_or_else(|error| panic!("{condition}: {error}"))
        .0
        .holds(measures)
}

#[test]
fn an_admin_client_reads_partition_state_offsets_and_logs() {
    let producer = client("producer", "producer", "repeat 5:\n  await send(t, v{i}, partition 1)\nclose");
    let admin = client(
        "operator",
        "admin",
        "wait for producer\nwait until latest(t-1) == 5\nx = describe(t-1)\ndelete_records(t-1, 2)\nends = offsets(t-1)\n\
         held = logs(t-1)\nelect(t-1, preferred)\n  on error: print \"{class}\"\n\
         create_topic(u, partitions 1, replication_factor 4)\n  on error: print \"{class}\"",
    );
    let measures = measured(&[producer, admin].concat());
    for condition in [
        "x.leader == 1 and x.leader_epoch == 0 and x.replicas == [1] and x.isr == [1]",
        "ends.earliest == 2 and ends.latest == 5",
        "held.log_start == [2] and held.log_end == [5] and held.high_watermark == [5] and held.epochs == [\"0@2\"]",
        "printed == [\"ElectionNotNeededException\", \"InvalidReplicationFactorException\"]",
    ] {
        assert!(holds(&measures, condition), "{condition}: {:?} {:?}", measures.kept, measures.printed);
    }
}

#[test]
fn a_power_cut_loses_unflushed_batches() {
    let producer = client("producer", "producer", "repeat 5:\n  await send(t, v{i}, partition 0)\nclose");
    let admin =
        client("operator", "admin", "wait for producer\nreach over\nwait until serving_at(1) > 0\nheld = logs(t-0)");
    let cut = |keys: &str| {
        fault(&format!("kind = \"power-cut\"\nnode = 1\nwhen = \"reached(over)\"\nstart_after = \"2 s\"\n{keys}"))
    };
    let left = |keys: &str| measured(&[producer.clone(), admin.clone(), cut(keys)].concat());
    assert!(holds(&left("batches = 2"), "held.log_end == [3]"));
    assert!(holds(&left(""), "held.log_end == [0]"));
    let flushed = TOPIC.to_string() + "config = { \"flush.messages\" = 2 }\n";
    let measures = measured_with(&flushed, &[producer.clone(), admin.clone(), cut("")].concat());
    assert!(holds(&measures, "held.log_end == [4]"), "every other append waits for the disk");
}

#[test]
fn a_controlled_shutdown_loses_no_records() {
    let producer = client("producer", "producer", "repeat 5:\n  await send(t, v{i}, partition 0)\nclose");
    let admin =
        client("operator", "admin", "wait for producer\nreach over\nwait until serving_at(1) > 0\nheld = logs(t-0)");
    let shutdown = fault("kind = \"shutdown\"\nnode = 1\nwhen = \"reached(over)\"\nstart_after = \"1 ms\"");
    let measures = measured(&[producer, admin, shutdown].concat());
    assert!(holds(&measures, "held.log_end == [5] and dead_at(1) >= reached_at(over)"));
}
