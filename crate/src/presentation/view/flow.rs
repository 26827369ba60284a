//! The data flow of an application at one point of a run: which clients write and read each topic, how much and how
//! fast.
//!
//! The flow is a graph. Its vertices are the topics and the *client sets* ([`FlowClientSet`]), such as all members of one
//! group. A *link* is an edge between a client set and a topic.
//!
//! A set also says where the other views show its clients: on which *cards* of the cluster view, and in which *lanes*,
//! which are the columns of the sequence view.

use serde::Serialize;

use crate::presentation::history::accumulated::{ClientHistory, ClientRef};
use crate::presentation::history::diagram::{Lane, us_between};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::run::RunSnapshot;
use crate::presentation::history::status::ProcessStatus;
use crate::protocol::node::{GroupState, Instant, TopicPartition, earliest};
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
    /// What the leaders have appended, without transaction markers.
    records: u64,
    /// Records per second.
    rate: f64,
    /// How many records retention, compaction or DeleteRecords has removed.
    deleted: usize,
    /// When its first record was appended.
    first_us: Option<i64>,
}

#[derive(Clone, Copy, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum FlowKind {
    Producer,
    Group,
    /// A consumer without a group.
    Consumer,
}

/// A group's members, or the producers or other consumers with one `client.id`.
#[derive(Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct FlowClientSet {
    kind: FlowKind,
    name: String,
    /// A group's members now, or the clients that are connected.
    active: usize,
    state: Option<GroupState>,
    /// The last error of a connected client, until its next success.
    error: Option<&'static str>,
    /// The names of the clients' cards, including those of former members.
    cards: Vec<String>,
    lanes: Vec<usize>,
    links: Vec<FlowEdge>,
}

/// What some clients have sent to a topic, or fetched from it.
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

/// One real or simulated client.
struct Client<'a> {
    lane: usize,
    card: &'a str,
    kind: ClientKind,
    group: Option<String>,
    is_connected: bool,
    error: Option<&'static str>,
    assignment: Vec<&'a TopicPartition>,
    history: Option<&'a ClientHistory>,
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
            links: Vec::new(),
        }
    }

    /// The link to a topic, which is added if it is new.
    fn link(&mut self, topic: &str) -> &mut FlowEdge {
        if let Some(index) = self.links.iter().position(|link| link.topic == topic) {
            return &mut self.links[index];
        }

        let index = self.links.len();
        self.links
            .push(FlowEdge { topic: topic.to_owned(), ..FlowEdge::default() });
        &mut self.links[index]
    }

    fn add(&mut self, client: &Client<'_>, now: Instant) {
        self.cards.push(client.card.to_owned());
        self.lanes.push(client.lane);
        if client.is_connected {
            // A group's `active` is not counted here, because it comes from the members that its coordinator lists.
            if self.kind != FlowKind::Group {
                self.active += 1;
            }
            self.error = self.error.or(client.error);
        }

        // An assigned topic has a link before its first record.
        for partition in &client.assignment {
            self.link(&partition.topic);
        }
        // A meter has the total and the recent rate of the records that the client has sent to a topic or fetched from
        // it.
        for (topic, meter) in client.history.iter().flat_map(|history| &history.records.meters.0) {
            let link = self.link(topic);
            link.records += meter.total;
            link.rate += meter.rate(now);
        }
    }
}

impl RunSnapshot<'_> {
    pub(crate) fn flow(&self) -> Flow {
        let observer = Observer::new(*self);
        let now = self.lab.world().now();
        let mut sets = group_sets(&observer);
        for client in clients(&observer) {
            let client_id = &self.diagram.lanes[client.lane].name;
            let (kind, name) = match (client.kind, &client.group) {
                (ClientKind::Admin | ClientKind::Raw, _) => continue,
                (ClientKind::Producer, _) => (FlowKind::Producer, client_id),
                (_, Some(group)) => (FlowKind::Group, group),
                (_, None) => (FlowKind::Consumer, client_id),
            };

            match sets.iter_mut().find(|set| set.kind == kind && set.name == *name) {
                Some(set) => set.add(&client, now),
                None => {
                    let mut set = FlowClientSet::new(kind, name.clone());
                    set.add(&client, now);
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
            let link = set.link(&offset.partition.topic);
            if let Some(lag) = offset.lag {
                *link.lag.get_or_insert(0) += lag.max(0);
            }
        }
        sets.push(set);
    }
    sets
}

/// All clients, in the order of their lanes. A lane has the real clients with one `client.id`, or one simulated client.
fn clients<'a>(observer: &Observer<'a>) -> Vec<Client<'a>> {
    let RunSnapshot { lab, diagram, .. } = observer.snapshot;
    let mut clients = Vec::new();
    for (lane, &Lane { process, client: simulated_client, .. }) in diagram.lanes.iter().enumerate() {
        let real_clients = lab.frame_observer(process).map_or(&[][..], |frames| frames.clients());
        for (index, client) in real_clients.iter().enumerate() {
            clients.push(Client {
                lane,
                card: &client.name,
                kind: client.kind,
                group: client.group.clone(),
                is_connected: !client.connections.is_empty(),
                error: client.error.map(|(_, error)| error.name()),
                assignment: client.assignment.iter().collect(),
                history: observer
                    .history
                    .undeclared_clients
                    .get(&ClientRef::Real(process, index)),
            });
        }

        let Some(index) = simulated_client else { continue };
        let Some(client) = lab.experiment().clients.get(index) else { continue };
        let history = observer.history.clients.get(index);
        clients.push(Client {
            lane,
            card: &client.name,
            kind: client.kind,
            group: observer.config(index).remove("group.id"),
            is_connected: matches!(observer.client_status(index), ProcessStatus::Idle | ProcessStatus::Running),
            error: history.and_then(|history| history.error),
            assignment: history
                .map(|history| history.assigned.iter().collect())
                .unwrap_or_default(),
            history,
        });
    }
    clients
}

fn topics(observer: &Observer<'_>, now: Instant) -> Vec<FlowTopic> {
    let lab = observer.snapshot.lab;
    let mut topics = Vec::<FlowTopic>::new();
    for (name, log) in &observer.logs().partitions {
        let Some(history) = observer.history.partitions.get(name) else { continue };
        // The partitions of one topic are consecutive, so only the last topic can be this partition's.
        let same_topic = topics.pop_if(|last| last.name == name.topic);
        let mut topic = same_topic.unwrap_or_else(|| FlowTopic { name: name.topic.clone(), ..FlowTopic::default() });

        topic.partitions += 1;
        if log.metadata.leadership.leader.is_none() {
            topic.offline += 1;
        }
        topic.records += history.meter.total;
        topic.rate += history.meter.rate(now);
        topic.deleted += log.count(lab, history, name).deleted;
        let first_us = history
            .meter
            .first_at
            .map(|at| us_between(lab.begun().unwrap_or_default(), at));
        topic.first_us = earliest(&[first_us, topic.first_us]);

        topics.push(topic);
    }
    topics
}
