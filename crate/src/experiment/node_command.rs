//! When a [`NodeCommand`] applies, and which faults of the simulator carry it out.

use super::NodeCommand;
use crate::node::Duration;
use crate::sim::{Fault, ProcessId, ProcessState};

impl NodeCommand {
    /// Why it does not apply to a node in this state, such as `is down`.
    pub(crate) fn obstacle(self, state: ProcessState, is_ending: bool, is_isolated: bool) -> Option<&'static str> {
        let obstacle = match (self, state) {
            (NodeCommand::Isolate, _) if is_isolated => "is already isolated",
            (NodeCommand::Reconnect, _) if !is_isolated => "is not isolated",
            (NodeCommand::Isolate | NodeCommand::Reconnect, _) | (NodeCommand::Start, ProcessState::Down) => "",
            (_, ProcessState::Down) => "is down",
            (NodeCommand::Kill | NodeCommand::CutPower, _) | (NodeCommand::Resume, ProcessState::Stopped) => "",
            (_, ProcessState::Stopped) => "is paused",
            (_, ProcessState::Booting) => "is starting",
            (NodeCommand::Resume, _) => "is not paused",
            (NodeCommand::Start | NodeCommand::ShutDown, _) if is_ending => "is shutting down",
            (NodeCommand::Start, _) => "is already running",
            (NodeCommand::Pause | NodeCommand::ShutDown, _) => "",
        };
        (!obstacle.is_empty()).then_some(obstacle)
    }

    /// `all` are the processes of the world.
    pub(crate) fn faults(
        self,
        process: ProcessId,
        all: impl Iterator<Item = ProcessId>,
        is_isolated: impl Fn(ProcessId) -> bool,
    ) -> Vec<Fault> {
        // The link to another isolated node is cut already, and stays so.
        let links = all.filter(|other| *other != process && !is_isolated(*other)).map(|other| (process, other));
        match self {
            NodeCommand::Kill => vec![Fault::Kill(process)],
            NodeCommand::ShutDown => vec![Fault::Shutdown(process)],
            NodeCommand::Pause => vec![Fault::Stop(process)],
            NodeCommand::Resume => vec![Fault::Continue(process)],
            NodeCommand::CutPower => vec![Fault::PowerCut { process, batches: None }],
            NodeCommand::Start => vec![Fault::Start { process, boot: Duration::ZERO }],
            NodeCommand::Isolate => links.map(|between| Fault::CutLink { between, one_way: false }).collect(),
            NodeCommand::Reconnect => links.map(|between| Fault::MendLink { between, one_way: false }).collect(),
        }
    }
}
