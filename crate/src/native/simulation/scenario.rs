//! Generates an experiment from a seed: a cluster, a workload and faults. The output is an ordinary experiment file, so
//! a failure can be opened in the page, run on real processes, and minimized by hand.

mod administration;
mod cleanup;
mod groups;
mod pipeline;
mod request_faults;
mod share_group;

use std::fmt::Write;

use crate::node::{Rng, Rule, RuleText};

use super::stories;

/// No fault starts after this time.
const FAULTS_END_MS: u64 = 9_000;

const LEFT_OUT: &str = r#"
[[left_out]]
place = "bootstrap"
reason = { en = "generated for the simulator", zh = "仅用于模拟器" }
"#;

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
    text: String,
}

/// What runs beside the producers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Workload {
    ProducersOnly,
    Group,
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

/// The kinds of faults. A seed uses a few kinds repeatedly, because many different faults would mask each other.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Kind {
    Kill,
    Shutdown,
    /// Requires a stable broker: Kafka gives no guarantee if several brokers lose data at once.
    PowerCut,
    Pause,
    /// One of two log directories fails, and is repaired before the broker restarts.
    LogDir,
    CutLink,
    /// A request or response between two nodes is delayed.
    Hold,
    /// A producer's connection is cut, so it does not know whether its batch was written.
    CutProducer,
    /// An admin client moves leadership between brokers.
    Elections,
}

/// Generates the experiment file for a seed. `off` is a rule to disable.
pub fn write(seed: u64, off: Option<Rule>) -> String {
    let mut scenario = Scenario::begin(seed, off);
    // One seed in six runs a scripted scenario. If a rule is disabled, it is the scenario that tests this rule.
    if scenario.rng.below(6) == 0 {
        let story = stories::any(&mut scenario.rng);
        let rule = Rule::ALL.iter().find(|text| Some(text.rule) == off);
        return scenario.scripted(rule.map_or(story, |rule| rule.name));
    }

    let producers = scenario.randomize();
    scenario.end(producers)
}

