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

    /// Why it does not apply to a node in this state. `node` is its name, such as `node 1`.
    pub(crate) fn obstacle(
        self,
        node: &Message,
        state: ProcessState,
        is_shutting_down: bool,
        is_isolated: bool,
    ) -> Option<Message> {
        Some(match (self, state) {
            (NodeCommand::Isolate, _) if is_isolated => message!("node-is-isolated", node),
            (NodeCommand::Reconnect, _) if !is_isolated => message!("node-is-not-isolated", node),
            (NodeCommand::Isolate | NodeCommand::Reconnect, _) | (NodeCommand::Start, ProcessState::Down) => {
                return None;
            }
            (_, ProcessState::Down) => message!("node-is-down", node),
            (NodeCommand::Kill | NodeCommand::CutPower, _) | (NodeCommand::Resume, ProcessState::Stopped) => {
                return None;
            }
            (_, ProcessState::Stopped) => message!("node-is-paused", node),
            (_, ProcessState::Booting) => message!("node-is-starting", node),
            (NodeCommand::Resume, _) => message!("node-is-not-paused", node),
            (NodeCommand::Start | NodeCommand::ShutDown, _) if is_shutting_down => {
                message!("node-is-shutting-down", node)
            }
            (NodeCommand::Start, _) => message!("node-is-running", node),
            (NodeCommand::Pause | NodeCommand::ShutDown, _) => return None,
        })
    }

    /// The faults to inject. `all` are the processes of the world. Updates the set of `isolated` ones.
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
