//! When a [`NodeCommand`] applies, and which faults implement it.

use crate::experiment::NodeCommand;
use crate::message::{Message, message};
use crate::ordered::BTreeSet;
use crate::sim::{Fault, ProcessId, ProcessState, Verb};

impl NodeCommand {
    const fn verb(self) -> Verb {
        match self {
            NodeCommand::Kill => Verb::Kill,
            NodeCommand::ShutDown => Verb::Shutdown,
            NodeCommand::Pause => Verb::Pause,
            NodeCommand::Resume => Verb::Resume,
            NodeCommand::CutPower => Verb::PowerCut,
            NodeCommand::Isolate => Verb::Isolate,
            NodeCommand::Reconnect => Verb::Heal,
            NodeCommand::Start => Verb::Restart,
        }
    }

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
            (NodeCommand::Resume, ProcessState::Stopped) => None,
            (_, ProcessState::Stopped) => Some(message!("node-is-paused", node)),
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

    /// The faults that carry out this command on `process`. `all` are the processes of the world.
    ///
    /// `Isolate` and `Reconnect` also update the set of `isolated` processes, and need a fault for each link.
    pub(super) fn faults(
        self,
        process: ProcessId,
        all: impl Iterator<Item = ProcessId>,
        isolated: &mut BTreeSet<ProcessId>,
    ) -> Vec<Fault> {
        let verb = self.verb();
        match verb {
            Verb::Isolate => isolated.insert(process),
            Verb::Heal => isolated.remove(&process),
            _ => return Vec::from_iter(verb.on_process(process)),
        };

        // The link to another isolated node is cut already, and stays so.
        let links = all
            .filter(|other| *other != process && !isolated.contains(other))
            .map(|other| (process, other));
        let fault = |between| match verb {
            Verb::Isolate => Fault::CutLink { between, one_way: false },
            _ => Fault::MendLink { between, one_way: false },
        };
        links.map(fault).collect()
    }
}
