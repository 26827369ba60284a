//! The data flow of an application at one point of a run: which clients write and read each topic, how much and how
//! fast.
//!
//! The flow is a graph such as `checkout → orders → billing`. Its vertices are topics and sets of clients, such as all
//! members of one group. Each edge joins a set of clients and a topic.

mod clients;

use serde::Serialize;

use self::clients::{Client, all_clients};
use crate::presentation::history::diagram::us_between;
use crate::presentation::history::observer::Observer;
use crate::presentation::history::run::RunSnapshot;
use crate::protocol::node::{GroupState, Instant, earliest};
use crate::simulator::script::ClientKind;

#[derive(Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct Flow {
    /// The topics by name, without the internal ones.
    topics: Vec<FlowTopic>,
    clients: Vec<FlowClientSet>,
}

#[derive(Default, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct FlowTopic {
    name: String,
    partitions: usize,
    /// How many of the partitions have no leader.
    offline: usize,
    /// How many records the leaders have appended, without transaction markers.
    records: u64,
    /// Records per second.
    rate: f64,
    /// How many records retention, compaction or DeleteRecords has removed.
    deleted: usize,
    /// When the topic's first record was appended, in microseconds since t = 0.
    first_us: Option<i64>,
}

/// The kind of a [`FlowClientSet`].
#[derive(Clone, Copy, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum FlowKind {
    Producer,
    Group,
    /// A consumer without a group.
    Consumer,
}

/// Clients that are drawn as one vertex: the members of a group, or else the producers or the consumers that have the
/// same `client.id`.
#[derive(Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct FlowClientSet {
    kind: FlowKind,
    /// The group id, or the `client.id`.
    name: String,
    /// How many members the group has now. For another kind of set, how many of its clients are connected.
    active: usize,
    state: Option<GroupState>,
    /// The last error of a connected client, until its next success.
    error: Option<&'static str>,
    /// The clients' names in the cluster view, including those of former members.
    cards: Vec<String>,
    /// The clients' columns in the sequence diagram.
    lanes: Vec<usize>,
    #[serde(rename = "links")]
    edges: Vec<FlowEdge>,
}

/// The records that a set of clients has sent to a topic, or fetched from it.
#[derive(Default, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct FlowEdge {
    topic: String,
    records: u64,
    /// Records per second.
    rate: f64,
    /// The group's lag in this topic, once it has committed an offset.
    lag: Option<i64>,
}

impl FlowClientSet {
    fn new(kind: FlowKind, name: String) -> FlowClientSet {
        FlowClientSet {
            kind,
            name,
            active: 0,
            state: None,
            error: None,
            cards: Vec::new(),
            lanes: Vec::new(),
            edges: Vec::new(),
        }
    }

    fn edge_or_insert(&mut self, topic: &str) -> &mut FlowEdge {
        if let Some(index) = self.edges.iter().position(|edge| edge.topic == topic) {
            return &mut self.edges[index];
        }

        let index = self.edges.len();
        self.edges
            .push(FlowEdge { topic: topic.to_owned(), ..FlowEdge::default() });
        &mut self.edges[index]
    }

    fn add_client(&mut self, client: &Client<'_>, now: Instant) {
        self.cards.push(client.name.to_owned());
        self.lanes.push(client.lane);
        if client.is_connected {
            // A group's `active` is not counted here, because it comes from the members that its coordinator lists.
            if self.kind != FlowKind::Group {
                self.active += 1;
            }
            self.error = self.error.or(client.error);
        }

        // An assigned topic has an edge before its first record.
        for partition in &client.assignment {
            self.edge_or_insert(&partition.topic);
        }

        let Some(history) = client.history else { return };
        // A meter counts the records that the client has sent to one topic, or fetched from it.
        for (topic, meter) in &history.records.meters.0 {
            let edge = self.edge_or_insert(topic);
            edge.records += meter.total;
            edge.rate += meter.rate(now);
        }
    }
}

impl RunSnapshot<'_> {
    pub(crate) fn flow(&self) -> Flow {
        let observer = Observer::new(*self);
        let now = self.lab.world().now();
        let mut sets = group_sets(&observer);
        for client in all_clients(&observer) {
            let client_id = &self.diagram.lanes[client.lane].name;
            let (kind, name) = match (client.kind, &client.group) {
                (ClientKind::Admin | ClientKind::Raw, _) => continue,
                (ClientKind::Producer, _) => (FlowKind::Producer, client_id),
                (_, Some(group)) => (FlowKind::Group, group),
                (_, None) => (FlowKind::Consumer, client_id),
            };

            match sets.iter_mut().find(|set| set.kind == kind && set.name == *name) {
                Some(set) => set.add_client(&client, now),
                None => {
                    let mut set = FlowClientSet::new(kind, name.clone());
                    set.add_client(&client, now);
                    sets.push(set);
                }
            }
        }

        Flow { topics: topics(&observer, now), clients: sets }
    }
}

/// A client set for each group, with what its coordinator knows. The group's clients are not added yet.
fn group_sets(observer: &Observer<'_>) -> Vec<FlowClientSet> {
    let mut sets = Vec::new();
    for group in observer.groups() {
        let mut set = FlowClientSet::new(FlowKind::Group, group.id.clone());
        set.active = group.members.len();
        set.state = Some(group.state);
        for offset in &group.offsets {
            let edge = set.edge_or_insert(&offset.partition.topic);
            if let Some(lag) = offset.lag {
                *edge.lag.get_or_insert(0) += lag.max(0);
            }
        }
        sets.push(set);
    }
    sets
}

/// Each topic, with the sums over its partitions.
fn topics(observer: &Observer<'_>, now: Instant) -> Vec<FlowTopic> {
    let lab = observer.snapshot.lab;
    let run_start = lab.begun().unwrap_or_default();
    let mut topics = Vec::<FlowTopic>::new();
    for (partition, logs) in &observer.logs().partitions {
        let Some(history) = observer.history.partitions.get(partition) else { continue };
        // The partitions of one topic are consecutive, so only the last topic can be this partition's.
        let same_topic = topics.pop_if(|last| last.name == partition.topic);
        let mut topic =
            same_topic.unwrap_or_else(|| FlowTopic { name: partition.topic.clone(), ..FlowTopic::default() });

        topic.partitions += 1;
        if logs.metadata.leadership.leader.is_none() {
            topic.offline += 1;
        }
        topic.records += history.meter.total;
        topic.rate += history.meter.rate(now);
        topic.deleted += logs.count(lab, history, partition).deleted;
        let first_us = history.meter.first_at.map(|at| us_between(run_start, at));
        topic.first_us = earliest(&[first_us, topic.first_us]);

        topics.push(topic);
    }
    topics
}
