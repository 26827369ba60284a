//! Lists all clients of a run in one form, for the data flow graph. A client is either simulated or *real*, which is a
//! Kafka client outside the simulator. What is known of a real client is inferred from its requests.

use crate::presentation::history::accumulated::{ClientHistory, ClientRef};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::status::ProcessStatus;
use crate::protocol::node::TopicPartition;
use crate::simulator::script::ClientKind;
use crate::simulator::sim::ProcessId;

pub(super) struct Client<'a> {
    /// The client's column in the sequence diagram. Real clients with the same `client.id` share one.
    pub lane: usize,
    /// The client's name in the cluster view.
    pub name: &'a str,
    pub kind: ClientKind,
    pub group: Option<String>,
    pub is_connected: bool,
    /// The client's last error, until its next success.
    pub error: Option<&'static str>,
    pub assignment: Vec<&'a TopicPartition>,
    pub history: Option<&'a ClientHistory>,
}

/// All clients, in the order of their lanes.
pub(super) fn all_clients<'a>(observer: &Observer<'a>) -> Vec<Client<'a>> {
    let mut clients = Vec::new();
    for (lane_index, lane) in observer.snapshot.diagram.lanes.iter().enumerate() {
        clients.extend(real_clients(observer, lane_index, lane.process));
        if let Some(index) = lane.client {
            clients.extend(simulated_client(observer, lane_index, index));
        }
    }
    clients
}

fn real_clients<'a>(observer: &Observer<'a>, lane: usize, process: ProcessId) -> Vec<Client<'a>> {
    // Only a process that stands for real clients has a frame observer.
    let Some(traffic) = observer.snapshot.lab.frame_observer(process) else { return Vec::new() };
    let clients = traffic.clients().iter().enumerate().map(|(index, client)| Client {
        lane,
        name: &client.name,
        kind: client.kind,
        group: client.group.clone(),
        is_connected: !client.connections.is_empty(),
        error: client.error.map(|(_, error)| error.name()),
        assignment: client.assignment.iter().collect(),
        history: observer.history_of(ClientRef::Real(process, index)),
    });
    clients.collect()
}

/// The experiment's client with this index.
fn simulated_client<'a>(observer: &Observer<'a>, lane: usize, index: usize) -> Option<Client<'a>> {
    let client = observer.snapshot.lab.experiment().clients.get(index)?;
    let history = observer.history_of(ClientRef::Declared(index));
    Some(Client {
        lane,
        name: &client.name,
        kind: client.kind,
        group: observer.config(index).remove("group.id"),
        is_connected: matches!(observer.client_status(index), ProcessStatus::Idle | ProcessStatus::Running),
        error: history.and_then(|history| history.error),
        assignment: history
            .map(|history| history.assigned.iter().collect())
            .unwrap_or_default(),
        history,
    })
}
