//! What the cluster view draws at one point of a run. It is computed from the simulator's state alone, for any
//! experiment.
//!
//! [`RunSnapshot::scene`] decides what is drawn, and the submodules build the parts. They use these terms:
//!
//! - A *card* is the box that shows one client.
//! - The [`Presentation`] of a lesson selects its topics, clients and details. A *live* run has no fixed end, and the
//!   reader selects what it shows, through [`SceneOptions`].
//! - A *real* client is a Kafka client outside the simulator, and a *tool* is a command in the console.

mod clients;
mod elision;
mod gauges;
mod key_paths;
mod network;
mod partitions;
mod quorum;
mod real_clients;
mod reasons;
mod record_lists;
pub(crate) mod shares;
mod tools;
mod totals;
pub(crate) mod types;

use self::partitions::Partitions;
pub(super) use self::partitions::batch_view;
use self::tools::DrawnTool;
pub(crate) use self::types::*;
use super::format::{format_value, with_labels};
use crate::presentation::history::accumulated::ClientRef;
use crate::presentation::history::observer::Observer;
use crate::presentation::history::run::RunSnapshot;
use crate::presentation::history::state::{self, GroupView, client_of, node_of};
use crate::presentation::history::status::ProcessStatus;
use crate::protocol::config::broker_key;
use crate::protocol::node::Duration;
use crate::simulator::experiment::{Detail, Presentation, Role, Text};
use crate::simulator::script::ClientKind;
use crate::simulator::script::expression::{Expr, Value};

pub(super) const OUTPUT_LINES_MAX: usize = 200;

/// How many samples a lag chart has, which is half a minute of them.
const LAG_POINTS_MAX: usize = 60;

/// A broker's heartbeat is overdue once its interval and this much more time have passed.
const HEARTBEAT_DELAY_MAX: Duration = Duration::from_ms(500);

/// In a live run, an ended client is drawn only if it is among this many newest clients of its kind in its program.
const ENDED_CLIENTS_MAX: usize = 3;

/// Whether a topic is drawn.
type TopicFilter<'a> = &'a dyn Fn(&str) -> bool;

impl RunSnapshot<'_> {
    pub(crate) fn scene(&self, presentation: &Presentation, options: &SceneOptions) -> Scene {
        let mut observer = Observer::new(*self);
        let partition_names = partitions::names(self);
        // In a long run, the observer reads only the end of each log. A gap that the reader has opened is read too.
        observer.opened_gap = options
            .around
            .and_then(|around| Some((partition_names.get(around.partition)?.clone(), around.offset)));

        // `is_drawn` selects the topics whose partitions are drawn. The options name them, or else the lesson does,
        // except in a live run. If neither names any, all topics are drawn.
        let topics = if options.topics.is_empty() && !self.is_live() { &presentation.topics } else { &options.topics };
        let is_drawn = |topic: &str| topics.is_empty() || topics.iter().any(|drawn| drawn == topic);
        // `is_on_cards` selects the topics whose records the cards list. Normally those are the drawn topics. But if
        // the reader of a live run has filtered only the topics, and not the clients, the cards list all records.
        let cards_list_all_topics = self.is_live() && options.cards.is_none();
        let is_on_cards = |topic: &str| cards_list_all_topics || is_drawn(topic);

        let mut clients = observer.lesson_clients(presentation);
        clients.retain(|client| options.with_replaced_clients || !observer.is_replaced(*client));
        let tools = tools::drawn(&observer, options);
        let RunSummary { counters, totals } = observer.outcome(presentation);

        // A reason is a sentence that says what a client or a log is waiting for.
        let reasons = if self.is_live() {
            reasons::all(&observer, &self.named_clients(&clients, &tools, options), &is_drawn)
        } else {
            Vec::new()
        };
        let partitions = Partitions { observer: &observer, presentation, clients: &clients, tools: &tools, options };

        let declared_cards = clients
            .iter()
            .filter_map(|client| clients::client(&observer, *client, presentation, &is_on_cards, options));
        let real_cards = real_clients::cards(&observer, &is_on_cards, options);
        let tool_cards = tools
            .iter()
            .filter_map(|tool| tool.card(&observer, &is_on_cards, options));
        let cards = declared_cards.chain(real_cards).chain(tool_cards);

        let bars = presentation
            .bars
            .iter()
            .map(|bar| observer.reading(presentation, &bar.label, &bar.is, &bar.unit));

        Scene {
            reasons,
            nodes: observer.nodes(),
            partitions: partitions.all(&partition_names, &is_drawn),
            clients: cards.filter(|card| options.has_card(&card.name)).collect(),
            cut_links: observer.cut_links(),
            groups: observer.groups().to_vec(),
            transactions: state::transactions(self.lab),
            begun_transactions: observer.history.begun_transactions.iter().cloned().collect(),
            database: state::committed_rows(self.lab),
            output: self.newest_output(),
            counters,
            bars: bars.collect(),
            totals,
            voters: if presentation.shows(Detail::Quorum) { quorum::voters(self.lab) } else { Vec::new() },
            lag_charts: if presentation.shows(Detail::LagChart) { observer.lag_charts() } else { Vec::new() },
        }
    }

    /// The last lines that the programs have printed.
    fn newest_output(&self) -> Vec<OutputLine> {
        let lines = self.lab.programs().output();
        let older_count = lines.len().saturating_sub(OUTPUT_LINES_MAX);
        lines
            .skip(older_count)
            .map(|(at, text)| OutputLine { us: at.0, text: text.to_string() })
            .collect()
    }

    /// The name and the identity of each client and tool that has a card.
    fn named_clients<'b>(
        &'b self,
        clients: &[usize],
        tools: &'b [DrawnTool<'_>],
        options: &SceneOptions,
    ) -> Vec<(&'b String, ClientRef)> {
        let declared = &self.lab.experiment().clients;
        let clients = clients
            .iter()
            .map(|client| (&declared[*client].name, ClientRef::Declared(*client)));
        let tools = tools.iter().map(|drawn| (&drawn.name, drawn.tool.client_ref()));
        clients
            .chain(tools)
            .filter(|(name, _)| options.has_card(name))
            .collect()
    }

    pub(crate) fn outcome(&self, presentation: &Presentation) -> RunSummary {
        Observer::new(*self).outcome(presentation)
    }

    pub(crate) fn evaluate(&self, expression: &Expr) -> Option<Value> {
        expression.evaluate(&Observer::new(*self))
    }
}

