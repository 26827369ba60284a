//! What the commands did to the cluster, for the export of a run.

use std::sync::Arc;

use crate::kafka::tools::ToolKind;
use crate::protocol::node::Duration;
use crate::simulator::experiment::NodeCommand;

#[derive(Debug)]
pub(crate) struct ConsoleEvent {
    pub at: Duration,
    pub terminal: usize,
    pub kind: ConsoleEventKind,
}

#[derive(Debug)]
pub(crate) enum ConsoleEventKind {
    Started {
        kind: ToolKind,
        args: Vec<String>,
        source: String,
    },
    /// Lines of a tool's standard input.
    Input(String),
    Exited(i32),
    AddedBroker,
    /// `delay` is how long the node takes to exit or to boot.
    Node {
        node: i32,
        command: NodeCommand,
        delay: Duration,
    },
}

#[derive(Clone, Default)]
pub(super) struct History(Arc<Vec<Arc<ConsoleEvent>>>);

impl History {
    pub(crate) fn events(&self) -> &[Arc<ConsoleEvent>] {
        &self.0
    }

    pub(crate) fn record(&mut self, at: Duration, terminal: usize, kind: ConsoleEventKind) {
        Arc::make_mut(&mut self.0).push(Arc::new(ConsoleEvent { at, terminal, kind }));
    }
}
