//! Every variant of three known data-loss scenarios, with and without eligible leader replicas (ELR), compared with
//! Apache Kafka 4.3.0. The experiments of the same names show selected variants.

use serde_json::Value;

use super::{THREE_BROKERS, check_scenario};

/// One variant: a schedule in seconds, and the expected results.
struct Variant {
    /// Kafka's results, by step name.
    recorded: Value,
    scenario: String,
    facts: Vec<(String, String)>,
    acked: u64,
}

impl Variant {
    /// `name` also determines min.insync.replicas and unclean.leader.election.enable.
    fn new(failure: &str, elr: u8, name: &str) -> Variant {
        println!("{failure}, eligible.leader.replicas.version {elr}, {name}");
        let compressed = include_bytes!("../../fixtures/controller/failures.json.gz");
        let all: Value = serde_json::from_reader(flate2::read::GzDecoder::new(&compressed[..])).expect("JSON");
        let recorded = all
            .pointer(&format!("/{failure}/elr{elr}/{name}"))
            .expect("a recorded variant")
            .clone();
        let min_isr = if name.contains("min1") { 1 } else { 2 };
        let unclean = name.ends_with("unclean");
        let scenario = format!(
            r#"
[cluster]
config = {{ "broker.session.timeout.ms" = 3000, "broker.heartbeat.interval.ms" = 500 }}
features = {{ "eligible.leader.replicas.version" = {elr} }}
{THREE_BROKERS}
[[cluster.node]]
id = 100
roles = ["controller"]
[[topic]]
name = "t"
assignment = [[1, 2, 3]]
config = {{ "min.insync.replicas" = {min_isr}, "unclean.leader.election.enable" = {unclean} }}
"#
        );
        Variant { recorded, scenario, facts: Vec::new(), acked: 0 }
    }

    fn client(&mut self, at: u32, kind: &str, program: &str) {
        self.scenario += &format!(
            "[[client]]\nname = \"{kind}{at}\"\nkind = \"{kind}\"\nprogram = '''\nwait {at} s\n{program}\nclose\n'''\n"
        );
    }

    fn send(&mut self, at: u32, records: u32, step: &str) {
        self.client(at, "producer", &format!("repeat {records} every 50 ms:\n  send(t, v{at}-{{i}})"));
        self.scenario += &format!(
            "config = {{ acks = {}, 'linger.ms' = 0, 'delivery.timeout.ms' = 5000, 'request.timeout.ms' = 3000 }}\n",
            self.recorded[step]["acks"]
        );
        self.acked += self.recorded[step]["acked"].as_u64().expect(step);
    }

    /// Adds a fault on each node. `kind` is the TOML value of the fault's `kind`, followed by any further keys.
    fn outage(&mut self, nodes: &[i32], kind: &str, from: u32, to: u32) {
        let ends = if kind == PAUSE { "lasts" } else { "start_after" };
        for node in nodes {
            self.scenario +=
                &format!("[[fault]]\nkind = {kind}\nnode = {node}\nat = '{from} s'\n{ends} = '{} s'\n", to - from);
        }
    }

    /// Expects Kafka's leader and ISR and ELR sizes. Either follower may lead, depending on heartbeat timing.
    fn describe(&mut self, at: u32, step: &str) {
        self.client(at, "admin", &format!("{step} = describe(t-0)"));
        let line = self.recorded[step].as_str().expect(step);
        let field = |name: &str| {
            let value = line
                .split(' ')
                .skip_while(|word| *word != name)
                .nth(1)
                .unwrap_or_default();
            value
                .split(',')
                .filter_map(|id| id.parse().ok())
                .collect::<Vec<i32>>()
        };
        let leader = match field("Leader:")[..] {
            [] => "-1",
            [1] => "1",
            _ => "{ min = 2, max = 3 }",
        };
        self.facts.push((format!("{step}.leader"), leader.to_owned()));
        for (ours, theirs) in [("isr", "Isr:"), ("elr", "Elr:"), ("last_known_elr", "LastKnownElr:")] {
            self.facts
                .push((format!("count({step}.{ours})"), field(theirs).len().to_string()));
        }
    }

    /// Expects Kafka's log end offsets, and three identical logs.
    fn logs(&mut self, at: u32, step: &str) {
        let end = |broker: &str| {
            self.recorded[step][broker]
                .as_str()
                .expect(step)
                .split([' ', ';'])
                .nth(2)
                .expect("an end")
        };
        self.facts
            .push(("held.log_end".to_owned(), format!("[{}]", ["b1", "b2", "b3"].map(end).join(", "))));
        self.logs_agree(at);
    }

    fn logs_agree(&mut self, at: u32) {
        self.client(at, "admin", "held = logs(t-0)\nfinally = describe(t-0)");
        self.facts
            .push(("count(distinct(held.digest))".to_owned(), "1".to_owned()));
    }

