//! Generates an experiment from a seed: a cluster, a workload and faults. The output is an ordinary experiment file, so
//! a failure can be opened in the page, run on real processes, and minimized by hand.
//!
//! A [`Scenario`] appends TOML to its text, in this order:
//!
//! 1. The head of the file, with the titles and any protocol [`Rule`] that is disabled.
//! 2. Either a *story*, which is a scripted workload with scripted faults (`stories`), or a random cluster, a random
//!    [`Workload`] and random faults (`faults`).
//! 3. A final reader, and the *facts*: the expressions that the run checks at its end, such as "no record is lost".
//!
//! All choices come from one generator, so a change in the order of the draws changes what a seed generates.

mod administration;
mod cleanup;
mod faults;
mod groups;
mod pipeline;
mod request_faults;
mod share_group;

use std::fmt::Write;

use crate::protocol::node::{Rng, Rule, RuleText};

use self::faults::FaultKind;
use super::stories;

/// No fault starts after this time.
const FAULTS_END_MS: u64 = 9_000;

/// The id of the dedicated controller.
const CONTROLLER_ID: u64 = 100;

/// The most partitions that a workload gives [`TOPIC`].
const PARTITIONS_MAX: u64 = 3;

/// The table that says why an experiment cannot run in a run mode, which the file calls a "place".
fn left_out(run_mode: &str) -> String {
    format!(
        r#"
[[left_out]]
place = "{run_mode}"
reason = {{ en = "generated for the simulator", zh = "仅用于模拟器" }}
"#
    )
}

struct Scenario {
    rng: Rng,
    /// The dedicated controller, if there is one.
    controller: Option<u64>,
    /// A broker that is never stopped, paused or cut off, if there is one. It keeps the records that another one loses.
    stable_broker: Option<u64>,
    /// Until this time, a fault may still have effects, and a deposed leader may not know that it was replaced.
    settled_at_ms: u64,
    /// Whether each record must be written once and in order. That does not hold if leaders restart while a producer
    /// has several batches in flight. A restarted leader knows only each producer's last batch, not the last five. So
    /// it rejects the retry of an earlier batch, which is then written again together with all later ones.
    is_exact: bool,
    /// Whether an admin client changes configs, and deletes and recreates a topic.
    has_scratch_topic: bool,
    /// Broker keys for retention and compaction, in the seeds that test them.
    cleanup_config: Option<String>,
    has_share_group: bool,
    /// The experiment file so far.
    text: String,
}

/// What runs beside the producers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Workload {
    ProducersOnly,
    /// A consumer group.
    Group,
    /// An exactly-once pipeline from [`TOPIC`] to [`OUTPUT_TOPIC`].
    Pipeline,
}

/// Where the controllers run.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Controllers {
    /// Every broker is also a controller.
    Combined,
    /// One more node is the only controller.
    Dedicated,
}

/// The size of a workload on [`TOPIC`].
struct WorkloadSize {
    partitions: u64,
    /// The number of acks=all producers.
    producers: u64,
}

/// What differs between the producers of a scenario.
struct Producer<'a> {
    name: char,
    topic: &'a str,
    /// How many partitions the topic has.
    partitions: u64,
    acks: &'a str,
    /// `max.in.flight.requests.per.connection`
    in_flight: u64,
    /// The choices for the time between two records.
    intervals_ms: &'a [u64],
}

/// Generates the experiment file for a seed. `off` is a rule to disable.
pub(crate) fn write(seed: u64, off: Option<Rule>) -> String {
    let mut scenario = Scenario::begin(seed, off);
    // One seed in six runs a scripted scenario. If a rule is disabled, it is the scenario that tests this rule.
    if scenario.rng.below(6) == 0 {
        // The story is drawn even if a disabled rule replaces it, so that the later draws stay the same.
        let random_story = stories::any(&mut scenario.rng);
        // The story that tests a rule has the rule's name.
        let disabled = Rule::ALL.iter().find(|text| Some(text.rule) == off);
        return scenario.scripted(disabled.map_or(random_story, |rule| rule.name));
    }

    let producers = scenario.randomize();
    scenario.end(producers)
}

/// Generates the experiment file for the scripted scenario with this name.
pub(crate) fn write_scripted(story: &str, seed: u64, off: Option<Rule>) -> String {
    Scenario::begin(seed, off).scripted(story)
}

const BROKERS: u64 = 3;

