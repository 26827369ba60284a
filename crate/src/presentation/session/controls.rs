//! What the playground needs for its buttons: the actions taken so far, and the commands that apply to each node and
//! client at the point of the run that the reader is viewing.
//!
//! A [`Control`] is an action that changes the running cluster directly, such as killing a node. The reader takes such
//! actions, and so does the *host* of a recording, which is the process that served real clients. [`ControlsView`], in
//! contrast, describes the buttons for those actions.

use serde::Serialize;

use super::journal::Journal;
use super::recorded::Recorded;
use crate::basics::message::Message;
use crate::lab::console::Reassignments;
use crate::lab::simulation::{Lab, TopicSummary};
use crate::presentation::history::action::UserAction;
use crate::presentation::history::diagram::us_between;
use crate::presentation::history::run::Run;
use crate::simulator::experiment::{
    Acknowledgement, ClientCommand, NodeCommand, Role, ServerNode, Stream, TransactionControl,
};
use crate::simulator::script::{Client, ClientKind};

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct ActionView {
    /// Microseconds since t = 0.
    pub us: i64,
    pub action: UserAction,
    /// Why the cluster or the client refused the action later.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<Message>,
}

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
    /// The console's commands that give the node its share of the replicas, if it has fewer.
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

/// An action of the reader or of the host.
struct NumberedAction {
    us: i64,
    action: UserAction,
    /// The action's index among the run's [`Control`]s. The run's `Programs`, which executes controls, reports errors
    /// and pending requests by this number. Any other kind of action has none.
    number: Option<usize>,
}

/// The sources of a branch's actions.
#[derive(Clone, Copy)]
pub(super) struct BranchActions<'a> {
    /// The reader's actions.
    pub journal: &'a Journal,
    /// The recording with the host's actions, if the session replays one.
    pub recorded: Option<&'a Recorded>,
    /// The branch's run, once it is ready.
    pub run: Option<&'a Run>,
}

impl BranchActions<'_> {
    /// The actions, oldest first. The choice of a knob, which selects a variant of the lesson, is not listed.
    pub(super) fn entries(self) -> Vec<ActionView> {
        let programs = self.run.map(|run| run.latest_lab().programs());
        let entries = self.numbered().map(|NumberedAction { us, action, number }| {
            let error = number.and_then(|number| programs?.action_error(number));
            ActionView { us, action, error: error.cloned() }
        });
        entries.collect()
    }

    /// The actions of the journal, followed by the controls that the host of a recording has applied.
    fn numbered(self) -> impl Iterator<Item = NumberedAction> {
        let of_reader = self
            .journal
            .entries()
            .into_iter()
            .map(|entry| (entry.position.us, entry.action));

        // The host's times include the warm-up, so they are converted to times since t = 0.
        let start = self
            .run
            .and_then(|run| run.latest_lab().programs().begun())
            .unwrap_or_default();
        let host_controls = self.recorded.into_iter().flat_map(|recorded| &recorded.controls);
        let of_host =
            host_controls.map(move |(at, control)| (us_between(start, *at), UserAction::Control(control.clone())));

        let mut numbers = 0..;
        of_reader.chain(of_host).map(move |(us, action)| {
            let number = if matches!(action, UserAction::Control(_)) { numbers.next() } else { None };
            NumberedAction { us, action, number }
        })
    }

    /// The control with this [`NumberedAction::number`].
    fn control(self, number: usize) -> Option<UserAction> {
        let found = self.numbered().find(|numbered| numbered.number == Some(number))?;
        Some(found.action)
    }
}

impl ControlsView {
    pub(super) fn new(lab: &Lab, actions: BranchActions<'_>) -> ControlsView {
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
            pending_request: lab
                .programs()
                .pending_admin_action()
                .and_then(|number| actions.control(number)),
        }
    }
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
