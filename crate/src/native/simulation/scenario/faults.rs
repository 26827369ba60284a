//! Adds the random faults of a scenario to its experiment file, as `[[fault]]` tables.
//!
//! Times are in milliseconds: a fault starts at `at`, and its duration is `lasts`. Some scenarios have a *stable*
//! broker, which is never stopped, paused or cut off.

use super::{BROKERS, FAULTS_END_MS, OUTPUT_TOPIC, Scenario, TOPIC, Workload};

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
        // The last two assignments remove a replica. They are left out if there is a stable broker, which must keep its
        // own.
        let all_assignments = ["[2, 1, 3]", "[3, 1, 2]", "[2, 3]", "[3, 1]"];
        let assignments = if self.stable_broker.is_some() { &all_assignments[..2] } else { &all_assignments[..] };
        for replicas in [self.one_of(assignments), "[1, 2, 3]"] {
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

    /// Adds a fault of this kind that starts at `at` milliseconds.
    fn fault(&mut self, kind: FaultKind, at: u64) {
        let lasts =
            if self.rng.below(2) == 0 { 50 + self.rng.below(1000) } else { 200 + self.rng.below(FAULTS_END_MS - at) };
        // After an outage, the next retry comes at most the outage's length later.
        self.settled_at_ms = self.settled_at_ms.max(at + 2 * lasts);
        let boot = self.one_of(&[0, 0, 300, 1000]);

        let any_broker = self.broker_except(None);
        let node = if kind == FaultKind::PowerCut {
            // Always the same broker, so that only one loses data. The third may crash meanwhile, but keeps its data.
            (1..=BROKERS).find(|id| Some(*id) != self.stable_broker).unwrap_or(1)
        } else {
            any_broker
        };

        let outage = format!("node = {node}\nat = \"{at} ms\"\nstart_after = \"{lasts} ms\"\nboot_ms = {boot}");
        let keys = match kind {
            FaultKind::Kill => format!("kind = \"kill\"\n{outage}\ndying_ms = {}", self.one_of(&[0, 0, 30])),
            FaultKind::Shutdown => format!("kind = \"shutdown\"\n{outage}"),
            FaultKind::PowerCut => format!("kind = \"power-cut\"\n{outage}"),
            FaultKind::LogDir => format!(
                "kind = \"log-dir-fails\"\nnode = {node}\nlog_dir = {}\nat = \"{at} ms\"\n\n[[fault]]\nkind = \
                 \"kill\"\nnode = {node}\nat = \"{} ms\"\nstart_after = \"100 ms\"\nboot_ms = {boot}",
                self.rng.below(2),
                at + lasts
            ),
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
}