    fn check(mut self) {
        self.facts.push(("count(ok)".to_owned(), self.acked.to_string()));
        let facts: Vec<(&str, &str)> = self.facts.iter().map(|(is, expected)| (&**is, &**expected)).collect();
        check_scenario(&self.scenario, &facts);
    }
}

const PAUSE: &str = "'pause'";
const KILL: &str = "'kill'";
const TEN_UNFLUSHED: &str = "'power-cut'\nbatches = 10";

#[test]
fn an_unflushed_leader_loses_the_same_records_as_in_kafka() {
    for elr in [0, 1] {
        for (name, followers, leader) in
            [("stop", PAUSE, TEN_UNFLUSHED), ("kill", KILL, TEN_UNFLUSHED), ("flushed", KILL, KILL)]
        {
            let mut variant = Variant::new("unflushed-leader", elr, name);
            variant.send(1, 20, "send_before");
            variant.outage(&[2, 3], followers, 4, 35);
            variant.describe(9, "describe_1_followers_away");
            variant.outage(&[1], leader, 18, 23);
            variant.describe(26, "describe_2_ex_leader_back_alone");
            variant.send(42, 5, "send_after");
            variant.logs(50, "logs_4_after_new_sends");
            variant.check();
        }
    }
}

/// The broker that is fenced last becomes the leader. That depends on timing, in Kafka too.
#[test]
fn a_crash_of_all_replicas_loses_the_tail_only_if_the_unflushed_one_is_reelected() {
    for elr in [0, 1] {
        let mut variant = Variant::new("unflushed-leader", elr, "together");
        variant.send(1, 20, "send_before");
        variant.outage(&[1], TEN_UNFLUSHED, 4, 10);
        variant.outage(&[2, 3], KILL, 4, 10);
        variant.logs_agree(20);
        let fact = "finally.leader == 1 and held.log_end == [10, 10, 10] or finally.leader > 1 and held.log_end == [20, 20, 20]";
        variant.facts.push((fact.to_owned(), "true".to_owned()));
        variant.check();
    }
}

/// Pauses the followers, writes to the leader alone, and crashes it. The followers resume; it restarts at 50 s.
fn leader_alone(variant: &mut Variant, records: u32, crash: &str) {
    variant.send(1, 10, "send_1_all_in_sync");
    variant.outage(&[2, 3], PAUSE, 3, 25);
    variant.describe(8, "describe_1_followers_stopped");
    variant.send(9, records, "send_2_leader_alone");
    variant.outage(&[1], crash, 20, 50);
    variant.describe(31, "describe_3_followers_back_leader_dead");
}

#[test]
fn the_last_replica_standing_loses_the_same_records_as_in_kafka() {
    for elr in [0, 1] {
        for (damage, crash) in [("tail", "'power-cut'\nbatches = 5"), ("disk", "'disk-lost'")] {
            for topic in ["min1-all", "min1-acks1", "min2-all", "min2-acks1"] {
                let mut variant = Variant::new("last-replica-standing", elr, &format!("{damage}/{topic}"));
                leader_alone(&mut variant, 10, crash);
                // A race described in the book: Kafka's broker was unfenced before it reported its new directory, and
                // was elected only after another restart. steplog reports it first, and reaches the same logs at once.
                let raced = (elr, damage) == (0, "disk");
                variant.logs(60, if raced { "logs_5_ex_leader_restarted_again" } else { "logs_4_ex_leader_back" });
                variant.check();
            }
        }
    }
}

#[test]
fn acks_all_with_an_isr_of_one_loses_the_same_records_as_in_kafka() {
    for elr in [0, 1] {
        for leader in ["gone", "returns"] {
            for topic in ["min1", "min1-unclean", "min2"] {
                let mut variant = Variant::new("acks-all-with-min-insync-1", elr, &format!("{leader}/{topic}"));
                leader_alone(&mut variant, 20, KILL);
                if (leader, topic) == ("gone", "min1") {
                    variant.client(35, "admin", "elect(t-0, unclean)");
                }
                if leader == "gone" {
                    variant.send(38, 3, "send_5_new");
                }
                variant.logs(60, "logs_6_ex_leader_back_intact");
                variant.check();
            }
        }
    }
}

#[test]
fn truncation_by_high_watermark_and_its_fix_run_the_same_scenario() {
    let scenario = |name| {
        let experiment = steplog::native::experiment::find(name).expect("an experiment");
        (experiment.cluster.nodes, experiment.topics, experiment.clients, experiment.programs, experiment.faults)
    };
    assert_eq!(scenario("truncation-by-high-watermark"), scenario("truncation-by-high-watermark-prevented"));
}
