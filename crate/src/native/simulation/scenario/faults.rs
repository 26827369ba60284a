//! Adds the random faults of a scenario to its experiment file, as `[[fault]]` tables.
//!
//! Some scenarios have a *stable* broker, which is never stopped, paused or cut off.
//!
//! The order of the random draws decides what a seed generates, so some values are drawn even if they are not used.

use super::{BROKERS, FAULTS_END_MS, OUTPUT_TOPIC, Scenario, TOPIC, Workload};

/// The range of times at which a fault starts.
const EARLIEST_MS: u64 = 200;
const LATEST_MS: u64 = FAULTS_END_MS - 1000;

/// The kinds of faults. A seed uses a few kinds repeatedly, because many different faults would mask each other.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum FaultKind {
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

impl FaultKind {
    pub(super) fn restarts_broker(self) -> bool {
        matches!(self, FaultKind::Kill | FaultKind::Shutdown | FaultKind::PowerCut | FaultKind::LogDir)
    }
}

impl Scenario {
    /// Chooses one to three kinds of fault for this seed.
    pub(super) fn choose_fault_kinds(&mut self) -> Vec<FaultKind> {
        use FaultKind::{CutLink, CutProducer, Elections, Hold, Kill, LogDir, Pause, PowerCut, Shutdown};
        let all = [Kill, Kill, Shutdown, PowerCut, Pause, LogDir, CutLink, CutLink, Hold, Hold, CutProducer, Elections];
        let mut kinds: Vec<FaultKind> = (0..1 + self.rng.below(3)).map(|_| self.one_of(&all)).collect();
        // Elections are made by a client and add no `[[fault]]`, so they need a second kind.
        if kinds == [Elections] {
            kinds.push(Hold);
        }
        kinds
    }

    /// Adds `count_min` faults and up to five more, each of one of these kinds.
    pub(super) fn faults(&mut self, kinds: &[FaultKind], count_min: u64) {
        let mut at_ms = EARLIEST_MS;
        for _ in 0..count_min + self.rng.below(6) {
            let follows_previous = self.rng.below(2) == 0;
            if follows_previous {
                at_ms += self.rng.below(1000);
            } else {
                at_ms = EARLIEST_MS + self.rng.below(FAULTS_END_MS - 2000);
            }
            at_ms = at_ms.min(LATEST_MS);

            let kind = self.one_of(kinds);
            self.fault(kind, at_ms);
        }
    }