/// Written with acks=all, so no acknowledged record may be lost.
pub(super) const TOPIC: &str = "t";
/// Written with acks=1.
pub(super) const ACKS_ONE_TOPIC: &str = "quick";
/// The exactly-once pipeline writes one record here for each record of [`TOPIC`].
pub(super) const OUTPUT_TOPIC: &str = "pipeline_output";
/// The read_committed consumer that reads every transactional topic after the last transaction has ended.
pub(super) const AUDITOR: &str = "final_auditor";
/// A compacted topic, its only writer, and the consumer that reads it at the end.
pub(super) const TABLE_TOPIC: &str = "table";
pub(super) const TABLE_WRITER: &str = "table_writer";
pub(super) const TABLE_READER: &str = "table_reader";
/// Retention deletes the records of this topic during the run.
pub(super) const EXPIRING_TOPIC: &str = "expiring";
/// The share group of [`TOPIC`] and [`OUTPUT_TOPIC`], which reads their committed records from the beginning.
pub(super) const SHARE_GROUP: &str = "queue_workers";

/// Producers are named a, b, c. The name makes their record values unique.
fn producer_name(producer: u64) -> char {
    char::from(b'a' + producer as u8)
}

impl Scenario {
    fn add(&mut self, text: std::fmt::Arguments<'_>) {
        // Writing to a String does not fail.
        let _ = self.text.write_fmt(text);
    }

