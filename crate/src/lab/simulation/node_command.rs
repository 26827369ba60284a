//! When a [`NodeCommand`] applies, and which fault implements it.

use crate::basics::message::{Message, message};
use crate::protocol::node::Duration;
use crate::simulator::experiment::NodeCommand;
use crate::simulator::sim::{Fault, ProcessId, ProcessState};

impl NodeCommand {
    /// Why the command does not apply to a node in this state. `node` is the node's name, such as `node 1`.
    pub(crate) fn obstacle(
        self,
        node: &Message,
        state: ProcessState,
        is_shutting_down: bool,
        is_isolated: bool,
    ) -> Option<Message> {
        match (self, state) {
            // The network can be cut and repaired in any state.
            (NodeCommand::Isolate, _) if is_isolated => Some(message!("node-is-isolated", node)),
            (NodeCommand::Reconnect, _) if !is_isolated => Some(message!("node-is-not-isolated", node)),
            (NodeCommand::Isolate | NodeCommand::Reconnect, _) => None,

            // A node that is down can only be started. A node in any other state can crash.
            (NodeCommand::Start, ProcessState::Down) => None,
            (_, ProcessState::Down) => Some(message!("node-is-down", node)),
            (NodeCommand::Kill | NodeCommand::CutPower, _) => None,

            // A paused node (`Stopped`, as by SIGSTOP) can also be resumed. A booting node accepts nothing else.
            (NodeCommand::Resume, ProcessState::Paused) => None,
            (_, ProcessState::Paused) => Some(message!("node-is-paused", node)),
            (_, ProcessState::Booting) => Some(message!("node-is-starting", node)),

            // From here on, the node is running.
            (NodeCommand::Resume, _) => Some(message!("node-is-not-paused", node)),
            (NodeCommand::Start | NodeCommand::ShutDown, _) if is_shutting_down => {
                Some(message!("node-is-shutting-down", node))
            }
            (NodeCommand::Start, _) => Some(message!("node-is-running", node)),
            (NodeCommand::Pause | NodeCommand::ShutDown, _) => None,
        }
    }

    /// The fault that carries out this command on `process`. `delay` is how long the node takes to exit or to boot.
    pub(super) fn fault(self, process: ProcessId, delay: Duration) -> Fault {
        match self {
            NodeCommand::Kill if delay != Duration::ZERO => Fault::Die { process, dying: delay },
            NodeCommand::Kill => Fault::Kill(process),
            NodeCommand::ShutDown => Fault::Shutdown(process),
            NodeCommand::Pause => Fault::Pause(process),
            NodeCommand::Resume => Fault::Resume(process),
            NodeCommand::CutPower => Fault::PowerCut { process, batches: None },
            NodeCommand::Isolate => Fault::Isolate(process),
            NodeCommand::Reconnect => Fault::Reconnect(process),
            NodeCommand::Start => Fault::Start { process, boot: delay },
        }
    }
}