    /// Chooses the topic whose leadership is moved: one that the workload depends on.
    fn choose_election_topic(&mut self, workload: Workload) -> &'static str {
        match workload {
            Workload::ProducersOnly if self.has_share_group => self.one_of(&[TOPIC, "__share_group_state"]),
            Workload::ProducersOnly => TOPIC,
            Workload::Group => self.one_of(&[TOPIC, "__consumer_offsets"]),
            Workload::Pipeline => self.one_of(&[OUTPUT_TOPIC, "__consumer_offsets", "__transaction_state"]),
        }
    }

    /// Adds an admin client that changes the preferred leader and elects it, or removes a replica and adds it back.
    pub(super) fn elections(&mut self, workload: Workload) {
        let topic = self.choose_election_topic(workload);
        if topic.starts_with("__") {
            // A program can only name topics that its experiment declares.
            let partitions = 1;
            let min_isr = 2;
            self.topic(topic, partitions, min_isr);
        }

        let times = 2 + self.rng.below(8);
        let every = 300 + self.rng.below(900);
        let wait = self.rng.below(every);

        let mut loop_body = String::new();
        // The last two assignments remove a replica. They are left out if there is a stable broker, because its replica
        // must not be removed.
        let all_assignments = ["[2, 1, 3]", "[3, 1, 2]", "[2, 3]", "[3, 1]"];
        let assignments = if self.stable_broker.is_some() { &all_assignments[..2] } else { &all_assignments[..] };
        let changed = self.one_of(assignments);
        let restored = "[1, 2, 3]";
        for replicas in [changed, restored] {
            for call in [format!("reassign({topic}-0, {replicas})"), format!("elect({topic}-0, preferred)")] {
                loop_body += &format!("  {call}\n    on error: print \"{{class}}\"\n");
            }
            loop_body += &format!("  wait {wait} ms\n");
        }

        self.client("elections", "admin", &format!("repeat {times} every {every} ms:\n{loop_body}close\n"), "");
    }

    /// A random broker other than the stable one and `other`.
    fn broker_except(&mut self, other: Option<u64>) -> u64 {
        let choices: Vec<u64> = (1..=BROKERS)
            .filter(|id| Some(*id) != self.stable_broker && Some(*id) != other)
            .collect();
        self.one_of(&choices)
    }

    /// Chooses the broker that a fault of this kind affects.
    fn choose_broker(&mut self, kind: FaultKind) -> u64 {
        let random_broker = self.broker_except(None);
        if kind != FaultKind::PowerCut {
            return random_broker;
        }

        // Every power cut affects the same broker, so that only one loses data. The broker that is neither this one nor
        // the stable one may crash meanwhile, but keeps its data.
        (1..=BROKERS).find(|id| Some(*id) != self.stable_broker).unwrap_or(1)
    }

    /// Adds a fault of this kind. Here and below, `at` is a fault's start and `lasts` its duration, in milliseconds.
    fn fault(&mut self, kind: FaultKind, at: u64) {
        let is_short = self.rng.below(2) == 0;
        let lasts = if is_short { 50 + self.rng.below(1000) } else { 200 + self.rng.below(FAULTS_END_MS - at) };
        // After an outage, the next retry comes at most the outage's length later.
        self.settled_at_ms = self.settled_at_ms.max(at + 2 * lasts);
        let boot = self.one_of(&[0, 0, 300, 1000]);
        let node = self.choose_broker(kind);

        let outage = format!("node = {node}\nat = \"{at} ms\"\nstart_after = \"{lasts} ms\"\nboot_ms = {boot}");
        let keys = match kind {
            FaultKind::Kill => format!("kind = \"kill\"\n{outage}\ndying_ms = {}", self.one_of(&[0, 0, 30])),
            FaultKind::Shutdown => format!("kind = \"shutdown\"\n{outage}"),
            FaultKind::PowerCut => format!("kind = \"power-cut\"\n{outage}"),
            // This kind takes two tables: the directory fails, and after `lasts` the broker is restarted.
            FaultKind::LogDir => {
                let log_dir = self.rng.below(2);
                let failure = format!("kind = \"log-dir-fails\"\nnode = {node}\nlog_dir = {log_dir}\nat = \"{at} ms\"");
                let restart = format!(
                    "kind = \"kill\"\nnode = {node}\nat = \"{} ms\"\nstart_after = \"100 ms\"\nboot_ms = {boot}",
                    at + lasts
                );
                format!("{failure}\n\n[[fault]]\n{restart}")
            }
            FaultKind::Pause => format!("kind = \"pause\"\nnode = {node}\nat = \"{at} ms\"\nlasts = \"{lasts} ms\""),
            FaultKind::CutLink => self.cut_link_fault(node, at, lasts),
            FaultKind::Hold => self.hold_fault(node, at, lasts),
            FaultKind::CutProducer => self.cut_producer_fault(at, lasts),
            // An admin client performs these; see `elections`.
            FaultKind::Elections => return,
        };

        self.add(format_args!("[[fault]]\n{keys}\n\n"));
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

    /// The keys of a fault that delays a request of the broker `sender`, or the response to it. The request is an
    /// AlterPartition to the dedicated controller, or a Fetch from another broker.
    fn hold_fault(&mut self, sender: u64, at: u64, lasts: u64) -> String {
        let other_broker = self.broker_except(Some(sender));
        let direction = self.one_of(&["request", "response"]);
        let (receiver_keys, api, held_ms) = match self.controller {
            // This delay is limited, because the broker's heartbeats wait behind the delayed request.
            Some(controller) if self.rng.below(3) == 0 => {
                (format!("node = {controller}\nlistener = \"controller\""), "AlterPartition", lasts.min(2500))
            }
            _ => (format!("node = {other_broker}"), "Fetch", lasts),
        };
        format!(
            "kind = \"frame\"\naction = \"hold\"\nclient = {sender}\n{receiver_keys}\napi = \"{api}\"\ndirection = \
             \"{direction}\"\nnth = 1\nat = \"{at} ms\"\nfor = \"{held_ms} ms\""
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
}