    /// A random element. Repeating an element in `choices` makes it more likely.
    fn one_of<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.rng.below(choices.len() as u64) as usize]
    }

    /// Adds a client. `program` and `config` are whole lines, and may be empty.
    fn client(&mut self, name: &str, kind: &str, program: &str, config: &str) {
        self.add(format_args!("[[client]]\nname = \"{name}\"\nkind = \"{kind}\"\n"));
        if !program.is_empty() {
            self.add(format_args!("program = \"\"\"\n{program}\"\"\"\n"));
        }
        if !config.is_empty() {
            self.add(format_args!("\n[client.config]\n{config}"));
        }
        self.text.push('\n');
    }

    fn begin(seed: u64, off: Option<Rule>) -> Scenario {
        let rng = Rng::new(seed).fork("scenario");
        let mut scenario = Scenario {
            rng,
            controller: None,
            stable_broker: None,
            settled_at_ms: FAULTS_END_MS,
            is_exact: false,
            has_scratch_topic: false,
            // One seed in three tests retention and compaction, and three in four have a share group.
            cleanup_config: (seed % 3 == 1).then(|| cleanup::broker_config(seed)),
            has_share_group: !seed.is_multiple_of(4),
            text: String::new(),
        };
        scenario.head(seed, off);
        scenario
    }

    /// Adds the final reader and the facts for this number of acks=all producers, and returns the file.
    fn end(mut self, producers: u64) -> String {
        self.reader(producers);
        self.facts(producers);
        self.text
    }

    fn scripted(mut self, story: &str) -> String {
        self.nodes(Controllers::Dedicated);
        self.settled_at_ms = 2 * FAULTS_END_MS;
        self.text += &stories::render(story, &mut self.rng);
        // The facts check one producer, `a`.
        let producers = 1;
        self.end(producers)
    }

    /// Adds the start of the file: the run modes, the texts and the disabled rule.
    fn head(&mut self, seed: u64, off: Option<Rule>) {
        // Rules cannot be disabled on real processes.
        let (places, left_out) = if off.is_some() {
            (r#""page", "run""#, left_out("bootstrap") + &left_out("real"))
        } else {
            (r#""page", "run", "real""#, left_out("bootstrap"))
        };
        let (rules_off, en, zh) = match Rule::ALL.iter().find(|text| Some(text.rule) == off) {
            Some(RuleText { name, source, breaks, .. }) => (
                format!("\"{name}\""),
                format!("The rule {name} ({source}) is disabled. It guarantees that {breaks}."),
                format!("规则 {name}（{source}）已禁用，相应的保证不再成立。"),
            ),
            None => {
                (String::new(), "No acknowledged record may be lost.".to_owned(), "已确认的消息不能丢失。".to_owned())
            }
        };

        self.add(format_args!(
            r#"seed = {seed}
places = [{places}]
{left_out}
[title]
en = "Random faults, seed {seed}"
zh = "随机故障，种子 {seed}"

[about]
en = "The cluster, workload and faults are generated from one seed. {en}"
zh = "集群、负载和故障都由一个种子决定。{zh}"

[focus]
nodes = [1, 2, 3]
topics = ["t"]
apis = ["Produce"]

[opening]
at = "0 s"

[opening.question]
en = "How many acknowledged records are lost?"
zh = "有多少已确认的消息丢失？"

[[opening.ask]]
fact = "lost"
label = {{ en = "lost", zh = "丢失" }}

[cluster]
rules_off = [{rules_off}]

"#
        ));
    }

    /// Adds three brokers and their controllers.
    fn nodes(&mut self, controllers: Controllers) {
        let roles = match controllers {
            Controllers::Combined => r#""broker", "controller""#,
            Controllers::Dedicated => r#""broker""#,
        };
        for node in 1..=BROKERS {
            self.add(format_args!("[[cluster.node]]\nid = {node}\nroles = [{roles}]\n\n"));
        }

        if controllers == Controllers::Dedicated {
            self.controller = Some(CONTROLLER_ID);
            self.add(format_args!("[[cluster.node]]\nid = {CONTROLLER_ID}\nroles = [\"controller\"]\n\n"));
        }
    }

    /// Adds random settings, workloads and faults. Returns the number of acks=all producers.
    fn randomize(&mut self) -> u64 {
        let kinds = self.choose_fault_kinds();
        if kinds.contains(&FaultKind::PowerCut) {
            self.stable_broker = Some(1 + self.rng.below(BROKERS));
        }
        let in_flight = self.one_of(&[1, 5]);
        self.is_exact = in_flight == 1 || !kinds.iter().any(|kind| kind.restarts_broker());

        let workload = self.one_of(&[Workload::ProducersOnly, Workload::Group, Workload::Pipeline, Workload::Pipeline]);
        // A consumer group's supervisor reads `polled`, which must count only that group's records.
        self.has_share_group &= workload != Workload::Group;

        self.cluster(workload);
        let WorkloadSize { partitions, producers } = self.workload(workload, in_flight);
        if kinds.contains(&FaultKind::Elections) {
            self.elections(workload);
        }

        // Groups and transactions have faults of their own, and need some healthy time to make progress.
        let count_min = if workload == Workload::ProducersOnly { 3 } else { 1 };
        self.faults(&kinds, count_min);

        if self.cleanup_config.is_some() {
            self.cleanup(workload);
        }
        if self.has_share_group {
            self.share_group(workload, partitions);
        }
        producers
    }

    /// Adds the nodes, their configuration and the latency of their links.
    fn cluster(&mut self, workload: Workload) {
        let coordinators = match workload {
            _ if self.has_share_group => self.coordinator_config() + &self.share_config(),
            Workload::ProducersOnly => String::new(),
            Workload::Group | Workload::Pipeline => self.coordinator_config(),
        };
        let cleanup = self.cleanup_config.clone().unwrap_or_default();
        let controllers = if self.rng.below(2) == 0 { Controllers::Combined } else { Controllers::Dedicated };
        self.nodes(controllers);

        // The stable broker must never lag long enough to be removed from the ISR.
        let lag = if self.stable_broker.is_some() { 30_000 } else { self.one_of(&[500, 500, 2000, 10_000]) };
        let (session, heartbeat) = self.one_of(&[(1500, 200), (1500, 200), (3000, 500), (9000, 2000)]);
        // With one batch per fetch, followers catch up slowly.
        let fetched = self.one_of(&[1, 1_048_576, 1_048_576]);
        let (delay, jitter) = self.one_of(&[("200 us", "50 us"), ("2 ms", "2 ms"), ("10 ms", "15 ms")]);

        self.add(format_args!(
            r#"[cluster.config]
"replica.lag.time.max.ms" = {lag}
"replica.fetch.max.bytes" = {fetched}
"broker.session.timeout.ms" = {session}
"broker.heartbeat.interval.ms" = {heartbeat}
"log.dirs" = "/one,/two"
"metadata.log.dir" = "/metadata"
"auto.create.topics.enable" = false
{coordinators}{cleanup}
[links]
delay = "{delay}"
jitter = "{jitter}"

"#
        ));
    }

    /// Adds topics and clients.
    fn workload(&mut self, workload: Workload, in_flight: u64) -> WorkloadSize {
        let (partitions, producers) = match workload {
            Workload::ProducersOnly => (self.one_of(&[1, 1, 1, 2]), self.one_of(&[1, 2])),
            Workload::Group | Workload::Pipeline => (self.one_of(&[2, PARTITIONS_MAX]), 1),
        };
        let intervals_ms: &[u64] = if workload == Workload::ProducersOnly { &[20, 50, 100, 300] } else { &[150, 300] };

        let min_isr = self.one_of(&[1, 2, 2]);
        self.topic(TOPIC, partitions, min_isr);
        for producer in 0..producers {
            let name = producer_name(producer);
            self.producer(Producer { name, topic: TOPIC, partitions, acks: "all", in_flight, intervals_ms });
        }

        self.recovery(partitions);
        self.has_scratch_topic = self.rng.below(4) == 0;
        if self.has_scratch_topic {
            self.administration();
        }

        match workload {
            Workload::Group => self.consumer_group(partitions),
            Workload::Pipeline => self.pipeline(partitions, min_isr),
            Workload::ProducersOnly => {
                if self.rng.below(3) == 0 {
                    self.topic(ACKS_ONE_TOPIC, 1, min_isr);
                    // With acks=1, acknowledged records may be lost, but committed ones may not.
                    self.producer(Producer {
                        name: 'q',
                        topic: ACKS_ONE_TOPIC,
                        partitions: 1,
                        acks: "1",
                        in_flight,
                        intervals_ms,
                    });
                }
                if self.rng.below(4) == 0 {
                    self.early_reader();
                }
            }
        }
        WorkloadSize { partitions, producers }
    }

    fn topic(&mut self, name: &str, partitions: u64, min_isr: u64) {
        self.topic_with(name, partitions, &format!("\"min.insync.replicas\" = {min_isr}"));
    }

    fn topic_with(&mut self, name: &str, partitions: u64, config: &str) {
        self.add(format_args!(
            r#"[[topic]]
name = "{name}"
partitions = {partitions}
replication_factor = 3
config = {{ {config} }}

"#
        ));
    }

    /// Adds a producer that awaits its first record in each partition. A leader accepts any sequence number from an
    /// unknown producer, so a later batch could overtake the first, which would then be written again.
    fn producer(&mut self, Producer { name, topic, partitions, acks, in_flight, intervals_ms }: Producer<'_>) {
        let every = self.one_of(intervals_ms);
        let count = (FAULTS_END_MS + 1000) / every;
        let linger = self.one_of(&[0, 0, 5, 50]);

        let first_sends: String = (0..partitions)
            .map(|partition| format!("await send({topic}, first-{name}-{partition}, partition {partition})\n"))
            .collect();
        // In a script, `{i}` is the number of the repetition. So there are seven keys, and each value is unique.
        let send = format!("send({topic}, \"{name}{{i % 7}}\", {name}{{i}})");
        let program = format!("{first_sends}repeat {count} every {every} ms:\n  {send}\nflush\nclose\n");
        let config = format!(
            "acks = \"{acks}\"\n\"linger.ms\" = {linger}\n\"max.in.flight.requests.per.connection\" = {in_flight}\n"
        );
        self.client(&name.to_string(), "producer", &program, &config);
    }

    /// Adds the consumer that reads the whole topic, once the producers have ended and the faults have no more effects.
    fn reader(&mut self, producers: u64) {
        let waits: String = (0..producers)
            .map(|producer| format!("wait for {}\n", producer_name(producer)))
            .collect();
        let settle_ms = 500 + self.settled_at_ms - FAULTS_END_MS;
        let program = format!("{waits}wait {settle_ms} ms\ndrain({TOPIC})\nclose\n");
        self.client("reader", "consumer", &program, "\"auto.offset.reset\" = \"earliest\"\n");
    }

    /// Checks liveness: in the end, every replica must be back in the ISR.
    fn recovery(&mut self, partitions: u64) {
        let in_sync = |index| format!("wait until count(isr({TOPIC}-{index})) == count(replicas({TOPIC}-{index}))\n");
        let waits: String = (0..partitions).map(in_sync).collect();
        self.client("recovery", "admin", &format!("wait for reader\n{waits}close\n"), "");
    }

    /// Adds a consumer that reads while others write and nodes fail.
    fn early_reader(&mut self) {
        let times = 10 + self.rng.below(100);
        let program = format!("assign({TOPIC}-0, earliest)\nrepeat {times}:\n  poll 200 ms\nclose\n");
        self.client("early", "consumer", &program, "");
    }

    /// Adds the facts that must hold at the end: no record is lost and, if `is_exact`, none is duplicated or out of
    /// order.
    fn facts(&mut self, producers: u64) {
        // The acks=1 producer is not checked.
        let count = |list: &str| {
            let terms = (0..producers).map(|producer| format!("count(by({list}, {}))", producer_name(producer)));
            terms.collect::<Vec<_>>().join(" + ")
        };
        let lost = count("lost");
        let twice = count("landed_twice");
        let is_exact = self.is_exact;

        let mut fact = |name: &str, en: &str, zh: &str, is: &str, expected: &str| {
            self.add(format_args!(
                "[[fact]]\nname = \"{name}\"\ntext = {{ en = \"{en}\", zh = \"{zh}\" }}\nis = '{is}'\nkind = \
                 \"structural\"\nexpected = {expected}\nsource = \"crate/src/native/simulation/scenario.rs#/\"\n\n"
            ));
        };

        fact("lost", "acknowledged but in no log", "已确认但不在日志中", &lost, "0");
        if !is_exact {
            return;
        }

        fact("landed_twice", "records written twice", "重复写入日志的消息", &twice, "0");
        for producer in 0..producers {
            let name = producer_name(producer);
            for partition in 0..PARTITIONS_MAX {
                let is = format!("sorted(in_partition(by(landed, {name}), {partition}))");
                let text = format!("{name}’s records keep their order in partition {partition}");
                fact(&format!("order_{name}_{partition}"), &text, &text, &is, "true");
            }
        }
    }
}