impl Observer<'_> {
    pub(crate) fn outcome(&self, presentation: &Presentation) -> RunSummary {
        let counters = presentation.counters.iter().map(|counter| {
            let reading = self.reading(presentation, &counter.label, &counter.is, "");
            let alarm = counter.alarm && matches!(reading.value, Some(ReadingValue::Number(1..)));
            CounterView { alarm, ..reading }
        });
        RunSummary { counters: counters.collect(), totals: self.totals(&self.lesson_clients(presentation)) }
    }

    /// The lesson's clients, with those that their Java programs have created. A live run adds every other client that
    /// is not an admin client.
    fn lesson_clients(&self, presentation: &Presentation) -> Vec<usize> {
        let clients = &self.snapshot.lab.experiment().clients;
        let programs = self.snapshot.lab.programs();

        let listed = presentation
            .clients
            .iter()
            .filter_map(|name| clients.iter().position(|client| client.name == *name));
        let mut found: Vec<usize> = listed.collect();

        for (index, client) in clients.iter().enumerate() {
            let is_listed = presentation.clients.contains(&client.name);
            if is_listed || client.kind == ClientKind::Admin {
                continue;
            }

            if self.snapshot.is_live() || presentation.clients.contains(programs.declared_name(index)) {
                found.push(index);
            }
        }
        found
    }

    /// Whether a program has replaced this client: the client has ended, and the program has created enough others of
    /// the same kind after it. Such a client is not drawn, because a program that creates a client for each record
    /// would otherwise fill the scene. The program's own client, which is the owner of the others, is always drawn.
    fn is_replaced(&self, client: usize) -> bool {
        let clients = &self.snapshot.lab.experiment().clients;
        let programs = self.snapshot.lab.programs();
        let owner = programs.owner_of(client);
        let is_successor =
            |later: usize| programs.owner_of(later) == owner && clients[later].kind == clients[client].kind;
        // In a lesson, one successor replaces a client. A live run has the reader's own programs, whose clients may
        // have worked side by side in threads, so it keeps the newest `ENDED_CLIENTS_MAX`. The oldest of those has
        // `ENDED_CLIENTS_MAX - 1` successors.
        let successors_max = if self.snapshot.is_live() { ENDED_CLIENTS_MAX - 1 } else { 0 };
        owner != client
            && matches!(self.client_status(client), ProcessStatus::Closed | ProcessStatus::Crashed)
            && (client + 1..clients.len())
                .filter(|later| is_successor(*later))
                .count()
                > successors_max
    }

    fn lag_charts(&self) -> Vec<LagChart> {
        let chart = |group: &GroupView| {
            let mut points: Vec<_> = self
                .snapshot
                .lag_samples(&group.id)
                .rev()
                .take(LAG_POINTS_MAX)
                .collect();
            points.reverse();
            LagChart { group: group.id.clone(), points }
        };
        self.groups().iter().map(chart).collect()
    }

    fn nodes(&self) -> Vec<NodeView> {
        let lab = self.snapshot.lab;
        let nodes = lab.experiment().cluster.nodes.iter().filter_map(|node| {
            let process = *lab.servers().get(&node.id)?;
            let responses_to_lose = lab.world().responses_to_lose(process);
            Some(NodeView {
                id: node.id,
                broker: node.roles.contains(&Role::Broker),
                controller: node.roles.contains(&Role::Controller),
                active_controller: self.active_controller() == Some(node.id),
                status: self.node_status(node.id)?,
                is_shutting_down: lab.world().is_shutting_down(process),
                responses_to_lose: (responses_to_lose > 0).then_some(responses_to_lose),
                recovered_from: self.recovered_from(node.id),
                expiring_session: if self.snapshot.is_live() { self.expiring_session(node.id) } else { None },
            })
        });
        nodes.collect()
    }

    /// When the controller will fence a broker that is not running, or whose heartbeat is overdue.
    fn expiring_session(&self, broker: i32) -> Option<ExpiringSession> {
        let lab = self.snapshot.lab;
        let (_, controller) = state::servers(lab).find(|(id, _)| self.active_controller() == Some(*id))?;
        let last_heartbeat = controller.last_heartbeat_of(broker)?;

        let timeout = controller
            .config()
            .get(broker_key!("broker.session.timeout.ms" as Duration));
        let interval = controller
            .config()
            .get(broker_key!("broker.heartbeat.interval.ms" as Duration));

        let is_overdue = lab.world().now() > last_heartbeat + interval + HEARTBEAT_DELAY_MAX;
        let until_us = (last_heartbeat + timeout).since(lab.begun()?).0;
        let is_expiring = is_overdue || self.node_status(broker)? != ProcessStatus::Running;
        is_expiring.then_some(ExpiringSession { until_us, timeout_ms: timeout.as_ms() })
    }

    /// The pairs of processes whose network link is cut, each process by its client's name or its node id.
    fn cut_links(&self) -> Vec<(String, String)> {
        let lab = self.snapshot.lab;
        let name = |process| match client_of(lab, process) {
            Some(client) => Some(lab.experiment().clients.get(client)?.name.clone()),
            None => Some(node_of(lab, process)?.to_string()),
        };
        let processes: Vec<_> = lab.servers().values().chain(lab.clients()).copied().collect();
        let links = processes.iter().flat_map(|one| {
            processes
                .iter()
                .filter(move |other| one < *other)
                .map(move |other| (*one, *other))
        });
        links
            .filter(|(one, other)| self.history.is_cut(*one, *other))
            .filter_map(|(one, other)| name(one).zip(name(other)))
            .collect()
    }

    /// The value of one of the lesson's counters, or of a bar in its chart. The caller decides on `alarm`.
    fn reading(&self, presentation: &Presentation, label: &Text, expression: &Expr, unit: &str) -> CounterView {
        let value = expression.evaluate(self);
        let labeled = value
            .as_ref()
            .and_then(|value| with_labels(expression, value, presentation));

        let value = value.map(|value| match value {
            Value::Int(number) => ReadingValue::Number(number),
            // A reading is not translated, so an empty list is a dash instead of a word.
            Value::List(list) if list.is_empty() => ReadingValue::Text("–".to_string()),
            Value::Texts(list) if list.is_empty() => ReadingValue::Text("–".to_string()),
            other => ReadingValue::Text(format_value(&other).en),
        });

        CounterView { label: label.clone(), value, labeled, unit: unit.to_string(), alarm: false }
    }
}
