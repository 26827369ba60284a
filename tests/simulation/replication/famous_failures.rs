//! Every arm of the three famous failures, with and without eligible leader replicas, beside what Apache Kafka 4.3.0 did in
//! it. The experiments of the same names show a reader the arms that teach something.

use serde_json::Value;

use super::{THREE_BROKERS, check_whole};

/// One arm as a timetable in seconds, and what must come of it.
struct Arm {
    /// What Kafka did, step by step.
    recorded: Value,
    story: String,
    facts: Vec<(String, String)>,
    acked: u64,
}

impl Arm {
    /// The last part of its `name` says the topic's configuration.
    fn new(failure: &str, elr: u8, name: &str) -> Arm {
        println!("{failure}, eligible.leader.replicas.version {elr}, {name}");
        let packed = include_bytes!("../../fixtures/controller/failures.json.gz");
        let all: Value = serde_json::from_reader(flate2::read::GzDecoder::new(&packed[..])).expect("JSON");
        let recorded = all.pointer(&format!("/{failure}/elr{elr}/{name}")).expect("a recorded arm").clone();
        let (min_isr, unclean) = (if name.contains("min1") { 1 } else { 2 }, name.ends_with("unclean"));
        let story = format!(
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
        Arm { recorded, story, facts: Vec::new(), acked: 0 }
    }

    fn client(&mut self, at: u32, kind: &str, program: &str) {
        self.story += &format!(
            "[[client]]\nname = \"{kind}{at}\"\nkind = \"{kind}\"\nprogram = '''\nwait {at} s\n{program}\nclose\n'''\n"
        );
    }

    fn send(&mut self, at: u32, records: u32, step: &str) {
        self.client(at, "producer", &format!("repeat {records} every 50 ms:\n  send(t, v{at}-{{i}})"));
        self.story += &format!(
            "config = {{ acks = {}, 'linger.ms' = 0, 'delivery.timeout.ms' = 5000, 'request.timeout.ms' = 3000 }}\n",
            self.recorded[step]["acks"]
        );
        self.acked += self.recorded[step]["acked"].as_u64().expect(step);
    }

    /// `kind` as a fault has it, with its keys behind it.
    fn away(&mut self, nodes: &[i32], kind: &str, from: u32, to: u32) {
        let ends = if kind == PAUSE { "lasts" } else { "start_after" };
        for node in nodes {
            self.story +=
                &format!("[[fault]]\nkind = {kind}\nnode = {node}\nat = '{from} s'\n{ends} = '{} s'\n", to - from);
        }
    }

    /// Who leads, and how many are in sync and eligible. Which of the two followers it is, their last heartbeats decide.
    fn describe(&mut self, at: u32, step: &str) {
        self.client(at, "admin", &format!("{step} = describe(t-0)"));
        let line = self.recorded[step].as_str().expect(step);
        let field = |name: &str| {
            let value = line.split(' ').skip_while(|word| *word != name).nth(1).unwrap_or_default();
            value.split(',').filter_map(|id| id.parse().ok()).collect::<Vec<i32>>()
        };
        let leader = match field("Leader:")[..] {
            [] => "-1",
            [1] => "1",
            _ => "{ min = 2, max = 3 }",
        };
        self.facts.push((format!("{step}.leader"), leader.to_owned()));
        for (ours, theirs) in [("isr", "Isr:"), ("elr", "Elr:"), ("last_known_elr", "LastKnownElr:")] {
            self.facts.push((format!("count({step}.{ours})"), field(theirs).len().to_string()));
        }
    }

    /// Where the three logs end, and that they are the same.
    fn logs(&mut self, at: u32, step: &str) {
        let end =
            |broker: &str| self.recorded[step][broker].as_str().expect(step).split([' ', ';']).nth(2).expect("an end");
        self.facts.push(("held.log_end".to_owned(), format!("[{}]", ["b1", "b2", "b3"].map(end).join(", "))));
        self.logs_agree(at);
    }

    fn logs_agree(&mut self, at: u32) {
        self.client(at, "admin", "held = logs(t-0)\nfinally = describe(t-0)");
        self.facts.push(("count(distinct(held.digest))".to_owned(), "1".to_owned()));
    }

    fn check(mut self) {
        self.facts.push(("count(ok)".to_owned(), self.acked.to_string()));
        let facts: Vec<(&str, &str)> = self.facts.iter().map(|(is, expected)| (&**is, &**expected)).collect();
        check_whole(&self.story, &facts);
    }
}

const PAUSE: &str = "'pause'";
const KILL: &str = "'kill'";
const TEN_UNFLUSHED: &str = "'power-cut'\nbatches = 10";

#[test]
fn an_unflushed_leader_costs_what_it_cost_kafka() {
    for elr in [0, 1] {
        for (name, followers, leader) in
            [("stop", PAUSE, TEN_UNFLUSHED), ("kill", KILL, TEN_UNFLUSHED), ("flushed", KILL, KILL)]
        {
            let mut arm = Arm::new("unflushed-leader", elr, name);
            arm.send(1, 20, "send_before");
            arm.away(&[2, 3], followers, 4, 35);
            arm.describe(9, "describe_1_followers_away");
            arm.away(&[1], leader, 18, 23);
            arm.describe(26, "describe_2_ex_leader_back_alone");
            arm.send(42, 5, "send_after");
            arm.logs(50, "logs_4_after_new_sends");
            arm.check();
        }
    }
}

/// Whoever is fenced last leads afterwards. That is chance, in Kafka too.
#[test]
fn three_that_die_together_lose_the_tail_only_if_the_unflushed_one_leads_again() {
    for elr in [0, 1] {
        let mut arm = Arm::new("unflushed-leader", elr, "together");
        arm.send(1, 20, "send_before");
        arm.away(&[1], TEN_UNFLUSHED, 4, 10);
        arm.away(&[2, 3], KILL, 4, 10);
        arm.logs_agree(20);
        let law = "finally.leader == 1 and held.log_end == [10, 10, 10] or finally.leader > 1 and held.log_end == [20, 20, 20]";
        arm.facts.push((law.to_owned(), "true".to_owned()));
        arm.check();
    }
}

/// The followers stand still, the leader takes records alone and dies, and the followers go on without it until second 50.
fn leader_alone(arm: &mut Arm, records: u32, death: &str) {
    arm.send(1, 10, "send_1_all_in_sync");
    arm.away(&[2, 3], PAUSE, 3, 25);
    arm.describe(8, "describe_1_followers_stopped");
    arm.send(9, records, "send_2_leader_alone");
    arm.away(&[1], death, 20, 50);
    arm.describe(31, "describe_3_followers_back_leader_dead");
}

#[test]
fn the_last_replica_standing_costs_what_it_cost_kafka() {
    for elr in [0, 1] {
        for (damage, death) in [("tail", "'power-cut'\nbatches = 5"), ("disk", "'disk-lost'")] {
            for topic in ["min1-all", "min1-acks1", "min2-all", "min2-acks1"] {
                let mut arm = Arm::new("last-replica-standing", elr, &format!("{damage}/{topic}"));
                leader_alone(&mut arm, 10, death);
                // A race that the book tells of: Kafka's broker was let in before it had told of its new directory, and was
                // elected only at its next start. Ours tells first, and comes to the same logs at once.
                let raced = (elr, damage) == (0, "disk");
                arm.logs(60, if raced { "logs_5_ex_leader_restarted_again" } else { "logs_4_ex_leader_back" });
                arm.check();
            }
        }
    }
}

#[test]
fn acks_all_with_one_replica_in_sync_costs_what_it_cost_kafka() {
    for elr in [0, 1] {
        for leader in ["gone", "returns"] {
            for topic in ["min1", "min1-unclean", "min2"] {
                let mut arm = Arm::new("acks-all-with-min-insync-1", elr, &format!("{leader}/{topic}"));
                leader_alone(&mut arm, 20, KILL);
                if (leader, topic) == ("gone", "min1") {
                    arm.client(35, "admin", "elect(t-0, unclean)");
                }
                if leader == "gone" {
                    arm.send(38, 3, "send_5_new");
                }
                arm.logs(60, "logs_6_ex_leader_back_intact");
                arm.check();
            }
        }
    }
}

#[test]
fn the_cure_of_truncation_by_high_watermark_is_the_rule_and_nothing_else() {
    let story = |name| {
        let experiment = steplog::native::experiment::find(name).expect("an experiment");
        (experiment.cluster.nodes, experiment.topics, experiment.clients, experiment.programs, experiment.faults)
    };
    assert_eq!(story("truncation-by-high-watermark"), story("truncation-by-high-watermark-prevented"));
}