/// Generates the experiment file for the scripted scenario with this name.
pub fn write_scripted(story: &str, seed: u64, off: Option<Rule>) -> String {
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
        self.end(1)
    }

    /// Adds the start of the file: the run modes, the texts and the disabled rule.
    fn head(&mut self, seed: u64, off: Option<Rule>) {
        // Rules cannot be disabled on real processes.
        let (places, left_out) = if off.is_some() {
            (r#""page", "run""#, LEFT_OUT.replace("bootstrap", "real"))
        } else {
            (r#""page", "run", "real""#, String::new())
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
{LEFT_OUT}{left_out}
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
            self.controller = Some(100);
            self.add(format_args!("[[cluster.node]]\nid = 100\nroles = [\"controller\"]\n\n"));
        }
    }

    /// Adds random settings, workloads and faults. Returns the number of acks=all producers.
    fn randomize(&mut self) -> u64 {
        let kinds = self.kinds();
        if kinds.contains(&Kind::PowerCut) {
            self.stable_broker = Some(1 + self.rng.below(BROKERS));
        }
        let restarts = [Kind::Kill, Kind::Shutdown, Kind::PowerCut, Kind::LogDir];
        let in_flight = self.one_of(&[1, 5]);
        self.is_exact = in_flight == 1 || !kinds.iter().any(|kind| restarts.contains(kind));

        let workload = self.one_of(&[Workload::ProducersOnly, Workload::Group, Workload::Pipeline, Workload::Pipeline]);
        // A consumer group's supervisor reads `polled`, which must count only that group's records.
        self.has_share_group &= workload != Workload::Group;

        self.cluster(workload);
        let WorkloadSize { partitions, producers } = self.workload(workload, in_flight);
        if kinds.contains(&Kind::Elections) {
            let topic = match workload {
                Workload::ProducersOnly if self.has_share_group => self.one_of(&[TOPIC, "__share_group_state"]),
                Workload::ProducersOnly => TOPIC,
                Workload::Group => self.one_of(&[TOPIC, "__consumer_offsets"]),
                Workload::Pipeline => self.one_of(&[OUTPUT_TOPIC, "__consumer_offsets", "__transaction_state"]),
            };
            if topic.starts_with("__") {
                // A program can only name topics that its experiment declares.
                self.topic(topic, 1, 2);
            }
            self.elections(topic);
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
        let (partitions, producers, intervals): (_, _, &[u64]) = match workload {
            Workload::ProducersOnly => (self.one_of(&[1, 1, 1, 2]), self.one_of(&[1, 2]), &[20, 50, 100, 300]),
            Workload::Group | Workload::Pipeline => (self.one_of(&[2, 3]), 1, &[150, 300]),
        };
        let min_isr = self.one_of(&[1, 2, 2]);
        self.topic(TOPIC, partitions, min_isr);
        for producer in 0..producers {
            self.producer(producer_name(producer), TOPIC, partitions, "all", in_flight, intervals);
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
                    self.producer('q', ACKS_ONE_TOPIC, 1, "1", in_flight, intervals);
                }
                if self.rng.below(4) == 0 {
                    self.early_reader();
                }
            }
        }
        WorkloadSize { partitions, producers }
    }

    /// Adds `count_min` faults and up to five more, each of one of these kinds.
    fn faults(&mut self, kinds: &[Kind], count_min: u64) {
        let mut at = 200;
        for _ in 0..count_min + self.rng.below(6) {
            // Half of the faults follow the previous one closely.
            at = if self.rng.below(2) == 0 {
                at + self.rng.below(1000)
            } else {
                200 + self.rng.below(FAULTS_END_MS - 2000)
            };
            at = at.min(FAULTS_END_MS - 1000);
            let kind = self.one_of(kinds);
            self.fault(kind, at);
        }
    }

    /// Chooses one to three kinds of fault for this seed.
    fn kinds(&mut self) -> Vec<Kind> {
        use Kind::{CutLink, CutProducer, Elections, Hold, Kill, LogDir, Pause, PowerCut, Shutdown};
        let all = [Kill, Kill, Shutdown, PowerCut, Pause, LogDir, CutLink, CutLink, Hold, Hold, CutProducer, Elections];
        let mut kinds: Vec<Kind> = (0..1 + self.rng.below(3)).map(|_| self.one_of(&all)).collect();
        // Elections are made by a client and add no `[[fault]]`, so they need a second kind.
        if kinds == [Elections] {
            kinds.push(Hold);
        }
        kinds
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
    fn producer(&mut self, name: char, topic: &str, partitions: u64, acks: &str, in_flight: u64, intervals: &[u64]) {
        let every = self.one_of(intervals);
        let count = (FAULTS_END_MS + 1000) / every;
        let linger = self.one_of(&[0, 0, 5, 50]);

        let first = |partition: u64| format!("await send({topic}, first-{name}-{partition}, partition {partition})\n");
        let first: String = (0..partitions).map(first).collect();
        let send = format!("send({topic}, \"{name}{{i % 7}}\", {name}{{i}})");
        let program = format!("{first}repeat {count} every {every} ms:\n  {send}\nflush\nclose\n");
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

    /// Changes the preferred leader and elects it, or removes a replica and adds it back.
    fn elections(&mut self, topic: &str) {
        let times = 2 + self.rng.below(8);
        let every = 300 + self.rng.below(900);
        let wait = self.rng.below(every);

        let mut turn = String::new();
        // The last two assignments remove a replica. They are left out if there is a stable broker, which must keep its
        // own.
        let all_orders = ["[2, 1, 3]", "[3, 1, 2]", "[2, 3]", "[3, 1]"];
        let orders = if self.stable_broker.is_some() { &all_orders[..2] } else { &all_orders[..] };
        for order in [self.one_of(orders), "[1, 2, 3]"] {
            for call in [format!("reassign({topic}-0, {order})"), format!("elect({topic}-0, preferred)")] {
                turn += &format!("  {call}\n    on error: print \"{{class}}\"\n");
            }
            turn += &format!("  wait {wait} ms\n");
        }

        self.client("elections", "admin", &format!("repeat {times} every {every} ms:\n{turn}close\n"), "");
    }

    /// A random broker other than the stable one and `other`.
    fn broker_except(&mut self, other: Option<u64>) -> u64 {
        let choices: Vec<u64> = (1..=BROKERS)
            .filter(|id| Some(*id) != self.stable_broker && Some(*id) != other)
            .collect();
        self.one_of(&choices)
    }

    /// Adds a fault of this kind that starts at `at` milliseconds.
    fn fault(&mut self, kind: Kind, at: u64) {
        let lasts =
            if self.rng.below(2) == 0 { 50 + self.rng.below(1000) } else { 200 + self.rng.below(FAULTS_END_MS - at) };
        // After an outage, the next retry comes at most the outage's length later.
        self.settled_at_ms = self.settled_at_ms.max(at + 2 * lasts);
        let boot = self.one_of(&[0, 0, 300, 1000]);

        let any_broker = self.broker_except(None);
        let node = if kind == Kind::PowerCut {
            // Always the same broker, so that only one loses data. The third may crash meanwhile, but keeps its data.
            (1..=BROKERS).find(|id| Some(*id) != self.stable_broker).unwrap_or(1)
        } else {
            any_broker
        };

        let down = format!("node = {node}\nat = \"{at} ms\"\nstart_after = \"{lasts} ms\"\nboot_ms = {boot}");
        let what = match kind {
            Kind::Kill => format!("kind = \"kill\"\n{down}\ndying_ms = {}", self.one_of(&[0, 0, 30])),
            Kind::Shutdown => format!("kind = \"shutdown\"\n{down}"),
            Kind::PowerCut => format!("kind = \"power-cut\"\n{down}"),
            Kind::LogDir => format!(
                "kind = \"log-dir-fails\"\nnode = {node}\nlog_dir = {}\nat = \"{at} ms\"\n\n[[fault]]\nkind = \
                 \"kill\"\nnode = {node}\nat = \"{} ms\"\nstart_after = \"100 ms\"\nboot_ms = {boot}",
                self.rng.below(2),
                at + lasts
            ),
            Kind::Pause => format!("kind = \"pause\"\nnode = {node}\nat = \"{at} ms\"\nlasts = \"{lasts} ms\""),
            Kind::CutLink => self.cut_link_fault(node, at, lasts),
            Kind::Hold => self.hold_fault(node, at, lasts),
            Kind::CutProducer => self.cut_producer_fault(at, lasts),
            // An admin client performs these; see `elections`.
            Kind::Elections => return,
        };

        self.add(format_args!("[[fault]]\n{what}\n\n"));
    }

    /// The keys of a fault that cuts the link between `node` and another node.
    fn cut_link_fault(&mut self, node: u64, at: u64, lasts: u64) -> String {
        let other = match self.controller {
            Some(controller) if self.rng.below(4) == 0 => controller,
            _ => self.broker_except(Some(node)),
        };
        let between = self.one_of(&[[node, other], [other, node]]);
        let one_way = self.rng.below(2) == 0;
        format!(
            "kind = \"cut-link\"\nbetween = {between:?}\none_way = {one_way}\nat = \"{at} ms\"\nlasts = \"{lasts} ms\""
        )
    }

    /// The keys of a fault that delays a request of `node`, or its response.
    fn hold_fault(&mut self, node: u64, at: u64, lasts: u64) -> String {
        let other = self.broker_except(Some(node));
        let direction = self.one_of(&["request", "response"]);
        let (to, api, lasts) = match self.controller {
            // The broker's heartbeats wait behind the delayed request.
            Some(controller) if self.rng.below(3) == 0 => {
                (format!("{controller}\nlistener = \"controller\""), "AlterPartition", lasts.min(2500))
            }
            _ => (other.to_string(), "Fetch", lasts),
        };
        format!(
            "kind = \"frame\"\naction = \"hold\"\nclient = {node}\nnode = {to}\napi = \"{api}\"\ndirection = \
             \"{direction}\"\nnth = 1\nat = \"{at} ms\"\nfor = \"{lasts} ms\""
        )
    }

    /// The keys of a fault that cuts a connection of the first producer at a Produce request.
    fn cut_producer_fault(&mut self, at: u64, lasts: u64) -> String {
        let action = self.one_of(&["cut-before", "cut-after"]);
        let node = 1 + self.rng.below(BROKERS);
        format!(
            "kind = \"frame\"\naction = \"{action}\"\nclient = \"a\"\nnode = {node}\napi = \"Produce\"\ndirection = \
             \"request\"\nnth = 1\nat = \"{at} ms\"\nfor = \"{} ms\"",
            lasts.min(500)
        )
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
            for partition in 0..3 {
                let is = format!("sorted(in_partition(by(landed, {name}), {partition}))");
                let text = format!("{name}’s records keep their order in partition {partition}");
                fact(&format!("order_{name}_{partition}"), &text, &text, &is, "true");
            }
        }
    }
}
