//! What the playground needs for its buttons: the nodes, clients and topics at the point of the run that the reader is
//! viewing, each with the commands that apply to it there. For example, only a running node can be killed.

use serde::Serialize;

use super::actions::TakenActions;
use crate::lab::console::Reassignments;
use crate::lab::simulation::{Lab, TopicSummary};
use crate::presentation::history::action::UserAction;
use crate::simulator::experiment::{
    Acknowledgement, ClientCommand, NodeCommand, Role, ServerNode, Stream, TransactionControl,
};
use crate::simulator::script::{Client, ClientKind};

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ControlsView {
    pub nodes: Vec<NodeControls>,
    pub clients: Vec<ClientControls>,
    pub topics: Vec<TopicSummary>,
    /// Whether each program has ended or reached its endless loop.
    programs_ended: bool,
    /// The reader's last admin request that has no response yet.
    #[serde(skip_serializing_if = "Option::is_none")]
    pending_request: Option<UserAction>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct NodeControls {
    pub id: i32,
    pub broker: bool,
    pub controller: bool,
    pub commands: Vec<NodeCommand>,
    /// The node's static settings, including those that apply at its next start.
    pub config: Vec<(String, String)>,
    /// The console input that moves replicas to the node, if the node has less than an even share of them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reassignment: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ClientControls {
    pub name: String,
    #[cfg_attr(target_arch = "wasm32", tsify(type = "\"producer\" | \"consumer\" | \"share-consumer\""))]
    pub kind: &'static str,
    pub commands: Vec<ClientCommand>,
    pub can_send: bool,
    pub transaction_commands: Vec<TransactionControl>,
    /// The records that the client keeps sending at a fixed rate, if any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stream: Option<Stream>,
    /// The time between two records of the stream. It is exact, whereas the stream's `per_second` is rounded up.
    #[serde(skip_serializing_if = "Option::is_none")]
    stream_interval_us: Option<u64>,
    /// The time that processing one record takes. It is absent if the client's program processes no records.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub processing_ms: Option<u64>,
    /// How a share consumer that the reader has added acknowledges its records.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub acknowledgement: Option<Acknowledgement>,
    /// The name of the Java program that has created the client.
    #[serde(skip_serializing_if = "Option::is_none")]
    java_program: Option<String>,
    /// The topics that the client's program sends to or reads.
    pub topics: Vec<String>,
    pub config: Vec<(String, String)>,
}

impl ControlsView {
    pub(super) fn new(lab: &Lab, actions: TakenActions<'_>) -> ControlsView {
        let experiment = lab.experiment();
        let reassignments = lab.reassignments();
        let nodes = experiment.cluster.nodes.iter();
        let clients = experiment.clients.iter().enumerate();

        ControlsView {
            nodes: nodes.map(|node| node_controls(lab, node, &reassignments)).collect(),
            clients: clients
                .filter_map(|(index, client)| client_controls(lab, index, client))
                .collect(),
            topics: lab.topics(),
            programs_ended: lab.programs().ended(),
            pending_request: pending_admin_request(lab, actions),
        }
    }
}

/// The reader's last action, such as creating a topic, whose admin request has no response yet.
fn pending_admin_request(lab: &Lab, actions: TakenActions<'_>) -> Option<UserAction> {
    let index = lab.programs().pending_admin_action()?;
    actions.by_simulation_index(index)
}

fn node_controls(lab: &Lab, node: &ServerNode, reassignments: &Reassignments<'_>) -> NodeControls {
    let commands = NodeCommand::ALL.iter().copied();
    NodeControls {
        id: node.id,
        broker: node.roles.contains(&Role::Broker),
        controller: node.roles.contains(&Role::Controller),
        commands: commands
            .filter(|command| lab.check_node_command(node.id, *command).is_ok())
            .collect(),
        config: node.config.clone().into_iter().collect(),
        reassignment: reassignments.command_for(node.id),
    }
}

/// The controls of the client with this index. An admin client and a raw client have none.
fn client_controls(lab: &Lab, index: usize, client: &Client) -> Option<ClientControls> {
    let kind = match client.kind {
        ClientKind::Producer => "producer",
        ClientKind::Consumer => "consumer",
        ClientKind::ShareConsumer => "share-consumer",
        ClientKind::Admin | ClientKind::Raw => return None,
    };

    let programs = lab.programs();
    let transaction_commands = TransactionControl::ALL.iter().copied();
    let (stream, interval) = programs.stream_of(index).unzip();
    Some(ClientControls {
        name: client.name.clone(),
        kind,
        commands: programs.client_commands(index),
        can_send: lab.check_can_send(index).is_ok(),
        transaction_commands: transaction_commands
            .filter(|command| lab.check_transaction(index, *command).is_ok())
            .collect(),
        stream,
        stream_interval_us: interval.map(|interval| interval.0),
        acknowledgement: lab.acknowledgement_of(&client.name),
        processing_ms: programs.processing_time(index).map(|time| time.as_ms()),
        java_program: programs
            .is_started_by_program(index)
            .then(|| programs.program_name(index).clone()),
        topics: lab
            .experiment()
            .program_of(&client.name)
            .map(|program| program.topics())
            .unwrap_or_default(),
        config: lab.config_of(client).into_iter().collect(),
    })
}
